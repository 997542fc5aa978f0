/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file fills and empties the holding directories that preserve unlogged
 * relations, and keeps pg_prewarm away from those relations. */
#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <search.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/page_checksum.h"
#include "engines/postgresql/datadir/unlogged.h"

#define DIRECTORY (O_RDONLY | O_DIRECTORY | O_CLOEXEC)

struct walk;
typedef int file_work(struct walk *, int database, int holding,
		      const char *name);

struct walk {
	int (*visit)(struct walk *, int database);
	file_work *work; /* for database_files_visit() */
	struct vouch_deadline deadline;
	size_t count;
	int hides; /* the init forks move into the holding directory */
	void *data;
};

/* Visits the directories that a path of patterns matches, and closes
 * `directory`. A tablespace whose link leads nowhere is an error. */
static int descend(struct walk *walk, int directory, const char *const *path)
{
	VOUCH_OWNED_DIRECTORY(list) = vouch__directory_of(directory);
	const struct dirent *entry;
	int failure = 0;

	if (!list)
		return errno == ENOTDIR ? 0 : errno;
	if (!*path)
		return walk->visit(walk, directory);
	while (failure == 0) {
		errno = 0;
		entry = readdir(list);
		if (!entry)
			return errno;
		if (fnmatch(*path, entry->d_name, 0) == 0)
			failure = descend(
				walk,
				openat(directory, entry->d_name, DIRECTORY),
				path + 1);
	}
	return failure;
}

static int databases_visit(const struct vouch_config *config, struct walk *walk)
{
	char version[24];
	const char *const base[] = { "base", "[0-9]*", NULL };
	const char *const spaces[] = { "pg_tblspc", "[0-9]*", version, "[0-9]*",
				       NULL };
	const struct vouch_pg_major *major;
	int failure;

	if (vouch__pg_major_read(config, &major, VOUCH_IGNORED) != VOUCH_OK)
		return EINVAL;
	VOUCH_PRINT(version, "PG_%d_*", major->number);
	failure = descend(walk, open(config->pgdata, DIRECTORY), base);
	return failure ? failure
		       : descend(walk, open(config->pgdata, DIRECTORY), spaces);
}

/* Links `name` and its further segments. PostgreSQL leaves no gaps. */
static int fork_link(int database, int holding, const char *name, size_t *count)
{
	char segment[64];

	for (unsigned int number = 0;; number++) {
		if (!VOUCH_FITS(segment, number ? "%s.%u" : "%s", name, number))
			return ENAMETOOLONG;
		if (linkat(database, segment, holding, segment, 0) != 0)
			return errno == ENOENT ? 0 : errno;
		++*count;
	}
}

static int is_init_fork(const struct dirent *entry)
{
	const size_t digits = strspn(entry->d_name, "0123456789");

	return digits > 0 && digits <= 20 &&
	       strcmp(entry->d_name + digits, "_init") == 0;
}

static int relation_link(int database, int holding, const char *init,
			 size_t *count)
{
	static const char *const forks[] = { "", "_fsm", "_vm" };
	char name[32];
	int failure = 0;

	for (size_t i = 0; i < VOUCH_COUNT(forks) && !failure; i++) {
		if (!VOUCH_FITS(name, "%.*s%s", (int)strcspn(init, "_"), init,
				forks[i]))
			return ENAMETOOLONG;
		failure = fork_link(database, holding, name, count);
	}
	return failure;
}

static void names_free(struct dirent **names, int count)
{
	for (int i = 0; i < count; i++)
		free(names[i]);
	free(names);
}

static int database_fill(struct walk *walk, int database)
{
	struct dirent **names = NULL;
	const int count = scandirat(database, ".", &names, is_init_fork, NULL);
	int holding = -1, failure = count < 0 ? errno : 0;

	if (count > 0 &&
	    (mkdirat(database, VOUCH_PG_HOLDING, 0700) != 0 ||
	     (holding = openat(database, VOUCH_PG_HOLDING, DIRECTORY)) < 0))
		failure = errno;
	for (int i = 0; i < count && !failure; i++)
		failure = relation_link(database, holding, names[i]->d_name,
					&walk->count);
	if (holding >= 0) {
		if (!failure && (fsync(holding) != 0 || fsync(database) != 0))
			failure = errno;
		(void)close(holding);
	}
	names_free(names, count);
	return failure;
}

