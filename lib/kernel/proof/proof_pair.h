/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What shows that two members have no later grant (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_PAIR_H
#define VOUCH_KERNEL_PROOF_PROOF_PAIR_H

#include "kernel/proof/proof_members.h"

/*@
  predicate Pair{L}(struct vouch_evidence *e, integer members) =
    CountAmong(e, members, e->node_count) <= 2;

  // It was not the holder of an unknown epoch.
  predicate AnswersForItself{L}(struct vouch_evidence *e, integer i) =
    Testifies(e, i) ||
    (Unjoined(e, i) && Concurs(e, i) && CibIntact(e, e->request.candidate));

  predicate PairComplete{L}(struct vouch_evidence *e, integer members) =
    \forall integer i; 0 <= i < e->node_count && Among(e, members, i) ==>
      AnswersForItself(e, i);

  predicate PairWitnessed{L}(struct vouch_evidence *e, integer members) =
    \exists integer i; 0 <= i < e->node_count && Among(e, members, i) &&
      SawEveryClaim(e, i) &&
      (Pair(e, VOUCH_CONFIGURED) || !MayBeLastHolder(e, i));
*/

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 <==> Pair(evidence, members);
*/
int vouch__is_pair(const struct vouch_evidence *evidence,
		   enum vouch_members members);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> PairComplete(evidence, members);
*/
int vouch__pair_is_complete(const struct vouch_evidence *evidence,
			    enum vouch_members members);

/*@
  OF_EVIDENCE(evidence);
  ensures \result != 0 ==> PairWitnessed(evidence, members);
*/
int vouch__pair_has_witness(const struct vouch_evidence *evidence,
			    enum vouch_members members);

/* Returns true if each running member must confirm a claim from its CIB. */
/*@
  OF_EVIDENCE(evidence);
  ensures \result == 0 ==>
    !Pair(evidence, VOUCH_CONFIGURED) && !Pair(evidence, VOUCH_LISTED);
*/
int vouch__pair_needs_receipt(const struct vouch_evidence *evidence);

#endif
