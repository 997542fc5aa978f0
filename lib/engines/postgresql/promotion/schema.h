/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares how the primary creates, opens and moves vouch's tables.
 * The functions vouch__pg_tables_*() need a transaction. */
#ifndef VOUCH_ENGINES_POSTGRESQL_PROMOTION_SCHEMA_H
#define VOUCH_ENGINES_POSTGRESQL_PROMOTION_SCHEMA_H

#include "engines/postgresql/promotion/promotion.h"

#define VOUCH_PG_FUNCTION_NAMES                                                \
	"('site_notice', 'invitation', 'invitation_files', 'invitation_end',"  \
	" 'archive_record', 'wal_files', 'wal_read', 'commits', 'wal_end',"    \
	" 'reload', 'configuration')"

/* Begins a transaction whose commit waits for no standby. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_write_begin(PGconn *connection, struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Returns true if the configured database is missing or closed. */
int vouch__pg_is_substitute(const struct vouch_config *config,
			    PGconn *connection);

/* Creates empty tables. An existing schema is renamed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_replace(PGconn *connection, struct vouch_deadline deadline,
			 struct vouch_error *error);
/* Precedes each write. It takes a missing schema, or missing rows, from the
 * spare copy. *is_new means that the schema was missing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_open(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline, int *is_new,
		      struct vouch_error *error);
/* Follows each write, and updates the spare copy. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_close(const struct vouch_config *config, PGconn *connection,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);
/* Returns true if the spare copy has rows that the tables lack, as in an older
 * copy of the database, or in one that was closed for a while. */
int vouch__pg_tables_are_behind(PGconn *connection,
				struct vouch_deadline deadline);
/* Lets the members' role connect, and read the tables. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_grant(const struct vouch_config *config, PGconn *connection,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);

/* Returns the database and the tables' rows. The rows are null in the schema
 * vouch, which pg_upgrade keeps. */
extern const char vouch__pg_export_sql[];
/* Gives those rows to the result of pg_upgrade, in a transaction of its own. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_tables_import(PGconn *connection, const char *rows,
			struct vouch_deadline deadline,
			struct vouch_error *error);

/* On the primary, moves the records to pg_vouch if this release has started
 * every member's server, and back if an earlier release has started any. With
 * `one`, only that member is queried. An error means that the records may be
 * out of a member's reach. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_schema_place(const struct vouch_config *config, PGconn *connection,
		       const struct vouch_member *one,
		       struct vouch_deadline deadline,
		       struct vouch_error *error);

#endif
