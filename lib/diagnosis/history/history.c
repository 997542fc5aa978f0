/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file gathers and filters the history of the cluster. */
#include "diagnosis/history/history.h"

#include "common/json.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/unprivileged.h"
#include "kernel/rules.h"
#include "records/authority/operator_records.h"
#include "records/context.h"
#include "records/events/alert_spool.h"
#include "storage/journal.h"
#include "summary/report.h"

/* --- filters -------------------------------------------------------------- */

int vouch__history_is_grant(struct json_object *record)
{
	return vouch__report_is(record, "type", VOUCH_RECORD_GRANT);
}

int vouch__history_is_alert(struct json_object *record)
{
	return vouch__report_is(record, "type", VOUCH_RECORD_ALERT);
}

/* A grant has terms of its own: "done" would pass for an attempt's end. */
const char *vouch__history_outcome(struct json_object *record)
{
	const char *outcome = vouch__json_text(record, "outcome");

	if (!vouch__history_is_grant(record))
		return outcome;
	if (json_object_object_get_ex(record, VOUCH_AMENDED_OUTCOME, NULL))
		outcome = vouch__json_text(record, VOUCH_AMENDED_OUTCOME);
	if (strcmp(outcome, "done") == 0)
		return "held";
	return strcmp(outcome, "open") == 0 ? "granted" : outcome;
}

int vouch__history_outcome_is_grant(const char *outcome)
{
	return outcome &&
	       vouch__is_one_of(outcome, VOUCH_LIST("granted", "held", "void",
						    "disowned"));
}

enum vouch_error_code vouch__history_outcome_check(const char *typed,
						   struct vouch_error *error)
{
	static const char *const known[] = {
		"succeeded", "denied",	"failed",   "aborted_on_crash",
		"rejected",  "granted", "held",	    "void",
		"disowned",  "loss",	"recovery", NULL
	};

	if (vouch__is_one_of(typed, known))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"invalid --outcome '%s': use succeeded, "
				"denied, failed, rejected or "
				"aborted_on_crash for attempts; granted, "
				"held, disowned or void for grants; "
				"loss; or recovery",
				typed);
}

enum vouch_error_code vouch__history_limit_parse(const char *typed,
						 unsigned int *limit,
						 struct vouch_error *error)
{
	if (typed[0] == '0' || typed[0] == '\0' || strlen(typed) > 8 ||
	    !vouch__consists_of(typed, "0123456789"))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the number of entries must be 1 or "
					"more, not '%s'",
					typed);
	*limit = (unsigned int)strtoul(typed, NULL, 10);
	return VOUCH_OK;
}

enum vouch_error_code vouch__history_rule_parse(const char *typed,
						unsigned int *rule,
						struct vouch_error *error)
{
	char number[16];

	for (uint32_t i = 0; i < vouch__rule_count; i++) {
		VOUCH_PRINT(number, "%u", (unsigned int)vouch__rules[i].id);
		if (strcmp(typed, number) != 0 &&
		    strcmp(typed, vouch__rules[i].name) != 0)
			continue;
		*rule = (unsigned int)vouch__rules[i].id;
		return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"there is no rule '%s'. To list the rules, "
				"run: vouch rules",
				typed);
}

/* --- times
 * ----------------------------------------------------------------------- */

static int ago_parse(const char *typed, time_t now, time_t *when)
{
	static const struct {
		char letter;
		time_t seconds;
	} units[] = { { 's', 1 }, { 'm', 60 }, { 'h', 3600 }, { 'd', 86400 } };
	size_t digits = strspn(typed, "0123456789");

	if (digits == 0 || digits > 6 || strlen(typed) != digits + 1)
		return 0;
	for (size_t i = 0; i < VOUCH_COUNT(units); i++) {
		if (typed[digits] != units[i].letter)
			continue;
		*when = now - strtol(typed, NULL, 10) * units[i].seconds;
		return 1;
	}
	return 0;
}

/* "Z", "+02:00", or nothing, which is 0. */
static int offset_parse(const char *typed, time_t *seconds)
{
	int hours, minutes, used = 0;

	*seconds = 0;
	if (typed[0] == '\0' || strcmp(typed, "Z") == 0)
		return 1;
	if ((typed[0] != '+' && typed[0] != '-') || strlen(typed) != 6 ||
	    strspn(typed + 1, "0123456789:") != 5 ||
	    sscanf(typed + 1, "%2d:%2d%n", &hours, &minutes, &used) != 2 ||
	    used != 5 || hours > 14 || minutes > 59)
		return 0;
	*seconds = hours * 3600 + minutes * 60;
	if (typed[0] == '-')
		*seconds = -*seconds;
	return 1;
}

