/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file verifies a draft before it replaces a data directory (P6-S1):
 * against its backup manifest, and against its own catalogs. No server runs on
 * the draft, so nothing changes meanwhile, and no lock or connection is needed.
 */
#include <fnmatch.h>

#include "common/file_system.h"
#include "engines/postgresql/complete/gaps.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

#define MANIFEST "backup_manifest"
/* A backup tool may add, edit or omit anything else, such as settings. */
#define DATA                                                                   \
	"@(base|global|pg_commit_ts|pg_logical|pg_multixact|pg_tblspc|pg_"     \
	"twophase|pg_xact|PG_VERSION|backup_label)"

struct manifest {
	struct vouch_inventory others; /* the entries that are not DATA */
	uint64_t start, end;	       /* of the WAL that the backup needs */
};

uint64_t vouch__pg_label_start(const struct vouch_config *config)
{
	char label[VOUCH_PATH_SIZE], start[24];
	uint64_t lsn;

	return vouch__pg_text_read(config, "backup_label", label, sizeof(label),
				   VOUCH_IGNORED) == VOUCH_OK &&
			       sscanf(label, "START WAL LOCATION: %23s",
				      start) == 1 &&
			       vouch__pg_lsn_parse(start, &lsn)
		       ? lsn
		       : 0;
}

static void entry_note(struct manifest *it, const char *name)
{
	if (fnmatch(DATA, name, FNM_EXTMATCH) != 0 &&
	    !vouch__inventory_find(&it->others, VOUCH_ITEM_FILE, name))
		vouch__inventory_add(&it->others, VOUCH_ITEM_FILE, name, "",
				     NULL);
}

/* PostgreSQL writes one line for each file, and one for each timeline. */
static void line_read(struct manifest *it, const char *line)
{
	char name[NAME_MAX + 1], from[24], to[24];
	uint64_t start, end;

	if (sscanf(line, "{ \"Path\": \"%255[^/\"]", name) == 1)
		entry_note(it, name);
	if (sscanf(line,
		   "{ \"Timeline\": %*[0-9], \"Start-LSN\": \"%23[^\"]\", "
		   "\"End-LSN\": \"%23[^\"]",
		   from, to) != 2 ||
	    !vouch__pg_lsn_parse(from, &start) ||
	    !vouch__pg_lsn_parse(to, &end))
		return;
	it->start = it->start == 0 || start < it->start ? start : it->start;
	it->end = end > it->end ? end : it->end;
}

static enum vouch_error_code manifest_read(const struct vouch_files *files,
					   struct manifest *it)
{
	VOUCH_TREE_PATH(path, files, files->config->pgdata, MANIFEST);
	FILE *file = fopen(path, "re");
	char line[2 * PATH_MAX];

	if (!file)
		return vouch__tree_fail(files, "read", path);
	/* pg_verifybackup reports a file that cannot be read to its end. */
	while (fgets(line, sizeof(line), file))
		line_read(it, line);
	(void)fclose(file);
	VOUCH_EACH_ENTRY (entry, files->config->pgdata)
		entry_note(it, entry->d_name);
	return it->others.is_out_of_memory ? VOUCH_NO_MEMORY(files->error)
					   : VOUCH_OK;
}

static enum vouch_error_code files_verify(const struct vouch_files *files,
					  const struct manifest *it)
{
	const struct vouch_config *draft = files->config;
	const char **argv = calloc(2 * it->others.count + 6, sizeof(*argv));
	char program[VOUCH_PATH_SIZE + 32];
	enum vouch_error_code code;
	size_t count = 0;

	if (!argv)
		return VOUCH_NO_MEMORY(files->error);
	argv[count++] =
		VOUCH_PG_JOIN(program, draft->bindir, "/pg_verifybackup");
	argv[count++] = "--exit-on-error";
	/* That would need pg_waldump, which some distributions package apart.
	 */
	argv[count++] = "--no-parse-wal";
	VOUCH_EACH_ITEM (other, &it->others, VOUCH_ITEM_FILE) {
		argv[count++] = "--ignore";
		argv[count++] = other->name;
	}
	argv[count] = draft->pgdata;
	code = vouch__pg_tool_run(draft, argv, files->deadline, NULL,
				  files->error);
	free(argv);
	return code;
}

