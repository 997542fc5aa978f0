/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: which members give a receipt, and when an announcement counts. */
#include "tests/unit/evidence_fixture.h"

#include "kernel/proof/proof_receipt.h"

enum { N1, N2, N3 };

/* n1 held epoch 1 with ANY 1 (n2, n3), and was fenced. n2 is the candidate. */
static struct vouch_evidence *failover(void)
{
	static struct vouch_evidence evidence;

	memset(&evidence, 0, sizeof(evidence));
	evidence.claim.kind = VOUCH_KIND_PROMOTION;
	evidence.request.candidate = N2;
	evidence.node_count = 4;
	evidence.witnesses.condition = VOUCH_PRESENT;
	for (int i = 0; i < 4; i++) {
		evidence.nodes[i].online = i == N1 ? VOUCH_NO : VOUCH_YES;
		evidence.nodes[i].unclean = VOUCH_NO;
	}
	evidence.grant_count = 1;
	evidence.grants[0] = (struct vouch_grant){
		.epoch = 1,
		.holder = N1,
		.outcome = VOUCH_GRANT_DONE,
		.contract = { VOUCH_METHOD_ANY, 1, 2, { N2, N3 } }
	};
	return &evidence;
}

static struct vouch_grant *grant_add(struct vouch_evidence *evidence,
				     uint64_t epoch,
				     enum vouch_grant_outcome outcome)
{
	struct vouch_grant *grant = &evidence->grants[evidence->grant_count++];

	*grant = evidence->grants[0];
	grant->epoch = epoch;
	grant->outcome = outcome;
	return grant;
}

static void an_ordinary_failover_needs_no_receipt(void **state)
{
	struct vouch_evidence *evidence = failover();

	(void)state;
	for (uint8_t i = 0; i < evidence->node_count; i++)
		assert_true(vouch__may_miss(evidence, i));
	evidence->witnesses.condition = VOUCH_ABSENT;
	assert_false(vouch__may_miss(evidence, N3));
}

static void an_earlier_release_gives_a_receipt(void **state)
{
	struct vouch_evidence *evidence = failover();

	(void)state;
	for (int i = N1; i <= N3; i++)
		evidence->witnesses.nodes[i].earlier_release = VOUCH_YES;
	assert_false(vouch__may_miss(evidence, N3));
	assert_true(vouch__may_miss(evidence, N1));
	assert_true(vouch__may_miss(evidence, N2));
	assert_true(vouch__may_miss(evidence, 3));
}

static void the_peer_of_two_members_gives_a_receipt(void **state)
{
	struct vouch_evidence *evidence = failover();

	(void)state;
	evidence->witnesses.nodes[3].removed = VOUCH_YES;
	assert_true(vouch__may_miss(evidence, N3));
	evidence->witnesses.nodes[N1].removed = VOUCH_YES;
	assert_false(vouch__may_miss(evidence, N3));
	failover()->witnesses.count = 2;
	evidence->request.candidate = N1;
	assert_false(vouch__may_miss(evidence, N2));
}

static void a_former_primary_that_may_run_gives_a_receipt(void **state)
{
	struct vouch_evidence *evidence = failover();

	(void)state;
	evidence->nodes[N1].online = VOUCH_YES;
	assert_false(vouch__may_miss(evidence, N1));
	assert_true(vouch__may_miss(evidence, N3));
	failover()->nodes[N1].unclean = VOUCH_UNKNOWN;
	assert_false(vouch__may_miss(evidence, N1));
	evidence->assertion_count = 1;
	evidence->assertions[0] =
		(struct vouch_assertion){ N1, 1, "root", "unplugged" };
	assert_true(vouch__may_miss(evidence, N1));
}

static void only_a_possibly_last_grant_counts(void **state)
{
	struct vouch_evidence *evidence = failover();

	(void)state;
	grant_add(evidence, 2, VOUCH_GRANT_OPEN)->holder = N3;
	assert_false(vouch__may_miss(evidence, N3));
	grant_add(evidence, 2, VOUCH_GRANT_VOID)->holder = N3;
	assert_true(vouch__may_miss(evidence, N3));
	grant_add(evidence, 3, VOUCH_GRANT_DONE);
	evidence->grants[0].holder = N3;
	assert_true(vouch__may_miss(evidence, N3));
}

#define RECEIPT(...) (&(struct vouch_receipt){ __VA_ARGS__ })

static void silence_is_no_receipt(void **state)
{
	(void)state;
	assert_false(vouch__is_received(RECEIPT(0)));
	assert_false(vouch__is_received(RECEIPT(.runs_pacemaker = VOUCH_NO)));
	assert_false(vouch__is_received(RECEIPT(.unclean = VOUCH_NO)));
	assert_true(vouch__is_received(
		RECEIPT(.runs_pacemaker = VOUCH_NO, .unclean = VOUCH_NO)));
	assert_true(vouch__is_received(RECEIPT(.in_cib = VOUCH_YES)));
	assert_true(vouch__is_received(RECEIPT(.asserted = VOUCH_YES)));

	assert_false(vouch__is_retained(RECEIPT(.in_cib = VOUCH_YES)));
	assert_false(vouch__is_retained(RECEIPT(.reports_disk = VOUCH_NO)));
	assert_true(vouch__is_retained(
		RECEIPT(.in_cib = VOUCH_YES, .reports_disk = VOUCH_NO)));
	assert_true(vouch__is_retained(RECEIPT(.asserted = VOUCH_YES)));
}

static void half_of_the_disks_meet_every_majority(void **state)
{
	static const uint32_t needed[] = { 1, 1, 1, 2, 2, 3 };

	(void)state;
	for (uint32_t members = 0; members < 6; members++) {
		struct vouch_receipts receipts = { .count = members };

		for (uint32_t disks = 0; disks <= members; disks++) {
			assert_int_equal(vouch__meets_every_majority(&receipts),
					 disks >= needed[members]);
			receipts.nodes[disks].on_disk = VOUCH_YES;
		}
	}
}

static int is_witnessed(const struct vouch_evidence *evidence)
{
	static struct vouch_verdict verdict;

	verdict.finding_count = 0;
	(void)vouch__witness_rules(evidence, &verdict);
	assert_int_equal(verdict.findings[0].rule, VOUCH_RULE_WITNESSED);
	return verdict.findings[0].outcome == VOUCH_HOLDS;
}

static void a_promotion_ends_an_announcement(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-announced-by-an-offline-node"));
	struct vouch_grant *next = grant_add(evidence, 2, VOUCH_GRANT_OPEN);

	(void)state;
	next->source = VOUCH_SOURCE_CLUSTER;
	assert_false(is_witnessed(evidence));
	next->outcome = VOUCH_GRANT_DONE;
	assert_true(is_witnessed(evidence));
	free(evidence);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_ordinary_failover_needs_no_receipt),
		cmocka_unit_test(an_earlier_release_gives_a_receipt),
		cmocka_unit_test(the_peer_of_two_members_gives_a_receipt),
		cmocka_unit_test(a_former_primary_that_may_run_gives_a_receipt),
		cmocka_unit_test(only_a_possibly_last_grant_counts),
		cmocka_unit_test(silence_is_no_receipt),
		cmocka_unit_test(half_of_the_disks_meet_every_majority),
		cmocka_unit_test(a_promotion_ends_an_announcement),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
