# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""A primary that vouch has adopted, and its standby, without a cluster manager."""
import contextlib
import json
import os
import pwd
import shutil
import subprocess
import sys
import tempfile
import time
from typing import Any, Callable, Iterator

import ports

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
from checks import check, exit_code, script  # noqa: E402

TOP = os.environ.get("TOP_SRCDIR", os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__)))))
BUILD = os.environ.get("TOP_BUILDDIR", os.path.join(TOP, "build", "tree"))
OWNER = pwd.getpwnam("postgres") if os.geteuid() == 0 else pwd.getpwuid(os.geteuid())
AS_OWNER: dict[str, Any] = {"user": OWNER.pw_uid, "group": OWNER.pw_gid, "extra_groups": []} if os.geteuid() == 0 else {}


def programs() -> str | None:
    """The newest PostgreSQL's."""
    found = shutil.which("pg_config")
    wheres = ["/usr/lib/postgresql/%s/bin" % major for major in sorted(
        os.listdir("/usr/lib/postgresql") if os.path.isdir("/usr/lib/postgresql") else [], key=int, reverse=True)]
    return next((where for where in [*wheres, found and os.path.dirname(os.path.realpath(found))]
                 if where and os.path.exists(where + "/initdb")), None)


class Pair:
    """n1 was adopted, and n2 is its standby."""

    def __init__(self, base: str, bindir: str) -> None:
        self.base, self.bindir, self.ports = base, bindir, {"n1": ports.reserve(), "n2": ports.reserve()}
        members = " ".join("%s=127.0.0.1:%d" % one for one in self.ports.items())
        for node in self.ports:
            os.mkdir(self.path(node))
            if AS_OWNER:
                os.chown(self.path(node), OWNER.pw_uid, OWNER.pw_gid)
            with open(self.path(node) + ".conf", "w", encoding="utf-8") as out:
                out.write("name=pgsql\nmanager=none\nk=1\nserver_module=off\nmembers=%s\nbindir=%s\npgdata=%s/data\nsocket_dir=%s\n"
                          "state_dir=%s/state\nsystem_user=%s\n" % (members, bindir, *[self.path(node)] * 3, OWNER.pw_name))
        self.run("initdb", "-D", self.path("n1") + "/data", "-U", OWNER.pw_name, "-A", "trust", "--no-sync")
        with open(self.path("n1") + "/data/postgresql.conf", "a", encoding="utf-8") as out:
            out.write("listen_addresses = '127.0.0.1'\nshared_buffers = 16MB\nfsync = off\n")
        self.start("n1")
        self.sql("n1", "create role vouch login replication")
        done = self.vouch("n1", "adopt", form="text")
        check("n1 is adopted", done.returncode == 0, done.stderr)
        self.run("pg_basebackup", "-R", "-h", "127.0.0.1", "-p", str(self.ports["n1"]), "-U", "vouch", "-c", "fast", "--no-sync",
                 "-D", self.path("n2") + "/data")
        self.start("n2")

    def path(self, node: str) -> str:
        return os.path.join(self.base, node)

    def run(self, program: str, *words: str, stdout: int = subprocess.DEVNULL) -> Any:
        return subprocess.run([os.path.join(self.bindir, program), *words], check=True, text=True, timeout=120, cwd="/",
                              env={"PATH": os.environ["PATH"]}, stdout=stdout, **AS_OWNER).stdout

    def start(self, node: str, options: str = "") -> None:
        self.run("pg_ctl", "-w", "-D", self.path(node) + "/data", "-l", self.path(node) + "/log", "-o",
                 "-p %d -k %s %s" % (self.ports[node], self.path(node), options), "start")

    def stop(self, node: str) -> None:
        if os.path.exists(self.path(node) + "/data/postmaster.pid"):
            self.run("pg_ctl", "-w", "-D", self.path(node) + "/data", "-m", "immediate", "stop")

    def sql(self, node: str, statement: str) -> Any:
        return self.run("psql", "-XAtqd", "postgres", "-U", OWNER.pw_name, "-h", self.path(node), "-p", str(self.ports[node]),
                        "-c", statement, stdout=subprocess.PIPE).strip()

    def vouch(self, node: str, *words: str, form: str = "json") -> subprocess.CompletedProcess[str]:
        return subprocess.run([os.path.join(BUILD, "vouch"), "--config=%s.conf" % self.path(node), "--node=" + node,
                               "--output-as=" + form, *words], capture_output=True, text=True, timeout=60, check=False)

    def told(self, node: str, *words: str) -> Any:
        return json.loads(self.vouch(node, *words).stdout)


def wait_for(what: str, test: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not test():
        if time.monotonic() > end:
            raise RuntimeError("not so after a while: " + what)
        time.sleep(0.1)


@contextlib.contextmanager
def streaming(bindir: str) -> Iterator[Pair]:
    with tempfile.TemporaryDirectory(prefix="vouch-pair-") as base:
        os.chmod(base, 0o755)
        pair = Pair(base, bindir)
        try:
            wait_for("n2 streams", lambda: pair.sql("n2", "select count(*) from pg_stat_wal_receiver") == "1")
            yield pair
        finally:
            for node in ("n2", "n1"):
                pair.stop(node)


def hand_over(pair: Pair) -> None:
    """Lets vouch start both servers, promote n1 again, and admit n2."""
    def is_admitted() -> object:
        for node in pair.ports:
            pair.vouch(node, "monitor")
        return pair.told("n1", "status")["members"][1]["admitted"] == "yes"

    pair.sql("n1", "alter system set wal_keep_size = '64MB'")  # n2 has no slot yet.
    pair.sql("n1", "select pg_reload_conf()")
    for node, command in (("n2", "stop"), ("n1", "stop"), ("n1", "start"), ("n2", "start"), ("n1", "promote")):
        pair.vouch(node, command).check_returncode()
    wait_for("n2 is admitted", is_admitted)


def run(*cases: Callable[[Pair], None]) -> int:
    """Runs the cases in order, on one pair."""
    bindir = programs()
    if not bindir:
        print("skip %s: there is no PostgreSQL here" % script.title)
        return 0
    with streaming(bindir) as pair:
        for case in cases:
            case(pair)
    return exit_code()
