/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header describes the file pg_replslot/NAME/state. A running server
 * writes a slot's new position there only at a checkpoint. */
#ifndef VOUCH_ENGINES_POSTGRESQL_DATADIR_SLOT_STATE_H
#define VOUCH_ENGINES_POSTGRESQL_DATADIR_SLOT_STATE_H

#include "common/config.h"

/* The beginning of the file, in PostgreSQL 14 and later. */
struct slot_state {
	uint32_t magic, checksum, version, length;
	char name[64];
	uint32_t database, persistency, xmin, catalog_xmin;
	uint64_t restart_lsn;
	/* Up to 15 this is a WAL position of 64 bits; not 0 either way. */
	uint32_t invalidated, invalidated_rest;
	uint64_t confirmed_flush;
};

enum {
	SLOT_MAGIC = 0x1051CA1,
	SLOT_PERSISTENT = 0,
	SLOT_ROOM = 1024,
	SLOT_HEADER_SIZE = offsetof(struct slot_state, name),
};

/* The file of a new physical slot has only zeros after the name. */
union slot_file {
	struct slot_state state;
	char bytes[SLOT_ROOM];
};

uint32_t vouch__pg_slot_checksum(const union slot_file *file);
/* Returns false if the file is missing or corrupt. */
int vouch__pg_slot_read(const struct vouch_config *config, const char *name,
			union slot_file *file);
/* Returns true if the name has the pattern of VOUCH_PG_IS_OWN_SLOT. */
int vouch__pg_slot_is_own(const char *name);

#endif
