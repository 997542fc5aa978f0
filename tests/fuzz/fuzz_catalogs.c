/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The input is what vouch reads from the shared catalogs of a standby that
 * rejects queries. Its first byte selects the format of the rest. Each format
 * ends in the search for vouch's records, which expands TOAST values. A text
 * that is found has the name of vouch's setting. The target `wal` replays the
 * WAL.
 */
#include "tests/fuzz/fuzz_parser.h"

#include <sys/param.h>
#include <sys/stat.h>

#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/unopened/decompress.h"

enum format { TUPLES, PAGE, IMAGE, CACHED_PAGE, CACHE, MAP, FORMATS };

static struct vouch_config config = { .pgdata = "/tmp/vouch-fuzz-XXXXXX" };
static char cache[2 * VOUCH_PATH_SIZE];

static void directory_remove(void)
{
	while (remove(cache) == 0 && strcmp(cache, config.pgdata) != 0)
		*strrchr(cache, '/') = '\0';
}

static void directory_make(void)
{
	const struct vouch_pg_catalogs empty = { 0 };

	must(mkdtemp(config.pgdata) != NULL);
	VOUCH_PRINT(cache, "%.100s/base", config.pgdata);
	must(mkdir(cache, 0700) == 0 && atexit(directory_remove) == 0);
	strcat(cache, "/pgsql_tmp/pgsql_tmp.vouch-catalogs-1");
	vouch__pg_catalogs_save(&config, &empty);
	must(access(cache, F_OK) == 0);
}

/* Each tuple follows its catalog, its item number and its length. */
static void tuples_put(struct vouch_pg_catalogs *copy, struct vouch_pg_bytes in)
{
	for (int count = 0; count < 16 && in.left > 0 && !in.is_short;
	     count++) {
		const uint32_t catalog = vouch__pg_take_number(&in, 1);
		const uint32_t item = vouch__pg_take_number(&in, 1);
		const size_t length = vouch__pg_take_number(&in, 2);
		const uint8_t *at = vouch__pg_take(&in, length);

		(void)vouch__pg_tuple_put(
			vouch__pg_page_of(copy, catalog % VOUCH_PG_CATALOGS, 0),
			item,
			(struct vouch_pg_bytes){ at, at ? length : 0, 0 });
	}
}

static void image_restore(struct vouch_pg_bytes in, uint8_t *image)
{
	struct vouch_error error = { 0 };
	struct vouch_pg_block block = { .compression = VOUCH_PG_PGLZ };

	block.hole_at = (uint16_t)vouch__pg_take_number(&in, 2);
	block.hole_length = (uint16_t)vouch__pg_take_number(&in, 2);
	block.image = in;
	(void)accepted(vouch__pg_image_restore(&block, image, &error), &error);
}

/* The counts are limited, because each page takes 34 kB. */
static void cache_load(struct vouch_pg_catalogs *copy, struct vouch_pg_bytes in)
{
	const size_t at = offsetof(struct vouch_pg_catalogs_head, page_count);
	FILE *out;

	if (vouch__pg_number_at(in, at, 4) - 64 <= 1 << 16)
		return;
	must((out = fopen(cache, "we")) != NULL);
	must(fwrite(in.at, 1, in.left, out) == in.left && fclose(out) == 0);
	if (!vouch__pg_catalogs_load(&config, 0, copy))
		must(!copy->pages && copy->head.page_count == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct vouch_pg_bytes in = { data, size, 0 };
	const enum format format = vouch__pg_take_number(&in, 1) % FORMATS;
	uint8_t image[VOUCH_PG_PAGE_SIZE] = { 0 };
	struct vouch_pg_catalogs copy = { 0 };
	struct vouch_error error = { 0 };
	VOUCH_OWNED_TEXT(text) = NULL;

	if (cache[0] == '\0')
		directory_make();
	if (size < 2)
		return 0;
	if (format == TUPLES)
		tuples_put(&copy, in);
	if (format == PAGE)
		memcpy(image, in.at, MIN(in.left, sizeof(image)));
	if (format == IMAGE)
		image_restore(in, image);
	if (format == PAGE || format == IMAGE)
		vouch__pg_page_set(vouch__pg_page_of(&copy, 0, 0), image);
	if (format == CACHED_PAGE) {
		memcpy(vouch__pg_page_of(&copy, 0, 0), in.at,
		       MIN(in.left, sizeof(*copy.pages)));
		(void)vouch__pg_tuple_put(copy.pages, 1, in);
	}
	if (format == CACHE)
		cache_load(&copy, in);
	if (format == MAP)
		(void)vouch__pg_catalogs_map(in, copy.head.files);
	if (accepted(vouch__pg_catalogs_spare(&config, &copy, &text, &error),
		     &error))
		must(vouch__starts_with(text, VOUCH_PG_SPARE_NAME "="));
	vouch__pg_catalogs_release(&copy);
	return 0;
}
