/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What Pacemaker and the resource agent do. */
#include "tests/model/histories/world.h"

int is_quorate(const struct world *world)
{
	return world->nodes[0].is_up + world->nodes[1].is_up +
		       world->nodes[2].is_up >
	       NODES / 2;
}

/* Returns the node whose server accepts writes, or -1. */
int writer_find(const struct world *world)
{
	EACH_NODE (n)
		if (world->nodes[n].server >= PRIMARY)
			return n;
	return -1;
}

static int is_seen_writing(const struct world *world, uint8_t grant)
{
	const struct node *holder = &world->nodes[world->grants[grant].holder];

	return grant && holder->server == PRIMARY && holder->marker == grant;
}

void incarnation_settle(struct world *world, uint8_t node, uint8_t place)
{
	const struct directory own = world->nodes[node].directories[place];
	struct instance *instance = &world->nodes[node].files.instance;

	if (instance->identity == own.identity) {
		instance->has_path |= !world->is_earlier_release;
		return;
	}
	SHOW("    n%d begins an incarnation in its %s version's directory",
	     node + 1, place ? "new" : "old");
	if (instance->incarnation && instance->place != place)
		world->nodes[node].files.previous = *instance;
	*instance = (struct instance){ name_draw(world), place, own.identity,
				       own.head, !world->is_earlier_release };
}

/* Puts this node's newest grant back into a CIB that has lost it. */
static void grant_repeat(struct world *world, uint8_t node,
			 const struct granted *granted)
{
	const struct held own = grants_last(world, &granted->journal, HAPPENED);
	const struct grant *grant = &world->grants[own.number];

	if (!own.number || grant->holder != node ||
	    world->grants[grants_last(world, &granted->cib, AT_ALL).number]
			    .epoch >= grant->epoch)
		return;
	evidence.claim.epoch = grant->epoch;
	if (!decide(world, node, VOUCH_KIND_REPETITION))
		return;
	SHOW("    n%d puts its grant of epoch %d back", node + 1, grant->epoch);
	cib_clear(world, node, &evidence.history.present);
	grants_put(world, &world->cib.is.grants, own.number, own.outcome);
	cib_raise(world,
		  world->nodes[node].files.generation >= cib_doubted(world) &&
			  grants_last(world, &granted->journal, STANDING)
					  .number == own.number);
}

/* As lib/authority/recovery.c: ends this node's open grants. */
void grants_recover(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	struct granted granted;

	granted_read(world, node, &granted);
	for (uint8_t i = 0; i < granted.cib.count + granted.journal.count;
	     i++) {
		struct held held =
			i < granted.cib.count
				? granted.cib.at[i]
				: granted.journal.at[i - granted.cib.count];
		const struct grant *grant = &world->grants[held.number];
		const uint8_t own =
			grants_outcome(&self->files.journal, held.number);

		if (held.outcome != VOUCH_GRANT_OPEN || grant->holder != node)
			continue;
		held.outcome = own > VOUCH_GRANT_OPEN ? own : VOUCH_GRANT_VOID;
		if (own <= VOUCH_GRANT_OPEN &&
		    grant->incarnation != self->files.instance.incarnation)
			continue;
		grants_put(world, &self->files.journal, held.number,
			   held.outcome);
		cib_close(world, held.number, held.outcome);
	}
	granted_read(world, node, &granted);
	grant_repeat(world, node, &granted);
}

void files_set_aside(struct world *world, uint8_t node)
{
	SHOW("    n%d sets its journal and state files aside", node + 1);
	world->nodes[node].files = (struct files){ 0 };
	agent_stop(world, node);
}

/* As vouch__history_settle(). */
static enum vouch_history_step history_settle(struct world *world, uint8_t node)
{
	const struct grants *journal = &world->nodes[node].files.journal;
	const uint8_t own = grants_last(world, journal, STANDING).number;
	const uint8_t shared =
		grants_last(world, &world->cib.is.grants, STANDING).number;
	const struct vouch_history_sight sight = {
		.journal_holder_writes = is_seen_writing(world, own),
		.cib_holder_writes =
			shared != own && is_seen_writing(world, shared),
		.is_journal_holder = own && world->grants[own].holder == node,
		.cib_is_whole = !cib_doubted(world),
	};
	struct granted granted;
	enum vouch_history_step step;

