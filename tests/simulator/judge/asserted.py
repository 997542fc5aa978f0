# SPDX-License-Identifier: GPL-2.0-or-later
"""Seeded bugs that break an assertion of transitions.c, or an invariant. Each has its scenario, the failure, and its change."""
from fixes import Change, returns

RESOURCE = "lib/resource/"

FOR_ASSERTIONS = {
    "healthy": "set k=1; recover",  # These bugs already fail while the cluster starts.
    "standby-started-as-primary": "set k=1; after 0 manual-primary n3; recover",
    "facts-in-a-failover": "set k=1; after 0 fact-orders n1; after 0 power-off n1; recover",
    "failover": "set k=1; after 0 power-off n1; recover",
    "failover-beside-a-rollback": """set k=1; after 0 snapshot n2; after 70000 cut n1 n2 value=2; after 0 rollback n2
        after 70000 report n2""",
}

ASSERTED = {
    "a start that starts no server": (
        "healthy", "assertion: row 535 has not reached its state", [returns(RESOURCE + "server_start.c", "step_server_start")]),
    "a step that leads to another state than its row": (
        "healthy", "assertion: row 535 has led to a state that it does not name",
        [Change(RESOURCE + "server_start.c", "step_server_start", "", "run->state = AGENT_PRIMARY;")]),
    "a step that stops the server, although its row keeps the state": (
        "healthy", "assertion: row 333 starts, stops or promotes a server, and names no state",
        [Change(RESOURCE + "actions/monitor_primary.c", "step_primary_report", "", "step_server_stop(run);")]),
    "a failing step that reports success": (
        "standby-started-as-primary", "assertion: row 210 has not failed its action",
        [Change(RESOURCE + "actions/monitor_primary.c", "step_unpromoted_fail", "unpromoted_report(run)", "run->result = PCMK_OCF_DEGRADED_PROMOTED")]),
    "a fact that reads what another fact has found": (
        "facts-in-a-failover", "assertion: the fact sees_primary depends on the order",
        [returns(RESOURCE + "refused_reads.c", "fact_sees_primary", "run->details.could_restart.code != VOUCH_OK")]),
    "a disconnection that leaves the WAL receiver running": ("failover", "invariant disconnection", [
        Change("lib/standby/disconnect.c", "disconnect", "runs(config) != VOUCH_NO", "runs(config) == VOUCH_NO")]),
    "a recorded position that falls": ("failover-beside-a-rollback", "invariant position", [
        Change("lib/records/peers/peer_positions.c", "is_news", "replayed_lsn > note->lsn", "replayed_lsn != note->lsn")]),
    "a promotion that waits for no majority": ("failover", "invariant majority", [
        returns("lib/authority/majority.c", "vouch__majority_await", "VOUCH_OK"),
        returns("lib/resource/worker/grant_watch.c", "agent_grant_watch_keep")]),
}
