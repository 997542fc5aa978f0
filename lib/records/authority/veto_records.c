/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stores a veto and the next candidate, and maps each failure of a
 * promotion to the node's next step.
 */
#include "records/authority/veto_records.h"

#include "storage/state_file.h"

/* --- the vetoed node ------------------------------------------------------ */

/* An earlier release did not write the last two. */
static VOUCH_TABLE(refusal_shape, vouch_refusal,
	VOUCH_FIELD(vouch_refusal, request_id, "request", NAME),
	VOUCH_FIELD(vouch_refusal, epoch, "epoch", WIDE),
	VOUCH_FIELD(vouch_refusal, next, "next", NAME),
	VOUCH_FIELD_MAY(vouch_refusal, in_passing, "in_passing", FLAG,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_refusal, stays_down, "stays_down", FLAG,
			VOUCH_MAY_FAIL),
);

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

static VOUCH_TABLE(asked_shape, asked,
	VOUCH_FIELD(asked, epoch, "epoch", WIDE),
	VOUCH_FIELD(asked, is_spent, "spent", FLAG),
);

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
