/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What `vouch leave` does with PostgreSQL. Call all of it as the database's
 * user. Each actor succeeds where its work is done already. */
#ifndef VOUCH_PG_LEAVE_H
#define VOUCH_PG_LEAVE_H

#include "engines/engine.h"

/* Would the server, started by its own files alone, be where clients find it
 * now? The error says what to write into them. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_check(const struct vouch_config *config,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Removes vouch's files from the data directory. The standby's flag stays. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_directory(const struct vouch_config *config,
			  struct vouch_error *error);
/* Removes that flag: from now on each start is a primary's. The caller has made
 * sure that no other node is one, or can become one (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_standby(const struct vouch_config *config,
			struct vouch_error *error);
/* On the running primary: drops vouch's schema and slots, and the roles that
 * vouch setup made. `is_alone`: commits no longer wait for standbys if none is
 * connected.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_database(const struct vouch_config *config, int is_alone,
			 struct vouch_deadline deadline, vouch_tell *tell,
			 struct vouch_error *error);
/* Takes vouch setup's lines out of pg_hba.conf. Its settings stay, without
 * their marks: clients may rely on them. `starts`: Debian may start the server
 * again. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_leave_settings(const struct vouch_config *config, int starts,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

#endif
