/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Timeline histories of any length, and the records of a crash loop. */
#include "tests/unit/state_fixture.h"

#include <time.h>

#include "engines/engine.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/wal.h"
#include "evidence/collection.h"
#include "kernel/parts.h"
#include "records/authority/incarnation.h"
#include "records/peers/server_states.h"
#include "standby/rejoin.h"

enum { ROUNDS = 400, LONG = 3000 };

static unsigned int seed = 51;
static struct vouch_switch ancestors[VOUCH_NODES_MAX][LONG];
static struct vouch_timelines whole[VOUCH_NODES_MAX];
static struct vouch_evidence uncut, cut;

static uint32_t draw(uint32_t below)
{
	return (uint32_t)rand_r(&seed) % below;
}

/* Node i shares some ancestors with an earlier node, and goes on by itself. The
 * steps are small, so that forks often have equal numbers and positions. */
static void history_draw(uint32_t i, uint32_t longest)
{
	const struct vouch_timelines *from = &whole[draw(i > 0 ? i : 1)];
	struct vouch_switch *own = ancestors[i];
	uint32_t count = 0, timeline = draw(20) ? 1 : 2, more;
	uint64_t lsn = 1;

	if (i > 0 && draw(20) > 0) {
		count = draw(3) ? draw(from->count + 1) : from->count;
		memcpy(own, from->ancestors, count * sizeof(*own));
		timeline = count < from->count ? from->ancestors[count].timeline
					       : from->timeline;
		timeline += draw(8) == 0 ? 1U : 0U;
		lsn = count > 0 ? own[count - 1].end_lsn : 1;
	}
	more = i == 0 || draw(3) == 0 ? draw(longest - count + 1) : draw(2);
	for (; more > 0 && count < longest; more--) {
		lsn += draw(2);
		own[count++] = (struct vouch_switch){ timeline, lsn };
		timeline += draw(10) == 0 ? 2U : 1U;
	}
	whole[i] = (struct vouch_timelines){ timeline, count, own, NULL };
}

static void evidence_draw(uint32_t nodes, uint32_t longest)
{
	memset(&uncut, 0, sizeof(uncut));
	uncut.node_count = nodes;
	uncut.request.candidate = (uint8_t)draw(nodes);
	uncut.own.mark_timeline = draw(longest);
	uncut.seal.timeline = draw(longest);
	for (uint32_t i = 0; i < nodes; i++) {
		struct vouch_probe *probe = &uncut.nodes[i].probe;

		history_draw(i, longest);
		probe->condition = VOUCH_PRESENT;
		probe->timeline = whole[i].timeline;
		probe->history_count = vouch__timelines_list(
			&whole[i], probe->timeline, probe->history);
		probe->replayed_lsn = 1 + draw(4);
		if (whole[i].count > 0)
			probe->replayed_lsn +=
				ancestors[i][whole[i].count - 1].end_lsn;
		uncut.nodes[i].noted.timeline = draw(longest);
		uncut.nodes[i].stopped.timeline = draw(longest);
	}
	cut = uncut;
	assert_int_equal(vouch__histories_shorten(&cut, whole, NULL), VOUCH_OK);
}

static struct vouch_branch branch_in(const struct vouch_evidence *evidence,
				     uint32_t candidate, uint32_t other)
{
	static struct vouch_scratch scratch;

	scratch.evidence = evidence;
	scratch.candidate = &evidence->nodes[candidate].probe;
	return vouch__branch_derive(&scratch, 1, (uint8_t)other);
}

static void assert_reached_alike(uint32_t node, uint32_t timeline)
{
	const uint32_t i = vouch__timelines_index(&whole[node], timeline);
	const struct vouch_probe *probe = &cut.nodes[node].probe;
	const uint64_t end =
		i < whole[node].count ? ancestors[node][i].end_lsn : 0;

	if (timeline == probe->timeline || !vouch__history_is_valid(probe))
		return;
	assert_int_equal(vouch__position_is_reached(probe, timeline, end),
			 i < whole[node].count);
	assert_false(vouch__position_is_reached(probe, timeline, end + 1));
}

