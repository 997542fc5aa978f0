/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the facts that a row can require. A fact only reads, so no fact
 * depends on which others were observed before it. At most it takes this node's
 * lock for a moment. It is observed once between two steps, when a row needs
 * it.
 *
 * IS(x, expression) is defined here, and FACT(x) by the function fact_x().
 * FIND(x, type) also returns what it has found, which the following steps read
 * in run->details.x. No fact reads that.
 */
#ifndef VOUCH_RESOURCE_MACHINE_FACTS_H
#define VOUCH_RESOURCE_MACHINE_FACTS_H

// clang-format off
#define AGENT_FACTS(IS, FACT, FIND) \
	/* the action */ \
	IS(has_run_action, run->has_run_action) \
	IS(is_deep, agent_checks_deeper()) \
	IS(is_guarded, run->agent->guards) \
	IS(is_managed, !agent_is_unmanaged(run->agent)) \
	IS(is_nested, run->is_nested) \
	IS(is_notified, agent_is_notified(run->agent)) \
	IS(is_still_root, run->root_error.code != VOUCH_OK) \
	IS(reports_healthy, agent_is_healthy(run->result)) \
	FACT(shows_past_cause) \
	/* the records */ \
	IS(divergence_is_recorded, run->has_divergence) \
	IS(has_cluster, run->context->cluster != NULL) \
	IS(has_contract, run->has_contract == VOUCH_YES) \
	IS(has_diverged, agent_has_diverged(run->agent)) \
	IS(has_marker, run->marker_error.code == VOUCH_OK) \
	IS(has_old_history, run->has_old_history) \
	IS(has_records, run->has_records == VOUCH_YES) \
	IS(may_be_primary, !agent_has_no_marker(run->agent)) \
	IS(site_is_barred, run->site_is_barred) \
	FACT(attempt_was_interrupted) \
	FACT(has_lost_records) \
	FACT(is_unverified) \
	/* the server */ \
	IS(holds_authority, agent_holds_authority(run)) \
	IS(is_silent, run->role == VOUCH_RUN_STOPPED) \
	IS(is_starved, run->local.starved[0] != '\0') \
	IS(is_streaming, run->local.receiving == VOUCH_YES) \
	IS(query_has_failed, run->local_error.code != VOUCH_OK) \
	IS(replay_is_awaited, vouch__is_replaying_long(run->config)) \
	IS(was_closed, run->local.state == VOUCH_RUN_CLOSED) \
	IS(was_stopped, run->local.state == VOUCH_RUN_STOPPED) \
	FACT(accepts_reads) \
	FACT(has_agent_settings) \
	FACT(has_lost_wal) \
	FACT(has_other_incarnation) \
	FACT(is_foreign_standby) \
	FACT(is_own_primary) \
	FACT(is_still_starting) \
	FACT(is_unadopted) \
	FACT(needs_higher_setting) \
	FACT(stays_halted) \
	FACT(was_started_by_hand) \
	FACT(writes_unpromoted) \
	/* the contract */ \
	IS(has_adopted, run->has_adopted) \
	IS(has_followed, run->has_followed) \
	IS(is_asynchronous, run->config->k == 0) \
	IS(loads_module, agent_loads_module(run)) \
	FIND(contract_is_outdated, struct vouch_terms) \
	FACT(contract_is_settled) \
	FACT(contract_is_unfit) \
	FACT(has_active_module) \
	FACT(has_old_settings) \
	FACT(lacks_contract) \
	FACT(needs_restart) \
	FACT(writes_without_contract) \
	/* a start or a stop */ \
	IS(is_rejoining, agent_is_rejoining(run->agent)) \
	IS(is_stopped_for_return, agent_is_stopped_for_return(run->agent)) \
	IS(must_stay_down, vouch__stays_down(run->context, run->agent->deadline)) \
	IS(rejoin_is_incomplete, vouch__rejoin_was_cut_off(run->config) != VOUCH_NO) \
	IS(start_can_wait, run->start_can_wait) \
	IS(stops_next, agent_stops_next(run->agent)) \
	IS(was_last_primary, run->was_last_primary) \
	FIND(awaits_directory, struct vouch_down) \
	FIND(could_restart, struct vouch_error) \
	FIND(hold_lasts, struct vouch_down) \
	FACT(should_give_way) \
	/* the other members */ \
	IS(has_just_lost, run->has_just_lost) \
	IS(is_comparing, run->is_comparing) \
	FACT(is_prepared) \
	FACT(isolation_is_long) \
	FACT(sees_primary) \
	FACT(stops_streaming_standby) \
	FACT(was_replaced) \
	/* a veto */ \
	IS(cause_is_temporary, run->veto.is_temporary) \
	IS(evidence_is_outdated, run->attempt.is_old) \
	IS(had_failed, run->veto.had_failed) \
	IS(has_failed_early, run->attempt.is_old || run->error.code == VOUCH_E_BUSY) \
	IS(has_next_candidate, run->veto.next[0] != '\0') \
	IS(is_vetoed, run->decision == VOUCH_VETOED) \
	IS(promotion_has_failed, veto_promote_failed(run->context, run->agent, run->config->node)) \
	IS(retries_after_veto, run->config->retry_after_veto) \
	IS(veto_stands, veto_stands(run->context, run->agent, &run->local)) \
	FACT(candidate_has_failed) \
	FACT(is_blocked) \
	FACT(may_replace_candidate) \
	FACT(lacks_epoch_record) \
	FACT(member_is_starting) \
	FACT(next_is_blocked) \
	FIND(other_has_failed, struct vouch_cluster_node) \
	FACT(other_is_tried_first) \
	FACT(other_was_not_promoted) \
	FACT(veto_is_answered) \
	FACT(veto_may_end)
// clang-format on

#endif
