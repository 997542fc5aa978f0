/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file compares a data directory with its catalogs. It reads them from
 * their files where it can, so it needs no server, no lock, and no connection
 * to each database.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/complete/gaps.h"
#include "engines/postgresql/unopened/catalogs.h"

enum {
	PG_TABLESPACE = 1213,
	PG_CLASS = 1259,
	PG_DATABASE = 1262,
	BEING_DROPPED = -2, /* as a database's connection limit */
	QUERY_MS = 1000,
};

/* --- Paths --- */

int vouch__pg_is_void(const struct vouch_config *config, const char *name)
{
	char path[VOUCH_PATH_SIZE + VOUCH_PG_GAP_SIZE];

	return VOUCH_FITS(path, "%s/%s", config->pgdata, name) &&
	       vouch__pg_directory_is_empty(path);
}

void vouch__pg_locator_path(const struct vouch_pg_search *it,
			    struct vouch_pg_locator of, const char *suffix,
			    char path[VOUCH_PG_GAP_SIZE])
{
	char space[VOUCH_PG_GAP_SIZE] = "base", rest[24] = "";

	if (of.database != 0)
		VOUCH_PRINT(rest, "/%u", of.database);
	if (of.file != 0)
		vouch__append(rest, sizeof(rest), "", "/%u", of.file);
	/* Three OIDs, a version and a fork's name always fit. */
	if (of.space != VOUCH_PG_DEFAULT_SPACE)
		(void)!VOUCH_FITS(space, "pg_tblspc/%u/%s", of.space,
				  it->version);
	/* So does the whole path. */
	(void)!vouch__build(path, VOUCH_PG_GAP_SIZE, NULL, "%s%s%s", space,
			    rest, suffix);
}

static enum vouch_error_code unreadable(struct vouch_pg_search *it,
					const char *name)
{
	return vouch__error_set(it->error, VOUCH_E_IO,
				"could not read %s/%s: %m", it->config->pgdata,
				name);
}

static enum vouch_error_code gap_add(struct vouch_pg_search *it,
				     struct vouch_pg_locator of,
				     const char *name)
{
	struct vouch_pg_gap *gap =
		vouch__pg_list_grow(it->gaps, it->gap_count, sizeof(*gap));

	if (!gap)
		return VOUCH_NO_MEMORY(it->error);
	it->gaps = gap;
	gap += it->gap_count++;
	*gap = (struct vouch_pg_gap){ .of = of };
	VOUCH_TRY(VOUCH_BUILD(gap->path, it->error, "%s", name));
	for (char *end = gap->path; (end = strchr(end, '/')) != NULL;
	     *end++ = '/') {
		*end = '\0';
		if (vouch__pg_is_void(it->config, gap->path))
			break;
	}
	return VOUCH_OK;
}

static enum vouch_error_code path_expect(struct vouch_pg_search *it,
					 struct vouch_pg_locator of,
					 const char *name)
{
	char path[VOUCH_PATH_SIZE + VOUCH_PG_GAP_SIZE];

	VOUCH_TRY(VOUCH_BUILD(path, it->error, "%s/%s", it->config->pgdata,
			      name));
	if (faccessat(AT_FDCWD, path, F_OK, AT_EACCESS) == 0)
		return VOUCH_OK;
	return errno == ENOENT || errno == ENOTDIR ? gap_add(it, of, name)
						   : unreadable(it, name);
}

enum vouch_error_code vouch__pg_file_expect(struct vouch_pg_search *it,
					    struct vouch_pg_locator of,
					    const char *suffix)
{
	char name[VOUCH_PG_GAP_SIZE];

	vouch__pg_locator_path(it, of, suffix, name);
	return path_expect(it, of, name);
}

enum vouch_error_code vouch__pg_directories_expect(struct vouch_pg_search *it)
{
	static const char *const present[] = {
		"base",	       "global/pg_control", "global/pg_filenode.map",
		"pg_wal",      "pg_commit_ts",	    "pg_logical/mappings",
		"pg_twophase", "pg_tblspc",	    "pg_logical/snapshots",
	};
	static const char *const filled[] = { "pg_xact", "pg_multixact/members",
					      "pg_multixact/offsets" };
	const struct vouch_pg_locator none = { 0 };

