/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A primary that runs without the contract on its command line was started
 * outside the agent. No contract covers its commits since then, so its epoch is
 * no longer evidence (P6-S1). The agent records that in the WAL, and in the
 * cluster for nodes that are cut off (rule 565). It also reports a failure.
 * Pacemaker then stops the server, which seals its WAL, and restarts it with
 * the contract. The seal lets it be promoted with all of its data. Nobody knows
 * of such a start before the next monitor, start, demotion or stop.
 *
 * The same holds for a server that writes after its demotion. Its seal may name
 * an end that the WAL has passed, so the seal is revoked first (P6-A1).
 */
#include "resource/agent.h"
#include "resource/monitor_result.h"
#include "authority/own_epoch.h"
#include "authority/seal.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/marker.h"
#include "records/history/major_upgrade.h"
#include "storage/state_file.h"

/* A blocked write must not keep the monitor from reporting its result. */
enum { DISOWN_MS = 5000, CHECK_MS = 4000 };

#define WAL_AFTER_SEAL                                                         \
	"P6-A1: this node has WAL after its recorded final position (seal), "  \
	"and no node was promoted since. So this server accepted writes. "     \
	"That seal and its epoch are no longer valid as evidence"

/* Returns YES if the WAL claims that the contract is enforced. */
static enum vouch_answer claim_read(const struct agent *agent,
				    struct vouch_deadline deadline,
				    struct vouch_contract_state *state)
{
	VOUCH_LOCAL(struct vouch_log_record, record);

	if (!AGENT_WARN(agent->engine->records_observe(&agent->config, deadline,
						       record, &warning)))
		return VOUCH_UNKNOWN;
	vouch__contract_state_of(&agent->config, record, state);
	return state->in_force_known ? state->pinned : VOUCH_UNKNOWN;
}

static void wal_disown(struct agent *agent)
{
	const struct vouch_deadline deadline = agent_within(agent, DISOWN_MS);
	struct vouch_contract_state state = { 0 };
	struct vouch_error error = { 0 };

	if (claim_read(agent, deadline, &state) != VOUCH_YES)
		return;
	agent_log(agent->engine->contract_disown(&agent->config, state.epoch,
						 &state.in_force, deadline,
						 &error) == VOUCH_OK
			  ? "P6-S1: recorded in the WAL that the contract of "
			    "this epoch is not enforced"
			  : error.text);
}

/* A seal outranks a disowned epoch, so it is revoked first (P6-A1). That
 * includes the seal of a replaced data directory. Returns true if there was a
 * seal. */
static int seal_give_up(struct agent *agent, struct vouch_context *context,
			uint64_t epoch)
{
	struct vouch_error error = { 0 };
	int sealed = 0;

	if (vouch__seal_break(context, epoch, NULL,
			      agent_within(agent, DISOWN_MS), &sealed,
			      &error) != VOUCH_OK)
		agent_reason("could not report to the other nodes that this "
			     "node has WAL after its shutdown. The agent "
			     "retries at its next action. (seal of epoch "
			     "%" PRIu64 ": %s, P6-A1)",
			     epoch, error.text);
	return sealed;
}

static void unpublished_report(uint64_t epoch, const struct vouch_error *error)
{
	agent_reason("could not report to the other nodes that commits here "
		     "were not replicated synchronously. The agent retries "
		     "later. (epoch %" PRIu64 ": %s, P6-S1)",
		     epoch, error->text);
}

static void epoch_give_up(struct agent *agent, struct vouch_context *context,
			  uint64_t epoch)
{
	struct vouch_error error = { 0 };

	if (vouch__epoch_disown(context, epoch, agent_within(agent, DISOWN_MS),
				&error) != VOUCH_OK)
		unpublished_report(epoch, &error);
}

/* A setting of a role or a database overrides the command line only in its own
 * sessions, and no restart would change that. Those sessions are outside the
 * guarantee, and are reported. */
