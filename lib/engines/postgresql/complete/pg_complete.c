/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file runs the search for gaps, keeps the record of them, and creates the
 * missing directories that held only temporary files. */
#include <fcntl.h>
#include <sys/stat.h>
#include <time.h>

#include "common/crc32c.h"
#include "common/file_system.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/complete/gaps.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/reader.h"

enum { PATHS_MAX = 64, ROUNDS = 3, AT_CATALOG_VERSION = 12 };
#define PATH_ROOM (VOUCH_PATH_SIZE + 2 * VOUCH_PG_GAP_SIZE)
#define RECORD_SIZE ((PATHS_MAX + 1) * VOUCH_PG_GAP_SIZE)

/* --- The record --- */

/* The file has the two numbers, and then one path on each line. */
struct record {
	/* The lost files have all changes up to this LSN. So if they return, a
	 * replay that begins no later makes them current. 0: that is unknown.
	 */
	uint64_t position;
	uint64_t found_ns; /* since 1970 */
	uint32_t count;
	char paths[PATHS_MAX][VOUCH_PG_GAP_SIZE]; /* "." stands for any other */
};

static int is_recorded(const struct record *record, const char *path)
{
	VOUCH_EACH (one, record->paths, record->count)
		if (vouch__path_below(path, *one) || strcmp(*one, ".") == 0)
			return 1;
	return 0;
}

static void path_record(struct record *record, const char *path)
{
	if (is_recorded(record, path))
		return;
	VOUCH_PRINT(record->paths[record->count], "%s",
		    record->count + 1 < PATHS_MAX ? path : ".");
	record->count++;
}

/* A damaged file still shows that something is missing. */
static enum vouch_error_code record_read(const struct vouch_config *config,
					 const char *name,
					 struct record *record,
					 struct vouch_error *error)
{
	char text[RECORD_SIZE], *rest = NULL;
	struct vouch_error why = { 0 };
	const enum vouch_error_code code =
		vouch__pg_text_read(config, name, text, sizeof(text), &why);

	record->position = record->count = 0;
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	if (code != VOUCH_OK)
		return vouch__error_set(error, code, "%s", why.text);
	record->position = strtoull(text, &rest, 16);
	record->found_ns = strtoull(rest, &rest, 10);
	for (const char *line; (line = strtok_r(NULL, "\n", &rest)) != NULL;)
		path_record(record, line);
	if (record->count == 0)
		*record = (struct record){ .count = 1, .paths = { "." } };
	return VOUCH_OK;
}

static enum vouch_error_code record_write(const struct vouch_config *config,
					  const struct record *record,
					  struct vouch_error *error)
{
	char text[RECORD_SIZE];

	if (record->count == 0)
		return vouch__pg_file_remove(config, VOUCH_PG_INCOMPLETE,
					     error);
	VOUCH_PRINT(text, "%" PRIX64 " %" PRIu64 "\n", record->position,
		    record->found_ns);
	VOUCH_EACH (path, record->paths, record->count)
		vouch__append(text, sizeof(text), "", "%s\n", *path);
	return vouch__pg_file_replace(config, VOUCH_PG_INCOMPLETE, text, error);
}

static int is_listed(const struct vouch_pg_search *it, uint32_t space,
		     uint32_t database)
{
	VOUCH_EACH (one, it->listed, it->listed_count)
		if (one->database == database &&
		    (database || one->space == space))
			return 1;
	return 0;
}

static uint32_t oid_after(const char *path, int slashes)
{
	while (slashes-- > 0 && path)
		if ((path = strchr(path, '/')) != NULL)
			path++;
	return path ? (uint32_t)strtoul(path, NULL, 10) : 0;
}

/* Returns true if the path's database or tablespace no longer exists. */
static int is_dropped(const struct vouch_pg_search *it, const char *path)
{
	const int is_linked = vouch__starts_with(path, "pg_tblspc/");
	const uint32_t space = is_linked ? oid_after(path, 1) : 0;
	const uint32_t database = is_linked || vouch__starts_with(path, "base/")
					  ? oid_after(path, is_linked ? 3 : 1)
					  : 0;

	return it->is_queried && ((space && !is_listed(it, space, 0)) ||
				  (database && !is_listed(it, 0, database)));
}

/* Replay creates the file of each relation that it changes, so a directory that
 * is still void has missed no change. Other files are changed in memory. */
static void record_advance(const struct vouch_pg_search *it,
			   struct record *record)
{
	uint64_t position = it->is_queried ? it->replayed : it->control.redo;