static void assert_named_alike(void)
{
	assert_reached_alike(cut.request.candidate, cut.seal.timeline);
	for (uint32_t i = 0; i < cut.node_count; i++) {
		assert_reached_alike(i, cut.nodes[i].noted.timeline);
		assert_reached_alike(i, cut.own.mark_timeline);
	}
}

/* These histories fit into the evidence, so the kernel can judge both. */
static void the_kernel_finds_the_same_in_shortened_histories(void **state)
{
	uint32_t seen[8] = { 0 };

	(void)state;
	for (int round = 0; round < ROUNDS; round++) {
		evidence_draw(2 + draw(6), round % 2 ? 500 : 30);
		assert_named_alike();
		for (uint32_t n = 0; n < cut.node_count * cut.node_count; n++) {
			const uint32_t c = n / cut.node_count;
			const uint32_t x = n % cut.node_count;
			const struct vouch_branch a = branch_in(&uncut, c, x);
			const struct vouch_branch b = branch_in(&cut, c, x);

			assert_int_equal(a.relation, b.relation);
			assert_int_equal(a.end, b.end);
			assert_int_equal(a.parted, b.parted);
			assert_in_range(cut.nodes[x].probe.history_count, 0,
					17 + 7 * cut.node_count + 2);
			seen[a.relation]++;
		}
	}
	for (int relation = VOUCH_RELATION_UNKNOWN; relation <= 5; relation++)
		assert_true(seen[relation] > 20);
}

/* These do not fit. The comparison that a rejoin makes is the reference. */
static void a_member_fits_however_far_behind_it_is(void **state)
{
	uint32_t far = 0;

	(void)state;
	for (int round = 0; round < ROUNDS / 4; round++) {
		const uint32_t nodes = round % 25 ? 3 : VOUCH_NODES_MAX;

		evidence_draw(nodes, LONG);
		assert_named_alike();
		for (uint32_t x = 1; x < nodes; x++) {
			const uint64_t end = cut.nodes[x].probe.replayed_lsn;
			const struct vouch_branch found = branch_in(&cut, 0, x);
			struct vouch_rejoin_plan plan = { 0 };

			if (found.relation == VOUCH_RELATION_UNKNOWN)
				continue;
			vouch__rejoin_compare(&whole[x], end, &whole[0], &plan);
			assert_int_equal(plan.kind == VOUCH_REJOIN_COPY,
					 found.relation ==
						 VOUCH_RELATION_UNRELATED);
			if (plan.kind != VOUCH_REJOIN_COPY)
				assert_int_equal(
					found.end,
					plan.kind == VOUCH_REJOIN_FORKED
						? plan.fork_lsn
						: end);
			far += whole[x].count + VOUCH_HISTORY_MAX <
			       whole[0].count;
		}
	}
	assert_true(far > 20);
}

static FILE *file_open(const struct fixture *it, const char *name,
		       const char *mode)
{
	char path[VOUCH_PATH_SIZE];

	(void)snprintf(path, sizeof(path), "%s/%s", it->base, name);
	return fopen(path, mode);
}

/* Timeline t of 20000 ended at 8 t. The file has 800 kB. */
static struct vouch_timelines long_history_write(struct fixture *it,
						 struct vouch_switch *list)
{
	struct vouch_timelines read;
	uint32_t count;
	FILE *file;

	(void)strcpy(it->config.engine, "postgresql");
	(void)strcpy(it->config.pgdata, it->base);
	assert_int_equal(mkdir(fixture_path(it, "../pg_wal"), 0700), 0);
	file = file_open(it, "pg_wal/00004E20.history", "w");
	for (int t = 1; t < 20000; t++)
		(void)fprintf(file,
			      "%d\t0/%X\tno recovery target specified\n\n", t,
			      8 * t);
	assert_int_equal(fclose(file), 0);
	assert_int_equal(
		vouch__pg_history_read(&it->config, 20000, &read, NULL),
		VOUCH_OK);
	assert_int_equal(read.count, 19999);
	count = vouch__timelines_list(&read, 20000, list);
	vouch__timelines_release(&read);
	return (struct vouch_timelines){ 20000, count, list, NULL };
}

