/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What a healthy cluster has. A record that is missing or left over contradicts
 * nothing, and no client notices it. It costs the next failover, or the
 * protection against the next fault.
 */
#include "commands/administration.h"
#include "invariants/truth.h"
#include "schedule.h"

#define REQUIRE(condition, ...)                                                \
	do {                                                                   \
		if (!(condition))                                              \
			return defect_print(__VA_ARGS__);                      \
	} while (0)

static SIM_PRINTF(1) const char *defect_print(const char *format, ...)
{
	static char text[VOUCH_TEXT_SIZE];
	va_list values;

	va_start(values, format);
	(void)vsnprintf(text, sizeof(text), format, values);
	va_end(values);
	return text;
}

unsigned members_configured(int viewer)
{
	const char *list = sim_resource_parameter(viewer, "members");
	unsigned members = 0;

	EACH_NODE (node, ALL_NODES)
		if (!list || strstr(list, NAME(node)))
			members |= NODE(node);
	return members;
}

/* --- servers -------------------------------------------------------------- */

static const char *standby_defect(int node, int primary)
{
	const struct pg_server *server = &pg_servers[node];
	const struct pg_record *wal = pg_servers[primary].data.written;
	const struct pg_row *row = pg_row_find(wal, PG_ADMISSIONS, node);

	REQUIRE(server->run.phase == PG_STANDBY && !server->run.is_manual &&
			server->run.receiver.session &&
			pg_wal_contains(wal, server->data.replayed),
		"%s does not stream", NAME(node));
	REQUIRE(!server->run.refuses_reads && !server->run.refuses_clients &&
			!pg_holds_reads(&server->run),
		"%s serves no reads", NAME(node));
	REQUIRE(server->run.receiver.name == PG_RELAYED ||
			pg_sender_is_heard(&pg_servers[primary], node),
		"the primary does not count %s", NAME(node));
	REQUIRE(row && strcmp(row->incarnation, server->run.incarnation) == 0,
		"%s is not admitted", NAME(node));
	REQUIRE(!state_text(node, VOUCH_FILE_MARKER),
		"the standby %s has a marker", NAME(node));
	return NULL;
}

static const char *primary_defect(int node)
{
	const struct vouch_cluster_grant *grant =
		&grant_in_force(node)->newest->grant;
	const struct pg_run *run = &pg_servers[node].run;
	const struct pg_row *row = pg_row_find(pg_servers[node].data.written,
					       PG_CONTRACTS, SIM_NO_NODE);
	VOUCH_OWNED_JSON(file) =
		line_parse(state_text(node, VOUCH_FILE_CONTRACT));
	unsigned unlisted = members_configured(node) & ~NODE(node);

	/* Only the operator completes an operator's interrupted change. */
	if (vouch__amendment_is_pending(grant) &&
	    !grant_in_force(node)->newest->is_by_policy)
		return NULL;
	REQUIRE(!vouch__amendment_is_pending(grant),
		"amendment %u is still pending", grant->amendment.number);
	REQUIRE(run->contract.k == grant->k && row &&
			(row->contract.k == grant->k || is_thorough) &&
			number_of(file, "k") == (uint64_t)grant->k,
		"the server, the WAL or the file of %s lacks k=%d", NAME(node),
		grant->k);
	VOUCH_EACH (member, run->contract.members, run->contract.count)
		unlisted &= ~NODE(*member);
	REQUIRE(!unlisted || commands_have_chosen_members || sim_is_standalone,
		"the contract lacks %s", set_text(unlisted));
	REQUIRE(!run->refuses_clients && !pg_holds_reads(run),
		"%s serves no reads", NAME(node));
	return NULL;
}

/* --- state files ---------------------------------------------------------- */

static int is_recent(int node, struct json_object *position, int limit_ms)
{
	const struct pg_record *wal = pg_servers[node].data.replayed;
	const struct pg_record *record =
		pg_record_before(wal, number_of(position, "lsn"));

	return record && record->timeline == wal->timeline &&
	       record->committed_ms + limit_ms > wal->committed_ms;
}

