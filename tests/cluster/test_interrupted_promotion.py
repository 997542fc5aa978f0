#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A promotion is interrupted after its timeline has begun, and before its epoch row. A primary returns by itself (P6-S1, P6-F3)."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

HOLD = "touch /tmp/promoting; while [ -e /tmp/promoting ]; do sleep 0.1; done"


def prepare(it: Lab, candidate: str) -> None:
    """The next promotion of the candidate will wait at the end of its recovery."""
    it.wait_for("the standbys follow n1", lambda: it.promoted() == "n1" and it.all_stream())
    it.sql("n1", "create table orders as select generate_series(1, 100)")
    it.sql(candidate, "alter system set recovery_end_command = '%s'" % HOLD)
    it.sql(candidate, "select pg_reload_conf()")
    time.sleep(40)  # The history of a younger fencer may be incomplete.


def await_timeline(it: Lab, candidate: str) -> None:
    it.wait_for("the timeline of %s has begun" % candidate, lambda: it.on(candidate, "test", "-e", "/tmp/promoting"))


def begin_switchover(it: Lab) -> None:
    prepare(it, "n2")
    it.on("n1", "sh", "-c", "vouch switchover n2 --yes >/dev/null 2>&1 &")
    await_timeline(it, "n2")


def lose(it: Lab, report: Report, name: str, candidate: str, rows: int) -> None:
    others = [node for node in ("n1", "n2", "n3") if node != candidate]
    it.run("power", "off", candidate)
    if not it.becomes(lambda: it.promoted() in others):
        report.check(name + ": there is a primary", False, [it.on(node, "vouch", "check", check=False).stdout for node in others])
        return
    it.sql(it.promoted(), "insert into orders values (0)")
    report.check(name + ": another node commits, and has every row", it.sql(it.promoted(), "select count(*) from orders") == str(rows + 1))


def switchover(report: Report) -> None:
    with lab("is", "--frugal") as it:
        begin_switchover(it)
        lose(it, report, "switchover", "n2", 100)


def followed(report: Report) -> None:
    """The agent stalls, so a standby acknowledges a commit on a timeline that has no epoch row."""
    with lab("if", "--frugal") as it:
        begin_switchover(it)
        epoch = it.sql("n3", "select max(epoch) from vouch.epoch")
        it.on("n2", "kill", "-STOP", *it.on("n2", "pgrep", "-f", "/postgresql promote$").stdout.split())
        it.on("n2", "rm", "/tmp/promoting")
        it.wait_for("n2 accepts writes", lambda: it.sql("n2", "select pg_is_in_recovery()") == "f")
        it.sql("n2", "insert into orders values (101)")
        report.check("followed: a commit is acknowledged before the epoch row", it.sql("n2", "select max(epoch) from vouch.epoch") == epoch)
        lose(it, report, "followed", "n2", 101)


def after_crash(report: Report) -> None:
    """One fencing must exclude n1 for its last epoch and for its open grant."""
    with lab("ic", "--frugal") as it:
        prepare(it, "n1")
        it.on("n1", "sh", "-c", 'kill -KILL "$(head -1 "$0/postmaster.pid")"', it.sql("n1", "show data_directory"))
        await_timeline(it, "n1")
        lose(it, report, "after a crash", "n1", 100)


if __name__ == "__main__":
    sys.exit(main({"switchover": switchover, "followed": followed, "after-crash": after_crash}))
