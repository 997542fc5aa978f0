/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the edits that the configuration needs for a new version.
 * "postgres -C" reads a configuration, and starts no server. */
#include "common/file_system.h"
#include "engines/postgresql/admin/upgrade_settings.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/wal.h"

#define AUTO_CONF "postgresql.auto.conf"

/* No program reports which older setting a new limit restricts. */
static const struct vouch_pg_new_limit successors[VOUCH_PG_LIMITS_MAX] = {
	{ "max_active_replication_origins", "max_replication_slots", 0 },
	{ "autovacuum_worker_slots", "autovacuum_max_workers", 0 },
	{ "io_max_combine_limit", "io_combine_limit", 0 },
};

struct query {
	const struct vouch_config *programs;
	const struct vouch_config *files; /* NULL: the defaults */
	const char *name;
};

/* A failure of the program is an answer: it has rejected a name or a value. */
static enum vouch_error_code query_run(const struct vouch_upgrade_job *job,
				       struct query it, vouch_pg_hear *hear,
				       void *data, struct vouch_error *error)
{
	const struct vouch_deadline deadline = job->deadline;
	const char *file = it.files ? it.files->config_file : "/dev/null";
	char program[VOUCH_PATH_SIZE + 16], option[VOUCH_PATH_SIZE + 16];
	enum vouch_error_code code;

	VOUCH_PG_JOIN(program, it.programs->bindir, "/postgres");
	VOUCH_TRY(VOUCH_BUILD(option, error, "--config_file=%s", file));
	code = vouch__pg_tool_listen(
		it.programs,
		VOUCH_LIST(program, "-C", it.name, "-D",
			   it.files ? it.files->pgdata : it.programs->bindir,
			   "--lc_messages=C", file[0] ? option : NULL),
		deadline, hear, data, error);
	return code == VOUCH_E_ENGINE ? VOUCH_OK : code;
}

int vouch__pg_setting_is_unknown(
	const struct vouch_pg_unknown_settings *unknown, const char *name)
{
	for (size_t i = 0; i < unknown->count; i++)
		if (strcasecmp(unknown->names[i], name) == 0)
			return 1;
	return 0;
}

/* The names become a part of a script for sed. */
static void unknown_add(void *data, const char *line)
{
	struct vouch_pg_unknown_settings *unknown = data;
	const char *at = strstr(line, "unrecognized configuration parameter");
	char name[VOUCH_NAME_SIZE];

	if (at && sscanf(at, "%*[^\"]\"%63[^\"]", name) == 1 &&
	    vouch__consists_of(name, VOUCH_ALPHANUMERIC "_") &&
	    unknown->count < VOUCH_PG_UNKNOWN_MAX &&
	    !vouch__pg_setting_is_unknown(unknown, name))
		memcpy(unknown->names[unknown->count++], name, sizeof(name));
}

enum vouch_error_code
vouch__pg_unknown_settings_find(const struct vouch_upgrade_job *job,
				struct vouch_pg_unknown_settings *unknown,
				struct vouch_error *error)
{
	unknown->count = 0;
	return query_run(job, (struct query){ &job->to, &job->from, "port" },
			 unknown_add, unknown, error);
}

static void number_keep(void *number, const char *line)
{
	(void)vouch__pg_number_parse(line, number);
}

static enum vouch_error_code limit_add(const struct vouch_upgrade_job *job,
				       struct vouch_pg_new_limit limit,
				       struct vouch_pg_new_limits *limits,
				       struct vouch_error *error)
{
	const struct query in_old = { &job->from, NULL, limit.name },
			   in_new = { &job->to, NULL, limit.name },
			   source = { &job->from, &job->from, limit.source };
	/* A version that lacks the setting has no such limit. */
	uint64_t old_default = UINT64_MAX, new_default = UINT64_MAX;

	VOUCH_TRY(query_run(job, in_new, number_keep, &new_default, error));
	VOUCH_TRY(query_run(job, source, number_keep, &limit.value, error));
	if (limit.value <= new_default)
		return VOUCH_OK;
	VOUCH_TRY(query_run(job, in_old, number_keep, &old_default, error));
	if (old_default == UINT64_MAX)
		limits->list[limits->count++] = limit;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_new_limits_find(const struct vouch_upgrade_job *job,
			  struct vouch_pg_new_limits *limits,
			  struct vouch_error *error)
{
	limits->count = 0;
	for (size_t i = 0; i < VOUCH_COUNT(successors); i++)
		VOUCH_TRY(limit_add(job, successors[i], limits, error));
	return VOUCH_OK;
}

/* A server with too many origins does not start. So the limit is in the one
 * file that configuration management leaves alone. */
static enum vouch_error_code limit_write(const struct vouch_config *new,
					 const struct vouch_pg_new_limit *limit,
					 struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + sizeof(AUTO_CONF)], *text;
	VOUCH_OWNED_TEXT(old) = vouch__whole_read(
		VOUCH_PG_JOIN(path, new->pgdata, "/" AUTO_CONF));
	enum vouch_error_code code;

	if (!old && errno != ENOENT)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read file %s: %m", path);
	if (asprintf(&text, "%s\n%s = '%" PRIu64 "'\n", old ? old : "",
		     limit->name, limit->value) < 0)
		return VOUCH_NO_MEMORY(error);
	code = vouch__pg_file_replace(new, AUTO_CONF, text, error);
	free(text);
	return code;
}

enum vouch_error_code
vouch__pg_new_limits_write(const struct vouch_upgrade_job *job,
			   const struct vouch_config *new,
			   struct vouch_error *error)
{
	struct vouch_pg_new_limits limits;

	VOUCH_TRY(vouch__pg_new_limits_find(job, &limits, error));
	for (size_t i = 0; i < limits.count; i++)
		VOUCH_TRY(limit_write(new, &limits.list[i], error));
	return VOUCH_OK;
}
