/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The real entries that a test's own engine needs beside its mocks. They find
 * no server and no data directory, unless the test wraps them. */
#ifndef VOUCH_UNIT_ENGINE_FIXTURE_H
#define VOUCH_UNIT_ENGINE_FIXTURE_H

#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"
#include "engines/postgresql/wal/numbering.h"
#include "engines/postgresql/wal/wal.h"

#define ENGINE_REAL_ENTRIES                                                    \
	.follow = vouch__pg_follow, .follows = vouch__pg_follows,              \
	.heard = vouch__pg_heard, .is_relayed = vouch__pg_is_relayed,          \
	.may_relay = vouch__pg_may_relay, .is_delayed = vouch__pg_is_delayed,  \
	.histories_copy = vouch__pg_histories_copy,                            \
	.same_log = vouch__pg_same_log,                                        \
	.wal_checksum = vouch__pg_wal_checksum,                                \
	.refusal_observe = vouch__pg_refusal_observe,                          \
	.is_reported = vouch__pg_is_reported,                                  \
	.rejects_queries = vouch__pg_rejects_queries,                          \
	.is_configured = vouch__pg_is_configured

#endif
