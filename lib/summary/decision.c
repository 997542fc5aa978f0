/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file describes a decision for `vouch explain` and for `vouch history`.
 * The kernel decides again on the same evidence, so that no sentence
 * contradicts the proof (P6-D1, P6-O2).
 */
#include "summary/decision.h"

#include "common/json.h"
#include "explain/phrase.h"
#include "kernel/decide.h"
#include "records/sites/site_state.h"
#include "summary/loss_text.h"

/* The same decision, made again: room for it, and for the search. */
struct again {
	struct vouch_evidence evidence;
	struct vouch_evidence changed;
	struct vouch_verdict verdict;
	struct vouch_verdict tried;
	struct vouch_remedies remedies;
};

static int is_readable(const struct vouch_verdict *verdict)
{
	return verdict->finding_count > 0 &&
	       verdict->findings[0].outcome == VOUCH_HOLDS;
}

static void decide_again(const struct vouch_evidence *evidence,
			 struct again *again)
{
	vouch__decide(evidence, &again->verdict);
	again->remedies.count = 0;
	if (again->verdict.permitted != 1 && is_readable(&again->verdict))
		vouch__remedies_find(evidence, &again->changed, &again->tried,
				     &again->remedies);
}

/* Another release may have decided otherwise: then its own proof has the
 * reason. */
static int is_same(const struct vouch_story *story,
		   const struct vouch_verdict *verdict)
{
	struct json_object *rule =
		json_object_object_get(story->verdict, "rule");

	return story->permitted == (verdict->permitted == 1) &&
	       (story->permitted ||
		json_object_get_int(rule) == verdict->deciding_rule);
}

/* How it is known that a former primary does not write: its name goes between.
 */
static const struct {
	uint16_t reason;
	const char *before, *after;
} excluded[] = {
	{ VOUCH_R_IS_CANDIDATE, "", " was already the last primary." },
	{ VOUCH_R_SEALED, "", " was shut down cleanly." },
	{ VOUCH_R_FENCED, "", " was fenced." },
	{ VOUCH_R_FENCED_BACK, "",
	  " was fenced, and has not started PostgreSQL since." },
	{ VOUCH_R_FENCED_WATCHDOG, "",
	  " was fenced by its watchdog, which the configuration accepts as "
	  "proof." },
	{ VOUCH_R_ATTESTED, "", " is a standby." },
	{ VOUCH_R_ATTESTED_STOPPED, "PostgreSQL on ", " was stopped." },
	{ VOUCH_R_ASSERTED, "An operator confirmed that ", " is down." },
	{ VOUCH_R_ASSERTED_CONFIRMED, "An operator confirmed that ",
	  " is down." },
};

static void way_describe(const struct vouch_evidence *evidence,
			 const struct vouch_finding *finding,
			 uint8_t described[VOUCH_NODES_MAX],
			 struct vouch_summary *summary)
{
	char from[VOUCH_FROM_SIZE];
	size_t i = 0;

	while (i < VOUCH_COUNT(excluded) &&
	       excluded[i].reason != finding->reason)
		i++;
	if (i == VOUCH_COUNT(excluded) ||
	    finding->node >= evidence->node_count || described[finding->node])
		return;
	described[finding->node] = 1;
	VOUCH_PRINT(from, "rule %u %s", finding->rule,
		    vouch__phrase_code(finding->reason));
	vouch__summary_say(summary, from, "%s%s%s", excluded[i].before,
			   evidence->nodes[finding->node].name,
			   excluded[i].after);
}

/* Once for each node: the first way in the order of the rules. */
static void permit_describe(const struct vouch_evidence *evidence,
			    const struct vouch_verdict *verdict,
			    struct vouch_summary *summary)
{
	uint8_t described[VOUCH_NODES_MAX] = { 0 };

	for (int i = 0; i < verdict->finding_count && summary->count < 4; i++) {
		if (verdict->findings[i].outcome == VOUCH_HOLDS)
			way_describe(evidence, &verdict->findings[i], described,
				     summary);
	}
	vouch__summary_say(summary, "rule 540 COVERED", VOUCH_NONE_MISSING);
}

