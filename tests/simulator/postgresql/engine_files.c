/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The entries for the data directory's small files and for the installation. */
#include "postgresql/server.h"

#define DRAFT "vouch.draft"

/* The result lasts until the next call. */
static const char *path_of(const char *name)
{
	static char path[VOUCH_PATH_SIZE];

	if (!VOUCH_FITS(path, SIM_PGDATA "/%s", name))
		sim_fail("model", "the name %s is too long", name);
	return path;
}

static const char *file_find(const struct vouch_config *config,
			     const char *name)
{
	const struct pg_server *server = pg_enter("engine.file_read", config);

	return pg_has_data(server) ? sim_file_read(server->node, path_of(name))
				   : NULL;
}

static int file_exists(const struct vouch_config *config, const char *name)
{
	return file_find(config, name) != NULL;
}

static enum vouch_error_code text_read(const struct vouch_config *config,
				       const char *name, char *text,
				       size_t size, struct vouch_error *error)
{
	const char *found = file_find(config, name);

	(void)snprintf(text, size, "%s", found ? found : "");
	if (found)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND, "%s does not exist",
				name);
}

static enum vouch_error_code file_replace(const struct vouch_config *config,
					  const char *name, const char *content,
					  struct vouch_error *error)
{
	VOUCH_TRY(pg_writable_check(pg_enter("engine.file_replace", config),
				    error));
	sim_file_write(sim_here(), path_of(name), content);
	return pg_leave("engine.file_replace done", VOUCH_OK);
}

static enum vouch_error_code file_ensure(const struct vouch_config *config,
					 const char *name,
					 struct vouch_error *error)
{
	return file_exists(config, name)
		       ? VOUCH_OK
		       : file_replace(config, name, "", error);
}

static enum vouch_error_code file_remove(const struct vouch_config *config,
					 const char *name,
					 struct vouch_error *error)
{
	if (!file_exists(config, name))
		return VOUCH_OK;
	VOUCH_TRY(pg_writable_check(pg_enter(NULL, config), error));
	sim_file_remove(sim_here(), path_of(name));
	return pg_leave("engine.file_remove done", VOUCH_OK);
}

static int is_reported(const struct vouch_config *config)
{
	return file_exists(config, VOUCH_PG_REPORT);
}

static int draft_exists(const struct vouch_config *config)
{
	return file_exists(config, DRAFT);
}

static enum vouch_error_code draft_tidy(const struct vouch_files *files)
{
	return file_remove(files->config, DRAFT, files->error);
}

static int lacks(const struct vouch_config *config,
		 struct vouch_deadline deadline, int ahead,
		 struct vouch_lack *lack)
{
	const struct pg_server *server = pg_enter("engine.lacks", config);

	(void)deadline;
	lack->is_new = pg_has_data(server) && server->faults.lacks_tablespace &&
		       (ahead || lack->is_new);
	strcpy(lack->place, lack->is_new ? "/srv/tablespace" : "");
	if (!pg_has_data(server))
		VOUCH_COPY(lack->place, config->pgdata);
	return lack->place[0] != '\0';
}

/* Once the server runs, its replay has hidden the loss. */
static enum vouch_error_code data_check(const struct vouch_config *config,
					enum vouch_data_check depth,
					struct vouch_deadline deadline,
					struct vouch_missing *missing,
					struct vouch_error *error)
{
	struct pg_server *server = &pg_servers[sim_here()];
	struct pg_directory *data = &server->data;

	(void)config;
	(void)deadline;
	(void)error;
	memset(missing, 0, sizeof(*missing));
	if (depth == VOUCH_DATA_AT_START)
		data->is_loss_recorded |= data->lacks_files;
	if (data->is_loss_recorded || (data->lacks_files && !server->run.id &&
				       depth != VOUCH_DATA_RECORDED))
		strcpy(missing->place, "/srv/tablespace");
	return VOUCH_OK;
}

static enum vouch_error_code version_check(const struct vouch_config *config,
					   struct vouch_error *error)
{
	return pg_readable_check(pg_enter("engine.version_check", config),
				 error);
}

static enum vouch_error_code access_check(const struct vouch_config *config,
					  int days, struct vouch_error *error)
{
	(void)days;
	if (!pg_enter("engine.access_check", config)->faults.has_bad_passfile)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"the passfile has no password for the members");
}

