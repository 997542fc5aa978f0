/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A primary that was reported as fenced may only be suspended. So its standbys
 * disconnect before their positions are read, and do not follow it again (rule
 * 850, P6-S1). A standby that fails to disconnect can only cause a veto.
 */
#ifndef VOUCH_STANDBY_DISCONNECT_H
#define VOUCH_STANDBY_DISCONNECT_H

#include "records/context.h"

enum vouch_disconnect_when {
	VOUCH_DISCONNECT_IF_FENCED,
	VOUCH_DISCONNECT_IF_LOST,
	/* As before, but a primary that runs without Pacemaker is not lost. */
	VOUCH_DISCONNECT_AT_START,
};

/* Disconnects this standby if the cluster has lost the primary of the last
 * grant. Withdraws the disconnection if that node is back as the primary. The
 * server may be stopped. Returns true if this call has disconnected it. */
int vouch__disconnection_review(struct vouch_context *context,
				enum vouch_disconnect_when when,
				struct vouch_deadline deadline);
/* Disconnects the candidate from a primary whose end a notification has
 * recorded. The cluster is not queried. */
void vouch__candidate_disconnect(struct vouch_context *context,
				 struct vouch_deadline deadline);
/* Returns true if this node's journal has a completed promotion of another node
 * after that epoch. */
int vouch__is_replaced(const struct vouch_config *config, uint64_t epoch);
/* Returns VOUCH_E_BUSY if this standby must not follow that primary. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__former_primary_check(
	struct vouch_context *context, const struct vouch_member *member,
	const struct vouch_probe *primary, struct vouch_error *error);

#endif
