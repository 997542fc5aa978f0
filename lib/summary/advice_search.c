/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds the plan with the least risk, and then the fewest moves. A
 * reversible move does no harm, so the search makes all of them, adds up to
 * three riskier ones, and then takes back each move that the goal does not
 * need.
 */
#include "summary/advice.h"

#include "explain/branch_veto.h"
#include "explain/loss_bound.h"
#include "kernel/decide.h"
#include "kernel/proof/proof_members.h"
#include "records/history/histories.h"
#include "summary/veto_catalogue.h"

#define BIT(i) (UINT64_C(1) << (i))
#define EACH_MOVE(move, search, set)                                           \
	VOUCH_EACH (move, (search)->all.moves, (search)->all.count)            \
		if ((set)&BIT(move - (search)->all.moves))

struct search {
	const struct vouch_situation *situation;
	uint64_t silent; /* these nodes never respond */
	uint32_t decisions;
	/* The class and the candidate that are being tried, and their moves. A
	 * set of moves has one bit for each. */
	struct vouch_plan all;
	const struct vouch_evidence *evidence;
	struct vouch_evidence changed;
	struct vouch_verdict verdict;
};

uint8_t vouch__promoted_last(const struct vouch_evidence *evidence)
{
	const struct vouch_grant_view view = vouch__grant_of(
		evidence,
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1));

	return view.known && view.holder < evidence->node_count ? view.holder
								: VOUCH_NO_NODE;
}

static enum vouch_risk risk_of(const struct vouch_move *move)
{
	return vouch__commands[move->action].risk;
}

static int is_silent(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->nodes[node].probe.condition == VOUCH_ABSENT;
}

/* --- the effects ---------------------------------------------------------- */

static void stop_publish(const struct vouch_probe *probe,
			 struct vouch_stopped *stopped)
{
	stopped->condition = VOUCH_PRESENT;
	stopped->epoch = probe->epoch;
	stopped->timeline = probe->timeline;
	stopped->end_lsn = vouch__probe_end(probe);
	VOUCH_COPY(stopped->incarnation, probe->incarnation);
}

/* The resource agents then start the servers, and pass the promotion on. */
static void suppose(struct search *search, uint64_t set)
{
	const struct vouch_evidence *before = search->evidence;
	struct vouch_change changes[2 * VOUCH_MOVES_MAX + 1] = { 0 };
	uint32_t count = 0;
	int has_records = 0;

	EACH_MOVE (move, search, set) {
		struct vouch_change change = {
			vouch__commands[move->action].effect, move->node
		};

		/* A server that runs already keeps its WAL. */
		if (move->obstacle && change.kind == VOUCH_CHANGE_ANSWER &&
		    !is_silent(before, move->node))
			change.kind = VOUCH_CHANGE_RESTART;
		changes[count++] = change;
		if (change.kind == VOUCH_CHANGE_ANSWER)
			changes[count++] =
				(struct vouch_change){ VOUCH_CHANGE_VOID,
						       move->node };
		if (change.kind == VOUCH_CHANGE_ASSERT &&
		    vouch__managed(before))
			changes[count++] =
				(struct vouch_change){ VOUCH_CHANGE_CONFIRM,
						       move->node };
		/* Only after its fencing can an online node be declared down.
		 */
		if (change.kind == VOUCH_CHANGE_FENCE &&
		    search->all.risk >= VOUCH_RISK_ASSERTION &&
		    before->claim.kind <= VOUCH_KIND_PROMOTION &&
		    is_silent(before, move->node) &&
		    before->nodes[move->node].online == VOUCH_YES)
			changes[count++] =
				(struct vouch_change){ VOUCH_CHANGE_ASSERT,
						       move->node };
		has_records |= change.kind == VOUCH_CHANGE_VIEW;
	}
	if (search->all.candidate != before->request.candidate)
		changes[count++] =
			(struct vouch_change){ VOUCH_CHANGE_PROMOTE,
					       search->all.candidate };
	vouch__changes_apply(before, changes, count, &search->changed);
	EACH_MOVE (move, search, set)
		if (move->action == VOUCH_DO_STOP)
			stop_publish(
				&before->nodes[move->node].probe,
				&search->changed.nodes[move->node].stopped);
	if (has_records)
		search->changed.witnesses.doubted = 0;
	if (before->after.by_majority == VOUCH_YES &&
	    search->changed.after.member_count < before->after.member_count &&
	    2 * search->changed.after.member_count <= before->after.voters)
		search->changed.after.quorate = VOUCH_NO;
}

