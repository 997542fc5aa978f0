/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The story of a decision: its verdict, and the steps of its attempt. */
#include <time.h>

#include "common/json.h"
#include "common/shape.h"
#include "evidence/evidence_json.h"
#include "explain/story.h"
#include "kernel/parts.h"
#include "kernel/scratch.h"
#include "kernel/facts/transitions.h"

/* Rules are numbered by obligation, in hundreds; see kernel/rules.h. */
static const char *const obligations[] = {
	"Other rules",
	"Form: the evidence and the request are well-formed",
	"Cluster state: quorum and fencing",
	"Exclusion: the former primary cannot write",
	"Lineage: the candidate has the same timeline history",
	"Coverage: no acknowledged commit is lost",
	"Visibility: all received WAL is replayed",
};

const char *vouch__story_obligation(struct json_object *finding)
{
	const int number =
		json_object_get_int(json_object_object_get(finding, "rule"));

	if (number < 100 || number >= 700)
		return obligations[0];
	return obligations[number / 100];
}

const char *vouch__story_mark(struct json_object *finding)
{
	const char *outcome = vouch__json_text(finding, "outcome");

	if (strcmp(outcome, "holds") == 0)
		return "holds";
	return strcmp(outcome, "not-open") == 0 ? "not used" : "open";
}

static const char *role_of(const struct vouch_probe *probe)
{
	if (probe->condition == VOUCH_MALFORMED)
		return "invalid response";
	if (probe->condition != VOUCH_PRESENT)
		return "not responding";
	if (probe->in_recovery == VOUCH_YES)
		return "standby";
	return probe->in_recovery == VOUCH_NO ? "primary" : "unknown";
}

static void member_read(struct vouch_story *story, uint32_t index)
{
	const struct vouch_node *node = &story->evidence->nodes[index];
	struct vouch_story_member *member = &story->members[index];

	member->name = node->name;
	member->candidate = story->evidence->request.candidate == index;
	VOUCH_PRINT(member->role, "%s%s", role_of(&node->probe),
		    member->candidate ? ", candidate" : "");
	if (node->probe.condition == VOUCH_PRESENT)
		member->position_lsn = vouch__probe_end(&node->probe);
	if (member->position_lsn > 0)
		vouch__lsn_text(member->position_lsn, member->position,
				sizeof(member->position));
}

static void members_read(struct vouch_story *story)
{
	uint64_t lowest = UINT64_MAX, furthest = 0, span;

	story->member_count = story->evidence->node_count;
	for (uint32_t i = 0; i < story->member_count; i++) {
		uint64_t lsn;

		member_read(story, i);
		lsn = story->members[i].position_lsn;
		if (lsn > 0 && lsn < lowest)
			lowest = lsn;
		if (lsn > furthest)
			furthest = lsn;
	}
	if (furthest == 0)
		return;
	vouch__lsn_text(furthest, story->furthest, sizeof(story->furthest));
	span = furthest - lowest;
	VOUCH_EACH (member, story->members, story->member_count) {
		if (member->position_lsn == 0)
			continue;
		/* In floating point: positions are 64 bits wide. */
		member->along_permille =
			span == 0 ? 1000
				  : (uint32_t)((double)(member->position_lsn -
							lowest) /
					       (double)span * 1000.0);
	}
}

/* An order of 0 was never observed. */
static void step_add(struct vouch_story *story, uint64_t order,
		     const char *node, const char *text)
{
	struct vouch_story_step *step = &story->steps[story->step_count];

	if (order == 0 || story->step_count == VOUCH_STORY_STEPS)
		return;
	step->order = order;
	VOUCH_PRINT(step->text, "%s%s%s", node, node[0] ? ": " : "", text);
	story->step_count++;
}

/* Steps of equal order are sorted by their text, so that the output is
 * deterministic. */
static int step_compare(const void *a, const void *b)
{
	const struct vouch_story_step *x = a, *y = b;

	if (x->order != y->order)
		return x->order < y->order ? -1 : 1;
	return strcmp(x->text, y->text);
}

