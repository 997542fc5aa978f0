/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Coverage (P6-S1): no acknowledged write is lost. Three routes; one of them
 * must be proven, and nobody reachable may be ahead in any case (ahead.c). */
#include "kernel/rules.h"
#include "kernel/contracts/coverage.h"

/* A route that is not open. `telling`: cite it when none is. The first telling
 * one wins, unless a later one is marked stronger. */
static struct vouch_finding *closed(struct vouch_scratch *scratch,
				    enum vouch_reason reason, int node,
				    int telling)
{
	struct vouch_finding *finding =
		vouch__find(scratch, VOUCH_NOT_USED, reason, node);

	if (telling)
		scratch->coverage_best = scratch->verdict->finding_count - 1;
	return finding;
}

/* The same goes for what the candidate's log says of contracts: the holder may
 * have announced another one since. */
static int rows_are_early(const struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;

	if (evidence->contract_count == 0 && evidence->admission_count == 0)
		return 0;
	return evidence->rows.condition != VOUCH_PRESENT ||
	       evidence->rows.order == 0 ||
	       evidence->rows.order < vouch__since(scratch);
}

/* Rule 500. A position read while the old holder could still write says
 * nothing about where its log ended. */
void vouch__order_is_proven(struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	int failed = 0;
	uint8_t i;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant Findings(scratch->verdict);
	  loop invariant SAYS_MORE_SINCE(scratch);
	  loop invariant failed != 0 ==> scratch->unproven != 0;
	  loop invariant failed == 0 ==> \forall integer j; 0 <= j < i ==>
	    ReadSince{Pre}(Server{Pre}(evidence, j), Since(scratch));
	  loop assigns i, failed, SAID(scratch);
	  loop variant evidence->node_count - i;
	*/
	for (i = 0; i < evidence->node_count; i++) {
		const struct vouch_probe *probe = &evidence->nodes[i].probe;
		struct vouch_finding *finding;

		if (probe->condition != VOUCH_PRESENT ||
		    (probe->order != 0 &&
		     probe->order >= vouch__since(scratch)))
			continue;
		failed = 1;
		finding = vouch__find(scratch, VOUCH_UNPROVEN,
				      VOUCH_R_ORDER_EARLY, i);
		vouch__cite(finding, VOUCH_C_PROBE, i, probe->condition);
	}
	if (rows_are_early(scratch)) {
		failed = 1;
		(void)vouch__find(scratch, VOUCH_UNPROVEN, VOUCH_R_ROWS_EARLY,
				  scratch->candidate_node);
	}
	if (!failed)
		(void)vouch__find(scratch, VOUCH_HOLDS, VOUCH_R_ORDER_OK,
				  VOUCH_NO_NODE);
}

/* The newest epoch that may have written: void grants never did. */
uint64_t vouch__newest_written(const struct vouch_scratch *scratch)
{
	return scratch->holder_count > 0 ? vouch__held(scratch, 0)->epoch : 0;
}

/* The last who can have written sealed its log, and did not start since. */
static int seal_is_of_last(const struct vouch_scratch *scratch)
{
	const struct vouch_seal *seal = &scratch->evidence->seal;

	return seal->condition == VOUCH_PRESENT &&
	       seal->unbroken == VOUCH_YES && scratch->holder_count > 0 &&
	       scratch->holders_known &&
	       seal->epoch == vouch__newest_written(scratch) &&
	       seal->node == vouch__held(scratch, 0)->holder &&
	       vouch__name_equal(seal->incarnation,
				 vouch__held(scratch, 0)->incarnation);
}

/* The candidate's log has the sealed record: that one, not just any shutdown
 * checkpoint. */
static int has_sealed_record(const struct vouch_scratch *scratch)
{
	const struct vouch_seal *seal = &scratch->evidence->seal;
	const struct vouch_tail *tail = &scratch->evidence->tail;

	return tail->condition == VOUCH_PRESENT && tail->order != 0 &&
	       tail->timeline == seal->timeline &&
	       scratch->candidate->timeline == seal->timeline &&
	       tail->record_lsn == seal->record_lsn &&
	       tail->record_crc == seal->record_crc;
}

