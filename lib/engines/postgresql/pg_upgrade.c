/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Runs initdb and pg_upgrade. The files are copied, so that the old directory
 * stays whole. The new one is made under another name, and has its own only
 * when it is complete (P6-F2).
 */
#include "engines/postgresql/pg_upgrade.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "engines/postgresql/pg_control.h"
#include "engines/postgresql/pg_files.h"
#include "engines/postgresql/pg_rejoin.h"
#include "engines/postgresql/pg_tool.h"
#include "engines/postgresql/postgresql.h"

enum { ROOM = 4 * VOUCH_PATH_SIZE, STOP_MS = 60000 };

#define WORDS(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* Settings that a major version does not know any more. */
static const struct {
	uint32_t since;
	const char *names;
} gone[] = {
	{ 15, "stats_temp_directory" },
	{ 16,
	  "promote_trigger_file|vacuum_defer_cleanup_age|force_parallel_mode" },
	{ 17,
	  "old_snapshot_threshold|db_user_namespace|trace_recovery_messages" },
};

static enum vouch_error_code run(const struct vouch_upgrade_job *job,
				 const char *const *argv,
				 struct vouch_error *error)
{
	return vouch__pg_tool_run(&job->to, argv, job->deadline, NULL, error);
}

static const struct vouch_config *draft_of(const struct vouch_upgrade_job *job)
{
	static struct vouch_config draft;
	char settings[VOUCH_PATH_SIZE];

	draft = job->to;
	(void)snprintf(draft.pgdata, VOUCH_PATH_SIZE,
		       "%.600s" VOUCH_PG_UPGRADE_DRAFT, job->to.pgdata);
	if (!vouch__pg_upgrade_settings(&job->to, settings) &&
	    settings[0] != '\0')
		(void)snprintf(draft.config_file, VOUCH_PATH_SIZE,
			       "%.600s" VOUCH_PG_UPGRADE_DRAFT "%.400s",
			       job->to.pgdata,
			       strrchr(job->to.config_file, '/'));
	return &draft;
}

/* The copied files name the new version's places. */
static enum vouch_error_code settings_adapt(const struct vouch_upgrade_job *job,
					    const char *directory,
					    struct vouch_error *error)
{
	char script[3 * ROOM], from[VOUCH_PATH_SIZE], to[VOUCH_PATH_SIZE];
	size_t used = (size_t)snprintf(
		script, ROOM,
		"s,%s([/']),%s\\1,g\n/^\\s*(external_pid_file|cluster_name)/"
		"s,\\b%u\\b,%u,\n",
		job->from.pgdata, job->to.pgdata, job->needs.from_major,
		job->needs.to_major);

	if (vouch__pg_upgrade_settings(&job->from, from) &&
	    vouch__pg_upgrade_settings(&job->to, to))
		used += (size_t)snprintf(script + used, ROOM,
					 "s,%s([/']),%s\\1,g\n", from, to);
	for (size_t i = 0; i < sizeof(gone) / sizeof(gone[0]); i++)
		if (job->needs.to_major >= gone[i].since)
			used += (size_t)snprintf(script + used, VOUCH_TEXT_SIZE,
						 "s,^\\s*(%s)\\b,#&,\n",
						 gone[i].names);
	return run(job,
		   WORDS("/usr/bin/find", directory, "-type", "f", "-name",
			 "*.conf", "-exec", "/bin/sed", "-E", "-i", script,
			 "{}", "+"),
		   error);
}

/* Where the configuration has a directory of its own, as on Debian. */
static enum vouch_error_code settings_make(const struct vouch_upgrade_job *job,
					   struct vouch_error *error)
{
	char from[VOUCH_PATH_SIZE], to[VOUCH_PATH_SIZE], mark[ROOM];
	enum vouch_error_code code;

	if (!vouch__pg_upgrade_settings(&job->from, from) ||
	    !vouch__pg_upgrade_settings(&job->to, to))
		return VOUCH_OK;
	(void)snprintf(mark, sizeof(mark), "%s/" VOUCH_PG_UPGRADE_MARK, to);
	code = run(
		job,
		WORDS("/usr/bin/install", "-D", "-m", "644", "/dev/null", mark),
		error);
	if (code == VOUCH_OK)
		code = run(
			job,
			WORDS("/bin/cp", "-RLTf", "--preserve=mode", from, to),
			error);
	if (code == VOUCH_OK)
		code = settings_adapt(job, to, error);
	return code == VOUCH_OK ? run(job, WORDS("/bin/sync", "-f", to), error)
				: code;
}

/* A copy puts the log where the link in the directory leads. */
static enum vouch_error_code place_make(const struct vouch_upgrade_job *job,
					struct vouch_error *error)
{
	char log[VOUCH_PATH_SIZE] = "", link[ROOM];
	enum vouch_error_code code;

