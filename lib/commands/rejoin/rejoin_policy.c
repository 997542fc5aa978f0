/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The policy rejoin=automatic runs the steps of vouch rejoin, and a permit of
 * the kernel replaces the operator's confirmation (P6-S1).
 */
#include "commands/policies.h"
#include "commands/rejoin/rejoin_run.h"
#include "records/events/attempts.h"
#include "records/events/cluster_history.h"
#include "standby/divergence.h"

enum { FIRST_PAUSE_MS = 1000, REST_MS = 15000, LAST_PAUSE_MS = 3600000 };
enum { OTHER_COPIES_NEEDED = 2 };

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
static enum vouch_error_code epoch_find(struct rejoin_run *it)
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

/* The rejoin ends with crm_resource --clear, which would remove such a ban. */
static enum vouch_error_code ban_check(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);

	VOUCH_TRY(it->context.cluster_ops->resource_observe(
		it->context.cluster, vouch__deadline_in(REJOIN_QUERY_MS),
		resource, &it->error));
	VOUCH_EACH (node, resource->nodes, resource->count)
		if (strcmp(node->name, it->config->node) == 0 &&
		    vouch__starts_with(node->obstacle.name, "cli-"))
			return vouch__error_set(
				&it->error, VOUCH_E_STATE,
				"a rejoin would remove the constraint %s",
				node->obstacle.name);
	return VOUCH_OK;
}

/* A server that responds is consistent. It counts if it has replayed the
 * beginning of the primary's epoch, on the primary's timeline. */
static int other_copies_count(const struct rejoin_run *it)
{
	const struct vouch_probe *primary = &it->probes[it->plan.primary];
	int count = 0;

	for (uint32_t i = 0; i < it->config->member_count; i++) {
		const struct vouch_probe *probe = &it->probes[i];

		count += strcmp(it->config->members[i].name,
				it->config->node) != 0 &&
			 probe->condition == VOUCH_PRESENT &&
			 probe->system_id == primary->system_id &&
			 probe->timeline == primary->timeline &&
			 probe->epoch == primary->epoch;
	}
	return count;
}

static enum vouch_error_code room_check(struct rejoin_run *it)
{
	if (!rejoin_gives_up_copy(it) ||
	    other_copies_count(it) >= OTHER_COPIES_NEEDED)
		return VOUCH_OK;
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"there is no room for both the old and the new data directory, "
		"and only %s has another copy: %s. Free some disk space, or "
		"run on %s: vouch rejoin",
		rejoin_primary(it)->name, it->lack, it->config->node);
}

enum vouch_error_code rejoin_policy_check(struct rejoin_run *it)
{
	/* The directory was given up under an earlier permit. */
	if (it->facts.cut_off != VOUCH_NO &&
	    vouch__rejoin_is_by_policy(it->config))
		return VOUCH_OK;
	if (impact_confirm(&it->impact, it->call, &it->error) != VOUCH_OK)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"a rejoin would also destroy replication slots or "
			"files. To list them, run: vouch rejoin --dry-run");
	VOUCH_TRY(room_check(it));
	it->permit.kind = VOUCH_KIND_REJOIN;
	it->permit.system_id = it->directory.system_id;
	VOUCH_TRY(epoch_find(it));
	VOUCH_TRY(vouch__policy_request(&it->context, &it->permit,
					it->call->dry_run, &it->error));
	return it->call->dry_run ? ban_check(it) : VOUCH_OK;
}

void rejoin_policy_record(const struct rejoin_run *it)
{
	struct vouch_happening event;
	struct vouch_error error = { 0 };

	vouch__policy_step_count(it->config, VOUCH_KIND_REJOIN);
	vouch__happening_begin(&event);
	event.end = VOUCH_END_REJOINED;
	event.after = it->swap.epoch;
	vouch__clock_utc(event.at);
	VOUCH_COPY(event.node, it->config->node);
	VOUCH_COPY(event.step, "the node had diverged");
	VOUCH_COPY(event.request, it->permit.request);
	if (event.request[0] == '\0')
		VOUCH_PRINT(event.request, "resumed-%" PRIu64 "-%.32s",
			    event.after, it->config->node);
	VOUCH_PRINT(event.cause, "no acknowledged commit was discarded%s%.140s",
		    it->report[0] ? "; report in " : "", it->report);
	if (vouch__shared_history_add(it->config, &event, &error) != VOUCH_OK)
		vouch__call_warn(it->call, "%s", error.text);
}

static int succeeds(const struct vouch_call *given, int dry_run)
{
	static const struct vouch_rejoin_options options = { .is_by_policy =
								     1 };
	VOUCH_LOCAL(struct vouch_call, call);
	struct vouch_rejoin_result result;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	*call = *given;
	call->dry_run = dry_run;
	if (dry_run)
		call->progress = NULL;
	code = vouch__rejoin(call, &options, &result, &error);
	json_object_put(call->result);
	vouch__policy_refusal_note(&given->config,
				   code == VOUCH_OK ? "" : error.text);
	return code == VOUCH_OK;
}

/* After a failure the old directory runs again, and the next monitor would
 * begin another base backup. No other attempt begins while this one waits. */
static void rest(const struct vouch_config *config, uint64_t worked_ms)
{
	const struct vouch_deadline end = vouch__deadline_in(
		worked_ms < LAST_PAUSE_MS ? REST_MS + (int)worked_ms
					  : LAST_PAUSE_MS);
	struct vouch_divergence divergence;

	while (vouch__divergence_read(config, &divergence, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       vouch__wait(end, FIRST_PAUSE_MS))
		;
}

/* The dry run keeps a refused rejoin from stopping the server. No monitor runs
 * while the directory is incomplete, so such a rejoin is repeated here. */
void vouch__rejoin_by_policy(struct vouch_call *call)
{
	const struct vouch_config *config = &call->config;
	const uint64_t began = vouch__clock_steady_ms();

	if (!vouch__rejoin_is_by_policy(config) && !succeeds(call, 1))
		return;
	for (int ms = FIRST_PAUSE_MS; !succeeds(call, 0) && ms < LAST_PAUSE_MS;
	     ms *= 2) {
		const struct vouch_deadline again = vouch__deadline_in(ms);

		while (vouch__rejoin_is_by_policy(config) &&
		       vouch__wait(again, FIRST_PAUSE_MS))
			;
		if (!vouch__rejoin_is_by_policy(config)) {
			rest(config, vouch__clock_steady_ms() - began);
			return;
		}
	}
}
