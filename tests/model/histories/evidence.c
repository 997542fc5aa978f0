/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What lib/evidence would collect on a node, and the kernel's decision. Only
 * what a decision reads is written: the structure is large. */
#include <string.h>

#include "kernel/proof/proof_void.h"
#include "tests/model/histories/world.h"

/* Observations are ordered as the collector makes them. */
enum { BEFORE = 1, RECORDS_READ, PROBED, TAIL_READ, AFTER };

struct vouch_evidence evidence;
struct vouch_verdict verdict;
/* The number of each grant in the evidence. */
static uint8_t numbers[VOUCH_GRANTS_MAX];

void name_show(uint8_t number, char *name)
{
	name[0] = number ? (char)('a' + number % 16) : '\0';
	name[1] = (char)('a' + number / 16);
	name[2] = '\0';
}

static enum vouch_answer answer(int yes)
{
	return yes ? VOUCH_YES : VOUCH_NO;
}

static void contract_show(const struct world *world, uint8_t holder,
			  struct vouch_contract *contract)
{
	contract->method = VOUCH_METHOD_ANY;
	contract->k = world->k;
	contract->member_count = 0;
	EACH_NODE (n)
		if (n != holder)
			contract->members[contract->member_count++] = n;
}

static void view_show(const struct world *world, struct vouch_view *view,
		      uint64_t order)
{
	view->condition = VOUCH_PRESENT;
	view->order = order;
	view->ring_seq = view->ring_leader = 1;
	view->quorate = answer(is_quorate(world));
	view->member_count = 0;
	EACH_NODE (n)
		if (world->nodes[n].is_up)
			view->members[view->member_count++] = n + 1u;
	view->two_node = view->wait_for_all = VOUCH_NO;
	view->by_majority = view->fencing_enabled = VOUCH_YES;
	view->voters = NODES;
}

static void node_show(const struct world *world, uint8_t n)
{
	const struct node *from = &world->nodes[n];
	const struct record *head = &world->records[head_of(world, n)];
	struct vouch_node *node = &evidence.nodes[n];
	struct vouch_probe *probe = &node->probe;
	uint32_t depth = 0;

	name_show(n + 1, node->name);
	node->cluster_id = n + 1u;
	node->node_class = VOUCH_CLASS_MEMBER;
	node->online = answer(from->is_up);
	node->unclean = VOUCH_NO;
	node->ever_seen = VOUCH_YES;
	node->operations =
		(struct vouch_operations){ VOUCH_PRESENT, RECORDS_READ,
					   from->server ? VOUCH_OP_START
							: VOUCH_OP_STOP,
					   VOUCH_RESULT_OK, VOUCH_NO };
	memset(probe, 0, offsetof(struct vouch_probe, history));
	probe->epoch = probe->epoch_timeline = 0;
	node->stopped = (struct vouch_stopped){ 0 };
	/* The world in `..` has these records for a promotion. */
	if (evidence.claim.kind == VOUCH_KIND_UPGRADE_BACK && from->publishes &&
	    from->server == DOWN && from->files.is_stopped_standby)
		node->stopped = (struct vouch_stopped){
			.condition = VOUCH_PRESENT,
			.order = PROBED,
			.epoch = world->grants[head->row].epoch,
			.timeline = head->timeline,
			.end_lsn = end_of(world, head_of(world, n)),
		};
	if (from->server == DOWN)
		return;
	probe->condition = VOUCH_PRESENT;
	probe->order = PROBED;
	probe->in_recovery = answer(from->server == STANDBY);
	probe->system_id = head->system;
	name_show(from->server == ORDINARY ? 0
					   : from->files.instance.incarnation,
		  probe->incarnation);
	probe->timeline = head->timeline;
	probe->received_lsn = probe->replayed_lsn =
		end_of(world, head_of(world, n));
	probe->log_exhausted = probe->checksums_clean = VOUCH_YES;
	probe->replay_paused = probe->promoting = VOUCH_NO;
	probe->epoch = world->grants[head->row].epoch;
	probe->epoch_timeline = head->row ? head->timeline : 0;
	for (uint8_t at = head->fork; at; at = world->records[at].fork)
		depth++;
	probe->history_count = depth;
	for (uint8_t at = head->fork; at; at = world->records[at].fork)
		probe->history[--depth] =
			(struct vouch_switch){ world->records[at].timeline,
					       end_of(world, at) };
}

