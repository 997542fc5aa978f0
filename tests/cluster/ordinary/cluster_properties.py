# SPDX-License-Identifier: GPL-2.0-or-later
"""Properties of the cluster, and what goes with them."""
import shlex

from ordinary.cluster_tools import (create, delete, does, ends, follow_status, harmless, leads, meta, online, option, others,
                                    serves, stack, types, typing_of, undisturbed)
from trial import Trial
from trial_steps import PATIENCE_S
from weeks_cluster import Cluster

ACLS = ('<configuration><acls><acl_role id="watcher"><acl_permission id="watcher-reads" kind="read" xpath="/cib"/></acl_role>'
        '<acl_target id="nobody"><role id="watcher"/></acl_target></acls></configuration>')


def demote_without_quorum(c: Cluster) -> None:
    node = c.named("primary")
    does(c, option("no-quorum-policy", "demote"))
    for other in others(c, node):
        c.away[other] = "stopped"
        stack(c, other, "STOP")
    c.expect(c.until(lambda: c.primary() is None, PATIENCE_S), "the primary goes on without quorum")
    for other in others(c, node):
        stack(c, other, "START")
        del c.away[other]
    serves(c, "with quorum again")


def shutdown_lock(c: Cluster) -> None:
    node = c.named("primary")
    does(c, option("shutdown-lock", "true"), option("shutdown-lock-limit", "10min"))
    c.away[node] = "stopped"
    stack(c, node, "STOP")
    leads(c, *others(c, node))
    stack(c, node, "START")
    del c.away[node]
    online(c, node)
    serves(c, "when the node is back")


def unhealthy(c: Cluster) -> None:
    node = c.named("primary")
    c.away[node] = "left"
    types(c, option("node-health-strategy", "migrate-on-red"), "attrd_updater --node %s --name '#health-disk' --update red" % node)
    leads(c, *others(c, node))
    ends(c, node)
    follow_status(c, "#health-disk")
    del c.away[node]
    serves(c, "when the node is healthy")


def opt_in(c: Cluster) -> None:
    with undisturbed(c):
        types(c, create("constraints", '<rsc_location id="anywhere" rsc-pattern=".*"><rule id="anywhere-rule" score="0">'
                        '<expression id="anywhere-named" attribute="#uname" operation="defined"/></rule></rsc_location>'),
              option("symmetric-cluster", "false"))


TRIALS = [
    Trial("no-quorum-demote", "With `no-quorum-policy=demote` the cluster is stopped on both standbys, and started again.",
          demote_without_quorum, typing_of(option("no-quorum-policy", "stop"))),
    Trial("shutdown-lock", "With `shutdown-lock` the cluster is stopped on the primary's node, and started again.", shutdown_lock,
          typing_of(option("shutdown-lock"), option("shutdown-lock-limit"))),
    Trial("priority-fencing-delay", "The database gets a priority, and the fencing of its primary waits for it.",
          harmless(meta("priority", "10"), option("priority-fencing-delay", "10s")),
          typing_of(meta("priority"), option("priority-fencing-delay"))),
    Trial("scheduler-tuned", "The scheduler places by load, looks every 20 seconds, waits a second, and does one thing at a time.",
          harmless(option("placement-strategy", "balanced"), option("cluster-recheck-interval", "20s"),
                   option("transition-delay", "1s"), option("batch-limit", "1")),
          typing_of(*map(option, ("placement-strategy", "cluster-recheck-interval", "transition-delay", "batch-limit")))),
    Trial("node-health-red", "A health attribute of the primary's node turns red.", unhealthy,
          typing_of(option("node-health-strategy")),
          now="Status and doctor name it, with the command that ends it."),
    Trial("cluster-acls", "Access control is switched on, with a role that may only read.",
          harmless("cibadmin --modify --allow-create --scope configuration --xml-text " + shlex.quote(ACLS),
                   option("enable-acl", "true")),
          typing_of(option("enable-acl"), delete("acl_target", "nobody"), delete("acl_role", "watcher"))),
    Trial("opt-in-cluster", "`symmetric-cluster=false` is set, with a rule that lets all resources run on all nodes.", opt_in,
          typing_of(option("symmetric-cluster"), delete("rsc_location", "anywhere"))),
]
