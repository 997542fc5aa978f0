/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares what the files of this folder share. */
#ifndef VOUCH_ENGINES_POSTGRESQL_ARCHIVE_BACKLOG_H
#define VOUCH_ENGINES_POSTGRESQL_ARCHIVE_BACKLOG_H

#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/tree.h"
#include "engines/postgresql/wal/wal.h"

/* --- The record (pg_backlog.c) --- */

/* The record stores these numbers. */
enum segment_state {
	SEGMENT_PENDING = 0,   /* it is at or after `next` */
	SEGMENT_QUEUED = 1,    /* it waits for the primary's archiver */
	SEGMENT_ELSEWHERE = 2, /* the primary is to fetch it from a member */
	SEGMENT_REFUSED = 3,   /* it fails, while other files are archived */
	SEGMENT_MISSING = 4,   /* no running member has it */
	SEGMENT_ARCHIVED = 5,
};

enum { BACKLOG_RANGES = 32, BACKLOG_TEXT_SIZE = 4096 };

struct segment_range {
	uint64_t from, to; /* `to` is the first segment after the range */
	uint32_t state;
};

/* A number stands for the segment that a restore to `timeline` would read. A
 * segment before `next` is archived, unless it is in a range. An outdated
 * record only lists too much. */
struct backlog {
	uint64_t system_id;
	uint32_t timeline;
	/* This node's status files are true while it writes that timeline. */
	char primary[VOUCH_NAME_SIZE];
	int is_assumed; /* nothing is known of the segments before `next` */
	uint64_t next;
	uint32_t history; /* the history files up to this one are archived */
	int is_history_refused; /* ... and the next one fails */
	uint32_t withheld;	/* the last placeholder that stays unchecked */
	uint64_t backup;	/* where the newest base backup starts */
	uint64_t quiet_until;	/* the time from which a refusal is reported */
	uint32_t count;
	struct segment_range ranges[BACKLOG_RANGES]; /* ascending */
};

enum segment_state vouch__backlog_state(const struct backlog *backlog,
					uint64_t segment);
uint64_t vouch__backlog_count(const struct backlog *backlog,
			      enum segment_state state);
/* Changes only segments before `next`. */
void vouch__backlog_set(struct backlog *backlog, uint64_t from, uint64_t to,
			enum segment_state state);
/* Takes over which segments before `end` the other record knows as archived. */
void vouch__backlog_merge(struct backlog *backlog, const struct backlog *other,
			  uint64_t end);
/* Returns false, and a record of zeros, if the text is invalid. */
int vouch__backlog_parse(const char *text, struct backlog *backlog);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__backlog_store(const struct vouch_files *files,
		     const struct backlog *backlog);

/* Visits the segments of the ranges in `record`, which must not change. */
#define EACH_SEGMENT(segment, record, wanted)                                  \
	VOUCH_EACH (range, (record).ranges, (record).count)                    \
		for (uint64_t segment = range->from;                           \
		     range->state == (wanted) && segment < range->to;          \
		     segment++)

/* --- This node's files (pg_backlog_files.c) --- */

struct archiving {
	struct vouch_files files;
	const struct vouch_config *config;
	struct vouch_pg_control control;
	struct backlog backlog; /* its timeline is 0 if there is no record */
	struct vouch_timelines history; /* of the record's timeline */
	PGconn *local;
	char restore_command[8192]; /* empty: the archive cannot be read */
	int has_met_other_content;  /* an archived file differs, or is short */
};

#define ARCHIVING(name)                                                        \
	struct archiving name                                                  \
		__attribute__((cleanup(vouch__archiving_close))) = { 0 }
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archiving_open(struct archiving *it, const struct vouch_files *files);
void vouch__archiving_close(struct archiving *it);
/* Begins a record for a data directory that has none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__backlog_begin(struct archiving *it);
/* Returns the first segment that differs between that timeline and the
 * record's, or 0 if that is unknown. */
uint64_t vouch__backlog_fork(const struct archiving *it, uint32_t timeline);
/* Merges a record of any timeline. */
void vouch__backlog_learn(struct archiving *it, const struct backlog *other);
/* Records what this node has archived as the primary. */
void vouch__backlog_advance(struct archiving *it);

/* PostgreSQL ignores a KEPT file. It is a second link, or a copy. The
 * later forms are status files, of which PostgreSQL ignores HIDDEN. */
enum wal_form { WAL_PLAIN, WAL_KEPT, WAL_READY, WAL_DONE, WAL_HIDDEN };
#define KEPT_SUFFIX ".unarchived"
/* Offsets in the header of a WAL page. */
enum { PAGE_ADDRESS_AT = 8, SYSTEM_ID_AT = 24 };

