/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Describes the commits that only this node has, and saves them in a folder
 * before vouch rejoin discards them. After an accepted data loss they include
 * acknowledged commits (P6-S1). So nothing is discarded until the whole folder
 * is on disk. */
#include <time.h>

#include "commands/rejoin/rejoin_run.h"
#include "common/file_system.h"
#include "common/json.h"
#include "common/os/paths.h"
#include "storage/state_file.h"

enum {
	TABLES_SHOWN = 20,
	TIME_SIZE = 48,
	PLACE_MAX = VOUCH_PATH_SIZE - 2 * VOUCH_NAME_SIZE - 32
};

int rejoin_has_report(const struct rejoin_run *it)
{
	return it->branch.log &&
	       (it->branch.commits > 0 || !it->branch.is_whole);
}

/* Returns the directory in which the report's folder is made. */
static const char *report_place(const struct rejoin_run *it)
{
	return it->options->report ? it->options->report
				   : it->config->state_dir;
}

enum vouch_error_code rejoin_branch_read(struct rejoin_run *it)
{
	struct vouch_error why = { 0 };

	if (it->plan.kind != VOUCH_REJOIN_FORKED)
		return VOUCH_OK;
	if (it->admin->fork_count(it->config, &it->directory, it->plan.fork_lsn,
				  &it->count, &why) != VOUCH_OK)
		it->count.complete = 0;
	if (it->admin->branch_read(it->config, &it->directory,
				   it->plan.fork_lsn, &it->branch,
				   &why) == VOUCH_OK)
		return VOUCH_OK;
	it->admin->branch_release(&it->branch);
	/* --keep saves the commits, and --method=copy gives them up. */
	if (it->options->keep || rejoin_is_to_copy(it)) {
		(void)vouch__error_prefix(&why, "could not create a report of "
						"the discarded commits");
		vouch__call_warn(it->call, "%s", why.text);
		return VOUCH_OK;
	}
	return VOUCH_FAIL(
		it, STATE,
		"could not list the commits that only %s has: %.200s (P6-S1). "
		"To keep the whole data directory instead, add "
		"--keep=DIRECTORY",
		it->config->node, why.text);
}

/* --- as text -------------------------------------------------------------- */

/* A name is a user's text, in the encoding of its database. */
static const char *name_text(const char *name, char text[VOUCH_NAME_SIZE])
{
	const int is_utf8 = vouch__text_is_utf8(name);

	(void)snprintf(text, VOUCH_NAME_SIZE, "%s", name);
	for (char *at = text; !is_utf8 && *at != '\0'; at++)
		if ((unsigned char)*at >= 0x80)
			*at = '?';
	return text;
}

#define NAME_TEXT(name) name_text(name, (char[VOUCH_NAME_SIZE]){ 0 })

static void table_name_write(const struct vouch_branch_table *table, FILE *out)
{
	if (table->schema[0] != '\0')
		(void)fprintf(out, "%s.",
			      VOUCH_HARMLESS(NAME_TEXT(table->schema)));
	(void)fputs(VOUCH_HARMLESS(NAME_TEXT(table->name)), out);
	if (table->database[0] != '\0')
		(void)fprintf(out, " in %s",
			      VOUCH_HARMLESS(NAME_TEXT(table->database)));
}

/* Formats local time, as vouch history does, to the millisecond. */
static const char *time_text(const char *utc, int with_day,
			     char text[TIME_SIZE])
{
	struct tm at = { 0 };
	const char *fraction = strptime(utc, "%Y-%m-%dT%H:%M:%S", &at);
	const time_t seconds = timegm(&at);
	size_t used;

	if (!fraction || !localtime_r(&seconds, &at))
		return utc;
	used = strftime(text, TIME_SIZE, with_day ? "%F %T" : "%T", &at);
	(void)snprintf(text + used, TIME_SIZE - used, "%.4s%s%s", fraction,
		       with_day ? " " : "", with_day ? at.tm_zone : "");
	return text;
}

