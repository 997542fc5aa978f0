/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The standbys are not compared before a promotion where the last primary was
 * shut down cleanly and all of its WAL is here (P6-S1): only then, and never
 * because something could not be read. */
#include "state_fixture.h"

#include "standby/standby.h"
#include "storage/journal.h"
#include "tests/unit/engine_fixture.h"

static struct vouch_cluster_seal seal;
static struct vouch_cluster_grant grant;
static struct vouch_tail tail;
static enum vouch_error_code grants_code, seal_code;

static enum vouch_error_code grants_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	grants[0] = grant;
	*count = 1;
	return grants_code;
}

static enum vouch_error_code seal_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_cluster_seal *found,
					  struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	*found = seal;
	return seal_code;
}

static enum vouch_error_code record_observe(const struct vouch_config *config,
					    uint32_t timeline, uint64_t lsn,
					    struct vouch_tail *found,
					    struct vouch_error *error)
{
	(void)config, (void)error;
	*found = tail;
	if (timeline != seal.timeline || lsn != seal.record_lsn)
		found->condition = VOUCH_ABSENT;
	return VOUCH_OK;
}

static const struct vouch_cluster_ops cluster_ops = {
	.grants_observe = grants_observe,
	.seal_observe = seal_observe,
};
static const struct vouch_engine engine = { ENGINE_REAL_ENTRIES,
					    .record_observe = record_observe };

/* n2 was the primary of epoch 3 and was shut down cleanly. This node has all
 * its WAL. */
static void given_up_in_order(void)
{
	memset(&seal, 0, sizeof(seal));
	memset(&grant, 0, sizeof(grant));
	memset(&tail, 0, sizeof(tail));
	grants_code = seal_code = VOUCH_OK;
	(void)snprintf(seal.node, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(seal.incarnation, VOUCH_NAME_SIZE, "i2");
	seal.epoch = 3;
	seal.timeline = 3;
	seal.record_lsn = 0x5000028;
	seal.record_crc = 7;
	seal.unbroken = VOUCH_YES;
	(void)snprintf(grant.holder, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(grant.incarnation, VOUCH_NAME_SIZE, "i2");
	grant.epoch = 3;
	grant.outcome = VOUCH_GRANT_DONE;
	tail.condition = VOUCH_PRESENT;
	tail.record_crc = 7;
}

static int is_handed_over(struct fixture *it)
{
	struct vouch_context context = {
		.config = &it->config,
		.engine = &engine,
		.cluster_ops = &cluster_ops,
		.cluster = (struct vouch_cluster *)it, /* only handed on */
	};
	int is_so;

	assert_int_equal(vouch__journal_open(&it->config, 1, &context.journal,
					     &it->error),
			 VOUCH_OK);
	is_so = vouch__is_handed_over(&context, vouch__deadline_in(1000));
	vouch__journal_close(context.journal);
	return is_so;
}

static void what_ended_in_order_and_is_here_is_handed_over(void **state)
{
	given_up_in_order();
	assert_true(is_handed_over(*state));
}

static void a_seal_of_another_is_none(void **state)
{
	given_up_in_order();
	grant.epoch = 4; /* somebody was granted a newer one */
	assert_false(is_handed_over(*state));
	given_up_in_order();
	(void)snprintf(grant.holder, VOUCH_NAME_SIZE, "n3");
	assert_false(is_handed_over(*state));
	given_up_in_order();
	(void)snprintf(seal.incarnation, VOUCH_NAME_SIZE, "i1");
	assert_false(is_handed_over(*state));
}

static void a_broken_seal_is_none(void **state)
{
	given_up_in_order();
	seal.unbroken = VOUCH_NO;
	assert_false(is_handed_over(*state));
	seal.unbroken = VOUCH_UNKNOWN;
	assert_false(is_handed_over(*state));
}

static void a_log_without_the_sealed_end_is_compared(void **state)
{
	given_up_in_order();
	tail.condition = VOUCH_ABSENT;
	assert_false(is_handed_over(*state));
	given_up_in_order();
	tail.record_crc = 8;
	assert_false(is_handed_over(*state));
}

static void no_answer_is_no_yes(void **state)
{
	given_up_in_order();
	seal_code = VOUCH_E_NOT_FOUND;
	assert_false(is_handed_over(*state));
	given_up_in_order();
	grants_code = VOUCH_E_CLUSTER;
	assert_false(is_handed_over(*state));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(what_ended_in_order_and_is_here_is_handed_over),
		fixture_test(a_seal_of_another_is_none),
		fixture_test(a_broken_seal_is_none),
		fixture_test(a_log_without_the_sealed_end_is_compared),
		fixture_test(no_answer_is_no_yes),
	};

	if (getuid() != 0) {
		(void)printf(
			"test_authority_handed_over: skipped: needs root\n");
		return 77;
	}
	return cmocka_run_group_tests(tests, NULL, NULL);
}
