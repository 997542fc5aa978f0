/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The data checksum of a relation's page, as PostgreSQL computes it. */
#ifndef VOUCH_ENGINES_POSTGRESQL_DATADIR_PAGE_CHECKSUM_H
#define VOUCH_ENGINES_POSTGRESQL_DATADIR_PAGE_CHECKSUM_H

#include <stdint.h>

enum { VOUCH_PG_DATA_PAGE_SIZE = 8192 };

/* `page` must be initialized, writable, and aligned to four bytes. Its content
 * is the same afterwards. `block` counts from the beginning of the fork. */
uint16_t vouch__pg_page_checksum(void *page, uint32_t block);

#endif
