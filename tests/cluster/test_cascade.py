#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A standby streams from another one. It confirms no commit, and takes part in a failover like any other (P6-S1)."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
import manual  # noqa: E402
import sites  # noqa: E402


def hears(it: Lab, node: str, names: str) -> bool:
    """Without the entry `asked` the check of each minute is due."""
    it.on("n3", "sh", "-c", advisory.MINUTE_END)
    heard = it.sql(node, "select string_agg(application_name, ' ' order by application_name) from pg_stat_replication")
    return re.sub("/[0-9a-f]{12}", "", heard) == names


def cascade(report: Report) -> None:
    with lab("cascade") as it:
        it.run("workload", "start")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        manual.typed(it, "n1", manual.command("add-or-remove-nodes.md", "Set up a cascading standby", "crm_resource")).check_returncode()
        report.check("cascade: n3 streams from n2, under a name that confirms nothing",
                     it.becomes(lambda: hears(it, "n2", "n3/relayed") and hears(it, "n1", "n2")), it.connections("n1"))
        report.check("cascade: the primary goes on", it.sql("n1", "select pg_postmaster_start_time()") == started)
        code, text = sites.said(it, "n1", "status")
        print("# " + text)
        report.check("cascade: the status says so", "cascading from n2, asynchronous" in text, text)
        report.check("cascade: the primary keeps no log for n3",
                     it.sql("n1", "select count(*) from pg_replication_slots where not active") == "0")
        it.on("n1", "crm_standby", "--node", "n2", "--update", "on")
        report.check("cascade: without n2 it goes back to the primary, and commits go on", it.becomes(lambda: hears(it, "n1", "n3")))
        sites.has_reached(it, ("n3",))
        it.on("n1", "crm_standby", "--node", "n2", "--delete")
        it.wait_for("n3 streams from n2 again", lambda: hears(it, "n2", "n3/relayed"))
        done = it.on("n3", "vouch", "--yes", "restart", "n3", check=False, timeout=200)
        report.check("cascade: vouch restart waits only until n3 streams again", done.returncode == 0, done.stdout + done.stderr)
        sites.power(it, "off", "n1")
        sites.has_reached(it, ("n2", "n3"))
        sites.verified(report, it, "cascade")


if __name__ == "__main__":
    sys.exit(main({"cascade": cascade}))
