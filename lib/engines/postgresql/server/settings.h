/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares the settings that vouch pins, and how they relate to
 * those of the administrator. */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVER_SETTINGS_H
#define VOUCH_ENGINES_POSTGRESQL_SERVER_SETTINGS_H

#include "common/config.h"
#include "engines/postgresql/datadir/datadir.h"

/*
 * The settings that are pinned on the postmaster's command line, where neither
 * a reload nor ALTER SYSTEM can weaken them. One list is the command line, the
 * managed include file and what the monitor compares with.
 */

enum { VOUCH_PG_SETTINGS_MAX = 40 };

struct vouch_pg_setting {
	const char *name;
	char *value;
	char *file_value; /* in the include file; NULL: the same */
	int any_value;	  /* compare only where it comes from */
	/* It names a path or the incarnation, and stays out of the include
	 * file. */
	int only_start;
	int is_own; /* the value is the administrator's */
};

struct vouch_pg_settings {
	size_t count;
	struct vouch_pg_setting list[VOUCH_PG_SETTINGS_MAX];
};

/* Fills in every pinned setting. `incarnation` is NULL for a comparison with
 * a running server. Release the settings in any case. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_settings_make(
	const struct vouch_config *config, const char *incarnation,
	struct vouch_pg_settings *settings, struct vouch_error *error);
void vouch__pg_settings_release(struct vouch_pg_settings *settings);
/* Declares settings that are released at the end of the block. */
#define VOUCH_PG_SETTINGS(name)                                                \
	struct vouch_pg_settings name __attribute__((                          \
		cleanup(vouch__pg_settings_release))) = { .count = 0 }
/* The text of the include file; free() it. NULL when out of memory. */
VOUCH_MUST_CHECK char *
vouch__pg_settings_file(const struct vouch_pg_settings *settings);
/* "-c 'NAME=VALUE' ...", as one shell reads it; free() it. */
VOUCH_MUST_CHECK char *
vouch__pg_settings_options(const struct vouch_pg_settings *settings);
/* For a start, draws new standby names for the members that acknowledge. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_draw(const struct vouch_config *config,
			struct vouch_pg_settings *settings,
			struct vouch_error *error);
/* For a start by another agent, which may look for this node's name in
 * primary_conninfo: there the members acknowledge under their own names. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_name(const struct vouch_config *config,
			struct vouch_pg_settings *settings,
			struct vouch_error *error);

/* clang-format off */
/* Wherever a standby name is set, the standby is restricted to primaries,
 * unless the name has the suffix VOUCH_PG_RELAYED. */
#define VOUCH_PG_ONLY_PRIMARIES " target_session_attrs='read-write'"
#define VOUCH_PG_RELAYED "/relayed"

/* For a start of a standby whose agent has sealed its WAL. */
#define VOUCH_PG_SEAL "vouch.seal"
/* Each start gives the server this setting, which release 0.4.0 does not
 * (promotion/schema.h). */
#define VOUCH_PG_KNOWS_SCHEMA "vouch.knows_schema"
/* clang-format on */

/* Adds a setting that is only for this start. The value is copied. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_add(struct vouch_pg_settings *settings, const char *name,
		       const char *value, struct vouch_error *error);

/* For a start of a server that refuses reads. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_settings_close(struct vouch_pg_settings *settings,
			 struct vouch_error *error);

/* Pure renderers; each returns a text to free(), NULL when out of memory. */

/* Returns ANY k ("n2", "n3"), the same with FIRST, or "" for k = 0. Long
 * names are shortened to their stems. */
VOUCH_MUST_CHECK char *vouch__pg_sync_names(const struct vouch_config *config);
/* The same with the standby names of a running server, which has that list and
 * that suffix. */
VOUCH_MUST_CHECK char *
vouch__pg_sync_names_keep(const struct vouch_config *config, const char *list,
			  const char *suffix);
/* key='value' pairs that find the writable server among the other members, for
 * a server that is started by hand: it is no member, and acknowledges for none.
 */
VOUCH_MUST_CHECK char *vouch__pg_conninfo(const struct vouch_config *config);
/* The same by way of the service file, which is read at every attempt to
 * connect: the primary, and this node's name there, can change while the server
 * runs. */
#define VOUCH_PG_SERVICE_FILE "vouch.service"
VOUCH_MUST_CHECK char *
vouch__pg_conninfo_by_service(const struct vouch_config *config);
/* Returns the text of the service file: that member, and the name under
 * which this node's standby acknowledges there. `primary` is NULL while this
 * node's WAL was not compared with any member's. */
#define VOUCH_PG_NOBODY "/no-primary-has-this-log"
VOUCH_MUST_CHECK char *
vouch__pg_service_file(const struct vouch_config *config,
		       const struct vouch_member *primary, const char *name);
/* The first function writes the lines on login and TLS, which each new
 * connection reads again. The second returns true for such a line. */
