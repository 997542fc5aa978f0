/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/log_line.h"

#include <qb/qblog.h>

#include "common/libraries/libraries.h"
#include "common/os/parent_link.h"

/* The system log belongs to the whole process. */
static _Atomic(vouch_log_opener *) opens;

void vouch__log_opener_set(vouch_log_opener *opener)
{
	opens = opener;
}

void *vouch__libqb_find(const char *name)
{
	return vouch__library_function(VOUCH_LIBQB_LOG, name, NULL);
}

void vouch__log_line(const char *function, const char *file, int line,
		     int priority, const char *format, ...)
{
	const int number = errno;
	vouch_log_opener *const prepare = opens;
	char text[2 * VOUCH_PATH_SIZE];
	va_list values;

	va_start(values, format);
	(void)vsnprintf(text, sizeof(text), format, values);
	va_end(values);
	if (!vouch__parent_request(VOUCH_CHILD_LOG, priority, text, NULL)) {
		if (prepare)
			prepare();
		if (VOUCH_LIBQB(qb_log_from_external_source))
			VOUCH_LIBQB(qb_log_from_external_source)
		(function, file, "%s", (uint8_t)priority, (uint32_t)line, 0,
		 text);
	}
	errno = number;
}