/* What the journal has of the attempt as a whole; "": nothing. */
static const char *fact_of(const struct vouch_story *story, const char *key)
{
	for (uint32_t i = 0; i < story->fact_count; i++) {
		if (strcmp(story->facts[i].key, key) == 0)
			return story->facts[i].value;
	}
	return "";
}

/* Returns true if a promotion followed the permit, or none was requested. */
static int permitted_begin(const struct vouch_story *story, const char *name,
			   int happened, const char *when,
			   struct vouch_summary *summary)
{
	const char *outcome = fact_of(story, "outcome");

	if (!happened) {
		vouch__summary_say(summary, "permit", "%s would be promoted%s.",
				   name, when);
		return 1;
	}
	if (strcmp(outcome, "succeeded") == 0) {
		vouch__summary_say(summary, "outcome", "%s was promoted%s.",
				   name, when);
		return 1;
	}
	if (outcome[0] == '\0') {
		vouch__summary_say(summary, "permit",
				   "The promotion of %s was permitted%s, but "
				   "its outcome is not recorded.",
				   name, when);
		return 0;
	}
	vouch__summary_say(
		summary, "outcome",
		"The promotion of %s was permitted%s, but failed:", name, when);
	vouch__summary_say(summary, "why", "%.300s", fact_of(story, "why"));
	return 0;
}

static void proof_advise(struct vouch_summary *summary)
{
	vouch__summary_say(summary, "verdict", "To see the reason, run:");
	vouch__summary_type(summary, "", "vouch explain --proof");
}

static void veto_describe(const struct vouch_evidence *evidence,
			  const struct again *again,
			  struct vouch_summary *summary)
{
	if (is_readable(&again->verdict)) {
		vouch__refused_summarize(evidence, &again->verdict,
					 &again->remedies, summary);
		return;
	}
	vouch__summary_say(
		summary, "rule 100 FORM_BAD",
		"The cluster state that vouch collected is inconsistent.");
	proof_advise(summary);
}

void vouch__decision_summarize(const struct vouch_story *story, int happened,
			       const char *when, struct vouch_summary *summary)
{
	const char *name = vouch__json_text(story->verdict, "candidate");
	VOUCH_OWNED(struct again, again) = calloc(1, sizeof(*again));
	int goes_on = 1;

	memset(summary, 0, sizeof(*summary));
	name = name[0] ? name : "The node";
	if (story->permitted)
		goes_on = permitted_begin(story, name, happened, when, summary);
	else
		vouch__summary_say(summary, "veto", "%s %s%s.", name,
				   happened ? "was not promoted"
					    : "would not be promoted",
				   when);
	VOUCH_PRINT(summary->situation, "%s",
		    story->permitted ? "permitted" : "refused");
	if (again && story->evidence)
		decide_again(story->evidence, again);
	if (!again || !story->evidence || !is_same(story, &again->verdict))
		proof_advise(summary);
	else if (!story->permitted)
		veto_describe(story->evidence, again, summary);
	else if (goes_on)
		permit_describe(story->evidence, &again->verdict, summary);
}

void vouch__decision_reason(const struct vouch_proof *proof,
			    char text[VOUCH_REASON_SIZE])
{
	(void)snprintf(text, VOUCH_REASON_SIZE,
		       "not promoted. Run: vouch explain");
	if (proof->verdict.permitted != 1 && is_readable(&proof->verdict))
		vouch__refused_reason(&proof->evidence, &proof->verdict,
				      &proof->remedies, text);
}

