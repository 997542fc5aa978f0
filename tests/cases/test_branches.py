# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of rules 740 to 759: an accepted loss, a restore, a major upgrade and its way back."""
from cases import LSN, LSN_AHEAD, LSN_OLD, case, fenced, grant, probe, set_k

OLD, NEW = "7000000000000000001", "7000000000000000017"
SEAL = "0/4FFFF88"


def directory(incarnation, lsn=LSN, system=OLD):
    return {"system_id": system, "timeline": 1, "end_lsn": lsn, "incarnation": incarnation, "runs": "no"}


def stop(node, lsn=LSN):
    node.pop("probe", None)
    node["operations"]["last"] = "stop"
    node["stopped"] = {"condition": "present", "order": 8, "incarnation": "i" + node["name"][1], "epoch": 1, "timeline": 1,
                       "end_lsn": lsn}


def come_back(d):
    for view in ("before", "after"):
        d[view]["members"] = [1, 2, 3]
    d["nodes"][0]["online"] = "yes"
    d["nodes"][0]["operations"]["last"] = "stop"


def confirmed(kind):
    """n1 was fenced, replication was asynchronous, and the servers on n2 and n3 are stopped."""
    d = fenced()
    set_k(d, 0)
    for key in ("rows", "offer", "contracts", "admissions"):
        del d[key]
    d["grants"] = [one for one in d["grants"] if one["source"] != "log"]
    stop(d["nodes"][1])
    stop(d["nodes"][2])
    d["request"]["origin"] = "operator"
    d["claim"] = {"kind": kind}
    d["branch"] = {"directory": directory("i2"), "old_timeline": 1, "nodes": [{}, {}, {"was_online": "yes"}],
                   "confirmation": {"kind": kind, "operator_name": "alice", "epoch": 1, "directory": directory("i2")}}
    return d


def loss():
    return confirmed("accepted-loss")


def restore():
    d = confirmed("restore")
    for holder in (d["branch"], d["branch"]["confirmation"]):
        holder["directory"] = directory("i9", LSN_OLD)
    return d


def upgrade_record():
    return {"epoch": 1, "old_system_id": OLD, "new_system_id": NEW, "converted_lsn": LSN_AHEAD, "sealed_timeline": 1,
            "sealed_lsn": SEAL, "sealed_crc": 77}


def upgrade():
    """All servers are stopped, and the data directory of the last primary, n1, is converted."""
    d = confirmed("upgrade")
    come_back(d)
    d["fencing"]["entries"] = []
    d["request"]["candidate"] = "n1"
    d["witnesses"] = {"condition": "present", "nodes": [{"journal": "yes"} for _ in d["nodes"]]}
    d["branch"] = {"directory": directory("i17", "0/9000000", NEW), "old_timeline": 1, "source": directory("i1", LSN_AHEAD),
                   "upgrade": upgrade_record()}
    return d


def back():
    """The upgraded node n1 is lost. The old directories of n2 and n3 end in its seal."""
    d = confirmed("upgrade-back")
    d["branch"].update(upgrade=upgrade_record(), sealed_record={"condition": "present", "record_lsn": SEAL, "record_crc": 77})
    d["branch"]["nodes"][0]["was_upgraded"] = "yes"
    d["branch"]["nodes"][2].update(keeps="yes", kept_timeline=1, kept_lsn=LSN)
    return d


def back_behind():
    """The old directory of n2 lacks the seal, and the operator has accepted that."""
    d = back()
    del d["branch"]["sealed_record"]
    for holder in (d["branch"], d["branch"]["confirmation"]):
        holder["directory"]["end_lsn"] = LSN_OLD
    d["branch"]["confirmation"]["before_upgrade"] = "yes"
    return d


# --- an accepted loss and a restore ---

@case("loss-accepted", "permit", loss)
def _(d):
    """The confirmation stands for coverage."""


@case("loss-with-missing-files", "veto 697", loss)
def _(d):
    """The operator has accepted the loss of commits, and not that of a tablespace."""
    d["claim"]["incomplete"] = [d["request"]["candidate"]]


@case("loss-after-a-void-claim", "permit", loss)
def _(d):
    """A claim that was cut off and voided leaves the confirmation valid."""
    d["grants"].append(grant(2, "n2", outcome="void", k=0, members=("n1", "n3"), inc="i2"))


