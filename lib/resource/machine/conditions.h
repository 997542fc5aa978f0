/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts that the rows of rows.h can require. A fact changes
 * no server, no authority and nothing in the cluster. At most it opens this
 * node's records, or takes its lock for a moment. It is observed again after
 * each step, unless it is marked ONCE.
 */
#ifndef VOUCH_RESOURCE_MACHINE_CONDITIONS_H
#define VOUCH_RESOURCE_MACHINE_CONDITIONS_H

// clang-format off
#define AGENT_FACTS(FACT, ONCE) \
	FACT(accepts_reads) \
	FACT(attempt_is_open) \
	FACT(attempt_was_interrupted) \
	FACT(awaits_directory) \
	FACT(awaits_lowering) \
	FACT(block_is_old) \
	FACT(block_is_recorded) \
	FACT(candidate_has_failed) \
	ONCE(candidate_is_recorded) \
	FACT(cannot_cascade) \
	FACT(cause_is_temporary) \
	FACT(clients_are_due) \
	FACT(contract_was_raised) \
	FACT(could_be_replaced) \
	FACT(could_restart) \
	FACT(demotes_other) \
	FACT(demotes_self) \
	FACT(directory_is_unusable) \
	FACT(divergence_is_recorded) \
	FACT(evidence_is_outdated) \
	FACT(has_agent_settings) \
	FACT(has_begun_hold) \
	FACT(has_clock_watch) \
	FACT(has_cluster) \
	ONCE(has_contract) \
	FACT(has_crash_watch) \
	FACT(has_crashed) \
	FACT(has_diverged) \
	FACT(has_failed) \
	FACT(has_failed_early) \
	FACT(has_followed) \
	FACT(has_just_lost) \
	FACT(has_kept_score) \
	FACT(has_lost_records) \
	FACT(has_lost_wal) \
	FACT(has_marker) \
	FACT(has_next_candidate) \
	FACT(has_old_history) \
	FACT(has_old_settings) \
	FACT(has_other_incarnation) \
	FACT(has_passed_seal) \
	FACT(has_policies) \
	ONCE(has_records) \
	FACT(has_resigned) \
	FACT(has_run_action) \
	FACT(has_updated_veto) \
	FACT(hold_lasts) \
	FACT(holds_authority) \
	FACT(is_announced) \
	FACT(is_blocked) \
	FACT(is_compared) \
	FACT(is_deep) \
	FACT(is_foreign_standby) \
	FACT(is_guarded) \
	ONCE(is_handed_over) \
	FACT(is_healthy_primary) \
	FACT(is_held) \
	FACT(is_lowering) \
	FACT(is_managed) \
	FACT(is_nested) \
	FACT(is_notified) \
	FACT(is_offered_instead) \
	FACT(is_own_primary) \
	FACT(is_permitted) \
	FACT(is_prepared) \
	FACT(is_reassessed) \
	FACT(is_rejoining) \
	FACT(is_returning) \
	FACT(is_silent) \
	FACT(is_starved) \
	FACT(is_still_root) \
	FACT(is_stopped_for_return) \
	FACT(is_streaming) \
	FACT(is_unadopted) \
	FACT(is_unverified) \
	FACT(is_vetoed) \
	FACT(isolation_is_long) \
	ONCE(lacks_contract) \
	FACT(loss_is_recorded) \
	FACT(marker_is_unreadable) \
	FACT(may_be_primary) \
	ONCE(may_have_veto) \
	FACT(may_keep_score) \
	FACT(may_replace_candidate) \
	FACT(may_run) \
	FACT(member_is_starting) \
	FACT(must_stay_down) \
	FACT(must_step_back) \
	FACT(next_is_blocked) \
	FACT(other_has_failed) \
	FACT(other_is_tried_first) \
	FACT(other_was_not_promoted) \
	FACT(policy_is_due) \
	ONCE(positions_are_due) \
	FACT(promotes_other) \
	FACT(promotes_self) \
	ONCE(promotion_has_failed) \
	FACT(promotion_is_planned) \
	FACT(query_has_failed) \
	FACT(rejoin_is_incomplete) \
	FACT(renewal_is_due) \
	FACT(replay_is_awaited) \
	FACT(report_may_be_due) \
	FACT(reports_healthy) \
	FACT(reports_running) \
	FACT(reports_stopped) \
	FACT(retries_after_veto) \
	FACT(sees_primary) \
	FACT(should_give_way) \
	FACT(shows_past_cause) \
	FACT(site_is_barred) \
	ONCE(start_can_wait) \
	FACT(stays_halted) \
	FACT(stops_next) \
	ONCE(upstream_is_due) \
	FACT(veto_is_answered) \
	FACT(veto_may_end) \
	FACT(veto_stands) \
	FACT(wal_is_blocked) \
	FACT(wants_clock_watch) \
	FACT(wants_crash_watch) \
	ONCE(was_last_primary) \
	FACT(was_replaced) \
	FACT(was_started_by_hand) \
	FACT(was_stopped) \
	FACT(was_suspended) \
	FACT(was_vetoed) \
	FACT(would_be_permitted) \
	FACT(writes_unpromoted) \
	FACT(writes_without_contract)
// clang-format on

#endif
