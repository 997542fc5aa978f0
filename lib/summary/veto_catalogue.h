/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The text, the advice and the retry policy of each veto reason. */
#ifndef VOUCH_SUMMARY_VETO_CATALOGUE_H
#define VOUCH_SUMMARY_VETO_CATALOGUE_H

#include "kernel/verdict.h"
#include "records/authority/veto_records.h"

enum vouch_advice {
	VOUCH_ADVICE_REMEDY,	     /* the smallest change that permits */
	VOUCH_ADVICE_HAS_PRIMARY,    /* the node must not be stopped */
	VOUCH_ADVICE_AWAIT_FENCING,  /* wait, and accept no loss */
	VOUCH_ADVICE_DOUBTED_DEVICE, /* the exit reason names the device */
	VOUCH_ADVICE_COLLATION,	     /* text_order=accept comes first */
	VOUCH_ADVICE_NO_LOSS,	     /* an accepted loss would not help */
	VOUCH_ADVICE_MAY_LACK,	     /* an accepted loss may help */
	VOUCH_ADVICE_DIVERGED,	     /* ... whichever rule has found that */
	VOUCH_ADVICE_TWO_SIDES,	     /* ... once a side has been chosen */
};

struct vouch_refused_reason {
	enum vouch_next_step next; /* the retry policy */
	/* The steps for which this reason is no obstacle, because it ends with
	 * their reason. A standby may lack rows until it has replayed its WAL,
	 * and the exclusion of a primary changes with its demotion. */
	int beside;
	const char *cause; /* a sentence of at most 20 words */
	const char *brief; /* the same for the 127 bytes of crm_mon */
	/* What to do if no small change would help. Both may be NULL. */
	const char *fix, *command;
	const char *remark; /* precedes any advice; may be NULL */
	enum vouch_advice advice;
};

/* A reason that only holds gets the row of VOUCH_R_NONE. */
const struct vouch_refused_reason *vouch__refused_row(uint16_t reason);

enum vouch_leads {
	VOUCH_LEADS_ELSEWHERE = 0,
	VOUCH_LEADS_FURTHER, /* more than what the step is for is in the way */
	VOUCH_LEADS_THERE,
};
/* Reports whether the verdict leads to that step. */
enum vouch_leads vouch__verdict_leads(const struct vouch_verdict *verdict,
				      enum vouch_next_step step);

#endif
