/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The database's user can write the state directory, and root pastes the
 * commands that vouch advises. No stored text becomes such a command. */
#include "state_fixture.h"

#include <sys/mman.h>

#include "agents/cli/console.c"
#include "records/history/present_history.h"
#include "records/peers/server_states.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

/* Earlier releases store and publish these commands too. */
static const char *const known[] = {
	"vouch rejoin",
	"vouch rejoin --method=copy",
	"vouch bootstrap",
	"vouch accept-loss",
	"vouch upgrade-postgresql 17",
	"vouch upgrade-postgresql back",
	"mount /srv/data",
	"mount '/srv/my $data'",
	"mount '/srv/a'\\''b'",
	"install -d -o postgres -m 700 /srv/fast",
	"install -d -o pg-1 -m 700 '/srv/a=b'",
};
static const char *const forged[] = {
	"marker",
	"vouch rejoin; marker",
	"vouch metrics --textfile=/marker",
	"vouch upgrade-postgresql 17 --config=/marker",
	"mount /srv/$(marker)",
	"mount /srv/data /marker",
	"mount '/srv/a'; marker '/b'",
	"mount '/srv/a'\\'; marker ''",
	"install -d -o $(marker) -m 700 /srv/fast",
};

/* The file and the node attribute must both yield the expected command. */
static void down_check(struct fixture *it, const char *stored,
		       const char *expected)
{
	struct vouch_down down = { .why = "a directory is missing" }, read;
	struct json_object *attribute = json_object_new_object();

	VOUCH_PRINT(down.fix, "%s", stored);
	assert_int_equal(vouch__down_write(&it->config, &down, &it->error),
			 VOUCH_OK);
	vouch__down_read(&it->config, &read);
	assert_int_equal(read.condition, VOUCH_PRESENT);
	assert_string_equal(read.fix, expected);
	assert_int_equal(vouch__down_put(attribute, &down), VOUCH_OK);
	vouch__down_parse(json_object_to_json_string(attribute), &read);
	assert_int_equal(read.condition, VOUCH_PRESENT);
	assert_string_equal(read.fix, expected);
	json_object_put(attribute);
}

static void a_down_server_advises_only_known_commands(void **state)
{
	VOUCH_EACH (command, known, VOUCH_COUNT(known))
		down_check(*state, *command, *command);
	VOUCH_EACH (command, forged, VOUCH_COUNT(forged))
		down_check(*state, *command, "");
}

static void only_a_known_command_is_resumed(void **state)
{
	struct vouch_new_history_progress progress = {
		.command = "vouch upgrade-postgresql 17"
	};

	(void)state;
	assert_string_equal(vouch__new_history_progress_command(&progress),
			    "vouch upgrade-postgresql 17");
	VOUCH_EACH (command, forged, VOUCH_COUNT(forged)) {
		VOUCH_PRINT(progress.command, "%s", *command);
		assert_string_equal(
			vouch__new_history_progress_command(&progress),
			"vouch doctor");
	}
}

static enum vouch_error_code site_read(struct fixture *it, const char *key,
				       const char *name)
{
	struct json_object *record = json_tokener_parse(
		"{\"site\":\"east\",\"other\":\"west\",\"members\":\"n4=a\"}");
	struct vouch_sites sites;

	json_object_object_add(record, key, json_object_new_string(name));
	assert_int_equal(vouch__state_write(&it->config, VOUCH_FILE_SITES,
					    record, &it->error),
			 VOUCH_OK);
	json_object_put(record);
	return vouch__sites_read(&it->config, &sites, &it->error);
}

static void a_site_has_a_plain_name(void **state)
{
	static const char *const keys[] = { "site", "other", "removed" };

	VOUCH_EACH (key, keys, VOUCH_COUNT(keys)) {
		assert_int_equal(site_read(*state, *key, "Site_2-b"), VOUCH_OK);
		assert_int_equal(site_read(*state, *key, ""), VOUCH_OK);
		assert_int_not_equal(site_read(*state, *key, "$(marker)"),
				     VOUCH_OK);
	}
}

/* A buffer may end within a character, and a file name need not be UTF-8. */
static void nothing_is_printed_after_the_end_of_a_text(void **state)
{
	VOUCH_OWNED_TEXT(cut) = vouch__text_safe("a\302\0marker");
	VOUCH_OWNED_TEXT(controls) = vouch__text_safe("a\302\233b\033c");

	(void)state;
	assert_string_equal(cut, "a\302");
	assert_string_equal(controls, "a.b.c");
}

/* Progress repeats the output of PostgreSQL's programs. */
static void progress_has_no_control_characters(void **state)
{
	VOUCH_LOCAL(struct cli, cli);
	VOUCH_OWNED_FD(kept) = dup(STDERR_FILENO);
	VOUCH_OWNED_FD(output) = memfd_create("progress", 0);
	char text[64] = "";

	(void)state;
	cli_channels_open(cli);
	assert_int_equal(dup2(output, STDERR_FILENO), STDERR_FILENO);
	if (cli->call.progress)
		cli->call.progress("a\302\233b\033c");
	assert_int_equal(dup2(kept, STDERR_FILENO), STDERR_FILENO);
	assert_true(pread(output, text, sizeof(text) - 1, 0) > 0);
	assert_string_equal(text, "vouch: a.b.c\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
		TEST(a_down_server_advises_only_known_commands),
		TEST(only_a_known_command_is_resumed),
		TEST(a_site_has_a_plain_name),
		TEST(nothing_is_printed_after_the_end_of_a_text),
		TEST(progress_has_no_control_characters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
