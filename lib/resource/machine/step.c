/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file takes one step: it logs the row, changes the state, and journals
 * what vouch has done by itself.
 */
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "storage/state_file.h"

/* Each monitor repeats its failure while Pacemaker must leave the server alone.
 * Without a cluster manager, a failure requests nothing. */
static int failure_is_news(struct agent_run *run, int row)
{
	enum { REPEAT_S = 3600 };
	char number[16];

	VOUCH_PRINT(number, "%d", row);
	if (agent_is_unmanaged(run->agent) ||
	    vouch__state_names(run->config, VOUCH_FILE_FAILED, REPEAT_S, "row",
			       number))
		return 0;
	AGENT_WARN(vouch__state_note(run->config, VOUCH_FILE_FAILED, "row",
				     number, &warning));
	return 1;
}

void agent_run_recover(struct agent_run *run, const char *recovery,
		       const char *trigger)
{
	run->recovery = recovery;
	run->trigger = trigger;
	if (trigger)
		agent_log(trigger);
}

/* Each line that the step logs names the row. */
int agent_step_take(struct agent_run *run, const struct agent_row *row,
		    agent_step *step)
{
	const int outer = agent_row_set(row->number);
	const unsigned int from = run->state;
	int is_void;

	agent_run_recover(run, row->recovery, row->text);
	run->state = row->to ? row->to : from;
	step(run);
	is_void = run->is_void;
	if (is_void)
		run->state = from;
	else if (run->recovery &&
		 (strcmp(run->recovery, VOUCH_RECOVERY_FAILS) != 0 ||
		  failure_is_news(run, row->number))) {
		vouch__recovery_journal(run->config, run->recovery,
					run->trigger, agent_log);
		agent_job_request(AGENT_JOB_STEP_PUBLISH);
	}
	if (run->code != VOUCH_OK)
		run->state = AGENT_FAILED;
	run->recovery = NULL;
	run->is_void = 0;
	(void)agent_row_set(outer);
	return row->is_last && !is_void;
}
