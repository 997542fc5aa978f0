/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/gate.h"

#include "records/authority/cluster_records.h"
#include "records/peers/file_report.h"
#include "records/peers/server_states.h"

/* What is older than the candidate's log is left out of the evidence, disowned or
 * not: the row of a later epoch ends what it matters for. */
static uint64_t left_behind(const struct vouch_evidence *evidence)
{
	const struct vouch_probe *probe;

	if (evidence->request.candidate >= evidence->node_count)
		return 0;
	probe = &evidence->nodes[evidence->request.candidate].probe;
	return probe->condition == VOUCH_PRESENT && probe->epoch > 0 ?
		       probe->epoch - 1 :
		       0;
}

void vouch__decided_note(const struct vouch_evidence *evidence,
			 struct vouch_decided *decided)
{
	decided->view = evidence->after;
	decided->disowned = left_behind(evidence);
	decided->seal_epoch = decided->seal_lsn = 0;
	if (evidence->seal.condition == VOUCH_PRESENT &&
	    evidence->seal.unbroken == VOUCH_YES) {
		decided->seal_epoch = evidence->seal.epoch;
		decided->seal_lsn = evidence->seal.record_lsn;
	}
	for (uint32_t i = 0; i < VOUCH_NODES_MAX; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		decided->stopped_lsn[i] = decided->reported_lsn[i] = 0;
		if (i < evidence->node_count &&
		    evidence->claim.kind == VOUCH_KIND_PROMOTION &&
		    node->probe.condition == VOUCH_ABSENT &&
		    node->stopped.condition == VOUCH_PRESENT)
			decided->stopped_lsn[i] = node->stopped.end_lsn;
	}
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		if (grant->outcome == VOUCH_GRANT_DISOWNED &&
		    grant->epoch > decided->disowned)
			decided->disowned = grant->epoch;
	}
}

static enum vouch_error_code ring_recheck(struct vouch_context *context,
					  const struct vouch_view *decided,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	struct vouch_view now = { 0 };

	VOUCH_TRY((ops->ring_observe ? ops->ring_observe : ops->view_observe)(
		context->cluster, deadline, &now, error));
	if (now.condition != VOUCH_PRESENT || now.quorate != VOUCH_YES ||
	    now.ring_leader != decided->ring_leader ||
	    now.ring_seq != decided->ring_seq)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the cluster membership changed after "
					"the decision (P6-A1); request the "
					"promotion again");
	return VOUCH_OK;
}

static enum vouch_error_code grants_recheck(struct vouch_context *context,
					    uint64_t disowned,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__granted_observe(context, deadline, grants, &count,
					 error));
	for (uint32_t i = 0; i < count; i++) {
		if (grants[i].outcome == VOUCH_GRANT_DISOWNED &&
		    grants[i].epoch > disowned)
			return vouch__error_set(
				error, VOUCH_E_CLUSTER,
				"after the decision, the cluster learned that "
				"the server on %s ran without the contract of "
				"epoch %" PRIu64 " (P6-S1); request the "
				"promotion again",
				grants[i].holder, grants[i].epoch);
	}
	return VOUCH_OK;
}

static enum vouch_error_code seal_recheck(struct vouch_context *context,
					  const struct vouch_decided *decided,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_cluster_seal seal;

	if (decided->seal_epoch == 0)
		return VOUCH_OK;
	VOUCH_TRY(context->cluster_ops->seal_observe(context->cluster, deadline,
						     &seal, error));
	if (seal.epoch != decided->seal_epoch ||
	    seal.record_lsn != decided->seal_lsn || seal.unbroken != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the final WAL position (seal) of "
					"epoch %" PRIu64 " was invalidated or "
					"replaced after the decision (P6-A1); "
					"request the promotion again",
					decided->seal_epoch);
	return VOUCH_OK;
}

/* This node's CIB may have lagged at the decision. After the claim, it has every
 * withdrawal that a member of this ring made before its server started. */
static enum vouch_error_code stopped_recheck(struct vouch_context *context,
					     const struct vouch_decided *decided,
					     uint32_t member,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	const char *node = context->config->members[member].name;
	struct vouch_stopped stopped = { 0 };
	struct vouch_file_report report;

	VOUCH_TRY(context->cluster_ops->notes_observe(context->cluster, deadline,
						      attributes, error));
	for (uint32_t i = 0; i < attributes->count; i++)
		if (strcmp(attributes->by[i].node, node) == 0)
			vouch__stopped_told(attributes->by[i].text, &stopped);
	vouch__file_report_find(attributes, node, &report);
	if (decided->reported_lsn[member] != 0
		    ? report.end_lsn == decided->reported_lsn[member]
		    : stopped.end_lsn == decided->stopped_lsn[member])
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CLUSTER,
				"%s has withdrawn the final WAL position that "
				"the decision used (P6-S1); request the "
				"promotion again",
				node);
}

enum vouch_error_code vouch__precheck(struct vouch_context *context,
				      const struct vouch_decided *decided,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	if (!context->cluster)
		return VOUCH_OK;
	return ring_recheck(context, &decided->view, deadline, error);
}

enum vouch_error_code vouch__recheck(struct vouch_context *context,
				     const struct vouch_decided *decided,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	enum vouch_error_code code;

	if (!context->cluster)
		return VOUCH_OK;
	vouch__context_look_again(context, deadline);
	code = ring_recheck(context, &decided->view, deadline, error);
	if (code == VOUCH_OK)
		code = grants_recheck(context, decided->disowned, deadline, error);
	if (code == VOUCH_OK)
		code = seal_recheck(context, decided, deadline, error);
	vouch__context_look_end(context);
	for (uint32_t i = 0; i < context->config->member_count; i++)
		if (code == VOUCH_OK && (decided->stopped_lsn[i] != 0 ||
					 decided->reported_lsn[i] != 0))
			code = stopped_recheck(context, decided, i, deadline,
					       error);
	return code;
}
