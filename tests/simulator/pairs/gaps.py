# SPDX-License-Identifier: GPL-2.0-or-later
"""The vetoes without two histories. A row of limits.md is named by its first words."""

# These rows are about unsupported configurations.
UNSUPPORTED = (
    "Fencing is disabled",
    "A member can be fenced solely by a device that leaves the machine running",
    "A fence device reports success before the machine is off",
    "The fence agent is `external/ipmi`",
    "vouch does not know the fence agent",
    "There is only watchdog fencing",
    "A member is a remote node",
    "The clone lacks `notify=true`",
    "`record-pending=false` is set",
    "A node missed `vouch leave`",
)

# The vetoes of these rows may be needless.
ROWS = {
    "You run `stonith_admin --confirm`": "Only a false confirmation could lose a commit.",
    "A member runs Corosync without Pacemaker": "Rule 710 prevents a later reuse of the epoch, not a loss in this promotion.",
    "A standby [rejects connections": "The simulator has no ban of the promoted role.",
    "A node has diverged and has not been rejoined": "Its recorded position shows the divergence. The veto ends without an operator.",

    "The candidate fails during its promotion": "No history is known that loses a commit.",
    "The new primary fails between its promotion and": "No history is known that loses a commit.",
    "Two consecutive promotions are interrupted": "No history is known that loses a commit.",

    "The machine id changed": "No history is known that loses a commit. A primary returns without an operator.",
    "The CIB is replaced, or the resource is enabled": "No history is known that loses a commit.",
    "`vouch site lost` is killed": "The simulator has no second site.",
    "The cluster has records of two separate setups": "The simulator has no `vouch leave`.",
}

# These kinds of outage follow a pair of faults.
OUTAGES: dict[str, str] = {}
