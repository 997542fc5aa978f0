/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the PostgreSQL engine reads and writes as text, hostile input included. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <utime.h>
#include <cmocka.h>
#include <libpq-fe.h>
#include "common/json.h"
#include "common/config.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/wal/wal.h"

static struct vouch_config config_three(void)
{
	struct vouch_config config;

	memset(&config, 0, sizeof(config));
	strcpy(config.name, "pgsql");
	strcpy(config.node, "n2");
	strcpy(config.repl_user, "vouch");
	config.member_count = 3;
	config.k = 1;
	config.slot_keep_mb = 512;
	for (unsigned int i = 0; i < 3; i++) {
		snprintf(config.members[i].name, VOUCH_NAME_SIZE, "n%u", i + 1);
		snprintf(config.members[i].host, VOUCH_HOST_SIZE, "10.0.0.%u",
			 i + 1);
		config.members[i].port = (uint16_t)(5432 + i);
	}
	return config;
}

static void a_changed_contract_names_its_members(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_terms terms = { .method = VOUCH_METHOD_FIRST, .k = 1 };
	char *text;

	(void)state;
	assert_true(vouch__terms_add(&terms, "n3"));
	vouch__terms_apply(&config, &terms);
	text = vouch__pg_sync_names(&config);
	assert_string_equal(text, "FIRST 1 (\"n3\")");
	free(text);
	assert_true(vouch__terms_add(&terms, "n1"));
	vouch__terms_apply(&config, &terms);
	text = vouch__pg_sync_names(&config);
	assert_string_equal(text, "FIRST 1 (\"n3\", \"n1\")");
	free(text);
	/* Of nobody: that is not "of everybody". */
	memset(&terms, 0, sizeof(terms));
	terms.method = VOUCH_METHOD_ANY;
	vouch__terms_apply(&config, &terms);
	vouch__terms_of_config(&config, &terms);
	assert_int_equal(terms.member_count, 0);
}

/* P6-A1: which directory a process serves, where its command line is all there
 * is. */
static void a_server_names_its_directory(void **state)
{
#define SAID(text) text, sizeof(text)
	static const struct {
		const char *arguments;
		size_t length;
		enum vouch_pg_words words;
		const char *directory;
	} cases[] = {
		{ SAID("postgres\0-D\0/data"), VOUCH_PG_SAYS_DIRECTORY,
		  "/data" },
		{ SAID("/bin/postgres\0-p\0001\0-D/data/"),
		  VOUCH_PG_SAYS_DIRECTORY, "/data/" },
		/* The setting goes before the option, wherever it stands. */
		{ SAID("postgres\0-c\0data_directory=/a\0-D\0/b"),
		  VOUCH_PG_SAYS_DIRECTORY, "/a" },
		{ SAID("postgres\0-D\0/b\0--data_directory=/a"),
		  VOUCH_PG_SAYS_DIRECTORY, "/a" },
		{ SAID("postgres\0-D\0data"), VOUCH_PG_SAYS_NOTHING, NULL },
		{ SAID("postgres\0-D"), VOUCH_PG_SAYS_NOTHING, NULL },
		{ SAID("postgres"), VOUCH_PG_SAYS_NOTHING, NULL },
		{ "postgres\0-D\0/da", 15, VOUCH_PG_SAYS_NOTHING, NULL },
		{ "", 0, VOUCH_PG_SAYS_NOTHING, NULL },
		{ SAID("postgres: walwriter -D /data"), VOUCH_PG_SAYS_CHILD,
		  NULL },
		{ SAID("postgres\0-C\0port\0-D\0/data"), VOUCH_PG_SAYS_QUESTION,
		  NULL },
	};
	const char *directory;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		assert_int_equal(vouch__pg_words_read(cases[i].arguments,
						      cases[i].length,
						      &directory),
				 cases[i].words);
		if (cases[i].directory == NULL)
			assert_null(directory);
		else
			assert_string_equal(directory, cases[i].directory);
	}
}

static void lsn_is_parsed_exactly(void **state)
{
	static const char *const refused[] = {
		"", "/", "1/", "/1", "1", "1/2/3", " 1/2", "1/2 ", "-1/2", "1/g",
		"123456789/1", "1/123456789", "0x1/2", "1/2\n",
	};
	uint64_t lsn = 7;

	(void)state;
	assert_true(vouch__pg_lsn_parse("16/B374d848", &lsn));
	assert_true(lsn == UINT64_C(0x16B374D848));
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
		assert_false(vouch__pg_lsn_parse(refused[i], &lsn));
	assert_false(vouch__pg_lsn_parse(NULL, &lsn));
	assert_true(lsn == UINT64_C(0x16B374D848));
}

static void numbers_do_not_wrap(void **state)
{
	uint64_t number = 0;
	uint32_t timeline = 0;

	(void)state;
	assert_true(vouch__pg_number_parse("18446744073709551615", &number));
	assert_true(number == UINT64_MAX);
	assert_false(vouch__pg_number_parse("18446744073709551616", &number));
	assert_false(vouch__pg_number_parse("99999999999999999999", &number));
	assert_false(vouch__pg_number_parse("+1", &number));
	assert_false(vouch__pg_number_parse("1.0", &number));
	assert_true(vouch__pg_timeline_parse("4294967295", &timeline));
	assert_false(vouch__pg_timeline_parse("4294967296", &timeline));
	assert_false(vouch__pg_timeline_parse("0", &timeline));
}

static void cluster_name_goes_there_and_back(void **state)
{
	char text[VOUCH_PG_CLUSTER_NAME_SIZE];
	struct vouch_pg_cluster_name name;

	(void)state;
	assert_int_equal(vouch__pg_cluster_name_encode("pgsql", "n1.example",
						       "4f-a_1", text, NULL),
			 VOUCH_OK);
	assert_string_equal(text, "vouch:pgsql:n1.example:4f-a_1");
	assert_int_equal(vouch__pg_cluster_name_decode(text, &name, NULL),
			 VOUCH_OK);
	assert_string_equal(name.name, "pgsql");
	assert_string_equal(name.node, "n1.example");
	assert_string_equal(name.incarnation, "4f-a_1");
}

