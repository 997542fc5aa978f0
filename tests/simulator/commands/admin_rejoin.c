/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries of the second table that save and replace a data directory. */
#include "commands/administration.h"

/* The file of a complete draft holds its index in `drafts`, so that the draft
 * shares the fate of the node's disk. */
#define DRAFT SIM_PGDATA "/" VOUCH_PG_DRAFT

enum { DRAFTS_MAX = 128, COPY_MS = 4000 };

static struct pg_directory drafts[DRAFTS_MAX];
static int draft_count;

static enum vouch_answer vacant(const struct vouch_config *config,
				struct vouch_error *error)
{
	(void)error;
	return PG_ANSWER(!pg_enter("engine.vacant", config)->run.id);
}

enum vouch_error_code admin_vacancy_check(const struct vouch_config *config,
					  struct vouch_error *error)
{
	if (vacant(config, error) == VOUCH_YES)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_STATE,
				"PostgreSQL is running in the data directory");
}

/* Passes the boundary `call`, and fails unless the disk can be written. */
static enum vouch_error_code write_begin(const char *call,
					 struct vouch_error *error)
{
	sim_boundary(call);
	if (!sim_disk_error(sim_here()) &&
	    !pg_servers[sim_here()].faults.is_unmounted)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_IO,
				"could not write to the disk");
}

/* --- the diverged commits ------------------------------------------------- */

static enum vouch_error_code fork_count(const struct vouch_config *config,
					const struct vouch_directory *directory,
					uint64_t lsn,
					struct vouch_fork_count *count,
					struct vouch_error *error)
{
	const struct pg_server *server = pg_enter("engine.fork_count", config);

	(void)directory;
	*count = (struct vouch_fork_count){ .complete = server->data.removed <=
							lsn };
	for (const struct pg_record *record = server->data.written;
	     record && record->lsn >= lsn; record = record->previous) {
		count->records++;
		count->commits += record->is_commit != 0;
	}
	return pg_readable_check(server, error);
}

static enum vouch_error_code
branch_read(const struct vouch_config *config,
	    const struct vouch_directory *directory, uint64_t fork_lsn,
	    struct vouch_diverged *branch, struct vouch_error *error)
{
	struct vouch_fork_count count;

	VOUCH_TRY(fork_count(config, directory, fork_lsn, &count, error));
	*branch = (struct vouch_diverged){ .commits = count.commits,
					   .is_whole = count.complete,
					   .log = (void *)branch };
	return VOUCH_OK;
}

static enum vouch_error_code branch_keep(const struct vouch_config *config,
					 struct vouch_diverged *branch,
					 const char *folder,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	(void)branch, (void)folder, (void)deadline;
	VOUCH_TRY(admin_vacancy_check(config, error));
	return write_begin("engine.branch_keep", error);
}

static void branch_release(struct vouch_diverged *branch)
{
	memset(branch, 0, sizeof(*branch));
}

static enum vouch_error_code keep(const struct vouch_config *config,
				  const char *path,
				  struct vouch_deadline deadline,
				  vouch_tell *report, struct vouch_error *error)
{
	(void)config, (void)deadline, (void)report;
	VOUCH_TRY(write_begin("engine.keep", error));
	sim_directory_make(sim_here(), path);
	return pg_leave("engine.keep done", VOUCH_OK);
}

/* --- the new data directory ----------------------------------------------- */

static enum vouch_error_code draft_room(const struct vouch_files *files,
					const struct vouch_pg_places *places,
					const struct vouch_draft_needs *needs,
					char lack[VOUCH_TEXT_SIZE])
{
	(void)places, (void)needs;
	sim_boundary("engine.draft_room");
	return vouch__build(lack, VOUCH_TEXT_SIZE, files->error, "%s",
			    sim_chance(20) ? "the disk is too small" : "");
}

static enum vouch_answer rewind_possible(const struct vouch_config *config,
					 const struct vouch_member *member,
					 uint32_t fork_timeline,
					 uint64_t fork_lsn,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct pg_directory *data =
		&pg_enter("engine.rewind_possible", config)->data;
	const struct pg_record *common =
		pg_record_before(data->written, fork_lsn);

	(void)member, (void)fork_timeline, (void)deadline;
	if (common && common->checkpoint >= data->removed)
		return VOUCH_YES;
	(void)vouch__error_set(error, VOUCH_E_STATE,
			       "the last common checkpoint was recycled");
	return VOUCH_NO;
}

