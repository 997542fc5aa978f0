#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A new primary archives what its predecessors left, or reports the gap. Two servers run without Pacemaker, so the test chooses when
each node does its round. The optional argument is the directory of another PostgreSQL's programs."""
import os
import pathlib
import subprocess
import sys
from typing import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "unit"))
import two_servers  # noqa: E402
from two_servers import Pair, check, wait_for  # noqa: E402


class Servers:
    def __init__(self, pair: Pair) -> None:
        self.pair, self.primary, self.standby = pair, "n1", "n2"
        self.archive = pathlib.Path(pair.path("n1"), "archive")
        self.outage = self.archive / "outage"
        self.archive.mkdir()
        self.archive.chmod(0o777)
        self.command = f"test ! -e {self.outage} && test ! -f {self.archive}/%f && cp --sparse=always %p {self.archive}/%f"
        self.configure(archive_mode="on", archive_command=self.command, max_slot_wal_keep_size="96MB")
        self.sql("create table t (i int)")
        two_servers.hand_over(pair)
        self.configure(wal_keep_size="32MB")
        self.backup("first")

    def configure(self, **settings: str) -> None:
        for node in self.pair.ports:
            for setting in settings.items():
                self.pair.sql(node, "alter system set %s = '%s'" % setting)
            self.pair.sql(node, "select pg_reload_conf()")

    def sql(self, statement: str) -> str:
        return str(self.pair.sql(self.primary, "set synchronous_commit = local; " + statement))

    def vouch(self, node: str, *words: str) -> str:
        done = self.pair.vouch(node, *words, form="text")
        if done.returncode and words[0] in ("start", "stop", "promote", "rejoin"):
            raise RuntimeError(done)
        return " ".join((done.stdout + done.stderr).split())

    def wal(self, node: str) -> pathlib.Path:
        return pathlib.Path(self.pair.path(node), "data/pg_wal")

    def backup(self, name: str) -> None:
        self.pair.run("pg_basebackup", "-h", self.pair.path(self.primary), "-p", str(self.pair.ports[self.primary]), "-c", "fast", "--no-sync",
                      "-D", str(self.archive / name))

    def monitor_until(self, what: str, test: Callable[[], object]) -> None:
        def is_reached() -> object:
            self.vouch(self.primary, "monitor")
            self.vouch(self.standby, "monitor")
            return test()
        wait_for(what, is_reached)

    def replicate(self) -> None:
        end = self.sql("begin; insert into t values (1); commit; select pg_current_wal_flush_lsn()")
        wait_for("the standby has replayed", lambda: self.pair.sql(self.standby, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t")

    def write(self, count: int) -> list[str]:
        names = [self.sql("insert into t values (1); select pg_walfile_name(pg_switch_wal())") for _ in range(count)]
        self.replicate()
        return names

    def recycle(self) -> None:
        self.sql("checkpoint")
        self.replicate()
        self.pair.sql(self.standby, "checkpoint")

    def has(self, names: list[str]) -> bool:
        return all((self.archive / name).exists() for name in names)

    def is_drained(self) -> bool:
        return not any(self.wal(self.primary).glob("archive_status/*.ready"))

    def fail_over(self) -> None:
        self.pair.stop(self.primary)
        self.primary, self.standby = self.standby, self.primary
        self.vouch(self.primary, "promote", "--assert-down=" + self.standby, "--reason=test")

    def primary_start(self) -> None:
        self.vouch(self.primary, "start")
        self.vouch(self.primary, "promote")
        self.monitor_until("the standby streams", lambda: self.sql("select count(*) from pg_stat_replication where sync_priority > 0") == "1")
        # If the primary crashes before the standby replays the new timeline, the promotion is vetoed for two seconds.
        self.replicate()

    def standby_start(self) -> None:
        self.vouch(self.standby, "start")
        if "vouch rejoin" in self.vouch(self.standby, "status"):
            self.vouch(self.standby, "stop")
            self.vouch(self.standby, "rejoin", "--yes")
            self.vouch(self.standby, "start")
        self.monitor_until("the standby is admitted", lambda: self.sql("select count(*) from pg_stat_replication where sync_priority > 0") == "1" and any(
            member["name"] == self.standby and member["admitted"] == "yes" for member in self.pair.told(self.primary, "status")["members"]))

    def reports(self, node: str) -> set[bool]:
        return {"new base backup" in self.vouch(node, "status"), "has a gap of" in self.vouch(node, "doctor"),
                'replication_archive_gap{cluster="pgsql"} 1' in self.vouch(node, "metrics")}

    def settle(self, names: list[str]) -> None:
        self.outage.unlink(missing_ok=True)
        self.monitor_until("all is archived and released", lambda: self.has(names) and self.is_drained() and not any(
            any(self.wal(node).glob("*.unarchived")) or self.pair.sql(node, "show wal_recycle") == "off" for node in self.pair.ports))


def failover(it: Servers) -> None:
    it.settle([])
    unreported = it.write(1)
    wait_for("the segment is archived", it.is_drained)
    it.outage.touch()
    names = it.write(3)
    it.recycle()
    it.fail_over()
    it.outage.unlink()
    it.sql("select pg_switch_wal()")
    wait_for("the archiver is idle", it.is_drained)
    check("control: PostgreSQL alone leaves a gap", not any(it.has([name]) for name in names))
    failures = it.sql("select failed_count from pg_stat_archiver")
    it.monitor_until("the gap is closed", lambda: it.has(unreported + names))
    check("the new primary archives the backlog, and no duplicate", it.sql("select failed_count from pg_stat_archiver") == failures)
    check("a closed gap is not reported", it.reports(it.primary) == {False})
    it.standby_start()


def three_failovers(it: Servers) -> None:
    it.settle([])
    it.outage.touch()
    names = []
    for _ in range(3):
        names += it.write(1)
        it.fail_over()
        it.standby_start()
    it.pair.sql(it.standby, "alter system reset wal_recycle")
    it.vouch(it.standby, "monitor")
    check("recycling stays off while links exist", "wal_recycle" in (it.wal(it.standby).parent / "postgresql.auto.conf").read_text())
    check("an outage is no gap", it.reports(it.primary) == {False})
    it.settle(names)
    check("three failovers in an outage leave no history file out", it.has([name[:8] + ".history" for name in names]))


def overflow(it: Servers) -> list[str]:
    """Fails over after the standby has removed the oldest unarchived segments."""
    it.outage.touch()
    names = it.write(9)
    it.recycle()
    check("a standby retains no more than the limit", not (it.wal(it.standby) / names[0]).exists())
    it.fail_over()
    it.outage.unlink()
    it.monitor_until("the rest is archived", lambda: it.has(names[-1:]))
    check("status, doctor and the metric report the gap", it.reports(it.primary) == {True})
    return names


def without_room(it: Servers) -> None:
    state = it.pair.path(it.standby) + "/state"
    before = sorted(it.wal(it.standby).iterdir())
    script = 'cd $0; mount -t tmpfs -o size=32M none $0; cp -a . $0; cd /; exec "$@"'
    command = ["unshare", "--mount", "sh", "-ec", script, state, two_servers.BUILD + "/vouch", f"--config={it.pair.path(it.standby)}.conf",
               "--node=" + it.standby, "rejoin", "--yes", "--method=copy"]
    done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    check("without room for the last copies, a rejoin needs --discard",
          done.returncode and "--discard=unarchived-wal" in done.stderr and before == sorted(it.wal(it.standby).iterdir()), done)
    done = subprocess.run([*command, "--discard=unarchived-wal"], capture_output=True, text=True, check=False)
    check("with --discard, the rejoin proceeds", done.returncode == 0, done)


def outdated_record(it: Servers) -> None:
    """The primary does no round, like one of an earlier release."""
    it.vouch(it.primary, "stop")
    it.vouch(it.primary, "start")
    it.vouch(it.primary, "promote")
    it.vouch(it.standby, "monitor")
    for _ in range(9):
        it.write(1)
    wait_for("the archiver is idle", it.is_drained)
    it.vouch(it.standby, "monitor")
    retained = it.pair.sql(it.standby, "select pg_last_wal_replay_lsn() - restart_lsn from pg_replication_slots where slot_name = 'vouch__archive'")
    check("a primary that ignores its record makes no standby retain WAL", int(retained) < 16 << 20, retained)


def former_primary(it: Servers) -> None:
    names = overflow(it)
    it.vouch(it.standby, "start")
    if "vouch rejoin" not in it.vouch(it.standby, "status"):
        it.recycle()
        check("control: the former primary's restartpoint removes unarchived WAL", not (it.wal(it.standby) / names[0]).exists())
        it.write(2)
    check("a standby reports the gap too", it.reports(it.standby) == {True})
    it.vouch(it.standby, "stop")
    plan = it.vouch(it.standby, "rejoin", "--yes", "--method=copy")
    check("a rejoin keeps the last copies", "archive lacks are kept" in plan, plan)
    it.vouch(it.primary, "monitor")
    check("the base backup of a rejoin does not end the report", it.reports(it.primary) == {True})
    it.standby_start()
    it.settle(names)
    check("the former primary's WAL closes the gap", it.reports(it.primary) | it.reports(it.standby) == {False})


def restart(it: Servers) -> None:
    it.outage.touch()
    names = it.write(8)
    it.sql("checkpoint")
    it.pair.stop(it.primary)
    it.outage.unlink()
    it.vouch(it.primary, "start")
    it.vouch(it.primary, "promote")
    it.settle(names)
    check("a restart keeps a backlog beyond the limit", it.reports(it.primary) == {False})
    it.vouch(it.standby, "stop")
    it.standby_start()


def damaged(it: Servers) -> None:
    it.outage.touch()
    names = it.write(2)
    (it.archive / names[0]).write_text("cut short")
    it.fail_over()
    it.outage.unlink()
    it.monitor_until("the archiver passes the damaged file", lambda: it.has(names))
    check("a damaged file in the archive is a gap", it.reports(it.primary) == {True})
    (it.archive / names[0]).unlink()
    it.standby_start()
    it.settle(names)
    check("a removed file is archived again", it.reports(it.primary) == {False})


def unreadable_archive(it: Servers) -> None:
    it.configure(archive_command=it.command.replace("test ! -f", "! test -f"))
    it.write(1)
    wait_for("the segment is archived", it.is_drained)
    it.outage.touch()
    names = it.write(1)
    it.fail_over()
    it.outage.unlink()
    it.monitor_until("the archiver passes the duplicate", lambda: it.has(names))
    check("a refused duplicate is kept, and blocks nothing", any(it.wal(it.primary).glob("*.unarchived")))
    it.standby_start()
    it.configure(restore_command=f"cp {it.archive}/%f %p")
    it.settle(names)


def has_histories(it: Servers) -> bool:
    return it.has(["%08X.history" % timeline for timeline in range(2, int(it.sql("select pg_walfile_name(pg_current_wal_lsn())")[:8], 16))])


def cloned_in_outage(it: Servers) -> None:
    it.settle(it.write(1))
    it.outage.touch()
    for _ in range(2):
        it.pair.stop(it.primary)
        it.primary_start()
    it.vouch(it.standby, "stop")
    it.vouch(it.standby, "rejoin", "--yes", "--method=copy")
    it.standby_start()
    names = it.write(1)
    it.fail_over()
    it.standby_start()
    it.settle(names)
    check("a re-cloned node archives the history files that its base backup lacked", has_histories(it))


def without_archive_mode(it: Servers) -> None:
    it.pair.sql(it.standby, "alter system set archive_mode = off")
    it.vouch(it.standby, "stop")
    it.standby_start()
    it.fail_over()
    it.standby_start()
    names = it.write(1)
    it.configure(archive_mode="on")
    it.pair.stop(it.primary)
    it.primary_start()
    it.settle(names)
    check("a primary archives what it wrote before archive_mode was turned on", has_histories(it))


def deleted_wal(it: Servers) -> None:
    it.outage.touch()
    names = it.write(3)
    it.recycle()
    it.pair.stop(it.primary)
    it.pair.run("pg_archivecleanup", str(it.wal(it.primary)), names[-1])
    it.primary_start()
    it.settle(names)
    check("WAL that was deleted on the stopped primary is fetched from the standby", it.reports(it.primary) == {False})


def truncated_gzip(it: Servers) -> None:
    it.configure(restore_command="", archive_command=f"test ! -f {it.archive}/%f.gz && gzip -1 <%p >{it.archive}/%f.gz")
    name = it.sql("insert into t values (1); select pg_walfile_name(pg_current_wal_insert_lsn())")
    (it.archive / (name + ".gz")).write_text("cut short")
    it.write(1)
    it.pair.stop(it.primary)
    it.primary_start()
    it.monitor_until("the archiver passes the truncated file", it.is_drained)
    check("a truncated compressed file does not count as archived", (it.wal(it.primary) / (name + ".unarchived")).exists())
    it.configure(archive_command=it.command)
    it.settle([name])


def restore(it: Servers) -> None:
    rows = it.sql("insert into t values (1); select count(*) from t")
    it.settle([it.sql("select pg_walfile_name(pg_switch_wal())")])
    copy = it.archive / "first"
    (copy / "standby.signal").rename(copy / "recovery.signal")
    it.pair.run("pg_ctl", "-wD", str(copy), "-l", f"{copy}/log", "start", "-o",
                f"-h '' -k {copy} -p 5432 -c archive_mode=off -c restore_command='cp {it.archive}/%f %p'")
    try:
        def count() -> str:
            return str(it.pair.run("psql", "-XAth", str(copy), "-c", "select count(*) from t having not pg_is_in_recovery()", "postgres",
                                   stdout=subprocess.PIPE)).strip()
        wait_for("the recovery has ended", count)
        check("the first backup recovers every commit", count() == rows, (count(), rows))
    finally:
        it.pair.run("pg_ctl", "-wD", str(copy), "-m", "immediate", "stop")


def new_backup(it: Servers) -> None:
    overflow(it)
    it.outage.touch()
    it.backup("second")
    it.vouch(it.primary, "monitor")
    check("a base backup whose end is not archived does not end the report", it.reports(it.primary) == {True})
    it.outage.unlink()
    it.monitor_until("the backup's end is archived", it.is_drained)
    it.vouch(it.primary, "monitor")
    check("a new base backup ends the report", it.reports(it.primary) == {False})


def main() -> int:
    with two_servers.streaming(sys.argv[1] if sys.argv[1:] else two_servers.programs() or "") as pair:
        it = Servers(pair)
        try:
            for case in (failover, three_failovers, former_primary, restart, damaged, unreadable_archive, cloned_in_outage,
                         without_archive_mode, deleted_wal, outdated_record, restore, truncated_gzip, new_backup, without_room):
                case(it)
        except RuntimeError:
            for node in pair.ports:
                print("#", node, it.vouch(node, "monitor"), (it.wal(node).parent / "vouch.archive").read_text(),
                      sorted(path.name for path in it.wal(node).glob("**/*.*")))
            raise
    return two_servers.exit_code()


if __name__ == "__main__":
    sys.exit(main())
