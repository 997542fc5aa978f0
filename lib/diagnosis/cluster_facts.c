/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "diagnosis/cluster_facts.h"

#include "kernel/decide.h"
#include "kernel/parts.h"
#include "kernel/rules.h"
#include "standby/running_command.h"
#include "summary/decision.h"
#include "summary/obstacle_text.h"

enum { NAMES_SHOWN = 3, SETTLED_S = 30 };

const char *vouch__facts_name(const struct vouch_facts *facts, uint8_t node)
{
	return node < facts->evidence->node_count
		       ? facts->evidence->nodes[node].name
		       : "a node";
}

void vouch__facts_names(const struct vouch_facts *facts,
			const struct vouch_node_set *set, const char *last,
			char names[VOUCH_NAMES_SIZE])
{
	uint32_t shown =
		set->count <= NAMES_SHOWN + 1 ? set->count : NAMES_SHOWN;
	size_t used = 0;

	names[0] = '\0';
	for (uint32_t i = 0; i < shown && used < VOUCH_NAMES_SIZE; i++)
		used += (size_t)snprintf(
			names + used, VOUCH_NAMES_SIZE - used, "%s%s%s%s",
			i == 0		     ? ""
			: i + 1 < set->count ? ", "
					     : " ",
			i > 0 && i + 1 == set->count ? last : "",
			i > 0 && i + 1 == set->count ? " " : "",
			vouch__facts_name(facts, set->nodes[i]));
	if (shown < set->count && used < VOUCH_NAMES_SIZE)
		(void)snprintf(names + used, VOUCH_NAMES_SIZE - used,
			       " %s %u others", last, set->count - shown);
}

int vouch__facts_is_managed(const struct vouch_facts *facts)
{
	return facts->evidence->manager == VOUCH_MANAGER_PACEMAKER;
}

static int answers(const struct vouch_facts *facts, uint8_t node,
		   enum vouch_answer in_recovery)
{
	const struct vouch_node *nodes = facts->evidence->nodes;

	return node < facts->evidence->node_count &&
	       nodes[node].probe.condition == VOUCH_PRESENT &&
	       nodes[node].probe.in_recovery == in_recovery;
}

int vouch__facts_is_writable(const struct vouch_facts *facts, uint8_t node)
{
	return answers(facts, node, VOUCH_NO);
}

int vouch__facts_is_standby(const struct vouch_facts *facts, uint8_t node)
{
	return answers(facts, node, VOUCH_YES);
}

void vouch__facts_writable(const struct vouch_facts *facts,
			   struct vouch_node_set *set)
{
	set->count = 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (vouch__facts_is_writable(facts, i))
			set->nodes[set->count++] = i;
	}
}

static const struct vouch_grant *last_grant(const struct vouch_facts *facts,
					    uint64_t before)
{
	const struct vouch_evidence *evidence = facts->evidence;
	const struct vouch_grant *last = NULL;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		if (vouch__grant_of(evidence, grant->epoch).outcome !=
			    VOUCH_GRANT_VOID &&
		    grant->epoch < before &&
		    (!last || grant->epoch > last->epoch))
			last = grant;
	}
	return last;
}

/* Without the grants, only their WAL shows which of two primaries is newer. */
static uint8_t newest_of_primaries(const struct vouch_facts *facts)
{
	const struct vouch_node *nodes = facts->evidence->nodes;
	struct vouch_node_set writable;
	uint8_t newest = VOUCH_NO_NODE;
	uint64_t epoch = 0;

	vouch__facts_writable(facts, &writable);
	VOUCH_EACH (node, writable.nodes, writable.count) {
		const struct vouch_probe *probe = &nodes[*node].probe;

		if (probe->epoch > epoch &&
		    probe->timeline == probe->epoch_timeline) {
			epoch = probe->epoch;
			newest = *node;
		}
	}
	return writable.count > 1 ? newest : VOUCH_NO_NODE;
}

uint8_t vouch__facts_last_primary(const struct vouch_facts *facts)
{
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);

	return last ? last->holder : newest_of_primaries(facts);
}

