/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks this node's running server before the plan is shown. It
 * refuses what would fail later (setup.h), names the impact of the
 * steps that vouch setup and vouch join share, and compares the result with the
 * plan. */
#include "commands/setup/setup_run.h"

#include <fnmatch.h>

#include "commands/members.h"
#include "engines/postgresql/unprivileged.h"

/* Returns true if the packages' service of that name runs this server. */
static int runs_server(const struct vouch_config *config, const char *service)
{
	char own[VOUCH_NAME_SIZE];

	/* Debian's parent service runs all clusters. */
	return (strcmp(service, "postgresql") == 0 &&
		vouch__pg_debian_cluster(config, own)) ||
	       (vouch__pg_service_find("", config, own) &&
		strcmp(service, own) == 0);
}

static enum vouch_error_code resources_check(struct setup_run *it)
{
	VOUCH_EACH (other, it->site.services, it->site.service_count) {
		if (runs_server(it->config, other->service))
			return setup_refuse(
				it,
				"the Pacemaker resource %s manages this server "
				"through the service %s. Delete that resource "
				"first. Deleting it stops PostgreSQL, which "
				"vouch then starts",
				other->name, other->service);
	}
	return VOUCH_OK;
}

/* Each restart and promotion begins a WAL segment. */
enum { ROOM_MIN_MB = 64 };

#define IS(word) (strcmp(topic, word) == 0)

static enum vouch_error_code obstacle_refuse(struct setup_run *it,
					     const char *topic,
					     const char *name,
					     const char *value)
{
	if (IS("closed-database"))
		return setup_refuse(
			it,
			"database %s does not accept connections, but vouch "
			"keeps its records there. Choose another database with "
			"database=NAME, or execute: ALTER DATABASE \"%s\" "
			"ALLOW_CONNECTIONS true",
			name, name);
	if (IS("slot-name"))
		return setup_refuse(
			it,
			"another client owns the replication slot %s, and a "
			"member needs that name. Give the client a slot with "
			"another name, and drop the old slot",
			name);
	if (IS("connections") && setup_is_first(it))
		return setup_refuse(
			it,
			"all connections are in use (max_connections = %s), "
			"and "
			"a joining node needs one. Close some sessions, or "
			"raise max_connections",
			name);
	if (IS("next-start"))
		return setup_refuse(
			it,
			"PostgreSQL would fail to restart: its prepared "
			"transactions or replication slots need %s = %s, and "
			"the configuration files set a lower value. Raise the "
			"setting in those files",
			name, value);
	return VOUCH_OK;
}

static void log_name(struct setup_run *it)
{
	char link[64], old[PATH_MAX] = "", new[PATH_MAX];

	VOUCH_PRINT(link, "/proc/%ld/fd/2",
		    (long)vouch__pg_pid_written(it->config));
	vouch__pg_log_path(it->config, new, sizeof(new));
	if (readlink(link, old, sizeof(old) - 1) > 0 &&
	    !vouch__path_is_same(old, new))
		impact_warns(
			&it->impact,
			"Under vouch, the server log goes to %s instead of "
			"%s. To choose the place, set logging_collector or "
			"log_destination.",
			new, old[0] == '/' ? old : "the journal or a pipe");
}

static void logical_slot_name(struct setup_run *it, const char *name,
			      int is_copyable)
{
	impact_warns(&it->impact,
		     "The logical replication slot %s will not survive a "
		     "failover or a switchover. %s",
		     name,
		     is_copyable ? "It needs the option failover, and every "
				   "member needs sync_replication_slots and "
				   "hot_standby_feedback."
				 : "Slots can be synchronized to standbys only "
				   "in PostgreSQL 17 and later.");
}

/* Returns true if the list keeps the server on some networks and off others. */
static int names_interfaces(const char *addresses)
{
	return fnmatch("*([ ,*]|localhost|127.+([0-9.])|0.0.0.0|::?(1))",
		       addresses, FNM_EXTMATCH) != 0;
}

