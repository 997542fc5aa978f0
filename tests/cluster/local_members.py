# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-any-generics
"""Members without a cluster manager (manager=none), as plain servers on this machine."""
from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "unit"))
import ports  # noqa: E402
from labtest import PG_BIN, STAGE, Failed  # noqa: E402

SETTINGS = "listen_addresses = '127.0.0.1'\nshared_buffers = 16MB\nmax_connections = 40\nwal_keep_size = 64MB\n"
# What each of them hands to a program that it starts.
CALLERS = {"service": {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "INVOCATION_ID": "1"},
           "cron": {"PATH": "/usr/bin:/bin", "SHELL": "/bin/sh", "HOME": "/root", "LOGNAME": "root"},
           "terminal": {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "TERM": "xterm", "HOME": "/root", "LANG": "C.UTF-8"}}


class Servers:
    """The members n1, n2, ...; n1 was adopted, and none runs yet."""

    def __init__(self, top: str, count: int, k: int, *initdb: str) -> None:
        self.top, self.initdb = top, initdb
        self.ports = {"n%d" % (i + 1): ports.reserve() for i in range(count)}
        self.names = list(self.ports)
        members = " ".join("%s=127.0.0.1:%d" % one for one in self.ports.items())
        for name in self.names:
            os.mkdir(self.path(name))
            shutil.chown(self.path(name), "postgres")
            with open(self.path(name) + ".conf", "w", encoding="utf-8") as out:
                out.write("name=pgsql\nmanager=none\nserver_module=off\nk=%d\nmembers=%s\nbindir=%s\npgdata=%s/data\nsocket_dir=%s\n"
                          "state_dir=%s.state\n" % (k, members, PG_BIN.rstrip("/"), self.path(name), self.path(name),
                                                    self.path(name)))
        self.begin()

    def path(self, name: str) -> str:
        return os.path.join(self.top, name)

    def postgres(self, *words: str) -> str:
        done = subprocess.run(["runuser", "-u", "postgres", "--", *words], capture_output=True, text=True, check=False,
                              cwd=self.top, stdin=subprocess.DEVNULL, timeout=120)
        if done.returncode != 0:
            raise Failed("%s: %s" % (" ".join(words), done.stderr))
        return done.stdout.strip()

    def begin(self) -> None:
        first, data = self.names[0], self.path(self.names[0]) + "/data"
        self.postgres(PG_BIN + "initdb", "-D", data, "-A", "trust", "--no-sync", *self.initdb)
        with open(data + "/postgresql.conf", "a", encoding="utf-8") as out:
            out.write(SETTINGS)
        self.postgres(PG_BIN + "pg_ctl", "-w", "-D", data, "-l", data + ".log", "-o",
                      "-p %d -k %s" % (self.ports[first], self.path(first)), "start")
        self.sql(first, "create role vouch login replication")
        self.sql(first, "create table t (i int)")
        done = self.call([STAGE + "/usr/bin/vouch", *self.options(first), "adopt"])
        if done.returncode != 0:
            raise Failed("adopt: " + done.stderr)
        for name in self.names[1:]:
            self.postgres(PG_BIN + "pg_basebackup", "-h", "127.0.0.1", "-p", str(self.ports[first]), "-U", "vouch",
                          "-c", "fast", "-D", self.path(name) + "/data")
        self.postgres(PG_BIN + "pg_ctl", "-w", "-D", data, "-m", "fast", "stop")

    def end(self) -> None:
        for name in self.names:
            if os.path.exists(self.path(name) + "/data/postmaster.pid"):
                with contextlib.suppress(Failed):
                    self.postgres(PG_BIN + "pg_ctl", "-w", "-D", self.path(name) + "/data", "-m", "immediate", "stop")

    def sql(self, name: str, query: str) -> str:
        return self.postgres("psql", "-XAtqd", "postgres", "-h", self.path(name), "-p", str(self.ports[name]), "-c", query)

    def replay_halt(self, name: str, signal: str = "-STOP") -> None:
        """It receives WAL and does not replay it, so that it cannot be promoted."""
        with open(self.path(name) + "/data/postmaster.pid", encoding="utf-8") as file:
            self.postgres("pkill", signal, "-P", file.readline().strip(), "-f", "startup")

    def options(self, name: str) -> list[str]:
        return ["--config=%s.conf" % self.path(name), "--node=" + name]

    def call(self, words: list[str], environment: dict[str, str] | None = None) -> subprocess.CompletedProcess[str]:
        return subprocess.run(words, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL, timeout=300,
                              env=environment or CALLERS["service"])

    def agent(self, name: str, action: str) -> int:
        return self.call([STAGE + "/usr/bin/vouch", *self.options(name), "--timeout=120", action]).returncode

    def promote_words(self, name: str, *options: str) -> list[str]:
        return [STAGE + "/usr/bin/vouch-promote", *self.options(name), "--timeout=100", "--reason=test", *options]

    def promote(self, name: str, *options: str) -> tuple[int, dict]:
        done = self.call(self.promote_words(name, *options))
        return done.returncode, json.loads(done.stdout)

    def primaries(self) -> list[str]:
        return [name for name in self.names if self.sql(name, "select pg_is_in_recovery()") == "f"]

    def lead(self) -> None:
        """What the timer does, until every other member streams and was admitted; then a commit, which all of them get."""
        primary, others = self.primaries()[0], str(len(self.names) - 1)
        streaming = 0
        for _ in range(100):
            for name in self.names:
                self.agent(name, "monitor")
            if self.sql(primary, "select count(*) from pg_stat_replication where state = 'streaming'") == others:
                streaming += 1
            if streaming == 3:
                self.sql(primary, "insert into t values (1)")
                return
        raise Failed("not every standby follows " + primary)


@contextlib.contextmanager
def servers(count: int, k: int, *initdb: str) -> Iterator[Servers]:
    """Started as standbys, and n1 promoted again."""
    top = tempfile.mkdtemp(prefix="vouch-plain-")
    os.chmod(top, 0o755)
    it = None
    try:
        it = Servers(top, count, k, *initdb)
        codes = [it.agent(name, "start") for name in it.names]
        if any(codes) or it.promote("n1")[0] != 0:
            raise Failed("the servers do not start, or n1 is not promoted: %s" % codes)
        it.lead()
        yield it
    finally:
        if it:
            it.end()
        shutil.rmtree(top, ignore_errors=True)