	granted_read(world, node, &granted);
	if (granted.cib.count == world->cib.is.grants.count &&
	    granted.journal.count == journal->count)
		return VOUCH_HISTORY_STAY;
	granted_find(world, node, &granted);
	step = vouch__history_step(&granted.present, &granted.all_of_journal,
				   &granted.all_of_cib, &sight);
	if (step == VOUCH_HISTORY_SET_ASIDE)
		files_set_aside(world, node);
	else if (step == VOUCH_HISTORY_CLEAR_CIB)
		cib_clear(world, node, &granted.present);
	return step;
}

/* As in lib/records/peers/testimony.c. */
static int is_of_own_history(const struct world *world, uint8_t node,
			     const struct granted *granted)
{
	const uint8_t shared = grants_last(world, &granted->cib, AT_ALL).number;
	const uint8_t own =
		grants_last(world, &world->nodes[node].files.journal, AT_ALL)
			.number;
	const uint64_t id = world->grants[shared].history.id;

	return shared && (id == 0 || id == world->grants[own].history.id);
}

/* The journal follows the CIB, and the node notes what it is a witness of. */
static void grants_follow(struct world *world, uint8_t node)
{
	struct files *files = &world->nodes[node].files;
	struct granted granted;
	uint8_t newest;

	granted_read(world, node, &granted);
	for (uint8_t i = 0; i < granted.cib.count; i++) {
		const struct held held = granted.cib.at[i];
		int is_known = 0;

		for (uint8_t j = 0; j < files->journal.count; j++) {
			const struct held own = files->journal.at[j];

			is_known |= world->grants[own.number].epoch ==
					    world->grants[held.number].epoch &&
				    (own.outcome == VOUCH_GRANT_DONE ||
				     own.outcome == VOUCH_GRANT_DISOWNED ||
				     (own.number == held.number &&
				      own.outcome == held.outcome));
		}
		if (!is_known)
			grants_put(world, &files->journal, held.number,
				   held.outcome);
	}
	grants_correct(world, &files->journal, &granted.cib);
	newest = grants_last(world, &files->journal, STANDING).number;
	if (is_seen_writing(world, newest)) {
		files->witnessed = world->grants[newest].epoch;
		files->is_uninterrupted = 1;
	}
	if (newest && ((!cib_doubted(world) &&
			is_of_own_history(world, node, &granted)) ||
		       is_seen_writing(world, newest)))
		files->generation = world->cib.admin_epoch;
}

void agent_stop(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];

	if (self->server >= PRIMARY) {
		wal_append(world, &self->directories[self->place]);
		wal_stream(world, node);
	}
	if (self->server == STANDBY)
		self->files.is_stopped_standby = 1;
	if (self->server == PRIMARY)
		world->cib.is.seal = self->files.seal =
			(struct seal){ self->marker, head_of(world, node) };
	self->server = DOWN;
	self->marker = self->lags = 0;
}

/* As old_history.c: before the first start in a history that an operator began.
 * Returns true if the server stays down. */
