# SPDX-License-Identifier: GPL-2.0-or-later
"""`crm_resource --move` and `--ban`, and the constraints that they leave behind."""
from ordinary.cluster_tools import (CLONE, calm, create, delete, does, ends, follow_doctor, follow_status, leads, others, refused,
                                    says, server, serves, types, typing_of, undisturbed)
from trial import Trial
from weeks_cluster import Cluster

CLEAR = typing_of(CLONE + " --clear")


def move(c: Cluster) -> None:
    node = c.named("other")
    types(c, CLONE + " --move --promoted --node " + node)
    leads(c, node)
    serves(c, "after the move")


def move_away(c: Cluster) -> None:
    node = c.named("primary")
    types(c, CLONE + " --move --promoted")
    leads(c, *others(c, node))
    serves(c, "after the move")
    refused(c, node, "cli-ban-pgsql-clone-on-" + node)


def move_without_role(c: Cluster) -> None:
    """Pacemaker takes it for a constraint that an instance runs there, which one does."""
    c.it.on(c.beside(""), *CLONE.split(), "--move", "--node", c.named("other"), check=False)
    calm(c)
    serves(c, "after the move")


def move_for_a_while(c: Cluster) -> None:
    node = c.named("other")
    types(c, CLONE + " --move --promoted --lifetime PT20S --node " + node)
    leads(c, node)
    serves(c, "after the move")


def move_back_at_once(c: Cluster) -> None:
    first, node = c.named("primary"), c.named("other")
    types(c, CLONE + " --move --promoted --node " + node)
    c.until(lambda: c.primary() != first, 60)
    does(c, CLONE + " --move --promoted --force --node " + first, CLONE + " --clear --node " + node)
    leads(c, first)
    serves(c, "after both moves")


def ban_primary(c: Cluster) -> None:
    node = c.named("primary")
    c.away[node] = "left"
    types(c, CLONE + " --ban --node " + node)
    leads(c, *others(c, node))
    ends(c, node)
    follow_status(c, "cli-ban-pgsql-clone-on-" + node)
    del c.away[node]
    serves(c, "after the ban")


def ban_for_a_while(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c, *others(c, node)):
        before = server(c, node)
        types(c, CLONE + " --ban --lifetime PT15S --node " + node)
        c.expect(c.until(lambda: server(c, node) != before, 60), "the ban stops nothing")
        serves(c, "when the ban has ended")


def ban_successors(c: Cluster) -> None:
    with undisturbed(c):
        types(c, *(CLONE + " --ban --promoted --node " + node for node in others(c, c.named("primary"))))
    says(c, "no failover is possible now")


def ban_all(c: Cluster) -> None:
    with c.on_purpose():
        primary = c.named("primary")
        does(c, *(CLONE + " --ban --promoted --node " + node for node in (*others(c, primary), primary)))
        follow_status(c, "cli-ban-pgsql-clone-on-")
    leads(c, *c.members)
    CLEAR(c)
    serves(c, "after the bans")


def prefer(c: Cluster) -> None:
    does(c, create("constraints", '<rsc_location id="home" rsc="pgsql-clone" role="Promoted" node="%s" score="50"/>'
                   % c.named("primary")))


TRIALS = [
    Trial("move-primary-forgotten", "`crm_resource --move --promoted` names a standby, and nobody clears the wish.", move, CLEAR),
    Trial("move-primary-away", "`crm_resource --move --promoted` without a node leaves a ban on the former primary.",
          move_away, CLEAR, warns="placement", fix=follow_doctor("placement"),
          now="Status and doctor name it, with the command that ends it."),
    Trial("move-without-role", "`crm_resource --move` names a standby, and `--promoted` is forgotten.", move_without_role, CLEAR),
    Trial("move-with-lifetime", "The primary is moved for 20 seconds, and the constraint stays when that time is over.",
          move_for_a_while, typing_of(CLONE + " --clear --expired", CLONE + " --clear")),
    Trial("move-taken-back", "The primary is moved, and moved back while the first move is under way.", move_back_at_once, CLEAR),
    Trial("ban-primary-node", "`crm_resource --ban` takes the database off the primary's node, until somebody asks why.",
          ban_primary, CLEAR,
          now="Status and doctor name it, with the command that ends it."),
    Trial("ban-with-lifetime", "A standby is banned for 15 seconds, and comes back by itself.", ban_for_a_while, CLEAR),
    Trial("ban-all-successors", "Bans of the promoted role are forgotten on both standbys.", ban_successors, CLEAR,
          warns="placement", fix=follow_doctor("placement"),
          now="`vouch status` reports that no failover is possible, and names the constraint."),
    Trial("ban-promotion-everywhere", "Bans of the promoted role pile up until no node is left.", ban_all, CLEAR,
          now="Status and doctor name it, with the command that ends it."),
    Trial("preferred-primary", "A location constraint of 50 points prefers one node as the primary.", prefer,
          typing_of(delete("rsc_location", "home"))),
]
