/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads pg_control and PG_VERSION. It has the table of everything
 * that differs between the major versions of PostgreSQL. */
#include "common/crc32c.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/wal/reader.h"

/* No major version has moved these fields so far. The others are in
 * `majors`. */
enum {
	AT_SYSTEM_ID = 0,
	AT_VERSION = 8,
	AT_STATE = 16,
	AT_CHECKPOINT = 32,
	AT_REDO = 40,
	AT_CHECKPOINT_TIMELINE = 48,
	READ_ATTEMPTS = 20,
	READ_PAUSE_MS = 10,
};

enum { AT_NEXT_XID = 64, NEXT_XID_UNTIL = 18 };

const char *const vouch__pg_required[VOUCH_PG_REQUIRED] = {
	"max_connections",	     "max_worker_processes",
	"max_wal_senders",	     "max_prepared_transactions",
	"max_locks_per_transaction",
};

static enum vouch_error_code layout_check(const uint8_t *bytes, size_t length,
					  const struct vouch_pg_major *major,
					  struct vouch_error *error)
{
	const size_t checksum_at = major->checksum_at;

	if (length < checksum_at + sizeof(uint32_t))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"pg_control is truncated: read %zu of "
					"%zu bytes",
					length, checksum_at + sizeof(uint32_t));
	if (vouch__pg_u32(bytes + AT_VERSION) != major->control_version)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"pg_control has version %u, but "
					"PostgreSQL %d uses version %u",
					vouch__pg_u32(bytes + AT_VERSION),
					major->number, major->control_version);
	if (vouch__crc32c(0, bytes, checksum_at) !=
	    vouch__pg_u32(bytes + checksum_at))
		return vouch__error_set(error, VOUCH_E_CORRUPT,
					"pg_control has an incorrect checksum");
	return VOUCH_OK;
}

static int segment_size_is_valid(uint32_t size)
{
	return size >= 1u << 20 && size <= 1u << 30 && (size & (size - 1)) == 0;
}

static enum vouch_error_code
values_check(const struct vouch_pg_control *control, uint32_t block_size,
	     struct vouch_error *error)
{
	if (control->system_id == 0 || control->checkpoint == 0 ||
	    control->checkpoint_timeline == 0 ||
	    control->state > VOUCH_PG_IN_PRODUCTION)
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"pg_control contains invalid values");
	if (block_size != 8192 || !segment_size_is_valid(control->segment_size))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"a WAL block size of %u bytes with a "
					"segment size of %u bytes is not "
					"supported",
					block_size, control->segment_size);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_control_decode(
	const uint8_t *bytes, size_t length, const struct vouch_pg_major *major,
	struct vouch_pg_control *control, struct vouch_error *error)
{
	enum vouch_error_code code;

	memset(control, 0, sizeof(*control));
	VOUCH_TRY(layout_check(bytes, length, major, error));
	control->major = major;
	control->system_id = vouch__pg_u64(bytes + AT_SYSTEM_ID);
	control->state = vouch__pg_u32(bytes + AT_STATE);
	control->checkpoint = vouch__pg_u64(bytes + AT_CHECKPOINT);
	control->redo = vouch__pg_u64(bytes + AT_REDO);
	control->checkpoint_timeline =
		vouch__pg_u32(bytes + AT_CHECKPOINT_TIMELINE);
	if (major->number <= NEXT_XID_UNTIL)
		control->next_xid = vouch__pg_u64(bytes + AT_NEXT_XID);
	control->min_recovery_point =
		vouch__pg_u64(bytes + major->min_recovery_at);
	control->min_recovery_timeline =
		vouch__pg_u32(bytes + major->min_recovery_at + 8);
	control->backup_start =
		vouch__pg_u64(bytes + major->min_recovery_at + 16);
	control->segment_size = vouch__pg_u32(bytes + major->segment_size_at);
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++)
		control->required[i] = vouch__pg_u32(
			bytes + major->required_at + i * sizeof(uint32_t));
	control->data_checksums =
		vouch__pg_u32(bytes + major->data_checksums_at);
	control->logs_hints = bytes[major->required_at - sizeof(uint32_t)] != 0;
	control->tracks_commits =
		bytes[major->required_at + sizeof(control->required)] != 0;
	code = values_check(control,
			    vouch__pg_u32(bytes + major->block_size_at), error);
	if (code != VOUCH_OK)
		memset(control, 0, sizeof(*control));
	return code;
}

