#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S2: a manual promotion of one standby must not hide that another standby has written other WAL."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402

DATA = "/var/lib/postgresql/vouch"


def as_owner(it, node, script):
    it.on(node, "runuser", "-u", "postgres", "--", "sh", "-ec", "cd /; " + script, PG_BIN + "pg_ctl", DATA)


def is_standby(it, node):
    return "in archive recovery" in it.on(node, PG_BIN + "pg_controldata", DATA).stdout


def other_wal(report):
    """Only n3 has the last commit of n1. n2 passes the switch point of n3 with its own WAL."""
    with lab("mf") as it:
        it.block("n2", "n1")
        it.sql("n1", "create table only_on_n3 as select 1 as a")
        maintenance = ("crm_attribute", "--name=maintenance-mode")
        it.on("n2", *maintenance, "--update=true")
        it.run("wait", "idle")
        it.run("power", "off", "n1")
        it.unblock("n2")
        as_owner(it, "n3", '"$0" -D "$1" promote')
        as_owner(it, "n2", '"$0" -D "$1" stop; rm "$1/standby.signal"; "$0" -D "$1" -l "$1/manual.log" start')
        it.sql("n2", "set synchronous_commit = local; create table only_on_n2 as select generate_series(1, 20000)")
        for node in ("n2", "n3"):
            as_owner(it, node, '"$0" -D "$1" stop')
        it.on("n2", *maintenance, "--delete")
        it.wait_for("both nodes are standbys again", lambda: is_standby(it, "n2") and is_standby(it, "n3"))
        it.wait_for("n3 responds", lambda: it.sql("n3", "select count(*) from only_on_n3") == "1")
        it.run("wait", "idle")
        code, verdict = it.asked("n2")
        report.check("other WAL before a manual promotion: rule 410 vetoes n2", code != 0 and verdict["rule"] == 410, verdict["why"])
        report.check("other WAL before a manual promotion: n2 stays a standby", is_standby(it, "n2"))


if __name__ == "__main__":
    sys.exit(main({"other-wal": other_wal}))
