/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These queries show a load balancer what a standby is good for. They take no
 * WAL sender, and no decision uses them. */
#ifndef VOUCH_ENGINES_POSTGRESQL_HEALTH_READERS_H
#define VOUCH_ENGINES_POSTGRESQL_HEALTH_READERS_H

#include "common/config.h"

struct vouch_receiver {
	enum vouch_answer is_synchronous; /* it may acknowledge commits */
	enum vouch_answer follows_member; /* of this site */
	char relayed_by[VOUCH_NAME_SIZE]; /* the upstream member of a cascade */
	uint64_t received_s; /* when WAL last arrived; 0: unknown */
};

void vouch__pg_receiver_observe(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_receiver *receiver);

/* Reads only `in_recovery`, `epoch`, and `received_lsn` while the member has a
 * WAL receiver. `promoting` includes the first seconds after a promotion. A
 * server that runs, but rejects the login or the query, is present with
 * everything unknown. A closed port is no primary: the member is absent, and
 * `in_recovery` is YES. */
enum vouch_error_code vouch__pg_probe_role(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_probe *probe,
					   struct vouch_error *error);

#endif
