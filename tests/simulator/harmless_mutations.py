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
    "standby/running_command.c share_parse ": REPORTED + " It is the progress of a base backup.",
    "authority/adoption.c marker_write dropped: vouch__mark_raise": "The stop before the first promotion raises the mark beyond this position.",
    "authority/members.c note false: strcmp(now.present, noted->present) == 0": "The same list is written again.",
    "authority/promotion_move.c vouch__promotion_grant_void dropped: vouch__state_remove": "Recovery removes the marker of a void grant at the next start.",
    "authority/recovery.c lacks_amendment true: last->epoch": "The CIB rejects an amendment unless it has that grant with a lower number.",
    "evidence/collect_answers.c is_probed_ahead false: ": "The member is queried again, which only takes time.",
    "evidence/held_replay.c is_held true: ": "These conditions only save a call of held_observe(), which decides.",
    "records/authority/fencing_snapshot.c ids_fill true: ok": NO_MEMORY,
    "records/authority/fencing_snapshot.c vouch__candidate_fencings_settle false: grant->run == 0": "is_of() compares the run, and a stored run is never 0.",
    "records/authority/incarnation.c vouch__incarnation_journal dropped: ": "Only people read this record. The incarnation has its own file.",
    "records/authority/marker.c incarnation_check false: code == VOUCH_E_MEMORY": NO_MEMORY,
    "records/history/present_history.c vouch__history_draw false: ": "The result differs only if the kernel provides no random numbers.",
    "standby/commit_block.c vouch__block_record dropped: vouch__state_forget": "A record that stays expires.",
    "standby/peer_queries.c vouch__plain_names true: changed": "The same list is written again.",
}
