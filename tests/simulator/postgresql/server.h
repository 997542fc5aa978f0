/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The simulated PostgreSQL. server.c and streaming.c are the server, which
 * knows nothing of vouch. The files engine_*.c are the entries of the engine's
 * table, and events.c has what happens to a server.
 */
#ifndef VOUCH_SIMULATOR_POSTGRESQL_SERVER_H
#define VOUCH_SIMULATOR_POSTGRESQL_SERVER_H

#include <sys/param.h>

#include "engines/engine.h"
#include "model.h"

#define PG_ANSWER(condition) ((condition) ? VOUCH_YES : VOUCH_NO)

/* --- the WAL -------------------------------------------------------------- */

/* Records, timelines and rows never change, and each points to the one before.
 * So one pointer is a whole WAL, and equal LSNs do not mean equal records. */

enum { PG_PAGE = 8192, PG_SEGMENT = 16 << 20 };

struct pg_timeline {
	const struct pg_timeline *parent;
	uint32_t number;
	uint64_t begin;
};

struct pg_contract {
	enum vouch_method method;
	int k, count;
	int members[SIM_NODES_MAX]; /* by priority */
};

enum pg_table { PG_EPOCHS, PG_CONTRACTS, PG_ADMISSIONS };

struct pg_row {
	const struct pg_row *previous;
	enum pg_table table;
	uint64_t serial, epoch;
	int node; /* the primary, or the admitted member */
	char incarnation[VOUCH_NAME_SIZE], request_id[VOUCH_NAME_SIZE];
	uint32_t timeline;
	enum vouch_phase phase;
	enum vouch_answer pinned;
	struct pg_contract contract;
};

struct pg_record {
	const struct pg_record *previous;
	const struct pg_timeline *timeline;
	uint64_t lsn, end;
	uint32_t crc; /* no two records have the same */
	int is_commit;
	int commit; /* the client's number, or 0 */
	/* The rest is the database after this record. */
	int64_t committed_ms;
	uint64_t checkpoint;
	const struct pg_row *rows;
	int lacks_tables;  /* only the spare copy of the rows is left */
	int is_overflowed; /* a transaction has over 64 subtransactions */
	int has_asynchronous_role;
	int connections; /* max_connections of the primary */
};

/* Returns a new record after `last`, which the caller may complete. */
struct pg_record *pg_record_new(const struct pg_record *last, uint64_t size);
/* The same as the first record of a new timeline. */
struct pg_record *pg_timeline_begin(const struct pg_record *last,
				    uint32_t number);
/* Returns the last record that ends at or before `lsn`, or NULL. */
const struct pg_record *pg_record_before(const struct pg_record *last,
					 uint64_t lsn);
int pg_wal_contains(const struct pg_record *last,
		    const struct pg_record *record);
/* Returns that timeline if the WAL went through it, and otherwise NULL. */
const struct pg_timeline *pg_timeline_find(const struct pg_record *last,
					   uint32_t number);
/* Returns the last record up to the end of that timeline, or NULL. */
const struct pg_record *pg_timeline_end(const struct pg_record *last,
					uint32_t number);
uint32_t pg_history_list(const struct pg_timeline *timeline,
			 struct vouch_switch *list);
/* Returns the newest row of that table, for one node or for SIM_NO_NODE. */
const struct pg_row *pg_row_find(const struct pg_record *last,
				 enum pg_table table, int node);
void pg_row_add(struct pg_record *record, struct pg_row row);

/* --- a server ------------------------------------------------------------- */

enum pg_control {
	PG_SHUT_DOWN,
	PG_SHUT_DOWN_IN_RECOVERY,
	PG_IN_RECOVERY,
	PG_IN_PRODUCTION
};

/* A member's standby names. A drawn name is a higher number. */
enum { PG_UNNAMED, PG_RELAYED, PG_PLAIN };

struct pg_directory {
	uint64_t system_id; /* 0: there is no data directory */
	unsigned identity;
	enum pg_control control;
	/* A tablespace is empty. Only a check before the start records that. */
	int lacks_files, is_loss_recorded;
	/* The WAL in the page cache, on disk, and in the data files. */
	const struct pg_record *written, *flushed, *replayed;
	/* After a failed flush, the disk lacks the WAL after this record until
	 * that WAL is written again, whatever later flushes report. */
	const struct pg_record *before_hole;
	int hole_is_hidden; /* by a manual start, which rewrites no WAL */
	uint64_t part_end;  /* of an incomplete record after `written`, or 0 */
	uint64_t removed;   /* the WAL before this LSN was recycled */
	int64_t written_ms;
	uint32_t reserved; /* the last placeholder of a timeline */
	const struct pg_timeline *own_timeline; /* of its last promotion */
	/* The service file. */
	int has_service, upstream;
	unsigned name;
	/* The administrator's settings. */
	int connections, delay_ms, is_delay_suspended, has_restore_command;
};

