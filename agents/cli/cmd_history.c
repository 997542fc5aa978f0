/* SPDX-License-Identifier: GPL-2.0-or-later */
/* vouch history: what happened in the cluster, the same on every node; with
 * --long the records of this node, its attempts and the grants of authority
 * that it has seen, newest first. */
#include <time.h>

#include "agents/cli/cli.h"
#include "agents/cli/decision/decision.h"
#include "common/json.h"
#include "records/events/alert_spool.h"
#include "summary/decision.h"
#include "summary/loss_text.h"
#include "summary/report.h"

struct listing {
	const struct cli *cli;
	struct history_filter filter;
	struct json_object *all;  /* with --output-as=json */
	struct json_object *seen; /* epochs whose newest record was met */
	uint64_t before;	  /* the record met last; 0: none */
	unsigned int count;
};

/* Returns false for a record that a summary repeats, and for an older record of
 * an epoch that is already listed. */
static int is_new(struct listing *listing, uint64_t sequence,
		  struct json_object *record)
{
	struct json_object *epoch;
	const char *text;

	if (listing->before != 0 && sequence >= listing->before)
		return 0;
	listing->before = sequence;
	if (!vouch__history_is_grant(record) ||
	    !json_object_object_get_ex(record, "epoch", &epoch))
		return 1;
	text = json_object_get_string(epoch);
	if (json_object_object_get_ex(listing->seen, text, NULL))
		return 0;
	field_flag(listing->seen, text, 1);
	return 1;
}

static const char *text_of(struct json_object *record, const char *key)
{
	const char *text =
		json_object_get_string(json_object_object_get(record, key));

	return text ? text : "?";
}

/* "epoch 3 to n2, ANY 1 of n1, n3". */
static void grant_write(struct json_object *record)
{
	struct json_object *members = vouch__json_array(record, "members");
	const size_t count = vouch__json_length(members);

	vouch__text_show(stdout, "epoch ", text_of(record, "epoch"), " to ");
	vouch__text_write(stdout, vouch__json_text(record, "holder"));
	(void)printf(", %s %s of",
		     strcmp(vouch__json_text(record, "method"), "first") == 0
			     ? "FIRST"
			     : "ANY",
		     VOUCH_HARMLESS(text_of(record, "k")));
	for (size_t i = 0; i < count; i++) {
		const char *name = json_object_get_string(
			json_object_array_get_idx(members, i));

		vouch__text_show(stdout, i > 0 ? ", " : " ", name ? name : "?",
				 "");
	}
	if (count == 0)
		(void)fputs(" no node", stdout);
}

/* "n1 reboot: Operation reboot of n1 by n2 ...: OK", "n1: lost". */
static void alert_write(struct json_object *record)
{
	const char *task = vouch__json_text(record, "task");

	vouch__text_write(stdout, vouch__json_text(record, "about"));
	vouch__text_show(stdout, task[0] ? " " : "", task, ": ");
	vouch__text_write(stdout, vouch__json_text(record, "why"));
}

static void padded_write(const char *text, size_t width)
{
	size_t length = strlen(text);

	vouch__text_write(stdout, text);
	for (; length < width; length++)
		(void)putchar(' ');
	(void)fputs("  ", stdout);
}

/* " (asked by alice, uid 1000)"; nothing where Pacemaker asked. */
static void operator_write(struct json_object *record)
{
	if (vouch__json_text(record, "operator")[0] == '\0')
		return;
	vouch__text_show(stdout, " (requested by ",
			 vouch__json_text(record, "operator"), ", uid ");
	vouch__text_show(stdout, "", text_of(record, "uid"), ")");
}

static void line_write(struct json_object *record)
{
	padded_write(vouch__json_text(record, "time"), 0);
	padded_write(vouch__json_text(record, "request"), 16);
	padded_write(vouch__history_outcome(record), 16);
	if (vouch__history_is_grant(record))
		grant_write(record);
	else if (vouch__history_is_alert(record))
		alert_write(record);
	else
		vouch__text_write(stdout, vouch__json_text(record, "why"));
	operator_write(record);
	(void)putchar('\n');
}

static int record_visit(void *context, uint64_t sequence,
			struct json_object *record)
{
	struct listing *listing = context;

	if (!is_new(listing, sequence, record) ||
	    !vouch__history_filter_has(&listing->filter,
				       listing->cli->call.config.node, record))
		return 0;
	if (listing->all)
		(void)json_object_array_add(listing->all,
					    json_object_get(record));
	else
		line_write(record);
	return ++listing->count >= listing->filter.limit;
}

/* Parses the filter options. The first invalid option is an error. */
static enum vouch_error_code filter_read(const struct cli *cli,
					 const char *number,
					 struct history_filter *filter,
					 struct vouch_error *error)
{
	time_t now = time(NULL);

