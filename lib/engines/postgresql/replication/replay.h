/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby's replay may be held on purpose, by recovery_min_apply_delay or by
 * a pause. That standby keeps data that was deleted by mistake, so vouch
 * releases its replay only for its own promotion, once nothing else is missing
 * (P6-S3). While replay is held, PostgreSQL starts no WAL receiver.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_REPLICATION_REPLAY_H
#define VOUCH_ENGINES_POSTGRESQL_REPLICATION_REPLAY_H

#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"

/* The file in pg_wal that has the last byte that was received, at `l`. */
#define VOUCH_PG_FROM_LAST_SEGMENT                                             \
	" FROM pg_ls_waldir(), pg_control_init(),"                             \
	" pg_lsn_mii(pg_last_wal_receive_lsn(), 1) l,"                         \
	" int8(l - '0/0'::pg_lsn) b WHERE lower(substr(name, 9)) ="            \
	" lpad(to_hex(b >> 32), 8, '0') ||"                                    \
	" lpad(to_hex((b & 4294967295) / bytes_per_wal_segment), 8, '0')"

#define VOUCH_PG_IS_REPLAY_HELD                                                \
	"current_setting('recovery_min_apply_delay') <> '0' OR"                \
	" pg_get_wal_replay_pause_state() <> 'not paused'"

/* --- pg_replay.c --- */

VOUCH_PG_IMPLEMENTS(held_observe) vouch__pg_held_observe;
VOUCH_PG_IMPLEMENTS(replay_release) vouch__pg_replay_release;
VOUCH_PG_IMPLEMENTS(delay_return) vouch__pg_delay_return;
VOUCH_PG_IMPLEMENTS(is_delayed) vouch__pg_is_delayed;

/* NULL means this node. After an error, and on a primary, `delay` is zero. */
void vouch__pg_delay_observe(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline,
			     struct vouch_delay *delay);

/* Terminates the sessions that block this standby's replay, and reports
 * them. It then waits for replay to catch up, for at most a third of the
 * time. It returns VOUCH_OK even if replay is still behind, which the
 * evidence then shows. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_replay_conflict_end(PGconn *connection,
			      struct vouch_deadline deadline,
			      vouch_tell *report, struct vouch_error *error);

/* --- pg_wal_end.c --- */

/* Creates vouch.wal_end() if this is a primary that lacks it. */
void vouch__pg_wal_end_offer(const struct vouch_config *config,
			     PGconn *connection,
			     struct vouch_deadline deadline);
/* Publishes what held replay hides of this node's WAL, if anything. */
void vouch__pg_wal_end_publish(const struct vouch_config *config,
			       PGconn *connection,
			       struct vouch_deadline deadline);
/* These complete a standby's responses by what that standby has published. This
 * node's own epoch must match its records, and so stays the replayed one. */
void vouch__pg_wal_end_ask(PGconn *connection, int is_own,
			   struct vouch_deadline deadline,
			   struct vouch_probe *probe);
void vouch__pg_wal_epoch_ask(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline,
			     struct vouch_epoch *epoch);

#endif
