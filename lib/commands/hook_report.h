/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The agents run the hooks in the background. A command that has caused a
 * promotion waits for their results, and warns of each failure.
 */
#ifndef VOUCH_COMMANDS_HOOK_REPORT_H
#define VOUCH_COMMANDS_HOOK_REPORT_H

#include "call/call.h"

/* Returns the epoch before the command's first step, or 0 if it is unknown. */
uint64_t hook_report_begin(const struct vouch_call *call);
void hook_report_end(struct vouch_call *call, uint64_t first_epoch);

#endif
