/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What pg_upgrade leaves to the administrator: the state of logical
 * replication, and a check of the new cluster. Each function queries the
 * running server of `config`.
 */
#ifndef VOUCH_PG_UPGRADE_CARRY_H
#define VOUCH_PG_UPGRADE_CARRY_H

#include "engines/postgresql/pg_connect.h"
#include "engines/upgrade.h"

/* Fails with VOUCH_E_STATE, the name and the fix if there is a prepared
 * transaction, or a subscription's table is in its initial synchronization. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_carry_check(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Statements that restore subscriptions, replication origins and slots. A
 * structure of zero bytes has none. */
struct vouch_pg_carry {
	PGresult **parts; /* each row has a database and a statement */
	size_t count;
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_carry_read(const struct vouch_config *config,
		     struct vouch_deadline deadline,
		     struct vouch_pg_carry *carry, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_carry_write(
	const struct vouch_config *config, struct vouch_deadline deadline,
	const struct vouch_pg_carry *carry, struct vouch_error *error);
void vouch__pg_carry_free(struct vouch_pg_carry *carry);

/*
 * Succeeds if the consumer of a logical slot has confirmed every change of its
 * database. `known` is NULL, or a position that the consumer is known to have
 * confirmed. `confirmed` receives the position that was checked. The slot does
 * not move. VOUCH_E_CONFLICT means that there are unconfirmed changes.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_is_consumed(const struct vouch_config *config, const char *slot,
			   const char *known, struct vouch_deadline deadline,
			   char confirmed[VOUCH_NAME_SIZE],
			   struct vouch_error *error);

/* Runs amcheck on the system catalogs of every database, and fails at the
 * first finding. Nothing is left in a database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_catalogs_amcheck(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_error *error);

/* Finds the highest timeline that the server is on, or that has a history file
 * in the archive of restore_command. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_archived_timeline(const struct vouch_config *config,
			    struct vouch_deadline deadline, uint32_t *timeline,
			    struct vouch_error *error);

#endif
