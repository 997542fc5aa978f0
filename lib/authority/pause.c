/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/pause.h"

#include "common/json.h"
#include "kernel/scratch.h"
#include "records/authority/cluster_records.h"
#include "records/events/attempts.h"
#include "storage/state_file.h"

struct notice {
	uint64_t epoch; /* whose primary was lost */
	uint64_t at;	/* milliseconds since 1970 */
};

static VOUCH_TABLE(shape, notice,
	VOUCH_FIELD(notice, epoch, "epoch", U64),
	VOUCH_FIELD(notice, at, "at", U64),
);

/* A file's time lags behind the clock by less than TICK_MS. */
enum { TICK_MS = 100, CHECK_MS = 500, PAUSE_MS = 100 };

/* Of the primary that is lost, or 0. */
static uint64_t epoch_find(struct vouch_context *context)
{
	struct vouch_cluster_grant last;

	(void)vouch__records_standing(context->journal, &last, VOUCH_IGNORED);
	return last.epoch;
}

int64_t vouch__pause_noticed_ms(const struct vouch_config *config,
				uint64_t epoch)
{
	struct notice notice;

	if (vouch__state_load(config, VOUCH_FILE_LOST, &shape, &notice, NULL) !=
	    VOUCH_OK)
		return 0;
	return notice.epoch == epoch ? (int64_t)notice.at : 0;
}

void vouch__pause_notice(struct vouch_context *context)
{
	const struct notice notice = { epoch_find(context),
				       (uint64_t)vouch__clock_ms() };
	struct vouch_error error = { 0 };

	/* Each new transition of Pacemaker reports the same loss again. */
	if (notice.epoch == 0 ||
	    vouch__pause_noticed_ms(context->config, notice.epoch) != 0)
		return;
	if (vouch__state_store(context->config, VOUCH_FILE_LOST, &shape,
			       &notice, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

void vouch__pause_observe(struct vouch_context *context, uint64_t epoch,
			  const struct vouch_probe *own,
			  struct vouch_deadline deadline,
			  struct vouch_pause *pause)
{
	const struct vouch_engine *engine = context->engine;

	pause->noticed_ms = vouch__pause_noticed_ms(context->config, epoch);
	if (!engine->log_written ||
	    engine->log_written(context->config, own->timeline,
				vouch__probe_end(own),
				vouch__deadline_within(deadline, CHECK_MS),
				&pause->wal, VOUCH_IGNORED) != VOUCH_OK)
		pause->wal = (struct vouch_wal_times){ 0 };
}

int64_t vouch__pause_earliest_ms(const struct vouch_pause *pause, int is_sealed)
{
	const struct vouch_wal_times *wal = &pause->wal;

	if (wal->committed_ms <= wal->written_ms)
		return wal->committed_ms;
	/* The former primary's clock is ahead. A clean shutdown still writes
	 * WAL long after the last commit. */
	return is_sealed && wal->committed_ms > wal->written_ms + TICK_MS
		       ? 0
		       : wal->written_ms;
}

int64_t vouch__pause_least_ms(const struct vouch_pause *pause, int is_sealed,
			      int64_t now_ms)
{
	int64_t latest = pause->wal.written_ms;

	if (latest == 0 || (!is_sealed && pause->noticed_ms == 0))
		return VOUCH_PAUSE_UNKNOWN;
	if (!is_sealed && pause->noticed_ms > latest)
		latest = pause->noticed_ms;
	return latest <= now_ms ? now_ms - latest : VOUCH_PAUSE_UNKNOWN;
}

void vouch__pause_close(struct vouch_happening *event, int64_t earliest_ms,
			int64_t ended_ms)
{
	const int64_t least_ms = event->pause_ms > 0 ? event->pause_ms : 0;

	if (earliest_ms == 0 || ended_ms - earliest_ms < least_ms)
		return;
	event->pause_least_ms = least_ms;
	event->pause_ms = ended_ms - earliest_ms;
}

/* --- until a commit is acknowledged --------------------------------------- */

/* Returns true if at least k streaming standbys have flushed the WAL up to
 * `lsn`. */
static int is_acknowledged(const struct vouch_config *config,
			   const struct vouch_local *local, uint64_t lsn)
{
	int count = 0;

	for (uint32_t i = 0; i < local->stream_count; i++)
		count += local->streams[i].streaming == VOUCH_YES &&
			 local->streams[i].flushed_lsn >= lsn &&
			 vouch__config_member(config, local->streams[i].name);
	return count >= config->k;
}

/* Returns true once commits are acknowledged. Moves `blocked_ms` to the last
 * time at which they were not. */
static int acknowledged_await(struct vouch_context *context,
			      struct vouch_deadline deadline,
			      int64_t *blocked_ms)
{
	struct vouch_local local = { 0 };
	uint64_t lsn = 0;

	do {
		const int64_t asked_ms = vouch__clock_ms();

		if (context->engine->local_observe(context->config, deadline,
						   &local,
						   VOUCH_IGNORED) != VOUCH_OK ||
		    local.state != VOUCH_RUN_WRITABLE)
			return 0;
		if (lsn == 0)
			lsn = local.position;
		if (is_acknowledged(context->config, &local, lsn))
			return 1;
		/* A standby that streams may have acknowledged an earlier
		 * commit. */
		if (!is_acknowledged(context->config, &local, 0))
			*blocked_ms = asked_ms;
	} while (vouch__wait(deadline, PAUSE_MS));
	return 0;
}

void vouch__pause_finish(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_attempt_record attempt = { 0 };
	struct vouch_happening own;
	VOUCH_OWNED_JSON(record) = NULL;
	struct vouch_error error = { 0 };

	if (vouch__journal_find_standing(context->journal, VOUCH_RECORD_OUTCOME,
					 &record, &error) == VOUCH_OK)
		attempt = vouch__attempt_record_read(record);
	if (attempt.took_writes_ms != 0 && context->config->k > 0 &&
	    vouch__happening_read(record, context->config->node, &own) &&
	    own.epoch != 0 && own.pause_least_ms < 0) {
		const int64_t writes_ms = (int64_t)attempt.took_writes_ms;
		int64_t blocked_ms = writes_ms;
		const int has_ended =
			acknowledged_await(context, deadline, &blocked_ms);

		if (own.pause_ms >= 0)
			own.pause_ms += blocked_ms - writes_ms;
		if (has_ended)
			vouch__pause_close(&own,
					   (int64_t)attempt.last_commit_ms,
					   vouch__clock_ms());
		if (own.pause_ms >= 0 &&
		    vouch__shared_history_add(context->config, &own, &error) !=
			    VOUCH_OK)
			vouch__standby_report(context, error.text);
	}
}
