/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What can happen, and how often. In a step, `a` is a node, `b` the number of
 * durable steps before a command is cut off, and `c` any other choice. */
#include <string.h>

#include "tests/model/histories/world.h"

#define EVENTS(X)                                                              \
	X(COMMIT, 12, "a client commits")                                      \
	X(TIME, 14, "Pacemaker acts, and asks n%d first")                      \
	X(START, 2, "Pacemaker starts the agent on n%d")                       \
	X(PROMOTE, 2, "Pacemaker promotes n%d")                                \
	X(STOP, 2, "the server of n%d is shut down cleanly")                   \
	X(LAG, 3, "n%d stops receiving WAL")                                   \
	X(OFF, 6, "n%d loses its power, and is fenced")                        \
	X(ON, 12, "n%d boots")                                                 \
	X(ENABLE, 2, "the resource is enabled")                                \
	X(SAVE, 3, "the CIB is saved")                                         \
	X(PUSH, 2, "a saved CIB is pushed")                                    \
	X(PUSH_RIGHT, 6, "the right CIB is pushed again")                      \
	X(EDIT, 2, "the CIB is edited on a node without quorum")               \
	X(BACKUP, 1, "a base backup is taken")                                 \
	X(PUT_BACKUP, 1, "the resource is disabled, and n%d gets the backup")  \
	X(RELEASE, 1, "all nodes get the present release of vouch")            \
	X(LEAVE, 4, "vouch leave on n%d")                                      \
	X(SETUP, 12, "vouch is set up on n%d")                                 \
	X(JOIN, 6, "vouch join or rejoin on n%d")                              \
	X(ACCEPT_LOSS, 8, "vouch accept-loss on n%d")                          \
	X(UPGRADE, 8, "vouch upgrade-postgresql on n%d")                       \
	X(BACK, 3, "vouch upgrade-postgresql back on n%d")                     \
	X(ACCEPT, 2, "vouch upgrade-postgresql accept on n%d")

#define KIND(name, weight, text) name,
#define WEIGHT(name, weight, text) weight,
#define TEXT(name, weight, text) text,
enum { EVENTS(KIND) KINDS };
static const uint8_t weights[] = { EVENTS(WEIGHT) };
static const char *const texts[] = { EVENTS(TEXT) };

void power_off(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];

	self->cib = world->cib;
	self->is_up = self->lags = self->publishes = self->marker = 0;
	self->server = DOWN;
	self->files.is_uninterrupted = 0;
}

/* The probe of a stopped standby publishes its grants, also if the resource is
 * disabled. The earlier release publishes nothing. */
static void probe(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];

	self->publishes |= self->is_up && !world->is_earlier_release &&
			   world->cib.is.has_resource &&
			   !(world->cib.is.unjoined >> node & 1) &&
			   self->files.is_stopped_standby;
}

/* As the manual advises, the operator refreshes the resource afterwards. */
void release_install(struct world *world)
{
	if (!world->is_earlier_release)
		return;
	world->is_earlier_release = 0;
	EACH_NODE (n)
		probe(world, n);
}

/* Of two CIBs that meet, Pacemaker keeps the one with the higher numbers. */
void power_on(struct world *world, uint8_t node)
{
	const struct cib *own = &world->nodes[node].cib;
	struct cib *shared = &world->cib;
	int others = 0;

	if (world->nodes[node].is_up)
		return;
	EACH_NODE (n)
		others += world->nodes[n].is_up;
	if (!others || own->admin_epoch > shared->admin_epoch ||
	    (own->admin_epoch == shared->admin_epoch &&
	     own->version > shared->version))
		*shared = *own;
	world->nodes[node].is_up = 1;
	probe(world, node);
	if (is_quorate(world))
		cib_push(world, shared->is);
}

/* Returns true if some node has missed `vouch leave`, and has not joined since.
 * Under a replaced CIB, nothing proves that its set-up is the earlier one. */
static int has_former_journal(const struct world *world)
{
	EACH_NODE (n) {
		const struct grants *journal = &world->nodes[n].files.journal;

		if (journal->count && journal->at[0].number < world->last_setup)
			return 1;
	}
	return 0;
}

