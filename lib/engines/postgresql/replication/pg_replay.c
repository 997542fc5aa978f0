/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds and removes what holds up WAL replay on a standby: a delay, a
 * pause, or a recovery conflict with a reader. */
#include <signal.h>

#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"

/* This file keeps the delay that ALTER SYSTEM had set, if any. While the file
 * exists, that delay still has to be restored. */
#define KEPT "vouch.delay"

enum { VALUE_SIZE = 64 };

#define DELAY "recovery_min_apply_delay"
#define IS_PAUSED "pg_get_wal_replay_pause_state() <> 'not paused'"

static enum vouch_error_code value_ask(PGconn *connection, const char *sql,
				       struct vouch_deadline deadline,
				       char value[VALUE_SIZE],
				       struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	value[0] = '\0';
	VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result, error));
	(void)vouch__pg_value_text(result, 0, 0, value, VALUE_SIZE);
	return VOUCH_OK;
}

/* "": by that command nothing was set. Its form is the server's own, a number
 * and a unit. */
static enum vouch_error_code setting_write(PGconn *connection,
					   const char *value,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	char sql[VALUE_SIZE + 64];

	if (strspn(value, "0123456789.+- abcdefghijklmnopqrstuvwxyz") !=
	    strlen(value))
		value = "";
	VOUCH_TRY(VOUCH_BUILD(sql, error,
			      value[0] ? "ALTER SYSTEM SET " DELAY " = '%s'"
				       : "ALTER SYSTEM RESET " DELAY "%s",
			      value));
	VOUCH_TRY(vouch__pg_command(connection, sql, deadline, error));
	return vouch__pg_command(connection, "SELECT pg_reload_conf()",
				 deadline, error);
}

/* A background action may suspend the delay while a monitor restores it.
 * Without this lock the delay could end up suspended, with no record of its
 * value. The caller closes *lock after a success. */
static enum vouch_error_code delay_lock(const struct vouch_config *config,
					struct vouch_deadline deadline,
					int *lock, struct vouch_error *error)
{
	return vouch__pg_directory_lock(config, ".", deadline, lock, error);
}

/* The first time counts: after it, what is set is the agent's. */
static enum vouch_error_code setting_keep(const struct vouch_config *config,
					  PGconn *connection,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	char before[VALUE_SIZE];
	size_t length;
	enum vouch_error_code code = vouch__pg_file_read(
		config, KEPT, before, sizeof(before), &length, error);

	if (code != VOUCH_E_NOT_FOUND)
		return code;
	code = value_ask(
		connection,
		"SELECT setting FROM pg_file_settings WHERE name = '" DELAY
		"' AND sourcefile LIKE '%/postgresql.auto.conf'"
		" ORDER BY seqno DESC LIMIT 1",
		deadline, before, error);
	/* An agent wrote that value: if an administrator had, there would be
	 * no delay to end. */
	if (strcmp(before, "0") == 0)
		before[0] = '\0';
	return code == VOUCH_OK
		       ? vouch__pg_file_replace(config, KEPT, before, error)
		       : code;
}

static enum vouch_error_code delay_suspend(const struct vouch_config *config,
					   PGconn *connection,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_OWNED_FD(lock) = -1;

	VOUCH_TRY(delay_lock(config, deadline, &lock, error));
	VOUCH_TRY(setting_keep(config, connection, deadline, error));
	return setting_write(connection, "0", deadline, error);
}

/* Replay would crash at a deleted segment. After its restart, the standby would
 * no longer report the WAL that it has acknowledged (P6-S1). */
static int lacks_last_segment(PGconn *connection,
			      struct vouch_deadline deadline)
{
	static const char sql[] =
		"SELECT pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()"
		" AND NOT EXISTS (SELECT" VOUCH_PG_FROM_LAST_SEGMENT ")";

	return vouch__pg_select_answer(connection, sql, deadline,
				       VOUCH_IGNORED) == VOUCH_YES;
}

static void delay_end(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline, vouch_tell *report)
{
	char delay[VALUE_SIZE], text[VOUCH_TEXT_SIZE * 4];
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		value_ask(connection, "SELECT current_setting('" DELAY "')",
			  deadline, delay, &error);

	if (code == VOUCH_OK && strcmp(delay, "0") == 0)
		return;
	if (code == VOUCH_OK)
		code = delay_suspend(config, connection, deadline, &error);
	VOUCH_PRINT(
		text,
		code == VOUCH_OK
			? "P6-S3: this standby delays replay by %s (" DELAY
			  "). The agent suspends the delay, because the "
			  "standby is being promoted%s"
			: "P6-S3: this standby delays replay by %s (" DELAY
			  "), and cannot be promoted until it has replayed all "
			  "WAL. Set the delay to 0 manually, because the agent "
			  "could not: %s",
		delay, code == VOUCH_OK ? "" : error.text);
	if (report)
		report(text);
}

