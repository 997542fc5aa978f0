/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One site, strongly simplified: its nodes share one WAL, and a node that is
 * off has been fenced. */
#include "tests/model/sites/world.h"

#include <string.h>

const char node_names[2][NODES + 1][8] = { { "a1", "a2", "a3", "site.b" },
					   { "b1", "b2", "b3", "site.a" } };

int is_quorate(const struct site *site)
{
	return site->nodes[0].on + site->nodes[1].on + site->nodes[2].on >= 2;
}

int is_active(const struct world *w, const struct node *node)
{
	return node->run && is_quorate(OWN(node));
}

int is_primary(const struct world *w, const struct node *node)
{
	return OWN(node)->primary == node->index;
}

/* An event takes a second. No two readings are equal to the millisecond. */
uint64_t clock_of(const struct world *w, const struct node *node)
{
	return (uint64_t)(100000 + (int64_t)w->tick + node->clock) * 1000 +
	       w->tick % 1000;
}

uint64_t wal_epoch(const struct world *w, uint8_t head)
{
	const struct record *record = &w->records[head];

	return w->sites[record->site].grants[record->grant].epoch;
}

int wal_contains(const struct world *w, uint8_t head, uint8_t record)
{
	while (head > record)
		head = w->records[head].parent;
	return head == record;
}

void wal_append(struct world *w, struct site *site)
{
	struct record *record;

	if (w->record_count == RECORDS) {
		driver_stop();
		return;
	}
	record = &w->records[w->record_count];
	*record = w->records[site->head];
	record->parent = site->head;
	record->lsn++;
	site->head = w->record_count++;
}

/* A node reports the epoch of the WAL that it has had a source for. */
void wal_spread(const struct world *w, struct site *site)
{
	EACH_NODE (node, site)
		if (node->run)
			node->wal_epoch = wal_epoch(w, site->head);
}

/* `settles`: the claim knows that the CIB lacks no record. */
void generation_raise(struct site *site, int settles)
{
	if (settles)
		site->doubted = 0;
	site->cib.generation = ++site->generation;
	site->cib.doubted = site->doubted;
	site->cib.since = site->since;
}

/* Writes a grant into the CIB, and returns its bit. */
uint64_t grant_add(struct site *site, uint64_t epoch, uint8_t holder,
		   enum vouch_grant_outcome outcome, const char *request)
{
	struct grant *grant;

	if (site->grant_count == GRANTS) {
		driver_stop();
		return 0;
	}
	grant = &site->grants[site->grant_count];
	*grant = (struct grant){ epoch, 0, holder, outcome, "" };
	strcpy(grant->request, request);
	site->cib.grants |= 1ull << site->grant_count;
	return 1ull << site->grant_count++;
}

void server_start(struct world *w, struct node *node)
{
	struct site *site = OWN(node);

	if (!node->on || node->run || !is_quorate(site) || !site->has_data)
		return;
	node->run = clock_of(w, node);
	if (node->listing.state != PAIRED)
		listing_share(w, node);
	if (!node->sure)
		removed_check(w, node);
	/* A start journals the grants, also where no rounds run any more. */
	if (node->listing.state != PAIRED && site->primary != NOBODY)
		journal_follow(site, node, site->cib.grants);
	if (site->primary != NOBODY)
		wal_spread(w, site);
}

void primary_seal(struct world *w, struct site *site)
{
	wal_append(w, site);
	site->cib.seal = (struct seal){ wal_epoch(w, site->head), site->primary,
					site->head };
	site->nodes[site->primary].seal = site->cib.seal;
	site->nodes[site->primary].run =
		clock_of(w, &site->nodes[site->primary]);
	site->primary = NOBODY;
}

