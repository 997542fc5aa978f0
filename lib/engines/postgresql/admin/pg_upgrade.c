/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Runs initdb and pg_upgrade. The files are copied, so that the old directory
 * stays whole. The new one is made under another name, and has its own only
 * when it is complete (P6-F2).
 */
#include <fnmatch.h>
#include <sys/stat.h>

#include "engines/postgresql/admin/upgrade_settings.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/tree.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"

enum { ROOM = 4 * VOUCH_PATH_SIZE, STOP_MS = 60000 };

enum vouch_error_code
vouch__pg_upgrade_draft_of(const struct vouch_upgrade_job *job,
			   struct vouch_config *draft,
			   struct vouch_error *error)
{
	char settings[VOUCH_PATH_SIZE];

	*draft = job->to;
	VOUCH_TRY(VOUCH_BUILD(draft->pgdata, error, "%s" VOUCH_PG_UPGRADE_DRAFT,
			      job->to.pgdata));
	if (!vouch__pg_upgrade_settings(&job->to, settings) &&
	    settings[0] != '\0')
		return VOUCH_BUILD(draft->config_file, error, "%s%s",
				   draft->pgdata,
				   strrchr(job->to.config_file, '/'));
	return VOUCH_OK;
}

/* Where the configuration has a directory of its own, as on Debian. */
static enum vouch_error_code settings_make(const struct vouch_upgrade_job *job,
					   const char *pgdata,
					   struct vouch_error *error)
{
	char from[VOUCH_PATH_SIZE], to[VOUCH_PATH_SIZE], mark[ROOM];
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	mode_t mode;

	if (!vouch__pg_upgrade_settings(&job->from, from) ||
	    !vouch__pg_upgrade_settings(&job->to, to))
		return VOUCH_OK;
	VOUCH_PG_JOIN(mark, to, "/" VOUCH_PG_UPGRADE_MARK);
	VOUCH_TRY(vouch__tree_make(files, to, 0755));
	VOUCH_TRY(vouch__tree_touch(files, mark, 0644));
	VOUCH_TRY(vouch__pg_upgrade_files_copy(job, from, to, pgdata, error));
	VOUCH_TRY(vouch__tree_mode(files, from, VOUCH_FOLLOW_TOP, &mode));
	VOUCH_TRY(vouch__tree_chmod(files, to, mode));
	return vouch__tree_sync(files, to);
}

/* Creates a new data directory, and its WAL directory unless `log` is empty. */
static enum vouch_error_code
directories_make(const struct vouch_upgrade_job *job, const char *pgdata,
		 const char *log, struct vouch_error *error)
{
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);

	VOUCH_TRY(vouch__tree_make(files, pgdata, 0700));
	VOUCH_TRY(vouch__tree_chmod(files, pgdata, 0700));
	return log[0] != '\0' ? directories_make(job, log, "", error)
			      : VOUCH_OK;
}

static enum vouch_error_code access_copy(const struct vouch_upgrade_job *job,
					 const char *pgdata,
					 struct vouch_error *error)
{
	char from[ROOM], to[ROOM];

	VOUCH_TRY(vouch__pg_upgrade_access_copy(job, job->from.pgdata, pgdata,
						error));
	VOUCH_PG_JOIN(from, job->from.pgdata, "/pg_wal");
	VOUCH_TRY(VOUCH_BUILD(to, error, "%s/pg_wal", pgdata));
	if (access(to, F_OK) == 0)
		VOUCH_TRY(vouch__pg_upgrade_access_copy(job, from, to, error));
	return VOUCH_OK;
}

/* The name of the old directory's mark that `new` has this node's files. */
static enum vouch_error_code mark_name(const struct vouch_config *new,
				       char mark[VOUCH_NAME_SIZE],
				       struct vouch_error *error)
{
	struct vouch_pg_control control;

	VOUCH_TRY(vouch__pg_control_read(new, &control, error));
	(void)snprintf(mark, VOUCH_NAME_SIZE,
		       VOUCH_PG_UPGRADE_CARRIED "%" PRIu64, control.system_id);
	return VOUCH_OK;
}

