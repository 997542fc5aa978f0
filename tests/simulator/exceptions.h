/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cases in which the manual promises less, and the oracle demands less. */
#ifndef VOUCH_SIMULATOR_EXCEPTIONS_H
#define VOUCH_SIMULATOR_EXCEPTIONS_H

/* --- outages.c --- */

enum outage_cause {
	CAUSE_REINSTALL,
	CAUSE_ROLLBACK,
	CAUSE_BACKUP,
	CAUSE_MANUAL_START,
	CAUSE_MANUAL_PROMOTION,
	CAUSE_NO_MANAGER,
	CAUSE_TIMELINE_REUSED,
	CAUSE_STATE_FILE,
	CAUSES
};

/* Call this when the cause has taken effect. */
void outage_cause_add(enum outage_cause cause);
/* Returns a cause for which the manual states that veto, or NULL. */
const char *outage_excuse(unsigned rule);

/* --- manual_primary.c --- */

/* Call this when a server begins to accept writes without vouch. */
void manual_primary_begin(int node);
/* Call these around each monitor, start, demotion and stop of the agent. */
void manual_action_begin(int node, int is_start);
void manual_action_end(int node);
/* Returns true if vouch must keep the commits of that run of a server. */
int manual_run_is_covered(unsigned id);

/* --- surroundings/state_files.c --- */

/* Returns true if a file was damaged that no node can replace. */
int state_files_lack_proof(void);
/* Takes the manual's next step while no node is provable. */
void state_files_repair(void);

/* --- liveness.c --- */

struct vouch_evidence;

/* Call this with the evidence of each `vouch check`. */
void liveness_evidence_add(const struct vouch_evidence *evidence);
/* Runs `vouch check` on each node. Returns one that it permits, or SIM_NO_NODE.
 */
int provable_find(void);
/* Returns true if each other node streams from a primary that vouch promoted.
 */
int cluster_is_streaming(void);
/* Both repair nothing, and fail unless the cluster recovers by itself. */
void cluster_expect_commits(void);
void cluster_expect_streaming(int k);

#endif