/* Lists the users' tables or the internal ones, and returns their number. */
static size_t tables_write(const struct vouch_diverged *branch, int internal,
			   size_t most, FILE *out)
{
	char first[TIME_SIZE], last[TIME_SIZE];
	size_t count = 0;

	VOUCH_EACH (table, branch->tables, branch->table_count) {
		if (table->is_internal != internal || count++ >= most)
			continue;
		if (count == 1)
			(void)fprintf(out,
				      "\n inserted   updated   deleted  first "
				      "commit  last commit   %s\n",
				      internal ? "internal table" : "table");
		for (int change = 0; change < VOUCH_ROW_CHANGES; change++)
			(void)fprintf(out, "%9" PRIu64 " ",
				      table->rows[change]);
		(void)fprintf(out, " %s  %s  ",
			      time_text(table->times.first, 0, first),
			      time_text(table->times.last, 0, last));
		table_name_write(table, out);
		(void)fputc('\n', out);
	}
	return count;
}

static void commits_write(const struct rejoin_run *it, FILE *out)
{
	const struct vouch_diverged *branch = &it->branch;
	const char *node = it->config->node;
	char first[TIME_SIZE], last[TIME_SIZE];

	if (branch->commits == 1)
		(void)fprintf(out, "1 commit exists only on %s, from %s.\n",
			      node, time_text(branch->times.first, 1, first));
	else if (branch->commits > 1)
		(void)fprintf(out,
			      "%" PRIu64 " commits exist only on %s, from %s "
			      "to %s.\n",
			      branch->commits, node,
			      time_text(branch->times.first, 1, first),
			      time_text(branch->times.last, 1, last));
	if (!branch->is_whole)
		(void)fprintf(out,
			      "%s no longer has its older WAL, so it may have "
			      "more commits than are listed here.\n",
			      node);
	if (branch->changes_definitions)
		(void)fputs("Tables were also created, altered, truncated or "
			    "dropped.\n",
			    out);
}

/* Adds those commits to the plan, and to the result. */
static void rejoin_branch_write(const struct rejoin_run *it, FILE *out)
{
	size_t count;

	if (!rejoin_has_report(it))
		return;
	(void)fputc('\n', out);
	commits_write(it, out);
	count = tables_write(&it->branch, 0, TABLES_SHOWN, out);
	if (count > TABLES_SHOWN)
		(void)fprintf(out,
			      "and %zu more; --output-as=json and the report "
			      "list all tables\n",
			      count - TABLES_SHOWN);
	(void)fprintf(out,
		      "\n"
		      "Before discarding these commits, vouch saves a report, "
		      "the rows and the WAL in %s.\n",
		      VOUCH_HARMLESS(report_place(it)));
}

/* --- as JSON -------------------------------------------------------------- */

static void text_put(struct json_object *json, const char *key,
		     const char *text)
{
	if (text[0] != '\0')
		field_text(json, key, text);
}

static struct json_object *table_json(const struct vouch_branch_table *table)
{
	static const char *const keys[] = { "inserted", "updated", "deleted" };
	struct json_object *json = json_object_new_object();

	text_put(json, "database", NAME_TEXT(table->database));
	text_put(json, "schema", NAME_TEXT(table->schema));
	text_put(json, "table", NAME_TEXT(table->name));
	for (int change = 0; change < VOUCH_ROW_CHANGES; change++)
		field_number(json, keys[change], (int64_t)table->rows[change]);
	text_put(json, "first_commit", table->times.first);
	text_put(json, "last_commit", table->times.last);
	text_put(json, "rows_file", table->rows_file);
	if (table->has_all_rows)
		field_flag(json, "rows_file_has_whole_table", 1);
	text_put(json, "rows_not_kept", table->not_kept);
	return json;
}

static void rejoin_branch_put(const struct rejoin_run *it,
			      struct json_object *json)
{
	const struct vouch_diverged *branch = &it->branch;
	struct json_object *tables;

	if (!branch->log)
		return;
	tables = json_object_new_array();
	VOUCH_EACH (table, branch->tables, branch->table_count)
		if (!table->is_internal)
			(void)json_object_array_add(tables, table_json(table));
	text_put(json, "first_commit", branch->times.first);
	text_put(json, "last_commit", branch->times.last);
	field_json(json, "tables", tables);
	field_flag(json, "tables_complete", branch->is_whole);
	field_flag(json, "definitions_changed", branch->changes_definitions);
	text_put(json, "report", it->report);
}

/* --- the folder ----------------------------------------------------------- */

