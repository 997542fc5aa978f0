/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the rows that the commits of a diverged node changed. It
 * counts them for each table, and saves a list of them beside their WAL. */
#include <time.h>

#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/wal.h"

enum {
	NEW_PAGE = 0x80,
	/* INSERT ... ON CONFLICT inserts on trial. A later record confirms the
	 * row, or takes it back. */
	INSERT_ON_TRIAL = 0x04,
	DELETE_OF_TRIAL = 0x08,
	PATH_ROOM = VOUCH_PATH_SIZE + 64,
};

/* A row's ctid. Item 0: there is none. */
struct place {
	uint32_t block, item;
};

struct walk {
	struct vouch_diverged *branch;
	FILE *list; /* NULL: the rows are counted */
	/* Of the record at hand. */
	const struct vouch_pg_block *block;
	const struct vouch_pg_commit *commit;
	char time[VOUCH_COMMIT_TIME_SIZE];
	int lacks_memory;
};

static struct vouch_branch_table *table_of(struct vouch_diverged *branch,
					   const struct vouch_pg_block *block)
{
	struct vouch_branch_table *tables = branch->tables;

	for (size_t i = branch->table_count; i-- > 0;)
		if (tables[i].file_id == block->file &&
		    tables[i].database_id == block->database &&
		    tables[i].space_id == block->space)
			return &tables[i];
	tables = vouch__pg_list_grow(tables, branch->table_count,
				     sizeof(*tables));
	if (!tables)
		return NULL;
	branch->tables = tables;
	tables[branch->table_count] = (struct vouch_branch_table){
		.space_id = block->space,
		.database_id = block->database,
		.file_id = block->file,
		.first_block = UINT32_MAX,
	};
	return &tables[branch->table_count++];
}

static void name_write(FILE *out, const char *name)
{
	(void)fputs(",\"", out);
	for (; *name != '\0'; name++) {
		if (*name == '"')
			(void)fputc('"', out);
		(void)fputc(*name, out);
	}
	(void)fputc('"', out);
}

static void place_write(FILE *out, struct place place)
{
	(void)fputc(',', out);
	if (place.item != 0)
		(void)fprintf(out, "\"(%u,%u)\"", place.block, place.item);
}

static void row_note(struct walk *it, struct vouch_branch_table *table,
		     struct place row)
{
	struct vouch_pg_tid *tids;

	if (row.block < table->first_block)
		table->first_block = row.block;
	if (row.block > table->last_block)
		table->last_block = row.block;
	if (table->tid_count == VOUCH_PG_TIDS_MAX)
		return;
	tids = vouch__pg_list_grow(table->tids, table->tid_count,
				   sizeof(*tids));
	it->lacks_memory |= !tids;
	if (!tids)
		return;
	tids[table->tid_count++] = (struct vouch_pg_tid){ row.block, row.item };
	table->tids = tids;
}

static void change_note(struct walk *it, enum vouch_row_change change,
			struct place before, struct place after)
{
	static const char *const words[] = { "insert", "update", "delete" };
	struct vouch_branch_table *table = table_of(it->branch, it->block);

	if (!table) {
		it->lacks_memory = 1;
	} else if (!it->list) {
		table->rows[change]++;
		vouch__pg_times_widen(&table->times, it->time);
		if (after.item != 0)
			row_note(it, table, after);
	} else if (!table->is_internal) {
		(void)fprintf(it->list, "%s,%u,%s", it->time,
			      it->commit->top_xid, words[change]);
		name_write(it->list, table->database);
		name_write(it->list, table->schema);
		name_write(it->list, table->name);
		place_write(it->list, before);
		place_write(it->list, after);
		(void)fputc('\n', it->list);
	}
}

static const struct place nowhere;

/* The record's main data has the item's number at that offset. */
static struct place place_at(const struct vouch_pg_decoded *decoded, int block,
			     size_t offset)
{
	return (struct place){ decoded->blocks[block].number,
			       vouch__pg_number_at(decoded->main, offset, 2) };
}

