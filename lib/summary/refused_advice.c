/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What to do after a refused promotion: nothing, wait, bring the last primary
 * back, or the steps of refused_steps.c. */
#include <ctype.h>

#include "explain/loss_bound.h"
#include "kernel/rules.h"
#include "summary/loss_text.h"
#include "summary/refused_part.h"
#include "summary/refused_reasons.h"

static void brief_set(struct vouch_refused *refused, const char *what,
		      const char *node, const char *rest)
{
	VOUCH_PRINT(refused->brief, "%s%s%s", what, node, rest);
}

static int is_cut_off(const struct vouch_refused *refused)
{
	const struct vouch_node *of =
		&refused->evidence->nodes[refused->lead->node];

	return vouch__managed(refused->evidence) && of->online != VOUCH_YES;
}

/* Whoever accepts writes is the primary. Nobody is to take it down by accident.
 */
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

/* Returns true if Pacemaker retries without an operator's action. As in
 * records/authority/veto_records.c, the only obstacle must be another promotion
 * or WAL replay. */
static int ends_by_itself(const struct vouch_refused *refused)
{
	const struct vouch_verdict *verdict = refused->verdict;
	int replays = 0, promotes = 0, others = 0;

	for (int i = 0; i < verdict->finding_count; i++) {
		const struct vouch_finding *finding = &verdict->findings[i];

		if (finding->outcome != VOUCH_UNPROVEN)
			continue;
		if (finding->rule == VOUCH_RULE_NONE_PROMOTING)
			promotes = 1;
		else if (finding->reason == VOUCH_R_READY_BEHIND ||
			 finding->reason == VOUCH_R_READY_UNREAD)
			replays = 1;
		else if (finding->rule < VOUCH_RULE_SYSTEM ||
			 finding->rule >= VOUCH_RULE_READY)
			others = 1;
	}
	return vouch__managed(refused->evidence) && !others &&
	       promotes != replays;
}

/* Completes "Wait until". */
static const char *awaited(const struct vouch_refused *refused)
{
	if (refused->lead->reason == VOUCH_R_FENCING_PENDING)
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
				   "Wait. No action is needed.");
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

/* What is left where it never does. */
static void last_gone(struct vouch_refused *refused)
{
	const struct vouch_remedy *other =
		vouch__refused_without(refused, refused->last);
	const char *last = vouch__refused_name(refused, refused->last);
	const char *asked = vouch__refused_asked(refused);
	char from[VOUCH_FROM_SIZE], text[VOUCH_SENTENCE_SIZE / 2];
	char never[VOUCH_NAME_SIZE + 32];
	enum vouch_change_kind kind = other && other->count == 1
					      ? other->changes[0].kind
					      : VOUCH_CHANGE_COLLECT;

	if (other)
		(void)vouch__refused_from(refused, other, from);
	if (is_here(refused))
		VOUCH_PRINT(never, "PostgreSQL cannot run on %s", last);
	else
		VOUCH_PRINT(never, "%s cannot come back", last);
	if (kind == VOUCH_CHANGE_ANSWER) {
		vouch__refused_back(refused, other->changes[0].node, text,
				    sizeof(text));
		text[0] = (char)tolower((unsigned char)text[0]);
		vouch__summary_say(refused->summary, from,
				   "If %s, %s. Then, on %s, run:", never, text,
				   asked);
		vouch__refused_again(refused, "");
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
			never,
			vouch__refused_name(refused, other->changes[0].node),
			asked);
		vouch__refused_off(refused, other->changes[0].node);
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

/* Returns the finding of a disowned epoch whose primary runs as another
 * incarnation, or NULL. */
static const struct vouch_finding *
replaced_holder_find(const struct vouch_refused *refused)
{
	const struct vouch_evidence *evidence = refused->evidence;

	if (!vouch__managed(evidence) ||
	    (refused->lead->reason != VOUCH_R_DISOWNED &&
	     refused->lead->reason != VOUCH_R_LINEAGE_ROGUE))
		return NULL;
	VOUCH_EACH (finding, refused->verdict->findings,
		    refused->verdict->finding_count) {
		const struct vouch_probe *probe;
		struct vouch_grant_view view;

		if (finding->reason != VOUCH_R_DISOWNED)
			continue;
		probe = &evidence->nodes[finding->node_b].probe;
		view = vouch__grant_of(evidence, (uint64_t)finding->value[0]);
		if (view.known && probe->in_recovery == VOUCH_YES &&
		    strcmp(probe->incarnation, view.grant->incarnation) != 0)
			return finding;
	}
	return NULL;
}

static void holder_replaced(struct vouch_refused *refused,
			    const struct vouch_finding *finding)
{
	const char *name = vouch__refused_name(refused, finding->node_b);
	char from[VOUCH_FROM_SIZE];

	(void)vouch__refused_finding(finding, from);
	vouch__summary_say(refused->summary, from,
			   "The data directory or the state directory on %s "
			   "was replaced, so vouch cannot prove that %s still "
			   "has every commit.",
			   name, name);
	vouch__summary_say(refused->summary, from,
			   "To continue with the data on %s, run on %s:", name,
			   name);
	vouch__summary_type(refused->summary, name, "vouch accept-loss");
	brief_set(refused, "Check ", name, "");
}

static void reason_mend(struct vouch_refused *refused)
{
	const struct vouch_refused_reason *row =
		vouch__refused_row(refused->lead->reason);
	const char *asked = vouch__refused_asked(refused);
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];

	(void)vouch__refused_finding(refused->lead, from);
	if (row->mend) {
		vouch__refused_fill(refused, refused->lead, row->mend, text,
				    sizeof(text));
		vouch__summary_say(refused->summary, from, "%s", text);
	}
	if (row->command) {
		vouch__refused_fill(refused, refused->lead, row->command, text,
				    sizeof(text));
		vouch__summary_type(refused->summary, "", "%s", text);
	}
	if (row->mend)
		return;
	vouch__summary_say(
		refused->summary, from,
		"To see what the promotion requires, run on %s:", asked);
	vouch__summary_type(refused->summary, asked, "vouch check --proof");
}

