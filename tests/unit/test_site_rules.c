/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-A1, P6-S1: what a node concludes from the other site's notices, and which
 * epoch a claim of a site gets. tests/cases has a veto for each reason. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "authority/site_handover.h"
#include "kernel/proof/proof_site.h"
#include "records/sites/site_state.h"
#include "records/sites/sites.h"

enum { RUN = 1700000000, X = 0xaa, Y = 0xbb };

static struct vouch_evidence evidence;
static struct vouch_sites_facts *const facts = &evidence.site;
static struct vouch_site_answer answer;

static struct vouch_site_state holds(uint64_t epoch, uint64_t id,
				     uint64_t named)
{
	return (struct vouch_site_state){
		.role = VOUCH_SITE_HOLDS,
		.epoch = epoch,
		.held = epoch,
		.has_branch = VOUCH_YES,
		.branch = { .id = id, .named = named, .since = id ? epoch : 0 }
	};
}

static struct vouch_site_state ceded(struct vouch_site_state state,
				     enum vouch_site_cession how)
{
	state.role = VOUCH_SITE_FOLLOWS;
	state.cession = how;
	state.epoch++;
	return state;
}

#define JOINED ceded(holds(0, 0, 0), VOUCH_CESSION_JOINED)

/* The other site answers with a fresh notice of that state. */
static void notice_make(struct vouch_site_state state)
{
	memset(&answer, 0, sizeof(answer));
	answer.reach = VOUCH_REACH_ANSWERS;
	answer.has_notice = answer.is_of_this_run = answer.is_recent = 1;
	answer.notice.state = state;
	vouch__site_echo_add(&answer.notice, "n1", RUN);
}

/* This node has just come up. */
static enum vouch_site_step step_of(struct vouch_site_state own)
{
	*facts = (struct vouch_sites_facts){ .condition = VOUCH_PRESENT,
					     .own = own,
					     .newer = VOUCH_NO_NODE,
					     .sure = VOUCH_NO };
	facts->witnesses.members = facts->witnesses.count = 1;
	vouch__site_peer_add(facts, &answer, "n1", RUN);
	return vouch__site_step(facts);
}

static enum vouch_site_step meets(struct vouch_site_state own,
				  struct vouch_site_state other)
{
	notice_make(other);
	return step_of(own);
}

static void a_site_that_follows_lets_this_one_go_on(void **state)
{
	(void)state;
	assert_int_equal(meets(holds(5, 0, 0), JOINED), VOUCH_SITE_TRUST);
	assert_int_equal(meets(holds(7, 0, 0),
			       ceded(holds(5, 0, 0), VOUCH_CESSION_SEALED)),
			 VOUCH_SITE_TRUST);
	assert_int_equal(meets(holds(7, X, 0), ceded(holds(2000, 0, 0),
						     VOUCH_CESSION_REPLACED)),
			 VOUCH_SITE_TRUST);
}

static void following_is_no_proof_that_it_never_led(void **state)
{
	const struct vouch_site_state sealed =
		ceded(holds(1003, X, 0), VOUCH_CESSION_SEALED);
	struct vouch_site_state earlier = { .role = VOUCH_SITE_FOLLOWS,
					    .epoch = 1004 };

	(void)state;
	assert_int_equal(meets(holds(2, 0, 0), sealed), VOUCH_SITE_YIELD);
	assert_int_equal(meets(holds(5000, 0, 0), sealed), VOUCH_SITE_YIELD);
	assert_int_equal(meets(holds(2, 0, 0), earlier), VOUCH_SITE_STAY);
	assert_true(vouch__site_is_disputed(facts));
	notice_make(JOINED);
	answer.notice.wal_epoch = 9;
	assert_int_equal(step_of(holds(2, 0, 0)), VOUCH_SITE_STAY);
}

static void numbers_do_not_order_two_branches(void **state)
{
	(void)state;
	assert_int_equal(meets(holds(3, Y, 0), holds(1003, X, 0)),
			 VOUCH_SITE_STAY);
	assert_true(vouch__site_is_disputed(facts));
	assert_int_equal(meets(holds(1003, X, 0), holds(3, Y, 0)),
			 VOUCH_SITE_STAY);
	assert_true(vouch__site_is_disputed(facts));
	assert_int_equal(meets(holds(1003, X, 0), holds(3, Y, X)),
			 VOUCH_SITE_YIELD);
}

static void a_primary_of_another_branch_pauses_this_node(void **state)
{
	(void)state;
	notice_make(holds(3, Y, 0));
	answer.is_writable = 1;
	assert_int_equal(step_of(holds(1003, X, 0)), VOUCH_SITE_PAUSE);
	/* That primary has been replaced, and gives way. */
	(void)step_of(holds(1003, X, Y));
	facts->sure_nearby = VOUCH_YES;
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_TRUST);
}