static void cluster_name_that_would_be_cut_is_refused(void **state)
{
	char text[VOUCH_PG_CLUSTER_NAME_SIZE], long_name[VOUCH_NAME_SIZE];

	(void)state;
	memset(long_name, 'x', sizeof(long_name));
	long_name[63 - 10] = '\0'; /* vouch:a:b: has ten */
	assert_int_equal(vouch__pg_cluster_name_encode("a", "b", long_name, text,
						       NULL), VOUCH_OK);
	assert_int_equal(strlen(text), 63);
	long_name[63 - 10] = 'x';
	long_name[63 - 9] = '\0';
	assert_int_equal(vouch__pg_cluster_name_encode("a", "b", long_name, text,
						       NULL), VOUCH_E_CONFIG);
	assert_string_equal(text, "");
	assert_int_equal(vouch__pg_cluster_name_encode("a:b", "c", "d", text,
						       NULL), VOUCH_E_CONFIG);
	assert_int_equal(vouch__pg_cluster_name_encode("a", "", "d", text, NULL),
			 VOUCH_E_CONFIG);
}

/* P6-S1: a server says which member it is, however long the names are. */
static void cluster_name_of_a_long_name_is_told_apart(void **state)
{
	static const char node[] = "ip-10-0-12-34.eu-central-1.compute.internal";
	static const char beside[] = "ip-10-0-12-35.eu-central-1.compute.internal";
	static const char life[] = "0123456789abcdef";
	char text[VOUCH_PG_CLUSTER_NAME_SIZE], longest[VOUCH_NAME_SIZE];
	struct vouch_pg_cluster_name name;
	struct vouch_config config = config_three();

	(void)state;
	assert_int_equal(vouch__pg_cluster_name_encode("pgsql", node, life, text,
						       NULL), VOUCH_OK);
	assert_int_equal(strlen(text), 63);
	assert_ptr_equal(strstr(text, "vouch:pgsql:ip-10-0-12-34.eu-cent"), text);
	assert_int_equal(vouch__pg_cluster_name_decode(text, &name, NULL),
			 VOUCH_OK);
	assert_string_equal(name.incarnation, life);
	assert_true(vouch__pg_cluster_name_is(&name, "pgsql", node));
	assert_false(vouch__pg_cluster_name_is(&name, "pgsql", beside));
	assert_false(vouch__pg_cluster_name_is(&name, "pgsq1", node));
	/* Both as long as they may be. */
	memset(longest, 'x', sizeof(longest) - 1);
	longest[sizeof(longest) - 1] = '\0';
	assert_int_equal(vouch__pg_cluster_name_encode(longest, longest, life,
						       text, NULL), VOUCH_OK);
	assert_true(strlen(text) <= 63);
	assert_int_equal(vouch__pg_cluster_name_decode(text, &name, NULL),
			 VOUCH_OK);
	assert_true(vouch__pg_cluster_name_is(&name, longest, longest));
	longest[62] = 'y';
	assert_false(vouch__pg_cluster_name_is(&name, longest, longest));
	/* What fits stands there as every release reads it. */
	assert_int_equal(vouch__pg_cluster_name_encode(
				 "pgsql", "db1.example.com", life, text, NULL),
			 VOUCH_OK);
	assert_string_equal(text, "vouch:pgsql:db1.example.com:0123456789abcdef");
	assert_int_equal(vouch__pg_cluster_names_check(&config, NULL), VOUCH_OK);
	/* One that is called as another is shown. */
	strcpy(config.name, "pgsql");
	strcpy(config.members[0].name, node);
	assert_int_equal(vouch__pg_cluster_name_encode("pgsql", node, life, text,
						       NULL), VOUCH_OK);
	assert_int_equal(vouch__pg_cluster_name_decode(text, &name, NULL),
			 VOUCH_OK);
	strcpy(config.members[1].name, name.node);
	assert_int_equal(vouch__pg_cluster_names_check(&config, NULL),
			 VOUCH_E_CONFIG);
}

static void cluster_name_of_others_says_nothing(void **state)
{
	static const char *const malformed[] = {
		"vouch:", "vouch:a", "vouch:a:b", "vouch:a:b:", "vouch::b:c",
		"vouch:a:b:c:d", "vouch:a:b:c d", "vouch:a:b:c\n",
		"vouch:a:b:cccccccccccccccccccccccccccccccccccccccccccccccccc"
		"cccccccccccccccccccccccc",
	};
	struct vouch_pg_cluster_name name;

	(void)state;
	assert_int_equal(vouch__pg_cluster_name_decode("", &name, NULL),
			 VOUCH_E_NOT_FOUND);
	assert_int_equal(vouch__pg_cluster_name_decode("15/main", &name, NULL),
			 VOUCH_E_NOT_FOUND);
	assert_int_equal(vouch__pg_cluster_name_decode(NULL, &name, NULL),
			 VOUCH_E_NOT_FOUND);
	for (size_t i = 0; i < sizeof(malformed) / sizeof(malformed[0]); i++) {
		assert_int_equal(vouch__pg_cluster_name_decode(malformed[i],
							       &name, NULL),
				 VOUCH_E_MALFORMED);
		assert_string_equal(name.incarnation, "");
	}
}

static void sync_names_leave_this_node_out(void **state)
{
	struct vouch_config config = config_three();
	char *text = vouch__pg_sync_names(&config);

	(void)state;
	assert_string_equal(text, "ANY 1 (\"n1\", \"n3\")");
	free(text);
	strcpy(config.members[0].name, "a\"),(b");
	text = vouch__pg_sync_names(&config);
	assert_string_equal(text, "ANY 1 (\"a\"\"),(b\", \"n3\")");
	free(text);
	config.k = 0;
	text = vouch__pg_sync_names(&config);
	assert_string_equal(text, "");
	free(text);
}

static void conninfo_quotes_and_holds_no_password(void **state)
{
	struct vouch_config config = config_three();
	char *text;

	(void)state;
	strcpy(config.repl_user, "o'neil\\");
	strcpy(config.passfile, "/etc/vouch/pass");
	/* Verified: nothing depends on what this libpq can refuse. */
	strcpy(config.sslmode, "verify-full");
	strcpy(config.sslrootcert, "/etc/o'neil/ca");
	text = vouch__pg_conninfo(&config);
	assert_string_equal(text,
			    "host='10.0.0.1,10.0.0.3' port='5432,5434' "
			    "user='o\\'neil\\\\' "
			    "application_name=started/by/hand "
			    "target_session_attrs='read-write' "
			    "connect_timeout='2' tcp_user_timeout='5000' "
			    "keepalives_idle='3' keepalives_interval='1' "
			    "keepalives_count='3' "
			    "passfile='/etc/vouch/pass' "
			    "sslmode='verify-full' "
			    "sslrootcert='/etc/o\\'neil/ca'");
	free(text);
	config.member_count = 1;
	text = vouch__pg_conninfo(&config);
	assert_string_equal(text, "");
	free(text);
}

