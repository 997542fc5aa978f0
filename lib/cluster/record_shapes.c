/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/cluster.h"

#include "common/json.h"

/* An earlier release writes none of these, and passes over them. */
#define HISTORY(f, key, kind)                                                  \
	VOUCH_OPTIONAL(vouch_cluster_grant, history.f, key, kind)

#define AMENDMENT(f, key, kind)                                                \
	VOUCH_OPTIONAL(vouch_cluster_grant, amendment.f, key, kind)

/* VOUCH_MAY_FAIL matters only in the journal. A record in the CIB must equal
 * what vouch would write. */
VOUCH_TABLE(vouch__grant_shape, vouch_cluster_grant,
	VOUCH_FIELD(vouch_cluster_grant, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_cluster_grant, holder, "holder", NAME),
	VOUCH_FIELD_MAY(vouch_cluster_grant, incarnation, "incarnation", NAME,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_cluster_grant, request_id, "request", NAME,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_WORD(vouch_cluster_grant, outcome, "outcome", outcome),
	VOUCH_FIELD_MAY(vouch_cluster_grant, follows, "follows", U64,
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
	VOUCH_FIELD_WORD(vouch_cluster_grant, method, "method", method),
	VOUCH_FIELD_MAY(vouch_cluster_grant, k, "k", COUNT, VOUCH_MAY_FAIL),
	VOUCH_FIELD_LIST(vouch_cluster_grant, members, "members", member_count),
	VOUCH_OPTIONAL(vouch_cluster_grant, timeline, "timeline", U32),
	HISTORY(id, "history", U64),
	HISTORY(first_epoch, "history_epoch", U64),
	HISTORY(system_id, "history_system_id", WIDE),
	HISTORY(timeline, "history_timeline", U32),
	HISTORY(lsn, "history_lsn", U64),
	HISTORY(abandoned[0], "parent", U64),
	HISTORY(abandoned[1], "abandoned_1", U64),
	HISTORY(abandoned[2], "abandoned_2", U64),
	HISTORY(abandoned[3], "abandoned_3", U64),
	AMENDMENT(number, "amendment", U32),
	AMENDMENT(next_k, "next_k", COUNT),
	AMENDMENT(next_count, "next_members", COUNT),
	AMENDMENT(full_k, "full_k", COUNT),
	AMENDMENT(revoked, "revoked", NAME),
	VOUCH_OPTIONAL(vouch_cluster_grant, lists.members, "member_ids", NAME),
	VOUCH_OPTIONAL(vouch_cluster_grant, lists.former, "former_ids", NAME),
);

struct json_object *vouch__grant_write(const struct vouch_cluster_grant *grant)
{
	struct json_object *json =
		vouch__shape_json(&vouch__grant_shape, grant);
	const char *outcome =
		vouch__name_of(&vouch__names_outcome, grant->outcome);

	if (!json || grant->amendment.number == 0 ||
	    (vouch__json_put_text(json, "outcome", "disowned") == VOUCH_OK &&
	     vouch__json_put_text(json, VOUCH_AMENDED_OUTCOME, outcome) ==
		     VOUCH_OK))
		return json;
	json_object_put(json);
	return NULL;
}

enum vouch_error_code vouch__grant_read(struct json_object *json,
					struct vouch_cluster_grant *grant,
					struct vouch_error *error)
{
	const struct vouch_amendment *amendment = &grant->amendment;
	uint32_t outcome;

	VOUCH_TRY(vouch__shape_get(&vouch__grant_shape, json, grant, error));
	if (amendment->number == 0)
		return VOUCH_OK;
	if (!vouch__name_parse(&vouch__names_outcome,
			       vouch__json_text(json, VOUCH_AMENDED_OUTCOME),
			       &outcome) ||
	    amendment->next_k < grant->k ||
	    amendment->next_count < amendment->next_k ||
	    (int)grant->member_count < amendment->next_count)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the grant has an invalid amendment");
	grant->outcome = (enum vouch_grant_outcome)outcome;
	return VOUCH_OK;
}

int vouch__grant_amend(struct vouch_cluster_grant *grant,
		       const struct vouch_cluster_grant *from)
{
	if (from->amendment.number <= grant->amendment.number ||
	    from->epoch != grant->epoch ||
	    strcmp(from->holder, grant->holder) != 0 ||
	    strcmp(from->incarnation, grant->incarnation) != 0)
		return 0;
	grant->amendment = from->amendment;
	grant->lists = from->lists;
	grant->method = from->method;
	grant->k = from->k;
	grant->member_count = from->member_count;
	memcpy(grant->members, from->members, sizeof(from->members));
	return 1;
}

static const struct vouch_field seal_fields[] = {
	VOUCH_FIELD(vouch_cluster_seal, node, "node", NAME),
	VOUCH_FIELD(vouch_cluster_seal, epoch, "epoch", U64),
	VOUCH_FIELD_MAY(vouch_cluster_seal, incarnation, "incarnation", NAME,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_cluster_seal, timeline, "timeline", U32,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_cluster_seal, record_lsn, "lsn", U64,
			VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_cluster_seal, record_crc, "crc", U32,
			VOUCH_MAY_FAIL),
	VOUCH_OPTIONAL(vouch_cluster_seal, history, "history", U64),
	VOUCH_FIELD_WORD(vouch_cluster_seal, unbroken, "unbroken", answer),
};
const struct vouch_shape vouch__seal_shape =
	VOUCH_SHAPE(vouch_cluster_seal, seal_fields);
const struct vouch_shape vouch__seal_end_shape = {
	7, seal_fields, sizeof(struct vouch_cluster_seal)
};
