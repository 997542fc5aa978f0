/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a verdict is: a list of findings, one or more per rule, each with the
 * facts it used. A verdict of zero bytes is a veto (P6-F1).
 */
#ifndef VOUCH_KERNEL_VERDICT_H
#define VOUCH_KERNEL_VERDICT_H

#include <stdint.h>
#include "kernel/facts/evidence.h"

enum { VOUCH_FINDINGS_MAX = 768, VOUCH_USED_MAX = 6 };

enum vouch_outcome {
	VOUCH_UNPROVEN = 0,
	VOUCH_HOLDS = 1,
	/* A route that is not open here, or a rule that does not apply. It
	 * blocks nothing by itself and proves nothing either. */
	VOUCH_NOT_USED = 2,
};

/*
 * Why a finding came out as it did. The texts are for people and stand beside
 * the codes so that no renderer has to reason: @n and @m are the finding's
 * nodes, @a @b @c its values as numbers, @A and @B the first two as LSNs.
 * The last column says what would have to become true for a permit.
 */
#define VOUCH_CLUSTER_REASONS(X)                                               \
	X(NONE, "no rule was evaluated", "")                                   \
	/* form */                                                             \
	X(FORM_OK, "the evidence is well-formed", "")                          \
	X(FORM_BAD, "the evidence is malformed", "collect the evidence again") \
	X(REQUEST_OK, "the request has an id and an origin", "")               \
	X(REQUEST_BAD, "the request has no id or no origin",                   \
	  "repeat the request with an id and an origin")                       \
	X(AUTHORIZED, "the request is authorized", "")                         \
	X(NOT_AUTHORIZED, "no operator has authorized the promotion of @n",    \
	  "authorize @n for the next epoch")                                   \
	X(ADOPTED, "the database was adopted, and its newest epoch is @a", "") \
	X(NOT_ADOPTED, "the database was never adopted",                       \
	  "on the running primary, run: vouch adopt")                          \
	X(CLASS_OK, "every member is a full cluster node", "")                 \
	X(CLASS_BAD, "@n is a remote node, guest node or bundle",              \
	  "run the database on full cluster nodes")                            \
	X(CLASS_UNKNOWN, "@n is not a node of this cluster",                   \
	  "add @n to the cluster")                                             \
	X(GRANTS_AGREE, "all records of the grants agree", "")                 \
	X(GRANTS_DISAGREE, "two records of epoch @a disagree (@n, @m)",        \
	  "find out which record of epoch @a is wrong, and remove it")         \
	/* view */                                                             \
	X(NO_MANAGER, "does not apply without a cluster manager", "")          \
	X(VIEW_SEEN,                                                           \
	  "the cluster state was read before and after the other evidence",    \
	  "")                                                                  \
	X(VIEW_MISSING, "the cluster state could not be read",                 \
	  "the cluster manager on this node responds")                         \
	X(VIEW_SAME,                                                           \
	  "the cluster state did not change while evidence was collected", "") \
	X(VIEW_CHANGED,                                                        \
	  "the cluster state changed while evidence was collected",            \
	  "retry when the membership and the CIB are stable")                  \
	X(VIEW_ORDER,                                                          \
	  "@n was not queried between the two reads of the cluster state",     \
	  "collect the evidence again")                                        \
	X(QUORATE, "the partition has quorum", "")                             \
	X(NOT_QUORATE, "the partition has no quorum",                          \
	  "enough nodes join for quorum")                                      \
	X(FENCING_ON, "fencing is enabled", "")                                \
	X(FENCING_OFF, "fencing is not enabled",                               \
	  "configure fence devices, and set stonith-enabled=true "             \
	  "(fencing-enabled since Pacemaker 3.0.2)")                           \
	X(PEERS_SEEN, "no other partition can have quorum", "")                \
	X(PEER_NEVER_SEEN,                                                     \
	  "@n has not been seen since Corosync started here, and with "        \
	  "two_node it may have been promoted alone",                          \
	  "@n joins the cluster")                                              \
	X(PEER_LOST,                                                           \
	  "@n is unreachable and not known to be powered off; with two_node "  \
	  "it has quorum alone, and may be promoted",                          \
	  "@n joins the cluster, or is fenced")                                \
	X(CANDIDATE_MEMBER, "@n is an online, clean cluster member", "")       \
	X(CANDIDATE_NOT_MEMBER, "@n is not an online, clean cluster member",   \
	  "@n joins the cluster")                                              \
	/* live contradiction */                                               \
	X(NONE_WRITABLE, "no reachable node accepts writes", "")               \
	X(WRITABLE, "@n accepts writes", "stop or demote the server on @n")    \
	X(ANSWER_UNCLEAR,                                                      \
	  "@n responds, but does not report whether it accepts writes",        \
	  "stop or repair the server on @n")                                   \
	X(ANSWER_FOREIGN, "a different server responds at the address of @n",  \
	  "correct the address of @n, or stop the server at that address")     \
	X(NONE_PROMOTING, "no other promotion is in progress", "")             \
	X(PROMOTING, "a promotion is in progress on @n",                       \
	  "the promotion attempt on @n finishes")                              \
	X(PROMOTING_UNCLEAR,                                                   \
	  "@n does not report whether it is being promoted",                   \
	  "@n reports its complete state")                                     \
	/* exclusion */                                                        \
	X(HOLDERS_KNOWN, "@n is the holder of the last epoch, @a", "")         \
	X(HOLDER_UNKNOWN, "no record names the holder of epoch @a",            \
	  "a member that has the record of epoch @a responds")                 \
	X(IS_CANDIDATE,                                                        \
	  "the holder is the candidate itself, and is in recovery", "")        \
	X(SEALED, "@n sealed epoch @a and has not been started since", "")     \
	X(SEAL_ABSENT, "@n has no seal for epoch @a", "shut @n down cleanly")  \
	X(SEAL_STALE, "the seal is for epoch @b, but @n holds epoch @a",       \
	  "shut @n down cleanly")                                              \
	X(SEAL_BROKEN, "@n was restarted after it wrote its seal",             \
	  "shut @n down cleanly")                                              \
	X(SEAL_ACTIVE, "the resource is not known to be stopped on @n",        \
	  "@n leaves the cluster cleanly, or is fenced")                       \
	X(FENCED, "a fence device powered @n off after it last held epoch @a", \
	  "")                                                                  \
	X(FENCED_WATCHDOG,                                                     \
	  "the watchdog timeout of @n has expired, and watchdog=accept is "    \
	  "set",                                                               \
	  "")                                                                  \
	X(FENCING_UNREAD, "the fencing history could not be read",             \
	  "the fencer on this node responds")                                  \
	X(FENCING_NO_SNAPSHOT,                                                 \
	  "this node did not record the fencing history while @n held epoch "  \
	  "@a",                                                                \
	  "an operator asserts that @n is down, or @n responds as a standby")  \
	X(FENCING_NONE, "@n has not been fenced since it last held epoch @a",  \
	  "fence @n, or assert that it is down")                               \
	X(FENCING_STALE, "the fencing of @n is older than its epoch @a",       \
	  "fence @n, or assert that it is down")                               \
	X(FENCING_PENDING, "fencing of @n is pending",                         \
	  "the pending fencing of @n finishes")                                \
	X(FENCING_FAILED, "fencing of @n failed",                              \
	  "fence @n, or assert that it is down")                               \
	X(FENCING_ON_AGAIN, "@n was powered on after it was fenced",           \
	  "@n is fenced again, or responds as a standby")                      \
	X(FENCING_HUMAN,                                                       \
	  "fencing of @n was confirmed manually, not by a fence device",       \
	  "fence @n, or assert that it is down")                               \
	X(FENCING_WATCHDOG,                                                    \
	  "the fencing of @n may be only an expired watchdog timeout",         \
	  "fence @n with a power device, or accept watchdog fencing")          \
	X(FENCING_EXECUTOR,                                                    \
	  "the fence device of @n is not known to cut the power",              \
	  "fence @n with a device that is known to cut the power; to check "   \
	  "the devices, run: vouch doctor")                                    \
	X(FENCED_PRESENT, "@n was fenced, but is a cluster member again",      \
	  "@n responds as a standby, or leaves the cluster")                   \
	X(FENCED_UNCLEAN,                                                      \
	  "@n was fenced, but Pacemaker reports it as unclean",                \
	  "Pacemaker reports @n as clean")                                     \
	X(ATTESTED, "@n responds as a standby, with the expected incarnation", \
	  "")                                                                  \
	X(ATTESTED_STOPPED,                                                    \
	  "the resource agent stopped the server on @n after its last start",  \
	  "")                                                                  \
	X(ATTEST_NOT_MEMBER, "@n is not in this partition",                    \
	  "@n joins the cluster and responds as a standby")                    \
	X(ATTEST_ABSENT, "@n does not respond", "@n responds as a standby")    \
	X(ATTEST_IN_FLIGHT, "a resource operation is pending on @n",           \
	  "the operation on @n finishes")                                      \
	X(ATTEST_OPEN,                                                         \
	  "the outcome of the promotion of @n to epoch @a is unknown",         \
	  "the resource agent on @n reports the outcome, or @n is fenced")     \
	X(ATTEST_INCARNATION, "@n responds with a different incarnation",      \
	  "fence @n, or assert that it is down")                               \
	X(ASSERTED, "an operator asserts that @n is down", "")                 \
	X(ASSERTED_CONFIRMED,                                                  \
	  "an operator confirmed to the fencer that @n is down", "")           \
	X(NOT_ASSERTED,                                                        \
	  "no operator has asserted that @n is down for epoch @a",             \
	  "if you know that @n is powered off, assert that it is down")        \
	X(ASSERTED_PRESENT,                                                    \
	  "an operator asserts that @n is down, but @n may be in this "        \
	  "partition",                                                         \
	  "fence @n, or stop the cluster services on @n")                      \
	X(CONFIRMED_UNCLEAN,                                                   \
	  "fencing of @n was confirmed manually, but @n is not offline and "   \
	  "clean, and may have run since",                                     \
	  "fence @n; or, if you know that @n is powered off, confirm or "      \
	  "assert that again")                                                 \
	X(EXCLUDED, "@n cannot write", "")                                     \
	X(OTHERS_NONE, "there is no other node to check", "")                  \
	X(OTHER_QUIET, "@n holds no grant and cannot write", "")               \
	X(OTHER_CLEAN, "@n holds no grant, and is offline and clean", "")      \
	X(OTHER_ASSERTED, "an operator asserts that @n is down", "")           \
	X(OTHER_UNCLEAN, "Pacemaker reports @n as unclean",                    \
	  "@n is fenced, or responds")                                         \
	X(OTHER_UNKNOWN, "it is unknown whether PostgreSQL runs on @n",        \
	  "@n responds or leaves the cluster cleanly, or an operator "         \
	  "asserts that it is down")                                           \
	/* coverage */                                                         \
	X(ORDER_OK,                                                            \
	  "the WAL positions were read after exclusion was established", "")   \
	X(ORDER_EARLY,                                                         \
	  "the WAL position of @n was read before exclusion was established",  \
	  "collect the evidence again")                                        \
	X(ROWS_EARLY,                                                          \
	  "vouch's tables on @n were read before exclusion was established",   \
	  "collect the evidence again")                                        \
	X(SEAL_REACHED, "the WAL of @n ends with the sealed record at @A", "") \
	X(SEAL_OTHER_RECORD,                                                   \
	  "the WAL record of @n at @A is not the sealed record",               \
	  "the candidate has all the WAL up to the seal")                      \
	X(SEAL_NOT_LAST,                                                       \
	  "the WAL of @n ends at @A, but the sealed WAL ends at @B",           \
	  "promote a node whose WAL ends with the sealed record")              \
	X(SEAL_NONE, "no seal marks the end of the WAL", "")                   \
	X(INTERSECTS,                                                          \
	  "@a of @b members responded, which is enough with k = @c", "")       \
	X(CONTRACT_UNKNOWN, "@n has no record of the contract in force",       \
	  "promote a node that has replayed the contract")                     \
	X(CONTRACT_UNPINNED,                                                   \
	  "the contract of epoch @a was not set on the primary's command "     \
	  "line",                                                              \
	  "the resource agent starts the holder once")                         \
	X(CONTRACT_NO_ROW, "@n is on timeline @a, which has no epoch record",  \
	  "promote a node that has replayed the epoch record")                 \
	X(CONTRACT_ASYNC,                                                      \
	  "replication was asynchronous (k = 0), so only the holder is "       \
	  "known to have every acknowledged commit",                           \
	  "@n responds and is promoted again, or seals its WAL")               \
	X(INTERSECT_SHORT,                                                     \
	  "only @a of @b members can prove their WAL position; with k = @c, "  \
	  "an acknowledged commit may be on none of them",                     \
	  "@n responds")                                                       \
	X(INTERSECT_AMNESIA,                                                   \
	  "@n has a new incarnation that is not yet admitted (@a of @b "       \
	  "members qualify, k = @c)",                                          \
	  "another member responds, or the holder admits @n")                  \
	X(INTERSECT_UNREAD,                                                    \
	  "@n has not yet read its local WAL to the end (@a of @b members "    \
	  "qualify, k = @c)",                                                  \
	  "@n finishes reading its local WAL")                                 \
	X(INTERSECT_SET_BACK,                                                  \
	  "@n once had more WAL than it has now, so it was rolled back (@a "   \
	  "of @b members qualify, k = @c)",                                    \
	  "another member responds, or the holder admits @n again")            \
	X(INTERSECT_NOTE_UNREAD,                                               \
	  "the WAL positions that peers recorded for @n cannot be read (@a "   \
	  "of @b members qualify, k = @c)",                                    \
	  "another member responds, or the holder returns")                    \
	X(BEHIND, "@n has WAL up to @A, but @m has WAL up to @B",              \
	  "promote @m instead")                                                \
	X(SAME_HOLDER, "@n itself held epoch @a, and has all its WAL", "")     \
	X(NOT_HOLDER, "@n did not hold epoch @a", "")                          \
	X(HOLDER_AMNESIA, "@n held epoch @a with a different incarnation",     \
	  "promote a member that has the acknowledged commits")                \
	X(HOLDER_SHORT, "the WAL of @n ends at @A, but once reached @B",       \
	  "restore the WAL of @n, or promote another member")                  \
	X(HOLDER_SET_BACK,                                                     \
	  "@n once had more WAL than it has now, or its earlier WAL "          \
	  "position cannot be read",                                           \
	  "promote another member")                                            \
	X(HOLDER_NO_RECORD, "@n has no record of its highest WAL position",    \
	  "promote another member")                                            \
	X(HOLDER_FEW,                                                          \
	  "only @a of @b nodes confirm that no later epoch exists",            \
	  "more members respond")                                              \
	X(HOLDER_ON_RECORD,                                                    \
	  "@n was the last primary and has all its WAL, and no later "         \
	  "promotion is recorded",                                             \
	  "")                                                                  \
	X(COVERED,                                                             \
	  "@n has every commit that was acknowledged under the contracts in "  \
	  "its WAL",                                                           \
	  "")                                                                  \
	X(NONE_AHEAD, "no reachable node is ahead of @n", "")                  \
	X(AHEAD_EPOCH, "@m has reached epoch @b, but @n only epoch @a",        \
	  "promote @m instead")                                                \
	X(AHEAD_UNREAD, "the WAL position of @m is unknown",                   \
	  "@m finishes reading its local WAL, and reports its complete state") \
	X(AHEAD_TIMELINE, "@m is on a newer timeline (@b) than @n (@a)",       \
	  "promote @m instead, or resolve the grant whose outcome is unknown") \
	X(AHEAD_ROWLESS,                                                       \
	  "@m has the timeline number of @n, but epoch @b instead of @a; "     \
	  "without a cluster manager the timelines may differ",                \
	  "stop @m and assert that it is down, or re-clone @m")                \
	X(GRANTS_SATISFIED,                                                    \
	  "coverage also holds for the contract of every newer grant", "")     \
	X(GRANT_UNSATISFIED,                                                   \
	  "epoch @a was granted to @m, and coverage is not proven for its "    \
	  "contract",                                                          \
	  "@m responds, or a node that has reached epoch @a is promoted")      \
	X(NONE_DISOWNED,                                                       \
	  "@n lacks no commit of an epoch that ran without its contract", "")  \
	X(DISOWNED,                                                            \
	  "@m ran without the contract of epoch @a, and @n may lack the "      \
	  "commits that @m acknowledged then",                                 \
	  "@m responds and is promoted again, or seals its WAL")               \
	X(OUTCOME_UNKNOWN,                                                     \
	  "a record of epoch @a has no outcome, so @m may have run without "   \
	  "its contract",                                                      \
	  "collect the evidence again")                                        \
	X(GRANTS_KEPT, "the CIB stores every grant", "")                       \
	X(UNSEEN_NONE,                                                         \
	  "every node responds and has its records, so no unknown epoch "      \
	  "exists",                                                            \
	  "")                                                                  \
	X(UNSEEN_SEALED, "@n sealed its WAL and has not been started since",   \
	  "")                                                                  \
	X(UNSEEN_COVERED,                                                      \
	  "any commit that @n acknowledged in an unknown epoch is on a node "  \
	  "that responds (k = @c)",                                            \
	  "")                                                                  \
	X(UNSEEN_OPEN,                                                         \
	  "@n does not respond or has lost its records; without a cluster "    \
	  "manager it may have held an unknown epoch (@a of @b other "         \
	  "members qualify, k = @c)",                                          \
	  "@n responds as an admitted standby")                                \
	X(OFFER_WEAKER,                                                        \
	  "the configuration has k = @a, but the contract in force has k = "   \
	  "@b; without a cluster manager no other node would learn of the "    \
	  "change",                                                            \
	  "set k to @b, and change the contract later on the running primary") \
	X(OFFER_OK,                                                            \
	  "the server on @n enforces the contract of the new grant (k = @c "   \
	  "of @b)",                                                            \
	  "")                                                                  \
	X(OFFER_UNPINNED,                                                      \
	  "the server on @n does not enforce the contract of the new grant "   \
	  "(k = @c of @b)",                                                    \
	  "restart @n through its resource agent")                             \
	/* lineage */                                                          \
	X(SYSTEM_SAME,                                                         \
	  "all servers that respond have the same system identifier", "")      \
	X(SYSTEM_OTHER, "@n has a different system identifier",                \
	  "re-clone @n from this cluster, or correct its address")             \
	X(LINEAGE_OK, "the timeline histories agree up to the current epoch",  \
	  "")                                                                  \
	X(LINEAGE_BAD, "the timeline history of @n is inconsistent",           \
	  "re-clone @n")                                                       \
	X(LINEAGE_FULL,                                                        \
	  "timeline @a of @n has the maximum number of ancestors, and a "      \
	  "promotion would add one",                                           \
	  "reset the timeline history with pg_upgrade, or with a dump and "    \
	  "restore")                                                           \
	X(LINEAGE_NUMBER,                                                      \
	  "@n and @m have diverged, although both use timeline number @a",     \
	  "rejoin the diverged node")                                          \
	X(LINEAGE_UNRELATED, "@n and @m have no common timeline history",      \
	  "re-clone the node that does not belong to this database")           \
	X(LINEAGE_ROGUE,                                                       \
	  "@n is on timeline @a, which was created without a grant",           \
	  "promote a node whose timeline has a grant, then rejoin @n")         \
	X(LINEAGE_AUTHORISED, "@n is on the timeline of its newest epoch", "") \
	X(READY, "@n is consistent and has replayed all received WAL", "")     \
	X(READY_WHOLE,                                                         \
	  "@n is consistent and has replayed every complete WAL record; the "  \
	  "record at @A is incomplete",                                        \
	  "")                                                                  \
	X(READY_ABSENT, "the candidate @n does not respond",                   \
	  "start the server on @n")                                            \
	X(READY_WRITABLE, "the candidate @n is not in recovery",               \
	  "demote @n, which accepts writes without a grant")                   \
	X(READY_UNREAD, "@n has not yet read its local WAL to the end",        \
	  "wait until @n has read its local WAL")                              \
	X(READY_PAUSED, "WAL replay is paused on @n, or its state is unknown", \
	  "call pg_wal_replay_resume() on @n")                                 \
	X(READY_BEHIND, "@n has replayed its WAL only up to @A of @B",         \
	  "wait until @n has replayed its WAL")                                \
	X(READY_CHECKSUM,                                                      \
	  "@n has checksum failures, or does not report their number",         \
	  "check the storage of @n, and promote another member")               \
	X(READY_UNPINNED,                                                      \
	  "the server on @n was not started by its resource agent",            \
	  "restart @n through its resource agent")                             \
	X(TOO_MANY, "the verdict has too many findings",                       \
	  "reduce the number of nodes")                                        \
	X(VIEW_REPLACED, "the CIB was replaced, and may lack newer grants",    \
	  "start the server on the last primary, which restores its grant")    \
	X(FENCED_BACK,                                                         \
	  "a fence device powered @n off after it last held epoch @a; @n is "  \
	  "back, but its server has not been started",                         \
	  "")                                                                  \
	X(INTERSECTS_STOPPED,                                                  \
	  "@a of @b members qualify, which is enough with k = @c; one is "     \
	  "@m, which was shut down cleanly and acknowledged nothing that @n "  \
	  "lacks",                                                             \
	  "")                                                                  \
	X(READY_TEXT_ORDER,                                                    \
	  "@n has a different collation version than the last primary, so "    \
	  "its unique indexes could accept duplicates",                        \
	  "promote a node with the last primary's collation version, or "      \
	  "accept the difference and REINDEX afterwards")                      \
	X(OTHERS_EXCLUDED, "no former primary other than @n can write", "")     \
	X(UNVERIFIED,                                                          \
	  "@n has not caught up with a primary since its restart, and may "    \
	  "have been reverted to a snapshot",                                  \
	  "every member responds")

