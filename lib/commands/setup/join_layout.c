/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file chooses the layout of a joining node's new data directory. The
 * node's own links, keys and group access come first, and then the primary's.
 */
#include "commands/setup/setup_run.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "common/json.h"
#include "engines/postgresql/files/ownership.h"
#include "engines/postgresql/unprivileged.h"

#define WAL "pg_wal"
#define WAL_COPY "vouch.pg_wal"
/* The detail of pg_wal's link once the old data directory has a copy of its
 * WAL. */
#define WAL_IS_KEPT "copied"

static const struct vouch_item *link_of(const struct vouch_inventory *inventory,
					const char *name)
{
	return vouch__inventory_find(inventory, VOUCH_ITEM_LINK, name);
}

/* Returns false unless the link leads out of the data directory. */
static int target_find(const struct setup_run *it,
		       const struct vouch_item *link, char target[PATH_MAX])
{
	char pgdata[PATH_MAX];

	if (!realpath(it->config->pgdata, pgdata))
		VOUCH_COPY(pgdata, it->config->pgdata);
	return vouch__path_resolve(pgdata, link->name, target) &&
	       vouch__path_resolve(target, "..", target) &&
	       vouch__path_resolve(target, link->value, target) &&
	       !vouch__path_below(target, pgdata) &&
	       !vouch__path_below(target, it->config->pgdata);
}

int join_place_of(const struct setup_run *it, const char *name,
		  char path[PATH_MAX])
{
	const char *inner = vouch__path_below(name, it->config->pgdata);

	if (!vouch__path_resolve("/", name, path) || !inner)
		return !inner;
	VOUCH_EACH_ITEM (link, &it->join.layout, VOUCH_ITEM_LINK) {
		const char *rest = vouch__path_below(inner, link->name);

		if (rest)
			return target_find(it, link, path) &&
			       vouch__path_resolve(path, rest, path);
	}
	return 0;
}

/* Returns the lowest class of the primary's files at or below a name in the
 * data directory, or -1 if its configuration names none. */
static int class_below(const struct setup_run *it, const char *name)
{
	int lowest = -1;

	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE) {
		const char *inner =
			vouch__path_below(file->name, it->config->pgdata);

		if (inner && vouch__path_below(inner, name) &&
		    (lowest < 0 || (int)join_class_of(file) < lowest))
			lowest = (int)join_class_of(file);
	}
	return lowest;
}

static void item_take(struct setup_run *it, const struct vouch_item *item)
{
	if (!vouch__inventory_find(&it->join.layout, item->kind, item->name))
		vouch__inventory_add(&it->join.layout, item->kind, item->name,
				     item->value, item->detail);
}

/* pg_basebackup needs an empty directory, and the files of an earlier server
 * are not vouch's to remove. A missing parent may be a disk that is not there.
 */
static int can_take_wal(const char *path)
{
	char parent[PATH_MAX];

	return vouch__pg_directory_is_empty(path) &&
	       vouch__path_resolve(path, "..", parent) &&
	       faccessat(AT_FDCWD, access(path, F_OK) == 0 ? path : parent,
			 W_OK, AT_EACCESS) == 0;
}

static void own_wal_review(struct setup_run *it, const struct vouch_item *link)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	struct vouch_error error;
	char target[PATH_MAX];

	if (!target_find(it, link, target))
		return;
	item_take(it, link);
	if (!VOUCH_FITS(places->log, "%s", target))
		join_problem(it, "The path %s is too long.", target);
	else if (vouch__pg_places_check(it->config, places, setup_soon(),
					&error) != VOUCH_OK)
		join_problem(it, "pg_wal: %s.", error.text);
}

static void own_take(struct setup_run *it, const struct vouch_inventory *own)
{
	VOUCH_EACH_ITEM (mount, own, VOUCH_ITEM_MOUNT)
		join_problem(
			it,
			"%s/%s is a mount point, and a base backup needs an "
			"empty data directory. Mount that file system "
			"elsewhere, and make %s a symbolic link to a "
			"directory in it. vouch keeps such a link.",
			it->config->pgdata, mount->name, mount->name);
	VOUCH_EACH_ITEM (link, own, VOUCH_ITEM_LINK) {
		if (strcmp(link->name, WAL) == 0)
			own_wal_review(it, link);
		/* The primary's configuration files replace the node's. */
		else if (!layout_is_data(link->name) &&
			 class_below(it, link->name) != JOIN_CONFIGURATION)
			item_take(it, link);
	}
}

/* A key, certificate or keytab that this node has is its own. */
static int has_own_file(const struct setup_run *it, const char *name)
{
	const int class = class_below(it, name);
	char path[PATH_MAX];

	return (class == JOIN_PRIVATE || class == JOIN_PUBLIC) &&
	       join_must_keep(it) &&
	       vouch__path_resolve(it->config->pgdata, name, path) &&
	       access(path, F_OK) == 0;
}

