/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands of an operator, each in the order of its durable steps. */
#include "tests/model/sites/world.h"

#include <string.h>

#include "kernel/proof/proof_site_order.h"

#define RUNS(node, command) SHOW("on %s: vouch %s", NAME(node), command)

static int command_begin(struct world *w, struct node *node, struct view *view)
{
	if (!is_active(w, node) || node->listing.state != PAIRED ||
	    OWN(node)->cib.listing.state != PAIRED ||
	    OWN(node)->lost.stage != NO_COMMAND ||
	    (w->slow_site == node->site && w->slow_node == node->index))
		return 0;
	view_take(w, node, view);
	return 1;
}

static int role_of(struct world *w, struct node *node)
{
	return (int)standing_of(w, node)->state.role;
}

int site_add(struct world *w, struct node *node, int steps)
{
	if (!is_primary(w, node) || node->listing.state == PAIRED)
		return 0;
	RUNS(node, "site add");
	node->sure = 1;
	if (steps > 1)
		listing_write(
			w, node,
			(struct listing){ .state = PAIRED,
					  .serial = OWN(node)->cib_epoch });
	return 1;
}

static void wipe(struct world *w, struct site *site)
{
	SHOW("site %c is installed again", 'a' + site->nodes->site);
	EACH_NODE (node, site) {
		power_off(w, node);
		*node = (struct node){ .site = node->site,
				       .index = node->index,
				       .on = 1 };
	}
	site->cib = site->older = (struct cib){ .confirming = NOBODY };
	site->has_data = site->is_removed = site->doubted = site->since = 0;
	site->taken = site->keepers = 0;
	/* A site that it had removed is the primary site now. */
	OTHER(site->nodes)->is_removed = 0;
	/* The other site may be on a branch that this site has now forgotten.
	 */
	if (site->confirmations > 0)
		OTHER(site->nodes)->confirmations++;
}

/* The join token exists only when every node of the first site takes part.
 * `rebuilds`: the site was destroyed, and has new machines. */
int site_join(struct world *w, struct node *node, int rebuilds, int steps)
{
	struct site *site = OWN(node), *first = OTHER(node);

	if ((rebuilds ? is_quorate(site)
		      : (site->has_data && !site->is_removed) || !node->on ||
				!is_quorate(site)) ||
	    w->is_cut || first->primary == NOBODY)
		return 0;
	EACH_NODE (each, first)
		if (each->listing.state != PAIRED || !each->notice.sure ||
		    each->notice.run != each->run ||
		    each->listing.added != first->cib.listing.added ||
		    first->cib.listing.state != PAIRED)
			return 0;
	/* vouch site add has printed the token. */
	listing_write(w, &first->nodes[first->primary],
		      (struct listing){ .state = PAIRED,
					.serial = first->cib_epoch,
					.branch = first->nodes[first->primary]
							  .listing.branch });
	if (site->is_removed || rebuilds)
		wipe(w, site);
	RUNS(node, "join");
	site->head = first->head;
	site->accepted = first->accepted;
	if (!site->cib.grants && !follow(w, node, NULL, VOUCH_KIND_SITE_JOIN,
					 VOUCH_CEDED_AT_JOIN, steps))
		return 1;
	if (steps > 2)
		listing_write(w, node, (struct listing){ .state = PAIRED });
	if (steps < WHOLE)
		return 1;
	site->has_data = 1;
	site->older = site->cib;
	EACH_NODE (each, site) {
		server_start(w, each);
		/* vouch join waits for a round on its node. */
		each->is_witness = 1;
		each->uninterrupted = each->on;
	}
	wal_spread(w, site);
	return 1;
}

int site_remove(struct world *w, struct node *node)
{
	struct listing listing = node->listing;
	struct view view;

	if (OWN(node)->primary == NOBODY || !OTHER(node)->has_data ||
	    OTHER(node)->is_removed || OTHER(node)->lost.stage != NO_COMMAND ||
	    !command_begin(w, node, &view))
		return 0;
	for (int i = 0; i < NODES; i++)
		if (view.of[!node->site][i].run)
			return 0;
	RUNS(node, "site remove");
	listing.state = REMOVED;
	listing_write(w, node, listing);
	OTHER(node)->is_removed = 1;
	return 1;
}

