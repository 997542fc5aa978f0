/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* An upgrade to another major version, from its checks until it is accepted.
 * The record is in the CIB, and the agents answer there. Each node keeps a
 * copy, for when an older CIB is pushed. */
#ifndef VOUCH_RECORDS_HISTORY_MAJOR_UPGRADE_H
#define VOUCH_RECORDS_HISTORY_MAJOR_UPGRADE_H

#include "engines/postgresql/admin/upgrade.h"
#include "records/context.h"

enum vouch_upgrade_phase {
	VOUCH_UPGRADE_NONE = 0,
	VOUCH_UPGRADE_CHECKING,	  /* each node reports whether it is ready */
	VOUCH_UPGRADE_CONVERTING, /* the database is stopped for pg_upgrade */
	VOUCH_UPGRADE_NEW,  /* the new version runs, and the old one is kept */
	VOUCH_UPGRADE_BACK, /* the other way round */
};

struct vouch_version_place {
	char pgdata[VOUCH_PATH_SIZE];
	char bindir[VOUCH_PATH_SIZE];
	char config_file[VOUCH_PATH_SIZE];
	uint64_t system_id;
};

/* Root's copy of the record confirms the paths of the state directory's. */
#define VOUCH_UPGRADE_ROOT_COPY VOUCH_STATEDIR "/%s.upgrade"

struct vouch_upgrade {
	int phase;
	int is_accepted;		/* each node removes what was kept */
	char question[VOUCH_NAME_SIZE]; /* which the answers name */
	char node[VOUCH_NAME_SIZE];	/* the primary, where the command ran */
	uint64_t epoch;			/* that it held */
	uint64_t old_end; /* the end of its WAL after the conversion */
	uint64_t new_end; /* of the new cluster's WAL then; 0: unknown */
	/* The primary's seal before the conversion. Zero: unknown. */
	uint32_t sealed_timeline;
	uint64_t sealed_lsn;
	uint32_t sealed_crc;
	struct vouch_version_place from, to;
	struct vouch_upgrade_needs needs;
	/* Only the state directory has these paths. Root must not use them. */
	int is_unconfirmed;
};

struct vouch_upgrade_answer {
	char question[VOUCH_NAME_SIZE];
	int is_good;
	char why[2 * VOUCH_TEXT_SIZE];
	/* Where the node's old data directory ends, for the upgrade of
	 * `kept_epoch`. A zero position: the node has no such directory. */
	uint64_t kept_epoch;
	uint32_t kept_timeline;
	uint64_t kept_lsn;
};

/* Each is all zero where there is none; NULL removes it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_read(struct vouch_context *context,
		    struct vouch_upgrade *upgrade, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_write(struct vouch_context *context,
		     const struct vouch_upgrade *upgrade,
		     struct vouch_error *error);
/* Keeps this node's copy of a record whose version runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_copy(const struct vouch_config *config,
		    const struct vouch_upgrade *upgrade,
		    struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_answer_read(struct vouch_context *context, const char *node,
			   struct vouch_upgrade_answer *answer,
			   struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_answer_write(struct vouch_context *context, const char *node,
			    const struct vouch_upgrade_answer *answer,
			    struct vouch_error *error);

/* The place that Pacemaker is to run, and the other one. */
const struct vouch_version_place *
vouch__upgrade_used(const struct vouch_upgrade *upgrade);
const struct vouch_version_place *
vouch__upgrade_kept(const struct vouch_upgrade *upgrade);
void vouch__place_put(const struct vouch_version_place *place,
		      struct vouch_config *config);
void vouch__upgrade_job(const struct vouch_upgrade *upgrade,
			const struct vouch_config *config,
			struct vouch_deadline deadline,
			struct vouch_upgrade_job *job);

/* Writes the place into a file of parameters, as root. All other lines stay. A
 * file that is not there, or has these paths, is left alone. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__place_write(const struct vouch_version_place *place,
		   const struct vouch_config *config, const char *path,
		   struct vouch_error *error);

/* Removes this node's kept directory, while its server runs on the other one.
 */
VOUCH_MUST_CHECK enum vouch_error_code vouch__upgrade_kept_remove(
	struct vouch_context *context, const struct vouch_upgrade *upgrade,
	struct vouch_deadline deadline, struct vouch_error *error);

#endif
