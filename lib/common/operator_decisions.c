/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file validates, encodes and decodes an operator's authorizations,
 * overrides and accepted data losses.
 */
#include "common/operator_decisions.h"

#include "common/json.h"

/* --- authorizations and overrides ----------------------------------------- */

static VOUCH_TABLE(override_shape, vouch_word,
	VOUCH_FIELD_WORD(vouch_word, kind, "word", word),
	VOUCH_FIELD(vouch_word, cluster, "cluster", NAME),
	VOUCH_FIELD(vouch_word, node, "node", NAME),
	VOUCH_FIELD(vouch_word, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_word, ring_leader, "ring_leader", U64),
	VOUCH_FIELD(vouch_word, ring_seq, "ring_seq", U64),
	VOUCH_FIELD(vouch_word, id, "id", NAME),
	VOUCH_FIELD(vouch_word, operator_name, "operator", NAME),
	VOUCH_FIELD(vouch_word, uid, "uid", U64),
	VOUCH_FIELD(vouch_word, said_at, "said", NAME),
	VOUCH_FIELD(vouch_word, reason, "reason", NAME),
);

const char *vouch__override_name(enum vouch_word_kind kind)
{
	return vouch__name_of(&vouch__names_word, kind < VOUCH_WORD_KINDS
							  ? kind
							  : VOUCH_WORD_UNKNOWN);
}

int vouch__word_reason_is_valid(const char *reason)
{
	size_t length = strnlen(reason, VOUCH_TEXT_SIZE);

	return length < VOUCH_TEXT_SIZE && !vouch__consists_of(reason, " ") &&
	       vouch__text_is_utf8(reason) && !vouch__text_has_control(reason);
}

int vouch__text_is_plain(const char *text)
{
	size_t i;

	for (i = 0; text[i]; i++) {
		if (i + 1 >= VOUCH_NAME_SIZE || text[i] <= ' ' ||
		    text[i] > '~' || strchr("\"\\<>&'/", text[i]))
			return 0;
	}
	return i > 0;
}

/* An override is bound to the cluster membership in which it was given. */
static int ring_is_valid(const struct vouch_word *override)
{
	if (override->kind == VOUCH_WORD_AUTHORIZE)
		return override->ring_leader == 0 && override->ring_seq == 0;
	return override->ring_seq > 0 && override->ring_leader < UINT64_MAX &&
	       override->ring_seq < UINT64_MAX;
}

static int is_valid(const struct vouch_word *override)
{
	return override->kind > VOUCH_WORD_UNKNOWN &&
	       override->kind < VOUCH_WORD_KINDS &&
	       vouch__text_is_plain(override->cluster) &&
	       vouch__text_is_plain(override->node) && override->epoch > 0 &&
	       override->epoch <= INT64_MAX && ring_is_valid(override) &&
	       vouch__text_is_plain(override->id) &&
	       vouch__text_is_plain(override->operator_name) &&
	       override->uid <= UINT32_MAX &&
	       vouch__text_is_plain(override->said_at) &&
	       vouch__word_reason_is_valid(override->reason);
}

enum vouch_error_code vouch__word_encode(const struct vouch_word *override,
					 char *text, struct vouch_error *error)
{
	if (!is_valid(override))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the operator override or "
					"authorization is incomplete or out of "
					"range; nothing was recorded");
	return vouch__shape_write(&override_shape, override, text,
				  VOUCH_WORD_SIZE, error);
}

enum vouch_error_code vouch__word_decode(const char *text,
					 struct vouch_word *override,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;

	memset(override, 0, sizeof(*override));
	if (strnlen(text, VOUCH_WORD_SIZE) < VOUCH_WORD_SIZE &&
	    vouch__json_parse(text, strlen(text), &json, NULL) == VOUCH_OK)
		VOUCH_TRY(vouch__format_check(
			json, "the operator override or authorization", error));
	if (vouch__shape_get(&override_shape, json, override, NULL) !=
		    VOUCH_OK ||
	    !is_valid(override) ||
	    !vouch__shape_is_exact(&override_shape, text, json, override))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the record is not a valid operator "
					"override or authorization");
	override->condition = VOUCH_PRESENT;
	return VOUCH_OK;
}