/* --- going on with a loss --- */

/* The node may decide, its standby runs, nobody writes or is being fenced, the
 * copies have one history, and commits may be missing. */
static int lacks_commits(const struct vouch_verdict *verdict)
{
	int lacks = 0;

	for (int i = 0; i < verdict->finding_count; i++) {
		const struct vouch_finding *finding = &verdict->findings[i];

		if (finding->outcome != VOUCH_UNPROVEN ||
		    finding->rule == VOUCH_RULE_AUTHORIZED)
			continue;
		if (finding->reason == VOUCH_R_LINEAGE_ROGUE) {
			lacks = 1;
			continue;
		}
		if (finding->rule < VOUCH_RULE_EXCLUSION ||
		    (finding->rule >= VOUCH_RULE_SYSTEM &&
		     finding->rule < VOUCH_RULE_ORDER) ||
		    finding->reason == VOUCH_R_AHEAD_EPOCH ||
		    finding->reason == VOUCH_R_FENCING_PENDING ||
		    finding->reason == VOUCH_R_READY_ABSENT)
			return 0;
		lacks |= (finding->rule >= VOUCH_RULE_COVERAGE &&
			  finding->rule <= VOUCH_RULE_UNSEEN) ||
			 lacks_witness(finding) ||
			 finding->reason == VOUCH_R_EXPECTED_NOT ||
			 finding->reason == VOUCH_R_ATTRIBUTED_NOT ||
			 finding->reason == VOUCH_R_RAISE_LOST;
	}
	return lacks;
}

static int needs_a_return(const struct vouch_remedy *set)
{
	for (uint32_t i = 0; i < set->count; i++) {
		if (set->changes[i].kind == VOUCH_CHANGE_ANSWER)
			return 1;
	}
	return 0;
}

static int last_may_write(const struct vouch_refused *refused)
{
	for (int i = 0; i < refused->verdict->finding_count; i++) {
		const struct vouch_finding *finding =
			&refused->verdict->findings[i];

		if (finding->rule == VOUCH_RULE_EXCLUSION &&
		    finding->outcome == VOUCH_UNPROVEN &&
		    finding->node == refused->last)
			return 1;
	}
	return 0;
}

/* Accepting data loss is no exclusion (P6-A1). Never advise asserting that a
 * node is off while it is running. */
static void exclusion_first(struct vouch_refused refused,
			    struct vouch_loss_offer *offer)
{
	const struct vouch_node *last = &refused.evidence->nodes[refused.last];
	struct vouch_summary step = { .count = 0 };

	refused.summary = &step;
	offer->is_by_hand = last->online == VOUCH_NO &&
			    last->probe.condition == VOUCH_ABSENT &&
			    !vouch__is_present(refused.evidence, refused.last);
	if (offer->is_by_hand)
		vouch__refused_off(&refused, refused.last);
	else
		vouch__summary_type(&step, vouch__refused_asked(&refused),
				    "stonith_admin --fence %s", last->name);
	offer->first = step.command;
}

/* Returns true if the last primary runs as a standby, and cannot prove that it
 * still has its WAL. Waiting for that node is then no remedy. */
static int has_last_lost_wal(const struct vouch_refused *refused)
{
	const struct vouch_evidence *evidence = refused->evidence;
	const struct vouch_grant_view view = vouch__grant_of(
		evidence,
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1));
	const struct vouch_node *last;

	if (!view.known || view.holder >= evidence->node_count)
		return 0;
	last = &evidence->nodes[view.holder];
	if (last->probe.condition != VOUCH_PRESENT ||
	    last->probe.in_recovery != VOUCH_YES ||
	    last->probe.log_exhausted != VOUCH_YES ||
	    last->probe.incarnation[0] == '\0')
		return 0;
	return strcmp(last->probe.incarnation, view.grant->incarnation) != 0 ||
	       refused->lead->reason == VOUCH_R_HOLDER_SHORT ||
	       (last->noted.condition == VOUCH_PRESENT &&
		!vouch__keeps_noted(last));
}

