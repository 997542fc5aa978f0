#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, three nodes: no commit depends on a record that a member may have missed, or that a majority may lose.

usage: test_announcements.py [unwritten] [unannounced] [unresponsive]"""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import stops  # noqa: E402
from labtest import lab, main  # noqa: E402
from stops import STEPS  # noqa: E402
from witnessing import NODES, cib_writes_fail, commit, is_stopped, power, returns, roles, standby  # noqa: E402


def unwritten(report):
    """The contract is lowered while both standbys are stopped. All nodes lose power before a standby has written its CIB."""
    with lab("anw", "--frugal") as it:
        primary, *others = roles(it)
        for node in others:
            standby(it, primary, node, True)
        it.wait_for("the standbys are stopped", lambda: all(is_stopped(it, node) for node in others))
        it.run("wait", "idle")
        cib_writes_fail(it, *others)
        it.on(primary, "vouch", "--yes", "contract", "set", "--k=0", "--reason=alone", timeout=200)
        it.wait_for("the primary is back", lambda: it.promoted() == primary)
        commit(it, primary, "alone", 20)
        before = it.attempts(others)
        power(it, "off", *NODES)
        power(it, "on", *others)
        it.wait_for("the standby mode has ended", lambda: [standby(it, others[0], node, False) for node in others])
        it.wait_for("a standby is asked", lambda: it.attempts(others) > before)
        it.run("wait", "idle")
        rules = [it.verdict(node).get("rule") for node in others if it.decisions(node)]
        if report.check("unwritten: the standbys are vetoed", it.promoted() is None and rules and all(rules), (it.promoted(), rules)):
            returns(report, it, "unwritten", primary, "alone", 20)


def unannounced(report):
    """The primary is lost after it has raised the contract, and before the standbys have restarted with that contract."""
    with lab("anu", "--frugal", stage=stops.stage_with_stops("announcements")) as it:
        primary, *others = roles(it)
        it.on(primary, "vouch", "--yes", "contract", "set", "--k=0", "--reason=test", timeout=200)
        roles(it)
        time.sleep(40)  # A younger fencer's history proves no fencing before the post-promote notification (limits.md).
        stops.arm(it, primary, STEPS["success"])
        it.on(primary, "sh", "-c", "setsid -f vouch --yes contract set --k=1 --reason=test >/tmp/raise 2>&1")
        it.wait_for("the contract is raised", lambda: stops.stopped(it, [primary]))
        commit(it, primary, "raised", 20)
        power(it, "off", primary)
        it.wait_for("a standby is promoted", lambda: it.promoted() in others)
        names = it.sql(it.promoted(), "show synchronous_standby_names")
        report.check("unannounced: the successor keeps the raised contract", names.startswith("ANY 1"), names)


def unresponsive(report):
    """The CIB manager of a standby is stopped. Corosync and Pacemaker still report that node as online."""
    with lab("anr", "--frugal") as it:
        primary, *others = roles(it)
        started = it.sql(primary, "select pg_postmaster_start_time()")
        target, silent = sorted(others, key=lambda node: node != it.state()["coordinator"])
        for command in (("switchover", target), ("contract", "set", "--k=0", "--reason=test")):
            it.run("daemon", "stop", silent, "cib")
            done = it.on(primary, "vouch", "--yes", *command, check=False, timeout=200)
            it.run("heal")
            report.check("unresponsive: vouch %s names the member without a receipt, and stops nothing" % command[0],
                         done.returncode != 0 and silent + " has not confirmed" in done.stderr and
                         it.sql(primary, "select pg_postmaster_start_time()") == started, done.stdout + done.stderr)
            roles(it)
        it.on(primary, "vouch", "--yes", "switchover", target, timeout=200)
        report.check("unresponsive: the switchover succeeds after the fault", it.promoted() == target)
        crashed_cib_manager(report, it, silent)


def crashed_cib_manager(report, it, node):
    """A receipt from the CIB assumes that no node loses that CIB and remains an uninterrupted witness."""
    def fencer():
        return it.on(node, "pidof", "pacemaker-fenced", check=False).stdout

    before = fencer()
    it.on(node, "sh", "-c", "kill -KILL $(pidof pacemaker-based)")
    report.check("unresponsive: the fencer, whose run identifies a witness, ends with the CIB manager",
                 before != "" and it.becomes(lambda: fencer() != before))


if __name__ == "__main__":
    sys.exit(main({"unwritten": unwritten, "unannounced": unannounced, "unresponsive": unresponsive}))
