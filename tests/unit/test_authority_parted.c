/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S3: a server refuses reads if, and only if, it is proven to have diverged
 * from the present history. */
#include "tests/unit/state_fixture.h"

#include "standby/upstream.h"
#include "standby/divergence.h"
#include "explain/story.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "engines/postgresql/wal/wal.h"
#include "tests/unit/engine_fixture.h"

static enum vouch_answer same;

__typeof__(vouch__pg_same_log) __wrap_vouch__pg_same_log;
enum vouch_answer __wrap_vouch__pg_same_log(const struct vouch_config *config,
					    const struct vouch_member *member,
					    const struct vouch_stretch *stretch,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	(void)config;
	(void)member;
	(void)stretch;
	(void)deadline;
	if (same == VOUCH_UNKNOWN)
		(void)vouch__error_set(error, VOUCH_E_ENGINE, "removed");
	return same;
}

static struct vouch_engine engine;

/* n1, whose WAL ends at 0x6000 of timeline 2. */
static const struct vouch_directory own = {
	.system_id = 7,
	.identity = "a directory",
	.timeline = 2,
	.log_end = 0x6000,
	.history_count = 1,
	.history = { { 1, 0x4000 } },
};

/* n2, which was promoted to epoch 3 at 0x5000. */
static const struct vouch_probe promoted = {
	.condition = VOUCH_PRESENT,
	.in_recovery = VOUCH_NO,
	.log_exhausted = VOUCH_YES,
	.system_id = 7,
	.timeline = 3,
	.epoch = 3,
	.epoch_timeline = 3,
	.incarnation = "0123456789abcdef",
	.history_count = 2,
	.history = { { 1, 0x4000 }, { 2, 0x5000 } },
	.received_lsn = 0x9000,
	.replayed_lsn = 0x9000,
};

static void grant(struct fixture *it, uint64_t epoch, const char *holder)
{
	struct vouch_cluster_grant grant = { .epoch = epoch,
					     .outcome = VOUCH_GRANT_DONE,
					     .method = VOUCH_METHOD_ANY,
					     .k = 1,
					     .member_count = 1,
					     .members = { "n3" } };
	struct vouch_journal *journal = NULL;

	(void)snprintf(grant.holder, VOUCH_NAME_SIZE, "%s", holder);
	(void)snprintf(grant.incarnation, VOUCH_NAME_SIZE, "0123456789abcdef");
	(void)snprintf(grant.request_id, VOUCH_NAME_SIZE, "r%u",
		       (unsigned int)epoch);
	assert_int_equal(
		vouch__journal_open(&it->config, 1, &journal, &it->error),
		VOUCH_OK);
	assert_int_equal(vouch__record_grant(journal, &grant, &it->error),
			 VOUCH_OK);
	vouch__journal_close(journal);
}

/* Compares both; is there a proof afterwards? */
static int is_proven(struct fixture *it, const struct vouch_probe *primary,
		     struct vouch_divergence *parted)
{
	struct vouch_context context = { .config = &it->config,
					 .engine = &engine };
	struct vouch_error why = { 0 };

	(void)vouch__log_is_common(&context, &own, &it->config.members[1],
				   primary, vouch__deadline_in(1000), &why);
	return vouch__divergence_read(&it->config, parted, &it->error) ==
	       VOUCH_OK;
}

static void begin(struct fixture *it)
{
	char incarnation[VOUCH_NAME_SIZE];

	engine = (struct vouch_engine){ ENGINE_REAL_ENTRIES,
					.refuses_reads = 1 };
	same = VOUCH_YES;
	it->config.member_count = 2;
	(void)snprintf(it->config.members[0].name, VOUCH_NAME_SIZE, "n1");
	(void)snprintf(it->config.members[1].name, VOUCH_NAME_SIZE, "n2");
	assert_int_equal(vouch__incarnation_settle(&it->config, &own,
						   incarnation, NULL,
						   &it->error),
			 VOUCH_OK);
	grant(it, 2, "n1");
}

static void a_proven_fork_is_kept(void **state)
{
	struct fixture *it = *state;
	struct vouch_divergence parted;
	char text[VOUCH_TEXT_SIZE];

	begin(it);
	assert_true(is_proven(it, &promoted, &parted));
	assert_string_equal(parted.from, "n2");
	assert_int_equal(parted.epoch, 3);
	assert_int_equal(parted.fork, 0x5000);
	assert_int_equal(parted.end, 0x6000);
	vouch__divergence_text(&parted, text);
	assert_string_equal(text, "this standby has diverged, and accepts no "
				  "connections. On this node, run: vouch "
				  "rejoin (it diverged at 0/5000 from n2, "
				  "P6-S3)");
	/* The directory was replaced: of the new one nothing is proven. */
	assert_int_equal(vouch__incarnation_end(&it->config, &it->error),
			 VOUCH_OK);
	assert_int_equal(
		vouch__divergence_read(&it->config, &parted, &it->error),
		VOUCH_E_NOT_FOUND);
}

