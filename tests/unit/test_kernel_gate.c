/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Properties of the rules from 690 on. The test changes a few facts of each
 * golden case that states a claim, with a fixed seed, and checks what must hold
 * for any evidence.
 */
#include "tests/unit/evidence_fixture.h"

#include "kernel/gate.h"
#include "kernel/site_order.h"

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

/* Only the second node of the standby site has answered recently. */
static struct vouch_sites_facts followed_site(void)
{
	return (struct vouch_sites_facts){
		.condition = VOUCH_PRESENT,
		.own = { .role = VOUCH_SITE_HOLDS, .epoch = 5 },
		.other = { .role = VOUCH_SITE_FOLLOWS,
			   .epoch = 4,
			   .cession = VOUCH_CESSION_SEALED },
		.newer = VOUCH_NO_NODE,
		.peer_count = 2,
		.peers[1] = { .fresh = VOUCH_YES, .epoch = 4 },
	};
}

/* P6-A1: each node of the other site counts, and no unused element does. */
static void every_node_of_the_other_site_counts(void **state)
{
	struct vouch_sites_facts site = followed_site();

	(void)state;
	site.peers[2].wal_epoch = 6;
	site.peers[2].confirming = VOUCH_YES;
	site.peers[1].wal_epoch = 5;
	assert_int_equal(vouch__site_step(&site), VOUCH_SITE_TRUST);
	site.peers[1].wal_epoch = 6;
	assert_int_equal(vouch__site_step(&site), VOUCH_SITE_STAY);

	site = followed_site();
	site.peers[1].confirming = VOUCH_YES;
	assert_int_equal(vouch__site_step(&site), VOUCH_SITE_STAY);

	site = followed_site();
	site.peers[1].writable = VOUCH_YES;
	site.peers[1].role = site.other.role = VOUCH_SITE_HOLDS;
	assert_false(vouch__site_is_replaced(&site));
	site.other.epoch = 6;
	assert_true(vouch__site_is_replaced(&site));

	site = followed_site();
	assert_false(vouch__site_supersedes(&site.other, &site.other));
}

/* P6-F1 */
static void the_facts_of_two_sites_have_limits(void **state)
{
	struct vouch_sites_facts site = followed_site();
	uint64_t *const epochs[] = { &site.own.epoch, &site.other.epoch,
				     &site.sealer.epoch, &site.wal_epoch };

	(void)state;
	site.peers[1].epoch++;
	assert_false(vouch__site_has_form(&site));
	site.peers[1].epoch--;
	site.peer_count = VOUCH_NODES_MAX;
	for (size_t i = 0; i < sizeof(epochs) / sizeof(epochs[0]); i++) {
		*epochs[i] = VOUCH_SITE_EPOCH_MAX;
		assert_false(vouch__site_has_form(&site));
		*epochs[i] = VOUCH_SITE_EPOCH_MAX - 1;
		assert_true(vouch__site_has_form(&site));
	}
}

/* Returns the first rule from 690 on that does not hold, or 0. */
static unsigned int vetoing_rule(struct vouch_evidence *evidence)
{
	vouch__decide(evidence, &verdict);
	for (int i = 0; i < verdict.finding_count; i++)
		if (verdict.findings[i].rule >= 690 &&
		    verdict.findings[i].outcome == VOUCH_UNPROVEN)
			return verdict.findings[i].rule;
	return 0;
}

/* P6-S1: a standby on a later timeline has more WAL if it left the candidate's
 * timeline after the candidate's end. */
static void a_loss_sees_wal_on_a_later_timeline(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("loss-accepted"));
	struct vouch_probe *other = &evidence->nodes[2].probe;
	const uint64_t end = evidence->branch.directory.end_lsn;

	(void)state;
	evidence->branch.old_timeline = other->timeline = 2;
	other->condition = VOUCH_PRESENT;
	other->order = evidence->before.order + 1;
	other->in_recovery = VOUCH_YES;
	other->replayed_lsn = end + 0x1000;
	other->history_count = 1;
	other->history[0] = (struct vouch_switch){ 1, end + 8 };
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_FURTHEST);
	other->history[0].end_lsn = end - 8;
	assert_int_equal(vetoing_rule(evidence), 0);
	other->timeline = 1;
	other->history_count = 0;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_FURTHEST);
	other->replayed_lsn = end;
	assert_int_equal(vetoing_rule(evidence), 0);
	evidence->branch.directory.end_lsn = UINT64_MAX;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_CONFIRMED);
	free(evidence);
}

/* P6-S1: a contract with k = 0 makes rule 700 ask for more, until its epoch has
 * ended. */
static void only_a_current_contract_needs_more_witnesses(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("history-abandoned-journal"));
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