static void files_write(const struct vouch_diverged *branch, FILE *out)
{
	static const char all_rows[] =
		" (the whole table: selecting the changed rows would have run "
		"a user's function as superuser)";

	(void)fputs("\n"
		    "The final versions of the inserted and updated rows:\n",
		    out);
	VOUCH_EACH (table, branch->tables, branch->table_count) {
		if (table->rows_file[0] == '\0' && table->not_kept[0] == '\0')
			continue;
		(void)fputs("  ", out);
		table_name_write(table, out);
		if (table->rows_file[0] != '\0')
			(void)fprintf(out, ": %" PRIu64 " in %s%s\n",
				      table->rows_kept, table->rows_file,
				      table->has_all_rows ? all_rows : "");
		else
			(void)fprintf(out, ": only in the WAL: %s\n",
				      table->not_kept);
	}
	(void)fputs("\n"
		    "changes.csv lists each change, with its commit time and "
		    "the row's ctid.\n"
		    "A deleted row is still on the primary, at its old_ctid "
		    "until it is changed there.\n"
		    "The files with 24-digit names are WAL segments, which "
		    "pg_waldump can read.\n",
		    out);
}

/* Returns 0 or an errno. */
static int report_write(const struct rejoin_run *it, const char *folder)
{
	char path[VOUCH_PATH_SIZE + 16];
	VOUCH_OWNED_TEXT(text) = NULL;
	size_t size;
	FILE *out;
	int failed;

	if (!VOUCH_FITS(path, "%s/report.txt", folder))
		return ENAMETOOLONG;
	out = open_memstream(&text, &size);
	if (!out)
		return errno;
	commits_write(it, out);
	(void)fprintf(out,
		      "The WAL of %s diverges from the WAL of %s at %X/%X, on "
		      "timeline %u.\n"
		      "%s ran vouch rejoin, which discards the WAL after that "
		      "point.\n",
		      it->config->node, rejoin_primary(it)->name,
		      VOUCH_LSN(it->plan.fork_lsn), it->plan.fork_timeline,
		      it->config->operator_name);
	(void)tables_write(&it->branch, 0, SIZE_MAX, out);
	(void)tables_write(&it->branch, 1, SIZE_MAX, out);
	files_write(&it->branch, out);
	failed = ferror(out);
	if (fclose(out) != 0)
		return errno;
	return failed ? ENOMEM : vouch__text_replace(path, text, 0666);
}

/* The folder gets its name when it is complete. Returns 0 or an errno. */
static int folder_finish(struct rejoin_run *it, const char *place,
			 const char *folder)
{
	int failure = report_write(it, folder);
	time_t now = (time_t)(vouch__clock_ms() / 1000);
	char when[24] = "";
	struct tm at;

	do {
		if (!gmtime_r(&now, &at))
			return errno;
		(void)strftime(when, sizeof(when), "%Y%m%dT%H%M%SZ", &at);
		if (!VOUCH_FITS(it->report, "%s/discarded-%s", place, when))
			return ENAMETOOLONG;
		now++;
	} while (vouch__link_mode(it->report) != 0);
	if (failure == 0)
		failure = vouch__folder_sync(folder);
	if (failure == 0)
		failure = vouch__path_rename(folder, it->report);
	return failure == 0 ? vouch__folder_sync(it->report) : failure;
}

static enum vouch_error_code
folder_write(struct rejoin_run *it, const char *place, struct vouch_error *why)
{
	const struct vouch_config *config = it->config;
	char folder[VOUCH_PATH_SIZE];
	enum vouch_error_code code = VOUCH_OK;
	int failure;

	VOUCH_TRY(VOUCH_BUILD(folder, why, "%s/.discarded-%s-%s.new", place,
			      config->name, config->node));
	failure = vouch__folder_remove(folder);
	if (failure == 0)
		failure = vouch__folder_make(folder, 0700);
	if (failure == 0)
		code = it->admin->branch_keep(config, &it->branch, folder,
					      it->work, why);
	if (failure == 0 && code == VOUCH_OK)
		failure = folder_finish(it, place, folder);
	/* Half a report must not fill the disk. */
	(void)vouch__folder_remove(folder);
	return failure == 0 ? code
			    : vouch__error_set(why, VOUCH_E_IO, "%s",
					       strerror(failure));
}

enum vouch_error_code rejoin_report_keep(void *state)
{
	struct rejoin_run *it = state;
	const struct vouch_config *config = it->config;
	struct vouch_error why = { 0 };
	char place[PATH_MAX];
	const int failure = vouch__path_real(report_place(it), place);

