/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads what the administrator has configured, and compares it
 * with what the server needs and with what vouch pins. */
#include <fcntl.h>
#include <ctype.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/log_line.h"
#include "common/program.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/wal.h"

enum { ASK_MS = 5000 };

/* Keeps the last line that is a number. A warning is no number. */
static void number_hear(void *number, const char *line)
{
	(void)vouch__pg_number_parse(line, number);
}

struct question {
	char program[VOUCH_PATH_SIZE + 16], file[VOUCH_PATH_SIZE + 16];
	const char *argv[8];
};

static const char *const *question_make(const struct vouch_config *config,
					const char *name, struct question *it)
{
	/* With "-C" first, the process is not taken for a server
	 * (pg_cmdline.c). */
	const char *const argv[] = {
		it->program,	"-C",
		name,		"-D",
		config->pgdata, config->config_file[0] != '\0' ? "-c" : NULL,
		it->file,	NULL
	};

	VOUCH_PG_JOIN(it->program, config->bindir, "/postgres");
	VOUCH_PG_JOIN(it->file, "config_file=", config->config_file);
	memcpy(it->argv, argv, sizeof(it->argv));
	return it->argv;
}

enum vouch_error_code
vouch__pg_configured_ask(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline,
			 char value[VOUCH_PATH_SIZE], struct vouch_error *error)
{
	struct question question;

	return vouch__pg_tool_ask(
		config, question_make(config, name, &question),
		vouch__deadline_within(deadline, ASK_MS), value, error);
}

int vouch__pg_configured_text(const struct vouch_config *config,
			      const char *name, struct vouch_deadline deadline,
			      char *text, size_t size)
{
	struct question question;
	struct vouch_program program = {
		.argv = question_make(config, name, &question),
		.owner = config,
	};
	ssize_t got = 0;
	pid_t child;
	int ends[2];

	/* SELinux lets PostgreSQL write to an agent's pipe, but not to its
	 * memfd. A value that fills the pipe is too long for every caller. */
	if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0)
		return 0;
	program.output = ends[1];
	if (vouch__program_start(&program, &child) == 0 &&
	    vouch__program_end(child,
			       vouch__deadline_within(deadline, ASK_MS)) == 0)
		got = read(ends[0], text, size);
	(void)close(ends[0]);
	(void)close(ends[1]);
	if (got <= 0 || (size_t)got == size || text[got - 1] != '\n')
		return 0;
	text[got - 1] = '\0';
	return 1;
}

/* *number is UINT64_MAX if the program printed none. */
static enum vouch_error_code number_ask(const struct vouch_config *config,
					const char *name,
					struct vouch_deadline deadline,
					uint64_t *number,
					struct vouch_error *error)
{
	struct question question;

	*number = UINT64_MAX;
	return vouch__pg_tool_listen(config,
				     question_make(config, name, &question),
				     vouch__deadline_within(deadline, ASK_MS),
				     number_hear, number, error);
}

/* --- what is configured lower than it must be --------------------------------
 */

static int configured_ask(const struct vouch_config *config, const char *name,
			  struct vouch_deadline deadline, uint32_t *value)
{
	uint64_t heard;

	if (number_ask(config, name, deadline, &heard, NULL) != VOUCH_OK ||
	    heard > INT32_MAX)
		return 0;
	*value = (uint32_t)heard;
	return 1;
}

/* Those that the server has: it does not start with room for fewer. And each
 * other member needs one when this node is the primary. */
static uint32_t slots_needed(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + 16];
	uint32_t count = 0;

	VOUCH_PG_JOIN(path, config->pgdata, "/pg_replslot");
	VOUCH_EACH_ENTRY (entry, path)
		count += entry->d_name[0] != '.';
	return count + 1 > config->member_count ? count
						: config->member_count - 1;
}

static size_t shortage_add(const struct vouch_config *config,
			   struct vouch_deadline deadline, const char *name,
			   uint32_t required,
			   struct vouch_pg_shortage *shortage)
{
	uint32_t configured;

	if (!configured_ask(config, name, deadline, &configured) ||
	    configured >= required)
		return 0;
	*shortage = (struct vouch_pg_shortage){ name, configured, required };
	return 1;
}

