/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes the first lines of `vouch status` from the most urgent rows
 * of the table. Nodes that see the same state print the same lines.
 */
#include "diagnosis/findings/findings.h"

#include "kernel/decide.h"
#include "records/history/present_history.h"
#include "summary/decision.h"
#include "summary/loss_claim.h"
#include "summary/loss_text.h"
#include "summary/obstacle_text.h"

struct filling {
	const struct look *snapshot;
	const struct vouch_facts *facts;
	const struct vouch_node_set *about;
	uint8_t primary;
};

static const char *plural_of(const char *at, int several, size_t *length)
{
	static const struct {
		const char *word, *one, *more;
	} words[] = {
		{ "is", "is", "are" },
		{ "has", "has", "have" },
		{ "does", "does", "do" },
		{ "accept", "accepts", "accept" },
	};

	for (size_t i = 0; i < VOUCH_COUNT(words); i++) {
		*length = strlen(words[i].word);
		if (strncmp(at, words[i].word, *length) == 0)
			return several ? words[i].more : words[i].one;
	}
	return NULL;
}

static const char *first_of(const struct filling *filling)
{
	return filling->about->count > 0
		       ? vouch__facts_name(filling->facts,
					   filling->about->nodes[0])
		       : "";
}

static const char *reason_of(const struct vouch_facts *facts,
			     const struct vouch_node_set *about)
{
	uint8_t node = about->count > 0 ? about->nodes[0] : 0;

	if (facts->evidence->nodes[node].probe.condition == VOUCH_PRESENT)
		return facts->successors[node].why;
	return facts->silence[node][0] ? facts->silence[node]
				       : "the cause is unknown.";
}

static const char *fix_of(const struct vouch_facts *facts,
			  const struct vouch_node_set *about)
{
	const char *command =
		facts->fix[about->count > 0 ? about->nodes[0] : 0];

	return command[0] ? command : "vouch doctor";
}

static void since_text(const char *since, char text[VOUCH_NAMES_SIZE])
{
	(void)snprintf(text, VOUCH_NAMES_SIZE, "%s%s",
		       since[0] ? " since " : "", since);
}

static void gone_text(const struct vouch_facts *facts,
		      char text[VOUCH_NAMES_SIZE])
{
	if (facts->gone_s > 0 && facts->gone_s < 120)
		(void)snprintf(text, VOUCH_NAMES_SIZE, " for at least %u s",
			       (unsigned int)facts->gone_s);
	else
		since_text(facts->gone_since, text);
}

static void count_text(const struct vouch_facts *facts,
		       char text[VOUCH_NAMES_SIZE])
{
	uint32_t count = vouch__facts_confirmations(facts);

	if (count == 1)
		(void)snprintf(text, VOUCH_NAMES_SIZE,
			       "one synchronous standby");
	else
		(void)snprintf(text, VOUCH_NAMES_SIZE,
			       "%u synchronous standbys", count);
}

static void obstacle_text(const struct filling *filling, char letter,
			  char text[VOUCH_NAMES_SIZE])
{
	const struct vouch_obstacle *obstacle =
		&filling->facts->resource->obstacle;
	struct vouch_obstacle_description words;

	if (filling->about->count > 0) {
		const struct vouch_node_state *state = vouch__facts_state(
			filling->facts, filling->about->nodes[0]);

		obstacle = letter == 'd' || letter == 'D' ? &state->unfenced
							  : &state->obstacle;
	}
	words = vouch__obstacle_describe(obstacle, first_of(filling));
	(void)snprintf(text, VOUCH_NAMES_SIZE, "%.*s", VOUCH_NAMES_SIZE - 1,
		       letter == 'b' || letter == 'd' ? words.what
						      : words.type);
}