/* The row in the candidate's WAL makes the grants before it irrelevant. A node
 * that is off was fenced, which an assertion stands for. */
static void grant_show(const struct world *world, struct held held,
		       enum vouch_grant_source source)
{
	const struct grant *from = &world->grants[held.number];
	struct vouch_grant *to = &evidence.grants[evidence.grant_count];
	struct vouch_assertion *assertion =
		&evidence.assertions[evidence.assertion_count];

	if (from->epoch <
	    evidence.nodes[evidence.request.candidate].probe.epoch)
		return;
	if (evidence.grant_count == VOUCH_GRANTS_MAX - 1)
		driver_stop();
	else
		numbers[evidence.grant_count++] = held.number;
	to->source = source;
	to->epoch = from->epoch;
	to->follows = held.follows;
	to->holder = from->holder;
	to->outcome = held.outcome;
	name_show(from->incarnation, to->incarnation);
	contract_show(world, from->holder, &to->contract);
	if (world->nodes[from->holder].is_up ||
	    evidence.assertion_count == VOUCH_ASSERTIONS_MAX)
		return;
	evidence.assertion_count++;
	assertion->node = from->holder;
	assertion->epoch = from->epoch;
	assertion->operator_name[0] = assertion->reason[0] = 'x';
}

static void rows_show(const struct world *world, uint8_t node)
{
	const struct record *head = &world->records[head_of(world, node)];
	const struct grant *grant = &world->grants[head->row];
	struct vouch_contract_row *row = &evidence.contracts[0];

	evidence.contract_count = evidence.admission_count = 0;
	evidence.rows = (struct vouch_rows){ VOUCH_PRESENT, TAIL_READ };
	if (!evidence.nodes[node].probe.epoch)
		return;
	grant_show(world,
		   (struct held){ head->row, VOUCH_GRANT_DONE, grant->follows },
		   VOUCH_SOURCE_LOG);
	evidence.contract_count = 1;
	row->epoch = row->serial = grant->epoch;
	row->phase = VOUCH_PHASE_IN_FORCE;
	/* Only a promoted server has the contract on its command line. */
	row->pinned = answer(grant->is_promotion);
	contract_show(world, grant->holder, &row->contract);
	EACH_NODE (n) {
		struct vouch_admission *admission =
			&evidence.admissions[evidence.admission_count];

		admission->serial = n + 1u;
		admission->node = n;
		name_show(head->admitted[n], admission->incarnation);
		evidence.admission_count += head->admitted[n] != 0;
	}
}

/* A member reports its newest grants, down to one that took place. */
static struct grants testimony_of(const struct node *node)
{
	const struct grants *journal = &node->files.journal;
	struct grants reported = { 0 };

	for (uint8_t i = journal->count;
	     node->publishes && i-- && reported.count < 4;) {
		reported.at[reported.count++] = journal->at[i];
		if (journal->at[i].outcome != VOUCH_GRANT_OPEN &&
		    journal->at[i].outcome != VOUCH_GRANT_VOID)
			break;
	}
	return reported;
}

static void witness_show(const struct world *world, uint8_t n,
			 const struct grants *grants)
{
	const struct files *files = &world->nodes[n].files;
	const struct grant *last =
		&world->grants[grants_last(world, grants, HAPPENED).number];

	evidence.witnesses.nodes[n] = (struct vouch_node_witness){
		.journal = answer(files->witnessed),
		.uninterrupted = answer(files->is_uninterrupted),
		.epoch = last->epoch,
		.holder = last->holder,
		.generation = files->generation,
	};
}

