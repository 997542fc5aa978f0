# SPDX-License-Identifier: GPL-2.0-or-later
"""A server without the server module is not promoted, and no primary is stopped for that reason (P6-S3)."""
from rolling import NODES
from shared_cluster import await_status, under_load, vouch

STARTED = "select pg_postmaster_start_time()"


def has_module(it, node):
    return '"active": true' in (it.sql(node, "select current_setting('vouch.state', true)") or "")


def degrade(it, node):
    it.run("module", "hide", node)
    it.on("n1", "vouch", "--yes", "restart", node, timeout=200)


def test_another_standby_takes_over(cluster, report):
    degrade(cluster, "n2")
    await_status(cluster, report, "n1", "A promotion of n2 would be vetoed. PostgreSQL on n2 runs without the server module")
    done = vouch(cluster, "n1", "--yes", "switchover", "n2")
    report.check("a switchover to n2 is refused", done.returncode != 0 and "lacks the server module" in done.stderr, done)
    cluster.on("n1", "crm_resource", "--move", "--promoted", "--resource", "pgsql-clone", "--node", "n2")
    cluster.wait_for("n2 is vetoed", lambda: any(one.get("rule") == 695 for one in cluster.decisions("n2")))
    cluster.on("n1", "crm_resource", "--clear", "--resource", "pgsql-clone")
    report.check("a node with the module is promoted", cluster.becomes(lambda: cluster.promoted() in ("n1", "n3")))
    cluster.run("module", "restore", "n2")
    cluster.on("n1", "crm_resource", "--cleanup", "--resource", "pgsql")
    cluster.run("wait", "idle")
    cluster.on("n1", "vouch", "--yes", "restart", "n2", timeout=200)
    report.check("the advised restart loads the module", has_module(cluster, "n2"))


def test_restart_keeps_the_last_candidate(cluster, report):
    for node in NODES:
        cluster.run("module", "hide", node)
    done = vouch(cluster, "n1", "--yes", "restart")
    report.check("the restart ends at the first server that loses the module",
                 done.returncode != 0 and [has_module(cluster, node) for node in NODES] == [True, False, True], done)
    for node in NODES:
        cluster.run("module", "restore", node)
    report.command("the restart works with the module", vouch(cluster, "n1", "--yes", "restart", "n2"))


def test_no_standby_has_the_module(cluster, report):
    started = cluster.sql("n1", STARTED)
    for node in NODES[1:]:
        degrade(cluster, node)
    cluster.run("module", "hide", "n1")
    await_status(cluster, report, "n1", "no failover is possible")
    done = vouch(cluster, "n1", "--yes", "restart", "n1")
    report.check("the primary is not restarted", done.returncode != 0 and cluster.sql("n1", STARTED) == started, done)
    with under_load(cluster, report):
        cluster.run("power", "off", "n1")
        cluster.wait_for("a standby is vetoed", lambda: any(one.get("rule") == 695 for n in NODES[1:] for one in cluster.decisions(n)))
        await_status(cluster, report, "n2", "runs without the server module")
        report.check("no standby is promoted", cluster.promoted() is None)
        for node in NODES[1:]:
            cluster.run("module", "restore", node)
        await_status(cluster, report, "n2", "on n2, run: crm_resource --cleanup --resource pgsql")
        cluster.on("n2", "crm_resource", "--cleanup", "--resource", "pgsql")
        cluster.run("wait", "promoted", "--not", "n1")
        report.check("after the advised command, a standby loads the module and is promoted", has_module(cluster, cluster.promoted()))
    cluster.run("module", "restore", "n1")
    cluster.run("power", "on", "n1")
    cluster.run("wait", "online", "--node", "n1")
