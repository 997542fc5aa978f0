/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the state of a replication slot from the data directory. */
#include "engines/postgresql/datadir/slot_state.h"

#include "common/crc32c.h"
#include "engines/postgresql/datadir/datadir.h"

enum { CHECKED_FROM = offsetof(struct slot_state, version) };

uint32_t vouch__pg_slot_checksum(const union slot_file *file)
{
	return vouch__crc32c(0, file->bytes + CHECKED_FROM,
			     SLOT_HEADER_SIZE - CHECKED_FROM +
				     file->state.length);
}

int vouch__pg_slot_read(const struct vouch_config *config, const char *name,
			union slot_file *file)
{
	char path[NAME_MAX + 32];
	size_t length;

	return VOUCH_FITS(path, "pg_replslot/%s/state", name) &&
	       vouch__pg_file_read(config, path, file, sizeof(*file), &length,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       length >= sizeof(file->state) &&
	       file->state.magic == SLOT_MAGIC &&
	       file->state.length == length - SLOT_HEADER_SIZE &&
	       file->state.checksum == vouch__pg_slot_checksum(file);
}

int vouch__pg_slot_is_own(const char *name)
{
	if (!vouch__starts_with(name, "vouch"))
		return 0;
	name += strlen("vouch");
	return name[strspn(name, "0123456789")] == '_';
}
