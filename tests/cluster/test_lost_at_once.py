#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A new primary loses its power when its promotion is done, and before Pacemaker has notified the others of it. No node has
seen it hold its epoch, and its fencing counts all the same (P6-A1): another node is promoted, though the lost one stays away.
Nothing that was acknowledged is lost (P6-S1).

usage: test_lost_at_once.py"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import labtest  # noqa: E402
from labtest import lab, main  # noqa: E402
from stops import arm, stage_with_stops, stopped  # noqa: E402

DONE = '"to":"PromotionSucceeded"'


def at_once(report):
    labtest.STAGE = stage_with_stops("at-once")
    with lab("ao") as it:
        it.wait_for("two standbys follow", lambda: it.promoted() == "n1" and it.streaming("n1") == 2)
        it.run("wait", "idle")
        # Until then a fencer that was just started may have yet to hear of old fencings.
        it.wait_for("the fencers are settled", lambda: all(float(it.on(n, "sh", "-c", FENCER_AGE).stdout) > 45 for n in NODES))
        it.run("workload", "start", "--clients", "2", "--rate", "20")
        for node in ("n2", "n3"):
            arm(it, node, DONE)
        it.on("n1", "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n1", "--promoted")
        it.wait_for("a promotion is done", lambda: stopped(it, ("n2", "n3")) is not None)
        lost, _ = stopped(it, ("n2", "n3"))
        other = "n3" if lost == "n2" else "n2"
        it.on(other, "rm", "-rf", "/run/stop-at")
        it.run("power", "off", lost)
        it.wait_for("%s is the primary" % other, lambda: it.promoted() == other)
        verdict = it.verdict(other)
        report.check("lost at once: another node is promoted while %s is away" % lost, verdict["decision"] == "permit" and
                     any(f["rule"] == 330 and f["outcome"] == "holds" for f in verdict["findings"]), verdict["why"])
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("lost at once: nothing acknowledged is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


NODES = ("n1", "n2", "n3")
FENCER_AGE = "ps -o etimes= -p $(pgrep -f pacemaker-fenced | head -1)"

if __name__ == "__main__":
    sys.exit(main({"lost-at-once": at_once}))
