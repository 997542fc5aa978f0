/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file tries a node's configuration on an empty cluster of the new
 * version. The start proves the settings, pg_hba.conf, the certificates and the
 * preloaded libraries. Statements prove what the old catalogs need.
 */
#include "engines/postgresql/admin/upgrade_settings.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"

/* Each row has the columns subject, statement and advice. */

/* clang-format off */
/* ALTER ROLE checks a value as the restore will: the objects that the value
 * names need not exist yet. */
#define SETTINGS_OF(owners) \
	"SELECT format('the setting %s of %s', name, owner)," \
	" format('ALTER ROLE vouch_trial SET %I TO %L', name," \
	"  substr(entry, length(name) + 2))," \
	" format('To remove the setting, run in database %I: ALTER %s RESET %s'," \
	"  current_database(), owner, name)" \
	" FROM (" owners ") o(owner, entries), unnest(entries) entry," \
	" split_part(entry, '=', 1) name"

static const char of_database[] = SETTINGS_OF(
	"SELECT 'ROUTINE ' || oid::regprocedure, proconfig FROM pg_proc"
	" WHERE oid >= 16384 AND proconfig IS NOT NULL")

	/* 15.20 gives every new column an option that 18.6 does not know. */
	" UNION ALL SELECT format('the column option %s', name),"
	" format('ALTER TABLE pg_temp.vouch_trial ALTER a SET (%I = %L)', name,"
	"  min(substr(entry, length(name) + 2))),"
	" 'Install the latest minor release of the new version on every node'"
	" FROM pg_attribute, unnest(attoptions) entry,"
	" split_part(entry, '=', 1) name"
	" WHERE attrelid >= 16384 AND NOT attisdropped GROUP BY name";

static const char of_cluster[] = SETTINGS_OF(
	"SELECT coalesce(nullif(concat_ws(' IN ', 'ROLE ' || quote_ident(rolname),"
	"  'DATABASE ' || quote_ident(datname)), ''), 'ROLE ALL'), setconfig"
	" FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase"
	" LEFT JOIN pg_roles r ON r.oid = setrole")

	/* Only a subscription may create an origin whose name begins with pg_. */
	" UNION ALL SELECT format('the replication origin %s', left(roname, 63)),"
	" format('SELECT pg_replication_origin_create(%L)' || CASE"
	"  WHEN local_id IS NULL THEN '' ELSE"
	"  '; SELECT pg_replication_origin_advance(%1$L, ''0/1'')' END,"
	"  regexp_replace(roname, '^pg_', 'vouch_trial_')),"
	" 'Drop that origin, or raise max_replication_slots'"
	" FROM pg_replication_origin"
	" LEFT JOIN pg_replication_origin_status ON local_id = roident"

	" UNION ALL SELECT format('the replication slot %s', slot_name),"
	" format(CASE slot_type WHEN 'logical'"
	"  THEN 'SELECT pg_create_logical_replication_slot(%L, %L)'"
	"  ELSE 'SELECT pg_create_physical_replication_slot(%L)' END,"
	"  slot_name, plugin),"
	" format('Change the configuration, or run:"
	" SELECT pg_drop_replication_slot(%L)', slot_name)"
	VOUCH_PG_FROM_CARRIED_SLOTS;
/* clang-format on */

/* The old server still has the memory, the log files and the PID file. */
static const char *const beside_old[] = {
	"--shared_buffers=16MB",
	"--huge_pages=off",
	"--archive_mode=off",
	"--logging_collector=off",
	"--log_destination=stderr",
	"--log_min_messages=warning",
	"--external_pid_file=trial.pid",
	"--lc_messages=C",
	NULL,
};

struct trial {
	const struct vouch_upgrade_job *job;
	struct vouch_inventory needs;
};