static void one_row_read(struct walk *it, int operation,
			 const struct vouch_pg_decoded *decoded)
{
	if (operation == VOUCH_PG_HEAP_CONFIRM ||
	    (operation == VOUCH_PG_HEAP_INSERT &&
	     !(vouch__pg_number_at(decoded->main, 2, 1) & INSERT_ON_TRIAL)))
		change_note(it, VOUCH_ROW_INSERTED, nowhere,
			    place_at(decoded, 0, 0));
	if (operation == VOUCH_PG_HEAP_DELETE &&
	    !(vouch__pg_number_at(decoded->main, 7, 1) & DELETE_OF_TRIAL))
		change_note(it, VOUCH_ROW_DELETED, place_at(decoded, 0, 4),
			    nowhere);
	/* The old row's page is named only where it is another one. */
	if (operation == VOUCH_PG_HEAP_UPDATE ||
	    operation == VOUCH_PG_HEAP_HOT_UPDATE)
		change_note(it, VOUCH_ROW_UPDATED,
			    place_at(decoded, decoded->blocks[1].has_rows, 4),
			    place_at(decoded, 0, 12));
}

/* COPY fills a page with one record. */
static void many_rows_read(struct walk *it, int is_new_page,
			   const struct vouch_pg_decoded *decoded)
{
	const uint32_t count = vouch__pg_number_at(decoded->main, 2, 2);

	for (uint32_t i = 0; i < count; i++) {
		struct place place = place_at(decoded, 0, 4 + 2 * (size_t)i);

		if (is_new_page)
			place.item = i + 1;
		change_note(it, VOUCH_ROW_INSERTED, nowhere, place);
	}
}

static enum vouch_error_code
record_visit(void *data, const struct vouch_pg_record *record,
	     const struct vouch_pg_decoded *decoded, struct vouch_error *error)
{
	struct walk *it = data;
	const int operation = record->info & VOUCH_PG_OPERATION;
	const struct vouch_pg_commit *commit =
		vouch__pg_commit_find(it->branch->log, decoded->xid);

	if (!commit || !decoded->blocks[0].has_rows)
		return VOUCH_OK;
	if (commit != it->commit)
		vouch__pg_commit_time(commit->at_us, it->time);
	it->commit = commit;
	it->block = &decoded->blocks[0];
	if (record->manager == VOUCH_PG_RMGR_HEAP)
		one_row_read(it, operation, decoded);
	if (record->manager == VOUCH_PG_RMGR_HEAP2 &&
	    operation == VOUCH_PG_HEAP2_MULTI_INSERT)
		many_rows_read(it, record->info & NEW_PAGE, decoded);
	return it->lacks_memory ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}

static enum vouch_error_code changes_walk(struct vouch_diverged *branch,
					  FILE *list, struct vouch_error *error)
{
	struct walk it = { .branch = branch, .list = list };
	struct vouch_branch_log *log = branch->log;

	return vouch__pg_decode_each(&log->wal, log->first, log->last.end,
				     record_visit, &it, error);
}

static int table_compare(const void *one, const void *other)
{
	const struct vouch_branch_table *a = one, *b = other;
	int order = strcmp(a->database, b->database);

	if (order == 0)
		order = strcmp(a->schema, b->schema);
	if (order == 0)
		order = strcmp(a->name, b->name);
	return order != 0 ? order : strcmp(a->times.first, b->times.first);
}

int vouch__pg_branch_log_make(struct vouch_diverged *branch)
{
	branch->log = calloc(1, sizeof(*branch->log));
	if (branch->log)
		branch->log->wal.fd = branch->log->wal.directory = -1;
	return branch->log != NULL;
}

static enum vouch_error_code branch_read(const struct vouch_config *config,
					 uint32_t timeline, uint64_t fork_lsn,
					 uint64_t log_end,
					 struct vouch_diverged *branch,
					 struct vouch_error *error)
{
	struct vouch_branch_log *log;