static const struct vouch_node_witness verified = { .journal = VOUCH_YES,
						    .uninterrupted =
							    VOUCH_YES };
static const struct vouch_node_witness restarted = { .journal = VOUCH_YES,
						     .uninterrupted =
							     VOUCH_NO };
static const struct vouch_node_witness reinstalled = { .journal = VOUCH_NO };
static struct vouch_site_reports reports;

/* A standby site of three members, beside a primary. NULL: the member is
 * offline. */
static void members_report(const struct vouch_node_witness *one,
			   const struct vouch_node_witness *two,
			   const struct vouch_node_witness *three)
{
	const struct vouch_node_witness *const members[] = { one, two, three };
	VOUCH_LOCAL(struct vouch_evidence, judged);

	notice_make(holds(3, 0, 0));
	answer.is_writable = 1;
	(void)step_of(JOINED);
	reports = (struct vouch_site_reports){ .count = 3 };
	judged->manager = VOUCH_MANAGER_PACEMAKER;
	judged->claim.kind = VOUCH_KIND_PROMOTION;
	judged->witnesses.count = 3;
	judged->node_count = 4;
	strcpy(judged->nodes[3].name, VOUCH_SITE_HOLDER "a");
	for (int i = 0; i < 3; i++) {
		reports.is_online[i] = members[i] != NULL;
		judged->nodes[i].online = members[i] ? VOUCH_YES : VOUCH_NO;
		if (members[i])
			reports.nodes[i] = *members[i];
		judged->witnesses.nodes[i] = reports.nodes[i];
	}
	if (vouch__site_verified_mark(&reports))
		vouch__site_journals_judge(&reports, judged);
	vouch__site_witnesses_set(facts, &reports);
}

static int remembers_alone(void)
{
	return vouch__site_remembers_alone(facts, &reports);
}

static void a_site_without_witnesses_reports_nothing(void **state)
{
	(void)state;
	members_report(&restarted, &reinstalled, NULL);
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_STAY);
	assert_false(vouch__site_may_echo(facts, 0));
	assert_false(vouch__site_knows_last_primary(facts));
	members_report(&restarted, &reinstalled, &reinstalled);
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_TRUST);
	assert_true(vouch__site_may_echo(facts, 0));
	assert_false(remembers_alone());
}

static void a_restarted_member_counts_as_the_kernel_judges_it(void **state)
{
	(void)state;
	members_report(&verified, &restarted, NULL);
	assert_false(reports.is_intact[1]);
	assert_false(remembers_alone());
	members_report(&verified, &restarted, &restarted);
	assert_int_equal(facts->witnesses.count, 3);
	assert_true(remembers_alone());
	members_report(&restarted, &restarted, NULL);
	assert_true(remembers_alone());
	members_report(&verified, &verified, NULL);
	assert_true(remembers_alone());
}

static void only_a_primary_verifies_a_standby_site(void **state)
{
	(void)state;
	members_report(&verified, &restarted, NULL);
	assert_true(vouch__site_is_verified(facts));
	members_report(&restarted, &restarted, NULL);
	assert_true(vouch__site_is_verified(facts));
	facts->peers[0].writable = VOUCH_NO;
	assert_true(vouch__site_knows_last_primary(facts));
	assert_false(vouch__site_is_verified(facts));
}

static void a_later_grant_refutes_every_witness(void **state)
{
	struct vouch_node_witness later = restarted;

	(void)state;
	later.epoch = JOINED.epoch;
	members_report(&verified, &restarted, &later);
	assert_true(remembers_alone());
	later.epoch++;
	members_report(&verified, &restarted, &later);
	assert_false(remembers_alone());
	/* A void claim has used the same number. */
	facts->own = holds(later.epoch, 0, 0);
	assert_true(remembers_alone());
	facts->own.held--;
	assert_false(remembers_alone());
}

static void zero_members_prove_nothing(void **state)
{
	(void)state;
	notice_make(holds(1001, X, 0));
	answer.is_writable = 1;
	assert_int_equal(step_of(holds(3, 0, 0)), VOUCH_SITE_YIELD);
	memset(&facts->witnesses, 0, sizeof(facts->witnesses));
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_STAY);
	facts->witnesses.count = 1;
	assert_false(vouch__site_remembers(facts));
}

