/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Judges by what really happened. It knows no rule, epoch or branch. */
#include "tests/model/sites/world.h"

enum { PATIENCE = 8 };

void oracle_permit(const struct world *w, const struct node *node)
{
	const struct site *site = OWN(node), *other = OTHER(node);
	const uint64_t lost = w->acknowledged &
			      ~w->records[site->head].commits & ~site->accepted;

	if (other->primary != NOBODY)
		driver_found(FOUND_TWO_WRITERS,
			     "%s may be promoted while %s is the primary",
			     NAME(node), NAME(&other->nodes[other->primary]));
	else if (lost)
		driver_found(FOUND_LOSS,
			     "%s may be promoted without commit %d, and nobody "
			     "accepted that",
			     NAME(node), __builtin_ctzll(lost) + 1);
}

/* A confirmation takes effect. `epoch`: of a take-over, or 0. */
void oracle_confirmed(struct world *w, struct node *node, uint64_t epoch)
{
	struct site *site = OWN(node);

	site->accepted |= site->lost.accepts & ~w->records[site->head].commits;
	EACH_NODE (far, OTHER(node))
		w->is_ambiguous |=
			far->reported_confirmations < site->confirmations;
	site->confirmations++;
	w->is_ambiguous |=
		node->reported_confirmations < OTHER(node)->confirmations;
	if (epoch && epoch <= node->reported_epoch &&
	    node->heard_added == node->listing.added)
		driver_found(FOUND_MISNAMED,
			     "%s takes over with epoch %llu, and has heard of "
			     "epoch %llu",
			     NAME(node), (unsigned long long)epoch,
			     (unsigned long long)node->reported_epoch);
}

void rounds_run(struct world *w, struct site *site)
{
	EACH_NODE (node, site)
		round_run(w, node, WHOLE);
}

static void switch_on(struct world *w, struct site *site)
{
	w->tick++;
	EACH_NODE (node, site) {
		power_on(w, node);
		node->refuses = 0;
	}
	EACH_NODE (node, site)
		server_start(w, node);
}

static int follows(struct world *w, struct site *site)
{
	EACH_NODE (node, site)
		if (standing_of(w, node)->state.role != VOUCH_SITE_FOLLOWS)
			return 0;
	return 1;
}

/* Lets the sites work, with `vouch rejoin`, and `vouch site move` where both
 * follow. Returns true once one of the sites in `wanted` has a primary, the
 * other follows it, and every node has had its rounds. */
static int recovers(struct world *w, int wanted)
{
	for (int turn = 0, good = 0; turn < 2 * PATIENCE; turn++) {
		w->tick++;
		for (int s = 0; s < 2; s++) {
			struct site *site = &w->sites[s],
				    *other = &w->sites[!s];

			rounds_run(w, site);
			if (!stream(w, site->nodes, 1))
				stream(w, site->nodes, 3);
			EACH_NODE (node, site)
				promote(w, node);
			if (turn >= 3 && follows(w, site) && follows(w, other))
				site_move(w, site->nodes);
			if ((wanted >> s & 1) && site->primary != NOBODY &&
			    (other->is_removed || !other->has_data ||
			     (follows(w, other) &&
			      other->head == site->head)) &&
			    ++good == 2)
				return 1;
		}
	}
	return 0;
}

static int confirm(struct world *w, struct site *site)
{
	const uint8_t before = site->confirmations;

	w->tick++;
	EACH_NODE (node, site)
		if (site->confirmations == before && site_lost(w, node))
			while (site_lost_next(w, site, WHOLE))
				continue;
	return site->confirmations != before;
}

/* The documented way out. If the command refuses, the other site is switched
 * off for it. */
static int confirmation_helps(struct world *w)
{
	const int kept = !w->sites[w->kept].has_data ||
					 w->sites[w->kept].is_removed ||
					 w->sites[!w->kept].primary != NOBODY
				 ? !w->kept
				 : w->kept;
	struct site *other = &w->sites[!kept];

	w->sites[0].cib.move_epoch = w->sites[1].cib.move_epoch = 0;
	if (!confirm(w, &w->sites[kept])) {
		SHOW("site %c is switched off for a confirmation", 'a' + !kept);
		EACH_NODE (node, other)
			power_off(w, node);
		confirm(w, &w->sites[kept]);
		rounds_run(w, &w->sites[kept]);
		switch_on(w, other);
	}
	return recovers(w, 1 << kept);
}

/* A site has sealed, and the other one has WAL that it would have to lose. */
static int is_sealed_in_vain(struct world *w)
{
	const uint8_t a = w->sites[0].head, b = w->sites[1].head;

	return follows(w, &w->sites[0]) && follows(w, &w->sites[1]) &&
	       !wal_contains(w, a, b) && !wal_contains(w, b, a);
}

/* Returns what does not work, or NULL. */
static const char *service_check(struct world *w)
{
	const int s = w->sites[1].primary != NOBODY;
	struct site *site = &w->sites[s], *other = &w->sites[!s];
	struct node *failed = &site->nodes[site->primary];
	int fails_over;

	SHOW("%s fails", NAME(failed));
	power_off(w, failed);
	fails_over = promote(w, &site->nodes[(failed->index + 1) % NODES]);
	switch_on(w, site);
	if (!fails_over)
		return "no failover within the site";
	if (!other->has_data || other->is_removed)
		return NULL;
	site_move(w, other->nodes);
	return recovers(w, 1 << !s) ? NULL : "no move to the other site";
}

static int may_need_operator(struct world *w)
{
	return w->is_ambiguous || w->was_pushed || w->has_lost_cib ||
	       w->lacks_announcer || is_sealed_in_vain(w) ||
	       !w->sites[0].has_data || !w->sites[1].has_data ||
	       w->sites[0].is_removed || w->sites[1].is_removed;
}

static int has_reused_epoch(const struct site *site)
{
	for (int i = 0; i < site->grant_count; i++)
		for (int j = 0; j < i; j++)
			if (site->grants[i].epoch == site->grants[j].epoch)
				return 1;
	return 0;
}

void oracle_end(void *state)
{
	struct world *w = state;
	const char *wrong;

	SHOW("from here on every fault is repaired");
	w->is_cut = 0;
	w->slow_node = NOBODY;
	for (int s = 0; s < 2; s++) {
		w->is_contradicted |=
			w->has_lost_cib &&
			(w->lacks_holder || has_reused_epoch(&w->sites[s]));
		w->sites[s].lost.stage = NO_COMMAND;
		w->sites[s].cib.move_epoch = 0;
		switch_on(w, &w->sites[s]);
	}
	wrong = recovers(w, 3) ? service_check(w) : "no recovery";
	if (wrong && !may_need_operator(w))
		driver_found(FOUND_NEEDLESS_VETO, "%s", wrong);
	else if (wrong &&
		 (wrong = confirmation_helps(w) ? service_check(w)
						: "no recovery") &&
		 !w->is_contradicted)
		driver_found(FOUND_NEEDLESS_VETO, "%s after a confirmation",
			     wrong);
}
