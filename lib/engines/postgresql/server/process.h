/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares what the kernel and postmaster.pid report about a
 * server. None of these functions connects to it. */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVER_PROCESS_H
#define VOUCH_ENGINES_POSTGRESQL_SERVER_PROCESS_H

#include "common/config.h"
#include "engines/engine.h"

/*
 * Every process of a server has the data directory as its working directory,
 * and runs as the database's user. postmaster.pid proves less: it outlives
 * its server, and its PID may belong to another process by now.
 */

struct vouch_pg_processes {
	unsigned int count;
	pid_t postmaster; /* alive and of this directory; 0 none */
};

/* The number that the server itself wrote; 0 when there is none. */
pid_t vouch__pg_pid_written(const struct vouch_config *config);
/* Counts them. Fails where something could hide: never "none" by mistake. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_processes_observe(const struct vouch_config *config,
			    struct vouch_pg_processes *processes,
			    struct vouch_error *error);
/* The same, with a signal to each of them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_processes_signal(const struct vouch_config *config, int number,
			   struct vouch_pg_processes *processes,
			   struct vouch_error *error);

enum vouch_answer vouch__pg_runs(const struct vouch_config *config);

pid_t vouch__pg_postmaster_find(const struct vouch_config *config); /* or 0 */
/* Returns a descriptor that becomes readable when this node's server
 * terminates. Returns -1 if none runs, or if the kernel cannot report that. */
int vouch__pg_end_watch(const struct vouch_config *config);

/* Returns YES if a primary that no longer runs was not shut down cleanly. */
enum vouch_answer vouch__pg_has_crashed(const struct vouch_config *config);

/* Returns when this node's server has terminated without a clean shutdown. */
void vouch__pg_crash_await(const struct vouch_config *config);

/* YES: no process of a server uses the directory. */
enum vouch_answer vouch__pg_vacant(const struct vouch_config *config,
				   struct vouch_error *error);

/* The server writes the progress of its start into postmaster.pid. Reading
 * that is free, while a connection costs the server a process. */

enum vouch_pg_status {
	VOUCH_PG_STATUS_UNKNOWN = 0, /* nothing is written there yet */
	VOUCH_PG_STATUS_STARTING,
	VOUCH_PG_STATUS_READY,	 /* it takes queries */
	VOUCH_PG_STATUS_STANDBY, /* it replays WAL, without hot standby */
	VOUCH_PG_STATUS_OTHER,
};

enum vouch_pg_status vouch__pg_status_read(const struct vouch_config *config);

/*
 * Every user may read the command line of a server process. It helps where
 * the rest of the process is hidden, or its data directory is gone.
 */

enum vouch_pg_words {
	VOUCH_PG_SAYS_NOTHING = 0, /* not read, or it names no directory */
	VOUCH_PG_SAYS_DIRECTORY = 1,
	VOUCH_PG_SAYS_CHILD = 2,    /* one of a server's own processes */
	VOUCH_PG_SAYS_QUESTION = 3, /* prints a setting, and is no server */
};

/* Of the arguments, each of which ends with a zero byte. *directory, where it
 * is one, points into them. */
enum vouch_pg_words vouch__pg_words_read(const char *arguments, size_t length,
					 const char **directory);
/* Of a process; `directory` gets the path. */
enum vouch_pg_words vouch__pg_cmdline_of(pid_t process, char *directory,
					 size_t size);

/*
 * What a postmaster was started with, as the kernel knows it: for when the
 * server itself does not answer, or answers with what hides its command line.
 */

/* Returns the arguments of a process, each with its terminating zero; free()
 * them. Returns NULL if they cannot be read completely. */
char *vouch__pg_cmdline_read(pid_t process, size_t *length);
/* Returns YES if that command line has this value for the setting, or a
 * stronger one. The last occurrence counts, as it does for the server.
 * Returns UNKNOWN if the command line cannot be read. */
enum vouch_answer vouch__pg_setting_given(pid_t postmaster, const char *name,
					  const char *value);
/* The same in arguments that were read already, each ended by NUL. */
enum vouch_answer vouch__pg_arguments_say(const char *arguments, size_t length,
					  const char *name, const char *value);

/* Copies the last value of the setting on that command line. Returns false
 * if there is none, or it cannot be read. */
int vouch__pg_setting_read(pid_t postmaster, const char *name, char *value,
			   size_t size);

/* Returns true if that command line loads the server module. */
int vouch__pg_loads_module(pid_t postmaster);

/* Returns YES if this node's server was started with the settings that
 * enforce the configuration's contract. This works even if the server does
 * not answer, unless its module may have replaced that contract. With UNKNOWN,
 * the error has the reason. */
VOUCH_PG_IMPLEMENTS(contract_given) vouch__pg_contract_given;

/*
 * The commands that a server runs, with all that they started: archive_command,
 * restore_command and archive_cleanup_command. The server process that runs one
 * waits for it without a limit, also while its server is to stop or to leave
 * recovery.
 */

enum vouch_pg_command {
	VOUCH_PG_ARCHIVES = 1,	/* a WAL file */
	VOUCH_PG_RESTORES = 2,	/* a file from the archive */
	VOUCH_PG_CLEANS_UP = 4, /* the archive, or whatever else */
};

/* Sends the signal to each of these kinds (0: none is sent), and returns how
 * many processes they are. */
int vouch__pg_commands_tell(pid_t postmaster, unsigned int kinds, int number);

/* Returns the age of the oldest of these commands, or 0 if there is none. */
uint64_t vouch__pg_commands_age_ms(pid_t postmaster, unsigned int kinds);

/* Returns true if that process is a living child of the postmaster. */
int vouch__pg_is_child(pid_t postmaster, pid_t process);

/* Returns true if the kernel shows that this node's server cannot accept a
 * connection now. `why` is for people. */
VOUCH_PG_IMPLEMENTS(is_halted) vouch__pg_is_halted;

/* The processes of a server in recovery. */
struct vouch_pg_recovery {
	pid_t postmaster, startup;
	pid_t receiver; /* 0: there is none */
	int is_streaming;
	int has_long_streamed; /* for longer than an attempt to connect takes */
};

/* Fails unless a startup process runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_recovery_find(const struct vouch_config *config,
			struct vouch_pg_recovery *recovery,
			struct vouch_error *error);

/* A login waits for a lock on a catalog before it applies its lock_timeout, and
 * goes on waiting when its client has left. So this terminates the caller's
 * local login, which began at `began_ms`, and the members' abandoned ones.
 * Returns true if the caller's login was waiting for a lock. If `began_ms` is
 * 0, the caller has no login, and that of any client counts. */
int vouch__pg_blocked_logins_end(const struct vouch_config *config,
				 uint64_t began_ms);

/* Terminates the clients' sessions if they hold up the startup process. */
void vouch__pg_conflicts_end(const struct vouch_pg_recovery *recovery);

enum vouch_pg_activity {
	VOUCH_PG_ACTIVE,
	VOUCH_PG_ASLEEP,
	VOUCH_PG_IN_COMMAND, /* it waits for a shell command */
	VOUCH_PG_IN_IO,
	VOUCH_PG_SUSPENDED,
};

/* A process is active unless it has not run at all for `ms`. */
enum vouch_pg_activity vouch__pg_activity_measure(pid_t process, int ms);

/* Reads the replay position of this node's server while it answers no query
 * yet. VOUCH_E_NOT_FOUND means that no process shows it. */
VOUCH_PG_IMPLEMENTS(replay_observe) vouch__pg_replay_observe;

#endif
