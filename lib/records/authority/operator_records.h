/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Where an operator's decisions are stored: authorizations, overrides and
 * accepted data losses.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_OPERATOR_RECORDS_H
#define VOUCH_RECORDS_AUTHORITY_OPERATOR_RECORDS_H

#include "common/operator_decisions.h"
#include "records/context.h"

/* --- authorizations and overrides ----------------------------------------- */

/*
 * An operator's authorizations and overrides (common/operator_decisions.h) are
 * stored with the grants: in the CIB, or without a cluster manager in this
 * node's state directory.
 *
 * Each works once without a counter. It names an epoch, its use takes that
 * epoch's number, and no number is given twice (P6-F3).
 */

/* All that is on record, counting or not. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__words_observe(struct vouch_context *context,
		     struct vouch_deadline deadline,
		     struct vouch_word_list *list, struct vouch_error *error);
/* Journals the record, stores it, and waits for the confirmation. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__word_say(struct vouch_context *context,
		const struct vouch_word *override,
		struct vouch_deadline deadline, struct vouch_error *error);
/* Revokes the record of override->kind and override->node in the same way.
 * VOUCH_E_NOT_FOUND: there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__word_revoke(struct vouch_context *context,
		   const struct vouch_word *override,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* Pure. May `candidate` be promoted now, `newest` being the newest epoch
 * granted? */
int vouch__word_authorizes(const struct vouch_word *override,
			   const char *cluster, const char *candidate,
			   uint64_t newest);
/* Pure. Returns true if the override is for this epoch and this very
 * membership. */
int vouch__word_asserts(const struct vouch_word *override, const char *cluster,
			uint64_t newest, const struct vouch_view *view);

/* Checks between the claim and the promotion that each record that the
 * decision used still exists, so that a confirmed revocation holds (P6-A1a).
 * Journals the records as used. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__words_use(struct vouch_context *context, const char *request_id,
		 struct vouch_deadline deadline, struct vouch_error *error);
/* Housekeeping: what was used is void by its epoch, and need not lie around. */
void vouch__overrides_clear(struct vouch_context *context,
			    struct vouch_deadline deadline);

/* --- accepted data losses ------------------------------------------------- */

/*
 * Accepted data losses stay on record for ever (P6-O2). They are in the CIB and
 * in a file on each node, and each of the two restores what the other lacks.
 * Neither a shortened journal nor a new history removes one.
 */

/* Records an accepted loss on this node and in the CIB. A second call with
 * the same id changes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__loss_record(struct vouch_context *context, const struct vouch_loss *loss,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* Those of this node's file, and of the cluster where the context has one.
 * After an error the list has what could be read. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_read(struct vouch_context *context,
		   struct vouch_deadline deadline, struct vouch_losses *list,
		   struct vouch_error *error);

/* Gives this node's file and the cluster what only the other has. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_share(struct vouch_context *context,
		    struct vouch_deadline deadline, struct vouch_error *error);

#endif