	VOUCH_EACH (name, present, VOUCH_COUNT(present))
		VOUCH_TRY(path_expect(it, none, *name));
	/* A restored backup may get all its WAL from the archive. */
	if (it->gap_count == 0 && vouch__pg_is_void(it->config, "pg_wal") &&
	    vouch__pg_file_is_missing(it->config, "backup_label"))
		VOUCH_TRY(gap_add(it, none, "pg_wal"));
	VOUCH_EACH (name, filled, VOUCH_COUNT(filled)) {
		if (!vouch__pg_is_void(it->config, *name))
			continue;
		VOUCH_TRY(gap_add(it, none, *name));
		it->gaps[it->gap_count - 1].may_be_truncated = 1;
	}
	return VOUCH_OK;
}

/* A server that tracks commit timestamps creates their file at its start. */
enum vouch_error_code vouch__pg_transactions_expect(struct vouch_pg_search *it)
{
	struct vouch_pg_locator of = { VOUCH_PG_COMMIT_TS_SPACE, 0, 0 };
	char text[VOUCH_PG_PREPARED_SIZE], name[VOUCH_PG_GAP_SIZE], *rest;

	if (it->control.tracks_commits &&
	    vouch__pg_is_void(it->config, "pg_commit_ts"))
		VOUCH_TRY(gap_add(it, of, "pg_commit_ts"));
	if (vouch__pg_file_is_missing(it->config, VOUCH_PG_PREPARED))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_text_read(it->config, VOUCH_PG_PREPARED, text,
				      sizeof(text), it->error));
	of.space = VOUCH_PG_TWO_PHASE_SPACE;
	for (const char *file = strtok_r(text, "\n", &rest); file;
	     file = strtok_r(NULL, "\n", &rest)) {
		of.file = (uint32_t)strtoull(file, NULL, 16);
		if (vouch__pg_is_undecided(it->config, of.file) &&
		    VOUCH_FITS(name, "pg_twophase/%s", file))
			VOUCH_TRY(path_expect(it, of, name));
	}
	return VOUCH_OK;
}

/* --- Outdated tablespaces --- */

/* Returns the nanoseconds since 1970, or 0 if the creation time is unknown. */
static uint64_t birth_of(const char *path)
{
	struct statx seen;

	if (statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, STATX_BTIME, &seen) !=
		    0 ||
	    !(seen.stx_mask & STATX_BTIME))
		return 0;
	return (uint64_t)seen.stx_btime.tv_sec * 1000000000 +
	       seen.stx_btime.tv_nsec;
}

static int has_relations(const char *directory)
{
	char path[PATH_MAX];

	VOUCH_EACH_ENTRY (entry, directory)
		if (vouch__consists_of(entry->d_name, "0123456789") &&
		    !(VOUCH_FITS(path, "%s/%s", directory, entry->d_name) &&
		      vouch__pg_directory_is_empty(path)))
			return 1;
	return 0;
}

/* A disk that is mounted over a later clone has every file, but old contents.
 * So has a directory that appears when a disk is not mounted. A directory that
 * an administrator has copied is newer, and a clone has new links. */
enum vouch_error_code vouch__pg_births_expect(struct vouch_pg_search *it)
{
	char known[sizeof(it->births)] = "", links[PATH_MAX], path[PATH_MAX];
	char name[VOUCH_PG_GAP_SIZE], key[48];

