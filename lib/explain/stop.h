/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a stop by Pacemaker would prove. These suppositions permit nothing. */
#ifndef VOUCH_EXPLAIN_STOP_H
#define VOUCH_EXPLAIN_STOP_H

#include "kernel/facts/evidence.h"

/* Returns true if the node runs an idle standby that Pacemaker has started. */
int vouch__is_stoppable(const struct vouch_evidence *evidence, uint8_t node);
/* Supposes that all such standbys are stopped. */
void vouch__stop_suppose(const struct vouch_evidence *evidence,
			 struct vouch_evidence *changed);

#endif