static int is_file(const struct dirent *entry)
{
	return entry->d_name[0] != '.';
}

static int held_files_visit(struct walk *walk, int database, file_work *work)
{
	VOUCH_OWNED_FD(holding) =
		openat(database, VOUCH_PG_HOLDING, DIRECTORY | O_NOFOLLOW);
	struct dirent **names = NULL;
	int count, failure;

	if (holding < 0)
		return errno;
	count = scandirat(holding, ".", &names, is_file, NULL);
	failure = count < 0 ? errno : 0;
	for (int i = 0; i < count && !failure; i++)
		failure = work(walk, database, holding, names[i]->d_name);
	names_free(names, count);
	return failure;
}

static int file_link_back(struct walk *walk, int database, int holding,
			  const char *name)
{
	(void)walk;
	if (unlinkat(database, name, 0) != 0 && errno != ENOENT)
		return errno;
	return linkat(holding, name, database, name, 0) == 0 ? 0 : errno;
}

static int has_holding(int database)
{
	return faccessat(database, VOUCH_PG_HOLDING, F_OK, AT_EACCESS) == 0 ||
	       errno != ENOENT;
}

static int database_link_back(struct walk *walk, int database)
{
	int failure;

	if (!has_holding(database))
		return 0;
	failure = held_files_visit(walk, database, file_link_back);
	return failure || fsync(database) == 0 ? failure : errno;
}

static int init_fork_hide(int database, int holding, const char *name)
{
	return renameat(database, name, holding, name) == 0 ? 0 : errno;
}

/* WAL replay or pg_rewind may have created the fork again, and another process
 * may be doing the same work. */
static int init_fork_return(int holding, int database, const char *name)
{
	const int result = faccessat(database, name, F_OK, AT_EACCESS) == 0
				   ? unlinkat(holding, name, 0)
				   : renameat(holding, name, database, name);

	return result == 0 || errno == ENOENT ? 0 : errno;
}

static int init_forks_move(int from, int to,
			   int (*move)(int from, int to, const char *name))
{
	struct dirent **names = NULL;
	const int count = scandirat(from, ".", &names, is_init_fork, NULL);
	int failure = count < 0 ? errno : 0;

	for (int i = 0; i < count && !failure; i++)
		failure = move(from, to, names[i]->d_name);
	if (!failure && count > 0 && (fsync(to) != 0 || fsync(from) != 0))
		failure = errno;
	names_free(names, count);
	return failure;
}

static int database_init_forks_move(struct walk *walk, int database)
{
	VOUCH_OWNED_FD(holding) =
		openat(database, VOUCH_PG_HOLDING, DIRECTORY | O_NOFOLLOW);

	if (holding < 0)
		return errno == ENOENT ? 0 : errno;
	return walk->hides
		       ? init_forks_move(database, holding, init_fork_hide)
		       : init_forks_move(holding, database, init_fork_return);
}

static int file_renumber(struct walk *walk, int database, int holding,
			 const char *name)
{
	(void)database;
	return strpbrk(name, "._")
		       ? 0
		       : vouch__pg_gist_renumber(holding, name, walk->deadline);
}

static int database_files_visit(struct walk *walk, int database)
{
	return has_holding(database)
		       ? held_files_visit(walk, database, walk->work)
		       : 0;
}

static int file_remove(struct walk *walk, int database, int holding,
		       const char *name)
{
	(void)database;
	if (vouch__deadline_left_ms(walk->deadline) == 0)
		return ETIMEDOUT;
	return unlinkat(holding, name, 0) == 0 ? 0 : errno;
}

static int database_remove(struct walk *walk, int database)
{
	int failure;

	if (!has_holding(database))
		return 0;
	failure = held_files_visit(walk, database, file_remove);
	if (!failure &&
	    (unlinkat(database, VOUCH_PG_HOLDING, AT_REMOVEDIR) != 0 ||
	     fsync(database) != 0))
		failure = errno;
	return failure;
}

