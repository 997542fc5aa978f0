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
	ROW(FALSE_FENCING, "false fencing with k=0", \
	    "accepting data loss while a primary with `k=0` is only suspended") \
	ROW(ASSERTED_MAJORITY, "an assertion in place of a majority", \
	    "`vouch assert-down` in place of a majority") \
	ROW(BUDGET, "more than k members have lost their storage", \
	    "at most `k` members have lost or reverted their storage") \
	ROW(COLD_START, "a rollback at a restart of all nodes", \
	    "no online member has reached a primary") \
	ROW(RESUMED_PRIMARY, "lost storage beside a resumed primary", \
	    "a replaced primary resumes")
/* clang-format on */

#define EXCUSE_ID(id, name, words) EXCUSE_##id,
enum excuse { NO_EXCUSE, EXCUSES(EXCUSE_ID) };

/* Returns true if there has been a primary whose grant needed no majority. */
int oracle_has_minority_grant(void);
int oracle_was_promoted_last(int node);
int oracle_is_acknowledged(int commit);
/* Call this before a fault replaces the node's disk or data directory. */
void oracle_storage_lose(int node, int is_reverted);

/* --- budget.c --- */

/* Returns the excuse that lost storage gives at present, if any. */
enum excuse budget_excuse(void);
/* Finds the members that have caught up. Call this every few seconds. */
void budget_review(void);
void budget_storage_lose(int node, int is_reverted);
/* A grant or an amendment names that k, or the last primary has used it. */
/* Returns the members that have lost their storage, and are not verified. */
unsigned budget_lost(void);
/* Returns true if a node's Pacemaker has survived a false fencing. */
int budget_has_survivor(void);
void budget_grant(int k);
void budget_acknowledgement(int k);
void budget_attempt_begin(int node);
/* The node acts on what the members that are online know. */
void budget_decision(int node);
/* That node responds to this one. If only its site has had the last primary,
 * this site acts on what the online members of that site know. */
void budget_site_response(int node);
void budget_false_fencing(int node);
/* The node's agent can no longer tell that the member is verified. */
void budget_interrupt(int node);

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

/* --- surroundings/releases.c --- */

/* The nodes whose grants need no majority. */
extern unsigned storing_none;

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
