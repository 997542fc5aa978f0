/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/removed_members.h"

#include "storage/state_file.h"

static const struct vouch_field fields[] = {
	{ .name = "removed",
	  .type = VOUCH_FIELD_NAMES,
	  .offset = offsetof(struct vouch_removed, names),
	  .count_offset = offsetof(struct vouch_removed, count),
	  .max = VOUCH_NODES_MAX,
	  .may = VOUCH_MAY_LACK },
};
const struct vouch_shape vouch__removed_shape =
	VOUCH_SHAPE(vouch_removed, fields);

int vouch__removed_has(const struct vouch_removed *removed, const char *name)
{
	for (uint32_t i = 0; i < removed->count; i++)
		if (strcmp(removed->names[i], name) == 0)
			return 1;
	return 0;
}

static void name_add(struct vouch_removed *list, const char *name)
{
	if (vouch__removed_has(list, name))
		return;
	if (list->count == VOUCH_NODES_MAX)
		memmove(list->names[0], list->names[1],
			--list->count * sizeof(list->names[0]));
	vouch__copy(list->names[list->count], name, VOUCH_NAME_SIZE);
	list->count++;
}

static void load(const struct vouch_config *config, struct vouch_removed *all)
{
	const enum vouch_error_code code =
		vouch__state_load(config, VOUCH_FILE_REMOVED,
				  &vouch__removed_shape, all, VOUCH_IGNORED);

	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		VOUCH_EACH (member, config->members, config->member_count)
			name_add(all, member->name);
}

enum vouch_error_code vouch__removal_record(const struct vouch_config *config,
					    const char *name,
					    struct vouch_error *error)
{
	struct vouch_removed all;

	load(config, &all);
	name_add(&all, name);
	return vouch__state_store(config, VOUCH_FILE_REMOVED,
				  &vouch__removed_shape, &all, error);
}

/* A node that only the contract keeps is not on the list. */
static void divide(const struct vouch_config *config,
		   struct vouch_removed *returned, struct vouch_removed *others)
{
	const struct vouch_member *kept =
		config->members + config->member_count - config->kept_count;
	struct vouch_removed all;

	load(config, &all);
	returned->count = others->count = 0;
	for (uint32_t i = 0; i < all.count; i++) {
		const struct vouch_member *member =
			vouch__config_member(config, all.names[i]);

		name_add(member && member < kept ? returned : others,
			 all.names[i]);
	}
}

void vouch__returned_load(const struct vouch_config *config,
			  struct vouch_removed *returned)
{
	struct vouch_removed others;

	divide(config, returned, &others);
}

int vouch__returned_confirm(const struct vouch_config *config)
{
	struct vouch_removed returned, others;

	divide(config, &returned, &others);
	return returned.count > 0 &&
	       vouch__state_store(config, VOUCH_FILE_REMOVED,
				  &vouch__removed_shape, &others,
				  VOUCH_IGNORED) == VOUCH_OK;
}