static inline void pg_hole_begin(struct pg_directory *data)
{
	data->before_hole = data->flushed;
	data->hole_is_hidden = 0;
}

enum pg_phase { PG_DOWN, PG_STARTING, PG_STANDBY, PG_PRIMARY };

/* One end of a replication connection. */
struct pg_stream {
	unsigned session; /* 0: there is none */
	unsigned name;
	int peer;
	uint64_t reported;
	int64_t timeout_at; /* 0 while the peer responds */
};

/* The checkpointer or a WAL sender, with the contract that it has applied. */
struct pg_process {
	struct pg_contract contract;
	uint64_t serial;
	int64_t reload_at;
	unsigned session;
};

struct pg_module {
	enum vouch_module_status status; /* 0 unless the start requested it */
	uint64_t serial;		 /* of the run's contract */
	struct pg_process checkpointer, senders[SIM_NODES_MAX];
	uint64_t released; /* commits up to this LSN do not wait */
	int released_k;
	/* A contract's row is invisible while its commit waits. */
	const struct pg_record *waiting_row;
	enum { PG_HOLD_NONE, PG_HOLD_AS_PRIMARY, PG_HOLD_ALWAYS } hold;
};

/* What ends with the server's processes. */
struct pg_run {
	unsigned id; /* 0 while the server is down */
	enum pg_phase phase;
	uint64_t began_us;
	/* The command line. Without an incarnation nothing is pinned. */
	char incarnation[VOUCH_NAME_SIZE], seal[VOUCH_SEAL_TEXT_SIZE];
	struct pg_contract contract;
	unsigned names[SIM_NODES_MAX];
	int connections, refuses_reads, refuses_clients;

	/* The kernel shows only the second kind of hang. */
	enum { PG_RESPONSIVE, PG_DEADLOCKED, PG_SUSPENDED } hang;
	int is_manual, is_full, is_replay_paused, is_starved;
	const struct pg_record *published; /* through vouch.wal_end() */
	int has_checksum_failure;
	int64_t replay_at, connect_at, promote_at, stop_at; /* 0: not due */
	uint64_t received; /* 0 until the local WAL has been replayed */
	struct pg_stream receiver, senders[SIM_NODES_MAX];
	unsigned receiver_must_exit; /* it has a pending SIGTERM */
	const struct pg_record *acknowledged;
	uint64_t read_end; /* clients have read the commits up to here */
	struct pg_module module;
	pid_t claim, turn, visitors[SIM_NODES_MAX];
};

/* These last until an event or `heal` ends them. */
struct pg_faults {
	int blocks_wal, lags, rejects_members, has_other_collation;
	int is_unmounted, lacks_tablespace, has_bad_settings, has_bad_passfile;
	int has_unreadable_wal; /* only for a checksum */
	int has_firewall;	/* other nodes cannot connect to this server */
	int crashes_in_promotion, crashes_with_clients;
	int replay_ms, promotion_ms, shutdown_ms, apply_ms;
	int lacks_module, cancels_commits, has_late_checkpointer;
	int has_late_sender; /* the one that serves this standby */
};

struct pg_server {
	int node;
	struct pg_directory data;
	struct pg_run run;
	struct pg_faults faults;
	int64_t step_at[2]; /* of the next step, and of a distant one */
};

extern struct pg_server pg_servers[SIM_NODES_MAX];
extern struct pg_directory pg_first_backup; /* taken after the setup */

/* Returns a number that nothing else has had. */
unsigned pg_unique(void);
/* Call this after each change, so that servers and waiting processes react. */
void pg_changed(void);
/* Returns true if that time has come. Otherwise the server wakes up then. */
int pg_time_reach(struct pg_server *server, int64_t at);
int pg_has_data(const struct pg_server *server);
int pg_can_start(const struct pg_server *server);
int pg_awaits_hot_standby(const struct pg_server *server);
/* Makes a copy of `data` the directory of a server that is down. */
void pg_directory_install(struct pg_server *server,
			  const struct pg_directory *data);
/* Starts a standby, whose command line the caller then fills in. */
void pg_launch(struct pg_server *server);
/* Starts a server without standby.signal, so that it keeps its timeline. */
void pg_launch_writable(struct pg_server *server);
/* Ends the processes at once. The page cache stays. */
void pg_exit(struct pg_server *server, const char *why);
/* Both return a primary's new record, which is written but not yet flushed. */
struct pg_record *pg_write(struct pg_server *server, uint64_t size);
struct pg_record *pg_write_commit(struct pg_server *server);

