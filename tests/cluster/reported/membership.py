# SPDX-License-Identifier: GPL-2.0-or-later
"""Corosync counts a node that Pacemaker lacks, or counts in another way than usual."""
import trial_steps
from reported import observer as on
from trial import Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster


def only_votes(c: Cluster) -> None:
    primary, standby, other = on.roles(c)
    c.away[other] = "left"
    c.types(other, "sh", "-c", on.commands.STOP.splitlines()[0])
    trial_steps.writes_go_on(c, "without Pacemaker on " + other)
    with c.on_purpose():
        with primary_lost(c, primary):
            on.says(c, standby, "No primary", other)
        c.types(other, "sh", "-c", on.commands.START.splitlines()[-1])
        del c.away[other]
        c.expect(not c.until(c.primary, 30), "a node is promoted although the restarted standby may have been reverted")
        c.it.run("power", "on", primary)
        on.must(c, c.primary, "there is no primary, although all nodes are back")


def pending_at_start(c: Cluster) -> None:
    primary, standby, other = on.roles(c)
    with c.on_purpose():
        for node in (other, standby, primary):
            on.leave(c, node)
        c.types(other, "sh", "-c", on.commands.START.splitlines()[0])
        on.come_back(c, primary)
        on.come_back(c, standby)
        on.says(c, primary, "No primary", other + " is running Corosync without Pacemaker", "systemctl start pacemaker")
        c.types(other, "sh", "-c", on.commands.START.splitlines()[-1])
        del c.away[other]
    on.must(c, c.primary, "there is no primary, though Pacemaker runs on all nodes")


def last_man_standing(c: Cluster) -> None:
    with c.on_purpose():
        for node in reversed(on.roles(c)):
            on.leave(c, node)
            c.types(node, "sed", "-i", r"s/expected_votes: 3/last_man_standing: 1\n    last_man_standing_window: 5000\n"
                    r"    wait_for_all: 1/", "/etc/corosync/corosync.conf")
        for node in c.nodes:
            on.come_back(c, node)
        trial_steps.whole(c, "with the new way to count")
    lost = c.named("primary")
    with primary_lost(c, lost):
        on.taken_over(c, lost)
    node = c.named("primary")
    on.must(c, lambda: "Expected votes:   2" in c.it.on(node, "corosync-quorumtool", "-s", check=False).stdout,
            "Corosync still expects three votes")
    on.idle(c)
    before = on.server(c, node)
    c.shell(node, "kill -KILL " + before.split()[0])
    on.must(c, lambda: on.server(c, node) != before and c.it.promoted(), "the two that are left have no primary")


TRIALS = [
    Trial("standby-only-votes", "Pacemaker is stopped on a standby while Corosync goes on there, and then the primary is lost.",
          only_votes, then=(), source="ClusterLabs/pacemaker#3232",
          now="Nobody is promoted while that standby cannot report its WAL position; `vouch status` names it. The former primary is needed too.",
          limit="Pacemaker is stopped on a standby, and then the primary is lost"),
    Trial("node-pending-at-the-start",
          "The cluster starts, and on one node Corosync gives its vote while Pacemaker is not there yet.",
          pending_at_start, then=(), source="ClusterLabs/pacemaker#3031",
          now="`vouch status` names that node and the command; the database starts when Pacemaker runs there."),
    Trial("last-man-standing", "Corosync lowers the expected votes by itself after a loss, and then the next primary fails.",
          last_man_standing, spoils=True, then=(), source="corosync/corosync#803",
          now="The two nodes that are left have a primary again."),
]
