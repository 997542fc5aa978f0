/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file replays WAL records on the copy of the shared catalogs. */
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/unopened/decompress.h"
#include "engines/postgresql/wal/wal.h"

enum {
	RMGR_RELMAP = 7,
	GLOBAL_TABLESPACE = 1664,
	INITIALIZES_PAGE = 0x80,
	XMAX_FLAGS = VOUCH_PG_XMAX_LOCK_ONLY | VOUCH_PG_XMAX_COMMITTED |
		     VOUCH_PG_XMAX_INVALID | VOUCH_PG_XMAX_IS_MULTI,
	RECORDS_PER_CHECK = 4096,
};

/* The main data of a deletion is the beginning of that of an update. */
enum { AT_OLD_ITEM = 4, AT_OLD_BITS = 6, AT_FLAGS = 7, AT_NEW_ITEM = 12 };
enum { BIT_IS_MULTI = 0x01, FLAG_PREFIX = 0x20, FLAG_SUFFIX = 0x40 };

static void xmax_set(uint8_t *tuple, uint32_t xmax, uint16_t flags)
{
	flags |= vouch__pg_u16(tuple + VOUCH_PG_AT_INFOMASK) &
		 (uint16_t)~XMAX_FLAGS;
	memcpy(tuple + VOUCH_PG_AT_XMAX, &xmax, sizeof(xmax));
	memcpy(tuple + VOUCH_PG_AT_INFOMASK, &flags, sizeof(flags));
}

static uint8_t *tuple_at(struct vouch_pg_page *page, uint32_t item)
{
	return vouch__pg_tuple_of(page, item).at
		       ? page->tuples + page->items[item - 1].at
		       : NULL;
}

static int tuple_delete(struct vouch_pg_page *page, struct vouch_pg_bytes data)
{
	uint8_t *tuple =
		tuple_at(page, vouch__pg_number_at(data, AT_OLD_ITEM, 2));

	if (tuple)
		xmax_set(tuple, vouch__pg_number_at(data, 0, 4),
			 vouch__pg_number_at(data, AT_OLD_BITS, 1) &
					 BIT_IS_MULTI
				 ? VOUCH_PG_XMAX_IS_MULTI
				 : 0);
	return tuple != NULL;
}

/* An update within one page omits what the new tuple's data has in common with
 * the old tuple's data, at both ends. */
static int tuple_insert(struct vouch_pg_page *page, int is_update,
			const struct vouch_pg_decoded *record)
{
	enum { OMITTED = 18 }; /* bytes of the header that WAL does not have */
	const uint32_t flags =
		is_update ? vouch__pg_number_at(record->main, AT_FLAGS, 1) : 0;
	const uint32_t item = vouch__pg_number_at(
		record->main, is_update ? AT_NEW_ITEM : 0, 2);
	struct vouch_pg_bytes old = vouch__pg_tuple_of(
		page, vouch__pg_number_at(record->main, AT_OLD_ITEM, 2));
	struct vouch_pg_bytes in = record->blocks[0].data;
	const size_t prefix =
		flags & FLAG_PREFIX ? vouch__pg_take_number(&in, 2) : 0;
	const size_t suffix =
		flags & FLAG_SUFFIX ? vouch__pg_take_number(&in, 2) : 0;
	const size_t header =
		vouch__pg_number_at(in, VOUCH_PG_AT_DATA_OFFSET - OMITTED, 1);
	const size_t length = OMITTED + in.left + prefix + suffix;
	uint8_t tuple[VOUCH_PG_PAGE_SIZE] = { 0 };

	(void)vouch__pg_take(
		&old, vouch__pg_number_at(old, VOUCH_PG_AT_DATA_OFFSET, 1));
	if (header < VOUCH_PG_TUPLE_HEADER || header > OMITTED + in.left ||
	    length > sizeof(tuple) || prefix + suffix > old.left)
		return 0;
	memcpy(tuple, &record->xid, sizeof(record->xid));
	memcpy(tuple + OMITTED, in.at, in.left);
	if (prefix + suffix > 0) {
		memmove(tuple + header + prefix, tuple + header,
			OMITTED + in.left - header);
		memcpy(tuple + header, old.at, prefix);
		memcpy(tuple + length - suffix, old.at + old.left - suffix,
		       suffix);
	}
	xmax_set(tuple, 0, VOUCH_PG_XMAX_INVALID);
	return vouch__pg_tuple_put(page, item,
				   (struct vouch_pg_bytes){ tuple, length, 0 });
}

