/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The language of suppositions. What each does is in remedy_change.c. */
#include "explain/phrase.h"
#include "explain/remedy.h"

struct word {
	const char *text;
	enum vouch_change_kind kind;
	const char *supposes; /* @n is the node */
};

static const struct word node_words[] = {
	{ "down", VOUCH_CHANGE_DOWN, "@n is unreachable, offline and unclean" },
	{ "answers", VOUCH_CHANGE_ANSWER,
	  "@n responds as an admitted standby, at the candidate's WAL "
	  "position" },
	{ "stopped", VOUCH_CHANGE_STOP, "the resource agent stops the server "
					"on @n" },
	{ "demoted", VOUCH_CHANGE_DEMOTE,
	  "the server on @n is demoted to a standby" },
	{ "fenced", VOUCH_CHANGE_FENCE, "a fence device powers @n off now" },
	{ "confirmed-down", VOUCH_CHANGE_CONFIRM,
	  "an operator confirms to the fencer that @n is powered off" },
	{ "asserted-down", VOUCH_CHANGE_ASSERT,
	  "an operator asserts to vouch that @n is down (P6-A1a)" },
	{ "joined", VOUCH_CHANGE_JOIN, "@n is an online, clean cluster member" },
	{ "restarted", VOUCH_CHANGE_RESTART,
		"the resource agent restarts the server on @n" },
	{ "resumed", VOUCH_CHANGE_RESUME, "WAL replay is resumed on @n" },
	{ "replayed", VOUCH_CHANGE_REPLAY, "@n has replayed its WAL" },
	{ "read", VOUCH_CHANGE_READ, "@n has read its local WAL to the end" },
	{ "attempt-ended", VOUCH_CHANGE_ATTEMPT,
	  "the promotion in progress on @n finishes" },
	{ "operation-ended", VOUCH_CHANGE_OPERATION,
	  "the pending operation on @n finishes" },
	{ "never-promoted", VOUCH_CHANGE_VOID,
	  "@n reports that it never used its grant" },
	{ "full-node", VOUCH_CHANGE_CLASS, "@n is a full cluster node" },
};

/* Whole: nothing varies in them. */
static const struct word cluster_words[] = {
	{ "quorum=yes", VOUCH_CHANGE_QUORUM, "the partition has quorum" },
	{ "quorum=lost", VOUCH_CHANGE_QUORUM_LOST,
	  "the partition has no quorum" },
	{ "fencing=enabled", VOUCH_CHANGE_FENCING, "fencing is enabled" },
	{ "fencer=answers", VOUCH_CHANGE_FENCER,
	  "the fencing history can be read" },
	{ "manager=answers", VOUCH_CHANGE_VIEW, "the cluster manager responds" },
	{ "watchdog=accepted", VOUCH_CHANGE_WATCHDOG,
	  "watchdog fencing is accepted" },
	{ "text-order=accepted", VOUCH_CHANGE_TEXT_ORDER,
	  "a different collation version is accepted" },
	{ "request=complete", VOUCH_CHANGE_REQUEST,
	  "the request has an id and an origin" },
	{ "request=authorized", VOUCH_CHANGE_AUTHORIZE,
	  "an operator authorizes the candidate" },
};

#define CANDIDATE "candidate="
#define CONTRACT "contract="

static uint8_t node_named(const struct vouch_evidence *evidence,
			  const char *name, size_t length)
{
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		if (strlen(evidence->nodes[i].name) == length &&
		    memcmp(evidence->nodes[i].name, name, length) == 0)
			return (uint8_t)i;
	}
	return VOUCH_NO_NODE;
}

static const struct word *cluster_word(const char *typed)
{
	VOUCH_EACH (word, cluster_words, VOUCH_COUNT(cluster_words)) {
		if (strcmp(typed, word->text) == 0)
			return word;
	}
	return NULL;
}

/* The last "=" parts them: a name may have one, a fate has none. */
static const struct word *node_word(const struct vouch_evidence *evidence,
				    const char *typed, uint8_t *node)
{
	const char *equals = strrchr(typed, '=');

	*node = equals ? node_named(evidence, typed, (size_t)(equals - typed)) :
			 VOUCH_NO_NODE;
	VOUCH_EACH (word, node_words, VOUCH_COUNT(node_words)) {
		if (equals && strcmp(equals + 1, word->text) == 0)
			return word;
	}
	return NULL;
}

static enum vouch_error_code change_add(struct vouch_what_if *what_if,
					enum vouch_change_kind kind, uint8_t node,
					const char *typed,
					struct vouch_error *error)
{
	struct vouch_change change = { kind, node };

	if (what_if->count == VOUCH_WHAT_IF_MAX)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"too many changes: the limit is %d",
					VOUCH_WHAT_IF_MAX);
	for (uint32_t i = 0; i < what_if->count; i++) {
		if (vouch__changes_exclude(&what_if->changes[i], &change))
			return vouch__error_set(
				error, VOUCH_E_ARGUMENT,
				"%s conflicts with an earlier change", typed);
	}
	what_if->changes[what_if->count++] = change;
	return VOUCH_OK;
}

/* The longest list of members that a contract of this evidence has. */
static uint32_t members_most(const struct vouch_evidence *evidence)
{
	uint32_t most = evidence->offer.contract.member_count;

	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		if (evidence->grants[i].contract.member_count > most)
			most = evidence->grants[i].contract.member_count;
	}
	for (uint32_t i = 0; i < evidence->contract_count; i++) {
		if (evidence->contracts[i].contract.member_count > most)
			most = evidence->contracts[i].contract.member_count;
	}
	return most;
}