/* P6-S1: a standby finds the member that it was compared with, and no other one. */
static void service_file_names_one_primary(void **state)
{
	struct vouch_config config = config_three();
	char *text;

	(void)state;
	text = vouch__pg_service_file(&config, &config.members[2],
				      "n2/0123456789ab");
	assert_non_null(strstr(text, "[vouch]\nhost=10.0.0.3\nport=5434\n"
				     "application_name=n2/0123456789ab\n"));
	/* A name that counts must reach no candidate before its promotion. */
	assert_non_null(strstr(text, "\ntarget_session_attrs=read-write\n"));
	assert_null(strstr(text, "10.0.0.1"));
	free(text);
	/* None, and not libpq's own default either, which is this node. */
	text = vouch__pg_service_file(&config, NULL, "");
	assert_non_null(strstr(text, "[vouch]\nhost=/"));
	assert_null(strstr(text, "10.0.0"));
	free(text);
	/* Read at each connection: the server's command line stays as it was. */
	strcpy(config.sslmode, "verify-ca");
	strcpy(config.sslrootcert, "/etc/vouch/ca 1");
	strcpy(config.repl_user, "vouch");
	strcpy(config.passfile, "/etc/pass 1");
	text = vouch__pg_service_file(&config, &config.members[2], "n2");
	assert_non_null(strstr(text, "\nsslmode=verify-ca\n"
				     "sslrootcert=/etc/vouch/ca 1\n"));
	assert_non_null(strstr(text, "\nuser=vouch\npassfile=/etc/pass 1\n"));
	free(text);
	text = vouch__pg_conninfo_by_service(&config);
	assert_null(strstr(text, "ssl"));
	assert_null(strstr(text, " user="));
	assert_null(strstr(text, "passfile"));
	assert_ptr_equal(strstr(text, "service='vouch' dbname="), text);
	assert_null(strstr(text, "host"));
	/* Its own would go before the file's. */
	assert_null(strstr(text, "application_name"));
	free(text);
}

#define LONG_NAME "ip-10-0-12-34.eu-central-1.compute.internal"
#define LONGEST LONG_NAME "-and-twenty-more-bye"

static void drawn_names_are_found_and_compared(void **state)
{
	static const char *const members[] = { "n2", LONG_NAME, LONGEST };
	char name[VOUCH_PG_NAME_SIZE], found[VOUCH_PG_NAME_SIZE];
	char stem[VOUCH_PG_NAME_SIZE], list[256], plain[256];

	(void)state;
	assert_int_equal(strlen(LONGEST), VOUCH_NAME_SIZE - 1);
	for (size_t i = 0; i < 3; i++) {
		assert_int_equal(vouch__pg_name_draw(members[i], name, NULL),
				 VOUCH_OK);
		vouch__pg_name_stem(members[i], stem);
		snprintf(list, sizeof(list),
			 "ANY 1 (\"n2x/0123456789ab\", \"%s\", \"n3\")", name);
		snprintf(plain, sizeof(plain), "ANY 1 (\"n2x\", \"%s\", \"n3\")",
			 stem);
		vouch__pg_name_find(list, "", members[i], found);
		assert_string_equal(found, name);
		assert_true(vouch__pg_names_match(list, plain));
		assert_true(vouch__pg_names_match(plain, plain));
		assert_false(vouch__pg_names_match(plain, list));
	}
	/* Twice the same would let a former run's standby be heard. */
	assert_int_equal(vouch__pg_name_draw("n2", name, NULL), VOUCH_OK);
	assert_int_equal(vouch__pg_name_draw("n2", found, NULL), VOUCH_OK);
	assert_string_not_equal(name, found);
	/* An earlier release lists the member itself, or nothing. */
	vouch__pg_name_find("ANY 1 (\"n2\", \"n3\")", "", "n2", found);
	assert_string_equal(found, "n2");
	vouch__pg_name_find("", "", "n2", found);
	assert_string_equal(found, "n2");
	/* With the module, an unlisted member has its later name already. */
	vouch__pg_name_find("", "/0123456789ab", "n2", found);
	assert_string_equal(found, "n2/0123456789ab");
	vouch__pg_name_find("ANY 1 (\"n2\")", "/0123456789ab", "n2", found);
	assert_string_equal(found, "n2");
	vouch__pg_name_find("", "none", "n2", found);
	assert_string_equal(found, "n2");
	assert_false(vouch__pg_names_match("ANY 2 (\"n2/0123456789ab\")",
					   "ANY 1 (\"n2\")"));
	assert_false(vouch__pg_names_match("ANY 1 (\"n2/0123456789a\")",
					   "ANY 1 (\"n2\")"));
	assert_false(vouch__pg_names_match("", "ANY 1 (\"n2\")"));
}

/* P6-S1: what anybody may be called is no proof of who acknowledges. */
static void a_list_is_drawn_when_each_of_its_names_is(void **state)
{
	static const char *const plain[] = {
		"",
		"*",
		"n2",
		"ANY 1 (*)",
		"ANY 1 (n2, n3)",
		"ANY 1 (\"n2\")",
		"ANY 1 (\"n2/0123456789ab\", \"n3\")",
		"ANY 1 (\"n3\", \"n2/0123456789ab\")",
		"ANY 1 (\"n2/0123456789ab\", n3)",
		"ANY 1 (\"n2/0123456789ab\"",
		"ANY 1 (\"n2/0123456789ab",
		"ANY 1 (\"n2/0123456789aB\")",
		"ANY 1 (\"n2/0123456789ab7\")",
		"ANY 1 (\"0123456789ab\")",
		"ANY 1 (\"/\")",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(plain) / sizeof(plain[0]); i++)
		assert_false(vouch__pg_names_are_drawn(plain[i]));
	assert_true(
		vouch__pg_names_are_drawn("ANY 1 (\"n2/0123456789ab\")"));
	assert_true(vouch__pg_names_are_drawn(
		"FIRST 2 (\"n2/0123456789ab\", \"n3/ba9876543210\")"));
}

/* P6-S1: a slot serves one connection, so that two members with one slot would keep each
 * other away; and one in the place of another would keep the standbys from taking turns. */