/* `links` are the primary's, or those of this node's last data directory. */
static void links_take(struct setup_run *it,
		       const struct vouch_inventory *links)
{
	char target[PATH_MAX];

	VOUCH_EACH_ITEM (link, links, VOUCH_ITEM_LINK) {
		const int is_outer = target_find(it, link, target);
		const struct vouch_item plain = { .kind = link->kind,
						  .name = link->name,
						  .value = link->value };

		if (strcmp(link->name, WAL) == 0) {
			if (is_outer && can_take_wal(target))
				item_take(it, &plain);
		} else if (!layout_is_data(link->name)) {
			if (!has_own_file(it, link->name) &&
			    (!is_outer || access(target, F_OK) == 0 ||
			     class_below(it, link->name) >= 0))
				item_take(it, &plain);
		} else if (!vouch__path_below(link->name, "pg_tblspc") &&
			   !vouch__path_below(link->name, "pg_replslot")) {
			join_problem(
				it,
				"On %s, %s in the data directory is a symbolic "
				"link, and a base backup would skip its data. "
				"Stop PostgreSQL on that node, and replace the "
				"link with the data.",
				it->holder, link->name);
		}
	}
}

static void files_take(struct setup_run *it)
{
	char path[PATH_MAX], own[VOUCH_OWNERSHIP_SIZE];

	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE) {
		const char *inner =
			vouch__path_below(file->name, it->config->pgdata);
		const int is_own = inner && has_own_file(it, inner);

		if (join_place_of(it, file->name, path) ||
		    layout_is_data(inner))
			continue;
		vouch__ownership_read(file->name, own);
		vouch__inventory_add(&it->join.layout, VOUCH_ITEM_FILE, inner,
				     is_own ? own : file->value,
				     is_own ? LAYOUT_OWN : LAYOUT_OWNERSHIP);
	}
}

/* PostgreSQL starts only with the modes 0700 and 0750. */
static void mode_take(struct setup_run *it, const struct vouch_inventory *from,
		      mode_t wanted)
{
	const struct vouch_item *item =
		vouch__inventory_next(from, VOUCH_ITEM_DIRECTORY, NULL);
	const size_t length = strlen(it->config->system_user);

	if (item && (vouch__pg_ownership_mode(item->value) & 0777) == wanted &&
	    !strncmp(item->value, it->config->system_user, length) &&
	    item->value[length] == ':' &&
	    vouch__pg_ownership_is_known(item->value))
		item_take(it, item);
}

enum vouch_error_code join_layout_choose(struct setup_run *it)
{
	VOUCH_INVENTORY(own);
	VOUCH_INVENTORY(last);
	const struct vouch_item *wal;
	enum vouch_error_code code;

	if (!join_must_keep(it) && layout_is_pending(it->config)) {
		layout_read(it->config, &it->join.layout);
		return VOUCH_OK;
	}
	it->join.is_layout_new = 1;
	code = vouch__inventory_take_files(it->config, &own, &it->error);
	layout_read(it->config, &last);
	own_take(it, &own);
	/* An interrupted join may have replaced the link already. */
	wal = link_of(&last, WAL);
	if (wal && layout_is_pending(it->config) &&
	    !strcmp(wal->detail, WAL_IS_KEPT))
		item_take(it, wal);
	if (it->seen.is_empty) {
		links_take(it, &last);
		mode_take(it, &last, 0750);
	}
	links_take(it, &it->join.primary);
	files_take(it);
	mode_take(it, &own, 0750);
	mode_take(it, &it->join.primary, 0750);
	mode_take(it, &own, 0700);
	return code;
}

