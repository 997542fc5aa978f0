/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect what a node would lack as the next primary. Only
 * another collation version prevents its promotion.
 */
#include "diagnosis/findings/detection.h"

#include "summary/phrases.h"

enum { ARCHIVE_WAITS = 8 }; /* fewer WAL files are only a queue */

int detect_missing_extensions(struct detection *it)
{
	const uint32_t i = it->node;
	const char *name = it->snapshot->config->members[i].name;

	if (it->snapshot->servers[i].extensions[0]) {
		say(it,
		    "%s lacks the files of extensions that databases use, so "
		    "these extensions fail there: %s",
		    name, it->snapshot->servers[i].extensions);
		fix(it,
		    "Install the same extension packages on %s as on the "
		    "primary. To list the installed extensions, run there: "
		    "psql -c 'SELECT name, default_version FROM "
		    "pg_available_extensions'",
		    name);
	}
	return reported(it);
}

/* The scheduler's answer begins with the cause, and ends with the command. */
int detect_unplaceable(struct detection *it)
{
	const uint32_t i = it->node;
	const struct vouch_error *why = &it->snapshot->kept_away[i];
	const char *unchanged = strcasestr(why->text, "nothing was changed");
	int length;
	const char *command = vouch__advised_command(why->text, &length);

	/* Under maintenance the scheduler moves nothing, and names no cause. */
	if (why->code == VOUCH_OK || awaits_setup(it->snapshot, it->name) ||
	    (is_manager_idle(it->snapshot) &&
	     (!command || strstr(command, "crm_resource --why") == command ||
	      strstr(command, "crm_simulate") == command)))
		return NOT_FOUND;
	if (unchanged && unchanged - why->text >= 2)
		length = (int)(unchanged - why->text) - 2;
	if (!command)
		command = strstr(why->text, "crm_resource --why");
	say(it, "%.*s", length, why->text);
	fix(it, "%s",
	    command ? command : "crm_simulate --live-check --show-scores");
	return unless_command_runs(it);
}

/* This happens after an upgrade of the operating system on the primary or on
 * all nodes. */
int detect_outdated_indexes(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const char *databases = it->snapshot->machine.outdated;

	if (databases[0] == '\0' ||
	    strcmp(config->members[it->primary].name, config->node) != 0)
		return NOT_FOUND;
	say(it,
	    "indexes were built with other collation versions than this node "
	    "has, so queries can miss rows, and unique indexes can contain "
	    "duplicates. Affected databases: %s",
	    databases);
	fix(it,
	    "Rebuild the indexes. Afterwards, in each affected database, "
	    "execute ALTER DATABASE name REFRESH COLLATION VERSION or ALTER "
	    "COLLATION name REFRESH VERSION, as the server's warning advises. "
	    "On %s, run: reindexdb --all",
	    config->node);
	return FOUND;
}

int detect_failing_archiver(struct detection *it)
{
	const struct vouch_server *there = &it->snapshot->servers[it->primary];
	const char *node = it->snapshot->config->members[it->primary].name;

	if (there->archive_failed[0])
		say(it,
		    "WAL archiving fails on %s at %s, so WAL accumulates on "
		    "that node, and the archive lacks it",
		    node, there->archive_failed);
	else if (there->archive_behind >= ARCHIVE_WAITS)
		say(it,
		    "%" PRIu64 " WAL files are waiting to be archived on %s: "
		    "archive_command hangs, or is too slow",
		    there->archive_behind, node);
	else
		return NOT_FOUND;
	fix(it,
	    "The server log has the output of archive_command. On %s, run: "
	    "psql -c 'SHOW archive_command' -c 'SELECT * FROM "
	    "pg_stat_archiver'",
	    node);
	return FOUND;
}

int detect_logical_slots(struct detection *it)
{
	const struct vouch_server *there = &it->snapshot->servers[it->primary];

	if (there->logical_slots[0]) {
		say(it,
		    "some logical slots exist only on %s. A promotion loses "
		    "these slots, and the changes that their subscribers have "
		    "not received: %s",
		    it->snapshot->config->members[it->primary].name,
		    there->logical_slots);
		fix(it, "Before PostgreSQL 17, resynchronize the subscribed "
			"tables after each promotion. With PostgreSQL 17 or "
			"later, run on each subscriber: ALTER SUBSCRIPTION "
			"name DISABLE; ALTER SUBSCRIPTION name SET (failover = "
			"true); ALTER SUBSCRIPTION name ENABLE;");
	}
	return reported(it);
}

static const char *or_none(const char *version)
{
	return version[0] ? version : "unknown";
}

