/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the files that give a server its environment. */
#include <envz.h>
#include <fnmatch.h>

#include "common/file_system.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/service/service.h"

#define BLANKS " \t\r"
#define BYTE_ORDER_MARK "\xEF\xBB\xBF"

/* execve() refuses a longer variable, and the server would not start. */
enum { VARIABLE_MAX = 128 * 1024 - 2 };

static const char *mark_skip(const char *text)
{
	return vouch__starts_with(text, BYTE_ORDER_MARK)
		       ? text + strlen(BYTE_ORDER_MARK)
		       : text;
}

static void variable_set(void *data, const char *name, const char *value)
{
	struct vouch_environment *environment = data;

	name = mark_skip(name);
	if (name[0] != '\0' && !strpbrk(name, BLANKS) &&
	    strlen(name) + strlen(value) <= VARIABLE_MAX)
		(void)envz_add(&environment->text, &environment->size, name,
			       value);
}

void vouch__environment_put(struct vouch_environment *environment,
			    const char *variable)
{
	const char *sign = strchr(variable, '=');
	VOUCH_OWNED_TEXT(name) =
		sign ? strndup(variable, (size_t)(sign - variable)) : NULL;

	if (name)
		variable_set(environment, name, sign + 1);
}

/* Copies the quoted text at `at` to *to. Returns what follows the quotes. */
static char *quoted_copy(char *at, char **to)
{
	const char quote = *at++;

	for (; *at != '\0' && *at != quote; at++) {
		if (quote == '"' && at[0] == '\\' && at[1] != '\0' &&
		    strchr("\"\\`$\n", at[1]) && *++at == '\n')
			continue;
		*(*to)++ = *at;
	}
	return at + (*at != '\0');
}

/* Unquotes a value in place, as systemd.exec(5) describes it. Returns the next
 * line. */
static char *value_unquote(char *value)
{
	char *at = value + strspn(value, BLANKS), *to = value, *end;

	while (*at == '\'' || *at == '"') {
		at = quoted_copy(at, &to);
		at += strspn(at, BLANKS);
	}
	for (end = to; *at != '\0' && *at != '\n'; at++) {
		const int is_escaped = at[0] == '\\' && at[1] != '\0';

		if (is_escaped && *++at == '\n')
			continue;
		*to++ = *at;
		if (is_escaped || !strchr(BLANKS, *at))
			end = to;
	}
	at += *at != '\0';
	*end = '\0';
	return at;
}

int vouch__environment_file_add(struct vouch_environment *environment,
				const char *path)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(path);

	if (!text)
		return 0;
	for (char *at = text + (mark_skip(text) - text); *at != '\0';) {
		char *name = at + strspn(at, BLANKS "\n");
		char *sign = name + strcspn(name, "=\n");

		if (*name == '#' || *name == ';' || *sign != '=') {
			at = strchrnul(name, '\n');
			continue;
		}
		*sign = '\0';
		at = value_unquote(sign + 1);
		variable_set(environment, vouch__saved_trim(name), sign + 1);
	}
	return 1;
}

void vouch__pg_environment_debian_add(const struct vouch_config *config,
				      struct vouch_environment *environment)
{
	struct vouch_conf_reader reader = { .setting_found = variable_set,
					    .data = environment,
					    .keeps_case = 1 };
	char path[PATH_MAX];

	if (vouch__path_resolve(config->config_file, "../environment", path))
		vouch__conf_settings_read(
			&reader,
			access(path, F_OK) == 0
				? path
				: "/etc/postgresql-common/environment",
			"environment");
}

void vouch__pg_environment_confine(const struct vouch_config *config,
				   struct vouch_environment *environment)
{
	/* The WAL receiver's libpq would obey these (P6-S1). vouch's service
	 * file overrides PGHOST, PGPORT, PGUSER, PGDATABASE and PGAPPNAME. */
	static const char unwanted[] =
		"PG@(SERVICE*|HOSTADDR|OPTIONS|SSL*|GSS*|REQUIRE*|"
		"CHANNELBINDING|TARGETSESSIONATTRS)=*";
	const int has_passfile = config->passfile[0] != '\0';

	/* The password of a backup tool's role must not hide vouch's. */
	envz_remove(&environment->text, &environment->size, "PGPASSWORD");
	if (!has_passfile)
		envz_remove(&environment->text, &environment->size,
			    "PGPASSFILE");
	for (size_t at = 0; at < environment->size;) {
		char *variable = environment->text + at;

		if (fnmatch(unwanted, variable, FNM_EXTMATCH) == 0)
			argz_delete(&environment->text, &environment->size,
				    variable);
		else
			at += strlen(variable) + 1;
	}
}
