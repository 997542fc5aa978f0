/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The policy rejoin=automatic runs the steps of vouch rejoin, and a permit of
 * the kernel replaces the operator's confirmation (P6-S1).
 */
#include "commands/policies.h"
#include "commands/rejoin/rejoin_run.h"
#include "records/events/cluster_history.h"
#include "standby/divergence.h"

enum { FIRST_PAUSE_MS = 1000, REST_MS = 15000, LAST_PAUSE_MS = 3600000 };

static enum vouch_error_code room_check(struct rejoin_run *it)
{
	if (!rejoin_gives_up_copy(it) || it->standby)
		return VOUCH_OK;
	return VOUCH_FAIL(
		it, STATE,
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
	VOUCH_TRY(room_check(it));
	if (impact_confirm(&it->impact, it->call, &it->error) != VOUCH_OK)
		return VOUCH_FAIL(
			it, STATE,
			"a rejoin would also destroy replication slots or "
			"files. To list them, run: vouch rejoin --dry-run");
	it->permit.kind = VOUCH_KIND_REJOIN;
	it->permit.system_id = it->directory.system_id;
	VOUCH_TRY(rejoin_epoch_find(it));
	return vouch__policy_request(&it->context, &it->permit,
				     it->call->dry_run, &it->error);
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

/* `has_worked` is set if a step has begun. */
static int succeeds(const struct vouch_call *given, int dry_run,
		    int *has_worked)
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
	*has_worked = call->step_count > 0;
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
 * while the directory is incomplete, so such a rejoin is repeated here. Waiting
 * for a primary costs nothing, and has no limit. */
void vouch__rejoin_by_policy(struct vouch_call *call)
{
	const struct vouch_config *config = &call->config;
	const uint64_t began = vouch__clock_steady_ms();
	int has_worked;

	if (!vouch__rejoin_is_by_policy(config) &&
	    !succeeds(call, 1, &has_worked))
		return;
	for (int ms = FIRST_PAUSE_MS;
	     !succeeds(call, 0, &has_worked) && ms < LAST_PAUSE_MS;
	     ms *= has_worked || ms < REST_MS ? 2 : 1) {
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
