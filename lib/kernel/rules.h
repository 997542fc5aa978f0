/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The rules, in the order in which they are applied. Ids are stable and
 * gapped: a rule keeps its number for ever, a new one takes a free one.
 */
#ifndef VOUCH_KERNEL_RULES_H
#define VOUCH_KERNEL_RULES_H

#include "kernel/contracts/obligations.h"
#include "kernel/parts.h"
#include "kernel/scratch.h"

/* One row a rule: its id, its name in the code, whether it must hold or is one route
 * to the obligation that follows, its stable short name, its invariant, and one
 * sentence for people. */
#define VOUCH_CLUSTER_RULES(X)                                                 \
	X(100, FORM, REQUIRED, "form.evidence", "P6-F1",                       \
	  "the evidence is well-formed")                                       \
	X(110, REQUEST, REQUIRED, "form.request", "P6-A3",                     \
	  "the request has an id and an origin")                               \
	X(120, AUTHORIZED, REQUIRED, "form.authorized", "P6-A3",               \
	  "the request is authorized")                                         \
	X(130, ADOPTED, REQUIRED, "form.adopted", "P6-A3",                     \
	  "the database was adopted")                                          \
	X(140, CLASS, REQUIRED, "form.class", "P6-F1",                         \
	  "every member is a full cluster node")                               \
	X(150, GRANTS_AGREE, REQUIRED, "form.grants", "P6-A1",                 \
	  "all records of the grants agree")                                   \
	X(200, VIEW_SEEN, REQUIRED, "view.seen", "P6-F1",                      \
	  "the cluster state is known")                                        \
	X(210, VIEW_SAME, REQUIRED, "view.same", "P6-F1",                      \
	  "the cluster state did not change while evidence was collected")     \
	X(220, QUORATE, REQUIRED, "view.quorate", "P6-A1",                     \
	  "the partition has quorum")                                          \
	X(230, FENCING_ON, REQUIRED, "view.fencing", "P6-A1",                  \
	  "fencing is enabled")                                                \
	X(240, PEERS_SEEN, REQUIRED, "view.peers", "P6-A1",                    \
	  "with two_node, no other partition can have quorum")                 \
	X(250, CANDIDATE_MEMBER, REQUIRED, "view.candidate", "P6-A1",          \
	  "the candidate is an online, clean cluster member")                  \
	X(300, NONE_WRITABLE, REQUIRED, "exclusion.silence", "P6-A1",          \
	  "no reachable node accepts writes")                                  \
	X(305, NONE_PROMOTING, REQUIRED, "exclusion.attempts", "P6-A2",        \
	  "no other promotion is in progress")                                 \
	X(310, HOLDERS, REQUIRED, "exclusion.holders", "P6-A1",                \
	  "every possible holder is known")                                    \
	X(320, E1_SEALED, ROUTE, "exclusion.sealed", "P6-A1",                  \
	  "E1: the holder sealed its epoch and has not been started since")    \
	X(330, E2_FENCED, ROUTE, "exclusion.fenced", "P6-A1",                  \
	  "E2: a fence device powered the holder off after it last held the "  \
	  "epoch")                                                             \
	X(340, E3_ATTESTED, ROUTE, "exclusion.attested", "P6-A1",              \
	  "E3: the holder itself reports that it cannot write")                \
	X(350, E4_ASSERTED, ROUTE, "exclusion.asserted", "P6-A1a",             \
	  "E4: an operator asserts that the holder is down")                   \
	X(360, EXCLUSION, REQUIRED, "exclusion", "P6-A1",                      \
	  "E1, E2, E3 or E4 proves of every possible holder that it cannot "   \
	  "write")                                                             \
	X(370, OTHERS, REQUIRED, "exclusion.others", "P6-A3",                  \
	  "no other node can be writing")                                      \
	X(400, SYSTEM, REQUIRED, "lineage.system", "P6-S2",                    \
	  "all servers have the same system identifier")                       \
	X(410, LINEAGE, REQUIRED, "lineage.history", "P6-S2",                  \
	  "the timeline histories agree")                                      \
	X(420, AUTHORISED_FORK, REQUIRED, "lineage.authorised", "P6-S2",       \
	  "the candidate's timeline was created with a grant")                 \
	X(500, ORDER, REQUIRED, "coverage.order", "P6-S1",                     \
	  "the WAL positions were read after exclusion was established")       \
	X(510, W1_SEALED_LOG, ROUTE, "coverage.sealed", "P6-S1",               \
	  "W1: the candidate's WAL ends with the sealed record")               \
	X(520, W2_INTERSECTION, ROUTE, "coverage.intersection", "P6-S1",       \
	  "W2: enough members report their WAL position (|S| + k > n), and "   \
	  "none is ahead of the candidate")                                    \
	X(530, W3_SAME_HOLDER, ROUTE, "coverage.holder", "P6-S1",              \
	  "W3: the candidate is the holder and has all its WAL")               \
	X(540, COVERAGE, REQUIRED, "coverage", "P6-S1",                        \
	  "W1, W2 or W3 proves that the candidate has every commit that was "  \
	  "acknowledged under the contracts in its WAL")                       \
	X(550, NONE_AHEAD, REQUIRED, "coverage.ahead", "P6-S1",                \
	  "no reachable node is ahead of the candidate")                       \
	X(560, GRANTS_SATISFIED, REQUIRED, "coverage.grants", "P6-S1",         \
	  "coverage also holds for the contract of every newer grant")         \
	X(565, NONE_DISOWNED, REQUIRED, "coverage.disowned", "P6-S1",          \
	  "the candidate's WAL extends beyond every epoch that ran without "   \
	  "its contract")                                                      \
	X(570, UNSEEN, REQUIRED, "coverage.unseen", "P6-S1",                   \
	  "without a cluster manager, no unknown epoch can have a commit "     \
	  "that the candidate lacks")                                          \
	X(580, ENFORCED, REQUIRED, "coverage.enforced", "P6-S1",               \
	  "the candidate's server enforces the contract of the new grant")     \
	X(600, READY, REQUIRED, "visibility.ready", "P6-S3",                   \
	  "the candidate is consistent and has replayed all its WAL")

