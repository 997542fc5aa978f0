/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Work in a process of its own: it answers, fails, dies or hangs, and the caller
 * goes on in time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cluster/cluster.h"
#include "cluster/pacemaker/ipc/worker.h"

static enum vouch_error_code run(vouch_work *work, int *output, int timeout_ms,
				 struct vouch_error *error)
{
	static const int input = 20;

	return vouch__worker_run(work, "the test", &input, output,
				 sizeof(*output), vouch__deadline_in(timeout_ms),
				 error);
}

static enum vouch_error_code doubles(const void *input, void *output,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	(void)deadline;
	(void)error;
	*(int *)output += 2 * *(const int *)input;
	return VOUCH_OK;
}

static enum vouch_error_code fails(const void *input, void *output,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	(void)input;
	(void)deadline;
	*(int *)output = 99;
	return vouch__error_set(error, VOUCH_E_CONFLICT, "somebody was first");
}

static enum vouch_error_code dies(const void *input, void *output,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	(void)input;
	(void)deadline;
	(void)error;
	*(int *)output = 99;
	_exit(0);
}

/* The child must go as well. It says who it is. */
static enum vouch_error_code hangs(const void *input, void *output,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	(void)input;
	(void)output;
	(void)deadline;
	(void)error;
	(void)signal(SIGTERM, SIG_IGN);
	if (fork() < 0)
		return VOUCH_E_MEMORY;
	for (;;)
		(void)pause();
}

static enum vouch_error_code counts_descriptors(const void *input, void *output,
						struct vouch_deadline deadline,
						struct vouch_error *error)
{
	int *count = output;
	int fd;

	(void)input;
	(void)deadline;
	(void)error;
	*count = 0;
	for (fd = 0; fd < 1024; fd++) {
		if (fcntl(fd, F_GETFD) >= 0)
			(*count)++;
	}
	return VOUCH_OK;
}

static enum vouch_error_code tells_who_it_is(const void *input, void *output,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	(void)input;
	(void)deadline;
	(void)error;
	*(int *)output = (int)geteuid();
	return VOUCH_OK;
}

/* The daemons want root. Its caller is never that, whatever became of the call. */
static int root_in_the_worker_alone(void)
{
	static vouch_work *const works[] = { tells_who_it_is, fails, dies, hangs };
	const uid_t plain = 65534;
	struct vouch_error error;
	int output = 2;

	if (seteuid(plain) != 0)
		return 1;
	for (size_t i = 0; i < sizeof(works) / sizeof(works[0]); i++) {
		enum vouch_error_code code = run(works[i], &output, 300, &error);

		if (geteuid() != plain || (code == VOUCH_OK) != (i == 0) ||
		    output != 0)
			return 2 + (int)i;
	}
	return waitpid(-1, NULL, WNOHANG) == -1 ? 0 : 9;
}

static int no_root_to_have(void)
{
	struct vouch_error error;
	int output = 2;

	if (getuid() == 0 && setresuid(65534, 65534, 65534) != 0)
		return 1;
	return run(tells_who_it_is, &output, 5000, &error) ==
				       VOUCH_E_PERMISSION &&
			       output == 2 && strstr(error.text, "as root") ?
		       0 :
		       2;
}

static int in_child(int (*test)(void))
{
	int status;
	pid_t child = fork();

	assert_true(child >= 0);
	if (child == 0)
		_exit(test());
	assert_int_equal(waitpid(child, &status, 0), child);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void the_caller_is_never_root(void **state)
{
	(void)state;
	if (getuid() != 0)
		skip();
	assert_int_equal(in_child(root_in_the_worker_alone), 0);
}

static void a_plain_user_is_told_to_be_root(void **state)
{
	(void)state;
	assert_int_equal(in_child(no_root_to_have), 0);
}

static void output_comes_back(void **state)
{
	struct vouch_error error;
	int output = 2;

	(void)state;
	assert_int_equal(run(doubles, &output, 5000, &error), VOUCH_OK);
	assert_int_equal(output, 42);
}

static void an_error_comes_back_alone(void **state)
{
	struct vouch_error error;
	int output = 2;

	(void)state;
	assert_int_equal(run(fails, &output, 5000, &error), VOUCH_E_CONFLICT);
	assert_string_equal(error.text, "somebody was first");
	assert_int_equal(output, 2);
}

/* Even an exit status of 0 is no answer. */
static void a_death_is_no_answer(void **state)
{
	struct vouch_error error;
	int output = 2;

	(void)state;
	assert_int_equal(run(dies, &output, 5000, &error), VOUCH_E_CLUSTER);
	assert_int_equal(output, 2);
}

static void a_hang_ends_in_time(void **state)
{
	struct vouch_deadline limit = vouch__deadline_in(2000);
	struct vouch_error error;
	int output = 2;

	(void)state;
	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 1), 0);
	assert_int_equal(run(hangs, &output, 200, &error), VOUCH_E_TIMEOUT);
	assert_int_not_equal(vouch__deadline_left_ms(limit), 0);
	assert_int_equal(output, 2);
	limit = vouch__deadline_in(20000);
	while (waitpid(-1, NULL, WNOHANG) >= 0 && vouch__wait(limit, 10))
		;
	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 0), 0);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(errno, ECHILD);
	assert_int_equal(run(doubles, &output, 0, &error), VOUCH_E_TIMEOUT);
}

/* Locks and database connections of the caller do not live on in the worker:
 * what is open there is 0 to 2 and the pipe. */
