/* SPDX-License-Identifier: GPL-2.0-or-later */
/* `vouch site tend`: the reads and writes of lib/commands/site and
 * lib/authority/site_handover.c, in their order. The real code decides.
 * `steps` is the number of durable steps before the program is killed. */
#include "tests/model/sites/world.h"

#include <string.h>

#include "authority/site_handover.h"
#include "kernel/proof/proof_site_order.h"

enum { RECENT_MS = 90000, GRANTS_KEPT = 4 };

static void copy_write(struct node *node, struct listing listing)
{
	node->listing = listing;
	/* Without a second site, the node offers its score again. */
	if (listing.state != PAIRED)
		node->paused = 0;
}

void listing_write(struct world *w, struct node *node, struct listing listing)
{
	struct listing *reported = &OWN(node)->cib.listing;

	listing.serial = (uint8_t)(1 + (reported->serial > listing.serial
						? reported->serial
						: listing.serial));
	listing.added = reported->state == PAIRED || listing.state == REMOVED
				? reported->added
				: listing.serial;
	if (reported->branch.since > listing.branch.since)
		listing.branch = reported->branch;
	*reported = listing;
	OWN(node)->cib_epoch++;
	copy_write(node, listing);
}

void listing_share(struct world *w, struct node *node)
{
	struct listing *reported = &OWN(node)->cib.listing,
		       *own = &node->listing;

	if (own->state &&
	    (!reported->state ||
	     (own->serial > reported->serial &&
	      (own->state == PAIRED || reported->state == REMOVED ||
	       (own->added == reported->added && reported->serial)))))
		*reported = *own;
	else if (own->state == PAIRED && reported->state == REMOVED &&
		 standing_of(w, node)->state.role == VOUCH_SITE_FOLLOWS)
		listing_write(w, node, *own);
	else if ((reported->state == PAIRED || own->state == REMOVED) &&
		 own->branch.since > reported->branch.since)
		reported->branch = own->branch;
	copy_write(node, *reported);
}

void branch_keep(struct world *w, struct node *node,
		 struct vouch_site_branch branch)
{
	struct listing listing = node->listing;

	listing.branch = branch;
	if (node->listing.branch.since < branch.since)
		listing_write(w, node, listing);
}

/* As vouch__sites_share_branch(). */
void branch_share(struct world *w, struct node *node)
{
	const struct standing *standing;

	if (node->listing.state != PAIRED)
		return;
	listing_share(w, node);
	standing = standing_of(w, node);
	if (node->listing.state == PAIRED && standing->state.branch.id != 0 &&
	    standing->state.branch.since > standing->in_cluster)
		branch_keep(w, node, standing->state.branch);
}

static void ask(const struct world *w, const struct node *asker,
		const struct node *node, struct answer *answer)
{
	const struct notice *notice = &node->notice;
	const int is_far = asker->site != node->site;
	const uint64_t now = clock_of(w, node);

	memset(answer, 0, sizeof(*answer));
	answer->reach = VOUCH_REACH_SILENT;
	if (!node->run || (is_far && w->is_cut))
		return;
	if (is_far && (node->refuses || node->listing.state != PAIRED)) {
		if (!SEEDED(BUG_REFUSED_IS_OFF))
			answer->reach = VOUCH_REACH_REFUSES;
		return;
	}
	answer->reach = VOUCH_REACH_ANSWERS;
	answer->writable = (uint8_t)is_primary(w, node);
	answer->run = node->run;
	answer->recent =
		notice->at + RECENT_MS >= now && notice->at <= now + RECENT_MS;
	answer->notice = *notice;
	answer->notice.requests_move &= answer->recent;
	answer->current = SEEDED(BUG_WALL_CLOCK) ? notice->at >= node->run
						 : notice->run == node->run;
}

int is_revived(const struct site *site)
{
	return site->cib.confirming != NOBODY &&
	       site->since >= site->cib.begun && !SEEDED(BUG_PUSH_REVIVES);
}

/* As vouch__pacemaker_site_request(). */
static void request_settle(struct site *site, const struct node *node)
{
	if (node->listing.state != PAIRED)
		return;
	if (site->since && site->since == site->generation)
		generation_raise(site, 0);
	if (is_revived(site))
		site->cib.confirming = NOBODY;
}

