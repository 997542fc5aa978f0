/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The service of a data directory in each distribution's layout, and the
 * server's environment. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <envz.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/base.h"
#include "common/file_system.h"
#include "common/program.h"
#include "engines/postgresql/service/service.h"

#define PACKAGED "usr/lib/systemd/system/"
#define OWN "etc/systemd/system/"
#define LIMIT "[Service]\nLimitNOFILE=4321\n"

static char root[32], path[VOUCH_PATH_SIZE];
static struct vouch_config old, new;
static struct vouch_environment environment;

static int root_make(void **state)
{
	(void)state;
	strcpy(root, "/tmp/vouch-service-XXXXXX");
	old = new = (struct vouch_config){ 0 };
	environment = (struct vouch_environment){ 0 };
	return !mkdtemp(root) || chdir(root);
}

static int root_remove(void **state)
{
	(void)state;
	free(environment.text);
	return VOUCH_BUILD(path, NULL, "rm -r %s", root) != VOUCH_OK ||
	       chdir("/") || system(path);
}

static const char *put(const char *name, const char *text)
{
	const struct vouch_whole_file file = { .path = path, .text = text };

	assert_int_equal(VOUCH_BUILD(path, NULL, "%s/%s", root, name),
			 VOUCH_OK);
	assert_int_equal(vouch__whole_write(&file, NULL), VOUCH_OK);
	return path;
}

static const char *service_of(const struct vouch_config *config)
{
	return vouch__pg_service_find(root, config, path) ? path : "none";
}

static const char *value_of(const char *name)
{
	const char *value = envz_get(environment.text, environment.size, name);

	return value ? value : "unset";
}

static void upgrade_and_revert(const char *before, const char *after)
{
	assert_string_equal(service_of(&old), before);
	assert_int_equal(vouch__pg_service_move(root, &old, &new, NULL),
			 VOUCH_OK);
	assert_string_equal(service_of(&new), after);
	assert_int_equal(vouch__pg_service_move(root, &new, &old, NULL),
			 VOUCH_OK);
	assert_string_equal(service_of(&old), before);
}

static void debian(void **state)
{
	(void)state;
	strcpy(old.config_file, "/etc/postgresql/15/main/postgresql.conf");
	strcpy(new.config_file, "/etc/postgresql/17/main/postgresql.conf");
	put(OWN "postgresql@15-main.service.d/a.conf", LIMIT);
	put(OWN "postgresql@15-main.service.d/b.conf", LIMIT);
	put(OWN "postgresql@17-main.service.d/b.conf", "own");
	upgrade_and_revert("postgresql@15-main", "postgresql@17-main");
	assert_true(vouch__whole_is(OWN "postgresql@17-main.service.d/a.conf",
				    LIMIT));
	assert_true(vouch__whole_is(OWN "postgresql@17-main.service.d/b.conf",
				    "own"));
	strcpy(old.config_file, "/etc/postgresql/15/a b/postgresql.conf");
	assert_string_equal(service_of(&old), "none");
}

static void red_hat(void **state)
{
	(void)state;
	strcpy(old.pgdata, "/var/lib/pgsql/data");
	strcpy(new.pgdata, "/var/lib/pgsql/data-17");
	put(PACKAGED "postgresql.service",
	    "# "
	    "Environment=PGDATA=/example\r\nEnvironment=PGDATA=/var/lib/pgsql/"
	    "data");
	assert_string_equal(service_of(&new), "none");
	upgrade_and_revert("postgresql", "postgresql");
	put(PACKAGED "postgresql@.service", "[Service]\n");
	put(OWN "postgresql@two.service.d/30.conf",
	    "Environment=PGDATA=/two\n");
	strcpy(old.pgdata, "/two");
	assert_string_equal(service_of(&old), "postgresql@two");
}

static void pgdg(void **state)
{
	(void)state;
	strcpy(old.pgdata, "/data");
	strcpy(old.bindir, "/usr/pgsql-15/bin");
	strcpy(new.pgdata, "/data-17");
	strcpy(new.bindir, "/usr/pgsql-17/bin");
	put(PACKAGED "postgresql-14.service", "Environment=PGDATA=/data\n");
	put(PACKAGED "postgresql-15.service", "Environment=PGDATA=/15/data/\n");
	put(PACKAGED "postgresql-17.service", "Environment=PGDATA=/17/data/\n");
	put(OWN "postgresql-15.service.d/override.conf",
	    "Environment=PGDATA=/data\n");
	upgrade_and_revert("postgresql-15", "postgresql-17");
}

