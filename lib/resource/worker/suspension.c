/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file notices that the machine was suspended (rule 855, P6-S1).
 *
 * One of two nodes that resumes has quorum, and its peer seems to have just
 * failed. Only a clock shows that the peer had time to continue alone. So the
 * worker reads three clocks, because hypervisors differ in which of them keep
 * running. That watch outlives a restart of the server, which often follows a
 * resume.
 */
#include "common/descriptor.h"
#include "common/host.h"
#include "common/privilege.h"
#include "records/sites/sites.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "resource/worker/watches.h"
#include "storage/lock_file.h"
#include "storage/state_file.h"

enum {
	GAP_MS = 2000,
	HARDWARE_GAIN_MS = 1500,
	PAUSE_MS = 1250,
	RESPONSE_PAUSE_MS = 2,
	PROBE_MS = 10000,
	/* A fence agent may resume this node just before a promotion. */
	CONFIRMATIONS = 4,
	/* A monitor then requests the job again, with current parameters. */
	CONFIRM_MS = 300000,
};

void agent_clocks_read(struct agent_clocks *clocks)
{
	int64_t now_ms[VOUCH_COUNT(clocks->last_ms)];

	vouch__clocks_read(now_ms);
	/* The hardware clock counts whole seconds, so it may show a pause
	 * of 2.9 seconds as 2. */
	if (clocks->last_ms[2] != 0 &&
	    (now_ms[2] - clocks->last_ms[2]) -
			    (now_ms[0] - clocks->last_ms[0]) >
		    HARDWARE_GAIN_MS)
		clocks->has_jumped = 1;
	for (size_t i = 0; i < VOUCH_COUNT(now_ms); i++) {
		if (clocks->last_ms[i] != 0 &&
		    now_ms[i] - clocks->last_ms[i] > GAP_MS)
			clocks->has_jumped = 1;
		if (now_ms[i] != 0)
			clocks->last_ms[i] = now_ms[i];
	}
}

