/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Single conditions of the rules that no golden case decides. */
#include "tests/unit/evidence_fixture.h"

#include "kernel/contracts/judgement.h"
#include "kernel/proof/proof_site_order.h"

static struct vouch_verdict verdict;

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

static int history_holds(const struct vouch_evidence *evidence)
{
	verdict.finding_count = 0;
	return vouch__history_rules(evidence, &verdict);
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
	other->history[0] = (struct vouch_switch){ 1, end + 1 };
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_FURTHEST);
	other->condition = VOUCH_STALE;
	assert_int_equal(vetoing_rule(evidence), 0);
	other->condition = VOUCH_PRESENT;
	other->history[0].end_lsn = end;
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
	evidence->claim.kind = VOUCH_KIND_RESTORE;
	assert_true(history_holds(evidence));
	evidence->claim.kind = VOUCH_KIND_UPGRADE_BACK;
	assert_false(history_holds(evidence));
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

/* P6-F1 */
static void no_part_of_the_rules_passes_malformed_evidence(void **state)
{
	struct vouch_evidence *evidence = evidence_new();

	(void)state;
	verdict.permitted = 1;
	verdict.epoch = 7;
	assert_false(vouch__form_holds(evidence, &verdict));
	assert_int_equal(verdict.permitted, 0);
	assert_int_equal(verdict.epoch, 0);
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
	assert_int_equal(verdict.deciding_rule, VOUCH_RULE_SITE_FORM);
	assert_int_equal(verdict.finding_count, VOUCH_FINDINGS_MAX);
}

/* P6-F1 */
static void the_facts_of_histories_have_limits(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("history-one"));

	(void)state;
	for (int i = 2; i < VOUCH_HISTORY_RECORDS_MAX; i++)
		evidence->history.records[i] = evidence->history.records[1];
	evidence->history.record_count = VOUCH_HISTORY_RECORDS_MAX;
	evidence->history.member_count = evidence->node_count = VOUCH_NODES_MAX;
	assert_true(history_holds(evidence));
	evidence->history.member_count = ++evidence->node_count;
	assert_false(history_holds(evidence));
	free(evidence);
}

/* P6-S1: a journal is outvoted only by more than half of the members. They must
 * name the present history, and the candidate must be one of them. */
static void only_a_majority_outvotes_a_journal(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("history-outvoted-journal"));
	struct vouch_history_facts *history = &evidence->history;
	struct vouch_history_member *members = history->members;
	const uint64_t present = history->present.id;

	(void)state;
	assert_true(history_holds(evidence));
	history->member_count = evidence->node_count = 4;
	members[4].history = present;
	assert_false(history_holds(evidence));
	members[3].history = present;
	assert_true(history_holds(evidence));

	members[1] = members[2];
	members[2].history = present;
	assert_false(history_holds(evidence));

	memset(members, 0, sizeof(history->members));
	history->present.id = 0;
	history->records[0].history = history->records[1].history = 0;
	assert_false(history_holds(evidence));
	free(evidence);
}

/* P6-S1: a later history abandons every epoch of a history that is not its
 * parent. */
static void an_abandoned_history_may_have_gone_on(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("history-parent-went-on"));
	struct vouch_history *present = &evidence->history.present;

	(void)state;
	evidence->claim.kind = VOUCH_KIND_UPGRADE;
	assert_false(history_holds(evidence));
	present->abandoned[1] = present->abandoned[0];
	present->abandoned[0] = 77;
	assert_true(history_holds(evidence));
	free(evidence);
}

/* P6-A1 */
static void an_adoption_reads_every_record(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("adoption-interrupted"));
	struct vouch_history_facts *history = &evidence->history;

	(void)state;
	history->adoption.incarnation[1] = '\0';
	for (uint32_t i = 0; i < evidence->grant_count; i++)
		evidence->grants[i].incarnation[1] = '\0';
	history->records[0].source = VOUCH_SOURCE_JOURNAL;
	history->records[1].source = VOUCH_SOURCE_CLUSTER;
	history->record_count = 1;
	assert_true(history_holds(evidence));
	history->record_count = 2;
	assert_false(history_holds(evidence));
	free(evidence);
}

/* P6-S1: an upgrade's source must end after its seal, and after all WAL that
 * another member is known to have. */
