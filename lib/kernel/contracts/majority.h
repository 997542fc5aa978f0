/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of majority.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_MAJORITY_H
#define VOUCH_KERNEL_CONTRACTS_MAJORITY_H

#include "kernel/proof/proof_majority.h"

#define OF_STORAGE(s)                                                          \
	requires \valid_read(s) && s->count <= VOUCH_NODES_MAX;                \
	assigns \nothing

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 ==> SameHolder(a, b);
*/
static int has_same_holder(const struct vouch_grant_id *a,
			   const struct vouch_grant_id *b);

/*@
  requires \valid_read(list) && \valid_read(grant);
  requires list->count <= VOUCH_GRANTS_MAX;
  assigns \nothing;
  ensures \result != 0 ==> Lists(list, grant);
*/
static int lists_grant(const struct vouch_grant_ids *list,
		       const struct vouch_grant_id *grant);

/*@
  requires \valid_read(member);
  assigns \nothing;
  ensures \result != 0 <==> HasAnswered(member);
*/
static int has_answered(const struct vouch_member_storage *member);

/*@
  OF_STORAGE(storage);
  ensures \result != 0 && with_asserted == 0 ==> OnMajority(storage);
  ensures \result != 0 ==> OnMajorityOrAsserted(storage);
*/
static int is_on_majority(const struct vouch_storage *storage,
			  int with_asserted);

/*@
  OF_STORAGE(storage);
  ensures \result == 0 ==> NoneObjects(storage, storage->count);
*/
static int has_objection(const struct vouch_storage *storage);

/*@
  OF_STORAGE(storage);
  ensures \result != 0 ==>
    OnEveryMember(storage, storage->count, with_asserted);
*/
static int is_on_every_member(const struct vouch_storage *storage,
			      int with_asserted);

#endif
