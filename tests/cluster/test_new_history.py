# SPDX-License-Identifier: GPL-2.0-or-later
"""A restore from a backup and a major upgrade, by the commands of the manual, on the same three nodes (P6-A3, P6-S1, P6-S2)."""
import pytest

import commands_run
import major
import manual
from anew import NODES, PGDATA, replays, succeeded
from data_loss import ARCHIVE, back_up, put_back
from leaving import SHELL
from shared_cluster import SharedCluster, await_standbys, under_load
from signing import sign


@pytest.fixture(scope="module")
def upgrade_stage():
    """None if the new version cannot be downloaded."""
    try:
        return major.stage()
    except major.Unavailable:
        return None


@pytest.fixture(scope="module")
def shared_cluster(upgrade_stage):
    return SharedCluster("--server-module", "on", stage=upgrade_stage)


def test_restore_to_a_point_in_time(cluster, report):
    stop, bootstrap = manual.commands("restore-from-backup.md", "Restore the cluster")
    major.home_give(cluster)
    back_up(cluster)
    for statement in ("insert into dear values (2)", "select pg_create_restore_point('good')", "insert into dear values (4)",
                      "select pg_switch_wal()"):
        cluster.sql("n1", statement)
    cluster.on("n1", "cp", "-a", PGDATA + "/pg_wal", ARCHIVE)
    succeeded(report, "the database is stopped on all nodes", manual.typed(cluster, "n1", SHELL + stop))
    put_back(cluster, "good")
    succeeded(report, "vouch bootstrap succeeds", sign(cluster, "n1", bootstrap, "n1"))
    report.check("n1 is the primary", await_standbys(cluster) == "n1")
    sums = [cluster.sql(node, "select sum(it) from dear") for node in NODES]
    report.check("every node has the rows of the restore point, and no later row", sums == ["3"] * 3, sums)
    replays(report, cluster, "n1", "restore", 756)
    report.command("the repeated command is done", cluster.on("n1", "vouch", "bootstrap", check=False), prints="has already begun on n1")


def test_major_upgrade(cluster, report, upgrade_stage):
    """This test must be the last one."""
    if not upgrade_stage:
        commands_run.record_skip("upgrade-postgresql")
        pytest.skip("no Debian mirror provides PostgreSQL " + major.NEW)
    major.home_give(cluster)
    with under_load(cluster, report):
        succeeded(report, "the upgrade succeeds", major.typed(cluster, "n1", major.UPGRADE))
        report.check("every server has the new version", major.all_run(cluster, major.NEW))
        report.command("the repeated upgrade is done", major.typed(cluster, "n2", major.UPGRADE))
        succeeded(report, "the upgrade is accepted", major.typed(cluster, "n2", major.ACCEPT))
        report.no_problem("no node keeps the old data directory", major.having(cluster, PGDATA))
        await_standbys(cluster)
        cluster.run("power", "off", "n1")
        cluster.run("wait", "promoted", "--not", "n1")
        report.check("the next failover is proven", cluster.verdict(cluster.promoted())["decision"] == "permit")
