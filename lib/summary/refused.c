/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Why a node was not promoted: the text for the finding that matters most.
 * What to do about it is in refused_advice.c. */
#include "summary/decision.h"

#include "explain/phrase.h"
#include "kernel/rules.h"
#include "records/sites/sites.h"
#include "summary/refused_part.h"

static const char another[] = "another node";

const char *vouch__refused_name(const struct vouch_refused *refused,
				uint32_t node)
{
	return node < refused->evidence->node_count
		       ? refused->evidence->nodes[node].name
		       : another;
}

const char *vouch__refused_asked(const struct vouch_refused *refused)
{
	return vouch__refused_name(refused,
				   refused->evidence->request.candidate);
}

const char *vouch__refused_finding(const struct vouch_finding *finding,
				   char from[VOUCH_FROM_SIZE])
{
	(void)snprintf(from, VOUCH_FROM_SIZE, "rule %u %s", finding->rule,
		       vouch__phrase_code(finding->reason));
	return from;
}

/* --- templates --- */

/* "3 GB", rounded up, so that nothing left is ever "0". */
static void size_text(int64_t from, int64_t to, char *text, size_t size)
{
	uint64_t bytes = to > from ? (uint64_t)to - (uint64_t)from : 0;

	if (bytes >= UINT64_C(1) << 30)
		(void)snprintf(text, size, "%" PRIu64 " GB",
			       (bytes + (1 << 30) - 1) >> 30);
	else
		(void)snprintf(text, size, "%" PRIu64 " MB",
			       (bytes + (1 << 20) - 1) >> 20);
}

/* How the fencing of that node ended, since it was the primary. */
static void failed_text(const struct vouch_evidence *evidence, uint32_t node,
			char *text, size_t size)
{
	uint32_t failed = 0;

	VOUCH_EACH (entry, evidence->fencing.entries, evidence->fencing.count) {
		failed += entry->node == node &&
			  entry->in_snapshot != VOUCH_YES &&
			  entry->state == VOUCH_FENCING_FAILED;
	}
	if (failed > 1)
		(void)snprintf(text, size, "failed %" PRIu32 " times", failed);
	else
		(void)snprintf(text, size, "%s",
			       failed ? "failed" : "may have failed");
}

void vouch__refused_fill(const struct vouch_refused *refused,
			 const struct vouch_finding *finding,
			 const char *template, char *text, size_t size)
{
	char a[24], b[24], left[32], failed[32];

	VOUCH_PRINT(a, "%" PRId64, finding->value[0]);
	VOUCH_PRINT(b, "%" PRId64, finding->value[1]);
	size_text(finding->value[0], finding->value[1], left, sizeof(left));
	failed_text(refused->evidence, finding->node, failed, sizeof(failed));
	VOUCH_FILL(template, text,
		   size, ['n'] = vouch__refused_name(refused, finding->node),
		   ['m'] = vouch__refused_name(refused, finding->node_b),
		   ['c'] = vouch__refused_asked(refused),
		   ['r'] = refused->evidence->cluster, ['a'] = a, ['b'] = b,
		   ['s'] = left, ['f'] = failed);
}

/* --- which finding --- */

/* It was only read at a bad moment. */
static int is_of_the_moment(const struct vouch_finding *finding)
{
	return finding->reason == VOUCH_R_VIEW_CHANGED ||
	       finding->reason == VOUCH_R_VIEW_ORDER ||
	       finding->reason == VOUCH_R_ORDER_EARLY ||
	       finding->reason == VOUCH_R_ROWS_EARLY;
}

/* Returns true if the second finding is only a consequence of the first. */
static int follows(const struct vouch_finding *first,
		   const struct vouch_finding *second)
{
	switch (first->reason) {
	case VOUCH_R_NOT_ADOPTED:
		return 1;
	/* Pacemaker was not asked about that node, so it is not "unclean". */
	case VOUCH_R_CLASS_UNKNOWN:
		return second->node == first->node;
	case VOUCH_R_VIEW_MISSING:
	case VOUCH_R_VIEW_REPLACED:
		return second->rule <= VOUCH_RULE_CANDIDATE_MEMBER;
	case VOUCH_R_READY_ABSENT:
	case VOUCH_R_READY_WRITABLE:
		return second->rule >= VOUCH_RULE_SYSTEM;
	case VOUCH_R_HOLDER_UNKNOWN:
		return second->rule >= VOUCH_RULE_EXCLUSION;
	case VOUCH_R_LINEAGE_BAD:
	case VOUCH_R_LINEAGE_ROGUE:
	case VOUCH_R_SYSTEM_OTHER:
		return second->rule >= VOUCH_RULE_SYSTEM &&
		       second->node == first->node;
	default:
		return second->reason == first->reason &&
		       second->node == first->node;
	}
}