int vouch__pg_holding_fill(const struct vouch_config *config, size_t *count)
{
	struct walk walk = { .visit = database_fill };
	const int failure = databases_visit(config, &walk);

	*count = walk.count;
	return failure;
}

/* Returns EEXIST for an init fork. */
static int database_search(struct walk *walk, int database)
{
	VOUCH_OWNED_DIRECTORY(list) =
		vouch__directory_of(openat(database, ".", DIRECTORY));
	const struct dirent *entry;

	if (!list)
		return errno;
	if (vouch__deadline_left_ms(walk->deadline) == 0)
		return ETIMEDOUT;
	for (errno = 0; (entry = readdir(list)); walk->count--) {
		if (is_init_fork(entry))
			return EEXIST;
		if (walk->count == 0)
			return E2BIG;
	}
	return errno;
}

enum vouch_answer vouch__pg_unlogged_exist(const struct vouch_config *config,
					   size_t files,
					   struct vouch_deadline deadline)
{
	struct walk walk = { .visit = database_search,
			     .deadline = deadline,
			     .count = files };
	const int failure = databases_visit(config, &walk);

	return failure == 0	   ? VOUCH_NO
	       : failure == EEXIST ? VOUCH_YES
				   : VOUCH_UNKNOWN;
}

int vouch__pg_holding_link_back(const struct vouch_config *config)
{
	struct walk walk = { .visit = database_link_back };

	return databases_visit(config, &walk);
}

int vouch__pg_init_forks_hide(const struct vouch_config *config)
{
	struct walk walk = { .visit = database_init_forks_move, .hides = 1 };

	return databases_visit(config, &walk);
}

int vouch__pg_init_forks_return(const struct vouch_config *config)
{
	struct walk walk = { .visit = database_init_forks_move };

	return databases_visit(config, &walk);
}

int vouch__pg_holding_renumber(const struct vouch_config *config,
			       struct vouch_deadline deadline)
{
	struct walk walk = { .visit = database_files_visit,
			     .work = file_renumber,
			     .deadline = deadline };

	return databases_visit(config, &walk);
}

int vouch__pg_holding_remove(const struct vouch_config *config,
			     struct vouch_deadline deadline)
{
	struct walk walk = { .visit = database_remove, .deadline = deadline };

	return databases_visit(config, &walk);
}

/* --- pg_prewarm --- */

/* After the header, each line is DATABASE,TABLESPACE,FILENODE,FORK,BLOCK. */
#define BLOCKS "autoprewarm.blocks"
#define HEADER "<<%010u>>\n"

/* The keys of the set are file node numbers, stored in place of pointers. */
static int number_compare(const void *one, const void *other)
{
	return ((uintptr_t)one > (uintptr_t)other) -
	       ((uintptr_t)one < (uintptr_t)other);
}

static void number_free(void *number)
{
	(void)number;
}

static int number_add(struct walk *walk, int database, int holding,
		      const char *name)
{
	const uintptr_t number = strtoul(name, NULL, 10);

	(void)database;
	(void)holding;
	return tsearch((void *)number, walk->data, number_compare) ? 0 : ENOMEM;
}

/* A relation with the same number in another database is only not prewarmed. */
static int blocks_copy(FILE *in, FILE *out, void *const *held)
{
	unsigned int count = 0, number;
	char line[128];
	long end;

	(void)fprintf(out, HEADER, count);
	while (fgets(line, sizeof(line), in)) {
		if (sscanf(line, "%*u,%*u,%u,", &number) != 1 ||
		    tfind((void *)(uintptr_t)number, held, number_compare))
			continue;
		(void)fputs(line, out);
		count++;
	}
	end = ftell(out);
	rewind(out);
	(void)fprintf(out, HEADER, count);
	return ferror(in) || fseek(out, end, SEEK_SET) != 0 ? EIO : 0;
}

