/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Is the end of this node's log part of a member's log? PostgreSQL tells timelines
 * by their numbers alone, and two promotions may have taken the same one. So the
 * bytes are compared: the member sends its own, as it would to a standby.
 *
 * A commit, a checkpoint and the first record of a timeline carry the time, so that
 * two servers do not write the same bytes at the same place by themselves. Of a
 * timeline that has just begun all is compared, of any other the last of it.
 */
#include <fcntl.h>
#include <sys/param.h>

#include "common/crc32c.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/wal/wal.h"

enum {
	TAIL_BYTES = 1024 * 1024,
	LEAST_BYTES = 64 * 1024,
	MESSAGE_HEADER = 25, /* 'w', start, end, time */
	READ_BYTES = 8192,   /* divides every segment */
	PAGE_ADDRESS_AT = 8, /* xlp_pageaddr */
};

struct own_log {
	int directory; /* pg_wal */
	uint32_t timeline;
	uint64_t segment_size;
};

/* The stretch that has to be the same: a mebibyte, without a gap. Near the beginning
 * of a segment it may be the empty rest that a switch leaves, so that the segment
 * before is taken as a whole. */
uint64_t vouch__pg_same_from(uint64_t begin, uint64_t end, uint64_t segment_size)
{
	uint64_t inside = end % segment_size;
	uint64_t length = inside >= TAIL_BYTES ? TAIL_BYTES :
						 inside + segment_size;
	uint64_t from = end > length ? end - length : 0;

	return from > begin ? from : begin;
}

static uint64_t segment_begin(const struct own_log *own, uint64_t lsn)
{
	return lsn - lsn % own->segment_size;
}

/* A promotion renames the last segment of the old timeline for the archive. */
static int segment_open(const struct own_log *own, uint64_t lsn)
{
	enum { FLAGS = O_RDONLY | O_CLOEXEC | O_NOFOLLOW };
	char name[VOUCH_PG_SEGMENT_NAME_SIZE], partial[sizeof(name) + 8];
	int fd;

	vouch__pg_segment_name(own->timeline, lsn / own->segment_size,
			       own->segment_size, name);
	VOUCH_PRINT(partial, "%s.partial", name);
	fd = openat(own->directory, name, FLAGS);
	return fd < 0 && errno == ENOENT ? openat(own->directory, partial, FLAGS)
					 : fd;
}

static int is_there(const struct own_log *own, uint64_t lsn)
{
	const VOUCH_OWNED_FD(fd) = segment_open(own, lsn);

	return fd >= 0;
}

/* The bytes at lsn, all in one segment. */
static int read_whole(int fd, uint8_t *to, size_t length, off_t at)
{
	return TEMP_FAILURE_RETRY(pread(fd, to, length, at)) == (ssize_t)length;
}

static enum vouch_answer bytes_compare(const struct own_log *own, uint64_t lsn,
				       const uint8_t *theirs, size_t length,
				       struct vouch_error *error)
{
	uint8_t ours[VOUCH_PG_SAME_PIECE];

	while (length > 0) {
		uint64_t inside = lsn % own->segment_size;
		size_t piece = MIN(length, sizeof(ours));
		const VOUCH_OWNED_FD(fd) = segment_open(own, lsn);

		piece = MIN(piece, own->segment_size - inside);
		if (fd < 0 || !read_whole(fd, ours, piece, (off_t)inside)) {
			(void)vouch__error_set(error, VOUCH_E_IO,
					       "could not read this node's WAL "
					       "at %X/%X",
					       VOUCH_LSN(lsn));
			return VOUCH_UNKNOWN;
		}
		if (memcmp(ours, theirs, piece) != 0)
			return VOUCH_NO;
		lsn += piece;
		theirs += piece;
		length -= piece;
	}
	return VOUCH_YES;
}

uint64_t vouch__pg_same_lsn(const uint8_t *bytes)
{
	uint64_t value = 0;

	for (int i = 0; i < 8; i++)
		value = value << 8 | bytes[i];
	return value;
}

/* One message of the stream; *at is how far both are known to be the same. */
static enum vouch_answer message_compare(const struct own_log *own,
					 const uint8_t *message, size_t length,
					 uint64_t *at, uint64_t to,
					 struct vouch_error *error)
{
	enum vouch_answer same;

