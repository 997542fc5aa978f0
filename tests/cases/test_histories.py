# SPDX-License-Identifier: GPL-2.0-or-later
"""The cases of rules 720 to 739: records of other histories, and adoption."""
from cases import case, fenced, grant, probe

OLD, PRESENT = 4503599627370501, 4503599627370502


def record(history, epoch, source, node="n2", used="yes"):
    return {"history": history, "epoch": epoch, "source": source, "node": node, "used": used}


def named():
    """The primary n1 was fenced, and every record names the present history."""
    d = fenced()
    d["claim"] = {"kind": "promotion"}
    d["witnesses"] = {"condition": "present", "nodes": [{"journal": "yes", "uninterrupted": "no", "epoch": 1, "holder": "n1"} for _ in d["nodes"]]}
    d["history"] = {
        "present": {"id": PRESENT, "first_epoch": 1},
        "records": [record(PRESENT, 1, "cluster"), record(PRESENT, 1, "journal")],
        "members": [{}, {"history": PRESENT}, {"history": PRESENT}], "cib_is_whole": "yes"}
    return d


def other_journal():
    """n3 missed `vouch leave`, and reports epoch 4 of the set-up before."""
    d = named()
    d["history"]["records"].append(record(OLD, 4, "journal", "n3", "no"))
    d["history"]["members"][2] = {"history": OLD}
    return d


def other_cib():
    """The CIB of the set-up before was pushed."""
    d = named()
    d["history"]["records"][0] = record(OLD, 4, "cluster", used="no")
    d["history"]["cib_is_whole"] = "no"
    return d


def adoption():
    """n2 runs as an ordinary primary, and n3 as its standby."""
    d = fenced()
    d["claim"] = {"kind": "adoption"}
    d["request"]["origin"] = "operator"
    d.update(grants=[], contracts=[], admissions=[])
    d["nodes"][1]["probe"] = probe(8, inc="", epoch=0, in_recovery="no")
    d["history"] = {"adoption": {"writable": "yes", "has_marker": "no"}}
    return d


def interrupted():
    """The adoption got as far as its row."""
    d = adoption()
    d["grants"] = [grant(1, "n2", source, inc="i2", members=("n1", "n3")) for source in ("cluster", "log")]
    d["history"]["adoption"].update(incarnation="i2", epoch=1)
    return d


@case("history-one", "permit", named)
def _(d):
    """All records are of one history."""


@case("history-unknown-journal", "veto 722", other_journal)
def _(d):
    """One journal against another: either may be the later one."""


@case("history-abandoned-journal", "permit", other_journal)
def _(d):
    """The adoption named the set-up before."""
    d["history"]["present"]["parent"] = OLD


@case("history-abandoned-journal-of-the-candidate", "veto 722", other_journal)
def _(d):
    """The candidate's agent is going to set that journal aside, and would stop the new primary."""
    d["history"]["present"]["parent"] = OLD
    d["history"]["members"][1] = {"history": OLD}


@case("history-outvoted-journal", "permit", other_journal)
def _(d):
    """A majority and a CIB that was not replaced agree."""
    d["history"]["members"][0] = {"history": PRESENT}


@case("history-majority-with-a-replaced-cib", "veto 722", other_journal)
def _(d):
    """The majority may have missed the second set-up, and have pushed its own CIB."""
    d["history"]["members"][0] = {"history": PRESENT}
    d["history"]["cib_is_whole"] = "no"


@case("history-unknown-cib", "veto 722", other_cib)
def _(d):
    """n1 does not answer, and may have begun the CIB's history."""


@case("history-cib-that-no-member-knows", "permit", other_cib)
def _(d):
    """Every member's journal is in the present history."""
    d["history"]["members"][0] = {"history": PRESENT}


@case("history-void-grant-is-used", "veto 724", other_journal)
def _(d):
    """The collector must leave it out."""
    d["history"]["present"]["parent"] = OLD
    d["history"]["records"][2]["used"] = "yes"


@case("history-own-grant-is-left-out", "veto 724", named)
def _(d):
    """The collector must not leave it out."""
    d["history"]["records"][0]["used"] = "no"


@case("history-wal-of-the-parent", "veto 726", named)
def _(d):
    """A child began with epoch 2, and the candidate's WAL ends before it."""
    d["history"]["present"].update(first_epoch=2, parent=OLD)


@case("history-of-the-same-database", "permit", named)
def _(d):
    d["history"]["present"]["system_id"] = d["nodes"][1]["probe"]["system_id"]


@case("history-of-another-database", "veto 726", named)
def _(d):
    """An upgrade began the history, and the candidate still runs the old version."""
    d["history"]["present"]["system_id"] = "7000000000000000017"


@case("history-parent-went-on", "veto 722", other_journal)
def _(d):
    """The confirmation covered the parent up to epoch 1, and not its epoch 4."""
    d["history"]["present"].update(first_epoch=2, parent=OLD)


@case("adoption", "permit", adoption)
def _(d):
    """The one running primary of a database without a grant."""


@case("adoption-of-a-standby", "veto 730", adoption)
def _(d):
    """Only a running primary can be adopted."""
    d["history"]["adoption"]["writable"] = "no"


@case("adoption-beside-a-primary", "veto 732", adoption)
def _(d):
    """n3 accepts writes, too."""
    d["nodes"][2]["probe"]["in_recovery"] = "no"


@case("adoption-interrupted", "permit", interrupted)
def _(d):
    """The same data directory completes it."""


@case("adoption-completed", "veto 734", interrupted)
def _(d):
    """The marker is written last."""
    d["history"]["adoption"]["has_marker"] = "yes"


@case("adoption-under-the-cib-of-its-beginning", "veto 734", interrupted)
def _(d):
    """The journal shows that the setup went on after this CIB was saved."""
    d["history"]["records"] = [record(PRESENT, 1, "cluster")]
    d["grants"].append(grant(2, "n2", "journal", "done", members=("n1", "n3"), inc="i2"))


@case("adoption-of-a-base-backup", "veto 734", interrupted)
def _(d):
    """The row came from another data directory."""
    d["history"]["adoption"]["incarnation"] = "i9"


@case("adoption-with-unread-rows", "veto 734", adoption)
def _(d):
    """The database has an epoch whose row names a node that is no member."""
    d["history"]["adoption"]["epoch"] = 3


@case("adoption-beside-another-set-up", "veto 734", adoption)
def _(d):
    """The CIB's grants are of another history than this node's journal."""
    d["history"]["records"] = [record(OLD, 4, "cluster", used="no")]


@case("adoption-without-quorum", "veto 220", adoption)
def _(d):
    """The other partition may adopt another server."""
    d["after"]["quorate"] = "no"


@case("history-more-members-than-nodes", "veto 720", named)
def _(d):
    d["history"]["members"].append({"history": PRESENT})
