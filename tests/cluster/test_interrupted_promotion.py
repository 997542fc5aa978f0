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


def commit_before_row(it: Lab, report: Report, name: str, candidate: str) -> None:
    """The agent stalls, so a standby acknowledges a commit on a timeline that has no epoch row."""
    epoch = it.sql("n3", "select max(epoch) from pg_vouch.epoch")
    it.on(candidate, "kill", "-STOP", *it.on(candidate, "pgrep", "-f", "/postgresql promote$").stdout.split())
    it.on(candidate, "rm", "/tmp/promoting")
    it.wait_for(candidate + " accepts writes", lambda: it.sql(candidate, "select pg_is_in_recovery()") == "f")
    it.sql(candidate, "insert into orders values (101)")
    report.check(name + ": a commit is acknowledged before the epoch row", it.sql(candidate, "select max(epoch) from pg_vouch.epoch") == epoch)


def followed(report: Report) -> None:
    with lab("if", "--frugal") as it:
        begin_switchover(it)
        commit_before_row(it, report, "followed", "n2")
        lose(it, report, "followed", "n2", 101)


def after_crash(report: Report) -> None:
    """One fencing must exclude n1 for its last epoch and for its open grant."""
    with lab("ic", "--frugal") as it:
        prepare(it, "n1")
        it.on("n1", "sh", "-c", 'kill -KILL "$(head -1 "$0/postmaster.pid")"', it.sql("n1", "show data_directory"))
        await_timeline(it, "n1")
        lose(it, report, "after a crash", "n1", 100)


def in_raise(report: Report) -> None:
    """Only the seal covers the asynchronous epoch, and the standbys have left its timeline."""
    with lab("ir", "--frugal") as it:
        it.contract_set("n1", "--k=0")
        prepare(it, "n1")
        it.on("n1", "sh", "-c", "vouch contract set --k=1 --yes >/dev/null 2>&1 &")
        await_timeline(it, "n1")
        commit_before_row(it, report, "in a raise", "n1")
        lose(it, report, "in a raise", "n1", 101)


def unreachable(report: Report) -> None:
    """Pacemaker does not monitor the vetoed n2, and no member can query its server."""
    with lab("iu", "--frugal") as it:
        it.wait_for("the standbys follow n1", lambda: it.promoted() == "n1" and it.all_stream())
        it.sql("n1", "create table orders as select generate_series(1, 100)")
        it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n3")
        it.run("isolate", "n2", "--only", "sql")
        it.run("power", "off", "n1")
        it.wait_for("n2 is vetoed", lambda: [d["outcome"] for d in it.decisions("n2")][:1] == ["denied"])
        it.run("power", "on", "n1")
        it.wait_for("n1 is promoted without a cleanup", lambda: it.promoted() == "n1")
        it.sql("n1", "insert into orders values (0)")
        report.check("unreachable: the last primary commits, and has every row", it.sql("n1", "select count(*) from orders") == "101")


if __name__ == "__main__":
    sys.exit(main({"switchover": switchover, "followed": followed, "after-crash": after_crash, "in-raise": in_raise,
                   "unreachable": unreachable}))
