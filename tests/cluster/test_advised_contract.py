#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that a refused vouch contract set advises. See advising.py for the usage."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from machines import machines  # noqa: E402

LOWER = "vouch contract set --k=0 --dry-run"
STANDBY = "crm_standby --node n2 --update %s; crm_resource --wait"


def only_corosync(c):
    with c.spoiled("n3", "systemctl stop pacemaker", "systemctl start pacemaker"), c.spoiled("n1", STANDBY % "on", STANDBY % "off"):
        c.unblocks("without knowing of the change", "systemctl stop corosync", LOWER, "n1", on="n3")


CASES = (only_corosync,)

if __name__ == "__main__":
    sys.exit(advising.main("contract", lambda: machines("at", "--frugal"), CASES, advising.Cluster.settle))