@case("loss-without-fencing", "veto 360", loss)
def _(d):
    """A confirmation never stands for exclusion."""
    d["fencing"]["entries"] = []


@case("loss-beside-an-unclean-node", "veto 710", restore)
def _(d):
    """An operator asserts that n1 is off, but Pacemaker still waits for its fencing."""
    d["nodes"][0]["unclean"] = "yes"
    d["assertions"] = [{"node": "n1", "epoch": 1, "operator_name": "alice", "reason": "pulled the plug"}]


@case("loss-on-a-damaged-standby", "veto 742", loss)
def _(d):
    d["nodes"][1]["probe"] = probe(8, inc="i2", checksums_clean="no")


@case("loss-beside-more-wal", "veto 744", loss)
def _(d):
    stop(d["nodes"][2], LSN_AHEAD)


def promoted_manually(d, fork):
    """The standbys are still running, and n2 has begun timeline 2 at that position."""
    d["nodes"][1]["probe"] = probe(8, timeline=2, lsn=LSN_AHEAD, inc="i2", history=[{"timeline": 1, "end_lsn": fork}])
    d["nodes"][2]["probe"] = probe(7, inc="i3")
    for node in d["nodes"][1:]:
        del node["stopped"]
        node["operations"]["last"] = "start"
    for holder in (d["branch"], d["branch"]["confirmation"]):
        holder["directory"].update(timeline=2, end_lsn=LSN_AHEAD)
    d["branch"]["old_timeline"] = 2


@case("loss-on-a-promoted-backup", "veto 744", loss)
def _(d):
    """n3 has WAL of the same epoch after the fork."""
    promoted_manually(d, LSN_OLD)


@case("loss-on-a-promoted-standby", "veto 750", loss)
def _(d):
    """n2 has all the WAL of n3, and only its server must still be stopped."""
    promoted_manually(d, LSN)


@case("loss-beside-a-newer-epoch", "veto 744", loss)
def _(d):
    d["nodes"][2]["stopped"].update(epoch=2, timeline=2)


@case("loss-on-a-running-server", "veto 750", loss)
def _(d):
    d["branch"]["directory"]["runs"] = "yes"


@case("loss-on-a-used-timeline", "veto 752", loss)
def _(d):
    d["nodes"][0]["noted"] = {"condition": "present", "incarnation": "i1", "timeline": 2, "lsn": LSN_AHEAD}


@case("loss-unconfirmed", "veto 756", loss)
def _(d):
    del d["branch"]["confirmation"]["operator_name"]


@case("loss-confirmed-before-a-promotion", "veto 756", loss)
def _(d):
    """The confirmation gives up epoch 1, and n3 has been the primary since."""
    d["grants"].append(grant(2, "n3", k=0, members=("n1", "n2"), inc="i3"))


@case("loss-confirmed-at-another-position", "veto 756", loss)
def _(d):
    d["branch"]["confirmation"]["directory"]["end_lsn"] = LSN_AHEAD


@case("loss-confirmed-for-another-incarnation", "veto 756", loss)
def _(d):
    d["branch"]["directory"]["incarnation"] = "i9"


@case("loss-confirmed-in-another-history", "veto 756", loss)
def _(d):
    """A second set-up has used the same epoch number."""
    d["branch"]["confirmation"]["history"] = "77"


@case("restore-with-missing-files", "veto 697", restore)
def _(d):
    """The backup was restored without a tablespace."""
    d["claim"]["incomplete"] = [d["request"]["candidate"]]


@case("restore-confirmed", "permit", restore)
def _(d):
    """n3 has more than the backup, and the operator has seen that."""


@case("restore-confirmed-as-a-loss", "veto 756", restore)
def _(d):
    d["branch"]["confirmation"]["kind"] = "accepted-loss"


@case("restore-after-the-primary-returned", "veto 756", restore)
def _(d):
    """n1 was off when the operator confirmed, and is back with every commit."""
    come_back(d)


# --- an upgrade ---

@case("upgrade-of-the-last-primary", "permit", upgrade)
def _(d):
    """No confirmation is needed, since nothing is lost."""


@case("upgrade-between-voters", "veto 710", upgrade)
def _(d):
    """n2 and n3 would not hear of the upgrade, and would later promote the old version."""
    d["witnesses"]["nodes"][0]["uninterrupted"] = "yes"
    d["fencing"]["timer"] = "no"
    for node in d["nodes"][1:]:
        del node["online"]


