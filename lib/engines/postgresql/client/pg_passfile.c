/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/client/logins.h"

#define HOW_TO_WRITE "in a password file, write \\: for ':' and \\\\ for '\\'"

/* What libpq takes for the database of a receiver. */
#define REPLICATION "replication"

/* The text behind a line's next value, if that is the wanted one or any; else
 * NULL. */
static const char *value_skip(const char *line, const char *wanted)
{
	if (vouch__starts_with(line, "*:"))
		return line + 2;
	for (; *wanted != '\0'; wanted++, line++) {
		if (*line == ':')
			return NULL;
		if (*line == '\\')
			line++;
		if (*line != *wanted)
			return NULL;
	}
	return *line == ':' ? line + 1 : NULL;
}

static const char *password_find(const char *line,
				 const struct vouch_config *config,
				 const struct vouch_member *member,
				 const char *database)
{
	char port[8];
	const char *const wanted[] = { member->host, port, database,
				       config->repl_user };

	VOUCH_PRINT(port, "%u", member->port);
	if (line[0] == '#')
		return NULL;
	for (size_t i = 0; i < VOUCH_COUNT(wanted) && line; i++)
		line = value_skip(line, wanted[i]);
	return line;
}

static char *password_unescape(const char *at)
{
	char *password = strdup(at), *to = password;

	for (; password && !strchr(":\r\n", *at); at++) {
		if (*at == '\\' && !strchr("\r\n", at[1]))
			at++;
		*to++ = *at;
	}
	if (password)
		*to = '\0';
	return password;
}

char *vouch__pg_passfile_password(const struct vouch_config *config,
				  const char *text)
{
	for (uint32_t i = 0; i < 2 * config->member_count; i++) {
		const char *database = i % 2 ? REPLICATION : config->database;

		for (const char *line = text; line; line = strchr(line, '\n')) {
			const char *found;

			line += strspn(line, "\n");
			found = password_find(line, config,
					      &config->members[i / 2],
					      database);
			if (found)
				return password_unescape(found);
		}
	}
	return NULL;
}

/* Returns the password of a line that libpq may use for a member, or NULL. */
static const char *members_password(const struct vouch_config *config,
				    const char *line)
{
	const char *found = NULL;

	for (uint32_t i = 0; i < 2 * config->member_count && !found; i++)
		found = password_find(line, config, &config->members[i / 2],
				      i % 2 ? REPLICATION : config->database);
	return found;
}

char *vouch__pg_passfile_change(const struct vouch_config *config,
				const char *before, const char *password)
{
	VOUCH_OWNED_TEXT(own) =
		vouch__pg_password_add("", config->repl_user, password);
	VOUCH_OWNED_TEXT(copy) = strdup(before);
	char *rest = copy;
	int is_written = 0;

	if (!own || !copy)
		return NULL;
	VOUCH_TEXT_STREAM(out, text);

	for (const char *line;
	     (line = strsep(&rest, "\n")) && (rest || *line);) {
		const char *old = members_password(config, line);
		const int length = old ? (int)(old - line) : 0;

		/* A line for every role stays, behind one for this role. */
		if (old && memcmp(old - 3, ":*:", 3) != 0) {
			(void)fprintf(out, "%.*s%s", length, line,
				      members_password(config, own));
			is_written = 1;
			continue;
		}
		if (old && !is_written)
			is_written = fputs(own, out) >= 0;
		(void)fprintf(out, "%s\n", line);
	}
	if (!is_written)
		(void)fputs(own, out);
	return vouch__stream_finish(out, &text);
}

/* A line that fits, and its password. */
struct found {
	unsigned int line; /* 0: there is none */
	int is_empty, is_cut, has_backslash;
};

static void password_inspect(const char *password, struct found *found)
{
	found->is_empty = *password == '\0';
	for (; *password != '\0'; password++) {
		if (*password == ':') {
			found->is_cut = 1;
			return;
		}
		if (*password != '\\')
			continue;
		password++;
		if (*password == '\0')
			return;
		found->has_backslash |= *password != ':' && *password != '\\';
	}
}

/* Returns 0 if the file cannot be read, which another check reports. */
static int file_inspect(const struct vouch_config *config,
			const struct vouch_member *member, const char *database,
			struct found *found)
{
	FILE *file = fopen(config->passfile, "re");
	VOUCH_OWNED_TEXT(line) = NULL;
	size_t size = 0;

