/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries that read WAL files. They see the page cache. */
#include "postgresql/server.h"

/* Finds the last complete record up to `lsn` along that timeline. */
static enum vouch_error_code record_find(const struct pg_server *server,
					 uint32_t timeline, uint64_t lsn,
					 const struct pg_record **record,
					 struct vouch_error *error)
{
	*record = NULL;
	if (timeline == 0 || lsn == 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"invalid WAL location");
	VOUCH_TRY(pg_readable_check(server, error));
	*record = pg_record_before(
		pg_timeline_end(server->data.written, timeline), lsn);
	if (*record && (*record)->end >= server->data.removed)
		return VOUCH_OK;
	*record = NULL;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"no complete record precedes this position");
}

/* A missing record is an absent fact, and no error. */
static enum vouch_error_code tail_fill(struct vouch_tail *tail,
				       const struct pg_record *record,
				       enum vouch_error_code code)
{
	memset(tail, 0, sizeof(*tail));
	if (record) {
		tail->condition = VOUCH_PRESENT;
		tail->timeline = record->timeline->number;
		tail->record_lsn = record->lsn;
		tail->end_lsn = record->end;
		tail->record_crc = record->crc;
	}
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}

static enum vouch_error_code tail_observe(const struct vouch_config *config,
					  uint32_t timeline, uint64_t replayed,
					  struct vouch_tail *tail,
					  struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.tail_observe", config);
	const struct pg_record *record;
	const enum vouch_error_code code =
		record_find(server, timeline, replayed, &record, error);

	if (!record || record->end != replayed)
		return tail_fill(tail, NULL, code);
	return tail_fill(tail, pg_timeline_end(server->data.written, timeline),
			 code);
}

static enum vouch_error_code record_observe(const struct vouch_config *config,
					    uint32_t timeline, uint64_t lsn,
					    struct vouch_tail *found,
					    struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.record_observe", config);
	const struct pg_record *record;
	const enum vouch_error_code code = record_find(
		server, timeline, lsn ? UINT64_MAX : 0, &record, error);

	while (record &&
	       (record->lsn != lsn || record->timeline->number != timeline))
		record = record->previous;
	return tail_fill(found, lsn < server->data.removed ? NULL : record,
			 code);
}

static enum vouch_answer breaks_off(const struct vouch_config *config,
				    uint32_t timeline, uint64_t end,
				    uint64_t received)
{
	const struct pg_server *server = pg_enter("engine.breaks_off", config);
	const struct pg_record *record;

	if (record_find(server, timeline, end, &record, NULL) != VOUCH_OK ||
	    !record || record->end != end)
		return VOUCH_UNKNOWN;
	return PG_ANSWER(record == server->data.written &&
			 received <= server->data.part_end);
}

static enum vouch_answer has_part(const struct vouch_config *config,
				  uint32_t timeline, uint64_t end, uint64_t lsn)
{
	return lsn <= end ? VOUCH_NO
			  : breaks_off(config, timeline, end,
				       lsn + -lsn % PG_PAGE);
}

static enum vouch_error_code whole_observe(const struct vouch_config *config,
					   uint32_t timeline, uint64_t lsn,
					   uint32_t *whole_timeline,
					   uint64_t *whole_lsn,
					   struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.whole_observe", config);
	const struct pg_record *record;
	const enum vouch_error_code code =
		record_find(server, timeline, lsn, &record, error);

	*whole_timeline = record ? record->timeline->number : 0;
	*whole_lsn = record ? record->end : 0;
	return code;
}

static enum vouch_answer same_log(const struct vouch_config *config,
				  const struct vouch_member *member,
				  const struct vouch_stretch *stretch,
				  struct vouch_deadline deadline,
				  struct vouch_error *error)
{
	const struct pg_record *own, *other;
	struct pg_session session;

