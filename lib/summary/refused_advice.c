/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What to do after a refused promotion: nothing, wait, bring the last primary
 * back, or the steps of refused_steps.c. */
#include <ctype.h>

#include "explain/loss_bound.h"
#include "kernel/decide.h"
#include "kernel/rules.h"
#include "summary/loss_text.h"
#include "summary/refused_part.h"

/* Until this change is made, no data loss can be accepted either. */
static const struct vouch_change accept_collation = { VOUCH_CHANGE_TEXT_ORDER,
						      VOUCH_NO_NODE };

static void brief_set(struct vouch_refused *refused, const char *what,
		      const char *node, const char *rest)
{
	VOUCH_PRINT(refused->brief, "%s%s%s", what, node, rest);
}

static int is_advised(const struct vouch_finding *finding,
		      enum vouch_advice advice)
{
	return vouch__refused_row(finding->reason)->advice == advice;
}

static int is_cut_off(const struct vouch_refused *refused)
{
	const struct vouch_node *of =
		&refused->evidence->nodes[refused->lead->node];

	return vouch__managed(refused->evidence) && of->online != VOUCH_YES;
}

/* A writable node is the primary, and no advice may stop it by accident. */
static void writes_already(struct vouch_refused *refused)
{
	const char *name = vouch__refused_name(refused, refused->lead->node);
	const char *asked = vouch__refused_asked(refused);

	if (refused->lead->node == refused->last && is_cut_off(refused)) {
		vouch__summary_say(refused->summary, "rule 300 WRITABLE",
				   "Pacemaker cannot reach %s. Repair its "
				   "network, and start its cluster services.",
				   name);
		brief_set(refused, "Check ", name, "");
	} else if (refused->lead->node != refused->last) {
		vouch__summary_say(refused->summary, "rule 300 WRITABLE",
				   "The last promotion of this server was not "
				   "made by vouch. On %s, run:",
				   name);
		vouch__summary_type(refused->summary, name, "vouch doctor");
		brief_set(refused, "Check ", name, "");
	} else if (vouch__managed(refused->evidence)) {
		vouch__summary_say(
			refused->summary, "rule 300 WRITABLE",
			"To make %s the primary instead, run:", asked);
		vouch__summary_type(refused->summary, "", "vouch switchover %s",
				    asked);
	} else {
		vouch__summary_say(
			refused->summary, "rule 300 WRITABLE",
			"To see whether %s can commit, run on %s:", name, name);
		vouch__summary_type(refused->summary, name, "vouch status");
	}
}

/* --- waiting --- */

/* Returns true if the agent retries without an operator's action. The causes
 * of the rules after 600 may last, so their advice has a command. */
static int ends_by_itself(const struct vouch_refused *refused)
{
	return vouch__managed(refused->evidence) &&
	       refused->lead->rule <= VOUCH_RULE_READY &&
	       (vouch__verdict_leads(refused->verdict, VOUCH_NEXT_LOOK) ==
			VOUCH_LEADS_THERE ||
		vouch__verdict_leads(refused->verdict, VOUCH_NEXT_WAIT) ==
			VOUCH_LEADS_THERE);
}

/* Completes "Wait until". */
static const char *awaited(const struct vouch_refused *refused)
{
	if (is_advised(refused->lead, VOUCH_ADVICE_AWAIT_FENCING))
		return "the fencing has finished";
	switch (refused->easiest->changes[0].kind) {
	case VOUCH_CHANGE_ATTEMPT:
		return "the running promotion has finished";
	case VOUCH_CHANGE_OPERATION:
		return "Pacemaker's pending operation has finished";
	case VOUCH_CHANGE_READ:
	case VOUCH_CHANGE_REPLAY:
		return "WAL replay has caught up";
	default:
		return "the cluster is stable";
	}
}

static void wait_advise(struct vouch_refused *refused, const char *from)
{
	const char *asked = vouch__refused_asked(refused);

	brief_set(refused, "Wait", "", "");
	if (ends_by_itself(refused)) {
		vouch__summary_say(refused->summary, from,
				   "Wait until %s. No action is needed.",
				   awaited(refused));
		return;
	}
	vouch__summary_say(
		refused->summary, from,
		"Wait until %s. If there is still no primary, run on %s:",
		awaited(refused), asked);
	vouch__refused_again(refused, "");
}

/* --- another node --- */

