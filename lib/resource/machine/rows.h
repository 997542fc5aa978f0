/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This is the table of a node's transitions. An action goes through it once,
 * from the top, and takes each row that matches:
 *
 *	ROW(number, actions, states, IF(facts), step, then)
 *
 * The facts are observed from left to right, and only as far as needed. A minus
 * negates a fact. The fact x is the function fact_x(), and the step y is
 * step_y(). `then` is NEXT, END, or the number of a later row. After a step has
 * failed, only rows match that begin with the fact has_failed.
 *
 * LOG has two more columns: the state that the step leads to, and the sentence
 * that is logged with the row's number. contrib/man/generate builds the
 * manual's diagram from these rows. A number is never used for another purpose.
 *
 * JOURNAL marks a step that moves the primary, restarts a server or requests a
 * promotion again. The row's sentence is then journalled as the trigger.
 */
// clang-format off

/* --- monitors and probes: the server --- */

ROW(100, MONITORS, UNOBSERVED, ALWAYS, monitor_prepare, NEXT)
ROW(105, MONITORS, UNOBSERVED, IF(is_still_root), root_report, END)
LOG(110, MONITORS, UNOBSERVED, IF(stays_halted), hung_fail, 450,
    FAILED, "the server cannot accept connections (P6-F3)", JOURNAL(FAILS))
ROW(115, MONITORS, UNOBSERVED, ALWAYS, contract_load, NEXT)

ROW(120, MONITORS, UNRESPONSIVE, ALWAYS, role_query, NEXT)
ROW(121, PROBES, UNRESPONSIVE, IF(is_silent), veto_forget, NEXT)
LOG(122, MONITORS, UNRESPONSIVE, IF(is_silent), hung_fail, 450,
    FAILED, "the server responds to nobody (P6-F3)", JOURNAL(FAILS))
LOG(123, MONITORS, UNRESPONSIVE, IF(writes_without_contract, has_records), unenforced_disown, NEXT,
    SAME, "the server rejects its agent, and runs without its contract, so its epoch is no longer evidence (P6-S1)")
LOG(124, MONITORS, UNRESPONSIVE, IF(writes_unpromoted), unresponsive_fail, 450,
    FAILED, "the server rejects its agent, and accepts writes without a promotion (P6-A1)", JOURNAL(FAILS))
LOG(125, MONITORS, UNRESPONSIVE, IF(writes_without_contract, could_restart), unpinned_fail, 450,
    FAILED, "only a restart gives the primary its contract (P6-S1)", JOURNAL(FAILS))
ROW(126, MONITORS, UNRESPONSIVE, ALWAYS, unresponsive_report, 450)

ROW(130, MONITORS, WRITABLE | STANDBYS, IF(clients_are_due), clients_admit, NEXT)

ROW(140, PROBES, NO_SERVER | REPLAYING | UNPROMOTED, ALWAYS, veto_forget, NEXT)
ROW(142, PROBES, NO_SERVER, ALWAYS, stopped_republish, 160)
ROW(150, MONITOR, HELD, IF(is_rejoining), rejoin_report, 450)
ROW(152, MONITOR, HELD, IF(hold_lasts), hold_report, 450)
LOG(154, MONITOR, HELD, ALWAYS, action_start, NEXT,
    IN_RECOVERY, "an earlier start left the server down, and its reason may be gone, so the agent tries to start the server (P6-F3)", JOURNAL(RESTARTS))
ROW(156, MONITOR, UNOBSERVED, IF(has_run_action), retry_report, 450)
ROW(160, MONITORS, NO_SERVER, ALWAYS, stopped_report, 450)

ROW(170, MONITORS, REPLAYING, IF(replay_is_awaited), replay_report, 450)
LOG(172, MONITORS, REPLAYING, ALWAYS, unbidden_fail, 450,
    FAILED, "the server accepts no queries, and its agent did not start it (P6-A1)", JOURNAL(FAILS))
ROW(180, MONITORS, DIVERGED, ALWAYS, none, 400)

/* --- monitors and probes: a server that accepts writes --- */

ROW(200, MONITORS, UNPROMOTED, IF(-has_marker, is_unadopted), unadopted_report, 450)
ROW(205, MONITORS, UNPROMOTED, IF(-has_marker, has_lost_records), lost_records_report, 450)
LOG(210, MONITORS, UNPROMOTED, ALWAYS, unpromoted_fail, 450,
    FAILED, "the server accepts writes without a matching promotion (P6-A1)", JOURNAL(FAILS))

LOG(220, MONITORS, PRIMARY, IF(was_replaced), replaced_fail, 450,
    FAILED, "another node has replaced this primary (P6-A1)", JOURNAL(FAILS))
LOG(225, MONITORS, PRIMARY, IF(is_unverified), unverified_fail, 450,
    FAILED, "the promotion of this primary was not verified (P6-F2)", JOURNAL(FAILS))
