/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Tests what a plan names, its confirmation, and the comparison afterwards. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <fcntl.h>
#include <json-c/json.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agents/cli/cli.h"
#include "commands/impact.h"

#define CONF "/etc/postgresql/15/main/postgresql.conf"

static struct impact impact;
static struct vouch_inventory after;
/* The call has the channels that the command line gives it. */
static struct cli cli;
static struct vouch_error error;
static enum vouch_error_code take_code;
/* What the last compare(), verify() or confirm() wrote to standard error. */
static char printed[4096];

/* Stands in for the collectors: the server has the items of `after`. */
__typeof__(vouch__inventory_take) __wrap_vouch__inventory_take;
enum vouch_error_code __wrap_vouch__inventory_take(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_inventory *inventory, struct vouch_error *take_error)
{
	(void)config;
	(void)deadline;
	if (take_code != VOUCH_OK)
		return vouch__error_set(take_error, take_code, "no answer");
	*inventory = after;
	memset(&after, 0, sizeof(after));
	return VOUCH_OK;
}

static int reset(void **state)
{
	(void)state;
	impact_free(&impact);
	vouch__inventory_free(&after);
	memset(impact.before.is_listed, 1, sizeof(impact.before.is_listed));
	memset(after.is_listed, 1, sizeof(after.is_listed));
	memset(&cli, 0, sizeof(cli));
	memset(&error, 0, sizeof(error));
	take_code = VOUCH_OK;
	return 0;
}

/* Adds an item to both inventories. NULL means that the item is absent. */
static void item(enum vouch_item_kind kind, const char *name, const char *old,
		 const char *now, const char *detail)
{
	if (old)
		assert_non_null(vouch__inventory_add(&impact.before, kind, name,
						     old, detail));
	if (now)
		assert_non_null(
			vouch__inventory_add(&after, kind, name, now, detail));
}

static enum vouch_error_code captured(enum vouch_error_code (*work)(void))
{
	FILE *file = tmpfile();
	const int saved = dup(STDERR_FILENO);
	enum vouch_error_code code;

	assert_non_null(file);
	assert_int_equal(dup2(fileno(file), STDERR_FILENO), STDERR_FILENO);
	memset(&error, 0, sizeof(error));
	cli_channels_open(&cli);
	code = work();
	assert_int_equal(dup2(saved, STDERR_FILENO), STDERR_FILENO);
	rewind(file);
	printed[fread(printed, 1, sizeof(printed) - 1, file)] = '\0';
	assert_int_equal(fclose(file), 0);
	assert_int_equal(close(saved), 0);
	return code;
}

static enum vouch_error_code compare(void)
{
	return impact_compare(&cli.call, &impact, &after, &error);
}

static enum vouch_error_code verify(void)
{
	return impact_verify(&cli.call, &impact, &cli.call.config, &error);
}

static enum vouch_error_code confirm(void)
{
	return impact_confirm(&impact, &cli.call, &error);
}

/* Calls confirm() with a terminal on which the user has entered `keys`. */
static enum vouch_error_code confirm_typed(const char *keys)
{
	const int keyboard = posix_openpt(O_RDWR | O_NOCTTY);
	enum vouch_error_code code;

	assert_true(keyboard >= 0);
	assert_int_equal(unlockpt(keyboard), 0);
	assert_non_null(freopen(ptsname(keyboard), "r", stdin));
	assert_int_equal(write(keyboard, keys, strlen(keys)), strlen(keys));
	code = captured(confirm);
	assert_non_null(freopen("/dev/null", "r", stdin));
	assert_int_equal(close(keyboard), 0);
	return code;
}

#define assert_contains(text, part) assert_non_null(strstr(text, part))
#define assert_lacks(text, part) assert_null(strstr(text, part))

static void equal_inventories_have_no_difference(void **state)
{
	(void)state;
	for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++)
		if (kind != VOUCH_ITEM_UNREAD)
			item(kind, "same", "value", "value", "");
	assert_int_equal(captured(compare), VOUCH_OK);
	assert_string_equal(printed, "");
}

