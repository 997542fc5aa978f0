/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The operator's commands. Each is cut off where goes_on() returns false, and
 * reads from the disks and the CIB how far it had come. */
#include <string.h>

#include "tests/model/histories/world.h"

#define STEP(world)                                                            \
	do {                                                                   \
		if (!goes_on(world))                                           \
			return 1;                                              \
	} while (0)

int goes_on(struct world *world)
{
	if (world->steps_left == 0) {
		SHOW("    it is cut off");
		world->is_cut_off = 1;
		return 0;
	}
	world->steps_left--;
	return 1;
}

static void resource_disable(struct world *world)
{
	world->cib.is.is_enabled = 0;
	pacemaker_stop(world);
}

static void files_remove(struct node *node)
{
	node->files = (struct files){ 0 };
	node->publishes = node->marker = 0;
}

/* As grant_read(): the journal counts beside a CIB of its own history. */
static struct held leaving_grant(const struct world *world, uint8_t node)
{
	const struct grants *cib = &world->cib.is.grants;
	struct granted granted;

	granted_read(world, node, &granted);
	if (cib->count == 0 || granted.cib.count < cib->count ||
	    granted.journal.count < world->nodes[node].files.journal.count)
		return grants_last(world, cib, STANDING);
	return granted_last(world, node, STANDING);
}

int run_leave(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	struct configuration *cib = &world->cib.is;
	const struct held last = leaving_grant(world, node);
	const struct grant *grant = &world->grants[last.number];
	struct record *dropped;

	if (self->server != ORDINARY && !last.number) {
		files_remove(self);
		return 1;
	}
	if (self->server != ORDINARY) {
		if (grant->holder != node || last.outcome == VOUCH_GRANT_OPEN ||
		    (self->server != PRIMARY &&
		     (self->files.leaving != grant->epoch ||
		      self->files.instance.incarnation !=
			      grant->incarnation)) ||
		    (writer_find(world) >= 0 && writer_find(world) != node))
			return 0;
		self->files.leaving = grant->epoch;
		resource_disable(world);
		STEP(world);
		cib->has_resource = cib->seal.grant = 0;
		world->has_left = 1;
		EACH_NODE (n)
			world->nodes[n].publishes = 0;
		STEP(world);
		cib_raise(world, 0);
		/* The earlier release did not raise admin_epoch. */
		if (world->is_earlier_release)
			memset(world->saved, 0, sizeof(world->saved));
		STEP(world);
		if (!world->is_earlier_release)
			grants_put(world, &cib->grants, last.number,
				   VOUCH_GRANT_DISOWNED);
		self->server = ORDINARY;
		oracle_permit(world, node, head_of(world, node), 0);
		STEP(world);
	}
	dropped = &world->records[wal_append(world,
					     &self->directories[self->place])];
	dropped->row = 0;
	EACH_NODE (n)
		dropped->admitted[n] = 0;
	STEP(world);
	*cib = (struct configuration){ .written = cib->written,
				       .doubted = cib->doubted };
	STEP(world);
	files_remove(self);
	return 1;
}

