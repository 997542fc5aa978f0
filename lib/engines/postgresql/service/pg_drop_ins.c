/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file writes and removes drop-ins of the distribution's service. */
#include <fnmatch.h>
#include <glob.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/os/parent_link.h"
#include "common/privilege.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/service/systemd.h"

#define LOCK_PATH "/run/systemd/system/%s.service.d/vouch-%s.conf"
#define DROP_INS "%s/etc/systemd/system/%s.service.d/"
#define DATA_DROP_IN "zz-data-directory.conf"

enum { RELOAD_MS = 30000, NO_WAIT_MS = 20 };

/* --- While vouch runs the server --- */

/* The service must stay inactive. An upgrade of Debian's package stops each
 * active or failed instance, and would fail if that were refused. */
#define SERVICE_TEXT                                                           \
	"# Written by vouch, and removed by 'vouch leave'.\n[Unit]\n"          \
	"Description=PostgreSQL is managed by vouch: use vouch status, vouch " \
	"reload or vouch restart\n"                                            \
	"RefuseManualStart=yes\nRefuseManualStop=yes\n"                        \
	"ConditionPathExists=!%s\n"
/* Debian's postgresql.service passes commands on to active instances only. */
#define PARENT_TEXT                                                            \
	"# Written by vouch, and removed by 'vouch leave'.\n[Unit]\n"          \
	"Description=PostgreSQL RDBMS (%s is managed by vouch: use vouch "     \
	"status or vouch restart)\n"                                           \
	"RefuseManualStop=yes\n[Service]\n"                                    \
	"ExecReload=/usr/bin/pg_ctlcluster %s reload\n"

static int locks_find(const struct vouch_config *config, glob_t *found)
{
	char pattern[VOUCH_PATH_SIZE];

	return VOUCH_FITS(pattern, LOCK_PATH, "*", config->name) &&
	       glob(pattern, 0, NULL, found) == 0;
}

int vouch__pg_service_is_locked(const struct vouch_config *config)
{
	glob_t found;

	if (!locks_find(config, &found))
		return 0;
	globfree(&found);
	return 1;
}

static enum vouch_error_code locks_remove(void *config,
					  struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	glob_t found;

	if (!locks_find(config, &found))
		return VOUCH_OK;
	for (size_t i = 0; i < found.gl_pathc; i++) {
		char *path = found.gl_pathv[i];

		if (unlink(path) != 0)
			code = vouch__error_set(error, VOUCH_E_IO,
						"could not remove %s: %s", path,
						strerror(errno));
		/* The directory stays if it has other drop-ins. */
		*strrchr(path, '/') = '\0';
		(void)rmdir(path);
	}
	globfree(&found);
	return code;
}

/* The directory must be readable whatever the caller's umask is. */
static enum vouch_error_code drop_in_write(const char *path, const char *text,
					   mode_t mode,
					   struct vouch_error *error)
{
	const struct vouch_whole_file file = { .path = path,
					       .text = text,
					       .mode = mode };
	char directory[PATH_MAX];

	if (VOUCH_FITS(directory, "%.*s", (int)(strrchr(path, '/') - path),
		       path) &&
	    mkdir(directory, 0755) == 0)
		(void)chmod(directory, 0755);
	return vouch__whole_write(&file, error);
}

static enum vouch_error_code parent_lock(const struct vouch_config *config,
					 struct vouch_error *error)
{
	char cluster[VOUCH_NAME_SIZE], path[VOUCH_PATH_SIZE],
		text[VOUCH_PATH_SIZE];

	if (!vouch__pg_debian_cluster(config, cluster))
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(path, error, LOCK_PATH, "postgresql",
			      config->name));
	VOUCH_TRY(VOUCH_BUILD(text, error, PARENT_TEXT, cluster, cluster));
	return drop_in_write(path, text, 0644, error);
}

static enum vouch_error_code locks_write(void *data, struct vouch_error *error)
{
	const struct vouch_config *config = data;
	char service[VOUCH_NAME_SIZE], unit[VOUCH_TEXT_SIZE],
		path[VOUCH_PATH_SIZE], text[VOUCH_PATH_SIZE];
	enum vouch_error_code code;

	if (!vouch__pg_service_find("", config, service))
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(unit, error, "%s.service", service));
	VOUCH_TRY(VOUCH_BUILD(path, error, LOCK_PATH, service, config->name));
	VOUCH_TRY(VOUCH_BUILD(text, error, SERVICE_TEXT, path));
	if (vouch__whole_is(path, text))
		return VOUCH_OK;
	vouch__systemd_failure_reset(unit);
	/* The service of another major version may still be locked. */
	code = locks_remove(data, error);
	if (code == VOUCH_OK)
		code = parent_lock(config, error);
	if (code == VOUCH_OK)
		code = drop_in_write(path, text, 0644, error);
	vouch__systemd_reload(NO_WAIT_MS);
	return code;
}

