/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a crash PostgreSQL opens and syncs each of its files before it replays
 * anything. With many files it is quicker to sync their file systems.
 */
#ifndef VOUCH_PG_MANY_FILES_H
#define VOUCH_PG_MANY_FILES_H

#include "common/config.h"

/* Has the server here crashed, with many files, on a kernel that reports the
 * errors of such a sync? */
int vouch__pg_syncs_file_systems(const struct vouch_config *config);

#endif
