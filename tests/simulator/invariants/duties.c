/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What an action must have recorded. vouch keeps most facts in two places, so a
 * missing record contradicts nothing until the other copy is lost as well.
 * These invariants apply only while the node's storage works.
 */
#include "authority/seal.h"
#include "invariants/truth.h"

/* What this process has written to the CIB, or has done to its server. */
static __thread struct {
	const struct version *closed;
	enum vouch_grant_outcome outcome;
	unsigned started_run;
	uint64_t unsealed_epoch;
} own;

static int is_undisturbed(int node)
{
	return !is_tampered(node, self->began_ms) &&
	       truths[node].failed_ms < self->began_ms && !sim_disk_error(node);
}

static uint64_t state_number(enum vouch_state_file row, const char *key)
{
	VOUCH_OWNED_JSON(json) = line_parse(state_text(sim_here(), row));

	return number_of(json, key);
}

void duty_close(const struct version *claim, enum vouch_grant_outcome outcome)
{
	own.closed = claim;
	own.outcome = outcome;
}

void duty_unseal(uint64_t epoch)
{
	own.unsealed_epoch = epoch;
}

/* Without the server's incarnation, the agent can break only the CIB's seal. */
SIM_REPLACE(enum vouch_error_code, vouch__seal_shared_check)
(struct vouch_context *context, const char *incarnation,
 struct vouch_deadline deadline, int *is_passed, struct vouch_error *error)
{
	const uint64_t before = own.unsealed_epoch;
	const enum vouch_error_code code = __real_vouch__seal_shared_check(
		context, incarnation, deadline, is_passed, error);

	own.unsealed_epoch = before;
	return code;
}

/* --- the server ----------------------------------------------------------- */

/* Other nodes and the next start take these files for the server's state. */
void duty_start(void)
{
	const int node = sim_here();

	own.started_run = pg_servers[node].run.id;
	INVARIANT("start", !state_text(node, VOUCH_FILE_STOPPED),
		  "%s starts, and keeps its stop record", NAME(node));
	INVARIANT("start",
		  state_text(node, VOUCH_FILE_CONTRACT) &&
			  state_number(VOUCH_FILE_CONTRACT, "k") ==
				  (uint64_t)pg_servers[node].run.contract.k,
		  "%s starts with a contract that it has not recorded",
		  NAME(node));
	/* Only a node that has run an earlier release may lack this record. */
	INVARIANT("start",
		  state_text(node, VOUCH_FILE_MODULE_REQUIRED) ||
			  truths[node].damaged_ms,
		  "%s starts, but could be promoted without the server module",
		  NAME(node));
}

/* Otherwise the late request of a killed command could replace a later one. */
void invariants_contract_request(uint64_t serial)
{
	INVARIANT("contract",
		  !is_undisturbed(sim_here()) ||
			  state_number(VOUCH_FILE_CONTRACT, "serial") >= serial,
		  "%s requests a contract whose number it has not recorded",
		  NAME(sim_here()));
}

/* The monitor completes an interrupted change only if it finds this record. */
void duty_amend(const struct version *amendment)
{
	INVARIANT("amendment",
		  !is_undisturbed(sim_here()) ||
			  grant_in_force(sim_here()) != amendment->claim ||
			  state_number(VOUCH_FILE_CONTRACT, "epoch") ==
				  amendment->grant.epoch,
		  "%s begins a live change that it has not recorded",
		  NAME(sim_here()));
}

/* A standby must not help a primary that the cluster has given up. */
void invariants_upstream(int upstream, unsigned name)
{
	const int node = sim_here();
	const struct version *grant = grant_in_force(upstream);
	const struct version *newest = journal_newest(node, self->began_ms);

	if (!grant || name < PG_PLAIN || sim_is_standalone ||
	    !is_undisturbed(node))
		return;
	INVARIANT(
		"upstream",
		!is_unchanged(node, VOUCH_FILE_DISCONNECTED, self->began_ms) ||
			state_number(VOUCH_FILE_DISCONNECTED, "epoch") !=
				grant->grant.epoch,
		"%s follows %s, from which it has disconnected", NAME(node),
		NAME(upstream));
	INVARIANT("upstream",
		  !newest || newest->node == upstream ||
			  !newest->claim->has_acknowledged ||
			  newest->grant.history.id != grant->grant.history.id ||
			  newest->grant.epoch <= grant->grant.epoch,
		  "%s follows %s, but knows its successor", NAME(node),
		  NAME(upstream));
}

/* --- the end of an action ------------------------------------------------- */

static void promotion_check(int node, const struct version *claim)
{
	const struct pg_record *wal = pg_servers[node].data.flushed;
	const struct pg_row *row = pg_row_find(wal, PG_EPOCHS, node);
	const enum vouch_grant_outcome outcome = journal_outcome(node, claim);

	INVARIANT("promotion",
		  (outcome == VOUCH_GRANT_DONE ||
		   outcome == VOUCH_GRANT_DISOWNED) &&
			  row && row->epoch == claim->grant.epoch,
		  "the journal or the WAL of %s lacks its promotion",
		  NAME(node));
	INVARIANT("promotion",
		  state_number(VOUCH_FILE_MARKER, "timeline") ==
				  wal->timeline->number &&
			  state_number(VOUCH_FILE_MARK, "timeline") ==
				  wal->timeline->number,
		  "the marker or the mark of %s lacks its new timeline",
		  NAME(node));
	/* A new history would void the grants that its decision has missed. */
	INVARIANT("promotion",
		  claim->grant.history.first_epoch != claim->grant.epoch,
		  "the promotion of %s has begun a history", NAME(node));
}

static void start_check(int node)
{
	INVARIANT("start",
		  !state_text(node, VOUCH_FILE_MARKER) &&
			  !state_text(node, VOUCH_FILE_DOWN),
		  "the standby on %s is recorded as a primary, or as down",
		  NAME(node));
}

void invariants_exit(int status)
{
	const int node = sim_here();
	const struct truth *truth = &truths[node];
	const struct pg_run *run = &pg_servers[node].run;
	const struct version *claim = truth->claim;
	const int has_claimed = claim && claim->process == self->pid &&
				strcmp(self->action, "promote") == 0;

	if (!is_undisturbed(node))
		return;
	/* WAL after a seal is disowned only in the CIB. That WAL is the durable
	 * record, and the next start finds it again. */
	if (own.outcome == VOUCH_GRANT_DISOWNED &&
	    !state_text(node, VOUCH_FILE_MARKER))
		own.closed = NULL;
	INVARIANT("outcome",
		  !own.closed || truth->lost_ms >= own.closed->made_ms ||
			  truth->damaged_ms ||
			  journal_outcome(node, own.closed) == own.outcome ||
			  journal_outcome(node, own.closed) ==
				  VOUCH_GRANT_DISOWNED ||
			  !journal_outcome(node, own.closed),
		  "only the CIB has the outcome of epoch %" PRIu64,
		  own.closed->grant.epoch);
	INVARIANT("seal",
		  !own.unsealed_epoch ||
			  journal_sealed_epoch(node) != own.unsealed_epoch,
		  "only the CIB shows that the seal of %s is broken",
		  NAME(node));
	if (has_claimed && status == 0 && grant_in_force(node) == claim)
		promotion_check(node, claim);
	if (status == 0 && run->id && run->id == own.started_run &&
	    run->phase == PG_STANDBY && strcmp(self->action, "start") == 0)
		start_check(node);
}
