/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What can happen to two sites, and how often. */
#include "tests/model/sites/world.h"

#include <string.h>

static const uint8_t weights[EVENTS] = {
	[COMMIT] = 6,	[PROMOTE] = 16,	   [ROUND] = 12,     [ROUNDS] = 12,
	[STREAM] = 8,	[SITE_ON] = 6,	   [NODE_ON] = 6,    [REPAIR] = 2,
	[ADD] = 2,	[JOIN] = 2,	   [LOST_NEXT] = 12, [SITE_OFF] = 3,
	[LOST] = 8,	[MOVE] = 2,	   [SEAL] = 3,	     [TAKE] = 3,
	[NODE_OFF] = 3, [SERVER_STOP] = 2, [CUT] = 1,	     [REFUSE] = 1,
	[KILL] = 2,	[SLOW_ROUND] = 4,  [CLOCK] = 1,	     [CIB_SAVE] = 1,
	[CIB_PUSH] = 1, [REMOVE] = 1,	   [REINSTALL] = 4,  [SNAPSHOT] = 2,
	[REVERT] = 3,	[SUSPEND] = 3,
};

/* In a hard history, commands and promotions are slow, so that faults happen
 * in the middle of a take-over. */
static uint8_t weight_of(const struct world *w, uint8_t kind)
{
	static const uint8_t hard[EVENTS] = { [PROMOTE] = 3,
					      [LOST_NEXT] = 6,
					      [SERVER_STOP] = 6,
					      [CIB_SAVE] = 2,
					      [CIB_PUSH] = 4 };

	if (w->is_race && kind == PROMOTE)
		return weights[kind];
	return w->is_hard && hard[kind] ? hard[kind] : weights[kind];
}

/* Random steps rarely fit a push and the return of the other site into one
 * `vouch site lost`. In a race, the first push comes during that command, and
 * the command's node stalls or stays off until the other site has a primary. */
static struct step race(const struct world *w, struct step step, uint64_t *seed)
{
	const int s = step.a / NODES;
	const struct site *site = &w->sites[s];
	const struct node *node = &site->nodes[step.a % NODES];
	const int waits = w->sites[!s].primary == NOBODY;

	if (step.kind == LOST) {
		step.c = 1;
	} else if (site->doubted && site->lost.stage == CHECKED &&
		   site->lost.node == node->index &&
		   node->notice.run >= node->run) {
		/* A restart outdates the notice that shows the prompt. */
		step.kind = node->run ? SERVER_STOP : NODE_ON;
	} else if (site->doubted) {
		if (waits && step.kind > STREAM && driver_random(seed, 16))
			step.kind = site->cib.confirming == node->index
					    ? NODE_OFF
					    : ROUND;
	} else if (site->cib.confirming == NOBODY) {
		step.kind = step.kind == CIB_PUSH ? ROUND : step.kind;
	} else if (site->lost.stage == NO_COMMAND) {
		if (site->cib.grants != site->older.grants)
			step.kind = CIB_PUSH;
		else if (site->cib.confirming == node->index)
			step.kind = NODE_OFF;
	} else if (step.kind == LOST_NEXT) {
		step.kind = site->older.intent == site->lost.intent ? LOST_NEXT
								    : CIB_SAVE;
		step.b = (uint8_t)(1 + driver_random(seed, 3));
	}
	return step;
}

/* a: the node; b: the durable steps; c: a choice. */
static struct step draw(const void *state, uint64_t *seed)
{
	const struct world *w = state;
	struct step step;

	do
		step.kind = (uint8_t)driver_random(seed, EVENTS);
	while (!(w->enabled >> step.kind & 1) ||
	       driver_random(seed, 16) >= weight_of(w, step.kind));
	step.a = (uint8_t)driver_random(seed, 2 * NODES);
	step.b = (w->enabled >> KILL & 1) && !driver_random(seed, 6)
			 ? (uint8_t)driver_random(seed, 5)
			 : WHOLE;
	step.c = (uint8_t)driver_random(seed, 4);
	return opening_draw(w, w->is_race ? race(w, step, seed) : step, seed);
}

static int commit(struct world *w, struct site *site)
{
	if (site->primary == NOBODY || w->acknowledged == UINT64_MAX)
		return 0;
	wal_append(w, site);
	w->records[site->head].commits |= w->acknowledged + 1;
	w->acknowledged |= w->acknowledged + 1;
	SHOW("%s acknowledges commit %d", NAME(&site->nodes[site->primary]),
	     __builtin_popcountll(w->acknowledged));
	return 1;
}

