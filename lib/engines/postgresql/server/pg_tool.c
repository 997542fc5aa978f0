/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <fcntl.h>
#include <poll.h>

#include "common/program.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/service/service.h"

/* A line is truncated only where it is too long for a path anyway. People see
 * its first MESSAGE_SIZE bytes. */
enum { LINE_SIZE = VOUCH_PATH_SIZE + 1, MESSAGE_SIZE = 256 };

/* A session of its own: the tool has no terminal that it could write into or push
 * characters into, which root's shell would then read. */
static int tool_begin(const struct vouch_config *config,
		      const char *const *argv, int is_like_server, int words,
		      pid_t *child)
{
	static const char *const environment[] = {
		"PATH=/usr/local/bin:/usr/bin:/bin", "LC_ALL=C.UTF-8", NULL
	};
	const struct vouch_program program = {
		.argv = argv,
		.environment = environment,
		.owner = config,
		.prepare = is_like_server ? vouch__pg_shell_prepare : NULL,
		.output = words,
		.errors = words,
		.has_session = 1,
		.dies_by = SIGTERM,
	};

	return vouch__program_start(&program, child);
}

/* --- its words ------------------------------------------------------------------ */

struct words {
	char line[LINE_SIZE];
	char last[LINE_SIZE];
	size_t length;
	vouch_pg_hear *hear;
	void *data;
};

/* Progress ends in a carriage return, everything else in a newline. */
static void words_take(struct words *words, const char *text, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		if (text[i] != '\n' && text[i] != '\r') {
			if (words->length + 1 < LINE_SIZE)
				words->line[words->length++] =
					(unsigned char)text[i] < 0x20 ? ' ' :
									text[i];
			continue;
		}
		words->line[words->length] = '\0';
		if (strspn(words->line, " ") < words->length) {
			/* Notes about the cleanup follow a full disk's error. */
			if (!strstr(words->last, VOUCH_PG_NO_SPACE))
				memcpy(words->last, words->line, LINE_SIZE);
			if (words->hear != NULL)
				words->hear(words->data, words->line);
		}
		words->length = 0;
	}
}

/* Until the tool has closed its end; 0 when the deadline came first. */
static int words_read(int fd, struct vouch_deadline deadline, struct words *words)
{
	struct pollfd watched = { .fd = fd, .events = POLLIN };
	char text[4096];

	for (;;) {
		int left = vouch__deadline_left_ms(deadline);
		ssize_t got;

		if (left == 0)
			return 0;
		if (poll(&watched, 1, left) <= 0)
			continue;
		got = read(fd, text, sizeof(text));
		if (got < 0 && errno == EINTR)
			continue;
		if (got <= 0)
			break;
		words_take(words, text, (size_t)got);
	}
	words_take(words, "\n", 1);
	return 1;
}

static enum vouch_error_code
tool_listen(const struct vouch_config *config, const char *const *argv,
	    int is_like_server, struct vouch_deadline deadline,
	    vouch_pg_hear *hear, void *data, struct vouch_error *error)
{
	struct words words = { .hear = hear, .data = data };
	int ends[2], failure, in_time, status;
	pid_t child;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not create a pipe: %m");
	failure = tool_begin(config, argv, is_like_server, ends[1], &child);
	close(ends[1]);
	if (failure != 0) {
		close(ends[0]);
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not execute %s as the "
					"PostgreSQL system user: %s",
					argv[0], strerror(failure));
	}
	in_time = words_read(ends[0], deadline, &words);
	close(ends[0]);
	/* A tool may close its output, and still not exit. */
	status = vouch__program_end(child, deadline);
	if (!in_time || (status != 0 && vouch__deadline_left_ms(deadline) == 0))
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"%s timed out, and was terminated",
					argv[0]);
	return status == 0 ? VOUCH_OK
			   : vouch__error_set(error, VOUCH_E_ENGINE,
					      "%s failed: %.*s", argv[0],
					      MESSAGE_SIZE - 1,
					      words.last[0] != '\0'
						      ? words.last
						      : "no error message");
}

enum vouch_error_code
vouch__pg_tool_listen(const struct vouch_config *config,
		      const char *const *argv, struct vouch_deadline deadline,
		      vouch_pg_hear *hear, void *data,
		      struct vouch_error *error)
{
	return tool_listen(config, argv, 0, deadline, hear, data, error);
}

enum vouch_error_code
vouch__pg_shell_listen(const struct vouch_config *config,
		       const char *const *argv, struct vouch_deadline deadline,
		       vouch_pg_hear *hear, void *data,
		       struct vouch_error *error)
{
	return tool_listen(config, argv, 1, deadline, hear, data, error);
}

static void line_tell(void *tell, const char *line)
{
	char message[MESSAGE_SIZE];

	VOUCH_PRINT(message, "%.*s", MESSAGE_SIZE - 1, line);
	(*(vouch_tell **)tell)(message);
}

enum vouch_error_code vouch__pg_tool_run(const struct vouch_config *config,
					 const char *const *argv,
					 struct vouch_deadline deadline,
					 vouch_tell *tell,
					 struct vouch_error *error)
{
	return vouch__pg_tool_listen(config, argv, deadline,
				     tell ? line_tell : NULL, &tell, error);
}

static void line_keep(void *last, const char *line)
{
	memcpy(last, line, strlen(line) + 1);
}

enum vouch_error_code vouch__pg_tool_ask(const struct vouch_config *config,
					 const char *const *argv,
					 struct vouch_deadline deadline,
					 char line[VOUCH_PATH_SIZE],
					 struct vouch_error *error)
{
	char last[LINE_SIZE] = "";
	const enum vouch_error_code code = vouch__pg_tool_listen(
		config, argv, deadline, line_keep, last, error);
	const enum vouch_error_code copied =
		vouch__build(line, VOUCH_PATH_SIZE,
			     code == VOUCH_OK ? error : NULL, "%s", last);

	return code == VOUCH_OK ? copied : code;
}
