#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""P6-S1: the agent and the server module under Pacemaker.

usage: test_server_module.py [two] [three] [guard] [majors]"""
import json
import os
import subprocess
import sys
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import guarded  # noqa: E402
from labtest import PG_BIN, TOP, Lab, Report, lab, main  # noqa: E402
from policies import Pair, other  # noqa: E402

PSQL = "runuser -u postgres -- %spsql -XAtq" % PG_BIN
STARTED = "select pg_postmaster_start_time()"


def state(it: Lab, node: str) -> Any:
    return json.loads(it.sql(node, "select current_setting('vouch.state', true)") or "{}")


def is_held(it: Lab, node: str) -> bool:
    done = it.on(node, "sh", "-c", PSQL + " -c 'set statement_timeout = 2000' -c 'table t'", check=False)
    return "statement timeout" in done.stderr


def serves(it: Lab, node: str) -> bool:
    return bool(it.becomes(lambda: not state(it, node)["holds_reads"] and it.sql(node, "select count(*) from t")))


def turning_on(it: Lab, report: Report, pair: Pair) -> None:
    primary = pair.primary()
    standby = other(primary)
    before = [it.sql(node, STARTED) for node in (primary, standby)]
    pair.choose("server_module", "on")
    report.check("setting the parameter restarts nothing", before == [it.sql(node, STARTED) for node in (primary, standby)])
    it.run("module", "break", standby)
    it.on(primary, "vouch", "--yes", "restart", standby, timeout=300)
    report.check("a damaged module degrades the server", it.becomes(lambda: "without the server module" in it.run("crm_mon").stdout))
    it.run("module", "restore", standby)
    it.on(primary, "vouch", "--yes", "restart", timeout=300)
    report.check("vouch restart loads the module", all(state(it, node).get("active") for node in (primary, standby)))
    report.check("the degraded result is cleaned up", it.becomes(lambda: "server module" not in it.run("crm_mon").stdout))
    done = it.on(other(pair.primary()), "sh", "-c", PSQL + " -c 'select pg_promote()'", check=False)
    report.check("pg_promote() is refused", "vouch switchover" in done.stderr, done)


def two(report: Report) -> None:
    with lab("m2", "--nodes", "2", "--server-module", "off") as it:
        pair = Pair(it)
        pair.whole()
        it.sql(pair.primary(), "create table t (i int)")
        for node in ("n1", "n2"):
            it.sql(node, "alter system set shared_preload_libraries = auto_explain")
        turning_on(it, report, pair)
        pair.whole()
        former = pair.primary()
        new = other(former)
        doctor = it.on(former, "vouch", "doctor", check=False).stdout
        report.check("doctor reports no change of the libraries", doctor and "shared_preload_libraries" not in doctor, doctor)
        it.run("power", "off", former)
        it.run("wait", "promoted", "--not", former)
        report.check("two nodes serve reads after a failover", serves(it, new))
        report.check("the survivor knows that the lost epoch had the module",
                     it.sql(new, "select server_module from pg_vouch.epoch order by epoch desc offset 1 limit 1") == "active")
        full_slots(it, report, new)


def full_slots(it: Lab, report: Report, node: str) -> None:
    """Each client's commit waits. They are superusers, and take the reserved connections too."""
    def is_full() -> bool:
        return "too many clients" in it.on(node, "sh", "-c", "for i in $(seq 25); do setsid %s -c 'insert into t values (1)' & done "
                                           ">/dev/null 2>&1; sleep 3; %s -c ''" % (PSQL, PSQL), check=False).stderr

    started = it.sql(node, STARTED)
    it.wait_for("all connections are taken", is_full)
    waiting = int(it.on(node, "pgrep", "-cf", "^postgres: .* INSERT waiting for").stdout)
    status = it.on(node, "vouch", "status", check=False).stdout
    report.check("with full slots, status works", node + " is the primary" in status, status)
    it.contract_set(node, "--k=0", "--reason=test")
    report.check("lowering completes the commits", it.becomes(lambda: int(it.sql(node, "select count(*) from t")) >= waiting))
    report.check("the primary was not restarted", it.sql(node, STARTED) == started)


def three(report: Report) -> None:
    with lab("m3", "--server-module", "on") as it:
        it.wait_for("both standbys stream", it.all_stream)
        former = it.promoted()
        new = next(node for node in ("n1", "n2") if node != former)
        it.sql(former, "create table t (i int)")
        # An open transaction at the shutdown might have been a waiting commit.
        it.on(former, "sh", "-c", "setsid %s -c 'select txid_current(), pg_sleep(900)' >/dev/null 2>&1 &" % PSQL)
        it.wait_for("a switchover is possible", lambda: "can take over" in it.on(former, "vouch", "status", check=False).stdout)
        it.on(former, "vouch", "--yes", "switchover", new, timeout=300)
        report.check("the former primary has started with a hold", it.sql(former, "show vouch.hold_reads") == "on")
        report.check("both primaries serve reads after a switchover", serves(it, new) and serves(it, former))
        it.wait_for("both standbys stream", it.all_stream)
        started = it.sql(new, STARTED)
        it.run("stall")
        it.on(new, "sh", "-c", "setsid %s -c 'insert into t values (1)' >/dev/null 2>&1 &" % PSQL)
        it.wait_for("the commit waits", lambda: state(it, new)["waiting_commits"] == 1)
        it.on(new, "sh", "-c", "kill -9 $(head -n 1 /var/lib/postgresql/vouch/postmaster.pid)")
        it.wait_for("the primary is back", lambda: it.promoted() == new and it.sql(new, STARTED) != started)
        report.check("a crash does not reveal the waiting commit", is_held(it, new))
        it.run("unstall")
        report.check("replication reveals it", serves(it, new) and it.sql(new, "table t") == "1")


def guard(report: Report) -> None:
    guarded.packages()
    with lab("mg", "--agent", "paf") as it:
        it.run("workload", "start")
        it.sql("n1", "create table t (i int)")
        it.run("module", "break", "n3")
        guarded.migration(it, report)
        report.check("behind the guard, the module is active", state(it, "n1").get("active") and serves(it, "n1"))
        report.check("a damaged module prevents no start", "vouch.so" in it.sql("n3", "show vouch.load_error"))
        it.on("n1", "crm_resource", "--move", "--resource", "pgsql-clone", "--promoted", "--node", "n2")
        it.wait_for("n2 is promoted", lambda: it.promoted() == "n2")
        report.check("both primaries serve reads after a move", serves(it, "n2") and serves(it, "n1"))


def majors(report: Report) -> None:
    for major in ("14", "15", "16", "17", "18"):
        report.check("all cases on plain servers of PostgreSQL " + major,
                     subprocess.run([TOP + "/tests/unit/test_pg_module", major], check=False).returncode == 0)


if __name__ == "__main__":
    sys.exit(main({"two": two, "three": three, "guard": guard, "majors": majors}))
