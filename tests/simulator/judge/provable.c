/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What design/proof.md lets a reader conclude from the evidence, written down a
 * second time: no table, no findings, no reasons, and none of the kernel's
 * code. Where the two differ, one of them is wrong.
 *
 * It assumes that each observation is numbered, and lies between the two views.
 * So a collector that breaks this order is reported with a needless veto.
 */
#include "provable.h"

#include <string.h>

#include "kernel/facts/evidence.h"
#include "kernel/proof/proof_void.h"

typedef const struct vouch_evidence evidence_t;

static int yes(enum vouch_answer a) { return a == VOUCH_YES; }
static int no(enum vouch_answer a) { return a == VOUCH_NO; }
static int same(const char *a, const char *b) { return strcmp(a, b) == 0; }
static int managed(evidence_t *e) { return e->manager == VOUCH_MANAGER_PACEMAKER; }
static int answered(const struct vouch_probe *p) { return p->condition == VOUCH_PRESENT; }
static uint64_t greater(uint64_t a, uint64_t b) { return a > b ? a : b; }
static uint64_t lesser(uint64_t a, uint64_t b) { return a < b ? a : b; }
static uint64_t end_of(const struct vouch_probe *p)
{
	return greater(p->received_lsn, p->replayed_lsn);
}

/* --- logs ------------------------------------------------------------------------- */

struct piece {
	uint64_t timeline, end;
};

/* The i-th timeline of a log and where the log leaves it; 0 beyond the last. */
static struct piece piece_of(const struct vouch_probe *p, uint32_t i)
{
	struct piece piece = { 0, 0 };

	if (i < p->history_count) {
		piece.timeline = p->history[i].timeline;
		piece.end = p->history[i].end_lsn;
	} else if (i == p->history_count) {
		piece.timeline = p->timeline;
		piece.end = UINT64_MAX; /* it goes on */
	}
	return piece;
}

/* How far x's log is the log that c is on. */
static uint64_t shared(const struct vouch_probe *c, const struct vouch_probe *x)
{
	uint64_t until = 0;
	uint32_t i;

	for (i = 0;; i++) {
		struct piece a = piece_of(c, i), b = piece_of(x, i);

		if (a.timeline == 0 || a.timeline != b.timeline)
			break;
		until = lesser(a.end, b.end);
		if (a.end != b.end)
			break;
	}
	return lesser(until, end_of(x));
}

static int is_one_branch(const struct vouch_probe *c, const struct vouch_probe *x)
{
	return piece_of(c, 0).timeline == piece_of(x, 0).timeline;
}

/* Its timelines ascend, and none of them ends before it begins. */
static int has_possible_history(const struct vouch_probe *p)
{
	struct piece previous = { 0, 1 };

	for (uint32_t i = 0; i <= p->history_count; i++) {
		const struct piece piece = piece_of(p, i);

		if (piece.timeline <= previous.timeline ||
		    lesser(piece.end, end_of(p)) < previous.end)
			return 0;
		previous = piece;
	}
	return p->timeline == 1 || p->history_count > 0;
}

static int has_position(const struct vouch_probe *p, uint64_t timeline, uint64_t lsn)
{
	uint32_t i;

	for (i = 0; piece_of(p, i).timeline != 0; i++) {
		if (piece_of(p, i).timeline == timeline)
			return lesser(piece_of(p, i).end, end_of(p)) >= lsn;
	}
	return 0;
}

/* --- who is who -------------------------------------------------------------------- */

static const struct vouch_probe *candidate_of(evidence_t *e)
{
	return &e->nodes[e->request.candidate].probe;
}

static int has_number(const struct vouch_view *view, uint32_t number)
{
	uint32_t i, found = 0;

	for (i = 0; i < view->member_count; i++)
		found |= view->members[i] == number;
	return (int)found;
}

static int is_shown(evidence_t *e, const struct vouch_node *node)
{
	return has_number(&e->before, node->cluster_id) ||
	       has_number(&e->after, node->cluster_id);
}

static int is_elsewhere(evidence_t *e, const struct vouch_node *node)
{
	return !managed(e) || (node->cluster_id != 0 && !is_shown(e, node));
}

static int is_member(evidence_t *e, uint8_t node)
{
	return has_number(&e->before, e->nodes[node].cluster_id) &&
	       has_number(&e->after, e->nodes[node].cluster_id);
}

static int is_nowhere(evidence_t *e, uint8_t node)
{
	return is_elsewhere(e, &e->nodes[node]) &&
	       no(e->nodes[node].online) && no(e->nodes[node].unclean);
}

/* It is there, and the cluster never heard of a server there since it came. */
static int runs_nothing(evidence_t *e, uint8_t node)
{
	const struct vouch_operations *o = &e->nodes[node].operations;

	return is_member(e, node) && no(e->nodes[node].unclean) &&
	       o->condition == VOUCH_PRESENT && o->last == VOUCH_OP_BLANK && no(o->in_flight);
}

static int is_admitted(evidence_t *e, uint8_t node, const char *incarnation)
{
	uint64_t newest = 0;
	int admitted = 0;
	uint32_t i;

	for (i = 0; i < e->admission_count; i++) {
		if (e->admissions[i].node == node &&
		    e->admissions[i].serial > newest) {
			newest = e->admissions[i].serial;
			admitted = same(e->admissions[i].incarnation, incarnation);
		}
	}
	return admitted && incarnation[0];
}

static int is_asserted(evidence_t *e, uint8_t node, uint64_t epoch)
{
	uint32_t i, found = 0;

	for (i = 0; i < e->assertion_count; i++)
		found |= e->assertions[i].node == node &&
			 e->assertions[i].epoch == epoch &&
			 e->assertions[i].operator_name[0] && e->assertions[i].reason[0];
	return (int)found;
}

/* What is said of an epoch, all sources together. */
struct epoch {
	int known, done, voided;
	const struct vouch_grant *grant;
};

static int happened(const struct vouch_grant *grant)
{
	return grant->source == VOUCH_SOURCE_LOG || grant->outcome == VOUCH_GRANT_DONE ||
	       grant->outcome == VOUCH_GRANT_DISOWNED;
}

static struct epoch epoch_of(evidence_t *e, uint64_t number)
{
	struct epoch epoch = { 0, 0, 0, 0 };
	uint32_t i;

	for (i = 0; i < e->grant_count; i++) {
		if (e->grants[i].epoch != number)
			continue;
		if (!epoch.grant)
			epoch.grant = &e->grants[i];
		epoch.known = 1;
		epoch.done |= happened(&e->grants[i]);
		epoch.voided |= e->grants[i].outcome == VOUCH_GRANT_VOID;
	}
	if (epoch.done)
		epoch.voided = 0;
	return epoch;
}

/* Somebody who was granted a later epoch says that this one was void, so that
 * its record may be gone. */
static int is_skipped(evidence_t *e, uint64_t number)
{
	uint32_t i;

	for (i = 0; i < e->grant_count; i++) {
		if (e->grants[i].follows && number > e->grants[i].follows &&
		    number < e->grants[i].epoch)
			return 1;
	}
	return 0;
}

/* The walk down past all that came to nothing; 0 where it meets a number that is
 * neither known nor skipped. */
static uint64_t previous_epoch(evidence_t *e, uint64_t number)
{
	while (--number > 0) {
		struct epoch epoch = epoch_of(e, number);

		if (epoch.known ? !epoch.voided : !is_skipped(e, number))
			return epoch.known ? number : 0;
	}
	return 0;
}

static uint64_t newest_epoch(evidence_t *e)
{
	uint64_t newest = 0;
	uint32_t i;

	for (i = 0; i < e->grant_count; i++)
		newest = greater(newest, e->grants[i].epoch);
	return newest;
}

/* --- claims that gave no authority -------------------------------------------------- */