/* Does a notice show this node what the other site has confirmed, or is about
 * to? */
static int is_informed(struct world *w, const struct node *node,
		       const struct view *view)
{
	const struct site *other = OTHER(node);

	for (int i = 0; i < NODES; i++) {
		const struct answer *answer = &view->of[!node->site][i];

		if (answer->current &&
		    (answer->notice.confirming ||
		     (other->lost.stage == NO_COMMAND &&
		      answer->notice.state.epoch >= other->taken)))
			return 1;
	}
	return 0;
}

/* As site_removed_check(). */
void removed_check(struct world *w, struct node *node)
{
	struct listing listing;
	struct view view;

	if (node->listing.state == REMOVED)
		listing_share(w, node);
	listing = node->listing;
	if (listing.state != REMOVED)
		return;
	view_take(w, node, &view);
	if (vouch__site_has_claim(facts_of(w, node, &view)) &&
	    !SEEDED(BUG_REMOVED_UNCHECKED)) {
		SHOW("    %s undoes the removal", NAME(node));
		listing.state = PAIRED;
		listing_write(w, node, listing);
		return;
	}
	/* Outside the promise, and `vouch status` warns. */
	if (OTHER(node)->is_removed &&
	    (OTHER(node)->taken || OTHER(node)->lost.stage != NO_COMMAND) &&
	    !is_informed(w, node, &view))
		driver_stop();
	node->sure = 1;
}

void view_take(struct world *w, struct node *node, struct view *view)
{
	request_settle(OWN(node), node);
	view->intent = 0;
	for (int s = 0; s < 2; s++)
		EACH_NODE (each, &w->sites[s])
			ask(w, node, each, &view->of[s][each->index]);
	reports_read(w, node, &view->reports);
}

struct notice *notice_put(struct world *w, struct node *node,
			  const struct view *view)
{
	const struct site *site = OWN(node);
	const struct standing *standing = standing_of(w, node);
	const struct answer *near = view->of[node->site];
	struct notice *notice = &node->notice;

	*notice = (struct notice){
		.state = standing->state,
		.at = clock_of(w, node),
		.run = near[node->index].run,
		.wal_epoch = node->wal_epoch,
		.sure = node->sure,
		.confirming = site->cib.confirming != NOBODY,
		.primary = (uint8_t)is_primary(w, node),
		.requests_move = site->cib.move_epoch == standing->last,
		.intent = site->cib.confirming == node->index ? site->cib.intent
							      : 0,
		.doubted = site->doubted,
		.generation = node->generation,
		.confirmations = site->keepers ? 0 : site->confirmations,
	};
	if (notice->confirming && notice->state.role == VOUCH_SITE_FOLLOWS)
		notice->state.role = VOUCH_SITE_TAKES;
	if (vouch__site_may_echo(facts_of(w, node, view), notice->confirming))
		for (int i = 0; i < NODES; i++) {
			notice->reached[i] = view->of[!node->site][i].run;
			notice->intents[i] =
				view->of[!node->site][i].notice.intent;
		}
	return notice;
}

/* Claims that this site follows. Returns false after a veto. */
int follow(struct world *w, struct node *node, const struct view *view,
	   enum vouch_claim_kind kind, const char *request, int steps)
{
	struct vouch_sites_facts *facts;
	uint64_t epoch, grant;

	if (kind == VOUCH_KIND_SITE_CEDE)
		listing_share(w, node);
	if (kind == VOUCH_KIND_SITE_CEDE && node->listing.state != PAIRED)
		return 0;
	facts = facts_of(w, node, view);
	/* As vouch__site_cede(): this node has been the primary until now. */
	if (kind == VOUCH_KIND_SITE_CEDE && !view)
		facts->witnesses.uninterrupted = VOUCH_YES;
	epoch = claim(w, node, kind);
	if (!epoch || steps < 1)
		return 0;
	SHOW("    %s claims epoch %llu: %s", NAME(node),
	     (unsigned long long)epoch, request);
	grant = grant_add(OWN(node), epoch, NOBODY, VOUCH_GRANT_OPEN, request);
	generation_raise(OWN(node), 1);
	node->journal |= steps > 1 ? grant : 0;
	if (steps > 1 && kind == VOUCH_KIND_SITE_JOIN)
		node->is_witness = node->uninterrupted = 1;
	return 1;
}