static void each_member_has_a_slot_of_its_own(void **state)
{
	static const char *const members[] = { "n2",    "N-2",	 "n.2",
					       "n_2",   "turn",	 "Turn-",
					       "_turn", LONG_NAME, LONGEST };
	static const char *const running[] = { "vouch_n2", "vouch_db1",
					       "vouch_turn" };
	static const char *const nodes[] = { "n2", "DB1", "turn" };
	char names[10][VOUCH_NAME_SIZE];
	struct vouch_config config = { .member_count = 10 };

	(void)state;
	for (size_t i = 0; i < 9; i++)
		strcpy(config.members[i].name, members[i]);
	/* One may have the name that another one's slot was given. */
	vouch__pg_slot_name(&config, "N-2", names[0]);
	strcpy(config.members[9].name, names[0] + strlen(VOUCH_PG_SLOT_PREFIX));
	for (size_t i = 0; i < 10; i++) {
		vouch__pg_slot_name(&config, config.members[i].name, names[i]);
		assert_int_equal(strspn(names[i], "abcdefghijklmnopqrstuvwxyz"
						  "0123456789_"),
				 strlen(names[i]));
		assert_string_not_equal(names[i], VOUCH_PG_TURN_SLOT);
		for (size_t j = 0; j < i; j++)
			assert_string_not_equal(names[i], names[j]);
	}
	/* Those of clusters that run stay as they are. */
	config.member_count = 3;
	for (size_t i = 0; i < 3; i++)
		strcpy(config.members[i].name, nodes[i]);
	for (size_t i = 0; i < 3; i++) {
		vouch__pg_slot_name(&config, nodes[i], names[i]);
		assert_string_equal(names[i], running[i]);
	}
}

static void a_start_lists_names_of_its_own(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_pg_settings settings;
	char *options, *file;

	(void)state;
	assert_int_equal(vouch__pg_settings_make(&config, "i7", &settings, NULL),
			 VOUCH_OK);
	assert_int_equal(vouch__pg_settings_draw(&config, &settings, NULL),
			 VOUCH_OK);
	options = vouch__pg_settings_options(&settings);
	assert_non_null(strstr(options, "=ANY 1 (\"n1/"));
	assert_non_null(strstr(options, ", \"n3/"));
	assert_non_null(strstr(options, "'primary_slot_name=vouch_n2'"));
	/* A copy of the directory has the file (P6-S1). */
	file = vouch__pg_settings_file(&settings);
	assert_non_null(strstr(file, "'ANY 1 (\"n1\", \"n3\")'"));
	assert_null(strstr(file, "n1/"));
	assert_null(strstr(file, "slot_name"));
	assert_null(strstr(file, "application_name=n2"));
	free(file);
	free(options);
	vouch__pg_settings_release(&settings);
}

/* PAF looks for the node's own name. */
static void another_agent_finds_the_nodes_name(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_pg_settings settings;
	char *options;

	(void)state;
	assert_int_equal(vouch__pg_settings_make(&config, "i7", &settings, NULL),
			 VOUCH_OK);
	assert_int_equal(vouch__pg_settings_name(&config, &settings, NULL),
			 VOUCH_OK);
	options = vouch__pg_settings_options(&settings);
	assert_non_null(strstr(options, " application_name=n2 "));
	assert_non_null(strstr(options, "ANY 1 (\"n1\", \"n3\")"));
	free(options);
	vouch__pg_settings_release(&settings);
}

static int has_pair(const struct vouch_pg_tls *tls, const char *key,
		    const char *value)
{
	for (int i = 0; i < tls->count; i++)
		if (strcmp(tls->keys[i], key) == 0)
			return strcmp(tls->values[i], value) == 0;
	return 0;
}

/* P6-O2: what this libpq can refuse is refused, unless the server is verified. */
static void a_password_goes_to_verified_servers(void **state)
{
	PQconninfoOption *known = PQconninfoParse("require_auth=none", NULL);
	struct vouch_config config = config_three();
	struct vouch_pg_tls tls;
	char text[VOUCH_PG_TLS_ROOM + 16] = "host='a'";

	(void)state;
	assert_int_equal(unsetenv("HOME"), 0);
	vouch__pg_tls_own(&config, &tls);
	assert_int_equal(has_pair(&tls, "require_auth", "!password"),
			 known != NULL);
	assert_int_equal(tls.count, known != NULL);
	strcpy(config.sslmode, "require");
	strcpy(config.passfile, "/p");
	vouch__pg_tls_own(&config, &tls);
	assert_true(has_pair(&tls, "sslmode", "require"));
	assert_true(has_pair(&tls, "channel_binding", "require"));
	strcpy(config.sslmode, "verify-full");
	strcpy(config.sslrootcert, "/ca");
	vouch__pg_tls_own(&config, &tls);
	assert_int_equal(tls.count, 2);
	vouch__pg_tls_append(&config, text, sizeof(text));
	assert_string_equal(text, "host='a' sslmode='verify-full' "
				  "sslrootcert='/ca'");
	/* Without them there is no connection. */
	vouch__pg_tls_append(&config, text, strlen(text) + 8);
	assert_null(PQconninfoParse(text, NULL));
	PQconninfoFree(known);
}

/* P6-S1: what is compared of a log is what a standby would be sent again. */
static void the_end_of_a_log_is_compared(void **state)
{
	const uint64_t segment = 16 << 20, mb = 1 << 20;
	static const uint8_t wire[] = { 0, 0, 0, 1, 0x62, 0xFA, 0x92, 0x20 };

	(void)state;
	assert_int_equal(vouch__pg_same_from(0, 3 * segment + 5 * mb, segment),
			 3 * segment + 4 * mb);
	/* Its timeline began a moment ago. */
	assert_int_equal(vouch__pg_same_from(3 * segment + 50, 4 * segment + 96,
					     segment), 3 * segment + 50);
	/* After a switch the last bytes are empty and tell nothing. */
	assert_int_equal(vouch__pg_same_from(0, 3 * segment, segment),
			 2 * segment);
	assert_int_equal(vouch__pg_same_from(0, 3 * segment + 96, segment),
			 2 * segment);
	assert_int_equal(vouch__pg_same_from(0, 96, segment), 0);
	assert_int_equal(vouch__pg_same_lsn(wire), UINT64_C(0x162FA9220));
}

