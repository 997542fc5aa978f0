/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: what a recorded WAL position shows about a member's response. */
#include "tests/unit/evidence_fixture.h"

#include "kernel/contracts/positions.h"
#include "kernel/intact.h"
#include "kernel/proof/proof_interruption.h"
#include "kernel/proof/proof_members.h"
#include "kernel/proof/proof_publications.h"
#include "kernel/proof/proof_witness.h"

#define NOTED(name, at, position)                                              \
	(&(struct vouch_noted){ .condition = VOUCH_PRESENT,                    \
				.incarnation = name,                           \
				.timeline = at,                                \
				.lsn = position })
#define AFTER_B(at, position)                                                  \
	(&(struct vouch_noted){ .condition = VOUCH_PRESENT,                    \
				.incarnation = "c",                            \
				.before = "b",                                 \
				.timeline = at,                                \
				.lsn = position })

static const struct vouch_noted absent;
static const struct vouch_noted damaged = { .condition = VOUCH_MALFORMED };
static const struct vouch_probe probe = { .condition = VOUCH_PRESENT,
					  .incarnation = "b",
					  .timeline = 2,
					  .history_count = 1,
					  .history = { { 1, 50 } },
					  .replayed_lsn = 100 };

/* Returns true if the kernel takes the journal of this witness for lost. */
static int loses_journal(const struct vouch_node *node)
{
	static struct vouch_evidence it = { .node_count = 1,
					    .witnesses.nodes[0].journal =
						    VOUCH_YES };

	it.nodes[0] = *node;
	it.nodes[0].probe.log_exhausted = VOUCH_YES;
	return vouch__node_judge(&it, 0).journal == VOUCH_NO;
}

static int forgets_former(struct vouch_evidence *it,
			  const struct vouch_noted *own,
			  const struct vouch_noted *seen)
{
	it->node_count = 1;
	it->witnesses.nodes[0].journal = VOUCH_YES;
	it->former[0] = (struct vouch_former_positions){ *own, *seen };
	return vouch__node_judge(it, 0).journal == VOUCH_NO;
}

static void the_stronger_objection_prevails(void **state)
{
	const struct vouch_noted *const rising[] = {
		&absent,
		NOTED("a", 1, 40),
		NOTED("a", 2, 30),
		NOTED("b", 2, 90),
		NOTED("b", 2, 100),
		NOTED("b", 2, 101),
		NOTED("c", 2, 102),
		&damaged,
	};
	const size_t count = sizeof(rising) / sizeof(*rising);

	(void)state;
	for (size_t i = 0; i < count; i++)
		for (size_t j = 0; j < count; j++)
			assert_int_equal(vouch__record_prevails(
						 rising[i], rising[j], &probe),
					 i > j);
	assert_int_equal(vouch__objection(NOTED("b", 2, 100), &probe),
			 VOUCH_OBJECTION_REACHED);
	assert_int_equal(vouch__objection(NOTED("b", 2, 101), &probe),
			 VOUCH_OBJECTION_LOST_WAL);
}

static void only_another_incarnation_outdates_a_publication(void **state)
{
	(void)state;
	assert_false(vouch__publication_is_outdated(&damaged, &probe));
	assert_false(vouch__publication_is_outdated(NOTED("b", 1, 1), &probe));
	assert_true(vouch__publication_is_outdated(NOTED("a", 3, 500), &probe));
	assert_true(vouch__publication_is_outdated(AFTER_B(1, 500), &probe));
	assert_true(vouch__publication_is_outdated(AFTER_B(2, 99), &probe));
	assert_false(vouch__publication_is_outdated(AFTER_B(2, 100), &probe));
	assert_false(vouch__publication_is_outdated(AFTER_B(3, 1), &probe));
}

static void a_rollback_needs_a_record_of_that_incarnation(void **state)
{
	static struct vouch_node node;
	const struct {
		const struct vouch_noted *record;
		int expected;
	} rows[] = {
		{ &absent, 0 },
		{ &damaged, 1 },
		{ NOTED("", 2, 1), 1 },
		{ NOTED("b", 2, 100), 0 },
		{ NOTED("b", 2, 101), 1 },
		{ AFTER_B(2, 1), 1 },
		{ NOTED("a", 2, 101), 0 },
	};

	(void)state;
	node.probe = probe;
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		node.noted = *rows[i].record;
		assert_int_equal(loses_journal(&node), rows[i].expected);
	}
	node.noted = damaged;
	node.probe.incarnation[0] = '\0';
	assert_false(loses_journal(&node));
	node.probe.condition = VOUCH_ABSENT;
	assert_false(loses_journal(&node));
}

