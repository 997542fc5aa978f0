#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Replication slots, and a standby that fell behind (P6-S1). Each member has one on
the primary, so that a standby that was away finds its log again; a failover does not
wait for it. No slot of vouch holds more of the log than slot_keep, on a primary and on a
standby; and a standby that lacks a part of the log that the primary has not kept is
copied anew and counts again."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from labtest import lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
# More log than slot_keep below, in rows that do not compress. A vacuum would write all of them once more, at any time.
FILL = "create table if not exists fill (t text) with (autovacuum_enabled = off); insert into fill select string_agg(md5(random()::text), '') from " \
       "generate_series(1, 150000) g group by g / 30; checkpoint"


def ready(it):
    def counted():
        node = it.promoted()
        if node is None:
            return False
        seen = json.loads(it.on(node, "vouch", "--output-as=json", "contract", "show").stdout)
        if it.streaming(node) < 2:
            it.rejoin_forked()
        return seen["holder"] == node and sum(m["counts"] for m in seen["members"]) == 2 and it.streaming(node) == 2

    it.wait_for("a primary with two standbys that count", counted, 180)
    return it.promoted()


def fill(it, node, times):
    for _ in range(times):
        it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtqd", "postgres", "-c", FILL, timeout=120)


def short_of_log(it):
    """As little log as the README allows is kept, by the resource's own parameter where it is ours to keep."""
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "slot_keep", "--parameter-value", "32MB")
    it.wait_for("all servers have the new bound", lambda: all(
        'slot_keep="32MB"' in it.on(n, "cat", "/var/lib/vouch/pgsql.started").stdout for n in NODES), 120)
    node = ready(it)
    for n in NODES:
        it.sql(n, "alter system set wal_keep_size = '32MB'")
        it.sql(n, "alter system set max_wal_size = '64MB'")
        it.sql(n, "select pg_reload_conf()")
    return node


def has_slot(it, node, slot):
    return it.sql(node, "select count(*) from pg_replication_slots where slot_name = '%s'" % slot) == "1"


def away_for_a_while(report, it, node, standby):
    """PostgreSQL's own default keeps nothing for it."""
    it.sql(node, "alter system set wal_keep_size = 0")
    it.sql(node, "alter system set max_wal_size = '64MB'")
    it.sql(node, "select pg_reload_conf()")
    ban(it, standby)
    before = it.sql(node, "select pg_current_wal_lsn()")
    fill(it, node, 7)
    passed = int(it.sql(node, "select pg_wal_lsn_diff(pg_current_wal_lsn(), '%s')" % before))
    unban(it, standby)
    ready(it)
    report.check("slots: a standby that was away goes on from where it was, though checkpoints removed the log",
                 passed > 32 << 20 and it.sql(standby, "select status from pg_stat_wal_receiver") == "streaming", passed)


def bounded(report, it, node, standby):
    for n in (node, standby):
        it.sql(n, "select pg_create_physical_replication_slot('vouch_n9', true)")
    it.sql(standby, "alter system set primary_slot_name = 'nowhere'")
    it.sql(standby, "select pg_reload_conf()")
    report.check("slots: a standby keeps none for members that follow another one",
                 it.sql(standby, "select count(*) from pg_replication_slots") == "1",
                 it.sql(standby, "select string_agg(slot_name, ' ') from pg_replication_slots"))
    fill(it, node, 10)
    for n, what in ((node, "the primary"), (standby, "a standby")):
        it.wait_for("%s lets go of the slot" % n, lambda o=n: it.sql(o, "checkpoint") == "" and not has_slot(it, o, "vouch_n9"), 90)
        report.check("slots: one that is left behind on %s is given up at its bound" % what, True)
        size = int(it.sql(n, "select sum(size) from pg_ls_waldir()"))
        report.check("slots: %s's log stays small" % what, size < 512 << 20, size)
    report.check("slots: a standby that was told to use another one uses its own",
                 it.sql(standby, "show primary_slot_name") == "vouch_" + standby and
                 it.sql(standby, "select slot_name from pg_stat_wal_receiver where status = 'streaming'") == "vouch_" + standby,
                 "it does not")


def failover(report, it, node):
    it.run("workload", "start", "--rate", "40")
    it.wait_for("writes are acknowledged", lambda: int(it.sql(node, "select count(*) from acked")) > 50)
    it.run("power", "off", node)
    it.run("wait", "promoted", "--not", node, "--timeout", "90")
    new = it.promoted()
    other = next(n for n in NODES if n not in (node, new))
    it.wait_for("%s streams" % other, lambda: it.sql(other, "select status from pg_stat_wal_receiver") == "streaming", 60)
    report.check("slots: they do not keep a standby from the new primary", it.verdict(new)["decision"] == "permit", new)
    it.run("workload", "stop")
    done = it.run("verify", "--on", new, check=False)
    report.check("slots: nothing is lost by the failover", done.returncode == 0, done.stdout + done.stderr)
    it.run("power", "on", node)
    return ready(it)


