/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the server module, and puts it on the command line. */
#include "common/log_line.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"

#define LIBRARIES "shared_preload_libraries"
#define HOLD_READS "vouch.hold_reads"
#define HOLD_CONSUMERS "vouch.hold_consumers"
#define FORCE "vouch.force_synchronous_commit"
#define VERSION_PREFIX "postgres (PostgreSQL) "

enum { LIBRARIES_SIZE = 8192 };

/* A node may lack pg_config, so these are the layouts of the distributions and
 * of a build from source. */
static int is_beside(const char *program, char path[PATH_MAX])
{
	static const char *const places[] = {
		"../../lib/vouch.so",
		"../../lib64/vouch.so",
		"../../lib/postgresql/vouch.so",
		"../../lib64/pgsql/vouch.so",
		"../../lib/pgsql/vouch.so",
	};

	for (size_t i = 0; i < VOUCH_COUNT(places); i++)
		if (vouch__path_resolve(program, places[i], path) &&
		    access(path, F_OK) == 0)
			return 1;
	return 0;
}

static enum vouch_error_code library_find(const struct vouch_config *config,
					  int major, char path[PATH_MAX],
					  struct vouch_error *error)
{
	char program[VOUCH_PATH_SIZE + 16], target[PATH_MAX];

	VOUCH_PG_JOIN(program, config->bindir, "/postgres");
	VOUCH_TRY(vouch__build(path, PATH_MAX, error,
			       "%s/postgresql/%d/vouch.so", VOUCH_PKGLIBDIR,
			       major));
	if (access(path, F_OK) == 0 || is_beside(program, path) ||
	    (realpath(program, target) && is_beside(target, path)))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"vouch.so is not installed for PostgreSQL %d",
				major);
}

/* The dynamic linker only warns about a file that is no library. */
static void complaint_hear(void *complaint, const char *line)
{
	if (strstr(line, VOUCH_PG_MODULE_FILE))
		(void)vouch__error_set(complaint, VOUCH_E_STATE, "%s", line);
}

enum vouch_error_code vouch__pg_module_check(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	char program[VOUCH_PATH_SIZE + 16], version[VOUCH_PATH_SIZE];
	char path[PATH_MAX], preload[PATH_MAX + 16];
	const char *const plain[] = { program, "--version", NULL };
	const char *const linked[] = { "/usr/bin/env", "LD_BIND_NOW=1", preload,
				       program,	       "--version",	NULL };
	struct vouch_error complaint = { 0 };
	enum vouch_error_code code;
	int major;

	VOUCH_PG_JOIN(program, config->bindir, "/postgres");
	VOUCH_TRY(vouch__pg_tool_ask(config, plain, deadline, version, error));
	if (sscanf(version, VERSION_PREFIX "%4d", &major) != 1)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"%s did not report its version",
					program);
	VOUCH_TRY(library_find(config, major, path, error));
	VOUCH_PG_JOIN(preload, "LD_PRELOAD=", path);
	code = vouch__pg_tool_listen(config, linked, deadline, complaint_hear,
				     &complaint, error);
	if (complaint.code == VOUCH_OK)
		return code;
	if (error)
		memset(error, 0, sizeof(*error));
	return vouch__error_set(error, complaint.code,
				"PostgreSQL %d cannot load vouch.so: %s", major,
				complaint.text);
}

/* The module comes last, so that its hooks run first. */
static enum vouch_error_code libraries_list(const struct vouch_config *config,
					    const char *path,
					    struct vouch_deadline deadline,
					    char list[LIBRARIES_SIZE],
					    struct vouch_error *error)
{
	size_t used;

	if (!vouch__pg_own_text(config, LIBRARIES, list, LIBRARIES_SIZE) &&
	    !vouch__pg_configured_text(config, LIBRARIES, deadline, list,
				       LIBRARIES_SIZE))
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not read " LIBRARIES " from "
					"PostgreSQL's configuration files");
	used = strlen(list);
	return vouch__build(list + used, LIBRARIES_SIZE - used, error,
			    "%s\"%s\"", strspn(list, " \t") < used ? "," : "",
			    path);
}

/* Every session reads the reason, whatever the encoding of its database. */
static enum vouch_error_code reason_add(struct vouch_pg_settings *settings,
					const char *why,
					struct vouch_error *error)
{
	char text[VOUCH_TEXT_SIZE];

	vouch__log(LOG_WARNING,
		   "starting PostgreSQL without the server module: %s", why);
	VOUCH_PRINT(text, "%s", why);
	for (char *at = text; *at != '\0'; at++)
		if (*at < ' ' || *at > '~')
			*at = '?';
	return vouch__pg_settings_add(settings, VOUCH_PG_LOAD_ERROR, text,
				      error);
}

enum vouch_error_code vouch__pg_module_add(const struct vouch_config *config,
					   int holds_reads,
					   struct vouch_deadline deadline,
					   struct vouch_pg_settings *settings,
					   struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(char, list, LIBRARIES_SIZE);
	const struct vouch_pg_major *major;
	struct vouch_error why = { 0 };
	char path[PATH_MAX];

	VOUCH_TRY(vouch__pg_major_read(config, &major, error));
	if (library_find(config, major->number, path, &why) != VOUCH_OK)
		return reason_add(settings, why.text, error);
	VOUCH_TRY(libraries_list(config, path, deadline, list, error));
	VOUCH_TRY(vouch__pg_settings_add(settings, LIBRARIES, list, error));
	VOUCH_TRY(vouch__pg_settings_add(settings, VOUCH_PG_MEMBER_ROLE,
					 config->repl_user, error));
	VOUCH_TRY(vouch__pg_settings_add(settings, HOLD_READS,
					 holds_reads ? "on" : "off", error));
	if (config->holds_consumers)
		VOUCH_TRY(vouch__pg_settings_add(settings, HOLD_CONSUMERS, "on",
						 error));
	return vouch__pg_settings_add(
		settings, FORCE,
		config->forces_synchronous_commit ? "on" : "off", error);
}

int vouch__pg_module_omit(struct vouch_pg_settings *settings, const char *why)
{
	const size_t count = settings->count;

	settings->count = 0;
	for (size_t i = 0; i < count; i++) {
		if (vouch__list_has(LIBRARIES " " VOUCH_PG_MEMBER_ROLE
					      " " HOLD_READS " " FORCE
					      " " HOLD_CONSUMERS,
				    " ", settings->list[i].name))
			free(settings->list[i].value);
		else
			settings->list[settings->count++] = settings->list[i];
	}
	return settings->count < count &&
	       reason_add(settings, why, VOUCH_IGNORED) == VOUCH_OK;
}