	VOUCH_EACH (path, record->paths, record->count) {
		if (!vouch__starts_with_any(*path,
					    VOUCH_LIST("base/", "pg_tblspc")))
			record->position = 0;
		if (!vouch__pg_is_void(it->config, *path))
			position = 0;
	}
	if (record->position != 0 && position > record->position)
		record->position = position;
}

static int is_older(const char *path, uint64_t ns)
{
	struct statx seen;
	const struct statx_timestamp *born = &seen.stx_btime;

	if (statx(AT_FDCWD, path, 0, STATX_BTIME | STATX_MTIME, &seen) != 0)
		return 0;
	if (!(seen.stx_mask & STATX_BTIME))
		born = &seen.stx_mtime;
	return (uint64_t)born->tv_sec * 1000000000 + born->tv_nsec < ns;
}

/* What replay has created in the place of the lost files is newer than the
 * record. The next search finds a path again that is still void. */
static int may_be_original(const struct vouch_config *config,
			   const struct record *record, const char *name)
{
	char path[PATH_ROOM], inner[PATH_ROOM];
	int entries = 0;

	if (strcmp(name, ".") == 0 ||
	    !VOUCH_FITS(path, "%s/%s", config->pgdata, name))
		return 0;
	VOUCH_EACH_ENTRY (entry, path) {
		entries++;
		if (strcmp(entry->d_name, "lost+found") != 0 &&
		    VOUCH_FITS(inner, "%s/%s", path, entry->d_name) &&
		    is_older(inner, record->found_ns))
			return 1;
	}
	return entries == 0 && (vouch__pg_is_void(config, name) ||
				is_older(path, record->found_ns));
}

/* Files that have returned are current after the next start. */
static void returned_forget(const struct vouch_pg_search *it,
			    struct record *record)
{
	uint32_t kept = 0;

	if (record->position == 0 || it->control.redo > record->position)
		return;
	for (uint32_t i = 0; i < record->count; i++)
		if (!may_be_original(it->config, record, record->paths[i]))
			memmove(record->paths[kept++], record->paths[i],
				VOUCH_PG_GAP_SIZE);
	record->count = kept;
}

/* Returns false unless the tablespace has a link to another directory. */
static int location_read(const struct vouch_config *config, uint32_t space,
			 char location[VOUCH_PATH_SIZE])
{
	char path[PATH_ROOM];

	memset(location, 0, VOUCH_PATH_SIZE);
	return VOUCH_FITS(path, "%s/pg_tblspc/%u", config->pgdata, space) &&
	       readlink(path, location, VOUCH_PATH_SIZE - 1) > 0 &&
	       location[0] == '/';
}

static void record_describe(const struct vouch_pg_search *it,
			    const struct record *record,
			    struct vouch_missing *missing)
{
	char location[VOUCH_PATH_SIZE];
	const char *name = record->paths[0];
	const uint32_t space =
		vouch__starts_with(name, "pg_tblspc/") ? oid_after(name, 1) : 0;

	if (record->count == 0)
		return;
	missing->may_return =
		record->position != 0 && it->control.redo <= record->position;
	if (location_read(it->config, space, location))
		VOUCH_PRINT(missing->place, "%.255s", location);
	else
		VOUCH_PRINT(missing->place, "%.170s/%s", it->config->pgdata,
			    name);
}

/* --- The tablespaces' directories --- */

/* Reading pg_class is too slow for a failover. It is needed only after a
 * directory has been removed, emptied or replaced, which changes `layout`. */
struct checksums {
	uint32_t layout, entries;
};

static void directory_sum(const char *path, struct checksums *sums)
{
	char marker[PATH_ROOM + 16];
	struct statx seen = { 0 };
	uint64_t identity[4];

	/* The check of each database covers its default tablespace. */
	if (VOUCH_FITS(marker, "%s/PG_VERSION", path) &&
	    faccessat(AT_FDCWD, marker, F_OK, AT_EACCESS) == 0)
		return;
	/* After an error the zeros differ from any directory. */
	(void)statx(AT_FDCWD, path, 0, STATX_INO | STATX_BTIME | STATX_CTIME,
		    &seen);
	identity[0] = seen.stx_ino;
	identity[1] = (uint64_t)seen.stx_btime.tv_sec;
	identity[2] = seen.stx_btime.tv_nsec;
	identity[3] = (uint64_t)vouch__pg_directory_is_empty(path);
	sums->layout += vouch__crc32c(vouch__crc32c(0, path, strlen(path)),
				      identity, sizeof(identity));
	sums->entries +=
		(uint32_t)seen.stx_ctime.tv_sec + seen.stx_ctime.tv_nsec;
}

