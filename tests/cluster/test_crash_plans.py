#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker changes its plan in the middle of a crashed primary's way back. No healthy server is restarted for that, and a
primary comes of it (P6-F3). The change is made from within an action of the agent, so that no clock decides."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
from crashes import (NODES, gave_way, log_lengthen, refusals, reports, score_changes, signal_server, started,  # noqa: E402
                     watched)
from labtest import Lab, Report, lab, main  # noqa: E402
import manual  # noqa: E402

AGENT = "/usr/lib/ocf/resource.d/vouch/postgresql"
KEPT = advisory.search("kept-score")
# In the node's own mount namespace. /run/after-ACTION is run once, before Pacemaker hears how that action ended.
WRAPPER = """#!/bin/sh
/run/agent/postgresql "$@"; code=$?
if [ -e "/run/after-$1" ]; then env -i PATH=/usr/sbin:/usr/bin sh "/run/after-$1"; rm "/run/after-$1"; fi
exit $code
"""
NEW_PLAN = "crm_attribute --name anything --update $$"


def agents_wrap(it: Lab) -> None:
    for node in NODES:
        it.on(node, "install", "-D", AGENT, "/run/agent/postgresql")
        it.put(node, "/run/agent/wrapper", WRAPPER.encode(), "755")
        it.on(node, "mount", "--bind", "/run/agent/wrapper", AGENT)


def crash(it: Lab, node: str, action: str = "", command: str = "") -> None:
    before = reports(it)
    if action:
        it.put(node, "/run/after-" + action, command.encode())
    signal_server(it, node, "KILL")
    it.wait_for("the crash is reported", lambda: reports(it) > before)
    if action:
        it.wait_for("the plan was changed", lambda: it.on(node, "test", "-e", "/run/after-" + action, check=False).returncode == 1)


def comes_back_alone(report: Report, it: Lab, what: str, action: str, keeps_score: bool) -> None:
    node = watched(it)
    before, scores = started(it), score_changes(it, node)
    crash(it, node, action, NEW_PLAN)
    primary = watched(it)
    again = [one for one, since in started(it).items() if since != before[one]]
    report.check("%s: only the crashed server is started again, and it is the primary" % what, again == [node] and primary == node,
                 (again, primary))
    report.check("%s: its score %s" % (what, "stays" if keeps_score else "is withdrawn"),
                 (score_changes(it, node) == scores) == keeps_score)


def new_plans(report: Report, it: Lab) -> None:
    it.on("n1", "crm_resource", "--resource", "pgsql-clone", "--meta", "--delete-parameter", "resource-stickiness")
    comes_back_alone(report, it, "without stickiness, a new plan after the stop", "stop", False)
    it.on("n1", *manual.command("failover-time.md", "PostgreSQL crashes on the primary", "crm_resource").split())
    for action in ("demote", "stop", "start"):
        comes_back_alone(report, it, "a new plan after the " + action, action, True)


def no_start(report: Report, it: Lab) -> None:
    node = watched(it)
    crash(it, node, "stop", "%s && crm_standby --node %s --update on" % (KEPT, node))
    report.check("no start: the kept score is withdrawn", it.becomes(lambda: not advisory.written(it, node, "kept-score") and it.on(
        node, "crm_attribute", "--promotion=pgsql", "--node", node, "--query", check=False).returncode))
    it.on(node, "crm_standby", "--node", node, "--delete")
    report.check("no start: the cluster is whole again when the node is let back", it.becomes(lambda: watched(it)))


def nobody_takes_over(report: Report, it: Lab) -> None:
    node = watched(it)
    log_lengthen(it, node)
    crash(it, node, "start", "; ".join("crm_resource --ban --promoted --resource pgsql-clone --node " + one for one in NODES if one != node))
    report.check("long replay: a primary that gave way goes on itself when no standby is promoted",
                 gave_way(it, node) and watched(it) == node, it.run("crm_mon").stdout)


def plans(report: Report) -> None:
    with lab("cr") as it:
        agents_wrap(it)
        new_plans(report, it)
        nobody_takes_over(report, it)
        it.on("n1", "crm_resource", "--clear", "--resource", "pgsql-clone")
        report.check("plans: no promotion was refused", not refusals(it), refusals(it))
        no_start(report, it)


def asynchronous(report: Report) -> None:
    with lab("ca", "--sync-k", "0") as it:
        node = watched(it)
        log_lengthen(it, node)
        told = it.on(node, "vouch", "status", check=False).stdout
        crash(it, node)
        report.check("long replay: with k=0 the primary waits for no standby, and the status promises none (P6-S1)",
                     watched(it) == node and not gave_way(it, node) and "also causes a failover" not in told, told)


if __name__ == "__main__":
    sys.exit(main({"plans": plans, "asynchronous": asynchronous}))
