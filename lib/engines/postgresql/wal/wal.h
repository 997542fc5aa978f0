/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares what vouch finds out from WAL files, timeline
 * histories and the WAL archive. */
#ifndef VOUCH_ENGINES_POSTGRESQL_WAL_WAL_H
#define VOUCH_ENGINES_POSTGRESQL_WAL_WAL_H

#include "common/config.h"
#include "common/timelines.h"
#include "engines/engine.h"

/* What the WAL of a data directory contains after a given LSN. */
struct vouch_fork_count {
	uint64_t records;
	uint64_t commits; /* transactions that committed there */
	int complete;	  /* false if that WAL could not be read */
};

/* What the WAL archive returns for the history of the timeline after the
 * primary's. */
enum vouch_archive_state {
	VOUCH_ARCHIVE_NOTHING = 0, /* or it was not checked */
	VOUCH_ARCHIVE_STRAY,	   /* there is one */
	VOUCH_ARCHIVE_BROKEN,	   /* restore_command cannot be run */
	VOUCH_ARCHIVE_SILENT,	   /* restore_command hangs */
	VOUCH_ARCHIVE_COLLISION,   /* it has another file than pg_wal */
	VOUCH_ARCHIVE_FETCHED,	   /* pg_wal has a stray one */
};

struct vouch_archive {
	enum vouch_archive_state state;
	char file[VOUCH_NAME_SIZE]; /* that was requested */
};

/* Numbers as the server spells them. Each returns 0 and writes nothing when the
 * text is not exactly such a number: no blanks, no sign, no trailing bytes. */

/* "16/B374D848" */
int vouch__pg_lsn_parse(const char *text, uint64_t *lsn);
/* Returns false unless the text has exactly `size` bytes in hexadecimal. */
int vouch__pg_bytes_parse(const char *hex, uint8_t *bytes, size_t size);
/* decimal */
int vouch__pg_number_parse(const char *text, uint64_t *number);
/* decimal, 1 to 2^32 - 1 */
int vouch__pg_timeline_parse(const char *text, uint32_t *timeline);

/* The same, but reads on from the record that ends at `from`, if there is
 * one. Damage before that is not seen. */
enum vouch_error_code
vouch__pg_directory_glance(const struct vouch_config *config, uint64_t from,
			   struct vouch_directory *directory,
			   struct vouch_error *error);

enum vouch_error_code
vouch__pg_directory_observe(const struct vouch_config *config,
			    struct vouch_directory *directory,
			    struct vouch_error *error);

enum vouch_error_code
vouch__pg_wal_flush(const struct vouch_config *config,
		    const struct vouch_directory *directory, uint64_t durable,
		    struct vouch_error *error);

enum vouch_error_code
vouch__pg_record_observe(const struct vouch_config *config, uint32_t timeline,
			 uint64_t lsn, struct vouch_tail *found,
			 struct vouch_error *error);

enum vouch_answer vouch__pg_breaks_off(const struct vouch_config *config,
				       uint32_t timeline, uint64_t end,
				       uint64_t received);

enum vouch_answer vouch__pg_has_part(const struct vouch_config *config,
				     uint32_t timeline, uint64_t end,
				     uint64_t lsn);

enum vouch_error_code vouch__pg_tail_observe(const struct vouch_config *config,
					     uint32_t timeline,
					     uint64_t replayed,
					     struct vouch_tail *tail,
					     struct vouch_error *error);

enum vouch_error_code vouch__pg_whole_observe(const struct vouch_config *config,
					      uint32_t timeline, uint64_t lsn,
					      uint32_t *whole_timeline,
					      uint64_t *whole_lsn,
					      struct vouch_error *error);

enum vouch_error_code
vouch__pg_fork_count(const struct vouch_config *config,
		     const struct vouch_directory *directory, uint64_t lsn,
		     struct vouch_fork_count *count, struct vouch_error *error);

/* Writes the time of the last commit before that position, or "unknown". */
void vouch__pg_last_commit(const struct vouch_config *config, uint32_t timeline,
			   uint64_t lsn, char *time);

/* These parts of the comparison of WAL need no server. */

enum { VOUCH_PG_SAME_PIECE = 16384 };

/* Returns the LSN from which WAL must be identical, if its timeline begins
 * at `begin` and it ends at `end`. The result is never before `begin`. */
uint64_t vouch__pg_same_from(uint64_t begin, uint64_t end,
			     uint64_t segment_size);
/* A position as the replication protocol sends it. */
uint64_t vouch__pg_same_lsn(const uint8_t *bytes);

/* Returns YES if that member's WAL has exactly the bytes of this node's WAL
 * there. So much of the end is compared that no other server can have
 * written it. Returns UNKNOWN with an error if one of the two nodes cannot
 * supply the bytes. The member must have reached `end`. */
enum vouch_answer vouch__pg_same_log(const struct vouch_config *config,
				     const struct vouch_member *member,
				     const struct vouch_stretch *stretch,
				     struct vouch_deadline deadline,
				     struct vouch_error *error);

