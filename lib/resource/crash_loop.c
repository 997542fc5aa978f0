/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file counts the crashes of a primary (P6-F3).
 *
 * A client that retries its statement at once would crash the server in the
 * middle of the promotion. After two such promotions no node could be promoted.
 * So after a crash that a client may have caused, the server refuses clients
 * until its promotion is complete.
 */
#include "records/authority/marker.h"
#include "records/peers/server_states.h"
#include "resource/crash.h"
#include "resource/machine/run.h"
#include "storage/state_file.h"

enum {
	/* A crash so soon after the promotion is taken for a client's retry. */
	RETRY_S = 5,
	/* The longest time for which a standby refuses clients. */
	REFUSAL_S = 20,
	REFUSE_MS = 3000,
};

static uint64_t now_s(void)
{
	return (uint64_t)vouch__clock_ms() / 1000;
}

static int refuses_clients(const struct agent *agent)
{
	return vouch__state_is_there(&agent->config, VOUCH_FILE_NO_CLIENTS) !=
	       VOUCH_NO;
}

void agent_crash_count(const struct agent *agent)
{
	const struct vouch_config *config = &agent->config;
	struct vouch_crashes crashes;

	vouch__crashes_read(config, &crashes);
	vouch__crashes_add(&crashes, now_s());
	agent->engine->crash_explain(config, crashes.cause, crashes.statement);
	crashes.is_by_client =
		crashes.statement[0] != '\0' ||
		!vouch__state_is_older(config, VOUCH_FILE_MARKER, RETRY_S);
	AGENT_WARN(vouch__crashes_write(config, &crashes, &warning));
}

int agent_crashed_promotion_count(const struct agent *agent)
{
	struct vouch_marker marker;

	if (vouch__marker_read(&agent->config, &marker, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    marker.timeline != 0 || !agent_client_has_crashed_it(agent))
		return 0;
	agent_crash_count(agent);
	return 1;
}

/* Returns true if clients are to be refused, and that is on record. */
static int refusal_begin(const struct agent *agent)
{
	struct vouch_crashes crashes;

	vouch__crashes_read(&agent->config, &crashes);
	if (!vouch__crashes_by_client(&crashes, now_s()))
		return 0;
	if (!AGENT_WARN(vouch__state_note_since(
		    &agent->config, VOUCH_FILE_NO_CLIENTS, &warning)))
		return 0;
	agent_log("a client may have caused the last crash, so the server "
		  "refuses client connections until it is promoted (P6-F3)");
	return 1;
}

void agent_crash_loop_start(const struct agent *agent, int was_cut_off,
			    struct vouch_start *start)
{
	struct vouch_crashes crashes;

	vouch__crashes_read(&agent->config, &crashes);
	start->writes_no_core = vouch__crashes_loop(&crashes, now_s());
	/* Only the last primary is about to be promoted. */
	start->refuses_clients =
		(agent->comes_back || was_cut_off) && refusal_begin(agent);
	if (!start->refuses_clients)
		AGENT_WARN(vouch__state_forget(
			&agent->config, VOUCH_FILE_NO_CLIENTS, &warning));
}

void agent_crash_loop_promote(const struct agent *agent)
{
	if (!refuses_clients(agent) && refusal_begin(agent))
		AGENT_WARN(agent->engine->clients_refuse(
			&agent->config, agent_within(agent, REFUSE_MS),
			&warning));
}

int agent_client_has_crashed_it(const struct agent *agent)
{
	char cause[VOUCH_TEXT_SIZE], statement[VOUCH_TEXT_SIZE] = "";

	if (!refuses_clients(agent))
		agent->engine->crash_explain(&agent->config, cause, statement);
	return statement[0] != '\0';
}

/* After an error the file stays, and the next monitor tries again. */
static void clients_admit(const struct agent *agent)
{
	if (AGENT_WARN(agent->engine->clients_admit(&agent->config,
						    agent->deadline, &warning)))
		AGENT_WARN(vouch__state_remove(
			&agent->config, VOUCH_FILE_NO_CLIENTS, &warning));
}

void agent_crash_loop_promoted(const struct agent *agent, uint32_t timeline)
{
	const int refuses = refuses_clients(agent);
	const int half_ms = vouch__deadline_left_ms(agent->deadline) / 2;

	if (timeline != 0)
		AGENT_WARN(agent->engine->wal_bound(
			&agent->config, timeline, refuses,
			vouch__deadline_in(half_ms), &warning));
	if (refuses)
		clients_admit(agent);
}

/* No promotion has come to admit the clients. */
void agent_clients_admit(struct agent_run *run)
{
	if (refuses_clients(run->agent) &&
	    (run->local.state == VOUCH_RUN_WRITABLE ||
	     run->local.receiving == VOUCH_YES ||
	     vouch__state_is_older(run->config, VOUCH_FILE_NO_CLIENTS,
				   REFUSAL_S)))
		clients_admit(run->agent);
}