/* pg_stat_tmp has only temporary files, so the new version can use the same
 * place once the old one is down. */
static enum vouch_error_code stat_link_copy(const struct vouch_upgrade_job *job,
					    struct vouch_error *error)
{
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	VOUCH_TREE_PATH(from, files, job->from.pgdata, "pg_stat_tmp");
	VOUCH_TREE_PATH(to, files, job->to.pgdata, "pg_stat_tmp");
	char target[PATH_MAX];
	mode_t mode;

	VOUCH_TRY(vouch__tree_mode(files, from, VOUCH_FOLLOW_NONE, &mode));
	return S_ISLNK(mode) && realpath(from, target)
		       ? vouch__tree_link(files, target, to)
		       : VOUCH_OK;
}

/* The base backup has the primary's settings and certificates, and no links.
 * This node's own replace them, once. */
static enum vouch_error_code own_files_add(const struct vouch_upgrade_job *job,
					   struct vouch_error *error)
{
	char mark[VOUCH_NAME_SIZE];
	enum vouch_error_code code = mark_name(&job->to, mark, error);

	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	if (vouch__pg_upgrade_has(job->from.pgdata, mark) ||
	    !vouch__pg_upgrade_has(job->from.pgdata, "PG_VERSION"))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_upgrade_files_copy(
		job, job->from.pgdata, job->to.pgdata, job->to.pgdata, error));
	VOUCH_TRY(vouch__pg_new_limits_write(job, &job->to, error));
	VOUCH_TRY(stat_link_copy(job, error));
	VOUCH_TRY(access_copy(job, job->to.pgdata, error));
	VOUCH_TRY(vouch__tree_sync(VOUCH_PG_JOB_FILES(job, error),
				   job->to.pgdata));
	return vouch__pg_file_ensure(&job->from, mark, error);
}

static enum vouch_error_code tablespace_link_copy(struct vouch_found *entry)
{
	const struct vouch_files *files = entry->files;
	VOUCH_TREE_PATH(links, files, files->config->pgdata, "pg_tblspc");
	VOUCH_TREE_PATH(to, files, links, entry->inner);

	if (entry->depth == 0)
		return vouch__tree_make(files, to, 0700);
	entry->is_skipped = 1;
	return S_ISLNK(entry->status.stx_mode)
		       ? vouch__tree_copy(files, entry->path, to,
					  VOUCH_FOLLOW_NONE)
		       : VOUCH_OK;
}

/* A base backup puts the WAL where the link in the directory leads. */
enum vouch_error_code
vouch__pg_upgrade_place_make(const struct vouch_upgrade_job *job,
			     struct vouch_error *error)
{
	static const struct vouch_walk links = { VOUCH_FOLLOW_TOP,
						 tablespace_link_copy, NULL,
						 NULL };
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	char log[VOUCH_PATH_SIZE] = "", link[ROOM];

	if (vouch__pg_upgrade_has(job->to.pgdata, "PG_VERSION"))
		return own_files_add(job, error);
	VOUCH_PG_JOIN(link, job->to.pgdata, "/pg_wal");
	VOUCH_TRY(settings_make(job, job->to.pgdata, error));
	VOUCH_TRY(vouch__pg_upgrade_log(job, log, error));
	VOUCH_TRY(directories_make(job, job->to.pgdata, log, error));
	if (log[0] != '\0')
		VOUCH_TRY(vouch__tree_link(files, log, link));
	/* It also puts each tablespace where this node's link leads. */
	VOUCH_PG_JOIN(link, job->from.pgdata, "/pg_tblspc");
	return vouch__tree_walk(files, link, &links);
}

/* A pg_upgrade that was killed leaves its server running. */
static enum vouch_error_code draft_remove(const struct vouch_upgrade_job *job,
					  const struct vouch_config *draft,
					  struct vouch_error *error)
{
	struct vouch_clean_end end;

