/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants of grants, of the journals that store them, and of promotions.
 */
#include "exceptions.h"
#include "invariants/truth.h"
#include "records/authority/cluster_records.h"
#include "schedule.h"

enum { EPOCHS_MAX = 256, HEAD = 80 };

static struct version *versions;
/* The last promotion whose primary has acknowledged a commit. */
static const struct version *serving;

/* What a node's journal has synced: the last record of each epoch. */
static struct journal {
	ino_t inode;
	size_t scanned;
	uint64_t epochs; /* above each epoch */
	uint64_t fencing_epoch, sealed_epoch;
	struct stored {
		const struct version *version;
		enum vouch_grant_outcome outcome;
		int64_t since_ms;
	} grants[EPOCHS_MAX];
} journals[SIM_NODES_MAX], snapshots[SIM_NODES_MAX];

static __thread int64_t synced_ms; /* when this thread last synced a journal */

/* --- all versions of all grants ------------------------------------------- */

static struct version *version_find(uint64_t epoch, const char *request,
				    uint64_t amendment)
{
	struct version *it = versions;

	while (it && (it->grant.epoch != epoch ||
		      it->grant.amendment.number != amendment ||
		      strcmp(it->grant.request_id, request) != 0))
		it = it->previous;
	return it;
}

struct version *claim_find(uint64_t epoch, const char *incarnation)
{
	struct version *it = versions;

	while (it && (it->grant.epoch != epoch ||
		      strcmp(it->grant.incarnation, incarnation) != 0))
		it = it->previous;
	return it ? it->claim : NULL;
}

static unsigned members_of(const struct vouch_cluster_grant *grant)
{
	unsigned members = 0;

	VOUCH_EACH (name, grant->members, grant->member_count)
		members |= NODE(sim_node_find(*name));
	return members;
}

/* --- records -------------------------------------------------------------- */

/* Counts the members that have the commit, or had it in a former directory. */
static int copies_count(unsigned members, const struct pg_record *record,
			int64_t since)
{
	int count = 0;

	EACH_NODE (node, members)
		count += pg_wal_contains(pg_servers[node].data.written,
					 record) ||
			 truths[node].replaced_ms >= since;
	return count;
}

/* A candidate relies on the newest contract for all commits of the epoch. */
static void amendment_check(const struct version *it)
{
	const struct pg_record *last = truths[it->node].acknowledged;

	INVARIANT("amendment",
		  !last || !is_within_budget() ||
			  copies_count(members_of(&it->grant), last,
				       it->claim->made_ms) >= it->grant.k,
		  "amendment %u has k=%d, but fewer members have commit %d",
		  it->grant.amendment.number, it->grant.k, last->commit);
}

/* An interrupted request may promote the server after the node's next decision.
 * That promotion and its commits then belong to the new grant. */
static void claim_begin(struct version *it)
{
	struct version *late = grant_in_force(it->node);

	truths[it->node].claim = it;
	if (!late || it->node != sim_here() ||
	    strcmp(self->action, "promote") != 0)
		return;
	it->was_promoted = 1;
	it->has_acknowledged = late->has_acknowledged;
	late->has_acknowledged = 0;
	truths[it->node].promoted = it;
}

static struct version *version_take(const struct vouch_cluster_grant *grant)
{
	struct version *it = version_find(grant->epoch, grant->request_id,
					  grant->amendment.number);
	struct version *claim =
		version_find(grant->epoch, grant->request_id, 0);

	if (it)
		return it;
	it = calloc(1, sizeof(*it));
	*it = (struct version){ .grant = *grant,
				.previous = versions,
				.claim = claim ? claim : it,
				.node = sim_node_find(grant->holder),
				.is_by_policy =
					strcmp(self->action, "policy") == 0,
				.process = sim_self(),
				.made_ms = sim_now() };
	it->claim->newest = versions = it;
	/* The holder of a cession is the other site. */
	if (it->node == SIM_NO_NODE) {
		it->node = sim_here();
		return it;
	}
	/* An accepted loss records a grant that only the WAL has. */
	it->was_promoted = it->node != sim_here();
	INVARIANT("grant",
		  it->node == sim_here() ||
			  strcmp(self->action, "accept-loss") == 0,
		  "%s has recorded a grant that %s has not made",
		  NAME(sim_here()), grant->holder);
	if (it->claim == it)
		claim_begin(it);
	else
		amendment_check(it);
	return it;
}

