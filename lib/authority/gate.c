/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/gate.h"

#include "evidence/evidence_json.h"
#include "explain/phrase.h"
#include "kernel/decide.h"
#include "kernel/proof/proof_receipt.h"
#include "records/events/attempts.h"
#include "records/authority/cluster_records.h"
#include "records/history/histories.h"
#include "records/history/present_history.h"
#include "records/peers/testimony.h"

static int begins_history(enum vouch_claim_kind kind)
{
	return kind == VOUCH_KIND_ADOPTION ||
	       kind == VOUCH_KIND_ACCEPTED_LOSS || kind == VOUCH_KIND_RESTORE ||
	       kind == VOUCH_KIND_UPGRADE || kind == VOUCH_KIND_UPGRADE_BACK;
}

static enum vouch_error_code
history_choose(const struct vouch_evidence *evidence,
	       struct vouch_permit *permit, struct vouch_error *error)
{
	const struct vouch_history_facts *facts = &evidence->history;

	permit->present = permit->history = facts->present;
	for (uint32_t i = 0; i < facts->record_count; i++)
		permit->is_cib_of_another |=
			facts->records[i].source == VOUCH_SOURCE_CLUSTER &&
			facts->records[i].used == VOUCH_NO;
	if (!begins_history(permit->kind))
		return VOUCH_OK;
	permit->history =
		(struct vouch_history){ .first_epoch = permit->epoch };
	permit->history.system_id = evidence->branch.directory.system_id;
	permit->history.timeline = evidence->branch.directory.timeline;
	permit->history.lsn = evidence->branch.directory.end_lsn;
	vouch__history_abandon(facts, &permit->history);
	return vouch__history_draw(&permit->history.id, error);
}

enum vouch_decision vouch__gate_judge(const struct vouch_evidence *evidence,
				      char **document, char **verdict,
				      struct vouch_proof **proof,
				      struct vouch_permit *permit,
				      struct vouch_error *error)
{
	enum vouch_decision decision;
	size_t length;

	*document = *verdict = NULL;
	*proof = NULL;
	*permit = (struct vouch_permit){ .kind = VOUCH_KIND_UNSTATED };
	if (vouch__evidence_encode(evidence, document, &length, error) !=
	    VOUCH_OK)
		return VOUCH_UNDECIDED;
	decision = vouch__proof_make(*document, length, proof, verdict, error);
	if (decision != VOUCH_PERMITTED)
		return decision;
	permit->epoch = (uint64_t)(*proof)->verdict.epoch;
	permit->kind = evidence->claim.kind;
	permit->follows = vouch__epoch_followed(evidence);
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (vouch__may_miss(evidence, i))
			permit->exempt |= UINT64_C(1) << i;
	vouch__majority_facts_note(evidence, &permit->majority);
	if (history_choose(evidence, permit, error) == VOUCH_OK)
		return VOUCH_PERMITTED;
	permit->kind = VOUCH_KIND_UNSTATED;
	return VOUCH_UNDECIDED;
}

enum vouch_error_code vouch__gate_veto(const struct vouch_evidence *evidence,
				       const struct vouch_verdict *verdict,
				       struct vouch_error *error)
{
	const struct vouch_rule *rule =
		vouch__rule_find(verdict->deciding_rule);
	char reason[VOUCH_PHRASE_SIZE] = "no rule was evaluated";
	char remedy[VOUCH_PHRASE_SIZE] = "";

	for (int i = verdict->finding_count - 1; i >= 0; i--) {
		const struct vouch_finding *finding = &verdict->findings[i];

		if (finding->rule != verdict->deciding_rule ||
		    finding->outcome != VOUCH_UNPROVEN)
			continue;
		vouch__phrase_reason(evidence, finding, reason);
		vouch__phrase_unblock(evidence, finding, remedy);
	}
	return vouch__error_set(error, VOUCH_E_STATE, "%s (rule %u, %s)%s%s",
				reason, verdict->deciding_rule,
				rule ? rule->invariant : "P6-F1",
				remedy[0] ? ". Required: " : "", remedy);
}

enum vouch_error_code vouch__gate_ask(const struct vouch_evidence *evidence,
				      struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_verdict, verdict) = malloc(sizeof(*verdict));

	if (!verdict)
		return VOUCH_NO_MEMORY(error);
	vouch__decide(evidence, verdict);
	if (verdict->permitted != 1)
		return vouch__gate_veto(evidence, verdict, error);
	return VOUCH_OK;
}

enum vouch_error_code vouch__gate_pass(struct vouch_context *context,
				       const struct vouch_evidence *evidence,
				       struct vouch_permit *permit,
				       struct vouch_error *error)
{
	struct vouch_permit granted;
	struct vouch_proof *proof;
	char *document, *verdict;
	const enum vouch_decision decision = vouch__gate_judge(
		evidence, &document, &verdict, &proof, &granted, error);
	const struct vouch_attempt_record record = {
		.request = evidence->request.id,
		.evidence = document,
		.verdict = verdict,
	};
	enum vouch_error_code code =
		decision == VOUCH_UNDECIDED
			? error->code
			: vouch__journal_store(
				  context->journal, VOUCH_RECORD_CLAIM,
				  &vouch__attempt_record_shape, &record, error);

