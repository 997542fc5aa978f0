/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the steps of vouch setup and vouch join that change this node's
 * files and its server. */
#include "commands/setup/setup_run.h"

#include <fcntl.h>
#include <libgen.h>
#include <sys/stat.h>

#include "commands/members.h"
#include "commands/site/site.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/service/systemd.h"
#include "engines/postgresql/unprivileged.h"

enum { RELOAD_MS = 15000, STOP_MS = 30 * 60000, START_MINUTES = 7 * 24 * 60 };

/* --- vouch's files --- */

static enum vouch_error_code file_write(void *file, struct vouch_error *error)
{
	return vouch__whole_write(file, error);
}

/* Returns true if only root can modify the directories on the path. */
static int is_roots_place(const char *path)
{
	char above[PATH_MAX];
	struct stat seen;

	if (!VOUCH_FITS(above, "%s", path))
		return 0;
	for (char *end; (end = strrchr(above, '/')) != NULL && end != above;) {
		*end = '\0';
		if (stat(above, &seen) == 0 &&
		    (seen.st_uid != 0 || (seen.st_mode & 022) != 0))
			return 0;
	}
	return 1;
}

enum vouch_error_code setup_root_write(struct setup_run *it,
				       struct vouch_whole_file *file)
{
	if (!is_roots_place(file->path))
		return setup_refuse(
			it,
			"%s must be in a directory that only root can modify",
			file->path);
	return vouch__privilege_borrow(it->config, file_write, file,
				       &it->error);
}

enum vouch_error_code passfile_store(const struct vouch_config *config,
				     const char *text, int keeps,
				     struct vouch_error *error)
{
	struct vouch_whole_file file = {
		.path = config->passfile,
		.text = text,
		.mode = 0600,
		.owner = config,
		.keeps = keeps,
	};

	return is_roots_place(file.path)
		       ? vouch__privilege_borrow(config, file_write, &file,
						 error)
		       : vouch__whole_write(&file, error);
}

enum vouch_error_code setup_passfile_write(struct setup_run *it,
					   const char *text, int keeps)
{
	return passfile_store(it->config, text, keeps, &it->error);
}

int setup_parameters_are_due(struct setup_run *it, char *text)
{
	VOUCH_OWNED_TEXT(content) =
		vouch__parameters_text(&it->parameters, SETUP_FIRST_LINE);

	return !vouch__whole_is(it->path, content) &&
	       vouch__step_due(
		       text, "write %s%s", it->path,
		       access(it->path, F_OK) == 0
			       ? ", and keep the current file as a backup"
			       : "");
}

enum vouch_error_code setup_parameters_write(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(text) =
		vouch__parameters_text(&it->parameters, SETUP_FIRST_LINE);
	struct vouch_whole_file file = {
		.path = it->path, .text = text, .mode = 0644, .keeps = 1
	};

	return setup_root_write(it, &file);
}

/* --- PostgreSQL's files --- */

int setup_can_replace(const char *path)
{
	struct statx seen;

	return vouch__path_is_replaceable(path) &&
	       (statx(AT_FDCWD, path, 0, 0, &seen) != 0 ||
		(seen.stx_attributes &
		 (STATX_ATTR_MOUNT_ROOT | STATX_ATTR_IMMUTABLE |
		  STATX_ATTR_APPEND)) == 0);
}

enum vouch_error_code setup_server_review(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_machine, machine);
	const struct vouch_pg_seen *seen = &it->seen;
	const char *const files[] = { seen->hba_file, seen->config_file };
	char remark[VOUCH_TEXT_SIZE];

	if (!seen->answers || it->has_joined)
		return VOUCH_OK;
	if (seen->overruled[0] != '\0')
		return setup_refuse(
			it,
			"the members need a different value of %s than ALTER "
			"SYSTEM has set. To reset it, run on this node: "
			"runuser -u %s -- psql -p %u -c 'ALTER SYSTEM RESET "
			"%s'",
			seen->overruled, it->config->system_user,
			it->config->members[it->here].port,
			vouch__is_plain(seen->overruled) ? seen->overruled
							 : "");
	if (seen->unreadable[0] != '\0')
		return setup_refuse(it,
				    "PostgreSQL would fail to restart, because "
				    "it cannot read %s. Fix that first",
				    seen->unreadable);
	if (it->is_foreign && seen->needs_restart)
		return setup_refuse(
			it,
			"PostgreSQL on %s cannot serve all members at %s. "
			"Adjust listen_addresses, max_wal_senders and "
			"max_replication_slots, and restart the server through "
			"Pacemaker",
			it->config->node, it->config->members[it->here].host);
	for (size_t i = 0; i < 2; i++)
		if (!setup_can_replace(files[i]))
			return setup_refuse(
				it,
				"user %s cannot replace %s: its directory is "
				"read-only, or the file is immutable or a "
				"mount point. Make the file replaceable, or "
				"follow manual-setup.md in the manual",
				it->config->system_user, files[i]);
	if (!it->call->has_changed)
		vouch__pg_machine_observe(it->config, NULL, setup_soon(),
					  machine);
	if (machine->preloaded[0] != '\0')
		return setup_refuse(it,
				    "PostgreSQL would fail to restart: it is "
				    "configured to preload %s, which is not "
				    "installed",
				    machine->preloaded);
	if (vouch__pg_start_check(it->config, setup_soon(), remark,
				  &it->error) == VOUCH_E_CONFIG)
		return vouch__error_prefix(&it->error,
					   "PostgreSQL would fail to restart");
	return VOUCH_OK;
}