def stopped(it, node):
    return it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1


def ban(it, node):
    it.on(node, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node)
    it.wait_for("%s is stopped" % node, lambda: stopped(it, node), 60)


def unban(it, node):
    it.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", node)
    it.wait_for("%s runs again" % node, lambda: it.sql(node, "select pg_is_in_recovery()") == "t", 60)


def admission(it, node):
    return it.sql(it.promoted(), "select incarnation from pg_vouch.admission where node = '%s' order by serial desc limit 1" %
                  node)


def fallen_behind(report, it, node, behind):
    old = admission(it, behind)
    ban(it, behind)
    fill(it, node, 12)
    unban(it, behind)
    it.wait_for("its monitor says that the log that it lacks is gone", lambda: "has already been removed" in it.on(
        behind, "tail", "-n", "200", "/var/log/pacemaker/pacemaker.log").stdout, 60)
    report.check("behind: it does not stream, and still serves readers",
                 it.sql(behind, "select count(*) from pg_stat_wal_receiver where status = 'streaming'") == "0" and
                 it.sql(behind, "select 1") == "1", "it streams")
    ban(it, behind)
    done = it.on(behind, "vouch", "--quiet", "rejoin", check=False)
    report.check("behind: rejoin discards nothing by itself, and says what to type",
                 done.returncode == 1 and "--method=copy" in done.stderr, done.stdout + done.stderr)
    done = it.on(behind, "vouch", "--quiet", "--yes", "--method=copy", "rejoin", check=False, timeout=150)
    report.check("behind: it is copied anew", done.returncode == 0 and "cannot be compared" in done.stderr,
                 done.stdout + done.stderr)
    unban(it, behind)
    ready(it)
    it.wait_for("it is admitted as another life", lambda: admission(it, behind) not in ("", old), 60)
    report.check("behind: it streams and counts again", it.sql(behind, "select status from pg_stat_wal_receiver") ==
                 "streaming", "it does not")


def slots(report):
    with lab("sl") as it:
        node = ready(it)
        away_for_a_while(report, it, node, next(n for n in NODES if n != node))
        node = short_of_log(it)
        bounded(report, it, node, next(n for n in NODES if n != node))
        node = failover(report, it, node)
        fallen_behind(report, it, node, next(n for n in NODES if n != node))


def is_primary(it, node):
    return it.sql(node, "select pg_is_in_recovery()") == "f"


def stranded(report, it):
    it.sql("n1", "select pg_create_logical_replication_slot('cdc', 'test_decoding')")
    for node in ("n1", "n2"):
        done = it.on(node, "vouch", "--yes", "switchover", "n2", check=False, timeout=150)
        report.check("on %s, --yes does not strand a logical slot" % node, done.returncode == 1 and is_primary(it, "n1") and
                     "--discard=replication-slots" in done.stderr, done.stdout + done.stderr)
    it.on("n1", "vouch", "--yes", "restart", timeout=300)
    report.check("a restart keeps the slot", is_primary(it, "n1") and has_slot(it, "n1", "cdc"))
    it.on("n1", "vouch", "--yes", "switchover", "n2", "--discard=replication-slots", timeout=150)
    it.sql("n2", "create table t (a int); alter table t alter a set default 0")
    it.sql("n2", "vacuum pg_attribute")
    report.check("the stranded slot is gone", it.becomes(lambda: it.sql(
        "n1", "select count(*) from pg_replication_slots where slot_name = 'cdc' and wal_status <> 'lost'") == "0"))


def small_disk(report):
    """No parameter is set, and the primary writes twice as much WAL as its disk holds."""
    with fresh.fresh_lab("sld", "--frugal", "--nodes", "2") as it:
        it.on("n2", "pg_ctlcluster", fresh.MAJOR, "main", "stop")
        it.on("n2", "mount", "-t", "tmpfs", "-o", "size=500m,mode=755", "small", "/var/lib/postgresql")
        fresh.databases_remove(it, "n2")
        it.put("n1", fresh.ETC + "/conf.d/small.conf", b"wal_level = logical\nmax_wal_size = 64MB\nwal_keep_size = 32MB\n")
        it.on("n1", "pg_ctlcluster", fresh.MAJOR, "main", "restart")
        fresh.set_up(it)
        report.check("setup sets no limit", it.sql("n1", "show max_slot_wal_keep_size") == "-1")
        stranded(report, it)
        ban(it, "n1")
        for _ in range(64):
            it.sql("n2", "set synchronous_commit = local; select pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal(), pg_sleep(1)")
        report.check("an absent standby does not fill a small disk", is_primary(it, "n2") and
                     not has_slot(it, "n2", "vouch_n1"), it.on("n2", "df", "/var/lib/postgresql").stdout)


if __name__ == "__main__":
    sys.exit(main({"slots": slots, "small-disk": small_disk}))
