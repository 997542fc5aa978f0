/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file names what vouch leave does to the administrator's settings,
 * objects and slots. */
#include "commands/leave/leave_run.h"

#include "engines/postgresql/unprivileged.h"

enum { FIND_MS = 30000 };

#define STANDBY_NAMES "synchronous_standby_names"

/* The steps of the plan name these, or they have no effect on a primary. */
static int is_silent(const char *name)
{
	return strcmp(name, STANDBY_NAMES) == 0 || strcmp(name, "port") == 0 ||
	       strcmp(name, "unix_socket_directories") == 0 ||
	       vouch__starts_with(name, "primary_") ||
	       vouch__starts_with(name, "recovery_");
}

static void pinned_name(struct impact *impact, const char *name,
			const char *pinned)
{
	const struct vouch_item *now = vouch__inventory_find(
		&impact->before, VOUCH_ITEM_SETTING, name);
	const struct vouch_item *file = vouch__inventory_find(
		&impact->before, VOUCH_ITEM_FILE_SETTING, name);
	const char *value = now ? now->value : pinned;

	if (now && now->detail[0] == '/' && file)
		return;
	if (file && strcasecmp(file->value, value) != 0)
		impact_changes(impact, VOUCH_ITEM_SETTING, name,
			       "%s changes from '%s' to '%s', as set in %s.",
			       name, value, file->value, file->detail);
	else if (now && !file)
		impact_changes(impact, VOUCH_ITEM_SETTING, name,
			       "%s changes from '%s' to its default.", name,
			       value);
}

/* Compares in the setting's base unit, so that 4GB equals 4096MB. */
static int is_configured(const struct leave *it,
			 const struct vouch_pg_setting *pinned)
{
	char value[64];

	return vouch__pg_configured_text(it->config, pinned->name,
					 vouch__deadline_in(FIND_MS), value,
					 sizeof(value)) &&
	       strcmp(value, pinned->value) == 0;
}

static void settings_name(struct leave *it)
{
	VOUCH_PG_SETTINGS(pinned);

	if (vouch__pg_settings_make(it->config, NULL, &pinned, VOUCH_IGNORED) ==
	    VOUCH_OK)
		VOUCH_EACH (pin, pinned.list, pinned.count)
			if (!is_silent(pin->name) && !is_configured(it, pin))
				pinned_name(&it->impact, pin->name, pin->value);
	VOUCH_EACH (name, vouch__pg_required, VOUCH_PG_REQUIRED)
		if (vouch__inventory_find(&it->impact.before,
					  VOUCH_ITEM_SETTING, *name))
			pinned_name(&it->impact, *name, "");
}

static void standby_names_name(struct leave *it,
			       const struct vouch_inventory *found)
{
	const struct vouch_item *file = vouch__inventory_find(
		&it->impact.before, VOUCH_ITEM_FILE_SETTING, STANDBY_NAMES);

	it->cleaning.awaits_standbys =
		!found->is_listed[VOUCH_ITEM_SYNC_CLIENT];
	VOUCH_EACH_ITEM (item, found, VOUCH_ITEM_SYNC_CLIENT)
		it->cleaning.awaits_standbys |=
			!vouch__pg_slot_is_members(it->config, item->value);
	if (!file || file->value[0] == '\0')
		return;
	impact_changes(&it->impact, VOUCH_ITEM_SETTING, STANDBY_NAMES,
		       STANDBY_NAMES
		       " = '%s' from %s applies again. Unless enough of "
		       "these standbys are connected %s, "
		       "every commit would block, so vouch then empties "
		       "the setting with ALTER SYSTEM.",
		       file->value, file->detail,
		       it->cleaning.awaits_standbys ? "within 15 seconds"
						    : "immediately");
}

