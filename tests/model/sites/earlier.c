/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Former rules of the sites, which serve as seeded bugs. */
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

static int is_sure(const struct node *node, const struct view *view)
{
	const struct answer *near = view->of[node->site];
	int sure = node->sure || near[node->index].writable;

	for (int i = 0; i < NODES; i++)
		sure |= near[i].notice.sure && near[i].current;
	return sure;
}

int earlier_is_replaced(struct world *w, struct node *node,
			const struct view *view)
{
	const uint64_t own = epoch_of(w, node);

	EACH_PEER (peer) {
		const uint64_t epoch = peer->notice.state.epoch;

		if (peer->notice.state.role == VOUCH_SITE_HOLDS &&
		    (is_sure(node, view)
			     ? peer->notice.sure && peer->current &&
				       (epoch > own ||
					(epoch == own && node->site == 1))
			     : epoch > own || (peer->notice.primary &&
					       peer->writable)))
			return 1;
	}
	return 0;
}

uint64_t earlier_loss_epoch(struct world *w, struct node *node)
{
	return 1000 + higher(epoch_of(w, node), wal_epoch(w, OWN(node)->head));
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