uint8_t vouch__facts_replaced_primary(const struct vouch_facts *facts)
{
	const struct vouch_evidence *evidence = facts->evidence;
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);

	if (last && last->holder < evidence->node_count &&
	    evidence->nodes[last->holder].probe.promoting == VOUCH_YES &&
	    vouch__grant_of(evidence, last->epoch).outcome == VOUCH_GRANT_OPEN)
		last = last_grant(facts, last->epoch);
	return last ? last->holder : vouch__facts_last_primary(facts);
}

uint8_t vouch__facts_busy_node(const struct vouch_facts *facts, uint8_t about)
{
	for (uint8_t i = 0; i < VOUCH_NODES_MAX; i++)
		if (facts->command[i][0] != '\0' &&
		    (!vouch__is_one_of(facts->command[i],
				       VOUCH_LIST(VOUCH_REJOIN_COMMAND,
						  VOUCH_JOIN_COMMAND)) ||
		     about == i))
			return i;
	return VOUCH_NO_NODE;
}

int vouch__facts_is_promoted_manually(const struct vouch_facts *facts,
				      uint8_t node)
{
	const struct vouch_probe *probe = &facts->evidence->nodes[node].probe;
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);

	return last && probe->timeline != probe->epoch_timeline &&
	       vouch__grant_of(facts->evidence, last->epoch).outcome !=
		       VOUCH_GRANT_OPEN;
}

uint32_t vouch__facts_confirmations(const struct vouch_facts *facts)
{
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);

	return last ? last->contract.k : 0;
}

const struct vouch_node_state *
vouch__resource_node(const struct vouch_resource_state *resource,
		     const char *name)
{
	static const struct vouch_node_state unknown;

	for (uint32_t i = 0; i < resource->count; i++) {
		if (strcmp(resource->nodes[i].name, name) == 0)
			return &resource->nodes[i];
	}
	return &unknown;
}

const struct vouch_node_state *
vouch__facts_state(const struct vouch_facts *facts, uint8_t node)
{
	return vouch__resource_node(facts->resource,
				    vouch__facts_name(facts, node));
}

uint8_t vouch__facts_primary(const struct vouch_facts *facts)
{
	struct vouch_node_set writable;

	vouch__facts_writable(facts, &writable);
	return writable.count == 1 ? writable.nodes[0] : VOUCH_NO_NODE;
}

const struct vouch_obstacle *
vouch__facts_obstacle(const struct vouch_facts *facts, uint8_t node)
{
	static const struct vouch_obstacle none;

	return node < VOUCH_NODES_MAX && !facts->is_no_member[node]
		       ? &vouch__facts_state(facts, node)->obstacle
		       : &none;
}

int vouch__facts_is_reinstalled(const struct vouch_facts *facts, uint8_t node)
{
	return facts->evidence->witnesses.nodes[node].journal != VOUCH_YES &&
	       vouch__facts_obstacle(facts, node)->kind ==
		       VOUCH_OBSTACLE_FAILURES &&
	       strstr(vouch__facts_state(facts, node)->reason, "no database");
}

/* Pacemaker moves no primary off a node that is in maintenance. */
int vouch__facts_is_suspended(const struct vouch_facts *facts)
{
	return facts->resource->unmanaged_at[0] != '\0' ||
	       vouch__obstacle_suspends(&facts->resource->obstacle) ||
	       vouch__facts_obstacle(facts, vouch__facts_last_primary(facts))
			       ->kind == VOUCH_OBSTACLE_NODE_MAINTENANCE;
}

/* Pacemaker has responded if it has named its nodes. */
int vouch__facts_lacks_resource(const struct vouch_facts *facts)
{
	return vouch__facts_primary(facts) != VOUCH_NO_NODE &&
	       facts->resource->count > 0 &&
	       facts->resource->condition == VOUCH_ABSENT;
}

int vouch__facts_doubts_fencing(const struct vouch_facts *facts)
{
	const struct vouch_evidence *evidence = facts->evidence;

	return vouch__facts_is_managed(facts) &&
	       evidence->fencing.condition == VOUCH_PRESENT &&
	       (evidence->fencing.power == VOUCH_NO ||
		(evidence->fencing.timer == VOUCH_YES &&
		 evidence->request.watchdog_accepted != VOUCH_YES));
}

