#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-O2: every node reports what happened in the cluster in the same lines, also one that was off then, one whose server is down,
and one that never decided anything: a switchover, a failover, a promotion that was refused, and the last primary's return."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
TIME = r"\d\d:\d\d:\d\d  "
PAUSE = r"(at most )?\d+(\.\d)? s without writes"
NO_LOSS = "no data loss, unless an asynchronous writer began during the failure"


def told(it, node):
    return it.on(node, "vouch", "history").stdout.splitlines()


def attempts(lines):
    return [line for line in lines if not re.match(TIME + r"\w+ (requested|begun) by ", line)]


def all_tell(report, it, what, nodes, last):
    """The last attempt is as expected, and all lines are the same on all these nodes."""
    def is_so():
        lines = [told(it, node) for node in nodes]
        return all(one == lines[0] for one in lines) and re.fullmatch(TIME + last, attempts(lines[0])[-1])

    same = it.becomes(is_so)
    for node in nodes if not same else nodes[:1]:
        print("\n".join("# %s: %s" % (node, line) for line in told(it, node)), flush=True)
    report.check("history: %s, on %s" % (what, " and ".join(nodes)), same, last)


def back(it, node, primary):
    it.run("power", "on", node)
    it.wait_for("%s follows %s" % (node, primary), it.all_stream)
    it.run("wait", "idle")


def planned(report, it):
    it.run("power", "off", "n3")
    it.wait_for("n3 is gone", lambda: it.streaming("n1") == 1)
    it.on("n2", "vouch", "--quiet", "--yes", "switchover", "n2", timeout=150)
    back(it, "n3", "n2")
    all_tell(report, it, "a switchover", NODES, "n2 promoted +switchover, requested by root; " + PAUSE)


def lost(report, it):
    """n1 takes over, so that n3 has decided nothing yet."""
    it.on("n1", "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n3", "--promoted")
    it.run("power", "off", "n2")
    it.wait_for("n1 is the primary again", lambda: it.promoted() == "n1")
    it.on("n1", "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n3", "--promoted")
    line = "n1 promoted +n2 was fenced; %s; %s" % (PAUSE, NO_LOSS)
    all_tell(report, it, "a failover", ("n1", "n3"), line)
    back(it, "n2", "n1")
    all_tell(report, it, "a failover", NODES, line)


def refused(report, it, primary):
    it.contract_set(primary, "--k=0")
    it.run("wait", "idle")
    it.run("power", "off", primary)
    others = [node for node in NODES if node != primary]
    it.wait_for("somebody was refused", lambda: any(
        it.decisions(node)[:1] and it.decisions(node)[0]["outcome"] == "denied" for node in others))
    all_tell(report, it, "a refusal", others, r"n\d not promoted +.*%s.*" % primary)
    it.run("power", "on", primary)
    it.wait_for("%s is the primary again" % primary, lambda: it.promoted() == primary)
    it.wait_for("all follow it", it.all_stream)
    all_tell(report, it, "its return", NODES, "%s promoted .*no data loss" % primary)


def history(report):
    with lab("hi", "--server-module", "on") as it:
        it.run("workload", "start", "--clients", "2")
        planned(report, it)
        lost(report, it)
        done = it.on("n3", "vouch", "explain", check=False)
        report.check("history: explain on n3, which decided nothing, says what happened and where more is",
                     not it.decisions("n3") and "n1 promoted" in done.stdout and "run on n1: vouch explain" in done.stdout,
                     done.stdout + done.stderr)
        refused(report, it, "n1")
        it.run("workload", "stop")


if __name__ == "__main__":
    sys.exit(main({"history": history}))
