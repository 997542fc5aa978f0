/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/file_system.h"
#include "common/os/processes.h"
#include "common/program.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"

/* These come after what is pinned for each start, and so count instead. */
static const char *const apart[][2] = {
	{ "listen_addresses", "" },
	{ "ssl", "off" },
	{ "primary_conninfo", "" },
	{ "primary_slot_name", "" },
	{ "restore_command", "" },
	{ "archive_cleanup_command", "" },
	{ "archive_mode", "off" },
	{ "recovery_min_apply_delay", "0" },
	{ "logging_collector", "off" },
	{ "log_destination", "stderr" },
	/* It removes no WAL: pg_rewind may need it. */
	{ "wal_keep_size", "2000000" },
};

enum {
	APART = sizeof(apart) / sizeof(apart[0]),
	PAUSE_MS = 50,
};

/* Any role may log in without a password. The only socket is in a directory
 * that only the database's operating system user can enter. */
#define FOLDER "vouch-server-"
#define HBA_FILE "/pg_hba.conf"
static const char hba_rule[] = "local all all trust\n";

static void arguments_make(const struct vouch_config *config,
			   const struct vouch_pg_settings *settings,
			   uint32_t timeline, struct vouch_pg_arguments *to)
{
	vouch__pg_argument_add(to, "%s/postgres", config->bindir);
	vouch__pg_argument_add(to, "-D%s", config->pgdata);
	vouch__pg_argument_add(to, "--data_directory=%s", config->pgdata);
	if (config->config_file[0] != '\0')
		vouch__pg_argument_add(to, "--config_file=%s",
				       config->config_file);
	vouch__pg_sync_method_add(config, to);
	VOUCH_EACH (setting, settings->list, settings->count)
		vouch__pg_argument_add(to, "--%s=%s", setting->name,
				       setting->value);
	for (size_t i = 0; i < APART; i++)
		vouch__pg_argument_add(to, "--%s=%s", apart[i][0], apart[i][1]);
	vouch__pg_argument_add(to, "--unix_socket_directories=%s",
			       config->socket_dir);
	vouch__pg_argument_add(to, "--hba_file=%s" HBA_FILE,
			       config->socket_dir);
	vouch__pg_argument_add(to, "--recovery_target_timeline=%u", timeline);
}

static enum vouch_error_code spawn(struct vouch_pg_private *server,
				   uint32_t timeline, int log,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	struct vouch_pg_arguments arguments = { .count = 0 };
	const struct vouch_config *config = &server->config;
	VOUCH_PG_SETTINGS(settings);
	pid_t child;
	int failure;

	VOUCH_TRY(vouch__pg_settings_make(config, NULL, &settings, error));
	vouch__pg_settings_keep_own(config, &settings);
	(void)vouch__pg_settings_raise(config, deadline, &settings);
	arguments_make(config, &settings, timeline, &arguments);
	failure = vouch__pg_spawn_attached(config, &arguments, log, &child);
	if (failure != 0)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"%s/postgres: %s", config->bindir,
					strerror(failure));
	server->postmaster = child;
	return VOUCH_OK;
}

/* VOUCH_E_BUSY: not yet. */
static enum vouch_error_code replay_check(const struct vouch_config *config,
					  uint64_t lsn,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char sql[96], state[VOUCH_PG_STATE_SIZE];
	VOUCH_PG_CONNECTION(connection);
	enum vouch_error_code code = vouch__pg_connect_local(
		config, deadline, &connection, state, error);

	if (code != VOUCH_OK)
		return state[0] == '\0' || strcmp(state, "57P03") == 0
			       ? VOUCH_E_BUSY
			       : code;
	VOUCH_PRINT(sql, "SELECT pg_last_wal_replay_lsn() > '%X/%X'",
		    VOUCH_LSN(lsn));
	return vouch__pg_select_answer(connection, sql, deadline, error) ==
			       VOUCH_YES
		       ? VOUCH_OK
		       : VOUCH_E_BUSY;
}

static enum vouch_error_code replay_await(struct vouch_pg_private *server,
					  uint64_t lsn,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	while (vouch__wait(deadline, PAUSE_MS)) {
		enum vouch_error_code code;
		if (waitpid(server->postmaster, NULL, WNOHANG) != 0) {
			server->postmaster = 0;
			return vouch__error_set(error, VOUCH_E_ENGINE,
						"could not start PostgreSQL");
		}
		code = replay_check(&server->config, lsn, deadline, error);
		if (code != VOUCH_E_BUSY)
			return code;
	}
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"PostgreSQL did not finish WAL replay in time");
}

static enum vouch_error_code hba_write(const struct vouch_config *server,
				       struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + sizeof(HBA_FILE)];
	FILE *out =
		fopen(VOUCH_PG_JOIN(path, server->socket_dir, HBA_FILE), "wxe");

	if (out) {
		const int is_written = fputs(hba_rule, out) >= 0;

		if (fclose(out) == 0 && is_written)
			return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_IO, "%s: %m", path);
}

/* Removes the directories that killed commands of this user have left. */
static void folders_sweep(void)
{
	VOUCH_EACH_ENTRY (entry, "/tmp") {
		char path[VOUCH_PATH_SIZE];
		struct stat seen;
		int process = 0;

		if (sscanf(entry->d_name, FOLDER "%d", &process) == 1 &&
		    process > 0 && !vouch__process_may_exist(process) &&
		    lstat(VOUCH_PG_JOIN(path, "/tmp/", entry->d_name), &seen) ==
			    0 &&
		    S_ISDIR(seen.st_mode) && seen.st_uid == geteuid())
			(void)vouch__folder_remove(path);
	}
}

enum vouch_error_code vouch__pg_private_start(const struct vouch_config *config,
					      uint32_t timeline, uint64_t lsn,
					      int log,
					      struct vouch_deadline deadline,
					      struct vouch_pg_private *server,
					      struct vouch_error *error)
{
	char *folder = server->config.socket_dir;

	server->config = *config;
	server->postmaster = 0;
	folders_sweep();
	/* The path of a socket has to be short. */
	VOUCH_PRINT(server->config.socket_dir, "/tmp/" FOLDER "%d-XXXXXX",
		    (int)getpid());
	if (!mkdtemp(folder)) {
		folder[0] = '\0';
		return vouch__error_set(error, VOUCH_E_IO,
					"could not create a "
					"directory in /tmp: "
					"%m");
	}
	VOUCH_TRY(hba_write(&server->config, error));
	VOUCH_TRY(vouch__pg_file_ensure(config, "standby.signal", error));
	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	/* Nothing runs, so the number in it can only be another process's. */
	VOUCH_TRY(vouch__pg_file_remove(config, "postmaster.pid", error));
	VOUCH_TRY(spawn(server, timeline, log, deadline, error));
	return replay_await(server, lsn, deadline, error);
}

void vouch__pg_private_stop(struct vouch_pg_private *server,
			    struct vouch_deadline deadline)
{
	if (server->postmaster > 0) {
		(void)kill(server->postmaster, SIGINT);
		(void)vouch__program_end(server->postmaster, deadline);
	}
	server->postmaster = 0;
	if (server->config.socket_dir[0] != '\0')
		(void)vouch__folder_remove(server->config.socket_dir);
}
