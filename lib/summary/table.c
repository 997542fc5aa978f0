/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file adds tables to a report's document, and writes them as text. */
#include "summary/report.h"

#include "common/json.h"

/* Adds an object to the array `name`. Returns NULL when out of memory. */
static struct json_object *element_add(struct json_object *json,
				       const char *name)
{
	struct json_object *element;

	if (!vouch__json_array(json, name) &&
	    vouch__json_put(json, name, json_object_new_array()) != VOUCH_OK)
		return NULL;
	element = json_object_new_object();
	if (json_object_array_add(vouch__json_array(json, name), element) == 0)
		return element;
	json_object_put(element);
	return NULL;
}

struct json_object *vouch__table_add(struct json_object *document,
				     const char *title)
{
	struct json_object *table = element_add(document, "tables");

	if (table && title)
		field_text(table, "title", title);
	return table;
}

void vouch__table_row(struct json_object *table, enum vouch_tone tone,
		      const char *const *cells)
{
	struct json_object *row = element_add(table, "rows");
	struct json_object *list = json_object_new_array();
	enum vouch_error_code code = vouch__json_put(row, "cells", list);

	while (code == VOUCH_OK && *cells)
		code = vouch__json_add_text(list, *cells++);
	if (code == VOUCH_OK && tone != VOUCH_TONE_PLAIN)
		field_text(row, "tone",
			   tone == VOUCH_TONE_GOOD ? "good" : "bad");
}

static size_t column_count(struct json_object *row)
{
	return vouch__json_length(vouch__json_array(row, "cells"));
}

static const char *cell_at(struct json_object *row, size_t column)
{
	return vouch__json_text_at(vouch__json_array(row, "cells"), column);
}

/* Counts characters, of which some take several bytes. */
static size_t width_of(const char *text)
{
	size_t width = 0;

	for (; *text != '\0'; text++)
		width += ((unsigned char)*text & 0xc0) != 0x80;
	return width;
}

static size_t column_width(struct json_object *rows, size_t column)
{
	size_t widest = 0;

	VOUCH_EACH_ELEMENT (row, rows) {
		const size_t width = width_of(cell_at(row, column));

		if (width > widest)
			widest = width;
	}
	return widest;
}

static void repeat(FILE *out, char letter, size_t count)
{
	while (count-- > 0)
		(void)fputc(letter, out);
}

static void border_write(struct json_object *rows, size_t columns, FILE *out)
{
	for (size_t column = 0; column < columns; column++) {
		(void)fputc('+', out);
		repeat(out, '-', column_width(rows, column) + 2);
	}
	(void)fputs("+\n", out);
}

static const char *colour_of(struct json_object *row)
{
	if (vouch__report_is(row, "tone", "good"))
		return "\033[32m";
	return vouch__report_is(row, "tone", "bad") ? "\033[31m" : "";
}

static void row_write(struct json_object *rows, struct json_object *row,
		      int on_terminal, FILE *out)
{
	const char *colour = on_terminal ? colour_of(row) : "";

	for (size_t column = 0; column < column_count(row); column++) {
		const char *text = cell_at(row, column);
		const size_t blanks =
			column_width(rows, column) - width_of(text);

		(void)fputs(on_terminal ? "| " : column > 0 ? "  " : "", out);
		vouch__text_show(out, colour, text, colour[0] ? "\033[0m" : "");
		if (on_terminal || column + 1 < column_count(row))
			repeat(out, ' ', blanks + (on_terminal ? 1 : 0));
	}
	(void)fputs(on_terminal ? "|\n" : "\n", out);
}

static void rows_write(struct json_object *rows, int on_terminal, FILE *out)
{
	const size_t count = vouch__json_length(rows);

	for (size_t i = 0; i < count; i++) {
		struct json_object *row = json_object_array_get_idx(rows, i);

		if (on_terminal && i == 0)
			border_write(rows, column_count(row), out);
		row_write(rows, row, on_terminal, out);
		if (on_terminal && (i == 0 || i + 1 == count))
			border_write(rows, column_count(row), out);
	}
}

void vouch__tables_write(struct json_object *document, int on_terminal,
			 FILE *out)
{
	VOUCH_EACH_ELEMENT (table, vouch__json_array(document, "tables")) {
		(void)fputc('\n', out);
		vouch__report_line(out, table, "{title}:\n");
		rows_write(vouch__json_array(table, "rows"), on_terminal, out);
	}
}
