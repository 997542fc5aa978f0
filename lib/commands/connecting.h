/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What applications need to find the primary: connection strings, and a
 * configuration for HAProxy. Both list the nodes of both sites. */
#ifndef VOUCH_COMMANDS_CONNECTING_H
#define VOUCH_COMMANDS_CONNECTING_H

#include "call/call.h"
#include "cluster/administration.h"

/* Returns {"writers": {"libpq", "uri", "jdbc"}, "readers", "notes"}, and
 * "address" and "reader_address" for virtual IPs. The last three arguments may
 * be NULL. Returns NULL if the record of the other site is unreadable. */
struct json_object *
vouch__connection_strings(const struct vouch_config *config,
			  const struct vouch_site_address *addresses,
			  const char *database, const char *user);
void vouch__connection_strings_write(struct json_object *strings, FILE *out);

/* Makes those strings the result of a configured call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__connection_string(struct vouch_call *call, const char *database,
			 const char *user, struct vouch_error *error);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__haproxy_write(const struct vouch_config *config, FILE *out,
		     struct vouch_error *error);

#endif
