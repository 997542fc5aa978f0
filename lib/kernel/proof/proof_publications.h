/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * When a decision needs the WAL positions that the members' monitors publish
 * (P6-S1). Their query starts a program, so two common decisions omit it. A
 * switchover has the sealed WAL, and a crashed primary was not rebooted.
 */
#ifndef VOUCH_KERNEL_PROOF_PROOF_PUBLICATIONS_H
#define VOUCH_KERNEL_PROOF_PROOF_PUBLICATIONS_H

#include "kernel/rules.h"

/* No node is promoted beside a running primary. */
/*@
  requires \valid_read(e) && e->grant_count <= VOUCH_GRANTS_MAX;
  requires e->request.candidate < e->node_count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures \let self = e->request.candidate; \result == 0 ==>
    (\exists integer n; Newest(e, n) &&
      ((e->seal.unbroken == VOUCH_YES && e->seal.epoch >= n &&
	e->seal.record_lsn == e->tail.record_lsn &&
	e->seal.record_crc == e->tail.record_crc) ||
       (e->witnesses.nodes[self].uninterrupted == VOUCH_YES && Done(e, n) &&
	(\exists integer g; 0 <= g < e->grant_count &&
	 e->grants[g].epoch == n && e->grants[g].holder == self)))) ||
    (\exists integer i; 0 <= i < e->node_count &&
     e->nodes[i].probe.in_recovery == VOUCH_NO) ||
    (\forall integer i; 0 <= i < e->node_count && i != self ==>
     e->nodes[i].online != VOUCH_YES);
*/
int vouch__needs_publications(const struct vouch_evidence *e);

#endif
