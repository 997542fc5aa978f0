/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stops the server. A stop succeeds only when no process of the
 * data directory is left, because other nodes conclude from it that this
 * server cannot write (P6-A1, route E3).
 */
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>

#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/service/systemd.h"
#include "engines/postgresql/wal/reader.h"

enum {
	PAUSE_MS = 20,
	HELP_MS = 250, /* between two checks of what a server waits for */
	ORPHANS_MS = 2000,
	RESERVE_MAX_MS = 8000,
	KILL_MS = 1000,
};

static enum vouch_error_code signal_send(pid_t postmaster, int number,
					 struct vouch_error *error)
{
	if (kill(postmaster, number) != 0 && errno != ESRCH)
		return vouch__error_set(
			error, errno == EPERM ? VOUCH_E_PERMISSION : VOUCH_E_IO,
			"could not send a signal to process "
			"%ld: %s",
			(long)postmaster, strerror(errno));
	return VOUCH_OK;
}

static enum vouch_error_code immediate_request(pid_t postmaster,
					       struct vouch_error *error)
{
	VOUCH_TRY(signal_send(postmaster, SIGQUIT, error));
	return signal_send(postmaster, SIGCONT, error);
}

/* --- What a stopping server waits for --- */

enum {
	ASK_MS = 500,
	PATIENCE_MS = 3000, /* for each that the server waits for */
	HANGS_MS = 5000, /* what runs for that long, and did before the stop */
	LAST_STOP_MS = 30000, /* for each file, if no promotion follows */
	AGAIN_MS = 1000,      /* before a signal is repeated */
};

/* --- WAL receivers --- */

static int readers_keep(const PGresult *result,
			struct vouch_pg_stop_helped *helped)
{
	int rows = PQntuples(result);

	if (rows > VOUCH_PG_READERS_MAX)
		return 0;
	for (int row = 0; row < rows; row++) {
		uint32_t process, is_member;

		if (!vouch__pg_value_u32(result, row, 0, &process) ||
		    !vouch__pg_value_u32(result, row, 1, &is_member))
			return 0;
		helped->readers[row].process = (pid_t)process;
		helped->readers[row].is_member = is_member != 0;
		helped->reader_count++;
	}
	return 1;
}

/* Call this before the shutdown is requested, since the server answers no
 * query afterwards. */
static void help_begin(const struct vouch_config *config,
		       struct vouch_deadline deadline,
		       struct vouch_pg_stop_helped *helped)
{
	/* clang-format off */
	static const char sql[] =
		"SELECT pid, (" VOUCH_PG_STEM_OF("application_name")
		" = ANY ($1::text[]))::int FROM pg_stat_get_activity(NULL)"
		" WHERE backend_type = 'walsender'";
	/* clang-format on */
	VOUCH_OWNED_TEXT(members) = vouch__pg_member_stems(config);
	const char *const parameters[] = { members };
	VOUCH_PG_RESULT(result);

	memset(helped, 0, sizeof(*helped));
	if (members != NULL &&
	    vouch__pg_ask_with(config, sql, parameters, 1,
			       vouch__deadline_within(deadline, ASK_MS),
			       &result, NULL) == VOUCH_OK)
		helped->readers_known = readers_keep(result, helped);
	if (helped->readers_known &&
	    vouch__pg_loads_module(vouch__pg_pid_written(config)))
		helped->visible_xid = vouch__pg_visible_xid(
			config, vouch__deadline_within(deadline, ASK_MS));
	helped->asked_ms = vouch__clock_steady_ms();
}

/* --- The archive, and the help --- */

/* Returns true if a file was marked as archived, or as waiting, within that
 * time. An archive that goes on is not cut off, however much there is to do. */
static int archive_moved(const struct vouch_config *config, int within_ms)
{
	char path[VOUCH_PATH_SIZE + 32];
	struct timespec now;
	struct stat seen;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal/archive_status");
	if (stat(path, &seen) != 0 || clock_gettime(CLOCK_REALTIME, &now) != 0)
		return 0;
	return (now.tv_sec - seen.st_mtim.tv_sec) * 1000 +
		       (now.tv_nsec - seen.st_mtim.tv_nsec) / 1000000 <
	       within_ms;
}