static void every_unnamed_difference_is_printed(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SLOT, "cdc", "logical", NULL, "");
	item(VOUCH_ITEM_LINK, "pg_wal", "/wal", "/other", "");
	item(VOUCH_ITEM_SETTING, "port", NULL, "5433", "command line");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	assert_contains(printed, "replication slot cdc no longer exists");
	assert_contains(printed,
			"pg_wal has changed from \"/wal\" to \"/other\"");
	assert_contains(printed, "setting port has changed");
	assert_contains(error.text, "3 differences");
}

static void a_lost_item_of_each_lasting_kind_is_found(void **state)
{
	for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++) {
		/* These come and go without any act of a command. */
		const int is_transient = kind == VOUCH_ITEM_PREPARED ||
					 kind == VOUCH_ITEM_UNLOGGED ||
					 kind == VOUCH_ITEM_SYNC_CLIENT ||
					 kind == VOUCH_ITEM_ASYNC_WRITER ||
					 kind == VOUCH_ITEM_MANAGER;

		(void)reset(state);
		item(kind, "dear", "has data", NULL, "");
		assert_int_equal(captured(compare),
				 is_transient ? VOUCH_OK : VOUCH_E_CONFLICT);
	}
}

static void an_entry_excuses_only_its_own_item(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SLOT, "cdc", "logical", NULL, "");
	item(VOUCH_ITEM_SLOT, "cdc2", "logical", NULL, "");
	item(VOUCH_ITEM_PUBLICATION, "cdc", "all", NULL, "");
	impact_destroys(&impact, VOUCH_ITEM_SLOT, "cdc", "cdc is dropped.");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	assert_lacks(printed, "slot cdc no longer exists");
	assert_contains(printed, "slot cdc2 no longer exists");
	assert_contains(printed, "publication cdc no longer exists");
	impact_changes(&impact, VOUCH_ITEM_SLOT, NULL, "All slots move.");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	assert_lacks(printed, "slot");
	impact_expects(&impact, VOUCH_ITEM_PUBLICATION, "cdc");
	assert_int_equal(captured(compare), VOUCH_OK);
}

static void a_warning_excuses_nothing(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SETTING, "port", "5432", "5433", "command line");
	impact_warns(&impact, "Mind the port.");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
}

static void a_setting_is_compared_in_its_file(void **state)
{
	(void)state;
	/* A restart has applied the administrator's own edit. */
	item(VOUCH_ITEM_SETTING, "shared_buffers", "1GB", "2GB", CONF);
	item(VOUCH_ITEM_FILE_SETTING, "shared_buffers", "2GB", "2GB", CONF);
	assert_int_equal(captured(compare), VOUCH_OK);
	item(VOUCH_ITEM_FILE_SETTING, "wal_keep_size", NULL, "1GB", CONF);
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	impact_expects(&impact, VOUCH_ITEM_SETTING, "wal_keep_size");
	assert_int_equal(captured(compare), VOUCH_OK);
}

static void an_overridden_setting_is_a_difference(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SETTING, "max_slot_wal_keep_size", "200GB", NULL, CONF);
	item(VOUCH_ITEM_SETTING, "max_slot_wal_keep_size", NULL, "4GB",
	     "command line");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	assert_contains(printed, "from \"200GB\" to \"4GB\"");
}

static void clients_may_create_and_fill_objects(void **state)
{
	(void)state;
	item(VOUCH_ITEM_DATABASE, "new", NULL, "UTF8", "");
	item(VOUCH_ITEM_UNLOGGED, "app/public.queue", "empty", "has data", "");
	item(VOUCH_ITEM_UNLOGGED, "app/public.dropped", "has data", NULL, "");
	vouch__inventory_add(&impact.before, VOUCH_ITEM_UNLOGGED,
			     "app/public.truncated", "has data", "16400");
	vouch__inventory_add(&after, VOUCH_ITEM_UNLOGGED,
			     "app/public.truncated", "empty", "16500");
	assert_int_equal(captured(compare), VOUCH_OK);
}

