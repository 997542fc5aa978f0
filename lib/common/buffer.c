/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file fills buffers, and makes untrusted text safe to print. */
#include "common/base.h"

#include <sys/mman.h>

enum vouch_error_code vouch__build(char *buffer, size_t size,
				   struct vouch_error *error,
				   const char *format, ...)
{
	va_list values;
	int length;

	va_start(values, format);
	length = vsnprintf(buffer, size, format, values);
	va_end(values);
	if (length >= 0 && (size_t)length < size)
		return VOUCH_OK;
	(void)vouch__error_set(error, VOUCH_E_LIMIT,
			       "\"%.60s...\" is longer than %zu bytes",
			       length < 0 ? format : buffer, size - 1);
	buffer[0] = '\0';
	return VOUCH_E_LIMIT;
}

void vouch__append(char *text, size_t size, const char *separator,
		   const char *format, ...)
{
	size_t used = strlen(text);
	va_list values;

	if (used > 0)
		(void)snprintf(text + used, size - used, "%s", separator);
	used = strlen(text);
	va_start(values, format);
	(void)vsnprintf(text + used, size - used, format, values);
	va_end(values);
}

void vouch__lsn_text(uint64_t lsn, char *text, size_t size)
{
	(void)snprintf(text, size, "%X/%X", VOUCH_LSN(lsn));
}

char *vouch__stream_finish(FILE *out, char **text)
{
	const int failed = ferror(out);

	if (fclose(out) == 0 && !failed)
		return *text;
	free(*text);
	return NULL;
}

void vouch__copy(char *to, const char *from, size_t from_size)
{
	const size_t length = strnlen(from, from_size - 1);

	memmove(to, from, length);
	to[length] = '\0';
}

const char *vouch__harmless(struct vouch_error *buffer, const char *text)
{
	(void)vouch__error_set(buffer, VOUCH_OK, "%s", text);
	return buffer->text;
}

/* The large structures are mostly unused tables. calloc() would clear all of
 * their pages, and a mapping gets only the pages that are used. */
enum { MAPPED_FROM = 128 * 1024 };

union header {
	size_t size; /* of the whole block */
	max_align_t alignment;
};

