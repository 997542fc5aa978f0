/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What vouch rejoin keeps of the node's own data directory, and which losses
 * its plan names. The server is stopped, so everything is read from files. */
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <sys/stat.h>

#include "commands/rejoin/rejoin_run.h"
#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/replication/replication.h"

/* --- files ---------------------------------------------------------------- */

/* Returns true if the configuration names that entry, or a file below it. */
static int is_named(const struct rejoin_run *it, const char *path)
{
	VOUCH_EACH_ITEM (file, &it->impact.before, VOUCH_ITEM_FILE)
		if (vouch__path_below(file->name, path))
			return 1;
	return 0;
}

/* A directory that the configuration does not name may be an extension's data,
 * which must match the primary's. */
static void entry_take(struct rejoin_run *it, const char *name)
{
	char path[PATH_MAX], ownership[VOUCH_OWNERSHIP_SIZE];
	struct stat seen;
	int is_readable;

	if (!vouch__path_resolve(it->config->pgdata, name, path) ||
	    layout_is_data(name) || strcmp(name, "pg_stat_tmp") == 0 ||
	    lstat(path, &seen) != 0 || S_ISLNK(seen.st_mode))
		return;
	vouch__ownership_read(path, ownership);
	is_readable = faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) == 0;
	if (is_named(it, path) || (is_readable && !S_ISDIR(seen.st_mode)) ||
	    strcmp(name, "log") == 0 || strcmp(name, "pg_log") == 0) {
		vouch__inventory_add(&it->layout, VOUCH_ITEM_FILE, name,
				     ownership, LAYOUT_OWN);
	} else if (is_readable) {
		vouch__inventory_add(&it->layout, VOUCH_ITEM_FILE, name,
				     ownership, LAYOUT_EXTRA);
		impact_changes(
			&it->impact, VOUCH_ITEM_FILE, path,
			"%s is kept. If %s has a different directory of that "
			"name, this node's is renamed to %s" VOUCH_BEFORE ".",
			path, rejoin_primary(it)->name, name);
	} else {
		impact_destroys(
			&it->impact, VOUCH_ITEM_FILE, path,
			"User %s cannot read %s, so vouch cannot keep it. Make "
			"it readable, or move it out of the data directory.",
			it->config->system_user, path);
	}
}

static void links_take(struct rejoin_run *it)
{
	VOUCH_EACH_ITEM (link, &it->impact.before, VOUCH_ITEM_LINK) {
		/* The engine keeps the tablespaces that the primary still has.
		 */
		if (vouch__path_below(link->name, "pg_tblspc"))
			impact_expects(&it->impact, link->kind, link->name);
		else if (!layout_is_data(link->name) ||
			 !strcmp(link->name, "pg_wal"))
			vouch__inventory_add(&it->layout, link->kind,
					     link->name, link->value, NULL);
		else
			impact_changes(
				&it->impact, link->kind, link->name,
				"%s may no longer be a symbolic link to %s.",
				link->name, link->value);
	}
}

/* A saved directory loses the owners of its files, unless they are listed. */
static void files_take(struct rejoin_run *it)
{
	VOUCH_EACH_ITEM (file, &it->impact.before, VOUCH_ITEM_FILE) {
		const char *inner =
			vouch__path_below(file->name, it->config->pgdata);

		if (inner && strcmp(file->value, VOUCH_MISSING) == 0)
			impact_expects(&it->impact, file->kind, file->name);
		else if (inner && strchr(inner, '/'))
			vouch__inventory_add(&it->layout, file->kind, inner,
					     file->value, LAYOUT_OWNERSHIP);
	}
}

static void layout_choose(struct rejoin_run *it)
{
	VOUCH_EACH_ITEM (mode, &it->impact.before, VOUCH_ITEM_DIRECTORY)
		vouch__inventory_add(&it->layout, mode->kind, mode->name,
				     mode->value, NULL);
	links_take(it);
	VOUCH_EACH_ENTRY (entry, it->config->pgdata)
		entry_take(it, entry->d_name);
	files_take(it);
}

/* An unlogged table has an empty init fork; an index's is not empty. A diverged
 * node may have had rows that its last start has removed already. */