void invariants_claim(const struct vouch_cluster_grant *grant)
{
	struct version *it = version_take(grant);
	struct truth *truth = &truths[sim_here()];

	truth->verified_run = daemons[sim_here()].started_ms;
	truth->is_witness = 1;
	/* A claim that a power failure has erased is repeated with a new id. */
	if (!it->stored_on)
		it->grant.history = grant->history;
	if (it->claim == it)
		evidence_recheck();
	else if (it->process == sim_self() &&
		 vouch__amendment_is_pending(grant))
		duty_amend(it);
}

/* Another incarnation cannot know what the claimant has acknowledged. Any
 * journal may void a claim that the majority of a later grant has not stored.
 */
static void void_check(const struct version *claim)
{
	VOUCH_OWNED_JSON(file) =
		line_parse(state_text(sim_here(), VOUCH_FILE_INCARNATION));

	for (const struct version *it = versions; it; it = it->previous)
		if (it->grant.follows &&
		    it->grant.follows < claim->grant.epoch &&
		    claim->grant.epoch < it->grant.epoch)
			return;
	INVARIANT("outcome",
		  !file || is_tampered(sim_here(), self->began_ms) ||
			  strcmp(vouch__json_text(file, "incarnation"),
				 claim->grant.incarnation) == 0,
		  "%s declares epoch %" PRIu64 " of another incarnation void",
		  NAME(sim_here()), claim->grant.epoch);
}

void outcome_check(const struct vouch_cluster_grant *grant)
{
	struct version *claim = version_take(grant)->claim;
	const struct pg_record *wal = pg_servers[claim->node].data.written;
	const struct pg_row *row =
		wal ? pg_row_find(wal, PG_EPOCHS, claim->node) : NULL;

	/* An adoption and a new history write their row without a promotion. A
	 * later promotion of the same node hides whether an open grant took
	 * place, and that grant then counts as done. */
	claim->was_promoted |= (row && row->epoch >= grant->epoch) ||
			       pg_servers[claim->node].run.is_manual;
	if (grant->outcome == VOUCH_GRANT_VOID && !claim->was_voided)
		void_check(claim);
	epoch_outcome_check(claim, grant->outcome);
	claim->was_voided |= grant->outcome == VOUCH_GRANT_VOID;
	INVARIANT("outcome",
		  grant->outcome != VOUCH_GRANT_VOID ||
			  !claim->has_acknowledged || !is_within_budget() ||
			  truths[claim->node].reverted_ms >= claim->made_ms,
		  "epoch %" PRIu64 " is recorded as void, but has commits",
		  grant->epoch);
	INVARIANT("outcome",
		  grant->outcome != VOUCH_GRANT_DONE || claim->was_promoted ||
			  claim->grant.history.first_epoch == grant->epoch,
		  "epoch %" PRIu64 " is recorded as done, but %s was not "
		  "promoted",
		  grant->epoch, grant->holder);
}

void invariants_close(const struct vouch_cluster_grant *grant)
{
	outcome_check(grant);
	duty_close(version_take(grant)->claim, grant->outcome);
}

/* Two processes may copy the same grant at once, so the last record may lack
 * the outcome of the one before it. */