/* Sets of grants, with one bit for each place. */
#define GRANTS_WHERE(condition)                                                            \
	__extension__({                                                                    \
		uint32_t set_ = 0;                                                         \
		for (const struct vouch_grant *x = e->grants; x < e->grants + e->grant_count; x++) \
			set_ |= (uint32_t)!!(condition) << (x - e->grants);                \
		set_;                                                                      \
	})

/* The candidate's claims from its epoch on, if it now follows a rival of the first of them. */
static uint32_t abandoned_claims(evidence_t *e)
{
	const uint8_t self = e->request.candidate;
	const struct vouch_probe *c;
	uint32_t own, now, later, of_this_directory;

	if (managed(e) || self >= e->node_count)
		return 0;
	c = candidate_of(e);
	own = GRANTS_WHERE(x->source == VOUCH_SOURCE_JOURNAL && x->holder == self);
	now = GRANTS_WHERE(x->epoch == c->epoch);
	later = GRANTS_WHERE(x->epoch > c->epoch);
	of_this_directory = GRANTS_WHERE(same(x->incarnation, c->incarnation));
	if (!(own & now) || !(now & GRANTS_WHERE(x->source == VOUCH_SOURCE_LOG && x->holder != self)) ||
	    c->timeline != c->epoch_timeline || !is_admitted(e, self, c->incarnation) ||
	    (own & GRANTS_WHERE(x->outcome == VOUCH_GRANT_DISOWNED)) || (own & later & ~of_this_directory) ||
	    (own & (now | later) & of_this_directory & GRANTS_WHERE(happened(x))))
		return 0;
	return own & (now | later);
}

int standing_is_right(evidence_t *e, uint32_t place, const struct vouch_claim_standing *standing)
{
	const struct vouch_grant *g = &e->grants[place];
	const uint32_t bit = 1u << place, abandoned = abandoned_claims(e);
	const uint32_t done = GRANTS_WHERE(happened(x)) & ~abandoned;
	const uint32_t declared = GRANTS_WHERE(x->outcome == VOUCH_GRANT_VOID) | abandoned;
	const uint32_t others = GRANTS_WHERE(x->holder != g->holder);
	const uint32_t rivals = others & GRANTS_WHERE(x->epoch == g->epoch);
	uint32_t finished = 0, voided = 0, disputed = 0, missed = 0;
	uint64_t follows = g->follows;

	for (uint32_t i = 0; i < e->grant_count; i++) {
		const struct vouch_grant *it = &e->grants[i];
		const uint32_t claim = GRANTS_WHERE(x->epoch == it->epoch && x->holder == it->holder);

		if (claim & done)
			finished |= claim;
		else if ((claim & declared) && !(claim & GRANTS_WHERE(!same(x->incarnation, it->incarnation))))
			voided |= claim;
		if (GRANTS_WHERE(x->holder != it->holder &&
				 (x->epoch == it->epoch || (x->epoch > it->epoch && x->follows && x->follows < it->epoch))))
			disputed |= claim;
	}
	for (uint32_t i = 0; i < e->grant_count; i++) {
		if (g->follows && !(finished & bit) && e->seal.epoch != g->epoch &&
		    (others & ~voided) >> i & 1 && e->grants[i].epoch < g->epoch)
			follows = greater(follows, e->grants[i].epoch);
	}
	if (g->holder == e->request.candidate && g->holder < e->node_count && !((finished | voided) & bit))
		missed = others & disputed & ~voided & GRANTS_WHERE(candidate_of(e)->epoch < x->epoch && x->epoch < g->epoch);
	return standing->follows == follows && standing->has_missed_rival == !!missed &&
	       standing->outcome == (abandoned & bit ? VOUCH_GRANT_VOID : g->outcome) &&
	       standing->is_omitted == ((voided & bit) && (rivals & (~voided | GRANTS_WHERE(x->holder < g->holder))));
}

/* --- exclusion ---------------------------------------------------------------------- */

static int is_stopped(const struct vouch_node *node)
{
	const struct vouch_operations *o = &node->operations;

	return o->condition == VOUCH_PRESENT && no(o->in_flight) &&
	       no(node->unclean) &&
	       ((o->last == VOUCH_OP_STOP && o->last_result == VOUCH_RESULT_OK) ||
		(o->last == VOUCH_OP_MONITOR &&
		 o->last_result == VOUCH_RESULT_NOT_RUNNING));
}

static const struct vouch_seal *seal_of(evidence_t *e, const struct epoch *held)
{
	const struct vouch_seal *seal = &e->seal;

	return seal->condition == VOUCH_PRESENT && yes(seal->unbroken) &&
			       seal->node == held->grant->holder &&
			       seal->epoch == held->grant->epoch &&
			       same(seal->incarnation, held->grant->incarnation) ?
		       seal :
		       0;
}

/* The history names a node; whether that was a machine follows from its devices. */
static enum vouch_executor carried_out(const struct vouch_fencing_history *h,
				       const struct vouch_fencing *a)
{
	if (a->executor != VOUCH_EXECUTOR_NODE)
		return a->executor;
	if (!yes(h->power) || !yes(h->snapshot_power) || h->timer == VOUCH_UNKNOWN ||
	    h->snapshot_timer == VOUCH_UNKNOWN)
		return VOUCH_EXECUTOR_UNKNOWN;
	return yes(h->timer) || yes(h->snapshot_timer) ? VOUCH_EXECUTOR_WATCHDOG :
							 VOUCH_EXECUTOR_MACHINE;
}

static int cuts_power(const struct vouch_fencing *a)
{
	return a->action == VOUCH_FENCE_OFF || a->action == VOUCH_FENCE_REBOOT;
}

/* No clock orders the requests of two nodes, but a node whose last fencing has failed is
 * unclean. A time of zero is unknown. */
static int may_be_newer(const struct vouch_fencing *failure, const struct vouch_fencing *success)
{
	if (!failure->origin[0] || !success->origin[0])
		return 1;
	if (!same(failure->origin, success->origin))
		return 0;
	if (failure->completed_s == 0 || failure->completed_s > success->completed_s)
		return 1;
	return failure->completed_s == success->completed_s &&
	       (failure->completed_ns == 0 || failure->completed_ns >= success->completed_ns);
}

/* A success of this executor that nothing in the history takes back. */
static int was_fenced(evidence_t *e, const struct epoch *held,
		      enum vouch_executor by)
{
	const struct vouch_fencing_history *h = &e->fencing;
	const struct epoch seen = epoch_of(e, h->snapshot_epoch);
	int success = 0;
	uint32_t i, j;

	if (!managed(e) || h->condition != VOUCH_PRESENT ||
	    h->snapshot != VOUCH_PRESENT ||
	    h->snapshot_epoch < held->grant->epoch || !seen.known || seen.voided ||
	    h->snapshot_holder != seen.grant->holder)
		return 0;
	for (i = 0; i < h->count; i++) {
		const struct vouch_fencing *a = &h->entries[i];
		int spoilt = 0;

		if (a->node != held->grant->holder || !no(a->in_snapshot) ||
		    a->state != VOUCH_FENCING_SUCCEEDED || carried_out(h, a) != by ||
		    !cuts_power(a))
			continue;
		for (j = 0; j < h->count; j++) {
			const struct vouch_fencing *b = &h->entries[j];

			if (b->node != a->node)
				continue;
			if (b->state == VOUCH_FENCING_PENDING)
				spoilt = 1;
			if (yes(b->in_snapshot))
				continue;
			if (b->state == VOUCH_FENCING_SUCCEEDED)
				spoilt |= !cuts_power(b) || (b->executor == VOUCH_EXECUTOR_HUMAN &&
							     by != VOUCH_EXECUTOR_HUMAN);
			else
				spoilt |= b->state != VOUCH_FENCING_FAILED ||
					  (by != VOUCH_EXECUTOR_HUMAN && may_be_newer(b, a));
		}
		success |= !spoilt;
	}
	return success;
}

