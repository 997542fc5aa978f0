# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""A real server of each major version of PostgreSQL, driven through vouch's engine without a cluster."""
import concurrent.futures
import contextlib
import os
import pwd
import re
import shutil
import signal
import subprocess
import sys
import time
from typing import Any, Callable

import ports

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
from checks import Checks  # noqa: E402

TOP = os.environ.get("TOP_SRCDIR", os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
BUILD = os.environ.get("TOP_BUILDDIR", os.path.join(TOP, "build", "tree"))
ENGINE = os.path.join(BUILD, "tests", "cluster", "engine_try")
MAJORS = ("14", "15", "16", "17", "18", "19")
NAME = "pg_majors"
USER = "postgres" if os.getuid() == 0 else pwd.getpwuid(os.getuid()).pw_name
SHUT_DOWN, IN_PRODUCTION = "1", "6"


def number(lsn: str) -> int:
    high, low = lsn.split("/")
    return int(high, 16) << 32 | int(low, 16)


def as_vouch(value: object) -> str:
    """A server's value as vouch writes it; from 19 on PostgreSQL fills positions up with zeros."""
    text = str(value)
    return "%X/%X" % (number(text) >> 32, number(text) & 0xffffffff) if re.fullmatch("[0-9A-F]+/[0-9A-F]+", text) else text


class Database(Checks):
    """A server of one major, and the engine's view of it."""

    def __init__(self, major: str, bindir: str, directory: str) -> None:
        super().__init__("%s: PostgreSQL %s" % (NAME, major))
        self.major, self.bindir, self.directory = major, bindir, directory
        self.data = directory + "/n1"
        self.port, self.k = ports.reserve(2), "0"

    def engine(self, *words: str, check: bool = True, node: str = "n1") -> dict[str, str]:
        """What engine_try prints, as a dictionary of its first values."""
        done = subprocess.run([ENGINE, self.directory, str(self.port), node, *words], capture_output=True, text=True,
                              env={**os.environ, "ENGINE_TRY_BINDIR": self.bindir, "ENGINE_TRY_K": self.k}, timeout=90,
                              check=False)
        if check and done.returncode != 0:
            raise RuntimeError("%s: %s" % (" ".join(words), done.stderr or done.stdout))
        self.said, self.printed = done.stderr, done.stdout
        return dict(reversed(re.findall(r"(\w+)=(\S*)", done.stdout)))

    def make(self) -> None:
        user = pwd.getpwnam(USER)
        identity: dict[str, Any] = {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []} if os.getuid() == 0 else {}
        subprocess.run([self.bindir + "/initdb", "-D", self.data, "-U", "postgres", "-A", "trust", "--no-sync",
                        "--data-checksums", "--locale=C", "-E", "UTF8"], check=True, stdout=subprocess.DEVNULL,
                       cwd="/", env={"PATH": os.environ["PATH"]}, **identity)
        with open(self.data + "/postgresql.conf", "a") as out:
            out.write("listen_addresses = '127.0.0.1'\nshared_buffers = 16MB\nfsync = off\nautovacuum = off\n"
                      "wal_keep_size = 256MB\nmax_standby_streaming_delay = -1\n"
                      # Each another one, so that none is taken for its sister.
                      "max_connections = 31\nmax_worker_processes = 7\nmax_wal_senders = 11\n"
                      "max_prepared_transactions = 13\nmax_locks_per_transaction = 37\n"
                      "unix_socket_directories = '%s/applications, /nowhere, @%s'\n" % (self.directory, self.directory))
        os.mkdir(self.directory + "/applications")
        shutil.chown(self.directory + "/applications", USER)

    def sql(self, *statements: str, host: str | None = None) -> Any:
        import psycopg2
        connection = psycopg2.connect(host=host or self.directory, port=self.port, user="postgres", dbname="postgres")
        connection.autocommit = True
        with connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)
            row = cursor.fetchone() if cursor.description else None
        connection.close()
        return row and [as_vouch(value) for value in row]

    def start(self, *primary: str) -> None:
        self.engine("start", "i" + self.major, *primary)

    def streams(self) -> bool:
        return self.sql("SELECT count(*) FROM pg_stat_replication WHERE application_name = 'n2' AND state = 'streaming'") == ["1"]

    def wait_for(self, what: str, test: Callable[[], object]) -> None:
        end = time.monotonic() + 60
        while not test():
            if time.monotonic() > end:
                raise RuntimeError("not so after a minute: %s: %s" % (what, self.said or self.engine("local")))
            time.sleep(0.1)

    def killed(self) -> None:
        """As when the power goes: nobody writes a last checkpoint."""
        with open(self.data + "/postmaster.pid") as file:
            pid = int(file.readline())
        children = subprocess.run(["pgrep", "-P", str(pid)], capture_output=True, text=True, check=False).stdout.split()
        for process in (pid, *map(int, children)):
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, signal.SIGKILL)
        end = time.monotonic() + 30
        while self.engine("local", check=False).get("state") != "crashed":
            if time.monotonic() > end:
                raise RuntimeError("killed, and does not count as crashed: " + self.said)
            time.sleep(0.1)


def connect(it: Database, node: str) -> Any:
    import psycopg2
    connection = psycopg2.connect(host=it.directory, port=it.port + (node == "n2"), user="postgres", dbname="postgres")
    connection.autocommit = True
    return connection


def programs(major: str) -> str | None:
    """Those of this machine, or else those of contrib/postgresql-get."""
    installed = "/usr/lib/postgresql/%s/bin" % major
    if os.path.exists(installed + "/initdb"):
        return installed
    done = subprocess.run([TOP + "/contrib/postgresql-get", major], capture_output=True, text=True, check=False)
    if done.returncode == 0:
        return done.stdout.strip()
    print("skip pg_majors: PostgreSQL %s is not to be had here: %s" % (major, done.stderr.strip().replace("\n", " | ")),
          flush=True)
    return None


def main(run: Callable[[str], int]) -> int:
    if subprocess.run(["make", "-s", "-C", BUILD, "tests/cluster/engine_try"], stdout=subprocess.DEVNULL,
                      check=False).returncode != 0:
        print("not ok pg_majors: engine_try does not build", flush=True)
        return 1
    majors = sys.argv[1:] or ((MAJORS[0], MAJORS[-1]) if os.environ.get("VOUCH_FEW_MAJORS") else MAJORS)
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        return 1 if sum(pool.map(run, majors)) else 0