static void a_mark_older_than_the_list_is_looked_up(void **state)
{
	struct fixture *it = *state;
	struct vouch_switch list[VOUCH_HISTORY_MAX];
	const struct vouch_timelines listed = long_history_write(it, list);
	const struct vouch_config *config = &it->config;
	const struct vouch_mark now = { 20000, 200000 };

	assert_int_equal(vouch__timelines_pass(config, NULL, listed, 5, 41),
			 VOUCH_NO);
	assert_int_equal(vouch__mark_raise(config, (struct vouch_mark){ 5, 40 },
					   NULL, 0, &it->error),
			 VOUCH_OK);
	/* The file is of another history than the list. */
	list[7].end_lsn++;
	assert_int_equal(
		vouch__mark_raise(config, now, list, listed.count, &it->error),
		VOUCH_E_CONFLICT);
	list[7].end_lsn--;
	assert_int_equal(
		vouch__mark_raise(config, now, list, listed.count, &it->error),
		VOUCH_OK);
	assert_int_equal(unlink(fixture_path(it, "../pg_wal/00004E20.history")),
			 0);
	assert_int_equal(vouch__timelines_pass(config, NULL, listed, 5, 40),
			 VOUCH_UNKNOWN);
}

static void assert_crash(const char *log, const char *cause,
			 const char *statement)
{
	char found[2][VOUCH_TEXT_SIZE];

	assert_int_equal(vouch__pg_crash_find(log, found[0], found[1]),
			 cause[0] != '\0');
	assert_string_equal(found[0], cause);
	assert_string_equal(found[1], statement);
}

#define DIED "server process (PID 7) was terminated by signal 9: Killed"
#define RAN "Failed process was running: "
#define PLAIN "x [1] LOG:  " DIED "\nx [1] DETAIL:  " RAN

static void the_statement_is_found_in_each_log_format(void **state)
{
	char log[1024] = PLAIN, found[2][VOUCH_TEXT_SIZE];

	(void)state;
	assert_crash(PLAIN "select \"a\"\n\tfrom t\nx [1] LOG:  more\n", DIED,
		     "select \"a\" from t");
	assert_crash("x,LOG,00000,\"" DIED "\",\"" RAN "select \"\"a\"\"\",,\n",
		     DIED, "select \"a\"");
	assert_crash("{\"message\":\"" DIED "\",\"detail\":\"" RAN
		     "select \\\"a\\\"\",\"more\":1}\n",
		     DIED, "select \"a\"");
	assert_crash("x LOG:  " DIED "\n", DIED, "");
	assert_crash(PLAIN
		     "of the run before\nx LOG:  starting PostgreSQL 15\n",
		     "", "");
	assert_crash(PLAIN "a\033[2J\xc2\x9b \xc3\xa4", DIED,
		     "a [2J?? \xc3\xa4");
	assert_crash(PLAIN "latin \xe4\n", DIED, "latin ?");
	/* The cut falls into a character. */
	for (int i = 0; i < 200; i++)
		(void)strcat(log, "\xc3\xa4");
	assert_true(vouch__pg_crash_find(log, found[0], found[1]));
	assert_int_equal(strlen(found[1]), VOUCH_TEXT_SIZE - 2);
	assert_null(strchr(found[1], '?'));
}