size_t
vouch__pg_shortages_find(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES])
{
	struct vouch_pg_control control;
	size_t count = 0;

	if (vouch__pg_control_read(config, &control, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++)
		count += shortage_add(config, deadline, vouch__pg_required[i],
				      control.required[i], &list[count]);
	return count + shortage_add(config, deadline, "max_replication_slots",
				    slots_needed(config), &list[count]);
}

/* --- for a start
 * -------------------------------------------------------------- */

static struct vouch_pg_setting *given_find(struct vouch_pg_settings *settings,
					   const char *name)
{
	for (size_t i = 0; i < settings->count; i++)
		if (strcmp(settings->list[i].name, name) == 0)
			return &settings->list[i];
	return NULL;
}

/* Returns false if the value is there already, from an earlier attempt to
 * start. */
static int put(struct vouch_pg_settings *settings,
	       const struct vouch_pg_shortage *shortage)
{
	struct vouch_pg_setting *setting = given_find(settings, shortage->name);
	char value[16];
	char *copy;

	VOUCH_PRINT(value, "%u", shortage->required);
	if (setting != NULL && strcmp(setting->value, value) == 0)
		return 0;
	copy = strdup(value);
	if (copy == NULL ||
	    (setting == NULL && settings->count == VOUCH_PG_SETTINGS_MAX)) {
		free(copy);
		return 0;
	}
	if (setting == NULL)
		setting = &settings->list[settings->count++];
	free(setting->value);
	*setting = (struct vouch_pg_setting){ .name = shortage->name,
					      .value = copy,
					      .only_start = 1 };
	return 1;
}

size_t vouch__pg_settings_raise(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_pg_settings *settings)
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	size_t count = vouch__pg_shortages_find(config, deadline, list);
	size_t raised = 0;

	for (size_t i = 0; i < count; i++) {
		if (!put(settings, &list[i]))
			continue;
		raised++;
		vouch__log(LOG_NOTICE,
			   "%s is set to %u, but this server needs %u. vouch "
			   "starts the server with %u",
			   list[i].name, list[i].configured, list[i].required,
			   list[i].required);
	}
	return raised;
}

/* --- before a start is needed
 * ------------------------------------------------- */

/* PostgreSQL refuses a directory that others may write to, or that is not its
 * own. */
static enum vouch_error_code
permissions_check(const struct vouch_config *config, struct vouch_error *error)
{
	struct stat seen;

	if (stat(config->pgdata, &seen) != 0)
		return VOUCH_OK; /* reported elsewhere */
	if (seen.st_uid != config->uid)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"%s is not owned by %s. To fix this, run: chown %s %s",
			config->pgdata, config->system_user,
			config->system_user, VOUCH_QUOTED(config->pgdata));
	if ((seen.st_mode & (S_IWGRP | S_IRWXO)) != 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"users other than %s have access to %s, which "
			"PostgreSQL refuses. To fix this, run: chmod 0700 %s",
			config->system_user, config->pgdata,
			VOUCH_QUOTED(config->pgdata));
	return VOUCH_OK;
}

/* The program reads all files, and complains as the server would. */
static enum vouch_error_code files_check(const struct vouch_config *config,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_error why = { 0 };
	uint64_t unused;

	if (number_ask(config, vouch__pg_required[0], deadline, &unused,
		       &why) != VOUCH_E_ENGINE)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"the PostgreSQL configuration has an "
				"error: %s",
				why.text);
}

enum vouch_error_code vouch__pg_start_check(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    char remark[VOUCH_TEXT_SIZE],
					    struct vouch_error *error)
{
	struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES];
	enum vouch_error_code code = permissions_check(config, error);
	size_t count, used = 0;

	if (code == VOUCH_OK)
		code = files_check(config, deadline, error);
	if (!remark)
		return code;
	remark[0] = '\0';
	count = code == VOUCH_OK
			? vouch__pg_shortages_find(config, deadline, list)
			: 0;
	for (size_t i = 0; i < count && used < VOUCH_TEXT_SIZE; i++)
		used += (size_t)snprintf(remark + used, VOUCH_TEXT_SIZE - used,
					 "%s%s = %u instead of %u",
					 i > 0 ? ", " : "", list[i].name,
					 list[i].required, list[i].configured);
	return code;
}