	if (failure != 0) {
		(void)vouch__error_set(&why, VOUCH_E_IO, "%s",
				       strerror(failure));
	} else if (strlen(place) > PLACE_MAX) {
		(void)vouch__error_set(&why, VOUCH_E_IO,
				       "the path is too long");
	} else if (folder_write(it, place, &why) == VOUCH_OK) {
		it->deadline = vouch__deadline_in(REJOIN_QUERY_MS);
		return VOUCH_OK;
	}
	return VOUCH_FAIL(
		it, STATE,
		"could not save the commits that only %s has in %.100s: %.200s "
		"(P6-S1). Add --report=DIRECTORY, with free space and writable "
		"by %s",
		config->node, report_place(it), why.text, config->system_user);
}

/* --- the plan and the result ---------------------------------------------- */

/* How vouch rejoin describes what it would discard, and what it has done. */

/* --- the plan ------------------------------------------------------------- */

static void discarded_say(const struct rejoin_run *it,
			  struct vouch_summary *summary)
{
	const char *node = it->config->node;
	const char *primary = rejoin_primary(it)->name;
	char fork[40], commits[VOUCH_TEXT_SIZE] = "";

	if (it->behind) {
		vouch__summary_say(
			summary, "",
			"This discards no replicated data: %s has all of this "
			"node's WAL.",
			primary);
		return;
	}
	if (it->plan.kind == VOUCH_REJOIN_COPY) {
		vouch__summary_say(
			summary, "",
			"This discards all data in %.200s. Its WAL cannot be "
			"compared with the WAL of %s.",
			it->config->pgdata, primary);
		return;
	}
	vouch__lsn_text(it->plan.fork_lsn, fork, sizeof(fork));
	if (it->count.complete)
		VOUCH_PRINT(commits,
			    "%" PRIu64 " commit%s that only %s has, in ",
			    it->count.commits,
			    it->count.commits == 1 ? "" : "s", node);
	vouch__summary_say(summary, "",
			   "This discards %s%" PRIu64 " bytes of WAL after %s "
			   "(timeline %u).",
			   commits, it->plan.discarded_bytes, fork,
			   it->plan.fork_timeline);
}

