/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_own_settings.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/whole_file.h"
#include "engines/postgresql/pg_conf_files.h"

struct search {
	const char *name;
	char *value;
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
		search->is_found = snprintf(search->value, VOUCH_NAME_SIZE,
					    "%s", value) < VOUCH_NAME_SIZE;
}

int vouch__pg_own_value(const struct vouch_config *config, const char *name,
			char value[VOUCH_NAME_SIZE])
{
	struct search search = { .name = name, .value = value };
	struct vouch_conf_reader reader = { is_administrators, setting_compare,
					    &search, 0 };
	const char *const files[] = { config->config_file[0]
					      ? config->config_file
					      : "postgresql.conf",
				      "postgresql.auto.conf" };
	char path[PATH_MAX];

	if (!vouch__path_resolve(config->pgdata, "vouch.conf",
				 search.vouch_file))
		return 0;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		if (vouch__path_resolve(config->pgdata, files[i], path))
			vouch__conf_settings_read(&reader, path, "config_file");
	return search.is_found;
}

/* Returns true if the server has a slot that is not vouch's, and its last start
 * had no limit on the command line. That slot may need any amount of WAL. */
static int has_unlimited_slot(const struct vouch_config *config)
{
	static const char key[] = VOUCH_PG_SLOT_LIMIT "=";
	char path[PATH_MAX], *options;
	const char *limit;
	int has = 0, was_limited;
	DIR *slots;

	(void)snprintf(path, sizeof(path), "%s/postmaster.opts",
		       config->pgdata);
	options = vouch__whole_read(path);
	limit = options ? strstr(options, key) : NULL;
	was_limited = limit && isdigit((unsigned char)limit[strlen(key)]);
	free(options);
	(void)snprintf(path, sizeof(path), "%s/pg_replslot", config->pgdata);
	slots = was_limited ? NULL : opendir(path);
	if (!slots)
		return 0;
	for (const struct dirent *entry; (entry = readdir(slots)) != NULL;)
		has |= entry->d_name[0] != '.' &&
		       strncmp(entry->d_name, "vouch", strlen("vouch")) != 0;
	(void)closedir(slots);
	return has;
}

int vouch__pg_own_value_wins(const struct vouch_config *config,
			     const char *name, const char *value)
{
	if (strcmp(name, "synchronous_commit") == 0)
		return !value || strcasecmp(value, "remote_apply") == 0;
	if (strcmp(name, VOUCH_PG_SLOT_LIMIT) == 0)
		return !config->has_slot_keep;
	/* It also applies to the apply workers of subscriptions. */
	return strcmp(name, "wal_receiver_timeout") == 0;
}

static int winner_find(const struct vouch_config *config, const char *name,
		       char value[VOUCH_NAME_SIZE])
{
	if (!vouch__pg_own_value_wins(config, name, NULL))
		return 0;
	if (vouch__pg_own_value(config, name, value))
		return vouch__pg_own_value_wins(config, name, value);
	strcpy(value, "-1");
	return strcmp(name, VOUCH_PG_SLOT_LIMIT) == 0 &&
	       has_unlimited_slot(config);
}

void vouch__pg_settings_keep_own(const struct vouch_config *config,
				 struct vouch_pg_settings *settings)
{
	for (size_t i = 0; i < settings->count; i++) {
		struct vouch_pg_setting *setting = &settings->list[i];
		char value[VOUCH_NAME_SIZE], *copy;

		if (!winner_find(config, setting->name, value) ||
		    (copy = strdup(value)) == NULL)
			continue;
		free(setting->value);
		setting->value = copy;
		setting->is_own = setting->only_start = 1;
	}
}
