/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Grants in journals and in the CIB. lib/records/history/histories.c itself
 * decides which of them count. */
#include <string.h>

#include "tests/model/histories/world.h"

/* The list is valid until its slot is used again. A grant's number travels in
 * `run`, which the rules for histories do not read. */
struct vouch_grant_list grants_show(const struct world *world,
				    const struct grants *grants, uint8_t slot)
{
	static struct vouch_cluster_grant slots[NODES + 3][LISTED];

	for (uint8_t i = 0; i < grants->count; i++) {
		const struct grant *from = &world->grants[grants->at[i].number];
		struct vouch_cluster_grant *to = &slots[slot][i];

		to->epoch = from->epoch;
		to->outcome = grants->at[i].outcome;
		to->follows = grants->at[i].follows;
		to->history = from->history;
		to->run = grants->at[i].number;
		name_show(from->holder + 1, to->holder);
		name_show(from->incarnation, to->incarnation);
		name_show(grants->at[i].number, to->request_id);
	}
	return (struct vouch_grant_list){ slots[slot], grants->count, 0 };
}

/* Uses the list up. */
struct grants grants_sift(const struct vouch_history *present,
			  const struct vouch_grant_list *list,
			  struct vouch_history_facts *facts, int source,
			  uint8_t node)
{
	struct vouch_cluster_grant *kept = (void *)(uintptr_t)list->grants;
	struct grants grants = { 0 };

	grants.count = (uint8_t)vouch__history_sift(present, list, kept, facts,
						    source, node);
	for (uint8_t i = 0; i < grants.count; i++)
		grants.at[i] = (struct held){ (uint8_t)kept[i].run,
					      (uint8_t)kept[i].outcome,
					      (uint8_t)kept[i].follows };
	return grants;
}

/* The history of the node's journal alone. */
struct vouch_history history_own(const struct world *world, uint8_t node)
{
	struct vouch_grant_list none = { 0 };
	struct vouch_grant_list journal = grants_show(
		world, &world->nodes[node].files.journal, NODES + 2);
	struct vouch_history own;

	vouch__history_find(&journal, &none, &own);
	return own;
}

void granted_find(const struct world *world, uint8_t node, struct granted *to)
{
	to->all_of_cib = grants_show(world, &world->cib.is.grants, NODES);
	to->all_of_journal = grants_show(
		world, &world->nodes[node].files.journal, NODES + 1);
	vouch__history_find(&to->all_of_journal, &to->all_of_cib, &to->present);
}

/* Most events change no grant, so each node's last result is kept. A claim
 * gives a number a new meaning, and discards these results. */
static struct {
	struct grants cib, journal;
	struct granted result;
	uint8_t is_valid;
} results[NODES];

void granted_read(const struct world *world, uint8_t node, struct granted *to)
{
	const struct grants *cib = &world->cib.is.grants;
	const struct grants *journal = &world->nodes[node].files.journal;

	if (results[node].is_valid &&
	    memcmp(&results[node].cib, cib, sizeof(*cib)) == 0 &&
	    memcmp(&results[node].journal, journal, sizeof(*journal)) == 0) {
		*to = results[node].result;
		return;
	}
	granted_find(world, node, to);
	to->cib = grants_sift(&to->present, &to->all_of_cib, NULL, 0, node);
	to->journal =
		grants_sift(&to->present, &to->all_of_journal, NULL, 0, node);
	to->all_of_cib = to->all_of_journal = (struct vouch_grant_list){ 0 };
	results[node].cib = *cib;
	results[node].journal = *journal;
	results[node].result = *to;
	results[node].is_valid = 1;
}

struct held grants_last(const struct world *world, const struct grants *grants,
			enum which which)
{
	struct held last = { 0 };

	for (uint8_t i = 0; i < grants->count; i++) {
		const struct held held = grants->at[i];

		if (world->grants[held.number].epoch >
			    world->grants[last.number].epoch &&
		    (which == AT_ALL || held.outcome != VOUCH_GRANT_VOID) &&
		    (which != HAPPENED || held.outcome != VOUCH_GRANT_OPEN))
			last = held;
	}
	return last;
}

/* Of the CIB and the journal together, as
 * lib/records/authority/cluster_records.c. */
struct held granted_last(const struct world *world, uint8_t node,
			 enum which which)
{
	struct granted granted;
	struct held own, shared;

	granted_read(world, node, &granted);
	own = grants_last(world, &granted.journal, which);
	shared = grants_last(world, &granted.cib, which);
	if (own.number == shared.number)
		return own.outcome == VOUCH_GRANT_OPEN ? shared : own;
	return world->grants[own.number].epoch >
			       world->grants[shared.number].epoch
		       ? own
		       : shared;
}

uint8_t grants_outcome(const struct grants *grants, uint8_t number)
{
	for (uint8_t i = 0; i < grants->count; i++)
		if (grants->at[i].number == number)
			return grants->at[i].outcome;
	return VOUCH_GRANT_UNKNOWN;
}