/* Only where each way without a loss needs a node that may never come back. */
static void loss_offer(struct vouch_refused *refused)
{
	struct vouch_loss_offer *offer = &refused->summary->offer;

	if (!vouch__managed(refused->evidence) || !refused->remedies ||
	    !lacks_commits(refused->verdict))
		return;
	offer->has_lost_wal =
		(refused->lead->rule == VOUCH_RULE_COVERAGE ||
		 refused->lead->reason == VOUCH_R_LINEAGE_ROGUE ||
		 refused->lead->reason == VOUCH_R_ATTEST_INCARNATION) &&
		has_last_lost_wal(refused);
	/* An online witness that responds cannot regain its records. Any other
	 * witness may still bring them. */
	if (refused->lead->reason == VOUCH_R_WITNESS_FORGETFUL)
		offer->has_lost_wal =
			refused->evidence->nodes[refused->lead->node]
				.probe.condition == VOUCH_PRESENT;
	if (refused->last == VOUCH_NO_NODE && !offer->has_lost_wal &&
	    refused->lead->rule < VOUCH_RULE_WITNESSED)
		return;
	for (uint32_t i = 0; i < refused->remedies->count; i++) {
		if (!needs_a_return(&refused->remedies->sets[i]))
			return;
	}
	offer->has_other_way =
		vouch__refused_without(refused, refused->last) != NULL;
	if (!vouch__loss_case(refused->evidence, refused->verdict,
			      &offer->loss))
		return;
	/* The node that is to continue must not be fenced first. */
	if (refused->last != VOUCH_NO_NODE && last_may_write(refused) &&
	    strcmp(offer->loss.ahead,
		   vouch__refused_name(refused, refused->last)) != 0)
		exclusion_first(*refused, offer);
	vouch__loss_offer_describe(offer);
}

/* The offer that follows has the only command that helps. */
static void only_loss_remains(struct vouch_refused *refused)
{
	static const char from[] = "no remedy without the last primary";
	const struct vouch_evidence *evidence = refused->evidence;

	vouch__summary_say(refused->summary, from,
			   "No node can prove that it has every acknowledged "
			   "commit. Waiting or restarting does not change "
			   "that.");
	VOUCH_EACH (row, evidence->admissions, evidence->admission_count) {
		if (row->node >= evidence->node_count ||
		    evidence->nodes[row->node].probe.condition != VOUCH_ABSENT)
			continue;
		vouch__summary_say(refused->summary, from,
				   "If possible, start %s first, because it "
				   "may have more WAL.",
				   evidence->nodes[row->node].name);
		return;
	}
}

void vouch__refused_advise(struct vouch_refused *refused)
{
	const struct vouch_finding *replaced = replaced_holder_find(refused);
	const struct vouch_remedy *set = refused->easiest;
	const struct vouch_loss_offer *offer = &refused->summary->offer;
	char from[VOUCH_FROM_SIZE] = "";

	if (!replaced || refused->lead->reason != VOUCH_R_LINEAGE_ROGUE)
		loss_offer(refused);
	if (set)
		(void)vouch__refused_from(refused, set, from);
	if (refused->lead->reason == VOUCH_R_PEER_NEVER_SEEN)
		vouch__summary_say(
			refused->summary, "rule 240 PEER_NEVER_SEEN",
			"If %s is permanently lost, see \"Two nodes\" in "
			"fencing.md in the manual.",
			vouch__refused_name(refused, refused->lead->node));
	if (refused->lead->reason == VOUCH_R_WRITABLE)
		writes_already(refused);
	else if (refused->lead->reason == VOUCH_R_FENCING_PENDING)
		wait_advise(refused, "rule 330 FENCING_PENDING");
	else if (set && vouch__refused_is_wait(set))
		wait_advise(refused, from);
	else if (set && set->count == 1 &&
		 set->changes[0].kind == VOUCH_CHANGE_PROMOTE)
		another_advise(refused, set->changes[0].node, from);
	else if (lacks_witness(refused->lead) &&
		 !(offer->count > 0 && offer->has_lost_wal))
		witness_returns(refused);
	else if (replaced)
		holder_replaced(refused, replaced);
	else if (refused->last_returns)
		last_returns(refused);
	else if (set)
		vouch__refused_steps(refused, set);
	else if (offer->count > 0 && offer->has_lost_wal)
		only_loss_remains(refused);
	else if (offer->count > 0 &&
		 refused->lead->reason == VOUCH_R_LINEAGE_ROGUE &&
		 !is_here(refused))
		last_alone(refused);
	else
		reason_mend(refused);
}
