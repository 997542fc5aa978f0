/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The cases in which the manual promises less, and the oracle demands less. */
#ifndef VOUCH_SIMULATOR_EXCEPTIONS_H
#define VOUCH_SIMULATOR_EXCEPTIONS_H

/* --- oracle.c --- */

/*
 * Each excuse for a lost commit or a split brain has its name in the summary,
 * and the words of contrib/doc/guarantee.md that state it. test_excuses finds
 * those words in that page, and runs a script for each excuse.
 */
/* clang-format off */
#define EXCUSES(ROW) \
	ROW(ACCEPTED_LOSS, "an operator accepted data loss", \
	    "[accept data loss](data-loss.md)") \
	ROW(READ_WITHOUT_MODULE, "a read without the server module", \
	    "With synchronous replication and the [server module]") \
	ROW(MANUAL_PRIMARY, "a manual primary that no agent reported", \
	    "starting or promoting a server manually") \
	ROW(ROLLBACK, "a rollback that no recorded position shows", \
	    "a virtual machine that you roll back to a snapshot") \
	ROW(FALSE_FENCING, "false fencing with k=0", \
	    "on a suspended machine with `k=0`, if you accept data loss") \
	ROW(ERASED_SUCCESSOR, "false fencing, and an erased successor with k=0", \
	    "successor that continues with `k=0`, and loses its disk")
/* clang-format on */

/* Returns true if there has been a primary whose grant needed no majority. */
int oracle_has_minority_grant(void);
int oracle_was_promoted_last(int node);

/* --- outages.c --- */

enum outage_cause {
	CAUSE_REINSTALL,
	CAUSE_ROLLBACK,
	CAUSE_BACKUP,
	CAUSE_MANUAL_START,
	CAUSE_MANUAL_PROMOTION,
	CAUSE_PROMOTION_BESIDE_CLAIM,
	CAUSE_START_BESIDE_SUCCESSOR,
	CAUSE_MINORITY_GRANT,
	CAUSE_RIVAL_HISTORIES,
	CAUSE_PUSH_BEFORE_REJOIN,
	CAUSE_NO_MANAGER,
	CAUSE_TIMELINE_REUSED,
	CAUSE_UNADMITTED_REJOINS,
	CAUSE_STATE_FILE,
	CAUSES
};

/* Call this when the cause has taken effect. */
void outage_cause_add(enum outage_cause cause);
int outage_follows_manual_start(void);
/* Returns true if that node's CIB ends with another node's open claim. */
int has_open_rival_claim(int node);
/* Returns a cause for which the manual states that veto, or NULL. */
const char *outage_excuse(unsigned rule);

/* --- manual_primary.c --- */

/* Call this when a server begins to accept writes without vouch. */
void manual_primary_begin(int node);
void manual_primary_stop(int node);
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