/* By hand, the other nodes are members at once, with whatever they have. */
int run_setup(struct world *world, uint8_t node, int by_hand)
{
	struct node *self = &world->nodes[node];
	struct configuration *cib = &world->cib.is;
	uint8_t grant = grants_last(world, &cib->grants, AT_ALL).number;

	if (self->server != ORDINARY || cib->has_resource)
		return 0;
	if (self->marker && world->records[head_of(world, node)].row) {
		grant = self->marker;
	} else if (!decide(world, node, VOUCH_KIND_ADOPTION)) {
		return 0;
	} else if (!grant) {
		if (!is_seeded(world, BUG_NO_IDS))
			self->files = (struct files){ 0 };
		self->marker = 0;
		incarnation_settle(world, node, self->place);
		if (!decide(world, node, VOUCH_KIND_ADOPTION) ||
		    !(grant = grant_claim(world, node)))
			return 1;
		cib->setup = world->last_setup = grant;
		STEP(world);
	}
	cib->setup = world->last_setup = grant;
	cib_close(world, grant, VOUCH_GRANT_DONE);
	STEP(world);
	wal_append(world, &self->directories[self->place]);
	wal_row(world, node, self->place, grant);
	world->acknowledged |= world->records[head_of(world, node)].commits;
	world->grants[grant].acknowledged = world->acknowledged;
	STEP(world);
	grants_put(world, &self->files.journal, grant, VOUCH_GRANT_DONE);
	self->marker = grant;
	STEP(world);
	cib->has_resource = cib->is_enabled = 1;
	cib->place = self->place;
	/* Two set-ups by the earlier release are indistinguishable. */
	cib->unjoined = by_hand && (world->grants[grant].history.id ||
				    SEEDED(BUG_NO_IDS))
				? 0
				: (uint8_t)(7 ^ 1 << node);
	pacemaker_act(world, node);
	return 1;
}

/* `vouch join` on a node that is not a member yet, and `vouch rejoin`. */
int run_join(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];
	const int primary = writer_find(world);
	const uint8_t place = world->cib.is.place;
	struct granted granted;

	if (primary < 0 || primary == node ||
	    world->nodes[primary].server != PRIMARY)
		return 0;
	granted_find(world, node, &granted);
	if (world->cib.is.unjoined >> node & 1 &&
	    !is_seeded(world, BUG_NO_IDS) &&
	    vouch__history_is_left_over(&granted.all_of_journal,
					&granted.all_of_cib))
		files_set_aside(world, node);
	STEP(world);
	agent_stop(world, node);
	directory_put(world, &self->directories[place],
		      head_of(world, primary));
	incarnation_settle(world, node, place);
	STEP(world);
	world->cib.is.unjoined &= (uint8_t) ~(1 << node);
	return 1;
}

/* --- new branches, as lib/authority/new_branch.c -------------------------- */

enum claim_state claim_check(const struct world *world, uint8_t node)
{
	const struct progress *progress = &world->nodes[node].files.progress;
	const struct held last = granted_last(world, node, AT_ALL);

	if (world->grants[last.number].epoch < progress->epoch)
		return NOT_MADE;
	if (last.number != progress->grant || last.outcome == VOUCH_GRANT_VOID)
		return OVER;
	return last.outcome == VOUCH_GRANT_OPEN ? OPEN : CLOSED;
}

static int is_claimed(const struct world *world, uint8_t node, uint8_t kind)
{
	const struct progress *progress = &world->nodes[node].files.progress;

	return progress->step != IDLE && progress->kind == kind &&
	       (claim_check(world, node) == OPEN ||
		claim_check(world, node) == CLOSED);
}

/* The operator confirms what the last decision showed. */
static void plan(struct world *world, uint8_t node, int discards)
{
	struct progress *progress = &world->nodes[node].files.progress;
	const uint8_t kind = (uint8_t)evidence.claim.kind;
	const int is_back = kind == VOUCH_KIND_UPGRADE_BACK;
	const int lacks_old = is_back && !vouch__has_old_commits(&evidence) &&
			      !SEEDED(BUG_BACK);

	*progress = (struct progress){
		.step = AGREED,
		.kind = kind,
		.epoch = (uint8_t)(vouch__newest_epoch(&evidence) + 1),
		.discards = (uint8_t)discards
	};
	EACH_NODE (n)
		progress->copiers |=
			(uint8_t)((n != node && world->nodes[n].is_up) << n);
	if (kind == VOUCH_KIND_UPGRADE)
		return;
	progress->confirmation = (struct vouch_confirmation){
		.kind = kind,
		.operator_name = "x",
		.history = evidence.history.present.id,
		.other_history = other_history(),
		.epoch = vouch__last_epoch(&evidence, progress->epoch),
		.directory = evidence.branch.directory,
		.before_upgrade = lacks_old ? VOUCH_YES : VOUCH_NO,
	};

	progress->waived = shown_commits(world, progress->confirmation.epoch);
	if (is_back && !lacks_old)
		progress->waived &= ~world->in_old_version;
	SHOW("    the operator accepts the loss up to epoch %d%s",
	     (int)progress->confirmation.epoch,
	     is_back && !lacks_old ? ", since the upgrade" : "");
}