#ifdef VOUCH_CLUSTER_RULES_ONLY
#define VOUCH_REASONS(X) VOUCH_CLUSTER_REASONS(X)
#else
#define VOUCH_REASONS(X) \
	VOUCH_CLUSTER_REASONS(X) \
	VOUCH_CLAIM_REASONS(X) \
	VOUCH_WITNESS_REASONS(X) \
	VOUCH_HISTORY_REASONS(X) \
	VOUCH_BRANCH_REASONS(X) \
	VOUCH_SITE_REASONS(X)
#endif

enum vouch_reason {
#define VOUCH_REASON_ENUM(name, text, unblock) VOUCH_R_##name,
	VOUCH_REASONS(VOUCH_REASON_ENUM)
#undef VOUCH_REASON_ENUM
		VOUCH_REASON_COUNT
};

/*
 * The facts that findings cite: where in the evidence, how to show the value,
 * and where the value came from.
 */
enum vouch_value_kind {
	VOUCH_VALUE_NUMBER,
	VOUCH_VALUE_LSN,
	VOUCH_VALUE_ANSWER,
	VOUCH_VALUE_CONDITION,
	VOUCH_VALUE_NODE,
	VOUCH_VALUE_EXECUTOR,
	VOUCH_VALUE_OUTCOME, /* of a grant */
	VOUCH_VALUE_OPERATION,
	VOUCH_VALUE_RESULT, /* of an operation */
};

