#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A newcomer goes through contrib/doc/set-up-by-hand.md, step by step, on three nodes with Debian's own empty databases (P6-A3): a
primary with both standbys, and `vouch doctor` finds nothing that would spoil a failover."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from manual import commands, typed  # noqa: E402

NODES = ("n1", "n2", "n3")
PASSFILE = "echo '*:*:*:vouch:secret' >/etc/vouch/passfile\n"  # what the page has written with an editor


def step(report: Report, it: Lab, nodes: tuple[str, ...], text: str) -> None:
    for node in nodes:
        done = typed(it, node, text)
        report.check("set-up: on %s: %s" % (node, text.splitlines()[0][:60]), done.returncode == 0, done.stdout + done.stderr)


def set_up(report: Report) -> None:
    passfile, configuration, server, role, adopt, copy, resource, doctor = commands("set-up-by-hand.md", "Eight steps")
    (status,) = commands("set-up-by-hand.md", "What happens then")
    with lab("mu", "--no-database") as it:
        for text in (passfile + PASSFILE, configuration, server):
            step(report, it, NODES, text)
        step(report, it, ("n1",), role.replace("--pwprompt vouch", "--pwprompt vouch <<<$'secret\\nsecret'"))
        step(report, it, ("n1",), adopt)
        step(report, it, ("n2", "n3"), copy)
        step(report, it, ("n1",), resource)
        it.wait_for("both standbys follow n1", lambda: "n1 is the primary, and 2 standbys are ready" in typed(it, "n1", status).stdout and
                    it.streaming("n1") == 2)
        it.on("n1", "crm_resource", "--wait", timeout=120)
        for node in NODES:
            told = typed(it, node, doctor).stdout
            wrong = [line for line in told.splitlines() if line.startswith("not ok") and "no alert is configured" not in line]
            report.check("set-up: on %s: doctor finds nothing that would spoil a failover" % node, told and not wrong, told)
        told = typed(it, "n1", status).stdout
        report.check("set-up: the loss of the primary is survived", "If n1 is lost, n2 or n3 takes over" in told, told)


if __name__ == "__main__":
    sys.exit(main({"set-up": set_up}))
