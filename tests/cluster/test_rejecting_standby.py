#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: servers that reject queries because of a batch job testify, and are promoted. P6-S1: their reports never hide a commit."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from batch_job import JOB, NODES, batch_begin, commit, power_cut  # noqa: E402
from labtest import PG_BIN, lab, main  # noqa: E402
from standbys import everybody_counts, stopped  # noqa: E402


def rejects(it, node):
    return it.on(node, PG_BIN + "pg_isready", check=False).returncode == 1


def has_report(it, node):
    return "unopened" in it.on(node, "attrd_updater", "--query", "--name", "vouch-noted-pgsql", check=False).stdout


def standbys_restart(it, primary, standbys):
    for node in standbys:
        it.on(primary, "crm_standby", "--node", node, "-v", "on")
        it.wait_for(node + " is stopped", lambda n=node: stopped(it, n))
        it.on(primary, "crm_standby", "--node", node, "-v", "off")
        it.wait_for(node + " streams, and rejects queries", lambda n=node: rejects(it, n) and it.streaming(primary) == len(standbys))
    it.on(primary, "crm_resource", "--wait")


def recovers(report, it, name, rows, among):
    it.wait_for("there is a primary", lambda: it.promoted())
    primary = it.promoted()
    report.check(name + ": a primary has every commit, and commits again", primary in among and int(commit(it, primary)) == int(rows) + 1, primary)
    it.wait_for("the promotion is recorded", lambda: it.decisions(primary)[0]["outcome"] == "succeeded")
    return primary


def crash(report):
    with lab("uc") as it:
        everybody_counts(it)
        rows = batch_begin(it, "n1")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        it.on("n1", "kill", "-KILL", it.sql("n1", JOB))
        it.wait_for("n1 has restarted", lambda: it.sql("n1", "select pg_postmaster_start_time()") != started)
        recovers(report, it, "crash", rows, ("n1",))
        rows = batch_begin(it, "n1")
        power_cut(it, NODES)
        primary = recovers(report, it, "power cut", rows, NODES)
        report.check("power cut: the standbys withdraw their reports, stream, and accept queries", it.becomes(
            lambda: it.streaming(primary) == 2 and not any(has_report(it, node) or rejects(it, node) for node in NODES)))


def cold_start(report):
    with lab("uo") as it:
        everybody_counts(it)
        rows = batch_begin(it, "n1")
        power_cut(it, ("n1", "n3"))
        recovers(report, it, "a standby stays off", rows, ("n1", "n3"))


def banned(report):
    """The last primary testifies that it cannot write."""
    with lab("ub") as it:
        everybody_counts(it)
        rows = batch_begin(it, "n1")
        it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--update", "true")
        it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n1")
        it.on("n1", "kill", "-KILL", it.sql("n1", JOB))
        it.wait_for("n1 is down", lambda: stopped(it, "n1"))
        it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--delete")
        recovers(report, it, "banned", rows, ("n2", "n3"))


def failover(report):
    """n2 would be Pacemaker's first choice, but only n3 has the last commit."""
    with lab("uf") as it:
        everybody_counts(it)
        batch_begin(it, "n1")
        standbys_restart(it, "n1", ("n2", "n3"))
        status = it.on("n2", "vouch", "status", check=False).stdout
        report.check("status gives the reason, and reports no replay", "64 subtransactions" in " ".join(status.split()) and "replaying" not in status, status)
        report.check("a standby that streams has no report", not has_report(it, "n2") and not has_report(it, "n3"))
        report.check("such a standby is not healthy", it.on("n2", "vouch", "health", check=False).returncode != 0)
        it.block("n2", "n1")
        it.wait_for("n2 reports its position", lambda: has_report(it, "n2"))
        it.unblock("n2")
        it.wait_for("n2 streams again", lambda: it.streaming("n1") == 2 and "host=/" not in it.on("n2", "cat", PGDATA + "/vouch.service").stdout)
        report.check("the report is withdrawn before the standby follows again", not has_report(it, "n2"))
        it.block("n2", "n1")
        rows = commit(it, "n1")
        it.run("power", "off", "n1")
        recovers(report, it, "failover", rows, ("n3",))


def two(report):
    with lab("ut", "--nodes", "2") as it:
        it.wait_for("n2 is admitted", lambda: it.sql("n1", "select count(*) > 0 from pg_vouch.admission where node = 'n2'") == "t")
        batch_begin(it, "n1", NODES[:2])
        standbys_restart(it, "n1", ("n2",))
        rows = commit(it, "n1")
        it.run("power", "off", "n1")
        it.wait_for("n2 is promoted", lambda: it.promoted() == "n2")
        report.check("two nodes: the standby takes over with every commit", it.sql("n2", "select count(*) from acked") == rows)


if __name__ == "__main__":
    sys.exit(main({"crash": crash, "cold-start": cold_start, "banned": banned, "failover": failover, "two": two}))
