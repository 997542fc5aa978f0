/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A standby notices that the cluster has lost its promotion score (P6-F3), and
 * takes none for lost that was lowered or withdrawn on purpose. */
#include "state_fixture.h"

#include "records/authority/veto_records.h"
#include "standby/standby.h"
#include "tests/unit/engine_fixture.h"

static struct vouch_cluster_node node;
static struct vouch_local server;
static struct vouch_config settings = { .node = "n1" };

static enum vouch_error_code nodes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_node *nodes,
					   uint32_t *count,
					   struct vouch_error *error)
{
	(void)cluster, (void)deadline, (void)error;
	nodes[0] = node;
	*count = 1;
	return VOUCH_OK;
}

static enum vouch_error_code local_observe(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_local *local,
					   struct vouch_error *error)
{
	(void)config, (void)deadline, (void)error;
	*local = server;
	return VOUCH_OK;
}

static int is_lost(void)
{
	static const struct vouch_cluster_ops cluster_ops = {
		.nodes_observe = nodes_observe
	};
	static const struct vouch_engine engine = { ENGINE_REAL_ENTRIES,
						    .local_observe =
							    local_observe };
	struct vouch_context context = {
		.config = &settings,
		.engine = &engine,
		.cluster_ops = &cluster_ops,
		.cluster = (struct vouch_cluster *)&node, /* only handed on */
	};

	return vouch__score_is_lost(&context, vouch__deadline_in(5000));
}

static int standby_without_score(void **state)
{
	(void)state;
	node = (struct vouch_cluster_node){ .name = "n1", .online = VOUCH_YES };
	node.operations.last_result = VOUCH_RESULT_OK;
	server = (struct vouch_local){ .state = VOUCH_RUN_STANDBY,
				       .epoch = 3,
				       .incarnation = "a1" };
	return 0;
}

static void only_no_score_is_a_lost_one(void **state)
{
	(void)state;
	assert_true(is_lost());
	node.score = VOUCH_SCORE_FIRST;
	assert_false(is_lost());
}

static void the_score_of_a_veto_ends_with_its_record(void **state)
{
	const struct vouch_refusal refusal = { .request_id = "r1", .epoch = 3 };
	struct fixture *it = *state;

	(void)standby_without_score(state);
	settings = it->config;
	VOUCH_PRINT(settings.node, "n1");
	node.score = VOUCH_SCORE_REFUSED;
	assert_true(is_lost());
	assert_int_equal(vouch__refusal_write(&settings, &refusal, &it->error),
			 VOUCH_OK);
	assert_false(is_lost());
}

static void a_stop_withdraws_it(void **state)
{
	(void)state;
	node.operations.last_result = VOUCH_RESULT_UNKNOWN;
	assert_false(is_lost());
	node.operations.last_result = VOUCH_RESULT_OK;
	server.state = VOUCH_RUN_STOPPED;
	assert_false(is_lost());
}

static void a_server_of_a_person_has_none(void **state)
{
	(void)state;
	server.incarnation[0] = '\0';
	assert_false(is_lost());
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(only_no_score_is_a_lost_one,
				       standby_without_score),
		cmocka_unit_test_setup(a_stop_withdraws_it,
				       standby_without_score),
		cmocka_unit_test_setup(a_server_of_a_person_has_none,
				       standby_without_score),
		cmocka_unit_test_setup_teardown(
			the_score_of_a_veto_ends_with_its_record, fixture_setup,
			fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
