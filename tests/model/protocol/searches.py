# SPDX-License-Identifier: GPL-2.0-or-later
"""What is searched: the safe bounds, the mechanisms that are taken out, the outcomes that must be reachable, and the exceptions."""
from typing import NamedTuple

from checker import Bounds

QUICK = [
    Bounds(nodes=2, claims=2, reverts=1, reinstalls=1, false_fencings=1, k_changes=1),
    Bounds(reverts=1, reinstalls=1),
    Bounds(k=0, reverts=1, k_changes=1),
    Bounds(reverts=1, false_fencings=1, always_seals=True),
    Bounds(k_changes=1, false_fencings=1, always_seals=True),
]

LONG = [
    Bounds(nodes=2, claims=3, reverts=1, false_fencings=1, k_changes=1),
    Bounds(reverts=1, false_fencings=1, k_changes=1, always_seals=True),
    Bounds(k=2, reverts=1, reinstalls=1, always_seals=True),
    Bounds(k=2, k_changes=1, assertions=1, always_seals=True),
    Bounds(other_members="01", reverts=1, false_fencings=1, always_seals=True),
    Bounds(members="01", other_members="012", reverts=1, false_fencings=1, always_seals=True),
    Bounds(claims=3, records="ree", always_seals=True),
    Bounds(claims=3, reverts=1, records="r", always_seals=True),
    Bounds(nodes=4, members="012", other_members="013", reverts=1, records="r", always_seals=True),
    Bounds(nodes=5, k=2, claims=1, reverts=2),
    Bounds(nodes=5, k=2, claims=1, false_fencings=1),
    Bounds(nodes=5, k=1, reverts=1, records="r", always_seals=True),
    Bounds(nodes=5, k=2, reverts=1, records="r", always_seals=True),
]


class Removal(NamedTuple):
    """Without the mechanism, a search must find the failure."""
    mechanism: str
    failure: str
    bounds: Bounds
    invariant: str = ""  # the invariant that the same search must break first, if it is not the loss itself


SEALS = Bounds(always_seals=True)