	if (length == 0 || message[0] != 'w')
		return VOUCH_YES; /* a sign of life */
	if (length < MESSAGE_HEADER || vouch__pg_same_lsn(message + 1) != *at) {
		(void)vouch__error_set(error, VOUCH_E_MALFORMED,
				       "received an invalid WAL data message");
		return VOUCH_UNKNOWN;
	}
	length -= MESSAGE_HEADER;
	length = MIN(length, to - *at);
	same = bytes_compare(own, *at, message + MESSAGE_HEADER, length, error);
	*at += length;
	return same;
}

static enum vouch_answer stream_compare(const struct own_log *own,
					PGconn *connection, uint64_t from,
					uint64_t to,
					struct vouch_deadline deadline,
					char *state, struct vouch_error *error)
{
	enum vouch_answer same = VOUCH_YES;

	while (from < to && same == VOUCH_YES) {
		char *message = NULL;
		int length;

		if (vouch__pg_copy_next(connection, deadline, &message, &length,
					state, error) != VOUCH_OK)
			return VOUCH_UNKNOWN;
		same = message_compare(own, (const uint8_t *)message,
				       (size_t)length, &from, to, error);
		PQfreemem(message);
	}
	return same;
}

/* *gone: the member does not have this part of its log any more. */
static enum vouch_answer stretch_compare(const struct vouch_config *config,
					 const struct vouch_member *member,
					 const struct own_log *own,
					 uint64_t from, uint64_t to,
					 struct vouch_deadline deadline,
					 int *gone, struct vouch_error *error)
{
	char command[96], state[VOUCH_PG_STATE_SIZE] = "";
	enum vouch_answer same = VOUCH_UNKNOWN;
	PGconn *connection;

	*gone = 0;
	if (from >= to)
		return VOUCH_YES;
	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	VOUCH_PRINT(command, "START_REPLICATION PHYSICAL %X/%X TIMELINE %u",
		    VOUCH_LSN(from), own->timeline);
	if (vouch__pg_copy_begin(connection, command, deadline, state, error) ==
	    VOUCH_OK) {
		same = stream_compare(own, connection, from, to, deadline,
				      state, error);
		vouch__pg_copy_end(connection, deadline);
	}
	vouch__pg_asked(config, member, connection);
	*gone = same == VOUCH_UNKNOWN && strcmp(state, "58P01") == 0;
	if (same == VOUCH_UNKNOWN)
		(void)vouch__error_prefix(error, "%s", member->name);
	return same;
}

/* A commit's record has its time: no other server has written the same. */
static int has_commit(const struct vouch_config *config, const struct own_log *own,
		      uint64_t from)
{
	const struct vouch_directory directory = { .timeline = own->timeline };
	struct vouch_fork_count count;

	return vouch__pg_fork_count(config, &directory, from, &count,
				    VOUCH_IGNORED) == VOUCH_OK &&
	       count.commits > 0;
}

/* The pages after a switch record have no header. They are zeros, or recycled
 * bytes if the standby never received them. */
static int is_padding(const uint8_t *page, uint64_t lsn)
{
	uint64_t address;

	memcpy(&address, page + PAGE_ADDRESS_AT, sizeof(address));
	return address != lsn;
}

/* Where the content of the segment before that ends. A switch leaves the rest
 * of a segment empty, and who has its record goes on with the next segment as
 * well: there is nothing to compare in between. The end of the segment when it
 * is full, or cannot be read. */
static uint64_t content_end(const struct own_log *own, uint64_t segment_end)
{
	uint8_t block[READ_BYTES];
	uint64_t begin = segment_end - own->segment_size, end = segment_end;
	const VOUCH_OWNED_FD(fd) = segment_open(own, begin);

	while (fd >= 0 && end > begin &&
	       read_whole(fd, block, sizeof(block),
			  (off_t)(end - begin - sizeof(block))) &&
	       is_padding(block, end - sizeof(block)))
		end -= sizeof(block);
	return end > begin ? end : segment_end;
}

/* All from there to the end, but for what is empty before the last segment. */
static enum vouch_answer rest_compare(const struct vouch_config *config,
				      const struct vouch_member *member,
				      const struct own_log *own, uint64_t from,
				      uint64_t end,
				      struct vouch_deadline deadline, int *gone,
				      struct vouch_error *error)
{
	uint64_t last = segment_begin(own, end), content = last;
	enum vouch_answer same;