static void grant_close(struct world *world, uint8_t node, uint8_t outcome)
{
	struct files *files = &world->nodes[node].files;

	if (cib_close(world, files->progress.grant, outcome) && goes_on(world))
		grants_put(world, &files->journal, files->progress.grant,
			   outcome);
}

/* Returns true when the claim stands in the CIB and in the journal. */
static int branch_claim(struct world *world, uint8_t node, uint8_t place)
{
	struct files *files = &world->nodes[node].files;
	struct progress *progress = &files->progress;
	char *named = progress->confirmation.directory.incarnation;

	incarnation_settle(world, node, place);
	if (!named[0])
		name_show(files->instance.incarnation, named);
	grants_recover(world, node);
	if (!decide(world, node, progress->kind)) {
		SHOW("    rule %d vetoes the claim", verdict.deciding_rule);
		/* An upgrade and its way back ask to be run again. */
		world->is_cut_off = progress->kind >= VOUCH_KIND_UPGRADE;
		if (progress->kind == VOUCH_KIND_RESTORE && progress->discards)
			files->instance = (struct instance){ 0 };
		world->cib.is.is_enabled |=
			progress->kind == VOUCH_KIND_ACCEPTED_LOSS;
		*progress = (struct progress){ 0 };
		return 0;
	}
	progress->step = CLAIMING;
	progress->epoch = (uint8_t)verdict.epoch;
	progress->from = world->nodes[node].directories[place].head;
	if (!(progress->grant = grant_claim(world, node)))
		return 0;
	/* The confirmation counts from here on, also if the command is cut off.
	 */
	world->records[progress->from].waived |= progress->waived;
	/* `back` need not name again what an operator has given up. */
	world->in_old_version &=
		~progress->waived | world->records[progress->from].commits;
	if (!goes_on(world))
		return 0;
	grants_put(world, &files->journal, progress->grant, VOUCH_GRANT_OPEN);
	return goes_on(world);
}

/* Returns true when the new branch is recorded and sealed. */
static int branch_record(struct world *world, uint8_t node, uint8_t place)
{
	struct files *files = &world->nodes[node].files;
	struct directory *directory = &world->nodes[node].directories[place];
	struct progress *progress = &files->progress;
	enum claim_state state = claim_check(world, node);

	if (state == OVER) {
		*progress = (struct progress){ 0 };
		return 0;
	}
	resource_disable(world);
	if (state == OPEN && directory->head == progress->from) {
		grant_close(world, node, VOUCH_GRANT_VOID);
		progress->epoch++;
		state = NOT_MADE;
	}
	/* As later_claim_check(). */
	if (state == OPEN && cib_doubted(world)) {
		previews(world, node, progress->kind, VOUCH_RULE_FORM);
		if (vouch__newest_epoch(&evidence) > progress->epoch ||
		    evidence.before.condition != VOUCH_PRESENT)
			return 0;
	}
	if (!goes_on(world) ||
	    (state == NOT_MADE && !branch_claim(world, node, place)) ||
	    files->instance.identity != directory->identity ||
	    files->instance.incarnation !=
		    world->grants[progress->grant].incarnation)
		return 0;
	if (state == CLOSED && cib_doubted(world))
		grants_recover(world, node);
	if (world->records[directory->head].row != progress->grant) {
		wal_fork(world, directory);
		wal_row(world, node, place, progress->grant);
		world->records[directory->head].waived |= progress->waived;
	}
	if (!goes_on(world))
		return 0;
	world->cib.is.new_history =
		(struct new_history){ directory->head, progress->from,
				      progress->discards, progress->copiers };
	if (!goes_on(world))
		return 0;
	grant_close(world, node, VOUCH_GRANT_DISOWNED);
	if (grants_outcome(&files->journal, progress->grant) !=
		    VOUCH_GRANT_DISOWNED ||
	    !goes_on(world))
		return 0;
	world->cib.is.seal = files->seal =
		(struct seal){ progress->grant, directory->head };
	return 1;
}

