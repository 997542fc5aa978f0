/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/disconnection.h"

#include <json-c/json.h>

#include "common/json.h"
#include "engines/postgresql/replication/replication.h"
#include "storage/state_file.h"

#define KEY "disconnected"

static const struct vouch_field fields[] = {
	VOUCH_FIELD(vouch_lost_primary, node, "node", NAME),
	VOUCH_FIELD(vouch_lost_primary, epoch, "epoch", WIDE),
};
static const struct vouch_shape shape = VOUCH_SHAPE(vouch_lost_primary, fields);

enum vouch_error_code
vouch__lost_primary_write(const struct vouch_config *config,
			  const struct vouch_lost_primary *lost,
			  struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_DISCONNECTED, &shape, lost,
				  error);
}

static enum vouch_error_code lost_read(const struct vouch_config *config,
				       struct vouch_lost_primary *lost)
{
	return vouch__state_load(config, VOUCH_FILE_DISCONNECTED, &shape, lost,
				 VOUCH_IGNORED);
}

uint64_t vouch__lost_epoch(const struct vouch_config *config)
{
	struct vouch_lost_primary lost;
	const enum vouch_error_code code = lost_read(config, &lost);

	return code == VOUCH_OK || code == VOUCH_E_NOT_FOUND ? lost.epoch
							     : UINT64_MAX;
}

/* An earlier release ignores the record, and may have followed that node
 * again. */
struct vouch_disconnection
vouch__disconnection_own(const struct vouch_context *context)
{
	const struct vouch_config *config = context->config;
	struct vouch_disconnection own = { .supported = VOUCH_YES };
	struct vouch_lost_primary lost;

	/* Behind a guard, or for a server that vouch did not start, another
	 * program chooses the upstream server. */
	if (!context->engine || !context->engine->refuses_reads ||
	    vouch__pg_follows(config, config->node) == VOUCH_UNKNOWN)
		own.supported = VOUCH_NO;
	else if (lost_read(config, &lost) == VOUCH_OK &&
		 vouch__pg_follows(config, lost.node) == VOUCH_NO)
		own.epoch = lost.epoch;
	return own;
}

/* The report is a field of the testimony's first grant. Every release publishes
 * its attribute before a promotion if those grants differ. So no report
 * outlives a downgrade. */
static struct json_object *report_place(struct json_object *notes)
{
	struct json_object *granted, *grants;

	if (!json_object_object_get_ex(notes, "granted", &granted) ||
	    !json_object_object_get_ex(granted, "grants", &grants) ||
	    !json_object_is_type(grants, json_type_array))
		return NULL;
	return json_object_array_get_idx(grants, 0);
}

enum vouch_error_code
vouch__disconnection_put(const struct vouch_context *context,
			 struct json_object *notes)
{
	const struct vouch_disconnection own =
		vouch__disconnection_own(context);
	struct json_object *place = report_place(notes);

	return place && own.supported == VOUCH_YES
		       ? vouch__json_put_u64(place, KEY, own.epoch)
		       : VOUCH_OK;
}

static struct vouch_disconnection report_parse(const char *text)
{
	struct vouch_disconnection report = { 0 };
	VOUCH_OWNED_JSON(notes) = NULL;

	if (vouch__json_parse(text, strlen(text), &notes, NULL) != VOUCH_OK)
		return report;
	if (!json_object_object_get_ex(report_place(notes), KEY, NULL))
		report.supported = VOUCH_NO;
	else if (vouch__json_get_u64(report_place(notes), KEY, INT64_MAX,
				     &report.epoch, NULL) == VOUCH_OK)
		report.supported = VOUCH_YES;
	return report;
}

struct vouch_disconnection
vouch__disconnection_of(const struct vouch_notes_told *told, const char *node)
{
	for (uint32_t i = 0; i < told->count; i++) {
		if (strcmp(told->by[i].node, node) == 0)
			return report_parse(told->by[i].text);
	}
	return (struct vouch_disconnection){ 0 };
}
