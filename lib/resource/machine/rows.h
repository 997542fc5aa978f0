/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This is the table of a node's transitions. An action observes the node's
 * state, and then takes each row that matches, from the top:
 *
 *	ROW(number, actions, from, IF(facts), step, to, NEXT or END)
 *
 * The row matches if the node is in one of the states `from`, and all facts of
 * facts.h hold. A minus negates a fact. The function step_y() then takes the
 * step y, and the node is in the state `to`. Any step may lead to FAILED
 * instead. ANY is every state but FAILED.
 *
 * LOG adds a sentence that is logged with the row's number. A number is never
 * used for another purpose. JOURNAL marks a step that moves the primary,
 * restarts a server or requests a promotion again.
 *
 * RUN(actions, from, x) calls the plain function agent_x(), which observes the
 * node or does routine work. It starts, stops and promotes no server.
 */
// clang-format off

/* --- monitors and probes: a server that does not serve --- */

ROW(105, MONITORS, ANY, IF(is_still_root), root_report, SAME, END)
LOG(110, MONITORS, ANY, IF(stays_halted), hung_fail, FAILED, END,
    "the server cannot accept connections (P6-F3)", JOURNAL(FAILS))
RUN(MONITORS, ANY, monitor_observe)

LOG(122, MONITORS, UNRESPONSIVE, IF(is_silent), hung_fail, FAILED, END,
    "the server responds to nobody (P6-F3)", JOURNAL(FAILS))
LOG(123, MONITORS, UNRESPONSIVE, IF(writes_without_contract), unenforced_disown, SAME, NEXT,
    "the server rejects its agent, and runs without its contract, so its epoch is no longer evidence (P6-S1)")
LOG(124, MONITORS, UNRESPONSIVE, IF(writes_unpromoted), unresponsive_fail, FAILED, END,
    "the server rejects its agent, and accepts writes without a promotion (P6-A1)", JOURNAL(FAILS))
LOG(125, MONITORS, UNRESPONSIVE, IF(writes_without_contract, could_restart), unpinned_fail, FAILED, END,
    "only a restart gives the primary its contract (P6-S1)", JOURNAL(FAILS))
ROW(126, MONITORS, UNRESPONSIVE, ALWAYS, unresponsive_report, SAME, END)

RUN(PROBES, NO_SERVER, stopped_republish)
ROW(150, MONITOR, HELD, IF(is_rejoining), rejoin_report, SAME, END)
ROW(152, MONITOR, HELD, IF(hold_lasts), hold_report, SAME, END)
LOG(154, MONITOR, HELD, ALWAYS, action_start, IN_RECOVERY | HELD, NEXT,
    "an earlier start left the server down, and its reason may be gone, so the agent tries to start the server (P6-F3)", JOURNAL(RESTARTS))
ROW(156, MONITOR, ANY | FAILED, IF(has_run_action), retry_report, SAME, END)
ROW(160, MONITORS, NO_SERVER, ALWAYS, stopped_report, SAME, END)

ROW(170, MONITORS, REPLAYING, IF(replay_is_awaited), replay_report, SAME, END)
LOG(172, MONITORS, REPLAYING, ALWAYS, unbidden_fail, FAILED, END,
    "the server accepts no queries, and its agent did not start it (P6-A1)", JOURNAL(FAILS))

/* --- monitors and probes: a server that accepts writes --- */

ROW(198, MONITORS, UNPROMOTED, IF(-has_marker, is_unadopted, is_guarded), unadopted_report, SAME, END)
ROW(200, MONITORS, UNPROMOTED, IF(-has_marker, is_unadopted), unadopted_keep, SAME, END)
ROW(205, MONITORS, UNPROMOTED, IF(-has_marker, has_lost_records), lost_records_report, SAME, END)
LOG(210, MONITORS, UNPROMOTED, ALWAYS, unpromoted_fail, FAILED, END,
    "the server accepts writes without a matching promotion (P6-A1)", JOURNAL(FAILS))

LOG(220, MONITORS, PRIMARY, IF(was_replaced), replaced_fail, FAILED, END,
    "another node has replaced this primary (P6-A1)", JOURNAL(FAILS))
LOG(225, MONITORS, PRIMARY, IF(is_unverified), unverified_fail, FAILED, END,
    "the promotion of this primary was not verified (P6-F2)", JOURNAL(FAILS))
LOG(230, MONITORS, PRIMARY, IF(lacks_contract), contract_disown, DISOWNED, NEXT,
    "the primary runs without its contract, so its epoch is no longer evidence (P6-S1)")
LOG(232, MONITORS, DISOWNED, IF(could_restart), unpinned_fail, FAILED, END,
    "only a restart gives the primary its contract (P6-S1)", JOURNAL(FAILS))
