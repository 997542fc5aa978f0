/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The world of rule 850. Node 0 was reported as fenced, but may send WAL at any
 * moment. Node 1 collects evidence one fact at a time. After a permit, no
 * commit may be acknowledged beyond the positions that were read (P6-S1).
 */
#include "kernel/decide.h"
#include "tests/model/driver.h"

enum { NODES = 5, CANDIDATE = 1, EPOCH = 1 };
enum { SEND, DISCONNECT, FOLLOW, READ_REPORTS, READ_POSITION, DECIDE, KINDS };
enum { NO_RULE, FOLLOWS_AGAIN, ANY_ORDER };

struct standby {
	int is_connected, has_record, is_reported;
	uint32_t position, read_position, read_order;
};

struct world {
	uint32_t count, k, order, reports_order;
	int is_promoted;
	struct standby nodes[NODES];
};

static void begin(void *state, uint64_t *seed)
{
	struct world *world = state;

	world->count = 2 + driver_random(seed, NODES - 1);
	world->k = 1 + driver_random(seed, world->count - 1);
	world->reports_order = ++world->order;
	for (uint32_t i = 1; i < world->count; i++)
		world->nodes[i].is_connected = 1;
}

static struct step draw(const void *state, uint64_t *seed)
{
	const struct world *world = state;
	struct step step = { .kind = (uint8_t)driver_random(seed, KINDS) };

	step.a = (uint8_t)(1 + driver_random(seed, world->count - 1));
	return step;
}

static void decide(struct world *world)
{
	static struct vouch_evidence evidence;
	static struct vouch_verdict verdict;
	struct vouch_grant *grant = &evidence.grants[0];

	evidence.claim.kind = VOUCH_KIND_PROMOTION;
	evidence.request.candidate = CANDIDATE;
	evidence.node_count = evidence.resume.count = world->count;
	evidence.grant_count = 1;
	evidence.resume.order = SEEDED(ANY_ORDER) ? 1 : world->reports_order;
	*grant = (struct vouch_grant){ .epoch = EPOCH, .contract.k = world->k };
	for (uint8_t i = 1; i < world->count; i++) {
		grant->contract.members[grant->contract.member_count++] = i;
		evidence.nodes[i].probe.order = world->nodes[i].read_order;
		evidence.resume.nodes[i].epoch =
			world->nodes[i].is_reported ? EPOCH : 0;
	}
	verdict.finding_count = 0;
	world->is_promoted =
		SEEDED(NO_RULE) || vouch__resume_rules(&evidence, &verdict);
	driver_decided(world->is_promoted ? 0 : VOUCH_RULE_DISCONNECTED);
	if (world->is_promoted)
		driver_promoted();
}

/* By rule 550, the successor has the highest position that was read. */
static void judge(const struct world *world)
{
	uint32_t kept = 0, beyond = 0;

	for (uint32_t i = 1; i < world->count; i++)
		if (world->nodes[i].read_position > kept)
			kept = world->nodes[i].read_position;
	for (uint32_t i = 1; i < world->count; i++)
		beyond += world->nodes[i].position > kept;
	if (beyond >= world->k)
		driver_found(FOUND_LOSS, "commit %u is lost", kept + 1);
}

static int apply(void *state, struct step step)
{
	static const char *const names[KINDS] = {
		"WAL is sent",	    "disconnection",	"search for a primary",
		"reports are read", "position is read", "decision",
	};
	struct world *world = state;
	struct standby *node = &world->nodes[step.a];

	if (world->is_promoted && step.kind >= READ_REPORTS)
		return 0;
	SHOW("node %d: %s", step.a, names[step.kind]);
	switch (step.kind) {
	case SEND:
		node->position += node->is_connected != 0;
		break;
	case DISCONNECT:
		node->is_connected = 0;
		node->has_record = 1;
		break;
	case FOLLOW:
		node->is_connected = !node->has_record || SEEDED(FOLLOWS_AGAIN);
		break;
	case READ_REPORTS:
		world->reports_order = ++world->order;
		for (node = world->nodes; node < world->nodes + NODES; node++)
			node->is_reported = node->has_record;
		break;
	case READ_POSITION:
		node->read_order = ++world->order;
		node->read_position = node->position;
		break;
	default:
		decide(world);
	}
	if (world->is_promoted)
		judge(world);
	return 1;
}

int main(int argc, char **argv)
{
	static const char *const bugs[] = { "no-rule", "follows-again",
					    "any-order", NULL };
	static const struct model model = { .name = "explore_resume",
					    .size = sizeof(struct world),
					    .steps = 80,
					    .bugs = bugs,
					    .begin = begin,
					    .draw = draw,
					    .apply = apply };

	return driver_main(&model, argc, argv);
}
