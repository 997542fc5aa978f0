/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file opens the server log, and finds in it why the server failed to
 * start or crashed. */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/json.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"

/* After a crash each refused client adds a line to the server log. */
enum { PIECE = 8192, CRASH_PIECE = 256 * 1024 };

/* Returns the text after `word`, without leading blanks. */
static const char *behind(const char *line, const char *word)
{
	const char *at = strstr(line, word);

	return at != NULL ? at + strlen(word) + strspn(at + strlen(word), " ")
			  : NULL;
}

static const char too_early[] = "the database system is ";

int vouch__pg_end_reason_find(char *text, char *line, size_t size)
{
	const char *why = NULL, *detail = NULL;
	char *rest = NULL;

	for (char *one = strtok_r(text, "\n", &rest); one != NULL;
	     one = strtok_r(NULL, "\n", &rest)) {
		const char *fatal = behind(one, "FATAL:");

		if (fatal == NULL)
			fatal = behind(one, "PANIC:");
		/* That error went to a client that connected too early. */
		if (fatal != NULL && vouch__starts_with(fatal, too_early))
			continue;
		if (fatal != NULL) {
			why = fatal;
			detail = NULL;
		} else if (why != NULL && detail == NULL) {
			detail = behind(one, "DETAIL:");
		}
	}
	if (why == NULL)
		return 0;
	(void)snprintf(line, size, "%.200s%s%.200s", why, detail ? ": " : "",
		       detail ? detail : "");
	return 1;
}

/* The end of a file, from `from` on; an empty text when there is nothing. */
static void piece_read(int fd, off_t from, char *text, size_t size)
{
	struct stat seen;
	ssize_t got = 0;

	if (fd >= 0 && fstat(fd, &seen) == 0 && S_ISREG(seen.st_mode) &&
	    seen.st_size > from) {
		off_t start = seen.st_size - (off_t)(size - 1);

		got = pread(fd, text, size - 1, start > from ? start : from);
	}
	text[got > 0 ? got : 0] = '\0';
}

/* The collector publishes the name of its file: "stderr
 * log/postgresql-Mon.log". */
