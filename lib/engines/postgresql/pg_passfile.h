/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The password file, read as libpq reads it: HOST:PORT:DATABASE:ROLE:PASSWORD,
 * the first line that fits. A ':' that belongs to one of them is written \:,
 * and a '\' is \\. What is written otherwise libpq reads as another password,
 * and says nothing.
 */
#ifndef VOUCH_PG_PASSFILE_H
#define VOUCH_PG_PASSFILE_H

#include "common/config.h"

/* The beginning of the line for a member, up to its password. */
enum { VOUCH_PG_PASSLINE_SIZE = 2 * VOUCH_HOST_SIZE + VOUCH_NAME_SIZE + 64 };
void vouch__pg_passline(const struct vouch_config *config,
			const struct vouch_member *member,
			char text[VOUCH_PG_PASSLINE_SIZE]);

/* The file is there, and libpq uses it: does it have a whole password for each
 * other member? */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_passfile_check(const struct vouch_config *config,
			 struct vouch_error *error);
/* The password that libpq would take from this text of a passfile for the
 * members' role; free() it. Returns NULL if there is none. */
char *vouch__pg_passfile_password(const struct vouch_config *config,
				  const char *text);
/* That server refused the password: what libpq may have misread in it. NULL:
 * nothing. */
const char *vouch__pg_passfile_misread(const struct vouch_config *config,
				       const struct vouch_member *member);

#endif
