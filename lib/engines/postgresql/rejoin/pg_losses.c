/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds what a stopped node loses when it is rewound or re-cloned,
 * and recreates its physical replication slots. */
#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/slot_state.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"

/* An unlogged table has an empty init fork; an index's is not empty. A diverged
 * node may have had rows that its last start has removed already. */
static int had_rows(char *init, int has_diverged)
{
	struct stat seen;

	if (stat(init, &seen) != 0 || seen.st_size != 0)
		return 0;
	init[strlen(init) - strlen("_init")] = '\0';
	return has_diverged || (stat(init, &seen) == 0 && seen.st_size > 0);
}

size_t vouch__pg_unlogged_count(const struct vouch_config *config,
				int has_diverged)
{
	char pattern[2 * VOUCH_PATH_SIZE + 64], *end = pattern;
	glob_t found = { 0 };
	size_t count = 0;

	for (const char *at = config->pgdata; *at != '\0'; at++) {
		if (strchr("*?[]{},\\", *at))
			*end++ = '\\';
		*end++ = *at;
	}
	strcpy(end, "/{base,pg_tblspc/*/*}/*/*_init");
	if (glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found) == 0)
		VOUCH_EACH (file, found.gl_pathv, found.gl_pathc)
			count += (size_t)had_rows(*file, has_diverged);
	globfree(&found);
	return count;
}

enum vouch_error_code vouch__pg_mount_check(const struct vouch_config *config,
					    const struct vouch_member *primary,
					    const char *name,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(quoted) = NULL;
	VOUCH_OWNED_TEXT(sql) = NULL;
	VOUCH_PG_CONNECTION(connection);
	VOUCH_PG_RESULT(result);

	VOUCH_TRY(vouch__pg_connect_member(config, primary, deadline,
					   &connection, error));
	quoted = PQescapeLiteral(connection, name, strlen(name));
	if (quoted &&
	    asprintf(&sql, "SELECT (pg_stat_file(%s, true)).isdir", quoted) < 0)
		sql = NULL;
	if (sql)
		VOUCH_TRY(vouch__pg_select(connection, sql, deadline, &result,
					   error));
	if (!result || vouch__pg_value_answer(result, 0, 0) != VOUCH_YES)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s/%s is a mount point, which pg_rewind would have to "
			"remove. Unmount it, or create a directory of that "
			"name on %s",
			config->pgdata, name, primary->name);
	return VOUCH_OK;
}

/* Returns why the slot is of no use already, or NULL. A state that cannot be
 * read proves nothing. */
static const char *uselessness_of(const struct vouch_config *config,
				  const char *name, uint64_t fork_lsn)
{
	union slot_file file;

	if (!vouch__pg_slot_read(config, name, &file))
		return NULL;
	if (file.state.persistency != SLOT_PERSISTENT)
		return "The slot is temporary.";
	if (file.state.invalidated != 0)
		return "The slot was already invalidated.";
	if (file.state.restart_lsn == 0)
		return "The slot retained no WAL.";
	if (file.state.restart_lsn > fork_lsn ||
	    file.state.confirmed_flush > fork_lsn)
		return "The slot's position is in the discarded WAL.";
	return NULL;
}

/* A name with a dot is a slot that is being created or dropped. */
static int is_users(const char *name)
{
	return !strchr(name, '.') && strcmp(name, VOUCH_PG_TURN_SLOT) != 0 &&
	       strcmp(name, "pg_conflict_detection") != 0 &&
	       !vouch__pg_slot_is_own(name);
}

static enum vouch_error_code slots_query(const struct vouch_config *config,
					 const struct vouch_member *primary,
					 struct vouch_deadline deadline,
					 PGresult **slots,
					 struct vouch_error *error)
{
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_member(config, primary, deadline,
					   &connection, error));
	return vouch__pg_select(
		connection,
		"SELECT slot_name FROM pg_catalog.pg_replication_slots",
		deadline, slots, error);
}

enum vouch_error_code vouch__pg_dropped_slots_list(
	const struct vouch_config *config, const struct vouch_member *primary,
	uint64_t fork_lsn, struct vouch_deadline deadline,
	struct vouch_inventory *slots, struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + 16];
	VOUCH_PG_RESULT(of_primary);

	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/pg_replslot", config->pgdata));
	VOUCH_EACH_ENTRY (entry, path) {
		const char *name = entry->d_name, *why;

		if (!is_users(name))
			continue;
		if (!of_primary)
			VOUCH_TRY(slots_query(config, primary, deadline,
					      &of_primary, error));
		why = uselessness_of(config, name, fork_lsn);
		for (int row = 0; !why && row < PQntuples(of_primary); row++)
			if (strcmp(PQgetvalue(of_primary, row, 0), name) == 0)
				why = "The primary has a slot of that name.";
		if (!vouch__inventory_add(slots, VOUCH_ITEM_SLOT, name, NULL,
					  why))
			return VOUCH_NO_MEMORY(error);
	}
	return VOUCH_OK;
}

/* --- Recreating physical slots --- */

/* Returns 0 if the version is unknown. */
static int major_of(const struct vouch_config *config)
{
	char text[16];

	return vouch__pg_text_read(config, "PG_VERSION", text, sizeof(text),
				   VOUCH_IGNORED) == VOUCH_OK
		       ? atoi(text)
		       : 0;
}

void vouch__pg_kept_slots_list(const struct vouch_config *config,
			       struct vouch_inventory *slots)
{
	char path[VOUCH_PATH_SIZE + 16], format[VOUCH_NAME_SIZE];
	const int major = major_of(config);
	union slot_file file;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_replslot");
	VOUCH_EACH_ENTRY (entry, path)
		if (major != 0 && is_users(entry->d_name) &&
		    vouch__pg_slot_read(config, entry->d_name, &file) &&
		    file.state.database == 0 &&
		    file.state.persistency == SLOT_PERSISTENT &&
		    VOUCH_FITS(format, "%d %u %u", major, file.state.version,
			       file.state.length))
			vouch__inventory_add(slots, VOUCH_ITEM_SLOT,
					     entry->d_name, format, NULL);
}

enum vouch_error_code vouch__pg_slot_restore(const struct vouch_config *config,
					     const char *name,
					     const char *format,
					     struct vouch_error *error)
{
	union slot_file file = { .bytes = { 0 } };
	struct slot_state *state = &file.state;
	char directory[PATH_MAX], path[PATH_MAX];
	int major, fd, is_written;
	size_t size;

	if (sscanf(format, "%d %u %u", &major, &state->version,
		   &state->length) != 3 ||
	    major != major_of(config) ||
	    state->length > SLOT_ROOM - SLOT_HEADER_SIZE)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_BUILD(state->name, error, "%s", name));
	state->magic = SLOT_MAGIC;
	state->checksum = vouch__pg_slot_checksum(&file);
	size = SLOT_HEADER_SIZE + state->length;
	VOUCH_TRY(VOUCH_BUILD(directory, error, "%s/pg_replslot/%s",
			      config->pgdata, name));
	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/state", directory));
	VOUCH_TRY(vouch__path_make(directory, 0700, error));
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC,
		  0600);
	is_written = fd >= 0 && write(fd, file.bytes, size) == (ssize_t)size;
	if (fd < 0 || close(fd) != 0 || !is_written)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not write %s: %m", path);
	return VOUCH_OK;
}
