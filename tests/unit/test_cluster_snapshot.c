/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One process reads for several observers. What it could not read is an error
 * to each of them, as if it had asked itself, and never an empty answer
 * (P6-F1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"

/* Where no Pacemaker runs, or none that would answer a stranger. */
static void what_was_not_read_is_an_error(void **state)
{
	struct vouch_cluster cluster = { .name = "pgsql", .node = "nobody" };
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	struct vouch_cluster_seal seal;
	struct vouch_word_list overrides;
	struct vouch_error error = { 0 };
	struct vouch_deadline deadline = vouch__deadline_in(20000);
	uint32_t count = VOUCH_GRANTS_MAX;

	(void)state;
	vouch__pacemaker_snapshot(&cluster, deadline);
	assert_int_not_equal(vouch__pacemaker_grants(&cluster, deadline, grants,
						     &count, &error),
			     VOUCH_OK);
	assert_true(error.text[0] != '\0');
	assert_int_not_equal(
		vouch__pacemaker_seal(&cluster, deadline, &seal, &error),
		VOUCH_OK);
	assert_int_not_equal(vouch__pacemaker_overrides(&cluster, deadline,
							&overrides, &error),
			     VOUCH_OK);
	vouch__pacemaker_snapshot_end(&cluster);
	assert_null(cluster.snapshot);
	vouch__stay_leave(&cluster);
}

static enum vouch_error_code count_work(const void *input, void *output,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	(void)input;
	(void)deadline;
	(void)error;
	*(int *)output = 1;
	return VOUCH_OK;
}

/* The snapshot here has 0, and the cluster has 1. */
static void an_old_snapshot_is_not_recent(void **state)
{
	static const struct vouch_job job = { "counting", sizeof(int),
					      .work = count_work };
	static const struct vouch_job *const parts[] = { &job, NULL };
	struct vouch_cluster cluster = { .snapshot_parts = parts };
	const uint64_t now = vouch__clock_steady_ms();
	const uint64_t taken[] = { now, now - 2000, 0 };
	int seen;

	(void)state;
	cluster.snapshot = calloc(1, vouch__snapshot_again_size());
	for (size_t i = 0; i < VOUCH_COUNT(taken); i++) {
		cluster.ahead_ms = taken[i];
		assert_int_equal(
			vouch__observe_recent(&cluster, &job, &seen,
					      vouch__deadline_in(20000),
					      VOUCH_IGNORED),
			VOUCH_OK);
		assert_int_equal(seen, i > 0);
	}
	vouch__pacemaker_snapshot_end(&cluster);
	vouch__stay_leave(&cluster);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_was_not_read_is_an_error),
		cmocka_unit_test(an_old_snapshot_is_not_recent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
