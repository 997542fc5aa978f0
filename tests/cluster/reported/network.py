# SPDX-License-Identifier: GPL-2.0-or-later
"""The network between the nodes fails in part."""
import time

import trial_steps
from reported import observer as on
from trial import Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster


def open_all(c: Cluster) -> None:
    for node in c.nodes:
        on.drop(c, node)


def database_port_blocked(c: Cluster) -> None:
    primary, standby, _ = on.roles(c)
    with on.undisturbed(c), c.on_purpose():
        c.it.run("isolate", primary, "--only", "sql")
        try:
            on.says(c, primary, primary + " is the primary", "blocked")
            on.says(c, standby, primary + " as the primary", "network")
        finally:
            c.it.run("heal", primary)


def one_pair_apart(c: Cluster) -> None:
    primary, standby, other = on.roles(c)
    with on.undisturbed(c):
        on.drop(c, primary, "ip saddr %s meta l4proto tcp" % c.inside.address(standby))
        on.drop(c, standby, "ip saddr %s meta l4proto tcp" % c.inside.address(primary))
        time.sleep(on.MONITOR_S)
        on.says(c, other, primary + " is the primary", standby)
        trial_steps.writes_go_on(c, "with one standby")
    with primary_lost(c, primary):
        on.taken_over(c, primary)
    open_all(c)


def deaf_primary(c: Cluster) -> None:
    node = c.named("primary")
    with on.until_fenced(c, node):
        c.it.run("isolate", node, "--only", "in")
    on.taken_over(c, node)
    c.it.run("heal", node)


def flapping(c: Cluster) -> None:
    """Pacemaker may fence for it, or not; neither may cost the service."""
    node = c.named("primary")
    for pause in (0.4, 0.7, 1.0, 1.4):
        on.drop(c, node, "udp dport 5405")
        time.sleep(pause)
        on.drop(c, node)
        time.sleep(2)
    trial_steps.writes_go_on(c, "after the link has flapped")


def lossy(c: Cluster) -> None:
    with on.undisturbed(c):
        for node in c.nodes:
            on.drop(c, node, "udp dport 5405 numgen inc mod 50 0")
        time.sleep(on.MONITOR_S)


def sizes(c: Cluster, size: int) -> None:
    for node in c.nodes:
        c.types(node, "ip", "link", "set", "eth0", "mtu", str(size))


def small_packets(c: Cluster) -> None:
    with on.undisturbed(c):
        sizes(c, 576)
        time.sleep(on.MONITOR_S)


TRIALS = [
    Trial("database-port-blocked", "A firewall blocks the primary's database port, while the cluster's own traffic passes.",
          database_port_blocked, then=(), source="EnterpriseDB/repmgr#871",
          now="No standby is promoted; the primary reports that commits hang, and a standby points to the network."),
    Trial("primary-and-one-standby-apart", "One standby loses its way to the primary's server, which the third node still reaches.",
          one_pair_apart, then=(), source="EnterpriseDB/repmgr#821",
          now="The primary goes on, `vouch status` names that standby, and the primary's loss then costs no commit."),
    Trial("primary-sends-and-hears-nothing", "The primary's packets reach the others, and theirs do not reach it.",
          deaf_primary, then=(), source="corosync/corosync#760", now="It is fenced, and a standby takes over."),
    Trial("link-flaps", "Corosync's link to the primary goes down and up again, for about as long as the token may be late.",
          flapping, then=(), source="kronosnet/kronosnet#434", now="Commits go on, whether Pacemaker fences for it or not."),
    Trial("corosync-retransmits", "One in fifty of Corosync's packets is lost on each node, so that it sends again all the time.",
          lossy, open_all, drawn=False, then=("failover",), source="corosync/corosync#725",
          now="The primary runs through it, and a failover works meanwhile."),
    Trial("smallest-packets", "The nodes' interfaces are set to the smallest packet size that Corosync's transport supports.",
          small_packets, lambda c: sizes(c, 1500), then=("failover",), source="kronosnet/kronosnet#402",
          now="The primary runs through it, and a failover works."),
]