int vouch__facts_blocks_failover(const struct vouch_facts *facts)
{
	const uint8_t primary = facts->block == VOUCH_BLOCK_UNREACHED
					? vouch__facts_last_primary(facts)
					: vouch__facts_primary(facts);

	return facts->resource->maintenance == VOUCH_YES ||
	       vouch__facts_is_suspended(facts) ||
	       vouch__facts_state(facts, primary)->unfenced.kind !=
		       VOUCH_OBSTACLE_NONE ||
	       vouch__facts_doubts_fencing(facts) ||
	       vouch__facts_lacks_resource(facts);
}

/* --- successors
 * ------------------------------------------------------------------- */

/* While the primary writes, one standby is always ahead of another. Supposes
 * that the candidate has fetched the missing WAL. Returns the standby that may
 * have removed that WAL, or VOUCH_NO_NODE. */
static uint8_t catch_up_suppose(const struct vouch_facts *facts,
				struct vouch_evidence *changed,
				struct vouch_verdict *verdict)
{
	struct vouch_probe *own =
		&changed->nodes[changed->request.candidate].probe;
	const uint8_t source = vouch__wal_source(changed, verdict);

	if (source == VOUCH_NO_NODE ||
	    changed->nodes[source].probe.timeline != own->timeline)
		return VOUCH_NO_NODE;
	if (vouch__probe_end(own) < facts->wal_retained[source])
		return source;
	own->received_lsn = vouch__probe_end(&changed->nodes[source].probe);
	own->replayed_lsn = own->received_lsn;
	vouch__decide(changed, verdict);
	return VOUCH_NO_NODE;
}

/* Pacemaker sends no notification to a node in maintenance, so its standby does
 * not disconnect from a lost primary (rule 850). */
static void disconnection_suppose(const struct vouch_facts *facts, uint8_t lost,
				  struct vouch_evidence *changed)
{
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);
	const uint64_t epoch =
		last && !vouch__facts_is_writable(facts, lost)
			? last->epoch
			: facts->evidence->nodes[lost].probe.epoch;

	for (uint8_t i = 0; i < changed->node_count; i++) {
		if (vouch__facts_is_standby(facts, i) &&
		    vouch__facts_obstacle(facts, i)->kind ==
			    VOUCH_OBSTACLE_NODE_MAINTENANCE)
			changed->resume.order = 1;
		else if (facts->evidence->nodes[i].online == VOUCH_YES)
			changed->resume.nodes[i].epoch = epoch;
	}
}

/* Returns true if the standby would find a snapshot of the fencing history for
 * that grant. A node that has any snapshot also uses those of its peers. */
static int has_snapshot(const struct vouch_facts *facts,
			const struct vouch_grant *grant, uint8_t node)
{
	if (node == facts->here
		    ? facts->evidence->fencing.snapshot != VOUCH_PRESENT
		    : facts->snapshots[node].epoch == 0)
		return 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (i != grant->holder && vouch__facts_is_standby(facts, i) &&
		    facts->snapshots[i].epoch == grant->epoch &&
		    strcmp(facts->snapshots[i].holder,
			   vouch__facts_name(facts, grant->holder)) == 0)
			return 1;
	return 0;
}

/* The evidence has only this node's snapshot, which is outdated for a while
 * after a promotion. A failover uses the snapshots of the standbys. Supposes
 * one that has every fencing so far, and returns true if the standby may lack
 * it. The standby may still have its record from before that promotion. */
