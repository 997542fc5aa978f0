# SPDX-License-Identifier: GPL-2.0-or-later
"""A trial is one thing that people do to a cluster, or that befalls it. There are three collections, a folder each:

    ordinary   what administrators and operators run
    reported   what users of other systems have reported
    posted     configurations as people post them

Each module in such a folder has a list TRIALS. trials_campaign.py does them one by one, and the soak test draws from them. A
module whose trials name nothing of the lab's Pacemaker or network sets ON_ANY_CLUSTER = True: the soak test does those on
posted configurations as well. existing.py has the trials that begin before vouch is installed."""
import dataclasses
import functools
import importlib
import os
import pkgutil
import typing

if typing.TYPE_CHECKING:
    from weeks_cluster import Cluster

COLLECTIONS = ("ordinary", "reported", "posted")
Action = typing.Callable[["Cluster"], object]
# Takes more options of `vouch-lab up`, and gives what labtest.lab() gives.
OwnLab = typing.Callable[..., typing.ContextManager[typing.Any]]


@dataclasses.dataclass(frozen=True)
class Trial:
    """The campaign calls `do`, checks, calls `fix`, switches over, cuts the primary's power, and calls `undo`.

    An action that finds something wrong reports it by Cluster.expect(), or raises labtest.Failed. Another node may be the
    primary at each action, and any node may have been rebooted. Cluster.kept carries what an action has to know of an earlier
    one."""
    name: str
    tells: str  # what happens, in one sentence
    do: Action
    undo: typing.Optional[Action] = None  # leaves the cluster as the next trial expects it
    # Where a switchover or failover would go wrong after do: the check of `vouch doctor` that has to warn beforehand.
    warns: str = ""
    # What the administrator does about it. Without this action the switchover and the failover meet what do left.
    fix: typing.Optional[Action] = None
    then: typing.Tuple[str, ...] = ("switchover", "failover")
    lab: typing.Optional[OwnLab] = None  # where it needs another cluster than the usual three nodes
    spoils: bool = False  # no other trial can use its cluster afterwards
    drawn: bool = True  # false where the faults of the soak test cannot be judged while it stands
    # For the tables of what was reported and posted:
    source: str = ""  # the tracker and the number
    now: str = ""  # what vouch does, in sentences that need no other text than tells
    limit: str = ""  # where it refuses on purpose: words of the manual that give the reason

    @property
    def shares_cluster(self) -> bool:
        return self.lab is None and not self.spoils


def own_lab(*options: str) -> OwnLab:
    """A cluster that is brought up with these options of `vouch-lab up`."""
    return lambda *more: typing.cast(typing.ContextManager[typing.Any],
                                     importlib.import_module("labtest").lab("tr", *more, *options))


@functools.lru_cache(maxsize=None)
def subjects(collection: str) -> typing.Dict[str, typing.List[Trial]]:
    """The trials of each module of a collection."""
    folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), collection)
    found = {name: getattr(importlib.import_module(collection + "." + name), "TRIALS", [])
             for name in sorted(module.name for module in pkgutil.iter_modules([folder]))}
    return {name: trials for name, trials in found.items() if trials}


def of(collection: str) -> typing.List[Trial]:
    return [one for trials in subjects(collection).values() for one in trials]


def drawn(collection: str, on_any_cluster: bool = False) -> typing.List[str]:
    """The names that the soak test draws from."""
    return [one.name for subject, trials in subjects(collection).items() for one in trials
            if one.drawn and (one.shares_cluster or collection == "posted")
            and (not on_any_cluster or getattr(importlib.import_module(collection + "." + subject), "ON_ANY_CLUSTER", False))]


def named(collection: str, name: str) -> Trial:
    return next(one for one in of(collection) if one.name == name)
