/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file saves a node's own files before its data directory is replaced, and
 * puts them back with their owners and modes. The copy of the layout's Nth item
 * has the name N. */
#include "commands/layout.h"

#include <fnmatch.h>

#include "common/file_system.h"
#include "common/json.h"
#include "common/os/paths.h"
#include "engines/engine_admin.h"
#include "engines/postgresql/files/draft.h"
#include "storage/state_files.h"

enum { STATE_PATH_SIZE = VOUCH_PATH_SIZE + 96 };

void item_encode(struct json_object *list, const struct vouch_item *item)
{
	const char *const texts[] = { vouch__item_kind_name(item->kind),
				      item->name, item->value, item->detail };
	struct json_object *json = json_object_new_array();

	for (size_t i = 0; i < VOUCH_COUNT(texts); i++)
		(void)json_object_array_add(json,
					    json_object_new_string(texts[i]));
	(void)json_object_array_add(list, json);
}

void items_decode(struct json_object *list, struct vouch_inventory *inventory)
{
	VOUCH_EACH_ELEMENT (json, list) {
		for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++)
			if (!strcmp(vouch__json_text_at(json, 0),
				    vouch__item_kind_name(kind)))
				vouch__inventory_add(
					inventory, kind,
					vouch__json_text_at(json, 1),
					vouch__json_text_at(json, 2),
					vouch__json_text_at(json, 3));
	}
}

int layout_is_data(const char *name)
{
	static const char *const data[] = { "base",
					    "global",
					    "pg_commit_ts",
					    "pg_dynshmem",
					    "pg_logical",
					    "pg_multixact",
					    "pg_notify",
					    "pg_replslot",
					    "pg_serial",
					    "pg_snapshots",
					    "pg_stat",
					    "pg_subtrans",
					    "pg_tblspc",
					    "pg_twophase",
					    "pg_wal",
					    "pg_xact",
					    "PG_VERSION",
					    "backup_label",
					    "backup_label.old",
					    "backup_manifest",
					    "current_logfiles*",
					    "postmaster.opts",
					    "postmaster.pid",
					    "recovery.conf",
					    "recovery.signal",
					    "standby.signal",
					    "promote",
					    "tablespace_map",
					    "tablespace_map.old",
					    "vouch.*",
					    "lost+found" };

	if (vouch__path_below(name, "base/pgsql_tmp") ||
	    vouch__pg_is_foreign(name))
		return 0;
	for (size_t i = 0; i < VOUCH_COUNT(data); i++)
		if (fnmatch(data[i], name, FNM_LEADING_DIR) == 0)
			return 1;
	return name[0] == '\0';
}

struct paths {
	char place[PATH_MAX];	    /* in the data directory */
	char copy[STATE_PATH_SIZE]; /* in the state directory */
};

typedef enum vouch_error_code item_work(const struct vouch_config *,
					const struct vouch_item *,
					const struct paths *,
					struct vouch_error *);

static enum vouch_error_code program_run(const struct vouch_config *config,
					 const char *const *argv,
					 struct vouch_error *error)
{
	return vouch__admin_of(config)->tool_run(
		config, argv, vouch__deadline_in(LAYOUT_WORK_MS), NULL, error);
}

static VOUCH_MUST_CHECK enum vouch_error_code
state_path(const struct vouch_config *config, enum vouch_state_file file,
	   char path[STATE_PATH_SIZE], struct vouch_error *error)
{
	return vouch__build(path, STATE_PATH_SIZE, error, "%s/%s",
			    config->state_dir, vouch__state_files[file].name);
}

/* A file outlasts its tablespace elsewhere, because PostgreSQL does not start
 * with a directory in the place of the link. */
static int place_find(const struct vouch_config *config, const char *name,
		      char place[PATH_MAX])
{
	const char *inner = vouch__path_below(name, "pg_tblspc");
	char other[PATH_MAX];

	if (inner && vouch__pg_is_foreign(name) && strchr(inner, '/') &&
	    VOUCH_FITS(other, "%s/pg_tblspc/%.*s", config->pgdata,
		       (int)strcspn(inner, "/"), inner) &&
	    vouch__link_mode(other) == 0 &&
	    VOUCH_FITS(other, "pg_tblspc" VOUCH_BEFORE "/%s", inner))
		name = other;
	return vouch__path_resolve(config->pgdata, name, place) &&
	       vouch__path_below(place, config->pgdata);
}

