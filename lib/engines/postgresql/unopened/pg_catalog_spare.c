/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the spare copy of vouch's records among the settings of the
 * database template0, or else of template1. */
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/unopened/decompress.h"

enum { VALUE_MAX = 1 << 20, SIZE_BITS = 0x3fffffff, ARRAY_HEADER = 20 };

struct search {
	const struct vouch_config *config;
	const struct vouch_pg_catalogs *copy;
	struct vouch_error *error;
	uint8_t stored[VALUE_MAX], expanded[VALUE_MAX];
};

static enum vouch_error_code unreadable(const struct search *it)
{
	return vouch__error_set(it->error, VOUCH_E_CORRUPT,
				"could not read the settings of the template "
				"databases from the files");
}

static enum vouch_error_code missing(const struct search *it)
{
	return vouch__error_set(
		it->error, VOUCH_E_NOT_FOUND,
		"the template databases have no copy of vouch's "
		"records");
}

static struct vouch_pg_bytes columns_of(struct vouch_pg_bytes tuple)
{
	(void)vouch__pg_take(
		&tuple, vouch__pg_number_at(tuple, VOUCH_PG_AT_DATA_OFFSET, 1));
	return tuple;
}

/* Finds the only visible row whose columns have `key` at that offset. A chunk
 * of a TOAST value is visible if the row that refers to it is. */
static enum vouch_error_code row_find(const struct search *it, uint32_t catalog,
				      size_t offset, const void *key,
				      size_t size, struct vouch_pg_bytes *found)
{
	*found = (struct vouch_pg_bytes){ 0 };
	for (uint32_t at = 0; at < it->copy->head.page_count; at++) {
		const struct vouch_pg_page *page = &it->copy->pages[at];

		if (page->catalog != catalog)
			continue;
		if (page->is_damaged)
			return unreadable(it);
		for (uint32_t i = 1; i <= VOUCH_COUNT(page->items); i++) {
			const struct vouch_pg_bytes tuple =
				vouch__pg_tuple_of(page, i);
			const struct vouch_pg_bytes row = columns_of(tuple);
			enum vouch_answer visible = VOUCH_YES;

			if (row.left < offset + size ||
			    memcmp(row.at + offset, key, size) != 0)
				continue;
			if (catalog != VOUCH_PG_SETTINGS_TOAST)
				visible = vouch__pg_tuple_is_visible(
					it->config, it->copy, tuple);
			if (visible == VOUCH_NO)
				continue;
			if (visible == VOUCH_UNKNOWN || found->at)
				return unreadable(it);
			*found = row;
		}
	}
	return found->at ? VOUCH_OK : missing(it);
}

/* Takes a value of variable length, without its header of one or four bytes. */
static struct vouch_pg_bytes varlena_take(struct vouch_pg_bytes *in)
{
	const int is_short = vouch__pg_number_at(*in, 0, 1) & 1;
	const size_t length = is_short ? vouch__pg_take_number(in, 1) / 2 - 1
				       : vouch__pg_take_number(in, 4) / 4 - 4;
	const uint8_t *at = vouch__pg_take(in, length);

	return (struct vouch_pg_bytes){ at, at ? length : 0, 0 };
}

static enum vouch_error_code chunks_join(struct search *it, uint32_t id,
					 size_t size)
{
	uint32_t key[] = { id, 0 };
	struct vouch_pg_bytes row, chunk;

	for (size_t at = 0; at < size; at += chunk.left, key[1]++) {
		VOUCH_TRY(row_find(it, VOUCH_PG_SETTINGS_TOAST, 0, key,
				   sizeof(key), &row));
		(void)vouch__pg_take(&row, sizeof(key));
		chunk = varlena_take(&row);
		if (chunk.left == 0 || chunk.left > size - at ||
		    size > VALUE_MAX)
			return unreadable(it);
		memcpy(it->stored + at, chunk.at, chunk.left);
	}
	return VOUCH_OK;
}

/* The value may be compressed, stored in the TOAST table, or both. */
static enum vouch_error_code detoast(struct search *it,
				     struct vouch_pg_bytes in,
				     struct vouch_pg_bytes *value)
{
	enum { POINTER = 1, AT_RAW_SIZE = 2, AT_STORED_SIZE = 6, AT_ID = 10 };
	const uint32_t first = vouch__pg_number_at(in, 0, 1);
	int is_compressed = (first & 3) == 2;
	uint32_t size, method;

	if (first == POINTER) {
		size = vouch__pg_number_at(in, AT_STORED_SIZE, 4) & SIZE_BITS;
		is_compressed =
			size + 4 < vouch__pg_number_at(in, AT_RAW_SIZE, 4);
		VOUCH_TRY(chunks_join(it, vouch__pg_number_at(in, AT_ID, 4),
				      size));
		*value = (struct vouch_pg_bytes){ it->stored, size, 0 };
	} else {
		*value = varlena_take(&in);
	}
	if (!is_compressed)
		return VOUCH_OK;
	size = vouch__pg_take_number(value, 4);
	method = size >> 30;
	size &= SIZE_BITS;
	if (size > VALUE_MAX || method > 1)
		return unreadable(it);
	VOUCH_TRY(vouch__pg_decompress(method ? VOUCH_PG_LZ4 : VOUCH_PG_PGLZ,
				       *value, it->expanded, size, it->error));
	*value = (struct vouch_pg_bytes){ it->expanded, size, 0 };
	return VOUCH_OK;
}

static enum vouch_error_code setting_find(struct search *it,
					  const char *database, char **text)
{
	static const char name[] = VOUCH_PG_SPARE_NAME "=";
	struct vouch_pg_bytes row, array = { 0 };
	uint32_t key[2] = { 0 }; /* the database, and no role */

	VOUCH_TRY(row_find(it, VOUCH_PG_DATABASES, sizeof(uint32_t), database,
			   strlen(database) + 1, &row));
	key[0] = vouch__pg_number_at(row, 0, 4);
	VOUCH_TRY(
		row_find(it, VOUCH_PG_DB_SETTINGS, 0, key, sizeof(key), &row));
	(void)vouch__pg_take(&row, sizeof(key));
	VOUCH_TRY(detoast(it, row, &array));
	(void)vouch__pg_take(&array, ARRAY_HEADER);
	while (array.left > 0) {
		const struct vouch_pg_bytes one = varlena_take(&array);

		if (one.left > strlen(name) &&
		    memcmp(one.at, name, strlen(name)) == 0) {
			*text = strndup((const char *)one.at, one.left);
			return *text ? VOUCH_OK : VOUCH_NO_MEMORY(it->error);
		}
		(void)vouch__pg_take(&array, -one.left % 4);
	}
	return missing(it);
}

enum vouch_error_code
vouch__pg_catalogs_spare(const struct vouch_config *config,
			 const struct vouch_pg_catalogs *copy, char **text,
			 struct vouch_error *error)
{
	VOUCH_LOCAL(struct search, it);
	enum vouch_error_code code;

	it->config = config;
	it->copy = copy;
	it->error = error;
	code = setting_find(it, "template0", text);
	return code == VOUCH_E_NOT_FOUND ? setting_find(it, "template1", text)
					 : code;
}
