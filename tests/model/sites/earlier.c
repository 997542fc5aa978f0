/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The rules of 41c62962: for a site that still runs it, and as seeded bugs. */
#include "tests/model/sites/world.h"

#include <string.h>

#define EACH_PEER(peer)                                                        \
	for (const struct answer *peer = view->of[!node->site];                \
	     peer < view->of[!node->site] + NODES; peer++)

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

static uint64_t epoch_of(struct world *w, struct node *node)
{
	return standing_of(w, node)->state.epoch;
}

int earlier_is_sure(const struct node *node, const struct view *view)
{
	const struct answer *near = view->of[node->site];
	int is_sure = node->sure || near[node->index].writable;

	for (int i = 0; i < NODES; i++)
		is_sure |= near[i].notice.sure && near[i].current;
	return is_sure;
}

int earlier_is_replaced(struct world *w, struct node *node,
			const struct view *view)
{
	const uint64_t own = epoch_of(w, node);

	EACH_PEER (peer) {
		const uint64_t epoch = peer->notice.state.epoch;

		if (peer->notice.state.role == VOUCH_SITE_HOLDS &&
		    (earlier_is_sure(node, view)
			     ? peer->notice.sure && peer->current &&
				       (epoch > own ||
					(epoch == own && node->site == 1))
			     : epoch > own || (peer->notice.primary &&
					       peer->writable)))
			return 1;
	}
	return 0;
}

static int is_followed(const struct node *node, const struct view *view)
{
	int following = 0;

	EACH_PEER (peer) {
		const enum vouch_site_role role = peer->notice.state.role;

		if (peer->writable || (role && role != VOUCH_SITE_FOLLOWS))
			return 0;
		following |= role && peer->current;
	}
	return following;
}

static int has_seal_to_give(struct world *w, struct node *node)
{
	const struct site *site = OWN(node);

	for (int i = 0; i < site->grant_count; i++)
		if (site->grants[i].epoch == standing_of(w, node)->last &&
		    strcmp(site->grants[i].request, VOUCH_CEDED_BY_MOVE) == 0)
			return node->reported_epoch <= epoch_of(w, node);
	return standing_of(w, node)->is_for_file &&
	       node->reported_epoch <= epoch_of(w, node);
}

int earlier_may_lose(struct world *w, struct node *node,
		     const struct view *view)
{
	int answers = 0, has_seal = has_seal_to_give(w, node);

	EACH_PEER (peer) {
		answers |= peer->run != 0;
		has_seal |= peer->notice.seal.epoch &&
			    peer->notice.state.epoch > epoch_of(w, node);
	}
	return !answers || (!has_seal && is_followed(node, view));
}

uint64_t earlier_loss_epoch(struct world *w, struct node *node)
{
	return 1000 + higher(epoch_of(w, node), wal_epoch(w, OWN(node)->head));
}

/* Without a seal it is a confirmed loss. */
int earlier_take(struct world *w, struct node *node, const struct view *view,
		 const struct notice *seal, int steps)
{
	struct site *site = OWN(node);
	const uint64_t first =
		higher(seal ? seal->seal.epoch : wal_epoch(w, site->head),
		       epoch_of(w, node) + 1);

	if (standing_of(w, node)->state.role != VOUCH_SITE_FOLLOWS ||
	    steps < 1 ||
	    (seal && (seal->state.epoch <= epoch_of(w, node) ||
		      !wal_contains(w, site->head, seal->seal.record))))
		return 0;
	EACH_PEER (peer)
		if (seal && (peer->writable ||
			     peer->notice.state.role == VOUCH_SITE_TAKES ||
			     (peer->notice.state.role == VOUCH_SITE_HOLDS &&
			      peer->notice.state.epoch > seal->state.epoch)))
			return 0;
	node->sure = 1;
	arrive(w, node, seal ? VOUCH_TAKEN_BY_SEAL : VOUCH_TAKEN_WITH_LOSS,
	       first, seal ? seal->state.epoch : earlier_loss_epoch(w, node),
	       steps);
	if (seal && steps > 1)
		site->cib.seal =
			(struct seal){ first, node->index, seal->seal.record };
	if (steps == WHOLE)
		notice_put(w, node, view);
	return 1;
}

void earlier_cede(struct world *w, struct node *node, const char *request,
		  int steps)
{
	const uint64_t epoch =
		1 + higher(epoch_of(w, node),
			   strcmp(request, VOUCH_CEDED_REPLACED) == 0
				   ? 0
				   : node->reported_epoch);
	uint64_t grant;

	if (steps < 1)
		return;
	SHOW("    %s claims epoch %llu: %s", NAME(node),
	     (unsigned long long)epoch, request);
	grant = grant_add(OWN(node), epoch, NOBODY, VOUCH_GRANT_OPEN, request);
	generation_raise(OWN(node), 1);
	node->journal |= steps > 1 ? grant : 0;
}

static void hold(struct world *w, struct node *node, const struct view *view,
		 int steps)
{
	if (earlier_is_replaced(w, node, view)) {
		if (OWN(node)->primary != NOBODY)
			primary_seal(w, OWN(node));
		earlier_cede(w, node, VOUCH_CEDED_REPLACED, steps);
		return;
	}
	node->sure |= earlier_is_sure(node, view) || is_followed(node, view);
	notice_put(w, node, view);
	EACH_PEER (peer)
		if (is_primary(w, node) &&
		    peer->notice.state.role == VOUCH_SITE_FOLLOWS &&
		    peer->notice.ready_for == epoch_of(w, node) &&
		    (node->notice.requests_move || peer->notice.requests_move))
			leave(w, node, view, VOUCH_CEDED_BY_MOVE, steps);
}

void earlier_round(struct world *w, struct node *node, const struct view *view,
		   int steps)
{
	uint64_t ready_for = 0;
	int is_wished, writes = 0;

	if (standing_of(w, node)->state.role == VOUCH_SITE_HOLDS) {
		hold(w, node, view, steps);
		return;
	}
	node->sure = 1;
	is_wished = notice_put(w, node, view)->requests_move;
	EACH_PEER (peer) {
		const struct notice *reported = &peer->notice;

		if (reported->seal.epoch &&
		    earlier_take(w, node, view, reported, steps))
			return;
		is_wished |= reported->requests_move &&
			     reported->state.epoch >= epoch_of(w, node);
		writes |= peer->writable;
		if (reported->state.role == VOUCH_SITE_HOLDS && peer->writable)
			ready_for = reported->state.epoch;
	}
	if (is_wished && wal_contains(w, OTHER(node)->head, OWN(node)->head))
		node->notice.ready_for = ready_for;
	if (!writes && has_seal_to_give(w, node) &&
	    (is_wished || !standing_of(w, node)->is_for_file))
		seal_add(w, node, view);
}
