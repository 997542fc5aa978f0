/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file describes the journal records of a promotion attempt, and counts
 * the attempts for the metrics.
 */
#include "records/events/attempts.h"

#include "kernel/facts/transitions.h"

/* --- the records of one attempt ------------------------------------------- */

#define NAMED(member, key, kind)                                               \
	VOUCH_FIELD_MAY(vouch_attempt_record, member, key, kind,               \
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL)
#define ROW(member, kind) NAMED(member, #member, kind)

VOUCH_TABLE(vouch__attempt_record_shape, vouch_attempt_record,
	ROW(request, TEXT),
	ROW(candidate, TEXT),
	ROW(reason, TEXT),
	ROW(evidence, TEXT),
	ROW(verdict, TEXT),
	ROW(from, TEXT),
	ROW(recovered_from, TEXT),
	ROW(to, TEXT),
	ROW(outcome, TEXT),
	ROW(why, TEXT),
	ROW(elapsed_ms, NUMBER),
	ROW(rule, U32),
	ROW(ended_by, TEXT),
	ROW(epoch, WIDE),
	ROW(timeline, NUMBER),
	ROW(start_lsn, NUMBER),
	ROW(took_writes_ms, U64),
	ROW(last_commit_ms, U64),
	NAMED(operator_name, "operator", TEXT),
	ROW(uid, NUMBER),
	ROW(recovery, JSON),
	NAMED(aside, VOUCH_RECORD_ASIDE, BOOL),
);

struct vouch_attempt_record vouch__attempt_record_read(struct json_object *json)
{
	struct vouch_attempt_record record;

	/* Every field may fail, so the record cannot. */
	(void)!vouch__shape_get(&vouch__attempt_record_shape, json, &record,
				NULL);
	return record;
}

/* --- counts --------------------------------------------------------------- */

struct reading {
	struct vouch_attempt_counts *tally;
	char request[VOUCH_NAME_SIZE]; /* the newest, "" none */
	char ended[VOUCH_NAME_SIZE];   /* whose outcome is the newest */
	/* The end of a span, seen before its beginning. */
	char validated[VOUCH_NAME_SIZE], moved[VOUCH_NAME_SIZE];
	uint64_t validated_ms, moved_ms;
};

static int is(const char *text, const char *other)
{
	return strcmp(text, other) == 0;
}

/* The records come newest first, so the first request that is seen stays. */
static void newest_keep(char kept[VOUCH_NAME_SIZE], const char *request)
{
	if (kept[0] == '\0')
		(void)snprintf(kept, VOUCH_NAME_SIZE, "%s", request);
}

/* The rule is 0 where an older record does not name it. */
static void denial_count(struct vouch_attempt_counts *tally, uint32_t rule)
{
	uint32_t i;

	for (i = 0; i < tally->rule_count; i++)
		if (tally->by_rule[i].rule == rule)
			break;
	tally->denied++;
	if (i == VOUCH_ATTEMPT_COUNTS_RULES_MAX)
		return;
	if (i == tally->rule_count) {
		tally->by_rule[i].rule = rule;
		tally->by_rule[i].count = 0;
		tally->rule_count++;
	}
	tally->by_rule[i].count++;
}

static void outcome_count(struct reading *reading,
			  const struct vouch_attempt_record *record)
{
	struct vouch_attempt_counts *tally = reading->tally;
	const char *outcome = record->outcome;

	/* It has no record of type "request", and ends no attempt. */
	if (is(outcome, "rejected")) {
		tally->requests++;
		tally->rejected++;
		return;
	}
	newest_keep(reading->ended, record->request);
	if (is(outcome, "denied"))
		denial_count(tally, record->rule);
	else if (is(outcome, "succeeded"))
		tally->succeeded++;
	else if (is(outcome, "aborted_on_crash"))
		tally->crash_aborted++;
	else
		tally->failed++;
}

static int attempt_visit(void *context, uint64_t sequence,
			 struct json_object *json)
{
	const struct vouch_attempt_record record =
		vouch__attempt_record_read(json);
	struct reading *reading = context;

	(void)sequence;
	if (record.outcome[0] != '\0') {
		outcome_count(reading, &record);
		return 0;
	}
	reading->tally->requests++;
	newest_keep(reading->request, record.request);
	return 0;
}

/* Newest first: the end of a span comes before its beginning. */
static int transition_visit(void *context, uint64_t sequence,
			    struct json_object *json)
{
	const struct vouch_attempt_record record =
		vouch__attempt_record_read(json);
	struct reading *reading = context;
	struct vouch_attempt_counts *tally = reading->tally;
	const char *request = record.request, *to = record.to;
	const uint64_t at = record.elapsed_ms.value;

	(void)sequence;
	if (!record.elapsed_ms.is_known || at > INT64_MAX)
		return 0;
	if ((is(to, vouch__state_name(VOUCH_STATE_APPROVED)) ||
	     is(to, vouch__state_name(VOUCH_STATE_DENIED))) &&
	    reading->validated[0] == '\0') {
		newest_keep(reading->validated, request);
		reading->validated_ms = at;
	} else if (is(to, vouch__state_name(VOUCH_STATE_SUCCEEDED)) &&
		   reading->moved[0] == '\0') {
		newest_keep(reading->moved, request);
		reading->moved_ms = at;
	} else if (is(to, vouch__state_name(VOUCH_STATE_VALIDATING)) &&
		   is(request, reading->validated) &&
		   reading->validated_ms >= at) {
		tally->validation_ms = (int64_t)(reading->validated_ms - at);
	} else if (is(to, vouch__state_name(VOUCH_STATE_TRANSITIONING)) &&
		   is(request, reading->moved) && reading->moved_ms >= at) {
		tally->transition_ms = (int64_t)(reading->moved_ms - at);
	}
	return tally->validation_ms >= 0 && tally->transition_ms >= 0;
}

enum vouch_error_code
vouch__attempt_counts_read(struct vouch_journal *journal,
			   struct vouch_attempt_counts *tally,
			   struct vouch_error *error)
{
	static const char *const counted[] = { VOUCH_RECORD_REQUEST,
					       VOUCH_RECORD_OUTCOME, NULL };
	struct reading reading = { .tally = tally };
	enum vouch_error_code code;

	memset(tally, 0, sizeof(*tally));
	tally->validation_ms = VOUCH_ATTEMPT_COUNTS_UNKNOWN;
	tally->transition_ms = VOUCH_ATTEMPT_COUNTS_UNKNOWN;
	code = vouch__journal_visit_types(journal, counted, 0, attempt_visit,
					  &reading, error);
	if (code == VOUCH_OK)
		code = vouch__journal_visit(journal, VOUCH_RECORD_TRANSITION,
					    transition_visit, &reading, error);
	tally->in_progress = reading.request[0] != '\0' &&
			     !is(reading.request, reading.ended);
	return code;
}