static int branch_finish(struct world *world, uint8_t node)
{
	struct node *self = &world->nodes[node];

	self->files.progress.step = RECORDED;
	STEP(world);
	world->cib.is.is_enabled = 1;
	STEP(world);
	pacemaker_act(world, node);
	if (self->server == PRIMARY)
		self->files.progress = (struct progress){ 0 };
	return 1;
}

static int prepare_accept_loss(struct world *world, uint8_t node)
{
	const struct node *self = &world->nodes[node];
	const struct directory *own = &self->directories[world->cib.is.place];
	const struct record *first =
		&world->records[world->cib.is.new_history.first];
	const int is_loss = self->server == STANDBY;
	const int is_replaced = self->files.instance.identity != own->identity;

	if (writer_find(world) >= 0 || !own->head ||
	    (!is_loss && (world->cib.is.is_enabled ||
			  (!is_replaced && world->records[own->head].timeline >=
						   first->timeline))))
		return 0;
	EACH_NODE (n)
		if (world->nodes[n].server == STANDBY &&
		    decide(world, n, VOUCH_KIND_PROMOTION))
			return 0;
	if (!previews(world, node,
		      is_loss ? VOUCH_KIND_ACCEPTED_LOSS : VOUCH_KIND_RESTORE,
		      VOUCH_RULE_BRANCH_STOPPED))
		return 0;
	plan(world, node, !is_loss && is_replaced);
	return 1;
}

int run_accept_loss(struct world *world, uint8_t node)
{
	const struct node *self = &world->nodes[node];
	const struct progress *progress = &self->files.progress;
	const int is_upgrade = progress->kind >= VOUCH_KIND_UPGRADE;
	const uint8_t place = world->cib.is.place;

	if (!world->cib.is.has_resource ||
	    (is_upgrade && progress->step == CLAIMING))
		return 0;
	if ((is_upgrade || progress->step == IDLE ||
	     (progress->step == AGREED && world->cib.is.is_enabled) ||
	     (progress->step == RECORDED && claim_check(world, node) == OVER) ||
	     self->files.instance.identity !=
		     self->directories[place].identity) &&
	    !prepare_accept_loss(world, node))
		return 0;
	if (progress->step == RECORDED || branch_record(world, node, place))
		branch_finish(world, node);
	return 1;
}

/* --- major upgrades, as lib/commands/new_history
 * -------------------------------- */

/* The node's copy stands in for a record that an older CIB lacks. */
struct upgrade upgrade_read(const struct world *world, uint8_t node)
{
	const struct upgrade *shared = &world->cib.is.upgrade;
	const struct files *files = &world->nodes[node].files;
	struct vouch_history present;
	struct granted granted;

	if (!files->upgrade.phase)
		return *shared;
	granted_read(world, node, &granted);
	present = history_own(world, node);
	if (granted.present.first_epoch <= files->upgrade.epoch &&
	    granted.present.id != present.id)
		return *shared;
	if (!shared->phase && files->progress.step >= CLAIMING &&
	    files->progress.kind >= VOUCH_KIND_UPGRADE)
		return files->upgrade;
	if (files->upgrade.phase < UPGRADED ||
	    (shared->epoch >= files->upgrade.epoch &&
	     shared->phase > files->upgrade.phase))
		return *shared;
	return used_system(&files->upgrade) == present.system_id &&
			       (shared->phase < UPGRADED ||
				used_system(shared) != present.system_id)
		       ? files->upgrade
		       : *shared;
}

