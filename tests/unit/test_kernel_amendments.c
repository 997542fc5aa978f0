/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: when a live change may begin and end. */
#include "tests/unit/evidence_fixture.h"

#include "kernel/proof/proof_amendment.h"

static struct vouch_verdict verdict;

static int may_amend(const struct vouch_evidence *evidence)
{
	memset(&verdict, 0, sizeof(verdict));
	return vouch__amendment_rules(evidence, &verdict);
}

static void a_stale_process_or_another_run_is_not_applied(void **state)
{
	const struct vouch_application applied = { 7, 2, 7, 2, 0 };
	const struct vouch_application others[] = {
		{ 0 }, { 7, 2, 7, 2, 1 }, { 7, 2, 8, 2, 0 }, { 7, 2, 7, 1, 0 }
	};

	(void)state;
	assert_true(vouch__is_applied(&applied));
	VOUCH_EACH (facts, others, VOUCH_COUNT(others))
		assert_false(vouch__is_applied(facts));
}

static void k_members_must_have_flushed_the_barrier(void **state)
{
	struct vouch_replication facts = { 100, 2, 3, { 100, 99, 0, 100 } };

	(void)state;
	assert_false(vouch__is_replicated(&facts));
	facts.flushed[1] = 100;
	assert_true(vouch__is_replicated(&facts));
	facts.lsn = 0;
	assert_false(vouch__is_replicated(&facts));
}

static void each_objection_prevents_a_change(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("without-restart-add-a-member"));

	(void)state;
	evidence->nodes[0].probe.epoch++;
	assert_false(may_amend(evidence));
	evidence->nodes[0].probe.epoch--;
	evidence->manager = VOUCH_MANAGER_NONE;
	assert_false(may_amend(evidence));
	evidence->manager = VOUCH_MANAGER_PACEMAKER;
	evidence->contracts[0].contract.k = 0;
	assert_false(may_amend(evidence));
	evidence->contracts[0].contract.k = 1;
	assert_true(may_amend(evidence));
	evidence->history.member_count = VOUCH_NODES_MAX;
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.deciding_rule, VOUCH_RULE_HISTORY_FORM);
	free(evidence);
}

static void only_the_primary_site_changes_its_contract(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("without-restart-with-two-sites"));

	(void)state;
	evidence->site.sure = VOUCH_NO;
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.deciding_rule, VOUCH_RULE_SITE_AUTHORITY);
	evidence->site.condition = VOUCH_MALFORMED;
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.deciding_rule, VOUCH_RULE_SITE_FORM);
	free(evidence);
}

static void only_a_later_promotion_ends_a_raise(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("without-restart-raise-is-lost"));

	(void)state;
	evidence->grants[0].epoch = 2;
	evidence->grants[0].outcome = VOUCH_GRANT_OPEN;
	assert_false(vouch__raise_rule(evidence, &verdict));
	evidence->grants[0].outcome = VOUCH_GRANT_DONE;
	assert_true(vouch__raise_rule(evidence, &verdict));
	free(evidence);
}

static int is_behind(const struct vouch_evidence *evidence)
{
	int found = 0;

	vouch__decide(evidence, &verdict);
	VOUCH_EACH (finding, verdict.findings, verdict.finding_count)
		found |= finding->rule == VOUCH_RULE_NONE_AHEAD &&
			 finding->reason == VOUCH_R_BEHIND;
	return found;
}

/* Such a standby may have flushed a barrier before it replayed the epoch row.
 */
static void an_older_epoch_is_ahead_only_on_the_same_timeline(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("fenced-in-sync"));
	struct vouch_probe *other = &evidence->nodes[2].probe;

	(void)state;
	evidence->nodes[1].probe.epoch = 2;
	other->received_lsn += 512;
	assert_true(is_behind(evidence));
	other->history[other->history_count++] =
		(struct vouch_switch){ other->timeline, other->received_lsn };
	other->timeline++;
	assert_false(is_behind(evidence));
	free(evidence);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_stale_process_or_another_run_is_not_applied),
		cmocka_unit_test(k_members_must_have_flushed_the_barrier),
		cmocka_unit_test(each_objection_prevents_a_change),
		cmocka_unit_test(only_the_primary_site_changes_its_contract),
		cmocka_unit_test(only_a_later_promotion_ends_a_raise),
		cmocka_unit_test(
			an_older_epoch_is_ahead_only_on_the_same_timeline),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
