# SPDX-License-Identifier: GPL-2.0-or-later
"""Fence devices are changed, switched off, put into levels and tried."""
import shlex

from ordinary.cluster_tools import (create, delete, does, follow_doctor, harmless, leads, meta, option, others, pairs, says, serves,
                                    types, typing_of, undisturbed)
from trial import Trial
from weeks_cluster import Cluster


def level(c: Cluster, *levels: str) -> None:
    text = "<configuration><fencing-topology>%s</fencing-topology></configuration>" % "".join(levels)
    does(c, "cibadmin --modify --allow-create --scope configuration --xml-text " + shlex.quote(text))


def one_level(node: str, index: int, device: str) -> str:
    return '<fencing-level id="level-%s-%d" target="%s" index="%d" devices="%s"/>' % (node, index, node, index, device)


def no_levels(c: Cluster) -> None:
    does(c, "cibadmin --delete-all --force --xpath //fencing-topology")


def disabled(c: Cluster) -> None:
    with undisturbed(c):
        types(c, meta("target-role", "Stopped", "fence-" + c.named("primary")))
    says(c, "no failover is possible now")


def banned(c: Cluster) -> None:
    node = c.kept["node"] = c.named("primary")
    with undisturbed(c):
        types(c, *("crm_resource --quiet --ban --resource fence-%s --node %s" % (node, other) for other in others(c, node)))


def wrong_level(c: Cluster) -> None:
    level(c, one_level(c.named("primary"), 1, "fence-" + c.named("standby")))


def second_level(c: Cluster) -> None:
    """The first level names a power controller that was taken out of use."""
    values = {"pcmk_host_list": " ".join(c.nodes), "ip": c.inside.address(c.nodes[0]), "username": "nobody"}
    spare = '<primitive id="old-controller" class="stonith" type="fence_ipmilan">%s%s</primitive>' % (
        pairs("instance_attributes", "old-controller-is", values), pairs("meta_attributes", "old-meta", {"target-role": "Stopped"}))
    with undisturbed(c):
        types(c, create("resources", spare))
        level(c, *(one_level(node, index, device) for node in c.nodes
                   for index, device in ((1, "old-controller"), (2, "fence-" + node))))


def second_level_undo(c: Cluster) -> None:
    no_levels(c)
    does(c, delete("primitive", "old-controller"))


def changed(c: Cluster) -> None:
    harmless(option("stonith-action", "reboot"), option("stonith-timeout", "120s"),
             *("crm_resource --resource fence-%s --set-parameter pcmk_delay_max --parameter-value 3s" % node
               for node in c.nodes))(c)


def changed_undo(c: Cluster) -> None:
    does(c, option("stonith-action", c.inside.options["stonith_action"]), option("stonith-timeout"),
         *("crm_resource --resource fence-%s --delete-parameter pcmk_delay_max" % node for node in c.nodes))


def tried(c: Cluster) -> None:
    node = c.named("primary")
    types(c, "stonith_admin --list " + node, "stonith_admin --fence " + node, node=c.beside(node))
    leads(c, *others(c, node))
    types(c, "stonith_admin --unfence " + node, node=c.beside(node))
    serves(c, "after the test")
    types(c, "stonith_admin --cleanup --history '*'", node=c.beside(node))


TRIALS = [
    Trial("fence-device-disabled", "The primary's fence device is stopped for some work, and that is forgotten.", disabled,
          warns="fencing-member", fix=follow_doctor("fencing-member"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("fence-device-banned", "The primary's fence device is banned from the other nodes, in the place of its own.", banned,
          lambda c: does(c, "crm_resource --clear --resource fence-" + c.kept["node"]),
          warns="fencing-member", fix=follow_doctor("fencing-member"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("fencing-level-wrong-device", "The primary's only fencing level names the device of another node.", wrong_level,
          no_levels, warns="fencing-member", fix=follow_doctor("fencing-member"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("fencing-second-level", "The device of the first fencing level is out of use, and that of the second one works.",
          second_level, second_level_undo),
    Trial("fence-devices-changed", "Fencing is changed from off to reboot, and gets a random delay.", changed, changed_undo,
          drawn=False),
    Trial("fencing-tested", "`stonith_admin` switches the primary off and on for a test, and the history is cleaned.", tried),
    Trial("fencing-disabled", "`stonith-enabled=false` is set for some work, and that is forgotten.",
          typing_of(option("stonith-enabled", "false")), warns="fencing-enabled", fix=follow_doctor("fencing-enabled")),
]
