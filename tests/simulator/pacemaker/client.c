/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file opens the simulated cluster, waits for its daemons, and keeps the
 * snapshots of lib/cluster/pacemaker/ipc/cluster_job.c.
 */
#include "pacemaker/client.h"

#include "common/privilege.h"
#include "invariants/invariants.h"

enum { AHEAD_MS = 1000, CLAIMED_MS = 200, ROUND_TRIP_MS = 15 };

static int is_reachable(int peer)
{
	return cib_is_current(sim_here()) && cib_is_current(peer) &&
	       daemons[peer].ring == daemons[sim_here()].ring;
}

enum vouch_error_code client_reach(const char *call, int peer,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	if (peer != SIM_NO_NODE)
		sim_sleep(1 + sim_random(ROUND_TRIP_MS));
	sim_boundary(call);
	VOUCH_TRY(vouch__privilege_was_root(error));
	if (sim_call_fails(SIM_REQUEST))
		return vouch__error_set(error, VOUCH_E_CLUSTER, "%s has failed",
					call);
	while (vouch__deadline_left_ms(deadline) > 0) {
		if (!sim_pacemaker_runs(sim_here()))
			return vouch__error_set(error, VOUCH_E_CLUSTER,
						"Pacemaker is not running");
		if (!(cluster_faults.unresponsive & NODE(sim_here())) &&
		    (peer == SIM_NO_NODE || is_reachable(peer)))
			return VOUCH_OK;
		(void)sim_await(daemons, deadline);
	}
	return vouch__error_set(error, VOUCH_E_TIMEOUT, "timed out in %s",
				call);
}

enum vouch_error_code client_connect(const char *call,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	return client_reach(call, SIM_NO_NODE, deadline, error);
}

enum vouch_error_code client_commit(const char *call)
{
	cib_deliver();
	sim_boundary(call);
	return VOUCH_OK;
}

/* --- snapshots ------------------------------------------------------------ */

void client_reading_take(struct reading *reading)
{
	reading->node = daemons[sim_here()];
	reading->has_quorum = corosync_has_quorum(sim_here());
	reading->at_ms = sim_now();
}

enum vouch_error_code client_read(struct vouch_cluster *cluster,
				  const char *call, enum extent extent,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	cluster->read = &cluster->snapshot;
	if (cluster->extent >= extent)
		return VOUCH_OK;
	VOUCH_TRY(client_connect(call, deadline, error));
	client_reading_take(&cluster->fresh);
	cluster->read = &cluster->fresh;
	return VOUCH_OK;
}

void client_snapshot_end(struct vouch_cluster *cluster)
{
	cluster->extent = NO_SNAPSHOT;
	cluster->ahead_ms = cluster->claimed_ms = 0;
}

int client_is_recent(uint64_t since_ms, uint64_t limit_ms)
{
	return since_ms != 0 && vouch__clock_steady_ms() - since_ms <= limit_ms;
}

int client_is_ahead(const struct vouch_cluster *cluster)
{
	return cluster->extent && client_is_recent(cluster->ahead_ms, AHEAD_MS);
}

/* A snapshot is only begun, so it never waits. Without one, each observation
 * waits by itself, and reports its own error. */
static void snapshot_take(struct vouch_cluster *cluster,
			  struct vouch_deadline deadline, enum extent extent)
{
	client_snapshot_end(cluster);
	if ((cluster_faults.unresponsive & NODE(sim_here())) ||
	    client_connect("cluster.look", deadline, VOUCH_IGNORED) != VOUCH_OK)
		return;
	client_reading_take(&cluster->snapshot);
	cluster->extent = extent;
}

static void snapshot_begin(struct vouch_cluster *cluster,
			   struct vouch_deadline deadline)
{
	if (!client_is_ahead(cluster))
		snapshot_take(cluster, deadline, WHOLE_SNAPSHOT);
	cluster->ahead_ms = 0;
}

static void snapshot_prepare(struct vouch_cluster *cluster,
			     struct vouch_deadline deadline)
{
	invariants_prefetch();
	/* The evidence uses this snapshot, which precedes the attempt's lock.
	 */
	invariants_attempt_begin();
	snapshot_take(cluster, deadline, WHOLE_SNAPSHOT);
	cluster->ahead_ms = vouch__clock_steady_ms();
}

static void snapshot_repeat(struct vouch_cluster *cluster,
			    struct vouch_deadline deadline)
{
	if (!client_is_recent(cluster->claimed_ms, CLAIMED_MS)) {
		snapshot_take(cluster, deadline, RING_AND_GRANTS);
		return;
	}
	client_snapshot_end(cluster);
	cluster->snapshot = cluster->claimed;
	cluster->extent = RING_AND_GRANTS;
}

/* --- the table ------------------------------------------------------------ */

static struct vouch_cluster_ops ops;

static enum vouch_error_code cluster_open(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_cluster **cluster,
					  struct vouch_error *error)
{
	*cluster = NULL;
	if (vouch__deadline_left_ms(deadline) == 0)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"timed out in cluster.open");
	*cluster = calloc(1, sizeof(**cluster));
	if (!*cluster)
		return VOUCH_NO_MEMORY(error);
	EACH_NODE (node, ALL_NODES)
		if (vouch__config_member(config, sim_nodes[node].name))
			(*cluster)->members |= NODE(node);
	return VOUCH_OK;
}

static void cluster_close(struct vouch_cluster *cluster)
{
	/* A caller that needs the seal has waited for it. */
	(void)ops.seal_end(cluster, VOUCH_IGNORED);
	free(cluster);
}

/* The entries for `vouch setup` and `vouch leave` stay NULL. */
SIM_REPLACE(const struct vouch_cluster_ops *, vouch__cluster_find)
(const char *name, struct vouch_error *error)
{
	if (!name || strcmp(name, "pacemaker") != 0) {
		(void)vouch__error_set(error, VOUCH_E_STATE,
				       "no cluster manager is configured");
		return NULL;
	}
	if (ops.name)
		return &ops;
	ops = (struct vouch_cluster_ops){
		.name = "pacemaker",
		.open = cluster_open,
		.close = cluster_close,
		.look = snapshot_begin,
		.look_ahead = snapshot_prepare,
		.look_again = snapshot_repeat,
		.look_end = client_snapshot_end,
	};
	client_observations_enter(&ops);
	client_records_enter(&ops);
	client_requests_enter(&ops);
	client_sites_enter(&ops);
	return &ops;
}

enum vouch_error_code quorate_dc_find(int *dc, struct vouch_error *error)
{
	*dc = local_cib()->dc;
	if (!local_cib()->has_quorum || *dc == SIM_NO_NODE)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"this partition has no quorum or no DC");
	return VOUCH_OK;
}
