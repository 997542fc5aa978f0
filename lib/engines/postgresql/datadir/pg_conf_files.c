/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <ctype.h>
#include <dirent.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"

#define BLANKS " \t\r"

/* PostgreSQL's limit. It ends a loop of includes through symbolic links. */
enum { DEPTH_MAX = 10, SETTING_NAME_SIZE = 256 };

struct source {
	struct vouch_conf_reader *reader;
	void (*line_read)(const struct source *, char *line);
	char directory[PATH_MAX];
	int depth;
	int is_list; /* an @file, which has no directives */
	int has_hosts;
	size_t field; /* of the line that names the @file */
};

static void rule_read(const struct source *source, char *line);

int vouch__path_resolve(const char *directory, const char *name,
			char path[PATH_MAX])
{
	char whole[PATH_MAX], *rest = whole, *end = path;

	if (snprintf(whole, sizeof(whole), "/%s/%s",
		     name[0] == '/' ? "" : directory, name) >= PATH_MAX)
		return 0;
	for (const char *part; (part = strsep(&rest, "/")) != NULL;) {
		if (strcmp(part, "..") == 0)
			while (end > path && *--end != '/')
				continue;
		else if (part[0] != '\0' && strcmp(part, ".") != 0)
			end = stpcpy(stpcpy(end, "/"), part);
	}
	strcpy(end, end == path ? "/" : "");
	return 1;
}

/* In pg_hba.conf a backslash at the end of a line continues the line. */
static void continuations_join(char *text)
{
	char *to = text;

	for (const char *at = text; *at != '\0'; at++) {
		const size_t returns = *at == '\\' ? strspn(at + 1, "\r") : 0;

		if (*at == '\\' && at[1 + returns] == '\n')
			at += 1 + returns;
		else
			*to++ = *at;
	}
	*to = '\0';
}

static int is_wanted(const struct vouch_conf_reader *reader, const char *path,
		     const char *named_by)
{
	return !reader->file_found ||
	       reader->file_found(reader->data, path, named_by);
}

static void file_read(const struct source *parent, const char *name,
		      const char *named_by)
{
	struct source source = *parent;
	char path[PATH_MAX], *text, *rest;

	if (!vouch__path_resolve(parent->directory, name, path) ||
	    !vouch__path_resolve(path, "..", source.directory)) {
		parent->reader->is_incomplete = 1;
		return;
	}
	if (!is_wanted(source.reader, path, named_by) ||
	    ++source.depth > DEPTH_MAX)
		return;
	source.is_list = named_by[0] == '@';
	rest = text = vouch__whole_read(path);
	if (text && source.line_read == rule_read)
		continuations_join(text);
	while (rest)
		source.line_read(&source, strsep(&rest, "\n"));
	free(text);
}

static int is_included(const struct dirent *entry)
{
	return entry->d_name[0] != '.' && entry->d_type != DT_DIR &&
	       vouch__ends_with(entry->d_name, ".conf");
}

static int name_compare(const struct dirent **one, const struct dirent **other)
{
	return strcmp((*one)->d_name, (*other)->d_name);
}

static void directory_read(const struct source *parent, const char *name)
{
	struct source source = *parent;
	struct dirent **entries = NULL;
	int count;

	if (!vouch__path_resolve(parent->directory, name, source.directory)) {
		parent->reader->is_incomplete = 1;
		return;
	}
	(void)is_wanted(source.reader, source.directory, "include_dir");
	count = scandir(source.directory, &entries, is_included, name_compare);
	for (int i = 0; i < count; i++) {
		file_read(&source, entries[i]->d_name, "include");
		free(entries[i]);
	}
	free(entries);
}

/* Returns false if `word` is not one of the three directives. */
static int directive_follow(const struct source *source, const char *word,
			    const char *name)
{
	if (name[0] == '\0')
		return 0;
	if (strcmp(word, "include_dir") == 0)
		directory_read(source, name);
	else if (!strcmp(word, "include") || !strcmp(word, "include_if_exists"))
		file_read(source, name, word);
	else
		return 0;
	return 1;
}

