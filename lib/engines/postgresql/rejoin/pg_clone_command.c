/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file builds a draft from a backup that clone_command restores. A backup
 * may be old, foreign, on an abandoned timeline, or cut off by a gap in the
 * archive. So the draft counts only when a server has replayed it up to the
 * primary's present position. It is then as complete as a base backup (P6-S1).
 */
#include <sys/stat.h>

#include "common/os/paths.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/complete/gaps.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/wal.h"

enum { COMPARE_MS = 30000 };

/* No quoting would suit every command, such as one with ssh. */
#define PLAIN VOUCH_ALPHANUMERIC "/._+-"
#define PGBACKREST "pgbackrest "

/* $1 is the draft, $2 this node's address, and $3 the command. */
static const char restore_script[] =
	"c=${3//%h/\"$2\"}; exec sh -c \"${c//%p/\"$1\"}\"";

/*
 * Runs a server in the draft $1, with the configuration file $2 and the command
 * line after that. The server is a standby that accepts no connections, and
 * shuts down at its recovery target. It would wait for missing WAL forever, so
 * repeated failures terminate it. The script prints only the last failure,
 * because the output of restore_command may contain a secret.
 */
static const char replay_script[] =
	"cd \"$1\" && file=${2:-$1/postgresql.conf} && shift 2 &&"
	" rm -f recovery.signal postmaster.pid && : >standby.signal || exit;"
	"\"$@\" -D . --data_directory=\"$PWD\" --config_file=\"$file\""
	" --listen_addresses= --unix_socket_directories=@vouch-$$ --ssl=off"
	" --external_pid_file= --hot_standby=off --archive_mode=off"
	" --archive_cleanup_command= --primary_slot_name= --lc_messages=C"
	" --recovery_min_apply_delay=0 --recovery_target_action=shutdown"
	" --wal_retrieve_retry_interval=500ms --log_min_messages=log"
	" --logging_collector=off --log_destination=stderr 2>&1 | {"
	" while read -r line; do case $line in"
	"  *'recovery stopping'*) reached=1;;"
	"  *'restored log file'*) n=0;;"
	"  *FATAL:*|*PANIC:*) last=$line; ((++n));;"
	"  *'LOG:  invalid '*|*'waiting for WAL'*) last=${last:-$line}; "
	"((++n));;"
	" esac; ((n == 60 && ++n)) && kill -QUIT $(head -n 1 postmaster.pid);"
	" done; rm -f postmaster.opts;"
	" [ $reached ] || { echo \"$last\"; exit 1; }; }";

/* The old WAL may have diverged. Without pg_control, a command that restores
 * nothing cannot pass for a success. */
static enum vouch_error_code old_offer(const struct vouch_files *files,
				       const struct vouch_pg_places *places,
				       const char *draft, int in_place)
{
	VOUCH_LOCAL(struct vouch_pg_places, none);
	VOUCH_TREE_PATH(control, files, draft, "global/pg_control");

	VOUCH_COPY(none->attempt, places->attempt);
	VOUCH_TRY(vouch__pg_draft_fill(files, none, in_place));
	VOUCH_TRY(vouch__tree_remove(files, control));
	return vouch__tree_remove_matching(
		files, draft,
		"@(pg_wal|backup_label|backup_manifest|" VOUCH_PG_INCOMPLETE
		"*)");
}

/* The archive may lack the history of the primary's timeline. */
static enum vouch_error_code history_fetch(const struct vouch_files *files,
					   PGconn *connection,
					   uint64_t timeline)
{
	char sql[48], name[32];
	VOUCH_PG_RESULT(history);

	VOUCH_PRINT(sql, "TIMELINE_HISTORY %" PRIu64, timeline);
	VOUCH_PRINT(name, "pg_wal/%08" PRIX64 ".history", timeline);
	VOUCH_TRY(vouch__pg_select(connection, sql, files->deadline, &history,
				   files->error));
	return vouch__pg_file_replace(files->config, name,
				      PQgetvalue(history, 0, 1), files->error);
}

/* The commit of this statement is the record at which the replay stops. */
static const char target_sql[] =
	"SELECT system_identifier::numeric + 18446744073709551616 *"
	" (system_identifier < 0)::int, ('x' || left(pg_walfile_name(p), 8))"
	"::bit(32)::bigint, '--recovery_target_lsn=' || p, "
	"p - '0/0', pg_current_xact_id(),"
	" set_config('synchronous_commit', 'local', true)"
	" FROM pg_control_system(), pg_current_wal_insert_lsn() p";

