# SPDX-License-Identifier: GPL-2.0-or-later
"""Fence devices that take their time, or do less than they report."""
from reported import observer as on
from trial import Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster


def everywhere(c: Cluster, name: str, value: str = "") -> None:
    """Without a value the parameter is deleted."""
    for node in c.nodes:
        c.types(c.beside(""), "crm_resource", "--resource", "fence-" + node,
                *(("--set-parameter", name, "--parameter-value", value) if value else ("--delete-parameter", name)))
    on.idle(c)


def delayed(c: Cluster) -> None:
    primary, standby, _ = on.roles(c)
    everywhere(c, "pcmk_delay_base", "25s")
    with primary_lost(c, primary):
        on.says(c, standby, "No primary", "is being fenced")
        on.taken_over(c, primary)


def cycle(c: Cluster) -> None:
    everywhere(c, "method", "cycle")
    c.types(c.beside(""), "crm_attribute", "--name", "stonith-action", "--update", "reboot")
    c.expect("parameter method" in on.doubts(c, c.named("primary")).get("fence-power", ""), "vouch doctor does not name the method")
    on.says(c, c.named("primary"), "no failover is possible now", "Fencing would not prove")


def off_again(c: Cluster) -> None:
    everywhere(c, "method")
    c.types(c.beside(""), "crm_attribute", "--name", "stonith-action", "--update", "off")


TRIALS = [
    Trial("fencing-waits-long", "The fence devices wait 25 seconds before they act, and the primary is lost.",
          delayed, lambda c: everywhere(c, "pcmk_delay_base"), drawn=False,
          then=(), source="ClusterLabs/pacemaker#3082",
          now="`vouch status` reports the pending fencing, and a standby takes over after the fencing."),
    Trial("fencing-by-power-cycle", "The IPMI devices are set to cycle the power, and no longer to switch it off and on.",
          cycle, warns="fence-power", fix=off_again, then=(), source="ClusterLabs/fence-agents#596",
          now="`vouch status` reports at once that no failover is possible, and `vouch doctor` names the method.",
          limit="A fence device reports success before the machine is off"),
]
