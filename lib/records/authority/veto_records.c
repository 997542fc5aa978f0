/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stores a veto and the next candidate, and maps each reason of a
 * verdict to the node's next step.
 */
#include "records/authority/veto_records.h"

#include <json-c/json.h>

#include "common/json.h"
#include "kernel/verdict.h"
#include "storage/state_file.h"

/* --- the vetoed node ------------------------------------------------------ */

/* An earlier release did not write the last two. */
static const struct vouch_field refusal_fields[] = {
	VOUCH_FIELD(vouch_refusal, request_id, "request", NAME),
	VOUCH_FIELD(vouch_refusal, epoch, "epoch", WIDE),
	VOUCH_FIELD(vouch_refusal, next, "next", NAME),
	VOUCH_FIELD_MAY(vouch_refusal, in_passing, "in_passing", FLAG,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_refusal, stays_down, "stays_down", FLAG,
			VOUCH_MAY_FAIL),
};
static const struct vouch_shape refusal_shape =
	VOUCH_SHAPE(vouch_refusal, refusal_fields);

enum vouch_error_code vouch__refusal_write(const struct vouch_config *config,
					   const struct vouch_refusal *refusal,
					   struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_REFUSAL, &refusal_shape,
				  refusal, error);
}

enum vouch_error_code vouch__refusal_read(const struct vouch_config *config,
					  struct vouch_refusal *refusal,
					  struct vouch_error *error)
{
	return vouch__state_load(config, VOUCH_FILE_REFUSAL, &refusal_shape,
				 refusal, error);
}

enum vouch_error_code vouch__refusal_clean(const struct vouch_config *config,
					   int *ended,
					   struct vouch_error *error)
{
	struct vouch_refusal refusal;
	enum vouch_error_code code =
		vouch__refusal_read(config, &refusal, error);

	*ended = 0;
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	if (code == VOUCH_OK && refusal.next[0] != '\0') {
		refusal.next[0] = '\0';
		return vouch__refusal_write(config, &refusal, error);
	}
	code = vouch__refusal_remove(config, error);
	*ended = code == VOUCH_OK;
	return code;
}

enum vouch_error_code vouch__refusal_remove(const struct vouch_config *config,
					    struct vouch_error *error)
{
	return vouch__state_remove(config, VOUCH_FILE_REFUSAL, error);
}

/* --- the next candidate --------------------------------------------------- */

struct asked {
	uint64_t epoch;
	int is_spent;
};

static const struct vouch_field asked_fields[] = {
	VOUCH_FIELD(asked, epoch, "epoch", WIDE),
	VOUCH_FIELD(asked, is_spent, "spent", FLAG),
};
static const struct vouch_shape asked_shape = VOUCH_SHAPE(asked, asked_fields);

enum vouch_error_code
vouch__next_candidate_write(const struct vouch_config *config, uint64_t epoch,
			    enum vouch_instead instead,
			    struct vouch_error *error)
{
	const struct asked asked = { epoch, instead == VOUCH_CANDIDATE_SPENT };

	return vouch__state_store(config, VOUCH_FILE_INSTEAD, &asked_shape,
				  &asked, error);
}

enum vouch_instead vouch__next_candidate_read(const struct vouch_config *config,
					      uint64_t epoch)
{
	struct asked asked;
	enum vouch_error_code code =
		vouch__state_load(config, VOUCH_FILE_INSTEAD, &asked_shape,
				  &asked, VOUCH_IGNORED);

	if (code == VOUCH_E_NOT_FOUND ||
	    (code == VOUCH_OK && asked.epoch != epoch))
		return VOUCH_CANDIDATE_NO;
	return code == VOUCH_OK && !asked.is_spent ? VOUCH_CANDIDATE_FIRST
						   : VOUCH_CANDIDATE_SPENT;
}

/* --- the next step -------------------------------------------------------- */

const int vouch__next_after_failure[VOUCH_FAILURE_COUNT] = {
	[VOUCH_FAILURE_EARLY] = VOUCH_NEXT_LOOK,
	[VOUCH_FAILURE_STANDBY] = VOUCH_NEXT_LOOK | VOUCH_NEXT_HAND_ON,
	[VOUCH_FAILURE_ENDED] = VOUCH_NEXT_LOOK | VOUCH_NEXT_HAND_ON,
	[VOUCH_FAILURE_AGAIN] = VOUCH_NEXT_STAY | VOUCH_NEXT_HAND_ON,
	[VOUCH_FAILURE_IN_THE_WAY] =
		VOUCH_NEXT_STAY | VOUCH_NEXT_HAND_ON | VOUCH_NEXT_STAY_DOWN,
	[VOUCH_FAILURE_PRIMARY] = VOUCH_NEXT_GO_ON,
};