void vouch__pg_service_lock(const struct vouch_config *config)
{
	if (vouch__pg_is_in_scope(config) == VOUCH_YES &&
	    !vouch__parent_request(VOUCH_CHILD_SERVICE_LOCK, 0, "", NULL))
		vouch__pg_service_lock_write(config);
}

void vouch__pg_service_lock_write(const struct vouch_config *config)
{
	struct vouch_error error = { 0 };

	if (vouch__has_systemd() &&
	    vouch__privilege_as_root(locks_write, (void *)(uintptr_t)config,
				     &error) != VOUCH_OK)
		vouch__log(LOG_WARNING,
			   "could not lock PostgreSQL's systemd service: %s",
			   error.text);
}

enum vouch_error_code
vouch__pg_service_unlock(const struct vouch_config *config,
			 struct vouch_error *error)
{
	const enum vouch_error_code code = vouch__privilege_as_root(
		locks_remove, (void *)(uintptr_t)config, error);

	vouch__systemd_reload(RELOAD_MS);
	return code;
}

/* --- After a major upgrade --- */

/* A drop-in of the same name that the other service already has is kept. One
 * with ExecStart= is not copied: it names the programs of the wrong version. */
static enum vouch_error_code drop_ins_copy(const char *root, const char *from,
					   const char *to,
					   struct vouch_error *error)
{
	char path[PATH_MAX];
	enum vouch_error_code code =
		VOUCH_BUILD(path, error, DROP_INS "*.conf", root, from);
	struct stat seen;
	glob_t found;

	if (code != VOUCH_OK || glob(path, 0, NULL, &found) != 0)
		return code;
	for (size_t i = 0; code == VOUCH_OK && i < found.gl_pathc; i++) {
		VOUCH_OWNED_TEXT(text) = vouch__whole_read(found.gl_pathv[i]);

		code = VOUCH_BUILD(path, error, DROP_INS "%s", root, to,
				   strrchr(found.gl_pathv[i], '/') + 1);
		if (code == VOUCH_OK && text && !strstr(text, "\nExecStart=") &&
		    !strstr(path, DATA_DROP_IN) && lstat(path, &seen) != 0 &&
		    stat(found.gl_pathv[i], &seen) == 0)
			code = drop_in_write(path, text, seen.st_mode & 0777,
					     error);
	}
	globfree(&found);
	return code;
}

/* SUSE's service reads its own file. The others use the variable PGDATA. */
static enum vouch_error_code data_name(const char *root, const char *service,
				       const char *pgdata,
				       struct vouch_error *error)
{
	char path[PATH_MAX], text[2 * VOUCH_PATH_SIZE];

	/* A shell or systemd would expand these, even between quotes. */
	if (strpbrk(pgdata, "$`%\"\\\n"))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the path %s needs quoting", pgdata);
	VOUCH_TRY(
		VOUCH_BUILD(path, error, "%s/etc/sysconfig/postgresql", root));
	VOUCH_TRY(
		VOUCH_BUILD(text, error, "POSTGRES_DATADIR=\"%s\"\n", pgdata));
	if (strcmp(service, "postgresql") == 0 && access(path, F_OK) == 0)
		return vouch__block_write(
			&(struct vouch_block){ path, text, "POSTGRES_DATADIR=*",
					       0 },
			error);
	VOUCH_TRY(
		VOUCH_BUILD(path, error, DROP_INS DATA_DROP_IN, root, service));
	VOUCH_TRY(VOUCH_BUILD(
		text, error,
		"# Written by vouch upgrade-postgresql.\n[Service]\n"
		"Environment=\"PGDATA=%s\"\n",
		pgdata));
	return drop_in_write(path, text, 0644, error);
}

enum vouch_error_code vouch__pg_service_move(const char *root,
					     const struct vouch_config *from,
					     const struct vouch_config *to,
					     struct vouch_error *error)
{
	char old[VOUCH_NAME_SIZE], new[VOUCH_NAME_SIZE], found[VOUCH_NAME_SIZE];
	enum vouch_error_code code;
	unsigned int major;

	if (!vouch__pg_service_find(root, from, old))
		return VOUCH_OK;
	if (!vouch__pg_service_find(root, to, new)) {
		/* PGDG has one service for each version. */
		if (sscanf(to->bindir, "/usr/pgsql-%u", &major) == 1 &&
		    fnmatch("postgresql?(-+([0-9]))", old, FNM_EXTMATCH) == 0)
			VOUCH_PRINT(new, "postgresql-%u", major);
		else
			VOUCH_COPY(new, old);
	}
	code = drop_ins_copy(root, old, new, error);
	if (code == VOUCH_OK && !vouch__pg_service_find(root, to, found))
		code = data_name(root, new, to->pgdata, error);
	if (root[0] == '\0')
		vouch__systemd_reload(RELOAD_MS);
	return code;
}
