/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes the first lines of `vouch status` from the most urgent rows
 * of the table. Nodes that see the same state print the same lines.
 */
#include "diagnosis/findings/findings.h"

#include "explain/phrase.h"
#include "summary/decision.h"
#include "summary/loss_claim.h"
#include "summary/obstacle_text.h"

struct filling {
	const struct look *snapshot;
	const struct vouch_facts *facts;
	const struct vouch_node_set *about;
	uint8_t primary;
};

static void verbs_inflect(const char *template, int several,
			  char form[VOUCH_COMMAND_SIZE])
{
	static const char *const verbs[][3] = {
		{ "@is", "is", "are" },
		{ "@has", "has", "have" },
		{ "@does", "does", "do" },
		{ "@accept", "accepts", "accept" },
	};

	form[0] = '\0';
	while (*template != '\0') {
		size_t length = 1 + strcspn(template + 1, "@");
		const char *verb = NULL;

		for (size_t i = 0; i < VOUCH_COUNT(verbs); i++)
			if (vouch__starts_with(template, verbs[i][0])) {
				length = strlen(verbs[i][0]);
				verb = verbs[i][1 + several];
			}
		vouch__append(form, VOUCH_COMMAND_SIZE, "", "%.*s",
			      (int)(verb ? strlen(verb) : length),
			      verb ? verb : template);
		template += length;
	}
}

static const char *reason_of(const struct vouch_facts *facts, uint8_t node)
{
	if (facts->evidence->nodes[node].probe.condition == VOUCH_PRESENT)
		return facts->successors[node].why;
	return facts->silence[node][0] ? facts->silence[node]
				       : "the cause is unknown.";
}

/* The placeholders whose values are made from several facts. */
struct values {
	char all[VOUCH_NAMES_SIZE], any[VOUCH_NAMES_SIZE];
	char since[VOUCH_NAMES_SIZE], gone[VOUCH_NAMES_SIZE];
	char stopped[VOUCH_NAMES_SIZE], blocked[VOUCH_NAMES_SIZE];
	char needed[VOUCH_NAMES_SIZE], connected[VOUCH_NAMES_SIZE];
	char operation[VOUCH_NAMES_SIZE], replay[VOUCH_NAMES_SIZE];
};

static void values_make(const struct filling *filling,
			const struct vouch_node_state *state, struct values *it)
{
	const struct vouch_facts *facts = filling->facts;
	const uint32_t needed = vouch__facts_confirmations(facts);

	vouch__facts_names(facts, filling->about, "and", it->all);
	vouch__facts_names(facts, filling->about, "or", it->any);
	if (facts->gone_since[0])
		VOUCH_PRINT(it->since, " since %s", facts->gone_since);
	VOUCH_COPY(it->gone, it->since);
	if (facts->gone_s > 0 && facts->gone_s < 120)
		VOUCH_PRINT(it->gone, " for at least %" PRIu64 " s",
			    facts->gone_s);
	if (facts->stopped_since[0])
		VOUCH_PRINT(it->stopped, " since %s", facts->stopped_since);
	VOUCH_PRINT(it->blocked, "%s%s",
		    facts->waiting_since[0] ? "have been blocked since "
					    : "are blocked",
		    facts->waiting_since);
	VOUCH_PRINT(it->needed, "%u synchronous standbys", needed);
	if (needed == 1)
		VOUCH_COPY(it->needed, "one synchronous standby");
	VOUCH_PRINT(it->connected, "%u", connected_standbys(facts));
	VOUCH_PRINT(it->operation, "%s of %s", state->busy_action,
		    state->busy_resource);
	VOUCH_PRINT(it->replay, "%" PRIu64, facts->replay_due_mb);
}

/* finding_rows.h lists the placeholders. Returns false if the text was
 * truncated. */
