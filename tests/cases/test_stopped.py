# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases: a member that its own agent shut down cleanly is worth an answer, as long as the candidate has all of
its WAL (P6-S1)."""
from cases import LSN, LSN_AHEAD, LSN_OLD, case, contract, fenced, grant


def stopped():
    """Three nodes, ANY 1; n3 is down for maintenance, and then the primary n1 loses power."""
    d = fenced()
    n3 = d["nodes"][2]
    del n3["probe"]
    n3["operations"]["last"] = "stop"
    n3["stopped"] = {"condition": "present", "order": 8, "incarnation": "i3",
                     "epoch": 1, "timeline": 1, "end_lsn": LSN}
    return d


def former_primary():
    """n3 was the primary; its node was put in standby mode, n1 was promoted, and then n1 loses power."""
    d = stopped()
    d["nodes"][1]["probe"].update(epoch=2, timeline=2, epoch_timeline=2, history=[{"timeline": 1, "end_lsn": LSN_OLD}])
    d["own"]["mark_timeline"], d["own"]["mark_lsn"] = 2, LSN
    d["nodes"][2]["stopped"]["end_lsn"] = LSN_OLD
    before = [grant(holder="n3", inc="i3", source=source, members=("n1", "n2")) for source in ("cluster", "log")]
    d["grants"] = before + [grant(epoch=2), grant(epoch=2, source="log")]
    d["contracts"] = [dict(d["contracts"][0], epoch=2, contract=contract())]
    d["fencing"]["snapshot_epoch"] = 2
    return d


def of(d):
    return d["nodes"][2]["stopped"]


@case("stopped-in-order", "permit", stopped)
def _(d):
    """Its WAL ended where the candidate's does."""


@case("stopped-in-order-earlier", "permit", stopped)
def _(d):
    of(d)["end_lsn"] = LSN_OLD


@case("stopped-and-found-stopped", "permit", stopped)
def _(d):
    """Its machine was rebooted since, and Pacemaker has probed it."""
    d["nodes"][2]["operations"].update(last="monitor", last_result="not-running")


@case("stopped-and-noted", "permit", stopped)
def _(d):
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i3", "timeline": 1, "lsn": LSN}


@case("stopped-and-noted-in-another-life", "permit", stopped)
def _(d):
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i0", "timeline": 1, "lsn": LSN}


@case("stopped-and-set-back-past-a-copy", "veto 540", stopped)
def _(d):
    """n3 was re-cloned, and went on; its agent stopped the previous incarnation."""
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i0", "timeline": 1, "lsn": LSN_AHEAD}


@case("stopped-with-more", "veto 540", stopped)
def _(d):
    """It may have acknowledged alone what the candidate lacks."""
    of(d)["end_lsn"] = LSN_AHEAD


@case("stopped-and-nobody-says-where", "veto 540", stopped)
def _(d):
    del d["nodes"][2]["stopped"]


@case("stopped-and-unreadable", "veto 540", stopped)
def _(d):
    of(d)["condition"] = "malformed"


@case("stopped-without-an-end", "veto 540", stopped)
def _(d):
    del of(d)["end_lsn"]


@case("stopped-told-before-exclusion", "veto 540", stopped)
def _(d):
    """It may have been started, and have acknowledged, before the old holder was cut off."""
    of(d)["order"] = 2


@case("stopped-told-after-the-view", "veto 540", stopped)
def _(d):
    of(d)["order"] = 9


@case("stopped-of-a-life-never-admitted", "veto 540", stopped)
def _(d):
    """Amnesia: its directory is a new one."""
    of(d)["incarnation"] = "i4"


@case("stopped-and-set-back", "veto 540", stopped)
def _(d):
    """The members saw more WAL of the same incarnation than its machine has now."""
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i3", "timeline": 1, "lsn": LSN_AHEAD}


@case("stopped-and-notes-unreadable", "veto 540", stopped)
def _(d):
    d["nodes"][2]["noted"] = {"condition": "malformed"}


@case("stopped-and-noted-on-another-timeline", "veto 540", stopped)
def _(d):
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i3", "timeline": 2, "lsn": LSN_OLD}


@case("stopped-in-another-epoch", "veto 540", stopped)
def _(d):
    """Two timelines may have one number; the row of an epoch is written once."""
    of(d)["epoch"] = 2


