/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect the situations that only `vouch status` reports, and
 * the nodes that each is about. A situation that cannot be determined is not
 * found: a less urgent row then applies, and claims less.
 */
#include "diagnosis/findings/detection.h"

#include "kernel/decide.h"
#include "kernel/rules.h"
#include "records/authority/cluster_records.h"
#include "summary/decision.h"
#include "summary/obstacle_text.h"

enum {
	JUST_S = 20, /* a failover takes less, and a monitor comes every 10 s */
	AT_WORK_S = 10, /* between two steps of the cluster manager */
	FENCING_LOOP_S = 1200,
	FAILED_CLAIMS = 3,
	PROMOTION_LOOP_S = 400,
	PATIENCE_S = 60, /* until it would have begun to act */
};

static void add(struct vouch_node_set *set, uint8_t node)
{
	set->nodes[set->count++] = node;
}

static int is_seen(const struct vouch_facts *facts)
{
	return !vouch__facts_is_managed(facts) ||
	       facts->evidence->after.condition != VOUCH_ABSENT;
}

static int is_quorate(const struct vouch_facts *facts)
{
	return !vouch__facts_is_managed(facts) ||
	       facts->evidence->after.quorate == VOUCH_YES;
}

static void others(const struct vouch_facts *facts,
		   struct vouch_node_set *about)
{
	about->count = 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (i != facts->here)
			add(about, i);
	}
}

static int is_reason(const struct vouch_facts *facts, enum vouch_reason reason)
{
	const struct vouch_verdict *verdict = facts->candidate.verdict;

	for (int i = 0; verdict && i < (int)verdict->finding_count; i++) {
		if (verdict->findings[i].rule == verdict->deciding_rule &&
		    verdict->findings[i].outcome == VOUCH_UNPROVEN &&
		    verdict->findings[i].reason == (uint16_t)reason)
			return 1;
	}
	return 0;
}

int detect_two_write(struct detection *it)
{
	uint8_t last = vouch__facts_last_primary(it->facts);
	struct vouch_node_set writable;

	vouch__facts_writable(it->facts, &writable);
	for (uint32_t i = 0; i < writable.count; i++) {
		if (writable.nodes[i] != last)
			add(it->about, writable.nodes[i]);
	}
	return writable.count > 1 && it->about->count > 0;
}

/* The node that accepts writes is not the node that was promoted last. */
int detect_unpromoted_writes(struct detection *it)
{
	uint8_t last = vouch__facts_last_primary(it->facts);
	uint8_t primary = vouch__facts_primary(it->facts);

	if (primary == VOUCH_NO_NODE || last == VOUCH_NO_NODE ||
	    primary == last)
		return NOT_FOUND;
	add(it->about, primary);
	return FOUND;
}

/* With on-fail=block, Pacemaker does not even monitor that server. */
static int is_blocked(const struct vouch_facts *facts, uint8_t node)
{
	const struct vouch_node *of = &facts->evidence->nodes[node];

	return of->operations.last == VOUCH_OP_PROMOTE &&
	       of->operations.last_result == VOUCH_RESULT_FAILED;
}

/* The agent passes the incarnation to each server that it starts. */
int detect_started_manually(struct detection *it)
{
	const struct vouch_probe *probe =
		&it->facts->evidence->nodes[it->node].probe;

	return probe->condition == VOUCH_PRESENT &&
	       probe->incarnation[0] == '\0' && is_blocked(it->facts, it->node);
}

int detect_blocked_primary(struct detection *it)
{
	return it->node == vouch__facts_primary(it->facts) &&
	       is_blocked(it->facts, it->node);
}

int detect_unpromoted_and_blocked(struct detection *it)
{
	const char *failed = vouch__facts_state(it->facts, it->node)->action;

	/* A later action does not lift the block. */
	if (it->node != vouch__facts_last_primary(it->facts))
		return it->node == vouch__facts_primary(it->facts) &&
		       (is_blocked(it->facts, it->node) ||
			strcmp(failed, "promote") == 0);
	return detect_blocked_primary(it) &&
	       (vouch__facts_is_promoted_manually(it->facts, it->node) ||
		detect_started_manually(it));
}

static int is_disabled(const struct vouch_facts *facts)
{
	return strcmp(facts->resource->role, "stopped") == 0;
}

int detect_unpromoted_and_unmanaged(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const uint8_t node = vouch__facts_primary(facts);

	return detect_unpromoted_writes(it) &&
	       (is_disabled(facts) || facts->is_no_member[node] ||
		facts->resource->maintenance == VOUCH_YES ||
		vouch__facts_state(facts, node)->maintenance == VOUCH_YES ||
		facts->resource->all_stopped == VOUCH_YES ||
		facts->resource->obstacle.kind != VOUCH_OBSTACLE_NONE ||
		vouch__facts_state(facts, node)->standby == VOUCH_YES ||
		vouch__obstacle_stops(vouch__facts_obstacle(facts, node)));
}

int detect_disabled_primary(struct detection *it)
{
	return detect_primary(it) && is_disabled(it->facts);
}

int detect_outside_seen(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	others(facts, it->about);
	return !is_seen(facts) && vouch__facts_primary(facts) != VOUCH_NO_NODE;
}

