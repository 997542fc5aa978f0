# SPDX-License-Identifier: GPL-2.0-or-later
"""A node's own packet filter and addresses."""
from ordinary.on_nodes import everywhere, harmless, undisturbed, warned
from trial import Trial
from weeks_cluster import Cluster

OPEN = everywhere("nft delete table inet site || true")


def rules(ports: str) -> str:
    """In one transaction, as a reload does it. Connections that are there go on."""
    return ("nft 'add table inet site; delete table inet site; add table inet site; "
            "add chain inet site in { type filter hook input priority 0; }; "
            "add rule inet site in tcp flags & (syn | ack) == syn iif != lo tcp dport != { %s } drop'; " % ports)


def port_forgotten(c: Cluster) -> None:
    with undisturbed(c):
        c.shell(c.named("standby"), rules("22"))
    warned(c, c.named("primary"), "server", c.named("standby"))


def second_address(c: Cluster) -> None:
    with undisturbed(c):
        for node in c.nodes:
            c.shell(node, "ip address add 192.0.2.%d/24 dev eth0; ip neighbour flush dev eth0" % c.inside.number(node))


TRIALS = [
    Trial("firewall-reloaded", "A firewall that lets in SSH and PostgreSQL is loaded on every node, and reloaded twice.",
          harmless("sleep 1; ".join([rules("22, 5432")] * 3)), OPEN),
    Trial("firewall-forgets-port", "A standby's new firewall has no rule for PostgreSQL; its own stream goes on.", port_forgotten,
          warns="server", fix=OPEN),
    Trial("second-address", "Each node gets an address in a second network on the same cable, and forgets its neighbours.",
          second_address, everywhere("ip address flush dev eth0 to 192.0.2.0/24")),
]
