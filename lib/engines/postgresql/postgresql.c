/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file fills the engine's table with the functions for PostgreSQL. */
#include "engines/engine_admin.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/unprivileged.h"
#include "engines/postgresql/unprivileged/child.h"

static const struct vouch_engine postgresql = {
	.name = "postgresql",
	.refuses_reads = 1,
	.admin = &vouch__pg_admin,
	.questions_begin = vouch__pg_questions_begin,
	.questions_end = vouch__pg_questions_end,
	.questions_prepare = vouch__child_prepare,
	.runs = vouch__pg_runs,
	.timelines_read = vouch__pg_timelines_read,
	.sealed = vouch__pg_sealed,
	.epoch_observe = vouch__pg_epoch_observe,
	.log_written = vouch__pg_log_written,
	.wal_flush = vouch__pg_wal_flush,
	.text_order_users = vouch__pg_text_order_users,
	.claim = vouch__pg_claim,
	.claim_release = vouch__pg_claim_release,
	.start = vouch__pg_start,
	.stop = vouch__pg_stop,
	.timeline_reserve = vouch__pg_timeline_reserve,
	.promote = vouch__pg_promote,
	.epoch_write = vouch__pg_epoch_write,
	.backlog_is_due = vouch__pg_backlog_is_due,
	.placeholders_archive = vouch__pg_placeholders_archive,
	.stop_prepare = vouch__pg_stop_prepare,
	.loss_facts_complete = vouch__pg_loss_facts_complete,
	.writers_observe = vouch__pg_writers_observe,
	.follow_soon = vouch__pg_follow_soon,
	.follows = vouch__pg_follows,
	.is_relayed = vouch__pg_is_relayed,
	.may_relay = vouch__pg_may_relay,
	.commits_observe = vouch__pg_commits_observe,
	.link_observe = vouch__pg_link_observe,
	.restore_pause = vouch__pg_restore_pause,
	.service_renew = vouch__pg_service_renew,
	.turn_take = vouch__pg_turn_take,
	.turn_release = vouch__pg_turn_release,
	.rejects_queries = vouch__pg_rejects_queries,
	.has_crashed = vouch__pg_has_crashed,
	.is_halted = vouch__pg_is_halted,
	.end_watch = vouch__pg_end_watch,
	.crash_explain = vouch__pg_crash_explain,
	.contract_given = vouch__pg_contract_given,
	.replay_begins = vouch__pg_replay_begins,
	.replay_observe = vouch__pg_replay_observe,
	.replay_advances = vouch__pg_replay_advances,
	.module_check = vouch__pg_module_check,
	.contract_apply = vouch__pg_contract_apply,
	.file_exists = vouch__pg_file_exists,
	.text_read = vouch__pg_text_read,
	.file_ensure = vouch__pg_file_ensure,
	.file_replace = vouch__pg_file_replace,
	.file_remove = vouch__pg_file_remove,
	.is_reported = vouch__pg_is_reported,
	.history_read = vouch__pg_history_read,
	.history_files_prune = vouch__pg_history_files_prune,
	.backup_complete = vouch__pg_backup_complete,
	.draft_exists = vouch__pg_draft_exists,
	.draft_tidy = vouch__pg_draft_tidy,
	.version_check = vouch__pg_version_check,
	.cluster_names_check = vouch__pg_cluster_names_check,
	.access_check = vouch__pg_access_check,
	.start_check = vouch__pg_start_check,
	.is_configured = vouch__pg_is_configured,
	.tool_ask = vouch__pg_tool_ask,
	.backup_recover = vouch__pg_backup_recover,
	.history_begin = vouch__pg_history_begin,
	.upgrade_node_check = vouch__pg_upgrade_standby_check,
	.upgrade_place_make = vouch__pg_upgrade_place_make,
	.upgrade_remove = vouch__pg_upgrade_remove,
	.service_move = vouch__pg_service_move,
	.unopened_observe = vouch__pg_unopened_observe,
	.tail_observe = vouch__pg_tail_observe,
	.record_observe = vouch__pg_record_observe,
	.breaks_off = vouch__pg_breaks_off,
	.has_part = vouch__pg_has_part,
	.whole_observe = vouch__pg_whole_observe,
	.directory_observe = vouch__pg_directory_observe,
	.directory_glance = vouch__pg_directory_glance,
	.wal_checksum = vouch__pg_wal_checksum,
	.lacks = vouch__pg_lacks,
	.data_check = vouch__pg_data_check,
	.backlog_process = vouch__pg_backlog_process,
	.local_observe = vouch__pg_local_observe,
	.pins_observe = vouch__pg_pins_observe,
	.listens = vouch__pg_listens,
	.probe = vouch__pg_probe,
	.records_observe = vouch__pg_records_observe,
	.run_observe = vouch__pg_run_observe,
	.times_observe = vouch__pg_times_observe,
	.text_order_observe = vouch__pg_text_order_observe,
	.refusal_observe = vouch__pg_refusal_observe,
	.lock_check = vouch__pg_lock_check,
	.seems_locked = vouch__pg_seems_locked,
	.same_log = vouch__pg_same_log,
	.admit = vouch__pg_admit,
	.contract_disown = vouch__pg_contract_disown,
	.rights_renew = vouch__pg_rights_renew,
	.feedback_find = vouch__pg_feedback_find,
	.feedback_clear = vouch__pg_feedback_clear,
	.wal_bound = vouch__pg_wal_bound,
	.follow = vouch__pg_follow,
	.relay_follow = vouch__pg_relay_follow,
	.disconnect = vouch__pg_disconnect,
	.heard = vouch__pg_heard,
	.hears = vouch__pg_hears,
	.receives = vouch__pg_receives,
	.held_observe = vouch__pg_held_observe,
	.replay_release = vouch__pg_replay_release,
	.is_delayed = vouch__pg_is_delayed,
	.delay_return = vouch__pg_delay_return,
	.slots_prepare = vouch__pg_slots_prepare,
	.slots_release = vouch__pg_slots_release,
	.histories_copy = vouch__pg_histories_copy,
	.clients_refuse = vouch__pg_clients_refuse,
	.clients_admit = vouch__pg_clients_admit,
	.module_observe = vouch__pg_module_observe,
	.reads_release = vouch__pg_reads_release,
};

const struct vouch_engine *vouch__engine_find(const char *name)
{
	return name && strcmp(name, postgresql.name) == 0 ? &postgresql : NULL;
}

enum vouch_error_code vouch__local_pins(const struct vouch_engine *engine,
					const struct vouch_config *config,
					struct vouch_deadline deadline,
					struct vouch_local *local,
					struct vouch_error *error)
{
	return (engine->pins_observe ? engine->pins_observe
				     : engine->local_observe)(config, deadline,
							      local, error);
}

void vouch__questions_begin(const struct vouch_engine *engine)
{
	if (engine->questions_begin)
		engine->questions_begin();
}

void vouch__questions_end(const struct vouch_engine *engine)
{
	if (engine->questions_end)
		engine->questions_end();
}