static void a_new_incarnation_does_not_hide_an_older_journal(void **state)
{
	static struct vouch_evidence it;
	const struct vouch_noted *own = NOTED("a", 2, 10);
	const struct vouch_noted *seen = NOTED("a", 2, 20);

	(void)state;
	assert_false(forgets_former(&it, own, seen));
	it.nodes[0].probe = probe;
	assert_true(forgets_former(&it, own, seen));
	assert_false(forgets_former(&it, seen, own));
	assert_false(forgets_former(&it, &absent, seen));
	assert_true(forgets_former(&it, &damaged, seen));
	assert_false(forgets_former(&it, NOTED("a", 0, 0), seen));
	it.nodes[0].noted = *seen;
	assert_false(forgets_former(&it, seen, own));
	it.nodes[0].noted = damaged;
	assert_true(forgets_former(&it, seen, own));
	it.witnesses.nodes[0].uninterrupted = VOUCH_YES;
	assert_false(forgets_former(&it, own, seen));
	it.witnesses.nodes[0].uninterrupted = VOUCH_NO;
	it.admission_count = 1;
	it.admissions[0] =
		(struct vouch_admission){ .serial = 1, .incarnation = "b" };
	assert_false(forgets_former(&it, own, seen));
}

static void the_document_has_the_former_positions(void **state)
{
	static struct vouch_evidence it, decoded;
	char *text;
	size_t length;

	(void)state;
	it = (struct vouch_evidence){ .format = VOUCH_EVIDENCE_FORMAT,
				      .node_count = 1,
				      .nodes = { { .name = "n1" } },
				      .witnesses.count = 1,
				      .former_count = 1 };
	it.nodes[0].probe = probe;
	it.witnesses.nodes[0].journal = VOUCH_YES;
	it.former[0].own = *NOTED("a", 2, 10);
	it.former[0].seen = *NOTED("a", 2, 10);
	assert_true(vouch__journal_is_intact(&it, 0));
	it.former[0].seen.lsn++;
	assert_false(vouch__journal_is_intact(&it, 0));

	assert_int_equal(vouch__evidence_encode(&it, &text, &length, NULL), 0);
	assert_null(strstr(text, "\"no\""));
	assert_int_equal(vouch__evidence_decode(text, length, &decoded, NULL),
			 0);
	assert_false(vouch__journal_is_intact(&decoded, 0));
	free(text);
}

/* Applies one change to `it`, and takes it back. */
#define NEEDS_WITH(field, value, expected)                                     \
	do {                                                                   \
		const __typeof__(it.field) before = it.field;                  \
                                                                               \
		it.field = value;                                              \
		assert_int_equal(vouch__needs_publications(&it), expected);    \
		it.field = before;                                             \
	} while (0)

static void only_a_failover_needs_the_publications(void **state)
{
	static struct vouch_evidence it = {
		.node_count = 2,
		.nodes = { { .online = VOUCH_YES }, { .online = VOUCH_YES } },
		.grant_count = 1,
		.grants = { { .epoch = 2, .outcome = VOUCH_GRANT_DONE } },
		.seal.epoch = 2,
	};

	(void)state;
	assert_true(vouch__needs_publications(&it));
	NEEDS_WITH(nodes[1].online, VOUCH_NO, 0);
	NEEDS_WITH(nodes[1].probe.in_recovery, VOUCH_NO, 0);

	it.seal.unbroken = VOUCH_YES;
	assert_false(vouch__needs_publications(&it));
	NEEDS_WITH(grants[0].epoch, 3, 1);
	NEEDS_WITH(tail.record_lsn, 1, 1);
	NEEDS_WITH(tail.record_crc, 1, 1);

	it.seal.unbroken = VOUCH_NO;
	it.witnesses.nodes[0].uninterrupted = VOUCH_YES;
	assert_false(vouch__needs_publications(&it));
	NEEDS_WITH(grants[0].outcome, VOUCH_GRANT_OPEN, 1);
	NEEDS_WITH(grants[0].holder, 1, 1);
}

static void a_stopped_standby_shows_its_rollback(void **state)
{
	struct vouch_node node = { .stopped = { .condition = VOUCH_PRESENT,
						.incarnation = "b",
						.timeline = 2,
						.end_lsn = 100 } };

	(void)state;
	node.noted = *NOTED("b", 2, 100);
	assert_false(loses_journal(&node));
	node.noted = *NOTED("b", 2, 101);
	assert_true(loses_journal(&node));
	node.noted = *AFTER_B(2, 90);
	assert_true(loses_journal(&node));
	node.noted = *NOTED("a", 2, 101);
	assert_false(loses_journal(&node));
	node.noted = damaged;
	assert_true(loses_journal(&node));
}

static void a_later_position_contradicts_a_seal(void **state)
{
	static struct vouch_evidence it = {
		.seal = { .incarnation = "b", .timeline = 2 },
		.tail.end_lsn = 100,
	};
	const struct vouch_noted *const harmless[] = {
		&absent,
		NOTED("b", 2, 100),
		NOTED("b", 1, 101),
		NOTED("a", 2, 101),
	};

	(void)state;
	for (size_t i = 0; i < sizeof(harmless) / sizeof(*harmless); i++) {
		it.nodes[0].noted = *harmless[i];
		assert_false(vouch__seal_is_contradicted(&it));
	}
	it.nodes[0].noted = damaged;
	assert_true(vouch__seal_is_contradicted(&it));
	it.nodes[0].noted = *NOTED("b", 2, 101);
	assert_true(vouch__seal_is_contradicted(&it));
	it.witnesses.nodes[0].uninterrupted = VOUCH_YES;
	assert_false(vouch__seal_is_contradicted(&it));
	it.seal.node = VOUCH_NO_NODE;
	assert_false(vouch__seal_is_contradicted(&it));
}

