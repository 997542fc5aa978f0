/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect a primary that runs out of transaction IDs or
 * multixact IDs. They name what holds VACUUM back, and the next command of the
 * repair.
 */
#include "diagnosis/findings/detection.h"

/* vouch-alerts.yml has the first two figures as well. */
enum {
	WARNING_LEFT = 1000000000,
	FAULT_LEFT = 100000000,
	OLD_AGE = 500000000, /* nothing younger explains a warning */
	TIE_AGE = 100000000, /* ages that differ by less count as equal */
	FORGOTTEN_S = 3600,
};

#define TERMINATE                                                              \
	"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE "
#define IS_OLD "greatest(age(backend_xid), age(backend_xmin)) >= %d"

struct repair {
	const struct vouch_config *config;
	const struct vouch_member *node; /* where the command runs */
	char cause[VOUCH_SENTENCE_SIZE];
	const char *purpose;
	char command[VOUCH_COMMAND_SIZE];
};

static enum vouch_pg_oldest_kind scarcer(const struct look *snapshot)
{
	const struct vouch_pg_oldest *oldest = snapshot->wraparound.oldest;

	return oldest[VOUCH_PG_MULTIXACTS].age > oldest[VOUCH_PG_XIDS].age
		       ? VOUCH_PG_MULTIXACTS
		       : VOUCH_PG_XIDS;
}

static int64_t ids_left(const struct look *snapshot)
{
	return vouch__pg_ids_left(&snapshot->wraparound, scarcer(snapshot));
}

static const char *ids_name(const struct look *snapshot)
{
	return scarcer(snapshot) == VOUCH_PG_XIDS ? "transaction IDs"
						  : "multixact IDs";
}

static int is_forgotten(const struct look *snapshot,
			enum vouch_pg_oldest_kind kind)
{
	const struct vouch_pg_oldest *prepared =
		&snapshot->wraparound.oldest[kind];

	return prepared->exists &&
	       (prepared->prepared_s >= FORGOTTEN_S || ids_left(snapshot) == 0);
}

/*
 * Returns VOUCH_PG_XIDS if nothing is known to hold VACUUM back. Snapshots and
 * feedback inherit the age of an open transaction, so the earlier kind wins a
 * tie. PostgreSQL does not show which transaction retains a multixact, and
 * slots and snapshots retain none.
 */
static enum vouch_pg_oldest_kind cause_find(const struct look *snapshot)
{
	const struct vouch_pg_oldest *oldest = snapshot->wraparound.oldest;
	const int is_xids = scarcer(snapshot) == VOUCH_PG_XIDS;
	enum vouch_pg_oldest_kind cause = VOUCH_PG_XIDS;
	uint32_t age = OLD_AGE - 1;

	for (enum vouch_pg_oldest_kind kind = VOUCH_PG_PREPARED;
	     kind <= (is_xids ? VOUCH_PG_FEEDBACK : VOUCH_PG_TRANSACTION);
	     kind++) {
		if (oldest[kind].exists && oldest[kind].age > age) {
			age = oldest[kind].age + TIE_AGE;
			cause = kind;
		}
	}
	if (cause != VOUCH_PG_XIDS)
		return cause;
	if (is_forgotten(snapshot, VOUCH_PG_LOCKER))
		return VOUCH_PG_LOCKER;
	return !is_xids && is_forgotten(snapshot, VOUCH_PG_PREPARED)
		       ? VOUCH_PG_PREPARED
		       : cause;
}

const char *wraparound_cause(const struct look *snapshot)
{
	static const char *const labels[VOUCH_PG_OLDEST_KINDS] = {
		[VOUCH_PG_XIDS] = "unknown",
		[VOUCH_PG_PREPARED] = "prepared transaction",
		[VOUCH_PG_LOCKER] = "prepared transaction",
		[VOUCH_PG_TRANSACTION] = "old transaction",
		[VOUCH_PG_SNAPSHOT] = "old transaction",
		[VOUCH_PG_SLOT] = "replication slot",
		[VOUCH_PG_MEMBER_QUERY] = "standby feedback",
		[VOUCH_PG_MEMBER_SLOT] = "standby feedback",
		[VOUCH_PG_FEEDBACK] = "standby feedback",
	};

	return labels[cause_find(snapshot)];
}