/* Returns true if some node needs `vouch rejoin`. */
static int has_stray_directory(const struct world *world)
{
	const uint8_t place = world->last.place;
	const uint8_t head =
		world->nodes[world->last_node].directories[place].head;

	EACH_NODE (n) {
		const uint8_t own = world->nodes[n].directories[place].head;

		if (!wal_contains(world, head, own) ||
		    world->nodes[n].files.instance.place != place ||
		    (world->right.new_history.discards &&
		     !wal_contains(world, own, world->right.new_history.first)))
			return 1;
	}
	return 0;
}

void cib_push(struct world *world, struct configuration configuration)
{
	world->cib.is = configuration;
	world->is_cib_wrong = memcmp(&configuration, &world->right,
				     sizeof(configuration)) != 0;
	if (world->is_cib_wrong &&
	    (configuration.setup != world->right.setup ||
	     world->right.unjoined || configuration.unjoined ||
	     has_stray_directory(world) || has_former_journal(world)))
		world->is_tangled = 1;
	pacemaker_stop(world);
}

/* After `vouch leave`, the operator runs the last primary's server. */
void ordinary_start(struct world *world)
{
	struct node *last = &world->nodes[world->last_node];

	if (world->is_cib_wrong ||
	    (!world->has_left &&
	     world->grants[world->grant_count].epoch != 1) ||
	    !last->is_up || last->server != DOWN ||
	    world->cib.is.has_resource ||
	    last->directories[world->last.place].identity !=
		    world->last.identity)
		return;
	last->server = ORDINARY;
	last->place = world->last.place;
}

static void commit(struct world *world, uint8_t primary)
{
	struct node *self = &world->nodes[primary];
	const uint64_t bit = UINT64_C(1) << world->commits++;
	struct record *record = &world->records[wal_append(
		world, &self->directories[self->place])];

	record->commits |= bit;
	if (record->system == 1)
		world->in_old_version |= bit;
	/* vouch answers for an ordinary server's commits from the adoption on.
	 */
	if (wal_stream(world, primary) < world->k || self->server == ORDINARY)
		return;
	SHOW("    commit %d is acknowledged", world->commits);
	world->acknowledged |= bit;
	world->last.mark = head_of(world, primary);
	world->grants[self->marker].acknowledged = world->acknowledged;
}

/* `vouch leave` has removed the records that would name what is lost. */
static int has_former_cib(const struct world *world)
{
	return world->is_cib_wrong &&
	       (world->has_left || world->cib.is.setup != world->right.setup);
}

static int is_possible_with_quorum(const struct world *world, struct step step)
{
	const struct node *self = &world->nodes[step.a];
	const struct configuration *cib = &world->cib.is;
	const int writer = writer_find(world);

	if (!self->is_up || !is_quorate(world) ||
	    (cib->unjoined >> step.a & 1 && step.kind != JOIN &&
	     step.kind != LEAVE))
		return 0;
	switch (step.kind) {
	case START:
		return self->server == DOWN && cib->is_enabled;
	case PROMOTE:
		return self->server == STANDBY && writer < 0;
	case STOP:
		return self->server == PRIMARY || self->server == STANDBY;
	case LAG:
		return self->server == STANDBY && !self->lags;
	case ENABLE:
		return cib->has_resource && !cib->is_enabled;
	case PUSH:
		/* Two set-ups by the earlier release are indistinguishable. */
		return world->saved[step.c].written &&
		       !world->is_earlier_release &&
		       (world->saved[step.c].setup == world->right.setup ||
			world->has_left ||
			world->grants[world->right.setup].history.id);
	case PUSH_RIGHT:
		return world->is_cib_wrong;
	case BACKUP:
	case ACCEPT:
		return writer >= 0 ||
		       (step.kind == ACCEPT && cib->upgrade.phase);
	case PUT_BACKUP:
		return world->backup && cib->has_resource &&
		       !self->files.leaving &&
		       (world->records[world->backup].system > 1) == cib->place;
	case LEAVE:
		return self->server != STANDBY &&
		       self->files.instance.incarnation && !world->is_cib_wrong;
	case SETUP:
		return self->server == ORDINARY;
	case JOIN:
		return writer >= 0 && needs_rejoin(world, step.a);
	case ACCEPT_LOSS:
		return writer < 0 && cib->has_resource &&
		       !has_former_cib(world);
	case UPGRADE:
		return cib->upgrade.phase
			       ? cib->upgrade.node == step.a
			       : self->server == PRIMARY && !cib->place;
	case BACK:
		return (cib->upgrade.phase || self->files.upgrade.phase) &&
		       !world->is_earlier_release && !has_former_cib(world);
	default:
		return 1;
	}
}