@case("upgrade-after-a-promotion", "veto 751", upgrade)
def _(d):
    d["grants"].append(grant(2, "n3", k=0, members=("n1", "n2"), inc="i3"))


@case("upgrade-of-another-incarnation", "veto 751", upgrade)
def _(d):
    d["branch"]["source"]["incarnation"] = "i9"


@case("upgrade-of-a-snapshot", "veto 751", upgrade)
def _(d):
    """n3 has WAL that the last primary's directory lacks."""
    stop(d["nodes"][2], "0/6000000")


@case("upgrade-with-a-damaged-record", "veto 751", upgrade)
def _(d):
    """The record may have shown that the last primary once had more WAL."""
    d["nodes"][0]["noted"] = {"condition": "malformed"}


@case("upgrade-to-another-database", "veto 752", upgrade)
def _(d):
    d["branch"]["directory"]["system_id"] = OLD


@case("upgrade-written-since-the-conversion", "veto 754", upgrade)
def _(d):
    d["branch"]["source"]["end_lsn"] = "0/6000000"


# --- the way back ---

@case("back-from-missing-files", "permit", back)
def _(d):
    """The upgraded directory is given up, so its files do not matter."""
    d["claim"]["incomplete"] = [d["request"]["candidate"]]


@case("back-with-the-seal", "permit", back)
def _(d):
    """Only commits since the upgrade are lost."""


@case("back-after-the-old-version-ran", "veto 745", back)
def _(d):
    """The record of the upgrade is outdated: a history of the old version has begun since."""
    d["grants"].append(grant(2, "n3", k=0, members=("n1", "n2"), inc="i3"))
    d["history"] = {"present": {"id": 77, "first_epoch": 2, "system_id": OLD}}
    d["branch"]["confirmation"].update(epoch=2, history="77")


def promoted_after(d, holder, outcome, source="cluster"):
    """The upgrade was interrupted, and a later epoch was granted."""
    members = tuple(name for name in ("n1", "n2", "n3") if name != holder)
    d["grants"].append(grant(2, holder, source, outcome, k=0, members=members, inc="i" + holder[1]))
    d["branch"]["confirmation"]["epoch"] = 1 if outcome == "void" else 2
    if holder == "n1":
        d["fencing"]["snapshot_epoch"] = 2


@case("back-after-a-promotion-of-the-old-version", "veto 745", back)
def _(d):
    """The commits of n3 are not commits since the upgrade."""
    promoted_after(d, "n3", "done")


@case("back-after-an-open-grant-of-a-standby", "veto 745", back)
def _(d):
    promoted_after(d, "n3", "open")


@case("back-after-a-void-grant-of-a-standby", "permit", back)
def _(d):
    promoted_after(d, "n3", "void")


@case("back-after-an-open-grant-of-the-candidate", "permit", back)
def _(d):
    promoted_after(d, "n2", "open")


def claimed_by_upgraded_node(d, outcome="open"):
    """n1 is back, without its old data directory."""
    promoted_after(d, "n1", outcome)
    come_back(d)
    d["branch"]["nodes"][0].update(keeps="no", was_online="yes")


@case("back-after-the-open-claim-of-the-upgrade", "permit", back)
def _(d):
    """The grant is for the new data directory."""
    claimed_by_upgraded_node(d)
    d["grants"][-1]["incarnation"] = "i17"


@case("back-after-an-open-promotion-of-the-upgraded-node", "veto 745", back)
def _(d):
    """The grant is for the old data directory, which may have acknowledged commits under it."""
    claimed_by_upgraded_node(d)


@case("back-after-an-open-promotion-of-a-new-incarnation", "veto 745", back)
def _(d):
    """The grant looks like the upgrade's claim, but a standby has WAL of its epoch."""
    claimed_by_upgraded_node(d)
    d["grants"][-1]["incarnation"] = "i17"
    d["nodes"][2]["stopped"]["epoch"] = 2


@case("back-after-an-open-claim-beside-a-silent-standby", "veto 745", back)
def _(d):
    """The grant may be a promotion of the old version, and n3 may have acknowledged its commits."""
    claimed_by_upgraded_node(d)
    d["grants"][-1]["incarnation"] = "i17"
    del d["nodes"][2]["stopped"]


