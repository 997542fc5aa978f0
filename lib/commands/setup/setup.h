/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The commands of this folder put a database under vouch. Each of vouch setup,
 * join and site add is a table of steps (commands/steps.h). No file records how
 * far a command came: a step is due while its result is missing.
 *
 * None of them promotes a server (P6-A3). vouch setup adopts the running
 * primary, and vouch join makes a standby of it. The join that completes the
 * required standbys hands the database over to Pacemaker
 * (cluster/administration.h).
 *
 * They work as the database's user, and borrow root for vouch's own files.
 */
#ifndef VOUCH_COMMANDS_SETUP_SETUP_H
#define VOUCH_COMMANDS_SETUP_SETUP_H

#include "call/call.h"
#include "cluster/administration.h"
#include "commands/impact.h"

/* An option that was not given is NULL. */
struct vouch_setup_options {
	int argument_count;
	char **arguments;
	const char *name, *pgdata, *members, *k;
	const char *password_file, *token_file;
	const char *this_site;
	const char *addresses[VOUCH_CLIENT_KINDS];
	int without_fencing, without_rewind;
	int invite;
	/* The node of vouch member add, which needs only a token. */
	const char *newcomer;
	/* Reads the one line of a file. For the path "-" it reads what the
	 * person enters, and does not show it. */
	enum vouch_error_code (*secret_read)(const char *path,
					     const char *prompt, char *text,
					     size_t size,
					     struct vouch_error *error);
};

/* These three fill the call's configuration themselves. VOUCH_E_STATE and
 * VOUCH_E_BUSY are refusals, unless the call has changed something. */

/* Each argument is PARAMETER=VALUE. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__setup(struct vouch_call *call, const struct vouch_setup_options *options,
	     struct vouch_error *error);
/* The one argument is the primary: NODE, or at a standby site NODE=ADDRESS. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__join(struct vouch_call *call, const struct vouch_setup_options *options,
	    struct vouch_error *error);
/* The first argument is the name of the site, and the others are its nodes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_add(struct vouch_call *call,
		const struct vouch_setup_options *options,
		struct vouch_error *error);

/* Adopts the primary of a configured call, and returns the recorded timeline.
 * That is 0 if the database was adopted already. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__adopt_primary(struct vouch_call *call, uint32_t *timeline,
		     struct vouch_error *error);
/* Adopts it for vouch setup, which has shown and confirmed the impact. */
VOUCH_MUST_CHECK enum vouch_error_code adopt_planned(struct vouch_call *call,
						     struct vouch_error *error);
/* Returns the default k, or the higher number of standbys that the running
 * primary's commits wait for. Refuses a number that the members cannot meet. */
VOUCH_MUST_CHECK enum vouch_error_code
k_inherit(const struct vouch_config *config, int *k, struct vouch_error *error);
/* Refuses a database in which vouch's tables would be published. */
VOUCH_MUST_CHECK enum vouch_error_code
publications_check(const struct vouch_config *config, int may_choose_database,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* --- overridden settings -------------------------------------------------- */

/* vouch setup, join and adopt name these things about a server that vouch's
 * agent has not started yet. Both functions read impact->before. */

/* Names the settings that the agent pins, and what follows from them for slots
 * and synchronous clients. `appended` has the lines that the plan adds to
 * postgresql.conf. */
VOUCH_MUST_CHECK enum vouch_error_code
overrides_name(struct impact *impact, const struct vouch_config *config,
	       const char *appended, struct vouch_error *error);
/* Names what another tool, a restore or the former start has left behind. */
void leftovers_name(struct impact *impact, const struct vouch_config *config);

/* --- the join token ------------------------------------------------------- */

/*
 * vouch setup prints the join token, and vouch join asks for it. It has 100
 * random bits. Two things are derived from it, and neither gives the other
 * away: the password of the role that fetches the invitation, and the key that
 * opens it. So the members' password crosses the network encrypted, with or
 * without TLS, and nobody without the token can give a joining node its
 * parameters (P6-O2).
 */

enum { JOIN_TOKEN_SIZE = 24, JOIN_PASSWORD_SIZE = 65 };

struct join_token {
	char text[JOIN_TOKEN_SIZE]; /* "xxxxx-xxxxx-xxxxx-xxxxx"; "": none */
	uint64_t until_s;
};

/* These return 0 or NULL when they fail. */
int join_token_draw(struct join_token *token);
/* Capitals, blanks and hyphens do not matter. */
int join_token_parse(struct join_token *token, const char *typed);
/* Derives a token from a password, as slowly as PostgreSQL hashes one. */
int join_token_derive(struct join_token *token, const char *password,
		      const char *salt);
int join_token_password(const struct join_token *token,
			char password[JOIN_PASSWORD_SIZE]);
/* AES-256-GCM, in hexadecimal; free() the result. */
char *join_token_encrypt(const struct join_token *token, const char *text);
char *join_token_decrypt(const struct join_token *token,
			 const char *hexadecimal);

/* Random letters and digits, five bits each. */
int secret_draw(char *text, size_t length);

/* Replaces the passfile, as root if only root can modify its directory. With
 * `keeps`, the former file stays beside it. */
VOUCH_MUST_CHECK enum vouch_error_code
passfile_store(const struct vouch_config *config, const char *text, int keeps,
	       struct vouch_error *error);

#endif