static int had_rows(const struct rejoin_run *it, char *init)
{
	struct stat seen;

	if (stat(init, &seen) != 0 || seen.st_size != 0)
		return 0;
	init[strlen(init) - strlen("_init")] = '\0';
	return it->plan.kind == VOUCH_REJOIN_FORKED ||
	       (stat(init, &seen) == 0 && seen.st_size > 0);
}

static void unlogged_name(struct rejoin_run *it)
{
	char pattern[2 * VOUCH_PATH_SIZE + 64], *end = pattern;
	glob_t found = { 0 };
	size_t count = 0;

	for (const char *at = it->config->pgdata; *at != '\0'; at++) {
		if (strchr("*?[]{},\\", *at))
			*end++ = '\\';
		*end++ = *at;
	}
	strcpy(end, "/{base,pg_tblspc/*/*}/*/*_init");
	if (glob(pattern, GLOB_BRACE | GLOB_NOSORT, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			count += (size_t)had_rows(it, found.gl_pathv[i]);
	globfree(&found);
	if (count > 0)
		impact_changes(&it->impact, VOUCH_ITEM_UNLOGGED, NULL,
			       "Any rows that this node had in %zu unlogged "
			       "table%s are lost. Those rows were never "
			       "replicated, and %s has its own rows.",
			       count, count == 1 ? "" : "s",
			       rejoin_primary(it)->name);
}

/* pg_rewind removes a directory that the primary lacks, and fails halfway if
 * that is a mount point. */
static enum vouch_error_code mount_check(struct rejoin_run *it,
					 const char *name)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(REJOIN_QUERY_MS);
	const struct vouch_config *config = it->config;
	char *quoted = NULL, *sql = NULL;
	PGconn *connection = NULL;
	PGresult *result = NULL;
	enum vouch_error_code code = vouch__pg_connect_member(
		config, rejoin_primary(it), deadline, &connection, &it->error);

	if (code == VOUCH_OK)
		quoted = PQescapeLiteral(connection, name, strlen(name));
	if (quoted && asprintf(&sql, "SELECT (pg_stat_file(%s, true)).isdir",
			       quoted) >= 0) {
		code = vouch__pg_select(connection, sql, deadline, &result,
					&it->error);
		free(sql);
	}
	if (code == VOUCH_OK &&
	    (!result || vouch__pg_value_answer(result, 0, 0) != VOUCH_YES))
		code = vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"%s/%s is a mount point, which pg_rewind would have to "
			"remove. Unmount it, or create a directory of that "
			"name on %s",
			config->pgdata, name, rejoin_primary(it)->name);
	PQclear(result);
	PQfreemem(quoted);
	PQfinish(connection);
	return code;
}

/* --- replication slots, which pg_rewind and a base backup both drop ------- */

/* The beginning of pg_replslot/NAME/state, in PostgreSQL 14 and later. */
struct slot_state {
	uint32_t magic, checksum, version, length;
	char name[64];
	uint32_t database, persistency, xmin, catalog_xmin;
	uint64_t restart_lsn;
	/* Up to 15 this is a WAL position of 64 bits; not 0 either way. */
	uint32_t invalidated, invalidated_rest;
	uint64_t confirmed_flush;
};

enum { SLOT_MAGIC = 0x1051CA1, PERSISTENT = 0 };

/* Returns why the slot is of no use already, or NULL. A state that cannot be
 * read proves nothing. */
static const char *uselessness_of(const struct rejoin_run *it, const char *name)
{
	char path[NAME_MAX + 32];
	struct slot_state state;
	size_t length;

	if (!VOUCH_FITS(path, "pg_replslot/%s/state", name) ||
	    vouch__pg_file_read(it->config, path, &state, sizeof(state),
				&length, VOUCH_IGNORED) != VOUCH_OK ||
	    length != sizeof(state) || state.magic != SLOT_MAGIC)
		return NULL;
	if (state.persistency != PERSISTENT)
		return "The slot is temporary.";
	if (state.invalidated != 0)
		return "The slot was already invalidated.";
	if (it->plan.kind == VOUCH_REJOIN_FORKED &&
	    (state.restart_lsn > it->plan.fork_lsn ||
	     state.confirmed_flush > it->plan.fork_lsn))
		return "The slot's position is in the discarded WAL.";
	return NULL;
}