static int is_given(const struct agent *agent)
{
	return agent->engine->contract_given(&agent->config, VOUCH_IGNORED) ==
	       VOUCH_YES;
}

/* Behind a guard the server may never have had the contract. The WAL then makes
 * no such claim. A damaged record must not hide a manual start (P6-S1). */
int agent_lacks_contract(const struct agent *agent,
			 const struct vouch_local *local)
{
	struct vouch_contract_state state = { 0 };

	if (agent->config.contract_is_unknown)
		return !agent->guards &&
		       agent->engine->contract_given(&agent->config,
						     VOUCH_IGNORED) == VOUCH_NO;
	return local->contract_pinned == VOUCH_NO &&
	       !vouch__contract_is_live(&agent->config, &local->module) &&
	       !is_given(agent) &&
	       (!agent->guards ||
		claim_read(agent, agent_within(agent, DISOWN_MS), &state) ==
			VOUCH_YES);
}

void agent_contract_disown(struct agent *agent, const struct vouch_local *local,
			   uint64_t epoch)
{
	struct vouch_context context = { .progress = agent_log };
	struct vouch_error error = { 0 };

	wal_disown(agent);
	if (agent_context_open(agent, &context, &error) == VOUCH_OK) {
		(void)seal_give_up(agent, &context, epoch);
		epoch_give_up(agent, &context, epoch);
	} else {
		unpublished_report(epoch, &error);
	}
	vouch__context_close(&context);
	agent_reason("this server was not started by its agent, and "
		     "replication may be asynchronous. The server will be "
		     "restarted. (%s, P6-S1)",
		     local->unpinned);
}