static void another_advise(struct vouch_refused *refused, uint8_t node,
			   const char *from)
{
	const char *name = vouch__refused_name(refused, node);

	if (vouch__managed(refused->evidence)) {
		vouch__summary_say(refused->summary, from,
				   "%s can take over instead. If there is no "
				   "primary within a minute, run on %s:",
				   name, name);
		vouch__summary_type(refused->summary, name, "vouch check");
		brief_set(refused, "", name, " is tried next");
	} else {
		vouch__summary_say(
			refused->summary, from,
			"%s can take over instead. On %s, run:", name, name);
		vouch__summary_type(refused->summary, name, "vouch promote");
	}
}

/* --- the last primary comes back --- */

/* The cluster has it, and only its database does not answer. */
static int is_here(const struct vouch_refused *refused)
{
	return vouch__managed(refused->evidence) &&
	       refused->evidence->nodes[refused->last].online == VOUCH_YES;
}

/* Returns the first change that starts or excludes a node, or NULL. The next
 * `vouch status` advises the rest. */
static const struct vouch_change *first_step(const struct vouch_remedy *set)
{
	VOUCH_EACH (change, set->changes, set->count)
		if (change->kind >= VOUCH_CHANGE_ANSWER &&
		    change->kind <= VOUCH_CHANGE_ASSERT)
			return change;
	return NULL;
}

/* What is left where it never does. */
static void last_gone(struct vouch_refused *refused)
{
	const struct vouch_remedy *other =
		vouch__refused_without(refused, refused->last);
	const char *last = vouch__refused_name(refused, refused->last);
	const char *asked = vouch__refused_asked(refused);
	char from[VOUCH_FROM_SIZE], text[VOUCH_SENTENCE_SIZE / 2];
	char never[VOUCH_NAME_SIZE + 32];
	const struct vouch_change *first = other ? first_step(other) : NULL;
	const enum vouch_change_kind kind =
		first ? first->kind : VOUCH_CHANGE_COLLECT;

	if (other)
		(void)vouch__refused_from(refused, other, from);
	if (is_here(refused))
		VOUCH_PRINT(never, "PostgreSQL cannot run on %s", last);
	else
		VOUCH_PRINT(never, "%s cannot come back", last);
	if (kind == VOUCH_CHANGE_ANSWER) {
		vouch__refused_back(refused, first->node, text, sizeof(text));
		text[0] = (char)tolower((unsigned char)text[0]);
		vouch__summary_say(refused->summary, from,
				   "If %s, %s. Then, on %s, run:", never, text,
				   asked);
		vouch__refused_again(refused, "");
	} else if (kind == VOUCH_CHANGE_FENCE && first->node != refused->last) {
		vouch__refused_step(refused, first, from);
	} else if (kind == VOUCH_CHANGE_FENCE) {
		vouch__summary_say(refused->summary, from,
				   "If %s, fence %s. On %s, run:", never, last,
				   asked);
		VOUCH_PRINT(text, "stonith_admin --fence %s", last);
		vouch__refused_again(refused, text);
	} else if (kind == VOUCH_CHANGE_CONFIRM ||
		   kind == VOUCH_CHANGE_ASSERT) {
		vouch__summary_say(
			refused->summary, from,
			"If %s, power %s off by hand. Once it is off, run on "
			"%s:",
			never, vouch__refused_name(refused, first->node),
			asked);
		vouch__refused_off(refused, first->node);
	} else if (is_advised(refused->lead, VOUCH_ADVICE_COLLATION)) {
		vouch__refused_step(
			refused, &accept_collation,
			vouch__refused_finding(refused->lead, from));
	} else if (is_here(refused)) {
		vouch__summary_say(
			refused->summary, "cluster: operations",
			"If Pacemaker does not start that server, run:");
		vouch__summary_type(refused->summary, "",
				    "crm_resource --refresh --resource %s",
				    refused->evidence->cluster);
	} else if (refused->lead->rule >= VOUCH_RULE_ORDER &&
		   !vouch__managed(refused->evidence)) {
		vouch__summary_say(refused->summary, "no remedy without it",
				   "If %s is permanently lost, commits may be "
				   "missing: see data-loss.md in the manual.",
				   last);
	}
}

