/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: a node that was taken off the list of members stays one for as long as
 * the contract names it, and no longer; and the tools have the list that the
 * agent got. */
#include "authority/members.h"

#include "authority/contract.h"
#include "records/authority/contract_file.h"
#include "storage/state_file.h"
#include "tests/unit/state_fixture.h"

static void list_set(struct vouch_config *config, const char *list)
{
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__config_members_set(config, list, &error),
			 VOUCH_OK);
}

static void contract_put(struct vouch_config *config, const char *a,
			 const char *b)
{
	struct vouch_terms terms = { .method = VOUCH_METHOD_ANY, .k = 1 };
	struct vouch_error error = { 0 };

	assert_true(vouch__terms_add(&terms, a));
	if (b != NULL)
		assert_true(vouch__terms_add(&terms, b));
	assert_int_equal(vouch__contract_file_write(config, &terms, &error),
			 VOUCH_OK);
}

/* The agent ran with three members under a contract of all. */
static struct vouch_config *begin(void **state)
{
	struct fixture *it = *state;

	list_set(&it->config, "n1=a:1 n2=b:2 n3=c:3");
	vouch__members_settle(&it->config);
	contract_put(&it->config, "n2", "n3");
	return &it->config;
}

static void a_node_that_left_stays_bound_by_the_contract(void **state)
{
	struct vouch_config *config = begin(state);
	const struct vouch_member *kept;

	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	kept = vouch__config_member(config, "n3");
	assert_non_null(kept);
	assert_string_equal(kept->host, "c");
	assert_int_equal(kept->port, 3);
	assert_int_equal(config->kept_count, 1);
	/* Also the next time, and twice is once. */
	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	vouch__members_settle(config);
	assert_int_equal(config->member_count, 3);
}

static void the_next_contract_lets_it_go(void **state)
{
	struct vouch_config *config = begin(state);

	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	contract_put(config, "n2", NULL);
	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	assert_null(vouch__config_member(config, "n3"));
	/* And a later contract that names it again means another node. */
	list_set(config, "n1=a:1 n2=b:2 n3=z:9");
	contract_put(config, "n2", "n3");
	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	assert_null(vouch__config_member(config, "n3"));
}

/* While a change is under way, the contract before it binds as well. */
static void no_node_leaves_during_a_change(void **state)
{
	struct vouch_config *config = begin(state);
	struct vouch_contract_change change = { .epoch = 7,
						.incarnation = "life" };
	struct vouch_error error = { 0 };

	change.terms.method = VOUCH_METHOD_ANY;
	change.terms.k = 1;
	assert_true(vouch__terms_add(&change.terms, "n2"));
	assert_int_equal(vouch__contract_change_write(config, &change, &error),
			 VOUCH_OK);
	contract_put(config, "n2", NULL);
	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	assert_non_null(vouch__config_member(config, "n3"));
	assert_int_equal(
		vouch__state_remove(config, VOUCH_FILE_CONTRACT_CHANGE, &error),
		VOUCH_OK);
	list_set(config, "n1=a:1 n2=b:2");
	vouch__members_settle(config);
	assert_null(vouch__config_member(config, "n3"));
}

/* One server behind two names would count twice. */
static void an_address_is_one_members(void **state)
{
	struct vouch_config *config = begin(state);

	list_set(config, "n1=a:1 n2=b:2 n4=c:3");
	vouch__members_settle(config);
	assert_null(vouch__config_member(config, "n3"));
	assert_int_equal(config->member_count, 3);
	/* However it is written. */
	list_set(config, "n1=a:1 n2=b:2 n4=C:3");
	vouch__members_settle(config);
	assert_null(vouch__config_member(config, "n3"));
}

static void load_says(struct vouch_config *config, const char *const *words)
{
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__contract_load(config, &error), VOUCH_E_CORRUPT);
	for (; *words != NULL; words++)
		if (strstr(error.text, *words) == NULL)
			fail_msg("no '%s' in: %s", *words, error.text);
	/* The file is intact, and its contents must not be discarded. */
	assert_null(strstr(error.text, "could not read"));
}

