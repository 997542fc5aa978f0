/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The WAL identifies a table by the number of its file. No server can be asked
 * for its name: this node's refuses reads (P6-S3), and the primary may never
 * have had the table. So the names are read from the files of pg_database,
 * pg_class and pg_namespace, and from what the WAL has changed there since the
 * last checkpoint. What cannot be read keeps its number.
 */
#include <glob.h>

#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/rejoin/rejoin.h"

enum {
	PG_CLASS = 1259,
	PG_DATABASE = 1262,
	PG_LARGEOBJECT = 2613,
	PG_NAMESPACE = 2615,
	PG_ATTRIBUTE = 1249,
	TOAST_SCHEMA = 99,
	FIRST_USER_OID = 16384,
	/* A row of each of the three begins with its oid and its name. */
	OID_AT = 0,
	NAME_AT = 4,
	SCHEMA_AT = 68, /* of pg_class, as the next */
	FILE_AT = 88,
	HEAD_SIZE = 92,
	PAGE_HEADER = 24,
	ROW_HEADER = 23,
	ITEM_IN_USE = 1,
	ROW_NOT_DELETED = 0x0880, /* its xmax is invalid, or only a lock */
	SAME_PREFIX = 0x20,
	SAME_SUFFIX = 0x40,
	PATH_ROOM = VOUCH_PATH_SIZE + 64,
};

/* One version of a row. Old versions stay: they name what was dropped. */
struct row {
	uint32_t block, item;
	int is_old;
	uint8_t head[HEAD_SIZE];
};

struct catalog {
	uint32_t database, oid, file;
	size_t count;
	struct row *rows;
};

struct catalogs {
	const struct vouch_config *config;
	int major;
	size_t count;
	struct catalog *list;
};

static void row_add(struct catalog *catalog, const struct row *row)
{
	struct row *rows = vouch__pg_list_grow(catalog->rows, catalog->count,
					       sizeof(*rows));

	if (!rows)
		return;
	catalog->rows = rows;
	rows[catalog->count++] = *row;
}

/* The newest row with that number at that offset; an old one if need be. */
static const struct row *row_find(const struct catalog *catalog, size_t offset,
				  uint32_t number)
{
	const struct row *old = NULL;

	for (size_t i = catalog ? catalog->count : 0; i-- > 0;) {
		const struct row *row = &catalog->rows[i];

		if (vouch__pg_u32(row->head + offset) != number)
			continue;
		if (!row->is_old)
			return row;
		old = old ? old : row;
	}
	return old;
}

static void head_fill(struct row *row, size_t from, struct vouch_pg_bytes data)
{
	if (from < HEAD_SIZE && data.left > 0)
		memcpy(row->head + from, data.at,
		       data.left < HEAD_SIZE - from ? data.left
						    : HEAD_SIZE - from);
}

static void page_read(struct catalog *catalog, uint32_t block,
		      const uint8_t *page)
{
	const size_t end = vouch__pg_u16(page + 12);
	struct row row = { .block = block };

	for (size_t at = PAGE_HEADER;
	     at + 4 <= end && end <= VOUCH_PG_PAGE_SIZE; at += 4) {
		const uint32_t item = vouch__pg_u32(page + at);
		const uint32_t offset = item & 0x7fff, length = item >> 17;
		struct vouch_pg_bytes data = { .left = length };

		row.item++;
		if ((item >> 15 & 3) != ITEM_IN_USE || length <= ROW_HEADER ||
		    offset + length > VOUCH_PG_PAGE_SIZE)
			continue;
		data.at = page + offset;
		row.is_old = !(vouch__pg_u16(data.at + 20) & ROW_NOT_DELETED);
		if (!vouch__pg_take(&data, data.at[22]))
			continue;
		head_fill(&row, 0, data);
		row_add(catalog, &row);
	}
}

/* --- the files ----------------------------------------------------------- */

/* A database may be in any tablespace. */
static FILE *file_open(const struct catalogs *all, uint32_t database,
		       const char *name)
{
	const char *pgdata = all->config->pgdata;
	char path[PATH_ROOM];
	glob_t found;
	FILE *file;

	if ((database == 0
		     ? VOUCH_BUILD(path, NULL, "%s/global/%s", pgdata, name)
		     : VOUCH_BUILD(path, NULL, "%s/base/%u/%s", pgdata,
				   database, name)) != VOUCH_OK)
		return NULL;
	file = fopen(path, "re");
	if (!file &&
	    VOUCH_FITS(path, "%s/pg_tblspc/*/PG_%d_*/%u/%s", pgdata, all->major,
		       database, name) &&
	    glob(path, 0, NULL, &found) == 0) {
		file = fopen(found.gl_pathv[0], "re");
		globfree(&found);
	}
	return file;
}