/* 0: not excluded. Otherwise one more than the observation it rests on. */
static uint64_t excluded_since(evidence_t *e, const struct epoch *held)
{
	uint8_t h = held->grant->holder;
	const struct vouch_node *node = &e->nodes[h];
	const struct vouch_probe *probe = &node->probe;
	uint64_t since = 0;

#define ROUTE(holds, order)                                                    \
	do {                                                                   \
		if (holds)                                                     \
			since = since ? lesser(since, (order) + 1) :           \
					(order) + 1;                           \
	} while (0)
	if (h == e->request.candidate)
		return answered(probe) && yes(probe->in_recovery);
	/* E1 */
	ROUTE(seal_of(e, held) && (!managed(e) || is_stopped(node) ||
				   (no(node->online) && no(node->unclean))),
	      e->seal.order);
	/* E2 */
	ROUTE((was_fenced(e, held, VOUCH_EXECUTOR_MACHINE) ||
	       (yes(e->request.watchdog_accepted) &&
		was_fenced(e, held, VOUCH_EXECUTOR_WATCHDOG))) &&
		      (is_nowhere(e, h) || runs_nothing(e, h)),
	      e->fencing.order);
	/* E3 */
	ROUTE(answered(probe) && yes(probe->in_recovery) &&
		      no(probe->promoting) && probe->incarnation[0] &&
		      (same(probe->incarnation, held->grant->incarnation) ?
			       held->done :
			       is_admitted(e, h, probe->incarnation)) &&
		      (!managed(e) || (is_member(e, h) &&
				       node->operations.condition == VOUCH_PRESENT &&
				       no(node->operations.in_flight))),
	      probe->order);
	ROUTE(managed(e) && !answered(probe) && is_member(e, h) &&
		      is_stopped(node),
	      node->operations.order);
	/* E4 */
	ROUTE(is_asserted(e, h, held->grant->epoch) && is_elsewhere(e, node),
	      e->before.order);
	ROUTE(was_fenced(e, held, VOUCH_EXECUTOR_HUMAN) && is_nowhere(e, h),
	      e->fencing.order);
#undef ROUTE
	return since;
}

static int is_quiet(evidence_t *e, uint8_t i)
{
	const struct vouch_node *node = &e->nodes[i];
	const struct vouch_operations *o = &node->operations;

	if (answered(&node->probe) && yes(node->probe.in_recovery))
		return 1;
	if (is_asserted(e, i, newest_epoch(e)) && is_elsewhere(e, node))
		return 1;
	if (!managed(e) || !no(node->unclean))
		return 0;
	if (no(node->online))
		return 1;
	return has_number(&e->after, node->cluster_id) &&
	       o->condition == VOUCH_PRESENT && no(o->in_flight) &&
	       (o->last == VOUCH_OP_BLANK ||
		((o->last == VOUCH_OP_START || o->last == VOUCH_OP_STOP ||
		  o->last == VOUCH_OP_DEMOTE || o->last == VOUCH_OP_MONITOR) &&
		 (o->last_result == VOUCH_RESULT_OK ||
		  (o->last == VOUCH_OP_MONITOR &&
		   o->last_result == VOUCH_RESULT_NOT_RUNNING))));
}

/* --- coverage ----------------------------------------------------------------------- */

/* The note is about another life, which came after this one: it is known to have followed
 * it, or to have had what no predecessor can have had. */
static int tells_of_successor(const struct vouch_noted *noted, const char *life,
			      uint32_t timeline, uint64_t end)
{
	uint64_t more = noted->timeline == timeline ? noted->lsn > end :
						      noted->timeline > timeline;

	return !same(noted->incarnation, life) && (same(noted->before, life) || more);
}

static int is_readable(const struct vouch_noted *noted)
{
	return noted->condition == VOUCH_PRESENT && noted->incarnation[0] &&
	       noted->timeline != 0 && noted->lsn != 0;
}

/* What cannot be read may say anything. */
static int has_what_was_noted(const struct vouch_node *node)
{
	const struct vouch_noted *noted = &node->noted;

	if (noted->condition == VOUCH_ABSENT)
		return 1;
	if (!is_readable(noted))
		return 0;
	if (same(noted->incarnation, node->probe.incarnation))
		return has_position(&node->probe, noted->timeline, noted->lsn);
	return !tells_of_successor(noted, node->probe.incarnation,
				   node->probe.timeline, end_of(&node->probe));
}

static int has_own_mark(evidence_t *e)
{
	return e->own.condition == VOUCH_PRESENT && e->own.mark_lsn != 0 &&
	       has_position(candidate_of(e), e->own.mark_timeline,
			    e->own.mark_lsn);
}

static int is_running_since_verified(evidence_t *e, uint8_t node)
{
	return yes(e->nodes[node].online) && yes(e->witnesses.nodes[node].uninterrupted);
}

static const struct vouch_grant *last_promoted(evidence_t *e)
{
	const struct vouch_grant *last = NULL;

	for (const struct vouch_grant *g = e->grants; g < e->grants + e->grant_count; g++)
		if ((g->outcome == VOUCH_GRANT_DONE || g->outcome == VOUCH_GRANT_DISOWNED ||
		     g->source == VOUCH_SOURCE_LOG) &&
		    (!last || g->epoch > last->epoch))
			last = g;
	return last;
}

static int has_no_budget(evidence_t *e)
{
	return e->manager == VOUCH_MANAGER_NONE || e->claim.kind == VOUCH_KIND_UNSTATED ||
	       (last_promoted(e) && last_promoted(e)->contract.k == 0);
}

/* The guarantee covers no rollback with k=0, or in a restart of all nodes. */
static int covers_no_rollback(evidence_t *e)
{
	uint32_t running = 0;

	for (uint8_t i = 0; i < e->node_count; i++) {
		const struct vouch_node *n = &e->nodes[i];
		const enum vouch_answer says = e->witnesses.nodes[i].uninterrupted;

		running += yes(says) || (says != VOUCH_NO && n->online != VOUCH_NO &&
					 (n->probe.condition != VOUCH_ABSENT || n->stopped.condition != VOUCH_ABSENT));
	}
	return running == 0 || has_no_budget(e);
}

static int is_in_candidate(evidence_t *e, uint64_t epoch, uint64_t lsn)
{
	const struct vouch_probe *c = candidate_of(e);

	return epoch != 0 && lsn != 0 && (epoch == c->epoch ? has_position(c, c->epoch_timeline, lsn) : epoch < c->epoch);
}

static int may_hide_wal(evidence_t *e, uint8_t node)
{
	const struct vouch_node *n = &e->nodes[node];

	if (answered(&n->probe) && yes(n->probe.in_recovery) && yes(n->probe.log_exhausted))
		return 0;
	if (!yes(n->online))
		return 1;
	if (e->witnesses.nodes[node].journal == VOUCH_NO || yes(e->witnesses.nodes[node].needs_rejoin))
		return 0;
	return n->probe.condition != VOUCH_ABSENT || n->stopped.condition != VOUCH_PRESENT || !is_stopped(n) ||
	       n->stopped.timeline > candidate_of(e)->timeline ||
	       !is_in_candidate(e, n->stopped.epoch, n->stopped.end_lsn);
}

/* An unrecorded rollback of this node cannot hide a commit within the fault budget. */
static int is_beyond_suspicion(evidence_t *e, uint8_t node)
{
	const struct vouch_node_witness *says = &e->witnesses.nodes[node];
	const struct vouch_grant *last = last_promoted(e);
	const struct vouch_probe *h = last ? &e->nodes[last->holder].probe : NULL;
	/* The last primary shows its own rollback if it lacks the timeline that it began. */
	uint32_t hiding = 0, showing = h && yes(h->log_exhausted) && h->epoch < last->epoch && h->timeline == h->epoch_timeline;

	for (uint8_t i = 0; i < e->node_count; i++) {
		const struct vouch_node *n = &e->nodes[i];

		hiding += (uint32_t)may_hide_wal(e, i);
		showing += may_hide_wal(e, i) && !no(n->online) && n->stopped.condition != VOUCH_ABSENT;
	}
	return hiding == 0 || has_no_budget(e) || (showing == 0 && covers_no_rollback(e)) ||
	       (is_running_since_verified(e, node) &&
		((says->primary_epoch | says->primary_lsn) == 0 || is_in_candidate(e, says->primary_epoch, says->primary_lsn)));
}