static void two_names_of_one_address_are_both_named(void **state)
{
	static const char *const words[] = {
		"'members' gives n4 the address of n3, which is still in the "
		"current contract",
		"vouch member move n4=ADDRESS",
		"n3=c:3",
		"vouch member remove n3",
		"vouch member add n4=c:3",
		NULL
	};
	struct vouch_config *config = begin(state);

	list_set(config, "n1=a:1 n2=b:2 n4=c:3");
	vouch__members_settle(config);
	load_says(config, words);
	/* The tools report the same. */
	list_set(config, "n1=a:1 n2=b:2 n4=c:3");
	vouch__members_take(config);
	load_says(config, words);
}

static void a_node_that_nothing_is_known_of_is_named(void **state)
{
	static const char *const words[] = {
		"the current contract includes n3, but 'members' does not",
		"vouch member remove n3", NULL
	};
	struct vouch_config *config = begin(state);
	struct vouch_error error = { 0 };

	assert_int_equal(
		vouch__state_remove(config, VOUCH_FILE_MEMBERS, &error),
		VOUCH_OK);
	list_set(config, "n1=a:1 n2=b:2");
	load_says(config, words);
}

/* The state directory was copied, or --node names another node. */
static void another_nodes_contract_is_called_that(void **state)
{
	static const char *const words[] = {
		"was not recorded on n2, but on another node", "--node", NULL
	};
	struct vouch_config *config = begin(state);

	(void)snprintf(config->node, VOUCH_NAME_SIZE, "n2");
	load_says(config, words);
}

static void the_tools_have_the_agents_list(void **state)
{
	struct vouch_config *config = begin(state);

	list_set(config, "n1=a:1 n2=b:2 n3=c:3");
	vouch__members_take(config);
	list_set(config, "n1=a:1 n2=old:2");
	vouch__members_take(config);
	assert_string_equal(vouch__config_member(config, "n2")->host, "b");
	assert_int_equal(config->member_count, 3);
	/* Without a cluster manager their file is the list. */
	(void)snprintf(config->manager, VOUCH_NAME_SIZE, "none");
	list_set(config, "n1=a:1 n2=old:2 n3=c:3");
	vouch__members_take(config);
	assert_string_equal(vouch__config_member(config, "n2")->host, "old");
}

static void a_node_that_left_can_still_be_stopped(void **state)
{
	struct vouch_config *config = begin(state);

	list_set(config, "n2=b:2 n3=c:3");
	config->is_unlisted = 1;
	assert_true(vouch__members_add_self(config));
	assert_false(config->is_unlisted);
	vouch__members_settle(config);
	list_set(config, "n2=b:2 n3=c:3");
	assert_true(vouch__members_add_self(config));
	(void)snprintf(config->node, VOUCH_NAME_SIZE, "n9");
	assert_false(vouch__members_add_self(config));
}

static void another_port_needs_a_start(void **state)
{
	struct vouch_config *config = begin(state);

	list_set(config, "n1=x:1 n2=b:2 n3=c:9");
	assert_false(vouch__members_port_changed(config));
	list_set(config, "n1=a:9 n2=b:2 n3=c:3");
	assert_true(vouch__members_port_changed(config));
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		fixture_test(a_node_that_left_stays_bound_by_the_contract),
		fixture_test(the_next_contract_lets_it_go),
		fixture_test(no_node_leaves_during_a_change),
		fixture_test(an_address_is_one_members),
		fixture_test(two_names_of_one_address_are_both_named),
		fixture_test(a_node_that_nothing_is_known_of_is_named),
		fixture_test(another_nodes_contract_is_called_that),
		fixture_test(the_tools_have_the_agents_list),
		fixture_test(a_node_that_left_can_still_be_stopped),
		fixture_test(another_port_needs_a_start),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