static int fill(const struct filling *filling, const char *template, char *text,
		size_t size)
{
	VOUCH_LOCAL(struct values, made);
	const struct vouch_facts *facts = filling->facts;
	const int has_node = filling->about->count > 0;
	const uint8_t node = has_node ? filling->about->nodes[0] : 0;
	const char *name = has_node ? vouch__facts_name(facts, node) : "";
	const struct vouch_node_state *state =
		vouch__resource_node(facts->resource, name);
	const struct vouch_obstacle_description obstacle =
		vouch__obstacle_describe(has_node ? &state->obstacle
						  : &facts->resource->obstacle,
					 name);
	const struct vouch_obstacle_description unfenced =
		vouch__obstacle_describe(&state->unfenced, name);
	char form[VOUCH_COMMAND_SIZE];

	values_make(filling, state, made);
	verbs_inflect(template, filling->about->count != 1, form);
	/* clang-format off */
	VOUCH_FILL(form, text, size,
		['1'] = name, ['n'] = made->all, ['o'] = made->any,
		['p'] = vouch__facts_name(facts, filling->primary),
		['l'] = vouch__facts_name(facts, vouch__facts_last_primary(facts)),
		['L'] = vouch__facts_name(facts, vouch__facts_replaced_primary(facts)),
		['h'] = vouch__facts_name(facts, facts->here),
		['c'] = vouch__facts_name(facts, facts->candidate.node != VOUCH_NO_NODE
						 ? facts->candidate.node : facts->here),
		['s'] = made->since, ['f'] = made->gone, ['t'] = made->stopped,
		['w'] = made->blocked, ['k'] = made->needed, ['K'] = made->connected,
		['j'] = made->operation, ['y'] = made->replay, ['W'] = state->reason,
		['b'] = obstacle.what, ['B'] = obstacle.type,
		['d'] = unfenced.what, ['D'] = unfenced.type,
		['r'] = facts->evidence->cluster, ['R'] = facts->resource->role_at,
		['U'] = facts->resource->unmanaged_at, ['a'] = facts->unfinished,
		['x'] = facts->replay_left, ['X'] = facts->rejection, ['Y'] = facts->locker,
		['m'] = facts->fix[node][0] ? facts->fix[node] : "vouch doctor",
		['q'] = reason_of(facts, node));
	/* clang-format on */
	return strlen(text) + 1 < size;
}

static void command_add(const struct filling *filling,
			const struct finding_row *row,
			struct vouch_summary *summary)
{
	char text[VOUCH_COMMAND_SIZE], on[VOUCH_NAMES_SIZE] = "";

	if (!row->command || summary->command.text[0] != '\0')
		return;
	if (!fill(filling, row->command, text, sizeof(text)))
		return;
	if (row->on)
		(void)fill(filling, (char[]){ '@', row->on, '\0' }, on,
			   sizeof(on));
	vouch__summary_type(summary, on, "%s", text);
}

static void row_describe_from(const struct filling *filling,
			      const struct finding_row *row, size_t first,
			      struct vouch_summary *summary)
{
	const struct vouch_node_set *about = filling->about;
	const uint8_t busy =
		row->may_be_transient
			? vouch__facts_busy_node(filling->facts,
						 about->count > 0
							 ? about->nodes[0]
							 : VOUCH_NO_NODE)
			: VOUCH_NO_NODE;
	const size_t count = busy == VOUCH_NO_NODE ? ROW_SENTENCES : 1;
	char text[VOUCH_SENTENCE_SIZE];

	for (size_t i = first; i < count && row->says[i]; i++) {
		(void)fill(filling, row->says[i], text, sizeof(text));
		if (text[0] != '\0')
			vouch__summary_say(summary, row->from, "%s", text);
	}
	if (busy != VOUCH_NO_NODE) {
		const char *node = vouch__facts_name(filling->facts, busy);

		vouch__summary_say(summary, "cluster: running commands",
				   VOUCH_WAIT_FOR_COMMAND,
				   filling->facts->command[busy], node, node);
		return;
	}
	if (row->advise)
		row->advise(filling->snapshot, row->from, summary);
	command_add(filling, row, summary);
}

static void row_describe(const struct filling *filling,
			 const struct finding_row *row,
			 struct vouch_summary *summary)
{
	row_describe_from(filling, row, 0, summary);
}