static void cite_seal(struct vouch_finding *finding,
		      const struct vouch_scratch *scratch)
{
	const struct vouch_seal *seal = &scratch->evidence->seal;
	const struct vouch_tail *tail = &scratch->evidence->tail;

	vouch__cite(finding, VOUCH_C_SEAL_LSN, seal->node, seal->record_lsn);
	vouch__cite(finding, VOUCH_C_SEAL_CRC, seal->node, seal->record_crc);
	vouch__cite(finding, VOUCH_C_TAIL_CRC, scratch->candidate_node,
		    tail->record_crc);
	vouch__cite(finding, VOUCH_C_TAIL_END, scratch->candidate_node,
		    tail->end_lsn);
	vouch__cite(finding, VOUCH_C_DURABLE_END, scratch->candidate_node,
		    vouch__probe_end(scratch->candidate));
}

static void say_not_last(struct vouch_scratch *scratch, int same)
{
	struct vouch_finding *finding =
		closed(scratch,
		       same ? VOUCH_R_SEAL_NOT_LAST : VOUCH_R_SEAL_OTHER_RECORD,
		       scratch->candidate_node, 1);

	vouch__show(finding, 0,
		    same ? vouch__probe_end(scratch->candidate) :
			   scratch->evidence->seal.record_lsn);
	if (same)
		vouch__show(finding, 1, scratch->evidence->tail.end_lsn);
	cite_seal(finding, scratch);
}

static void say_no_seal(struct vouch_scratch *scratch)
{
	struct vouch_finding *finding = closed(scratch, VOUCH_R_SEAL_NONE,
					       scratch->candidate_node, 0);

	vouch__cite(finding, VOUCH_C_SEAL, VOUCH_NO_NODE,
		    scratch->evidence->seal.condition);
}

static void say_seal_contradicted(struct vouch_scratch *scratch)
{
	const int node = scratch->evidence->seal.node;

	vouch__cite(closed(scratch, VOUCH_R_HOLDER_SET_BACK, node, 1),
		    VOUCH_C_NOTED, node,
		    scratch->evidence->nodes[node].noted.lsn);
}

static void say_sealed(struct vouch_scratch *scratch)
{
	struct vouch_finding *finding =
		vouch__find(scratch, VOUCH_HOLDS, VOUCH_R_SEAL_REACHED,
			    scratch->candidate_node);

	vouch__show(finding, 0, scratch->evidence->seal.record_lsn);
	cite_seal(finding, scratch);
}

/* Rule 510, route W1: the candidate's last record is the sealed one. */
void vouch__sealed_log_is_proven(struct vouch_scratch *scratch)
{
	const struct vouch_tail *tail = &scratch->evidence->tail;
	int same = has_sealed_record(scratch);

	if (!seal_is_of_last(scratch)) {
		say_no_seal(scratch);
	} else if (!same || tail->end_lsn != vouch__probe_end(scratch->candidate) ||
		   tail->end_lsn <= tail->record_lsn) {
		say_not_last(scratch, same);
	} else if (vouch__seal_is_contradicted(scratch->evidence)) {
		say_seal_contradicted(scratch);
	} else {
		/*@ assert SealedLog(scratch->evidence); */
		scratch->covered = true;
		scratch->sealed_log = true;
		say_sealed(scratch);
	}
}

void vouch__cite_intersection(struct vouch_finding *finding,
			      const struct vouch_scratch *scratch,
			      struct vouch_intersection found)
{
	vouch__show(finding, 0, (uint64_t)found.counted);
	vouch__show(finding, 1, (uint64_t)found.members);
	vouch__show(finding, 2, (uint64_t)found.required);
	vouch__cite(finding, VOUCH_C_S, VOUCH_NO_NODE,
		    (uint64_t)found.counted);
	vouch__cite(finding, VOUCH_C_N, VOUCH_NO_NODE,
		    (uint64_t)found.members);
	vouch__cite(finding, VOUCH_C_K, VOUCH_NO_NODE,
		    (uint64_t)found.required);
	vouch__cite(finding, VOUCH_C_DURABLE_END, scratch->candidate_node,
		    vouch__probe_end(scratch->candidate));
	if (found.ahead != VOUCH_NO_NODE)
		vouch__cite(finding, VOUCH_C_DURABLE_END, found.ahead,
			    scratch->branches[found.ahead].end);
}

/* What it has, and what it once had. */
static void cite_set_back(struct vouch_finding *finding,
			  const struct vouch_scratch *scratch, int node)
{
	const struct vouch_node *of = &scratch->evidence->nodes[node];

	vouch__cite(finding, VOUCH_C_DURABLE_END, node,
		    vouch__probe_end(&of->probe));
	vouch__cite(finding, VOUCH_C_NOTED, node, of->noted.lsn);
}

