/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_own_settings.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/whole_file.h"

enum { INCLUDE_DEPTH_MAX = 10 };

#define BLANKS " \t\r"

struct search {
	const char *name;
	char *value;
	int is_found;
};

static void file_search(struct search *search, const char *path, int depth);

/* Returns the value that begins at `text`, unquoted in place. */
static char *value_unquote(char *text)
{
	char *to = text;

	if (*text != '\'') {
		text[strcspn(text, BLANKS "#")] = '\0';
		return text;
	}
	for (const char *from = text + 1; *from != '\0'; from++) {
		if (*from == '\'' && *++from != '\'')
			break;
		if (*from == '\\' && from[1] != '\0')
			from++;
		*to++ = *from;
	}
	*to = '\0';
	return text;
}

static int is_conf(const struct dirent *entry)
{
	const char *suffix = strrchr(entry->d_name, '.');

	return entry->d_name[0] != '.' && suffix && !strcmp(suffix, ".conf");
}

static int by_bytes(const struct dirent **one, const struct dirent **other)
{
	return strcmp((*one)->d_name, (*other)->d_name);
}

static void directory_search(struct search *search, const char *directory,
			     int depth)
{
	struct dirent **entries = NULL;
	const int count = scandir(directory, &entries, is_conf, by_bytes);
	char path[PATH_MAX];

	for (int i = 0; i < count; i++) {
		if (snprintf(path, sizeof(path), "%s/%s", directory,
			     entries[i]->d_name) < (int)sizeof(path))
			file_search(search, path, depth);
		free(entries[i]);
	}
	free(entries);
}

static void line_search(struct search *search, const char *file, char *line,
			int depth)
{
	char *name = line + strspn(line, BLANKS), path[PATH_MAX];
	char *end = name + strcspn(name, BLANKS "=#'");
	const char *value = value_unquote(end + strspn(end, BLANKS "="));
	const char *slash = strrchr(file, '/');

	if (value == end)
		return;
	*end = '\0';
	if (strcasecmp(name, search->name) == 0)
		search->is_found = snprintf(search->value, VOUCH_NAME_SIZE,
					    "%s", value) < VOUCH_NAME_SIZE;
	if (strncasecmp(name, "include", strlen("include")) != 0 ||
	    snprintf(path, sizeof(path), "%.*s%s",
		     value[0] == '/' || !slash ? 0 : (int)(slash + 1 - file),
		     file, value) >= (int)sizeof(path))
		return;
	if (strcasecmp(name, "include_dir") == 0)
		directory_search(search, path, depth + 1);
	else
		file_search(search, path, depth + 1);
}

/* A file with an error keeps the server from starting, whatever this finds. */
static void file_search(struct search *search, const char *path, int depth)
{
	char *text =
		depth <= INCLUDE_DEPTH_MAX ? vouch__whole_read(path) : NULL;
	char *rest = text;

	if (text && strncmp(text, VOUCH_PG_SETTINGS_HEAD,
			    strlen(VOUCH_PG_SETTINGS_HEAD)) != 0)
		for (char *line; (line = strsep(&rest, "\n")) != NULL;)
			line_search(search, path, line, depth);
	free(text);
}

int vouch__pg_own_value(const struct vouch_config *config, const char *name,
			char value[VOUCH_NAME_SIZE])
{
	struct search search = { name, value, 0 };
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s/postgresql.conf",
		       config->pgdata);
	file_search(&search,
		    config->config_file[0] ? config->config_file : path, 0);
	(void)snprintf(path, sizeof(path), "%s/postgresql.auto.conf",
		       config->pgdata);
	file_search(&search, path, 0);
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