static void steps_read(struct vouch_story *story)
{
	const struct vouch_evidence *evidence = story->evidence;

	step_add(story, evidence->before.order, "",
		 "the cluster state, first read");
	step_add(story, evidence->fencing.order, "", "the fencing history");
	step_add(story, evidence->seal.order, "", "the seal");
	step_add(story, evidence->rows.order, "",
		 "vouch's tables on the candidate");
	step_add(story, evidence->tail.order, "", "the last WAL record");
	step_add(story, evidence->after.order, "",
		 "the cluster state, second read");
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		step_add(story, node->operations.order, node->name,
			 "resource operation history");
		step_add(story, node->probe.order, node->name,
			 role_of(&node->probe));
	}
	qsort(story->steps, story->step_count, sizeof(story->steps[0]),
	      step_compare);
}

static int epoch_compare(const void *a, const void *b)
{
	const struct vouch_story_epoch *x = a, *y = b;
	int order;

	if (x->epoch != y->epoch)
		return x->epoch < y->epoch ? -1 : 1;
	order = strcmp(x->source, y->source);
	return order != 0 ? order : strcmp(x->holder, y->holder);
}

static void epochs_read(struct vouch_story *story)
{
	const struct vouch_evidence *evidence = story->evidence;

	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];
		struct vouch_story_epoch *epoch = &story->epochs[i];

		epoch->epoch = grant->epoch;
		epoch->holder = grant->holder < evidence->node_count
					? evidence->nodes[grant->holder].name
					: "?";
		epoch->outcome =
			vouch__name_of(&vouch__names_outcome, grant->outcome);
		epoch->source =
			vouch__name_of(&vouch__names_source, grant->source);
		epoch->k = grant->contract.k;
		epoch->member_count = grant->contract.member_count;
	}
	story->epoch_count = evidence->grant_count;
	qsort(story->epochs, story->epoch_count, sizeof(story->epochs[0]),
	      epoch_compare);
}

static void asked_write(struct vouch_story *story)
{
	const char *reason = vouch__json_text(story->verdict, "reason");

	VOUCH_PRINT(story->asked,
		    "Request %.64s asked to promote %.64s in cluster "
		    "%.64s%s%.255s%s.",
		    vouch__json_text(story->verdict, "request"),
		    vouch__json_text(story->verdict, "candidate"),
		    vouch__json_text(story->verdict, "cluster"),
		    reason[0] ? " (" : "", reason, reason[0] ? ")" : "");
	/* A verdict from elsewhere may have had a name cut inside a character.
	 */
	if (!vouch__text_is_utf8(story->asked))
		VOUCH_PRINT(story->asked,
			    "The request's names are too long to be shown.");
}

static enum vouch_error_code verdict_read(struct vouch_story *story,
					  const char *text, size_t length,
					  struct vouch_error *error)
{
	VOUCH_TRY(vouch__document_parse(text, length, "verdict",
					&story->verdict, error));
	if (vouch__json_text(story->verdict, "decision")[0] == '\0' ||
	    !vouch__json_array(story->verdict, "findings"))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the input is not a verdict document");
	story->permitted = strcmp(vouch__json_text(story->verdict, "decision"),
				  "permit") == 0;
	asked_write(story);
	return VOUCH_OK;
}

static enum vouch_error_code evidence_read(struct vouch_story *story,
					   const char *text, size_t length,
					   struct vouch_error *error)
{
	story->evidence = malloc(sizeof(*story->evidence));
	if (!story->evidence)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__evidence_decode(text, length, story->evidence, error));
	members_read(story);
	steps_read(story);
	epochs_read(story);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__story_read(const char *verdict, size_t verdict_length,
		  const char *evidence, size_t evidence_length,
		  struct vouch_story **story, struct vouch_error *error)
{
	struct vouch_story *read = calloc(1, sizeof(*read));
	enum vouch_error_code code;