	if (access(draft->pgdata, F_OK) != 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_stop(draft, vouch__deadline_in(STOP_MS), &end,
				 error));
	VOUCH_TRY(vouch__pg_upgrade_cluster_remove(draft, job->needs.to_major,
						   NULL, job->deadline, error));
	return vouch__tree_remove(VOUCH_PG_JOB_FILES(job, error),
				  draft->pgdata);
}

static enum vouch_error_code initdb_run(const struct vouch_upgrade_job *job,
					const char *draft,
					struct vouch_error *error)
{
	const struct vouch_upgrade_needs *needs = &job->needs;
	const char *more[5] = { NULL }, **next = more;
	struct stat old;
	char program[ROOM], segment[16], log[VOUCH_PATH_SIZE];

	VOUCH_TRY(vouch__pg_upgrade_log(job, log, error));
	VOUCH_PG_JOIN(program, job->to.bindir, "/initdb");
	VOUCH_PRINT(segment, "%u", needs->segment_mb);
	if (needs->checksums || needs->to_major >= 18)
		*next++ = needs->checksums ? "--data-checksums"
					   : "--no-data-checksums";
	if (stat(job->from.pgdata, &old) == 0 && (old.st_mode & S_IRWXG))
		*next++ = "--allow-group-access";
	if (log[0] != '\0') {
		*next++ = "--waldir";
		*next = log;
	}
	return vouch__pg_tool_run(
		&job->to,
		VOUCH_LIST(program, "-D", draft, "--no-sync",
			   "--auth-local=peer", "--auth-host=reject", "-U",
			   needs->superuser, "-E", needs->encoding,
			   "--lc-collate", needs->collate, "--lc-ctype",
			   needs->ctype, "--wal-segsize", segment, more[0],
			   more[1], more[2], more[3]),
		job->deadline, NULL, error);
}

static enum vouch_error_code draft_make(const struct vouch_upgrade_job *job,
					const struct vouch_config *config,
					struct vouch_error *error)
{
	const char *draft = config->pgdata;

	VOUCH_TRY(draft_remove(job, config, error));
	VOUCH_TRY(directories_make(job, draft, "", error));
	VOUCH_TRY(initdb_run(job, draft, error));
	VOUCH_TRY(access_copy(job, draft, error));
	/* The old cluster's configuration files take the place of initdb's. */
	VOUCH_TRY(vouch__tree_remove_matching(
		VOUCH_PG_JOB_FILES(job, error), draft,
		"@(postgresql|pg_hba|pg_ident|pg_hosts).conf"));
	VOUCH_TRY(vouch__pg_upgrade_files_copy(job, job->from.pgdata, draft,
					       draft, error));
	VOUCH_TRY(vouch__pg_new_limits_write(job, config, error));
	return settings_make(job, draft, error);
}

/*
 * pg_upgrade keeps out clients and autovacuum, but not background workers or
 * login triggers. A transaction that commits in the old cluster after its
 * counters were read corrupts the new one. The old cluster keeps its WAL for
 * the archive, the standbys and the slots, since it may have to run again.
 */
static enum vouch_error_code options_make(const struct vouch_config *config,
					  uint32_t major, int is_old,
					  char text[ROOM],
					  struct vouch_error *error)
{
	return vouch__build(
		text, ROOM, error,
		"-c data_directory=%s -c synchronous_standby_names= "
		"-c logging_collector=off -c max_worker_processes=0 "
		"-c max_logical_replication_workers=0 "
		"-c max_slot_wal_keep_size=-1 -c wal_keep_size=%d "
		"-c archive_command=%s%s%s%s%s",
		config->pgdata, is_old ? config->slot_keep_mb : 0,
		is_old ? "" : " -c archive_mode=off",
		major >= 15 ? " -c archive_library=" : "",
		major >= 17 ? " -c event_triggers=off" : "",
		config->config_file[0] ? " -c config_file=" : "",
		config->config_file);
}