static void an_emptied_table_is_found_on_a_primary(void **state)
{
	(void)state;
	item(VOUCH_ITEM_UNLOGGED, "app/public.cache", "has data", "empty", "");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	after.is_standby = 1;
	assert_int_equal(captured(compare), VOUCH_OK);
}

static void a_kind_that_was_not_listed_is_not_compared(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SLOT, "cdc", "logical", NULL, "");
	after.is_listed[VOUCH_ITEM_SLOT] = 0;
	assert_int_equal(captured(compare), VOUCH_OK);
}

static void an_unread_database_is_a_warning(void **state)
{
	(void)state;
	item(VOUCH_ITEM_UNREAD, "app", NULL, "", "it is locked");
	item(VOUCH_ITEM_EXTENSION, "app/hstore", "1.8", NULL, "");
	assert_int_equal(captured(compare), VOUCH_OK);
	assert_contains(printed, "could not check database app: it is locked");
	item(VOUCH_ITEM_EXTENSION, "app2/hstore", "1.8", NULL, "");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
}

static void secrets_are_not_printed(void **state)
{
	static const char *const names[] = { "primary_conninfo",
					     "archive_command",
					     "ssl_passphrase_command",
					     "app.api_key" };
	static const enum vouch_item_kind kinds[] = { VOUCH_ITEM_SETTING,
						      VOUCH_ITEM_FILE_SETTING,
						      VOUCH_ITEM_ROLE_SETTING };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++) {
			(void)reset(state);
			item(kinds[k], names[i], "hunter2", "hunter3", "");
			assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
			assert_contains(printed, names[i]);
			assert_lacks(printed, "hunter");
			assert_lacks(error.text, "hunter");
		}
}

static void a_name_cannot_control_the_terminal(void **state)
{
	(void)state;
	item(VOUCH_ITEM_DATABASE, "été\033[2J", "UTF8", NULL, "");
	assert_int_equal(captured(compare), VOUCH_E_CONFLICT);
	assert_contains(printed, "été");
	assert_lacks(printed, "\033");
}

static void verify_compares_a_new_inventory(void **state)
{
	(void)state;
	item(VOUCH_ITEM_SLOT, "cdc", "logical", NULL, "");
	assert_int_equal(captured(verify), VOUCH_E_CONFLICT);
	take_code = VOUCH_E_TIMEOUT;
	assert_int_equal(captured(verify), VOUCH_E_TIMEOUT);
	assert_contains(error.text, "could not check its result");
}

static void changes_and_warnings_need_no_confirmation(void **state)
{
	(void)state;
	impact_changes(&impact, VOUCH_ITEM_SLOT, "cdc", "cdc moves.");
	impact_warns(&impact, "Mind the port.");
	assert_int_equal(captured(confirm), VOUCH_OK);
	assert_string_equal(printed, "");
}

static void yes_does_not_confirm_a_loss(void **state)
{
	(void)state;
	impact_destroys(&impact, VOUCH_ITEM_UNLOGGED, "t", "t is emptied.");
	assert_int_equal(captured(confirm), VOUCH_E_STATE);
	cli.call.yes = 1;
	assert_int_equal(confirm_typed("discard\n"), VOUCH_E_STATE);
	assert_contains(error.text, "--discard=unlogged-tables");
	cli.quiet = 1;
	assert_int_equal(captured(confirm), VOUCH_E_STATE);
	assert_contains(printed, "t is emptied.");
}

static void discard_has_to_list_each_destroyed_kind(void **state)
{
	static const char *const wrong[] = {
		"", "all", "unlogged-tables", "unlogged,replication-slots",
		"unlogged-tables2,replication-slots"
	};
	char option[VOUCH_TEXT_SIZE];

	(void)state;
	cli.call.yes = 1;
	impact_destroys(&impact, VOUCH_ITEM_UNLOGGED, "t", "t is emptied.");
	impact_destroys(&impact, VOUCH_ITEM_SLOT, "cdc", "cdc is dropped.");
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		cli.call.discard = wrong[i];
		assert_int_equal(captured(confirm), VOUCH_E_STATE);
	}
	assert_contains(error.text, "--discard=");
	assert_int_equal(sscanf(strstr(error.text, "--discard="),
				"--discard=%99s", option),
			 1);
	cli.call.discard = option;
	assert_int_equal(captured(confirm), VOUCH_OK);
	cli.call.discard = "unlogged-tables,links,replication-slots";
	assert_int_equal(captured(confirm), VOUCH_OK);
}

