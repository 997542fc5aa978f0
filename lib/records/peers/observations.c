/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stores the primary's recent WAL positions, the members' collation
 * versions, and the asynchronous writers.
 */
#include "records/peers/observations.h"

#include "common/json.h"
#include "storage/state_file.h"

/* --- WAL positions and clocks --------------------------------------------- */

static VOUCH_TABLE(clock_shape, vouch_clock_reading,
	VOUCH_FIELD(vouch_clock_reading, asked_ms, "asked", U64),
	VOUCH_FIELD(vouch_clock_reading, answered_ms, "answered", U64),
	VOUCH_FIELD(vouch_clock_reading, shown_ms, "shown", U64),
	VOUCH_FIELD(vouch_clock_reading, origin_ms, "origin", U64),
);

static VOUCH_TABLE(sighting_shape, vouch_sighting,
	VOUCH_FIELD(vouch_sighting, epoch, "epoch", U64),
	VOUCH_OPTIONAL(vouch_sighting, incarnation, "incarnation", NAME),
	VOUCH_FIELD(vouch_sighting, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_sighting, at_ms, "at", U64),
	VOUCH_FIELD(vouch_sighting, lsn, "lsn", WIDE),
	VOUCH_NESTED(vouch_sighting, clock, "", INLINE, clock_shape, 0),
);

/* An invalid part stays zero, which means unknown. */
#define PART(f, kind, of)                                                      \
	VOUCH_NESTED(vouch_sightings, f, #f, kind, of, VOUCH_MAY_FAIL)
static VOUCH_TABLE(sightings_shape, vouch_sightings,
	PART(clocks, MAP, clock_shape),
	PART(last, OBJECT, sighting_shape),
	PART(reached, OBJECT, sighting_shape),
	PART(ended, OBJECT, sighting_shape),
);

uint64_t vouch__clock_origin_ms(void)
{
	return (uint64_t)vouch__clock_ms() - vouch__clock_steady_ms();
}

void vouch__sightings_read(const struct vouch_config *config,
			   struct vouch_sightings *sightings)
{
	/* An unreadable file leaves every part unknown. */
	(void)!vouch__state_load(config, VOUCH_FILE_SIGHTINGS, &sightings_shape,
				 sightings, VOUCH_IGNORED);
}

enum vouch_error_code
vouch__sightings_write(const struct vouch_config *config,
		       const struct vouch_sightings *sightings,
		       struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_SIGHTINGS,
				  &sightings_shape, sightings, error);
}

/* --- collation versions --------------------------------------------------- */

static VOUCH_TABLE(collation_shape, vouch_text_order,
	VOUCH_FIELD(vouch_text_order, libc, "libc", NAME),
	VOUCH_FIELD(vouch_text_order, icu, "icu", NAME),
	VOUCH_FIELD(vouch_text_order, run, "run", WIDE),
);

int vouch__text_order_noted(const struct vouch_config *config,
			    const char *member, struct vouch_text_order *order)
{
	VOUCH_OWNED_JSON(json) = NULL;

	/* An unreadable file has no member. */
	(void)!vouch__state_read(config, VOUCH_FILE_TEXT_ORDER, &json,
				 VOUCH_IGNORED);
	return vouch__shape_get(
		       &collation_shape,
		       json_object_object_get(
			       json_object_object_get(json, "nodes"), member),
		       order, NULL) == VOUCH_OK;
}

/* The rest of the file stays, which includes the former members. */
static enum vouch_error_code order_store(const struct vouch_config *config,
					 int directory, const char *member,
					 const struct vouch_text_order *order,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	const enum vouch_error_code code = vouch__state_read_at(
		config, directory, VOUCH_FILE_TEXT_ORDER, &json, error);
	struct json_object *nodes = json_object_object_get(json, "nodes");

	/* Only standby/damaged_records.c replaces an unreadable file. */
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	if (!json_object_is_type(nodes, json_type_object)) {
		json_object_put(json);
		json = json_object_new_object();
		nodes = json_object_new_object();
		if (vouch__json_put(json, "nodes", nodes) != VOUCH_OK)
			return VOUCH_NO_MEMORY(error);
	}
	if (vouch__json_put(nodes, member,
			    vouch__shape_json(&collation_shape, order)) !=
	    VOUCH_OK)
		return VOUCH_NO_MEMORY(error);
	return vouch__state_write_at(config, directory, VOUCH_FILE_TEXT_ORDER,
				     json, error);
}

enum vouch_error_code
vouch__text_order_note(const struct vouch_config *config, const char *member,
		       const struct vouch_text_order *order,
		       struct vouch_error *error)
{
	struct vouch_text_order known;
	VOUCH_OWNED_FD(directory) = -1;

	if (vouch__text_order_noted(config, member, &known) &&
	    strcmp(known.libc, order->libc) == 0 &&
	    strcmp(known.icu, order->icu) == 0 && known.run == order->run)
		return VOUCH_OK;
	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	return order_store(config, directory, member, order, error);
}

/* --- asynchronous writers ------------------------------------------------- */