static int snapshot_suppose(const struct vouch_facts *facts, uint8_t lost,
			    uint8_t node, struct vouch_evidence *changed)
{
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);
	struct vouch_fencing_history *history = &changed->fencing;

	if (!last || last->holder != lost || !vouch__facts_is_managed(facts) ||
	    history->condition != VOUCH_PRESENT)
		return 0;
	/* The primary's own snapshot is lost with the primary. */
	if (history->snapshot == VOUCH_PRESENT &&
	    history->snapshot_epoch >= last->epoch)
		return facts->here == lost &&
		       facts->snapshots[node].epoch != 0 &&
		       !has_snapshot(facts, last, node);
	history->snapshot = VOUCH_PRESENT;
	history->snapshot_epoch = last->epoch;
	history->snapshot_holder = lost;
	/* The supposed fencing is the last entry. */
	for (uint32_t i = 0; i + 1 < history->count; i++)
		history->entries[i].in_snapshot = VOUCH_YES;
	return !has_snapshot(facts, last, node);
}

/* This node lacks the records of a promotion that it has missed, and those that
 * it has not received or replayed. */
static int knows_less(const struct vouch_facts *facts, uint8_t node)
{
	const struct vouch_node *nodes = facts->evidence->nodes;

	return vouch__facts_is_standby(facts, facts->here) &&
	       (nodes[facts->here].probe.epoch < nodes[node].probe.epoch ||
		facts->replay_stands[facts->here] || facts->receipt_stands);
}

/* Returns true if the veto may depend on what the candidate will not see. That
 * is the primary's own records, this node's settings, a server that rejects
 * this node, or records that a standby has not replayed. */
static int may_not_recur(const struct vouch_facts *facts, uint8_t lost,
			 uint8_t node, const struct vouch_verdict *verdict)
{
	const struct vouch_node *nodes = facts->evidence->nodes;
	const int is_behind = vouch__facts_is_standby(facts, facts->here) &&
			      nodes[facts->here].probe.replayed_lsn <
				      nodes[lost].probe.received_lsn;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->reason == VOUCH_R_INTERSECT_SET_BACK ||
		    finding->reason == VOUCH_R_OFFER_UNPINNED ||
		    (finding->reason == VOUCH_R_INTERSECT_AMNESIA && is_behind))
			return 1;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (facts->heard[i] == VOUCH_YES &&
		    vouch__facts_is_standby(facts, i) &&
		    nodes[i].probe.epoch < nodes[lost].probe.epoch)
			return 1;
	/* A standby publishes only later that it has become a witness. */
	if (verdict->deciding_rule == VOUCH_RULE_WITNESSED &&
	    node != facts->here &&
	    facts->evidence->witnesses.nodes[node].uninterrupted != VOUCH_YES)
		return 1;
	/* It also publishes only later that it has verified a replaced CIB. */
	if (verdict->deciding_rule == VOUCH_RULE_WITNESSED &&
	    facts->evidence->witnesses.doubted != 0)
		return 1;
	return facts->here != lost &&
	       facts->refusals[facts->here] != VOUCH_REFUSAL_NONE;
}

/* Returns true if the report of `from` shows that it cannot query `to`. A
 * server that was started about then may just not have been running yet. */
static int is_cut_off(const struct vouch_facts *facts, uint8_t from, uint8_t to)
{
	const uint64_t started_s = facts->reports[to].collations.run / 1000000;

	return started_s != 0 &&
	       started_s + SETTLED_S < facts->reports[from].at_s &&
	       vouch__list_has(facts->reports[from].unreached, " ",
			       vouch__facts_name(facts, to));
}

/* Returns NO or UNKNOWN with a reason, if a promotion of `node` cannot count on
 * the standby `other`, which may be the same node. */
static enum vouch_answer report_check(const struct vouch_facts *facts,
				      uint8_t node, uint8_t other,
				      struct vouch_successor *result)
{
	const uint8_t pair[] = { node, other };
	const char *name = vouch__facts_name(facts, other);

	if (facts->reports[other].obstacle[0]) {
		VOUCH_PRINT(result->why, "%s reports: %s.", name,
			    facts->reports[other].obstacle);
		return VOUCH_NO;
	}
	for (int i = 0; i < 2; i++) {
		const char *from = vouch__facts_name(facts, pair[i]);
		const char *to = vouch__facts_name(facts, pair[!i]);
		const int is_rejected = vouch__list_has(
			facts->reports[pair[i]].rejected_by, " ", to);

		if (!is_rejected && !is_cut_off(facts, pair[i], pair[!i]))
			continue;
		VOUCH_PRINT(result->why, "PostgreSQL on %s %s from %s.", to,
			    is_rejected ? "rejects vouch's login"
					: "has not responded to a connection",
			    from);
		return is_rejected ? VOUCH_NO : VOUCH_UNKNOWN;
	}
	return VOUCH_YES;
}

