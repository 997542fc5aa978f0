/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The service is the systemd unit with which the distribution would run this
 * server, such as postgresql@15-main. vouch never starts a managed server
 * through it: a queued start job could outlive the agent (P6-A1). The server is
 * vouch's own child, in a scope that has the service's settings.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_SERVICE_SERVICE_H
#define VOUCH_ENGINES_POSTGRESQL_SERVICE_SERVICE_H

#include "common/config.h"

/* --- Finding the service (pg_service_find.c) --- */

/* A service's name has no ".service". `root` is "" outside of tests. */

/* Returns false if no service runs this data directory. */
int vouch__pg_service_find(const char *root, const struct vouch_config *config,
			   char service[VOUCH_NAME_SIZE]);
/* Returns true for one of Debian's clusters, and writes its name: "15-main". */
int vouch__pg_debian_cluster(const struct vouch_config *config,
			     char cluster[VOUCH_NAME_SIZE]);
/* Finds the service that starts this data directory at boot, or writes "". */
void vouch__pg_boot_service(const char *root, const char *pgdata,
			    char service[VOUCH_NAME_SIZE]);

/* --- The server's environment (pg_environment.c) --- */

/* The variables in the format of envz_add(3); free() the text. The values are
 * secrets. */
struct vouch_environment {
	char *text;
	size_t size;
};

/* Adds "NAME=value". */
void vouch__environment_put(struct vouch_environment *environment,
			    const char *variable);
/* Adds the variables of a file in the format of systemd's EnvironmentFile=.
 * Returns false if the file cannot be read. */
int vouch__environment_file_add(struct vouch_environment *environment,
				const char *path);
/* Adds Debian's file "environment". Call this as the database's user. */
void vouch__pg_environment_debian_add(const struct vouch_config *config,
				      struct vouch_environment *environment);
/* Removes the variables that would alter the connection to the primary. */
void vouch__pg_environment_confine(const struct vouch_config *config,
				   struct vouch_environment *environment);

/* --- The server's scope (pg_scope.c) --- */

/* Adds the variables that the administrator has configured for the server. */
void vouch__pg_environment_read(const struct vouch_config *config,
				struct vouch_environment *environment);

/* Is root's part of that. A `server` other than 0 also gets its scope and the
 * service's limits. */
void vouch__pg_service_apply(const struct vouch_config *config, pid_t server,
			     struct vouch_environment *environment);

/* Both are a `prepare` of struct vouch_program. The first enters a new scope,
 * and takes the service's limits and environment. The second takes only the
 * environment. Neither fails because of systemd. */
const char *const *vouch__pg_server_prepare(const struct vouch_config *config,
					    const char *const *environment);
const char *const *vouch__pg_shell_prepare(const struct vouch_config *config,
					   const char *const *environment);

/* Returns UNKNOWN without systemd, or without a running server. */
enum vouch_answer vouch__pg_is_in_scope(const struct vouch_config *config);

/* --- Drop-ins for the service (pg_drop_ins.c) --- */

/* If the server runs in its scope, makes the service refuse to start, stop and
 * restart until the next boot. A failure is only logged. */
void vouch__pg_service_lock(const struct vouch_config *config);
void vouch__pg_service_lock_write(const struct vouch_config *config);
int vouch__pg_service_is_locked(const struct vouch_config *config);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_service_unlock(const struct vouch_config *config,
			 struct vouch_error *error);

/* After a major upgrade or its revert: gives the data directory of `to` a
 * service, with the drop-ins of the service of `from`. Call this as root. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_service_move(const char *root, const struct vouch_config *from,
		       const struct vouch_config *to,
		       struct vouch_error *error);

#endif