int detect_outside(struct detection *it)
{
	others(it->facts, it->about);
	return !is_seen(it->facts);
}

int detect_not_root_seen(struct detection *it)
{
	return it->facts->lacks_root && detect_outside_seen(it);
}

int detect_not_root(struct detection *it)
{
	return it->facts->lacks_root && detect_outside(it);
}

int detect_unreadable_record_seen(struct detection *it)
{
	return it->facts->has_unreadable_record && detect_outside_seen(it);
}

int detect_unreadable_record(struct detection *it)
{
	return it->facts->has_unreadable_record && detect_outside(it);
}

int detect_cut_off_writing(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	unreached_nodes(it);
	return !is_quorate(facts) && it->about->count > 0 &&
	       vouch__facts_is_writable(facts, facts->here);
}

/* A node that was shut down cleanly or fenced runs no primary. */
int detect_few_are_left(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	unreached_nodes(it);
	for (uint32_t i = 0; i < it->about->count; i++) {
		const struct vouch_node *node =
			&facts->evidence->nodes[it->about->nodes[i]];

		if (node->online != VOUCH_NO || node->unclean != VOUCH_NO)
			return NOT_FOUND;
	}
	return !is_quorate(facts) && it->about->count > 0 &&
	       vouch__facts_primary(facts) == VOUCH_NO_NODE;
}

void voters_advise(const struct look *snapshot, const char *from,
		   struct vouch_summary *summary)
{
	if (cluster_view(snapshot)->voters > snapshot->config->member_count)
		vouch__summary_say(
			summary, from,
			"The cluster also has votes without the database. "
			"Start any other node that crm_mon shows as offline, "
			"and any quorum device.");
}

static int is_without(const struct vouch_facts *facts)
{
	struct vouch_node_set writable;

	vouch__facts_writable(facts, &writable);
	return writable.count == 0;
}

int detect_all_stopped(struct detection *it)
{
	return is_without(it->facts) &&
	       it->facts->resource->all_stopped == VOUCH_YES;
}

int detect_unjoined(struct detection *it)
{
	return vouch__facts_state(it->facts, it->node)->is_unjoined != 0;
}

int detect_joins_awaited(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const uint8_t last = vouch__facts_last_primary(facts);

	return facts->resource->is_waiting && last != VOUCH_NO_NODE &&
	       vouch__facts_is_writable(facts, last) &&
	       !vouch__facts_state(facts, last)->is_unjoined &&
	       detect_unjoined(it);
}

int detect_setup_unfinished(struct detection *it)
{
	const uint8_t last = vouch__facts_last_primary(it->facts);

	if (it->facts->resource->is_waiting && last != VOUCH_NO_NODE)
		add(it->about, last);
	return it->about->count > 0;
}

/* A replaced CIB vetoes the switch. Only a running server can end that veto. */
int detect_stopped_for_new_history(struct detection *it)
{
	return it->facts->unfinished[0] != '\0' && detect_kept_stopped(it) &&
	       it->facts->evidence->after.condition != VOUCH_CONTRADICTORY;
}

int detect_kept_stopped(struct detection *it)
{
	return is_without(it->facts) && is_disabled(it->facts);
}

/* Only the start action on that node finds commits of a manual start. */
int detect_stopped_without_last(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const uint8_t last = vouch__facts_last_primary(facts);

	return detect_kept_stopped(it) && last != VOUCH_NO_NODE &&
	       (facts->evidence->nodes[last].online != VOUCH_YES ||
		vouch__facts_state(facts, last)->standby == VOUCH_YES);
}

int detect_kept_standby(struct detection *it)
{
	return is_without(it->facts) &&
	       strcmp(it->facts->resource->role, "unpromoted") == 0;
}

int detect_idle_manager(struct detection *it)
{
	return is_without(it->facts) && !detect_unreachable(it) &&
	       it->facts->resource->maintenance == VOUCH_YES;
}

static int is_barred(const struct vouch_facts *facts, uint8_t node)
{
	return vouch__facts_obstacle(facts, node)->kind != VOUCH_OBSTACLE_NONE;
}

int detect_stopped_by_default(struct detection *it)
{
	return is_without(it->facts) &&
	       it->facts->resource->obstacle.kind == VOUCH_OBSTACLE_STOPPED;
}

int detect_left_alone_without(struct detection *it)
{
	return is_without(it->facts) && !detect_unreachable(it) &&
	       vouch__facts_is_suspended(it->facts);
}

/* This node's own verdict may end before rule 850, which is the same for every
 * candidate. */
static int is_still_connected(const struct detection *it)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	const struct vouch_facts *facts = it->facts;

	return is_without(facts) && facts->evidence->resume.order != 0 &&
	       !vouch__resume_rules(facts->evidence, verdict) &&
	       verdict->findings[0].reason == VOUCH_R_STILL_CONNECTED &&
	       verdict->findings[0].node == it->node;
}

int detect_unmanaged_standby(struct detection *it)
{
	return vouch__facts_obstacle(it->facts, it->node)->kind ==
		       VOUCH_OBSTACLE_NODE_MAINTENANCE &&
	       is_still_connected(it);
}