/* The first row that has a finding about the last primary; @n is its name. */
static const struct {
	uint16_t reason; /* of a finding that holds */
	const char *words;
	const char *again; /* where it is the new one as well */
} causes[] = {
	/* The candidate's finding: its WAL ends where the last primary's
	 * does. */
	{ VOUCH_R_SEAL_REACHED, "@n was shut down cleanly",
	  "PostgreSQL had been shut down cleanly" },
	{ VOUCH_R_SEALED, "@n was shut down cleanly", "" },
	{ VOUCH_R_ASSERTED, "an operator asserted that @n was down", "" },
	{ VOUCH_R_FENCED, "@n was fenced", "" },
	{ VOUCH_R_FENCED_BACK, "@n was fenced", "" },
	{ VOUCH_R_FENCED_WATCHDOG, "@n was fenced by its watchdog", "" },
	{ VOUCH_R_ASSERTED_CONFIRMED,
	  "an operator confirmed that @n was powered off", "" },
	{ VOUCH_R_ATTESTED_STOPPED,
	  "PostgreSQL on @n had crashed or was stopped", "" },
	{ VOUCH_R_ATTESTED, "PostgreSQL on @n had crashed or was stopped", "" },
	{ VOUCH_R_IS_CANDIDATE, "", "PostgreSQL had crashed or was stopped" },
};
enum { CAUSES = sizeof(causes) / sizeof(causes[0]) };

/* The finding that holds with that reason, about the same node as `about`, or
 * about any node. */
static const struct vouch_finding *
finding_find(const struct vouch_verdict *verdict, uint16_t reason,
	     const struct vouch_finding *about)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->reason == reason &&
		    finding->outcome == VOUCH_HOLDS &&
		    (!about || finding->node == about->node))
			return finding;
	return NULL;
}

void vouch__happening_permitted(const struct vouch_proof *proof,
				struct vouch_happening *happening)
{
	const struct vouch_verdict *verdict = &proof->verdict;
	const struct vouch_finding *holder =
		finding_find(verdict, VOUCH_R_HOLDERS_KNOWN, NULL);
	const char *last = happening->last_primary;

	if (finding_find(verdict, VOUCH_R_COVERED, NULL))
		happening->is_whole = VOUCH_YES;
	if (!holder || holder->node >= proof->evidence.node_count)
		return;
	VOUCH_COPY(happening->last_primary,
		   proof->evidence.nodes[holder->node].name);
	for (int i = 0; i < CAUSES; i++) {
		const char *words = strcmp(last, happening->node) == 0
					    ? causes[i].again
					    : causes[i].words;
		const struct vouch_finding *finding = finding_find(
			verdict, causes[i].reason, i == 0 ? NULL : holder);

		if (!finding || words[0] == '\0')
			continue;
		VOUCH_FILL(words, happening->cause,
			   sizeof(happening->cause), ['n'] = last);
		VOUCH_PRINT(happening->cause_from, "rule %u %.48s",
			    finding->rule, vouch__phrase_code(finding->reason));
		return;
	}
}

static int story_has(const struct vouch_story *story, const char *reason)
{
	VOUCH_EACH_ELEMENT (finding,
			    vouch__json_array(story->verdict, "findings"))
		if (strcmp(vouch__json_text(finding, "reason"), reason) == 0 &&
		    strcmp(vouch__json_text(finding, "outcome"), "holds") == 0)
			return 1;
	return 0;
}

int vouch__story_has_all_wal(const struct vouch_story *story)
{
	return story_has(story, "SEAL_REACHED");
}

void vouch__happening_refused(const struct vouch_proof *proof,
			      struct vouch_happening *happening)
{
	char from[VOUCH_FROM_SIZE];

	if (!is_readable(&proof->verdict))
		return;
	vouch__refused_cause(&proof->evidence, &proof->verdict,
			     &proof->remedies, happening->cause,
			     sizeof(happening->cause), from);
	VOUCH_PRINT(happening->cause_from, "%.63s", from);
}

static int is_adoption(const struct vouch_happening *happening)
{
	return strcmp(happening->request, "adoption") == 0;
}