struct wal_file {
	char name[VOUCH_NAME_SIZE];
	uint32_t timeline;
	uint64_t segment; /* 0 for a history file */
	int is_segment;	  /* it is no partial segment, and no backup's file */
};
struct wal_path {
	char text[VOUCH_PATH_SIZE + 2 * VOUCH_NAME_SIZE];
};

struct wal_file vouch__wal_segment(const struct archiving *it,
				   uint64_t segment);
struct wal_file vouch__wal_history(uint32_t timeline);
/* Returns false unless the directory entry is a WAL file in that form. */
int vouch__wal_parse(const struct archiving *it, const char *entry,
		     enum wal_form form, struct wal_file *file);
/* Returns true for a segment that a restore would read. */
int vouch__wal_is_needed(const struct archiving *it,
			 const struct wal_file *file);
/* With NULL, this is the directory. The text lasts for one expression. */
#define WAL_PATH(it, file, form) (vouch__wal_path(it, file, form).text)
struct wal_path vouch__wal_path(const struct archiving *it,
				const struct wal_file *file,
				enum wal_form form);
int vouch__wal_exists(const struct archiving *it, const struct wal_file *file,
		      enum wal_form form);
/* Returns true if the KEPT form is a second link. */
int vouch__wal_is_linked(const struct archiving *it,
			 const struct wal_file *file);
/* Returns whether the open file has that segment's size and first page. */
enum vouch_answer vouch__wal_matches(const struct archiving *it,
				     const struct wal_file *file, int fd);
/* Returns true if vouch wrote that history file (wal/numbering.h). */
int vouch__wal_is_skipped(const struct archiving *it, uint32_t timeline);
/* Sets the status to WAL_READY or WAL_DONE. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__wal_mark(const struct archiving *it, const struct wal_file *file,
		enum wal_form status);
/* Marks the waiting files that another node has archived. */
void vouch__archived_wal_mark(const struct archiving *it);
/* Syncs one file or directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__wal_sync(const struct vouch_files *files, const char *path);

/* --- Retention (pg_retention.c) --- */

int vouch__pg_has_archive(const struct vouch_config *config);
/* Makes a copy of the file at `from` the KEPT form. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__wal_keep(const struct archiving *it, const struct wal_file *file,
		const char *from);
/* Takes back the segments that a rejoin has saved. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__saved_wal_return(const struct archiving *it);
/* Removes the KEPT files that are no longer needed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__kept_wal_release(const struct archiving *it, int is_primary);
/* Makes the standby's slot retain the WAL from that segment on. With 0, it
 * drops the slot. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archive_slot_set(const struct archiving *it, uint64_t segment);

/* --- The other members (pg_backlog_peers.c) --- */

struct archive_peer {
	PGconn *connection;
	int is_primary, has_archive, has_functions;
	int is_current; /* it is the primary, and has queued its backlog */
	struct backlog backlog; /* its timeline is 0 if there is no record */
};

#define ARCHIVE_PEER(name)                                                     \
	struct archive_peer name                                               \
		__attribute__((cleanup(vouch__archive_peer_close))) = { 0 }
/* Returns false if the member does not respond, or has another database. */
int vouch__archive_peer_open(const struct archiving *it,
			     const struct vouch_member *member, int timeout_ms,
			     struct archive_peer *peer);
void vouch__archive_peer_close(struct archive_peer *peer);
/* Creates the functions through which the members read each other's files. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archive_functions_create(const struct archiving *it);
/* Lists the names of the peer's complete segments. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archive_peer_list(const struct archiving *it,
			 const struct archive_peer *peer, PGresult **names);
/* Fetches a segment in the KEPT form. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archive_peer_fetch(const struct archiving *it,
			  const struct archive_peer *peer,
			  const struct wal_file *file);

/* --- The primary's archiver (pg_archiver.c) --- */

/* Sets it->restore_command. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archive_reader_find(struct archiving *it);
/* Returns true if the archive returns the file, equal to any local copy. */
int vouch__archive_confirm(struct archiving *it, const struct wal_file *file);
/* Gives a KEPT file its name back if necessary. Returns false if this node
 * lacks the file. */
int vouch__wal_provide(const struct archiving *it, const struct wal_file *file);
/* Wakes the archiver, and keeps files of earlier timelines from blocking it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__archiver_supervise(struct archiving *it);

/* --- The primary's round (pg_backlog_primary.c) --- */

VOUCH_MUST_CHECK enum vouch_error_code
vouch__backlog_archive(struct archiving *it, uint32_t timeline);

#endif
