/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Only this file includes PostgreSQL's server headers, because they redefine
 * functions of the C library. The checksum is part of the page format, so the
 * headers of any major version will do.
 */
#include <postgres_fe.h>

#include "engines/postgresql/datadir/page_checksum.h"

/* The header defines a global function, which gets the library's prefix. */
#define pg_checksum_page vouch__pg_checksum_impl
#include <storage/checksum.h>
#include <storage/checksum_impl.h>

_Static_assert(BLCKSZ == VOUCH_PG_DATA_PAGE_SIZE,
	       "the server headers must have the default block size");

uint16_t vouch__pg_page_checksum(void *page, uint32_t block)
{
	return pg_checksum_page(page, block);
}
