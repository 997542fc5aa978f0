#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that a refused or unfinished vouch contract set advises. See advising.py for the usage, and machines.py for
Pacemaker 3.0."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from machines import machines  # noqa: E402

LOWER = "vouch contract set --k=0 --dry-run"
STANDBY = "crm_standby --node n2 --update %s; crm_resource --wait"


def unfinished_change(c):
    """The cancellation needs the standby too, so that standby continues first."""
    receiver = "pkill -%s -f '^postgres: .*walreceiver'"
    with c.spoiled("n3", receiver % "STOP", receiver % "CONT" + "; true"):
        line = c.advice("n1", "vouch contract set --k=2 --yes --timeout=5s", "is not complete", "--abort")
    c.advice("n1", "vouch status", "", "--abort")
    c.type("n1", line)
    c.gone("n1", "vouch status; vouch contract show", "--abort")
    c.until("the former contract is not in force", lambda: c.it.sql("n1", "SHOW synchronous_standby_names").startswith("ANY 1 "))
    c.note(line, "fixed")


def no_contract(c):
    query = "runuser -u postgres -- psql -Xc '%s'"
    with c.spoiled("n1", query % "CREATE TABLE saved AS TABLE vouch.contract; DELETE FROM vouch.contract", query % "INSERT INTO vouch.contract OVERRIDING SYSTEM VALUE TABLE saved"):
        c.shows("has no contract in force", "vouch contract show", "contract", LOWER, "n1", codes=(0, 1))


def only_corosync(c):
    with c.spoiled("n3", "systemctl stop pacemaker", "systemctl start pacemaker"), c.spoiled("n1", STANDBY % "on", STANDBY % "off"):
        c.unblocks("without knowing of the change", "systemctl stop corosync", LOWER, "n1", on="n3")


def offline_majority(c):
    for node in ("n3", "n2"):
        c.sh("n1", "crm_attribute --name no-quorum-policy --update freeze")
        c.sh(node, "systemctl stop pacemaker corosync")
    c.sh("n1", "corosync-quorumtool -e 1; crm_attribute --name no-quorum-policy --update stop")
    c.unblocks("They could start together", "vouch assert-down", LOWER, "n1", values={"TEXT": "test"})


CASES = (unfinished_change, no_contract, only_corosync, offline_majority)

if __name__ == "__main__":
    sys.exit(advising.main("contract", lambda: machines("at", "--frugal"), CASES, advising.Cluster.settle))
