/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/sightings.h"

#include <string.h>

#include "common/clock.h"
#include "common/json.h"
#include "storage/state_file.h"

static const struct vouch_field clock_fields[] = {
	VOUCH_FIELD(vouch_clock_reading, asked_ms, "asked", U64),
	VOUCH_FIELD(vouch_clock_reading, answered_ms, "answered", U64),
	VOUCH_FIELD(vouch_clock_reading, shown_ms, "shown", U64),
	VOUCH_FIELD(vouch_clock_reading, origin_ms, "origin", U64),
};
static const struct vouch_shape clock_shape =
	VOUCH_SHAPE(vouch_clock_reading, clock_fields);

static const struct vouch_field fields[] = {
	VOUCH_FIELD(vouch_sighting, epoch, "epoch", U64),
	VOUCH_FIELD_MAY(vouch_sighting, incarnation, "incarnation", NAME,
			VOUCH_MAY_LACK),
	VOUCH_FIELD(vouch_sighting, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_sighting, at_ms, "at", U64),
	VOUCH_FIELD(vouch_sighting, lsn, "lsn", WIDE),
	VOUCH_FIELD(vouch_sighting, clock.asked_ms, "asked", U64),
	VOUCH_FIELD(vouch_sighting, clock.answered_ms, "answered", U64),
	VOUCH_FIELD(vouch_sighting, clock.shown_ms, "shown", U64),
	VOUCH_FIELD(vouch_sighting, clock.origin_ms, "origin", U64),
};
static const struct vouch_shape shape = VOUCH_SHAPE(vouch_sighting, fields);

uint64_t vouch__clock_origin_ms(void)
{
	return (uint64_t)vouch__clock_ms() - vouch__clock_steady_ms();
}

static void part_get(struct json_object *json, const char *key,
		     const struct vouch_shape *of, void *record)
{
	struct json_object *part;

	if (json_object_object_get_ex(json, key, &part))
		(void)!vouch__shape_get(of, part, record, NULL);
}

void vouch__sightings_read(const struct vouch_config *config,
			   struct vouch_sightings *sightings)
{
	struct json_object *json = NULL, *clocks = NULL;
	struct vouch_error ignored = { 0 };

	memset(sightings, 0, sizeof(*sightings));
	if (vouch__state_read(config, VOUCH_FILE_SIGHTINGS, &json, &ignored) !=
	    VOUCH_OK)
		return;
	part_get(json, "last", &shape, &sightings->last);
	part_get(json, "reached", &shape, &sightings->reached);
	part_get(json, "ended", &shape, &sightings->ended);
	(void)json_object_object_get_ex(json, "clocks", &clocks);
	for (uint32_t i = 0; i < config->member_count; i++)
		part_get(clocks, config->members[i].name, &clock_shape,
			 &sightings->clocks[i]);
	json_object_put(json);
}

static enum vouch_error_code part_put(struct json_object *json, const char *key,
				      const struct vouch_shape *of,
				      const void *record,
				      enum vouch_error_code code)
{
	return code == VOUCH_OK ? vouch__json_put(json, key,
						  vouch__shape_json(of, record))
				: code;
}

enum vouch_error_code
vouch__sightings_write(const struct vouch_config *config,
		       const struct vouch_sightings *sightings,
		       struct vouch_error *error)
{
	struct json_object *json = json_object_new_object();
	struct json_object *clocks = json_object_new_object();
	enum vouch_error_code code = vouch__json_put(json, "clocks", clocks);

	code = part_put(json, "last", &shape, &sightings->last, code);
	code = part_put(json, "reached", &shape, &sightings->reached, code);
	code = part_put(json, "ended", &shape, &sightings->ended, code);
	for (uint32_t i = 0; i < config->member_count; i++)
		code = part_put(clocks, config->members[i].name, &clock_shape,
				&sightings->clocks[i], code);
	return vouch__state_keep(config, VOUCH_FILE_SIGHTINGS, json, code,
				 error);
}