	if (from < last && from >= last - own->segment_size)
		content = content_end(own, last);
	if (content == last || content <= from)
		return stretch_compare(config, member, own, from, end, deadline,
				       gone, error);
	if (content - from > TAIL_BYTES)
		from = content - TAIL_BYTES;
	same = stretch_compare(config, member, own, from, content, deadline,
			       gone, error);
	return same == VOUCH_YES ? stretch_compare(config, member, own, last,
						   end, deadline, gone, error)
				 : same;
}

/* The end of the log. This node may have no more than the segment that it ends in,
 * which begins with a checkpoint then. The other has to have more, unless what is
 * left is not just a few records that any server could write. */
static enum vouch_answer tail_compare(const struct vouch_config *config,
				      const struct vouch_member *member,
				      const struct own_log *own, uint64_t from,
				      uint64_t end,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	uint64_t least = segment_begin(own, end - 1);
	enum vouch_answer same;
	int gone;

	if (from < least && !is_there(own, from))
		from = least;
	same = rest_compare(config, member, own, from, end, deadline, &gone,
			    error);
	if (!gone || from >= least ||
	    (end - least < LEAST_BYTES && !has_commit(config, own, least)))
		return same;
	return stretch_compare(config, member, own, least, end, deadline, &gone,
			       error);
}

static enum vouch_error_code own_open(const struct vouch_config *config,
				      uint32_t timeline, struct own_log *own,
				      struct vouch_error *error)
{
	struct vouch_pg_control control;
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__pg_control_read(config, &control, error));
	VOUCH_TRY(vouch__pg_directory_open(config, &directory, error));
	own->timeline = timeline;
	own->segment_size = control.segment_size;
	own->directory = openat(directory, "pg_wal",
				O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (own->directory < 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not open pg_wal: %m");
	return VOUCH_OK;
}

enum vouch_answer vouch__pg_same_log(const struct vouch_config *config,
				     const struct vouch_member *member,
				     const struct vouch_stretch *stretch,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	struct own_log own;
	enum vouch_answer same;
	uint64_t from;

	if (stretch->timeline == 0 || stretch->begin >= stretch->end) {
		(void)vouch__error_set(error, VOUCH_E_ARGUMENT,
				       "there is no WAL to compare on timeline "
				       "%u",
				       stretch->timeline);
		return VOUCH_UNKNOWN;
	}
	if (own_open(config, stretch->timeline, &own, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	from = vouch__pg_same_from(stretch->begin, stretch->end,
				   own.segment_size);
	same = tail_compare(config, member, &own, from, stretch->end, deadline,
			    error);
	close(own.directory);
	return same;
}

enum vouch_error_code
vouch__pg_wal_checksum(const struct vouch_config *config,
		       const struct vouch_stretch *stretch, uint64_t *from,
		       uint32_t *checksum, struct vouch_error *error)
{
	uint8_t bytes[READ_BYTES];
	struct own_log own;
	int whole = 1, is_removed = 0;

	VOUCH_TRY(own_open(config, stretch->timeline, &own, error));
	if (*from == 0) {
		*from = vouch__pg_same_from(stretch->begin, stretch->end,
					    own.segment_size);
		if (!is_there(&own, *from))
			*from = segment_begin(&own, stretch->end - 1);
	}
	*checksum = 0;
	for (uint64_t at = *from; at < stretch->end && whole;) {
		size_t piece = sizeof(bytes) - at % sizeof(bytes);
		const VOUCH_OWNED_FD(fd) = segment_open(&own, at);

		is_removed = fd < 0 && errno == ENOENT;
		piece = MIN(piece, stretch->end - at);
		whole = fd >= 0 && read_whole(fd, bytes, piece,
					      (off_t)(at % own.segment_size));
		if (whole && (at >= segment_begin(&own, stretch->end) ||
			      piece < sizeof(bytes) || !is_padding(bytes, at)))
			*checksum = vouch__crc32c(*checksum, bytes, piece);
		at += piece;
	}
	close(own.directory);
	return whole ? VOUCH_OK
		     : vouch__error_set(error, is_removed ? VOUCH_E_NOT_FOUND : VOUCH_E_IO,
					"could not read this node's WAL from "
					"%X/%X on",
					VOUCH_LSN(*from));
}
