/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file keeps unarchived WAL on a server in recovery. A replication slot
 * retains what a standby receives, up to the limit of all slots. A former
 * primary's own backlog may exceed that limit, so those files get a second
 * link.
 */
#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"

/* Recycling would overwrite a file that has a second link. */
#define NO_RECYCLING "wal_recycle = " VOUCH_PG_NO_RECYCLING "\n"
#define SAVED "unarchived-wal"

enum { REMOVE_MS = 30000 };

static int is_off(const char *value)
{
	return strncasecmp(value, "of", 2) == 0 || strspn(value, "fFnN0") > 0;
}

int vouch__pg_has_archive(const struct vouch_config *config)
{
	char mode[VOUCH_NAME_SIZE];

	return vouch__pg_own_value(config, "archive_mode", mode) &&
	       !is_off(mode);
}

static int is_recycling(const struct vouch_config *config)
{
	char value[VOUCH_NAME_SIZE];

	return !vouch__pg_own_value(config, "wal_recycle", value) ||
	       !is_off(value);
}

/* --- Before a start --- */

static int was_primary(const struct archiving *it)
{
	return it->control.state != VOUCH_PG_SHUT_DOWN_IN_RECOVERY &&
	       it->control.state != VOUCH_PG_IN_ARCHIVE_RECOVERY &&
	       vouch__pg_file_is_missing(it->config, "backup_label");
}

static int awaits_archiver(const struct archiving *it,
			   const struct wal_file *file)
{
	return (vouch__wal_exists(it, file, WAL_READY) ||
		vouch__wal_exists(it, file, WAL_HIDDEN)) &&
	       (file->is_segment ||
		(file->segment == 0 &&
		 !vouch__wal_is_skipped(it, file->timeline)));
}

static enum vouch_error_code links_create(const struct archiving *it)
{
	struct wal_file file;
	int has_segment = 0;

	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_PLAIN)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_PLAIN, &file) ||
		    !awaits_archiver(it, &file))
			continue;
		if (link(WAL_PATH(it, &file, WAL_PLAIN),
			 WAL_PATH(it, &file, WAL_KEPT)) != 0 &&
		    errno != EEXIST)
			return vouch__tree_fail(&it->files, "link", file.name);
		if (file.is_segment && !has_segment && is_recycling(it->config))
			VOUCH_TRY(vouch__pg_auto_line_set(
				it->config, NO_RECYCLING, 1, it->files.error));
		has_segment |= file.is_segment;
	}
	return VOUCH_OK;
}

static enum vouch_error_code protect(const struct vouch_files *files)
{
	ARCHIVING(it);

	VOUCH_TRY(vouch__archiving_open(&it, files));
	if (it.backlog.timeline == 0)
		VOUCH_TRY(vouch__backlog_begin(&it));
	if (was_primary(&it) &&
	    strcmp(it.backlog.primary, it.config->node) == 0 &&
	    it.backlog.timeline == vouch__pg_control_timeline(&it.control))
		vouch__backlog_advance(&it);
	it.backlog.primary[0] = '\0';
	if (was_primary(&it))
		VOUCH_TRY(links_create(&it));
	return vouch__backlog_store(files, &it.backlog);
}

void vouch__pg_backlog_protect(const struct vouch_config *config)
{
	struct vouch_error error = { 0 };

	if (vouch__pg_has_archive(config) &&
	    protect(VOUCH_FILES(config, vouch__deadline_in(REMOVE_MS),
				&error)) != VOUCH_OK)
		vouch__log(
			LOG_WARNING,
			"the standby may remove WAL that is not archived: %s",
			error.text);
}

/* --- Copies --- */

static enum vouch_error_code file_copy(const struct vouch_files *files,
				       const char *from, const char *directory,
				       const struct wal_file *file)
{
	VOUCH_TREE_PATH(draft, files, directory, "xlogtemp.copied");
	char to[PATH_MAX];

	VOUCH_TRY(VOUCH_BUILD(to, files->error, "%s/%s" KEPT_SUFFIX, directory,
			      file->name));
	VOUCH_TRY(vouch__tree_copy(files, from, draft, VOUCH_FOLLOW_NONE));
	VOUCH_TRY(vouch__wal_sync(files, draft));
	return vouch__path_move(draft, to, files->error);
}

enum vouch_error_code vouch__wal_keep(const struct archiving *it,
				      const struct wal_file *file,
				      const char *from)
{
	return file_copy(&it->files, from, WAL_PATH(it, NULL, WAL_KEPT), file);
}