/* It alone has every acknowledged commit. */
static void last_alone(struct vouch_refused *refused)
{
	static const char from[] = "no remedy without the last primary";
	const char *last = vouch__refused_name(refused, refused->last);

	vouch__summary_say(
		refused->summary, from,
		"As soon as %s is back, it is promoted again automatically.",
		last);
	vouch__summary_say(refused->summary, from,
			   "Power %s on. If it is already running, run on %s:",
			   last, last);
	vouch__summary_type(refused->summary, last,
			    "systemctl start pacemaker");
	brief_set(refused, "Start ", last, "");
}

static int is_alone(const struct vouch_refused *refused)
{
	return vouch__managed(refused->evidence) && !is_here(refused) &&
	       refused->lead->rule >= VOUCH_RULE_ORDER &&
	       !is_advised(refused->lead, VOUCH_ADVICE_COLLATION) &&
	       !vouch__refused_without(refused, refused->last);
}

static void last_returns(struct vouch_refused *refused)
{
	static const char from[] =
		"asked again, as if the last primary answered";
	const char *last = vouch__refused_name(refused, refused->last);
	int here = is_here(refused);
	char text[VOUCH_SENTENCE_SIZE / 2];

	if (is_alone(refused)) {
		last_alone(refused);
		return;
	}
	vouch__refused_back(refused, refused->last, text, sizeof(text));
	vouch__summary_say(refused->summary, from, "%s.", text);
	if (vouch__managed(refused->evidence))
		vouch__summary_say(refused->summary, from,
				   "%s is then promoted again automatically.",
				   last);
	else
		vouch__summary_say(refused->summary, from,
				   "Then promote %s again with 'vouch promote' "
				   "on that node.",
				   last);
	if (refused->lead->rule == VOUCH_RULE_EXCLUSION && !here)
		brief_set(refused, "Bring ", last, " back");
	else
		brief_set(refused, here ? "Check " : "Start ", last, "");
	last_gone(refused);
}

/* --- a witness is missing --- */

static int lacks_witness(const struct vouch_finding *finding)
{
	return finding->rule == VOUCH_RULE_WITNESSED ||
	       finding->rule == VOUCH_RULE_SUSPENDED;
}

static void witness_returns(struct vouch_refused *refused)
{
	const char *name = vouch__refused_name(refused, refused->lead->node);
	const int is_absent =
		refused->evidence->nodes[refused->lead->node].online !=
		VOUCH_YES;
	char from[VOUCH_FROM_SIZE];

	(void)vouch__refused_finding(refused->lead, from);
	vouch__summary_say(
		refused->summary, from,
		is_absent ? "Power %s on. If it is already running, run on %s:"
			  : "PostgreSQL must run on %s. To see why it does "
			    "not, run on %s:",
		name, name);
	vouch__summary_type(refused->summary, name,
			    is_absent ? "systemctl start pacemaker"
				      : "vouch doctor");
	brief_set(refused, is_absent ? "Start " : "Check ", name, "");
}

/* --- no change would help --- */

static void reason_fix(struct vouch_refused *refused)
{
	const struct vouch_refused_reason *row =
		vouch__refused_row(refused->lead->reason);
	const char *asked = vouch__refused_asked(refused);
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];

	(void)vouch__refused_finding(refused->lead, from);
	if (row->fix) {
		vouch__refused_fill(refused, refused->lead, row->fix, text,
				    sizeof(text));
		vouch__summary_say(refused->summary, from, "%s", text);
	}
	if (row->command) {
		vouch__refused_fill(refused, refused->lead, row->command, text,
				    sizeof(text));
		vouch__summary_type(refused->summary, "", "%s", text);
	}
	/* Under Pacemaker, the promotion itself restarts that server. */
	if (refused->lead->reason == VOUCH_R_MODULE_MISSING)
		vouch__refused_again(refused,
				     vouch__managed(refused->evidence)
					     ? ""
					     : "vouch stop && vouch start");
	if (row->fix)
		return;
	vouch__summary_say(
		refused->summary, from,
		"To see what the promotion requires, run on %s:", asked);
	vouch__summary_type(refused->summary, asked, "vouch check --proof");
}

/* --- the last resort --- */

/* Returns true if the veto comes from the other promotion with that epoch. */
static int is_disputed(const struct vouch_refused *refused)
{
	return is_advised(refused->lead, VOUCH_ADVICE_TWO_SIDES) ||
	       refused->lead->rule == VOUCH_RULE_WITNESSED ||
	       refused->summary->offer.count > 0;
}

/* No loss is offered while this step remains, because the stale node may have
 * the most WAL. */
