/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: when a member's journal confirms a claim, and when a grant is durable.
 */
#include "tests/unit/evidence_fixture.h"

#include "kernel/proof/proof_majority.h"

static const struct vouch_grant_id first = { 2, 0, "i1", "a" };
static const struct vouch_grant_id open_grant = { 3, 0, "i3", "b" };
static const struct vouch_grant_id claim = { 4, 1, "i2", "c" };

static enum vouch_journal_state judged(struct vouch_grant_id newest,
				       struct vouch_grant_id older)
{
	static struct vouch_claim_basis basis = { .settled = 2 };
	static struct vouch_grant_ids journal = { .count = 2 };

	basis.known.count = 1;
	basis.known.ids[0] = open_grant;
	journal.ids[0] = newest;
	journal.ids[1] = older;
	return vouch__journal_judge(&basis, &claim, &journal);
}

static void a_journal_confirms_only_the_claim_itself(void **state)
{
	(void)state;
	assert_int_equal(judged(claim, first), VOUCH_JOURNAL_CONFIRMS);
	assert_int_equal(judged(claim, open_grant), VOUCH_JOURNAL_CONFIRMS);
	assert_int_equal(judged(open_grant, first), VOUCH_JOURNAL_LACKS);
	assert_int_equal(
		judged((struct vouch_grant_id){ 4, 0, "i2", "c" }, first),
		VOUCH_JOURNAL_LACKS);
}

