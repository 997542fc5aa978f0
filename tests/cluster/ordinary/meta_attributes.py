# SPDX-License-Identifier: GPL-2.0-or-later
"""Meta attributes of the clone, and the defaults of all resources."""
from ordinary.cluster_tools import (does, follow_doctor, follow_status, harmless, kill, leads, meta, option, others, server, serves,
                                    typing_of)
from trial import Trial
from trial_steps import PATIENCE_S
from weeks_cluster import Cluster


def threshold(c: Cluster) -> None:
    """One crash bans the node, until the failure is too old."""
    node = c.named("primary")
    does(c, meta("migration-threshold", "1"), meta("failure-timeout", "30s"))
    kill(c, node)
    leads(c, *others(c, node))
    serves(c, "when the failure has expired")


def fewer_instances(c: Cluster) -> None:
    """Pacemaker chooses which instance goes, and that may be the primary."""
    does(c, meta("clone-max", str(len(c.members) - 1)))
    c.expect(c.until(lambda: not all(server(c, node) for node in c.members), PATIENCE_S), "all servers still run")
    leads(c, *c.members)
    follow_status(c, "clone-max")
    serves(c, "with an instance for each member")


def one_primary(c: Cluster) -> None:
    follow_doctor("promotable")(c)
    does(c, "crm_resource --cleanup --resource pgsql")


TRIALS = [
    Trial("stickiness-infinity", "`resource-stickiness=INFINITY` is made the default of all resources.",
          harmless(option("resource-stickiness", "INFINITY", "rsc_defaults")),
          typing_of(option("resource-stickiness", "1", "rsc_defaults"))),
    Trial("threshold-and-failure-timeout", "With `migration-threshold=1` and a `failure-timeout` the primary crashes once.",
          threshold, typing_of(meta("migration-threshold"), meta("failure-timeout")), warns="migration-threshold"),
    Trial("clone-max-lowered", "`clone-max` is set to one less than there are members.", fewer_instances,
          lambda c: does(c, meta("clone-max", str(len(c.nodes)))),
          now="Status and doctor name it, with the command that ends it."),
    Trial("notify-off", "`notify=false` is set on the clone, so that no agent hears of a promotion. The primary is lost 80 "
          "seconds after the switchover.",
          typing_of(meta("notify", "false")), typing_of(meta("notify", "true")), warns="notify", drawn=False,
          then=("switchover", "snapshot", "failover")),
    Trial("promoted-max-two", "`promoted-max=2` has Pacemaker ask for a second primary.", typing_of(meta("promoted-max", "2")),
          typing_of(meta("promoted-max", "1")), warns="promotable", fix=one_primary),
]
