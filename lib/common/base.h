/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What all files outside the kernel use: the common parts of the C library,
 * errors, buffers and deadlines. The library's other headers include this one.
 */
#ifndef VOUCH_COMMON_BASE_H
#define VOUCH_COMMON_BASE_H

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/deadline.h"
#include "vouch.h"

/* --- arrays --------------------------------------------------------------- */

#define VOUCH_COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* Points `item` at each of the first `count` elements of an array. */
#define VOUCH_EACH(item, array, count)                                         \
	for (__typeof__((array)[0]) *item = (array);                           \
	     item - (array) < (ptrdiff_t)(count); item++)

/* A list of texts that ends with NULL. It lasts until the end of the block. */
#define VOUCH_LIST(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* --- errors --------------------------------------------------------------- */

/* Filling struct vouch_error. An error is text for the user plus a code for a
 * program; it is never a decision. */

/* Writes code and formatted text (control characters are replaced, so that a
 * hostile server message stays harmless) and returns the code. error may be
 * NULL. */
enum vouch_error_code vouch__error_set(struct vouch_error *error,
				       enum vouch_error_code code,
				       const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* Puts "prefix: " before the text already there; returns the code. */
enum vouch_error_code vouch__error_prefix(struct vouch_error *error,
					  const char *format, ...)
	__attribute__((format(printf, 2, 3)));
/* Removes such a prefix, if the text has it. */
void vouch__error_unprefix(struct vouch_error *error, const char *prefix);

#define VOUCH_NO_MEMORY(error)                                                 \
	vouch__error_set(error, VOUCH_E_MEMORY, "out of memory")

/* Returns from the calling function if `call` fails, with that error code. */
#define VOUCH_TRY(call)                                                        \
	do {                                                                   \
		const enum vouch_error_code tried = (call);                    \
		if (tried != VOUCH_OK)                                         \
			return tried;                                          \
	} while (0)

/* The argument for an error whose text nobody reads. The called function must
 * not keep the pointer. */
#define VOUCH_IGNORED (&(struct vouch_error){ 0 })

/* --- buffers -------------------------------------------------------------- */

/* Buffers: text that must not be truncated, and structures that are too large
 * for the stack. */

/* Builds a path, a command, a statement or a name. If it does not fit, the
 * result is VOUCH_E_LIMIT and the buffer is empty. `error` may be NULL. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__build(char *buffer, size_t size,
						    struct vouch_error *error,
						    const char *format, ...)
	__attribute__((format(printf, 4, 5)));

/* The size of an array of char. A pointer does not compile. */
#define VOUCH_SIZE(array)                                                      \
	_Generic(&(array), char(*)[sizeof(array)]                              \
		 : sizeof(array), const char(*)[sizeof(array)]                 \
		 : sizeof(array))

#define VOUCH_BUILD(array, error, ...)                                         \
	vouch__build(array, VOUCH_SIZE(array), error, __VA_ARGS__)

/* The same where only success matters. Returns true if the text fits. */
#define VOUCH_FITS(array, ...)                                                 \
	(VOUCH_BUILD(array, NULL, __VA_ARGS__) == VOUCH_OK)

/* Writes prose into an array. What does not fit is cut off. */
#define VOUCH_PRINT(array, ...)                                                \
	((void)snprintf(array, VOUCH_SIZE(array), __VA_ARGS__))
/* Appends prose, after `separator` unless the text is still empty. */
void vouch__append(char *text, size_t size, const char *separator,
		   const char *format, ...)
	__attribute__((format(printf, 4, 5)));

/* The two arguments that print a WAL position with "%X/%X". */
#define VOUCH_LSN(lsn) (uint32_t)((lsn) >> 32), (uint32_t)(lsn)
void vouch__lsn_text(uint64_t lsn, char *text, size_t size);

/* Declares a stream that writes to the new variable `text`. Without memory, the
 * calling function returns NULL. */
#define VOUCH_TEXT_STREAM(out, text)                                           \
	char *text = NULL;                                                     \
	size_t text##_size;                                                    \
	FILE *const out = open_memstream(&text, &text##_size);                 \
	if (!out)                                                              \
	return NULL
/* Closes a stream of open_memstream(). Returns its text, which the caller
 * frees, or NULL if a part of it is missing. */
char *vouch__stream_finish(FILE *out, char **text);

/* Copies text between two arrays. It compiles only if every text fits. */
#define VOUCH_COPY(to, from)                                                   \
	vouch__copy(to, from,                                                  \
		    VOUCH_SIZE(from) +                                         \
			    0 * sizeof(char[VOUCH_SIZE(to) >= VOUCH_SIZE(from) \
						    ? 1                        \
						    : -1]))
void vouch__copy(char *to, const char *from, size_t from_size);

/* Text from outside, without the characters that a terminal would obey. The
 * result lasts until the end of the enclosing block. */
#define VOUCH_HARMLESS(text) vouch__harmless(&(struct vouch_error){ 0 }, text)
const char *vouch__harmless(struct vouch_error *buffer, const char *text);

/*
 * Declares `name` as a pointer to a zeroed `type` on the heap, which is freed
 * at the end of the block. `type` may be an array, such as `char[4096]`.
 * Without memory the process aborts, as it would if its stack could not grow.
 */
#define VOUCH_LOCAL(type, name)                                                \
	__typeof__(type) *const name                                           \
		__attribute__((cleanup(vouch__local_free))) =                  \
			vouch__local_new(sizeof(type))
/* The same for `count` elements, so that `name[i]` is one of them. */
#define VOUCH_LOCAL_ARRAY(type, name, count)                                   \
	type *const name __attribute__((cleanup(vouch__local_free))) =         \
		vouch__local_new(sizeof(type) * (count))
void *vouch__local_new(size_t size) __attribute__((malloc, returns_nonnull));
void vouch__local_free(const void *variable);

/* Declares a pointer from malloc() that is freed at the end of the block. */
#define VOUCH_OWNED(type, name)                                                \
	type *name __attribute__((cleanup(vouch__owned_free)))
#define VOUCH_OWNED_TEXT(name) VOUCH_OWNED(char, name)
void vouch__owned_free(const void *variable);

/* Declares a file descriptor, or -1, that is closed at the end of the block. */
#define VOUCH_OWNED_FD(name) int name __attribute__((cleanup(vouch__fd_close)))
static inline void vouch__fd_close(const int *fd)
{
	if (*fd >= 0)
		(void)close(*fd);
}

/* --- comparing and parsing text ------------------------------------------- */

#define VOUCH_ALPHANUMERIC                                                     \
	"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

int vouch__starts_with(const char *text, const char *prefix);
int vouch__ends_with(const char *text, const char *suffix);
/* These two take a list that ends with NULL. */
int vouch__starts_with_any(const char *text, const char *const *prefixes);
int vouch__is_one_of(const char *text, const char *const *list);
/* Returns true if the text has no other characters, or is empty. */
int vouch__consists_of(const char *text, const char *characters);
/* Returns true if `name` is in a list such as "a,b,c". `list` may be NULL. */
int vouch__list_has(const char *list, const char *separators, const char *name);
/* Parses decimal digits, without a sign or a space. Returns false, and leaves
 * `value` unchanged, for NULL, any other text, or a number above `maximum`. */
int vouch__text_number(const char *text, uint64_t maximum, uint64_t *value);

/* --- untrusted text ------------------------------------------------------- */

/* Text that came from somewhere else, made harmless to whoever shows it. */

/* Returns the length of the UTF-8 character at `text`, or 0 if it is invalid.
 * At most `left` bytes are read, and none after a NUL. */
size_t vouch__utf8_length(const char *text, size_t left);

/* Bytes of a character that a terminal or a browser would obey rather than
 * show, 0 for any other: control characters of both kinds, those that
 * reverse the order in which what follows is shown, and those that no document
 * may hold. The text is valid UTF-8. */
size_t vouch__unsafe_length(const char *text);
/* Returns true if a shell, an SQL literal and libpq take the text as it is. */
int vouch__is_plain(const char *text);
/* The text as one word of a shell command, in quotes unless it is plain. The
 * result lasts until the end of the enclosing block. */
#define VOUCH_QUOTED(text) vouch__quoted((char[PATH_MAX]){ 0 }, text)
const char *vouch__quoted(char word[PATH_MAX], const char *text);
/* What is unsafe is shown as a dot. */
void vouch__text_write(FILE *out, const char *text);
/* The same between two texts of vouch's own. */
void vouch__text_show(FILE *out, const char *before, const char *text,
		      const char *after);
/* The same as a text that the caller frees. It is NULL without memory. */
char *vouch__text_safe(const char *text);
/* The same inside HTML, between tags and in quoted attributes. */
void vouch__html_write(FILE *out, const char *text);

#endif
