/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A lost primary is still being fenced while the standbys can already be
 * compared: then the promotion need not wait for that afterwards. Each looks
 * how far the others are, notes it, and offers its score accordingly. No
 * promotion goes by this: it has a proof of its own. */
#ifndef VOUCH_STANDBY_EARLY_COMPARISON_H
#define VOUCH_STANDBY_EARLY_COMPARISON_H

#include "records/context.h"

/* Where the cluster has lost `primary`. Of one that still answers, and so may
 * go on to write, it is not noted as done: 0. */
int vouch__compare_early(struct vouch_context *context,
			 const struct vouch_member *primary,
			 struct vouch_deadline deadline);
/* Was it done for this loss? NULL: the plan names no lost primary any more,
 * since Pacemaker has made another one after the fencing. */
int vouch__is_compared(const struct vouch_config *config,
		       const struct vouch_member *primary);
/* After a promotion was asked for, whatever came of it. */
void vouch__comparison_forget(const struct vouch_config *config);

#endif
