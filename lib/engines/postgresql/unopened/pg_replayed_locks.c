/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds out whether a standby has replayed a lock on a catalog. The
 * server or the title of its process must show the lock, because a server that
 * only does not answer may hang. A temporary file keeps the result, so that the
 * other steps of an action need not wait for the lock again.
 */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/unopened/unopened.h"

#define NOTE "/" VOUCH_PG_TEMPORARY "/pgsql_tmp.vouch-locked"
#define REQUESTED "/" VOUCH_PG_TEMPORARY "/pgsql_tmp.vouch-contract"

enum { PATH_SIZE = VOUCH_PATH_SIZE + sizeof(REQUESTED), FRESH_MS = 1000 };

/* A lock that this session can pass may block the other members' queries. None
 * of them reads pg_largeobject or its index, whose rewrite can take hours. */
static const char question[] =
	"SELECT FROM pg_lock_status() WHERE mode = 'AccessExclusiveLock'"
	" AND relation < 16384::oid AND relation <> ALL ('{2613,2683}')"
	" AND database IN (0::oid, (SELECT oid FROM pg_database"
	"  WHERE datname = current_database())) LIMIT 1";

int vouch__pg_is_hot_standby(const struct vouch_config *config)
{
	struct vouch_pg_control control;

	return vouch__pg_status_read(config) == VOUCH_PG_STATUS_READY &&
	       vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       control.state == VOUCH_PG_IN_ARCHIVE_RECOVERY;
}

int vouch__pg_is_locked(const struct vouch_config *config)
{
	return vouch__pg_file_exists(config, &NOTE[1]) &&
	       vouch__pg_is_hot_standby(config);
}

static int file_touch(const struct vouch_config *config, const char *name)
{
	char path[PATH_SIZE];
	VOUCH_OWNED_FD(fd) = -1;
	const mode_t mode = vouch__pg_temporary_prepare(config);

	if (mode == 0 || !VOUCH_FITS(path, "%s%s", config->pgdata, name))
		return 0;
	fd = open(path,
		  O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC,
		  mode);
	return fd >= 0 && fchmod(fd, mode) == 0 && futimens(fd, NULL) == 0;
}

int vouch__pg_lock_note(const struct vouch_config *config)
{
	return vouch__pg_is_hot_standby(config) && file_touch(config, NOTE);
}

int vouch__pg_request_note(const struct vouch_config *config)
{
	return !vouch__pg_is_hot_standby(config) ||
	       file_touch(config, REQUESTED);
}

int vouch__pg_keeps_first_contract(const struct vouch_config *config)
{
	return vouch__pg_is_starting(config) ||
	       (vouch__pg_is_locked(config) &&
		vouch__pg_file_is_missing(config, &REQUESTED[1]));
}

static int is_fresh(const char *path)
{
	struct timespec now;
	struct stat note;

	return lstat(path, &note) == 0 &&
	       clock_gettime(CLOCK_REALTIME, &now) == 0 &&
	       llabs((long long)(now.tv_sec - note.st_mtim.tv_sec) * 1000 +
		     (now.tv_nsec - note.st_mtim.tv_nsec) / 1000000) < FRESH_MS;
}

static int lock_is_shown(const struct vouch_config *config,
			 struct vouch_deadline deadline)
{
	char state[VOUCH_PG_STATE_SIZE] = "";
	VOUCH_PG_POOLED(connection, config, NULL);
	VOUCH_PG_RESULT(result);

	if (vouch__pg_ask_local(config, deadline, &connection, state,
				VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__pg_query(connection, question, NULL, 0, deadline, &result,
			    state, VOUCH_IGNORED) == VOUCH_OK)
		return PQntuples(result) > 0;
	return strcmp(state, "55P03") == 0;
}

int vouch__pg_lock_check(const struct vouch_config *config,
			 struct vouch_deadline deadline)
{
	char path[PATH_SIZE];

	VOUCH_PG_JOIN(path, config->pgdata, NOTE);
	if (vouch__pg_is_hot_standby(config) &&
	    (is_fresh(path) ||
	     (lock_is_shown(config, deadline) && vouch__pg_lock_note(config))))
		return 1;
	(void)unlink(path);
	return 0;
}
