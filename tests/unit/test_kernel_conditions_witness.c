/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Single conditions of rules 700 to 715 that no golden case decides. */
#include "tests/unit/evidence_fixture.h"

#include "kernel/contracts/judgement.h"

static struct vouch_verdict verdict;

static const struct vouch_finding *
finding_of(const struct vouch_evidence *evidence, unsigned int rule)
{
	int i = 0;

	verdict.finding_count = 0;
	(void)vouch__witness_rules(evidence, &verdict);
	while (i < verdict.finding_count && verdict.findings[i].rule != rule)
		i++;
	assert_true(i < verdict.finding_count);
	return &verdict.findings[i];
}

static unsigned int reason_of(const struct vouch_evidence *evidence,
			      unsigned int rule)
{
	return finding_of(evidence, rule)->reason;
}

/* Leaves two copies of the first grant, and a third one in an unused element.
 */
static struct vouch_evidence *with_two_grants(const char *name)
{
	struct vouch_evidence *evidence = evidence_of(case_find(name));

	evidence->grants[2] = evidence->grants[1] = evidence->grants[0];
	evidence->grant_count = 2;
	return evidence;
}

/* P6-S1: beside release 0.4.0, a contract with k = 0 needs more witnesses,
 * until its epoch has ended. */
static void only_a_current_contract_needs_more_witnesses(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-earlier-release-offline"));
	struct vouch_contract_row *row =
		&evidence->contracts[evidence->contract_count++];

	(void)state;
	verdict.finding_count = 0;
	*row = (struct vouch_contract_row){
		.epoch =
			evidence->nodes[evidence->request.candidate].probe.epoch
	};
	assert_false(vouch__witness_rules(evidence, &verdict));
	row->epoch--;
	assert_true(vouch__witness_rules(evidence, &verdict));
	free(evidence);
}

/* P6-S1: the ring of a crash is only one with the same leader. */
static void a_witness_behind_a_fabric_fence_needs_the_ring(void **state)
{
	struct vouch_evidence *evidence = evidence_of(
		case_find("witness-uninterrupted-behind-a-fabric-fence"));

	(void)state;
	verdict.finding_count = 0;
	evidence->witnesses.count = evidence->node_count = 2;
	evidence->own.ended_ring = evidence->after.ring_seq;
	evidence->own.ended_leader = evidence->after.ring_leader + 1;
	assert_false(vouch__witness_rules(evidence, &verdict));
	evidence->own.ended_leader--;
	assert_true(vouch__witness_rules(evidence, &verdict));
	verdict.finding_count = 0;
	evidence->own.ended_ring = 1;
	assert_false(vouch__witness_rules(evidence, &verdict));
	evidence->after.ring_seq = 1;
	assert_true(vouch__witness_rules(evidence, &verdict));
	evidence->own.ended_ring = evidence->after.ring_seq = 0;
	assert_false(vouch__witness_rules(evidence, &verdict));
	free(evidence);
}

/* P6-S1: after a CIB was replaced, a node's published journal is current only
 * if its server is still a standby. */
static void a_writable_node_is_no_witness(void **state)
{
	struct vouch_evidence *evidence = evidence_of(
		case_find("witness-asynchronous-sealed-all-present"));
	struct vouch_probe *other = &evidence->nodes[1].probe;

	(void)state;
	evidence->witnesses.doubted = 9;
	for (int i = 1; i < 3; i++) {
		evidence->nodes[i].probe.condition = VOUCH_PRESENT;
		evidence->nodes[i].probe.in_recovery = VOUCH_YES;
		evidence->nodes[i].probe.log_exhausted = VOUCH_NO;
	}
	verdict.finding_count = 0;
	assert_true(vouch__witness_rules(evidence, &verdict));
	other->condition = VOUCH_STALE;
	assert_false(vouch__witness_rules(evidence, &verdict));
	other->condition = VOUCH_PRESENT;
	other->in_recovery = VOUCH_NO;
	assert_false(vouch__witness_rules(evidence, &verdict));
	free(evidence);
}

