/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the agents do without an operator: the two policies, and catching up
 * from another standby. The product's own code decides each step, and this file
 * compares each permit with what is true.
 */
#include "tests/model/events.h"
#include "tests/model/world.h"

#include "explain/remedy.h"
#include "kernel/decide.h"

static struct vouch_evidence evidence;
static struct vouch_verdict verdict;
static struct vouch_contract streaming;

static int is_permitted(const struct world *world, uint8_t node,
			enum vouch_claim_kind kind, uint64_t epoch)
{
	struct seen seen;

	observe_all(world, &seen, node, 0);
	/* A stopped server shows no rows. */
	if (kind == VOUCH_KIND_REJOIN)
		seen.epochs = seen.rows = 0;
	observe_evidence(world, &seen, &evidence);
	evidence.claim = (struct vouch_claim){ kind, epoch };
	if (kind == VOUCH_KIND_RAISE)
		evidence.offer.contract = streaming;
	evidence.request.authorized = VOUCH_YES;
	evidence.branch.directory.system_id = 7;
	evidence.after.voters += world->device > 0;
	vouch__decide(&evidence, &verdict);
	tally.decisions++;
	tally.permits += verdict.permitted == 1;
	tally.by_rule[verdict.deciding_rule % 1000]++;
	return verdict.permitted == 1;
}

static void wrong_note(const struct world *world, enum wrong wrong)
{
	if (world->lied || judge_wrong != WRONG_NOTHING)
		return;
	judge_wrong = wrong;
	tally.wrong[wrong]++;
}

/* Returns true if the others could lose the grant and still outvote its holder,
 * or if one of them remains a witness in another partition. */
static int could_be_missed(const struct world *world, uint8_t node)
{
	for (uint8_t i = 0; i < world->node_count; i++)
		if (!world_in_group(world, node, i) &&
		    world->nodes[i].witness.uninterrupted)
			return 1;
	return 2 * (world->node_count - 1) > world->node_count;
}

/* As lib/authority/policy.c, with the evidence of the last request. */
static int is_restart_permitted(void)
{
	static struct vouch_evidence restarted;

	vouch__restart_suppose(&evidence, streaming.k, &restarted);
	vouch__decide(&restarted, &verdict);
	return verdict.permitted == 1;
}

/* Returns true if the primary is vetoed after the policy's restart, or after a
 * crash that the probe of the policy's cleanup finds. */
static int is_stranded(const struct world *world, uint8_t node)
{
	static const uint8_t schedule[] = { EV_STOP,   EV_START,   EV_PROMOTE,
					    EV_CRASH,  EV_MONITOR, EV_START,
					    EV_PROMOTE };
	static struct world trial;

	trial = *world;
	/* The shutdown completes a record that was received in part. */
	for (uint8_t i = 0; i < trial.node_count; i++)
		if (connection_streams(&trial, i))
			trial.nodes[i].torn = 0;
	for (size_t i = 0; i < sizeof(schedule) && !trial.over; i++) {
		/* A running node may give rise to a true veto. */
		if (schedule[i] == EV_CRASH && trial.nodes[node == 0].power)
			break;
		if (schedule[i] == EV_PROMOTE &&
		    !is_permitted(&trial, node, VOUCH_KIND_PROMOTION, 0))
			return 1;
		if (!event_apply(&trial,
				 (struct event){ schedule[i], node, 0, 0 }))
			break;
	}
	return 0;
}

/* The restart and the promotion are events of their own, so anything can happen
 * before each. */
int policy_change(struct world *world, uint8_t node)
{
	const struct node *of = &world->nodes[node];
	int lowers;

	streaming = (struct vouch_contract){ .method = VOUCH_METHOD_ANY };
	for (uint8_t i = 0; i < world->node_count; i++)
		if (world->nodes[i].upstream == node &&
		    (of->setting.members >> i & 1) &&
		    connection_streams(world, i))
			streaming.members[streaming.member_count++] = i;
	streaming.k = streaming.member_count;
	lowers = streaming.k < of->setting.k;
	if (of->server != SERVER_PRIMARY || of->by_hand ||
	    world_attempt_of(world, node) ||
	    (world->config & CHOICE_K) != of->setting.k ||
	    streaming.k == of->setting.k ||
	    !is_permitted(world, node,
			  lowers ? VOUCH_KIND_LOWER : VOUCH_KIND_RAISE, 0) ||
	    !is_restart_permitted())
		return 0;
	if (lowers && could_be_missed(world, node))
		wrong_note(world, WRONG_PERMIT);
	world->config =
		(uint8_t)(world->config - of->setting.k + (int)streaming.k);
	if (is_stranded(world, node))
		wrong_note(world, WRONG_VETO);
	++*(lowers ? &tally.lowered : &tally.raised);
	return 1;
}