void vouch__pg_service_put_access(const struct vouch_config *config, FILE *out);
int vouch__pg_service_is_access(const char *line);
/* An array literal of those texts, for a text[] parameter; NULL is null. */
VOUCH_MUST_CHECK char *vouch__pg_array(const char *const *texts, size_t count);
/* Such arrays of the members' names, and of the stems of their standby names.
 */
VOUCH_MUST_CHECK char *
vouch__pg_member_names(const struct vouch_config *config);
VOUCH_MUST_CHECK char *
vouch__pg_member_stems(const struct vouch_config *config);

/*
 * The administrator's own values of settings that vouch pins. Such a value wins
 * wherever no proof depends on vouch's value. It is still pinned, so a change
 * in the configuration files takes effect at the next start.
 */

/* Returns true if postgresql.conf, a file that it includes, or
 * postgresql.auto.conf sets the setting, and copies the last value. Unlike
 * "postgres -C", this distinguishes a chosen value from the default, and it
 * ignores vouch.conf. */
int vouch__pg_own_value(const struct vouch_config *config, const char *name,
			char value[VOUCH_NAME_SIZE]);
/* The same for a text, which is empty if no file sets it. Returns false if the
 * text does not fit, or the files could not be parsed. */
int vouch__pg_own_text(const struct vouch_config *config, const char *name,
		       char *text, size_t size);
/* Returns true if this value wins over vouch's. With NULL: if any value can. */
int vouch__pg_own_value_wins(const char *name, const char *value);
/* Replaces vouch's values by the administrator's where those win. */
void vouch__pg_settings_keep_own(const struct vouch_config *config,
				 struct vouch_pg_settings *settings);

/*
 * A standby must not have max_connections and four other settings lower than
 * its WAL requires, and needs room for its slots. Every server is started as
 * a standby. So a lower configured value would keep all of them down,
 * including the former primary.
 */

/* Reads the configured value of a setting. The server's program reads the
 * configuration as the server would, and starts nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_configured_ask(const struct vouch_config *config, const char *name,
			 struct vouch_deadline deadline,
			 char value[VOUCH_PATH_SIZE],
			 struct vouch_error *error);

/* The same for a text of any length, which must fit completely. Returns
 * false if it could not be read. */
int vouch__pg_configured_text(const struct vouch_config *config,
			      const char *name, struct vouch_deadline deadline,
			      char *text, size_t size);

enum { VOUCH_PG_SHORTAGES = VOUCH_PG_REQUIRED + 1 };

struct vouch_pg_shortage {
	const char *name;
	uint32_t configured;
	uint32_t required;
};

/* Lists the settings that are configured lower than the replayed WAL
 * requires, and max_replication_slots if that leaves no slot for a member.
 * Returns their number. A setting that cannot be read is left for PostgreSQL
 * to report. */
size_t
vouch__pg_shortages_find(const struct vouch_config *config,
			 struct vouch_deadline deadline,
			 struct vouch_pg_shortage list[VOUCH_PG_SHORTAGES]);
/* For a start, puts each shortage on the command line with the required
 * value, and reports that to syslog. Returns how many this call has raised. */
size_t vouch__pg_settings_raise(const struct vouch_config *config,
				struct vouch_deadline deadline,
				struct vouch_pg_settings *settings);

/* Checks that this node's server could be restarted with its present files.
 * Call it as the database's user. With VOUCH_E_CONFIG, the error has the
 * fix. `remark` lists the values that a start would use in place of the
 * configured ones, and may be NULL. */
enum vouch_error_code vouch__pg_start_check(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    char remark[VOUCH_TEXT_SIZE],
					    struct vouch_error *error);

/* Checks that this node's server has enough WAL senders for all members.
 * With VOUCH_E_CONFIG, the error names the setting. A setting that cannot be
 * read passes. */
enum vouch_error_code vouch__pg_room_check(const struct vouch_config *config,
					   struct vouch_deadline deadline,
					   uint32_t *needed,
					   struct vouch_error *error);

/*
 * vouch connects to its server through socket_dir, and applications may use
 * other directories in unix_socket_directories. The server gets both. A
 * directory that would prevent its start is left out.
 */

/* Returns the value of unix_socket_directories for a start: socket_dir, and
 * then each configured directory that the server can use. Those that are
 * left out are reported to syslog. free() it; NULL means out of memory. */
VOUCH_MUST_CHECK char *
vouch__pg_sockets_make(const struct vouch_config *config);
/* The same of a value that was configured. */
VOUCH_MUST_CHECK char *vouch__pg_sockets_join(const struct vouch_config *config,
					      const char *configured);
/* Nothing runs in the data directory: the lock files that its last server left
 * beside its sockets, in the directories of that value, are removed. */
void vouch__pg_sockets_clear(const struct vouch_config *config,
			     const char *directories);

/* Returns true if the administrator's files give the setting a value that is
 * not empty. No program is run for this. */
int vouch__pg_is_configured(const struct vouch_config *config,
			    const char *name);

#endif