static enum vouch_error_code old_check(const struct vouch_files *files,
				       const struct vouch_pg_places *places)
{
	(void)files, (void)places;
	return VOUCH_OK;
}

static enum vouch_error_code old_remove(const struct vouch_config *config,
					struct vouch_error *error)
{
	VOUCH_TRY(write_begin("engine.old_remove", error));
	VOUCH_TRY(admin_vacancy_check(config, error));
	pg_servers[sim_here()].data =
		(struct pg_directory){ .upstream = SIM_NO_NODE };
	sim_file_remove(sim_here(), SIM_PGDATA "/global");
	sim_file_remove(sim_here(), SIM_PGDATA "/PG_VERSION");
	return pg_leave("engine.old_remove done", VOUCH_OK);
}

/* These are typical lines of pg_basebackup, pg_rewind and pgBackRest. */
static void progress_print(vouch_tell *report)
{
	static const char *const lines[] = {
		"waiting for checkpoint",
		"0/8192 kB (0%), 0/1 tablespace",
		"restore file base/1/1259 (8KB, 37.50%)",
		"8192/8192 kB (100%) copied",
	};

	for (size_t i = 0; report && i < VOUCH_COUNT(lines); i++)
		report(lines[i]);
}

/* The result has the WAL that the source had flushed when the transfer ended.
 */
static enum vouch_error_code transfer(const struct vouch_member *member,
				      struct vouch_deadline deadline,
				      struct pg_directory *copy,
				      struct vouch_error *error)
{
	enum { KEEPALIVE_MS = 30000 }; /* as in VOUCH_PG_KEEPALIVES */
	struct pg_session first, last;

	VOUCH_TRY(pg_connect("engine.transfer", member,
			     vouch__deadline_within(deadline, KEEPALIVE_MS),
			     &first, error));
	sim_sleep(sim_random(COPY_MS));
	VOUCH_TRY(pg_connect("engine.transfer end", member,
			     vouch__deadline_within(deadline, KEEPALIVE_MS),
			     &last, error));
	*copy = last.server->data;
	if (first.run != last.run)
		return vouch__error_set(error, VOUCH_E_ENGINE,
					"the source closed the connection");
	return write_begin("engine.transfer sync", error);
}

static enum vouch_error_code draft_make(const struct vouch_member *member,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const int index = draft_count++;
	char text[16];

	if (index >= DRAFTS_MAX)
		sim_fail("model", "there are too many drafts");
	VOUCH_TRY(write_begin("engine.draft_make", error));
	sim_file_write(sim_here(), DRAFT, "");
	VOUCH_TRY(transfer(member, deadline, &drafts[index], error));
	if (!sim_file_read(sim_here(), DRAFT))
		return vouch__error_set(error, VOUCH_E_IO,
					"the draft was removed");
	VOUCH_PRINT(text, "%d", index);
	sim_file_write(sim_here(), DRAFT, text);
	return pg_leave("engine.draft_make done", VOUCH_OK);
}

static enum vouch_error_code copy_draft(const struct vouch_files *files,
					const struct vouch_pg_clone *clone,
					struct vouch_pg_places *places)
{
	(void)places;
	progress_print(clone->report);
	if (clone->in_place)
		VOUCH_TRY(old_remove(files->config, files->error));
	return draft_make(clone->standby ? clone->standby : clone->primary,
			  files->deadline, files->error);
}

static enum vouch_error_code rewind_draft(const struct vouch_config *config,
					  const struct vouch_member *member,
					  const struct vouch_pg_places *places,
					  int in_place, uint64_t fork_lsn,
					  struct vouch_deadline deadline,
					  vouch_tell *report,
					  struct vouch_error *error)
{
	(void)places, (void)fork_lsn;
	VOUCH_TRY(admin_vacancy_check(config, error));
	progress_print(report);
	if (in_place)
		VOUCH_TRY(old_remove(config, error));
	return draft_make(member, deadline, error);
}