int site_move(struct world *w, struct node *node)
{
	if (!is_active(w, node) || node->listing.state != PAIRED ||
	    OWN(node)->cib.confirming != NOBODY ||
	    OWN(node)->cib.move_epoch == standing_of(w, node)->last)
		return 0;
	RUNS(node, "site move");
	OWN(node)->cib.move_epoch = standing_of(w, node)->last;
	return 1;
}

int site_seal(struct world *w, struct node *node, int file, int steps)
{
	struct view view;

	if (!OTHER(node)->has_data || OTHER(node)->is_removed ||
	    !command_begin(w, node, &view) ||
	    (!is_primary(w, node) && !standing_of(w, node)->is_for_file))
		return 0;
	SHOW("on %s: vouch site seal FILE%d", NAME(node), file);
	if (is_primary(w, node))
		leave(w, node, &view, VOUCH_CEDED_BY_FILE, steps);
	if (steps < WHOLE || role_of(w, node) != VOUCH_SITE_FOLLOWS)
		return 1;
	view_take(w, node, &view);
	notice_put(w, node, &view);
	if (seal_add(w, node, &view))
		w->files[node->site][file] = node->notice;
	node->notice.seal.epoch = 0;
	return 1;
}

int site_take(struct world *w, struct node *node, int file, int steps)
{
	const struct notice *seal = &w->files[!node->site][file];
	struct view view;

	if (!seal->seal.epoch || !command_begin(w, node, &view))
		return 0;
	SHOW("on %s: vouch site take FILE%d", NAME(node), file);
	if (settle(w, node, &view, steps) &&
	    take(w, node, &view, seal, steps) && steps == WHOLE)
		notice_put(w, node, &view);
	return 1;
}

static uint64_t loss_ask(struct world *w, struct node *node,
			 const struct view *view,
			 struct vouch_site_branch branch)
{
	facts_of(w, node, view)->confirmed = branch;
	return claim(w, node, VOUCH_KIND_SITE_LOSS);
}

/* Up to the question. */
int site_lost(struct world *w, struct node *node)
{
	struct site *site = OWN(node);
	const struct vouch_sites_facts *facts;
	struct vouch_site_branch branch;
	struct view view;

	if (!command_begin(w, node, &view))
		return 0;
	facts = facts_of(w, node, &view);
	if (facts->own.role == VOUCH_SITE_HOLDS &&
	    (node->sure || facts->sure_nearby == VOUCH_YES) &&
	    !vouch__site_is_disputed(facts) && !vouch__site_is_replaced(facts))
		return 0;
	/* The operator does not give up the commits of an offline node. */
	if ((site->keepers ||
	     (w->has_rollbacks && facts->witnesses.online < NODES)) &&
	    !vouch__site_remembers(facts))
		return 0;
	branch = vouch__site_confirm(facts, w->tick);
	if (!loss_ask(w, node, &view, branch))
		return 0;
	RUNS(node, "site lost");
	site->lost =
		(struct command){ .stage = ASKING,
				  .node = node->index,
				  .head = site->head,
				  .intent = w->tick,
				  .epoch = standing_of(w, node)->state.epoch,
				  .branch = branch };
	site->cib.confirming = node->index;
	site->cib.intent = w->tick;
	site->cib.move_epoch = 0;
	takeovers_journal(site, node);
	site->cib.after = site->lost.epoch;
	generation_raise(site, 0);
	site->cib.begun = site->generation;
	return 1;
}

/* The operator vouches for what this node cannot see. If every machine that is
 * on runs a server at the end of the line, the command has to judge. */
static int is_in_sight(struct world *w, const struct node *node)
{
	EACH_NODE (far, OTHER(node))
		if (far->is_suspended || (far->on && (w->is_cut || !far->run)))
			return 0;
	return 1;
}

