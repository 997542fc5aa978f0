/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file runs one request for a promotion, from its lock to its outcome.
 * promotion.h lists the steps.
 */
#include "authority/promotion.h"

#include "authority/policy.h"
#include "authority/promotion_run.h"
#include "common/os/processes.h"
#include "evidence/held_replay.h"
#include "kernel/rules.h"
#include "records/authority/cluster_records.h"
#include "records/authority/fencing_snapshot.h"
#include "records/authority/operator_records.h"
#include "storage/state_file.h"
#include "summary/veto_catalogue.h"

/* --- concurrent requests -------------------------------------------------- */

/*
 * Without a cluster manager, several members may be asked for a promotion at
 * once (P6-A2). Each sees the claims of the others, and all would refuse. So
 * the first by name keeps its claim, and waits until the others have released
 * theirs. They check again when it is done. One node is promoted, and if that
 * node is vetoed, the next one has its turn.
 */

enum { PAUSE_MS = 200 };

/* Finds the first other node by name whose claim was seen. The name is empty if
 * there is none, or if a cluster manager orders the requests. */
static void rival_find(const struct vouch_evidence *evidence,
		       char name[VOUCH_NAME_SIZE])
{
	name[0] = '\0';
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (evidence->manager == VOUCH_MANAGER_NONE &&
		    i != evidence->request.candidate &&
		    node->probe.condition == VOUCH_PRESENT &&
		    node->probe.promoting == VOUCH_YES &&
		    (name[0] == '\0' || strcmp(node->name, name) < 0))
			memcpy(name, node->name, VOUCH_NAME_SIZE);
	}
}

/* A member that accepts writes, or does not respond, is not waited for. The
 * next collection judges it. */
static int is_promoting(struct vouch_context *context,
			const struct vouch_member *member,
			struct vouch_deadline deadline)
{
	struct vouch_probe probe = { 0 };

	return context->engine->probe(context->config, member, deadline, &probe,
				      VOUCH_IGNORED) == VOUCH_OK &&
	       probe.in_recovery == VOUCH_YES && probe.promoting == VOUCH_YES;
}

/* Releases this node's claim if that member comes first, waits for the end of
 * that member's claim, and claims again. After an error there is no claim. */
static enum vouch_error_code rival_pass(struct vouch_context *context,
					const char *name,
					struct vouch_deadline deadline,
					void **claim, struct vouch_error *error)
{
	const struct vouch_member *member =
		vouch__config_member(context->config, name);
	int gives_way = strcmp(name, context->config->node) < 0;
	char text[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text,
		    "P6-A2: a promotion of %s was requested at the same "
		    "time; in the order of node names, %s goes first",
		    name, gives_way ? name : "this node");
	vouch__standby_report(context, text);
	if (gives_way) {
		context->engine->claim_release(*claim);
		*claim = NULL;
	}
	while (member && vouch__deadline_left_ms(deadline) > PAUSE_MS &&
	       is_promoting(context, member, deadline))
		(void)vouch__wait(deadline, PAUSE_MS);
	return *claim ? VOUCH_OK
		      : context->engine->claim(context->config, deadline,
					       context->progress, claim, error);
}

/* --- the decision --------------------------------------------------------- */

enum { AGAIN_MS = 200, TAKES_MS = 5000, RESTORE_MS = 2000, CATCH_UPS = 3 };

static enum vouch_error_code request_id_make(char *id,
					     struct vouch_error *error)
{
	unsigned char bytes[8];

	if (!vouch__random_fill(bytes, sizeof(bytes)))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate a random request "
					"id: %m");
	for (size_t i = 0; i < sizeof(bytes); i++)
		(void)snprintf(id + 2 * i, 3, "%02x", bytes[i]);
	return VOUCH_OK;
}

/* Whose epoch is followed; a name for the events, which nothing rests on. */
static void holder_note(struct vouch_promotion *run,
			const struct vouch_evidence *evidence)
{
	uint64_t epoch = vouch__last_epoch(evidence, run->newest_epoch + 1);
	uint32_t node;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		node = grant->holder;
		if (grant->epoch == epoch && node < evidence->node_count)
			VOUCH_COPY(run->holder, evidence->nodes[node].name);
	}
}

/* The same before there is evidence, from this node's own records: the newest
 * grant that did not come to nothing. */
static void holder_recall(struct vouch_promotion *run)
{
	struct vouch_cluster_grant last;

	(void)vouch__records_standing(run->context->journal, &last,
				      VOUCH_IGNORED);
	if (last.epoch != 0)
		VOUCH_COPY(run->holder, last.holder);
}