#define VOUCH_CITED(X)                                                         \
	X(QUORATE, "quorate", ANSWER, "libquorum")                             \
	X(RING, "ring sequence", NUMBER, "libquorum")                          \
	X(CIB_EPOCH, "configuration epoch", NUMBER, "CIB")                     \
	X(FENCING_ENABLED, "fencing enabled", ANSWER, "CIB")                   \
	X(MEMBER, "member of this view", ANSWER, "libquorum")                  \
	X(ONLINE, "online", ANSWER, "CIB status")                              \
	X(UNCLEAN, "unclean", ANSWER, "CIB status")                            \
	X(EVER_SEEN, "ever seen", ANSWER, "cmap")                              \
	X(PROBE, "live probe", CONDITION, "SQL")                               \
	X(IN_RECOVERY, "in recovery", ANSWER, "SQL")                           \
	X(PROMOTING, "promotion in flight", ANSWER, "SQL")                     \
	X(DURABLE_END, "durable end of the log", LSN, "SQL")                   \
	X(WHOLE_END, "end of the last whole record", LSN, "log of the candidate") \
	X(REPLAYED, "replayed", LSN, "SQL")                                    \
	X(TIMELINE, "timeline", NUMBER, "SQL")                                 \
	X(EPOCH_ROW, "newest epoch in its log", NUMBER, "SQL")                 \
	X(LOG_EXHAUSTED, "own log read to its end", ANSWER, "SQL")             \
	X(REPLAY_PAUSED, "replay paused", ANSWER, "SQL")                       \
	X(CHECKSUMS, "no checksum failure", ANSWER, "SQL")                     \
	X(ADMITTED, "incarnation admitted", ANSWER, "log of the candidate")    \
	X(EPOCH, "epoch", NUMBER, "grants")                                    \
	X(HOLDER, "holder", NODE, "grants")                                    \
	X(GRANT_OUTCOME, "outcome of the grant", OUTCOME, "grants")            \
	X(FENCED_AT, "fencing completed (unix seconds)", NUMBER, "fencer history") \
	X(FENCED_BY, "fencing carried out by", EXECUTOR, "fencer history")     \
	X(FENCED_BEFORE, "stood in the journalled snapshot", ANSWER, "journal") \
	X(SNAPSHOT, "journalled fencing snapshot", CONDITION, "journal")       \
	X(OPERATION, "newest operation", OPERATION, "CIB status")              \
	X(OPERATION_RESULT, "its result", RESULT, "CIB status")               \
	X(SEAL, "seal", CONDITION, "seal record")                              \
	X(SEAL_LSN, "sealed record", LSN, "seal record")                       \
	X(SEAL_CRC, "checksum of the sealed record", NUMBER, "seal record")    \
	X(TAIL_CRC, "checksum of the record there", NUMBER, "log of the candidate") \
	X(TAIL_END, "end of that record", LSN, "log of the candidate")         \
	X(K, "acknowledgements required (k)", NUMBER, "contract in the log")   \
	X(N, "members that may acknowledge (n)", NUMBER, "contract in the log") \
	X(S, "members that answered and count (S)", NUMBER, "SQL")             \
	X(PINNED, "contract pinned on its command line", ANSWER, "running server") \
	X(MARK, "own high-water mark", LSN, "state file")                      \
	X(NOTED, "was seen at", LSN, "note of a member")                       \
	X(SYSTEM_ID, "system identifier", NUMBER, "SQL")                       \
	X(ASSERTION, "asserted down", ANSWER, "operator")                      \
	X(SWITCH_POINT, "timelines part at", LSN, "timeline history")         \
	X(STOPPED_END, "where its log ended when it was stopped", LSN, "its agent") \
	X(TEXT_ORDER, "sorts text as the last primary did", ANSWER, "SQL")