void finding_advice(const struct finding_row *row, const struct look *snapshot,
		    uint8_t node, enum advice_form form,
		    char text[DOCTOR_TEXT_SIZE])
{
	const struct vouch_node_set about = { 1, { node } };
	const struct filling filling = { snapshot, &snapshot->scene, &about,
					 vouch__facts_primary(
						 &snapshot->scene) };
	struct vouch_summary advice = { .count = 0 };

	row_describe_from(&filling, row,
			  form == WHOLE_ADVICE ? 1 : ROW_SENTENCES, &advice);
	text[0] = '\0';
	VOUCH_EACH (sentence, advice.sentences, advice.count)
		vouch__append(text, DOCTOR_TEXT_SIZE, " ", "%s",
			      sentence->text);
	if (advice.command.text[0] != '\0')
		vouch__append(text, DOCTOR_TEXT_SIZE, " ", "%s",
			      advice.command.text);
}

static void also_add(const struct filling *filling,
		     const struct finding_row *row,
		     struct vouch_summary *summary)
{
	char text[VOUCH_SENTENCE_SIZE];

	if (!row->also)
		return;
	(void)fill(filling, row->also, text, sizeof(text));
	vouch__summary_also(summary, row->from, "%s", text);
}

/* Appends a trouble to "no failover is possible now" as its cause. Returns
 * false if the trouble needs a sentence of its own. With asynchronous
 * replication no other trouble is the cause. */
static int cause_append(const struct filling *filling,
			const struct finding_row *row,
			struct vouch_sentence *first)
{
	const size_t stop = strlen(first->text) - 1;
	char cause[VOUCH_SENTENCE_SIZE];

	if (!row->also || strchr(row->also, ':') ||
	    (row->detect != detect_asynchronous &&
	     is_asynchronous(filling->snapshot)))
		return 0;
	(void)fill(filling, row->also, cause, sizeof(cause));
	if (stop + 2 + strlen(cause) >= sizeof(first->text))
		return 0;
	memcpy(first->text + stop, ": ", 2);
	memcpy(first->text + stop + 2, cause, strlen(cause) + 1);
	return 1;
}

/* Returns the row of that move. `about` gets its nodes, the move's node first.
 */
static const struct finding_row *row_of(const struct look *snapshot,
					const struct vouch_move *move,
					struct vouch_node_set *about)
{
	if (!move->obstacle ||
	    !finding_is_shown(move->obstacle, snapshot, about))
		return NULL;
	VOUCH_EACH (node, about->nodes, about->count)
		if (*node == move->node) {
			*node = about->nodes[0];
			about->nodes[0] = move->node;
		}
	return move->obstacle;
}

/* The trouble of that move gets its command, or else the first trouble. */
static void troubles_describe(struct filling filling, int wants_cause,
			      const struct vouch_move *move,
			      struct vouch_summary *summary)
{
	struct vouch_node_set about;
	const struct look *snapshot = filling.snapshot;
	const struct finding_row *row, *first = row_of(snapshot, move, &about);

	filling.about = &about;
	if (!first || first->place != IN_TROUBLES)
		first = finding_next(snapshot, IN_TROUBLES, 0, &about);
	if (!first)
		return;
	row_describe_from(&filling, first,
			  wants_cause && cause_append(&filling, first,
						      summary->sentences),
			  summary);
	for (int after = 0;
	     (row = finding_next(snapshot, IN_TROUBLES, after, &about));
	     after = row->order)
		if (row != first)
			also_add(&filling, row, summary);
}

static const char *promise_of(const struct filling *filling)
{
	const struct vouch_node_set *about = filling->about;

	for (uint32_t i = 0; i < about->count; i++) {
		if (filling->facts->heard[about->nodes[i]] != VOUCH_YES)
			return "@o can " VOUCH_TAKES_OVER;
	}
	if (about->count == 1)
		return "@n is streaming, and can " VOUCH_TAKES_OVER;
	if (about->count == 2)
		return "@n are streaming, and either "
		       "can " VOUCH_TAKES_OVER;
	return "@n are streaming, and any of them can " VOUCH_TAKES_OVER;
}

