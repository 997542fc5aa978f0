/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What vouch records about its own epoch must agree with the server. A record
 * that promises too much permits a lossy failover. One that promises too little
 * vetoes the next failover, and restarts a healthy primary.
 */
#include "invariants/truth.h"
#include "log/log.h"
#include "schedule.h"

/* A hold can keep a promotion from ending, when its grant is already open. */
void epoch_request_check(void)
{
	const struct pg_server *server = &pg_servers[sim_here()];

	INVARIANT("promotion",
		  !pg_is_held(server) ||
			  server->data.replayed == server->data.flushed ||
			  last_event_ms >= self->began_ms ||
			  truths[sim_here()].failed_ms >= self->began_ms,
		  "%s is promoted while its replay is held", NAME(sim_here()));
}

/* A server that an operator has started enforces no contract. vouch cannot know
 * of a start between its query and its write. */
void invariants_epoch_write(const struct vouch_epoch *epoch)
{
	const struct pg_run *run = &pg_servers[sim_here()].run;

	INVARIANT("contract",
		  epoch->pinned != VOUCH_YES || run->incarnation[0] ||
			  (run->id != truths[sim_here()].promoted_run &&
			   last_event_ms >= self->began_ms),
		  "the WAL of %s promises a contract that its server lacks",
		  NAME(sim_here()));
}

/* Without these files, the agent cannot know that it has started the server. */
static int has_own_records(const struct version *claim)
{
	const struct truth *truth = &truths[claim->node];

	return state_text(claim->node, VOUCH_FILE_CONTRACT) &&
	       state_text(claim->node, VOUCH_FILE_MARKER) &&
	       MAX(truth->lost_ms, truth->failed_ms) < claim->made_ms;
}

/* The promotion itself disowns its epoch if it cannot query the server. */
void epoch_outcome_check(const struct version *claim,
			 enum vouch_grant_outcome result)
{
	const int node = claim->node;
	VOUCH_OWNED_JSON(marker) = NULL;

	if (node != sim_here())
		return;
	if (claim->process != sim_self()) {
		INVARIANT("outcome",
			  result != VOUCH_GRANT_DISOWNED ||
				  grant_in_force(node) != claim ||
				  journal_outcome(node, claim) !=
					  VOUCH_GRANT_DONE ||
				  !has_own_records(claim),
			  "%s disowns epoch %" PRIu64 ", but enforces its "
			  "contract",
			  NAME(node), claim->grant.epoch);
	} else if (result == VOUCH_GRANT_VOID) {
		/* No start follows that would remove the marker. */
		marker = line_parse(state_text(node, VOUCH_FILE_MARKER));
		INVARIANT("outcome",
			  number_of(marker, "epoch") != claim->grant.epoch,
			  "the marker of %s has the void epoch %" PRIu64,
			  NAME(node), claim->grant.epoch);
	}
}

/* Monitoring takes this event for the announcement of a new primary. */
void invariants_event(const struct vouch_event *event)
{
	const struct version *claim = truths[sim_here()].claim;

	if (!claim || strcmp(event->name, "transition_completed") != 0 ||
	    strcmp(event->request_id, claim->grant.request_id) != 0)
		return;
	INVARIANT("outcome", claim->was_promoted || !claim->was_voided,
		  "%s reports a promotion, but epoch %" PRIu64 " is void",
		  NAME(sim_here()), claim->grant.epoch);
}