/* Has the candidate everything acknowledged under one contract? */
static int contract_is_kept(const struct vouch_contract_row *row,
			    struct vouch_intersection found)
{
	return row->pinned == VOUCH_YES && found.proven &&
	       found.ahead == VOUCH_NO_NODE;
}

/* Too few of those count who may have acknowledged. */
static void say_short(struct vouch_scratch *scratch,
		      struct vouch_intersection found)
{
	enum vouch_reason why = found.why == VOUCH_R_ORDER_EARLY ?
					VOUCH_R_INTERSECT_SHORT :
					found.why;
	struct vouch_finding *finding = closed(scratch, why, found.missing, 1);

	vouch__cite_intersection(finding, scratch, found);
	if (why == VOUCH_R_INTERSECT_SET_BACK)
		cite_set_back(finding, scratch, found.missing);
	else
		vouch__cite(finding, VOUCH_C_PROBE, found.missing,
			    scratch->evidence->nodes[found.missing]
				    .probe.condition);
}

/* One of them has more. */
static void say_behind(struct vouch_scratch *scratch,
		       struct vouch_intersection found)
{
	struct vouch_finding *finding = closed(scratch, VOUCH_R_BEHIND,
					       scratch->candidate_node, 1);

	vouch__cite_intersection(finding, scratch, found);
	finding->node_b = (uint16_t)found.ahead;
	vouch__show(finding, 0, vouch__probe_end(scratch->candidate));
	vouch__show(finding, 1, scratch->branches[found.ahead].end);
	vouch__show(finding, 2, 0);
}

static void say_unpinned(struct vouch_scratch *scratch,
			 const struct vouch_contract_row *row)
{
	struct vouch_finding *finding =
		closed(scratch, VOUCH_R_CONTRACT_UNPINNED,
		       scratch->candidate_node, 1);

	vouch__show(finding, 0, row->epoch);
}

static void say_asynchronous(struct vouch_scratch *scratch,
			     struct vouch_intersection found)
{
	struct vouch_finding *finding =
		closed(scratch, VOUCH_R_CONTRACT_ASYNC,
		       vouch__held(scratch, 0)->holder, 1);

	vouch__cite_intersection(finding, scratch, found);
}

static void say_intersects(struct vouch_scratch *scratch,
			   struct vouch_intersection found)
{
	struct vouch_finding *finding = vouch__find(
		scratch, VOUCH_HOLDS,
		found.stopped == VOUCH_NO_NODE ? VOUCH_R_INTERSECTS :
						 VOUCH_R_INTERSECTS_STOPPED,
		scratch->candidate_node);

	vouch__cite_intersection(finding, scratch, found);
	if (found.stopped == VOUCH_NO_NODE)
		return;
	finding->node_b = (uint16_t)found.stopped;
	vouch__cite(finding, VOUCH_C_STOPPED_END, found.stopped,
		    scratch->evidence->nodes[found.stopped].stopped.end_lsn);
}

static void say_contract(struct vouch_scratch *scratch,
			 const struct vouch_contract_row *row,
			 struct vouch_intersection found)
{
	if (row->pinned != VOUCH_YES)
		say_unpinned(scratch, row);
	else if (found.required == 0)
		say_asynchronous(scratch, found);
	else if (!found.proven)
		say_short(scratch, found);
	else if (found.ahead != VOUCH_NO_NODE)
		say_behind(scratch, found);
	else
		say_intersects(scratch, found);
}

/* The newest row of the candidate's epoch whose barrier was passed. What was
 * announced after it binds as well, until its own barrier. */
const struct vouch_contract_row *
vouch__contract_in_force(const struct vouch_evidence *evidence, uint64_t epoch)
{
	const struct vouch_contract_row *newest = 0;
	uint32_t i;

	/*@
	  loop invariant 0 <= i <= evidence->contract_count;
	  loop invariant newest == \null ==> \forall integer q; 0 <= q < i &&
	    evidence->contracts[q].epoch == epoch ==>
	    evidence->contracts[q].phase != VOUCH_PHASE_IN_FORCE;
	  loop invariant newest != \null ==> \exists integer f; 0 <= f < i &&
	    newest == &evidence->contracts[f] &&
	    evidence->contracts[f].epoch == epoch &&
	    evidence->contracts[f].phase == VOUCH_PHASE_IN_FORCE &&
	    \forall integer q; 0 <= q < i &&
	      evidence->contracts[q].epoch == epoch &&
	      evidence->contracts[q].phase == VOUCH_PHASE_IN_FORCE ==>
	      evidence->contracts[q].serial <= evidence->contracts[f].serial;
	  loop assigns i, newest;
	  loop variant evidence->contract_count - i;
	*/
	for (i = 0; i < evidence->contract_count; i++) {
		const struct vouch_contract_row *row = &evidence->contracts[i];

		if (row->epoch == epoch && row->phase == VOUCH_PHASE_IN_FORCE &&
		    (!newest || row->serial > newest->serial))
			newest = row;
	}
	return newest;
}

