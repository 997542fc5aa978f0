/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file describes the plans for a vetoed promotion: the first move, what to
 * do if its node cannot come back, and the data loss that is the last resort.
 */
#include <ctype.h>

#include "explain/phrase.h"
#include "kernel/decide.h"
#include "kernel/rules.h"
#include "summary/loss_text.h"
#include "summary/refused_part.h"

#define FROM "the search over the commands"
#define SAY(...) vouch__summary_say(refused->summary, FROM, __VA_ARGS__)
#define TYPE(...) vouch__summary_type(refused->summary, __VA_ARGS__)
#define NAME(node) vouch__refused_name(refused, node)

/* Half of the text would be worse than nothing. */
static void brief_set(struct vouch_refused *refused, const char *what,
		      const char *name, const char *rest)
{
	if (refused->brief[0] == '\0' &&
	    !VOUCH_FITS(refused->brief, "%s%s%s", what, name, rest))
		refused->brief[0] = '\0';
}

static int is_advised(const struct vouch_refused *refused,
		      enum vouch_advice advice)
{
	return vouch__refused_row(refused->lead->reason)->advice == advice;
}

static int lacks_witness(const struct vouch_refused *refused)
{
	return refused->lead->rule == VOUCH_RULE_WITNESSED ||
	       refused->lead->rule == VOUCH_RULE_SUSPENDED;
}

static int is_online(const struct vouch_refused *refused, uint8_t node)
{
	return vouch__managed(refused->evidence) &&
	       refused->evidence->nodes[node].online == VOUCH_YES;
}

/* --- one move ------------------------------------------------------------- */

/* Adds the command that retries the promotion, after the command `first`. */
static void retry_add(struct vouch_refused *refused, const char *candidate,
		      const char *first)
{
	const char *joint = first[0] ? " && " : "";

	if (vouch__managed(refused->evidence))
		TYPE(candidate,
		     "%s%scrm_resource --cleanup --resource %s --node %s",
		     first, joint, refused->evidence->cluster, candidate);
	else
		TYPE(candidate, "%s%svouch promote", first, joint);
}

static const char *way_back(const struct vouch_refused *refused, uint8_t node)
{
	const struct vouch_node *of = &refused->evidence->nodes[node];

	if (!vouch__managed(refused->evidence))
		return "Start PostgreSQL on @n";
	if (of->probe.condition != VOUCH_ABSENT)
		return "Restore the correct database on @n, or correct its "
		       "address";
	if (of->online == VOUCH_YES)
		return "Repair PostgreSQL on @n ('vouch doctor' on that node "
		       "shows the problem)";
	if (refused->lead->rule == VOUCH_RULE_EXCLUSION ||
	    of->unclean != VOUCH_NO)
		return "Bring @n back: power it on, or repair its network";
	return "Start @n and its cluster services";
}

static uint8_t place_of(const struct vouch_refused *refused, uint8_t candidate,
			const struct vouch_move *move)
{
	return vouch__move_has(move, VOUCH_ON_NODE) ||
			       (move->action == VOUCH_DO_RESTART &&
				!vouch__managed(refused->evidence))
		       ? move->node
		       : candidate;
}

static void move_fill(const struct vouch_refused *refused, uint8_t candidate,
		      const struct vouch_move *move, const char *form,
		      char text[VOUCH_SENTENCE_SIZE])
{
	char back[VOUCH_SENTENCE_SIZE] = "", lower[VOUCH_SENTENCE_SIZE];

	if (move->action == VOUCH_DO_START)
		VOUCH_FILL(way_back(refused, move->node), back,
			   sizeof(back), ['n'] = NAME(move->node));
	VOUCH_COPY(lower, back);
	lower[0] = (char)tolower((unsigned char)lower[0]);
	VOUCH_FILL(form, text, VOUCH_SENTENCE_SIZE, ['n'] = NAME(move->node),
		   ['c'] = NAME(candidate), ['b'] = back, ['l'] = lower,
		   ['w'] = NAME(place_of(refused, candidate, move)),
		   ['r'] = refused->evidence->cluster);
}

static void command_fill(const struct vouch_refused *refused, uint8_t candidate,
			 const struct vouch_move *move,
			 char text[VOUCH_SENTENCE_SIZE])
{
	const struct vouch_operator_command *row =
		&vouch__commands[move->action];

	move_fill(refused, candidate, move,
		  row->alone && !vouch__managed(refused->evidence)
			  ? row->alone
			  : row->command,
		  text);
}

