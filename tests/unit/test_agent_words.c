/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The agents' messages about an unhealthy server: what happened, what the agent
 * or Pacemaker does about it, and which command to run (P6-O2). Pacemaker shows
 * only the beginning of a reason, so the cause must come first. */
#include "state_fixture.h"

#include "resource/machine/run.h"
#include "resource/parameters.h"
#include "resource/monitor_result.h"
#include "agents/guard/guard.h"
#include "resource/worker/jobs.h"
#include "standby/rejoin.h"
#include "records/authority/cluster_records.h"
#include "records/peers/server_states.h"
#include "records/authority/incarnation.h"
#include "records/authority/marker.h"
#include "engines/postgresql/server/server.h"

static struct vouch_local seen;
static struct vouch_probe own;
static char said[4096];
static int runs_on;
static const char *refused; /* the server's error message */
static enum vouch_error_code refused_as;
static int tidied;

/* --- around the agent ----------------------------------------------------- */

static void say(const char *text)
{
	size_t used = strlen(said);

	(void)snprintf(said + used, sizeof(said) - used, "%s\n", text);
}

void __wrap_agent_log(const char *text);
void __wrap_agent_log(const char *text)
{
	say(text);
}

void __wrap_agent_reason(const char *format, ...);
void __wrap_agent_reason(const char *format, ...)
{
	char text[1024];
	va_list values;

	va_start(values, format);
	(void)vsnprintf(text, sizeof(text), format, values);
	va_end(values);
	say(text);
}

enum vouch_error_code __wrap_agent_context_open(struct agent *agent,
						struct vouch_context *context,
						struct vouch_error *error);
enum vouch_error_code __wrap_agent_context_open(struct agent *agent,
						struct vouch_context *context,
						struct vouch_error *error)
{
	(void)agent, (void)context;
	return vouch__error_set(error, VOUCH_E_CLUSTER, "no cluster");
}

/* The agent would start its own program for it, which is this test. */
void __wrap_agent_job_request(enum agent_job job);
void __wrap_agent_job_request(enum agent_job job)
{
	tidied += job == AGENT_JOB_CLEANUP;
}

void __wrap_vouch__alerts_take(const struct vouch_config *config,
			       vouch_tell *report);
void __wrap_vouch__alerts_take(const struct vouch_config *config,
			       vouch_tell *report)
{
	(void)config, (void)report;
}

enum vouch_error_code
__wrap_vouch__privilege_lower(const struct vouch_config *config,
			      struct vouch_error *error);
enum vouch_error_code
__wrap_vouch__privilege_lower(const struct vouch_config *config,
			      struct vouch_error *error)
{
	(void)config, (void)error;
	return VOUCH_OK;
}

/* --- the server ----------------------------------------------------------- */

static enum vouch_error_code local_observe(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   struct vouch_local *local,
					   struct vouch_error *error)
{
	(void)config, (void)deadline;
	*local = seen;
	return refused ? vouch__error_set(error, refused_as, "%s", refused)
		       : VOUCH_OK;
}

static enum vouch_error_code whole_observe(const struct vouch_config *config,
					   uint32_t timeline, uint64_t position,
					   uint32_t *whole_timeline,
					   uint64_t *whole,
					   struct vouch_error *error)
{
	(void)config, (void)error;
	*whole_timeline = timeline;
	*whole = position;
	return VOUCH_OK;
}

static enum vouch_error_code probe(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_probe *found,
				   struct vouch_error *error)
{
	(void)config, (void)member, (void)deadline, (void)error;
	*found = own;
	return VOUCH_OK;
}

__typeof__(vouch__pg_start_prepare) __wrap_vouch__pg_start_prepare;
enum vouch_error_code __wrap_vouch__pg_start_prepare(
	const struct vouch_config *config, const struct vouch_start *start,
	struct vouch_deadline deadline, struct vouch_start_by_other *other,
	struct vouch_error *error)
{
	(void)config, (void)start, (void)deadline, (void)error;
	other->options = strdup("");
	other->environment = strdup("VOUCH_TEST_WORDS=1");
	return VOUCH_OK;
}

static enum vouch_error_code stop(const struct vouch_config *config,
				  struct vouch_deadline deadline,
				  struct vouch_clean_end *end,
				  struct vouch_error *error)
{
	(void)config, (void)deadline, (void)end;
	return runs_on ? vouch__error_set(error, VOUCH_E_TIMEOUT, "it runs on")
		       : VOUCH_OK;
}

