/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file decides when the hooks run. */
#include "resource/hook_events.h"

#include "common/descriptor.h"
#include "common/hooks.h"
#include "common/log_line.h"
#include "common/privilege.h"
#include "common/program.h"
#include "evidence/collect.h"
#include "records/authority/marker.h"
#include "records/events/hook_results.h"
#include "resource/worker/jobs.h"
#include "standby/rejoin.h"

enum {
	HOOK_MS = VOUCH_HOOK_S * 1000,
	/* Then after-stop runs without a primary. This outlasts a promotion
	 * that times out, and the next one. */
	PRIMARY_MS = 60000,
	RETRY_MS = 5000,
	POLL_MS = 1000,
	LOCK_POLL_MS = 50,
};

static uint32_t hooks_find(const struct agent *agent, struct vouch_hooks *hooks)
{
	if (agent->guards || agent_is_embedded())
		return 0;
	(void)vouch__hooks_find(&agent->config, hooks);
	if (hooks->ignored.code != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", hooks->ignored.text);
	return hooks->count;
}

/* A demotion locks the directory exclusively, so that no other event of this
 * node undoes its before-stop. After `ms` the caller continues without the
 * lock. The end of the process releases the lock. */
static int turn_take(const struct vouch_hooks *hooks, int (*lock)(int), int ms)
{
	const struct vouch_deadline deadline = vouch__deadline_in(ms);
	const int fd = vouch__descriptor_open(hooks->directory);

	while (fd >= 0 && !lock(fd) && vouch__wait(deadline, LOCK_POLL_MS))
		;
	return fd;
}

/* Returns the epoch in which this node is the primary, or 0. */
static uint64_t epoch_held(const struct agent *agent)
{
	struct vouch_marker marker;

	return vouch__marker_read(&agent->config, &marker, VOUCH_IGNORED) ==
			       VOUCH_OK
		       ? marker.epoch
		       : 0;
}

/* Returns true if the CIB has the result. */
static int result_publish(const struct agent *agent,
			  enum vouch_hook_moment moment,
			  struct vouch_hook_result *result)
{
	struct vouch_error error = { 0 };
	VOUCH_OWNED_CONTEXT(
		context) = { .config = &agent->config,
			     .cluster_ops = vouch__cluster_find(
				     agent->config.manager, &error) };
	const int is_stored =
		context.cluster_ops &&
		context.cluster_ops->open(
			&agent->config, vouch__deadline_in(RETRY_MS),
			&context.cluster, &error) == VOUCH_OK &&
		vouch__hook_result_store(&context, moment, result, &error) ==
			VOUCH_OK;

	if (!is_stored)
		vouch__log(LOG_WARNING,
			   "could not publish the result of the hooks: %s",
			   error.text);
	return is_stored;
}

/* Clients wait from here on, so only a failure is published. */
static void before_stop_run(struct agent *agent, struct vouch_hooks *hooks,
			    const struct vouch_hook_event *event)
{
	struct vouch_hook_result result = { .epoch = epoch_held(agent) };
	char epoch[VOUCH_NAME_SIZE];

	/* This comes first, because the agent may be killed. */
	VOUCH_PRINT(epoch, "%" PRIu64, result.epoch);
	agent_job_request_with(AGENT_JOB_AFTER_STOP, epoch);
	vouch__hooks_run(&agent->config, hooks, event);
	if (vouch__hook_result_set(&result, hooks) &&
	    agent->engine->runs(&agent->config) == VOUCH_YES)
		(void)result_publish(agent, VOUCH_BEFORE_STOP, &result);
}

void agent_hooks_before_stop(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_hooks, hooks);
	struct vouch_hook_event event = { "before-stop",
					  .primary = agent_planned_member(
						  agent, "promote") };
	const struct vouch_deadline share = agent_share(agent, 1, 3);
	const struct vouch_deadline patience =
		vouch__deadline_within(share, HOOK_MS);
	int turn;

	if (!event.primary || hooks_find(agent, hooks) == 0)
		return;
	/* A crash of the server makes this a failover, which waits for no hook.
	 */
	turn = turn_take(hooks, vouch__descriptor_lock, 0);
	while (turn >= 0 && !vouch__descriptor_lock(turn) &&
	       agent->engine->runs(&agent->config) == VOUCH_YES &&
	       vouch__wait(patience, LOCK_POLL_MS))
		;
	event.interrupt = agent->engine->end_watch(&agent->config);
	if (agent->engine->runs(&agent->config) == VOUCH_YES) {
		event.deadline = vouch__deadline_within(share, HOOK_MS);
		before_stop_run(agent, hooks, &event);
	}
	vouch__descriptor_close(event.interrupt);
}

