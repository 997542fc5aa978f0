/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file finds the agent behind the guard, and runs it. Each start records
 * that agent's name. When the guard is removed, its parameter may be gone
 * before the last demotion and stop, and a failed stop would have a healthy
 * node fenced.
 */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <crm/services.h>

#include "agents/guard/guard.h"
#include "common/json.h"
#include "common/program.h"
#include "storage/state_file.h"

#define DEFAULT_ROOT "/usr/lib/ocf"

enum { PAUSE_MS = 50 };

/* Where an agent takes options for the server. */
static const struct known {
	const char *name, *parameter;
	int in_quotes;
} known[] = {
	{ "heartbeat:pgsqlms", "OCF_RESKEY_start_opts", 0 },
	{ "heartbeat:pgsql", "OCF_RESKEY_start_opt", 1 },
};

static const struct known *known_find(const char *name)
{
	VOUCH_EACH (one, known, VOUCH_COUNT(known))
		if (strcmp(one->name, name) == 0)
			return one;
	return NULL;
}

static enum vouch_error_code bad(struct vouch_error *error, const char *why)
{
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"parameter 'agent' %s. An example of a valid "
				"value is heartbeat:pgsqlms",
				why);
}

/* Accepts a name that is no path, and that does not begin with a dot. */
static int part_take(char *part, const char *text, size_t length)
{
	if (length == 0 || length >= VOUCH_NAME_SIZE || text[0] == '.' ||
	    text[0] == '-' || strspn(text, VOUCH_ALPHANUMERIC "._-") < length)
		return 0;
	memcpy(part, text, length);
	part[length] = '\0';
	return 1;
}

/* Whoever can write the program, or a directory above it, could run anything as
 * root. */
static enum vouch_error_code trust(const char *path, mode_t kind,
				   struct vouch_error *error)
{
	struct stat seen;

	if (lstat(path, &seen) != 0)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter 'agent': %s: %m", path);
	if ((seen.st_mode & S_IFMT) != kind || seen.st_uid != 0 ||
	    (seen.st_mode & 022) != 0 || (seen.st_mode & 0100) == 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'agent': %s must be a %s that is owned by "
			"root, executable, and writable only by root",
			path, kind == S_IFDIR ? "directory" : "program");
	return VOUCH_OK;
}

static enum vouch_error_code path_make(struct wrapped *wrapped,
				       struct vouch_error *error)
{
	const char *root = getenv("OCF_ROOT");
	char directory[PATH_MAX - VOUCH_NAME_SIZE];

	if (!root || root[0] == '\0')
		root = DEFAULT_ROOT;
	if (root[0] != '/' || strstr(root, "..") ||
	    snprintf(directory, sizeof(directory), "%s/resource.d", root) >=
		    (int)sizeof(directory) - VOUCH_NAME_SIZE)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"OCF_ROOT is not a valid directory for "
					"resource agents");
	VOUCH_TRY(trust(directory, S_IFDIR, error));
	VOUCH_TRY(VOUCH_BUILD(directory, error, "%s/resource.d/%s", root,
			      wrapped->provider));
	VOUCH_TRY(VOUCH_BUILD(wrapped->path, error, "%s/%s", directory,
			      wrapped->type));
	VOUCH_TRY(trust(directory, S_IFDIR, error));
	return trust(wrapped->path, S_IFREG, error);
}

enum vouch_error_code wrapped_find(struct wrapped *wrapped, const char *name,
				   struct vouch_error *error)
{
	const char *colon = name ? strchr(name, ':') : NULL;

	memset(wrapped, 0, sizeof(*wrapped));
	wrapped->code = GUARD_NEVER_RAN;
	if (!name || name[0] == '\0')
		return bad(error, "is missing");
	if (!colon ||
	    !part_take(wrapped->provider, name, (size_t)(colon - name)) ||
	    !part_take(wrapped->type, colon + 1, strlen(colon + 1)))
		return bad(error, "is not in the form PROVIDER:TYPE");
	if (strcmp(wrapped->provider, "vouch") == 0)
		return bad(error, "names one of vouch's own agents, which need "
				  "no guard");
	if (known_find(name)) {
		wrapped->options_parameter = known_find(name)->parameter;
		wrapped->options_in_quotes = known_find(name)->in_quotes;
	}
	wrapped->is_named = 1;
	return path_make(wrapped, error);
}

/* The agent runs as root, as under Pacemaker. It dies with the guard, because
 * no promotion may continue without the process that completes it (P6-F2).
 * What it starts for its resource stays, as under Pacemaker. */
static int program_start(const struct wrapped *wrapped, const char *action,
			 int output, int words, pid_t *child)
{
	char provider[VOUCH_NAME_SIZE + 32], type[VOUCH_NAME_SIZE + 32];
	const char *const changes[] = { GUARD_PARAMETER_AGENT,
					GUARD_PARAMETER_CONFIG, provider, type,
					NULL };
	const char *const argv[] = { wrapped->path, action, NULL };
	const struct vouch_program program = {
		.argv = argv,
		.changes = changes,
		.as_root = 1,
		.input = VOUCH_STREAM_KEPT,
		.output = output,
		.errors = words,
		.remains = VOUCH_LEAVES_DAEMONS,
		.exit_unable = PCMK_OCF_NOT_INSTALLED,
	};

	VOUCH_PRINT(provider, "OCF_RESOURCE_PROVIDER=%s", wrapped->provider);
	VOUCH_PRINT(type, "OCF_RESOURCE_TYPE=%s", wrapped->type);
	return vouch__program_start(&program, child);
}