static void stale_side_stop(struct vouch_refused *refused,
			    const struct vouch_two_sides *sides)
{
	const struct vouch_change stop = { VOUCH_CHANGE_STOP, sides->stale };
	char from[VOUCH_FROM_SIZE];

	memset(&refused->summary->offer, 0, sizeof(refused->summary->offer));
	vouch__summary_say(refused->summary,
			   vouch__refused_finding(refused->lead, from),
			   "Keep the data of %s and its standbys. %s was also "
			   "promoted, but none of its commits was "
			   "acknowledged. If the next step does not help, read "
			   "the manual under \"contradict each other\".",
			   vouch__refused_name(refused, sides->other),
			   vouch__refused_name(refused, sides->stale));
	if (vouch__is_stoppable(refused->evidence, sides->stale))
		vouch__refused_step(refused, &stop, from);
}

/* The node may decide, its standby runs, nobody writes or is being fenced, all
 * nodes have the same database, and commits may be missing. */
static int lacks_commits(const struct vouch_verdict *verdict)
{
	int lacks = 0;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		if (finding->outcome != VOUCH_UNPROVEN ||
		    finding->rule == VOUCH_RULE_AUTHORIZED)
			continue;
		if (is_advised(finding, VOUCH_ADVICE_DIVERGED) ||
		    is_advised(finding, VOUCH_ADVICE_TWO_SIDES)) {
			lacks = 1;
			continue;
		}
		if (finding->rule < VOUCH_RULE_EXCLUSION ||
		    (finding->rule >= VOUCH_RULE_SYSTEM &&
		     finding->rule < VOUCH_RULE_ORDER) ||
		    is_advised(finding, VOUCH_ADVICE_AWAIT_FENCING) ||
		    is_advised(finding, VOUCH_ADVICE_NO_LOSS))
			return 0;
		lacks |= (finding->rule >= VOUCH_RULE_COVERAGE &&
			  finding->rule <= VOUCH_RULE_UNSEEN) ||
			 lacks_witness(finding) ||
			 is_advised(finding, VOUCH_ADVICE_MAY_LACK);
	}
	return lacks;
}

static int needs_a_return(const struct vouch_evidence *evidence,
			  const struct vouch_remedy *set)
{
	VOUCH_EACH (change, set->changes, set->count)
		if (change->kind == VOUCH_CHANGE_ANSWER ||
		    (change->kind == VOUCH_CHANGE_VOID &&
		     evidence->nodes[change->node].probe.condition ==
			     VOUCH_ABSENT))
			return 1;
	return 0;
}

/* Returns a former primary that may still write, or VOUCH_NO_NODE. */
static uint8_t unexcluded_find(const struct vouch_refused *refused,
			       int is_stoppable)
{
	const struct vouch_evidence *evidence = refused->evidence;

	VOUCH_EACH (finding, refused->verdict->findings,
		    refused->verdict->finding_count)
		if (finding->rule == VOUCH_RULE_EXCLUSION &&
		    finding->outcome == VOUCH_UNPROVEN &&
		    !is_advised(finding, VOUCH_ADVICE_AWAIT_FENCING) &&
		    finding->node < evidence->node_count &&
		    finding->node != evidence->request.candidate &&
		    vouch__is_stoppable(evidence, (uint8_t)finding->node) ==
			    is_stoppable)
			return (uint8_t)finding->node;
	return VOUCH_NO_NODE;
}

/* Accepting data loss is no exclusion (P6-A1). Never advise asserting that a
 * node is off while it is running. */
static void exclusion_first(struct vouch_refused refused, uint8_t node,
			    struct vouch_loss_offer *offer)
{
	const struct vouch_node *of = &refused.evidence->nodes[node];
	struct vouch_summary step = { .count = 0 };

	refused.summary = &step;
	VOUCH_COPY(offer->loss.lost, of->name);
	offer->is_by_hand = of->online == VOUCH_NO &&
			    of->probe.condition == VOUCH_ABSENT &&
			    !vouch__is_present(refused.evidence, node);
	if (offer->is_by_hand)
		vouch__refused_off(&refused, node);
	else
		vouch__summary_type(&step, vouch__refused_asked(&refused),
				    "stonith_admin --fence %s", of->name);
	offer->first = step.command;
}

