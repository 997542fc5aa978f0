/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/removed_members.h"

#include "storage/state_file.h"

VOUCH_TABLE(vouch__removed_shape, vouch_removed,
	VOUCH_COUNTED(vouch_removed, names, "removed", NAMES, count,
		      .may = VOUCH_MAY_LACK),
	VOUCH_OPTIONAL(vouch_removed, last, "last_removed", NAME),
);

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

/* Returns false for a damaged record. */
static int load(const struct vouch_config *config, struct vouch_removed *all)
{
	const enum vouch_error_code code =
		vouch__state_load(config, VOUCH_FILE_REMOVED,
				  &vouch__removed_shape, all, VOUCH_IGNORED);

	if (code == VOUCH_OK || code == VOUCH_E_NOT_FOUND)
		return 1;
	VOUCH_EACH (member, config->members, config->member_count)
		name_add(all, member->name);
	return 0;
}

enum vouch_error_code vouch__removal_record(const struct vouch_config *config,
					    const char *name,
					    struct vouch_error *error)
{
	struct vouch_removed all;

	(void)load(config, &all);
	name_add(&all, name);
	vouch__copy(all.last, name, VOUCH_NAME_SIZE);
	if (vouch__state_store(config, VOUCH_FILE_REMOVED,
			       &vouch__removed_shape, &all, error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(
		error, "P6-S1: could not record the removal of %s", name);
}

enum vouch_error_code vouch__removal_store(struct vouch_context *context,
					   struct vouch_error *error)
{
	struct vouch_removed shared;

	VOUCH_TRY(vouch__named_load(context, VOUCH_NAMED_REMOVAL,
				    &vouch__removed_shape, &shared, error));
	if (shared.last[0] == '\0')
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no member is being removed");
	return vouch__removal_record(context->config, shared.last, error);
}

int vouch__grant_names(const struct vouch_cluster_grant *grant,
		       const char *name)
{
	for (uint32_t i = 0; i < grant->member_count; i++)
		if (strcmp(grant->members[i], name) == 0)
			return 1;
	return strcmp(grant->holder, name) == 0;
}

void vouch__returned_load(const struct vouch_config *config,
			  const struct vouch_cluster_grant *newest,
			  struct vouch_removed *returned)
{
	struct vouch_removed all;

	if (!load(config, &all))
		newest = NULL;
	returned->count = 0;
	VOUCH_COPY(returned->last, all.last);
	for (uint32_t i = 0; i < all.count; i++)
		if (vouch__listed_member(config, all.names[i]) &&
		    (!newest || !vouch__grant_names(newest, all.names[i])))
			name_add(returned, all.names[i]);
}

int vouch__returned_confirm(const struct vouch_config *config,
			    const struct vouch_cluster_grant *newest)
{
	struct vouch_removed all, kept = { 0 };

	(void)load(config, &all);
	/* The latest removal is recorded before the list changes. */
	if (!vouch__listed_member(config, all.last) ||
	    !vouch__grant_names(newest, all.last))
		VOUCH_COPY(kept.last, all.last);
	for (uint32_t i = 0; i < all.count; i++)
		if (!vouch__listed_member(config, all.names[i]) ||
		    strcmp(all.names[i], kept.last) == 0)
			name_add(&kept, all.names[i]);
	return kept.count < all.count &&
	       vouch__state_store(config, VOUCH_FILE_REMOVED,
				  &vouch__removed_shape, &kept,
				  VOUCH_IGNORED) == VOUCH_OK;
}