/* libpq would take a name with "=" for a connection string, also in quotes. A
 * URI can spell every byte, and needs no quotes. */
static void database_put(FILE *out, const char *name)
{
	if (vouch__is_plain(name)) {
		(void)fprintf(out, " -d %s", name);
		return;
	}
	(void)fputs(" -d postgresql:///", out);
	for (; *name != '\0'; name++)
		(void)fprintf(out,
			      strchr(VOUCH_ALPHANUMERIC, *name) ? "%c"
								: "%%%02X",
			      (unsigned char)*name);
}

static void program_put(FILE *out, const struct repair *repair,
			const char *program)
{
	const char *sockets = repair->config->socket_dir;

	(void)fprintf(out, "runuser -u %s -- %s -p %u",
		      repair->config->system_user, program, repair->node->port);
	if (sockets[0] != '\0')
		(void)fprintf(out, " -h %s", VOUCH_QUOTED(sockets));
}

/* Begins a statement, which the caller ends with a double quote. */
static void psql_put(FILE *out, const struct repair *repair,
		     const char *database)
{
	program_put(out, repair, "psql");
	database_put(out, database);
	(void)fputs(" -c \"", out);
}

/* The server itself quotes an identifier that is not plain. */
static void prepared_repair(const struct vouch_pg_oldest *oldest,
			    struct repair *repair, FILE *out)
{
	VOUCH_PRINT(repair->cause,
		    "The prepared transaction \"%.200s\" in database \"%.64s\" "
		    "holds VACUUM back.",
		    VOUCH_HARMLESS(oldest->name),
		    VOUCH_HARMLESS(oldest->database));
	repair->purpose = "Unless that transaction has to be committed";
	if (vouch__is_plain(oldest->name) &&
	    strlen(oldest->name) < VOUCH_NAME_SIZE) {
		psql_put(out, repair, oldest->database);
		(void)fprintf(out, "ROLLBACK PREPARED '%s'\"", oldest->name);
		return;
	}
	(void)fprintf(out,
		      "echo \"SELECT format('ROLLBACK PREPARED %%L', gid) FROM "
		      "pg_prepared_xacts WHERE transaction = '%u' \\gexec\" | ",
		      oldest->id);
	program_put(out, repair, "psql");
	database_put(out, oldest->database);
}

/* The condition on the age protects a later session with the same PID. */
static void session_repair(const struct vouch_pg_oldest *oldest, int is_standby,
			   struct repair *repair, FILE *out)
{
	VOUCH_PRINT(
		repair->cause, "%s \"%.64s\" (process %u) holds VACUUM back.",
		is_standby ? "Feedback from the standby"
			   : "An old transaction in database",
		VOUCH_HARMLESS(is_standby ? oldest->name : oldest->database),
		oldest->id);
	repair->purpose = is_standby ? "End the old transaction on that "
				       "standby. To disconnect the standby"
				     : "To terminate that session";
	psql_put(out, repair, repair->config->database);
	(void)fprintf(out, TERMINATE "pid = %u AND " IS_OLD "\"", oldest->id,
		      OLD_AGE);
}

/* PostgreSQL allows only plain names for slots. */
static void slot_repair(const struct vouch_pg_oldest *oldest,
			struct repair *repair, FILE *out)
{
	VOUCH_PRINT(repair->cause,
		    "The replication slot \"%.64s\" holds VACUUM back.",
		    VOUCH_HARMLESS(oldest->name));
	repair->purpose = "If the slot's consumer cannot catch up, stop that "
			  "consumer. To drop the slot";
	psql_put(out, repair, repair->config->database);
	(void)fprintf(out, "SELECT pg_drop_replication_slot('%s')\"",
		      vouch__is_plain(oldest->name) ? oldest->name : "");
}

static void member_repair(const struct vouch_pg_oldest *oldest, int is_slot,
			  struct repair *repair, FILE *out)
{
	const struct vouch_member *member =
		vouch__config_member(repair->config, oldest->name);

