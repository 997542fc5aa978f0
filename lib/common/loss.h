/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A loss: what a copy may lack of the commits that a lost primary acknowledged,
 * and who decided to go on with that copy (P6-S1 is given up for them).
 *
 * It is for people. It is no evidence, and the kernel never sees it.
 */
#ifndef VOUCH_COMMON_LOSS_H
#define VOUCH_COMMON_LOSS_H

#include "common/shape.h"
#include "kernel/facts.h"

/* Is there an upper bound in time, or why is there none? */
enum vouch_loss_bound {
	VOUCH_BOUND_UNKNOWN = 0, /* nothing says how recent the copy is */
	VOUCH_BOUND_PROVEN,
	VOUCH_BOUND_MAY_WRITE, /* the lost node is not known to be off */
	VOUCH_BOUND_CLOCKS,    /* the clocks were not compared, or jumped */
};

/* Times are milliseconds since 1970. Zero is "not known" everywhere. */
struct vouch_loss {
	/* The case. */
	char lost[VOUCH_NAME_SIZE]; /* the last primary; "": there is no loss */
	uint64_t epoch;		    /* that it held */
	uint64_t next_epoch;	    /* with which the new history begins */
	char node[VOUCH_NAME_SIZE]; /* whose copy goes on */
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t system_id;
	uint32_t timeline;
	uint64_t lsn;		     /* where that copy's log ends */
	char ahead[VOUCH_NAME_SIZE]; /* a node that has more; "": none answers
				      */

	/* The bound. */
	enum vouch_loss_bound bound;
	/* The copy has each commit that was acknowledged until then, by the
	 * clock of that node. */
	uint64_t complete_ms;
	char clock[VOUCH_NAME_SIZE];
	/* PROVEN: each missing commit was acknowledged within so long after. */
	uint64_t at_most_ms;
	/* The lost node was seen with so much more log: a lower bound. */
	uint64_t further_bytes;
	int is_sealed; /* its log ends there, so that this is all */

	/* The signature. */
	char id[VOUCH_NAME_SIZE];
	char signed_by[VOUCH_NAME_SIZE];
	uint64_t uid;
	char signed_at[VOUCH_NAME_SIZE]; /* "2031-01-31T23:59:59Z" */
	char reason[VOUCH_TEXT_SIZE];
};
extern const struct vouch_shape vouch__loss_shape;

enum { VOUCH_LOSSES_MAX = 512, VOUCH_LOSS_TEXT_SIZE = 2048 };

/* Signed ones, the oldest first. */
struct vouch_losses {
	uint32_t count;
	struct vouch_loss items[VOUCH_LOSSES_MAX];
};

/* Are both about the same primary, epoch, copy and position? */
int vouch__loss_is_same_case(const struct vouch_loss *a,
			     const struct vouch_loss *b);
/* Does it name the nodes, and say who signed it, when and why? */
int vouch__loss_is_signed(const struct vouch_loss *loss);

int vouch__losses_have(const struct vouch_losses *list, const char *id);
/* Adds it in its place, unless the list has it. VOUCH_E_MALFORMED: it is not
 * signed. VOUCH_E_LIMIT: the list is full. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_add(struct vouch_losses *list, const struct vouch_loss *loss,
		  struct vouch_error *error);

#endif
