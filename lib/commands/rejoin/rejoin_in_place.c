/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A rejoin in place gives up the old data directory before the new one is
 * complete. This file makes sure that the cluster still survives the loss of
 * its primary meanwhile: a standby has every acknowledged commit of this node
 * (P6-S1), and that standby's promotion can be proven without this node's
 * server (P6-F3).
 */
#include "commands/rejoin/rejoin_run.h"
#include "records/authority/incarnation.h"
#include "records/events/attempts.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "standby/readiness.h"

/* This node may have acknowledged any WAL that it shares with the primary. */
static uint64_t shared_end(const struct rejoin_run *it)
{
	if (it->plan.kind == VOUCH_REJOIN_FORKED)
		return it->plan.fork_lsn;
	return it->behind ? it->directory.log_end
			  : it->probes[it->plan.primary].received_lsn;
}

const struct vouch_member *rejoin_standby_find(struct rejoin_run *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	VOUCH_LOCAL_ARRAY(struct vouch_readiness, reports, VOUCH_NODES_MAX);
	const struct vouch_probe *primary = &probes[it->plan.primary];
	uint8_t wanted[VOUCH_NODES_MAX];

	if (it->config->member_count < 3)
		return NULL;
	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_all(&it->context, wanted,
			 vouch__deadline_in(REJOIN_QUERY_MS), probes);
	if (primary->condition != VOUCH_PRESENT ||
	    primary->in_recovery != VOUCH_NO ||
	    primary->epoch != it->probes[it->plan.primary].epoch)
		return NULL;
	/* A standby with missing files is neither a source nor a successor. */
	vouch__readiness_read(&it->context, vouch__deadline_in(REJOIN_QUERY_MS),
			      reports);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (reports[i].missing.place[0] != '\0' &&
		    i != it->plan.primary)
			probes[i].condition = VOUCH_ABSENT;
	return vouch__complete_standby(it->config, probes, primary,
				       shared_end(it));
}

static uint64_t timeline_begin(const struct vouch_directory *directory)
{
	const uint32_t count = directory->history_count;

	return count > 0 ? directory->history[count - 1].end_lsn : 0;
}

static int outcome_visit(void *state, uint64_t sequence,
			 struct json_object *json)
{
	const struct vouch_attempt_record record =
		vouch__attempt_record_read(json);
	struct rejoin_run *it = state;

	(void)sequence;
	if (record.timeline.value == it->directory.timeline &&
	    record.start_lsn.value == timeline_begin(&it->directory))
		it->permit.epoch = record.epoch;
	return record.epoch != 0;
}

/* The diverged WAL must lie on one timeline. Either the primary's WAL has the
 * epoch of that timeline, or this node's last promotion began it. */
enum vouch_error_code rejoin_epoch_find(struct rejoin_run *it)
{
	if (it->plan.kind != VOUCH_REJOIN_FORKED ||
	    it->plan.fork_lsn < timeline_begin(&it->directory))
		return VOUCH_OK;
	if (it->plan.fork_timeline == it->directory.timeline)
		return it->admin->timeline_epoch(
			it->config, rejoin_primary(it), it->directory.timeline,
			vouch__deadline_in(REJOIN_QUERY_MS), &it->permit.epoch,
			&it->error);
	return vouch__journal_visit(it->context.journal, VOUCH_RECORD_OUTCOME,
				    outcome_visit, it, &it->error);
}

/*
 * A promotion must know that this node has acknowledged nothing that the
 * candidate lacks. The server can no longer answer that, and its agent knows no
 * final position of a server that rejected connections. So the rejoin publishes
 * where the old WAL ended. That stays true until the next start, which
 * withdraws the record. It says nothing about what the directory contains.
 */
enum vouch_error_code rejoin_end_publish(struct rejoin_run *it)
{
	const struct vouch_directory *old = &it->directory;
	const struct vouch_stretch wal = { old->timeline, 0, old->log_end };
	struct vouch_stop_record record = { .is_given_up = 1 };

	if (it->plan.kind != VOUCH_REJOIN_FORKED || it->follows_site ||
	    !rejoin_is_away(it->config) ||
	    old->timeline >= it->probes[it->plan.primary].timeline)
		return VOUCH_OK;
	VOUCH_TRY(rejoin_epoch_find(it));
	if (it->permit.epoch == 0)
		return VOUCH_OK;
	record.end.epoch = it->permit.epoch;
	record.end.timeline = old->timeline;
	record.end.end_lsn = old->log_end;
	VOUCH_TRY(vouch__incarnation_read(it->config, record.end.incarnation,
					  &it->error));
	VOUCH_TRY(it->context.engine->wal_checksum(
		it->config, &wal, &record.wal_from, &record.wal_crc,
		&it->error));
	VOUCH_TRY(vouch__stopped_write(it->config, &record, &it->error));
	vouch__peer_positions_tell(&it->context,
				   vouch__deadline_in(REJOIN_QUERY_MS));
	return VOUCH_OK;
}
