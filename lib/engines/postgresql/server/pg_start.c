/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file starts the server. Every start is the start of a standby
 * (P6-A3): standby.signal is durable before the postmaster runs, and the
 * settings that the proof depends on are pinned on its command line.
 */
#include <fcntl.h>
#include <signal.h>
#include <sys/utsname.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/program.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/server/summarizer.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/reserve.h"
#include "engines/postgresql/wal/wal.h"

enum {
	PAUSE_MS = 50,
	STEP_MS = 2,
	AWAIT_MS = 300,
	REJECTING_CHECKS = 2,
	LEFTOVERS_MS = 15000,
};

/* A killed postmaster leaves children for a moment, and they hold its shared
 * memory. A running postmaster is somebody's server, which vouch must not
 * restart. */
static enum vouch_error_code vacancy_wait(const struct vouch_config *config,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_pg_processes processes;

	deadline = vouch__deadline_within(deadline, LEFTOVERS_MS);
	for (;;) {
		VOUCH_TRY(
			vouch__pg_processes_observe(config, &processes, error));
		if (processes.count == 0)
			return VOUCH_OK;
		if (processes.postmaster > 0)
			return vouch__error_set(error, VOUCH_E_STATE,
						"PostgreSQL is already running "
						"in %s (process %ld)",
						config->pgdata,
						(long)processes.postmaster);
		if (!vouch__wait(deadline, PAUSE_MS))
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						"the postmaster has exited, "
						"but %u of its child processes "
						"are still running in %s",
						processes.count,
						config->pgdata);
	}
}

static const char *sockets_of(const struct vouch_pg_settings *settings)
{
	VOUCH_EACH (setting, settings->list, settings->count)
		if (strcmp(setting->name, "unix_socket_directories") == 0)
			return setting->value;
	return "";
}

static enum vouch_error_code
files_prepare(const struct vouch_config *config,
	      const struct vouch_pg_settings *settings,
	      const struct vouch_start *start, struct vouch_deadline deadline,
	      struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(text) = vouch__pg_settings_file(settings);

	if (text == NULL)
		return VOUCH_NO_MEMORY(error);
	/* standby.signal comes first, so that no start by anybody is a
	 * primary's. */
	VOUCH_TRY(vouch__pg_file_ensure(config, "standby.signal", error));
	VOUCH_TRY(vouch__pg_file_remove(config, "recovery.signal", error));
	VOUCH_TRY(vouch__pg_file_replace(config, "vouch.conf", text, error));
	VOUCH_TRY(vouch__pg_service_write(config, start, deadline, error));
	VOUCH_TRY(vouch__pg_slots_return(config, error));
	vouch__pg_placeholders_trim(config);
	/* Nothing runs, so its number can only be another process's. */
	VOUCH_TRY(vouch__pg_file_remove(config, "postmaster.pid", error));
	vouch__pg_sockets_clear(config, sockets_of(settings));
	vouch__pg_backlog_protect(config);
	vouch__pg_summarizer_prepare(config, deadline);
	return VOUCH_OK;
}

/* --- Syncing after a crash --- */

/* A new database has a thousand. The deepest is pg_tblspc/N/PG_15_N/N. */
enum { MANY = 3000, DEPTH = 4 };
/* A disk writes that in about the time that a thousand files take. */
enum { LITTLE_KB = 128 << 10 };

/* Of the whole machine: a file system's sync waits for others' files, too. */
static int is_little_unwritten(void)
{
	FILE *memory = fopen("/proc/meminfo", "re");
	unsigned long long kb = 0;
	char line[128];
	int found = 0;

	while (memory && fgets(line, sizeof(line), memory)) {
		if (!vouch__starts_with(line, "Dirty:") &&
		    !vouch__starts_with(line, "Writeback:"))
			continue;
		kb += strtoull(strchr(line, ':') + 1, NULL, 10);
		found++;
	}
	if (memory)
		(void)fclose(memory);
	return found == 2 && kb <= LITTLE_KB;
}

/* Counts on, and stops at MANY. It closes the directory. */
static void files_count(int directory, int depth, int *count)
{
	VOUCH_OWNED_DIRECTORY(list) = vouch__directory_of(directory);
	const struct dirent *entry;

	while (list && *count < MANY && (entry = readdir(list)) != NULL) {
		if (entry->d_name[0] == '.')
			continue;
		++*count;
		if (entry->d_type != DT_REG && depth < DEPTH)
			files_count(openat(directory, entry->d_name,
					   O_RDONLY | O_DIRECTORY | O_CLOEXEC),
				    depth + 1, count);
	}
}