static void delay_found(void *before, const char *name, const char *value)
{
	if (strcmp(name, DELAY) == 0 && strcmp(value, "0") != 0)
		(void)snprintf(before, VALUE_SIZE, "%s", value);
}

/* Does what ALTER SYSTEM would do. No session can run that command meanwhile.
 */
static enum vouch_error_code file_suspend(const struct vouch_config *config,
					  struct vouch_error *error)
{
	static const char name[] = "postgresql.auto.conf";
	char path[VOUCH_PATH_SIZE + sizeof(name)], before[VALUE_SIZE] = "";
	struct vouch_conf_reader reader = { NULL, delay_found, before, 0, 0 };
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(
		VOUCH_PG_JOIN3(path, config->pgdata, "/", name));
	enum vouch_error_code code;
	char *changed;

	if (!text && errno != ENOENT)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read %s: %m", path);
	vouch__conf_settings_read(&reader, path, "config_file");
	if (vouch__pg_file_is_missing(config, KEPT))
		VOUCH_TRY(vouch__pg_file_replace(config, KEPT, before, error));
	if (asprintf(&changed, "%s\n" DELAY " = '0'\n", text ? text : "") < 0)
		return VOUCH_NO_MEMORY(error);
	code = vouch__pg_file_replace(config, name, changed, error);
	free(changed);
	return code;
}

static int has_configured_delay(const struct vouch_config *config)
{
	char delay[VOUCH_NAME_SIZE];

	return vouch__pg_own_value(config, DELAY, delay) &&
	       strcmp(delay, "0") != 0;
}

/* This is for a standby that rejects connections. */
static enum vouch_error_code file_delay_end(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct vouch_pg_recovery recovery;
	enum vouch_error_code code;
	int lock;

	VOUCH_TRY(vouch__pg_recovery_find(config, &recovery, error));
	VOUCH_TRY(delay_lock(config, deadline, &lock, error));
	code = file_suspend(config, error);
	close(lock);
	(void)kill(recovery.postmaster, SIGHUP);
	return code;
}

/* A standby with too low a setting pauses by itself, and would shut down if
 * it were resumed. */
static int is_starved(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline)
{
	struct vouch_pg_control control;

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return 1;
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++) {
		char sql[96], has[VALUE_SIZE];
		unsigned int value;

		if (!VOUCH_FITS(sql, "SELECT current_setting('%s')",
				vouch__pg_required[i]) ||
		    value_ask(connection, sql, deadline, has, VOUCH_IGNORED) !=
			    VOUCH_OK ||
		    sscanf(has, "%9u", &value) != 1 ||
		    value < control.required[i])
			return 1;
	}
	return 0;
}

static void pause_end(PGconn *connection, struct vouch_deadline deadline,
		      vouch_tell *report)
{
	if (vouch__pg_select_answer(connection, "SELECT " IS_PAUSED, deadline,
				    VOUCH_IGNORED) == VOUCH_YES &&
	    vouch__pg_command(connection, "SELECT pg_wal_replay_resume()",
			      deadline, VOUCH_IGNORED) == VOUCH_OK &&
	    report)
		report("P6-S3: WAL replay was paused on this standby. The "
		       "agent resumed replay, because the standby is being "
		       "promoted");
}

/* Returns true if replay is held, and could continue without harm. */
static int is_held(const struct vouch_config *config, PGconn *connection,
		   struct vouch_deadline deadline)
{
	return vouch__pg_select_answer(connection,
				       "SELECT pg_is_in_recovery() AND "
				       "(" VOUCH_PG_IS_REPLAY_HELD ")",
				       deadline, VOUCH_IGNORED) == VOUCH_YES &&
	       !is_starved(config, connection, deadline) &&
	       !lacks_last_segment(connection, deadline);
}

int vouch__pg_held_observe(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_pg_unopened *files)
{
	VOUCH_PG_POOLED(connection, config, NULL);
	struct vouch_error error = { 0 };

	if (vouch__pg_rejects_queries(config))
		return has_configured_delay(config) &&
		       vouch__pg_unopened_observe(config, deadline, files,
						  &error) == VOUCH_OK;
	return vouch__pg_ask_local(config, deadline, &connection, NULL,
				   &error) == VOUCH_OK &&
	       is_held(config, connection, deadline) &&
	       vouch__pg_files_observe(config, deadline, files, &error) ==
		       VOUCH_OK;
}