static void half_of_the_members_rule_out_a_successor(void **state)
{
	(void)state;
	assert_true(vouch__may_have_successor(3, 2, 1, VOUCH_NO));
	assert_true(vouch__may_have_successor(3, 2, 1, VOUCH_UNKNOWN));
	assert_true(vouch__may_have_successor(5, 4, 2, VOUCH_NO));
	assert_false(vouch__may_have_successor(3, 2, 1, VOUCH_YES));
	assert_false(vouch__may_have_successor(3, 3, 1, VOUCH_NO));
	assert_false(vouch__may_have_successor(4, 3, 2, VOUCH_NO));
	assert_false(vouch__may_have_successor(2, 1, 0, VOUCH_NO));
}

static void another_incarnation_objects_only_if_it_was_ahead(void **state)
{
	struct vouch_noted other = { .condition = VOUCH_PRESENT,
				     .incarnation = "a",
				     .timeline = 3,
				     .lsn = 10 };

	(void)state;
	assert_int_equal(vouch__objection(&other, &probe),
			 VOUCH_OBJECTION_LOST_WAL);
	other.timeline = 2;
	assert_int_equal(vouch__objection(&other, &probe),
			 VOUCH_OBJECTION_EARLIER_INCARNATION);
	other.lsn = 200;
	assert_int_equal(vouch__objection(&other, &probe),
			 VOUCH_OBJECTION_LOST_WAL);
	other.timeline = 1;
	assert_int_equal(vouch__objection(&other, &probe),
			 VOUCH_OBJECTION_EARLIER_INCARNATION);
	other.before[0] = 'b';
	assert_int_equal(vouch__objection(&other, &probe),
			 VOUCH_OBJECTION_LOST_WAL);
}

static void a_grant_concerns_its_holder_and_its_standbys(void **state)
{
	struct vouch_evidence *it = evidence_new();

	(void)state;
	it->grant_count = 1;
	it->grants[0] =
		(struct vouch_grant){ .epoch = 2,
				      .outcome = VOUCH_GRANT_DONE,
				      .contract = { .member_count = 1,
						    .members = { 1 } } };
	assert_true(vouch__takes_part(it, 0, 0));
	assert_true(vouch__takes_part(it, 0, 1));
	assert_false(vouch__takes_part(it, 0, 2));
	assert_false(vouch__is_disowned(it, 0));
	it->grants[0].outcome = VOUCH_GRANT_DISOWNED;
	assert_true(vouch__is_disowned(it, 0));
	free(it);
}

static int is_witnessed(const struct vouch_evidence *evidence)
{
	struct vouch_verdict verdict = { 0 };

	return vouch__witness_rules(evidence, &verdict);
}

static void an_operator_gives_up_the_unknown_grants(void **state)
{
	struct vouch_evidence *it = evidence_of(
		case_find("witness-uninterrupted-beside-a-reinstalled-voter"));

	(void)state;
	assert_false(is_witnessed(it));
	it->claim.kind = VOUCH_KIND_ACCEPTED_LOSS;
	assert_true(is_witnessed(it));
	assert_true(vouch__journal_is_intact(it, 0));
	it->claim.kind = VOUCH_KIND_RESTORE;
	assert_true(is_witnessed(it));
	assert_true(vouch__journal_is_intact(it, 0));
	free(it);
}

static void an_unknown_list_needs_an_uninterrupted_witness(void **state)
{
	struct vouch_evidence *it = evidence_of(case_find(
		"witness-uninterrupted-standby-of-an-asynchronous-primary"));

	(void)state;
	for (uint32_t i = 0; i < it->node_count; i++)
		it->witnesses.nodes[i].removed = VOUCH_YES;
	assert_true(is_witnessed(it));
	for (uint32_t i = 0; i < it->node_count; i++)
		it->witnesses.nodes[i].uninterrupted = VOUCH_NO;
	assert_false(is_witnessed(it));
	free(it);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_document_has_the_former_positions),
		cmocka_unit_test(only_a_failover_needs_the_publications),
		cmocka_unit_test(a_stopped_standby_shows_its_rollback),
		cmocka_unit_test(a_later_position_contradicts_a_seal),
		cmocka_unit_test(half_of_the_members_rule_out_a_successor),
		cmocka_unit_test(the_stronger_objection_prevails),
		cmocka_unit_test(
			only_another_incarnation_outdates_a_publication),
		cmocka_unit_test(a_rollback_needs_a_record_of_that_incarnation),
		cmocka_unit_test(
			a_new_incarnation_does_not_hide_an_older_journal),
		cmocka_unit_test(
			another_incarnation_objects_only_if_it_was_ahead),
		cmocka_unit_test(a_grant_concerns_its_holder_and_its_standbys),
		cmocka_unit_test(an_operator_gives_up_the_unknown_grants),
		cmocka_unit_test(
			an_unknown_list_needs_an_uninterrupted_witness),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