static int is_possible(const struct world *world, struct step step)
{
	const struct node *self = &world->nodes[step.a];
	const int writer = writer_find(world);

	switch (step.kind) {
	case COMMIT:
		return writer >= 0;
	case ON:
		return !self->is_up;
	case OFF:
		return self->is_up;
	case EDIT:
		return self->is_up && !is_quorate(world) &&
		       !world->is_earlier_release;
	case RELEASE:
		return world->is_earlier_release;
	default:
		break;
	}
	return is_possible_with_quorum(world, step);
}

void carry_out(struct world *world, struct step step)
{
	static int (*const commands[KINDS])(struct world *, uint8_t) = {
		[START] = agent_start,
		[PROMOTE] = agent_promote,
		[LEAVE] = run_leave,
		[JOIN] = run_join,
		[ACCEPT_LOSS] = run_accept_loss,
		[UPGRADE] = run_upgrade,
		[BACK] = run_back,
		[ACCEPT] = run_accept,
	};
	struct node *self = &world->nodes[step.a];

	switch (step.kind) {
	case COMMIT:
		commit(world, (uint8_t)writer_find(world));
		break;
	case TIME:
		pacemaker_act(world, step.a);
		break;
	case STOP:
		agent_stop(world, step.a);
		break;
	case LAG:
		self->lags = 1;
		break;
	case OFF:
		power_off(world, step.a);
		break;
	case ON:
		power_on(world, step.a);
		break;
	case ENABLE:
		world->cib.is.is_enabled = 1;
		break;
	case SAVE:
		world->saved[step.c] = world->cib.is;
		break;
	case PUSH:
	case PUSH_RIGHT:
		cib_push(world, step.kind == PUSH ? world->saved[step.c]
						  : world->right);
		break;
	case EDIT:
		world->cib.version += 100;
		break;
	case BACKUP:
		world->backup = head_of(world, (uint8_t)writer_find(world));
		break;
	case PUT_BACKUP:
		world->cib.is.is_enabled = 0;
		pacemaker_stop(world);
		world->overwritten |=
			world->records[self->directories[world->cib.is.place]
					       .head]
				.commits;
		directory_put(world, &self->directories[world->cib.is.place],
			      world->backup);
		break;
	case RELEASE:
		release_install(world);
		break;
	case SETUP:
		if (step.c == 0)
			SHOW("    by hand");
		run_setup(world, step.a, step.c == 0);
		break;
	default:
		if (!commands[step.kind](world, step.a))
			SHOW("    it is refused");
	}
}

/* After each event, every standby asks whether it could be promoted. A dense
 * history saves the time for that beside a primary. */
static void settle(struct world *world)
{
	pacemaker_stop(world);
	ordinary_start(world);
	if (is_quorate(world))
		world->cib.version++;
	if (is_quorate(world) && !world->is_cib_wrong)
		world->right = world->cib.is;
	EACH_NODE (n)
		if (world->nodes[n].server == STANDBY &&
		    (!driver_is_dense || writer_find(world) < 0))
			decide(world, n, VOUCH_KIND_PROMOTION);
}

static int is_repetition(const struct world *world, struct step step)
{
	return step.kind == world->interrupted.kind &&
	       step.a == world->interrupted.a;
}

/* The operator begins something before the last thing is put right. */
static void tangle_note(struct world *world, struct step step)
{
	const int writer = writer_find(world);

	if (writer >= 0 && !world->interrupted.kind && !world->is_cib_wrong &&
	    !has_former_journal(world) &&
	    all_answer(world, world->records[head_of(world, writer)].system))
		world->is_tangled = 0;
	/* A power cut before every node has joined. */
	EACH_NODE (n)
		if (step.kind == OFF && !world->has_left &&
		    !world->records[world->nodes[world->last_node]
					    .directories[world->last.place]
					    .head]
			     .admitted[n])
			world->is_tangled = 1;
	if (step.kind == PUT_BACKUP ||
	    (step.kind == SETUP && step.c == 0 && has_stray_directory(world)) ||
	    (step.kind >= LEAVE && world->is_cib_wrong) ||
	    (world->interrupted.kind && !is_repetition(world, step) &&
	     (step.kind >= LEAVE || step.kind == PUSH || step.kind == EDIT ||
	      step.kind == ENABLE)))
		world->is_tangled = 1;
}

