#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for a node that must rejoin, and for a cluster without a primary. See advising.py for the
usage, and machines.py for Pacemaker 3.0."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import TARGET  # noqa: E402
from machines import machines  # noqa: E402


def hanging_server(c):
    c.it.run("pause", "n3")
    try:
        line = c.advice("n3", "vouch rejoin --dry-run", "may be running", "crm_resource --ban")
        c.type("n3", line)
    finally:
        c.it.run("resume", "n3", check=False)  # Pacemaker may have killed the server
    with c.spoiled("n3", "crm_resource --wait", "crm_resource --clear --resource pgsql-clone --node n3"):
        c.gone("n3", "vouch rejoin --dry-run", "may be running")
    c.note(line, "fixed")


def divergence(c):
    """Only n1 has the last WAL. The checkpoint after the promotion has many pages to write, so the rejoin must hasten it."""
    c.it.sql("n1", "CREATE TABLE large AS SELECT generate_series(1, 1000000)")
    c.it.run("stall")
    c.it.sql("n1", "SET synchronous_commit = local; CREATE TABLE unreplicated ()")
    c.it.run("power", "off", "n1")
    c.it.run("heal")
    c.it.run("wait", "promoted", "--not", "n1")
    c.it.run("power", "on", "n1")
    c.until("n1 has not diverged", lambda: c.findings("n1", "vouch status", "n1 has diverged"))
    c.shows("", "vouch rejoin --dry-run", "unreplicated|discard", "vouch explain reads", "n1")
    c.sh("n1", "timeout 120 vouch rejoin --yes")


def no_promotion(c):
    with c.spoiled("n1", TARGET % "Unpromoted", TARGET % "Started"):
        c.shows("own records decide", "vouch check", "n1 (would|can) be promoted", "vouch status --proof", on="n1")


def damaged_file(c):
    c.sh("n1", TARGET % "Unpromoted")
    for node in advising.NODES:
        c.sh(node, "echo damaged >%s/contract" % advising.STATE)
    c.sh("n1", TARGET % "Started")
    c.fixes("a state file is damaged", "rm -f", advising.STATUS, "n1", proof=lambda: c.it.promoted())
    for node in advising.NODES[1:]:
        c.sh(node, "rm -f %s/contract" % advising.STATE)
        c.sh(c.it.promoted(), "vouch --yes restart " + node)


def restore(c):
    """An operator recovers a backup to a point in time. The server pauses at that point."""
    data, file, programs = c.parameter("n1", "pgdata"), c.parameter("n1", "config_file"), "$(ls -d /usr/lib/postgresql/*/bin)"
    c.sh("n1", "runuser -u postgres -- pg_basebackup -c fast -D /var/tmp/backup; " + TARGET % "Stopped")
    c.sh("n1", f"rm -r {data}; mv /var/tmp/backup {data}; runuser -u postgres -- touch {data}/standby.signal")
    c.sh("n1", f"runuser -u postgres -- {programs}/pg_ctl -D {data} -l /var/tmp/restore.log start "
         f"-o '-c config_file={file} -c recovery_target=immediate -c synchronous_standby_names='")
    c.fixes("is still in recovery", "pg_promote", "vouch bootstrap --dry-run", "n1")
    c.fixes("vouch bootstrap", "vouch bootstrap", "vouch accept-loss --dry-run", "n1", proof=c.is_healthy)


CASES = (hanging_server, divergence, no_promotion, damaged_file, restore)

if __name__ == "__main__":
    sys.exit(advising.main("recovery", lambda: machines("ar", "--frugal"), CASES, advising.Cluster.settle))