/* pg_filenode.map has the files of the first catalogs: pairs of oid and file,
 * behind a pair that counts them. Gives the other half of the pair that has the
 * number, or the number itself. */
enum half { BY_OID = 0, BY_FILE = 4 };
static uint32_t mapped(const struct catalogs *all, uint32_t database,
		       enum half by, uint32_t number)
{
	FILE *file = file_open(all, database, "pg_filenode.map");
	uint8_t pair[8];
	uint32_t left;

	if (!file)
		return number;
	left = fread(pair, sizeof(pair), 1, file) == 1 ? vouch__pg_u32(pair + 4)
						       : 0;
	while (left-- > 0 && fread(pair, sizeof(pair), 1, file) == 1) {
		if (vouch__pg_u32(pair + by) != number)
			continue;
		number = vouch__pg_u32(pair + BY_FILE - by);
		break;
	}
	(void)fclose(file);
	return number;
}

static struct catalog *catalog_find(const struct catalogs *all,
				    uint32_t database, uint32_t oid)
{
	VOUCH_EACH (catalog, all->list, all->count)
		if (catalog->database == database && catalog->oid == oid)
			return catalog;
	return NULL;
}

static void catalog_load(struct catalogs *all, uint32_t database, uint32_t oid)
{
	struct catalog *catalog = &all->list[all->count];
	uint8_t page[VOUCH_PG_PAGE_SIZE];
	const struct row *row;
	char name[16];
	FILE *file;

	if (catalog_find(all, database, oid))
		return;
	row = row_find(catalog_find(all, database, PG_CLASS), OID_AT, oid);
	all->count++;
	catalog->database = database;
	catalog->oid = oid;
	catalog->file = row ? vouch__pg_u32(row->head + FILE_AT)
			    : mapped(all, database, BY_OID, oid);
	VOUCH_PRINT(name, "%u", catalog->file);
	file = file_open(all, database, name);
	if (!file)
		return;
	for (uint32_t at = 0; fread(page, sizeof(page), 1, file) == 1; at++)
		page_read(catalog, at, page);
	(void)fclose(file);
}

/* --- what the files may not have yet ------------------------------------- */

static void image_read(struct catalog *catalog,
		       const struct vouch_pg_block *block)
{
	uint8_t page[VOUCH_PG_PAGE_SIZE] = { 0 };
	const size_t size = block->image.left, rest = size - block->hole_at;

	if (size == 0 || size > sizeof(page) || block->hole_at > size ||
	    block->compression != VOUCH_PG_UNCOMPRESSED)
		return;
	memcpy(page, block->image.at, block->hole_at);
	memcpy(page + sizeof(page) - rest, block->image.at + block->hole_at,
	       rest);
	page_read(catalog, block->number, page);
}

/* An update leaves out the beginning and the end that stay the same. Columns
 * of fixed size keep their offsets, so the rest is laid over the old row. */
static int old_row_take(const struct catalog *catalog,
			const struct vouch_pg_decoded *decoded, struct row *row)
{
	const uint32_t item = vouch__pg_number_at(decoded->main, 4, 2);

	for (size_t i = catalog->count; i-- > 0;) {
		if (catalog->rows[i].block != row->block ||
		    catalog->rows[i].item != item)
			continue;
		memcpy(row->head, catalog->rows[i].head, HEAD_SIZE);
		return 1;
	}
	return 0;
}

static void change_read(struct catalog *catalog, int operation,
			const struct vouch_pg_decoded *decoded)
{
	const int is_update = operation == VOUCH_PG_HEAP_UPDATE ||
			      operation == VOUCH_PG_HEAP_HOT_UPDATE;
	const uint32_t same =
		is_update ? vouch__pg_number_at(decoded->main, 7, 1) &
				    (SAME_PREFIX | SAME_SUFFIX)
			  : 0;
	struct vouch_pg_bytes data = decoded->blocks[0].data;
	struct row row = { .block = decoded->blocks[0].number };
	uint32_t prefix, header;

	if ((!is_update && operation != VOUCH_PG_HEAP_INSERT) ||
	    (same && !old_row_take(catalog, decoded, &row)))
		return;
	row.item = vouch__pg_number_at(decoded->main, is_update ? 12 : 0, 2);
	prefix = same & SAME_PREFIX ? vouch__pg_take_number(&data, 2) : 0;
	(void)vouch__pg_take(&data, same & SAME_SUFFIX ? 6 : 4);
	header = vouch__pg_take_number(&data, 1);
	if (header < ROW_HEADER || !vouch__pg_take(&data, header - ROW_HEADER))
		return;
	head_fill(&row, prefix, data);
	row_add(catalog, &row);
}

