/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The store is the one way to write a record into the CIB, to read it back, and
 * to remove it. A record is a property set with one value (cib_records.h).
 *
 * A new kind of record is one row, a struct vouch_record_type, and one function
 * that passes its text to vouch__record_write().
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_RECORDS_RECORD_STORE_H
#define VOUCH_CLUSTER_PACEMAKER_RECORDS_RECORD_STORE_H

#include <libxml/tree.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/records/cib_records.h"

/* Pacemaker keeps an admin_epoch as an int. */
enum { VOUCH_GENERATION_MAX = INT32_MAX };

/* Succeeds if this CIB has what was written. `dc` is NULL for this node's CIB.
 */
typedef enum vouch_error_code vouch_record_check(const xmlNode *cib,
						 const void *about,
						 const char *dc,
						 struct vouch_error *error);

struct vouch_record_type {
	const char *stem; /* of the id: "vouch-NAME-", the stem, the key */
	/* The write is refused without quorum, and is read back from the DC. */
	int needs_quorum;
	/* Reads the record back, with the struct vouch_record as `about`. NULL:
	 * the CIB manager's response is enough. */
	vouch_record_check *check;
	/* If this is set, the record must survive a merge with any older CIB,
	 * and admin_epoch is raised. The text introduces an error there. */
	const char *unprotected;
};

/* The type of the records of vouch__named_store(). */
extern const struct vouch_record_type vouch__named_type;

struct vouch_record {
	const struct vouch_record_type *type;
	struct vouch_cluster *cluster;
	const char *key;  /* NULL: a database has only one record of the type */
	const char *text; /* NULL removes the record */
	const char *what; /* for errors: "recording the seal" */
};

/* Replaces, creates or removes the record, and ends the cluster's snapshot. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_write(const struct vouch_record *record,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Only begins the write, and keeps the snapshot. vouch__worker_end() waits. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_begin(const struct vouch_record *record,
		    struct vouch_deadline deadline,
		    struct vouch_worker **worker, struct vouch_error *error);
/* Reads the record's text, which is empty if the CIB has no such record. */
vouch_cib_reader vouch__record_text_read;
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_id(const struct vouch_record *record,
		 char id[VOUCH_RECORD_ID_SIZE], struct vouch_error *error);

/* --- the steps of a write, for a worker ----------------------------------- */

enum vouch_record_verb {
	VOUCH_CIB_CREATE, /* VOUCH_E_CONFLICT if the id exists */
	VOUCH_CIB_UPDATE, /* VOUCH_E_NOT_FOUND if it does not */
	VOUCH_CIB_PUT,	  /* either of these */
	VOUCH_CIB_REMOVE, /* also succeeds if the id does not exist */
};
/* Sends one update to the CIB manager. A removal has no `text`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__record_send(struct vouch_cib_link *link, enum vouch_record_verb verb,
		   const char *id, const char *text, struct vouch_error *error);

struct vouch_raise {
	/* Checks the DC's CIB, which must have quorum, before and after the
	 * raise. NULL: neither a record nor quorum is checked. */
	vouch_record_check *check;
	const void *about;
	const char *dc; /* NULL: the DC is read from this node's CIB first */
	const char *settles; /* a database that is known to lack no record */
	const struct vouch_record_beside *beside; /* is written as well */
	uint64_t floor;	    /* admin_epoch is raised at least to this number */
	int begins_history; /* creates vouch-amended */
};
/* Raises admin_epoch over the CIB that has the record, so that no CIB without
 * it can take its place. pacemaker_grant.c explains why. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__generation_raise(struct vouch_cib_link *link,
			const struct vouch_raise *raise,
			struct vouch_error *error);

#endif