/* Returns the only member that accepts writes, or NULL. */
static const struct vouch_member *primary_find(const struct agent *agent)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine };
	const uint32_t count = agent->config.member_count;
	uint8_t wanted[VOUCH_NODES_MAX];
	uint32_t at;

	memset(wanted, VOUCH_PROBE_BRIEFLY, sizeof(wanted));
	vouch__probe_all(&context, wanted, vouch__deadline_in(HOOK_MS), probes);
	return vouch__primaries_find(probes, count, count, &at) == 1
		       ? &agent->config.members[at]
		       : NULL;
}

enum ocf_exitcode agent_after_stop(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_hooks, hooks);
	struct vouch_hook_event event = { .name = "after-stop" };
	const char *epoch = agent_variable(VOUCH_JOB_ARGUMENT);
	struct vouch_hook_result result = {
		.epoch = epoch ? strtoull(epoch, NULL, 10) : 0, .is_pending = 1
	};
	struct vouch_error error = { 0 };
	struct vouch_deadline patience;

	if (vouch__privilege_lower(&agent->config, &error) != VOUCH_OK)
		return agent_fail(&error);
	(void)vouch__hooks_find(&agent->config, hooks);
	/* A command learns from this record that it has to wait. */
	(void)result_publish(agent, VOUCH_AFTER_STOP, &result);
	/* This job has the timeout of the demotion that it waits for. */
	(void)turn_take(hooks, vouch__descriptor_lock_shared,
			vouch__deadline_left_ms(agent->deadline));
	patience = vouch__deadline_in(PRIMARY_MS);
	while (!event.primary && vouch__wait(patience, POLL_MS))
		event.primary = primary_find(agent);
	event.deadline = vouch__deadline_in(HOOK_MS);
	vouch__hooks_run(&agent->config, hooks, &event);
	result.is_pending = 0;
	(void)vouch__hook_result_set(&result, hooks);
	(void)result_publish(agent, VOUCH_AFTER_STOP, &result);
	return PCMK_OCF_OK;
}

static void after_promote_start(void)
{
	agent_job_request(AGENT_JOB_AFTER_PROMOTE);
}

void agent_hooks_expect(struct agent *agent, struct vouch_context *context)
{
	VOUCH_LOCAL(struct vouch_hooks, hooks);

	if (hooks_find(agent, hooks) > 0)
		context->on_primary = after_promote_start;
}

/* Keeps those of the failed hooks that are still installed, and still safe. */
static void failed_keep(const struct agent *agent, struct vouch_hooks *failed)
{
	VOUCH_LOCAL(struct vouch_hooks, now);
	const uint32_t count = failed->count;

	(void)vouch__hooks_find(&agent->config, now);
	failed->count = 0;
	for (uint32_t i = 0; i < count; i++)
		for (uint32_t j = 0; j < now->count; j++)
			if (strcmp(failed->paths[i], now->paths[j]) == 0)
				memcpy(failed->paths[failed->count++],
				       now->paths[j], VOUCH_PATH_SIZE);
}

/* A hook that fails is repeated while this promotion lasts. For example, a
 * pooler on the lost node must be repointed when that node returns. */
enum ocf_exitcode agent_after_promote(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_hooks, hooks);
	const struct vouch_config *config = &agent->config;
	struct vouch_hook_event event = { "after-promote",
					  .primary = vouch__config_member(
						  config, config->node) };
	struct vouch_error error = { 0 };
	struct vouch_hook_result result = { 0 };
	int is_published = 0;
	int turn_ms = 0; /* only a repetition can meet the next demotion */

	if (vouch__privilege_lower(config, &error) != VOUCH_OK)
		return agent_fail(&error);
	result.epoch = epoch_held(agent);
	(void)vouch__hooks_find(config, hooks);
	for (;;) {
		const int turn = turn_take(hooks, vouch__descriptor_lock_shared,
					   turn_ms);

		if (result.epoch == 0 || epoch_held(agent) != result.epoch)
			break;
		event.deadline = vouch__deadline_in(HOOK_MS);
		vouch__hooks_run(config, hooks, &event);
		if (vouch__hook_result_set(&result, hooks) || !is_published)
			is_published = result_publish(
				agent, VOUCH_AFTER_PROMOTE, &result);
		vouch__descriptor_close(turn);
		if (hooks->count == 0 && is_published)
			break;
		vouch__pause(RETRY_MS);
		vouch__programs_reap(); /* the killed hooks */
		turn_ms = INT_MAX;
		failed_keep(agent, hooks);
	}
	return PCMK_OCF_OK;
}
