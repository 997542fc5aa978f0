/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/writers.h"

#include <stdio.h>
#include <string.h>

#include "storage/state_file.h"

/* Beyond this number, writers that are gone are forgotten, the oldest first. */
enum { KNOWN_MAX = 1000 };

/* Times are texts of vouch__clock_utc(), which sort in their order. */
static const char *text_of(struct json_object *object, const char *key)
{
	const char *text =
		json_object_get_string(json_object_object_get(object, key));

	return text ? text : "";
}

static void text_set(struct json_object *object, const char *key,
		     const char *text)
{
	(void)json_object_object_add(object, key, json_object_new_string(text));
}

static int is_gone(struct json_object *writer)
{
	return text_of(writer, "before")[0] != '\0';
}

static void record_load(const struct vouch_config *config,
			struct vouch_writers *writers)
{
	struct vouch_error ignored = { 0 };
	struct json_object *record = NULL, *known = NULL;

	if (vouch__state_read(config, VOUCH_FILE_WRITERS, &record, &ignored) ==
	    VOUCH_OK)
		known = json_object_object_get(record, "writers");
	writers->known = json_object_is_type(known, json_type_object)
				 ? json_object_get(known)
				 : json_object_new_object();
	(void)snprintf(writers->complete_at, sizeof(writers->complete_at), "%s",
		       text_of(record, "complete_at"));
	json_object_put(record);
}

static void record_store(const struct vouch_config *config,
			 const struct vouch_writers *writers)
{
	struct vouch_error ignored = { 0 };
	struct json_object *record = json_object_new_object();

	if (!record)
		return;
	text_set(record, "complete_at", writers->complete_at);
	(void)json_object_object_add(record, "writers",
				     json_object_get(writers->known));
	/* The next check finds the same changes, and tries again. */
	if (vouch__state_keep(config, VOUCH_FILE_WRITERS, record, VOUCH_OK,
			      &ignored) != VOUCH_OK)
		return;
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
			text_set(writer, "after", writers->complete_at);
			(void)json_object_object_add(writers->known, name,
						     writer);
			count++;
		}
		count += is_gone(writer);
		json_object_object_del(writer, "before");
		text_set(writer, "fix", json_object_get_string(fix));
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
			text_set(writer, "before", now);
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
	if (!engine || !engine->writers_observe)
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
		record_store(config, writers);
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
		text_set(one, "name", name);
		text_set(one, "fix", text_of(writer, "fix"));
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
