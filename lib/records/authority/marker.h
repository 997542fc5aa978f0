/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What this node has on record about being the primary.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_MARKER_H
#define VOUCH_RECORDS_AUTHORITY_MARKER_H

#include "common/config.h"
#include "records/context.h"

/* --- the marker file ------------------------------------------------------ */

/*
 * A valid marker file means that this node is the primary of the named epoch
 * (P6-A1). The marker is bound to the cluster, the node and the incarnation,
 * and any other marker is rejected with a reason. The next start removes a
 * marker that an earlier incarnation of the data directory has left (P6-S1).
 */

struct vouch_marker {
	char cluster[VOUCH_NAME_SIZE];
	char node[VOUCH_NAME_SIZE];
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t system_id;
	uint64_t epoch;
	uint32_t from_timeline; /* the promotion leaves this one */
	uint32_t timeline;	/* 0 until the promotion is verified */
	uint64_t start_lsn;
	int k;
	char request_id[VOUCH_NAME_SIZE];
	/* The machine's boot in which it was written; empty: an earlier release
	 * did. */
	char boot[VOUCH_NAME_SIZE];
};

/* Returns true if this machine has been running since the marker was
 * written, so that it was not fenced (P6-A1). Returns false if that is
 * unknown. */
int vouch__marker_is_of_this_boot(const struct vouch_marker *marker);

/* VOUCH_E_NOT_FOUND: this node holds nothing. VOUCH_E_CORRUPT: unreadable or
 * its checksum is wrong. VOUCH_E_CONFLICT: of another cluster, node or
 * incarnation than the one on record. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__marker_read(const struct vouch_config *config,
		   struct vouch_marker *marker, struct vouch_error *error);
/* Reads the marker of any incarnation, to settle the past of this data
 * directory. The result never proves that this node is the primary. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__marker_read_of_any_life(const struct vouch_config *config,
			       struct vouch_marker *marker,
			       struct vouch_error *error);
/* marker->boot is ignored, and the present boot id is written. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__marker_write(const struct vouch_config *config,
		    const struct vouch_marker *marker,
		    struct vouch_error *error);

/* --- whether the marker still counts -------------------------------------- */

/*
 * Whether this node is the rightful primary, since which epoch, and if not, why
 * not (P6-A1). A marker alone is not enough: whoever shows a newer epoch that
 * was not void proves it old, and it is refused with that reason.
 */

#define VOUCH_MARKER_VERDICTS(X)                                               \
	X(UNKNOWN, "unknown")                                                  \
	X(ACCEPTED, "accepted")                                                \
	X(OTHER_CLUSTER, "other-cluster")                                      \
	X(OTHER_NODE, "other-node")                                            \
	X(OTHER_SYSTEM, "other-system")                                        \
	X(OTHER_INCARNATION, "other-incarnation")                              \
	X(OLDER_THAN_JOURNAL, "older-than-journal")                            \
	X(OLDER_THAN_LOG, "older-than-log")                                    \
	X(OLDER_THAN_CLUSTER, "older-than-cluster")                            \
	X(OLDER_THAN_PEER, "older-than-peer")

enum vouch_marker_verdict {
#define VOUCH_MARKER_VERDICT_ENUM(name, text) VOUCH_MARKER_##name,
	VOUCH_MARKER_VERDICTS(VOUCH_MARKER_VERDICT_ENUM)
#undef VOUCH_MARKER_VERDICT_ENUM
		VOUCH_MARKER_VERDICT_COUNT
};
/* "older-than-peer" and so on; never NULL. */
const char *vouch__marker_verdict_name(enum vouch_marker_verdict verdict);

/* The other sources' view of this node. Zero or empty means that a source did
 * not respond, which proves nothing. The epochs omit void grants. */
struct vouch_witness {
	uint64_t system_id;
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t journal_epoch; /* this node's own journal: a restored marker */
	uint64_t log_epoch;	/* rows in its own database's WAL */
	uint64_t cluster_epoch;
	uint64_t peer_epoch;
	char peer[VOUCH_NAME_SIZE];
};

/* Pure. */
enum vouch_marker_verdict
vouch__marker_judge(const struct vouch_config *config,
		    const struct vouch_marker *marker,
		    const struct vouch_witness *witness);

/* Adds what a member answered. */
void vouch__witness_probe(const char *peer, const struct vouch_probe *probe,
			  struct vouch_witness *witness);

enum vouch_hold {
	VOUCH_HOLD_UNKNOWN = 0, /* the marker could not be read */
	VOUCH_HOLD_HELD = 1,
	VOUCH_HOLD_NOT = 2,	   /* no marker */
	VOUCH_HOLD_UNVERIFIED = 3, /* granted; did the promotion happen? */
	VOUCH_HOLD_REFUSED = 4,	   /* a marker that proves nothing */
};

struct vouch_standing {
	enum vouch_hold hold;
	enum vouch_marker_verdict verdict;
	uint64_t epoch; /* of the marker */
	uint32_t timeline;
	char text[512]; /* the whole of it, for people; never empty */
};

/* Reads the marker and judges it; there is always an answer. */
void vouch__standing_read(const struct vouch_config *config,
			  const struct vouch_witness *witness,
			  struct vouch_standing *standing);

/* --- a crashed primary ---------------------------------------------------- */

/*
 * The epoch and the Corosync ring in which this node's primary crashed (P6-S1).
 * The agent records them before it reports the crash to Pacemaker. Until then
 * no other node could be promoted unless this machine was fenced, and the boot
 * id shows that it was not. As long as the ring is the same, any node that was
 * promoted since is in that ring, and in the CIB that this node reads. A new
 * history, and a shutdown for a new contract, record only the ring.
 */

struct vouch_crashed_primary {
	uint64_t epoch; /* 0 with a ring: an operator ended the epoch */
	uint32_t ring_leader;
	uint64_t ring_seq;
	char boot[VOUCH_NAME_SIZE]; /* an earlier release omits it */
};

/* A failure is reported through context->progress, and only causes more
 * vetoes. Without an epoch, only a ring with quorum is recorded. */
void vouch__crashed_primary_note(struct vouch_context *context,
				 const struct vouch_marker *marker,
				 struct vouch_deadline deadline);
/* Records the ring in which an operator has given up the commits of all other
 * nodes. While that ring lasts, rule 700 needs no node that is cut off. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__accepted_ring_note(const struct vouch_config *config,
			  const struct vouch_view *view,
			  struct vouch_error *error);
void vouch__crashed_primary_read(const struct vouch_config *config,
				 struct vouch_crashed_primary *ended);

#endif
