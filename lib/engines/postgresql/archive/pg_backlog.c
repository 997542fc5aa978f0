/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the record of unarchived segments, and its JSON form. */
#include <sys/param.h>

#include "common/shape.h"
#include "engines/postgresql/archive/backlog.h"

enum segment_state vouch__backlog_state(const struct backlog *backlog,
					uint64_t segment)
{
	VOUCH_EACH (range, backlog->ranges, backlog->count)
		if (range->from <= segment && segment < range->to)
			return (enum segment_state)range->state;
	return segment < backlog->next ? SEGMENT_ARCHIVED : SEGMENT_PENDING;
}

uint64_t vouch__backlog_count(const struct backlog *backlog,
			      enum segment_state state)
{
	uint64_t count = 0;

	VOUCH_EACH (range, backlog->ranges, backlog->count)
		if (range->state == state)
			count += range->to - range->from;
	return count;
}

/* A full record joins its two oldest ranges, so it forgets no segment. */
static void range_append(struct backlog *backlog, uint64_t from, uint64_t to,
			 uint32_t state)
{
	struct segment_range *ranges = backlog->ranges;

	if (from >= to || state == SEGMENT_ARCHIVED)
		return;
	if (backlog->count > 0 && ranges[backlog->count - 1].to == from &&
	    ranges[backlog->count - 1].state == state) {
		ranges[backlog->count - 1].to = to;
		return;
	}
	if (backlog->count == BACKLOG_RANGES) {
		ranges[1].from = ranges[0].from;
		ranges[1].state = SEGMENT_MISSING;
		memmove(ranges, ranges + 1, --backlog->count * sizeof(*ranges));
	}
	ranges[backlog->count++] = (struct segment_range){ from, to, state };
}

void vouch__backlog_set(struct backlog *backlog, uint64_t from, uint64_t to,
			enum segment_state state)
{
	const struct backlog old = *backlog;

	to = MIN(to, old.next);
	if (from >= to)
		return;
	backlog->count = 0;
	VOUCH_EACH (range, old.ranges, old.count)
		range_append(backlog, range->from, MIN(range->to, from),
			     range->state);
	range_append(backlog, from, to, state);
	VOUCH_EACH (range, old.ranges, old.count)
		range_append(backlog, MAX(range->from, to), range->to,
			     range->state);
}

void vouch__backlog_merge(struct backlog *backlog, const struct backlog *other,
			  uint64_t end)
{
	const uint64_t pending = backlog->next;
	uint64_t from = 0;

	end = MIN(end, other->next);
	backlog->next = MAX(pending, end);
	VOUCH_EACH (range, other->ranges, other->count) {
		vouch__backlog_set(backlog, from, MIN(range->from, end),
				   SEGMENT_ARCHIVED);
		vouch__backlog_set(backlog, MAX(range->from, pending),
				   range->to, (enum segment_state)range->state);
		from = range->to;
	}
	vouch__backlog_set(backlog, from, end, SEGMENT_ARCHIVED);
}

static VOUCH_TABLE(range_shape, segment_range,
	VOUCH_FIELD(segment_range, from, "from", U64),
	VOUCH_FIELD(segment_range, to, "to", U64),
	VOUCH_FIELD(segment_range, state, "state", U32),
);

static VOUCH_TABLE(shape, backlog,
	VOUCH_FIELD(backlog, system_id, "system_id", WIDE),
	VOUCH_FIELD(backlog, timeline, "timeline", U32),
	VOUCH_OPTIONAL(backlog, primary, "primary", NAME),
	VOUCH_FIELD(backlog, is_assumed, "assumed", BOOL),
	VOUCH_FIELD(backlog, next, "next", U64),
	VOUCH_FIELD(backlog, history, "history", U32),
	VOUCH_FIELD(backlog, is_history_refused, "history_refused", BOOL),
	VOUCH_OPTIONAL(backlog, withheld, "withheld", U32),
	VOUCH_FIELD(backlog, backup, "backup", U64),
	VOUCH_FIELD(backlog, quiet_until, "quiet_until", U64),
	VOUCH_COUNTED(backlog, ranges, "ranges", ARRAY, count,
		      .shape = &range_shape),
);

int vouch__backlog_parse(const char *text, struct backlog *backlog)
{
	struct backlog stored, parsed;

	*backlog = (struct backlog){ 0 };
	if (vouch__shape_parse(&shape, text, &stored, NULL) != VOUCH_OK)
		return 0;
	parsed = stored;
	parsed.count = 0;
	VOUCH_EACH (range, stored.ranges, stored.count) {
		if (range->state < SEGMENT_QUEUED ||
		    range->state > SEGMENT_MISSING)
			return 0;
		vouch__backlog_set(&parsed, range->from, range->to,
				   (enum segment_state)range->state);
	}
	*backlog = parsed;
	return 1;
}

enum vouch_error_code vouch__backlog_store(const struct vouch_files *files,
					   const struct backlog *backlog)
{
	char old[BACKLOG_TEXT_SIZE], text[BACKLOG_TEXT_SIZE];

	VOUCH_TRY(vouch__shape_write(&shape, backlog, text, sizeof(text),
				     files->error));
	if (vouch__pg_text_read(files->config, VOUCH_PG_BACKLOG, old,
				sizeof(old), NULL) == VOUCH_OK &&
	    strcmp(old, text) == 0)
		return VOUCH_OK;
	return vouch__pg_file_replace(files->config, VOUCH_PG_BACKLOG, text,
				      files->error);
}