	if (!vouch__pg_file_is_missing(it->config, VOUCH_PG_BIRTHS))
		VOUCH_TRY(vouch__pg_text_read(it->config, VOUCH_PG_BIRTHS,
					      known, sizeof(known), it->error));
	it->births[0] = '\0';
	VOUCH_PG_JOIN(links, it->config->pgdata, "/pg_tblspc");
	VOUCH_EACH_ENTRY (link, links) {
		const struct vouch_pg_locator of = {
			(uint32_t)strtoul(link->d_name, NULL, 10), 0, 0
		};
		const char *line;
		uint64_t last, born;

		VOUCH_TRY(
			VOUCH_BUILD(path, it->error, "%s/%u", links, of.space));
		VOUCH_PRINT(key, "%u %" PRIu64 " ", of.space, birth_of(path));
		line = strstr(known, key);
		last = line ? strtoull(line + strlen(key), NULL, 10) : 0;
		vouch__pg_locator_path(it, of, "", name);
		VOUCH_TRY(VOUCH_BUILD(path, it->error, "%s/%s",
				      it->config->pgdata, name));
		born = birth_of(path);
		if (born != last && last > it->replaced_ns)
			it->replaced_ns = last;
		if (born != 0 && born < last && has_relations(path))
			VOUCH_TRY(gap_add(it, of, name));
		if (strlen(it->births) + 2 * sizeof(key) < sizeof(it->births))
			vouch__append(it->births, sizeof(it->births), "",
				      "%s%" PRIu64 "\n", key,
				      born ? born : last);
	}
	return VOUCH_OK;
}

/* --- The rows of a catalog's file --- */

struct row {
	struct vouch_pg_bytes tuple, columns;
	struct vouch_pg_locator of; /* the catalog */
	uint64_t page_lsn;
};
typedef enum vouch_error_code row_visit(struct vouch_pg_search *it,
					const struct row *row);

/* It is UNKNOWN until pg_xact on disk has the outcome of its transactions. */
static enum vouch_answer is_visible(const struct vouch_pg_search *it,
				    const struct row *row)
{
	static const struct vouch_pg_catalogs no_writers;

	return vouch__pg_tuple_is_visible(it->config, &no_writers, row->tuple);
}

static enum vouch_error_code pages_visit(struct vouch_pg_search *it, int fd,
					 const char *name,
					 struct vouch_pg_locator of,
					 row_visit *visit)
{
	VOUCH_LOCAL(struct vouch_pg_page, page);
	uint8_t image[VOUCH_PG_PAGE_SIZE];
	ssize_t got;

	while ((got = read(fd, image, sizeof(image))) == sizeof(image)) {
		/* WAL replay restores a torn page. */
		vouch__pg_page_set(page, image);
		for (uint32_t i = 1;
		     !page->is_damaged && i <= VOUCH_COUNT(page->items); i++) {
			struct row row = {
				vouch__pg_tuple_of(page, i), .of = of,
				.page_lsn = (uint64_t)vouch__pg_u32(image)
						    << 32 |
					    vouch__pg_u32(image + 4)
			};

			if (!row.tuple.at)
				continue;
			row.columns = row.tuple;
			if (vouch__pg_take(
				    &row.columns,
				    row.tuple.at[VOUCH_PG_AT_DATA_OFFSET]))
				VOUCH_TRY(visit(it, &row));
		}
		if (vouch__deadline_left_ms(it->deadline) == 0)
			return vouch__error_set(it->error, VOUCH_E_TIMEOUT,
						"timed out while reading %s",
						name);
	}
	return got < 0 ? unreadable(it, name) : VOUCH_OK;
}

/* Sets of->file to the file of a catalog according to a relation map, or to 0.
 */
static enum vouch_error_code map_read(struct vouch_pg_search *it, int fd,
				      const char *directory, uint32_t catalog,
				      struct vouch_pg_locator *of)
{
	uint8_t bytes[1024];
	const ssize_t got = read(fd, bytes, sizeof(bytes));
	struct vouch_pg_bytes map = { bytes, got > 0 ? (size_t)got : 0, 0 };
	struct vouch_pg_locator one = *of;
	char name[2 * VOUCH_PG_GAP_SIZE];

	(void)vouch__pg_take(&map, 4);
	for (uint32_t left = vouch__pg_take_number(&map, 4);
	     left > 0 && !map.is_short; left--) {
		const uint32_t oid = vouch__pg_take_number(&map, 4);

		one.file = vouch__pg_take_number(&map, 4);
		VOUCH_TRY(VOUCH_BUILD(name, it->error, "%s/%u", directory,
				      one.file));
		if (oid == catalog)
			of->file = one.file;
		else if (it->is_of_clone)
			VOUCH_TRY(path_expect(it, one, name));
	}
	return VOUCH_OK;
}

