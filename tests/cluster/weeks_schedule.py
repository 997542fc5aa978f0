# SPDX-License-Identifier: GPL-2.0-or-later
"""What happens in a week of the soak test: operations, faults and trials, drawn from a seed. The same seed gives the same week, and a
week can be written by hand as well: its steps are words, and name the primary and the standbys by what they are when the step
begins."""
import itertools
import random
import typing

import trial

SERVERS = ("primary", "standby", "other")
STANDBYS = ("standby", "other")

# How often, which words may follow, and what the table calls it.
KINDS: typing.Dict[str, typing.Tuple[int, typing.Tuple[typing.Tuple[str, ...], ...], str]] = {
    "restart": (8, (SERVERS,), "a server is restarted"),
    "pacemaker": (8, (SERVERS, ("0", "15")), "Pacemaker and Corosync are restarted on a node"),
    "power": (14, (SERVERS, ("0", "4", "25")), "a node loses power, and restarts"),
    "power-all": (4, (("0", "10"),), "all nodes lose power, and restart"),
    "fence": (6, (SERVERS,), "a node is rebooted by fencing"),
    "kill": (4, (SERVERS,), "a server is killed"),
    "cut": (5, (SERVERS,), "a node is partitioned from the network"),
    "switchover": (8, (STANDBYS,), "`vouch switchover`"),
    "disk": (4, (SERVERS,), "the disk of a server is full for 25 s"),
    "connections": (3, (("40", "80"),), "`max_connections` is changed everywhere, and one server after the other restarted"),
    "weaken": (2, (), "`synchronous_standby_names` is emptied by ALTER SYSTEM"),
    "history": (4, (), "the fencing history is cleaned"),
    "cleanup": (3, (("cleanup", "refresh"),), "`crm_resource --cleanup` or `--refresh`"),
}

# What stands for a while: how often, how it begins, how it ends, what may happen meanwhile, and its name in the table.
Standing = typing.Tuple[int, typing.Tuple[str, ...], str, typing.FrozenSet[str], str]
FEW = frozenset(KINDS) - {"cut", "disk", "connections"}
STANDING: typing.Dict[str, Standing] = {
    "readers": (5, ("readers on",), "readers off", frozenset(KINDS), "readers on the standbys hold back replay"),
    "standby-mode": (4, ("standby-mode primary", "standby-mode standby", "standby-mode other"), "standby-mode off", FEW,
                     "a node is in standby mode"),
    "maintenance": (3, ("maintenance on",), "maintenance off", frozenset({"pacemaker", "history", "weaken"}),
                    "the cluster is in maintenance mode"),
    "contract": (5, ("contract 0", "contract 2"), "contract 1", frozenset(KINDS), "the contract is changed"),
    "member": (3, ("member remove standby", "member remove other"), "member add", FEW, "a member is removed, and added again"),
}

# A trial stands as well, from "ordinary NAME" to "undo". How often each collection is drawn from, and its name in the table.
TRIALS = {"ordinary": (2, "a routine command is run"), "reported": (1, "an incident reported by users of other tools occurs")}
UNDO = "undo"
# The steps of --outages, which are never drawn.
OUTAGES = ("outage disabled", "outage unfenced", "outage minority", "contract 0", "outage parked", "outage destroyed")
# Each second week begins with "posted NAME", and runs on that configuration.
TITLES = {"posted": "the cluster is set up with a published configuration", UNDO: "the command or the incident is undone",
          "outage": "no primary returns without an operator", **{name: title for name, (_, title) in TRIALS.items()}}


def step(chance: random.Random, allowed: typing.Iterable[str]) -> str:
    kinds = sorted(allowed)
    kind = chance.choices(kinds, [KINDS[kind][0] for kind in kinds])[0]
    return " ".join([kind, *(chance.choice(words) for words in KINDS[kind][1])])


def draw(seed: int, week: int, count: int) -> typing.List[str]:
    """That many steps. What begins in a week ends in it."""
    chance, steps = random.Random("%d.%d" % (seed, week)), typing.cast(typing.List[str], [])
    posted = week % 4 in (2, 3)  # one of them fences by power-off, and the other one by reboot
    if posted and count:
        steps.append("posted " + chance.choice(trial.drawn("posted")))
    while len(steps) < count:
        lot = chance.random() if count - len(steps) >= 3 else 1.0
        if lot < 0.5:
            names = [name for name in sorted(TRIALS) if trial.drawn(name, posted)]
            collection = chance.choices(names, [TRIALS[name][0] for name in names])[0]
            meanwhile = min(chance.randint(1, 2), count - len(steps) - 2)
            steps += ["%s %s" % (collection, chance.choice(trial.drawn(collection, posted))),
                      *(step(chance, FEW) for _ in range(meanwhile)), UNDO]
        elif lot < 0.6:
            names = sorted(STANDING)
            name = chance.choices(names, [STANDING[name][0] for name in names])[0]
            _, begins, end, allowed, _ = STANDING[name]
            meanwhile = min(chance.randint(1, 3), count - len(steps) - 2)
            steps += [chance.choice(begins), *(step(chance, allowed) for _ in range(meanwhile)), end]
        else:
            steps.append(step(chance, KINDS))
    return steps


def possible() -> typing.Set[str]:
    """Every step that there is."""
    single = {" ".join([kind, *words]) for kind, (_, choices, _) in KINDS.items() for words in itertools.product(*choices)}
    trials = {"%s %s" % (collection, name) for collection in trial.COLLECTIONS for name in trial.drawn(collection)}
    return single.union(trials, {UNDO}, *({*begins, end} for _, begins, end, _, _ in STANDING.values()))


def stands(steps: typing.Sequence[str]) -> typing.Optional[int]:
    """The number of the step that began what still stands after these."""
    begun = None
    for number, words in enumerate(steps):
        begun = number if words.split()[0] in TRIALS else None if words == UNDO else begun
        for _, begins, end, _, _ in STANDING.values():
            begun = number if words in begins else None if words == end else begun
    return begun


def spares_primary(steps: typing.Sequence[str]) -> bool:
    """Does the last of these give no reason to end the primary's server? What stands may: a second lost node ends the quorum."""
    kind, *words = steps[-1].split()
    return stands(steps[:-1]) is None and kind in KINDS and (
        kind in ("weaken", "history", "cleanup") or (KINDS[kind][1][0] == SERVERS and words[0] in STANDBYS))


def title(words: str) -> str:
    kind = words.split()[0]
    return KINDS[kind][2] if kind in KINDS else STANDING[kind][4] if kind in STANDING else TITLES[kind]
