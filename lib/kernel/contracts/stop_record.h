/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Rules 540, 700 and 855 use the final WAL position of a stopped standby. */
#ifndef VOUCH_KERNEL_CONTRACTS_STOP_RECORD_H
#define VOUCH_KERNEL_CONTRACTS_STOP_RECORD_H

#include "kernel/rules.h"

/* Returns true if no member has recorded more WAL than the stopped server has,
 * or a later incarnation. */
/*@
  requires \valid_read(node);
  assigns \nothing;
  ensures \result != 0 ==> EndsAsNoted(node);
*/
int vouch__ends_as_noted(const struct vouch_node *node);

#endif
