# SPDX-License-Identifier: GPL-2.0-or-later
"""The reasons why a mutation of `mutate` can do no harm. A key is the beginning of a mutation's name: a file, a function, or one mutation.

Harm is a lost commit, a split brain, a crash, or an outage that the product would not have without the mutation.
"""
REPORTED = "The result is only shown to people."
NO_MEMORY = "The result differs only after a failed allocation."

HARMLESS: dict[str, str] = {
    "authority/pause.c ": REPORTED + " It is the length of an outage.",
    "authority/receipts.c unconfirmed_report ": REPORTED,
    "authority/recovery_attempt.c conclusion_describe ": REPORTED,
    "authority/recovery_attempt.c ending_account ": REPORTED,
    "records/events/alert_": "No decision reads an alert.",
    "records/events/cluster_history.c ": REPORTED + " It is part of `vouch history`.",
    "records/events/shared_history.c ": REPORTED + " It is part of `vouch history`.",
    "records/peers/observations.c vouch__writers_": "No decision reads the record of the asynchronous writers.",
    "standby/long_replay.c vouch__long_replay_text ": REPORTED,
    "standby/long_replay.c vouch__replay_left ": REPORTED,
    "standby/readiness.c files_check ": REPORTED + " A promotion checks the files itself.",
    "authority/adoption.c marker_write dropped: vouch__mark_raise": "The stop before the first promotion raises the mark beyond this position.",
    "authority/contract.c vouch__contract_settle false: granted->cluster": REPORTED + " It is a line in the log.",
    "authority/members.c note false: strcmp(now.present, noted->present) == 0": "The same list is written again.",
    "authority/new_branch.c may_lack_commits true: ": "The verdict has no objection to coverage, so the needless new history loses no commit.",
    "authority/promotion_move.c vouch__promotion_grant_void dropped: vouch__state_remove": "Recovery removes the marker of a void grant at the next start.",
    "authority/promotion_records.c vouch__promotion_record false: run->ended_in": REPORTED + " Only `vouch explain` reads ended_by.",
    "authority/recovery.c lacks_amendment true: last->epoch": "The CIB rejects an amendment unless it has that grant with a lower number.",
    "authority/recovery.c own_newest_restore true: strcmp(": "vouch__grant_keep() restores the amendment too, and the testimony has it meanwhile.",
    "evidence/collect_answers.c is_probed_ahead false: ": "The member is queried again, which only takes time.",
    "evidence/collect_answers.c is_probed_ahead true: ahead->probers[member].started": "A probe that has not started has a zero deadline.",
    "evidence/collect_local.c vouch__collect_sealed_record false: seal->condition": "An absent seal has timeline 0, which record_observe() rejects.",
    "evidence/collect_new_branch.c old_timeline_find true: is_other_cluster": "A new history skips one more timeline number.",
    "evidence/collect_new_branch.c reach_raise boundary: timeline": "An equal value is assigned.",
    "evidence/held_replay.c is_held true: ": "These conditions only save a call of held_observe(), which decides.",
    "evidence/judged_records.c vouch__records_as_read true: memcmp": REPORTED + " It is the stored document, and the kernel decides from the structure.",
    "records/authority/fencing_snapshot.c ids_fill true: ok": NO_MEMORY,
    "records/authority/fencing_snapshot.c vouch__candidate_fencings_settle false: grant->run == 0": "is_of() compares the run, and a stored run is never 0.",
    "records/authority/incarnation.c vouch__incarnation_journal dropped: ": "Only people read this record. The incarnation has its own file.",
    "records/authority/marker.c incarnation_check false: code == VOUCH_E_MEMORY": NO_MEMORY,
    "records/authority/marker.c vouch__marker_judge true: witness->incarnation[0]": "vouch__holds_authority() passes no empty incarnation. The other caller only reports.",
    "records/authority/operator_records.c losses_file_add dropped: ": "No decision reads the list of accepted losses.",
    "records/history/present_history.c vouch__history_draw false: ": "The result differs only if the kernel provides no random numbers.",
    "records/peers/observations.c vouch__text_order_note true: strcmp(known.icu": "A server loads another ICU only in another run, which is compared too.",
    "standby/before_promotion.c is_newest true: strcmp(last->holder": "The next operand compares the incarnation, which only one node has.",
    "standby/commit_block.c vouch__block_record dropped: vouch__state_forget": "A record that stays expires.",
    "standby/own_report.c vouch__reports_add true: probes[i]": "vouch__file_report_probe() changes a probe only if that member now rejects queries.",
    "standby/peer_positions_tell.c server_add false: vouch__file_report_put": NO_MEMORY,
    "standby/peer_queries.c vouch__plain_names true: changed": "The same list is written again.",
    "standby/rejoin.c vouch__rejoin_compare true: own_end > fork.end_lsn": REPORTED + " It is the size of the discarded WAL.",
    "standby/upstream.c cascade_follow false: from == primary": "hears() then fails, because the primary has no WAL sender for itself.",
}
