/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file replicates the CIB. An update changes the ring's CIB, which stands
 * for the order of the messages. A node's copy follows while Corosync delivers
 * to that node, and its disk follows later still.
 */
#include "pacemaker/daemons.h"

enum { WRITE_MS = 400 };

struct daemons daemons[SIM_NODES_MAX];
struct cluster_disk cluster_disks[SIM_NODES_MAX];
struct cluster_faults cluster_faults;

void *copy_of(const void *data, size_t size)
{
	void *copy = malloc(size);

	if (!copy)
		abort();
	return memcpy(copy, data, size);
}

const char *pair_find(const struct pair *list, const char *name)
{
	while (list && strcmp(list->name, name) != 0)
		list = list->next;
	return list ? list->value : NULL;
}

void pair_set(const struct pair **list, const char *name, const char *value)
{
	const struct pair pair = { copy_of(name, strlen(name) + 1),
				   value ? copy_of(value, strlen(value) + 1)
					 : NULL,
				   *list };

	*list = copy_of(&pair, sizeof(pair));
}

/* --- the disk, which has no status section -------------------------------- */

void cib_load(int node)
{
	const struct cluster_disk *disk = &cluster_disks[node];

	cluster_faults.unwritten &= ~(cluster_faults.write_failed & NODE(node));
	cluster_faults.write_failed &= ~NODE(node);
	daemons[node].cib = (struct cib){ .admin_epoch = disk->admin_epoch,
					  .epoch = disk->epoch,
					  .configuration = disk->configuration,
					  .dc = SIM_NO_NODE,
					  .site = sim_site_of(node) };
}

static void disk_write(int node, intptr_t unused)
{
	struct cluster_disk *disk = &cluster_disks[node];
	struct daemons *it = &daemons[node];

	(void)unused;
	it->awaits_write = 0;
	if (!it->started_ms || (cluster_faults.unwritten & NODE(node)))
		return;
	disk->admin_epoch = it->cib.admin_epoch;
	disk->epoch = it->cib.epoch;
	disk->configuration = it->cib.configuration;
}

/* --- replication ---------------------------------------------------------- */

static int is_newer(const struct cib *a, const struct cib *b)
{
	if (a->admin_epoch != b->admin_epoch)
		return a->admin_epoch > b->admin_epoch;
	return a->epoch != b->epoch ? a->epoch > b->epoch
				    : a->updates > b->updates;
}

/* The highest version wins, whether its partition had quorum or not. */
void cib_merge(struct cib *into, const struct cib *from)
{
	if (is_newer(from, into)) {
		into->admin_epoch = from->admin_epoch;
		into->epoch = from->epoch;
		into->updates = from->updates;
		into->configuration = from->configuration;
		into->has_quorum = from->has_quorum;
	}
	EACH_NODE (node, ALL_NODES)
		if (from->nodes[node].written_ms > into->nodes[node].written_ms)
			into->nodes[node] = from->nodes[node];
	for (int i = 0; i < FENCINGS_MAX; i++)
		if (from->fencings[i] > into->fencings[i])
			into->fencings[i] = from->fencings[i];
}

int cib_is_current(int node)
{
	return daemons[node].has_joined && corosync_delivers(node);
}

struct configuration *cib_edit(int node)
{
	struct ring *ring = daemons[node].ring;

	ring->cib.epoch++;
	ring->cib.updates = 0;
	ring->transition.is_outdated = 1;
	return &ring->cib.configuration;
}

static void news_send(int node)
{
	struct daemons *it = &daemons[node];
	struct node_state *state = &it->ring->cib.nodes[node];

	if (!it->has_news || !state->is_online)
		return;
	state->history = it->history;
	state->attributes = it->attributes;
	state->written_ms = sim_now();
	it->ring->cib.updates++;
	it->ring->transition.is_outdated |= it->news_abort;
	it->has_news = it->news_abort = 0;
}

static void updates_receive(int node)
{
	struct daemons *it = &daemons[node];

	if (it->cib.admin_epoch != it->ring->cib.admin_epoch ||
	    it->cib.epoch != it->ring->cib.epoch)
		sim_wake(&it->cib);
	it->cib = it->ring->cib;
	if (it->awaits_write ||
	    (memcmp(&it->cib.configuration, &cluster_disks[node].configuration,
		    sizeof(it->cib.configuration)) == 0 &&
	     it->cib.epoch == cluster_disks[node].epoch))
		return;
	it->awaits_write = 1;
	sim_timer(node, 1 + sim_random(WRITE_MS), disk_write, 0);
}

void cib_deliver(void)
{
	EACH_NODE (node, ALL_NODES)
		if (cib_is_current(node))
			news_send(node);
	EACH_NODE (node, ALL_NODES)
		if (cib_is_current(node))
			updates_receive(node);
	sim_wake(daemons);
	controllers_run_in(1 + sim_random(10));
}

void cib_publish(int node, int aborts)
{
	daemons[node].has_news = 1;
	daemons[node].news_abort |= aborts;
	cib_deliver();
}

/* --- reading -------------------------------------------------------------- */

int cib_manages(const struct cib *cib, int node)
{
	return !cib->configuration.is_in_maintenance &&
	       !(cib->configuration.in_maintenance & NODE(node));
}

int cib_is_unclean(const struct cib *cib, int node)
{
	const struct node_state *state = &cib->nodes[node];

	return (cib->site & NODE(node)) && !state->is_online &&
	       (!state->written_ms || state->expected == EXPECTS_MEMBER);
}

/* This follows lib/cluster/pacemaker/records/cib_generation.c. */
void cib_generation(const struct cib *cib, struct vouch_generation *generation)
{
	const struct configuration *it = &cib->configuration;

	*generation = (struct vouch_generation){ .now = cib->admin_epoch,
						 .absent = it->raised_to == 0,
						 .since = it->doubted_until };
	if (it->raised_to != cib->admin_epoch)
		generation->since = it->raised_to > cib->admin_epoch
					    ? it->raised_to
					    : cib->admin_epoch;
	else if (it->is_settled)
		VOUCH_PRINT(generation->settled, SIM_RESOURCE);
	generation->doubted = generation->settled[0] ? 0 : generation->since;
	if (generation->since == 0)
		VOUCH_PRINT(generation->repair, "%" PRIu64, generation->now);
	else
		VOUCH_PRINT(generation->repair,
			    "%" PRIu64 ":%" PRIu64 ":" SIM_RESOURCE,
			    generation->now, generation->since);
}