/* `gone` is the node whose return would make this move needless, or
 * VOUCH_NO_NODE. A command for another node does not include the retry. */
static void move_describe(struct vouch_refused *refused, uint8_t candidate,
			  const struct vouch_move *move, uint8_t gone)
{
	const struct vouch_operator_command *row =
		&vouch__commands[move->action];
	const uint8_t place = place_of(refused, candidate, move);
	char text[VOUCH_SENTENCE_SIZE];

	if (gone != VOUCH_NO_NODE && row->otherwise) {
		move_fill(refused, candidate, move, row->otherwise, text);
		SAY(is_online(refused, gone)
			    ? "If PostgreSQL cannot run on %s, %s"
			    : "If %s cannot come back, %s",
		    NAME(gone), text);
	} else {
		for (size_t i = 0; i < 2 && row->says[i]; i++) {
			move_fill(refused, candidate, move, row->says[i], text);
			SAY("%s", text);
		}
	}
	if (!row->command) {
		brief_set(refused, "Check the other nodes", "", "");
		return;
	}
	command_fill(refused, candidate, move, text);
	if (place == refused->evidence->request.candidate && text[0] &&
	    move->action != VOUCH_DO_ASSERT)
		brief_set(refused, "Run: ", text, "");
	if (row->flags & VOUCH_RETRIES && place == candidate)
		retry_add(refused, NAME(candidate), text);
	else
		TYPE(NAME(place), "%s", text);
	refused->summary->move = *move;
}

/* The agent retries by itself, except after the rules whose causes may last. */
static void wait_describe(struct vouch_refused *refused, uint8_t candidate,
			  const char *event)
{
	brief_set(refused, "Wait", "", "");
	if (vouch__managed(refused->evidence) &&
	    refused->lead->rule <= VOUCH_RULE_READY &&
	    (vouch__verdict_leads(refused->verdict, VOUCH_NEXT_LOOK) ==
		     VOUCH_LEADS_THERE ||
	     vouch__verdict_leads(refused->verdict, VOUCH_NEXT_WAIT) ==
		     VOUCH_LEADS_THERE)) {
		SAY("Wait until %s. No action is needed.", event);
		return;
	}
	SAY("Wait until %s. If there is still no primary, run on %s:", event,
	    NAME(candidate));
	retry_add(refused, NAME(candidate), "");
}

/* --- a plan --------------------------------------------------------------- */

/* Returns the first move that an operator makes and this file can describe. */
static const struct vouch_move *first_of(const struct vouch_plan *plan)
{
	VOUCH_EACH (move, plan->moves, plan->count)
		if (!move->obstacle && move->action < VOUCH_DO_AWAIT_ATTEMPT)
			return move;
	return NULL;
}

/* Returns the move to make if that node never responds, unless a loss is
 * offered for that case. */
static const struct vouch_move *other_of(const struct vouch_refused *refused,
					 uint8_t node)
{
	const struct vouch_plan *plan = &refused->plans->other;
	const struct vouch_move *first = first_of(plan);

	if (plan->risk == VOUCH_RISK_LOSS &&
	    (refused->summary->offer.count > 0 ||
	     (first && first->action == VOUCH_DO_OVERRIDE_RECORDS)))
		return NULL;
	VOUCH_EACH (move, plan->moves, plan->count)
		if (move->node == node && !move->obstacle)
			return move;
	return first;
}