static int needs_release(const struct world *world, struct step step)
{
	const int has_journal = world->nodes[step.a].files.journal.count > 0;

	if (world->interrupted.kind && step.kind >= LEAVE)
		return 1;
	if (step.kind == SETUP)
		return has_journal || step.c == 0;
	return step.kind == JOIN && has_journal &&
	       world->cib.is.unjoined >> step.a & 1;
}

static int apply(void *state, struct step step)
{
	struct world *world = state;

	if (!is_possible(world, step))
		return 0;
	/* Only the earlier release's records are of interest, not its faults.
	 */
	if (world->is_earlier_release && needs_release(world, step)) {
		SHOW("%s", texts[RELEASE]);
		release_install(world);
	}
	SHOW(texts[step.kind], step.a + 1);
	world->steps_left = step.b;
	world->is_cut_off = 0;
	tangle_note(world, step);
	carry_out(world, step);
	if (step.kind >= LEAVE && world->is_cut_off)
		world->interrupted = step;
	else if (is_repetition(world, step))
		world->interrupted.kind = 0;
	settle(world);
	return 1;
}

#define ALWAYS_USED (1u << COMMIT | 1u << TIME | 1u << ON | 1u << SETUP)

/* Returns about a quarter of the kinds of events. */
static uint32_t quarter_draw(uint64_t *seed)
{
	const uint32_t half = driver_random(seed, 1 << KINDS);

	return half & driver_random(seed, 1 << KINDS);
}

/* Each history does without some kinds of events, so that the others meet. */
static struct step draw(const void *state, uint64_t *seed)
{
	const struct world *world = state;
	struct step step = { .a = (uint8_t)driver_random(seed, NODES),
			     .b = (uint8_t)driver_random(seed, 40),
			     .c = (uint8_t)driver_random(seed, SAVED) };

	do
		step.kind = (uint8_t)driver_random(seed, KINDS);
	while (world->unused_events >> step.kind & 1 ||
	       driver_random(seed, 14) >=
		       (world->favored_events >> step.kind & 1
				? 14
				: weights[step.kind]));
	if (driver_is_dense && step.c != 0 && step.b < 20)
		step.b /= 2;
	return step;
}

/* Most faults need several older CIBs and interrupted commands. A dense history
 * has fewer kinds of events, and draws some of them as often as any. */
static void events_favor(struct world *world, uint64_t *seed)
{
	world->favored_events = quarter_draw(seed) | 1u << PUSH;
	world->unused_events |= quarter_draw(seed) & ~ALWAYS_USED;
	world->unused_events &= ~(1u << PUSH | 1u << SAVE);
}

/* A healthy cluster that `vouch setup` and `vouch join` have just made. */
static void begin(void *state, uint64_t *seed)
{
	struct world *world = state;
	const int shows = driver_shows;

	world->k = driver_random(seed, 4) != 0;
	world->is_earlier_release = driver_random(seed, 4) == 0;
	world->unused_events = quarter_draw(seed) & ~ALWAYS_USED;
	if (driver_is_dense)
		events_favor(world, seed);
	SHOW("n1 is the primary, with k=%d and %s release of vouch", world->k,
	     world->is_earlier_release ? "an earlier" : "the present");
	driver_shows = 0;
	world->record_count = world->timelines = world->systems = 1;
	world->records[1] =
		(struct record){ .system = 1, .timeline = 1, .lsn = 1 };
	EACH_NODE (n) {
		world->nodes[n].is_up = 1;
		directory_put(world, &world->nodes[n].directories[0], 1);
	}
	world->nodes[0].server = ORDINARY;
	world->steps_left = UINT8_MAX;
	run_setup(world, 0, 0);
	run_join(world, 1);
	run_join(world, 2);
	pacemaker_act(world, 0);
	settle(world);
	driver_shows = shows;
}

int main(int argc, char **argv)
{
	static const char *const bugs[] = {
		[BUG_BACK] = "back-compares-no-directories",
		[BUG_NO_IDS] = "histories-without-ids",
		[BUG_ONE_INCARNATION] = "one-incarnation-for-two-directories",
		NULL
	};
	static const struct model model = { "histories", sizeof(struct world),
					    40,		 bugs,
					    begin,	 draw,
					    apply,	 oracle_end };

	return driver_main(&model, argc, argv);
}