/* Computes a checksum of the WAL that such a comparison would read. If *from is
 * 0, this function chooses it. Another node then passes that value. Returns
 * VOUCH_E_NOT_FOUND if a segment has been removed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_wal_checksum(const struct vouch_config *config,
		       const struct vouch_stretch *stretch, uint64_t *from,
		       uint32_t *checksum, struct vouch_error *error);

/* The agent pins this restore_command, which runs the administrator's command
 * in the background. */
#define VOUCH_PG_RESTORE_SCRIPT "vouch.restore"
#define VOUCH_PG_RESTORE_COMMAND "set %f %p %r; . ./" VOUCH_PG_RESTORE_SCRIPT
/* Makes the script supply no segment for a minute, or ends that pause. */
void vouch__pg_restore_pause(const struct vouch_config *config, int pauses);
/* Call these functions only while no server runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_restore_script_write(const struct vouch_config *config,
			       struct vouch_error *error);
void vouch__pg_fetched_remove(const struct vouch_config *config);

/* An SQL expression for the administrator's restore_command. */
#define VOUCH_PG_NEXT_RESTORE_COMMAND                                          \
	"(SELECT CASE WHEN source = 'command line' THEN"                       \
	" coalesce((SELECT f.setting FROM pg_file_settings f"                  \
	"  WHERE lower(f.name) = s.name ORDER BY seqno DESC LIMIT 1), '')"     \
	" ELSE setting END FROM pg_settings s WHERE name = 'restore_command')"

/* Requests the history files of the primary's timeline, and of the next one. */
void vouch__pg_archive_observe(const struct vouch_config *config,
			       uint32_t timeline,
			       struct vouch_deadline deadline,
			       struct vouch_archive *archive);

/* Returns NO only if the command has fetched the history of that timeline, or
 * the `known` file, just before and just after it has failed for `file`. */
enum vouch_answer vouch__pg_archive_has(const struct vouch_config *config,
					const char *command, const char *file,
					uint32_t timeline, const char *known,
					struct vouch_deadline deadline);
/* Returns true unless the archive is known to end before that position. */
int vouch__pg_archive_may_continue(const struct vouch_config *config,
				   uint32_t timeline, uint64_t lsn);
/* Returns true if pg_wal or the archive has the segment in which that WAL ends.
 * An end at a segment's first record moves back to the segment's start. */
int vouch__pg_recovery_finds(const struct vouch_config *config,
			     struct vouch_stretch *wal, char *segment);

/* Fetches a file and discards it. NULL means the configured restore_command. */
enum vouch_archive_state
vouch__pg_archive_ask(const struct vouch_config *config, const char *command,
		      const char *file, struct vouch_deadline deadline);

/* Before a start, fetches enough WAL to identify a backup that was restored
 * without any. Any other data directory stays as it is. VOUCH_E_NOT_FOUND
 * means that nobody has that WAL, and the error has the fix. */
enum vouch_error_code
vouch__pg_backup_complete(const struct vouch_config *config,
			  struct vouch_deadline deadline, vouch_tell *report,
			  struct vouch_error *error);

/* A timeline history file lists the timelines that the WAL went through, and
 * where each ended. It comes from disk or from another server, and is
 * untrusted until it is checked. */

/* Pure. Refuses anything but strictly ascending timelines below `timeline`, and
 * returns ascending positions. After a success of this or the next one, call
 * vouch__timelines_release(). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_history_parse(const char *text, size_t length, uint32_t timeline,
			struct vouch_timelines *history,
			struct vouch_error *error);
/* From pg_wal. Timeline 1 has none and needs none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_history_read(const struct vouch_config *config, uint32_t timeline,
		       struct vouch_timelines *history,
		       struct vouch_error *error);
/* The timeline that holds the byte at lsn. */
uint32_t vouch__pg_history_at(const struct vouch_timelines *history,
			      uint64_t lsn);
/* Where that timeline began and ended in this history (UINT64_MAX: goes on);
 * 0 when it is not part of it. */
int vouch__pg_history_span(const struct vouch_timelines *history,
			   uint32_t timeline, uint64_t *begin, uint64_t *end);

/* The timeline history files in pg_wal. */

struct vouch_pg_history_files {
	size_t count;
	uint32_t *timelines; /* ascending; free() it, also after an error */
	/* The lowest timeline that has a WAL segment; UINT32_MAX: none has. */
	uint32_t oldest_with_wal;
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_history_files_list(const struct vouch_config *config,
			     struct vouch_pg_history_files *files,
			     struct vouch_error *error);

/*
 * Each history file repeats all earlier ones, and PostgreSQL never removes one.
 * Recovery reads the files from its checkpoint's timeline on. A standby fetches
 * them from the timeline on at which it starts to stream, and it can only start
 * where this node still has WAL. This function removes the files before both,
 * except for the newest 64 and those that wait for the archiver.
 */
void vouch__pg_history_files_prune(const struct vouch_config *config);

/* Writes the file name of a WAL segment, which is counted from LSN 0. */
enum { VOUCH_PG_SEGMENT_NAME_SIZE = 32 };
void vouch__pg_segment_name(uint32_t timeline, uint64_t segment,
			    uint64_t segment_size,
			    char name[VOUCH_PG_SEGMENT_NAME_SIZE]);

#endif