	*branch = (struct vouch_diverged){ .timeline = timeline,
					   .fork_lsn = fork_lsn,
					   .log_end = log_end };
	if (!vouch__pg_branch_log_make(branch))
		return VOUCH_NO_MEMORY(error);
	log = branch->log;
	VOUCH_TRY(vouch__pg_control_read(config, &log->control, error));
	VOUCH_TRY(vouch__pg_wal_open(config, &log->control, timeline, &log->wal,
				     error));
	VOUCH_TRY(vouch__pg_wal_before(&log->wal, log_end, &log->last, error));
	VOUCH_TRY(vouch__pg_branch_commits(branch, fork_lsn, error));
	VOUCH_TRY(changes_walk(branch, NULL, error));
	if (branch->table_count == 0)
		return VOUCH_OK;
	vouch__pg_branch_names(config, branch);
	qsort(branch->tables, branch->table_count, sizeof(*branch->tables),
	      table_compare);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pg_branch_read(const struct vouch_config *config,
		      const struct vouch_directory *directory,
		      uint64_t fork_lsn, struct vouch_diverged *branch,
		      struct vouch_error *error)
{
	return branch_read(config, directory->timeline, fork_lsn,
			   directory->log_end, branch, error);
}

/* --- keeping it ---------------------------------------------------------- */

static enum vouch_error_code changes_keep(struct vouch_diverged *branch,
					  const char *folder,
					  struct vouch_error *error)
{
	char path[PATH_ROOM];
	FILE *list;

	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/changes.csv", folder));
	list = fopen(path, "wxe");
	if (list) {
		enum vouch_error_code code;
		int failed;

		(void)fputs("committed,transaction,change,database,schema,"
			    "table,old_ctid,ctid\n",
			    list);
		code = changes_walk(branch, list, error);
		failed = ferror(list);
		if (fclose(list) == 0 && !failed)
			return code;
	}
	return vouch__error_set(error, VOUCH_E_IO,
				"could not write "
				"changes.csv: %s",
				strerror(errno));
}

/* Copies the segment under each timeline of this history that has a file for
 * it. */
static enum vouch_error_code segment_keep(const struct vouch_config *config,
					  const struct vouch_pg_wal *wal,
					  uint64_t segment, const char *folder,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct vouch_timelines *history = &wal->history;
	char name[VOUCH_PG_SEGMENT_NAME_SIZE], path[PATH_ROOM];
	const char *const argv[] = {
		"/bin/cp", "--reflink=auto", "--sparse=always",
		path,	   folder,	     NULL
	};

	for (uint32_t i = 0; i <= history->count; i++) {
		vouch__pg_segment_name(i < history->count
					       ? history->ancestors[i].timeline
					       : history->timeline,
				       segment, wal->segment_size, name);
		VOUCH_PG_JOIN3(path, config->pgdata, "/pg_wal/", name);
		if (access(path, F_OK) == 0 || errno != ENOENT)
			VOUCH_TRY(vouch__pg_tool_run(config, argv, deadline,
						     NULL, error));
	}
	return VOUCH_OK;
}

/* `folder` has no links in its path. */
static int lies_in(const char *folder, const char *place)
{
	char real[PATH_MAX];

	return realpath(place, real) && vouch__starts_with(folder, real) &&
	       folder[strlen(real)] == '/';
}

static enum vouch_error_code folder_check(const struct vouch_config *config,
					  const char *folder,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);
	const enum vouch_error_code code =
		vouch__pg_places_read(config, places, error);
	int is_within;

	is_within =
		lies_in(folder, config->pgdata) || lies_in(folder, places->log);
	for (uint32_t i = 0; i < places->count; i++)
		is_within |= lies_in(folder, places->spaces[i].here);
	return is_within
		       ? vouch__error_set(
				 error, VOUCH_E_ARGUMENT,
				 "the directory is inside the data directory, "
				 "the WAL directory or a tablespace, which "
				 "will be replaced")
		       : code;
}

