/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Fencing (P6-A1): what the fencer's history says of a holder, by a machine
 * (route E2) or by a person's word to the fencer (part of E4). */
#include "kernel/rules.h"
#include "kernel/contracts/fencing.h"

/* Is `entry`, of the holder, a completed power-off that this node has only seen
 * after it last saw the holder hold its epoch? */
static int is_fresh_success(const struct vouch_fencing *entry)
{
	return entry->state == VOUCH_FENCING_SUCCEEDED &&
	       (entry->action == VOUCH_FENCE_OFF ||
		entry->action == VOUCH_FENCE_REBOOT) &&
	       entry->in_snapshot == VOUCH_NO;
}

/* Times are compared only where one clock made both. */
static int is_surely_earlier(const struct vouch_fencing *a,
			     const struct vouch_fencing *b)
{
	if (a->origin[0] == '\0' || !vouch__name_equal(a->origin, b->origin) ||
	    a->completed_s == 0 || b->completed_s == 0)
		return 0;
	return a->completed_s < b->completed_s ||
	       (a->completed_s == b->completed_s && a->completed_ns != 0 &&
		a->completed_ns < b->completed_ns);
}

/* Does nothing but its order speak for this failure? Two nodes asked, so that no
 * clock tells. The cluster does: it has a node clean only once a fencing succeeded, and
 * a success counts for nothing where it does not. */
static int is_asked_elsewhere(const struct vouch_fencing *a,
			      const struct vouch_fencing *b)
{
	return a->origin[0] != '\0' && b->origin[0] != '\0' &&
	       !vouch__name_equal(a->origin, b->origin);
}

/* Something in the history that takes the success back, or leaves it open. */
static enum vouch_reason
success_is_spoilt(const struct vouch_fencing_history *history,
		  const struct vouch_fencing *success)
{
	uint32_t i;

	/*@
	  loop invariant 0 <= i <= history->count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    Harmless(&history->entries[j], success);
	  loop assigns i;
	  loop variant history->count - i;
	*/
	for (i = 0; i < history->count; i++) {
		const struct vouch_fencing *entry = &history->entries[i];

		if (entry->node != success->node)
			continue;
		if (entry->state == VOUCH_FENCING_PENDING)
			return VOUCH_R_FENCING_PENDING;
		if (entry->in_snapshot == VOUCH_YES)
			continue;
		if (entry->state == VOUCH_FENCING_SUCCEEDED) {
			if (entry->action != VOUCH_FENCE_OFF &&
			    entry->action != VOUCH_FENCE_REBOOT)
				return VOUCH_R_FENCING_ON_AGAIN;
			/* A fencer that was restarted gets old entries back
			 * from its peers, and they look new. Where a person
			 * had to confirm, the person's word is what there is. */
			if (entry->executor == VOUCH_EXECUTOR_HUMAN &&
			    success->executor != VOUCH_EXECUTOR_HUMAN)
				return VOUCH_R_FENCING_HUMAN;
			continue;
		}
		/* An operator confirms because the device fails, and its last
		 * attempt may end after the confirmation. */
		if (entry->state != VOUCH_FENCING_FAILED ||
		    (success->executor != VOUCH_EXECUTOR_HUMAN &&
		     !is_surely_earlier(entry, success) &&
		     !is_asked_elsewhere(entry, success)))
			return VOUCH_R_FENCING_FAILED;
	}
	return VOUCH_R_NONE;
}

/* A node keeps one snapshot. That of an interrupted promotion also serves for
 * the holders before it, which the permit of that promotion excluded (P6-A1). */
static enum vouch_reason snapshot_fits(const struct vouch_evidence *evidence,
				       const struct vouch_grant *grant)
{
	const struct vouch_fencing_history *history = &evidence->fencing;
	const struct vouch_grant_view seen =
		vouch__grant_of(evidence, history->snapshot_epoch);

	if (history->condition != VOUCH_PRESENT)
		return VOUCH_R_FENCING_UNREAD;
	if (history->snapshot != VOUCH_PRESENT)
		return VOUCH_R_FENCING_NO_SNAPSHOT;
	if (history->snapshot_epoch > grant->epoch && seen.known &&
	    seen.outcome != VOUCH_GRANT_VOID &&
	    seen.holder == history->snapshot_holder)
		return VOUCH_R_NONE;
	if (history->snapshot_epoch != grant->epoch ||
	    history->snapshot_holder != grant->holder)
		return VOUCH_R_FENCING_NO_SNAPSHOT;
	return VOUCH_R_NONE;
}

