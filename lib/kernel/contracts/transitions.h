/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of transitions.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_TRANSITIONS_H
#define VOUCH_KERNEL_CONTRACTS_TRANSITIONS_H

#include "kernel/facts/transitions.h"

/*@
  assigns \nothing;
  ensures \result != 0 <==> 0 <= state < VOUCH_STATE_COUNT;
*/
static int is_state(enum vouch_state state);

#endif /* VOUCH_KERNEL_CONTRACTS_TRANSITIONS_H */
