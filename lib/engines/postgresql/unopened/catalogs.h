/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An in-memory copy of the shared catalogs that hold the spare copy of vouch's
 * records (promotion/promotion.h). Their files are current only up to the redo
 * point, so the copy also replays their WAL records from there on. Replay
 * ignores pruning and freezing, which do not change the visible rows. A page
 * can therefore hold more tuples than the real page.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_UNOPENED_CATALOGS_H
#define VOUCH_ENGINES_POSTGRESQL_UNOPENED_CATALOGS_H

#include "engines/postgresql/wal/reader.h"

enum vouch_pg_catalog {
	VOUCH_PG_DATABASES,	 /* pg_database */
	VOUCH_PG_DB_SETTINGS,	 /* pg_db_role_setting */
	VOUCH_PG_SETTINGS_TOAST, /* the TOAST table of pg_db_role_setting */
	VOUCH_PG_CATALOGS,
};

/* The offsets in a tuple's header, and the flags of its infomask. */
enum {
	VOUCH_PG_AT_XMAX = 4,
	VOUCH_PG_AT_INFOMASK = 20,
	VOUCH_PG_AT_DATA_OFFSET = 22,
	VOUCH_PG_TUPLE_HEADER = 23,
	VOUCH_PG_XMAX_LOCK_ONLY = 0x0080,
	VOUCH_PG_XMIN_COMMITTED = 0x0100,
	VOUCH_PG_XMIN_INVALID = 0x0200,
	VOUCH_PG_XMAX_COMMITTED = 0x0400,
	VOUCH_PG_XMAX_INVALID = 0x0800,
	VOUCH_PG_XMAX_IS_MULTI = 0x1000,
};

struct vouch_pg_page {
	uint32_t catalog, number;
	uint64_t lsn;
	uint32_t is_damaged; /* as after a torn write */
	uint32_t used;
	struct vouch_pg_item {
		uint16_t at, length; /* the length of an unused item is 0 */
	} items[VOUCH_PG_PAGE_SIZE / 24];
	uint8_t tuples[4 * VOUCH_PG_PAGE_SIZE];
};

/* A transaction that has changed a row, and whose outcome pg_xact may lack. */
struct vouch_pg_writer {
	uint32_t xid, has_committed;
};

struct vouch_pg_catalogs {
	struct vouch_pg_catalogs_head {
		uint64_t run; /* identifies the server's run */
		/* The last record that was replayed. */
		uint64_t lsn, end;
		uint32_t timeline;
		uint32_t files[VOUCH_PG_CATALOGS];
		uint32_t page_count, writer_count;
		/* The newest relation map in the WAL names other files. */
		uint64_t is_rewritten;
	} head;
	struct vouch_pg_page *pages;
	struct vouch_pg_writer *writers;
};

/* --- pg_catalog_pages.c --- */

/* Replaces the copy by the files. Replay must then begin at `redo`, which was
 * read before this call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_catalogs_read(const struct vouch_config *config, uint64_t redo,
			struct vouch_pg_catalogs *copy,
			struct vouch_error *error);
/* Returns false if pg_filenode.map does not name all the catalogs' files. */
int vouch__pg_catalogs_map(struct vouch_pg_bytes map,
			   uint32_t files[VOUCH_PG_CATALOGS]);
void vouch__pg_catalogs_release(struct vouch_pg_catalogs *copy);
/* Adds an empty page if there is none. Returns NULL without memory. */
struct vouch_pg_page *vouch__pg_page_of(struct vouch_pg_catalogs *copy,
					uint32_t catalog, uint32_t number);
void vouch__pg_page_set(struct vouch_pg_page *page,
			const uint8_t image[VOUCH_PG_PAGE_SIZE]);
/* Items count from 1. The result is empty if there is no such tuple. */
struct vouch_pg_bytes vouch__pg_tuple_of(const struct vouch_pg_page *page,
					 uint32_t item);
/* Returns false if the page has no room for that item. */
int vouch__pg_tuple_put(struct vouch_pg_page *page, uint32_t item,
			struct vouch_pg_bytes tuple);
/* Returns true if pg_xact on disk has no outcome of that transaction yet. */
int vouch__pg_is_undecided(const struct vouch_config *config, uint32_t xid);
/* Returns false without memory. */
int vouch__pg_writer_add(struct vouch_pg_catalogs *copy, uint32_t xid);
enum vouch_answer
vouch__pg_tuple_is_visible(const struct vouch_config *config,
			   const struct vouch_pg_catalogs *copy,
			   struct vouch_pg_bytes tuple);

/* --- pg_catalog_replay.c --- */

/* Replays the WAL to its end, along the history of that timeline. After
 * VOUCH_E_TIMEOUT, another call continues. After any other error, the copy must
 * be released. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_catalogs_replay(const struct vouch_config *config, uint32_t timeline,
			  struct vouch_deadline deadline,
			  struct vouch_pg_catalogs *copy,
			  struct vouch_error *error);

/* --- pg_catalog_cache.c --- */

/* The copy is cached in a temporary file, so that no WAL is read twice. The
 * copy is empty, and the result false, if that run has no intact cache. */
int vouch__pg_catalogs_load(const struct vouch_config *config, uint64_t run,
			    struct vouch_pg_catalogs *copy);
void vouch__pg_catalogs_save(const struct vouch_config *config,
			     const struct vouch_pg_catalogs *copy);

/* --- pg_catalog_spare.c --- */

/* Finds the value of VOUCH_PG_SPARE_TEXT, which the caller frees. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_catalogs_spare(const struct vouch_config *config,
			 const struct vouch_pg_catalogs *copy, char **text,
			 struct vouch_error *error);

#endif
