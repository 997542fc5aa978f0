/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A damaged record is published as damaged, and only a primary's position
 * rebuilds it (P6-S1). This node is n1 of n1, n2 and n3. */
#include "state_fixture.h"

#include "records/peers/observations.h"
#include "records/peers/peer_positions.h"
#include "storage/state_file.h"

enum { N1, N2, N3, NODES };

static int setup(void **state)
{
	struct fixture *it;

	if (fixture_setup(state) != 0)
		return -1;
	it = *state;
	it->config.member_count = NODES;
	for (uint32_t i = 0; i < NODES; i++)
		VOUCH_PRINT(it->config.members[i].name, "n%u", i + 1);
	return 0;
}

static void server_set(struct vouch_probe *probe, uint64_t lsn)
{
	*probe = (struct vouch_probe){ .condition = VOUCH_PRESENT,
				       .in_recovery = VOUCH_YES,
				       .log_exhausted = VOUCH_YES,
				       .incarnation = "i",
				       .epoch = 1,
				       .timeline = 1,
				       .replayed_lsn = lsn };
}

/* `expected` has a letter for each member: absent, present or damaged. */
static void published_check(struct fixture *it, const char *expected)
{
	static char text[VOUCH_PEER_POSITIONS_SIZE];
	struct vouch_noted noted[NODES];
	char found[NODES + 1] = "";

	assert_int_equal(vouch__peer_positions_text(&it->config, text,
						    sizeof(text), &it->error),
			 VOUCH_OK);
	assert_int_equal(vouch__peer_positions_told(&it->config, text, noted,
						    &it->error),
			 VOUCH_OK);
	for (uint32_t i = 0; i < NODES; i++)
		found[i] = "ap?d?"[noted[i].condition];
	assert_string_equal(found, expected);
}

static void each_damaged_file_is_published(void **state)
{
	fixture_write(*state, "incarnation", "{", 1);
	published_check(*state, "daa");
	fixture_write(*state, "noted", "{", 1);
	published_check(*state, "ddd");
}

static void only_a_member_that_has_caught_up_is_rebuilt(void **state)
{
	static struct vouch_probe probes[NODES], primary;
	struct fixture *it = *state;

	fixture_write(it, "noted", "{", 1);
	server_set(&primary, 0x5000);
	server_set(&probes[N2], 0x5000);
	server_set(&probes[N3], 0x4000);
	assert_int_equal(vouch__peer_positions_raise(&it->config, probes, NULL,
						     &it->error),
			 VOUCH_E_CORRUPT);
	published_check(it, "add");

	assert_int_equal(vouch__peer_positions_raise(&it->config, probes,
						     &primary, &it->error),
			 VOUCH_OK);
	published_check(it, "apd");
	assert_true(vouch__peer_positions_are_damaged(&it->config));

	server_set(&probes[N3], 0x6000);
	assert_int_equal(vouch__peer_positions_raise(&it->config, probes, NULL,
						     &it->error),
			 VOUCH_OK);
	published_check(it, "apd");

	assert_int_equal(vouch__peer_positions_raise(&it->config, probes,
						     &primary, &it->error),
			 VOUCH_OK);
	published_check(it, "app");
	assert_false(vouch__peer_positions_are_damaged(&it->config));
}

static void damaged_collation_versions_are_not_overwritten(void **state)
{
	const struct vouch_text_order order = { .libc = "2.36" };
	struct fixture *it = *state;

	fixture_write(it, "text-order", "{", 1);
	assert_int_equal(
		vouch__text_order_note(&it->config, "n2", &order, &it->error),
		VOUCH_E_CORRUPT);
	assert_int_equal(
		vouch__state_is_there(&it->config, VOUCH_FILE_TEXT_ORDER),
		VOUCH_UNKNOWN);
}

#define damage_test(f)                                                         \
	cmocka_unit_test_setup_teardown(f, setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		damage_test(each_damaged_file_is_published),
		damage_test(only_a_member_that_has_caught_up_is_rebuilt),
		damage_test(damaged_collation_versions_are_not_overwritten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