static enum vouch_error_code start_check(const struct vouch_config *config,
					 struct vouch_deadline deadline,
					 char remark[VOUCH_TEXT_SIZE],
					 struct vouch_error *error)
{
	(void)deadline;
	if (remark)
		remark[0] = '\0';
	if (!pg_enter("engine.start_check", config)->faults.has_bad_settings)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"postgresql.conf contains errors");
}

static int is_configured(const struct vouch_config *config, const char *name)
{
	return pg_enter("engine.is_configured", config)
		       ->data.has_restore_command &&
	       strcmp(name, "restore_command") == 0;
}

static enum vouch_error_code service_renew(const struct vouch_config *config,
					   struct vouch_error *error)
{
	const struct pg_server *server =
		pg_enter("engine.service_renew", config);

	return server->data.has_service ? pg_writable_check(server, error)
					: VOUCH_OK;
}

/* --- what the model leaves out -------------------------------------------- */

/* The WAL archive is always empty, each backup has its WAL, slots and
 * privileges always exist, and names are short. So these entries only take
 * their time, and give a fault its chance. */

static void upkeep_query(const struct vouch_config *config,
			 struct vouch_deadline deadline)
{
	struct pg_session session;

	(void)config;
	(void)pg_connect("engine.upkeep", NULL, deadline, &session, NULL);
}

static void history_files_prune(const struct vouch_config *config)
{
	(void)pg_enter("engine.history_files_prune", config);
}

static uint32_t placeholders_archive(const struct vouch_config *config,
				     const char *reader,
				     struct vouch_deadline deadline)
{
	(void)reader, (void)deadline;
	(void)pg_enter("engine.placeholders_archive", config);
	return 0;
}

static void restore_pause(const struct vouch_config *config, int pauses)
{
	(void)pauses;
	(void)pg_enter("engine.restore_pause", config);
}

static enum vouch_error_code histories_copy(const struct vouch_config *config,
					    const struct vouch_member *member,
					    uint32_t own, uint32_t timeline,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct pg_session session;

	if (timeline <= own || !is_configured(config, "restore_command"))
		return VOUCH_OK;
	return pg_connect("engine.histories_copy", member, deadline, &session,
			  error);
}

static enum vouch_error_code backup_complete(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     vouch_tell *progress,
					     struct vouch_error *error)
{
	(void)config, (void)deadline, (void)progress, (void)error;
	return pg_leave("engine.backup_complete", VOUCH_OK);
}

static enum vouch_error_code
cluster_names_check(const struct vouch_config *config,
		    struct vouch_error *error)
{
	(void)config, (void)error;
	return VOUCH_OK;
}

/* The simulated standbys send no hot_standby_feedback. */
static int feedback_find(const struct vouch_config *config,
			 struct vouch_deadline deadline, uint32_t *checksum)
{
	(void)config, (void)deadline;
	*checksum = 0;
	return 0;
}

static enum vouch_error_code feedback_clear(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	(void)error;
	upkeep_query(config, deadline);
	return VOUCH_OK;
}

void pg_files_entries(struct vouch_engine *engine)
{
	engine->file_exists = file_exists;
	engine->text_read = text_read;
	engine->file_ensure = file_ensure;
	engine->file_replace = file_replace;
	engine->file_remove = file_remove;
	engine->is_reported = is_reported;
	engine->lacks = lacks;
	engine->data_check = data_check;
	engine->draft_exists = draft_exists;
	engine->draft_tidy = draft_tidy;
	engine->version_check = version_check;
	engine->cluster_names_check = cluster_names_check;
	engine->access_check = access_check;
	engine->start_check = start_check;
	engine->is_configured = is_configured;
	engine->service_renew = service_renew;
	engine->rights_renew = upkeep_query;
	engine->feedback_find = feedback_find;
	engine->feedback_clear = feedback_clear;
	engine->slots_prepare = upkeep_query;
	engine->placeholders_archive = placeholders_archive;
	engine->history_files_prune = history_files_prune;
	engine->restore_pause = restore_pause;
	engine->histories_copy = histories_copy;
	engine->backup_complete = backup_complete;
}
