#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that a refused or unfinished vouch contract set advises. See advising.py for the usage."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import PROPERTY  # noqa: E402
from machines import machines  # noqa: E402
from sites import power  # noqa: E402

LOWER = "vouch contract set --k=0 --dry-run"
MODULE = "crm_resource --resource pgsql --set-parameter server_module --parameter-value %s; crm_resource --wait"
STANDBY = "crm_standby --node n2 --update %s; crm_resource --wait"


def unfinished_change(c):
    """Without the server module and Pacemaker's tool, the change ends after its announcement."""
    with c.spoiled("n1", MODULE % "off", MODULE % "on"), \
            c.spoiled("n1", "mount --bind /bin/false /usr/sbin/crm_resource", "umount /usr/sbin/crm_resource"):
        c.type("n1", "vouch contract set --k=2 --yes", codes=(3,))
    c.unblocks("another contract change is in progress", "--abort", LOWER, "n1")
    c.gone("n2", "vouch contract show", "--abort")


def no_contract(c):
    """The output must not claim asynchronous replication for a contract that is unknown."""
    update = "runuser -u postgres -- psql -Xc \"UPDATE pg_vouch.contract SET phase = '%s' WHERE serial = %s\""
    row = c.it.sql("n1", "SELECT max(serial) FROM pg_vouch.contract WHERE phase = 'in-force'")
    with c.spoiled("n1", update % ("announced", row), update % ("in-force", row)):
        c.shows("has no contract in force", "vouch contract show", r"\AThe contract in force is unknown", LOWER, "n1")


def only_corosync(c):
    with c.spoiled("n3", "systemctl stop pacemaker", "systemctl start pacemaker"), c.spoiled("n1", STANDBY % "on", STANDBY % "off"):
        c.unblocks("without knowing of the change", "systemctl stop corosync", LOWER, "n1", on="n3")


def offline_majority(c):
    c.sh("n1", PROPERTY % ("no-quorum-policy", "freeze"))
    power(c.it, "off", "n2", "n3")
    c.until("n1 has no quorum", lambda: c.sh("n1", "corosync-quorumtool -e 1", check=False).returncode == 0)
    c.until("n2 and n3 were not fenced", lambda: c.findings("n1", "crm_mon -1", "OFFLINE: [ n2 n3 ]"))
    c.until("n1 still counts on a standby", lambda: c.it.sql("n1", "SELECT count(*) FROM pg_stat_replication") == "0")
    c.sh("n1", "vouch assert-down n2 --reason=test")
    c.unblocks("no majority of the members is online", "vouch assert-down", LOWER, "n1", values={"TEXT": "test"})


CASES = (no_contract, unfinished_change, only_corosync, offline_majority)

if __name__ == "__main__":
    sys.exit(advising.main("contract", lambda: machines("at", "--frugal"), CASES, advising.Cluster.settle))
