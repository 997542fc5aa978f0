/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A notice is what a node publishes to the nodes of both sites. It is a small
 * signed file in the state directory, and the node's server hands it to the
 * members' role. So the sites need no other connection than PostgreSQL's, and
 * no node can change anything at the other site. The seal that `vouch site
 * seal` writes is such a notice, too.
 */
#ifndef VOUCH_RECORDS_SITES_SITE_STATE_H
#define VOUCH_RECORDS_SITES_SITE_STATE_H

#include "common/shape.h"
#include "cluster/cluster.h"
#include "kernel/facts/site.h"
#include "kernel/facts/witness.h"
#include "records/authority/cluster_records.h"

#define VOUCH_SITE_HOLDER "site."
/* The request of such a grant. */
#define VOUCH_CEDED_BY_MOVE VOUCH_CEDED "move"
#define VOUCH_CEDED_BY_FILE VOUCH_CEDED "file"
#define VOUCH_CEDED_REPLACED VOUCH_CEDED "replaced"
#define VOUCH_CEDED_AT_JOIN VOUCH_CEDED "join"
#define VOUCH_TAKEN_BY_SEAL VOUCH_TAKEN "seal"
#define VOUCH_TAKEN_WITH_LOSS VOUCH_TAKEN "loss"

enum { VOUCH_SITE_NAME_MAX = 32, VOUCH_SITE_MEMBERS_SIZE = 4096 };

struct vouch_site_standing {
	enum vouch_site_role role;
	uint64_t epoch;			 /* the highest that was used */
	uint64_t in_cluster;		 /* ... that the cluster has */
	struct vouch_cluster_grant last; /* the newest that stands */
	/* Its epoch, or a later one that a void grant follows: an older CIB
	 * may lack that grant. */
	uint64_t followed;
	/* The same as last among those to members; epoch 0: none. */
	struct vouch_cluster_grant held;
	struct vouch_site_branch branch;
};

struct vouch_site_notice {
	char database[VOUCH_NAME_SIZE];
	uint64_t system_id;
	char site[VOUCH_NAME_SIZE], other[VOUCH_NAME_SIZE];
	char node[VOUCH_NAME_SIZE];
	char members[VOUCH_SITE_MEMBERS_SIZE]; /* of its own site */
	uint64_t at_ms; /* by the node's clock, for people */
	uint64_t run;	/* of its server, when the node had just asked it */
	/* The servers of the other site that the node had reached before it
	 * read its records, as " NODE=RUN;" each. */
	char reached[VOUCH_SITE_MEMBERS_SIZE];

	struct vouch_site_state state; /* of its site */
	uint64_t wal_epoch;	       /* the newest in the node's WAL */
	int is_sure;		       /* that its site was not replaced */
	int is_confirming; /* an operator there is asked to confirm a loss */
	uint64_t intent;   /* the id of that question */
	/* As in struct vouch_generation, and the node's own testimony. */
	uint64_t doubted, generation;
	int is_primary;
	char source[VOUCH_NAME_SIZE]; /* whom it streams from, if not from its
					 own primary */
	int streams;

	int wishes_move;    /* an operator at its site has requested it */
	uint64_t ready_for; /* the other site's epoch that it would take over
			       from */
	char hindrance[VOUCH_TEXT_SIZE]; /* ... or why it would not */

	/* Its site has ceded `epoch`, and its WAL ends in this record. 0: no
	 * seal. */
	uint64_t seal_epoch;
	uint32_t seal_timeline, seal_crc;
	uint64_t seal_lsn;
	int lacks_seal; /* it is due, but a pushed CIB may have removed it */

	uint64_t password; /* the last round of vouch password on the node */
};
extern const struct vouch_shape vouch__site_notice_shape;