static void an_upgrade_needs_a_complete_source(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("upgrade-of-the-last-primary"));
	const uint64_t end = evidence->branch.source.end_lsn;
	struct vouch_node *other = &evidence->nodes[2];

	(void)state;
	other->noted = (struct vouch_noted){ .timeline = 1, .lsn = end + 1 };
	evidence->nodes[3].noted = other->noted;
	evidence->nodes[3].noted.condition = VOUCH_PRESENT;
	other->probe.timeline = 1;
	other->probe.replayed_lsn = end + 1;
	assert_true(vouch__new_branch_rules(evidence, &verdict));
	other->probe.condition = VOUCH_PRESENT;
	verdict.finding_count = 0;
	assert_false(vouch__new_branch_rules(evidence, &verdict));
	other->probe.condition = VOUCH_ABSENT;
	evidence->branch.upgrade.sealed_lsn = end;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_BRANCH_SOURCE);
	free(evidence);
}

/* P6-S1: position 0 is unknown, and the sealed record ends after its start. */
static void an_unknown_position_proves_no_old_commits(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("back-with-the-seal"));
	struct vouch_branch_facts *branch = &evidence->branch;
	const uint64_t end = branch->directory.end_lsn;
	const uint64_t positions[] = { 0, 1, end - 1, end };

	(void)state;
	for (size_t i = 0; i < sizeof(positions) / sizeof(positions[0]); i++) {
		branch->upgrade.sealed_lsn = positions[i];
		branch->sealed_record.record_lsn = positions[i];
		assert_int_equal(vouch__has_old_commits(evidence),
				 i == 1 || i == 2);
	}
	branch->nodes[evidence->request.candidate].was_upgraded = VOUCH_YES;
	branch->upgrade.converted_lsn = 0;
	assert_false(vouch__has_old_commits(evidence));
	branch->upgrade.converted_lsn = 1;
	assert_true(vouch__has_old_commits(evidence));
	free(evidence);
}

/* The veto of rule 746 names the upgraded node, even if a standby has more. */
static void the_way_back_prefers_the_upgraded_node(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("back-behind-another-directory"));
	struct vouch_branch_node *nodes = evidence->branch.nodes;
	unsigned int named = VOUCH_NO_NODE;

	(void)state;
	evidence->nodes[0].online = VOUCH_YES;
	nodes[0] = nodes[2];
	nodes[0].kept_lsn++;
	nodes[2].was_upgraded = VOUCH_YES;
	vouch__decide(evidence, &verdict);
	for (int i = 0; i < verdict.finding_count; i++)
		if (verdict.findings[i].rule == VOUCH_RULE_BRANCH_KEPT)
			named = verdict.findings[i].node_b;
	assert_int_equal(named, 2);
	free(evidence);
}

/* P6-A1: a policy follows only the holder of the newest epoch, and only after
 * that grant is done. */
static void a_policy_needs_the_newest_grant(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("policy-rejoin"));
	struct vouch_grant *grants = evidence->grants;

	(void)state;
	grants[2] = grants[1];
	grants[2].epoch = 3;
	evidence->grant_count = 3;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_POLICY_PRIMARY);

	evidence->grant_count = 2;
	grants[2] = grants[0] = grants[1];
	grants[0].epoch = 1;
	grants[1].outcome = VOUCH_GRANT_OPEN;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_POLICY_PRIMARY);
	free(evidence);
}

/* P6-S1: a gap of more than 500 epochs may hide the loss of a site. */
static void a_rejoin_crosses_500_epochs(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("policy-rejoin"));

	(void)state;
	evidence->grants[1].epoch = evidence->nodes[1].probe.epoch = 501;
	assert_int_equal(vetoing_rule(evidence), 0);
	evidence->grants[1].epoch = evidence->nodes[1].probe.epoch = 502;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_POLICY_DISCARD);
	free(evidence);
}

/* Rule 820 needs the first k members, and no others. */
static void a_raise_needs_k_standbys(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("policy-raise"));
	struct vouch_contract *wanted = &evidence->offer.contract;

	(void)state;
	evidence->node_count = 3;
	wanted->members[wanted->member_count++] = 2;
	verdict.finding_count = 0;
	assert_true(vouch__policy_rules(evidence, &verdict));
	wanted->k = 2;
	assert_false(vouch__policy_rules(evidence, &verdict));
	free(evidence);
}

/* P6-A1: a seal is not taken while the other site confirms a loss. */
static void a_confirmation_voids_a_seal(void **state)
{
	struct vouch_evidence *evidence = evidence_of(case_find("site-take"));

	(void)state;
	evidence->site.peer_count = 1;
	assert_int_equal(vetoing_rule(evidence), 0);
	evidence->site.peers[0].confirming = VOUCH_YES;
	assert_int_equal(vetoing_rule(evidence), VOUCH_RULE_SITE_OFFERED);
	free(evidence);
}

