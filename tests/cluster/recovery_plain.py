# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster without Pacemaker for the recovery campaign, and the operator of contrib/doc/without-pacemaker.md."""
import contextlib
import json
import os
import shutil
import signal
import time
from collections.abc import Collection, Sequence
from pathlib import Path

from labtest import STAGE, Failed
from recovery_cluster import SETTINGS, Cluster
from recovery_server import HOME, LocalServer, Server, copy, make_empty
from recovery_sql import TIMEOUT_S, Session, happens, until

VOUCH = os.path.realpath(STAGE + "/usr/bin/vouch")
PROMOTION_ROUNDS = 3


class PlainCluster(Cluster):
    def __init__(self, top: Path, major: int) -> None:
        super().__init__(top, major)
        self.members = {name: LocalServer(name, top) for name in ("n1", "n2", "n3")}
        self.servers = []
        self.output = ""  # of the last command
        (top / "report").write_text('#!/bin/sh\nexec %s --config=%s/"$1".conf --node="$1" report\n' % (VOUCH, top))
        (top / "report").chmod(0o755)

    def attempt(self, servers: Sequence[Server], *words: str) -> str:
        """Runs a command on these members at once. Returns the output of those on which it failed."""
        running = {one.name: self.members[one.name].spawn("root", VOUCH, "--config=%s/%s.conf" % (self.top, one.name),
                                                          "--node=" + one.name, "--timeout=%d" % TIMEOUT_S, *words)
                   for one in servers}
        failures = ""
        for name, process in running.items():
            try:
                self.output = process.communicate(timeout=2 * TIMEOUT_S)[0]
            finally:
                process.kill()
            text = "%s: vouch %s: exit %d: %s" % (name, " ".join(words), process.returncode, self.output)
            self.note(text)
            failures += text if process.returncode else ""
        return failures

    def vouch(self, servers: Sequence[Server], *words: str) -> None:
        if failures := self.attempt(servers, *words):
            raise Failed(failures)

    def create_template(self, template: Path, has_checksums: bool) -> None:
        first = self.members["n1"]
        checksums = ["--data-checksums"] if has_checksums else ["--no-data-checksums"] if self.major >= 18 else []
        first.call(self.bindir / "initdb", "-D", first.data, "-NA", "trust", "-EUTF8", "--locale=C", "--wal-segsize=1", *checksums)
        (first.data / "postgresql.conf").write_text("listen_addresses='127.0.0.1'\n")
        first.include_settings()
        first.configure([*SETTINGS, "wal_keep_size=0", "min_wal_size=2MB", "max_wal_size=2MB"])
        with first.unmanaged(self.bindir, signal.SIGINT), first.connect() as session:
            session.run("create role vouch login replication")
        copy(first.data, template)

    def adopt(self, has_checksums: bool) -> None:
        """The template cannot be adopted in advance, because vouch detects a data directory that was replaced by a copy."""
        first, template = self.members["n1"], self.top / ("template-%d" % has_checksums)
        if not template.exists():
            self.create_template(template, has_checksums)
            first.erase()
        copy(template, first.data)
        with first.unmanaged(self.bindir, signal.SIGINT):
            self.vouch([first], "adopt")
        for server in self.servers[1:]:
            copy(first.data, server.data)

    def begin(self, event: str, states: Collection[str], settings: Sequence[str]) -> None:
        self.servers = list(self.members.values())[:3 if "three-members" in states else 2]
        members = " ".join("%s=127.0.0.1:%d" % (one.name, one.port) for one in self.servers)
        self.close()
        make_empty(self.archive)
        for name, member in self.members.items():
            member.erase()
            shutil.rmtree(self.top / (name + ".state"), ignore_errors=True)
            (self.top / (name + ".conf")).write_text(
                "name=pgsql\nmanager=none\nk=1\nmembers=%s\nbindir=%s\npgdata=%s\nsocket_dir=%s/sockets\nstate_dir=%s/%s.state\n"
                "report_program=%s/report\n" % (members, self.bindir, member.data, HOME, self.top, name, self.top))
        self.adopt("no-checksums" not in states)
        for server in self.servers:
            server.configure(settings, "w")
        self.vouch(self.servers, "start")
        self.vouch([self.primary], "promote")
        with self.primary.connect() as session:
            until("the standbys to become eligible for promotion", lambda: self.admit(session))

    def admit(self, session: Session) -> bool:
        standbys = self.servers[1:]
        self.attempt(standbys, "monitor")
        happens(lambda: len(session.run("select 1 from pg_stat_replication where state = 'streaming'")) == len(standbys), 1)
        self.attempt([self.primary], "monitor")
        return {(one.name,) for one in standbys} <= set(session.run("select node from pg_vouch.admission"))

    def restart_standby(self, server: Server) -> None:
        self.vouch([server], "stop")
        self.vouch([server], "start")
        self.attempt([server], "monitor")

    def cut_power(self, servers: Sequence[Server]) -> None:
        for server in servers:
            server.freeze()
        postmasters = [server.postmaster() for server in servers]
        for server in servers:
            server.kill()
        until("the postmasters to be reaped", lambda: not any(os.path.exists("/proc/%d" % pid) for pid in postmasters))

    def recover(self, event: str) -> Server:
        if event == "failover":
            return self.promote(self.servers[1:], [self.primary])
        if event == "switchover":
            self.vouch([self.primary], "demote")
            return self.promote([self.servers[1]], [])
        if event != "power-cut":
            self.vouch([self.primary], "stop")
        self.vouch(self.servers if event == "power-cut" else [self.primary], "start")
        return self.promote([self.primary], [])

    def promote(self, candidates: Sequence[Server], down: list[Server]) -> Server:
        failures: list[str] = []
        end = time.monotonic() + TIMEOUT_S
        for candidate in list(candidates) * PROMOTION_ROUNDS:
            if time.monotonic() > end:
                break
            failure = self.attempt([candidate], "--quiet", "promote", "--reason=test", *("--assert-down=" + one.name for one in down))
            if not failure:
                if len(failures) >= len(candidates):
                    self.operator_steps.add("repeated the promotion")
                self.attempt(down, "start")
                return candidate
            failures.append(failure)
            self.attempt([one for one in self.servers if one not in down], "monitor")
        raise Failed(failures[0])

    def has_diverged(self, server: Server) -> bool:
        self.attempt([server], "--output-as=json", "status")
        with contextlib.suppress(ValueError, KeyError):
            return any(one["name"] == server.name and one.get("parted_from") for one in json.loads(self.output)["members"])
        return False

    def await_commit(self, primary: Server, session: Session) -> None:
        standbys = [one for one in self.servers if one is not primary]
        began = time.monotonic()

        def monitor() -> bool:
            for standby in standbys:
                if time.monotonic() > began + 1 and self.has_diverged(standby):
                    self.operator_steps.add("rejoined a diverged member")
                    standby.leave_free()
                    self.vouch([standby], "stop")
                    self.vouch([standby], "--yes", "rejoin", "--discard=replication-slots,unlogged-tables")
                    self.vouch([standby], "start")
                if self.attempt([standby], "monitor"):
                    self.operator_steps.add("restarted a failed standby")
                    self.restart_standby(standby)
            if not session.has_finished(0.5):
                self.attempt([primary], "monitor")
            return session.has_finished(0.5)
        while not (session.has_finished(0.02) or monitor()):
            if time.monotonic() > began + TIMEOUT_S:
                raise Failed("no standby of %s acknowledged a commit within %d s" % (primary.name, TIMEOUT_S))

    def diagnose(self, directory: Path) -> None:
        self.attempt(self.servers, "status")

    def close(self) -> None:
        for member in self.members.values():
            member.kill()