/* Other rows report the nodes that are offline or in standby mode. */
int detect_all_barred(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	int any = 0;

	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (facts->is_no_member[i] ||
		    facts->evidence->nodes[i].online == VOUCH_NO ||
		    vouch__facts_state(facts, i)->standby == VOUCH_YES)
			continue;
		if (!is_barred(facts, i))
			return NOT_FOUND;
		any = 1;
	}
	return any && is_without(facts);
}

int detect_candidate_barred(struct detection *it)
{
	return detect_permitted(it) &&
	       is_barred(it->facts, it->about->nodes[0]);
}

int detect_barred(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const enum vouch_obstacle_kind kind =
		vouch__facts_obstacle(facts, it->node)->kind;

	return (kind == VOUCH_OBSTACLE_PROMOTION_BAN &&
		!vouch__facts_is_writable(facts, it->node)) ||
	       (kind == VOUCH_OBSTACLE_NODE_MAINTENANCE &&
		it->node != vouch__facts_last_primary(facts));
}

static int has_no_command(const struct vouch_facts *facts, uint8_t node)
{
	return facts->awaits_fix[node] && facts->fix[node][0] == '\0';
}

/* A reinstalled node may be unable to start without a primary. Its failure must
 * not hide the advice for a server that has data. */
static int can_wait(const struct vouch_facts *facts, uint8_t node)
{
	const struct vouch_evidence *evidence = facts->evidence;

	if (!is_without(facts) ||
	    evidence->witnesses.nodes[node].journal == VOUCH_YES ||
	    vouch__facts_obstacle(facts, node)->kind != VOUCH_OBSTACLE_FAILURES)
		return 0;
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if ((evidence->witnesses.nodes[i].journal == VOUCH_YES ||
		     (vouch__facts_is_reinstalled(facts, node) &&
		      !vouch__facts_is_reinstalled(facts, i))) &&
		    evidence->nodes[i].online == VOUCH_YES &&
		    evidence->nodes[i].probe.condition == VOUCH_ABSENT &&
		    (is_barred(facts, i) || is_blocked(facts, i) ||
		     (has_no_command(facts, i) && !facts->awaits_reclone[i])))
			return 1;
	return is_reason(facts, VOUCH_R_READY_TEXT_ORDER) ||
	       (vouch__facts_is_reinstalled(facts, node) &&
		facts->candidate.node != VOUCH_NO_NODE);
}

int detect_kept_off(struct detection *it)
{
	return vouch__obstacle_stops(
		       vouch__facts_obstacle(it->facts, it->node)) &&
	       it->facts->evidence->nodes[it->node].online == VOUCH_YES &&
	       !can_wait(it->facts, it->node);
}

static uint8_t promoting(const struct vouch_facts *facts)
{
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (facts->evidence->nodes[i].probe.promoting == VOUCH_YES)
			return i;
	}
	return VOUCH_NO_NODE;
}

static int is_taken_over(const struct vouch_facts *facts,
			 struct vouch_node_set *about)
{
	uint8_t next = promoting(facts);

	about->count = 0;
	if (next == VOUCH_NO_NODE || !is_without(facts))
		return 0;
	add(about, next);
	return 1;
}

int detect_same_returns(struct detection *it)
{
	return is_taken_over(it->facts, it->about) &&
	       it->about->nodes[0] == vouch__facts_replaced_primary(it->facts);
}

/* The seal of an earlier epoch stays if the same node is promoted again. */
int detect_handed_over(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_seal *seal = &facts->evidence->seal;

	return is_taken_over(facts, it->about) &&
	       seal->condition == VOUCH_PRESENT &&
	       seal->unbroken == VOUCH_YES &&
	       seal->epoch >=
		       facts->evidence->nodes[promoting(facts)].probe.epoch &&
	       seal->node == vouch__facts_replaced_primary(facts);
}

int detect_taken_over(struct detection *it)
{
	return is_taken_over(it->facts, it->about) &&
	       vouch__facts_last_primary(it->facts) != VOUCH_NO_NODE;
}

/* Returns true if a fencing of that node, after the last promotion, is in that
 * state. */
static int is_fencing(const struct vouch_facts *facts, uint8_t node,
		      enum vouch_fencing_state state)
{
	const struct vouch_fencing_history *history = &facts->evidence->fencing;

	VOUCH_EACH (entry, history->entries, history->count) {
		if (entry->node == node && entry->in_snapshot != VOUCH_YES &&
		    entry->state == state)
			return 1;
	}
	return 0;
}

int detect_fenced_and_taken_over(struct detection *it)
{
	return detect_taken_over(it) &&
	       is_fencing(it->facts, vouch__facts_replaced_primary(it->facts),
			  VOUCH_FENCING_SUCCEEDED);
}

/* Pacemaker must fence the last primary, has a device for it, and has not
 * failed yet. */
int detect_power_will_be_cut(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	uint8_t last = vouch__facts_last_primary(facts);

	return is_without(facts) && last != VOUCH_NO_NODE &&
	       is_quorate(facts) &&
	       facts->evidence->after.fencing_enabled == VOUCH_YES &&
	       facts->evidence->nodes[last].unclean == VOUCH_YES &&
	       vouch__facts_state(facts, last)->fence_device[0] != '\0' &&
	       facts->gone_s <= PATIENCE_S &&
	       !is_fencing(facts, last, VOUCH_FENCING_FAILED);
}

