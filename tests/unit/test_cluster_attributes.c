/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Private node attributes are read from the output of attrd_updater, whose
 * quoting depends on Pacemaker's version. An error is no empty list (P6-S1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "common/program.h"

#define LINE(node, value)                                                      \
	"name=\"vouch-positions-db\" host=\"" node "\" value=\"" value "\"\n"

static const char *output;
static int status;
static struct vouch_notes_told list;

__typeof__(vouch__program_start) __wrap_vouch__program_start;
__typeof__(vouch__program_await) __wrap_vouch__program_await;
__typeof__(vouch__job_run) __wrap_vouch__job_run;

int __wrap_vouch__program_start(const struct vouch_program *program,
				pid_t *child)
{
	*child = 0;
	return write(program->output, output, strlen(output)) < 0;
}

int __wrap_vouch__program_await(pid_t child)
{
	(void)child;
	return status;
}

enum vouch_error_code __wrap_vouch__job_run(const struct vouch_cluster *cluster,
					    const struct vouch_job *job,
					    const void *input, void *answer,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	(void)cluster;
	return job->work(input, answer, deadline, error);
}

static enum vouch_error_code positions_read(const char *printed,
					    int exit_status)
{
	static struct vouch_cluster cluster = { .name = "db" };

	output = printed;
	status = exit_status;
	memset(&list, 0, sizeof(list));
	return vouch__pacemaker_positions(&cluster, vouch__deadline_in(1000),
					  &list, VOUCH_IGNORED);
}

static void both_kinds_of_quoting_give_the_same_value(void **state)
{
	(void)state;
	assert_int_equal(
		positions_read(LINE("n1", "{\"a\":\"b\"}") LINE("n2", "")
				       LINE("n3", "{\\\"a\\\":\\\"b\\\"}"),
			       0),
		VOUCH_OK);
	assert_int_equal(list.count, 2);
	assert_string_equal(list.by[0].text, "{\"a\":\"b\"}");
	assert_string_equal(list.by[1].node, "n3");
	assert_string_equal(list.by[1].text, list.by[0].text);
}

static void only_a_missing_attribute_is_an_empty_list(void **state)
{
	(void)state;
	assert_int_equal(
		positions_read("Could not query value of vouch-positions-db: "
			       "attribute does not exist\n",
			       1),
		VOUCH_OK);
	assert_int_equal(list.count, 0);
	assert_int_equal(positions_read("Connection refused\n", 1),
			 VOUCH_E_CLUSTER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(both_kinds_of_quoting_give_the_same_value),
		cmocka_unit_test(only_a_missing_attribute_is_an_empty_list),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
