/* SPDX-License-Identifier: GPL-2.0-or-later */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>

#include <pthread.h>
#include <pwd.h>
#include <sys/stat.h>

#include "common/config.h"
#include "common/file_system.h"

#define MEMBERS "n1=10.0.0.1:5432 n2=10.0.0.2:5433 n3=[fd00::3]:5434"

static struct vouch_config config;
static struct vouch_error error;
static char path[] = "/tmp/vouch-config-XXXXXX";
static char user[64];

/* Some user that is not root, whoever runs the test. */
static int setup(void **state)
{
	struct passwd *entry = getuid() != 0 ? getpwuid(getuid()) :
					       getpwnam("nobody");
	int fd = mkstemp(path);

	(void)state;
	if (!entry || fd < 0)
		return -1;
	(void)close(fd);
	(void)snprintf(user, sizeof(user), "%s", entry->pw_name);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	return unlink(path);
}

static enum vouch_error_code read_bytes(const char *text, size_t length)
{
	FILE *out = fopen(path, "we");

	assert_non_null(out);
	assert_int_equal(fwrite(text, 1, length, out), length);
	(void)fclose(out);
	memset(&error, 0, sizeof(error));
	return vouch__config_from_file(&config, path, "n1", &error);
}

/* A complete file, and what is to be tried with it. */
static enum vouch_error_code read_with(const char *more)
{
	char text[8192];

	(void)snprintf(text, sizeof(text),
		       "# a comment\n\n  name = pgsql  \nmembers=" MEMBERS "\n"
		       "pgdata=/var/lib/postgresql/15/main\n"
		       "bindir=/usr/lib/postgresql/15/bin\nsystem_user=%s\n%s",
		       user, more);
	return read_bytes(text, strlen(text));
}

static void defaults_are_filled_in(void **state)
{
	(void)state;
	assert_int_equal(read_with(""), VOUCH_OK);
	assert_string_equal(config.name, "pgsql");
	assert_string_equal(config.engine, "postgresql");
	assert_string_equal(config.manager, "pacemaker");
	assert_string_equal(config.node, "n1");
	assert_int_equal(config.member_count, 3);
	assert_string_equal(config.members[2].host, "fd00::3");
	assert_int_equal(config.members[1].port, 5433);
	assert_int_equal(config.k, 1);
	assert_int_equal(config.authorization, VOUCH_AUTHORIZATION_PACEMAKER);
	assert_int_equal(config.watchdog_accepted, VOUCH_NO);
	assert_int_equal(config.text_order_accepted, VOUCH_NO);
	assert_string_equal(config.power_fencing, "");
	assert_int_equal(config.retry_after_veto, 0);
	assert_string_equal(config.socket_dir, "/run/postgresql");
	assert_string_equal(config.database, "postgres");
	assert_string_equal(config.repl_user, "vouch");
	assert_string_equal(config.sslmode, "");
	assert_string_equal(config.state_dir, VOUCH_STATEDIR "/pgsql");
	assert_int_equal(config.probe_timeout_ms, 3000);
	assert_int_equal(config.slot_keep_mb, 4096);
	assert_true(config.uid != 0);
	assert_ptr_equal(vouch__config_member(&config, "n2"), &config.members[1]);
	assert_null(vouch__config_member(&config, "n4"));
}

static void values_are_taken(void **state)
{
	(void)state;
	assert_int_equal(read_with("k=0\nauthorization=operator\nwatchdog=accept\ntext_order=accept\n"
				   "after_veto=retry\n"
				   "probe_timeout=250ms\npassfile=/etc/vouch/pass\n"
				   "config_file=\nmanager=none\nslot_keep=2GB\n"
				   "sslmode=verify-full\nsslrootcert=/etc/vouch/ca\n"
				   "sslcert=/c\nsslkey=/k\n"
				   "state_dir=/srv/vouch"),
			 VOUCH_OK);
	assert_string_equal(config.sslmode, "verify-full");
	assert_string_equal(config.sslrootcert, "/etc/vouch/ca");
	assert_string_equal(config.sslcert, "/c");
	assert_string_equal(config.sslkey, "/k");
	assert_int_equal(config.k, 0);
	assert_int_equal(config.authorization, VOUCH_AUTHORIZATION_OPERATOR);
	assert_int_equal(config.watchdog_accepted, VOUCH_YES);
	assert_int_equal(config.text_order_accepted, VOUCH_YES);
	assert_int_equal(config.retry_after_veto, 1);
	assert_int_equal(config.probe_timeout_ms, 250);
	assert_int_equal(config.slot_keep_mb, 2048);
	assert_string_equal(config.manager, "none");
	assert_string_equal(config.state_dir, "/srv/vouch");
}