enum vouch_error_code vouch__pg_branch_keep(const struct vouch_config *config,
					    struct vouch_diverged *branch,
					    const char *folder,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	const struct vouch_branch_log *log;
	uint32_t size;

	VOUCH_TRY(vouch__pg_vacancy_check(config, error));
	/* The child that has read the WAL has exited, as this one will. */
	if (branch->log->wal.segment_size == 0)
		VOUCH_TRY(branch_read(config, branch->timeline,
				      branch->fork_lsn, branch->log_end, branch,
				      error));
	log = branch->log;
	size = log->wal.segment_size;
	VOUCH_TRY(folder_check(config, folder, error));
	for (uint64_t at = log->first / size; at * size < log->last.end; at++)
		VOUCH_TRY(segment_keep(config, &log->wal, at, folder, deadline,
				       error));
	/* This comes before the list, because the server knows names that
	 * the files did not show. */
	VOUCH_TRY(
		vouch__pg_branch_rows(config, branch, folder, deadline, error));
	return changes_keep(branch, folder, error);
}

void vouch__pg_branch_release(struct vouch_diverged *branch)
{
	if (branch->log) {
		vouch__pg_wal_close(&branch->log->wal);
		free(branch->log->commits);
	}
	free(branch->log);
	VOUCH_EACH (table, branch->tables, branch->table_count)
		free(table->tids);
	free(branch->tables);
	memset(branch, 0, sizeof(*branch));
}

/* --- The commits after the fork --- */

/*
 * The WAL is read backwards from its end. A transaction that committed after
 * the fork may have written its rows before it. So the reading continues
 * until a record shows that none of these transactions had begun.
 */

enum {
	HAS_PARTS = 0x80,
	PART_DATABASE = 0x01,
	PART_SUBTRANSACTIONS = 0x02,
	PART_FILES = 0x04,
	PART_INVALIDATIONS = 0x08,
	PART_PREPARED = 0x10,
	PART_STATISTICS = 0x100,
	RUNNING_TRANSACTIONS = 0x10,
	NEXT_XID_AT = 12,
	YEAR_2000_S = 946684800,
};

struct search {
	struct vouch_diverged *branch;
	struct vouch_pg_decoded decoded;
	uint32_t oldest_xid;
	int has_prepared; /* such a transaction outlives a shutdown */
};

void vouch__pg_commit_time(int64_t at_us, char text[VOUCH_COMMIT_TIME_SIZE])
{
	const time_t seconds = (time_t)(at_us / 1000000 + YEAR_2000_S);
	char day[24] = "";
	struct tm at;

	if (gmtime_r(&seconds, &at))
		(void)strftime(day, sizeof(day), "%Y-%m-%dT%H:%M:%S", &at);
	(void)snprintf(text, VOUCH_COMMIT_TIME_SIZE, "%s.%06dZ", day,
		       abs((int)(at_us % 1000000)));
}

void vouch__pg_times_widen(struct vouch_commit_times *times, const char *time)
{
	if (times->first[0] == '\0' || strcmp(time, times->first) < 0)
		VOUCH_PRINT(times->first, "%s", time);
	if (strcmp(time, times->last) > 0)
		VOUCH_PRINT(times->last, "%s", time);
}

/* Transaction numbers wrap around. */
static int is_older(uint32_t xid, uint32_t than)
{
	return (int32_t)(xid - than) < 0;
}

static int commit_add(struct vouch_branch_log *log,
		      const struct vouch_pg_commit *commit)
{
	struct vouch_pg_commit *list =
		vouch__pg_list_grow(log->commits, log->count, sizeof(*list));

	if (!list)
		return 0;
	log->commits = list;
	list[log->count++] = *commit;
	return 1;
}

/* A number, and so many items. */
static struct vouch_pg_bytes list_take(struct vouch_pg_bytes *in,
				       uint32_t is_there, size_t size)
{
	struct vouch_pg_bytes list = { 0 };

	if (is_there) {
		list.left = vouch__pg_take_number(in, 4) * size;
		list.at = vouch__pg_take(in, list.left);
	}
	return list;
}

static enum vouch_error_code commit_read(struct search *it,
					 const struct vouch_pg_record *record,
					 struct vouch_error *error)
{
	struct vouch_branch_log *log = it->branch->log;
	struct vouch_pg_bytes in = it->decoded.main, subtransactions;
	const uint8_t *time = vouch__pg_take(&in, 8);
	const uint32_t parts =
		record->info & HAS_PARTS ? vouch__pg_take_number(&in, 4) : 0;
	struct vouch_pg_commit commit = { .xid = it->decoded.xid };
	char text[VOUCH_COMMIT_TIME_SIZE];

