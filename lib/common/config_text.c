/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads and writes parameters as text: the lines of a configuration
 * file, and lists of keys and values. config.c gives the values their meaning.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/config.h"

enum { FILE_MAX = 65536 };

/* --- the file ------------------------------------------------------------- */

/* Whoever can write it could name the programs and the user that root's agent
 * runs. O_NONBLOCK: a fifo must not make us wait. */
static FILE *file_open(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat status;
	FILE *in = NULL;

	if (fd < 0)
		return NULL;
	if (fstat(fd, &status) == 0) {
		errno = EPERM;
		if (S_ISREG(status.st_mode) && (status.st_mode & 022) == 0 &&
		    (status.st_uid == 0 || status.st_uid == geteuid()))
			in = fdopen(fd, "r");
	}
	if (!in)
		(void)close(fd);
	return in;
}

/* Or the caller's own, which is read as well. */
static int is_of_root(const char *path)
{
	struct stat status;

	return stat(path, &status) != 0 || status.st_uid == 0 ||
	       status.st_uid == geteuid();
}

/* By its mark, or by the null byte that each letter has beside it. */
static int is_utf16(const char *text, size_t length)
{
	return length >= 2 && (memcmp(text, "\377\376", 2) == 0 ||
			       memcmp(text, "\376\377", 2) == 0 ||
			       (text[0] == '\0') != (text[1] == '\0'));
}

/* Lines end in '\n', "\r\n", whose '\r' is a blank at a line's end, or in '\r'
 * alone, where the file has nothing else. */
static void line_ends_unify(char *text)
{
	if (strchr(text, '\n'))
		return;
	for (; *text; text++) {
		if (*text == '\r')
			*text = '\n';
	}
}

static const char *text_check(const char *text, size_t length)
{
	if (is_utf16(text, length))
		return "is UTF-16; save it as UTF-8";
	if (length > FILE_MAX)
		return "is not a valid configuration file: it is larger than "
		       "64 kB";
	if (memchr(text, '\0', length))
		return "is not a valid configuration file: it is not a text "
		       "file";
	return NULL;
}

char *vouch__saved_text_read(const char *path, struct vouch_error *error)
{
	FILE *in = file_open(path);
	const char *wrong;
	char *text;
	size_t length;

	if (!in && errno == EPERM) {
		(void)vouch__error_set(
			error, VOUCH_E_CONFIG,
			"%s must be a regular file that only root can write; "
			"run: %s %s",
			path, is_of_root(path) ? "chmod go-w" : "chown root",
			path);
		return NULL;
	}
	if (!in) {
		(void)vouch__error_set(error, VOUCH_E_CONFIG,
				       "could not open file %s: %m", path);
		return NULL;
	}
	text = malloc(FILE_MAX + 2);
	length = text ? fread(text, 1, FILE_MAX + 1, in) : 0;
	wrong = !text || ferror(in) ? "could not read the configuration file"
				    : text_check(text, length);
	(void)fclose(in);
	if (wrong) {
		(void)vouch__error_set(error, VOUCH_E_CONFIG, "%s: %s", path,
				       wrong);
		free(text);
		return NULL;
	}
	text[length] = '\0';
	line_ends_unify(text);
	return text;
}

/* --- blanks and quotes ---------------------------------------------------- */

/* Unicode spaces from editors and browsers, and invisible characters. */
static const char *const blanks[] = {
	" ",
	"\t",
	"\r",
	"\302\240" /* U+00A0 */,
	"\342\200\211" /* U+2009 */,
	"\342\200\213" /* U+200B */,
	"\342\200\257" /* U+202F */,
	"\342\201\240" /* U+2060 */,
	"\357\273\277" /* a byte order mark */,
};

/* Returns the length in bytes of the white space character at `text`, or 0. */
static size_t blank_at(const char *text)
{
	for (size_t i = 0; i < VOUCH_COUNT(blanks); i++) {
		if (vouch__starts_with(text, blanks[i]))
			return strlen(blanks[i]);
	}
	/* Latin-1 has U+00A0 as one byte, which begins no character of UTF-8.
	 */
	return text[0] == '\240' ? 1 : 0;
}

/* Returns the length in bytes of the white space character before `end`. */
static size_t blank_before(const char *start, const char *end)
{
	for (size_t length = 3; length > 0; length--) {
		const char *at = end - length;

		if ((size_t)(end - start) < length || blank_at(at) != length)
			continue;
		/* The last byte of a longer character. */
		if (length == 1 && *at == '\240' && at > start &&
		    (at[-1] & 0x80) != 0)
			continue;
		return length;
	}
	return 0;
}

