/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file compares a journalled verdict with today's, for vouch replay. */
#include "agents/cli/decision/decision.h"
#include "common/json.h"
#include "summary/report.h"

#define WAS(rule, reason, text) { rule, 1, reason, text },
#define NOW(rule, reason, text) { rule, 0, reason, text },
static const struct correction {
	int rule, is_journalled;
	const char *reason, *text;
} corrections[] = {
#include "agents/cli/decision/corrections.h"
};

enum { NO_RULE = INT_MAX };

static const char *const finding_keys[] = { "rule", "node", "outcome", "reason",
					    NULL };

static int rule_of(struct json_object *json)
{
	struct json_object *rule = json_object_object_get(json, "rule");

	return rule ? json_object_get_int(rule) : NO_RULE;
}

/* A member that both objects lack is equal. */
static int are_equal(struct json_object *a, struct json_object *b,
		     const char *const *keys)
{
	for (; *keys; keys++) {
		if (!json_object_equal(json_object_object_get(a, *keys),
				       json_object_object_get(b, *keys)))
			return 0;
	}
	return 1;
}

typedef int is_same(struct json_object *item, struct json_object *other);

/* Returns true if some of `others` have the item's subject, and all of those
 * differ from the item. */
static int is_contradicted(struct json_object *item, struct json_object *others,
			   const char *const *subject, is_same *same)
{
	int any = 0;

	VOUCH_EACH_ELEMENT (other, others) {
		if (!are_equal(item, other, subject))
			continue;
		if (same(item, other))
			return 0;
		any = 1;
	}
	return any;
}

static int is_same_fact(struct json_object *fact, struct json_object *other)
{
	return are_equal(fact, other, VOUCH_LIST("value"));
}

/* A fact that only one finding used is no difference, because both had the same
 * evidence. */
static int is_same_finding(struct json_object *finding,
			   struct json_object *other)
{
	if (!are_equal(finding, other, finding_keys))
		return 0;
	VOUCH_EACH_ELEMENT (fact, vouch__json_array(finding, "facts"))
		if (is_contradicted(fact, vouch__json_array(other, "facts"),
				    VOUCH_LIST("fact", "node"), is_same_fact))
			return 0;
	return 1;
}

static int findings_agree(struct json_object *verdict,
			  struct json_object *other, int below)
{
	VOUCH_EACH_ELEMENT (finding, vouch__json_array(verdict, "findings"))
		if (rule_of(finding) < below &&
		    is_contradicted(finding,
				    vouch__json_array(other, "findings"),
				    VOUCH_LIST("rule"), is_same_finding))
			return 0;
	return 1;
}

int decision_has_finding(struct json_object *verdict,
			 struct json_object *finding, const char *const *keys)
{
	VOUCH_EACH_ELEMENT (other, vouch__json_array(verdict, "findings"))
		if (are_equal(finding, other, keys))
			return 1;
	return 0;
}

static int applies(const struct correction *it, struct json_object *then,
		   struct json_object *now)
{
	struct json_object *findings =
		vouch__json_array(it->is_journalled ? then : now, "findings");

	VOUCH_EACH_ELEMENT (finding, findings)
		if (rule_of(finding) == it->rule &&
		    vouch__report_is(finding, "reason", it->reason) &&
		    !decision_has_finding(it->is_journalled ? now : then,
					  finding, finding_keys))
			return 1;
	return 0;
}

/* Every release vetoes by the first rule that is unproven. */
static int is_consistent(struct json_object *verdict)
{
	VOUCH_EACH_ELEMENT (finding, vouch__json_array(verdict, "findings"))
		if (vouch__report_is(finding, "outcome", "unproven"))
			return vouch__report_is(verdict, "decision", "veto") &&
			       rule_of(verdict) == rule_of(finding);
	return vouch__report_is(verdict, "decision", "permit") &&
	       rule_of(verdict) == NO_RULE;
}

/* `corrected` is the first rule to which a correction applies. */
static enum decision_match match_find(struct json_object *then,
				      struct json_object *now, int corrected)
{
	if (!is_consistent(then) ||
	    !are_equal(then, now,
		       VOUCH_LIST("cluster", "request", "candidate")) ||
	    !findings_agree(then, now, corrected) ||
	    !findings_agree(now, then, corrected))
		return DECISION_DIFFERS;
	if (rule_of(then) != rule_of(now) &&
	    (rule_of(then) < corrected || rule_of(now) < corrected))
		return DECISION_DIFFERS;
	if (!are_equal(then, now, VOUCH_LIST("decision")))
		return corrected == NO_RULE ? DECISION_DIFFERS
					    : DECISION_CORRECTED;
	return are_equal(then, now, VOUCH_LIST("epoch")) ? DECISION_SAME
							 : DECISION_DIFFERS;
}

static void decision_write(const char *label, struct json_object *verdict,
			   FILE *out)
{
	if (rule_of(verdict) == NO_RULE)
		(void)fprintf(out, "%-11s permit\n", label);
	else
		(void)fprintf(out, "%-11s veto by rule %d\n", label,
			      rule_of(verdict));
}

static void corrections_write(enum decision_match match,
			      struct json_object *then, struct json_object *now,
			      FILE *out)
{
	(void)fprintf(out, "%s a later release of vouch has corrected a rule\n",
		      match == DECISION_SAME ? "the same decision, but"
					     : "the decision differs, because");
	decision_write("journalled:", then, out);
	decision_write("now:", now, out);
	VOUCH_EACH (it, corrections, VOUCH_COUNT(corrections))
		if (applies(it, then, now))
			(void)fprintf(out, "rule %d:   %s\n", it->rule,
				      it->text);
}

enum decision_match decision_compare(const char *then, const char *now,
				     FILE *out)
{
	VOUCH_OWNED_JSON(a) = json_tokener_parse(then);
	VOUCH_OWNED_JSON(b) = json_tokener_parse(now);
	enum decision_match match;
	int corrected = NO_RULE;

	VOUCH_EACH (it, corrections, VOUCH_COUNT(corrections))
		if (it->rule < corrected && applies(it, a, b))
			corrected = it->rule;
	match = match_find(a, b, corrected);
	if (match == DECISION_DIFFERS)
		(void)fprintf(out,
			      "the verdict differs (P6-D1), and no known "
			      "correction explains that: now %zu bytes\n"
			      "journalled: %snow:        %s",
			      strlen(now), then, now);
	else if (corrected != NO_RULE)
		corrections_write(match, a, b, out);
	else if (strcmp(then, now) == 0)
		(void)fprintf(out,
			      "the same verdict, byte for byte (%zu bytes)\n",
			      strlen(now));
	else
		(void)fputs("the same decision; only the wording differs in "
			    "this release of vouch\n",
			    out);
	return match;
}