static enum vouch_error_code items_work(const struct vouch_config *config,
					const struct vouch_inventory *layout,
					item_work *work,
					struct vouch_error *error)
{
	struct paths paths;

	for (size_t i = 0; i < layout->count; i++) {
		const struct vouch_item *item = &layout->items[i];

		if (!place_find(config, item->name, paths.place))
			continue;
		VOUCH_TRY(VOUCH_BUILD(
			paths.copy, error, "%s/%s/%zu", config->state_dir,
			vouch__state_files[VOUCH_FILE_OWN_FILES].name, i));
		VOUCH_TRY(work(config, item, &paths, error));
	}
	return VOUCH_OK;
}

static int is_saved(const struct vouch_item *item)
{
	return item->kind == VOUCH_ITEM_FILE &&
	       strcmp(item->detail, LAYOUT_OWNERSHIP) != 0;
}

static enum vouch_error_code item_save(const struct vouch_config *config,
				       const struct vouch_item *item,
				       const struct paths *paths,
				       struct vouch_error *error)
{
	if (!is_saved(item) ||
	    vouch__admin_of(config)->tree_copy(LAYOUT_FILES(config, error),
					       paths->place, paths->copy,
					       VOUCH_FOLLOW_TOP) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(error,
				   "could not save %s. If that happens again, "
				   "move it out of the data directory",
				   paths->place);
}

enum vouch_error_code layout_record(const struct vouch_config *config,
				    const struct vouch_inventory *layout,
				    struct vouch_error *error)
{
	VOUCH_OWNED_JSON(list) = json_object_new_array();
	char path[STATE_PATH_SIZE];
	struct vouch_whole_file file = { .path = path, .mode = 0600 };

	for (size_t i = 0; list && i < layout->count; i++)
		item_encode(list, &layout->items[i]);
	if (list && !layout->is_out_of_memory)
		file.text = json_object_to_json_string(list);
	VOUCH_TRY(state_path(config, VOUCH_FILE_LAYOUT, path, error));
	return vouch__whole_write(&file, error);
}

void layout_read(const struct vouch_config *config,
		 struct vouch_inventory *layout)
{
	char path[STATE_PATH_SIZE];
	VOUCH_OWNED_TEXT(text) = NULL;
	VOUCH_OWNED_JSON(list) = NULL;

	if (state_path(config, VOUCH_FILE_LAYOUT, path, NULL) != VOUCH_OK)
		return;
	text = vouch__whole_read(path);
	list = text ? json_tokener_parse(text) : NULL;
	items_decode(list, layout);
}

int layout_is_pending(const struct vouch_config *config)
{
	char path[STATE_PATH_SIZE];

	return state_path(config, VOUCH_FILE_OWN_FILES, path, NULL) ==
		       VOUCH_OK &&
	       vouch__path_find(path) == 0;
}

enum vouch_error_code layout_finish(const struct vouch_config *config,
				    struct vouch_error *error)
{
	char path[STATE_PATH_SIZE];

	VOUCH_TRY(state_path(config, VOUCH_FILE_OWN_FILES, path, error));
	return vouch__admin_of(config)->tree_remove(LAYOUT_FILES(config, error),
						    path);
}

enum vouch_error_code layout_save(const struct vouch_config *config,
				  const struct vouch_inventory *layout,
				  struct vouch_error *error)
{
	char path[STATE_PATH_SIZE];
	enum vouch_error_code code;

	VOUCH_TRY(state_path(config, VOUCH_FILE_OWN_FILES, path, error));
	code = layout_finish(config, error);
	if (code == VOUCH_OK)
		code = layout_record(config, layout, error);
	if (code == VOUCH_OK)
		code = vouch__path_make(path, 0700, error);
	if (code == VOUCH_OK)
		code = items_work(config, layout, item_save, error);
	if (code == VOUCH_OK)
		code = vouch__admin_of(config)->tree_sync(
			LAYOUT_FILES(config, error), path);
	/* The copies may have filled the disk. */
	if (code != VOUCH_OK &&
	    layout_finish(config, VOUCH_IGNORED) != VOUCH_OK)
		return vouch__error_prefix(error, "could not remove %s", path);
	return code;
}

static enum vouch_error_code pending_work(const struct vouch_config *config,
					  item_work *work,
					  struct vouch_error *error)
{
	VOUCH_INVENTORY(layout);

