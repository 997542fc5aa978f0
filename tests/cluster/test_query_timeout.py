#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A partition cuts the primary off from the other nodes, and clients cancel their waiting commits. With the server module, the
failover loses nothing that a client saw (P6-S1). As a control, the same failover without the module must lose rows.

usage: test_query_timeout.py [with-module] [without-module]"""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import clients  # noqa: E402
from labtest import lab, main  # noqa: E402
from partitions import DRIVERS, Vouch, VouchWithModule, at_risk  # noqa: E402
from vouchlab import history, workload  # noqa: E402


def has_retried(cluster):
    calls = list(workload.calls(cluster.lab))
    cancelled = at_risk(calls, present=set())
    return set(DRIVERS) == {result["driver"] for _, result in calls if result and result.get("retry") and tuple(result["value"]) in cancelled}


def fail_over(report, system):
    """Returns the exit code of vouch-lab verify, and its judgement of the history."""
    clients.install()
    with lab("qt", "--frugal", *system.OPTIONS) as it:
        cluster = system(it)
        old = cluster.wait_until_ready()
        resource = it.on(old, "cibadmin", "--query", "--scope=resources").stdout
        report.check(system.TITLE + ": only turning the module off takes a parameter",
                     ("server_module" in resource) != system.HAS_MODULE, resource)
        # Replication is cut first, so that the timeouts expire before the fencing on a machine of any speed.
        it.run("stall")
        it.wait_for("each driver has cancelled an insert, queried its row and retried it", lambda: has_retried(cluster))
        cluster.fail_over(old)
        it.run("workload", "stop")
        path = cluster.lab.path("export.jsonl")
        done = it.run("verify", "--json", "--export", path, check=False)
        found = json.loads(done.stdout)
        report.check(system.TITLE + ": no acknowledged commit is lost, and only one node accepted writes",
                     found["lost"] == 0 and not found["two_writable"], found)
        exported = history.Observations(history.load([path], is_growing=False))
        report.check(system.TITLE + ": the exported history shows the same losses",
                     len(exported.lost(set(exported.first_seen))) == found["history"]["lost"], found)
        return done.returncode, found["history"]


def with_module(report):
    code, judged = fail_over(report, VouchWithModule)
    report.check("with the module: every row that a client saw is present", code == 0 and judged["lost"] == 0, judged)


def without_module(report):
    code, judged = fail_over(report, Vouch)
    for driver in DRIVERS:
        counts = judged["drivers"][driver]
        report.check("without the module: verify reports lost retries and lost reads of " + driver,
                     code == 1 and counts["lost_without_warning"] > 0 and counts["rows_read_lost"] > 0, judged)


if __name__ == "__main__":
    sys.exit(main({"with-module": with_module, "without-module": without_module}))
