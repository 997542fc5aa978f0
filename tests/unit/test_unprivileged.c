/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The engine's functions run in a child that has dropped root
 * (lib/engines/postgresql/unprivileged.h). Here they are replaced by functions
 * that report their process, or that misbehave. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <grp.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/os/parent_link.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/engine_admin.h"
#define VOUCH_KEEPS_NAMES
#include "engines/postgresql/unprivileged.h"
#include "tests/unit/root_fixture.h"

WRAPPED(fork);
WRAPPED(getgrouplist);
WRAPPED(vouch__pg_service_apply);
WRAPPED(vouch__pg_local_observe);
WRAPPED(vouch__pg_probe);
WRAPPED(vouch__pg_stop);
WRAPPED(vouch__pg_claim);
WRAPPED(vouch__pg_claim_release);
WRAPPED(vouch__pg_promote);
WRAPPED(vouch__pg_kept_slots_list);
WRAPPED(vouch__pg_history_read);
WRAPPED(vouch__pg_file_ensure);

enum { OTHER_DESCRIPTOR = 20, LONG_HISTORY = 100000 };

static const struct vouch_engine *engine;
static struct vouch_deadline soon;
static struct vouch_error failure;
static int cannot_fork, group_count = 1, lookups;
static pid_t served; /* the process to which root has applied the service */
static char reported[VOUCH_TEXT_SIZE];
static void (*in_child)(void);
/* The children count in here. */
static struct {
	int kills, promotions, releases;
	_Atomic pid_t process;
} * shared;

pid_t __wrap_fork(void)
{
	errno = EAGAIN;
	return cannot_fork ? -1 : __real_fork();
}

int __wrap_getgrouplist(const char *user, gid_t first, gid_t *list, int *count)
{
	const int room = *count;

	(void)user;
	lookups++;
	*count = group_count;
	for (int i = 0; i < room && i < group_count; i++)
		list[i] = first + (gid_t)i;
	return room < group_count ? -1 : group_count;
}

static void call_begin(void)
{
	shared->process = getpid();
	if (shared->kills-- > 0)
		(void)raise(SIGKILL);
}

/* This parser reports what it may do, and leaves every field out of bounds. */
enum vouch_error_code __wrap_vouch__pg_local_observe(
	const struct vouch_config *unused, struct vouch_deadline deadline,
	struct vouch_local *local, struct vouch_error *error)
{
	(void)unused, (void)deadline;
	call_begin();
	memset(local, 'x', sizeof(*local));
	memset(error->text, 'x', sizeof(error->text));
	local->timeline = vouch__privilege_was_root(NULL) == VOUCH_OK;
	local->position = fcntl(OTHER_DESCRIPTOR, F_GETFD) >= 0;
	local->epoch = getgid();
	return VOUCH_E_BUSY;
}

enum vouch_error_code __wrap_vouch__pg_probe(const struct vouch_config *of,
					     const struct vouch_member *member,
					     struct vouch_deadline deadline,
					     struct vouch_probe *probe,
					     struct vouch_error *error)
{
	(void)deadline, (void)error;
	call_begin();
	*probe = (struct vouch_probe){
		.timeline = (uint32_t)(member - of->members),
		.epoch = member->port,
	};
	return VOUCH_OK;
}

enum vouch_error_code __wrap_vouch__pg_stop(const struct vouch_config *unused,
					    struct vouch_deadline deadline,
					    struct vouch_clean_end *end,
					    struct vouch_error *error)
{
	(void)unused, (void)deadline, (void)error;
	call_begin();
	end->clean = VOUCH_YES;
	return VOUCH_OK;
}

enum vouch_error_code __wrap_vouch__pg_claim(const struct vouch_config *unused,
					     struct vouch_deadline deadline,
					     vouch_tell *report, void **claim,
					     struct vouch_error *error)
{
	(void)unused, (void)deadline, (void)error;
	call_begin();
	report("a session was terminated");
	*claim = (void *)(intptr_t)getpid();
	return VOUCH_OK;
}

