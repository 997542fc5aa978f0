/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-F1: a verdict never rests on a mixed view. What moved while it was collected, as
 * when a fenced node comes back or a second database claims its epoch, is collected once
 * more, as a whole. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "storage/journal.h"
#include "tests/crash/disk.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static struct vouch_context context;
static struct vouch_evidence evidence;
static struct vouch_cluster_ops ops, real;
static int views; /* how often it was asked */
static int moves; /* so many answers differ from the one before in ... */
static enum { VERSION, RING, QUORUM, FENCING } what;

static enum vouch_error_code moving_view(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 struct vouch_view *view,
					 struct vouch_error *error)
{
	enum vouch_error_code code =
		real.view_observe(cluster, deadline, view, error);
	int by = ++views <= moves ? views : moves;

	if (what == VERSION)
		view->cib_epoch += (uint64_t)by;
	else if (what == RING)
		view->ring_seq += (uint64_t)by;
	else if (what == QUORUM)
		view->quorate = by % 2 ? VOUCH_YES : VOUCH_NO;
	else
		view->fencing_enabled = by % 2 ? VOUCH_YES : VOUCH_NO;
	return code;
}

static int begin(void **state)
{
	struct vouch_error error = { 0 };

	(void)state;
	memset(&trial, 0, sizeof(trial));
	if (!trial_prepare(&trial, operation_named("promotion, permitted")))
		return -1;
	world_context(&context, &trial.config);
	real = ops = *context.cluster_ops;
	ops.view_observe = moving_view;
	context.cluster_ops = &ops;
	views = moves = 0;
	return vouch__journal_open(&trial.config, 1, &context.journal, &error) ==
			       VOUCH_OK ?
		       0 :
		       -1;
}

static int end(void **state)
{
	(void)state;
	vouch__journal_close(context.journal);
	return 0;
}

static int collections(int differ, int in, int timeout_ms)
{
	struct vouch_request request = { .origin = VOUCH_ORIGIN_OPERATOR };
	struct vouch_error error = { 0 };

	memcpy(request.id, "r1", 3);
	views = 0;
	moves = differ;
	what = in;
	assert_int_equal(vouch__collect_whole(&context, &request, NULL, 0,
					      vouch__deadline_in(timeout_ms),
					      &evidence, &error),
			 VOUCH_OK);
	assert_int_equal(evidence.before.condition, VOUCH_PRESENT);
	assert_int_equal(views % 2, 0);
	return views / 2;
}

static void what_did_not_move_is_collected_once(void **state)
{
	(void)state;
	assert_int_equal(collections(0, VERSION, 60000), 1);
	assert_int_equal(collections(1, VERSION, 60000), 1);
}

static void a_version_that_moved_is_collected_again_and_judged_whole(void **state)
{
	(void)state;
	assert_int_equal(collections(2, VERSION, 60000), 2);
	assert_int_equal(evidence.before.cib_epoch, evidence.after.cib_epoch);
	assert_int_equal(collections(4, VERSION, 60000), 3);
	assert_int_equal(evidence.before.cib_epoch, evidence.after.cib_epoch);
	/* It goes on moving: that is for the kernel, which vetoes it. */
	assert_int_equal(collections(100, VERSION, 60000), 5);
	assert_int_not_equal(evidence.before.cib_epoch,
			     evidence.after.cib_epoch);
}

static void so_is_a_membership_that_moved(void **state)
{
	(void)state;
	assert_int_equal(collections(2, RING, 60000), 2);
	assert_int_equal(evidence.before.ring_seq, evidence.after.ring_seq);
	assert_int_equal(collections(100, RING, 60000), 5);
	assert_int_not_equal(evidence.before.ring_seq, evidence.after.ring_seq);
	assert_int_equal(collections(2, QUORUM, 60000), 2);
	assert_int_equal(collections(2, FENCING, 60000), 2);
}

static void without_time_nothing_is_asked_again(void **state)
{
	(void)state;
	assert_int_equal(collections(100, VERSION, 0), 1);
}

/* n1's or another's agent stopped its server; then the cluster does not answer. */
static enum vouch_error_code notes_once(struct vouch_cluster *cluster,
					struct vouch_deadline deadline,
					struct vouch_notes_told *told,
					struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	told->count = 0;
	if (++views > 1)
		return vouch__error_set(error, VOUCH_E_TIMEOUT, "too late");
	told->count = 1;
	(void)snprintf(told->by[0].node, VOUCH_NAME_SIZE, "%s",
		       trial.config.members[0].name);
	(void)snprintf(told->by[0].text, VOUCH_NOTES_SIZE,
		       "{\"nodes\":{},\"stopped\":{\"incarnation\":\"i\","
		       "\"epoch\":1,\"timeline\":1,\"lsn\":9}}");
	return VOUCH_OK;
}

/* P6-S1: what the members noted must not get lost with the second answer. */
static void notes_that_were_lost_are_no_silence(void **state)
{
	struct vouch_request request = { .origin = VOUCH_ORIGIN_OPERATOR };
	struct vouch_error error = { 0 };
	uint32_t i;

	(void)state;
	ops.view_observe = real.view_observe;
	ops.notes_observe = notes_once;
	assert_int_equal(vouch__collect(&context, &request, NULL, 0,
					vouch__deadline_in(60000), &evidence,
					&error),
			 VOUCH_OK);
	assert_int_equal(views, 2);
	for (i = 0; i < trial.config.member_count; i++) {
		assert_int_equal(evidence.nodes[i].noted.condition,
				 VOUCH_MALFORMED);
		assert_int_equal(evidence.nodes[i].stopped.condition,
				 VOUCH_ABSENT);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			what_did_not_move_is_collected_once, begin, end),
		cmocka_unit_test_setup_teardown(
			a_version_that_moved_is_collected_again_and_judged_whole,
			begin, end),
		cmocka_unit_test_setup_teardown(
			so_is_a_membership_that_moved, begin, end),
		cmocka_unit_test_setup_teardown(
			without_time_nothing_is_asked_again, begin, end),
		cmocka_unit_test_setup_teardown(
			notes_that_were_lost_are_no_silence, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