LOG(230, MONITORS, PRIMARY, IF(lacks_contract), contract_disown, NEXT,
    SAME, "the primary runs without its contract, so its epoch is no longer evidence (P6-S1)")
LOG(232, MONITORS, PRIMARY, IF(lacks_contract, could_restart), unpinned_fail, 450,
    FAILED, "only a restart gives the primary its contract (P6-S1)", JOURNAL(FAILS))
ROW(234, MONITORS, PRIMARY, IF(lacks_contract), unpinned_report, 450)
/* This comes after the contract, because a manual start omits both. */
LOG(240, MONITORS, PRIMARY, IF(has_other_incarnation), elsewhere_fail, 450,
    FAILED, "the primary was restarted without its agent (P6-A1)", JOURNAL(FAILS))

ROW(248, MONITOR, PRIMARY | STANDBY, IF(wants_commit_watch), commit_watch_request, NEXT)
ROW(250, MONITORS, PRIMARY | STANDBYS, ALWAYS, settings_report, NEXT)
/* Under Pacemaker, positions_record does this once a minute. */
ROW(253, CHECK, PRIMARY | STANDBY, ALWAYS, feedback_expire, NEXT)
ROW(255, MONITORS, PRIMARY, ALWAYS, standbys_admit, NEXT)
ROW(257, MONITORS, PRIMARY, ALWAYS, placeholders_archive, NEXT)
ROW(258, MONITOR | CHECK, PRIMARY, IF(backlog_is_due), backlog_request, NEXT)
/* The policy's restart would wait while this monitor queries a lost standby. */
ROW(262, MONITOR, PRIMARY, IF(-awaits_lowering, positions_are_due), positions_record, NEXT)
ROW(264, MONITOR, PRIMARY, IF(renewal_is_due), renewal_request, NEXT)
ROW(266, MONITOR, PRIMARY, IF(wants_crash_watch, -has_crash_watch), crash_watch_begin, NEXT)
ROW(268, MONITOR, PRIMARY, IF(-wants_crash_watch), crash_watch_end, NEXT)

/* --- monitors and probes: a standby --- */

ROW(300, MONITOR, STANDBYS, IF(is_notified, is_streaming, loss_is_recorded), loss_forget, NEXT)
/* The notifications before the next promotion wait for this monitor. So only
 * the next monitor searches for a primary. An unopened standby cannot wait,
 * because Pacemaker may plan no promotion without its score. */
ROW(302, MONITOR, STANDBY, IF(is_notified, -is_streaming, -loss_is_recorded), loss_record, NEXT)
LOG(310, MONITOR, STANDBYS, IF(was_started_by_hand), by_hand_fail, 450,
    FAILED, "the standby was started without its agent (P6-S1)", JOURNAL(FAILS))
LOG(312, MONITOR, STANDBYS, IF(is_starved, is_managed), starved_fail, 450,
    FAILED, "a setting is too low for WAL replay (P6-F3)", JOURNAL(FAILS))
LOG(314, MONITOR | CHECK, STANDBYS, IF(is_starved), starved_restart, 450,
    SAME, "a setting is too low for WAL replay, so the agent restarts the standby (P6-F3)", JOURNAL(RESTARTS))
/* A streaming standby continues the WAL that it had when it connected. */
ROW(315, MONITOR | CHECK, STANDBYS, IF(upstream_is_due), wal_query, NEXT)
ROW(316, MONITORS, STANDBYS, IF(-has_lost_wal), mark_raise, NEXT)
LOG(318, MONITOR | CHECK, STANDBYS, IF(has_lost_wal), incarnation_end, 450,
    FAILED, "the standby has lost WAL, so its incarnation ends (P6-S1)", JOURNAL(FAILS))
LOG(322, MONITORS, STANDBY, IF(-is_guarded, replay_is_awaited), start_finish, NEXT,
    SAME, "the server on this node has finished WAL replay, and accepts connections (P6-F3)")
ROW(324, MONITORS, STANDBY, IF(is_streaming), delay_restore, NEXT)
ROW(326, PROBES, STANDBYS, IF(has_records, has_passed_seal), seal_revoke, NEXT)

/* --- monitors and probes: the promotion score, and a primary's result --- */

/* A server that kept running while Pacemaker was down has no score. */
ROW(328, PROBES, PRIMARY | STANDBYS, IF(-may_have_veto, -is_guarded, has_agent_settings, has_records), score_offer, NEXT)
/* The cleanup may have come from the next candidate, and not from an operator. */
ROW(329, PROBES, PRIMARY | STANDBYS, IF(may_have_veto, has_records, other_is_tried_first), verdict_reassess, NEXT)
LOG(330, PROBES, PRIMARY | STANDBYS, IF(is_reassessed, -would_be_permitted), none, 333,
    SAME, "the promotion of this standby was vetoed, and Pacemaker tries another node next (P6-F3)")
