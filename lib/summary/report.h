/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A report is a summary (summary.h) and a document. Programs get the document
 * as JSON. People get lines that are filled from it, so the two cannot differ.
 */
#ifndef VOUCH_SUMMARY_REPORT_H
#define VOUCH_SUMMARY_REPORT_H

#include <json-c/json.h>
#include <stdio.h>

/* Writes `form`, with each {name} replaced by that field. {name:8} and
 * {name:-8} pad as printf() does. If a field is missing, null or empty, it
 * writes nothing, and returns false. */
int vouch__report_line(FILE *out, struct json_object *document,
		       const char *form);
/* These two return 0 for a missing field. */
int vouch__report_is(struct json_object *document, const char *name,
		     const char *value);
int64_t vouch__report_number(struct json_object *document, const char *name);

/*
 * A document's "tables" are [{"title", "rows": [{"tone", "cells"}]}]. The first
 * row is the heading.
 */

enum { VOUCH_CELL_SIZE = 96 };
enum vouch_tone { VOUCH_TONE_PLAIN = 0, VOUCH_TONE_GOOD, VOUCH_TONE_BAD };

/* Returns the new table, which the document owns. `title` may be NULL. */
struct json_object *vouch__table_add(struct json_object *document,
				     const char *title);
void vouch__table_row(struct json_object *table, enum vouch_tone tone,
		      const char *const *cells);
#define VOUCH_TABLE_ROW(table, tone, ...)                                      \
	vouch__table_row(table, tone,                                          \
			 (const char *const[]){ __VA_ARGS__, NULL })
/* Writes each table after an empty line. A terminal gets lines and colours. */
void vouch__tables_write(struct json_object *document, int on_terminal,
			 FILE *out);

#endif