/* Decides from the very bytes that are journalled, so that a replay has all
 * that this decision had. */
static enum vouch_decision judge(struct vouch_promotion *run,
				 const struct vouch_attempt *attempt)
{
	struct vouch_evidence *evidence = malloc(sizeof(*evidence));
	struct vouch_request request = { .origin = attempt->origin,
					 .authorized = attempt->authorized };
	enum vouch_decision decision = VOUCH_UNDECIDED;

	if (!evidence) {
		(void)VOUCH_NO_MEMORY(run->error);
		return VOUCH_UNDECIDED;
	}
	VOUCH_COPY(request.id, run->result->request_id);
	VOUCH_PRINT(request.reason, "%s", attempt->reason);
	if (vouch__collect_replayed(run->context, &request, attempt->assertions,
				    attempt->assertion_count, run->deadline,
				    evidence, run->error) == VOUCH_OK)
		decision = vouch__gate_judge(
			evidence, &run->result->evidence, &run->result->verdict,
			&run->result->proof, &run->permit, run->error);
	run->own = evidence->request.candidate < evidence->node_count
			   ? evidence->nodes[evidence->request.candidate].probe
			   : (struct vouch_probe){ 0 };
	vouch__decided_note(evidence, &run->decided);
	memcpy(run->decided.reported_lsn, run->context->reported_lsn,
	       sizeof(run->decided.reported_lsn));
	run->newest_epoch = vouch__newest_epoch(evidence);
	holder_note(run, evidence);
	rival_find(evidence, run->rival);
	run->may_skip_timelines =
		vouch__last_epoch(evidence, run->newest_epoch + 1) >
		run->own.epoch;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (node->probe.condition == VOUCH_PRESENT &&
		    node->probe.timeline > run->own.timeline &&
		    node->probe.timeline > run->members_timeline)
			run->members_timeline = node->probe.timeline;
	free(evidence);
	return decision;
}

static void run_begin(struct vouch_promotion *run,
		      struct vouch_context *context,
		      struct vouch_deadline deadline,
		      struct vouch_attempt_result *result,
		      struct vouch_error *error)
{
	memset(run, 0, sizeof(*run));
	memset(result, 0, sizeof(*result));
	run->context = context;
	run->config = context->config;
	run->deadline = deadline;
	run->result = result;
	run->error = error;
	run->state = VOUCH_STATE_STEADY;
	run->began_ms = vouch__clock_steady_ms();
}

/* --- while there is time -------------------------------------------------- */

/* Nothing has changed yet, and nothing is used up: the number is still
 * anybody's. */
static enum vouch_error_code claim_precheck(struct vouch_promotion *run)
{
	if (run->context->cluster_ops && !run->context->cluster)
		return vouch__error_set(run->error, VOUCH_E_CLUSTER,
					"there is no connection to Pacemaker");
	return vouch__precheck(run->context, &run->decided, run->deadline,
			       run->error);
}

/* Is this no answer yet (P6-F1)? The cluster changed once more since the
 * evidence was collected; or all that is missing is the replay of what the
 * candidate has, which PostgreSQL ends before it takes writes in any case
 * (P6-S3). */
static int is_early(struct vouch_promotion *run, enum vouch_decision decision,
		    const char **why)
{
	run->result->is_old =
		decision == VOUCH_PERMITTED && claim_precheck(run) != VOUCH_OK;
	if (run->result->is_old) {
		*why = run->error->text;
		return 1;
	}
	*why = "this standby is still replaying WAL, or another standby has "
	       "yet to disconnect, so the check is repeated";
	return decision == VOUCH_VETOED &&
	       vouch__verdict_leads(&run->result->proof->verdict,
				    VOUCH_NEXT_WAIT) == VOUCH_LEADS_THERE;
}

static enum vouch_error_code claim_take(struct vouch_promotion *run)
{
	return run->context->engine->claim(run->config, run->deadline,
					   run->context->progress, &run->claim,
					   run->error);
}

/* A quarter of the time is left for the last collection. */
static enum vouch_error_code rival_await(struct vouch_promotion *run)
{
	int left = vouch__deadline_left_ms(run->deadline);

	return rival_pass(run->context, run->rival,
			  vouch__deadline_within(run->deadline, left / 4 * 3),
			  &run->claim, run->error);
}

/* Without a cluster manager, another member may be waiting for the end of this
 * node's claim. The claim is needed only from the next collection on (P6-A2).
 */