/* --- the goal ------------------------------------------------------------- */

/* A majority must store the claim, and an assertion replaces a member. The
 * kernel counts on each online member, but one with a damaged journal fails. */
static int lacks_receipts(const struct vouch_evidence *evidence)
{
	const uint32_t count = evidence->witnesses.count;
	uint32_t unable = 0;
	int can_replace = 0;

	for (uint8_t i = 0; i < count; i++) {
		unable += i != evidence->request.candidate &&
			  (evidence->nodes[i].online != VOUCH_YES ||
			   evidence->witnesses.nodes[i].journal != VOUCH_YES);
		can_replace |=
			evidence->nodes[i].online == VOUCH_NO &&
			!vouch__is_asserted(evidence, i,
					    vouch__newest_epoch(evidence));
	}
	return count > 2 && 2 * unable >= count && can_replace;
}

/* These are the checks of `vouch accept-loss`, which needs no authorization. */
static int can_accept_loss(struct search *search)
{
	struct vouch_evidence *evidence = &search->changed;
	const struct vouch_probe *own =
		&evidence->nodes[search->all.candidate].probe;
	struct vouch_finding veto;

	evidence->request.authorized = VOUCH_YES;
	vouch__decide(evidence, &search->verdict);
	if (!vouch__managed(evidence) || own->incarnation[0] == '\0' ||
	    evidence->claim.kind > VOUCH_KIND_PROMOTION ||
	    lacks_receipts(evidence) ||
	    !vouch__may_lack_commits(&search->verdict) ||
	    !vouch__loss_case(evidence, &search->verdict, &search->all.loss))
		return 0;
	VOUCH_EACH (finding, search->verdict.findings,
		    search->verdict.finding_count)
		if (vouch__refused_row(finding->reason)->advice ==
		    VOUCH_ADVICE_NO_LOSS)
			return 0;
	/* Only an online node publishes the position of its stopped server. */
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (node->online == VOUCH_NO)
			memset(&node->stopped, 0, sizeof(node->stopped));
	evidence->claim.kind = VOUCH_KIND_ACCEPTED_LOSS;
	evidence->branch.directory.timeline = own->timeline;
	evidence->history.given_up = vouch__history_other(&evidence->history);
	return !vouch__branch_is_vetoed(
		evidence, vouch__members_count(evidence, VOUCH_CONFIGURED),
		VOUCH_RULE_FORM, VOUCH_RULE_BRANCH_STOPPED, &veto);
}

/* Returns true if these moves reach the goal. */
static int succeeds(struct search *search, uint64_t set)
{
	const uint32_t missing = search->situation->missing_standbys;
	uint64_t started = 0;
	int recovers = 0;

	EACH_MOVE (move, search, set) {
		recovers |= move->action == VOUCH_DO_RECOVER;
		if (vouch__move_has(move, VOUCH_STARTS) &&
		    move->node != VOUCH_NO_NODE)
			started |= BIT(move->node);
	}
	if (missing > 0)
		return (uint32_t)__builtin_popcountll(started) >= missing;
	EACH_MOVE (move, search, ~set)
		if (move->action < VOUCH_DO_RECOVER &&
		    (move->node == VOUCH_NO_NODE ||
		     move->node == search->all.candidate) &&
		    !(recovers && vouch__move_has(move, VOUCH_CAN_WAIT)))
			return 0;
	memset(&search->all.loss, 0, sizeof(search->all.loss));
	if (recovers)
		return 1;
	search->decisions++;
	suppose(search, set);
	vouch__decide(&search->changed, &search->verdict);
	return search->verdict.permitted == 1 ||
	       (search->all.risk == VOUCH_RISK_LOSS && can_accept_loss(search));
}

/* --- the moves ------------------------------------------------------------ */