static void lost_claim(struct world *w, struct node *node, int steps)
{
	struct site *site = OWN(node);
	struct vouch_site_branch branch = site->lost.branch;
	const int holds = role_of(w, node) == VOUCH_SITE_HOLDS;
	char request[VOUCH_NAME_SIZE];

	branch.since = loss_ask(w, node, &site->lost.view, branch);
	if (!branch.since || steps < 1 ||
	    !vouch__site_request(&branch, 0, request))
		return;
	if (holds && SEEDED(BUG_ORDER_BY_NUMBER)) {
		oracle_confirmed(w, node, 0);
		node->sure = 1;
		return;
	}
	if (SEEDED(BUG_LOWER_EPOCH) && !holds)
		branch.since = earlier_loss_epoch(w, node);
	oracle_confirmed(w, node, holds ? 0 : branch.since);
	site->taken = site->is_removed ? branch.since : 0;
	arrive(w, node, request, claim_first_epoch(), branch.since, steps);
	if (steps > 2)
		branch_keep(w, node, branch);
	if (steps > 3) {
		node->sure = 1;
		node->paused = 0;
	}
}

static int is_prompt_on_record(const struct site *site)
{
	return !is_revived(site) && site->cib.confirming == site->lost.node &&
	       site->cib.intent == site->lost.intent;
}

int site_lost_next(struct world *w, struct site *site, int steps)
{
	struct command *lost = &site->lost;
	struct node *node = &site->nodes[lost->node];
	int goes_on = is_active(w, node) &&
		      lost->epoch == standing_of(w, node)->state.epoch;

	if (lost->stage == ASKING) {
		lost->is_truthful = 1;
		EACH_NODE (far, OTHER(node))
			lost->is_truthful &= !far->on && !far->is_suspended;
		lost->accepts = w->acknowledged;
		lost->stage = ANSWERED;
		SHOW("on %s the operator confirms%s", NAME(node),
		     lost->is_truthful ? ", and the other site is off" : "");
		return 1;
	}
	if (lost->stage == NO_COMMAND ||
	    (w->slow_site == node->site && w->slow_node == node->index))
		return 0;
	if (lost->stage == ANSWERED && goes_on &&
	    (lost->is_truthful || is_in_sight(w, node)) &&
	    is_prompt_on_record(site) && lost->head == site->head) {
		SHOW("on %s the command checks again", NAME(node));
		announce(w, node);
		view_take(w, node, &lost->view);
		notice_put(w, node, &lost->view);
		/* The command waits for the echoes of its question. */
		if (!lost->is_truthful && steps == WHOLE)
			rounds_run(w, OTHER(node));
		view_take(w, node, &lost->view);
		lost->view.intent = site->cib.intent;
		lost->view.doubted = site->doubted;
		lost->accepts =
			lost->is_truthful ? lost->accepts : w->acknowledged;
		lost->stage = CHECKED;
		return 1;
	}
	SHOW("on %s the command ends", NAME(node));
	if (lost->stage == CHECKED && goes_on &&
	    (is_prompt_on_record(site) || SEEDED(BUG_CLAIM_WITHOUT_PROMPT)))
		lost_claim(w, node, steps);
	if (steps == WHOLE && is_quorate(site))
		prompt_remove(site, node);
	lost->stage = NO_COMMAND;
	return 1;
}

/* how: 0 streams one record, 1 all, 2 restores all from the archive, 3 rewinds.
 */
int stream(struct world *w, struct node *node, int how)
{
	struct site *site = OWN(node), *source = OTHER(node);
	const int has_diverged = !wal_contains(w, source->head, site->head);
	uint8_t to = source->head;

	if (!is_active(w, node) || site->head == to ||
	    site->primary != NOBODY || site->is_removed || !source->has_data ||
	    has_diverged != (how == 3) ||
	    role_of(w, node) != VOUCH_SITE_FOLLOWS || (how != 2 && w->is_cut) ||
	    (source->primary == NOBODY &&
	     (how == 3 || source->cib.seal.record != to)))
		return 0;
	while (how == 0 && w->records[to].parent != site->head)
		to = w->records[to].parent;
	SHOW(how == 3 ? "at site %c: vouch rejoin"
	     : how    ? "site %c receives all WAL"
		      : "site %c receives one record",
	     'a' + node->site);
	site->head = to;
	/* Late WAL of a lost site does not revoke the confirmation. */
	site->accepted = source->accepted |
			 (source->primary == NOBODY ? site->accepted : 0);
	wal_spread(w, site);
	return 1;
}
