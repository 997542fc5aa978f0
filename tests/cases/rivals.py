# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases of the records that gave no authority (lib/kernel/claims.c). Each document has its records as they were read."""
from typing import Any, Callable

from interrupted import FORK, candidate_lost, move
from witnesses import Change, Evidence, claimed, old


def claim(epoch: int, holder: str, outcome: str, source: str = "cluster", **more: Any) -> Evidence:
    others = [name for name in ("n1", "n2", "n3") if name != holder]
    return dict(old.grant(epoch, holder, source, outcome, members=others, inc="i" + holder[1]), **more)


def open_rival() -> Evidence:
    """A journal has epoch 2 of n3, which was fenced. The CIB has a void claim of epoch 2 by n1. n2 is the candidate."""
    d = candidate_lost()
    d["grants"][-1]["source"] = "journal"
    d["grants"].insert(1, claim(2, "n1", "void"))
    return d


def done_rival() -> Evidence:
    """n1 held epoch 2, and was fenced. The journal of n2 still has its own void claim of epoch 2."""
    d = claimed(old.fenced())
    for record in (*d["grants"], *d["contracts"], *d["witnesses"]["nodes"]):
        record["epoch"] = 2
    for node in (1, 2):
        move(d, node, old.LSN_AHEAD, timeline=2, history=FORK, epoch=2, epoch_timeline=2)
    d["fencing"]["snapshot_epoch"] = 2
    d["grants"][-1] = claim(2, "n2", "void", "journal")
    return d


def unmanaged() -> Evidence:
    """The same without a cluster manager, where that claim of n2 and three later ones have stayed open."""
    d: Evidence = old.alone()
    done = done_rival()
    d.update(grants=done["grants"][1:], contracts=done["contracts"], claim=done["claim"])
    d["grants"].insert(0, old.grant(source="journal"))
    d["nodes"][1:] = done["nodes"][1:]
    d["assertions"][0]["epoch"] = 2
    d["grants"][-1]["outcome"] = "open"
    d["grants"][-1:-1] = [claim(epoch, "n2", "open", "journal") for epoch in (3, 4, 5)]
    return d


def former_setup() -> Evidence:
    """n3 has not replayed as far as the adoption, and shows epoch 4 of the setup before."""
    d = claimed(old.fenced())
    d["history"] = {"present": {"id": 7, "first_epoch": 1, "system_id": old.probe(0)["system_id"], "timeline": 1, "lsn": old.LSN_OLD}}
    move(d, 2, old.LSN_OLD, epoch=4)
    return d


def case(name: str, expect: str, base: Callable[[], Evidence] = open_rival) -> Callable[[Change], None]:
    def keep(change: Change) -> None:
        old.case("rival-" + name, expect, lambda: dict(base(), as_read="yes"))(change)
    return keep


def asynchronous(d: Evidence) -> None:
    for grant in d["grants"]:
        if grant["holder"] == "n3":
            grant["contract"] = old.contract(0, ("n1", "n2"))


@case("open", "permit")
def _(d: Evidence) -> None:
    """The void claim is omitted. n3 is excluded, and its contract is satisfied."""


@case("in-an-earlier-document", "veto 150")
def _(d: Evidence) -> None:
    """The evidence of an earlier release keeps its verdict."""
    del d["as_read"]


@case("open-and-not-fenced", "veto 360")
def _(d: Evidence) -> None:
    """The outcome of the claim of n1 says nothing about n3."""
    d["fencing"]["entries"] = []


@case("open-and-asynchronous", "veto 560")
def _(d: Evidence) -> None:
    """n3 may have acknowledged commits alone."""
    asynchronous(d)


@case("voided-in-one-journal", "permit")
def _(d: Evidence) -> None:
    """The CIB still has the claim of n1 as open."""
    d["grants"][1]["outcome"] = "open"
    d["grants"].append(claim(2, "n1", "void", "journal"))


@case("both-open", "veto 150")
def _(d: Evidence) -> None:
    """Either node may have been promoted."""
    d["grants"][1]["outcome"] = "open"


