# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes leave and come back, in an order that nobody planned for."""
import time

import trial_steps
from reported import observer as on
from trial import Trial
from weeks_cluster import Cluster


def best_standby_gone(c: Cluster) -> None:
    primary, standby, other = on.roles(c)
    c.it.run("power", "off", standby)
    on.standby_mode(c, primary, True)
    on.must(c, lambda: c.primary() == other, other + " does not take over")
    on.standby_mode(c, primary, False)


def switchover_without_third(c: Cluster) -> None:
    _, standby, other = on.roles(c)
    c.it.run("power", "off", other)
    on.says(c, standby, other)
    on.idle(c)
    if c.types(standby, "vouch", "--yes", "switchover", standby):
        c.expect(c.it.promoted() == standby, standby + " is not the primary")
    trial_steps.writes_go_on(c, "without " + other)


def stopped_by_hand(c: Cluster) -> None:
    """A service manager restarts it as it found it, when the cluster has moved on."""
    node = c.named("primary")
    control = "cd /; runuser -u postgres -- %spg_ctl -D %s " % (on.labtest.PG_BIN, on.DATA)
    c.shell(node, control + "-m fast stop")
    c.it.on(node, "sh", "-c", control + "-l /var/log/postgresql/by-hand.log start </dev/null >/dev/null", check=False)
    trial_steps.writes_go_on(c, "after the restart by hand")


def state_removed(c: Cluster) -> None:
    node = c.named("standby")
    with on.undisturbed(c):
        c.shell(node, "find /var/lib/vouch -type f -delete")
        on.leave(c, node)
        on.come_back(c, node)
        trial_steps.whole(c, "after the restart without records")


def in_and_out(c: Cluster) -> None:
    """Each change comes before Pacemaker has done the last one."""
    node = c.named("standby")
    with on.undisturbed(c):
        for pause in (0.2, 0.5, 1, 1.5, 2, 3, 0.8):
            on.standby_mode(c, node, True)
            time.sleep(pause)
            c.sql("select pg_switch_wal()")
            on.standby_mode(c, node, False)
            time.sleep(pause)
        on.idle(c)
        trial_steps.whole(c, "after the seventh return")


TRIALS = [
    Trial("best-standby-gone-unnoticed",
          "A standby goes off, and the primary is shut down before anybody has lowered that one's score.",
          best_standby_gone, then=("failover",), source="ClusterLabs/PAF#220", now="The standby that is left takes over."),
    Trial("switchover-with-a-node-off", "A switchover is asked for while the third node is off.",
          switchover_without_third, then=("failover",), source="hapostgres/pg_auto_failover#1014",
          now="It switches over, and commits go on."),
    Trial("primary-restarted-by-its-service", "A service manager stops the primary's server, and restarts it as it was.",
          stopped_by_hand, then=(), source="EnterpriseDB/repmgr#850",
          now="It comes up as a standby, and one node is promoted by proof."),
    Trial("standby-records-removed",
          "The files that the manager keeps on a standby are removed, and the cluster is restarted there.",
          state_removed, then=("failover",), source="hapostgres/pg_auto_failover#994",
          now="The standby follows and is a synchronous standby again, and no command is needed."),
    Trial("standby-out-and-in-seven-times", "A standby is taken out for maintenance and brought back, again and again.",
          in_and_out, then=(), source="hapostgres/pg_auto_failover#1074",
          now="The primary runs through it, and the standby is synchronous again."),
]
