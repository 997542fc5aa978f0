/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <sys/param.h>

#include "engines/postgresql/health/health.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/wal.h"

enum { ASLEEP_MS = 20, STALLED_MS = 500, ROUNDS = 3 };

int vouch__pg_is_starting(const struct vouch_config *config)
{
	return vouch__pg_status_read(config) == VOUCH_PG_STATUS_STARTING;
}

int vouch__pg_rejects_queries(const struct vouch_config *config)
{
	return vouch__pg_is_starting(config) || vouch__pg_is_locked(config);
}

static enum vouch_error_code replaying(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_BUSY,
				"the server is replaying WAL");
}

static enum vouch_error_code inconsistent(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_STATE,
				"the server is not consistent yet, and waits "
				"for WAL from a primary or from the archive");
}

static enum vouch_error_code identity_read(const struct vouch_config *config,
					   struct vouch_pg_unopened *it,
					   struct vouch_error *error)
{
	char text[2 * VOUCH_PATH_SIZE];
	struct vouch_pg_cluster_name name;

	if (!vouch__pg_setting_read(it->postmaster, "cluster_name", text,
				    sizeof(text)) ||
	    vouch__pg_cluster_name_decode(text, &name, error) != VOUCH_OK ||
	    !vouch__pg_cluster_name_is(&name, config->name, config->node))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server waits for WAL, and was not "
					"started by its agent");
	strcpy(it->probe.incarnation, name.incarnation);
	VOUCH_TRY(vouch__pg_text_read(config, "postmaster.pid", text,
				      sizeof(text), error));
	if (sscanf(text, "%*d %*[^\n] %12" SCNu64, &it->started) != 1)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"postmaster.pid has no start time");
	it->started *= 1000000;
	return VOUCH_OK;
}

/* The rows must be at least as new as the position (P6-S1). The first replay
 * spares the search for the end of the WAL a second reading. */
static enum vouch_error_code
wal_read(const struct vouch_config *config, uint32_t timeline,
	 struct vouch_deadline deadline, struct vouch_pg_catalogs *copy,
	 struct vouch_directory *directory, struct vouch_error *error)
{
	VOUCH_TRY(vouch__pg_catalogs_replay(config,
					    MAX(timeline, copy->head.timeline),
					    deadline, copy, error));
	VOUCH_TRY(vouch__pg_directory_glance(config, copy->head.end, directory,
					     error));
	VOUCH_TRY(vouch__pg_catalogs_replay(config, directory->timeline,
					    deadline, copy, error));
	if (directory->log_end == 0 || copy->head.end < directory->log_end)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"pg_wal lacks the WAL record at %X/%X",
					VOUCH_LSN(copy->head.end));
	return VOUCH_OK;
}

/* A restartpoint or a rewritten catalog can outdate the copy. */
static enum vouch_error_code
copy_update(const struct vouch_config *config, uint32_t timeline,
	    struct vouch_deadline deadline, struct vouch_pg_catalogs *copy,
	    struct vouch_directory *directory, struct vouch_error *error)
{
	const uint64_t cached = copy->head.end;
	enum vouch_error_code code = VOUCH_E_CONFLICT;

	for (int i = 0; i < ROUNDS && code == VOUCH_E_CONFLICT; i++) {
		code = wal_read(config, timeline, deadline, copy, directory,
				error);
		if (code != VOUCH_OK && code != VOUCH_E_TIMEOUT)
			vouch__pg_catalogs_release(copy);
	}
	if (copy->head.end != cached)
		vouch__pg_catalogs_save(config, copy);
	return code;
}

/* A position counts only if it is on disk (P6-S1). The start has flushed the
 * older WAL, and a WAL receiver flushes each segment before the next one. */
static enum vouch_error_code end_flush(const struct vouch_config *config,
				       const struct vouch_directory *directory,
				       struct vouch_error *error)
{
	struct vouch_pg_record last;
	VOUCH_PG_WAL(wal);

	VOUCH_TRY(
		vouch__pg_wal_begin(config, directory->timeline, &wal, error));
	VOUCH_TRY(vouch__pg_wal_before(&wal, directory->log_end, &last, error));
	VOUCH_TRY(vouch__pg_wal_record(&wal, last.lsn, 0, &last, error));
	if (fdatasync(wal.fd) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not flush the WAL: %m");
	return VOUCH_OK;
}

static enum vouch_error_code files_read(const struct vouch_config *config,
					const struct vouch_pg_control *control,
					struct vouch_deadline deadline,
					struct vouch_pg_catalogs *copy,
					struct vouch_pg_unopened *it,
					struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_directory, directory);
	VOUCH_OWNED_TEXT(spare) = NULL;
	struct vouch_probe *probe = &it->probe;