/* As lib/commands/rejoin/rejoin_policy.c. Returns 0 unless one epoch wrote all
 * of the diverged WAL. */
static uint8_t diverged_epoch(const struct world *world, uint8_t node,
			      uint8_t source)
{
	uint8_t at = world->nodes[node].head, grant;

	while (at != 0 && world->records[at].kind != RECORD_TIMELINE)
		at = world->records[at].parent;
	grant = at != 0 ? world->records[at].a : 0;
	if (grant == NOTHING)
		return 0;
	if (at == 0 || world_is_on_path(world, at, source) ||
	    (world->grants[grant].holder == node &&
	     world_is_on_path(world, world->records[at].parent, source)))
		return world->grants[grant].epoch;
	return 0;
}

int policy_may_rejoin(struct world *world, uint8_t node, uint8_t primary)
{
	const struct node *of = &world->nodes[node];
	const uint8_t source = world->nodes[primary].head;

	if (of->server != SERVER_DOWN || !of->head ||
	    !world_in_group(world, node, node) ||
	    world->nodes[primary].server != SERVER_PRIMARY ||
	    !world_reaches(world, node, primary) ||
	    world_is_on_path(world, of->head, source) ||
	    !is_permitted(world, node, VOUCH_KIND_REJOIN,
			  diverged_epoch(world, node, source)))
		return 0;
	for (uint8_t at = of->head; !world_is_on_path(world, at, source);
	     at = world->records[at].parent) {
		const struct record *record = &world->records[at];

		if (record->acked == ACKED && !record->unnoticed)
			wrong_note(world, WRONG_LOST);
		/* Nobody knows what a manually promoted server has
		 * acknowledged. */
		if (record->kind == RECORD_TIMELINE && record->a == NOTHING)
			wrong_note(world, WRONG_PERMIT);
	}
	tally.rejoined++;
	return 1;
}

/* The standby acknowledges nothing of what it fetches. */
int policy_fetch(struct world *world, uint8_t node, uint8_t short_by)
{
	struct node *of = &world->nodes[node];
	uint8_t source, head, noticed;

	if (of->server != SERVER_STANDBY || of->held ||
	    is_permitted(world, node, VOUCH_KIND_PROMOTION, 0))
		return 0;
	source = vouch__wal_source(&evidence, &verdict);
	if (source == VOUCH_NO_NODE ||
	    !world_is_on_path(world, of->head, world->nodes[source].head))
		return 0;
	head = world->nodes[source].head;
	for (; short_by > 0 && head != of->head; short_by--)
		head = world->records[head].parent;
	if (head == of->head)
		return 0;
	noticed = oracle_noticed(world, node);
	connection_end(world, node);
	of->head = head;
	of->torn = of->reports_more = 0;
	/* The oracle excuses a rollback that no record shows, so it must not
	 * become one. */
	if (noticed & ~oracle_noticed(world, node))
		for (uint8_t i = 1; i < world->record_count; i++)
			if (world->records[i].acked == ACKED &&
			    (world->records[i].forgotten >> node & 1) &&
			    !world_is_on_path(world, i, head))
				wrong_note(world, WRONG_LOST);
	tally.fetched++;
	return 1;
}

struct event policy_next(const struct world *world, struct event drawn,
			 uint64_t *seed)
{
	const uint8_t node = (uint8_t)(event_draw(seed) % world->node_count);
	const uint8_t other = (uint8_t)(event_draw(seed) % world->node_count);
	const struct node *of = &world->nodes[node];

	if (drawn.kind == EV_CLONE && event_draw(seed) % 4)
		return (struct event){ EV_REJOIN, drawn.node, drawn.other, 0 };
	if (event_draw(seed) % 6)
		return drawn;
	if (of->server == SERVER_STANDBY)
		return (struct event){
			EV_FETCH, node, 0,
			(uint8_t)(event_draw(seed) % 2 ? 0
						       : event_draw(seed) % 4)
		};
	if (!of->power)
		return event_draw(seed) % 2
			       ? drawn
			       : (struct event){ EV_POWER_ON, node, 0, 0 };
	if (of->server == SERVER_DOWN)
		return (struct event){ EV_REJOIN, node, other, 0 };
	/* So a primary diverges. */
	if (world->records[of->head].kind == RECORD_WRITE &&
	    !world->records[of->head].acked && event_draw(seed) % 2)
		return (struct event){ EV_POWER_OFF, node, 0, 0 };
	return (struct event){ EV_POLICY, node, 0, 0 };
}
