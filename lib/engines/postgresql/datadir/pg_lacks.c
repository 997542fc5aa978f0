/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Finds missing directories that only the administrator can provide: the
 * location of a tablespace that the WAL creates, or a disk that is not mounted.
 * A missing tablespace location terminates PostgreSQL, even during replay.
 */
#include <fcntl.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "engines/postgresql/complete/complete.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/wal/reader.h"
#include "engines/postgresql/wal/wal.h"

enum {
	RMGR_TABLESPACE = 5,
	TABLESPACE_CREATE = 0x00,
	/* How a record's own data is introduced. */
	DATA_SHORT = 255,
	DATA_LONG = 254,
	DATA_ORIGIN = 253,
	DATA_TRANSACTION = 252,
	HEADER = 24,
	OID = 4,
	RECORDS_PER_CHECK = 4096, /* at the clock */
	CONTENT_MAX = HEADER + 16 + OID + VOUCH_PATH_SIZE,
};

int vouch__pg_is_own_directory(const struct vouch_config *config,
			       const char *place)
{
	struct stat seen;

	return stat(place, &seen) == 0 && S_ISDIR(seen.st_mode) &&
	       seen.st_uid == config->uid;
}

static int is_reached(const char *place)
{
	struct stat seen;

	return stat(place, &seen) == 0 && S_ISDIR(seen.st_mode) &&
	       faccessat(AT_FDCWD, place, R_OK | W_OK | X_OK, AT_EACCESS) == 0;
}

/* Reads the directory from a WAL record that creates a tablespace. Returns
 * false if the record names none. */
static int tablespace_read(const uint8_t *record, uint32_t length,
			   char place[VOUCH_PATH_SIZE])
{
	uint32_t at = HEADER, size;

	while (at < length && record[at] != DATA_SHORT &&
	       record[at] != DATA_LONG) {
		if (record[at] != DATA_ORIGIN && record[at] != DATA_TRANSACTION)
			return 0;
		at += record[at] == DATA_ORIGIN ? 3 : 5;
	}
	if (at + 5 > length)
		return 0;
	size = record[at] == DATA_SHORT ? record[at + 1]
					: vouch__pg_u32(record + at + 1);
	at += record[at] == DATA_SHORT ? 2 : 5;
	if (size <= OID || size > length - at || size - OID > VOUCH_PATH_SIZE)
		return 0;
	memcpy(place, record + at + OID, size - OID);
	place[size - OID - 1] = '\0';
	return place[0] == '/'; /* else it lies in the data directory */
}

static int is_lacking(const struct vouch_config *config,
		      struct vouch_pg_wal *wal,
		      const struct vouch_pg_record *record,
		      char place[VOUCH_PATH_SIZE])
{
	uint8_t content[CONTENT_MAX];

	if (record->manager != RMGR_TABLESPACE ||
	    record->info != TABLESPACE_CREATE)
		return 0;
	return tablespace_read(content,
			       vouch__pg_wal_content(wal, record, content,
						     sizeof(content)),
			       place) &&
	       !vouch__pg_is_own_directory(config, place);
}

/* From the record that was last replayed on, as far as anybody knows: what lies
 * before had its directory, and has a link now. */
static enum vouch_error_code first_find(struct vouch_pg_wal *wal,
					const struct vouch_pg_control *control,
					struct vouch_pg_record *record)
{
	enum vouch_error_code code = VOUCH_E_NOT_FOUND;

	/* That point may be the end of the very record over which it ended. */
	if (control->min_recovery_point > control->checkpoint)
		code = vouch__pg_wal_before(wal,
					    control->min_recovery_point - 1,
					    record, VOUCH_IGNORED);
	return code == VOUCH_OK
		       ? code
		       : vouch__pg_wal_record(wal, control->checkpoint, 0,
					      record, VOUCH_IGNORED);
}

static int walk(const struct vouch_config *config, struct vouch_pg_wal *wal,
		const struct vouch_pg_control *control,
		struct vouch_deadline deadline, char place[VOUCH_PATH_SIZE])
{
	struct vouch_pg_record record;
	enum vouch_error_code code = first_find(wal, control, &record);
	unsigned int count = 0;

	while (code == VOUCH_OK) {
		if (is_lacking(config, wal, &record, place))
			return 1;
		if (++count % RECORDS_PER_CHECK == 0 &&
		    vouch__deadline_left_ms(deadline) == 0)
			return 0;
		code = vouch__pg_wal_record(wal, record.end, record.lsn,
					    &record, VOUCH_IGNORED);
	}
	return 0;
}

/* Returns true if replaying this node's WAL will need a missing directory. */
static int ahead_find(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      char place[VOUCH_PATH_SIZE])
{
	struct vouch_directory directory;
	VOUCH_PG_WAL(wal);
	struct vouch_pg_control control;

	/* The node that wrote the WAL had every directory that it names. */
	return vouch__pg_control_read(config, &control, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       control.state != VOUCH_PG_IN_PRODUCTION &&
	       vouch__pg_directory_observe(config, &directory, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       vouch__pg_wal_open(config, &control, directory.timeline, &wal,
				  VOUCH_IGNORED) == VOUCH_OK &&
	       walk(config, &wal, &control, deadline, place);
}

/* Finds a link to the WAL directory or a tablespace whose target is missing. */
static int linked_find(const struct vouch_config *config,
		       struct vouch_lack *lack)
{
	VOUCH_LOCAL(struct vouch_pg_places, places);

	if (vouch__pg_places_read(config, places, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	if (places->log[0] != '\0' && !is_reached(places->log)) {
		VOUCH_COPY(lack->place, places->log);
		return 1;
	}
	for (uint32_t i = 0; i < places->count; i++) {
		if (is_reached(places->spaces[i].here))
			continue;
		VOUCH_COPY(lack->place, places->spaces[i].here);
		lack->is_tablespace = 1;
		return 1;
	}
	return 0;
}

/* The same, but it creates a location that held only temporary files. If the
 * database's user may not, the administrator has to. That needs new advice, so
 * an earlier finding ends. */
static int unprepared_find(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_lack *lack)
{
	const int was_found = lack->place[0] != '\0';
	char disk[VOUCH_PATH_SIZE];

	if (!linked_find(config, lack))
		return 0;
	if (!lack->is_tablespace ||
	    vouch__mount_missing(lack->place, "/etc/fstab", "/proc/self/mounts",
				 disk) ||
	    !vouch__pg_locations_prepare(config, deadline))
		return 1;
	lack->is_new = !was_found && linked_find(config, lack);
	return lack->is_tablespace = lack->is_new;
}

int vouch__pg_lacks(const struct vouch_config *config,
		    struct vouch_deadline deadline, int ahead,
		    struct vouch_lack *lack)
{
	struct vouch_lack link = { 0 };

	if (lack->is_new && !vouch__pg_is_own_directory(config, lack->place)) {
		lack->is_tablespace =
			linked_find(config, &link) && link.is_tablespace;
		return 1;
	}
	lack->is_new = lack->is_tablespace = 0;
	if (vouch__pg_version_check(config, VOUCH_IGNORED) ==
	    VOUCH_E_NOT_FOUND) {
		VOUCH_COPY(lack->place, config->pgdata);
		return 1;
	}
	if (unprepared_find(config, deadline, lack))
		return 1;
	lack->is_new = ahead && ahead_find(config, deadline, lack->place);
	if (!lack->is_new)
		lack->place[0] = '\0';
	return lack->is_new;
}