uint32_t vouch__pg_control_timeline(const struct vouch_pg_control *control)
{
	return control->min_recovery_timeline > control->checkpoint_timeline
		       ? control->min_recovery_timeline
		       : control->checkpoint_timeline;
}

int vouch__pg_is_shut_down(enum vouch_pg_state state)
{
	return state == VOUCH_PG_SHUT_DOWN ||
	       state == VOUCH_PG_SHUT_DOWN_IN_RECOVERY;
}

enum vouch_error_code vouch__pg_control_read(const struct vouch_config *config,
					     struct vouch_pg_control *control,
					     struct vouch_error *error)
{
	const struct vouch_pg_major *major;
	uint8_t bytes[VOUCH_PG_CONTROL_SIZE];
	size_t length = 0;
	enum vouch_error_code code;

	memset(control, 0, sizeof(*control));
	/* Two major versions may share a version of pg_control, but never
	 * one of the WAL. */
	VOUCH_TRY(vouch__pg_major_read(config, &major, error));
	/* A running server rewrites the file in place, so that a reader may see
	 * half of each: a wrong checksum counts only when it stays wrong. */
	for (int attempt = 0;; attempt++) {
		VOUCH_TRY(vouch__pg_file_read(config, "global/pg_control",
					      bytes, sizeof(bytes), &length,
					      error));
		code = vouch__pg_control_decode(bytes, length, major, control,
						error);
		if (code != VOUCH_E_CORRUPT || attempt == READ_ATTEMPTS)
			return code;
		vouch__pause(READ_PAUSE_MS);
	}
}

uint64_t vouch__pg_checksums_since(const struct vouch_config *config)
{
	char text[24], *end = text;
	const uint64_t lsn =
		vouch__pg_text_read(config, VOUCH_PG_CHECKSUMS, text,
				    sizeof(text), VOUCH_IGNORED) == VOUCH_OK
			? strtoull(text, &end, 16)
			: 0;

	return lsn != 0 && *end == '\n' ? lsn : UINT64_MAX;
}

/* pg_checksums needs a clean shutdown, so it ran no later than this position.
 */
enum vouch_error_code
vouch__pg_checksums_note(const struct vouch_config *config,
			 const struct vouch_pg_control *control,
			 struct vouch_error *error)
{
	char text[24];

	if (control->data_checksums != 1)
		return vouch__pg_file_is_missing(config, VOUCH_PG_CHECKSUMS)
			       ? VOUCH_OK
			       : vouch__pg_file_remove(
					 config, VOUCH_PG_CHECKSUMS, error);
	VOUCH_PRINT(text, "%" PRIX64 "\n",
		    control->min_recovery_point > control->checkpoint
			    ? control->min_recovery_point
			    : control->checkpoint);
	/* Without the file, a rejoin only takes a base backup. */
	if (vouch__pg_checksums_since(config) == UINT64_MAX)
		(void)!vouch__pg_file_replace(config, VOUCH_PG_CHECKSUMS, text,
					      VOUCH_IGNORED);
	return VOUCH_OK;
}

/* --- Major versions --- */

static const struct vouch_pg_major majors[] = {
	{ 14, 1300, 136, 180, 224, 228, 252, 288, 0xD10D, 0x08, 0x0f },
	{ 15, 1300, 136, 180, 224, 228, 252, 288, 0xD110, 0x08, 0x0f },
	{ 16, 1300, 136, 180, 224, 228, 252, 288, 0xD113, 0x08, 0x0f },
	{ 17, 1700, 136, 180, 224, 228, 252, 288, 0xD116, 0x08, 0x0f },
	{ 18, 1800, 136, 180, 224, 228, 252, 292, 0xD118, 0x08, 0x0f },
	{ 19, 1905, 144, 188, 236, 240, 268, 308, 0xD122, 0x04, 0x07 },
};

