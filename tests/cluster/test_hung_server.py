#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A primary that hangs is distinguished from one that is only slow (P6-F3). The reason that Pacemaker shows reveals which way
the monitor took; no clock decides."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
import hangs  # noqa: E402

NODES = ("n1", "n2", "n3")
MONITOR = '<op id="pgsql-monitor-10s" name="monitor" role="Promoted" timeout="20s" interval="2s"/>'
# Each ends when a monitor has run beside it for half a second.
SHORT_STOPS = """server=$(head -1 %s/postmaster.pid)
for _ in 1 2 3; do
    kill -STOP $server
    until pgrep -f '/postgresql monito[r]$'; do sleep 0.05; done
    sleep 0.5; kill -CONT $server; sleep 1
done""" % hangs.DATA


def whole(it: Lab) -> tuple[str, str]:
    """The primary, and since when its server runs."""
    it.wait_for("both standbys follow", it.all_stream)
    it.run("wait", "idle")
    node = str(it.promoted())
    return node, it.sql(node, "select pg_postmaster_start_time()")


def was_said(it: Lab, node: str, words: str) -> bool:
    return bool(it.on(node, "grep", "-qF", words, "/var/log/pacemaker/pacemaker.log", check=False).returncode == 0)


def ends_for(report: Report, it: Lab, what: str, old: tuple[str, str], words: str) -> None:
    report.check("hung: %s is named" % what, it.becomes(lambda: was_said(it, old[0], words)))
    report.check("hung: after %s another server writes" % what, it.becomes(lambda: whole(it) != old))
    report.check("hung: after %s a commit is acknowledged" % what,
                 it.sql(whole(it)[0], "create table if not exists probe (i int); insert into probe values (1) returning i") == "1")


def hung(report: Report) -> None:
    with lab("hs") as it:
        it.run("workload", "start")
        it.on("n1", "cibadmin", "--replace", "--xml-text", MONITOR)
        old = whole(it)
        it.on(old[0], "sh", "-c", SHORT_STOPS)
        report.check("slow: a postmaster that is stopped for a moment, while monitors look, goes on", whole(it) == old)
        it.run("pause", old[0])
        ends_for(report, it, "a stopped postmaster", old, "the postmaster was suspended by a signal")
        old = whole(it)
        hangs.descriptors_take(it, old[0])
        ends_for(report, it, "a postmaster without descriptors", old, "has run out of file descriptors")
        refused = [one for node in NODES for one in it.decisions(node) if one["outcome"] != "succeeded"]
        report.check("hung: no promotion was refused", not refused, refused)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("hung: nothing is lost, and never two nodes wrote", done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"hung": hung}))