/* Returns true if the server has crashed, syncing its file systems is quicker,
 * and the kernel reports the errors of such a sync. */
static int syncs_file_systems(const struct vouch_config *config)
{
	struct vouch_pg_control control;
	struct utsname kernel;
	int count = 0;

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    vouch__pg_is_shut_down(control.state) || uname(&kernel) != 0 ||
	    strverscmp(kernel.release, "5.8") < 0)
		return 0;
	if (is_little_unwritten())
		return 1;
	files_count(open(config->pgdata, O_RDONLY | O_DIRECTORY | O_CLOEXEC), 0,
		    &count);
	return count >= MANY;
}

void vouch__pg_sync_method_add(const struct vouch_config *config,
			       struct vouch_pg_arguments *arguments)
{
	if (!syncs_file_systems(config))
		return;
	vouch__pg_argument_add(arguments, "-c");
	vouch__pg_argument_add(arguments, "recovery_init_sync_method=syncfs");
}

/* --- Starting the server, and waiting for its first answer --- */

_Static_assert(VOUCH_PG_ARGUMENTS_MAX >= 2 * VOUCH_PG_SETTINGS_MAX + 16,
	       "every pinned setting fits on the command line");

void vouch__pg_argument_add(struct vouch_pg_arguments *arguments,
			    const char *format, ...)
{
	va_list values;
	char *text = NULL;

	va_start(values, format);
	if (arguments->count + 1 >= VOUCH_PG_ARGUMENTS_MAX ||
	    vasprintf(&text, format, values) < 0)
		arguments->failed = 1;
	else
		arguments->list[arguments->count++] = text;
	va_end(values);
}

static void arguments_make(const struct vouch_config *config,
			   const struct vouch_pg_settings *settings,
			   struct vouch_pg_arguments *arguments)
{
	memset(arguments, 0, sizeof(*arguments));
	vouch__pg_argument_add(arguments, "%s/postgres", config->bindir);
	vouch__pg_argument_add(arguments, "-D");
	vouch__pg_argument_add(arguments, "%s", config->pgdata);
	/* A configuration elsewhere may name another data directory. */
	vouch__pg_argument_add(arguments, "-c");
	vouch__pg_argument_add(arguments, "data_directory=%s", config->pgdata);
	if (config->config_file[0] != '\0') {
		vouch__pg_argument_add(arguments, "-c");
		vouch__pg_argument_add(arguments, "config_file=%s",
				       config->config_file);
	}
	vouch__pg_argument_add(arguments, "-c");
	vouch__pg_argument_add(arguments, "restore_command=%s",
			       VOUCH_PG_RESTORE_COMMAND);
	if (vouch__pg_file_exists(config, VOUCH_PG_INCOMPLETE)) {
		vouch__pg_argument_add(arguments, "-c");
		vouch__pg_argument_add(arguments, VOUCH_PG_TOLERANCE);
	}
	vouch__pg_sync_method_add(config, arguments);
	VOUCH_EACH (setting, settings->list, settings->count) {
		vouch__pg_argument_add(arguments, "-c");
		vouch__pg_argument_add(arguments, "%s=%s", setting->name,
				       setting->value);
	}
}

/* This setting is no part of the proof, so the monitor does not compare it. */
static void unlogged_keep(const struct vouch_config *config,
			  struct vouch_deadline deadline,
			  struct vouch_pg_arguments *arguments)
{
	VOUCH_OWNED_TEXT(command) = NULL;

	if (vouch__pg_unlogged_hold(config))
		command = vouch__pg_unlogged_command(config, deadline);
	else if (vouch__pg_is_configured(config, "recovery_end_command"))
		command = vouch__pg_end_command(config);
	else
		return;
	if (command == NULL) {
		arguments->failed = 1;
		return;
	}
	vouch__pg_argument_add(arguments, "-c");
	vouch__pg_argument_add(arguments, "recovery_end_command=%s", command);
}

void vouch__pg_arguments_release(struct vouch_pg_arguments *arguments)
{
	for (size_t i = 0; i < arguments->count; i++)
		free(arguments->list[i]);
}

static enum vouch_error_code spawn(const struct vouch_config *config,
				   const struct vouch_start *start,
				   char *const *argv, int log, pid_t *child,
				   struct vouch_error *error);

