# SPDX-License-Identifier: GPL-2.0-or-later
"""Private servers without vouch's agent, which listen only on Unix sockets, and their clients."""
import contextlib
import json
import os
import pwd
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any, Callable, Iterator, Sequence

import psycopg2
import psycopg2.extras

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
from checks import Checks  # noqa: E402

TOP = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
OWNER = pwd.getpwnam("postgres") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
AS_OWNER: dict[str, Any] = {"user": OWNER.pw_uid, "group": OWNER.pw_gid, "extra_groups": []} if os.geteuid() == 0 else {}
PATIENCE_S = 180
SETTINGS = """listen_addresses = ''
shared_buffers = 16MB
fsync = off
autovacuum = off
max_connections = 40
max_prepared_transactions = 10
wal_sender_timeout = 0
wal_keep_size = 64MB
log_line_prefix = '[%p] '
"""
SCHEMA = """CREATE ROLE app LOGIN; CREATE ROLE member LOGIN REPLICATION; GRANT ALL ON SCHEMA public TO app; SET ROLE app;
CREATE TABLE t (id int PRIMARY KEY); CREATE UNLOGGED TABLE u (id int); GRANT SELECT ON t TO member;
CREATE PROCEDURE put(key int) LANGUAGE plpgsql AS 'BEGIN INSERT INTO t VALUES (key); COMMIT; END';
SELECT lo_from_bytea(4711, 'large')"""


def until(test: Callable[[], object]) -> None:
    began = time.monotonic()
    while not test():
        waited = time.monotonic() - began
        if waited > PATIENCE_S:
            raise TimeoutError("a condition was never met")
        time.sleep(min(0.005 + waited / 4, 0.5))


def insert(key: int) -> str:
    return f"INSERT INTO t VALUES ({key}) ON CONFLICT DO NOTHING"


def has_exited(pid: int) -> bool:
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
            return file.read().rpartition(") ")[2].startswith("Z")
    except OSError:
        return True


@contextlib.contextmanager
def suspended(pid: int) -> Iterator[None]:
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


class Installation(Checks):
    """One PostgreSQL with its module. `has_module` selects the test or its control."""

    def __init__(self, bindir: str, library: str) -> None:
        self.bindir, self.environment = bindir, {"PATH": os.environ["PATH"], "PGSERVICEFILE": "/nonexistent/vouch.service"}
        self.directory = tempfile.mkdtemp(prefix="vouch-module-")
        os.chown(self.directory, OWNER.pw_uid, -1)
        self.library: str = shutil.copy(library, self.directory)
        self.sources = os.path.dirname(library) + "/source"
        self.major = int(re.findall(r"\d+", self.run(bindir + "/postgres", "-V"))[0])
        self.servers: list[Server] = []
        self.has_module = False
        super().__init__(f"module {self.major}")

    def template_create(self) -> None:
        self.run(self.bindir + "/initdb", "-D", "template", "-U", "postgres", "-A", "trust", "--no-sync", "--wal-segsize=1",
                 "--locale=C", "-E", "UTF8")
        template = Server(self, "template")
        template.append("postgresql.conf", SETTINGS)
        template.start().sql(SCHEMA)
        template.stop()
        os.unlink(template.data + "/server.log")
        self.servers.clear()

    def close(self) -> None:
        self.clear()
        shutil.rmtree(self.directory)

    def run(self, *words: str, check: bool = True) -> str:
        return str(subprocess.run(words, cwd=self.directory, env={"PATH": os.environ["PATH"]}, check=check, text=True,
                                  stdout=subprocess.PIPE, **AS_OWNER).stdout)

    def compile(self, source: str, *more: str) -> str:
        """Builds a library with the same headers as the module."""
        library = f"{self.directory}/{os.path.basename(source).removesuffix('.c')}.so"
        headers = self.run(self.bindir + "/pg_config", "--includedir-server").strip()
        subprocess.run(["cc", "-shared", "-fPIC", "-D_GNU_SOURCE", "-I", headers, "-I", self.sources, "-o", library, source, *more],
                       check=True)
        return library

    def server(self, name: str = "primary") -> "Server":
        self.run("cp", "-a", "template", name)
        return Server(self, name)

    def discard(self, server: "Server") -> None:
        self.servers.remove(server)
        server.stop(signal.SIGQUIT)
        faults = [line for line in server.log().splitlines()
                  if any(sign in line for sign in ("Sanitizer", "runtime error", "by signal 11", "by signal 6", "PANIC"))]
        if faults:
            self.check_equal("no process crashes", faults, [])
        shutil.rmtree(server.data)

    def clear(self) -> None:
        while self.servers:
            self.discard(self.servers[-1])

    def full_name(self, name: str) -> str:
        return super().full_name(name if self.has_module else "control for: " + name)

    def differs(self, name: str, observed: object, module: object, stock: object) -> None:
        self.check_equal(name, observed, module if self.has_module else stock)


