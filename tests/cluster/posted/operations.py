# SPDX-License-Identifier: GPL-2.0-or-later
"""How people write the database's resource and its operations."""
from posted.parts import ADVISED, OF_PAF, cib, clone, database, element, master, node, pairs
from posted.running import accepted, accepts, advice_types, lab
from trial import Trial
from weeks_cluster import Cluster

UNITS = ("start timeout=2min", "stop timeout=1m", "promote timeout=30000ms on-fail=block", "demote timeout=1h", "notify timeout=90",
         "monitor interval=PT10S timeout=20000msec role=Master", "monitor interval=1min timeout=30sec role=Slave")
OF_HEARTBEAT = ("start timeout=60s on-fail=restart", "monitor interval=7s timeout=60s on-fail=restart",
                "promote timeout=60s on-fail=restart", "demote timeout=60s on-fail=block", "stop timeout=60s on-fail=block")
TRACED = ("start timeout=60s params trace_ra=1", *OF_PAF[1:])
WITH_SLASHES = "pgdata=/var/lib/postgresql/vouch/ socket_dir=/var/run/postgresql/"
SHARED = element("primitive", "id=pgsql template=postgres", element("meta_attributes", "id-ref=shared-meta_attributes"))


def monitor_add(c: Cluster) -> None:
    c.types(c.named("primary"), "cibadmin", "--modify", "--xml-text", element("primitive", "id=pgsql", element(
        "operations", "", element("op", "id=pgsql-primary name=monitor interval=10s timeout=20s role=Promoted"))))


def scores_of_paf(c: Cluster) -> None:
    failures = c.it.state()["failures"]
    c.expect(not failures, "something failed: %s" % failures)
    accepts(c, "promotable", "notify", "member")


TRIALS = [
    Trial("no-notify", "The clone `pgsql-ha` lacks `notify=true`.", accepted("promotable"), warns="notify",
          fix=advice_types("notify"), drawn=False, source="ClusterLabs/PAF 171",
          lab=lab(cib=cib(master(database(OF_PAF), "master-max=1", "pgsql-ha"))),
          now="The database runs, and `vouch doctor` names the command that turns notifications on."),
    Trial("one-monitor", "One monitor without a role, so none for the primary, and `on-fail` as for heartbeat's agent.",
          accepted("promotable", "op-start", "op-stop"), warns="op-monitor-promoted", fix=monitor_add, drawn=False,
          source="t-matsuo/resource-agents 15",
          lab=lab(cib=cib(master(database(OF_HEARTBEAT), "master-max=1 master-node-max=1 clone-max=3 notify=true"))),
          now="The database runs, and `vouch doctor` names the missing monitor."),
    Trial("scores-of-paf", "The nodes still have PAF's permanent scores, the start is traced, and paths end with `/`.",
          scores_of_paf, source="ClusterLabs/PAF 106",
          lab=lab(cib=cib(master(database(TRACED, more=WITH_SLASHES), "notify=true"),
                          nodes=node(1, "master-pgsql=1000 standby=off maintenance=off") + node(2, "master-pgsql=-1000")
                          + node(3, "master-pgsql=1001 standby=off"))),
          now="The agent passes over `trace_ra`, and its own scores go before PAF's."),
    Trial("time-units", "Times in every unit that Pacemaker knows: `2min`, `1h`, `30000ms`, `90`, `PT10S`.",
          accepted("op-", "promote-on-fail"), source="ClusterLabs/crmsh 1304, ClusterLabs/pcs 598",
          lab=lab(cib=cib(clone(database(UNITS, more="probe_timeout=5sec")),
                          defaults="failure-timeout=10min resource-stickiness=10",
                          properties="cluster-recheck-interval=PT5M stonith-timeout=2min stonith-watchdog-timeout=0s")),
          now="vouch reads each time as Pacemaker reads it."),
    Trial("template", "Agent, parameters and operations stand in a template, and the meta attributes in a set that others share.",
          accepted("resource", "op-", "promot", "notify", "migration"), source="ClusterLabs/crmsh 1438",
          lab=lab(cib=cib(database(ADVISED, "postgres", tag="template"), clone(SHARED),
                          element("primitive", "id=other class=ocf provider=pacemaker type=Dummy",
                                  pairs("meta_attributes", "shared", "migration-threshold=5 failure-timeout=60s")))),
          now="Templates and references are followed."),
]