static enum vouch_error_code repetition_await(struct vouch_promotion *run)
{
	struct vouch_context *context = run->context;

	if (context->cluster_ops ||
	    vouch__deadline_left_ms(run->deadline) < TAKES_MS) {
		(void)vouch__wait(run->deadline, AGAIN_MS);
		return VOUCH_OK;
	}
	context->engine->claim_release(run->claim);
	run->claim = NULL;
	(void)vouch__wait(run->deadline, 2 * PAUSE_MS + AGAIN_MS);
	return claim_take(run);
}

/* Only the candidate's held replay is missing (P6-S3). */
static void replay_release(struct vouch_promotion *run)
{
	struct vouch_context *context = run->context;

	vouch__attempt_release(run->result);
	context->is_released = 1;
	context->engine->replay_release(run->config, run->deadline,
					context->progress);
}

/* A delay has no effect on a primary. After an error, a monitor restores it. */
static void delay_restore(struct vouch_context *context)
{
	struct vouch_error error = { 0 };

	if (context->is_released &&
	    context->engine->delay_return(context->config,
					  vouch__deadline_in(RESTORE_MS),
					  &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
	context->is_released = 0;
}

/* Of one request there is one decision: the last one. */
static enum vouch_decision judge_in_time(struct vouch_promotion *run,
					 const struct vouch_attempt *attempt)
{
	enum vouch_decision decision;
	const char *why;
	int catch_ups = attempt->catch_up ? CATCH_UPS : 0;

	for (;;) {
		int began_ms = vouch__deadline_left_ms(run->deadline);
		const int was_claimed = run->claim != NULL;
		int is_rivalled;

		decision = judge(run, attempt);
		/* A standby that has opened meanwhile has answered probes
		 * without a claim (P6-A1). */
		if (!run->claim && claim_take(run) != VOUCH_OK)
			return VOUCH_UNDECIDED;
		if (run->claim && !was_claimed) {
			vouch__attempt_release(run->result);
			continue;
		}
		if (decision == VOUCH_PERMITTED && run->context->is_held) {
			replay_release(run);
			continue;
		}
		if (decision == VOUCH_VETOED && catch_ups > 0 &&
		    vouch__collect_fits(run->deadline, began_ms) &&
		    attempt->catch_up(run->context, run->result->proof,
				      run->deadline)) {
			catch_ups--;
			vouch__attempt_release(run->result);
			continue;
		}
		is_rivalled = decision == VOUCH_VETOED && run->rival[0] != '\0';
		if ((!is_rivalled && !is_early(run, decision, &why)) ||
		    !vouch__collect_fits(run->deadline, began_ms))
			return decision;
		vouch__attempt_release(run->result);
		if (is_rivalled) {
			if (rival_await(run) != VOUCH_OK)
				return VOUCH_UNDECIDED;
			continue;
		}
		vouch__promotion_progress(run, why);
		if (repetition_await(run) != VOUCH_OK)
			return VOUCH_UNDECIDED;
	}
}

/* The server responded when it was claimed. Without the candidate's own
 * response, a veto would name other nodes, and mislead the operator. */
static int has_ended(struct vouch_promotion *run, enum vouch_decision decision)
{
	if (decision != VOUCH_VETOED || run->own.condition != VOUCH_ABSENT)
		return 0;
	vouch__attempt_release(run->result);
	(void)vouch__error_set(run->error, VOUCH_E_ENGINE,
			       "the server on this node stopped running or "
			       "responding while the evidence was collected");
	return 1;
}

enum vouch_decision vouch__check(struct vouch_context *context,
				 const struct vouch_attempt *attempt,
				 struct vouch_deadline deadline,
				 struct vouch_attempt_result *result,
				 struct vouch_error *error)
{
	struct vouch_promotion run;

	run_begin(&run, context, deadline, result, error);
	if (request_id_make(result->request_id, error) != VOUCH_OK)
		return VOUCH_UNDECIDED;
	return judge(&run, attempt);
}

static enum vouch_decision denied(struct vouch_promotion *run)
{
	const struct vouch_proof *proof = run->result->proof;
	const struct vouch_rule *rule =
		vouch__rule_find(proof->verdict.deciding_rule);
	const char *why = proof->why;

	run->rule = proof->verdict.deciding_rule;
	VOUCH_PRINT(run->invariant, "%s", rule ? rule->invariant : "P6-F1");
	vouch__promotion_emit(run, "validation_failed", why);
	if (vouch__promotion_step(run, VOUCH_STATE_DENIED) != VOUCH_OK ||
	    vouch__promotion_outcome(run, "denied", why) != VOUCH_OK ||
	    vouch__promotion_step(run, VOUCH_STATE_STEADY) != VOUCH_OK)
		return VOUCH_UNDECIDED;
	return VOUCH_VETOED;
}

/* Returns the event of an attempt that an error ended. What could not be
 * validated is denied (P6-F1). After an approval the only transitions lead to
 * success, so an error there is reported like a crash, unless authority has
 * moved. */
static const char *failure_event(const struct vouch_promotion *run)
{
	if (run->state == VOUCH_STATE_REQUESTED ||
	    run->state == VOUCH_STATE_VALIDATING)
		return "validation_failed";
	return run->result->epoch ? "transition_completed" : "aborted_on_crash";
}

/* The listed way back to Steady, and behind an approval recovery's. */
static void failure_leave(struct vouch_promotion *run)
{
	if (run->state == VOUCH_STATE_VALIDATING &&
	    vouch__promotion_step(run, VOUCH_STATE_DENIED) != VOUCH_OK)
		return;
	if (vouch__transition_is_legal(run->state, VOUCH_STATE_STEADY)) {
		/* If this cannot be journalled, the next recovery does it. */
		(void)vouch__promotion_step(run, VOUCH_STATE_STEADY);
		return;
	}
	/* The next recovery makes up for this record, too. */
	(void)!vouch__recover_state(run->context, run->result->request_id,
				    vouch__state_name(run->state), run->error);
}

/* Ends an attempt after an error. What cannot be journalled now is reported by
 * the next start. */
static void failure_report(struct vouch_promotion *run, const char *outcome)
{
	struct vouch_error ignored = { 0 };
	struct vouch_error *kept = run->error;
	const char *event = failure_event(run);

	run->ended_in = vouch__state_name(run->state);
	/* This is a refusal: what could not be checked is not proven. */
	if (strcmp(event, "validation_failed") == 0)
		VOUCH_PRINT(run->invariant, "P6-F1");
	vouch__promotion_emit(run, event, kept->text);
	run->error = &ignored;
	if (vouch__promotion_outcome(run, outcome, kept->text) == VOUCH_OK)
		failure_leave(run);
	run->error = kept;
}

static enum vouch_decision failed(struct vouch_promotion *run,
				  const char *where)
{
	(void)vouch__error_prefix(run->error, "%s", where);
	failure_report(run, "failed");
	return VOUCH_UNDECIDED;
}

/* A request that is rejected before its collection still records its beginning
 * and its end (P6-O1). Another attempt may be in progress, and these records
 * must not pass for its end. */
static enum vouch_decision rejected(struct vouch_promotion *run,
				    const struct vouch_attempt *attempt)
{
	struct vouch_error ignored = { 0 };
	struct vouch_error *kept = run->error;

	run->aside = 1;
	holder_recall(run);
	run->error = &ignored;
	/* The caller gets the error that rejected the request, not this one. */
	(void)vouch__promotion_step(run, VOUCH_STATE_REQUESTED);
	run->error = kept;
	/* Also where nothing can be written. */
	run->state = VOUCH_STATE_REQUESTED;
	vouch__promotion_emit(run, "requested", attempt->reason);
	failure_report(run, "rejected");
	return VOUCH_UNDECIDED;
}

static enum vouch_decision permitted(struct vouch_promotion *run)
{
	struct vouch_cluster_grant grant;

	if (vouch__promotion_step(run, VOUCH_STATE_APPROVED) != VOUCH_OK)
		return failed(run, "could not write the approval to disk");
	vouch__promotion_emit(run, "validation_succeeded", "");
	if (vouch__promotion_grant_take(run, &grant) != VOUCH_OK) {
		/* After a lost claim the epoch is somebody else's. */
		if (run->error->code != VOUCH_E_CONFLICT)
			vouch__promotion_grant_void(run, &grant);
		return failed(run, "could not record the grant");
	}
	if (vouch__promotion_step(run, VOUCH_STATE_TRANSITIONING) != VOUCH_OK) {
		vouch__promotion_grant_void(run, &grant);
		return failed(run, "could not write the transition to disk");
	}
	vouch__promotion_emit(run, "transition_started", "");
	if (vouch__promotion_authority_move(run, &grant) != VOUCH_OK)
		return failed(run, "the promotion did not complete");
	if (vouch__promotion_step(run, VOUCH_STATE_SUCCEEDED) != VOUCH_OK ||
	    vouch__promotion_outcome(run, "succeeded", "") != VOUCH_OK ||
	    vouch__promotion_step(run, VOUCH_STATE_STEADY) != VOUCH_OK)
		return failed(run, "the server was promoted, but the result "
				   "could not be written to the journal");
	vouch__overrides_clear(run->context, run->deadline);
	vouch__promotion_emit(run, "transition_completed", run->config->node);
	return VOUCH_PERMITTED;
}

static enum vouch_decision attempt_run(struct vouch_promotion *run,
				       const struct vouch_attempt *attempt)
{
	const struct vouch_attempt_record request = {
		.candidate = run->config->node,
		.reason = attempt->reason,
	};
	enum vouch_decision decision;

	if (vouch__recover_attempt(run->context, run->error) != VOUCH_OK ||
	    vouch__promotion_record(run, VOUCH_RECORD_REQUEST, request) !=
		    VOUCH_OK ||
	    vouch__promotion_step(run, VOUCH_STATE_REQUESTED) != VOUCH_OK)
		return rejected(run, attempt);
	holder_recall(run);
	vouch__promotion_emit(run, "requested", attempt->reason);
	if (vouch__promotion_step(run, VOUCH_STATE_VALIDATING) != VOUCH_OK)
		return failed(run, "could not write the validation to the "
				   "journal");
	vouch__promotion_emit(run, "validation_started", "");
	decision = judge_in_time(run, attempt);
	if (has_ended(run, decision) ||
	    (decision != VOUCH_PERMITTED && decision != VOUCH_VETOED))
		return failed(run, "could not reach a decision");
	/* What was a timer's is not a machine's when the request is repeated
	 * without the property (P6-A1). */
	if (vouch__snapshot_doubt(run->context, run->context->watchdog,
				  &run->context->devices,
				  run->error) != VOUCH_OK)
		return failed(run, "could not write the fence devices to the "
				   "journal");
	/* Durable before anything follows from it. */
	if (vouch__promotion_record(run, VOUCH_RECORD_DECISION,
				    (struct vouch_attempt_record){
					    .evidence = run->result->evidence,
					    .verdict = run->result->verdict,
				    }) != VOUCH_OK)
		return failed(run, "could not write the decision to the "
				   "journal");
	/* A permit for another cluster than there is now approves nothing. */
	if (decision == VOUCH_PERMITTED && run->result->is_old)
		return failed(run, "no grant was requested");
	return decision == VOUCH_PERMITTED ? permitted(run) : denied(run);
}

enum vouch_decision vouch__promote(struct vouch_context *context,
				   const struct vouch_attempt *attempt,
				   struct vouch_deadline deadline,
				   struct vouch_attempt_result *result,
				   struct vouch_error *error)
{
	struct vouch_error own = { 0 };
	enum vouch_decision decision;
	struct vouch_promotion run;
	VOUCH_OWNED_LOCK(lock) = -1;

	run_begin(&run, context, deadline, result, error ? error : &own);
	if (request_id_make(vouch__policy_prefix(context, result->request_id),
			    run.error) != VOUCH_OK)
		return VOUCH_UNDECIDED;
	if (vouch__lock_take(context->config, result->request_id, &lock,
			     run.error) != VOUCH_OK)
		return rejected(&run, attempt);
	if ((attempt->prepare &&
	     attempt->prepare(context, deadline, run.error) != VOUCH_OK) ||
	    claim_take(&run) != VOUCH_OK)
		return rejected(&run, attempt);
	context->is_promoting = 1;
	decision = attempt_run(&run, attempt);
	context->is_promoting = 0;
	delay_restore(context);
	context->engine->claim_release(run.claim);
	return decision;
}

void vouch__request_reject(struct vouch_context *context,
			   const struct vouch_attempt *attempt,
			   struct vouch_error *error)
{
	const struct vouch_deadline none = { 0 };
	struct vouch_attempt_result result;
	struct vouch_promotion run;

	run_begin(&run, context, none, &result, error);
	if (context->journal &&
	    request_id_make(result.request_id, VOUCH_IGNORED) == VOUCH_OK)
		(void)rejected(&run, attempt);
}

void vouch__attempt_release(struct vouch_attempt_result *result)
{
	free(result->evidence);
	free(result->verdict);
	free(result->proof);
	result->evidence = result->verdict = NULL;
	result->proof = NULL;
}