int agent_suspension_record(const struct agent *agent)
{
	if (vouch__state_note_since(&agent->config, VOUCH_FILE_SUSPENDED,
				    VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	agent_log(
		"this node was suspended, its clock has jumped, or its clocks "
		"were not watched. It does not continue alone until it has "
		"reached the other node (P6-S1)");
	return 1;
}

int agent_is_witness(const struct agent *agent)
{
	return vouch__pacemaker_runs() ||
	       agent->engine->runs(&agent->config) != VOUCH_NO;
}

/* A standby site has no primary among its members. */
static int streams(const struct agent *agent,
		   const struct vouch_member *primary,
		   const struct vouch_member *standby)
{
	const struct vouch_config *config = &agent->config;
	const struct vouch_deadline deadline = vouch__deadline_in(PROBE_MS);

	if (primary)
		return agent->engine->hears(config, primary, standby->name,
					    deadline,
					    VOUCH_IGNORED) == VOUCH_YES;
	return vouch__sites_are_known(config) &&
	       agent->engine->receives(config, standby, deadline,
				       VOUCH_IGNORED) == VOUCH_YES;
}

/* Returns true if the standbys stream from the primary, in the same epoch. A
 * later promotion of the peer queries this node after its resume. A third
 * member may have been added since the suspension. */
static int peer_is_unchanged(const struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_probe, probe);
	const struct vouch_config *config = &agent->config;
	const struct vouch_member *primary = NULL;
	uint64_t epoch = 0;

	VOUCH_EACH (member, config->members, config->member_count) {
		memset(probe, 0, sizeof(*probe));
		if (agent->engine->probe(config, member,
					 vouch__deadline_in(PROBE_MS), probe,
					 VOUCH_IGNORED) != VOUCH_OK ||
		    probe->promoting != VOUCH_NO ||
		    (member != config->members && probe->epoch != epoch) ||
		    (primary && probe->in_recovery == VOUCH_NO))
			return 0;
		epoch = probe->epoch;
		if (probe->in_recovery == VOUCH_NO)
			primary = member;
	}
	VOUCH_EACH (member, config->members, config->member_count)
		if (member != primary && !streams(agent, primary, member))
			return 0;
	return 1;
}

static int is_on_record(const struct vouch_config *config)
{
	return vouch__state_is_there(config, VOUCH_FILE_SUSPENDED) != VOUCH_NO;
}

/* The machine may be suspended again while the peer's response is on its way.
 * So the clocks are read around a second query, which needs no login. */
static int peer_confirms(const struct agent *agent, struct agent_clocks *clocks)
{
	int confirms;

	vouch__questions_begin(agent->engine);
	confirms = peer_is_unchanged(agent);
	agent_clocks_read(clocks);
	clocks->has_jumped = 0;
	confirms = confirms && peer_is_unchanged(agent);
	agent_clocks_read(clocks);
	vouch__questions_end(agent->engine);
	return confirms && !clocks->has_jumped;
}

/* The worker that would stop this job at the next suspension may be gone. So
 * the job reads the clocks once more after the removal. */
static void record_remove(const struct agent *agent,
			  struct agent_clocks *clocks)
{
	if (vouch__state_remove(&agent->config, VOUCH_FILE_SUSPENDED,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	agent_clocks_read(clocks);
	if (clocks->has_jumped)
		(void)agent_suspension_record(agent);
	else
		agent_log("the other node has not continued alone while this "
			  "node was suspended (P6-S1)");
}

enum ocf_exitcode agent_peer_confirm(struct agent *agent)
{
	const struct vouch_deadline patience = vouch__deadline_in(CONFIRM_MS);
	struct agent_clocks clocks = { 0 };
	struct vouch_error error = { 0 };
	int confirmations = 0;

	if (vouch__privilege_drop(&agent->config, &error) != VOUCH_OK)
		return agent_fail(&error);
	do {
		agent_clocks_read(&clocks);
		if (clocks.has_jumped)
			confirmations = 0;
		confirmations =
			peer_confirms(agent, &clocks) ? confirmations + 1 : 0;
		if (confirmations >= CONFIRMATIONS)
			record_remove(agent, &clocks);
	} while (is_on_record(&agent->config) &&
		 vouch__wait(patience, PAUSE_MS));
	return PCMK_OCF_OK;
}

/* An operator can lower the contract as well as the policy can. */
static int watch_is_wanted(const struct agent *agent)
{
	return agent->config.member_count == 2 && !agent_is_unmanaged(agent);
}

/* The clocks are watched from the probe on, because a machine may be suspended
 * between the start and the first monitor. With a third member, the watch
 * lasts while a suspension is on record. */
void agent_clock_watch_keep(struct agent_run *run)
{
	const struct vouch_config *config = run->config;
	const int is_wanted = watch_is_wanted(run->agent);
	const int was_stopped = run->local.state == VOUCH_RUN_STOPPED;
	int runs;

	if (!is_wanted && was_stopped)
		return;
	if (!is_wanted && !is_on_record(config)) {
		/* The watch ends when its lock file is gone. After an error the
		 * next monitor tries again. */
		(void)!vouch__state_forget(config, VOUCH_FILE_CLOCK_LOCK,
					   VOUCH_IGNORED);
		return;
	}
	runs = vouch__lock_file_is_held(config, VOUCH_FILE_CLOCK_LOCK);
	if (!runs && vouch__lock_file_create(config, VOUCH_FILE_CLOCK_LOCK))
		agent_job_request(AGENT_JOB_CLOCK_WATCH);
	if (!was_stopped && ((runs && !is_wanted) || is_on_record(config)))
		agent_job_request(AGENT_JOB_PEER_CONFIRM);
}

/* Returns true if the watch has read the clocks, and has recorded any jump. The
 * request only wakes or starts the worker, so a full /run does no harm. */
static int watch_query(const struct agent *agent)
{
	const struct vouch_deadline patience = agent_within(agent, GAP_MS);
	const int lock = vouch__lock_file_open(
		&agent->config, VOUCH_FILE_CLOCK_LOCK, VOUCH_LOCK_FILE_CREATE);
	int responds = vouch__lock_file_query_set(lock, 1);

	agent_job_request(AGENT_JOB_CLOCK_WATCH);
	while (responds && vouch__lock_file_is_queried(lock))
		responds = vouch__wait(patience, RESPONSE_PAUSE_MS);
	vouch__descriptor_close(lock);
	return responds;
}

/* This machine may have resumed since the worker last read the clocks. A watch
 * that does not respond cannot rule that out (P6-S1). An error here is a failed
 * promotion, which the later rows record. */
void agent_clocks_await(struct agent_run *run)
{
	if (agent_has_policies(run->agent) && watch_is_wanted(run->agent) &&
	    !watch_query(run->agent) && !agent_suspension_record(run->agent) &&
	    !is_on_record(run->config))
		(void)vouch__error_set(
			&run->error, VOUCH_E_IO,
			"could not record a possible suspension of this node "
			"in %s (P6-S1). Run: vouch doctor",
			run->config->state_dir);
}
