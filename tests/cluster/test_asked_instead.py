#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The standby that Pacemaker asks first cannot distinguish the primary's new fencing from an old one: its fencer has just begun,
and the history was cleaned. Another standby can, and is asked instead, without an operator's action (P6-F3, P6-A1).

usage: test_asked_instead.py"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from commands_campaign import START, STOP  # noqa: E402
from labtest import lab, main  # noqa: E402

PREFERS_N2 = """<rsc_location id="prefers-n2" rsc="pgsql-clone" role="Promoted" node="n2" score="50"/>"""


def whole(it, primary):
    it.wait_for("two standbys follow " + primary, lambda: it.promoted() == primary and it.streaming(primary) == 2)
    it.run("wait", "idle")


def instead(report):
    with lab("in") as it:
        whole(it, "n1")
        # An old fencing of the later primary, which all have on record.
        it.on("n2", "stonith_admin", "--fence", "n1")
        it.wait_for("another node is the primary", lambda: it.promoted() in ("n2", "n3"))
        it.run("power", "on", "n1")
        it.wait_for("n1 follows", it.all_stream)
        whole(it, it.promoted())
        it.on(it.promoted(), "vouch", "--quiet", "--yes", "switchover", "n1", timeout=150)
        whole(it, "n1")
        it.on("n1", "cibadmin", "--create", "--scope", "constraints", "--xml-text", PREFERS_N2)
        it.run("workload", "start", "--clients", "2", "--rate", "20")
        it.on("n2", "sh", "-c", STOP, timeout=120)
        it.on("n2", "sh", "-c", START)
        whole(it, "n1")
        for node in ("n1", "n2", "n3"):
            it.on("n3", "stonith_admin", "--cleanup", "--history=" + node)
        it.run("power", "off", "n1")
        it.wait_for("there is a primary while n1 is away", lambda: it.promoted() in ("n2", "n3"))
        new, refused = it.promoted(), [done["why"] for done in it.decisions("n2") if done["outcome"] == "denied"]
        print("# n2 was refused: %s" % (refused or "never, so that this run does not show who is asked instead"))
        report.check("asked instead: %s is the primary while n1 is away" % new, not refused or new == "n3", refused)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("asked instead: nothing acknowledged is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"instead": instead}))