ROW(331, PROBES, PRIMARY | STANDBYS, IF(may_have_veto, has_records), score_restore, NEXT)
ROW(333, MONITORS, PRIMARY, ALWAYS, primary_report, NEXT)
ROW(334, MONITORS, PRIMARY, ALWAYS, mark_raise, 450)
ROW(335, PROBE, STANDBYS, ALWAYS, none, 450)

/* --- monitors: a standby and its primary --- */

ROW(336, CHECK, STANDBYS, ALWAYS, primary_follow, 355)
ROW(340, MONITOR, STANDBYS, IF(-has_just_lost, cannot_cascade, has_records), cascade_restart, 450)
ROW(341, MONITOR, STANDBY, IF(loads_module, is_streaming, contract_may_have_changed, has_contract), grants_follow, NEXT)
ROW(342, MONITOR, STANDBYS, IF(positions_are_due), positions_record, NEXT)
ROW(344, MONITOR, STANDBYS, IF(renewal_is_due), renewal_request, NEXT)
ROW(346, MONITOR, STANDBY, IF(is_notified, -has_just_lost, -is_streaming, has_records), disconnection_review, NEXT)
LOG(347, MONITOR, STANDBY, IF(has_followed, has_active_module, contract_is_outdated), contract_adopt, 350,
    SAME, "the contract has changed, so this standby applies the new contract without a restart (P6-S1)")