	memset(found, 0, sizeof(*found));
	if (!file)
		return 0;
	for (unsigned int at = 1; getline(&line, &size, file) >= 0; at++) {
		const char *password;

		line[strcspn(line, "\r\n")] = '\0';
		password = password_find(line, config, member, database);
		if (!password)
			continue;
		found->line = at;
		password_inspect(password, found);
		break;
	}
	if (line)
		explicit_bzero(line, size);
	(void)fclose(file);
	return 1;
}

void vouch__pg_passline(const struct vouch_config *config,
			const struct vouch_member *member,
			char text[VOUCH_PG_PASSLINE_SIZE])
{
	size_t used = 0;

	/* An address of IPv6 has colons. */
	for (const char *at = member->host; *at != '\0'; at++) {
		if (*at == ':')
			text[used++] = '\\';
		text[used++] = *at;
	}
	(void)snprintf(text + used, VOUCH_PG_PASSLINE_SIZE - used,
		       ":%u:*:%s:", member->port, config->repl_user);
}

static enum vouch_error_code line_check(const struct vouch_config *config,
					const struct vouch_member *member,
					const struct found *found,
					struct vouch_error *error)
{
	if (found->line != 0 && found->is_empty)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'passfile': line %u of %s, which matches "
			"%s, has no password",
			found->line, config->passfile, member->name);
	if (found->is_cut)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'passfile': in line %u of %s, which matches "
			"%s, the password is truncated at its first "
			"':'; " HOW_TO_WRITE,
			found->line, config->passfile, member->name);
	return VOUCH_OK;
}

/* libpq takes a byte order mark for a part of the first line's host. */
static enum vouch_error_code mark_check(const struct vouch_config *config,
					struct vouch_error *error)
{
	FILE *file = fopen(config->passfile, "re");
	char first[3] = "";

	if (file) {
		/* A shorter file has no mark, and leaves the zeros. */
		(void)!fread(first, 1, sizeof(first), file);
		(void)fclose(file);
	}
	if (memcmp(first, "\xef\xbb\xbf", 3) == 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'passfile': the file begins with a byte "
			"order mark, so its first line never matches. To fix "
			"this, run: sed -i '1s/^\\xef\\xbb\\xbf//' '%s'",
			config->passfile);
	if (memcmp(first, "\xff\xfe", 2) == 0 ||
	    memcmp(first, "\xfe\xff", 2) == 0)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"parameter 'passfile': %s is encoded in UTF-16. Save "
			"the file as UTF-8 without a byte order mark",
			config->passfile);
	return VOUCH_OK;
}

static enum vouch_error_code member_check(const struct vouch_config *config,
					  const struct vouch_member *member,
					  struct vouch_error *error)
{
	char wanted[VOUCH_PG_PASSLINE_SIZE];
	struct found asked, followed;

	if (!file_inspect(config, member, config->database, &asked) ||
	    !file_inspect(config, member, REPLICATION, &followed))
		return VOUCH_OK;
	VOUCH_TRY(line_check(config, member, &asked, error));
	VOUCH_TRY(line_check(config, member, &followed, error));
	/* One of the two may need none. */
	if (asked.line != 0 || followed.line != 0)
		return VOUCH_OK;
	VOUCH_TRY(mark_check(config, error));
	vouch__pg_passline(config, member, wanted);
	return vouch__error_set(
		error, VOUCH_E_CONFIG,
		"parameter 'passfile': no line of %s matches %s. Add this "
		"line: %sPASSWORD",
		config->passfile, member->name, wanted);
}

enum vouch_error_code
vouch__pg_passfile_check(const struct vouch_config *config,
			 struct vouch_error *error)
{
	VOUCH_EACH (member, config->members, config->member_count)
		if (strcmp(member->name, config->node) != 0)
			VOUCH_TRY(member_check(config, member, error));
	return VOUCH_OK;
}

const char *vouch__pg_passfile_misread(const struct vouch_config *config,
				       const struct vouch_member *member)
{
	struct found found;

	return file_inspect(config, member, config->database, &found) &&
			       (found.is_cut || found.has_backslash)
		       ? HOW_TO_WRITE
		       : NULL;
}