/* The what-if for a fencing keeps the quorum. With a quorum device or two_node,
 * fewer nodes than a majority may have it. */
static int loses_quorum(const struct vouch_facts *facts, uint8_t lost)
{
	const struct vouch_view *view = &facts->evidence->after;
	const uint32_t id = facts->evidence->nodes[lost].cluster_id;

	return view->by_majority == VOUCH_YES && vouch__is_member(view, id) &&
	       2 * (view->member_count - 1) <= view->voters;
}

/* Supposes that no standby with that result confirms its disconnection (rule
 * 850), or responds if its login has failed. Returns true after a veto. */
static int reports_suppose(struct vouch_facts *facts, uint8_t lost,
			   enum vouch_answer result,
			   struct vouch_evidence *changed,
			   struct vouch_verdict *verdict)
{
	const uint8_t node = changed->request.candidate;

	for (uint8_t i = 0; i < changed->node_count; i++) {
		struct vouch_successor found;

		if (i == lost || !vouch__facts_is_standby(facts, i) ||
		    report_check(facts, node, i, &found) != result)
			continue;
		VOUCH_COPY(facts->successors[node].why, found.why);
		if (i == node)
			return 1;
		changed->resume.order = 1;
		changed->resume.nodes[i].epoch = 0;
		if (is_cut_off(facts, node, i) ||
		    vouch__list_has(facts->reports[node].rejected_by, " ",
				    vouch__facts_name(facts, i)))
			memset(&changed->nodes[i].probe, 0,
			       sizeof(changed->nodes[i].probe));
		vouch__decide(changed, verdict);
		if (verdict->permitted != 1)
			return 1;
	}
	return 0;
}

static void successor_find(struct vouch_facts *facts, uint8_t lost,
			   uint8_t node, struct vouch_evidence *changed,
			   struct vouch_verdict *verdict)
{
	/* Assume that the standby has all of the primary's WAL, and the time to
	 * replay it. Its agent ends a pause, unless a setting is too low. */
	const struct vouch_change changes[] = {
		{ VOUCH_CHANGE_ASSERT, lost }, /* only without Pacemaker */
		{ VOUCH_CHANGE_FENCE, lost },  { VOUCH_CHANGE_RESUME, node },
		{ VOUCH_CHANGE_REPLAY, node }, { VOUCH_CHANGE_PROMOTE, node },
	};
	struct vouch_successor *successor = &facts->successors[node];
	struct vouch_summary why = { .count = 0 };
	/* Pacemaker then replaces the primary only after a fencing. */
	const int is_unmanaged = vouch__facts_obstacle(facts, lost)->kind ==
				 VOUCH_OBSTACLE_NODE_MAINTENANCE;
	const uint32_t first = vouch__facts_is_managed(facts) ? 1 : 0;
	uint8_t source;
	int lacks_snapshot;

