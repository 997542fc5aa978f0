/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The engine's second table has what only a contract change, a member change, a
 * switchover and a rejoin need. The rules of engine.h apply. The headers of
 * postgresql/ supply the types, and describe each function.
 */
#ifndef VOUCH_ENGINES_ENGINE_ADMIN_H
#define VOUCH_ENGINES_ENGINE_ADMIN_H

#include "engines/engine.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/files/ownership.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/policy_queries.h"
#include "engines/postgresql/replication/replay.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/waiters.h"
#include "engines/postgresql/wal/wal.h"

struct vouch_engine_admin {
	/* --- contracts and members ---------------------------------------- */

	/* Commits a row of the contract, and waits for its replication. */
	__typeof__(vouch__pg_contract_write) *contract_write;
	__typeof__(vouch__pg_contract_await) *contract_await;
	/* Terminates the WAL senders, for which a shutdown would wait. */
	__typeof__(vouch__pg_member_senders_end) *member_senders_end;
	/* Drops the slot of a former member. */
	__typeof__(vouch__pg_slot_forget) *slot_forget;
	__typeof__(vouch__pg_access_renew) *access_renew;
	__typeof__(vouch__pg_address_probe) *address_probe;
	__typeof__(vouch__pg_port_is_taken) *port_is_taken;

	/* --- switchover and reload ---------------------------------------- */

	/* Both collect the facts for advice about the next primary. */
	__typeof__(vouch__pg_machine_observe) *machine_observe;
	__typeof__(vouch__pg_server_observe) *server_observe;
	__typeof__(vouch__pg_failover_slots_missing) *failover_slots_missing;
	/* Creates what member_reload needs. Returns true if it was missing. */
	__typeof__(vouch__pg_reload_prepare) *reload_prepare;
	__typeof__(vouch__pg_lockout_check) *lockout_check;
	__typeof__(vouch__pg_waiter_find) *waiter_find;
	__typeof__(vouch__pg_delay_observe) *delay_observe;
	__typeof__(vouch__pg_member_reload) *member_reload;

	/* --- what a plan must name ---------------------------------------- */

	__typeof__(vouch__inventory_take) *inventory_take;
	__typeof__(vouch__inventory_take_files) *inventory_take_files;
	__typeof__(vouch__left_behind_list) *left_behind_list;
	__typeof__(vouch__pg_unlogged_count) *unlogged_count;
	__typeof__(vouch__pg_dropped_slots_list) *dropped_slots_list;
	/* Measures or saves the unarchived WAL that only this node has. */
	__typeof__(vouch__pg_last_copies) *last_copies;
	/* These carry the physical slots over to a new data directory. */
	__typeof__(vouch__pg_kept_slots_list) *kept_slots_list;
	__typeof__(vouch__pg_slot_restore) *slot_restore;

	/* --- a diverged node ---------------------------------------------- */

	/* Both find out whether no server uses the data directory. */
	__typeof__(vouch__pg_vacant) *vacant;
	__typeof__(vouch__pg_vacancy_check) *vacancy_check;
	/* Finds the first epoch of that timeline in the member's WAL, or 0. */
	__typeof__(vouch__pg_timeline_epoch) *timeline_epoch;
	/* These count, list and save the commits that only this node has. */
	__typeof__(vouch__pg_fork_count) *fork_count;
	__typeof__(vouch__pg_branch_read) *branch_read;
	__typeof__(vouch__pg_branch_keep) *branch_keep;
	__typeof__(vouch__pg_branch_release) *branch_release;
	/* Saves the data directory. The second entry names the partial copy. */
	__typeof__(vouch__pg_keep) *keep;
	__typeof__(vouch__pg_keep_draft) *keep_draft;

	/* --- replacing the data directory --------------------------------- */

	/* The places are the WAL directory and the tablespaces. */
	__typeof__(vouch__pg_places_read) *places_read;
	__typeof__(vouch__pg_places_ask) *places_ask;
	__typeof__(vouch__pg_places_encode) *places_encode;
	__typeof__(vouch__pg_places_decode) *places_decode;
	__typeof__(vouch__pg_databases_size) *databases_size;
	__typeof__(vouch__pg_draft_room) *draft_room;
	__typeof__(vouch__pg_rewind_possible) *rewind_possible;
	__typeof__(vouch__pg_mount_check) *mount_check;
	__typeof__(vouch__pg_copy_check) *copy_check;
	__typeof__(vouch__pg_rewind_prepare) *rewind_prepare;
	/* Both build a draft beside the data directory. */
	__typeof__(vouch__pg_rewind_draft) *rewind_draft;
	__typeof__(vouch__pg_copy_draft) *copy_draft;
	vouch_draft_step *old_check, *draft_swap, *draft_remove;

	/* --- the node's own files in the data directory ------------------- */

	__typeof__(vouch__tree_copy) *tree_copy;
	__typeof__(vouch__tree_remove) *tree_remove;
	__typeof__(vouch__tree_link) *tree_link;
	__typeof__(vouch__tree_sync) *tree_sync;
	__typeof__(vouch__ownership_read) *ownership_read;
	__typeof__(vouch__pg_ownership_set) *ownership_set;
	__typeof__(vouch__pg_mode_restore) *mode_restore;
	__typeof__(vouch__pg_tool_run) *tool_run;
};

extern const struct vouch_engine_admin vouch__pg_admin;

static inline const struct vouch_engine_admin *
vouch__admin_of(const struct vouch_config *config)
{
	return vouch__engine_of(config)->admin;
}

#endif
