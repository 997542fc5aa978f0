/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the pages of the shared catalogs, and finds out which of
 * their tuples are visible. */
#include <fcntl.h>

#include "engines/postgresql/unopened/catalogs.h"

enum { PAGE_HEADER = 24, AT_LOWER = 12, ITEM_NORMAL = 1, FIRST_NORMAL_XID = 3 };
enum status { IN_PROGRESS, COMMITTED, ABORTED, SUB_COMMITTED, UNREADABLE };

struct vouch_pg_page *vouch__pg_page_of(struct vouch_pg_catalogs *copy,
					uint32_t catalog, uint32_t number)
{
	struct vouch_pg_page *page;

	for (uint32_t i = 0; i < copy->head.page_count; i++)
		if (copy->pages[i].catalog == catalog &&
		    copy->pages[i].number == number)
			return &copy->pages[i];
	page = reallocarray(copy->pages, copy->head.page_count + 1,
			    sizeof(*page));
	if (!page)
		return NULL;
	copy->pages = page;
	page += copy->head.page_count++;
	memset(page, 0, sizeof(*page));
	page->catalog = catalog;
	page->number = number;
	return page;
}

struct vouch_pg_bytes vouch__pg_tuple_of(const struct vouch_pg_page *page,
					 uint32_t item)
{
	struct vouch_pg_item it = { 0, 0 };

	if (item - 1 < VOUCH_COUNT(page->items))
		it = page->items[item - 1];
	if (it.length < VOUCH_PG_TUPLE_HEADER ||
	    (size_t)it.at + it.length > sizeof(page->tuples))
		return (struct vouch_pg_bytes){ 0 };
	return (struct vouch_pg_bytes){ page->tuples + it.at, it.length, 0 };
}

static int tuple_append(struct vouch_pg_page *page, uint32_t item,
			struct vouch_pg_bytes tuple)
{
	if (item - 1 >= VOUCH_COUNT(page->items) ||
	    tuple.left < VOUCH_PG_TUPLE_HEADER ||
	    page->used + tuple.left > sizeof(page->tuples))
		return 0;
	page->items[item - 1] = (struct vouch_pg_item){ (uint16_t)page->used,
							(uint16_t)tuple.left };
	memcpy(page->tuples + page->used, tuple.at, tuple.left);
	page->used += (uint32_t)tuple.left;
	return 1;
}

static void page_clear(struct vouch_pg_page *page)
{
	memset(page->items, 0, sizeof(page->items));
	page->used = 0;
}

/* Drops the tuples whose deletion has committed, as pruning would. */
int vouch__pg_tuple_put(struct vouch_pg_page *page, uint32_t item,
			struct vouch_pg_bytes tuple)
{
	VOUCH_LOCAL(struct vouch_pg_page, before);

	*before = *page;
	page_clear(page);
	for (uint32_t i = 1; i <= VOUCH_COUNT(page->items); i++) {
		const struct vouch_pg_bytes old = vouch__pg_tuple_of(before, i);
		const uint32_t flags =
			vouch__pg_number_at(old, VOUCH_PG_AT_INFOMASK, 2) &
			(VOUCH_PG_XMAX_COMMITTED | VOUCH_PG_XMAX_LOCK_ONLY);

		if (old.at && i != item && flags != VOUCH_PG_XMAX_COMMITTED &&
		    !tuple_append(page, i, old))
			return 0;
	}
	return tuple_append(page, item, tuple);
}

void vouch__pg_page_set(struct vouch_pg_page *page,
			const uint8_t image[VOUCH_PG_PAGE_SIZE])
{
	const uint32_t lower = vouch__pg_u16(image + AT_LOWER);

	page_clear(page);
	page->lsn =
		(uint64_t)vouch__pg_u32(image) << 32 | vouch__pg_u32(image + 4);
	page->is_damaged = lower > VOUCH_PG_PAGE_SIZE;
	for (uint32_t i = 0;
	     !page->is_damaged && PAGE_HEADER + 4 * (i + 1) <= lower; i++) {
		const uint32_t id = vouch__pg_u32(image + PAGE_HEADER + 4 * i);
		const uint32_t at = id & 0x7fff, length = id >> 17;

		if ((id >> 15 & 3) == ITEM_NORMAL)
			page->is_damaged =
				at < lower ||
				at + length > VOUCH_PG_PAGE_SIZE ||
				!tuple_append(page, i + 1,
					      (struct vouch_pg_bytes){
						      image + at, length, 0 });
	}
}

