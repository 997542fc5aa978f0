/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The verdict document, and the public function that makes it from an evidence
 * document. */
#include "common/json.h"
#include "common/shape.h"
#include "evidence/evidence_json.h"
#include "explain/phrase.h"
#include "explain/remedy.h"
#include "explain/rule_set.h"
#include "explain/story.h"
#include "kernel/decide.h"
#include "kernel/rules.h"

enum { VERDICT_FORMAT = 1 };

_Static_assert(VOUCH_SIZE_OF(vouch_proof, why) == VOUCH_PHRASE_SIZE,
	       "headline() writes a phrase");

/* Collects the first failure of a long row of additions, so that each does not
 * need a branch of its own. Takes the value over in any case. */
static void put(struct json_object *object, const char *key,
		struct json_object *value, int *ok)
{
	*ok &= vouch__json_put(object, key, value) == VOUCH_OK;
}

static void put_text(struct json_object *object, const char *key,
		     const char *text, int *ok)
{
	if (text[0] != '\0')
		put(object, key, json_object_new_string(text), ok);
}

static void append(struct json_object *array, struct json_object *value,
		   int *ok)
{
	*ok &= vouch__json_add(array, value) == VOUCH_OK;
}

static struct json_object *fact_encode(const struct vouch_evidence *evidence,
				       const struct vouch_used *used, int *ok)
{
	struct json_object *json = json_object_new_object();
	char text[VOUCH_PHRASE_SIZE];

	put_text(json, "fact", vouch__phrase_fact(used->fact), ok);
	if (used->node < evidence->node_count)
		put_text(json, "node", evidence->nodes[used->node].name, ok);
	vouch__phrase_value(evidence, used, text);
	put_text(json, "value", text, ok);
	put_text(json, "source", vouch__phrase_source(used->fact), ok);
	return json;
}

static const char *outcome_name(uint16_t outcome)
{
	switch (outcome) {
	case VOUCH_HOLDS:
		return "holds";
	case VOUCH_NOT_USED:
		return "not-open";
	default:
		return "unproven";
	}
}

static struct json_object *finding_encode(const struct vouch_evidence *evidence,
					  const struct vouch_finding *finding,
					  int *ok)
{
	const struct vouch_rule *rule = vouch__rule_find(finding->rule);
	struct json_object *json = json_object_new_object();
	struct json_object *facts = NULL;
	char text[VOUCH_PHRASE_SIZE];

	put(json, "rule", json_object_new_int(finding->rule), ok);
	put_text(json, "name", rule ? rule->name : "?", ok);
	put_text(json, "invariant", rule ? rule->invariant : "?", ok);
	put_text(json, "outcome", outcome_name(finding->outcome), ok);
	put_text(json, "reason", vouch__phrase_code(finding->reason), ok);
	if (finding->node < evidence->node_count)
		put_text(json, "node", evidence->nodes[finding->node].name, ok);
	vouch__phrase_reason(evidence, finding, text);
	put_text(json, "text", text, ok);
	vouch__phrase_unblock(evidence, finding, text);
	put_text(json, "unblock", text, ok);
	if (finding->used_count == 0)
		return json;
	facts = json_object_new_array();
	for (uint8_t i = 0; i < finding->used_count; i++)
		append(facts, fact_encode(evidence, &finding->used[i], ok), ok);
	put(json, "facts", facts, ok);
	return json;
}

/* "rule 540 coverage (P6-S1): n2 is at 0/5, but n3 has WAL up to 0/6". */
static void headline(const struct vouch_evidence *evidence,
		     const struct vouch_verdict *verdict, char *text)
{
	const struct vouch_rule *rule =
		vouch__rule_find(verdict->deciding_rule);
	char reason[VOUCH_PHRASE_SIZE] = "nothing was proven";

	VOUCH_EACH (finding, verdict->findings, verdict->finding_count) {
		if (finding->rule == verdict->deciding_rule &&
		    finding->outcome == VOUCH_UNPROVEN) {
			vouch__phrase_reason(evidence, finding, reason);
			break;
		}
	}
	if (verdict->permitted == 1 &&
	    evidence->claim.kind > VOUCH_KIND_PROMOTION)
		(void)snprintf(text, VOUCH_PHRASE_SIZE,
			       "every rule for this kind of request holds");
	else if (verdict->permitted == 1)
		(void)snprintf(text, VOUCH_PHRASE_SIZE,
			       "every rule holds: exclusion, coverage, lineage "
			       "and visibility are proven");
	else
		(void)snprintf(text, VOUCH_PHRASE_SIZE,
			       "rule %u %s (%s): %.400s",
			       verdict->deciding_rule, rule ? rule->name : "?",
			       rule ? rule->invariant : "P6-F1", reason);
}

static struct json_object *remedy_encode(const struct vouch_evidence *evidence,
					 const struct vouch_remedy *remedy,
					 int *ok)
{
	struct json_object *json = json_object_new_array();
	char text[VOUCH_PHRASE_SIZE];

	VOUCH_EACH (change, remedy->changes, remedy->count) {
		vouch__phrase_change(evidence, change, text, sizeof(text));
		append(json, json_object_new_string(text), ok);
	}
	return json;
}

static void remedies_put(struct json_object *json,
			 const struct vouch_evidence *evidence,
			 const struct vouch_remedies *remedies, int *ok)
{
	struct json_object *sets = json_object_new_array();
	const char *note = "";

	for (uint32_t i = 0; remedies && i < remedies->count; i++)
		append(sets, remedy_encode(evidence, &remedies->sets[i], ok),
		       ok);
	put(json, "remedies", sets, ok);
	if (!remedies && evidence->claim.kind > VOUCH_KIND_PROMOTION)
		note = "vouch searches for remedies only for a promotion";
	else if (!remedies)
		note = "the evidence is malformed, so vouch did not search for "
		       "remedies";
	else if (remedies->count == 0 && remedies->complete)
		note = "vouch found no set of up to three changes that leads "
		       "to a permit";
	else if (remedies->count == 0)
		note = "vouch found no remedy, but could not try every "
		       "combination of changes";
	put_text(json, "remedies_note", note, ok);
}

