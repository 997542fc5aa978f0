/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The interface to the agent consists of settings, so it needs no catalog. */
#include "module.h"

#include "utils/json.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#define CONTRACT_REQUEST "vouch.contract"
#define EPOCH_REQUEST "vouch.epoch"
#define READS_REQUEST "vouch.reads"

char *member_role;
bool starts_with_held_reads, forces_synchronous_commit, holds_consumers;

static const char *load_problem = "the server has not started";

static uint64 server_run(void)
{
	return PgStartTime +
	       (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
}

static void number_append(StringInfo json, const char *name, uint64 value)
{
	appendStringInfo(json, ", \"%s\": " UINT64_FORMAT, name, value);
}

static void flag_append(StringInfo json, const char *name, bool value)
{
	appendStringInfo(json, ", \"%s\": %s", name, value ? "true" : "false");
}

static void active_state_append(StringInfo json)
{
	appendStringInfoString(json, "\"active\": true");
	number_append(json, "run", server_run());
	LWLockAcquire(shared->lock, LW_SHARED);
	number_append(json, "serial", pg_atomic_read_u64(&shared->serial));
	appendStringInfoString(json, ", \"standby_names\": ");
	escape_json(json, shared->names);
	number_append(json, "stale_processes",
		      senders_count_stale() + subscriptions_count_stale());
	flag_append(json, "has_asynchronous_commits",
		    shared->epoch.has_asynchronous_commits);
	number_append(json, "waiting_commits", waiting_commits_count());
	LWLockRelease(shared->lock);
	number_append(json, "asynchronous_commits",
		      pg_atomic_read_u64(&shared->asynchronous_commits));
	flag_append(json, "forces_synchronous_commit",
		    forces_synchronous_commit);
	flag_append(json, "holds_consumers", holds_consumers);
	flag_append(json, "holds_subscriptions", true);
	flag_append(json, "holds_reads", reads_are_held());
}

static const char *state_show(void)
{
	StringInfo json = makeStringInfo();

	appendStringInfoChar(json, '{');
	if (shared) {
		active_state_append(json);
	} else {
		appendStringInfoString(json,
				       "\"active\": false, \"problem\": ");
		escape_json(json, load_problem);
	}
	appendStringInfoChar(json, '}');
	return json->data;
}

void settings_define(const char *problem)
{
	const int hidden = GUC_NO_SHOW_ALL | GUC_NO_RESET_ALL |
			   GUC_NOT_IN_SAMPLE | GUC_DISALLOW_IN_FILE;
	static char *unused[4];

	if (problem)
		load_problem = MemoryContextStrdup(TopMemoryContext, problem);
	DefineCustomStringVariable(
		"vouch.member_role", "Names the role of the other members.",
		NULL, &member_role, "", PGC_POSTMASTER, 0, NULL, NULL, NULL);
	DefineCustomBoolVariable("vouch.hold_reads",
				 "Makes queries wait during recovery.", NULL,
				 &starts_with_held_reads, false, PGC_POSTMASTER,
				 0, NULL, NULL, NULL);
	DefineCustomBoolVariable("vouch.force_synchronous_commit",
				 "Makes asynchronous writers wait.", NULL,
				 &forces_synchronous_commit, false,
				 PGC_POSTMASTER, 0, NULL, NULL, NULL);
	DefineCustomBoolVariable(
		"vouch.hold_consumers", "Makes logical WAL senders wait.", NULL,
		&holds_consumers, false, PGC_POSTMASTER, 0, NULL, NULL, NULL);
	DefineCustomStringVariable(
		"vouch.state", "Shows the state of the server module.", NULL,
		&unused[0], "", PGC_USERSET, hidden, NULL, NULL, state_show);
	/* PostgreSQL rejects every assignment that request_run() leaves. */
	DefineCustomStringVariable(CONTRACT_REQUEST, "Replaces the contract.",
				   NULL, &unused[1], "", PGC_INTERNAL, hidden,
				   NULL, NULL, NULL);
	DefineCustomStringVariable(READS_REQUEST, "Holds or releases reads.",
				   NULL, &unused[2], "", PGC_INTERNAL, hidden,
				   NULL, NULL, NULL);
	DefineCustomStringVariable(EPOCH_REQUEST, "Names the current epoch.",
				   NULL, &unused[3], "", PGC_INTERNAL, hidden,
				   NULL, NULL, NULL);
}

bool is_request(const Node *statement)
{
	const VariableSetStmt *set = (const VariableSetStmt *)statement;

	return session_kind == SESSION_AGENT &&
	       IsA(statement, VariableSetStmt) && set->kind == VAR_SET_VALUE &&
	       (strcmp(set->name, CONTRACT_REQUEST) == 0 ||
		strcmp(set->name, EPOCH_REQUEST) == 0 ||
		strcmp(set->name, READS_REQUEST) == 0);
}

/* Advances the text past a number and the spaces after it. */
static uint64 number_take(const char **text)
{
	char *end;
	const uint64 number = strtoull(*text, &end, 10);

	if (!isdigit((unsigned char)**text) || number == PG_UINT64_MAX ||
	    (*end != ' ' && *end != '\0'))
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			errmsg("%s must begin with a run and a serial",
			       CONTRACT_REQUEST));
	*text = end + strspn(end, " ");
	return number;
}

static void contract_request_run(const char *text)
{
	const uint64 run = number_take(&text);
	const uint64 serial = number_take(&text);

	if (run != server_run())
		ereport(ERROR,
			errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			errmsg("the server has restarted since the contract "
			       "change began"));
	contract_replace(serial, text);
	senders_wake(false);
	reads_update();
	/* This comes last, because a report processes a pending cancel. */
	ereport(LOG,
		errmsg("vouch set synchronous_standby_names to '%s'", text),
		errhidestmt(true));
}

void request_run(VariableSetStmt *request)
{
	const char *value = ExtractSetVariableArgs(request);

	if (strcmp(request->name, CONTRACT_REQUEST) == 0)
		contract_request_run(value);
	else if (strcmp(request->name, EPOCH_REQUEST) == 0)
		epoch_begin(strtoull(value, NULL, 10));
	else if (strcmp(value, "release") == 0)
		reads_release();
	else if (strcmp(value, "hold") == 0)
		reads_hold();
	else
		ereport(ERROR, errcode(ERRCODE_INVALID_PARAMETER_VALUE),
			errmsg("%s must be \"hold\" or \"release\"",
			       READS_REQUEST));
}
