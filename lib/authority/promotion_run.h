/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The parts of one request share this state. promotion.c obtains the verdict,
 * promotion_move.c carries out a permit, and promotion_records.c journals and
 * reports each step. */
#ifndef VOUCH_AUTHORITY_PROMOTION_RUN_H
#define VOUCH_AUTHORITY_PROMOTION_RUN_H

#include "authority/gate.h"
#include "authority/pause.h"
#include "authority/promotion.h"
#include "kernel/facts/transitions.h"
#include "records/events/attempts.h"

struct vouch_promotion {
	struct vouch_context *context;
	const struct vouch_config *config;
	struct vouch_deadline deadline;
	struct vouch_attempt_result *result;
	struct vouch_error *error;
	enum vouch_state state;
	struct vouch_probe own; /* the candidate, as the decision saw it */
	struct vouch_decided decided;
	struct vouch_permit permit;
	uint64_t newest_epoch;	      /* in the evidence */
	uint64_t start_lsn;	      /* of the new timeline */
	uint64_t began_ms;	      /* to report how long it took */
	struct vouch_pause pause;     /* ... and clients waited, until then: */
	int64_t writes_ms;	      /* since 1970; 0: it never took any */
	char holder[VOUCH_NAME_SIZE]; /* of the newest grant; for reports */
	void *claim; /* of this node's server, while it is asked */
	char rival[VOUCH_NAME_SIZE]; /* another one that is; empty: none */
	int may_skip_timelines; /* the candidate's WAL lacks a granted epoch */
	/* The highest timeline that a member has beyond the candidate's, or 0.
	 * A manual promotion may have begun that timeline. */
	uint32_t members_timeline;
	int aside;	      /* rejected, perhaps while another is under way */
	const char *ended_in; /* by an error, in this state; NULL: it was not */
	char invariant[16];   /* that the verdict rests on, and its rule */
	uint32_t rule;
};

void vouch__promotion_progress(struct vouch_promotion *run, const char *text);

/* Journals the record, with the request's id, its time so far, and the rule
 * that refused it. */
enum vouch_error_code
vouch__promotion_record(struct vouch_promotion *run, const char *type,
			struct vouch_attempt_record record);
/* Journals how the attempt ended. */
enum vouch_error_code vouch__promotion_outcome(struct vouch_promotion *run,
					       const char *outcome,
					       const char *why);

/* A step of the state machine, journalled before it is taken. */
enum vouch_error_code vouch__promotion_step(struct vouch_promotion *run,
					    enum vouch_state to);

void vouch__promotion_emit(struct vouch_promotion *run, const char *name,
			   const char *text);

/* Before the promotion: nothing has changed but a number that is used up. */
enum vouch_error_code
vouch__promotion_grant_take(struct vouch_promotion *run,
			    struct vouch_cluster_grant *grant);

/* Records that the server was never asked to promote. A grant whose outcome
 * cannot be recorded stays open, which only makes other nodes more careful. */
void vouch__promotion_grant_void(struct vouch_promotion *run,
				 struct vouch_cluster_grant *grant);

/* From here on authority moves; every return may also be a power cut. */
enum vouch_error_code
vouch__promotion_authority_move(struct vouch_promotion *run,
				struct vouch_cluster_grant *grant);

#endif