void vouch__pg_replay_release(const struct vouch_config *config,
			      struct vouch_deadline deadline,
			      vouch_tell *report)
{
	VOUCH_PG_CONNECTION(connection);
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		vouch__pg_rejects_queries(config)
			? file_delay_end(config, deadline, &error)
			: vouch__pg_connect_local(config, deadline, &connection,
						  NULL, &error);

	if (code == VOUCH_OK && connection &&
	    is_held(config, connection, deadline)) {
		delay_end(config, connection, deadline, report);
		pause_end(connection, deadline, report);
		code = vouch__pg_replay_conflict_end(connection, deadline,
						     report, &error);
	}
	if (code != VOUCH_OK && report)
		report(error.text);
}

enum vouch_error_code vouch__pg_delay_return(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);
	VOUCH_OWNED_FD(lock) = -1;
	char before[VALUE_SIZE] = "";

	if (!vouch__pg_file_exists(config, KEPT))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	VOUCH_TRY(delay_lock(config, deadline, &lock, error));
	if (!vouch__pg_file_exists(config, KEPT))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_text_read(config, KEPT, before, sizeof(before),
				      error));
	VOUCH_TRY(setting_write(connection, before, deadline, error));
	return vouch__pg_file_remove(config, KEPT, error);
}

void vouch__pg_delay_observe(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline,
			     struct vouch_delay *delay)
{
	static const char sql[] =
		"SELECT nullif(current_setting('" DELAY "'), '0'), " IS_PAUSED
		", floor(extract(epoch FROM pg_last_xact_replay_timestamp()))"
		" WHERE pg_is_in_recovery()";
	VOUCH_PG_RESULT(result);

	memset(delay, 0, sizeof(*delay));
	if (vouch__pg_ask(config, member, sql, deadline, &result,
			  VOUCH_IGNORED) != VOUCH_OK)
		return;
	(void)vouch__pg_value_text(result, 0, 0, delay->setting,
				   sizeof(delay->setting));
	delay->is_paused = vouch__pg_value_answer(result, 0, 1) == VOUCH_YES;
	(void)vouch__pg_value_u64(result, 0, 2, &delay->replayed_s);
}

int vouch__pg_is_delayed(const struct vouch_config *config,
			 struct vouch_deadline deadline)
{
	struct vouch_delay delay;

	/* A suspension writes the file before it changes the setting. */
	vouch__pg_delay_observe(config, NULL, deadline, &delay);
	return delay.setting[0] != '\0' || vouch__pg_file_exists(config, KEPT);
}

/* --- Recovery conflicts --- */

/*
 * What the primary truncated, altered or vacuumed is replayed only once no
 * open transaction reads it. PostgreSQL lets such a transaction continue for
 * max_standby_streaming_delay. Until then the standby has not replayed all
 * its WAL, and is refused (P6-S3). So any role that may read could keep the
 * database without a primary, or a new primary without its synchronous
 * standby. Before a promotion, and before the standby follows another
 * primary, the agent does at once what PostgreSQL would do in the end. It
 * then waits for replay to catch up.
 */

enum { PAUSE_MS = 100, GRACE_POLLS = 5, STILL_POLLS = 20 };

enum column { POSITION, HELD_UP, BEHIND };

struct polls {
	uint64_t position;
	unsigned int still;
	unsigned int held_up;
};

/* clang-format off */
/* The startup process while it waits for readers: for a lock, or, as a vacuum's records
 * want it, for the end of old snapshots, or for a page that a cursor keeps: from 19 on
 * that wait has another name. */
#define STARTUP                                                                \
	"(SELECT s.pid FROM pg_stat_activity s WHERE s.backend_type = 'startup'" \
	" AND (s.wait_event_type = 'Lock' OR s.wait_event LIKE"                \
	" 'RecoveryConflict%' OR s.wait_event IN ('BufferPin', 'BufferCleanup')))"
/* clang-format on */

