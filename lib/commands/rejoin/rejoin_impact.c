/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What vouch rejoin keeps of the node's own data directory, and which losses
 * its plan names. The server is stopped, so everything is read from files. */
#include <fnmatch.h>

#include "commands/rejoin/rejoin_run.h"
#include "common/file_system.h"
#include "common/os/paths.h"
#include "engines/postgresql/files/draft.h"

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
 * which must match the primary's. So may a file among PostgreSQL's data files.
 */
static void entry_take(struct rejoin_run *it, const char *name)
{
	char path[PATH_MAX], ownership[VOUCH_OWNERSHIP_SIZE];
	const int is_among_data =
		strchr(name, '/') && !vouch__path_below(name, "pg_wal");
	mode_t mode;
	int is_readable;

	if (!vouch__path_resolve(it->config->pgdata, name, path))
		return;
	mode = vouch__link_mode(path);
	if (mode == 0 || S_ISLNK(mode))
		return;
	it->admin->ownership_read(path, ownership);
	is_readable = vouch__path_access(path, R_OK) == 0;
	if (is_named(it, path) ||
	    (is_readable && !S_ISDIR(mode) && !is_among_data) ||
	    strcmp(name, "log") == 0 || strcmp(name, "pg_log") == 0) {
		vouch__inventory_add(&it->layout, VOUCH_ITEM_FILE, name,
				     ownership, LAYOUT_OWN);
	} else if (is_readable) {
		vouch__inventory_add(&it->layout, VOUCH_ITEM_FILE, name,
				     ownership, LAYOUT_EXTRA);
		impact_changes(
			&it->impact, VOUCH_ITEM_FILE, path,
			"%s is kept. If %s has a different entry of that "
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

/* A separate WAL directory loses only the entries that resemble WAL. */
static int stays_in_place(const struct rejoin_run *it, const char *name)
{
	const char *entry = vouch__path_below(name, "pg_wal");

	return entry && it->places.log[0] != '\0' &&
	       fnmatch("@(" VOUCH_PG_WAL_ENTRIES ")", entry,
		       FNM_EXTMATCH | FNM_LEADING_DIR) != 0;
}

/* `directory` is a path within the data directory, or "". */
/* NOLINTNEXTLINE(misc-no-recursion): the known directories have two levels */
static void entries_take(struct rejoin_run *it, const char *directory)
{
	char path[PATH_MAX], name[PATH_MAX];

	if (!VOUCH_FITS(path, "%s/%s", it->config->pgdata, directory))
		return;
	VOUCH_EACH_ENTRY (entry, path) {
		if (!VOUCH_FITS(name, "%s%s%s", directory,
				directory[0] ? "/" : "", entry->d_name))
			continue;
		if (vouch__pg_knows_entries(name))
			entries_take(it, name);
		else if (directory[0]
				 ? vouch__pg_is_foreign(name) &&
					   !stays_in_place(it, name)
				 : !layout_is_data(name) &&
					   strcmp(name, "pg_stat_tmp") != 0)
			entry_take(it, name);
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

/* Root restores only some owners from the state directory (ownership.h). */
static void owner_name(struct rejoin_run *it, const struct vouch_item *item)
{
	const char *user = it->config->system_user;
	char others[4 * VOUCH_NAME_SIZE];

	VOUCH_PRINT(others, "!(@(root|%s):%s|root:root) [0-7]*", user, user);
	if (fnmatch(others, item->value, FNM_EXTMATCH) == 0)
		impact_changes(&it->impact, item->kind, item->name,
			       "'%s' keeps %s only if the owner is root or %s, "
			       "and %s is in the group.",
			       item->name, item->value, user, user);
}

/* A saved directory loses the owners of its files, unless they are listed. */
static void files_take(struct rejoin_run *it)
{
	VOUCH_EACH_ITEM (file, &it->impact.before, VOUCH_ITEM_FILE) {
		const char *inner =
			vouch__path_below(file->name, it->config->pgdata);

		if (inner)
			owner_name(it, file);
		if (inner && strcmp(file->value, VOUCH_MISSING) == 0)
			impact_expects(&it->impact, file->kind, file->name);
		else if (inner && strchr(inner, '/'))
			vouch__inventory_add(&it->layout, file->kind, inner,
					     file->value, LAYOUT_OWNERSHIP);
	}
}

static void layout_choose(struct rejoin_run *it)
{
	VOUCH_EACH_ITEM (mode, &it->impact.before, VOUCH_ITEM_DIRECTORY) {
		owner_name(it, mode);
		vouch__inventory_add(&it->layout, mode->kind, mode->name,
				     mode->value, NULL);
	}
	links_take(it);
	entries_take(it, "");
	files_take(it);
	it->admin->kept_slots_list(it->config, &it->layout);
}

static void unlogged_name(struct rejoin_run *it)
{
	const size_t count = it->admin->unlogged_count(
		it->config, it->plan.kind == VOUCH_REJOIN_FORKED);

	if (count > 0)
		impact_changes(&it->impact, VOUCH_ITEM_UNLOGGED, NULL,
			       "Any rows that this node had in %zu unlogged "
			       "table%s are lost. Those rows were never "
			       "replicated, and %s has its own rows.",
			       count, count == 1 ? "" : "s",
			       rejoin_primary(it)->name);
}

/* --- replication slots, which pg_rewind and a base backup both drop ------- */

static void slot_name(struct rejoin_run *it, const char *name, const char *why)
{
	const char *fate =
		vouch__inventory_find(&it->layout, VOUCH_ITEM_SLOT, name)
			? "recreated without its WAL"
			: "dropped";

	if (why[0] != '\0')
		impact_changes(&it->impact, VOUCH_ITEM_SLOT, name,
			       "Replication slot %s is %s on %s. %s", name,
			       fate, it->config->node, why);
	else
		impact_destroys(
			&it->impact, VOUCH_ITEM_SLOT, name,
			"Replication slot %s is %s on %s, and %s has "
			"no such slot. Its consumer loses its position.",
			name, fate, it->config->node, rejoin_primary(it)->name);
}

static enum vouch_error_code slots_name(struct rejoin_run *it)
{
	const uint64_t fork_lsn = it->plan.kind == VOUCH_REJOIN_FORKED
					  ? it->plan.fork_lsn
					  : UINT64_MAX;
	VOUCH_INVENTORY(slots);
	const enum vouch_error_code code = it->admin->dropped_slots_list(
		it->config, rejoin_primary(it), fork_lsn,
		vouch__deadline_in(REJOIN_QUERY_MS), &slots, &it->error);

	VOUCH_EACH_ITEM (slot, &slots, VOUCH_ITEM_SLOT)
		slot_name(it, slot->name, slot->detail);
	return code;
}

/* --- unarchived WAL ------------------------------------------------------- */

/* The journal needs room in the state directory too. */
enum { STATE_RESERVE_BYTES = 64 << 20 };

static enum vouch_error_code last_copies(struct rejoin_run *it, int saves,
					 uint64_t *bytes)
{
	return it->admin->last_copies(
		VOUCH_FILES(it->config, it->work, &it->error),
		rejoin_primary(it),
		it->plan.kind == VOUCH_REJOIN_FORKED ? it->plan.fork_lsn
						     : UINT64_MAX,
		saves, bytes);
}

static enum vouch_error_code unarchived_name(struct rejoin_run *it)
{
	const char *directory = it->config->state_dir;
	uint64_t bytes;

	VOUCH_TRY(last_copies(it, 0, &bytes));
	it->discards_wal = bytes > 0 && vouch__path_room(directory) <
						bytes + STATE_RESERVE_BYTES;
	if (it->discards_wal)
		impact_destroys(
			&it->impact, VOUCH_ITEM_UNARCHIVED, NULL,
			"%" PRIu64
			" MB of WAL that the archive lacks are removed, "
			"because %s has no room for them. Free some space "
			"there, or take a new base backup afterwards.",
			bytes >> 20, directory);
	else if (bytes > 0)
		impact_changes(&it->impact, VOUCH_ITEM_UNARCHIVED, NULL,
			       "%" PRIu64
			       " MB of WAL that the archive lacks are kept. %s "
			       "archives them after the rejoin.",
			       bytes >> 20, rejoin_primary(it)->name);
	return VOUCH_OK;
}

enum vouch_error_code rejoin_unarchived_save(struct rejoin_run *it)
{
	uint64_t bytes;

	return it->discards_wal ? VOUCH_OK : last_copies(it, 1, &bytes);
}

/* --- the impact ----------------------------------------------------------- */

enum vouch_error_code rejoin_impact_name(struct rejoin_run *it)
{
	impact_free(&it->impact);
	vouch__inventory_free(&it->layout);
	/* The interrupted run has saved the layout, and named the losses. */
	if (it->facts.cut_off != VOUCH_NO) {
		impact_warns(&it->impact, REJOIN_EDITS_LOST,
			     it->config->pgdata);
		return VOUCH_OK;
	}
	VOUCH_TRY(it->admin->inventory_take_files(
		it->config, &it->impact.before, &it->error));
	VOUCH_EACH_ITEM (mount, &it->impact.before, VOUCH_ITEM_MOUNT)
		if (it->rewind)
			VOUCH_TRY(it->admin->mount_check(
				it->config, rejoin_primary(it), mount->name,
				vouch__deadline_in(REJOIN_QUERY_MS),
				&it->error));
	if (rejoin_gives_up_copy(it) && it->lack[0] != '\0')
		impact_add(
			&it->impact,
			it->standby || it->options->keep ||
					rejoin_is_to_overwrite(it)
				? IMPACT_WARNING
				: IMPACT_DESTROYS,
			VOUCH_ITEM_DIRECTORY, it->config->pgdata,
			"There is no room for both the old and the new data "
			"directory: %s. So vouch overwrites the old one. If %s "
			"fails meanwhile, %s has %s.",
			it->lack, rejoin_primary(it)->name, it->config->node,
			it->options->keep ? "only the copy that --keep makes"
					  : "no usable copy of the database");
	else if (rejoin_gives_up_copy(it))
		impact_warns(
			&it->impact,
			"%s and %s have complete copies, so vouch works in "
			"place. After an interruption, %s is re-cloned.",
			rejoin_primary(it)->name, it->standby->name,
			it->config->node);
	layout_choose(it);
	unlogged_name(it);
	VOUCH_TRY(unarchived_name(it));
	return slots_name(it);
}

/* A base backup can take hours, in which an administrator may add files. */
enum vouch_error_code rejoin_layout_renew(struct rejoin_run *it)
{
	const size_t confirmed = impact_loss_count(&it->impact);

	VOUCH_TRY(it->admin->old_check(
		VOUCH_FILES(it->config, it->work, &it->error), &it->places));
	vouch__inventory_free(&it->impact.before);
	vouch__inventory_free(&it->layout);
	VOUCH_TRY(it->admin->inventory_take_files(
		it->config, &it->impact.before, &it->error));
	layout_choose(it);
	if (impact_loss_count(&it->impact) == confirmed)
		return VOUCH_OK;
	return VOUCH_FAIL(
		it, STATE,
		"%s has a new file that vouch cannot keep. To list it, run on "
		"%s: vouch rejoin --dry-run",
		it->config->pgdata, it->config->node);
}

enum vouch_error_code rejoin_impact_verify(void *state)
{
	struct rejoin_run *it = state;
	VOUCH_INVENTORY(after);

	VOUCH_TRY(it->admin->inventory_take_files(it->config, &after,
						  &it->error));
	return impact_compare(it->call, &it->impact, &after, &it->error);
}