/* The newest record of an epoch hides the earlier ones. */
void grants_put(const struct world *world, struct grants *grants,
		uint8_t number, uint8_t outcome)
{
	const uint8_t epoch = world->grants[number].epoch;
	struct grants was = *grants;
	uint8_t at = was.count == LISTED;

	grants->count = 0;
	for (; at < was.count && world->grants[was.at[at].number].epoch < epoch;
	     at++)
		grants->at[grants->count++] = was.at[at];
	grants->at[grants->count++] =
		(struct held){ number, outcome, world->grants[number].follows };
	for (; at < was.count; at++)
		if (world->grants[was.at[at].number].epoch > epoch)
			grants->at[grants->count++] = was.at[at];
}

void grants_correct(const struct world *world, struct grants *journal,
		    const struct grants *cib)
{
	for (uint8_t i = 0; i < journal->count; i++) {
		struct held *held = &journal->at[i];
		struct vouch_cluster_grant known;

		if (held->outcome != VOUCH_GRANT_VOID || !held->follows)
			continue;
		known = grants_show(world, journal, NODES + 1).grants[i];
		if (vouch__predecessor_correct(
			    &known, grants_show(world, cib, NODES).grants,
			    cib->count))
			held->follows = (uint8_t)known.follows;
	}
}

/* As lib/cluster/pacemaker/records/cib_generation.c. */
uint8_t cib_doubted(const struct world *world)
{
	const struct cib *cib = &world->cib;

	return cib->is.written == cib->admin_epoch ? cib->is.doubted
						   : cib->admin_epoch;
}

void cib_raise(struct world *world, int settles)
{
	world->cib.is.doubted = settles ? 0 : cib_doubted(world);
	world->cib.is.written = ++world->cib.admin_epoch;
	if (world->cib.admin_epoch == UINT8_MAX)
		driver_stop();
}

int cib_close(struct world *world, uint8_t number, uint8_t outcome)
{
	struct grants *grants = &world->cib.is.grants;
	const uint8_t known = grants_outcome(grants, number);

	if (known != VOUCH_GRANT_OPEN && known != outcome)
		return 0;
	grants_put(world, grants, number, outcome);
	if (outcome == VOUCH_GRANT_DISOWNED)
		cib_raise(world, 0);
	/* After a promotion the CIB keeps five grants. */
	while (outcome == VOUCH_GRANT_DONE && grants->count > 5)
		memmove(grants->at, grants->at + 1,
			--grants->count * sizeof(struct held));
	return 1;
}

/* As vouch__history_clear_cib(). */
void cib_clear(struct world *world, uint8_t node,
	       const struct vouch_history *present)
{
	struct configuration *cib = &world->cib.is;
	struct granted granted;
	struct grants kept;

	granted_find(world, node, &granted);
	kept = grants_sift(present, &granted.all_of_cib, NULL, 0, node);
	if (kept.count == cib->grants.count)
		return;
	SHOW("    n%d removes the grants of another history from the CIB",
	     node + 1);
	cib->grants = kept;
	if (cib->new_history.first &&
	    epoch_of(world, cib->new_history.first) != present->first_epoch) {
		cib->new_history = (struct new_history){ 0 };
		cib->upgrade = (struct upgrade){ 0 };
	}
	if (world->grants[cib->seal.grant].history.id != present->id)
		cib->seal.grant = 0;
}

/* Writes the grant that the last decision permitted into the CIB, as
 * lib/authority/gate.c. Returns its number, or 0 if the epoch is taken. */
uint8_t grant_claim(struct world *world, uint8_t node)
{
	const struct vouch_history *present = &evidence.history.present;
	const uint8_t number = world->grant_count + 1;
	const struct node *self = &world->nodes[node];
	const uint8_t head = self->directories[self->files.instance.place].head;
	struct grant *grant = &world->grants[number];
	struct grants *grants = &world->cib.is.grants;

	if (number == GRANTS - 1)
		driver_stop();
	cib_clear(world, node, present);
	if (number == GRANTS - 1 ||
	    world->grants[grants_last(world, grants, AT_ALL).number].epoch >=
		    verdict.epoch)
		return 0;
	*grant = (struct grant){
		.epoch = (uint8_t)verdict.epoch,
		.follows = evidence.claim.kind == VOUCH_KIND_ADOPTION
				   ? 0
				   : (uint8_t)vouch__epoch_followed(&evidence),
		.holder = node,
		.incarnation = world->nodes[node].files.instance.incarnation,
		.is_promotion = evidence.claim.kind == VOUCH_KIND_PROMOTION,
		.history = *present,
		.acknowledged = world->acknowledged,
	};
	if (!grant->is_promotion) {
		grant->history = (struct vouch_history){
			.id = 100u + number,

			.first_epoch = grant->epoch,
			.system_id = world->records[head].system,
			.timeline = world->records[head].timeline,
			.lsn = end_of(world, head),
		};
		vouch__history_abandon(&evidence.history, &grant->history);
		world->nodes[node].files.witnessed = grant->epoch;
		world->nodes[node].files.is_uninterrupted = 1;
	}
	if (is_seeded(world, BUG_NO_IDS) ||
	    grant->history.id == VOUCH_HISTORY_UNNAMED)
		grant->history = (struct vouch_history){ 0 };
	SHOW("    n%d claims epoch %d of history %d", node + 1, grant->epoch,
	     (int)grant->history.id);
	world->grant_count = number;
	memset(results, 0, sizeof(results));
	grants_put(world, grants, number, VOUCH_GRANT_OPEN);
	cib_raise(world, 1);
	world->is_cib_wrong = world->has_left = 0;
	return number;
}
