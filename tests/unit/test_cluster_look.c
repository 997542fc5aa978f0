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
	struct vouch_word_list words;
	struct vouch_error error = { 0 };
	struct vouch_deadline deadline = vouch__deadline_in(20000);
	uint32_t count = VOUCH_GRANTS_MAX;

	(void)state;
	vouch__pacemaker_look(&cluster, deadline);
	assert_int_not_equal(vouch__pacemaker_grants(&cluster, deadline, grants,
						     &count, &error),
			     VOUCH_OK);
	assert_true(error.text[0] != '\0');
	assert_int_not_equal(
		vouch__pacemaker_seal(&cluster, deadline, &seal, &error),
		VOUCH_OK);
	assert_int_not_equal(
		vouch__pacemaker_words(&cluster, deadline, &words, &error),
		VOUCH_OK);
	vouch__pacemaker_look_end(&cluster);
	assert_null(cluster.look);
	vouch__stay_leave(&cluster);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_was_not_read_is_an_error),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