	if (vouch__pg_upgrade_has(job->to.pgdata, "PG_VERSION"))
		return VOUCH_OK;
	(void)snprintf(link, sizeof(link), "%s/pg_wal", job->to.pgdata);
	code = settings_make(job, error);
	if (code == VOUCH_OK)
		code = vouch__pg_upgrade_log(job, log, error);
	if (code == VOUCH_OK)
		code = run(job,
			   WORDS("/usr/bin/install", "-d", "-m", "700",
				 job->to.pgdata, log[0] ? log : NULL),
			   error);
	if (code == VOUCH_OK && log[0] != '\0')
		code = run(job, WORDS("/bin/ln", "-sfT", log, link), error);
	return code;
}

/* It may lie on another disk. */
static enum vouch_error_code log_empty(const struct vouch_config *config,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	char log[ROOM];

	(void)snprintf(log, sizeof(log), "%s/pg_wal", config->pgdata);
	if (access(log, F_OK) != 0)
		return VOUCH_OK;
	return vouch__pg_tool_run(config,
				  WORDS("/usr/bin/find", "-H", log, "-xdev",
					"-mindepth", "1", "-delete"),
				  deadline, NULL, error);
}

/* A pg_upgrade that was killed leaves its server running. */
static enum vouch_error_code draft_remove(const struct vouch_upgrade_job *job,
					  struct vouch_error *error)
{
	const struct vouch_config *draft = draft_of(job);
	struct vouch_clean_end end;
	enum vouch_error_code code;

	if (access(draft->pgdata, F_OK) != 0)
		return VOUCH_OK;
	code = vouch__pg_stop(draft, vouch__deadline_in(STOP_MS), &end, error);
	if (code == VOUCH_OK)
		code = log_empty(draft, job->deadline, error);
	return code == VOUCH_OK ? run(job,
				      WORDS("/bin/rm", "-rf",
					    "--one-file-system", draft->pgdata),
				      error)
				: code;
}

static enum vouch_error_code initdb_run(const struct vouch_upgrade_job *job,
					const char *draft,
					struct vouch_error *error)
{
	const struct vouch_upgrade_needs *needs = &job->needs;
	const char *more[4] = { NULL }, **next = more;
	char program[ROOM], segment[16], log[VOUCH_PATH_SIZE];
	enum vouch_error_code code = vouch__pg_upgrade_log(job, log, error);

	if (code != VOUCH_OK)
		return code;
	(void)snprintf(program, sizeof(program), "%s/initdb", job->to.bindir);
	(void)snprintf(segment, sizeof(segment), "%u", needs->segment_mb);
	if (needs->checksums || needs->to_major >= 18)
		*next++ = needs->checksums ? "--data-checksums"
					   : "--no-data-checksums";
	if (log[0] != '\0') {
		*next++ = "--waldir";
		*next = log;
	}
	return run(job,
		   WORDS(program, "-D", draft, "--no-sync", "--auth-local=peer",
			 "--auth-host=reject", "-U", needs->superuser, "-E",
			 needs->encoding, "--lc-collate", needs->collate,
			 "--lc-ctype", needs->ctype, "--wal-segsize", segment,
			 more[0], more[1], more[2]),
		   error);
}

static enum vouch_error_code draft_make(const struct vouch_upgrade_job *job,
					struct vouch_error *error)
{
	const char *draft = draft_of(job)->pgdata;
	enum vouch_error_code code = draft_remove(job, error);

	if (code == VOUCH_OK)
		code = run(job,
			   WORDS("/usr/bin/install", "-d", "-m", "700", draft),
			   error);
	if (code == VOUCH_OK)
		code = initdb_run(job, draft, error);
	/* Settings, certificates and keys that lie in the data directory. */
	if (code == VOUCH_OK)
		code = run(job,
			   WORDS("/usr/bin/find", "-H", job->from.pgdata,
				 "-mindepth", "1", "-maxdepth", "1",
				 "-regextype", "posix-extended", "-regex",
				 ".*[.](conf|d|crt|crl|key|pem)", "!", "-name",
				 "vouch.conf", "-exec", "/bin/cp", "-RPf",
				 "--preserve=mode", "-t", draft, "{}", "+"),
			   error);
	if (code == VOUCH_OK)
		code = settings_adapt(job, draft, error);
	return code == VOUCH_OK ? settings_make(job, error) : code;
}

static void options_make(const struct vouch_config *config, char text[ROOM])
{
	(void)snprintf(text, ROOM,
		       "-c data_directory=%s -c synchronous_standby_names= -c "
		       "archive_mode=off "
		       "-c logging_collector=off%s%s",
		       config->pgdata,
		       config->config_file[0] ? " -c config_file=" : "",
		       config->config_file);
}

static enum vouch_error_code upgrade_run(const struct vouch_upgrade_job *job,
					 int only_checks,
					 struct vouch_error *error)
{
	const struct vouch_config *draft = draft_of(job);
	char program[ROOM], old[ROOM], new[ROOM], port[16];
	struct vouch_error ignored;
	enum vouch_error_code code;

