/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Names what an upgrade changes, and compares the new cluster with the old one.
 * The inventory from before the upgrade is saved in the old data directory, so
 * that an interrupted upgrade and the way back can compare their result too. */
#include "commands/new_history/upgrading.h"
#include "commands/layout.h"
#include "common/file_system.h"
#include "common/json.h"
#include "engines/postgresql/unprivileged.h"

/* --- the changes ---------------------------------------------------------- */

static int is_below(const char *path, const char *directory)
{
	const size_t length = strlen(directory);

	return strncmp(path, directory, length) == 0 && path[length] == '/';
}

static void settings_name(const struct upgrading *it,
			  const struct vouch_pg_unknown_settings *unknown,
			  struct impact *impact)
{
	const uint32_t major = it->job.needs.to_major;

	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_FILE_SETTING) {
		const int has_number =
			strcmp(item->name, "cluster_name") == 0 ||
			strcmp(item->name, "external_pid_file") == 0;

		if (vouch__pg_setting_is_unknown(unknown, item->name))
			impact_changes(
				impact, VOUCH_ITEM_SETTING, item->name,
				"PostgreSQL %u has no setting %s. The setting "
				"is commented out in the copy of %s.",
				major, item->name, item->detail);
		else if (has_number)
			impact_expects(impact, VOUCH_ITEM_SETTING, item->name);
	}
}

static void limits_name(const struct upgrading *it, struct impact *impact)
{
	struct vouch_pg_new_limits limits;

	/* After an error, the comparison reports the unnamed change. */
	(void)!vouch__pg_new_limits_find(&it->job, &limits, VOUCH_IGNORED);
	VOUCH_EACH (limit, limits.list, limits.count)
		impact_changes(impact, VOUCH_ITEM_SETTING, limit->name,
			       "PostgreSQL %u has the new limit %s. It is set "
			       "to %" PRIu64
			       " in postgresql.auto.conf, to match %s.",
			       it->job.needs.to_major, limit->name,
			       limit->value, limit->source);
}

static void files_name(const struct upgrading *it,
		       const struct vouch_pg_unknown_settings *unknown,
		       struct impact *impact)
{
	const char *user = it->job.from.system_user;
	char settings[VOUCH_PATH_SIZE];
	const int is_apart =
		vouch__pg_upgrade_settings(&it->job.from, settings);

	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_FILE) {
		const int is_copied =
			is_below(item->name, it->job.from.pgdata) ||
			(is_apart && is_below(item->name, settings));
		VOUCH_OWNED_TEXT(real) = realpath(item->name, NULL);
		const int is_link = real && strcmp(real, item->name) != 0;

		/* The new version loads its own libraries. */
		if (strstr(item->detail, "_librar") ||
		    vouch__pg_setting_is_unknown(unknown, item->detail))
			impact_expects(impact, VOUCH_ITEM_FILE, item->name);
		else if (is_copied && is_link &&
			 vouch__ends_with(item->name, ".conf"))
			impact_changes(
				impact, VOUCH_ITEM_FILE, item->name,
				"%s is reached through a symbolic link. If its "
				"settings must be adapted, the new version "
				"gets a copy instead of the link.",
				item->name);
		else if (is_copied && !is_link && strchr(item->value, ':') &&
			 !vouch__starts_with(item->value, user))
			impact_changes(
				impact, VOUCH_ITEM_FILE, item->name,
				"The copy of %s will be owned by the user %s.",
				item->name, user);
	}
}

static void link_name(const struct upgrading *it, struct impact *impact,
		      const struct vouch_item *link)
{
	char log[VOUCH_PATH_SIZE];

	if (vouch__starts_with(link->name, "pg_tblspc/"))
		return;
	if (strcmp(link->name, "pg_wal") == 0 &&
	    vouch__pg_upgrade_log(&it->job, log, VOUCH_IGNORED) == VOUCH_OK)
		impact_changes(impact, VOUCH_ITEM_LINK, link->name,
			       "The new version's pg_wal is a link to %s.",
			       log);
	else if (vouch__pg_upgrade_is_own(link->name))
		impact_changes(impact, VOUCH_ITEM_LINK, link->name,
			       "%s is a link to %s. The new version keeps "
			       "those files in its data directory.",
			       link->name, link->value);
	/* The first leads to the same file; files_name() names the others. */
	else if (vouch__starts_with(link->value, "../") ||
		 vouch__ends_with(link->name, ".conf") ||
		 vouch__ends_with(link->name, ".d"))
		impact_expects(impact, VOUCH_ITEM_LINK, link->name);
}

void upgrade_changes_name(const struct upgrading *it, struct impact *impact)
{
	struct vouch_pg_unknown_settings unknown;

	/* After an error, the comparison reports the unnamed change. */
	(void)!vouch__pg_unknown_settings_find(&it->job, &unknown,
					       VOUCH_IGNORED);
	settings_name(it, &unknown, impact);
	limits_name(it, impact);
	files_name(it, &unknown, impact);
	upgrade_slots_name(impact);
	VOUCH_EACH_ITEM (link, &impact->before, VOUCH_ITEM_LINK)
		link_name(it, impact, link);
	VOUCH_EACH_ITEM (mount, &impact->before, VOUCH_ITEM_MOUNT)
		impact_changes(impact, VOUCH_ITEM_MOUNT, mount->name,
			       "%s is a mount point in the data directory. The "
			       "new version keeps those files on the disk of "
			       "its data directory.",
			       mount->name);
}

