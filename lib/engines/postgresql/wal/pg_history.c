/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file parses timeline history files, lists those in pg_wal, and
 * removes those that no WAL needs any more. */
#include "common/file_system.h"
#include "common/log_line.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/wal/wal.h"

/* PostgreSQL cannot send a file of a gigabyte to a standby either. */
enum { FIRST_BYTES = 256 * 1024, HISTORY_BYTES_MAX = 1 << 30, FIELD_MAX = 32 };

static enum vouch_error_code malformed(uint32_t timeline, const char *why,
				       struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"the history file of timeline %u %s", timeline,
				why);
}

/* The next field of the line into `field`; NULL when it does not fit. */
static const char *field_take(const char *at, const char *end,
			      char field[FIELD_MAX])
{
	size_t length = 0;

	while (at < end && (*at == ' ' || *at == '\t'))
		at++;
	for (; at < end && *at != ' ' && *at != '\t'; at++) {
		if (length == FIELD_MAX - 1 || *at == '\0')
			return NULL;
		field[length++] = *at;
	}
	field[length] = '\0';
	return at;
}

static const char *ancestor_add(struct vouch_timelines *history, uint32_t tli,
				uint64_t lsn)
{
	const struct vouch_switch *last = NULL;

	if (history->count > 0)
		last = &history->ancestors[history->count - 1];
	if (tli >= history->timeline)
		return "lists the same or a later timeline as an ancestor";
	if (last != NULL && tli <= last->timeline)
		return "is not in ascending order";
	history->allocated[history->count++] =
		(struct vouch_switch){ tli, lsn };
	return NULL;
}

static const char *line_parse(struct vouch_timelines *history, const char *at,
			      const char *end)
{
	char tli_text[FIELD_MAX] = "", lsn_text[FIELD_MAX] = "";
	uint32_t tli;
	uint64_t lsn;

	at = field_take(at, end, tli_text);
	if (at == NULL)
		return "has a field that is too long";
	if (tli_text[0] == '\0' || tli_text[0] == '#')
		return NULL;
	at = field_take(at, end, lsn_text);
	if (at == NULL || !vouch__pg_timeline_parse(tli_text, &tli) ||
	    !vouch__pg_lsn_parse(lsn_text, &lsn) || lsn == 0)
		return "has a line that is not in the form \"timeline "
		       "switchpoint reason\"";
	return ancestor_add(history, tli, lsn);
}

/* Point-in-time recovery can end before its target timeline begins. PostgreSQL
 * still copies that timeline's history, and appends the earlier switch point.
 * The new timeline has no WAL of any ancestor after that point (P6-S2). */
static void switch_points_limit(struct vouch_timelines *history)
{
	struct vouch_switch *ancestors = history->allocated;

	for (uint32_t i = history->count; i-- > 1;)
		if (ancestors[i - 1].end_lsn > ancestors[i].end_lsn)
			ancestors[i - 1].end_lsn = ancestors[i].end_lsn;
}

enum vouch_error_code vouch__pg_history_parse(const char *text, size_t length,
					      uint32_t timeline,
					      struct vouch_timelines *history,
					      struct vouch_error *error)
{
	const char *end = text + length;

	memset(history, 0, sizeof(*history));
	if (timeline == 0)
		return malformed(timeline, "cannot exist", error);
	/* No line with an ancestor is shorter than "1 0/1". */
	history->allocated =
		calloc(length / 5 + 1, sizeof(struct vouch_switch));
	if (history->allocated == NULL)
		return VOUCH_NO_MEMORY(error);
	history->ancestors = history->allocated;
	history->timeline = timeline;
	while (text < end) {
		const char *stop = memchr(text, '\n', (size_t)(end - text));
		const char *why;

		if (stop == NULL)
			stop = end;
		why = line_parse(history, text, stop);
		if (why != NULL) {
			vouch__timelines_release(history);
			return malformed(timeline, why, error);
		}
		text = stop + 1;
	}
	/* Every timeline but the first began somewhere. */
	if (timeline > 1 && history->count == 0) {
		vouch__timelines_release(history);
		return malformed(timeline, "lists no parent timeline", error);
	}
	switch_points_limit(history);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_history_read(const struct vouch_config *config,
					     uint32_t timeline,
					     struct vouch_timelines *history,
					     struct vouch_error *error)
{
	char name[32];
	VOUCH_OWNED_TEXT(text) = NULL;
	size_t length = 0, room = 0;