static void array_is_quoted(void **state)
{
	static const char *const texts[] = { "a", "b\"c", "d\\e", "", "{,}" };
	static const char *const one[] = { NULL, "NULL" };
	char *text = vouch__pg_array(texts, 5);

	(void)state;
	assert_string_equal(text, "{\"a\",\"b\\\"c\",\"d\\\\e\",\"\",\"{,}\"}");
	free(text);
	text = vouch__pg_array(texts, 0);
	assert_string_equal(text, "{}");
	free(text);
	text = vouch__pg_array(one, 2);
	assert_string_equal(text, "{NULL,\"NULL\"}");
	free(text);
}

static void settings_refuse_what_cannot_work(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_pg_settings settings;

	(void)state;
	config.k = 3;
	assert_int_equal(vouch__pg_settings_make(&config, "i", &settings, NULL),
			 VOUCH_E_CONFIG);
	vouch__pg_settings_release(&settings);
	config.k = 1;
	strcpy(config.members[0].host, "a,b");
	assert_int_equal(vouch__pg_settings_make(&config, "i", &settings, NULL),
			 VOUCH_E_CONFIG);
	vouch__pg_settings_release(&settings);
	strcpy(config.members[0].host, "a");
	strcpy(config.node, "elsewhere");
	assert_int_equal(vouch__pg_settings_make(&config, "i", &settings, NULL),
			 VOUCH_E_CONFIG);
	vouch__pg_settings_release(&settings);
}

/* P6-A3: what could end recovery by itself is pinned wherever it exists, and a server
 * is never started with a setting that it does not know. */
static void settings_are_those_of_the_major(void **state)
{
	static const struct {
		const char *version;
		int has_trigger_file, ends_senders;
	} majors[] = { { "14", 1, 0 }, { "15", 1, 0 }, { "16", 0, 0 },
		       { "17", 0, 0 }, { "18", 0, 0 }, { "19", 0, 1 },
		       { NULL, 1, 0 } };
	struct vouch_config config = config_three();
	char path[VOUCH_PATH_SIZE + 16];

	(void)state;
	strcpy(config.pgdata, "/tmp/vouch-settings-XXXXXX");
	assert_non_null(mkdtemp(config.pgdata));
	(void)snprintf(path, sizeof(path), "%s/PG_VERSION", config.pgdata);
	for (size_t i = 0; i < sizeof(majors) / sizeof(majors[0]); i++) {
		struct vouch_pg_settings settings;
		char *text;

		(void)unlink(path);
		if (majors[i].version) {
			FILE *out = fopen(path, "w");

			assert_non_null(out);
			fprintf(out, "%s\n", majors[i].version);
			assert_int_equal(fclose(out), 0);
		}
		assert_int_equal(vouch__pg_settings_make(&config, "i", &settings,
							 NULL), VOUCH_OK);
		text = vouch__pg_settings_file(&settings);
		assert_int_equal(strstr(text, "promote_trigger_file") != NULL,
				 majors[i].has_trigger_file);
		assert_non_null(strstr(text, "\nrecovery_target_action = "));
		free(text);
		/* P6-S1: no sender ends before its standby has the seal. */
		text = vouch__pg_service_file(&config, &config.members[2], "n2");
		assert_int_equal(strstr(text, "wal_sender_shutdown_timeout=-1") !=
					 NULL,
				 majors[i].ends_senders);
		free(text);
		vouch__pg_settings_release(&settings);
	}
	assert_int_equal(rmdir(config.pgdata), 0);
}

static void file_put(const char *path, const char *text)
{
	FILE *out = fopen(path, "w");

	assert_non_null(out);
	(void)fputs(text, out);
	assert_int_equal(fclose(out), 0);
}

static void service_is(const char *root, const char *wanted)
{
	char service[VOUCH_NAME_SIZE];

	vouch__pg_boot_service(root, "/var/lib/pg/15/main", service);
	assert_string_equal(service, wanted);
}

/* P6-A3: a package's service that would start the same directory at boot. */
static void services_start_servers_too(void **state)
{
	static const char wants[] =
		"etc/systemd/system/multi-user.target.wants";
	char root[] = "/tmp/vouch-boot-XXXXXX";

	(void)state;
	assert_non_null(mkdtemp(root));
	assert_int_equal(chdir(root), 0);
	assert_int_equal(system("mkdir -p etc/postgresql/15/main lib "
				"etc/systemd/system/multi-user.target.wants "
				"etc/systemd/system/postgresql-15.service.d"),
			 0);
	service_is(root, "");
	/* Debian: one service for all clusters, and one for each. */
	file_put("etc/postgresql/15/main/postgresql.conf",
		 "# \ndata_directory = '/var/lib/pg/15/main'\t# here\n");
	service_is(root, "");
	assert_int_equal(chdir(wants), 0);
	assert_int_equal(symlink("/lib/gone", "postgresql.service"), 0);
	service_is(root, "postgresql");
	assert_int_equal(chdir(root), 0);
	file_put("etc/postgresql/15/main/start.conf", "# auto\n\nmanual\n");
	service_is(root, "");
	assert_int_equal(chdir(wants), 0);
	assert_int_equal(symlink("/lib/gone", "postgresql@15-main.service"), 0);
	service_is(root, "postgresql@15-main");
	/* RPMs: the service names the directory, or what was added to it does. */
	assert_int_equal(unlink("postgresql@15-main.service") |
				 symlink("/lib/unit", "postgresql-15.service"),
			 0);
	assert_int_equal(chdir(root), 0);
	file_put("lib/unit", "Environment=PGDATA=/var/lib/pg/15/main/\n");
	service_is(root, "postgresql-15");
	file_put("etc/systemd/system/postgresql-15.service.d/10.conf",
		 "[Service]\nEnvironment=PGDATA=/var/lib/pg/15/mainly\n");
	service_is(root, "");
	assert_int_equal(system("rm -r etc lib") | chdir("/") | rmdir(root), 0);
}

static void settings_file_quotes_for_the_server(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_pg_settings settings;
	char *text;

	(void)state;
	strcpy(config.repl_user, "o'neil");
	assert_int_equal(vouch__pg_settings_make(&config, "i7", &settings, NULL),
			 VOUCH_OK);
	text = vouch__pg_settings_file(&settings);
	/* A copy of this directory has the file, but not this life (P6-S1). */
	assert_null(strstr(text, "cluster_name"));
	assert_null(strstr(text, "i7"));
	assert_non_null(strstr(text, " user=''o\\\\''neil'' "));
	assert_non_null(strstr(text, "\nsynchronous_standby_names = "
				     "'ANY 1 (\"n1\", \"n3\")'\n"));
	assert_non_null(strstr(text, "\nrestart_after_crash = 'off'\n"));
	assert_null(strstr(text, "max_slot_wal_keep_size"));
	assert_null(strstr(text, "\nport = "));
	free(text);
	vouch__pg_settings_release(&settings);
}