/* Returns the value of a placeholder that needs no formatting. */
static const char *plain_value(const struct filling *filling, char letter)
{
	const struct vouch_facts *facts = filling->facts;

	switch (letter) {
	case 'p':
		return vouch__facts_name(facts, filling->primary);
	case 'l':
		return vouch__facts_name(facts,
					 vouch__facts_last_primary(facts));
	case 'L':
		return vouch__facts_name(facts,
					 vouch__facts_replaced_primary(facts));
	case 'h':
		return vouch__facts_name(facts, facts->here);
	case 'c':
		return vouch__facts_name(facts,
					 facts->candidate.node != VOUCH_NO_NODE
						 ? facts->candidate.node
						 : facts->here);
	case '1':
		return first_of(filling);
	case 'r':
		return facts->evidence->cluster;
	case 'R':
		return facts->resource->role_at;
	case 'U':
		return facts->resource->unmanaged_at;
	case 'a':
		return facts->unfinished;
	case 'x':
		return facts->replay_left;
	case 'X':
		return facts->rejection;
	case 'Y':
		return facts->locker;
	case 'q':
		return reason_of(facts, filling->about);
	case 'W':
		return vouch__facts_state(facts, filling->about->nodes[0])
			->reason;
	case 'm':
		return fix_of(facts, filling->about);
	default:
		return "";
	}
}

static void value_text(const struct filling *filling, char letter,
		       char text[VOUCH_NAMES_SIZE])
{
	const struct vouch_facts *facts = filling->facts;
	const struct vouch_node_state *state =
		vouch__resource_node(facts->resource, first_of(filling));

	switch (letter) {
	case 'n':
	case 'o':
		vouch__facts_names(facts, filling->about,
				   letter == 'n' ? "and" : "or", text);
		return;
	case 'b':
	case 'B':
	case 'd':
	case 'D':
		obstacle_text(filling, letter, text);
		return;
	case 's':
		since_text(facts->gone_since, text);
		return;
	case 'f':
		gone_text(facts, text);
		return;
	case 't':
		since_text(facts->stopped_since, text);
		return;
	case 'w':
		(void)snprintf(text, VOUCH_NAMES_SIZE, "%s%s",
			       facts->waiting_since[0]
				       ? "have been blocked since "
				       : "are blocked",
			       facts->waiting_since);
		return;
	case 'k':
		count_text(facts, text);
		return;
	case 'K':
		(void)snprintf(text, VOUCH_NAMES_SIZE, "%u",
			       connected_standbys(facts));
		return;
	case 'j':
		(void)snprintf(text, VOUCH_NAMES_SIZE, "%s of %s",
			       state->busy_action, state->busy_resource);
		return;
	case 'y':
		(void)snprintf(text, VOUCH_NAMES_SIZE, "%llu",
			       (unsigned long long)facts->replay_due_mb);
		return;
	default:
		break;
	}
	(void)snprintf(text, VOUCH_NAMES_SIZE, "%s",
		       plain_value(filling, letter));
}

