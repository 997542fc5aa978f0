#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Nothing that vouch publishes makes Pacemaker plan a promotion again (P6-S1: what must precede it is published once). Each
new plan notifies every node again, and costs clients a second. The DC's log file names the cause of each new plan."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

LOG = "/var/log/pacemaker/pacemaker.log"
OURS = re.compile(r"Transition \d+ aborted by status-\d+-((?:vouch-noted|master)-pgsql)")
PROMOTE = "Requesting local execution of promote operation for pgsql"


def lines(it: Lab, node: str) -> list[str]:
    return it.on(node, "cat", LOG).stdout.splitlines()


def time_of(it: Lab, node: str, what: str) -> str:
    return next((line.split()[2] for line in reversed(lines(it, node)) if what in line), "")


def replanned(it: Lab, before: dict[str, int], candidate: str, since: str = "") -> list[str]:
    """What vouch changed in the cluster's status since then, and before the candidate was asked."""
    asked = next(line for line in lines(it, candidate)[before[candidate]:] if PROMOTE in line)
    return aborted_by(it, before, since, asked.split()[2])


def aborted_by(it: Lab, before: dict[str, int], since: str = "", time: str = "24") -> list[str]:
    return [found.group(1) for node in before for line in lines(it, node)[before[node]:]
            if (found := OURS.search(line)) and since < line.split()[2] < time]


def marks(it: Lab, nodes: list[str]) -> dict[str, int]:
    return {node: len(lines(it, node)) for node in nodes}


def led_twice(it: Lab, node: str) -> list[str]:
    """Whether the agent ended the connection over which this standby had gone on to the new primary's timeline: until it
    has another one, commits wait once more."""
    log = it.on(node, "cat", "/var/log/postgresql/vouch.log").stdout
    return [line for line in log.rpartition("restarted WAL streaming")[2].splitlines()
            if "terminating walreceiver process due to administrator command" in line]


def controls(it: Lab, report: Report, standby: str) -> None:
    """Causes what the other checks must not find."""
    for name in ("master-pgsql", "vouch-noted-pgsql"):
        it.run("wait", "idle")
        before = marks(it, ["n1", "n2", "n3"])
        it.on(standby, "attrd_updater", "--name", name, "--update", "2")
        report.check("transitions: control: a change of %s is found" % name, it.becomes(lambda: name in aborted_by(it, before)))
    earlier = led_twice(it, standby)
    it.on(standby, "kill", it.sql(standby, "select pid from pg_stat_wal_receiver"))
    report.check("transitions: control: a terminated WAL receiver is found", it.becomes(lambda: len(led_twice(it, standby)) > len(earlier)))


def plans(report: Report) -> None:
    with lab("tr") as it:
        it.run("workload", "start")
        it.wait_for("both standbys count", lambda: it.streaming("n1") == 2)
        it.run("wait", "idle")
        # Cut off in the midst of a commit, one standby may have more WAL, and is rightly asked instead.
        it.run("workload", "stop")
        before = marks(it, ["n2", "n3"])
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        new = it.promoted()
        found = replanned(it, before, new)
        report.check("transitions: a failover is planned once", not found, found)
        it.run("wait", "idle")
        found = led_twice(it, "n3" if new == "n2" else "n2")
        report.check("transitions: a standby that follows the new primary is left alone (P6-F3)", not found, found)
        it.run("workload", "start")
        it.run("power", "on", "n1")
        it.wait_for("n1 follows", it.all_stream)
        it.run("wait", "idle")
        to = "n3" if new == "n2" else "n2"
        before = marks(it, ["n1", "n2", "n3"])
        it.on(new, "vouch", "--yes", "switchover", to, timeout=150)
        found = replanned(it, before, to, time_of(it, new, "Result of demote operation for pgsql"))
        report.check("transitions: after the demotion, so is a switchover", not found, found)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("transitions: nothing acknowledged is lost", done.returncode == 0, done.stdout + done.stderr)
        it.wait_for("both standbys stream", it.all_stream)
        controls(it, report, "n1")


if __name__ == "__main__":
    sys.exit(main({"plans": plans}))
