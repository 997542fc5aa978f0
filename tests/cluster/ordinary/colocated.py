# SPDX-License-Identifier: GPL-2.0-or-later
"""Resources that go with the primary, and fail."""
import typing

from ordinary.cluster_tools import (calm, create, delete, does, follow_doctor, located, meta, others, pairs, refused, types,
                                    undisturbed)
from trial import Trial
from trial_steps import PATIENCE_S
from weeks_cluster import Cluster

MONITOR = '<operations><op id="%s-monitor" name="monitor" interval="10s" timeout="60s"/></operations>'
ADDRESS = '<primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">%s%s</primitive>' % (
    pairs("instance_attributes", "address-is", {"ip": "10.86.0.77", "cidr_netmask": 24}), MONITOR % "address")


def service(name: str, folder: str = "/run") -> str:
    """It cannot start on a node that lacks the folder."""
    return '<primitive id="%s" class="ocf" provider="heartbeat" type="Dummy">%s%s</primitive>' % (
        name, pairs("instance_attributes", name + "-is", {"state": "%s/%s.state" % (folder, name)}), MONITOR % name)


def add(c: Cluster, name: str, text: str) -> None:
    """Stopped until its constraints are there, as a careful operator makes it."""
    head, _, rest = text.partition(">")
    does(c, create("resources", head + ">" + pairs("meta_attributes", name + "-meta", {"target-role": "Stopped"}) + rest),
         create("constraints", '<rsc_colocation id="with-primary" rsc="%s" with-rsc="pgsql-clone" with-rsc-role="Promoted" '
                'score="INFINITY"/>' % name),
         create("constraints", '<rsc_order id="after-primary" first="pgsql-clone" first-action="promote" then="%s" '
                'then-action="start"/>' % name), meta("target-role", None, name))


def follows(c: Cluster, name: str) -> None:
    c.expect(c.until(lambda: located(c, name) == c.primary(), PATIENCE_S), "%s does not run with the primary" % name)


def remove(tag: str, name: str, last: str) -> typing.Callable[[Cluster], None]:
    def undo(c: Cluster) -> None:
        follows(c, last)
        does(c, meta("target-role", "Stopped", name))
        does(c, delete("rsc_order", "after-primary"), delete("rsc_colocation", "with-primary"),
             "crm_resource --cleanup --resource " + name, delete(tag, name))
    return undo


def address_lost(c: Cluster) -> None:
    node = c.named("primary")
    with undisturbed(c):
        add(c, "address", ADDRESS)
        follows(c, "address")
        types(c, "ip address delete 10.86.0.77/24 dev eth0", node=node)
        c.expect(c.until(lambda: "10.86.0.77" in c.it.on(node, "ip", "address").stdout, PATIENCE_S), "the address is not put back")


def group_fails(c: Cluster) -> None:
    """At its threshold the group has to leave the node, and Pacemaker takes the primary along."""
    node = c.named("primary")
    add(c, "front", '<group id="front">%s%s</group>' % (service("pooler"), service("application")))
    follows(c, "application")
    does(c, meta("migration-threshold", "1", "pooler"), "crm_resource --fail --resource pooler --node " + node)
    c.expect(c.until(lambda: c.primary() in others(c, node), PATIENCE_S), "the primary does not go with its group")
    follows(c, "application")
    refused(c, node, "pooler failed on " + node)


def never_starts(c: Cluster) -> None:
    """Pacemaker tries it on one node after the other, and moves the primary each time."""
    add(c, "report", service("report", "/var/lib/no-such-folder"))
    calm(c)
    c.expect(c.until(lambda: c.primary(), PATIENCE_S), "a resource that cannot start leaves the database without a primary")


def correct(c: Cluster) -> None:
    does(c, "crm_resource --resource report --set-parameter state --parameter-value /run/report.state")
    does(c, "crm_resource --cleanup --resource report")
    follows(c, "report")


TRIALS = [
    Trial("address-deleted", "An address follows the primary, and somebody deletes it from its interface.", address_lost,
          remove("primitive", "address", "address")),
    Trial("colocated-group-fails", "A group that goes with the primary fails as often as it may on that node.", group_fails,
          remove("group", "front", "application"), warns="placement", fix=follow_doctor("placement")),
    Trial("colocated-never-starts", "A resource that goes with the primary has a wrong path, and starts on no node.", never_starts,
          remove("primitive", "report", "report"), fix=correct),
]