static struct vouch_engine engine;

/* --- the wrapped agent fails without a message ---------------------------- */

enum vouch_error_code wrapped_act(struct wrapped *wrapped, const char *action,
				  int output, struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	(void)action, (void)output, (void)deadline, (void)error;
	wrapped->code = PCMK_OCF_UNKNOWN_ERROR;
	return VOUCH_OK;
}

enum vouch_error_code wrapped_begin(struct wrapped *wrapped, const char *action,
				    int output, struct wrapped_run *run,
				    struct vouch_error *error)
{
	(void)wrapped, (void)action, (void)output, (void)run;
	return vouch__error_set(error, VOUCH_E_STATE, "not here");
}

int wrapped_has_ended(struct wrapped *wrapped, struct wrapped_run *run,
		      int wait_ms)
{
	(void)wrapped, (void)run, (void)wait_ms;
	return 1;
}

void wrapped_kill(struct wrapped *wrapped, struct wrapped_run *run)
{
	(void)wrapped, (void)run;
}

enum vouch_error_code wrapped_late(struct wrapped *wrapped, const char *action,
				   const char *more, struct vouch_error *error)
{
	(void)wrapped, (void)action, (void)more;
	return vouch__error_set(error, VOUCH_E_TIMEOUT, "late");
}

int guard_election_is_held(const struct wrapped *wrapped)
{
	(void)wrapped;
	return 0;
}

void guard_election_settle(struct vouch_deadline deadline)
{
	(void)deadline;
}

/* --- monitors ------------------------------------------------------------- */

static struct agent *agent_of(void **state)
{
	static struct agent agent;
	struct fixture *it = *state;

	memset(&agent, 0, sizeof(agent));
	memset(&seen, 0, sizeof(seen));
	memset(&own, 0, sizeof(own));
	said[0] = '\0';
	refused = NULL;
	refused_as = VOUCH_E_ENGINE;
	runs_on = tidied = 0;
	(void)snprintf(it->config.manager, VOUCH_NAME_SIZE, "pacemaker");
	(void)!vouch__config_members_set(&it->config, "n1=a n2=b", &it->error);
	agent.config = it->config;
	engine = *vouch__engine_find("postgresql");
	engine.stop = stop;
	engine.local_observe = local_observe;
	engine.whole_observe = whole_observe;
	engine.probe = probe;
	engine.listens = NULL;
	agent.engine = &engine;
	agent.deadline = vouch__deadline_in(5000);
	assert_int_equal(setenv("OCF_RESKEY_CRM_meta_interval", "5000", 1), 0);
	seen.system_id = own.system_id = 7;
	seen.timeline = 3;
	seen.position = 0x3000000;
	seen.pinned = seen.contract_pinned = VOUCH_YES;
	(void)snprintf(seen.incarnation, VOUCH_NAME_SIZE, "life");
	return &agent;
}

static void says(const char *words)
{
	if (strstr(said, words) == NULL)
		fail_msg("no '%s' in: %s", words, said);
}

static void marker_put(struct agent *agent, uint32_t timeline,
		       const char *incarnation)
{
	struct vouch_marker marker = { .system_id = 7,
				       .epoch = 4,
				       .from_timeline = 2,
				       .timeline = timeline,
				       .k = 1 };
	struct vouch_error error = { 0 };

	(void)snprintf(marker.cluster, VOUCH_NAME_SIZE, "pgsql");
	(void)snprintf(marker.node, VOUCH_NAME_SIZE, "n1");
	(void)snprintf(marker.incarnation, VOUCH_NAME_SIZE, "%s", incarnation);
	(void)snprintf(marker.request_id, VOUCH_NAME_SIZE, "r");
	assert_int_equal(vouch__marker_write(&agent->config, &marker, &error),
			 VOUCH_OK);
}

static void a_primary_that_nobody_promoted(void **state)
{
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 3;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("this server accepts writes, but vouch did not promote it. "
	     "Pacemaker restarts it as a standby. (P6-A3)");
	/* Once is enough. */
	assert_null(strstr(said, "is not recorded as the primary"));
	agent = agent_of(state);
	seen.state = VOUCH_RUN_WRITABLE;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	says("this database has not been adopted, so vouch promotes no node. "
	     "On this node, run: vouch adopt");
	agent = agent_of(state);
	(void)snprintf(agent->config.manager, VOUCH_NAME_SIZE, "none");
	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 3;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("Run: vouch stop && vouch start");
}

