/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each node publishes its snapshot of the fencing history in its node
 * attribute. A member that never saw the last primary needs it to recognize
 * that primary's fencing as new (P6-A1).
 */
#ifndef VOUCH_RECORDS_PEERS_PEER_SNAPSHOTS_H
#define VOUCH_RECORDS_PEERS_PEER_SNAPSHOTS_H

#include "records/authority/cluster_records.h"

#define VOUCH_SNAPSHOT_KEY "fencings"

/* Adds this node's snapshot to the attribute, if it can be read. */
void vouch__peer_snapshot_put(struct vouch_journal *journal,
			      struct json_object *attribute);
/* Returns true if this node's attribute has another snapshot than its journal.
 */
int vouch__peer_snapshot_is_outdated(struct vouch_journal *journal,
				     const char *attribute);
/* Without a valid snapshot, the epoch is 0. The caller releases the result. */
void vouch__peer_snapshot_read(const char *attribute,
			       struct vouch_snapshot *snapshot);

#endif