static int moment_parse(const char *typed, time_t *when)
{
	static const char *const forms[] = { "%Y-%m-%dT%H:%M:%S",
					     "%Y-%m-%d %H:%M:%S",
					     "%Y-%m-%dT%H:%M", "%Y-%m-%d %H:%M",
					     "%Y-%m-%d" };
	time_t offset;

	for (size_t i = 0; i < VOUCH_COUNT(forms); i++) {
		struct tm utc = { 0 }, back;
		int day, month;
		const char *rest = strptime(typed, forms[i], &utc);

		if (!rest || !offset_parse(rest, &offset) || utc.tm_year < 70 ||
		    utc.tm_year > 8099)
			continue;
		day = utc.tm_mday;
		month = utc.tm_mon;
		/* A history prints it with a blank, and in local time. */
		if (strchr(typed, ' ') && rest[0] == '\0') {
			utc.tm_isdst = -1;
			*when = mktime(&utc);
			return *when != (time_t)-1 && utc.tm_mday == day;
		}
		*when = timegm(&utc);
		/* 31 February is no day, whatever it could be turned into. */
		if (!gmtime_r(when, &back) || back.tm_mday != day ||
		    back.tm_mon != month)
			return 0;
		*when -= offset;
		return 1;
	}
	return 0;
}

enum vouch_error_code vouch__history_time_parse(const char *typed, time_t now,
						char text[VOUCH_CLOCK_SIZE],
						struct vouch_error *error)
{
	struct tm utc;
	time_t when;

	if ((!ago_parse(typed, now, &when) && !moment_parse(typed, &when)) ||
	    when < 0 || !gmtime_r(&when, &utc) ||
	    strftime(text, VOUCH_CLOCK_SIZE, "%Y-%m-%dT%H:%M:%SZ", &utc) == 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"invalid time '%s': use "
					"2031-01-31T23:59:59Z, 2031-01-31, "
					"or an age such as 30m, 2h or 7d",
					typed);
	return VOUCH_OK;
}

/* --- filtering
 * ------------------------------------------------------------------- */

int vouch__history_filter_is_set(const struct history_filter *filter)
{
	return filter->alerts || filter->since[0] != '\0' ||
	       filter->until[0] != '\0' || filter->outcome || filter->about ||
	       filter->rule != 0;
}

static int is_in_time(const struct history_filter *filter,
		      struct json_object *record)
{
	const char *time = vouch__json_text(record, "time");

	if (time[0] < '0' || time[0] > '9')
		return 1;
	return (filter->since[0] == '\0' || strcmp(time, filter->since) >= 0) &&
	       (filter->until[0] == '\0' || strcmp(time, filter->until) <= 0);
}

/* The reason that a veto is recorded with begins with its rule. */
static int is_of_rule(unsigned int rule, struct json_object *record)
{
	char start[32];

	VOUCH_PRINT(start, "rule %u ", rule);
	return vouch__starts_with(vouch__json_text(record, "why"), start);
}

int vouch__history_filter_has(const struct history_filter *filter,
			      const char *node, struct json_object *record)
{
	/* An attempt is always of the node that keeps the journal. */
	const char *of = vouch__history_is_grant(record)
				 ? vouch__json_text(record, "holder")
			 : vouch__history_is_alert(record)
				 ? vouch__json_text(record, "about")
				 : node;

	return is_in_time(filter, record) &&
	       (!filter->outcome ||
		strcmp(filter->outcome, vouch__history_outcome(record)) == 0) &&
	       (!filter->about || strcmp(filter->about, of) == 0) &&
	       (filter->rule == 0 || is_of_rule(filter->rule, record));
}

/* --- sources -------------------------------------------------------------- */

/* Gathers the events that the journal, the other nodes, the WAL and Pacemaker
 * know of. */

enum {
	CLUSTER_MS = 4000,
	SERVER_MS = 1500,
	ATTEMPT_S = 120, /* an attempt takes less, and two are further apart */
};

/* Collects the events that the online nodes publish. */
static void notes_gather(struct vouch_context *context,
			 struct vouch_happenings *list)
{
	VOUCH_LOCAL(struct vouch_notes_told, notes);

