/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Judges the advice of `vouch status` by what the scripted operator achieves.
 * These checks know the cluster's true state, and never help the operator.
 */
#include <sys/wait.h>

#include "commands/administration.h"
#include "commands/operator.h"
#include "exceptions.h"
#include "pacemaker/daemons.h"
#include "schedule.h"

enum { ROUNDS = 20, REPEATS = 3, SLICE_MS = 1000 };
enum { ROUND_MS = 40000, PATIENCE_MS = 150000 };
enum { LOSS_IS_NEEDLESS = 2 };

int follows_advice, advice_is_strict;

static _Noreturn void survivors_try(void)
{
	outcome = NULL;
	sim_trace(SIM_NO_NODE, "* suppose that each surviving node runs");
	EACH_NODE (node, ALL_NODES) {
		const struct sim_target target = { .node = node };

		if (!terminal_power(node, 1) && !sim_pacemaker_runs(node))
			event_find("pacemaker-stop")->undo(target);
		event_find("node-standby")->undo(target);
		terminal_settings_fix(node);
	}
	(void)sim_run(ROUND_MS);
	if (provable_find() != SIM_NO_NODE || sim_primary() != SIM_NO_NODE) {
		(void)fflush(sim_output);
		sim_exit(LOSS_IS_NEEDLESS);
	}
	sim_trace(SIM_NO_NODE, "* end of that supposition");
	sim_exit(0);
}

/* Fails if a node is provable once every surviving node runs its server. A copy
 * of the simulator tries that, so the operator's cluster stays as it is. */
void advice_loss_check(int node)
{
	int status = -1;
	pid_t copy;

	if (sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE "/anew"))
		return;
	sim_count("advice: a loss is accepted");
	(void)fflush(sim_output);
	copy = fork();
	if (copy == 0)
		survivors_try();
	if (copy > 0)
		(void)waitpid(copy, &status, 0);
	if (status == W_EXITCODE(LOSS_IS_NEEDLESS, 0))
		sim_fail("needless loss", "%s", terminal_screen()->advice.text);
	if (status != 0)
		sim_fail("supposition", "the wait status is %d", status);
}

static int has_primary(void)
{
	return sim_primary() != SIM_NO_NODE &&
	       !sim_server_is_manual(sim_primary()) && sim_pacemaker_is_idle();
}

static int has_commits(void)
{
	return clients_are_served(sim_now() - SLICE_MS);
}

static int becomes(int (*is_true)(void), int ms)
{
	for (; ms > 0 && !is_true(); ms -= SLICE_MS)
		(void)sim_run(SLICE_MS);
	return is_true();
}

/* No node may keep reporting that no action is needed while commits fail. */
static void reassurance_check(void)
{
	unsigned calm = ALL_NODES;
	const char *text = "";

	for (int i = 0; i <= REPEATS && calm; i++) {
		if (becomes(has_commits, i ? PATIENCE_MS / 2 : QUIET_MS))
			return;
		EACH_NODE (node, calm) {
			const char *said = terminal_status(node)->advice.text;

			if (strstr(said, "No action is needed"))
				text = strdup(said);
			else
				calm &= ~NODE(node);
		}
	}
	if (calm)
		sim_fail("false reassurance", "%s", text);
}

static _Noreturn void loop_report(void)
{
	const struct printed *status = terminal_screen();

	(void)provable_find(); /* for the trace */
	sim_fail("advice loops", "%s%s", status->advice.text,
		 status->offer.text[0] ? " (or a loss)" : "");
}

void advice_follow(void)
{
	static const char *const results[] = {
		"advice: a primary returns",
		"advice: the fallback has to start or fix a node",
		"advice: the fallback has to refresh the resource",
		"advice: the fallback needs the status of another node",
		"advice: the fallback has to assert or accept a loss",
		"advice: the fallback has to restore a backup",
		"advice: the manual's steps for a reused epoch are needed",
	};
	int repeats = 0, fallback = 0;

	if (sim_is_standalone)
		return;
	reassurance_check();
	runbook_abandon();
	hardware_repair();
	for (int round = 0; !becomes(has_primary, ROUND_MS); round++) {
		if (repeats < REPEATS && round < ROUNDS) {
			repeats = operator_step();
			sim_count("advice: steps");
			continue;
		}
		fallback = advice_is_strict ? 0 : operator_fall_back();
		if (fallback == 0)
			loop_report();
		sim_trace(SIM_NO_NODE, "* the fallback's step %d", fallback);
		repeats = round = 0;
	}
	sim_count(results[fallback]);
}