/* clang-format off */
#define VOUCH_SITE_FIELD(s, f, key) VOUCH_OPTIONAL(s, f, key, U64)
#define VOUCH_SITE_ENUM(s, f, key, table)                                      \
	{ VOUCH_ROW(s, f, key, ENUM), .may = VOUCH_MAY_LACK,                   \
	  .names = &vouch__names_##table }
#define VOUCH_SITE_BRANCH_FIELDS(s, f)                                         \
	VOUCH_SITE_FIELD(s, f.id, "branch"),                                   \
	VOUCH_SITE_FIELD(s, f.parent, "parent"),                               \
	VOUCH_SITE_FIELD(s, f.named, "named"),                                 \
	VOUCH_SITE_FIELD(s, f.named_epoch, "named_epoch"),                     \
	VOUCH_SITE_FIELD(s, f.since, "since")
/* All but the role and the epoch, which every stored state has. */
#define VOUCH_SITE_STATE_FIELDS(s, f)                                          \
	VOUCH_SITE_ENUM(s, f.cession, "cession", site_cession),                \
	VOUCH_SITE_FIELD(s, f.held, "held"),                                   \
	VOUCH_SITE_ENUM(s, f.has_branch, "has_branch", answer),                \
	VOUCH_SITE_BRANCH_FIELDS(s, f.branch)
/* clang-format on */

/* What one node of either site answered. */
struct vouch_site_answer {
	enum vouch_site_reach reach;
	int answers; /* its server does */
	int is_writable;
	uint64_t position, replayed;
	/* The start of its server. It is only compared for equality. */
	uint64_t run;
	int has_notice;	    /* that is well signed; else it is all zero */
	int is_of_this_run; /* written since its server started */
	/* By its own clock, a monitor wrote it lately. That is for people. */
	int is_recent;
	struct vouch_site_notice notice;
	struct vouch_error why; /* there is no answer, or no notice */
};

/* From grants and notices to the kernel's facts about two sites, and back.
 * Pure, so that the explorer runs the same code. */

/* The standing by these grants, of which the first `from_cluster` are the
 * CIB's. `kept`: the branch of the record of the sites, which outlasts its
 * grant. Returns false if no grant stands. Reorders the grants. */
int vouch__site_standing_of(struct vouch_cluster_grant *grants, uint32_t count,
			    uint32_t from_cluster,
			    const struct vouch_site_branch *kept,
			    struct vouch_site_standing *standing);
struct vouch_site_state
vouch__site_state_of(const struct vouch_site_standing *standing);

/* A branch's id has 48 bits, so that a grant's request can hold three. */
#define VOUCH_SITE_ID_MASK UINT64_C(0xffffffffffff)

/* The branch on which the site of these facts is after it has taken over by a
 * seal, or confirmed a loss. */
struct vouch_site_branch
vouch__site_branch_after(const struct vouch_sites_facts *facts, int by_seal);
/* The request of that claim's grants, which names the branch. Returns false if
 * it does not fit. */
int vouch__site_request(const struct vouch_site_branch *branch, int by_seal,
			char request[VOUCH_NAME_SIZE]);

/* Keeps in facts->other whichever state has the higher epoch. */
void vouch__site_hear(struct vouch_sites_facts *facts,
		      const struct vouch_site_state *state);
/* Adds one node of the other site. `node` and `run`: this node, and the start
 * of its server. */
void vouch__site_peer_add(struct vouch_sites_facts *facts,
			  const struct vouch_site_answer *answer,
			  const char *node, uint64_t run);
/* Adds one node of this site, which has that index among the members. */
void vouch__site_neighbour_add(struct vouch_sites_facts *facts,
			       const struct vouch_site_answer *answer,
			       uint8_t index, uint64_t own_position);

/* After an older CIB was pushed, the facts are stale until this node or a
 * neighbour has seen the newer CIB, or all members have reported since the
 * push. `answers`: of this site's `count` members. `generation`: this node's.
 */
void vouch__site_doubt_add(struct vouch_sites_facts *facts,
			   const struct vouch_site_answer *answers,
			   uint32_t count, uint32_t here, uint64_t doubted,
			   uint64_t generation);

/* What this site's members testify, in the order of the configuration. An
 * offline member has only the announcement that another member reports. */
struct vouch_site_reports {
	uint32_t count;
	uint8_t is_online[VOUCH_NODES_MAX];
	struct vouch_node_witness nodes[VOUCH_NODES_MAX];
	uint8_t is_intact[VOUCH_NODES_MAX]; /* its journal */
};

/* Sets is_intact of the verified members. Returns true if they are too few, and
 * the kernel may find another journal intact. */
int vouch__site_verified_mark(struct vouch_site_reports *reports);
/* Sets is_intact of the other members, by the evidence of a promotion. That
 * evidence is changed, and is of no use for a decision afterwards. */
void vouch__site_journals_judge(struct vouch_site_reports *reports,
				struct vouch_evidence *evidence);
/* Sets the facts of rule 763. The facts must have their peers. */
void vouch__site_witnesses_set(struct vouch_sites_facts *facts,
			       const struct vouch_site_reports *reports);
/* Returns true if the other site has a primary. */
int vouch__site_sees_primary(const struct vouch_sites_facts *facts);
/* Returns true if rule 763 will also hold after that primary has sealed. */
int vouch__site_remembers_alone(const struct vouch_sites_facts *facts,
				const struct vouch_site_reports *reports);

/* Has a removed site taken over, or may it be about to? */
int vouch__site_has_claim(const struct vouch_sites_facts *facts);

/* May this node's notice count as fresh at the other site? Not while an
 * operator is asked here, nor while this node's records may be behind (P6-A1).
 */
int vouch__site_may_echo(const struct vouch_sites_facts *facts,
			 int is_confirming);
/* Notes that the writer had reached that server before it read its records. */
void vouch__site_echo_add(struct vouch_site_notice *notice, const char *node,
			  uint64_t run);

#endif