REMOVALS = [
    Removal("DISCONNECTION", "The standbys acknowledge the commits of a fenced primary that resumes.",
            Bounds(claims=1, false_fencings=1)),
    Removal("DISCONNECTION_FIRST", "A standby acknowledges a commit after its position was read.",
            Bounds(claims=1, false_fencings=1)),
    Removal("RECEIVER_ENDS", "A standby publishes its disconnection, but its WAL receiver goes on.",
            Bounds(claims=1, false_fencings=1), "disconnected_is_silent"),
    Removal("SAME_RING", "A standby withdraws its disconnection, and confirms the claim afterwards.",
            Bounds(claims=1, false_fencings=1)),
    Removal("FOLLOWS_NEWEST", "A reverted standby has seen the new primary, and then follows the resumed one.",
            SEALS._replace(reverts=1, false_fencings=1, claimants="01")),
    Removal("WAL_FLUSH", "A standby acknowledges WAL that a power failure takes back.", Bounds(claims=1)),
    Removal("MAJORITY", "A former primary is promoted again, and no online member knows its successor.",
            SEALS._replace(claimants="10"), "grant_is_on_majority"),
    Removal("SYNC_FIRST", "A member confirms a grant, and forgets it in a power failure.",
            SEALS._replace(k_changes=1, claimants="01"), "grant_is_on_majority"),
    Removal("OBJECTION", "One member confirms two claims that do not know each other.", SEALS._replace(k_changes=1, claimants="12")),
    Removal("AMENDMENT_OBJECTS", "A member confirms a lower k, and then a failover that relies on the former k.",
            SEALS._replace(k_changes=1, false_fencings=1, claimants="01")),
    Removal("BLANK_IS_LOST", "A reinstalled member counts as if it had lost nothing.", Bounds(claims=1, reinstalls=1)),
    Removal("VERIFICATION", "A reverted member counts before it has seen a primary again.", Bounds(claims=1, reverts=1)),
    Removal("POSITION", "A reverted standby has seen the primary, and counts before it has caught up.", Bounds(claims=1, reverts=1)),
    Removal("POSITION_BY_EPOCH", "The candidate seems to have reached P, on another timeline with the same number.",
            SEALS._replace(claims=3, reverts=1, records="rr", claimants="121")),
    Removal("SEAL_BY_PRIMARY", "A reverted primary is started by hand, and seals its shortened WAL.",
            SEALS._replace(nodes=5, claims=1, reverts=1, claimants="1")),
    Removal("SEAL_BEFORE_RESTART", "That primary is verified by its successor, and then relies on its own seal.",
            SEALS._replace(reverts=1, k_changes=1, claimants="10")),
    Removal("NONE_AHEAD", "The candidate is behind another member.", Bounds(claims=1)),
    Removal("RULE_715", "A standby has a commit that precedes its epoch row, and seems to be behind.",
            SEALS._replace(claims=3, records="rre", claimants="121")),
    Removal("EVERY_CONTRACT", "Only the last contract is satisfied, but an earlier one had a lower k.",
            SEALS._replace(k=0, k_changes=1, claimants="01")),
    Removal("TRANSITIONAL", "A commit is acknowledged with the old k by a new member, which satisfies neither contract.",
            SEALS._replace(nodes=5, members="012", other_members="01234", other_k=2, records="re", claimants="01")),
    Removal("BOTH_LISTS", "The old and the new members each have a majority of their own.",
            SEALS._replace(nodes=4, members="012", other_members="013", records="r", claimants="01")),
    Removal("HOLDER_CONFIRMS", "An online holder misses its successor, and is promoted again beside a reverted member.",
            SEALS._replace(reverts=1, claimants="10")),
    Removal("RULE_710", "A holder that has sealed is not fenced, misses its successor, and is promoted again beside a reverted member.",
            SEALS._replace(reverts=1, claimants="10")),
    Removal("VOID_IS_DOUBTED", "A holder is reverted to the time of its claim, and declares its promotion void.",
            SEALS._replace(reverts=1, claimants="10")),
    Removal("ABSENT_VOID_IS_DOUBTED", "The same holder then goes offline, together with the standby that has its commits.",
            SEALS._replace(nodes=5, reverts=1, records="r", claimants="10")),
    Removal("RULE_810", "A resumed primary changes its contract, because its reverted successor has declared its promotion void.",
            SEALS._replace(reverts=1, false_fencings=1, k_changes=1, claimants="10")),
    Removal("CONFIGURED_MAJORITY", "A reverted primary declares the addition of a third member void, and continues without that member.",
            SEALS._replace(members="01", other_members="012", reverts=1, false_fencings=1, claimants="00")),
    Removal("K_SINCE_SNAPSHOT", "A primary is reverted to a time with k=0. No member can know that k was raised since.",
            SEALS._replace(k=0, k_changes=1, reverts=1, claimants="00")),
    Removal("PAIR_WITNESS", "One of two members restarts alone, and does not know of the last grant.", Bounds(nodes=2, k_changes=1)),
    Removal("PAIR_RECEIPT", "One of two members misses a lower k, although it is online.", Bounds(nodes=2, k_changes=1)),
    Removal("RULE_855", "One of two members resumes after its peer has lowered k.", Bounds(nodes=2, k_changes=1, false_fencings=1)),
    Removal("PENDING_KEEPS_K", "A lowering that never took effect suggests that no failover can have happened.",
            Bounds(nodes=2, claims=3, k_changes=2, false_fencings=1, records="r", claimants="010")),
    Removal("ASSERTED_KNEW_NO_MORE", "The operator declares the only member down that knows the last grant.",
            SEALS._replace(k=2, k_changes=1, assertions=1, claimants="01")),
    Removal("ASSERTED_LEARNS", "A member that was declared down returns without the grant, and makes a majority.",
            SEALS._replace(k_changes=1, assertions=1, claimants="01")),
]

# Each outcome is a claim of that kind, followed by a commit that is acknowledged under it.
GOALS = {
    "FAILOVER": ("a failover", [Bounds(claims=1), Bounds(nodes=2, claims=1, k_changes=1)]),
    "SWITCHOVER": ("a switchover", [Bounds(claims=1), Bounds(nodes=2, claims=1)]),
    "COLD_START": ("a restart of all nodes with one missing", [Bounds(claims=1)]),
    "PRIMARY_RESTART": ("a restart of the primary beside a rebooted standby", [Bounds(claims=1)]),
    "AMENDMENT": ("a live change of k or of the members", [Bounds(claims=1, k_changes=1), Bounds(claims=1, other_members="01")]),
    "MINORITY": ("a promotion with an operator's assertion", [Bounds(claims=1, k=2, assertions=1)]),
}


class Excepted(NamedTuple):
    """The exception permits a loss. Each step that it excepts has the evidence of a step without a revert. See README.md."""
    name: str
    steps: str  # see Evidence.step
    faulty: Bounds


EXCEPTIONS = [
    Excepted("EXCEPTION_1", "c", Bounds(reverts=1, manual_starts=False)),
    Excepted("EXCEPTION_2", "sv", Bounds(claims=1, reverts=1, false_fencings=1)),
    Excepted("EXCEPTION_2", "sv", Bounds(claims=1, reinstalls=1, false_fencings=1)),
]
LONG_EXCEPTIONS = [Excepted("EXCEPTION_2", "c", Bounds(reverts=1, false_fencings=1, manual_starts=False))]