static void keep_say(const struct rejoin_run *it, struct vouch_summary *summary)
{
	const char *path = it->options->keep;
	char draft[PATH_MAX];

	vouch__summary_say(summary, "",
			   "The old data directory is kept in %.300s.", path);
	if (it->admin->keep_draft(path, draft, sizeof(draft), VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__link_mode(draft) != 0)
		vouch__summary_say(summary, "",
				   "vouch first removes the incomplete copy in "
				   "%.300s.",
				   draft);
}

static void plan_say(const struct rejoin_run *it, struct vouch_summary *summary)
{
	const char *why = strstr(it->how, ": ");

	if (it->is_resumed) {
		vouch__summary_say(summary, "",
				   "An interrupted rejoin has completed the "
				   "new data directory from %s. It replaces "
				   "what is left of the old one.",
				   rejoin_source(it));
		vouch__summary_say(summary, "", REJOIN_EDITS_LOST,
				   it->config->pgdata);
		return;
	}
	vouch__summary_say(summary, "", "%s becomes a standby of %s again.",
			   it->config->node, rejoin_primary(it)->name);
	discarded_say(it, summary);
	if (it->rewind)
		vouch__summary_say(summary, "",
				   "vouch uses pg_rewind, which transfers only "
				   "the changed data.");
	else
		vouch__summary_say(
			summary, "",
			"vouch re-clones the node from a %sbackup%s.",
			it->restores ? "" : "base ", why ? why : "");
	if (it->options->keep)
		keep_say(it, summary);
	else if (!it->in_place && it->facts.directory_condition != VOUCH_ABSENT)
		vouch__summary_say(summary, "",
				   "The old data directory stays until the new "
				   "one is complete. To keep it afterwards, "
				   "add --keep=DIRECTORY.");
	else
		vouch__summary_say(summary, "",
				   "To keep the old data directory, add "
				   "--keep=DIRECTORY.");
}

void rejoin_introduce(void *state, FILE *plan)
{
	struct vouch_summary summary = { .count = 0 };

	plan_say(state, &summary);
	vouch__summary_write(&summary, 0, plan);
	rejoin_branch_write(state, plan);
}

/* --- the result ----------------------------------------------------------- */

static struct json_object *result_json(const struct rejoin_run *it,
				       const char *result,
				       const struct vouch_summary *summary)
{
	struct json_object *json = json_object_new_object();
	char fork[40];

	vouch__lsn_text(it->plan.fork_lsn, fork, sizeof(fork));
	field_text(json, "result", result);
	field_text(json, "primary", rejoin_source(it));
	if (it->plan.kind != VOUCH_REJOIN_NOT_NEEDED)
		field_text(json, "how", it->how);
	if (it->plan.kind == VOUCH_REJOIN_FORKED) {
		field_text(json, "fork", fork);
		field_number(json, "fork_timeline", it->plan.fork_timeline);
		field_number(json, "discarded_bytes",
			     (int64_t)it->plan.discarded_bytes);
	}
	if (it->plan.kind == VOUCH_REJOIN_FORKED && it->count.complete) {
		field_number(json, "discarded_records",
			     (int64_t)it->count.records);
		field_number(json, "discarded_commits",
			     (int64_t)it->count.commits);
	}
	rejoin_branch_put(it, json);
	field_json(json, "impact", impact_json(&it->impact));
	field_json(json, "summary", vouch__summary_json(summary));
	return json;
}

static void not_needed_say(const struct rejoin_run *it,
			   struct vouch_summary *summary)
{
	const char *node = it->config->node;
	const char *primary = rejoin_source(it);

	if (it->is_done && it->facts.state == VOUCH_RUN_WRITABLE) {
		vouch__summary_say(summary, "",
				   "%s has already rejoined, and is the "
				   "primary now. Nothing was changed.",
				   node);
		return;
	}
	if (it->is_done && it->is_unfinished) {
		vouch__summary_say(
			summary, "",
			"%s has already rejoined, and PostgreSQL can start.",
			node);
		return;
	}
	vouch__summary_say(summary, "",
			   "%s has not diverged, and has nothing to discard. "
			   "Nothing was changed.",
			   node);
	vouch__summary_say(summary, "",
			   "When PostgreSQL runs on this node, it replicates "
			   "from %s automatically.",
			   primary);
	vouch__summary_say(summary, "",
			   "If %s no longer has the WAL that this node needs, "
			   "run on %s:",
			   primary, node);
	vouch__summary_type(summary, node, "vouch rejoin --method=copy");
}

static void done_say(const struct rejoin_run *it, struct vouch_summary *summary)
{
	const struct vouch_config *config = it->config;
	const char *node = config->node;
	/* The source of a resumed swap may have another role by now. */
	const char *primary =
		it->is_resumed ? "the primary" : rejoin_source(it);

	if (rejoin_is_away(config)) {
		vouch__summary_say(summary, "",
				   "%s is a standby of %s "
				   "again.",
				   node, primary);
		vouch__summary_say(summary, "",
				   "Pacemaker is starting PostgreSQL on this "
				   "node. No action is needed.");
	} else if (strcmp(config->manager, "none") == 0) {
		vouch__summary_say(summary, "",
				   "%s can replicate from %s again. To start "
				   "PostgreSQL, run on %s:",
				   node, primary, node);
		vouch__summary_type(summary, node, "vouch start");
	} else {
		vouch__summary_say(summary, "",
				   "%s can replicate from %s "
				   "again.",
				   node, primary);
		vouch__summary_say(
			summary, "",
			vouch__state_is_there(config, VOUCH_FILE_DOWN) ==
					VOUCH_YES
				? "The resource agent starts PostgreSQL "
				  "automatically. Only if you banned the "
				  "resource from this node, run:"
				: "To let Pacemaker start PostgreSQL on this "
				  "node, run:");
		vouch__summary_type(summary, "",
				    "crm_resource --clear --resource %s "
				    "--node %s",
				    it->facts.clone, node);
	}
}

void rejoin_result_set(const struct rejoin_run *it)
{
	static const char unchanged[] = "Nothing was changed (--dry-run).";
	struct vouch_call *call = it->call;

	if (it->plan.kind == VOUCH_REJOIN_NOT_NEEDED) {
		not_needed_say(it, &call->summary);
		call->result = result_json(it, "not needed", &call->summary);
	} else if (call->dry_run) {
		/* Programs get the plan's sentences in the result. */
		struct vouch_summary with_plan = call->summary;

		plan_say(it, &with_plan);
		vouch__summary_say(&with_plan, "", unchanged);
		vouch__summary_say(&call->summary, "", unchanged);
		call->result = result_json(it, "dry run", &with_plan);
	} else {
		done_say(it, &call->summary);
		call->result = result_json(it, "done", &call->summary);
	}
}