static void text_write(const char *path, const char *text)
{
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	assert_true(fputs(text, file) >= 0);
	assert_int_equal(fclose(file), 0);
}

static void assert_pinned(const struct vouch_config *config, const char *option)
{
	struct vouch_pg_settings settings;
	char *text;

	assert_int_equal(vouch__pg_settings_make(config, "i7", &settings, NULL),
			 VOUCH_OK);
	text = vouch__pg_settings_options(&settings);
	if (strstr(text, option) == NULL)
		fail_msg("%s lacks %s", text, option);
	free(text);
	vouch__pg_settings_release(&settings);
}

static void own_values_win_where_no_proof_forbids(void **state)
{
	struct vouch_config config = config_three();
	char root[] = "/tmp/vouch-own-XXXXXX";

	(void)state;
	assert_non_null(mkdtemp(root));
	strcpy(config.pgdata, root);
	assert_int_equal(chdir(root), 0);
	assert_int_equal(system("mkdir 'a b'"), 0);
	text_write("PG_VERSION", "15\n");
	text_write("vouch.conf", "wal_receiver_timeout=7");
	text_write("postgresql.conf",
		   "#wal_receiver_timeout = 1h\nsynchronous_commit = off\n"
		   "fsync = off\ninclude_dir 'a b'\ninclude = 'vouch.conf'");
	assert_pinned(&config, "'wal_receiver_timeout=5000'");
	assert_pinned(&config, "'synchronous_commit=on'");
	assert_pinned(&config, "'fsync=on'");
	text_write("a b/1.conf", "wal_receiver_timeout = 1min\n");
	text_write("a b/2.conf", " Wal_Receiver_Timeout '2 min' # slow\r\n");
	text_write("a b/3.conf.old", "wal_receiver_timeout = 3min\n");
	text_write("postgresql.auto.conf", "synchronous_commit = 'remote_apply'\n");
	assert_pinned(&config, "'wal_receiver_timeout=2 min'");
	assert_pinned(&config, "'synchronous_commit=remote_apply'");
	assert_int_equal(system("rm -r ./*") | chdir("/") | rmdir(root), 0);
}

/* What would end the start is left out: a directory that is not there, or where another
 * server has the same socket. */
static void applications_keep_their_sockets(void **state)
{
	struct vouch_config config = config_three();
	char base[] = "/tmp/vouch-sockets-XXXXXX", lock[128], line[256];
	char configured[512], wanted[512], *value;

	(void)state;
	assert_non_null(mkdtemp(base));
	assert_int_equal(chdir(base), 0);
	assert_int_equal(mkdir("run", 0700) | mkdir("a b", 0700) |
				 mkdir("other", 0700) | symlink("run", "same"),
			 0);
	(void)snprintf(config.socket_dir, VOUCH_PATH_SIZE, "%s/run", base);
	(void)snprintf(lock, sizeof(lock), "%s/other/.s.PGSQL.5433.lock", base);
	(void)snprintf(line, sizeof(line), "%ld\n/elsewhere\n", (long)getppid());
	file_put(lock, line);
	(void)snprintf(configured, sizeof(configured),
		       "%s/same, \"%s/a b\" ,@one, %s/none,%s/other", base, base,
		       base, base);
	(void)snprintf(wanted, sizeof(wanted), "%s/run, \"%s/a b\", \"@one\"",
		       base, base);
	value = vouch__pg_sockets_join(&config, configured);
	assert_string_equal(value, wanted);
	free(value);
	value = vouch__pg_sockets_join(&config, "");
	assert_string_equal(value, config.socket_dir);
	free(value);
	/* Another server's lock is its own; this directory's is nobody's by now. */
	vouch__pg_sockets_clear(&config, configured);
	assert_int_equal(access(lock, F_OK), 0);
	strcpy(config.pgdata, "/elsewhere");
	vouch__pg_sockets_clear(&config, configured);
	assert_int_not_equal(access(lock, F_OK), 0);
	/* An empty one is of a server that starts now, or of one that crashed. */
	file_put(lock, "");
	vouch__pg_sockets_clear(&config, configured);
	assert_int_equal(utime(lock, &(struct utimbuf){ 1, 1 }), 0);
	vouch__pg_sockets_clear(&config, configured);
	assert_int_not_equal(access(lock, F_OK), 0);
	assert_int_equal(rmdir("run") | rmdir("a b") | rmdir("other") |
				 unlink("same") | chdir("/") | rmdir(base),
			 0);
}

static enum vouch_error_code history_of(const char *text, uint32_t timeline,
					struct vouch_timelines *history)
{
	return vouch__pg_history_parse(text, strlen(text), timeline, history,
				       NULL);
}

/* The guard hands them to an agent, and that one to a shell. */
static void settings_options_survive_a_shell(void **state)
{
	struct vouch_config config = config_three();
	struct vouch_pg_settings settings;
	char *options, *command, line[512];
	size_t i, seen = 0;
	FILE *shell;

	(void)state;
	strcpy(config.repl_user, "o'neil$(id)`id`\\ \"x\";");
	assert_int_equal(vouch__pg_settings_make(&config, "i-1", &settings,
						 NULL), VOUCH_OK);
	options = vouch__pg_settings_options(&settings);
	assert_non_null(options);
	assert_true(asprintf(&command, "set -- %s; printf '%%s\\n' \"$@\"",
			     options) > 0);
	shell = popen(command, "r");
	assert_non_null(shell);
	for (i = 0; i < settings.count * 2; i++) {
		char wanted[512] = "-c";

		if (i % 2 == 1)
			snprintf(wanted, sizeof(wanted), "%s=%s",
				 settings.list[i / 2].name,
				 settings.list[i / 2].value);
		assert_non_null(fgets(line, sizeof(line), shell));
		line[strcspn(line, "\n")] = '\0';
		assert_string_equal(line, wanted);
		seen++;
	}
	assert_null(fgets(line, sizeof(line), shell));
	assert_int_equal(pclose(shell), 0);
	assert_int_equal(seen, settings.count * 2);
	free(command);
	free(options);
	vouch__pg_settings_release(&settings);
}