	filter->limit = HISTORY_LIMIT;
	filter->outcome = cli->outcome;
	filter->about = cli->about;
	filter->alerts = cli->alerts;
	if (number && cli->limit)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"specify either --limit or a number, "
					"not both");
	if (number || cli->limit)
		VOUCH_TRY(vouch__history_limit_parse(
			number ? number : cli->limit, &filter->limit, error));
	if (cli->since)
		VOUCH_TRY(vouch__history_time_parse(cli->since, now,
						    filter->since, error));
	if (cli->until)
		VOUCH_TRY(vouch__history_time_parse(cli->until, now,
						    filter->until, error));
	if (cli->outcome)
		VOUCH_TRY(vouch__history_outcome_check(cli->outcome, error));
	if (cli->rule)
		return vouch__history_rule_parse(cli->rule, &filter->rule,
						 error);
	return VOUCH_OK;
}

/* Without a filter what the newest summary carries is enough. */
static enum vouch_error_code listing_fill(struct listing *listing,
					  struct vouch_journal *journal,
					  struct vouch_error *error)
{
	int standing = !vouch__history_filter_is_set(&listing->filter) &&
		       listing->filter.limit <= VOUCH_OUTCOMES_CARRIED;

	return vouch__journal_visit_types(
		journal,
		VOUCH_LIST(VOUCH_RECORD_OUTCOME, VOUCH_RECORD_GRANT,
			   listing->filter.alerts ? VOUCH_RECORD_ALERT : NULL),
		standing, record_visit, listing, error);
}

static void nothing_print(const struct history_filter *filter)
{
	(void)puts(vouch__history_filter_is_set(filter)
			   ? "no recorded event matches the filter"
			   : "no promotion has been recorded yet");
}

/* This node's own records, and in JSON `events` after them. */
static enum cli_status records_show(struct cli *cli, struct listing *listing,
				    const struct vouch_happenings *events)
{
	struct vouch_journal *journal = NULL;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	CLI_TRY(record_journal_open(cli, &journal));
	listing->seen = json_object_new_object();
	if (cli->json)
		listing->all = json_object_new_array();
	code = listing_fill(listing, journal, &error);
	vouch__journal_close(journal);
	if (listing->all) {
		history_events_add(cli, events, listing->all);
		(void)printf("%s\n", vouch__json_line_unescaped(listing->all));
	} else if (code == VOUCH_OK && listing->count == 0) {
		nothing_print(&listing->filter);
	}
	json_object_put(listing->all);
	json_object_put(listing->seen);
	return code == VOUCH_OK ? CLI_DONE : cli_fail(cli, &error);
}

/* --- the history that all nodes share ------------------------------------- */

static int alert_visit(void *context, uint64_t sequence,
		       struct json_object *record)
{
	struct listing *listing = context;

	(void)sequence;
	if (vouch__history_filter_has(&listing->filter, "", record))
		(void)json_object_array_add(listing->all,
					    json_object_get(record));
	return json_object_array_length(listing->all) >= listing->filter.limit;
}

/* Reads the alerts that this node has received, newest first. */
static enum vouch_error_code alerts_read(struct listing *listing,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	listing->all = json_object_new_array();
	VOUCH_TRY(vouch__journal_open(&listing->cli->call.config, 0, &journal,
				      error));
	return vouch__journal_visit(journal, VOUCH_RECORD_ALERT, alert_visit,
				    listing, error);
}

static enum cli_status shared_show(struct cli *cli, struct listing *listing,
				   const struct vouch_happenings *events)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code = VOUCH_OK;

	if (listing->filter.alerts)
		code = alerts_read(listing, &error);
	if (events->count == 0 && vouch__json_length(listing->all) == 0)
		nothing_print(&listing->filter);
	else
		history_lines_write(cli, events, listing->all);
	json_object_put(listing->all);
	return code == VOUCH_OK ? CLI_DONE : cli_fail(cli, &error);
}

static enum cli_status history_show(struct cli *cli, struct listing *listing)
{
	const char *outcome = listing->filter.outcome;
	/* The journal has no losses. */
	const int is_long =
		vouch__history_outcome_is_grant(outcome) ||
		(cli->is_long && (!outcome || strcmp(outcome, "loss") != 0));
	struct vouch_happenings events = { 0 };
	struct vouch_error error = { 0 };
	enum cli_status decision;
	enum vouch_error_code code = VOUCH_OK;

	if (!is_long || cli->json)
		code = vouch__history_gather(&cli->call, &listing->filter,
					     &events, &error);
	decision = is_long || cli->json ? records_show(cli, listing, &events)
					: shared_show(cli, listing, &events);
	vouch__happenings_release(&events);
	return decision != CLI_DONE || code == VOUCH_OK ? decision
							: cli_fail(cli, &error);
}

