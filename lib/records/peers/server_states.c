/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stores and publishes that this node's server was stopped, could
 * not be started, or crashes repeatedly.
 */
#include "records/peers/server_states.h"

#include <fnmatch.h>
#include <time.h>

#include "common/json.h"
#include "storage/state_file.h"

/* --- a stopped standby ---------------------------------------------------- */

static VOUCH_TABLE(stopped_shape, vouch_stop_record,
	VOUCH_FORMAT("the final WAL position of a stopped standby"),
	VOUCH_FIELD(vouch_stop_record, end.incarnation, "incarnation", NAME),
	VOUCH_FIELD(vouch_stop_record, end.epoch, "epoch", U64),
	VOUCH_FIELD(vouch_stop_record, end.timeline, "timeline", U32),
	VOUCH_FIELD(vouch_stop_record, end.end_lsn, "lsn", WIDE),
	VOUCH_OPTIONAL(vouch_stop_record, epoch_holder, "epoch_holder", NAME),
	VOUCH_OPTIONAL(vouch_stop_record, epoch_incarnation,
		       "epoch_incarnation", NAME),
	VOUCH_OPTIONAL(vouch_stop_record, wal_from, "wal_from", WIDE),
	VOUCH_OPTIONAL(vouch_stop_record, wal_crc, "wal_crc", U32),
	VOUCH_OPTIONAL(vouch_stop_record, is_given_up, "given_up", FLAG),
);

/* Sets the record's condition from the result of reading it. */
static void stopped_check(enum vouch_error_code code,
			  struct vouch_stop_record *record)
{
	struct vouch_stopped *stopped = &record->end;

	if (stopped->incarnation[0] != '\0' && stopped->epoch != 0 &&
	    stopped->timeline != 0 && stopped->end_lsn != 0)
		stopped->condition = VOUCH_PRESENT;
	else if (code != VOUCH_E_NOT_FOUND)
		*record = (struct vouch_stop_record){ .end.condition =
							      VOUCH_MALFORMED };
}

enum vouch_error_code
vouch__stopped_write(const struct vouch_config *config,
		     const struct vouch_stop_record *record,
		     struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_STOPPED, &stopped_shape,
				  record, error);
}

void vouch__stopped_read(const struct vouch_config *config,
			 struct vouch_stop_record *record)
{
	stopped_check(vouch__state_load(config, VOUCH_FILE_STOPPED,
					&stopped_shape, record, VOUCH_IGNORED),
		      record);
}

enum vouch_error_code vouch__stopped_put(struct json_object *notes,
					 const struct vouch_stop_record *record)
{
	return vouch__json_put(notes, "stopped",
			       vouch__shape_json(&stopped_shape, record));
}

void vouch__stop_record_parse(const char *text,
			      struct vouch_stop_record *record)
{
	stopped_check(
		vouch__shape_find(&stopped_shape, text, "stopped", record),
		record);
}

void vouch__stopped_told(const char *text, struct vouch_stopped *stopped)
{
	struct vouch_stop_record record;

	vouch__stop_record_parse(text, &record);
	*stopped = record.end;
}

/* --- a server that could not be started ----------------------------------- */

static const struct vouch_field down_fields[] = {
	VOUCH_FORMAT("the reason why a server is down"),
	VOUCH_FIELD(vouch_down, why, "why", NAME),
	VOUCH_FIELD(vouch_down, fix, "mend", NAME),
	VOUCH_FIELD(vouch_down, lack.place, "place", NAME),
	VOUCH_FIELD(vouch_down, lack.is_new, "is_new", FLAG),
	VOUCH_FIELD(vouch_down, again_ms, "again_ms", U64),
};
static const struct vouch_shape down_shape =
	VOUCH_SHAPE(vouch_down, down_fields);
/* The first three rows are published. */
static const struct vouch_shape down_published = { 3, down_fields,
						   sizeof(struct vouch_down) };

int vouch__down_gives_way(const struct vouch_down *down)
{
	return down->condition == VOUCH_PRESENT &&
	       strcmp(down->why, VOUCH_DOWN_GIVES_WAY) == 0;
}

int vouch__stored_command_is_known(const char *command)
{
	static const char forms[] =
		"@(vouch @(rejoin?( --method=copy)|bootstrap|accept-loss|"
		"begin-anew|upgrade-postgresql @(back|+([0-9])))|"
		"@(mount|install -d -o +([[:alnum:]._-]) -m 700) "
		"@(/*([[:alnum:]/._-])|'/*([!']|'\\\\'')'))";

	return fnmatch(forms, command, FNM_EXTMATCH) == 0;
}

