# SPDX-License-Identifier: GPL-2.0-or-later
"""One of Pacemaker's daemons dies or hangs, and its machine goes on."""
import re
import time

import trial_steps
from reported import observer as on
from trial import Trial
from weeks_cluster import Cluster


def process(c: Cluster, node: str, daemon: str) -> str:
    return str(c.it.on(node, "pgrep", "-f", "^/usr/lib/pacemaker/pacemaker-" + daemon, check=False).stdout.strip())


def crash(c: Cluster, node: str, daemon: str, signal: str = "-KILL") -> None:
    """Returns when another one runs in its place, or the node has lost its power."""
    before = process(c, node, daemon)
    c.types(node, "kill", signal, before)
    on.must(c, lambda: c.life(node) is None or process(c, node, daemon) not in ("", before), daemon + " does not come back")


def scores_return(c: Cluster) -> None:
    primary = c.named("primary")
    on.must(c, lambda: len(on.labtest.vouchlab.pacemaker.successors(c.inside, primary)) == 2, "a standby has no promotion score")


def attributes_lost(c: Cluster) -> None:
    """Pacemaker 2.1.5 demotes a primary within a moment of losing its score: no agent is asked before."""
    crash(c, c.named("primary"), "attrd")
    time.sleep(5)
    trial_steps.whole(c, "after the crash on the primary")
    on.idle(c)
    with on.undisturbed(c):
        for node in on.roles(c)[1:]:
            crash(c, node, "attrd")
        time.sleep(5)
        scores_return(c)


def controller_hangs(c: Cluster) -> None:
    node = c.named("standby")
    with on.undisturbed(c):
        crash(c, node, "controld", "-STOP")
        time.sleep(5)
        scores_return(c)


def parent_killed(c: Cluster) -> None:
    node = c.named("primary")
    with on.undisturbed(c):
        c.shell(node, "kill -KILL $(pidof pacemakerd); sleep 1")
        on.says(c, node, node + " is the primary")
        c.types(node, "sh", "-c", on.commands.START.splitlines()[-1])
        on.must(c, lambda: c.it.on(node, "crmadmin", "--pacemakerd"), "pacemakerd does not answer")


def quick_return(c: Cluster) -> None:
    """Corosync goes on, so that the others may not notice that the node was away."""
    node = c.named("primary")
    c.away[node] = "stopped"
    c.types(node, "sh", "-c", on.commands.STOP.splitlines()[0] + "\n" + on.commands.START.splitlines()[-1])
    del c.away[node]
    trial_steps.whole(c, "after Pacemaker's restart")
    on.must(c, lambda: re.search(r"(either|n\d or n\d) can take over", on.summary(c, node)),
            "vouch status does not say that both standbys can take over", 60)


TRIALS = [
    Trial("attribute-daemon-crashes", "Pacemaker's attribute daemon crashes on each node, and forgets that node's attributes.",
          attributes_lost, then=("switchover",), source="ClusterLabs/pacemaker#3102",
          now="There is a primary again after Pacemaker has demoted it for that, and the standbys offer their scores again."),
    Trial("controller-hangs", "A standby's controller answers no more, so that Pacemaker kills it and starts another.",
          controller_hangs, source="ClusterLabs/pacemaker#2588",
          now="The primary runs through it, and the standby has its score again and takes over."),
    Trial("pacemakerd-killed", "The parent of Pacemaker's daemons is killed on the primary, and restarted beside its children.",
          parent_killed, then=("switchover",), source="ClusterLabs/pacemaker#4115",
          now="The primary keeps running, and `vouch status` names it meanwhile."),
    Trial("pacemaker-back-at-once",
          "Pacemaker is stopped on the primary and restarted at once, while its attributes are erased.",
          quick_return, source="ClusterLabs/pacemaker#3321", now="There is a primary with two ready standbys afterwards."),
]