static void grant_put(struct agent *agent)
{
	struct vouch_cluster_grant grant = { .epoch = 1,
					     .outcome = VOUCH_GRANT_DONE,
					     .method = VOUCH_METHOD_ANY };
	struct vouch_journal *journal = NULL;
	struct vouch_error error = { 0 };

	(void)snprintf(grant.holder, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(grant.incarnation, VOUCH_NAME_SIZE, "other");
	(void)snprintf(grant.request_id, VOUCH_NAME_SIZE, "r");
	assert_int_equal(
		vouch__journal_open(&agent->config, 1, &journal, &error),
		VOUCH_OK);
	assert_int_equal(vouch__record_grant(journal, &grant, &error),
			 VOUCH_OK);
	vouch__journal_close(journal);
}

/* P6-A1: a server that somebody started by hand, beside the primary that users
 * took the records from, is not one of a database that was never adopted. */
static void a_primary_without_records_in_its_log(void **state)
{
	struct agent *agent = agent_of(state);

	grant_put(agent);
	seen.state = VOUCH_RUN_WRITABLE;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("vouch did not promote it");
}

/* P6-A1: Debian makes an empty database, and starts it. On a node that is new
 * in the cluster it is none that applications may be led to. */
static void a_primary_beside_an_adopted_one(void **state)
{
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_WRITABLE;
	own.condition = VOUCH_PRESENT;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	own.epoch = 4;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("vouch did not promote it");
}

static void a_primary_of_another_promotion(void **state)
{
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 3;
	marker_put(agent, 2, "life");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("accepts writes, but not on the timeline of its promotion. "
	     "Pacemaker restarts it as a standby. (3 instead of 2");
	agent = agent_of(state);
	seen.state = VOUCH_RUN_WRITABLE;
	marker_put(agent, 3, "another");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("accepts writes, but was started outside the resource agent. "
	     "Pacemaker restarts it");
	agent = agent_of(state);
	seen.state = VOUCH_RUN_WRITABLE;
	marker_put(agent, 0, "life");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	says("the promotion of this server was interrupted before it was "
	     "verified. Pacemaker restarts it as a standby. (epoch 4");
}

static void a_server_that_takes_no_queries(void **state)
{
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_STARTING;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_UNKNOWN_ERROR);
	says("this server accepts no queries: it is in crash recovery, or is "
	     "shutting down");
	says("vouch status");
}

static ssize_t full_pwrite(int fd, const void *data, size_t length,
			   off_t offset)
{
	(void)fd, (void)data, (void)length, (void)offset;
	errno = ENOSPC;
	return -1;
}

static void other_settings_and_a_full_disk(void **state)
{
	static struct vouch_syscalls full;
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 4;
	seen.pinned = VOUCH_NO;
	(void)snprintf(seen.unpinned, sizeof(seen.unpinned), "wal_level");
	marker_put(agent, 3, "life");
	full = vouch__syscalls_real;
	full.pwrite = full_pwrite;
	vouch__syscalls = &full;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	fixture_heal();
	says("server settings differ from those that the agent set. If this "
	     "persists, run: vouch restart n1 (wal_level)");
	says("Until that is fixed, this node cannot record its WAL position");
}

/* P6-A1: who does not answer the agent, and answers the other members, does its
 * work: it is not ended, which would bring about what it is to prevent. */
static void a_server_that_refuses_its_agent(void **state)
{
	struct agent *agent = agent_of(state);

	refused = "sorry, too many clients already";
	own.condition = VOUCH_PRESENT;
	own.in_recovery = VOUCH_NO;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	says("too many clients");
	own.in_recovery = VOUCH_YES;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED);
	own.condition = VOUCH_ABSENT;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_UNKNOWN_ERROR);
}

/* As with a line of pg_hba.conf that keeps all of vouch's roles out: the next
 * start would read the same one. */
static void a_server_that_refuses_everybody(void **state)
{
	struct agent *agent = agent_of(state);

	refused = "no pg_hba.conf entry";
	refused_as = VOUCH_E_BUSY;
	seen.state = VOUCH_RUN_WRITABLE;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	seen.state = VOUCH_RUN_STANDBY;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED);
}