static int collected_open(const struct vouch_config *config, const char *kind)
{
	char text[4 * VOUCH_PATH_SIZE], *name;
	VOUCH_OWNED_FD(directory) = -1;

	if (vouch__pg_text_read(config, "current_logfiles", text, sizeof(text),
				NULL) != VOUCH_OK)
		return -1;
	name = strstr(text, kind);
	if (name == NULL)
		return -1;
	name += strlen(kind);
	name[strcspn(name, "\n")] = '\0';
	if (vouch__pg_directory_open(config, &directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return -1;
	/* An absolute name is taken as it is. */
	return openat(directory, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
}

void vouch__pg_end_reason(const struct vouch_config *config, int log,
			  off_t from, char *line, size_t size)
{
	VOUCH_OWNED_FD(collected) = -1;
	char text[PIECE], *last;

	piece_read(log, from, text, PIECE);
	if (vouch__pg_end_reason_find(text, line, size))
		return;
	collected = collected_open(config, "stderr ");
	piece_read(collected, 0, text, PIECE);
	if (vouch__pg_end_reason_find(text, line, size))
		return;
	piece_read(log, from, text, PIECE);
	while ((last = strrchr(text, '\n')) != NULL && last[1] == '\0')
		*last = '\0';
	(void)snprintf(line, size, "%.300s",
		       text[0] == '\0' ? "no error was reported; see the "
					 "server log"
		       : last != NULL  ? last + 1
				       : text);
}

enum vouch_error_code vouch__pg_start_failed(const struct vouch_config *config,
					     int log, off_t from,
					     struct vouch_error *error)
{
	char line[420];

	vouch__pg_end_reason(config, log, from, line, sizeof(line));
	return vouch__error_set(error, VOUCH_E_ENGINE,
				"could not start PostgreSQL: %s", line);
}

/* Copies a log message as one harmless line. In a plain log a tab begins each
 * further line of a message. `is_quoted`: it is a field of csvlog or jsonlog.
 */
static void message_copy(const char *from, int is_quoted,
			 char line[VOUCH_TEXT_SIZE])
{
	size_t length = 0;

	for (; *from != '\0' && length < VOUCH_TEXT_SIZE - 1; from++) {
		if (is_quoted && from[1] == '"' &&
		    (*from == '"' || *from == '\\'))
			from++;
		else if (is_quoted ? *from == '"'
				   : *from == '\n' && *++from != '\t')
			break;
		line[length++] = (unsigned char)*from < ' ' ? ' ' : *from;
	}
	line[length] = '\0';
	/* The end may be part of a character, or the encoding may be another.
	 */
	for (int cut = 0;
	     cut < 3 && length == VOUCH_TEXT_SIZE - 1 - (size_t)cut &&
	     !vouch__text_is_utf8(line);
	     cut++)
		line[--length] = '\0';
	if (!vouch__text_is_utf8(line))
		for (char *at = line; *at != '\0'; at++)
			*at = (unsigned char)*at < 0x80 ? *at : '?';
	for (char *at = line; *at != '\0'; at++)
		if (((unsigned char)*at & 0xc0) != 0x80)
			memset(at, '?', vouch__unsafe_length(at));
}

static const char *last_find(const char *text, const char *words)
{
	const char *last = NULL;

	for (const char *at = text; (at = strstr(at, words)) != NULL; at++)
		last = at;
	return last;
}

int vouch__pg_crash_find(const char *text, char cause[VOUCH_TEXT_SIZE],
			 char statement[VOUCH_TEXT_SIZE])
{
	static const char running[] = "Failed process was running: ";
	const char *run = last_find(text, "starting PostgreSQL ");
	const char *at, *detail;

	cause[0] = statement[0] = '\0';
	/* Only the first process that fails in a run is logged as a crash. */
	text = run ? run : text;
	at = strstr(text, ") was terminated by signal ");
	detail = strstr(at ? at : text, running);
	if (at) {
		while (at > text && !strchr("\n\"", at[-1]) &&
		       (at - text < 3 || !vouch__starts_with(at - 3, ":  ")))
			at--;
		message_copy(at, at > text && at[-1] == '"', cause);
	}
	if (detail)
		message_copy(detail + strlen(running),
			     detail > text && detail[-1] == '"', statement);
	return at || detail;
}

void vouch__pg_crash_explain(const struct vouch_config *config,
			     char cause[VOUCH_TEXT_SIZE],
			     char statement[VOUCH_TEXT_SIZE])
{
	static const char *const kinds[] = { "stderr ", "csvlog ", "jsonlog " };
	VOUCH_OWNED_TEXT(text) = malloc(CRASH_PIECE);
	VOUCH_OWNED_FD(fd) = -1;

	cause[0] = statement[0] = '\0';
	for (size_t i = 0; fd < 0 && i < VOUCH_COUNT(kinds); i++)
		fd = collected_open(config, kinds[i]);
	if (fd < 0)
		fd = vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config,
					VOUCH_IGNORED);
	if (text) {
		piece_read(fd, 0, text, CRASH_PIECE);
		(void)vouch__pg_crash_find(text, cause, statement);
	}
}

/* --- The file of the server log --- */

/* A plain file only; a link is not followed, and a pipe is not waited for. */
static int file_open(int directory, const char *name)
{
	struct stat seen;
	const VOUCH_OWNED_FD(fd) =
		openat(directory, name,
		       O_RDWR | O_CREAT | O_APPEND | O_NOFOLLOW | O_NONBLOCK |
			       O_NOCTTY | O_CLOEXEC,
		       0600);

	if (fd < 0)
		return -1;
	if (fstat(fd, &seen) != 0 || !S_ISREG(seen.st_mode)) {
		errno = EINVAL;
		return -1;
	}
	/* The numbers below are for the server's own descriptors. */
	return fcntl(fd, F_DUPFD_CLOEXEC, 10);
}

/* Uses Debian's name for the server log if Debian's tools created the cluster,
 * so that the log file stays where it was. Otherwise uses the resource's
 * name. */
static void name_make(const struct vouch_config *config,
		      char (*name)[VOUCH_PATH_SIZE])
{
	const char *file = config->config_file;
	char stem[VOUCH_NAME_SIZE], major[4], cluster[64];
	int before = 0;

	if (sscanf(file, "/etc/postgresql/%3[0-9]/%63[^/]/%n", major, cluster,
		   &before) == 2 &&
	    before > 0 && strcmp(file + before, "postgresql.conf") == 0) {
		VOUCH_PG_JOIN3(stem, "postgresql-", major, "-");
		VOUCH_PG_JOIN3(*name, stem, cluster, ".log");
	} else {
		VOUCH_PG_JOIN(*name, config->name, ".log");
	}
}

static int system_open(const char *system, const struct vouch_config *config)
{
	char name[VOUCH_PATH_SIZE];
	VOUCH_OWNED_FD(directory) = -1;

	/* Root could write anywhere, and leave a file that the server's user
	 * cannot append to the next time. */
	if (geteuid() != config->uid)
		return -1;
	directory = open(system, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (directory < 0)
		return -1;
	name_make(config, &name);
	return file_open(directory, name);
}

/* One old log file is kept. A server without logging_collector writes here for
 * as long as it runs. */
static int own_open(const struct vouch_config *config,
		    struct vouch_error *error)
{
	struct stat seen;
	VOUCH_OWNED_FD(directory) = -1;
	int fd;

	if (vouch__pg_directory_open(config, &directory, error) != VOUCH_OK)
		return -1;
	if (fstatat(directory, VOUCH_PG_LOG, &seen, AT_SYMLINK_NOFOLLOW) == 0 &&
	    seen.st_size > VOUCH_PG_LOG_KEEP_BYTES)
		(void)renameat(directory, VOUCH_PG_LOG, directory,
			       VOUCH_PG_LOG ".1");
	fd = file_open(directory, VOUCH_PG_LOG);
	if (fd < 0)
		vouch__error_set(error, VOUCH_E_IO,
				 "could not open file %s/%s: %m",
				 config->pgdata, VOUCH_PG_LOG);
	return fd;
}

int vouch__pg_log_open(const char *system, const struct vouch_config *config,
		       struct vouch_error *error)
{
	int fd = system_open(system, config);

	return fd >= 0 ? fd : own_open(config, error);
}

void vouch__pg_log_path(const struct vouch_config *config, char *path,
			size_t size)
{
	char name[VOUCH_PATH_SIZE], whole[2 * VOUCH_PATH_SIZE];

	name_make(config, &name);
	if (eaccess(VOUCH_PG_SYSTEM_LOGS, W_OK | X_OK) == 0)
		VOUCH_PG_JOIN(whole, VOUCH_PG_SYSTEM_LOGS "/", name);
	else
		VOUCH_PG_JOIN(whole, config->pgdata, "/" VOUCH_PG_LOG);
	/* The path is only printed. If it does not fit, it is empty. */
	(void)!vouch__build(path, size, NULL, "%s", whole);
}
