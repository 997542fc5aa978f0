# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker's configuration as a whole: saved and restored, edited as a shadow, upgraded, and its resource re-created."""
from ordinary.cluster_tools import (calm, create, delete, does, element, ends, harmless, meta, option, says, serves, types,
                                    typing_of, undisturbed)
from trial import Trial
from trial_steps import switchover
from weeks_cluster import Cluster

SAVED = "/var/lib/pacemaker/saved.xml"


def restore(c: Cluster) -> None:
    node = c.beside("")
    c.shell(node, "cibadmin --query --scope configuration > " + SAVED)
    switchover(c)
    serves(c, "after the switchover")
    with undisturbed(c):
        types(c, "cibadmin --replace --scope configuration --xml-file " + SAVED, node=node)


def shadow(c: Cluster) -> None:
    node = c.beside("")
    types(c, "crm_shadow --batch --force --create plan", "env CIB_shadow=plan " + option("cluster-delay", "90s"), node=node)
    switchover(c)
    serves(c, "after the switchover")
    with undisturbed(c):
        types(c, "crm_shadow --force --commit plan", "crm_shadow --force --delete plan", node=node)


def recreate(c: Cluster) -> None:
    clone = element(c, "pgsql-clone")
    with c.on_purpose():
        types(c, meta("target-role", "Stopped"))
        ends(c, *c.members)
        calm(c)
        does(c, delete("clone", "pgsql-clone"), "crm_resource --refresh")
        says(c, "no resource pgsql")
        types(c, "sh -c \"grep -l 'id=.pgsql. ' /var/lib/pacemaker/cib/cib-*.raw\"")
        types(c, create("resources", clone))
    serves(c, "with the new resource")


def deleted_running(c: Cluster) -> None:
    """Pacemaker stops what it knows no more, without a demotion or a notification."""
    clone = element(c, "pgsql-clone")
    with c.on_purpose():
        types(c, delete("clone", "pgsql-clone"))
        ends(c, *c.members)
        calm(c)
        types(c, create("resources", clone))
    serves(c, "with the new resource")


TRIALS = [
    Trial("configuration-restored", "A configuration that was saved before the last switchover is put back.", restore),
    Trial("shadow-committed", "A shadow configuration is made before a switchover, and committed after it.", shadow,
          typing_of(option("cluster-delay"))),
    Trial("schema-upgraded", "`cibadmin --upgrade` brings the configuration to the newest schema.",
          harmless("cibadmin --upgrade --force")),
    Trial("resource-recreated", "The resource is stopped and deleted, forgotten by a refresh, and created again.", recreate,
          now="While the resource is deleted, `vouch status` reports that there is no such resource."),
    Trial("resource-deleted-running", "The resource is deleted by mistake while it runs, and created again.", deleted_running),
]
