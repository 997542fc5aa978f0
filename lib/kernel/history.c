/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Rules 720 to 739: the records belong to the present history, and an adoption
 * begins the first one. */
#include "kernel/contracts/history.h"

/* Rule 720. */
static struct vouch_judgement form(const struct vouch_evidence *evidence)
{
	const struct vouch_history_facts *facts = &evidence->history;

	if (facts->record_count > VOUCH_HISTORY_RECORDS_MAX ||
	    facts->member_count > VOUCH_NODES_MAX ||
	    facts->member_count > evidence->node_count)
		return vouch__fails(VOUCH_R_HISTORY_FORM_BAD, VOUCH_NO_NODE, 0,
				    0);
	return vouch__holds(VOUCH_R_HISTORY_FORM_OK, VOUCH_NO_NODE, 0, 0);
}

static int is_replaced(const struct vouch_evidence *evidence, uint64_t id,
		       uint32_t from)
{
	/*@
	  loop invariant from <= i;
	  loop invariant \forall integer a; from <= a < i &&
	    a < VOUCH_ABANDONED_MAX ==>
	    evidence->history.present.abandoned[a] != id;
	  loop assigns i;
	  loop variant VOUCH_ABANDONED_MAX - i;
	*/
	for (uint32_t i = from; i < VOUCH_ABANDONED_MAX; i++)
		if (evidence->history.present.abandoned[i] == id)
			return 1;
	return 0;
}

static int is_on_branch(const struct vouch_evidence *evidence, uint32_t r)
{
	const struct vouch_history_facts *facts = &evidence->history;
	const uint64_t id = facts->records[r].history;

	return id == 0 || id == facts->present.id ||
	       (is_replaced(evidence, id, 0) &&
		facts->records[r].epoch < facts->present.first_epoch);
}

static int is_outvoted(const struct vouch_evidence *evidence, uint32_t r)
{
	const struct vouch_history_facts *facts = &evidence->history;
	const uint64_t id = facts->present.id;
	uint32_t count = 0;

	if (id == 0 || facts->member_count != evidence->node_count ||
	    facts->members[evidence->request.candidate].history != id)
		return 0;
	/*@
	  loop invariant 0 <= count <= i <= evidence->node_count;
	  loop invariant count == InPresent(evidence, i);
	  loop assigns i, count;
	  loop variant evidence->node_count - i;
	*/
	for (uint32_t i = 0; i < evidence->node_count; i++)
		if (facts->members[i].history == id)
			count++;
	if (facts->records[r].source == VOUCH_SOURCE_CLUSTER)
		return count == evidence->node_count;
	return facts->cib_is_whole == VOUCH_YES &&
	       2 * count > evidence->node_count;
}

/* A node with the journal of an abandoned history is not promoted. Its agent is
 * going to set that journal aside, which would stop the new primary. */
static int is_settled(const struct vouch_evidence *evidence, uint32_t r)
{
	const struct vouch_history_facts *facts = &evidence->history;
	const uint64_t id = facts->records[r].history;
	const int is_promoted =
		evidence->claim.kind == VOUCH_KIND_PROMOTION &&
		facts->records[r].source != VOUCH_SOURCE_CLUSTER &&
		facts->members[evidence->request.candidate].history == id;

	return is_on_branch(evidence, r) ||
	       (!is_promoted &&
		is_replaced(evidence, id,
			    facts->present.first_epoch == 1 ? 0 : 1)) ||
	       ((evidence->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
		 evidence->claim.kind == VOUCH_KIND_RESTORE) &&
		facts->given_up == id) ||
	       is_outvoted(evidence, r);
}

/* Rule 722. An unrelated history may be the later one: no number tells. */
static struct vouch_judgement known(const struct vouch_evidence *evidence)
{
	const struct vouch_history_facts *facts = &evidence->history;

