#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""As test_situations.py, for what ends a service: machines that lose their power, a fence device that fails, and a last primary
whom nobody can replace. Whoever runs what is printed, and nothing else, has a primary again.

usage: test_outages.py [--rewrite] [OUTAGE...]"""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab  # noqa: E402
from outage_starts import power_on_with_long_replay  # noqa: E402
from situations import NODES, SETTLED_S, Situations, run, write  # noqa: E402
from vouchlab import machine  # noqa: E402
from vouchlab.lab import Lab  # noqa: E402


def fencing_fails(s):
    """The primary is cut off, and its fence device refuses: whoever follows the sentences makes no second primary."""
    s.it.run("fencing", "deaf", "n1")
    s.it.run("isolate", "n1")
    s.is_told("the primary is cut off, and its fence device fails", ("n1",), "cut-off")
    s.is_told("the primary is cut off, and its fence device fails", ("n2", "n3"), "refused")
    # As the message advises, an operator checks the node and cuts its power by hand.
    machine.power_off(Lab(s.it.name), "n1")  # by hand: its power controller does not answer
    s.typed("n2")
    s.it.wait_for("another node is the primary", lambda: s.it.promoted() in ("n2", "n3"))
    s.it.run("heal", "n1")
    # A fencing that still waited for the power controller may switch it off once more.
    s.it.wait_for("n1 is back", lambda: s.it.run("power", "on", "n1", check=False) and s.it.runs("n1"))
    # It wrote what nobody confirmed before it found out that it was alone.
    names = {s.it.promoted(): "n2", "n1": "n1"}
    names.update({node: "n3" for node in NODES if node not in names})
    s.is_told("the former primary is back, and went another way", ("n2", "n3"), "followed", names)
    s.typed("n3")
    s.is_well("its fence device fails")
    s.at_home()


def alone(s):
    """Two of three machines lose their power at once."""
    s.it.run("power", "off", "n1")
    s.it.run("power", "off", "n3")
    s.is_told("two of three machines are lost", ("n2",), "cut-off")
    # Pacemaker may switch the first one off once more, since it had lost it.
    s.it.wait_for("there is a primary", lambda: s.it.run("power", "on", "n1", check=False) and s.it.promoted())
    s.it.run("power", "on", "n3")
    s.is_well("two of three machines are lost")
    s.at_home()


def veto_is_reported(s, nodes):
    """From the first veto on, no node advises waiting for a failover. The nodes notice the loss up to a monitor apart."""
    s.it.wait_for("a promotion is vetoed", lambda: "not promoted" in s.it.on(nodes[0], "cibadmin", "--query").stdout)
    seen, end = {node: set() for node in nodes}, time.monotonic() + 3 * SETTLED_S
    while time.monotonic() < end:
        for node in nodes:
            seen[node].add(s.summary(node)["situation"])
    # Pacemaker also tries the second standby, and every node reports that attempt.
    s.report.check("situations: after a veto, every node reports the veto",
                   all(found - {"failover"} == {"refused"} for found in seen.values()), seen)


def asynchronous(s):
    """Nobody may take over, and the last primary becomes it again by itself."""
    s.it.contract_set("n1", "--k=0", "--reason=a test")
    s.is_told("commits wait for no standby", NODES, "no-successor")
    time.sleep(30)  # a server that was just started does not know since when a primary is gone
    s.it.run("power", "off", "n1")
    veto_is_reported(s, ("n2", "n3"))
    s.is_told("the primary is lost, and commits waited for no standby", ("n2", "n3"), "refused")
    s.it.run("power", "on", "n1")
    s.it.wait_for("n1 is the primary again", lambda: s.it.promoted() == "n1")
    s.is_told("commits wait for no standby", NODES, "no-successor")
    s.typed("n1")
    s.is_well("commits wait for no standby")


def failover(s):
    """The power controller takes its time, so that everybody sees the failover under way."""
    slow = ("crm_resource", "--resource", "fence-n1", "--set-parameter", "pcmk_delay_base", "--parameter-value")
    s.it.on("n1", *slow, "%ds" % (3 * SETTLED_S))
    s.is_well("a slow power controller")
    s.it.run("power", "off", "n1")
    s.is_told("a failover is under way", ("n2", "n3"), "fencing")
    s.it.wait_for("another node is the primary, and nobody typed anything", lambda: s.it.promoted() in ("n2", "n3"))
    s.it.on("n2", "crm_resource", "--resource", "fence-n1", "--delete-parameter", "pcmk_delay_base")
    s.it.run("power", "on", "n1")
    s.is_well("a failover is under way")
    s.at_home()


def no_way_for_the_log(s):
    """A firewall, for example, drops what the primary sends to the standbys."""
    s.it.run("stall")
    s.it.on("n1", "sh", "-c", "nohup runuser -u postgres -- psql -XAtqd postgres -c 'create table waits ()' >/dev/null 2>&1 &")
    s.is_told("no standby gets the log", ("n1",), "commits-hang")
    s.is_told("no standby gets the log", ("n2",), "unreachable-primary")
    s.it.run("unstall")
    s.is_well("no standby gets the log")


def replay(s):
    """All machines lose their power, and their storage is slow afterwards."""
    for node in NODES:
        s.it.run("power", "off", node)
    power_on_with_long_replay(s.it)
    s.is_told("WAL replay waits for the storage after a power cut", ("n1",), "not-replaying")
    s.is_well("WAL replay waits for the storage after a power cut")
    s.at_home()


OUTAGES = {"fencing-fails": fencing_fails, "alone": alone, "asynchronous": asynchronous, "failover": failover,
           "no-way-for-the-log": no_way_for_the_log, "replay": replay}


def adoption(report, rewrite):
    """A database that ran before vouch was installed."""
    with lab("so", "--manual-replication") as it:
        s = Situations(it, report, rewrite)
        s.is_told("vouch does not know the database yet", NODES, "not-adopted")
        s.typed("n3")
        s.is_told("the database was adopted, and its resource is not configured yet", NODES, "no-successor")
        s.typed("n2")
        if rewrite:
            write(s.seen)


if __name__ == "__main__":
    sys.exit(run(OUTAGES, {"adoption": adoption}))
