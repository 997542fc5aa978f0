/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a veto (P6-F3) the promote action fails once, and the node is no longer
 * eligible. With on-fail=block Pacemaker changes nothing else. The agent passes
 * the request to another node if the same evidence would permit that node.
 * Another node may also offer itself, because its own records may prove more.
 *
 * The vetoed node checks whether the verdict has changed, and only then lets
 * Pacemaker retry. With after_veto=wait it does so only for a temporary cause.
 */
#include "authority/promotion.h"
#include "records/authority/veto_records.h"
#include "resource/machine/run.h"
#include "resource/veto_checks.h"
#include "resource/worker/jobs.h"
#include "summary/obstacle_text.h"
#include "summary/veto_catalogue.h"

/* Returns the node whose fencing is unproven because its device may not cut the
 * power, or NULL. */
static const char *doubted_node(const struct vouch_proof *proof)
{
	VOUCH_EACH (finding, proof->verdict.findings,
		    proof->verdict.finding_count)
		if (finding->outcome == VOUCH_UNPROVEN &&
		    vouch__refused_row(finding->reason)->advice ==
			    VOUCH_ADVICE_DOUBTED_DEVICE &&
		    finding->node < proof->evidence.node_count)
			return proof->evidence.nodes[finding->node].name;
	return NULL;
}

/* An operator can confirm a fence agent that vouch does not know, even
 * afterwards. Nothing confirms a device that leaves a machine running
 * (P6-A1). */
static int device_describe(struct vouch_context *context, struct agent *agent,
			   const char *node, char shown[VOUCH_REASON_SIZE],
			   char *text, size_t size)
{
	struct vouch_setup setup = { 0 };
	const struct vouch_fence_doubt *doubt;
	char type[VOUCH_TEXT_SIZE + 128] = "";
	uint32_t at = 0;
	int length;

	if (!context->cluster ||
	    !AGENT_WARN(VOUCH_MANAGER(context, setup_observe, agent->deadline,
				      &setup, &warning)))
		return 0;
	doubt = vouch__fence_doubt_next(&agent->config, &setup.devices, &at);
	if (!doubt)
		return 0;
	vouch__fence_doubt_say(doubt, text, size);
	vouch__fence_doubt_fix(&agent->config, &setup, doubt, type,
			       sizeof(type));
	(void)snprintf(text + strlen(text), size - strlen(text), ". %s", type);
	if (doubt->kind == VOUCH_FENCE_DOUBT_AGENT && doubt->agent[0])
		length = snprintf(shown, VOUCH_REASON_SIZE,
				  "not promoted: %s (%s) may not cut the "
				  "power. If it does, set power_fencing. Run: "
				  "vouch doctor",
				  doubt->device, doubt->agent);
	else
		length = snprintf(shown, VOUCH_REASON_SIZE,
				  "not promoted: %s (%s) cuts no power. If %s "
				  "is off, run: vouch assert-down %s "
				  "--reason=TEXT",
				  doubt->device, doubt->agent, node, node);
	if (length >= VOUCH_REASON_SIZE)
		(void)snprintf(shown, VOUCH_REASON_SIZE,
			       "not promoted: a fence device may not cut the "
			       "power. Run: vouch doctor");
	return 1;
}

void agent_veto_say(struct vouch_context *context, struct agent *agent,
		    const struct vouch_attempt_result *result)
{
	const struct vouch_proof *proof = result->proof;
	const char *node = proof ? doubted_node(proof) : NULL;
	char shown[VOUCH_REASON_SIZE], device[2 * VOUCH_TEXT_SIZE] = "";
	char text[4 * VOUCH_TEXT_SIZE];

	if (!proof) {
		agent_reason("not promoted: no verdict was recorded. Run: "
			     "vouch check (P6-F1)");
	} else {
		if (!node || !device_describe(context, agent, node, shown,
					      device, sizeof(device)))
			vouch__decision_reason(proof, shown);
		VOUCH_PRINT(text, "%s (%.380s)%s%s", shown, proof->why,
			    device[0] ? " " : "", device);
		agent_reason_show(shown, text);
	}
}

enum { CHECK_MS = 1000 };

