# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker stops managing the cluster, a node or the resource, and people touch the servers meanwhile."""
import importlib

from ordinary.cluster_tools import (DATA, calm, does, ends, follow_doctor, follow_status, kill, meta, online, option, others, says,
                                    serves, stack, types, undisturbed)
from trial import Trial
from weeks_cluster import Cluster

ON, OFF = option("maintenance-mode", "true"), option("maintenance-mode")
CLEANUP = "crm_resource --cleanup --resource pgsql"


def pg_ctl(c: Cluster, node: str, verb: str, check: bool = True) -> None:
    c.it.on(node, "sh", "-c", "cd /; runuser -u postgres -- %spg_ctl -D %s -m fast -l /var/log/postgresql/vouch.log %s >/dev/null"
            % (importlib.import_module("labtest").PG_BIN, DATA, verb), check=check, timeout=150)


def restart_primary(c: Cluster) -> None:
    """pg_ctl hands the last command line to a shell, which takes the quotes off the standbys' names."""
    node = c.named("primary")
    does(c, ON)
    with c.on_purpose():
        pg_ctl(c, node, "restart", check=False)
        c.expect("invalid value for parameter" in c.it.log_since_start(node), "pg_ctl starts the server again")
        pg_ctl(c, node, "start")
        c.expect(c.it.promoted() is None, "a server that was started by hand takes writes (P6-A3)")
        follow_status(c, "the cluster is in maintenance mode")
    serves(c, "after the maintenance")


def restart_stack(c: Cluster) -> None:
    with undisturbed(c):
        does(c, ON)
        for verb in ("STOP", "START"):
            for node in c.nodes:
                stack(c, node, verb)
        for node in c.nodes:
            online(c, node)
        calm(c)
        types(c, OFF)


def node_of_primary(c: Cluster) -> None:
    node = c.named("primary")
    with undisturbed(c):
        types(c, "crm_attribute --node %s --name maintenance --update on" % node)
    says(c, node + " is in Pacemaker's maintenance mode", c.named("standby"))


def node_of_standby(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c, *others(c, node)):
        does(c, "crm_attribute --node %s --name maintenance --update on" % node)
        pg_ctl(c, node, "stop")
        pg_ctl(c, node, "start")
        types(c, "crm_attribute --node %s --name maintenance --delete" % node)
        calm(c)
        serves(c, "after the maintenance")


def resource(c: Cluster) -> None:
    with undisturbed(c):
        types(c, meta("maintenance", "true"))
    says(c, "Pacemaker will not replace a failed primary")


def unmanaged_crash(c: Cluster) -> None:
    node = c.named("primary")
    does(c, meta("is-managed", "false"))
    with c.on_purpose():
        kill(c, node)
        ends(c, node)
        follow_status(c, "is-managed=false")
    serves(c, "when it is managed again")


def unmanaged_by_default(c: Cluster) -> None:
    with undisturbed(c):
        types(c, option("is-managed", "false", "rsc_defaults"))
    says(c, "is-managed=false")


TRIALS = [
    Trial("maintenance-primary-restarted", "In maintenance mode the primary is restarted with `pg_ctl`.", restart_primary,
          lambda c: does(c, CLEANUP), limit="You run `pg_ctl restart`. | The server stops and then fails to start",
          now="The server stays down, and `pg_ctl start` makes it a standby. Status advises ending maintenance mode, which fixes it."),
    Trial("maintenance-cluster-restarted", "In maintenance mode Pacemaker and Corosync are stopped on all nodes, and started.",
          restart_stack),
    Trial("maintenance-of-primary-node", "The primary's node is put into maintenance, and that is forgotten.", node_of_primary,
          warns="managed", fix=follow_doctor("managed"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("maintenance-of-standby-node", "A standby's node is in maintenance, and its server is stopped and started by hand.",
          node_of_standby, lambda c: does(c, CLEANUP)),
    Trial("maintenance-of-resource", "The clone has `maintenance=true`, and that is forgotten.", resource,
          warns="managed", fix=follow_doctor("managed"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("unmanaged-primary-crashes", "The primary crashes while the clone has `is-managed=false`.", unmanaged_crash,
          lambda c: does(c, CLEANUP)),
    Trial("unmanaged-by-default", "`is-managed=false` is made a default of all resources, and that is forgotten.",
          unmanaged_by_default, warns="managed", fix=follow_doctor("managed"),
          now="Status and doctor name it, with the command that ends it."),
]