	*story = NULL;
	if (!read)
		return VOUCH_NO_MEMORY(error);
	code = verdict_read(read, verdict, verdict_length, error);
	if (code == VOUCH_OK && evidence)
		code = evidence_read(read, evidence, evidence_length, error);
	if (code == VOUCH_OK)
		*story = read;
	else
		vouch__story_free(read);
	return code;
}

void vouch__story_free(struct vouch_story *story)
{
	if (!story)
		return;
	json_object_put(story->verdict);
	json_object_put(story->recovery);
	json_object_put(story->summary);
	free(story->evidence);
	free(story);
}

/* The steps of the attempt that a decision was part of, as the journal has
 * them. What is not on record is not shown: no step is concluded from another.
 */

static const struct {
	enum vouch_state to;
	const char *says;
} steps[] = {
	{ VOUCH_STATE_REQUESTED, "requested" },
	{ VOUCH_STATE_VALIDATING, "evidence is being collected" },
	{ VOUCH_STATE_APPROVED, "decided: permit" },
	{ VOUCH_STATE_DENIED, "decided: veto; nothing changed" },
	{ VOUCH_STATE_TRANSITIONING,
	  "grant recorded in the cluster, marker file written; promoting" },
	{ VOUCH_STATE_SUCCEEDED, "promoted; the epoch record is committed" },
};

static struct vouch_story_moment *moment_add(struct vouch_story *story)
{
	if (story->moment_count == VOUCH_STORY_MOMENTS)
		return NULL;
	return &story->moments[story->moment_count++];
}

/* The fencer's own times, on another clock than the journal's. */
static void fencing_read(struct vouch_story *story)
{
	const struct vouch_fencing_history *history;
	struct vouch_story_moment *moment;
	struct tm utc;

	if (!story->evidence)
		return;
	history = &story->evidence->fencing;
	VOUCH_EACH (entry, history->entries, history->count) {
		time_t at = (time_t)entry->completed_s;

		if (entry->in_snapshot != VOUCH_NO ||
		    entry->node >= story->evidence->node_count)
			continue;
		moment = moment_add(story);
		if (!moment)
			return;
		if (at == 0 || !gmtime_r(&at, &utc) ||
		    strftime(moment->time, sizeof(moment->time),
			     "%Y-%m-%dT%H:%M:%SZ", &utc) == 0)
			moment->time[0] = '\0';
		VOUCH_PRINT(moment->text,
			    "fencing of %s: %s, %s, by %s (the fencer's clock)",
			    story->evidence->nodes[entry->node].name,
			    vouch__name_of(&vouch__names_action, entry->action),
			    vouch__name_of(&vouch__names_state, entry->state),
			    vouch__name_of(&vouch__names_executor,
					   vouch__fencing_executor(
						   story->evidence, entry)));
	}
}

static const char *says_of(struct json_object *record)
{
	const char *to = vouch__json_text(record, "to");

	for (size_t i = 0; i < VOUCH_COUNT(steps); i++)
		if (strcmp(to, vouch__state_name(steps[i].to)) == 0)
			return vouch__json_text(record, "ended_by")[0]
				       ? "an error occurred; nothing changed"
				       : steps[i].says;
	return NULL;
}

static void record_read(struct vouch_story *story, struct json_object *record)
{
	const char *outcome = vouch__json_text(record, "outcome");
	const char *says = outcome[0] ? outcome : says_of(record);
	struct vouch_story_moment *moment = says ? moment_add(story) : NULL;
	uint64_t elapsed;

	if (!moment) /* a step of a later version, or no room */
		return;
	/* Cut inside a character a text is no text. */
	if (strlen(says) < sizeof(moment->text) - 16)
		VOUCH_PRINT(moment->text, "%s%s", outcome[0] ? "ended: " : "",
			    says);
	if (vouch__json_get_text(record, "time", moment->time,
				 sizeof(moment->time), NULL) != VOUCH_OK)
		moment->time[0] = '\0';
	if (vouch__json_get_u64(record, "elapsed_ms", 1000000000, &elapsed,
				NULL) != VOUCH_OK)
		return;
	moment->elapsed_ms = (struct vouch_number){ 1, elapsed };
	VOUCH_PRINT(moment->elapsed, "%u ms", (unsigned int)elapsed);
}

