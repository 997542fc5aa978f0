/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Some starts fail until an administrator fixes the cause, such as a missing
 * directory. A failed start would exclude this node until a cleanup, and nobody
 * would notice the fix. So the start succeeds, and the monitor reports what to
 * fix, checks for the fix, and then starts the server. Meanwhile the node is
 * not eligible, and the others learn that no server runs here
 * (records/peers/server_states.h).
 *
 * A start that is forbidden, or that no retry can fix, fails like any other
 * action.
 */
#include "resource/machine/run.h"
#include "resource/monitor_result.h"
#include "common/file_system.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "standby/rejoin.h"

/* If only a start can show whether the cause is fixed, the retries take at most
 * a tenth of the time. */
enum { AGAIN_MS = 10000, AGAIN_TIMES = 10, AGAIN_MAX_MS = 600000 };
/* A disk may be mounted this much later than Pacemaker starts. */
enum { MOUNT_MS = 30000 };
/* A standby that goes first is promoted by then, or not at all. */
enum { GIVES_WAY_MS = 20000 };

/* A running rejoin, or an error of the server, a disk or a file, may be gone at
 * the next attempt. Wrong parameters, damage and contradicting records stay. */
static int is_fixable(enum vouch_error_code code)
{
	return code == VOUCH_E_ENGINE || code == VOUCH_E_IO ||
	       code == VOUCH_E_NOT_FOUND || code == VOUCH_E_PERMISSION ||
	       code == VOUCH_E_TIMEOUT || code == VOUCH_E_BUSY;
}

static void command_put(struct vouch_down *down, const char *before,
			const char *place)
{
	/* A command that does not fit stays empty, and is not advised. */
	(void)!VOUCH_BUILD(down->fix, NULL, "%s %s", before,
			   VOUCH_QUOTED(place));
}

static void mount_describe(const char *path, struct vouch_down *down)
{
	char where[VOUCH_PATH_SIZE];

	if (vouch__mount_missing(path, "/etc/fstab", "/proc/self/mounts",
				 where))
		command_put(down, "mount", where);
}

static void lack_describe(const struct agent *agent, struct vouch_down *down)
{
	char before[sizeof(agent->config.system_user) + 32];
	struct vouch_error error = { 0 };

	if (agent->engine->version_check(&agent->config, &error) ==
	    VOUCH_E_NOT_FOUND) {
		VOUCH_PRINT(down->why, "%.255s", error.text);
		mount_describe(agent->config.pgdata, down);
		return;
	}
	if (down->lack.place[0] == '\0') {
		VOUCH_PRINT(down->why, "%s",
			    "the process that checks the server's directories "
			    "did not start, or was terminated");
		return;
	}
	VOUCH_PRINT(down->why, "the directory %.200s is missing%s",
		    down->lack.place,
		    down->lack.is_new ? "" : " (is its disk mounted?)");
	VOUCH_PRINT(before, "install -d -o %s -m 700",
		    agent->config.system_user);
	if (down->lack.is_new)
		command_put(down, before, down->lack.place);
	else
		mount_describe(down->lack.place, down);
}

static void reason_say(const struct vouch_down *down)
{
	agent_reason("the server is down: %s%s%s", down->why,
		     down->fix[0] ? ". Run: " : "", down->fix);
}

/* Records and publishes that the server is down. If that fails, the start has
 * failed. */
static int keep(struct agent *agent, struct vouch_context *context,
		struct vouch_down *down)
{
	down->condition = VOUCH_PRESENT;
	if (!AGENT_WARN(vouch__down_write(&agent->config, down, &warning)))
		return 0;
	vouch__score_bar_down(context, agent->deadline);
	vouch__peer_positions_tell(context, agent->deadline);
	reason_say(down);
	return 1;
}

static int may_wait(const struct agent *agent,
		    const struct vouch_context *context)
{
	return !agent->guards && context->cluster &&
	       agent->engine->runs(&agent->config) == VOUCH_NO;
}

void agent_start_failure_note(struct agent_run *run)
{
	run->start_failed_ms = vouch__clock_steady_ms();
	run->start_can_wait = is_fixable(run->error.code) &&
			      may_wait(run->agent, run->context);
}

void step_unreadable_fail(struct agent_run *run)
{
	run->error = run->local_error;
	run->code = run->error.code;
	agent_start_failure_note(run);
	run->start_began_ms = run->start_failed_ms;
}

/* A server that stays down misses no change of its tablespace, so the disk may
 * return at any time. Without a primary, a promotion needs its WAL more. */
static int starts_anyway(const struct agent *agent,
			 const struct vouch_lack *lack)
{
	return lack->is_tablespace &&
	       !agent_sees_primary(agent, agent->deadline);
}