static int counts(evidence_t *e, uint8_t node, uint64_t since)
{
	const struct vouch_probe *p = &e->nodes[node].probe;

	if (!answered(p) || !yes(p->in_recovery) || p->order < since ||
	    !is_one_branch(candidate_of(e), p) ||
	    !is_admitted(e, node, p->incarnation) || !yes(p->log_exhausted))
		return 0;
	if (!has_what_was_noted(&e->nodes[node]) || !is_beyond_suspicion(e, node))
		return 0;
	/* An unreadable mark may be the only sign of a rollback. */
	return node != e->request.candidate || e->own.condition == VOUCH_ABSENT ||
	       has_own_mark(e);
}

static int ends_before_record(const struct vouch_node *n)
{
	const struct vouch_stopped *s = &n->stopped;

	return n->noted.condition != VOUCH_ABSENT &&
	       (!is_readable(&n->noted) ||
		tells_of_successor(&n->noted, s->incarnation, s->timeline, s->end_lsn) ||
		n->noted.timeline > s->timeline ||
		(n->noted.timeline == s->timeline && n->noted.lsn > s->end_lsn));
}

/* Its agent stopped it, where this very view shows the node, and says so after
 * exclusion; the candidate's log has the same epoch on the same timeline, and more, or
 * belongs to an epoch that began after that server had stopped. */
static int left_nothing(evidence_t *e, uint8_t node, uint64_t since)
{
	const struct vouch_node *n = &e->nodes[node];
	const struct vouch_stopped *s = &n->stopped;
	const struct vouch_probe *c = candidate_of(e);

	if (!managed(e) || node == e->request.candidate ||
	    n->probe.condition != VOUCH_ABSENT || !is_member(e, node) ||
	    !is_stopped(n) || s->condition != VOUCH_PRESENT || s->order < since ||
	    s->epoch == 0 || s->timeline == 0 || !is_admitted(e, node, s->incarnation))
		return 0;
	if (ends_before_record(n) || !is_beyond_suspicion(e, node))
		return 0;
	if (s->epoch < c->epoch && s->timeline < c->epoch_timeline)
		return 1;
	return s->epoch == c->epoch && s->timeline == c->timeline &&
	       c->timeline == c->epoch_timeline && s->end_lsn != 0 && s->end_lsn <= end_of(c);
}

static int has_all_acknowledged(evidence_t *e, const struct vouch_contract *c,
				uint64_t since)
{
	uint32_t i, answers = 0;

	for (i = 0; i < c->member_count; i++) {
		if (!counts(e, c->members[i], since)) {
			answers += (uint32_t)left_nothing(e, c->members[i], since);
			continue;
		}
		answers++;
		if (shared(candidate_of(e), &e->nodes[c->members[i]].probe) >
		    end_of(candidate_of(e)))
			return 0;
	}
	return c->k > 0 && answers + c->k > c->member_count;
}

/* The promotions that may have begun a timeline since the candidate's newest row. */
static uint32_t unrecorded_promotions(evidence_t *e)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < e->grant_count; i++) {
		const struct epoch epoch = epoch_of(e, e->grants[i].epoch);

		count += epoch.grant == &e->grants[i] && !epoch.voided &&
			 epoch.grant->epoch > candidate_of(e)->epoch;
	}
	return count;
}

static int row_is_within(const struct vouch_probe *p, uint32_t timelines)
{
	for (uint32_t back = 1; back <= lesser(timelines, p->history_count); back++) {
		if (p->history[p->history_count - back].timeline == p->epoch_timeline)
			return 1;
	}
	return 0;
}

/* Grants explain its timelines, and whoever began them, they cut off nobody's WAL. */
static int has_followed(evidence_t *e)
{
	const struct vouch_probe *c = candidate_of(e);

	for (uint32_t i = 0; i < e->node_count; i++) {
		const struct vouch_probe *x = &e->nodes[i].probe;

		if (answered(x) && x->timeline != c->timeline && !has_position(c, x->timeline, end_of(x)))
			return 0;
	}
	return managed(e) && e->tail.condition != VOUCH_CONTRADICTORY &&
	       is_admitted(e, e->request.candidate, c->incarnation) &&
	       row_is_within(c, unrecorded_promotions(e));
}

/* Each commit of the candidate's epoch is on that epoch's primary, unless that node has less
 * of its own timeline than the candidate. */
static int has_all_of_former_primary(evidence_t *e, uint64_t since)
{
	const struct vouch_probe *c = candidate_of(e);
	const struct epoch own = epoch_of(e, c->epoch);
	struct vouch_contract itself = { VOUCH_METHOD_ANY, 1, 1, { 0 } };
	const struct vouch_node *n;
	uint64_t sent = c->replayed_lsn;

	if (!managed(e) || !own.known || own.grant->contract.k == 0 || !unrecorded_promotions(e))
		return 0;
	itself.members[0] = own.grant->holder;
	n = &e->nodes[own.grant->holder];
	for (uint32_t i = 0; i < c->history_count; i++) {
		if (c->history[i].timeline == c->epoch_timeline)
			sent = c->history[i].end_lsn;
	}
	if (!is_admitted(e, own.grant->holder, own.grant->incarnation) ||
	    !has_all_acknowledged(e, &itself, since))
		return 0;
	if (!answered(&n->probe))
		return n->stopped.epoch == c->epoch && n->stopped.end_lsn >= sent;
	return n->probe.epoch == c->epoch &&
	       (n->probe.timeline != c->epoch_timeline || end_of(&n->probe) >= sent);
}

static int ends_in_seal(evidence_t *e, const struct epoch *held);

/* The sealing node may have been rolled back: it was seen with more WAL, or has been restarted since. */
static int had_more_than_seal(evidence_t *e)
{
	const struct vouch_noted *seen = &e->nodes[e->seal.node].noted;

	if (e->witnesses.nodes[e->seal.node].primary_epoch > e->seal.epoch)
		return 1;
	return !yes(e->witnesses.nodes[e->seal.node].uninterrupted) && seen->condition != VOUCH_ABSENT &&
	       (seen->condition != VOUCH_PRESENT || (same(seen->incarnation, e->seal.incarnation) &&
						     seen->timeline == e->seal.timeline && seen->lsn > e->tail.end_lsn));
}

static int forks_at_seal(evidence_t *e, const struct epoch *held)
{
	const struct vouch_probe *c = candidate_of(e);
	const uint32_t parent = c->history_count - 1;

	return seal_of(e, held) && !had_more_than_seal(e) && e->tail.condition == VOUCH_PRESENT && c->history_count > 0 &&
	       c->history[parent].timeline == e->seal.timeline &&
	       e->tail.timeline == e->seal.timeline && e->tail.record_lsn == e->seal.record_lsn &&
	       e->tail.record_crc == e->seal.record_crc && e->tail.end_lsn > e->tail.record_lsn &&
	       e->tail.end_lsn == c->history[parent].end_lsn;
}

/* After an interrupted promotion, the WAL of the candidate's epoch ends with its seal. */
static int has_sealed_own_epoch(evidence_t *e)
{
	const struct epoch own = epoch_of(e, candidate_of(e)->epoch);

	return managed(e) && unrecorded_promotions(e) && own.known &&
	       (ends_in_seal(e, &own) || forks_at_seal(e, &own));
}