enum vouch_error_code vouch__pg_recovery_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	enum vouch_answer *recovery, struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	*recovery = VOUCH_UNKNOWN;
	VOUCH_TRY(vouch__pg_run_once(config, "SELECT pg_is_in_recovery()", NULL,
				     0, deadline, &result, error));
	*recovery = vouch__pg_value_answer(result, 0, 0);
	return VOUCH_OK;
}

/* Each connection that comes too early costs the server a process. A server
 * that writes no status is queried all the same. */
static void answer_await(const struct vouch_config *config, pid_t child,
			 struct vouch_deadline deadline)
{
	deadline = vouch__deadline_within(deadline, AWAIT_MS);
	while (vouch__deadline_left_ms(deadline) > 0 &&
	       !vouch__program_has_ended(child)) {
		const enum vouch_pg_status status =
			vouch__pg_status_read(config);

		if (status != VOUCH_PG_STATUS_UNKNOWN &&
		    status != VOUCH_PG_STATUS_STARTING)
			return;
		(void)vouch__wait(deadline, STEP_MS);
	}
}

static enum vouch_error_code standby_wait(const struct vouch_config *config,
					  pid_t child, int log, off_t log_from,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	enum vouch_answer recovery;
	int rejections = 0;

	answer_await(config, child, deadline);
	while (vouch__deadline_left_ms(deadline) > 0) {
		enum vouch_error_code code;

		if (vouch__program_has_ended(child))
			return vouch__pg_start_failed(config, log, log_from,
						      error);
		code = vouch__pg_recovery_observe(config, deadline, &recovery,
						  error);
		if (code != VOUCH_OK && code != VOUCH_E_ENGINE)
			return code;
		if (recovery == VOUCH_YES ||
		    (code != VOUCH_OK &&
		     vouch__pg_lock_check(config, deadline)))
			return VOUCH_OK;
		if (recovery == VOUCH_NO) {
			/* This should never happen. A primary without a permit
			 * is terminated at once. */
			kill(child, SIGQUIT);
			return vouch__error_set(error, VOUCH_E_STATE,
						"PostgreSQL started as a "
						"primary instead of a standby, "
						"and was stopped immediately");
		}
		/* The postmaster opens a moment after the replay has ended. */
		if (rejections == REJECTING_CHECKS)
			return VOUCH_OK;
		rejections += vouch__pg_is_unopened(config, deadline);
		if (vouch__pg_is_starting(config))
			answer_await(
				config, child,
				vouch__deadline_within(deadline, PAUSE_MS));
		else
			(void)vouch__wait(deadline, PAUSE_MS);
	}
	return vouch__error_set(error, VOUCH_E_TIMEOUT,
				"PostgreSQL was started, but does not accept "
				"connections yet");
}

/* A server that refuses reads answers no query, so its status must show that
 * it is a standby. */
static enum vouch_error_code closed_wait(const struct vouch_config *config,
					 pid_t child, int log, off_t log_from,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	while (vouch__deadline_left_ms(deadline) > 0) {
		if (vouch__program_has_ended(child))
			return vouch__pg_start_failed(config, log, log_from,
						      error);
		if (vouch__pg_is_closed(config) == VOUCH_YES)
			return VOUCH_OK;
		(void)vouch__wait(deadline, PAUSE_MS);
	}
	return vouch__error_set(
		error, VOUCH_E_TIMEOUT,
		"PostgreSQL was started, but has not begun WAL replay yet");
}

/* Nothing runs, and whatever starts next is a standby. */
static enum vouch_error_code
directory_prepare(const struct vouch_config *config,
		  const struct vouch_pg_settings *settings,
		  const struct vouch_start *start,
		  struct vouch_deadline deadline, struct vouch_error *error)
{
	struct vouch_pg_control control;

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vacancy_wait(config, deadline, error));
	VOUCH_TRY(vouch__pg_future_states_remove(config, error));
	VOUCH_TRY(vouch__pg_checksums_note(config, &control, error));
	vouch__pg_reserve_adjust(config);
	return files_prepare(config, settings, start, deadline, error);
}

enum vouch_error_code vouch__pg_start_prepare(
	const struct vouch_config *config, const struct vouch_start *start,
	struct vouch_deadline deadline, struct vouch_start_by_other *other,
	struct vouch_error *error)
{
	VOUCH_PG_SETTINGS(settings);