enum vouch_error_code setup_server_stop(struct setup_run *it)
{
	struct vouch_clean_end end;

	return it->context.engine->stop(it->config, vouch__deadline_in(STOP_MS),
					&end, &it->error);
}

enum vouch_error_code setup_access_await(struct setup_run *it)
{
	const struct vouch_deadline deadline = vouch__deadline_in(RELOAD_MS);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_plain_reload(it->config, setup_soon(), &it->error));
	do
		code = it->context.engine->probe(
			it->config, &it->config->members[it->here],
			setup_soon(), &it->probes[it->here], &it->error);
	while (code != VOUCH_OK && vouch__wait(deadline, VOUCH_POLL_MS));
	return code;
}

/* A base backup brings the primary's files along. */
static int has_own_files(const struct setup_run *it)
{
	return !it->has_joined && (setup_is_first(it) || !join_needs_copy(it));
}

int setup_access_is_due(struct setup_run *it, char *text)
{
	VOUCH_OWNED_TEXT(lines) = NULL;

	if (!has_own_files(it) && !it->options.invite)
		return 0;
	lines = site_access_lines(it->config, VOUCH_IGNORED);
	return !(lines && vouch__pg_access_is_written(
				  it->config, it->seen.hba_file, lines)) &&
	       vouch__step_due(
		       text,
		       "allow password connections from the members, at "
		       "the top of %s",
		       it->seen.answers ? it->seen.hba_file : "pg_hba.conf");
}

enum vouch_error_code setup_access_write(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(lines) = site_access_lines(it->config, &it->error);

	return lines ? vouch__pg_access_write(it->config, it->seen.hba_file,
					      lines, &it->error)
		     : it->error.code;
}

int setup_lacks_tls(const struct setup_run *it)
{
	return strstr(it->seen.lacking, VOUCH_PG_SSL_ON) != NULL;
}

void setup_tls_name(struct setup_run *it)
{
	if (!setup_lacks_tls(it) || !setup_is_due(it, setup_settings_are_due))
		return;
	impact_changes(&it->impact, VOUCH_ITEM_SETTING, "ssl",
		       "PostgreSQL starts to accept TLS, which the members "
		       "require. Clients that prefer TLS then use it too.%s",
		       it->epoch == 0 ? " To decline, add sslmode=disable."
				      : "");
	VOUCH_EACH_ITEM (file, &it->impact.before, VOUCH_ITEM_FILE)
		if (join_class_of(file) == JOIN_PRIVATE &&
		    vouch__starts_with(file->detail, "ssl_"))
			impact_expects(&it->impact, file->kind, file->name);
}

int setup_certificate_is_due(struct setup_run *it, char *text)
{
	if (!has_own_files(it) || strcmp(it->config->sslmode, "require") != 0)
		return 0;
	if (!it->seen.answers)
		return vouch__step_due(
			text, "create a self-signed TLS certificate "
			      "and turn on TLS, if the server has none");
	return strstr(it->seen.lacking, VOUCH_PG_CERTIFICATE) &&
	       !vouch__pg_certificate_is_there(it->seen.config_file) &&
	       vouch__step_due(text, "create a self-signed TLS certificate "
				     "beside postgresql.conf, to encrypt the "
				     "traffic between the members");
}

enum vouch_error_code setup_certificate_make(struct setup_run *it)
{
	return vouch__pg_certificate_make(it->config, it->seen.config_file,
					  &it->error);
}

/* These lines are written only once, because the administrator may change them
 * afterwards. */
int setup_settings_are_due(struct setup_run *it, char *text)
{
	char lines[sizeof(it->seen.lacking)], list[2 * sizeof(lines)] = "",
						       *rest = lines;

	if (!has_own_files(it))
		return 0;
	if (!it->seen.answers)
		return vouch__step_due(
			text,
			"add missing settings to postgresql.conf, to "
			"listen on all addresses and to retain WAL for the "
			"standbys");
	if ((it->seen.lacking[0] == '\0' && it->seen.carried[0] == '\0') ||
	    vouch__block_is_there(it->seen.config_file))
		return 0;
	memcpy(lines, it->seen.lacking, sizeof(lines));
	for (const char *line;
	     (line = strsep(&rest, "\n")) != NULL && line[0] != '\0';)
		vouch__append(list, sizeof(list), ", ", "%s", line);
	if (it->seen.given[0] == '\0')
		return vouch__step_due(text, "add to postgresql.conf: %s",
				       list);
	return vouch__step_due(
		text,
		"add to postgresql.conf: %s%sthese settings from the "
		"server's command line: %s",
		list, list[0] ? ", and " : "", it->seen.given);
}

