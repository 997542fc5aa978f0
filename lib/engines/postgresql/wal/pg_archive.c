/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file runs restore_command in place of the server: to check the WAL
 * archive, and to complete a base backup that was restored without WAL. */
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

enum { FETCH_MS = 10000, FILE_SIZE = 48, RESTORE_SIZE = 8192 };
enum { SLOW_MS = 30000, SEGMENT_HEADER = 40 };

/* $1 is the data directory, $2 the command, and $3 the file that it writes.
 * $4 is the requested file, and $5 the size of a segment. The command's output
 * is discarded, since it may contain a secret. */
static const char script[] =
	"cd \"$1\" || exit; trap 'rm -f \"$3\"; exit 1' TERM;"
	"sh -c \"$2\" >/dev/null 2>&1; status=$?;"
	"if [ $status = 0 ] && [ -e \"$3\" ]; then echo found;"
	"cmp -s \"$3\" \"pg_wal/$4\";"
	"case $? in 1) echo differs;; 126|127) echo broken;; esac;"
	"[ ${#4} != 24 ] || [ $(wc -c <\"$3\") = $5 ] || echo differs;"
	"elif [ $status = 126 ] || [ $status = 127 ]; then echo broken; fi;"
	"rm -f \"$3\"";

static void hear(void *data, const char *line)
{
	enum vouch_archive_state *heard = data;

	if (strcmp(line, "found") == 0)
		*heard = VOUCH_ARCHIVE_STRAY;
	else if (strcmp(line, "differs") == 0)
		*heard = VOUCH_ARCHIVE_COLLISION;
	else if (strcmp(line, "broken") == 0)
		*heard = VOUCH_ARCHIVE_BROKEN;
}

/* The caller frees it. With %r at the very beginning a command that also cleans
 * up removes nothing. */
static char *command_fill(const char *command, const char *file,
			  const char *path)
{
	VOUCH_TEXT_STREAM(out, text);

	for (const char *at = command; *at != '\0'; at++) {
		const char *value = at[0] != '%'   ? NULL
				    : at[1] == 'f' ? file
				    : at[1] == 'p' ? path
				    : at[1] == 'r' ? "000000000000000000000000"
				    : at[1] == '%' ? "%"
						   : NULL;

		if (value != NULL) {
			fputs(value, out);
			at++;
		} else {
			fputc(*at, out);
		}
	}
	return vouch__stream_finish(out, &text);
}

enum vouch_archive_state
vouch__pg_archive_ask(const struct vouch_config *config, const char *command,
		      const char *file, struct vouch_deadline deadline)
{
	struct vouch_pg_control control;
	char path[FILE_SIZE], size[16] = "0", configured[RESTORE_SIZE];
	const char *argv[] = { "/bin/sh", "-c", script, "sh", config->pgdata,
			       NULL,	  path, file,	size, NULL };
	enum vouch_archive_state heard = VOUCH_ARCHIVE_NOTHING;
	VOUCH_OWNED_TEXT(filled) = NULL;

	if (!command &&
	    (!vouch__pg_is_configured(config, "restore_command") ||
	     !vouch__pg_configured_text(config, "restore_command", deadline,
					configured, sizeof(configured))))
		return VOUCH_ARCHIVE_NOTHING;
	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) == VOUCH_OK)
		VOUCH_PRINT(size, "%u", control.segment_size);
	VOUCH_PRINT(path, "pg_wal/vouch-asked.%ld", (long)getpid());
	argv[5] = filled =
		command_fill(command ? command : configured, file, path);
	if (filled != NULL &&
	    vouch__pg_shell_listen(config, argv, deadline, hear, &heard,
				   VOUCH_IGNORED) == VOUCH_E_TIMEOUT) {
		/* The script was killed, and could not remove the file. */
		(void)!vouch__pg_file_remove(config, path, VOUCH_IGNORED);
		heard = VOUCH_ARCHIVE_SILENT;
	}
	return heard;
}

static int is_found(enum vouch_archive_state state)
{
	return state == VOUCH_ARCHIVE_STRAY || state == VOUCH_ARCHIVE_COLLISION;
}