	other->options = NULL;
	other->environment = NULL;
	VOUCH_TRY(vouch__pg_settings_make(config, start->incarnation, &settings,
					  error));
	VOUCH_TRY(vouch__pg_settings_name(config, &settings, error));
	VOUCH_TRY(
		vouch__pg_settings_add(&settings, VOUCH_PG_GUARD, "on", error));
	if (config->loads_module)
		VOUCH_TRY(vouch__pg_module_add(config, start->holds_reads,
					       deadline, &settings, error));
	if (other->module_obstacle)
		(void)vouch__pg_module_omit(&settings, other->module_obstacle);
	VOUCH_TRY(directory_prepare(config, &settings, start, deadline, error));
	vouch__pg_unlogged_cancel(config);
	(void)vouch__pg_settings_raise(config, deadline, &settings);
	other->options = vouch__pg_settings_options(&settings);
	if (asprintf(&other->environment,
		     "PGSERVICEFILE=%s/" VOUCH_PG_SERVICE_FILE,
		     config->pgdata) < 0)
		other->environment = NULL;
	if (other->options == NULL || other->environment == NULL)
		return VOUCH_NO_MEMORY(error);
	return VOUCH_OK;
}

/* One start, up to the first answer or to the server's end. */
static enum vouch_error_code
server_try(const struct vouch_config *config,
	   const struct vouch_pg_settings *settings,
	   const struct vouch_start *start, struct vouch_deadline deadline,
	   struct vouch_error *error)
{
	VOUCH_OWNED_FD(log) =
		vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	pid_t child = -1;
	off_t log_from;
	VOUCH_PG_ARGUMENTS(arguments);

	if (log < 0)
		return VOUCH_E_IO;
	log_from = lseek(log, 0, SEEK_END);
	arguments_make(config, settings, &arguments);
	unlogged_keep(config, deadline, &arguments);
	if (arguments.failed)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(spawn(config, start, arguments.list, log, &child, error));
	return start->refuses_reads ? closed_wait(config, child, log, log_from,
						  deadline, error)
				    : standby_wait(config, child, log, log_from,
						   deadline, error);
}

/* Without hot standby, a standby that has a logical slot does not start. The
 * server reads its slots only once, so they are hidden for that moment. */
static enum vouch_error_code
slotless_try(const struct vouch_config *config,
	     const struct vouch_pg_settings *settings,
	     const struct vouch_start *start, struct vouch_deadline deadline,
	     struct vouch_error *error)
{
	enum vouch_error_code code;

	VOUCH_TRY(vacancy_wait(config, deadline, error));
	code = vouch__pg_slots_hide(config, error);
	if (code == VOUCH_OK)
		code = server_try(config, settings, start, deadline, error);
	VOUCH_TRY(vouch__pg_slots_return(config, error));
	return code;
}

static enum vouch_error_code settings_try(const struct vouch_config *config,
					  struct vouch_pg_settings *settings,
					  const struct vouch_start *start,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	enum vouch_error_code code =
		server_try(config, settings, start, deadline, error);

	if (code == VOUCH_E_ENGINE && start->refuses_reads)
		code = slotless_try(config, settings, start, deadline, error);
	/* During replay the server may have found that it needs more than is
	 * configured. The loop ends, because each round raises a setting. */
	while (code == VOUCH_E_ENGINE &&
	       vouch__pg_settings_raise(config, deadline, settings) > 0) {
		code = vacancy_wait(config, deadline, error);
		if (code == VOUCH_OK)
			code = server_try(config, settings, start, deadline,
					  error);
	}
	return code;
}

/* A standby without the module still acknowledges commits, and shows its WAL.
 * Any other error fails the start, because a second attempt might succeed by
 * chance, and would then lack the guarantee. */
static enum vouch_error_code module_try(const struct vouch_config *config,
					struct vouch_pg_settings *settings,
					const struct vouch_start *start,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const enum vouch_error_code code =
		settings_try(config, settings, start, deadline, error);
	const char *cause = code == VOUCH_E_ENGINE && error
				    ? strstr(error->text, ": ")
				    : NULL;

	if (!cause || !strstr(cause, VOUCH_PG_MODULE_FILE) ||
	    !vouch__pg_module_omit(settings, cause + 2))
		return code;
	VOUCH_TRY(vacancy_wait(config, deadline, error));
	memset(error, 0, sizeof(*error));
	return settings_try(config, settings, start, deadline, error);
}

/* No start fails for this. Admitting the clients removes the setting as well.
 */