/* Whether another node has to be the primary, as this one lacks something. */
static int needs_another(const struct vouch_refused *refused)
{
	const struct vouch_remedy *set = refused->easiest;

	for (uint32_t i = 0; set && i < set->count; i++) {
		if (set->changes[i].kind == VOUCH_CHANGE_PROMOTE)
			return 1;
	}
	return 0;
}

/* The first in the order of the rules. What was only read at a bad moment comes
 * after what lasts; and where only another node may be promoted, what this one
 * lacks comes before the question whether the last primary still writes. */
static const struct vouch_finding *
lead_find(const struct vouch_refused *refused)
{
	const struct vouch_verdict *verdict = refused->verdict;
	const struct vouch_remedy *set = refused->easiest;
	int collect = set && set->changes[0].kind == VOUCH_CHANGE_COLLECT;
	const struct vouch_finding *first = NULL, *lead = NULL;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		if (finding->outcome != VOUCH_UNPROVEN)
			continue;
		if (!first)
			first = finding;
		if (!lead && is_of_the_moment(finding) == collect)
			lead = finding;
		if (lead && lead->rule == VOUCH_RULE_EXCLUSION &&
		    finding->rule >= VOUCH_RULE_COVERAGE &&
		    needs_another(refused))
			lead = finding;
	}
	return lead ? lead : first;
}

/* Returns true if this finding is reported besides the main cause. A finding
 * that the advice also fixes is left out, unless another node may be
 * writing. */
static int is_reported_too(const struct vouch_refused *refused,
			   const struct vouch_finding *finding)
{
	int writes = finding->rule == VOUCH_RULE_NONE_WRITABLE ||
		     finding->rule == VOUCH_RULE_EXCLUSION ||
		     finding->rule == VOUCH_RULE_OTHERS;
	int again = refused->easiest &&
		    refused->easiest->changes[0].kind == VOUCH_CHANGE_COLLECT;

	return finding->outcome == VOUCH_UNPROVEN &&
	       !is_of_the_moment(finding) && !again &&
	       (writes || !refused->easiest);
}

/* Adds the findings that do not follow from those already reported. */
static void others_describe(struct vouch_refused *refused)
{
	const struct vouch_verdict *verdict = refused->verdict;
	const struct vouch_finding *said[VOUCH_SUMMARY_ALSO + 1] = {
		refused->lead
	};
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];
	uint32_t count = 1, j;

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		if (count > VOUCH_SUMMARY_ALSO ||
		    !is_reported_too(refused, finding))
			continue;
		for (j = 0; j < count && !follows(said[j], finding); j++)
			;
		if (j < count)
			continue;
		said[count++] = finding;
		vouch__refused_fill(refused, finding,
				    vouch__refused_row(finding->reason)->cause,
				    text, sizeof(text));
		vouch__summary_also(refused->summary,
				    vouch__refused_finding(finding, from), "%s",
				    text);
	}
}

/* --- all of it --- */

/* The name of the site that has the authority, or may have
 * (records/sites/sites.h); NULL: it is this one. Nothing else matters then. */
static const char *other_site(const struct vouch_evidence *evidence)
{
	const size_t length = strlen(VOUCH_SITE_HOLDER);

	for (uint32_t i = 0; i < evidence->node_count && i < VOUCH_NODES_MAX;
	     i++)
		if (evidence->nodes[i].node_class == VOUCH_CLASS_UNKNOWN &&
		    strncmp(evidence->nodes[i].name, VOUCH_SITE_HOLDER,
			    length) == 0)
			return evidence->nodes[i].name + length;
	return NULL;
}

#define OTHER_SITE "site %.32s is or may be the primary site"

static void veto_describe(struct vouch_refused *refused)
{
	char text[VOUCH_SENTENCE_SIZE], from[VOUCH_FROM_SIZE];
	const char *site = other_site(refused->evidence);

	if (site) {
		vouch__summary_say(refused->summary, "rule 140 CLASS_UNKNOWN",
				   "Site %.32s is or may be the primary site, "
				   "and may still accept writes.",
				   site);
		vouch__summary_say(refused->summary, "rule 140 CLASS_UNKNOWN",
				   "To see how to move the primary role to "
				   "this site, run:");
		vouch__summary_type(refused->summary, "", "vouch status");
		return;
	}
	vouch__refused_choose(refused);
	refused->lead = lead_find(refused);
	if (!refused->lead)
		return;
	vouch__refused_fill(refused, refused->lead,
			    vouch__refused_row(refused->lead->reason)->cause,
			    text, sizeof(text));
	vouch__summary_say(refused->summary,
			   vouch__refused_finding(refused->lead, from), "%s",
			   text);
	vouch__refused_advise(refused);
	others_describe(refused);
}

