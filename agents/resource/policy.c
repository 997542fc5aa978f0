/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The background action "policy" takes the steps that the administrator has
 * left to vouch. One such process works at a time. */
#include <fcntl.h>
#include <sys/file.h>

#include "commands/policies.h"
#include "common/privilege.h"
#include "resource/policy_start.h"
#include "storage/state_file.h"

/* The other process may be about to end without having seen the news. */
enum { TURN_MS = 2000, PAUSE_MS = 50 };

static enum vouch_error_code lock_open(const struct vouch_config *config,
				       int *fd, struct vouch_error *error)
{
	enum vouch_error_code code;
	int directory;

	VOUCH_TRY(vouch__privilege_lower(config, error));
	VOUCH_TRY(vouch__state_directory_open(config, &directory, error));
	code = vouch__state_file_open(
		config, directory,
		vouch__state_files[VOUCH_FILE_POLICY_LOCK].name,
		O_RDWR | O_CREAT, fd, error);
	(void)close(directory);
	return code;
}

static int turn_await(int fd)
{
	const struct vouch_deadline deadline = vouch__deadline_in(TURN_MS);

	while (flock(fd, LOCK_EX | LOCK_NB) != 0)
		if (!vouch__wait(deadline, PAUSE_MS))
			return 0;
	return 1;
}

enum ocf_exitcode agent_policy(struct agent *agent)
{
	VOUCH_LOCAL(struct vouch_call, call);
	struct vouch_error error = { 0 };
	int fd = -1;

	if (lock_open(&agent->config, &fd, &error) != VOUCH_OK)
		return agent_fail(&error);
	call->config = agent->config;
	call->reason = "";
	call->yes = 1;
	call->progress = call->warn = agent_log;
	if (turn_await(fd)) {
		if (agent_is_to_rejoin(agent))
			vouch__rejoin_by_policy(call);
		else if (agent_has_marker(agent))
			vouch__contract_by_policy(call);
	}
	(void)close(fd);
	return PCMK_OCF_OK;
}