void __wrap_vouch__pg_claim_release(void *claim)
{
	shared->releases += claim == (void *)(intptr_t)getpid() ? 1 : 100;
}

enum vouch_error_code
__wrap_vouch__pg_promote(const struct vouch_config *unused, uint32_t from,
			 struct vouch_deadline deadline, uint32_t *timeline,
			 uint64_t *start_lsn, struct vouch_error *error)
{
	(void)unused, (void)deadline, (void)error;
	call_begin();
	shared->promotions++;
	*timeline = from + 1;
	*start_lsn = 0;
	return VOUCH_OK;
}

void __wrap_vouch__pg_kept_slots_list(const struct vouch_config *unused,
				      struct vouch_inventory *slots)
{
	(void)unused;
	call_begin();
	vouch__inventory_add(slots, VOUCH_ITEM_SLOT, "new", "", "a\nb")->bytes =
		7;
	slots->is_listed[VOUCH_ITEM_SLOT] = 1;
	if (in_child)
		slots->items[0].kind = VOUCH_ITEM_KIND_COUNT;
}

enum vouch_error_code __wrap_vouch__pg_history_read(
	const struct vouch_config *unused, uint32_t timeline,
	struct vouch_timelines *history, struct vouch_error *error)
{
	struct vouch_switch *list = calloc(LONG_HISTORY, sizeof(*list));

	(void)unused, (void)error;
	call_begin();
	list[LONG_HISTORY - 1].end_lsn = 42;
	*history =
		(struct vouch_timelines){ timeline, LONG_HISTORY, list, list };
	return VOUCH_OK;
}

enum vouch_error_code
__wrap_vouch__pg_file_ensure(const struct vouch_config *unused,
			     const char *name, struct vouch_error *error)
{
	(void)unused, (void)name, (void)error;
	call_begin();
	in_child();
	return VOUCH_OK;
}

void __wrap_vouch__pg_service_apply(const struct vouch_config *unused,
				    pid_t server,
				    struct vouch_environment *environment)
{
	(void)unused;
	served = server;
	vouch__environment_put(environment, "NAME=value");
}

static void report_keep(const char *text)
{
	VOUCH_PRINT(reported, "%s", text);
}

static void begin(void)
{
	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE,
		      MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	assert_true(shared != MAP_FAILED);
	engine = vouch__engine_find("postgresql");
	soon = vouch__deadline_in(60000);
	config.member_count = 2;
	config.members[0] = (struct vouch_member){ .name = "n1", .port = 1 };
	config.members[1] = (struct vouch_member){ .name = "n2", .port = 2 };
	assert_int_equal(dup2(STDERR_FILENO, OTHER_DESCRIPTOR),
			 OTHER_DESCRIPTOR);
	assert_int_equal(vouch__privilege_lower(&config, NULL), VOUCH_OK);
}

static void child_run(void (*work)(void))
{
	in_child = work;
	assert_int_equal(engine->file_ensure(&config, "", &failure), VOUCH_OK);
}

static void kill_and_await(pid_t process)
{
	assert_int_equal(kill(process, SIGKILL), 0);
	assert_int_equal(waitid(P_PID, (id_t)process, &(siginfo_t){ 0 },
				WEXITED | WNOWAIT),
			 0);
}

/* --- groups --- */

static int groups_after_switch(void)
{
	assert_int_equal(vouch__privilege_raise(NULL), VOUCH_OK);
	assert_int_equal(vouch__privilege_lower(&config, NULL), VOUCH_OK);
	return getgroups(0, NULL);
}

static void the_user_gets_its_current_groups(void)
{
	begin();
	for (int i = 0; i < 100; i++)
		assert_int_equal(groups_after_switch(), 1);
	assert_true(lookups < 100);
	group_count = 3;
	config.uid--;
	assert_int_equal(groups_after_switch(), 3);
	group_count = 2000;
	while (groups_after_switch() != group_count)
		vouch__pause(50);
}

/* --- results --- */