	/*@
	  loop invariant 0 <= i <= facts->record_count;
	  loop invariant \forall integer r; 0 <= r < i ==> Settled(evidence, r);
	  loop assigns i;
	  loop variant facts->record_count - i;
	*/
	for (uint32_t i = 0; i < facts->record_count; i++) {
		const struct vouch_history_record *record = &facts->records[i];

		if (!is_settled(evidence, i))
			return vouch__fails(
				record->source == VOUCH_SOURCE_CLUSTER
					? VOUCH_R_HISTORY_OTHER_CIB
					: VOUCH_R_HISTORY_OTHER_NODE,
				record->node, record->history,
				facts->present.id);
	}
	return vouch__holds(VOUCH_R_HISTORY_KNOWN, VOUCH_NO_NODE, 0, 0);
}

/* Rule 724. Rules 100 to 600 compare epochs by number, so the collector keeps
 * other histories from them. This rule checks its choice. */
static struct vouch_judgement sifted(const struct vouch_evidence *evidence)
{
	const struct vouch_history_facts *facts = &evidence->history;

	/*@
	  loop invariant 0 <= i <= facts->record_count;
	  loop invariant \forall integer r; 0 <= r < i ==>
	    (OnBranch(evidence, r) ? facts->records[r].used == VOUCH_YES
				   : facts->records[r].used == VOUCH_NO);
	  loop assigns i;
	  loop variant facts->record_count - i;
	*/
	for (uint32_t i = 0; i < facts->record_count; i++) {
		const struct vouch_history_record *record = &facts->records[i];

		if (record->used !=
		    (is_on_branch(evidence, i) ? VOUCH_YES : VOUCH_NO))
			return vouch__fails(VOUCH_R_HISTORY_MISPLACED,
					    VOUCH_NO_NODE, record->history,
					    record->epoch);
	}
	return vouch__holds(VOUCH_R_HISTORY_SIFTED, VOUCH_NO_NODE, 0, 0);
}

/* Rule 726. Promoting the WAL of an ancestor would revive that history. After
 * an interrupted claim, the old version's WAL can have a later epoch too. */
static struct vouch_judgement reached(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const uint64_t epoch = evidence->nodes[self].probe.epoch;
	const uint64_t first_epoch = evidence->history.present.first_epoch;
	const uint64_t system_id = evidence->history.present.system_id;

	if (epoch < first_epoch)
		return vouch__fails(VOUCH_R_HISTORY_BEHIND, self, epoch,
				    first_epoch);
	if (system_id != 0 &&
	    system_id != evidence->nodes[self].probe.system_id)
		return vouch__fails(VOUCH_R_SYSTEM_OTHER, self, 0, 0);
	return vouch__holds(VOUCH_R_HISTORY_REACHED, self, 0, 0);
}

/* Rule 730. */
static struct vouch_judgement primary(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;

	if (evidence->history.adoption.writable != VOUCH_YES)
		return vouch__fails(VOUCH_R_ADOPTION_NO_PRIMARY, self, 0, 0);
	return vouch__holds(VOUCH_R_ADOPTION_WRITABLE, self, 0, 0);
}

/* Rule 732. The operator answers for the servers that do not answer. */
static struct vouch_judgement alone(const struct vouch_evidence *evidence)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer n; 0 <= n < i &&
	    n != evidence->request.candidate ==>
	    evidence->nodes[n].probe.condition == VOUCH_ABSENT ||
	    evidence->nodes[n].probe.in_recovery == VOUCH_YES;
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (i != evidence->request.candidate &&
		    evidence->nodes[i].probe.condition != VOUCH_ABSENT &&
		    evidence->nodes[i].probe.in_recovery != VOUCH_YES)
			return vouch__fails(VOUCH_R_ADOPTION_RIVAL, i, 0, 0);
	return vouch__holds(VOUCH_R_ADOPTION_ALONE, VOUCH_NO_NODE, 0, 0);
}

/* A row that came with a base backup names another incarnation. */
static int is_interrupted(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_adoption_facts *own = &evidence->history.adoption;
	const struct vouch_grant *grant = &evidence->grants[g];

	return grant->epoch == 1 &&
	       grant->holder == evidence->request.candidate &&
	       own->incarnation[0] != '\0' &&
	       vouch__name_equal(grant->incarnation, own->incarnation) &&
	       (grant->source != VOUCH_SOURCE_LOG ||
		own->has_marker == VOUCH_NO);
}