static void grant_store(struct journal *journal,
			const struct vouch_cluster_grant *grant)
{
	struct version *it = version_take(grant);
	struct stored *stored = &journal->grants[grant->epoch % EPOCHS_MAX];
	const struct version *before = stored->version;

	outcome_check(grant);
	INVARIANT("journal",
		  grant->k == it->grant.k &&
			  members_of(grant) == members_of(&it->grant),
		  "%s has stored epoch %" PRIu64 " with another contract",
		  NAME(sim_here()), grant->epoch);
	/* A failed claim is stored without a history. A second set-up has the
	 * same epoch and request as the first. */
	INVARIANT("journal",
		  grant->history.id == it->grant.history.id ||
			  grant->outcome == VOUCH_GRANT_VOID ||
			  strcmp(grant->incarnation, it->grant.incarnation) !=
				  0,
		  "%s has stored epoch %" PRIu64 " with another history",
		  NAME(sim_here()), grant->epoch);
	INVARIANT("journal",
		  !before || before->claim != it->claim ||
			  stored->since_ms >= self->began_ms ||
			  (before->grant.amendment.number <=
				   grant->amendment.number &&
			   (stored->outcome != VOUCH_GRANT_DISOWNED ||
			    grant->outcome == VOUCH_GRANT_DISOWNED) &&
			   (stored->outcome != VOUCH_GRANT_DONE ||
			    vouch__cluster_grant_happened(grant))),
		  "%s has taken back an amendment or the outcome of epoch "
		  "%" PRIu64,
		  NAME(sim_here()), grant->epoch);
	INVARIANT("journal",
		  !before || before->claim == it->claim ||
			  !before->claim->has_acknowledged ||
			  vouch__cluster_grant_happened(grant) ||
			  !is_within_budget() || sim_is_standalone,
		  "%s has replaced epoch %" PRIu64 ", which has commits, by a "
		  "claim",
		  NAME(sim_here()), grant->epoch);
	it->stored_on |= NODE(sim_here());
	it->claim->stored_on |= NODE(sim_here());
	if (before != it || stored->outcome != grant->outcome)
		*stored = (struct stored){ it, grant->outcome, sim_now() };
	journal->epochs = MAX(journal->epochs, grant->epoch % EPOCHS_MAX + 1);
}

static int has_type(const char *line, size_t size, const char *type)
{
	char head[HEAD];

	VOUCH_PRINT(head, "{\"type\":\"%s\"", type);
	return memmem(line, MIN(size, HEAD), head, strlen(head)) != NULL;
}

static void record_scan(struct journal *journal, const char *line, size_t size)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct vouch_cluster_grant grant;
	struct vouch_cluster_seal seal;

	if (has_type(line, size, "grant") && (json = line_parse(line))) {
		if (vouch__grant_parse(json, &grant))
			grant_store(journal, &grant);
	} else if (has_type(line, size, "seal") && (json = line_parse(line))) {
		if (vouch__seal_read(vouch__json_line(json), &seal)) {
			invariants_seal(&seal);
			journal->sealed_epoch =
				seal.unbroken == VOUCH_YES ? seal.epoch : 0;
		}
	} else if (has_type(line, size, "snapshot")) {
		json = line_parse(line);
		journal->fencing_epoch = number_of(json, "epoch");
	}
}

/* A rotated journal has only known records. */
void invariants_journal_rotate(const struct inode *inode)
{
	journals[sim_here()].inode = inode->number;
	journals[sim_here()].scanned = inode->cached.size;
}

void invariants_journal_sync(void)
{
	struct journal *journal = &journals[sim_here()];
	const struct bytes *bytes;
	struct place place;
	const char *end;

	if (place_find(sim_here(), NULL,
		       VOUCH_STATEDIR "/" SIM_RESOURCE "/journal",
		       &place) != 0 ||
	    !place.inode || !place.inode->durable.data)
		return;
	bytes = &place.inode->durable;
	synced_ms = sim_now();
	if (place.inode->number != journal->inode) {
		journal_erase(sim_here());
		journal->inode = place.inode->number;
	}
	while (journal->scanned < bytes->size &&
	       (end = memchr(bytes->data + journal->scanned, '\n',
			     bytes->size - journal->scanned))) {
		const char *line = bytes->data + journal->scanned;

		journal->scanned = (size_t)(end + 1 - bytes->data);
		record_scan(journal, line, (size_t)(end - line));
	}
}

const struct version *journal_newest(int node, int64_t at)
{
	const struct journal *journal = &journals[node];
	const struct stored *newest = NULL;

	/* A site's loss skips epochs, so the slots are not in their order. */
	VOUCH_EACH (it, journal->grants, journal->epochs)
		if (it->version && it->outcome != VOUCH_GRANT_VOID &&
		    (!newest ||
		     it->version->grant.epoch > newest->version->grant.epoch))
			newest = it;
	return newest && newest->since_ms < at ? newest->version : NULL;
}