@case("back-after-an-open-claim-and-a-later-timeline", "veto 745", back)
def _(d):
    """n3 has followed a promotion, although it has no row of that epoch yet."""
    claimed_by_upgraded_node(d)
    d["grants"][-1]["incarnation"] = "i17"
    d["nodes"][2]["stopped"]["timeline"] += 1


@case("back-after-an-open-claim-beside-a-running-standby", "permit", back)
def _(d):
    """n3 still runs on the upgrade's timeline."""
    claimed_by_upgraded_node(d)
    d["grants"][-1]["incarnation"] = "i17"
    d["nodes"][2] = fenced()["nodes"][2]


@case("back-without-the-grant-of-the-old-primary", "veto 745", back)
def _(d):
    """Nothing shows which data directory the open grant is for."""
    claimed_by_upgraded_node(d)
    d["grants"][-1].update(epoch=3, follows=1, incarnation="i17")
    d["branch"]["upgrade"]["epoch"] = 2
    d["branch"]["confirmation"]["epoch"] = 3


def begun_without_id(d, first_epoch=2):
    """An earlier release made the upgrade, and recorded only the beginning of the new history."""
    d["history"] = {"present": {"first_epoch": first_epoch, "system_id": NEW}}


@case("back-after-an-upgrade-without-a-history-id", "permit", back)
def _(d):
    promoted_after(d, "n1", "disowned")
    begun_without_id(d)


@case("back-after-a-manual-start-of-the-old-version", "veto 745", back)
def _(d):
    """The grant is disowned, as an upgrade's is, but no new history is recorded."""
    promoted_after(d, "n1", "disowned")


@case("back-after-an-upgrade-whose-grant-was-dropped", "permit", back)
def _(d):
    promoted_after(d, "n3", "done")
    d["grants"][-1]["epoch"] = d["branch"]["confirmation"]["epoch"] = 9
    begun_without_id(d)


@case("back-after-an-unfinished-beginning", "veto 745", back)
def _(d):
    """The CIB was saved before the upgrade closed its grant, and the old version was promoted later."""
    promoted_after(d, "n3", "done")
    d["grants"][-1]["epoch"] = d["branch"]["confirmation"]["epoch"] = 3
    d["grants"].append(grant(2, "n1", "cluster", "void", k=0, members=("n2", "n3"), inc="i17"))
    begun_without_id(d)


@case("back-after-an-upgrade-without-a-seal", "veto 745", back_behind)
def _(d):
    """A missing seal does not show that the later promotion was one of the new version."""
    promoted_after(d, "n3", "done")
    d["branch"]["upgrade"].update(sealed_timeline=0, sealed_lsn="0/0", sealed_crc=0)
    d["branch"]["nodes"][2]["kept_lsn"] = LSN_OLD


@case("back-after-an-upgrade-with-a-history-id", "permit", back)
def _(d):
    promoted_after(d, "n1", "disowned")
    d["history"] = {"present": {"id": 77, "first_epoch": 2, "system_id": NEW}}
    d["branch"]["confirmation"]["history"] = "77"


@case("back-in-a-later-history-without-an-id", "veto 745", back)
def _(d):
    promoted_after(d, "n1", "disowned")
    d["history"] = {"present": {"first_epoch": 2, "system_id": OLD}}


@case("back-with-another-record", "veto 758", back)
def _(d):
    """The directory reaches the sealed position, but with other WAL."""
    d["branch"]["sealed_record"]["record_crc"] = 78


@case("back-beside-the-upgraded-node", "veto 746", back)
def _(d):
    come_back(d)


@case("back-behind-another-directory", "veto 746", back_behind)
def _(d):
    """No confirmation gives up commits that n3 still keeps."""


@case("back-beside-an-unknown-directory", "veto 746", back_behind)
def _(d):
    """An earlier release made the upgrade, and recorded no positions."""
    d["branch"]["nodes"][2] = {"was_online": "yes"}


@case("back-with-an-older-loss", "permit", back_behind)
def _(d):
    d["branch"]["nodes"][2]["kept_lsn"] = LSN_OLD


@case("back-with-an-unconfirmed-older-loss", "veto 758", back_behind)
def _(d):
    d["branch"]["nodes"][2]["kept_lsn"] = LSN_OLD
    d["branch"]["confirmation"]["before_upgrade"] = "no"
