/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The inspections of one node, such as vouch status and vouch doctor, take
 * turns. So any number of them uses the connections of one, and leaves the
 * others to the standbys and to a failover.
 */
#ifndef VOUCH_CALL_TURN_H
#define VOUCH_CALL_TURN_H

#include "call/call.h"

/* An inspection that hangs, or was suspended, delays the next one this long. */
enum { VOUCH_TURN_MS = 10000 };

/* Declares a turn that ends with the block. */
#define VOUCH_TURN(name) int name __attribute__((cleanup(vouch__turn_end))) = -1

/* Waits for the turn of this call, and marks the call as an inspection.
 * VOUCH_E_BUSY: other calls had the turn until the timeout. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__turn_take(struct vouch_call *call, int *turn, struct vouch_error *error);
void vouch__turn_end(int *turn);

#endif
