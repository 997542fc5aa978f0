/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Other programs that start, stop or promote this server. */
#include "engines/postgresql/inventory/collectors.h"

enum vouch_error_code vouch__list_managers(struct vouch_collection *collection)
{
	(void)collection;
	return VOUCH_OK;
}
