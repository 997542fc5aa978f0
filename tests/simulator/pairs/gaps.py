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
    "After a restart of all nodes, the primary": "Rule 360 needs a new fencing action. No history is known that loses a commit.",
    "A member runs Corosync without Pacemaker": "Rule 710 prevents a later reuse of the epoch, not a loss in this promotion.",
    "A node has diverged and has not been rejoined": "Its recorded position shows the divergence. The veto ends without an operator.",

    "The new primary fails between its promotion and": "No history is known that loses a commit.",

    "The machine id changed": "No history is known that loses a commit. A primary returns without an operator.",
    "The CIB is replaced, or the resource is enabled": "No history is known that loses a commit.",
    "`vouch site lost` is killed": "The simulator has no second site.",
    "The cluster has records of two separate setups": "The simulator has no `vouch leave`.",
}

# These outages after a pair of faults may be needless. Each is named by its first veto.
OUTAGES = {
    "360 ATTEST_ABSENT": "The last primary's node is online, but its restarted server does not respond to the members.",
    "360 ATTEST_OPEN": "The candidate was rolled back within its promotion, and its grant stays open.",
    "360 FENCING_NO_SNAPSHOT": "Promotions have failed, and the standbys have no fencing snapshot of the last epoch.",
    "370 OTHER_UNKNOWN": "A promotion has failed on a node whose server does not respond.",
    "420 LINEAGE_ROGUE": "The candidate has failed after its timeline began.",
    "540 INTERSECT_SHORT unrecorded": "The lost candidate was needed for the former contract, although the former primary is back.",
    "a permit after veto 0": "The candidate's disk is full, and the other standby has had its turn.",
    "a permit after veto 360": "The only provable node has crashed in two promotions.",
    "a permit after veto 850": "A standby cannot write to its disk that it has disconnected. A check omits that rule.",
}
