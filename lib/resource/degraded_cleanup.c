/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file removes a monitor's degraded result from Pacemaker's history.
 * Pacemaker would otherwise show the result after the problem is gone.
 *
 * The scheduler also takes that result for a monitor that still runs. So it
 * never restarts such a monitor after cancelling it, as it does for maintenance
 * mode or for a promotion that is then abandoned. Nothing would notice a
 * failure of that server any more (P6-F3). So a background action accompanies
 * each degraded result, and cleans it up if the monitor was cancelled.
 */
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "common/privilege.h"
#include "common/program.h"
#include "resource/agent.h"
#include "standby/standby.h"

#ifndef VOUCH_CRM_RESOURCE
#define VOUCH_CRM_RESOURCE "/usr/sbin/crm_resource"
#endif

enum {
	RECORDED_MS = 2000,
	SILENCE_MS = 15000, /* without a degraded result, before each check */
	QUERY_MS = 10000,
	/* A promotion follows a cancellation, and should not be disturbed. */
	CANCELLED_CHECKS = 2,
	/* The history is missing for a moment when a new DC is elected. */
	ABSENT_CHECKS = 3,
};

static enum ocf_exitcode result_clean(const struct agent *agent,
				      const char *interval_ms)
{
	char resource[VOUCH_NAME_SIZE + 16], node[VOUCH_NAME_SIZE + 16],
		every[64];
	const char *const argv[] = {
		VOUCH_CRM_RESOURCE,    "--cleanup", resource, node,
		"--operation=monitor", every,	    NULL
	};
	const struct vouch_program program = { .argv = argv, .as_root = 1 };
	pid_t child;

	if (!VOUCH_FITS(resource, "--resource=%s", agent->config.name) ||
	    !VOUCH_FITS(node, "--node=%s", agent->config.node) ||
	    !VOUCH_FITS(every, "--interval=%sms", interval_ms))
		return PCMK_OCF_UNKNOWN_ERROR;
	return vouch__program_start(&program, &child) == 0 &&
			       vouch__program_await(child) == 0
		       ? PCMK_OCF_OK
		       : PCMK_OCF_UNKNOWN_ERROR;
}

/* The pause lets Pacemaker record the monitor's good result first. */
enum ocf_exitcode agent_tidy(struct agent *agent)
{
	const char *interval = agent_variable("OCF_RESKEY_CRM_meta_interval");

	vouch__pause(RECORDED_MS);
	return result_clean(agent, interval ? interval : "0");
}

/* --- a cancelled monitor --- */

/* Returns a socket that is bound or connected to the background action's
 * address, or -1. The address is abstract, because an unusable state directory
 * is one cause of a degraded result. */
static int socket_open(const struct agent *agent, int binds)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const struct sockaddr *const name = (const struct sockaddr *)&address;
	const int fd =
		socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	(void)snprintf(address.sun_path + 1, sizeof(address.sun_path) - 1,
		       "vouch/degraded/%s", agent->config.name);
	if (fd < 0 || (binds ? bind(fd, name, sizeof(address))
			     : connect(fd, name, sizeof(address))) == 0)
		return fd;
	(void)close(fd);
	return -1;
}

void agent_degraded_note(const struct agent *agent, enum ocf_exitcode found)
{
	int fd;

	if ((found != PCMK_OCF_DEGRADED &&
	     found != PCMK_OCF_DEGRADED_PROMOTED) ||
	    agent_is_probe())
		return;
	fd = socket_open(agent, 0);
	if (fd >= 0) {
		/* A full queue has told the same. */
		(void)send(fd, "", 1, 0);
		(void)close(fd);
	} else if (vouch__privilege_was_root(VOUCH_IGNORED) == VOUCH_OK) {
		agent_act_later("watch-degraded");
	}
}

/* Returns true if a monitor reports a degraded result soon. */
static int result_await(int fd)
{
	struct pollfd results = { .fd = fd, .events = POLLIN };
	char byte;

	return poll(&results, 1, SILENCE_MS) > 0 && recv(fd, &byte, 1, 0) >= 0;
}

/* In maintenance mode no monitor is meant to run. */
static int is_monitor_missing(struct vouch_context *context,
			      const struct vouch_cluster_node *own)
{
	enum vouch_answer managed = VOUCH_UNKNOWN;

	return own->degraded.may_be_cancelled &&
	       own->operations.in_flight == VOUCH_NO &&
	       own->operations.last != VOUCH_OP_NONE &&
	       context->cluster_ops->managed_observe(
		       context->cluster, vouch__deadline_in(QUERY_MS), &managed,
		       VOUCH_IGNORED) == VOUCH_OK &&
	       managed == VOUCH_YES;
}

/* Returns the interval of the cancelled monitor, or 0 once the degraded result
 * is gone. A monitor that runs reports within its interval and `timeout_ms`. */
static int cancellation_await(struct vouch_context *context, int fd,
			      int timeout_ms)
{
	int64_t silent_ms = 0;
	int cancelled = 0, absent = 0;

	while (absent < ABSENT_CHECKS) {
		struct vouch_cluster_node own;

		if (result_await(fd)) {
			silent_ms = cancelled = absent = 0;
			continue;
		}
		silent_ms += SILENCE_MS;
		own = vouch__peer_state(context, context->config->node,
					vouch__deadline_in(QUERY_MS), NULL);
		absent = own.degraded.interval_ms == 0 ? absent + 1 : 0;
		cancelled =
			is_monitor_missing(context, &own) ? cancelled + 1 : 0;
		if (cancelled >= CANCELLED_CHECKS &&
		    silent_ms - timeout_ms > own.degraded.interval_ms)
			return own.degraded.interval_ms;
	}
	return 0;
}

enum ocf_exitcode agent_watch_degraded(struct agent *agent)
{
	struct vouch_context context = { .config = &agent->config };
	struct vouch_error error = { 0 };
	char interval[16];
	int fd, interval_ms = 0;

	if (agent_cluster_open(agent, &context, &error) != VOUCH_OK) {
		agent_log(error.text);
		return agent_code(&error);
	}
	fd = socket_open(agent, 1);
	if (fd >= 0) {
		interval_ms = cancellation_await(
			&context, fd, vouch__deadline_left_ms(agent->deadline));
		(void)close(fd);
	}
	context.cluster_ops->close(context.cluster);
	if (interval_ms == 0)
		return PCMK_OCF_OK;
	agent_log("Pacemaker has not restarted the monitor of this server, "
		  "because its last result was degraded. The agent cleans up "
		  "that result (P6-F3)");
	VOUCH_PRINT(interval, "%d", interval_ms);
	return result_clean(agent, interval);
}