/* `files` describes the draft. */
static enum vouch_error_code replay(const struct vouch_files *files,
				    const struct vouch_pg_clone *clone)
{
	const struct vouch_config *draft = files->config;
	char program[VOUCH_PATH_SIZE + 16], source[VOUCH_PG_SOURCE_ROOM],
		upstream[sizeof(source) + 32], target[48];
	uint64_t system_id = 0, timeline = 0;
	struct vouch_pg_control control;
	struct vouch_stretch last = { 0 };
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	/* Such a link may lead to the WAL of the old data directory. */
	if (S_ISLNK(vouch__link_mode(
		    VOUCH_PG_JOIN(program, draft->pgdata, "/pg_wal"))))
		return vouch__error_set(files->error, VOUCH_E_STATE,
					"its pg_wal is a symbolic link");
	VOUCH_TRY(vouch__pg_control_read(draft, &control, files->error));
	VOUCH_TRY(vouch__pg_connect_member(draft, clone->primary,
					   files->deadline, &connection,
					   files->error));
	VOUCH_TRY(vouch__pg_select(connection, target_sql, files->deadline,
				   &result, files->error));
	if (!vouch__pg_value_u64(result, 0, 0, &system_id) ||
	    !vouch__pg_value_u64(result, 0, 1, &timeline) ||
	    !vouch__pg_value_u64(result, 0, 3, &last.begin) ||
	    system_id != control.system_id)
		return vouch__error_set(files->error, VOUCH_E_STATE,
					"the backup belongs to a different "
					"database system (P6-S2)");
	if (timeline > 1)
		VOUCH_TRY(history_fetch(files, connection, timeline));
	VOUCH_TRY(vouch__pg_source_make(draft, clone->primary, source,
					files->error));
	VOUCH_PG_JOIN(program, draft->bindir, "/postgres");
	VOUCH_PG_JOIN(upstream, "--primary_conninfo=", source);
	VOUCH_PRINT(target, "--recovery_target_timeline=%" PRIu64, timeline);
	clone->report("replaying the WAL that was written since the backup");
	if (vouch__pg_shell_listen(
		    draft,
		    VOUCH_LIST("/bin/bash", "-c", replay_script, "bash",
			       draft->pgdata, draft->config_file, program,
			       upstream, target, PQgetvalue(result, 0, 2)),
		    files->deadline, NULL, NULL, files->error) != VOUCH_OK)
		return vouch__error_prefix(files->error,
					   "could not replay its WAL");
	VOUCH_TRY(vouch__pg_control_read(draft, &control, files->error));
	if (control.state != VOUCH_PG_SHUT_DOWN_IN_RECOVERY ||
	    control.backup_start != 0 ||
	    vouch__pg_control_timeline(&control) != timeline)
		return vouch__error_set(files->error, VOUCH_E_STATE,
					"its replay did not end on the "
					"primary's timeline (P6-S2)");
	/* A restored copy may have archived other WAL on that timeline. */
	last.timeline = (uint32_t)timeline;
	last.end = control.min_recovery_point;
	if (vouch__pg_same_log(draft, clone->primary, &last,
			       vouch__deadline_in(COMPARE_MS),
			       VOUCH_IGNORED) != VOUCH_YES)
		return vouch__error_set(files->error, VOUCH_E_STATE,
					"could not confirm that it has "
					"replayed the primary's WAL (P6-S2)");
	return VOUCH_OK;
}

static void line_report(void *clone, const char *line)
{
	((const struct vouch_pg_clone *)clone)->report(line);
}

/* Writes an argument of the command for one tablespace. */
static enum vouch_error_code argument_put(const struct vouch_files *files,
					  const struct vouch_pg_places *places,
					  const struct vouch_pg_space *space,
					  const char *argument, size_t length,
					  FILE *out)
{
	static const char letters[] = "not";
	char path[PATH_MAX];
	const char *const values[] = { space->name, space->oid, path };

	VOUCH_TRY(vouch__pg_staging_find(files, places, space->here, path));
	for (size_t i = 0; i < length; i++) {
		const char *letter = argument[i] == '%' && i + 1 < length
					     ? strchr(letters, argument[i + 1])
					     : NULL;

		if (!letter) {
			(void)fputc(argument[i], out);
			continue;
		}
		if (!vouch__consists_of(values[letter - letters], PLAIN))
			return vouch__error_set(
				files->error, VOUCH_E_CONFIG,
				"clone_command needs tablespaces without "
				"spaces or special characters in their names "
				"and locations");
		(void)fputs(values[letter - letters], out);
		i++;
	}
	return VOUCH_OK;
}

