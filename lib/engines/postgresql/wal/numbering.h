/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * PostgreSQL gives a new timeline the first number that has no history file,
 * and the agent's servers get no history files from the archive. So vouch skips
 * a number by a placeholder: a history file that has no real parent (P6-S2). A
 * placeholder stays, because a standby requests the file of each number up to
 * its primary's timeline.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_WAL_NUMBERING_H
#define VOUCH_ENGINES_POSTGRESQL_WAL_NUMBERING_H

#include "common/config.h"

/* Makes the next promotion of a server on timeline `own` skip all numbers up to
 * `used`, and those that the archive reports in time. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_timeline_reserve(const struct vouch_config *config, uint32_t own,
			   uint32_t used, struct vouch_deadline deadline,
			   uint32_t *next, struct vouch_error *error);
/* Returns true if pg_wal has a history file for that number. */
int vouch__pg_timeline_is_taken(const struct vouch_config *config,
				uint32_t timeline);
/* Replaces the history file of that number. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_placeholder_write(const struct vouch_config *config,
			    uint32_t timeline, struct vouch_error *error);
/* Removes the placeholders that no timeline follows. A starting server would
 * take the last of them for its target timeline. */
void vouch__pg_placeholders_trim(const struct vouch_config *config);
/* Gets the placeholders into the archive, where a missing number would hide all
 * later timelines from a restore. `reader` is a restore_command, or empty. With
 * NULL, this only withdraws refused ones. Returns the last withheld number. */
uint32_t vouch__pg_placeholders_archive(const struct vouch_config *config,
					const char *reader,
					struct vouch_deadline deadline);

/* Copies the history files after timeline `own` from a member whose timeline
 * continues this node's WAL. The standby can then fetch the WAL of those
 * timelines from the archive. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_histories_copy(const struct vouch_config *config,
			 const struct vouch_member *member, uint32_t own,
			 uint32_t timeline, struct vouch_deadline deadline,
			 struct vouch_error *error);

/* Derives the missing history files between `after` and `timeline` from that of
 * `timeline`. A base backup has only the newest one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_histories_rebuild(const struct vouch_config *config, uint32_t after,
			    uint32_t timeline, struct vouch_error *error);

#endif