/* Pacemaker retries a fencing. After one failure, an operator has to act. */
static int has_failed_fencing(const struct vouch_facts *facts, uint8_t node)
{
	return facts->evidence->nodes[node].unclean != VOUCH_NO &&
	       is_fencing(facts, node, VOUCH_FENCING_FAILED);
}

static int is_without_failed_fencing(const struct vouch_facts *facts)
{
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (has_failed_fencing(facts, i))
			return 0;
	return is_without(facts);
}

/* After a failure, a candidate's veto has the better advice. */
int detect_fencing_may_hang(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_node *node = &facts->evidence->nodes[it->node];

	return is_without(facts) && is_quorate(facts) &&
	       node->unclean == VOUCH_YES && node->online == VOUCH_NO &&
	       node->probe.condition == VOUCH_ABSENT &&
	       !vouch__is_member(&facts->evidence->after, node->cluster_id) &&
	       (has_failed_fencing(facts, it->node)
			? facts->candidate.node == VOUCH_NO_NODE
			: is_fencing(facts, it->node, VOUCH_FENCING_PENDING));
}

int detect_fencing_is_awaited(struct detection *it)
{
	return is_without_failed_fencing(it->facts) &&
	       is_fencing(it->facts, it->node, VOUCH_FENCING_PENDING);
}

/* Returns true if the CIB has a failed promotion that nobody has cleaned up. */
static int has_failed_promotion(const struct vouch_resource_state *resource)
{
	VOUCH_EACH (node, resource->nodes, resource->count) {
		if (!node->is_warning && strcmp(node->action, "promote") == 0)
			return 1;
	}
	return 0;
}

/* Pacemaker begins no transition while an operation of the last one runs. */
int detect_operation_is_awaited(struct detection *it)
{
	return is_without_failed_fencing(it->facts) &&
	       !has_failed_promotion(it->facts->resource) &&
	       it->facts->evidence->nodes[it->node].online == VOUCH_YES &&
	       vouch__facts_state(it->facts, it->node)->busy_action[0] != '\0';
}

/* A veto is reported at once. Pacemaker may restart the vetoed standby, but
 * that is no reason to wait while the last primary is offline. */
int detect_at_work(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_resource_state *resource = facts->resource;
	const uint8_t last = vouch__facts_last_primary(facts);

	if (has_failed_promotion(resource) && last != VOUCH_NO_NODE &&
	    facts->evidence->nodes[last].online != VOUCH_YES)
		return NOT_FOUND;
	VOUCH_EACH (node, resource->nodes, resource->count) {
		if (!node->is_warning && node->when_s >= resource->done_s &&
		    strcmp(node->action, "promote") == 0)
			return NOT_FOUND;
	}
	return is_without_failed_fencing(facts) &&
	       (resource->is_pending ||
		(facts->now_s >= resource->done_s &&
		 facts->now_s - resource->done_s < AT_WORK_S));
}

/* Each node measures gone_s from its own monitor, so the grace period ends at
 * different times. A veto is in the CIB, and ends it on all nodes at once. */
int detect_just_lost(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	return is_without_failed_fencing(facts) && facts->gone_s > 0 &&
	       facts->gone_s <= JUST_S &&
	       !has_failed_promotion(facts->resource) &&
	       vouch__facts_last_primary(facts) != VOUCH_NO_NODE;
}

static int is_replaying(const struct vouch_probe *probe)
{
	return vouch__probe_is_standby(probe) &&
	       probe->received_lsn > probe->replayed_lsn;
}

int detect_replaying(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	return is_without(facts) &&
	       (is_reason(facts, VOUCH_R_READY_BEHIND) ||
		is_reason(facts, VOUCH_R_READY_UNREAD) ||
		is_reason(facts, VOUCH_R_INTERSECT_UNREAD) ||
		is_reason(facts, VOUCH_R_AHEAD_UNREAD)) &&
	       is_replaying(&facts->evidence->nodes[it->node].probe);
}

int detect_replay_stands(struct detection *it)
{
	return detect_replaying(it) && it->facts->replay_stands[it->node];
}

/* Returns the time of the last event to which Pacemaker responds with a
 * promotion. A time far in the future is from a wrong clock. */
static uint64_t last_event_s(const struct vouch_facts *facts)
{
	const struct vouch_fencing_history *history = &facts->evidence->fencing;
	const uint64_t limit = facts->now_s + PATIENCE_S;
	uint64_t last =
		facts->resource->done_s < limit ? facts->resource->done_s : 0;

	if (facts->gone_s > 0 && facts->now_s - facts->gone_s > last)
		last = facts->now_s - facts->gone_s;
	VOUCH_EACH (entry, history->entries, history->count) {
		if (entry->completed_s > last && entry->completed_s < limit)
			last = entry->completed_s;
	}
	return last;
}

/* A server that can neither start nor stop has its node fenced after each boot.
 */
