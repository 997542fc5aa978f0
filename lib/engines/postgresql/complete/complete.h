/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * PostgreSQL starts without a tablespace's files, a database's directory or
 * pg_xact, and WAL replay silently creates empty ones. So vouch looks for them
 * before each start, and keeps what it finds in the file VOUCH_PG_INCOMPLETE
 * (P6-S3). A copy of the data directory has that file, and a re-clone has not.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_COMPLETE_COMPLETE_H
#define VOUCH_ENGINES_POSTGRESQL_COMPLETE_COMPLETE_H

#include "engines/engine.h"

#define VOUCH_PG_INCOMPLETE "vouch.incomplete"
/* An administrator accepts the loss by giving VOUCH_PG_INCOMPLETE this name. */
#define VOUCH_PG_ACCEPTED VOUCH_PG_INCOMPLETE ".accepted"
/* A failover may need the WAL of a standby that lacks files. */
#define VOUCH_PG_TOLERANCE "ignore_invalid_pages=on"
/* The checksums of the tablespaces' directories at the last full check. */
#define VOUCH_PG_VERIFIED "vouch.verified"
/* When each tablespace's link and directory were created, as of the last check
 * that found nothing missing. */
#define VOUCH_PG_BIRTHS "vouch.tablespaces"
/* The files in pg_twophase at the last check or stop. Nothing else shows that a
 * transaction was prepared before the redo point. */
#define VOUCH_PG_PREPARED "vouch.prepared"
enum { VOUCH_PG_PREPARED_SIZE = 2048 };

/* Adds the files that pg_twophase has now to VOUCH_PG_PREPARED. */
void vouch__pg_prepared_add(const struct vouch_config *config);
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(data_check) vouch__pg_data_check;
/* Creates the missing locations of a stopped server's tablespaces, if they held
 * only temporary files. Returns false unless that is shown. */
int vouch__pg_locations_prepare(const struct vouch_config *config,
				struct vouch_deadline deadline);

#endif