/* Was it announced after the one in force? Then it binds as well. */
static int binds_after(const struct vouch_contract_row *row,
		       const struct vouch_contract_row *force)
{
	return row->epoch == force->epoch && row->serial > force->serial;
}

/* Returns true if a row or a grant names the contract of that timeline. */
static int timeline_is_known(const struct vouch_scratch *scratch)
{
	return scratch->candidate->timeline == scratch->candidate->epoch_timeline ||
	       vouch__candidate_is_follower(scratch);
}

/* All contracts are judged before the first finding is written: what is proven
 * holds of one and the same evidence. */
static void contracts_try(struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_probe *candidate = scratch->candidate;
	struct vouch_intersection in_force, later[VOUCH_CONTRACTS_MAX];
	const struct vouch_contract_row *force;
	struct vouch_finding *finding;
	int covered;
	uint32_t i;

	force = vouch__contract_in_force(evidence, candidate->epoch);
	if (candidate->condition != VOUCH_PRESENT || candidate->epoch == 0 ||
	    !force || scratch->holder_count == 0) {
		(void)closed(scratch, VOUCH_R_CONTRACT_UNKNOWN,
			     scratch->candidate_node, 1);
		return;
	}
	if (!timeline_is_known(scratch)) {
		finding = closed(scratch, VOUCH_R_CONTRACT_NO_ROW,
				 scratch->candidate_node, 1);
		vouch__show(finding, 0, candidate->timeline);
		return;
	}
	in_force = vouch__intersect(scratch, &force->contract);
	covered = contract_is_kept(force, in_force);
	/*@
	  loop invariant 0 <= i <= evidence->contract_count;
	  loop invariant \forall integer r; 0 <= r < i &&
	    BindsAfter(&evidence->contracts[r], force) ==>
	    Judged(evidence, &evidence->contracts[r].contract,
	           Since(scratch), later[r]);
	  loop invariant covered != 0 ==> \forall integer r; 0 <= r < i &&
	    BindsAfter(&evidence->contracts[r], force) ==>
	    Kept(evidence, r, Since(scratch));
	  loop invariant covered != 0 ==> Pinned(force) && in_force.proven != 0 &&
	    in_force.ahead == VOUCH_NO_NODE;
	  loop assigns i, covered, later[0 .. VOUCH_CONTRACTS_MAX - 1];
	  loop variant evidence->contract_count - i;
	*/
	for (i = 0; i < evidence->contract_count; i++) {
		if (!binds_after(&evidence->contracts[i], force))
			continue;
		later[i] = vouch__intersect(scratch,
					    &evidence->contracts[i].contract);
		covered = covered &&
			  contract_is_kept(&evidence->contracts[i], later[i]);
	}
	/*@ assert covered != 0 ==> AllKept(scratch->evidence, Since(scratch)); */
	/*@ assert covered != 0 ==>
	    Contracts(scratch->evidence, Since(scratch)); */
	if (covered)
		scratch->covered = true;
	say_contract(scratch, force, in_force);
	/*@
	  loop invariant 0 <= i <= evidence->contract_count;
	  loop invariant Findings(scratch->verdict);
	  loop invariant SAYS_MORE_SINCE(scratch);
	  loop invariant 0 <= scratch->coverage_best < VOUCH_FINDINGS_MAX;
	  loop assigns i, SAID(scratch), scratch->coverage_best;
	  loop variant evidence->contract_count - i;
	*/
	for (i = 0; i < evidence->contract_count; i++) {
		if (binds_after(&evidence->contracts[i], force))
			say_contract(scratch, &evidence->contracts[i], later[i]);
	}
}

/* Returns true if the candidate has followed a promotion that began right after
 * the sealed record. */