	memset(history, 0, sizeof(*history));
	if (timeline == 1)
		return vouch__pg_history_parse("", 0, 1, history, error);
	VOUCH_PRINT(name, "pg_wal/%08X.history", timeline);
	while (length == room) {
		if (room == HISTORY_BYTES_MAX)
			return malformed(timeline, "is too large", error);
		room = room == 0 ? FIRST_BYTES : room * 16;
		free(text);
		text = malloc(room);
		if (text == NULL)
			return VOUCH_NO_MEMORY(error);
		VOUCH_TRY(vouch__pg_file_read(config, name, text, room, &length,
					      error));
	}
	return vouch__pg_history_parse(text, length, timeline, history, error);
}

uint32_t vouch__pg_history_at(const struct vouch_timelines *history,
			      uint64_t lsn)
{
	uint32_t i = history->count;

	while (i > 0 && lsn < history->ancestors[i - 1].end_lsn)
		i--;
	return i < history->count ? history->ancestors[i].timeline
				  : history->timeline;
}

int vouch__pg_history_span(const struct vouch_timelines *history,
			   uint32_t timeline, uint64_t *begin, uint64_t *end)
{
	const uint32_t i = vouch__timelines_index(history, timeline);

	*begin = i > 0 ? history->ancestors[i - 1].end_lsn : 0;
	*end = i < history->count ? history->ancestors[i].end_lsn : UINT64_MAX;
	return i < history->count || history->timeline == timeline;
}

/* --- The history files in pg_wal --- */

enum { FILES_KEPT = 64, TIMELINE_DIGITS = 8, SEGMENT_DIGITS = 24 };

static int ascending(const void *one, const void *other)
{
	const uint32_t a = *(const uint32_t *)one, b = *(const uint32_t *)other;

	return (a > b) - (a < b);
}

/* Returns 0 if out of memory. */
static int name_take(const char *name, struct vouch_pg_history_files *files,
		     size_t *room)
{
	const size_t digits = strspn(name, "0123456789ABCDEF");
	char head[TIMELINE_DIGITS + 1];
	uint32_t timeline, *more;

	VOUCH_PRINT(head, "%.8s", name);
	timeline = (uint32_t)strtoul(head, NULL, 16);
	if (digits == SEGMENT_DIGITS && name[digits] == '\0' &&
	    timeline < files->oldest_with_wal)
		files->oldest_with_wal = timeline;
	if (digits != TIMELINE_DIGITS || strcmp(name + digits, ".history") != 0)
		return 1;
	if (files->count == *room) {
		*room = 2 * *room + FILES_KEPT;
		more = reallocarray(files->timelines, *room, sizeof(*more));
		if (!more)
			return 0;
		files->timelines = more;
	}
	files->timelines[files->count++] = timeline;
	return 1;
}

enum vouch_error_code
vouch__pg_history_files_list(const struct vouch_config *config,
			     struct vouch_pg_history_files *files,
			     struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + 16];
	const struct dirent *entry;
	size_t room = 0;
	VOUCH_OWNED_DIRECTORY(wal) = NULL;

	*files = (struct vouch_pg_history_files){ 0, NULL, UINT32_MAX };
	VOUCH_PG_JOIN(path, config->pgdata, "/pg_wal");
	wal = opendir(path);
	if (!wal)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not read "
					"directory %s: %s",
					path, strerror(errno));
	while ((entry = readdir(wal)) != NULL)
		if (!name_take(entry->d_name, files, &room))
			return VOUCH_NO_MEMORY(error);
	if (files->count > 0)
		qsort(files->timelines, files->count, sizeof(uint32_t),
		      ascending);
	return VOUCH_OK;
}