enum vouch_cited {
#define VOUCH_CITED_ENUM(name, text, kind, source) VOUCH_C_##name,
	VOUCH_CITED(VOUCH_CITED_ENUM)
#undef VOUCH_CITED_ENUM
		VOUCH_CITED_COUNT
};

/*
 * Nothing below has a type that a fact has: whatever is written here, the proof
 * sees at once that no fact changed by it. Values keep the 64 bits of the fact
 * that they show.
 */
struct vouch_used {
	uint16_t fact; /* enum vouch_cited */
	uint16_t node; /* VOUCH_NO_NODE: of the whole cluster */
	int64_t value;
};

struct vouch_finding {
	uint16_t rule;
	uint16_t reason;
	uint16_t outcome;
	uint16_t node;	 /* @n */
	uint16_t node_b; /* @m */
	uint16_t used_count;
	int64_t value[3]; /* @a @b @c */
	struct vouch_used used[VOUCH_USED_MAX];
};

struct vouch_verdict {
	/* 1 permits; every other value is a veto. */
	int permitted;
	int64_t epoch; /* the epoch a permit would start */
	uint16_t deciding_rule; /* of a veto: the first rule that failed */
	uint16_t finding_count;
	struct vouch_finding findings[VOUCH_FINDINGS_MAX];
};

#endif /* VOUCH_KERNEL_VERDICT_H */
