/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Writers whose commits wait for no standby. */
#include "engines/postgresql/inventory/collectors.h"
#include "engines/postgresql/pg_writers.h"

enum vouch_error_code vouch__list_writers(struct vouch_collection *collection)
{
	enum vouch_error_code code = VOUCH_OK;

	/* The first database lists what all databases share. */
	if (!collection->inventory->is_listed[VOUCH_ITEM_ASYNC_WRITER])
		code = vouch__list_rows(collection, VOUCH_ITEM_ASYNC_WRITER,
					vouch__pg_shared_writers);
	if (code == VOUCH_OK)
		code = vouch__list_rows(collection, VOUCH_ITEM_ASYNC_WRITER,
					vouch__pg_database_writers);
	return code;
}