/* P6-S1: a witness must agree with each grant on its holder. */
static void every_grant_is_compared_with_a_witness(void **state)
{
	(void)state;
	for (int i = 0; i < 3; i++) {
		struct vouch_evidence *evidence =
			with_two_grants("witness-two-of-three");

		evidence->grants[i].holder = 2;
		assert_int_equal(reason_of(evidence, VOUCH_RULE_WITNESSED),
				 i < 2 ? VOUCH_R_WITNESS_ABSENT
				       : VOUCH_R_WITNESS_MAJORITY);
		free(evidence);
	}
}

/* P6-S1: beside release 0.4.0, the weakest grant that is not void determines
 * how many witnesses suffice. */
static void every_grant_can_weaken_the_contract(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++) {
		struct vouch_evidence *evidence =
			with_two_grants("witness-earlier-release-offline");

		evidence->grants[i].contract.k = 0;
		evidence->grants[i].outcome = VOUCH_GRANT_DISOWNED;
		assert_int_equal(reason_of(evidence, VOUCH_RULE_WITNESSED),
				 VOUCH_R_WITNESS_ABSENT);
		evidence->grants[i].outcome = VOUCH_GRANT_VOID;
		assert_int_equal(reason_of(evidence, VOUCH_RULE_WITNESSED),
				 VOUCH_R_WITNESS_MAJORITY);
		free(evidence);
	}
}

/* P6-S1: an unused element of the evidence is no witness. */
static void only_members_are_witnesses(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-beside-a-reinstalled-node"));
	const struct vouch_finding *finding;

	(void)state;
	evidence->nodes[3] = evidence->nodes[0];
	evidence->witnesses.nodes[3] = evidence->witnesses.nodes[0];
	evidence->witnesses.nodes[3].uninterrupted = VOUCH_YES;
	finding = finding_of(evidence, VOUCH_RULE_WITNESSED);
	assert_int_equal(finding->reason, VOUCH_R_WITNESS_ABSENT);
	assert_int_equal(finding->value[0], 1);
	free(evidence);
}

/* P6-S1: the only member with the data needs each other member to be online. */
static void a_sole_member_hears_every_node(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-before-the-first-join"));
	const struct vouch_node first = evidence->nodes[0];

	(void)state;
	evidence->nodes[0] = evidence->nodes[1];
	evidence->nodes[1] = first;
	evidence->witnesses.nodes[1] = evidence->witnesses.nodes[0];
	evidence->witnesses.nodes[0].journal = VOUCH_NO;
	evidence->request.candidate = evidence->admissions[0].node = 1;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_WITNESSED),
			 VOUCH_R_WITNESS_ALL);
	evidence->nodes[0].online = VOUCH_NO;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_WITNESSED),
			 VOUCH_R_WITNESS_ABSENT);
	free(evidence);
}

/* P6-S1: rule 715 vetoes only for a member, and only if another data directory
 * has a later grant. */
static void unattributed_wal_needs_a_later_grant(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-standby-of-an-unknown-epoch"));
	struct vouch_grant *grant = &evidence->grants[2];
	const struct vouch_grant later = *grant;

	(void)state;
	grant->epoch--;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_ATTRIBUTED),
			 VOUCH_R_ATTRIBUTED);
	*grant = evidence->grants[0];
	grant->epoch = later.epoch;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_ATTRIBUTED),
			 VOUCH_R_ATTRIBUTED);
	*grant = later;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_ATTRIBUTED),
			 VOUCH_R_ATTRIBUTED_NOT);
	evidence->nodes[3] = evidence->nodes[1];
	evidence->nodes[1].probe.condition = VOUCH_ABSENT;
	assert_int_equal(reason_of(evidence, VOUCH_RULE_ATTRIBUTED),
			 VOUCH_R_ATTRIBUTED);
	free(evidence);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_current_contract_needs_more_witnesses),
		cmocka_unit_test(
			a_witness_behind_a_fabric_fence_needs_the_ring),
		cmocka_unit_test(a_writable_node_is_no_witness),
		cmocka_unit_test(every_grant_is_compared_with_a_witness),
		cmocka_unit_test(every_grant_can_weaken_the_contract),
		cmocka_unit_test(only_members_are_witnesses),
		cmocka_unit_test(a_sole_member_hears_every_node),
		cmocka_unit_test(unattributed_wal_needs_a_later_grant),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