static int covers_by_contract(evidence_t *e, uint64_t since)
{
	const struct vouch_probe *c = candidate_of(e);
	uint64_t force = 0;
	uint32_t i;

	if (c->epoch == 0 || (c->timeline != c->epoch_timeline && !has_followed(e)))
		return 0;
	for (i = 0; i < e->contract_count; i++) {
		if (e->contracts[i].epoch == c->epoch &&
		    e->contracts[i].phase == VOUCH_PHASE_IN_FORCE)
			force = greater(force, e->contracts[i].serial);
	}
	if (force && has_sealed_own_epoch(e))
		return 1;
	for (i = 0; i < e->contract_count && force; i++) {
		if (e->contracts[i].serial == force && yes(e->contracts[i].pinned) &&
		    has_all_of_former_primary(e, since))
			return 1;
	}
	for (i = 0; i < e->contract_count; i++) {
		if (e->contracts[i].epoch == c->epoch &&
		    e->contracts[i].serial >= force &&
		    (!yes(e->contracts[i].pinned) ||
		     !has_all_acknowledged(e, &e->contracts[i].contract, since)))
			return 0;
	}
	return force != 0;
}

static int is_holder_itself(evidence_t *e, const struct epoch *held)
{
	return held->grant->holder == e->request.candidate &&
	       same(held->grant->incarnation, candidate_of(e)->incarnation) &&
	       has_own_mark(e) && is_beyond_suspicion(e, e->request.candidate) &&
	       has_what_was_noted(&e->nodes[e->request.candidate]);
}

static int ends_in_seal(evidence_t *e, const struct epoch *held)
{
	return seal_of(e, held) && !had_more_than_seal(e) && e->tail.condition == VOUCH_PRESENT &&
	       e->tail.timeline == e->seal.timeline &&
	       candidate_of(e)->timeline == e->seal.timeline &&
	       e->tail.record_lsn == e->seal.record_lsn &&
	       e->tail.record_crc == e->seal.record_crc && e->tail.end_lsn > e->tail.record_lsn &&
	       e->tail.end_lsn == end_of(candidate_of(e));
}

/* Under Pacemaker, is_witnessed() rules out a later epoch for a stated promotion. */
static int is_latest(evidence_t *e, uint64_t epoch)
{
	uint32_t i, witnesses = 0;

	for (i = 0; i < e->node_count; i++)
		witnesses += answered(&e->nodes[i].probe) &&
			     yes(e->nodes[i].probe.in_recovery) &&
			     e->nodes[i].probe.epoch <= epoch;
	return witnesses * 2 > e->node_count || (managed(e) && e->claim.kind == VOUCH_KIND_PROMOTION);
}

static int has_timeline_of(const struct vouch_probe *c, const struct vouch_probe *x)
{
	uint32_t i;

	for (i = 0; i < c->history_count; i++) {
		if (piece_of(c, i).timeline != piece_of(x, i).timeline ||
		    piece_of(c, i).end != piece_of(x, i).end)
			return 0;
	}
	return piece_of(x, i).timeline == c->timeline;
}

static int goes_on_from(const struct vouch_probe *c, const struct vouch_probe *x)
{
	return x->history_count > c->history_count && has_timeline_of(c, x);
}

/* The candidate's own promotion came after another node's epoch, whose row x has. */
static int was_succeeded(evidence_t *e, const struct vouch_probe *x, uint64_t written)
{
	const struct epoch own = epoch_of(e, written), theirs = epoch_of(e, x->epoch);

	return managed(e) && own.done && is_holder_itself(e, &own) && x->epoch < written &&
	       x->timeline < candidate_of(e)->timeline && theirs.known && !theirs.voided &&
	       theirs.grant->holder != e->request.candidate;
}

/* Epoch first, position second. `written`: the newest epoch that may have been. */
static int is_ahead(evidence_t *e, const struct vouch_probe *x, uint64_t written)
{
	const struct vouch_probe *c = candidate_of(e);

	/* Until it has read its log nobody knows. */
	if (!yes(x->log_exhausted) || x->epoch == 0)
		return 1;
	if (!managed(e) && x->epoch < c->epoch && has_timeline_of(c, x))
		return 1;
	if (x->epoch != c->epoch)
		return (x->epoch > c->epoch && !was_succeeded(e, x, written)) ||
		       /* on the same timeline a newer row is a later record */
		       (x->timeline == c->timeline &&
			shared(c, x) > end_of(c));
	/* It went on where the candidate stopped: by a grant, or by nobody's. */
	if ((written > c->epoch || !managed(e)) && goes_on_from(c, x))
		return 1;
	return shared(c, x) > end_of(c);
}

/* --- what would start ----------------------------------------------------------------- */

/* Whom the unseen grant of a node that is silent, or does not remember, would
 * have asked: everybody but itself. */
static int is_new(evidence_t *e, uint8_t node)
{
	uint32_t i, lives = 0;

	for (i = 0; i < e->admission_count; i++)
		lives += e->admissions[i].node == node;
	return node != e->request.candidate && answered(&e->nodes[node].probe) &&
	       yes(e->nodes[node].probe.in_recovery) && lives == 0;
}

static int unseen_is_covered(evidence_t *e, uint64_t since)
{
	const struct vouch_probe *c = candidate_of(e);
	uint64_t force = 0;
	uint32_t least = VOUCH_NODES_MAX, most = 0, i, j;

	if (managed(e))
		return 1;
	for (i = 0; i < e->contract_count; i++) {
		if (e->contracts[i].epoch == c->epoch &&
		    e->contracts[i].phase == VOUCH_PHASE_IN_FORCE)
			force = greater(force, e->contracts[i].serial);
	}
	for (i = 0; i < e->contract_count && force; i++) {
		if (e->contracts[i].epoch == c->epoch &&
		    e->contracts[i].serial >= force) {
			least = (uint32_t)lesser(least, e->contracts[i].contract.k);
			most = (uint32_t)greater(most, e->contracts[i].contract.k);
		}
	}
	for (i = 0; i < e->node_count; i++) {
		struct vouch_contract unseen = { VOUCH_METHOD_ANY, least, 0, { 0 } };

		if (counts(e, (uint8_t)i, since) || is_new(e, (uint8_t)i) ||
		    (i != e->request.candidate && !answered(&e->nodes[i].probe) &&
		     e->seal.condition == VOUCH_PRESENT && yes(e->seal.unbroken) &&
		     e->seal.node == i && e->seal.epoch == newest_epoch(e)))
			continue;
		for (j = 0; j < e->node_count; j++) {
			if (j != i)
				unseen.members[unseen.member_count++] = (uint8_t)j;
		}
		if (!force || !has_all_acknowledged(e, &unseen, since))
			return 0;
	}
	return e->offer.contract.k >= most;
}

static int enforces_its_offer(evidence_t *e)
{
	uint32_t i, self = 0;

	for (i = 0; i < e->offer.contract.member_count; i++)
		self |= e->offer.contract.members[i] == e->request.candidate;
	return yes(e->offer.pinned) && e->offer.contract.method != VOUCH_METHOD_UNKNOWN && !self;
}

/* --- all of it ------------------------------------------------------------------------ */

static int view_is_fit(evidence_t *e)
{
	const struct vouch_node *self = &e->nodes[e->request.candidate];
	uint8_t i;

	if (!managed(e))
		return 1;
	if (e->before.condition != VOUCH_PRESENT ||
	    e->after.condition != VOUCH_PRESENT ||
	    e->before.ring_seq != e->after.ring_seq ||
	    e->before.ring_leader != e->after.ring_leader ||
	    e->before.two_node != e->after.two_node ||
	    e->before.wait_for_all != e->after.wait_for_all ||
	    e->before.cib_epoch != e->after.cib_epoch ||
	    e->before.cib_admin_epoch != e->after.cib_admin_epoch ||
	    strcmp(e->before.dc, e->after.dc) != 0 ||
	    e->before.member_count != e->after.member_count ||
	    memcmp(e->before.members, e->after.members,
		   e->after.member_count * sizeof(e->after.members[0])) != 0 ||
	    !yes(e->before.quorate) || !yes(e->after.quorate) ||
	    !yes(e->before.fencing_enabled) || !yes(e->after.fencing_enabled))
		return 0;
	for (i = 0; i < e->node_count && !no(e->after.two_node); i++) {
		if (!yes(e->nodes[i].ever_seen) ||
		    !(is_member(e, i) || (no(e->nodes[i].online) && no(e->nodes[i].unclean))))
			return 0;
	}
	return is_member(e, e->request.candidate) && yes(self->online) &&
	       no(self->unclean);
}

