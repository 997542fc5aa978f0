/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a text from a server, from its files or command line, from a
 * node attribute, or from an operator. Every parser of such a text reads it.
 * The counts of a result stay within their arrays. */
#include "tests/fuzz/fuzz_parser.h"

#include <sys/mman.h>

#include "common/operator_decisions.h"
#include "diagnosis/history/history.h"
#include "engines/postgresql/archive/backlog.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/service/service.h"
#include "engines/postgresql/wal/wal.h"
#include "records/authority/cluster_records.h"
#include "records/peers/server_states.h"

/* These files have static parsers. */
#include "engines/postgresql/promotion/pg_records.c"
#include "engines/postgresql/server/pg_waiters.c"
#include "records/peers/peer_positions.c"
#include "standby/running_command.c"

static const struct vouch_config two = {
	.member_count = 2,
	.members = { { .name = "n1" }, { .name = "n2" } },
};

static void answers_read(const char *text)
{
	VOUCH_LOCAL(struct vouch_log_record, records);
	VOUCH_LOCAL(struct vouch_local, local);
	struct vouch_error error = { 0 };
	struct vouch_pg_cluster_name name;
	struct vouch_pg_module module;
	uint64_t number, other;
	uint32_t timeline;

	(void)vouch__pg_streams_parse(text, local);
	must(local->stream_count <= VOUCH_NODES_MAX);
	(void)accepted(vouch__pg_cluster_name_decode(text, &name, &error),
		       &error);
	vouch__pg_module_parse(text, text, &module);
	(void)vouch__pg_spare_parse(text, &number, &timeline, &other);
	if (accepted(vouch__pg_spare_records(&two, text, records, &error),
		     &error))
		must(records->epochs[0].holder < two.member_count);
	(void)vouch__pg_method_parse(text);
	(void)vouch__pg_phase_parse(text);
	(void)vouch__pg_lsn_parse(text, &number);
	(void)vouch__pg_bytes_parse(text, (uint8_t *)&number, sizeof(number));
	(void)vouch__pg_number_parse(text, &number);
	(void)vouch__pg_timeline_parse(text, &timeline);
	(void)vouch__pg_names_match(text, text + strlen(text) / 2);
}

/* Tabs separate the columns of a row. */
static void rows_try(const char *text)
{
	PGresult *result = PQmakeEmptyPGresult(NULL, PGRES_TUPLES_OK);
	PGresAttDesc columns[12] = { 0 };
	struct vouch_contract_row row;
	struct vouch_grant grant;
	struct child child = { 0 };

	VOUCH_PRINT(child.title, "%s", text);
	title_parse(&child);
	must(PQsetResultAttrs(result, VOUCH_COUNT(columns), columns));
	for (int i = 0; i < (int)VOUCH_COUNT(columns); i++) {
		const size_t length = strcspn(text, "\t");

		must(PQsetvalue(result, 0, i, (char *)text, (int)length));
		text += length + (text[length] != '\0');
	}
	if (epoch_parse(&two, result, 0, &grant))
		must(grant.holder < two.member_count);
	if (contract_row_parse(&two, result, 0, &row))
		must(row.contract.member_count <= VOUCH_NODES_MAX);
	PQclear(result);
}

static void attributes_read(const char *text)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	VOUCH_LOCAL(struct vouch_snapshot, snapshot);
	VOUCH_LOCAL(struct archiving, archiving);
	struct json_object *json = json_tokener_parse(text);
	struct vouch_error error = { 0 };
	struct vouch_stop_record stop;
	struct vouch_crashes crashes;
	struct vouch_word word;
	struct vouch_down down;
	struct wal_file file;

	vouch__stop_record_parse(text, &stop);
	vouch__down_parse(text, &down);
	vouch__crashes_parse(text, &crashes);
	vouch__snapshot_parse(json, snapshot);
	(void)accepted(vouch__word_decode(text, &word, &error), &error);
	(void)accepted(vouch__pg_places_decode(json, places, &error), &error);
	must(places->count <= VOUCH_COUNT(places->spaces));
	(void)vouch__backlog_parse(text, &archiving->backlog);
	must(archiving->backlog.count <= BACKLOG_RANGES);
	archiving->control.segment_size = 1 << 24;
	for (enum wal_form form = WAL_PLAIN; form <= WAL_HIDDEN; form++)
		(void)vouch__wal_parse(archiving, text, form, &file);
	json_object_put(json);
}

static void positions_try(const char *text)
{
	struct vouch_error error = { 0 };
	struct positions all;

	/* After an error, each member's position must cause a veto. */
	if (!accepted(notes_parse(&two, text, &all, &error), &error))
		for (uint32_t i = 0; i < two.member_count; i++)
			must(all.noted[i].condition == VOUCH_MALFORMED);
}

static void options_read(const char *text)
{
	struct vouch_error error = { 0 };
	char clock[VOUCH_CLOCK_SIZE];
	unsigned int number;

	(void)accepted(vouch__history_time_parse(text, 1 << 30, clock, &error),
		       &error);
	(void)accepted(vouch__history_rule_parse(text, &number, &error),
		       &error);
	(void)accepted(vouch__history_limit_parse(text, &number, &error),
		       &error);
}

/* The reader opens the input, and none of the files that the input includes. */
static int is_input(void *data, const char *path, const char *named_by)
{
	(void)data, (void)path;
	return strcmp(named_by, "input") == 0;
}

static void setting_check(void *data, const char *name, const char *value)
{
	(void)data;
	must(!strchr(name, '\n') && value);
}

static void files_read(const char *text)
{
	struct vouch_conf_reader reader = { .file_found = is_input,
					    .setting_found = setting_check };
	struct vouch_environment environment = { 0 };
	const int fd = memfd_create("input", MFD_CLOEXEC);
	char path[32];

	must(write(fd, text, strlen(text)) == (ssize_t)strlen(text));
	VOUCH_PRINT(path, "/proc/self/fd/%d", fd);
	/* Nor does it list a directory of this machine. */
	if (!strcasestr(text, "include_dir") && !strchr(text, '"')) {
		vouch__conf_settings_read(&reader, path, "input");
		vouch__conf_rules_read(&reader, path, "input");
	}
	must(vouch__environment_file_add(&environment, path));
	free(environment.text);
	(void)close(fd);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	VOUCH_OWNED_TEXT(text) = calloc(1, size + 1);
	char cause[VOUCH_TEXT_SIZE], statement[VOUCH_TEXT_SIZE];
	const char *directory;

	memcpy(text, data, size);
	(void)vouch__pg_words_read(text, size, &directory);
	(void)vouch__pg_arguments_say(text, size, "synchronous_commit", "on");
	answers_read(text);
	rows_try(text);
	attributes_read(text);
	positions_try(text);
	options_read(text);
	files_read(text);
	(void)share_parse(text);
	(void)vouch__pg_crash_find(text, cause, statement);
	(void)vouch__pg_end_reason_find(text, cause, sizeof(cause));
	return 0;
}
