# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases of the judgement of a node: a restarted member may have been reverted to a snapshot (P6-S1)."""
from typing import Any, Callable

import cases
import witnesses

Evidence = dict[str, Any]
Change = Callable[[Evidence], None]
old: Any = cases


def case(name: str, expect: str, base: Callable[[], Evidence], *restarted: int) -> Callable[[Change], None]:
    def made() -> Evidence:
        d = witnesses.claimed(base())
        for i, node in enumerate(d["nodes"]):
            fact = d["witnesses"]["nodes"][i]
            fact.update(uninterrupted="no" if i in restarted else "yes", epoch=d["grants"][-1]["epoch"])
            if node["online"] != "yes":
                fact.clear()
        return d

    def keep(change: Change) -> None:
        old.case("restarted-" + name, expect, made)(change)
    return keep


def returned() -> Evidence:
    """The last primary n1 is asked again. n2 lags, and n3 is off."""
    d: Evidence = old.same_holder()
    old.set_k(d, 1)
    old.away(d)
    del d["nodes"][2]["probe"]
    return d


def stopped_at(d: Evidence, lsn: str) -> None:
    del d["nodes"][2]["probe"]
    d["nodes"][2]["operations"]["last"] = "stop"
    d["nodes"][2]["stopped"] = {"condition": "present", "order": 8, "incarnation": "i3", "epoch": 1, "timeline": 1, "end_lsn": lsn}


def all_returned() -> Evidence:
    d: Evidence = old.same_holder()
    old.set_k(d, 1)
    return d


@case("standby", "veto 540", old.fenced, 2)
def _(d: Evidence) -> None:
    """n3 may have had the only copy of a commit."""


@case("candidate", "veto 540", old.fenced, 1)
def _(d: Evidence) -> None:
    """n2 may have had the only copy of a commit."""


@case("all-nodes", "permit", old.fenced, 1, 2)
def _(d: Evidence) -> None:
    """A restart of all nodes must fail over."""


@case("standby-behind-the-primary", "veto 540", old.fenced)
def _(d: Evidence) -> None:
    """n3 has seen the primary, but no standby has received the WAL that the primary had then."""
    d["witnesses"]["nodes"][2].update(primary_epoch=1, primary_lsn=old.LSN_AHEAD)


@case("standby-caught-up", "permit", old.fenced)
def _(d: Evidence) -> None:
    """The candidate has all that n3 can have acknowledged before its restart."""
    d["witnesses"]["nodes"][2].update(primary_epoch=1, primary_lsn=old.LSN)


@case("in-an-earlier-epoch", "permit", old.fenced)
def _(d: Evidence) -> None:
    """The holder of the candidate's epoch had every earlier commit."""
    for record in (*d["grants"], *d["contracts"], d["nodes"][1]["probe"], d["nodes"][2]["probe"]):
        record["epoch"] = 2
    d["fencing"]["snapshot_epoch"] = 2
    d["witnesses"]["nodes"][2].update(primary_epoch=1, primary_lsn=old.LSN_AHEAD)


@case("in-standby-mode", "veto 540", old.fenced, 2)
def _(d: Evidence) -> None:
    """A reverted node publishes the stop record of its snapshot."""
    stopped_at(d, old.LSN)


@case("primary", "veto 540", returned, 0)
def _(d: Evidence) -> None:
    """If n1 was reverted, only n3 has the last commits."""


@case("standby-beside-the-primary", "permit", returned, 1)
def _(d: Evidence) -> None:
    """The primary's node has kept running, so it has every commit."""


@case("asynchronous-primary", "permit", returned, 0)
def _(d: Evidence) -> None:
    """With k=0, the guarantee covers no rollback."""
    old.set_k(d, 0)


@case("primary-beside-all-members", "permit", all_returned, 0, 1)
def _(d: Evidence) -> None:
    """One copy of each commit is left, and no member is ahead."""


@case("primary-beside-a-reinstalled-member", "permit", all_returned, 0)
def _(d: Evidence) -> None:
    """n3 has used up the fault budget."""
    del d["nodes"][2]["probe"]
    d["nodes"][2]["operations"].update(last="monitor", last_result="not-running")
    d["witnesses"]["nodes"][2] = {"journal": "no", "uninterrupted": "no"}


@case("primary-beside-a-member-of-an-old-history", "permit", all_returned, 0)
def _(d: Evidence) -> None:
    """n3 has no WAL of this history."""
    del d["nodes"][2]["probe"]
    d["nodes"][2]["operations"].update(last="monitor", last_result="not-running")
    d["witnesses"]["nodes"][2]["needs_rejoin"] = "yes"


@case("claimant-declares-void", "veto 700", returned, 1)
def _(d: Evidence) -> None:
    """n2 may have been reverted to the moment of its claim. Only n3 would have the commits of that epoch."""
    d["grants"].append(old.grant(2, "n2", outcome="void", members=("n1", "n3"), inc="i2"))


@case("primary-beside-a-stopped-member", "permit", all_returned, 0)
def _(d: Evidence) -> None:
    """The candidate has all WAL of n3."""
    stopped_at(d, old.LSN)


@case("all-nodes-behind-a-stopped-member", "veto 540", all_returned, 0, 1, 2)
def _(d: Evidence) -> None:
    """This is no ordinary restart of all nodes, because n3 shows the WAL that n1 has lost."""
    d["nodes"][0]["probe"] = old.probe(8, inc="i1")
    stopped_at(d, old.LSN_AHEAD)


@case("primary-behind-a-stopped-member", "veto 540", all_returned, 0)
def _(d: Evidence) -> None:
    """Rule 550 does not compare a stopped server."""
    d["nodes"][0]["probe"] = old.probe(8, inc="i1")
    stopped_at(d, old.LSN_AHEAD)


@case("claimant-offline-after-a-void-claim", "permit", returned)
def _(d: Evidence) -> None:
    """A commit of that epoch would be on n1 or n2."""
    d["grants"].append(old.grant(2, "n3", outcome="void", members=("n1", "n2"), inc="i3"))
