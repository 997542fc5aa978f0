/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A role has one password, and each server has the one of its own replay
 * position. So during `vouch password`, a node keeps further logins in its
 * state directory, and each connection uses the one that the server accepts.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_CLIENT_LOGINS_H
#define VOUCH_ENGINES_POSTGRESQL_CLIENT_LOGINS_H

#include "engines/postgresql/admin/setup.h"

/* Logins 1 to VOUCH_PG_LOGINS_MAX are passfiles, without a gap. Login 0 is a
 * client certificate of the superuser, for servers that accept no password. */
enum { VOUCH_PG_LOGIN_CERTIFICATE = 0, VOUCH_PG_LOGINS_MAX = 8 };
enum { VOUCH_PG_PEM_SIZE = 2048 };
#define VOUCH_PG_PEM_CERTIFICATE "-----BEGIN CERTIFICATE"

/* --- pg_logins.c ---------------------------------------------------------- */

int vouch__pg_login_exists(const struct vouch_config *config, int number);
/* Returns the configuration with that login, or NULL; free() it. */
struct vouch_config *vouch__pg_login_get(const struct vouch_config *config,
					 int number);
/* Stores the text of a login's file. NULL removes the file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_login_put(const struct vouch_config *config, int number,
		    const char *text, struct vouch_error *error);

/* The passfile's password comes first. It is empty if there is none. */
struct vouch_pg_passwords {
	int count;
	char list[VOUCH_PG_LOGINS_MAX + 1][VOUCH_PG_PASSWORD_SIZE];
};
void vouch__pg_passwords_read(const struct vouch_config *config,
			      struct vouch_pg_passwords *passwords);
/* Stores a further password, unless it is one already. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_password_keep(const struct vouch_config *config, const char *password,
			struct vouch_error *error);

/* --- pg_passfile.c -------------------------------------------------------- */

/* Returns a passfile's text with another password for the members; free() it.
 */
char *vouch__pg_passfile_change(const struct vouch_config *config,
				const char *before, const char *password);

/* --- pg_connect.c --------------------------------------------------------- */

/* Succeeds if that server accepts the passfile's password. VOUCH_E_STATE: it
 * accepts only a further password. VOUCH_E_PERMISSION: it accepts none. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_password_check(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_error *error);
/* PostgreSQL's programs try only one login. Returns the configuration with the
 * further login that they need for that server, or NULL; free() it. */
struct vouch_config *vouch__pg_login_choose(const struct vouch_config *config,
					    const struct vouch_member *member);
/* Declares `name` as the configuration to use for that server, or for none. */
#define VOUCH_PG_LOGIN(name, config, member)                                   \
	VOUCH_OWNED(struct vouch_config, name##_chosen) =                      \
		vouch__pg_login_choose(config, member);                        \
	const struct vouch_config *name = name##_chosen ? name##_chosen : config

/* --- admin/pg_role_repair.c ----------------------------------------------- */

/* The members' role on this node's server. */
struct vouch_pg_role_state {
	int is_standby;
	int has_attributes, has_privileges;
	char verifier[VOUCH_TEXT_SIZE];
};
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_role_observe(
	const struct vouch_config *config, struct vouch_deadline deadline,
	struct vouch_pg_role_state *role, struct vouch_error *error);

/* Creates the role if necessary, and sets its password and attributes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_role_repair(const struct vouch_config *config, const char *password,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Makes a key and a self-signed certificate with that common name. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_pem_make(const struct vouch_config *config, const char *name,
		   char pem[VOUCH_PG_PEM_SIZE], struct vouch_error *error);
/* Lets the members log in to this node's server as the superuser, with the
 * certificate in `pem`. An empty text ends that. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_certificate_admit(const struct vouch_config *config, const char *pem,
			    struct vouch_deadline deadline,
			    struct vouch_error *error);
/* Returns true while something of that access is left. */
int vouch__pg_certificate_is_admitted(const struct vouch_config *config);
/* Has the WAL receiver connect again. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_receiver_restart(const struct vouch_config *config,
			   struct vouch_deadline deadline,
			   struct vouch_error *error);

#endif