/* --- passing the request on --- */

/* A member that still replays WAL after a crash will respond later, and may be
 * all that the proof lacked. No operator should have to report that. */
int fact_member_is_starting(const struct agent_run *run)
{
	const struct agent *agent = run->agent;
	const struct vouch_config *config = &agent->config;
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_BRIEFLY, sizeof(wanted));
	vouch__probe_not_lost(run->context, agent->deadline, wanted);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (wanted[i] != VOUCH_PROBE_NOT &&
		    strcmp(config->members[i].name, config->node) != 0 &&
		    agent->engine->refusal_observe(
			    config, &config->members[i],
			    agent_within(agent, CHECK_MS)) ==
			    VOUCH_REFUSAL_STARTING)
			return 1;
	}
	return 0;
}

/* A lost primary that responds again is about to be stopped or fenced. */
static int has_resumed(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const uint64_t lost = self < evidence->resume.count
				      ? evidence->resume.nodes[self].epoch
				      : 0;

	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (lost != 0 && node->probe.in_recovery == VOUCH_NO &&
		    node->probe.epoch == lost)
			return 1;
	return 0;
}

/* A failed query of the node attributes leaves the recorded WAL positions
 * unread. The next query may succeed. */
static int lacks_positions(const struct vouch_evidence *evidence)
{
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (node->noted.condition == VOUCH_MALFORMED)
			return 1;
	return 0;
}

static int is_temporary(const struct vouch_proof *proof)
{
	return vouch__verdict_leads(&proof->verdict, VOUCH_NEXT_LOOK) ==
		       VOUCH_LEADS_THERE ||
	       vouch__verdict_leads(&proof->verdict, VOUCH_NEXT_WAIT) ==
		       VOUCH_LEADS_THERE ||
	       veto_awaits_member(&proof->evidence) ||
	       has_resumed(&proof->evidence) ||
	       lacks_positions(&proof->evidence);
}

void step_veto_assess(struct agent_run *run)
{
	const struct vouch_proof *proof = run->attempt.proof;

	agent_veto_say(run->context, run->agent, &run->attempt);
	run->veto.steps = proof && is_temporary(proof) ? VOUCH_NEXT_LOOK
						       : VOUCH_NEXT_STAY;
}

/* A request does not go round after a second veto. */
void step_remedy_find(struct agent_run *run)
{
	const struct vouch_proof *proof = run->attempt.proof;
	struct vouch_refusal earlier;

	if (vouch__refusal_read(run->config, &earlier, VOUCH_IGNORED) !=
	    VOUCH_OK)
		veto_better_find(proof, run->veto.next);
	if (proof && vouch__has_wal_source(proof))
		run->veto.steps = VOUCH_NEXT_LOOK;
}

void step_veto_record(struct agent_run *run)
{
	struct vouch_refusal refusal = {
		.in_passing = (run->veto.steps &
			       (VOUCH_NEXT_LOOK | VOUCH_NEXT_WAIT)) != 0,
		.stays_down = (run->veto.steps & VOUCH_NEXT_STAY_DOWN) != 0,
	};

	run->veto.is_temporary = refusal.in_passing;
	VOUCH_COPY(refusal.request_id, run->attempt.request_id);
	VOUCH_COPY(refusal.next, run->veto.next);
	vouch__refuse(run->context, run->veto.deadline, &refusal);
}

void step_temporary_cause_record(struct agent_run *run)
{
	struct vouch_refusal refusal;

	if (vouch__refusal_read(run->config, &refusal, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return;
	refusal.in_passing = 1;
	run->veto.is_temporary = AGENT_WARN(
		vouch__refusal_write(run->config, &refusal, &warning));
}

void step_primary_end_record(struct agent_run *run)
{
	if (run->attempt.proof)
		vouch__primary_end_note(run->context,
					&run->attempt.proof->evidence);
}

void step_pass_on_request(struct agent_run *run)
{
	(void)run;
	agent_job_request(AGENT_JOB_PASS_ON);
}

void step_recheck_request(struct agent_run *run)
{
	(void)run;
	agent_job_request(AGENT_JOB_RECHECK);
}
