/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A lack of memory, of file descriptors or of room in the evidence is an error,
 * and never an empty result (P6-F1). */
#include "tests/unit/state_fixture.h"

#include <pwd.h>
#include <sys/resource.h>

#include "api/database.h"
#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "evidence/collection.h"
#include "resource/agent.h"
#include "resource/parameters.h"

int hook_main(int argc, char **argv);
#define main hook_main
#define calloc(count, size) NULL
#include "agents/hook/main.c"
#undef main
#undef calloc

/* Returns the previous limit. */
static rlim_t descriptors_limit(rlim_t count)
{
	struct rlimit limit;
	rlim_t before;

	assert_int_equal(getrlimit(RLIMIT_NOFILE, &limit), 0);
	before = limit.rlim_cur;
	limit.rlim_cur = count;
	assert_int_equal(setrlimit(RLIMIT_NOFILE, &limit), 0);
	return before;
}

static void the_hook_fails_without_memory(void **state)
{
	char name[] = "vouch-promote", option[] = "--help";
	char *words[] = { name, option, NULL };

	(void)state;
	assert_int_equal(hook_main(2, words), 3);
}

static void untested_parameters_are_not_accepted(void **state)
{
	static struct agent agent;
	struct fixture *it = *state;
	const rlim_t before = descriptors_limit(0);
	const int is_good = agent_parameters_are_answered(&agent, &it->error);

	(void)descriptors_limit(before);
	assert_false(is_good);
	assert_non_null(strstr(it->error.text, "could not start a process"));
}

static void an_unread_data_directory_is_not_empty(void **state)
{
	static struct vouch_pg_places places;
	struct fixture *it = *state;
	const rlim_t before = descriptors_limit(0);
	enum vouch_error_code code;

	VOUCH_PRINT(it->config.pgdata, "%s", it->base);
	code = vouch__pg_places_read(&it->config, &places, &it->error);
	(void)descriptors_limit(before);
	assert_int_equal(code, VOUCH_E_IO);
	assert_non_null(strstr(it->error.text, it->base));
}

static void an_unread_configuration_file_is_kept(void **state)
{
	struct fixture *it = *state;
	VOUCH_OWNED_TEXT(text) = NULL;
	enum vouch_error_code code;
	char path[PATH_MAX];
	const struct vouch_block old = { path, "old\n", "*", 1 },
				 new = { path, "new\n", "*", 1 };
	rlim_t before;

	assert_true(VOUCH_FITS(path, "%s/pg_hba.conf", it->base));
	assert_int_equal(vouch__block_write(&old, NULL), VOUCH_OK);
	before = descriptors_limit(0);
	code = vouch__block_write(&new, &it->error);
	(void)descriptors_limit(before);
	assert_int_equal(code, VOUCH_E_IO);
	assert_non_null(strstr(it->error.text, "could not read"));
	text = vouch__whole_read(path);
	assert_non_null(text);
	assert_non_null(strstr(text, "old\n"));
}

static void no_grant_is_left_out_of_the_evidence(void **state)
{
	static struct vouch_evidence evidence;
	struct fixture *it = *state;
	struct vouch_collection collection = { .config = &it->config,
					       .evidence = &evidence,
					       .error = &it->error };
	struct vouch_cluster_grant grant = { .holder = "n1" };

	while (++grant.epoch <= VOUCH_GRANTS_MAX + 1)
		assert_int_equal(vouch__collection_grant(&collection,
							 VOUCH_SOURCE_CLUSTER,
							 &grant),
				 grant.epoch > VOUCH_GRANTS_MAX ? VOUCH_E_LIMIT
								: VOUCH_OK);
	assert_non_null(strstr(it->error.text, "too many grants"));
}

/* A request warns if it has no memory left for its explanation. */
static void a_warning_lasts_for_one_call(void **state)
{
	const char *const options[] = { "--node=n1", NULL };
	const struct passwd *user = getpwuid(getuid());
	struct fixture *it = *state;
	struct vouch_database *database;
	char text[VOUCH_TEXT_SIZE];
	const struct vouch_whole_file file = { .path = fixture_path(it, "conf"),
					       .text = text };

	assert_non_null(user);
	VOUCH_PRINT(text,
		    "name=pgsql\nmanager=none\npgdata=%s\nbindir=/usr/bin\n"
		    "members=n1=127.0.0.1 n2=127.0.0.2\nsystem_user=%s\n",
		    it->base, getuid() == 0 ? "nobody" : user->pw_name);
	assert_int_equal(vouch__whole_write(&file, NULL), VOUCH_OK);
	assert_int_equal(vouch_open(file.path, options, &database, NULL),
			 VOUCH_OK);
	for (int warns = 1; warns >= 0; warns--) {
		assert_int_equal(vouch__database_enter(database, NULL, 1, NULL),
				 VOUCH_OK);
		if (warns)
			vouch__call_warn(database->call, "no memory");
		assert_int_equal(
			vouch__database_leave(database, VOUCH_OK, NULL),
			VOUCH_OK);
		assert_string_equal(database->warning,
				    warns ? "no memory" : "");
	}
	vouch_close(database);
}

int main(void)
{
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(the_hook_fails_without_memory),
		TEST(untested_parameters_are_not_accepted),
		TEST(an_unread_data_directory_is_not_empty),
		TEST(an_unread_configuration_file_is_kept),
		TEST(no_grant_is_left_out_of_the_evidence),
		TEST(a_warning_lasts_for_one_call),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
