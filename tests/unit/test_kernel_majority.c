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

/*
 * One letter for each member. C confirms with an intact journal, and R without
 * one. S is silent, O objects, and A is asserted down. U has no records. The
 * members n, u and s are on no list: n confirms, u has no records, and s is
 * silent.
 */
static enum vouch_durability durability(const char *members,
					enum vouch_answer is_overdue)
{
	struct vouch_storage storage = { .is_overdue = is_overdue };

	for (; *members; members++) {
		struct vouch_member_storage *it =
			&storage.members[storage.count++];

		if (strchr("CRn", *members))
			it->journal = VOUCH_JOURNAL_CONFIRMS;
		if (*members == 'O')
			it->journal = VOUCH_JOURNAL_OBJECTS;
		if (strchr("CSO", *members))
			it->is_intact = VOUCH_YES;
		if (*members == 'A')
			it->asserted = VOUCH_YES;
		if (strchr("Uu", *members))
			it->has_no_records = VOUCH_YES;
		if (strchr("nus", *members))
			it->only_stores = VOUCH_YES;
	}
	return vouch__durability_judge(&storage);
}

static void a_grant_needs_a_majority_or_every_member(void **state)
{
	static const struct {
		const char *members;
		enum vouch_durability expected;
	} rows[] = {
		{ "", VOUCH_NOT_DURABLE },
		{ "CS", VOUCH_DURABLE_TWO_MEMBERS },
		{ "CCS", VOUCH_DURABLE_MAJORITY },
		{ "CCO", VOUCH_DURABLE_MAJORITY },
		{ "CCCSS", VOUCH_DURABLE_MAJORITY },
		{ "CSS", VOUCH_NOT_DURABLE },
		{ "COS", VOUCH_NOT_DURABLE },
		{ "CCSS", VOUCH_NOT_DURABLE },
		{ "CRS", VOUCH_NOT_DURABLE },
		{ "CUS", VOUCH_NOT_DURABLE },
		{ "CSA", VOUCH_NOT_DURABLE },
		{ "CUU", VOUCH_DURABLE_EVERY_MEMBER },
		{ "CRU", VOUCH_DURABLE_EVERY_MEMBER },
		{ "CRO", VOUCH_NOT_DURABLE },
		{ "CCSn", VOUCH_DURABLE_MAJORITY },
		{ "CCSu", VOUCH_DURABLE_MAJORITY },
		{ "CCSs", VOUCH_NOT_DURABLE },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		if (durability(rows[i].members, VOUCH_UNKNOWN) !=
		    rows[i].expected)
			fail_msg("wrong result for \"%s\"", rows[i].members);
}

static void an_assertion_replaces_only_a_silent_member(void **state)
{
	(void)state;
	assert_int_equal(durability("CSA", VOUCH_YES), VOUCH_DURABLE_ASSERTED);
	assert_int_equal(durability("CUUUA", VOUCH_YES),
			 VOUCH_DURABLE_ASSERTED);
	assert_false(durability("COA", VOUCH_YES));
	assert_false(durability("CSS", VOUCH_YES));
	assert_false(durability("CRASS", VOUCH_YES));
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
		cmocka_unit_test(a_grant_needs_a_majority_or_every_member),
		cmocka_unit_test(an_assertion_replaces_only_a_silent_member),
		cmocka_unit_test(
			a_promotion_settles_only_the_epochs_before_its_row),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
