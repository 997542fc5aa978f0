/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The holding directories of pg_unlogged.h. Each database directory that has
 * unlogged relations gets one, so that links never cross file systems. These
 * functions return 0 or an errno, and their changes are durable.
 */
#ifndef VOUCH_PG_HOLDING_H
#define VOUCH_PG_HOLDING_H

#include "common/config.h"
#include "common/deadline.h"

/* Links all forks and segments of each relation that has an init fork, except
 * that fork. `count` is the number of files. */
int vouch__pg_holding_fill(const struct vouch_config *config, size_t *count);
/* Links the held files into their database directories. They stay held. */
int vouch__pg_holding_link_back(const struct vouch_config *config);
/* Calls `found` with the name of each held file, until it returns an errno. */
int vouch__pg_holding_each(const struct vouch_config *config,
			   int (*found)(void *data, const char *name),
			   void *data);
/* Renumbers the pages of the held GiST indexes (pg_gist.h). */
int vouch__pg_holding_renumber(const struct vouch_config *config,
			       struct vouch_deadline deadline);
/* Returns ETIMEDOUT if files are left at the deadline. */
int vouch__pg_holding_remove(const struct vouch_config *config,
			     struct vouch_deadline deadline);

#endif
