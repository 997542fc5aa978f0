/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file chooses what a monitor reports about a server that is not healthy.
 * A failed server is recovered by Pacemaker. A hung server is distinguished
 * from a busy one by more than a timeout (P6-F3). A degraded server keeps
 * running, and Pacemaker shows the reason until the agent cleans it up.
 */
#include "resource/monitor_result.h"

#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "storage/state_file.h"

enum {
	PAUSE_MS = 50,
	RECOVERY_S = 300, /* from the decision to the last stop */
	STUCK_STOP_MS = 6000,
	STUCK_STOP_SHARE = 5, /* or this part of commit_timeout */
};

int agent_is_ended_as_stuck(const struct agent *agent)
{
	return vouch__state_names(&agent->config, VOUCH_FILE_STUCK, RECOVERY_S,
				  "ended", agent->config.node);
}

struct vouch_deadline agent_query_deadline(const struct agent *agent, int ms)
{
	char why[VOUCH_TEXT_SIZE];

	if (agent->engine->is_halted(&agent->config, why))
		ms = PAUSE_MS;
	return agent_within(agent, ms);
}

struct vouch_deadline agent_stop_deadline(const struct agent *agent,
					  struct vouch_deadline deadline)
{
	if (agent->config.commit_timeout_s == 0 ||
	    !agent_is_ended_as_stuck(agent))
		return deadline;
	return vouch__deadline_within(
		vouch__deadline_within(deadline, STUCK_STOP_MS),
		agent->config.commit_timeout_s * 1000 / STUCK_STOP_SHARE);
}

enum ocf_exitcode agent_degraded(enum ocf_exitcode found)
{
	if (found == PCMK_OCF_RUNNING_PROMOTED ||
	    found == PCMK_OCF_DEGRADED_PROMOTED)
		return PCMK_OCF_DEGRADED_PROMOTED;
	return PCMK_OCF_DEGRADED;
}

enum ocf_exitcode agent_ends(enum agent_end reason)
{
	static const enum ocf_exitcode codes[] = {
#define AGENT_END_CODE(reason, code, sees, prevents) code,
		AGENT_ENDS(AGENT_END_CODE)
#undef AGENT_END_CODE
	};

	return codes[reason];
}

const char *agent_what_follows(const struct agent_run *run)
{
	if (agent_is_unmanaged(run->agent))
		return "Run: vouch stop && vouch start";
	if (run->local.state == VOUCH_RUN_WRITABLE)
		return "Pacemaker restarts it as a standby.";
	return "It will be restarted.";
}

enum ocf_exitcode agent_goes_on(const struct agent *agent,
				enum ocf_exitcode found)
{
	if (agent_is_unmanaged(agent))
		return found;
	if (!agent_is_probe())
		agent_shown_keep(agent, VOUCH_DEGRADED_OTHER);
	return agent_degraded(found);
}

struct shown {
	uint64_t causes;
};
static VOUCH_TABLE(shape, shown,
	VOUCH_FIELD(shown, causes, "causes", U64),
);

static struct shown shown_read(const struct agent *agent)
{
	struct shown shown;

	/* An unreadable entry has no causes. */
	(void)!vouch__state_load(&agent->config, VOUCH_FILE_DEGRADED, &shape,
				 &shown, VOUCH_IGNORED);
	return shown;
}

int agent_is_shown(const struct agent *agent, unsigned int causes)
{
	return (shown_read(agent).causes & causes) != 0;
}

/* A degraded state without a record is never cleaned up. */
static void unrecorded_report(const struct agent *agent, const char *why)
{
	char text[1024];

	if (agent_is_unmanaged(agent)) {
		agent_log(why);
		return;
	}
	VOUCH_PRINT(text,
		    "could not record that this server is degraded "
		    "(%.300s). Pacemaker will still show it as degraded "
		    "after it has recovered. Then run: crm_resource "
		    "--cleanup --resource %s --node %s",
		    why, agent->config.name, agent->config.node);
	agent_log(text);
}

void agent_shown_keep(const struct agent *agent,
		      enum vouch_degraded_cause cause)
{
	struct shown shown = shown_read(agent);
	struct vouch_error error = { 0 };

	if (shown.causes & cause)
		return;
	shown.causes |= cause;
	if (vouch__state_store(&agent->config, VOUCH_FILE_DEGRADED, &shape,
			       &shown, &error) != VOUCH_OK)
		unrecorded_report(agent, error.text);
}

int fact_shows_past_cause(const struct agent_run *run)
{
	return run->absent_causes != 0 &&
	       agent_is_shown(run->agent, run->absent_causes);
}

/* Without the write, each monitor would request another cleanup. */
void step_cleanup_request(struct agent_run *run)
{
	struct shown shown = shown_read(run->agent);

	shown.causes &= ~run->absent_causes;
	if (AGENT_WARN(shown.causes != 0
			       ? vouch__state_store(run->config,
						    VOUCH_FILE_DEGRADED, &shape,
						    &shown, &warning)
			       : vouch__state_remove(run->config,
						     VOUCH_FILE_DEGRADED,
						     &warning)))
		agent_job_request(AGENT_JOB_CLEANUP);
}