static void suse(void **state)
{
	(void)state;
	strcpy(old.pgdata, "/root/data");
	strcpy(new.pgdata, "/root/data-17");
	put(PACKAGED "postgresql.service",
	    "EnvironmentFile=-/etc/sysconfig/postgresql\n");
	put("etc/sysconfig/postgresql", "POSTGRES_DATADIR=\"~root/data\"\n");
	assert_string_equal(service_of(&new), "none");
	upgrade_and_revert("postgresql", "postgresql");
	/* A shell reads that file. */
	put("etc/sysconfig/postgresql", "POSTGRES_DATADIR=/root/data\n");
	strcpy(new.pgdata, "/root/$(marker)");
	assert_int_equal(vouch__pg_service_move(root, &old, &new, NULL),
			 VOUCH_E_ARGUMENT);
	assert_true(vouch__whole_is("etc/sysconfig/postgresql",
				    "POSTGRES_DATADIR=/root/data\n"));
}

static void an_environment_file_is_read(void **state)
{
	(void)state;
	assert_false(vouch__environment_file_add(&environment, "/nowhere"));
	assert_true(vouch__environment_file_add(
		&environment,
		put("file", "\xEF\xBB\xBF"
			    "A = one two "
			    "\r\n#B=1\nstray\nC='x\\\ny'\nD=\"\\\"\\n\"\nE="
			    "a\\\nb#c\nF=\nG=\"open")));
	assert_string_equal(value_of("A"), "one two");
	assert_string_equal(value_of("#B"), "unset");
	assert_string_equal(value_of("C"), "x\\\ny");
	assert_string_equal(value_of("D"), "\"\\n");
	assert_string_equal(value_of("E"), "ab#c");
	assert_string_equal(value_of("F"), "");
	assert_string_equal(value_of("G"), "open");
}

static void no_variable_redirects_replication(void **state)
{
	(void)state;
	strcpy(old.config_file, put("postgresql.conf", ""));
	put("environment",
	    "\xEF\xBB\xBF"
	    "Key = 'it''s' # note\r\nPGHOSTADDR = '::1'\nPGSERVICEFILE = "
	    "'/a'\nPGPASSWORD = a\nPGUSER = walg");
	vouch__pg_environment_debian_add(&old, &environment);
	vouch__pg_environment_confine(&old, &environment);
	assert_string_equal(value_of("Key"), "it's");
	assert_string_equal(value_of("PGUSER"), "walg");
	assert_int_equal(argz_count(environment.text, environment.size), 2);
}

static const char *const *caller_kill(const struct vouch_config *owner,
				      const char *const *variables)
{
	const pid_t caller = getppid();

	(void)owner;
	(void)kill(caller, SIGKILL);
	while (getppid() == caller)
		vouch__pause(1);
	return variables;
}

/* P6-A1 */
static void nothing_starts_after_its_caller_was_killed(void **state)
{
	const char *const argv[] = { "/bin/mkdir", "started", NULL };
	pid_t child;

	(void)state;
	assert_int_equal(prctl(PR_SET_CHILD_SUBREAPER, 1L), 0);
	for (int kills = 1; kills >= 0; kills--) {
		const struct vouch_program program = {
			.argv = argv, .prepare = kills ? caller_kill : NULL
		};

		if (fork() == 0)
			_exit(vouch__program_start(&program, &child));
		while (wait(NULL) > 0)
			continue;
		assert_int_equal(access("started", F_OK) == 0, !kills);
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, root_make, root_remove)
	const struct CMUnitTest tests[] = {
		TEST(debian),
		TEST(red_hat),
		TEST(pgdg),
		TEST(suse),
		TEST(an_environment_file_is_read),
		TEST(no_variable_redirects_replication),
		TEST(nothing_starts_after_its_caller_was_killed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