/* The servers of a site that loses its quorum answer until they are stopped. */
void power_off(struct world *w, struct node *node)
{
	struct site *site = OWN(node);

	if (node->on)
		node->copy =
			(struct copy){ site->cib, site->head, site->accepted };
	node->on = node->sure = node->uninterrupted = 0;
	node->is_suspended = node->was_suspended = 0;
	node->run = node->testified = 0;
	if (is_primary(w, node) || !is_quorate(site))
		site->primary = NOBODY;
	if (site->lost.node == node->index)
		site->lost.stage = NO_COMMAND;
	if (w->slow_site == node->site && w->slow_node == node->index)
		w->slow_node = NOBODY;
}

/* The CIB with the higher admin_epoch wins. */
static void copy_use(struct site *site, const struct copy *copy)
{
	if (copy->cib.generation >= site->generation) {
		site->cib = copy->cib;
		site->generation = copy->cib.generation;
	}
	site->head = copy->head;
	site->accepted = copy->accepted;
}

void power_on(struct world *w, struct node *node)
{
	struct site *site = OWN(node);

	if (w->has_rollbacks && !node->on)
		disk_merge(site, node);
	node->on = 1;
	node->is_suspended = 0;
	if (!(site->keepers >> node->index & 1))
		return;
	site->keepers = 0;
	copy_use(site, &node->copy);
}

static int has_missed(const struct site *site, const struct node *node)
{
	return !node->on && node->copy.cib.generation < site->generation;
}

/* The site goes off, and this node loses its disk. It starts as a clone of the
 * node with the older CIB, while the third node stays off. */
int reinstall(struct world *w, struct node *node, int always)
{
	struct site *site = OWN(node);
	struct node *one = &site->nodes[(node->index + 1) % NODES],
		    *two = &site->nodes[(node->index + 2) % NODES];
	struct node *old;

	if (!site->has_data || !one->is_witness || !two->is_witness ||
	    site->keepers ||
	    !(always || has_missed(site, one) || has_missed(site, two)))
		return 0;
	EACH_NODE (each, site) {
		power_off(w, each);
		w->lacks_announcer |=
			each->announced && each->announcer == node->index;
	}
	old = one->copy.cib.generation < two->copy.cib.generation ? one : two;
	SHOW("site %c is switched off; %s is reinstalled, and starts with %s",
	     'a' + node->site, NAME(node), NAME(old));
	*node = (struct node){ .site = node->site, .index = node->index };
	if (old->copy.cib.generation < site->generation) {
		site->keepers = (uint8_t)(1 << (old == one ? two : one)->index);
		(old == one ? two : one)->copy =
			(struct copy){ site->cib, site->head, site->accepted };
		site->generation = 0;
		copy_use(site, &old->copy);
	}
	node->on = old->on = 1;
	server_start(w, old);
	server_start(w, node);
	return 1;
}

int promote(struct world *w, struct node *node)
{
	struct site *site = OWN(node);
	uint64_t epoch, last = 0;

	if (site->primary != NOBODY || !is_active(w, node) || node->paused)
		return 0;
	branch_share(w, node);
	if (!node->sure)
		removed_check(w, node);
	epoch = promotion_ask(w, node);
	if (!epoch)
		return 0;
	SHOW("%s is promoted, epoch %llu", NAME(node),
	     (unsigned long long)epoch);
	driver_promoted();
	oracle_permit(w, node);
	last = standing_of(w, node)->last;
	grant_add(site, epoch, node->index, VOUCH_GRANT_DONE, "r");
	site->grants[site->grant_count - 1].follows =
		last + 1 < epoch ? last : 0;
	/* The job `grants` journals the CIB's grants, and the notification
	 * after a promotion verifies a node. */
	EACH_NODE (witness, site) {
		if (witness->on)
			journal_follow(site, witness, site->cib.grants);
		if (witness->run)
			witness->is_witness = witness->uninterrupted = 1;
	}
	wal_append(w, site);
	w->records[site->head].timeline++;
	w->records[site->head].site = node->site;
	w->records[site->head].grant = (uint8_t)(site->grant_count - 1);
	wal_spread(w, site);
	site->primary = node->index;
	generation_raise(site, 1);
	/* Clients can see these commits again, whatever was confirmed before.
	 */
	OTHER(node)->accepted &= ~w->records[site->head].commits;
	return 1;
}
