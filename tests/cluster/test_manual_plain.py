#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The page contrib/doc/without-pacemaker.md, step by step: from two plain servers to a proven switchover (P6-A1)."""
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, Report, lab, main  # noqa: E402
from manual import commands, step, typed  # noqa: E402

NODES = ("n1", "n2")


def plain(report: Report) -> None:
    dry_run, asserted = commands("without-pacemaker.md", "Promote a node from a script")[0].splitlines()
    manager, adopt, units, promote, switch = commands("without-pacemaker.md", "Set up two servers and switch over")
    demote, promote_other = switch.splitlines()
    with lab("mp", "--manual-replication", "--nodes", "2", "--sync-k", "0") as it:
        for node in NODES:
            it.on(node, "sh", "-c", 'echo "$1" >>/etc/vouch/pgsql.conf', "add", manager.strip())
        step(report, it, ("n1",), adopt)
        it.wait_for("n2 has the adoption", lambda: it.sql("n2", "select count(*) from pg_vouch.epoch") == "1")
        for node in NODES:
            it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", "/var/lib/postgresql/vouch", "-w", "-m", "fast",
                  "stop")
        for node in NODES:
            step(report, it, (node,), units)
        step(report, it, ("n1",), dry_run)
        step(report, it, ("n1",), promote)
        it.wait_for("n2 is streaming", lambda: re.search(r"^n2 .* streaming ", typed(it, "n1", "vouch status").stdout, re.M))
        time.sleep(10)  # as the manual advises
        it.sql("n1", "create table written (i int)")
        step(report, it, ("n1",), demote)
        step(report, it, ("n2",), promote_other)
        report.check("plain: n2 is the primary, with all that n1 had",
                     it.sql("n2", "select not pg_is_in_recovery(), count(*) from written") == "t|0")
        it.wait_for("n1 follows", lambda: it.streaming("n2") == 1)
        step(report, it, ("n2",), asserted)  # run once more, it has nothing to do


if __name__ == "__main__":
    sys.exit(main({"plain": plain}))
