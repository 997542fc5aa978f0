#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises around a major upgrade of PostgreSQL. Each case continues the previous one. See advising.py
for the usage."""
import contextlib
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
import fresh  # noqa: E402
import major  # noqa: E402
from advising import STATE  # noqa: E402
from major import NEW, OLD, UPGRADE  # noqa: E402
from labtest import lab  # noqa: E402

PLAN = UPGRADE + " --dry-run"


@contextlib.contextmanager
def debian_lab():
    with lab("au", "--frugal", "--no-database", stage=major.stage()) as it:
        for node in advising.NODES:
            fresh.server_make(it, node)
        it.on("n1", "sh", "-ec", "pg_conftool %s main set max_prepared_transactions 5; pg_ctlcluster %s main restart" % (OLD, OLD))
        fresh.set_up(it)
        advising.minutes_shorten(it, advising.NODES)
        yield it


def all_run(c, version):
    return c.is_healthy() and all(c.it.sql(node, "SHOW server_version").startswith(version + ".") for node in advising.NODES)


def recovers(c):
    c.until("the cluster does not recover", c.is_healthy, advising.PATIENCE_S)


def obstacles(c):
    c.sh("n1", "pg_createcluster %s main -- --no-sync" % NEW)
    c.fixes("is not empty", "pg_dropcluster", PLAN, "n1")
    c.it.sql("n1", "BEGIN; CREATE TABLE prepared (); PREPARE TRANSACTION 'open'")
    line = c.advice("n1", PLAN, "cannot be upgraded", "COMMIT PREPARED").partition(" or ")[0]
    c.type("n1", line)
    c.gone("n1", PLAN, "cannot be upgraded")
    c.note(line, "fixed")


def damaged_record(c):
    c.sh("n1", "echo damaged | install -o postgres -m 600 /dev/stdin %s/upgrade" % STATE)
    c.unblocks("this node's record is damaged", "rm ", PLAN, "n1")


def forward(c):
    c.fixes("On n1", UPGRADE, PLAN, on="n1", proof=lambda: all_run(c, NEW))


def back(c):
    c.fixes("back", major.BACK, major.BACK + " --dry-run", on="n1", proof=lambda: all_run(c, OLD))


def acceptance(c):
    c.unblocks("last upgrade", major.ACCEPT, PLAN, "n1")


CASES = (obstacles, damaged_record, forward, back, acceptance)

if __name__ == "__main__":
    sys.exit(advising.main("upgrade", debian_lab, CASES, recovers))