/* Beyond this number, writers that are gone are forgotten, the oldest first. */
enum { KNOWN_MAX = 1000 };

/* Times are texts of vouch__clock_utc(), which sort in their order. */
static const char *text_of(struct json_object *object, const char *key)
{
	const char *text =
		json_object_get_string(json_object_object_get(object, key));

	return text ? text : "";
}

static int is_gone(struct json_object *writer)
{
	return text_of(writer, "before")[0] != '\0';
}

static VOUCH_TABLE(writers_shape, vouch_writers,
	VOUCH_FIELD(vouch_writers, complete_at, "complete_at", NAME),
	VOUCH_FIELD(vouch_writers, known, "writers", JSON),
);

static void record_load(const struct vouch_config *config,
			struct vouch_writers *writers)
{
	VOUCH_OWNED_JSON(record) = NULL;
	struct json_object *known = NULL;

	if (vouch__state_read(config, VOUCH_FILE_WRITERS, &record,
			      VOUCH_IGNORED) == VOUCH_OK)
		known = json_object_object_get(record, "writers");
	writers->known = json_object_is_type(known, json_type_object)
				 ? json_object_get(known)
				 : json_object_new_object();
	VOUCH_PRINT(writers->complete_at, "%s", text_of(record, "complete_at"));
}

/* Returns the number of new writers. One that returns keeps its first time. */
static int found_add(struct vouch_writers *writers)
{
	int count = 0;

	json_object_object_foreach(writers->found, name, fix)
	{
		struct json_object *writer =
			json_object_object_get(writers->known, name);

		if (!json_object_is_type(writer, json_type_object)) {
			writer = json_object_new_object();
			if (!writer)
				continue;
			field_text(writer, "after", writers->complete_at);
			field_json(writers->known, name, writer);
			count++;
		}
		count += is_gone(writer);
		json_object_object_del(writer, "before");
		field_text(writer, "fix", json_object_get_string(fix));
	}
	return count;
}

/* Returns the number of writers that a complete check no longer found. */
static int others_end(struct vouch_writers *writers, const char *now)
{
	int count = 0;

	json_object_object_foreach(writers->known, name, writer)
	{
		if (json_object_object_get(writers->found, name) ||
		    !json_object_is_type(writer, json_type_object))
			continue;
		if (!is_gone(writer)) {
			field_text(writer, "before", now);
			count++;
		} else if (json_object_object_length(writers->known) >
			   KNOWN_MAX) {
			json_object_object_del(writers->known, name);
		}
	}
	return count;
}

void vouch__writers_check(const struct vouch_config *config,
			  const struct vouch_engine *engine, int limit_ms,
			  enum vouch_writers_storing storing,
			  struct vouch_writers *writers)
{
	struct vouch_error why = { 0 };
	char now[VOUCH_CLOCK_SIZE];
	int changes;

	vouch__writers_release(writers);
	if (!engine)
		return;
	writers->found = json_object_new_object();
	if (writers->found &&
	    engine->writers_observe(config, vouch__deadline_in(limit_ms),
				    writers->found, &why) != VOUCH_OK)
		writers->error = why;
	record_load(config, writers);
	if (!writers->found || !writers->known) {
		vouch__writers_release(writers);
		return;
	}
	changes = found_add(writers);
	vouch__clock_utc(now);
	if (writers->error.code == VOUCH_OK) {
		changes += others_end(writers, now);
		memcpy(writers->complete_at, now, sizeof(now));
	}
	if (changes > 0 || (storing == VOUCH_WRITERS_STORE_ALWAYS &&
			    writers->error.code == VOUCH_OK))
		/* The next check finds the same changes, and tries again. */
		(void)!vouch__state_store(config, VOUCH_FILE_WRITERS,
					  &writers_shape, writers,
					  VOUCH_IGNORED);
}

void vouch__writers_release(struct vouch_writers *writers)
{
	json_object_put(writers->found);
	json_object_put(writers->known);
	memset(writers, 0, sizeof(*writers));
}

static int existed_at(struct json_object *writer, const char *utc)
{
	if (!utc)
		return !is_gone(writer);
	return strcmp(text_of(writer, "after"), utc) <= 0 &&
	       (!is_gone(writer) ||
		strcmp(utc, text_of(writer, "before")) <= 0);
}

struct json_object *vouch__writers_at(const struct vouch_writers *writers,
				      const char *utc)
{
	struct json_object *list = json_object_new_array();

	if (!list || !writers->known)
		return list;
	json_object_object_foreach(writers->known, name, writer)
	{
		struct json_object *one = existed_at(writer, utc)
						  ? json_object_new_object()
						  : NULL;

		if (!one)
			continue;
		field_text(one, "name", name);
		field_text(one, "fix", text_of(writer, "fix"));
		(void)json_object_array_add(list, one);
	}
	return list;
}

int vouch__writers_are_complete(const struct vouch_writers *writers,
				const char *utc)
{
	return writers->found &&
	       (writers->error.code == VOUCH_OK ||
		(utc && strcmp(utc, writers->complete_at) <= 0));
}