/* A verdict ends before rule 700 while `writer` is not excluded. */
static int loss_case_find(const struct vouch_refused *refused, uint8_t writer,
			  struct vouch_loss *loss)
{
	VOUCH_LOCAL(struct vouch_evidence, changed);
	VOUCH_LOCAL(struct vouch_verdict, tried);
	const struct vouch_change off[] = { { VOUCH_CHANGE_CONFIRM, writer },
					    { VOUCH_CHANGE_ASSERT, writer } };

	if (lacks_commits(refused->verdict))
		return vouch__loss_case(refused->evidence, refused->verdict,
					loss);
	if (writer == VOUCH_NO_NODE ||
	    refused->verdict->deciding_rule != VOUCH_RULE_EXCLUSION)
		return 0;
	vouch__changes_apply(refused->evidence, off, 2, changed);
	vouch__decide(changed, tried);
	return lacks_commits(tried) && vouch__loss_case(changed, tried, loss);
}

/* Returns the running node that rule 744 prefers to `node`, or VOUCH_NO_NODE.
 */
static uint8_t further_find(const struct vouch_evidence *evidence, uint8_t node)
{
	VOUCH_LOCAL(struct vouch_evidence, changed);
	VOUCH_LOCAL(struct vouch_verdict, tried);
	const struct vouch_change move = { VOUCH_CHANGE_PROMOTE, node };

	vouch__changes_apply(evidence, &move,
			     node != evidence->request.candidate, changed);
	VOUCH_EACH (other, changed->nodes, changed->node_count)
		memset(&other->stopped, 0, sizeof(other->stopped));
	changed->claim.kind = VOUCH_KIND_ACCEPTED_LOSS;
	changed->branch.directory.timeline =
		evidence->nodes[node].probe.timeline;
	vouch__decide(changed, tried);
	VOUCH_EACH (finding, tried->findings, tried->finding_count)
		if (finding->reason == VOUCH_R_BRANCH_BEHIND)
			return (uint8_t)finding->node_b;
	return VOUCH_NO_NODE;
}

/* Names the node on which the kernel would permit `vouch accept-loss`. */
static void furthest_name(const struct vouch_evidence *evidence,
			  struct vouch_loss *loss)
{
	uint8_t best = evidence->request.candidate;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const uint8_t further = further_find(evidence, best);

		if (further == VOUCH_NO_NODE)
			break;
		best = further;
	}
	VOUCH_PRINT(loss->ahead, "%s",
		    best == evidence->request.candidate
			    ? ""
			    : evidence->nodes[best].name);
}

/* Returns a standby whose restart may settle its open grant, or VOUCH_NO_NODE.
 */
static uint8_t unsettled_find(const struct vouch_evidence *evidence)
{
	const struct vouch_grant_view view =
		vouch__grant_of(evidence, vouch__newest_epoch(evidence));

	return view.known && view.outcome == VOUCH_GRANT_OPEN &&
			       vouch__is_stoppable(evidence, view.holder)
		       ? view.holder
		       : VOUCH_NO_NODE;
}

/* Rule 744 prefers a stopped server with a higher epoch for as long as its node
 * is online. Returns that node if the offer gives it up, and all other members
 * respond, so that they keep quorum. Otherwise returns VOUCH_NO_NODE. */
static uint8_t given_up_find(const struct vouch_evidence *evidence,
			     const struct vouch_loss *loss)
{
	const uint64_t own =
		evidence->nodes[evidence->request.candidate].probe.epoch;
	uint8_t found = VOUCH_NO_NODE;

	for (uint8_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (node->probe.condition == VOUCH_PRESENT)
			continue;
		if (strcmp(node->name, loss->lost) != 0 ||
		    node->online != VOUCH_YES ||
		    node->stopped.condition != VOUCH_PRESENT ||
		    node->stopped.epoch <= own)
			return VOUCH_NO_NODE;
		found = i;
	}
	return found;
}

/* Whatever the veto, a loss is offered if commits may be missing, and each
 * remedy needs a node that may never come back. */