static enum vouch_error_code replay_check(PGconn *connection,
					  struct vouch_deadline deadline,
					  struct polls *polls, int *goes_on,
					  struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);
	uint64_t position = 0;
	enum vouch_answer held_up, behind;
	enum vouch_error_code code = vouch__pg_select(
		connection,
		"SELECT pg_wal_lsn_diff(pg_last_wal_replay_lsn(), '0/0'),"
		" EXISTS " STARTUP ", pg_is_in_recovery() AND"
		" pg_get_wal_replay_pause_state() = 'not paused' AND"
		" pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn() AND"
		/* The WAL may end within a record, whose rest the standby
		 * awaits. Or the standby is delayed. */
		" NOT EXISTS (SELECT FROM pg_stat_activity"
		" WHERE backend_type = 'startup' AND wait_event IN"
		" ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval',"
		" 'RecoveryApplyDelay'))",
		deadline, &result, error);

	(void)vouch__pg_value_u64(result, 0, POSITION, &position);
	held_up = vouch__pg_value_answer(result, 0, HELD_UP);
	behind = vouch__pg_value_answer(result, 0, BEHIND);
	polls->still = position == polls->position ? polls->still + 1 : 0;
	polls->held_up = held_up == VOUCH_YES && polls->still > 0
				 ? polls->held_up + 1
				 : 0;
	polls->position = position;
	*goes_on = behind == VOUCH_YES &&
		   (polls->held_up > 0 || polls->still < STILL_POLLS);
	return code;
}

/* Terminates the sessions that hold the lock, or else the reader with the
 * oldest snapshot. That is one at a time, since not every reader is in the
 * way. */
static enum vouch_error_code readers_end(PGconn *connection,
					 struct vouch_deadline deadline,
					 vouch_tell *report,
					 struct vouch_error *error)
{
	char who[VOUCH_PG_HOLDER_NAMES_SIZE] = "";
	char text[VOUCH_PG_HOLDER_NAMES_SIZE + VOUCH_TEXT_SIZE];
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_select(
		connection,
		"WITH startup AS MATERIALIZED " STARTUP ","
		/* pg_blocking_pids knows nothing of the startup process. */
		" blocking AS MATERIALIZED (SELECT h.pid FROM startup"
		" JOIN pg_locks w ON w.pid = startup.pid AND NOT w.granted"
		" JOIN pg_locks h ON h.granted AND h.pid <> w.pid"
		" AND h.locktype = w.locktype"
		" AND h.database IS NOT DISTINCT FROM w.database"
		" AND h.relation IS NOT DISTINCT FROM w.relation"
		" AND h.classid IS NOT DISTINCT FROM w.classid"
		" AND h.objid IS NOT DISTINCT FROM w.objid),"
		" oldest AS MATERIALIZED (SELECT o.pid FROM pg_stat_activity o"
		" WHERE o.backend_type = 'client backend'"
		" AND o.pid <> pg_backend_pid() AND o.backend_xmin IS NOT NULL"
		" AND EXISTS (SELECT FROM startup)"
		" AND NOT EXISTS (SELECT FROM blocking)"
		" ORDER BY age(o.backend_xmin) DESC, o.xact_start LIMIT 1)"
		" SELECT " VOUCH_PG_HOLDER_NAMES
		", bool_or(pg_terminate_backend(a.pid)) FROM pg_stat_activity a"
		" WHERE a.backend_type = 'client backend' AND a.pid IN"
		" (SELECT pid FROM blocking UNION SELECT pid FROM oldest)",
		deadline, &result, error));
	(void)vouch__pg_value_text(result, 0, 0, who, sizeof(who));
	VOUCH_PRINT(text,
		    "P6-S3: the agent terminated the session of %s. The "
		    "session blocked WAL replay, which this standby must "
		    "finish before it can be promoted or follow a new "
		    "primary",
		    who);
	if (who[0] != '\0' && report)
		report(text);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_replay_conflict_end(PGconn *connection,
			      struct vouch_deadline deadline,
			      vouch_tell *report, struct vouch_error *error)
{
	const struct vouch_deadline end = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 3);
	struct polls polls = { 0 };
	int goes_on;
	VOUCH_PG_RESULT(result);

	/* Usually nothing is left to replay, which this cheap query shows. */
	VOUCH_TRY(vouch__pg_select(
		connection,
		"SELECT pg_last_wal_replay_lsn() >= pg_last_wal_receive_lsn()",
		deadline, &result, error));
	goes_on = vouch__pg_value_answer(result, 0, 0) != VOUCH_YES;
	while (goes_on && vouch__deadline_left_ms(end) > 0) {
		VOUCH_TRY(replay_check(connection, deadline, &polls, &goes_on,
				       error));
		if (polls.held_up >= GRACE_POLLS) {
			VOUCH_TRY(readers_end(connection, deadline, report,
					      error));
			polls.held_up = 0;
		}
		if (goes_on)
			(void)vouch__wait(end, PAUSE_MS);
	}
	return VOUCH_OK;
}