static void a_parser_cannot_regain_root(void)
{
	struct vouch_local local;

	begin();
	(void)!__wrap_vouch__pg_local_observe(&config, soon, &local, &failure);
	assert_true(local.timeline && local.position); /* the control */
	assert_int_equal(engine->local_observe(&config, soon, &local, &failure),
			 VOUCH_E_BUSY);
	assert_false(local.timeline || local.position);
	assert_int_equal(local.epoch, config.gid);
	assert_int_equal(local.state, VOUCH_RUN_UNKNOWN);
	assert_int_equal(local.pinned, VOUCH_UNKNOWN);
	assert_int_equal(local.stream_count, 0);
	assert_int_equal(strlen(local.damage), sizeof(local.damage) - 1);
	assert_int_equal(strlen(local.streams[1].name), VOUCH_NAME_SIZE - 1);
	assert_int_equal(strlen(failure.text), sizeof(failure.text) - 1);
	assert_int_equal(vouch__privilege_was_root(NULL), VOUCH_OK);
}

static void a_killed_parser_has_no_result(void)
{
	struct vouch_local local = { .state = VOUCH_RUN_STOPPED };

	begin();
	shared->kills = INT_MAX;
	soon = vouch__deadline_in(100);
	assert_int_equal(engine->local_observe(&config, soon, &local, &failure),
			 VOUCH_E_TIMEOUT);
	assert_int_equal(local.state, VOUCH_RUN_UNKNOWN);
	assert_non_null(strstr(failure.text, "terminated"));
}

static void only_a_monitor_or_a_stop_does_without_a_fork(void)
{
	struct vouch_local local;
	struct vouch_lack lack;

	begin();
	cannot_fork = 1;
	soon = vouch__deadline_in(100);
	assert_int_equal(engine->local_observe(&config, soon, &local, &failure),
			 VOUCH_E_TIMEOUT);
	/* An unchecked directory counts as missing. */
	assert_true(engine->lacks(&config, soon, 0, &lack));
	assert_string_equal(lack.place, "");
	config.may_drop_root = 1;
	assert_int_equal(engine->local_observe(&config, soon, &local, &failure),
			 VOUCH_E_BUSY);
	assert_false(local.timeline);
}

static void a_stop_or_a_monitor_is_repeated_until_its_deadline(void)
{
	struct vouch_clean_end end;
	struct vouch_local local;

	begin();
	shared->kills = 3;
	assert_int_equal(engine->local_observe(&config, soon, &local, &failure),
			 VOUCH_E_BUSY);
	shared->kills = 3;
	assert_int_equal(engine->stop(&config, soon, &end, &failure), VOUCH_OK);
	assert_int_equal(end.clean, VOUCH_YES);
	shared->kills = INT_MAX;
	soon = vouch__deadline_in(100);
	assert_int_equal(engine->stop(&config, soon, &end, &failure),
			 VOUCH_E_TIMEOUT);
	assert_int_equal(end.clean, VOUCH_UNKNOWN);
}

static void an_inventory_arrives_whole_or_is_marked(void)
{
	VOUCH_INVENTORY(slots);

	begin();
	(void)vouch__inventory_add(&slots, VOUCH_ITEM_FILE, "old", "", "");
	engine->admin->kept_slots_list(&config, &slots);
	assert_int_equal(slots.count, 2);
	assert_string_equal(slots.items[0].name, "old");
	assert_string_equal(slots.items[1].detail, "a\nb");
	assert_int_equal(slots.items[1].bytes, 7);
	assert_true(slots.is_listed[VOUCH_ITEM_SLOT] &&
		    !slots.is_out_of_memory);
	in_child = abort; /* gives an item no kind */
	vouch__inventory_free(&slots);
	engine->admin->kept_slots_list(&config, &slots);
	assert_true(!slots.is_listed[VOUCH_ITEM_SLOT] &&
		    slots.is_out_of_memory);
}

static int lowest_free_descriptor(void)
{
	const int fd = dup(STDERR_FILENO);

	assert_int_equal(close(fd), 0);
	return fd;
}