/* The primary is demoted, and its demotion cedes. */
void leave(struct world *w, struct node *node, const struct view *view,
	   const char *request, int steps)
{
	if (!may_cede(w, node, view))
		return;
	SHOW("    %s is demoted, and seals its WAL", NAME(node));
	primary_seal(w, OWN(node));
	follow(w, node, NULL, VOUCH_KIND_SITE_CEDE, request, steps - 1);
}

/* As vouch__record_announce(). Half of the members must store it. */
void announce(struct world *w, struct node *node)
{
	const uint64_t epoch = standing_of(w, node)->state.epoch;

	EACH_NODE (each, OWN(node))
		if (each->on) {
			each->announced = epoch;
			each->announcer = node->index;
		}
	w->lacks_announcer |= !node->is_witness;
}

void takeovers_journal(struct site *site, struct node *node)
{
	uint64_t set = 0;

	for (int i = 0; i < site->grant_count; i++)
		if (strncmp(site->grants[i].request, VOUCH_TAKEN,
			    strlen(VOUCH_TAKEN)) == 0)
			set |= 1ull << i;
	journal_follow(site, node, set & site->cib.grants);
}

void prompt_remove(struct site *site, struct node *node)
{
	generation_raise(site, 0);
	takeovers_journal(site, node);
	site->cib.confirming = NOBODY;
}

/* Returns true if this node goes on with the same records. */
int settle(struct world *w, struct node *node, const struct view *view,
	   int steps)
{
	const struct vouch_sites_facts *facts = facts_of(w, node, view);
	enum vouch_site_step step = vouch__site_step(facts);

	node->heard = facts->other;
	node->heard_added = node->listing.added;
	for (int i = 0; i < NODES; i++) {
		const struct notice *reported =
			&view->of[!node->site][i].notice;

		if (reported->confirmations > node->reported_confirmations)
			node->reported_confirmations = reported->confirmations;
	}
	if ((facts->own.branch.id != 0 || facts->writable == VOUCH_YES) &&
	    node->listing.branch.since < facts->own.branch.since) {
		takeovers_journal(OWN(node), node);
		branch_keep(w, node, facts->own.branch);
	}
	if (SEEDED(BUG_ORDER_BY_NUMBER) &&
	    facts->own.role == VOUCH_SITE_HOLDS &&
	    earlier_is_replaced(w, node, view)) {
		earlier_cede(w, node, VOUCH_CEDED_REPLACED, steps);
		step = VOUCH_SITE_YIELD;
	} else if (step == VOUCH_SITE_YIELD) {
		listing_share(w, node);
		if (node->listing.branch.since > facts->own.branch.since)
			return 0;
		follow(w, node, view, VOUCH_KIND_SITE_YIELD,
		       VOUCH_CEDED_REPLACED, steps);
	} else if (step == VOUCH_SITE_PAUSE) {
		node->sure = 0;
		node->paused = 1;
	} else if (step == VOUCH_SITE_TRUST && steps > 0) {
		if (!node->sure)
			SHOW("    %s is sure", NAME(node));
		node->sure = 1;
		node->paused = 0;
	}
	if (is_primary(w, node) &&
	    (step == VOUCH_SITE_YIELD || step == VOUCH_SITE_PAUSE)) {
		driver_found(FOUND_NEEDLESS_VETO,
			     "the only primary, %s, is demoted", NAME(node));
		primary_seal(w, OWN(node));
	}
	return step != VOUCH_SITE_YIELD && steps > 0;
}

/* Writes the cession into the CIB again. */
static void put_back(struct world *w, struct node *node,
		     const struct view *view)
{
	struct site *site = OWN(node);
	const uint64_t last = standing_of(w, node)->last;
	const uint64_t before = site->cib.grants;

	if (facts_of(w, node, view)->own.role != VOUCH_SITE_FOLLOWS ||
	    !claim(w, node, VOUCH_KIND_SITE_JOIN))
		return;

	if (standing_of(w, node)->in_cluster < last)
		branch_share(w, node);
	for (int i = 0; i < site->grant_count; i++)
		if (site->grants[i].epoch == last &&
		    site->grants[i].holder == NOBODY)
			site->cib.grants |= node->journal & 1ull << i;
	if (site->cib.grants != before)
		generation_raise(site, 0);
}