/* As lib/evidence/collect_history.c. */
static void testimony_show(const struct world *world, uint8_t self,
			   const struct vouch_grant_list *lists)
{
	const uint64_t newest = vouch__newest_epoch(&evidence);
	const uint32_t own_count = evidence.grant_count;
	uint8_t members = 1, generation = world->nodes[self].files.generation;

	EACH_NODE (n) {
		struct grants reported;

		if (n == self || !world->nodes[n].publishes ||
		    (lists[n].count == 0 &&
		     world->nodes[n].files.journal.count > 0))
			continue;
		reported =
			grants_sift(&evidence.history.present, &lists[n],
				    &evidence.history, VOUCH_SOURCE_JOURNAL, n);
		witness_show(world, n, &reported);
		members++;
		if (world->nodes[n].files.generation > generation)
			generation = world->nodes[n].files.generation;
		for (uint8_t i = 0; i < reported.count; i++)
			if (world->grants[reported.at[i].number].epoch +
					    (reported.at[i].outcome ==
					     VOUCH_GRANT_DISOWNED) >
				    (int)newest ||
			    vouch__history_fills_gap(
				    evidence.grants, own_count,
				    world->grants[reported.at[i].number].epoch))
				grant_show(world, reported.at[i],
					   VOUCH_SOURCE_JOURNAL);
	}
	/* No disk is reverted here, so a stop record need not be imitated. */
	EACH_NODE (n)
		evidence.witnesses.nodes[n].needs_rejoin =
			answer(world->nodes[n].is_up &&
			       world->nodes[n].server == DOWN);
	if (members < NODES && generation < cib_doubted(world))
		evidence.before.condition = VOUCH_CONTRADICTORY;
}

static void seal_show(const struct world *world, int is_cib_of_another)
{
	const struct grant *grant = &world->grants[world->cib.is.seal.grant];
	const struct vouch_history *present = &evidence.history.present;
	const uint8_t record = world->cib.is.seal.record;
	struct vouch_seal *seal = &evidence.seal;

	memset(seal, 0, sizeof(*seal));
	if (!grant->epoch ||
	    (is_cib_of_another && grant->history.id != present->id) ||
	    vouch__history_standing(present, grant->history.id, grant->epoch) !=
		    VOUCH_HISTORY_COUNTS)
		return;
	*seal = (struct vouch_seal){ VOUCH_PRESENT,
				     RECORDS_READ,
				     grant->holder,
				     grant->epoch,
				     "",
				     world->records[record].timeline,
				     end_of(world, record) - 0x20,
				     record,
				     VOUCH_YES };
	name_show(grant->incarnation, seal->incarnation);
}

static void records_show(const struct world *world, uint8_t self, int hears)
{
	struct vouch_history_facts *facts = &evidence.history;
	struct vouch_grant_list lists[NODES];
	struct granted granted;

	granted_find(world, self, &granted);
	facts->present = granted.present;
	facts->record_count = 0;
	facts->member_count = NODES;
	facts->cib_is_whole = answer(!cib_doubted(world));
	facts->given_up =
		world->nodes[self].files.progress.confirmation.other_history;
	EACH_NODE (n) {
		const struct grants reported = testimony_of(&world->nodes[n]);

		lists[n] = n == self ? granted.all_of_journal
				     : grants_show(world, &reported, n);
		if (n != self && vouch__history_is_of_former_setup(
					 &granted.all_of_journal, &lists[n]))
			lists[n].count = 0;
		else if (n != self && world->nodes[n].waits)
			lists[n].unnamed = VOUCH_HISTORY_UNNAMED;
		if (n != self && hears)
			vouch__history_hear(&granted.all_of_journal, &lists[n],
					    &facts->present);
		facts->members[n].history =
			n == self || hears ? vouch__history_newest(&lists[n])
					   : 0;
		evidence.witnesses.nodes[n] = (struct vouch_node_witness){ 0 };
	}
	granted.cib = grants_sift(&facts->present, &granted.all_of_cib, facts,
				  VOUCH_SOURCE_CLUSTER, self);
	granted.journal = grants_sift(&facts->present, &granted.all_of_journal,
				      facts, VOUCH_SOURCE_JOURNAL, self);
	for (uint8_t i = 0; i < granted.cib.count; i++)
		grant_show(world, granted.cib.at[i], VOUCH_SOURCE_CLUSTER);
	for (uint8_t i = 0; i < granted.journal.count; i++)
		grant_show(world, granted.journal.at[i], VOUCH_SOURCE_JOURNAL);
	witness_show(world, self, &granted.journal);
	if (hears)
		testimony_show(world, self, lists);
	seal_show(world, granted.cib.count < world->cib.is.grants.count);
}

