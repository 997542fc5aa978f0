/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The records that one attempt at a promotion leaves in the journal (P6-O2):
 * its request, its decision, each transition and its outcome. A promotion and
 * a recovery write them by the same table. A record lacks the fields that are
 * NULL or zero here.
 */
#ifndef VOUCH_RECORDS_ATTEMPT_RECORD_H
#define VOUCH_RECORDS_ATTEMPT_RECORD_H

#include "common/shape.h"

struct vouch_attempt_record {
	const char *request;
	const char *candidate, *reason;		/* of a request */
	const char *evidence, *verdict;		/* of a decision */
	const char *from, *recovered_from, *to; /* of a transition */
	const char *outcome, *why;		/* of an outcome */
	struct vouch_number elapsed_ms;		/* since the request */
	uint32_t rule;				/* that refused it */
	const char *ended_by;			/* "error" */
	uint64_t epoch;				/* 0: authority did not move */
	struct vouch_number timeline, start_lsn;
	uint64_t took_writes_ms; /* since 1970 */
	const char *operator_name;
	struct vouch_number uid;
	struct json_object *recovery; /* how a recovery came to this outcome */
	int aside;		      /* see VOUCH_RECORD_ASIDE */
};
extern const struct vouch_shape vouch__attempt_record_shape;

/* The texts belong to `json`. One that is missing or damaged reads as "". */
struct vouch_attempt_record
vouch__attempt_record_read(struct json_object *json);

#endif
