/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the reader of WAL files, and the decoder of WAL
 * records. */
#ifndef VOUCH_ENGINES_POSTGRESQL_WAL_READER_H
#define VOUCH_ENGINES_POSTGRESQL_WAL_READER_H

#include "common/config.h"
#include "engines/postgresql/datadir/datadir.h"

/* Little-endian integers at any address of a file image. */

static inline uint16_t vouch__pg_u16(const uint8_t *at)
{
	return (uint16_t)(at[0] | at[1] << 8);
}

static inline uint32_t vouch__pg_u32(const uint8_t *at)
{
	return (uint32_t)at[0] | (uint32_t)at[1] << 8 | (uint32_t)at[2] << 16 |
	       (uint32_t)at[3] << 24;
}

static inline uint64_t vouch__pg_u64(const uint8_t *at)
{
	return (uint64_t)vouch__pg_u32(at) | (uint64_t)vouch__pg_u32(at + 4)
						     << 32;
}

/*
 * The reader follows the WAL on disk record by record, as recovery would,
 * and verifies each checksum. Its memory is bounded, because a record passes
 * through one page buffer.
 */

enum { VOUCH_PG_PAGE_SIZE = 8192 };

/* These values identify the kind of a record. */
enum {
	VOUCH_PG_RMGR_XLOG = 0,
	VOUCH_PG_XLOG_SHUTDOWN = 0x00,
	VOUCH_PG_XLOG_SWITCH = 0x40,
};

struct vouch_pg_record {
	uint64_t lsn;
	uint64_t end; /* where the next one may start, aligned */
	uint64_t previous;
	uint32_t timeline;
	uint32_t length;
	uint32_t crc;
	uint8_t manager;
	uint8_t info; /* without the flag bits */
};

struct vouch_pg_wal {
	int directory; /* pg_wal */
	const struct vouch_pg_major *major;
	uint64_t system_id;
	uint32_t segment_size;
	struct vouch_timelines history;
	int fd;
	uint64_t segment; /* that fd is of */
	uint32_t file_timeline;
	uint64_t page_lsn; /* of the page in the buffer */
	int page_is_there;
	uint8_t page[VOUCH_PG_PAGE_SIZE];
};

/* Reads along the history of that timeline. Close it in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_open(const struct vouch_config *config,
		   const struct vouch_pg_control *control, uint32_t timeline,
		   struct vouch_pg_wal *wal, struct vouch_error *error);
/* The same after reading pg_control. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_begin(const struct vouch_config *config, uint32_t timeline,
		    struct vouch_pg_wal *wal, struct vouch_error *error);
void vouch__pg_wal_close(struct vouch_pg_wal *wal);
/* A reader with this value may be closed without having been opened. */
#define VOUCH_PG_WAL_CLOSED ((struct vouch_pg_wal){ .directory = -1, .fd = -1 })
/* Declares a reader that is closed at the end of the block. */
#define VOUCH_PG_WAL(name)                                                     \
	struct vouch_pg_wal name                                               \
		__attribute__((cleanup(vouch__pg_wal_close))) =                \
			VOUCH_PG_WAL_CLOSED
/* Reads the checkpoint record that pg_control names. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_checkpoint_read(const struct vouch_config *config,
			  const struct vouch_pg_control *control,
			  uint32_t timeline, struct vouch_pg_record *record,
			  struct vouch_error *error);
/* Returns true for COMMIT and COMMIT PREPARED. */
int vouch__pg_record_is_commit(const struct vouch_pg_record *record);
/* Reads the record that starts at `lsn`, or right after the page header
 * there. Its prev-link must be `previous`, unless that is 0.
 * VOUCH_E_NOT_FOUND means that there is no valid record, so the WAL ends
 * here. Any other error is a failure to read. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_record(struct vouch_pg_wal *wal, uint64_t lsn, uint64_t previous,
		     struct vouch_pg_record *record, struct vouch_error *error);
/* The bytes of that record, from its header on and up to `size`; returns how
 * many. */
uint32_t vouch__pg_wal_content(struct vouch_pg_wal *wal,
			       const struct vouch_pg_record *record,
			       uint8_t *content, uint32_t size);
/* Walks from the record at lsn to the last valid one. VOUCH_E_NOT_FOUND when
 * there is none at all. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_last(struct vouch_pg_wal *wal, uint64_t lsn,
		   struct vouch_pg_record *last, struct vouch_error *error);
/* Goes on from the record that *last is to the last valid one.
 * VOUCH_E_LIMIT: that is beyond limit, and *last is the last one that is not.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_follow(struct vouch_pg_wal *wal, uint64_t limit,
		     struct vouch_pg_record *last, struct vouch_error *error);
/* The last record that ends up to lsn, which must not be beyond what was
 * written: what lies there may be old, and be a valid record by itself. Reads
 * no more than it must. VOUCH_E_NOT_FOUND when there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_before(struct vouch_pg_wal *wal, uint64_t lsn,
		     struct vouch_pg_record *last, struct vouch_error *error);

/* Returns true if the WAL after the last complete record, up to `received`,
 * is the beginning of one longer record. Returns false if a completely
 * received record is damaged, or cannot be read. */
int vouch__pg_wal_is_part(struct vouch_pg_wal *wal,
			  const struct vouch_pg_record *last,
			  uint64_t received);

/* A decoded record has the pages that it changes, and its data. The layout
 * is the same in all supported major versions. */

enum {
	VOUCH_PG_RMGR_TRANSACTION = 1,
	VOUCH_PG_RMGR_STANDBY = 8,
	VOUCH_PG_RMGR_HEAP2 = 9,
	VOUCH_PG_RMGR_HEAP = 10,
	VOUCH_PG_OPERATION =
		0x70, /* the bits of a record's info that name it */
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

/* The values are the flags of a page image, from PostgreSQL 15 on. */
enum vouch_pg_compression {
	VOUCH_PG_UNCOMPRESSED = 0,
	VOUCH_PG_PGLZ = 0x04,
	VOUCH_PG_LZ4 = 0x08,
	VOUCH_PG_ZSTD = 0x10,
};

struct vouch_pg_block {
	int has_rows; /* it is a page of a table or index, and of no map */
	uint32_t space, database, file, number;
	struct vouch_pg_bytes data;
	struct vouch_pg_bytes image; /* of the whole page, without its hole */
	uint32_t hole_at, hole_length;
	enum vouch_pg_compression compression;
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
