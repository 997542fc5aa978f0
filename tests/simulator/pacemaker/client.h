/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A process's connection to the simulated cluster. The functions behind
 * `struct vouch_cluster_ops` take the same steps as lib/cluster/pacemaker, and
 * a fault can happen between any two steps.
 */
#ifndef VOUCH_SIMULATOR_CLIENT_H
#define VOUCH_SIMULATOR_CLIENT_H

#include "pacemaker/daemons.h"

/* Each snapshot has the parts of the previous one. */
enum extent { NO_SNAPSHOT, RING_AND_GRANTS, WHOLE_SNAPSHOT, NEVER_IN_SNAPSHOT };

struct reading {
	struct daemons node;
	int has_quorum;
	int64_t at_ms;
};

struct vouch_cluster {
	unsigned members;
	struct vouch_generation generation;
	/* What the last client_read() returned: one of the next two. */
	const struct reading *read;
	struct reading snapshot, fresh, claimed, viewed;
	enum extent extent;
	/* These are on the node's clock, and 0 if there is no such reading. */
	uint64_t ahead_ms, claimed_ms, viewed_ms;
	/* The configuration at the last change_await(), if there was one. */
	int is_subscribed;
	uint64_t admin_epoch, epoch;
	/* The seal that seal_end() still has to write, or its result. */
	const struct vouch_cluster_seal *seal;
	struct vouch_deadline seal_deadline;
	struct vouch_error seal_error;
};

/* Passes the boundary, and fails unless the local daemons respond. */
enum vouch_error_code client_connect(const char *call,
				     struct vouch_deadline deadline,
				     struct vouch_error *error);
/* Also waits until this node and `peer` have all messages of one ring. */
enum vouch_error_code client_reach(const char *call, int peer,
				   struct vouch_deadline deadline,
				   struct vouch_error *error);
/* Delivers an update, and passes the boundary again. */
enum vouch_error_code client_commit(const char *call);
/* Sets cluster->read, from a snapshot of that extent if there is one. */
enum vouch_error_code client_read(struct vouch_cluster *cluster,
				  const char *call, enum extent extent,
				  struct vouch_deadline deadline,
				  struct vouch_error *error);
enum vouch_error_code quorate_dc_find(int *dc, struct vouch_error *error);
void client_reading_take(struct reading *reading);
void client_snapshot_end(struct vouch_cluster *cluster);
int client_is_ahead(const struct vouch_cluster *cluster);
int client_is_recent(uint64_t since_ms, uint64_t limit_ms);

/* Replaces the grant of that epoch. NULL removes it. */
void grant_put(uint64_t epoch, const struct vouch_cluster_grant *grant);
/* Raises admin_epoch, and has the DC confirm that. */
enum vouch_error_code client_generation_raise(struct vouch_deadline deadline,
					      struct vouch_error *error);
/* Returns true for a site's takeover that a pushed CIB has brought back. */
int client_grant_is_revived(const struct cib *cib,
			    const struct vouch_cluster_grant *grant);

static inline const struct cib *local_cib(void)
{
	return &daemons[sim_here()].cib;
}

/* Each file enters its functions in the table. */
void client_observations_enter(struct vouch_cluster_ops *ops);
void client_records_enter(struct vouch_cluster_ops *ops);
void client_requests_enter(struct vouch_cluster_ops *ops);
void client_sites_enter(struct vouch_cluster_ops *ops);

int crm_resource_main(int argc, char **argv);

#endif
