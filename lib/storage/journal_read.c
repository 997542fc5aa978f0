/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reads the journal, newest record first.
 */
#include "storage/journal_file.h"
#include "storage/state_file.h"
#include "storage/syscalls.h"

/* --- lines ---------------------------------------------------------------- */

enum { BLOCK = 64 * 1024 };

void vouch__reader_begin(struct vouch_reader *reader, int fd, off_t end)
{
	memset(reader, 0, sizeof(*reader));
	reader->fd = fd;
	reader->start = end;
	reader->end = end;
}

void vouch__reader_end(struct vouch_reader *reader)
{
	free(reader->buffer);
	reader->buffer = NULL;
}

static enum vouch_error_code make_room(struct vouch_reader *reader, size_t room,
				       struct vouch_error *error)
{
	char *larger;

	if (room <= reader->room)
		return VOUCH_OK;
	larger = realloc(reader->buffer, room);
	if (!larger)
		return VOUCH_NO_MEMORY(error);
	reader->buffer = larger;
	reader->room = room;
	return VOUCH_OK;
}

/* Doubles what is held, so that a long line is not copied over and over. */
static enum vouch_error_code load_more(struct vouch_reader *reader,
				       struct vouch_error *error)
{
	size_t have = (size_t)(reader->end - reader->start);
	size_t more = have > BLOCK ? have : BLOCK;

	if (have > VOUCH_LINE_MAX)
		return vouch__error_set(error, VOUCH_E_CORRUPT,
					"the journal is corrupt: a line is not "
					"terminated");
	if ((off_t)more > reader->start)
		more = (size_t)reader->start;
	VOUCH_TRY(make_room(reader, have + more, error));
	memmove(reader->buffer + more, reader->buffer, have);
	if (vouch__syscalls_read(reader->fd, reader->buffer, more,
				 reader->start - (off_t)more) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read the journal: %m");
	reader->start -= (off_t)more;
	return VOUCH_OK;
}

/* What follows the last newline among the bytes before `end` - skip. */
static enum vouch_error_code take(struct vouch_reader *reader, size_t skip,
				  const char **text, size_t *length,
				  struct vouch_error *error)
{
	const char *newline;
	size_t have, begin;

	for (;;) {
		have = (size_t)(reader->end - reader->start);
		newline = have > skip
				  ? memrchr(reader->buffer, '\n', have - skip)
				  : NULL;
		if (newline || reader->start == 0)
			break;
		VOUCH_TRY(load_more(reader, error));
	}
	begin = newline ? (size_t)(newline - reader->buffer) + 1 : 0;
	*text = have > 0 ? reader->buffer + begin : "";
	*length = have - begin;
	reader->end = reader->start + (off_t)begin;
	return VOUCH_OK;
}

enum vouch_error_code vouch__reader_tail(struct vouch_reader *reader,
					 const char **text, size_t *length,
					 struct vouch_error *error)
{
	return take(reader, 0, text, length, error);
}

enum vouch_error_code vouch__reader_line(struct vouch_reader *reader,
					 const char **text, size_t *length,
					 struct vouch_error *error)
{
	VOUCH_TRY(take(reader, 1, text, length, error));
	(*length)--; /* the newline */
	return VOUCH_OK;
}

/* --- records -------------------------------------------------------------- */

struct walk {
	struct vouch_journal *journal;
	const char *const *types; /* ended by NULL; NULL: all */
	vouch_journal_visitor *visit;
	void *context;
	const char *having; /* only records with these bytes; NULL: all */
	int run;	    /* stop after the first run of those */
	int met;	    /* one of the run */
	int standing; /* stop at the newest summary, with what it carries */
	int stop;
	uint64_t newer; /* the record last read, 0 when none or unreadable */
	/* Bad records, and the newest of them for the message. */
	enum vouch_error_code
		failure; /* no memory, which is no fault of the file */
	unsigned int bad_count;
	long long bad_at;
	const char *bad_why;
	struct vouch_reader reader;
};

static void bad(struct walk *walk, const char *why)
{
	if (walk->bad_count++ == 0) {
		walk->bad_at = (long long)walk->reader.end;
		walk->bad_why = why;
	}
	walk->newer = 0;
}

/* {"sequence", "record"}, as a record of its own. */
static void carried_visit(struct walk *walk, struct json_object *item)
{
	struct json_object *record = json_object_object_get(item, "record");
	struct json_object *type = json_object_object_get(record, "type");
	uint64_t sequence;

	if (vouch__json_get_u64(item, "sequence", UINT64_MAX, &sequence,
				NULL) != VOUCH_OK ||
	    !json_object_is_type(type, json_type_string)) {
		bad(walk, "the summary record is invalid");
		return;
	}
	if (!walk->types ||
	    vouch__is_one_of(json_object_get_string(type), walk->types))
		walk->stop = walk->visit(walk->context, sequence, record);
}

/* One action reads the same summary about ten times, while clients wait. Each
 * reader still reads and checks the line, and only equal text is not parsed
 * again (P6-F2). */
static enum vouch_error_code summary_parse(struct vouch_journal *journal,
					   const struct vouch_line *line,
					   struct json_object **record)
{
	const size_t length = line->json_length;
	char *text;