static void a_removed_site_that_rejects_the_login_is_not_off(void **state)
{
	(void)state;
	answer = (struct vouch_site_answer){ .reach = VOUCH_REACH_SILENT };
	(void)step_of(holds(2, 0, 0));
	assert_false(vouch__site_has_claim(facts));
	facts->peers[0].reach = VOUCH_REACH_REFUSES;
	assert_true(vouch__site_has_claim(facts));
	facts->sure = VOUCH_YES;
	assert_false(vouch__site_has_claim(facts));
}

static void no_clock_makes_a_notice_fresh(void **state)
{
	(void)state;
	notice_make(JOINED);
	answer.is_recent = 0;
	assert_int_equal(step_of(holds(2, 0, 0)), VOUCH_SITE_TRUST);
	answer.is_recent = 1;
	answer.notice.reached[0] = '\0';
	vouch__site_echo_add(&answer.notice, "n1", RUN + 1);
	vouch__site_echo_add(&answer.notice, "n2", RUN);
	vouch__site_echo_add(&answer.notice, "an1", RUN);
	assert_int_equal(step_of(holds(2, 0, 0)), VOUCH_SITE_STAY);
	notice_make(JOINED);
	answer.notice.is_confirming = 1;
	assert_int_equal(step_of(holds(2, 0, 0)), VOUCH_SITE_STAY);
}

static void an_earlier_release_that_took_the_seal_has_its_branch(void **state)
{
	struct vouch_site_state own = holds(1006, 0, 0);

	(void)state;
	own.branch.since = 1004;
	assert_int_equal(
		meets(own, ceded(holds(1003, X, 0), VOUCH_CESSION_SEALED)),
		VOUCH_SITE_TRUST);
}

static void a_rebuilt_site_counts_with_its_low_epoch(void **state)
{
	(void)state;
	(void)meets(holds(1003, X, 0), holds(5, 0, 0));
	notice_make(JOINED);
	facts->peer_count = 0;
	vouch__site_peer_add(facts, &answer, "n1", RUN);
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_TRUST);
	(void)meets(holds(1003, X, 0), holds(5, Y, 0));
	notice_make(JOINED);
	facts->peer_count = 0;
	vouch__site_peer_add(facts, &answer, "n1", RUN);
	assert_true(vouch__site_is_disputed(facts));
}

static void a_take_over_is_above_all_that_is_known(void **state)
{
	(void)state;
	(void)meets(ceded(holds(2, 0, 0), VOUCH_CESSION_REPLACED),
		    holds(1500, X, 0));
	evidence.claim.kind = VOUCH_KIND_SITE_LOSS;
	assert_int_equal(vouch__site_epoch(&evidence),
			 1500 + VOUCH_UNSEEN_EPOCHS);
	assert_int_equal(vouch__site_confirm(facts, Y).named, X);
}

static void the_grant_carries_the_branch(void **state)
{
	const struct vouch_site_branch none = { 0 },
				       branch = { VOUCH_SITE_ID_MASK, X, Y, 77,
						  9 };
	static struct vouch_cluster_grant grants[2] = {
		{ .epoch = 9, .outcome = VOUCH_GRANT_VOID },
		{ .epoch = 8, .outcome = VOUCH_GRANT_DONE }
	};
	static struct vouch_site_standing standing;

	(void)state;
	assert_true(vouch__site_request(&branch, 0, grants[0].request_id));
	assert_true(vouch__site_standing_of(grants, 2, 2, &none, &standing));
	assert_memory_equal(&standing.branch, &branch, sizeof(branch));
	assert_int_equal(standing.held.epoch, 8);
	assert_true(
		vouch__site_standing_of(&grants[1], 1, 1, &branch, &standing));
	assert_memory_equal(&standing.branch, &branch, sizeof(branch));
}

static void a_seal_is_offered_until_the_other_site_goes_on(void **state)
{
	const struct vouch_site_move move = { 0 };
	const struct vouch_site_state own =
		ceded(holds(1003, X, 0), VOUCH_CESSION_SEALED);

	(void)state;
	(void)meets(own, ceded(holds(5000, 0, 0), VOUCH_CESSION_REPLACED));
	assert_int_equal(vouch__site_move_step(facts, &move), VOUCH_MOVE_OFFER);
	(void)meets(own, holds(5002, X, X));
	assert_int_equal(vouch__site_move_step(facts, &move),
			 VOUCH_MOVE_NOTHING);
}

static void a_node_that_missed_the_last_promotion_offers_no_seal(void **state)
{
	struct vouch_site_state own =
		ceded(holds(2, 0, 0), VOUCH_CESSION_SEALED);

	(void)state;
	for (uint64_t held = 1; held <= 2; held++) {
		own.held = held;
		(void)meets(own, JOINED);
		notice_make(ceded(holds(2, 0, 0), VOUCH_CESSION_SEALED));
		vouch__site_neighbour_add(facts, &answer, 2, 0);
		assert_int_equal(vouch__site_knows_last_primary(facts),
				 held == 2);
	}
}

