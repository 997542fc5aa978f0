/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/journal_report.h"

#include "common/json.h"
#include "records/peers/peer_positions.h"

static VOUCH_TABLE(shape, vouch_grant_id,
	VOUCH_FIELD(vouch_grant_id, epoch, "epoch", U64),
	VOUCH_FIELD(vouch_grant_id, incarnation, "incarnation", NAME),
	VOUCH_FIELD(vouch_grant_id, request, "request", NAME),
	VOUCH_OPTIONAL(vouch_grant_id, amendment, "amendment", U32),
);
static VOUCH_TABLE(list_shape, vouch_grant_ids,
	VOUCH_COUNTED(vouch_grant_ids, ids, "grants", ARRAY, count,
		      .shape = &shape),
);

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
	VOUCH_OWNED_JSON(json) = vouch__shape_json(&list_shape, report);
	const char *line = json ? vouch__json_line_unescaped(json) : NULL;

	return line ? vouch__build(text, VOUCH_NOTES_SIZE, error, "%s", line)
		    : VOUCH_NO_MEMORY(error);
}

void vouch__journal_report_read(const char *text,
				struct vouch_grant_ids *report)
{
	/* After an error the list is empty. */
	(void)!vouch__shape_parse(&list_shape, text, report, NULL);
}

static int has_no_journal(const struct vouch_notes_told *reports,
			  const char *node)
{
	return strcmp(vouch__published_by(reports, node), VOUCH_NO_JOURNAL) ==
	       0;
}

enum vouch_error_code vouch__no_journal_withdraw(struct vouch_context *context,
						 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, reports);
	const struct vouch_deadline deadline =
		vouch__deadline_in(context->config->probe_timeout_ms);

	VOUCH_TRY(VOUCH_MANAGER(context, reports_observe, deadline,
				VOUCH_JOURNAL_REPORT, reports, error));
	return has_no_journal(reports, context->config->node)
		       ? VOUCH_MANAGER(context, report_set, deadline,
				       VOUCH_JOURNAL_REPORT, "{}", error)
		       : VOUCH_OK;
}

uint64_t vouch__silent_members(struct vouch_context *context,
			       const struct vouch_notes_told *attributes,
			       struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);
	VOUCH_LOCAL(struct vouch_notes_told, reports);
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	uint64_t silent = 0;

	if (ops->resource_observe(context->cluster, deadline, resource,
				  VOUCH_IGNORED) != VOUCH_OK)
		resource->count = 0;
	if (ops->reports_observe(context->cluster, deadline,
				 VOUCH_JOURNAL_REPORT, reports,
				 VOUCH_IGNORED) != VOUCH_OK)
		reports->count = 0;
	for (uint32_t i = 0; i < context->config->member_count; i++) {
		const char *name = context->config->members[i].name;
		int is_known =
			vouch__published_by(attributes, name)[0] != '\0' ||
			has_no_journal(reports, name);

		VOUCH_EACH (node, resource->nodes, resource->count)
			is_known |= node->is_unjoined &&
				    strcmp(node->name, name) == 0;
		silent |= (uint64_t)!is_known << i;
	}
	return silent;
}