static void an_operator_names_fence_agents(void **state)
{
	(void)state;
	assert_int_equal(read_with("power_fencing=  fence_new   external/own "),
			 VOUCH_OK);
	assert_string_equal(config.power_fencing, "fence_new external/own");
	assert_true(vouch__config_cuts_power(&config, "fence_new"));
	assert_true(vouch__config_cuts_power(&config, "external/own"));
	/* Nothing but the whole name. */
	assert_false(vouch__config_cuts_power(&config, "fence_ne"));
	assert_false(vouch__config_cuts_power(&config, "fence_newer"));
	assert_false(vouch__config_cuts_power(&config, "own"));
	assert_false(vouch__config_cuts_power(&config, ""));
	assert_false(vouch__config_cuts_power(&config, "fence_new external/own"));
	assert_int_equal(read_with("power_fencing="), VOUCH_OK);
	assert_false(vouch__config_cuts_power(&config, ""));
}

static void hostile_lines_are_refused(void **state)
{
	static const char *const bad[] = {
		"unknown=1", "no equals sign", "=x", "name=second",
		"k=3", "k=-1", "k=1x", "k=", "k= 1 2", "k=99999999999999999999",
		"authorization=yes", "watchdog=1", "text_order=1", "after_veto=1", "after_veto=", "engine=../x", "manager=a b",
		"database=a=b", "database='x", "database='x' y",
		"database=\342\200\234x", "repl_user=", "repl_user=a;b",
		"passfile=relative", "passfile=/etc/../etc/shadow",
		"passfile=/a/..", "passfile=/x\tpassword=secret",
		"socket_dir=", "state_dir=.", "state_dir=/a\033[2J",
		"passfile=/etc/PassWord=hunter2", "password=hunter2",
		"probe_timeout=0", "probe_timeout=-1s", "probe_timeout=1h",
		"probe_timeout=s", "probe_timeout=99999999s",
		"probe_timeout=11min", "probe_timeout=2me",
		"power_fencing=fence_a,fence_b", "power_fencing=fence_a;id",
		"power_fencing=$(id)", "power_fencing=*",
		"slot_keep=0MB", "slot_keep=-1", "slot_keep=4", "slot_keep=GB",
		"slot_keep=1TB", "slot_keep=9999999GB", "slot_keep=1 GB",
		"sslmode=", "sslmode=yes", "sslmode=verify", "sslmode=Require",
		"sslrootcert=system", "sslcert=a", "sslkey=/a/../b",
		"hunter2", "hunter2=", "*:*:*:vouch:hunter2=",
		"passfile=/etc/vouch/password = hunter2",
		"passfile=/etc/vouch/password=hunter2", "passfile=hunter2",
		"passfile=*:*:*:*:hunter2", "repl_user=vouch password=hunter2",
		"members=n1=host=x,password=hunter2 n2=y",
	};
	char line[128];
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		(void)snprintf(line, sizeof(line), "%s\n", bad[i]);
		if (read_with(line) != VOUCH_E_CONFIG)
			fail_msg("accepted: %s", bad[i]);
		assert_null(strstr(error.text, "hunter2"));
		assert_null(strstr(error.text, "secret"));
		assert_null(strchr(error.text, '\033'));
		assert_true(error.text[0] != '\0');
	}
}

/* --- files as people save them --------------------------------------------------- */