static int has_passed(uint64_t since_ms, uint64_t now_ms, uint64_t wanted_ms)
{
	return since_ms != 0 && now_ms - since_ms >= wanted_ms;
}

/* Members are still there, or may be. */
static int members_read(const struct vouch_pg_stop_helped *helped,
			pid_t postmaster)
{
	for (uint32_t i = 0; i < helped->reader_count; i++)
		if (helped->readers[i].is_member &&
		    vouch__pg_is_child(postmaster, helped->readers[i].process))
			return 1;
	return !helped->readers_known;
}

/* A WAL sender takes SIGTERM for an administrator's request, so this is no
 * crash. */
static int strangers_end(const struct vouch_pg_stop_helped *helped,
			 pid_t postmaster)
{
	int count = 0;

	for (uint32_t i = 0; i < helped->reader_count; i++) {
		if (helped->readers[i].is_member ||
		    !vouch__pg_is_child(postmaster, helped->readers[i].process))
			continue;
		count++;
		(void)kill(helped->readers[i].process, SIGTERM);
	}
	return count;
}

/* A primary's archiver works on while its server writes the last checkpoint.
 * What a standby archives is in the archive of its primary as well. */
static unsigned int
commands_in_the_way(const struct vouch_config *config, pid_t postmaster,
		    enum vouch_pg_state state,
		    const struct vouch_pg_stop_helped *helped, uint64_t now)
{
	const unsigned int others = VOUCH_PG_RESTORES | VOUCH_PG_CLEANS_UP;
	const int is_late = has_passed(helped->asked_ms, now, PATIENCE_MS);
	const int idle_ms =
		config->awaits_archiver ? LAST_STOP_MS : PATIENCE_MS;

	if (helped->final_ms != 0 &&
	    vouch__pg_commands_age_ms(postmaster, VOUCH_PG_ARCHIVES) >=
		    (config->awaits_archiver ? LAST_STOP_MS : HANGS_MS))
		return VOUCH_PG_ARCHIVES | (is_late ? others : 0);
	if (!is_late)
		return 0;
	if (state == VOUCH_PG_IN_ARCHIVE_RECOVERY ||
	    state == VOUCH_PG_IN_CRASH_RECOVERY ||
	    (has_passed(helped->final_ms, now, PATIENCE_MS) &&
	     !archive_moved(config, idle_ms)))
		return VOUCH_PG_ARCHIVES | others;
	return others;
}

/* Now and then while it stops. */
static void stop_help(const struct vouch_config *config, pid_t postmaster,
		      struct vouch_pg_stop_helped *helped)
{
	uint64_t now = vouch__clock_steady_ms();
	struct vouch_pg_control control;
	unsigned int kinds;
	int signalled;