int detect_fencing_loop(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_fencing_history *history = &facts->evidence->fencing;
	const struct vouch_node *node = &facts->evidence->nodes[it->node];
	int count = 0;

	VOUCH_EACH (entry, history->entries, history->count)
		count += entry->node == it->node &&
			 entry->state == VOUCH_FENCING_SUCCEEDED &&
			 entry->completed_s + FENCING_LOOP_S > facts->now_s;
	return count > 1 && node->online == VOUCH_YES &&
	       node->probe.condition != VOUCH_PRESENT && detect_at_work(it);
}

/* A promotion can take effect and still fail, such as after a timeout. Its
 * server is then restarted, and claims the next epoch. */
static int is_promoted_repeatedly(const struct look *snapshot)
{
	const struct vouch_cluster_grant *last = vouch__granted_last(
		snapshot->grants, snapshot->grant_count, VOUCH_GRANTED_AT_ALL);

	VOUCH_EACH (grant, snapshot->grants, snapshot->grant_count)
		if (last && grant->epoch + FAILED_CLAIMS <= last->epoch + 1 &&
		    strcmp(grant->holder, last->holder) == 0 &&
		    snapshot->scene.now_s - grant->run / 1000000 <
			    PROMOTION_LOOP_S)
			return 1;
	return 0;
}

/* Pacemaker repeats a failed attempt without end, and each one looks normal.
 * A lagging CIB shows none of them, but the candidate's server does. */
int outage_is_overdue(const struct look *snapshot)
{
	const struct vouch_facts *facts = &snapshot->scene;
	const uint64_t promoted =
		vouch__granted_epoch(snapshot->grants, snapshot->grant_count,
				     VOUCH_GRANTED_HAPPENED);
	struct vouch_node_set starting = { .count = 0 };
	struct detection replay = { .facts = facts, .about = &starting };

	VOUCH_EACH (crashes, snapshot->crashes, snapshot->config->member_count)
		if (vouch__crashes_loop(crashes, facts->now_s))
			return 1;
	VOUCH_EACH (node, facts->resource->nodes, facts->resource->count)
		if (node->when_s + FENCING_LOOP_S > facts->now_s &&
		    vouch__is_one_of(node->action,
				     VOUCH_LIST("demote", "stop")))
			return 1;
	/* A restarted standby forgets since when there has been no primary. */
	VOUCH_EACH (entry, facts->evidence->fencing.entries,
		    facts->evidence->fencing.count)
		if (entry->node == vouch__facts_last_primary(facts) &&
		    entry->in_snapshot == VOUCH_NO &&
		    entry->state == VOUCH_FENCING_SUCCEEDED &&
		    entry->completed_s + 2 * PATIENCE_S < facts->now_s &&
		    entry->completed_s + FENCING_LOOP_S > facts->now_s)
			return 1;
	return snapshot->overrides_epoch >= promoted + FAILED_CLAIMS ||
	       is_promoted_repeatedly(snapshot) ||
	       facts->gone_s > 2 * PATIENCE_S ||
	       ((facts->resource->is_pending ||
		 (vouch__facts_is_managed(facts) &&
		  (detect_all_replay(&replay) ||
		   promoting(facts) != VOUCH_NO_NODE))) &&
		facts->now_s > last_event_s(facts) + 2 * PATIENCE_S);
}

int detect_next(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	return vouch__facts_is_managed(facts) && detect_permitted(it) &&
	       facts->now_s < last_event_s(facts) + PATIENCE_S;
}

int detect_still_connected(struct detection *it)
{
	const struct vouch_candidate *candidate = &it->facts->candidate;

	return is_still_connected(it) && candidate->node != VOUCH_NO_NODE &&
	       candidate->verdict->permitted == 1 &&
	       has_failed_promotion(it->facts->resource);
}

int detect_permitted_alone(struct detection *it)
{
	return !vouch__facts_is_managed(it->facts) && detect_permitted(it);
}

int detect_permitted(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	if (!is_without(facts) || facts->candidate.node == VOUCH_NO_NODE ||
	    facts->candidate.verdict->permitted != 1)
		return NOT_FOUND;
	add(it->about, facts->candidate.node);
	return FOUND;
}

static int offers_loss(const struct vouch_candidate *candidate)
{
	VOUCH_LOCAL(struct vouch_summary, summary);

	(void)vouch__refused_summarize(candidate->evidence, candidate->verdict,
				       candidate->remedies, summary);
	return summary->offer.count > 0;
}

/* Without a running server, this node cannot read the contract in the database,
 * tell which grants are outdated, or use a standby's report from its files. */
int detect_another_knows(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_verdict *verdict = facts->candidate.verdict;
	uint8_t node = facts->candidate.node;

	for (uint8_t i = 0; !verdict && i < facts->evidence->node_count; i++)
		if (facts->refusals[i] == VOUCH_REFUSAL_STARTING &&
		    is_blocked(facts, i))
			node = i;
	if (!is_without(facts) || node == VOUCH_NO_NODE ||
	    node == facts->here ||
	    facts->evidence->rows.condition == VOUCH_PRESENT ||
	    (verdict && verdict->deciding_rule < VOUCH_RULE_ORDER &&
	     (verdict->deciding_rule != VOUCH_RULE_CLASS ||
	      it->snapshot->sites) &&
	     !offers_loss(&facts->candidate)))
		return NOT_FOUND;
	add(it->about, node);
	return FOUND;
}

