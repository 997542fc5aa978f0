/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * `vouch password` writes a request to the CIB, one round at a time. Each node
 * carries the request out, and reports that in a private node attribute. The
 * request stays until every member has done so, so a node that was offline
 * finds it at its first probe. A second site copies it from a site notice.
 */
#ifndef VOUCH_COMMANDS_PASSWORD_PASSWORD_H
#define VOUCH_COMMANDS_PASSWORD_PASSWORD_H

#include "call/call.h"
#include "engines/postgresql/client/logins.h"
#include "records/context.h"

/* The name of the record in the CIB, and of the node attribute. */
#define VOUCH_PASSWORD_REQUEST "password"

enum password_phase {
	PASSWORD_STAGED,  /* each node can log in with the new password too */
	PASSWORD_SET,	  /* the passfiles and the role have it */
	PASSWORD_FINISHED /* a password goes once no server needs it */
};

struct password_request {
	uint64_t serial; /* each round has a higher one; 0: there is none */
	uint32_t phase;
	int allows_rewind;
	/* `body` has the secrets, encrypted with a random key. `keys` has that
	 * key, encrypted with each secret that another member may know. */
	char keys[2048], body[VOUCH_NAMED_SIZE];
};

struct password_secrets {
	struct vouch_pg_passwords passwords; /* the new one comes first */
	char pem[VOUCH_PG_PEM_SIZE];	     /* the temporary login, or empty */
};

/* What a node reports of a round. */
enum {
	PASSWORD_DONE = 'd',
	PASSWORD_LEARNT = 'l',	 /* and its passfile had another password */
	PASSWORD_ROLE_SET = 'r', /* and it is the primary */
	PASSWORD_FAILED = 'f',
};

struct password_member {
	int is_online;
	uint64_t serial;
	char result;
	char why[VOUCH_TEXT_SIZE];
};

/* What one node knows. The arrays are in the order of both.members. */
struct password_view {
	struct vouch_context *context;
	struct vouch_config both; /* with the members of a second site */
	struct password_request request;
	struct password_secrets secrets;
	struct vouch_pg_passwords own;
	struct vouch_pg_role_state role;
	int has_server;	  /* which has shown `role` */
	uint32_t primary; /* in Pacemaker, or VOUCH_NODES_MAX */
	struct password_member members[VOUCH_NODES_MAX];
	struct vouch_error error;
};

/* --- password_request.c --------------------------------------------------- */

struct vouch_deadline password_soon(void);
/* Reads everything but the secrets. */
VOUCH_MUST_CHECK enum vouch_error_code
password_view_read(struct password_view *it);
/* Reads only the request, the members and the primary. */
VOUCH_MUST_CHECK enum vouch_error_code
password_cluster_read(struct password_view *it);
/* Is vouch__pg_password_check() for both.members[member]. */
enum vouch_error_code password_login(const struct password_view *it,
				     uint32_t member, struct vouch_error *why);
/* Returns false if this node cannot decrypt the request. */
int password_secrets_decrypt(struct password_view *it);
VOUCH_MUST_CHECK enum vouch_error_code
password_secrets_encrypt(struct password_view *it);
/* These read and write the CIB. A request without a serial is removed. */
VOUCH_MUST_CHECK enum vouch_error_code
password_request_load(struct vouch_context *context,
		      struct password_request *request,
		      struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
password_request_store(struct vouch_context *context,
		       const struct password_request *request,
		       struct vouch_error *error);
/* The node keeps the last request that it has carried out. The text is NULL if
 * there is none; free() it. */
VOUCH_MUST_CHECK enum vouch_error_code
password_last_write(struct password_view *it);
char *password_last_text(const struct vouch_config *config);
uint64_t password_last_serial(const struct vouch_config *config);
/* Copies the request behind that member's site notice to this site's CIB. */
VOUCH_MUST_CHECK enum vouch_error_code
password_request_fetch(struct vouch_context *context,
		       const struct vouch_member *member,
		       struct vouch_error *error);

/* --- password_node.c ------------------------------------------------------ */

/* Carries out the request on this node, and removes what is needed no more. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__password_tend(struct vouch_context *context, struct vouch_error *error);
/* Does the same, and also carries out the next rounds of a running command. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__password_serve(struct vouch_context *context, struct vouch_error *error);

/* --- password_command.c --------------------------------------------------- */

/* vouch password. `chosen` is NULL if vouch is to generate the password. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__password(struct vouch_call *call, const char *chosen, int without_rewind,
		struct vouch_error *error);

#endif
