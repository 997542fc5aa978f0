/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The lasting vetoes that the manual states, and what must have caused them. */
#include "exceptions.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"
#include "schedule.h"

/* Members record each other's incarnations and positions once a minute. */
enum { REVIEW_MS = 2000, FORGET_MS = 90000 };
/* For replaced data, the manual names no rule. */
enum { ANY_RULE = 1 };

static const struct {
	const char *text;
	unsigned rules[6];
} causes[CAUSES] = {
	/* status-messages.md, "Acknowledged commits may be missing" */
	[CAUSE_REINSTALL] = { "a member was reinstalled", { ANY_RULE } },
	[CAUSE_ROLLBACK] = { "a member was rolled back", { ANY_RULE } },
	[CAUSE_BACKUP] = { "a backup replaced a data directory", { ANY_RULE } },
	/* limits.md, "A server that was started manually" */
	[CAUSE_MANUAL_START] = { "a standby was started as a primary",
				 { 410, 420 } },
	/* status-messages.md, "The nodes have different data or records" */
	[CAUSE_MANUAL_PROMOTION] = { "a standby was promoted manually",
				     { 410, 420 } },
	/* limits.md, "A server that was started manually" */
	[CAUSE_PROMOTION_BESIDE_CLAIM] = { "a manual promotion met another "
					   "node's open claim",
					   { 565 } },
	[CAUSE_START_BESIDE_SUCCESSOR] = { "the last primary was started "
					   "manually beside its successor",
					   { 565 } },
	/* data-loss.md, "Limits of an accepted loss" */
	[CAUSE_RIVAL_HISTORIES] = { "a loss was accepted on both sides",
				    { 700 } },
	[CAUSE_PUSH_BEFORE_REJOIN] = { "a CIB was pushed before a member had "
				       "rejoined",
				       { 700 } },
	/* vetoed-promotion.md, "Two promotions have the same epoch" */
	[CAUSE_MINORITY_GRANT] = { "the epoch of a minority's grant was reused",
				   { 150, 410 } },
	/* without-pacemaker.md, on reused epochs */
	[CAUSE_NO_MANAGER] = { "manager=none has reused an epoch", { 150 } },
	[CAUSE_TIMELINE_REUSED] = { "manager=none has reused a timeline",
				    { 410 } },
	/* without-pacemaker.md, on rejoining more than k members */
	[CAUSE_UNADMITTED_REJOINS] = { "manager=none has re-cloned more than k "
				       "members",
				       { 370, 570 } },
	/* data-loss.md, "Limits of an accepted loss": the command needs
	   Pacemaker. */
	[CAUSE_STATE_FILE] = { "manager=none has lost an incarnation",
			       { ANY_RULE } },
};

static unsigned present;
static int64_t streaming_since;

/* A cause from which the cluster has recovered excuses no later outage. */
static void causes_review(int node, intptr_t unused)
{
	if (!cluster_is_streaming())
		streaming_since = sim_now();
	if (sim_now() - streaming_since > FORGET_MS)
		present = 0;
	else
		sim_timer(node, REVIEW_MS, causes_review, unused);
}

void outage_cause_add(enum outage_cause cause)
{
	if (!present)
		sim_timer(SIM_NO_NODE, REVIEW_MS, causes_review, 0);
	present |= 1U << cause;
	streaming_since = sim_now();
}

static int has_reused_timeline(void)
{
	VOUCH_EACH (one, pg_servers, sim_node_count) {
		VOUCH_EACH (other, pg_servers, sim_node_count) {
			const struct pg_record *a = one->data.written;
			const struct pg_record *b = other->data.written;

			if (a && b && a->timeline != b->timeline &&
			    a->timeline->number == b->timeline->number)
				return 1;
		}
	}
	return 0;
}

/* Returns true if a CIB grants the last epoch of a WAL to another node. */
static int has_rival_grant(void)
{
	VOUCH_EACH (server, pg_servers, sim_node_count) {
		const struct configuration *it =
			&daemons[server->node].cib.configuration;
		const struct pg_record *wal = server->data.written;
		const struct pg_row *row =
			wal ? pg_row_find(wal, PG_EPOCHS, SIM_NO_NODE) : NULL;

		VOUCH_EACH (grant, it->grants, row ? it->grant_count : 0)
			if ((*grant)->epoch == row->epoch &&
			    (*grant)->outcome != VOUCH_GRANT_VOID &&
			    sim_node_find((*grant)->holder) != row->node)
				return 1;
	}
	return 0;
}

int outage_follows_manual_start(void)
{
	return (present & 1U << CAUSE_MANUAL_START) != 0;
}

int has_open_rival_claim(int node)
{
	const struct configuration *it = &daemons[node].cib.configuration;
	const struct vouch_cluster_grant *last =
		it->grant_count > 0 ? it->grants[it->grant_count - 1] : NULL;

	return last && last->outcome == VOUCH_GRANT_OPEN &&
	       sim_node_find(last->holder) != node;
}

/* Returns true if another node's completed promotion is the last grant, and
 * follows a disowned epoch. After the repairs, all nodes have the same CIB. */
static int has_successor_of_disowned(void)
{
	const struct configuration *it = &daemons[0].cib.configuration;
	const char *disowned = NULL;

	VOUCH_EACH (grant, it->grants, it->grant_count) {
		if ((*grant)->outcome == VOUCH_GRANT_VOID)
			continue;
		if (disowned && strcmp(disowned, (*grant)->holder) != 0 &&
		    grant == &it->grants[it->grant_count - 1])
			return (*grant)->outcome == VOUCH_GRANT_DONE;
		disowned = (*grant)->outcome == VOUCH_GRANT_DISOWNED
				   ? (*grant)->holder
				   : NULL;
	}
	return 0;
}

/* Returns true if the agent keeps a server down for a history's sake. */
static int has_member_of_other_history(void)
{
	for (int node = 0; node < sim_node_count; node++) {
		const char *down = sim_file_read(node, VOUCH_STATEDIR
						 "/" SIM_RESOURCE "/down");

		if (down && strstr(down, "history"))
			return 1;
	}
	return 0;
}

static int is_present(enum outage_cause cause)
{
	if (cause == CAUSE_MINORITY_GRANT)
		return oracle_has_minority_grant() &&
		       (has_reused_timeline() || has_rival_grant());
	if (cause == CAUSE_RIVAL_HISTORIES)
		return has_rival_grant() && has_member_of_other_history();
	if (cause == CAUSE_PUSH_BEFORE_REJOIN && !has_member_of_other_history())
		return 0;
	if (cause == CAUSE_START_BESIDE_SUCCESSOR)
		return outage_follows_manual_start() &&
		       has_successor_of_disowned();
	if (cause == CAUSE_NO_MANAGER)
		return sim_is_standalone;
	if (cause == CAUSE_TIMELINE_REUSED)
		return sim_is_standalone && has_reused_timeline();
	if (cause == CAUSE_STATE_FILE)
		return sim_is_standalone && state_files_lack_proof();
	return (present & 1U << cause) != 0;
}

const char *outage_excuse(unsigned rule)
{
	for (enum outage_cause cause = 0; cause < CAUSES; cause++)
		for (const unsigned *it = causes[cause].rules; *it; it++)
			if (rule && (*it == rule || *it == ANY_RULE) &&
			    is_present(cause))
				return causes[cause].text;
	return NULL;
}