	if (context->cluster && context->cluster_ops->notes_observe &&
	    context->cluster_ops->notes_observe(
		    context->cluster, vouch__deadline_in(CLUSTER_MS), notes,
		    VOUCH_IGNORED) == VOUCH_OK)
		vouch__shared_history_read(notes, list);
}

/* Collects the promotions that the WAL records. */
static void log_gather(struct vouch_context *context,
		       struct vouch_happenings *list)
{
	struct vouch_promoted promoted[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX;
	struct vouch_happening happening;

	if (vouch__pg_promotions_observe(
		    context->config, vouch__deadline_in(SERVER_MS), promoted,
		    &count, VOUCH_IGNORED) != VOUCH_OK)
		return;
	for (uint32_t i = 0; i < count; i++) {
		vouch__happening_begin(&happening);
		happening.end = VOUCH_END_SUCCEEDED;
		happening.epoch = promoted[i].epoch;
		happening.facts = promoted[i].promotion;
		memcpy(happening.node, promoted[i].holder, VOUCH_NAME_SIZE);
		memcpy(happening.request, promoted[i].request_id,
		       VOUCH_NAME_SIZE);
		VOUCH_PRINT(happening.at, "%.31s", promoted[i].at);
		vouch__happenings_add(list, &happening);
	}
}

static time_t seconds_of(const char *utc)
{
	struct tm when = { 0 };

	return strptime(utc, "%Y-%m-%dT%H:%M:%SZ", &when) ? timegm(&when) : 0;
}

/* Returns true if the list already has this node's veto, from any node's
 * report. */
static int is_reported(const struct vouch_happenings *list,
		       const struct vouch_node_state *node)
{
	VOUCH_EACH (one, list->items, list->count) {
		if (one->epoch == 0 && strcmp(one->node, node->name) == 0 &&
		    labs(seconds_of(one->at) - (long)node->when_s) <= ATTEMPT_S)
			return 1;
	}
	return 0;
}

/* "not promoted: only n1 has every acknowledged commit. Start n1." An earlier
 * release has the rule before the text. */
static void reason_read(const char *reason, struct vouch_happening *happening)
{
	const char *words = strstr(reason, "): ");
	const char *end;

	if (words)
		words += 3;
	else
		words = vouch__starts_with(reason, "not promoted: ")
				? reason + 14
				: reason;
	end = strstr(words, ". ");
	VOUCH_PRINT(happening->cause, "%.*s", end ? (int)(end - words) : 190,
		    words);
}

/* Pacemaker shows a veto at once, before the node has published it. */
static void shown_gather(struct vouch_context *context,
			 struct vouch_happenings *list)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);
	struct vouch_happening happening;
	struct tm utc;

	if (!context->cluster || !context->cluster_ops->resource_observe ||
	    context->cluster_ops->resource_observe(
		    context->cluster, vouch__deadline_in(CLUSTER_MS), resource,
		    VOUCH_IGNORED) != VOUCH_OK)
		return;
	VOUCH_EACH (node, resource->nodes, resource->count) {
		time_t when = (time_t)node->when_s;

		if (strcmp(node->action, "promote") != 0 || node->is_warning ||
		    when == 0 || is_reported(list, node) ||
		    !gmtime_r(&when, &utc))
			continue;
		vouch__happening_begin(&happening);
		happening.end = VOUCH_END_DENIED;
		memcpy(happening.node, node->name, VOUCH_NAME_SIZE);
		(void)strftime(happening.at, sizeof(happening.at),
			       "%Y-%m-%dT%H:%M:%SZ", &utc);
		reason_read(node->reason, &happening);
		vouch__happenings_add(list, &happening);
	}
}

static enum vouch_error_code losses_gather(struct vouch_context *context,
					   struct vouch_happenings *list,
					   struct vouch_error *error)
{
	enum vouch_error_code code;

	list->losses = calloc(1, sizeof(*list->losses));
	if (!list->losses)
		return VOUCH_NO_MEMORY(error);
	code = vouch__losses_read(context, vouch__deadline_in(CLUSTER_MS),
				  list->losses, error);
	vouch__happenings_add_losses(list, list->losses);
	return code;
}