ROW(234, MONITORS, DISOWNED, ALWAYS, unpinned_report, SAME, END)
/* This comes after the contract, because a manual start omits both. */
LOG(240, MONITORS, PRIMARY, IF(has_other_incarnation), elsewhere_fail, FAILED, END,
    "the primary was restarted without its agent (P6-A1)", JOURNAL(FAILS))
RUN(MONITORS, PRIMARY, primary_maintain)

/* --- monitors and probes: a standby --- */

RUN(MONITORS, STANDBYS, standby_review)
LOG(310, MONITOR, STANDBYS, IF(was_started_by_hand), by_hand_fail, FAILED, END,
    "the standby was started without its agent (P6-S1)", JOURNAL(FAILS))
LOG(312, MONITOR, STANDBYS, IF(is_starved, is_managed), starved_fail, FAILED, END,
    "a setting is too low for WAL replay (P6-F3)", JOURNAL(FAILS))
LOG(314, MONITOR | CHECK, STANDBYS, IF(is_starved), starved_restart, IN_RECOVERY | HELD, END,
    "a setting is too low for WAL replay, so the agent restarts the standby (P6-F3)", JOURNAL(RESTARTS))
RUN(MONITOR | CHECK, STANDBYS, wal_observe)
ROW(316, MONITORS, STANDBYS, IF(-has_lost_wal), mark_raise, SAME, NEXT)
LOG(318, MONITOR | CHECK, STANDBYS, IF(has_lost_wal), incarnation_end, FAILED, END,
    "the standby has lost WAL, so its incarnation ends (P6-S1)", JOURNAL(FAILS))
LOG(322, MONITORS, STANDBY, IF(-is_guarded, replay_is_awaited), replay_finish, SAME, NEXT,
    "the server on this node has finished WAL replay, and accepts connections (P6-F3)")
ROW(324, MONITORS, STANDBY, IF(is_streaming), delay_restore, SAME, NEXT)
ROW(326, PROBES, STANDBYS, ALWAYS, passed_seal_revoke, SAME, NEXT)

RUN(PROBES, PRIMARY | STANDBYS, veto_handle)
ROW(337, MONITORS, PRIMARY, IF(-is_managed), unmanaged_report, SAME, END)
ROW(333, MONITORS, PRIMARY, ALWAYS, primary_report, SAME, END)

/* --- monitors: a standby and its primary --- */

RUN(MONITOR, STANDBYS, standby_maintain)
LOG(347, MONITOR, STANDBY, IF(has_followed, has_active_module, contract_is_outdated), contract_adopt, SAME, NEXT,
    "the contract has changed, so this standby applies the new contract without a restart (P6-S1)")
