/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Tests whether this machine reaches other hosts. */
#ifndef VOUCH_COMMON_OS_PING_H
#define VOUCH_COMMON_OS_PING_H

#include "common/config.h"

/* Succeeds at the first address that responds within a second. The list is that
 * of the parameter ping_addresses. HOST must respond to ping(8), and HOST:PORT
 * must accept or refuse a TCP connection. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__ping(const char *addresses,
						   struct vouch_error *error);

#endif