/* Returns false if the text was truncated. */
static int fill(const struct filling *filling, const char *template, char *text,
		size_t size)
{
	char value[VOUCH_NAMES_SIZE];
	size_t used = 0, length = 0;

	while (*template != '\0' && used + 1 < size) {
		const char *part;

		if (template[0] != '@') {
			text[used++] = *template ++;
			continue;
		}
		part = plural_of(template + 1, filling->about->count != 1,
				 &length);
		if (!part) {
			value_text(filling, template[1], value);
			part = value;
			length = 1;
		}
		template += 1 + length;
		while (*part != '\0' && used + 1 < size)
			text[used++] = *part++;
	}
	text[used] = '\0';
	return used + 1 < size;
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
		value_text(filling, row->on, on);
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

/* An offline node may never return, so it must not hide the command that starts
 * a server on another node. */
static int hides_a_start(const struct filling *filling,
			 const struct finding_row *row)
{
	struct vouch_node_set others;

	return filling->primary == VOUCH_NO_NODE &&
	       row->detect == detect_offline &&
	       (finding_is_shown(finding_row_of(detect_kept_off),
				 filling->snapshot, &others) ||
		finding_is_shown(finding_row_of(detect_fix_is_awaited),
				 filling->snapshot, &others) ||
		finding_is_shown(finding_row_of(detect_down_and_blocked),
				 filling->snapshot, &others));
}

static void troubles_describe(struct filling *filling, int wants_cause,
			      struct vouch_summary *summary)
{
	const struct vouch_node_set *before = filling->about;
	struct vouch_node_set about;
	const struct finding_row *row;
	static const struct finding_row start = {
		.says = { "Start @n, if possible." },
		.from = "rule 370: offline",
	};
	int after = 0, has_advice = 0;

	filling->about = &about;
	while ((row = finding_next(filling->snapshot, IN_TROUBLES, after,
				   &about))) {
		after = row->order;
		if (!has_advice && hides_a_start(filling, row)) {
			row_describe(filling, &start, summary);
			continue;
		}
		if (has_advice)
			also_add(filling, row, summary);
		else if (wants_cause &&
			 cause_append(filling, row, &summary->sentences[0]))
			row_describe_from(filling, row, 1, summary);
		else
			row_describe(filling, row, summary);
		has_advice = 1;
	}
	filling->about = before;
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

/* Any absent node may complete a proof, also one that no smallest remedy names.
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

/* Replaces the advice, which follows "No primary" and the cause of the veto. */
static void advice_replace(const struct filling *filling,
			   const struct finding_row *row, size_t first,
			   struct vouch_summary *summary)
{
	summary->count = 2;
	summary->command = (struct vouch_command){ "", "" };
	row_describe_from(filling, row, first, summary);
	absent_nodes_name(filling->facts, 2, summary);
}

/* No `vouch accept-loss` follows the override, so the override accepts the
 * loss. Only an offline or a reinstalled member can have had the missing
 * records. */
static void override_warn(const struct look *snapshot,
			  struct vouch_loss_offer *offer)
{
	const struct vouch_facts *facts = &snapshot->scene;
	struct vouch_node_set offline;
	char names[VOUCH_NAMES_SIZE];

	(void)finding_is_shown(finding_row_of(detect_offline), snapshot,
			       &offline);
	for (uint8_t i = 0; !offline.count && i < facts->evidence->node_count;
	     i++)
		if (vouch__facts_is_reinstalled(facts, i))
			offline.nodes[offline.count++] = i;
	if (offline.count == 0)
		return;
	vouch__facts_names(facts, &offline, "and", names);
	offer->count = 1;
	VOUCH_COPY(offer->command.node, snapshot->config->node);
	VOUCH_COPY(offer->sentences[0].from, "rule 200 VIEW_REPLACED");
	VOUCH_PRINT(offer->sentences[0].text,
		    "If %.100s cannot come back, you can accept data loss: "
		    "every commit of an unrecorded primary is then lost.",
		    names);
}

/* A replaced CIB also vetoes `vouch accept-loss`, so its override is offered as
 * a data loss (P6-S1). Returns the servers that are needed after it. */
static uint64_t override_offer(const struct look *snapshot,
			       struct vouch_loss_offer *offer)
{
	VOUCH_LOCAL(struct vouch_evidence, trusted);
	VOUCH_LOCAL(struct vouch_evidence, spare);
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	VOUCH_LOCAL(struct vouch_summary, then);
	const struct vouch_change view = { VOUCH_CHANGE_VIEW, VOUCH_NO_NODE };
	const char *command = strstr(snapshot->records.fix, "cibadmin ");
	struct vouch_remedies remedies;
	uint64_t needed;

	vouch__changes_apply(snapshot->scene.candidate.evidence, &view, 1,
			     trusted);
	trusted->witnesses.doubted = 0;
	vouch__remedies_find(trusted, spare, verdict, &remedies);
	vouch__decide(trusted, verdict);
	needed = vouch__refused_summarize(trusted, verdict, &remedies, then);
	if (then->offer.count == 0)
		override_warn(snapshot, &then->offer);
	if (then->offer.count == 0 || !command ||
	    !VOUCH_FITS(then->offer.command.text, "%s", command))
		return needed;
	*offer = then->offer;
	offer->count = 2;
	VOUCH_COPY(offer->sentences[1].from, "rule 200 VIEW_REPLACED");
	VOUCH_PRINT(
		offer->sentences[1].text,
		"First give up the records that the CIB may lack. After the "
		"next command, check vouch status again. On %s, run:",
		offer->command.node);
	return needed;
}

/* The evidence shows that a server is needed, but not what keeps it down. */
static void veto_describe(struct filling filling, struct vouch_summary *summary)
{
	static finding_detect *const causes[] = {
		detect_standby_mode,	  detect_standby_mode_until_reboot,
		detect_kept_off,	  detect_barred,
		detect_down_and_blocked,  detect_fix_is_awaited,
		detect_starting,	  detect_started_manually,
		detect_login_is_rejected,
	};
	const struct vouch_candidate *candidate = &filling.facts->candidate;
	uint64_t needed = vouch__refused_summarize(
		candidate->evidence, candidate->verdict, candidate->remedies,
		summary);
	const struct finding_row *row = finding_row_of(detect_fencing_off);
	struct vouch_node_set found, one = { .count = 1 };

	summary->has_long_first_line = 1;
	filling.about = &one;
	if (filling.snapshot->records.state == RECORDS_DOUBTED &&
	    candidate->evidence->after.condition == VOUCH_CONTRADICTORY)
		needed |= override_offer(filling.snapshot, &summary->offer);
	if (summary->offer.count > 0 || summary->command.text[0] == '\0' ||
	    (candidate->remedies && candidate->remedies->count == 0))
		absent_nodes_name(filling.facts, 2, summary);
	if (finding_is_shown(row, filling.snapshot, &found)) {
		advice_replace(&filling, row, 1, summary);
		return;
	}
	for (size_t i = 0; i < VOUCH_COUNT(causes); i++) {
		row = finding_row_of(causes[i]);
		(void)finding_is_shown(row, filling.snapshot, &found);
		VOUCH_EACH (node, found.nodes, found.count) {
			/* That server waits for a primary, not the reverse. */
			if (!(needed >> *node & 1) ||
			    strstr(filling.facts->silence[*node],
				   VOUCH_DOWN_OTHER_HISTORY))
				continue;
			one.nodes[0] = *node;
			advice_replace(&filling, row, 0, summary);
			return;
		}
	}
}

/* An unfinished command goes on only once Pacemaker has stopped each server. */
static void resumption_describe(struct filling filling,
				struct vouch_summary *summary)
{
	static const struct finding_row unmanaged = {
		.says = { "The switch cannot continue, because @b.",
			  "If the maintenance is finished, run:" },
		.command = "@B",
		.from = "cluster: is-managed",
	};
	const struct vouch_facts *facts = filling.facts;
	const struct finding_row *row = finding_row_of(detect_maintenance);
	struct vouch_node_set about;
	int is_any_unknown = 0;

	if (!finding_is_shown(row, filling.snapshot, &about))
		row = NULL;
	for (uint8_t i = 0; !row && i < facts->evidence->node_count; i++) {
		about = (struct vouch_node_set){ .count = 1, .nodes = { i } };
		if (vouch__facts_obstacle(facts, i)->kind ==
		    VOUCH_OBSTACLE_NODE_MAINTENANCE)
			row = &unmanaged;
		is_any_unknown |=
			facts->evidence->nodes[i].online == VOUCH_UNKNOWN;
	}
	filling.about = &about;
	if (row) {
		summary->count = 1;
		summary->command = (struct vouch_command){ "", "" };
		row_describe(&filling, row, summary);
	} else if (is_any_unknown) {
		absent_nodes_name(facts, 1, summary);
	}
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
	VOUCH_PRINT(summary->situation, "%s", row->situation);
	row_describe(&filling, row, summary);
	/* A reinstalled node gets the records from the other nodes. */
	if (row->detect == detect_not_adopted && about.count == 0)
		absent_nodes_name(facts, 1, summary);
	if (row->detect == detect_stopped_for_new_history)
		resumption_describe(filling, summary);
	if (row->detect == detect_refused)
		veto_describe(filling, summary);
	reassurance_expire(snapshot, row, summary);
	if (is_complete(row))
		return;
	if (row->detect != detect_refused)
		troubles_describe(&filling, row->detect == detect_no_successor,
				  summary);
	also_add(&filling, row, summary);
	if (summary->count == 1 && row->detect != detect_followed &&
	    about.count > 0)
		forecast_describe(&filling, summary);
}
