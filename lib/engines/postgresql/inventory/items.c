/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The list of items. */
#include <stdlib.h>
#include <string.h>

#include "engines/postgresql/inventory/inventory.h"

static const struct {
	const char *word, *noun;
} kinds[] = {
#define KIND(code, word, noun) { word, noun },
	VOUCH_ITEM_KINDS(KIND)
#undef KIND
};

const char *vouch__item_kind_word(enum vouch_item_kind kind)
{
	return kinds[kind].word;
}

const char *vouch__item_kind_noun(enum vouch_item_kind kind)
{
	return kinds[kind].noun;
}

static void item_free(struct vouch_item *item)
{
	free(item->name);
	free(item->value);
	free(item->detail);
}

static int room_make(struct vouch_inventory *inventory)
{
	const size_t capacity = 2 * inventory->capacity + 64;
	struct vouch_item *items;

	if (inventory->count < inventory->capacity)
		return 1;
	items = reallocarray(inventory->items, capacity, sizeof(*items));
	if (!items)
		return 0;
	inventory->items = items;
	inventory->capacity = capacity;
	return 1;
}

struct vouch_item *vouch__inventory_add(struct vouch_inventory *inventory,
					enum vouch_item_kind kind,
					const char *name, const char *value,
					const char *detail)
{
	struct vouch_item item = { .kind = kind,
				   .name = strdup(name ? name : ""),
				   .value = strdup(value ? value : ""),
				   .detail = strdup(detail ? detail : "") };

	if (!item.name || !item.value || !item.detail ||
	    !room_make(inventory)) {
		item_free(&item);
		inventory->is_out_of_memory = 1;
		return NULL;
	}
	inventory->items[inventory->count] = item;
	return &inventory->items[inventory->count++];
}

const struct vouch_item *
vouch__inventory_next(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind, const struct vouch_item *after)
{
	for (size_t i = after ? (size_t)(after - inventory->items) + 1 : 0;
	     i < inventory->count; i++)
		if (inventory->items[i].kind == kind)
			return &inventory->items[i];
	return NULL;
}

const struct vouch_item *
vouch__inventory_find(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind, const char *name)
{
	VOUCH_EACH_ITEM (item, inventory, kind)
		if (strcmp(item->name, name) == 0)
			return item;
	return NULL;
}

void vouch__inventory_free(struct vouch_inventory *inventory)
{
	for (size_t i = 0; i < inventory->count; i++)
		item_free(&inventory->items[i]);
	free(inventory->items);
	memset(inventory, 0, sizeof(*inventory));
}
