/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file writes the text of `vouch status` from its document. */
#include "diagnosis/reports.h"

#include "common/json.h"
#include "summary/phrases.h"
#include "summary/report.h"

#define LINE(document, form) vouch__report_line(out, document, form)
#define PART(name) json_object_object_get(json, name)
#define NUMBER(name) vouch__report_number(json, name)
#define IS(name, value) vouch__report_is(json, name, value)

void status_module_write(struct json_object *json, FILE *out)
{
	const int64_t missing = NUMBER("missing_acknowledgements");
	struct vouch_name_list awaited = { 0 };
	char names[VOUCH_PHRASE_SIZE];

	if (!PART("waiting_commits"))
		return;
	(void)fputs("\nThe server module is active on the primary.\n", out);
	VOUCH_EACH_ELEMENT (name, PART("waiting_for"))
		vouch__name_list_add(&awaited,
				     name ? json_object_get_string(name) : "?");
	if (awaited.count == 0)
		return;
	vouch__name_list_join(&awaited, missing > 1 ? "and" : "or", names);
	LINE(json, NUMBER("waiting_commits") == 1
			   ? "1 commit is waiting for "
			   : "{waiting_commits} commits are waiting for ");
	if (missing > 1 && missing < awaited.count)
		LINE(json, "{missing_acknowledgements} of ");
	vouch__text_show(out, "", names, ".\n");
}

static void failures_write(int64_t k, int64_t count, FILE *out)
{
	if (k == 0)
		(void)fputs(
			"no failure of the primary; planned switchovers only",
			out);
	else if (count == 0)
		(void)fputs("no failure of the primary", out);
	else if (count == 1)
		(void)fputs("a failure of the primary alone", out);
	else
		(void)fprintf(out,
			      "a failure of any %" PRId64
			      " nodes, including the primary",
			      count);
}

/* A node must satisfy both contracts to have every acknowledged commit. */
static void announced_write(struct json_object *json, FILE *out)
{
	if (!LINE(PART("announced"),
		  NUMBER("live_change")
			  ? "transitional contract of a live change: {text}"
			  : "announced, not confirmed: {text}"))
		return;
	(void)fputs("; until the change is confirmed, both contracts apply\n",
		    out);
	if (vouch__report_number(PART("announced"), "k") == 0)
		(void)fputs("  k = 0 is asynchronous replication: while it is "
			    "announced, no failover is possible (P6-S1)\n",
			    out);
	LINE(json, "  To complete the change, repeat the command on {holder}. "
		   "To cancel it, on that node, run: vouch contract set "
		   "--abort\n");
}

static void survival_write(struct json_object *json, FILE *out)
{
	const int64_t k = vouch__report_number(PART("in_force"), "k");

	(void)fputs("survives, by contract: ", out);
	failures_write(k, NUMBER("survives_by_contract"), out);
	(void)fputs("\nsurvives, in the current state: ", out);
	failures_write(k, NUMBER("survives_now"), out);
	if (IS("fencing", "no"))
		(void)fputs(", because fencing is disabled (P6-A1)", out);
	else if (!IS("fencing", "yes"))
		(void)fputs(", because this node could not determine whether "
			    "fencing is enabled (P6-A1)",
			    out);
	(void)fputc('\n', out);
	if (k > 0)
		(void)fprintf(out,
			      "commits complete while at least %" PRId64
			      " of %zu standbys are connected\n",
			      k,
			      vouch__json_length(vouch__json_array(
				      PART("in_force"), "members")));
}

void contract_write(struct json_object *json, FILE *out)
{
	if (NUMBER("epoch") == 0) {
		(void)fputs("contract: none on record. On the primary, run: "
			    "vouch adopt\n",
			    out);
		return;
	}
	if (!LINE(PART("in_force"), "contract in force: {text}"))
		(void)fputs("contract in force: unknown", out);
	LINE(json, " (epoch {epoch} of {holder})");
	LINE(json, "\nenforced on the server's command line: {pinned}\n");
	if (IS("pinned", "no") && !NUMBER("live_change")) {
		(void)fputs("  Acknowledged commits may be lost if the primary "
			    "fails (P6-S1).",
			    out);
		LINE(json,
		     " To restart the primary, run: vouch restart {holder}");
		(void)fputc('\n', out);
	}
	LINE(json, "epoch {disowned} ran without its contract: only the "
		   "primary of that epoch is certain to have its commits "
		   "(P6-S1, rule 565)\n");
	LINE(json, "settings on this node that differ from the agent's: "
		   "{unpinned}\n");
	LINE(json, "settings of this node's server: {remarks}\n");
	announced_write(json, out);
	survival_write(json, out);
}

static void granted_write(struct json_object *json, FILE *out)
{
	LINE(json, "contract: unknown on this node: {contract_unknown}\n");
	if (!LINE(json, "survives, by the contract of the newest grant (epoch "
			"{granted_epoch} to {granted_to}): "))
		return;
	failures_write(NUMBER("granted_k"), NUMBER("granted_survives"), out);
	(void)fputc('\n', out);
}

static void override_write(struct json_object *json, FILE *out)
{
	(void)fputs(IS("word", "authorize") ? "authorization"
					    : "operator override",
		    out);
	LINE(json, ": {word} {node}, epoch {epoch} ({validity})");
	LINE(json, ", by {operator} (uid {uid}), {said}: {reason}");
	(void)fputc('\n', out);
}

static void member_write(struct json_object *json, FILE *out)
{
	LINE(json, "{name:-12} {state:-14}");
	if (!IS("state", "writable") && !IS("state", "standby") &&
	    !IS("state", "unclear")) {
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

void status_details_write(struct json_object *json, FILE *out)
{
	LINE(json, "\ndatabase: {database}\nchecked at: {looked_at}\n");
	LINE(PART("authority"), "authority: {text}\n");
	LINE(json, "authority of this node ({node}): {marker}\n");
	LINE(json, "newest grant: {newest_grant}\n");
	LINE(json, "records: {records} (P6-A1). To see the fix, run: vouch "
		   "doctor\n");
	VOUCH_EACH_ELEMENT (override, PART("words"))
		override_write(override, out);
	if (PART("contract"))
		contract_write(PART("contract"), out);
	else
		granted_write(json, out);
	LINE(json, "PostgreSQL on {node}: {server}\n");
	(void)fprintf(out, "\n%-12s %-14s %8s %18s %12s %6s %8s  %s\n",
		      "member", "state", "timeline", "WAL position",
		      "lag in bytes", "epoch", "admitted", "incarnation");
	VOUCH_EACH_ELEMENT (member, PART("members"))
		member_write(member, out);
	verdicts_write(json, out);
}
