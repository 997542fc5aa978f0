/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares how the server is started and stopped, where it logs,
 * and how PostgreSQL's programs are run. */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVER_SERVER_H
#define VOUCH_ENGINES_POSTGRESQL_SERVER_SERVER_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"
#include "engines/postgresql/server/waiters.h"

/* What another program needs to start the server in vouch's place. Both
 * texts are allocated, or NULL. */
struct vouch_start_by_other {
	char *options; /* for the server's command line, quoted for one shell */
	char *environment; /* one variable, "NAME=value" */
	/* The caller may give a reason to leave the server module out. */
	const char *module_obstacle;
};

VOUCH_PG_IMPLEMENTS(start) vouch__pg_start;

/* Does everything that `start` does except the start, for a server that
 * another program starts. Afterwards standby.signal and the settings are in
 * place, and nothing runs. */
enum vouch_error_code vouch__pg_start_prepare(
	const struct vouch_config *config, const struct vouch_start *start,
	struct vouch_deadline deadline, struct vouch_start_by_other *other,
	struct vouch_error *error);

/* The postmaster runs without a shell, and inherits only its server log. */

/* A server's command line while it is built. A structure of zero bytes is
 * empty. If one argument cannot be added, `failed` is set, and nothing may be
 * started. */
enum { VOUCH_PG_ARGUMENTS_MAX = 128 };
struct vouch_pg_arguments {
	char *list[VOUCH_PG_ARGUMENTS_MAX];
	size_t count;
	int failed;
};
void vouch__pg_argument_add(struct vouch_pg_arguments *arguments,
			    const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* Makes a start after a crash sync file systems, if that is faster. */
void vouch__pg_sync_method_add(const struct vouch_config *config,
			       struct vouch_pg_arguments *arguments);
void vouch__pg_arguments_release(struct vouch_pg_arguments *arguments);
/* Declares arguments that are released at the end of the block. */
#define VOUCH_PG_ARGUMENTS(name)                                               \
	struct vouch_pg_arguments name __attribute__((                         \
		cleanup(vouch__pg_arguments_release))) = { .count = 0 }
/* Starts a server that terminates with its caller, and releases the arguments.
 * Returns 0 or an errno. */
VOUCH_MUST_CHECK int
vouch__pg_spawn_attached(const struct vouch_config *config,
			 struct vouch_pg_arguments *arguments, int log,
			 pid_t *child);

/* Queries pg_is_in_recovery() on a new connection. VOUCH_E_ENGINE means that
 * the server does not answer yet. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_recovery_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	enum vouch_answer *recovery, struct vouch_error *error);

/* Starts argv[0] in a session of its own, permanently as the database's
 * user. Its standard output and error go to `log`. Returns once the program
 * was executed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_spawn(const struct vouch_config *config, char *const *argv, int log,
		pid_t *child, struct vouch_error *error);

VOUCH_PG_IMPLEMENTS(stop) vouch__pg_stop;

/* Runs checkpoints while clients still write, so that the stop has less to
 * write out while they wait. Only the duration of the stop depends on this. */
VOUCH_PG_IMPLEMENTS(stop_prepare) vouch__pg_stop_prepare;

/*
 * A server that shuts down waits for the WAL archive and for its WAL
 * receivers. None of them changes the WAL, so none may keep the last record
 * from the next primary (P6-S1). Each gets a few seconds, and is then
 * terminated:
 * - A hanging archive_command, once pg_control shows "shut down". The
 *   archiver then exits, which PostgreSQL does not treat as a crash.
 *   Unarchived files stay marked in pg_wal/archive_status. If no promotion
 *   follows, nobody else would archive them, so each call gets more time.
 * - On a standby, also archive_cleanup_command and restore_command.
 * - A WAL receiver that is no member and does not read, such as a subscriber
 *   or pg_receivewal. Members are never disconnected, because they need all
 *   of the WAL.
 * - A hanging archive_library, with its server, but only if that server has
 *   nothing else to do.
 */

enum { VOUCH_PG_READERS_MAX = 64 };

struct vouch_pg_stop_helped {
	uint64_t asked_ms;     /* when the shutdown was requested */
	uint64_t final_ms;     /* when the WAL was seen to be complete, or 0 */
	uint64_t signalled_ms; /* when a process was last terminated */
	int readers_known;     /* and that is all of them */
	uint32_t reader_count;
	struct {
		pid_t process;
		int is_member;
	} readers[VOUCH_PG_READERS_MAX];
	struct vouch_pg_waiters waiters;
	uint64_t visible_xid; /* see vouch__pg_visible_xid() */
};

/*
 * A standby that refuses reads (P6-S3) has hot_standby=off pinned on its
 * command line. PostgreSQL refuses each client with "cannot connect now",
 * and libpq goes on to its next host. The agent is refused too, so it relies
 * on the server's processes and on postmaster.pid.
 */

/* Returns YES if this node's server was started like that, and has begun WAL
 * replay. */
enum vouch_answer vouch__pg_is_closed(const struct vouch_config *config);
/* Returns true if that is the refusal of such a server. */
int vouch__pg_refuses_reads(const char *state, const char *text);

/*
 * What a primary needs that crashes again and again. After a crash PostgreSQL
 * refuses clients until a checkpoint is complete, and stays on its timeline.
 * Under vouch it starts as a standby and is promoted instead. So a client could
 * crash the promotion itself, no checkpoint might ever complete, and each
 * timeline gets its own copy of the current WAL segment.
 */

/*
 * Puts a setting into postgresql.auto.conf that refuses every session but
 * vouch's own, or takes it out. The start takes it out as soon as the
 * postmaster has read it, so any reload admits the clients again.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_refusal_set(const struct vouch_config *config, int refuses,
		      struct vouch_error *error);
/* The first function has a running standby terminate its clients and refuse
 * new ones. The second ends that, and also `refuses_clients` of a start. The
 * setting stays in the file until then. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(clients_refuse) vouch__pg_clients_refuse;
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(clients_admit) vouch__pg_clients_admit;

/* Before a standby on `timeline` is promoted: keeps a short timeline's last
 * segment from being renamed to *.partial. A standby that rejects queries has
 * no connection. */
void vouch__pg_last_segment_keep(const struct vouch_config *config,
				 PGconn *connection, uint32_t timeline,
				 struct vouch_deadline deadline);
/* After a promotion to `timeline`: does what makes max_wal_size, wal_keep_size
 * and the slots' limit bound pg_wal. Normally nothing is due. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(wal_bound) vouch__pg_wal_bound;

/* The server's standard error goes to a file. That is its server log before,
 * or without, the logging collector. */

/* Debian's administrators expect server logs here, and the system rotates
 * them. */
#define VOUCH_PG_SYSTEM_LOGS "/var/log/postgresql"
/* Otherwise in the data directory, where vouch keeps it short itself. */
#define VOUCH_PG_LOG "vouch.log"

enum { VOUCH_PG_LOG_KEEP_BYTES = 8 * 1024 * 1024 };

/* Opens the server log for reading and appending, and creates it if needed.
 * It is in `system` if the database's user may write there, and otherwise in
 * the data directory. Call this as that user. Returns a descriptor above 9
 * that closes at exec, or -1. */
int vouch__pg_log_open(const char *system, const struct vouch_config *config,
		       struct vouch_error *error);
/* Where the server log of the next start will be. This creates nothing. */
void vouch__pg_log_path(const struct vouch_config *config, char *path,
			size_t size);

/* These functions find in the server log why a server failed. */

/* Reads the reason from what the server wrote into `log` after `from`, or
 * from the file of its logging collector. The date and the process are left
 * out, so that the reason comes first. */
void vouch__pg_end_reason(const struct vouch_config *config, int log,
			  off_t from, char *line, size_t size);
/* Fails with VOUCH_E_ENGINE and that reason. */
enum vouch_error_code vouch__pg_start_failed(const struct vouch_config *config,
					     int log, off_t from,
					     struct vouch_error *error);
/* Finds the last reason in a piece of a server log, with its detail. Returns
 * false if there is none. The text is modified. */
int vouch__pg_end_reason_find(char *text, char *line, size_t size);

/* After a crash, finds the process that failed and its statement at the end
 * of the server log. Each is one line of untrusted but valid UTF-8, or "". */
VOUCH_PG_IMPLEMENTS(crash_explain) vouch__pg_crash_explain;
/* Pure. The same from a piece of a server log in any of PostgreSQL's formats.
 * Returns 0 if the piece names no failed process. */
int vouch__pg_crash_find(const char *text, char cause[VOUCH_TEXT_SIZE],
			 char statement[VOUCH_TEXT_SIZE]);

/* These functions run one of PostgreSQL's programs to its end, as the
 * database's user and never as root. It gets no shell and no terminal, and
 * inherits nothing. Its output is passed on line by line. A signal that
 * terminates the caller terminates the program first. */

/* Fails with VOUCH_E_ENGINE and the program's last line, or with
 * VOUCH_E_TIMEOUT if it was terminated at the deadline. `report` may be NULL.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tool_run(const struct vouch_config *config, const char *const *argv,
		   struct vouch_deadline deadline, vouch_tell *report,
		   struct vouch_error *error);

/* The same, but calls `hear` with `data` for each line that is not blank. */
typedef void vouch_pg_hear(void *data, const char *line);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tool_listen(const struct vouch_config *config,
		      const char *const *argv, struct vouch_deadline deadline,
		      vouch_pg_hear *hear, void *data,
		      struct vouch_error *error);
/* The same with the server's environment, as restore_command needs it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_shell_listen(const struct vouch_config *config,
		       const char *const *argv, struct vouch_deadline deadline,
		       vouch_pg_hear *hear, void *data,
		       struct vouch_error *error);
/* Runs a program, and copies its last line, also if the program fails. If that
 * line does not fit, `line` is empty, and a success becomes VOUCH_E_LIMIT. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(tool_ask) vouch__pg_tool_ask;

/* A tool reports a full disk with this text. */
#define VOUCH_PG_NO_SPACE "No space left on device"

/* Adds a line to postgresql.auto.conf, or removes that line. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_auto_line_set(const struct vouch_config *config, const char *line,
			int is_wanted, struct vouch_error *error);

#endif
