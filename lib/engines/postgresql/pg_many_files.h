/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * After a crash PostgreSQL opens and syncs each of its files before it replays
 * anything. It is quicker to sync their file systems where the files are many,
 * or where the machine has little that is not written yet.
 */
#ifndef VOUCH_PG_MANY_FILES_H
#define VOUCH_PG_MANY_FILES_H

#include "common/config.h"

/* Has the server here crashed, is one of the two so, and does the kernel report
 * the errors of such a sync? */
int vouch__pg_syncs_file_systems(const struct vouch_config *config);

#endif
