/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An epoch of this node has two records: its grant, and its row in the schema
 * vouch (P6-S1).
 */
#ifndef VOUCH_AUTHORITY_OWN_EPOCH_H
#define VOUCH_AUTHORITY_OWN_EPOCH_H

#include "engines/engine.h"
#include "evidence/collect.h"
#include "records/authority/marker.h"
#include "records/context.h"

/* Sets the grant's holder to this node, and its contract to the
 * configuration's. */
void vouch__grant_of_config(const struct vouch_config *config,
			    struct vouch_cluster_grant *grant);
/* Fills the epoch's row with all that its grant has. The rest is zero. */
void vouch__epoch_of_grant(const struct vouch_cluster_grant *grant,
			   struct vouch_epoch *epoch);

/* --- a damaged row -------------------------------------------------------- */

/* Writes the row of the epoch that the marker and the journal name. Claims no
 * epoch. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__epoch_row_restore(
	const struct vouch_config *config, const struct vouch_engine *engine,
	const struct vouch_local *local, const struct vouch_marker *marker,
	struct vouch_deadline deadline, struct vouch_error *error);

/* --- an epoch without its contract ---------------------------------------- */

/*
 * The primary's WAL reports such an epoch to the standbys that receive it (rule
 * 565). The journal and the CIB report it to all other nodes. Nothing revokes
 * that: only the row of a later epoch ends its effect.
 */

/* Records in the CIB, if there is one, and in the journal that this node's
 * grant of `epoch` is disowned. A repetition is no error. After an error the
 * other nodes may not know: VOUCH_E_CLUSTER, VOUCH_E_NOT_FOUND (no such grant
 * of this node), VOUCH_E_TIMEOUT, or an error of the journal. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__epoch_disown(struct vouch_context *context, uint64_t epoch,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Disowns the epoch and removes its seal, only in the CIB: `vouch leave` does
 * not write the journal. A grant that the CIB lacks is no error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__epoch_leave(struct vouch_context *context, uint64_t epoch,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* --- interrupted attempts ------------------------------------------------- */

/*
 * Recovery first settles the grants (recovery.c), and then records the outcome
 * of an interrupted request (recovery_attempt.c).
 */

/* The grants that the cluster names; none where there is no cluster. */
struct vouch_grants_seen {
	int asked;
	int unread; /* they are there, and this release cannot read them */
	uint32_t count;
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
};

/* The durable state that a start has read. All members are NULL if a new
 * request finds an interrupted attempt. */
struct vouch_durable {
	const struct vouch_directory *directory;
	const struct vouch_marker *marker; /* NULL: there is none */
	const struct vouch_grants_seen *seen;
};

/* Records the outcome of the last request, if that has none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__attempt_recover(struct vouch_context *context,
		       const struct vouch_durable *durable,
		       struct vouch_error *error);

#endif