enum vouch_error_code wrapped_begin(struct wrapped *wrapped, const char *action,
				    int output, struct wrapped_run *run,
				    struct vouch_error *error)
{
	int ends[2], failure;

	memset(run, 0, sizeof(*run));
	run->began_ms = vouch__clock_steady_ms();
	wrapped->late_ms = 0;
	wrapped->code = GUARD_NEVER_RAN;
	wrapped->reason[0] = '\0';
	if (pipe2(ends, O_CLOEXEC) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not create pipe: %m");
	(void)fflush(NULL);
	failure = program_start(wrapped, action, output, ends[1], &run->child);
	(void)close(ends[1]);
	run->words = ends[0];
	if (failure == 0)
		return VOUCH_OK;
	(void)close(ends[0]);
	return vouch__error_set(error, VOUCH_E_MEMORY,
				"could not execute %s: %s", wrapped->path,
				strerror(failure));
}

/* Passes the output on, and keeps the exit reason that Pacemaker would show. */
static void words_take(struct wrapped *wrapped, struct wrapped_run *run,
		       const char *text, ssize_t length)
{
	static const char prefix[] = PCMK_OCF_REASON_PREFIX;

	if (write(2, text, (size_t)length) < 0)
		return; /* nobody listens */
	for (ssize_t i = 0; i < length; i++) {
		if (text[i] != '\n') {
			if (run->length + 1 < sizeof(run->line))
				run->line[run->length++] = text[i];
			continue;
		}
		run->line[run->length] = '\0';
		if (strncmp(run->line, prefix, sizeof(prefix) - 1) == 0)
			(void)snprintf(wrapped->reason, GUARD_REASON_SIZE, "%s",
				       run->line + sizeof(prefix) - 1);
		run->length = 0;
	}
}

/* A server that the agent has started may keep the pipe open forever. So the
 * agent's exit counts, and not the end of the file. */
static int words_read(struct wrapped *wrapped, struct wrapped_run *run,
		      int wait_ms)
{
	struct pollfd watched = { .fd = run->words, .events = POLLIN };
	char text[4096];
	ssize_t got;

	if (poll(&watched, 1, wait_ms) <= 0 || (watched.revents & POLLIN) == 0)
		return 0;
	got = read(run->words, text, sizeof(text));
	if (got <= 0)
		return 0;
	words_take(wrapped, run, text, got);
	return 1;
}

int wrapped_has_ended(struct wrapped *wrapped, struct wrapped_run *run,
		      int wait_ms)
{
	int status = 0;
	pid_t ended;

	(void)words_read(wrapped, run, wait_ms);
	ended = waitpid(run->child, &status, WNOHANG);
	if (ended == 0 || (ended < 0 && errno == EINTR))
		return 0;
	while (words_read(wrapped, run, 0))
		;
	(void)close(run->words);
	wrapped->code = ended == run->child && WIFEXITED(status)
				? WEXITSTATUS(status)
				: PCMK_OCF_UNKNOWN_ERROR;
	return 1;
}

void wrapped_kill(struct wrapped *wrapped, struct wrapped_run *run)
{
	vouch__program_kill(run->child);
	while (!wrapped_has_ended(wrapped, run, PAUSE_MS))
		;
	wrapped->late_ms = vouch__clock_steady_ms() - run->began_ms;
}

enum vouch_error_code wrapped_late(struct wrapped *wrapped, const char *action,
				   const char *more, struct vouch_error *error)
{
	VOUCH_PRINT(wrapped->reason,
		    "%s:%s timed out: %s was terminated after %.1f s%s",
		    wrapped->provider, wrapped->type, action,
		    (double)wrapped->late_ms / 1000, more);
	return vouch__error_set(error, VOUCH_E_TIMEOUT, "%s", wrapped->reason);
}

enum vouch_error_code wrapped_act(struct wrapped *wrapped, const char *action,
				  int output, struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	struct wrapped_run run;

	VOUCH_TRY(wrapped_begin(wrapped, action, output, &run, error));
	while (!wrapped_has_ended(wrapped, &run, PAUSE_MS)) {
		if (vouch__deadline_left_ms(deadline) > 0)
			continue;
		wrapped_kill(wrapped, &run);
		return wrapped_late(wrapped, action, "", error);
	}
	return VOUCH_OK;
}

static const char KEY[] = "agent";

void guard_agent_note(const struct vouch_config *config,
		      const struct wrapped *wrapped)
{
	char name[GUARD_AGENT_SIZE];

	VOUCH_PRINT(name, "%s:%s", wrapped->provider, wrapped->type);
	if (vouch__state_note(config, VOUCH_FILE_GUARDED, KEY, name,
			      VOUCH_IGNORED) != VOUCH_OK)
		agent_log("could not record the name of the wrapped agent. Do "
			  "not change the parameter 'agent' until the guard "
			  "has stopped");
}

const char *guard_agent_name(const struct vouch_config *config,
			     const char *action, char noted[GUARD_AGENT_SIZE])
{
	const char *given = getenv(GUARD_PARAMETER_AGENT);
	VOUCH_OWNED_JSON(json) = NULL;

	if ((given && given[0] != '\0') || !agent_only_stops_or_checks(action))
		return given;
	/* The database's user can write the note, and root runs the agent. */
	if (vouch__state_read(config, VOUCH_FILE_GUARDED, &json,
			      VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__json_get_text(json, KEY, noted, GUARD_AGENT_SIZE,
				 VOUCH_IGNORED) == VOUCH_OK &&
	    known_find(noted))
		given = noted;
	return given;
}
