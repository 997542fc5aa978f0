/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef VOUCH_DIAGNOSIS_AWAITED_PRIMARY_H
#define VOUCH_DIAGNOSIS_AWAITED_PRIMARY_H

#include "diagnosis/cluster_snapshot.h"

/* Sets `awaits_primary` for this node's standby. A cascading standby counts as
 * receiving only while its upstream standby receives WAL. */
void snapshot_primary_await(struct vouch_deadline deadline,
			    struct look *snapshot);

#endif