/* As cession_confirm() of a standby site. */
static int cession_confirm(struct world *w, struct node *node,
			   const struct view *view)
{
	struct site *site = OWN(node);
	const uint64_t last = standing_of(w, node)->last;
	uint64_t cession = 0;

	for (int i = 0; i < site->grant_count; i++)
		if (site->grants[i].epoch == last &&
		    site->grants[i].holder == NOBODY)
			cession |=
				(site->cib.grants | node->journal) & 1ull << i;
	journal_follow(site, node, cession);
	if (node->confirmed == last)
		return 1;
	put_back(w, node, view);
	EACH_NODE (each, site)
		if (each->on)
			journal_follow(site, each, cession & site->cib.grants);
	if (!is_durable(site, view, cession))
		return 0;
	node->confirmed = last;
	return 1;
}

/* Adds this site's seal to the node's notice, if the site has one to give. */
int seal_add(struct world *w, struct node *node, const struct view *view)
{
	const struct vouch_sites_facts *facts = facts_of(w, node, view);
	struct site *site = OWN(node);
	const struct seal seal = site->cib.seal.epoch < facts->own.held
					 ? node->seal
					 : site->cib.seal;

	if (site->primary != NOBODY || seal.epoch != facts->own.held ||
	    seal.node != facts->holder || !vouch__site_seal_is_open(facts) ||
	    !vouch__site_knows_last_primary(facts))
		return 0;
	if (!SEEDED(BUG_SEAL_BEFORE_JOURNAL) && !cession_confirm(w, node, view))
		return 0;
	node->notice.seal = seal;
	return 1;
}

/* Writes the two grants of a take-over or of a confirmation. */
void arrive(struct world *w, struct node *node, const char *request,
	    uint64_t first, uint64_t epoch, int steps)
{
	struct site *site = OWN(node);
	const struct standing before = *standing_of(w, node);
	const int follows = before.state.role == VOUCH_SITE_FOLLOWS;
	uint64_t grants = grant_add(
		site, first, node->index,
		follows ? VOUCH_GRANT_DISOWNED : VOUCH_GRANT_VOID, request);

	SHOW("    %s claims epoch %llu: %s", NAME(node),
	     (unsigned long long)epoch, request);
	site->grants[site->grant_count - 1].follows =
		follows ? 0 : before.followed;
	if (epoch > first) {
		grants |= grant_add(site, epoch, node->index, VOUCH_GRANT_VOID,
				    request);
		site->grants[site->grant_count - 1].follows =
			follows ? first : before.followed;
	}
	if (!SEEDED(BUG_TAKE_OVER_NOT_RAISED))
		generation_raise(site, 0);
	node->journal |= steps > 1 ? grants : 0;
	if (follows && steps > 1)
		node->is_witness = node->uninterrupted = 1;
	if (follows && steps == WHOLE && node->generation < site->doubted)
		node->generation = site->doubted;
}

int take(struct world *w, struct node *node, const struct view *view,
	 const struct notice *seal, int steps)
{
	struct site *site = OWN(node);
	struct vouch_sites_facts *facts = facts_of(w, node, view);
	struct vouch_site_branch branch;
	char request[VOUCH_NAME_SIZE];
	uint8_t at = site->head;
	uint64_t first;

	facts->sealer = seal->state;
	facts->sealer.held = seal->seal.epoch;
	facts->sealed = record_of(w, seal->seal.record);
	while (w->records[at].lsn > w->records[seal->seal.record].lsn)
		at = w->records[at].parent;
	facts->found = record_of(w, at);
	if (facts->found.lsn != facts->sealed.lsn)
		facts->found.condition = VOUCH_ABSENT;
	branch = vouch__site_branch_after(facts, 1);
	branch.since = claim(w, node, VOUCH_KIND_SITE_TAKE);
	first = claim_first_epoch();
	if (!branch.since || steps < 1 ||
	    !vouch__site_request(&branch, 1, request))
		return 0;
	announce(w, node);
	arrive(w, node, request, first, branch.since, steps);
	if (steps > 2)
		site->cib.seal =
			(struct seal){ first, node->index, seal->seal.record };
	if (steps > 3 && branch.id != 0)
		branch_keep(w, node, branch);
	return 1;
}