static const char *files_defect(int node, int primary)
{
	/* Each of these stands for a state that has ended. */
	static const enum vouch_state_file passing[] = {
		VOUCH_FILE_REFUSAL,    VOUCH_FILE_STOPPED,
		VOUCH_FILE_DOWN,       VOUCH_FILE_AWAITED,
		VOUCH_FILE_REJOIN,     VOUCH_FILE_REJOIN_AWAY,
		VOUCH_FILE_NO_CLIENTS, VOUCH_FILE_SUSPENDED,
		VOUCH_FILE_CHECKSUMS,
	};
	VOUCH_OWNED_JSON(mark) = line_parse(state_text(node, VOUCH_FILE_MARK));
	VOUCH_OWNED_JSON(noted) =
		line_parse(state_text(node, VOUCH_FILE_NOTED));
	VOUCH_OWNED_JSON(collations) =
		line_parse(state_text(node, VOUCH_FILE_TEXT_ORDER));
	struct json_object *positions = json_object_object_get(noted, "nodes");

	VOUCH_EACH (row, passing, VOUCH_COUNT(passing))
		REQUIRE(!state_text(node, *row) || sim_is_standalone,
			"%s keeps the file %s", NAME(node),
			vouch__state_files[*row].name);
	REQUIRE(is_recent(node, mark, 80000),
		"the high-water mark of %s does not advance", NAME(node));
	if (sim_is_standalone)
		return NULL;
	EACH_NODE (other, members_configured(primary) & ~NODE(node)) {
		struct json_object *it =
			json_object_object_get(positions, NAME(other));

		REQUIRE(is_recent(other, it, 120000) &&
				strcmp(vouch__json_text(it, "incarnation"),
				       pg_servers[other].run.incarnation) == 0,
			"%s has no recent position of %s", NAME(node),
			NAME(other));
	}
	REQUIRE(node == primary || collations,
		"%s has not recorded the collations", NAME(node));
	REQUIRE(state_text(node, VOUCH_FILE_MODULE_REQUIRED) ||
			!pg_has_module(&pg_servers[node].run),
		"%s has not recorded that it needs the module", NAME(node));
	return NULL;
}

/* --- the journal and the CIB ---------------------------------------------- */

/* A fault during a promotion may leave its epoch disowned. */
static int is_complete(enum vouch_grant_outcome result)
{
	return result == VOUCH_GRANT_DONE ||
	       (result == VOUCH_GRANT_DISOWNED && is_thorough);
}

static const char *member_defect(int node, const struct version *claim)
{
	const struct attributes *shown = &daemons[node].attributes;
	const struct instance instance =
		history_instance(&daemons[node].history);
	VOUCH_OWNED_JSON(testimony) = text_parse(shown->testimony);
	struct json_object *granted =
		json_object_object_get(testimony, "granted");

	/* A standby that has missed a notification keeps the grant open. */
	REQUIRE(journal_newest(node, sim_now()) == claim->newest &&
			(is_complete(journal_outcome(node, claim)) ||
			 (is_thorough && node != claim->node)),
		"the journal of %s lacks the last promotion or amendment",
		NAME(node));
	REQUIRE(node == claim->node ||
			journal_fencing_epoch(node) == claim->grant.epoch,
		"%s has no fencing snapshot of the primary", NAME(node));
	REQUIRE(shown->positions && says_yes(granted, "uninterrupted") &&
			says_yes(granted, "journal"),
		"%s has not published its positions, or that it is verified",
		NAME(node));
	REQUIRE(shown->has_score, "%s has no promotion score", NAME(node));
	REQUIRE(!instance.has_failed && instance.monitor_ms &&
			!operation_is_degraded(&daemons[node].history.monitor),
		"the monitor of %s does not succeed", NAME(node));
	return NULL;
}

static const char *cib_defect(const struct version *claim)
{
	const struct configuration *cib =
		&daemons[claim->node].cib.configuration;
	const struct vouch_cluster_grant *last = NULL;

	VOUCH_EACH (grant, cib->grants, cib->grant_count)
		if ((*grant)->outcome != VOUCH_GRANT_VOID)
			last = *grant;
	REQUIRE(last && last->epoch == claim->grant.epoch &&
			last->history.id == claim->grant.history.id &&
			is_complete(last->outcome) &&
			last->amendment.number ==
				claim->newest->grant.amendment.number,
		"the CIB lacks the last promotion or amendment");
	return NULL;
}

const char *health_defect(void)
{
	const int primary = sim_primary();
	const struct version *claim =
		primary == SIM_NO_NODE ? NULL : grant_in_force(primary);
	const char *defect;

	REQUIRE(claim && clients_are_served(sim_now() - 2 * QUIET_MS),
		"no primary acknowledges commits");
	defect = primary_defect(primary);
	EACH_NODE (node, members_configured(primary) & ~NODE(primary))
		defect = defect ? defect : standby_defect(node, primary);
	EACH_NODE (node, members_configured(primary))
		defect = defect ? defect : files_defect(node, primary);
	if (sim_is_standalone)
		return defect;
	EACH_NODE (node, members_configured(primary))
		defect = defect ? defect : member_defect(node, claim);
	return defect ? defect : cib_defect(claim);
}

void invariants_settled(void)
{
	INVARIANT("health", !health_defect(), "%s", health_defect());
}
