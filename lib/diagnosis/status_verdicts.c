/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reports quorum, fencing, and the verdict that the kernel would
 * give on each standby now. Nothing is recorded, and nothing here is a permit
 * (P6-A3).
 */
#include "diagnosis/reports.h"

#include "common/json.h"
#include "evidence/evidence_json.h"
#include "explain/remedy.h"
#include "explain/story.h"

static void suppose(struct vouch_what_if *what_if, enum vouch_change_kind kind,
		    uint8_t node)
{
	what_if->changes[what_if->count++] =
		(struct vouch_change){ kind, node };
}

/* Decides on the candidate as if `fenced` were fenced, unless VOUCH_NO_NODE.
 * Returns "permit" or the reason, which the caller frees, or NULL if
 * unknown. */
static char *answer_on(const struct vouch_evidence *evidence, uint8_t candidate,
		       uint8_t fenced)
{
	VOUCH_LOCAL(struct vouch_evidence, changed);
	struct vouch_what_if what_if = { 0 };
	VOUCH_OWNED_TEXT(document) = NULL;
	VOUCH_OWNED(struct vouch_proof, proof) = NULL;
	size_t length;

	if (candidate != evidence->request.candidate)
		suppose(&what_if, VOUCH_CHANGE_PROMOTE, candidate);
	if (fenced != VOUCH_NO_NODE)
		suppose(&what_if,
			evidence->manager == VOUCH_MANAGER_PACEMAKER
				? VOUCH_CHANGE_FENCE
				: VOUCH_CHANGE_DOWN,
			fenced);
	vouch__what_if_apply(&what_if, evidence, changed);
	if (vouch__evidence_encode(changed, &document, &length, NULL) !=
		    VOUCH_OK ||
	    vouch__proof_make(document, length, &proof, NULL, NULL) ==
		    VOUCH_UNDECIDED)
		return NULL;
	return strdup(proof->verdict.permitted == 1 ? "permit" : proof->why);
}

/*
 * This node's evidence is complete, so its verdict is printed as it is. Another
 * node's own records are unknown here, so a permit would be a guess, and is
 * never printed (P6-F1).
 */
static void answer_text(const char *answer, int own, const char *name,
			char *text, size_t size)
{
	int permit = answer && strcmp(answer, "permit") == 0;

	if (!answer)
		(void)snprintf(text, size, "not known");
	else if (own)
		(void)snprintf(text, size, "%s%s", permit ? "" : "veto, ",
			       permit ? "permit, every rule holds" : answer);
	else if (permit)
		(void)snprintf(text, size,
			       "unknown: this node sees no obstacle, but the "
			       "candidate's own records decide. On %s, run: "
			       "vouch check",
			       name);
	else
		(void)snprintf(text, size, "veto as seen from this node, %s",
			       answer);
}

static const char *answer_name(const char *answer, int own)
{
	if (!answer)
		return "unknown";
	if (strcmp(answer, "permit") != 0)
		return "veto";
	return own ? "permit" : "unknown";
}

/* Only facts get a "permit", and a supposition never does. */
static void supposition_put(const struct vouch_evidence *evidence,
			    uint8_t candidate, uint8_t holder,
			    struct json_object *json)
{
	VOUCH_OWNED_TEXT(answer) = answer_on(evidence, candidate, holder);
	const int permits = answer && strcmp(answer, "permit") == 0;
	char text[1024];

	if (!answer)
		return;
	field_text(json, "if_holder_were_excluded",
		   permits ? "nothing seen from here is against it" : answer);
	VOUCH_PRINT(text, "if %s were %s: %s%s", evidence->nodes[holder].name,
		    evidence->manager == VOUCH_MANAGER_PACEMAKER ? "fenced"
								 : "down",
		    permits ? "this node sees no obstacle" : "veto, ",
		    permits ? "" : answer);
	field_text(json, "what_if", text);
}

static struct json_object *standby_json(const struct look *snapshot, uint8_t i)
{
	const struct vouch_evidence *evidence = &snapshot->evidence;
	const uint8_t holder = vouch__facts_last_primary(&snapshot->scene);
	const int own = i == evidence->request.candidate;
	VOUCH_OWNED_TEXT(now) = answer_on(evidence, i, VOUCH_NO_NODE);
	struct json_object *json = json_object_new_object();
	char text[DOCTOR_TEXT_SIZE];

	field_text(json, "candidate", evidence->nodes[i].name);
	field_text(json, "now", answer_name(now, own));
	answer_text(now, own, evidence->nodes[i].name, text, sizeof(text));
	field_text(json, "text", text);
	if (strcmp(answer_name(now, own), "permit") == 0) {
		finding_advice(finding_row_of(is_alone(snapshot)
						      ? detect_permitted_alone
						      : detect_permitted),
			       snapshot, i, COMMAND_ONLY, text);
		field_text(json, "command", text);
	}
	if (holder < evidence->node_count && holder != i)
		supposition_put(evidence, i, holder, json);
	return json;
}

static const char *word(enum vouch_answer answer, const char *yes,
			const char *no)
{
	return answer == VOUCH_YES  ? yes
	       : answer == VOUCH_NO ? no
				    : "not known";
}

/* Without a cluster manager there is nobody to fence, and no quorum. */
static void fencing_show(const struct vouch_evidence *evidence,
			 struct json_object *json)
{
	const struct vouch_view *view = &evidence->after;
	int seen = view->condition == VOUCH_PRESENT;
	const char *quorum = word(seen ? view->quorate : VOUCH_UNKNOWN,
				  "quorate", "not quorate");
	const char *fencing = word(seen ? view->fencing_enabled : VOUCH_UNKNOWN,
				   "enabled", "disabled");
	const char *history = evidence->fencing.condition == VOUCH_PRESENT
				      ? "readable"
				      : "not readable";

	if (evidence->manager != VOUCH_MANAGER_PACEMAKER)
		return;
	field_text(json, "partition", quorum);
	field_text(json, "fencing", fencing);
	field_text(json, "fencing_history", history);
}

void status_verdicts_put(const struct look *snapshot, struct json_object *json)
{
	struct json_object *list;

	if (!snapshot->is_evidence_known) {
		field_text(json, "verdicts_unknown",
			   snapshot->evidence_error.text);
		return;
	}
	fencing_show(&snapshot->evidence, json);
	list = json_object_new_array();
	for (uint8_t i = 0; list && i < snapshot->evidence.node_count; i++)
		if (vouch__facts_is_standby(&snapshot->scene, i))
			(void)json_object_array_add(list,
						    standby_json(snapshot, i));
	field_json(json, "verdicts", list);
}
