/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <sys/param.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/wal.h"

/* Earlier versions wrote only the comment, but Barman rejects a history file
 * without an entry. No timeline has the number 0. */
#define SKIPPED "# vouch has skipped this timeline.\n"
#define PLACEHOLDER SKIPPED "0\t0/0\tno parent\n"

enum { ARCHIVE_MS = 1500 };

struct names {
	char file[20], path[32], ready[48], done[48];
};

static struct names names_of(uint32_t timeline)
{
	struct names it;

	VOUCH_PRINT(it.file, "%08X.history", timeline);
	VOUCH_PG_JOIN(it.path, "pg_wal/", it.file);
	VOUCH_PG_JOIN3(it.ready, "pg_wal/archive_status/", it.file, ".ready");
	VOUCH_PG_JOIN3(it.done, "pg_wal/archive_status/", it.file, ".done");
	return it;
}

int vouch__pg_timeline_is_taken(const struct vouch_config *config,
				uint32_t timeline)
{
	return !vouch__pg_file_is_missing(config, names_of(timeline).path);
}

static int is_placeholder(const struct vouch_config *config, uint32_t timeline)
{
	return vouch__pg_file_is(config, names_of(timeline).path,
				 PLACEHOLDER) ||
	       vouch__pg_file_is(config, names_of(timeline).path, SKIPPED);
}

/* PostgreSQL syncs pg_wal when it creates the next timeline's files. */
static enum vouch_error_code file_add(const struct vouch_config *config,
				      uint32_t timeline, const char *text,
				      struct vouch_error *error)
{
	return vouch__pg_timeline_is_taken(config, timeline)
		       ? VOUCH_OK
		       : vouch__pg_file_replace(config, names_of(timeline).path,
						text, error);
}

enum vouch_error_code
vouch__pg_timeline_reserve(const struct vouch_config *config, uint32_t own,
			   uint32_t used, struct vouch_deadline deadline,
			   uint32_t *next, struct vouch_error *error)
{
	enum vouch_archive_state state;

	deadline = vouch__deadline_within(deadline, ARCHIVE_MS);
	for (*next = own + 1;; ++*next) {
		if (vouch__pg_timeline_is_taken(config, *next))
			continue;
		if (*next > used && (state = vouch__pg_archive_ask(
					     config, NULL, names_of(*next).file,
					     deadline)) != VOUCH_ARCHIVE_STRAY)
			break;
		vouch__log(LOG_NOTICE,
			   "P6-S2: the promotion skips timeline %u, which %s",
			   *next,
			   *next <= used ? "another node may have begun"
					 : "is already in the WAL archive");
		VOUCH_TRY(file_add(config, *next, PLACEHOLDER, error));
	}
	if (state != VOUCH_ARCHIVE_NOTHING)
		vouch__log(LOG_WARNING,
			   "P6-S2: could not check whether the WAL archive "
			   "already has timeline %u. Run: vouch doctor",
			   *next);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_placeholder_write(const struct vouch_config *config,
			    uint32_t timeline, struct vouch_error *error)
{
	return vouch__pg_file_replace(config, names_of(timeline).path,
				      PLACEHOLDER, error);
}

static void remove_try(const struct vouch_config *config, const char *name)
{
	struct vouch_error error = { 0 };

	if (vouch__pg_file_remove(config, name, &error) != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", error.text);
}

void vouch__pg_placeholders_trim(const struct vouch_config *config)
{
	struct vouch_pg_history_files files;

	if (vouch__pg_history_files_list(config, &files, NULL) != VOUCH_OK)
		files.count = 0;
	for (size_t i = files.count; i-- > 0;) {
		const uint32_t timeline = files.timelines[i];

		if (vouch__pg_timeline_is_taken(config, timeline + 1) ||
		    !is_placeholder(config, timeline))
			continue;
		remove_try(config, names_of(timeline).done);
		remove_try(config, names_of(timeline).path);
	}
	free(files.timelines);
}

/* --- The archive --- */

/* A WAL receiver marks each history file as archived. So vouch trusts only a
 * status file with this content, which the archiver keeps when it renames. */
#define OFFERED "vouch\n"

/* An outage may begin while the file waits, so only the last refusal is final.
 * The status file counts the attempts. */
enum { ATTEMPTS = 3 };
static const char *const offers[ATTEMPTS] = { "offer 1\n", "offer 2\n",
					      OFFERED };
static const char *const refusals[ATTEMPTS] = { "refusal 1\n", "refusal 2\n",
						OFFERED };

/* Returns the index of the status file's text, or -1. */
static int attempt_find(const struct vouch_config *config, const char *status,
			const char *const texts[ATTEMPTS])
{
	for (int i = ATTEMPTS - 1; i >= 0; i--)
		if (vouch__pg_file_is(config, status, texts[i]))
			return i;
	return -1;
}

/* An archive_command may refuse to overwrite the real file of that number. That
 * refusal must not block the archiver, and must not be confused with an outage.
 * So a placeholder is offered only while the archiver works. VOUCH_E_STATE
 * means that it is withheld. */
static enum vouch_error_code
placeholder_archive(const struct vouch_config *config, uint32_t timeline,
		    uint32_t newest, const char *reader,
		    struct vouch_deadline deadline, struct vouch_error *error)
{
	static const char sql[] =
		"SELECT last_archived_time > greatest(last_failed_time,"
		" pg_postmaster_start_time()), last_failed_wal = $1 AND"
		" last_failed_time > coalesce(last_archived_time, '-infinity'),"
		" last_archived_wal FROM pg_stat_archiver";
	const struct names it = names_of(timeline);
	const int is_waiting = vouch__pg_file_exists(config, it.ready);
	enum vouch_answer archived = VOUCH_UNKNOWN;
	VOUCH_PG_RESULT(result);
	int attempt = attempt_find(config, it.ready, offers);

	if (!is_waiting &&
	    (!reader || attempt_find(config, it.done, offers) >= 0))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_ask_with(config, sql, VOUCH_LIST(it.file), 1,
				     deadline, &result, error));
	/* With archive_mode=always, a WAL receiver queues the file unchecked.
	 */
	if (is_waiting && (attempt < 0 ||
			   vouch__pg_value_answer(result, 0, 1) == VOUCH_YES)) {
		VOUCH_TRY(vouch__pg_file_remove(config, it.ready, error));
		VOUCH_TRY(vouch__pg_file_replace(
			config, it.done, refusals[MAX(attempt, 0)], error));
		if (attempt < ATTEMPTS - 1)
			return VOUCH_OK;
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"archive_command has refused %s. If the archive lacks "
			"that file, archive it manually from pg_wal",
			it.file);
	}
	if (is_waiting || vouch__pg_value_answer(result, 0, 0) != VOUCH_YES)
		return VOUCH_OK;
	if (reader[0] != '\0')
		archived = vouch__pg_archive_has(
			config, reader, it.file, newest,
			PQgetvalue(result, 0, 2), deadline);
	if (archived == VOUCH_UNKNOWN)
		return vouch__error_set(error, VOUCH_E_STATE,
					"could not check with restore_command "
					"whether the WAL archive has %s",
					it.file);
	attempt = attempt_find(config, it.done, refusals) + 1;
	VOUCH_TRY(vouch__pg_file_remove(config, it.done, error));
	return vouch__pg_file_replace(
		config, archived == VOUCH_YES ? it.done : it.ready,
		offers[MIN(attempt, ATTEMPTS - 1)], error);
}