static int is_contradicted(evidence_t *e)
{
	uint8_t i;

	for (i = 0; i < e->node_count; i++) {
		const struct vouch_probe *p = &e->nodes[i].probe;

		if (i == e->request.candidate)
			continue;
		/* A part of a response can object, and an unreadable one may be a primary's. */
		if (no(p->in_recovery) || yes(p->promoting) ||
		    (p->condition != VOUCH_ABSENT &&
		     !(answered(p) && yes(p->in_recovery) && no(p->promoting))))
			return 1;
	}
	return 0;
}

static int is_same_contract(const struct vouch_contract *a, const struct vouch_contract *b)
{
	return a->method == b->method && a->k == b->k && a->member_count == b->member_count &&
	       memcmp(a->members, b->members, a->member_count) == 0;
}

static int records_agree(evidence_t *e)
{
	uint32_t i, j;

	for (i = 0; i < e->grant_count; i++) {
		for (j = 0; j < i; j++) {
			const struct vouch_grant *a = &e->grants[i];
			const struct vouch_grant *b = &e->grants[j];

			if ((happened(a) && b->follows &&
			     a->epoch > b->follows && a->epoch < b->epoch) ||
			    (happened(b) && a->follows &&
			     b->epoch > a->follows && b->epoch < a->epoch))
				return 0;
			if (a->epoch == b->epoch &&
			    (a->holder != b->holder ||
			     !same(a->incarnation, b->incarnation) ||
			     !is_same_contract(&a->contract, &b->contract) ||
			     (happened(a) &&
			      b->outcome == VOUCH_GRANT_VOID) ||
			     (happened(b) &&
			      a->outcome == VOUCH_GRANT_VOID)))
				return 0;
		}
	}
	return 1;
}

static int is_ready(evidence_t *e)
{
	const struct vouch_probe *c = candidate_of(e);

	return answered(c) && yes(c->in_recovery) && c->incarnation[0] &&
	       c->system_id != 0 && has_possible_history(c) &&
	       c->history_count < VOUCH_HISTORY_MAX &&
	       yes(c->log_exhausted) && no(c->replay_paused) &&
	       (c->replayed_lsn == end_of(c) ||
		(c->replayed_lsn && e->tail.condition == VOUCH_PRESENT &&
		 e->tail.order >= c->order && c->replayed_lsn == e->tail.end_lsn)) &&
	       yes(c->checksums_clean) && !no(e->own.text_order);
}

/* Its timeline was begun by a grant: it has the row, or has followed, or it is the holder of the
 * newest grant, cut off before the row, or promoted by hand in a disowned epoch. */
static int is_authorised(evidence_t *e)
{
	const struct vouch_probe *c = candidate_of(e);
	uint64_t number = previous_epoch(e, newest_epoch(e) + 1);
	struct epoch newest = epoch_of(e, number);
	int by_hand = 0;

	if (c->epoch != 0 && c->timeline == c->epoch_timeline)
		return 1;
	for (uint32_t i = 0; i < e->grant_count; i++)
		by_hand |= e->grants[i].epoch == number && c->epoch == number &&
			   e->grants[i].outcome == VOUCH_GRANT_DISOWNED;
	if (newest.known && newest.grant->holder != e->request.candidate)
		return has_followed(e);
	return newest.known && same(newest.grant->incarnation, c->incarnation) &&
	       row_is_within(c, by_hand ? 1 : unrecorded_promotions(e));
}

/* What was acknowledged without a contract is in a log that goes on from it, in one
 * that ends in the seal or forks there, and in that of the server which acknowledged it. */
static int has_what_was_disowned(evidence_t *e, const struct epoch *last)
{
	uint32_t i;

	for (i = 0; i < e->grant_count && !ends_in_seal(e, last); i++) {
		struct epoch of = { .grant = &e->grants[i] };

		if (of.grant->epoch == candidate_of(e)->epoch && has_sealed_own_epoch(e))
			continue;
		if ((of.grant->outcome == VOUCH_GRANT_DISOWNED ||
		     of.grant->outcome == VOUCH_GRANT_UNKNOWN) &&
		    of.grant->epoch >= candidate_of(e)->epoch &&
		    !is_holder_itself(e, &of))
			return 0;
	}
	return 1;
}

static int positions_follow(evidence_t *e, uint64_t since)
{
	uint8_t i;

	/* W1 and W3 need no rows. */
	if (e->contract_count + e->admission_count > 0 &&
	    (e->rows.condition != VOUCH_PRESENT || e->rows.order < since))
		return 0;
	for (i = 0; i < e->node_count; i++) {
		if (answered(&e->nodes[i].probe) &&
		    e->nodes[i].probe.order < since)
			return 0;
	}
	return 1;
}

static int nobody_is_ahead(evidence_t *e, uint64_t written)
{
	const struct vouch_probe *c = candidate_of(e);
	uint8_t i;

	for (i = 0; i < e->node_count; i++) {
		const struct vouch_probe *x = &e->nodes[i].probe;
		const int is_compared = x->timeline == c->timeline || x->timeline != x->epoch_timeline ||
					c->timeline != c->epoch_timeline;

		if (i == e->request.candidate || !answered(x))
			continue;
		/* One number, two timelines: nobody knows which is which. */
		if (x->system_id != c->system_id || !has_possible_history(x) ||
		    !is_one_branch(c, x) ||
		    (x->timeline == c->timeline && !has_timeline_of(c, x)) ||
		    (is_compared && (e->tail.condition == VOUCH_CONTRADICTORY || e->tail.condition == VOUCH_MALFORMED)) ||
		    is_ahead(e, x, written))
			return 0;
	}
	return 1;
}

/* --- witnesses ------------------------------------------------------------------------ */

/* It is online in this view, and its journal has nothing that the evidence lacks. */
static int is_joined(evidence_t *e, uint8_t node)
{
	const struct vouch_node_witness *says = &e->witnesses.nodes[node];
	struct epoch epoch = epoch_of(e, says->epoch);

	return yes(e->nodes[node].online) && is_member(e, node) &&
	       says->epoch <= newest_epoch(e) &&
	       (!epoch.known || epoch.grant->holder == says->holder);
}

static int is_standby(evidence_t *e, uint8_t node)
{
	return answered(&e->nodes[node].probe) && yes(e->nodes[node].probe.in_recovery);
}

/* Storage fencing leaves Pacemaker running on a node that then misses claims. No node
 * was fenced while the ring of the candidate's crash lasts. */
static int fencing_interrupts(evidence_t *e)
{
	return e->fencing.timer != VOUCH_UNKNOWN ||
	       (e->own.ended_ring != 0 && e->own.ended_ring == e->after.ring_seq &&
		e->own.ended_leader == e->after.ring_leader);
}

/* The incarnation that was seen with more WAL has not noticed the loss. A record that
 * cannot be read may have said so. */
static int has_old_journal(const struct vouch_node *n)
{
	const struct vouch_noted *record = &n->noted;
	const int has_ended = n->probe.condition == VOUCH_ABSENT && n->stopped.condition == VOUCH_PRESENT;
	const char *incarnation = has_ended ? n->stopped.incarnation : n->probe.incarnation;

	if (!incarnation[0] ||
	    (has_ended ? !ends_before_record(n) : !answered(&n->probe) || !yes(n->probe.log_exhausted) || has_what_was_noted(n)))
		return 0;
	return record->condition != VOUCH_PRESENT || !record->incarnation[0] ||
	       same(record->incarnation, incarnation) || same(record->before, incarnation);
}

