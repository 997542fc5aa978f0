/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A node's VM is reverted to a snapshot, within the fault budget of k = 1. That
 * does harm only together with a lost CIB or a false fencing, so those faults
 * are here too. */
#include "tests/model/sites/world.h"

/* A node joins the online nodes. The newest CIB and the newest WAL prevail. */
void disk_merge(struct site *site, const struct node *node)
{
	const struct copy *copy = &node->copy;
	int is_first = 1;

	EACH_NODE (each, site)
		is_first &= !each->on;
	if (is_first || copy->cib.generation > site->cib.generation ||
	    (copy->cib.generation == site->cib.generation &&
	     copy->cib.at > site->cib.at))
		site->cib = copy->cib;
	if (is_first || copy->head > site->head)
		site->head = copy->head;
}

void cib_flush(struct site *site)
{
	EACH_NODE (node, site)
		if (node->on)
			node->copy.cib = site->cib;
}

/* Pacemaker has not written the CIB since the last cib_flush(). */
void power_fail(struct world *w, struct node *node)
{
	const struct cib flushed = node->copy.cib;

	power_off(w, node);
	node->copy.cib = flushed;
	w->has_lost_cib = 1;
}

int snapshot_take(struct world *w, struct node *node)
{
	struct site *site = OWN(node);

	EACH_NODE (each, site)
		if (each->is_reverted && each != node)
			return 0;
	SHOW("a snapshot of %s is taken", NAME(node));
	site->snapshot = *node;
	site->has_snapshot = 1;
	if (node->on)
		site->snapshot.copy =
			(struct copy){ site->cib, site->head, site->accepted };
	return 1;
}

/* The node is off afterwards. Its clock is not reverted. */
int revert(struct world *w, struct site *site)
{
	struct node *node = &site->nodes[site->snapshot.index];
	const int64_t clock = node->clock;

	if (!site->has_snapshot)
		return 0;
	SHOW("%s is reverted to its snapshot", NAME(node));
	for (int i = 0; i < site->grant_count; i++)
		w->lacks_holder |=
			((node->journal & ~site->snapshot.journal) >> i & 1) &&
			site->grants[i].holder == node->index &&
			site->grants[i].outcome == VOUCH_GRANT_DISOWNED;
	power_off(w, node);
	*node = site->snapshot;
	node->on = 0;
	power_off(w, node);
	node->clock = clock;
	node->is_reverted = 1;
	return 1;
}

/* The other two nodes believe that they have fenced this node. Its Pacemaker
 * notices no interruption, but restarts the server when the node resumes. */
int suspend(struct world *w, struct node *node)
{
	const struct node before = *node;

	EACH_NODE (each, OWN(node))
		if (!each->on || (each->was_suspended && each != node))
			return 0;
	SHOW("%s is suspended, and falsely fenced", NAME(node));
	power_off(w, node);
	node->sure = before.sure;
	node->uninterrupted = before.uninterrupted;
	node->is_suspended = node->was_suspended = 1;
	return 1;
}

/* Returns true if only offline nodes have one of the site's grants. */
static int has_forgotten(const struct site *site)
{
	uint64_t online = site->cib.grants, offline = 0;

	for (int i = 0; i < NODES; i++)
		*(site->nodes[i].on ? &online : &offline) |=
			site->nodes[i].journal;
	/* A later grant has a higher bit. */
	return (offline & ~online) > online;
}

/* The two exceptions to the fault budget end a history, but only if they have
 * hidden a grant: beside a reverted member, no online member is verified, or
 * only a last primary that was falsely fenced. */
void budget_check(struct world *w, struct site *site)
{
	int has_reverted = 0, has_verified = 0;

	if (!is_quorate(site))
		return;
	site->cib.at = (uint16_t)w->tick;
	EACH_NODE (node, site) {
		if (!node->on)
			continue;
		node->is_reverted &= !node->uninterrupted;
		has_reverted |= node->is_reverted;
		has_verified |= node->uninterrupted &&
				!(node->was_suspended &&
				  standing_of(w, node)->holder == node->index);
	}
	if (has_reverted && !has_verified && has_forgotten(site)) {
		SHOW("an exception to the fault budget ends this history");
		driver_stop();
	}
}