static enum vouch_error_code primary_ask(struct rejoin_run *it,
					 PGresult **slots)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(REJOIN_QUERY_MS);
	VOUCH_PG_CONNECTION(connection);

	VOUCH_TRY(vouch__pg_connect_member(it->config, rejoin_primary(it),
					   deadline, &connection, &it->error));
	return vouch__pg_select(
		connection,
		"SELECT slot_name FROM pg_catalog.pg_replication_slots",
		deadline, slots, &it->error);
}

static void slot_name(struct rejoin_run *it, const char *name,
		      const PGresult *of_primary)
{
	const char *why = uselessness_of(it, name);

	for (int row = 0; !why && row < PQntuples(of_primary); row++)
		if (strcmp(PQgetvalue(of_primary, row, 0), name) == 0)
			why = "The primary has a slot of that name.";
	if (why)
		impact_changes(&it->impact, VOUCH_ITEM_SLOT, name,
			       "Replication slot %s is dropped on %s. %s", name,
			       it->config->node, why);
	else
		impact_destroys(
			&it->impact, VOUCH_ITEM_SLOT, name,
			"Replication slot %s is dropped on %s, and %s has "
			"no such slot. Its consumer loses its position.",
			name, it->config->node, rejoin_primary(it)->name);
}

/* A name with a dot is a slot that is being created or dropped. */
static int is_users(const char *name)
{
	return !strchr(name, '.') && strcmp(name, VOUCH_PG_TURN_SLOT) != 0 &&
	       strcmp(name, "pg_conflict_detection") != 0 &&
	       !vouch__starts_with(name, VOUCH_PG_SLOT_PREFIX);
}

static enum vouch_error_code slots_name(struct rejoin_run *it)
{
	char path[VOUCH_PATH_SIZE + 16];
	VOUCH_PG_RESULT(of_primary);

	VOUCH_TRY(VOUCH_BUILD(path, &it->error, "%s/pg_replslot",
			      it->config->pgdata));
	VOUCH_EACH_ENTRY (entry, path) {
		if (!is_users(entry->d_name))
			continue;
		if (!of_primary)
			VOUCH_TRY(primary_ask(it, &of_primary));
		slot_name(it, entry->d_name, of_primary);
	}
	return VOUCH_OK;
}

/* --- the impact ----------------------------------------------------------- */

enum vouch_error_code rejoin_impact_name(struct rejoin_run *it)
{
	enum vouch_error_code code;

	impact_free(&it->impact);
	vouch__inventory_free(&it->layout);
	/* The interrupted run has saved the layout, and named the losses. */
	if (it->facts.cut_off != VOUCH_NO)
		return VOUCH_OK;
	code = vouch__inventory_take_files(it->config, &it->impact.before,
					   &it->error);
	VOUCH_EACH_ITEM (mount, &it->impact.before, VOUCH_ITEM_MOUNT)
		if (code == VOUCH_OK && it->rewind)
			code = mount_check(it, mount->name);
	if (code != VOUCH_OK)
		return code;
	if (rejoin_gives_up_copy(it))
		impact_warns(
			&it->impact,
			"There is no room for both the old and the new data "
			"directory: %s. So vouch overwrites the old one. If %s "
			"fails meanwhile, %s has %s.",
			it->lack, rejoin_primary(it)->name, it->config->node,
			it->options->keep ? "only the copy that --keep makes"
					  : "no usable copy of the database");
	layout_choose(it);
	unlogged_name(it);
	return slots_name(it);
}

enum vouch_error_code rejoin_impact_verify(void *state)
{
	struct rejoin_run *it = state;
	struct vouch_inventory after = { 0 };
	enum vouch_error_code code =
		vouch__inventory_take_files(it->config, &after, &it->error);

	if (code == VOUCH_OK)
		code = impact_compare(it->call, &it->impact, &after,
				      &it->error);
	vouch__inventory_free(&after);
	return code;
}
