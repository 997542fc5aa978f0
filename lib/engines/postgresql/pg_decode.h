/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The parts of one record of the log: the pages that it changes, and its data.
 * The layout is the same in all majors that pg_major.c knows. */
#ifndef VOUCH_PG_DECODE_H
#define VOUCH_PG_DECODE_H

#include "engines/postgresql/pg_wal.h"

enum {
	VOUCH_PG_RMGR_TRANSACTION = 1,
	VOUCH_PG_RMGR_STANDBY = 8,
	VOUCH_PG_RMGR_HEAP2 = 9,
	VOUCH_PG_RMGR_HEAP = 10,
	VOUCH_PG_OPERATION = 0x70, /* the bits of a record's info that say it */
	VOUCH_PG_HEAP_INSERT = 0x00,
	VOUCH_PG_HEAP_DELETE = 0x10,
	VOUCH_PG_HEAP_UPDATE = 0x20,
	VOUCH_PG_HEAP_HOT_UPDATE = 0x40,
	VOUCH_PG_HEAP_CONFIRM = 0x50,
	VOUCH_PG_HEAP2_MULTI_INSERT = 0x50,
	VOUCH_PG_BLOCKS_MAX = 33,
};

/* Bytes that are read from the front. Reading beyond their end gives NULL or 0,
 * and sets is_short. */
struct vouch_pg_bytes {
	const uint8_t *at;
	size_t left;
	int is_short;
};
const uint8_t *vouch__pg_take(struct vouch_pg_bytes *bytes, size_t count);
/* A number of 1 to 4 bytes. */
uint32_t vouch__pg_take_number(struct vouch_pg_bytes *bytes, size_t size);
/* The same at an offset, without moving on. */
uint32_t vouch__pg_number_at(struct vouch_pg_bytes bytes, size_t offset,
			     size_t size);

struct vouch_pg_block {
	int has_rows; /* it is a page of a table or index, and of no map */
	uint32_t space, database, file, number;
	struct vouch_pg_bytes data;
	struct vouch_pg_bytes image; /* of the whole page, without its hole */
	uint32_t hole_at;
	int is_compressed;
};

struct vouch_pg_decoded {
	uint32_t xid;
	struct vouch_pg_bytes main;
	struct vouch_pg_block blocks[VOUCH_PG_BLOCKS_MAX];
	uint8_t *content; /* reused for the next record; free() it at the end */
};

/* *decoded is all zero before the first call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_decode(struct vouch_pg_wal *wal, const struct vouch_pg_record *record,
		 struct vouch_pg_decoded *decoded, struct vouch_error *error);

/* Calls `visit` for each record from the one at `from` up to `end`. */
typedef enum vouch_error_code vouch_pg_visit(void *data,
					     const struct vouch_pg_record *,
					     const struct vouch_pg_decoded *,
					     struct vouch_error *);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_decode_each(struct vouch_pg_wal *wal, uint64_t from, uint64_t end,
		      vouch_pg_visit *visit, void *data,
		      struct vouch_error *error);

/* Returns a list of `count` items with room for one more, or NULL without
 * memory. The list must have grown by this function alone. */
void *vouch__pg_list_grow(void *list, size_t count, size_t size);

#endif
