# SPDX-License-Identifier: GPL-2.0-or-later
"""A node that has lost a tablespace is not promoted, but still serves the proof (P6-S3)."""
from incomplete import PGDATA, SCRATCH, TABLES, fail_over, fill, has_all_data, lose, return_to_n1, status, stopped
from shared_cluster import await_standbys, await_status, under_load, vouch


def has_tablespaces(it):
    if not it.sql("n1", "select 1 from pg_tablespace where spcname = 's_tables'"):
        fill(it)


def test_only_temporary_files(cluster, report):
    has_tablespaces(cluster)
    lose(cluster, "n2", SCRATCH, is_emptied=True)
    await_standbys(cluster)
    report.command("the standby takes over", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("it can use the tablespace", has_all_data(cluster, "n2"))


def test_disk_is_mounted_later(cluster, report):
    has_tablespaces(cluster)
    with stopped(cluster, "n2"):
        cluster.on("n2", "sh", "-c", 'mv "$0" "$0.disk" && install -d -o postgres -m 700 "$0"', TABLES)
    await_status(cluster, report, "n1", "mount it, and run there 'vouch restart n2'")
    doctor = vouch(cluster, "n3", "doctor")
    report.check("doctor names the location", doctor.returncode != 0 and TABLES in doctor.stdout, doctor)
    cluster.on("n2", "sh", "-c", 'rmdir "$0" && mv "$0.disk" "$0"', TABLES)
    report.command("the advised restart succeeds", vouch(cluster, "n2", "--yes", "restart", "n2"))
    await_status(cluster, report, "n1", "either can take over")


def test_only_the_incomplete_standby_has_the_wal(cluster, report):
    has_tablespaces(cluster)
    lose(cluster, "n2", TABLES, is_emptied=True)
    await_status(cluster, report, "n1", "files are missing in " + TABLES)
    done = vouch(cluster, "n1", "--yes", "switchover", "n2")
    report.check("a switchover is refused", done.returncode != 0 and TABLES in done.stderr and cluster.promoted() == "n1", done)
    with under_load(cluster, report):
        cluster.block("n3", "n1")
        cluster.sql("n1", "update ledger set i = i")
        report.check("n3 gets the WAL from n2, and takes over", fail_over(cluster) == "n3" and has_all_data(cluster, "n3"))
        cluster.unblock("n3")
    report.check("the replayed pages have not ended the finding", TABLES in status(cluster, "n2"))
    report.command("vouch rejoin re-clones n2", vouch(cluster, "n2", "--yes", "rejoin"))
    return_to_n1(cluster)
    report.command("n2 then takes over", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("n2 has all data", has_all_data(cluster, "n2"))


def test_primary_restarts_without_its_disk(cluster, report):
    has_tablespaces(cluster)
    cluster.sql("n1", "checkpoint")
    cluster.on("n1", "sh", "-c", 'rm -r "$0"/PG_*; kill -9 "$(head -1 "$1/postmaster.pid")"', TABLES, PGDATA)
    cluster.run("wait", "promoted", "--not", "n1")
    report.check("a standby takes over, with all data", has_all_data(cluster, cluster.promoted()))
    await_status(cluster, report, "n2", "on n1, files are missing in " + TABLES)