ROW(349, MONITOR, STANDBY, IF(has_followed, -has_adopted, has_old_settings, could_restart), settings_restart, IN_RECOVERY | HELD, END)
RUN(MONITOR | CHECK, STANDBYS, primary_follow)
LOG(355, MONITOR | CHECK, STANDBYS, IF(-is_streaming, has_diverged), reads_end_or_fail, DIVERGED, NEXT,
    "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
RUN(MONITOR | CHECK, STANDBYS, standby_report)
RUN(MONITOR, STANDBYS, veto_handle)

/* --- monitors and probes: a standby that refuses reads --- */

RUN(MONITORS, DIVERGED, divergence_observe)
LOG(405, MONITORS, DIVERGED, IF(-divergence_is_recorded), closed_fail, FAILED, END,
    "the standby rejects connections for no recorded reason (P6-S3)", JOURNAL(FAILS))
ROW(410, MONITORS, DIVERGED, IF(sees_primary), diverged_report, SAME, END)
/* Another node's promotion may need this node's response (P6-S1). */
LOG(415, MONITORS, DIVERGED, IF(was_closed, isolation_is_long), reads_begin, STANDBYS, END,
    "no primary responds, so the divergence of this standby is no longer proven. The standby will be restarted, and accepts read-only queries until a primary responds (P6-S3)", JOURNAL(RESTARTS))
ROW(420, MONITORS, DIVERGED, ALWAYS, isolation_report, SAME, END)

/* --- monitors and probes: once the result is known --- */

RUN(MONITOR_END, ANY | FAILED, monitor_finish)
LOG(478, MONITOR_END, ANY | FAILED, IF(shows_past_cause), cleanup_request, SAME, NEXT,
    "the cause of a degraded result is gone, so the agent cleans up that result (P6-F3)")
ROW(480, MONITOR_END, ANY, IF(reports_healthy, -is_guarded, is_deep), deep_check, SAME, END)

/* --- start --- */

LOG(507, START, ANY, IF(has_old_history), old_history_report, HELD, END,
    "the data directory is not part of the present history, so the server stays down (P6-S3)")
RUN(START, ANY, start_observe)

LOG(515, START, WRITABLE, IF(-is_nested, is_notified, is_own_primary), action_stop, DOWN, NEXT,
    "the primary is running on this node, but Pacemaker considered it stopped. The agent shuts it down cleanly, and restarts it as a standby (P6-A3)", JOURNAL(RESTARTS))
ROW(517, START, DOWN, IF(has_run_action), action_start, IN_RECOVERY | HELD, END)

/* If the server crashed in its promotion, another node is tried first. */
ROW(520, START, DOWN, IF(-is_guarded, must_stay_down), start_refuse, FAILED, NEXT)
RUN(START, CRASHED, crash_observe)
LOG(525, START, CRASHED, IF(was_last_primary, should_give_way), way_give, HELD, NEXT,
    "crash recovery would take long, so a standby may take over first (P6-F3)", JOURNAL(MOVES))
RUN(START, DOWN, start_plan)
/* An incomplete rejoin is no missing disk, and the start reports it. */
LOG(534, START, DOWN, IF(-rejoin_is_incomplete, awaits_directory), lack_hold, HELD, NEXT,
    "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(535, START, DOWN, ALWAYS, server_start, IN_RECOVERY, NEXT,
    "the agent starts the server as a standby (P6-A3)")

LOG(540, START, STANDBYS, IF(is_foreign_standby), standby_restart, IN_RECOVERY | HELD, NEXT,
    "this standby was not started by its agent, and will be restarted (P6-S1)", JOURNAL(RESTARTS))
ROW(542, START, STANDBYS, ALWAYS, passed_seal_revoke, SAME, NEXT)
/* The server's files cannot be read, and their disk may come back. */
ROW(548, START, UNRESPONSIVE, IF(query_has_failed), unreadable_fail, FAILED, NEXT)
ROW(550, START, REPLAYING | WRITABLE | UNRESPONSIVE, IF(-is_still_starting), running_refuse, FAILED, NEXT)

/* A recorded hold turns the failure into a success. */
LOG(555, START, FAILED, IF(start_can_wait, awaits_directory), lack_hold, HELD, NEXT,
    "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(557, START, FAILED, IF(start_can_wait), error_hold, HELD, NEXT,
    "the server could not be started, and stays down until the monitor retries (P6-F3)")
ROW(560, START, FAILED, IF(-has_run_action), failed_start_publish, SAME, END)
RUN(START, ANY, start_publish)
/* The primary may have responded only after the server was started. */
LOG(575, START, ANY, IF(has_diverged, accepts_reads), reads_end, DIVERGED, NEXT,
    "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
RUN(START, ANY, start_finish)

/* --- stop and demote --- */

ROW(600, STOP, ANY, IF(is_stopped_for_return), score_expiry_request, DOWN, END)
RUN(STOP, ANY, stop_observe)
/* A failed stop would have the node fenced. The next start writes the records. */
ROW(605, STOP, ANY, IF(-has_records), unrecorded_stop, DOWN, END)
ROW(610, DEMOTE, STANDBYS, ALWAYS, none, SAME, END)
RUN(DEMOTE, ANY, shutdown_prepare)
ROW(620, STOP | DEMOTE, ANY, ALWAYS, unenforced_disown, SAME, NEXT)
LOG(625, STOP | DEMOTE, ANY, ALWAYS, server_stop, DOWN, NEXT,
    "the agent stops the server (P6-A1)")
RUN(STOP | DEMOTE, DOWN, shutdown_record)
RUN(STOP, DOWN, stop_finish)
/* A standby that is started in between would only delay the next primary. */
ROW(642, DEMOTE, DOWN, IF(stops_next), stopped_publish, SAME, END)

/* Pacemaker demotes with the parameters of the newest CIB. */
RUN(DEMOTE, DOWN, history_observe)
LOG(657, DEMOTE, DOWN, IF(has_old_history), none, HELD, NEXT,
    "the data directory is not part of the present history, so the server stays down (P6-S3)")
LOG(660, DEMOTE, DOWN, IF(-rejoin_is_incomplete, awaits_directory), lack_hold, HELD, NEXT,
    "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(662, DEMOTE, DOWN, ALWAYS, server_start, IN_RECOVERY, NEXT,
    "the agent starts the former primary as a standby (P6-A3)")
LOG(663, DEMOTE, FAILED, IF(start_can_wait, awaits_directory), lack_hold, HELD, NEXT,
    "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(664, DEMOTE, FAILED, IF(start_can_wait), error_hold, HELD, NEXT,
    "the server could not be started, and stays down until the monitor retries (P6-F3)")
RUN(DEMOTE, ANY | FAILED, demotion_finish)

/* --- promote --- */

LOG(705, PROMOTE, STOPPED | HELD, IF(-is_guarded, was_stopped), action_start, IN_RECOVERY | HELD, NEXT,
    "the server is down, because Pacemaker had planned a stop and then cancelled it. The agent starts the server as a standby first (P6-F3)", JOURNAL(RESTARTS))
ROW(707, PROMOTE, FAILED, ALWAYS, none, SAME, END)
RUN(PROMOTE, ANY, candidate_observe)
ROW(710, PROMOTE, ANY, IF(-has_contract), request_reject, FAILED, END)
ROW(715, PROMOTE, PRIMARY, IF(holds_authority), none, SAME, END)
RUN(PROMOTE, ANY, promotion_begin)
LOG(722, PROMOTE, STANDBYS, IF(loads_module, contract_is_outdated, has_active_module), contract_adopt, SAME, NEXT,
    "the contract has changed, so this standby applies the new contract before its promotion (P6-S1)")
LOG(723, PROMOTE, STANDBYS, IF(needs_restart), candidate_restart, SAME, NEXT,
    "this standby lacks the server module or the new contract, or ignores invalid pages, so it will be restarted before its promotion (P6-S1)", JOURNAL(RESTARTS))
/* The old settings would lower k again without an announcement, or bring back a removed member. */
LOG(725, PROMOTE, ANY, IF(-is_guarded, -contract_is_settled, contract_is_unfit), candidate_restart, SAME, NEXT,
    "the contract has changed, so this standby will be restarted before its promotion (P6-S1)", JOURNAL(RESTARTS))
/* The new grant records whether the policy has chosen k=0, which the journal must show. */
ROW(727, PROMOTE, STANDBYS, IF(loads_module, is_asynchronous), grants_follow, SAME, NEXT)
/* Only the kernel decides. For any server but a standby it has a veto to explain. */
ROW(732, PROMOTE, ANY & ~STANDBYS, ALWAYS, promotion_decide, PRIMARY, NEXT)
LOG(730, PROMOTE, STANDBYS, ALWAYS, promotion_decide, PRIMARY, NEXT,
    "the agent promotes the server if that is proven to be safe (P6-A3)")
ROW(735, PROMOTE, PRIMARY, ALWAYS, permit_finish, SAME, NEXT)
RUN(PROMOTE, FAILED, veto_handle)
/* Pacemaker runs no monitor on a vetoed node, so row 312 never applies there. */
LOG(737, PROMOTE, FAILED, IF(is_vetoed, -is_guarded, needs_higher_setting), vetoed_restart, SAME, NEXT,
    "a setting is too low for WAL replay, so the agent restarts the standby (P6-F3)", JOURNAL(RESTARTS))
RUN(PROMOTE, PRIMARY | FAILED, promotion_finish)

/* --- notifications --- */

LOG(830, BEFORE_PROMOTION, ANY, IF(site_is_barred), score_bar, SAME, END,
    "this site must not have a primary, so the agent forbids this node's promotion (P6-A1)")
ROW(832, BEFORE_PROMOTION, ANY, IF(is_prepared), none, SAME, END)
RUN(BEFORE_PROMOTION, ANY, comparison_begin)
/* A running server may still be about to leave recovery. */
LOG(842, BEFORE_PROMOTION, ANY, IF(is_comparing, attempt_was_interrupted), attempt_settle, IN_RECOVERY | HELD, NEXT,
    "a promotion of this node was interrupted. This standby will be restarted to determine whether that promotion took effect (P6-F2)", JOURNAL(RESTARTS))
RUN(BEFORE_PROMOTION, ANY, comparison_finish)

/* Pacemaker stops the standby after this notification, so no commit blocks. */
ROW(856, BEFORE_STOP, PRIMARY, IF(holds_authority, stops_streaming_standby, has_active_module), early_lowering, SAME, END)

LOG(862, AFTER_CHANGE, ANY, IF(has_followed, has_diverged, accepts_reads), reads_end, DIVERGED, NEXT,
    "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
LOG(863, AFTER_CHANGE, ANY, IF(has_followed, loads_module, -may_be_primary, contract_is_outdated, has_active_module), contract_adopt, SAME, NEXT,
    "the contract has changed, so this standby applies the new contract without a restart (P6-S1)")
ROW(864, AFTER_CHANGE, ANY, IF(has_followed, -has_adopted, has_old_settings), settings_restart, IN_RECOVERY | HELD, NEXT)
RUN(AFTER_CHANGE, ANY, veto_handle)
RUN(AFTER_CHANGE, ANY, change_finish)