void *vouch__local_new(size_t size)
{
	const size_t whole = sizeof(union header) + size;
	union header *header =
		whole < MAPPED_FROM ? calloc(1, whole)
				    : mmap(NULL, whole, PROT_READ | PROT_WRITE,
					   MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (!header || header == MAP_FAILED) {
		(void)fputs("vouch: out of memory\n", stderr);
		abort();
	}
	header->size = whole;
	return header + 1;
}

void vouch__local_free(const void *variable)
{
	union header *header;

	memcpy(&header, variable, sizeof(header));
	header--;
	if (header->size < MAPPED_FROM)
		free(header);
	else
		(void)munmap(header, header->size);
}

void vouch__owned_free(const void *variable)
{
	void *memory;

	memcpy(&memory, variable, sizeof(memory));
	free(memory);
}

/* --- comparing and parsing text ------------------------------------------- */

int vouch__starts_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

int vouch__ends_with(const char *text, const char *suffix)
{
	const size_t length = strlen(text), tail = strlen(suffix);

	return length >= tail && strcmp(text + length - tail, suffix) == 0;
}

int vouch__starts_with_any(const char *text, const char *const *prefixes)
{
	while (*prefixes && !vouch__starts_with(text, *prefixes))
		prefixes++;
	return *prefixes != NULL;
}

int vouch__is_one_of(const char *text, const char *const *list)
{
	while (*list && strcmp(text, *list) != 0)
		list++;
	return *list != NULL;
}

int vouch__consists_of(const char *text, const char *characters)
{
	return text[strspn(text, characters)] == '\0';
}

int vouch__list_has(const char *list, const char *separators, const char *name)
{
	while (list && *list) {
		const size_t length = strcspn(list, separators);

		if (length == strlen(name) && strncmp(list, name, length) == 0)
			return 1;
		list += length + (list[length] != '\0');
	}
	return 0;
}

int vouch__text_number(const char *text, uint64_t maximum, uint64_t *value)
{
	uint64_t number = 0;

	if (!text || !*text)
		return 0;
	for (; *text; text++)
		if (*text < '0' || *text > '9' ||
		    __builtin_mul_overflow(number, 10, &number) ||
		    __builtin_add_overflow(number, *text - '0', &number))
			return 0;
	if (number > maximum)
		return 0;
	*value = number;
	return 1;
}

/* --- untrusted text ------------------------------------------------------- */

size_t vouch__utf8_length(const char *text, size_t left)
{
	const unsigned char *at = (const unsigned char *)text;
	size_t length;

	if (at[0] < 0x80)
		return 1;
	if (at[0] >= 0xc2 && at[0] <= 0xdf)
		length = 2;
	else if ((at[0] & 0xf0) == 0xe0)
		length = 3;
	else if (at[0] >= 0xf0 && at[0] <= 0xf4)
		length = 4;
	else
		return 0;
	if (length > left)
		return 0;
	for (size_t i = 1; i < length; i++) {
		if ((at[i] & 0xc0) != 0x80)
			return 0;
	}
	/* Overlong forms, surrogates, and what lies beyond U+10FFFF. */
	if ((at[0] == 0xe0 && at[1] < 0xa0) ||
	    (at[0] == 0xed && at[1] > 0x9f) ||
	    (at[0] == 0xf0 && at[1] < 0x90) || (at[0] == 0xf4 && at[1] > 0x8f))
		return 0;
	return length;
}

size_t vouch__unsafe_length(const char *text)
{
	const unsigned char *at = (const unsigned char *)text;

	if (at[0] < 0x20 || at[0] == 0x7f)
		return 1;
	if (at[0] == 0xc2 && at[1] >= 0x80 && at[1] < 0xa0)
		return 2;
	/* U+200E, U+200F, U+2028 to U+202E, U+2066 to U+2069, U+061C */
	if (at[0] == 0xe2 && at[1] == 0x80 &&
	    (at[2] == 0x8e || at[2] == 0x8f ||
	     (at[2] >= 0xa8 && at[2] <= 0xae)))
		return 3;
	if (at[0] == 0xe2 && at[1] == 0x81 && at[2] >= 0xa6 && at[2] <= 0xa9)
		return 3;
	/* U+FFFE and U+FFFF, which XML cannot hold */
	if (at[0] == 0xef && at[1] == 0xbf && at[2] >= 0xbe)
		return 3;
	return at[0] == 0xd8 && at[1] == 0x9c ? 2 : 0;
}

int vouch__is_plain(const char *text)
{
	return vouch__consists_of(text, VOUCH_ALPHANUMERIC "/._-");
}

const char *vouch__quoted(char word[PATH_MAX], const char *text)
{
	char *end = stpcpy(word, "'");

	for (const char *at = text; *at && end < word + PATH_MAX - 6; at++)
		end = *at == '\'' ? stpcpy(end, "'\\''") : mempcpy(end, at, 1);
	strcpy(end, "'");
	return vouch__is_plain(text) ? text : word;
}

void vouch__text_write(FILE *out, const char *text)
{
	while (*text != '\0') {
		size_t unsafe = vouch__unsafe_length(text);

		(void)fputc(unsafe > 0 ? '.' : *text, out);
		text += unsafe > 0 ? unsafe : 1;
	}
}

static const char *const entities[UCHAR_MAX + 1] = {
	['&'] = "&amp;",  ['<'] = "&lt;",   ['>'] = "&gt;",
	['"'] = "&quot;", ['\''] = "&#39;",
};

void vouch__html_write(FILE *out, const char *text)
{
	while (*text != '\0') {
		size_t unsafe = vouch__unsafe_length(text);
		const char *entity = entities[(unsigned char)*text];

		if (entity)
			(void)fputs(entity, out);
		else
			(void)fputc(unsafe > 0 ? '.' : *text, out);
		text += unsafe > 0 ? unsafe : 1;
	}
}

void vouch__text_show(FILE *out, const char *before, const char *text,
		      const char *after)
{
	(void)fputs(before, out);
	vouch__text_write(out, text);
	(void)fputs(after, out);
}

char *vouch__text_safe(const char *text)
{
	VOUCH_TEXT_STREAM(out, safe);

	vouch__text_write(out, text);
	return vouch__stream_finish(out, &safe);
}
