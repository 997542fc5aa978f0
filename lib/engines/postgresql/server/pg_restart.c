/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <fcntl.h>

#include "common/program.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/restart.h"
#include "engines/postgresql/service/service.h"

enum { PAUSE_MS = 20 };

/* A restart must not bring back a contract that a live change has replaced. */
static enum vouch_error_code
contract_carry(const struct vouch_config *config,
	       struct vouch_deadline deadline,
	       struct vouch_pg_arguments *arguments, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_module, module);

	VOUCH_TRY(vouch__pg_module_read(config, NULL, deadline, module, error));
	if (module->state.contract_serial != 0)
		vouch__pg_argument_add(arguments,
				       "--synchronous_standby_names=%s",
				       module->standby_names);
	return arguments->failed ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}

enum vouch_error_code vouch__pg_arguments_read(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_arguments *arguments, struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	VOUCH_OWNED_TEXT(text) = NULL;
	size_t length = 0;

	memset(arguments, 0, sizeof(*arguments));
	VOUCH_TRY(vouch__pg_processes_observe(config, &processes, error));
	text = vouch__pg_cmdline_read(processes.postmaster, &length);
	for (size_t at = 0; text && at < length; at += strlen(text + at) + 1)
		vouch__pg_argument_add(arguments, "%s", text + at);
	if (!text || text[0] != '/' || arguments->failed)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not read the command line of "
					"the server");
	if (vouch__pg_loads_module(processes.postmaster))
		return contract_carry(config, deadline, arguments, error);
	return VOUCH_OK;
}

static enum vouch_error_code
server_run(const struct vouch_config *config,
	   const struct vouch_pg_arguments *arguments,
	   enum vouch_pg_restart how, int log, struct vouch_deadline deadline,
	   struct vouch_error *error)
{
	const enum vouch_answer wanted =
		how == VOUCH_PG_AS_STANDBY ? VOUCH_YES : VOUCH_NO;
	const off_t from = lseek(log, 0, SEEK_END);
	enum vouch_answer recovery;
	pid_t child;

	if (how == VOUCH_PG_INTO_PRIMARY)
		VOUCH_TRY(vouch__pg_file_ensure(config, "recovery.signal",
						error));
	else
		VOUCH_TRY(vouch__pg_file_remove(config, "recovery.signal",
						error));
	if (how == VOUCH_PG_AS_STANDBY)
		VOUCH_TRY(
			vouch__pg_file_ensure(config, "standby.signal", error));
	else
		VOUCH_TRY(
			vouch__pg_file_remove(config, "standby.signal", error));
	VOUCH_TRY(vouch__pg_spawn(config, arguments->list, log, &child, error));
	while (vouch__wait(deadline, PAUSE_MS)) {
		if (vouch__program_has_ended(child))
			return vouch__pg_start_failed(config, log, from, error);
		if (vouch__pg_recovery_observe(config, deadline, &recovery,
					       NULL) == VOUCH_OK &&
		    recovery == wanted)
			return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"PostgreSQL was restarted, but does not accept "
				"connections yet");
}

enum vouch_error_code
vouch__pg_restart(const struct vouch_config *config,
		  const struct vouch_pg_arguments *arguments,
		  enum vouch_pg_restart how, struct vouch_deadline deadline,
		  struct vouch_error *error)
{
	struct vouch_clean_end end;
	enum vouch_error_code code;
	VOUCH_OWNED_FD(log) = -1;

	if (arguments->failed)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__pg_stop(config, deadline, &end, error));
	log = vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	if (log < 0)
		return VOUCH_E_IO;
	code = server_run(config, arguments, how, log, deadline, error);
	vouch__pg_standby_signal_try(config);
	return code;
}

/* --- Single-user mode --- */

/* PostgreSQL applies no settings of roles or databases in this mode. */
static void single_arguments_make(const struct vouch_config *config,
				  const struct vouch_pg_arguments *server,
				  struct vouch_pg_arguments *single)
{
	static const char *const session[] = {
		"exit_on_error=on",
		"search_path=pg_catalog",
		"session_replication_role=replica",
		"session_preload_libraries=",
		"local_preload_libraries=",
		"default_transaction_read_only=off",
		"standard_conforming_strings=on",
		"statement_timeout=0",
		"synchronous_commit=local",
	};

	vouch__pg_argument_add(single, "%s", server->list[0]);
	vouch__pg_argument_add(single, "--single");
	for (size_t i = 1; i < server->count; i++)
		vouch__pg_argument_add(single, "%s", server->list[i]);
	for (size_t i = 0; i < VOUCH_COUNT(session); i++)
		vouch__pg_argument_add(single, "--%s", session[i]);
	vouch__pg_argument_add(single, "%s", config->database);
}

/* The pipe has room for the statements of the largest cluster. */
static enum vouch_error_code
backend_run(const struct vouch_config *config,
	    const struct vouch_pg_arguments *arguments, const char *sql,
	    int log, struct vouch_deadline deadline, struct vouch_error *error)
{
	const off_t from = lseek(log, 0, SEEK_END);
	struct vouch_program program = {
		.argv = (const char *const *)arguments->list,
		.owner = config,
		.prepare = vouch__pg_shell_prepare,
		.errors = log,
		.dies_by = SIGQUIT,
	};
	int ends[2], failure = 0;
	pid_t child = -1;

	if (arguments->failed || pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
		return VOUCH_NO_MEMORY(error);
	if (write(ends[1], sql, strlen(sql)) != (ssize_t)strlen(sql))
		failure = E2BIG;
	(void)close(ends[1]);
	program.input = ends[0];
	if (failure == 0)
		failure = vouch__program_start(&program, &child);
	(void)close(ends[0]);
	if (failure != 0)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"could not execute %s: %s",
					program.argv[0], strerror(failure));
	return vouch__program_end(child, deadline) == 0
		       ? VOUCH_OK
		       : vouch__pg_start_failed(config, log, from, error);
}

static enum vouch_error_code single_run(const struct vouch_config *config,
					const struct vouch_pg_arguments *server,
					const char *sql,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_PG_ARGUMENTS(single);
	struct vouch_clean_end end;
	enum vouch_error_code code;
	VOUCH_OWNED_FD(log) = -1;

	VOUCH_TRY(vouch__pg_stop(config, deadline, &end, error));
	log = vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	if (log < 0)
		return VOUCH_E_IO;
	single_arguments_make(config, server, &single);
	code = vouch__pg_file_remove(config, "standby.signal", error);
	if (code == VOUCH_OK)
		code = backend_run(config, &single, sql, log, deadline, error);
	vouch__pg_standby_signal_try(config);
	return code;
}

enum vouch_error_code
vouch__pg_single_user_run(const struct vouch_config *config, const char *sql,
			  struct vouch_deadline deadline,
			  struct vouch_error *error)
{
	VOUCH_PG_ARGUMENTS(server);
	char name[VOUCH_TEXT_SIZE];
	const int is_agents =
		vouch__pg_setting_read(vouch__pg_pid_written(config),
				       "cluster_name", name, sizeof(name));

	VOUCH_TRY(vouch__pg_arguments_read(config, deadline, &server, error));
	VOUCH_TRY(single_run(config, &server, sql, deadline, error));
	if (is_agents)
		return vouch__pg_restart(config, &server, VOUCH_PG_AS_PRIMARY,
					 deadline, error);
	return VOUCH_OK;
}
