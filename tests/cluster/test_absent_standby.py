#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1: the policies let neither an absent standby nor a failed network prevent a safe failover."""
import contextlib
import os
import sys
from typing import Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import live  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from policies import Pair, other, pair  # noqa: E402
from standbys import everybody_counts, pacemaker_start, pacemaker_stop, started  # noqa: E402

GATEWAY = "10.86.0.1"  # the lab's switch


def revoked(it: Lab, primary: str, standby: str) -> None:
    cluster = Pair(it)
    cluster.until(standby + " has left the synchronous set", lambda: live.enforced(it, primary) == (1, 1)
                  and "removed %s from the synchronous set" % standby in cluster.status(primary))


@contextlib.contextmanager
def without_n3(report: Report) -> Iterator[Pair]:
    """Corosync keeps running on the absent node, so that the last node has quorum."""
    with lab("as", "--frugal", "--stonith-action", "off", *live.MODULE) as it:
        cluster = Pair(it)
        everybody_counts(it)
        cluster.choose("absent_standby", "revoke")
        before = started(it, "n1")
        it.run("workload", "start", "--clients", "1", "--rate", "4")
        pacemaker_stop(it, "n3")
        revoked(it, "n1", "n3")
        report.check("n3 leaves the synchronous set without a restart", started(it, "n1") == before)
        yield cluster
        loss = cluster.loss()
        report.check("no acknowledged commit is lost", not loss, loss)


def patched(report: Report) -> None:
    with without_n3(report) as cluster:
        it, status = cluster.it, cluster.status("n2")
        report.check("status says that a failover is possible", "no failover" not in status and "can take over" in status, status)
        doctor = it.on("n1", "vouch", "--output-as=json", "doctor", check=False).stdout
        report.check("doctor confirms the policy", "absent_standby=revoke applies" in doctor, doctor)
        it.run("power", "off", "n1")
        cluster.until("n2 is promoted", lambda: it.sql("n2", "select pg_is_in_recovery()") == "f")
        report.check("n2 is promoted with the full contract, and waits for a standby", live.enforced(it, "n2") == (1, 2) and not cluster.commits("n2"))
        pacemaker_start(it, "n3")
        cluster.until("n3 acknowledges for the new primary", lambda: cluster.commits("n2"))


def lone_return(report: Report) -> None:
    with without_n3(report) as cluster:
        it, before = cluster.it, started(cluster.it, "n1")
        pacemaker_stop(it, "n2")
        report.check("k is not lowered for the last standby", not cluster.commits("n1") and live.enforced(it, "n1") == (1, 1))
        pacemaker_start(it, "n3")
        cluster.until("n3 returns while no other standby is connected", lambda: cluster.commits("n1"))
        revoked(it, "n1", "n2")
        report.check("the primary was not restarted", started(it, "n1") == before)
        history = it.on("n1", "vouch", "history").stdout
        report.check("the history has both steps", "narrowed by policy" in history and "restored by policy" in history, history)
        report.check("the metrics count them", cluster.metric("n1", "policy_revoked_total") == 2 and cluster.metric("n1", "policy_returned_total") > 0)
        for request in ("revoke-%d-n1-1", "return-%d-n1-3"):
            done = it.on("n1", "vouch", "replay", request % cluster.metric("n1", "current_epoch"), check=False)
            report.check("the decision to %s replays" % request[:6], done.returncode == 0, done.stdout + done.stderr)


def silent_cut(report: Report) -> None:
    with pair("an", *live.MODULE) as two:
        it, primary = two.it, two.primary()
        standby, before = other(primary), started(it, primary)
        two.choose("ping_addresses", GATEWAY)
        it.run("workload", "start", "--clients", "1", "--rate", "4")
        it.run("isolate", standby, "--only", "sql")
        two.lowered(primary)
        it.run("heal", standby)
        live.raised(two, primary)
        report.check("a silent cut of the standby lowers the contract once, without a restart",
                     two.metric(primary, "policy_lowered_total") == 1 and started(it, primary) == before)


def network(report: Report) -> None:
    with pair("an", *live.MODULE) as two:
        it, primary = two.it, two.primary()
        standby = other(primary)
        it.run("workload", "start", "--clients", "1", "--rate", "4")
        two.choose("ping_addresses", "{0} {0}:5432".format(GATEWAY))
        for node in (primary, standby):
            it.on(node, "nft", "add table inet echo; add chain inet echo in { type filter hook input priority 0; }; "
                  "add rule inet echo in icmp type echo-reply drop")
        it.run("isolate", primary, "--only", "sql")
        report.check("the unreachable primary blocks commits", not two.commits(primary))
        two.until("the policy is refused", lambda: "reaches none of its ping_addresses" in two.status(primary))
        print("# " + two.status(standby), flush=True)
        report.check("the unreachable primary keeps its contract", live.enforced(it, primary) == (1, 1))
        it.run("power", "off", primary)
        two.lowered(standby)
        loss = two.loss()
        report.check("the standby takes over with every commit", not loss, loss)


if __name__ == "__main__":
    sys.exit(main({"patched": patched, "lone_return": lone_return, "silent_cut": silent_cut, "network": network}))