/* The complete file with one of its lines replaced, and in another form. */
static enum vouch_error_code read_saved(const char *before, const char *line,
					const char *end)
{
	char text[8192];

	(void)snprintf(text, sizeof(text),
		       "%s# data\344base%sname=pgsql%spgdata=/d%s"
		       "bindir=/usr/lib/postgresql/15/bin%ssystem_user=%s%s"
		       "%s%s%s",
		       before, end, end, end, end, user, end, line, end,
		       strstr(line, "members") ? "" : "members=" MEMBERS);
	return read_bytes(text, strlen(text));
}

static void editors_and_systems_do_no_harm(void **state)
{
	static const char *const before[] = { "", "\357\273\277", " \t", "\n" };
	static const char *const ends[] = { "\n", "\r\n", "\r", " \n", "\t\r\n",
					    "\302\240\n", "\240\n" };
	size_t i, j;

	(void)state;
	for (i = 0; i < sizeof(before) / sizeof(before[0]); i++) {
		for (j = 0; j < sizeof(ends) / sizeof(ends[0]); j++) {
			/* A '\r' ends lines only where nothing else does. */
			if (strcmp(before[i], "\n") == 0 &&
			    strcmp(ends[j], "\r") == 0)
				continue;
			if (read_saved(before[i], "k=2", ends[j]) != VOUCH_OK)
				fail_msg("%zu %zu: %s", i, j, error.text);
			assert_string_equal(config.pgdata, "/d");
			assert_int_equal(config.k, 2);
			assert_int_equal(config.member_count, 3);
		}
	}
}

/* Each of them means one thing. */
static void values_are_read_as_they_are_meant(void **state)
{
	static const char *const lines[] = {
		"k=2 # two standbys", "k=2\t# two", "k = 2", " k\t=\t2 ",
		"k=\"2\"", "k='2'", "k='2' # two", "k=\"2\"# two",
		"k=\342\200\2342\342\200\235", "k=\342\200\2362\342\200\234",
		"k=\2232\224", "k=\302\2402\302\240", "\302\240k=2",
		"export k=2", "k\342\200\213=2",
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		if (read_saved("", lines[i], "\n") != VOUCH_OK)
			fail_msg("%s: %s", lines[i], error.text);
		assert_int_equal(config.k, 2);
	}
}

static void members_are_read_as_they_are_meant(void **state)
{
	static const char *const lines[] = {
		"members=\"n1=10.0.0.1 n2=10.0.0.2\"", "members='n1=10.0.0.1 n2=10.0.0.2'",
		"members=n1=10.0.0.1\tn2=10.0.0.2", "members=n1=10.0.0.1  n2=10.0.0.2 ",
		"members=n1=10.0.0.1\302\240n2=10.0.0.2",
		"members=n1=10.0.0.1 n2=10.0.0.2 # both",
		"members=\342\200\234n1=10.0.0.1 n2=10.0.0.2\342\200\235",
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(lines) / sizeof(lines[0]); i++) {
		if (read_saved("", lines[i], "\n") != VOUCH_OK)
			fail_msg("%s: %s", lines[i], error.text);
		assert_int_equal(config.member_count, 2);
		assert_string_equal(config.members[1].name, "n2");
		assert_string_equal(config.members[1].host, "10.0.0.2");
	}
	assert_int_equal(read_saved("", "members=n1=10.0.0.1,n2=10.0.0.2", "\n"),
			 VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "with spaces, not with commas"));
	assert_int_equal(read_saved("", "members=n1=10.0.0.1, n2=10.0.0.2", "\n"),
			 VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "with spaces, not with commas"));
}

/* A path may have any letters: what may belong to it is never cut off in silence,
 * and where there is such a file it is meant. */
