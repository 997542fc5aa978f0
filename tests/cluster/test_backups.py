#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1, P6-A3: the commands of restore-from-backup.md work with Debian's pgBackRest and Barman, and vouch names the options that they need."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
import manual  # noqa: E402
from backup_tools import BACKUP, HOST, OUTSIDE, RESTORE, TOOLS, Site, backup_site, files_of, restore_command  # noqa: E402
from fresh import MAJOR, NODES, PGDATA  # noqa: E402
from labtest import Report, main  # noqa: E402
from signing import sign  # noqa: E402

OPTIONS = "--target-tli latest --get-wal"
COUNT = "SELECT count(*) FROM acked"
INSERT = "INSERT INTO acked SELECT 0, count(*) FROM acked RETURNING client"
SLOT = "SELECT pg_create_physical_replication_slot('%s')"


def printed(site: Site, node: str, command: str) -> str:
    done = site.it.on(node, *command.split(), check=False, timeout=300)
    return " ".join((done.stdout + done.stderr).split())


def insert(site: Site) -> str:
    """Returns the new number of rows."""
    site.it.sql(site.primary(), INSERT)
    return str(site.it.sql(site.primary(), COUNT))


def move(site: Site, command: str) -> None:
    site.run(site.primary(), command)
    site.settle()


def detection(report: Report, site: Site) -> None:
    report.check("setup names no tool that is not in use", "restore-from-backup.md" not in printed(site, "n1", "vouch setup --dry-run"))
    site.it.sql("n1", SLOT % "barman")
    plan = printed(site, "n1", "vouch setup --dry-run")
    report.check("setup detects Barman by its slot", OPTIONS in plan, plan)
    site.it.sql("n1", "SELECT pg_drop_replication_slot('barman')")
    site.it.sql("n1", "ALTER SYSTEM SET archive_mode = on")
    site.it.sql("n1", "ALTER SYSTEM SET archive_command = 'pgbackrest version'")
    site.it.on("n1", "pg_ctlcluster", MAJOR, "main", "restart", timeout=300)
    plan = printed(site, "n1", "vouch setup --dry-run")
    report.check("setup detects pgBackRest by archive_command", "pg2-host" in plan and OPTIONS not in plan, plan)
    site.it.sql("n1", "ALTER SYSTEM RESET ALL")
    site.it.on("n1", "pg_ctlcluster", MAJOR, "main", "restart", timeout=300)
    site.set_up()
    report.check("doctor names no tool that is not in use", "restore-from-backup.md" not in printed(site, "n2", "vouch doctor --proof"))


def streaming(report: Report, site: Site) -> None:
    """Barman only streams WAL, through a slot whose name does not reveal the tool."""
    def stream() -> None:
        site.run(HOST, "barman cron")
        site.it.wait_for("Barman streams", lambda: site.it.sql(
            site.primary(), "SELECT active FROM pg_replication_slots WHERE slot_name = 'stream'") == "t")

    site.write(HOST, "/etc/barman.d/stream.conf", files_of("Barman")[0][2].replace("main", "stream").replace(
        "archiver = on", "streaming_archiver = on\nslot_name = stream"))
    for node in NODES:
        site.it.sql(node, SLOT % "stream")
    stream()
    done = site.it.on("n2", "vouch", "doctor", check=False, timeout=300)
    report.check("doctor on a standby detects Barman by its connection", OPTIONS in " ".join(done.stdout.split()), done.stdout)
    report.check("that warning leaves the exit code at 0", done.returncode == 0, done.stdout)
    first = insert(site)
    site.run(HOST, BACKUP["Barman"].replace("main", "stream"))
    site.restart()
    insert(site)
    move(site, "vouch switchover n3")
    stream()
    rows = insert(site)
    site.run(HOST, "barman switch-wal --force --archive stream")
    command = RESTORE["Barman"].replace("main", "stream")
    with site.copy(command):
        report.check("streamed WAL is restored past a restart and a switchover", site.copy_sql(COUNT) == rows, site.copy_log())
    with site.copy(command.replace(OPTIONS, "")):
        report.check("control: without the options, the restore ends at the restart", site.copy_sql(COUNT) == first, site.copy_log())
    site.run(HOST, "barman receive-wal --stop stream; rm /etc/barman.d/stream.conf")


def outside(report: Report, site: Site) -> tuple[str, str]:
    """Returns a time just before a restart, and the number of rows at that time."""
    site.configure()
    doctor = printed(site, "n2", "vouch doctor --proof")
    report.check("doctor detects both tools by archive_command", OPTIONS in doctor and "pg2-host" in doctor, doctor)
    for tool in TOOLS:
        site.back_up(tool)
    site.restart()
    rows, time = insert(site), site.it.sql(site.primary(), "SELECT now()")
    insert(site)
    move(site, "vouch restart " + site.primary())
    site.archive_await()
    for tool in TOOLS:
        with site.copy(restore_command(tool, time)):
            report.check(tool + ": the copy is recovered to the target time", site.copy_sql(COUNT) == rows, site.copy_log())
            report.check(tool + ": the copy accepts writes", site.copy_sql(INSERT) == "0")
    plain = "cp -a /srv/backup/primary/. $dir; echo archive_mode = on >$dir/postgresql.conf"
    site.run(site.primary(), BACKUP["pg_basebackup"].replace("/base", "/primary"))
    with site.copy(plain):
        report.check("a backup of the primary accepts writes, and does not archive",
                     site.copy_sql(INSERT) == "0" and site.copy_sql("SHOW archive_mode") == "off")
    with site.copy(plain, OUTSIDE.replace("standby.signal", "").replace("= off", "= on")):
        report.check("control: with standby.signal, it stays in recovery", site.copy_sql("SELECT pg_is_in_recovery()") == "t")
    return time, rows


def incremental(report: Report, site: Site) -> None:
    backup = BACKUP["pgBackRest"].splitlines()[1]
    move(site, "vouch switchover " + next(node for node in NODES if node != site.primary()))
    output = site.run(HOST, backup + " --type=incr --backup-standby")
    report.check("pgBackRest compares checksums on a new timeline", "enabling delta checksum" in output, output)
    rows = insert(site)
    site.archive_await()
    with site.copy(RESTORE["pgBackRest"]):
        report.check("an incremental backup from a standby is restored", site.copy_sql(COUNT) == rows, site.copy_log())


def bootstrap(report: Report, site: Site, tool: str, time: str, rows: str) -> None:
    stop, begin = manual.commands("restore-from-backup.md", "Restore the cluster")
    former = site.primary()
    site.run("n1", stop)
    site.restore(restore_command(tool, time), PGDATA)
    anew.succeeded(report, tool + ": vouch bootstrap accepts the restored files", sign(site.it, "n1", begin, former))
    site.settle()
    report.check(tool + ": all nodes have the rows of the target time", all(site.it.sql(node, COUNT) == rows for node in NODES))
    for node in NODES:
        site.it.sql(node, "ALTER SYSTEM RESET ALL")
    rows = insert(site)
    site.archive_await()
    with site.copy(RESTORE["pg_basebackup"]):
        report.check(tool + ": the archive continues into the new history", site.copy_sql(COUNT) == rows, site.copy_log())


def backups(report: Report) -> None:
    with backup_site("bk", TOOLS) as site:
        detection(report, site)
        streaming(report, site)
        time, rows = outside(report, site)
        incremental(report, site)
        for tool in ("pgBackRest", "Barman"):
            bootstrap(report, site, tool, time, rows)


if __name__ == "__main__":
    sys.exit(main({"backups": backups}))
