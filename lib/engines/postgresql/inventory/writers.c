/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Writers whose commits wait for no standby. */
#include "engines/postgresql/inventory/collectors.h"

enum vouch_error_code vouch__list_writers(struct vouch_collection *collection)
{
	(void)collection;
	return VOUCH_OK;
}
