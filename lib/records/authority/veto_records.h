/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a node does after its promotion was vetoed or has failed (P6-F3). These
 * records guide requests, and no decision reads them.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_VETO_RECORDS_H
#define VOUCH_RECORDS_AUTHORITY_VETO_RECORDS_H

#include "common/config.h"

/* --- the vetoed node ------------------------------------------------------ */

/*
 * A veto leaves this record on the candidate, which then sets no promotion
 * score, so that one veto stays one attempt (P6-F3). A cleanup removes the
 * record. So does a monitor that finds that the verdict has changed (with
 * after_veto=wait only for a temporary veto), or that another node was granted
 * a newer epoch and is the only obstacle. The record guides requests, and no
 * decision reads it.
 */

struct vouch_refusal {
	char request_id[VOUCH_NAME_SIZE];
	uint64_t epoch; /* the newest granted one that was known then */
	/* The member that the same evidence would let be promoted; empty: none.
	 * The request is passed on to it, once. */
	char next[VOUCH_NAME_SIZE];
	int in_passing; /* temporary: VOUCH_NEXT_LOOK or _WAIT */
	int stays_down; /* VOUCH_NEXT_STAY_DOWN */
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__refusal_write(const struct vouch_config *config,
		     const struct vouch_refusal *refusal,
		     struct vouch_error *error);
/* VOUCH_E_NOT_FOUND: there is none. After any other error, the node must not
 * offer itself. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__refusal_read(const struct vouch_config *config,
		    struct vouch_refusal *refusal, struct vouch_error *error);
/* After a cleanup of the failed action. Where the request was handed on, the
 * first one was vouch's own, to have the other node asked; the next one ends
 * the refusal. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__refusal_clean(const struct vouch_config *config, int *ended,
		     struct vouch_error *error);
/* That there is none is success. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__refusal_remove(const struct vouch_config *config,
		      struct vouch_error *error);

/* --- the next candidate --------------------------------------------------- */

/*
 * Another node was asked to be the primary, and could not prove it; this one
 * can, by its own records. The state file "instead" has the newest epoch that
 * was granted then. Until there is a newer one, this node is asked before all
 * others; once it was refused itself, it is not put first again, so that two
 * nodes never take turns for ever (P6-F3). Guides requests; no decision reads
 * it.
 */

enum vouch_instead {
	VOUCH_CANDIDATE_NO = 0,
	VOUCH_CANDIDATE_FIRST = 1, /* this node is asked first */
	VOUCH_CANDIDATE_SPENT = 2, /* it was, and was refused */
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__next_candidate_write(const struct vouch_config *config, uint64_t epoch,
			    enum vouch_instead instead,
			    struct vouch_error *error);
/* Where `epoch` is the newest one granted. What cannot be read is spent. */
enum vouch_instead vouch__next_candidate_read(const struct vouch_config *config,
					      uint64_t epoch);

/* --- the next step -------------------------------------------------------- */

/*
 * What a node does next when it was not promoted (P6-F3). The steps after a
 * veto are in summary/refused_reasons.h. No decision reads them.
 */

enum vouch_next_step {
	/* The node stops offering itself until a cleanup. With
	 * after_veto=retry, its monitor checks again as well. */
	VOUCH_NEXT_STAY = 1,
	/* The monitor checks whether the verdict has changed, because the
	 * obstacle ends by itself. */
	VOUCH_NEXT_LOOK = 2,
	/* The promotion checks again while it has time, and then the monitor
	 * does. */
	VOUCH_NEXT_WAIT = 4,
	/* It offers itself again once it could take over from the primary that
	 * is there. */
	VOUCH_NEXT_YIELD = 8,
	/* The request goes on to another standby. */
	VOUCH_NEXT_HAND_ON = 16,
	/* The server is not restarted until the other standby has had its turn.
	 * No standby has acknowledged the WAL that only this node has, and that
	 * WAL would prevent their promotion (rule 550). */
	VOUCH_NEXT_STAY_DOWN = 32,
	/* The promotion took effect, and only its last steps were interrupted.
	 * The monitor operation completes them. */
	VOUCH_NEXT_GO_ON = 64,
};

/* How a promotion fails that was not refused. */
enum vouch_failure {
	/* The cluster changed or was busy: nothing was begun. */
	VOUCH_FAILURE_EARLY,
	VOUCH_FAILURE_STANDBY, /* its server goes on as the standby that it was
				*/
	VOUCH_FAILURE_ENDED,   /* its server has terminated */
	VOUCH_FAILURE_AGAIN,   /* as it did the last time, so on a full disk */
	VOUCH_FAILURE_IN_THE_WAY, /* ended, and no other is promoted beside it
				   */
	VOUCH_FAILURE_PRIMARY,	  /* its server takes writes all the same */
	VOUCH_FAILURE_COUNT
};
extern const int vouch__next_after_failure[VOUCH_FAILURE_COUNT];

#endif