	VOUCH_TRY(copy_update(config, vouch__pg_control_timeline(control),
			      deadline, copy, directory, error));
	if (directory->log_end < control->min_recovery_point)
		return inconsistent(error);
	VOUCH_TRY(end_flush(config, directory, error));
	VOUCH_TRY(vouch__pg_catalogs_spare(config, copy, &spare, error));
	if (!vouch__pg_spare_parse(spare, &probe->epoch, &probe->epoch_timeline,
				   &probe->system_id) ||
	    probe->system_id != directory->system_id)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the records in the database template1 "
					"belong to another database system");
	probe->timeline = directory->timeline;
	probe->received_lsn = directory->log_end;
	probe->history_count = directory->history_count;
	memcpy(probe->history, directory->history, sizeof(probe->history));
	return vouch__pg_spare_records(config, spare, &it->records, error);
}

/* A sleeping startup process has replayed all WAL, or applies a delay that a
 * promotion ends. A checksum failure would have terminated that process. */
static void probe_complete(const struct vouch_pg_control *control,
			   int is_asleep, struct vouch_probe *probe)
{
	probe->condition = VOUCH_PRESENT;
	probe->in_recovery = probe->log_exhausted = VOUCH_YES;
	probe->checksums_clean = VOUCH_YES;
	probe->replay_paused = probe->promoting = VOUCH_NO;
	probe->replayed_lsn =
		is_asleep ? probe->received_lsn : control->min_recovery_point;
}

enum vouch_error_code vouch__pg_unopened_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_unopened *it, struct vouch_error *error)
{
	struct vouch_pg_recovery recovery;
	struct vouch_pg_catalogs copy;
	struct vouch_pg_control control;
	enum vouch_error_code code;
	int is_asleep = 0, has_cache;

	memset(it, 0, sizeof(*it));
	it->is_locked = vouch__pg_is_locked(config);
	if (!it->is_locked && !vouch__pg_is_starting(config))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server is not starting");
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	if (control.state != VOUCH_PG_IN_ARCHIVE_RECOVERY ||
	    !vouch__pg_file_is_missing(config, "promote"))
		return replaying(error);
	if (control.backup_start != 0)
		return inconsistent(error);
	VOUCH_TRY(vouch__pg_recovery_find(config, &recovery, error));
	it->postmaster = recovery.postmaster;
	it->is_receiving = recovery.is_streaming;
	VOUCH_TRY(identity_read(config, it, error));
	has_cache = vouch__pg_catalogs_load(
		config, it->started + (uint64_t)it->postmaster, &copy);
	/* The process wakes up briefly for each attempt to get more WAL. */
	for (int i = 0; i < ROUNDS && !is_asleep; i++)
		is_asleep = vouch__pg_activity_measure(recovery.startup,
						       ASLEEP_MS) ==
			    VOUCH_PG_ASLEEP;
	code = is_asleep || has_cache || recovery.has_long_streamed
		       ? files_read(config, &control, deadline, &copy, it,
				    error)
		       : replaying(error);
	vouch__pg_catalogs_release(&copy);
	if (code == VOUCH_OK &&
	    (!vouch__pg_rejects_queries(config) ||
	     !vouch__pg_is_child(recovery.postmaster, recovery.startup)))
		return replaying(error);
	if (code == VOUCH_OK)
		probe_complete(&control, is_asleep, &it->probe);
	return code;
}

enum vouch_error_code vouch__pg_files_observe(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_pg_unopened *it,
					      struct vouch_error *error)
{
	struct vouch_pg_catalogs copy;
	struct vouch_pg_control control;
	enum vouch_error_code code;

	memset(it, 0, sizeof(*it));
	it->postmaster = vouch__pg_pid_written(config);
	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(identity_read(config, it, error));
	(void)vouch__pg_catalogs_load(
		config, it->started + (uint64_t)it->postmaster, &copy);
	code = files_read(config, &control, deadline, &copy, it, error);
	vouch__pg_catalogs_release(&copy);
	return code;
}

static int observe(const struct vouch_config *config,
		   struct vouch_deadline deadline, struct vouch_pg_unopened *it)
{
	return vouch__pg_rejects_queries(config) &&
	       vouch__pg_unopened_observe(config, deadline, it,
					  VOUCH_IGNORED) == VOUCH_OK;
}