	if (code == VOUCH_OK && decision == VOUCH_VETOED)
		code = vouch__gate_veto(&proof->evidence, &proof->verdict,
					error);
	*permit =
		code == VOUCH_OK && decision == VOUCH_PERMITTED
			? granted
			: (struct vouch_permit){ .kind = VOUCH_KIND_UNSTATED };
	free(document);
	free(verdict);
	free(proof);
	return code;
}

enum vouch_error_code vouch__gate_claim(struct vouch_context *context,
					const struct vouch_permit *permit,
					const struct vouch_cluster_grant *grant,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	struct vouch_cluster_grant named = *grant;

	if (permit->kind == VOUCH_KIND_UNSTATED ||
	    permit->kind >= VOUCH_KIND_LOWER || permit->epoch != grant->epoch)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the proof does not permit epoch %" PRIu64 " (P6-A3)",
			grant->epoch);
	if (context->cluster_ops && !context->cluster)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"no connection to Pacemaker (P6-A1)");
	/* An adoption that is completed keeps the history that it began. */
	if (named.history.id == 0 && permit->kind != VOUCH_KIND_ADOPTION &&
	    permit->history.id != VOUCH_HISTORY_UNNAMED)
		named.history = permit->history;
	if (permit->is_cib_of_another)
		VOUCH_TRY(vouch__history_clear_cib(context, &permit->present,
						   deadline, error));
	/* The CIB first: only there does one of two claimants lose. */
	if (context->cluster)
		/* NOLINTNEXTLINE(*NullDereference): a cluster has its ops */
		VOUCH_TRY(context->cluster_ops->grant_claim(
			context->cluster, deadline, &named, error));
	/* A grant that is put back is in the journal already. */
	if (permit->kind == VOUCH_KIND_REPETITION ||
	    (permit->kind == VOUCH_KIND_SITE_JOIN &&
	     grant->outcome != VOUCH_GRANT_OPEN))
		return VOUCH_OK;
	VOUCH_TRY(vouch__record_grant(context->journal, &named, error));
	/* Any other claim may yet be declared void, and must then not have
	 * verified a rolled-back node (regression failed-accept-loss). A site
	 * that yields is verified by the other site's primary. */
	if (context->cluster && (permit->kind == VOUCH_KIND_ADOPTION ||
				 permit->kind == VOUCH_KIND_SITE_JOIN))
		vouch__testimony_claimed(context, grant->epoch, deadline);
	return VOUCH_OK;
}

enum vouch_error_code vouch__gate_create(struct vouch_context *context,
					 const struct vouch_permit *permit,
					 const struct vouch_takeover *takeover,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_cluster_grant *grants = takeover->grants;
	const uint32_t count = takeover->count;

	if ((permit->kind != VOUCH_KIND_SITE_TAKE &&
	     permit->kind != VOUCH_KIND_SITE_LOSS) ||
	    permit->epoch != grants[count - 1].epoch)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the proof does not permit epoch %" PRIu64 " (P6-A3)",
			grants[count - 1].epoch);
	for (uint32_t i = 0; i < count; i++)
		if (permit->history.id != VOUCH_HISTORY_UNNAMED)
			grants[i].history = permit->history;
	VOUCH_TRY(context->cluster_ops->grants_create(
		context->cluster, deadline, takeover, error));
	VOUCH_EACH (grant, grants, count)
		VOUCH_TRY(vouch__record_grant(context->journal, grant, error));
	/* A void grant proves nothing about this site's own promotions. */
	if (vouch__cluster_grant_happened(&grants[0]))
		vouch__testimony_claimed(context, permit->epoch, deadline);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__gate_repeat(struct vouch_context *context,
		   const struct vouch_cluster_grant *grant,
		   struct vouch_deadline deadline, struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_evidence, evidence) =
		malloc(sizeof(*evidence));
	struct vouch_request request = { .origin = VOUCH_ORIGIN_PACEMAKER };
	struct vouch_permit permit;

	if (!evidence)
		return VOUCH_NO_MEMORY(error);
	VOUCH_PRINT(request.id, "repeat-%" PRIu64, grant->epoch);
	VOUCH_TRY(vouch__collect_records(context, &request, deadline, evidence,
					 error));
	evidence->claim.kind = VOUCH_KIND_REPETITION;
	evidence->claim.epoch = grant->epoch;
	/* Each monitor asks again, so a veto is not journalled. */
	VOUCH_TRY(vouch__gate_ask(evidence, error));
	VOUCH_TRY(vouch__gate_pass(context, evidence, &permit, error));
	return vouch__gate_claim(context, &permit, grant, deadline, error);
}