char *vouch__saved_trim(char *text)
{
	size_t length;
	char *end;

	while ((length = blank_at(text)) > 0)
		text += length;
	end = text + strlen(text);
	while ((length = blank_before(text, end)) > 0)
		end -= length;
	*end = '\0';
	return text;
}

char *vouch__saved_word(char **rest)
{
	char *word = *rest, *end;
	size_t length;

	while (*word == '\n' || (length = blank_at(word)) > 0)
		word += *word == '\n' ? 1 : length;
	if (*word == '\0')
		return NULL;
	for (end = word; *end && *end != '\n' && blank_at(end) == 0; end++)
		;
	*rest = end;
	if (*end) {
		*rest = end + (*end == '\n' ? 1 : blank_at(end));
		*end = '\0';
	}
	return word;
}

/* Typographic ones as UTF-8 and as Windows-1252 has them. */
static const struct quote {
	const char *text;
	char kind; /* a quote ends with one of its kind */
} quotes[] = {
	{ "\"", '"' },		 { "'", '\'' },
	{ "\342\200\234", 't' }, { "\342\200\235", 't' },
	{ "\342\200\236", 't' }, { "\342\200\230", 't' },
	{ "\342\200\231", 't' }, { "\342\200\232", 't' },
	{ "\302\253", 't' },	 { "\302\273", 't' },
	{ "\223", 't' },	 { "\224", 't' },
	{ "\204", 't' },	 { "\221", 't' },
	{ "\222", 't' },
};

static const struct quote *quote_at(const char *text)
{
	for (size_t i = 0; i < VOUCH_COUNT(quotes); i++) {
		if (vouch__starts_with(text, quotes[i].text))
			return &quotes[i];
	}
	return NULL;
}

static char *quote_find(char *text, char kind)
{
	const char *start = text;
	const struct quote *quote;

	for (; *text; text++) {
		quote = quote_at(text);
		if (!quote || quote->kind != kind)
			continue;
		/* A byte in the midst of a letter is no quote. */
		if ((*text & 0x80) == 0 || text == start ||
		    quote->text[1] != '\0' || (text[-1] & 0x80) == 0)
			return text;
	}
	return NULL;
}

int vouch__saved_end_is_doubtful(const char *value)
{
	size_t length = strlen(value);

	if (length > 0 && strchr(",;\\", value[length - 1]))
		return 1;
	for (size_t i = 0; i < VOUCH_COUNT(quotes); i++) {
		size_t own = strlen(quotes[i].text);

		/* One byte of Windows-1252 may be the last one of a letter. */
		if (length >= own && (own > 1 || quotes[i].kind != 't') &&
		    strcmp(value + length - own, quotes[i].text) == 0)
			return 1;
	}
	return 0;
}

/* --- a line --------------------------------------------------------------- */

static enum vouch_error_code quotes_take_off(unsigned int number,
					     const struct quote *quote,
					     struct vouch_saved_line *read,
					     struct vouch_error *error)
{
	char *end, *rest;

	read->value += strlen(quote->text);
	end = quote_find(read->value, quote->kind);
	if (!end)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u: the value has no closing "
					"quote",
					number);
	rest = vouch__saved_trim(end + strlen(quote_at(end)->text));
	if (rest[0] != '\0' && rest[0] != '#')
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u: unexpected text after the "
					"closing quote",
					number);
	*end = '\0';
	read->is_quoted = 1;
	return VOUCH_OK;
}

static char *comment_find(char *value)
{
	char *at;

	for (at = strchr(value, '#'); at; at = strchr(at + 1, '#')) {
		if (at == value || blank_before(value, at) > 0)
			return at;
	}
	return NULL;
}

enum vouch_error_code vouch__saved_line_read(char *line, unsigned int number,
					     struct vouch_saved_line *read,
					     struct vouch_error *error)
{
	static const char export[] = "export ";
	const struct quote *quote;
	char *equals;

	memset(read, 0, sizeof(*read));
	line = vouch__saved_trim(line);
	if (line[0] == '\0' || line[0] == '#')
		return VOUCH_OK;
	equals = strchr(line, '=');
	if (!equals)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u is not in the form key=value; "
					"a comment must begin with #",
					number);
	*equals = '\0';
	if (vouch__starts_with(line, export))
		line += strlen(export);
	read->key = vouch__saved_trim(line);
	read->value = vouch__saved_trim(equals + 1);
	quote = quote_at(read->value);
	if (quote)
		return quotes_take_off(number, quote, read, error);
	read->comment = comment_find(read->value);
	return VOUCH_OK;
}