static struct vouch_tail tail_of(const struct world *world, uint8_t record)
{
	return (struct vouch_tail){ VOUCH_PRESENT,
				    TAIL_READ,
				    world->records[record].timeline,
				    end_of(world, record) - 0x20,
				    end_of(world, record),
				    record };
}

static struct vouch_branch_directory
directory_of(const struct world *world, const struct node *node, uint8_t place)
{
	const struct directory *directory = &node->directories[place];
	struct vouch_branch_directory facts = {
		world->records[directory->head].system,
		world->records[directory->head].timeline,
		end_of(world, directory->head), "",
		answer(node->server != DOWN && node->place == place)
	};

	if (node->files.instance.identity == directory->identity)
		name_show(node->files.instance.incarnation, facts.incarnation);
	else if (node->files.previous.identity == directory->identity &&
		 evidence.claim.kind == VOUCH_KIND_UPGRADE)
		name_show(node->files.previous.incarnation, facts.incarnation);
	return facts;
}

static void earlier_grants_omit(void)
{
	const uint64_t oldest = vouch__history_oldest_epoch(&evidence);
	const uint32_t count = evidence.grant_count;

	evidence.grant_count = 0;
	for (uint32_t i = 0; i < count; i++) {
		if (evidence.grants[i].epoch < oldest)
			continue;
		numbers[evidence.grant_count] = numbers[i];
		evidence.grants[evidence.grant_count++] = evidence.grants[i];
	}
}

/* As lib/evidence/collect_new_branch.c. Returns the place that goes on. */
static uint8_t branch_show(const struct world *world, const struct node *self)
{
	const struct upgrade record =
		upgrade_read(world, evidence.request.candidate);
	const struct upgrade *upgrade = &record;
	const struct vouch_tail sealed = tail_of(world, upgrade->sealed);
	struct vouch_branch_facts *facts = &evidence.branch;
	struct vouch_history *present = &evidence.history.present;
	const uint8_t begun = world->cib.is.new_history.first;
	const uint8_t place = evidence.claim.kind == VOUCH_KIND_UPGRADE
				      ? NEW_VERSION
			      : evidence.claim.kind == VOUCH_KIND_UPGRADE_BACK
				      ? OLD_VERSION
				      : world->cib.is.place;

	earlier_grants_omit();
	facts->directory = directory_of(world, self, place);
	facts->source = directory_of(world, self, OLD_VERSION);
	facts->old_timeline = world->timelines;
	facts->confirmation = self->files.progress.confirmation;
	facts->upgrade = (struct vouch_branch_upgrade){
		.epoch = upgrade->epoch,
		.old_system_id = 1,
		.new_system_id = upgrade->system,
		.converted_lsn = end_of(world, upgrade->converted),
		.sealed_timeline = sealed.timeline,
		.sealed_lsn = upgrade->sealed ? sealed.record_lsn : 0,
		.sealed_crc = sealed.record_crc,
	};
	if (evidence.claim.kind == VOUCH_KIND_UPGRADE_BACK &&
	    present->id == 0) {
		present->first_epoch = epoch_of(world, begun);
		present->system_id = world->records[begun].system;
	}
	facts->sealed_record = sealed;
	if (!wal_contains(world, self->directories[OLD_VERSION].head,
			  upgrade->sealed))
		facts->sealed_record.condition = VOUCH_ABSENT;
	facts->node_count = NODES;
	EACH_NODE (n)
		facts->nodes[n] = (struct vouch_branch_node){
			answer(self->files.progress.copiers >> n & 1),
			answer(n == upgrade->node),
			world->cib.is.upgrade.has_answered[n]
				? answer(world->cib.is.upgrade.kept[n])
				: VOUCH_UNKNOWN,
			world->records[world->cib.is.upgrade.kept[n]].timeline,
			end_of(world, world->cib.is.upgrade.kept[n])
		};
	return place;
}