/* A new incarnation remembers less of its predecessors than another member does. */
static int forgets_former(evidence_t *e, uint8_t node)
{
	const struct vouch_node *n = &e->nodes[node];
	const struct vouch_noted *own = &e->former[node].own, *seen = &e->former[node].seen;

	if (yes(e->witnesses.nodes[node].uninterrupted) || same(n->probe.incarnation, "") ||
	    is_admitted(e, node, n->probe.incarnation) || (own->lsn == 0 && own->condition <= VOUCH_PRESENT))
		return 0;
	return n->noted.condition > VOUCH_PRESENT || seen->timeline > own->timeline ||
	       (seen->timeline == own->timeline && seen->lsn > own->lsn);
}

static int has_whole_journal(evidence_t *e, uint8_t node)
{
	const struct vouch_grant *last = last_promoted(e);
	uint32_t published = 0, doubts = 0;
	uint64_t absent = 0;

	for (uint8_t i = 0; i < e->node_count && i < e->witnesses.count; i++)
		absent |= (uint64_t)!yes(e->nodes[i].online) << i;
	for (const struct vouch_grant *g = e->grants; last && g < e->grants + e->grant_count; g++)
		doubts += g->epoch > last->epoch && g->outcome == VOUCH_GRANT_VOID &&
			  !is_running_since_verified(e, g->holder) &&
			  (e->nodes[g->holder].online != VOUCH_NO || (absent & ~(UINT64_C(1) << g->holder)));
	for (uint8_t i = 0; i < e->node_count; i++)
		published += yes(e->nodes[i].online) &&
			     (e->witnesses.nodes[i].journal != VOUCH_UNKNOWN || yes(e->witnesses.nodes[i].needs_rejoin));
	return yes(e->witnesses.nodes[node].journal) && !has_old_journal(&e->nodes[node]) && !forgets_former(e, node) &&
	       (published == e->node_count || covers_no_rollback(e) ||
		(last && !doubts && (is_running_since_verified(e, node) || is_running_since_verified(e, last->holder))));
}

static uint32_t size_of(uint32_t set) { return (uint32_t)__builtin_popcount(set); }

/* Sets of nodes, a bit for each. */
struct witnesses {
	uint32_t members, listed, added, online, joined, whole_journal, testifying, whole_cib, uninterrupted;
	uint32_t earlier, announcing, holders, never_admitted;
	int is_asynchronous;
};

static int may_be_last(evidence_t *e, const struct vouch_grant *grant)
{
	for (const struct vouch_grant *other = e->grants; other < e->grants + e->grant_count; other++)
		if ((other->epoch > grant->epoch && happened(other)) ||
		    (other->epoch == grant->epoch && other->outcome == VOUCH_GRANT_VOID && !happened(grant)))
			return 0;
	return 1;
}

static struct witnesses witnesses_of(evidence_t *e)
{
	const uint32_t self = 1u << e->request.candidate;
	const uint64_t promoted = last_promoted(e) ? last_promoted(e)->epoch : 1;
	struct witnesses found = { .is_asynchronous = 1 };

	for (uint8_t i = 0; i < e->node_count; i++) {
		const struct vouch_node_witness *says = &e->witnesses.nodes[i];
		const uint32_t bit = 1u << i;

		found.members |= i < e->witnesses.count || e->witnesses.count == 0 ? bit : 0;
		found.listed |= yes(says->removed) ? 0 : found.members & bit;
		found.online |= yes(e->nodes[i].online) ? bit : 0;
		found.joined |= is_joined(e, i) ? bit : 0;
		found.whole_journal |= has_whole_journal(e, i) ? bit : 0;
		found.whole_cib |= e->witnesses.condition == VOUCH_PRESENT && says->generation >= e->witnesses.doubted ? bit : 0;
		/* What it published may be older than its own promotion. */
		if (((found.whole_cib | self) & bit) || is_standby(e, i))
			found.testifying |= found.joined & found.whole_journal & bit;
		if (yes(says->uninterrupted) && fencing_interrupts(e))
			found.uninterrupted |= found.testifying & found.whole_cib & bit;
		found.earlier |= yes(says->earlier_release) ? bit : 0;
		found.announcing |= says->announced >= promoted ? bit : 0;
	}
	found.added = found.listed & self ? ~found.listed : 0;
	found.never_admitted = e->rows.condition == VOUCH_PRESENT ? ~self : 0;
	for (uint32_t i = 0; i < e->admission_count; i++)
		found.never_admitted &= ~(1u << e->admissions[i].node);
	for (const struct vouch_grant *grant = e->grants; grant < e->grants + e->grant_count; grant++) {
		found.holders |= (uint32_t)may_be_last(e, grant) << grant->holder;
		found.is_asynchronous &= !may_be_last(e, grant) || grant->contract.k == 0;
	}
	return found;
}

/* So many standbys acknowledged each commit of an epoch that nobody here knows. */
static uint32_t least_acknowledgers(evidence_t *e)
{
	uint64_t k = VOUCH_NODES_MAX;
	uint32_t i;

	for (i = 0; i < e->grant_count; i++) {
		if (e->grants[i].outcome != VOUCH_GRANT_VOID)
			k = lesser(k, e->grants[i].contract.k);
	}
	for (i = 0; i < e->contract_count; i++) {
		if (e->contracts[i].epoch >= candidate_of(e)->epoch)
			k = lesser(k, e->contracts[i].contract.k);
	}
	return (uint32_t)k;
}

static uint32_t counted(const struct witnesses *w)
{
	return (w->testifying & w->whole_cib) | (w->added & w->joined);
}

/* Each of these members testifies, or is one of `excused` and knows of no later grant. */
static int all_answer(evidence_t *e, const struct witnesses *w, uint32_t set, uint32_t excused)
{
	return (set & ~w->testifying & ~(w->whole_cib >> e->request.candidate & 1 ? w->joined & excused : 0)) == 0;
}

/* No grant that these members have stored is unknown. */
static int rule_out(evidence_t *e, const struct witnesses *w, uint32_t set)
{
	const uint32_t present = size_of(set & counted(w)), absent = size_of(set & ~counted(w));

	if (set == 0)
		return w->uninterrupted != 0;
	if (size_of(set) <= 2)
		return all_answer(e, w, set, w->never_admitted) ||
		       (set & w->uninterrupted & (size_of(w->members) <= 2 ? ~0u : ~w->holders));
	return present + (w->uninterrupted != 0) > absent;
}

/* No epoch that the evidence lacks has acknowledged a commit. */
static int is_witnessed(evidence_t *e)
{
	const struct witnesses w = witnesses_of(e);
	const uint32_t k = least_acknowledgers(e);
	const int has_holder = w.uninterrupted && (w.holders & ~w.uninterrupted) == 0;
	const int changes_contract = yes(e->witnesses.ended_by_operator) && e->own.ended_ring != 0 &&
				     e->own.ended_ring == e->after.ring_seq && e->own.ended_leader == e->after.ring_leader;

	if (size_of(w.members) <= 2 ? all_answer(e, &w, w.members, w.never_admitted)
				    : all_answer(e, &w, w.members, ~0u) && size_of(w.members & ~w.whole_journal & ~w.never_admitted) <= k)
		return 1;
	if (has_holder && (w.is_asynchronous || changes_contract || (w.members & ~w.online) == 0))
		return 1;
	/* Release 0.4.0 may have given a grant to any k + 1 members. */
	if ((w.earlier & ~counted(&w)) && size_of(w.members & ~counted(&w)) > k && !has_holder &&
	    !(w.uninterrupted && w.is_asynchronous))
		return 0;
	return rule_out(e, &w, w.members) && rule_out(e, &w, w.listed) && (w.uninterrupted || (w.announcing & ~w.testifying) == 0);
}

