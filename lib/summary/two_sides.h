/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a lost grant, two nodes may have been promoted with one epoch. The node
 * with the most WAL may then lack acknowledged commits, so no advice may treat
 * that node as the best one (P6-S1).
 */
#ifndef VOUCH_SUMMARY_TWO_SIDES_H
#define VOUCH_SUMMARY_TWO_SIDES_H

#include "kernel/verdict.h"

struct vouch_two_sides {
	int is_possible;
	/* The node whose promotion has acknowledged no commit, and the node of
	 * the other promotion. Both are VOUCH_NO_NODE if that is unknown. */
	uint8_t stale, other;
};

struct vouch_two_sides
vouch__two_sides_find(const struct vouch_evidence *evidence,
		      const struct vouch_verdict *verdict);

#endif