	if (layout_is_pending(config))
		layout_read(config, &layout);
	return layout.is_out_of_memory
		       ? VOUCH_NO_MEMORY(error)
		       : items_work(config, &layout, work, error);
}

static enum vouch_error_code mode_restore(const struct vouch_config *config,
					  const struct vouch_item *item,
					  const struct paths *paths,
					  struct vouch_error *error)
{
	if (item->kind != VOUCH_ITEM_DIRECTORY)
		return VOUCH_OK;
	return vouch__admin_of(config)->mode_restore(
		LAYOUT_FILES(config, error), paths->place, item->value);
}

static enum vouch_error_code parent_make(const char *place,
					 struct vouch_error *error)
{
	char parent[PATH_MAX];

	return vouch__path_resolve(place, "..", parent)
		       ? vouch__path_make(parent, 0700, error)
		       : VOUCH_OK;
}

static enum vouch_error_code file_restore(const struct vouch_config *config,
					  const struct vouch_item *item,
					  const struct paths *paths,
					  struct vouch_error *error)
{
	char aside[VOUCH_ASIDE_SIZE];
	const char *place = paths->place;
	struct vouch_error difference;

	if (!is_saved(item) || layout_is_data(item->name) ||
	    vouch__path_find(paths->copy) != 0)
		return VOUCH_OK;
	if (strcmp(item->detail, LAYOUT_EXTRA) == 0 &&
	    vouch__link_mode(place) != 0) {
		if (program_run(config,
				VOUCH_LIST("/usr/bin/diff", "-rq",
					   "--no-dereference", paths->copy,
					   place),
				&difference) == VOUCH_OK)
			return VOUCH_OK;
		vouch__path_aside(paths->place, aside);
		place = aside;
	} else {
		/* A mount point stays, and is filled in place. */
		VOUCH_TRY(parent_make(place, error));
		VOUCH_TRY(vouch__admin_of(config)->tree_remove(
			LAYOUT_FILES(config, error), place));
	}
	return vouch__admin_of(config)->tree_copy(LAYOUT_FILES(config, error),
						  paths->copy, place,
						  VOUCH_FOLLOW_NONE);
}

/* pg_wal is never removed unless it is a link, whose spelling is restored. */
static enum vouch_error_code link_restore(const struct vouch_config *config,
					  const struct vouch_item *item,
					  const struct paths *paths,
					  struct vouch_error *error)
{
	if (item->kind != VOUCH_ITEM_LINK ||
	    (layout_is_data(item->name) &&
	     !S_ISLNK(vouch__link_mode(paths->place))))
		return VOUCH_OK;
	VOUCH_TRY(parent_make(paths->place, error));
	return vouch__admin_of(config)->tree_link(LAYOUT_FILES(config, error),
						  item->value, paths->place);
}

static enum vouch_error_code owner_restore(const struct vouch_config *config,
					   const struct vouch_item *item,
					   const struct paths *paths,
					   struct vouch_error *error)
{
	return item->kind == VOUCH_ITEM_FILE
		       ? vouch__admin_of(config)->ownership_set(
				 config, paths->place, item->value, error)
		       : VOUCH_OK;
}

static enum vouch_error_code slot_restore(const struct vouch_config *config,
					  const struct vouch_item *item,
					  const struct paths *paths,
					  struct vouch_error *error)
{
	(void)paths;
	if (item->kind != VOUCH_ITEM_SLOT)
		return VOUCH_OK;
	return vouch__admin_of(config)->slot_restore(config, item->name,
						     item->value, error);
}

enum vouch_error_code layout_restore(const struct vouch_config *config,
				     struct vouch_error *error)
{
	VOUCH_TRY(pending_work(config, slot_restore, error));
	VOUCH_TRY(pending_work(config, mode_restore, error));
	/* A link within a saved directory must not create that directory. */
	VOUCH_TRY(pending_work(config, file_restore, error));
	VOUCH_TRY(pending_work(config, link_restore, error));
	VOUCH_TRY(pending_work(config, owner_restore, error));
	return vouch__admin_of(config)->tree_sync(LAYOUT_FILES(config, error),
						  config->pgdata);
}