/* This node lacks the contract of a promotion that it has missed, and also the
 * fencing history of that time. */
int detect_promotion_is_missed(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_node *nodes = facts->evidence->nodes;
	const uint8_t node = facts->candidate.node;

	if (!is_without(facts) || node == VOUCH_NO_NODE ||
	    !vouch__facts_is_standby(facts, facts->here) ||
	    nodes[facts->here].probe.epoch >= nodes[node].probe.epoch)
		return NOT_FOUND;
	add(it->about, node);
	return FOUND;
}

int detect_refused(struct detection *it)
{
	return is_without(it->facts) &&
	       it->facts->candidate.node != VOUCH_NO_NODE;
}

int detect_resource_is_gone(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	return is_without(facts) && facts->resource->count > 0 &&
	       facts->resource->condition == VOUCH_ABSENT;
}

/* Pacemaker starts no resource before it has probed every such node. */
int detect_node_is_awaited(struct detection *it)
{
	return is_without(it->facts) &&
	       vouch__facts_state(it->facts, it->node)->only_votes;
}

int detect_down_alone(struct detection *it)
{
	add(it->about, it->facts->here);
	return is_without(it->facts) && it->facts->awaits_start;
}

int detect_damaged_file(struct detection *it)
{
	add(it->about, it->facts->here);
	return is_without(it->facts) &&
	       vouch__starts_with(it->facts->fix[it->facts->here], "rm -f ");
}

int detect_silent(struct detection *it)
{
	return is_without(it->facts);
}

uint32_t connected_standbys(const struct vouch_facts *facts)
{
	uint32_t count = 0;

	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		count += i != vouch__facts_primary(facts) &&
			 facts->heard[i] != VOUCH_NO;
	return count;
}

int detect_commits_hang(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	return vouch__facts_primary(facts) != VOUCH_NO_NODE &&
	       connected_standbys(facts) < vouch__facts_confirmations(facts);
}

int detect_no_standby_is_connected(struct detection *it)
{
	return (it->facts->waits || detect_commits_hang(it)) &&
	       connected_standbys(it->facts) == 0;
}

/* Returns false if this node cannot determine whether a standby is ready. */
static int is_known(const struct vouch_facts *facts)
{
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (vouch__facts_is_standby(facts, i) &&
		    (facts->successors[i].ready == VOUCH_UNKNOWN ||
		     facts->successors[i].is_unconfirmed))
			return 0;
	}
	return !facts->has_hidden_server;
}

int detect_no_successor(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	vouch__facts_successors(facts, it->about);
	return vouch__facts_primary(facts) != VOUCH_NO_NODE &&
	       it->about->count == 0 && is_known(facts);
}

/* Returns the number of standbys whose promotion `vouch status` promises. */
static uint32_t promised_find(struct detection *it)
{
	vouch__facts_promised(it->facts, it->about);
	return detect_primary(it) ? it->about->count : 0;
}

int detect_one_successor(struct detection *it)
{
	return promised_find(it) == 1;
}

int detect_successors(struct detection *it)
{
	return promised_find(it) > 1;
}

int detect_followed(struct detection *it)
{
	return vouch__facts_primary(it->facts) != VOUCH_NO_NODE &&
	       it->facts->heard[it->node] == VOUCH_YES;
}

int detect_primary(struct detection *it)
{
	return vouch__facts_primary(it->facts) != VOUCH_NO_NODE;
}

int detect_unmanaged(struct detection *it)
{
	return it->facts->resource->unmanaged_at[0] != '\0';
}

/* The what-if for a successor assumes a fencing that is accepted as proof. */
int detect_fencing_unproven(struct detection *it)
{
	return vouch__facts_primary(it->facts) != VOUCH_NO_NODE &&
	       vouch__facts_doubts_fencing(it->facts);
}

/* Rule 700 relies on half of the members to have each grant. */
int detect_minority(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (vouch__is_among(facts->evidence, VOUCH_CONFIGURED, i) &&
		    facts->evidence->nodes[i].online != VOUCH_YES)
			add(it->about, i);
	}
	return vouch__facts_is_managed(facts) &&
	       2 * it->about->count >
		       vouch__members_count(facts->evidence, VOUCH_CONFIGURED);
}

/* Other rows report standby mode, a ban and an offline node. */
static int is_expected(const struct vouch_facts *facts, uint8_t node)
{
	return !vouch__facts_is_managed(facts) ||
	       (facts->evidence->nodes[node].online == VOUCH_YES &&
		!vouch__obstacle_stops(vouch__facts_obstacle(facts, node)) &&
		vouch__facts_state(facts, node)->standby != VOUCH_YES);
}

static int is_down(const struct vouch_facts *facts, uint8_t node)
{
	return facts->evidence->nodes[node].probe.condition != VOUCH_PRESENT &&
	       !facts->parted[node] && is_expected(facts, node);
}

int detect_down_and_blocked(struct detection *it)
{
	return is_without(it->facts) && is_down(it->facts, it->node) &&
	       it->facts->refusals[it->node] == VOUCH_REFUSAL_NONE &&
	       is_blocked(it->facts, it->node);
}

