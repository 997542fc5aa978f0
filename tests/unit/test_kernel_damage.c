/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Damage never lifts a veto (P6-F1). In each golden case with a veto, each
 * record that has a condition becomes malformed: first with its content, and
 * then without it, as a collector leaves it.
 */
#include "tests/unit/evidence_fixture.h"

struct attempt {
	const char *name;
	struct vouch_evidence *evidence;
	struct vouch_verdict *verdict;
	unsigned int tried, lifted;
};

/* An offline member's lost position cannot stop an operator's new history. */
static int is_about_offline_member(const struct attempt *attempt,
				   const struct place *place)
{
	const struct vouch_evidence *evidence = attempt->evidence;

	for (uint32_t i = 0; i < evidence->node_count; i++)
		if (place->base == (const char *)&evidence->nodes[i].noted)
			return evidence->nodes[i].online == VOUCH_NO &&
			       evidence->claim.kind == VOUCH_KIND_ACCEPTED_LOSS;
	return 0;
}

static void decide(struct attempt *attempt, const struct place *place,
		   const char *how)
{
	*(enum vouch_condition *)(void *)(place->base + place->field->offset) =
		VOUCH_MALFORMED;
	vouch__decide(attempt->evidence, attempt->verdict);
	attempt->tried++;
	if (attempt->verdict->permitted != 1)
		return;
	attempt->lifted++;
	print_message("%s: permitted with %s malformed, %s\n", attempt->name,
		      place->path, how);
}

static void record_damage(struct place *place, void *context)
{
	struct attempt *attempt = context;
	const size_t size = place->shape->size;
	char *content;

	if (place->field->type != VOUCH_FIELD_ENUM ||
	    place->field->names != &vouch__names_condition)
		return;
	content = malloc(size);
	assert_non_null(content);
	memcpy(content, place->base, size);
	decide(attempt, place, "with its content");
	if (strcmp(place->field->name, "condition") == 0 &&
	    !is_about_offline_member(attempt, place)) {
		memset(place->base, 0, size);
		decide(attempt, place, "without its content");
	}
	memcpy(place->base, content, size);
	free(content);
}

static void no_damaged_record_lifts_a_veto(void **state)
{
	struct attempt attempt = { .verdict =
					   malloc(sizeof(*attempt.verdict)) };

	(void)state;
	assert_non_null(attempt.verdict);
	for (size_t i = 0; i < case_count; i++) {
		attempt.name = cases[i].name;
		attempt.evidence = evidence_of(&cases[i]);
		vouch__decide(attempt.evidence, attempt.verdict);
		if (attempt.verdict->permitted != 1)
			places_walk(&vouch__evidence_shape,
				    (char *)attempt.evidence, "", record_damage,
				    &attempt);
		free(attempt.evidence);
	}
	free(attempt.verdict);
	assert_true(attempt.tried > 10000);
	assert_int_equal(attempt.lifted, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_damaged_record_lifts_a_veto),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