/* Returns false without a tablespace of the user. */
static int checksums_make(const struct vouch_pg_search *it, char text[32])
{
	struct checksums sums = { 0, (uint32_t)it->control.redo };
	char name[VOUCH_PG_GAP_SIZE], path[PATH_ROOM], inner[PATH_ROOM];
	int has_spaces = 0;

	VOUCH_EACH (one, it->listed, it->listed_count) {
		struct vouch_pg_locator of = *one;

		if (of.space == VOUCH_PG_DEFAULT_SPACE)
			continue;
		has_spaces = 1;
		if (of.database != 0)
			of.space = VOUCH_PG_DEFAULT_SPACE;
		vouch__pg_locator_path(it, of, "", name);
		VOUCH_PG_JOIN3(path, it->config->pgdata, "/", name);
		directory_sum(path, &sums);
		if (of.database != 0)
			continue;
		VOUCH_EACH_ENTRY (entry, path)
			if (oid_after(entry->d_name, 0) != 0 &&
			    VOUCH_FITS(inner, "%s/%s", path, entry->d_name))
				directory_sum(inner, &sums);
	}
	(void)snprintf(text, 32, "%08x %08x\n", sums.layout, sums.entries);
	return has_spaces;
}

/* After an error the server reports the missing directory. */
static void directory_make(const struct vouch_config *config, const char *path)
{
	struct stat pgdata;

	if (stat(config->pgdata, &pgdata) == 0 && pgdata.st_uid == geteuid() &&
	    mkdir(path, 0700) == 0)
		(void)chmod(path, pgdata.st_mode & 0750);
}

static void directory_prepare(const struct vouch_config *config,
			      const char *name)
{
	char path[PATH_ROOM];

	if (VOUCH_FITS(path, "%s/%s", config->pgdata, name))
		directory_make(config, path);
}

/* A base backup omits the contents of these too. */
static void scratch_prepare(const struct vouch_config *config)
{
	static const char *const names[] = {
		"pg_dynshmem",	"pg_notify", "pg_replslot", "pg_serial",
		"pg_snapshots", "pg_stat",   "pg_stat_tmp", "pg_subtrans",
	};

	VOUCH_EACH (name, names, VOUCH_COUNT(names))
		directory_prepare(config, *name);
}

/* No relation is missing, so a lost tablespace had only temporary files. A file
 * system that is mounted later would hide a new location. */
static void tablespaces_prepare(const struct vouch_pg_search *it)
{
	char links[PATH_ROOM], location[VOUCH_PATH_SIZE], disk[VOUCH_PATH_SIZE],
		name[VOUCH_PG_GAP_SIZE];

	VOUCH_PG_JOIN(links, it->config->pgdata, "/pg_tblspc");
	VOUCH_EACH_ENTRY (link, links)
		if (location_read(it->config, oid_after(link->d_name, 0),
				  location) &&
		    !vouch__mount_missing(location, "/etc/fstab",
					  "/proc/self/mounts", disk))
			directory_make(it->config, location);
	VOUCH_EACH (one, it->listed, it->listed_count) {
		vouch__pg_locator_path(it, *one, "", name);
		if (one->database == 0)
			directory_prepare(it->config, name);
	}
}

/* --- Prepared transactions --- */

/* Any of the files shows an emptied directory, so not all need to fit. */
static void prepared_list(const struct vouch_config *config,
			  char text[VOUCH_PG_PREPARED_SIZE])
{
	char path[PATH_ROOM];

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_twophase");
	VOUCH_EACH_ENTRY (entry, path)
		if (vouch__consists_of(entry->d_name, "0123456789ABCDEF") &&
		    !strstr(text, entry->d_name) &&
		    strlen(text) + strlen(entry->d_name) + 3 <
			    VOUCH_PG_PREPARED_SIZE)
			vouch__append(text, VOUCH_PG_PREPARED_SIZE, "", "%s\n",
				      entry->d_name);
}

/* A full disk must not veto a node, or fail a stop. The old list stays valid.
 */
static void list_write(const struct vouch_config *config, const char *name,
		       const char *text)
{
	char old[2 * VOUCH_PG_PREPARED_SIZE];

	/* After an error the text is empty. */
	(void)!vouch__pg_text_read(config, name, old, sizeof(old),
				   VOUCH_IGNORED);
	/* The next check writes it again. */
	if (strcmp(old, text) != 0)
		(void)!vouch__pg_file_replace(config, name, text,
					      VOUCH_IGNORED);
}

