/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions detect problems of other programs' replication slots and
 * publications. */
#include "diagnosis/findings/detection.h"

/* Copies the first name of a list, and advances the list. Returns false at its
 * end. */
static int name_take(const char **list, char name[VOUCH_LIST_SIZE])
{
	const size_t length = strcspn(*list, ",");

	(void)snprintf(name, VOUCH_LIST_SIZE, "%.*s", (int)length, *list);
	*list += length + strspn(*list + length, ", ");
	return length > 0;
}

static int is_on(const char *list, const char *name)
{
	return vouch__list_has(list, ", ", name);
}

/* A physical slot can be made on a standby beforehand, and keeps nothing there
 * until it is used. */
int detect_missing_slots(struct detection *it)
{
	const uint32_t i = it->node;
	const struct vouch_server *there = &it->snapshot->servers[it->primary];
	const struct vouch_server *here = &it->snapshot->servers[i];
	const char *node = it->snapshot->config->members[i].name;
	const char *rest;
	char name[VOUCH_LIST_SIZE];

	for (rest = there->physical_slots; name_take(&rest, name);) {
		if (is_on(here->physical_slots, name) ||
		    is_on(there->former_slots, name))
			continue;
		say(it,
		    "the replication slot %s does not exist on %s, so its "
		    "consumer receives no WAL after a promotion of %s%s",
		    name, node, node,
		    is_on(there->inactive_slots, name)
			    ? ". No consumer is connected now. If the slot is "
			      "no longer needed, drop it on the primary instead"
			    : "");
		fix(it,
		    "On %s, run: psql -c \"SELECT "
		    "pg_create_physical_replication_slot('%s')\"",
		    node, vouch__is_plain(name) ? name : "");
	}
	for (rest = there->failover_slots; name_take(&rest, name);) {
		if (is_on(here->failover_slots, name))
			continue;
		say(it,
		    "%s has not synchronized the logical slot %s yet, so its "
		    "subscriber loses changes after a promotion of %s",
		    node, name, node);
		fix(it,
		    "On %s, run: psql -c \"ALTER SYSTEM SET "
		    "sync_replication_slots = on\" -c \"ALTER SYSTEM SET "
		    "hot_standby_feedback = on\" -c \"SELECT "
		    "pg_reload_conf()\"",
		    node);
	}
	return reported(it);
}

/* A slot that is in use on another node was created here in advance. */
static int has_client(const struct look *snapshot, const char *slot)
{
	VOUCH_EACH (server, snapshot->servers, snapshot->config->member_count)
		if (is_on(server->physical_slots, slot) &&
		    !is_on(server->inactive_slots, slot))
			return 1;
	return 0;
}

int detect_former_slots(struct detection *it)
{
	const char *rest = it->snapshot->servers[it->node].former_slots;
	char name[VOUCH_LIST_SIZE], names[VOUCH_LIST_SIZE] = "";

	while (name_take(&rest, name))
		if (vouch__is_plain(name) && !has_client(it->snapshot, name))
			vouch__append(names, sizeof(names), ", ", "%s", name);
	if (names[0] == '\0')
		return NOT_FOUND;
	say(it,
	    "%s has unused replication slots that are named like those of "
	    "Patroni or another failover manager. Such slots can retain WAL, "
	    "and hold VACUUM back: %s",
	    it->name, names);
	fix(it,
	    "On %s, run: psql -p %u -c \"SELECT "
	    "pg_drop_replication_slot(unnest('{%s}'::name[]))\"",
	    it->name, it->snapshot->config->members[it->node].port, names);
	return FOUND;
}

int detect_slot_limit(struct detection *it)
{
	const char *limit = it->snapshot->servers[it->node].slot_limit;

	if (limit[0] == '\0')
		return NOT_FOUND;
	say(it,
	    "max_slot_wal_keep_size is %s on %s, which has replication slots "
	    "of other clients. A consumer that falls further behind loses its "
	    "changes. vouch limits its own slots without this setting",
	    limit, it->name);
	fix(it,
	    "On %s, run: psql -p %u -c \"ALTER SYSTEM SET "
	    "max_slot_wal_keep_size = -1\" -c \"SELECT pg_reload_conf()\". "
	    "If vouch 0.4.0 has started that server, also run: vouch restart",
	    it->name, it->snapshot->config->members[it->node].port);
	return FOUND;
}

int detect_published_records(struct detection *it)
{
	const struct vouch_publications *found =
		&it->snapshot->machine.publications;
	const char *database = it->snapshot->config->database;

	if (found->names[0] == '\0')
		return NOT_FOUND;
	say(it,
	    "a subscriber that lacks vouch's tables stops at their next "
	    "change. These publications in database %s include those tables: "
	    "%s",
	    database, found->names);
	if (found->fix[0] != '\0')
		fix(it,
		    "If a subscriber has stopped, see setup.md in the manual. "
		    "To publish only your present schemas or tables, execute "
		    "in database %s on the primary: %s",
		    database, found->fix);
	else
		fix(it,
		    "Recreate each publication without the schema pg_vouch. "
		    "See setup.md in the manual.");
	return FOUND;
}