/* An update has the new tuple in block 0. The old tuple is in block 1, unless
 * both are on one page. */
static int heap_replay(struct vouch_pg_page *page, int operation, size_t id,
		       const struct vouch_pg_decoded *record)
{
	if (operation == VOUCH_PG_HEAP_INSERT)
		return tuple_insert(page, 0, record);
	if (operation == VOUCH_PG_HEAP_DELETE)
		return tuple_delete(page, record->main);
	if (operation != VOUCH_PG_HEAP_UPDATE &&
	    operation != VOUCH_PG_HEAP_HOT_UPDATE)
		return 1;
	if (id == 0 && !tuple_insert(page, 1, record))
		return 0;
	return (id == 0 && record->blocks[1].has_rows) ||
	       tuple_delete(page, record->main);
}

static enum vouch_error_code page_replay(struct vouch_pg_page *page, size_t id,
					 const struct vouch_pg_record *head,
					 const struct vouch_pg_decoded *record,
					 struct vouch_error *error)
{
	const int operation = head->info & VOUCH_PG_OPERATION;
	const int is_heap = head->manager == VOUCH_PG_RMGR_HEAP;
	uint8_t image[VOUCH_PG_PAGE_SIZE] = { 0 };

	if (record->blocks[id].image.left > 0) {
		VOUCH_TRY(vouch__pg_image_restore(&record->blocks[id], image,
						  error));
		vouch__pg_page_set(page, image);
		page->lsn = head->end;
		return VOUCH_OK;
	}
	if (is_heap && id == 0 && (head->info & INITIALIZES_PAGE))
		vouch__pg_page_set(page, image);
	if (page->lsn >= head->end)
		return VOUCH_OK;
	if (is_heap ? !heap_replay(page, operation, id, record)
		    : head->manager == VOUCH_PG_RMGR_HEAP2 &&
			      operation == VOUCH_PG_HEAP2_MULTI_INSERT)
		page->is_damaged = 1;
	return VOUCH_OK;
}

/* --- Commits --- */

static void deletions_hint(struct vouch_pg_page *page, uint32_t xid)
{
	for (uint32_t i = 1; i <= VOUCH_COUNT(page->items); i++) {
		uint8_t *tuple = tuple_at(page, i);

		if (tuple && vouch__pg_u32(tuple + VOUCH_PG_AT_XMAX) == xid &&
		    !(vouch__pg_u16(tuple + VOUCH_PG_AT_INFOMASK) & XMAX_FLAGS))
			xmax_set(tuple, xid, VOUCH_PG_XMAX_COMMITTED);
	}
}

static void xid_commit(struct vouch_pg_catalogs *copy, uint32_t xid)
{
	for (uint32_t i = 0; i < copy->head.writer_count; i++) {
		if (copy->writers[i].xid != xid)
			continue;
		copy->writers[i].has_committed = 1;
		for (uint32_t j = 0; j < copy->head.page_count; j++)
			deletions_hint(&copy->pages[j], xid);
	}
}

static void list_skip(struct vouch_pg_bytes *in, uint32_t exists, size_t size)
{
	if (exists)
		(void)vouch__pg_take(in, size * vouch__pg_take_number(in, 4));
}

static void commit_replay(struct vouch_pg_catalogs *copy, int major,
			  const struct vouch_pg_record *head,
			  const struct vouch_pg_decoded *record)
{
	enum {
		HAS_INFO = 0x80,
		DATABASE = 0x01,
		SUBTRANSACTIONS = 0x02,
		FILES = 0x04,
		INVALIDATIONS = 0x08,
		TWO_PHASE = 0x10,
		STATISTICS = 0x100,
	};
	struct vouch_pg_bytes in = record->main;
	uint32_t parts, count;

	(void)vouch__pg_take(&in, sizeof(int64_t));
	parts = head->info & HAS_INFO ? vouch__pg_take_number(&in, 4) : 0;
	(void)vouch__pg_take(&in, parts & DATABASE ? 8 : 0);
	count = parts & SUBTRANSACTIONS ? vouch__pg_take_number(&in, 4) : 0;
	while (count-- > 0 && !in.is_short)
		xid_commit(copy, vouch__pg_take_number(&in, 4));
	list_skip(&in, parts & FILES, 12);
	list_skip(&in, parts & STATISTICS, major >= 18 ? 16 : 12);
	list_skip(&in, parts & INVALIDATIONS, 16);
	xid_commit(copy, parts & TWO_PHASE ? vouch__pg_take_number(&in, 4)
					   : record->xid);
}

