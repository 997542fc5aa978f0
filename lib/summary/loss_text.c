/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file describes which commits may be lost: those of an accepted data
 * loss, and those of asynchronous writers.
 */
#include "summary/loss_text.h"

#include <time.h>

#include "common/json.h"
#include "summary/report.h"

enum { PART_SIZE = 48, HALF_DAY_S = 43200, KB = 1024, MB = KB * KB };

/* "01:36:14.2"; with the day where it is long ago, or stays on record. */
static const char *moment_text(const struct vouch_loss *loss,
			       char text[PART_SIZE])
{
	time_t at = (time_t)(loss->complete_ms / 1000);
	int has_day = loss->id[0] != '\0' || time(NULL) - at > HALF_DAY_S;
	struct tm local = { 0 };
	size_t used;

	(void)localtime_r(&at, &local);
	used = strftime(text, PART_SIZE - 4, has_day ? "%F %T" : "%T", &local);
	(void)snprintf(text + used, PART_SIZE - used, ".%u",
		       (unsigned int)(loss->complete_ms % 1000 / 100));
	return text;
}

static const char *span_text(uint64_t ms, char text[PART_SIZE])
{
	uint64_t count = (ms + 999) / 1000;
	const char *unit = count == 1 ? "second" : "seconds";

	if (count > 5 * 3600) {
		count = (count + 3599) / 3600;
		unit = "hours";
	} else if (count > 5 * 60) {
		count = (count + 59) / 60;
		unit = "minutes";
	}
	(void)snprintf(text, PART_SIZE, "%" PRIu64 " %s", count, unit);
	return text;
}

static const char *size_text(uint64_t bytes, char text[PART_SIZE])
{
	if (bytes > MB / 10)
		(void)snprintf(text, PART_SIZE, "%" PRIu64 ".%" PRIu64 " MB",
			       bytes / MB, bytes % MB * 10 / MB);
	else if (bytes >= KB)
		(void)snprintf(text, PART_SIZE, "%" PRIu64 " kB", bytes / KB);
	else
		(void)snprintf(text, PART_SIZE, "%" PRIu64 " bytes", bytes);
	return text;
}

static void span_describe(const struct vouch_loss *loss,
			  struct vouch_summary *summary)
{
	static const char from[] = "loss: bound";
	char part[PART_SIZE];

	switch (loss->bound) {
	case VOUCH_BOUND_PROVEN:
		vouch__summary_say(summary, from,
				   "At most %s of commits may be missing.",
				   span_text(loss->at_most_ms, part));
		return;
	case VOUCH_BOUND_MAY_WRITE:
		vouch__summary_say(summary, from,
				   "The extent of the data loss is unknown: "
				   "%s may still be writing.",
				   loss->lost);
		return;
	case VOUCH_BOUND_CLOCKS:
		vouch__summary_say(summary, from,
				   "The extent of the data loss is unknown: "
				   "the nodes' clocks were not compared, or "
				   "a clock jumped.");
		return;
	case VOUCH_BOUND_UNKNOWN:
		vouch__summary_say(summary, from,
				   "The extent of the data loss is unknown: "
				   "no record shows how recent the data on "
				   "%s is.",
				   loss->node);
	}
}

void vouch__loss_bound_describe(const struct vouch_loss *loss,
				struct vouch_summary *summary)
{
	const int is_proven = loss->bound == VOUCH_BOUND_PROVEN;
	char part[PART_SIZE];

	if (loss->complete_ms != 0)
		vouch__summary_say(summary, "loss: complete_until_ms",
				   "%s has every commit up to %s%s%s.",
				   loss->node, moment_text(loss, part),
				   is_proven ? "" : ", by the clock of ",
				   is_proven ? "" : loss->clock);
	if (loss->further_bytes != 0)
		vouch__summary_say(
			summary, "loss: further_bytes",
			loss->is_sealed ? "%s was shut down cleanly, and has "
					  "about %s more WAL."
					: "%s was last seen with %s more "
					  "WAL, and may have written more "
					  "since.",
			loss->lost, size_text(loss->further_bytes, part));
	span_describe(loss, summary);
}

