/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps the inventory from before the upgrade in the old data directory. An
 * interrupted upgrade and the way back compare their result with it.
 */
#include <json-c/json.h>
#include <stdlib.h>
#include <string.h>

#include "agents/cli/layout/layout.h"
#include "agents/cli/upgrade/upgrading.h"
#include "common/whole_file.h"
#include "engines/postgresql/pg_files.h"
#include "engines/postgresql/pg_upgrade.h"

enum vouch_error_code upgrade_inventory_save(struct upgrading *it)
{
	const struct vouch_inventory *inventory = &it->impact.before;
	struct json_object *rows = json_object_new_array();
	const char *text = NULL;
	enum vouch_error_code code;

	for (size_t i = 0; rows && i < inventory->count; i++)
		item_encode(rows, &inventory->items[i]);
	if (rows && json_object_array_length(rows) == inventory->count)
		text = json_object_to_json_string(rows);
	code = text ? vouch__pg_file_replace(&it->job.from,
					     VOUCH_PG_UPGRADE_INVENTORY, text,
					     it->error)
		    : vouch__error_set(it->error, VOUCH_E_MEMORY,
				       "out of memory");
	json_object_put(rows);
	return code;
}

int upgrade_inventory_load(struct upgrading *it)
{
	char path[2 * VOUCH_PATH_SIZE], *text;
	struct json_object *rows;
	int is_there;

	impact_free(&it->impact);
	(void)snprintf(path, sizeof(path), "%s/" VOUCH_PG_UPGRADE_INVENTORY,
		       it->job.from.pgdata);
	text = vouch__whole_read(path);
	rows = text ? json_tokener_parse(text) : NULL;
	is_there = json_object_is_type(rows, json_type_array);
	if (is_there)
		items_decode(rows, &it->impact.before);
	/* The inventory was taken of a running server. */
	memset(it->impact.before.is_listed, is_there,
	       sizeof(it->impact.before.is_listed));
	json_object_put(rows);
	free(text);
	return is_there && !it->impact.before.is_out_of_memory;
}

enum vouch_error_code upgrade_inventory_forget(struct upgrading *it)
{
	return vouch__pg_file_remove(&it->job.from, VOUCH_PG_UPGRADE_INVENTORY,
				     it->error);
}
