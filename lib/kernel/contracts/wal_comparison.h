/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Rule 410's comparison of the candidate's WAL with that of other standbys. */
#ifndef VOUCH_KERNEL_CONTRACTS_WAL_COMPARISON_H
#define VOUCH_KERNEL_CONTRACTS_WAL_COMPARISON_H

#include "kernel/rules.h"

/*@
  // The block has only definitions. It keeps them out of unrelated goals.
  axiomatic WalComparison {
    // Node i is not the candidate, and responds on the candidate's timeline.
    // A timeline without an epoch row stands for the timeline before it.
    predicate SharesTimeline{L}(struct vouch_evidence *e, integer i) =
      i != e->request.candidate && Server(e, i)->condition == VOUCH_PRESENT &&
      (Server(e, i)->timeline == Candidate(e)->timeline ||
       Server(e, i)->timeline != Server(e, i)->epoch_timeline ||
       Candidate(e)->timeline != Candidate(e)->epoch_timeline);

    // Positions on one timeline are compared only if the candidate's WAL has
    // failed no comparison on that timeline (P6-S2).
    predicate WalAgrees{L}(struct vouch_evidence *e) =
      \forall integer i; 0 <= i < e->node_count && SharesTimeline(e, i) ==>
        e->tail.condition != VOUCH_CONTRADICTORY;
  }
*/

/* Frama-C adds this clause to the rule's contract in obligations.h. Only the
 * proofs of the files that include this header depend on the clause. */
#ifdef __FRAMAC__
/*@ ensures scratch->unproven != 0 || WalAgrees(scratch->evidence); */
void vouch__lineage_is_proven(struct vouch_scratch *scratch);
#endif

#endif