void vouch__happening_title(const struct vouch_happening *happening,
			    char title[VOUCH_TITLE_SIZE])
{
	static const char *const forms[VOUCH_END_COUNT] = {
		[VOUCH_END_SUCCEEDED] = "@n promoted",
		[VOUCH_END_DENIED] = "@n not promoted",
		[VOUCH_END_FAILED] = "promotion of @n failed",
		[VOUCH_END_REJECTED] = "@n not promoted",
		[VOUCH_END_CUT_OFF] = "promotion of @n interrupted",
		[VOUCH_END_LOSS] = "@n promoted with accepted data loss",
		[VOUCH_END_REJOINED] = "@n rejoined by policy",
		[VOUCH_END_AMENDED] = "@n changed the contract",
	};
	const char *form = forms[happening->end];

	if (is_adoption(happening))
		form = "@n adopted as the primary";
	else if (vouch__happening_is_beginning(happening))
		form = "@n began a new history";
	else if (happening->epoch != 0 &&
		 vouch__starts_with(happening->request, VOUCH_LOWERED))
		form = "@n promoted, contract lowered by policy";
	else if (happening->epoch != 0 &&
		 vouch__starts_with(happening->request, VOUCH_RAISED))
		form = "@n promoted, contract raised by policy";
	else if (happening->end == VOUCH_END_SUCCEEDED &&
		 strcmp(happening->node, happening->last_primary) == 0)
		form = "@n promoted again";
	if (happening->end == VOUCH_END_RECOVERY)
		(void)snprintf(title, VOUCH_TITLE_SIZE, "%.50s by %s",
			       happening->step, happening->node);
	else
		VOUCH_FILL(form, title,
			   VOUCH_TITLE_SIZE, ['n'] = happening->node);
}

/* Between two parts there is a semicolon. What has no room is left out. */
static void part_add(char details[VOUCH_DETAILS_SIZE], const char *format, ...)
	__attribute__((format(printf, 2, 3)));
static void part_add(char details[VOUCH_DETAILS_SIZE], const char *format, ...)
{
	size_t at = strlen(details), room;
	va_list values;
	int length;

	if (at > 0 && at + 2 < VOUCH_DETAILS_SIZE)
		memcpy(details + at, "; ", 3);
	room = VOUCH_DETAILS_SIZE - strlen(details);
	va_start(values, format);
	length = vsnprintf(details + strlen(details), room, format, values);
	va_end(values);
	if (length < 0 || (size_t)length >= room)
		details[at] = '\0';
}

/* A bound is rounded outwards. */
static void duration_write(int64_t ms, int is_upper, char text[VOUCH_NAME_SIZE])
{
	const int64_t unit = ms < 120000 ? 100 : ms < 7200000 ? 1000 : 60000;
	const int64_t count = ms / unit + (is_upper && ms % unit != 0);

	if (unit == 100)
		(void)snprintf(text, VOUCH_NAME_SIZE,
			       "%" PRId64 ".%" PRId64 " s", count / 10,
			       count % 10);
	else
		(void)snprintf(text, VOUCH_NAME_SIZE,
			       "%" PRId64 " %s %" PRId64 " %s", count / 60,
			       unit == 1000 ? "min" : "h", count % 60,
			       unit == 1000 ? "s" : "min");
}

/* Bounds within EXACT_MS make one figure. Bounds beyond IDLE_MS suggest an idle
 * database, where the upper bound alone would mislead. */
enum { EXACT_MS = 900, IDLE_MS = 60000 };

static void pause_add(char details[VOUCH_DETAILS_SIZE], int64_t ms,
		      int64_t least_ms)
{
	char figure[VOUCH_NAME_SIZE], least[VOUCH_NAME_SIZE];

	if (ms < 0)
		return;
	duration_write(ms, least_ms >= 0, figure);
	duration_write(least_ms, 0, least);
	if (least_ms < 0)
		part_add(details, "at least %s without writes", figure);
	else if (least_ms > 0 && ms - least_ms > IDLE_MS)
		part_add(details, "between %s and %s without writes", least,
			 figure);
	else
		part_add(details, "%s%s without writes",
			 ms - least_ms > EXACT_MS ? "at most " : "", figure);
}

/* An order explains more than the stop that was a part of it. */
static int is_by_order(const struct vouch_happening *happening)
{
	return happening->is_switchover ||
	       (happening->asked_by[0] != '\0' &&
		strstr(happening->cause_from, " SEAL"));
}