/* No member is unclean, and the claim can get a majority, or the answers of all members. */
static int informs_all(evidence_t *e)
{
	const int is_by_operator = yes(e->witnesses.ended_by_operator) && e->own.ended_ring != 0 && e->own.ended_ring == e->after.ring_seq &&
				   e->own.ended_leader == e->after.ring_leader;
	const struct witnesses w = witnesses_of(e);
	const uint32_t sets[] = { w.members, w.listed };
	uint32_t asserted = 0, able;

	for (uint8_t i = 0; i < e->node_count; i++) {
		if (is_asserted(e, i, newest_epoch(e)))
			asserted |= 1u << i;
		else if (!no(e->nodes[i].unclean))
			return 0;
	}
	able = w.online & (e->witnesses.count == 0 || is_by_operator ? ~0u : w.whole_journal | w.added);
	for (int i = 0; i < 2; i++)
		if (size_of(sets[i]) > 2 && (sets[i] & ~w.online & ~asserted) && size_of(sets[i] & able) <= size_of(sets[i] & ~able))
			return 0;
	return 1;
}

/* A timeline without its epoch row may be that of a grant which the candidate lacks,
 * whatever its number is. */
static int timelines_are_told_apart(evidence_t *e)
{
	const struct vouch_probe *c = candidate_of(e);
	uint32_t i, lacks = 0, unnamed = 0;

	for (i = 0; i < e->grant_count; i++)
		lacks |= e->grants[i].outcome != VOUCH_GRANT_VOID &&
			 e->grants[i].epoch > c->epoch &&
			 (e->grants[i].holder != e->request.candidate ||
			  !same(e->grants[i].incarnation, c->incarnation));
	for (i = 0; i < e->node_count; i++) {
		const struct vouch_probe *x = &e->nodes[i].probe;

		unnamed |= answered(x) && x->epoch < c->epoch &&
			   x->timeline != x->epoch_timeline;
	}
	return !(lacks && unnamed);
}

/* --- live contract changes ------------------------------------------------------------ */

static const struct vouch_contract_row *last_barrier(evidence_t *e)
{
	const struct vouch_contract_row *last = 0;

	for (uint32_t i = 0; i < e->contract_count; i++) {
		const struct vouch_contract_row *row = &e->contracts[i];

		if (row->epoch == candidate_of(e)->epoch && row->phase == VOUCH_PHASE_IN_FORCE &&
		    (!last || row->serial > last->serial))
			last = row;
	}
	return last;
}

/* The candidate's WAL has a higher k than its grant and its offer. An amendment does not
 * excuse that, because it may be older than the raise. */
static int forgets_a_raise(evidence_t *e, const struct epoch *last)
{
	const struct vouch_contract_row *barrier = last_barrier(e);

	if (!barrier || last->grant->epoch != barrier->epoch)
		return 0;
	return barrier->contract.k > greater(last->grant->contract.k, e->offer.contract.k);
}

static uint32_t members_of(const struct vouch_contract *contract)
{
	uint32_t members = 0;

	for (uint32_t i = 0; i < contract->member_count; i++)
		members |= 1u << contract->members[i];
	return members;
}

/* A sender may combine the k of any contract with the members of all of them. */
static int is_within(const struct vouch_contract *contract, const struct vouch_contract *transitional)
{
	return contract->k >= transitional->k &&
	       (transitional->k == 0 || (members_of(contract) & ~members_of(transitional)) == 0);
}

int amendable(evidence_t *e)
{
	const struct vouch_probe *c = candidate_of(e);
	const struct vouch_contract *transitional;
	const struct epoch own = epoch_of(e, c->epoch);

	if (!managed(e) || !view_is_fit(e) || !yes(e->offer.pinned) || !no(c->in_recovery) ||
	    !own.done || own.grant->holder != e->request.candidate || e->contract_count == 0 ||
	    previous_epoch(e, newest_epoch(e) + 1) != c->epoch)
		return 0;
	for (uint8_t i = 0; i < e->node_count; i++) {
		if (!no(e->nodes[i].unclean) && !is_asserted(e, i, newest_epoch(e)))
			return 0;
	}
	transitional = &e->contracts[e->contract_count - 1].contract;
	for (uint32_t i = 0; i < e->contract_count; i++) {
		if (e->contracts[i].epoch == c->epoch && e->contracts[i].serial > VOUCH_AMENDMENT_SERIALS &&
		    !is_within(&e->contracts[i].contract, transitional))
			return 0;
	}
	return is_within(&own.grant->contract, transitional) && is_within(&e->offer.contract, transitional);
}

/* Every holder that may be, newest first; what each leaves open. */
int provable(evidence_t *e, uint16_t *missing)
{
	const struct vouch_probe *c = candidate_of(e);
	struct epoch held[VOUCH_GRANTS_MAX];
	uint64_t number, since = 0;
	uint32_t count = 0, i;
	int known = 0, covered;

	*missing = 1;
	if (!view_is_fit(e) || is_contradicted(e) || !records_agree(e))
		return 0;
	*missing = 2;
	for (number = newest_epoch(e); number > 0 && !known; number--) {
		struct epoch epoch = epoch_of(e, number);

		if (!epoch.known && is_skipped(e, number))
			continue;
		if (!epoch.known)
			return 0;
		if (!epoch.voided)
			held[count++] = epoch;
		known = epoch.done;
	}
	if (!known)
		return 0;
	*missing = 3;
	for (i = 0; i < count; i++) {
		uint64_t from = excluded_since(e, &held[i]);

		if (!from)
			return 0;
		since = greater(since, from - 1);
	}
	*missing = 4;
	for (i = 0; i < e->node_count; i++) {
		uint32_t j, holds = 0;

		for (j = 0; j < count; j++)
			holds |= held[j].grant->holder == i;
		if (i != e->request.candidate && !holds &&
		    !is_quiet(e, (uint8_t)i))
			return 0;
	}
	*missing = 5;
	if (!is_ready(e) || !is_authorised(e) || !positions_follow(e, since) ||
	    !enforces_its_offer(e))
		return 0;
	*missing = 6;
	if (!nobody_is_ahead(e, held[0].grant->epoch))
		return 0;
	*missing = 7;
	covered = ends_in_seal(e, &held[0]) ||
		  (is_holder_itself(e, &held[0]) &&
		   is_latest(e, held[0].grant->epoch));
	if (!covered && !covers_by_contract(e, since))
		return 0;
	if (!has_what_was_disowned(e, &held[0]))
		return 0;
	*missing = 8;
	if (!unseen_is_covered(e, since))
		return 0;
	/* Each granted epoch whose row is not here. */
	for (number = newest_epoch(e); number > c->epoch && !covered; number--) {
		struct epoch epoch = epoch_of(e, number);

		if (!epoch.known && is_skipped(e, number))
			continue;
		if (!epoch.known ||
		    (!epoch.voided && !is_holder_itself(e, &epoch) &&
		     !has_all_acknowledged(e, &epoch.grant->contract, since)))
			return 0;
	}
	*missing = 9;
	if (managed(e) && !(is_witnessed(e) && informs_all(e) && timelines_are_told_apart(e)))
		return 0;
	*missing = 10;
	if (forgets_a_raise(e, &held[0]))
		return 0;
	*missing = 11;
	for (i = 0; i < e->claim.degraded_count && i < VOUCH_NODES_MAX; i++)
		if (e->claim.degraded[i] == e->request.candidate)
			return 0;
	*missing = 12;
	for (i = 0; i < e->claim.incomplete_count && i < VOUCH_NODES_MAX; i++)
		if (e->claim.incomplete[i] == e->request.candidate)
			return 0;
	*missing = 0;
	return 1;
}
