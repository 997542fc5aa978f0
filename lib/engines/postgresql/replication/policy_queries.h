/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the policies need of PostgreSQL. */
#ifndef VOUCH_ENGINES_POSTGRESQL_REPLICATION_POLICY_QUERIES_H
#define VOUCH_ENGINES_POSTGRESQL_REPLICATION_POLICY_QUERIES_H

#include "engines/engine.h"

/* Terminates the members' WAL senders, for which a shutdown would wait. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_member_senders_end(const struct vouch_config *config,
			     struct vouch_deadline deadline,
			     struct vouch_error *error);

/* Finds the first epoch of that timeline in the member's WAL, or 0. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_timeline_epoch(const struct vouch_config *config,
			 const struct vouch_member *member, uint32_t timeline,
			 struct vouch_deadline deadline, uint64_t *epoch,
			 struct vouch_error *error);

#endif