uint32_t vouch__pg_placeholders_archive(const struct vouch_config *config,
					const char *reader,
					struct vouch_deadline deadline)
{
	struct vouch_pg_history_files files;
	uint32_t withheld = 0;

	if (vouch__pg_history_files_list(config, &files, NULL) != VOUCH_OK)
		files.count = 0;
	for (size_t i = 0; i + 1 < files.count; i++) {
		struct vouch_error error = { 0 };

		if (is_placeholder(config, files.timelines[i]) &&
		    placeholder_archive(config, files.timelines[i],
					files.timelines[files.count - 1],
					reader, deadline, &error) != VOUCH_OK)
			vouch__log(LOG_WARNING, "%s", error.text);
		if (error.code == VOUCH_E_STATE)
			withheld = files.timelines[i];
	}
	free(files.timelines);
	return withheld;
}

/* --- Missing history files --- */

/* Each history file continues that of its parent by an empty line and the
 * parent's line. So this function cuts the text down to an ancestor's file. */
static int history_cut(char *text, uint32_t ancestor)
{
	char line[16], *at;

	VOUCH_PRINT(line, "\n%u\t", ancestor);
	at = strstr(text, line);
	if (at)
		*at = '\0';
	return at != NULL;
}

/* The lowest number comes last, because a standby sees no file behind a missing
 * one. */
static enum vouch_error_code files_derive(const struct vouch_config *config,
					  char *text, uint32_t after,
					  uint32_t timeline,
					  struct vouch_error *error)
{
	for (uint32_t i = timeline; i > after; i--)
		VOUCH_TRY(file_add(config, i,
				   i == timeline || history_cut(text, i)
					   ? text
					   : PLACEHOLDER,
				   error));
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_histories_rebuild(const struct vouch_config *config, uint32_t after,
			    uint32_t timeline, struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	char path[PATH_MAX];

	if (after + 1 >= timeline)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/%s", config->pgdata,
			      names_of(timeline).path));
	text = vouch__whole_read(path);
	if (!text)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read file %s: %m", path);
	return files_derive(config, text, after, timeline, error);
}

/* The member may have pruned its older files. */
enum vouch_error_code
vouch__pg_histories_copy(const struct vouch_config *config,
			 const struct vouch_member *member, uint32_t own,
			 uint32_t timeline, struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = NULL;
	VOUCH_PG_RESULT(result);
	char command[48];

	if (timeline <= own ||
	    !vouch__pg_is_configured(config, "restore_command"))
		return VOUCH_OK;
	VOUCH_PRINT(command, "TIMELINE_HISTORY %u", timeline);
	VOUCH_TRY(vouch__pg_ask(config, member, command, deadline, &result,
				error));
	if (PQntuples(result) == 1 && PQnfields(result) == 2)
		text = strdup(PQgetvalue(result, 0, 1));
	if (!text)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"could not fetch the history of "
					"timeline %u from %s",
					timeline, member->name);
	vouch__pg_placeholders_trim(config);
	VOUCH_TRY(files_derive(config, text, own, timeline, error));
	vouch__pg_restore_pause(config, 0);
	return VOUCH_OK;
}
