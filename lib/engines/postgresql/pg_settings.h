/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The settings that are pinned on the postmaster's command line, where neither
 * a reload nor ALTER SYSTEM can weaken them. One list is the command line, the
 * managed include file and what the monitor compares with.
 */
#ifndef VOUCH_PG_SETTINGS_H
#define VOUCH_PG_SETTINGS_H

#include <stddef.h>
#include <stdio.h>
#include "common/config.h"

enum { VOUCH_PG_SETTINGS_MAX = 32 };

struct vouch_pg_setting {
	const char *name;
	char *value;
	char *file_value; /* in the include file; NULL: the same */
	int any_value; /* compare only where it comes from */
	/* Says where files are, or which life this is: not for the include file. */
	int only_start;
	int is_own; /* the value is the administrator's (pg_own_settings.h) */
};

struct vouch_pg_settings {
	size_t count;
	struct vouch_pg_setting list[VOUCH_PG_SETTINGS_MAX];
};

/* Values of every pinned setting. incarnation NULL: for a comparison with a
 * running server. Release in any case. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_make(const struct vouch_config *config,
			const char *incarnation,
			struct vouch_pg_settings *settings,
			struct vouch_error *error);
void vouch__pg_settings_release(struct vouch_pg_settings *settings);
/* The text of the include file; free() it. NULL when out of memory. */
VOUCH_MUST_CHECK char *
vouch__pg_settings_file(const struct vouch_pg_settings *settings);
/* "-c 'NAME=VALUE' ...", as one shell reads it; free() it. */
VOUCH_MUST_CHECK char *
vouch__pg_settings_options(const struct vouch_pg_settings *settings);
/* For a start: new names are drawn for the members that acknowledge (pg_names.h), but
 * for those whose agent knows only the member's own name: plain[i] of member i. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_draw(const struct vouch_config *config, const uint8_t *plain,
			struct vouch_pg_settings *settings,
			struct vouch_error *error);
/* For a start by another agent, which may look for this node's name in
 * primary_conninfo: there the members acknowledge under their own names. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_name(const struct vouch_config *config,
			struct vouch_pg_settings *settings,
			struct vouch_error *error);

/* For a start of a standby that may stream from another one (pg_relay.h): only the
 * service file keeps it from standbys then, unless its name there ends like this. */
#define VOUCH_PG_ONLY_PRIMARIES " target_session_attrs='read-write'"
#define VOUCH_PG_RELAYED "/relayed"
void vouch__pg_settings_relay(struct vouch_pg_settings *settings);

/* For a start of a standby whose agent sealed its log before (pg_sealed.c). */
#define VOUCH_PG_SEAL "vouch.seal"
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_seal(struct vouch_pg_settings *settings, const char *seal,
			struct vouch_error *error);

/* For a start of a server that refuses reads (pg_closed.h). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_close(struct vouch_pg_settings *settings,
			 struct vouch_error *error);

/* Pure renderers; each returns a text to free(), NULL when out of memory. */

/* ANY k ("n2", "n3"), FIRST likewise, or nothing for k = 0; long names are cut as in
 * pg_names.h. */
VOUCH_MUST_CHECK char *vouch__pg_sync_names(const struct vouch_config *config);
/* key='value' pairs that find the writable server among the other members, for a
 * server that is started by hand: it is no member, and acknowledges for none. */
VOUCH_MUST_CHECK char *vouch__pg_conninfo(const struct vouch_config *config);
/* The same by way of the service file, which is read at every attempt to connect:
 * the primary, and this node's name there, can change while the server runs. */
#define VOUCH_PG_SERVICE_FILE "vouch.service"
VOUCH_MUST_CHECK char *
vouch__pg_conninfo_by_service(const struct vouch_config *config);
/* The service file's text: that member, and the name under which this node's standby
 * acknowledges there. NULL: without any member, as this node's log was not compared
 * with another one's. */
#define VOUCH_PG_NOBODY "/no-primary-has-this-log"
VOUCH_MUST_CHECK char *
vouch__pg_service_file(const struct vouch_config *config,
		       const struct vouch_member *primary, const char *name);
/* Its lines about how a connection is let in and verified: each new one goes by what
 * they say then. The second: is it one of these? */
void vouch__pg_service_put_access(const struct vouch_config *config, FILE *out);
int vouch__pg_service_is_access(const char *line);
/* An array literal of those texts, for a text[] parameter; NULL is null. */
VOUCH_MUST_CHECK char *vouch__pg_array(const char *const *texts, size_t count);

#endif
