/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file compares a journalled verdict with today's, for vouch replay. */
#include "agents/cli/decision/decision.h"
#include "common/json.h"
#include "explain/rule_set.h"

int decision_is_of_other_set(const char *verdict, char note[VOUCH_TEXT_SIZE])
{
	VOUCH_OWNED_JSON(json) = json_tokener_parse(verdict);
	struct json_object *stated = json_object_object_get(json, "rule_set");
	const int set =
		stated ? json_object_get_int(stated) : VOUCH_RULE_SET_UNSTATED;

	(void)snprintf(note, VOUCH_TEXT_SIZE,
		       "This is the stored verdict of rule set %d. This "
		       "release of vouch has rule set %d, and does not decide "
		       "it again.",
		       set, VOUCH_RULE_SET);
	return vouch__json_array(json, "findings") && set != VOUCH_RULE_SET;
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

int decision_has_finding(struct json_object *verdict,
			 struct json_object *finding, const char *const *keys)
{
	VOUCH_EACH_ELEMENT (other, vouch__json_array(verdict, "findings"))
		if (are_equal(finding, other, keys))
			return 1;
	return 0;
}

typedef int is_same(struct json_object *a, struct json_object *b);

static int lists_agree(struct json_object *a, struct json_object *b,
		       const char *key, is_same *same)
{
	struct json_object *of_a = vouch__json_array(a, key);
	struct json_object *of_b = vouch__json_array(b, key);

	for (size_t i = 0; i < vouch__json_length(of_a); i++)
		if (!same(vouch__json_at(of_a, i), vouch__json_at(of_b, i)))
			return 0;
	return vouch__json_length(of_a) == vouch__json_length(of_b);
}

static int is_same_fact(struct json_object *a, struct json_object *b)
{
	return are_equal(a, b, VOUCH_LIST("fact", "node", "value"));
}

static int is_same_finding(struct json_object *a, struct json_object *b)
{
	return are_equal(a, b,
			 VOUCH_LIST("rule", "node", "outcome", "reason")) &&
	       lists_agree(a, b, "facts", is_same_fact);
}

int decision_compare(const char *then, const char *now, FILE *out)
{
	VOUCH_OWNED_JSON(a) = json_tokener_parse(then);
	VOUCH_OWNED_JSON(b) = json_tokener_parse(now);

	if (!vouch__json_array(a, "findings") ||
	    !are_equal(a, b,
		       VOUCH_LIST("decision", "cluster", "request", "candidate",
				  "epoch", "rule")) ||
	    !lists_agree(a, b, "findings", is_same_finding)) {
		(void)fprintf(out,
			      "the verdict differs (P6-D1): now %zu bytes\n"
			      "journalled: %snow:        %s",
			      strlen(now), then, now);
		return 0;
	}
	if (strcmp(then, now) == 0)
		(void)fprintf(out,
			      "the same verdict, byte for byte (%zu bytes)\n",
			      strlen(now));
	else
		(void)fputs("the same decision; only the wording differs in "
			    "this release of vouch\n",
			    out);
	return 1;
}