/* P6-S1: a confirmation gives up only the unrelated history that it names. */
static void a_loss_gives_up_no_unnamed_history(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("loss-accepted"));
	struct vouch_history_facts *history = &evidence->history;

	(void)state;
	history->record_count = 1;
	history->records[0] =
		(struct vouch_history_record){ 77, 1, VOUCH_SOURCE_JOURNAL, 2,
					       VOUCH_NO };
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_HISTORY_KNOWN);
	history->given_up = evidence->branch.confirmation.other_history = 77;
	assert_int_equal(vetoing_rule(evidence), 0);
	free(evidence);
}

/* P6-S1: only a position on the same timeline can be compared. */
static void an_upgrade_compares_one_timeline(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("upgrade-of-the-last-primary"));
	struct vouch_branch_facts *branch = &evidence->branch;
	struct vouch_noted *noted = &evidence->nodes[0].noted;

	(void)state;
	branch->old_timeline = 2;
	*noted = (struct vouch_noted){ .condition = VOUCH_PRESENT,
				       .timeline = 1,
				       .lsn = branch->source.end_lsn };
	assert_int_equal(vetoing_rule(evidence), 0);
	noted->lsn++;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_SOURCE);
	noted->timeline = 2;
	assert_int_equal(vetoing_rule(evidence), 0);

	branch->nodes[0].was_upgraded = VOUCH_YES;
	branch->directory.end_lsn = branch->upgrade.converted_lsn;
	branch->directory.timeline = 1;
	assert_true(vouch__has_old_commits(evidence));
	branch->directory.timeline = 2;
	assert_false(vouch__has_old_commits(evidence));
	branch->upgrade.sealed_timeline = 0;
	assert_true(vouch__has_old_commits(evidence));
	free(evidence);
}

/* P6-S1: a weaker contract in the WAL needs more witnesses, and the ring of a
 * crash is only one with the same leader. */
static void witnesses_follow_the_contract_and_the_ring(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("witness-two-of-three"));

	(void)state;
	assert_int_equal(vetoing_rule(evidence), 0);
	evidence->contracts[0].contract.k = 0;
	assert_false(vouch__witness_rules(evidence, &verdict));

	evidence->witnesses.nodes[0].uninterrupted = VOUCH_YES;
	evidence->fencing.timer = VOUCH_UNKNOWN;
	evidence->own.ended_ring = evidence->after.ring_seq;
	evidence->own.ended_leader = evidence->after.ring_leader + 1;
	assert_false(vouch__witness_rules(evidence, &verdict));
	evidence->own.ended_leader--;
	assert_true(vouch__witness_rules(evidence, &verdict));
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
	other->in_recovery = VOUCH_NO;
	assert_false(vouch__witness_rules(evidence, &verdict));
	free(evidence);
}

/* P6-F1 */
static void no_part_of_the_rules_passes_malformed_evidence(void **state)
{
	struct vouch_evidence *evidence = evidence_new();

	(void)state;
	assert_false(vouch__form_holds(evidence, &verdict));
	assert_false(vouch__view_holds(evidence, &verdict));
	assert_false(vouch__exclusion_holds(evidence, &verdict));
	free(evidence);
}

/* P6-F1: a finding that does not fit into the verdict vetoes. */
static void a_full_verdict_permits_nothing(void **state)
{
	const struct vouch_judgement holds =
		vouch__holds(VOUCH_R_SITE_FORM_OK, VOUCH_NO_NODE, 0, 0);

	(void)state;
	memset(&verdict, 0, sizeof(verdict));
	assert_true(vouch__rule_apply(&verdict, VOUCH_RULE_SITE_FORM, holds));
	verdict.finding_count = VOUCH_FINDINGS_MAX;
	assert_false(vouch__rule_apply(&verdict, VOUCH_RULE_SITE_FORM, holds));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(any_evidence_gets_a_sound_verdict),
		cmocka_unit_test(any_two_sites_get_a_sound_verdict),
		cmocka_unit_test(every_node_of_the_other_site_counts),
		cmocka_unit_test(the_facts_of_two_sites_have_limits),
		cmocka_unit_test(a_loss_sees_wal_on_a_later_timeline),
		cmocka_unit_test(only_a_current_contract_needs_more_witnesses),
		cmocka_unit_test(a_loss_gives_up_no_unnamed_history),
		cmocka_unit_test(an_upgrade_compares_one_timeline),
		cmocka_unit_test(witnesses_follow_the_contract_and_the_ring),
		cmocka_unit_test(
			no_part_of_the_rules_passes_malformed_evidence),
		cmocka_unit_test(a_writable_node_is_no_witness),
		cmocka_unit_test(a_full_verdict_permits_nothing),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
