/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef VOUCH_COMMANDS_CONTRACT_MEMBER_ADDRESS_H
#define VOUCH_COMMANDS_CONTRACT_MEMBER_ADDRESS_H

#include "records/context.h"

/* Fails unless the wanted address leads to the listed member of that name, and
 * will do so after a failover too. */
VOUCH_MUST_CHECK enum vouch_error_code
member_address_check(struct vouch_context *context,
		     const struct vouch_member *wanted,
		     struct vouch_deadline deadline, struct vouch_error *error);

#endif
