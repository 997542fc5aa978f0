/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/resource/kept_score.h"

#include <poll.h>

#include "records/marker.h"
#include "standby/follow.h"
#include "storage/state_file.h"

enum { KEPT_S = 5 };

static int is_return_planned(const struct agent *agent)
{
	return !agent->guards && agent_is_planned(agent, "start") &&
	       agent_is_planned(agent, "promote");
}

static int has_no_authority(const struct agent *agent)
{
	struct vouch_marker marker;
	struct vouch_error ignored = { 0 };

	return vouch__marker_read(&agent->config, &marker, &ignored) ==
	       VOUCH_E_NOT_FOUND;
}

/* Pacemaker 2.1.5 moves a healthy standby's instance to a node that runs none
 * and has a better score, unless its stickiness is more than the difference. */
static int do_standbys_stay(const struct agent *agent,
			    struct vouch_context *context)
{
	struct vouch_error ignored = { 0 };
	int stickiness = 0;

	return context->cluster && context->cluster_ops->stickiness_observe &&
	       context->cluster_ops->stickiness_observe(
		       context->cluster, agent->deadline, &stickiness,
		       &ignored) == VOUCH_OK &&
	       stickiness >= VOUCH_STICKINESS;
}

void agent_kept_score_note(const struct agent *agent,
			   struct vouch_context *context)
{
	struct vouch_error error = { 0 };

	if (is_return_planned(agent) && !agent->ended_clean &&
	    has_no_authority(agent) && do_standbys_stay(agent, context) &&
	    vouch__state_note(&agent->config, VOUCH_FILE_KEPT_SCORE, "node",
			      agent->config.node, &error) != VOUCH_OK)
		agent_log(error.text);
}

int agent_is_stopped_for_return(const struct agent *agent)
{
	if (!is_return_planned(agent) ||
	    !vouch__state_names(&agent->config, VOUCH_FILE_KEPT_SCORE, KEPT_S,
				"node", agent->config.node) ||
	    agent->engine->runs(&agent->config) != VOUCH_NO ||
	    !has_no_authority(agent))
		return 0;
	agent_act_later("unkeep");
	return 1;
}

int agent_kept_score_take(const struct agent *agent)
{
	struct vouch_error error = { 0 };

	if (vouch__state_is_there(&agent->config, VOUCH_FILE_KEPT_SCORE) ==
	    VOUCH_NO)
		return 0;
	if (vouch__state_forget(&agent->config, VOUCH_FILE_KEPT_SCORE,
				&error) != VOUCH_OK)
		agent_log(error.text);
	return 1;
}

void agent_unkeep_await(void)
{
	(void)poll(NULL, 0, KEPT_S * 1000);
}

/* With the primary's score, a later start of this node could have a healthy
 * primary demoted. A younger note is that of another crash. */
enum ocf_exitcode agent_unkeep(struct agent *agent)
{
	struct vouch_context context = { .progress = agent_log };
	struct vouch_error error = { 0 };

	if (vouch__state_written_s(&agent->config, VOUCH_FILE_KEPT_SCORE) ==
		    0 ||
	    vouch__state_names(&agent->config, VOUCH_FILE_KEPT_SCORE,
			       KEPT_S - 2, "node", agent->config.node))
		return PCMK_OCF_OK;
	if (agent_context_open(agent, &context, &error) != VOUCH_OK)
		agent_log(error.text);
	else if (agent_kept_score_take(agent))
		vouch__score_withdraw(&context, agent->deadline);
	vouch__context_close(&context);
	return PCMK_OCF_OK;
}
