/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The fault budget of guarantee.md: no commit is lost while at most k members
 * have lost or reverted their storage since they were last verified. This file
 * decides from the true state whether a schedule has left that budget, or has
 * met one of its two exceptions. It reads nothing that vouch has written.
 */
#include "exceptions.h"
#include "invariants/truth.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"

/* An agent that has missed a notification checks the primary once a minute. */
enum { NOTICE_MS = 75000 };

static struct member {
	/* Both end when the member has caught up with the last primary. */
	int has_lost_storage, is_reverted;
	const struct pg_record *goal;
	/* The lowest k since the state to which the member has returned, and
	 * since its snapshot. */
	int lowest_k, snapshot_k;
	/* The run of Pacemaker in which the member has followed the primary. */
	int64_t run, follows_since;
	/* The run of Pacemaker that has survived a false fencing, or 0. Only a
	 * primary has the first one. */
	int64_t fenced_run, suspended_run;
	enum excuse attempt; /* the exception that its last attempt has met */
} members[SIM_NODES_MAX];

static int granted_k, acknowledged_k;
/* This lasts until all members are verified, and follow one primary. */
static enum excuse standing;

enum excuse budget_excuse(void)
{
	return standing;
}

static int last_primary(void)
{
	const int node = sim_primary();

	return node != SIM_NO_NODE && !sim_server_is_manual(node) &&
			       oracle_was_promoted_last(node)
		       ? node
		       : SIM_NO_NODE;
}

static int is_member(int node, int viewer)
{
	const char *list = sim_resource_parameter(viewer, "members");

	return !list || strstr(list, sim_nodes[node].name);
}

static int is_online(int node, int viewer)
{
	return sim_is_standalone
		       ? sim_node_runs(node)
		       : daemons[node].has_joined &&
				 daemons[node].ring == daemons[viewer].ring;
}

/* --- the budget ----------------------------------------------------------- */

/* During a change, the former and the new contract are both in force. */
static int k_in_force(void)
{
	const int node = last_primary();
	const struct pg_row *row =
		node == SIM_NO_NODE ? NULL
				    : pg_row_find(pg_servers[node].data.written,
						  PG_CONTRACTS, SIM_NO_NODE);
	const int k = MIN(granted_k, acknowledged_k);

	return row ? MIN(k, row->contract.k) : k;
}

static void site_losses_count(unsigned site)
{
	const int k = k_in_force();
	int count = 0, lowest = k;

	EACH_NODE (node, site) {
		struct member *member = &members[node];

		member->snapshot_k = MIN(member->snapshot_k, k);
		if (!member->has_lost_storage)
			continue;
		member->lowest_k = MIN(member->lowest_k, k);
		lowest = MIN(lowest, member->lowest_k);
		count++;
	}
	if (count > lowest)
		standing = EXCUSE_BUDGET;
}

/* Each site has its own members, and so its own budget. */
static void losses_count(void)
{
	site_losses_count(sim_site_of(0));
	site_losses_count(sim_second_site);
}

static int follows(int node, int primary)
{
	const struct pg_server *server = &pg_servers[node];

	return node == primary ||
	       (server->run.receiver.session && !server->run.is_manual &&
		is_online(node,
			  sim_site_of(node) & NODE(primary) ? primary : node) &&
		pg_wal_contains(pg_servers[primary].data.written,
				server->data.written));
}

static void member_verify(int node, int primary)
{
	const struct pg_record *end = pg_servers[primary].data.flushed;
	struct member *member = &members[node];

	if (member->run != daemons[node].started_ms || sim_disk_error(node)) {
		member->run = daemons[node].started_ms;
		member->follows_since = sim_now();
	}
	if (!member->has_lost_storage)
		return;
	if (!member->goal || !pg_wal_contains(end, member->goal))
		member->goal = end;
	if (pg_wal_contains(pg_servers[node].data.flushed, member->goal))
		member->has_lost_storage = member->is_reverted = 0;
}

void budget_review(void)
{
	const int primary = last_primary();
	int is_whole = primary != SIM_NO_NODE;

	losses_count();
	EACH_NODE (node, ALL_NODES) {
		struct member *member = &members[node];

		if (primary != SIM_NO_NODE && follows(node, primary)) {
			member_verify(node, primary);
			is_whole &= !member->has_lost_storage;
			continue;
		}
		if (sim_now() < member->follows_since + NOTICE_MS)
			member->run = 0;
		is_whole &= primary != SIM_NO_NODE &&
			    (sim_site_of(primary) & NODE(node)) &&
			    !is_member(node, primary);
	}
	if (is_whole)
		standing = NO_EXCUSE;
}

