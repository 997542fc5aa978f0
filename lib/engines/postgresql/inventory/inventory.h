/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The inventory lists what an administrator would miss if a command lost it.
 * A command takes the inventory before it makes its plan and again when it has
 * finished, and compares the two (lib/commands/impact.h).
 *
 * The collectors only read. They read system catalogs, never a user's object,
 * and they leave out what belongs to vouch: its roles, slots, schema and files.
 * Call them as the database's operating system user.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_INVENTORY_INVENTORY_H
#define VOUCH_ENGINES_POSTGRESQL_INVENTORY_INVENTORY_H

#include "common/config.h"

/*
 * Each row has the kind's name in the code, its name in JSON and in --discard,
 * and the noun for people. The comment gives the item's name, value and detail.
 * DB/ stands for the name of a database and a slash.
 */
/* clang-format off */
#define VOUCH_ITEM_KINDS(X) \
	/* name of a setting that is not at its default; value as SHOW prints \
	 * it; source file, "command line" or "environment variable" */ \
	X(SETTING, "settings", "setting") \
	/* name; the last value in the configuration files, in force or not; \
	 * that file. A plan that names the setting names this item too. */ \
	X(FILE_SETTING, "file-settings", "setting") \
	/* DB/ROLE/name, with * for all; value */ \
	X(ROLE_SETTING, "role-settings", "role or database setting") \
	/* path; "OWNER:GROUP MODE" or "missing"; what names the file */ \
	X(FILE, "files", "file") \
	/* the rule without its line number */ \
	X(AUTH_RULE, "authentication-rules", "authentication rule") \
	/* "." for the data directory; "OWNER:GROUP MODE" */ \
	X(DIRECTORY, "directories", "data directory") \
	/* path within the data directory; target */ \
	X(LINK, "links", "symbolic link") \
	/* path within the data directory */ \
	X(MOUNT, "mounts", "mount point") \
	/* name; location */ \
	X(TABLESPACE, "tablespaces", "tablespace") \
	/* name; owner, encoding and locale */ \
	X(DATABASE, "databases", "database") \
	/* name of a database whose own items are missing or incomplete; ""; \
	 * the error */ \
	X(UNREAD, "unread-databases", "unreadable database") \
	/* DB/name; version */ \
	X(EXTENSION, "extensions", "extension") \
	/* name; "physical" or "logical PLUGIN DB", then " lost" if it was \
	 * invalidated; "active" or "inactive"; bytes: the WAL that it retains */ \
	X(SLOT, "replication-slots", "replication slot") \
	/* DB/name; what it publishes */ \
	X(PUBLICATION, "publications", "publication") \
	/* DB/name; "enabled, N tables" or "disabled, N tables"; slot name */ \
	X(SUBSCRIPTION, "subscriptions", "subscription") \
	/* name of an origin that belongs to no subscription */ \
	X(ORIGIN, "replication-origins", "replication origin") \
	/* GID; database */ \
	X(PREPARED, "prepared-transactions", "prepared transaction") \
	/* DB/SCHEMA.NAME; "has data", "empty", or "" on a standby, which cannot \
	 * know; its file node; bytes: its size */ \
	X(UNLOGGED, "unlogged-tables", "unlogged relation") \
	/* name */ \
	X(REPLICATION_ROLE, "replication-roles", "replication role") \
	/* application_name of a WAL receiver that commits may wait for, other \
	 * than a member */ \
	X(SYNC_CLIENT, "synchronous-clients", "synchronous client") \
	/* what commits without waiting for a standby; ""; the fixing statement */ \
	X(ASYNC_WRITER, "asynchronous-writers", "asynchronous writer") \
	/* description of an object that would be dropped with vouch's schema \
	 * or roles. Only vouch leave lists these. */ \
	X(DEPENDENT, "dependent-objects", "dependent object") \
	/* WAL that the archive lacks. Only plans name this kind. */ \
	X(UNARCHIVED, "unarchived-wal", "unarchived WAL") \
	/* the program's name; ""; how it was found */ \
	X(MANAGER, "managers", "cluster manager")
/* clang-format on */

enum vouch_item_kind {
#define VOUCH_ITEM_KIND(code, word, noun) VOUCH_ITEM_##code,
	VOUCH_ITEM_KINDS(VOUCH_ITEM_KIND)
#undef VOUCH_ITEM_KIND
		VOUCH_ITEM_KIND_COUNT
};

/* The kind and the name identify an item. Only the value is compared. */
struct vouch_item {
	enum vouch_item_kind kind;
	char *name, *value, *detail; /* never NULL */
	uint64_t bytes;
};

/* A structure of zero bytes is an empty inventory. */
struct vouch_inventory {
	struct vouch_item *items;
	size_t count, capacity;
	/* A kind that could not be listed is not compared. */
	uint8_t is_listed[VOUCH_ITEM_KIND_COUNT];
	int is_standby;
	int is_out_of_memory;
};

