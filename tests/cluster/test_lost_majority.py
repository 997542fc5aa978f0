#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Half of the nodes or more are lost with their IPMI boards. The operator runs the commands of vouch status --lost-majority as
they are printed, and the workload shows whether its statement about missing commits is true (P6-S1)."""
import re
import sys

sys.dont_write_bytecode = True
import labtest  # noqa: E402
import manual  # noqa: E402
from data_loss import cut_off, printed  # noqa: E402
from declaring import power_lose, recipe_apply, status  # noqa: E402
from signing import answer, missing_on  # noqa: E402

ANSWERS = {b"Reason for accepting data loss: ": "test", b"the name of the lost ": "n1", b"'yes' to continue: ": "yes",
           b"'asynchronous' to continue: ": "asynchronous"}


def steps_run(it, text, remaining):
    for place, command in re.findall(r"[Oo]n ([^.,:\n]+),? ?(?:run)?:\n    (.+)", text):
        if place == "each remaining node":
            nodes = remaining
        elif place == "the primary":
            it.wait_for("there is a primary", it.promoted)
            nodes = [it.promoted()]
        elif "names" in place:
            it.wait_for("there is a primary or a veto", lambda: it.promoted() or "accept-loss" in status(it, remaining[0]))
            nodes = [] if it.promoted() else [printed(it, remaining[0])[0]]
        else:
            nodes = [place]
        for node in nodes:
            if "assert-down" in command:  # Corosync reloads its configuration in the background
                it.wait_for("%s has quorum" % node, lambda n=node: it.on(n, "crm_node", "--quorum").stdout.strip() == "1")
            done = answer(it, node, command, dict(ANSWERS))
            print("# on %s: %s" % (node, command), flush=True)
            if done.returncode != 0:
                raise labtest.Failed(done.stdout)


def continues(report, name, count, lost, k, is_lossy, restarts=False, returns=False):
    """The last node receives no WAL from n1, so it lacks the latest commits unless it is the only standby."""
    remaining = ["n%d" % number for number in range(lost + 1, count + 1)]
    gone, here = ["n%d" % number for number in range(1, lost + 1)], remaining[-1]
    with labtest.lab("majority", "--frugal", "--nodes", str(count)) as it:
        recipe_apply(it)
        it.on(here, "crm_attribute", "--name", "stonith-action", "--update", "reboot")
        it.wait_for("all standbys stream", lambda: it.all_stream(count - 1))
        it.run("workload", "start", "--clients", "2", "--rate", "10")
        it.wait_for("there are commits", lambda: it.sql(here, "select count(*) > 5 from acked") == "t")
        if count > 2:
            cut_off(it, here)
            it.wait_for("%s lacks commits" % here, lambda: len(missing_on(it, here)) > 5)
        power_lose(it, *gone)
        it.run("workload", "stop")
        if restarts:
            it.run("power", "off", here)
            it.run("power", "on", here)
        it.wait_for("status points to the procedure", lambda: "vouch status --lost-majority" in status(it, here))
        done = it.on(here, "vouch", "assert-down", "n1", "--fenced", "--reason=test", check=False)
        report.check("%s: no node is declared down without quorum" % name, done.returncode == 1 and "quorum" in done.stderr, done)
        text = it.on(here, "sh", "-c", manual.command("fencing.md", "When the majority is lost", "vouch status")).stdout
        print("# " + text.replace("\n", "\n# "), flush=True)
        steps, _, afterwards = text.partition("The lost nodes do not know")
        steps_run(it, steps, remaining)
        it.wait_for("there is a primary", it.promoted)
        action = it.on(here, "crm_attribute", "--name", "stonith-action", "--query", "--quiet").stdout.strip()
        report.check("%s: Pacemaker reboots no lost node" % name, action == "off", action)
        primary = it.promoted()
        missing = missing_on(it, primary)
        report.check("%s: the statement fits the %d missing commits" % (name, len(missing)), bool(missing) == is_lossy and
                     ("commits can be missing" if is_lossy or restarts else "should have every acknowledged commit") in text, text)
        it.sql(primary, "create table afterwards as select 1 as it")
        names = it.sql(primary, "show synchronous_standby_names")
        report.check("%s: commits succeed with k=%d" % (name, k), names.startswith("ANY %d " % k) if k else not names, names)
        if not returns:
            return
        it.run("heal")
        steps_run(it, afterwards, remaining)
        for node in gone:
            it.run("power", "on", node)
            it.wait_for("%s has joined" % node, lambda n=node: re.search(r"Online: \[.* %s " % n, it.on(here, "crm_mon", "-1").stdout))
        report.check("%s: the primary keeps its commits after the lost nodes have returned" % name,
                     it.becomes(lambda: it.promoted() == primary and it.sql(primary, "select it from afterwards") == "1"))


sys.exit(labtest.main({
    "two-of-four": lambda report: continues(report, "two of four", 4, 2, k=1, is_lossy=False),
    "one-of-three": lambda report: continues(report, "one of three", 3, 2, k=0, is_lossy=True, returns=True),
    "one-of-two": lambda report: continues(report, "one of two", 2, 1, k=0, is_lossy=False, restarts=True, returns=True),
}))