/* --- the attempt as a whole
 * ------------------------------------------------------ */

/* A later record replaces the value: recovery knows more than the attempt
 * did. */
static void fact_put(struct vouch_story *story, const char *key,
		     const char *value, int is_number)
{
	struct vouch_story_fact *fact = story->facts;
	uint32_t i;

	for (i = 0; i < story->fact_count; i++, fact++)
		if (strcmp(fact->key, key) == 0)
			break;
	if (i == VOUCH_STORY_FACTS || strlen(value) >= sizeof(fact->value))
		return;
	if (i == story->fact_count)
		story->fact_count++;
	fact->key = key;
	fact->is_number = is_number;
	VOUCH_PRINT(fact->value, "%s", value);
}

static void number_read(struct vouch_story *story, struct json_object *record,
			const char *key)
{
	char text[24];
	uint64_t number;

	if (vouch__json_get_u64(record, key, INT64_MAX, &number, NULL) !=
	    VOUCH_OK)
		return;
	VOUCH_PRINT(text, "%" PRIu64, number);
	fact_put(story, key, text, 1);
}

static void outcome_read(struct vouch_story *story, struct json_object *record)
{
	char position[24];
	uint64_t lsn;

	if (vouch__json_text(record, "outcome")[0] == '\0')
		return;
	if (vouch__json_text(record, "operator")[0] != '\0') {
		fact_put(story, "operator",
			 vouch__json_text(record, "operator"), 0);
		number_read(story, record, "uid");
	}
	fact_put(story, "outcome", vouch__json_text(record, "outcome"), 0);
	if (vouch__json_text(record, "why")[0] != '\0')
		fact_put(story, "why", vouch__json_text(record, "why"), 0);
	number_read(story, record, "epoch");
	number_read(story, record, "timeline");
	if (vouch__json_get_u64(record, "start_lsn", UINT64_MAX, &lsn, NULL) !=
	    VOUCH_OK)
		return;
	VOUCH_PRINT(position, "%X/%X", VOUCH_LSN(lsn));
	fact_put(story, "start_lsn", position, 0);
}

/* The request's parameters beside those that the verdict has. */
static void request_read(struct vouch_story *story)
{
	const struct vouch_request *request;

	if (!story->evidence)
		return;
	request = &story->evidence->request;
	if (request->origin != VOUCH_ORIGIN_UNKNOWN)
		fact_put(story, "origin",
			 vouch__name_of(&vouch__names_origin, request->origin),
			 0);
	if (request->authorization != VOUCH_AUTHORIZATION_UNKNOWN)
		fact_put(story, "authorization",
			 vouch__name_of(&vouch__names_authorization,
					request->authorization),
			 0);
	if (request->authorized != VOUCH_UNKNOWN)
		fact_put(story, "authorized",
			 vouch__name_of(&vouch__names_answer,
					request->authorized),
			 0);
}

/* The newest record wins, because an earlier one may report an error. */
static void recovery_read(struct vouch_story *story, struct json_object *record)
{
	struct json_object *account =
		json_object_object_get(record, "recovery");

	if (!json_object_is_type(account, json_type_object))
		return;
	json_object_put(story->recovery);
	story->recovery = json_object_get(account);
}

void vouch__story_attempt_read(struct vouch_story *story,
			       struct json_object *records)
{
	if (json_object_array_length(records) == 0)
		return;
	fencing_read(story);
	request_read(story);
	VOUCH_EACH_ELEMENT (record, records) {
		record_read(story, record);
		outcome_read(story, record);
		recovery_read(story, record);
	}
}