/* `fails`: in a history with rollbacks, the CIB is not written first. */
static int power(struct world *w, struct node *node, int is_site, int on,
		 int fails)
{
	int changed = 0;

	EACH_NODE (each, OWN(node)) {
		if ((!is_site && each != node) ||
		    (on ? each->on && (each->run || !is_quorate(OWN(node)) ||
				       !OWN(node)->has_data)
			: !each->on))
			continue;
		changed = 1;
		if (on)
			power_on(w, each);
		else if (fails && w->has_rollbacks)
			power_fail(w, each);
		else
			power_off(w, each);
	}
	if (changed && is_site)
		SHOW("site %c is switched %s", 'a' + node->site,
		     on ? "on" : "off");
	else if (changed)
		SHOW("%s is switched %s", NAME(node), on ? "on" : "off");
	if (changed && fails && w->has_rollbacks)
		SHOW("    (without writing the CIB)");
	EACH_NODE (each, OWN(node))
		if (changed && on)
			server_start(w, each);
	return changed;
}

static int server_stop(struct world *w, struct node *node, int is_clean)
{
	if (!node->run)
		return 0;
	SHOW("the server on %s %s", NAME(node),
	     is_clean ? "is shut down" : "crashes");
	if (is_primary(w, node) && is_clean)
		primary_seal(w, OWN(node));
	if (is_primary(w, node))
		OWN(node)->primary = NOBODY;
	node->run = 0;
	return 1;
}

static int slow_round(struct world *w, struct node *node, int steps)
{
	if (w->slow_node != NOBODY) {
		node = &w->sites[w->slow_site].nodes[w->slow_node];
		SHOW("the round on %s goes on", NAME(node));
		w->slow_node = NOBODY;
		if (!is_active(w, node))
			return 1;
		reports_read(w, node, &w->slow.reports);
		round_finish(w, node, &w->slow, steps);
		return 1;
	}
	if (!is_active(w, node) || OWN(node)->lost.stage == CHECKED)
		return 0;
	SHOW("a round on %s asks the servers, and stalls", NAME(node));
	listing_share(w, node);
	removed_check(w, node);
	view_take(w, node, &w->slow);
	w->slow_site = node->site;
	w->slow_node = node->index;
	return 1;
}

/* A pushed CIB has brought back a grant whose number a later claim has used. */
static int has_contradiction(const struct site *site)
{
	for (int i = 0; i < site->grant_count; i++)
		for (int j = i + 1; j < site->grant_count; j++)
			if ((site->cib.grants >> i & 1) &&
			    site->grants[i].epoch == site->grants[j].epoch)
				return 1;
	return 0;
}

/* As vouch__cib_grants_read(), which skips the grants of a revived prompt. */
static void revived_hide(struct site *site)
{
	for (int i = 0; is_revived(site) && i < site->grant_count; i++)
		if (site->grants[i].epoch > site->cib.after &&
		    strstr(site->grants[i].request, VOUCH_TAKEN_WITH_LOSS))
			site->cib.grants &= ~(1ull << i);
}

/* `saves`: the operator keeps the present CIB, and may push it back later. */
static int cib_push(struct world *w, struct site *site, int saves)
{
	const struct cib present = site->cib;

	site->cib = site->older;
	if (saves)
		site->older = present;
	site->doubted = site->cib.generation == site->generation
				? site->cib.doubted
				: site->generation;
	site->since = site->cib.generation == site->generation
			      ? site->cib.since
			      : site->generation;
	revived_hide(site);
	w->was_pushed = 1;
	w->is_contradicted |= (uint8_t)has_contradiction(site);
	SHOW("the saved CIB of site %c is pushed%s", 'a' + site->nodes->site,
	     saves ? ", and the replaced CIB is saved" : "");
	return 1;
}

static int fault(struct world *w, struct node *node, struct step step)
{
	struct site *site = OWN(node);

	if (step.kind == CUT || step.kind == REPAIR) {
		if (w->is_cut == (step.kind == CUT))
			return 0;
		w->is_cut = step.kind == CUT;
		SHOW("the line %s", w->is_cut ? "is cut" : "works again");
	} else if (step.kind == REFUSE) {
		EACH_NODE (each, site)
			each->refuses =
				step.c == 0 || (step.c == 1 && each == node);
		SHOW("logins from the other site are refused by: %s",
		     step.c == 0   ? "all"
		     : step.c == 1 ? NAME(node)
				   : "none");
	} else if (step.kind == CLOCK) {
		EACH_NODE (each, site)
			each->clock += step.c ? -30 : 100;
		SHOW("the clocks of site %c jump %s", 'a' + node->site,
		     step.c ? "back" : "ahead");
	} else if (step.kind == KILL && site->lost.stage != NO_COMMAND) {
		site->lost.stage = NO_COMMAND;
		SHOW("at site %c `vouch site lost` is killed",
		     'a' + node->site);
	} else if (step.kind == CIB_SAVE && site->has_data) {
		site->older = site->cib;
		if (w->has_rollbacks)
			cib_flush(site);
		SHOW("the CIB of site %c is saved", 'a' + node->site);
	} else if (step.kind == CIB_PUSH && site->has_data &&
		   is_quorate(site)) {
		return cib_push(w, site, step.c == 0);
	} else {
		return 0;
	}
	return 1;
}