#ifdef VOUCH_CLUSTER_RULES_ONLY
#define VOUCH_RULES(X) VOUCH_CLUSTER_RULES(X)
#else
#define VOUCH_RULES(X) \
	VOUCH_CLUSTER_RULES(X) \
	VOUCH_CLAIM_RULES(X) \
	VOUCH_WITNESS_RULES(X) \
	VOUCH_HISTORY_RULES(X) \
	VOUCH_BRANCH_RULES(X) \
	VOUCH_SITE_RULES(X)
#endif

enum vouch_rule_id {
#define VOUCH_RULE_ID(id, name, kind, text, invariant, requires)               \
	VOUCH_RULE_##name = id,
	VOUCH_RULES(VOUCH_RULE_ID)
#undef VOUCH_RULE_ID
};

enum vouch_rule_kind {
	VOUCH_RULE_REQUIRED, /* must hold */
	VOUCH_RULE_ROUTE,    /* one way to prove the obligation that follows */
};

/* What people are told of a rule; vouch__decide examines them in this order. */
struct vouch_rule {
	enum vouch_rule_id id;
	enum vouch_rule_kind kind;
	const char *name;      /* short, stable: "exclusion.fenced" */
	const char *invariant; /* "P6-A1" */
	const char *requires;  /* one sentence for people */
};

extern const struct vouch_rule vouch__rules[];
extern const uint32_t vouch__rule_count;

/* NULL when there is no such rule. */
/*@
  assigns \result \from id;
  ensures \result == \null || \result->id == id;
*/
const struct vouch_rule *vouch__rule_find(uint16_t id);

#endif /* VOUCH_KERNEL_RULES_H */