/* Such a server may have the commits that a veto misses. */
int detect_login_is_rejected(struct detection *it)
{
	return is_without(it->facts) && is_down(it->facts, it->node) &&
	       it->facts->refusals[it->node] == VOUCH_REFUSAL_ENTRY;
}

/* The role is the same on all servers, whether or not one is the primary. */
int detect_role_is_rejected(struct detection *it)
{
	for (uint8_t i = 0; i < VOUCH_NODES_MAX && is_without(it->facts); i++)
		if (it->facts->rejects_role[i]) {
			add(it->about, i);
			return FOUND;
		}
	return NOT_FOUND;
}

/* A server that rejects vouch's login may still be the primary. */
int detect_shut_out(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	uint8_t last = vouch__facts_last_primary(facts);

	if (!is_without(facts) || last == VOUCH_NO_NODE ||
	    facts->refusals[last] != VOUCH_REFUSAL_ENTRY)
		return NOT_FOUND;
	add(it->about, last);
	return FOUND;
}

/* Returns true if Pacemaker's last operation found the instance promoted. */
static int is_run_promoted(const struct vouch_operations *operations)
{
	return operations->condition == VOUCH_PRESENT &&
	       operations->in_flight == VOUCH_NO &&
	       ((operations->last == VOUCH_OP_PROMOTE &&
		 operations->last_result == VOUCH_RESULT_OK) ||
		(operations->last == VOUCH_OP_MONITOR &&
		 operations->last_result == VOUCH_RESULT_PROMOTED));
}

/* Pacemaker reports the last primary as promoted, and clients may reach it. */
static int is_unreached(const struct vouch_facts *facts,
			struct vouch_node_set *about)
{
	uint8_t last = vouch__facts_last_primary(facts);
	const struct vouch_node *node;

	about->count = 0;
	if (!is_without(facts) || last == VOUCH_NO_NODE ||
	    facts->resource->is_pending ||
	    facts->refusals[last] != VOUCH_REFUSAL_NONE)
		return 0;
	node = &facts->evidence->nodes[last];
	if (node->probe.condition != VOUCH_ABSENT ||
	    node->online != VOUCH_YES || node->unclean != VOUCH_NO ||
	    !is_run_promoted(&node->operations))
		return 0;
	add(about, last);
	return 1;
}

int detect_unreachable(struct detection *it)
{
	return is_unreached(it->facts, it->about) &&
	       it->about->nodes[0] != it->facts->here;
}

/* This happens if the node cannot resolve its own name. */
int detect_unreachable_here(struct detection *it)
{
	return is_unreached(it->facts, it->about) &&
	       it->about->nodes[0] == it->facts->here;
}

/* After a power cut, no server responds until it has replayed its WAL. */
int detect_all_replay(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	for (uint8_t i = 0;
	     is_without(facts) && i < facts->evidence->node_count; i++) {
		if (facts->evidence->nodes[i].probe.condition ==
		    VOUCH_PRESENT) {
			return NOT_FOUND;
		}
		if (facts->refusals[i] == VOUCH_REFUSAL_STARTING &&
		    (i == facts->here || !is_blocked(facts, i)))
			add(it->about, i);
	}
	return it->about->count > 0;
}

int detect_unreported(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const struct vouch_node *nodes = facts->evidence->nodes;

	return is_without(facts) && !vouch__managed(facts->evidence) &&
	       nodes[facts->here].probe.condition == VOUCH_PRESENT &&
	       nodes[it->node].probe.condition == VOUCH_ABSENT &&
	       facts->refusals[it->node] == VOUCH_REFUSAL_STARTING;
}

int detect_rejects_here(struct detection *it)
{
	return it->facts->rejection[0] != '\0';
}

int detect_none_replays(struct detection *it)
{
	return detect_rejects_here(it) && detect_all_replay(it);
}

int detect_starting(struct detection *it)
{
	return is_down(it->facts, it->node) &&
	       (it->node != it->facts->here || !detect_rejects_here(it)) &&
	       it->facts->refusals[it->node] == VOUCH_REFUSAL_STARTING;
}

/* Finds the servers that are down for the same cause as the first one. */
static int down_alike(const struct vouch_facts *facts, int without_command,
		      struct vouch_node_set *about)
{
	about->count = 0;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		uint8_t first = about->count > 0 ? about->nodes[0] : i;

		if (is_down(facts, i) && !facts->awaits_reclone[i] &&
		    facts->refusals[i] != VOUCH_REFUSAL_STARTING &&
		    has_no_command(facts, i) == without_command &&
		    strcmp(facts->silence[i], facts->silence[first]) == 0 &&
		    strcmp(facts->fix[i], facts->fix[first]) == 0)
			add(about, i);
	}
	return about->count > 0;
}

int detect_fix_is_awaited(struct detection *it)
{
	return down_alike(it->facts, 1, it->about);
}

int detect_down(struct detection *it)
{
	return down_alike(it->facts, 0, it->about);
}

static int reclones_find(struct detection *it)
{
	for (uint8_t i = 0; i < it->facts->evidence->node_count; i++)
		if (is_down(it->facts, i) && it->facts->awaits_reclone[i])
			add(it->about, i);
	return it->about->count > 0;
}

