/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file parses the spare copy of the records without a server. */
#include "common/json.h"
#include "common/shape.h"
#include "engines/postgresql/promotion/promotion.h"

static VOUCH_TABLE(epoch_shape, vouch_grant,
	VOUCH_FIELD(vouch_grant, holder, "holder", NODE),
	VOUCH_FIELD(vouch_grant, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_grant, incarnation, "incarnation", NAME),
);
static VOUCH_TABLE(contract_shape, vouch_contract_row,
	VOUCH_FIELD_WORD(vouch_contract_row, phase, "phase", phase),
	VOUCH_FIELD(vouch_contract_row, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_contract_row, serial, "serial", U64),
	VOUCH_FIELD(vouch_contract_row, contract.k, "k", U32),
);
static VOUCH_TABLE(admission_shape, vouch_admission,
	VOUCH_FIELD(vouch_admission, node, "node", NODE),
	VOUCH_FIELD(vouch_admission, serial, "serial", U64),
	VOUCH_FIELD(vouch_admission, incarnation, "incarnation", NAME),
);

static int contract_get(const struct vouch_config *config,
			struct json_object *json,
			struct vouch_contract_row *row)
{
	struct json_object *members = vouch__json_array(json, "members");
	struct json_object *pinned = json_object_object_get(json, "pinned");
	struct vouch_contract *contract = &row->contract;

	if (vouch__shape_get(&contract_shape, json, row, NULL) != VOUCH_OK)
		return 0;
	contract->method =
		vouch__pg_method_parse(vouch__json_text(json, "method"));
	if (json_object_is_type(pinned, json_type_boolean))
		row->pinned =
			json_object_get_boolean(pinned) ? VOUCH_YES : VOUCH_NO;
	VOUCH_EACH_ELEMENT (name, members)
		if (!name ||
		    !vouch__pg_contract_add(
			    config, json_object_get_string(name), contract))
			return 0;
	return members && row->phase != VOUCH_PHASE_UNKNOWN &&
	       contract->method != VOUCH_METHOD_UNKNOWN &&
	       contract->k <= contract->member_count;
}

/* An epoch has the contract of its first row. Only the newest rows are kept.
 * A row that a barrier has replaced may name a former member. */
static int contracts_get(const struct vouch_config *config,
			 struct json_object *rows,
			 struct vouch_log_record *record)
{
	const size_t count = vouch__json_length(rows);
	int has_first = 0, needs_barrier = 0;

	for (size_t i = 0; i < count; i++) {
		struct vouch_contract_row row = { 0 };

		if (!contract_get(config, vouch__json_at(rows, i), &row)) {
			needs_barrier = 1;
			continue;
		}
		if (row.phase == VOUCH_PHASE_IN_FORCE)
			needs_barrier = 0;
		if (!has_first)
			record->epochs[0].contract = row.contract;
		has_first = 1;
		if (count - i <= VOUCH_CONTRACTS_MAX)
			record->contracts[record->contract_count++] = row;
	}
	return has_first && !needs_barrier;
}

static int admissions_get(const struct vouch_config *config,
			  struct json_object *rows,
			  struct vouch_log_record *record)
{
	struct vouch_admission *list = record->admissions;

	VOUCH_EACH_ELEMENT (row, rows) {
		struct vouch_admission one = { 0 };
		uint32_t at = record->admission_count;

		if (!vouch__config_member(config,
					  vouch__json_text(row, "node")))
			continue;
		if (at == VOUCH_ADMISSIONS_MAX ||
		    vouch__codec_get(VOUCH_CODEC_OF(config), &admission_shape,
				     row, &one, NULL) != VOUCH_OK)
			return 0;
		for (; at > 0 && list[at - 1].serial > one.serial; at--)
			list[at] = list[at - 1];
		list[at] = one;
		record->admission_count++;
	}
	return record->admission_count > 0;
}

enum vouch_error_code vouch__pg_spare_records(const struct vouch_config *config,
					      const char *text,
					      struct vouch_log_record *record,
					      struct vouch_error *error)
{
	struct vouch_grant *grant = &record->epochs[0];
	VOUCH_OWNED_JSON(json) = NULL;

	memset(record, 0, sizeof(*record));
	text += strcspn(text, "{");
	VOUCH_TRY(vouch__json_parse(text, strlen(text), &json, error));
	record->epoch_count = 1;
	grant->source = VOUCH_SOURCE_LOG;
	grant->outcome = VOUCH_GRANT_DONE;
	if (vouch__codec_get(VOUCH_CODEC_OF(config), &epoch_shape,
			     json_object_object_get(json, "epoch"), grant,
			     NULL) == VOUCH_OK &&
	    contracts_get(config, vouch__json_array(json, "contract"),
			  record) &&
	    admissions_get(config, vouch__json_array(json, "admission"),
			   record))
		return VOUCH_OK;
	memset(record, 0, sizeof(*record));
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the spare copy of vouch's records is "
				"invalid, or names a node that is not in "
				"'members'");
}
