# SPDX-License-Identifier: GPL-2.0-or-later
"""What people tie to the database, and where they want it."""
from posted.parts import ADVISED, NODES, address, cib, clone, database, element, follows, location, master, primitive
from posted.running import PATIENCE_S, accepted, advice_types, at_primary, lab
from trial import Trial
from weeks_cluster import Cluster

GROUP_FOLLOWS = at_primary("10.86.0.50", "10.86.0.51")
PING = primitive("ping", "ocf:pacemaker:ping", "name=default_ping_set host_list=10.86.0.1 multiplier=100 dampen=1s attempts=2",
                 ["monitor interval=5s timeout=60s"])


def no_ban_left(c: Cluster) -> None:
    GROUP_FOLLOWS(c)
    constraints = c.it.on(c.named("primary"), "cibadmin", "--query", "--scope", "constraints").stdout
    c.expect("cli-" not in constraints, "the switchover left a constraint: " + constraints)


def gateway_lost(c: Cluster) -> None:
    """The rule stops the primary's server, and another node takes over."""
    node = c.named("primary")
    c.shell(node, "nft add table inet gateway; nft add chain inet gateway out '{ type filter hook output priority 0; }'; "
                  "nft add rule inet gateway out icmp type echo-request drop")
    c.expect(c.until(lambda: c.primary() not in (None, node), PATIENCE_S), "no node took over from the one without a gateway")
    c.shell(node, "nft delete table inet gateway")
    c.expect(not c.settle(PATIENCE_S), "%s did not come back with its gateway" % node)


def preferred_is_behind(c: Cluster) -> None:
    """The points of a rule outweigh those by which the agent ranks the standbys (P6-S1)."""
    c.types("n3", "vouch", "--yes", "switchover", "n3")
    c.expect(not c.settle(PATIENCE_S) and c.it.promoted() == "n3", "the switchover to the least liked node does not stand")
    c.shell("n1", "nft add table inet late; nft add chain inet late in '{ type filter hook input priority 0; }'; "
                  "nft add rule inet late in ip saddr 10.86.0.13 tcp sport 5432 drop")
    c.sql("create table beyond_n1 ()")
    c.it.run("power", "off", "n3")
    c.expect(c.until(lambda: c.primary() is not None, PATIENCE_S), "no node took over")
    c.expect(c.primary() == "n1", "the preferred node did not take over")
    c.shell("n1", "nft delete table inet late")
    c.sql("select from beyond_n1")
    c.expect(not c.settle(PATIENCE_S), "the cluster did not become whole")


TRIALS = [
    Trial("preferred-primary", "Rules give a node 200 points as the primary, and that one is behind when the primary is lost.",
          preferred_is_behind, source="t-matsuo/resource-agents 15",
          lab=lab(cib=cib(master(database(), "master-max=1 notify=true"), constraints="".join(
              location("prefer-" + node, "pgsql-clone", "role=Master score=%d" % score,
                       "attribute=#uname operation=eq value=" + node)
              for node, score in (("n1", 200), ("n2", 100))))),
          now="The preferred node fetches the missing WAL, and takes over."),
    Trial("group-of-addresses", "A group of addresses follows the primary. Stickiness is `INFINITY`, and one failure bans a node.",
          GROUP_FOLLOWS, undo=no_ban_left, warns="migration-threshold", drawn=False,
          source="ClusterLabs/resource-agents 1846, cfengine/documentation 1118",
          lab=lab(cib=cib(master(database(ADVISED), "master-max=1 master-node-max=1 clone-max=3 clone-node-max=1 notify=true"),
                          element("group", "id=master-group", address("vip-master"), address("vip-rep", "10.86.0.51")),
                          constraints=follows("master-group", stop="score=0"),
                          defaults="resource-stickiness=INFINITY migration-threshold=1")),
          now="`vouch switchover` bans the old node for a moment. The group follows, and doctor warns of the threshold."),
    Trial("primary-with-address", "A second colocation goes the other way round: the primary has to be where the address is.",
          at_primary(), undo=at_primary(), warns="placement", fix=advice_types("placement"),
          source="centreon/centreon-documentation 2715",
          lab=lab(cib=cib(clone(database()), address("vip"), defaults="resource-stickiness=100", constraints=element(
              "rsc_colocation", "id=db-with rsc=pgsql-clone rsc-role=Master with-rsc=vip score=INFINITY") + element(
              "rsc_colocation", "id=vip-with rsc=vip with-rsc=pgsql-clone with-rsc-role=Master score=INFINITY"))),
          now="Pacemaker cannot move that primary. Switchover and doctor name the constraint, and the command that deletes it."),
    Trial("ping-rule", "A rule keeps the database from nodes that do not reach their gateway, and the primary loses it.",
          gateway_lost, source="t-matsuo/resource-agents 27",
          lab=lab(cib=cib(clone(database()), clone(PING, "", "ping-clone"), constraints=location(
              "connected", "pgsql-clone", "score=-INFINITY boolean-op=or", "attribute=default_ping_set operation=not_defined",
              "attribute=default_ping_set operation=lt value=100"))),
          now="The primary shuts down cleanly, a standby takes over, and the node comes back with its gateway."),
    Trial("opt-in", "Nothing runs where no constraint allows it (`symmetric-cluster=false`), and only there is it looked for.",
          accepted("member", "fenc", "managed"), source="ClusterLabs/pacemaker 589 and 927",
          lab=lab(cib=cib(clone(database()), properties="symmetric-cluster=false", constraints="".join(
              location("db-on-" + node, "pgsql-clone", "node=%s score=0 resource-discovery=exclusive" % node) + "".join(
                  location("%s-from-%s" % (other, node), "fence-" + other, "node=%s score=0" % node)
                  for other in NODES if other != node) for node in NODES))),
          now="The database runs, and switchover and failover work as usual."),
]