void vouch__override_place(const char *text, enum vouch_word_kind kind,
			   const char *cluster, const char *node,
			   struct vouch_word *override)
{
	if (text &&
	    vouch__word_decode(text, override, VOUCH_IGNORED) == VOUCH_OK &&
	    override->kind == kind && strcmp(override->cluster, cluster) == 0 &&
	    strcmp(override->node, node) == 0)
		return;
	memset(override, 0, sizeof(*override));
	override->condition = VOUCH_MALFORMED;
	override->kind = kind;
	memcpy(override->cluster, cluster,
	       strnlen(cluster, VOUCH_NAME_SIZE - 1));
	memcpy(override->node, node, strnlen(node, VOUCH_NAME_SIZE - 1));
}

/* --- accepted data losses ------------------------------------------------- */

static const char *const bounds[] = { "unknown", "proven", "may-still-write",
				      "clocks" };
static const struct vouch_names vouch__names_bound = {
	sizeof(bounds) / sizeof(bounds[0]), bounds
};

#define OPTIONAL(f, key, kind) VOUCH_OPTIONAL(vouch_loss, f, key, kind)

VOUCH_TABLE(vouch__loss_shape, vouch_loss,
	OPTIONAL(lost, "lost", NAME),
	OPTIONAL(epoch, "epoch", U64),
	OPTIONAL(next_epoch, "next_epoch", U64),
	OPTIONAL(node, "node", NAME),
	OPTIONAL(incarnation, "incarnation", NAME),
	OPTIONAL(system_id, "system_id", WIDE),
	OPTIONAL(timeline, "timeline", U32),
	OPTIONAL(lsn, "lsn", WIDE),
	OPTIONAL(ahead, "ahead", NAME),
	VOUCH_FIELD_WORD(vouch_loss, bound, "bound", bound),
	OPTIONAL(complete_ms, "complete_until_ms", U64),
	OPTIONAL(clock, "clock", NAME),
	OPTIONAL(at_most_ms, "at_most_ms", U64),
	OPTIONAL(further_bytes, "further_bytes", WIDE),
	OPTIONAL(is_sealed, "sealed", BOOL),
	OPTIONAL(id, "id", NAME),
	OPTIONAL(signed_by, "signed_by", NAME),
	OPTIONAL(uid, "uid", U64),
	OPTIONAL(signed_at, "signed_at", NAME),
	OPTIONAL(reason, "reason", NAME),
);

int vouch__loss_is_same_case(const struct vouch_loss *a,
			     const struct vouch_loss *b)
{
	return a->lost[0] != '\0' && strcmp(a->lost, b->lost) == 0 &&
	       a->epoch == b->epoch && a->next_epoch == b->next_epoch &&
	       strcmp(a->node, b->node) == 0 &&
	       strcmp(a->incarnation, b->incarnation) == 0 &&
	       a->system_id == b->system_id && a->timeline == b->timeline &&
	       a->lsn == b->lsn;
}

int vouch__loss_is_signed(const struct vouch_loss *loss)
{
	return vouch__text_is_plain(loss->lost) &&
	       vouch__text_is_plain(loss->node) && loss->id[0] != '\0' &&
	       vouch__consists_of(loss->id, "0123456789abcdef") &&
	       loss->signed_by[0] != '\0' && loss->signed_at[0] != '\0' &&
	       vouch__word_reason_is_valid(loss->reason);
}

int vouch__losses_have(const struct vouch_losses *list, const char *id)
{
	VOUCH_EACH (item, list->items, list->count)
		if (strcmp(item->id, id) == 0)
			return 1;
	return 0;
}

enum vouch_error_code vouch__losses_add(struct vouch_losses *list,
					const struct vouch_loss *loss,
					struct vouch_error *error)
{
	uint32_t at = list->count;

	if (!vouch__loss_is_signed(loss))
		return vouch__error_set(
			error, VOUCH_E_MALFORMED,
			"the record of a data loss lacks the operator's "
			"confirmation");
	if (vouch__losses_have(list, loss->id))
		return VOUCH_OK;
	if (list->count == VOUCH_LOSSES_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"%d data losses are already recorded, "
					"which is the limit",
					VOUCH_LOSSES_MAX);
	while (at > 0 &&
	       strcmp(list->items[at - 1].signed_at, loss->signed_at) > 0) {
		list->items[at] = list->items[at - 1];
		at--;
	}
	list->items[at] = *loss;
	list->count++;
	return VOUCH_OK;
}