static int begins_at_seal(const struct vouch_scratch *scratch)
{
	const struct vouch_seal *seal = &scratch->evidence->seal;
	const struct vouch_tail *last = &scratch->evidence->tail;
	const struct vouch_probe *own = scratch->candidate;

	return own->history_count > 0 && last->condition == VOUCH_PRESENT &&
	       last->order != 0 && last->timeline == seal->timeline &&
	       last->record_lsn == seal->record_lsn &&
	       last->record_crc == seal->record_crc &&
	       own->history[own->history_count - 1].timeline == seal->timeline &&
	       own->history[own->history_count - 1].end_lsn == last->end_lsn;
}

/* A later grant closes route W1, but the seal still covers its own epoch. Rule
 * 560 covers the later grant (P6-S1). */
int vouch__ends_sealed_epoch(const struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_seal *seal = &evidence->seal;
	const struct vouch_grant_view own = vouch__grant_of(evidence, seal->epoch);

	if (!vouch__managed(evidence) || vouch__later_grants(evidence) == 0 ||
	    seal->condition != VOUCH_PRESENT || seal->unbroken != VOUCH_YES ||
	    seal->epoch != scratch->candidate->epoch || !own.known)
		return 0;
	return seal->node == own.holder &&
	       vouch__name_equal(seal->incarnation, own.grant->incarnation) &&
	       evidence->tail.end_lsn > evidence->tail.record_lsn &&
	       !vouch__seal_is_contradicted(evidence) &&
	       (has_sealed_record(scratch) ?
			evidence->tail.end_lsn == vouch__probe_end(scratch->candidate) :
			begins_at_seal(scratch));
}

/* After an interrupted promotion, returns true if the candidate has all WAL of
 * its own epoch. */
static int has_whole_epoch(const struct vouch_scratch *scratch)
{
	const struct vouch_probe *candidate = scratch->candidate;
	const struct vouch_contract_row *force =
		vouch__contract_in_force(scratch->evidence, candidate->epoch);

	if (candidate->condition != VOUCH_PRESENT || candidate->epoch == 0 ||
	    !force || !timeline_is_known(scratch))
		return 0;
	return vouch__ends_sealed_epoch(scratch) ||
	       (force->pinned == VOUCH_YES &&
		vouch__holder_within(scratch) != VOUCH_NO_NODE);
}

static void say_whole_epoch(struct vouch_scratch *scratch, int holder)
{
	if (holder == VOUCH_NO_NODE)
		say_sealed(scratch);
	else
		vouch__show(vouch__find(scratch, VOUCH_HOLDS,
					VOUCH_R_SAME_HOLDER, holder),
			    0, scratch->candidate->epoch);
}

/* Rule 520, route W2. */
void vouch__intersection_is_proven(struct vouch_scratch *scratch)
{
	int holder;

	if (!has_whole_epoch(scratch)) {
		contracts_try(scratch);
		return;
	}
	holder = vouch__holder_within(scratch);
	scratch->covered = true;
	say_whole_epoch(scratch, holder);
}

/* How many nodes answered and know of no epoch after `epoch`. */
static uint32_t witnesses(const struct vouch_evidence *evidence, uint64_t epoch)
{
	uint32_t count = 0;
	uint32_t i;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant count <= i;
	  loop invariant count == Witnesses(evidence, epoch, i);
	  loop assigns i, count;
	  loop variant evidence->node_count - i;
	*/
	for (i = 0; i < evidence->node_count; i++) {
		const struct vouch_probe *probe = &evidence->nodes[i].probe;

		if (probe->condition == VOUCH_PRESENT &&
		    probe->in_recovery == VOUCH_YES && probe->epoch <= epoch)
			count++;
	}
	return count;
}

/* Why the candidate is not the last holder with its whole log; when it is, what shows
 * that nobody came after it: VOUCH_R_SAME_HOLDER the servers that answer,
 * VOUCH_R_HOLDER_ON_RECORD the journals that rule 700 requires. */
