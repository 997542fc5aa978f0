/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A server without the server module is not promoted (rule 695), unless
 * server_module=off is set. Up to release 0.4.0 the module was off by default,
 * so an upgraded node requires it only once every member has loaded it. A node
 * that has never run an earlier release requires it from its first start.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_MODULE_REQUIREMENT_H
#define VOUCH_RECORDS_AUTHORITY_MODULE_REQUIREMENT_H

#include "storage/state_file.h"

/* An unreadable record counts, because only its existence matters. */
static inline int vouch__module_is_required(const struct vouch_config *config)
{
	return config->loads_module &&
	       vouch__state_is_there(config, VOUCH_FILE_MODULE_REQUIRED) !=
		       VOUCH_NO;
}

#endif
