#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A candidate fetches the WAL that only another standby has, and is then promoted without losing a commit (P6-S1, P6-F3).

usage: test_catch_up.py [banned|preferred|missed]"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

ROWS = "200000"
VOUCH_SLOTS = "select count(*) from pg_replication_slots"


def first_line(it: Lab, node: str) -> str:
    return it.on(node, "vouch", "status", check=False).stdout.partition("\n")[0]


def whole(it: Lab, primary: str) -> None:
    for node in ("n1", "n2", "n3"):
        it.run("power", "on", node, check=False)
    it.wait_for("two standbys follow " + primary, lambda: it.promoted() == primary and it.all_stream())
    it.wait_for("a failover is possible", lambda: "can take over" in first_line(it, primary))
    it.run("wait", "idle")


def fall_behind(it: Lab, node: str, primary: str, table: str) -> None:
    """The table spans more than one WAL segment."""
    it.block(node, primary)
    it.sql(primary, "create table %s as select g, repeat('x', 50) from generate_series(1, %s) g" % (table, ROWS))


def takes_over(it: Lab, report: Report, name: str, node: str, table: str) -> None:
    it.wait_for("there is a primary", it.promoted)
    report.check("%s: %s is promoted with every row" % (name, node),
                 it.promoted() == node and it.sql(node, "select count(*) from " + table) == ROWS, it.decisions(node))
    report.check("%s: the other standby follows" % name, it.becomes(lambda: it.streaming(node) == 1))


def banned(report: Report) -> None:
    with lab("cb", "--frugal") as it:
        it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n3")
        whole(it, "n1")
        it.run("workload", "start")
        fall_behind(it, "n2", "n1", "first")
        it.run("power", "off", "n1")
        takes_over(it, report, "banned", "n2", "first")
        report.check("banned: one request was enough", [d["outcome"] for d in it.decisions("n2")] == ["succeeded"])
        report.check("banned: no slot stays on n3", it.becomes(lambda: it.sql("n3", VOUCH_SLOTS) == "0"))
        it.unblock("n2")
        whole(it, "n2")

        fall_behind(it, "n1", "n2", "second")
        it.on("n1", "crm_standby", "--node", "n3", "--update", "on")
        it.wait_for("n3 is stopped", lambda: not it.runs("n3"))
        it.run("power", "off", "n2")
        it.wait_for("n1 is vetoed", lambda: it.decisions("n1")[0]["outcome"] == "denied")
        report.check("late source: no node is promoted without the WAL of n3", it.promoted() is None)
        it.on("n1", "crm_standby", "--node", "n3", "--delete")
        takes_over(it, report, "late source", "n1", "second")
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("banned: no acknowledged commit is lost", done.returncode == 0, done.stdout + done.stderr)


def prefer(it: Lab, node: str, score: int) -> None:
    it.on(node, "cibadmin", "--create", "--scope", "constraints", "--xml-text",
          '<rsc_location id="prefer-%s" rsc="pgsql-clone" role="Promoted" node="%s" score="%d"/>' % (node, node, score))


def preferred(report: Report) -> None:
    with lab("cp", "--frugal") as it:
        whole(it, "n1")
        prefer(it, "n2", 100)
        fall_behind(it, "n2", "n1", "first")
        it.run("power", "off", "n1")
        takes_over(it, report, "preferred", "n2", "first")
        it.unblock("n2")
        whole(it, "n2")

        prefer(it, "n1", 50)
        it.sql("n3", "alter system set wal_keep_size = 0")
        it.sql("n3", "select pg_reload_conf()")
        # The suspended sender keeps n1 connected, so only the missing WAL speaks against n1.
        sender = it.sql("n2", "select pid from pg_stat_replication where application_name like 'n1/%'")
        it.on("n2", "kill", "-STOP", sender)
        it.sql("n2", "create table second as select g, repeat('x', 200) from generate_series(1, %s) g" % ROWS)
        line = first_line(it, "n2")
        report.check("removed WAL: n1 is ready while n3 has its missing WAL", "n1 and n3" in line, line)
        it.sql("n2", "checkpoint")
        end = it.sql("n2", "select pg_current_wal_flush_lsn()")
        it.wait_for("n3 has replayed the checkpoint", lambda: it.sql("n3", "select pg_last_wal_replay_lsn() >= '%s'" % end) == "t")
        it.sql("n3", "checkpoint")
        line = first_line(it, "n2")
        report.check("removed WAL: afterwards only n3 is ready", "n3" in line and "n1" not in line, line)
        report.check("removed WAL: the status names the setting", "wal_keep_size" in it.on("n2", "vouch", "status").stdout)
        it.run("power", "off", "n2")
        it.wait_for("there is a primary", it.promoted)
        report.check("removed WAL: n3 is promoted instead of the preferred node",
                     it.promoted() == "n3" and it.sql("n3", "select count(*) from second") == ROWS, it.decisions("n1"))


def missed(report: Report) -> None:
    """n2 is offline during a promotion, so it needs both the fencing snapshot and the WAL of the banned n3."""
    with lab("cm", "--frugal") as it:
        it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n3")
        whole(it, "n1")
        it.run("power", "off", "n2")
        it.wait_for("n2 was fenced", lambda: "OFFLINE: [ n2 ]" in it.on("n1", "crm_mon", "-1").stdout)
        before = len(it.decisions("n1"))
        it.on("n1", "pkill", "-KILL", "-o", "-x", "postgres")
        it.wait_for("n1 is promoted again", lambda: len(it.decisions("n1")) > before and it.promoted() and it.streaming("n1") == 1)
        it.sql("n1", "create table first as select generate_series(1, %s)" % ROWS)
        it.run("wait", "idle")
        it.run("power", "off", "n1")
        it.run("power", "on", "n2")
        takes_over(it, report, "missed", "n2", "first")


if __name__ == "__main__":
    sys.exit(main({"banned": banned, "preferred": preferred, "missed": missed}))
