/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/attempt_record.h"

#include "storage/journal.h"

#define NAMED(member, key, kind)                                               \
	VOUCH_FIELD_MAY(vouch_attempt_record, member, key, kind,               \
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL)
#define ROW(member, kind) NAMED(member, #member, kind)

static const struct vouch_field fields[] = {
	ROW(request, TEXT),
	ROW(candidate, TEXT),
	ROW(reason, TEXT),
	ROW(evidence, TEXT),
	ROW(verdict, TEXT),
	ROW(from, TEXT),
	ROW(recovered_from, TEXT),
	ROW(to, TEXT),
	ROW(outcome, TEXT),
	ROW(why, TEXT),
	ROW(elapsed_ms, NUMBER),
	ROW(rule, U32),
	ROW(ended_by, TEXT),
	ROW(epoch, WIDE),
	ROW(timeline, NUMBER),
	ROW(start_lsn, NUMBER),
	ROW(took_writes_ms, U64),
	NAMED(operator_name, "operator", TEXT),
	ROW(uid, NUMBER),
	ROW(recovery, JSON),
	NAMED(aside, VOUCH_RECORD_ASIDE, BOOL),
};
const struct vouch_shape vouch__attempt_record_shape =
	VOUCH_SHAPE(vouch_attempt_record, fields);

struct vouch_attempt_record vouch__attempt_record_read(struct json_object *json)
{
	struct vouch_attempt_record record;

	/* Every field may fail, so the record cannot. */
	(void)!vouch__shape_get(&vouch__attempt_record_shape, json, &record,
				NULL);
	return record;
}