int vouch__pg_prewarm_prune(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + sizeof(BLOCKS)], *text = NULL;
	void *held = NULL;
	struct walk walk = { .visit = database_files_visit,
			     .work = number_add,
			     .data = &held };
	FILE *in, *out;
	size_t size;
	int failure;

	in = fopen(VOUCH_PG_JOIN(path, config->pgdata, "/" BLOCKS), "re");
	if (!in)
		return errno == ENOENT ? 0 : errno;
	out = open_memstream(&text, &size);
	failure = out ? databases_visit(config, &walk) : ENOMEM;
	if (failure == 0)
		failure = blocks_copy(in, out, &held);
	if (out && fclose(out) != 0)
		failure = ENOMEM;
	if (failure == 0 && vouch__pg_file_replace(config, BLOCKS, text,
						   VOUCH_IGNORED) != VOUCH_OK)
		failure = EIO;
	(void)fclose(in);
	tdestroy(held, number_free);
	free(text);
	return failure;
}

/* --- GiST indexes --------------------------------------------------------- */

enum { PAGE = VOUCH_PG_DATA_PAGE_SIZE, GIST_PAGE_ID = 0xFF81 };

/* The header of every page, and the special space of a GiST page. */
union page {
	struct {
		uint32_t lsn_high, lsn_low;
		uint16_t checksum, flags, lower, upper, special, size_version;
		uint8_t content[PAGE - 36];
		uint32_t split_high, split_low, right_link;
		uint16_t gist_flags, id;
	};
	uint32_t words[PAGE / sizeof(uint32_t)];
};
_Static_assert(sizeof(union page) == PAGE, "a page has no padding");

static int is_gist(const union page *page)
{
	return page->special == PAGE - 16 && page->id == GIST_PAGE_ID;
}

/* A checksum that was not right stays as it is: checksums are off, or the page
 * is damaged. Returns false if the page needs no change. */
static int page_renumber(union page *page, uint32_t block)
{
	int has_checksum;

	if (!is_gist(page) || (page->lsn_high == 0 && page->lsn_low == 1 &&
			       page->split_high == 0 && page->split_low <= 1))
		return 0;
	has_checksum = page->checksum == vouch__pg_page_checksum(page, block);
	page->lsn_high = page->split_high = page->split_low = 0;
	page->lsn_low = 1;
	if (has_checksum)
		page->checksum = vouch__pg_page_checksum(page, block);
	return 1;
}

static int segment_renumber(int fd, uint32_t *block,
			    struct vouch_deadline deadline)
{
	union page page;
	ssize_t got;

	for (off_t at = 0; (got = pread(fd, &page, PAGE, at)) == PAGE;
	     at += PAGE) {
		if (vouch__deadline_left_ms(deadline) == 0)
			return ETIMEDOUT;
		errno = ENOSPC; /* a short write sets none */
		if (page_renumber(&page, (*block)++) &&
		    pwrite(fd, &page, PAGE, at) != PAGE)
			return errno;
	}
	if (got != 0)
		return got < 0 ? errno : EINVAL;
	return fsync(fd) == 0 ? 0 : errno;
}

/* An index always has its first page. A table may have none, or one of zeros.
 */
static int first_page_check(int directory, const char *name, int *found)
{
	VOUCH_OWNED_FD(fd) = openat(directory, name, O_RDONLY | O_CLOEXEC);
	union page page = { .words = { 0 } };
	int failure = fd >= 0 && read(fd, &page, PAGE) >= 0 ? 0 : errno;

	if (page.size_version != 0 && (page.size_version & 0xFF00) != PAGE)
		failure = ENOTSUP;
	*found = is_gist(&page);
	return failure;
}

int vouch__pg_gist_renumber(int directory, const char *name,
			    struct vouch_deadline deadline)
{
	char segment[64];
	uint32_t block = 0;
	int found, failure = first_page_check(directory, name, &found);

	for (unsigned int number = 0; found && failure == 0; number++) {
		VOUCH_OWNED_FD(fd) = -1;

		if (!VOUCH_FITS(segment, number ? "%s.%u" : "%s", name, number))
			return ENAMETOOLONG;
		fd = openat(directory, segment, O_RDWR | O_CLOEXEC);
		if (fd < 0)
			return errno == ENOENT ? 0 : errno;
		failure = segment_renumber(fd, &block, deadline);
	}
	return failure;
}