static int lost(struct world *w, struct node *node, struct step step)
{
	if (!site_lost(w, node))
		return 0;
	if (w->is_hard && step.c == 1) {
		/* The command stalls just before its claim. */
		site_lost_next(w, OWN(node), WHOLE);
		site_lost_next(w, OWN(node), WHOLE);
		return 1;
	}
	while (step.c && site_lost_next(w, OWN(node), step.b))
		continue;
	return 1;
}

/* A vetoed promotion is an event too, if it has changed a record of the sites.
 */
static int promotion(struct world *w, struct node *node)
{
	const struct listing own = node->listing,
			     reported = OWN(node)->cib.listing;

	if (promote(w, node))
		return 1;
	if (memcmp(&own, &node->listing, sizeof(own)) == 0 &&
	    memcmp(&reported, &OWN(node)->cib.listing, sizeof(reported)) == 0)
		return 0;
	SHOW("the promotion of %s is vetoed", NAME(node));
	return 1;
}

static int happen(struct world *w, struct node *node, struct step step)
{
	switch (step.kind) {
	case COMMIT:
		return commit(w, OWN(node));
	case PROMOTE:
		return promotion(w, node);
	case ROUND:
	case ROUNDS:
		if (!is_active(w, node))
			return 0;
		SHOW(step.kind == ROUND ? "a round on %s"
					: "a round on each node of site %.1s",
		     NAME(node));
		if (step.kind == ROUNDS)
			rounds_run(w, OWN(node));
		else
			round_run(w, node, step.b);
		return 1;
	case STREAM:
		return stream(w, node, step.c);
	case SITE_ON:
		/* A node stays off for long enough to miss a grant. */
		if ((w->enabled >> REINSTALL & 1) && is_quorate(OWN(node)))
			return 0;
		return power(w, node, 1, 1, 0);
	case SITE_OFF:
		return power(w, node, 1, 0, step.c == 0);
	case NODE_ON:
		return power(w, node, 0, 1, 0);
	case NODE_OFF:
		return power(w, node, 0, 0, step.c == 0);
	case SNAPSHOT:
		return snapshot_take(w, node);
	case REVERT:
		return revert(w, OWN(node));
	case SUSPEND:
		return suspend(w, node);
	case SERVER_STOP:
		return server_stop(w, node, step.c & 1);
	case SLOW_ROUND:
		return slow_round(w, node, step.b);
	case ADD:
		return site_add(w, node, step.b);
	case JOIN:
		return site_join(w, node,
				 step.c == 0 && (w->enabled >> REMOVE & 1),
				 step.b);
	case REMOVE:
		return site_remove(w, node);
	case REINSTALL:
		return reinstall(w, node, step.c == 0 && node->index == 0);
	case MOVE:
		return site_move(w, node);
	case SEAL:
		return site_seal(w, node, step.c & 1, step.b);
	case TAKE:
		return site_take(w, node, step.c & 1, step.b);
	case LOST:
		return lost(w, node, step);
	case LOST_NEXT:
		return site_lost_next(w, OWN(node), step.b);
	default:
		return fault(w, node, step);
	}
}

static int apply(void *state, struct step step)
{
	struct world *w = state;
	const int is_of_opening = (step.c & OF_OPENING) != 0;

	step.c &= OF_OPENING - 1;
	w->opened += (uint8_t)is_of_opening;
	w->tick++;
	if (!happen(w, &w->sites[step.a / NODES].nodes[step.a % NODES], step)) {
		w->tick--;
		return is_of_opening;
	}
	if (step.b != WHOLE &&
	    (step.kind == ROUND || step.kind == SLOW_ROUND ||
	     step.kind == ADD || step.kind == JOIN || step.kind == LOST_NEXT ||
	     step.kind == LOST || step.kind == SEAL || step.kind == TAKE))
		SHOW("    (killed after %d durable steps)", step.b);
	for (int s = 0; s < 2; s++) {
		struct site *site = &w->sites[s];

		if (w->has_rollbacks)
			budget_check(w, site);
		EACH_NODE (node, site)
			if (site->primary == NOBODY && is_active(w, node) &&
			    (node->sure || node->listing.state != REMOVED) &&
			    promotion_ask(w, node))
				oracle_permit(w, node);
	}
	return 1;
}