static void loss_offer(struct vouch_refused *refused, int may_be_stale)
{
	const struct vouch_evidence *evidence = refused->evidence;
	struct vouch_loss_offer *offer = &refused->summary->offer;
	/* The command itself stops the standbys. */
	uint8_t writer = unexcluded_find(refused, 0);

	if (!vouch__managed(evidence) || !refused->remedies)
		return;
	VOUCH_EACH (set, refused->remedies->sets, refused->remedies->count)
		if (!needs_a_return(evidence, set))
			return;
	if (!loss_case_find(refused, writer, &offer->loss))
		return;
	furthest_name(evidence, &offer->loss);
	if (writer == VOUCH_NO_NODE)
		writer = given_up_find(evidence, &offer->loss);
	/* The node that is to continue must not be fenced first. */
	if (writer != VOUCH_NO_NODE &&
	    strcmp(offer->loss.ahead, evidence->nodes[writer].name) != 0)
		exclusion_first(*refused, writer, offer);
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (strcmp(node->name, offer->loss.lost) == 0)
			offer->has_lost_wal =
				node->probe.condition == VOUCH_PRESENT;
	offer->has_other_way =
		is_advised(refused->lead, VOUCH_ADVICE_TWO_SIDES) ||
		unsettled_find(evidence) != VOUCH_NO_NODE ||
		vouch__refused_without(refused, refused->last);
	offer->may_be_stale = may_be_stale;
	vouch__loss_offer_describe(offer);
}

/* No small change leads to a permit. */
static void last_resort_advise(struct vouch_refused *refused)
{
	static const char from[] = "no remedy without the last primary";
	const struct vouch_loss_offer *offer = &refused->summary->offer;
	const struct vouch_change stop = { VOUCH_CHANGE_STOP,
					   unexcluded_find(refused, 1) };
	const struct vouch_change restart = {
		VOUCH_CHANGE_RESTART, unsettled_find(refused->evidence)
	};

	if (offer->count == 0 && stop.node != VOUCH_NO_NODE &&
	    refused->lead->rule == VOUCH_RULE_EXCLUSION)
		vouch__refused_step(refused, &stop, from);
	else if (is_advised(refused->lead, VOUCH_ADVICE_COLLATION))
		vouch__refused_step(refused, &accept_collation, from);
	else if (offer->count == 0 ||
		 is_advised(refused->lead, VOUCH_ADVICE_TWO_SIDES))
		reason_fix(refused);
	else if (restart.node != VOUCH_NO_NODE)
		vouch__refused_step(refused, &restart, from);
	else if (offer->has_lost_wal)
		vouch__summary_say(refused->summary, from,
				   "No node can prove that it has every "
				   "acknowledged commit.");
	else
		vouch__summary_say(refused->summary, from,
				   "Start %s and its PostgreSQL server.",
				   offer->loss.lost);
}

static void remark_add(struct vouch_refused *refused)
{
	const char *remark = vouch__refused_row(refused->lead->reason)->remark;
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];

	if (!remark)
		return;
	vouch__refused_fill(refused, refused->lead, remark, text, sizeof(text));
	vouch__summary_say(refused->summary,
			   vouch__refused_finding(refused->lead, from), "%s",
			   text);
}

void vouch__refused_advise(struct vouch_refused *refused)
{
	const struct vouch_remedy *set = refused->easiest;
	const struct vouch_loss_offer *offer = &refused->summary->offer;
	const struct vouch_two_sides sides =
		vouch__two_sides_find(refused->evidence, refused->verdict);
	char from[VOUCH_FROM_SIZE] = "";

	loss_offer(refused, sides.is_possible);
	if (sides.stale != VOUCH_NO_NODE && is_disputed(refused)) {
		stale_side_stop(refused, &sides);
		return;
	}
	if (set)
		(void)vouch__refused_from(refused, set, from);
	remark_add(refused);
	if (is_advised(refused->lead, VOUCH_ADVICE_HAS_PRIMARY))
		writes_already(refused);
	else if (is_advised(refused->lead, VOUCH_ADVICE_AWAIT_FENCING))
		wait_advise(refused, "rule 330 FENCING_PENDING");
	else if (set && vouch__refused_is_wait(set))
		wait_advise(refused, from);
	else if (set && set->count == 1 &&
		 set->changes[0].kind == VOUCH_CHANGE_PROMOTE)
		another_advise(refused, set->changes[0].node, from);
	else if (lacks_witness(refused->lead) &&
		 !(offer->count > 0 && offer->has_lost_wal))
		witness_returns(refused);
	else if (refused->last_returns)
		last_returns(refused);
	else if (refused->lead->reason == VOUCH_R_INFORMED_MINORITY)
		reason_fix(refused);
	else if (set)
		vouch__refused_steps(refused, set);
	else
		last_resort_advise(refused);
}
