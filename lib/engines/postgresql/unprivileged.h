/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These entries of the engine's table parse what the database's user can write.
 * If the caller can regain root, each runs in a child that has dropped root for
 * good. The caller gets only the outputs, with their texts and counts bounded.
 * An entry that needs root, or returns a pointer, cannot be listed here.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_H
#define VOUCH_ENGINES_POSTGRESQL_UNPRIVILEGED_H

#include "engines/engine.h"

/* Each level includes those before it. The first is the default. */
enum vouch_separation {
	VOUCH_SEPARATE_CATALOGS,
	VOUCH_SEPARATE_WAL,
	VOUCH_SEPARATE_QUERIES,
};
void vouch__separation_set(enum vouch_separation level);

/* A row has the level, the result, the entry, and the number and the types of
 * its parameters after the configuration. */
// clang-format off
#define VOUCH_PG_UNPRIVILEGED(X) \
	X(CATALOGS, CODE, unopened_observe, 3, DEADLINE, OUT(pg_unopened), OUT(error)) \
	X(WAL, CODE, tail_observe, 4, uint32_t, uint64_t, OUT(tail), OUT(error)) \
	X(WAL, CODE, record_observe, 4, uint32_t, uint64_t, OUT(tail), OUT(error)) \
	X(WAL, ANSWER, breaks_off, 3, uint32_t, uint64_t, uint64_t) \
	X(WAL, ANSWER, has_part, 3, uint32_t, uint64_t, uint64_t) \
	X(WAL, CODE, whole_observe, 5, uint32_t, uint64_t, uint32_t *, uint64_t *, OUT(error)) \
	X(WAL, CODE, directory_observe, 2, OUT(directory), OUT(error)) \
	X(WAL, CODE, directory_glance, 3, uint64_t, OUT(directory), OUT(error)) \
	X(WAL, CODE, wal_checksum, 4, IN(stretch), uint64_t *, uint32_t *, OUT(error)) \
	X(WAL, FAULT, lacks, 3, DEADLINE, int, OUT(lack)) \
	X(WAL, CODE, backlog_process, 2, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, local_observe, 3, DEADLINE, OUT(local), OUT(error)) \
	X(QUERIES, CODE, pins_observe, 3, DEADLINE, OUT(local), OUT(error)) \
	X(QUERIES, FLAG, listens, 3, IN(member), DEADLINE, DEADLINE) \
	X(QUERIES, CODE, probe, 4, IN(member), DEADLINE, OUT(probe), OUT(error)) \
	X(QUERIES, CODE, records_observe, 3, DEADLINE, OUT(log_record), OUT(error)) \
	X(QUERIES, CODE, run_observe, 4, IN(member), DEADLINE, OUT(run), OUT(error)) \
	X(QUERIES, CODE, times_observe, 4, IN(member), DEADLINE, OUT(server_times), OUT(error)) \
	X(QUERIES, CODE, text_order_observe, 4, IN(member), DEADLINE, OUT(text_order), OUT(error)) \
	X(QUERIES, REFUSAL, refusal_observe, 2, IN(member), DEADLINE) \
	X(QUERIES, ANSWER, same_log, 4, IN(member), IN(stretch), DEADLINE, OUT(error)) \
	X(QUERIES, CODE, admit, 4, IN(stream), DEADLINE, char *, OUT(error)) \
	X(QUERIES, CODE, contract_disown, 4, uint64_t, IN(terms), DEADLINE, OUT(error)) \
	X(QUERIES, NONE, rights_renew, 1, DEADLINE) \
	X(QUERIES, FLAG, feedback_find, 2, DEADLINE, uint32_t *) \
	X(QUERIES, CODE, feedback_clear, 2, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, wal_bound, 4, uint32_t, int, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, follow, 4, const char *, DEADLINE, vouch_tell *, OUT(error)) \
	X(QUERIES, CODE, relay_follow, 4, IN(member), IN(member), DEADLINE, OUT(error)) \
	X(QUERIES, CODE, disconnect, 3, int, DEADLINE, OUT(error)) \
	X(QUERIES, ANSWER, heard, 3, IN(member), DEADLINE, OUT(error)) \
	X(QUERIES, ANSWER, hears, 4, IN(member), const char *, DEADLINE, OUT(error)) \
	X(QUERIES, ANSWER, receives, 3, IN(member), DEADLINE, OUT(error)) \
	X(QUERIES, ANSWER, draws_names, 3, IN(member), DEADLINE, OUT(error)) \
	X(QUERIES, FLAG, is_delayed, 1, DEADLINE) \
	X(QUERIES, CODE, delay_return, 2, DEADLINE, OUT(error)) \
	X(QUERIES, NONE, slots_prepare, 1, DEADLINE) \
	X(QUERIES, CODE, histories_copy, 5, IN(member), uint32_t, uint32_t, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, clients_refuse, 2, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, clients_admit, 2, DEADLINE, OUT(error)) \
	X(QUERIES, CODE, module_observe, 4, IN(member), DEADLINE, OUT(module_state), OUT(error)) \
	X(QUERIES, CODE, reads_release, 2, DEADLINE, OUT(error))
// clang-format on

#define VOUCH_PG_DECLARE(level, result, name, ...)                             \
	__typeof__(*((struct vouch_engine *)0)                                 \
			    ->name) vouch__unprivileged_##name;
VOUCH_PG_UNPRIVILEGED(VOUCH_PG_DECLARE)

#endif
