#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The WAL archive has no gap after a switchover or failover, and the policy keeps the last copy of unarchived WAL."""
import os
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import sites  # noqa: E402
from anew import PGDATA  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from standbys import diverge, everybody_counts  # noqa: E402

NODES = ("n1", "n2", "n3")
SWITCH = "select pg_walfile_name(pg_switch_wal()) from pg_create_restore_point('test')"


def has(archive: pathlib.Path, names: list[str]) -> bool:
    return all((archive / name).exists() for name in names)


def reports_gap(it: Lab, node: str) -> bool:
    return "new base backup" in " ".join(it.on(node, "vouch", "status", check=False).stdout.split())


def switchovers(it: Lab, report: Report, archive: pathlib.Path) -> None:
    names = []
    (archive / "outage").touch()
    for old, new in (("n1", "n2"), ("n2", "n1")):
        names.append(it.sql(old, SWITCH))
        it.on(old, "vouch", "--yes", "switchover", new, timeout=300)
        everybody_counts(it)
    names.append(names[-1][:8] + ".history")
    report.check("control: nothing is archived in the outage", not any(has(archive, [name]) for name in names))
    (archive / "outage").unlink()
    report.check("the backlog of two switchovers is archived", it.becomes(lambda: has(archive, names)), names)


def failover(it: Lab, report: Report, archive: pathlib.Path) -> None:
    (archive / "outage").touch()
    names = [it.sql("n1", SWITCH) for _ in range(8)]
    end = it.sql("n1", "checkpoint; select pg_current_wal_flush_lsn()")
    it.wait_for("the standbys have replayed", lambda: all(it.sql(node, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t" for node in NODES[1:]))
    for node in NODES[1:]:
        it.sql(node, "checkpoint")
    diverge(it)
    (archive / "outage").unlink()
    report.check("the new primary archives the segments that it has", it.becomes(lambda: has(archive, names[-1:])), names)
    report.check("control: no standby had the oldest segment", not has(archive, names[:1]))
    report.check("every node reports the gap", it.becomes(lambda: all(reports_gap(it, node) for node in NODES[1:])))
    it.run("power", "on", "n1")
    it.wait_for("the gap is closed", lambda: has(archive, names))
    report.check("the policy has rejoined n1, and kept its WAL", "rejoined" in it.on("n1", "vouch", "history").stdout)
    report.check("the report ends", it.becomes(lambda: not any(reports_gap(it, node) for node in NODES)))
    report.check("no node keeps archived WAL", it.becomes(
        lambda: not any("unarchived" in it.on(node, "ls", PGDATA + "/pg_wal").stdout for node in NODES)))


def gap(report: Report) -> None:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as archive, lab("ag") as it:
        os.chmod(archive, 0o777)
        everybody_counts(it)
        megabytes = int(it.sql("n1", "select pg_size_bytes(current_setting('wal_segment_size')) >> 20"))
        for node in NODES:
            for setting in ("archive_mode = on", f"wal_keep_size = {3 * megabytes}", f"max_slot_wal_keep_size = {6 * megabytes}",
                            f"archive_command = 'test ! -e {archive}/outage && test ! -f {archive}/%f && cp %p {archive}/%f'"):
                it.sql(node, "alter system set " + setting)
        it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "rejoin", "--parameter-value", "automatic")
        it.on("n1", "crm_resource", "--restart", "--resource", "pgsql-clone", timeout=300)
        it.wait_for("n1 is the primary", lambda: it.promoted() == "n1")
        everybody_counts(it)
        switchovers(it, report, pathlib.Path(archive))
        failover(it, report, pathlib.Path(archive))


def two_sites(report: Report) -> None:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name, lab("ags", "--nodes", "6", "--second-site", "3", "--passwords") as it:
        archive = pathlib.Path(name)
        archive.chmod(0o777)
        for node in NODES:
            it.sql(node, "alter system set archive_mode = on")
            it.sql(node, f"alter system set archive_command = 'test ! -e {archive}/outage && test ! -f {archive}/%f && cp %p {archive}/%f'")
        it.on("n1", "crm_resource", "--restart", "--resource", "pgsql-clone", timeout=300)
        it.wait_for("n1 is the primary", lambda: it.promoted() == "n1")
        everybody_counts(it)
        sites.add(it)
        sites.whole(it)
        it.sql("n1", SWITCH)
        start = it.sql("n1", "select lsn - file_offset from pg_create_restore_point('test') lsn, pg_walfile_name_offset(lsn)")
        released = f"select restart_lsn >= '{start}' from pg_replication_slots where slot_name = 'vouch__archive'"
        report.check("the standby site retains no archived WAL", it.becomes(lambda: all(it.sql(node, released) == "t" for node in sites.SITES["b"])))
        (archive / "outage").touch()
        names = [it.sql("n1", SWITCH) for _ in range(2)]
        it.on("n6", "vouch", "--yes", "site", "move", "b", timeout=400)
        (archive / "outage").unlink()
        report.check("the other site archives the backlog", it.becomes(lambda: has(archive, names)) and it.promoted() in sites.SITES["b"], names)
        report.check("the former primary releases its WAL", it.becomes(lambda: "unarchived" not in it.on("n1", "ls", PGDATA + "/pg_wal").stdout))


if __name__ == "__main__":
    sys.exit(main({"gap": gap, "two_sites": two_sites}))