/* The server on that node is needed, but may never respond. */
static void return_describe(struct vouch_refused *refused, uint8_t node)
{
	const struct vouch_plans *plans = refused->plans;
	const struct vouch_move start = { VOUCH_DO_START, node, NULL };
	const struct vouch_move *other = other_of(refused, node);
	const int is_managed = vouch__managed(refused->evidence);
	const int is_last = plans->best.candidate == node &&
			    plans->best.risk == VOUCH_RISK_REVERSIBLE &&
			    vouch__promoted_last(refused->evidence) == node;
	const int is_there =
		is_online(refused, node) ||
		refused->evidence->nodes[node].probe.condition != VOUCH_ABSENT;
	const int may_write = refused->lead->rule < VOUCH_RULE_ORDER;
	const char *name = NAME(node);
	char text[VOUCH_SENTENCE_SIZE];

	if (refused->lead->rule == VOUCH_RULE_EXCLUSION && !is_there)
		brief_set(refused, "Bring ", name, " back");
	brief_set(refused, is_there ? "Check " : "Start ", name, "");
	if (is_managed && !is_there && !other && !may_write) {
		if (is_last)
			SAY("As soon as %s is back, it is promoted again "
			    "automatically.",
			    name);
		SAY("Power %s on. If it is already running, run on %s:", name,
		    name);
		TYPE(name, "systemctl start pacemaker");
		return;
	}
	if (!is_last && !other) {
		move_describe(refused, refused->evidence->request.candidate,
			      &start, VOUCH_NO_NODE);
		return;
	}
	move_fill(refused, node, &start, "@b.", text);
	SAY("%s", text);
	if (is_last)
		SAY(is_managed ? "%s is then promoted again automatically."
			       : "Then promote %s again with 'vouch promote' "
				 "on that node.",
		    name);
	if (other) {
		const uint8_t next = plans->other.candidate;

		/* That node may have to be started too. */
		move_describe(refused,
			      refused->evidence->nodes[next].probe.condition ==
					      VOUCH_PRESENT
				      ? next
				      : refused->evidence->request.candidate,
			      other, node);
	} else if (is_online(refused, node)) {
		SAY("If Pacemaker does not start that server, run:");
		TYPE("", "crm_resource --refresh --resource %s",
		     refused->evidence->cluster);
	} else if (!is_managed && !may_write) {
		SAY("If %s is permanently lost, commits may be missing: see "
		    "data-loss.md in the manual.",
		    name);
	}
}

static void plan_describe(struct vouch_refused *refused,
			  const struct vouch_plan *plan)
{
	const struct vouch_move *first = first_of(plan);
	const char *name = NAME(plan->candidate);

	if (first && first->action == VOUCH_DO_START) {
		return_describe(refused, first->node);
	} else if (first) {
		move_describe(refused, plan->candidate, first, VOUCH_NO_NODE);
	} else if (plan->count > 0 && !plan->moves[plan->count - 1].obstacle) {
		wait_describe(
			refused, plan->candidate,
			vouch__commands[plan->moves[plan->count - 1].action]
				.says[0]);
	} else if (plan->candidate == refused->evidence->request.candidate) {
		wait_describe(refused, plan->candidate,
			      "the cluster is stable");
	} else if (vouch__managed(refused->evidence)) {
		SAY("%s can take over instead. If there is no primary within a "
		    "minute, run on %s:",
		    name, name);
		TYPE(name, "vouch check");
		brief_set(refused, "", name, " is tried next");
	} else {
		SAY("%s can take over instead. On %s, run:", name, name);
		TYPE(name, "vouch promote");
	}
}

/* --- no plan without a loss ----------------------------------------------- */

static void reason_describe(struct vouch_refused *refused, const char *form)
{
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];

	if (!form)
		return;
	vouch__refused_fill(refused, refused->lead, form, text, sizeof(text));
	vouch__summary_say(refused->summary,
			   vouch__refused_finding(refused->lead, from), "%s",
			   text);
}

static void reason_fix(struct vouch_refused *refused)
{
	const struct vouch_refused_reason *row =
		vouch__refused_row(refused->lead->reason);
	const char *asked = vouch__refused_asked(refused);
	char text[VOUCH_SENTENCE_SIZE];

	reason_describe(refused,
			row->fix ? row->fix
				 : "To see what the promotion requires, run on "
				   "@c:");
	if (!row->fix)
		TYPE(asked, "vouch check --proof");
	if (row->command) {
		vouch__refused_fill(refused, refused->lead, row->command, text,
				    sizeof(text));
		TYPE("", "%s", text);
	}
	/* Under Pacemaker, the promotion itself restarts that server. */
	if (refused->lead->reason == VOUCH_R_MODULE_MISSING)
		retry_add(refused, asked,
			  vouch__managed(refused->evidence)
				  ? ""
				  : "vouch stop && vouch start");
}

