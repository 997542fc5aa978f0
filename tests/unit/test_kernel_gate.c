/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Properties of the rules from 690 on. The test changes a few facts of each
 * golden case that states a claim, with a fixed seed, and checks what must hold
 * for any evidence.
 */
#include "tests/unit/evidence_fixture.h"

#include "kernel/contracts/judgement.h"
#include "kernel/proof/proof_site_order.h"

enum {
	PLACES_MAX = 2000,
	ROUNDS = 4000,
	SITE_ROUNDS = 400000,
	CHANGES_MAX = 5
};

/* A fact, and the value to restore after a round. */
struct fact {
	char *at;
	size_t size;
	uint64_t limit; /* above the valid values; 0: any number is valid */
	uint64_t was;
};

static struct fact facts[PLACES_MAX];
static size_t fact_count;
static struct vouch_verdict verdict;
static uint64_t seed = 51;
static unsigned int permits, vetoes, yields, pauses;

static uint64_t random_below(uint64_t limit)
{
	seed = seed * 6364136223846793005U + 1442695040888963407U;
	/* NOLINTNEXTLINE(*DivideZero): no caller passes 0 */
	return (seed >> 33) % limit;
}

static void fact_add(char *at, size_t size, uint64_t limit)
{
	assert_true(fact_count < PLACES_MAX);
	facts[fact_count++] = (struct fact){ at, size, limit, 0 };
}

/* test_kernel_removal covers the facts that only the rules below 690 read. */
static int is_read_by_the_gate(const char *path)
{
	static const char *const skipped[] = { "fencing", "admissions", "tail",
					       "assertions" };

	for (size_t i = 0; i < sizeof(skipped) / sizeof(skipped[0]); i++) {
		if (strncmp(path, skipped[i], strlen(skipped[i])) == 0)
			return 0;
	}
	return strstr(path, "operations") == NULL;
}

static void place_add(struct place *place, void *context)
{
	const struct vouch_field *field = place->field;
	char *at = place->base + field->offset;

	(void)context;
	if (!is_read_by_the_gate(place->path))
		return;
	if (field->type == VOUCH_FIELD_ENUM)
		fact_add(at, 4, field->names->count);
	else if (field->type == VOUCH_FIELD_U32)
		fact_add(at, 4, 0);
	else if (field->type == VOUCH_FIELD_U64 ||
		 field->type == VOUCH_FIELD_ID ||
		 field->type == VOUCH_FIELD_LSN)
		fact_add(at, 8, 0);
	else if (field->type == VOUCH_FIELD_NODE)
		fact_add(at, 1, 4);
	else if (field->type == VOUCH_FIELD_NAME)
		fact_add(at, 1, 2);
	else if (field->type == VOUCH_FIELD_ARRAY ||
		 field->type == VOUCH_FIELD_NODES ||
		 field->type == VOUCH_FIELD_U32S)
		fact_add(place->base + field->count_offset, 4, 4);
}

static uint64_t fact_get(const struct fact *fact)
{
	if (fact->size == 1)
		return *(uint8_t *)fact->at;
	if (fact->size == 4)
		return *(uint32_t *)(void *)fact->at;
	return *(uint64_t *)(void *)fact->at;
}

static void fact_set(const struct fact *fact, uint64_t value)
{
	if (fact->size == 1)
		*(uint8_t *)fact->at = (uint8_t)value;
	else if (fact->size == 4)
		*(uint32_t *)(void *)fact->at = (uint32_t)value;
	else
		*(uint64_t *)(void *)fact->at = value;
}

static void fact_change(struct fact *fact)
{
	const uint64_t was = fact_get(fact);
	const uint64_t values[] = { 0, was + 1, was - 1, random_below(6),
				    UINT64_MAX };

	fact->was = was;
	if (fact->limit != 0 && random_below(12) != 0)
		fact_set(fact, random_below(fact->limit));
	else if (fact->limit != 0)
		fact_set(fact, UINT64_MAX);
	else
		fact_set(fact, values[random_below(5)]);
}

/* P6-F1: a permit needs every required rule, and a veto grants no epoch. */
static void verdict_check(const struct vouch_evidence *evidence)
{
	vouch__decide(evidence, &verdict);
	if (verdict.permitted != 1) {
		vetoes++;
		assert_int_equal(verdict.epoch, 0);
		assert_non_null(vouch__rule_find(verdict.deciding_rule));
		return;
	}
	permits++;
	for (int i = 0; i < verdict.finding_count; i++) {
		const struct vouch_finding *finding = &verdict.findings[i];

		if (finding->rule >= 690)
			assert_int_not_equal(finding->outcome, VOUCH_UNPROVEN);
	}
}

