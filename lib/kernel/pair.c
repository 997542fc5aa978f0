/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Two members (P6-S1). A majority would be both of them, so one member makes a
 * grant alone. The peer gives a receipt if it is online, and must otherwise
 * have stopped (rules 240 and 855). So a member whose Pacemaker has kept
 * running knows every grant, and after a restart only both members do.
 */
#include "kernel/proof/proof_pair.h"

int vouch__is_pair(const struct vouch_evidence *evidence,
		   enum vouch_members members)
{
	return vouch__members_count(evidence, members) <= 2;
}

/* A peer may have no records between `vouch setup` and `vouch join`. But a
 * replaced CIB may hide a history that this peer has begun and left. */
int vouch__pair_is_complete(const struct vouch_evidence *evidence,
			    enum vouch_members members)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i &&
	    Among(evidence, members, j) ==> AnswersForItself(evidence, j);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (vouch__is_among(evidence, members, i) &&
		    !vouch__testifies(evidence, i) &&
		    !(vouch__is_unjoined(evidence, i) &&
		      vouch__concurs(evidence, i) &&
		      vouch__cib_is_intact(evidence,
					   evidence->request.candidate)))
			return 0;
	}
	return 1;
}

/* Rule 855 no longer applies once a third member is configured. The last
 * primary may then have survived a false fencing. */
int vouch__pair_has_witness(const struct vouch_evidence *evidence,
			    enum vouch_members members)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (vouch__is_among(evidence, members, i) &&
		    vouch__saw_every_claim(evidence, i) &&
		    (vouch__is_pair(evidence, VOUCH_CONFIGURED) ||
		     !vouch__may_be_last_holder(evidence, i)))
			return 1;
	}
	return 0;
}

int vouch__pair_needs_receipt(const struct vouch_evidence *evidence)
{
	return vouch__is_pair(evidence, VOUCH_CONFIGURED) ||
	       vouch__is_pair(evidence, VOUCH_LISTED);
}
