/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The files that the configuration names, and the data directory's layout. */
#include "engines/postgresql/inventory/collectors.h"

enum vouch_error_code vouch__list_files(struct vouch_collection *collection)
{
	(void)collection;
	return VOUCH_OK;
}
