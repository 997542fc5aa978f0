/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The syntax of each driver's connection string, and what the driver needs in
 * addition to detect a dead primary. */
#ifndef VOUCH_COMMANDS_DRIVERS_H
#define VOUCH_COMMANDS_DRIVERS_H

#include "common/config.h"
#include "common/json.h"

enum vouch_driver {
	VOUCH_DRIVER_LIBPQ,
	VOUCH_DRIVER_URI,
	VOUCH_DRIVER_JDBC,
	VOUCH_DRIVER_PGX,
	VOUCH_DRIVER_ASYNCPG,
	VOUCH_DRIVER_NODE,
	VOUCH_DRIVER_NPGSQL,
	VOUCH_DRIVERS
};

struct vouch_client_target {
	const struct vouch_member *hosts;
	uint32_t count;
	const char *database, *user, *sslmode; /* the last two may be NULL */
	int is_reader;
	uint32_t socket_timeout_s; /* 0: statements are not limited */
	int allows_blocked_writes; /* libpq gets no tcp_user_timeout */
};

const char *vouch__driver_name(enum vouch_driver driver);

/* Returns why the driver has no string for the target, with advice, or NULL. */
const char *vouch__driver_obstacle(enum vouch_driver driver,
				   const struct vouch_client_target *to);

/* The caller frees the string. Returns NULL if memory is exhausted. */
char *vouch__driver_string(enum vouch_driver driver,
			   const struct vouch_client_target *to);

/* Appends what the user of the driver must know to a JSON array. */
void vouch__driver_notes_add(enum vouch_driver driver,
			     const struct vouch_client_target *to,
			     struct json_object *notes);
__attribute__((format(printf, 2, 3))) void
vouch__client_note_add(struct json_object *notes, const char *format, ...);

/* Writes HOST:PORT, with brackets around an IPv6 address. */
void vouch__endpoint_write(const struct vouch_member *host, FILE *out);

#endif