	if (postmaster <= 0 ||
	    vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return;
	vouch__pg_waiters_bypass(postmaster, &control, &helped->waiters);
	if (helped->final_ms == 0 && vouch__pg_is_shut_down(control.state))
		helped->final_ms = now;
	if (helped->signalled_ms != 0 &&
	    !has_passed(helped->signalled_ms, now, AGAIN_MS))
		return;
	kinds = commands_in_the_way(config, postmaster, control.state, helped,
				    now);
	signalled = has_passed(helped->asked_ms, now, PATIENCE_MS)
			    ? strangers_end(helped, postmaster)
			    : 0;
	/* A command that ignored SIGTERM is killed. */
	if (kinds != 0)
		signalled += vouch__pg_commands_tell(
			postmaster, kinds,
			helped->signalled_ms == 0 ? SIGTERM : SIGKILL);
	if (signalled > 0)
		helped->signalled_ms = now;
	else if (has_passed(helped->final_ms, now, PATIENCE_MS) &&
		 (kinds & VOUCH_PG_ARCHIVES) != 0 &&
		 !members_read(helped, postmaster))
		(void)immediate_request(postmaster, VOUCH_IGNORED);
}

/* --- The systemd service --- */

/*
 * A server may have been started in a systemd service. When that server
 * stops for any reason, systemd runs the service's stop command. On Debian
 * that is `pg_ctlcluster stop`, which would stop whatever runs in the data
 * directory by then. systemd removes the service's control group when it has
 * finished.
 */

enum { GROUPS_ROOM = 8192 };

static const char service[] = ".service";

/* systemd names services in its own hierarchy only: the unified one, or the one
 * that has its name. */
static const char *const hierarchies[][2] = {
	{ "0::", "/sys/fs/cgroup" },
	{ "0::", "/sys/fs/cgroup/unified" },
	{ ":name=systemd:", "/sys/fs/cgroup/systemd" },
};

/* The path in that hierarchy, and its length. */
static const char *path_find(const char *text, const char *mark, size_t *length)
{
	const char *at = strstr(text, mark);

	if (!at)
		return NULL;
	at += strlen(mark);
	*length = strcspn(at, "\n");
	return at;
}

static int is_service(const char *path, size_t length)
{
	const size_t end = strlen(service);

	return length > end && strncmp(path + length - end, service, end) == 0;
}

/* The directory of the service's control group; empty: it is in none, or in the
 * one of this very process. */
static void unit_find(pid_t postmaster, char group[VOUCH_PATH_SIZE])
{
	char its[GROUPS_ROOM], own[GROUPS_ROOM];

	(void)vouch__short_of_process(postmaster, "cgroup", its, sizeof(its));
	(void)vouch__short_of_process(0, "cgroup", own, sizeof(own));
	for (size_t i = 0; i < VOUCH_COUNT(hierarchies); i++) {
		size_t length = 0, own_length = 0;
		const char *path = path_find(its, hierarchies[i][0], &length);
		const char *ours =
			path_find(own, hierarchies[i][0], &own_length);

		if (!path || !is_service(path, length) ||
		    (ours && own_length == length &&
		     strncmp(path, ours, length) == 0) ||
		    (size_t)snprintf(group, VOUCH_PATH_SIZE, "%s%.*s",
				     hierarchies[i][1], (int)length,
				     path) >= VOUCH_PATH_SIZE)
			continue;
		if (access(group, F_OK) == 0)
			return;
	}
	group[0] = '\0';
}

/* Waits until the service has stopped, or until the deadline. */
static void unit_await(const char *group, struct vouch_deadline deadline)
{
	while (group[0] != '\0' && access(group, F_OK) == 0)
		if (!vouch__wait(deadline, PAUSE_MS))
			return;
	/* Debian's stop command has failed, because the server was gone. */
	if (group[0] != '\0')
		vouch__systemd_failure_reset(strrchr(group, '/') + 1);
}

/* --- The stop --- */

/* The postmaster exits last, and the kernel reports that. Scanning all
 * processes repeatedly would slow down the shutdown checkpoint. */
static void postmaster_wait(const struct vouch_config *config, pid_t postmaster,
			    struct vouch_deadline deadline,
			    struct vouch_pg_stop_helped *helped)
{
	struct pollfd watched = { .events = POLLIN };
	int left;

