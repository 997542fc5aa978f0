/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * When a running primary may have survived a false fencing (P6-S1). Such a
 * primary makes no member a witness, and gets no new standby or contract.
 */
#ifndef VOUCH_KERNEL_PROOF_PROOF_INTERRUPTION_H
#define VOUCH_KERNEL_PROOF_PROOF_INTERRUPTION_H

#include "kernel/rules.h"

/* `uninterrupted` is what the primary reports of its Pacemaker. `published`
 * counts the members that have a node attribute, and `witnesses` those of them
 * that have their records. Rule 855 covers two members. */
/*@
  assigns \nothing;
  ensures \result == 0 && members > 2 && uninterrupted != VOUCH_YES &&
    published < members ==>
    \forall integer majority; 2 * majority > members ==>
      majority + witnesses > members;
*/
int vouch__may_have_successor(uint8_t members, uint8_t published,
			      uint8_t witnesses,
			      enum vouch_answer uninterrupted);

#endif
