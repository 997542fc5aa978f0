/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file fills the engine's second table with the functions for PostgreSQL.
 */
#include "engines/engine_admin.h"
#include "engines/postgresql/archive/archive.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/ownership.h"
#include "engines/postgresql/files/tree.h"
#include "engines/postgresql/replication/policy_queries.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"

const struct vouch_engine_admin vouch__pg_admin = {
	.contract_write = vouch__pg_contract_write,
	.contract_await = vouch__pg_contract_await,
	.member_senders_end = vouch__pg_member_senders_end,
	.slot_forget = vouch__pg_slot_forget,
	.access_renew = vouch__pg_access_renew,
	.machine_observe = vouch__pg_machine_observe,
	.server_observe = vouch__pg_server_observe,
	.failover_slots_missing = vouch__pg_failover_slots_missing,
	.reload_prepare = vouch__pg_reload_prepare,
	.lockout_check = vouch__pg_lockout_check,
	.waiter_find = vouch__pg_waiter_find,
	.member_reload = vouch__pg_member_reload,
	.inventory_take = vouch__inventory_take,
	.inventory_take_files = vouch__inventory_take_files,
	.left_behind_list = vouch__left_behind_list,
	.unlogged_count = vouch__pg_unlogged_count,
	.dropped_slots_list = vouch__pg_dropped_slots_list,
	.kept_slots_list = vouch__pg_kept_slots_list,
	.slot_restore = vouch__pg_slot_restore,
	.vacant = vouch__pg_vacant,
	.vacancy_check = vouch__pg_vacancy_check,
	.timeline_epoch = vouch__pg_timeline_epoch,
	.fork_count = vouch__pg_fork_count,
	.branch_read = vouch__pg_branch_read,
	.branch_keep = vouch__pg_branch_keep,
	.branch_release = vouch__pg_branch_release,
	.keep = vouch__pg_keep,
	.keep_draft = vouch__pg_keep_draft,
	.places_read = vouch__pg_places_read,
	.places_ask = vouch__pg_places_ask,
	.places_encode = vouch__pg_places_encode,
	.places_decode = vouch__pg_places_decode,
	.databases_size = vouch__pg_databases_size,
	.draft_room = vouch__pg_draft_room,
	.rewind_possible = vouch__pg_rewind_possible,
	.mount_check = vouch__pg_mount_check,
	.copy_check = vouch__pg_copy_check,
	.rewind_prepare = vouch__pg_rewind_prepare,
	.rewind_draft = vouch__pg_rewind_draft,
	.last_copies = vouch__pg_last_copies,
	.copy_draft = vouch__pg_copy_draft,
	.old_check = vouch__pg_old_check,
	.draft_swap = vouch__pg_draft_swap,
	.draft_remove = vouch__pg_draft_remove,
	.tree_copy = vouch__tree_copy,
	.tree_remove = vouch__tree_remove,
	.tree_link = vouch__tree_link,
	.tree_sync = vouch__tree_sync,
	.ownership_read = vouch__ownership_read,
	.ownership_set = vouch__pg_ownership_set,
	.mode_restore = vouch__pg_mode_restore,
	.tool_run = vouch__pg_tool_run,
};