static void a_path_is_never_guessed(void **state)
{
	static const char *const doubtful[][2] = {
		{ "passfile=/nowhere/pass # replication", "put the comment on a separate line" },
		{ "passfile=/nowhere/pass\t#x", "put the comment on a "
						"separate line" },
		{ "passfile=/nowhere/pass;", "put the path in quotes" },
		{ "passfile=/nowhere/pass\"", "put the path in quotes" },
		{ "passfile=/nowhere/pass\342\200\235", "put the path in quotes" },
		{ "passfile=/nowhere/pass,", "put the path in quotes" },
		{ "passfile=/nowhere/pass \\", "put the path in quotes" },
	};
	char file[] = "/tmp/vouch #1 XXXXXX", line[64];
	int fd = mkstemp(file);
	size_t i;

	(void)state;
	assert_true(fd >= 0);
	(void)close(fd);
	for (i = 0; i < sizeof(doubtful) / sizeof(doubtful[0]); i++) {
		if (read_saved("", doubtful[i][0], "\n") != VOUCH_E_CONFIG)
			fail_msg("accepted: %s", doubtful[i][0]);
		assert_non_null(strstr(error.text, doubtful[i][1]));
		assert_non_null(strstr(error.text, "line 6"));
	}
	/* As it was read before comments could follow a value. */
	(void)snprintf(line, sizeof(line), "passfile=%s", file);
	assert_int_equal(read_saved("", line, "\n"), VOUCH_OK);
	assert_string_equal(config.passfile, file);
	assert_int_equal(unlink(file), 0);
	assert_int_equal(read_saved("", line, "\n"), VOUCH_E_CONFIG);
	(void)snprintf(line, sizeof(line), "passfile=\"%s\" # one", file);
	assert_int_equal(read_saved("", line, "\n"), VOUCH_OK);
	assert_string_equal(config.passfile, file);
	assert_int_equal(read_saved("", "passfile= # none", "\n"), VOUCH_OK);
	assert_string_equal(config.passfile, "");
	assert_int_equal(read_saved("", "passfile=/srv/d\303\240", "\n"), VOUCH_OK);
	assert_string_equal(config.passfile, "/srv/d\303\240");
}

static void a_file_may_be_called_password(void **state)
{
	(void)state;
	assert_int_equal(read_with("passfile=/etc/vouch/password"), VOUCH_OK);
	assert_string_equal(config.passfile, "/etc/vouch/password");
	assert_int_equal(read_with("repl_user=password_user"), VOUCH_OK);
}

static void a_wrong_file_is_named_as_what_it_is(void **state)
{
	static const char little[] = "\377\376n\0a\0m\0e\0=\0x\0\n\0";

	(void)state;
	assert_int_equal(read_bytes(little, sizeof(little)), VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "is UTF-16; save it as UTF-8"));
	assert_int_equal(read_bytes("\376\377\0n\0a", 6), VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "is UTF-16; save it as UTF-8"));
	assert_int_equal(read_bytes("n\0a\0m\0e\0", 8), VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "is UTF-16; save it as UTF-8"));
	assert_int_equal(read_with("PGDATA=/d"), VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "'PGDATA'; the correct name is "
					   "'pgdata'"));
	assert_int_equal(read_with("; a comment"), VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "a comment must begin with #"));
}

static void hostile_members_are_refused(void **state)
{
	static const char *const bad[] = {
		"", "n1", "n1=", "=h", "n1=h", "n2=h n3=i", "n1=h n1=i",
		"n1=h N1=i", "n1=h n2=h", "n1=h:5432 n2=h:5432", "n1=h:0 n2=i",
		"n1=h:65536 n2=i", "n1=h:1x n2=i", "n1=h,evil n2=i",
		"n1=h n2=i?x", "n1=h n2=-x", "*=h n1=i", "n1=h \"n2\"=i",
		"n1=[::1 n2=i", "n1=[::1]x n2=i", "n1=h n2=host=/tmp",
		"n1=h ..=i", "n1=h n2=$(id)",
	};
	char text[8192];
	size_t i, length;

	(void)state;
	for (i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		(void)snprintf(text, sizeof(text),
			       "name=x\npgdata=/d\nbindir=/b\nsystem_user=%s\n"
			       "members=%s\n",
			       user, bad[i]);
		if (read_bytes(text, strlen(text)) != VOUCH_E_CONFIG)
			fail_msg("accepted: %s", bad[i]);
	}
	length = (size_t)snprintf(text, sizeof(text), "name=x\npgdata=/d\nmembers=");
	for (i = 1; i <= VOUCH_NODES_MAX + 1; i++)
		length += (size_t)snprintf(text + length, sizeof(text) - length,
					   "n%zu=h%zu ", i, i);
	assert_int_equal(read_bytes(text, length), VOUCH_E_CONFIG);
}