static void a_call_without_an_error_code_is_repeated(void)
{
	VOUCH_INVENTORY(slots);
	int unused;

	begin();
	unused = lowest_free_descriptor();
	shared->kills = 5;
	engine->admin->kept_slots_list(&config, &slots);
	assert_int_equal(slots.count, 1);
	assert_true(slots.is_listed[VOUCH_ITEM_SLOT]);
	assert_int_equal(lowest_free_descriptor(), unused);
}

/* An unknown upstream server would switch off rule 850. */
static void a_required_result_is_never_made_up(void)
{
	struct vouch_directory directory;
	int status;

	begin();
	for (int i = 0; i < 2; i++) {
		if (fork() == 0) {
			cannot_fork = 1;
			(void)signal(SIGABRT, SIG_DFL);
			if (i == 0)
				(void)engine->follows(&config, "n1");
			else
				(void)!engine->directory_observe(
					&config, &directory, &failure);
			_exit(0);
		}
		assert_true(wait(&status) > 0);
		assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
	}
}

static void a_long_history_arrives_whole_or_not_at_all(void)
{
	struct vouch_timelines history;

	begin();
	assert_int_equal(engine->history_read(&config, 9, &history, &failure),
			 VOUCH_OK);
	assert_int_equal(history.count, LONG_HISTORY);
	assert_int_equal(history.ancestors[LONG_HISTORY - 1].end_lsn, 42);
	vouch__timelines_release(&history);
	shared->kills = 1;
	assert_int_equal(engine->history_read(&config, 9, &history, &failure),
			 VOUCH_E_TIMEOUT);
	assert_true(history.count == 0 && !history.ancestors);
}

/* --- the lifetime of a child --- */

static pid_t probing_child(uint32_t index)
{
	struct vouch_probe probe;

	assert_int_equal(engine->probe(&config, &config.members[index], soon,
				       &probe, &failure),
			 VOUCH_OK);
	assert_int_equal(probe.timeline, index);
	assert_int_equal(probe.epoch, config.members[index].port);
	return shared->process;
}

static void the_pool_keeps_one_child_for_each_server(void)
{
	pid_t first;

	begin();
	assert_int_not_equal(probing_child(1), probing_child(1));
	vouch__questions_begin(engine);
	first = probing_child(1);
	assert_int_not_equal(probing_child(0), first);
	config.members[1].port = 3;
	assert_int_equal(probing_child(1), first);
	kill_and_await(first);
	assert_int_not_equal(probing_child(1), first);
	vouch__questions_end(engine);
	assert_true(waitpid(-1, NULL, WNOHANG) < 0 && errno == ECHILD);
}

static void *thread_probe(void *pool)
{
	vouch__questions_join(pool);
	return (void *)(intptr_t)probing_child(1);
}

static void a_child_outlives_its_thread(void)
{
	pthread_t thread;
	void *first;

	begin();
	vouch__questions_begin(engine);
	assert_int_equal(pthread_create(&thread, NULL, thread_probe,
					vouch__questions_pool()),
			 0);
	assert_int_equal(pthread_join(thread, &first), 0);
	for (int i = 0; i < 100; i++)
		assert_int_equal(probing_child(1), (intptr_t)first);
}

static void wait_for_ever(void)
{
	for (;;)
		(void)pause();
}

static void a_suspended_child_ends_with_its_parent(void)
{
	pid_t caller;

	begin();
	if ((caller = fork()) == 0)
		child_run(wait_for_ever);
	while (shared->process == 0)
		vouch__pause(1);
	assert_false(vouch__program_has_ended(shared->process));
	assert_int_equal(kill(shared->process, SIGSTOP), 0);
	kill_and_await(caller);
	while (!vouch__program_has_ended(shared->process))
		vouch__pause(1);
}