static int is_possible(const struct search *search,
		       const struct vouch_move *move)
{
	const struct vouch_situation *situation = search->situation;
	const struct vouch_evidence *evidence = &search->changed;
	const struct vouch_operator_command *command =
		&vouch__commands[move->action];
	const struct vouch_change effect = { command->effect, move->node };

	/* An obstacle's command comes before the general advice to start. */
	VOUCH_EACH (known, situation->obstacles, situation->obstacle_count)
		if (move->action == VOUCH_DO_START &&
		    known->node == move->node &&
		    vouch__move_has(known, VOUCH_STARTS))
			return 0;
	if ((move->action == VOUCH_DO_START &&
	     situation->without_data & BIT(move->node)) ||
	    (move->action == VOUCH_DO_OVERRIDE_RECORDS && !situation->override))
		return 0;
	return command->precondition
		       ? command->precondition(evidence, move->node)
		       : vouch__change_applies(evidence, &effect);
}

/* Lists the moves for that candidate. */
static void moves_list(struct search *search, uint8_t candidate)
{
	const struct vouch_situation *situation = search->situation;
	const struct vouch_evidence *own = situation->own;
	struct vouch_plan *all = &search->all;

	/* A node knows its own records, and only supposes those of another. */
	search->evidence = situation->evidence;
	if (own && candidate == own->request.candidate &&
	    candidate != situation->evidence->request.candidate)
		search->evidence = own;
	all->candidate = candidate;
	all->count = situation->obstacle_count;
	memcpy(all->moves, situation->obstacles, sizeof(situation->obstacles));
	suppose(search, 0);
	for (int action = VOUCH_DO_RECOVER + 1; action < VOUCH_DO_COUNT;
	     action++) {
		struct vouch_move move = { action, VOUCH_NO_NODE, NULL };
		const int is_each = vouch__move_has(&move, VOUCH_EACH_NODE);

		for (uint8_t i = 0;
		     i < (is_each ? search->changed.node_count : 1); i++) {
			move.node = is_each ? i : VOUCH_NO_NODE;
			if (all->count < VOUCH_MOVES_MAX &&
			    is_possible(search, &move))
				all->moves[all->count++] = move;
		}
	}
}

static int is_allowed(const struct search *search,
		      const struct vouch_move *move)
{
	if (risk_of(move) > search->all.risk)
		return 0;
	/* vouch accept-loss stops the standbys, and still compares their WAL.
	 */
	if (move->action == VOUCH_DO_STOP)
		return search->all.risk < VOUCH_RISK_LOSS;
	if (!vouch__move_has(move, VOUCH_STARTS))
		return 1;
	if (move->node == VOUCH_NO_NODE)
		return search->silent != UINT64_MAX;
	return !(search->silent & BIT(move->node)) ||
	       (move->obstacle && !is_silent(search->evidence, move->node));
}

/* --- the search ----------------------------------------------------------- */

/* Adds up to `left` moves of `risky` to the set. Returns true with the first
 * set that succeeds. A risky move replaces all other moves for its node. */
static int extends(struct search *search, uint64_t *set, uint64_t risky,
		   int left)
{
	if (left == 0)
		return succeeds(search, *set);
	EACH_MOVE (move, search, risky) {
		uint64_t same = 0, more;

		EACH_MOVE (other, search, UINT64_MAX)
			if (other == move || (other->node == move->node &&
					      move->node != VOUCH_NO_NODE))
				same |= BIT(other - search->all.moves);
		more = (*set & ~same) | BIT(move - search->all.moves);
		risky &= ~BIT(move - search->all.moves);
		if (search->decisions < VOUCH_REMEDY_DECISIONS &&
		    extends(search, &more, risky & ~same, left - 1)) {
			*set = more;
			return 1;
		}
	}
	return 0;
}

static void plan_take(const struct search *search, uint64_t set,
		      struct vouch_plan *plan)
{
	*plan = search->all;
	plan->count = 0;
	memset(plan->moves, 0, sizeof(plan->moves));
	EACH_MOVE (move, search, set)
		plan->moves[plan->count++] = *move;
}

static int candidate_try(struct search *search, uint8_t candidate,
			 struct vouch_plan *plan)
{
	uint64_t set = 0, risky = 0;
	int size = 0;

	moves_list(search, candidate);
	EACH_MOVE (move, search, UINT64_MAX)
		if (is_allowed(search, move))
			*(risk_of(move) > VOUCH_RISK_REVERSIBLE ? &risky
								: &set) |=
				BIT(move - search->all.moves);
	while (!extends(search, &set, risky, size))
		if (++size > VOUCH_REMEDY_SIZE)
			return 0;
	for (uint32_t i = search->all.count; i-- > 0;)
		if (set & BIT(i) &&
		    search->all.moves[i].action != VOUCH_DO_RECOVER &&
		    succeeds(search, set & ~BIT(i)))
			set &= ~BIT(i);
	(void)succeeds(search, set);
	plan_take(search, set, plan);
	return 1;
}

