/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What can be asked after a veto (P6-F3): whom the evidence would let be
 * promoted, and what the cluster has on record. */
#ifndef VOUCH_RESOURCE_VETO_CHECKS_H
#define VOUCH_RESOURCE_VETO_CHECKS_H

#include "explain/story.h"
#include "resource/agent.h"

/* Another member that the same evidence would permit; empty: none. */
void veto_better_find(const struct vouch_proof *proof,
		      char name[VOUCH_NAME_SIZE]);
/* Would this node be permitted now? `better`: another member that would be, or
 * empty. This node first fetches the WAL that only another standby has. */
int veto_reassess(struct vouch_context *context, struct agent *agent,
		  char better[VOUCH_NAME_SIZE]);
/* Returns true if this node would be permitted once another node's failed
 * promotion is cleaned up. It fetches WAL in the same way. */
int veto_could_replace(struct vouch_context *context, struct agent *agent);
/* States that this vetoed standby would be permitted now, and why the agent
 * checked. */
const char *veto_again_text(const struct agent *agent);
/* Is the newest operation of a node a promote action that failed? `which` NULL:
 * of any node. */
int veto_promote_failed(struct vouch_context *context, struct agent *agent,
			const char *which);
/* Returns true if a failed promotion is that online node's newest operation. */
int veto_is_newest(const struct vouch_cluster_node *node);
/* Returns true if the node's last operation promoted it, or found a primary. */
int veto_was_promoted(struct vouch_context *context, struct agent *agent,
		      const char *node);
/* Returns true if this node has an obstacle other than the running primary. */
int veto_stands(struct vouch_context *context, struct agent *agent,
		const struct vouch_local *local);
/* Cleans up the failed promotion, so that Pacemaker may request it again. */
void veto_failure_forget(struct vouch_context *context, struct agent *agent,
			 const char *node);
/* The same of each node whose failure is answered by now. With on-fail=block
 * Pacemaker would neither monitor, demote nor promote there as long as that is
 * the newest operation, and again once the node was demoted the next time.
 * Returns true if this node has no positive score, which saves a CIB query. */
int veto_past_forget(struct vouch_context *context, struct agent *agent);
/* Collects evidence, and records since when the last primary cannot have
 * written, for the bound of a data loss. */
void veto_end_record(struct vouch_context *context, struct agent *agent);

/* Does this standby follow a primary, while the cluster shows no promotion of
 * it, neither under way nor failed? Then no request is open (P6-F3). */
int veto_is_unasked(struct vouch_context *context, struct agent *agent,
		    const struct vouch_local *local);

/* Is a failed promotion of that node on record, whatever came after it? */
int veto_failure_stands(struct vouch_context *context, struct agent *agent,
			const char *node);

/* Did a member not answer, with whose return the proof may be whole (P6-F3)? */
int veto_awaits_member(const struct vouch_evidence *evidence);

#endif
