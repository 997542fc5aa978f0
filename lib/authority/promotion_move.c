/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a permit is for: the grant, the promotion, and the new epoch's records.
 */
#include <sys/param.h>

#include "authority/held_reads.h"
#include "authority/own_epoch.h"
#include "authority/promotion_run.h"
#include "authority/receipts.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/operator_records.h"
#include "records/peers/testimony.h"
#include "storage/state_file.h"

/* With the run, other nodes can distinguish a later fencing from an earlier one
 * (lib/records/authority/fencing_snapshot.h). */
static uint64_t own_run(const struct vouch_promotion *run)
{
	const struct vouch_config *config = run->config;
	struct vouch_run own = { .began = 0 };

	if (run->context->engine->run_observe &&
	    run->context->engine->run_observe(
		    config, vouch__config_member(config, config->node),
		    run->deadline, &own, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	return own.began;
}

static void grant_fill(const struct vouch_promotion *run,
		       struct vouch_cluster_grant *grant)
{
	memset(grant, 0, sizeof(*grant));
	vouch__grant_of_config(run->config, grant);
	grant->epoch = run->permit.epoch;
	grant->follows = run->permit.follows;
	VOUCH_COPY(grant->incarnation, run->own.incarnation);
	VOUCH_COPY(grant->request_id, run->result->request_id);
	grant->outcome = VOUCH_GRANT_OPEN;
	grant->run = own_run(run);
}

/* After a power failure, only another member's journal may have a grant.
 * Returns false if the members' grants could not be read. */
static int testified_add(const struct vouch_promotion *run,
			 struct vouch_granted *granted)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	struct vouch_context *context = run->context;

	if (!context->cluster || !context->cluster_ops->notes_observe)
		return 1;
	if (!vouch__notes_read(context, run->deadline, attributes))
		return 0;
	VOUCH_EACH (attribute, attributes->by, attributes->count) {
		vouch__testimony_read(attribute->text, testimony);
		VOUCH_EACH (grant, testimony->grants, testimony->count)
			if (grant->epoch > run->own.epoch &&
			    grant->outcome != VOUCH_GRANT_VOID &&
			    granted->count < VOUCH_COUNT(granted->grants))
				granted->grants[granted->count++] = *grant;
	}
	return 1;
}

/* Returns the highest timeline that a promotion may have begun without this
 * node's knowledge. A site's grants begin none. */
static uint32_t timelines_used(const struct vouch_promotion *run)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	uint32_t used = run->own.epoch_timeline;
	int is_whole;

	/* After an error the list still has the grants that could be read, and
	 * each other epoch counts as a timeline. */
	is_whole = vouch__granted_read(run->context, run->deadline, granted,
				       VOUCH_IGNORED) == VOUCH_OK;
	is_whole &= testified_add(run, granted);
	for (uint64_t epoch = run->own.epoch + 1; epoch <= run->newest_epoch;
	     epoch++) {
		uint32_t begun = is_whole ? 0 : used + 1;
		int is_void = 0;

		VOUCH_EACH (grant, granted->grants, granted->count) {
			if (grant->epoch != epoch)
				continue;
			is_void |= grant->outcome == VOUCH_GRANT_VOID ||
				   vouch__grant_is_ceded(grant) ||
				   vouch__grant_is_taken(grant);
			begun = MAX(begun, MAX(grant->timeline, used + 1));
		}
		if (!is_void)
			used = MAX(used, begun);
	}
	return used;
}

/* The grant records the timeline only if counting would not find it (P6-S2). */
static enum vouch_error_code timeline_choose(struct vouch_promotion *run,
					     struct vouch_cluster_grant *grant)
{
	const struct vouch_engine *engine = run->context->engine;
	uint32_t next, used;

	if (!engine->timeline_reserve)
		return VOUCH_OK;
	used = run->may_skip_timelines ? timelines_used(run) : 0;
	VOUCH_TRY(engine->timeline_reserve(run->config, run->own.timeline,
					   MAX(used, run->members_timeline),
					   run->deadline, &next, run->error));
	if (next != run->own.epoch_timeline + 1)
		grant->timeline = next;
	return VOUCH_OK;
}

