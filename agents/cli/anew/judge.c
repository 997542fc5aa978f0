/* SPDX-License-Identifier: GPL-2.0-or-later */
/* May this node begin anew? The kernel's findings say so. A person's word
 * stands for coverage (P6-S1) alone, and never for quorum or exclusion (P6-A1).
 */
#include <string.h>

#include "agents/cli/anew/anew.h"
#include "explain/phrase.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "kernel/rules.h"

enum vouch_error_code anew_look(struct anew *it)
{
	const struct vouch_request request = { .id = "begin-anew",
					       .origin = VOUCH_ORIGIN_OPERATOR,
					       .reason = "vouch begin-anew" };
	enum vouch_error_code code =
		vouch__collect_whole(&it->context, &request, NULL, 0,
				     anew_soon(), &it->evidence, &it->error);

	if (code != VOUCH_OK)
		return code;
	/* That an authorization is missing is no reason to give data up. */
	it->evidence.request.authorized = VOUCH_YES;
	vouch__decide(&it->evidence, &it->verdict);
	return VOUCH_OK;
}

/* The first finding of these rules that is not proven. That this node's own
 * server is no standby is passed over: the command stops that server itself. */
static const struct vouch_finding *unproven(const struct anew *it, int first,
					    int last)
{
	for (uint32_t i = 0; i < it->verdict.finding_count; i++) {
		const struct vouch_finding *finding = &it->verdict.findings[i];

		if (finding->outcome == VOUCH_UNPROVEN &&
		    finding->rule >= first && finding->rule <= last &&
		    (finding->rule != VOUCH_RULE_EXCLUSION ||
		     finding->node != it->evidence.request.candidate))
			return finding;
	}
	return NULL;
}

static enum vouch_error_code refuse(struct anew *it, const char *what,
				    const struct vouch_finding *finding)
{
	char reason[VOUCH_PHRASE_SIZE];

	vouch__phrase_reason(&it->evidence, finding, reason);
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"%s (%s): %.250s. To see what mends that, type: vouch status",
		what, vouch__rule_find(finding->rule)->invariant, reason);
}

enum vouch_error_code anew_exclusion_check(struct anew *it)
{
	const struct vouch_verdict *verdict = &it->verdict;
	const struct vouch_finding *finding =
		unproven(it, VOUCH_RULE_FORM, VOUCH_RULE_OTHERS);

	if (finding)
		return refuse(it, "nothing proves that no other node can write",
			      finding);
	/* A list of findings that is full has left rules out (P6-F1). */
	if (verdict->finding_count == 0 ||
	    verdict->findings[verdict->finding_count - 1].rule <=
		    VOUCH_RULE_OTHERS)
		return vouch__error_set(
			&it->error, VOUCH_E_LIMIT,
			"the evidence could not be judged to its end (P6-F1)");
	for (uint32_t i = 0; i < it->evidence.node_count; i++)
		if (it->evidence.nodes[i].unclean == VOUCH_YES)
			return vouch__error_set(
				&it->error, VOUCH_E_STATE,
				"Pacemaker does nothing before %s is fenced "
				"(P6-A1). If "
				"you know that it is off, type: stonith_admin "
				"--confirm %s",
				it->evidence.nodes[i].name,
				it->evidence.nodes[i].name);
	return VOUCH_OK;
}

/* A node that the kernel would permit on the same evidence; NULL: none. */
static const char *permitted_find(const struct anew *it)
{
	static struct vouch_change changes[VOUCH_CHANGES_MAX];
	static struct vouch_evidence changed;
	static struct vouch_verdict verdict;
	const uint32_t count = vouch__changes_list(&it->evidence, changes);

	if (it->verdict.permitted == 1)
		return it->config->node;
	for (uint32_t i = 0; i < count; i++) {
		if (changes[i].kind != VOUCH_CHANGE_PROMOTE)
			continue;
		vouch__changes_apply(&it->evidence, &changes[i], 1, &changed);
		changed.request.authorized = VOUCH_YES;
		vouch__decide(&changed, &verdict);
		if (verdict.permitted == 1)
			return it->evidence.nodes[changes[i].node].name;
	}
	return NULL;
}

enum vouch_error_code anew_standby_check(struct anew *it)
{
	const char *better = permitted_find(it);
	const struct vouch_finding *finding =
		unproven(it, VOUCH_RULE_NONE_AHEAD, VOUCH_RULE_NONE_AHEAD);

	if (better)
		return vouch__error_set(&it->error, VOUCH_E_STATE,
					"%s can be promoted without any loss "
					"(P6-S1). To see what "
					"that waits for, type: vouch status",
					better);
	if (finding && finding->reason != VOUCH_R_AHEAD_UNREAD)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"%s has more of the log than %s (P6-S1). To lose less, "
			"type on %s: vouch begin-anew",
			it->evidence.nodes[finding->node_b].name,
			it->config->node,
			it->evidence.nodes[finding->node_b].name);
	if (!finding)
		finding = unproven(it, VOUCH_RULE_READY, VOUCH_RULE_READY);
	/* The command replays the rest of the log, also of a standby that is
	 * late. */
	if (finding && finding->reason != VOUCH_R_READY_BEHIND &&
	    finding->reason != VOUCH_R_READY_PAUSED)
		return refuse(it, "this copy cannot go on yet", finding);
	if (!unproven(it, VOUCH_RULE_AUTHORISED_FORK,
		      VOUCH_RULE_AUTHORISED_FORK) &&
	    !unproven(it, VOUCH_RULE_COVERAGE, VOUCH_RULE_NONE_DISOWNED))
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"%s has every acknowledged commit, and needs no new "
			"beginning. To see why it is not promoted, type: vouch "
			"check",
			it->config->node);
	return VOUCH_OK;
}

struct reach {
	uint32_t timeline;
	uint64_t epoch; /* the newest whose timeline is known */
};

static void reach_raise(struct reach *reach, uint32_t timeline, uint64_t epoch)
{
	if (timeline > reach->timeline)
		reach->timeline = timeline;
	if (timeline != 0 && epoch > reach->epoch)
		reach->epoch = epoch;
}

/* Each grant that no log here has seen may have begun one more (P6-S2). */
uint32_t anew_old_timeline(const struct vouch_evidence *evidence)
{
	const uint64_t newest = vouch__newest_epoch(evidence);
	struct reach reach = { evidence->own.mark_timeline, 0 };
	uint64_t unseen;

	reach_raise(&reach, evidence->seal.timeline, evidence->seal.epoch);
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		reach_raise(&reach, node->probe.timeline, node->probe.epoch);
		reach_raise(&reach, node->stopped.timeline,
			    node->stopped.epoch);
		reach_raise(&reach, node->noted.timeline, 0);
	}
	unseen = newest > reach.epoch ? newest - reach.epoch : 0;
	return reach.timeline + (uint32_t)(unseen < VOUCH_GRANTS_MAX
						   ? unseen
						   : VOUCH_GRANTS_MAX);
}