static int is_told(enum vouch_answer answer)
{
	return answer == VOUCH_YES || answer == VOUCH_NO;
}

enum vouch_executor
vouch__fencing_executor(const struct vouch_evidence *evidence,
			const struct vouch_fencing *entry)
{
	const struct vouch_fencing_history *history = &evidence->fencing;

	if (entry->executor != VOUCH_EXECUTOR_NODE)
		return entry->executor;
	if (history->power != VOUCH_YES || history->snapshot_power != VOUCH_YES ||
	    !is_told(history->timer) || !is_told(history->snapshot_timer))
		return VOUCH_EXECUTOR_UNKNOWN;
	return history->timer == VOUCH_NO && history->snapshot_timer == VOUCH_NO ?
		       VOUCH_EXECUTOR_MACHINE :
		       VOUCH_EXECUTOR_WATCHDOG;
}

static enum vouch_reason
executor_reason(const struct vouch_evidence *evidence,
		const struct vouch_fencing *success)
{
	switch (vouch__fencing_executor(evidence, success)) {
	case VOUCH_EXECUTOR_MACHINE:
		return VOUCH_R_NONE;
	case VOUCH_EXECUTOR_HUMAN:
		return VOUCH_R_FENCING_HUMAN;
	case VOUCH_EXECUTOR_WATCHDOG:
		return evidence->request.watchdog_accepted == VOUCH_YES ?
			       VOUCH_R_NONE :
			       VOUCH_R_FENCING_WATCHDOG;
	case VOUCH_EXECUTOR_UNKNOWN:
	default:
		return VOUCH_R_FENCING_EXECUTOR;
	}
}

/* What one entry is worth; `human` asks for a person's confirmation instead of
 * a machine's. */
static enum vouch_reason entry_reason(const struct vouch_evidence *evidence,
				      const struct vouch_fencing *entry,
				      int human)
{
	enum vouch_reason reason;

	if (!is_fresh_success(entry)) {
		if (entry->state == VOUCH_FENCING_PENDING)
			return VOUCH_R_FENCING_PENDING;
		if (entry->in_snapshot != VOUCH_NO)
			return VOUCH_R_FENCING_STALE;
		if (entry->state != VOUCH_FENCING_SUCCEEDED)
			return VOUCH_R_FENCING_FAILED;
		return VOUCH_R_FENCING_NONE; /* it did not cut off */
	}
	if (human)
		reason = entry->executor == VOUCH_EXECUTOR_HUMAN ?
				 VOUCH_R_NONE :
				 VOUCH_R_NOT_ASSERTED;
	else
		reason = executor_reason(evidence, entry);
	if (reason != VOUCH_R_NONE)
		return reason;
	return success_is_spoilt(&evidence->fencing, entry);
}

static struct fencing_answer fencing_find(const struct vouch_evidence *evidence,
					  const struct vouch_grant *grant,
					  int human)
{
	const struct vouch_fencing_history *history = &evidence->fencing;
	struct fencing_answer answer = { 0, snapshot_fits(evidence, grant) };
	uint32_t i;

	if (answer.reason != VOUCH_R_NONE)
		return answer;
	answer.reason = VOUCH_R_FENCING_NONE;
	/*@
	  loop invariant 0 <= i <= history->count;
	  loop invariant answer.entry == \null && answer.reason != VOUCH_R_NONE;
	  loop assigns i, answer;
	  loop variant history->count - i;
	*/
	for (i = 0; i < history->count; i++) {
		const struct vouch_fencing *entry = &history->entries[i];
		enum vouch_reason reason;

		if (entry->node != grant->holder)
			continue;
		reason = entry_reason(evidence, entry, human);
		if (reason == VOUCH_R_NONE) {
			answer.entry = entry;
			return answer;
		}
		/* What a success lacks tells more than what is no success. */
		if (is_fresh_success(entry) ||
		    answer.reason == VOUCH_R_FENCING_NONE)
			answer.reason = reason;
	}
	return answer;
}

