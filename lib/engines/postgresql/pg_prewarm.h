/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The worker of pg_prewarm runs during recovery. If it read a page of an
 * unlogged index just after the reset, that empty page would stay in shared
 * buffers and hide the restored index (pg_unlogged.h).
 */
#ifndef VOUCH_PG_PREWARM_H
#define VOUCH_PG_PREWARM_H

#include "common/config.h"

/* Removes the blocks of held relations from autoprewarm.blocks, if that file
 * exists. Returns 0 or an errno; after an error nothing may be restored. */
int vouch__pg_prewarm_prune(const struct vouch_config *config);

#endif
