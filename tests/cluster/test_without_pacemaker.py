# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands for two servers without Pacemaker, from the adoption to a proven switchover (P6-A1, P6-S1)."""
from anew import PGDATA
from batch_job import batch_begin
from labtest import PG_BIN, lab
from shared_cluster import vouch
from standbys import members, stopped

NODES = ("n1", "n2")


def await_standby(it, primary, standby):
    """The monitors connect the standby, and make it eligible for promotion."""
    it.wait_for(standby + " is a synchronous standby",
                lambda: [it.on(node, "vouch", "monitor") for node in NODES] and members(it, primary)[standby])


def test_switchover(report):
    with lab("wp", "--manual-replication", "--nodes", "2", "--frugal") as it:
        for node in NODES:
            it.on(node, "sh", "-c", "echo manager=none >>/etc/vouch/pgsql.conf")
        report.command("the primary is adopted", vouch(it, "n1", "adopt"))
        it.wait_for("n2 has the adoption", lambda: it.sql("n2", "select count(*) from pg_vouch.epoch") == "1")
        for node in NODES:
            it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "-w", "-m", "fast", "stop")
        for node in NODES:
            report.command(node + " starts", vouch(it, node, "start"))
        report.check("both servers are standbys", it.promoted() is None)
        report.command("check permits the former primary", vouch(it, "n1", "check"))
        report.command("n1 is promoted", vouch(it, "n1", "promote"))
        await_standby(it, "n1", "n2")
        it.sql("n1", "create table written as select 1")
        report.command("a second primary is vetoed", vouch(it, "n2", "promote"), 1)
        report.command("n1 is demoted", vouch(it, "n1", "demote"))
        report.command("n2 is promoted", vouch(it, "n2", "promote"))
        report.check("n2 is the primary, and has the row", it.sql("n2", "select pg_is_in_recovery(), count(*) from written") == "f|1")
        await_standby(it, "n2", "n1")
        batch_begin(it, "n2", NODES)
        report.command("n1 stops", vouch(it, "n1", "stop"))
        report.check("monitor reports the stopped server", stopped(it, "n1") and vouch(it, "n1", "monitor").returncode == 1)
        report.command("n1 starts within the batch job of n2", vouch(it, "n1", "start"))
        report.check("n1 rejects connections", it.on("n1", "pg_isready", check=False).returncode == 1)
        report.command("report prints the state of n1", vouch(it, "n1", "report"), prints='"n1"')