/* While Pacemaker is at work, it may choose any online node with data. */
static int may_lead(const struct search *search, uint8_t node)
{
	const struct vouch_situation *situation = search->situation;
	const struct vouch_evidence *evidence = situation->evidence;
	const uint8_t asked = evidence->request.candidate;

	if (situation->without_data & BIT(node) ||
	    (node != asked && (situation->is_permitted ||
			       evidence->claim.kind > VOUCH_KIND_PROMOTION)))
		return 0;
	VOUCH_EACH (move, situation->obstacles, situation->obstacle_count)
		if (move->action == VOUCH_DO_RECOVER)
			return !vouch__managed(evidence) ||
			       evidence->nodes[node].online == VOUCH_YES;
	return !is_silent(evidence, node) || !(search->silent & BIT(node));
}

/* A last primary that can return comes first, and then the given candidate. */
static void plan_find(struct search *search, uint64_t silent,
		      enum vouch_risk below, struct vouch_plan *plan)
{
	VOUCH_LOCAL(struct vouch_plan, tried);
	const struct vouch_evidence *evidence = search->situation->evidence;
	const uint8_t asked = evidence->request.candidate;
	uint8_t last = vouch__promoted_last(evidence);
	uint32_t least = UINT32_MAX;

	if (last == VOUCH_NO_NODE || !is_silent(evidence, last))
		last = asked;
	search->silent = silent;
	search->decisions = 0;
	*plan = (struct vouch_plan){ .risk = VOUCH_RISK_NO_PLAN };
	for (search->all.risk = VOUCH_RISK_WAIT;
	     search->all.risk < below && least == UINT32_MAX;
	     search->all.risk++)
		for (int i = -2; i < (int)evidence->node_count; i++) {
			const uint8_t node = i == -2   ? last
					     : i == -1 ? asked
						       : (uint8_t)i;

			if ((i > -2 && node == last) ||
			    (i > -1 && node == asked) ||
			    !may_lead(search, node) ||
			    !candidate_try(search, node, tried) ||
			    tried->count + (i >= 0) >= least)
				continue;
			least = tried->count + (i >= 0);
			*plan = *tried;
		}
}

/* Without a plan, and before a loss, each server is heard. */
static void chances_list(struct search *search, struct vouch_plan *plan)
{
	uint64_t set = 0;

	moves_list(search, search->situation->evidence->request.candidate);
	EACH_MOVE (move, search, UINT64_MAX)
		if (move->action < VOUCH_DO_ALLOW ||
		    vouch__move_has(move, VOUCH_STARTS))
			set |= BIT(move - search->all.moves);
	plan_take(search, set, plan);
	plan->risk = VOUCH_RISK_NO_PLAN;
}

void vouch__plans_find(const struct vouch_situation *situation,
		       struct vouch_plans *plans)
{
	VOUCH_LOCAL(struct search, search);
	struct vouch_plan *best = &plans->best, *certain = &plans->certain;

	search->situation = situation;
	if (situation->missing_standbys > 0) {
		plan_find(search, 0, VOUCH_RISK_DISRUPTIVE, best);
		return;
	}
	plan_find(search, UINT64_MAX, VOUCH_RISK_NO_PLAN, certain);
	plan_find(search, 0,
		  certain->risk < VOUCH_RISK_LOSS ? certain->risk
						  : VOUCH_RISK_LOSS,
		  best);
	plans->other = *certain;
	if (certain->risk < VOUCH_RISK_LOSS) {
		if (best->risk == VOUCH_RISK_NO_PLAN)
			*best = *certain;
		return;
	}
	chances_list(search, &plans->other);
	if (best->risk == VOUCH_RISK_NO_PLAN ||
	    (plans->other.moves[0].obstacle &&
	     plans->other.moves[0].action < best->moves[0].action))
		*best = plans->other;
	plans->other.risk = VOUCH_RISK_NO_PLAN;
	if (best->moves[0].action == VOUCH_DO_START)
		plan_find(search, BIT(best->moves[0].node), VOUCH_RISK_LOSS,
			  &plans->other);
	if (plans->other.risk == VOUCH_RISK_NO_PLAN)
		plans->other = *certain;
}