	VOUCH_PRINT(repair->cause,
		    "%s on the standby %s%.64s holds VACUUM back, through "
		    "hot_standby_feedback.",
		    is_slot ? "A replication slot" : "An old snapshot",
		    member ? "" : "with the slot ",
		    VOUCH_HARMLESS(oldest->name));
	if (member)
		repair->node = member;
	psql_put(out, repair, repair->config->database);
	if (is_slot || !member) {
		repair->purpose = "To list the slots";
		(void)fputs("SELECT slot_name, age(xmin), age(catalog_xmin) "
			    "FROM pg_replication_slots\"",
			    out);
	} else {
		repair->purpose = "To terminate the sessions with such a "
				  "snapshot";
		(void)fprintf(out, TERMINATE IS_OLD "\"", OLD_AGE);
	}
}

static void vacuum_repair(const struct vouch_pg_oldest *oldest,
			  struct repair *repair, FILE *out)
{
	VOUCH_PRINT(repair->cause,
		    "Database \"%.64s\" has the oldest IDs, and needs VACUUM.",
		    VOUCH_HARMLESS(oldest->database));
	repair->purpose = "End any long-running transaction. Then";
	program_put(out, repair, "vacuumdb --all");
}

/* Returns false if there is no whole command. */
static int repair_make(const struct look *snapshot, struct repair *repair)
{
	const enum vouch_pg_oldest_kind kind = cause_find(snapshot);
	const struct vouch_pg_oldest *all = snapshot->wraparound.oldest;
	FILE *out;

	*repair = (struct repair){ .config = snapshot->config,
				   .node = snapshot->wraparound.primary };
	out = fmemopen(repair->command, sizeof(repair->command) - 1, "w");
	if (!out)
		return 0;
	if (kind == VOUCH_PG_XIDS)
		vacuum_repair(&all[scarcer(snapshot)], repair, out);
	else if (kind == VOUCH_PG_PREPARED || kind == VOUCH_PG_LOCKER)
		prepared_repair(&all[kind], repair, out);
	else if (kind == VOUCH_PG_SLOT)
		slot_repair(&all[kind], repair, out);
	else if (kind == VOUCH_PG_MEMBER_QUERY || kind == VOUCH_PG_MEMBER_SLOT)
		member_repair(&all[kind], kind == VOUCH_PG_MEMBER_SLOT, repair,
			      out);
	else
		session_repair(&all[kind], kind == VOUCH_PG_FEEDBACK, repair,
			       out);
	return fclose(out) == 0 &&
	       strlen(repair->command) + 2 < sizeof(repair->command);
}

void wraparound_advise(const struct look *snapshot, const char *from,
		       struct vouch_summary *summary)
{
	struct repair repair;
	const int has_command = repair_make(snapshot, &repair);

	vouch__summary_say(summary, from, "%s", repair.cause);
	if (!has_command)
		return;
	vouch__summary_say(summary, from, "%s, run on %s:", repair.purpose,
			   repair.node->name);
	vouch__summary_type(summary, repair.node->name, "%s", repair.command);
}

/* Reports the finding if at least `least` IDs are left, and fewer than `end`.
 */
static int range_report(struct detection *it, int64_t least, int64_t end)
{
	const int64_t left = ids_left(it->snapshot);
	struct repair repair;
	int has_command;

	if (left < least || left >= end)
		return NOT_FOUND;
	has_command = repair_make(it->snapshot, &repair);
	say(it, "%s has %" PRId64 " %s left, and %s writes that need one. %s",
	    it->snapshot->wraparound.primary->name, left,
	    ids_name(it->snapshot), left > 0 ? "will then reject" : "rejects",
	    repair.cause);
	if (has_command)
		fix(it, "%s, run on %s: %s", repair.purpose, repair.node->name,
		    repair.command);
	return FOUND;
}

int detect_no_xids(struct detection *it)
{
	return scarcer(it->snapshot) == VOUCH_PG_XIDS && range_report(it, 0, 1);
}

int detect_no_multixacts(struct detection *it)
{
	return scarcer(it->snapshot) != VOUCH_PG_XIDS && range_report(it, 0, 1);
}

int detect_few_ids(struct detection *it)
{
	return range_report(it, 1, FAULT_LEFT);
}

int detect_old_ids(struct detection *it)
{
	return range_report(it, FAULT_LEFT, WARNING_LEFT);
}