static int joining_objects(struct world *world, uint8_t node, uint8_t *place)
{
	struct node *self = &world->nodes[node];
	const struct new_history *new_history = &world->cib.is.new_history;
	const struct record *first = &world->records[new_history->first], *own;
	const struct upgrade upgrade = upgrade_read(world, node);
	const int primary = writer_find(world);
	struct directory *directory;

	if (upgrade.phase >= UPGRADED &&
	    used_system(&upgrade) == first->system) {
		*place = upgrade.phase == UPGRADED;
		if (!upgrade.is_accepted)
			self->files.upgrade = upgrade;
	}
	directory = &self->directories[*place];
	own = &world->records[directory->head];
	if (own->system == first->system && own->timeline >= first->timeline) {
		self->files.joined = epoch_of(world, new_history->first);
		return 0;
	}
	if (!new_history->discards &&
	    wal_contains(world, new_history->from, directory->head))
		return 0;
	if (primary < 0 ||
	    !wal_contains(world, head_of(world, primary), new_history->first))
		return 1;
	if (!wal_contains(world, head_of(world, primary), directory->head)) {
		if (!(new_history->copiers >> node & 1) ||
		    (directory->head && !new_history->discards))
			return 1;
		directory_put(world, directory, head_of(world, primary));
		incarnation_settle(world, node, *place);
	}
	self->files.joined = epoch_of(world, new_history->first);
	return 0;
}

static int directory_objects(const struct world *world, const struct node *self,
			     uint8_t place, uint64_t wanted_system)
{
	const struct instance *instance = &self->files.instance;
	const uint8_t head = self->directories[place].head;
	const struct vouch_directory_choice choice = {
		.system_id = world->records[head].system,
		.wanted_system_id = wanted_system,
		.is_elsewhere = instance->has_path &&
				instance->place != place &&
				self->directories[instance->place].head,
		.incarnation_system_id = world->records[instance->mark].system,
		.reaches_mark = wal_contains(world, head, instance->mark),
	};

	return !is_seeded(world, BUG_ONE_INCARNATION) &&
	       vouch__directory_judge(&choice) != VOUCH_DIRECTORY_START;
}

static int runs_resource(const struct world *world, uint8_t node)
{
	const struct configuration *cib = &world->cib.is;

	return is_quorate(world) && world->nodes[node].is_up &&
	       cib->has_resource && cib->is_enabled &&
	       !(cib->unjoined >> node & 1);
}

int agent_start(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	const struct configuration *cib = &world->cib.is;
	struct vouch_history own;
	const uint8_t begun = epoch_of(world, cib->new_history.first);
	uint8_t place = cib->place;
	struct granted granted;
	uint64_t wanted = 0;

	if (!runs_resource(world, node) || self->server != DOWN)
		return 0;
	self->publishes = 1;
	self->waits = 0;
	if (self->files.progress.step != IDLE) {
		const enum claim_state state = claim_check(world, node);

		if (state == NOT_MADE || state == OVER)
			self->files.progress = (struct progress){ 0 };
		else if (self->files.progress.step != RECORDED)
			return 1;
	}
	own = history_own(world, node);
	granted_read(world, node, &granted);
	if (own.first_epoch > 1)
		wanted = own.system_id;
	else if (self->files.joined)
		wanted = world->records[self->files.instance.mark].system;
	if (begun &&
	    !vouch__beginning_is_void(
		    &own, self->files.joined, begun,
		    world->records[cib->new_history.first].system) &&
	    (self->files.joined == begun ||
	     granted.cib.count == cib->grants.count)) {
		wanted = world->records[cib->new_history.first].system;
		if (self->files.joined != begun &&
		    joining_objects(world, node, &place))
			return 1;
	}
	if (!self->directories[place].head ||
	    (directory_objects(world, self, place, wanted) &&
	     history_settle(world, node) != VOUCH_HISTORY_SET_ASIDE))
		return 1;
	self->waits = history_settle(world, node) == VOUCH_HISTORY_WAIT;
	if (self->waits)
		return 1;
	incarnation_settle(world, node, place);
	grants_recover(world, node);
	self->server = STANDBY;
	self->place = place;
	self->parameter = cib->place;
	self->files.is_stopped_standby = 0;
	grants_follow(world, node);
	return 1;
}

/* Beside a primary: the node's server is down, or has diverged. */
int needs_rejoin(const struct world *world, uint8_t node)
{
	return world->nodes[node].server == DOWN ||
	       !wal_contains(world, head_of(world, (uint8_t)writer_find(world)),
			     head_of(world, node));
}

/* As agent_attempt_settle(), at the notification of a promotion: a restart ends
 * the standby's open grant. */