int vouch__pg_is_unopened(const struct vouch_config *config,
			  struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_probe, probe);

	return vouch__pg_unopened_probe(config, deadline, probe);
}

int vouch__pg_unopened_probe(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_probe *probe)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, it);

	if (!observe(config, deadline, it))
		return 0;
	*probe = it->probe;
	return 1;
}

int vouch__pg_records_from_files(const struct vouch_config *config,
				 struct vouch_deadline deadline,
				 struct vouch_log_record *records)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, it);

	if (!observe(config, deadline, it))
		return 0;
	*records = it->records;
	return 1;
}

static int is_given(pid_t postmaster, const struct vouch_pg_setting *setting)
{
	char value[4 * VOUCH_PATH_SIZE];

	if (setting->any_value)
		return vouch__pg_setting_read(postmaster, setting->name, value,
					      sizeof(value));
	return vouch__pg_setting_given(postmaster, setting->name,
				       setting->value) == VOUCH_YES;
}

static void pins_read(const struct vouch_config *config, pid_t postmaster,
		      struct vouch_local *local)
{
	VOUCH_PG_SETTINGS(settings);

	if (vouch__pg_settings_make(config, NULL, &settings, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return;
	VOUCH_EACH (setting, settings.list, settings.count)
		if (!is_given(postmaster, setting))
			vouch__append(local->unpinned, sizeof(local->unpinned),
				      ", ", "%s", setting->name);
	local->pinned = local->unpinned[0] ? VOUCH_NO : VOUCH_YES;
	local->contract_pinned =
		vouch__pg_contract_given(config, VOUCH_IGNORED);
}

int vouch__pg_local_from_files(const struct vouch_config *config,
			       struct vouch_deadline deadline,
			       struct vouch_local *local)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, it);

	if (!observe(config, deadline, it))
		return 0;
	local->state = VOUCH_RUN_STANDBY;
	local->awaits_hot_standby = 1;
	local->system_id = it->probe.system_id;
	local->timeline = it->probe.timeline;
	local->position = it->probe.received_lsn;
	local->start_generation = it->started;
	local->receiving = it->is_receiving ? VOUCH_YES : VOUCH_NO;
	local->epoch = it->probe.epoch;
	local->epoch_timeline = it->probe.epoch_timeline;
	VOUCH_COPY(local->incarnation, it->probe.incarnation);
	if (it->records.epoch_count > 0) {
		VOUCH_COPY(local->epoch_holder,
			   config->members[it->records.epochs[0].holder].name);
		VOUCH_COPY(local->epoch_incarnation,
			   it->records.epochs[0].incarnation);
	}
	if (!vouch__pg_loads_module(it->postmaster))
		local->module.status = VOUCH_MODULE_OFF;
	pins_read(config, it->postmaster, local);
	return 1;
}

int vouch__pg_replay_advances(const struct vouch_config *config,
			      struct vouch_error *why)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, it);
	const char *cause = "the server waits for a transaction with more than "
			    "64 subtransactions to end";
	struct vouch_pg_recovery recovery;
	enum vouch_pg_activity activity = VOUCH_PG_ACTIVE;

	if (vouch__pg_is_locked(config)) {
		cause = "the server has replayed a lock on a system catalog, "
			"and waits for that transaction to end";
	} else if (!vouch__pg_is_starting(config) ||
		   vouch__pg_recovery_find(config, &recovery, why) !=
			   VOUCH_OK) {
		cause = "the server is starting or shutting down";
	} else if (vouch__pg_unopened_observe(config,
					      vouch__deadline_in(STALLED_MS),
					      it, why) != VOUCH_OK) {
		for (int i = 0; i < 2 && activity == VOUCH_PG_ACTIVE; i++)
			activity = vouch__pg_activity_measure(recovery.startup,
							      STALLED_MS);
		if (activity == VOUCH_PG_ACTIVE)
			return 1;
		if (activity == VOUCH_PG_ASLEEP && why->code != VOUCH_E_BUSY)
			return 0;
		cause = activity == VOUCH_PG_IN_COMMAND
				? "WAL replay waits for restore_command"
			: activity == VOUCH_PG_SUSPENDED
				? "a signal has suspended the startup process"
				: "WAL replay waits for the storage";
	}
	(void)vouch__error_set(why, VOUCH_E_STATE, "%s", cause);
	return 0;
}