static int name_open(const struct vouch_pg_search *it, const char *name)
{
	char path[VOUCH_PATH_SIZE + 2 * VOUCH_PG_GAP_SIZE];

	errno = ENAMETOOLONG;
	return VOUCH_FITS(path, "%s/%s", it->config->pgdata, name)
		       ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
		       : -1;
}

/* `of` is all zero for a shared catalog. A missing catalog is a gap. */
static enum vouch_error_code rows_visit(struct vouch_pg_search *it,
					struct vouch_pg_locator of,
					uint32_t catalog, row_visit *visit)
{
	char directory[VOUCH_PG_GAP_SIZE] = "global",
	     name[2 * sizeof(directory)];
	VOUCH_OWNED_FD(map) = -1;

	if (of.database != 0)
		vouch__pg_locator_path(it, of, "", directory);
	VOUCH_PG_JOIN(name, directory, "/pg_filenode.map");
	map = name_open(it, name);
	if (map < 0)
		return errno == ENOENT ? gap_add(it, of, name)
				       : unreadable(it, name);
	VOUCH_TRY(map_read(it, map, directory, catalog, &of));
	for (uint32_t segment = 0;; segment++) {
		VOUCH_OWNED_FD(fd) = -1;

		VOUCH_TRY(VOUCH_BUILD(name, it->error, "%s/%u", directory,
				      of.file));
		if (segment > 0)
			vouch__append(name, sizeof(name), ".", "%u", segment);
		fd = name_open(it, name);
		if (fd < 0 && errno != ENOENT)
			return unreadable(it, name);
		if (fd < 0)
			return segment == 0 ? gap_add(it, of, name) : VOUCH_OK;
		VOUCH_TRY(pages_visit(it, fd, name, of, visit));
	}
}

/* --- Databases and tablespaces --- */

static enum vouch_error_code list(struct vouch_pg_search *it, uint32_t space,
				  uint32_t database)
{
	struct vouch_pg_locator *more = vouch__pg_list_grow(
		it->listed, it->listed_count, sizeof(*more));

	if (!more)
		return VOUCH_NO_MEMORY(it->error);
	it->listed = more;
	more[it->listed_count++] =
		(struct vouch_pg_locator){ space, database, 0 };
	return VOUCH_OK;
}

static enum vouch_error_code database_visit(struct vouch_pg_search *it,
					    const struct row *row)
{
	const int is_14 = it->control.major->number == 14;
	const uint32_t limit =
		vouch__pg_number_at(row->columns, is_14 ? 208 : 80, 4);

	if (limit == (uint32_t)BEING_DROPPED ||
	    is_visible(it, row) != VOUCH_YES)
		return VOUCH_OK;
	return list(it, vouch__pg_number_at(row->columns, is_14 ? 224 : 92, 4),
		    vouch__pg_number_at(row->columns, 0, 4));
}

static enum vouch_error_code tablespace_visit(struct vouch_pg_search *it,
					      const struct row *row)
{
	const uint32_t oid = vouch__pg_number_at(row->columns, 0, 4);

	return oid >= VOUCH_PG_FIRST_USER_OID && is_visible(it, row) != VOUCH_NO
		       ? list(it, oid, 0)
		       : VOUCH_OK;
}

/* The server also knows the databases that are newer than the redo point. */
static enum vouch_error_code list_query(struct vouch_pg_search *it)
{
	VOUCH_PG_RESULT(result);