/* --- Transactions --- */

static int file_open(const struct vouch_config *config, const char *name)
{
	char path[2 * VOUCH_PATH_SIZE];

	errno = ENAMETOOLONG;
	return VOUCH_FITS(path, "%s/%s", config->pgdata, name)
		       ? open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC)
		       : -1;
}

static enum status status_read(const struct vouch_config *config, uint32_t xid)
{
	enum { PER_FILE = 1 << 20, PER_BYTE = 4 };
	char name[32];
	uint8_t byte;
	VOUCH_OWNED_FD(fd) = -1;

	if (xid < FIRST_NORMAL_XID)
		return xid == 0 ? ABORTED : COMMITTED;
	VOUCH_PRINT(name, "pg_xact/%04X", xid / PER_FILE);
	fd = file_open(config, name);
	if (fd < 0 || pread(fd, &byte, 1, xid % PER_FILE / PER_BYTE) != 1)
		return UNREADABLE;
	return byte >> 2 * (xid % PER_BYTE) & 3;
}

int vouch__pg_is_undecided(const struct vouch_config *config, uint32_t xid)
{
	const enum status status = status_read(config, xid);

	return status == IN_PROGRESS || status == SUB_COMMITTED;
}

static const struct vouch_pg_writer *
writer_find(const struct vouch_pg_catalogs *copy, uint32_t xid)
{
	for (uint32_t i = 0; i < copy->head.writer_count; i++)
		if (copy->writers[i].xid == xid)
			return &copy->writers[i];
	return NULL;
}

int vouch__pg_writer_add(struct vouch_pg_catalogs *copy, uint32_t xid)
{
	struct vouch_pg_writer *more;

	if (xid < FIRST_NORMAL_XID || writer_find(copy, xid))
		return 1;
	more = reallocarray(copy->writers, copy->head.writer_count + 1,
			    sizeof(*more));
	if (!more)
		return 0;
	copy->writers = more;
	more[copy->head.writer_count++] = (struct vouch_pg_writer){ xid, 0 };
	return 1;
}

/* The replay may have passed the commit of a transaction that is no writer. */
static enum vouch_answer has_committed(const struct vouch_config *config,
				       const struct vouch_pg_catalogs *copy,
				       uint32_t xid)
{
	const struct vouch_pg_writer *writer = writer_find(copy, xid);
	enum status status;

	if (writer)
		return writer->has_committed ? VOUCH_YES : VOUCH_NO;
	status = status_read(config, xid);
	if (status == COMMITTED)
		return VOUCH_YES;
	return status == ABORTED ? VOUCH_NO : VOUCH_UNKNOWN;
}

enum vouch_answer
vouch__pg_tuple_is_visible(const struct vouch_config *config,
			   const struct vouch_pg_catalogs *copy,
			   struct vouch_pg_bytes tuple)
{
	const uint32_t flags = vouch__pg_u16(tuple.at + VOUCH_PG_AT_INFOMASK);
	enum vouch_answer inserted = VOUCH_NO, deleted = VOUCH_UNKNOWN;

	if (flags & VOUCH_PG_XMIN_COMMITTED)
		inserted = VOUCH_YES;
	else if (!(flags & VOUCH_PG_XMIN_INVALID))
		inserted = has_committed(config, copy, vouch__pg_u32(tuple.at));
	if (flags & (VOUCH_PG_XMAX_INVALID | VOUCH_PG_XMAX_LOCK_ONLY))
		deleted = VOUCH_NO;
	else if (flags & VOUCH_PG_XMAX_COMMITTED)
		deleted = VOUCH_YES;
	else if (!(flags & VOUCH_PG_XMAX_IS_MULTI))
		deleted = has_committed(
			config, copy,
			vouch__pg_u32(tuple.at + VOUCH_PG_AT_XMAX));
	if (inserted == VOUCH_NO || deleted == VOUCH_YES)
		return VOUCH_NO;
	return deleted == VOUCH_NO ? inserted : VOUCH_UNKNOWN;
}

