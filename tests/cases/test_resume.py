# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of rules 850 and 855: a node that was reported as fenced resumes (P6-S1)."""
from cases import LSN, LSN_AHEAD, case, fenced, grant, note, same_holder, sealed, set_k
from witnesses import claimed, uninterrupted

CONNECTED = {"supported": "yes"}
DISCONNECTED = {"supported": "yes", "epoch": 1}
GUARDED = {"supported": "no"}


def resume(name, expect, base=fenced, n2=DISCONNECTED, n3=DISCONNECTED, **facts):
    def change(d):
        uninterrupted(claimed(d), 1, 2)
        d["resume"] = {"order": 4, "nodes": [{}, n2, n3], **facts}

    case("resume-" + name, expect, base)(change)


def stopped():
    d = fenced()
    n3 = d["nodes"][2]
    del n3["probe"]
    n3["operations"]["last"] = "stop"
    n3["stopped"] = {"condition": "present", "order": 8, "incarnation": "i3", "epoch": 1, "timeline": 1, "end_lsn": LSN}
    return d


def two_acknowledge():
    d = fenced()
    set_k(d, 2)
    return d


def one_is_silent():
    d = two_acknowledge()
    del d["nodes"][2]["probe"]
    return d


def asserted():
    return dict(fenced(), assertions=[{"node": "n1", "epoch": 1, "operator_name": "root", "reason": "unplugged"}])


def primary_stopped():
    d = fenced()
    d["nodes"][0].update(online="yes", operations=stopped()["nodes"][2]["operations"])
    d["before"]["members"] = d["after"]["members"] = [1, 2, 3]
    return d


def sealed_and_off(**seal):
    d = sealed()
    d["seal"].update(seal)
    return dict(fenced(), seal=d["seal"])


def after_a_void_grant():
    d = fenced()
    d["grants"] += [dict(grant(2, holder="n2", inc="i2", members=("n1", "n3"), source=source), outcome=outcome)
                    for source, outcome in (("cluster", "open"), ("journal", "void"))]
    return d


resume("all-disconnected", "permit")
resume("candidate-connected", "veto 850", n2=CONNECTED)
resume("standby-connected", "veto 850", n3=CONNECTED)
resume("standby-without-a-report", "veto 850", n3={})
resume("report-of-another-epoch", "veto 850", n3=dict(DISCONNECTED, epoch=2))
resume("position-before-the-report", "veto 850", order=7)
resume("standby-of-an-earlier-release", "permit", n3=GUARDED)
resume("connected-beside-an-earlier-release", "veto 850", n2=CONNECTED, n3=GUARDED)
resume("one-of-two-is-enough", "permit", two_acknowledge, n3=CONNECTED)
resume("report-without-a-position", "veto 850", one_is_silent, n2=CONNECTED)
resume("standby-stopped", "permit", stopped, n3=CONNECTED)
resume("primary-asserted-down", "permit", asserted, n3=CONNECTED)
resume("primary-stopped", "permit", primary_stopped, n3=CONNECTED)
resume("primary-sealed", "permit", sealed_and_off, n3=CONNECTED)
resume("seal-broken", "veto 850", lambda: sealed_and_off(unbroken="no"), n3=CONNECTED)
resume("seal-of-another-epoch", "veto 850", lambda: sealed_and_off(epoch=0), n3=CONNECTED)
resume("connected-after-a-void-grant", "veto 850", after_a_void_grant, n3=CONNECTED)
resume("suspended-standby", "veto 855", suspended="yes")


def returns_alone(k: int, has_crashed: bool = True) -> dict:
    d = same_holder()
    d["own"]["ended_epoch"] = d["grants"][-1]["epoch"] if has_crashed else 0
    set_k(d, k)
    d["nodes"][2]["online"] = "no"
    return d


resume("suspended-primary-returns", "permit", lambda: returns_alone(0), suspended="yes")
resume("suspended-during-a-switchover", "veto 855", lambda: returns_alone(0, has_crashed=False), suspended="yes")


@case("resume-suspended-during-the-lowering", "veto 855", lambda: returns_alone(1))
def _(d):
    uninterrupted(claimed(d), 0, 1, 2)
    d["resume"] = {"order": 4, "nodes": [{}, DISCONNECTED, DISCONNECTED], "suspended": "yes"}


@case("resume-suspended-beside-a-silent-journal", "veto 855", same_holder)
def _(d):
    set_k(d, 1)
    uninterrupted(claimed(d), 0, 1, 2)
    d["witnesses"]["nodes"][2].pop("journal", None)
    d["resume"] = {"suspended": "yes"}


def with_record(**more) -> dict:
    d = same_holder()
    set_k(d, 1)
    note(d, **more)
    return d


def with_damaged_record() -> dict:
    d = with_record()
    d["nodes"][2]["noted"] = {"condition": "malformed"}
    return d


def before_a_reclone() -> dict:
    d = with_record()
    d["nodes"][2]["noted"].update(incarnation="later", before=d["nodes"][2]["probe"]["incarnation"])
    return d


def crashed_under_another_grant() -> dict:
    d = sealed()
    set_k(d, 0)
    d["own"]["ended_epoch"] = 1
    d["nodes"][2]["online"] = "no"
    return d


resume("suspended-beside-its-recorded-peer", "permit", with_record, suspended="yes")
resume("suspended-beside-a-recloned-peer", "permit", lambda: with_record(incarnation="earlier"), suspended="yes")
resume("suspended-beside-a-rolled-back-peer", "veto 855", lambda: with_record(lsn=LSN_AHEAD), suspended="yes")
resume("suspended-beside-an-unreadable-record", "veto 855", with_damaged_record, suspended="yes")
resume("suspended-beside-a-peer-from-before-a-reclone", "veto 855", before_a_reclone, suspended="yes")
resume("suspended-with-the-crash-of-a-reused-epoch", "veto 855", crashed_under_another_grant, suspended="yes")
