# SPDX-License-Identifier: GPL-2.0-or-later
"""Who votes, and how many votes it takes."""
from posted.parts import NODES, cib, clone, corosync, database, ipmi_of, listed, members, section
from posted.running import accepts, lab, votes
from trial import Action, Trial
from weeks_cluster import Cluster

OF_PCS = "cluster_name=pgcluster transport=knet crypto_cipher=aes256 crypto_hash=sha256"


def device(text: str, net: str) -> str:
    return section("device", "model=net timeout=5000 sync_timeout=10000 " + text, section("net", "host=10.86.0.1 tls=off " + net))


def runs_with(*patterns: str) -> Action:
    def action(c: Cluster) -> None:
        votes(c, *patterns)
        accepts(c, "quorum", "two-node", "member", "fenc")
    return action


TRIALS = [
    Trial("device-ffsplit", "Two nodes and a quorum device with `ffsplit`, as `crm cluster init` writes it.",
          runs_with(r"Total votes: +3", "Qdevice"), drawn=False, source="ClusterLabs/crmsh 338",
          lab=lab("--nodes", "2", corosync=corosync(OF_PCS, listed(2), "expected_votes=3 two_node=0", device=device(
              "votes=1", "port=5403 algorithm=ffsplit tie_breaker=lowest"))),
          now="With the device's vote the standby takes over."),
    Trial("two-nodes-with-delay", "Two nodes with `two_node`, `no-quorum-policy=ignore`, and a delay on one fence device.",
          runs_with("2Node", "WaitForAll"), warns="no-quorum-policy", drawn=False,
          source="ClusterLabs/PAF 26, ClusterLabs/pacemaker 2262",
          lab=lab("--nodes", "2", corosync=corosync(OF_PCS, listed(2), "two_node=1"), cib=cib(
              clone(database(of=members(NODES[:2]))), ipmi_of(1), ipmi_of(2, "delay=10"),
              properties="no-quorum-policy=ignore priority-fencing-delay=5s")),
          now="The standby takes over after the delay, and `vouch doctor` warns of the policy."),
]
