/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds and runs the administrator's hooks. */
#include "common/hooks.h"

#include <fnmatch.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/program.h"

enum { STEP_MS = 2, OUTPUT_SIZE = 300, VARIABLES = 6 };

/* Whoever can write a directory on the path can replace the hook. */
static enum vouch_error_code owners_check(const char *path,
					  struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(real) = realpath(path, NULL);
	struct stat seen;

	if (!real)
		return vouch__error_set(error, VOUCH_E_IO, "%m");
	for (char *end; (end = strrchr(real, '/')) != NULL; *end = '\0')
		if (stat(real, &seen) != 0 || seen.st_uid != 0 ||
		    (seen.st_mode & (S_IWGRP | S_IWOTH)))
			return vouch__error_set(
				error, VOUCH_E_PERMISSION,
				"a user other than root can change %s", real);
	return VOUCH_OK;
}

static enum vouch_error_code
hook_add(struct vouch_hooks *hooks, const char *name, struct vouch_error *error)
{
	char *path;
	struct stat seen;

	if (hooks->count == VOUCH_HOOKS_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"there are more than %d hooks",
					VOUCH_HOOKS_MAX);
	path = hooks->paths[hooks->count];
	VOUCH_TRY(vouch__build(path, VOUCH_PATH_SIZE, error, "%s/%s",
			       hooks->directory, name));
	VOUCH_TRY(owners_check(hooks->directory, error));
	VOUCH_TRY(owners_check(path, error));
	if (stat(path, &seen) != 0)
		return vouch__error_set(error, VOUCH_E_PERMISSION, "%m");
	if (!S_ISREG(seen.st_mode) || !(seen.st_mode & (S_IXGRP | S_IXOTH)))
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"the file is not executable");
	hooks->count++;
	return VOUCH_OK;
}

uint32_t vouch__hooks_find(const struct vouch_config *config,
			   struct vouch_hooks *hooks)
{
	struct vouch_error why = { 0 };

	memset(hooks, 0, sizeof(*hooks));
	if (VOUCH_BUILD(hooks->directory, &hooks->ignored,
			VOUCH_SYSCONFDIR "/%s.hooks", config->name) != VOUCH_OK)
		return 0;
	if (eaccess(hooks->directory, R_OK | X_OK) != 0 && errno == EACCES &&
	    eaccess(VOUCH_SYSCONFDIR, X_OK) == 0)
		(void)vouch__error_set(&hooks->ignored, VOUCH_E_PERMISSION,
				       "no hook is run: %s cannot read %s",
				       config->system_user, hooks->directory);
	VOUCH_EACH_ENTRY (entry, hooks->directory) {
		if (fnmatch("@(.*|*~|*.conf)", entry->d_name, FNM_EXTMATCH) &&
		    hook_add(hooks, entry->d_name, &why) != VOUCH_OK)
			(void)vouch__error_set(&hooks->ignored, why.code,
					       "the hook \"%s\" is not run: %s",
					       entry->d_name, why.text);
	}
	return hooks->count;
}

struct running {
	pid_t child;
	int output;
	int failure; /* the errno of the start */
};

static void hook_start(const struct vouch_config *config, const char *path,
		       const struct vouch_hook_event *event,
		       struct running *hook)
{
	const struct vouch_member *primary = event->primary;
	char set[VARIABLES][VOUCH_PATH_SIZE + 64];
	const char *const environment[] = { set[0], set[1], set[2],	set[3],
					    set[4], set[5], "LC_ALL=C", NULL };
	const char *const argv[] = { path, event->name, NULL };
	const int output = memfd_create("hook", MFD_CLOEXEC);
	const struct vouch_program program = { .argv = argv,
					       .environment = environment,
					       .owner = config,
					       .output = output,
					       .errors = output,
					       .has_session = 1,
					       .remains =
						       VOUCH_LEAVES_SERVERS };

	VOUCH_PRINT(set[0], "PATH=%s:/usr/local/bin:/usr/bin:/bin",
		    config->bindir);
	VOUCH_PRINT(set[1], "VOUCH_RESOURCE=%s", config->name);
	VOUCH_PRINT(set[2], "VOUCH_NODE=%s", config->node);
	VOUCH_PRINT(set[3], "VOUCH_PRIMARY=%s", primary ? primary->name : "");
	VOUCH_PRINT(set[4], "VOUCH_PRIMARY_HOST=%s",
		    primary ? primary->host : "");
	VOUCH_PRINT(set[5], "VOUCH_PRIMARY_PORT=%.0d",
		    primary ? primary->port : 0);
	hook->output = output;
	hook->failure = output < 0
				? errno
				: vouch__program_start(&program, &hook->child);
}

static enum vouch_error_code hook_await(const struct running *hook,
					const struct vouch_hook_event *event,
					struct vouch_error *error)
{
	struct pollfd interrupt = { .fd = event->interrupt > 0
						  ? event->interrupt
						  : -1,
				    .events = POLLIN };
	int status = -1;

	if (hook->failure != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not start: %s",
					strerror(hook->failure));
	while (waitpid(hook->child, &status, WNOHANG) == 0) {
		if (poll(&interrupt, 1, 0) <= 0 &&
		    vouch__wait(event->deadline, STEP_MS))
			continue;
		(void)vouch__program_end(hook->child, vouch__deadline_in(0));
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"did not finish in time");
	}
	if (status == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE, "failed with %s %d",
				WIFEXITED(status) ? "exit code" : "signal",
				WIFEXITED(status) ? WEXITSTATUS(status)
						  : WTERMSIG(status));
}

static void failure_log(const char *path, const char *event, int output,
			const char *why)
{
	char text[OUTPUT_SIZE] = "";
	const int has_text = pread(output, text, sizeof(text) - 1, 0) > 0;
	struct vouch_error line = { 0 };

	(void)vouch__error_set(&line, VOUCH_E_STATE,
			       "the hook \"%s %s\" %s%s%s", path, event, why,
			       has_text ? ": " : "", text);
	vouch__log(LOG_WARNING, "%s", line.text);
}

void vouch__hooks_run(const struct vouch_config *config,
		      struct vouch_hooks *hooks,
		      const struct vouch_hook_event *event)
{
	struct running running[VOUCH_HOOKS_MAX] = { 0 };
	struct vouch_error why = { 0 };
	const uint32_t count = hooks->count;

	for (uint32_t i = 0; i < count; i++)
		hook_start(config, hooks->paths[i], event, &running[i]);
	hooks->count = 0;
	for (uint32_t i = 0; i < count; i++) {
		if (hook_await(&running[i], event, &why) != VOUCH_OK) {
			failure_log(hooks->paths[i], event->name,
				    running[i].output, why.text);
			VOUCH_PRINT(hooks->reasons[hooks->count], "%.60s",
				    why.text);
			memmove(hooks->paths[hooks->count++], hooks->paths[i],
				VOUCH_PATH_SIZE);
		}
		if (running[i].output >= 0)
			(void)close(running[i].output);
	}
}
