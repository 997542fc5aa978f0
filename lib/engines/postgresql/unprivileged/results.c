/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file compiles the generated wrappers, and passes on the outputs that
 * have allocated memory. The child calls TYPE_write(), and the parent calls
 * TYPE_read(), which returns false for an incomplete stream.
 */
#include <json-c/json.h>

#include "common/json.h"
#define VOUCH_KEEPS_NAMES
#include "engines/postgresql/unprivileged.h"
#include "engines/postgresql/unprivileged/child.h"

#include "unprivileged_bounds.h"

#define WRITE(items, count) (void)fwrite(items, sizeof(*(items)), count, stream)
#define READ(items, count)                                                     \
	(fread(items, sizeof(*(items)), count, stream) == (count))
#define READ_NEW(items, count)                                                 \
	(((items) = calloc((size_t)(count) + 1, sizeof(*(items)))) != NULL &&  \
	 READ(items, count))

static void child_loss_report(struct vouch_error *error)
{
	(void)vouch__error_set(error, VOUCH_E_TIMEOUT,
			       "the child process for PostgreSQL did not "
			       "start, or was terminated");
}

/* Returns false if the call had no child. A lost child's stream is empty. */
static int stream_open(struct vouch_child_call *call, int is_done)
{
	if (!is_done && !call->stream)
		call->stream = fopen("/dev/null", "re");
	if (call->stream)
		(void)fseek(call->stream, 0, is_done ? SEEK_SET : SEEK_END);
	return call->stream != NULL;
}

static void text_write(char *const *text, FILE *stream)
{
	(void)fprintf(stream, "%s%c", *text ? *text : "", '\0');
}

static int text_read(char **text, FILE *stream)
{
	*text = NULL;
	return getdelim(text, &(size_t){ 0 }, '\0', stream) > 0;
}

static void start_by_other_write(struct vouch_start_by_other *it, FILE *stream)
{
	text_write(&it->options, stream);
	text_write(&it->environment, stream);
}

static int start_by_other_read(struct vouch_start_by_other *it, FILE *stream)
{
	return text_read(&it->options, stream) &&
	       text_read(&it->environment, stream);
}

/* The object's values are texts. */
static void json_object_write(struct json_object *it, FILE *stream)
{
	json_object_object_foreach(it, key, value)(void)
		fprintf(stream, "%s%c%s%c", key, '\0',
			json_object_get_string(value), '\0');
}

static int json_object_read(struct json_object *it, FILE *stream)
{
	for (;;) {
		VOUCH_OWNED_TEXT(key) = NULL;
		VOUCH_OWNED_TEXT(value) = NULL;

		if (!text_read(&key, stream))
			return feof(stream);
		if (!text_read(&value, stream) ||
		    vouch__json_put_text(it, key, value) != VOUCH_OK)
			return 0;
	}
}

static void timelines_write(struct vouch_timelines *it, FILE *stream)
{
	WRITE(it, 1);
	WRITE(it->ancestors, it->count);
}

static int timelines_read(struct vouch_timelines *it, FILE *stream)
{
	const int has_head = READ(it, 1);

	it->allocated = NULL;
	if (has_head && READ_NEW(it->allocated, it->count)) {
		it->ancestors = it->allocated;
		return 1;
	}
	vouch__timelines_release(it);
	return 0;
}

static void diverged_write(struct vouch_diverged *it, FILE *stream)
{
	WRITE(it, 1);
	WRITE(it->tables, it->table_count);
}

/* vouch__pg_branch_keep() reads the WAL again if it finds an empty `log`. */
static int diverged_read(struct vouch_diverged *it, FILE *stream)
{
	int is_whole;

	vouch__pg_branch_release(it);
	is_whole = READ(it, 1);
	diverged_bound(it);
	is_whole = is_whole && READ_NEW(it->tables, it->table_count);
	it->table_count = is_whole ? it->table_count : 0;
	VOUCH_EACH (table, it->tables, it->table_count)
		branch_table_bound(table);
	return is_whole && vouch__pg_branch_log_make(it);
}

static void inventory_write(struct vouch_inventory *it, FILE *stream)
{
	WRITE(it, 1);
	VOUCH_EACH (item, it->items, it->count) {
		WRITE(item, 1);
		text_write(&item->name, stream);
		text_write(&item->value, stream);
		text_write(&item->detail, stream);
	}
}

static int item_read(struct vouch_inventory *it, FILE *stream)
{
	struct vouch_item sent, *added = NULL;
	VOUCH_OWNED_TEXT(name) = NULL;
	VOUCH_OWNED_TEXT(value) = NULL;
	VOUCH_OWNED_TEXT(detail) = NULL;

	if (READ(&sent, 1) && (unsigned int)sent.kind < VOUCH_ITEM_KIND_COUNT &&
	    text_read(&name, stream) && text_read(&value, stream) &&
	    text_read(&detail, stream))
		added = vouch__inventory_add(it, sent.kind, name, value,
					     detail);
	if (added)
		added->bytes = sent.bytes;
	return added != NULL;
}

/* Callers treat an inventory that lacked memory as incomplete. */
static int inventory_read(struct vouch_inventory *it, FILE *stream)
{
	struct vouch_inventory sent = { 0 };
	int is_whole = READ(&sent, 1);

	vouch__inventory_free(it);
	while (is_whole && it->count < sent.count)
		is_whole = item_read(it, stream);
	if (is_whole)
		memcpy(it->is_listed, sent.is_listed, sizeof(it->is_listed));
	it->is_standby = sent.is_standby;
	it->is_out_of_memory = !is_whole || sent.is_out_of_memory;
	return is_whole;
}

#include "unprivileged_calls.h"
