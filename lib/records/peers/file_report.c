/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/file_report.h"

#include "common/crc32c.h"
#include "common/json.h"
#include "storage/state_file.h"

#define KEY "unopened"
#define LINE_START "{\"node\":\"%s\",\"" KEY "\":"
#define FIELD(name, kind) VOUCH_FIELD(vouch_file_report, name, #name, kind)

enum { TEXT_SIZE = 1024, FETCH_MS = 10000 };

static VOUCH_TABLE(shape, vouch_file_report,
	VOUCH_FORMAT(KEY),	  FIELD(granted, U64),
	FIELD(incarnation, NAME), FIELD(system_id, WIDE),
	FIELD(epoch, U64),	  FIELD(end_lsn, WIDE),
	FIELD(timeline, U32),	  FIELD(epoch_timeline, U32),
	FIELD(parent, U32),	  FIELD(history_crc, U32),
	FIELD(switch_lsn, WIDE),  FIELD(wal_from, WIDE),
	FIELD(wal_crc, U32),	  FIELD(epoch_incarnation, NAME),
	VOUCH_OPTIONAL(vouch_file_report, locked, "locked", U32),
);

/* Reads the history of `timeline`, as far as it precedes the report's parent
 * timeline. The parent itself ends the probe's list. */
static enum vouch_error_code
history_read(const struct vouch_config *config, uint32_t timeline,
	     const struct vouch_file_report *report, struct vouch_probe *probe,
	     uint32_t *crc, struct vouch_error *error)
{
	struct vouch_timelines whole;
	uint32_t count;

	*crc = 0;
	if (report->parent == 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__engine_of(config)->history_read(config, timeline,
							 &whole, error));
	VOUCH_EACH (one, whole.ancestors, whole.count)
		if (one->timeline < report->parent) {
			const uint64_t pair[] = { one->timeline, one->end_lsn };

			*crc = vouch__crc32c(*crc, pair, sizeof(pair));
		}
	count = vouch__timelines_list(&whole, report->parent, probe->history);
	vouch__timelines_release(&whole);
	if (count == VOUCH_TIMELINES_LISTED)
		memmove(probe->history, probe->history + 1,
			--count * sizeof(probe->history[0]));
	probe->history[count] =
		(struct vouch_switch){ report->parent, report->switch_lsn };
	probe->history_count = count + 1;
	return VOUCH_OK;
}

static enum vouch_error_code text_make(const struct vouch_config *config,
				       uint64_t granted,
				       struct vouch_deadline deadline,
				       char text[TEXT_SIZE],
				       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, server);
	struct vouch_probe *own = &server->probe;
	struct vouch_file_report report = { .granted = granted };

	VOUCH_TRY(vouch__engine_of(config)->unopened_observe(config, deadline,
							     server, error));
	report.locked = (uint32_t)server->is_locked;
	report.system_id = own->system_id;
	report.epoch = own->epoch;
	report.end_lsn = own->received_lsn;
	report.timeline = own->timeline;
	report.epoch_timeline = own->epoch_timeline;
	VOUCH_COPY(report.incarnation, own->incarnation);
	VOUCH_COPY(report.epoch_incarnation,
		   server->records.epochs[0].incarnation);
	if (own->history_count > 0) {
		report.parent = own->history[own->history_count - 1].timeline;
		report.switch_lsn =
			own->history[own->history_count - 1].end_lsn;
	}
	VOUCH_TRY(history_read(config, report.timeline, &report, own,
			       &report.history_crc, error));
	VOUCH_TRY(vouch__engine_of(config)->wal_checksum(
		config,
		&(struct vouch_stretch){ report.timeline, report.switch_lsn,
					 report.end_lsn },
		&report.wal_from, &report.wal_crc, error));
	return vouch__shape_write(&shape, &report, text, TEXT_SIZE, error);
}

