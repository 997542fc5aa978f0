/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The parts of vouch__inventory_take(). Each collector adds its items, and sets
 * is_listed for each kind that it listed completely. */
#ifndef VOUCH_ENGINES_POSTGRESQL_INVENTORY_COLLECTORS_H
#define VOUCH_ENGINES_POSTGRESQL_INVENTORY_COLLECTORS_H

#include "engines/postgresql/client/client.h"
#include "engines/postgresql/inventory/inventory.h"

/* A condition on pg_class and pg_namespace. It leaves out vouch's own tables,
 * which a bulk ALTER TABLE may have made unlogged. */
#define VOUCH_IS_UNLOGGED                                                      \
	"relpersistence = 'u' AND relkind IN ('r', 'S') AND NOT (nspname ~ "   \
	"'^vouch' AND relname ~ '^(epoch|contract|admission)(_serial_seq)?$')"

struct vouch_collection {
	const struct vouch_config *config;
	PGconn *connection; /* a superuser's; NULL if the server is stopped */
	struct vouch_deadline deadline;
	struct vouch_inventory *inventory;
	struct vouch_error *error;
};

typedef enum vouch_error_code vouch_collector(struct vouch_collection *);

/* Adds an item for each row of a query with the columns name, value, detail and
 * bytes. The query may leave out trailing columns. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__list_rows(struct vouch_collection *collection, enum vouch_item_kind kind,
		 const char *query);

/* These are called once. */
vouch_collector vouch__list_files; /* FILE, DIRECTORY, LINK, MOUNT */
vouch_collector vouch__list_shared_catalogs;
/* This is called with a connection to each database in turn. */
vouch_collector vouch__list_database_catalogs;

/* This condition finds the rows of pg_settings in which the agent has wrapped
 * a command of the configuration files. */
#define VOUCH_PG_IS_AGENTS_COMMAND                                             \
	"(source = 'command line' AND current_setting('cluster_name') ~ "      \
	"'^vouch:'"                                                            \
	" AND name IN ('restore_command', 'recovery_end_command'))"

#endif
