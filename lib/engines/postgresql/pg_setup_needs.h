/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a running server needs before it can be a member, and what stands in the
 * way. Only the program vouch has this. */
#ifndef VOUCH_PG_SETUP_NEEDS_H
#define VOUCH_PG_SETUP_NEEDS_H

#include "engines/postgresql/pg_connect.h"
#include "engines/postgresql/pg_setup.h"

/* Fills in seen's lacking, carried, given, overruled and needs_restart. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_needs_look(const struct vouch_config *config, PGconn *connection,
		     struct vouch_deadline deadline,
		     struct vouch_pg_seen *seen);

/*
 * Calls `found` for each finding, until it returns an error. The findings are:
 *
 *   topic            name          value
 *   closed-database  the database
 *   schema           the database
 *   slot-name        the slot
 *   connections      max_connections
 *   next-start       a setting     the least value that the server needs
 *   replaced         a setting     the value that vouch setup replaces
 *   overruled        a setting     (ALTER SYSTEM hides the carried value)
 *   former-slot      the slot      the WAL that it retains
 *   physical-slot    the slot      (any other physical slot of a client)
 *   logical-slot     the slot      "copyable" from PostgreSQL 17 on
 *   stderr           (the server log goes to its standard error)
 */
typedef enum vouch_error_code vouch_pg_found(void *data, const char *topic,
					     const char *name,
					     const char *value);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_findings_list(const struct vouch_config *config,
			struct vouch_deadline deadline, vouch_pg_found *found,
			void *data, struct vouch_error *error);

/* The free space for WAL, in MB. Returns UINT64_MAX if it is unknown. */
uint64_t vouch__pg_wal_room_mb(const struct vouch_config *config);
/* CREATE DATABASE for config->database. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_database_make(const struct vouch_config *config,
			struct vouch_deadline deadline,
			struct vouch_error *error);

#endif
