/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Grants, seals and fencing snapshots in the journal, and the question which
 * grant is the last one.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_CLUSTER_RECORDS_H
#define VOUCH_RECORDS_AUTHORITY_CLUSTER_RECORDS_H

#include "cluster/cluster.h"
#include "records/context.h"
#include "records/history/histories.h"

/* The request of a grant begins with VOUCH_CEDED if its site has handed over,
 * and with this text if its site has taken over. */
#define VOUCH_TAKEN "taken-"
int vouch__grant_is_ceded(const struct vouch_cluster_grant *grant);
int vouch__grant_is_taken(const struct vouch_cluster_grant *grant);

/* See cluster/cluster.h. The outcome of a grant keeps the history and the
 * member lists that were journalled with its claim. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_grant(struct vouch_journal *journal,
		    const struct vouch_cluster_grant *grant,
		    struct vouch_error *error);
/* Returns false for an invalid record. */
int vouch__grant_parse(struct json_object *json,
		       struct vouch_cluster_grant *grant);

/* Reads the newest record of each of the newest epochs, newest epoch first.
 * On entry, *count is the size of the array. An invalid record is an error,
 * because no grant may be overlooked. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__records_grants(struct vouch_journal *journal,
		      struct vouch_cluster_grant *grants, uint32_t *count,
		      struct vouch_error *error);

/* Journals every grant that the cluster names and the journal does not have in
 * that outcome. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__records_follow(struct vouch_journal *journal,
		      const struct vouch_cluster_grant *grants, uint32_t count,
		      struct vouch_error *error);
/* The same, but this node's interrupted promotion keeps its epoch. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__grants_take(struct vouch_context *context,
		   const struct vouch_cluster_grant *grants, uint32_t count,
		   struct vouch_error *error);
/* Journals only the later amendments of grants that the journal has. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__amendments_follow(struct vouch_journal *journal,
			 const struct vouch_cluster_grant *grants,
			 uint32_t count, struct vouch_error *error);

/*
 * Journals the fencing history at a time when the epoch's primary was seen
 * to run (P6-A1). The record has these fields:
 *
 *   epoch, holder  the grant
 *   watchdog       whether a watchdog's timer could stand for a machine
 *   ids            the entries of the fencing history
 *   before         entries that the previous snapshot of this epoch had, and
 *                  that the fencer no longer reports
 *   agents         fence agents in use that vouch does not know, so that the
 *                  parameter power_fencing decides; absent if there are none
 *   fencer, times  the run of the fencer that reported the ids, and its time
 *                  for each; absent if unknown
 *   requests       the target, origin and client of each entry in both lists;
 *                  absent if any of them is unknown
 *
 * An entry that the same run of the fencer no longer reports was cleaned or
 * trimmed, and does not come back. An unchanged snapshot is not written
 * again. The state directory must be locked, so that neither of two writers
 * loses what the other one saw.
 */
VOUCH_MUST_CHECK enum vouch_error_code vouch__record_snapshot(
	struct vouch_journal *journal, uint64_t epoch, const char *holder,
	const struct vouch_fencing_list *history, struct vouch_error *error);