	if (journal->parsed && journal->parsed_length == length &&
	    memcmp(journal->parsed_text, line->json, length) == 0) {
		*record = json_object_get(journal->parsed);
		return VOUCH_OK;
	}
	VOUCH_TRY(vouch__json_parse(line->json, length, record, NULL));
	text = realloc(journal->parsed_text, length);
	if (!text)
		return VOUCH_E_MEMORY;
	journal->parsed_text = memcpy(text, line->json, length);
	journal->parsed_length = length;
	json_object_put(journal->parsed);
	journal->parsed = json_object_get(*record);
	return VOUCH_OK;
}

static void summary_visit(struct walk *walk, const struct vouch_line *line)
{
	VOUCH_OWNED_JSON(record) = NULL;
	struct json_object *carried;
	enum vouch_error_code code =
		summary_parse(walk->journal, line, &record);

	if (code == VOUCH_E_MEMORY)
		walk->failure = code;
	else if (code != VOUCH_OK ||
		 !(carried = vouch__json_array(record, "carried")))
		bad(walk, "the summary record is invalid");
	else
		for (size_t i = 0;
		     !walk->stop && i < json_object_array_length(carried); i++)
			carried_visit(walk, vouch__json_at(carried, i));
	walk->stop = 1;
}

/* Parsing every record only for its type would make a long journal of big
 * decisions slow; "type" stands first in each. */
static int type_may_be(const struct vouch_line *line, const char *const *types)
{
	static const char start[] = "{\"type\":\"";
	const size_t before = sizeof(start) - 1;

	if (!types)
		return 1;
	if (line->json_length <= before ||
	    memcmp(line->json, start, before) != 0)
		return 0;
	for (; *types; types++) {
		size_t length = strlen(*types);

		if (line->json_length > before + length &&
		    memcmp(line->json + before, *types, length) == 0 &&
		    line->json[before + length] == '"')
			return 1;
	}
	return 0;
}

/* Likewise for a value that is searched for. */
static int bytes_may_be(const struct vouch_line *line, const char *having)
{
	return !having ||
	       memmem(line->json, line->json_length, having, strlen(having));
}

/* In a text the quotes would be escaped. */
static int is_aside(const struct vouch_line *line)
{
	static const char mark[] = "\"" VOUCH_RECORD_ASIDE "\":true";

	return memmem(line->json, line->json_length, mark, sizeof(mark) - 1) !=
	       NULL;
}

static void record_visit(struct walk *walk, const struct vouch_line *line,
			 uint64_t sequence)
{
	VOUCH_OWNED_JSON(record) = NULL;
	enum vouch_error_code code;

	if (!type_may_be(line, walk->types))
		return;
	if (!bytes_may_be(line, walk->having)) {
		walk->stop = walk->run && walk->met && !is_aside(line);
		return;
	}
	walk->met = 1;
	code = vouch__json_parse(line->json, line->json_length, &record, NULL);
	if (code == VOUCH_E_MEMORY) {
		walk->failure = code;
		walk->stop = 1;
		return;
	}
	if (code != VOUCH_OK) {
		bad(walk, "the record is not valid JSON");
		return;
	}
	walk->stop = walk->visit(walk->context, sequence, record);
}

static void line_visit(struct walk *walk, const char *text, size_t length)
{
	struct vouch_line line;
	const char *why = vouch__line_check(text, length, &line);
	uint64_t sequence = why ? 0 : vouch__journal_sequence(line.label);

	if (!why && sequence == 0)
		why = "the record has no sequence number";
	if (!why && walk->newer != 0 && sequence + 1 != walk->newer)
		why = "later records are missing";
	if (!why && walk->reader.end == 0 && sequence != 1 &&
	    !vouch__journal_is_summary(line.json, line.json_length))
		why = "earlier records are missing";
	if (why)
		bad(walk, why);
	if (sequence == 0)
		return;
	walk->newer = sequence;
	if (walk->standing &&
	    vouch__journal_is_summary(line.json, line.json_length))
		summary_visit(walk, &line);
	else
		record_visit(walk, &line, sequence);
}

static enum vouch_error_code walk_lines(struct walk *walk, off_t size,
					struct vouch_error *error)
{
	enum vouch_error_code code;
	const char *text;
	size_t length;