/* Writes the text, and repeats each argument that contains %t for each
 * tablespace.
 */
static enum vouch_error_code arguments_put(const struct vouch_files *files,
					   const struct vouch_pg_places *places,
					   const char *text, FILE *out)
{
	for (size_t length; *text != '\0'; text += length) {
		int count = 0;

		length = strcspn(text, " \t';&|()");
		if (!memmem(text, length, "%t", 2)) {
			length += length == 0;
			(void)fwrite(text, 1, length, out);
			continue;
		}
		VOUCH_EACH (space, places->spaces, places->count) {
			if (space->there[0] == '\0')
				continue;
			(void)fputs(count++ > 0 ? " " : "", out);
			VOUCH_TRY(argument_put(files, places, space, text,
					       length, out));
		}
	}
	return VOUCH_OK;
}

/* Unless it is told otherwise, a backup tool writes each tablespace to its
 * location. A restore that cannot be ended would overwrite a later clone there.
 */
static enum vouch_error_code command_put(const struct vouch_files *files,
					 const struct vouch_pg_places *places,
					 FILE *out)
{
	const char *rest = files->config->clone_command;
	int is_mapped = strstr(rest, "%t") != NULL;

	if (!is_mapped && vouch__starts_with(rest, PGBACKREST)) {
		VOUCH_TRY(arguments_put(files, places,
					PGBACKREST "--tablespace-map=%o=%t ",
					out));
		rest += strlen(PGBACKREST);
		is_mapped = 1;
	}
	VOUCH_EACH (space, places->spaces, places->count)
		if (!is_mapped && space->there[0] != '\0')
			return vouch__error_set(
				files->error, VOUCH_E_CONFIG,
				"with tablespaces, clone_command must restore "
				"them into %%t (see vouch.conf(5))");
	return arguments_put(files, places, rest, out);
}

static enum vouch_error_code command_make(const struct vouch_files *files,
					  const struct vouch_pg_places *places,
					  char **command)
{
	size_t size;
	FILE *out = open_memstream(command, &size);
	enum vouch_error_code code;

	if (!out)
		return VOUCH_NO_MEMORY(files->error);
	code = command_put(files, places, out);
	*command = vouch__stream_finish(out, command);
	return *command ? code : VOUCH_NO_MEMORY(files->error);
}

enum vouch_error_code
vouch__pg_restore_draft(const struct vouch_files *files,
			const struct vouch_pg_clone *clone,
			struct vouch_pg_places *places)
{
	const struct vouch_config *config = files->config;
	VOUCH_LOCAL(struct vouch_config, draft);
	const struct vouch_files copy = { draft, files->deadline,
					  files->error };
	VOUCH_OWNED_TEXT(command) = NULL;
	VOUCH_PG_SEARCH(before);

	if (!vouch__consists_of(config->pgdata, PLAIN))
		return vouch__error_set(files->error, VOUCH_E_CONFIG,
					"clone_command needs a pgdata without "
					"spaces or special characters");
	VOUCH_TRY(vouch__pg_draft_begin(files, places, draft));
	VOUCH_TRY(command_make(files, places, &command));
	/* The old data directory may be gone by the time of the replay. */
	if (vouch__path_below(draft->config_file, config->pgdata))
		draft->config_file[0] = '\0';
	if (vouch__pg_restores_delta(config) &&
	    vouch__pg_file_exists(config, "global/pg_control"))
		VOUCH_TRY(old_offer(files, places, draft->pgdata,
				    clone->in_place));
	if (clone->in_place)
		VOUCH_TRY(vouch__pg_old_remove(files, places));
	if (vouch__pg_shell_listen(
		    config,
		    VOUCH_LIST("/bin/bash", "-c", restore_script, "bash",
			       draft->pgdata,
			       vouch__config_member(config, config->node)->host,
			       command),
		    files->deadline, line_report, (void *)clone,
		    files->error) != VOUCH_OK)
		return vouch__error_prefix(files->error, "clone_command");
	VOUCH_TRY(vouch__pg_draft_link(files, places));
	VOUCH_TRY(vouch__pg_manifest_verify(&copy, 1));
	VOUCH_TRY(vouch__pg_clone_search(&copy, vouch__pg_label_start(draft),
					 &before));
	VOUCH_TRY(replay(&copy, clone));
	VOUCH_TRY(vouch__pg_replay_verify(&copy, &before));
	VOUCH_TRY(vouch__pg_draft_gather(files, places));
	return vouch__pg_draft_finish(files, places);
}
