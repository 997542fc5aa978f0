# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker's scheduler moves more than anybody asked for."""
import trial_steps
from reported import observer as on
from trial import Trial
from weeks_cluster import Cluster


def stickiness(c: Cluster, value: int) -> None:
    c.types(c.beside(""), "cibadmin", "--modify", "--xml-text",
            '<nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="%d"/>' % value)


def shuffled(c: Cluster) -> None:
    """The scheduler renumbers a clone's instances when one was stopped, and may move a running one for that."""
    stickiness(c, 0)
    trial_steps.switchover(c)
    with on.undisturbed(c):
        for node in on.roles(c)[1:]:
            trial_steps.whole(c, "before %s leaves" % node)
            on.leave(c, node)
            on.come_back(c, node)
        trial_steps.whole(c, "when both are back")
    primary = c.named("primary")
    crashed = on.server(c, primary)
    c.shell(primary, "kill -KILL " + crashed.split()[0])
    on.must(c, lambda: on.server(c, primary) != crashed and c.it.promoted(), "there is no primary after the crash")


def sites(c: Cluster) -> None:
    """The database's primary is to be on the site of another resource's promoted instance, which then moves."""
    primary, standby, other = on.roles(c)
    for node, site in ((primary, "a"), (standby, "b"), (other, "b")):
        c.types(primary, "crm_attribute", "--node", node, "--name", "site", "--update", site)
    on.create(c, "constraints",
              '<rsc_location id="leader-here" rsc-pattern="^leader" role="Promoted" node="%s" score="5000"/>' % primary)
    on.create(c, "resources", '<clone id="leaders"><meta_attributes id="leaders-m"><nvpair id="leaders-promotable" '
              'name="promotable" value="true"/></meta_attributes><primitive id="leader" class="ocf" provider="pacemaker" '
              'type="Stateful"/></clone>')
    on.idle(c)
    with on.undisturbed(c):
        on.create(c, "constraints", '<rsc_colocation id="with-leader" rsc="pgsql-clone" rsc-role="Promoted" with-rsc="leaders" '
                  'with-rsc-role="Promoted" node-attribute="site" score="INFINITY"/>')
        on.idle(c)
    c.types(primary, "cibadmin", "--modify", "--xml-text", '<rsc_location id="leader-here" node="%s"/>' % other)
    on.taken_over(c, primary)


def no_sites(c: Cluster) -> None:
    on.delete(c, "rsc_colocation with-leader", "rsc_location leader-here", "clone leaders")
    for node in c.nodes:
        c.types(c.beside(""), "crm_attribute", "--node", node, "--name", "site", "--delete")
    on.idle(c)


TRIALS = [
    Trial("instances-are-shuffled", "Without stickiness standbys leave and come back, and the primary's server crashes.",
          shuffled, lambda c: stickiness(c, 1), then=(), source="ClusterLabs/pacemaker#3137",
          now="The primary runs through the standbys' return, and there is one again after the crash."),
    Trial("primary-follows-another-resource",
          "The primary is tied to the site of another promoted resource, which moves to the other site.",
          sites, no_sites, drawn=False, then=(), source="ClusterLabs/pacemaker#3975",
          now="A standby on that site takes over."),
]
