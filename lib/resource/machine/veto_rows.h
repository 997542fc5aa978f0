/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This table handles a vetoed or failed promotion (P6-F3). It has the columns
 * of rows.h, and the states of AGENT_VETO_STATES. An action enters it in the
 * state UNCHECKED. The jobs enter it in VETOED or PASSED_ON.
 */
// clang-format off

/* --- the promote action records the veto --- */

ROW(740, PROMOTE, UNCHECKED, IF(is_vetoed), veto_assess, INELIGIBLE, NEXT)
/* Behind a guard the wrapped agent sets the scores, so this node would be tried again. */
ROW(739, PROMOTE, INELIGIBLE, IF(-is_guarded), remedy_find, SAME, NEXT)
ROW(741, PROMOTE, UNCHECKED, ALWAYS, failure_report, SAME, NEXT)
ROW(742, PROMOTE, UNCHECKED, IF(has_failed_early), early_failure_assess, INELIGIBLE, NEXT)
ROW(743, PROMOTE, UNCHECKED, IF(-is_guarded, has_cluster), failure_assess, INELIGIBLE | NO_VETO, NEXT)
LOG(746, PROMOTE, INELIGIBLE, ALWAYS, veto_record, VETOED, NEXT,
    "this node is not offered for another promotion for now (P6-F3)")
/* Pacemaker records the failure only after this action, and then runs no monitor here. */
ROW(747, PROMOTE, VETOED, IF(has_cluster, has_next_candidate), pass_on_request, PASSED_ON, NEXT)
ROW(748, PROMOTE, VETOED, IF(has_cluster, -is_guarded, cause_is_temporary), recheck_request, WATCHED, NEXT)
ROW(749, PROMOTE, VETOED, IF(has_cluster, -is_guarded, retries_after_veto), recheck_request, WATCHED, NEXT)
ROW(750, PROMOTE, RECORDED, IF(is_vetoed, -has_next_candidate), primary_end_record, SAME, NEXT)
/* Querying the other members takes time, so the veto was recorded first. */
ROW(751, PROMOTE, RECORDED, IF(is_vetoed, -cause_is_temporary, member_is_starting), temporary_cause_record, SAME, NEXT)
ROW(752, PROMOTE, VETOED, IF(has_cluster, -is_guarded, cause_is_temporary), recheck_request, WATCHED, NEXT)
/* A missing receipt or a change of the cluster would have stopped any other candidate too. */
ROW(753, PROMOTE, RECORDED, IF(-is_vetoed, evidence_is_outdated, -is_guarded), last_primary_prefer, SAME, NEXT)

/* --- probes restore the promotion score --- */

RUN(MONITORS, UNCHECKED, veto_observe)
/* A server that kept running while Pacemaker was down has no score. */
ROW(328, PROBES, NO_VETO, IF(-is_guarded, has_agent_settings), score_offer, SAME, END)
/* The cleanup may have come from the next candidate, and not from an operator. */
ROW(329, PROBES, VETOED, IF(other_is_tried_first), verdict_reassess, ELIGIBLE | INELIGIBLE, NEXT)
LOG(330, PROBES, INELIGIBLE, ALWAYS, none, SAME, END,
    "the promotion of this standby was vetoed, and Pacemaker tries another node next (P6-F3)")
ROW(331, PROBES, VETOED | ELIGIBLE, ALWAYS, score_restore, SAME, END)

/* --- another node was promoted --- */

/* The veto stays while this node could not take over from the new primary. */
ROW(362, MONITOR, VETOED, IF(veto_is_answered, -is_guarded, veto_stands), none, SAME, END)
LOG(363, MONITOR, VETOED, IF(veto_is_answered), veto_remove, ANSWERED, NEXT,
    "another node was promoted, so the earlier veto of this standby ends (P6-F3)")
/* The failure would keep Pacemaker from trying this node at the next failover. */
ROW(377, MONITOR, ANSWERED, IF(promotion_has_failed), own_failure_clean, NO_VETO, END)
ROW(378, MONITOR, ANSWERED, ALWAYS, old_failures_clean, NO_VETO, END)

/* --- this node's verdict may have changed --- */

ROW(380, MONITOR | RECHECK, VETOED, IF(veto_may_end), veto_recheck, ELIGIBLE | INELIGIBLE, NEXT)
ROW(383, MONITOR | RECHECK, ELIGIBLE, ALWAYS, retry_offer, SAME, NEXT)
/* Only a failure from before the new verdict is cleaned up. */
ROW(384, MONITOR | RECHECK, ELIGIBLE, IF(had_failed), own_failure_clean, SAME, END)
ROW(386, MONITOR | RECHECK, INELIGIBLE, IF(has_next_candidate, -is_guarded, is_blocked), next_candidate_record, PASSED_ON, NEXT)
LOG(388, MONITOR | RECHECK, PASSED_ON, ALWAYS, own_failure_clean, SAME, NEXT,
    "the promotion of this standby was vetoed, but another node would now be permitted. The agent lets Pacemaker try that node (P6-F3)", JOURNAL(RETRIES))
LOG(390, PASS_ON, PASSED_ON, ALWAYS, own_failure_clean, SAME, NEXT,
    "this node was not promoted. Another node may be eligible, and Pacemaker tries that node next (P6-F3)", JOURNAL(RETRIES))
/* The next node may have been vetoed earlier, without this node's response. */
ROW(392, MONITOR | RECHECK | PASS_ON, PASSED_ON, IF(next_is_blocked), next_failure_clean, SAME, END)

/* --- Pacemaker does not monitor a vetoed node, so another standby offers itself --- */

ROW(367, MONITOR, NO_VETO, IF(-is_streaming, -has_just_lost, -is_guarded), contract_load, NO_PRIMARY, NEXT)
ROW(370, MONITOR, NO_PRIMARY, IF(other_has_failed, may_replace_candidate), replacement_assess, COULD_REPLACE, NEXT)
/* Without that record, this standby is no witness for the vetoed node (rules 700 and 715). */
ROW(374, MONITOR, NO_PRIMARY, IF(lacks_epoch_record, other_has_failed, -may_replace_candidate), missing_wal_fetch, SAME, NEXT)
ROW(371, MONITOR, NO_PRIMARY, ALWAYS, lost_score_restore, SAME, END)
LOG(372, MONITOR, COULD_REPLACE, ALWAYS, instead_offer, OFFERED | COULD_REPLACE, NEXT,
    "another node was not promoted. This node is eligible, and Pacemaker may now try it (P6-F3)", JOURNAL(RETRIES))
ROW(373, MONITOR, OFFERED | COULD_REPLACE, ALWAYS, other_failure_clean, SAME, END)

ROW(870, AFTER_CHANGE, UNCHECKED, IF(-is_guarded, has_cluster, other_was_not_promoted), replacement_assess, COULD_REPLACE, NEXT)
/* The score comes first, because the vetoed node is eligible again without its failure. */
ROW(871, AFTER_CHANGE, COULD_REPLACE, ALWAYS, instead_offer, OFFERED | COULD_REPLACE, NEXT)
LOG(872, AFTER_CHANGE, OFFERED, ALWAYS, none, SAME, NEXT,
    "another node was not promoted. This node is eligible according to its own records, and Pacemaker tries it next (P6-F3)", JOURNAL(RETRIES))
ROW(873, AFTER_CHANGE, OFFERED, IF(candidate_has_failed), candidate_failure_clean, SAME, END)