enum vouch_grant_outcome journal_outcome(int node, const struct version *claim)
{
	const struct stored *it =
		&journals[node].grants[claim->grant.epoch % EPOCHS_MAX];

	return it->version && it->version->claim == claim ? it->outcome
							  : VOUCH_GRANT_UNKNOWN;
}

uint64_t journal_fencing_epoch(int node)
{
	return journals[node].fencing_epoch;
}

uint64_t journal_sealed_epoch(int node)
{
	return journals[node].sealed_epoch;
}

void journal_snapshot(int node)
{
	snapshots[node] = journals[node];
}

void journal_rollback(int node)
{
	journals[node] = snapshots[node];
}

void journal_erase(int node)
{
	memset(&journals[node], 0, sizeof(journals[node]));
}

/* A claimant counts the grants that a report lists, and misses the others. */
void invariants_journal_report(const char *text)
{
	VOUCH_OWNED_JSON(json) = text_parse(text);
	struct json_object *listed = vouch__json_array(json, "grants");
	const struct version *newest = journal_newest(sim_here(), synced_ms);
	int has_newest = 0;

	VOUCH_EACH_ELEMENT (id, listed) {
		const struct version *it = version_find(
			number_of(id, "epoch"), vouch__json_text(id, "request"),
			number_of(id, "amendment"));

		INVARIANT("report", it && (it->stored_on & NODE(sim_here())),
			  "%s reports epoch %" PRIu64 ", which is not on its "
			  "disk",
			  NAME(sim_here()), number_of(id, "epoch"));
		has_newest |=
			it == newest ||
			(it && newest &&
			 it->grant.history.id != newest->grant.history.id);
	}
	INVARIANT("report",
		  !newest || has_newest || vouch__json_length(listed) == 0,
		  "the report of %s omits epoch %" PRIu64, NAME(sim_here()),
		  newest->grant.epoch);
}

/* --- promotions ----------------------------------------------------------- */

/* A member that has lost its disk need not store the grant, if all others have.
 * An operator's assertion replaces a member. */
static int has_majority(const struct version *it)
{
	const char *list = sim_resource_parameter(it->node, "members");
	unsigned members = 0, excused = 0;

	if (sim_is_standalone)
		return 1;
	EACH_NODE (node, ALL_NODES) {
		if (strstr(list, NAME(node)))
			members |= NODE(node);
		if (truths[node].lost_ms || truths[node].damaged_ms)
			excused |= NODE(node);
	}
	return storing_none || it->claim->is_asserted ||
	       __builtin_popcount(members) <= 2 ||
	       2 * __builtin_popcount(members & (it->stored_on | excused)) >
		       __builtin_popcount(members);
}

/* Returns true if that primary has, or can get, enough synchronous standbys. */
static int can_acknowledge(int primary)
{
	const struct pg_run *run = &pg_servers[primary].run;
	int count = 0;

	VOUCH_EACH (member, run->contract.members, run->contract.count) {
		const struct pg_server *it = &pg_servers[*member];

		count += it->run.incarnation[0] &&
			 it->run.phase != PG_PRIMARY &&
			 ((it->run.receiver.session &&
			   it->run.receiver.peer == primary &&
			   it->run.receiver.name == run->names[*member]) ||
			  (it->data.upstream == primary &&
			   it->data.name == run->names[*member]));
	}
	return !run->stop_at && count >= run->contract.k;
}

static void exclusion_check(const struct version *claim)
{
	EACH_NODE (node, ALL_NODES & ~NODE(claim->node)) {
		const struct version *former = grant_in_force(node);

		if (!former || former->made_ms > claim->made_ms ||
		    former->grant.history.id != claim->grant.history.id)
			continue;
		INVARIANT("exclusion",
			  truths[node].fenced_ms >= former->made_ms,
			  "%s is promoted, and the primary %s was not fenced",
			  NAME(claim->node), NAME(node));
		INVARIANT("exclusion", !can_acknowledge(node),
			  "%s is promoted, and %s can still acknowledge",
			  NAME(claim->node), NAME(node));
	}
}