/* Returns the character of a backslash sequence, and moves to its last byte. */
static char escape_read(char **at)
{
	static const char letters[] = "bfnrt", codes[] = "\b\f\n\r\t";
	const char *letter = strchr(letters, *++*at);
	int code = 0, digits = 0;

	if (letter)
		return codes[letter - letters];
	while (digits < 3 && (*at)[digits] >= '0' && (*at)[digits] <= '7')
		code = 8 * code + (*at)[digits++] - '0';
	if (digits == 0)
		return **at;
	*at += digits - 1;
	return (char)code;
}

/* Ends the value in place, and removes its quotes. */
static void value_unquote(char *value)
{
	char *to = value;

	if (value[0] != '\'') {
		value[strcspn(value, BLANKS "#")] = '\0';
		return;
	}
	for (char *at = value + 1; *at != '\0'; at++) {
		if (*at == '\'' && *++at != '\'')
			break;
		if (*at == '\\' && at[1] != '\0')
			*to++ = escape_read(&at);
		else
			*to++ = *at;
	}
	*to = '\0';
}

static void setting_read(const struct source *source, char *line)
{
	char *start = line + strspn(line, BLANKS), name[SETTING_NAME_SIZE];
	const size_t length = strcspn(start, BLANKS "='#");
	char *value = start + length + strspn(start + length, BLANKS "=");

	source->reader->is_incomplete |= length >= sizeof(name);
	if (length == 0 || length >= sizeof(name))
		return;
	for (size_t i = 0; i < length; i++)
		name[i] = source->reader->keeps_case
				  ? start[i]
				  : (char)tolower((unsigned char)start[i]);
	name[length] = '\0';
	value_unquote(value);
	if (!directive_follow(source, name, value))
		source->reader->setting_found(source->reader->data, name,
					      value);
}

/* Returns the next token without its quotes, or NULL at the end of the line. */
static char *token_next(char **rest, int *begins_quoted, int *ends_field)
{
	char *token = *rest + strspn(*rest, BLANKS ","), *to = token, *at;
	int is_quoted = 0;

	if (*token == '\0' || *token == '#')
		return NULL;
	*begins_quoted = *token == '"';
	for (at = token; *at && (is_quoted || !strchr(BLANKS ",#", *at));
	     at++) {
		if (*at != '"')
			*to++ = *at;
		else if (is_quoted && at[1] == '"')
			*to++ = *at++;
		else
			is_quoted = !is_quoted;
	}
	*ends_field = *at != ',';
	if (*at == '#')
		*at = '\0';
	*rest = at + (*at != '\0');
	*to = '\0';
	return token;
}

static void rule_read(const struct source *source, char *line)
{
	static const char *const settings[] = { NULL, "ssl_cert_file",
						"ssl_key_file", "ssl_ca_file",
						"ssl_passphrase_command" };
	const char *words[2] = { NULL, NULL }, *token;
	struct source place = *source;
	int count = 0, is_quoted, ends_field, is_directive = 0;

	while ((token = token_next(&line, &is_quoted, &ends_field)) != NULL) {
		if (token[0] == '@' && token[1] != '\0' && !is_quoted)
			file_read(&place, token + 1, "@file");
		else if (source->has_hosts && !is_directive &&
			 place.field < VOUCH_COUNT(settings) &&
			 settings[place.field])
			source->reader->setting_found(source->reader->data,
						      settings[place.field],
						      token);
		if (count < 2)
			words[count] = token;
		if (count++ == 0 && !source->is_list)
			is_directive = vouch__is_one_of(
				token, VOUCH_LIST("include", "include_dir",
						  "include_if_exists"));
		place.field += ends_field && !source->is_list;
	}
	if (count == 2 && is_directive)
		directive_follow(source, words[0], words[1]);
}

void vouch__conf_settings_read(struct vouch_conf_reader *reader,
			       const char *path, const char *named_by)
{
	const struct source source = { .reader = reader,
				       .line_read = setting_read,
				       .directory = "/" };

	file_read(&source, path, named_by);
}

void vouch__conf_rules_read(struct vouch_conf_reader *reader, const char *path,
			    const char *named_by)
{
	const struct source source = { .reader = reader,
				       .line_read = rule_read,
				       .directory = "/" };

	file_read(&source, path, named_by);
}

void vouch__conf_hosts_read(struct vouch_conf_reader *reader, const char *path)
{
	const struct source source = { .reader = reader,
				       .line_read = rule_read,
				       .directory = "/",
				       .has_hosts = 1 };

	file_read(&source, path, "hosts_file");
}