static void a_journal_objects_with_any_unknown_grant(void **state)
{
	static const struct vouch_grant_id unknown[] = {
		{ 3, 0, "i1", "b" }, /* a rival of the known grant */
		{ 4, 1, "i1", "c" }, /* a rival of the claim */
		{ 4, 1, "i2", "d" }, /* the claimant was rolled back */
		{ 5, 0, "i3", "b" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(unknown) / sizeof(*unknown); i++) {
		assert_int_equal(judged(claim, unknown[i]),
				 VOUCH_JOURNAL_OBJECTS);
		assert_int_equal(judged(unknown[i], claim),
				 VOUCH_JOURNAL_OBJECTS);
	}
}

static struct vouch_member_storage member_of(char letter)
{
	struct vouch_member_storage it = { .is_witness = VOUCH_YES,
					   .online = VOUCH_YES,
					   .stores_grants = VOUCH_YES };

	if (letter == '?')
		return (struct vouch_member_storage){ 0 };
	if (strchr("CRP", letter))
		it.journal = VOUCH_JOURNAL_CONFIRMS;
	if (letter == 'O')
		it.journal = VOUCH_JOURNAL_OBJECTS;
	if (letter == 'R')
		it.is_witness = VOUCH_NO;
	if (strchr("-Ah", letter))
		it.online = VOUCH_NO;
	if (letter == 'A')
		it.asserted = VOUCH_YES;
	if (strchr("El", letter))
		it.stores_grants = VOUCH_NO;
	if (letter == 'M')
		it.may_be_witness = VOUCH_YES;
	if (strchr("UuvwJM", letter)) {
		it.stores_grants = VOUCH_UNKNOWN;
		it.is_witness = letter == 'w' ? VOUCH_YES : VOUCH_UNKNOWN;
		it.runs_pacemaker = letter == 'v' ? VOUCH_UNKNOWN : VOUCH_YES;
		if (letter != 'u')
			it.has_reported = letter == 'J' ? VOUCH_YES : VOUCH_NO;
	}
	if (strchr("CEh", letter))
		it.has_previous = VOUCH_YES;
	if (strchr("lP", letter))
		it.has_previous = VOUCH_NO;
	return it;
}

/*
 * One letter for each member. C confirms, and so do the reinstalled R and P,
 * which lacks the previous grant. S is silent, O objects, and nothing is known
 * of ?. The member - is offline, as are the asserted A and the previous holder
 * h. E has an earlier release, as has l, which lacks the previous grant. U has
 * not joined. These have no testimony either: J has sent a report, the report
 * of u could not be read, the state of Pacemaker is unknown on v, w was a
 * witness, and M has joined and reports nothing at all.
 */
static enum vouch_durability durability(const char *members,
					enum vouch_answer is_unforeseen,
					enum vouch_answer is_overdue)
{
	struct vouch_storage storage = { .is_unforeseen = is_unforeseen,
					 .is_overdue = is_overdue };

	for (; *members; members++)
		storage.members[storage.count++] = member_of(*members);
	return vouch__durability_judge(&storage);
}

static void a_failover_needs_a_majority_or_a_named_exception(void **state)
{
	static const struct {
		const char *members;
		enum vouch_durability expected;
	} rows[] = {
		{ "", VOUCH_NOT_DURABLE },
		{ "CS", VOUCH_DURABLE_TWO_MEMBERS },
		{ "CC-", VOUCH_DURABLE_MAJORITY },
		{ "CCO", VOUCH_DURABLE_MAJORITY },
		{ "CCCSS", VOUCH_DURABLE_MAJORITY },
		{ "CS-", VOUCH_NOT_DURABLE },
		{ "CO-", VOUCH_NOT_DURABLE },
		{ "C??", VOUCH_NOT_DURABLE },
		{ "CCS-", VOUCH_NOT_DURABLE },
		{ "CRS", VOUCH_NOT_DURABLE },
		{ "CSA", VOUCH_NOT_DURABLE },
		{ "CR-", VOUCH_DURABLE_ALL_ONLINE },
		{ "C--", VOUCH_DURABLE_ALL_ONLINE },
		{ "CP---", VOUCH_DURABLE_ALL_ONLINE },
		{ "CUU", VOUCH_DURABLE_ALL_ONLINE },
		{ "CM-", VOUCH_DURABLE_ALL_ONLINE },
		{ "CUJ", VOUCH_NOT_DURABLE },
		{ "CUu", VOUCH_NOT_DURABLE },
		{ "CUv", VOUCH_NOT_DURABLE },
		{ "CUw", VOUCH_NOT_DURABLE },
		{ "CE-", VOUCH_DURABLE_ALL_ONLINE },
		{ "Clh", VOUCH_DURABLE_ALL_ONLINE },
		{ "Cl-", VOUCH_NOT_DURABLE },
		{ "CES", VOUCH_NOT_DURABLE },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		if (durability(rows[i].members, VOUCH_NO, VOUCH_UNKNOWN) !=
		    rows[i].expected)
			fail_msg("wrong result for \"%s\"", rows[i].members);
}

static void an_unforeseen_grant_needs_half_of_the_members(void **state)
{
	static const enum vouch_answer answers[] = { VOUCH_YES, VOUCH_UNKNOWN };

	(void)state;
	for (int i = 0; i < 2; i++) {
		assert_false(durability("C--", answers[i], VOUCH_YES));
		assert_false(durability("CC---", answers[i], VOUCH_YES));
		assert_false(durability("CS-", answers[i], VOUCH_YES));
		assert_false(durability("CM-", answers[i], VOUCH_YES));
		assert_true(durability("CU-", answers[i], VOUCH_UNKNOWN));
		assert_true(durability("CC--", answers[i], VOUCH_UNKNOWN));
		assert_true(durability("CA-", answers[i], VOUCH_UNKNOWN));
		assert_true(durability("CE-", answers[i], VOUCH_UNKNOWN));
	}
}

static void an_assertion_replaces_only_a_silent_member(void **state)
{
	(void)state;
	assert_int_equal(durability("CSA", VOUCH_NO, VOUCH_YES),
			 VOUCH_DURABLE_ASSERTED);
	assert_false(durability("COA", VOUCH_NO, VOUCH_YES));
	assert_false(durability("CS-", VOUCH_NO, VOUCH_YES));
	assert_false(durability("CRCS-", VOUCH_NO, VOUCH_YES));
}

static void only_a_promotion_that_keeps_k_is_foreseen(void **state)
{
	static struct vouch_evidence evidence = { .grant_count = 1 };

	(void)state;
	evidence.claim.kind = VOUCH_KIND_PROMOTION;
	evidence.grants[0].outcome = VOUCH_GRANT_OPEN;
	evidence.grants[0].contract.k = 1;
	assert_false(vouch__is_foreseen(&evidence));
	evidence.offer.contract.k = 1;
	assert_true(vouch__is_foreseen(&evidence));
	evidence.grants[0].contract.k = 2;
	evidence.grants[0].outcome = VOUCH_GRANT_VOID;
	assert_true(vouch__is_foreseen(&evidence));
	evidence.claim.kind = VOUCH_KIND_ACCEPTED_LOSS;
	assert_false(vouch__is_foreseen(&evidence));
}

static void a_promotion_settles_only_the_epochs_before_its_row(void **state)
{
	static struct vouch_evidence evidence = { .grant_count = 1 };

	(void)state;
	evidence.grants[0].epoch = 7;
	evidence.claim.kind = VOUCH_KIND_PROMOTION;
	evidence.nodes[0].probe.epoch = 5;
	assert_int_equal(vouch__settled_epoch(&evidence), 4);
	evidence.nodes[0].probe.epoch = 1;
	assert_int_equal(vouch__settled_epoch(&evidence), 1);
	evidence.claim.kind = VOUCH_KIND_ACCEPTED_LOSS;
	assert_int_equal(vouch__settled_epoch(&evidence), 7);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_journal_confirms_only_the_claim_itself),
		cmocka_unit_test(a_journal_objects_with_any_unknown_grant),
		cmocka_unit_test(
			a_failover_needs_a_majority_or_a_named_exception),
		cmocka_unit_test(an_unforeseen_grant_needs_half_of_the_members),
		cmocka_unit_test(an_assertion_replaces_only_a_silent_member),
		cmocka_unit_test(only_a_promotion_that_keeps_k_is_foreseen),
		cmocka_unit_test(
			a_promotion_settles_only_the_epochs_before_its_row),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