static void a_person_confirms_by_typing_discard(void **state)
{
	(void)state;
	impact_destroys(&impact, VOUCH_ITEM_UNLOGGED, "t", "t is emptied.");
	assert_int_equal(confirm_typed("yes\n"), VOUCH_E_STATE);
	assert_int_equal(confirm_typed("\004"), VOUCH_E_STATE);
	assert_int_equal(confirm_typed("discard\n"), VOUCH_OK);
}

static void an_incomplete_plan_cannot_be_confirmed(void **state)
{
	(void)state;
	impact.is_out_of_memory = 1;
	assert_int_equal(captured(confirm), VOUCH_E_MEMORY);
}

static void the_plan_prints_each_sentence_once(void **state)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");

	(void)state;
	impact_destroys(&impact, VOUCH_ITEM_SLOT, "a", "a and b are dropped.");
	impact_destroys(&impact, VOUCH_ITEM_SLOT, "b", "a and b are dropped.");
	impact_warns(&impact, "Mind the %s.", "port");
	impact_changes(&impact, VOUCH_ITEM_LINK, "pg_wal", "pg_wal moves.");
	impact_expects(&impact, VOUCH_ITEM_SETTING, "port");
	impact_show(&impact, out);
	assert_int_equal(fclose(out), 0);
	assert_string_equal(
		printed, "This changes:\n  - pg_wal moves.\n\n"
			 "Warning:\n  - Mind the port.\n\n"
			 "This destroys data:\n  - a and b are dropped.\n\n");
}

static void json_has_effect_kind_name_and_text(void **state)
{
	struct json_object *json,
		*wanted = json_tokener_parse(
			"[{'effect': 'destroys', 'kind': 'replication-slots', "
			"'name': 'cdc', 'text': 'Gone.'}, {'effect': "
			"'warning', "
			"'kind': null, 'name': null, 'text': 'Mind.'}]");

	(void)state;
	impact_destroys(&impact, VOUCH_ITEM_SLOT, "cdc", "Gone.");
	impact_warns(&impact, "Mind.");
	json = impact_json(&impact);
	assert_non_null(wanted);
	assert_true(json_object_equal(json, wanted));
	json_object_put(json);
	json_object_put(wanted);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, reset, reset)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(equal_inventories_have_no_difference),
		TEST(every_unnamed_difference_is_printed),
		TEST(a_lost_item_of_each_lasting_kind_is_found),
		TEST(an_entry_excuses_only_its_own_item),
		TEST(a_warning_excuses_nothing),
		TEST(a_setting_is_compared_in_its_file),
		TEST(an_overridden_setting_is_a_difference),
		TEST(clients_may_create_and_fill_objects),
		TEST(an_emptied_table_is_found_on_a_primary),
		TEST(a_kind_that_was_not_listed_is_not_compared),
		TEST(an_unread_database_is_a_warning),
		TEST(secrets_are_not_printed),
		TEST(a_name_cannot_control_the_terminal),
		TEST(verify_compares_a_new_inventory),
		TEST(changes_and_warnings_need_no_confirmation),
		TEST(yes_does_not_confirm_a_loss),
		TEST(discard_has_to_list_each_destroyed_kind),
		TEST(a_person_confirms_by_typing_discard),
		TEST(an_incomplete_plan_cannot_be_confirmed),
		TEST(the_plan_prints_each_sentence_once),
		TEST(json_has_effect_kind_name_and_text),
	};

	if (!freopen("/dev/null", "r", stdin))
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
