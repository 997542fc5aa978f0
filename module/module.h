/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the files of the server module share. README.md has the interface. */
#ifndef VOUCH_MODULE_H
#define VOUCH_MODULE_H

#include "postgres.h"

#include "access/xact.h"
#include "libpq/libpq.h"
#include "miscadmin.h"
#include "nodes/parsenodes.h"
#include "nodes/plannodes.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/condition_variable.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/lwlock.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/wait_event.h"

#if PG_VERSION_NUM < 140000 || PG_VERSION_NUM >= 200000
#error "The server module supports PostgreSQL 14 to 19."
#endif
#ifndef SYNC_STANDBY_DEFINED
#error "The server module needs a minor release of May 2025 or later."
#endif
#if PG_VERSION_NUM >= 190000
/* Each type of process has its own level. */
#define log_min_messages log_min_messages[MyBackendType]
#endif

/* PostgreSQL loads all libraries into one namespace. */
#pragma GCC visibility push(hidden)

enum { NAMES_SIZE = 8192 };

/* This describes the WAL sender with the same index, if the PIDs match. */
struct sender {
	pid_t pid;
	Latch *latch;
	uint64 serial;
	bool may_acknowledge;
};

enum primary_reads { READS_HELD, READS_RELEASED, READS_SHUT_DOWN };

/* What epoch.c has to announce, and where. */
struct epoch {
	uint64 number; /* 0 until the agent's request */
	Oid database;
	bool has_asynchronous_commits; /* also with k = 0 */
	TimestampTz began, tried;
	XLogRecPtr announced_lsn;
	volatile bool has_worker;
	volatile bool is_settled; /* no commit needs to do anything */
};

/* Writers take `lock`, before SyncRepLock. Only the atomic and the volatile
 * fields are read without it. */
struct shared_state {
	LWLock *lock;
	pg_atomic_uint64 serial;
	volatile bool is_synchronous;
	volatile bool holds_standby_reads;
	volatile enum primary_reads primary_reads;
	char names[NAMES_SIZE];
	XLogRecPtr recovered_lsn;
	ConditionVariable reads_changed;
	int clients; /* that can still receive a result */
	pg_atomic_uint64 asynchronous_commits;
	pg_atomic_uint32 unflushed_commits; /* see subscription.c */
	struct epoch epoch;
	struct sender senders[FLEXIBLE_ARRAY_MEMBER];
};

/* vouch.c. This is NULL while the module is passive. */
extern struct shared_state *shared;

/* settings.c */
extern char *member_role;
extern bool starts_with_held_reads, forces_synchronous_commit, holds_consumers;
void settings_define(const char *problem);
bool is_request(const Node *statement);
void request_run(VariableSetStmt *request);

/* self_test.c. This returns the problem, or NULL. */
const char *self_test_run(void);

/* session.c */
enum session_kind {
	SESSION_CLIENT,
	SESSION_OPERATOR,
	SESSION_MEMBER,
	SESSION_AGENT,
};
extern enum session_kind session_kind;
void session_begin(const Port *port);
void session_cleanup_precede(void);
void session_disconnect(void);
bool session_is_exempt(void);
bool server_is_stopping(void);

/* contract.c */
extern uint64 adopted_serial;
void contract_initialize(void);
void contract_adopt(void);
void contract_replace(uint64 serial, const char *names);
void contract_fast_path_restore(void);
void standby_names_set(const char *names);
void acknowledgements_reset(bool are_required);

/* sender.c */
bool sender_is_streaming(void);
void sender_attach(void);
void senders_wake(bool only_asynchronous);
int senders_count_stale(void);

/* consumer.c */
void consumer_attach(PQcommMethods *methods);
void consumer_call_expect(void);

/* commit.c */
bool finishes_prepared_transaction(const Node *statement);
void commit_level_set(int level);
void commit_begin(bool has_written);
void commit_on_event(XactEvent event, void *unused);

/* epoch.c */
void epoch_begin(uint64 number);
void epoch_announce(void);

/* subscription.c */
bool is_subscription_worker(void);
void subscription_commit_begin(void);
void subscription_commit_end(void);
int subscriptions_count_stale(void);

/* catalogs.c */
void catalogs_precommit(void);
void catalogs_title_restore(void);

/* wait.c. The link is a SHM_QUEUE before PostgreSQL 16, then a dlist_node. */
typedef __typeof__(MyProc->syncRepLinks) queue_link;
XLogRecPtr acknowledged_lsn(void);
bool wait_initialize(void);
void wait_protect(void);
void wait_unprotect(void);
bool is_wait_warning(const ErrorData *message);
int waiting_commits_count(void);

/* reads.c */
XLogRecPtr flushed_lsn(void);
bool reads_are_held(void);
void reads_update(void);
void reads_hold(void);
void reads_release(void);
bool reads_shut_down(void);
void reads_await(const PlannedStmt *plan, Oid function);

#pragma GCC visibility pop

#endif