/* --- Files --- */

/* A transaction may have written a tuple before the redo point, and may commit
 * after it. */
static int writers_add(const struct vouch_config *config,
		       struct vouch_pg_catalogs *copy,
		       const struct vouch_pg_page *page)
{
	for (uint32_t i = 1; i <= VOUCH_COUNT(page->items); i++) {
		const struct vouch_pg_bytes tuple = vouch__pg_tuple_of(page, i);

		for (size_t at = 0; at <= VOUCH_PG_AT_XMAX; at += 4) {
			const uint32_t xid = vouch__pg_number_at(tuple, at, 4);

			if (vouch__pg_is_undecided(config, xid) &&
			    !vouch__pg_writer_add(copy, xid))
				return 0;
		}
	}
	return 1;
}

static enum vouch_error_code catalog_read(const struct vouch_config *config,
					  uint32_t catalog,
					  struct vouch_pg_catalogs *copy,
					  struct vouch_error *error)
{
	uint8_t image[VOUCH_PG_PAGE_SIZE];
	VOUCH_OWNED_FD(fd) = -1;
	uint32_t number = 0;
	ssize_t got = -1;
	char name[32];

	VOUCH_PRINT(name, "global/%u", copy->head.files[catalog]);
	fd = file_open(config, name);
	while (fd >= 0 &&
	       (got = read(fd, image, sizeof(image))) == sizeof(image)) {
		struct vouch_pg_page *page =
			vouch__pg_page_of(copy, catalog, number++);

		if (!page)
			return VOUCH_NO_MEMORY(error);
		vouch__pg_page_set(page, image);
		if (!writers_add(config, copy, page))
			return VOUCH_NO_MEMORY(error);
	}
	if (got < 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read %s: %m", name);
	return VOUCH_OK;
}

int vouch__pg_catalogs_map(struct vouch_pg_bytes map,
			   uint32_t files[VOUCH_PG_CATALOGS])
{
	static const uint32_t oids[VOUCH_PG_CATALOGS] = { 1262, 2964, 2966 };
	enum { MAGIC = 0x592717 };
	uint32_t count, found = 0;

	if (vouch__pg_take_number(&map, 4) != MAGIC)
		return 0;
	count = vouch__pg_take_number(&map, 4);
	while (count-- > 0 && !map.is_short) {
		const uint32_t oid = vouch__pg_take_number(&map, 4);
		const uint32_t file = vouch__pg_take_number(&map, 4);

		for (size_t i = 0; i < VOUCH_PG_CATALOGS; i++) {
			if (oid != oids[i])
				continue;
			files[i] = file;
			found++;
		}
	}
	return !map.is_short && found == VOUCH_PG_CATALOGS;
}

enum vouch_error_code vouch__pg_catalogs_read(const struct vouch_config *config,
					      uint64_t redo,
					      struct vouch_pg_catalogs *copy,
					      struct vouch_error *error)
{
	uint8_t bytes[1024];
	struct vouch_pg_bytes map = { .at = bytes };

	vouch__pg_catalogs_release(copy);
	VOUCH_TRY(vouch__pg_file_read(config, "global/pg_filenode.map", bytes,
				      sizeof(bytes), &map.left, error));
	if (!vouch__pg_catalogs_map(map, copy->head.files))
		return vouch__error_set(error, VOUCH_E_CORRUPT,
					"global/pg_filenode.map is invalid");
	for (uint32_t i = 0; i < VOUCH_PG_CATALOGS; i++)
		VOUCH_TRY(catalog_read(config, i, copy, error));
	copy->head.end = redo;
	return VOUCH_OK;
}

void vouch__pg_catalogs_release(struct vouch_pg_catalogs *copy)
{
	free(copy->pages);
	free(copy->writers);
	*copy = (struct vouch_pg_catalogs){ .head.run = copy->head.run };
}