static enum vouch_error_code wal_verify(const struct vouch_files *files,
					const struct manifest *it)
{
	struct vouch_pg_control control;
	struct vouch_pg_record last = { .end = it->start };
	VOUCH_PG_WAL(wal);

	VOUCH_TRY(
		vouch__pg_control_read(files->config, &control, files->error));
	VOUCH_TRY(vouch__pg_wal_open(files->config, &control,
				     vouch__pg_control_timeline(&control), &wal,
				     files->error));
	do {
		if (vouch__pg_wal_record(&wal, last.end, last.lsn, &last,
					 files->error) != VOUCH_OK)
			return vouch__error_prefix(
				files->error,
				"the WAL of the base backup is incomplete");
	} while (last.end < it->end);
	return VOUCH_OK;
}

/* A standby keeps the manifest of the backup from which it was made, and so
 * does a copy of its files. */
static int is_left_over(const struct vouch_config *draft,
			const struct manifest *it)
{
	const uint64_t start = vouch__pg_label_start(draft);

	return start != 0 ? it->start != 0 && it->start != start
			  : vouch__pg_file_exists(draft, "backup_label.old");
}

enum vouch_error_code vouch__pg_manifest_verify(const struct vouch_files *files,
						int is_restored)
{
	struct manifest it = { 0 };
	enum vouch_error_code code;

	if (is_restored && vouch__pg_file_is_missing(files->config, MANIFEST))
		return VOUCH_OK;
	code = manifest_read(files, &it);
	if (code == VOUCH_OK &&
	    !(is_restored && is_left_over(files->config, &it)))
		code = files_verify(files, &it);
	if (code == VOUCH_OK && !is_restored)
		code = wal_verify(files, &it);
	vouch__inventory_free(&it.others);
	VOUCH_TRY(code);
	return vouch__pg_file_remove(files->config, MANIFEST, files->error);
}

/* --- The relations --- */

static enum vouch_error_code gap_report(const struct vouch_pg_search *search,
					const struct vouch_pg_gap *gap)
{
	return vouch__error_set(
		search->error, VOUCH_E_STATE,
		"the new data directory lacks %s. If the primary lacks it too, "
		"first restore or drop that relation or database there",
		gap->path);
}

/* The WAL creates or removes the files that DDL has changed during the copy.
 * If that WAL is only in the archive, a missing file stays unexplained. */
enum vouch_error_code
vouch__pg_relations_verify(const struct vouch_files *files)
{
	VOUCH_PG_SEARCH(search);

	VOUCH_TRY(vouch__pg_clone_search(
		files, vouch__pg_label_start(files->config), &search));
	if (search.gap_count == 0)
		return VOUCH_OK;
	if (vouch__pg_gaps_replay(&search) != VOUCH_OK)
		return vouch__error_prefix(files->error,
					   "could not find out why files are "
					   "missing in the new data directory");
	return search.gap_count == 0 ? VOUCH_OK
				     : gap_report(&search, search.gaps);
}

static int relation_exists(const struct vouch_pg_search *search,
			   const struct vouch_pg_gap *gap)
{
	char path[VOUCH_PG_GAP_SIZE];

	vouch__pg_locator_path(search, gap->of, "", path);
	return !vouch__pg_file_is_missing(search->config, path);
}

/* Replay creates a missing file with only the pages that it changes. A long
 * replay has removed the WAL of the backup's time. A file that is older than
 * the backup, and still exists, cannot have been dropped. */
enum vouch_error_code vouch__pg_replay_verify(const struct vouch_files *files,
					      struct vouch_pg_search *before)
{
	const enum vouch_error_code code =
		before->gap_count > 0 ? vouch__pg_gaps_replay(before)
				      : VOUCH_OK;

	if (code != VOUCH_OK && code != VOUCH_E_CONFLICT)
		return code;
	VOUCH_EACH (gap, before->gaps, before->gap_count)
		if (code == VOUCH_OK || (gap->is_old && gap->of.file != 0 &&
					 relation_exists(before, gap)))
			return gap_report(before, gap);
	return vouch__pg_relations_verify(files);
}