enum vouch_error_code setup_settings_write(struct setup_run *it)
{
	char lines[sizeof(it->seen.carried) + sizeof(it->seen.lacking)];

	VOUCH_TRY(VOUCH_BUILD(lines, &it->error, "%s%s", it->seen.carried,
			      it->seen.lacking));
	return vouch__block_write(
		&(struct vouch_block){ it->seen.config_file, lines, "", 0 },
		&it->error);
}

/* --- only Pacemaker starts the server (P6-A3) --- */

/* Debian's one service starts all its servers, so it stays enabled. */
static int start_file_is_due(const struct setup_run *it, char path[PATH_MAX])
{
	char file[VOUCH_PATH_SIZE];

	VOUCH_COPY(file, it->config->config_file);
	if (!vouch__starts_with(file, VOUCH_PG_DEBIAN))
		return 0;
	return vouch__build(path, PATH_MAX, NULL, "%s/start.conf",
			    dirname(file)) == VOUCH_OK &&
	       !vouch__block_is_there(path);
}

int setup_boot_is_due(struct setup_run *it, char *text)
{
	char path[PATH_MAX], service[VOUCH_NAME_SIZE];

	if (!setup_can_fence(it) || (it->has_joined && !join_needs_copy(it)))
		return 0;
	vouch__pg_boot_service("", it->config->pgdata, service);
	return (start_file_is_due(it, path) || service[0] != '\0') &&
	       vouch__step_due(text,
			       "disable the start of PostgreSQL at boot, "
			       "because Pacemaker will start it%s",
			       vouch__has_systemd()
				       ? "; systemctl will refuse to start, "
					 "stop or restart it"
				       : "");
}

static int systemctl(const char *verb, const char *service,
		     struct vouch_deadline deadline)
{
	const char *const argv[] = { "/bin/systemctl", verb, service, NULL };
	const struct vouch_program program = {
		.argv = argv, .as_root = 1, .remains = VOUCH_LEAVES_DAEMONS
	};
	pid_t child;

	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_end(child, deadline) == 0;
}

enum vouch_error_code setup_boot_disable(struct setup_run *it)
{
	char path[PATH_MAX], service[VOUCH_NAME_SIZE];
	enum vouch_error_code code = VOUCH_OK;

	vouch__pg_service_lock(it->config);
	if (start_file_is_due(it, path)) {
		code = vouch__block_write(
			&(struct vouch_block){ path, "manual\n", "", 1 },
			&it->error);
		/* If this fails, systemd reads the file at the next boot. */
		(void)systemctl("daemon-reload", NULL, setup_soon());
	}
	vouch__pg_boot_service("", it->config->pgdata, service);
	if (code != VOUCH_OK || service[0] == '\0')
		return code;
	if (!systemctl("disable", service, setup_soon()))
		return setup_refuse(it,
				    "could not disable the service %s. Run on "
				    "this node: systemctl disable %s",
				    service, service);
	return VOUCH_OK;
}

/* Returns true if the system's service has started the server as vouch expects
 * it. The service may use another port, for example. */
static int service_start(struct setup_run *it, const char *service,
			 struct vouch_deadline deadline)
{
	enum vouch_answer recovery;

	return systemctl("start", service, deadline) &&
	       vouch__pg_recovery_observe(it->config, setup_soon(), &recovery,
					  &it->error) == VOUCH_OK;
}

/* Without fencing, Pacemaker does not take the server over, so it stays with
 * the system's service. Only vouch's own start prepares a new standby. */
enum vouch_error_code setup_server_start(struct setup_run *it,
					 const struct vouch_member *primary)
{
	const struct vouch_deadline deadline =
		setup_patience(it, START_MINUTES);
	char at_boot[VOUCH_NAME_SIZE], service[VOUCH_NAME_SIZE];
	enum vouch_error_code code;

	vouch__pg_boot_service("", it->config->pgdata, at_boot);
	if (at_boot[0] != '\0' && !setup_can_fence(it) &&
	    vouch__has_systemd() &&
	    vouch__pg_service_find("", it->config, service)) {
		if (primary) {
			VOUCH_TRY(vouch__pg_plain_start(it->config, primary,
							deadline, &it->error));
			VOUCH_TRY(setup_server_stop(it));
		}
		if (service_start(it, service, deadline))
			return VOUCH_OK;
		VOUCH_TRY(setup_server_stop(it));
	}
	code = vouch__pg_plain_start(it->config, primary, deadline, &it->error);
	if (at_boot[0] == '\0' && setup_can_fence(it))
		vouch__pg_service_lock(it->config);
	return code;
}
