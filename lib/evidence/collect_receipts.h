/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Each function updates some facts of the members' receipts, and keeps the
 * other facts. All of them need a cluster manager. */
#ifndef VOUCH_EVIDENCE_COLLECT_RECEIPTS_H
#define VOUCH_EVIDENCE_COLLECT_RECEIPTS_H

#include "kernel/facts/receipt.h"
#include "records/peers/announcement.h"

struct vouch_receipt_reading {
	struct vouch_receipts facts;
	/* These show whether a requested probe has ended. */
	struct vouch_operations operations[VOUCH_NODES_MAX];
};

/* Reads what Pacemaker reports of each member. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__collect_receipt_nodes(
	struct vouch_context *context, struct vouch_deadline deadline,
	struct vouch_receipt_reading *reading, struct vouch_error *error);

/* Queries whether the member's CIB has all that this node's CIB has now. */
void vouch__collect_receipt_cib(struct vouch_context *context, uint32_t member,
				struct vouch_deadline deadline,
				struct vouch_receipts *receipts);

/* Reads which members have stored this node's announcement for that epoch. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_receipt_disks(struct vouch_context *context,
			     const struct vouch_announcement *announcement,
			     struct vouch_deadline deadline,
			     struct vouch_receipts *receipts,
			     struct vouch_error *error);

/* Reads which members an operator has declared down in that epoch. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_receipt_assertions(struct vouch_context *context, uint64_t epoch,
				  struct vouch_deadline deadline,
				  struct vouch_receipts *receipts,
				  struct vouch_error *error);

#endif