static enum vouch_error_code upgrade_run(const struct vouch_upgrade_job *job,
					 const struct vouch_config *draft,
					 int only_checks,
					 struct vouch_error *error)
{
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);
	char program[ROOM], old[ROOM], new[ROOM], port[16];
	enum vouch_error_code code;

	VOUCH_PG_JOIN(program, job->to.bindir, "/pg_upgrade");
	VOUCH_PRINT(port, "%u",
		    vouch__config_member(&job->from, job->from.node)->port);
	if (options_make(&job->from, job->needs.from_major, 1, old, error) !=
		    VOUCH_OK ||
	    options_make(draft, job->needs.to_major, 0, new, error) != VOUCH_OK)
		return VOUCH_E_LIMIT;
	code = vouch__pg_tool_run(
		draft,
		VOUCH_LIST("/usr/bin/env", "-C", draft->pgdata, program, "-b",
			   job->from.bindir, "-B", job->to.bindir, "-d",
			   job->from.pgdata, "-D", draft->pgdata, "-o", old,
			   "-O", new, "-p", port, "-s", job->from.state_dir,
			   "-U", job->needs.superuser,
			   only_checks ? "--check" : NULL),
		job->deadline, job->report, error);
	if (code != VOUCH_E_ENGINE)
		return code;
	/* Its reports stay until the next attempt, and the data does not. */
	VOUCH_PG_JOIN(old, draft->pgdata, "/base");
	if (vouch__tree_remove(files, old) != VOUCH_OK ||
	    vouch__pg_upgrade_tablespaces_remove(
		    files, draft->pgdata, job->needs.to_major) != VOUCH_OK)
		return vouch__error_prefix(error, "pg_upgrade failed");
	return vouch__error_set(error, only_checks ? VOUCH_E_STATE : code,
				"pg_upgrade%s failed. Its reports are in "
				"%s/pg_upgrade_output.d",
				only_checks ? " --check" : "", draft->pgdata);
}

static enum vouch_error_code
settings_remove(const struct vouch_upgrade_job *job, struct vouch_error *error)
{
	char settings[VOUCH_PATH_SIZE];

	if (!vouch__pg_upgrade_settings(&job->to, settings) ||
	    !vouch__pg_upgrade_has(settings, VOUCH_PG_UPGRADE_MARK) ||
	    vouch__pg_upgrade_has(job->to.pgdata, "PG_VERSION"))
		return VOUCH_OK;
	return vouch__tree_remove(VOUCH_PG_JOB_FILES(job, error), settings);
}

enum vouch_error_code
vouch__pg_upgrade_tidy(const struct vouch_upgrade_job *job,
		       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, draft);

	VOUCH_TRY(vouch__pg_upgrade_draft_of(job, draft, error));
	VOUCH_TRY(draft_remove(job, draft, error));
	return settings_remove(job, error);
}

enum vouch_error_code vouch__pg_upgrade_try(const struct vouch_upgrade_job *job,
					    int is_primary,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, draft);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_upgrade_draft_of(job, draft, error));
	code = draft_make(job, draft, error);
	if (code == VOUCH_OK)
		code = vouch__pg_upgrade_trial_run(job, draft, is_primary,
						   error);
	if (code == VOUCH_OK)
		return vouch__pg_upgrade_tidy(job, error);
	/* The first error is reported, and the next check removes the rest. */
	(void)!vouch__pg_upgrade_tidy(job, VOUCH_IGNORED);
	return code;
}

enum vouch_error_code
vouch__pg_upgrade_standby_check(const struct vouch_upgrade_job *job,
				struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_upgrade_node_check(job, error));
	return vouch__pg_upgrade_try(job, 0, error);
}

enum vouch_error_code
vouch__pg_upgrade_rehearse(const struct vouch_upgrade_job *job,
			   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, draft);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_upgrade_draft_of(job, draft, error));
	VOUCH_TRY(vouch__pg_upgrade_try(job, 1, error));
	code = draft_make(job, draft, error);
	if (code == VOUCH_OK)
		code = upgrade_run(job, draft, 1, error);
	if (code == VOUCH_OK)
		return vouch__pg_upgrade_tidy(job, error);
	/* The first error is reported, and vouch__pg_upgrade_tidy() tries
	 * again. */
	(void)!settings_remove(job, VOUCH_IGNORED);
	return code;
}