	if (vouch__pg_ask(it->config, NULL,
			  "SELECT CASE WHEN pg_is_in_recovery()"
			  " THEN (pg_last_wal_replay_lsn() - '0/0')::bigint"
			  " ELSE 0 END, 0::oid"
			  " UNION ALL SELECT dattablespace::bigint, oid"
			  " FROM pg_database WHERE datconnlimit <> -2"
			  " UNION ALL SELECT oid::bigint, 0::oid"
			  " FROM pg_tablespace WHERE oid >= 16384",
			  vouch__deadline_within(it->deadline, QUERY_MS),
			  &result, VOUCH_IGNORED) != VOUCH_OK ||
	    !vouch__pg_value_u64(result, 0, 0, &it->replayed))
		return VOUCH_OK; /* the files are read instead */
	it->is_queried = 1;
	for (int i = 1; i < PQntuples(result); i++) {
		uint32_t space, database;

		if (!vouch__pg_value_u32(result, i, 0, &space) ||
		    !vouch__pg_value_u32(result, i, 1, &database))
			return vouch__error_set(it->error, VOUCH_E_MALFORMED,
						"the local server returned an "
						"invalid result");
		VOUCH_TRY(list(it, space, database));
	}
	return VOUCH_OK;
}

/* WAL replay creates a database's PG_VERSION only together with the database.
 */
enum vouch_error_code vouch__pg_databases_expect(struct vouch_pg_search *it,
						 int may_query)
{
	const struct vouch_pg_locator shared = { 0 };

	if (may_query)
		VOUCH_TRY(list_query(it));
	if (!it->is_queried) {
		VOUCH_TRY(rows_visit(it, shared, PG_DATABASE, database_visit));
		VOUCH_TRY(rows_visit(it, shared, PG_TABLESPACE,
				     tablespace_visit));
	}
	VOUCH_EACH (one, it->listed, it->listed_count)
		if (one->database != 0)
			VOUCH_TRY(
				vouch__pg_file_expect(it, *one, "/PG_VERSION"));
	return VOUCH_OK;
}

/* --- Relations --- */

/* An unlogged relation is rebuilt from its initialization fork. A row whose
 * transaction has no outcome may be left from a crash, and an administrator may
 * have removed its file. So that row counts only if its directory is lost. */
static enum vouch_error_code relation_visit(struct vouch_pg_search *it,
					    const struct row *row)
{
	struct vouch_pg_locator of = {
		vouch__pg_number_at(row->columns, 92, 4),
		row->of.database,
		vouch__pg_number_at(row->columns, 88, 4),
	};
	const size_t at = it->control.major->number >= 18 ? 118 : 114;
	const uint32_t persistence = vouch__pg_number_at(row->columns, at, 1);
	const size_t before = it->gap_count;
	char directory[VOUCH_PG_GAP_SIZE];
	enum vouch_answer visible;

	/* An extension's table access method may keep its data elsewhere. */
	if (of.space == 0 && it->is_of_clone && persistence == 'p' &&
	    (vouch__pg_number_at(row->columns, 84, 4) <
		     VOUCH_PG_FIRST_USER_OID ||
	     vouch__pg_number_at(row->columns, at + 1, 1) == 'i'))
		of.space = row->of.space;
	/* Shared relations are mapped, so they have no file number here. */
	if (of.space == 0 || of.file == 0 ||
	    (persistence != 'p' && persistence != 'u'))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_file_expect(it, of,
					persistence == 'u' ? "_init" : ""));
	if (it->gap_count == before)
		return VOUCH_OK;
	visible = is_visible(it, row);
	vouch__pg_locator_path(
		it, (struct vouch_pg_locator){ of.space, of.database, 0 }, "",
		directory);
	it->gaps[before].is_old = row->page_lsn <= it->control.redo;
	it->gaps[before].may_be_truncated = visible == VOUCH_UNKNOWN;
	if (visible == VOUCH_NO ||
	    (visible == VOUCH_UNKNOWN &&
	     (persistence == 'u' || !vouch__pg_is_void(it->config, directory))))
		it->gap_count = before;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_relations_expect(struct vouch_pg_search *it)
{
	VOUCH_EACH (one, it->listed, it->listed_count)
		if (one->database != 0)
			VOUCH_TRY(
				rows_visit(it, *one, PG_CLASS, relation_visit));
	return VOUCH_OK;
}
