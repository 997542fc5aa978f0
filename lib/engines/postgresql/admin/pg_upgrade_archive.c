/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The new cluster has none of the old WAL, and the old data directory will be
 * removed. So the old version archives all its WAL before the conversion. */
#include "common/file_system.h"
#include "engines/postgresql/admin/upgrade.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"

/* An archiver retries a failed file after a minute. */
enum { PAUSE_MS = 200, STALL_MS = 90000, FAILURES_MAX = 3 };
enum { OLDEST, NEWEST, COUNT, FAILURES };

static const char backlog[] =
	"SELECT min(file), max(file), count(*),"
	" (SELECT failed_count FROM pg_stat_archiver)"
	" FROM pg_ls_archive_statusdir(), left(name COLLATE \"C\", -6) file"
	" WHERE name LIKE '%.ready' AND ($1 = '' OR file <= $1)"
	" AND current_setting('archive_mode') <> 'off'";

static enum vouch_error_code refuse(const struct vouch_config *config,
				    const PGresult *waiting,
				    struct vouch_error *error)
{
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s cannot archive the WAL file %s (files waiting: %s), and "
		"an upgrade would leave that WAL out of the archive. Fix "
		"archive_command or archive_library. The server log has the "
		"cause",
		config->node, PQgetvalue(waiting, 0, OLDEST),
		PQgetvalue(waiting, 0, COUNT));
}

enum vouch_error_code
vouch__pg_upgrade_archiver_await(const struct vouch_config *config,
				 struct vouch_deadline deadline,
				 struct vouch_error *error)
{
	struct vouch_deadline patience = deadline;
	uint64_t fewest = UINT64_MAX, earlier = 0, count, failures;
	char last[VOUCH_NAME_SIZE] = "";
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_local(config, deadline, &connection, NULL,
					  error));
	for (;;) {
		VOUCH_PG_RESULT(result);

		VOUCH_TRY(vouch__pg_query(connection, backlog, VOUCH_LIST(last),
					  1, deadline, &result, NULL, error));
		if (!vouch__pg_value_u64(result, 0, COUNT, &count) ||
		    !vouch__pg_value_u64(result, 0, FAILURES, &failures) ||
		    !vouch__pg_value_text(result, 0, NEWEST, last,
					  sizeof(last)))
			return vouch__error_set(
				error, VOUCH_E_MALFORMED,
				"could not read the state of the archiver");
		if (count == 0)
			return VOUCH_OK;
		if (count < fewest) {
			fewest = count;
			earlier = failures;
			patience = vouch__deadline_within(deadline, STALL_MS);
		}
		if (failures >= earlier + FAILURES_MAX ||
		    !vouch__wait(patience, PAUSE_MS))
			return refuse(config, result, error);
	}
}

static enum vouch_error_code rest_await(const struct vouch_config *isolated,
					void *deadline,
					struct vouch_error *error)
{
	return vouch__pg_upgrade_archiver_await(
		isolated, *(struct vouch_deadline *)deadline, error);
}

static int may_have_backlog(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 32];

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal/archive_status");
	VOUCH_EACH_ENTRY (entry, path)
		if (vouch__ends_with(entry->d_name, ".ready"))
			return 1;
	return eaccess(path, R_OK) != 0;
}

enum vouch_error_code
vouch__pg_upgrade_archive_complete(const struct vouch_upgrade_job *job,
				   const char *const *settings,
				   struct vouch_error *error)
{
	struct vouch_deadline deadline = job->deadline;

	if (!may_have_backlog(&job->from))
		return VOUCH_OK;
	if (job->report)
		job->report("archiving the rest of the old version's WAL");
	return vouch__pg_isolated_run(&job->from, settings,
				      VOUCH_WAL_IS_ARCHIVED, deadline,
				      rest_await, &deadline, error);
}