/* A server may have more than the search supposes, so each one is heard. */
static void chance_describe(struct vouch_refused *refused)
{
	const struct vouch_plans *plans = refused->plans;
	const struct vouch_loss_offer *offer = &refused->summary->offer;
	const struct vouch_move *first = first_of(&plans->best);
	const int is_offered = offer->count > 0;

	VOUCH_EACH (move, plans->best.moves, plans->best.count)
		if (move->action == VOUCH_DO_START &&
		    (lacks_witness(refused)
			     ? move->node == refused->lead->node
			     : is_offered && first->action != VOUCH_DO_SETTLE &&
				       strcmp(NAME(move->node),
					      offer->loss.lost) == 0))
			first = move;
	if (plans->certain.risk == VOUCH_RISK_LOSS && !is_offered &&
	    !(first && first->action == VOUCH_DO_RESTORE_RECORDS))
		plan_describe(refused, &plans->certain);
	else if (is_advised(refused, VOUCH_ADVICE_TWO_SIDES) ||
		 (!is_offered && !lacks_witness(refused) &&
		  !(first && first->action == VOUCH_DO_RESTORE_RECORDS)))
		reason_fix(refused);
	else if (first && first->action == VOUCH_DO_START)
		return_describe(refused, first->node);
	else if (first)
		move_describe(refused, plans->best.candidate, first,
			      VOUCH_NO_NODE);
	else
		SAY("No node can prove that it has every acknowledged commit.");
}

/* A replaced CIB also vetoes `vouch accept-loss`, so its override is offered as
 * a loss. Only an offline or a reinstalled member can have had its records. */
static void override_offer(const struct vouch_refused *refused,
			   struct vouch_loss_offer *offer)
{
	const struct vouch_evidence *evidence = refused->evidence;
	struct vouch_summary words = { .count = 0 };

	if (offer->count > 0)
		words.sentences[words.count++] = offer->sentences[0];
	for (uint8_t i = 0; i < evidence->witnesses.count && words.count == 0;
	     i++)
		if (evidence->nodes[i].online != VOUCH_YES ||
		    refused->situation->without_data >> i & 1)
			vouch__summary_say(
				&words, FROM,
				"If %s cannot come back, you can accept data "
				"loss: every commit of an unrecorded primary "
				"is then lost.",
				NAME(i));
	if (words.count == 0)
		return;
	VOUCH_PRINT(offer->command.node, "%s",
		    NAME(refused->situation->own->request.candidate));
	vouch__summary_say(&words, FROM,
			   "First give up the records that the CIB may lack. "
			   "After the next command, check vouch status again. "
			   "On %s, run:",
			   offer->command.node);
	memcpy(offer->sentences, words.sentences, sizeof(offer->sentences));
	offer->count = VOUCH_FITS(offer->command.text, "%s",
				  refused->situation->override)
			       ? words.count
			       : 0;
}

/* An offer begins with the loss, or with the exclusion that must precede it.
 * Any other move comes first, as ordinary advice. */
static void loss_offer(struct vouch_refused *refused, int may_be_stale)
{
	const struct vouch_plans *plans = refused->plans;
	const struct vouch_plan *plan = &plans->certain;
	const struct vouch_move *first = first_of(plan);
	const enum vouch_action action = first ? first->action : VOUCH_DO_COUNT;
	struct vouch_loss_offer *offer = &refused->summary->offer;

	if (plan->risk != VOUCH_RISK_LOSS ||
	    (plan->count > 0 && action != VOUCH_DO_OVERRIDE_RECORDS &&
	     action != VOUCH_DO_FENCE && action != VOUCH_DO_ASSERT))
		return;
	offer->loss = plan->loss;
	VOUCH_PRINT(offer->loss.node, "%s", vouch__refused_asked(refused));
	VOUCH_PRINT(offer->loss.ahead, "%s",
		    plan->candidate == refused->evidence->request.candidate
			    ? ""
			    : NAME(plan->candidate));
	if (first && first->node != VOUCH_NO_NODE) {
		VOUCH_PRINT(offer->loss.lost, "%s", NAME(first->node));
		VOUCH_PRINT(offer->first.node, "%s", NAME(plan->candidate));
		command_fill(refused, plan->candidate, first,
			     offer->first.text);
		offer->is_by_hand = action == VOUCH_DO_ASSERT;
	}
	VOUCH_EACH (node, refused->evidence->nodes,
		    refused->evidence->node_count)
		if (strcmp(node->name, offer->loss.lost) == 0)
			offer->has_lost_wal =
				node->probe.condition == VOUCH_PRESENT;
	offer->has_other_way = is_advised(refused, VOUCH_ADVICE_TWO_SIDES) ||
			       plans->other.risk < VOUCH_RISK_LOSS;
	VOUCH_EACH (move, plans->best.moves, plans->best.count)
		offer->has_other_way |=
			strcmp(NAME(move->node), offer->loss.lost) != 0 ||
			offer->has_lost_wal;
	offer->may_be_stale = may_be_stale;
	if (plan->loss.epoch != 0)
		vouch__loss_offer_describe(offer);
	if (action == VOUCH_DO_OVERRIDE_RECORDS)
		override_offer(refused, offer);
}