/* The status file goes first, so that none outlives its history file. */
static void file_remove(int directory, uint32_t timeline)
{
	char name[64];

	VOUCH_PRINT(name, "pg_wal/archive_status/%08X.history.ready", timeline);
	if (faccessat(directory, name, F_OK, 0) == 0 || errno != ENOENT)
		return;
	VOUCH_PRINT(name, "pg_wal/archive_status/%08X.history.done", timeline);
	(void)unlinkat(directory, name, 0);
	VOUCH_PRINT(name, "pg_wal/%08X.history", timeline);
	if (unlinkat(directory, name, 0) != 0 && errno != ENOENT)
		vouch__log(LOG_WARNING, "could not remove %s: %s", name,
			   strerror(errno));
}

void vouch__pg_history_files_prune(const struct vouch_config *config)
{
	struct vouch_pg_history_files files;
	struct vouch_pg_control control;
	VOUCH_OWNED_FD(directory) = -1;

	if (vouch__pg_history_files_list(config, &files, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    files.count > FILES_KEPT && files.oldest_with_wal != UINT32_MAX &&
	    vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    vouch__pg_directory_open(config, &directory, VOUCH_IGNORED) ==
		    VOUCH_OK)
		for (size_t i = 0;
		     i < files.count - FILES_KEPT &&
		     files.timelines[i] < files.oldest_with_wal &&
		     files.timelines[i] < control.checkpoint_timeline;
		     i++)
			file_remove(directory, files.timelines[i]);
	free(files.timelines);
}

/* --- WAL positions as text ------------------------------------------------ */

static int hex_digit(char c)
{
	if (c >= '0' && c <= '9')
		return c - '0';
	if (c >= 'A' && c <= 'F')
		return c - 'A' + 10;
	if (c >= 'a' && c <= 'f')
		return c - 'a' + 10;
	return -1;
}

int vouch__pg_bytes_parse(const char *hex, uint8_t *bytes, size_t size)
{
	for (size_t i = 0; i < size; i++, hex += 2) {
		if (hex_digit(hex[0]) < 0 || hex_digit(hex[1]) < 0)
			return 0;
		bytes[i] =
			(uint8_t)(hex_digit(hex[0]) << 4 | hex_digit(hex[1]));
	}
	return *hex == '\0';
}

/* One to eight hex digits; NULL when there is none or are more. */
static const char *half_parse(const char *text, uint32_t *half)
{
	int digits = 0;

	*half = 0;
	for (; hex_digit(*text) >= 0; text++, digits++) {
		if (digits == 8)
			return NULL;
		*half = *half << 4 | (uint32_t)hex_digit(*text);
	}
	return digits > 0 ? text : NULL;
}

int vouch__pg_lsn_parse(const char *text, uint64_t *lsn)
{
	uint32_t high, low;

	text = text != NULL ? half_parse(text, &high) : NULL;
	if (text == NULL || *text != '/')
		return 0;
	text = half_parse(text + 1, &low);
	if (text == NULL || *text != '\0')
		return 0;
	*lsn = (uint64_t)high << 32 | low;
	return 1;
}

int vouch__pg_number_parse(const char *text, uint64_t *number)
{
	return vouch__text_number(text, UINT64_MAX, number);
}

int vouch__pg_timeline_parse(const char *text, uint32_t *timeline)
{
	uint64_t value;

	if (!vouch__pg_number_parse(text, &value) || value == 0 ||
	    value > UINT32_MAX)
		return 0;
	*timeline = (uint32_t)value;
	return 1;
}

void vouch__pg_segment_name(uint32_t timeline, uint64_t segment,
			    uint64_t segment_size,
			    char name[VOUCH_PG_SEGMENT_NAME_SIZE])
{
	const uint64_t per_id = UINT64_C(0x100000000) / segment_size;

	(void)snprintf(name, VOUCH_PG_SEGMENT_NAME_SIZE, "%08X%08X%08X",
		       timeline, (uint32_t)(segment / per_id),
		       (uint32_t)(segment % per_id));
}
