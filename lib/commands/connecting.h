/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What applications need to find the primary: connection strings, and a
 * configuration for HAProxy. Both list the nodes of both sites. */
#ifndef VOUCH_COMMANDS_CONNECTING_H
#define VOUCH_COMMANDS_CONNECTING_H

#include "call/call.h"
#include "cluster/administration.h"

/* Returns what setup ends with: {"writers": {"libpq", "uri", "jdbc"},
 * "readers", "notes"}, and "address" and "reader_address" for virtual IPs.
 * `addresses` may be NULL. Returns NULL if the record of the other site is
 * unreadable. */
struct json_object *
vouch__connection_strings(const struct vouch_config *config,
			  const struct vouch_site_address *addresses);
void vouch__connection_strings_write(struct json_object *strings, FILE *out);
void vouch__connection_notes_write(struct json_object *strings, FILE *out);

/* The texts are as the user gave them, or NULL. */
struct vouch_connection_options {
	const char *database, *user, *driver, *socket_timeout;
	int is_reader;
};

/* Makes such strings, for all drivers, the result of a configured call. For one
 * driver, the field "string" has the recommended string. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__connection_string(struct vouch_call *call,
			 const struct vouch_connection_options *options,
			 struct vouch_error *error);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__haproxy_write(const struct vouch_config *config, FILE *out,
		     struct vouch_error *error);

#endif
