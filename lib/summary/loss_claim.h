/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * "No data loss" means that no client has seen a row that is now missing. The
 * proof shows less: it covers the commits that were synchronously replicated.
 * Only this file makes the greater claim, or else names its exceptions.
 */
#ifndef VOUCH_SUMMARY_LOSS_CLAIM_H
#define VOUCH_SUMMARY_LOSS_CLAIM_H

#include "engines/loss_facts.h"
#include "records/peers/observations.h"
#include "summary/summary.h"

/* This describes a promotion whose coverage is proven. */
struct vouch_loss_claim {
	struct vouch_loss_facts facts;
	int has_all_wal; /* the candidate has reached the primary's seal */
	const struct vouch_writers *writers; /* that checks found, or NULL */
	const char *utc; /* of the promotion; NULL if it has not happened */
};

/* Returns the exceptions as a set of bits. 0 means no data loss. */
unsigned int vouch__loss_exceptions(const struct vouch_loss_claim *claim);
/* Writes "no data loss", or a clause for each exception. */
void vouch__loss_claim_phrase(const struct vouch_loss_claim *claim, char *text,
			      size_t size);
/* Adds the field "loss_exceptions", such as ["module-off"]. */
void vouch__loss_claim_put(const struct vouch_loss_claim *claim,
			   struct json_object *json);

/* A sentence about a proven promotion ends with one of these, and so claims no
 * more than the proof. */
#define VOUCH_NONE_MISSING "No synchronously replicated commit is missing."
#define VOUCH_NONE_WILL_MISS "and keeps every synchronously replicated commit."
#define VOUCH_TAKES_OVER "take over with every synchronously replicated commit."

/* Rewrites such a sentence, so that it promises no data loss or names the
 * exceptions. Returns true if the summary has one. */
int vouch__loss_claim_make(const struct vouch_loss_claim *claim,
			   struct vouch_summary *summary);

#endif
