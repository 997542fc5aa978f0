#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Fault 2: asynchronous contract, replication stalled, power off: vetoed with
P6-S1, at most one attempt on each standby, the standbys never stop serving reads."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402


def starts(it, node):
    return it.sql(node, "select pg_postmaster_start_time()")


def veto(report):
    with lab("va", "--sync-k", "0") as it:
        before = {node: starts(it, node) for node in ("n2", "n3")}
        it.run("workload", "start")
        time.sleep(3)
        it.run("stall")
        time.sleep(2)
        it.run("power", "off", "n1")
        it.wait_for("somebody was asked and refused", lambda: it.attempts(["n2", "n3"]) >= 1, 90)
        # Long enough for a loop to show itself; the count decides, not the time. Pacemaker may start n1's spare instance on the
        # blocked node, and then try the other standby.
        time.sleep(50)
        it.run("workload", "stop")
        done = {node: it.decisions(node) for node in ("n2", "n3")}
        all_of_them = done["n2"] + done["n3"]
        report.check("asynchronous: no standby is tried twice", max(map(len, done.values())) == 1, all_of_them)
        report.check("asynchronous: each attempt was denied", {one["outcome"] for one in all_of_them} == {"denied"}, all_of_them)
        asked = "n2" if done["n2"] else "n3"
        verdict = it.verdict(asked)
        report.check("asynchronous: vetoed with P6-S1",
                     verdict["decision"] == "veto" and verdict["invariant"] == "P6-S1", verdict["why"])
        report.check("asynchronous: the veto says what would unblock it",
                     any(f.get("unblock") for f in verdict["findings"] if f["outcome"] == "unproven"),
                     verdict["findings"])
        shown = it.run("crm_mon").stdout
        report.check("asynchronous: crm_mon shows the cause and the action",
                     "only n1 is known to have every commit. Start n1." in shown, shown)
        for node in ("n2", "n3"):
            rows = it.sql(node, "select count(*) from acked")
            report.check("asynchronous: %s still answers reads" % node, rows.isdigit() and int(rows) > 0, rows)
            report.check("asynchronous: %s is still a standby" % node,
                         it.sql(node, "select pg_is_in_recovery()") == "t", "it is writable")
            report.check("asynchronous: %s was neither stopped nor restarted" % node,
                         starts(it, node) == before[node], "%s, then %s" % (before[node], starts(it, node)))
        it.run("power", "on", "n1")
        it.wait_for("n1 is the primary again", lambda: it.promoted() == "n1", 90)
        done = it.run("verify", check=False)
        report.check("asynchronous: the last holder is back, and promoted without a word (P6-F3)", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"asynchronous": veto}))
