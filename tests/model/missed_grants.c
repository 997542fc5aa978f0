/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A primary loses power before its grant has reached any other CIB. That is
 * possible if the kernel asked for no receipt, and the ring has not changed.
 */
#include "tests/model/events.h"
#include "tests/model/world.h"

static int has_received(const struct world *world, uint8_t holder, uint8_t node)
{
	return node < world->node_count &&
	       (!(world->last_claim.exempt >> node & 1) ||
		(world->nodes[node].journal.grants >>
			 world->nodes[holder].grant &
		 1));
}

static int is_unreceived(const struct world *world, uint8_t holder)
{
	const struct node *of = &world->nodes[holder];

	if (!world->managed || of->server != SERVER_PRIMARY || of->by_hand ||
	    of->grant == 0 || of->grant != world->grant_count - 1 ||
	    of->ring_seq != world->last_claim.ring_seq ||
	    of->cib.config.admin_epoch !=
		    world->last_claim.before.admin_epoch + 1)
		return 0;
	for (uint8_t i = 0; i < world->node_count; i++)
		if (i != holder && world_in_group(world, holder, i) &&
		    has_received(world, holder, i))
			return 0;
	return 1;
}

int grant_miss(struct world *world, uint8_t holder)
{
	if (!is_unreceived(world, holder))
		return 0;
	for (uint8_t i = 0; i < world_machines(world); i++) {
		struct node *node = &world->nodes[i];

		if (i == holder || !world_in_group(world, holder, i))
			continue;
		node->on_disk = node->cib.config = world->last_claim.before;
		oracle_erased(world, i);
	}
	return 1;
}

/* A monitor would copy the grant into the journal, so most of them wait. */
struct event missed_grant_next(const struct world *world, struct event event,
			       uint64_t *seed)
{
	for (uint8_t i = 0; i < world->node_count; i++) {
		if (!is_unreceived(world, i))
			continue;
		if (world->records[world->nodes[i].head].acked &&
		    event_draw(seed) % 2)
			return (struct event){ EV_POWER_CUT, i, 0,
					       GRANT_IS_MISSED };
		if (event.kind == EV_MONITOR && event_draw(seed) % 8)
			return (struct event){ EV_WRITE, i, 0, 0 };
	}
	return event;
}

/* Returns false if the attempt must not lower k. Only the last primary does
 * that, after the online members have stored its announcement. */
int lowering_announce(struct world *world, const struct attempt *attempt,
		      uint8_t epoch)
{
	const struct seen *seen = &attempt->seen;
	const struct known done = { .grants = seen->cluster.done |
					      seen->journal.done };
	uint8_t last;

	if (!world->announces || world->node_count <= 2)
		return 1;
	last = world_newest_grant(world, &done);
	if (last == NOTHING || seen->wanted.k >= world->grants[last].contract.k)
		return 1;
	if (world->grants[last].holder != attempt->node)
		return 0;
	for (uint8_t i = 0; i < world->node_count; i++) {
		if (!world_in_group(world, attempt->node, i))
			continue;
		world->nodes[i].witness.announced[attempt->node] = epoch - 1;
		testimony_publish(world, i);
	}
	return 1;
}
