/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A member reports the grants of its synced journal in a private node
 * attribute (kernel/facts/majority.h):
 *
 *   {"grants": [{"epoch", "incarnation", "request", "amendment"}, ...]}
 *
 * A member without records, such as a reinstalled one, reports just that.
 */
#ifndef VOUCH_RECORDS_PEERS_JOURNAL_REPORT_H
#define VOUCH_RECORDS_PEERS_JOURNAL_REPORT_H

#include "kernel/facts/majority.h"
#include "records/context.h"
#include "records/history/histories.h"

#define VOUCH_NO_JOURNAL "none"

void vouch__grant_identify(const struct vouch_cluster_grant *grant,
			   struct vouch_grant_id *id);
/* Lists the grants that are not void, down to the newest completed promotion.
 * `journal` begins with the newest epoch. */
void vouch__journal_list(const struct vouch_grant_list *journal,
			 struct vouch_grant_ids *report);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__journal_report_write(const struct vouch_grant_ids *report,
			    char text[VOUCH_NOTES_SIZE],
			    struct vouch_error *error);
/* An invalid text lists no grant, and so confirms no claim. */
void vouch__journal_report_read(const char *text,
				struct vouch_grant_ids *report);

/* A node must do this before its first start (P6-S1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__no_journal_withdraw(struct vouch_context *context,
			   struct vouch_error *error);
/* Returns a bit for each member that has joined, and publishes neither
 * `attributes` nor VOUCH_NO_JOURNAL. It may be a witness again (P6-S1). */
uint64_t vouch__silent_members(struct vouch_context *context,
			       const struct vouch_notes_told *attributes,
			       struct vouch_deadline deadline);

#endif