/* --- all of it ------------------------------------------------------------ */

/* A writable node is the primary, and no advice may stop it by accident. */
static void writer_describe(struct vouch_refused *refused)
{
	const uint8_t node = (uint8_t)refused->lead->node;
	const char *name = NAME(node), *asked = vouch__refused_asked(refused);

	if (node != vouch__promoted_last(refused->evidence) ||
	    node == refused->evidence->request.candidate) {
		SAY("The last promotion of this server was not made by vouch. "
		    "On %s, run:",
		    name);
		TYPE(name, "vouch doctor");
		brief_set(refused, "Check ", name, "");
	} else if (!vouch__managed(refused->evidence)) {
		SAY("To see whether %s can commit, run on %s:", name, name);
		TYPE(name, "vouch status");
	} else if (is_online(refused, node)) {
		SAY("To make %s the primary instead, run:", asked);
		TYPE("", "vouch switchover %s", asked);
	} else {
		SAY("Pacemaker cannot reach %s. Repair its network, and start "
		    "its cluster services.",
		    name);
		brief_set(refused, "Check ", name, "");
	}
}

/* No loss is offered while this step remains, because the stale node may have
 * the most WAL. */
static void stale_side_stop(struct vouch_refused *refused,
			    const struct vouch_two_sides *sides)
{
	const struct vouch_move stop = { VOUCH_DO_STOP, sides->stale, NULL };

	memset(&refused->summary->offer, 0, sizeof(refused->summary->offer));
	SAY("Keep the data of %s and its standbys. %s was also promoted, but "
	    "none of its commits was acknowledged. If the next step does not "
	    "help, read the manual under \"contradict each other\".",
	    NAME(sides->other), NAME(sides->stale));
	if (vouch__is_stoppable(refused->evidence, sides->stale))
		move_describe(refused, refused->evidence->request.candidate,
			      &stop, VOUCH_NO_NODE);
}

/* The caller describes an obstacle, whose command may not help. */
static void exclusion_add(struct vouch_refused refused)
{
	const struct vouch_plan *plan = &refused.plans->certain;
	const struct vouch_move *move = first_of(plan);
	struct vouch_summary words = { .count = 0 }, *summary = refused.summary;
	char text[VOUCH_SENTENCE_SIZE];

	if (plan->risk >= VOUCH_RISK_LOSS || !move ||
	    !vouch__commands[move->action].otherwise)
		return;
	refused.summary = &words;
	move_describe(&refused, plan->candidate, move, VOUCH_NO_NODE);
	move_fill(&refused, plan->candidate, move,
		  vouch__commands[move->action].otherwise, text);
	vouch__summary_also(summary, FROM, "if that does not help, %s %s", text,
			    words.command.text);
}

void vouch__refused_advise(struct vouch_refused *refused)
{
	const struct vouch_plans *plans = refused->plans;
	const struct vouch_two_sides sides =
		vouch__two_sides_find(refused->evidence, refused->verdict);

	if (is_advised(refused, VOUCH_ADVICE_HAS_PRIMARY)) {
		writer_describe(refused);
		return;
	}
	if (is_advised(refused, VOUCH_ADVICE_AWAIT_FENCING)) {
		wait_describe(refused, refused->evidence->request.candidate,
			      "the fencing has finished");
		return;
	}
	loss_offer(refused, sides.is_possible);
	if (sides.stale != VOUCH_NO_NODE &&
	    (is_advised(refused, VOUCH_ADVICE_TWO_SIDES) ||
	     refused->lead->rule == VOUCH_RULE_WITNESSED ||
	     plans->certain.risk == VOUCH_RISK_LOSS)) {
		stale_side_stop(refused, &sides);
		return;
	}
	if (plans->best.moves[0].obstacle) {
		exclusion_add(*refused);
		return;
	}
	reason_describe(refused,
			vouch__refused_row(refused->lead->reason)->remark);
	if (plans->best.risk == VOUCH_RISK_NO_PLAN)
		chance_describe(refused);
	else
		plan_describe(refused, &plans->best);
}