class Server:
    process: "subprocess.Popen[bytes]"
    agent: "Session"

    def __init__(self, installation: Installation, name: str) -> None:
        self.installation, self.data, self.serial = installation, f"{installation.directory}/{name}", 0
        installation.servers.append(self)

    def append(self, name: str, text: str) -> None:
        with open(f"{self.data}/{name}", "a", encoding="utf-8") as file:
            os.fchown(file.fileno(), OWNER.pw_uid, -1)
            file.write(text)

    def log(self) -> str:
        with open(self.data + "/server.log", encoding="utf-8", errors="replace") as file:
            return file.read()

    def start(self, names: str = "", *settings: str, standby: bool = False, libraries: Sequence[str] = (),
              wrapper: Sequence[str] = ()) -> "Server":
        """A control has its contract in a file, so that a reload can change it."""
        it = self.installation
        if it.has_module:
            settings, libraries = (*settings, "synchronous_standby_names=" + names), (*libraries, it.library)
        else:
            self.append("postgresql.conf", f"synchronous_standby_names = '{names}'\n")
        if standby:
            self.append("standby.signal", "")
        with open(self.data + "/server.log", "ab") as log:
            os.fchown(log.fileno(), OWNER.pw_uid, -1)
            self.process = subprocess.Popen(
                [*wrapper, it.bindir + "/postgres", "-D", self.data, "-k", self.data, "-p", "5432", "--vouch.member_role=member",
                 "--shared_preload_libraries=" + ",".join(libraries), *("--" + setting for setting in settings)],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", env=it.environment, **AS_OWNER)
        until(self.is_ready)
        self.agent = self.agent_session()
        return self

    def is_ready(self) -> bool:
        if self.process.poll() is not None:
            raise RuntimeError("the server did not start")
        with contextlib.suppress(FileNotFoundError), open(self.data + "/postmaster.pid", encoding="utf-8") as file:
            words = file.read().split()
            return words[:1] == [str(self.process.pid)] and words[-1] == "ready"
        return False

    def stop(self, how: int = signal.SIGINT) -> None:
        self.process.send_signal(how)
        self.process.wait(PATIENCE_S)

    def agent_session(self, **options: Any) -> "Session":
        return Session(self, "postgres", application_name="vouch", options="-c vouch.state= -c synchronous_commit=local", **options)

    def sql(self, *statements: str) -> Any:
        """Runs as the agent, and raises errors."""
        return self.agent.execute(statements)

    def state(self) -> Any:
        return json.loads(self.sql("SELECT current_setting('vouch.state')"))

    def rows(self) -> Any:
        return self.sql("SELECT array(SELECT id FROM t ORDER BY 1)")

    def pid(self, kind: str) -> int:
        query = f"SELECT max(pid) FROM pg_stat_activity WHERE backend_type LIKE '{kind}'"
        until(lambda: self.sql(query))
        return int(self.sql(query))

    def event(self, pid: int) -> Any:
        return self.sql(f"SELECT max(wait_event) FROM pg_stat_get_activity({pid})")

    def promote(self) -> None:
        self.sql("SELECT pg_promote(false)")
        until(lambda: not self.sql("SELECT pg_is_in_recovery()"))

    def reload(self) -> None:
        """The postmaster has signalled all processes before it accepts the next connection."""
        count = self.log().count("received SIGHUP")
        self.process.send_signal(signal.SIGHUP)
        until(lambda: self.log().count("received SIGHUP") > count)
        self.agent = self.agent_session()

    def contract(self, names: str, settles: bool = True) -> None:
        if not self.installation.has_module:
            self.append("postgresql.conf", f"synchronous_standby_names = '{names}'\n")
            self.reload()
            return
        self.serial += 1
        self.sql(f"SET vouch.contract = '{self.state()['run']} {self.serial} {names}'")
        until(lambda: not settles or self.state()["stale_processes"] == 0)


Statement = str | Callable[[Any], object]


class Session:
    """An outcome is a value, "success", "warning", an SQLSTATE, "disconnected" or "waits"."""
    thread: threading.Thread

    def __init__(self, server: Server, user: str = "app", **options: Any) -> None:
        self.server = server
        self.connection = psycopg2.connect(host=server.data, port=5432, user=user, dbname="postgres", **options)
        if "connection_factory" not in options:
            self.connection.autocommit = True
        self.pid: int = self.connection.get_backend_pid()
        self.outcome: Any = None
        self.message = ""

    def execute(self, statements: Sequence[Statement]) -> Any:
        cursor = self.connection.cursor()
        for statement in statements:
            if isinstance(statement, str):
                cursor.execute(statement)
            else:
                statement(cursor)
        return cursor.fetchone()[0] if cursor.description else "warning" if self.connection.notices else "success"

    def run(self, *statements: Statement) -> Any:
        try:
            self.outcome = self.execute(statements)
        except psycopg2.Error as error:
            self.message, self.outcome = str(error), "disconnected" if self.connection.closed else error.pgcode
        return self.outcome

    def send(self, *statements: Statement) -> "Session":
        """Returns when the statements have finished, or wait in the server."""
        self.outcome = "waits"
        self.thread = threading.Thread(target=self.run, args=statements, daemon=True)
        self.thread.start()
        return self.settle()

    def settle(self) -> "Session":
        until(lambda: not self.thread.is_alive() or self.server.event(self.pid) in ("SyncRep", "Extension", "transactionid"))
        return self

    def cancel(self) -> None:
        """PostgreSQL signals the process and then its group. A running process can take that for two cancels."""
        with suspended(self.pid):
            self.connection.cancel()

    def after_interruption(self) -> Any:
        until(lambda: not self.thread.is_alive() or f"[{self.pid}] LOG:  vouch keeps" in self.server.log())
        return self.settle().outcome

    def result(self) -> Any:
        self.thread.join(PATIENCE_S)
        return self.outcome


class Standby(Session):
    """A replication client that acknowledges only when the test asks it to."""

    def __init__(self, server: Server, name: str) -> None:
        super().__init__(server, "member", application_name=name, connection_factory=psycopg2.extras.PhysicalReplicationConnection)
        self.cursor = self.connection.cursor()
        self.cursor.start_replication(start_lsn=self.flushed(), status_interval=3600)
        self.report_await("state = 'streaming'")

    def flushed(self) -> int:
        return int(self.server.sql("SELECT pg_current_wal_flush_lsn() - '0/0'"))

    def report_await(self, condition: str) -> None:
        until(lambda: self.server.sql(f"SELECT {condition} FROM pg_stat_replication WHERE pid = {self.pid}"))
        until(lambda: self.server.event(self.pid) == "WalSenderMain")

    def acknowledge(self, lsn: int = 0) -> "Standby":
        lsn = lsn or self.flushed()
        self.cursor.send_feedback(write_lsn=lsn, flush_lsn=lsn, apply_lsn=lsn, force=True)
        self.report_await(f"flush_lsn - '0/0' = {lsn}")
        return self


def primary(it: Installation, names: str, *settings: str) -> Server:
    """A server whose clients may read."""
    server = it.server().start(names, *settings)
    server.sql("SET vouch.reads = 'release'")
    return server