/* The promise replaces the first sentence only if nothing is wrong. */
static void promise_describe(const struct filling *filling,
			     struct vouch_summary *summary)
{
	struct vouch_sentence *first = &summary->sentences[0];
	char text[VOUCH_SENTENCE_SIZE];

	(void)fill(filling, "@p is the primary.", first->text,
		   sizeof(first->text));
	(void)fill(filling, promise_of(filling), text, sizeof(text));
	vouch__summary_say(summary, "what-if: the primary is fenced", "%s",
			   text);
	summary->has_long_first_line = 1;
}

/* The forecast of a failover is printed only if nothing is wrong. */
static void forecast_describe(struct filling *filling,
			      struct vouch_summary *summary)
{
	static const struct finding_row after_crash = {
		.says = { "A crash of PostgreSQL on @p also causes a failover "
			  "to @o, "
			  "because crash recovery would replay @y MB of WAL." },
		.from = "primary: last checkpoint",
	};
	static const struct finding_row by_hand = {
		.says = { "If @p fails, make sure that it is powered off. "
			  "Then, on "
			  "@1, run:" },
		.command = "vouch promote --assert-down=@p --reason=TEXT",
		.on = '1',
		.from = "what-if: the primary is lost",
	};

	if (!vouch__facts_is_managed(filling->facts)) {
		row_describe(filling, &by_hand, summary);
		return;
	}
	promise_describe(filling, summary);
	if (filling->facts->replay_due_mb > VOUCH_LONG_REPLAY_MB)
		row_describe(filling, &after_crash, summary);
}

/* Any absent node may complete a proof, also one that the plan does not name.
 * The summary may be full, so its first advice gets longer. */
static void absent_nodes_name(const struct vouch_facts *facts, uint32_t first,
			      struct vouch_summary *summary)
{
	struct vouch_node_set absent = { .count = 0 };
	char names[VOUCH_NAMES_SIZE], text[VOUCH_SENTENCE_SIZE];

	if (summary->count <= first || !vouch__facts_is_managed(facts))
		return;
	for (uint8_t i = 0; i < facts->evidence->node_count; i++) {
		int is_named = facts->is_no_member[i];

		VOUCH_PRINT(text, " %s ", vouch__facts_name(facts, i));
		VOUCH_EACH (said, summary->sentences + first,
			    summary->count - first)
			is_named |= strstr(said->text, text) != NULL;
		if (!is_named && facts->evidence->nodes[i].online != VOUCH_YES)
			absent.nodes[absent.count++] = i;
	}
	vouch__facts_names(facts, &absent, "and", names);
	if (absent.count > 0 &&
	    VOUCH_FITS(text, "Start %s, if possible. %s", names,
		       summary->sentences[first].text))
		VOUCH_COPY(summary->sentences[first].text, text);
}

static int is_complete(const struct finding_row *row)
{
	return row->says[1] != NULL;
}

/* A replay that was seen to advance may take any time. */
static void reassurance_expire(const struct look *snapshot,
			       const struct finding_row *row,
			       struct vouch_summary *summary)
{
	if (row->detect == detect_replaying ||
	    (row->detect == detect_all_replay &&
	     snapshot->local.state == VOUCH_RUN_STARTING) ||
	    !outage_is_overdue(snapshot))
		return;
	for (uint32_t i = 1; i < summary->count; i++) {
		if (!strstr(summary->sentences[i].text, "No action is needed."))
			continue;
		VOUCH_COPY(summary->sentences[i].text,
			   "This takes longer than usual, or has happened "
			   "repeatedly. Check crm_mon, and run vouch doctor on "
			   "each node.");
		absent_nodes_name(&snapshot->scene, i, summary);
	}
}