static void a_crash_loop_begins_and_ends(void **state)
{
	struct fixture *it = *state;
	struct vouch_crashes crashes = { .statement = "secret" }, published;
	struct json_object *notes = json_object_new_object();
	const uint64_t now = (uint64_t)time(NULL);

	vouch__crashes_add(&crashes, now - 2000);
	vouch__crashes_add(&crashes, now - 1000);
	vouch__crashes_add(&crashes, now - 500);
	assert_false(vouch__crashes_loop(&crashes, now - 500));
	vouch__crashes_add(&crashes, now);
	assert_true(vouch__crashes_loop(&crashes, now + VOUCH_CRASH_LOOP_S));
	assert_false(
		vouch__crashes_loop(&crashes, now + VOUCH_CRASH_LOOP_S + 1));
	assert_int_equal(crashes.total, 4);
	assert_int_equal(
		vouch__crashes_write(&it->config, &crashes, &it->error),
		VOUCH_OK);
	vouch__crashes_put(&it->config, notes);
	assert_null(strstr(json_object_to_json_string(notes), "secret"));
	vouch__crashes_parse(json_object_to_json_string(notes), &published);
	assert_int_equal(published.in_a_row, 3);
	assert_int_equal(published.first_s, now - 1000);
	json_object_put(notes);
}

static void the_refusal_of_clients_leaves_no_trace(void **state)
{
	static const char own[] = "local_preload_libraries = 'mine'\n";
	struct fixture *it = *state;
	FILE *file = file_open(it, "postgresql.auto.conf", "w");
	char text[256];

	(void)strcpy(it->config.pgdata, it->base);
	(void)fputs(own, file);
	assert_int_equal(fclose(file), 0);
	for (int step = 0; step < 4; step++) {
		assert_int_equal(vouch__pg_refusal_set(&it->config, step < 2,
						       &it->error),
				 VOUCH_OK);
		file = file_open(it, "postgresql.auto.conf", "r");
		text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
		assert_int_equal(fclose(file), 0);
		assert_memory_equal(text, own, strlen(own));
		assert_int_equal(strlen(text) > strlen(own), step < 2);
	}
}

/* A writable server must still prevent the promotion (P6-A1). */
static void an_unread_history_withdraws_only_a_standby(void **state)
{
	static struct vouch_config config = {
		.engine = "missing",
		.member_count = 2,
		.members = { { .name = "n1" }, { .name = "n2" } },
	};

	(void)state;
	memset(&cut, 0, sizeof(cut));
	for (int i = 0; i < 2; i++) {
		struct vouch_probe *probe = &cut.nodes[i].probe;

		assert_int_equal(
			vouch__collection_node(&cut, config.members[i].name),
			i);
		probe->condition = VOUCH_PRESENT;
		probe->in_recovery = i == 0 ? VOUCH_NO : VOUCH_YES;
		probe->history_count = VOUCH_TIMELINES_LISTED;
	}
	cut.request.candidate = 1;
	assert_int_equal(vouch__histories_collect(
				 &config, (uint64_t[VOUCH_NODES_MAX]){ 0 },
				 vouch__deadline_in(1000), &cut, NULL),
			 VOUCH_OK);
	assert_int_equal(cut.nodes[0].probe.condition, VOUCH_PRESENT);
	assert_int_equal(cut.nodes[0].probe.in_recovery, VOUCH_NO);
	assert_int_equal(cut.nodes[0].probe.history_count, 0);
	assert_int_equal(cut.nodes[1].probe.condition, VOUCH_ABSENT);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			the_kernel_finds_the_same_in_shortened_histories),
		cmocka_unit_test(a_member_fits_however_far_behind_it_is),
		cmocka_unit_test(an_unread_history_withdraws_only_a_standby),
		cmocka_unit_test(the_statement_is_found_in_each_log_format),
		cmocka_unit_test_setup_teardown(
			a_mark_older_than_the_list_is_looked_up, fixture_setup,
			fixture_teardown),
		cmocka_unit_test_setup_teardown(a_crash_loop_begins_and_ends,
						fixture_setup,
						fixture_teardown),
		cmocka_unit_test_setup_teardown(
			the_refusal_of_clients_leaves_no_trace, fixture_setup,
			fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
