/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The process that stays at the cluster: one for works that follow each other,
 * and another one wherever it cannot do the next. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"

struct seen {
	pid_t process;
	int number;
	char name[VOUCH_NAME_SIZE];
};

static enum vouch_error_code inspects(const void *input, void *output,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	const struct vouch_cluster *cluster = input;
	struct seen *seen = output;

	(void)deadline;
	(void)error;
	seen->process = getpid();
	memcpy(seen->name, cluster->name, sizeof(seen->name));
	return VOUCH_OK;
}

static enum vouch_error_code counts(const void *input, void *output,
				    struct vouch_deadline deadline,
				    struct vouch_error *error)
{
	struct seen *seen = output;

	(void)deadline;
	seen->process = getpid();
	seen->number = *(const int *)input;
	return seen->number < 0 ? vouch__error_set(error, VOUCH_E_CLUSTER,
						   "the daemon is gone")
				: VOUCH_OK;
}

static const struct vouch_stay_work inspection = {
	.work = inspects, .what = "the test", .size = sizeof(struct seen)
};

static struct seen ask(struct vouch_cluster *cluster)
{
	struct vouch_error error = { 0 };
	struct seen seen = { 0 };

	assert_int_equal(vouch__stay_run(cluster, &inspection, &seen,
					 vouch__deadline_in(5000), &error),
			 VOUCH_OK);
	assert_string_equal(seen.name, "pgsql");
	return seen;
}

static enum vouch_error_code count(struct vouch_cluster *cluster, int number,
				   struct seen *seen)
{
	const struct vouch_stay_work work = { .work = counts,
					      .what = "the test",
					      .input = &number,
					      .input_size = sizeof(number),
					      .size = sizeof(*seen) };
	struct vouch_error error = { 0 };

	return vouch__stay_run(cluster, &work, seen, vouch__deadline_in(5000),
			       &error);
}

static void the_same_process_does_it_all(void **state)
{
	struct vouch_cluster cluster = { .name = "pgsql" };
	struct seen first = ask(&cluster), next = { 0 };

	(void)state;
	assert_int_not_equal(first.process, getpid());
	assert_int_equal(count(&cluster, 5, &next), VOUCH_OK);
	assert_int_equal(next.number, 5);
	assert_int_equal(next.process, first.process);
	assert_int_equal(ask(&cluster).process, first.process);
	vouch__stay_leave(&cluster);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	vouch__stay_leave(&cluster);
}

static void another_one_does_it_while_it_is_at_work(void **state)
{
	struct vouch_cluster cluster = { .name = "pgsql" };
	struct vouch_error error = { 0 };
	struct vouch_worker *worker;
	struct seen slow = { 0 }, quick;

	(void)state;
	assert_int_equal(vouch__stay_begin(&cluster, &inspection,
					   vouch__deadline_in(5000), &worker,
					   &error),
			 VOUCH_OK);
	quick = ask(&cluster);
	assert_int_equal(vouch__stay_end(&cluster, worker, &slow, &error),
			 VOUCH_OK);
	assert_int_not_equal(slow.process, quick.process);
	assert_int_equal(ask(&cluster).process, quick.process);
	vouch__stay_leave(&cluster);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
}

static void one_that_failed_is_not_asked_again(void **state)
{
	struct vouch_cluster cluster = { .name = "pgsql" };
	struct seen first = ask(&cluster), failed = { 0 };

	(void)state;
	assert_int_equal(count(&cluster, -1, &failed), VOUCH_E_CLUSTER);
	assert_int_equal(failed.process, 0);
	assert_int_not_equal(ask(&cluster).process, first.process);
	vouch__stay_leave(&cluster);
}

static void one_that_is_gone_is_replaced(void **state)
{
	struct vouch_cluster cluster = { .name = "pgsql" };
	struct seen first = ask(&cluster);
	siginfo_t ended;

	(void)state;
	assert_int_equal(kill(first.process, SIGKILL), 0);
	assert_int_equal(
		waitid(P_PID, (id_t)first.process, &ended, WEXITED | WNOWAIT),
		0);
	assert_int_not_equal(ask(&cluster).process, first.process);
	vouch__stay_leave(&cluster);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
}

static void too_much_input_is_refused(void **state)
{
	static const char much[1 << 20];
	struct vouch_cluster cluster = { .name = "pgsql" };
	const struct vouch_stay_work work = { .work = counts,
					      .what = "the test",
					      .input = much,
					      .input_size = sizeof(much) };
	struct vouch_error error = { 0 };

	(void)state;
	assert_int_equal(vouch__stay_run(&cluster, &work, NULL,
					 vouch__deadline_in(5000), &error),
			 VOUCH_E_LIMIT);
	assert_null(cluster.idle);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_same_process_does_it_all),
		cmocka_unit_test(another_one_does_it_while_it_is_at_work),
		cmocka_unit_test(one_that_failed_is_not_asked_again),
		cmocka_unit_test(one_that_is_gone_is_replaced),
		cmocka_unit_test(too_much_input_is_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
