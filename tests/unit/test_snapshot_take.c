/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A command shows one moment: a snapshot reads the cluster's state as a whole,
 * and none of its parts is queried separately (P6-O2). A missing response means
 * unknown, and never healthy (P6-F1). The database's servers do not run here.
 */
#include "tests/unit/state_fixture.h"

#include "call/call.h"
#include "diagnosis/cluster_snapshot.h"

static int is_in_snapshot, is_silent;
static struct {
	int view, nodes, fencing, grants, notes, seal, words, resource;
} apart; /* how often each was queried outside a snapshot */

static enum vouch_error_code answer(int *count, struct vouch_error *error)
{
	*count += !is_in_snapshot;
	return is_silent ? vouch__error_set(error, VOUCH_E_TIMEOUT,
					    "it does not answer")
			 : VOUCH_OK;
}

/* One function for each query. The result stays zeroed. */
#define ASKED(name, ...)                                                       \
	static enum vouch_error_code name##_observe(                           \
		struct vouch_cluster *cluster, struct vouch_deadline deadline, \
		__VA_ARGS__, struct vouch_error *error)                        \
	{                                                                      \
		(void)cluster;                                                 \
		(void)deadline;                                                \
		return answer(&apart.name, error);                             \
	}
#define UNUSED __attribute__((unused))
ASKED(fencing, UNUSED struct vouch_fencing_list *list)
ASKED(notes, UNUSED struct vouch_notes_told *published)
ASKED(words, UNUSED struct vouch_word_list *list)
ASKED(resource, UNUSED struct vouch_resource_state *state)

static enum vouch_error_code seal_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_cluster_seal *seal,
					  struct vouch_error *error)
{
	enum vouch_error_code code = answer(&apart.seal, error);

	(void)cluster;
	(void)deadline;
	(void)seal;
	return code == VOUCH_OK ? vouch__error_set(error, VOUCH_E_NOT_FOUND,
						   "there is no seal")
				: code;
}

static enum vouch_error_code view_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_view *view,
					  struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	if (!is_silent) {
		view->condition = VOUCH_PRESENT;
		view->quorate = view->fencing_enabled = VOUCH_YES;
	}
	return answer(&apart.view, error);
}

static enum vouch_error_code nodes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_node *nodes,
					   uint32_t *count,
					   struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	(void)nodes;
	*count = 0;
	return answer(&apart.nodes, error);
}

static enum vouch_error_code grants_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	*count = 1;
	memset(grants, 0, sizeof(*grants));
	grants->epoch = 7;
	grants->outcome = VOUCH_GRANT_DONE;
	grants->method = VOUCH_METHOD_ANY;
	grants->member_count = 1;
	grants->k = 1;
	strcpy(grants->holder, "n2");
	strcpy(grants->members[0], "n1");
	return answer(&apart.grants, error);
}

static enum vouch_error_code cluster_open(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_cluster **cluster,
					  struct vouch_error *error)
{
	(void)config;
	(void)deadline;
	(void)error;
	*cluster = (struct vouch_cluster *)&apart; /* only handed on */
	return VOUCH_OK;
}

static void cluster_close(struct vouch_cluster *cluster)
{
	(void)cluster;
}

static void snapshot_begin(struct vouch_cluster *cluster,
			   struct vouch_deadline deadline)
{
	(void)cluster;
	(void)deadline;
	is_in_snapshot = 1;
}

static void snapshot_end(struct vouch_cluster *cluster)
{
	(void)cluster;
	is_in_snapshot = 0;
}

/* Not 0: the CIB is doubted, and the record that ends the doubt is so long. */
static size_t repair_length;

static void generation_seen(const struct vouch_cluster *cluster,
			    struct vouch_generation *generation)
{
	(void)cluster;
	memset(generation, 0, sizeof(*generation));
	generation->now = generation->since = generation->doubted = 5;
	memset(generation->repair, 'x', repair_length);
}

const struct vouch_cluster_ops *
__wrap_vouch__cluster_find(const char *name, struct vouch_error *error);
const struct vouch_cluster_ops *
__wrap_vouch__cluster_find(const char *name, struct vouch_error *error)
{
	static struct vouch_cluster_ops ops = {
		.open = cluster_open,
		.close = cluster_close,
		.look = snapshot_begin,
		.look_end = snapshot_end,
		.view_observe = view_observe,
		.nodes_observe = nodes_observe,
		.fencing_observe = fencing_observe,
		.grants_observe = grants_observe,
		.notes_observe = notes_observe,
		.seal_observe = seal_observe,
		.words_observe = words_observe,
		.resource_observe = resource_observe,
	};

	(void)error;
	assert_string_equal(name, "pacemaker");
	ops.generation_seen = repair_length ? generation_seen : NULL;
	return &ops;
}

