# SPDX-License-Identifier: GPL-2.0-or-later
"""Two nodes with synchronous replication: commits block while a node is down, until an operator or a policy acts (P6-S1)."""
import pytest

from anew import succeeded
from policies import Pair
from shared_cluster import SharedCluster, await_status, parameter, under_load
from signing import answer


@pytest.fixture(scope="module")
def shared_cluster():
    return SharedCluster("--nodes", "2", "--stonith-action", "off", "--server-module", "on")


def test_policies(cluster, report):
    two = Pair(cluster)
    cluster.sql("n1", "create table blocked (i int)")
    with parameter(cluster, "without_standby", "continue"), parameter(cluster, "rejoin", "automatic"), under_load(cluster, report):
        two.diverge("n1")
        two.lowered("n2")
        await_status(cluster, report, "n2", "policy has lowered the contract")
        cluster.run("power", "on", "n1")
        two.whole()
        report.check("the policies rejoin n1, and raise the contract",
                     (two.metric("n1", "policy_rejoined_total"), two.metric("n2", "policy_raised_total")) == (1, 1))
        report.check("n1 has lost the commit that was never acknowledged", cluster.sql("n1", "select count(*) from blocked") == "0")


def test_operator(cluster, report):
    """This test must be the last one."""
    two = Pair(cluster)
    with under_load(cluster, report):
        cluster.run("power", "off", "n2")
        two.fenced("n2")
        # Until its WAL sender has timed out, the command would wait for n2, and would have to be repeated.
        cluster.wait_for("n2 is disconnected", lambda: cluster.streaming("n1") == 0)
        report.check("commits block without the standby", not two.commits("n1"))
        await_status(cluster, report, "n1", "vouch contract set --k=0")
        succeeded(report, "the operator chooses asynchronous replication",
                  answer(cluster, "n1", "vouch contract set --k=0", {b"to continue: ": "asynchronous"}))