void vouch__cite_fencing(struct vouch_finding *finding,
			 const struct vouch_evidence *evidence,
			 const struct vouch_fencing *entry)
{
	vouch__cite(finding, VOUCH_C_FENCED_AT, entry->node,
		    entry->completed_s);
	vouch__cite(finding, VOUCH_C_FENCED_BY, entry->node,
		    vouch__fencing_executor(evidence, entry));
	vouch__cite(finding, VOUCH_C_FENCED_BEFORE, entry->node,
		    entry->in_snapshot);
}

/* It is in both views, and the cluster has nothing of the resource there: that went
 * with the fencing, and its agent was not even asked since. */
static int is_back_and_blank(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];

	return vouch__is_member(&evidence->before, of->cluster_id) &&
	       vouch__is_member(&evidence->after, of->cluster_id) &&
	       of->unclean == VOUCH_NO &&
	       of->operations.condition == VOUCH_PRESENT &&
	       of->operations.in_flight == VOUCH_NO &&
	       of->operations.last == VOUCH_OP_BLANK;
}

/* The power was cut, but is the node also gone as the cluster has it? One that came
 * back must attest that it cannot write (E3), unless nothing was started there since:
 * a server writes again only after a start and another grant. */
static enum vouch_reason fenced_is_gone(const struct vouch_evidence *evidence,
					uint8_t node)
{
	if (is_back_and_blank(evidence, node))
		return VOUCH_R_NONE;
	if (vouch__is_present(evidence, node))
		return VOUCH_R_FENCED_PRESENT;
	/* Without its number nobody can say that it is no member. */
	if (evidence->nodes[node].cluster_id == 0 ||
	    !vouch__is_offline_and_clean(&evidence->nodes[node]))
		return VOUCH_R_FENCED_UNCLEAN;
	return VOUCH_R_NONE;
}

/* What was asked of the fencer about a node; `entry`, where there is one. */
static void cite_fencer(struct vouch_finding *finding,
			const struct vouch_evidence *evidence, uint8_t node,
			const struct vouch_fencing *entry)
{
	if (entry)
		vouch__cite_fencing(finding, evidence, entry);
	vouch__cite(finding, VOUCH_C_SNAPSHOT, VOUCH_NO_NODE,
		    evidence->fencing.snapshot);
	vouch__cite(finding, VOUCH_C_UNCLEAN, node,
		    evidence->nodes[node].unclean);
}

static void say_fenced(struct vouch_scratch *scratch, int place,
		       const struct vouch_fencing *entry)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	uint8_t node = vouch__held(scratch, place)->holder;
	enum vouch_reason reason = vouch__is_present(evidence, node) ?
					   VOUCH_R_FENCED_BACK :
					   VOUCH_R_FENCED;
	struct vouch_finding *finding = vouch__route_open(
		scratch, place, VOUCH_ROUTE_FENCED,
		vouch__fencing_executor(evidence, entry) ==
				VOUCH_EXECUTOR_WATCHDOG ?
			VOUCH_R_FENCED_WATCHDOG :
			reason);

	cite_fencer(finding, evidence, node, entry);
}

static void say_unfenced(struct vouch_scratch *scratch, int place,
			 struct fencing_answer answer)
{
	struct vouch_finding *finding =
		vouch__route_closed(scratch, place, answer.reason, 1);

	cite_fencer(finding, scratch->evidence,
		    vouch__held(scratch, place)->holder, answer.entry);
}

/* What the fencer says of one holder. */
static void fencer_try(struct vouch_scratch *scratch, int place)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_grant *grant = vouch__held(scratch, place);
	struct fencing_answer answer = fencing_find(evidence, grant, 0);

	if (answer.entry)
		answer.reason = fenced_is_gone(evidence, grant->holder);
	if (answer.reason == VOUCH_R_NONE)
		say_fenced(scratch, place, answer.entry);
	else
		say_unfenced(scratch, place, answer);
}

/* Without a cluster manager there is no fencer to ask. */
void vouch__fencing_try(struct vouch_scratch *scratch, int place)
{
	if (vouch__managed(scratch->evidence))
		fencer_try(scratch, place);
	else
		(void)vouch__route_closed(scratch, place, VOUCH_R_NO_MANAGER,
					  0);
}

const struct vouch_fencing *
vouch__fencing_confirmation(const struct vouch_evidence *evidence,
			    const struct vouch_grant *grant)
{
	if (!vouch__managed(evidence) ||
	    !vouch__is_elsewhere(evidence, grant->holder))
		return 0;
	return fencing_find(evidence, grant, 1).entry;
}