void budget_storage_lose(int node, int is_reverted)
{
	struct member *member = &members[node];
	const int k = is_reverted ? member->snapshot_k : k_in_force();

	budget_review();
	member->lowest_k =
		member->has_lost_storage ? MIN(member->lowest_k, k) : k;
	member->has_lost_storage = 1;
	member->is_reverted |= is_reverted;
	member->goal = NULL;
	losses_count();
}

unsigned budget_lost(void)
{
	unsigned lost = 0;

	EACH_NODE (node, ALL_NODES)
		if (members[node].has_lost_storage)
			lost |= NODE(node);
	return lost;
}

int budget_has_survivor(void)
{
	EACH_NODE (node, ALL_NODES)
		if (members[node].suspended_run &&
		    members[node].suspended_run == daemons[node].started_ms)
			return 1;
	return 0;
}

void budget_grant(int k)
{
	granted_k = k;
	losses_count();
}

void budget_acknowledgement(int k)
{
	acknowledged_k = k;
}

/* --- the two exceptions --------------------------------------------------- */

/* Returns true if the member's agent must know that the member is verified. */
static int is_verified(int node)
{
	const struct member *member = &members[node];

	return member->run && member->run == daemons[node].started_ms &&
	       sim_now() >= member->follows_since + NOTICE_MS;
}

static int responds(int node, int viewer)
{
	const struct pg_server *server = &pg_servers[node];
	const struct pg_run *run = &server->run;

	return is_online(node, viewer) && run->phase == PG_STANDBY &&
	       run->received && !run->hang && !run->stop_at &&
	       !run->refuses_reads && !run->is_full &&
	       !server->faults.rejects_members &&
	       !server->faults.has_firewall &&
	       !pg_servers[viewer].faults.has_bad_passfile &&
	       sim_link_connects(SIM_NETWORK_DATABASE, viewer, node);
}

/* Both exceptions need a member that has lost its storage and takes part, and
 * another member that is absent. */
static enum excuse exception_find(int viewer)
{
	int has_lost = 0, has_reverted = 0, has_absent = 0, has_silent = 0;
	int has_verified = 0, has_resumed = 0;

	EACH_NODE (node, sim_site_of(viewer)) {
		const struct member *member = &members[node];
		const int is_absent =
			node != viewer && !responds(node, viewer) &&
			!(is_online(node, viewer) && member->fenced_run);

		has_absent |= is_absent;
		has_silent |= is_absent && !(is_online(node, viewer) &&
					     publishes_stop_record(node));
		if (!is_online(node, viewer))
			continue;
		has_lost |= member->has_lost_storage;
		has_reverted |= member->is_reverted;
		has_verified |= is_verified(node);
		has_resumed |= member->fenced_run &&
			       member->fenced_run == daemons[node].started_ms &&
			       !oracle_was_promoted_last(node);
	}
	if (has_absent && has_lost && has_resumed)
		return EXCUSE_RESUMED_PRIMARY;
	return has_silent && has_reverted && !has_verified ? EXCUSE_COLD_START
							   : NO_EXCUSE;
}

void budget_attempt_begin(int node)
{
	budget_review();
	members[node].attempt = exception_find(node);
}

void budget_decision(int node)
{
	if (!standing)
		standing = members[node].attempt;
	if (!standing)
		standing = exception_find(node);
	members[node].attempt = NO_EXCUSE;
}

void budget_site_response(int node)
{
	EACH_NODE (member, sim_site_of(node) & ~sim_site_of(sim_here()))
		if (!standing && oracle_was_promoted_last(member))
			standing = exception_find(node);
}

void budget_false_fencing(int node)
{
	members[node].suspended_run = daemons[node].started_ms;
	if (oracle_was_promoted_last(node))
		members[node].fenced_run = daemons[node].started_ms;
}

void budget_interrupt(int node)
{
	members[node].run = 0;
}

/* --- the machines --------------------------------------------------------- */

static void snapshot(int node)
{
	members[node].snapshot_k = k_in_force();
}

/* With two members, vouch takes a suspension for an interruption. */
static void pause_change(int node, int is_paused)
{
	if (is_paused && __builtin_popcount(sim_site_of(node)) == 2)
		budget_interrupt(node);
}

static void power(int node, int is_on)
{
	(void)is_on;
	members[node].fenced_run = members[node].suspended_run = 0;
}

static void init(void)
{
	acknowledged_k = SIM_NODES_MAX;
}

const struct sim_model sim_budget = { .init = init,
				      .power = power,
				      .pause = pause_change,
				      .snapshot = snapshot };
