/* SPDX-License-Identifier: LGPL-2.1-or-later */
#ifndef VOUCH_PG_STUCK_H
#define VOUCH_PG_STUCK_H

/* The statements that are old, and wait for a write to the log. PostgreSQL 17
 * changed the capitals of these names. */
#define VOUCH_PG_FROM_LOG_WAITERS                                              \
	" FROM pg_stat_get_activity(NULL) WHERE lower(wait_event) IN"          \
	" ('walwrite', 'walsync', 'walinitwrite', 'walinitsync')"              \
	" AND state_change < clock_timestamp() - interval '10 s'"

#endif
