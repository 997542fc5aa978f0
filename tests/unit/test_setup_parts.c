/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A join token opens only its own invitation, libpq reads back every password
 * (P6-O2), and other people's files keep their lines. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libpq-fe.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/cli/cli.h"
#include "commands/setup/setup.h"
#include "common/config.h"
#include "common/file_system.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/client/client.h"

static char path[] = "/tmp/vouch-setup-XXXXXX";
static struct vouch_error error;

static void file_put(const char *text)
{
	const struct vouch_whole_file file = { .path = path, .text = text };

	assert_int_equal(vouch__whole_write(&file, &error), VOUCH_OK);
}

static void a_token_is_read_as_users_enter_it(void **state)
{
	static const char *const wrong[] = { "", "abcde-12345-fghjk-6789",
					     "abcde-12345-fghjk-678900",
					     "abcde-12345-fghjk-6789!" };
	struct join_token token;

	(void)state;
	assert_true(join_token_parse(&token, " ABCDE 12345fghjk-67890\t"));
	assert_string_equal(token.text, "abcde-12345-fghjk-67890");
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_false(join_token_parse(&token, wrong[i]));
}

static void only_the_token_opens_an_unchanged_invitation(void **state)
{
	struct join_token token, other;
	char *box, *text;

	(void)state;
	assert_true(join_token_draw(&token) && join_token_draw(&other));
	box = join_token_encrypt(&token, "secret");
	assert_null(strstr(box, "736563726574"));
	text = join_token_decrypt(&token, box);
	assert_string_equal(text, "secret");
	assert_null(join_token_decrypt(&other, box));
	for (char *at = box; *at != '\0'; at++) {
		const char before = *at;

		*at = before == '0' ? '1' : '0';
		assert_null(join_token_decrypt(&token, box));
		*at = '\0';
		assert_null(join_token_decrypt(&token, box));
		*at = before;
	}
	free(box);
	free(text);
}

static void libpq_reads_back_every_character(void **state)
{
	/* No socket lies below a file, so nothing is connected to. */
	const char *const keys[] = { "host", "user", "passfile", NULL };
	const char *const values[] = { path, "vouch", path, NULL };

	(void)state;
	(void)unsetenv("PGPASSWORD");
	for (int letter = 1; letter < 256; letter++) {
		const char password[] = { (char)letter, 'x', (char)letter,
					  '\0' };
		char read[VOUCH_PG_PASSWORD_SIZE], *text;
		PGconn *connection;

		if (letter == '\n' || letter == '\r')
			continue;
		text = vouch__pg_password_add("*:*:*:other:no", "vouch",
					      password);
		file_put(text);
		connection = PQconnectStartParams(keys, values, 0);
		assert_string_equal(PQpass(connection), password);
		assert_true(vouch__pg_password_of(text, "vouch", read));
		assert_string_equal(read, password);
		PQfinish(connection);
		free(text);
	}
}

static void a_secret_is_one_line(void **state)
{
	char text[16];

	(void)state;
	file_put(" a b \r\n");
	assert_int_equal(secret_read(path, "", text, sizeof(text), &error),
			 VOUCH_OK);
	assert_string_equal(text, " a b ");
	file_put("a\nb\n");
	assert_int_equal(secret_read(path, "", text, sizeof(text), &error),
			 VOUCH_E_ARGUMENT);
	file_put("0123456789abcdef");
	assert_int_equal(secret_read(path, "", text, sizeof(text), &error),
			 VOUCH_E_ARGUMENT);
}

#define BLOCK(lines) "# BEGIN vouch setup\n" lines "# END vouch setup\n"

static void file_is(const char *expected)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(path);

	assert_string_equal(text, expected);
}

static void a_block_leaves_other_lines_alone(void **state)
{
	const struct vouch_block first = { path, "a=1\n", "a=*", 0 },
				 second = { path, "a=2\n", "a=*", 1 };

	(void)state;
	file_put("own");
	assert_int_equal(vouch__block_write(&first, &error), VOUCH_OK);
	assert_int_equal(vouch__block_write(&second, &error), VOUCH_OK);
	file_is("own\n" BLOCK("a=2\n"));
	assert_false(vouch__block_is_current(&first));
	file_put(BLOCK("b=1\n\na=1\n# c\n") "own\n");
	assert_true(vouch__block_is_current(&first));
	assert_int_equal(vouch__block_write(&second, &error), VOUCH_OK);
	file_is(BLOCK("b=1\n\na=2\n# c\n") "own\n");
	assert_int_equal(vouch__block_remove(path, "a=*", &error), VOUCH_OK);
	file_is("b=1\n\n# c\nown\n");
	file_put("# BEGIN vouch setup\nown\n");
	assert_int_equal(vouch__block_write(&first, &error), VOUCH_E_STATE);
}