static uint64_t servers_needed(const struct vouch_refused *refused)
{
	const struct vouch_evidence *evidence = refused->evidence;
	const struct vouch_remedy *set = refused->easiest;
	const char *restarted = refused->summary->offer.command.node;
	uint64_t nodes = 0;

	_Static_assert(VOUCH_NODES_MAX <= 64, "each node has a bit");
	if (!refused->lead ||
	    (set && (vouch__refused_is_wait(set) ||
		     set->changes[0].kind == VOUCH_CHANGE_PROMOTE)))
		return 0;
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		/* Every server is heard before a loss is accepted. */
		int is_needed = refused->summary->offer.count > 0 ||
				(refused->last_returns && i == refused->last) ||
				(!set && i == refused->lead->node);

		for (uint32_t j = 0; set && j < set->count; j++)
			is_needed |= set->changes[j].node == i;
		if (is_needed && evidence->nodes[i].online == VOUCH_YES &&
		    (evidence->nodes[i].probe.condition == VOUCH_ABSENT ||
		     strcmp(restarted, evidence->nodes[i].name) == 0))
			nodes |= UINT64_C(1) << i;
	}
	return nodes;
}

uint64_t vouch__refused_summarize(const struct vouch_evidence *evidence,
				  const struct vouch_verdict *verdict,
				  const struct vouch_remedies *remedies,
				  struct vouch_summary *summary)
{
	struct vouch_refused refused = { .evidence = evidence,
					 .verdict = verdict,
					 .remedies = remedies,
					 .summary = summary };

	veto_describe(&refused);
	return servers_needed(&refused);
}

/* Names may be long: "another node" stands for one then. */
static void brief_text(const struct vouch_refused *refused, int nameless,
		       char *text, size_t size)
{
	const struct vouch_finding *lead = refused->lead;
	const char *template = vouch__refused_row(lead->reason)->brief;
	const int is_own = lead->node == refused->evidence->request.candidate;

	if (nameless)
		VOUCH_FILL(template, text, size, ['c'] = "this node",
			   ['n'] = is_own ? "this node" : another,
			   ['m'] = another);
	else
		vouch__refused_fill(refused, lead, template, text, size);
}

void vouch__refused_reason(const struct vouch_evidence *evidence,
			   const struct vouch_verdict *verdict,
			   const struct vouch_remedies *remedies,
			   char text[VOUCH_REASON_SIZE])
{
	struct vouch_summary summary = { .count = 0 };
	struct vouch_refused refused = { .evidence = evidence,
					 .verdict = verdict,
					 .remedies = remedies,
					 .summary = &summary };
	char cause[2 * VOUCH_SENTENCE_SIZE];
	int length = VOUCH_REASON_SIZE;

	veto_describe(&refused);
	if (other_site(evidence)) {
		(void)snprintf(text, VOUCH_REASON_SIZE,
			       "not promoted: " OTHER_SITE
			       ". Run: vouch status",
			       other_site(evidence));
		return;
	}
	if (!refused.lead) {
		(void)snprintf(text, VOUCH_REASON_SIZE,
			       "not promoted. Run: vouch explain");
		return;
	}
	brief_text(&refused, 0, cause, sizeof(cause));
	if (vouch__starts_with(refused.brief, "Run: "))
		length = snprintf(text, VOUCH_REASON_SIZE,
				  "not promoted: %s. %s", cause, refused.brief);
	else if (refused.brief[0] != '\0')
		length = snprintf(text, VOUCH_REASON_SIZE,
				  "not promoted: %s. %s. More: vouch explain",
				  cause, refused.brief);
	if (length >= VOUCH_REASON_SIZE)
		length =
			snprintf(text, VOUCH_REASON_SIZE,
				 "not promoted: %s. Run: vouch explain", cause);
	if (length < VOUCH_REASON_SIZE)
		return;
	brief_text(&refused, 1, cause, sizeof(cause));
	(void)snprintf(text, VOUCH_REASON_SIZE,
		       "not promoted: %.90s. Run: vouch explain", cause);
}

void vouch__refused_cause(const struct vouch_evidence *evidence,
			  const struct vouch_verdict *verdict,
			  const struct vouch_remedies *remedies, char *text,
			  size_t size, char from[VOUCH_FROM_SIZE])
{
	struct vouch_summary summary = { .count = 0 };
	struct vouch_refused refused = { .evidence = evidence,
					 .verdict = verdict,
					 .remedies = remedies,
					 .summary = &summary };

	text[0] = '\0';
	from[0] = '\0';
	veto_describe(&refused);
	if (other_site(evidence))
		(void)snprintf(text, size, OTHER_SITE, other_site(evidence));
	if (!refused.lead)
		return;
	brief_text(&refused, 0, text, size);
	(void)vouch__refused_finding(refused.lead, from);
}
