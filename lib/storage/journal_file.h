/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The open journal and its reader, for the files that implement the journal.
 */
#ifndef VOUCH_STORAGE_JOURNAL_FILE_H
#define VOUCH_STORAGE_JOURNAL_FILE_H

#include "storage/journal.h"
#include "storage/state_files.h"

#define JOURNAL_NAME vouch__state_files[VOUCH_FILE_JOURNAL].name

struct vouch_journal {
	const struct vouch_config *config;
	int fd; /* -1: a reader of a journal that does not exist yet */
	int writable;
	int failed; /* an error of write or fsync is final */
	/* What was checked so far: whole, good records up to here. */
	off_t checked;
	uint64_t sequence; /* of the last of them */
	off_t summary_end; /* of the newest summary; 0 where there is none */
	off_t summary_length;
	/* The summary that was parsed last, and its text. */
	struct json_object *parsed;
	char *parsed_text;
	size_t parsed_length;
};

/* Is it a summary, by its first bytes? */
int vouch__journal_is_summary(const char *json, size_t length);

/* The fields of a summary of the journal as it is; the caller's. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__journal_summarise(struct vouch_journal *journal,
			 struct json_object **fields,
			 struct vouch_error *error);

/* Replaces the journal by `summary`, a line that has the number before it, and
 * the whole lines from `keep` on. journal->fd is then the new file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__journal_replace(struct vouch_journal *journal, const char *summary,
		       size_t length, off_t keep, struct vouch_error *error);
/* Is the open file still the one of that name? */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__journal_is_current(const struct vouch_journal *journal, int *current,
			  struct vouch_error *error);

/* A sequence number in its one spelling; 0 when it is none. */
uint64_t vouch__journal_sequence(const char *label);

/* --- reading backwards ---------------------------------------------------- */

/* A file's lines from the last to the first, read by blocks: a recent record
 * costs the same in a journal of a million. */

struct vouch_reader {
	int fd;
	char *buffer; /* the file's bytes from `start` to `end` */
	size_t room;
	off_t start;
	off_t end; /* everything from here on was handed out */
};

/* From `end`, most often the file's size. Release with _end(). */
void vouch__reader_begin(struct vouch_reader *reader, int fd, off_t end);
void vouch__reader_end(struct vouch_reader *reader);

/* The bytes after the last newline before reader->end, which may be none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__reader_tail(struct vouch_reader *reader, const char **text,
		   size_t *length, struct vouch_error *error);
/* The line before, without its newline; to be called after _tail(), as long as
 * reader->end is not 0. The text is good until the next call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__reader_line(struct vouch_reader *reader, const char **text,
		   size_t *length, struct vouch_error *error);

#endif