static enum vouch_error_code contract_add(struct vouch_what_if *what_if,
					  const struct vouch_evidence *evidence,
					  const char *value,
					  struct vouch_error *error)
{
	enum vouch_method method = VOUCH_METHOD_UNKNOWN;
	const char *number = strchr(value, ':');
	uint64_t k;

	if (vouch__starts_with(value, "any:"))
		method = VOUCH_METHOD_ANY;
	else if (vouch__starts_with(value, "first:"))
		method = VOUCH_METHOD_FIRST;
	if (method == VOUCH_METHOD_UNKNOWN || strlen(number + 1) > 2 ||
	    !vouch__text_number(number + 1, 99, &k))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"contract must be any:K or first:K, "
					"not %s",
					value);
	if (k > members_most(evidence))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"k = %u needs that many members, "
					"but the contract has only %u",
					(uint32_t)k, members_most(evidence));
	if (what_if->method != VOUCH_METHOD_UNKNOWN)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"contract is specified twice");
	what_if->method = method;
	what_if->k = (uint32_t)k;
	return VOUCH_OK;
}

static enum vouch_error_code unknown(const char *typed, int is_node,
				     struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				is_node ? "'%s' is not a valid change for a "
					  "node" :
					  "'%s' is not a known change, and "
					  "names no node of this evidence",
				typed);
}

enum vouch_error_code vouch__what_if_add(struct vouch_what_if *what_if,
					 const struct vouch_evidence *evidence,
					 const char *typed,
					 struct vouch_error *error)
{
	const struct word *word = cluster_word(typed);
	uint8_t node;

	if (word)
		return change_add(what_if, word->kind, VOUCH_NO_NODE, typed,
				  error);
	if (vouch__starts_with(typed, CONTRACT))
		return contract_add(what_if, evidence,
				    typed + strlen(CONTRACT), error);
	if (vouch__starts_with(typed, CANDIDATE)) {
		node = node_named(evidence, typed + strlen(CANDIDATE),
				  strlen(typed) - strlen(CANDIDATE));
		if (node == VOUCH_NO_NODE)
			return unknown(typed, 0, error);
		if (node == evidence->request.candidate)
			return vouch__error_set(error, VOUCH_E_ARGUMENT,
						"%s changes nothing: that "
						"node already is the "
						"candidate", typed);
		return change_add(what_if, VOUCH_CHANGE_PROMOTE, node, typed,
				  error);
	}
	word = node_word(evidence, typed, &node);
	if (!word || node == VOUCH_NO_NODE)
		return unknown(typed, node != VOUCH_NO_NODE, error);
	return change_add(what_if, word->kind, node, typed, error);
}

static void contract_change(const struct vouch_what_if *what_if,
			    struct vouch_contract *contract)
{
	contract->method = what_if->method;
	contract->k = what_if->k < contract->member_count ?
			      what_if->k :
			      contract->member_count;
}

/* As if it had been in force throughout: in every record of it, and enforced by
 * the candidate's server. */
static void contracts_change(const struct vouch_what_if *what_if,
			     struct vouch_evidence *changed)
{
	for (uint32_t i = 0; i < changed->grant_count; i++)
		contract_change(what_if, &changed->grants[i].contract);
	for (uint32_t i = 0; i < changed->contract_count; i++)
		contract_change(what_if, &changed->contracts[i].contract);
	contract_change(what_if, &changed->offer.contract);
}

void vouch__what_if_apply(const struct vouch_what_if *what_if,
			  const struct vouch_evidence *evidence,
			  struct vouch_evidence *changed)
{
	vouch__changes_apply(evidence, what_if->changes, what_if->count, changed);
	if (what_if->method != VOUCH_METHOD_UNKNOWN)
		contracts_change(what_if, changed);
}

void vouch__what_if_phrase(const struct vouch_evidence *evidence,
			   const char *typed, char text[VOUCH_WHAT_IF_TEXT])
{
	const struct word *word = cluster_word(typed);
	uint8_t node = VOUCH_NO_NODE;

	if (vouch__starts_with(typed, CONTRACT)) {
		(void)snprintf(text, VOUCH_WHAT_IF_TEXT,
			       "this contract was always in force, with the "
			       "recorded members");
		return;
	}
	if (vouch__starts_with(typed, CANDIDATE)) {
		(void)snprintf(text, VOUCH_WHAT_IF_TEXT,
			       "%s is the candidate; its state files are "
			       "unknown here, and are assumed to match its "
			       "response",
			       typed + strlen(CANDIDATE));
		return;
	}
	if (!word)
		word = node_word(evidence, typed, &node);
	VOUCH_FILL(word ? word->supposes : "", text, VOUCH_WHAT_IF_TEXT,
		   ['n'] = node < evidence->node_count
				   ? evidence->nodes[node].name
				   : "");
}

void vouch__what_if_list(const struct vouch_evidence *evidence, FILE *out)
{
	char text[VOUCH_WHAT_IF_TEXT];

	(void)fputs("NODE is one of:", out);
	for (uint32_t i = 0; i < evidence->node_count; i++) {
		(void)fputc(i > 0 ? ',' : ' ', out);
		vouch__text_write(out, evidence->nodes[i].name);
	}
	(void)fputc('\n', out);
	VOUCH_EACH (word, node_words, VOUCH_COUNT(node_words)) {
		VOUCH_FILL(word->supposes, text, sizeof(text), ['n'] = "NODE");
		(void)fprintf(out, "  NODE=%-16s %s\n", word->text, text);
	}
	VOUCH_EACH (word, cluster_words, VOUCH_COUNT(cluster_words))
		(void)fprintf(out, "  %-21s %s\n", word->text, word->supposes);
	(void)fprintf(out, "  %-21s %s\n  %-21s %s\n", CANDIDATE "NODE",
		      "NODE is the candidate", CONTRACT "any:K",
		      "this contract (or first:K) was always in force");
}