enum cli_status cmd_history(struct cli *cli, int argc, char **argv)
{
	struct listing listing = { .cli = cli };
	struct vouch_error error = { 0 };

	if (argc > 1)
		return cli_misuse("vouch: history takes at most one "
				  "argument, the number of entries "
				  "(default: %d)\n",
				  HISTORY_LIMIT);
	if (filter_read(cli, argc == 1 ? argv[0] : NULL, &listing.filter,
			&error) != VOUCH_OK)
		return cli_fail(cli, &error);
	CLI_TRY(cli_configure(cli));
	if (!cli->about || vouch__config_member(&cli->call.config, cli->about))
		return history_show(cli, &listing);
	(void)vouch__error_set(&error, VOUCH_E_ARGUMENT,
			       "'%s' is not a member of %s. To list the "
			       "members, run: vouch status",
			       cli->about, cli->call.config.name);
	return cli_fail(cli, &error);
}

enum { TIME_SIZE = 32, DAY_LENGTH = 11 };

/* As the administrator's other tools show it; "2031-01-31 23:59:59". */
static void local_write(const char *utc, char text[TIME_SIZE])
{
	struct tm when = { 0 }, local;
	time_t at;

	(void)snprintf(text, TIME_SIZE, "%10s %8s", "", "unknown");
	if (!strptime(utc, "%Y-%m-%dT%H:%M:%SZ", &when))
		return;
	at = timegm(&when);
	if (localtime_r(&at, &local))
		(void)strftime(text, TIME_SIZE, "%Y-%m-%d %H:%M:%S", &local);
}

struct lines {
	char today[TIME_SIZE];
	int has_days; /* not all of them are of today */
	size_t width; /* of the longest title */
};

static void event_line_write(const struct lines *lines, const char *utc,
			     const char *title, const char *details)
{
	char text[TIME_SIZE];

	local_write(utc, text);
	if (strncmp(text, lines->today, DAY_LENGTH) == 0)
		memset(text, ' ', DAY_LENGTH);
	(void)fputs(text + (lines->has_days ? 0 : DAY_LENGTH), stdout);
	vouch__text_show(stdout, "  ", title, "");
	for (size_t length = strlen(title);
	     details[0] != '\0' && length < lines->width; length++)
		(void)putchar(' ');
	vouch__text_show(stdout, details[0] != '\0' ? "   " : "", details,
			 "\n");
}

static void line_measure(struct lines *lines, const char *utc,
			 const char *title)
{
	char text[TIME_SIZE];

	local_write(utc, text);
	if (text[0] != ' ' && strncmp(text, lines->today, DAY_LENGTH) != 0)
		lines->has_days = 1;
	if (strlen(title) > lines->width)
		lines->width = strlen(title);
}

static void alert_line_write(const struct lines *lines,
			     struct json_object *alert)
{
	char title[VOUCH_TITLE_SIZE], details[VOUCH_DETAILS_SIZE];

	vouch__alert_describe(alert, title, details);
	event_line_write(lines, vouch__json_text(alert, "time"), title,
			 details);
}

static void lines_begin(struct lines *lines,
			const struct vouch_happenings *list,
			struct json_object *alerts)
{
	char title[VOUCH_TITLE_SIZE], details[VOUCH_DETAILS_SIZE];
	char now[VOUCH_CLOCK_SIZE];

	vouch__clock_utc(now);
	local_write(now, lines->today);
	for (size_t i = 0; i < list->count; i++) {
		vouch__happening_title(&list->items[i], title);
		line_measure(lines, list->items[i].at, title);
	}
	VOUCH_EACH_ELEMENT (alert, alerts) {
		vouch__alert_describe(alert, title, details);
		line_measure(lines, vouch__json_text(alert, "time"), title);
	}
}

static int is_failover(const struct vouch_happening *happening)
{
	return happening->is_whole == VOUCH_YES &&
	       !vouch__happening_claim(happening, NULL).has_all_wal;
}

/* The server is asked only if the list has a failover. */
static void writers_check(const struct cli *cli,
			  const struct vouch_happenings *list,
			  struct vouch_writers *writers)
{
	for (uint32_t i = 0; i < list->count && !writers->found; i++)
		if (is_failover(&list->items[i]))
			vouch__writers_check(
				&cli->call.config,
				vouch__engine_find(cli->call.config.engine),
				VOUCH_WRITERS_BRIEF_MS,
				VOUCH_WRITERS_STORE_CHANGES, writers);
}