enum vouch_error_code vouch__down_write(const struct vouch_config *config,
					const struct vouch_down *down,
					struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_DOWN, &down_shape, down,
				  error);
}

void vouch__down_read(const struct vouch_config *config,
		      struct vouch_down *down)
{
	enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_DOWN, &down_shape, down, VOUCH_IGNORED);

	if (code != VOUCH_E_NOT_FOUND)
		down->condition =
			down->why[0] != '\0' ? VOUCH_PRESENT : VOUCH_MALFORMED;
	if (!vouch__stored_command_is_known(down->fix))
		down->fix[0] = '\0';
}

enum vouch_error_code vouch__down_put(struct json_object *notes,
				      const struct vouch_down *down)
{
	return vouch__json_put(notes, "down",
			       vouch__shape_json(&down_published, down));
}

void vouch__down_parse(const char *text, struct vouch_down *down)
{
	if (vouch__shape_find(&down_published, text, "down", down) ==
		    VOUCH_OK &&
	    down->why[0] != '\0')
		down->condition = VOUCH_PRESENT;
	if (!vouch__stored_command_is_known(down->fix))
		down->fix[0] = '\0';
}

/* --- a crash loop --------------------------------------------------------- */

static const struct vouch_field crashes_fields[] = {
	VOUCH_FIELD(vouch_crashes, in_a_row, "in_a_row", U64),
	VOUCH_FIELD(vouch_crashes, first_s, "first", U64),
	VOUCH_FIELD(vouch_crashes, last_s, "last", U64),
	VOUCH_FIELD(vouch_crashes, total, "total", U64),
	VOUCH_FIELD(vouch_crashes, is_by_client, "by_client", FLAG),
	VOUCH_FIELD(vouch_crashes, cause, "cause", NAME),
	VOUCH_FIELD(vouch_crashes, statement, "statement", NAME),
};
static const struct vouch_shape crashes_shape =
	VOUCH_SHAPE(vouch_crashes, crashes_fields);
/* The other nodes get the first three fields. */
static const struct vouch_shape crashes_published = {
	3, crashes_fields, sizeof(struct vouch_crashes)
};

/* Another node's clock may be ahead of this one. */
static int is_recent(const struct vouch_crashes *crashes, uint64_t now_s)
{
	return (now_s > crashes->last_s
			? now_s - crashes->last_s
			: crashes->last_s - now_s) <= VOUCH_CRASH_LOOP_S;
}

void vouch__crashes_add(struct vouch_crashes *crashes, uint64_t now_s)
{
	if (crashes->in_a_row == 0 || !is_recent(crashes, now_s)) {
		crashes->in_a_row = 0;
		crashes->first_s = now_s;
	}
	crashes->in_a_row++;
	crashes->total++;
	crashes->last_s = now_s;
}

int vouch__crashes_loop(const struct vouch_crashes *crashes, uint64_t now_s)
{
	return crashes->in_a_row >= VOUCH_CRASH_LOOP_COUNT &&
	       is_recent(crashes, now_s);
}

int vouch__crashes_by_client(const struct vouch_crashes *crashes,
			     uint64_t now_s)
{
	return crashes->is_by_client && is_recent(crashes, now_s);
}

void vouch__crashes_read(const struct vouch_config *config,
			 struct vouch_crashes *crashes)
{
	/* An unreadable entry counts no crash. */
	(void)!vouch__state_load(config, VOUCH_FILE_CRASHES, &crashes_shape,
				 crashes, VOUCH_IGNORED);
}

enum vouch_error_code vouch__crashes_write(const struct vouch_config *config,
					   const struct vouch_crashes *crashes,
					   struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_CRASHES, &crashes_shape,
				  crashes, error);
}

void vouch__crashes_put(const struct vouch_config *config,
			struct json_object *notes)
{
	struct vouch_crashes crashes;

	vouch__crashes_read(config, &crashes);
	if (vouch__crashes_loop(&crashes, (uint64_t)time(NULL)))
		/* Without memory, only a report lacks the crashes. */
		(void)!vouch__json_put(
			notes, "crashes",
			vouch__shape_json(&crashes_published, &crashes));
}

void vouch__crashes_parse(const char *notes, struct vouch_crashes *crashes)
{
	(void)vouch__shape_find(&crashes_published, notes, "crashes", crashes);
}