/* The cause of the veto follows "No primary", and the advice follows that. */
static void veto_describe(struct filling filling,
			  const struct vouch_situation *situation,
			  const struct vouch_plans *plans,
			  struct vouch_summary *summary)
{
	const struct vouch_candidate *candidate = &filling.facts->candidate;
	const struct finding_row *row, *before = NULL;
	struct vouch_node_set about;

	summary->has_long_first_line = 1;
	vouch__plans_describe(situation, candidate->verdict,
			      candidate->remedies, plans, summary);
	filling.about = &about;
	VOUCH_EACH (move, plans->best.moves, plans->best.count) {
		row = row_of(filling.snapshot, move, &about);
		if (row && summary->count == 2) {
			summary->move = *move;
			row_describe_from(&filling, row,
					  move->node == VOUCH_NO_NODE, summary);
		} else if (row && row != before) {
			also_add(&filling, row, summary);
		}
		before = row;
	}
	if (plans->certain.risk > VOUCH_RISK_REVERSIBLE ||
	    summary->move.obstacle)
		absent_nodes_name(filling.facts, 2, summary);
}

/* `row` describes the outage, unless the plan's first command has a first line
 * of its own. */
static void outage_describe(struct filling filling,
			    const struct finding_row *row,
			    struct vouch_summary *summary)
{
	VOUCH_LOCAL(struct vouch_plans, plans);
	const struct vouch_move *move = plans->best.moves;
	const struct finding_row *first;
	struct vouch_situation situation;
	struct vouch_node_set about;

	obstacles_find(filling.snapshot, &situation);
	vouch__plans_find(&situation, plans);
	first = row_of(filling.snapshot, move, &about);
	if (first && first->place == IN_COMMANDS) {
		row = first;
		filling.about = &about;
		summary->move = *move;
	}
	VOUCH_PRINT(summary->situation, "%s", row->situation);
	row_describe(&filling, row, summary);
	if (row->detect == detect_refused) {
		veto_describe(filling, &situation, plans, summary);
	} else if (!is_complete(row)) {
		summary->move = *move;
		troubles_describe(filling, 0, move, summary);
	}
	if (first && move->node != VOUCH_NO_NODE &&
	    row->detect != detect_refused)
		absent_nodes_name(filling.facts, 1, summary);
	reassurance_expire(filling.snapshot, row, summary);
	summary->expects_primary =
		plans->certain.risk < VOUCH_RISK_LOSS &&
		plans->certain.risk ==
			vouch__commands[summary->move.action].risk &&
		plans->certain.count == 1 &&
		plans->certain.moves[0].action == summary->move.action &&
		plans->certain.moves[0].node == summary->move.node &&
		!vouch__move_has(&summary->move, VOUCH_MAY_FAIL_AGAIN);
}

void snapshot_first_lines(const struct look *snapshot,
			  struct vouch_summary *summary)
{
	const struct vouch_facts *facts = &snapshot->scene;
	struct vouch_node_set about;
	struct filling filling = { snapshot, facts, &about,
				   vouch__facts_primary(facts) };
	/* One of "two-primaries", "silent" and "primary" is always found. */
	const struct finding_row *row =
		finding_next(snapshot, IN_FIRST_LINE, 0, &about);

	memset(summary, 0, sizeof(*summary));
	if (row->is_outage) {
		outage_describe(filling, row, summary);
		return;
	}
	VOUCH_PRINT(summary->situation, "%s", row->situation);
	row_describe(&filling, row, summary);
	/* A reinstalled node gets the records from the other nodes. */
	if (row->detect == detect_not_adopted && about.count == 0)
		absent_nodes_name(facts, 1, summary);
	if (is_complete(row))
		return;
	if (row->detect == detect_no_successor ||
	    row->detect == detect_no_standby_is_connected ||
	    row->detect == detect_commits_hang)
		summary->move = next_goal_move(snapshot);
	troubles_describe(filling, row->detect == detect_no_successor,
			  &summary->move, summary);
	also_add(&filling, row, summary);
	if (summary->count == 1 && row->detect != detect_followed &&
	    about.count > 0)
		forecast_describe(&filling, summary);
}