static void no_promotion_follows_a_lost_claim(void)
{
	uint32_t timeline;
	uint64_t lsn;
	void *claim;

	begin();
	for (int is_lost = 0; is_lost < 2; is_lost++) {
		assert_int_equal(engine->claim(&config, soon, report_keep,
					       &claim, &failure),
				 VOUCH_OK);
		assert_string_equal(reported, "a session was terminated");
		if (is_lost)
			kill_and_await(shared->process);
		assert_int_not_equal(probing_child(0), (intptr_t)claim);
		assert_int_equal(engine->promote(&config, 1, soon, &timeline,
						 &lsn, &failure),
				 is_lost ? VOUCH_E_TIMEOUT : VOUCH_OK);
		assert_true(is_lost || shared->process == (intptr_t)claim);
		engine->claim_release(claim);
		assert_int_equal(shared->promotions, 1);
		assert_int_equal(shared->releases, 1);
	}
	assert_true(waitpid(-1, NULL, WNOHANG) < 0 && errno == ECHILD);
}

/* --- requests --- */

static void service_request(pid_t process, size_t expected)
{
	struct iovec reply;

	if (!vouch__parent_request(VOUCH_CHILD_SERVICE, process, "", &reply) ||
	    reply.iov_len != expected)
		_exit(1);
	free(reply.iov_base);
}

static void others_request(void)
{
	service_request(getppid(), 0);
	service_request(1, 0);
	service_request(-1, 0);
}

static void own_request(void)
{
	service_request(getpid(), sizeof("NAME=value"));
}

static void root_changes_only_a_process_of_the_user(void)
{
	begin();
	child_run(others_request);
	assert_int_equal(served, 0);
	child_run(own_request);
	assert_int_equal(served, shared->process);
}

static char path[2 * VOUCH_PATH_SIZE];

static void file_replace(void)
{
	if (vouch__whole_write(
		    &(struct vouch_whole_file){ path, "new", 0, 0, 0 },
		    VOUCH_IGNORED) != VOUCH_OK)
		_exit(1);
}

static void owner_request(void)
{
	(void)vouch__parent_request(VOUCH_CHILD_OWNER, 0, path, NULL);
}

static uid_t owner_of(const char *name)
{
	struct stat seen;

	assert_int_equal(stat(name, &seen), 0);
	return seen.st_uid;
}

static void root_gives_away_only_a_new_file_of_the_user(void)
{
	const uid_t third = 1;

	VOUCH_PRINT(path, "%s/file", config.pgdata);
	assert_int_equal(
		close(creat("file", 0644)) || chown("file", third, 0) ||
			close(creat("roots", 0644)) || chmod("roots", 0666),
		0);
	begin();
	child_run(file_replace);
	assert_true(vouch__whole_is(path, "new"));
	assert_int_equal(owner_of("file"), third);

	assert_int_equal(symlink("roots", ".file.new"), 0);
	child_run(owner_request);
	assert_int_equal(rename("roots", ".file.new"), 0);
	child_run(owner_request);
	assert_int_equal(owner_of(".file.new"), 0);

	assert_int_equal(close(creat("own", 0644)) || unlink(".file.new") ||
				 link("own", ".file.new"),
			 0);
	child_run(owner_request);
	assert_int_equal(owner_of("own"), config.uid);
	assert_int_equal(unlink("own") || unlink(".file.new") || unlink("file"),
			 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_user_gets_its_current_groups),
		TEST(a_parser_cannot_regain_root),
		TEST(a_killed_parser_has_no_result),
		TEST(only_a_monitor_or_a_stop_does_without_a_fork),
		TEST(a_stop_or_a_monitor_is_repeated_until_its_deadline),
		TEST(an_inventory_arrives_whole_or_is_marked),
		TEST(a_call_without_an_error_code_is_repeated),
		TEST(a_required_result_is_never_made_up),
		TEST(a_long_history_arrives_whole_or_not_at_all),
		TEST(the_pool_keeps_one_child_for_each_server),
		TEST(a_child_outlives_its_thread),
		TEST(a_suspended_child_ends_with_its_parent),
		TEST(no_promotion_follows_a_lost_claim),
		TEST(root_changes_only_a_process_of_the_user),
		TEST(root_gives_away_only_a_new_file_of_the_user),
	};

	return fixture_begin() ||
	       fixture_end(cmocka_run_group_tests(tests, NULL, NULL));
}
