/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The oracle has seen everything, and knows none of the rules. */
#include "tests/model/histories/world.h"

/* The directory that ends in `head` may go on. `waived` are the commits that an
 * operator has just given up for it. */
void oracle_permit(struct world *world, uint8_t node, uint8_t head,
		   uint64_t waived)
{
	const struct record *record = &world->records[head];
	const uint64_t missing = world->acknowledged &
				 ~(record->commits | record->waived | waived);

	EACH_NODE (n)
		if (n != node && world->nodes[n].server >= PRIMARY)
			driver_found(FOUND_TWO_WRITERS,
				     "n%d is permitted while n%d writes",
				     node + 1, n + 1);
	if (missing)
		driver_found(FOUND_LOSS, "n%d is permitted without commit %d",
			     node + 1, __builtin_ctzll(missing) + 1);
}

/* Runs the commands that were cut off again, and sets vouch up if it has left.
 */
static void commands_complete(struct world *world)
{
	/* A veto may ask for a new confirmation. */
	for (int i = 0; i < 2 && world->interrupted.kind; i++) {
		world->steps_left = UINT8_MAX;
		world->is_cut_off = 0;
		carry_out(world, world->interrupted);
		if (!world->is_cut_off)
			break;
	}
	EACH_NODE (n) {
		const uint8_t kind = world->nodes[n].files.progress.kind;

		world->steps_left = UINT8_MAX;
		if (kind == VOUCH_KIND_UPGRADE_BACK)
			run_back(world, n);
		else if (kind == VOUCH_KIND_UPGRADE)
			run_upgrade(world, n);
		else if (kind)
			run_accept_loss(world, n);
	}
	if (world->cib.is.has_resource)
		return;
	world->steps_left = UINT8_MAX;
	ordinary_start(world);
	if (!run_setup(world, world->last_node, 0) &&
	    run_leave(world, world->last_node))
		run_setup(world, world->last_node, 0);
}

static int has_primary(struct world *world)
{
	world->cib.is.is_enabled = 1;
	for (int round = 0; round < 2 && writer_find(world) < 0; round++)
		pacemaker_act(world, world->last_node);
	return writer_find(world) >= 0 &&
	       world->nodes[writer_find(world)].server == PRIMARY;
}

/* The commands that a veto or `vouch status` names during an upgrade. */
static int has_way_through_upgrade(struct world *world)
{
	static struct world before;

	before = *world;
	for (int i = 0; i < 2 * NODES; i++) {
		const uint8_t node = (uint8_t)(i % NODES);

		world->steps_left = UINT8_MAX;
		if ((i < NODES ? run_upgrade : run_back)(world, node) &&
		    has_primary(world))
			return 1;
		*world = before;
	}
	return 0;
}

/* The last resort: a backup of the last primary is restored on some node, if
 * need be while another node is stopped. */
static int has_way_out(struct world *world)
{
	static struct world before;

	before = *world;
	for (int i = 0; i < NODES * NODES; i++) {
		const uint8_t node = (uint8_t)((world->last_node + i) % NODES);
		const uint8_t stopped = (uint8_t)((node + i / NODES) % NODES);

		SHOW("n%d gets a backup, and runs vouch bootstrap%s", node + 1,
		     stopped != node ? " while another node is off" : "");
		world->cib.is.is_enabled = 0;
		world->cib.is.place = world->last.place;
		cib_raise(world, 1); /* as advised for a CIB in doubt */
		pacemaker_stop(world);
		if (stopped != node)
			power_off(world, stopped);
		directory_put(
			world,
			&world->nodes[node].directories[world->cib.is.place],
			world->last.mark);
		if (run_accept_loss(world, node) && has_primary(world)) {
			power_on(world, stopped);
			return 1;
		}
		*world = before;
	}
	return 0;
}

static void veto_report(struct world *world, uint8_t node, const char *what)
{
	const int is_asked = world->nodes[node].server == STANDBY;

	if (is_asked)
		decide(world, node, VOUCH_KIND_PROMOTION);
	if (is_asked)
		evidence_print();
	driver_found(FOUND_NEEDLESS_VETO, "%s (n%d: %s %d)", what, node + 1,
		     is_asked ? "rule" : "no server,",
		     is_asked ? verdict.deciding_rule : 0);
}

static void failover_expect(struct world *world)
{
	const uint8_t primary = (uint8_t)writer_find(world);

	EACH_NODE (n) {
		world->nodes[n].lags = 0;
		pacemaker_act(world, primary);
		if (needs_rejoin(world, n))

			run_join(world, n);
	}
	pacemaker_act(world, primary);
	pacemaker_act(world, primary);
	SHOW("the others join or rejoin, and n%d loses its power", primary + 1);
	power_off(world, primary);
	if (!has_primary(world))
		veto_report(world, (uint8_t)((primary + 1) % NODES),
			    "no failover in a healthy cluster");
}

/* Ends every fault. README.md describes what is expected then. */
void oracle_end(void *state)
{
	struct world *world = state;
	const struct upgrade *upgrade = &world->cib.is.upgrade;
	const struct node *last;
	int is_intact, is_unfinished;

	SHOW("at the end all nodes are up, with the right CIB, and "
	     "interrupted commands are run again");
	release_install(world);
	EACH_NODE (n)
		power_on(world, n);
	if (world->is_cib_wrong)
		cib_push(world, world->right);
	commands_complete(world);
	last = &world->nodes[world->last_node];
	is_intact = last->directories[world->last.place].identity ==
		    world->last.identity;
	/* Without vouch, a backup was put in the place of the database. */
	if (!is_intact && !world->cib.is.has_resource)
		return;
	is_intact &= !world->is_tangled;
	is_unfinished =
		upgrade->phase &&
		(upgrade->phase == CONVERTING || world->interrupted.kind ||
		 world->cib.is.place != (upgrade->phase == UPGRADED));
	if (has_primary(world) ||
	    ((!is_intact || is_unfinished) && has_way_through_upgrade(world)) ||
	    (!is_intact && has_way_out(world))) {
		if (world->k > 0 && !world->is_tangled)
			failover_expect(world);
	} else {
		veto_report(world, world->last_node,
			    is_intact ? "no primary, although the last one has "
					"all its data"
				      : "no primary, and no way out");
	}
}