static enum vouch_error_code
record_visit(void *data, const struct vouch_pg_record *record,
	     const struct vouch_pg_decoded *decoded, struct vouch_error *error)
{
	const struct catalogs *all = data;

	(void)error;
	for (size_t id = 0; id < VOUCH_PG_BLOCKS_MAX; id++) {
		const struct vouch_pg_block *block = &decoded->blocks[id];

		for (size_t i = 0; block->has_rows && i < all->count; i++) {
			struct catalog *catalog = &all->list[i];

			if (catalog->file != block->file ||
			    catalog->database != block->database)
				continue;
			image_read(catalog, block);
			if (id == 0 && record->manager == VOUCH_PG_RMGR_HEAP)
				change_read(catalog,
					    record->info & VOUCH_PG_OPERATION,
					    decoded);
		}
	}
	return VOUCH_OK;
}

/* A checkpoint's record begins with the place from which a server replays. */
static void log_read(struct catalogs *all, struct vouch_branch_log *log)
{
	struct vouch_pg_decoded decoded = { 0 };
	struct vouch_pg_record checkpoint;
	uint64_t from = log->first;

	if (vouch__pg_wal_record(&log->wal, log->control.checkpoint, 0,
				 &checkpoint, NULL) == VOUCH_OK &&
	    vouch__pg_decode(&log->wal, &checkpoint, &decoded, NULL) ==
		    VOUCH_OK &&
	    decoded.main.left >= 8 && vouch__pg_u64(decoded.main.at) < from)
		from = vouch__pg_u64(decoded.main.at);
	free(decoded.content);
	/* A table whose name is in unreadable WAL keeps its number. */
	(void)!vouch__pg_decode_each(&log->wal, from, log->last.end,
				     record_visit, all, NULL);
}

/* --- the names ----------------------------------------------------------- */

static void name_set(char name[VOUCH_NAME_SIZE], const struct row *row,
		     const char *kind, uint32_t number)
{
	if (row)
		(void)snprintf(name, VOUCH_NAME_SIZE, "%.63s",
			       (const char *)row->head + NAME_AT);
	else if (number != 0)
		(void)snprintf(name, VOUCH_NAME_SIZE, "%s %u", kind, number);
}

static void table_name(const struct catalogs *all,
		       struct vouch_diverged *branch,
		       struct vouch_branch_table *table)
{
	const uint32_t database = table->database_id;
	const struct catalog *classes = catalog_find(all, database, PG_CLASS);
	const struct row *row = row_find(classes, FILE_AT, table->file_id);
	const uint32_t oid =
		row ? vouch__pg_u32(row->head + OID_AT)
		    : mapped(all, database, BY_FILE, table->file_id);
	uint32_t schema;

	/* A table's first file has the number of the table itself. */
	if (!row)
		row = row_find(classes, OID_AT, oid);
	schema = row ? vouch__pg_u32(row->head + SCHEMA_AT) : 0;
	name_set(table->name, row, "file", table->file_id);
	name_set(table->schema,
		 row_find(catalog_find(all, database, PG_NAMESPACE), OID_AT,
			  schema),
		 "schema", schema);
	name_set(table->database,
		 row_find(catalog_find(all, 0, PG_DATABASE), OID_AT, database),
		 "database", database);
	table->is_internal = schema == TOAST_SCHEMA ||
			     (oid < FIRST_USER_OID && oid != PG_LARGEOBJECT);
	if (oid == PG_CLASS || oid == PG_ATTRIBUTE)
		branch->changes_definitions = 1;
}

void vouch__pg_branch_names(const struct vouch_config *config,
			    struct vouch_diverged *branch)
{
	struct catalogs all = {
		.config = config,
		.major = branch->log->wal.major->number,
		.list = calloc(2 * branch->table_count + 1, sizeof(*all.list)),
	};

	for (size_t i = 0; all.list && i < branch->table_count; i++) {
		catalog_load(&all, 0, PG_DATABASE);
		catalog_load(&all, branch->tables[i].database_id, PG_CLASS);
		catalog_load(&all, branch->tables[i].database_id, PG_NAMESPACE);
	}
	log_read(&all, branch->log);
	for (size_t i = 0; i < branch->table_count; i++)
		table_name(&all, branch, &branch->tables[i]);
	for (size_t i = 0; i < all.count; i++)
		free(all.list[i].rows);
	free(all.list);
}
