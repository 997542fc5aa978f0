/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/disconnection.h"

#include "common/json.h"
#include "records/peers/peer_positions.h"
#include "storage/state_file.h"

#define KEY "disconnects"
/* The primary's incarnation distinguishes the same epoch of a former setup. */
#define REPORT "%" PRIu64 "-%s"

static VOUCH_TABLE(shape, vouch_lost_primary,
	VOUCH_FIELD(vouch_lost_primary, node, "node", NAME),
	VOUCH_FIELD(vouch_lost_primary, epoch, "epoch", WIDE),
);

enum vouch_error_code
vouch__lost_primary_write(const struct vouch_config *config,
			  const struct vouch_lost_primary *lost,
			  struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_DISCONNECTED, &shape, lost,
				  error);
}

uint64_t vouch__lost_epoch(const struct vouch_config *config)
{
	struct vouch_lost_primary lost;
	const enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_DISCONNECTED, &shape, &lost, VOUCH_IGNORED);

	return code == VOUCH_OK || code == VOUCH_E_NOT_FOUND ? lost.epoch
							     : UINT64_MAX;
}

/* The record counts only while the standby does not follow that node. */
struct vouch_disconnection
vouch__disconnection_own(const struct vouch_context *context)
{
	const struct vouch_config *config = context->config;
	struct vouch_disconnection own = { .supported = VOUCH_YES };
	struct vouch_lost_primary lost;

	/* Behind a guard, or for a server that vouch did not start, another
	 * program chooses the upstream server. */
	if (!context->engine || !context->engine->refuses_reads ||
	    context->engine->follows(config, config->node) == VOUCH_UNKNOWN)
		own.supported = VOUCH_NO;
	else if (vouch__state_load(config, VOUCH_FILE_DISCONNECTED, &shape,
				   &lost, VOUCH_IGNORED) == VOUCH_OK &&
		 context->engine->follows(config, lost.node) == VOUCH_NO)
		own.epoch = lost.epoch;
	return own;
}

/* The mark is a field of the testimony's first grant. Every release publishes
 * its attribute before a promotion if those grants differ. So no mark
 * outlives a downgrade. */
static struct json_object *mark_place(struct json_object *notes)
{
	struct json_object *granted = json_object_object_get(notes, "granted");

	return vouch__json_at(vouch__json_array(granted, "grants"), 0);
}

enum vouch_error_code
vouch__disconnection_put(const struct vouch_context *context,
			 struct json_object *notes)
{
	const struct vouch_disconnection own =
		vouch__disconnection_own(context);
	struct json_object *place = mark_place(notes);

	return place && own.supported == VOUCH_YES
		       ? vouch__json_put_u64(place, KEY, 1)
		       : VOUCH_OK;
}

enum vouch_answer
vouch__reports_disconnection(const struct vouch_notes_told *published,
			     const char *node)
{
	const char *text = vouch__published_by(published, node);
	VOUCH_OWNED_JSON(notes) = NULL;

	if (vouch__json_parse(text, strlen(text), &notes, NULL) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return json_object_object_get_ex(mark_place(notes), KEY, NULL)
		       ? VOUCH_YES
		       : VOUCH_NO;
}

enum vouch_error_code vouch__disconnection_publish(
	struct vouch_context *context, const struct vouch_cluster_grant *grant,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	char text[2 * VOUCH_NAME_SIZE] = "none";

	/* The only standby of two members reads its own record. */
	if (config->member_count <= 2)
		return VOUCH_OK;
	if (grant)
		VOUCH_PRINT(text, REPORT, grant->epoch, grant->incarnation);
	return VOUCH_MANAGER(
		context, report_set,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		VOUCH_DISCONNECTED, text, error);
}

int vouch__disconnection_names(const char *report, uint64_t epoch,
			       const char *incarnation)
{
	char text[2 * VOUCH_NAME_SIZE];

	return VOUCH_FITS(text, REPORT, epoch, incarnation) &&
	       strcmp(report, text) == 0;
}
