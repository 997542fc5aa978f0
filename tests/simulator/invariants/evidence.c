/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The invariants of the evidence: each fact that helps a permit is true, and no
 * record that could object is omitted. A record counts if it has not changed
 * between the beginning of the attempt and its decision.
 */
#include "invariants/truth.h"
#include "records/authority/cluster_records.h"

#define OWN_EPOCH(evidence)                                                    \
	(evidence)->nodes[(evidence)->request.candidate].probe.epoch

static struct attempt {
	pid_t pid;
	int64_t began_ms;
	struct cib cib; /* at that time */
	/* What the last permit has relied on. */
	uint64_t ring, sealed_epoch;
	unsigned stopped;
	int is_asserted;
	const char *outdated; /* what had changed when the claim was made */
} attempts[SIM_NODES_MAX];

void invariants_attempt_begin(void)
{
	/* A standby that rejects queries is claimed again after the decision.
	 */
	if (attempts[sim_here()].pid == sim_self())
		return;
	attempts[sim_here()] =
		(struct attempt){ .pid = sim_self(),
				  .began_ms = sim_now(),
				  .cib = daemons[sim_here()].cib };
}

/* --- grants and the other records of the CIB ------------------------------ */

static int has_grant(const struct vouch_evidence *evidence,
		     const struct vouch_cluster_grant *grant)
{
	const struct vouch_grant *list = evidence->read_grant_count
						 ? evidence->read_grants
						 : evidence->grants;
	/* Without rows, no route reads the contract of the candidate's epoch.
	 */
	int is_weaker = evidence->rows.condition != VOUCH_PRESENT;
	int is_known = 0, is_disowned = 0, has_later = 0;

	if (grant->outcome == VOUCH_GRANT_VOID ||
	    grant->history.id != evidence->history.present.id ||
	    grant->epoch < OWN_EPOCH(evidence))
		return 1;
	VOUCH_EACH (it, list,
		    MAX(evidence->read_grant_count, evidence->grant_count)) {
		has_later |= it->epoch > grant->epoch;
		if (it->epoch != grant->epoch)
			continue;
		is_known = 1;
		is_disowned |= it->outcome == VOUCH_GRANT_DISOWNED;
		/* Rule 520 reads only the rows of the candidate's epoch. */
		is_weaker |= it->epoch > OWN_EPOCH(evidence) &&
			     it->contract.k <= (uint32_t)grant->k;
	}
	VOUCH_EACH (row, evidence->contracts, evidence->contract_count)
		is_weaker |= row->epoch == grant->epoch &&
			     row->contract.k <= (uint32_t)grant->k;
	if (!is_known || has_later)
		return has_later;
	/* A later amendment may have raised k again. */
	return (is_disowned || grant->outcome != VOUCH_GRANT_DISOWNED) &&
	       (is_weaker || claim_find(grant->epoch, grant->incarnation)
					     ->newest->grant.amendment.number >
				     grant->amendment.number);
}

static void grant_check(const struct vouch_evidence *evidence,
			const struct vouch_cluster_grant *grant,
			const char *source)
{
	INVARIANT("evidence", has_grant(evidence, grant),
		  "the evidence lacks epoch %" PRIu64 " as %s has it",
		  grant->epoch, source);
}

static void records_check(const struct vouch_evidence *evidence,
			  const struct configuration *before,
			  const struct configuration *now)
{
	const struct vouch_seal *seal = &evidence->seal;

	for (uint32_t i = 0; i < MIN(now->grant_count, before->grant_count);
	     i++)
		if (now->grants[i] == before->grants[i])
			grant_check(evidence, now->grants[i], "the CIB");
	INVARIANT("evidence",
		  seal->condition != VOUCH_PRESENT ||
			  seal->unbroken != VOUCH_YES ||
			  now->seal != before->seal ||
			  (now->seal && now->seal->unbroken == VOUCH_YES &&
			   now->seal->record_lsn == seal->record_lsn),
		  "the evidence has a seal that the CIB lacks");
	/* The administrator asserts only what is true. */
	VOUCH_EACH (it, evidence->assertions, evidence->assertion_count)
		INVARIANT("evidence",
			  !grant_in_force(sim_node_find(
				  evidence->nodes[it->node].name)),
			  "the evidence has an assertion about a primary");
}