/* Each other member may stream from this server, and queries it over a
 * second replication connection. A refused connection counts as no answer. */
enum vouch_error_code vouch__pg_room_check(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   uint32_t *needed,
					   struct vouch_error *error)
{
	uint32_t configured;

	*needed = 2 * (config->member_count - 1);
	if (!configured_ask(config, "max_wal_senders", deadline, &configured) ||
	    configured >= *needed)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"max_wal_senders is %u, but %u members need "
				"%u. Every other member uses one WAL sender "
				"for streaming and one for checks",
				configured, config->member_count, *needed);
}

/* --- The administrator's values of pinned settings --- */

struct search {
	const char *name;
	char *value;
	size_t size;
	int is_found;
	char vouch_file[PATH_MAX];
};

static int is_administrators(void *data, const char *path, const char *named_by)
{
	const struct search *search = data;

	(void)named_by;
	return !vouch__path_is_same(path, search->vouch_file);
}

static void setting_compare(void *data, const char *name, const char *value)
{
	struct search *search = data;

	if (strcmp(name, search->name) == 0)
		search->is_found = snprintf(search->value, search->size, "%s",
					    value) < (int)search->size;
}

/* Returns false if a part of the files was skipped. */
static int files_search(const struct vouch_config *config,
			struct search *search)
{
	struct vouch_conf_reader reader = { is_administrators, setting_compare,
					    search, 0, 0 };
	const char *const files[] = { config->config_file[0]
					      ? config->config_file
					      : "postgresql.conf",
				      "postgresql.auto.conf" };
	char path[PATH_MAX];

	if (!vouch__path_resolve(config->pgdata, "vouch.conf",
				 search->vouch_file))
		return 0;
	for (size_t i = 0; i < VOUCH_COUNT(files); i++)
		if (vouch__path_resolve(config->pgdata, files[i], path))
			vouch__conf_settings_read(&reader, path, "config_file");
	return !reader.is_incomplete;
}

int vouch__pg_own_value(const struct vouch_config *config, const char *name,
			char value[VOUCH_NAME_SIZE])
{
	struct search search = { .name = name,
				 .value = value,
				 .size = VOUCH_NAME_SIZE };

	(void)files_search(config, &search);
	return search.is_found;
}

int vouch__pg_own_text(const struct vouch_config *config, const char *name,
		       char *text, size_t size)
{
	struct search search = { .name = name, .value = text, .size = size };

	text[0] = '\0';
	return files_search(config, &search) &&
	       (search.is_found || text[0] == '\0');
}

int vouch__pg_is_configured(const struct vouch_config *config, const char *name)
{
	char beginning[VOUCH_NAME_SIZE] = "";

	(void)vouch__pg_own_value(config, name, beginning);
	return beginning[0] != '\0';
}

int vouch__pg_own_value_wins(const char *name, const char *value)
{
	if (strcmp(name, "synchronous_commit") == 0)
		return !value || strcasecmp(value, "remote_apply") == 0;
	/* It also applies to the apply workers of subscriptions. */
	return strcmp(name, "wal_receiver_timeout") == 0;
}

static int winner_find(const struct vouch_config *config, const char *name,
		       char value[VOUCH_NAME_SIZE])
{
	return vouch__pg_own_value_wins(name, NULL) &&
	       vouch__pg_own_value(config, name, value) &&
	       vouch__pg_own_value_wins(name, value);
}

void vouch__pg_settings_keep_own(const struct vouch_config *config,
				 struct vouch_pg_settings *settings)
{
	VOUCH_EACH (setting, settings->list, settings->count) {
		char value[VOUCH_NAME_SIZE], *copy;

		if (!winner_find(config, setting->name, value) ||
		    (copy = strdup(value)) == NULL)
			continue;
		free(setting->value);
		setting->value = copy;
		setting->is_own = setting->only_start = 1;
	}
}
