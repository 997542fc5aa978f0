/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file estimates whether each file system has room for its part of a
 * draft. The old directory shows how the data is spread over them. */
#include <fnmatch.h>
#include <libgen.h>
#include <sys/statvfs.h>

#include "engines/postgresql/files/draft.h"

enum { NEW_WAL_BYTES = 32 << 20, MARGIN_DIVISOR = 10 };

struct disk {
	dev_t device;
	const char *place;
	uint64_t free_bytes, data_bytes, other_bytes;
};

struct survey {
	const struct vouch_files *files;
	struct disk disks[VOUCH_PG_SPACES_MAX + 3];
	size_t count;
	struct disk *disk;   /* that is being measured */
	const char *pattern; /* the entries that count as data there */
	uint64_t data_bytes, wal_bytes;
	uint64_t
		mounted_bytes; /* on other file systems in the data directory */
};

/* A missing directory will be created on the file system of its parent. */
static enum vouch_error_code disk_choose(struct survey *it, const char *place)
{
	VOUCH_TREE_PATH(copy, it->files, place, "");
	char *path = copy;
	struct statvfs space;
	struct stat seen;

	while (stat(path, &seen) != 0) {
		if (strlen(path) <= 1)
			return vouch__tree_fail(it->files, "access", place);
		path = dirname(path);
	}
	for (it->disk = it->disks; it->disk < it->disks + it->count; it->disk++)
		if (it->disk->device == seen.st_dev)
			return VOUCH_OK;
	if (statvfs(path, &space) != 0)
		return vouch__tree_fail(it->files, "access", place);
	it->count++;
	it->disk->device = seen.st_dev;
	it->disk->place = place;
	it->disk->free_bytes = (uint64_t)space.f_bavail * space.f_frsize;
	return VOUCH_OK;
}

/* An abandoned draft is removed first, so it counts as free space. */
static enum vouch_error_code entry_measure(struct vouch_found *entry)
{
	struct survey *it = *(struct survey *const *)entry->data;
	uint64_t bytes = 0;

	entry->is_skipped = entry->depth > 0;
	if (entry->depth == 0 || S_ISLNK(entry->status.stx_mode))
		return VOUCH_OK;
	if (vouch__pg_is_draft_name(entry->name))
		return vouch__tree_size(it->files, entry->path,
					&it->disk->free_bytes);
	if (entry->is_mount && fnmatch("@(" VOUCH_PG_SUBDIRECTORIES ")",
				       entry->name, FNM_EXTMATCH) == 0)
		VOUCH_TRY(vouch__tree_size(it->files, entry->path,
					   &it->mounted_bytes));
	if (fnmatch("@(pg_wal|" VOUCH_PG_WAL_ENTRIES ")", entry->name,
		    FNM_EXTMATCH) == 0)
		return vouch__tree_size(it->files, entry->path, &it->wal_bytes);
	if (fnmatch(it->pattern, entry->name, 0) == 0)
		VOUCH_TRY(vouch__tree_size(it->files, entry->path, &bytes));
	it->disk->data_bytes += bytes;
	it->data_bytes += bytes;
	return VOUCH_OK;
}

static enum vouch_error_code place_measure(struct survey *it, const char *place,
					   const char *pattern)
{
	const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, entry_measure, NULL,
					 &it };

	VOUCH_TRY(disk_choose(it, place));
	it->pattern = pattern;
	return vouch__tree_walk(it->files, place, &walk);
}

static enum vouch_error_code all_measure(struct survey *it,
					 const struct vouch_pg_places *places,
					 const struct vouch_draft_needs *needs)
{
	char version[32];

	VOUCH_TRY(place_measure(it, it->files->config->pgdata, "*"));
	if (places->log[0] != '\0')
		VOUCH_TRY(place_measure(it, places->log, ""));
	it->disk->other_bytes =
		NEW_WAL_BYTES + (needs->has_old_wal ? it->wal_bytes : 0);
	VOUCH_PRINT(version, "PG_%d_*", places->major);
	VOUCH_EACH (space, places->spaces, places->count)
		VOUCH_TRY(place_measure(it, space->here, version));
	if (needs->keep) {
		VOUCH_TRY(disk_choose(it, needs->keep));
		it->disk->other_bytes += it->data_bytes + it->wal_bytes;
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_draft_room(
	const struct vouch_files *files, const struct vouch_pg_places *places,
	const struct vouch_draft_needs *needs, char lack[VOUCH_TEXT_SIZE])
{
	VOUCH_LOCAL(struct survey, it);
	double growth = 1;
	uint64_t free_bytes = 0;

	it->files = files;
	lack[0] = '\0';
	VOUCH_TRY(vouch__pg_old_check(files, places));
	VOUCH_TRY(all_measure(it, places, needs));
	if (it->data_bytes > 0 && needs->primary_bytes > it->data_bytes)
		growth = (double)needs->primary_bytes / (double)it->data_bytes;
	VOUCH_EACH (disk, it->disks, it->count) {
		const uint64_t data =
			(uint64_t)((double)disk->data_bytes * growth);
		const uint64_t needed =
			data + data / MARGIN_DIVISOR + disk->other_bytes;

		free_bytes += disk->data_bytes > 0 ? disk->free_bytes : 0;
		if (needed > disk->free_bytes)
			(void)snprintf(lack, VOUCH_TEXT_SIZE,
				       "%.120s needs %" PRIu64 " MB of free "
				       "space, and has %" PRIu64 " MB",
				       disk->place, (needed >> 20) + 1,
				       disk->free_bytes >> 20);
	}
	/* Each share is an estimate, so only their sum is a reason to refuse.
	 */
	free_bytes += it->data_bytes + it->wal_bytes;
	if (it->data_bytes > 0 && needs->primary_bytes > free_bytes)
		return vouch__error_set(
			files->error, VOUCH_E_STATE,
			"the primary's databases have %" PRIu64 " MB, and even "
			"without its old data directory, this node has room "
			"for only %" PRIu64 " MB. Free some disk space",
			needs->primary_bytes >> 20, free_bytes >> 20);
	/* Even in place, these files are copied into the draft. */
	if (needs->has_old_wal && it->mounted_bytes > it->disks->free_bytes)
		return vouch__error_set(
			files->error, VOUCH_E_STATE,
			"%s needs %" PRIu64
			" MB of free space for the files of "
			"the mount point %s. Free some disk space",
			files->config->pgdata, (it->mounted_bytes >> 20) + 1,
			places->mounted);
	return VOUCH_OK;
}
