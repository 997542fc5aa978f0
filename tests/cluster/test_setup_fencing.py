#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What vouch setup and vouch doctor report about IPMI boards, SBD and the hardware clock.

No SBD runs here, so stonith-watchdog-timeout is negative, as in test_watchdog.py."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import JOIN, NODES, fresh_lab, scripted, survives  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402

BOARD = "loses power with its node"
CLOCK = "has no hardware clock"
WATCHDOG = '<primitive id="watchdog" class="stonith" type="fence_watchdog"/>'


def printed(it: Lab, node: str, *words: str, secret: str = "", prepare: str = "") -> str:
    """Returns the output of a command that succeeds, in one line. `prepare` runs first, in a mount namespace of its own."""
    done = it.on(node, "unshare", "--mount", "sh", "-ec", prepare + '\necho "$0" | vouch "$@" 2>&1', secret, *words, timeout=900)
    return " ".join(done.stdout.split())


def fallback_add(it: Lab, node: str) -> None:
    for index, device in enumerate(("fence-" + node, "watchdog"), 1):
        it.on("n1", "cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text",
              f'<configuration><fencing-topology><fencing-level id="{node}-{index}" target="{node}" index="{index}" '
              f'devices="{device}"/></fencing-topology></configuration>')


def writable(it: Lab) -> list[str]:
    return [node for node in NODES[1:] if it.on(node, "vouch", "status", check=False).stdout.startswith(node + " is the primary")]


def watchdog(report: Report) -> None:
    with fresh_lab("sbd", "--frugal") as it:
        plan = printed(it, "n1", "setup", "--dry-run")
        report.check("IPMI alone: the plan warns, and sets no watchdog", "n1, n2, n3 " + BOARD in plan and "watchdog=" not in plan, plan)
        it.on("n1", "crm_attribute", "--name", "stonith-watchdog-timeout", "--update=-1")
        it.on("n1", "cibadmin", "--create", "--scope", "resources", "--xml-text", WATCHDOG)
        for node in NODES:
            fallback_add(it, node)
        plan = printed(it, "n1", "setup", "--dry-run", "watchdog=refuse")
        report.check("the plan names the cost of declining", "accepts no fencing" in plan and "sets watchdog" not in plan, plan)
        plan = printed(it, "n1", "setup", "--dry-run", "--k=0")
        report.check("with k=0, any commit is at risk", "and acknowledge commits that are lost" in plan, plan)

        said = printed(it, "n1", "setup", "--yes")
        report.check("the plan offers watchdog=accept with its cost", all(words in said for words in (
            "sets watchdog=accept", "outdated reads", "virtual IP", "asynchronous commits", "add watchdog=refuse")), said)
        again = scripted(it, "n1", "setup", "watchdog=accept")
        report.check("a second run changes nothing", not again["changed"], again)
        said += "".join(printed(it, node, *JOIN, "--yes", secret=again["word"]) for node in NODES[1:])
        report.check("setup and join do not complain", not any(words in said for words in (BOARD, CLOCK, "no fencing")), said)
        for node in NODES:
            said = printed(it, node, "doctor")
            report.check("doctor does not complain on " + node, "checks passed" in said and "Warnings:" not in said, said)
        it.wait_for("a failover is possible", lambda: survives(it))
        it.run("power", "off", "n1")
        it.wait_for("a standby is promoted", lambda: writable(it))
        verdict = it.verdict(writable(it)[0])
        report.check("the fencing is accepted", any(one["reason"] == "FENCED_WATCHDOG" for one in verdict["findings"]), verdict["why"])


def two_nodes(report: Report) -> None:
    missing = "mount -t tmpfs none /sys/class"
    present = missing + "; mkdir -p /sys/class/rtc/rtc0; date +%s >/sys/class/rtc/rtc0/since_epoch"
    with fresh_lab("rtc", "--frugal", "--nodes", "2") as it:
        plan = printed(it, "n1", "setup", "--dry-run", prepare=present)
        report.check("setup accepts a hardware clock", CLOCK not in plan, plan)
        said = printed(it, "n1", "setup", "--yes", prepare=missing)
        report.check("setup warns of a missing clock", "n1 " + CLOCK in said, said)
        said = printed(it, "n2", *JOIN, "--yes", secret=scripted(it, "n1", "setup")["word"], prepare=missing)
        report.check("join warns of its own node", "n2 " + CLOCK in said, said)
        said = printed(it, "n2", "doctor", prepare=missing)
        report.check("doctor passes with both warnings", "n2 " + CLOCK in said and "n1, n2 " + BOARD in said, said)
        said = printed(it, "n2", "doctor", prepare=present)
        report.check("doctor accepts a hardware clock", CLOCK not in said, said)


if __name__ == "__main__":
    sys.exit(main({"watchdog": watchdog, "two-nodes": two_nodes}))
