#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A promotion that failed once, and is over, holds up nothing later (P6-F3). Pacemaker keeps such a failure on record, and
with on-fail=block it leaves the node alone for it: it monitors, demotes and promotes nothing there. Nobody has to clean up.

usage: test_past_refusal.py [refused|cut-off]"""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import labtest  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from stops import arm, disarm, stage_with_stops, stopped  # noqa: E402

NODES = ("n1", "n2", "n3")
OUT_OF_RECOVERY = "pg_promote(\nstandby_names"  # authority has moved, and the agent has not checked it yet
# Pacemaker plans the probe three seconds after the last change, so a hasty request would be part of that plan.
SLOW_PROBE = """crm_attribute --name transition-delay --update 3s && crm_resource --wait &&
crm_resource --refresh --resource pgsql --node %(node)s && vouch --quiet --yes switchover %(node)s"""


def left_alone(it: Lab) -> list[str]:
    """What Pacemaker reports about instances that it manages no more."""
    return re.findall(r".*\(blocked\)", it.on("n3", "crm_mon", "-1").stdout)


def switched(it: Lab, to: str) -> str:
    """Empty, or why it was not."""
    it.wait_for("both standbys follow", it.all_stream)
    done = it.on(to, "vouch", "--quiet", "--yes", "switchover", to, check=False, timeout=200)
    return "" if done.returncode == 0 and it.promoted() == to else done.stdout + done.stderr


def refused(report: Report) -> None:
    """A standby was refused while the primary was away. Later it is the primary, and then a standby again."""
    with lab("pr") as it:
        for node in ("n2", "n3"):
            it.replay_halt(node)
        it.sql("n1", "create table held as select generate_series(1, 1000) as i")
        it.run("power", "off", "n1")
        it.wait_for("a standby is refused", lambda: it.attempts(["n2", "n3"]) >= 1)
        asked, other = ("n2", "n3") if it.attempts(["n2"]) else ("n3", "n2")
        it.run("wait", "idle")
        it.run("power", "on", "n1")
        it.wait_for("the last primary is it again", lambda: it.promoted() == "n1")
        for node in ("n2", "n3"):
            it.replay_go_on(node)
        for to in (asked, other):
            why = switched(it, to)
            report.check("refused: %s is promoted after that" % ("it" if to == asked else "another one"), why == "", why)
        it.run("wait", "idle")
        report.check("refused: after its next demotion Pacemaker goes on to manage it", left_alone(it) == [], left_alone(it))
        why = switched(it, asked)
        report.check("refused: and may promote it again", why == "", why)
        it.wait_for("both standbys follow", it.all_stream)
        done = it.on(other, "sh", "-c", SLOW_PROBE % {"node": other}, check=False, timeout=200)
        report.check("refused: a switchover waits for the probe that follows a cleanup",
                     done.returncode == 0 and it.promoted() == other, done.stdout + done.stderr)


def cut_off(report: Report) -> None:
    """The agent is killed once PostgreSQL has left recovery: to Pacemaker that promotion failed."""
    labtest.STAGE = stage_with_stops("past")
    with lab("pc") as it:
        others = [node for node in NODES if node != "n1"]
        for node in others:
            arm(it, node, OUT_OF_RECOVERY)
        it.on("n1", "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n1", "--promoted")
        it.wait_for("a server has left recovery", lambda: stopped(it, others) is not None)
        new, process = stopped(it, others) or ("", "")
        for node in others:
            disarm(it, node)
        it.on(new, "kill", "-KILL", process)
        it.wait_for("Pacemaker leaves it alone", lambda: left_alone(it) != [])
        it.on("n1", "crm_resource", "--clear", "--resource", "pgsql-clone")
        report.check("cut off: Pacemaker manages that primary again, and nobody cleaned up",
                     it.becomes(lambda: left_alone(it) == [] and it.promoted() is not None), left_alone(it))
        it.run("wait", "idle")
        to = next(node for node in NODES if node != it.promoted())
        why = switched(it, to)
        report.check("cut off: and demotes it when it is asked to", why == "", why)


if __name__ == "__main__":
    sys.exit(main({"refused": refused, "cut-off": cut_off}))