static void too_long_values_are_refused(void **state)
{
	char line[4096] = "state_dir=/";

	(void)state;
	memset(line + 11, 'a', 1500);
	assert_int_equal(read_with(line), VOUCH_E_CONFIG);
	(void)strcpy(line, "engine=");
	memset(line + 7, 'a', 64);
	line[71] = '\0';
	assert_int_equal(read_with(line), VOUCH_E_CONFIG);
}

static void hostile_files_are_refused(void **state)
{
	char big[70000], name[64];

	(void)state;
	assert_int_equal(read_bytes("name=a\0b\n", 9), VOUCH_E_CONFIG);
	assert_int_equal(read_bytes("", 0), VOUCH_E_CONFIG);
	memset(big, '#', sizeof(big));
	assert_int_equal(read_bytes(big, sizeof(big)), VOUCH_E_CONFIG);
	assert_int_equal(vouch__config_from_file(&config, "/nonexistent", "n1",
						 &error),
			 VOUCH_E_CONFIG);
	assert_int_equal(vouch__config_from_file(&config, "/tmp", "n1", &error),
			 VOUCH_E_CONFIG);
	assert_int_equal(read_with(""), VOUCH_OK);
	assert_int_equal(chmod(path, 0666), 0);
	assert_int_equal(vouch__config_from_file(&config, path, "n1", &error),
			 VOUCH_E_CONFIG);
	assert_int_equal(chmod(path, 0600), 0);
	(void)snprintf(name, sizeof(name), "/tmp/vouch-fifo-%d", (int)getpid());
	assert_int_equal(mkfifo(name, 0600), 0);
	assert_int_equal(vouch__config_from_file(&config, name, "n1", &error),
			 VOUCH_E_CONFIG);
	assert_int_equal(unlink(name), 0);
}

static void this_node_must_be_a_member(void **state)
{
	(void)state;
	assert_int_equal(read_with(""), VOUCH_OK);
	assert_int_equal(vouch__config_from_file(&config, path, "n4", &error),
			 VOUCH_E_CONFIG);
	assert_non_null(strstr(error.text, "n4. Add the node, or specify its "
					   "member name with --node="));
	assert_int_equal(vouch__config_from_file(&config, path, "n1;x", &error),
			 VOUCH_E_CONFIG);
}

/* P6-A3: no machine passes for another member, whatever it calls itself. */
static void a_machine_is_the_only_member_that_it_can_be(void **state)
{
	static const struct {
		const char *members, *host;
		const char *is; /* NULL: none, or not only one */
	} cases[] = {
		{ "n1=a n2=b", "n1", "n1" },
		{ "n1=a n2=b", "N1", "n1" },
		{ "n1=a n2=b", "N1.example.org", "n1" },
		{ "n1=a n2=b", "n1.", "n1" },
		{ "n1=a n2=b", "n3.example.org", NULL },
		{ "n1=a n2=b", "n11", NULL },
		{ "n1=a n2=b", ".example.org", NULL },
		{ "N1=a n2=b", "n1", "N1" },
		{ "n1.a=a n2.a=b", "n1", "n1.a" },
		{ "n1.a=a n1.b=b", "n1", NULL },
		{ "n1.a=a n1.b=b", "n1.b", "n1.b" },
		{ "n1.a=a n1.b=b", "n1.c", NULL },
		{ "n1.a=a n1=b", "N1", "n1" },
		{ "n1.a=a n1=b", "n1.a", "n1.a" },
	};
	const struct vouch_member *meant, *others[2];
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		memset(&config, 0, sizeof(config));
		assert_int_equal(vouch__config_members_set(
					 &config, cases[i].members, &error),
				 VOUCH_OK);
		meant = vouch__member_meant(&config, cases[i].host,
					    VOUCH_NAME_OF_HOST, others);
		if (!meant != !cases[i].is ||
		    (meant && strcmp(meant->name, cases[i].is) != 0))
			fail_msg("%s of %s: %s", cases[i].host, cases[i].members,
				 meant ? meant->name : "none");
	}
	/* What the cluster says has its domain. */
	assert_int_equal(vouch__config_members_set(&config, "n1=a n2=b", &error),
			 VOUCH_OK);
	assert_ptr_equal(vouch__member_meant(&config, "N2", VOUCH_NAME_OF_NODE,
					     others),
			 &config.members[1]);
	assert_null(vouch__member_meant(&config, "n2.example.org",
					VOUCH_NAME_OF_NODE, others));
}

