/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file forms Corosync's rings. Each partition detects a loss at its own
 * time, and a paused node keeps its ring until some time after it resumes.
 */
#include "pacemaker/daemons.h"

enum { JOIN_MS = 300, TOKEN_MS = 1000, CONSENSUS_MS = 6000 };
enum { WRITE_BACK_MS = 35000 };

const char *set_text(unsigned set)
{
	static char text[SIM_NODES_MAX * sizeof(sim_nodes->name)];
	char *end = text;

	EACH_NODE (node, set)
		end = stpcpy(stpcpy(end, end == text ? "" : " "),
			     sim_nodes[node].name);
	return set ? text : " ";
}

int set_draw(unsigned set)
{
	int skipped = set ? sim_random(__builtin_popcount(set)) : 0;

	EACH_NODE (node, set)
		if (skipped-- == 0)
			return node;
	return SIM_NO_NODE;
}

static int reaches(int node, unsigned set)
{
	EACH_NODE (other, set & ~NODE(node))
		if (!sim_link_connects(SIM_NETWORK_CLUSTER, node, other))
			return 0;
	return daemons[node].ring && sim_node_runs(node);
}

/* All members of a ring must reach each other. */
static unsigned partition_of(int node)
{
	unsigned left = sim_site_of(node), partition;

	do {
		partition = 0;
		EACH_NODE (other, left)
			if (reaches(other, partition))
				partition |= NODE(other);
		left &= ~partition;
	} while (partition && !(partition & NODE(node)));
	return partition;
}

static int is_whole(const struct ring *ring)
{
	EACH_NODE (node, ring->members)
		if (daemons[node].ring != ring || !reaches(node, ring->members))
			return 0;
	return 1;
}

/* Two nodes have two_node, and with it wait_for_all. */
int corosync_has_quorum(int node)
{
	const int voters = __builtin_popcount(sim_site_of(node));

	if (daemons[node].ring->has_lowered_votes)
		return 1;
	if (voters == 2)
		return daemons[node].ever_seen == sim_site_of(node);
	return 2 * __builtin_popcount(daemons[node].ring->members) > voters;
}

int corosync_delivers(int node)
{
	const struct ring *ring = daemons[node].ring;

	if (!ring || !sim_node_runs(node) ||
	    (cluster_faults.lagging & NODE(node)))
		return 0;
	return !ring->is_broken ||
	       (ring->token != SIM_NO_NODE && reaches(node, NODE(ring->token)));
}

void corosync_write_back(int node)
{
	struct cluster_disk *disk = &cluster_disks[node];

	if (sim_now() - disk->ring_ms > WRITE_BACK_MS &&
	    !(cluster_faults.ring_unsynced & NODE(node)))
		disk->durable_ring_sequence = disk->ring_sequence;
}

static void ring_form(unsigned members)
{
	struct ring *ring =
		copy_of(&(struct ring){ .members = members }, sizeof(*ring));
	unsigned dcs = 0;

	EACH_NODE (node, members) {
		struct daemons *it = &daemons[node];

		if (cluster_disks[node].ring_sequence + 4 > ring->sequence)
			ring->sequence = cluster_disks[node].ring_sequence + 4;
		if (it->ring) {
			it->ring->is_broken = 1;
			it->ring->token = SIM_NO_NODE;
		}
		if (it->has_joined)
			cib_merge(&ring->cib, &it->cib);
		if (it->has_joined && it->cib.dc == node)
			dcs |= NODE(node);
		it->ring = ring;
		it->ever_seen |= members;
		it->has_news = 1;
	}
	EACH_NODE (node, members) {
		corosync_write_back(node);
		cluster_disks[node].ring_sequence = ring->sequence;
		cluster_disks[node].ring_ms = sim_now();
	}
	/* A ring is installed only after its members have the same messages. */
	cluster_faults.lagging &= ~members;
	ring->cib.site = sim_site_of(set_next(members, 0));
	ring->cib.dc = set_draw(dcs);
	ring->transition.is_outdated = 1;
}

static int has_right_ring(int node)
{
	return !daemons[node].ring->is_broken &&
	       daemons[node].ring->members == partition_of(node);
}

static void consensus_reach(int node, intptr_t unused)
{
	(void)unused;
	daemons[node].awaits_ring = 0;
	if (!daemons[node].ring || has_right_ring(node))
		return;
	ring_form(partition_of(node));
	sim_trace(node, "new ring of %s, %s quorum",
		  set_text(daemons[node].ring->members),
		  corosync_has_quorum(node) ? "with" : "without");
	corosync_review();
}

/* A lost member may stop the token. With partial packet loss, some nodes
 * still deliver messages that the other nodes never get. The DC's side is the
 * worst case, because claims succeed there. */
static void ring_review(struct ring *ring)
{
	const int was_broken = ring->is_broken;

	ring->is_broken = !is_whole(ring);
	if (!ring->is_broken || was_broken)
		return;
	ring->token = sim_chance(70) ? ring->cib.dc : set_draw(ring->members);
	if (sim_chance(35))
		ring->token = SIM_NO_NODE;
}

void corosync_review(void)
{
	EACH_NODE (node, ALL_NODES) {
		struct daemons *it = &daemons[node];

		if (!it->ring || !sim_node_runs(node))
			continue;
		ring_review(it->ring);
		if (it->awaits_ring || has_right_ring(node))
			continue;
		it->awaits_ring = 1;
		sim_timer(node,
			  it->ring->is_broken
				  ? TOKEN_MS + sim_random(CONSENSUS_MS)
				  : JOIN_MS + sim_random(JOIN_MS),
			  consensus_reach, 0);
	}
	cib_deliver();
}

void corosync_start(int node)
{
	if (daemons[node].ring || sim_is_standalone)
		return;
	/* Only a site reads the time of this file. */
	if (sim_second_site)
		sim_file_write(node, "/run/corosync.pid", "");
	ring_form(NODE(node));
	corosync_review();
}

void corosync_stop(int node)
{
	daemons[node] = (struct daemons){ 0 };
	corosync_review();
}
