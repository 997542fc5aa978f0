/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Recovery makes every commit in the WAL visible, even one that no standby has.
 * The server module therefore holds the clients' reads on a former primary, and
 * on each new primary until k standbys have its WAL (P6-S1). This header
 * declares when a start holds reads, and when the agent ends a hold itself.
 */
#ifndef VOUCH_AUTHORITY_HELD_READS_H
#define VOUCH_AUTHORITY_HELD_READS_H

#include "records/context.h"

/* Before a promotion: records that this node's WAL will have its own commits.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__held_reads_begin(const struct vouch_config *config,
			struct vouch_error *error);
/* After a shutdown: records that the WAL up to this end hides no commit. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__held_reads_exempt(const struct vouch_config *config, uint32_t timeline,
			 uint64_t end, struct vouch_error *error);
/* Returns true if the module is on, and this node may have been a primary since
 * it last followed one. */
int vouch__may_hold_reads(const struct vouch_config *config);
/* Returns true if a server whose WAL has this end must start with a hold. */
int vouch__must_hold_reads(const struct vouch_config *config, uint32_t timeline,
			   uint64_t end);

/* After a promotion at `start_lsn`: ends the hold if every later primary will
 * have the recovered commits anyway. `own` is the candidate's probe. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__held_reads_promoted(struct vouch_context *context,
			   const struct vouch_probe *own, uint64_t start_lsn,
			   struct vouch_deadline deadline,
			   struct vouch_error *error);
/* On a standby: ends the hold if its primary shows the same commits to its own
 * clients. If there is a primary, this waits up to `patience_ms` for that. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__held_reads_review(struct vouch_context *context, int patience_ms,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

#endif
