/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the files and directories that the WAL creates or removes
 * after the redo point. */
#include "engines/postgresql/complete/gaps.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

enum {
	RMGR_STORAGE = 2,
	RMGR_CLOG = 3,
	RMGR_DATABASE = 4,
	RMGR_MULTIXACT = 6,
	XLOG_PARAMETERS = 0x60,
	STORAGE_CREATE = 0x10,
	CLOG_TRUNCATE = 0x10,
	MULTIXACT_TRUNCATE = 0x30,
	MAIN_FORK = 0,
	INIT_FORK = 3,
	GLOBAL_SPACE = 1664,
	RECORDS_PER_CHECK = 4096, /* of the deadline */
};

struct walk {
	struct vouch_pg_search *search;
	struct vouch_pg_locator *excused;
	size_t count;
	int has_truncation;
};

static enum vouch_error_code excuse(struct walk *it, struct vouch_pg_locator of)
{
	struct vouch_pg_locator *more =
		vouch__pg_list_grow(it->excused, it->count, sizeof(*more));

	if (!more)
		return VOUCH_NO_MEMORY(it->search->error);
	it->excused = more;
	more[it->count++] = of;
	return VOUCH_OK;
}

static struct vouch_pg_locator locator_take(struct vouch_pg_bytes *in)
{
	struct vouch_pg_locator of;

	of.space = vouch__pg_take_number(in, 4);
	of.database = vouch__pg_take_number(in, 4);
	of.file = vouch__pg_take_number(in, 4);
	if (of.space == GLOBAL_SPACE)
		of.space = 0;
	return of;
}

static void list_skip(struct vouch_pg_bytes *in, uint32_t exists, size_t size)
{
	if (exists)
		(void)vouch__pg_take(in, size * vouch__pg_take_number(in, 4));
}

/* A commit and an abort both list the files that they remove. A transaction
 * that this WAL prepares or ends needs no state file. */
static enum vouch_error_code transaction_read(struct walk *it, uint8_t info,
					      struct vouch_pg_bytes in)
{
	enum { HAS_INFO = 0x80, DATABASE = 1, SUBTRANSACTIONS = 2, FILES = 4 };
	enum { INVALIDATIONS = 8, TWO_PHASE = 0x10, STATISTICS = 0x100 };
	enum { PREPARE = 0x10, ABORT_PREPARED = 0x40, AT_PREPARED_XID = 8 };
	struct vouch_pg_locator state = { VOUCH_PG_TWO_PHASE_SPACE, 0,
					  vouch__pg_number_at(
						  in, AT_PREPARED_XID, 4) };
	uint32_t parts, count;

	if ((info & VOUCH_PG_OPERATION) == PREPARE)
		return excuse(it, state);
	if (!(info & HAS_INFO) || (info & VOUCH_PG_OPERATION) > ABORT_PREPARED)
		return VOUCH_OK;
	(void)vouch__pg_take(&in, sizeof(int64_t));
	parts = vouch__pg_take_number(&in, 4);
	(void)vouch__pg_take(&in, parts & DATABASE ? 8 : 0);
	list_skip(&in, parts & SUBTRANSACTIONS, 4);
	count = parts & FILES ? vouch__pg_take_number(&in, 4) : 0;
	while (count-- > 0 && !in.is_short)
		VOUCH_TRY(excuse(it, locator_take(&in)));
	list_skip(&in, parts & STATISTICS,
		  it->search->control.major->number >= 18 ? 16 : 12);
	list_skip(&in, parts & INVALIDATIONS, 16);
	state.file = vouch__pg_take_number(&in, 4);
	return parts & TWO_PHASE ? excuse(it, state) : VOUCH_OK;
}

static enum vouch_error_code database_read(struct walk *it,
					   const struct vouch_pg_record *head,
					   struct vouch_pg_bytes in)
{
	const int drop = it->search->control.major->number >= 15 ? 0x20 : 0x10;
	struct vouch_pg_locator of = { 0, vouch__pg_take_number(&in, 4), 0 };
	uint32_t count = head->info == drop ? vouch__pg_take_number(&in, 4)
					    : head->end > it->search->replayed;

	while (count-- > 0 && !in.is_short) {
		of.space = vouch__pg_take_number(&in, 4);
		VOUCH_TRY(excuse(it, of));
	}
	return VOUCH_OK;
}