static enum vouch_reason holder_reason(const struct vouch_scratch *scratch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	const struct vouch_probe *candidate = scratch->candidate;
	struct vouch_integrity integrity;

	if (scratch->holder_count == 0 || !scratch->holders_known ||
	    vouch__held(scratch, 0)->holder != scratch->candidate_node)
		return VOUCH_R_NOT_HOLDER;
	if (candidate->incarnation[0] == '\0' ||
	    !vouch__name_equal(candidate->incarnation,
			       vouch__held(scratch, 0)->incarnation))
		return VOUCH_R_HOLDER_AMNESIA;
	if (!vouch__has_mark(evidence))
		return VOUCH_R_HOLDER_NO_RECORD;
	integrity = vouch__node_judge(evidence, evidence->request.candidate);
	if (integrity.why == VOUCH_R_INTERSECT_AMNESIA)
		return VOUCH_R_HOLDER_SHORT;
	if (integrity.wal != VOUCH_YES)
		return integrity.why == VOUCH_R_UNVERIFIED
			       ? VOUCH_R_UNVERIFIED
			       : VOUCH_R_HOLDER_SET_BACK;
	if (witnesses(evidence, vouch__held(scratch, 0)->epoch) >
	    evidence->node_count / 2)
		return VOUCH_R_SAME_HOLDER;
	if (vouch__needs_witnesses(evidence))
		return VOUCH_R_HOLDER_ON_RECORD;
	return VOUCH_R_HOLDER_FEW;
}

static void say_not_same_holder(struct vouch_scratch *scratch,
				enum vouch_reason reason, uint64_t epoch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	int self = scratch->candidate_node;
	struct vouch_finding *finding =
		closed(scratch, reason, self, reason != VOUCH_R_NOT_HOLDER);

	if (reason == VOUCH_R_HOLDER_NO_RECORD || reason == VOUCH_R_UNVERIFIED)
		return;
	if (reason == VOUCH_R_HOLDER_SET_BACK) {
		cite_set_back(finding, scratch, self);
		return;
	}
	if (reason == VOUCH_R_HOLDER_SHORT) {
		vouch__show(finding, 0, vouch__probe_end(scratch->candidate));
		vouch__show(finding, 1, evidence->own.mark_lsn);
		vouch__cite(finding, VOUCH_C_MARK, self,
			    evidence->own.mark_lsn);
	} else if (reason == VOUCH_R_HOLDER_FEW) {
		vouch__show(finding, 0, witnesses(evidence, epoch));
		vouch__show(finding, 1, evidence->node_count);
	} else {
		vouch__show(finding, 0, epoch);
	}
}

static void say_same_holder(struct vouch_scratch *scratch, enum vouch_reason reason,
			    uint64_t epoch)
{
	const struct vouch_evidence *evidence = scratch->evidence;
	int self = scratch->candidate_node;
	struct vouch_finding *finding =
		vouch__find(scratch, VOUCH_HOLDS, reason, self);

	vouch__show(finding, 0, epoch);
	vouch__cite(finding, VOUCH_C_DURABLE_END, self, vouch__probe_end(scratch->candidate));
	vouch__cite(finding, VOUCH_C_MARK, self, evidence->own.mark_lsn);
}

/* Rule 530, route W3: nobody but the holder wrote, and the holder still has
 * all of it. */
void vouch__same_holder_is_proven(struct vouch_scratch *scratch)
{
	enum vouch_reason reason = holder_reason(scratch);
	uint64_t epoch = vouch__newest_written(scratch);

	if (reason != VOUCH_R_SAME_HOLDER && reason != VOUCH_R_HOLDER_ON_RECORD) {
		say_not_same_holder(scratch, reason, epoch);
		return;
	}
	scratch->covered = true;
	scratch->same_holder = true;
	say_same_holder(scratch, reason, epoch);
}

static void say_covered(struct vouch_scratch *scratch)
{
	struct vouch_finding *finding = vouch__find(
		scratch, VOUCH_HOLDS, VOUCH_R_COVERED, scratch->candidate_node);

	vouch__cite(finding, VOUCH_C_DURABLE_END, scratch->candidate_node,
		    vouch__probe_end(scratch->candidate));
}

static void say_nothing_covers(struct vouch_scratch *scratch)
{
	const struct vouch_finding *best =
		&scratch->verdict->findings[scratch->coverage_best];
	struct vouch_finding *finding =
		vouch__find(scratch, VOUCH_UNPROVEN,
			    (enum vouch_reason)best->reason, best->node);

	vouch__find_again(finding, best);
}

/* Rule 540. */
void vouch__coverage_is_proven(struct vouch_scratch *scratch)
{
	if (!scratch->covered) {
		say_nothing_covers(scratch);
		return;
	}
	/*@ assert Covered(scratch->evidence, Since(scratch)); */
	say_covered(scratch);
}