/* Pacemaker shows a failure until it is cleaned up, and the agent does that. */
static void a_solved_problem_is_cleaned_up(void **state)
{
	struct agent *agent = agent_of(state);

	refused = "sorry, too many clients already";
	refused_as = VOUCH_E_BUSY;
	seen.state = VOUCH_RUN_WRITABLE;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	assert_true(agent_is_shown(agent, VOUCH_DEGRADED_OTHER));
	assert_int_equal(tidied, 0);
	agent_shown_keep(agent, VOUCH_DEGRADED_DOWN);
	refused = NULL;
	seen.epoch = 4;
	marker_put(agent, 3, "life");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_RUNNING_PROMOTED);
	assert_true(agent_is_shown(agent, VOUCH_DEGRADED_DOWN));
	assert_false(agent_is_shown(agent, VOUCH_DEGRADED_OTHER));
	assert_int_equal(tidied, 1);
}

/* P6-F2: a server that waits for an operator is not started on a directory that
 * a rejoin replaces. */
static void a_server_that_is_down_while_it_is_rejoined(void **state)
{
	struct agent *agent = agent_of(state);
	struct vouch_down down = { .why = "its disk is gone" };
	struct vouch_error error = { 0 };

	seen.state = VOUCH_RUN_STOPPED;
	assert_int_equal(vouch__down_write(&agent->config, &down, &error),
			 VOUCH_OK);
	assert_int_equal(
		vouch__rejoin_begin(&agent->config, "copy", NULL, &error),
		VOUCH_OK);
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED);
	says("while 'vouch rejoin' works on its data directory");
}

/* P6-A1: a stop without parameters ends this resource's server, and knows it
 * also where its name was too long for the server. */
static void whose_server_it_is(void **state)
{
	static const char plain[] = "postgres -D /d -c cluster_name="
				    "vouch:pgsql:N1:0123456789abcdef",
			  cut[] = "postgres -c cluster_name="
				  "vouch:one-name_0123456789ab:n1:01";

	(void)state;
	assert_true(agent_started_names(plain, "pgsql"));
	assert_false(agent_started_names(plain, "pgsql2"));
	assert_false(agent_started_names(plain, "pg"));
	assert_true(agent_started_names(cut, "one-name-that-is-too-long"));
	assert_false(agent_started_names(cut, "one-other-that-is-too-long"));
	assert_false(agent_started_names("postgres -D /d", "pgsql"));
}

/* P6-A1: that others reach it does not show who promoted it. */
static void a_server_that_refuses_its_agent_unpromoted(void **state)
{
	static struct vouch_directory directory = { .system_id = 7,
						    .identity = "one",
						    .timeline = 3,
						    .log_end = 0x8000 };
	struct agent *agent = agent_of(state);
	char incarnation[VOUCH_NAME_SIZE], why[VOUCH_TEXT_SIZE];
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__incarnation_settle(&agent->config, &directory,
						   incarnation, why, &error),
			 VOUCH_OK);
	refused = "sorry, too many clients already";
	own.condition = VOUCH_PRESENT;
	own.in_recovery = VOUCH_NO;
	own.epoch = 4;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
	marker_put(agent, 3, incarnation);
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
}

/* Its own WAL has the epoch that it was promoted to since its agent started
 * it. */
static void a_primary_without_its_records(void **state)
{
	struct agent *agent = agent_of(state);

	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 4;
	seen.epoch_timeline = 3;
	(void)snprintf(seen.epoch_holder, VOUCH_NAME_SIZE, "n1");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	says("could not read this node's records");
	seen.epoch_timeline = 2; /* somebody else promoted it since */
	assert_int_equal(agent_monitor(agent), PCMK_OCF_FAILED_PROMOTED);
}

/* A stop that fails costs the machine its power: only a server that runs on is
 * worth that (P6-A1). */
static void a_stop_without_records(void **state)
{
	struct agent *agent = agent_of(state);

	assert_int_equal(agent_stop(agent), PCMK_OCF_OK);
	runs_on = 1;
	assert_int_equal(agent_stop(agent), PCMK_OCF_UNKNOWN_ERROR);
	says("it runs on");
}