static void tie_name(struct impact *impact, const struct vouch_item *item)
{
	const char *role = item->detail;

	if (strcmp(item->value, "owned") == 0)
		impact_changes(impact, VOUCH_ITEM_DATABASE, NULL,
			       "The role %s is dropped, and the superuser "
			       "becomes the owner of %s.",
			       role, item->name);
	else if (strcmp(item->value, "granted") == 0)
		impact_changes(impact, item->kind, role,
			       "The role %s is dropped, and so loses its "
			       "access to %s.",
			       role, item->name);
	else if (strcmp(item->value, "member") == 0)
		impact_changes(impact, item->kind, role,
			       "The role %s is dropped, and %s loses the "
			       "privileges of that role.",
			       role, item->name);
	else
		impact_warns(impact,
			     "vouch's roles are kept, because %s has objects "
			     "or privileges in database %s.",
			     role, item->name);
}

static void database_name(struct leave *it, const struct vouch_inventory *found)
{
	struct impact *impact = &it->impact;

	VOUCH_EACH_ITEM (item, found, VOUCH_ITEM_DEPENDENT) {
		impact_destroys(impact, item->kind, item->name,
				"%s depends on vouch's schema or roles, and is "
				"dropped with them.",
				item->name);
		impact_expects(impact, VOUCH_ITEM_PUBLICATION, NULL);
		impact_expects(impact, VOUCH_ITEM_EXTENSION, NULL);
		impact_expects(impact, VOUCH_ITEM_UNLOGGED, NULL);
	}
	VOUCH_EACH_ITEM (item, found, VOUCH_ITEM_REPLICATION_ROLE)
		tie_name(impact, item);
	VOUCH_EACH_ITEM (item, found, VOUCH_ITEM_SLOT)
		if (vouch__starts_with(item->name, VOUCH_PG_SLOT_PREFIX) &&
		    !vouch__pg_slot_is_members(it->config, item->name))
			impact_warns(impact,
				     "The replication slot %s belongs to no "
				     "member, so it is kept and continues to "
				     "retain WAL.",
				     item->name);
}

/* vouch setup's lines in pg_hba.conf are items if their role is the
 * administrator's. */
static void rules_expect(struct leave *it)
{
	char role[VOUCH_NAME_SIZE + 2];

	if (!VOUCH_FITS(role, " %s ", it->config->repl_user))
		return;
	VOUCH_EACH_ITEM (item, &it->impact.before, VOUCH_ITEM_AUTH_RULE)
		if (strstr(item->name, role))
			impact_expects(&it->impact, item->kind, item->name);
}

static void gap_name(struct leave *it)
{
	struct vouch_archive_gap gap;

	vouch__pg_gap_observe(it->config, NULL, vouch__deadline_in(FIND_MS),
			      &gap);
	if (gap.files > 0 || gap.set_aside > 0)
		impact_warns(&it->impact,
			     "The WAL archive lacks files of a former primary, "
			     "and vouch will no longer archive them. Take a "
			     "new base backup.");
}

enum vouch_error_code leave_impact_name(struct leave *it)
{
	struct vouch_inventory *found = &it->cleaning.confirmed;
	struct vouch_error error = { 0 };

	impact_begin_running(&it->impact, it->config);
	rules_expect(it);
	gap_name(it);
	if (!it->is_primary)
		return VOUCH_OK;
	if (it->local.state == VOUCH_RUN_WRITABLE &&
	    vouch__pg_leave_find(it->config, vouch__deadline_in(FIND_MS), found,
				 &error) != VOUCH_OK)
		impact_warns(&it->impact,
			     "vouch could not list the objects that depend on "
			     "its schema and roles. If any object does, the "
			     "schema and roles are kept. Cause: %s",
			     error.text);
	if (it->local.incarnation[0] != '\0')
		settings_name(it);
	if (it->local.module.status == VOUCH_MODULE_ACTIVE)
		impact_changes(&it->impact, VOUCH_ITEM_SETTING,
			       "shared_preload_libraries",
			       "PostgreSQL no longer loads vouch's server "
			       "module, so a waiting commit can be cancelled.");
	if (it->restarts || leave_has_stopped_standbys(it))
		standby_names_name(it, found);
	database_name(it, found);
	return VOUCH_OK;
}
