/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries for a new history. Their server accepts no clients. */
#include <sys/param.h>

#include "commands/administration.h"
#include "common/os/paths.h"

/* The model's backups need no recovery by a tool. */
static enum vouch_error_code backup_recover(const struct vouch_config *config,
					    const struct vouch_stretch *wanted,
					    struct vouch_deadline deadline,
					    vouch_tell *report,
					    struct vouch_error *error)
{
	(void)wanted, (void)deadline, (void)report;
	return pg_writable_check(pg_enter("engine.backup_recover", config),
				 error);
}

static void record_store(struct pg_directory *data,
			 const struct pg_record *record,
			 enum pg_control control)
{
	data->written = data->flushed = data->replayed = record;
	data->before_hole = NULL;
	data->part_end = 0;
	data->control = control;
}

static enum vouch_error_code
history_begin(const struct vouch_config *config, uint32_t old_timeline,
	      struct vouch_epoch *epoch, struct vouch_deadline deadline,
	      struct vouch_clean_end *end, struct vouch_error *error)
{
	struct pg_server *server = pg_enter("engine.history_begin", config);
	struct pg_directory *data = &server->data;
	struct pg_record *record;

	(void)deadline;
	VOUCH_TRY(admin_vacancy_check(config, error));
	VOUCH_TRY(pg_writable_check(server, error));
	/* A command that is refused earlier excuses no loss. */
	sim_oracle_loss_accepted(server->node);
	epoch->timeline = MAX(MAX(old_timeline, data->reserved),
			      data->written->timeline->number) +
			  1;
	epoch->start_lsn = data->written->end;
	record = pg_timeline_begin(data->written, epoch->timeline);
	record_store(data, record, PG_IN_PRODUCTION);
	sim_boundary("engine.history_begin timeline done");
	if (server->run.id || data->written != record)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"the server has terminated");
	record = pg_record_new(record, 200);
	record->is_commit = 1;
	pg_epoch_add(record, epoch);
	record = pg_record_new(record, 120);
	record->checkpoint = record->lsn;
	record_store(data, record, PG_SHUT_DOWN);
	*end = (struct vouch_clean_end){ .clean = VOUCH_YES,
					 .system_id = data->system_id,
					 .timeline = epoch->timeline,
					 .record_lsn = record->lsn,
					 .record_crc = record->crc };
	return pg_leave("engine.history_begin done", VOUCH_OK);
}

/* The result only adds a sentence to the plan. */
SIM_REPLACE(int, vouch__pg_archive_may_continue)
(const struct vouch_config *config, uint32_t timeline, uint64_t lsn)
{
	(void)timeline, (void)lsn;
	return pg_enter("engine.archive_may_continue", config)
		->data.has_restore_command;
}

/* Both only add sentences to the plan and to the result of a restore. */
SIM_REPLACE(int, vouch__pg_recovery_finds)
(const struct vouch_config *config, struct vouch_stretch *wal, char *segment)
{
	(void)config, (void)wal;
	segment[0] = '\0';
	return 0;
}

SIM_REPLACE(void, vouch__pg_last_commit)
(const struct vouch_config *config, uint32_t timeline, uint64_t lsn, char *time)
{
	(void)config, (void)timeline, (void)lsn;
	memcpy(time, "unknown", sizeof("unknown"));
}

/* The agent keeps the directory of an old history if there is room for it. */
SIM_REPLACE(uint64_t, vouch__path_size)(const char *path)
{
	return vouch__path_find(path) == 0 ? PG_SEGMENT : 0;
}

void pg_admin_entries(struct vouch_engine *engine)
{
	static struct vouch_engine_admin admin;

	admin_query_entries(&admin);
	admin_rejoin_entries(&admin);
	admin_upgrade_entries(engine);
	engine->admin = &admin;
	engine->backup_recover = backup_recover;
	engine->history_begin = history_begin;
}