/* `remedies` is NULL if nobody has searched. The same verdict always gives the
 * same bytes (P6-D1). */
static enum vouch_error_code
verdict_encode(const struct vouch_proof *proof,
	       const struct vouch_remedies *remedies, char **text,
	       struct vouch_error *error)
{
	const struct vouch_evidence *evidence = &proof->evidence;
	const struct vouch_verdict *verdict = &proof->verdict;
	/* Names may only be read from evidence whose form was found good. */
	int readable = verdict->finding_count > 0 &&
		       verdict->findings[0].outcome == VOUCH_HOLDS;
	const struct vouch_rule *rule =
		vouch__rule_find(verdict->deciding_rule);
	struct json_object *json = json_object_new_object();
	struct json_object *findings = json_object_new_array();
	size_t size;
	int ok = json != NULL;

	put(json, "format", json_object_new_int(VERDICT_FORMAT), &ok);
	put(json, "rule_set", json_object_new_int(VOUCH_RULE_SET), &ok);
	put_text(json, "decision", verdict->permitted == 1 ? "permit" : "veto",
		 &ok);
	if (readable) {
		put_text(json, "cluster", evidence->cluster, &ok);
		put_text(json, "request", evidence->request.id, &ok);
		put_text(json, "candidate",
			 evidence->nodes[evidence->request.candidate].name,
			 &ok);
		put_text(json, "reason", evidence->request.reason, &ok);
		if (evidence->claim.kind > VOUCH_KIND_PROMOTION)
			put_text(json, "claim",
				 vouch__name_of(&vouch__names_claim,
						evidence->claim.kind),
				 &ok);
	}
	if (verdict->permitted == 1) {
		put(json, "epoch",
		    json_object_new_int64((int64_t)verdict->epoch), &ok);
	} else {
		put(json, "rule", json_object_new_int(verdict->deciding_rule),
		    &ok);
		put_text(json, "invariant", rule ? rule->invariant : "P6-F1",
			 &ok);
	}
	put_text(json, "why", proof->why, &ok);
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		append(findings, finding_encode(evidence, finding, &ok), &ok);
	put(json, "findings", findings, &ok);
	if (verdict->permitted != 1)
		remedies_put(json, evidence, remedies, &ok);
	put_text(json, "outside_the_promise",
		 "sessions with synchronous_commit below on, cancelled "
		 "synchronous waits, storage that ignores fsync or is rolled "
		 "back undetected, members that report false data",
		 &ok);
	*text = NULL;
	if (ok)
		return vouch__document_write(json, "verdict", text, &size,
					     error);
	json_object_put(json);
	return VOUCH_NO_MEMORY(error);
}

/* Document in, document out: the public face of the kernel. */

/* Of a veto on evidence that can be read. The search needs room for another
 * evidence and another verdict. */
static enum vouch_error_code
remedies_search(const struct vouch_evidence *evidence,
		struct vouch_remedies *remedies, struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_evidence, changed) = malloc(sizeof(*changed));
	VOUCH_OWNED(struct vouch_verdict, verdict) = malloc(sizeof(*verdict));

	if (!changed || !verdict)
		return VOUCH_NO_MEMORY(error);
	vouch__remedies_find(evidence, changed, verdict, remedies);
	return VOUCH_OK;
}

static enum vouch_error_code proof_fill(const char *text, size_t length,
					struct vouch_proof *proof,
					char **verdict_text,
					struct vouch_error *error)
{
	const struct vouch_evidence *evidence = &proof->evidence;
	const struct vouch_verdict *verdict = &proof->verdict;

	VOUCH_TRY(
		vouch__evidence_decode(text, length, &proof->evidence, error));
	vouch__decide(evidence, &proof->verdict);
	headline(evidence, verdict, proof->why);
	proof->remedies.count = 0;
	if (!verdict_text)
		return VOUCH_OK;
	if (verdict->permitted == 1 ||
	    evidence->claim.kind > VOUCH_KIND_PROMOTION ||
	    verdict->findings[0].outcome != VOUCH_HOLDS)
		return verdict_encode(proof, NULL, verdict_text, error);
	VOUCH_TRY(remedies_search(evidence, &proof->remedies, error));
	return verdict_encode(proof, &proof->remedies, verdict_text, error);
}

enum vouch_decision vouch__proof_make(const char *evidence, size_t length,
				      struct vouch_proof **proof,
				      char **verdict, struct vouch_error *error)
{
	if (error)
		error->code = VOUCH_OK;
	*proof = malloc(sizeof(**proof));
	if (!*proof)
		(void)VOUCH_NO_MEMORY(error);
	else if (proof_fill(evidence, length, *proof, verdict, error) ==
		 VOUCH_OK)
		return (*proof)->verdict.permitted == 1 ? VOUCH_PERMITTED
							: VOUCH_VETOED;
	free(*proof);
	*proof = NULL;
	return VOUCH_UNDECIDED;
}

enum vouch_decision vouch_decide(const char *evidence, size_t length,
				 char **verdict, struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_proof, proof) = NULL;

	*verdict = NULL;
	return vouch__proof_make(evidence, length, &proof, verdict, error);
}

void vouch_text_free(char *text)
{
	free(text);
}