static enum vouch_error_code rewind_prepare(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    vouch_tell *report,
					    struct vouch_error *error)
{
	(void)member, (void)deadline, (void)report;
	return admin_vacancy_check(config, error);
}

static enum vouch_error_code draft_swap(const struct vouch_files *files,
					const struct vouch_pg_places *places)
{
	const char *text;
	long index;

	(void)places;
	VOUCH_TRY(write_begin("engine.draft_swap", files->error));
	text = sim_file_read(sim_here(), DRAFT);
	/* An earlier call may have completed the swap. */
	if (!text)
		return pg_readable_check(&pg_servers[sim_here()], files->error);
	if (!text[0])
		sim_fail("rejoin",
			 "an incomplete draft replaces the data directory");
	index = strtol(text, NULL, 10);
	VOUCH_TRY(old_remove(files->config, files->error));
	pg_directory_install(&pg_servers[sim_here()], &drafts[index]);
	return pg_leave("engine.draft_swap done", VOUCH_OK);
}

/* --- the node's own files, which are plain files of the database's user --- */

static enum vouch_error_code tree_remove(const struct vouch_files *files,
					 const char *path)
{
	VOUCH_TRY(write_begin("engine.tree_remove", files->error));
	sim_file_remove(sim_here(), path);
	return pg_leave("engine.tree_remove done", VOUCH_OK);
}

static enum vouch_error_code draft_remove(const struct vouch_files *files,
					  const struct vouch_pg_places *places)
{
	(void)places;
	return tree_remove(files, DRAFT);
}

static enum vouch_error_code tree_copy(const struct vouch_files *files,
				       const char *from, const char *to,
				       enum vouch_follow follow)
{
	const char *text;

	(void)follow;
	VOUCH_TRY(write_begin("engine.tree_copy", files->error));
	text = sim_file_read(sim_here(), from);
	if (text)
		sim_file_write(sim_here(), to, text);
	return pg_leave("engine.tree_copy done", VOUCH_OK);
}

static enum vouch_error_code tree_sync(const struct vouch_files *files,
				       const char *path)
{
	(void)path;
	return write_begin("engine.tree_sync", files->error);
}

static void ownership_read(const char *path, char text[VOUCH_OWNERSHIP_SIZE])
{
	(void)path;
	(void)snprintf(text, VOUCH_OWNERSHIP_SIZE, "postgres:postgres 0600");
}

static enum vouch_error_code ownership_set(const struct vouch_config *config,
					   const char *path,
					   const char *ownership,
					   struct vouch_error *error)
{
	(void)config, (void)path, (void)ownership;
	return write_begin("engine.ownership_set", error);
}

/* The simulated servers have no WAL archive. */
static enum vouch_error_code last_copies(const struct vouch_files *files,
					 const struct vouch_member *primary,
					 uint64_t end_lsn, int saves,
					 uint64_t *bytes)
{
	(void)files, (void)primary, (void)end_lsn, (void)saves;
	*bytes = 0;
	return VOUCH_OK;
}

void admin_rejoin_entries(struct vouch_engine_admin *admin)
{
	admin->vacancy_check = admin_vacancy_check;
	admin->keep_draft = vouch__pg_keep_draft;
	admin->rewind_prepare = rewind_prepare;
	admin->vacant = vacant;
	admin->fork_count = fork_count;
	admin->branch_read = branch_read;
	admin->branch_keep = branch_keep;
	admin->branch_release = branch_release;
	admin->keep = keep;
	admin->draft_room = draft_room;
	admin->rewind_possible = rewind_possible;
	admin->last_copies = last_copies;
	admin->copy_draft = copy_draft;
	admin->rewind_draft = rewind_draft;
	admin->old_check = old_check;
	admin->draft_swap = draft_swap;
	admin->draft_remove = draft_remove;
	admin->tree_remove = tree_remove;
	admin->tree_copy = tree_copy;
	admin->tree_sync = tree_sync;
	admin->ownership_read = ownership_read;
	admin->ownership_set = ownership_set;
}