/* restore_command fails alike for a missing file and an unreadable archive. So
 * a failure shows absence only between two fetches of a known file (P6-S2). The
 * history file is much smaller than a segment, but a young archive lacks it. */
enum vouch_answer vouch__pg_archive_has(const struct vouch_config *config,
					const char *command, const char *file,
					uint32_t timeline, const char *known,
					struct vouch_deadline deadline)
{
	enum vouch_archive_state state;
	char history[FILE_SIZE];

	VOUCH_PRINT(history, "%08X.history", timeline);
	if (is_found(vouch__pg_archive_ask(config, command, history, deadline)))
		known = history;
	else if (!is_found(vouch__pg_archive_ask(config, command, known,
						 deadline)))
		return VOUCH_UNKNOWN;
	state = vouch__pg_archive_ask(config, command, file, deadline);
	if (state != VOUCH_ARCHIVE_NOTHING)
		return is_found(state) ? VOUCH_YES : VOUCH_UNKNOWN;
	return is_found(vouch__pg_archive_ask(config, command, known, deadline))
		       ? VOUCH_NO
		       : VOUCH_UNKNOWN;
}

int vouch__pg_archive_may_continue(const struct vouch_config *config,
				   uint32_t timeline, uint64_t lsn)
{
	char names[2][VOUCH_PG_SEGMENT_NAME_SIZE];
	struct vouch_pg_control control;

	if (!vouch__pg_is_configured(config, "restore_command") ||
	    vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	for (uint32_t i = 0; i < 2; i++)
		vouch__pg_segment_name(timeline, lsn / control.segment_size - i,
				       control.segment_size, names[i]);
	return vouch__pg_archive_has(config, NULL, names[0], timeline, names[1],
				     vouch__deadline_in(FETCH_MS)) != VOUCH_NO;
}

/* With an archive, the checkpoint of a clean shutdown begins a new segment. */
int vouch__pg_recovery_finds(const struct vouch_config *config,
			     struct vouch_stretch *wal, char *segment)
{
	struct vouch_pg_control control;
	char path[VOUCH_NAME_SIZE];

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (wal->end % control.segment_size == SEGMENT_HEADER)
		wal->end -= SEGMENT_HEADER;
	vouch__pg_segment_name(wal->timeline,
			       (wal->end - 1) / control.segment_size,
			       control.segment_size, segment);
	return (VOUCH_FITS(path, "pg_wal/%s", segment) &&
		vouch__pg_file_exists(config, path)) ||
	       vouch__pg_archive_ask(config, NULL, segment,
				     vouch__deadline_in(SLOW_MS)) ==
		       VOUCH_ARCHIVE_STRAY;
}

/* Runs the restore command, and keeps the file in pg_wal. Returns false if the
 * archive lacks it. */
static int archive_fetch(const struct vouch_config *config, const char *command,
			 const char *file, struct vouch_deadline deadline)
{
	/* $4 the file's name in the end, which it has only when it is whole. */
	static const char keeps[] =
		"cd \"$1\" && rm -f \"$3\" && sh -c \"$2\" >/dev/null 2>&1 &&"
		"sync \"$3\" && mv \"$3\" \"pg_wal/$4\" && sync pg_wal";
	static const char path[] = "pg_wal/vouch-fetched";
	VOUCH_OWNED_TEXT(filled) = command_fill(command, file, path);
	const char *const argv[] = { "/bin/sh", "-c",		keeps,
				     "sh",	config->pgdata, filled,
				     path,	file,		NULL };

	return filled != NULL &&
	       vouch__pg_shell_listen(config, argv, deadline, NULL, NULL,
				      VOUCH_IGNORED) == VOUCH_OK;
}

/* A server without the agent's restore_command keeps a fetched file. A
 * server that is on that timeline itself has diverged, which is reported
 * elsewhere. */
static int has_copy(const struct vouch_config *config, uint32_t timeline,
		    const char *file)
{
	char name[VOUCH_NAME_SIZE + 8], byte;
	struct vouch_pg_control control;
	size_t length;

	return VOUCH_FITS(name, "pg_wal/%s", file) &&
	       vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       control.checkpoint_timeline <= timeline &&
	       control.min_recovery_timeline <= timeline &&
	       vouch__pg_file_read(config, name, &byte, 1, &length,
				   VOUCH_IGNORED) == VOUCH_OK;
}

void vouch__pg_archive_observe(const struct vouch_config *config,
			       uint32_t timeline,
			       struct vouch_deadline deadline,
			       struct vouch_archive *archive)
{
	struct vouch_archive own = { 0 };
	VOUCH_PG_RESULT(result);

	memset(archive, 0, sizeof(*archive));
	VOUCH_PRINT(archive->file, "%08X.history", timeline + 1);
	if (has_copy(config, timeline, archive->file)) {
		archive->state = VOUCH_ARCHIVE_FETCHED;
		return;
	}
	if (vouch__pg_ask(config, NULL, "SELECT " VOUCH_PG_NEXT_RESTORE_COMMAND,
			  deadline, &result, NULL) != VOUCH_OK)
		return;
	/* With less time than that, a good command might pass for silent. */
	if (PQgetlength(result, 0, 0) == 0 ||
	    vouch__deadline_left_ms(deadline) < FETCH_MS)
		return;
	archive->state = vouch__pg_archive_ask(config, PQgetvalue(result, 0, 0),
					       archive->file,
					       vouch__deadline_in(FETCH_MS));
	VOUCH_PRINT(own.file, "%08X.history", timeline);
	if (archive->state <= VOUCH_ARCHIVE_STRAY && timeline > 1)
		own.state = vouch__pg_archive_ask(
			config, PQgetvalue(result, 0, 0), own.file,
			vouch__deadline_within(deadline, FETCH_MS));
	if (own.state == VOUCH_ARCHIVE_COLLISION)
		*archive = own;
}

/* --- A base backup without WAL --- */

/*
 * A backup tool may restore a data directory with an empty pg_wal, and rely
 * on restore_command. No server is started before the end of its WAL is
 * known (P6-S1). So vouch fetches what the server would fetch first: the
 * history of the backup's timeline, and the segment with its checkpoint.
 */

enum { COMMAND_SIZE = 8192, WAL_NAME_SIZE = VOUCH_PG_SEGMENT_NAME_SIZE };

struct backup {
	const struct vouch_config *config;
	struct vouch_deadline deadline;
	vouch_tell *report;
	struct vouch_pg_control control;
	struct vouch_timelines history;
	char file[WAL_NAME_SIZE]; /* the file that is needed next */
};

static void taken_report(const struct backup *it, const char *source)
{
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "the data directory is a base backup without WAL, so %s "
		    "was fetched from %s",
		    it->file, source);
	it->report(text);
}