enum vouch_error_code
vouch__file_report_write(const struct vouch_config *config, uint64_t granted,
			 struct vouch_deadline deadline,
			 struct vouch_error *error)
{
	char text[TEXT_SIZE];

	VOUCH_TRY(text_make(config, granted, deadline, text, error));
	return vouch__engine_of(config)->file_replace(config, VOUCH_PG_REPORT,
						      text, error);
}

enum vouch_error_code
vouch__file_report_print(const struct vouch_config *config,
			 struct vouch_deadline deadline, FILE *out,
			 struct vouch_error *error)
{
	enum vouch_error_code code;
	char text[TEXT_SIZE];
	int lock;

	VOUCH_TRY(vouch__lock_take(config, "report", &lock, error));
	code = text_make(config, 0, deadline, text, error);
	vouch__lock_release(lock);
	if (code == VOUCH_OK)
		(void)fprintf(out, LINE_START "%.*s}\n", config->node,
			      (int)strcspn(text, "\n"), text);
	return code;
}

enum vouch_error_code
vouch__file_report_fetch(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline,
			 char line[VOUCH_PATH_SIZE], struct vouch_error *error)
{
	const char *const argv[] = { config->report_program, member->name,
				     NULL };
	char start[sizeof(LINE_START) + VOUCH_NAME_SIZE];

	VOUCH_TRY(vouch__engine_of(config)->tool_ask(
		config, argv, vouch__deadline_within(deadline, FETCH_MS), line,
		error));
	VOUCH_PRINT(start, LINE_START, member->name);
	if (vouch__starts_with(line, start))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"report_program did not print a report of %s",
				member->name);
}

void vouch__file_report_read(const struct vouch_config *config,
			     struct vouch_file_report *report)
{
	char text[TEXT_SIZE];

	if (vouch__engine_of(config)->text_read(config, VOUCH_PG_REPORT, text,
						sizeof(text),
						NULL) != VOUCH_OK ||
	    vouch__shape_parse(&shape, text, report, NULL) != VOUCH_OK)
		memset(report, 0, sizeof(*report));
}

void vouch__file_report_find(const struct vouch_notes_told *attributes,
			     const char *node, struct vouch_file_report *report)
{
	memset(report, 0, sizeof(*report));
	VOUCH_EACH (one, attributes->by, attributes->count)
		if (strcmp(one->node, node) == 0 && strstr(one->text, KEY))
			(void)vouch__shape_find(&shape, one->text, KEY, report);
}

enum vouch_error_code
vouch__file_report_put(struct json_object *attribute,
		       const struct vouch_file_report *report)
{
	return vouch__json_put(attribute, KEY,
			       vouch__shape_json(&shape, report));
}

int vouch__file_report_probe(const struct vouch_config *config,
			     const struct vouch_member *member,
			     const struct vouch_file_report *report,
			     uint32_t timeline, struct vouch_deadline deadline,
			     struct vouch_probe *probe)
{
	VOUCH_LOCAL(struct vouch_probe, made);
	const struct vouch_engine *engine = vouch__engine_of(config);
	uint32_t crc;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (report->end_lsn == 0 ||
	    history_read(config, timeline, report, made, &crc, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    crc != report->history_crc ||
	    !(report->locked
		      ? engine->seems_locked &&
				engine->seems_locked(config, member, deadline)
		      : engine->refusal_observe(config, member, deadline) ==
				VOUCH_REFUSAL_STARTING))
		return 0;
	made->condition = VOUCH_PRESENT;
	made->in_recovery = made->log_exhausted = VOUCH_YES;
	made->checksums_clean = VOUCH_YES;
	made->replay_paused = made->promoting = VOUCH_NO;
	made->system_id = report->system_id;
	made->timeline = report->timeline;
	made->received_lsn = made->replayed_lsn = report->end_lsn;
	made->epoch = report->epoch;
	made->epoch_timeline = report->epoch_timeline;
	VOUCH_COPY(made->incarnation, report->incarnation);
	*probe = *made;
	return 1;
}
