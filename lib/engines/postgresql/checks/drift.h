/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Compares the settings and pg_hba.conf of the members, for vouch doctor. */
#ifndef VOUCH_ENGINES_POSTGRESQL_CHECKS_DRIFT_H
#define VOUCH_ENGINES_POSTGRESQL_CHECKS_DRIFT_H

#include "engines/postgresql/checks/checks.h"

/* This setting lists what is meant to differ on a node. */
#define VOUCH_PG_MAY_DIFFER "vouch.may_differ"

struct vouch_drift {
	struct vouch_error unread;
	int lacks_function;
	char pending[VOUCH_LIST_SIZE]; /* the settings that need a restart */
	/* The member that this one was compared with; empty: none. */
	char reference[VOUCH_NAME_SIZE];
	uint32_t setting_count, listed_count; /* of the settings that differ */
	char settings[VOUCH_LIST_SIZE];
	/* Where the first difference in pg_hba.conf is; empty: nowhere. */
	char rule[VOUCH_TEXT_SIZE], reference_rule[VOUCH_TEXT_SIZE];
};

/* Creates vouch.configuration() if this is a primary that lacks it.
 * `connection` is a superuser's. */
void vouch__pg_drift_offer(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline);

/* Fills one zeroed element for each member whose probe is present. */
void vouch__pg_drift_observe(const struct vouch_config *config,
			     const struct vouch_probe *probes,
			     uint32_t reference, struct vouch_deadline deadline,
			     struct vouch_drift *drift);

#endif