/* An unverified promotion also counts. */
static int is_held(const struct agent *agent, const struct vouch_local *local,
		   struct vouch_marker *marker)
{
	return vouch__marker_read(&agent->config, marker, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       agent_marker_fits(marker, local);
}

/* Returns true if the same server is still writable after its marker was found
 * missing. That rules out a demotion in between, which removes the marker
 * last. */
static int is_still_unheld(struct agent *agent,
			   const struct vouch_local *before)
{
	struct vouch_local local = { 0 };
	struct vouch_marker marker;

	return agent->engine->local_observe(
		       &agent->config, agent_within(agent, CHECK_MS), &local,
		       VOUCH_IGNORED) == VOUCH_OK &&
	       local.state == VOUCH_RUN_WRITABLE &&
	       local.start_generation == before->start_generation &&
	       !is_held(agent, &local, &marker);
}

/* The server is writable without a marker. Its commits since the demotion lie
 * in its own epoch: beyond the sealed end (P6-A1), under no contract, or on a
 * timeline that no proof covers (P6-S1).
 * This node may not disown another node's epoch. */
void agent_unpromoted_disown(struct agent *agent, struct vouch_context *context,
			     const struct vouch_local *local)
{
	int sealed;

	if (local->epoch == 0 ||
	    strcmp(local->epoch_holder, agent->config.node) != 0 ||
	    !is_still_unheld(agent, local))
		return;
	sealed = seal_give_up(agent, context, local->epoch);
	if (!sealed && local->timeline == local->epoch_timeline &&
	    !agent_lacks_contract(agent, local))
		return;
	if (!sealed)
		wal_disown(agent);
	epoch_give_up(agent, context, local->epoch);
	if (sealed)
		wal_disown(agent);
	agent_log(sealed ? "P6-A1: this server was started as a primary "
			   "outside the resource agent, after its final WAL "
			   "position was recorded (seal). That seal and its "
			   "epoch are no longer valid as evidence"
			 : "P6-S1: this server was started as a primary "
			   "outside the resource agent. "
			   "Its epoch is no longer valid as evidence");
}

uint64_t agent_passed_seal(const struct agent *agent,
			   struct vouch_context *context, uint32_t timeline,
			   uint64_t end)
{
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t epoch;

	if (!AGENT_WARN(vouch__incarnation_read(&agent->config, incarnation,
						&warning)))
		return 0;
	return vouch__seal_is_passed(context, incarnation, timeline, end,
				     agent->deadline, &epoch) == VOUCH_YES
		       ? epoch
		       : 0;
}

void agent_seal_revoke(struct agent *agent, struct vouch_context *context,
		       uint64_t epoch)
{
	AGENT_ASSERT(agent, "P6-A1", epoch != 0);
	(void)seal_give_up(agent, context, epoch);
	epoch_give_up(agent, context, epoch);
	agent_log(WAL_AFTER_SEAL);
}

void agent_shared_seal_revoke(struct agent *agent,
			      struct vouch_context *context,
			      const char *incarnation)
{
	int is_passed;

	AGENT_WARN(vouch__seal_shared_check(
		context, incarnation, agent->deadline, &is_passed, &warning));
	if (is_passed)
		agent_log(WAL_AFTER_SEAL);
}

static int is_disowned(struct agent *agent, struct vouch_context *context,
		       uint64_t epoch)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	if (vouch__granted_read(context, agent->deadline, granted,
				VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (grant, granted->grants, granted->from_cluster)
		if (grant->epoch == epoch &&
		    grant->outcome == VOUCH_GRANT_DISOWNED)
			return 1;
	return 0;
}

/* pg_upgrade writes WAL after the seal, and the new data directory takes over
 * the incarnation. So only the upgrade's record shows a later manual start. */
void agent_converted_revoke(struct agent *agent, struct vouch_context *context)
{
	VOUCH_LOCAL(struct vouch_upgrade, upgrade);
	VOUCH_LOCAL(struct vouch_config, old);
	struct vouch_directory directory = { 0 };
	struct vouch_cluster_seal seal;
	struct vouch_error error = { 0 };
	int sealed;

	/* Beside a damaged copy, the CIB's record still applies. */
	if ((vouch__upgrade_read(context, upgrade, &error) != VOUCH_OK &&
	     error.code != VOUCH_E_CORRUPT) ||
	    upgrade->phase != VOUCH_UPGRADE_CONVERTING ||
	    upgrade->old_end == 0 ||
	    strcmp(upgrade->node, agent->config.node) != 0)
		return;
	*old = agent->config;
	vouch__place_put(&upgrade->from, old);
	if (agent->engine->directory_observe(old, &directory, &error) !=
		    VOUCH_OK ||
	    directory.log_end == upgrade->old_end ||
	    is_disowned(agent, context, upgrade->epoch))
		return;
	agent_log(
		"P6-S1: the old version has run on this node since "
		"pg_upgrade read it, and may have commits that no standby "
		"has. Its seal and its epoch are no longer valid as evidence");
	if (vouch__records_seal(context->journal, &seal, &error) == VOUCH_OK &&
	    vouch__seal_break(context, upgrade->epoch, seal.incarnation,
			      agent_within(agent, DISOWN_MS), &sealed,
			      &error) != VOUCH_OK)
		unpublished_report(upgrade->epoch, &error);
	else
		epoch_give_up(agent, context, upgrade->epoch);
}

/* The command line shows what the server no longer reports. An unknown command
 * line is no reason to disown the epoch, because a crashed server that its
 * agent started looks the same. */
static int was_started_unpinned(struct agent *agent,
				const struct vouch_marker *marker,
				const char *silence)
{
	struct vouch_error error = { 0 };
	enum vouch_answer given =
		agent->engine->contract_given(&agent->config, &error);
	char text[1024];

	/* Behind a guard the first epoch may never have had the contract, and
	 * its WAL records that. */
	if (given == VOUCH_NO && !(agent->guards && marker->epoch == 1))
		return 1;
	if (given == VOUCH_UNKNOWN) {
		VOUCH_PRINT(text,
			    "P6-S1: could not determine whether this server "
			    "enforces the recorded contract: %.300s; %.300s",
			    silence, error.text);
		agent_log(text);
	}
	return 0;
}

/* A server that does not respond may have been writable until now. */
static void silent_disown(struct agent *agent, struct vouch_context *context,
			  const char *silence)
{
	struct vouch_marker marker;
	struct vouch_error error = { 0 };

	if (vouch__marker_read(&agent->config, &marker, &error) != VOUCH_OK) {
		agent_log(error.text);
		/* No start may follow that would find the WAL after a seal. */
		if (agent->engine->contract_given(&agent->config,
						  VOUCH_IGNORED) == VOUCH_NO)
			agent_shared_seal_revoke(agent, context, "");
		return;
	}
	if (!was_started_unpinned(agent, &marker, silence))
		return;
	agent_log("P6-S1: this server does not respond, and was not started "
		  "with the recorded contract");
	(void)seal_give_up(agent, context, marker.epoch);
	epoch_give_up(agent, context, marker.epoch);
}

static void writable_disown(struct agent *agent, struct vouch_context *context,
			    const struct vouch_local *local)
{
	struct vouch_marker marker;

	if (!is_held(agent, local, &marker)) {
		agent_unpromoted_disown(agent, context, local);
		return;
	}
	if (marker.timeline == 0 || !agent_lacks_contract(agent, local))
		return;
	wal_disown(agent);
	agent_log("P6-S1: this server does not enforce the recorded contract, "
		  "and no monitor operation had detected that");
	(void)seal_give_up(agent, context, marker.epoch);
	epoch_give_up(agent, context, marker.epoch);
}

/* A writable server may reject its agent, or may have lost its epoch rows. Its
 * timeline then shows that the last primary was promoted manually (P6-S1). */
static void promoted_disown(struct agent *agent, struct vouch_context *context,
			    const struct vouch_local *local)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;
	struct vouch_mark mark;

	if (vouch__state_is_there(&agent->config, VOUCH_FILE_MARKER) !=
		    VOUCH_NO ||
	    (vouch__mark_read(&agent->config, &mark, VOUCH_IGNORED) ==
		     VOUCH_OK &&
	     local->timeline <= mark.timeline) ||
	    !AGENT_WARN(vouch__granted_read(context,
					    agent_within(agent, DISOWN_MS),
					    granted, &warning)))
		return;
	last = VOUCH_LAST_GRANT(granted, STANDING);
	if (!last || last->outcome != VOUCH_GRANT_DONE ||
	    strcmp(last->holder, agent->config.node) != 0)
		return;
	agent_log("P6-S1: this server was promoted outside the resource agent. "
		  "Its epoch is no longer valid as evidence");
	(void)seal_give_up(agent, context, last->epoch);
	epoch_give_up(agent, context, last->epoch);
}

void agent_unenforced_disown(struct agent *agent, struct vouch_context *context)
{
	struct vouch_local local = { 0 };
	/* The caller may restart the server with the configured contract. So
	 * the recorded contract is loaded into a copy. */
	VOUCH_LOCAL(struct agent, seen);
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	*seen = *agent;
	/* After a failure, the copy says that the contract is unknown. */
	(void)!vouch__contract_load(&seen->config, &error);
	code = seen->engine->local_observe(&seen->config,
					   agent_query_deadline(seen, CHECK_MS),
					   &local, &error);
	if (local.state == VOUCH_RUN_WRITABLE && local.epoch == 0)
		promoted_disown(seen, context, &local);
	if (code == VOUCH_OK && local.state == VOUCH_RUN_WRITABLE)
		writable_disown(seen, context, &local);
	else if (code != VOUCH_OK)
		silent_disown(seen, context, error.text);
	else if (local.state == VOUCH_RUN_STARTING)
		silent_disown(seen, context,
			      "the server does not accept "
			      "connections");
}