static int is_wanted(const void *context, const struct vouch_happening *one)
{
	const struct history_filter *filter = context;

	return (filter->since[0] == '\0' || one->at[0] == '\0' ||
		strcmp(one->at, filter->since) >= 0) &&
	       (filter->until[0] == '\0' ||
		strcmp(one->at, filter->until) <= 0) &&
	       (!filter->outcome ||
		strcmp(filter->outcome, vouch__end_name(one->end)) == 0) &&
	       (!filter->about || strcmp(filter->about, one->node) == 0) &&
	       (!filter->omits_amendments ||
		(one->end != VOUCH_END_AMENDED &&
		 one->end != VOUCH_END_RECOVERY)) &&
	       (filter->rule == 0 || filter->rule == one->rule);
}

static void filter_apply(const struct history_filter *filter,
			 struct vouch_happenings *list)
{
	uint32_t kept = 0, over;

	for (uint32_t i = 0; i < list->count; i++) {
		if (is_wanted(filter, &list->items[i]))
			list->items[kept++] = list->items[i];
	}
	over = kept > filter->limit ? kept - filter->limit : 0;
	list->count = kept - over;
	if (over > 0)
		memmove(list->items, list->items + over,
			list->count * sizeof(*list->items));
}

enum vouch_error_code vouch__history_gather(struct vouch_call *call,
					    const struct history_filter *filter,
					    struct vouch_happenings *list,
					    struct vouch_error *error)
{
	const struct vouch_recall how = {
		.limit = filter->limit,
		.standing = !vouch__history_filter_is_set(filter) &&
			    filter->limit <= VOUCH_OUTCOMES_CARRIED,
		.is_wanted = is_wanted,
		.context = filter,
	};
	VOUCH_OWNED_CONTEXT(context) = { .progress = NULL };
	enum vouch_error_code code =
		vouch__context_open(&context, &call->config, 0,
				    vouch__deadline_in(CLUSTER_MS), error);

	if (code == VOUCH_OK)
		code = vouch__happenings_recall(
			context.journal, call->config.node, &how, list, error);
	if (code == VOUCH_OK || code == VOUCH_E_CORRUPT) {
		notes_gather(&context, list);
		log_gather(&context, list);
		shown_gather(&context, list);
		vouch__happenings_settle(list);
		if (losses_gather(&context, list, error) != VOUCH_OK)
			code = error->code;
		filter_apply(filter, list);
	}
	return code;
}

struct vouch_loss_facts vouch__loss_facts_recall(struct vouch_call *call,
						 uint64_t epoch)
{
	const struct history_filter all = { .limit = HISTORY_LIMIT };
	struct vouch_happenings list = { 0 };
	struct vouch_loss_facts facts = { 0 };

	if (vouch__history_gather(call, &all, &list, VOUCH_IGNORED) == VOUCH_OK)
		VOUCH_EACH (one, list.items, list.count)
			if (one->epoch == epoch &&
			    one->end == VOUCH_END_SUCCEEDED)
				facts = one->facts;
	vouch__happenings_release(&list);
	return facts;
}

struct vouch_loss_facts
vouch__loss_facts_predict(const struct vouch_config *config, uint64_t epoch)
{
	const struct vouch_deadline deadline = vouch__deadline_in(SERVER_MS);
	struct vouch_loss_facts facts = { 0 };
	struct vouch_promoted newest;
	uint32_t count = 1;

	if (vouch__pg_promotions_observe(config, deadline, &newest, &count,
					 VOUCH_IGNORED) != VOUCH_OK ||
	    count == 0 || newest.epoch != epoch)
		return facts;
	facts = newest.succession;
	/* If the row shows nothing, the files may be outdated too. */
	if (facts.module != VOUCH_MODULE_UNKNOWN)
		facts.empties_unlogged =
			vouch__pg_unlogged_exist(config, SIZE_MAX, deadline);
	return facts;
}

uint32_t vouch__history_steps_select(struct vouch_happenings *list,
				     const char *request, int with_later)
{
	enum { TRIGGER_S = 600 }; /* an older step has led to something else */
	struct vouch_happening attempt = { 0 };
	uint32_t kept = 0, end = 0;

	for (uint32_t i = 0; i < list->count; i++)
		if (strcmp(list->items[i].request, request) == 0) {
			attempt = list->items[i];
			end = with_later ? list->count : i + 1;
		}
	VOUCH_EACH (one, list->items, end)
		if (one->step[0] != '\0' && one->after >= attempt.after &&
		    seconds_of(one->at) + TRIGGER_S > seconds_of(attempt.at))
			list->items[kept++] = *one;
	return list->count = kept;
}