/* P6-A1: only a site with the authority gives way, and only two primaries that
 * dispute the authority pause. */
static void site_check(const struct vouch_sites_facts *site)
{
	const enum vouch_site_step step = vouch__site_step(site);
	const struct vouch_site_branch branch = vouch__site_confirm(site, 77);

	assert_true(branch.named_epoch >= site->other.epoch);
	assert_true(branch.parent == site->own.branch.id);
	if (!vouch__site_has_form(site)) {
		assert_int_equal(step, VOUCH_SITE_STAY);
	} else if (step == VOUCH_SITE_YIELD) {
		yields++;
		assert_int_equal(site->own.role, VOUCH_SITE_HOLDS);
		assert_true(vouch__site_is_replaced(site));
	} else if (step == VOUCH_SITE_PAUSE) {
		pauses++;
		assert_true(vouch__site_is_disputed(site));
		assert_false(vouch__site_is_quiet(site));
	}
}

static void round_run(struct vouch_evidence *evidence, size_t first)
{
	struct fact changed[CHANGES_MAX];
	size_t count = 1 + random_below(CHANGES_MAX);

	for (size_t i = 0; i < count; i++) {
		const size_t from = random_below(2) != 0 ? first : 0;

		changed[i] = facts[from + random_below(fact_count - from)];
		fact_change(&changed[i]);
	}
	verdict_check(evidence);
	site_check(&evidence->site);
	while (count-- > 0)
		fact_set(&changed[count], changed[count].was);
}

static void any_evidence_gets_a_sound_verdict(void **state)
{
	(void)state;
	for (size_t i = 0; i < case_count; i++) {
		struct vouch_evidence *evidence = evidence_of(&cases[i]);
		size_t first = 0;

		fact_count = 0;
		places_walk(&vouch__evidence_shape, (char *)evidence, "",
			    place_add, NULL);
		/* Half of the changes go to the facts from the claim on. */
		while (facts[first].at < (char *)&evidence->claim)
			first++;
		for (int round = 0; round < ROUNDS &&
				    evidence->claim.kind != VOUCH_KIND_UNSTATED;
		     round++)
			round_run(evidence, first);
		free(evidence);
	}
	assert_true(permits > 1000 && vetoes > 1000);
	assert_true(yields > 0 && pauses > 0);
}

static void site_facts_draw(void)
{
	for (size_t i = 0; i < fact_count; i++)
		if (facts[i].size == 8 || facts[i].limit > 0)
			fact_set(&facts[i],
				 random_below(facts[i].size == 8
						      ? 4
						      : facts[i].limit));
}

/* The order of two sites depends on many facts at once, so each round draws
 * all of them from a few values. */
static void any_two_sites_get_a_sound_verdict(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("site-loss"));
	struct vouch_sites_facts *site = &evidence->site;
	size_t kept = 0;

	(void)state;
	fact_count = permits = 0;
	places_walk(&vouch__evidence_shape, (char *)evidence, "", place_add,
		    NULL);
	for (size_t i = 0; i < fact_count; i++)
		if (facts[i].at >= (char *)site &&
		    facts[i].at < (char *)(site + 1))
			facts[kept++] = facts[i];
	fact_count = kept;
	for (int round = 0; round < SITE_ROUNDS; round++) {
		site_facts_draw();
		site->condition = VOUCH_PRESENT;
		site->peer_count = 1;
		site->ahead = VOUCH_NO_NODE;
		/* Otherwise rule 763 would hide the rules after it. */
		site->witnesses.members = site->witnesses.count =
			round % 4 != 0;
		if (round % 8 != 0)
			site->newer = VOUCH_NO_NODE;
		evidence->claim.kind = VOUCH_KIND_SITE_JOIN + random_below(5);
		verdict_check(evidence);
		site_check(site);
		assert_true(vouch__site_first_epoch(evidence) >
			    site->own.epoch);
	}
	assert_true(permits > 1000);
	free(evidence);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(any_evidence_gets_a_sound_verdict),
		cmocka_unit_test(any_two_sites_get_a_sound_verdict),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
