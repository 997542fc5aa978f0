/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Loads the module, and connects it to PostgreSQL's hooks. */
#include "module.h"

#include "catalog/objectaccess.h"
#include "executor/executor.h"
#include "libpq/auth.h"
#include "tcop/utility.h"
#include "utils/fmgroids.h"

PG_MODULE_MAGIC;
PGDLLEXPORT void _PG_init(void);

struct shared_state *shared;

#if PG_VERSION_NUM >= 150000
static shmem_request_hook_type next_memory_request;
#endif
static shmem_startup_hook_type next_memory_startup;
static ClientAuthentication_hook_type next_login;
static ExecutorRun_hook_type next_executor;
static ProcessUtility_hook_type next_utility;
static object_access_hook_type next_access;

static Size shared_size(void)
{
	return offsetof(struct shared_state, senders) +
	       max_wal_senders * sizeof(struct sender);
}

static void on_memory_request(void)
{
#if PG_VERSION_NUM >= 150000
	if (next_memory_request)
		next_memory_request();
#endif
	RequestAddinShmemSpace(shared_size());
	RequestNamedLWLockTranche("vouch", 1);
}

/* pg_ctl restart repeats a command line that may predate a promotion, but does
 * not repeat the agent's environment. */
static bool is_started_by_agent(void)
{
	const char *file = getenv("PGSERVICEFILE");

	return file && strstr(file, "/vouch.service");
}

/* This runs once, in the postmaster, before it has any child. */
static void on_memory_startup(void)
{
	bool existed;

	if (next_memory_startup)
		next_memory_startup();
	shared = ShmemInitStruct("vouch", shared_size(), &existed);
	memset(shared, 0, shared_size());
	shared->lock = &GetNamedLWLockTranche("vouch")->lock;
	shared->holds_standby_reads =
		starts_with_held_reads || !is_started_by_agent();
	pg_atomic_init_u64(&shared->serial, 0);
	pg_atomic_init_u64(&shared->asynchronous_commits, 0);
	ConditionVariableInit(&shared->reads_changed);
	contract_initialize();
}

static void on_login(Port *port, int status)
{
	if (next_login)
		next_login(port, status);
	if (status != STATUS_OK)
		return;
	session_begin(port);
	contract_adopt();
	if (am_walsender)
		sender_attach();
}

static inline void statement_begin(const PlannedStmt *plan)
{
	if (unlikely(shared->primary_reads != READS_RELEASED))
		reads_await(plan, InvalidOid);
	if (unlikely(pg_atomic_read_u64(&shared->serial) != adopted_serial) &&
	    !IsInParallelMode() && !sender_is_streaming())
		contract_adopt();
}

/* ExecutorStart would miss a portal that was opened before the promotion. */
#if PG_VERSION_NUM >= 180000
static void on_executor(QueryDesc *query, ScanDirection direction, uint64 count)
{
	statement_begin(query->plannedstmt);
	next_executor(query, direction, count);
}
#else
static void on_executor(QueryDesc *query, ScanDirection direction, uint64 count,
			bool once)
{
	statement_begin(query->plannedstmt);
	next_executor(query, direction, count, once);
}
#endif

static void on_utility(PlannedStmt *plan, const char *text, bool is_read_only,
		       ProcessUtilityContext context, ParamListInfo parameters,
		       QueryEnvironment *environment, DestReceiver *receiver,
		       QueryCompletion *completion)
{
	statement_begin(plan);
	if (is_request(plan->utilityStmt)) {
		request_run((VariableSetStmt *)plan->utilityStmt);
		return;
	}
	/* These statements wait before any transaction callback runs. */
	if (finishes_prepared_transaction(plan->utilityStmt))
		commit_begin(true);
	next_utility(plan, text, is_read_only, context, parameters, environment,
		     receiver, completion);
}

static pg_noinline void promotion_check(void)
{
	if (session_kind != SESSION_AGENT && RecoveryInProgress())
		ereport(ERROR, errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			errmsg("vouch has not permitted this promotion; to "
			       "move the primary, run \"vouch switchover\""),
			errhint("If there is no primary, run \"vouch "
				"status\"."));
}

static bool is_decoding_function(Oid function)
{
	return function == F_PG_LOGICAL_SLOT_GET_CHANGES ||
	       function == F_PG_LOGICAL_SLOT_GET_BINARY_CHANGES ||
	       function == F_PG_LOGICAL_SLOT_PEEK_CHANGES ||
	       function == F_PG_LOGICAL_SLOT_PEEK_BINARY_CHANGES;
}

/* A fast-path call, such as lo_read(), passes no other hook. */
static void on_access(ObjectAccessType type, Oid class, Oid object, int column,
		      void *argument)
{
	if (next_access)
		next_access(type, class, object, column, argument);
	if (type != OAT_FUNCTION_EXECUTE)
		return;
	if (unlikely(is_decoding_function(object)))
		consumer_call_expect();
	if (object == F_PG_PROMOTE)
		promotion_check();
	else if (unlikely(shared->primary_reads != READS_RELEASED))
		reads_await(NULL, object);
}

static void hooks_install(void)
{
#if PG_VERSION_NUM >= 150000
	next_memory_request = shmem_request_hook;
	shmem_request_hook = on_memory_request;
#else
	on_memory_request();
#endif
	next_memory_startup = shmem_startup_hook;
	shmem_startup_hook = on_memory_startup;
	next_login = ClientAuthentication_hook;
	ClientAuthentication_hook = on_login;
	next_executor = ExecutorRun_hook ?: standard_ExecutorRun;
	ExecutorRun_hook = on_executor;
	next_utility = ProcessUtility_hook ?: standard_ProcessUtility;
	ProcessUtility_hook = on_utility;
	next_access = object_access_hook;
	object_access_hook = on_access;
	RegisterXactCallback(commit_on_event, NULL);
}

void _PG_init(void)
{
	const char *problem;

	if (!process_shared_preload_libraries_in_progress ||
	    !IsPostmasterEnvironment || IsBinaryUpgrade)
		return;
	/* The user's list may name another copy of this library. */
	if (GetConfigOptionFlags("vouch.contract", true) & GUC_DISALLOW_IN_FILE)
		return;
	/* Someone has copied the agent's list into a configuration file. */
	if (!GetConfigOption("vouch.member_role", true, false)) {
		ereport(WARNING,
			errmsg("only vouch's agent can load the server module"),
			errhint("Remove vouch.so from "
				"shared_preload_libraries."));
		return;
	}
	if (!wait_initialize())
		elog(FATAL, "could not create a pipe: %m");
	problem = self_test_run();
	settings_define(problem);
	if (problem) {
		ereport(WARNING, errmsg("vouch's server module is inactive: %s",
					problem));
		return;
	}
	/* New shared memory would bring back the command line's contract. */
	SetConfigOption("restart_after_crash", "off", PGC_POSTMASTER,
			PGC_S_ARGV);
	hooks_install();
}
