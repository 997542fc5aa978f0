/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The input becomes the WAL of a data directory, which every reader of WAL then
 * reads. Intact WAL is read to its end, and a record with a wrong checksum is
 * never accepted (P6-S1).
 *
 * The input is a struct plan, and then records without page headers or padding.
 * The target computes page headers, prev-links and checksums. The input's
 * values for these are applied with XOR, so that zero means correct.
 */
#include "tests/fuzz/fuzz_parser.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "engines/postgresql/rejoin/branch_parts.h"
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/wal/wal.h"

/* The WAL begins on the last page of a segment. */
enum {
	PAGE = VOUCH_PG_PAGE_SIZE,
	PAGES = 3,
	SEGMENT = 1 << 20,
	BEGIN = 2 * SEGMENT - PAGE,
	HEADER = 24,
	LONG_HEADER = 40,
	SYSTEM_ID = 7,
};

struct plan {
	uint8_t major; /* counted from 14 */
	uint8_t room;  /* on the first page, in units of 8 bytes */
	uint8_t fork;  /* the record with which the node diverged */
	uint8_t headers[PAGES][LONG_HEADER];
};

struct image {
	const struct vouch_pg_major *major;
	uint8_t bytes[PAGES * PAGE];
	size_t used;
	uint64_t first, last, fork, wrong; /* the LSNs of records */
	int is_damaged;
};

static struct vouch_config config = { .pgdata = "/tmp/vouch-fuzz-XXXXXX" };
static int directory = -1;
static const char *const files[] = { "PG_VERSION", "global/pg_control",
				     "pg_wal/000000010000000000000001",
				     "pg_wal/000000010000000000000002" };

static void directory_remove(void)
{
	for (size_t i = 0; i < VOUCH_COUNT(files); i++)
		(void)unlinkat(directory, files[i], 0);
	(void)unlinkat(directory, "global", AT_REMOVEDIR);
	(void)unlinkat(directory, "pg_wal", AT_REMOVEDIR);
	(void)rmdir(config.pgdata);
}

static void directory_make(void)
{
	config.uid = getuid();
	must(mkdtemp(config.pgdata) != NULL);
	directory = open(config.pgdata, O_RDONLY | O_CLOEXEC);
	must(mkdirat(directory, "global", 0700) == 0 &&
	     mkdirat(directory, "pg_wal", 0700) == 0 &&
	     atexit(directory_remove) == 0);
}