static int version_switch(struct world *world, uint8_t node, enum phase phase)
{
	struct upgrade upgrade = upgrade_read(world, node);

	if (world->nodes[node].files.progress.step != RECORDED ||
	    upgrade.phase != phase) {
		world->cib.is.upgrade = world->nodes[node].files.upgrade =
			upgrade;
		if (!branch_record(world, node, phase == UPGRADED))
			return 1;
		STEP(world);
		upgrade.phase = phase;
		world->cib.is.upgrade = upgrade;
		STEP(world);
		world->cib.is.place = phase == UPGRADED;
	}
	return branch_finish(world, node);
}

/* Calls the upgrade off, and removes what pg_upgrade has made. */
static int upgrade_abandon(struct world *world, uint8_t node)
{
	const uint8_t system = world->cib.is.upgrade.system;
	const uint8_t head = world->nodes[node].directories[NEW_VERSION].head;

	if (system && world->records[head].system == system &&
	    !cib_doubted(world) &&
	    history_own(world, node).system_id != system &&
	    world->records[world->cib.is.new_history.first].system != system)
		directory_remove(world, node, NEW_VERSION);
	world->cib.is.upgrade = (struct upgrade){ 0 };
	world->cib.is.is_enabled = 1;
	return 1;
}

int all_answer(const struct world *world, uint8_t system)
{
	EACH_NODE (n)
		if (world->nodes[n].server == DOWN ||
		    (writer_find(world) >= 0 && needs_rejoin(world, n)) ||
		    world->records[head_of(world, n)].system != system)
			return 0;
	return 1;
}

static void convert(struct world *world, uint8_t node)
{
	struct directory *own = world->nodes[node].directories;
	struct upgrade *upgrade = &world->cib.is.upgrade;
	const struct record *source;

	/* The earlier release recorded no seal. */
	if (!world->is_earlier_release &&
	    world->grants[world->cib.is.seal.grant].epoch == upgrade->epoch)
		upgrade->sealed = world->cib.is.seal.record;
	EACH_NODE (n) {
		upgrade->has_answered[n] =
			n != node && world->nodes[n].publishes;
		upgrade->kept[n] =
			world->nodes[n].directories[OLD_VERSION].head;
	}
	if (upgrade->converted == own[OLD_VERSION].head &&
	    world->records[own[NEW_VERSION].head].system == upgrade->system)
		return;
	/* pg_upgrade starts the old server once more. */
	upgrade->converted = wal_append(world, &own[OLD_VERSION]);
	upgrade->system = ++world->systems;
	source = &world->records[upgrade->converted];
	directory_remove(world, node, NEW_VERSION);
	directory_put(world, &own[NEW_VERSION], 0);
	world->records[wal_append(world, &own[NEW_VERSION])] =
		(struct record){ .system = upgrade->system,
				 .timeline = 1,
				 .lsn = 1,
				 .commits = source->commits,
				 .waived = source->waived };
}

/* As upgrade_parameters_restore(). */
static void parameters_restore(struct world *world, uint8_t node,
			       enum phase phase)
{
	const struct upgrade upgrade = upgrade_read(world, node);
	const struct vouch_history own = history_own(world, node);

	if ((own.first_epoch > 1 && own.system_id != used_system(&upgrade)) ||
	    !world->cib.is.has_resource || upgrade.phase != phase ||
	    world->nodes[node].files.progress.step != IDLE)
		return;
	world->cib.is.upgrade = upgrade;
	world->cib.is.place = phase == UPGRADED;
}

static int begins_branch(const struct grant *grant)
{
	return !grant->is_promotion && grant->epoch > 1;
}