struct vouch_loss_claim
vouch__happening_claim(const struct vouch_happening *happening,
		       const struct vouch_writers *writers)
{
	return (struct vouch_loss_claim){
		.facts = happening->facts,
		/* Another site's WAL is covered only by its seal. */
		.has_all_wal = strstr(happening->cause_from, " SEAL_REACHED") ||
			       vouch__starts_with(happening->last_primary,
						  VOUCH_SITE_HOLDER),
		.writers = writers,
		.utc = happening->at,
	};
}

/* Without the proof, only a certain loss is reported. */
static void claim_add(const struct vouch_happening *happening,
		      const struct vouch_writers *writers,
		      char details[VOUCH_DETAILS_SIZE])
{
	struct vouch_loss_claim claim =
		vouch__happening_claim(happening, writers);
	const size_t used = strlen(details) + strlen("; ");
	char phrase[VOUCH_DETAILS_SIZE];

	if (happening->is_whole != VOUCH_YES || happening->is_disowned) {
		if (claim.facts.empties_unlogged != VOUCH_YES)
			return;
		claim.has_all_wal = 1;
	}
	if (used >= sizeof(phrase) ||
	    (is_by_order(happening) && vouch__loss_exceptions(&claim) == 0))
		return;
	vouch__loss_claim_phrase(&claim, phrase, sizeof(phrase) - used);
	part_add(details, "%s", phrase);
}

const char *vouch__module_status_name(enum vouch_module_status status)
{
	static const char *const names[] = {
		[VOUCH_MODULE_UNKNOWN] = "unknown",
		[VOUCH_MODULE_OFF] = "off",
		[VOUCH_MODULE_DEGRADED] = "degraded",
		[VOUCH_MODULE_ACTIVE] = "active",
	};

	return names[status];
}

void vouch__happening_details(const struct vouch_happening *happening,
			      const struct vouch_writers *writers,
			      char details[VOUCH_DETAILS_SIZE])
{
	details[0] = '\0';
	if (happening->loss) {
		vouch__loss_details(happening->loss, details,
				    VOUCH_DETAILS_SIZE);
		return;
	}
	if (happening->asked_by[0] != '\0')
		part_add(details, "%srequested by %s",
			 happening->is_switchover ? "switchover, " : "",
			 happening->asked_by);
	else if (happening->is_switchover)
		part_add(details, "switchover");
	if (happening->end != VOUCH_END_RECOVERY && happening->step[0] != '\0')
		part_add(details, "%s", happening->step);
	if (is_adoption(happening))
		part_add(details, "earlier events are unknown");
	else if (happening->cause[0] != '\0' && !is_by_order(happening))
		part_add(details, "%s", happening->cause);
	if (happening->end == VOUCH_END_SUCCEEDED)
		pause_add(details, happening->pause_ms,
			  happening->pause_least_ms);
	if (happening->is_disowned && !vouch__happening_is_beginning(happening))
		part_add(details, "commits of this primary may be missing on "
				  "all standbys");
	claim_add(happening, writers, details);
	if (happening->is_heard && happening->cause[0] == '\0' &&
	    happening->asked_by[0] == '\0')
		part_add(details, "the time is when this node learned of the "
				  "promotion");
}

static const char *alert_form(struct json_object *alert)
{
	const char *task = vouch__json_text(alert, "task");

	if (strcmp(vouch__json_text(alert, "outcome"), "fencing") != 0)
		return strcmp(vouch__json_text(alert, "why"), "lost") == 0
			       ? "@n left the cluster"
			       : "@n joined the cluster";
	if (strcmp(vouch__json_text(alert, "result"), "0") != 0)
		return "the fencing of @n failed";
	return strcmp(task, "on") == 0 ? "@n was powered on" : "@n was fenced";
}

void vouch__alert_describe(struct json_object *alert,
			   char title[VOUCH_TITLE_SIZE],
			   char details[VOUCH_DETAILS_SIZE])
{
	const char *form = alert_form(alert);

	VOUCH_FILL(form, title,
		   VOUCH_TITLE_SIZE, ['n'] = vouch__json_text(alert, "about"));
	(void)snprintf(details, VOUCH_DETAILS_SIZE, "%.400s",
		       vouch__starts_with(form, "the ")
			       ? vouch__json_text(alert, "why")
			       : "");
}