static void file_write(const char *name, const void *bytes, size_t size,
		       off_t at)
{
	const int fd =
		openat(directory, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

	must(pwrite(fd, bytes, size, at) == (ssize_t)size && close(fd) == 0);
}

static void files_write(const struct image *it)
{
	const struct vouch_pg_major *major = it->major;
	uint8_t control[VOUCH_PG_CONTROL_SIZE] = { SYSTEM_ID };
	char version[16];

	VOUCH_PRINT(version, "%d\n", major->number);
	number_put(control + 8, 4, major->control_version);
	number_put(control + 32, 8, it->first); /* the checkpoint */
	number_put(control + 48, 4, 1);		/* its timeline */
	number_put(control + major->block_size_at, 4, PAGE);
	number_put(control + major->segment_size_at, 4, SEGMENT);
	number_put(control + major->checksum_at, 4,
		   vouch__crc32c(0, control, major->checksum_at));
	file_write(files[0], version, strlen(version), 0);
	file_write(files[1], control, sizeof(control), 0);
	file_write(files[2], it->bytes, PAGE, SEGMENT - PAGE);
	file_write(files[3], it->bytes + PAGE, sizeof(it->bytes) - PAGE, 0);
}

/* Writes a page header if one is due. `rest` bytes of a record follow it. */
static void page_begin(struct image *it, size_t rest)
{
	uint8_t *page = it->bytes + it->used;
	const int is_long = it->used == PAGE;

	if (it->used % PAGE != 0)
		return;
	number_put(page, 2, it->major->page_magic);
	number_put(page + 2, 2, (rest > 0 ? 1u : 0) | (is_long ? 2u : 0));
	number_put(page + 4, 4, 1);
	number_put(page + 8, 8, BEGIN + it->used);
	number_put(page + 16, 4, rest);
	it->used += is_long ? LONG_HEADER : HEADER;
	if (!is_long)
		return;
	number_put(page + 24, 8, SYSTEM_ID);
	number_put(page + 32, 4, SEGMENT);
	number_put(page + 36, 4, PAGE);
}

static void record_add(struct image *it, const uint8_t *record, size_t length)
{
	const uint64_t link = vouch__pg_u64(record + 8);
	const uint32_t crc = vouch__pg_u32(record + 20);
	const uint32_t body =
		vouch__crc32c(0, record + HEADER, length - HEADER);
	uint8_t header[HEADER];

	memcpy(header, record, HEADER);
	number_put(header + 8, 8, link ^ it->last);
	number_put(header + 20, 4, crc ^ vouch__crc32c(body, header, 20));
	page_begin(it, 0);
	it->last = BEGIN + it->used;
	if (crc != 0 && vouch__pg_u32(record) == length)
		it->wrong = it->last;
	it->is_damaged |= link != 0 || crc != 0 ||
			  vouch__pg_u32(record) != length ||
			  (header[17] == VOUCH_PG_RMGR_XLOG &&
			   (header[16] & 0xf0) == VOUCH_PG_XLOG_SWITCH);
	for (size_t i = 0; i < length; i++) {
		page_begin(it, length - i);
		it->bytes[it->used++] = i < HEADER ? header[i] : record[i];
	}
	it->used = (it->used + 7) / 8 * 8;
}

static void image_make(struct image *it, const struct plan *plan,
		       const uint8_t *records, size_t left)
{
	const size_t skipped = PAGE - HEADER - 8 * (plan->room + 1u);

	page_begin(it, skipped);
	it->used += skipped;
	it->first = it->fork = BEGIN + it->used;
	it->last = BEGIN - 8;
	for (int count = 0; left >= HEADER; count++) {
		size_t length = vouch__pg_u32(records);

		if (length < HEADER || length > left)
			length = left;
		record_add(it, records, length);
		if (count == plan->fork)
			it->fork = it->last;
		records += length;
		left -= length;
	}
	for (size_t page = 0; page < PAGES; page++)
		for (size_t i = 0; i < (page == 1 ? LONG_HEADER : HEADER);
		     i++) {
			it->bytes[page * PAGE + i] ^= plan->headers[page][i];
			it->is_damaged |= plan->headers[page][i];
		}
}

static void readers_run(const struct image *it)
{
	const uint64_t end = BEGIN + it->used;
	struct vouch_error error = { 0 };
	struct vouch_directory seen;
	struct vouch_fork_count count;
	struct vouch_diverged branch;
	struct vouch_tail tail;
	struct vouch_lack lack = { 0 };

	(void)accepted(
		vouch__pg_record_observe(&config, 1, it->wrong, &tail, &error),
		&error);
	must(tail.condition != VOUCH_PRESENT);
	(void)accepted(vouch__pg_tail_observe(&config, 1, end, &tail, &error),
		       &error);
	(void)accepted(
		vouch__pg_directory_glance(&config, it->fork, &seen, &error),
		&error);
	must(it->is_damaged ||
	     (seen.log_end == end && tail.record_lsn == it->last));
	if (seen.log_end == 0)
		return;
	(void)vouch__pg_breaks_off(&config, 1, seen.log_end, end);
	(void)vouch__pg_lacks(&config, vouch__deadline_in(10000), 1, &lack);
	(void)accepted(
		vouch__pg_fork_count(&config, &seen, it->fork, &count, &error),
		&error);
	if (accepted(vouch__pg_branch_read(&config, &seen, it->fork, &branch,
					   &error),
		     &error))
		must(it->is_damaged || branch.commits == count.commits);
	vouch__pg_branch_release(&branch);
}

static void catalogs_replay(const struct image *it)
{
	struct vouch_pg_catalogs copy = { .head = { .end = it->first,
						    .timeline = 1,
						    .files = { 1262, 2964,
							       2966 } } };
	struct vouch_error error = { 0 };

	(void)accepted(vouch__pg_catalogs_replay(&config, 1,
						 vouch__deadline_in(10000),
						 &copy, &error),
		       &error);
	vouch__pg_catalogs_release(&copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct plan *plan = (const struct plan *)data;
	VOUCH_LOCAL(struct image, it);

	/* With their padding, the records must fit into two pages. */
	if (size < sizeof(*plan) + HEADER || size > PAGE * 3 / 2)
		return 0;
	it->major = vouch__pg_major_find(14 + plan->major % 8);
	if (!it->major)
		return 0;
	if (directory < 0)
		directory_make();
	image_make(it, plan, data + sizeof(*plan), size - sizeof(*plan));
	files_write(it);
	readers_run(it);
	catalogs_replay(it);
	return 0;
}
