/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby that has diverged refuses reads (P6-S3, standby/divergence.h). It
 * keeps running, and is never promoted. Pacemaker shows it as degraded until it
 * was rejoined. If no primary has responded for a while, the standby accepts
 * reads again, and reports its WAL position to the other members.
 */
#include "authority/held_reads.h"
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "records/authority/incarnation.h"
#include "records/sites/sites.h"
#include "standby/divergence.h"
#include "storage/state_file.h"

enum { ASK_MS = 3000, ALONE_MS = 15000 };

struct alone {
	uint64_t since_ms;
	char proof[VOUCH_CLOCK_SIZE];
};

static VOUCH_TABLE(shape, alone,
	VOUCH_FIELD(alone, since_ms, "since_ms", U64),
	VOUCH_FIELD(alone, proof, "proof", NAME),
);

/* The server has written nothing, so the records of its start still hold. The
 * restart needs no cluster, and a monitor without root can do it at once. */
static enum vouch_error_code server_restart(struct agent *agent,
					    int refuses_reads,
					    struct vouch_error *error)
{
	struct vouch_start start = { .refuses_reads = refuses_reads,
				     .is_orphan = agent_is_embedded() };
	struct vouch_clean_end end;

	start.holds_reads = vouch__may_hold_reads(&agent->config);
	VOUCH_TRY(vouch__incarnation_read(&agent->config, start.incarnation,
					  error));
	VOUCH_TRY(agent->engine->stop(&agent->config, agent_share(agent, 1, 2),
				      &end, error));
	return agent->engine->start(&agent->config, &start, agent->deadline,
				    error);
}

int fact_sees_primary(const struct agent_run *run)
{
	const struct agent *agent = run->agent;
	VOUCH_LOCAL(struct agent, both);
	struct vouch_sites sites;

	/* The primary may be at the other site. */
	*both = *agent;
	if (vouch__sites_read(&agent->config, &sites, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__sites_both(&agent->config, &sites, &both->config,
			      VOUCH_IGNORED) != VOUCH_OK)
		*both = *agent;
	return agent_sees_primary(both, agent_within(agent, ASK_MS));
}

/* Returns since when no primary has responded, or 0 if that is not recorded for
 * this boot and this divergence. */
static uint64_t alone_since(const struct agent *agent,
			    const struct vouch_divergence *parted)
{
	struct alone alone;

	return vouch__state_load(&agent->config, VOUCH_FILE_ALONE, &shape,
				 &alone, VOUCH_IGNORED) == VOUCH_OK &&
			       strcmp(alone.proof, parted->since) == 0 &&
			       alone.since_ms <= vouch__clock_steady_ms()
		       ? alone.since_ms
		       : 0;
}

static void alone_write(const struct agent *agent,
			const struct vouch_divergence *parted)
{
	struct alone alone = { .since_ms = vouch__clock_steady_ms() };

	memcpy(alone.proof, parted->since, sizeof(alone.proof));
	if (vouch__state_store(&agent->config, VOUCH_FILE_ALONE, &shape, &alone,
			       VOUCH_IGNORED) != VOUCH_OK)
		agent_log("could not record that no primary responds. This "
			  "standby still accepts no connections");
}

int fact_accepts_reads(const struct agent_run *run)
{
	struct vouch_local local = { 0 };

	return run->agent->engine->local_observe(run->config,
						 run->agent->deadline, &local,
						 VOUCH_IGNORED) == VOUCH_OK &&
	       local.state == VOUCH_RUN_STANDBY;
}

static int reads_end(struct agent_run *run)
{
	struct vouch_error error = { 0 };

	if (server_restart(run->agent, 1, &error) == VOUCH_OK)
		return 1;
	agent_reason("clients of this standby may read commits that were never "
		     "acknowledged: %s (P6-S3)",
		     error.text);
	run->state = AGENT_ANY;
	return 0;
}

/* After an error, the next monitor tries again. */
void step_reads_end(struct agent_run *run)
{
	(void)reads_end(run);
}

void step_reads_end_or_fail(struct agent_run *run)
{
	if (reads_end(run))
		return;
	run->result = agent_ends(AGENT_END_READ);
	run->state = AGENT_FAILED;
}

void agent_divergence_observe(struct agent_run *run)
{
	run->has_divergence =
		vouch__divergence_read(run->config, &run->divergence,
				       VOUCH_IGNORED) == VOUCH_OK;
}

void step_closed_fail(struct agent_run *run)
{
	agent_reason("this server accepts no connections, and no reason is "
		     "recorded. The server will be restarted.");
	run->result = agent_ends(AGENT_END_READ);
}

/* No primary has responded for longer than a switchover takes. */
int fact_isolation_is_long(const struct agent_run *run)
{
	const uint64_t since = alone_since(run->agent, &run->divergence);

	return since != 0 && vouch__clock_steady_ms() - since >= ALONE_MS;
}

void step_reads_begin(struct agent_run *run)
{
	struct vouch_error error = { 0 };

	if (vouch__state_remove(run->config, VOUCH_FILE_ALONE, &error) ==
		    VOUCH_OK &&
	    vouch__state_forget(run->config, VOUCH_FILE_DIVERGED, &error) ==
		    VOUCH_OK &&
	    server_restart(run->agent, 0, &error) == VOUCH_OK)
		return;
	agent_reason("could not restart this standby: %s (P6-S3)", error.text);
	run->result = agent_ends(AGENT_END_READ);
	run->state = AGENT_FAILED;
}

/* The first monitor that reaches the cluster withdraws the score from before
 * the divergence. */
static void diverged_report(struct agent_run *run)
{
	char text[VOUCH_TEXT_SIZE];

	vouch__divergence_text(&run->divergence, text);
	agent_reason("%s", text);
	if (agent_is_unmanaged(run->agent))
		return;
	if (!agent_is_shown(run->agent, VOUCH_DEGRADED_DIVERGED) &&
	    agent_records_open(run) && run->context->cluster) {
		vouch__score_withdraw(run->context, run->agent->deadline);
		agent_shown_keep(run->agent, VOUCH_DEGRADED_DIVERGED);
	}
	run->result = PCMK_OCF_DEGRADED;
}

void step_diverged_report(struct agent_run *run)
{
	AGENT_WARN(
		vouch__state_forget(run->config, VOUCH_FILE_ALONE, &warning));
	diverged_report(run);
}

void step_isolation_report(struct agent_run *run)
{
	if (alone_since(run->agent, &run->divergence) == 0)
		alone_write(run->agent, &run->divergence);
	diverged_report(run);
}