static void move_on(struct world *w, struct node *node, const struct view *view,
		    int steps)
{
	const struct vouch_sites_facts *facts = facts_of(w, node, view);
	const struct standing *standing = standing_of(w, node);
	const struct notice *offer = NULL;
	struct notice *notice = notice_put(w, node, view);
	struct vouch_site_move move = { notice->primary, notice->requests_move,
					standing->is_for_file, 0, 0 };

	for (int i = 0; i < NODES; i++) {
		const struct answer *answer = &view->of[!node->site][i];
		const struct notice *reported = &answer->notice;

		move.is_wished |= reported->requests_move &&
				  reported->state.epoch == facts->other.epoch;
		move.is_ready |= answer->recent &&
				 reported->state.role == VOUCH_SITE_FOLLOWS &&
				 reported->ready_for == standing->state.epoch;
		if (reported->seal.epoch &&
		    reported->state.epoch == facts->other.epoch)
			offer = reported;
	}
	move.has_offer = offer != NULL;
	if (move.is_wished && facts->own.role == VOUCH_SITE_FOLLOWS &&
	    facts->other.role == VOUCH_SITE_HOLDS &&
	    vouch__site_remembers_alone(facts, &view->reports) &&
	    vouch__site_supersedes(&facts->other, &facts->own) &&
	    wal_contains(w, OTHER(node)->head, OWN(node)->head))
		notice->ready_for = facts->other.epoch;
	switch (vouch__site_move_step(facts, &move)) {
	case VOUCH_MOVE_DEMOTE:
		leave(w, node, view, VOUCH_CEDED_BY_MOVE, steps);
		break;
	case VOUCH_MOVE_CEDE:
		follow(w, node, view, VOUCH_KIND_SITE_CEDE, VOUCH_CEDED_BY_MOVE,
		       steps);
		break;
	case VOUCH_MOVE_OFFER:
		seal_add(w, node, view);
		break;
	case VOUCH_MOVE_TAKE:
		if (take(w, node, view, offer, steps) && steps == WHOLE)
			notice_put(w, node, view);
		break;
	case VOUCH_MOVE_NOTHING:
	default:
		break;
	}
}

/* The monitor repeats this node's own last grant if the CIB has lost it. */
static void own_restore(struct world *w, struct node *node)
{
	struct site *site = OWN(node);
	uint64_t newest = 0, own = 0;

	for (int i = 0; i < site->grant_count; i++)
		if ((site->cib.grants >> i & 1) &&
		    site->grants[i].epoch > newest)
			newest = site->grants[i].epoch;
	for (int i = 0; i < site->grant_count; i++)
		if ((node->journal >> i & 1) &&
		    site->grants[i].epoch > newest &&
		    site->grants[i].outcome != VOUCH_GRANT_VOID)
			own = (uint64_t)(site->grants[i].holder == node->index)
			      << i;
	if (!own)
		return;
	branch_share(w, node);
	site->cib.grants |= own;
	generation_raise(site, 0);
}

static uint64_t newest_grants(uint64_t set)
{
	while (__builtin_popcountll(set) > GRANTS_KEPT)
		set &= set - 1;
	return set;
}

/* The newest grants of a journal, down to one that took place. */
static uint64_t testimony_of(const struct site *site, uint64_t journal)
{
	uint64_t last = 0, reported = 0;

	for (int i = 0; i < site->grant_count; i++)
		if ((journal >> i & 1) && site->grants[i].epoch > last &&
		    (site->grants[i].outcome == VOUCH_GRANT_DONE ||
		     site->grants[i].outcome == VOUCH_GRANT_DISOWNED))
			last = site->grants[i].epoch;
	for (int i = 0; i < site->grant_count; i++)
		reported |= (uint64_t)(site->grants[i].epoch >= last) << i;
	return newest_grants(reported & journal);
}