	vouch__reader_begin(&walk->reader, walk->journal->fd, size);
	code = vouch__reader_tail(&walk->reader, &text, &length, error);
	if (code == VOUCH_OK && length > 0 &&
	    !vouch__line_is_torn(text, length))
		bad(walk, "the newline of the record is damaged");
	while (code == VOUCH_OK && !walk->stop && walk->reader.end > 0) {
		code = vouch__reader_line(&walk->reader, &text, &length, error);
		if (code == VOUCH_OK)
			line_visit(walk, text, length);
	}
	vouch__reader_end(&walk->reader);
	if (code == VOUCH_OK && walk->failure != VOUCH_OK)
		code = vouch__error_set(error, walk->failure, "out of memory");
	return code;
}

static enum vouch_error_code visit(struct vouch_journal *journal,
				   struct walk *walk, struct vouch_error *error)
{
	struct stat status;

	if (!journal)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the journal is not open");
	if (journal->fd < 0)
		return VOUCH_OK;
	if (vouch__syscalls->fstat(journal->fd, &status) != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not stat the journal: %m");
	walk->journal = journal;
	VOUCH_TRY(walk_lines(walk, status.st_size, error));
	if (walk->bad_count > 0)
		return vouch__error_set(
			error, VOUCH_E_CORRUPT,
			"%s/journal is corrupt: %u bad "
			"record(s), the newest at byte %lld: %s",
			journal->config->state_dir, walk->bad_count,
			walk->bad_at, walk->bad_why);
	return VOUCH_OK;
}

enum vouch_error_code vouch__journal_visit(struct vouch_journal *journal,
					   const char *type,
					   vouch_journal_visitor *visitor,
					   void *context,
					   struct vouch_error *error)
{
	const char *const types[] = { type, NULL };

	return vouch__journal_visit_types(journal, type ? types : NULL, 0,
					  visitor, context, error);
}

enum vouch_error_code vouch__journal_visit_types(struct vouch_journal *journal,
						 const char *const *types,
						 int standing,
						 vouch_journal_visitor *visitor,
						 void *context,
						 struct vouch_error *error)
{
	struct walk walk = { .types = types,
			     .visit = visitor,
			     .context = context,
			     .standing = standing };

	return visit(journal, &walk, error);
}

/* Written in JSON as it is, so that it can be looked for before parsing. */
static int is_plain(const char *value)
{
	return value && vouch__consists_of(value, VOUCH_ALPHANUMERIC "._-");
}

enum vouch_error_code vouch__journal_visit_run(struct vouch_journal *journal,
					       const char *const *types,
					       const char *having,
					       vouch_journal_visitor *visitor,
					       void *context,
					       struct vouch_error *error)
{
	struct walk walk = { .types = types,
			     .visit = visitor,
			     .context = context,
			     .having = having,
			     .run = 1 };

	if (!is_plain(having) || having[0] == '\0')
		return VOUCH_OK;
	return visit(journal, &walk, error);
}

struct search {
	const char *field;
	const char *value;
	struct json_object *found;
};

static int has_value(struct json_object *record, const struct search *search)
{
	const char *text;

	if (!search->field)
		return 1;
	text = json_object_get_string(
		json_object_object_get(record, search->field));
	return text && search->value && strcmp(text, search->value) == 0;
}

static int search_visit(void *context, uint64_t sequence,
			struct json_object *record)
{
	struct search *search = context;

	(void)sequence;
	if (!has_value(record, search))
		return 0;
	search->found = json_object_get(record);
	return 1;
}

static enum vouch_error_code find(struct vouch_journal *journal,
				  const char *type, int standing,
				  struct search *search,
				  struct json_object **record,
				  struct vouch_error *error)
{
	const char *const types[] = { type, NULL };
	struct walk walk = { .types = type ? types : NULL,
			     .visit = search_visit,
			     .context = search,
			     .standing = standing };
	enum vouch_error_code code;

	*record = NULL;
	if (search->field && is_plain(search->value))
		walk.having = search->value;
	code = visit(journal, &walk, error);
	/* With a bad record on the way, what was found may not be the newest.
	 */
	if (code != VOUCH_OK) {
		json_object_put(search->found);
		return code;
	}
	if (!search->found)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the journal has no such record");
	/* The caller may change its record, but a summary's are shared. */
	if (json_object_deep_copy(search->found, record, NULL) != 0)
		code = VOUCH_NO_MEMORY(error);
	json_object_put(search->found);
	return code;
}

enum vouch_error_code vouch__journal_find(struct vouch_journal *journal,
					  const char *type, const char *field,
					  const char *value,
					  struct json_object **record,
					  struct vouch_error *error)
{
	struct search search = { field, value, NULL };

	return find(journal, type, 0, &search, record, error);
}

enum vouch_error_code
vouch__journal_find_standing(struct vouch_journal *journal, const char *type,
			     struct json_object **record,
			     struct vouch_error *error)
{
	struct search search = { NULL, NULL, NULL };

	return find(journal, type, 1, &search, record, error);
}
