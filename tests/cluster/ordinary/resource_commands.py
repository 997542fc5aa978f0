# SPDX-License-Identifier: GPL-2.0-or-later
"""What `crm_resource` does to a running resource: it forgets, fails and restarts it, and calls its agent by hand."""
from ordinary.cluster_tools import CLONE, calm, does, kill, others, server, serves, types, undisturbed
from trial import Trial
from trial_steps import PATIENCE_S
from weeks_cluster import Cluster

CLEANUP = "crm_resource --cleanup --resource pgsql"


def refresh(c: Cluster) -> None:
    with undisturbed(c):
        types(c, "crm_resource --refresh", "crm_resource --refresh --resource pgsql --node " + c.named("primary"),
              "attrd_updater --refresh")


def recovered(c: Cluster, node: str, before: str) -> None:
    c.expect(c.until(lambda: server(c, node) not in ("", before), PATIENCE_S), "the server of %s is not started again" % node)
    serves(c, "after the recovery")


def cleanup_in_recovery(c: Cluster) -> None:
    node = c.named("primary")
    before = server(c, node)
    kill(c, node)
    types(c, "crm_resource --refresh --resource pgsql", CLEANUP, "crm_failcount --delete --resource pgsql --node " + node)
    recovered(c, node, before)


def fail(c: Cluster) -> None:
    node = c.named("primary")
    before = server(c, node)
    types(c, "crm_resource --fail --resource pgsql --node " + node)
    recovered(c, node, before)
    with undisturbed(c):
        types(c, "crm_failcount --query --resource pgsql --node " + node, "crm_failcount --delete --resource pgsql --node " + node)


def restart(c: Cluster) -> None:
    before = {node: server(c, node) for node in c.members}
    calm(c)
    types(c, CLONE + " --restart --timeout 140s")
    for node in c.members:
        recovered(c, node, before[node])


def forced(c: Cluster, node: str, action: str) -> int:
    return int(c.it.on(node, "crm_resource", "--resource", "pgsql", "--force", "--" + action, check=False, timeout=150).returncode)


def force_check(c: Cluster) -> None:
    with undisturbed(c):
        primary = c.named("primary")
        for node, action, wanted in ((primary, "validate", 0), (primary, "force-check", 8), (c.named("standby"), "force-check", 0),
                                     (c.named("standby"), "force-start", 0)):
            code = forced(c, node, action)
            c.expect(code == wanted, "--%s on %s ends with %d" % (action, node, code))


def force_on_primary(action: str) -> Trial:
    def do(c: Cluster) -> None:
        node = c.named("primary")
        before = server(c, node)
        c.expect(forced(c, node, action) == 0, "--%s fails" % action)
        recovered(c, node, before)
        does(c, CLEANUP)
    return Trial(action + "-primary", "`crm_resource --%s` calls the primary's agent, and Pacemaker does not know." % action, do)


def force_promote(c: Cluster) -> None:
    node = c.named("standby")
    with undisturbed(c, *others(c, node)):
        c.expect(forced(c, node, "force-promote") != 0, "a standby is promoted beside the primary (P6-A1)")
        c.expect(c.until(lambda: not c.it.on(node, "crm_attribute", "--promotion=pgsql", "--query", "--quiet",
                                             check=False).stdout.startswith("-"), 60), "%s stays refused (P6-F3)" % node)


TRIALS = [
    Trial("refresh-everything", "`crm_resource --refresh` forgets what all resources did, and probes them again.", refresh),
    Trial("refresh-after-crash", "The primary crashes, and the operator refreshes and cleans up before any monitor saw it.",
          cleanup_in_recovery),
    Trial("fail-primary", "`crm_resource --fail` calls the primary failed, and `crm_failcount` forgets it again.", fail),
    Trial("restart-clone", "`crm_resource --restart` stops the database on all nodes, and starts it again.", restart),
    Trial("force-check", "`crm_resource --validate`, `--force-check` and `--force-start` call the agents of running servers.",
          force_check),
    force_on_primary("force-stop"),
    force_on_primary("force-demote"),
    Trial("force-promote-standby", "`crm_resource --force-promote` is run on a standby while the primary runs.", force_promote,
          now="The promotion is refused. After its next monitor the standby is eligible for promotion again."),
]