static void passed_correct(const struct site *site, struct grant *own,
			   uint64_t grants)
{
	for (int i = 0; i < site->grant_count; i++) {
		const struct grant *reported = &site->grants[i];

		if ((grants >> i & 1) &&
		    reported->outcome == VOUCH_GRANT_DONE &&
		    own->outcome == VOUCH_GRANT_VOID && own->follows != 0 &&
		    own->follows < reported->epoch &&
		    reported->epoch < own->epoch)
			own->follows = reported->epoch;
	}
}

/* As vouch__records_follow(): a grant that did not take place gives way to
 * another grant of the same epoch. */
void journal_follow(struct site *site, struct node *node, uint64_t grants)
{
	for (uint64_t set = node->journal & ~grants; set; set &= set - 1) {
		const struct grant *own = &site->grants[__builtin_ctzll(set)];

		for (int i = 0; i < site->grant_count; i++)
			if ((grants >> i & 1) &&
			    site->grants[i].epoch == own->epoch &&
			    (own->outcome == VOUCH_GRANT_VOID ||
			     own->outcome == VOUCH_GRANT_OPEN))
				node->journal &= ~(set & -set);
	}
	node->journal |= grants;
	for (uint64_t set = node->journal & ~grants; set; set &= set - 1)
		passed_correct(site, &site->grants[__builtin_ctzll(set)],
			       grants);
}

/* As vouch__site_grants_learn(). */
static void grants_learn(struct world *w, struct node *node,
			 const struct node *reporter)
{
	struct site *site = OWN(node);
	const uint64_t newest = standing_of(w, node)->state.epoch;
	uint64_t later = 0;

	for (int i = 0; i < site->grant_count; i++)
		later |= (uint64_t)(site->grants[i].epoch > newest) << i;
	journal_follow(site, node, reporter->testified & later);
}

void round_finish(struct world *w, struct node *node, const struct view *view,
		  int steps)
{
	struct site *site = OWN(node);
	const struct vouch_sites_facts *facts;
	uint8_t asking, newer;

	request_settle(site, node);
	asking = site->cib.confirming;
	if (is_primary(w, node))
		site->doubted = 0;
	own_restore(w, node);
	if (node->listing.state != PAIRED)
		return;
	for (int i = 0; i < NODES; i++)
		if (view->of[!node->site][i].notice.state.epoch >
		    node->reported_epoch)
			node->reported_epoch =
				view->of[!node->site][i].notice.state.epoch;
	if (settle(w, node, view, steps))
		move_on(w, node, view, steps);
	if (asking != NOBODY &&
	    (asking == node->index ? site->lost.stage == NO_COMMAND ||
					     site->lost.node != asking
				   : !site->nodes[asking].on))
		prompt_remove(site, node);
	if (steps < WHOLE)
		return;
	if (standing_of(w, node)->in_cluster < standing_of(w, node)->last)
		put_back(w, node, view);
	facts = facts_of(w, node, view);
	newer = facts->newer;
	if (site->primary != NOBODY || (facts->own.role == VOUCH_SITE_FOLLOWS &&
					vouch__site_is_verified(facts)))
		node->is_witness = node->uninterrupted = 1;
	if (newer != VOUCH_NO_NODE)
		grants_learn(w, node, &site->nodes[newer]);
	/* The monitor journals what the CIB has. Old grants are dropped. */
	journal_follow(site, node, site->cib.grants);
	node->testified = testimony_of(site, node->journal);
	if (!site->doubted)
		node->generation = site->generation;
	if (is_primary(w, node))
		site->cib.grants = newest_grants(site->cib.grants) |
				   1ull << w->records[site->head].grant;
}

int round_run(struct world *w, struct node *node, int steps)
{
	const struct command *lost = &OWN(node)->lost;
	struct view view;

	/* The lock of the node. */
	if (!is_active(w, node) ||
	    (lost->stage == CHECKED && lost->node == node->index) ||
	    (w->slow_site == node->site && w->slow_node == node->index))
		return 0;
	listing_share(w, node);
	removed_check(w, node);
	view_take(w, node, &view);
	round_finish(w, node, &view, steps);
	return 1;
}