static int enforces(const struct pg_contract *contract,
		    const struct vouch_cluster_grant *grant)
{
	unsigned members = 0;

	VOUCH_EACH (member, contract->members, contract->count)
		members |= NODE(*member);
	return contract->k >= grant->k &&
	       (grant->k == 0 || !(members & ~members_of(grant)));
}

void invariants_promotion_request(void)
{
	const int node = sim_here();
	const struct pg_run *run = &pg_servers[node].run;
	struct version *claim = truths[node].claim;
	VOUCH_OWNED_JSON(marker) =
		line_parse(state_text(node, VOUCH_FILE_MARKER));

	INVARIANT("promotion",
		  claim && claim->made_ms >= self->began_ms &&
			  !claim->was_voided && (claim->stored_on & NODE(node)),
		  "%s is promoted without an open grant on its disk",
		  NAME(node));
	truths[node].promoted = claim;
	truths[node].promoted_run = run->id;
	truths[node].acknowledged = NULL;
	/* A server that was started manually meanwhile has no grant in force.
	 */
	if (claim && run->is_manual)
		claim->was_promoted = 1;
	if (!claim || is_tampered(node, self->began_ms))
		return;
	INVARIANT("promotion", number_of(marker, "epoch") == claim->grant.epoch,
		  "%s is promoted without a marker", NAME(node));
	INVARIANT("promotion",
		  !pg_has_module(run) ||
			  state_text(node, VOUCH_FILE_HELD_READS),
		  "%s is promoted, and a restart would not hold its reads",
		  NAME(node));
	evidence_use(claim);
	epoch_request_check();
	INVARIANT("majority", has_majority(claim),
		  "%s is promoted, and only %s have epoch %" PRIu64, NAME(node),
		  set_text(claim->stored_on), claim->grant.epoch);
	/* The server was restarted, or a later promotion has overtaken this one
	 * while its machine was suspended. */
	if (run->began_us != claim->grant.run || !is_within_budget() ||
	    truths[node].fenced_ms >= claim->made_ms)
		return;
	INVARIANT("contract", enforces(&run->contract, &claim->grant),
		  "%s is promoted with a weaker contract than its grant",
		  NAME(node));
	INVARIANT("epoch",
		  !serving || sim_is_standalone ||
			  serving->grant.history.id !=
				  claim->grant.history.id ||
			  serving->grant.epoch < claim->grant.epoch,
		  "%s is promoted in epoch %" PRIu64 ", which does not follow "
		  "the last commits",
		  NAME(node), claim->grant.epoch);
	exclusion_check(claim);
}

void invariants_promotion(int node)
{
	struct version *claim = grant_in_force(node);

	if (!claim)
		return;
	claim->was_promoted = 1;
	INVARIANT("outcome", !claim->was_voided || !is_within_budget(),
		  "%s leaves recovery, but epoch %" PRIu64 " is void",
		  NAME(node), claim->grant.epoch);
}

/* A later decision may find any version from the last one with a majority on.
 */
void invariants_acknowledgement(int node, int commit, int k)
{
	struct version *claim = grant_in_force(node);
	const struct pg_record *record = pg_servers[node].data.flushed;

	if (!claim)
		return;
	while (record->commit != commit)
		record = record->previous;
	if (!truths[node].acknowledged ||
	    truths[node].acknowledged->end < record->end)
		truths[node].acknowledged = record;
	claim->has_acknowledged = 1;
	if (!serving || serving->made_ms < claim->made_ms)
		serving = claim;
	for (const struct version *it = claim->newest; it; it = it->previous) {
		if (it->claim != claim)
			continue;
		INVARIANT(
			"contract",
			copies_count(members_of(&it->grant), record,
				     claim->made_ms) >= it->grant.k,
			"%s acknowledges commit %d with k=%d, but amendment %u "
			"promises %d of its members",
			NAME(node), commit, k, it->grant.amendment.number,
			it->grant.k);
		if (it == claim || has_majority(it) ||
		    !vouch__amendment_is_pending(&it->grant))
			break;
	}
}