void vouch__pg_prepared_add(const struct vouch_config *config)
{
	char text[VOUCH_PG_PREPARED_SIZE];

	/* After an error the text is empty. */
	(void)!vouch__pg_text_read(config, VOUCH_PG_PREPARED, text,
				   sizeof(text), VOUCH_IGNORED);
	prepared_list(config, text);
	list_write(config, VOUCH_PG_PREPARED, text);
}

/* --- The check --- */

struct check {
	struct vouch_pg_search search;
	enum vouch_data_check depth;
	int runs;
	struct record record, accepted;
	int has_read_relations, needs_acceptance;
	char checksums[32];
};

static enum vouch_error_code control_read(struct vouch_pg_search *it)
{
	uint8_t head[AT_CATALOG_VERSION + 4] = { 0 };
	size_t length;

	VOUCH_TRY(vouch__pg_control_read(it->config, &it->control, it->error));
	VOUCH_TRY(vouch__pg_file_read(it->config, "global/pg_control", head,
				      sizeof(head), &length, it->error));
	return VOUCH_BUILD(it->version, it->error, "PG_%d_%u",
			   it->control.major->number,
			   vouch__pg_u32(head + AT_CATALOG_VERSION));
}

/* Returns true if the layout of the tablespaces has changed. */
static int relations_plan(struct check *it)
{
	char last[sizeof(it->checksums)];
	int has_changed;

	it->has_read_relations = checksums_make(&it->search, it->checksums);
	if (!it->has_read_relations || it->depth == VOUCH_DATA_AT_START)
		return 0;
	/* After an error the text is empty, and differs. */
	(void)!vouch__pg_text_read(it->search.config, VOUCH_PG_VERIFIED, last,
				   sizeof(last), VOUCH_IGNORED);
	has_changed = strncmp(last, it->checksums, 8) != 0;
	it->has_read_relations =
		has_changed ||
		(it->depth == VOUCH_DATA_THOROUGH &&
		 (it->accepted.count > 0 || strcmp(last, it->checksums) != 0));
	return has_changed;
}

static void known_gaps_drop(struct check *it)
{
	struct vouch_pg_search *search = &it->search;
	size_t kept = 0;

	VOUCH_EACH (gap, search->gaps, search->gap_count) {
		if (is_recorded(&it->accepted, gap->path))
			it->needs_acceptance = 1;
		else if (!is_recorded(&it->record, gap->path))
			search->gaps[kept++] = *gap;
	}
	search->gap_count = kept;
}

/* The files of a base backup match no catalog until replay has reached its end.
 * A running primary has a backup_label during an exclusive backup. */
static enum vouch_error_code search_once(struct check *it)
{
	struct vouch_pg_search *search = &it->search;
	const struct vouch_config *config = search->config;
	int has_changed;

	search->gap_count = search->listed_count = 0;
	search->is_queried = it->has_read_relations = 0;
	search->replayed = 0;
	VOUCH_TRY(vouch__pg_directories_expect(search));
	if (vouch__pg_file_is_missing(config, "global/pg_control") ||
	    vouch__pg_is_void(config, "pg_wal"))
		return VOUCH_OK;
	VOUCH_TRY(control_read(search));
	VOUCH_TRY(vouch__pg_births_expect(search));
	/* The loss of a newer directory was not accepted. */
	if (search->replaced_ns > it->accepted.found_ns)
		it->accepted.count = 0;
	if (search->control.backup_start != 0 ||
	    ((!it->runs || search->control.state != VOUCH_PG_IN_PRODUCTION) &&
	     vouch__pg_file_exists(config, "backup_label")))
		return VOUCH_OK;
	VOUCH_TRY(vouch__pg_transactions_expect(search));
	VOUCH_TRY(vouch__pg_databases_expect(
		search, it->runs && !vouch__pg_rejects_queries(config)));
	has_changed = relations_plan(it);
	if (it->has_read_relations)
		VOUCH_TRY(vouch__pg_relations_expect(search));
	known_gaps_drop(it);
	if (search->gap_count > 0 || (has_changed && search->replayed != 0))
		VOUCH_TRY(vouch__pg_gaps_replay(search));
	known_gaps_drop(it);
	return VOUCH_OK;
}

/* A running server changes its files during a search. So a gap counts only if
 * two searches in a row begin with it. */