	watched.fd = (int)syscall(SYS_pidfd_open, postmaster, 0);
	if (watched.fd < 0)
		return;
	while ((left = vouch__deadline_left_ms(deadline)) > 0 &&
	       poll(&watched, 1, left < HELP_MS ? left : HELP_MS) == 0)
		stop_help(config, postmaster, helped);
	(void)close(watched.fd);
}

/* Waits until no process is left. Without their postmaster, the children
 * exit at once or never: the logging collector stays while anybody can send
 * it messages. So the first pauses are short. */
static enum vouch_error_code gone_wait(const struct vouch_config *config,
				       struct vouch_deadline deadline,
				       struct vouch_pg_stop_helped *helped,
				       struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	pid_t awaited = 0;
	int orphaned = 0, pause_ms = 1;

	for (;;) {
		VOUCH_TRY(
			vouch__pg_processes_observe(config, &processes, error));
		if (processes.count == 0)
			return VOUCH_OK;
		if (processes.postmaster <= 0 && !orphaned) {
			deadline = vouch__deadline_within(deadline, ORPHANS_MS);
			orphaned = 1;
		}
		if (vouch__deadline_left_ms(deadline) == 0)
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						"PostgreSQL did not stop in "
						"time, and %u of its processes "
						"are still running",
						processes.count);
		if (processes.postmaster > 0 &&
		    processes.postmaster != awaited) {
			postmaster_wait(config, processes.postmaster, deadline,
					helped);
		} else {
			(void)vouch__wait(deadline, pause_ms);
			if (pause_ms < PAUSE_MS)
				pause_ms *= 2;
		}
		awaited = processes.postmaster;
	}
}

/* A suspended server handles no signal, so all of its processes are continued.
 * But the workers that are suspended here must not be. That is possible only if
 * the server has answered, and so is not suspended itself. */
static enum vouch_error_code fast_request(const struct vouch_config *config,
					  pid_t postmaster, int has_answered,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_pg_control control;
	struct vouch_pg_processes processes;
	int suspended = 0;

	if (has_answered &&
	    vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    control.state == VOUCH_PG_IN_PRODUCTION)
		suspended = vouch__pg_waiters_suspend(postmaster, deadline);
	VOUCH_TRY(signal_send(postmaster, SIGINT, error));
	if (suspended > 0)
		return VOUCH_OK;
	return vouch__pg_processes_signal(config, SIGCONT, &processes, error);
}

/* Time set aside for the immediate shutdown, which gives children 5 s. */
static int reserve_ms(struct vouch_deadline deadline)
{
	int quarter = vouch__deadline_left_ms(deadline) / 4;

	return quarter < RESERVE_MAX_MS ? quarter : RESERVE_MAX_MS;
}

/* Fast, and near the deadline immediate. `unit`: whose service it ran in. */
static enum vouch_error_code bring_down(const struct vouch_config *config,
					struct vouch_deadline deadline,
					char unit[VOUCH_PATH_SIZE],
					struct vouch_pg_stop_helped *helped,
					struct vouch_error *error)
{
	struct vouch_deadline polite = {
		.at_ms = deadline.at_ms - reserve_ms(deadline),
	};
	struct vouch_pg_processes processes;
	enum vouch_error_code code;

	unit[0] = '\0';
	VOUCH_TRY(vouch__pg_processes_observe(config, &processes, error));
	if (processes.count == 0)
		return VOUCH_OK;
	if (processes.postmaster > 0) {
		unit_find(processes.postmaster, unit);
		help_begin(config, polite, helped);
		code = fast_request(config, processes.postmaster,
				    helped->readers_known, polite, error);
		if (code == VOUCH_OK)
			code = gone_wait(config, polite, helped, error);
		if (code != VOUCH_E_TIMEOUT)
			return code;
		VOUCH_TRY(
			vouch__pg_processes_observe(config, &processes, error));
	}
	if (processes.postmaster > 0)
		VOUCH_TRY(immediate_request(processes.postmaster, error));
	code = gone_wait(
		config,
		(struct vouch_deadline){ .at_ms = deadline.at_ms - KILL_MS },
		helped, error);
	if (code != VOUCH_E_TIMEOUT)
		return code;
	/* Kills the processes that ignore an immediate shutdown too, for
	 * example on a hanging disk. The WAL then ends as after a crash. */
	VOUCH_TRY(
		vouch__pg_processes_signal(config, SIGKILL, &processes, error));
	return gone_wait(config, deadline, helped, error);
}

/* The shutdown was clean only if the last WAL record is the shutdown
 * checkpoint that pg_control names. */