/* P6-S1: a site that answers is not declared lost while a seal can be taken. */
static void a_pending_seal_prevents_a_loss(void **state)
{
	const struct vouch_site_state joined = { .role = VOUCH_SITE_FOLLOWS,
						 .cession =
							 VOUCH_CESSION_JOINED,
						 .epoch = 1 },
				      sealed = { .role = VOUCH_SITE_FOLLOWS,
						 .cession =
							 VOUCH_CESSION_SEALED,
						 .epoch = 5 },
				      later = { .role = VOUCH_SITE_FOLLOWS,
						.epoch = 7 },
				      holding = { .role = VOUCH_SITE_HOLDS,
						  .epoch = 1 };
	const struct {
		const struct vouch_site_state *own, *other;
		int is_pending;
	} pairs[] = { { &sealed, &joined, 1 },
		      { &joined, &sealed, 1 },
		      { &joined, &joined, 0 },
		      { &later, &sealed, 0 },
		      { &holding, &sealed, 0 } };
	struct vouch_evidence *evidence =
		evidence_of(case_find("site-loss-of-a-site-that-answers"));

	(void)state;
	evidence->site.peers[0].epoch = 1;
	for (size_t i = 0; i < sizeof(pairs) / sizeof(pairs[0]); i++) {
		evidence->site.own = *pairs[i].own;
		evidence->site.other = *pairs[i].other;
		assert_int_equal(vetoing_rule(evidence) == VOUCH_RULE_SITE_IDLE,
				 pairs[i].is_pending);
	}
	free(evidence);
}

/* P6-S1: a stopped member does not count if it was restored from a snapshot
 * that precedes its noted incarnation. */
static void a_stopped_member_may_be_a_snapshot(void **state)
{
	struct vouch_evidence *evidence =
		evidence_of(case_find("stopped-and-noted-in-another-life"));
	struct vouch_node *member = &evidence->nodes[2];

	(void)state;
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.permitted, 1);
	memcpy(member->noted.before, member->stopped.incarnation,
	       sizeof(member->noted.before));
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.deciding_rule, 540);
	free(evidence);
}

/* P6-S1: an earlier disowned epoch does not authorize a manual promotion. */
static void a_manual_promotion_needs_its_own_record(void **state)
{
	struct vouch_evidence *evidence = evidence_of(
		case_find("disowned-epoch-holder-promoted-by-hand"));

	(void)state;
	evidence->nodes[evidence->request.candidate].probe.epoch = 2;
	evidence->grants[1].epoch = evidence->grants[2].epoch = 2;
	vouch__decide(evidence, &verdict);
	assert_int_equal(verdict.deciding_rule, VOUCH_RULE_AUTHORISED_FORK);
	free(evidence);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_node_of_the_other_site_counts),
		cmocka_unit_test(the_facts_of_two_sites_have_limits),
		cmocka_unit_test(a_loss_sees_wal_on_a_later_timeline),
		cmocka_unit_test(a_loss_gives_up_no_unnamed_history),
		cmocka_unit_test(an_upgrade_compares_one_timeline),
		cmocka_unit_test(
			no_part_of_the_rules_passes_malformed_evidence),
		cmocka_unit_test(a_full_verdict_permits_nothing),
		cmocka_unit_test(the_facts_of_histories_have_limits),
		cmocka_unit_test(only_a_majority_outvotes_a_journal),
		cmocka_unit_test(an_abandoned_history_may_have_gone_on),
		cmocka_unit_test(an_adoption_reads_every_record),
		cmocka_unit_test(an_upgrade_needs_a_complete_source),
		cmocka_unit_test(an_unknown_position_proves_no_old_commits),
		cmocka_unit_test(the_way_back_prefers_the_upgraded_node),
		cmocka_unit_test(a_policy_needs_the_newest_grant),
		cmocka_unit_test(a_rejoin_crosses_500_epochs),
		cmocka_unit_test(a_raise_needs_k_standbys),
		cmocka_unit_test(a_confirmation_voids_a_seal),
		cmocka_unit_test(a_pending_seal_prevents_a_loss),
		cmocka_unit_test(a_stopped_member_may_be_a_snapshot),
		cmocka_unit_test(a_manual_promotion_needs_its_own_record),
	};

	return cmocka_run_group_tests(tests, cases_load, cases_free);
}
