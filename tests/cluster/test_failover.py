# SPDX-License-Identifier: GPL-2.0-or-later
"""Failovers, vetoes and the return of the former primary, one after the other on the same three nodes (P6-A1, P6-S1)."""
import json

from anew import NODES
from declaring import fencing_limit, power_lose
from fence_agents import agent_install, device_change
from shared_cluster import await_standbys, await_status, under_load, vouch
from standbys import FUNCTIONS, diverge, incarnation

DECLARE = "vouch assert-down n1 --fenced --reason=TEXT"
ROWS = "select count(*) filter (where client = 7), count(*) filter (where client in (90, 92)) from acked"


def held_rules(it, node):
    return {finding["rule"] for finding in it.verdict(node)["findings"] if finding["outcome"] == "holds"}


def diverged(it, report):
    """Returns the new primary. n1 is off, and has commits that no standby has received."""
    it.sql("n1", "grant execute on function %s to vouch; delete from acked where client in (7, 90, 92)" % ", ".join(FUNCTIONS))
    it.sql("n1", "drop table if exists unlogged; create unlogged table unlogged as select 1")
    new, _ = diverge(it)
    report.check("the failover is proven by the fencing and by the standbys' WAL", {330, 520} <= held_rules(it, new), it.verdict(new))
    found = it.sql(new, ROWS), it.sql(new, "select count(*) from unlogged")
    report.check("only the unlogged rows and the asynchronous commits are lost", found == ("100|0", "0"), found)
    it.sql(new, "drop table unlogged")
    return new


def check_rejoined(it, report, new, before):
    await_standbys(it)
    report.check("n1 has the acknowledged rows, and not its own", it.sql("n1", ROWS) == "100|0", it.sql("n1", ROWS))
    report.check("n1 has a new incarnation", incarnation(it, "n1", new) not in ("", before), before)


def test_power_failure_and_rejoin(cluster, report):
    before = incarnation(cluster, "n1", "n1")
    with under_load(cluster, report):
        new = diverged(cluster, report)
    await_status(cluster, report, new, new + " is the primary, but no failover is possible now: n1 is offline.")
    cluster.run("power", "on", "n1")
    await_status(cluster, report, "n1", "vouch rejoin")
    constraint = ("crm_resource", "--resource", "pgsql-clone", "--node", "n1")
    cluster.on(new, *constraint, "--ban", "--promoted")
    done = vouch(cluster, "n1", "--quiet", "--yes", "--output-as=json", "--discard=unlogged-tables", "rejoin")
    left = cluster.on(new, "cibadmin", "--query", "--scope=constraints").stdout
    report.check("the rejoin removes its own ban, and not the administrator's", "cli-ban-pgsql-clone-on-n1" in left and
                 "vouch-rejoin" not in left, left)
    cluster.on(new, *constraint, "--clear")
    if report.command("vouch rejoin succeeds", done):
        result = json.loads(done.stdout)
        report.check("n1 is rewound, and its commits are counted", result["how"] == "rewind" and result["discarded_commits"] >= 6, result)
        check_rejoined(cluster, report, new, before)


def test_unknown_fence_agent(cluster, report):
    """Pacemaker fences the primary, but vouch does not know that the agent cuts the power."""
    for node in NODES:
        agent_install(cluster, node)
    device_change(cluster, "n2", "n1", "fence_own")
    cluster.run("wait", "idle")
    before = cluster.attempts(["n2", "n3"])
    cluster.run("power", "off", "n1")
    cluster.wait_for("a promotion is requested", lambda: cluster.attempts(["n2", "n3"]) > before)
    report.check("no standby is promoted", cluster.promoted() is None)
    await_status(cluster, report, "n2", "its fence device is not known to cut the power")
    cluster.run("power", "on", "n1")
    cluster.run("wait", "promoted")
    device_change(cluster, "n2", "n1", "fence_ipmilan")
    cluster.wait_for("both standbys stream", cluster.all_stream)


def test_failed_fencing(cluster, report):
    """The primary loses power together with its IPMI board. This test must be the last one."""
    fencing_limit(cluster)
    with under_load(cluster, report):
        power_lose(cluster, "n1")
        cluster.wait_for("the fencing is pending", lambda: "Pending Fencing" in cluster.on("n2", "crm_mon", "-1").stdout)
        await_status(cluster, report, "n2", DECLARE)
        verdicts = [cluster.asked(standby)[1] for standby in ("n2", "n3")]
        report.check("no standby may be promoted while n1 is not fenced",
                     not cluster.promoted() and all(verdict["rule"] == 360 for verdict in verdicts), [one["why"] for one in verdicts])
        done = vouch(cluster, "n2", *DECLARE.split()[1:])
        report.check("without a terminal, the fencing is not confirmed without --yes", done.returncode != 0 and "add --yes" in done.stderr and
                     "UNCLEAN" in cluster.on("n2", "crm_mon", "-1").stdout and cluster.asked("n2")[1]["rule"] == 360, done.stderr)
        report.command("the advised command ends with a primary", vouch(cluster, "n2", *DECLARE.split()[1:], "--yes"), prints="is the primary")