static enum vouch_error_code creation_read(struct walk *it,
					   const struct vouch_pg_record *head,
					   struct vouch_pg_bytes in)
{
	const struct vouch_pg_locator of = locator_take(&in);
	const uint32_t fork = vouch__pg_take_number(&in, 4);

	if (fork != MAIN_FORK && fork != INIT_FORK)
		return VOUCH_OK;
	if (head->end > it->search->replayed)
		return excuse(it, of);
	return of.space >= VOUCH_PG_FIRST_USER_OID
		       ? vouch__pg_file_expect(it->search, of,
					       fork == INIT_FORK ? "_init" : "")
		       : VOUCH_OK;
}

static enum vouch_error_code record_read(struct walk *it,
					 struct vouch_pg_wal *wal,
					 const struct vouch_pg_record *head,
					 struct vouch_pg_decoded *record)
{
	const int creates =
		head->manager == RMGR_STORAGE && head->info == STORAGE_CREATE;

	it->has_truncation |=
		(head->manager == RMGR_CLOG && head->info == CLOG_TRUNCATE) ||
		(head->manager == RMGR_MULTIXACT &&
		 head->info == MULTIXACT_TRUNCATE);
	/* That may turn track_commit_timestamp on or off. */
	if (head->manager == VOUCH_PG_RMGR_XLOG &&
	    head->info == XLOG_PARAMETERS)
		return excuse(it, (struct vouch_pg_locator){
					  VOUCH_PG_COMMIT_TS_SPACE, 0, 0 });
	if (!creates && head->manager != RMGR_DATABASE &&
	    head->manager != VOUCH_PG_RMGR_TRANSACTION)
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_decode(wal, head, record, it->search->error));
	if (creates)
		return creation_read(it, head, record->main);
	return head->manager == RMGR_DATABASE
		       ? database_read(it, head, record->main)
		       : transaction_read(it, head->info, record->main);
}

static enum vouch_error_code records_read(struct walk *it,
					  struct vouch_pg_decoded *record)
{
	const struct vouch_pg_search *search = it->search;
	const struct vouch_pg_control *control = &search->control;
	struct vouch_pg_record head = { .end = control->redo }, next;
	VOUCH_LOCAL(struct vouch_directory, directory);
	VOUCH_PG_WAL(wal);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_directory_glance(search->config, search->replayed,
					     directory, search->error));
	VOUCH_TRY(vouch__pg_wal_open(search->config, control,
				     directory->timeline, &wal, search->error));
	for (uint64_t count = 1;
	     (code = vouch__pg_wal_record(&wal, head.end, head.lsn, &next,
					  search->error)) == VOUCH_OK;
	     count++) {
		head = next;
		VOUCH_TRY(record_read(it, &wal, &head, record));
		if (count % RECORDS_PER_CHECK == 0 &&
		    vouch__deadline_left_ms(search->deadline) == 0)
			return vouch__error_set(search->error, VOUCH_E_TIMEOUT,
						"timed out while reading the "
						"WAL at %X/%X",
						VOUCH_LSN(head.end));
	}
	if (code != VOUCH_E_NOT_FOUND)
		return code;
	/* A restartpoint may have removed the segment meanwhile. */
	if (head.lsn == 0 || head.end < directory->log_end)
		return vouch__error_set(search->error, VOUCH_E_CONFLICT,
					"pg_wal lacks the WAL record at %X/%X",
					VOUCH_LSN(head.end));
	return VOUCH_OK;
}

static int locators_compare(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct vouch_pg_locator));
}

static int is_excused(const struct walk *it, struct vouch_pg_locator of)
{
	return it->count > 0 && bsearch(&of, it->excused, it->count, sizeof(of),
					locators_compare);
}

enum vouch_error_code vouch__pg_gaps_replay(struct vouch_pg_search *search)
{
	struct walk it = { .search = search };
	struct vouch_pg_decoded record = { 0 };
	const enum vouch_error_code code = records_read(&it, &record);
	size_t kept = 0;

	if (it.count > 0)
		qsort(it.excused, it.count, sizeof(*it.excused),
		      locators_compare);
	VOUCH_EACH (gap, search->gaps, search->gap_count) {
		const struct vouch_pg_locator directory = { gap->of.space,
							    gap->of.database,
							    0 };

		if (!(gap->may_be_truncated && it.has_truncation) &&
		    !is_excused(&it, gap->of) && !is_excused(&it, directory))
			search->gaps[kept++] = *gap;
	}
	search->gap_count = kept;
	free(record.content);
	free(it.excused);
	return code;
}