enum vouch_error_code
__wrap_vouch__privilege_was_root(struct vouch_error *error);
enum vouch_error_code
__wrap_vouch__privilege_was_root(struct vouch_error *error)
{
	(void)error;
	return VOUCH_OK;
}

enum vouch_error_code
__wrap_vouch__privilege_lower(const struct vouch_config *config,
			      struct vouch_error *error);
enum vouch_error_code
__wrap_vouch__privilege_lower(const struct vouch_config *config,
			      struct vouch_error *error)
{
	(void)config;
	(void)error;
	return VOUCH_OK;
}

static const struct look *taken(struct fixture *it, unsigned int wanted,
				int silent)
{
	static const char *const names[] = { "n1", "n2" };
	static struct vouch_call cli;
	static struct look snapshot;

	memset(&snapshot, 0, sizeof(snapshot));
	memset(&apart, 0, sizeof(apart));
	is_silent = silent;
	cli = (struct vouch_call){ .timeout_ms = 10000, .config = it->config };
	strcpy(cli.config.engine, "postgresql");
	strcpy(cli.config.manager, "pacemaker");
	(void)snprintf(cli.config.pgdata, VOUCH_PATH_SIZE, "%s/none", it->base);
	(void)snprintf(cli.config.socket_dir, VOUCH_PATH_SIZE, "%s", it->base);
	cli.config.probe_timeout_ms = 500;
	cli.config.member_count = 2;
	for (uint16_t i = 0; i < 2; i++) {
		strcpy(cli.config.members[i].name, names[i]);
		strcpy(cli.config.members[i].host, "127.0.0.1");
		cli.config.members[i].port = (uint16_t)(i + 1);
	}
	assert_int_equal(snapshot_take(&cli, wanted, &snapshot, &it->error),
			 VOUCH_OK);
	return &snapshot;
}

static void each_thing_is_asked_once(void **state)
{
	const struct look *snapshot =
		taken(*state, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION, 0);

	/* The evidence has a second view, to see whether anything moved. */
	assert_int_equal(apart.view, 1);
	assert_int_equal(apart.resource, 1);
	assert_int_equal(apart.nodes + apart.fencing + apart.grants +
				 apart.notes + apart.seal + apart.words,
			 0);
	assert_true(snapshot->is_evidence_known);
	assert_int_equal(snapshot->fences, VOUCH_YES);
	assert_int_equal(snapshot->newest_epoch, 7);
	assert_string_equal(snapshot->holder, "n2");
	assert_string_not_equal(snapshot->summary.situation, "well");
	(void)taken(*state, SNAPSHOT_CONTRACT, 0);
	assert_int_equal(apart.view + apart.grants + apart.notes + apart.words,
			 0);
}

static void a_silent_cluster_is_unknown(void **state)
{
	const struct look *snapshot =
		taken(*state, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION, 1);

	assert_int_equal(snapshot->fences, VOUCH_UNKNOWN);
	assert_int_equal(snapshot->view.quorate, VOUCH_UNKNOWN);
	assert_int_equal(snapshot->overrides.count, 0);
	assert_int_equal(snapshot->grant_count, 0);
	assert_string_equal(snapshot->cluster_error, "it does not answer");
	assert_string_equal(snapshot->troubles[0], "it does not answer");
	assert_int_equal(snapshot->records.state, RECORDS_UNASKED);
	assert_false(snapshot->is_evidence_known);
	assert_string_not_equal(snapshot->summary.situation, "well");
	assert_int_equal(snapshot->summary.also_count, 1);
}

/* vouch health, which a load balancer asks for every second or two. */
static void health_asks_no_cluster(void **state)
{
	const struct look *snapshot = taken(*state, SNAPSHOT_LAG, 0);
	static const int none[sizeof(apart) / sizeof(int)];

	assert_memory_equal(&apart, none, sizeof(apart));
	assert_int_equal(snapshot->holds_authority, 0);
}

static void a_command_is_whole_or_not_advised(void **state)
{
	const struct look *snapshot;

	repair_length = 300;
	snapshot = taken(*state, SNAPSHOT_CONTRACT, 0);
	assert_int_equal(snapshot->records.state, RECORDS_DOUBTED);
	assert_int_equal(strspn(strstr(snapshot->records.fix, "xxx"), "x"),
			 300);
	repair_length = 1000;
	snapshot = taken(*state, SNAPSHOT_CONTRACT, 0);
	assert_null(strstr(snapshot->records.fix, "cibadmin"));
	assert_non_null(
		strstr(snapshot->records.fix, "crm_resource --cleanup"));
	repair_length = 0;
}

int main(void)
{
#define TEST(name)                                                             \
	cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(each_thing_is_asked_once),
		TEST(a_silent_cluster_is_unknown),
		TEST(health_asks_no_cluster),
		TEST(a_command_is_whole_or_not_advised),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