	(void)vouch__pg_take(&in, parts & PART_DATABASE ? 8 : 0);
	subtransactions = list_take(&in, parts & PART_SUBTRANSACTIONS, 4);
	if (parts & PART_PREPARED) {
		(void)list_take(&in, parts & PART_FILES, 12);
		(void)list_take(&in, parts & PART_STATISTICS,
				log->wal.major->number < 18 ? 12 : 16);
		(void)list_take(&in, parts & PART_INVALIDATIONS, 16);
		commit.xid = vouch__pg_take_number(&in, 4);
		it->has_prepared = 1;
	}
	if (!time || in.is_short)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"could not decode a commit record in "
					"the WAL");
	commit.top_xid = commit.xid;
	commit.at_us = (int64_t)vouch__pg_u64(time);
	if (it->branch->commits++ == 0 || is_older(commit.xid, it->oldest_xid))
		it->oldest_xid = commit.xid;
	vouch__pg_commit_time(commit.at_us, text);
	vouch__pg_times_widen(&it->branch->times, text);
	while (commit_add(log, &commit)) {
		if (subtransactions.left == 0)
			return VOUCH_OK;
		commit.xid = vouch__pg_take_number(&subtransactions, 4);
	}
	return VOUCH_NO_MEMORY(error);
}

/* Returns true if this record shows that all the transactions began after
 * it. */
static int is_before_all(const struct search *it,
			 const struct vouch_pg_record *record)
{
	if (it->branch->commits == 0)
		return 1;
	if (record->manager == VOUCH_PG_RMGR_XLOG)
		return record->info == VOUCH_PG_XLOG_SHUTDOWN &&
		       !it->has_prepared;
	return record->manager == VOUCH_PG_RMGR_STANDBY &&
	       record->info == RUNNING_TRANSACTIONS &&
	       !is_older(it->oldest_xid,
			 vouch__pg_number_at(it->decoded.main, NEXT_XID_AT, 4));
}

static int xid_compare(const void *one, const void *other)
{
	const struct vouch_pg_commit *a = one, *b = other;

	return (a->xid > b->xid) - (a->xid < b->xid);
}

const struct vouch_pg_commit *
vouch__pg_commit_find(const struct vouch_branch_log *log, uint32_t xid)
{
	const struct vouch_pg_commit key = { .xid = xid };

	return log->count > 0 ? bsearch(&key, log->commits, log->count,
					sizeof(key), xid_compare)
			      : NULL;
}

/* The reader skips forward over a record that was overwritten. A prev-link to
 * such a record would lead in a circle. */
static enum vouch_error_code step_back(struct vouch_pg_wal *wal,
				       struct vouch_pg_record *record,
				       struct vouch_error *error)
{
	const uint64_t from = record->lsn;

	VOUCH_TRY(
		vouch__pg_wal_record(wal, record->previous, 0, record, error));
	if (record->lsn < from)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_MALFORMED,
		"the WAL record at %X/%X has an incorrect prev-link",
		VOUCH_LSN(from));
}

enum vouch_error_code vouch__pg_branch_commits(struct vouch_diverged *branch,
					       uint64_t fork_lsn,
					       struct vouch_error *error)
{
	struct vouch_branch_log *log = branch->log;
	struct search it = { .branch = branch };
	struct vouch_pg_record record = log->last;
	enum vouch_error_code code = VOUCH_OK;

	while (code == VOUCH_OK && !branch->is_whole) {
		log->first = record.lsn;
		code = vouch__pg_decode(&log->wal, &record, &it.decoded, error);
		if (code == VOUCH_OK && record.end <= fork_lsn)
			branch->is_whole = is_before_all(&it, &record);
		else if (code == VOUCH_OK &&
			 vouch__pg_record_is_commit(&record))
			code = commit_read(&it, &record, error);
		if (code == VOUCH_OK && !branch->is_whole)
			code = step_back(&log->wal, &record, error);
	}
	free(it.decoded.content);
	if (log->count > 0)
		qsort(log->commits, log->count, sizeof(*log->commits),
		      xid_compare);
	/* The node has kept no older WAL. */
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}
