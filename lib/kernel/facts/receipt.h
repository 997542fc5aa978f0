/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The facts that show which members have a record of the CIB (P6-S1).
 *
 * Membership does not show it. Corosync keeps a node in the ring while the
 * token passes, even if no other message reaches that node.
 */
#ifndef VOUCH_KERNEL_FACTS_RECEIPT_H
#define VOUCH_KERNEL_FACTS_RECEIPT_H

#include "kernel/facts/facts.h"

struct vouch_receipt {
	enum vouch_answer runs_pacemaker;
	enum vouch_answer unclean;
	enum vouch_answer asserted; /* an operator has declared the node down */
	/* The node's own CIB manager has responded, and has the record. */
	enum vouch_answer in_cib;
	/* The node's agent has synced the record to its state directory. */
	enum vouch_answer on_disk;
	/* NO: the node has no state directory. */
	enum vouch_answer reports_disk;
};

/* The nodes are in the order of the configuration's members. */
struct vouch_receipts {
	uint32_t count;
	struct vouch_receipt nodes[VOUCH_NODES_MAX];
};

#endif