/* Only a fencing after its claim excludes a primary. A falsely fenced node may
 * return with older entries, which no snapshot could have. */
static void fencing_check(const struct vouch_evidence *evidence)
{
	const struct vouch_fencing_history *history = &evidence->fencing;
	const struct version *claim = NULL;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->epoch == history->snapshot_epoch &&
		    grant->holder == history->snapshot_holder)
			claim = claim_find(grant->epoch, grant->incarnation);
	if (!claim || history->snapshot != VOUCH_PRESENT ||
	    budget_has_survivor())
		return;
	VOUCH_EACH (entry, history->entries, history->count)
		INVARIANT("fencing",
			  entry->node != history->snapshot_holder ||
				  entry->state != VOUCH_FENCING_SUCCEEDED ||
				  entry->in_snapshot != VOUCH_NO ||
				  truths[claim->node].fenced_ms >=
					  claim->made_ms,
			  "a fencing of %s from before its claim counts as new",
			  NAME(claim->node));
}

/* --- the members ---------------------------------------------------------- */

/* Of two records of one incarnation and timeline, the higher one objects. */
static void positions_check(const struct vouch_evidence *evidence,
			    struct json_object *json, const char *source)
{
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		struct json_object *entry = json_object_object_get(
			json_object_object_get(json, "nodes"), node->name);
		const struct vouch_noted *noted = &node->noted;

		INVARIANT(
			"evidence",
			!entry || noted->condition == VOUCH_MALFORMED ||
				(noted->condition == VOUCH_PRESENT &&
				 number_of(entry, "lsn") != 0 &&
				 (noted->lsn >= number_of(entry, "lsn") ||
				  noted->timeline !=
					  number_of(entry, "timeline") ||
				  strcmp(noted->incarnation,
					 vouch__json_text(
						 entry, "incarnation")) != 0)),
			"the evidence lacks the position of %s that %s has: "
			"%X/%X instead of %X/%X",
			node->name, source, VOUCH_LSN(noted->lsn),
			VOUCH_LSN(number_of(entry, "lsn")));
	}
}

static int shows(struct json_object *json, const char *key,
		 enum vouch_answer answer)
{
	return answer != VOUCH_YES ||
	       strcmp(vouch__json_text(json, key), "yes") == 0;
}

static void testimony_check(const struct vouch_evidence *evidence, uint32_t at,
			    const char *text)
{
	const struct vouch_node *node = &evidence->nodes[at];
	const struct vouch_node_witness *witness =
		&evidence->witnesses.nodes[at];
	VOUCH_OWNED_JSON(json) = text_parse(text);
	struct json_object *granted = json_object_object_get(json, "granted");
	struct vouch_cluster_grant grant;

	positions_check(evidence, json, node->name);
	VOUCH_EACH_ELEMENT (it, vouch__json_array(granted, "grants"))
		if (vouch__grant_parse(it, &grant))
			grant_check(evidence, &grant, node->name);
	INVARIANT(
		"evidence",
		shows(granted, "journal", witness->journal) &&
			shows(granted, "uninterrupted", witness->uninterrupted),
		"%s counts as a witness, but has not published that",
		node->name);
	INVARIANT("evidence",
		  node->stopped.condition != VOUCH_PRESENT ||
			  node->stopped.end_lsn ==
				  number_of(json_object_object_get(json,
								   "stopped"),
					    "lsn"),
		  "%s counts as stopped, but has not published that",
		  node->name);
}

static void member_check(const struct vouch_evidence *evidence, uint32_t at,
			 const struct cib *cib)
{
	const int node = sim_node_find(evidence->nodes[at].name);
	const struct attributes *before = &cib->nodes[node].attributes;
	const struct attributes *now =
		&daemons[sim_here()].cib.nodes[node].attributes;
	const uint64_t disconnected = evidence->resume.nodes[at].epoch;

	if (now->testimony == before->testimony && now->testimony)
		testimony_check(evidence, at, now->testimony);
	INVARIANT("evidence",
		  !disconnected ||
			  truths[node].written_ms[VOUCH_FILE_DISCONNECTED],
		  "%s counts as disconnected, but has never recorded that",
		  NAME(node));
}

