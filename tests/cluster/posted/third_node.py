# SPDX-License-Identifier: GPL-2.0-or-later
"""Two nodes have the database, and a third one only votes."""
from posted.parts import NODES, OF_PAF, address, cib, database, follows, location, master, members
from posted.running import accepts, at_primary, lab
from trial import Trial
from weeks_cluster import Cluster

TWO = members(NODES[:2])


def unharmed(c: Cluster) -> None:
    failures = [failure for failure in c.it.state()["failures"] if failure["node"] == "n3"]
    c.expect(not failures, "something failed on n3: %s" % failures)
    accepts(c, "member", "fenc", "quorum")


def voter_lost(c: Cluster) -> None:
    """The database needs nothing of it."""
    unharmed(c)
    started = c.sql("select pg_postmaster_start_time()")
    c.it.run("power", "off", "n3")
    c.it.run("wait", "offline", "--node", "n3")
    c.it.run("wait", "idle")
    said = c.it.on(c.named("primary"), "vouch", "status", check=False).stdout
    c.expect(said.startswith(c.named("primary") + " is the primary"), "without the third node vouch says: " + said)
    c.it.run("power", "on", "n3")
    c.it.run("wait", "online")
    c.expect(c.sql("select pg_postmaster_start_time()") == started, "the primary was started again")


TRIALS = [
    Trial("third-node-banned", "A third node only votes. Everything is banned from it, and Pacemaker still asks the agent there.",
          voter_lost, undo=at_primary(), drawn=False, source="ClusterLabs/PAF 109",
          lab=lab("--voters", "1", cib=cib(
              master(database(OF_PAF, of=TWO), "master-max=1 master-node-max=1 clone-max=2 clone-node-max=1 notify=true"),
              address("pgsql-ip"), constraints=follows("pgsql-ip") + location("db-not-n3", "pgsql-clone", "node=n3 score=-INFINITY")
              + location("ip-not-n3", "pgsql-ip", "node=n3 score=-INFINITY"))),
          now="Nothing fails on the third node, its loss changes nothing, and with its vote the standby takes over."),
]