@case("stopped-before-the-epoch", "permit", former_primary)
def _(d):
    """It acknowledged nothing of the epoch, and n1 had all that was acknowledged before."""


@case("stopped-before-the-epoch-with-more", "permit", former_primary)
def _(d):
    """What n1 lacked when it was promoted had not been acknowledged."""
    of(d)["end_lsn"] = LSN_AHEAD


@case("stopped-before-the-epoch-and-noted-as-a-standby", "permit", former_primary)
def _(d):
    """The others saw it as a standby last, before it was promoted."""
    for number in (d["nodes"][1]["probe"], d["own"]):
        number.update({key: 3 for key in number if key in ("timeline", "epoch_timeline", "mark_timeline")})
    d["nodes"][1]["probe"]["history"].insert(0, {"timeline": 1, "end_lsn": "0/3000000"})
    d["nodes"][1]["probe"]["history"][1]["timeline"] = 2
    of(d)["timeline"] = 2
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i3", "timeline": 1, "lsn": LSN_AHEAD}


@case("stopped-before-the-epoch-and-noted-in-it", "veto 540", former_primary)
def _(d):
    """Its machine was set back: it had part of this epoch, and may have acknowledged it."""
    d["nodes"][2]["noted"] = {"condition": "present", "incarnation": "i3", "timeline": 2, "lsn": LSN}


@case("stopped-before-the-epoch-on-its-timeline", "veto 540", former_primary)
def _(d):
    """Where the timeline is the same, the WAL may go on into the epoch."""
    of(d)["timeline"] = 2


@case("stopped-after-the-epoch-on-an-older-timeline", "veto 540", former_primary)
def _(d):
    """Another branch: what was acknowledged there is unknown."""
    of(d)["epoch"] = 3


@case("stopped-before-the-epoch-and-of-no-epoch", "veto 540", former_primary)
def _(d):
    del of(d)["epoch"]


@case("stopped-before-the-epoch-and-on-no-timeline", "veto 540", former_primary)
def _(d):
    del of(d)["timeline"]


@case("stopped-on-another-timeline", "veto 540", stopped)
def _(d):
    of(d)["timeline"] = 2


@case("stopped-and-started-since", "veto 540", stopped)
def _(d):
    d["nodes"][2]["operations"]["last"] = "start"


@case("stopped-and-being-started", "veto 370", stopped)
def _(d):
    d["nodes"][2]["operations"]["in_flight"] = "yes"


@case("stopped-and-gone", "veto 540", stopped)
def _(d):
    """Nobody speaks for a machine that has left: it may run elsewhere."""
    d["nodes"][2]["online"] = "no"
    for view in ("before", "after"):
        d[view]["members"] = [2]


@case("stopped-and-gone-meanwhile", "veto 210", stopped)
def _(d):
    d["after"]["members"] = [2]


@case("stopped-without-a-cluster-manager", "veto 370", stopped)
def _(d):
    """There is no cluster that could speak for it."""
    d["manager"] = "none"
    for key in ("before", "after", "fencing"):
        del d[key]
    d["request"]["origin"] = "hook"
    d["nodes"][0] = {"name": "n1"}
    d["assertions"] = [{"node": "n1", "epoch": 1, "operator_name": "alice", "reason": "pulled the plug"}]


@case("stopped-two-of-two", "veto 540", stopped)
def _(d):
    """ANY 1 of three: the third member is silent without having been stopped."""
    d["nodes"].append({"name": "n4", "cluster_id": 4, "node_class": "member", "online": "no", "unclean": "no",
                       "ever_seen": "yes"})
    for one in d["grants"]:
        one["contract"]["members"] = ["n2", "n3", "n4"]
    d["contracts"][0]["contract"]["members"] = ["n2", "n3", "n4"]


@case("stopped-candidate", "veto 400", stopped)
def _(d):
    """It cannot speak for itself in this way, though the rest of its former answer stands here."""
    n2 = d["nodes"][1]
    del n2["probe"]["condition"]
    n2["operations"]["last"] = "stop"
    n2["stopped"] = dict(of(d), incarnation="i2")
    d["grants"] = [grant(), grant(source="log"), grant(epoch=2), grant(epoch=2, source="journal")]
    d["fencing"]["snapshot_epoch"] = 2
