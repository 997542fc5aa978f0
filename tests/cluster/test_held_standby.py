# SPDX-License-Identifier: GPL-2.0-or-later
"""No command replays a mistake on a delayed or paused standby, or stops the primary for such a standby (P6-S3)."""
from shared_cluster import vouch

STARTED = "select pg_postmaster_start_time()"
ROWS = "select count(*) from precious"


def mistake_make(it, *statements):
    it.sql("n1", "drop table if exists precious; create table precious as select generate_series(1, 1000) id")
    it.wait_for("n3 has the rows", lambda: it.sql("n3", ROWS) == "1000")
    for statement in statements:
        it.sql("n3", statement)
    it.sql("n3", "select pg_sleep(1)")
    it.sql("n1", "delete from precious")


def test_restart_keeps_a_pause(cluster, report):
    mistake_make(cluster, "select pg_wal_replay_pause()")
    done = vouch(cluster, "n1", "--yes", "restart")
    report.check("vouch restart refuses, and n3 keeps the rows",
                 done.returncode != 0 and "paused on n3" in done.stderr and cluster.sql("n3", ROWS) == "1000", done)
    cluster.sql("n3", "select pg_wal_replay_resume()")


def test_delay_outlasts_a_crash(cluster, report):
    mistake_make(cluster, "alter system set recovery_min_apply_delay = '1h'", "select pg_reload_conf()")
    epoch = cluster.sql("n1", "select max(epoch) from pg_vouch.epoch")
    cluster.on("n1", "kill", "-KILL", cluster.sql("n1", "select pid from pg_stat_activity where backend_type = 'background writer'"))
    cluster.wait_for("there is a new primary", lambda: (cluster.sql(cluster.promoted() or "n1", "select max(epoch) from pg_vouch.epoch") or "") > epoch)
    cluster.run("wait", "idle")
    report.check("n3 keeps the rows", cluster.sql("n3", ROWS) == "1000")
    primary = cluster.promoted()
    started = cluster.sql(primary, STARTED)
    done = vouch(cluster, primary, "--yes", "switchover", "n3")
    report.check("a switchover to n3 is refused, and the primary keeps running",
                 done.returncode != 0 and "replay is delayed" in done.stderr and cluster.sql(primary, STARTED) == started, done)
