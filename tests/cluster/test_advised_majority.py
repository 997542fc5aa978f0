#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises after nodes have lost power together with their fence devices. Each case continues the
previous one. See advising.py for the usage, and machines.py for Pacemaker 3.0."""
import re
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import PROPERTY  # noqa: E402
from declaring import power_lose  # noqa: E402
from machines import machines  # noqa: E402

REMEDIES = "vouch check --proof | sed -n '/What a permit requires/,$p'"
STEPS = "vouch status --lost-majority"


def has_quorum(c, node):
    return c.sh(node, "crm_node --quorum", check=False).stdout.strip() == "1"


def returns(c, node):
    c.it.run("heal")
    c.it.run("power", "on", node)
    c.until(node + " has not joined", lambda: re.search(r"Online: \[.* %s " % node, c.sh("n3", "crm_mon -1", check=False).stdout))


def primary_lose(c):
    c.settle()
    c.sh("n1", PROPERTY % ("stonith-timeout", "5s") + "; " + PROPERTY % ("stonith-max-attempts", 1))
    power_lose(c.it, "n1")
    c.until("the fencing has not failed", lambda: c.findings("n2", "vouch check", "its fencing failed"), advising.PATIENCE_S)


def repaired_device(c):
    primary_lose(c)
    c.advice("n2", REMEDIES, "", "stonith_admin --fence")
    c.it.run("heal")
    c.fixes("stonith_admin --fence", "stonith_admin --fence", REMEDIES, proof=c.it.promoted)
    returns(c, "n1")
    c.sh("n2", "stonith_admin --cleanup --history n1")


def unfenced_primary(c):
    primary_lose(c)
    c.fixes("stonith_admin --confirm", "stonith_admin --confirm", REMEDIES)


def no_quorum(c):
    power_lose(c.it, "n2")
    c.shows("permanently lost", STEPS, "continues without these nodes: n1 n2", node="n3")
    c.fixes("Give the remaining nodes quorum", "corosync-quorumtool", STEPS, "n3", proof=lambda: has_quorum(c, "n3"))


def restart_alone(c):
    c.it.run("power", "off", "n3")
    c.it.run("power", "on", "n3")
    edit, reload, undo = (c.advice("n3", STEPS, "Remove the lost nodes", start) for start in ("sed -zEi", "corosync-cfgtool", "test ! -e"))
    c.type("n3", edit)
    c.type("n3", reload)
    c.until("n3 has no quorum", lambda: has_quorum(c, "n3"))
    c.note(edit + "; " + reload, "fixed")
    c.type("n3", undo)
    returns(c, "n2")
    c.note(undo, "fixed")


CASES = (repaired_device, unfenced_primary, no_quorum, restart_alone)

if __name__ == "__main__":
    sys.exit(advising.main("majority", lambda: machines("am", "--frugal"), CASES))