/* Only a complete segment has a status, or a KEPT form. */
static int is_last_copy(const struct archiving *it,
			const struct archive_peer *primary,
			const struct wal_file *file)
{
	const enum segment_state own =
		vouch__backlog_state(&it->backlog, file->segment);
	const enum segment_state state =
		primary->is_current
			? vouch__backlog_state(&primary->backlog, file->segment)
			: own;
	const int is_waiting = vouch__wal_exists(it, file, WAL_KEPT) ||
			       vouch__wal_exists(it, file, WAL_READY);

	if (state == SEGMENT_MISSING || state == SEGMENT_ELSEWHERE)
		return is_waiting || vouch__wal_exists(it, file, WAL_DONE);
	if (primary->is_current || own == SEGMENT_ARCHIVED)
		return 0;
	/* It is unknown what the primary has, and a standby's status is false.
	 */
	return is_waiting ||
	       (it->backlog.timeline != 0 && !it->backlog.is_assumed &&
		vouch__wal_exists(it, file, WAL_DONE));
}

enum vouch_error_code vouch__pg_last_copies(const struct vouch_files *files,
					    const struct vouch_member *primary,
					    uint64_t end_lsn, int saves,
					    uint64_t *bytes)
{
	VOUCH_TREE_PATH(saved, files, files->config->state_dir, SAVED);
	struct wal_file file;
	ARCHIVE_PEER(peer);
	ARCHIVING(it);

	*bytes = 0;
	/* A damaged data directory must not prevent its own replacement. */
	if (!vouch__pg_has_archive(files->config) ||
	    vouch__pg_control_read(files->config, &it.control, VOUCH_IGNORED) !=
		    VOUCH_OK)
		return VOUCH_OK;
	VOUCH_TRY(vouch__archiving_open(&it, files));
	if (primary)
		(void)vouch__archive_peer_open(
			&it, primary, it.config->probe_timeout_ms, &peer);
	VOUCH_EACH_ENTRY (entry, WAL_PATH(&it, NULL, WAL_PLAIN)) {
		const enum wal_form form =
			vouch__ends_with(entry->d_name, KEPT_SUFFIX)
				? WAL_KEPT
				: WAL_PLAIN;

		if (!vouch__wal_parse(&it, entry->d_name, form, &file) ||
		    !file.is_segment ||
		    file.segment >= end_lsn / it.control.segment_size ||
		    (form == WAL_PLAIN &&
		     vouch__wal_exists(&it, &file, WAL_KEPT)) ||
		    !is_last_copy(&it, &peer, &file))
			continue;
		*bytes += it.control.segment_size;
		if (!saves)
			continue;
		VOUCH_TRY(vouch__tree_make(files, saved, 0700));
		VOUCH_TRY(file_copy(files, WAL_PATH(&it, &file, form), saved,
				    &file));
	}
	return saves && *bytes > 0
		       ? vouch__wal_sync(files, it.config->state_dir)
		       : VOUCH_OK;
}

enum vouch_error_code vouch__saved_wal_return(const struct archiving *it)
{
	VOUCH_TREE_PATH(saved, &it->files, it->config->state_dir, SAVED);
	struct wal_file file;

	VOUCH_EACH_ENTRY (entry, saved) {
		VOUCH_TREE_PATH(path, &it->files, saved, entry->d_name);

		if (vouch__wal_parse(it, entry->d_name, WAL_KEPT, &file))
			VOUCH_TRY(vouch__wal_keep(it, &file, path));
		(void)unlink(path);
	}
	(void)rmdir(saved);
	return VOUCH_OK;
}

/* --- Releasing --- */

/* An administrator can turn wal_recycle on while links exist. */
static int is_overwritten(const struct archiving *it,
			  const struct wal_file *file)
{
	VOUCH_OWNED_FD(fd) = open(WAL_PATH(it, file, WAL_KEPT),
				  O_RDONLY | O_NOFOLLOW | O_CLOEXEC);

	return fd >= 0 && vouch__wal_matches(it, file, fd) == VOUCH_NO;
}

static int must_stay(const struct archiving *it, const struct wal_file *file,
		     int is_primary)
{
	const enum segment_state state =
		vouch__backlog_state(&it->backlog, file->segment);
	const int is_linked = vouch__wal_is_linked(it, file);

	if (is_linked && (is_primary || state == SEGMENT_REFUSED))
		return 0;
	return file->segment == 0
		       ? file->timeline > it->backlog.history
		       : state != SEGMENT_ARCHIVED && !is_overwritten(it, file);
}

