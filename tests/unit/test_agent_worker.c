/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The real worker runs in this program, with a /run of its own. Each job
 * appends its argument to a file, and then waits while a file of that name
 * exists (P6-F3). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/file_system.h"
#include "common/host.h"
#include "common/privilege.h"
#include "common/program.h"
#include "resource/worker/worker.h"
#include "storage/job_queue.h"

enum { PATIENCE_MS = 120000, PAUSE_MS = 10 };

#define AWAIT(condition)                                                       \
	for (struct vouch_deadline end = vouch__deadline_in(PATIENCE_MS);      \
	     !(condition);)                                                    \
	assert_true(vouch__wait(end, PAUSE_MS))

__typeof__(vouch__privilege_lower) __wrap_vouch__privilege_lower;
enum vouch_error_code
__wrap_vouch__privilege_lower(const struct vouch_config *config,
			      struct vouch_error *error)
{
	(void)config, (void)error;
	return VOUCH_OK;
}

static void file_put(const char *name, int flags, const char *text)
{
	const int fd = open(name, O_WRONLY | O_CREAT | flags, 0600);

	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	(void)close(fd);
}

static int end_watch(const struct vouch_config *config)
{
	(void)config;
	return vouch__wakeup_listen("postmaster");
}

static int job_load(struct agent *agent, const char *job)
{
	static const struct vouch_engine engine = { .end_watch = end_watch };
	const char *argument = getenv(VOUCH_JOB_ARGUMENT);
	char pids[32];

	agent->engine = &engine;
	(void)strcpy(agent->config.state_dir, "/run/state");
	(void)strcpy(agent->config.manager, "none");
	if (strcmp(job, "server") == 0)
		return 1;
	VOUCH_PRINT(pids, "%d %d", getpid(), getppid());
	file_put("pids", O_TRUNC, pids);
	file_put("begun", O_APPEND, argument[0] ? argument : job);
	while (access(argument, F_OK) == 0)
		vouch__pause(PAUSE_MS);
	return 0;
}

static void job_main(const char *job);
static const struct agent_program program = { job_load, job_main };

static void job_main(const char *job)
{
	agent_job_run(&program, job);
}

static int has_begun(const char *jobs)
{
	return vouch__whole_is("begun", jobs);
}

/* Kills the newest job, or its worker. */
static void newest_kill(int is_worker)
{
	char text[32];
	int pids[2];

	assert_true(vouch__short_read("pids", text, sizeof(text)) > 0);
	assert_int_equal(sscanf(text, "%d %d", &pids[0], &pids[1]), 2);
	assert_int_equal(kill(pids[is_worker], SIGKILL), 0);
	AWAIT(vouch__program_has_ended(pids[is_worker]));
}

/* Begins the job "a", which runs until finish(). */
static void begin(enum agent_job job)
{
	if (unshare(CLONE_NEWNS) != 0) {
		print_message("this test needs root, for a /run of its own\n");
		skip();
	}
	assert_int_equal(mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL), 0);
	assert_int_equal(mount("vouch-test", "/run", "tmpfs", 0, NULL), 0);
	assert_int_equal(chdir("/run"), 0);
	file_put("a", 0, "");
	agent_job_request_with(job, "a");
	AWAIT(has_begun("a"));
}

/* The worker exits when it has no job. */
static void finish(const char *jobs)
{
	(void)unlink("a");
	AWAIT(waitpid(-1, NULL, WNOHANG) < 0);
	assert_true(has_begun(jobs));
}

static void only_the_newest_request_waits(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_AFTER_STOP);
	agent_job_request_with(AGENT_JOB_AFTER_STOP, "b");
	agent_job_request_with(AGENT_JOB_AFTER_STOP, "c");
	agent_job_request_with(AGENT_JOB_PUBLISH, "d");
	AWAIT(has_begun("ad"));
	finish("adc");
}

static void a_request_stops_the_job_that_it_replaces(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_PUBLISH);
	agent_job_request_with(AGENT_JOB_PUBLISH, "b");
	AWAIT(waitpid(-1, NULL, WNOHANG) < 0);
	finish("ab");
}

static void a_node_is_not_re_cloned_twice(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_RECLONE);
	agent_job_request_with(AGENT_JOB_RECLONE, "b");
	AWAIT(access("vouch/db/re-clone", F_OK) != 0);
	finish("a");
}

static void a_killed_job_is_resumed_three_times(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_RECHECK);
	for (int left = 2; left >= 0; left--) {
		newest_kill(0);
		AWAIT(has_begun(&"aaaa"[left]));
	}
	newest_kill(0);
	finish("aaaa");
}

