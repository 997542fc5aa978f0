#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S3, P6-F1: what an operator fixes is noticed without a cleanup. A tablespace whose directory the standbys lack
terminates their servers: every node names it, and they come back once it is there. Then one standby replays an hour late,
and is promoted all the same when it is the only one left."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Failed, Lab, Report, lab, main  # noqa: E402
from manual import command, typed  # noqa: E402

PLACE = "/var/lib/fast"
DATA = "/var/lib/postgresql/vouch"


def first_lines(it: Lab, node: str) -> str:
    return "\n".join(it.on(node, "vouch", "status").stdout.splitlines()[:4])


def fencings(it: Lab) -> int:
    return it.on("n1", "stonith_admin", "--history", "*").stdout.count("successful")


def tablespace(it: Lab, report: Report) -> None:
    it.on("n1", "install", "-d", "-o", "postgres", PLACE)
    it.on("n1", "sh", "-c", "runuser -u postgres -- psql -XAtqd postgres -c \"create tablespace fast location '%s'\" "
          ">/dev/null 2>&1 &" % PLACE)
    fix = command("switchover-and-maintenance.md", "Create a tablespace", "install -d")
    it.wait_for("the primary names the directory and both nodes", lambda: all(
        word in first_lines(it, "n1") for word in (PLACE, "n2", "n3", fix)))
    report.check("tablespace: the primary says first which directory the others lack, and what to type", True)
    told = it.on("n2", "vouch", "health", check=False)
    report.check("tablespace: the standby's health says so as well", told.returncode == 1 and PLACE in told.stdout, told.stdout)
    report.check("tablespace: no standby that is down may be promoted", all(
        int(it.on("n1", "crm_attribute", "--promotion=pgsql", "--node", node, "--query", "--quiet").stdout) < 0
        for node in ("n2", "n3")), it.on("n1", "crm_mon", "-1A").stdout)
    # On one standby, the first attempt has the wrong owner.
    it.on("n2", "install", "-d", "-o", "root", "-m", "700", PLACE)
    for node in ("n2", "n3"):
        typed(it, node, fix)
    it.wait_for("both standbys are back, without a cleanup", lambda: it.streaming("n1") == 2)
    it.wait_for("nobody is said to be down", lambda: not re.search("does not respond|not responding", first_lines(it, "n1")))
    report.check("tablespace: once the directory is there, the standbys are back by themselves", it.promoted() == "n1")


def counting(it: Lab, primary: str) -> int:
    """One that has just reconnected may have two connections for a moment, and another one none."""
    shown = json.loads(it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)
    return sum(member["counts"] for member in shown["members"])


def late(it: Lab) -> str:
    return it.sql("n3", "show recovery_min_apply_delay")


def delayed(it: Lab, report: Report) -> None:
    """n1 is lost while n2 is there as well, and then n2 while n1's server is stopped."""
    it.on("n3", "sh", "-c", "echo \"recovery_min_apply_delay = '1h'\" >>%s/postgresql.conf" % DATA)
    it.sql("n3", "select pg_reload_conf()")
    it.run("workload", "start")
    it.wait_for("n3 is behind", lambda: it.sql("n1", "select count(*) from pg_stat_replication where "
                                                     "pg_wal_lsn_diff(flush_lsn, replay_lsn) > 100000") == "1")
    it.block("n2", "n1")
    it.sql("n1", "create table only_on_n3 as select 1 n")
    it.run("workload", "stop")
    it.run("power", "off", "n1")
    it.wait_for("there is another primary", it.promoted)
    it.run("workload", "start")
    it.unblock("n2")
    if it.promoted() != "n2":
        raise Failed("the delayed standby was promoted. The attempts of n2: %s" % it.decisions("n2"))
    report.check("delayed: the other standby is promoted, with a commit that only the delayed one had received",
                 it.sql("n2", "select n from only_on_n3") == "1")
    report.check("delayed: it keeps its delay in a failover",
                 it.becomes(lambda: "ALTER SYSTEM" in it.on("n2", "vouch", "status", check=False).stdout) and late(it) == "1h" and
                 it.sql("n3", "select to_regclass('only_on_n3') is null") == "t")
    advice = it.on("n2", "vouch", "status", check=False).stdout
    it.on("n3", "sh", "-c", next(line for line in advice.splitlines() if "psql" in line))
    report.check("delayed: the command that status prints unblocks commits", it.becomes(lambda: it.streaming("n2") == 1), advice)
    it.sql("n3", "alter system reset recovery_min_apply_delay")
    it.sql("n3", "select pg_reload_conf()")
    it.run("power", "on", "n1")
    it.wait_for("n1 is back, and counts", lambda: counting(it, "n2") == 2)
    it.on("n2", "crm_attribute", "--node", "n1", "--name", "standby", "--update", "on")
    it.run("wait", "idle")
    it.run("power", "off", "n2")
    report.check("delayed: a standby that replays an hour late is promoted when it is the only one left",
                 it.becomes(lambda: it.promoted() == "n3"), it.on("n3", "vouch", "status", check=False).stdout)
    it.run("workload", "stop")
    done = it.run("verify", "--on", "n3", check=False)
    report.check("delayed: it shows all that was acknowledged", done.returncode == 0, done.stdout + done.stderr)


def fixed(report: Report) -> None:
    with lab("me") as it:
        it.wait_for("a primary with two standbys", lambda: it.promoted() == "n1" and it.streaming("n1") == 2)
        before = fencings(it)
        tablespace(it, report)
        report.check("tablespace: no node was fenced for it", fencings(it) == before)
        delayed(it, report)


if __name__ == "__main__":
    sys.exit(main({"fixed": fixed}))
