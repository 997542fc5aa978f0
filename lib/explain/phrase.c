/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "explain/phrase.h"

#include "common/shape.h"
#include "records/sites/sites.h"

static const struct {
	const char *code;
	const char *text;
	const char *unblock;
} reasons[] = {
#define VOUCH_REASON_ROW(name, text, unblock) { #name, text, unblock },
	VOUCH_REASONS(VOUCH_REASON_ROW)
#undef VOUCH_REASON_ROW
};

static const struct {
	const char *text;
	enum vouch_value_kind kind;
	const char *source;
} facts[] = {
#define VOUCH_CITED_ROW(name, text, kind, source)                              \
	{ text, VOUCH_VALUE_##kind, source },
	VOUCH_CITED(VOUCH_CITED_ROW)
#undef VOUCH_CITED_ROW
};

static const char *node_name(const struct vouch_evidence *evidence, uint64_t node)
{
	return node < evidence->node_count && node < VOUCH_NODES_MAX ?
		       evidence->nodes[node].name :
		       "a member";
}

/* The values are not templates themselves. */
void vouch__template_fill(const char *form, const char *const values[256],
			  char *text, size_t size)
{
	size_t used = 0;

	while (*form != '\0' && used + 1 < size) {
		const char *value =
			form[0] == '@' ? values[(unsigned char)form[1]] : NULL;

		if (!value) {
			text[used++] = *form++;
			continue;
		}
		while (*value != '\0' && used + 1 < size)
			text[used++] = *value++;
		form += 2;
	}
	text[used] = '\0';
}

static void finding_fill(const struct vouch_evidence *evidence,
			 const struct vouch_finding *finding,
			 const char *template, char *text)
{
	char numbers[3][24], lsns[3][24];

	for (int i = 0; i < 3; i++) {
		VOUCH_PRINT(numbers[i], "%" PRIu64, finding->value[i]);
		vouch__lsn_text((uint64_t)finding->value[i], lsns[i],
				sizeof(lsns[i]));
	}
	VOUCH_FILL(
		template, text,
		VOUCH_PHRASE_SIZE, ['n'] = node_name(evidence, finding->node),
		['m'] = node_name(evidence, finding->node_b),
		['a'] = numbers[0], ['b'] = numbers[1], ['c'] = numbers[2],
		['A'] = lsns[0], ['B'] = lsns[1]);
}

/* The kernel takes another site for a node that the cluster does not know. */
static const char *site_of(const struct vouch_evidence *evidence,
			   const struct vouch_finding *finding)
{
	const char *name = node_name(evidence, finding->node);

	return finding->reason == VOUCH_R_CLASS_UNKNOWN &&
			       vouch__starts_with(name, VOUCH_SITE_HOLDER)
		       ? name + strlen(VOUCH_SITE_HOLDER)
		       : NULL;
}

void vouch__phrase_reason(const struct vouch_evidence *evidence,
			  const struct vouch_finding *finding, char *text)
{
	const char *site = site_of(evidence, finding);

	if (site) {
		(void)snprintf(text, VOUCH_PHRASE_SIZE,
			       "site %s is or may be the primary site", site);
		return;
	}
	finding_fill(evidence, finding,
		     finding->reason < VOUCH_REASON_COUNT
			     ? reasons[finding->reason].text
			     : "?",
		     text);
}

void vouch__phrase_unblock(const struct vouch_evidence *evidence,
			   const struct vouch_finding *finding, char *text)
{
	if (site_of(evidence, finding)) {
		(void)snprintf(text, VOUCH_PHRASE_SIZE,
			       "to see how to move the primary role to this "
			       "site, run: vouch status");
		return;
	}
	finding_fill(evidence, finding,
		     finding->reason < VOUCH_REASON_COUNT
			     ? reasons[finding->reason].unblock
			     : "",
		     text);
}

void vouch__phrase_value(const struct vouch_evidence *evidence,
			 const struct vouch_used *used, char *text)
{
	static const struct vouch_names *const names[] = {
		[VOUCH_VALUE_ANSWER] = &vouch__names_answer,
		[VOUCH_VALUE_CONDITION] = &vouch__names_condition,
		[VOUCH_VALUE_EXECUTOR] = &vouch__names_executor,
		[VOUCH_VALUE_OUTCOME] = &vouch__names_outcome,
		[VOUCH_VALUE_OPERATION] = &vouch__names_operation,
		[VOUCH_VALUE_RESULT] = &vouch__names_result,
	};

	text[0] = '\0';
	if (used->fact >= VOUCH_CITED_COUNT)
		return;
	switch (facts[used->fact].kind) {
	case VOUCH_VALUE_NUMBER:
		(void)snprintf(text, VOUCH_PHRASE_SIZE, "%" PRIu64, used->value);
		return;
	case VOUCH_VALUE_LSN:
		vouch__lsn_text((uint64_t)used->value, text, VOUCH_PHRASE_SIZE);
		return;
	case VOUCH_VALUE_NODE:
		(void)snprintf(text, VOUCH_PHRASE_SIZE, "%s",
			       node_name(evidence, (uint64_t)used->value));
		return;
	default:
		(void)snprintf(text, VOUCH_PHRASE_SIZE, "%s",
			       vouch__name_of(names[facts[used->fact].kind],
					      (uint64_t)used->value));
	}
}

const char *vouch__phrase_code(uint16_t reason)
{
	return reason < VOUCH_REASON_COUNT ? reasons[reason].code : "?";
}

const char *vouch__phrase_fact(uint16_t fact)
{
	return fact < VOUCH_CITED_COUNT ? facts[fact].text : "?";
}

const char *vouch__phrase_source(uint16_t fact)
{
	return fact < VOUCH_CITED_COUNT ? facts[fact].source : "?";
}

/* The names of facts and sources are values of the verdict's schema, so they
 * cannot change. These are shown differently in text and on the HTML page. */
static const struct {
	const char *name, *label;
} labels[] = {
	{ "ring sequence", "Corosync ring sequence" },
	{ "configuration epoch", "CIB epoch" },
	{ "member of this view", "member of this partition" },
	{ "promotion in flight", "promotion in progress" },
	{ "durable end of the log", "end of flushed WAL" },
	{ "end of the last whole record", "end of the last complete record" },
	{ "newest epoch in its log", "newest epoch in its WAL" },
	{ "own log read to its end", "local WAL read to the end" },
	{ "stood in the journalled snapshot",
	  "already in the recorded fencing history" },
	{ "journalled fencing snapshot", "recorded fencing history" },
	{ "its result", "result of that operation" },
	{ "members that answered and count (S)", "members that qualify (S)" },
	{ "contract pinned on its command line",
	  "contract set on its command line" },
	{ "own high-water mark", "highest recorded WAL position" },
	{ "was seen at", "earlier WAL position" },
	{ "timelines part at", "switch point" },
	{ "where its log ended when it was stopped", "end of WAL at shutdown" },
	{ "sorts text as the last primary did",
	  "same collation version as the last primary" },
	{ "log of the candidate", "WAL of the candidate" },
	{ "contract in the log", "contract in the WAL" },
	{ "note of a member", "recorded by a peer" },
	{ "its agent", "resource agent" },
};

const char *vouch__phrase_label(const char *name)
{
	for (size_t i = 0; i < VOUCH_COUNT(labels); i++)
		if (strcmp(name, labels[i].name) == 0)
			return labels[i].label;
	return name;
}
