# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases of a promotion that was interrupted before its epoch row."""
from typing import Any, Callable

from witnesses import Change, Evidence, claimed, old, uninterrupted

FORK = [{"timeline": 1, "end_lsn": old.LSN}]


def candidate_lost() -> Evidence:
    """n1 held epoch 1, and is a standby. n3 was granted epoch 2, and was fenced. n2 is the candidate."""
    d = claimed(old.fenced())
    d["nodes"][0] = old.node("n1", 1, probe=old.probe(5, inc="i1"))
    d["nodes"][2] = old.node("n3", 3, online="no")
    d["before"]["members"] = d["after"]["members"] = [1, 2]
    d["grants"].append(old.grant(2, "n3", outcome="open", members=("n1", "n2"), inc="i3"))
    d["fencing"].update(snapshot_epoch=2, snapshot_holder="n3")
    d["fencing"]["entries"][0]["node"] = "n3"
    uninterrupted(d, 0, 1)
    return d


def move(d: Evidence, node: int, lsn: str, **more: Any) -> None:
    d["nodes"][node]["probe"].update(received_lsn=lsn, replayed_lsn=lsn, **more)


def followed() -> Evidence:
    """n2 has received WAL of the timeline of n3."""
    d = candidate_lost()
    move(d, 1, old.LSN_AHEAD, timeline=2, history=FORK)
    return d


def missed_epoch() -> Evidence:
    """n2 has missed epoch 2 of n1, and has then begun timeline 3 under its own grant."""
    d = claimed(old.joined(old.fenced()))
    d["grants"] += [old.grant(2), old.grant(3, "n2", members=("n1", "n3"), inc="i2")]
    move(d, 0, old.LSN_AHEAD, timeline=2, history=FORK, epoch=2, epoch_timeline=2)
    move(d, 1, old.LSN_AHEAD, timeline=3, history=FORK)
    return d


def lost_twice() -> Evidence:
    """n1 was fenced during its own next promotion, and the snapshot is of that promotion."""
    d = claimed(old.fenced())
    d["grants"].append(old.grant(2, outcome="open"))
    d["fencing"]["snapshot_epoch"] = 2
    return d


def case(name: str, expect: str, base: Callable[[], Evidence] = candidate_lost) -> Callable[[Change], None]:
    def keep(change: Change) -> None:
        old.case("interrupted-" + name, expect, base)(change)
    return keep


@case("beside-the-former-primary", "permit")
def _(d: Evidence) -> None:
    """Each commit of epoch 1 is on n1, and each commit of epoch 2 would be on n1 or n2."""


@case("behind-the-former-primary", "veto 540")
def _(d: Evidence) -> None:
    """n3 may have acknowledged the rest."""
    move(d, 0, old.LSN_AHEAD)


@case("ahead-of-the-former-primary", "veto 540")
def _(d: Evidence) -> None:
    """n1 has lost WAL that it had sent."""
    move(d, 0, old.LSN_OLD)


@case("beside-a-recloned-primary", "veto 540")
def _(d: Evidence) -> None:
    """The new data directory of n1 does not show what the old one wrote."""
    d["nodes"][0]["probe"]["incarnation"] = d["admissions"][0]["incarnation"] = "x1"


@case("with-an-asynchronous-grant", "veto 560")
def _(d: Evidence) -> None:
    """n3 may have acknowledged commits alone."""
    d["grants"][-1]["contract"] = old.contract(0, ("n1", "n2"))


def holder_stopped(d: Evidence, lsn: str) -> None:
    del d["nodes"][0]["probe"]
    d["nodes"][0]["operations"]["last"] = "stop"
    d["nodes"][0]["stopped"] = {"condition": "present", "order": 8, "incarnation": "i1", "epoch": 1, "timeline": 1, "end_lsn": lsn}


@case("beside-a-stopped-holder", "permit")
def _(d: Evidence) -> None:
    """The agent of n1 has recorded where its WAL ends."""
    holder_stopped(d, old.LSN)


@case("beside-a-stopped-holder-with-less-wal", "veto 540")
def _(d: Evidence) -> None:
    """n1 has less of its own WAL than n2, so it was rolled back."""
    holder_stopped(d, old.LSN_OLD)