/* These steps of streaming.c return true if they have changed something. */
int pg_receiver_step(struct pg_server *server);
int pg_senders_step(struct pg_server *server);
/* Returns true if the server lists that sender's name, or not its member. */
int pg_sender_is_heard(const struct pg_server *server, int standby);
/* Returns the name under which the server expects that standby. */
unsigned pg_standby_name(const struct pg_server *server, int standby);

void pg_clients_read(struct pg_server *server);

/* --- the server module ---------------------------------------------------- */

int pg_has_module(const struct pg_run *run);
int pg_holds_reads(const struct pg_run *run);
/* Returns true if a commit that ends at `lsn` need not wait any longer. */
int pg_is_released(const struct pg_run *run, uint64_t lsn);
/* Returns the k that the latest commit had to satisfy. */
int pg_copies_required(const struct pg_run *run);
/* Returns true if a primary with the module hides no commit. */
int pg_shows_all(const struct pg_server *server);
uint32_t pg_stale_count(const struct pg_run *run);
int pg_module_step(struct pg_server *server);
void pg_module_load(struct pg_server *server, const struct vouch_config *config,
		    const struct vouch_start *how);
struct vouch_module_state pg_module_state(const struct pg_server *server);

/* --- for the entries of the table ----------------------------------------- */

struct pg_session {
	struct pg_server *server;
	unsigned run;
	struct vouch_deadline deadline;
	enum { PG_NO_REFUSAL, PG_CANNOT_CONNECT_NOW, PG_LOGIN_REFUSED } refusal;
};

/* Passes the boundary `call`, unless it is NULL, and returns the server of the
 * configured data directory. */
struct pg_server *pg_enter(const char *call, const struct vouch_config *config);
/* Passes the boundary `call`, and returns `code`. */
enum vouch_error_code pg_leave(const char *call, enum vouch_error_code code);
/* Both fail without a data directory, the second also on a failing disk. */
enum vouch_error_code pg_readable_check(const struct pg_server *server,
					struct vouch_error *error);
enum vouch_error_code pg_writable_check(const struct pg_server *server,
					struct vouch_error *error);
/* Passes the boundary `call`, and connects. NULL means the local socket. */
enum vouch_error_code pg_connect(const char *call,
				 const struct vouch_member *member,
				 struct vouch_deadline deadline,
				 struct pg_session *session,
				 struct vouch_error *error);
/* Waits for any change. Fails at the deadline, or if the session has ended. */
enum vouch_error_code pg_await(const struct pg_session *session,
			       struct vouch_error *error);
/* Waits until the record is flushed, or also acknowledged by the standbys. */
enum vouch_error_code pg_commit_await(const struct pg_session *session,
				      const struct pg_record *record,
				      int is_synchronous,
				      struct vouch_error *error);
/* Releases a claim or a turn of the calling process. It may be NULL. */
void pg_lock_release(void *lock);
/* Ends a pause or a delay of replay, and gives replay some time. */
/* Returns the newest epoch row that other members can see on that server. */
const struct pg_row *pg_epoch_shown(const struct pg_server *server);
int pg_is_held(const struct pg_server *server);
void pg_replay_finish(struct pg_server *server, struct vouch_deadline deadline);
/* Names that member, or nobody, in the service file. */
enum vouch_error_code pg_service_write(struct pg_server *server, int upstream,
				       unsigned name,
				       struct vouch_error *error);
enum vouch_error_code pg_report_check(const struct pg_server *server,
				      struct vouch_error *error);

struct pg_contract pg_contract_of(const struct vouch_terms *terms);
/* Commits a contract's row. Only a pinned one waits for the standbys. */
enum vouch_error_code pg_contract_write(const struct vouch_config *config,
					struct pg_row row,
					const struct vouch_terms *terms,
					struct vouch_deadline deadline,
					struct vouch_error *error);
void pg_epoch_add(struct pg_record *record, const struct vouch_epoch *epoch);
/* `is_spare` reads the copy that has only the newest epoch. */
enum vouch_error_code pg_rows_read(const struct vouch_config *config,
				   const struct pg_record *last, int is_spare,
				   struct vouch_log_record *rows,
				   struct vouch_error *error);

/* Each file fills in its entries. */
void pg_admin_entries(struct vouch_engine *engine); /* in commands/ */
void pg_control_entries(struct vouch_engine *engine);
void pg_files_entries(struct vouch_engine *engine);
void pg_follow_entries(struct vouch_engine *engine);
void pg_local_entries(struct vouch_engine *engine);
void pg_module_entries(struct vouch_engine *engine);
void pg_probe_entries(struct vouch_engine *engine);
void pg_rows_entries(struct vouch_engine *engine);
void pg_wal_entries(struct vouch_engine *engine);

#endif