static enum vouch_error_code finding_name(struct setup_run *it,
					  const char *topic, const char *name,
					  const char *value)
{
	if (IS("replaced") && strcmp(name, "listen_addresses") == 0 &&
	    names_interfaces(value) && setup_is_due(it, setup_settings_are_due))
		impact_destroys(&it->impact, VOUCH_ITEM_SETTING, name,
				"listen_addresses = '%s' becomes '*', because "
				"all members share that setting. PostgreSQL "
				"then listens on every network, so check "
				"pg_hba.conf and your firewall first.",
				value);
	else if (IS("replaced") && setup_is_due(it, setup_settings_are_due))
		impact_changes(&it->impact, VOUCH_ITEM_SETTING, name,
			       "The new line in postgresql.conf replaces %s = "
			       "'%s', which is not enough for the members.",
			       name, value);
	else if (IS("overruled"))
		impact_changes(
			&it->impact, VOUCH_ITEM_SETTING, name,
			"At the next start, %s changes from the value on "
			"the server's command line to the value that "
			"ALTER SYSTEM has set.",
			name);
	else if (IS("former-slot"))
		impact_changes(
			&it->impact, VOUCH_ITEM_SLOT, name,
			"vouch does not use the slot %s of a standby. The slot "
			"retains %s of WAL, and will retain more. When that "
			"standby has joined or is gone, run on %s: SELECT "
			"pg_drop_replication_slot('%s')",
			name, value, it->config->node, name);
	else if (IS("physical-slot"))
		impact_warns(
			&it->impact,
			"The physical replication slot %s stays on %s at a "
			"failover or a switchover. Its client needs a slot of "
			"that name on the new primary.",
			name, it->config->node);
	else if (IS("logical-slot"))
		logical_slot_name(it, name, value[0] != '\0');
	else if (IS("shared-database") && setup_is_first(it))
		impact_warns(
			&it->impact,
			"vouch adds the schema pg_vouch beside your tables "
			"in database %s. Logical decoding plugins such as "
			"wal2json receive its rows.",
			name);
	else if (IS("stderr"))
		log_name(it);
	return obstacle_refuse(it, topic, name, value);
}

static enum vouch_error_code findings_name(struct setup_run *it)
{
	VOUCH_INVENTORY(findings);
	const struct vouch_config *config = it->config;
	const uint64_t room_mb = vouch__pg_wal_room_mb(config);

	if (room_mb < ROOM_MIN_MB)
		return setup_refuse(it,
				    "%s/pg_wal has only %" PRIu64 " MB of free "
				    "space, and the restarts need %d MB. Free "
				    "some space first",
				    config->pgdata, room_mb, ROOM_MIN_MB);
	if (config->has_slot_keep && (uint64_t)config->slot_keep_mb > room_mb)
		impact_warns(&it->impact,
			     "slot_keep=%dMB is more than the %" PRIu64
			     " MB that are free for WAL. A standby that is "
			     "offline can fill the disk.",
			     config->slot_keep_mb, room_mb);
	VOUCH_TRY(vouch__pg_findings_list(config, setup_soon(), &findings,
					  &it->error));
	VOUCH_EACH (one, findings.items, findings.count)
		VOUCH_TRY(finding_name(it, one->detail, one->name, one->value));
	return VOUCH_OK;
}

/* Any join may hand over while this command runs. overrides_name() names the
 * values. The agent also raises the limits that a standby needs. */
static enum vouch_error_code pins_expect(struct setup_run *it)
{
	struct vouch_pg_settings pins;
	const enum vouch_error_code code =
		vouch__pg_settings_make(it->config, NULL, &pins, &it->error);

	for (size_t i = 0; code == VOUCH_OK && i < pins.count; i++)
		impact_expects(&it->impact, VOUCH_ITEM_SETTING,
			       pins.list[i].name);
	vouch__pg_settings_release(&pins);
	VOUCH_EACH (name, vouch__pg_required, VOUCH_PG_REQUIRED)
		impact_expects(&it->impact, VOUCH_ITEM_SETTING, *name);
	impact_expects(&it->impact, VOUCH_ITEM_SETTING,
		       "max_replication_slots");
	return code;
}