enum vouch_error_code vouch__kept_wal_release(const struct archiving *it,
					      int is_primary)
{
	struct wal_file file;
	int has_link = 0;

	/* After a restart, the links are those of the next server. */
	if (it->local)
		VOUCH_TRY(vouch__pg_command(it->local, "SELECT 1",
					    it->files.deadline,
					    it->files.error));
	VOUCH_EACH_ENTRY (entry, WAL_PATH(it, NULL, WAL_KEPT)) {
		if (!vouch__wal_parse(it, entry->d_name, WAL_KEPT, &file))
			continue;
		if (!must_stay(it, &file, is_primary))
			(void)unlink(WAL_PATH(it, &file, WAL_KEPT));
		has_link |= file.is_segment && vouch__wal_is_linked(it, &file);
	}
	/* The line may come from a base backup, or be lost by a RESET ALL. */
	if (has_link != is_recycling(it->config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_auto_line_set(it->config, NO_RECYCLING, has_link,
					  it->files.error));
	if (!it->local || has_link == is_recycling(it->config))
		return VOUCH_OK;
	return vouch__pg_command(it->local, "SELECT pg_reload_conf()",
				 it->files.deadline, it->files.error);
}

/* clang-format off */
#define SLOT "'" VOUCH_PG_ARCHIVE_SLOT "'"
/* The slot never takes the place that a member needs after a promotion. */
#define SLOT_SQL \
	"SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots" \
	" WHERE slot_name = " SLOT " AND (%1$" PRIu64 " = 0 OR wal_status = 'lost');" \
	"SELECT pg_create_physical_replication_slot(" SLOT ", true)" \
	" FROM pg_replication_slots HAVING %1$" PRIu64 " > 0" \
	" AND bool_or(slot_name = " SLOT ") IS NOT TRUE" \
	" AND count(*) + %2$u <= current_setting('max_replication_slots')::int;" \
	"SELECT pg_replication_slot_advance(slot_name, t.lsn)" \
	" FROM pg_replication_slots, least('0/0'::pg_lsn + %1$" PRIu64 "," \
	" pg_last_wal_replay_lsn()) t(lsn)" \
	" WHERE slot_name = " SLOT " AND restart_lsn < t.lsn"
/* clang-format on */

enum vouch_error_code vouch__archive_slot_set(const struct archiving *it,
					      uint64_t segment)
{
	char sql[sizeof(SLOT_SQL) + 80];

	VOUCH_TRY(VOUCH_BUILD(sql, it->files.error, SLOT_SQL,
			      segment * it->control.segment_size,
			      it->config->member_count));
	return vouch__pg_command(it->local, sql, it->files.deadline,
				 it->files.error);
}

enum vouch_error_code
vouch__pg_backlog_remove(const struct vouch_config *config,
			 struct vouch_error *error)
{
	const struct vouch_files files = { config,
					   vouch__deadline_in(REMOVE_MS),
					   error };
	VOUCH_TREE_PATH(slot, &files, config->pgdata,
			"pg_replslot/" VOUCH_PG_ARCHIVE_SLOT);
	ARCHIVING(it);

	if (!vouch__pg_file_exists(config, VOUCH_PG_BACKLOG))
		return VOUCH_OK;
	/* A damaged data directory must not prevent vouch leave. */
	if (vouch__pg_control_read(config, &it.control, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return vouch__pg_file_remove(config, VOUCH_PG_BACKLOG, error);
	VOUCH_TRY(vouch__archiving_open(&it, &files));
	VOUCH_TRY(vouch__saved_wal_return(&it));
	/* A diverged standby accepts no connection, and receives no WAL. */
	if (vouch__pg_runs(config) == VOUCH_NO)
		VOUCH_TRY(vouch__tree_remove(&files, slot));
	else if (vouch__pg_connect_local(config, files.deadline, &it.local,
					 NULL, VOUCH_IGNORED) == VOUCH_OK)
		VOUCH_TRY(vouch__archive_slot_set(&it, 0));
	VOUCH_TRY(vouch__kept_wal_release(&it, 1));
	return vouch__pg_file_remove(config, VOUCH_PG_BACKLOG, error);
}