/* pg_upgrade starts both servers without a network, and neither as a standby.
 */
enum vouch_error_code
vouch__pg_upgrade_convert(const struct vouch_upgrade_job *job,
			  uint64_t *system_id, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, draft);
	struct vouch_pg_control control = { .system_id = 0 };
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_upgrade_draft_of(job, draft, error));
	code = vouch__pg_vacancy_check(&job->from, error);
	if (code == VOUCH_OK)
		code = draft_make(job, draft, error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_remove(&job->from, "standby.signal",
					     error);
	if (code == VOUCH_OK)
		code = upgrade_run(job, draft, 0, error);
	if (code != VOUCH_OK) {
		vouch__pg_standby_signal_try(&job->from);
		/* The first error is reported, and vouch__pg_upgrade_tidy()
		 * tries again. */
		(void)!settings_remove(job, VOUCH_IGNORED);
		return code;
	}
	*system_id = 0;
	VOUCH_TRY(vouch__pg_file_ensure(&job->from, "standby.signal", error));
	VOUCH_TRY(vouch__pg_file_ensure(draft, "standby.signal", error));
	VOUCH_TRY(vouch__pg_file_remove(draft, "delete_old_cluster.sh", error));
	code = vouch__pg_control_read(draft, &control, error);
	*system_id = control.system_id;
	return code;
}

/* No base backup needs the WAL that pg_upgrade wrote on timeline 1, and the
 * archive may have files of these names from an earlier cluster. */
static enum vouch_error_code archived_mark(struct vouch_found *entry)
{
	char mark[PATH_MAX];

	entry->is_skipped = entry->depth > 0;
	if (fnmatch("00000001" VOUCH_PG_HEX8 VOUCH_PG_HEX8, entry->inner, 0) !=
	    0)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(mark, entry->files->error,
			      "%s/archive_status/%s.done",
			      (const char *)entry->data, entry->name));
	return vouch__tree_touch(entry->files, mark, entry->status.stx_mode);
}

static enum vouch_error_code archiving_prevent(const struct vouch_files *files,
					       const char *pgdata)
{
	VOUCH_TREE_PATH(wal, files, pgdata, "pg_wal");
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, archived_mark, NULL,
					 wal };

	VOUCH_TRY(vouch__tree_walk(files, wal, &walk));
	return vouch__tree_sync(files, wal);
}

enum vouch_error_code
vouch__pg_upgrade_install(const struct vouch_upgrade_job *job,
			  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, config);
	const char *draft = config->pgdata;
	char settings[VOUCH_PATH_SIZE], mark[VOUCH_NAME_SIZE];
	const struct vouch_files *files = VOUCH_PG_JOB_FILES(job, error);

	VOUCH_TRY(vouch__pg_upgrade_draft_of(job, config, error));
	VOUCH_TRY(vouch__pg_upgrade_draft_rename(job, draft, error));

	VOUCH_TRY(mark_name(config, mark, error));
	VOUCH_TRY(vouch__pg_file_ensure(&job->from, mark, error));
	VOUCH_TRY(archiving_prevent(files, draft));
	VOUCH_TRY(vouch__tree_sync(files, draft));
	if (vouch__pg_upgrade_settings(&job->to, settings))
		VOUCH_TRY(vouch__tree_sync(files, settings));
	VOUCH_TRY(vouch__tree_rename(files, draft, job->to.pgdata));
	return vouch__tree_sync(files, job->to.pgdata);
}

enum vouch_error_code
vouch__pg_upgrade_remove(const struct vouch_config *config, uint64_t system_id,
			 const char *original, struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	struct vouch_pg_control control;
	enum vouch_error_code code =
		vouch__pg_control_read(config, &control, error);

	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	if (control.system_id != system_id)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s on %s now contains a different "
					"database (P6-S1). Move the directory "
					"elsewhere",
					config->pgdata, config->node);
	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	return vouch__pg_upgrade_cluster_remove(config,
						(uint32_t)control.major->number,
						original, deadline, error);
}