/* This is best effort: the journal and the WAL have the outcome as well. */
static void grant_end(struct vouch_context *context,
		      struct vouch_deadline deadline, uint64_t epoch,
		      enum vouch_grant_outcome outcome)
{
	struct vouch_error error = { 0 };

	if (!context->cluster)
		return;
	if (VOUCH_MANAGER(context, grant_close, deadline, epoch, outcome,
			  epoch > 4 ? epoch - 4 : 0, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

static enum vouch_error_code marker_put(struct vouch_promotion *run,
					uint64_t epoch, uint32_t timeline,
					uint64_t start_lsn)
{
	struct vouch_marker marker;

	memset(&marker, 0, sizeof(marker));
	VOUCH_COPY(marker.cluster, run->config->name);
	VOUCH_COPY(marker.node, run->config->node);
	VOUCH_COPY(marker.incarnation, run->own.incarnation);
	VOUCH_COPY(marker.request_id, run->result->request_id);
	marker.system_id = run->own.system_id;
	marker.epoch = epoch;
	marker.from_timeline = run->own.timeline;
	marker.timeline = timeline;
	marker.start_lsn = start_lsn;
	marker.k = run->config->k;
	return vouch__marker_write(run->config, &marker, run->error);
}

enum vouch_error_code
vouch__promotion_grant_take(struct vouch_promotion *run,
			    struct vouch_cluster_grant *grant)
{
	enum vouch_error_code code;

	grant_fill(run, grant);
	VOUCH_TRY(timeline_choose(run, grant));
	VOUCH_TRY(vouch__member_lists_choose(run->context, &run->permit, grant,
					     run->error));
	VOUCH_TRY(vouch__held_reads_begin(run->config, run->error));
	/* If a crash leaves the grant only in the CIB, recovery finds the grant
	 * there. */
	VOUCH_TRY(vouch__gate_claim(run->context, &run->permit, grant,
				    run->deadline, run->error));
	code = vouch__receipts_await(run->context, run->permit.exempt,
				     run->deadline, run->error);
	if (code == VOUCH_OK)
		code = vouch__recheck(run->context, &run->decided,
				      run->deadline, run->error);
	if (code == VOUCH_OK)
		code = vouch__majority_await(run->context,
					     &run->permit.majority, grant,
					     run->deadline, run->error);
	/* In another ring, a member may have confirmed the claim after it has
	 * acknowledged commits of the former primary again. */
	if (code == VOUCH_OK)
		code = vouch__precheck(run->context, &run->decided,
				       run->deadline, run->error);
	run->result->is_old = code != VOUCH_OK;
	VOUCH_TRY(code);
	VOUCH_TRY(vouch__words_use(run->context, run->result->request_id,
				   run->deadline, run->error));
	return marker_put(run, grant->epoch, 0, 0);
}

void vouch__promotion_grant_void(struct vouch_promotion *run,
				 struct vouch_cluster_grant *grant)
{
	if (vouch__state_remove(run->config, VOUCH_FILE_MARKER,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	grant->outcome = VOUCH_GRANT_VOID;
	if (vouch__record_grant(run->context->journal, grant, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return;
	grant_end(run->context, run->deadline, grant->epoch, VOUCH_GRANT_VOID);
}

static enum vouch_answer settings_are_pinned(struct vouch_promotion *run,
					     int *holds_reads)
{
	struct vouch_local local = { 0 };

	if (vouch__local_pins(run->context->engine, run->config, run->deadline,
			      &local, VOUCH_IGNORED) != VOUCH_OK ||
	    local.state != VOUCH_RUN_WRITABLE || local.pinned != VOUCH_YES)
		return VOUCH_NO;
	*holds_reads = local.module.holds_reads;
	return VOUCH_YES;
}

/* After a failure, reads wait for the standbys as commits do. */
static void reads_review(struct vouch_promotion *run, uint64_t start_lsn)
{
	struct vouch_error error = { 0 };

	if (vouch__held_reads_promoted(run->context, &run->own, start_lsn,
				       run->deadline, &error) != VOUCH_OK)
		vouch__promotion_progress(run, error.text);
}

static enum vouch_error_code epoch_put(struct vouch_promotion *run,
				       const struct vouch_cluster_grant *grant,
				       uint32_t timeline, uint64_t start_lsn,
				       enum vouch_answer pinned)
{
	struct vouch_epoch epoch;

	vouch__epoch_of_grant(grant, &epoch);
	epoch.timeline = timeline;
	epoch.start_lsn = start_lsn;
	/* The contract of the grant is the configuration's; what the server was
	 * started with may be another. Only what stands on its command line
	 * binds it, and only that proves anything later (rule 520). */
	epoch.pinned = pinned;
	return run->context->engine->epoch_write(run->config, &epoch,
						 VOUCH_EPOCH_PROMOTED,
						 run->deadline, run->error);
}

/* The new timeline is preceded by the candidate's own WAL up to its start. A
 * completed promotion does not fail for something that the next start checks
 * again. */
static enum vouch_error_code mark_move(struct vouch_promotion *run,
				       uint32_t timeline, uint64_t start_lsn)
{
	struct vouch_switch history[VOUCH_HISTORY_MAX + 1];
	const struct vouch_mark mark = { timeline, start_lsn };
	uint32_t count = run->own.history_count;
	enum vouch_error_code code;

	memcpy(history, run->own.history, count * sizeof(*history));
	history[count] = (struct vouch_switch){ run->own.timeline, start_lsn };
	code = vouch__mark_raise(run->config, mark, history, count + 1,
				 run->error);
	if (code != VOUCH_E_CONFLICT)
		return code;
	vouch__promotion_progress(run, run->error->text);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__promotion_authority_move(struct vouch_promotion *run,
				struct vouch_cluster_grant *grant)
{
	uint64_t start_lsn = 0;
	uint32_t timeline = 0;
	int holds_reads = 0;
	enum vouch_answer pinned;
	enum vouch_error_code code;

	vouch__pause_observe(run->context,
			     run->permit.follows ? run->permit.follows
						 : run->newest_epoch,
			     &run->own, run->deadline, &run->pause);
	vouch__promotion_progress(run, "promoting");
	VOUCH_TRY(run->context->engine->promote(run->config, run->own.timeline,
						run->deadline, &timeline,
						&start_lsn, run->error));
	if (!run->claim && start_lsn < run->own.replayed_lsn)
		return vouch__error_set(
			run->error, VOUCH_E_CONFLICT,
			"P6-S1: PostgreSQL ended its recovery at "
			"%X/%X, but its WAL reaches %X/%X",
			VOUCH_LSN(start_lsn), VOUCH_LSN(run->own.replayed_lsn));
	run->writes_ms = vouch__clock_ms();
	pinned = settings_are_pinned(run, &holds_reads);
	VOUCH_TRY(epoch_put(run, grant, timeline, start_lsn, pinned));
	VOUCH_TRY(marker_put(run, grant->epoch, timeline, start_lsn));
	if (holds_reads)
		reads_review(run, start_lsn);
	if (run->context->on_primary)
		run->context->on_primary();
	code = mark_move(run, timeline, start_lsn);
	/* Nodes that do not receive the row learn the same from the CIB. */
	grant->outcome =
		pinned == VOUCH_YES ? VOUCH_GRANT_DONE : VOUCH_GRANT_DISOWNED;
	if (code == VOUCH_OK)
		code = vouch__record_grant(run->context->journal, grant,
					   run->error);
	run->result->epoch = grant->epoch;
	run->result->timeline = timeline;
	run->start_lsn = start_lsn;
	grant_end(run->context, run->deadline, grant->epoch, grant->outcome);
	return code;
}
