# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of the server module: rules 860 to 870 for live contract changes, and rule 695. Also those of rule 697."""
from typing import Any

from cases import case, contract, fenced, grant, node, probe, set_k, site_state
from policy_steps import step
from witnesses import claimed

PENDING = 10**12 + 1
SITE = {"condition": "present", "own": site_state(epoch=2, held=2), "sure": "yes"}


def row(serial: int, terms: Any, epoch: int = 1) -> Any:
    phase = "announced" if serial >= PENDING else "in-force"
    return {"epoch": epoch, "serial": serial, "phase": phase, "pinned": "yes", "contract": terms}


def lowering(standby: str = "lower") -> Any:
    """Of two nodes, the primary n2 lowers k to 0."""
    d = step(standby)
    d["claim"] = {"kind": "amend"}
    del d["grants"][0]
    d["contracts"] = [row(2, contract(1, ("n1",)), 2), row(PENDING, contract(0, ("n1",)), 2)]
    d["offer"] = {"pinned": "yes", "contract": contract(0, ("n1",))}
    return d


def connected() -> Any:
    return lowering("raise")


def growing() -> Any:
    """The primary changes ANY 1 (n1) to ANY 2 (n1, n3)."""
    d = connected()
    d["nodes"].append(node("n3", 3, probe=dict(d["nodes"][0]["probe"], incarnation="i3")))
    for view in d["before"], d["after"]:
        view.update(members=[1, 2, 3], two_node="no", voters=3)
    d["offer"]["contract"] = contract(2, ("n1", "n3"))
    d["contracts"][1]["contract"] = contract(1, ("n1", "n3"))
    return d


def raised() -> Any:
    """The candidate has the barrier of a raise to k=2, and the grant still has k=1."""
    d = claimed(fenced())
    d["contracts"] = [row(2, contract(2))]
    return d


def mixed() -> Any:
    """n1 was lost while it changed ANY 1 (n2, n3) to ANY 2 (n2, n3, n4). n4 is offline."""
    d = fenced()
    d["nodes"].append(node("n4", 4, online="no"))
    d["admissions"].append({"serial": 4, "node": "n4", "incarnation": "i4"})
    d["grants"] = [grant(members=("n2", "n3", "n4"))]
    d["contracts"].append(row(PENDING, d["grants"][0]["contract"]))
    return claimed(d)


def amend(name: str, expect: str, base: Any, change: Any = lambda d: None) -> None:
    case("without-restart-" + name, expect, base)(change)


amend("lower", "permit", lowering)
amend("lower-beside-the-standby", "permit", connected)
amend("on-a-standby", "veto 810", lowering, lambda d: d["nodes"][1]["probe"].update(in_recovery="yes"))
amend("after-a-suspension", "veto 855", lowering, lambda d: d.update(resume={"suspended": "yes"}))
amend("inactive-module", "veto 860", lowering, lambda d: d["offer"].update(pinned="no"))
amend("with-two-sites", "permit", lowering, lambda d: d.update(site=SITE))
amend("before-the-fencing", "veto 860", growing, lambda d: d["nodes"][2].update(unclean="yes"))
amend("add-a-member", "permit", growing)
amend("omits-the-new-member", "veto 865", growing, lambda d: d["contracts"][1].update(contract=contract(1, ("n1",))))
amend("omits-the-old-k", "veto 865", growing, lambda d: d["contracts"][1].update(contract=d["offer"]["contract"]))
amend("unread-rows", "veto 865", lowering, lambda d: d.pop("contracts"))
amend("settles-at-once", "veto 865", lowering, lambda d: d["contracts"][1].update(serial=PENDING + 1))
amend("of-an-unenforced-contract", "veto 865", lowering, lambda d: d["contracts"][0].update(pinned="no"))
amend("raise-is-lost", "veto 870", raised)
amend("raise-is-kept", "permit", raised, lambda d: d["offer"]["contract"].update(k=2))
amend("mixed-senders", "veto 540", mixed)


@case("without-restart-mixed-senders-all-respond", "permit", mixed)
def _(d: Any) -> None:
    """Only n4 may have a commit that a sender with the old k released."""
    d["nodes"][3].update(online="yes", probe=probe(7, inc="i4"))
    d["before"]["members"] = d["after"]["members"] = [2, 3, 4]


@case("without-restart-lowered-without-the-standbys", "veto 540")
def _(d: Any) -> None:
    """The standbys' WAL still has k=1."""
    set_k(d, 0)
    d["contracts"] = [row(1, contract(1)), row(PENDING + 1, contract(0))]


@case("candidate-without-the-module", "veto 695", lambda: claimed(fenced()))
def _(d: Any) -> None:
    """After a query timeout, n2 would confirm a commit that no standby has."""
    d["claim"]["degraded"] = ["n2"]


@case("other-standby-without-the-module", "permit", lambda: claimed(fenced()))
def _(d: Any) -> None:
    """A standby needs no module to show its WAL."""
    d["claim"]["degraded"] = ["n3"]


@case("candidate-with-missing-files", "veto 697", lambda: claimed(fenced()))
def _(d: Any) -> None:
    """n2 has all the WAL, but was started without the disk of a tablespace."""
    d["claim"]["incomplete"] = ["n2"]


@case("candidate-with-unchecked-files", "veto 697", lambda: claimed(fenced()))
def _(d: Any) -> None:
    """The check of n2's data directory has timed out."""
    d["claim"].update(incomplete=["n2"], unchecked="yes")


@case("other-standby-with-missing-files", "permit", lambda: claimed(fenced()))
def _(d: Any) -> None:
    """A standby needs no data files to show its WAL."""
    d["claim"]["incomplete"] = ["n3"]