static void own_show(const struct world *world, uint8_t node)
{
	const struct node *self = &world->nodes[node];
	const uint8_t mark = self->files.instance.mark;
	struct vouch_adoption_facts *adoption = &evidence.history.adoption;

	evidence.own.condition = mark ? VOUCH_PRESENT : VOUCH_ABSENT;
	evidence.own.mark_timeline = world->records[mark].timeline;
	evidence.own.mark_lsn = end_of(world, mark);
	evidence.own.adopted = answer(self->files.journal.count);
	/* This model has one ring, and no false fencing. */
	evidence.own.ended_ring = evidence.own.ended_leader = 1;
	evidence.witnesses.ended_by_operator = VOUCH_YES;
	evidence.tail = tail_of(world, head_of(world, node));
	evidence.offer.pinned = VOUCH_YES;
	contract_show(world, node, &evidence.offer.contract);
	evidence.witnesses.condition = VOUCH_PRESENT;
	evidence.witnesses.count = NODES;
	evidence.witnesses.doubted = cib_doubted(world);
	evidence.witnesses.sealed_epoch =
		world->grants[self->files.seal.grant].epoch;
	adoption->writable = answer(self->server >= PRIMARY);
	adoption->has_marker = answer(self->marker);
	adoption->epoch = evidence.nodes[node].probe.epoch;
	name_show(self->files.instance.incarnation, adoption->incarnation);
}

/* Returns true if a rule below this one did not hold in the last decision. The
 * earlier release compared no old directories. */
static int fails_below(uint32_t rule)
{
	for (uint32_t i = 0; i < verdict.finding_count; i++)
		if (verdict.findings[i].outcome == VOUCH_UNPROVEN &&
		    verdict.findings[i].rule < rule &&
		    !(SEEDED(BUG_BACK) &&
		      verdict.findings[i].rule == VOUCH_RULE_BRANCH_KEPT))
			return 1;
	return 0;
}

/* Returns true if a row of a former setup has hidden the present grants. */
static int grants_collect(const struct world *world, uint8_t node, int hears)
{
	const uint64_t logged = evidence.nodes[node].probe.epoch;

	evidence.grant_count = evidence.assertion_count = 0;
	rows_show(world, node);
	records_show(world, node, hears);
	EACH_NODE (n) {
		struct vouch_probe *probe = &evidence.nodes[n].probe;

		if (vouch__row_is_void(&evidence.history.present, probe))
			probe->epoch = probe->epoch_timeline = n != node;
	}
	return evidence.nodes[node].probe.epoch != logged;
}

