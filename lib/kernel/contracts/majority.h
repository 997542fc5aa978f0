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
  OF_STORAGE(storage);
  ensures \result != 0 && with_asserted == 0 ==> OnMajority(storage);
  ensures \result != 0 ==> OnMajorityOrAsserted(storage);
*/
static int is_on_majority(const struct vouch_storage *storage,
			  int with_asserted);

/*@
  OF_STORAGE(storage);
  ensures \result != 0 ==> OnHalf(storage);
*/
static int is_on_half(const struct vouch_storage *storage);

/*@
  OF_STORAGE(storage);
  ensures \result == 0 ==> NoneObjects(storage, storage->count);
*/
static int has_objection(const struct vouch_storage *storage);

/*@
  OF_STORAGE(storage);
  ensures \result != 0 ==> OnAllOnline(storage, storage->count);
*/
static int is_on_all_online(const struct vouch_storage *storage);

/*@
  OF_STORAGE(storage);
  ensures \result != 0 ==> PreviousIsShared(storage);
*/
static int is_previous_shared(const struct vouch_storage *storage);

#endif
