#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What a new major version rejects is found before the old server stops, and old backups outlast an upgrade and its revert.
The servers are plain ones, and upgrade_try runs the command's local steps."""
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable, Iterator

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("cluster", "unit")]
import ports  # noqa: E402
from labtest import PATIENCE_S, TOP, Failed, Report, main  # noqa: E402
from majors import BUILD, programs  # noqa: E402

DRIVER = "tests/cluster/upgrade_try"


def run(*command: object, check: bool = True) -> str:
    done = subprocess.run(["runuser", "-u", "postgres", "--", *map(str, command)], cwd="/", text=True, timeout=900, check=False,
                          stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if check and done.returncode != 0:
        raise Failed(f"{command}: {done.stdout[-1500:]}")
    return done.stdout.strip()


def wait_for(what: str, test: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE_S
    while not test():
        if time.monotonic() > end:
            raise Failed("timed out: " + what)
        time.sleep(0.5)


class Server:
    def __init__(self, base: Path, old: int, new: int) -> None:
        self.base, self.new, self.port = base, new, ports.reserve(1)
        self.old_bin, self.new_bin = programs(str(old)), programs(str(new))

    def put(self, name: str, *lines: str, mode: str = "a") -> None:
        with open(self.base / name, mode) as file:
            file.writelines(line + "\n" for line in lines)
        shutil.chown(self.base / name, "postgres")

    def sql(self, *statements: str) -> str:
        return run("psql", "-XAtq", "-vON_ERROR_STOP=1", "-h", self.base, "-p", self.port, *("-c" + text for text in statements))

    def start(self, name: str = "n1", options: str = "") -> None:
        (self.base / name / "standby.signal").unlink(missing_ok=True)
        bindir = self.new_bin if name == f"n1-{self.new}" else self.old_bin
        try:
            run(f"{bindir}/pg_ctl", "-D", self.base / name, "-l", self.base / "log", "-o", options, "start")
        except Failed as error:
            raise Failed((self.base / "log").read_text()[-1200:]) from error
        wait_for("the end of recovery", lambda: self.sql("select pg_is_in_recovery()") == "f")

    def stop(self) -> None:
        for file in self.base.glob("*/postmaster.pid"):
            run(f"{self.old_bin}/pg_ctl", "-D", file.parent, "stop", check=False)

    def do(self, action: str) -> str:
        words = (self.base, self.port, self.old_bin, self.new_bin, self.new, action)
        return " ".join(run(self.base / "upgrade_try", *words, check=False).split())

    def complete(self, action: str) -> str:
        if not (output := self.do(action)).endswith("DONE"):
            logs = sorted(self.base.glob("*/pg_upgrade_output.d/*/log/*"))
            errors = [line for log in logs for line in log.read_text().splitlines() if re.search("error:|ERROR|FATAL|PANIC|signal", line)]
            raise Failed(f"{output[-700:]} {errors}")
        return output

    def archive_await(self) -> None:
        self.sql("select pg_switch_wal()")
        wait_for("the archiver", lambda: not self.sql("select name from pg_ls_archive_statusdir() where name ~ 'ready'"))


@contextlib.contextmanager
def server(old: int, new: int, *settings: str) -> Iterator[Server]:
    subprocess.run(["make", "-s", "-C", BUILD, DRIVER], check=True, stdout=subprocess.DEVNULL)
    with tempfile.TemporaryDirectory() as directory:
        shutil.chown(directory, "postgres")
        shutil.copy(os.path.join(BUILD, DRIVER), directory)
        it = Server(Path(directory), old, new)
        run("mkdir", it.base / "state", it.base / "archive")
        run(f"{it.old_bin}/initdb", "-D", it.base / "n1", "-N", "-A", "trust", "-E", "UTF8", "--locale=C")
        it.put("n1/postgresql.conf", f"port = {it.port}", f"unix_socket_directories = '{it.base}'", "listen_addresses = ''",
               "shared_buffers = 16MB", "autovacuum = off", "wal_level = logical", *(line.replace("BASE", directory) for line in settings))
        try:
            it.start()
            yield it
        finally:
            it.stop()


def refused(report: Report, it: Server, name: str, *words: str, action: str = "try") -> str:
    output = it.do(action)
    error = output.partition("FAILED: ")[2]
    report.check(f"to {it.new}: {name} is refused while the old server runs",
                 all(word in error for word in words) and it.sql("select 1") == "1" and not list(it.base.glob("n1-*")), output[-900:])
    print("#", error)
    return error


def line_refused(report: Report, it: Server, file: str, line: str, *words: str) -> None:
    before = (it.base / file).read_text()
    it.put(file, line)
    refused(report, it, f"{line} in {file}", *words)
    (it.base / file).write_text(before)


def subscribe(it: Server) -> None:
    it.sql(*(f"create subscription s{n} connection 'host={it.base} port=1' publication p with (connect = false)" for n in range(11)),
           "select pg_replication_origin_advance('pg_' || oid, '1/1234') from pg_subscription")


def to_19(report: Report) -> None:
    """The available build of 19 has no pg_upgrade."""
    with server(15, 19, "max_replication_slots = 30", "Escape_String_Warning off", "include_if_exists 'BASE/outside.conf'") as it:
        subscribe(it)
        it.sql("alter system set old_snapshot_threshold = 10", "alter system set ssl_ecdh_curve = 'secp384r1'",
               "create role \"App\"; create function f(int) returns int return 1", "create text search configuration own (copy = simple)",
               "alter role \"App\" set default_text_search_config = 'public.own'; alter role \"App\" set role = 'App'",
               "alter function f set search_path = ''; alter role all set app.key = 'a=''b'; alter role all set datestyle = iso, dmy",
               "select pg_create_logical_replication_slot('cdc', 'pgoutput')")
        output = it.do("try")
        report.check("to 19: removed and renamed settings, eleven subscriptions and a slot pass", output.endswith("DONE"), output)
        for owner, setting in (('role "App" in database postgres', "escape_string_warning"), ("role all", "force_parallel_mode"),
                               ("database postgres", "standard_conforming_strings"), ("function f", "escape_string_warning")):
            it.sql(f"alter {owner} set {setting} = off")
            it.sql(refused(report, it, f"{setting} of {owner}", "RESET " + setting).rpartition("postgres: ")[2])
        it.put("outside.conf")
        line_refused(report, it, "outside.conf", "vacuum_defer_cleanup_age = 1", "vacuum_defer_cleanup_age", "outside.conf")
        line_refused(report, it, "n1/postgresql.auto.conf", "log_connections = t", "log_connections", "postgresql.auto.conf")
        line_refused(report, it, "n1/postgresql.conf", "standard_conforming_strings = off", "string literals", "postgresql.conf")
        line_refused(report, it, "n1/pg_hba.conf", "host all x 127.0.0.1/32 radius radiusservers=127.0.0.1 radiussecrets=x",
                     "radius", "pg_hba.conf", "line ")
        line_refused(report, it, "n1/postgresql.conf", "shared_preload_libraries = old_snapshot", "old_snapshot")
        line_refused(report, it, "n1/postgresql.conf", "max_replication_slots = 10", "replication origin pg_")
        line_refused(report, it, "n1/postgresql.conf", "io_method = sync", "15 on n1 could not read its own configuration")
        it.sql("select pg_create_physical_replication_slot('p' || n) from generate_series(1, 11) n")
        line_refused(report, it, "n1/postgresql.conf", "max_replication_slots = 11", "replication slot p11")


def to_18(report: Report) -> None:
    with server(17, 18, "max_replication_slots = 30", "autovacuum_max_workers = 20", "io_combine_limit = 256kB") as it:
        subscribe(it)
        it.sql("create role app; alter role app set session_preload_libraries = '$libdir/absent'")
        refused(report, it, "a role's missing library", "library absent", action="upgrade")
        it.sql("drop role app", "create table t (a int)", "select pg_create_logical_replication_slot('cdc', 'test_decoding')",
               "insert into t values (1)")
        refused(report, it, "a slot with a change", "slot cdc has changes", action="upgrade")
        it.sql("select pg_logical_slot_get_changes('cdc', null, null)", "analyze t")
        output = it.complete("upgrade")
        report.check("to 18: the plan names the new limit", "max_active_replication_origins. It is set to 30" in output, output)
        it.start("n1-18")
        seen = it.sql("select count(*) from pg_replication_origin_status where remote_lsn = '1/1234'", "show autovacuum_worker_slots",
                      "show io_max_combine_limit", "show data_checksums").split()
        report.check("to 18: the origins, the limits and the lack of checksums are kept", seen == ["11", "20", "256kB", "off"], seen)
        changes = it.sql("insert into t values (2)", "select data from pg_logical_slot_get_changes('cdc', null, null) where data ~ 'public'")
        report.check("to 18: a slot that was idle during ANALYZE is kept", changes == "table public.t: INSERT: a[integer]:2", changes)


def column_options(report: Report) -> None:
    with server(15, 19) as it:
        it.sql("create table t (a int); alter table t alter a set (n_distinct = -0.5)")
        output = it.do("try")
        report.check("to 19: known column options pass", output.endswith("DONE"), output)
        it.sql("update pg_attribute set attoptions = '{later=1}' where attrelid = 't'::regclass and attname = 'a'")
        refused(report, it, "the column option of a later minor release", "column option later", "latest minor release")


def recovered(it: Server, restore: Callable[[], object]) -> str:
    it.stop()
    shutil.rmtree(it.base / "restored", ignore_errors=True)
    restore()
    it.start("restored", "--archive_mode=off")
    rows = it.sql("select string_agg(a, ' ') from t")
    it.stop()
    return rows


def backup_outlasts(report: Report, it: Server, tool: str, restore: Callable[[], object],
                    switched: Callable[[str], object] = str) -> None:
    """`switched` points the backup tool to the data directory that runs."""
    it.sql("create table t as select 'old'::text a")
    it.complete("upgrade")
    switched(f"n1-{it.new}")
    it.start(f"n1-{it.new}")
    it.sql("insert into t values ('new')")
    it.archive_await()
    rows = recovered(it, restore)
    report.check(f"{tool}: an old backup recovers up to the upgrade", rows == "old", rows)
    it.complete("back")
    switched("n1")
    it.start()
    it.sql("insert into t values ('reverted')")
    for _ in range(2):
        it.archive_await()
        it.complete("monitor")
    rows = recovered(it, restore)
    report.check(f"{tool}: an old backup recovers past the revert", rows == "old reverted", rows)


def directory(report: Report) -> None:
    with server(17, 18, "archive_mode = on", "restore_command = 'cp BASE/archive/%f %p'",
                "archive_command = 'sh BASE/gate && test ! -f BASE/archive/%f && cp %p BASE/archive/%f'") as it:
        it.put("gate")
        run(f"{it.old_bin}/pg_basebackup", "-h", it.base, "-p", it.port, "-c", "fast", "-N", "-D", it.base / "backup")
        it.put("backup/recovery.signal")
        it.archive_await()
        it.put("gate", "false")
        it.sql("create table u ()")
        output = it.do("upgrade")
        report.check("directory: WAL that cannot be archived after the stop prevents the conversion",
                     "cannot archive" in output.partition("STOPPED")[2] and not list(it.base.glob("n1-*")), output[-900:])
        it.start()
        refused(report, it, "a failing archiver", "cannot archive", action="upgrade")
        # The archive is unavailable only during the shutdown, so the segment with the last commit stays behind.
        it.put("gate", "! grep -q stopping postmaster.pid", mode="w")
        it.sql("drop table u")
        it.archive_await()
        backup_outlasts(report, it, "directory", lambda: run("cp", "-a", it.base / "backup", it.base / "restored"))


def tools_install() -> None:
    """Debian 12's backup tools support PostgreSQL only up to 15."""
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-backups"], check=True)


def pgbackrest(report: Report) -> None:
    tools_install()
    command = "pgbackrest --config=BASE/pgbackrest.conf --stanza=db"
    with server(14, 15, "archive_mode = on", f"archive_command = '{command} archive-push %p'") as it:
        tool = command.replace("BASE", str(it.base)).split()

        def switched(name: str, action: str = "stanza-upgrade") -> None:
            it.put("pgbackrest.conf", "[global]", f"repo1-path={it.base}/archive", f"lock-path={it.base}/state", "log-level-file=off",
                   f"spool-path={it.base}/state", "compress-type=lz4", "[db]", f"pg1-path={it.base}/{name}", f"pg1-port={it.port}",
                   f"pg1-socket-path={it.base}", mode="w")
            run(*tool, "--no-online", action)

        switched("n1", "stanza-create")
        run(*tool, "--start-fast", "backup")
        label = next(it.base.glob("archive/backup/db/*F")).name
        backup_outlasts(report, it, "pgBackRest", lambda: run(*tool, f"--pg1-path={it.base}/restored", "--set", label, "restore"), switched)


def barman(report: Report) -> None:
    tools_install()
    command = "barman -c BASE/barman.conf"
    with server(14, 15, "archive_mode = on", "archive_command = 'cp %p BASE/part && mv BASE/part BASE/archive/db/incoming/%f'",
                f"restore_command = '{command} get-wal db %f >%p'") as it:
        tool = command.replace("BASE", str(it.base)).split()
        it.put("barman.conf", "[barman]", "barman_user = postgres", f"barman_home = {it.base}/archive", f"log_file = {it.base}/barman.log",
               "[db]", f"conninfo = host={it.base} port={it.port}", "backup_method = postgres", "archiver = on",
               "immediate_checkpoint = true", f"path_prefix = {it.old_bin}")
        run("mkdir", "-p", it.base / "archive/db/incoming")
        run(*tool, "switch-wal", "--force", "--archive", "--archive-timeout=180", "db")
        run(*tool, "backup", "db")

        def restore() -> None:
            run(*tool, "archive-wal", "db")
            run(*tool, "recover", "--get-wal", "db", "first", it.base / "restored")
            # Barman's own command would read the system's configuration.
            it.put("restored/postgresql.auto.conf", f"restore_command = '{' '.join(tool)} get-wal db %f >%p'")

        backup_outlasts(report, it, "Barman", restore)


if __name__ == "__main__":
    sys.exit(main({test.__name__: test for test in (to_19, to_18, column_options, directory, pgbackrest, barman)}))