@case("both-void", "permit")
def _(d: Evidence) -> None:
    """No node was promoted, and epoch 2 stays used."""
    d["grants"][-1]["outcome"] = "void"
    d["nodes"][0]["probe"]["order"] = 6
    d["nodes"][2] = old.node("n3", 3, probe=old.probe(7, inc="i3"))
    d["before"]["members"] = d["after"]["members"] = [1, 2, 3]


@case("voided-by-another-incarnation", "veto 150")
def _(d: Evidence) -> None:
    """A replaced data directory cannot know what the previous directory acknowledged."""
    d["grants"].append(claim(2, "n1", "open", "journal", incarnation="x1"))


@case("voided-and-done", "veto 150")
def _(d: Evidence) -> None:
    """Another record says that n1 was promoted."""
    d["grants"].append(claim(2, "n1", "done", "journal"))


def skipped(d: Evidence, outcome: str = "void", holder: str = "n1") -> None:
    """The claims of epochs 3 and 4 have removed the void records of epochs 2 and 3 from the CIB."""
    d["grants"][1] = claim(4, holder, outcome, follows=1)


@case("skipped-and-done", "permit")
def _(d: Evidence) -> None:
    """n1 took epoch 2 for void, because it knew only its own claim."""
    skipped(d)
    d["grants"][-1]["outcome"] = "done"


@case("skipped-and-not-fenced", "veto 360")
def _(d: Evidence) -> None:
    """n3 may still be writing."""
    skipped(d)
    d["fencing"]["entries"] = []


@case("skipped-and-asynchronous", "veto 560")
def _(d: Evidence) -> None:
    """The contract of n3 still binds."""
    skipped(d)
    asynchronous(d)


@case("skipped-by-a-promotion", "veto 150")
def _(d: Evidence) -> None:
    """Both nodes were promoted, and neither knew of the other."""
    skipped(d, "done")
    d["grants"][-1]["outcome"] = "done"


def skipped_by_candidate(d: Evidence) -> None:
    skipped(d, "open", "n2")
    d["before"]["by_majority"] = d["after"]["by_majority"] = "yes"


@case("skipped-by-the-candidate", "permit")
def _(d: Evidence) -> None:
    """The open claim of n2 covers nothing, but n2 satisfies both contracts."""
    skipped_by_candidate(d)
    d["grants"][1]["contract"] = old.contract(1, ("n1",))


@case("skipped-by-the-candidate-and-asynchronous", "veto 560")
def _(d: Evidence) -> None:
    """n2 holds the last grant, but the permit of that grant has not covered epoch 2."""
    skipped_by_candidate(d)
    d["grants"][1]["contract"] = old.contract(1, ("n1",))
    asynchronous(d)


@case("done", "permit", done_rival)
def _(d: Evidence) -> None:
    """The void claim of the candidate is omitted."""


@case("done-beside-an-open-claim", "veto 150", done_rival)
def _(d: Evidence) -> None:
    """Under Pacemaker, the next start of the server settles the claim."""
    d["grants"][-1]["outcome"] = "open"


@case("followed", "permit", unmanaged)
def _(d: Evidence) -> None:
    """n2 is an admitted standby of n1, so none of its claims has begun a timeline."""


@case("followed-after-a-rejoin", "permit", unmanaged)
def _(d: Evidence) -> None:
    """n2 has discarded the data directory that was promoted."""
    del d["grants"][2:-1]
    d["grants"][-1].update(outcome="done", incarnation="x2")


@case("followed-without-a-rejoin", "veto 150", unmanaged)
def _(d: Evidence) -> None:
    """This data directory was promoted, and has lost that timeline."""
    d["grants"][-1]["outcome"] = "done"


@case("followed-without-admission", "veto 150", unmanaged)
def _(d: Evidence) -> None:
    """n1 has never seen this data directory."""
    d["admissions"][1]["incarnation"] = "x2"


@case("row-of-a-former-setup", "permit", former_setup)
def _(d: Evidence) -> None:
    """That epoch is no later promotion."""


@case("row-after-the-adoption", "veto 550", former_setup)
def _(d: Evidence) -> None:
    """n3 has replayed the adoption, so its epoch belongs to this setup."""
    move(d, 2, old.LSN)