	vouch__changes_apply(
		facts->evidence, changes + first,
		(node == facts->evidence->request.candidate ? 4 : 5) - first,
		changed);
	if (facts->has_other_collation[node])
		changed->own.text_order = VOUCH_NO;
	disconnection_suppose(facts, lost, changed);
	lacks_snapshot = snapshot_suppose(facts, lost, node, changed);
	vouch__decide(changed, verdict);
	source = catch_up_suppose(facts, changed, verdict);
	*successor = (struct vouch_successor){ .ready = VOUCH_NO };
	if (verdict->permitted == 1 && loses_quorum(facts, lost)) {
		VOUCH_PRINT(successor->why,
			    "Without %s, the other nodes would have no quorum.",
			    vouch__facts_name(facts, lost));
		return;
	}
	if (verdict->permitted == 1) {
		successor->is_obstructed = (uint8_t)reports_suppose(
			facts, lost, VOUCH_NO, changed, verdict);
		if (successor->is_obstructed)
			return;
		successor->lacks_snapshot = (uint8_t)lacks_snapshot;
		successor->ready = lacks_snapshot || is_unmanaged
					   ? VOUCH_UNKNOWN
					   : VOUCH_YES;
		VOUCH_COPY(successor->why, facts->doubt);
		successor->is_unconfirmed =
			facts->doubt[0] ||
			reports_suppose(facts, lost, VOUCH_UNKNOWN, changed,
					verdict);
		return;
	}
	successor->ready = knows_less(facts, node) ? VOUCH_UNKNOWN : VOUCH_NO;
	successor->is_unconfirmed =
		facts->doubt[0] || may_not_recur(facts, lost, node, verdict);
	vouch__refused_summarize(changed, verdict, NULL, &why);
	memcpy(successor->why, why.sentences[0].text, sizeof(successor->why));
	if (source != VOUCH_NO_NODE &&
	    facts->wal_retained[source] != UINT64_MAX)
		VOUCH_PRINT(successor->why,
			    "%s lags by more WAL than wal_keep_size retains "
			    "on %s.",
			    vouch__facts_name(facts, node),
			    vouch__facts_name(facts, source));
}

void vouch__successors_find(struct vouch_facts *facts, uint8_t lost,
			    struct vouch_evidence *changed,
			    struct vouch_verdict *verdict)
{
	/* Without the records in this node's WAL, the number of synchronous
	 * standbys is unknown. */
	if (facts->evidence->rows.condition != VOUCH_PRESENT)
		return;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (i != lost && vouch__facts_is_standby(facts, i))
			successor_find(facts, lost, i, changed, verdict);
	}
}

/* A primary that has replicated nothing since its promotion may be blocked for
 * the same cause as its predecessor. So the role moves only once. */
static int would_unblock(const struct vouch_facts *facts, uint8_t node)
{
	const struct vouch_grant *last = last_grant(facts, UINT64_MAX);
	uint32_t others = 0;

	if (!last || facts->evidence->nodes[node].probe.epoch != last->epoch)
		return 0;
	if (facts->block != VOUCH_BLOCK_UNREACHED)
		return facts->heard[node] != VOUCH_NO;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		others += i != node && vouch__facts_is_standby(facts, i) &&
			  !facts->parted[i];
	return others >= last->contract.k;
}

int vouch__facts_can_take_over(const struct vouch_facts *facts, uint8_t node)
{
	return facts->successors[node].ready == VOUCH_YES &&
	       !vouch__facts_blocks_failover(facts) &&
	       vouch__facts_obstacle(facts, node)->kind ==
		       VOUCH_OBSTACLE_NONE &&
	       (facts->block == VOUCH_BLOCK_NONE
			? facts->heard[node] != VOUCH_NO
			: would_unblock(facts, node));
}

void vouch__facts_successors(const struct vouch_facts *facts,
			     struct vouch_node_set *set)
{
	set->count = 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (vouch__facts_can_take_over(facts, i))
			set->nodes[set->count++] = i;
}

void vouch__facts_promised(const struct vouch_facts *facts,
			   struct vouch_node_set *set)
{
	set->count = 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (vouch__facts_can_take_over(facts, i) &&
		    !facts->successors[i].is_unconfirmed)
			set->nodes[set->count++] = i;
}

/* --- the candidate
 * ---------------------------------------------------------------- */

static int has_more(const struct vouch_probe *a, const struct vouch_probe *b)
{
	if (a->timeline != b->timeline)
		return a->timeline > b->timeline;
	return vouch__probe_end(a) > vouch__probe_end(b);
}

/* With k = 0 the last primary wins a tie, because it has every commit. An
 * authorization must name it too, because Pacemaker tries that node first. */
