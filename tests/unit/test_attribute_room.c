/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A node attribute that is too small never loses an objection (P6-S1, P6-A1),
 * and what it leaves out is reported. */
#include "state_fixture.h"

#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "records/peers/testimony.h"

static char published[VOUCH_NOTES_SIZE], messages[4096];

static enum vouch_error_code publish(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline,
				     const char *text,
				     struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	return VOUCH_BUILD(published, error, "%s", text);
}

static void message_keep(const char *text)
{
	vouch__append(messages, sizeof(messages), "\n", "%s", text);
}

static void member_add(struct fixture *it)
{
	static struct vouch_probe probes[VOUCH_NODES_MAX];
	const uint32_t at = it->config.member_count++;

	VOUCH_PRINT(it->config.members[at].name, "n%060u", at);
	probes[at] = (struct vouch_probe){ .condition = VOUCH_PRESENT,
					   .in_recovery = VOUCH_YES,
					   .log_exhausted = VOUCH_YES,
					   .timeline = 1,
					   .received_lsn = 0x5000,
					   .replayed_lsn = 0x5000 };
	VOUCH_PRINT(probes[at].incarnation, "%032u", at);
	assert_int_equal(vouch__peer_positions_raise(&it->config, probes, NULL,
						     &it->error),
			 VOUCH_OK);
}

enum outcome { ALL_FITS, LACKS_DOWN, LACKS_POSITIONS, OUTCOMES };

static enum outcome published_check(struct fixture *it)
{
	struct vouch_noted noted[VOUCH_NODES_MAX];
	struct vouch_testimony testimony;
	struct vouch_down down;
	const int has_positions =
		vouch__peer_positions_told(&it->config, published, noted,
					   &it->error) == VOUCH_OK;

	vouch__testimony_read(published, &testimony);
	assert_true(testimony.told);
	for (uint32_t i = 0; i < it->config.member_count; i++)
		assert_int_equal(noted[i].condition, has_positions
							     ? VOUCH_PRESENT
							     : VOUCH_MALFORMED);
	assert_int_equal(!strstr(messages, "WAL positions"), has_positions);
	vouch__down_parse(published, &down);
	assert_int_equal(!strstr(messages, "is down"),
			 down.condition == VOUCH_PRESENT);
	if (!has_positions)
		return LACKS_POSITIONS;
	return down.condition == VOUCH_PRESENT ? ALL_FITS : LACKS_DOWN;
}

static void objections_outlast_the_rest(void **state)
{
	static const struct vouch_cluster_ops ops = { .notes_tell = publish };
	struct fixture *it = *state;
	struct vouch_context context = {
		.config = &it->config,
		.engine = vouch__engine_of(&it->config),
		.cluster_ops = &ops,
		.cluster = (struct vouch_cluster *)(void *)published,
		.progress = message_keep
	};
	struct vouch_down down = { .condition = VOUCH_PRESENT };
	int seen[OUTCOMES] = { 0 };

	memset(down.why, 'x', sizeof(down.why) - 1);
	assert_int_equal(vouch__down_write(&it->config, &down, &it->error),
			 VOUCH_OK);
	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	while (it->config.member_count < VOUCH_NODES_MAX) {
		member_add(it);
		published[0] = messages[0] = '\0';
		vouch__peer_positions_tell(&context, vouch__deadline_in(1000));
		seen[published_check(it)]++;
	}
	vouch__journal_close(context.journal);
	for (int outcome = 0; outcome < OUTCOMES; outcome++)
		assert_int_not_equal(seen[outcome], 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(objections_outlast_the_rest,
						fixture_setup,
						fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