enum { MAJORS = sizeof(majors) / sizeof(majors[0]) };

/* Settings that not every major has, with the first and the last one that does;
 * 0: the newest still has it. */
static const struct {
	const char *name;
	int first, last;
} settings[] = {
	{ "promote_trigger_file", 12, 15 },
	{ "wal_sender_shutdown_timeout", 19, 0 },
};

const struct vouch_pg_major *vouch__pg_major_find(int number)
{
	for (size_t i = 0; i < MAJORS; i++)
		if (majors[i].number == number)
			return &majors[i];
	return NULL;
}

int vouch__pg_major_has_setting(const struct vouch_pg_major *major,
				const char *name)
{
	VOUCH_EACH (setting, settings, VOUCH_COUNT(settings))
		if (strcmp(setting->name, name) == 0)
			return major->number >= setting->first &&
			       (setting->last == 0 ||
				major->number <= setting->last);
	return 1;
}

/* "14, 15 and 16" */
static void majors_list(char *text, size_t size)
{
	text[0] = '\0';
	for (size_t i = 0; i < MAJORS; i++)
		vouch__append(text, size, i + 1 == MAJORS ? " and " : ", ",
			      "%d", majors[i].number);
}

static enum vouch_error_code refuse(const char *found, const char *advice,
				    struct vouch_error *error)
{
	char known[16 * MAJORS];

	majors_list(known, sizeof(known));
	return vouch__error_set(error, VOUCH_E_MALFORMED,
				"P6-S1: the data directory belongs to "
				"PostgreSQL %s, whose WAL this release cannot "
				"read. Supported versions are %s. %s",
				found, known, advice);
}

/* A disk that is not mounted leaves no directory, or an empty one. */
static enum vouch_error_code absent(const struct vouch_config *config,
				    struct vouch_error *error)
{
	return vouch__error_set(
		error, VOUCH_E_NOT_FOUND,
		access(config->pgdata, F_OK) == 0
			? "%s contains no database. Is its file system mounted?"
			: "the data directory %s is missing. Is its file "
			  "system mounted?",
		config->pgdata);
}

enum vouch_error_code vouch__pg_major_read(const struct vouch_config *config,
					   const struct vouch_pg_major **major,
					   struct vouch_error *error)
{
	char text[16], *end;
	long number;
	enum vouch_error_code code = vouch__pg_text_read(
		config, "PG_VERSION", text, sizeof(text), error);

	*major = NULL;
	if (code == VOUCH_E_NOT_FOUND)
		return absent(config, error);
	VOUCH_TRY(code);
	text[strcspn(text, "\n")] = '\0';
	number = strtol(text, &end, 10);
	/* Majors before 10 have a point, "9.6". */
	if (text[0] < '1' || text[0] > '9' || number > 999 ||
	    !vouch__consists_of(text, "0123456789."))
		return refuse("of an unknown version",
			      "Check the file "
			      "PG_VERSION",
			      error);
	if (*end == '\0')
		*major = vouch__pg_major_find((int)number);
	if (*major != NULL)
		return VOUCH_OK;
	return refuse(text,
		      number < majors[0].number
			      ? "Upgrade to a supported version with "
				"pg_upgrade first"
			      : "Install a release of vouch that supports "
				"this version",
		      error);
}

enum vouch_error_code vouch__pg_version_check(const struct vouch_config *config,
					      struct vouch_error *error)
{
	const struct vouch_pg_major *major;

	return vouch__pg_major_read(config, &major, error);
}

int vouch__pg_major_is_at_least(const struct vouch_config *config, int number)
{
	const struct vouch_pg_major *major;

	return vouch__pg_major_read(config, &major, NULL) == VOUCH_OK &&
	       major->number >= number;
}
