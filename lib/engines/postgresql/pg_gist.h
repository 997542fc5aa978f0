/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An unlogged GiST index detects concurrent page splits by numbers from a
 * counter, which it stores in place of LSNs. Recovery resets that counter. With
 * higher numbers in its pages, searches return wrong rows and inserts never
 * end. So the pages get the numbers of a newly built index.
 */
#ifndef VOUCH_PG_GIST_H
#define VOUCH_PG_GIST_H

#include "common/deadline.h"

/* `name` is the first segment of a main fork that no server has open. Does
 * nothing unless it is a GiST index. Returns 0 or an errno; after an error the
 * index must not be used. */
int vouch__pg_gist_renumber(int directory, const char *name,
			    struct vouch_deadline deadline);

#endif
