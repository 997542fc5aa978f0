/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Finds out whether, and at which addresses, this machine reaches hosts. */
#ifndef VOUCH_COMMON_OS_PING_H
#define VOUCH_COMMON_OS_PING_H

#include "common/config.h"

/* Succeeds at the first address that responds within a second. The list is that
 * of the parameter ping_addresses. HOST must respond to ping(8), and HOST:PORT
 * must accept or refuse a TCP connection. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__ping(const char *addresses,
						   struct vouch_error *error);

/* Adds to a list with commas the host's addresses that other nodes can reach,
 * or with `as_source` those from which this node connects to the host. Returns
 * whether there is also a loopback address, or UNKNOWN for an unknown host. */
enum { VOUCH_IPS_SIZE = 2048 };
enum vouch_answer vouch__addresses_add(const char *host, int as_source,
				       char list[VOUCH_IPS_SIZE]);

#endif