static enum vouch_error_code seal_find(const struct vouch_config *config,
				       const struct vouch_pg_control *control,
				       struct vouch_clean_end *end,
				       struct vouch_error *error)
{
	struct vouch_pg_record record, next;
	VOUCH_PG_WAL(wal);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_wal_open(
		config, control, control->checkpoint_timeline, &wal, error));
	VOUCH_TRY(vouch__pg_wal_record(&wal, control->checkpoint, 0, &record,
				       error));
	if (record.manager != VOUCH_PG_RMGR_XLOG ||
	    record.info != VOUCH_PG_XLOG_SHUTDOWN ||
	    record.timeline != control->checkpoint_timeline ||
	    record.lsn != control->checkpoint)
		return VOUCH_E_NOT_FOUND;
	code = vouch__pg_wal_record(&wal, record.end, record.lsn, &next, error);
	if (code == VOUCH_OK)
		return VOUCH_E_NOT_FOUND; /* something follows it */
	if (code != VOUCH_E_NOT_FOUND)
		return code;
	end->clean = VOUCH_YES;
	end->timeline = record.timeline;
	end->record_lsn = record.lsn;
	end->record_crc = record.crc;
	return VOUCH_OK;
}

static enum vouch_error_code ending_read(const struct vouch_config *config,
					 uint64_t visible_xid,
					 struct vouch_clean_end *end)
{
	struct vouch_pg_control control;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_control_read(config, &control, VOUCH_IGNORED));
	end->system_id = control.system_id;
	end->clean = VOUCH_NO;
	if (control.state != VOUCH_PG_SHUT_DOWN)
		return VOUCH_OK;
	code = seal_find(config, &control, end, VOUCH_IGNORED);
	/* No transaction was running before the shutdown, or began during it.
	 */
	if (visible_xid != 0 && visible_xid == control.next_xid)
		end->is_replicated = VOUCH_YES;
	return code;
}

static uint32_t unarchived_count(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32];
	uint32_t count = 0;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal/archive_status");
	VOUCH_EACH_ENTRY (entry, path)
		count += vouch__ends_with(entry->d_name, ".ready") != 0;
	return count;
}

enum vouch_error_code vouch__pg_stop(const struct vouch_config *config,
				     struct vouch_deadline deadline,
				     struct vouch_clean_end *end,
				     struct vouch_error *error)
{
	struct vouch_pg_stop_helped helped = { 0 };
	char unit[VOUCH_PATH_SIZE];

	memset(end, 0, sizeof(*end));
	VOUCH_TRY(bring_down(config, deadline, unit, &helped, error));
	/* Otherwise that systemd unit could stop the next server. */
	unit_await(unit,
		   vouch__deadline_within(
			   deadline, vouch__deadline_left_ms(deadline) / 2));
	/* The server is gone, so the stop has succeeded. If the end of its
	 * WAL cannot be read, there is only no seal. How the processes
	 * exited does not matter: pg_control and the WAL show whether
	 * anything was still to be written. */
	if (ending_read(config, helped.visible_xid, end) != VOUCH_OK) {
		memset(end, 0, sizeof(*end));
		end->clean = VOUCH_UNKNOWN;
	}
	if (helped.asked_ms != 0 && end->clean == VOUCH_YES)
		end->unarchived = unarchived_count(config);
	vouch__pg_prepared_add(config);
	return VOUCH_OK;
}

/* --- Checkpoints before the stop --- */

/* A server that is stopped writes out first what it has only in memory, and no
 * client can write meanwhile: seconds or minutes, depending on the memory and
 * the disk. Asked before, it does most of that while clients go on. */

enum { SHORT_MS = 1000 };

enum vouch_error_code vouch__pg_stop_prepare(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	uint64_t took = UINT64_MAX, before;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_ask_local(config, deadline, &connection, NULL,
				      error));
	/* Clients change more while a checkpoint takes its time. So another one
	 * follows a long one, for as long as they get shorter. */
	do {
		const uint64_t began = vouch__clock_steady_ms();

		code = vouch__pg_command(connection, "CHECKPOINT", deadline,
					 error);
		before = took;
		took = vouch__clock_steady_ms() - began;
	} while (code == VOUCH_OK && took > SHORT_MS && took < before / 4 * 3);
	return code;
}