def sealed(d: Evidence) -> None:
    for item in (*d["grants"][:3], d["contracts"][0]):
        item["contract"] = old.contract(0)
    d.update({name: old.sealed()[name] for name in ("seal", "tail")})


@case("after-a-seal", "permit")
def _(d: Evidence) -> None:
    """The seal covers the asynchronous epoch 1, and epoch 2 was synchronous."""
    sealed(d)


@case("after-the-seal-of-a-restarted-node", "veto 540")
def _(d: Evidence) -> None:
    """n1 was verified only in epoch 2, so it may have been reverted before it sealed."""
    sealed(d)
    d["witnesses"]["nodes"][0].update(uninterrupted="yes", primary_epoch=2, primary_lsn=old.LSN_AHEAD)


@case("after-a-broken-seal", "veto 540")
def _(d: Evidence) -> None:
    """No failover follows an asynchronous epoch."""
    sealed(d)
    d["seal"]["unbroken"] = "no"


@case("after-a-seal-and-followed", "permit", followed)
def _(d: Evidence) -> None:
    """The timeline of n3 began right after the sealed record, which n2 has."""
    sealed(d)


@case("after-a-sealed-manual-start", "permit", followed)
def _(d: Evidence) -> None:
    """n1 ran without its contract, and then sealed its WAL."""
    sealed(d)
    d["grants"][0]["outcome"] = "disowned"


@case("after-an-unsealed-manual-start", "veto 565", followed)
def _(d: Evidence) -> None:
    """Only a seal shows where the commits of a manual primary end."""
    d["grants"][0]["outcome"] = "disowned"


@case("after-a-seal-and-started-manually", "veto 565", followed)
def _(d: Evidence) -> None:
    """The seal of epoch 1 does not cover what n3 has acknowledged without its contract."""
    sealed(d)
    d["grants"][-1]["outcome"] = "disowned"


@case("after-another-record-and-followed", "veto 540", followed)
def _(d: Evidence) -> None:
    """n2 has other WAL at the seal's position."""
    sealed(d)
    d["tail"]["record_crc"] += 1


@case("beyond-a-seal-and-followed", "veto 540", followed)
def _(d: Evidence) -> None:
    """The sealed timeline went on, so n1 has written after its seal."""
    sealed(d)
    d["nodes"][1]["probe"]["history"] = [{"timeline": 1, "end_lsn": old.LSN_AHEAD}]


@case("after-a-seal-of-another-timeline-and-followed", "veto 540", followed)
def _(d: Evidence) -> None:
    """The new timeline has not begun on the sealed one."""
    sealed(d)
    d["seal"]["timeline"] = d["tail"]["timeline"] = 5


@case("and-followed", "permit", followed)
def _(d: Evidence) -> None:
    """n2 has all WAL of n1."""


@case("and-followed-past-other-wal", "veto 420", followed)
def _(d: Evidence) -> None:
    """A manual promotion of n2 looks the same, and n3 may have acknowledged the rest of the WAL of n1."""
    move(d, 0, old.LSN_AHEAD)


@case("and-followed-by-two-timelines", "veto 420", followed)
def _(d: Evidence) -> None:
    """One grant explains only one timeline."""
    move(d, 1, old.LSN_AHEAD, timeline=3, history=FORK + [{"timeline": 2, "end_lsn": old.LSN}])


@case("after-a-missed-epoch", "permit", missed_epoch)
def _(d: Evidence) -> None:
    """The permit of epoch 3 has shown that epoch 2 acknowledged nothing."""


@case("after-a-missed-epoch-and-open", "veto 550", missed_epoch)
def _(d: Evidence) -> None:
    """No record shows that the promotion of n2 took place."""
    d["grants"][-1]["outcome"] = "open"


@case("with-the-later-snapshot", "permit", lost_twice)
def _(d: Evidence) -> None:
    """One fencing excludes n1 for both epochs."""


@case("with-the-snapshot-of-a-void-grant", "veto 360", lost_twice)
def _(d: Evidence) -> None:
    """The former primary may continue after a void grant."""
    d["grants"][-1]["outcome"] = "void"
    d["grants"].append(dict(d["grants"][-1], source="journal"))