/* Each line begins with the name of a setting. */
static void lines_expect(struct setup_run *it, const char *lines)
{
	char name[VOUCH_TEXT_SIZE];

	for (; sscanf(lines, "%255s", name) == 1;
	     lines = strchr(lines, '\n') + 1)
		impact_expects(&it->impact, VOUCH_ITEM_SETTING, name);
}

/* This node keeps its database, and vouch's agent has not started it yet. */
static enum vouch_error_code server_name(struct setup_run *it)
{
	const int appends = setup_is_due(it, setup_settings_are_due);
	char appended[sizeof(it->seen.lacking) + sizeof(it->seen.carried)] = "";

	VOUCH_TRY(findings_name(it));
	if (appends)
		VOUCH_TRY(VOUCH_BUILD(appended, &it->error, "%s%s",
				      it->seen.carried, it->seen.lacking));
	if (!appends && it->seen.given[0] != '\0')
		impact_changes(&it->impact, VOUCH_ITEM_SETTING, NULL,
			       "These settings from the server's command line "
			       "are lost at the next start: %s. Add the "
			       "settings that you need to postgresql.conf.",
			       it->seen.given);
	leftovers_name(&it->impact, it->config);
	return overrides_name(&it->impact, it->config, appended, &it->error);
}

/* vouch setup has listed the primary's settings with their values. */
static void primary_name(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(names) = NULL;

	impact_warns(
		&it->impact,
		"The handover to Pacemaker also restarts the primary %s, with "
		"the settings that 'vouch setup' listed on that node: "
		"synchronous_standby_names, cluster_name, restart_after_crash "
		"and the recovery settings.",
		it->holder);
	if (it->invitation &&
	    join_primary_ask(
		    it, "SELECT current_setting('synchronous_standby_names')",
		    &names) == VOUCH_OK &&
	    names[0] != '\0')
		impact_warns(&it->impact,
			     "%s has synchronous_standby_names = '%s'. After "
			     "the handover, its commits wait only for members.",
			     it->holder, names);
}

static enum vouch_error_code inventory_name(struct setup_run *it)
{
	/* A member's server may accept no connections, as after a divergence.
	 * The reviews have refused every other server that does not answer. */
	if (it->seen.answers || !it->seen.runs)
		VOUCH_TRY(impact_begin(&it->impact, it->config, &it->error));
	if (it->impact_name)
		VOUCH_TRY(it->impact_name(it));
	if (it->seen.answers && !join_needs_copy(it) &&
	    !(it->is_managed && it->has_joined))
		return server_name(it);
	return VOUCH_OK;
}

/* After a handover, also an interrupted one or another node's, Pacemaker
 * restarts this node's server at any moment. */
static enum vouch_error_code inventory_await(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, 1);
	enum vouch_error_code code;

	while ((code = inventory_name(it)) == VOUCH_E_ENGINE &&
	       vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS)) {
		const struct vouch_error why = it->error;

		VOUCH_TRY(setup_inspect(it));
		it->error = why;
		if (!it->is_begun || it->database->is_held_back)
			break;
		impact_free(&it->impact);
	}
	return code;
}

enum vouch_error_code setup_impact_begin(struct setup_run *it)
{
	VOUCH_TRY(vouch__managers_check(it->config, &it->error));
	VOUCH_TRY(resources_check(it));
	VOUCH_TRY(inventory_await(it));
	setup_fencing_name(it);
	if (!setup_is_first(it) && !it->source.port &&
	    setup_is_due(it, setup_hand_over_is_due))
		primary_name(it);
	if (!join_needs_copy(it)) {
		lines_expect(it, it->seen.lacking);
		lines_expect(it, it->seen.carried);
	}
	return pins_expect(it);
}

/* Pacemaker may be restarting the server for another node's join. */
enum vouch_error_code setup_impact_verify(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, 1);
	enum vouch_error_code code;

	if (it->impact.before.count == 0)
		return VOUCH_OK;
	do
		code = impact_verify(it->call, &it->impact, it->config,
				     &it->error);
	while (code != VOUCH_OK && code != VOUCH_E_CONFLICT &&
	       vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS));
	if (code == VOUCH_E_CONFLICT)
		vouch__call_changed(it->call, "All steps on %s are done.",
				    it->config->node);
	return code;
}
