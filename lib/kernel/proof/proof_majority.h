/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* When a grant is durable, and what that proves (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_MAJORITY_H
#define VOUCH_KERNEL_PROOF_PROOF_MAJORITY_H

#include "kernel/facts/majority.h"
#include "kernel/parts.h"

/*@
  predicate SameHolder{L}(struct vouch_grant_id *a, struct vouch_grant_id *b) =
    a->epoch == b->epoch && Equal(&a->incarnation[0], &b->incarnation[0]);

  predicate IsClaim{L}(struct vouch_grant_id *a, struct vouch_grant_id *c) =
    SameHolder(a, c) && Equal(&a->request[0], &c->request[0]);

  predicate Lists{L}(struct vouch_grant_ids *l, struct vouch_grant_id *a) =
    \exists integer g; 0 <= g < l->count && SameHolder(a, &l->ids[g]);

  predicate AllowedFor{L}(struct vouch_claim_basis *b,
			  struct vouch_grant_id *a) =
    a->epoch <= b->settled || Lists(&b->known, a);

  predicate Confirms{L}(struct vouch_member_storage *m) =
    m->journal == VOUCH_JOURNAL_CONFIRMS;

  predicate HasAnswered{L}(struct vouch_member_storage *m) =
    Confirms(m) || m->has_no_records == VOUCH_YES;

  predicate Counts{L}(struct vouch_member_storage *m) =
    (Confirms(m) && m->is_intact == VOUCH_YES) ||
    (m->only_stores == VOUCH_YES && HasAnswered(m));

  // Each set of at least half of the members includes one that counts.
  predicate OnMajority{L}(struct vouch_storage *s) =
    \forall subset a; 2 * Size(a, s->count) >= s->count ==>
      \exists integer j; 0 <= j < s->count && In(a, j) &&
	Counts(&s->members[j]);

  predicate OnMajorityOrAsserted{L}(struct vouch_storage *s) =
    \forall subset a; 2 * Size(a, s->count) >= s->count ==>
      \exists integer j; 0 <= j < s->count && In(a, j) &&
	(Counts(&s->members[j]) || s->members[j].asserted == VOUCH_YES);

  predicate NoneObjects{L}(struct vouch_storage *s, integer n) =
    \forall integer j; 0 <= j < n ==>
      s->members[j].journal != VOUCH_JOURNAL_OBJECTS;

  predicate OnEveryMember{L}(struct vouch_storage *s, integer n,
			     integer with_asserted) =
    \forall integer j; 0 <= j < n ==> HasAnswered(&s->members[j]) ||
      (with_asserted != 0 && s->members[j].asserted == VOUCH_YES);
*/

/* `journal` has the grants that are not void, down to a completed promotion. */
/*@
  requires \valid_read(basis) && \valid_read(claim) && \valid_read(journal);
  requires basis->known.count <= VOUCH_GRANTS_MAX;
  requires journal->count <= VOUCH_GRANTS_MAX;
  assigns \nothing;
  ensures has_claim: \result == VOUCH_JOURNAL_CONFIRMS ==>
    \exists integer g; 0 <= g < journal->count &&
      IsClaim(&journal->ids[g], claim) &&
      claim->amendment <= journal->ids[g].amendment;
  ensures has_no_other: \result != VOUCH_JOURNAL_OBJECTS ==>
    \forall integer g; 0 <= g < journal->count ==>
      IsClaim(&journal->ids[g], claim) || AllowedFor(basis, &journal->ids[g]);
*/
enum vouch_journal_state
vouch__journal_judge(const struct vouch_claim_basis *basis,
		     const struct vouch_grant_id *claim,
		     const struct vouch_grant_ids *journal);

/*@
  requires \valid_read(storage) && storage->count <= VOUCH_NODES_MAX;
  assigns \nothing;
  ensures majority: \result == VOUCH_DURABLE_MAJORITY ==> OnMajority(storage);
  ensures two_members: \result == VOUCH_DURABLE_TWO_MEMBERS ==>
    1 <= storage->count <= 2;
  ensures every_member: \result == VOUCH_DURABLE_EVERY_MEMBER ==>
    NoneObjects(storage, storage->count) &&
    OnEveryMember(storage, storage->count, 0);
  ensures asserted: \result == VOUCH_DURABLE_ASSERTED ==>
    NoneObjects(storage, storage->count) &&
    (OnMajorityOrAsserted(storage) ||
     OnEveryMember(storage, storage->count, 1));
*/
enum vouch_durability
vouch__durability_judge(const struct vouch_storage *storage);

/* Returns the epoch up to which the decision has allowed for every grant. */
/*@
  requires \valid_read(evidence) && evidence->grant_count <= VOUCH_GRANTS_MAX;
  requires evidence->request.candidate < VOUCH_NODES_MAX;
  assigns \nothing;
  ensures evidence->claim.kind == VOUCH_KIND_PROMOTION ==>
    \result <= 1 ||
    \result < evidence->nodes[evidence->request.candidate].probe.epoch;
*/
uint64_t vouch__settled_epoch(const struct vouch_evidence *evidence);

#endif
