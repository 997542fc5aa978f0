/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These queries show a load balancer what a standby is good for. They take no
 * WAL sender, and no decision uses them. */
#ifndef VOUCH_ENGINES_POSTGRESQL_HEALTH_READERS_H
#define VOUCH_ENGINES_POSTGRESQL_HEALTH_READERS_H

#include "common/config.h"

struct vouch_receiver {
	enum vouch_answer is_synchronous; /* it may acknowledge commits */
	enum vouch_answer follows_member; /* of this site */
};

void vouch__pg_receiver_observe(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_receiver *receiver);

/* Reads only `in_recovery` and `epoch`. `promoting` includes the first seconds
 * after a promotion. A server that runs, but rejects the login or the query, is
 * present with everything unknown. */
enum vouch_error_code vouch__pg_probe_role(const struct vouch_config *config,
					   const struct vouch_member *member,
					   struct vouch_deadline deadline,
					   struct vouch_probe *probe,
					   struct vouch_error *error);

#endif
