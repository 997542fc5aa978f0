# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The base situation of the claims that grant no epoch."""
from typing import Any

from cases import contract, fenced, grant, node, probe


def step(kind: str) -> Any:
    """Of two nodes, n2 is the primary of epoch 2. n1 is fenced, has caught up, or has diverged."""
    if kind in ("revoke", "return"):
        return set_step(kind)
    d = fenced()
    now = {"timeline": 2, "epoch": 2, "epoch_timeline": 2, "history": [{"timeline": 1, "end_lsn": "0/4000000"}]}
    order = d["nodes"][1]["probe"]["order"]
    first: Any = {"lower": {"online": "no"}, "raise": {"probe": probe(order, inc="i1", **now)}, "rejoin": {}}[kind]
    d["nodes"] = [node("n1", 1, **first), node("n2", 2, probe=probe(order, inc="i2", in_recovery="no", **now))]
    for view in d["before"], d["after"]:
        view.update(members=[2] if kind == "lower" else [1, 2], two_node="yes", wait_for_all="yes", voters=2)
    d["request"].update(authorized="yes", candidate="n1" if kind == "rejoin" else "n2")
    d["claim"] = {"kind": kind}
    d["grants"] = [grant(1, members=("n2",)), grant(2, holder="n2", inc="i2", members=("n1",))]
    d["admissions"] = [{"serial": 1, "node": "n1", "incarnation": "i1"}]
    d["fencing"].update(timer="no", power="yes")
    d["witnesses"] = {"condition": "present", "nodes": [{"journal": "yes"}, {"journal": "yes", "uninterrupted": "yes"}]}
    del d["contracts"]
    d["offer"] = {"contract": contract(kind == "raise" and 1, ("n1",))}
    if kind == "rejoin":
        d["claim"]["epoch"] = 1
        d["branch"] = {"directory": {"system_id": "7000000000000000001"}}
    return d


def set_step(kind: str) -> Any:
    """Of three nodes, n3 is offline. It leaves the synchronous set, or n1 returns beside it."""
    d = step("raise")
    d["claim"] = {"kind": kind}
    d["nodes"].append(node("n3", 3, online="no"))
    for view in d["before"], d["after"]:
        view.update(two_node="no", voters=3)
    before, after = (("n1", "n3"), ("n1",)) if kind == "revoke" else (("n3",), ("n1", "n3"))
    d["grants"] = [grant(2, holder="n2", inc="i2", members=before)]
    d["contracts"] = [{"epoch": 2, "serial": 2, "phase": "in-force", "pinned": "yes", "contract": contract(1, before)}]
    d["offer"] = {"contract": contract(1, after)}
    return d
