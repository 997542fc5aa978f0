/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a member saw of the grants on record (P6-A1). The cluster's configuration may
 * be replaced by an older one, which lacks the newest grants; the members' journals are
 * not replaced with it. So each node notes up to which number of the configuration it
 * saw that no grant was missing, and tells that, and the newest grants that it knows,
 * together with its other notes (peer_positions.h).
 *
 * A configuration is known to be whole when vouch's own record in it says so, or when
 * the holder of the newest grant that anybody here knows is seen to write: nobody was
 * granted anything since, unless that holder has survived a false fencing.
 *
 * Only the second, or a claim of its own, makes a node a witness (kernel/facts/witness.h): a
 * reinstalled node finds nothing wrong with an old CIB. At a standby site,
 * rule 763 takes the place of the primary.
 */
#ifndef VOUCH_RECORDS_PEERS_TESTIMONY_H
#define VOUCH_RECORDS_PEERS_TESTIMONY_H

#include "records/authority/cluster_records.h"
#include "records/peers/announcement.h"

enum { VOUCH_TESTIMONY_GRANTS = 4 };

/* As in struct vouch_node_witness. */
struct vouch_seen_primary {
	uint64_t epoch, lsn;
};

struct vouch_testimony {
	uint8_t told;	     /* 0: that member told nothing of the kind */
	uint64_t generation; /* up to which it saw all; 0: never */
	uint32_t count;	     /* newest first, down to one that took place */
	struct vouch_cluster_grant grants[VOUCH_TESTIMONY_GRANTS];
	/* As in struct vouch_node_witness. */
	enum vouch_answer journal, uninterrupted;
	struct vouch_seen_primary primary;
	int stores_announcements; /* 0: an earlier release */
	struct vouch_announcement announcement;
	int defaults_to_module; /* 0: release 0.4.0 */
	int stores_grants; /* it takes part in authority/majority.c */
};

/* What was read from the cluster at one moment. */
struct vouch_sighted {
	const struct vouch_cluster_grant *grants;
	uint32_t count;
	const char *life; /* of this node's Pacemaker; empty: unknown */
	const struct vouch_notes_told *told;
	/* The grant whose holder was probed afterwards, or NULL, and the result. */
	const struct vouch_cluster_grant *probed;
	uint64_t holder_lsn; /* 0: it does not accept writes */
};

/* Notes that no grant is missing up to the CIB's present number, and that this node is
 * a witness, where that is so. What cannot be noted is said through context->progress,
 * and only makes this node refuse more. Returns true if the node is an uninterrupted
 * witness and has yet to publish that. */
int vouch__testimony_note(struct vouch_context *context,
			  const struct vouch_sighted *sighted,
			  struct vouch_deadline deadline);
/* Returns true if a running primary may have survived a false fencing (P6-S1).
 * Its Pacemaker was interrupted, and too few members have their records to rule
 * out a successor. */
int vouch__holder_may_be_replaced(const struct vouch_config *config,
				  const struct vouch_notes_told *told,
				  const char *holder);
/* Makes this node a witness. It has journalled an epoch that is proven to be
 * the newest. */
void vouch__testimony_claimed(struct vouch_context *context, uint64_t epoch,
			      struct vouch_deadline deadline);
/* The same after an interruption since that proof, which leaves this node
 * unverified. */
void vouch__testimony_recorded(struct vouch_context *context, uint64_t epoch);
/* This node is known to lack no grant up to that generation of the CIB. */
void vouch__testimony_settled(struct vouch_context *context, uint64_t doubted);

/* This node's own. `uninterrupted` is unknown. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__testimony_own(struct vouch_context *context,
		     struct vouch_testimony *testimony, struct vouch_error *error);
/* The same with `uninterrupted`, for which Pacemaker is queried. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__testimony_full(struct vouch_context *context, struct vouch_deadline deadline,
		      struct vouch_testimony *testimony, struct vouch_error *error);
/* Refuses if a member's attribute shows a release before 0.4.0. Such a member
 * does not store each grant, so it could be promoted without the last (P6-S1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__releases_check(const struct vouch_config *config,
		      const struct vouch_notes_told *told, struct vouch_error *error);
/* Marks, in the order of the configuration, the members that may run 0.4.0. */
void vouch__earlier_releases_mark(const struct vouch_config *config,
				  const struct vouch_notes_told *told,
				  struct vouch_node_witness *members);
/* Returns true unless Pacemaker has run here ever since this node last saw a
 * primary. Without a cluster manager, returns false. */
int vouch__may_be_reverted(struct vouch_context *context,
			   struct vouch_deadline deadline);
/* Returns true if a member publishes other records, but cannot open its journal.
 * It stores nothing now, and is a witness again after a repair (P6-S1). */
int vouch__testimony_is_withheld(const struct vouch_notes_told *told,
				 const char *node);
/* Returns a member of 0.4.0 that runs without the server module, or NULL. */
const char *vouch__unamendable_member(const struct vouch_config *config,
				      const struct vouch_notes_told *told);
/* Adds it to what this node tells: {"granted": {"generation", "grants": [...],
 * "journal", "uninterrupted", "announcement", "amends", "admits"}}. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__testimony_put(struct json_object *notes,
		     const struct vouch_testimony *testimony);
/* What a member told; one that makes no sense is not told. */
void vouch__testimony_read(const char *text, struct vouch_testimony *testimony);
void vouch__testimony_of(const struct vouch_notes_told *told, const char *node,
			 struct vouch_testimony *testimony);
/* After a pushed CIB or a power failure, only a member's testimony may have the
 * newest grants. This function adds them. If `told` is NULL, it is queried. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__testified_add(struct vouch_context *context, const struct vouch_notes_told *told,
		     struct vouch_deadline deadline, struct vouch_granted *granted,
		     struct vouch_error *error);
/* Does the same, and returns the newest epoch as a decision counts it. */
uint64_t vouch__testified_epoch(struct vouch_context *context,
				struct vouch_deadline deadline,
				struct vouch_granted *granted);

/* What is known together, and how many know it. */
struct vouch_witnesses {
	uint64_t generation; /* the highest up to which one of them saw all */
	uint32_t members;    /* this node among them */
};
void vouch__witnesses_add(struct vouch_witnesses *witnesses,
			  const struct vouch_testimony *testimony);

/* May a grant be missing that none of them knows? VOUCH_NO: none is. */
enum vouch_answer vouch__grants_are_doubted(const struct vouch_config *config,
					    const struct vouch_generation *generation,
					    const struct vouch_witnesses *witnesses);
/* Does this node alone know of all that may be missing in what was read last, and of
 * none after `newest_epoch`? */
int vouch__grants_are_known(struct vouch_context *context, uint64_t newest_epoch);

#endif
