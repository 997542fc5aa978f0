/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * When a node takes a snapshot of the fencing history (P6-A1).
 * cluster_records.h describes the record.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_FENCING_SNAPSHOT_H
#define VOUCH_RECORDS_AUTHORITY_FENCING_SNAPSHOT_H

#include "records/context.h"

/* --- the running primary -------------------------------------------------- */

/*
 * A snapshot is the fencing history at a time when the primary was seen to run
 * in its epoch (P6-A1). An entry that is not in the snapshot came later. A node
 * takes one after a start and after a promotion. A standby's monitor renews it
 * once a minute, so it also knows how fencing was configured shortly before a
 * failover.
 */

/* Returns the flush position of the grant's primary, if it is writable now, in
 * the same epoch and incarnation. Otherwise returns 0. */
uint64_t vouch__holder_position(struct vouch_context *context,
				const struct vouch_cluster_grant *grant,
				struct vouch_deadline deadline);

/* Records `history`, which was read first, if the grant's primary was seen
 * afterwards. Otherwise the record stays, and only new doubts about the
 * fencing method are added. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__snapshot_take(struct vouch_context *context,
		     const struct vouch_cluster_grant *grant,
		     const struct vouch_fencing_list *history,
		     int holder_is_seen, struct vouch_error *error);
/* Records that a watchdog timeout, or a device that may leave a node running,
 * can report a fencing. No fencing since the snapshot then proves a power-off,
 * even if the property or the device changes later. Nothing is recorded if
 * neither is configured, or if the query failed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__snapshot_doubt(struct vouch_context *context, enum vouch_answer watchdog,
		      const struct vouch_fence_devices *devices,
		      struct vouch_error *error);

/* Returns true if the fencing history was not checked for
 * VOUCH_SNAPSHOT_EVERY_S, or if that time is unknown. Without a cluster
 * manager, no check is ever due. */
enum { VOUCH_SNAPSHOT_EVERY_S = 60 };
int vouch__snapshot_is_due(const struct vouch_config *config);

/* --- the candidate of a promotion ----------------------------------------- */

/*
 * A primary may be lost before any other node has seen it run. Then no node has
 * the snapshot that separates a later fencing from an earlier one (P6-A1). So
 * before a promotion each node records the candidate's fencings, and then since
 * when the candidate's server has been running. The grant in the CIB has the
 * same start time for the server that claimed it. If both times are equal, the
 * candidate was not fenced in between. So a fencing that is not in the record
 * came after the claim.
 *
 * The state file "foreseen" has the snapshot as in the journal, and "run".
 */

/* Notes it of that member, in the place of any earlier candidate. `history` was
 * read before. Where it cannot be noted, a later fencing proves nothing, as
 * before. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__candidate_fencings_note(
	struct vouch_context *context, const struct vouch_member *candidate,
	const struct vouch_fencing_list *history,
	struct vouch_deadline deadline, struct vouch_error *error);

/* Returns true if a fencing snapshot for that candidate was stored a moment
 * ago, before the demotion of its predecessor. */
int vouch__candidate_fencings_are_noted(const struct vouch_config *config,
					const struct vouch_member *candidate);

/* Journals the stored snapshot for the grant's epoch, if the snapshot is of the
 * server that claimed the epoch, and the journal has none for that epoch. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__candidate_fencings_settle(struct vouch_context *context,
				 const struct vouch_cluster_grant *grant,
				 struct vouch_error *error);

#endif
