# SPDX-License-Identifier: GPL-2.0-or-later
"""A node that has lost a tablespace is not promoted, but still serves the proof (P6-S3)."""
from incomplete import NODES, PGDATA, SCRATCH, TABLES, fail_over, fill, has_all_data, lose, return_to_n1, status, stopped
from shared_cluster import await_standbys, await_status, under_load, vouch
import vouchlab.lab
from vouchlab.pacemaker import successors


def has_tablespaces(it):
    if not it.sql("n1", "select 1 from pg_tablespace where spcname = 's_tables'"):
        fill(it)


def test_only_temporary_files(cluster, report):
    has_tablespaces(cluster)
    lose(cluster, "n2", SCRATCH, is_emptied=True)
    await_standbys(cluster)
    report.command("the standby takes over", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("it can use the tablespace", has_all_data(cluster, "n2"))


def test_location_is_gone(cluster, report):
    has_tablespaces(cluster)
    home, advice = SCRATCH.rsplit("/", 1)[0], "install -d -o postgres -m 700 " + SCRATCH
    cluster.on("n3", "chown", "postgres", home)
    lose(cluster, "n3", SCRATCH, is_emptied=False)
    report.check("vouch creates the location where it may", cluster.becomes(lambda: cluster.streaming("n1") == 2))
    cluster.on("n3", "chown", "root", home)
    lose(cluster, "n2", SCRATCH, is_emptied=False)
    await_status(cluster, report, "n1", advice)
    cluster.on("n2", *advice.split())
    await_standbys(cluster)
    report.command("the standby takes over", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("it can use the tablespace", has_all_data(cluster, "n2"))


def test_disk_is_mounted_later(cluster, report):
    def has_readers(node):
        return " %s/" % address in cluster.on(node, "ip", "-o", "address").stdout

    has_tablespaces(cluster)
    address = vouchlab.lab.Lab(cluster.name).numbered(201)
    cluster.on("n1", "vouch", "--yes", "setup", "--reader-address=" + address)
    cluster.on("n1", "crm_resource", "--ban", "--resource", "pgsql-reader-address", "--node", "n3")
    cluster.wait_for("n2 gets the readers", lambda: has_readers("n2"))
    with stopped(cluster, "n2"):
        cluster.on("n2", "sh", "-c", 'mv "$0" "$0.disk" && install -d -o postgres -m 700 "$0"', TABLES)
    await_status(cluster, report, "n1", "mount it, and run there 'vouch restart n2'")
    doctor = vouch(cluster, "n3", "doctor")
    report.check("doctor names the location", doctor.returncode != 0 and TABLES in doctor.stdout, doctor)
    health = vouch(cluster, "n2", "health", "replica")
    report.check("the health check sends no readers there", health.returncode == 1 and "files are missing" in health.stdout, health)
    cluster.run("wait", "idle")
    report.check("nor does the readers' address", has_readers("n1") and not has_readers("n2"))
    cluster.on("n2", "sh", "-c", 'rmdir "$0" && mv "$0.disk" "$0"', TABLES)
    report.command("the advised restart succeeds", vouch(cluster, "n2", "--yes", "restart", "n2"))
    await_status(cluster, report, "n1", "either can take over")
    report.command("the health check passes again", vouch(cluster, "n2", "health", "replica"))
    report.check("the readers return", cluster.becomes(lambda: has_readers("n2")))
    cluster.on("n1", "crm_resource", "--clear", "--resource", "pgsql-reader-address")


def test_dangling_link_shows_its_wal(cluster, report):
    has_tablespaces(cluster)
    cluster.block("n3", "n1")
    cluster.sql("n1", "create table newest as select 1 i")
    with stopped(cluster, "n2"):
        cluster.on("n2", "mv", TABLES, TABLES + ".disk")
    await_status(cluster, report, "n1", "is its disk mounted?")
    report.check("n2 starts without a primary, and n3 takes over with its WAL",
                 fail_over(cluster) == "n3" and cluster.sql("n3", "table newest") == "1")
    cluster.unblock("n3")
    cluster.on("n2", "mv", TABLES + ".disk", TABLES)
    report.command("a restart with the disk succeeds", vouch(cluster, "n2", "--yes", "restart", "n2"))
    return_to_n1(cluster)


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


def test_former_disk_covers_a_clone(cluster, report):
    has_tablespaces(cluster)
    with stopped(cluster, "n2"):
        cluster.on("n2", "sh", "-c", 'mv "$0" "$0.disk" && install -d -o postgres -m 700 "$0"', TABLES)
    await_status(cluster, report, "n1", "files are missing in " + TABLES)
    report.command("the dry run agrees with the advice", vouch(cluster, "n2", "--dry-run", "rejoin"))
    report.command("vouch rejoin re-clones n2", vouch(cluster, "n2", "--yes", "rejoin"))
    await_status(cluster, report, "n1", "either can take over")
    cluster.sql("n1", "update ledger set i = i")
    with stopped(cluster, "n2"):
        cluster.on("n2", "sh", "-c", 'rm -r "$0" && mv "$0.disk" "$0"', TABLES)
    await_status(cluster, report, "n1", "files are missing in " + TABLES)
    done = vouch(cluster, "n1", "--yes", "switchover", "n2")
    report.check("the former disk takes no promotion", done.returncode != 0 and cluster.promoted() == "n1", done)
    report.command("a second rejoin succeeds", vouch(cluster, "n2", "--yes", "rejoin"))
    await_status(cluster, report, "n1", "either can take over")


def test_lost_tablespace_is_dropped(cluster, report):
    place = TABLES + ".dropped"
    for node in NODES:
        cluster.on(node, "install", "-d", "-o", "postgres", "-m", "700", place)
    cluster.sql("n1", "create tablespace s_dropped location '%s'" % place)
    cluster.sql("n1", "create table moved tablespace s_dropped as select 1")
    lose(cluster, "n2", place, is_emptied=True)
    await_status(cluster, report, "n1", "files are missing in " + place)
    for statement in ("alter table moved set tablespace pg_default", "drop tablespace s_dropped"):
        cluster.sql("n1", statement)
    await_status(cluster, report, "n1", "either can take over")
    report.check("n2 has its promotion score again", cluster.becomes(lambda: "n2" in successors(vouchlab.lab.Lab(cluster.name), "n1")))


def test_accepted_loss(cluster, report):
    place = TABLES + ".lost"
    for node in NODES:
        cluster.on(node, "install", "-d", "-o", "postgres", "-m", "700", place)
    cluster.sql("n1", "create tablespace s_lost location '%s'" % place)
    cluster.sql("n1", "create table lost tablespace s_lost as select 1")
    lose(cluster, "n2", place, is_emptied=True)
    await_status(cluster, report, "n1", "files are missing in " + place)
    report.check("control: n2 ignores invalid pages", cluster.sql("n2", "show ignore_invalid_pages") == "on")
    cluster.on("n2", "mv", PGDATA + "/vouch.incomplete", PGDATA + "/vouch.incomplete.accepted")
    await_status(cluster, report, "n1", "either can take over")
    report.command("n2 takes over", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("as the primary, it does not", cluster.sql("n2", "show ignore_invalid_pages") == "off")
    cluster.sql("n2", "drop table lost")


def test_primary_restarts_without_its_disk(cluster, report):
    has_tablespaces(cluster)
    cluster.sql("n1", "checkpoint")
    cluster.on("n1", "sh", "-c", 'rm -r "$0"/PG_*; kill -9 "$(head -1 "$1/postmaster.pid")"', TABLES, PGDATA)
    cluster.run("wait", "promoted", "--not", "n1")
    report.check("a standby takes over, with all data", has_all_data(cluster, cluster.promoted()))
    await_status(cluster, report, "n2", "on n1, files are missing in " + TABLES)
