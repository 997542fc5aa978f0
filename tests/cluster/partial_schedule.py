# SPDX-License-Identifier: GPL-2.0-or-later
"""Draws a schedule of partial faults from a seed. A schedule names each node by its role at the beginning."""
import random
from typing import NamedTuple, TypeVar

from stops import STEPS

Choice = TypeVar("Choice")
ROLES = ("primary", "standby", "third")
BEFORE = "before"
# A fault that begins at one of these steps can keep the grant from a member.
EARLY_STEPS = [BEFORE, *list(STEPS)[:list(STEPS).index("granted")]]


class Schedule(NamedTuple):
    seed: int
    nodes: int
    database_network: bool
    policies: bool
    is_primary_dc: bool
    claim: str               # a method of partial_claims.Claims
    high_k: int              # a contract changes between this k and the next lower k
    absence: str             # why the standby does not stream when the contract is lowered
    step: str                # where the faults begin
    faults: tuple[str, ...]  # commands of vouch-lab
    hold_s: int              # the longest wait for commits under the faults
    cuts_power: bool         # whether the new primary then loses power
    heals_late: bool         # whether the faults last into the failover that follows

    def __str__(self) -> str:
        cluster = "%d nodes%s%s%s" % (self.nodes, ", policies" * self.policies, ", database network" * self.database_network,
                                      ", primary on the DC" * self.is_primary_dc)
        claim = self.claim.replace("_", " ") + " (k=2)" * (self.high_k == 2) + (", " + self.absence) * bool(self.absence)
        return "%s; %s; at '%s' for %d s: %s%s%s" % (cluster, claim, self.step, self.hold_s, " + ".join(self.faults),
                                                    "; power failure" * self.cuts_power, ", healed late" * self.heals_late)


def weighted(dice: random.Random, weights: dict[Choice, int]) -> Choice:
    return dice.choices(list(weights), list(weights.values()))[0]


def draw_faults(dice: random.Random, roles: tuple[str, ...], lost: str, database_network: bool) -> tuple[str, ...]:
    """Returns two faults of different kinds. Faults that leave the membership intact are the most dangerous, and the most frequent."""
    kinds = {"size": 8, "one-way": 2, "port": 3, "delay": 3, "network": 4 * database_network, "stop": 4, "slow": 4}
    faults = []
    for _ in range(2):
        kind = weighted(dice, kinds)
        del kinds[kind]
        node = weighted(dice, {role: 3 if role == "standby" else 1 for role in roles if role != lost})
        peer = dice.choice([role for role in roles if role != node])
        direction = weighted(dice, {"in": 3, "both": 2, "out": 1})
        daemon = dice.choice(("corosync", "cib", "attrd", "fencer"))
        faults.append({
            "size": f"drop {node} --direction {direction} --larger-than {dice.choice((600, 1000, 1400))}",
            "one-way": f"drop {node} --direction {dice.choice(('in', 'out'))}" + f" --peer {peer}" * (peer != lost),
            "port": f"drop {node} --port {dice.choice((5432, 5405, 623))}",
            "delay": f"netem {node} {direction} delay {dice.choice((5, 30, 150))}ms",
            "network": f"drop {node} --network {weighted(dice, {'database': 2, 'cluster': 1})}",
            "stop": f"daemon stop {node} {daemon}",
            "slow": f"daemon slow {node} {daemon}"}[kind])
    return tuple(faults)


def draw(seed: int) -> Schedule:
    dice = random.Random(seed)
    nodes, database_network, policies = weighted(dice, {2: 3, 3: 2}), dice.random() < 0.4, dice.random() < 0.5
    # With three nodes, only the policy `rejoin` applies.
    means = "policy" if policies and nodes == 2 else "command"
    claim = weighted(dice, {"failover": 3, "switchover": 2, "restart": 1, "crash": 1,
                            "lower_by_" + means: 10 if nodes == 2 else 5, "raise_by_" + means: 3})
    high_k = dice.randint(1, nodes - 1) if claim.endswith("command") else 1
    absence = weighted(dice, {"standby mode": 3, "replication blocked": 2, "": means == "command"}) if "lower" in claim else ""
    step = dice.choice(EARLY_STEPS if dice.random() < 0.5 else [BEFORE, *STEPS])
    faults = draw_faults(dice, ROLES[:nodes], "primary" if claim == "failover" else "", database_network)
    cuts_power = dice.random() < (0.9 if "lower" in claim else 0.2 if claim == "failover" else 0.6)
    return Schedule(seed, nodes, database_network, policies, dice.random() < 0.75, claim, high_k, absence, step, faults,
                    weighted(dice, {6: 9, 35: 1}), cuts_power, cuts_power and dice.random() < 0.25)
