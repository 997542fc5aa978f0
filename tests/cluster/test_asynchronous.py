# SPDX-License-Identifier: GPL-2.0-or-later
"""With asynchronous replication, vouch proves a planned switchover, and vetoes a failover (P6-S1)."""
import pytest

from data_loss import printed
from shared_cluster import SharedCluster, await_status, under_load, vouch


@pytest.fixture(scope="module")
def shared_cluster():
    return SharedCluster("--sync-k", "0", "--server-module", "on")


def test_veto_until_the_primary_returns(cluster, report):
    with under_load(cluster, report):
        cluster.run("power", "off", "n1")
        await_status(cluster, report, "n2", "Replication was asynchronous, so only n1 is known to have every acknowledged commit. "
                     "As soon as n1 is back, it is promoted again automatically.")
        report.check("status names the command that accepts the loss", printed(cluster, "n2")[1] == "vouch accept-loss")
        cluster.wait_for("a promotion is vetoed", lambda: cluster.attempts(["n2", "n3"]))
        cluster.run("wait", "idle")
        report.check("no standby is promoted", cluster.promoted() is None)
        cluster.run("power", "on", "n1")
        cluster.run("wait", "promoted", "--node", "n1")
    outcomes = [[one["outcome"] for one in cluster.decisions(node)] for node in ("n2", "n3")]
    report.check("no vetoed promotion was requested again", all(own in ([], ["denied"]) for own in outcomes), outcomes)


def test_switchover(cluster, report):
    with under_load(cluster, report):
        report.command("the command succeeds", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("n2 is the primary", cluster.promoted() == "n2", cluster.promoted())