int detect_reclone(struct detection *it)
{
	return !is_without(it->facts) && reclones_find(it);
}

int detect_reclone_without_primary(struct detection *it)
{
	return is_without(it->facts) && reclones_find(it);
}

static int are_all_kept_down(const struct vouch_facts *facts, uint8_t except)
{
	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (facts->evidence->nodes[i].online == VOUCH_YES &&
		    i != except && !facts->awaits_fix[i])
			return 0;
	return is_without(facts);
}

/* `vouch rejoin` needs a primary, so that advice would not work. */
static int others_need_last(struct detection *it, uint8_t last)
{
	return last != VOUCH_NO_NODE && are_all_kept_down(it->facts, last) &&
	       (reclones_find(it) ||
		(down_alike(it->facts, 0, it->about) &&
		 vouch__starts_with(it->facts->fix[it->about->nodes[0]],
				    "vouch rejoin")));
}

int detect_new_history_offline(struct detection *it)
{
	const uint8_t last = vouch__facts_last_primary(it->facts);

	return others_need_last(it, last) &&
	       it->facts->evidence->nodes[last].online == VOUCH_NO;
}

/* The last primary was rolled back, or lacks its journal after a reinstall. */
int detect_new_history_lost(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const uint8_t last = vouch__facts_last_primary(facts);

	return others_need_last(it, last) &&
	       (strstr(facts->silence[last], "predates the new history") ||
		(facts->evidence->witnesses.nodes[last].journal != VOUCH_YES &&
		 vouch__facts_obstacle(facts, last)->kind ==
			 VOUCH_OBSTACLE_FAILURES));
}

int detect_no_data_online(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;
	const uint8_t last = vouch__facts_last_primary(facts);

	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		if (facts->is_no_member[i] ||
		    facts->evidence->nodes[i].online == VOUCH_NO)
			continue;
		if (!vouch__facts_is_reinstalled(facts, i))
			return NOT_FOUND;
		add(it->about, i);
	}
	return it->about->count > 0 && is_without(facts) &&
	       last != VOUCH_NO_NODE &&
	       facts->evidence->nodes[last].online == VOUCH_NO;
}

/* A replaced CIB vetoes the switch too, so that advice comes first. */
int detect_unfinished_switch(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	for (uint8_t i = 0; i < facts->evidence->node_count; i++)
		if (facts->is_unfinished[i] && facts->fix[i][0] != '\0' &&
		    facts->evidence->nodes[i].online == VOUCH_YES)
			add(it->about, i);
	return it->about->count > 0 && is_without(facts) &&
	       (facts->candidate.node == VOUCH_NO_NODE ||
		facts->evidence->after.condition != VOUCH_CONTRADICTORY);
}

int detect_all_kept_down(struct detection *it)
{
	const struct vouch_facts *facts = it->facts;

	/* The other nodes' advice needs the primary of that switch. */
	return !detect_unfinished_switch(it) && !detect_new_history_lost(it) &&
	       down_alike(facts, 0, it->about) &&
	       facts->awaits_fix[it->about->nodes[0]] &&
	       are_all_kept_down(facts, VOUCH_NO_NODE);
}

int detect_all_await_fix(struct detection *it)
{
	return down_alike(it->facts, 1, it->about) &&
	       are_all_kept_down(it->facts, VOUCH_NO_NODE);
}

/* Asynchronous replication and a missing resource have rows of their own. */
static int vetoed_find(struct detection *it, int is_unconfirmed)
{
	const struct vouch_facts *facts = it->facts;

	if (is_asynchronous(it->snapshot) || vouch__facts_lacks_resource(facts))
		return NOT_FOUND;
	for (uint8_t i = 0;
	     i < facts->evidence->node_count && it->about->count == 0; i++) {
		if (facts->successors[i].ready == VOUCH_NO &&
		    facts->successors[i].is_unconfirmed == is_unconfirmed &&
		    !facts->successors[i].is_obstructed && !facts->parted[i])
			add(it->about, i);
	}
	return it->about->count > 0;
}

int detect_unready(struct detection *it)
{
	return vetoed_find(it, 0);
}

int detect_possible_veto(struct detection *it)
{
	return vetoed_find(it, 1);
}

int detect_missing_snapshot(struct detection *it)
{
	return it->facts->successors[it->node].lacks_snapshot;
}

/* While the primary's configuration has errors, the contract cannot be changed,
 * and a server that was started manually cannot be restarted. */
int detect_degraded_and_asynchronous(struct detection *it)
{
	const uint8_t primary = vouch__facts_primary(it->facts);

	add(it->about, primary);
	return primary != VOUCH_NO_NODE &&
	       (is_asynchronous(it->snapshot) ||
		!it->facts->evidence->nodes[primary].probe.incarnation[0]) &&
	       vouch__facts_state(it->facts, primary)->is_warning;
}

int detect_unconfirming(struct detection *it)
{
	return it->facts->waits && it->facts->heard[it->node] == VOUCH_YES;
}

/* A node that has passed its request on keeps its veto until the next probe. A
 * cleanup probes only the nodes that have a failure on record. */
int detect_permitted_without_failure(struct detection *it)
{
	return detect_permitted(it) &&
	       !has_failed_promotion(it->facts->resource);
}
