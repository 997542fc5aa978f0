# SPDX-License-Identifier: GPL-2.0-or-later
"""Fixes from the git history, and the changes that take each one out of today's code. tests/simulator/revert applies them."""
from typing import NamedTuple


class Change(NamedTuple):
    path: str
    function: str
    old: str  # if empty, `new` becomes the function's first statement
    new: str


class Fix(NamedTuple):
    commit: str
    theme: str  # of generator.c or module_schedules.c
    fault: str
    failure: str  # a regular expression for the oracle's message
    changes: list[Change]
    event: str = ""  # an event that the shrunk schedule must have
    unfound: str = ""  # the likely reason why the simulator does not find the fault


def returns(path: str, function: str, value: str = "") -> Change:
    return Change(path, function, "", f"return {value};")


LOSS = "data loss|split brain"
OUTAGE = "no primary|not promoted|commits block"
SHOWN = "data loss: n. showed"
STOP = "lib/resource/actions/action_stop.c"
KEEPS_REPORT = returns("lib/resource/worker/crash_watcher.c", "agent_report_withdraw", "PCMK_OCF_OK")
IGNORES_STALE = Change("lib/kernel/amendment.c", "vouch__is_applied", "facts->stale_processes == 0", "1")

FIXES = {
    "receipt": Fix(
        "b32b4fdc", "delivery", "A member that missed a grant is promoted without the later commits.", LOSS,
        [returns("lib/authority/receipts.c", "receipts_await", "VOUCH_OK")],
        unfound="The wait for a majority prevents the same loss. Without that wait, 30 schedules find it."),
    "page-cache": Fix(
        "a0aea3bf", "page-cache", "WAL that is only in the page cache becomes the high-water mark.", OUTAGE,
        [returns("lib/records/authority/incarnation.c", "vouch__directory_flush", "VOUCH_OK")]),
    "witnesses": Fix(
        "1489dea7", "amnesia", "An earlier primary is promoted beside a reinstalled node.", LOSS,
        [Change("lib/kernel/witness.c", "latest", "", "return vouch__holds(VOUCH_R_WITNESS_ALL, VOUCH_NO_NODE, evidence->node_count, 0);")],
        event="reinstall"),
    "crash-report": Fix(
        "142aed4c", "cleanup", "A crash report that coincides with a cleanup makes Pacemaker restart the server forever.", OUTAGE,
        [KEEPS_REPORT]),
    "recloned-marker": Fix(
        "c9eb04cc", "workload", "A crashed primary with a new incarnation never starts, because of its old marker.", OUTAGE,
        [Change("lib/authority/recovery.c", "vouch__recover_locked", "vouch__marker_read_of_any_life", "vouch__marker_read")]),
    "disconnection": Fix(
        "1b561750", "resume", "The standbys acknowledge the commits of a fenced primary that resumes.", LOSS,
        [returns("lib/evidence/collect_resume.c", "vouch__collect_disconnections"), returns("lib/standby/disconnect.c", "disconnect", "0"),
         returns("lib/standby/disconnect.c", "vouch__former_primary_check", "VOUCH_OK")]),
    "peer-positions": Fix(
        "a343747c", "lag", "A standby that was rolled back to a snapshot passes for one with every commit.", LOSS,
        [returns("lib/evidence/collect_positions.c", "vouch__collect_notes")], event="rollback"),
    "pushed-cib": Fix(
        "7eec4087", "old-cib", "A saved CIB removes the newest grant, and the former primary is promoted.", LOSS,
        [returns("lib/evidence/collect_history.c", "testimony_add", "VOUCH_OK"), returns("lib/authority/recovery.c", "vouch__grant_keep"),
         Change("lib/evidence/collect_history.c", "vouch__collect_testimony", "if (context->cluster_ops->generation_seen)", "if (0)")],
        unfound="The wait for a majority prevents the same loss. Without that wait, 435 schedules find it."),
    "stop-voids-grant": Fix(
        "7442d39f", "interruption", "A stop removes the marker of an interrupted promotion, whose grant then passes for void.", f"{LOSS}|{OUTAGE}",
        [returns("lib/authority/recovery.c", "vouch__grant_settle", "VOUCH_OK"), returns("lib/authority/recovery.c", "transition_visit", "0")]),
    "incomplete-record": Fix(
        "7a8844c6", "page-cache", "A primary that crashed within a long WAL record seems to be behind its standbys.", OUTAGE,
        [returns("lib/evidence/collect_local.c", "vouch__collect_partial_record")]),
    "rejecting-standby": Fix(
        "6e777b09", "workload", "After a crash in a batch job, no standby opens, and none can report its WAL position.", OUTAGE,
        [returns("lib/standby/own_report.c", "vouch__report_review", "0")]),
    "contract-restart": Fix(
        "d43e6a92", "cleanup", "The restart for a contract change coincides with a cleanup, and Pacemaker repeats it forever.", OUTAGE,
        [KEEPS_REPORT,
         Change("lib/commands/contract/contract_set.c", "contract_restart_forget", "vouch__deadline_in(SETTLE_MS)", "it->deadline"),
         Change("lib/commands/contract/contract_set.c", "next_epoch_await", "vouch__deadline_left_ms(clearing) == 0", "0")]),
    "late-checkpointer": Fix(
        "f9a83c51", "reload", "A raise from k=0 is settled before commits wait.", LOSS, [IGNORES_STALE], event="checkpointer-late"),
    "late-sender": Fix(
        "f9a83c51", "reload", "A change is settled while a WAL sender still has the old contract.", LOSS, [IGNORES_STALE], event="sender-late"),
    "both-bind": Fix(
        "f9a83c51", "widening", "During a raise, the old and the new contract bind, but a commit satisfies neither.", LOSS,
        [Change("lib/records/authority/amendment.c", "vouch__amendment_begin", "widen(&transitional, &before);",
                "if (wanted->k <= before.k || vouch__amendment_is_pending(grant)) widen(&transitional, &before);"),
         returns("lib/kernel/amendment.c", "covers", "1")], event="sender-late"),
    "amendment": Fix(
        "f9a83c51", "unheard", "A standby that lacks the row of a live lowering is promoted under the former contract.", LOSS,
        [returns("lib/authority/live_change.c", function, "VOUCH_OK") for function in ("amendment_record", "records_check")]),
    "amendment-receipt": Fix(
        "f9a83c51", "unheard", "A member that missed an amendment is promoted under the former contract.", LOSS,
        [Change("lib/authority/live_change.c", "vouch__live_change_confirm", "vouch__receipts_await(", "0 && vouch__receipts_await("),
         returns("lib/authority/receipts.c", "vouch__receipts_check", "VOUCH_OK")], event="cib-lag"),
    "read-hold": Fix(
        "26ca25fd", "reads", "A former primary shows commits that its successor lacks.", SHOWN,
        [returns("lib/authority/held_reads.c", "vouch__must_hold_reads", "0")]),
    "early-release": Fix(
        "26ca25fd", "reads", "A new primary shows recovered commits that no standby has.", SHOWN,
        [returns("lib/authority/held_reads.c", "every_member_has_wal", "1")]),
    "disown-after-stop": Fix(
        "dcc3c92c", "aimed", "A stop looks for a manual primary only after it has stopped that server.", LOSS,
        [Change(STOP, "step_unenforced_disown", "", "if (run->action == AGENT_STOP || run->action == AGENT_DEMOTE) return;"),
         Change(STOP, "step_server_stop", "end_keep(run);",
                "end_keep(run); if (agent_records_open(run)) agent_unenforced_disown(agent, run->context);")]),
    "wal-comparison": Fix(
        "e3280a8c", "lag", "A standby follows a primary without comparing their WAL, and acknowledges commits that it lacks.", LOSS,
        [returns("lib/standby/upstream.c", "vouch__log_is_common", "VOUCH_YES")],
        unfound="Only blocked commits show, because nobody learns of the divergence. The loss needs two timelines with one number."),
    "stopped-position": Fix(
        "8e219413", "lag", "A demotion starts a standby whose stopped position is still published.", LOSS,
        [Change("lib/resource/server_start.c", "start_server", "vouch__stopped_end(context, agent->deadline, error)", "VOUCH_OK")],
        unfound="It needs a demotion before an abandoned stop, a second demotion, and then a failover beside that silent standby."),
    "rolled-back-grant": Fix(
        "c0a01798", "amnesia", "A node that was rolled back declares its own promotion void.", LOSS,
        [Change("lib/authority/recovery.c", "was_asked_here", "*asked = 0;", "")],
        unfound="It needs a rollback between a promotion and the closing of its grant, which no theme aims at."),
    "lost-grant": Fix(
        "471fa9d2", "old-cib", "A primary does not put its grant back into an older CIB.", OUTAGE,
        [returns("lib/authority/recovery.c", "grant_restore")],
        unfound="The members' testimony now carries the same grant."),
    "suspension": Fix(
        "bfcfce55", "resume", "One of two nodes is promoted after a pause in which an operator lowered the contract.", LOSS,
        [Change("lib/evidence/collect_resume.c", "vouch__collect_suspension", "", "if (!collection->config->continues_alone) return;")],
        unfound="It needs false fencing, a manual change to k=0 during the pause, and then the loss of the primary."),
    "weaker-candidate": Fix(
        "d2956778", "interruption", "A candidate that still runs with a former, lower k lowers the contract unannounced.", LOSS,
        [returns("lib/authority/contract.c", "vouch__contract_is_weaker", "0")],
        unfound="It needs the loss of the primary just after k was raised, and then a power failure that hides the next grant."),
    "two-primaries": Fix(
        "d0b370fb", "resume", "A standby that finds a resumed primary beside its successor follows neither.", OUTAGE,
        [returns("lib/standby/upstream.c", "former_primaries_omit")],
        unfound="Commits block only while the former primary runs. The oracle requires service only after the repairs."),
    "unverified": Fix(
        "51f7f88f", "interruption", "A primary keeps running although its promotion was interrupted before the epoch row.", f"{LOSS}|{OUTAGE}",
        [returns("lib/resource/actions/monitor_primary.c", "fact_is_unverified", "0")],
        unfound="Pacemaker records the interrupted promote action as failed, and the repairs follow before a failover needs the row."),
    "damaged-tables": Fix(
        "a42f5649", "workload", "After a user has dropped vouch's tables, no later promotion is provable.", OUTAGE,
        [returns("lib/resource/admission.c", "records_repair", "0")],
        unfound="Only a failover is vetoed. The repairs bring the last primary back, which needs no row."),
    "former-incarnation": Fix(
        "7442d39f", "interruption", "A restored data directory declares the promotion of its predecessor void.", LOSS,
        [Change("lib/authority/recovery.c", "grant_resolve", "open && strcmp(grants[i].incarnation, incarnation) != 0", "0")],
        unfound="It needs commits that no standby has, between a promotion and the closing of its grant, and then a restore."),
    "crash-ring": Fix(
        "541e1fd5", "cleanup", "A crash that only a probe finds is not recorded, and the last primary is vetoed.", OUTAGE,
        [returns(STOP, "probed_end_note")],
        unfound="The veto lasts only while the other node is away. The oracle requires a primary only after the repairs."),
    "restart-request": Fix(
        "7d669428", "cleanup", "A restart is requested right after a cleanup, and Pacemaker repeats it forever.", OUTAGE,
        [Change("lib/commands/member_checks.c", "is_promoted", "vouch__operations_show_primary(&node->operations)", "1")],
        unfound="The command now withdraws such a report (d43e6a92), so the restarts end."),
}
