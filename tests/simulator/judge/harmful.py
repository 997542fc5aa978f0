# SPDX-License-Identifier: GPL-2.0-or-later
"""Seeded bugs whose harm the clients must see. Each has its scenario, and its changes of the product."""
from fixes import LOSS, Change, returns

RECEIPT = "lib/kernel/receipt.c"
MEMBERS = "lib/kernel/members.c"
PAIR = "lib/kernel/pair.c"
TESTIMONY = "lib/records/peers/testimony.c"
POSITIONS = "lib/records/peers/peer_positions.c"
RECHECK = "lib/authority/recheck.c"
UPSTREAM = "lib/standby/upstream.c"

HARM = rf"seed \d+: (?:{LOSS}|needs an operator|forbidden promotion|false acknowledgement)"
# The oracle excuses this loss. It still counts, because the same seeds lose nothing without the bug.
EXCUSED = {"rolled-back-behind": "rollback"}

NO_MAJORITY = [returns("lib/authority/majority.c", "vouch__majority_await", "VOUCH_OK"),
               returns("lib/resource/worker/grant_watch.c", "agent_grant_watch_keep")]
# The wait for a majority prevents the harm of these bugs in their scenarios. So both compared programs omit that wait.
BEHIND_MAJORITY = {"a minority lowers the contract", "the former primary gives no receipt"}

HARMFUL = {
    "no standby has to disconnect": ("resumed", [returns("lib/kernel/resume.c", "vouch__resume_rules", "1")]),
    "a standby follows the lost primary again": (
        "followed-again", [returns("lib/standby/disconnect.c", "vouch__former_primary_check", "VOUCH_OK")]),
    "positions are read before the disconnections": ("resumed-during-collection", [
        Change("lib/evidence/collect.c", "known_collect", "vouch__collect_disconnections(collection, published);", ""),
        Change("lib/evidence/collect.c", "collect_once", "vouch__collect_text_order(collection);",
               "vouch__collect_text_order(collection); vouch__collect_disconnections(collection, published);"),
        Change("lib/kernel/resume.c", "is_detached", "facts->order < evidence->nodes[node].probe.order", "1")]),
    "a live change ignores a suspension": ("false-fencing-then-lowered", [Change(
        "lib/authority/live_change.c", "evidence_collect", "suspension_collect(it, evidence);",
        "suspension_collect(it, evidence); evidence->resume.suspended = VOUCH_UNKNOWN;")]),
    "a lower k needs no receipts": ("missed-lowering", [returns(PAIR, "vouch__pair_needs_receipt", "0")]),
    "a switchover needs no receipts": ("missed-after-seal", [returns(RECEIPT, "vouch__may_miss", "1")]),
    "the former primary gives no receipt": (
        "missed-by-former-primary", [Change(RECEIPT, "vouch__may_miss", "!vouch__may_be_last_holder(evidence, node) &&", "")]),
    "the missing node goes on alone": ("absent-at-lowering", [
        Change(MEMBERS, "vouch__saw_every_claim", "evidence->witnesses.nodes[node].uninterrupted == VOUCH_YES &&", "")]),
    "a witness outlasts its Pacemaker": ("absent-at-lowering", [Change(TESTIMONY, "is_uninterrupted", "strcmp(seen->life, life) == 0", "seen->life[0]")]),
    "a witness without seeing the primary": ("absent-at-lowering", [returns(TESTIMONY, "holder_position", "1")]),
    "a minority lowers the contract": ("lowered-by-minority", [Change("lib/kernel/policy.c", "paired", "evidence->node_count > 2", "0")]),
    "no majority stores a grant": ("reused-epoch-hidden", NO_MAJORITY),
    "led without a comparison": ("diverged-ahead", [returns(UPSTREAM, "vouch__log_is_common", "VOUCH_YES")]),
    "compared while the old receiver may write": (
        "late-wal", [Change(UPSTREAM, "running_compare", "context->engine->follow(", "0 && context->engine->follow(")]),
    "a probe does not record a crash": ("crash-during-cleanup", [returns("lib/resource/actions/action_stop.c", "probed_end_note")]),
    "the policy stops a primary that is then vetoed": ("raising-would-strand", [returns("lib/authority/policy.c", "return_ask", "VOUCH_OK")]),
    "catching up hides a rollback": ("rolled-back-behind", [Change("lib/explain/wal_source.c", "vouch__wal_source", "VOUCH_NO)", "3)")]),
    "a note that a higher timeline hides": ("rolled-back-and-promoted", [
        Change(POSITIONS, "is_news", "return vouch__timelines_pass(", "return is_beyond(note, probe) || vouch__timelines_pass("),
        Change("lib/kernel/positions.c", "vouch__record_prevails", "its != others", "0")]),
    "disowned between the decision and the claim": ("disowned-before-claim", [returns(RECHECK, "grants_recheck", "VOUCH_OK")]),
    "claim in a half that a split has left": ("split-before-claim", [returns(RECHECK, "ring_recheck", "VOUCH_OK")]),
}