static uint8_t furthest(const struct vouch_facts *facts)
{
	const struct vouch_node *nodes = facts->evidence->nodes;
	uint8_t best = vouch__facts_last_primary(facts);

	if (!vouch__facts_is_standby(facts, best) ||
	    (vouch__facts_confirmations(facts) > 0 &&
	     !facts->resource->needs_authorization))
		best = VOUCH_NO_NODE;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (vouch__facts_is_standby(facts, i) &&
		    (best == VOUCH_NO_NODE ||
		     has_more(&nodes[i].probe, &nodes[best].probe)))
			best = i;
	}
	return best;
}

static int has_failed(const struct vouch_fencing_history *history, uint8_t node)
{
	for (uint32_t i = 0; i < history->count; i++) {
		if (history->entries[i].node == node &&
		    history->entries[i].in_snapshot != VOUCH_YES &&
		    history->entries[i].state == VOUCH_FENCING_FAILED)
			return 1;
	}
	return 0;
}

/* Where a fencing has failed, the next attempt is no reason to wait. */
static void retries_forget(struct vouch_fencing_history *history)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < history->count; i++) {
		if (history->entries[i].state == VOUCH_FENCING_PENDING &&
		    has_failed(history, history->entries[i].node))
			continue;
		history->entries[kept++] = history->entries[i];
	}
	history->count = kept;
}

static int replacement_find(const struct vouch_remedies *remedies,
			    struct vouch_change *promote)
{
	VOUCH_EACH (set, remedies->sets, remedies->count) {
		/* An authorization must name the node that can be promoted. */
		const int skipped =
			set == remedies->sets && set->count == 2 &&
			set->changes[0].kind == VOUCH_CHANGE_AUTHORIZE;

		if (set->changes[skipped].kind == VOUCH_CHANGE_PROMOTE) {
			*promote = set->changes[skipped];
			return 1;
		}
	}
	return 0;
}

/* Only this node's own evidence can compare its last record with a seal. */
static int own_permit_find(const struct vouch_facts *facts,
			   struct vouch_change *promote)
{
	VOUCH_LOCAL(struct vouch_verdict, own);

	if (promote->node == facts->evidence->request.candidate)
		return 0;
	vouch__decide(facts->evidence, own);
	promote->node = facts->evidence->request.candidate;
	return own->permitted == 1;
}

void vouch__candidate_find(struct vouch_facts *facts,
			   struct vouch_evidence *changed,
			   struct vouch_evidence *spare,
			   struct vouch_verdict *verdict,
			   struct vouch_remedies *remedies)
{
	struct vouch_candidate *candidate = &facts->candidate;
	struct vouch_change promote = { VOUCH_CHANGE_PROMOTE, furthest(facts) };

	candidate->node = promote.node;
	if (candidate->node == VOUCH_NO_NODE)
		return;
	/* A node that is provable replaces the one that has the most WAL. */
	for (int round = 0; round < 2; round++) {
		candidate->node = promote.node;
		vouch__changes_apply(facts->evidence, &promote,
				     promote.node !=
					     facts->evidence->request.candidate,
				     changed);
		/* This node knows only of its own suspension. */
		if (promote.node != facts->here)
			changed->resume.suspended = VOUCH_UNKNOWN;
		retries_forget(&changed->fencing);
		vouch__remedies_find(changed, spare, verdict, remedies);
		vouch__decide(changed, verdict);
		if (verdict->permitted == 1 ||
		    (!replacement_find(remedies, &promote) &&
		     !own_permit_find(facts, &promote)))
			break;
	}
	/* A missing authorization ends the verdict before rule 700, and would
	 * hide a veto that no authorization ends. */
	if (verdict->deciding_rule == VOUCH_RULE_AUTHORIZED) {
		changed->request.authorized = VOUCH_YES;
		vouch__decide(changed, verdict);
		if (verdict->permitted != 1 &&
		    verdict->deciding_rule >= VOUCH_RULE_WITNESSED)
			vouch__remedies_find(changed, spare, verdict, remedies);
		else
			changed->request.authorized = VOUCH_NO;
		vouch__decide(changed, verdict);
	}
	candidate->evidence = changed;
	candidate->verdict = verdict;
	candidate->remedies = remedies;
}