/* --- Records --- */

/* VACUUM FULL gives a catalog another file. */
static void map_replay(struct vouch_pg_catalogs *copy, struct vouch_pg_bytes in)
{
	uint32_t files[VOUCH_PG_CATALOGS] = { 0 };
	const uint32_t database = vouch__pg_take_number(&in, 4);

	(void)vouch__pg_take(&in, 8);
	if (database == 0)
		copy->head.is_rewritten =
			!vouch__pg_catalogs_map(in, files) ||
			memcmp(files, copy->head.files, sizeof(files)) != 0;
}

static enum vouch_error_code
record_replay(struct vouch_pg_catalogs *copy, int major,
	      const struct vouch_pg_record *head,
	      const struct vouch_pg_decoded *record, struct vouch_error *error)
{
	if (vouch__pg_record_is_commit(head))
		commit_replay(copy, major, head, record);
	if (head->manager == RMGR_RELMAP)
		map_replay(copy, record->main);
	for (size_t id = 0; id < VOUCH_PG_BLOCKS_MAX; id++) {
		const struct vouch_pg_block *block = &record->blocks[id];

		if (!block->has_rows || block->space != GLOBAL_TABLESPACE)
			continue;
		for (uint32_t i = 0; i < VOUCH_PG_CATALOGS; i++) {
			struct vouch_pg_page *page;

			if (block->file != copy->head.files[i])
				continue;
			page = vouch__pg_page_of(copy, i, block->number);
			if (!page || !vouch__pg_writer_add(copy, record->xid))
				return VOUCH_NO_MEMORY(error);
			VOUCH_TRY(page_replay(page, id, head, record, error));
		}
	}
	return VOUCH_OK;
}

static enum vouch_error_code records_replay(struct vouch_pg_wal *wal,
					    struct vouch_deadline deadline,
					    struct vouch_pg_catalogs *copy,
					    struct vouch_pg_decoded *record,
					    struct vouch_error *error)
{
	struct vouch_pg_record head;

	for (uint64_t count = 1;; count++) {
		const enum vouch_error_code code = vouch__pg_wal_record(
			wal, copy->head.end, copy->head.lsn, &head, error);

		if (code != VOUCH_OK)
			return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
		VOUCH_TRY(vouch__pg_decode(wal, &head, record, error));
		VOUCH_TRY(record_replay(copy, wal->major->number, &head, record,
					error));
		copy->head.lsn = head.lsn;
		copy->head.end = head.end;
		copy->head.timeline = head.timeline;
		if (count % RECORDS_PER_CHECK == 0 &&
		    vouch__deadline_left_ms(deadline) == 0)
			return vouch__error_set(
				error, VOUCH_E_TIMEOUT,
				"vouch is still reading the WAL, and has "
				"reached %X/%X",
				VOUCH_LSN(head.end));
	}
}

enum vouch_error_code
vouch__pg_catalogs_replay(const struct vouch_config *config, uint32_t timeline,
			  struct vouch_deadline deadline,
			  struct vouch_pg_catalogs *copy,
			  struct vouch_error *error)
{
	struct vouch_pg_decoded record = { 0 };
	struct vouch_pg_control control;
	VOUCH_PG_WAL(wal);
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_wal_open(config, &control, timeline, &wal, error));
	if (copy->head.end < control.redo ||
	    vouch__pg_history_at(&wal.history, copy->head.lsn) !=
		    copy->head.timeline)
		VOUCH_TRY(vouch__pg_catalogs_read(config, control.redo, copy,
						  error));
	code = records_replay(&wal, deadline, copy, &record, error);
	free(record.content);
	if (code == VOUCH_OK && copy->head.is_rewritten)
		return vouch__error_set(error, VOUCH_E_CONFLICT,
					"a shared catalog was rewritten while "
					"vouch read it");
	return code;
}