int detect_other_collation(struct detection *it)
{
	const uint32_t i = it->node;
	const struct look *snapshot = it->snapshot;
	const struct vouch_config *config = snapshot->config;
	const struct vouch_text_order *there =
		&snapshot->servers[it->primary].text_order;
	const struct vouch_text_order *here = &snapshot->servers[i].text_order;
	const char *name = config->members[i].name;
	int accepted = config->text_order_accepted == VOUCH_YES ||
		       snapshot->resource.accepts_text_order;

	if (snapshot->sorted_otherwise[i].count == 0)
		return NOT_FOUND;
	say(it,
	    "%s has other collation versions (glibc %s, ICU %s) than %s (%s, "
	    "%s), and indexes in the database %s depend on them. %s",
	    name, or_none(here->libc), or_none(here->icu),
	    config->members[it->primary].name, or_none(there->libc),
	    or_none(there->icu), snapshot->sorted_otherwise[i].names[0],
	    accepted ? "text_order=accept allows the promotion of this standby"
		     : "A promotion of this standby is vetoed, because unique "
		       "indexes could accept duplicates");
	fix(it,
	    "Install the same operating system release on both nodes, and "
	    "restart PostgreSQL on the changed node. Alternatively, accept "
	    "corrupt indexes until you have run reindexdb --all on the new "
	    "primary. To accept them, run: crm_resource --resource %s "
	    "--set-parameter text_order --parameter-value accept",
	    config->name);
	return !accepted;
}

/* Reports a setting of the primary that its successor lacks. */
static void setting_examine(struct detection *it, uint32_t i,
			    const char *setting, const char *value,
			    const char *consequence)
{
	const struct vouch_config *config = it->snapshot->config;

	say(it,
	    "%s is %s on the primary, but not on %s. After a promotion of %s, "
	    "%s",
	    setting, value, config->members[i].name, config->members[i].name,
	    consequence);
	fix(it, "Set %s = %s in postgresql.conf on %s. Then %s", setting, value,
	    config->members[i].name,
	    is_alone(it->snapshot) ? "restart PostgreSQL on that node."
				   : "run: vouch restart");
}

int detect_lesser_settings(struct detection *it)
{
	const uint32_t i = it->node;
	const struct vouch_server *there = &it->snapshot->servers[it->primary];
	const struct vouch_server *here = &it->snapshot->servers[i];

	if (strcmp(here->archive_mode, "off") == 0 &&
	    strcmp(there->archive_mode, "off") != 0)
		setting_examine(it, i, "archive_mode", there->archive_mode,
				"WAL archiving stops");
	if (strcmp(there->wal_level, "logical") == 0 &&
	    strcmp(here->wal_level, "logical") != 0)
		setting_examine(it, i, "wal_level", "logical",
				"logical replication stops");
	if (strcmp(there->ssl, "on") == 0 && strcmp(here->ssl, "on") != 0)
		setting_examine(it, i, "ssl", "on",
				"clients that require TLS cannot connect");
	return reported(it);
}

/* --- the members' readiness reports (standby/readiness.h) --- */

int detect_obstructed(struct detection *it)
{
	return it->facts->successors[it->node].is_obstructed;
}

int detect_unconfirmed(struct detection *it)
{
	return vouch__facts_can_take_over(it->facts, it->node) &&
	       it->facts->successors[it->node].is_unconfirmed;
}

int detect_reported_obstacle(struct detection *it)
{
	const struct vouch_readiness *report = &it->facts->reports[it->node];
	const char *name = it->snapshot->config->members[it->node].name;
	/* A report has only the start of an error, without its advice. */
	const char *own = it->snapshot->unread.text;

	if (report->obstacle[0]) {
		say(it, "%s could not take part in a failover: %s", name,
		    vouch__starts_with(own, report->obstacle)
			    ? own
			    : report->obstacle);
		fix(it,
		    "Fix that error on %s. The node repeats its check once "
		    "a minute.",
		    name);
	} else if (report->rejected_by[0]) {
		say(it, "PostgreSQL rejects vouch's login from %s on: %s", name,
		    report->rejected_by);
		fix(it,
		    "The server log there has the reason. Fix pg_hba.conf "
		    "or the password. %s repeats its check once a minute.",
		    name);
	}
	return reported(it);
}

int detect_reserve_in_use(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	char text[DOCTOR_TEXT_SIZE] = "";

	for (uint32_t i = 0; i < config->member_count; i++)
		if (it->facts->reports[i].uses_reserve)
			vouch__append(text, sizeof(text), ", ", "%s",
				      config->members[i].name);
	if (!text[0])
		return NOT_FOUND;
	vouch__append(text, sizeof(text), ": ",
		      "the file system of the state directory is full, and "
		      "vouch is using its reserved space.");
	say(it, "%s", text);
	fix(it, "Free space in the file system of %s.", config->state_dir);
	remark(it, text);
	return FOUND;
}