const char *vouch__item_kind_name(enum vouch_item_kind kind);
const char *vouch__item_kind_noun(enum vouch_item_kind kind);

/* Copies the texts; NULL stands for "". Returns NULL if memory ran out, which
 * vouch__inventory_take() reports. The next call may move the item. */
struct vouch_item *vouch__inventory_add(struct vouch_inventory *inventory,
					enum vouch_item_kind kind,
					const char *name, const char *value,
					const char *detail);
/* Returns NULL if there is no such item. */
const struct vouch_item *
vouch__inventory_find(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind, const char *name);
/* Returns the next item of a kind, or the first one if `after` is NULL. */
const struct vouch_item *
vouch__inventory_next(const struct vouch_inventory *inventory,
		      enum vouch_item_kind kind,
		      const struct vouch_item *after);
void vouch__inventory_free(struct vouch_inventory *inventory);

/* Declares an empty inventory that is freed at the end of the block. */
#define VOUCH_INVENTORY(name)                                                  \
	struct vouch_inventory name                                            \
		__attribute__((cleanup(vouch__inventory_free))) = { 0 }

#define VOUCH_EACH_ITEM(item, inventory, kind)                                 \
	for (const struct vouch_item *item = NULL;                             \
	     (item = vouch__inventory_next(inventory, kind, item)) != NULL;)

/*
 * Takes the inventory of this node's server, and replaces the contents of
 * `inventory`. Of a stopped server only the kinds that need no connection are
 * listed. A running server that does not answer is an error. A single database
 * that is locked, or that pg_hba.conf closes, is only an item of the kind
 * UNREAD.
 */
VOUCH_MUST_CHECK enum vouch_error_code vouch__inventory_take(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_inventory *inventory, struct vouch_error *error);

/* Adds an item for each row of a query with up to four columns: name, value,
 * detail and bytes. Without a member, the local server is queried. There, a
 * database other than vouch's may refuse the connection, and adds nothing. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__inventory_query(
	const struct vouch_config *config, const struct vouch_member *member,
	const char *database, enum vouch_item_kind kind, const char *query,
	struct vouch_deadline deadline, struct vouch_inventory *inventory,
	struct vouch_error *error);

/*
 * The files that a server's configuration names. The configuration files are
 * parsed, because the server may be stopped, and because its views leave
 * out includes that have no setting, and @file lists.
 *
 * The detail of a FILE item is the name of the setting or directive that names
 * the file. VOUCH_NOT_IN_USE follows if another setting turns the feature off.
 */

#define VOUCH_NOT_IN_USE ", not in use"
#define VOUCH_MISSING "missing"

enum { VOUCH_OWNERSHIP_SIZE = 2 * VOUCH_NAME_SIZE + 16 };

/* Lists FILE, DIRECTORY, LINK and MOUNT without a connection to the server. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__inventory_take_files(const struct vouch_config *config,
			    struct vouch_inventory *inventory,
			    struct vouch_error *error);

/* Writes "OWNER:GROUP MODE" or VOUCH_MISSING. Links are followed. */
void vouch__ownership_read(const char *path, char text[VOUCH_OWNERSHIP_SIZE]);
/* Returns the rest of `path` below `directory`, or NULL if it is elsewhere. */
const char *vouch__path_below(const char *path, const char *directory);
/* Adds DIRECTORY, LINK and MOUNT. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__layout_list(const struct vouch_config *config,
		   struct vouch_inventory *inventory,
		   struct vouch_error *error);

/* Other programs that start, stop or promote this node's server. */

/* Adds an item for each such program that runs on this machine. It needs no
 * connection. A program that manages another server is not listed. */
void vouch__managers_find(const struct vouch_config *config,
			  struct vouch_inventory *inventory);
/* Returns sentences that explain how to stop the program of such an item. */
const char *vouch__manager_fix(const struct vouch_item *manager);
/* Fails with VOUCH_E_STATE, the name and the fix while such a program runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__managers_check(const struct vouch_config *config,
		      struct vouch_error *error);

/* What only the primary has, and so stays behind when another node is promoted.
 */

struct vouch_handover {
	const struct vouch_config *config; /* has both members */
	const struct vouch_member *from;
	const struct vouch_member *to;	     /* NULL: not known yet */
	const struct vouch_inventory *local; /* of this node, in any role */
	struct vouch_deadline deadline;
};

/*
 * Adds these items to `left`, and sets is_listed for each kind that is
 * complete:
 *
 * - UNLOGGED: a relation that is not known to be empty; "has data" or "";
 *   "table", "sequence", or "column sequence" if an unlogged table owns it.
 * - DATABASE: one with such tables that `local` lacks; "has data" or "".
 * - SLOT: an administrator's slot that `to` lacks; "physical" or "logical".
 */
void vouch__left_behind_list(const struct vouch_handover *handover,
			     struct vouch_inventory *left);

#endif
