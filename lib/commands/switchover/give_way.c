/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A primary whose commits have been blocked for commit_timeout gives way to a
 * standby (P6-F3). This file takes the snapshot of `vouch status`, and has
 * Pacemaker keep the primary stopped until another node is promoted. The kernel
 * decides that promotion as at any other time (P6-A3).
 */
#include "commands/members.h"
#include "commands/policies.h"
#include "diagnosis/cluster_snapshot.h"
#include "kernel/scratch.h"
#include "records/authority/cluster_records.h"
#include "records/events/cluster_history.h"
#include "storage/state_file.h"

enum {
	QUERY_MS = 30000,
	/* A node that is fenced for its blocked disk cannot lift its ban. */
	OWN_BAN_MS = 30000,
	BAN_MS = 120000,
};

/* Returns the successor with the most WAL that k standbys can reach, or
 * VOUCH_NO_NODE. No WAL arrives, so all standbys choose the same node. */
static uint8_t reachable_choose(const struct look *snapshot,
				const struct vouch_node_set *successors)
{
	uint8_t best = VOUCH_NO_NODE;

	VOUCH_EACH (node, successors->nodes, successors->count)
		if ((int)snapshot->scene.links[*node].visitors >= snapshot->k &&
		    (best == VOUCH_NO_NODE ||
		     vouch__probe_end(&snapshot->probes[*node]) >
			     vouch__probe_end(&snapshot->probes[best])))
			best = *node;
	return best;
}

static int is_due(const struct look *snapshot)
{
	struct vouch_node_set successors;

	vouch__facts_successors(&snapshot->scene, &successors);
	if (successors.count == 0 ||
	    !vouch__block_is_overdue(snapshot->config, snapshot->scene.block))
		return 0;
	return snapshot->scene.block == VOUCH_BLOCK_WAL
		       ? snapshot->holds_authority
		       : reachable_choose(snapshot, &successors) ==
				 snapshot->here;
}

/* With `lasts_ms` 0, this withdraws the request. A standby asks for its own
 * promotion, and the primary leaves the choice to Pacemaker. */
static enum vouch_error_code request(struct vouch_context *context,
				     const struct look *snapshot, long lasts_ms,
				     struct vouch_error *error)
{
	const struct vouch_deadline deadline = vouch__deadline_in(QUERY_MS);

	VOUCH_TRY(VOUCH_MANAGER(context, primary_ban, deadline,
				snapshot->holder, lasts_ms, error));
	if (snapshot->holds_authority)
		return VOUCH_OK;
	return VOUCH_MANAGER(context, primary_want, deadline,
			     snapshot->config->node, lasts_ms, error);
}

/* The snapshot takes seconds, in which another standby may have asked. That
 * standby lifts its ban only after the new grant, so the ban is read first. */
static int is_still_due(struct vouch_context *context,
			const struct look *snapshot)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_deadline deadline = vouch__deadline_in(QUERY_MS);

	if (VOUCH_MANAGER(context, resource_observe, deadline, resource,
			  VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, resource->nodes, resource->count)
		if (node->gives_way &&
		    strcmp(node->name, snapshot->holder) == 0)
			return 0;
	return vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       VOUCH_LAST_EPOCH(granted, STANDING) <= snapshot->newest_epoch;
}

static enum vouch_error_code replace(const struct vouch_call *call,
				     struct vouch_context *context,
				     struct look *snapshot,
				     struct vouch_error *error)
{
	const struct vouch_config *config = snapshot->config;
	const long lasts_ms = snapshot->holds_authority ? OWN_BAN_MS : BAN_MS;
	char trigger[VOUCH_TEXT_SIZE];

	VOUCH_TRY(vouch__call_context_open(
		call, context, 0, vouch__deadline_in(QUERY_MS), error));
	if (!context->cluster)
		return cluster_is_silent(config, error);
	if (!snapshot->holds_authority && !is_still_due(context, snapshot))
		return VOUCH_OK;
	VOUCH_PRINT(trigger,
		    "%s gives way to a standby: %s for commit_timeout, %d "
		    "seconds (P6-F3)",
		    snapshot->holder,
		    snapshot->holds_authority
			    ? "its WAL writes have been blocked"
			    : "its standbys have received no WAL",
		    config->commit_timeout_s);
	vouch__call_progress(call, "%s", trigger);
	if (snapshot->holds_authority)
		VOUCH_TRY(vouch__state_note(config, VOUCH_FILE_STUCK, "ended",
					    config->node, error));
	if (request(context, snapshot, lasts_ms, error) == VOUCH_OK) {
		vouch__recovery_journal(config, VOUCH_RECOVERY_MOVES, trigger,
					call->progress);
		(void)vouch__primary_await(
			context, vouch__deadline_in(lasts_ms),
			snapshot->newest_epoch, snapshot->probes);
	} else {
		vouch__call_progress(call, "%s", error->text);
	}
	return request(context, snapshot, 0, error);
}

void vouch__give_way(const struct vouch_config *config, vouch_tell *log)
{
	VOUCH_LOCAL(struct vouch_call, call);
	VOUCH_LOCAL(struct look, snapshot);
	VOUCH_OWNED_CONTEXT(context) = { .progress = log };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	call->config = *config;
	call->timeout_ms = QUERY_MS;
	call->progress = log;
	code = snapshot_take(call, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION,
			     snapshot, &error);
	if (code == VOUCH_OK && is_due(snapshot))
		code = replace(call, &context, snapshot, &error);
	if (code != VOUCH_OK)
		log(error.text);
}