static void the_next_worker_resumes_a_killed_job(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_RECHECK);
	newest_kill(1);
	newest_kill(0);
	agent_worker_start("/proc/self/exe");
	finish("aa");
}

static void the_next_worker_leaves_a_running_job_alone(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_RECHECK);
	newest_kill(1);
	agent_job_request_with(AGENT_JOB_PUBLISH, "b");
	AWAIT(has_begun("ab"));
	finish("ab");
}

static void the_next_worker_replaces_a_running_job(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_RECHECK);
	newest_kill(1);
	agent_job_request_with(AGENT_JOB_RECHECK, "b");
	AWAIT(waitpid(-1, NULL, WNOHANG) < 0);
	finish("ab");
}

/* The first job keeps the worker busy, as the job "grants" does. */
static void a_replaced_job_leaves_no_zombie(void **unused)
{
	char text[32];

	(void)unused;
	begin(AGENT_JOB_AFTER_STOP);
	agent_job_request_with(AGENT_JOB_PUBLISH, "a");
	AWAIT(has_begun("aa"));
	assert_true(vouch__short_read("pids", text, sizeof(text)) > 0);
	agent_job_request_with(AGENT_JOB_PUBLISH, "b");
	AWAIT(has_begun("aab") && kill((pid_t)atol(text), 0) != 0);
	finish("aab");
}

static void server_crash(void)
{
	assert_int_equal(mkdir("state", 0700), 0);
	file_put("state/watcher", 0, "");
	agent_job_request(AGENT_JOB_CRASH_WATCH);
	AWAIT(vouch__wakeup_send("postmaster"));
}

static void a_crash_waits_for_no_job(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_AFTER_STOP);
	server_crash();
	AWAIT(has_begun("acrash"));
	finish("acrash");
}

static void a_queue_that_others_can_write_is_refused(void **unused)
{
	struct vouch_queue queue;

	(void)unused;
	begin(AGENT_JOB_PUBLISH);
	finish("a");
	assert_int_equal(chmod("vouch/db", 0777), 0);
	assert_int_equal(agent_queue_open(&queue, NULL), VOUCH_E_PERMISSION);
}

static void a_full_queue_loses_no_job_and_no_watch(void **unused)
{
	(void)unused;
	begin(AGENT_JOB_PUBLISH);
	finish("a");
	assert_int_equal(mount("vouch-test", "vouch", "tmpfs", 0,
			       "nr_inodes=1,mode=700"),
			 0);
	agent_job_request_with(AGENT_JOB_PASS_ON, "b");
	finish("ab");
	server_crash();
	finish("abcrash");
}

/* The job meets a second job that no queue has kept back. */
static void overlapping_policy(struct agent *agent)
{
	file_put("begun", O_APPEND, "p");
	if (has_begun("ap"))
		assert_int_equal(agent_policy_run(agent), PCMK_OCF_OK);
}

static void policies_exclude_each_other_without_a_queue(void **unused)
{
	static struct agent agent = { .config.state_dir = "/run/state",
				      .policy = overlapping_policy };

	(void)unused;
	begin(AGENT_JOB_PUBLISH);
	assert_int_equal(mkdir("state", 0700), 0);
	assert_int_equal(agent_policy_run(&agent), PCMK_OCF_OK);
	finish("ap");
	assert_int_equal(agent_policy_run(&agent), PCMK_OCF_OK);
	finish("app");
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_newest_request_waits),
		cmocka_unit_test(a_request_stops_the_job_that_it_replaces),
		cmocka_unit_test(a_node_is_not_re_cloned_twice),
		cmocka_unit_test(a_killed_job_is_resumed_three_times),
		cmocka_unit_test(the_next_worker_resumes_a_killed_job),
		cmocka_unit_test(the_next_worker_leaves_a_running_job_alone),
		cmocka_unit_test(the_next_worker_replaces_a_running_job),
		cmocka_unit_test(a_replaced_job_leaves_no_zombie),
		cmocka_unit_test(a_crash_waits_for_no_job),
		cmocka_unit_test(a_full_queue_loses_no_job_and_no_watch),
		cmocka_unit_test(policies_exclude_each_other_without_a_queue),
		cmocka_unit_test(a_queue_that_others_can_write_is_refused),
	};

	if (argc > 1 && strcmp(argv[1], "worker") == 0)
		return (int)agent_worker_run(&program);
	if (setenv("OCF_RESOURCE_INSTANCE", "db:0", 1) != 0 ||
	    prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
