# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases of rules 700 to 715. Rules 100 to 600 permit each of them."""
from typing import Any, Callable

import cases

Evidence = dict[str, Any]
Change = Callable[[Evidence], None]
old: Any = cases


def claimed(d: Evidence) -> Evidence:
    """After a cold start: each node has kept its records, and none is an uninterrupted witness."""
    d["claim"] = {"kind": "promotion"}
    d["fencing"]["timer"] = d["fencing"]["snapshot_timer"] = "no"
    d["witnesses"] = {"condition": "present", "nodes": [
        {"journal": "yes", "uninterrupted": "no", "epoch": 1, "holder": "n1", "generation": 1} for _ in d["nodes"]]}
    return d


def case(name: str, expect: str, base: Callable[[], Evidence]) -> Callable[[Change], None]:
    def keep(change: Change) -> None:
        old.case("witness-" + name, expect, lambda: claimed(base()))(change)
    return keep


def returned(k: int) -> Evidence:
    """The last primary that is known, n1, starts with n2. n3 is off."""
    d: Evidence = old.same_holder()
    old.set_k(d, k)
    d["offer"]["contract"] = old.contract(k)
    old.away(d)
    del d["nodes"][2]["probe"]
    return d


def synchronous() -> Evidence:
    return returned(1)


def asynchronous() -> Evidence:
    return returned(0)


def reinstalled(d: Evidence) -> None:
    del d["nodes"][1]["probe"]
    d["nodes"][1]["operations"].update(last="monitor", last_result="not-running")
    d["witnesses"]["nodes"][1]["journal"] = "no"
    for view in ("before", "after"):
        d[view].update(by_majority="yes", voters=len(d["nodes"]))


def uninterrupted(d: Evidence, *nodes: int) -> None:
    for node in nodes or [0]:
        d["witnesses"]["nodes"][node]["uninterrupted"] = "yes"


def silent_witness(d: Evidence) -> None:
    reinstalled(d)
    d["witnesses"]["nodes"][1].update(journal="yes", uninterrupted="yes")


def only_votes(d: Evidence, node: int) -> None:
    d["nodes"][node].pop("probe", None)
    del d["nodes"][node]["online"]
    d["nodes"][node]["operations"]["last"] = "stop"


@case("two-of-three", "permit", synchronous)
def _(d: Evidence) -> None:
    """A later grant would be in the journal of n1 or n2."""


@case("two-of-three-without-a-report", "veto 540", synchronous)
def _(d: Evidence) -> None:
    """n2 has not shown that it was restarted too."""
    d["witnesses"]["nodes"][1] = {}