static void attempt_settle(struct world *world, uint8_t node)
{
	const struct held last = granted_last(world, node, AT_ALL);
	const struct grant *grant = &world->grants[last.number];

	if (world->nodes[node].server != STANDBY || grant->holder != node ||
	    grant->incarnation !=
		    world->nodes[node].files.instance.incarnation ||
	    grants_outcome(&world->cib.is.grants, last.number) !=
		    VOUCH_GRANT_OPEN)
		return;
	agent_stop(world, node);
	agent_start(world, node);
}

void agent_monitor(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	const int primary = writer_find(world);
	const uint8_t marker = self->marker;
	struct granted granted;

	if (self->server == DOWN && self->publishes &&
	    runs_resource(world, node))
		grants_follow(world, node);
	if (self->server != STANDBY && self->server != PRIMARY)
		return;
	history_settle(world, node);
	if (marker && self->server == DOWN && !world->is_cib_wrong)
		driver_found(FOUND_NEEDLESS_VETO,
			     "the healthy primary n%d is stopped", node + 1);
	if (self->server == DOWN)
		return;
	if (marker) {
		granted_read(world, node, &granted);
		grant_repeat(world, node, &granted);
	} else if (primary >= 0 && world->nodes[primary].server == PRIMARY) {
		struct node *from = &world->nodes[primary];
		const uint8_t head = head_of(world, primary);

		if (!needs_rejoin(world, node) && !self->lags &&
		    world->records[head].admitted[node] !=
			    self->files.instance.incarnation)
			world
				->records[wal_append(
					world, &from->directories[from->place])]
				.admitted[node] =
				self->files.instance.incarnation;
		wal_stream(world, (uint8_t)primary);
	}
	self->files.instance.mark = head_of(world, node);
	grants_follow(world, node);
}

int agent_promote(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	uint8_t grant;

	if (self->server != STANDBY ||
	    !decide(world, node, VOUCH_KIND_PROMOTION) ||
	    !(grant = grant_claim(world, node)))
		return 0;
	grants_put(world, &self->files.journal, grant, VOUCH_GRANT_OPEN);
	if (!goes_on(world)) {
		/* The quorum may end with this node. */
		world->right = world->cib.is;
		power_off(world, node);
		return 1;
	}
	wal_fork(world, &self->directories[self->place]);
	wal_row(world, node, self->place, grant);
	self->server = PRIMARY;
	self->marker = grant;
	self->lags = 0;
	grants_put(world, &self->files.journal, grant, VOUCH_GRANT_DONE);
	cib_close(world, grant, VOUCH_GRANT_DONE);
	SHOW("    n%d is the primary", node + 1);
	driver_promoted();
	EACH_NODE (n)
		if (world->nodes[n].publishes)
			grants_follow(world, n);
	return 1;
}

/* Stops each server that the CIB does not want, or wants with another pgdata.
 */
void pacemaker_stop(struct world *world)
{
	for (int server = ORDINARY; server > DOWN; server--)
		EACH_NODE (n) {
			const struct node *node = &world->nodes[n];

			if (node->server == server &&
			    (server == ORDINARY
				     ? world->cib.is.has_resource &&
					       is_quorate(world)
				     : !runs_resource(world, n) ||
					       node->parameter !=
						       world->cib.is.place))
				agent_stop(world, n);
		}
}

/* Time passes. Pacemaker asks the nodes in turn, beginning with `first`. */
void pacemaker_act(struct world *world, uint8_t first)
{
	world->steps_left = UINT8_MAX;
	pacemaker_stop(world);
	EACH_NODE (n)
		agent_start(world, (uint8_t)((first + n) % NODES));
	EACH_NODE (n)
		if (writer_find(world) < 0)
			attempt_settle(world, n);
	EACH_NODE (n)
		if (writer_find(world) < 0)
			agent_promote(world, (uint8_t)((first + n) % NODES));
	EACH_NODE (n) {
		agent_start(world, n);
		agent_monitor(world, n);
	}
}