static void history_is_followed(void **state)
{
	struct vouch_timelines history;
	uint64_t begin, end;

	(void)state;
	assert_int_equal(history_of("1\t0/3000000\tno recovery target\n\n"
				    "# a remark\n2\t0/5000028\tbefore 3", 4,
				    &history), VOUCH_OK);
	assert_int_equal(history.count, 2);
	assert_int_equal(vouch__pg_history_at(&history, 0x2ffffff), 1);
	assert_int_equal(vouch__pg_history_at(&history, 0x3000000), 2);
	assert_int_equal(vouch__pg_history_at(&history, 0x5000028), 4);
	assert_true(vouch__pg_history_span(&history, 2, &begin, &end));
	assert_true(begin == 0x3000000 && end == 0x5000028);
	assert_true(vouch__pg_history_span(&history, 4, &begin, &end));
	assert_true(end == UINT64_MAX);
	assert_false(vouch__pg_history_span(&history, 3, &begin, &end));
	vouch__timelines_release(&history);
}

static void history_ends_at_the_recovery_target(void **state)
{
	struct vouch_timelines history;
	uint64_t begin, end;

	(void)state;
	assert_int_equal(history_of("1\t0/10\tr\n2\t0/30\tr\n3\t0/40\tr\n"
				    "4\t0/20\tbefore 9:30\n5\t0/50\tr\n", 6,
				    &history), VOUCH_OK);
	assert_true(vouch__pg_history_span(&history, 2, &begin, &end));
	assert_true(begin == 0x10 && end == 0x20);
	assert_true(vouch__pg_history_span(&history, 3, &begin, &end));
	assert_true(begin == 0x20 && end == 0x20);
	assert_int_equal(vouch__pg_history_at(&history, 0x1f), 2);
	assert_int_equal(vouch__pg_history_at(&history, 0x35), 5);
	vouch__timelines_release(&history);
}

static void history_that_lies_is_refused(void **state)
{
	static const char *const refused[] = {
		"", "# nothing\n", "1\n", "1 2\n", "x\t0/1\tr\n", "0\t0/1\tr\n",
		"1\t0/0\tr\n", "3\t0/1\tr\n", "4\t0/1\tr\n", "1\t0/1 2\t\n1\t0/3\n",
		"2\t0/1\tr\n1\t0/2\tr\n",
		"1\t0/1zzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzzz\n",
		"-1\t0/1\n", "4294967297\t0/1\n",
	};
	struct vouch_timelines history;

	(void)state;
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
		assert_int_equal(history_of(refused[i], 3, &history),
				 VOUCH_E_MALFORMED);
		assert_int_equal(history.count, 0);
	}
	assert_int_equal(vouch__pg_history_parse("1\t0/1\0\n", 7, 2, &history,
						 NULL), VOUCH_E_MALFORMED);
	assert_int_equal(history_of("", 1, &history), VOUCH_OK);
	vouch__timelines_release(&history);
	assert_int_equal(history_of("", 0, &history), VOUCH_E_MALFORMED);
}

#define SAYS(arguments)                                                        \
	vouch__pg_arguments_say(arguments, sizeof(arguments),                  \
				"synchronous_commit", "on")

/* Whoever starts a server by hand may write the same thing in several ways, and what
 * comes last holds. */
static void arguments_are_taken_as_the_server_takes_them(void **state)
{
	(void)state;
	assert_int_equal(SAYS("postgres\0-D\0/data\0-c\0synchronous_commit=on"),
			 VOUCH_YES);
	assert_int_equal(SAYS("postgres\0-csynchronous_commit=on"), VOUCH_YES);
	/* More than it was to wait for, and another word for the same. */
	assert_int_equal(SAYS("postgres\0-csynchronous_commit=remote_apply"),
			 VOUCH_YES);
	assert_int_equal(SAYS("postgres\0-csynchronous_commit=True"), VOUCH_YES);
	assert_int_equal(SAYS("postgres\0-csynchronous_commit=remote_write"),
			 VOUCH_NO);
	assert_int_equal(SAYS("postgres\0--synchronous-commit=on"), VOUCH_YES);
	assert_int_equal(SAYS("postgres\0-c\0synchronous_commit=on\0"
			      "-c\0Synchronous_Commit=off"),
			 VOUCH_NO);
	assert_int_equal(SAYS("postgres\0-c\0synchronous_commit=on\0"
			      "--synchronous-commit=local"),
			 VOUCH_NO);
	assert_int_equal(SAYS("postgres\0-c\0synchronous_commit=off\0"
			      "-c\0synchronous_commit=on"),
			 VOUCH_YES);
	assert_int_equal(SAYS("postgres\0-c\0synchronous_commit_=on"), VOUCH_NO);
	assert_int_equal(SAYS("postgres\0-c\0synchronous_commit=on "), VOUCH_NO);
	assert_int_equal(SAYS("postgres\0-D\0/data"), VOUCH_NO);
	assert_int_equal(SAYS("postgres\0-c"), VOUCH_NO);
	assert_int_equal(vouch__pg_arguments_say("", 0, "a", "b"), VOUCH_UNKNOWN);
}

/* Nobody's command line says nothing. */
static void a_command_line_that_cannot_be_read_is_unknown(void **state)
{
	(void)state;
	assert_int_equal(vouch__pg_setting_given(0, "a", "b"), VOUCH_UNKNOWN);
	assert_int_equal(vouch__pg_setting_given(INT32_MAX, "a", "b"),
			 VOUCH_UNKNOWN);
	assert_int_equal(vouch__pg_setting_given(getpid(), "a", "b"), VOUCH_NO);
}

/* P6-O2: a server that does not start says why, and Pacemaker shows 120 letters. */
static void the_reason_of_a_failed_start_comes_first(void **state)
{
	char text[] = "2026-01-02 03:04:05 UTC [7] FATAL:  an older one\n"
		      "2026-01-02 03:04:06 UTC [8] LOG:  starting\n"
		      "2026-01-02 03:04:07 UTC [9] FATAL:  recovery aborted because "
		      "of insufficient parameter settings\n"
		      "2026-01-02 03:04:07 UTC [9] DETAIL:  max_connections = 40 is "
		      "lower\n"
		      "2026-01-02 03:04:08 UTC [10] FATAL:  the database system is "
		      "starting up\n"
		      "2026-01-02 03:04:07 UTC [8] LOG:  shutting down\n";
	char nothing[] = "LOG:  redirecting log output to logging collector process\n"
			 "HINT:  Future log output will appear in directory \"log\".\n";
	char line[200];

	(void)state;
	assert_true(vouch__pg_end_reason_find(text, line, sizeof(line)));
	assert_string_equal(line, "recovery aborted because of insufficient "
				  "parameter settings: max_connections = 40 is "
				  "lower");
	assert_false(vouch__pg_end_reason_find(nothing, line, sizeof(line)));
}

