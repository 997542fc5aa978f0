/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file writes the details of `vouch status --proof` from its document. */
#include "diagnosis/reports.h"

#include "common/json.h"
#include "summary/report.h"

#define LINE(document, form) vouch__report_line(out, document, form)
#define PART(name) json_object_object_get(json, name)

static int has(struct json_object *json, const char *field, const char *value)
{
	return strcmp(vouch__json_text(json, field), value) == 0;
}

static void override_write(struct json_object *json, FILE *out)
{
	(void)fputs(has(json, "word", "authorize") ? "authorization"
						   : "operator override",
		    out);
	LINE(json, ": {word} {node}, epoch {epoch} ({validity})");
	LINE(json, ", by {operator} (uid {uid}), {said}: {reason}");
	(void)fputc('\n', out);
}

static void member_write(struct json_object *json, FILE *out)
{
	LINE(json, "{name:-12} {state:-14}");
	if (!has(json, "state", "writable") && !has(json, "state", "standby") &&
	    !has(json, "state", "unclear")) {
		(void)fputc('\n', out);
		if (!LINE(json, "  {name} has diverged from {parted_from}, and "
				"accepts no connections (P6-S3). On that node, "
				"run: vouch rejoin\n"))
			LINE(json, "  {reason}\n");
		return;
	}
	LINE(json, " {timeline:8} {position:18}");
	if (!LINE(json, " {lag_bytes:12}"))
		(void)fprintf(out, " %12s", "?");
	LINE(json, " {epoch:6} {admitted:8}  ");
	if (!LINE(json, "{incarnation}\n"))
		(void)fputs("(not started by the resource agent)\n", out);
	LINE(json, "  {name} has diverged from {parted_from} at {parted_at}, "
		   "and cannot follow the primary (P6-S2). On that node, run: "
		   "vouch rejoin\n");
}

static void verdicts_write(struct json_object *json, FILE *out)
{
	if (LINE(json, "verdicts: unknown: {verdicts_unknown}\n"))
		return;
	if (!LINE(json, "partition: {partition}\nfencing: {fencing}, history "
			"{fencing_history}. To check the fence devices, run: "
			"vouch doctor\n"))
		(void)fputs("fencing: none, because there is no cluster "
			    "manager. An operator must assert that a failed "
			    "primary is down.\n",
			    out);
	(void)fputs("\nverdict if a promotion were requested now:\n", out);
	if (vouch__json_length(PART("verdicts")) == 0)
		(void)fputs("  none, because no standby responds\n", out);
	VOUCH_EACH_ELEMENT (verdict, PART("verdicts")) {
		LINE(verdict, "  {candidate}: {text}\n");
		LINE(verdict, "    {what_if}\n");
	}
}

void status_details_write(const struct look *snapshot, FILE *out)
{
	VOUCH_OWNED_JSON(json) = vouch__status_document(snapshot);

	LINE(json, "\ndatabase: {database}\nchecked at: {looked_at}\n");
	LINE(PART("authority"), "authority: {text}\n");
	LINE(json, "authority of this node ({node}): {marker}\n");
	LINE(json, "newest grant: {newest_grant}\n");
	LINE(json, "records: {records} (P6-A1). To see the fix, run: vouch "
		   "doctor\n");
	VOUCH_EACH_ELEMENT (override, PART("words"))
		override_write(override, out);
	status_contract_show(snapshot, NULL, out);
	LINE(json, "PostgreSQL on {node}: {server}\n");
	(void)fprintf(out, "\n%-12s %-14s %8s %18s %12s %6s %8s  %s\n",
		      "member", "state", "timeline", "WAL position",
		      "lag in bytes", "epoch", "admitted", "incarnation");
	VOUCH_EACH_ELEMENT (member, PART("members"))
		member_write(member, out);
	verdicts_write(json, out);
}