static void extensions_warn(struct upgrading *it)
{
	char version[VOUCH_NAME_SIZE];

	VOUCH_EACH_ITEM (item, &it->impact.before, VOUCH_ITEM_EXTENSION) {
		const char *name = strrchr(item->name, '/') + 1;

		if (vouch__pg_upgrade_extension(&it->job, name, version) &&
		    strcmp(version, item->value) != 0)
			impact_warns(
				&it->impact,
				"Extension %s stays at version %s. To get "
				"version %s after the upgrade, run in database "
				"%.*s: ALTER EXTENSION \"%s\" UPDATE",
				name, item->value, version,
				(int)(name - 1 - item->name), item->name, name);
	}
}

enum vouch_error_code upgrade_changes_check(struct upgrading *it)
{
	const struct vouch_inventory *before = &it->impact.before;

	extensions_warn(it);
	if (!vouch__inventory_find(before, VOUCH_ITEM_SETTING, "archive_mode"))
		return VOUCH_OK;
	impact_warns(&it->impact,
		     "The new cluster has a new system identifier, and "
		     "archives its WAL with the same command on a new "
		     "timeline. WAL piles up in pg_wal until the "
		     "archive accepts it, for example after "
		     "'pgbackrest stanza-upgrade'.");
	vouch__call_progress(it->new_history.call,
			     "waiting for the WAL archiver");
	return vouch__pg_upgrade_archiver_await(&it->job.from, it->job.deadline,
						it->error);
}

/* --- the comparison ------------------------------------------------------- */

/* Returns false if memory ran out. */
static int text_replace(char **text, const char *from, const char *to)
{
	for (size_t done = 0;;) {
		const char *at = strstr(*text + done, from);
		char *changed;

		if (!at)
			return 1;
		if (asprintf(&changed, "%.*s%s%s", (int)(at - *text), *text, to,
			     at + strlen(from)) < 0)
			return 0;
		done = (size_t)(at - *text) + strlen(to);
		free(*text);
		*text = changed;
	}
}

static void paths_replace(struct vouch_inventory *inventory, const char *from,
			  const char *to)
{
	for (size_t i = 0; i < inventory->count; i++)
		if (!text_replace(&inventory->items[i].name, from, to) ||
		    !text_replace(&inventory->items[i].value, from, to))
			inventory->is_out_of_memory = 1;
}

/* The plan names the new directories, so their paths count as the old ones. */
static void paths_unify(const struct upgrading *it, const char *pgdata,
			struct vouch_inventory *inventory)
{
	char from[VOUCH_PATH_SIZE], to[VOUCH_PATH_SIZE];

	paths_replace(inventory, pgdata, it->job.from.pgdata);
	if (vouch__pg_upgrade_settings(&it->job.from, from) &&
	    vouch__pg_upgrade_settings(&it->job.to, to))
		paths_replace(inventory, to, from);
}

enum vouch_error_code upgrade_compare(struct upgrading *it,
				      struct impact *impact,
				      const struct vouch_config *new)
{
	VOUCH_INVENTORY(after);
	enum vouch_error_code code =
		vouch__inventory_take(new, it->job.deadline, &after, it->error);

	paths_unify(it, new->pgdata, &impact->before);
	paths_unify(it, new->pgdata, &after);
	upgrade_changes_name(it, impact);
	/* vouch chooses these, and draws some of them at each start. */
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_SETTING)
		if (strcmp(item->detail, "command line") == 0)
			impact_expects(impact, VOUCH_ITEM_SETTING, item->name);
	VOUCH_EACH_ITEM (item, &after, VOUCH_ITEM_SETTING)
		if (strcmp(item->detail, "command line") == 0)
			impact_expects(impact, VOUCH_ITEM_SETTING, item->name);
	VOUCH_TRY(code);
	return impact_compare(it->new_history.call, impact, &after, it->error);
}

/* --- the saved inventory -------------------------------------------------- */

enum vouch_error_code upgrade_inventory_save(struct upgrading *it)
{
	const struct vouch_inventory *inventory = &it->impact.before;
	VOUCH_OWNED_JSON(rows) = json_object_new_array();
	const char *text = NULL;

	for (size_t i = 0; rows && i < inventory->count; i++)
		item_encode(rows, &inventory->items[i]);
	if (rows && json_object_array_length(rows) == inventory->count)
		text = json_object_to_json_string(rows);
	return text ? vouch__pg_file_replace(&it->job.from,
					     VOUCH_PG_UPGRADE_INVENTORY, text,
					     it->error)
		    : VOUCH_NO_MEMORY(it->error);
}

int upgrade_inventory_load(struct upgrading *it)
{
	char path[2 * VOUCH_PATH_SIZE];
	VOUCH_OWNED_TEXT(text) = NULL;
	VOUCH_OWNED_JSON(rows) = NULL;
	int is_there;

	impact_free(&it->impact);
	if (!VOUCH_FITS(path, "%s/" VOUCH_PG_UPGRADE_INVENTORY,
			it->job.from.pgdata))
		return 0;
	text = vouch__whole_read(path);
	rows = text ? json_tokener_parse(text) : NULL;
	is_there = json_object_is_type(rows, json_type_array);
	if (is_there)
		items_decode(rows, &it->impact.before);
	/* The inventory was taken of a running server. */
	memset(it->impact.before.is_listed, is_there,
	       sizeof(it->impact.before.is_listed));
	return is_there && !it->impact.before.is_out_of_memory;
}

enum vouch_error_code upgrade_inventory_forget(struct upgrading *it)
{
	return vouch__pg_file_remove(&it->job.from, VOUCH_PG_UPGRADE_INVENTORY,
				     it->error);
}