static void root_runs_no_database(void **state)
{
	(void)state;
	assert_int_equal(read_bytes("name=x\nmembers=n1=a n2=b\npgdata=/d\n"
				    "bindir=/b\nsystem_user=root\n", 63),
			 VOUCH_E_CONFIG);
	assert_int_equal(read_bytes("name=x\nmembers=n1=a n2=b\npgdata=/d\n"
				    "bindir=/b\nsystem_user=no-such-user\n", 71),
			 VOUCH_E_CONFIG);
}

/* --- environment ------------------------------------------------------------ */

static enum vouch_error_code environment(const char *variable, const char *value)
{
	const char *output = getenv("CMOCKA_MESSAGE_OUTPUT");
	char kept[16];

	(void)snprintf(kept, sizeof(kept), "%s", output ? output : "STDOUT");
	assert_int_equal(clearenv(), 0);
	assert_int_equal(setenv("CMOCKA_MESSAGE_OUTPUT", kept, 1), 0);
	assert_int_equal(setenv("PATH", "/bin", 1), 0);
	assert_int_equal(setenv("OCF_ROOT", "/usr/lib/ocf", 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_members", MEMBERS, 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_pgdata", "/d", 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_bindir", "/b", 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_system_user", user, 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_CRM_meta_timeout", "20000", 1), 0);
	assert_int_equal(setenv("OCF_RESKEY_crm_feature_set", "3.16.2", 1), 0);
	if (variable)
		assert_int_equal(setenv(variable, value, 1), 0);
	memset(&error, 0, sizeof(error));
	return vouch__config_from_environment(&config, "pgsql", "n2", &error);
}

static void the_environment_is_read(void **state)
{
	(void)state;
	assert_int_equal(environment(NULL, NULL), VOUCH_OK);
	assert_string_equal(config.name, "pgsql");
	assert_string_equal(config.node, "n2");
	assert_int_equal(config.k, 1);
	/* As a cluster manager's shell keeps it from several lines. */
	assert_int_equal(environment("OCF_RESKEY_members", "n1=a\n\tn2=b\n"),
			 VOUCH_OK);
	assert_int_equal(config.member_count, 2);
	assert_int_equal(environment("OCF_RESKEY_k", "2"), VOUCH_OK);
	assert_int_equal(config.k, 2);
	/* Pacemaker passes a parameter that was set to nothing as empty. */
	assert_int_equal(environment("OCF_RESKEY_passfile", ""), VOUCH_OK);
	/* What `crm resource trace` adds to any resource (P6-F1). */
	assert_int_equal(environment("OCF_RESKEY_trace_ra", "1"), VOUCH_OK);
	assert_int_equal(environment("OCF_RESKEY_trace_dir", "/t"), VOUCH_OK);
	/* Times as the operations have them. */
	assert_int_equal(environment("OCF_RESKEY_probe_timeout", "5sec"),
			 VOUCH_OK);
	assert_int_equal(config.probe_timeout_ms, 5000);
	assert_int_equal(environment("OCF_RESKEY_probe_timeout", "1min"),
			 VOUCH_OK);
	assert_int_equal(config.probe_timeout_ms, 60000);
	assert_int_equal(environment("OCF_RESKEY_probe_timeout", "250MSEC"),
			 VOUCH_OK);
	assert_int_equal(config.probe_timeout_ms, 250);
}

static void a_hostile_environment_is_refused(void **state)
{
	static const char *const bad[][2] = {
		{ "OCF_RESKEY_unknown", "1" },	 { "OCF_RESKEY_name", "other" },
		{ "OCF_RESKEY_password", "hunter2" }, { "OCF_RESKEY_", "1" },
		{ "OCF_RESKEY_k", "3" },	 { "OCF_RESKEY_pgdata", "d" },
		{ "OCF_RESKEY_members", "n1=a" }, { "OCF_RESKEY_PGDATA", "/d" },
		{ "OCF_RESKEY_bindir", "/b\n/c" },
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		if (environment(bad[i][0], bad[i][1]) != VOUCH_E_CONFIG)
			fail_msg("accepted: %s=%s", bad[i][0], bad[i][1]);
		assert_null(strstr(error.text, "hunter2"));
	}
	assert_int_equal(environment(NULL, NULL), VOUCH_OK);
	assert_int_equal(vouch__config_from_environment(&config, NULL, "n1", &error),
			 VOUCH_E_CONFIG);
	assert_int_equal(vouch__config_from_environment(&config, "../x", "n1",
							&error),
			 VOUCH_E_CONFIG);
}

static _Atomic int is_reading;

static void *environment_watch(void *misses)
{
	while (is_reading)
		*(int *)misses += !getenv("VOUCH_TEST_VARIABLE");
	return NULL;
}

static void a_list_is_read_without_changing_the_environment(void **state)
{
	static struct vouch_parameter_list list;
	char text[512];
	pthread_t watcher;
	int misses = 0, failures = 0;

	(void)state;
	(void)snprintf(text, sizeof(text),
		       "name=pgsql\npgdata=/data\nbindir=/bin\n"
		       "members=" MEMBERS "\nsystem_user=%s\n",
		       user);
	assert_int_equal(vouch__parameters_parse(&list, text, &error), VOUCH_OK);
	assert_int_equal(setenv("VOUCH_TEST_VARIABLE", "1", 1), 0);
	is_reading = 1;
	assert_int_equal(
		pthread_create(&watcher, NULL, environment_watch, &misses), 0);
	for (int i = 0; i < 1000; i++)
		failures += vouch__parameters_config(&list, "n1", &config,
						     &error) != VOUCH_OK;
	is_reading = 0;
	assert_int_equal(pthread_join(watcher, NULL), 0);
	assert_int_equal(failures, 0);
	assert_int_equal(misses, 0);
	assert_string_equal(config.pgdata, "/data");
}

static void a_path_is_never_truncated(void **state)
{
	static char one[5000], other[5000];
	const struct vouch_whole_file file = { .path = one, .text = "k=1\n" };

	(void)state;
	/* Truncated, both would be the directory of this test's file. */
	memset(one, '/', sizeof(one) - 2);
	memcpy(one, "/tmp", 4);
	memcpy(other, one, sizeof(one));
	one[sizeof(one) - 2] = '\1';
	other[sizeof(one) - 2] = '\2';
	assert_false(vouch__path_is_same(one, other));
	assert_false(vouch__path_is_replaceable(one));
	assert_int_equal(vouch__whole_write(&file, &error), VOUCH_E_LIMIT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(defaults_are_filled_in),
		cmocka_unit_test(values_are_taken),
		cmocka_unit_test(an_operator_names_fence_agents),
		cmocka_unit_test(hostile_lines_are_refused),
		cmocka_unit_test(editors_and_systems_do_no_harm),
		cmocka_unit_test(values_are_read_as_they_are_meant),
		cmocka_unit_test(members_are_read_as_they_are_meant),
		cmocka_unit_test(a_path_is_never_guessed),
		cmocka_unit_test(a_file_may_be_called_password),
		cmocka_unit_test(a_wrong_file_is_named_as_what_it_is),
		cmocka_unit_test(hostile_members_are_refused),
		cmocka_unit_test(too_long_values_are_refused),
		cmocka_unit_test(hostile_files_are_refused),
		cmocka_unit_test(this_node_must_be_a_member),
		cmocka_unit_test(a_machine_is_the_only_member_that_it_can_be),
		cmocka_unit_test(root_runs_no_database),
		cmocka_unit_test(the_environment_is_read),
		cmocka_unit_test(a_hostile_environment_is_refused),
		cmocka_unit_test(
			a_list_is_read_without_changing_the_environment),
		cmocka_unit_test(a_path_is_never_truncated),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