static enum vouch_error_code search(struct check *it)
{
	char first[VOUCH_PG_GAP_SIZE] = "";

	for (int round = 0; round < ROUNDS; round++) {
		const enum vouch_error_code code = search_once(it);

		if (!it->runs || (code != VOUCH_OK && code != VOUCH_E_CONFLICT))
			return code;
		if (code != VOUCH_OK)
			continue;
		if (it->search.gap_count == 0 ||
		    strcmp(first, it->search.gaps[0].path) == 0)
			return VOUCH_OK;
		VOUCH_COPY(first, it->search.gaps[0].path);
	}
	return vouch__error_set(it->search.error, VOUCH_E_CONFLICT,
				"the data directory kept changing while vouch "
				"checked it");
}

static void record_update(struct check *it)
{
	const struct vouch_pg_search *search = &it->search;
	struct record *record = &it->record;
	struct timespec now;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < record->count; i++)
		if (!is_dropped(search, record->paths[i]))
			memmove(record->paths[kept++], record->paths[i],
				VOUCH_PG_GAP_SIZE);
	record->count = kept;
	if (it->runs)
		record_advance(search, record);
	if (search->gap_count == 0)
		return;
	if (kept == 0 && clock_gettime(CLOCK_REALTIME_COARSE, &now) == 0)
		record->found_ns = (uint64_t)now.tv_sec * 1000000000 +
				   (uint64_t)now.tv_nsec;
	/* A running server may have lost changes that it had written. */
	if (it->runs)
		record->position = 0;
	else if (kept == 0 || record->position > search->control.redo)
		record->position = search->control.redo;
	VOUCH_EACH (gap, search->gaps, search->gap_count)
		path_record(record, gap->path);
}

static void search_finish(struct check *it)
{
	const struct vouch_config *config = it->search.config;

	if (!it->has_read_relations)
		return;
	if (it->record.count == 0)
		tablespaces_prepare(&it->search);
	if (!it->runs)
		(void)checksums_make(&it->search, it->checksums);
	/* Without this file, the next check only takes longer. */
	(void)!vouch__pg_file_replace(config, VOUCH_PG_VERIFIED, it->checksums,
				      VOUCH_IGNORED);
}

/* The argument comes before the long ones. */
static int is_tolerant(const struct vouch_config *config)
{
	char text[8 * VOUCH_PATH_SIZE];

	return vouch__pg_text_read(config, "postmaster.opts", text,
				   sizeof(text), VOUCH_IGNORED) == VOUCH_OK &&
	       strstr(text, "\"" VOUCH_PG_TOLERANCE "\"");
}

static enum vouch_error_code check_run(struct check *it,
				       struct vouch_missing *missing)
{
	const struct vouch_config *config = it->search.config;
	struct vouch_error *error = it->search.error;
	const int starts = it->depth == VOUCH_DATA_AT_START && !it->runs;
	VOUCH_LOCAL(struct record, before);
	char prepared[VOUCH_PG_PREPARED_SIZE] = "";
	enum vouch_error_code code;

	VOUCH_TRY(record_read(config, VOUCH_PG_INCOMPLETE, before, error));
	if (it->depth == VOUCH_DATA_RECORDED) {
		record_describe(&it->search, before, missing);
		missing->is_tolerant = is_tolerant(config);
		return VOUCH_OK;
	}
	VOUCH_TRY(vouch__pg_version_check(config, error));
	VOUCH_TRY(record_read(config, VOUCH_PG_ACCEPTED, &it->accepted, error));
	it->record = *before;
	if (!it->runs && before->count > 0 &&
	    control_read(&it->search) == VOUCH_OK)
		returned_forget(&it->search, &it->record);
	prepared_list(config, prepared);
	code = search(it);
	if (code != VOUCH_OK) {
		record_describe(&it->search, before, missing);
		return code;
	}
	if (it->runs && !it->search.is_queried &&
	    (it->search.gap_count > 0 || before->count > 0))
		it->runs = vouch__pg_runs(config) == VOUCH_YES;
	record_update(it);
	record_describe(&it->search, &it->record, missing);
	/* A command may be replacing the files of a stopped server. Without
	 * pg_control no server starts, so nothing can hide a gap. */
	if ((!starts && !it->runs) || it->search.control.redo == 0)
		return VOUCH_OK;
	if (memcmp(before, &it->record, sizeof(*before)) != 0)
		VOUCH_TRY(record_write(config, &it->record, error));
	/* A lost file stays listed, because it may not return with the others.
	 */
	if (it->record.count == 0 && it->search.listed_count > 0 &&
	    it->depth != VOUCH_DATA_QUICK)
		list_write(config, VOUCH_PG_PREPARED, prepared);
	if (it->record.count == 0)
		list_write(config, VOUCH_PG_BIRTHS, it->search.births);
	search_finish(it);
	/* An adopted server was not started by vouch. */
	if (it->depth == VOUCH_DATA_THOROUGH)
		VOUCH_TRY(vouch__pg_checksums_note(config, &it->search.control,
						   error));
	if (starts)
		scratch_prepare(config);
	/* An acceptance that has outlived its loss would hide the next one. */
	return it->depth != VOUCH_DATA_QUICK && it->search.listed_count > 0 &&
			       !it->needs_acceptance &&
			       vouch__pg_file_exists(config, VOUCH_PG_ACCEPTED)
		       ? vouch__pg_file_remove(config, VOUCH_PG_ACCEPTED, error)
		       : VOUCH_OK;
}