ROW(348, MONITOR, UNOPENED, IF(is_notified, has_records), disconnection_review, NEXT)
ROW(349, MONITOR, STANDBY, IF(has_followed, has_old_settings, could_restart), settings_restart, 450)
ROW(350, MONITOR, STANDBYS, IF(-has_just_lost, upstream_is_due), primary_follow, NEXT)
LOG(355, MONITOR | CHECK, STANDBYS, IF(-is_streaming, has_diverged), reads_end, 400,
    DIVERGED, "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
ROW(357, MONITOR | CHECK, STANDBY, IF(may_hold_reads), reads_review, NEXT)
ROW(358, MONITOR | CHECK, STANDBY, IF(-has_just_lost, backlog_is_due), backlog_request, NEXT)
ROW(360, MONITOR, STANDBYS, ALWAYS, standby_report, NEXT)
/* The veto stays while this node could not take over from the new primary. */
ROW(362, MONITOR, STANDBYS, IF(was_vetoed, has_contract, veto_is_answered, -is_guarded, veto_stands), none, 450)
LOG(363, MONITOR, STANDBYS, IF(was_vetoed, has_contract, veto_is_answered), veto_remove, 375,
    SAME, "another node was promoted, so the earlier veto of this standby ends (P6-F3)")
ROW(365, MONITOR, STANDBYS, IF(was_vetoed, has_contract, veto_may_end), none, 380)
ROW(367, MONITOR, STANDBYS, IF(-is_streaming, -has_just_lost, -is_guarded, -was_vetoed, has_contract), none, 370)
ROW(368, MONITORS, STANDBYS, ALWAYS, none, 450)

/* --- monitors and jobs: after a veto --- */

/* Pacemaker does not monitor a vetoed node, so another standby offers itself. */
ROW(370, MONITOR, STANDBYS, IF(other_has_failed, may_replace_candidate), replacement_assess, NEXT)
ROW(371, MONITOR, STANDBYS, IF(-would_be_permitted), lost_score_restore, 450)
LOG(372, MONITOR, STANDBYS, ALWAYS, instead_offer, NEXT,
    SAME, "another node was not promoted. This node is eligible, and Pacemaker may now try it (P6-F3)", JOURNAL(RETRIES))
ROW(373, MONITOR, STANDBYS, ALWAYS, failure_clean, 450)

/* The failure would keep Pacemaker from trying this node at the next failover. */
ROW(375, MONITOR, STANDBYS, IF(-has_updated_veto), none, 450)
ROW(376, MONITOR, STANDBYS, ALWAYS, score_offer, NEXT)
ROW(377, MONITOR, STANDBYS, IF(promotion_has_failed), failure_clean, 450)
ROW(378, MONITOR, STANDBYS, ALWAYS, old_failures_clean, 450)

/* Only a failure from before the new verdict is cleaned up. */
ROW(380, MONITOR | RECHECK, UNOBSERVED, IF(promotion_has_failed), verdict_reassess, 383)
ROW(381, MONITOR | RECHECK, UNOBSERVED, ALWAYS, verdict_reassess, NEXT)
ROW(383, MONITOR | RECHECK, UNOBSERVED, IF(would_be_permitted), retry_offer, NEXT)
ROW(384, MONITOR | RECHECK, UNOBSERVED, IF(would_be_permitted, promotion_has_failed), failure_clean, 450)
ROW(386, MONITOR | RECHECK, UNOBSERVED, IF(has_next_candidate, -is_guarded, is_blocked), next_candidate_record, NEXT)
ROW(387, MONITOR | RECHECK, UNOBSERVED, IF(-has_updated_veto), none, 450)
LOG(388, MONITOR | RECHECK, UNOBSERVED, ALWAYS, own_failure_clean, NEXT,
    SAME, "the promotion of this standby was vetoed, but another node would now be permitted. The agent lets Pacemaker try that node (P6-F3)", JOURNAL(RETRIES))
LOG(390, PASS_ON, UNOBSERVED, ALWAYS, own_failure_clean, NEXT,
    SAME, "this node was not promoted. Another node may be eligible, and Pacemaker tries that node next (P6-F3)", JOURNAL(RETRIES))
/* The next node may have been vetoed earlier, without this node's response. */
ROW(392, MONITOR | RECHECK | PASS_ON, UNOBSERVED, IF(next_is_blocked), next_failure_clean, NEXT)
ROW(395, MONITOR, UNOBSERVED, ALWAYS, none, 450)

/* --- monitors and probes: a standby that refuses reads --- */

ROW(400, MONITORS, UNOBSERVED, IF(-reports_running), none, 450)
LOG(405, MONITORS, IN_RECOVERY, IF(-divergence_is_recorded), closed_fail, 450,
    FAILED, "the standby rejects connections for no recorded reason (P6-S3)", JOURNAL(FAILS))
ROW(410, MONITORS, IN_RECOVERY, IF(sees_primary), isolation_forget, 425)
/* Another node's promotion may need this node's response (P6-S1). */
LOG(415, MONITORS, DIVERGED, IF(isolation_is_long), reads_begin, 450,
    STANDBY, "no primary responds, so the divergence of this standby is no longer proven. The standby will be restarted, and accepts read-only queries until a primary responds (P6-S3)", JOURNAL(RESTARTS))
ROW(420, MONITORS, IN_RECOVERY, ALWAYS, isolation_record, NEXT)
ROW(425, MONITORS, IN_RECOVERY, ALWAYS, diverged_report, NEXT)

/* --- monitors and probes: in every state --- */

ROW(450, PROBE, UNOBSERVED, IF(is_announced, has_records), receipt_give, NEXT)
/* A claimant requests a probe if the job does not respond, so a probe replaces the job. */
ROW(451, MONITORS, UNOBSERVED, IF(wants_grant_watch, grant_watch_is_due, has_seen_grants), grant_watch_begin, NEXT)
ROW(452, MONITORS, UNOBSERVED, IF(-has_policies), none, 465)
/* The clocks are watched from the probe on, because a machine may be suspended
 * between the start and the first monitor. */
ROW(455, MONITORS, UNOBSERVED, IF(was_stopped, -wants_clock_watch), none, 460)
ROW(456, MONITORS, UNOBSERVED, IF(-wants_clock_watch, -was_suspended), clock_watch_end, 460)
ROW(457, MONITORS, UNOBSERVED, IF(-has_clock_watch), clock_watch_begin, NEXT)
ROW(458, MONITORS, UNOBSERVED, IF(-was_stopped, was_suspended), confirmation_request, NEXT)
ROW(460, MONITORS, UNOBSERVED, IF(policy_is_due), policy_request, 465)
ROW(462, MONITORS, UNOBSERVED, ALWAYS, policy_refusal_clear, NEXT)
ROW(465, MONITOR, UNOBSERVED, IF(-reports_stopped), site_request, NEXT)
/* After vouch setup or vouch join, a server runs without a start action. */
ROW(466, PROBE, PRIMARY | STANDBYS, ALWAYS, alerts_expect, NEXT)
ROW(467, PROBE, PRIMARY | STANDBYS, ALWAYS, readiness_request, NEXT)
ROW(468, MONITOR, UNOBSERVED, IF(directory_is_unusable), readiness_request, NEXT)
ROW(469, MONITOR, UNOBSERVED, IF(readiness_is_due), readiness_request, NEXT)
/* No restart would fix the state directory. */
ROW(470, MONITORS, UNOBSERVED, IF(reports_healthy, directory_is_unusable), directory_report, NEXT)
ROW(471, MONITORS, UNOBSERVED, IF(reports_healthy, lacks_module), module_report, NEXT)
ROW(472, MONITOR, UNOBSERVED, IF(reports_healthy), fault_clear, NEXT)
ROW(475, MONITORS, UNOBSERVED, IF(reports_running, is_notified), parameters_report, NEXT)
LOG(478, MONITORS, UNOBSERVED, IF(shows_past_cause), cleanup_request, NEXT,
    SAME, "the cause of a degraded result is gone, so the agent cleans up that result (P6-F3)")
ROW(480, MONITORS, UNOBSERVED, IF(reports_healthy, -is_guarded, is_deep), deep_check, END)

/* --- start --- */

ROW(500, START | DEMOTE, UNOBSERVED, ALWAYS, records_open, NEXT)
ROW(502, START, UNOBSERVED, ALWAYS, kept_score_take, NEXT)
ROW(503, START, UNOBSERVED, IF(wants_grant_watch, grant_watch_is_due), grant_watch_begin, NEXT)
ROW(505, START, UNOBSERVED, ALWAYS, history_join, NEXT)
ROW(506, START, UNOBSERVED, IF(has_old_history, has_kept_score), score_withdraw, NEXT)
LOG(507, START, UNOBSERVED, IF(has_old_history), old_history_report, END,
    HELD, "the data directory is not part of the present history, so the server stays down (P6-S3)")
/* All that the node publishes from here on is about a running server. */
ROW(510, START, UNOBSERVED, ALWAYS, stopped_withdraw, NEXT)

LOG(515, START, WRITABLE, IF(-is_nested, is_notified, is_own_primary), action_stop, NEXT,
    NO_SERVER, "the primary is running on this node, but Pacemaker considered it stopped. The agent shuts it down cleanly, and restarts it as a standby (P6-A3)", JOURNAL(RESTARTS))
ROW(517, START, UNOBSERVED, IF(has_run_action, reports_healthy), action_start, END)
ROW(518, START, UNOBSERVED, IF(has_run_action), none, END)

ROW(520, START, NO_SERVER, IF(-is_guarded, must_stay_down), start_refuse, NEXT)
ROW(522, START, NO_SERVER, IF(has_crashed), checksums_forget, NEXT)
LOG(525, START, CRASHED | HELD, IF(has_crashed, was_last_primary, should_give_way), way_give, NEXT,
    HELD, "crash recovery would take long, so a standby may take over first (P6-F3)", JOURNAL(MOVES))
ROW(527, START, NO_SERVER, IF(has_begun_hold), none, 560)
ROW(530, START, NO_SERVER, IF(has_crashed, was_last_primary), return_begin, NEXT)
/* The policy's restart takes the short path of a crash. */
ROW(532, START, NO_SERVER, IF(-has_crashed, has_kept_score, is_lowering), return_begin, NEXT)
ROW(533, START, NO_SERVER, ALWAYS, start_begin, NEXT)
/* An incomplete rejoin is no missing disk, and the start reports it. */
LOG(534, START, NO_SERVER, IF(-rejoin_is_incomplete, awaits_directory), lack_hold, NEXT,
    HELD, "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(535, START, NO_SERVER, IF(-has_begun_hold), server_start, 555,
    IN_RECOVERY, "the agent starts the server as a standby (P6-A3)")

LOG(540, START, STANDBYS, IF(is_foreign_standby), standby_restart, 560,
    SAME, "this standby was not started by its agent, and will be restarted (P6-S1)", JOURNAL(RESTARTS))
ROW(542, START, STANDBYS, IF(has_passed_seal), seal_revoke, NEXT)
ROW(544, START, NO_SERVER | STANDBYS | DIVERGED, ALWAYS, none, 560)
ROW(546, START, REPLAYING, IF(replay_is_awaited), none, 560)
/* The server's files cannot be read, and their disk may come back. */
ROW(548, START, UNRESPONSIVE, IF(query_has_failed), unreadable_fail, 555)
/* Whoever started this server may have let it write. */
ROW(550, START, ANY, ALWAYS, unenforced_disown, NEXT)
ROW(552, START, ANY, ALWAYS, running_refuse, NEXT)

/* A recorded hold turns the failure into a success. */
LOG(555, START, UNOBSERVED, IF(has_failed, start_can_wait, awaits_directory), lack_hold, NEXT,
    HELD, "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(557, START, UNOBSERVED, IF(has_failed, start_can_wait), error_hold, NEXT,
    HELD, "the server could not be started, and stays down until the monitor retries (P6-F3)")
ROW(560, START, UNOBSERVED, IF(has_failed), shared_seal_revoke, NEXT)
ROW(561, START, UNOBSERVED, IF(has_failed), positions_publish, NEXT)
ROW(562, START, UNOBSERVED, IF(has_failed, has_kept_score), score_withdraw, END)
ROW(563, START, UNOBSERVED, IF(is_held), shared_seal_revoke, NEXT)
ROW(564, START, UNOBSERVED, ALWAYS, site_await, NEXT)
ROW(565, START, UNOBSERVED, IF(-is_held, is_returning, may_have_veto), score_offer, 575)
ROW(566, START, UNOBSERVED, IF(-is_held, is_returning, has_kept_score, promotes_self), return_record, 575)
ROW(567, START, UNOBSERVED, IF(-is_held, is_returning), return_offer, 575)
ROW(568, START, UNOBSERVED, IF(has_kept_score), score_withdraw, NEXT)
ROW(570, START, UNOBSERVED, IF(-is_held), start_follow, NEXT)
/* The primary may have responded only after the server was started. */
LOG(575, START, UNOBSERVED, IF(has_diverged, accepts_reads), reads_end, NEXT,
    SAME, "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
ROW(577, START, UNOBSERVED, IF(-is_returning, may_hold_reads), reads_review, NEXT)
ROW(578, START, UNOBSERVED, IF(-is_returning), readiness_request, NEXT)
ROW(580, START, UNOBSERVED, IF(has_cluster), alerts_expect, END)

/* --- stop and demote --- */

ROW(600, STOP, UNOBSERVED, IF(is_stopped_for_return), score_expiry_request, END)
/* A failed stop would have the node fenced. The next start writes the records. */
ROW(605, STOP, UNOBSERVED, IF(-has_records), unrecorded_stop, END)
ROW(610, DEMOTE, STANDBYS, ALWAYS, none, END)
ROW(612, DEMOTE, ANY, IF(holds_authority, -stops_next), score_resign, NEXT)
/* While commits block, a checkpoint gains nothing, and a hook waits in vain. */
ROW(614, DEMOTE, ANY, IF(-is_lowering, is_healthy_primary), shutdown_prepare, NEXT)
ROW(620, STOP | DEMOTE, ANY, ALWAYS, unenforced_disown, NEXT)
LOG(625, STOP | DEMOTE, ANY, ALWAYS, server_stop, NEXT,
    NO_SERVER, "the agent stops the server (P6-A1)")
ROW(627, STOP | DEMOTE, UNOBSERVED, IF(has_hidden_nothing), reads_exempt, NEXT)
ROW(630, STOP | DEMOTE, UNOBSERVED, IF(has_marker), authority_end, NEXT)
ROW(632, STOP | DEMOTE, UNOBSERVED, IF(marker_is_unreadable), unreadable_marker_settle, NEXT)
ROW(635, DEMOTE, UNOBSERVED, ALWAYS, site_cede, NEXT)

/* A standby that is started in between would only delay the next primary. */
ROW(640, DEMOTE, UNOBSERVED, IF(-stops_next), none, 656)
ROW(642, STOP | DEMOTE, UNOBSERVED, IF(has_cluster), stopped_publish, NEXT)
ROW(644, STOP | DEMOTE, UNOBSERVED, ALWAYS, seal_await, NEXT)
ROW(646, DEMOTE, UNOBSERVED, IF(may_keep_score), score_keep, NEXT)
ROW(647, DEMOTE, UNOBSERVED, ALWAYS, none, END)
ROW(648, STOP, UNOBSERVED, ALWAYS, kept_score_take, NEXT)
/* Pacemaker omits the demotion before a primary's first monitor. */
ROW(650, STOP, UNOBSERVED, IF(is_lowering, may_keep_score), score_keep, NEXT)
ROW(652, STOP, UNOBSERVED, IF(is_stopped_for_return), score_expiry_request, END)
ROW(654, STOP, UNOBSERVED, ALWAYS, score_withdraw, END)

/* Pacemaker demotes with the parameters of the newest CIB. */
ROW(656, DEMOTE, UNOBSERVED, ALWAYS, history_join, NEXT)
LOG(657, DEMOTE, UNOBSERVED, IF(has_old_history), none, 666,
    HELD, "the data directory is not part of the present history, so the server stays down (P6-S3)")
ROW(658, DEMOTE, UNOBSERVED, ALWAYS, start_begin, NEXT)
LOG(660, DEMOTE, UNOBSERVED, IF(-rejoin_is_incomplete, awaits_directory), lack_hold, NEXT,
    HELD, "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(662, DEMOTE, UNOBSERVED, IF(-has_begun_hold), server_start, NEXT,
    IN_RECOVERY, "the agent starts the former primary as a standby (P6-A3)")
LOG(663, DEMOTE, UNOBSERVED, IF(has_failed, start_can_wait, awaits_directory), lack_hold, NEXT,
    HELD, "a directory is missing, so the server stays down until that is fixed (P6-F3)")
LOG(664, DEMOTE, UNOBSERVED, IF(has_failed, start_can_wait), error_hold, NEXT,
    HELD, "the server could not be started, and stays down until the monitor retries (P6-F3)")
ROW(665, DEMOTE, UNOBSERVED, IF(has_failed, has_cluster), seal_await, END)
ROW(666, DEMOTE, UNOBSERVED, ALWAYS, seal_await, NEXT)
ROW(668, DEMOTE, UNOBSERVED, IF(-is_held, has_resigned, -replay_is_awaited), handover_finish, END)
ROW(670, DEMOTE, UNOBSERVED, IF(-is_held), score_offer, END)

/* --- promote --- */

ROW(700, PROMOTE, UNOBSERVED, ALWAYS, cluster_read, NEXT)
LOG(705, PROMOTE, STOPPED | HELD, IF(-is_guarded, was_stopped), action_start, NEXT,
    IN_RECOVERY, "the server is down, because Pacemaker had planned a stop and then cancelled it. The agent starts the server as a standby first (P6-F3)", JOURNAL(RESTARTS))
ROW(707, PROMOTE, UNOBSERVED, IF(-reports_healthy), none, END)
ROW(710, PROMOTE, UNOBSERVED, IF(-has_contract), request_reject, END)
ROW(715, PROMOTE, PRIMARY, IF(holds_authority), none, END)
/* This machine may have resumed since the worker last read the clocks. */
ROW(718, PROMOTE, UNOBSERVED, IF(has_policies, wants_clock_watch), clocks_await, NEXT)
ROW(720, PROMOTE, UNOBSERVED, ALWAYS, promotion_begin, NEXT)
ROW(721, PROMOTE, STANDBYS, IF(loads_module, -contract_is_outdated), none, 727)
LOG(722, PROMOTE, STANDBYS, IF(has_active_module), contract_adopt, NEXT,
    SAME, "the contract has changed, so this standby applies the new contract before its promotion (P6-S1)")
LOG(723, PROMOTE, STANDBYS, IF(loads_module, contract_is_outdated), candidate_restart, 727,
    SAME, "the server module has not applied the new contract, so this standby will be restarted before its promotion (P6-S1)", JOURNAL(RESTARTS))
/* The old settings would lower k again without an announcement. */
LOG(725, PROMOTE, ANY, IF(-is_guarded, contract_was_raised), candidate_restart, NEXT,
    SAME, "the contract was raised, so this standby will be restarted before its promotion (P6-S1)", JOURNAL(RESTARTS))
/* The new grant records whether the policy has chosen k=0, which the journal must show. */
ROW(727, PROMOTE, STANDBYS, IF(loads_module, is_asynchronous), grants_follow, NEXT)
/* Only the kernel decides. In any other state it has a veto to explain. */
LOG(730, PROMOTE, STANDBYS, ALWAYS, promotion_decide, 735,
    PRIMARY, "the agent promotes the server if that is proven to be safe (P6-A3)")
ROW(732, PROMOTE, ANY, ALWAYS, promotion_decide, NEXT)
ROW(735, PROMOTE, UNOBSERVED, IF(is_permitted), permit_finish, 758)
ROW(740, PROMOTE, UNOBSERVED, IF(is_vetoed), veto_assess, 746)
ROW(741, PROMOTE, UNOBSERVED, ALWAYS, failure_report, NEXT)
ROW(742, PROMOTE, UNOBSERVED, IF(has_failed_early), early_failure_assess, 746)
ROW(743, PROMOTE, UNOBSERVED, IF(-is_guarded, has_cluster), failure_assess, NEXT)
ROW(744, PROMOTE, UNOBSERVED, IF(-must_step_back), none, 755)
LOG(746, PROMOTE, UNOBSERVED, ALWAYS, veto_record, NEXT,
    SAME, "this node is not offered for another promotion for now (P6-F3)")
/* Pacemaker records the failure only after this action, and then runs no monitor here. */
ROW(747, PROMOTE, UNOBSERVED, IF(has_cluster, has_next_candidate), pass_on_request, 750)
ROW(748, PROMOTE, UNOBSERVED, IF(has_cluster, -is_guarded, cause_is_temporary), recheck_request, 750)
ROW(749, PROMOTE, UNOBSERVED, IF(has_cluster, -is_guarded, retries_after_veto), recheck_request, NEXT)
ROW(750, PROMOTE, UNOBSERVED, IF(is_vetoed, -has_next_candidate), primary_end_record, NEXT)
/* Querying the other members takes time, so the veto was recorded first. */
ROW(751, PROMOTE, UNOBSERVED, IF(is_vetoed, -cause_is_temporary, member_is_starting), temporary_cause_record, NEXT)
ROW(752, PROMOTE, UNOBSERVED, IF(has_updated_veto, has_cluster, -is_guarded, -has_next_candidate, -retries_after_veto), recheck_request, NEXT)
/* A missing receipt or a change of the cluster would have stopped any other candidate too. */
ROW(753, PROMOTE, UNOBSERVED, IF(-is_vetoed, evidence_is_outdated, -is_guarded), last_primary_prefer, NEXT)
/* The next candidate needs the report that this attempt has withdrawn. */
ROW(755, PROMOTE, UNOBSERVED, ALWAYS, report_restore, NEXT)
ROW(758, PROMOTE, UNOBSERVED, IF(is_permitted, backlog_is_due), backlog_request, NEXT)
ROW(760, PROMOTE, UNOBSERVED, ALWAYS, promotion_end, END)

/* --- notifications --- */

ROW(800, BEFORE_RETURN | BEFORE_DEMOTION | BEFORE_PROMOTION, UNOBSERVED, IF(report_may_be_due, has_contract), report_publish, NEXT)

ROW(805, BEFORE_RETURN, UNOBSERVED, ALWAYS, pause_record, NEXT)
ROW(807, BEFORE_RETURN, UNOBSERVED, IF(-may_run), none, END)
ROW(810, BEFORE_DEMOTION, UNOBSERVED, IF(-promotion_is_planned), none, 820)
ROW(812, BEFORE_DEMOTION, UNOBSERVED, IF(has_contract), demotion_expect, NEXT)
/* After an interrupted promotion, row 842 comes before the comparison. */
ROW(815, BEFORE_DEMOTION, UNOBSERVED, IF(has_contract, -is_guarded, demotes_other, -attempt_is_open), early_comparison, NEXT)
ROW(820, BEFORE_RETURN | BEFORE_DEMOTION, UNOBSERVED, IF(-demotes_self), none, END)
ROW(822, BEFORE_RETURN | BEFORE_DEMOTION, PRIMARY, IF(is_healthy_primary), checkpoint, END)

LOG(830, BEFORE_PROMOTION, UNOBSERVED, IF(site_is_barred), score_bar, END,
    SAME, "this site must not have a primary, so the agent forbids this node's promotion (P6-A1)")
ROW(832, BEFORE_PROMOTION, UNOBSERVED, IF(is_prepared), none, END)
ROW(833, BEFORE_PROMOTION, UNOBSERVED, IF(wants_grant_watch, grant_watch_is_due, has_seen_grants), grant_watch_begin, NEXT)
ROW(834, BEFORE_PROMOTION, UNOBSERVED, IF(-has_contract), none, END)
ROW(836, BEFORE_PROMOTION, UNOBSERVED, IF(is_compared), none, 850)
ROW(840, BEFORE_PROMOTION, UNOBSERVED, IF(-is_handed_over), positions_query, NEXT)
/* A running server may still be about to leave recovery. */
LOG(842, BEFORE_PROMOTION, UNOBSERVED, IF(attempt_is_open, attempt_was_interrupted), attempt_settle, NEXT,
    SAME, "a promotion of this node was interrupted. This standby will be restarted to determine whether that promotion took effect (P6-F2)", JOURNAL(RESTARTS))
ROW(844, BEFORE_PROMOTION, UNOBSERVED, IF(-is_guarded, promotes_other), preparation_request, NEXT)
ROW(846, BEFORE_PROMOTION, UNOBSERVED, IF(-is_handed_over), positions_compare, 852)
ROW(850, BEFORE_PROMOTION, UNOBSERVED, IF(-candidate_is_recorded), records_settle, NEXT)
ROW(852, BEFORE_PROMOTION, UNOBSERVED, IF(-candidate_is_recorded), candidate_record, END)

/* Pacemaker stops the standby after this notification, so no commit blocks. */
ROW(854, BEFORE_STOP, UNOBSERVED, IF(-has_policies), none, END)
ROW(856, BEFORE_STOP, PRIMARY, IF(holds_authority, stops_streaming_standby, has_active_module), early_lowering, END)

ROW(860, AFTER_CHANGE, UNOBSERVED, IF(has_contract), change_follow, NEXT)
LOG(862, AFTER_CHANGE, UNOBSERVED, IF(has_followed, has_diverged, accepts_reads), reads_end, NEXT,
    SAME, "this standby has diverged from the primary. It will be restarted, and will accept no connections (P6-S3)", JOURNAL(RESTARTS))
LOG(863, AFTER_CHANGE, UNOBSERVED, IF(has_followed, loads_module, -may_be_primary, contract_is_outdated, has_active_module), contract_adopt, 870,
    SAME, "the contract has changed, so this standby applies the new contract without a restart (P6-S1)")
ROW(864, AFTER_CHANGE, UNOBSERVED, IF(has_followed, has_old_settings), settings_restart, NEXT)
ROW(870, AFTER_CHANGE, UNOBSERVED, IF(-is_guarded, has_cluster, other_was_not_promoted), replacement_assess, NEXT)
/* The score comes first, because the vetoed node is eligible again without its failure. */
ROW(871, AFTER_CHANGE, UNOBSERVED, IF(would_be_permitted), instead_offer, NEXT)
LOG(872, AFTER_CHANGE, UNOBSERVED, IF(is_offered_instead), none, NEXT,
    SAME, "another node was not promoted. This node is eligible according to its own records, and Pacemaker tries it next (P6-F3)", JOURNAL(RETRIES))
ROW(873, AFTER_CHANGE, UNOBSERVED, IF(is_offered_instead, candidate_has_failed), failure_clean, NEXT)
ROW(875, AFTER_CHANGE, UNOBSERVED, ALWAYS, comparison_forget, NEXT)
ROW(878, AFTER_CHANGE, UNOBSERVED, IF(may_hold_reads, -may_be_primary), reads_review, NEXT)
ROW(880, AFTER_CHANGE, UNOBSERVED, IF(may_be_primary), standbys_await, NEXT)
ROW(885, AFTER_CHANGE, UNOBSERVED, ALWAYS, site_request, END)