int run_upgrade(struct world *world, uint8_t node)
{
	const struct node *self = &world->nodes[node];
	const struct upgrade upgrade = upgrade_read(world, node);
	const struct grant *last =
		&world->grants[granted_last(world, node, STANDING).number];
	const uint8_t made = self->directories[NEW_VERSION].head;

	parameters_restore(world, node, UPGRADED);
	if (!world->cib.is.has_resource || upgrade.phase == WENT_BACK ||
	    (upgrade.phase && upgrade.node != node))
		return 0;
	if (upgrade.phase == CONVERTING && begins_branch(last) &&
	    (last->holder != node ||
	     (self->files.progress.step != IDLE &&
	      self->files.progress.kind != VOUCH_KIND_UPGRADE)))
		return 0;
	if (upgrade.phase && is_claimed(world, node, VOUCH_KIND_UPGRADE))
		return version_switch(world, node, UPGRADED);
	if (upgrade.phase == CONVERTING && world->cib.is.is_enabled)
		return upgrade_abandon(world, node);
	if (upgrade.phase == UPGRADED)
		return 1;
	if ((made && world->records[made].system != upgrade.system) ||
	    (!upgrade.phase &&
	     (self->server != PRIMARY || !all_answer(world, 1))))
		return 0;
	if (!upgrade.phase)
		world->cib.is.upgrade = (struct upgrade){
			.phase = CONVERTING,
			.node = node,
			.epoch = world->grants[self->marker].epoch
		};
	STEP(world);
	resource_disable(world);
	STEP(world);
	if (!previews(world, node, VOUCH_KIND_UPGRADE,
		      VOUCH_RULE_BRANCH_LINEAGE)) {
		world->is_cut_off =
			made && self->files.instance.identity ==
					self->directories[NEW_VERSION].identity;
		return world->is_cut_off || upgrade_abandon(world, node);
	}
	convert(world, node);
	STEP(world);
	plan(world, node, 1);
	return version_switch(world, node, UPGRADED);
}

int run_back(struct world *world, uint8_t node)
{
	const struct node *self = &world->nodes[node];
	const struct directory *old = &self->directories[OLD_VERSION];
	const struct upgrade upgrade = upgrade_read(world, node);
	const struct grant *last =
		&world->grants[granted_last(world, node, STANDING).number];
	const uint8_t was_enabled = world->cib.is.is_enabled;

	parameters_restore(world, node, WENT_BACK);
	if (!world->cib.is.has_resource || !upgrade.phase ||
	    upgrade.is_accepted)
		return 0;
	world->cib.is.upgrade.has_answered[node] = 1;
	world->cib.is.upgrade.kept[node] = old->head;
	if (!old->head)
		return 1;
	if (is_claimed(world, node, VOUCH_KIND_UPGRADE_BACK))
		return version_switch(world, node, WENT_BACK);
	if (upgrade.phase == CONVERTING && !begins_branch(last) &&
	    (last->epoch > upgrade.epoch ||
	     self->files.instance.identity == old->identity))
		return node != upgrade.node && world->nodes[upgrade.node].is_up
			       ? 1
			       : upgrade_abandon(world, node);
	if (upgrade.phase == WENT_BACK)
		return 1;
	resource_disable(world);
	STEP(world);
	if (!previews(world, node, VOUCH_KIND_UPGRADE_BACK,
		      VOUCH_RULE_BRANCH_STOPPED)) {
		world->cib.is.is_enabled = was_enabled;
		return 1;
	}
	plan(world, node, 1);
	return version_switch(world, node, WENT_BACK);
}

int run_accept(struct world *world, uint8_t node)
{
	struct upgrade upgrade = upgrade_read(world, node);

	if (upgrade.phase < UPGRADED || writer_find(world) < 0 ||
	    !all_answer(world, used_system(&upgrade)) ||
	    world->cib.is.place != (upgrade.phase == UPGRADED))
		return 0;
	upgrade.is_accepted = 1;
	world->cib.is.upgrade = upgrade;
	EACH_NODE (n) {
		STEP(world);
		world->nodes[n].files.upgrade = (struct upgrade){ 0 };
		directory_remove(world, n, upgrade.phase == WENT_BACK);
	}
	STEP(world);
	world->cib.is.upgrade = (struct upgrade){ 0 };
	return 1;
}