/* Site a has a primary. Most histories begin when site b has joined it. */
static void begin(void *state, uint64_t *seed)
{
	struct world *w = state;
	const int shows = driver_shows;

	w->enabled = driver_random(seed, 1u << EVENTS) | ((1u << SITE_OFF) - 1);
	w->enabled |= driver_random(seed, 4) ? 1u << SITE_OFF | 1u << LOST : 0;
	w->enabled |= (w->enabled >> CIB_PUSH & 1) << CIB_SAVE |
		      (w->enabled >> SEAL & 1) << TAKE;
	if (w->enabled >> CIB_PUSH & 1)
		w->enabled &= ~(1u << REINSTALL);
	w->enabled |= (w->enabled >> REINSTALL & 1) << NODE_OFF;
	w->has_rollbacks = driver_random(seed, 8) == 0;
	opening_choose(w, seed);
	if (w->has_rollbacks)
		w->enabled = (w->enabled | ROLLBACKS | 1u << CIB_SAVE |
			      1u << NODE_OFF) &
			     ~(1u << CIB_PUSH | 1u << REINSTALL | 1u << REMOVE);
	else
		w->enabled &= ~ROLLBACKS;
	w->kept = (uint8_t)driver_random(seed, 2);
	w->is_hard = (w->enabled >> CIB_PUSH & 1) && driver_random(seed, 2);
	w->is_race = w->is_hard && driver_random(seed, 2);
	if (w->is_race)
		w->enabled &= ~(1u << MOVE | 1u << SEAL | 1u << CUT |
				1u << REFUSE | 1u << SERVER_STOP);
	w->slow_node = NOBODY;
	w->record_count = w->records[0].timeline = w->records[0].lsn = 1;
	for (uint8_t s = 0; s < 2; s++) {
		struct site *site = &w->sites[s];

		site->primary = site->cib.confirming = NOBODY;
		for (uint8_t i = 0; i < NODES; i++)
			site->nodes[i] =
				(struct node){ .site = s, .index = i, .on = 1 };
	}
	w->sites[0].has_data = 1;
	w->sites[0].primary = 0;
	grant_add(&w->sites[0], 1, 0, VOUCH_GRANT_DONE, "r");
	generation_raise(&w->sites[0], 1);
	w->sites[0].older = w->sites[0].cib;
	EACH_NODE (node, &w->sites[0]) {
		node->journal = node->is_witness = node->uninterrupted = 1;
		server_start(w, node);
	}
	if (driver_random(seed, 8) == 0 && !w->has_rollbacks)
		return;
	SHOW("a1 is the primary, and site b follows");
	driver_shows = 0;
	site_add(w, w->sites[0].nodes, WHOLE);
	rounds_run(w, &w->sites[0]);
	site_join(w, w->sites[1].nodes, 0, WHOLE);
	for (int s = 0; s < 3; s++)
		rounds_run(w, &w->sites[s & 1]);
	cib_flush(&w->sites[0]);
	cib_flush(&w->sites[1]);
	driver_shows = shows;
}

int main(int argc, char **argv)
{
	static const char *const bugs[] = {
		[BUG_FOLLOWS_NEVER_LED] = "follows-means-never-led",
		[BUG_ORDER_BY_NUMBER] = "branches-ordered-by-number",
		[BUG_REFUSED_IS_OFF] = "refused-login-is-off",
		[BUG_WALL_CLOCK] = "sure-by-wall-clock",
		[BUG_LOWER_EPOCH] = "second-take-over-lower",
		[BUG_CLAIM_WITHOUT_PROMPT] = "claim-without-its-prompt",
		[BUG_TAKE_OVER_NOT_RAISED] = "take-over-keeps-admin-epoch",
		[BUG_PUSH_REVIVES] = "push-revives-confirmation",
		[BUG_REMOVED_UNCHECKED] = "removed-site-unchecked",
		[BUG_ANY_NODE_REMEMBERS] = "any-node-remembers",
		[BUG_SEAL_BEFORE_JOURNAL] = "seal-before-the-journal",
		[BUG_JOURNALS_UNJUDGED] = "journals-unjudged",
		[BUG_LATER_GRANT_OUTVOTED] = "later-grant-outvoted",
		[BUG_ONE_VERIFIED_SUFFICES] = "one-verified-suffices",
		NULL
	};
	static const struct model model = { "sites", sizeof(struct world),
					    120,     bugs,
					    begin,   draw,
					    apply,   oracle_end };

	return driver_main(&model, argc, argv);
}