	if (pg_connect("engine.same_log", member, deadline, &session, error) !=
		    VOUCH_OK ||
	    record_find(pg_enter(NULL, config), stretch->timeline, stretch->end,
			&own, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	other = pg_timeline_end(session.server->data.flushed,
				stretch->timeline);
	if (other && stretch->begin < stretch->end &&
	    stretch->end >= session.server->data.removed &&
	    (stretch->end <= other->end ||
	     stretch->end <= session.server->data.part_end))
		return PG_ANSWER(own == pg_record_before(other, stretch->end));
	(void)vouch__error_set(error, VOUCH_E_ENGINE,
			       "%s does not have the requested WAL",
			       member->name);
	return VOUCH_UNKNOWN;
}

static enum vouch_error_code wal_checksum(const struct vouch_config *config,
					  const struct vouch_stretch *stretch,
					  uint64_t *from, uint32_t *checksum,
					  struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.wal_checksum", config);
	const struct pg_record *record;

	VOUCH_TRY(record_find(server, stretch->timeline, stretch->end, &record,
			      error));
	if (server->faults.has_unreadable_wal)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read this node's WAL");
	if (*from == 0)
		*from = record->lsn;
	*checksum = record->crc;
	return VOUCH_OK;
}

static enum vouch_error_code
directory_observe(const struct vouch_config *config,
		  struct vouch_directory *directory, struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.directory_observe", config);
	const struct pg_directory *data = &server->data;

	memset(directory, 0, sizeof(*directory));
	VOUCH_TRY(pg_readable_check(server, error));
	directory->system_id = data->system_id;
	VOUCH_PRINT(directory->identity, "%u", data->identity);
	directory->timeline = data->written->timeline->number;
	directory->log_end = data->written->end;
	if ((data->control == PG_IN_RECOVERY ||
	     data->control == PG_SHUT_DOWN_IN_RECOVERY) &&
	    data->replayed->timeline == data->written->timeline)
		directory->min_recovery_point = data->replayed->end;
	directory->history_count =
		pg_history_list(data->written->timeline, directory->history);
	return VOUCH_OK;
}

static enum vouch_error_code directory_glance(const struct vouch_config *config,
					      uint64_t from,
					      struct vouch_directory *directory,
					      struct vouch_error *error)
{
	(void)from;
	return directory_observe(config, directory, error);
}

/* fdatasync() has no deadline. */
static enum vouch_error_code wal_flush(const struct vouch_config *config,
				       const struct vouch_directory *directory,
				       uint64_t durable,
				       struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.wal_flush", config);
	struct pg_directory *data = &server->data;

	if (directory->log_end <= durable ||
	    (durable && data->control == PG_SHUT_DOWN))
		return VOUCH_OK;
	while (server->faults.blocks_wal)
		(void)sim_await(pg_servers, vouch__deadline_in(60000));
	VOUCH_TRY(pg_writable_check(server, error));
	if (!server->run.id && !sim_sync_is_dropped("wal"))
		data->flushed = data->written;
	if (data->before_hole && data->before_hole->end >= durable)
		data->before_hole = NULL;
	return pg_leave("engine.wal_flush done", VOUCH_OK);
}

static enum vouch_error_code history_copy(const struct pg_server *server,
					  uint32_t number,
					  struct vouch_timelines *history,
					  struct vouch_error *error)
{
	const struct pg_timeline *timeline =
		pg_timeline_find(server->data.written, number);

	*history = (struct vouch_timelines){ .timeline = number };
	if (!timeline || !pg_has_data(server))
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"timeline %u has no history file",
					number);
	history->allocated = calloc(number, sizeof(struct vouch_switch));
	history->ancestors = history->allocated;
	history->count = pg_history_list(timeline, history->allocated);
	return VOUCH_OK;
}

static enum vouch_error_code history_read(const struct vouch_config *config,
					  uint32_t timeline,
					  struct vouch_timelines *history,
					  struct vouch_error *error)
{
	return history_copy(pg_enter("engine.history_read", config), timeline,
			    history, error);
}

static enum vouch_error_code timelines_read(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t timeline,
					    struct vouch_deadline deadline,
					    struct vouch_timelines *history,
					    struct vouch_error *error)
{
	struct pg_session session;

	if (!member || strcmp(member->name, config->node) == 0)
		return history_read(config, timeline, history, error);
	VOUCH_TRY(pg_connect(
		"engine.timelines_read", member,
		vouch__deadline_within(deadline, config->probe_timeout_ms),
		&session, error));
	return history_copy(session.server, timeline, history, error);
}

static enum vouch_error_code log_written(const struct vouch_config *config,
					 uint32_t timeline, uint64_t lsn,
					 struct vouch_deadline deadline,
					 struct vouch_wal_times *times,
					 struct vouch_error *error)
{
	const struct pg_record *record;
	struct pg_session session;

	times->committed_ms = 0;
	if (pg_connect("engine.log_written", NULL, deadline, &session, NULL) ==
	    VOUCH_OK)
		times->committed_ms =
			session.server->data.replayed->committed_ms;
	VOUCH_TRY(record_find(pg_enter(NULL, config), timeline, lsn, &record,
			      error));
	times->written_ms = session.server->data.written_ms;
	return VOUCH_OK;
}

void pg_wal_entries(struct vouch_engine *engine)
{
	engine->tail_observe = tail_observe;
	engine->record_observe = record_observe;
	engine->breaks_off = breaks_off;
	engine->has_part = has_part;
	engine->whole_observe = whole_observe;
	engine->same_log = same_log;
	engine->wal_checksum = wal_checksum;
	engine->directory_observe = directory_observe;
	engine->directory_glance = directory_glance;
	engine->wal_flush = wal_flush;
	engine->history_read = history_read;
	engine->timelines_read = timelines_read;
	engine->log_written = log_written;
}