/* `beside` has the steps for which this reason is no obstacle, because it
 * ends with their reason. A standby may lack rows until it has replayed its
 * WAL, and the exclusion of a primary changes once that primary was demoted. */
struct row {
	int next, beside;
};

#define ROWS(first, last, next, beside)                                        \
	[VOUCH_R_##first... VOUCH_R_##last] = { next, beside }
enum {
	STAY = VOUCH_NEXT_STAY,
	RECHECK = VOUCH_NEXT_LOOK,
	WAIT = VOUCH_NEXT_WAIT,
	YIELD = VOUCH_NEXT_YIELD,
};

/* In the order of verdict.h. What holds leads nowhere, and stands among the
 * rest. */
static const struct row rows[VOUCH_REASON_COUNT] = {
	ROWS(NONE, REQUEST_BAD, STAY, 0),
	ROWS(AUTHORIZED, NOT_AUTHORIZED, STAY, YIELD),
	ROWS(ADOPTED, CANDIDATE_NOT_MEMBER, STAY, 0),
	ROWS(NONE_WRITABLE, ANSWER_FOREIGN, YIELD, 0),
	ROWS(NONE_PROMOTING, PROMOTING_UNCLEAR, RECHECK, YIELD),
	ROWS(HOLDERS_KNOWN, HOLDER_UNKNOWN, STAY, 0),
	ROWS(IS_CANDIDATE, OTHER_UNKNOWN, STAY, YIELD),
	ROWS(ORDER_OK, AHEAD_ROWLESS, STAY, WAIT | YIELD),
	ROWS(GRANTS_SATISFIED, LINEAGE_AUTHORISED, STAY, WAIT),
	ROWS(READY, READY_WRITABLE, STAY, 0),
	ROWS(READY_UNREAD, READY_UNREAD, WAIT, YIELD),
	ROWS(READY_PAUSED, READY_PAUSED, STAY, 0),
	ROWS(READY_BEHIND, READY_BEHIND, WAIT, YIELD),
	ROWS(READY_CHECKSUM, READY_TEXT_ORDER, STAY, 0),
	[VOUCH_R_OTHERS_EXCLUDED... VOUCH_R_STILL_CONNECTED - 1] = { STAY, 0 },
	ROWS(STILL_CONNECTED, STILL_CONNECTED, WAIT, 0),
	ROWS(DISCONNECTED, SUSPENDED_HARMLESS, STAY, 0),
	ROWS(SUSPENDED_ALONE, SUSPENDED_ALONE, RECHECK, 0),
	ROWS(AMENDABLE, RAISE_KEPT, STAY, 0),
	ROWS(RAISE_LOST, RAISE_LOST, RECHECK, 0),
	ROWS(SET_KEEPS_K, SET_MEMBER_FAR, STAY, 0),
};

static struct row row_of(struct json_object *finding)
{
	static const char *const names[] = {
#define NAME(name, text, unblock) #name,
		VOUCH_REASONS(NAME)
#undef NAME
	};
	char reason[VOUCH_NAME_SIZE];
	size_t i = 0;

	if (vouch__json_get_text(finding, "reason", reason, sizeof(reason),
				 NULL) != VOUCH_OK)
		return rows[VOUCH_R_NONE];
	while (i < VOUCH_REASON_COUNT && strcmp(names[i], reason) != 0)
		i++;
	return rows[i < VOUCH_REASON_COUNT ? i : VOUCH_R_NONE];
}

enum vouch_leads vouch__veto_leads(const char *verdict,
				   enum vouch_next_step step)
{
	struct json_object *json, *findings = NULL;
	char outcome[VOUCH_NAME_SIZE];
	int there = 0, further = 0;

	if (!verdict || vouch__json_parse(verdict, strlen(verdict), &json,
					  NULL) != VOUCH_OK)
		return VOUCH_LEADS_ELSEWHERE;
	if (!json_object_object_get_ex(json, "findings", &findings) ||
	    !json_object_is_type(findings, json_type_array))
		findings = NULL;
	VOUCH_EACH_ELEMENT (at, findings) {
		struct row row = row_of(at);

		if (vouch__json_get_text(at, "outcome", outcome,
					 sizeof(outcome), NULL) != VOUCH_OK)
			further = 1;
		else if (strcmp(outcome, "unproven") != 0)
			continue;
		else if (row.next == (int)step)
			there = 1;
		else
			further |= (row.beside & (int)step) == 0;
	}
	json_object_put(json);
	if (!there)
		return VOUCH_LEADS_ELSEWHERE;
	return further ? VOUCH_LEADS_FURTHER : VOUCH_LEADS_THERE;
}