static struct vouch_local local;

static void only_a_complete_report_shows_an_active_module(void **state)
{
	static const char *const invalid[] = { "on", "[]", "{\"active\": 1}",
					       "{\"active\": true}" };
	struct vouch_pg_module module;

	(void)state;
	for (size_t i = 0; i < VOUCH_COUNT(invalid); i++) {
		vouch__pg_module_parse(invalid[i], "", &module);
		assert_int_equal(module.state.status, VOUCH_MODULE_UNKNOWN);
	}
	vouch__pg_module_parse("", "", &module);
	assert_int_equal(module.state.status, VOUCH_MODULE_OFF);
	vouch__pg_module_parse("{\"active\": false, \"problem\": \"old\"}", "",
			       &module);
	assert_int_equal(module.state.status, VOUCH_MODULE_DEGRADED);
	assert_string_equal(module.state.problem, "old");
}

static void streams_are_read(void **state)
{
	(void)state;
	local.stream_count = 7;
	assert_true(vouch__pg_streams_parse("", &local));
	assert_int_equal(local.stream_count, 0);
	assert_true(vouch__pg_streams_parse("n2 12-34 100 true\nn3 5-6 0 false",
					    &local));
	assert_int_equal(local.stream_count, 2);
	assert_string_equal(local.streams[0].name, "n2");
	assert_string_equal(local.streams[0].session, "12-34");
	assert_true(local.streams[0].flushed_lsn == 100);
	assert_int_equal(local.streams[0].streaming, VOUCH_YES);
	assert_int_equal(local.streams[1].streaming, VOUCH_NO);
	assert_false(vouch__pg_streams_parse("n2 12-34 100", &local));
	assert_false(vouch__pg_streams_parse("n2 12-34 -1 true", &local));
}

/* Whoever may replicate opens as many sessions as he likes: that is no reason to take
 * the primary for failed, and what is not listed counts for nothing (P6-S1). */
static void streams_beyond_the_bound_are_left_out(void **state)
{
	static char text[VOUCH_NODES_MAX * 64];
	size_t used = 0;

	(void)state;
	for (int i = 0; i < 2 * VOUCH_NODES_MAX; i++)
		used += (size_t)snprintf(text + used, sizeof(text) - used,
					 "n%d %d-1 1 true\n", i, i);
	assert_true(vouch__pg_streams_parse(text, &local));
	assert_int_equal(local.stream_count, VOUCH_NODES_MAX);
	for (uint32_t i = 0; i < VOUCH_NODES_MAX; i++)
		assert_int_equal(strtoul(local.streams[i].name + 1, NULL, 10), i);
}

/* A rejoin that is cut off has only this record to find them by. */
static void all_tablespaces_are_read_from_their_record(void **state)
{
	static const uint32_t counts[] = { 0, 64, 65, VOUCH_PG_SPACES_MAX };
	static struct vouch_pg_places places, read;
	struct vouch_error error = { 0 };

	(void)state;
	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++) {
		struct json_object *json, *parsed;
		const char *text;

		for (; places.count < counts[i]; places.count++) {
			struct vouch_pg_space *space =
				&places.spaces[places.count];

			(void)snprintf(space->oid, sizeof(space->oid), "%u",
				       16384 + places.count);
			(void)snprintf(space->here, sizeof(space->here),
				       "/srv/space-%u", places.count);
			space->is_own = 1;
		}
		json = vouch__pg_places_encode(&places);
		text = json_object_to_json_string(json);
		assert_int_equal(vouch__document_parse(text, strlen(text),
						       "the record", &parsed,
						       &error),
				 VOUCH_OK);
		assert_int_equal(vouch__pg_places_decode(parsed, &read, &error),
				 VOUCH_OK);
		assert_memory_equal(&read, &places, sizeof(places));
		json_object_put(parsed);
		json_object_put(json);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_changed_contract_names_its_members),
		cmocka_unit_test(a_server_names_its_directory),
		cmocka_unit_test(lsn_is_parsed_exactly),
		cmocka_unit_test(numbers_do_not_wrap),
		cmocka_unit_test(cluster_name_goes_there_and_back),
		cmocka_unit_test(cluster_name_that_would_be_cut_is_refused),
		cmocka_unit_test(cluster_name_of_a_long_name_is_told_apart),
		cmocka_unit_test(cluster_name_of_others_says_nothing),
		cmocka_unit_test(sync_names_leave_this_node_out),
		cmocka_unit_test(conninfo_quotes_and_holds_no_password),
		cmocka_unit_test(service_file_names_one_primary),
		cmocka_unit_test(drawn_names_are_found_and_compared),
		cmocka_unit_test(a_list_is_drawn_when_each_of_its_names_is),
		cmocka_unit_test(each_member_has_a_slot_of_its_own),
		cmocka_unit_test(a_start_lists_names_of_its_own),
		cmocka_unit_test(another_agent_finds_the_nodes_name),
		cmocka_unit_test(a_password_goes_to_verified_servers),
		cmocka_unit_test(the_end_of_a_log_is_compared),
		cmocka_unit_test(array_is_quoted),
		cmocka_unit_test(settings_refuse_what_cannot_work),
		cmocka_unit_test(settings_are_those_of_the_major),
		cmocka_unit_test(settings_file_quotes_for_the_server),
		cmocka_unit_test(own_values_win_where_no_proof_forbids),
		cmocka_unit_test(settings_options_survive_a_shell),
		cmocka_unit_test(services_start_servers_too),
		cmocka_unit_test(applications_keep_their_sockets),
		cmocka_unit_test(history_is_followed),
		cmocka_unit_test(history_ends_at_the_recovery_target),
		cmocka_unit_test(history_that_lies_is_refused),
		cmocka_unit_test(arguments_are_taken_as_the_server_takes_them),
		cmocka_unit_test(a_command_line_that_cannot_be_read_is_unknown),
		cmocka_unit_test(the_reason_of_a_failed_start_comes_first),
		cmocka_unit_test(only_a_complete_report_shows_an_active_module),
		cmocka_unit_test(streams_are_read),
		cmocka_unit_test(all_tablespaces_are_read_from_their_record),
		cmocka_unit_test(streams_beyond_the_bound_are_left_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
