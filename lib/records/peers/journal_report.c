/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/journal_report.h"

#include "common/json.h"

static const struct vouch_field fields[] = {
	VOUCH_FIELD(vouch_grant_id, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_grant_id, incarnation, "incarnation", NAME),
	VOUCH_FIELD(vouch_grant_id, request, "request", NAME),
	VOUCH_FIELD_MAY(vouch_grant_id, amendment, "amendment", U32,
			VOUCH_MAY_LACK),
};
static const struct vouch_shape shape = VOUCH_SHAPE(vouch_grant_id, fields);

void vouch__grant_identify(const struct vouch_cluster_grant *grant,
			   struct vouch_grant_id *id)
{
	*id = (struct vouch_grant_id){ .epoch = grant->epoch,
				       .amendment = grant->amendment.number };
	VOUCH_COPY(id->incarnation, grant->incarnation);
	VOUCH_COPY(id->request, grant->request_id);
}

void vouch__journal_list(const struct vouch_grant_list *journal,
			 struct vouch_grant_ids *report)
{
	report->count = 0;
	VOUCH_EACH (grant, journal->grants, journal->count) {
		if (grant->outcome != VOUCH_GRANT_VOID)
			vouch__grant_identify(grant,
					      &report->ids[report->count++]);
		if (vouch__cluster_grant_happened(grant))
			return;
	}
}

enum vouch_error_code
vouch__journal_report_write(const struct vouch_grant_ids *report,
			    char text[VOUCH_NOTES_SIZE],
			    struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	struct json_object *grants = json_object_new_array();
	const char *line;

	if (vouch__json_put(json, "grants", grants) != VOUCH_OK)
		return VOUCH_NO_MEMORY(error);
	VOUCH_EACH (id, report->ids, report->count) {
		struct json_object *grant = vouch__shape_json(&shape, id);

		if (!grant || json_object_array_add(grants, grant) != 0) {
			json_object_put(grant);
			return VOUCH_NO_MEMORY(error);
		}
	}
	line = vouch__json_line_unescaped(json);
	return line ? vouch__build(text, VOUCH_NOTES_SIZE, error, "%s", line)
		    : VOUCH_NO_MEMORY(error);
}

void vouch__journal_report_read(const char *text,
				struct vouch_grant_ids *report)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *grants = vouch__json_find(text, "grants", &json);
	const size_t count = vouch__json_length(grants);

	memset(report, 0, sizeof(*report));
	if (count > VOUCH_GRANTS_MAX)
		return;
	for (size_t i = 0; i < count; i++)
		if (vouch__shape_get(&shape,
				     json_object_array_get_idx(grants, i),
				     &report->ids[i], NULL) != VOUCH_OK)
			return;
	report->count = (uint32_t)count;
}
