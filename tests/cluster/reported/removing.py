# SPDX-License-Identifier: GPL-2.0-or-later
"""A failover manager is removed, and the database stays."""
from existing import Database, Existing, Story
from reported.servers import ELSEWHERE, TUNED

SLOTS = "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots"


def standalone(db: Database) -> Story:
    yield "leave"
    db.control("restart")
    db.writes()
    db.shows([db.primary], synchronous_standby_names="")
    db.same("the start mode", db.shell(db.primary, "perl -MPgCommon -e 'print get_cluster_start_conf(@ARGV)' %s %s"
                                       % (db.major, db.server.name)), "auto")


def no_slot_stays(db: Database) -> Story:
    yield "switchover"
    db.sql("select pg_create_physical_replication_slot('backup', true)")
    db.expect("vouch_" in db.sql(SLOTS), "the standby has no slot to begin with")
    yield "leave"
    db.same("the slots", db.sql(SLOTS), "backup")


def slot_of_repmgr(db: Database) -> Story:
    db.sql("select pg_create_physical_replication_slot('repmgr_slot_4', true)")
    yield "join"
    db.expect("repmgr_slot_4" in db.sql(SLOTS), "the slot was dropped")
    said = db.printed["setup"] + db.it.on("n1", "vouch", "doctor", check=False).stdout
    db.expect("repmgr_slot_4" in said, "neither setup nor doctor names the slot: " + said)
    db.sql("select pg_drop_replication_slot('repmgr_slot_4')")


TRIALS = [
    Existing("back-to-a-single-server", "The failover manager is removed, and the database is to run alone under Debian's tools.",
             standalone, server=ELSEWHERE, source="patroni/patroni#1871",
             now="After `vouch leave` the server restarts with `pg_ctlcluster`, is set to start at boot, and commits alone."),
    Existing("slots-after-removal", "A standby is removed for good, and its slot would retain WAL on the primary.",
             no_slot_stays, server=ELSEWHERE, source="EnterpriseDB/repmgr#639", now="`vouch leave` drops the slots of vouch, and no others."),
    Existing("slot-left-by-repmgr", "repmgr was removed earlier, and has left the slot of a node that no longer exists.",
             slot_of_repmgr, server=TUNED, source="EnterpriseDB/repmgr#501", now="vouch names the slot, and does not drop it."),
]
