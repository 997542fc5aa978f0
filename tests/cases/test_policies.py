# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of rules 800 to 830: the steps of a policy."""
from typing import Any

from cases import case, grant, node
from policy_steps import step


def policy(name: str, expect: str, changes: dict[str, Any]) -> None:
    def change(d: Any) -> None:
        for path, value in changes.items():
            *above, last = path.split(".")
            at = d
            for key in above:
                at = at[int(key)] if key.isdigit() else at.setdefault(key, {})
            at[last] = value

    case("policy-" + name, expect, lambda: step(name.split("-")[0]))(change)


def views(**facts: Any) -> dict[str, Any]:
    return {"%s.%s" % (view, key): value for view in ("before", "after") for key, value in facts.items()}


policy("lower", "permit", {})
policy("lower-not-chosen", "veto 800", {"request.authorized": "no"})
policy("lower-with-two-sites", "veto 800", {"site.condition": "present"})
policy("lower-needs-an-operator", "veto 800", {"request.authorization": "operator"})
policy("lower-by-one-of-three", "veto 805", {"nodes": step("lower")["nodes"] + [node("n3", 3, online="no")]})
policy("lower-by-two-of-three", "veto 805", {**views(members=[2, 3]), "nodes": step("lower")["nodes"] + [node("n3", 3)]})
policy("lower-without-wait-for-all", "veto 805", views(wait_for_all="no"))
policy("lower-with-a-quorum-device", "permit", views(wait_for_all="no", voters=3))
policy("lower-with-an-unknown-fence-agent", "veto 805", {"fencing.power": "no"})
policy("lower-with-fabric-fencing", "veto 805", {"fencing.timer": "unknown"})
policy("lower-with-a-watchdog", "veto 805", {"fencing.timer": "yes"})
policy("lower-with-an-accepted-watchdog", "permit", {"fencing.timer": "yes", "request.watchdog_accepted": "yes"})
policy("lower-before-the-fencing", "veto 815", {**views(two_node="no"), "nodes.0.unclean": "yes",
                                                "nodes.0.probe": step("raise")["nodes"][0]["probe"]})
policy("lower-on-a-standby", "veto 810", {"nodes.1.probe.in_recovery": "yes"})
policy("lower-beside-a-stopped-server", "permit", {**views(members=[1, 2]), "nodes.0.online": "yes"})
policy("lower-while-the-fenced-node-responds", "veto 815", {"nodes.0.probe": step("raise")["nodes"][0]["probe"]})
policy("lower-by-no-witness", "veto 815", {"witnesses.nodes.1.uninterrupted": "no"})
policy("raise", "permit", {})
policy("raise-too-early", "veto 820", {"nodes.1.probe.received_lsn": "0/6000008", "nodes.1.probe.replayed_lsn": "0/6000008"})
policy("raise-nearly-caught-up", "permit", {"nodes.1.probe.received_lsn": "0/6000000"})
policy("raise-before-the-admission", "veto 820", {"nodes.0.probe.incarnation": "new"})
policy("revoke", "permit", {})
policy("revoke-not-chosen", "veto 800", {"request.authorized": "no"})
policy("revoke-with-two-sites", "veto 800", {"site.condition": "present"})
policy("revoke-needs-no-operator", "permit", {"request.authorization": "operator"})
policy("revoke-with-a-lower-k", "veto 825", {"contracts.0.contract.k": 2, "grants.0.contract.k": 2})
policy("revoke-without-a-barrier", "veto 825", {"contracts.0.phase": "announced"})
policy("return", "permit", {})
policy("return-with-two-sites", "permit", {"site.condition": "present"})
policy("return-before-the-admission", "permit", {"nodes.0.probe.incarnation": "new"})
policy("return-too-early", "veto 825", {"nodes.1.probe.received_lsn": "0/6000008", "nodes.1.probe.replayed_lsn": "0/6000008"})
policy("rejoin", "permit", {})
policy("rejoin-of-the-primary", "veto 810", {"request.candidate": "n2"})
policy("rejoin-to-a-manually-promoted-server", "veto 810", {"nodes.1.probe.epoch_timeline": 1})
policy("rejoin-to-another-incarnation", "veto 810", {"nodes.1.probe.incarnation": "new"})
policy("rejoin-after-a-manual-promotion", "veto 830", {"claim": {"kind": "rejoin"}})
policy("rejoin-after-an-accepted-loss", "veto 830", {"history.present.first_epoch": 2, "history.present.id": 7})
policy("rejoin-after-asynchronous-commits", "veto 830", {"grants.0.contract": {"method": "any", "members": ["n2"]}})
policy("rejoin-after-a-disowned-epoch", "veto 830", {"grants.0.outcome": "disowned"})
policy("rejoin-without-the-grant", "veto 830", {"grants": step("rejoin")["grants"][1:]})
policy("rejoin-long-after-a-lost-site", "veto 830", {"nodes.1.probe.epoch": 1009, "grants.1.epoch": 1009})
policy("rejoin-long-after-asynchronous-commits", "permit", {
    "claim.epoch": 2, "nodes.1.probe.epoch": 3,
    "grants": [grant(1, k=0, members=("n2",)), grant(2, members=("n2",)), grant(3, holder="n2", inc="i2", members=("n1",))]})


@case("resume-suspended-primary-lowers", "veto 855", lambda: step("lower"))
def _(d):
    """The node that it has fenced may be its successor."""
    d["resume"] = {"suspended": "yes"}


@case("resume-suspended-primary-lowers-beside-its-peer", "permit", lambda: step("lower"))
def _(d):
    d["resume"] = {"suspended": "yes"}
    d["before"]["members"] = d["after"]["members"] = [1, 2]
    d["nodes"][0]["online"] = "yes"


@case("resume-suspended-primary-raises", "permit", lambda: step("raise"))
def _(d):
    d["resume"] = {"suspended": "yes"}