/* Rule 734. An older CIB can show an adoption as interrupted, although the
 * journal has later epochs of its history. */
static struct vouch_judgement first(const struct vouch_evidence *evidence)
{
	const struct vouch_history_facts *facts = &evidence->history;

	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i ==>
	    evidence->grants[g].source == VOUCH_SOURCE_JOURNAL ||
	    Interrupted(evidence, g);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		if (evidence->grants[i].source != VOUCH_SOURCE_JOURNAL &&
		    !is_interrupted(evidence, i))
			return vouch__fails(VOUCH_R_ADOPTION_REPEATED,
					    evidence->grants[i].holder,
					    evidence->grants[i].epoch, 0);
	/*@
	  loop invariant 0 <= i <= facts->record_count;
	  loop invariant \forall integer r; 0 <= r < i &&
	    facts->records[r].source == VOUCH_SOURCE_CLUSTER ==>
	    facts->records[r].used == VOUCH_YES;
	  loop assigns i;
	  loop variant facts->record_count - i;
	*/
	for (uint32_t i = 0; i < facts->record_count; i++)
		if (facts->records[i].source != VOUCH_SOURCE_JOURNAL &&
		    (facts->records[i].used != VOUCH_YES ||
		     vouch__newest_epoch(evidence) > 1))
			return vouch__fails(VOUCH_R_ADOPTION_LEFT_OVER,
					    VOUCH_NO_NODE,
					    facts->records[i].epoch, 0);
	/* A row that could not be read is not among the grants. */
	if (facts->adoption.epoch >
	    (evidence->rows.condition == VOUCH_PRESENT ? 1u : 0u))
		return vouch__fails(VOUCH_R_ADOPTION_REPEATED, VOUCH_NO_NODE,
				    facts->adoption.epoch, 0);
	return vouch__holds(VOUCH_R_ADOPTION_FIRST, VOUCH_NO_NODE, 0, 0);
}

/* Rule 220. Fencing may be configured later, so no other view rule applies. */
static struct vouch_judgement quorate(const struct vouch_evidence *evidence)
{
	if (evidence->manager == VOUCH_MANAGER_NONE)
		return vouch__holds(VOUCH_R_NO_MANAGER, VOUCH_NO_NODE, 0, 0);
	return evidence->after.quorate == VOUCH_YES
		       ? vouch__holds(VOUCH_R_QUORATE, VOUCH_NO_NODE, 0, 0)
		       : vouch__fails(VOUCH_R_NOT_QUORATE,
				      evidence->request.candidate, 0, 0);
}

int vouch__history_rules(const struct vouch_evidence *evidence,
			 struct vouch_verdict *verdict)
{
	if (evidence->claim.kind == VOUCH_KIND_ADOPTION &&
	    !vouch__rule_apply(verdict, VOUCH_RULE_QUORATE, quorate(evidence)))
		return 0;
	if (!vouch__rule_apply(verdict, VOUCH_RULE_HISTORY_FORM,
			       form(evidence)))
		return 0;
	if (evidence->claim.kind == VOUCH_KIND_ADOPTION)
		return vouch__rule_apply(verdict, VOUCH_RULE_ADOPTION_PRIMARY,
					 primary(evidence)) &&
		       vouch__rule_apply(verdict, VOUCH_RULE_ADOPTION_ALONE,
					 alone(evidence)) &&
		       vouch__rule_apply(verdict, VOUCH_RULE_ADOPTION_FIRST,
					 first(evidence));
	return vouch__rule_apply(verdict, VOUCH_RULE_HISTORY_KNOWN,
				 known(evidence)) &&
	       vouch__rule_apply(verdict, VOUCH_RULE_HISTORY_VOID,
				 sifted(evidence)) &&
	       (evidence->claim.kind != VOUCH_KIND_PROMOTION ||
		vouch__rule_apply(verdict, VOUCH_RULE_HISTORY_WAL,
				  reached(evidence)));
}