void history_lines_write(const struct cli *cli,
			 const struct vouch_happenings *list,
			 struct json_object *alerts)
{
	char title[VOUCH_TITLE_SIZE], details[VOUCH_DETAILS_SIZE];
	size_t left = vouch__json_length(alerts);
	struct vouch_writers writers = { 0 };
	struct lines lines = { 0 };

	writers_check(cli, list, &writers);
	lines_begin(&lines, list, alerts);
	VOUCH_EACH (one, list->items, list->count) {
		for (; left > 0; left--) {
			struct json_object *alert =
				json_object_array_get_idx(alerts, left - 1);

			if (strcmp(vouch__json_text(alert, "time"), one->at) >
			    0)
				break;
			alert_line_write(&lines, alert);
		}
		vouch__happening_title(one, title);
		vouch__happening_details(one, &writers, details);
		event_line_write(&lines, one->at, title, details);
	}
	for (; left > 0; left--)
		alert_line_write(&lines,
				 json_object_array_get_idx(alerts, left - 1));
	vouch__writers_release(&writers);
}

/* A stored "nothing_missing" is only the proof's coverage. In the output it
 * means no data loss, also in the journal's own record of the event. */
static void claim_put(const struct vouch_writers *writers,
		      const struct vouch_happening *happening,
		      struct json_object *event, struct json_object *records)
{
	const struct vouch_loss_claim claim =
		vouch__happening_claim(happening, writers);
	const int is_shown =
		!happening->is_disowned && vouch__loss_exceptions(&claim) == 0;

	if (happening->is_whole != VOUCH_YES)
		return;
	field_flag(event, "nothing_missing", is_shown);
	vouch__loss_claim_put(&claim, event);
	VOUCH_EACH_ELEMENT (record, records)
		if (is_shown &&
		    vouch__report_is(record, "outcome", "succeeded") &&
		    vouch__report_is(record, "request", happening->request))
			field_flag(record, "nothing_missing", 1);
	if (!is_failover(happening))
		return;
	field_text(event, "server_module",
		   vouch__module_status_name(happening->facts.module));
	vouch__writers_put(writers, happening->at, event);
}

void history_events_add(const struct cli *cli,
			const struct vouch_happenings *list,
			struct json_object *all)
{
	char title[VOUCH_TITLE_SIZE], details[VOUCH_DETAILS_SIZE];
	struct vouch_writers writers = { 0 };

	VOUCH_EACH_ELEMENT (record, all)
		if (json_object_object_get(record, "nothing_missing"))
			field_flag(record, "nothing_missing", 0);
	writers_check(cli, list, &writers);
	VOUCH_EACH (one, list->items, list->count) {
		struct json_object *event = json_object_new_object();
		VOUCH_OWNED_JSON(fields) = vouch__happening_write(one);

		vouch__happening_title(one, title);
		vouch__happening_details(one, &writers, details);
		field_text(event, "type", "event");
		field_text(event, "text", title);
		field_text(event, "details", details);
		json_object_object_foreach(fields, key, value)
		{
			field_json(event, key, json_object_get(value));
		}
		claim_put(&writers, one, event, all);
		if (one->loss)
			field_json(event, "loss",
				   vouch__shape_json(&vouch__loss_shape,
						     one->loss));
		(void)json_object_array_add(all, event);
	}
	vouch__writers_release(&writers);
}

void history_last_find(struct cli *cli, struct vouch_happening *last)
{
	static struct vouch_loss loss; /* outlives the list */
	const struct history_filter newest = { .limit = 1,
					       .omits_amendments = 1 };
	struct vouch_happenings list = { 0 };

	vouch__happening_begin(last);
	if (vouch__history_gather(&cli->call, &newest, &list, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    list.count > 0)
		*last = list.items[0];
	if (last->loss) {
		loss = *last->loss;
		last->loss = &loss;
	}
	vouch__happenings_release(&list);
}

void history_steps_write(struct cli *cli, const char *request, int with_later)
{
	const struct history_filter all = { .limit = HISTORY_LIMIT };
	struct vouch_happenings list = { 0 };

	if (cli->format == CLI_TEXT &&
	    vouch__history_gather(&cli->call, &all, &list, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__history_steps_select(&list, request, with_later)) {
		history_lines_write(cli, &list, NULL);
		(void)putchar('\n');
	}
	vouch__happenings_release(&list);
}

int history_last_write(const struct cli *cli, struct vouch_happening *last)
{
	const struct vouch_happenings list = { .count = 1, .items = last };

	if (last->end == VOUCH_END_UNKNOWN ||
	    strcmp(last->node, cli->call.config.node) == 0)
		return 0;
	history_lines_write(cli, &list, NULL);
	(void)printf("To see the reason, run on %s: vouch explain\n",
		     VOUCH_HARMLESS(last->node));
	return 1;
}
