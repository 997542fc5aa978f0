/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which claims gave no authority (lib/kernel/claims.c), and what the document
 * keeps of them. */
#include "tests/unit/evidence_fixture.h"

#include "evidence/judged_records.h"
#include "kernel/proof/proof_void.h"
/* tests/unit/coverage and the mutants build each test from one file. */
#include "tests/simulator/judge/provable.c"

static unsigned seed;

static uint32_t draw(uint32_t count)
{
	return (uint32_t)rand_r(&seed) % count;
}

/* Few epochs and holders, so that claims often collide. */
static void records_draw(struct vouch_evidence *evidence)
{
	struct vouch_probe *own = &evidence->nodes[1].probe;

	evidence->manager =
		draw(2) ? VOUCH_MANAGER_PACEMAKER : VOUCH_MANAGER_NONE;
	evidence->node_count = draw(20) ? 3 : 1;
	evidence->seal.epoch = draw(8);
	own->epoch = 1 + draw(3);
	own->epoch_timeline = own->timeline + (draw(8) == 0);
	evidence->admissions[1].incarnation[0] = draw(8) ? 'i' : 'x';
	evidence->read_grant_count = 0;
	evidence->grant_count = 1 + draw(6);
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		grant->source = VOUCH_SOURCE_CLUSTER + draw(3);
		grant->epoch = 1 + draw(4);
		grant->holder = (uint8_t)draw(3);
		grant->outcome = draw(2) ? VOUCH_GRANT_VOID : draw(5);
		grant->follows = draw((uint32_t)grant->epoch);
		VOUCH_PRINT(grant->incarnation, "%c%d", draw(8) ? 'i' : 'x',
			    grant->holder + 1);
	}
}

static void the_second_statement_agrees(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("rival-open"));
	int omitted = 0, voided = 0, raised = 0, missed = 0;

	(void)state;
	for (unsigned round = 0; round < 100000; round++) {
		seed = round;
		records_draw(evidence);
		for (uint32_t g = 0; g < evidence->grant_count; g++) {
			const struct vouch_claim_standing standing =
				vouch__claim_standing(evidence, g);

			if (!standing_is_right(evidence, g, &standing))
				fail_msg("seed %u, grant %u", round, g);
			omitted |= standing.is_omitted;
			missed |= standing.has_missed_rival;
			voided |=
				standing.outcome != evidence->grants[g].outcome;
			raised |=
				standing.follows != evidence->grants[g].follows;
		}
	}
	assert_true(omitted && voided && raised && missed);
	free(evidence);
}

/* Otherwise the next grant would use that epoch again. */
static void no_epoch_disappears(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("rival-open"));

	(void)state;
	for (unsigned round = 0; round < 50000; round++) {
		seed = round;
		records_draw(evidence);
		vouch__claims_judge(evidence);
		VOUCH_EACH (read, evidence->read_grants,
			    evidence->read_grant_count)
			assert_true(
				vouch__grant_of(evidence, read->epoch).known);
	}
	free(evidence);
}

static char *encoded(const struct vouch_evidence *evidence)
{
	size_t length;
	char *text;

	assert_int_equal(
		vouch__evidence_encode(evidence, &text, &length, VOUCH_IGNORED),
		VOUCH_OK);
	return text;
}

static void document_is(const struct vouch_evidence *evidence, int is_as_read,
			const char *part, int has_part)
{
	char *text = encoded(evidence);

	assert_int_equal(strstr(text, "\"as_read\"") != NULL, is_as_read);
	assert_int_equal(strstr(text, part) != NULL, has_part);
	free(text);
}

static void the_document_has_the_void_claim(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("rival-open"));

	(void)state;
	assert_int_equal(vouch__grant_of(evidence, 2).outcome,
			 VOUCH_GRANT_OPEN);
	document_is(evidence, 1, "\"void\"", 1);
	/* The document of a what-if must have the supposed contract. */
	evidence->grants[0].contract.method = VOUCH_METHOD_FIRST;
	document_is(evidence, 0, "\"first\"", 1);
	document_is(evidence, 0, "\"void\"", 0);
	free(evidence);
}

static void the_document_has_the_row_of_a_former_setup(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("rival-row-of-a-former-setup"));
	struct vouch_evidence *as_read;

	(void)state;
	assert_int_equal(evidence->nodes[2].probe.epoch, 1);
	assert_int_equal(
		vouch__records_as_read(evidence, &as_read, VOUCH_IGNORED),
		VOUCH_OK);
	assert_non_null(as_read);
	assert_int_equal(as_read->nodes[2].probe.epoch, 4);
	free(as_read);
	free(evidence);
}

/* An earlier release rejects a field that it does not know. */
static void an_ordinary_document_has_no_new_field(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("rival-both-open"));

	(void)state;
	document_is(evidence, 0, "\"open\"", 1);
	free(evidence);
}

static void each_condition_of_a_void_row_counts(void **state)
{
	static const struct vouch_history adopted = {
		.first_epoch = 1, .system_id = 7, .timeline = 4, .lsn = 900
	};
	static const struct vouch_probe behind = { .in_recovery = VOUCH_YES,
						   .system_id = 7,
						   .timeline = 4,
						   .replayed_lsn = 900,
						   .epoch = 3 };
	static struct vouch_probe probes[6];
	struct vouch_history child = adopted;

	(void)state;
	assert_true(vouch__row_is_void(&adopted, &behind));
	child.first_epoch = 2;
	assert_false(vouch__row_is_void(&child, &behind));
	VOUCH_EACH (probe, probes, VOUCH_COUNT(probes))
		*probe = behind;
	probes[0].epoch = 0;
	probes[1].in_recovery = VOUCH_UNKNOWN;
	probes[2].system_id = 8;
	probes[3].timeline = 5;
	probes[4].replayed_lsn = 0;
	probes[5].replayed_lsn = 901;
	VOUCH_EACH (probe, probes, VOUCH_COUNT(probes))
		assert_false(vouch__row_is_void(&adopted, probe));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_second_statement_agrees),
		cmocka_unit_test(no_epoch_disappears),
		cmocka_unit_test(the_document_has_the_void_claim),
		cmocka_unit_test(the_document_has_the_row_of_a_former_setup),
		cmocka_unit_test(an_ordinary_document_has_no_new_field),
		cmocka_unit_test(each_condition_of_a_void_row_counts),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