enum vouch_error_code vouch__pg_data_check(const struct vouch_config *config,
					   enum vouch_data_check depth,
					   struct vouch_deadline deadline,
					   struct vouch_missing *missing,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct check, it);
	enum vouch_error_code code;

	memset(missing, 0, sizeof(*missing));
	it->search = (struct vouch_pg_search){ .config = config,
					       .deadline = deadline,
					       .error = error };
	it->depth = depth;
	/* This is quicker than a search for processes, but a crash leaves the
	 * status behind. check_run() corrects that. */
	it->runs = vouch__pg_status_read(config) != VOUCH_PG_STATUS_UNKNOWN;
	if (depth == VOUCH_DATA_AT_START)
		it->runs = vouch__pg_runs(config) == VOUCH_YES;
	code = check_run(it, missing);
	/* Without a suspicion the server may start. The next check is full. */
	if (code != VOUCH_OK && depth == VOUCH_DATA_AT_START &&
	    it->search.gap_count == 0)
		code = vouch__pg_file_remove(config, VOUCH_PG_VERIFIED, error);
	vouch__pg_search_release(&it->search);
	return missing->place[0] && depth != VOUCH_DATA_AT_START ? VOUCH_OK
								 : code;
}

/* Nothing is recorded here, so any copy of a lost disk may still return. */
int vouch__pg_locations_prepare(const struct vouch_config *config,
				struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct check, it);
	struct vouch_error why = { 0 };
	int is_complete;

	it->search =
		(struct vouch_pg_search){ config, deadline, .error = &why };
	it->depth = VOUCH_DATA_AT_START;
	is_complete = vouch__pg_file_is_missing(config, VOUCH_PG_INCOMPLETE) &&
		      record_read(config, VOUCH_PG_ACCEPTED, &it->accepted,
				  &why) == VOUCH_OK &&
		      search(it) == VOUCH_OK && it->search.listed_count > 0 &&
		      it->search.gap_count == 0;
	if (is_complete)
		tablespaces_prepare(&it->search);
	vouch__pg_search_release(&it->search);
	return is_complete;
}

void vouch__pg_search_release(struct vouch_pg_search *search)
{
	free(search->gaps);
	free(search->listed);
}

/* --- A clone --- */

/* The source's record and the losses accepted there were copied with it. */
static enum vouch_error_code clone_search(struct check *it, uint64_t start)
{
	struct vouch_pg_search *search = &it->search;

	VOUCH_TRY(record_read(search->config, VOUCH_PG_INCOMPLETE, &it->record,
			      search->error));
	if (it->record.count > 0)
		return vouch__error_set(search->error, VOUCH_E_STATE,
					"the source's data directory is "
					"incomplete: it has lost %s",
					it->record.paths[0]);
	VOUCH_TRY(record_read(search->config, VOUCH_PG_ACCEPTED, &it->accepted,
			      search->error));
	VOUCH_TRY(control_read(search));
	if (start != 0)
		search->control.redo = start;
	VOUCH_TRY(vouch__pg_databases_expect(search, 0));
	VOUCH_TRY(vouch__pg_relations_expect(search));
	known_gaps_drop(it);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_clone_search(const struct vouch_files *files,
					     uint64_t start,
					     struct vouch_pg_search *search)
{
	VOUCH_LOCAL(struct check, it);
	enum vouch_error_code code;

	it->search = (struct vouch_pg_search){ files->config, files->deadline,
					       files->error, .is_of_clone = 1 };
	code = clone_search(it, start);
	*search = it->search;
	return code;
}
