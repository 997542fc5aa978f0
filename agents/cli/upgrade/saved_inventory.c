/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Keeps the inventory from before the upgrade in the old data directory. An
 * interrupted upgrade and the way back compare their result with it. The file
 * is a JSON array with [kind, name, value, detail] for each item, and [kind]
 * for each kind that was listed.
 */
#include <json-c/json.h>
#include <stdlib.h>
#include <string.h>

#include "agents/cli/upgrade/upgrading.h"
#include "common/whole_file.h"
#include "engines/postgresql/pg_files.h"
#include "engines/postgresql/pg_upgrade.h"

static int row_add(struct json_object *rows, const char *const *texts)
{
	struct json_object *row = json_object_new_array();

	if (!row || json_object_array_add(rows, row) != 0)
		return 0;
	for (; *texts; texts++) {
		struct json_object *text = json_object_new_string(*texts);

		if (!text || json_object_array_add(row, text) != 0)
			return 0;
	}
	return 1;
}

enum vouch_error_code upgrade_inventory_save(struct upgrading *it)
{
	const struct vouch_inventory *inventory = &it->impact.before;
	struct json_object *rows = json_object_new_array();
	const char *text = NULL;
	int is_whole = rows != NULL;
	enum vouch_error_code code;

	for (int kind = 0; is_whole && kind < VOUCH_ITEM_KIND_COUNT; kind++) {
		const char *word = vouch__item_kind_word(kind);

		if (inventory->is_listed[kind])
			is_whole &= row_add(rows, WORDS(word));
		VOUCH_EACH_ITEM (item, inventory, kind)
			is_whole &=
				row_add(rows, WORDS(word, item->name,
						    item->value, item->detail));
	}
	if (is_whole)
		text = json_object_to_json_string(rows);
	code = text ? vouch__pg_file_replace(&it->job.from,
					     VOUCH_PG_UPGRADE_INVENTORY, text,
					     it->error)
		    : vouch__error_set(it->error, VOUCH_E_MEMORY,
				       "out of memory");
	json_object_put(rows);
	return code;
}

static const char *text_at(struct json_object *row, size_t at)
{
	return json_object_get_string(json_object_array_get_idx(row, at));
}

static void row_read(struct json_object *row, struct vouch_inventory *inventory)
{
	if (!json_object_is_type(row, json_type_array) || !text_at(row, 0))
		return;
	for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++) {
		if (strcmp(text_at(row, 0), vouch__item_kind_word(kind)) != 0)
			continue;
		if (text_at(row, 1))
			vouch__inventory_add(inventory, kind, text_at(row, 1),
					     text_at(row, 2), text_at(row, 3));
		else
			inventory->is_listed[kind] = 1;
	}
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
	for (size_t i = 0; is_there && i < json_object_array_length(rows); i++)
		row_read(json_object_array_get_idx(rows, i),
			 &it->impact.before);
	json_object_put(rows);
	free(text);
	return is_there && !it->impact.before.is_out_of_memory;
}

enum vouch_error_code upgrade_inventory_forget(struct upgrading *it)
{
	return vouch__pg_file_remove(&it->job.from, VOUCH_PG_UPGRADE_INVENTORY,
				     it->error);
}