int decide(struct world *world, uint8_t node, enum vouch_claim_kind kind)
{
	const struct node *self = &world->nodes[node];
	const int is_repetition = kind == VOUCH_KIND_REPETITION;
	uint8_t place = self->place;

	evidence.format = VOUCH_EVIDENCE_FORMAT;
	evidence.cluster[0] = evidence.request.id[0] = 'x';
	evidence.manager = VOUCH_MANAGER_PACEMAKER;
	evidence.request.origin = VOUCH_ORIGIN_PACEMAKER;
	evidence.request.authorization = VOUCH_AUTHORIZATION_PACEMAKER;
	evidence.request.candidate = node;
	evidence.claim.kind = kind;
	evidence.fencing.timer = VOUCH_NO;
	evidence.node_count = NODES;
	view_show(world, &evidence.before, BEFORE);
	view_show(world, &evidence.after, AFTER);
	EACH_NODE (n)
		node_show(world, n);
	if (is_repetition)
		evidence.nodes[node].probe.epoch = 0;
	own_show(world, node);
	if (grants_collect(world, node, !is_repetition))
		grants_collect(world, node, !is_repetition);
	evidence.branch.directory.system_id = 0;
	if (kind >= VOUCH_KIND_ACCEPTED_LOSS)
		place = branch_show(world, self);
	vouch__decide(&evidence, &verdict);
	if (SEEDED(BUG_BACK) && kind == VOUCH_KIND_UPGRADE_BACK &&
	    verdict.deciding_rule > VOUCH_RULE_OTHERS &&
	    !fails_below(VOUCH_RULE_BRANCH_BEFORE)) {
		verdict.permitted = 1;
		verdict.epoch = (int64_t)vouch__newest_epoch(&evidence) + 1;
	}
	driver_decided(verdict.permitted ? 0 : verdict.deciding_rule);
	if (verdict.permitted && !is_repetition)
		oracle_permit(world, node, self->directories[place].head,
			      kind >= VOUCH_KIND_ACCEPTED_LOSS
				      ? self->files.progress.waived
				      : 0);
	return verdict.permitted;
}

/* Prints the grants of the last decision in a replay. */
void evidence_print(void)
{
	static const char *const sources[] = { "", "CIB", "journal", "WAL" };
	static const char *const outcomes[] = { "", "open", "done", "void",
						"disowned" };

	VOUCH_EACH (grant, evidence.grants, evidence.grant_count)
		SHOW("        %s: epoch %d of n%d follows %d, and is %s",
		     sources[grant->source], (int)grant->epoch,
		     grant->holder + 1, (int)grant->follows,
		     outcomes[grant->outcome]);
}

/* Only `vouch begin-new_history` gives up an unrelated history. */
uint64_t other_history(void)
{
	return evidence.claim.kind < VOUCH_KIND_UPGRADE
		       ? vouch__history_other(&evidence.history)
		       : 0;
}

/* Returns true if the rules below `pending` hold: the others need the stop and
 * the confirmation. Another history is shown to the operator. */
int previews(struct world *world, uint8_t node, enum vouch_claim_kind kind,
	     uint32_t pending)
{
	struct progress *progress = &world->nodes[node].files.progress;
	const struct progress before = *progress;

	*progress = (struct progress){ 0 };
	decide(world, node, kind);
	progress->confirmation.other_history = other_history();
	if (progress->confirmation.other_history)
		decide(world, node, kind);
	*progress = before;
	if (fails_below(pending)) {
		SHOW("    rule %d vetoes", verdict.deciding_rule);
		evidence_print();
	}
	return !fails_below(pending);
}

/* For the oracle: the commits until the end of the epoch that the last decision
 * showed to the operator, and those of the other history that it named. */
uint64_t shown_commits(const struct world *world, uint64_t epoch)
{
	const uint64_t other = other_history();
	uint64_t commits = 0;

	for (uint32_t i = 0; i < evidence.grant_count; i++)
		if (evidence.grants[i].epoch == epoch)
			commits |= world->grants[numbers[i]].acknowledged;
	for (uint8_t i = 1; other && i <= world->grant_count; i++)
		if (world->grants[i].history.id ==
		    (other == VOUCH_HISTORY_UNNAMED ? 0 : other))
			commits |= world->grants[i].acknowledged;
	return commits;
}