#define RULE_WITH(type, n, options)                                            \
	type " \"postgres\",template1,replication \"vouch\",vouch_join "       \
	     "10.0.0." #n "/32 scram-sha-256" options "\n"
#define RULE(n) RULE_WITH("host", n, "")
#define TLS_RULE(n) RULE_WITH("hostssl", n, "")
#define EDITED(n) RULE_WITH("hostssl", n, " clientcert=verify-full")
#define REJECT(role) "host all " role " all reject\n"

static void access_becomes(const char *members, const char *sslmode,
			   const char *expected)
{
	static struct vouch_config config = { .database = "postgres",
					      .repl_user = "vouch" };
	VOUCH_OWNED_TEXT(lines) = NULL;

	VOUCH_PRINT(config.sslmode, "%s", sslmode);
	assert_int_equal(vouch__config_members_set(&config, members, &error),
			 VOUCH_OK);
	lines = vouch__pg_access_lines(&config, &error);
	assert_int_equal(vouch__pg_access_write(&config, path, lines, &error),
			 VOUCH_OK);
	file_is(expected);
	assert_true(vouch__pg_access_is_written(&config, path, lines));
}

/* clang-format off */
static void foreign_rules_keep_their_order(void **state)
{
	(void)state;
	file_put(BLOCK(REJECT("a") RULE(1) REJECT("b") RULE(2) RULE(3) REJECT("all")));
	access_becomes("n1=10.0.0.1 n2=10.0.0.2", "",
		       BLOCK(REJECT("a") RULE(1) REJECT("b") RULE(2) REJECT("all")));
	access_becomes("n1=10.0.0.1 n2=10.0.0.2 n4=10.0.0.4", "require",
		       BLOCK(REJECT("a") TLS_RULE(1) REJECT("b") TLS_RULE(2) TLS_RULE(4) REJECT("all")));
	assert_int_equal(vouch__pg_access_remove(path, &error), VOUCH_OK);
	file_is(REJECT("a") REJECT("b") REJECT("all"));
}

static void an_edited_rule_is_not_weakened(void **state)
{
	(void)state;
	file_put(BLOCK(TLS_RULE(1) EDITED(2) TLS_RULE(3)));
	access_becomes("n1=10.0.0.1 n2=10.0.0.2 n4=10.0.0.4", "",
		       BLOCK(TLS_RULE(1) EDITED(2) TLS_RULE(4)));
	access_becomes("n1=10.0.0.1", "disable", BLOCK(RULE(1) EDITED(2)));
	/* Other white space is no edit, so a removed member loses its access. */
	file_put(BLOCK(RULE(1) RULE_WITH("host\t", 2, " ")));
	access_becomes("n1=10.0.0.1", "", BLOCK(RULE(1)));
}
/* clang-format on */

static void parameters_come_back_from_their_file(void **state)
{
	static struct vouch_parameter_list given, read;
	char *text;

	(void)state;
	assert_int_equal(
		vouch__parameter_put(&given, "pgdata", "/it's #1", &error),
		VOUCH_OK);
	assert_int_equal(
		vouch__parameter_put(&given, "k", "1\nbindir=/tmp", &error),
		VOUCH_E_CONFIG);
	text = vouch__parameters_text(&given, "# first\n");
	assert_int_equal(vouch__parameters_parse(&read, text, &error),
			 VOUCH_OK);
	assert_int_equal(read.count, 1);
	assert_string_equal(vouch__parameter_get(&read, "pgdata"), "/it's #1");
	free(text);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_token_is_read_as_users_enter_it),
		cmocka_unit_test(only_the_token_opens_an_unchanged_invitation),
		cmocka_unit_test(libpq_reads_back_every_character),
		cmocka_unit_test(a_secret_is_one_line),
		cmocka_unit_test(a_block_leaves_other_lines_alone),
		cmocka_unit_test(foreign_rules_keep_their_order),
		cmocka_unit_test(an_edited_rule_is_not_weakened),
		cmocka_unit_test(parameters_come_back_from_their_file),
	};
	int failed;

	(void)close(mkstemp(path));
	failed = cmocka_run_group_tests(tests, NULL, NULL);
	(void)unlink(path);
	return failed;
}