static void another_server_at_its_address(void **state)
{
	struct agent *agent = agent_of(state);

	assert_int_equal(setenv("OCF_CHECK_LEVEL", "10", 1), 0);
	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 4;
	marker_put(agent, 3, "life");
	own.condition = VOUCH_PRESENT;
	own.system_id = 8;
	assert_int_equal(agent_monitor(agent), PCMK_OCF_DEGRADED_PROMOTED);
	assert_int_equal(unsetenv("OCF_CHECK_LEVEL"), 0);
	says("another server responds at this node's address");
	says("'members' has a:5432");
	says("run: vouch member move n1=ADDRESS");
}

static enum vouch_decision permit(struct vouch_context *context,
				  struct vouch_deadline deadline,
				  struct vouch_attempt_result *result,
				  struct vouch_error *error)
{
	(void)context, (void)deadline, (void)result, (void)error;
	return VOUCH_PERMITTED;
}

/* P6-F1: the step is taken with and without the contract that it asserts. */
static void a_failed_assertion_prevents_only_a_promotion(void **state)
{
	static const struct agent_promotion promotion = { .run = permit };
	struct agent *agent = agent_of(state);

	agent->promotion = &promotion;
	for (int holds = 1; holds >= 0; holds--) {
		struct vouch_context context = { 0 };
		struct agent_run run = { .agent = agent,
					 .context = &context,
					 .action = AGENT_PROMOTE,
					 .decision = VOUCH_UNDECIDED };

		run.has_contract = holds ? VOUCH_YES : VOUCH_UNKNOWN;
		step_promotion_decide(&run);
		assert_int_equal(run.decision == VOUCH_PERMITTED, holds);
	}
	assert_true(agent->has_failed_assertion);
	seen.state = VOUCH_RUN_WRITABLE;
	seen.epoch = 4;
	marker_put(agent, 3, "life");
	assert_int_equal(agent_monitor(agent), PCMK_OCF_RUNNING_PROMOTED);
}

static void what_stays_shown(void **state)
{
	struct agent *agent = agent_of(state);

	assert_int_equal(mkdir(fixture_path(*state, "advisory"), 0700), 0);
	agent_shown_keep(agent, VOUCH_DEGRADED_COMMITS_BLOCK);
	assert_int_equal(rmdir(fixture_path(*state, "advisory")), 0);
	says("Pacemaker will still show it as degraded");
	says("crm_resource --cleanup --resource pgsql --node n1");
}

static void an_agent_that_fails_silently(void **state)
{
	static struct wrapped wrapped = { .provider = "heartbeat",
					  .type = "pgsqlms" };
	struct agent *agent = agent_of(state);
	struct vouch_start start = { .refuses_reads = 0 };
	struct vouch_error error = { 0 };

	assert_int_equal(guard_engine(&engine, &wrapped, "start")
				 ->start(&agent->config, &start,
					 agent->deadline, &error),
			 VOUCH_E_ENGINE);
	say(error.text);
	says("heartbeat:pgsqlms failed to start the server, with exit code 1");
	says("Pacemaker's log");
	(void)snprintf(wrapped.reason, sizeof(wrapped.reason), "no disk");
	assert_int_equal(guard_engine(&engine, &wrapped, "start")
				 ->start(&agent->config, &start,
					 agent->deadline, &error),
			 VOUCH_E_ENGINE);
	say(error.text);
	says("with exit code 1: no disk");
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		fixture_test(a_primary_that_nobody_promoted),
		fixture_test(a_primary_without_records_in_its_log),
		fixture_test(a_primary_beside_an_adopted_one),
		fixture_test(a_primary_of_another_promotion),
		fixture_test(a_server_that_takes_no_queries),
		fixture_test(other_settings_and_a_full_disk),
		fixture_test(a_server_that_refuses_its_agent),
		fixture_test(a_server_that_refuses_everybody),
		fixture_test(a_server_that_refuses_its_agent_unpromoted),
		fixture_test(a_solved_problem_is_cleaned_up),
		fixture_test(a_server_that_is_down_while_it_is_rejoined),
		fixture_test(whose_server_it_is),
		fixture_test(a_primary_without_its_records),
		fixture_test(a_stop_without_records),
		fixture_test(another_server_at_its_address),
		fixture_test(a_failed_assertion_prevents_only_a_promotion),
		fixture_test(what_stays_shown),
		fixture_test(an_agent_that_fails_silently),
	};

	/* Started by an agent for an action: never by the test itself. */
	(void)argv;
	if (argc > 1)
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