static enum vouch_error_code needs_try(const struct vouch_config *isolated,
				       void *data, struct vouch_error *error)
{
	const struct trial *it = data;
	const struct vouch_upgrade_job *job = it->job;
	struct vouch_error why;
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_role(isolated, "template1",
					 job->needs.superuser, job->deadline,
					 &connection, error));
	/* The value of a setting may be a secret, so no statement is logged. */
	VOUCH_TRY(vouch__pg_commands(
		connection,
		VOUCH_LIST("SET log_min_messages = panic",
			   "SET default_transaction_read_only = off",
			   "SET synchronous_commit = off",
			   "CREATE TEMPORARY TABLE vouch_trial (a int)",
			   "CREATE ROLE vouch_trial"),
		job->deadline, error));
	VOUCH_EACH (need, it->needs.items, it->needs.count)
		if (vouch__pg_command(connection, need->value, job->deadline,
				      &why) != VOUCH_OK)
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"PostgreSQL %u rejects %.110s: %.160s. %s",
				job->needs.to_major, need->name, why.text,
				need->detail);
	return VOUCH_OK;
}

/* A fatal error about a configuration file only names that file. The message
 * before it has the setting or the line. Other errors leave `cause` alone. */
static void cause_read(int log, off_t from, char cause[VOUCH_TEXT_SIZE])
{
	char text[16384];
	const ssize_t got = pread(log, text, sizeof(text) - 1, from);
	char *rest = text, *line, *at;
	const char *message = "", *context = "";

	text[got > 0 ? got : 0] = '\0';
	while ((line = strsep(&rest, "\n")) && !strstr(line, "FATAL:  ")) {
		if ((at = strstr(line, "LOG:  ")) != NULL) {
			message = at + strlen("LOG:  ");
			context = "";
		} else if ((at = strstr(line, "CONTEXT:  ")) != NULL) {
			context = at + strlen("CONTEXT: ");
		}
	}
	if (!line ||
	    (!context[0] && !vouch__ends_with(line, "contains errors")))
		return;
	if (!context[0] && !strstr(message, " in file "))
		context = strstr(line, "FATAL:  ") + strlen("FATAL: ");
	(void)snprintf(cause, VOUCH_TEXT_SIZE, "%s%s%s", message,
		       context[0] ? ":" : "", context);
}

static enum vouch_error_code server_try(struct trial *it,
					const struct vouch_config *draft,
					struct vouch_error *error)
{
	VOUCH_OWNED_FD(log) =
		vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, draft, error);
	const struct vouch_upgrade_job *job = it->job;
	char cause[VOUCH_TEXT_SIZE];
	enum vouch_error_code code;
	off_t from;

	if (log < 0)
		return VOUCH_E_IO;
	from = lseek(log, 0, SEEK_END);
	code = vouch__pg_isolated_run(draft, beside_old, VOUCH_WAL_WAITS,
				      job->deadline, needs_try, it, error);
	if (code == VOUCH_OK || code == VOUCH_E_STATE)
		return code;
	VOUCH_PRINT(cause, "%.255s", error->text);
	cause_read(log, from, cause);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"PostgreSQL %u does not work with a copy of the "
		"configuration on %s: %s. Fix that in the "
		"configuration of PostgreSQL %u",
		job->needs.to_major, draft->node, cause, job->needs.from_major);
}

enum vouch_error_code
vouch__pg_upgrade_trial_run(const struct vouch_upgrade_job *job,
			    const struct vouch_config *draft, int is_primary,
			    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, apart);
	struct trial it = { .job = job };
	enum vouch_error_code code = VOUCH_OK;
	char port[VOUCH_PATH_SIZE];

	/* The conversion restarts the old version, and reads its limits. */
	if (vouch__pg_configured_ask(&job->from, "port", job->deadline, port,
				     error) != VOUCH_OK)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"PostgreSQL %u on %s could not read its own "
			"configuration files. To see the errors, run there: "
			"SELECT * FROM pg_file_settings WHERE error IS NOT "
			"NULL",
			job->needs.from_major, draft->node);
	/* The name keeps this server out of the running one's log and scope. */
	*apart = *draft;
	VOUCH_PRINT(apart->name, "%.50s-upgrade", draft->name);
	if (is_primary)
		code = vouch__pg_carry_query(&job->from, of_database,
					     of_cluster, job->deadline,
					     &it.needs, error);
	if (code == VOUCH_OK)
		code = server_try(&it, apart, error);
	vouch__inventory_free(&it.needs);
	return code;
}
