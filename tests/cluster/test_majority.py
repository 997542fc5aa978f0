#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a majority of the members has each grant on disk, although Pacemaker has stopped writing the CIB.

usage: test_majority.py [unwritten] [silent] [cuts-2] [cuts-3] [cuts-5]"""
import functools
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import stops  # noqa: E402
from labtest import lab, main  # noqa: E402
from witnessing import GRANT_LOCK, NODES, cib_writes_fail, commit, grants, is_stopped, power, roles, rows, standby  # noqa: E402


def job_signal(it, node, name):
    """Signals the processes that have the lock file of the job "grants" open."""
    it.on(node, "sh", "-c", 'kill -%s $(find /proc/[0-9]*/fd -lname %s 2>/dev/null | cut -d/ -f3)' % (name, GRANT_LOCK))


def crash(it, node):
    before = max(grants(it, node))
    it.on(node, "sh", "-c", 'kill -KILL "$(head -1 "$0/postmaster.pid")"', it.sql(node, "show data_directory"))
    it.wait_for(node + " is promoted again", lambda: [
        epoch for epoch, grant in grants(it, node).items() if epoch > before and grant == (node, "done")])


def unwritten(report):
    """The schedule reused-epoch-handed-on: n2 is promoted three times beside n3, which is in standby mode and writes no CIB."""
    with lab("mju", "--frugal") as it:
        first, second, third = roles(it)
        commit(it, first, "early", 20)
        it.on(first, "crm_attribute", "--node", third, "--lifetime", "reboot", "--name", "standby", "--update", "on")
        it.wait_for("the standby is stopped", lambda: is_stopped(it, third))
        it.run("wait", "idle")
        it.on(first, "crm_attribute", "--name", "stonith-action", "--update", "off")
        cib_writes_fail(it, third)
        power(it, "off", first)
        it.wait_for("the other standby is promoted", lambda: it.promoted() == second)
        for _ in range(2):
            it.run("wait", "idle")
            crash(it, second)
        newest = max(grants(it, second))
        report.check("unwritten: the CIB on the disk of the stopped member lacks the grant",
                     it.on(third, "grep", "-q", "grant-%d" % newest, "/var/lib/pacemaker/cib/cib.xml", check=False).returncode == 1)
        report.check("unwritten: its journal has the grant", grants(it, third).get(newest, ("",))[0] == second, grants(it, third))
        power(it, "off", second, third)
        power(it, "on", first, third)
        it.wait_for("a node is asked", lambda: it.promoted() or it.decisions(third) or len(it.decisions(first)) > 1)
        cib_writes_fail(it, first)
        it.run("wait", "idle")
        acknowledged = 20 if it.promoted() else 0
        if acknowledged:
            commit(it, it.promoted(), "late", acknowledged)
        report.check("unwritten: no epoch is used again", all(
            grant[0] == second for node in (first, third) for epoch, grant in grants(it, node).items() if newest - 3 < epoch <= newest))
        power(it, "off", first, third)
        power(it, "on", *NODES)
        it.wait_for("there is a primary", it.promoted)
        report.check("unwritten: after the second power failure, the primary has every commit",
                     (rows(it, it.promoted(), "early"), rows(it, it.promoted(), "late")) == (20, acknowledged))


def silent(report):
    """The only other member that is online stores nothing."""
    with lab("mjs", "--frugal") as it:
        first, second, third = roles(it)
        commit(it, first, "orders", 20)
        standby(it, first, third, True)
        it.wait_for("the standby is stopped", lambda: is_stopped(it, third))
        it.on(first, "crm_attribute", "--name", "stonith-action", "--update", "off")
        job_signal(it, third, "STOP")
        power(it, "off", first)
        it.wait_for("the attempt has ended", lambda: it.decisions(second))
        outcome = it.decisions(second)[-1]
        report.check("silent: the promotion fails, and names the member",
                     outcome["outcome"] == "failed" and third + " has not confirmed" in outcome["why"], outcome)
        report.check("silent: the grant is void", (second, "void") in grants(it, second).values(), grants(it, second))
        it.wait_for("the standby is promoted", lambda: it.promoted() == second)
        report.check("silent: a probe replaces the job, and the next attempt succeeds", rows(it, second, "orders") == 20)


def cut(report, it, nodes, step, victims):
    """Cuts the power at one step of a switchover. No node writes its CIB from the claim on."""
    it.wait_for("all stream", lambda: it.all_stream(len(nodes) - 1))
    it.run("wait", "idle")
    primary, table = it.promoted(), "%s_%s" % (step, victims)
    candidate, *members = [node for node in nodes if node != primary] + [primary]
    commit(it, primary, table, 10)
    cib_writes_fail(it, *nodes)
    stops.arm(it, candidate, stops.STEPS["recorded" if step == "confirmed" else "granted"])
    if step == "claimed" and len(nodes) > 2:
        for node in members:
            job_signal(it, node, "STOP")
    it.on(primary, "sh", "-c", "setsid -f vouch --yes switchover %s >/dev/null 2>&1" % candidate)
    it.wait_for("the promotion waits", lambda: stops.stopped(it, [candidate]))
    if step != "claimed" and len(nodes) > 2:
        it.wait_for("a majority has the open grant", lambda: sum(
            (candidate, "open") in grants(it, node).values() for node in members) >= len(nodes) // 2)
    attempts, epoch = it.attempts(members), max(max(grants(it, node)) for node in members)
    power(it, "off", *nodes)
    late = [candidate] if victims == "candidate" else []
    power(it, "on", *(node for node in nodes if node not in late))
    if late:
        it.wait_for("another node is asked", lambda: it.attempts(members) > attempts)
        report.check("%d nodes: no other node uses the epoch of the lost candidate" % len(nodes),
                     all(grants(it, node).get(epoch, (candidate,))[0] == candidate for node in members))
        power(it, "on", candidate)
    it.wait_for("there is a primary", it.promoted)
    it.sql(it.promoted(), "insert into %s values (0)" % table)
    report.check("%d nodes, power cut when the grant is %s (%s last): the primary commits, and has every row" % (
        len(nodes), step, victims), rows(it, it.promoted(), table) == 11)


def cuts(count, report):
    """Two members store nothing for each other, so only the candidate's steps exist there."""
    nodes = ["n%d" % number for number in range(1, count + 1)]
    with lab("mj%d" % count, "--frugal", "--nodes", str(count), stage=stops.stage_with_stops("majority%d" % count)) as it:
        for step in ("claimed", "stored", "confirmed") if count > 2 else ("claimed", "confirmed"):
            cut(report, it, nodes, step, "candidate" if step == "stored" else "none")


if __name__ == "__main__":
    sys.exit(main({"unwritten": unwritten, "silent": silent,
                   **{"cuts-%d" % count: functools.partial(cuts, count) for count in (2, 3, 5)}}))
