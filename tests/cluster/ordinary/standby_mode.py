# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker's standby mode, and the other ways to keep the database stopped."""
import typing

from ordinary.cluster_tools import (calm, does, ends, follow_status, leads, meta, online, option, others, says, serves, types,
                                    undisturbed)
from trial import Trial
from trial_steps import writes_go_on
from weeks_cluster import Cluster


def standby(c: Cluster, node: str, more: str = "") -> None:
    c.away[node] = "left"
    types(c, "crm_standby --node %s --update on %s" % (node, more))
    ends(c, node)


def back(c: Cluster, node: str) -> None:
    types(c, "crm_standby --node %s --delete" % node)
    del c.away[node]


def primary(c: Cluster) -> None:
    node = c.kept["node"] = c.named("primary")
    standby(c, node)
    leads(c, *others(c, node))
    says(c, node + " is in Pacemaker's standby mode")


def until_reboot(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c, *others(c, node)):
        standby(c, node, "--lifetime reboot")
        says(c, "--lifetime reboot")
        c.it.run("power", "off", node)
        del c.away[node]
        serves(c, "after the reboot")


def both_standbys(c: Cluster) -> None:
    node = c.named("primary")
    with undisturbed(c, node):
        for other in others(c, node):
            standby(c, other)
        says(c, "blocked")
        for other in others(c, node):
            follow_status(c, "standby mode")
        c.away.clear()
        serves(c, "after standby mode")


def everybody(c: Cluster) -> None:
    """The primary writes on while the first standby is gone, and comes back last."""
    last = c.named("primary")
    first, second = others(c, last)[0], others(c, last)[1:]
    standby(c, first)
    writes_go_on(c, "with one node in standby mode")
    with c.on_purpose():
        for node in (last, *second):
            standby(c, node)
        says(c, "standby mode")
        back(c, first)
        calm(c)
        c.expect(c.it.promoted() is None, "%s is promoted, and lacks commits (P6-S1)" % first)
        for node in second:
            back(c, node)
    leads(c, first, *second)
    back(c, last)
    serves(c, "after standby mode")


def kept_down(line: str, words: str) -> typing.Callable[[Cluster], None]:
    """`vouch status` must report the cause, and its command must fix it."""
    def do(c: Cluster) -> None:
        with c.on_purpose():
            does(c, line)
            c.expect(c.it.promoted() is None, "there is still a primary")
            follow_status(c, words)
        serves(c, "after the database was started")
    return do


def stopped_and_rebooted(c: Cluster) -> None:
    node = c.named("primary")
    with c.on_purpose():
        types(c, meta("target-role", "Stopped"))
        ends(c, *c.members)
        says(c, "target-role=Stopped")
        c.it.run("power", "off", node)
        types(c, meta("target-role", "Started"))
    leads(c, *others(c, node))
    c.it.run("power", "on", node)
    online(c, node)
    serves(c, "after the database was started")


TRIALS = [
    Trial("standby-primary", "`crm_standby` is typed for the primary's node, and stays for a switchover.", primary,
          lambda c: back(c, c.kept["node"]), drawn=False),
    Trial("standby-until-reboot", "A node is in standby mode with `--lifetime reboot`, and is rebooted.", until_reboot),
    Trial("standby-both-standbys", "Both standbys are put into standby mode, so that commits wait.", both_standbys),
    Trial("standby-all-nodes", "All nodes go into standby mode, and the one that has least comes back first.", everybody),
    Trial("stopped-and-primary-lost", "The resource is stopped, its last primary loses its power, and it is started again.",
          stopped_and_rebooted, lambda c: does(c, meta("target-role"))),
    Trial("target-role-unpromoted", "`target-role=Unpromoted` keeps all servers standbys for a while.",
          kept_down(meta("target-role", "Unpromoted"), "target-role=Unpromoted")),
    Trial("stop-all-resources", "`stop-all-resources` stops the database and the fence devices for a while.",
          kept_down(option("stop-all-resources", "true"), "stop-all-resources")),
    Trial("stopped-by-default", "`target-role=Stopped` is made a default, meant for new resources, and stops the database.",
          kept_down(option("target-role", "Stopped", "rsc_defaults"), "target-role=Stopped"),
          now="Status and doctor name it, with the command that ends it."),
]