static void a_confirmation_outdates_what_was_heard_before(void **state)
{
	struct vouch_site_state own = holds(1003, X, 77);

	(void)state;
	own.branch.parent = 78;
	own.branch.named_epoch = 6;
	(void)meets(own, holds(5, Y, 0));
	notice_make(JOINED);
	facts->peer_count = 0;
	vouch__site_peer_add(facts, &answer, "n1", RUN);
	assert_int_equal(facts->other.epoch, 1);
}

/* One node knows of the take-over, and the other only of its void grant. */
static void one_node_that_holds_speaks_for_its_site(void **state)
{
	const struct vouch_site_state held = holds(1005, X, 0);
	const struct vouch_site_state unaware =
		ceded(holds(1004, X, 0), VOUCH_CESSION_UNKNOWN);

	(void)state;
	for (int first = 0; first < 2; first++) {
		(void)meets(JOINED, first ? held : unaware);
		notice_make(first ? unaware : held);
		vouch__site_peer_add(facts, &answer, "n1", RUN);
		assert_int_equal(facts->other.role, VOUCH_SITE_HOLDS);
	}
}

static void a_void_grant_remembers_the_grant_that_it_follows(void **state)
{
	const struct vouch_site_branch none = { 0 };
	static struct vouch_cluster_grant grants[2] = {
		{ .epoch = 3, .follows = 2, .outcome = VOUCH_GRANT_VOID },
		{ .epoch = 1, .outcome = VOUCH_GRANT_DONE }
	};
	static struct vouch_site_standing standing;

	(void)state;
	assert_true(vouch__site_standing_of(grants, 2, 2, &none, &standing));
	assert_int_equal(standing.followed, 2);
}

static void a_confirmation_names_a_corrected_branch(void **state)
{
	struct vouch_sites_facts heard = {
		.own.branch = { .id = 7, .named = 0, .named_epoch = 1002 },
		.other = { .epoch = 1002,
			   .has_branch = VOUCH_YES,
			   .branch.id = 2 },
	};

	(void)state;
	assert_int_equal(vouch__site_confirm(&heard, 9).named, 2);
	heard.other.epoch--;
	assert_int_equal(vouch__site_confirm(&heard, 9).named, 0);
}

static void a_node_that_missed_the_branch_does_not_yield(void **state)
{
	(void)state;
	assert_int_equal(meets(holds(3, 0, 0), holds(1001, X, 0)),
			 VOUCH_SITE_YIELD);
	notice_make(holds(3, Y, 0));
	vouch__site_neighbour_add(facts, &answer, 2, 0);
	assert_int_equal(vouch__site_step(facts), VOUCH_SITE_STAY);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_confirmation_names_a_corrected_branch),
		cmocka_unit_test(a_site_that_follows_lets_this_one_go_on),
		cmocka_unit_test(following_is_no_proof_that_it_never_led),
		cmocka_unit_test(numbers_do_not_order_two_branches),
		cmocka_unit_test(a_primary_of_another_branch_pauses_this_node),
		cmocka_unit_test(a_site_without_witnesses_reports_nothing),
		cmocka_unit_test(
			a_restarted_member_counts_as_the_kernel_judges_it),
		cmocka_unit_test(only_a_primary_verifies_a_standby_site),
		cmocka_unit_test(a_later_grant_refutes_every_witness),
		cmocka_unit_test(zero_members_prove_nothing),
		cmocka_unit_test(
			a_removed_site_that_rejects_the_login_is_not_off),
		cmocka_unit_test(no_clock_makes_a_notice_fresh),
		cmocka_unit_test(
			an_earlier_release_that_took_the_seal_has_its_branch),
		cmocka_unit_test(a_rebuilt_site_counts_with_its_low_epoch),
		cmocka_unit_test(a_take_over_is_above_all_that_is_known),
		cmocka_unit_test(one_node_that_holds_speaks_for_its_site),
		cmocka_unit_test(the_grant_carries_the_branch),
		cmocka_unit_test(a_node_that_missed_the_branch_does_not_yield),
		cmocka_unit_test(
			a_node_that_missed_the_last_promotion_offers_no_seal),
		cmocka_unit_test(a_confirmation_outdates_what_was_heard_before),
		cmocka_unit_test(
			a_void_grant_remembers_the_grant_that_it_follows),
		cmocka_unit_test(
			a_seal_is_offered_until_the_other_site_goes_on),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