struct vouch_snapshot {
	uint64_t epoch; /* 0: none on record */
	char holder[VOUCH_NAME_SIZE];
	enum vouch_answer watchdog;
	/* Arrays of strings; release below. */
	struct json_object *ids;
	struct json_object *before;
	struct json_object *agents;   /* NULL: none */
	char fencer[VOUCH_NAME_SIZE]; /* empty: not known, and no times */
	struct json_object *times;    /* one for each of ids */
	struct json_object *requests; /* NULL: unknown */
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__records_snapshot(struct vouch_journal *journal,
			struct vouch_snapshot *snapshot,
			struct vouch_error *error);
/* These convert the record. An invalid record reads as epoch 0. The second
 * function returns NULL without memory. */
void vouch__snapshot_parse(struct json_object *record,
			   struct vouch_snapshot *snapshot);
struct json_object *
vouch__snapshot_write(const struct vouch_snapshot *snapshot);
/* Did that entry stand in the history then? */
int vouch__snapshot_has(const struct vouch_snapshot *snapshot,
			const struct vouch_fencing_list *history, uint32_t at);
/* These return whether every fence agent cuts the power, as far as vouch
 * knows or power_fencing lists. The first checks the agents of the snapshot,
 * and the second those in use now. The kernel asks for both, because
 * deleting a device does not change the past (P6-A1). */
enum vouch_answer vouch__snapshot_power(const struct vouch_config *config,
					const struct vouch_snapshot *snapshot);
enum vouch_answer
vouch__devices_power(const struct vouch_config *config,
		     const struct vouch_fence_devices *devices);
void vouch__snapshot_release(struct vouch_snapshot *snapshot);
/* Declares an empty snapshot that is released at the end of the block. */
#define VOUCH_SNAPSHOT(name)                                                   \
	struct vouch_snapshot name                                             \
		__attribute__((cleanup(vouch__snapshot_release))) = { 0 }

/* {"node", "epoch", "incarnation", "timeline", "lsn", "crc"} */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_seal(struct vouch_journal *journal,
		   const struct vouch_cluster_seal *seal,
		   struct vouch_error *error);
/* VOUCH_E_NOT_FOUND when there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__records_seal(struct vouch_journal *journal,
		    struct vouch_cluster_seal *seal, struct vouch_error *error);
/* Converts a seal to text and back. False: the text does not fit, or is
 * invalid. */
int vouch__seal_write(const struct vouch_cluster_seal *seal, char *text,
		      size_t size);
int vouch__seal_read(const char *text, struct vouch_cluster_seal *seal);

/* --- the last grant ------------------------------------------------------- */

/*
 * All readers of the records get one answer to the question which grant is the
 * last (P6-A1). The kernel judges evidence by rules of its own.
 *
 * The journal and the CIB may have different outcomes for one grant. The
 * promotion took place if one of them records that. It came to nothing if one
 * records that, and neither the contrary. Otherwise the grant is open, and the
 * promotion may have taken place.
 */

enum vouch_granted_which {
	/* Also one that came to nothing: its number is used up. */
	VOUCH_GRANTED_AT_ALL,
	/* Not void: it moved authority, or may have. */
	VOUCH_GRANTED_STANDING,
	/* The promotion took place, under its contract or not (disowned). */
	VOUCH_GRANTED_HAPPENED,
};

/* Returns the newest such grant, from the source that knows its outcome, or
 * NULL. */
const struct vouch_cluster_grant *
vouch__granted_last(const struct vouch_cluster_grant *grants, uint32_t count,
		    enum vouch_granted_which which);
/* Its epoch; 0: none. */
uint64_t vouch__granted_epoch(const struct vouch_cluster_grant *grants,
			      uint32_t count, enum vouch_granted_which which);
/* The same for a structure that has the members `grants` and `count`. */
#define VOUCH_LAST_GRANT(of, which)                                            \
	vouch__granted_last((of)->grants, (of)->count, VOUCH_GRANTED_##which)
#define VOUCH_LAST_EPOCH(of, which)                                            \
	vouch__granted_epoch((of)->grants, (of)->count, VOUCH_GRANTED_##which)
/* Reads the journal's newest standing grant. Epoch 0: none, or an error. */
enum vouch_error_code vouch__records_standing(struct vouch_journal *journal,
					      struct vouch_cluster_grant *grant,
					      struct vouch_error *error);

/* What the journal and the cluster have, several of one epoch among them. */
struct vouch_granted {
	enum vouch_error_code
		cluster;       /* VOUCH_OK: it was read, or there is none */
	uint32_t from_cluster; /* the first so many; the others: the journal */
	uint32_t count;
	struct vouch_cluster_grant grants[2 * VOUCH_GRANTS_MAX];
	struct vouch_grant_list cib, journal; /* the two parts of `grants` */
	struct vouch_history present;
	int has_others;	       /* a grant that was read does not count */
	int is_cib_of_another; /* ... and it is one of the CIB */
};

/* Reads the grants of the CIB and of the journal, and returns the journal's
 * result. If one read fails, `error` describes that failure, and the other
 * grants are still filled in. Grants of other histories are left out. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__granted_read(struct vouch_context *context,
		    struct vouch_deadline deadline,
		    struct vouch_granted *granted, struct vouch_error *error);
/* The same, with the grants of all histories. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__granted_read_all(
	struct vouch_context *context, struct vouch_deadline deadline,
	struct vouch_granted *granted, struct vouch_error *error);

/* Reads the journal's part of `granted` again. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__granted_reread(struct vouch_context *context,
		      struct vouch_granted *granted, struct vouch_error *error);
/* Reads both as above, and then journals the CIB's grants of other nodes. This
 * node records the outcome of its own grants itself. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__grants_store(struct vouch_context *context,
		    struct vouch_deadline deadline,
		    struct vouch_granted *granted, struct vouch_error *error);

/* Appends another member's record to `grants`, unless that has the same. */
void vouch__granted_add(struct vouch_granted *granted,
			const struct vouch_cluster_grant *grant);

/* As the cluster's grants_observe, without the grants of other histories. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__granted_observe(struct vouch_context *context,
		       struct vouch_deadline deadline,
		       struct vouch_cluster_grant *grants, uint32_t *count,
		       struct vouch_error *error);

#endif
