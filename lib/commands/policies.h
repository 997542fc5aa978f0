/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The commands that a policy runs, in a background action of the resource
 * agent. Each records why it was refused (authority/policy.h).
 */
#ifndef VOUCH_COMMANDS_POLICIES_H
#define VOUCH_COMMANDS_POLICIES_H

#include "call/call.h"

/* On the primary: changes the contract, if that is due now or within a few
 * seconds. */
void vouch__contract_by_policy(struct vouch_call *call);
/* Lowers the contract before Pacemaker stops the standby, if that needs no
 * restart. This runs in a notification, and never waits for Pacemaker. */
void vouch__contract_lower_early(struct vouch_call *call,
				 struct vouch_deadline deadline);
/* On the primary: adds the invited nodes that have joined to the contract. */
void vouch__additions_complete(struct vouch_call *call);
/* Rejoins this diverged node, or completes a rejoin that the policy began. */
void vouch__rejoin_by_policy(struct vouch_call *call);
/* Has a primary replaced whose commits have been blocked for too long, if a
 * standby can take over. */
void vouch__give_way(const struct vouch_config *config, vouch_tell *log);

#endif