/* --- Boolean values ------------------------------------------------------- */

static int is_one_of(const char *text, const char *const *words)
{
	for (; *words; words++) {
		if (strcasecmp(text, *words) == 0)
			return 1;
	}
	return 0;
}

enum vouch_answer vouch__text_answer(const char *text)
{
	if (text && is_one_of(text, VOUCH_LIST("true", "on", "yes", "y", "1")))
		return VOUCH_YES;
	if (text && is_one_of(text, VOUCH_LIST("false", "off", "no", "n", "0")))
		return VOUCH_NO;
	return VOUCH_UNKNOWN;
}

/* --- lists of parameters -------------------------------------------------- */

static uint32_t place_of(const struct vouch_parameter_list *parameters,
			 const char *key)
{
	uint32_t at = 0;

	while (at < parameters->count &&
	       strcmp(parameters->list[at].key, key) != 0)
		at++;
	return at;
}

const char *vouch__parameter_get(const struct vouch_parameter_list *parameters,
				 const char *key)
{
	uint32_t at = place_of(parameters, key);

	return at < parameters->count && parameters->list[at].value[0] != '\0'
		       ? parameters->list[at].value
		       : NULL;
}

enum vouch_error_code
vouch__parameter_put(struct vouch_parameter_list *parameters, const char *key,
		     const char *value, struct vouch_error *error)
{
	uint32_t at = place_of(parameters, key);

	/* The error does not repeat it: it may be a password. */
	if (key[0] == '\0' || strlen(key) >= VOUCH_NAME_SIZE ||
	    !vouch__consists_of(key, "abcdefghijklmnopqrstuvwxyz_") ||
	    at == VOUCH_PARAMETERS_MAX)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"a parameter is unknown; see vouch.conf(5)");
	if (strlen(value) >= VOUCH_VALUE_SIZE || strpbrk(value, "\"\r\n"))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter '%s': is too long, or "
					"contains a double quote or a line "
					"break",
					key);
	memmove(parameters->list[at].key, key, strlen(key) + 1);
	memmove(parameters->list[at].value, value, strlen(value) + 1);
	if (at == parameters->count)
		parameters->count++;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__parameters_parse(struct vouch_parameter_list *parameters, char *text,
			struct vouch_error *error)
{
	struct vouch_saved_line read;
	unsigned int number = 0;
	char *line;

	while ((line = strsep(&text, "\n")) != NULL) {
		VOUCH_TRY(vouch__saved_line_read(line, ++number, &read, error));
		if (!read.key)
			continue;
		/* A '#' belongs to a path where that path exists. */
		if (read.comment &&
		    (read.value[0] != '/' || access(read.value, F_OK) != 0))
			*read.comment = '\0';
		VOUCH_TRY(vouch__parameter_put(parameters, read.key,
					       vouch__saved_trim(read.value),
					       error));
	}
	return VOUCH_OK;
}

char *vouch__parameters_text(const struct vouch_parameter_list *parameters,
			     const char *first_line)
{
	VOUCH_TEXT_STREAM(out, text);

	(void)fputs(first_line, out);
	VOUCH_EACH (it, parameters->list, parameters->count) {
		const char *quote = strpbrk(it->value, "#',;\\") ? "\"" : "";

		if (it->value[0] != '\0')
			(void)fprintf(out, "%s=%s%s%s\n", it->key, quote,
				      it->value, quote);
	}
	return fclose(out) == 0 ? text : NULL;
}

enum vouch_error_code
vouch__parameters_config(const struct vouch_parameter_list *parameters,
			 const char *node, struct vouch_config *config,
			 struct vouch_error *error)
{
	typedef char variable[sizeof(struct vouch_parameter) + 16];
	VOUCH_LOCAL_ARRAY(variable, texts, VOUCH_PARAMETERS_MAX);
	char *variables[VOUCH_PARAMETERS_MAX + 1] = { NULL };
	size_t count = 0;

	for (uint32_t i = 0; i < parameters->count; i++) {
		const struct vouch_parameter *it = &parameters->list[i];

		if (strcmp(it->key, "name") == 0)
			continue;
		if (!VOUCH_FITS(texts[i], "OCF_RESKEY_%s=%s", it->key,
				it->value))
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"parameter '%s': is too long",
						it->key);
		variables[count++] = texts[i];
	}
	return vouch__config_from_variables(
		config, variables, vouch__parameter_get(parameters, "name"),
		node, error);
}
