#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Each planned task of the manual once, under load, on a cluster of three nodes with k=1. Prints the longest time between two
acknowledged writes for each, as the manual has it: on a machine where nothing else runs. A time decides nothing; that each
task succeeds, and that nothing acknowledged is lost (P6-S1), does.

usage: test_pauses.py"""
import json
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402
from standbys import counted  # noqa: E402

NODES = ("n1", "n2", "n3")


def all_count(it, count):
    it.wait_for("%d standbys count" % count, lambda: it.promoted() is not None and it.streaming(it.promoted()) == count and
                len(counted(it)) == count)
    it.run("wait", "idle")


def standby(it):
    return next(n for n in ("n2", "n3") if n != it.promoted())


def typed(*words):
    """On the primary's node."""
    return lambda it: it.on(it.promoted(), "vouch", "--quiet", "--yes", *words, timeout=500)


def away_and_back(node_of):
    def task(it):
        node = node_of(it)
        it.on(node, "crm_standby", "--node", node, "--update", "on")
        it.on(node, "crm_resource", "--wait", "--timeout=120", timeout=150)
        it.on(node, "crm_standby", "--node", node, "--delete")
    return task


def maintenance(it):
    for value in ("true", "false"):
        it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--update", value)
        time.sleep(5)


def back_to_n1(it):
    if it.promoted() != "n1":
        typed("switchover", "n1")(it)


# The manual's name for the task, its commands, and how many standbys there are afterwards.
TASKS = (
    ("switch over", lambda it: typed("switchover", standby(it))(it), 2),
    ("a setting that needs a restart", typed("restart"), 2),
    ("another contract", typed("--k=2", "contract", "set"), 2),
    ("back to the first contract", typed("--k=1", "contract", "set"), 2),
    ("upgrade or restart a standby's machine", away_and_back(standby), 2),
    ("upgrade or restart the primary's machine", away_and_back(lambda it: it.promoted()), 2),
    ("a node has a new address", typed("member", "move", "n3=10.86.0.13"), 2),
    ("take a node out", typed("member", "remove", "n3"), 1),
    ("add a node", typed("member", "add", "n3=10.86.0.13"), 2),
    ("maintenance", maintenance, 2),
)


def pauses(report):
    rows = []
    with lab("pa") as it:
        all_count(it, 2)
        for words, task, count in TASKS:
            if words == "take a node out":
                back_to_n1(it)
                all_count(it, 2)
            time.sleep(12)  # a monitor of each role
            it.run("workload", "start")
            time.sleep(2)
            task(it)
            all_count(it, count)
            seen = json.loads(it.run("workload", "status", "--json").stdout)
            it.run("workload", "stop")
            rows.append((words, seen["longest_gap_s"], os.getloadavg()[0]))
            report.check("pauses: %s" % words, seen["last_ack_s_ago"] < 60, seen)
            print("# %s: %.1f s" % (words, seen["longest_gap_s"]), flush=True)
        done = it.run("verify", check=False)
        report.check("pauses: nothing acknowledged is lost", done.returncode == 0, done.stdout + done.stderr)
    print("\n| task | longest pause in writes | load of the machine |\n|---|---|---|")
    for row in rows:
        print("| %s | %.1f s | %.1f |" % row)


if __name__ == "__main__":
    sys.exit(main({"pauses": pauses}))