static void links_name(struct setup_run *it)
{
	const struct vouch_inventory *own = &it->impact.before,
				     *layout = &it->join.layout;

	VOUCH_EACH_ITEM (link, layout, VOUCH_ITEM_LINK) {
		if (!link_of(own, link->name))
			impact_changes(&it->impact, VOUCH_ITEM_LINK, link->name,
				       "%s becomes a symbolic link to %s.",
				       link->name, link->value);
		else if (strcmp(link->name, WAL) == 0 && join_must_keep(it))
			impact_changes(&it->impact, VOUCH_ITEM_LINK, WAL,
				       "pg_wal remains a symbolic link to %s. "
				       "The old WAL is moved from there into "
				       "the old data directory, which is kept.",
				       link->value);
	}
	VOUCH_EACH_ITEM (link, own, VOUCH_ITEM_LINK)
		if (!link_of(layout, link->name) &&
		    !vouch__path_below(link->name, "pg_tblspc"))
			impact_changes(
				&it->impact, VOUCH_ITEM_LINK, link->name,
				"%s will no longer be a symbolic link to %s.",
				link->name, link->value);
	VOUCH_EACH_ITEM (link, &it->join.primary, VOUCH_ITEM_LINK)
		if (!link_of(layout, link->name) &&
		    !vouch__path_below(link->name, "pg_tblspc") &&
		    !has_own_file(it, link->name))
			impact_warns(
				&it->impact,
				"On %s, %s is a symbolic link to %s. This node "
				"gets no such link, and stores the files in "
				"its data directory. For the same layout, "
				"first create %s as an empty directory owned "
				"by %s.",
				it->holder, link->name, link->value,
				link->value, it->config->system_user);
	VOUCH_EACH_ITEM (mount, &it->join.primary, VOUCH_ITEM_MOUNT)
		if (!link_of(layout, mount->name))
			impact_warns(&it->impact,
				     "On %s, %s is a separate file system. On "
				     "this node it will be on the file system "
				     "of the data directory.",
				     it->holder, mount->name);
}

void join_layout_name(struct setup_run *it, struct vouch_inventory *promised)
{
	const struct vouch_item *own = vouch__inventory_next(
		&it->impact.before, VOUCH_ITEM_DIRECTORY, NULL);
	char path[PATH_MAX];

	links_name(it);
	VOUCH_EACH_ITEM (link, &it->join.layout, VOUCH_ITEM_LINK)
		if (!join_is_half_copied(it) || !layout_is_data(link->name))
			vouch__inventory_add(promised, link->kind, link->name,
					     link->value, NULL);
	VOUCH_EACH_ITEM (mode, &it->join.layout, VOUCH_ITEM_DIRECTORY) {
		vouch__inventory_add(promised, mode->kind, mode->name,
				     mode->value, NULL);
		if (own && strcmp(own->value, mode->value) != 0)
			impact_changes(&it->impact, mode->kind, mode->name,
				       "The owner and mode of the data "
				       "directory change to %s.",
				       mode->value);
	}
	VOUCH_EACH_ITEM (file, &it->join.layout, VOUCH_ITEM_FILE)
		if (strcmp(file->detail, LAYOUT_OWN) == 0 &&
		    vouch__path_resolve(it->config->pgdata, file->name, path))
			vouch__inventory_add(promised, file->kind, path,
					     file->value, NULL);
}

static enum vouch_error_code wal_mark(struct setup_run *it)
{
	struct vouch_inventory *layout = &it->join.layout;
	struct vouch_item *link =
		&layout->items[link_of(layout, WAL) - layout->items];
	char *mark = strdup(WAL_IS_KEPT);

	if (!mark)
		return VOUCH_NO_MEMORY(&it->error);
	free(link->detail);
	link->detail = mark;
	return layout_record(it->config, layout, &it->error);
}

/* The link is redirected to the copy in one step, so that the old data
 * directory is complete at any time. */
enum vouch_error_code join_wal_keep(struct setup_run *it)
{
	const struct vouch_item *link = link_of(&it->join.layout, WAL);
	const struct vouch_files *files = LAYOUT_FILES(it->config, &it->error);
	char wal[VOUCH_PATH_SIZE + 32], copy[sizeof(wal)];
	struct stat seen;

	VOUCH_TRY(VOUCH_BUILD(wal, &it->error, "%s/" WAL, it->config->pgdata));
	VOUCH_TRY(VOUCH_BUILD(copy, &it->error, "%s/" WAL_COPY,
			      it->config->pgdata));
	if (!link || lstat(wal, &seen) != 0 || !S_ISLNK(seen.st_mode) ||
	    vouch__path_is_same(wal, copy))
		return VOUCH_OK;
	VOUCH_TRY(vouch__tree_remove(files, copy));
	if (stat(wal, &seen) == 0)
		VOUCH_TRY(vouch__tree_copy(files, wal, copy, VOUCH_FOLLOW_TOP));
	else
		VOUCH_TRY(vouch__tree_make(files, copy, 0700));
	VOUCH_TRY(vouch__tree_sync(files, copy));
	VOUCH_TRY(wal_mark(it));
	VOUCH_TRY(vouch__tree_link(files, WAL_COPY, wal));
	return vouch__tree_sync(files, copy);
}

struct json_object *join_places(const struct setup_run *it)
{
	const struct vouch_item *link = link_of(&it->join.layout, WAL);
	struct json_object *places = json_object_new_object();
	char target[PATH_MAX] = "";

	if (link && (!target_find(it, link, target) ||
		     (strcmp(link->detail, WAL_IS_KEPT) != 0 &&
		      !vouch__pg_directory_is_empty(target))))
		target[0] = '\0';
	field_text(places, "log", target);
	return places;
}