static void nothing_is_inherited(void **state)
{
	struct vouch_error error;
	int fds[8];
	int output = 0;
	size_t i;

	(void)state;
	for (i = 0; i < 8; i++)
		fds[i] = dup(STDERR_FILENO);
	assert_int_equal(run(counts_descriptors, &output, 5000, &error),
			 VOUCH_OK);
	for (i = 0; i < 8; i++)
		(void)close(fds[i]);
	assert_int_equal(output, 4);
}

/* The worker knows its input as it was, and its caller goes on meanwhile. */
static void two_go_on_at_once(void **state)
{
	struct vouch_worker *first, *second;
	struct vouch_error error;
	int input = 1, one = 0, two = 5;

	(void)state;
	assert_int_equal(vouch__worker_begin(doubles, "one", &input, NULL,
					     sizeof(one), vouch__deadline_in(5000),
					     &first, &error),
			 VOUCH_OK);
	input = 2;
	assert_int_equal(vouch__worker_begin(doubles, "two", &input, &two,
					     sizeof(two), vouch__deadline_in(5000),
					     &second, &error),
			 VOUCH_OK);
	assert_int_equal(vouch__worker_end(second, &two, &error), VOUCH_OK);
	assert_int_equal(vouch__worker_end(first, &one, &error), VOUCH_OK);
	assert_int_equal(one, 2);
	assert_int_equal(two, 9);
}

/* Nobody waits for an answer that is no longer wanted. */
static void one_that_is_dropped_is_gone(void **state)
{
	struct vouch_worker *worker;
	struct vouch_error error;
	int input = 1;

	(void)state;
	assert_int_equal(vouch__worker_begin(hangs, "the test", &input, NULL,
					     sizeof(input),
					     vouch__deadline_in(600000), &worker,
					     &error),
			 VOUCH_OK);
	vouch__worker_drop(worker);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	vouch__worker_drop(NULL);
}

static enum vouch_error_code adds_up(const void *input, void *output,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	static int sum;

	(void)deadline;
	(void)error;
	sum += *(const int *)input;
	*(int *)output += sum;
	return VOUCH_OK;
}

/* What it holds it has still; its input is that of now, and its output begins as zeros. */
static void one_does_one_work_after_the_other(void **state)
{
	const struct vouch_deadline soon = vouch__deadline_in(5000);
	struct vouch_worker *worker;
	struct vouch_error error;
	int input = 1, output = 0;

	(void)state;
	assert_int_equal(vouch__worker_begin(adds_up, "one", &input, &input,
					     sizeof(output), soon, &worker, &error),
			 VOUCH_OK);
	assert_int_equal(vouch__worker_take(worker, &output, &error), VOUCH_OK);
	assert_int_equal(output, 2);
	for (input = 2; input < 5; input++) {
		assert_int_equal(vouch__worker_next(worker, adds_up, "next",
						    &input, sizeof(input),
						    sizeof(output), soon, &error),
				 VOUCH_OK);
		assert_int_equal(vouch__worker_take(worker, &output, &error),
				 VOUCH_OK);
	}
	assert_int_equal(output, 1 + 2 + 3 + 4);
	assert_int_equal(vouch__worker_next(worker, fails, "fails", &input,
					    sizeof(input), sizeof(output), soon,
					    &error),
			 VOUCH_OK);
	assert_int_equal(vouch__worker_take(worker, &output, &error),
			 VOUCH_E_CONFLICT);
	assert_int_equal(output, 10);
	vouch__worker_drop(worker);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
}

/* Neither the work that it died of nor the one after it is answered. */
static void one_that_died_does_no_other_work(void **state)
{
	const struct vouch_deadline soon = vouch__deadline_in(5000);
	struct vouch_worker *worker;
	struct vouch_error error;
	int input = 1, output = 7;

	(void)state;
	assert_int_equal(vouch__worker_begin(dies, "one", &input, NULL,
					     sizeof(output), soon, &worker, &error),
			 VOUCH_OK);
	assert_int_equal(vouch__worker_take(worker, &output, &error),
			 VOUCH_E_CLUSTER);
	assert_int_equal(vouch__worker_next(worker, doubles, "next", &input,
					    sizeof(input), sizeof(output), soon,
					    &error),
			 VOUCH_E_STATE);
	assert_int_equal(output, 7);
	vouch__worker_drop(worker);
}

static void the_table(void **state)
{
	struct vouch_error error;

	(void)state;
	assert_null(vouch__cluster_find("none", &error));
	assert_int_equal(error.code, VOUCH_E_STATE);
	assert_null(vouch__cluster_find("other", &error));
	assert_int_equal(error.code, VOUCH_E_CONFIG);
	assert_null(vouch__cluster_find("../pacemaker", &error));
	assert_int_equal(error.code, VOUCH_E_CONFIG);
	assert_null(vouch__cluster_find(NULL, &error));
	assert_int_equal(error.code, VOUCH_E_ARGUMENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(output_comes_back),
		cmocka_unit_test(an_error_comes_back_alone),
		cmocka_unit_test(a_death_is_no_answer),
		cmocka_unit_test(a_hang_ends_in_time),
		cmocka_unit_test(nothing_is_inherited),
		cmocka_unit_test(two_go_on_at_once),
		cmocka_unit_test(one_that_is_dropped_is_gone),
		cmocka_unit_test(one_does_one_work_after_the_other),
		cmocka_unit_test(one_that_died_does_no_other_work),
		cmocka_unit_test(the_table),
		cmocka_unit_test(the_caller_is_never_root),
		cmocka_unit_test(a_plain_user_is_told_to_be_root),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