int fact_awaits_directory(const struct agent_run *run, struct vouch_down *down)
{
	const int has_crashed =
		run->state == AGENT_FAILED || run->state == AGENT_CRASHED;

	memset(down, 0, sizeof(*down));
	return may_wait(run->agent, run->context) &&
	       run->agent->engine->lacks(run->config,
					 agent_share(run->agent, 1, 3),
					 has_crashed, &down->lack) &&
	       (run->state == AGENT_FAILED || !run->is_nested ||
		!starts_anyway(run->agent, &down->lack));
}

static void hold_begin(struct agent_run *run, struct vouch_down *down)
{
	if (keep(run->agent, run->context, down))
		run->code = VOUCH_OK;
	else
		run->is_void = 1;
}

void step_lack_hold(struct agent_run *run)
{
	run->details.awaits_directory.again_ms =
		vouch__clock_steady_ms() + MOUNT_MS;
	lack_describe(run->agent, &run->details.awaits_directory);
	hold_begin(run, &run->details.awaits_directory);
}

void step_error_hold(struct agent_run *run)
{
	struct vouch_down down = { 0 };
	uint64_t pause =
		(run->start_failed_ms - run->start_began_ms) * AGAIN_TIMES;

	if (pause < AGAIN_MS)
		pause = AGAIN_MS;
	down.again_ms = run->start_failed_ms +
			(pause > AGAIN_MAX_MS ? AGAIN_MAX_MS : pause);
	VOUCH_PRINT(down.why, "%.255s", run->error.text);
	hold_begin(run, &down);
}

int agent_down_give_way(struct agent *agent, struct vouch_context *context)
{
	struct vouch_down down = { 0 };

	(void)strcpy(down.why, VOUCH_DOWN_GIVES_WAY);
	down.again_ms = vouch__clock_steady_ms() + GIVES_WAY_MS;
	return may_wait(agent, context) && keep(agent, context, &down);
}

int agent_down_for_history(struct agent *agent, struct vouch_context *context,
			   enum ocf_exitcode *code)
{
	struct vouch_down down = { 0 };
	const uint64_t began = vouch__clock_steady_ms();

	if (!may_wait(agent, context) ||
	    !agent_history_join(agent, context, &down))
		return 0;
	agent_converted_revoke(agent, context);
	if (down.again_ms == 0)
		down.again_ms = began + (vouch__clock_steady_ms() - began) *
						AGAIN_TIMES;
	/* The recorded end of the WAL belongs to the old history, and is
	 * void. */
	if (!agent_is_down(agent))
		AGENT_WARN(
			vouch__stopped_end(context, agent->deadline, &warning));
	*code = keep(agent, context, &down) ? PCMK_OCF_OK
					    : PCMK_OCF_UNKNOWN_ERROR;
	return 1;
}

/* The clock restarts with the machine. */
static int is_due(const struct vouch_down *down)
{
	const uint64_t now = vouch__clock_steady_ms();

	return down->again_ms <= now || down->again_ms > now + AGAIN_MAX_MS;
}

int fact_hold_lasts(const struct agent_run *run, struct vouch_down *down)
{
	const struct agent *agent = run->agent;

	vouch__down_read(run->config, down);
	if (down->condition != VOUCH_PRESENT ||
	    (vouch__down_gives_way(down) &&
	     agent_sees_primary(agent, agent->deadline)))
		return 0;
	if (down->lack.place[0] == '\0')
		return !is_due(down);
	return agent->engine->lacks(&agent->config, agent->deadline, 0,
				    &down->lack) &&
	       !(is_due(down) && starts_anyway(agent, &down->lack));
}

static enum ocf_exitcode degraded(const struct agent *agent)
{
	agent_shown_keep(agent, VOUCH_DEGRADED_DOWN);
	return PCMK_OCF_DEGRADED;
}

/* A start would fail during a rejoin, and Pacemaker would not retry it. */
int agent_is_rejoining(const struct agent *agent)
{
	return vouch__rejoin_was_cut_off(&agent->config) != VOUCH_NO ||
	       agent_lock_try(agent, "down", VOUCH_IGNORED) != VOUCH_OK;
}

void step_rejoin_report(struct agent_run *run)
{
	agent_reason("the server is down while 'vouch rejoin' works on its "
		     "data directory. If that command was interrupted, run: "
		     "vouch rejoin");
	run->result = degraded(run->agent);
}

void step_hold_report(struct agent_run *run)
{
	reason_say(&run->details.hold_lasts);
	run->result = degraded(run->agent);
}

/* After a failure Pacemaker recovers the instance, and its own start reports
 * the reason. */
void step_retry_report(struct agent_run *run)
{
	if (run->result != PCMK_OCF_OK)
		run->result = PCMK_OCF_NOT_RUNNING;
	else if (agent_is_down(run->agent))
		run->result = degraded(run->agent);
}