	(void)snprintf(program, sizeof(program), "%s/pg_upgrade",
		       job->to.bindir);
	(void)snprintf(port, sizeof(port), "%u",
		       vouch__config_member(&job->from, job->from.node)->port);
	options_make(&job->from, old);
	options_make(draft, new);
	code = vouch__pg_tool_run(
		draft,
		WORDS("/usr/bin/env", "-C", draft->pgdata, program, "-b",
		      job->from.bindir, "-B", job->to.bindir, "-d",
		      job->from.pgdata, "-D", draft->pgdata, "-o", old, "-O",
		      new, "-p", port, "-s", job->from.state_dir, "-U",
		      job->needs.superuser, only_checks ? "--check" : NULL),
		job->deadline, job->tell, error);
	if (code != VOUCH_E_ENGINE)
		return code;
	/* Its reports stay until the next attempt, and the data does not. */
	(void)snprintf(old, sizeof(old), "%s/base", draft->pgdata);
	(void)!run(job, WORDS("/bin/rm", "-rf", old), &ignored);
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
	return run(job, WORDS("/bin/rm", "-rf", "--one-file-system", settings),
		   error);
}

static enum vouch_error_code tidy(const struct vouch_upgrade_job *job,
				  struct vouch_error *error)
{
	enum vouch_error_code code = draft_remove(job, error);

	return code == VOUCH_OK ? settings_remove(job, error) : code;
}

static enum vouch_error_code rehearse(const struct vouch_upgrade_job *job,
				      struct vouch_error *error)
{
	struct vouch_error ignored;
	enum vouch_error_code code = draft_make(job, error);

	if (code == VOUCH_OK)
		code = upgrade_run(job, 1, error);
	if (code == VOUCH_OK)
		return tidy(job, error);
	(void)!settings_remove(job, &ignored);
	return code;
}

/* pg_upgrade starts both servers without a network, and neither as a standby.
 */
static enum vouch_error_code convert(const struct vouch_upgrade_job *job,
				     uint64_t *system_id,
				     struct vouch_error *error)
{
	const struct vouch_config *draft = draft_of(job);
	struct vouch_pg_control control = { .system_id = 0 };
	struct vouch_error ignored;
	enum vouch_error_code code = vouch__pg_vacancy_check(&job->from, error);

	if (code == VOUCH_OK)
		code = draft_make(job, error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_remove(&job->from, "standby.signal",
					     error);
	if (code == VOUCH_OK)
		code = upgrade_run(job, 0, error);
	if (code != VOUCH_OK) {
		(void)!vouch__pg_file_ensure(&job->from, "standby.signal",
					     &ignored);
		(void)!settings_remove(job, &ignored);
		return code;
	}
	code = vouch__pg_file_ensure(&job->from, "standby.signal", error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_ensure(draft, "standby.signal", error);
	if (code == VOUCH_OK)
		code = vouch__pg_file_remove(draft, "delete_old_cluster.sh",
					     error);
	if (code == VOUCH_OK)
		code = vouch__pg_control_read(draft, &control, error);
	*system_id = control.system_id;
	return code;
}

static enum vouch_error_code install(const struct vouch_upgrade_job *job,
				     struct vouch_error *error)
{
	enum vouch_error_code code = run(
		job,
		WORDS("/bin/mv", "-T", draft_of(job)->pgdata, job->to.pgdata),
		error);

	return code == VOUCH_OK
		       ? run(job, WORDS("/bin/sync", "-f", job->to.pgdata),
			     error)
		       : code;
}

/* What says whose it is goes last, so that a removal that was cut off goes on.
 */
static enum vouch_error_code database_remove(const struct vouch_config *config,
					     uint64_t system_id,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	struct vouch_pg_control control;
	enum vouch_error_code code =
		vouch__pg_control_read(config, &control, error);

	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
	if (control.system_id != system_id)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s on %s has another database by now "
					"(P6-S1). Move it away",
					config->pgdata, config->node);
	code = vouch__pg_vacancy_check(config, error);
	if (code == VOUCH_OK)
		code = log_empty(config, deadline, error);
	if (code == VOUCH_OK)
		code = vouch__pg_tool_run(
			config,
			WORDS("/usr/bin/find", "-H", config->pgdata, "-xdev",
			      "!", "-type", "d", "!", "-name", "PG_VERSION",
			      "!", "-name", "pg_control", "-delete"),
			deadline, NULL, error);
	if (code == VOUCH_OK)
		code = vouch__pg_tool_run(config,
					  WORDS("/usr/bin/find", "-H",
						config->pgdata, "-xdev",
						"-mindepth", "1", "-delete"),
					  deadline, NULL, error);
	return code;
}

const struct vouch_upgrade_ops vouch__pg_upgrade_ops = {
	.plan = vouch__pg_upgrade_plan,
	.node_check = vouch__pg_upgrade_node_check,
	.place_make = place_make,
	.rehearse = rehearse,
	.convert = convert,
	.install = install,
	.tidy = tidy,
	.remove = database_remove,
};