void vouch__loss_offer_describe(struct vouch_loss_offer *offer)
{
	static const char from[] = "no remedy without the last primary";
	const struct vouch_loss *loss = &offer->loss;
	const char *best = loss->ahead[0] ? loss->ahead : loss->node;
	const int has_bound = offer->is_measured && best == loss->node &&
			      !offer->may_be_stale;
	struct vouch_summary words = { .count = 0 };
	char condition[VOUCH_NAME_SIZE + 64] = "";

	if (!offer->has_lost_wal)
		VOUCH_PRINT(condition, "If %s cannot be recovered%s, ",
			    loss->lost,
			    offer->has_other_way
				    ? " and the steps above do not help"
				    : "");
	else if (offer->has_other_way)
		VOUCH_PRINT(condition, "If the steps above do not help, ");
	vouch__summary_say(&words, from, "%s%s can be promoted, but %s.%s",
			   condition, best,
			   offer->may_be_stale
				   ? "its WAL may be outdated, and all commits "
				     "of a later primary would then be lost"
				   : "the newest commits may be lost",
			   offer->has_lost_wal || offer->may_be_stale ||
					   offer->is_remote
				   ? " Another node may be eligible, so "
				     "check vouch status on each node before "
				     "you decide."
				   : "");
	if (offer->may_be_stale)
		vouch__summary_say(&words, from,
				   "It is unknown which node has the "
				   "acknowledged commits. First read the "
				   "manual under \"contradict each other\".");
	if (has_bound)
		vouch__loss_bound_describe(loss, &words);
	if (offer->first.text[0] != '\0') {
		vouch__summary_say(
			&words, "rule 360",
			offer->is_by_hand
				? "First power %s off by hand. After the "
				  "next command, check vouch status again. "
				  "On %s, run:"
				: "First fence %s. After the next command, "
				  "check vouch status again. On %s, run:",
			loss->lost, offer->first.node);
		words.command = offer->first;
	} else {
		vouch__summary_say(&words, from,
				   "To %s the data loss, run "
				   "on %s:",
				   has_bound ? "accept" : "review and accept",
				   best);
		vouch__summary_type(&words, best, "vouch accept-loss");
	}
	offer->count = words.count;
	memcpy(offer->sentences, words.sentences, sizeof(offer->sentences));
	offer->command = words.command;
}

void vouch__loss_signed_tell(const struct vouch_loss *loss,
			     struct vouch_summary *summary)
{
	memset(summary, 0, sizeof(*summary));
	VOUCH_PRINT(summary->situation, "loss");
	vouch__summary_say(summary, "loss: signed_by",
			   "%s was promoted with data loss, which %s "
			   "accepted at %s.",
			   loss->node, loss->signed_by, loss->signed_at);
	vouch__loss_bound_describe(loss, summary);
	vouch__summary_say(summary, "loss: reason", "Reason: %s", loss->reason);
	vouch__summary_also(summary, "loss: lost",
			    "this was not a failover. Acknowledged commits "
			    "of %s that %s did not have were given up "
			    "(P6-S1).",
			    loss->lost, loss->node);
}

void vouch__loss_details(const struct vouch_loss *loss, char *text, size_t size)
{
	char moment[PART_SIZE], span[PART_SIZE];
	char bound[3 * PART_SIZE] = "to an unknown extent";

	if (loss->bound == VOUCH_BOUND_PROVEN)
		VOUCH_PRINT(bound, "at most %s after %s",
			    span_text(loss->at_most_ms, span),
			    moment_text(loss, moment));
	(void)snprintf(text, size,
		       "commits of %s may be missing, %s; accepted by %s: %s",
		       loss->lost, bound, loss->signed_by, loss->reason);
}

void vouch__writers_write(struct json_object *json, int is_past, FILE *out)
{
	struct json_object *part =
		json_object_object_get(json, "asynchronous_writers");
	struct json_object *list = vouch__json_array(part, "writers");

	if (vouch__json_length(list) > 0)
		(void)fprintf(
			out,
			"\nThese writers %s not wait for a standby, so a "
			"failover can lose their commits. To fix one, run "
			"its statement on the primary:\n",
			is_past ? "did" : "do");
	VOUCH_EACH_ELEMENT (writer, list)
		vouch__report_line(out, writer, "- {name}\n    {fix}\n");
	if (!vouch__report_line(out, part,
				"\nCould not check for writers that do not "
				"wait for a standby: {reason}."))
		return;
	vouch__report_line(out, part, " For a longer check, run: {command}");
	(void)fputc('\n', out);
}

void vouch__writers_put(const struct vouch_writers *writers, const char *utc,
			struct json_object *json)
{
	const int is_complete = vouch__writers_are_complete(writers, utc);
	struct json_object *part = json_object_new_object();

	if (!part)
		return;
	field_flag(part, "complete", is_complete);
	if (!is_complete)
		field_text(part, "reason", writers->error.text);
	if (!is_complete && writers->error.code == VOUCH_E_TIMEOUT)
		field_text(part, "command", "vouch doctor");
	field_json(part, "writers", vouch__writers_at(writers, utc));
	field_json(json, "asynchronous_writers", part);
}

void vouch__writers_also(const struct vouch_writers *writers, const char *utc,
			 struct json_object *summary)
{
	struct json_object *also = json_object_object_get(summary, "also");
	VOUCH_OWNED_JSON(list) = vouch__writers_at(writers, utc);

	VOUCH_EACH_ELEMENT (writer, also ? list : NULL) {
		struct json_object *sentence = json_object_new_object();
		char *text;

		if (!sentence ||
		    asprintf(&text,
			     "%s is an asynchronous writer. To fix it, run "
			     "on the primary: %s",
			     vouch__json_text(writer, "name"),
			     vouch__json_text(writer, "fix")) < 0) {
			json_object_put(sentence);
			break;
		}
		field_text(sentence, "text", text);
		field_text(sentence, "from", "asynchronous writers");
		(void)json_object_array_add(also, sentence);
		free(text);
	}
}
