/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The job "commits" measures how long commits have been blocked (P6-F3). The
 * primary watches its WAL. A standby watches whether the standbys receive any,
 * because a primary that they cannot reach may not reach them either.
 *
 * Each monitor replaces the job, so that it has the current parameters. The
 * job "give-way" acts, and is never replaced.
 */
#include "common/privilege.h"
#include "resource/machine/run.h"
#include "resource/parameters.h"
#include "resource/worker/jobs.h"
#include "standby/commit_block.h"

enum {
	SAMPLE_MS = 400,   /* while something waits */
	HEALTHY_MS = 1500, /* otherwise */
	LINK_MS = 1000,
	SHORT_TIMEOUT_S = 30,
	LINGER_S = 60, /* beyond commit_timeout, if no monitor follows */
};

struct watch {
	const struct vouch_config *config;
	const struct vouch_engine *engine;
	struct vouch_deadline end, next_request;
	int guards;
};

/* Returns true if the next monitor would find a block too late. */
static int is_permanent(const struct vouch_config *config)
{
	return config->continues_alone ||
	       (config->k > 0 && config->commit_timeout_s > 0 &&
		config->commit_timeout_s < SHORT_TIMEOUT_S);
}

static int is_wanted(const struct agent_run *run)
{
	if (agent_is_unmanaged(run->agent))
		return 0;
	if (run->local.state == VOUCH_RUN_WRITABLE)
		return run->local.waits_for_log || is_permanent(run->config);
	return run->config->yields_when_unreachable && !run->agent->guards &&
	       (run->local.receiving == VOUCH_NO ||
		vouch__config_upstream(run->config, run->config->node));
}

void agent_commit_watch_keep(struct agent_run *run)
{
	if (is_wanted(run))
		agent_job_request(AGENT_JOB_COMMITS);
}

/* A job that this one requests would inherit its parameters. */
static int is_outdated(const struct watch *watch)
{
	VOUCH_OWNED_TEXT(text) = agent_started_text(watch->config->name);

	return agent_job_is_withdrawn() ||
	       (text && !watch->guards && !agent_started_is_same(text));
}

/* Returns true if the watch has to go on. */
static int block_handle(struct watch *watch, enum vouch_block_cause cause,
			uint64_t position, uint64_t from_ms)
{
	const struct vouch_config *config = watch->config;
	const int may_lower =
		cause == VOUCH_BLOCK_UNACKNOWLEDGED && config->continues_alone;

	if (cause != VOUCH_BLOCK_NONE && is_outdated(watch))
		return 0;
	vouch__block_record(config, cause, position, from_ms);
	if (vouch__deadline_left_ms(watch->next_request) == 0 &&
	    (may_lower ? vouch__blocked_ms(config, cause) >= VOUCH_SILENT_MS
		       : vouch__block_is_overdue(config, cause))) {
		watch->next_request = vouch__deadline_in(VOUCH_SILENT_MS);
		agent_job_request(may_lower ? AGENT_JOB_POLICY
					    : AGENT_JOB_GIVE_WAY);
	}
	return cause != VOUCH_BLOCK_NONE;
}

/* Samples the primary until its commits make progress. Returns false if the
 * server does not respond as a primary. */
static int progress_await(struct watch *watch)
{
	struct vouch_commits before, now;
	enum vouch_block_cause cause;
	uint64_t from_ms;

	if (!watch->engine->commits_observe(watch->config, NULL, watch->end,
					    &now))
		return 0;
	do {
		before = now;
		from_ms = vouch__clock_steady_ms();
		if (vouch__block_between(&now, &now) != VOUCH_BLOCK_NONE &&
		    (!vouch__wait(watch->end, SAMPLE_MS) ||
		     !watch->engine->commits_observe(watch->config, NULL,
						     watch->end, &now)))
			return 0;
		cause = vouch__block_between(&before, &now);
	} while (block_handle(watch, cause,
			      cause == VOUCH_BLOCK_WAL ? now.flushed
						       : now.acknowledged,
			      from_ms));
	return 1;
}

/* An open session would hold up a smart shutdown, or a copy of its database. */
static void primary_watch(struct watch *watch)
{
	int is_primary;

	do {
		vouch__questions_begin(watch->engine);
		is_primary = progress_await(watch);
		vouch__questions_end(watch->engine);
	} while (is_primary && is_permanent(watch->config) &&
		 !is_outdated(watch) && vouch__wait(watch->end, HEALTHY_MS));
}

/* The sessions stay open, and show each standby which nodes can reach it. */
static void standby_watch(struct watch *watch)
{
	const struct vouch_config *config = watch->config;
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	struct vouch_link links[VOUCH_NODES_MAX] = { 0 };

	if (!self)
		return;
	vouch__questions_begin(watch->engine);
	do {
		for (uint32_t i = 0; i < config->member_count; i++)
			links[i] = watch->engine->link_observe(
				config, &config->members[i],
				&config->members[i] != self,
				vouch__deadline_in(LINK_MS));
	} while (
		block_handle(
			watch,
			vouch__is_unreached(config, config->k, links) &&
					links[self - config->members].is_cut_off
				? VOUCH_BLOCK_UNREACHED
				: VOUCH_BLOCK_NONE,
			0, vouch__clock_steady_ms()) &&
		vouch__wait(watch->end, LINK_MS));
	vouch__questions_end(watch->engine);
}

enum ocf_exitcode agent_commits_watch(struct agent *agent)
{
	struct watch watch = {
		.config = &agent->config,
		.engine = agent->engine,
		.guards = agent->guards,
		.end = vouch__deadline_in(
			(agent->config.commit_timeout_s + LINGER_S) * 1000),
	};
	struct vouch_error error = { 0 };

	if (vouch__privilege_lower(&agent->config, &error) != VOUCH_OK ||
	    vouch__contract_load(&agent->config, &error) != VOUCH_OK)
		return agent_fail(&error);
	if (agent_has_marker(agent))
		primary_watch(&watch);
	else
		standby_watch(&watch);
	return PCMK_OCF_OK;
}

/* With these values of on-fail, the administrator wants no recovery. */
enum ocf_exitcode agent_give_way(struct agent *agent)
{
	const char *on_fail = agent_variable("OCF_RESKEY_CRM_meta_on_fail");

	if (agent->give_way &&
	    (!on_fail || (strcasecmp(on_fail, "block") != 0 &&
			  strcasecmp(on_fail, "ignore") != 0)))
		agent->give_way(&agent->config, agent_log);
	return PCMK_OCF_OK;
}