static int archive_take(const struct backup *it)
{
	char command[COMMAND_SIZE];

	if (!vouch__pg_configured_text(it->config, "restore_command",
				       it->deadline, command,
				       sizeof(command)) ||
	    command[0] == '\0' ||
	    !archive_fetch(it->config, command, it->file, it->deadline))
		return 0;
	taken_report(it, "the WAL archive");
	return 1;
}

static int is_same_system(const struct backup *it, PGconn *connection,
			  struct vouch_deadline deadline)
{
	uint64_t system_id = 0;
	VOUCH_PG_RESULT(result);

	if (vouch__pg_select(connection, "IDENTIFY_SYSTEM", deadline, &result,
			     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	(void)vouch__pg_value_u64(result, 0, 0, &system_id);
	return system_id == it->control.system_id;
}

static int history_keep(struct backup *it, uint32_t timeline,
			const PGresult *result)
{
	char name[WAL_NAME_SIZE + 8];

	VOUCH_PG_JOIN(name, "pg_wal/", it->file);
	vouch__timelines_release(&it->history);
	return PQntuples(result) == 1 && PQnfields(result) == 2 &&
	       vouch__pg_history_parse(PQgetvalue(result, 0, 1),
				       (size_t)PQgetlength(result, 0, 1),
				       timeline, &it->history,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__pg_file_replace(it->config, name,
				      PQgetvalue(result, 0, 1),
				      VOUCH_IGNORED) == VOUCH_OK;
}

/* An archive that is younger than the timeline lacks its history. A standby
 * would fetch that from its primary too. It proves nothing, since the WAL is
 * compared byte by byte before this node follows anybody. */
static int member_take(struct backup *it, const struct vouch_member *member,
		       uint32_t timeline)
{
	const struct vouch_deadline deadline = vouch__deadline_within(
		it->deadline, it->config->probe_timeout_ms);
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);
	char command[48];

	if (strcmp(member->name, it->config->node) == 0 ||
	    vouch__pg_connect_member(it->config, member, deadline, &connection,
				     VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_PRINT(command, "TIMELINE_HISTORY %u", timeline);
	return is_same_system(it, connection, deadline) &&
	       vouch__pg_select(connection, command, deadline, &result,
				VOUCH_IGNORED) == VOUCH_OK &&
	       history_keep(it, timeline, result);
}

static enum vouch_error_code history_complete(struct backup *it,
					      struct vouch_error *error)
{
	const uint32_t timeline = vouch__pg_control_timeline(&it->control);
	enum vouch_error_code code = vouch__pg_history_read(
		it->config, timeline, &it->history, error);
	int is_taken;

	if (code != VOUCH_E_NOT_FOUND)
		return code;
	VOUCH_PRINT(it->file, "%08X.history", timeline);
	is_taken = archive_take(it);
	for (uint32_t i = 0; !is_taken && i < it->config->member_count; i++) {
		is_taken = member_take(it, &it->config->members[i], timeline);
		if (is_taken)
			taken_report(it, it->config->members[i].name);
	}
	vouch__timelines_release(&it->history);
	return vouch__pg_history_read(it->config, timeline, &it->history,
				      error);
}

static enum vouch_error_code checkpoint_read(const struct backup *it,
					     struct vouch_error *error)
{
	struct vouch_pg_record record;

	return vouch__pg_checkpoint_read(it->config, &it->control,
					 it->history.timeline, &record, error);
}

/* A segment in which a timeline begins has the name of that one. */
static void segment_name(struct backup *it, uint64_t segment)
{
	const uint64_t size = it->control.segment_size;

	vouch__pg_segment_name(
		vouch__pg_history_at(&it->history, (segment + 1) * size - 1),
		segment, size, it->file);
}

/* The record may reach into the next segment. No file that is there is
 * replaced: it may have what no archive has. */
static enum vouch_error_code checkpoint_complete(struct backup *it,
						 struct vouch_error *error)
{
	const uint64_t first =
		it->control.checkpoint / it->control.segment_size;
	enum vouch_error_code code = checkpoint_read(it, error);
	char name[WAL_NAME_SIZE + 8];

	for (uint64_t i = 0; i < 2 && code == VOUCH_E_NOT_FOUND; i++) {
		segment_name(it, first + i);
		if (vouch__pg_file_is_missing(
			    it->config,
			    VOUCH_PG_JOIN(name, "pg_wal/", it->file)) &&
		    !archive_take(it))
			break;
		code = checkpoint_read(it, error);
	}
	return code;
}

enum vouch_error_code
vouch__pg_backup_complete(const struct vouch_config *config,
			  struct vouch_deadline deadline, vouch_tell *report,
			  struct vouch_error *error)
{
	struct backup it = { .config = config,
			     .deadline = deadline,
			     .report = report };
	struct vouch_error found = { 0 };
	enum vouch_error_code code;

	/* Other problems of the data directory are reported by whoever reads
	 * it. */
	if (vouch__pg_file_is_missing(config, "backup_label") ||
	    vouch__pg_control_read(config, &it.control, &found) != VOUCH_OK)
		return VOUCH_OK;
	code = history_complete(&it, &found);
	if (code == VOUCH_OK)
		code = checkpoint_complete(&it, &found);
	vouch__timelines_release(&it.history);
	if (code != VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the backup lacks WAL file %s. Set a "
				"restore_command that fetches it, or run: "
				"vouch rejoin --method=copy",
				it.file);
}