static void refusal_set(const struct vouch_config *config, int refuses)
{
	struct vouch_error error = { 0 };

	if (vouch__pg_refusal_set(config, refuses, &error) != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", error.text);
}

enum vouch_error_code vouch__pg_start(const struct vouch_config *config,
				      const struct vouch_start *start,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	VOUCH_PG_SETTINGS(settings);
	enum vouch_error_code code = vouch__pg_settings_make(
		config, start->incarnation, &settings, error);

	if (code == VOUCH_OK)
		code = vouch__pg_settings_draw(config, &settings, error);
	if (code == VOUCH_OK && start->seal[0] != '\0')
		code = vouch__pg_settings_add(&settings, VOUCH_PG_SEAL,
					      start->seal, error);
	if (code == VOUCH_OK && start->refuses_reads)
		code = vouch__pg_settings_close(&settings, error);
	if (code == VOUCH_OK && config->loads_module)
		code = vouch__pg_module_add(config, start->holds_reads,
					    deadline, &settings, error);
	if (code == VOUCH_OK)
		code = directory_prepare(config, &settings, start, deadline,
					 error);
	if (code == VOUCH_OK)
		code = vouch__pg_restore_script_write(config, error);
	if (code == VOUCH_OK && start->abroad.name[0] != '\0')
		vouch__pg_relay_prepare(config, &start->abroad, deadline);
	if (code == VOUCH_OK)
		refusal_set(config, start->refuses_clients);
	if (code == VOUCH_OK)
		code = module_try(config, &settings, start, deadline, error);
	if (start->refuses_clients)
		refusal_set(config, 0);
	vouch__pg_reserve_adjust(config); /* crash recovery has removed it */
	vouch__pg_service_lock(config);
	return code;
}

/* --- Executing the postmaster --- */

enum { ENVIRONMENT_MAX = 16 };

/* Only the locale and the time zone are inherited. The caller's PGOPTIONS or
 * LD_PRELOAD must not reach the server. */
static void environment_make(const struct vouch_config *config,
			     char **environment)
{
	static const char *const kept[] = { "LANG", "LC_ALL", "LC_CTYPE",
					    "LC_MESSAGES", "TZ" };
	char *service = NULL;
	size_t count = 0;

	environment[count++] = (char *)"PATH=/usr/local/bin:/usr/bin:/bin";
	/* The WAL receiver finds its primary in this file. */
	if (asprintf(&service, "PGSERVICEFILE=%s/" VOUCH_PG_SERVICE_FILE,
		     config->pgdata) > 0)
		environment[count++] = service;
	for (size_t i = 0; i < VOUCH_COUNT(kept); i++) {
		const char *value = getenv(kept[i]);
		char *text = NULL;

		if (value != NULL &&
		    asprintf(&text, "%s=%s", kept[i], value) > 0)
			environment[count++] = text;
	}
	environment[count] = NULL;
}

static enum vouch_error_code spawn(const struct vouch_config *config,
				   const struct vouch_start *start,
				   char *const *argv, int log, pid_t *child,
				   struct vouch_error *error)
{
	char *environment[ENVIRONMENT_MAX];
	const struct vouch_program program = {
		.argv = (const char *const *)argv,
		.environment = (const char *const *)environment,
		.owner = config,
		.prepare = vouch__pg_server_prepare,
		.output = log,
		.errors = log,
		.has_session = 1,
		.remains = VOUCH_STAYS,
		.is_orphan = start->is_orphan,
		.writes_no_core = start->writes_no_core,
	};
	int failure;

	environment_make(config, environment);
	failure = vouch__program_start(&program, child);
	for (size_t i = 1; environment[i] != NULL; i++)
		free(environment[i]);
	return failure == 0 ? VOUCH_OK
			    : vouch__error_set(error, VOUCH_E_ENGINE,
					       "could not execute %s: %s",
					       argv[0], strerror(failure));
}

enum vouch_error_code vouch__pg_spawn(const struct vouch_config *config,
				      char *const *argv, int log, pid_t *child,
				      struct vouch_error *error)
{
	return spawn(config, &(struct vouch_start){ 0 }, argv, log, child,
		     error);
}

int vouch__pg_spawn_attached(const struct vouch_config *config,
			     struct vouch_pg_arguments *arguments, int log,
			     pid_t *child)
{
	const struct vouch_program program = {
		.argv = (const char *const *)arguments->list,
		.owner = config,
		.prepare = vouch__pg_server_prepare,
		.output = log,
		.errors = log,
		.has_session = 1,
		.dies_by = SIGINT,
	};
	const int failure = arguments->failed
				    ? ENOMEM
				    : vouch__program_start(&program, child);

	vouch__pg_arguments_release(arguments);
	return failure;
}
