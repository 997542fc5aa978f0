/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds the standby from which a vetoed candidate may fetch the WAL
 * that it lacks. It is pure, so the agent and `vouch status` use the same
 * conditions.
 */
#include "explain/remedy.h"
#include "kernel/intact.h"
#include "kernel/rules.h"

static int shows_more_wal(const struct vouch_finding *finding)
{
	return finding->rule == VOUCH_RULE_NONE_AHEAD &&
	       (finding->reason == VOUCH_R_BEHIND ||
		finding->reason == VOUCH_R_AHEAD_EPOCH);
}

/* PostgreSQL follows every timeline switch of its upstream server. On a
 * timeline that no epoch has begun, the candidate would diverge (P6-S2). */
static int is_safe_to_follow(const struct vouch_probe *source,
			     const struct vouch_probe *own)
{
	return source->in_recovery == VOUCH_YES &&
	       (source->timeline == own->timeline ||
		(source->timeline == source->epoch_timeline &&
		 source->epoch > own->epoch));
}

int vouch__is_further(const struct vouch_probe *a, const struct vouch_probe *b)
{
	if (a->epoch != b->epoch)
		return a->epoch > b->epoch;
	return vouch__probe_end(a) > vouch__probe_end(b);
}

uint8_t vouch__wal_source(const struct vouch_evidence *evidence,
			  const struct vouch_verdict *verdict)
{
	const struct vouch_node *nodes = evidence->nodes;
	uint8_t best = VOUCH_NO_NODE;

	/* The earlier rules prove exclusion and lineage. More WAL would hide a
	 * rollback, but would not restore the commits that it has lost. */
	if (verdict->deciding_rule < VOUCH_RULE_COVERAGE ||
	    vouch__node_judge(evidence, evidence->request.candidate).wal ==
		    VOUCH_NO)
		return VOUCH_NO_NODE;
	for (int i = 0; i < (int)verdict->finding_count; i++) {
		const uint8_t node = (uint8_t)verdict->findings[i].node_b;

		if (shows_more_wal(&verdict->findings[i]) &&
		    is_safe_to_follow(
			    &nodes[node].probe,
			    &nodes[evidence->request.candidate].probe) &&
		    (best == VOUCH_NO_NODE ||
		     vouch__is_further(&nodes[node].probe, &nodes[best].probe)))
			best = node;
	}
	return best;
}
