/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/base.h"

const char *vouch_error_describe(enum vouch_error_code code)
{
	switch (code) {
#define VOUCH_ERROR_TEXT(name, text)                                           \
	case name:                                                             \
		return text;
		VOUCH_ERRORS(VOUCH_ERROR_TEXT)
#undef VOUCH_ERROR_TEXT
	}
	return "unknown error";
}

/* A text may hold what another machine sent: a terminal must not obey it, and
 * it must be valid UTF-8 where it goes into a document. */
static void make_harmless(char *text)
{
	unsigned char *in = (unsigned char *)text;
	size_t length;

	while (*in != '\0') {
		length = vouch__utf8_length((const char *)in, 4);
		if (length == 0)
			*in = '?';
		else if (vouch__unsafe_length((const char *)in) > 0)
			for (size_t i = 0; i < length; i++)
				in[i] = ' ';
		in += length == 0 ? 1 : length;
	}
}

/* A character that the buffer's end cut in two is left out. */
static void copy_whole_characters(char *to, size_t size, const char *from)
{
	size_t length = strlen(from);

	if (length >= size) {
		length = size - 1;
		while (length > 0 && ((unsigned char)from[length] & 0xc0) == 0x80)
			length--;
	}
	memcpy(to, from, length);
	to[length] = '\0';
}

enum vouch_error_code vouch__error_set(struct vouch_error *error,
				       enum vouch_error_code code,
				       const char *format, ...)
{
	/* Not straight into error->text: that may be among the arguments. Room
	 * for a character more, so that a cut one is seen as cut. */
	char text[sizeof(error->text) + 4];
	va_list arguments;
	int length;

	if (!error)
		return code;
	va_start(arguments, format);
	length = vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	error->code = code;
	copy_whole_characters(error->text, sizeof(error->text),
			      length < 0 ? vouch_error_describe(code) : text);
	make_harmless(error->text);
	return code;
}

enum vouch_error_code vouch__error_prefix(struct vouch_error *error,
					  const char *format, ...)
{
	char prefix[sizeof(error->text)];
	va_list arguments;
	int length;

	/* Without a place for it there is no code to return either; whoever
	 * passes NULL has kept the code. It must not look like success. */
	if (!error)
		return VOUCH_E_STATE;
	va_start(arguments, format);
	length = vsnprintf(prefix, sizeof(prefix), format, arguments);
	va_end(arguments);
	if (length < 0)
		return error->code;
	return vouch__error_set(error, error->code, "%s: %s", prefix,
				error->text);
}

void vouch__error_unprefix(struct vouch_error *error, const char *prefix)
{
	const size_t length = strlen(prefix) + strlen(": ");
	char *text = error->text;

	if (vouch__starts_with(text, prefix) &&
	    vouch__starts_with(text + strlen(prefix), ": "))
		memmove(text, text + length, strlen(text + length) + 1);
}