static void candidate_check(const struct vouch_evidence *evidence,
			    int64_t since)
{
	const int node = sim_here();
	const struct version *newest = journal_newest(node, since);
	const struct vouch_node_witness *witness =
		&evidence->witnesses.nodes[evidence->request.candidate];
	VOUCH_OWNED_JSON(noted) =
		line_parse(state_text(node, VOUCH_FILE_NOTED));
	VOUCH_OWNED_JSON(mark) = line_parse(state_text(node, VOUCH_FILE_MARK));

	if (newest)
		grant_check(evidence, &newest->grant, "the journal");
	if (is_unchanged(node, VOUCH_FILE_NOTED, since))
		positions_check(evidence, noted, "the candidate");
	INVARIANT("evidence",
		  !is_unchanged(node, VOUCH_FILE_MARK, since) ||
			  evidence->own.mark_lsn == number_of(mark, "lsn"),
		  "the evidence has another mark than the candidate");
	INVARIANT("evidence",
		  !is_unchanged(node, VOUCH_FILE_SUSPENDED, since) ||
			  !state_text(node, VOUCH_FILE_SUSPENDED) ||
			  evidence->resume.suspended == VOUCH_YES,
		  "the evidence lacks the suspension of the candidate");
	INVARIANT(
		"verified",
		(witness->journal != VOUCH_YES || truths[node].is_witness) &&
			(witness->uninterrupted != VOUCH_YES ||
			 truths[node].verified_run == daemons[node].started_ms),
		"the candidate %s counts as verified, but has seen no primary",
		NAME(node));
}

static void permit_note(const struct vouch_evidence *evidence,
			struct attempt *attempt)
{
	attempt->outdated = NULL; /* it may have put an earlier grant back */
	attempt->ring = evidence->after.ring_seq;
	attempt->is_asserted = evidence->assertion_count > 0;
	attempt->sealed_epoch =
		evidence->seal.unbroken == VOUCH_YES ? evidence->seal.epoch : 0;
	attempt->stopped = 0;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (node->probe.condition == VOUCH_ABSENT &&
		    node->stopped.condition == VOUCH_PRESENT)
			attempt->stopped |= NODE(sim_node_find(node->name));
}

void evidence_compare(const struct vouch_evidence *evidence, int64_t began_ms,
		      const struct cib *before)
{
	const int here = sim_here();

	if (is_tampered(here, began_ms))
		return;
	candidate_check(evidence, began_ms);
	if (sim_is_standalone)
		return;
	records_check(evidence, &before->configuration,
		      &daemons[here].cib.configuration);
	fencing_check(evidence);
	for (uint32_t i = 0; i < evidence->witnesses.count; i++)
		if (i != evidence->request.candidate)
			member_check(evidence, i, before);
}

void invariants_evidence(const struct vouch_evidence *evidence,
			 int is_permitted)
{
	struct attempt *attempt = &attempts[sim_here()];

	if (evidence->claim.kind != VOUCH_KIND_PROMOTION ||
	    attempt->pid != sim_self() || !is_permitted)
		return;
	permit_note(evidence, attempt);
	collation_check(evidence);
	evidence_compare(evidence, attempt->began_ms, &attempt->cib);
}

/* --- between the decision and the claim ----------------------------------- */

void evidence_recheck(void)
{
	struct attempt *attempt = &attempts[sim_here()];
	const struct daemons *own = &daemons[sim_here()];
	const struct vouch_cluster_seal *seal = own->cib.configuration.seal;

	if (own->ring->sequence != attempt->ring)
		attempt->outdated = "the ring";
	if (attempt->sealed_epoch && (!seal || seal->unbroken != VOUCH_YES))
		attempt->outdated = "the seal";
	EACH_NODE (node, attempt->stopped)
		if (pg_servers[node].run.receiver.session &&
		    pg_servers[node].run.incarnation[0] &&
		    daemons[node].ring == own->ring)
			attempt->outdated = "a stop record";
}

void evidence_use(struct version *claim)
{
	const struct attempt *attempt = &attempts[sim_here()];

	claim->is_asserted = attempt->is_asserted;
	INVARIANT("recheck", !attempt->outdated,
		  "%s is promoted, but %s had changed before its claim",
		  NAME(sim_here()), attempt->outdated);
}
