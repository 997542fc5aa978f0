/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares what this node needs to log in to the other members,
 * and how a refused login is explained. */
#ifndef VOUCH_ENGINES_POSTGRESQL_CLIENT_CREDENTIALS_H
#define VOUCH_ENGINES_POSTGRESQL_CLIENT_CREDENTIALS_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"

/*
 * To log in to the other members, this node needs a password file, a
 * certificate with its key, or a trusted CA. If a member refuses the login,
 * the error gets advice for people. No decision reads that advice.
 */

/* How a connection failed, in addition to the message. */
struct vouch_pg_refusal {
	char state[VOUCH_PG_STATE_SIZE]; /* the server's SQLSTATE, or empty */
	int password_missing; /* the server wanted one, and there was none */
	int lacks_tls;	      /* the server runs with ssl = off */
	int not_taken;	      /* nothing there took the connection in time */
	int was_accepted;     /* something there did */
};

/* Appends the cause and the fix to the error's text. */
void vouch__pg_refusal_explain(const struct vouch_config *config,
			       const struct vouch_member *member,
			       const struct vouch_pg_refusal *refusal,
			       struct vouch_deadline deadline,
			       struct vouch_error *error);

/* Checks that this node has the credentials for the other members, and that
 * they stay valid for `days`. Call it as the database's user. Unless `days`
 * is 0, it also checks the certificate of this node's server. */
VOUCH_PG_IMPLEMENTS(access_check) vouch__pg_access_check;

/* Finds out why that member's running server refuses a connection. */
VOUCH_PG_IMPLEMENTS(refusal_observe) vouch__pg_refusal_observe;
VOUCH_PG_IMPLEMENTS(seems_locked) vouch__pg_seems_locked;

VOUCH_PG_IMPLEMENTS(listens) vouch__pg_listens;

/*
 * What all connections between members have in common about TLS and passwords:
 * probes, the standbys' receivers, pg_rewind and pg_basebackup verify the
 * server in the same way, and none of them sends a password in clear text to a
 * server that was not verified, where their libpq can refuse to (16 and later).
 */

enum {
	VOUCH_PG_TLS_PAIRS = 6,
	VOUCH_PG_TLS_FILES = 4,
	/* What they take in a connection string, with every letter escaped. */
	VOUCH_PG_TLS_ROOM = 3 * 2 * VOUCH_TLS_PATH_SIZE + 128,
};

struct vouch_pg_tls {
	int count;
	const char *keys[VOUCH_PG_TLS_PAIRS];
	const char
		*values[VOUCH_PG_TLS_PAIRS]; /* the configuration's, or below */
	char files[VOUCH_PG_TLS_FILES][VOUCH_TLS_PATH_SIZE];
};

/* Fills in the options for a connection of this process. If HOME is still
 * root's, libpq's default files are taken from the home of the database's
 * user, as for its servers. */
void vouch__pg_tls_own(const struct vouch_config *config,
		       struct vouch_pg_tls *tls);
/* For PostgreSQL's programs, which may have a libpq of their own: */
/* " key='value'" for each, as a connection string goes on; */
void vouch__pg_tls_put(const struct vouch_config *config, FILE *out);
/* the same behind a text in a buffer that has VOUCH_PG_TLS_ROOM left. With less
 * room the text becomes one that no libpq takes: nothing connects without them;
 */
void vouch__pg_tls_append(const struct vouch_config *config, char *text,
			  size_t size);
/* "key=value" and a new line for each, as a service file has them. */
void vouch__pg_tls_put_lines(const struct vouch_config *config, FILE *out);

/* Returns true if connections verify the server's certificate. */
int vouch__pg_tls_verifies(const struct vouch_config *config);

/*
 * libpq reports that a certificate could not be verified, but not why. So
 * these functions use the OpenSSL that libpq has loaded. With another TLS
 * library they find nothing, and block nothing.
 */

/* Returns the whole days until the last certificate in a PEM file expires,
 * because a CA file keeps old certificates beside new ones. The result is
 * negative after that, and VOUCH_PG_DAYS_UNKNOWN if it cannot be determined. */
enum { VOUCH_PG_DAYS_UNKNOWN = INT_MAX };
int vouch__pg_certificate_days(const char *path);

/* The same of the certificate that a member's server shows. */
int vouch__pg_certificate_days_of(const struct vouch_member *member,
				  struct vouch_deadline deadline);

/* Writes why that member's certificate is not accepted, with the fix, or ""
 * if that is unknown. It uses a connection of its own, which is closed
 * before even a user name is sent. */
void vouch__pg_certificate_explain(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline, char *why,
				   size_t size);

/*
 * The password file is read as libpq reads it: the first matching line
 * HOST:PORT:DATABASE:ROLE:PASSWORD counts. Within a field, ':' and '\' need
 * a backslash before them. Without it, libpq silently reads another
 * password.
 */

/* The beginning of the line for a member, up to its password. */
enum { VOUCH_PG_PASSLINE_SIZE = 2 * VOUCH_HOST_SIZE + VOUCH_NAME_SIZE + 64 };
void vouch__pg_passline(const struct vouch_config *config,
			const struct vouch_member *member,
			char text[VOUCH_PG_PASSLINE_SIZE]);

/* Checks that the file has a complete password for each other member. The
 * caller has made sure that libpq uses the file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_passfile_check(const struct vouch_config *config,
			 struct vouch_error *error);
/* The password that libpq would take from this text of a passfile for the
 * members' role; free() it. Returns NULL if there is none. */
char *vouch__pg_passfile_password(const struct vouch_config *config,
				  const char *text);
/* After a server refused the password, returns what libpq may have misread
 * in it, or NULL. */
const char *vouch__pg_passfile_misread(const struct vouch_config *config,
				       const struct vouch_member *member);

/* Is vouch__libpq_await() for the child that serves this configuration. */
enum vouch_error_code vouch__pg_library_await(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_error *error);

#endif