@case("beside-a-reinstalled-node", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """n2 may have acknowledged the commits of n3."""
    reinstalled(d)


@case("beside-a-recloned-node", "permit", synchronous)
def _(d: Evidence) -> None:
    """n2 has kept its journal, which would have a later grant."""
    d["nodes"][1]["probe"]["incarnation"] = "new"


@case("beside-a-node-of-another-holder", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The same number was given out twice."""
    d["witnesses"]["nodes"][1]["holder"] = "n3"


@case("beside-a-later-timeline", "permit", synchronous)
def _(d: Evidence) -> None:
    """No journal has a grant for that timeline, so it has no acknowledged commit."""
    d["nodes"][1]["probe"].update(timeline=2, history=[{"timeline": 1, "end_lsn": old.LSN_OLD}])


def left_alone(d: Evidence, **quorum: Any) -> None:
    """n1 has crashed in the current ring, and n2 and n3 are offline."""
    old.away(d, 1)
    del d["nodes"][1]["probe"]
    uninterrupted(d)
    d["own"].update(ended_epoch=1, ended_leader=d["after"]["ring_leader"], ended_ring=d["after"]["ring_seq"])
    for view in ("before", "after"):
        d[view].update(quorum)


@case("uninterrupted-with-lowered-votes", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """n2 and n3 may have reported n1 as fenced, and continued without it."""
    left_alone(d, by_majority="no", voters=3)


@case("uninterrupted-with-a-shortened-node-list", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The same, but an operator has removed n2 and n3 from corosync.conf."""
    left_alone(d, by_majority="yes", voters=1)


@case("uninterrupted-beside-a-majority-of-voters", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The voters store no grant, so quorum shows nothing."""
    left_alone(d, by_majority="yes", voters=7)


@case("uninterrupted-beside-a-reinstalled-voter", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """n2 and n3 may have reported n1 as fenced, and continued without it. Only n3 would remember that."""
    uninterrupted(d)
    reinstalled(d)


@case("uninterrupted-beside-a-rolled-back-voter", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The same, but n2 has less WAL than it once had."""
    uninterrupted(d)
    for view in ("before", "after"):
        d[view].update(by_majority="yes", voters=3)
    old.note(d, 1, lsn=old.LSN_AHEAD)


@case("uninterrupted-beside-two-reinstalled-voters", "permit", synchronous)
def _(d: Evidence) -> None:
    """All members are online, so no other node can have later commits."""
    uninterrupted(d)
    d["nodes"][2] = {**d["nodes"][1], "name": "n3", "cluster_id": 3}
    del d["nodes"][2]["probe"]
    reinstalled(d)
    d["witnesses"]["nodes"][2]["journal"] = "no"
    for view in ("before", "after"):
        d[view]["members"] = [1, 2, 3]


@case("uninterrupted-primary-ended-beside-a-reinstalled-voter", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """n1 crashed in this ring, but it may have resumed after a false fencing just before."""
    uninterrupted(d)
    reinstalled(d)
    d["own"].update(ended_epoch=1, ended_leader=d["after"]["ring_leader"], ended_ring=d["after"]["ring_seq"])


@case("uninterrupted-contract-change-beside-a-reinstalled-voter", "permit", synchronous)
def _(d: Evidence) -> None:
    """The operator has changed the contract in this ring, so the grant only has to be stored."""
    uninterrupted(d)
    reinstalled(d)
    d["own"].update(ended_leader=d["after"]["ring_leader"], ended_ring=d["after"]["ring_seq"])
    d["witnesses"]["ended_by_operator"] = "yes"


@case("uninterrupted-standby-may-have-missed-a-failover", "veto 540", synchronous)
def _(d: Evidence) -> None:
    """n3 may have been promoted while n1 was off. n2 can miss that grant, and its server does not respond."""
    silent_witness(d)


@case("uninterrupted-standby-shows-its-wal", "veto 540", synchronous)
def _(d: Evidence) -> None:
    """n1 was restarted, and may have lost a commit that only n3 has."""
    uninterrupted(d, 1)


@case("uninterrupted-standby-of-an-asynchronous-primary", "permit", asynchronous)
def _(d: Evidence) -> None:
    """Only a switchover can have promoted n3, and that needs the receipt of n2."""
    silent_witness(d)


@case("removed-from-the-list", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The CIB may predate the removal of n2, after which n3 needed no majority."""
    d["witnesses"]["nodes"][1]["removed"] = "yes"


@case("removed-and-offline", "permit", synchronous)
def _(d: Evidence) -> None:
    """Both remaining members are witnesses."""
    d["witnesses"]["nodes"][2] = {"removed": "yes"}


@case("majority-beside-a-replaced-cib", "permit", old.fenced)
def _(d: Evidence) -> None:
    """n2, n4 and n5 are a majority with intact records."""
    d["witnesses"]["doubted"] = 1
    d["witnesses"]["nodes"][2]["generation"] = 0
    for number in 4, 5:
        d["nodes"].append(old.node("n%d" % number, number))
        d["nodes"][-1]["operations"] = dict(d["nodes"][1]["operations"], last="stop")
        d["witnesses"]["nodes"].append(dict(d["witnesses"]["nodes"][0]))
        for view in ("before", "after"):
            d[view]["members"].append(number)


@case("announced-by-an-offline-node", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """n3 may have begun a new history, whose grant the power failure erased from both CIBs."""
    d["witnesses"]["nodes"][2] = {"announced": 1}


@case("announced-by-a-witness", "permit", synchronous)
def _(d: Evidence) -> None:
    """The journal of n2 shows that n2 made no claim."""
    d["witnesses"]["nodes"][1]["announced"] = 1


@case("uninterrupted-with-a-replaced-cib", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """What reached its CIB may be gone."""
    uninterrupted(d)
    d["witnesses"]["doubted"] = 100


@case("uninterrupted-behind-a-fabric-fence", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """Such a device leaves Pacemaker running on a node that is cut off."""
    reinstalled(d)
    uninterrupted(d)
    del d["fencing"]["timer"]


@case("last-primary-crashed-alone", "permit", old.crashed_alone)
def _(d: Evidence) -> None:
    """No other server is needed, whatever the fence device."""
    uninterrupted(d)
    del d["fencing"]["timer"]


@case("last-primary-crashed-in-another-ring", "permit", old.crashed_alone)
def _(d: Evidence) -> None:
    """n2 could have been promoted only with a receipt from n1, or by fencing n1."""
    uninterrupted(d)
    d["own"]["ended_ring"] = 8


@case("last-primary-crashed-in-another-ring-behind-a-fabric-fence", "veto 700", old.crashed_alone)
def _(d: Evidence) -> None:
    """Such a device may have cut n1 off while n2 was the primary."""
    uninterrupted(d)
    d["own"]["ended_ring"] = 8
    del d["fencing"]["timer"]


@case("last-primary-restarted-alone", "veto 700", old.crashed_alone)
def _(d: Evidence) -> None:
    """n2 may have been promoted meanwhile, and be off with the commits that it has acknowledged."""


@case("last-primary-and-servers-that-do-not-start", "permit", old.all_crashed)
def _(d: Evidence) -> None:
    """No journal has a later grant."""


@case("last-primary-and-two-of-three-nodes", "permit", old.all_crashed)
def _(d: Evidence) -> None:
    """A later grant would be in the journal of n1 or n2, however Corosync counts the votes."""
    uninterrupted(d)
    old.away(d)
    for view in ("before", "after"):
        d[view]["by_majority"] = "no"


@case("last-primary-and-one-of-three-nodes", "veto 710", old.all_crashed)
def _(d: Evidence) -> None:
    """The votes were lowered by hand, and the other two nodes may have continued without n1."""
    uninterrupted(d)
    old.away(d)
    old.away(d, 1)


@case("asynchronous-never-sealed", "permit", asynchronous)
def _(d: Evidence) -> None:
    """The majority does not depend on k."""


@case("asynchronous-after-a-void-grant", "permit", asynchronous)
def _(d: Evidence) -> None:
    """A promotion that came to nothing made no successor."""
    d["grants"].append(old.void(2, follows=1))


@case("asynchronous-sealed", "permit", asynchronous)
def _(d: Evidence) -> None:
    """n3 could have taken over from the seal only with n1 or n2."""
    d["seal"] = old.sealed()["seal"]


@case("asynchronous-sealed-all-present", "permit", old.same_holder)
def _(d: Evidence) -> None:
    """Each holder journals its grant."""
    d["witnesses"]["sealed_epoch"] = 1


@case("pair-with-a-reinstalled-node", "veto 700", old.pair)
def _(d: Evidence) -> None:
    """n2 may have gone on alone."""
    reinstalled(d)


@case("before-the-first-join", "permit", old.pair)
def _(d: Evidence) -> None:
    """n2 never had the data."""
    reinstalled(d)
    del d["admissions"][1:]


@case("before-the-first-join-with-a-replaced-cib", "veto 700", old.pair)
def _(d: Evidence) -> None:
    """n2 may have begun a history, and then removed its records with `vouch leave`."""
    reinstalled(d)
    del d["admissions"][1:]
    d["witnesses"]["doubted"] = 100


@case("successor-never-admitted", "permit", old.sealed)
def _(d: Evidence) -> None:
    """n1 has confirmed the grant, and does not take itself for the only node with the data."""
    uninterrupted(d, 1)
    del d["admissions"][1:]


def rows_unread(d: Evidence) -> None:
    d.update(rows={"condition": "absent"}, contracts=[], admissions=[])


@case("successor-with-unread-rows", "permit", old.sealed)
def _(d: Evidence) -> None:
    """The seal and the journals need no rows."""
    uninterrupted(d, 1)
    rows_unread(d)


@case("holder-with-unread-rows", "permit", old.same_holder)
def _(d: Evidence) -> None:
    """n1 succeeds no other node."""
    rows_unread(d)


@case("beside-an-unclean-node", "veto 710", old.fenced)
def _(d: Evidence) -> None:
    """n3 answers, but the grant would not reach its CIB."""
    uninterrupted(d, 1, 2)
    d["nodes"][2]["unclean"] = "yes"


@case("beside-a-voter", "permit", old.sealed)
def _(d: Evidence) -> None:
    """n1 and n2 are a majority."""
    uninterrupted(d, 1)
    only_votes(d, 2)
    d["offer"]["contract"] = old.contract(0, ())


@case("lowering-beside-a-voter", "permit", old.sealed)
def _(d: Evidence) -> None:
    """Each majority has n1 or n2 in it."""
    uninterrupted(d, 0, 1)
    only_votes(d, 2)
    old.set_k(d, 1)
    d["offer"]["contract"] = old.contract(0, ())


@case("lowering-between-voters", "veto 700", old.sealed)
def _(d: Evidence) -> None:
    """n1 and n3 may have a grant that n2 has missed."""
    uninterrupted(d, 1)
    only_votes(d, 0)
    only_votes(d, 2)
    for view in ("before", "after"):
        d[view].update(by_majority="yes", voters=3)
    old.set_k(d, 1)
    d["offer"]["contract"] = old.contract(0, ())


@case("alone-beside-a-fenced-voter", "veto 700", old.sealed)
def _(d: Evidence) -> None:
    """Corosync has yet to notice that n1 and n3 are off. They would use the same epoch later."""
    uninterrupted(d, 1)
    for node in 0, 2:
        only_votes(d, node)
        d["nodes"][node]["online"] = "no"


@case("alone-between-voters", "veto 700", old.sealed)
def _(d: Evidence) -> None:
    """n1 and n3 would give the same number out again."""
    uninterrupted(d, 1)
    only_votes(d, 0)
    only_votes(d, 2)


def two_of_five() -> Evidence:
    d: Evidence = old.sealed()
    for number in 4, 5:
        d["nodes"].append(old.node("n%d" % number, number))
        for view in ("before", "after"):
            d[view]["members"].append(number)
    for node in 0, 3, 4:
        only_votes(d, node)
    return d


@case("minority-that-can-commit", "veto 700", two_of_five)
def _(d: Evidence) -> None:
    """The three voters could go on without n2 and n3."""
    uninterrupted(d, 1)


@case("alone-beside-a-revoked-voter", "veto 700", old.fenced)
def _(d: Evidence) -> None:
    """n2 is the whole synchronous set, but no majority."""
    uninterrupted(d, 1)
    only_votes(d, 2)
    for record in d["grants"] + d["contracts"]:
        record["contract"] = old.contract(1, ("n2",))


def unknown_epoch(d: Evidence) -> None:
    """Epochs 2 and 3 both began timeline 2 at the same point. n2 may have the commits of either."""
    uninterrupted(d, 0, 1)
    for node in d["nodes"]:
        node["probe"].update(timeline=2, history=[{"timeline": 1, "end_lsn": old.LSN_OLD}])
    d["nodes"][0]["probe"].update(epoch=2, epoch_timeline=2)
    d["own"]["mark_timeline"] = 2
    d["grants"] = [old.grant(2, k=2), old.grant(2, source="log", k=2),
                   old.grant(3, "n3", outcome="open", k=2, members=("n1", "n2"), inc="i3")]
    d["contracts"] = [dict(d["contracts"][0], epoch=2, contract=old.contract(2))]
    d["offer"]["contract"] = old.contract(2)
    old.away(d)
    del d["nodes"][2]["probe"]
    d["assertions"] = [{"node": "n3", "epoch": 3, "operator_name": "root", "reason": "it is off"}]


case("standby-of-an-unknown-epoch", "veto 715", old.same_holder)(unknown_epoch)


@case("recloned-holder-of-an-unknown-epoch", "veto 715", old.same_holder)
def _(d: Evidence) -> None:
    """n1 itself held epoch 3, with a data directory that it no longer has."""
    unknown_epoch(d)
    d["grants"][2] = old.grant(3, "n1", outcome="open", k=2, inc="former")


def stopped(d: Evidence, incarnation: str, epoch: int) -> None:
    reinstalled(d)
    d["nodes"][1]["operations"].update(last="stop", last_result="ok")
    d["nodes"][1]["stopped"] = {"condition": "present", "order": 8, "incarnation": incarnation, "epoch": epoch, "timeline": 1,
                                "end_lsn": old.LSN_OLD}


@case("beside-a-stopped-standby", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """The recorded end of its WAL does not replace its journal."""
    stopped(d, "i2", 1)


def all_returned() -> Evidence:
    """All members are back, but only n1 has the data directory that was admitted."""
    d: Evidence = old.same_holder()
    old.set_k(d, 1)
    d["offer"]["contract"] = old.contract(1)
    d["nodes"][1]["probe"]["incarnation"] = "new"
    d["nodes"][2]["probe"]["incarnation"] = "other"
    return d


@case("all-have-their-journals", "permit", all_returned)
def _(d: Evidence) -> None:
    """n3 has the WAL that was recorded of it."""
    old.note(d, lsn=old.LSN_OLD)


@case("beside-a-rolled-back-journal", "permit", all_returned)
def _(d: Evidence) -> None:
    """The rollback may have removed a grant of n3, but n1 or n2 would have it too."""
    old.note(d, lsn=old.LSN_AHEAD)


@case("beside-a-journal-from-before-a-reclone", "permit", all_returned)
def _(d: Evidence) -> None:
    """n3 was rolled back to the incarnation before the recorded one."""
    old.note(d, lsn=old.LSN_AHEAD)
    d["nodes"][2]["noted"].update(incarnation="later", before=d["nodes"][2]["probe"]["incarnation"])


@case("beside-a-damaged-record", "permit", all_returned)
def _(d: Evidence) -> None:
    """The record may have shown that n3 was rolled back."""
    d["nodes"][2]["noted"] = {"condition": "malformed"}


@case("damaged-record-of-an-offline-member", "permit", synchronous)
def _(d: Evidence) -> None:
    """No content of that record could veto."""
    d["nodes"][2]["noted"] = {"condition": "malformed"}


@case("beside-a-manually-started-standby", "permit", all_returned)
def _(d: Evidence) -> None:
    """A server without an incarnation shows no rollback."""
    old.note(d, lsn=old.LSN_OLD)
    del d["nodes"][2]["probe"]["incarnation"]


def declare_down(d: Evidence, *names: str) -> None:
    d["assertions"] = [{"node": name, "epoch": 1, "operator_name": "root", "reason": "it is off"} for name in names]


@case("asynchronous-primary-alone", "veto 710", asynchronous)
def _(d: Evidence) -> None:
    """n1 can have no successor, but n2 and n3 could later start without its next grant."""
    left_alone(d, by_majority="no", voters=3)


@case("asynchronous-primary-alone-by-one-assertion", "veto 710", asynchronous)
def _(d: Evidence) -> None:
    """The operator answers for n2, but n3 may start at any time."""
    left_alone(d, by_majority="no", voters=3)
    declare_down(d, "n2")


@case("asynchronous-primary-alone-by-an-assertion", "permit", asynchronous)
def _(d: Evidence) -> None:
    """The operator answers for both other members."""
    left_alone(d, by_majority="no", voters=3)
    declare_down(d, "n2", "n3")


@case("synchronous-primary-alone-by-an-assertion", "veto 700", synchronous)
def _(d: Evidence) -> None:
    """An assertion does not show that n2 and n3 have not continued after a false fencing."""
    left_alone(d, by_majority="no", voters=3)
    declare_down(d, "n2", "n3")


@case("earlier-release-offline", "permit", synchronous)
def _(d: Evidence) -> None:
    """n3 needed no majority, but n1 or n2 would have acknowledged its commits."""
    d["witnesses"]["nodes"][2] = {"earlier_release": "yes"}


@case("earlier-release-offline-and-asynchronous", "veto 700", asynchronous)
def _(d: Evidence) -> None:
    """n3 may have taken over from a seal without a majority, and acknowledged commits alone."""
    d["witnesses"]["nodes"][2] = {"earlier_release": "yes"}


@case("earlier-release-offline-beside-an-uninterrupted-primary", "permit", asynchronous)
def _(d: Evidence) -> None:
    """n3 would have needed the receipt of n1."""
    uninterrupted(d)
    d["witnesses"]["nodes"][2] = {"earlier_release": "yes"}


def half_offline() -> Evidence:
    """n3 and n4 are off."""
    d = synchronous()
    d["nodes"].append(old.node("n4", 4, online="no"))
    return d


@case("earlier-releases-offline-beside-an-uninterrupted-primary", "veto 710", half_offline)
def _(d: Evidence) -> None:
    """Rule 700 holds, because n3 and n4 would have needed the receipt of n1."""
    uninterrupted(d, 0, 1)
    d["witnesses"]["nodes"][2:] = [{"earlier_release": "yes"}, {"earlier_release": "yes"}]


@case("earlier-releases-offline-after-a-fencing", "veto 700", old.fenced)
def _(d: Evidence) -> None:
    """n1 and n4 may have continued as a minority."""
    d["nodes"].append(old.node("n4", 4, online="no"))
    uninterrupted(d, 1, 2)
    d["witnesses"]["nodes"][0] = {"earlier_release": "yes"}
    d["witnesses"]["nodes"].append({"earlier_release": "yes"})


@case("all-members-beside-a-stopped-member-that-missed-a-push", "permit", old.all_crashed)
def _(d: Evidence) -> None:
    """n2 does not testify, because it has not seen the replaced CIB. But it has lost no storage."""
    d["witnesses"]["doubted"] = 1
    d["witnesses"]["nodes"][1]["generation"] = 0


@case("all-members-beside-a-former-member", "permit", old.same_holder)
def _(d: Evidence) -> None:
    """n4 is no longer a member, and need not testify."""
    d["nodes"].append(old.node("n4", 4, online="no"))


def with_fourth() -> Evidence:
    """n1 was fenced. n4 is online, and has no records."""
    d: Evidence = old.fenced()
    d["nodes"].append(old.node("n4", 4))
    d["nodes"][3]["operations"] = dict(d["nodes"][1]["operations"], last="stop")
    for view in ("before", "after"):
        d[view]["members"].append(4)
    return d


@case("failover-before-a-new-member-has-joined", "permit", with_fourth)
def _(d: Evidence) -> None:
    """The last grant does not list n4, and n2 and n3 are a majority of the others."""
    uninterrupted(d, 1, 2)
    d["witnesses"]["nodes"][3] = {"removed": "yes"}


@case("failover-by-half-of-the-members", "veto 710", with_fourth)
def _(d: Evidence) -> None:
    """n2 and n3 would know any later grant, but n4 was reinstalled."""
    uninterrupted(d, 1, 2)
    d["witnesses"]["nodes"][3] = {"journal": "no"}


@case("failover-by-half-of-the-members-and-an-assertion", "permit", with_fourth)
def _(d: Evidence) -> None:
    uninterrupted(d, 1, 2)
    d["witnesses"]["nodes"][3] = {"journal": "no"}
    declare_down(d, "n1")


@case("half-of-the-members-after-a-restart", "veto 700", with_fourth)
def _(d: Evidence) -> None:
    """n1 and n4 may have continued while n2 and n3 were declared down."""
    d["witnesses"]["nodes"][3] = {"journal": "no", "uninterrupted": "no"}
    declare_down(d, "n1")


def both_reinstalled(d: Evidence) -> None:
    for node in 1, 2:
        del d["nodes"][node]["probe"]
        d["nodes"][node]["operations"].update(last="monitor", last_result="not-running")
        d["witnesses"]["nodes"][node]["journal"] = "no"
    for view in ("before", "after"):
        d[view].update(by_majority="yes", voters=3)


@case("more-than-k-reinstalled", "veto 700", all_returned)
def _(d: Evidence) -> None:
    """n2 and n3 may have had every copy of a later commit."""
    both_reinstalled(d)


@case("three-before-the-first-join", "permit", all_returned)
def _(d: Evidence) -> None:
    """n2 and n3 never had the data."""
    both_reinstalled(d)
    del d["admissions"][1:]