static void what_is_unknown_takes_no_reader_anything_away(void **state)
{
	struct fixture *it = *state;
	struct vouch_probe primary = promoted;
	struct vouch_divergence parted;

	begin(it);
	/* By the positions alone, the primary has all of this WAL. */
	primary.history[1].end_lsn = 0x6000;
	same = VOUCH_UNKNOWN;
	assert_false(is_proven(it, &primary, &parted));
	primary = promoted;
	primary.condition = VOUCH_ABSENT;
	assert_false(is_proven(it, &primary, &parted));
	primary = promoted;
	primary.system_id = 8;
	assert_false(is_proven(it, &primary, &parted));
	/* Another agent's server, which cannot be started so. */
	engine.refuses_reads = 0;
	assert_false(is_proven(it, &promoted, &parted));
}

/* Somebody started that server as a primary, so that server is the one that has
 * diverged. */
static void only_who_holds_authority_is_the_present_history(void **state)
{
	struct fixture *it = *state;
	struct vouch_probe primary = promoted;
	struct vouch_divergence parted;

	begin(it);
	primary.epoch = 2; /* no row of its own on its timeline */
	primary.epoch_timeline = 2;
	assert_false(is_proven(it, &primary, &parted));
	primary = promoted;
	primary.incarnation[0] = '\0'; /* its agent did not start it */
	assert_false(is_proven(it, &primary, &parted));
	primary = promoted;
	primary.in_recovery = VOUCH_YES; /* a candidate */
	assert_false(is_proven(it, &primary, &parted));
	/* This node knows of a newer authority than that. */
	grant(it, 4, "n1");
	assert_false(is_proven(it, &promoted, &parted));
}

static void a_reused_epoch_hides_no_fork(void **state)
{
	struct fixture *it = *state;
	struct vouch_divergence parted;

	begin(it);
	grant(it, promoted.epoch, "n1");
	assert_true(is_proven(it, &promoted, &parted));
}

static void a_log_that_is_common_again_is_served(void **state)
{
	struct fixture *it = *state;
	struct vouch_probe primary = promoted;
	struct vouch_divergence parted;

	begin(it);
	assert_true(is_proven(it, &promoted, &parted));
	/* An inconclusive comparison does not remove the proof either. */
	primary.history[1].end_lsn = 0x6000;
	same = VOUCH_UNKNOWN;
	assert_true(is_proven(it, &primary, &parted));
	same = VOUCH_YES;
	assert_false(is_proven(it, &primary, &parted));
}

static const char expected[] =
	"The server on n1 accepts no connections (P6-S3):\n"
	"  began:      2031-01-31T23:59:59Z, when the WAL of n1 was compared "
	"with the WAL of n2\n"
	"  read:       this node's WAL: ends at 0/6000 of timeline 2\n"
	"              the primary: n2 has epoch 3, the newest epoch known "
	"to this node\n"
	"              the comparison: the WAL of both nodes is identical up "
	"to 0/5000, and diverges there\n"
	"  concluded:  this node has WAL records that n2 lacks. There is no "
	"evidence that they were acknowledged, so clients must not read "
	"them. The agent starts the server with hot_standby=off\n"
	"  run:        vouch rejoin --dry-run   (on n1; shows what would be "
	"discarded)\n";

static void it_is_explained(void **state)
{
	struct fixture *it = *state;
	struct vouch_divergence parted;
	struct json_object *account;
	char *text;
	size_t size;
	FILE *out;

	begin(it);
	assert_true(is_proven(it, &promoted, &parted));
	(void)snprintf(parted.since, sizeof(parted.since),
		       "2031-01-31T23:59:59Z");
	account = vouch__divergence_account(&it->config, &parted);
	assert_non_null(account);
	out = open_memstream(&text, &size);
	assert_non_null(out);
	vouch__account_write(out, account);
	assert_int_equal(fclose(out), 0);
	assert_string_equal(text, expected);
	free(text);
	json_object_put(account);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		fixture_test(a_proven_fork_is_kept),
		fixture_test(what_is_unknown_takes_no_reader_anything_away),
		fixture_test(only_who_holds_authority_is_the_present_history),
		fixture_test(a_reused_epoch_hides_no_fork),
		fixture_test(a_log_that_is_common_again_is_served),
		fixture_test(it_is_explained),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
