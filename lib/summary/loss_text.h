/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the sentences about data loss (P6-S1). Times are in this machine's
 * zone. An upper bound is rounded up, and a lower bound down.
 */
#ifndef VOUCH_SUMMARY_LOSS_TEXT_H
#define VOUCH_SUMMARY_LOSS_TEXT_H

#include "records/peers/observations.h"
#include "summary/summary.h"

/* Adds the bound, or that there is none: three sentences at most. */
void vouch__loss_bound_describe(const struct vouch_loss *loss,
				struct vouch_summary *summary);
/* Writes the offer's sentences and command from offer->loss, with the bound if
 * offer->is_measured. */
void vouch__loss_offer_describe(struct vouch_loss_offer *offer);
/* Describes all that is recorded about an accepted data loss. */
void vouch__loss_signed_tell(const struct vouch_loss *loss,
			     struct vouch_summary *summary);
/* The same for one line of a history. */
void vouch__loss_details(const struct vouch_loss *loss, char *text,
			 size_t size);

/* In the following functions, `utc` is the time of a failover, or NULL for
 * now. */

/* Adds the field "asynchronous_writers": {"complete", "writers": [{"name",
 * "fix"}]}, with "reason" if the check was incomplete. */
void vouch__writers_put(const struct vouch_writers *writers, const char *utc,
			struct json_object *json);
/* Writes that field: each writer with its fix, and why the check was
 * incomplete. Nothing is written if a complete check found no writer. */
void vouch__writers_write(struct json_object *json, int is_past, FILE *out);
/* Adds a sentence for each writer to "also" of vouch__summary_json(). */
void vouch__writers_also(const struct vouch_writers *writers, const char *utc,
			 struct json_object *summary);

#endif
