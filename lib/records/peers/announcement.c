/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/announcement.h"

#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

VOUCH_TABLE(vouch__announcement_shape, vouch_announcement,
	VOUCH_FIELD(vouch_announcement, epoch, "epoch", U64),
	VOUCH_OPTIONAL(vouch_announcement, node, "node", NAME),
);

/* Returns true if the node may make a change after that or a later epoch. */
static int covers(const struct vouch_announcement *announcement,
		  const char *node, uint64_t epoch)
{
	return announcement->epoch != 0 && announcement->epoch >= epoch &&
	       (announcement->node[0] == '\0' ||
		strcmp(announcement->node, node) == 0);
}

int vouch__announcement_includes(const struct vouch_announcement *copy,
				 const struct vouch_announcement *announcement)
{
	return covers(copy, announcement->node, announcement->epoch);
}

void vouch__announcement_add(const struct vouch_config *config,
			     const struct vouch_announcement *announcement,
			     struct vouch_node_witness *members)
{
	for (uint32_t i = 0; i < config->member_count; i++)
		if (covers(announcement, config->members[i].name,
			   members[i].announced))
			members[i].announced = announcement->epoch;
}

enum vouch_error_code
vouch__announcement_write(struct vouch_context *context,
			  const struct vouch_announcement *announcement,
			  struct vouch_error *error)
{
	return vouch__named_store(context, VOUCH_NAMED_ANNOUNCEMENT,
				  &vouch__announcement_shape, announcement,
				  error);
}

void vouch__announcement_load(const struct vouch_config *config,
			      struct vouch_announcement *announcement)
{
	const enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_ANNOUNCEMENT, &vouch__announcement_shape,
		announcement, VOUCH_IGNORED);

	if (code == VOUCH_E_NOT_FOUND)
		*announcement = (struct vouch_announcement){ 0 };
	else if (code != VOUCH_OK)
		*announcement =
			(struct vouch_announcement){ INT64_MAX - 1, "" };
}

enum vouch_error_code vouch__announcement_store(struct vouch_context *context,
						struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	struct vouch_announcement shared, own;
	uint32_t count = VOUCH_GRANTS_MAX;
	uint64_t promoted;

	VOUCH_TRY(vouch__named_load(context, VOUCH_NAMED_ANNOUNCEMENT,
				    &vouch__announcement_shape, &shared,
				    error));
	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	promoted = vouch__granted_epoch(grants, count, VOUCH_GRANTED_HAPPENED);
	if (shared.epoch == 0 || shared.epoch < promoted)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no change is announced");
	vouch__announcement_load(context->config, &own);
	/* The node of an earlier announcement may still make its change. */
	if (own.epoch != 0 && own.epoch >= promoted &&
	    strcmp(own.node, shared.node) != 0)
		shared.node[0] = '\0';
	if (own.epoch > shared.epoch)
		shared.epoch = own.epoch;
	return vouch__state_store(context->config, VOUCH_FILE_ANNOUNCEMENT,
				  &vouch__announcement_shape, &shared, error);
}

void vouch__announcement_expire(struct vouch_context *context, uint64_t epoch)
{
	struct vouch_announcement shared, own;

	vouch__announcement_load(context->config, &own);
	if (own.epoch == 0 ||
	    vouch__named_load(context, VOUCH_NAMED_ANNOUNCEMENT,
			      &vouch__announcement_shape, &shared,
			      VOUCH_IGNORED) != VOUCH_OK ||
	    shared.epoch >= epoch)
		return;
	/* A copy that stays is removed a minute later. */
	(void)!vouch__state_forget(context->config, VOUCH_FILE_ANNOUNCEMENT,
				   VOUCH_IGNORED);
}
