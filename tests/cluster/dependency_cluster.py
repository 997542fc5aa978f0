# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The cluster of dependencies_campaign.py, and what its clients and its operator see. The clients connect from the lab's switch, so they
need nothing that a trial breaks in a node."""
import contextlib
import json
import os
import subprocess
import threading
import time
from typing import Any, Callable, Iterator, Optional

import fresh
from fresh import ETC, MAJOR, NODES
from labtest import HERE, PG_BIN, Failed, Lab
from trial_predictions import FAILOVER, prediction
import vouchlab.database
import vouchlab.lab
import vouchlab.nodes
from vouchlab.nodeinit import DISK, OVERLAID
from vouchlab.system import CLEAN_ENV, in_netns, live_pid

PGDATA = vouchlab.lab.PGDATA + "/main"
OWN_MOUNTS = (*("/" + name for name in OVERLAID), *DISK, "/run", "/dev/shm")
LOGIN = "user=campaign dbname=postgres connect_timeout=3 tcp_user_timeout=4000 keepalives_idle=2 keepalives_interval=1"


def until(test: Callable[[], object], seconds: float) -> bool:
    end = time.monotonic() + seconds
    while not test():
        if time.monotonic() > end:
            return False
        time.sleep(2)
    return True


class Cluster:
    def __init__(self, it: Lab) -> None:
        self.it, self.lab = it, vouchlab.lab.Lab(it.name)
        self.commits: list[tuple[float, str]] = []  # when each acknowledged insert began, and its row
        self.usual_checks: set[str] = set()  # what vouch doctor reports of the healthy lab

    def psql(self, nodes: tuple[str, ...], sql: str, login: str = "", seconds: int = 10) -> Optional[str]:
        """Returns None after an error. The statement may have a password's hash, so it is no argument."""
        hosts = "host=%s %s %s" % (",".join(self.lab.address(node) for node in nodes), LOGIN, login)
        with contextlib.suppress(subprocess.TimeoutExpired):
            done = subprocess.run(in_netns(self.lab.switch, [PG_BIN + "psql", "-XAtq", "-vON_ERROR_STOP=1", hosts]), input=sql,
                                  capture_output=True, text=True, timeout=seconds, check=False, env=CLEAN_ENV)
            return done.stdout.strip() if done.returncode == 0 else None
        return None

    def on_primary(self, sql: str, seconds: int = 10) -> Optional[str]:
        """Without a host, psql would connect to the machine's own socket."""
        nodes = tuple(self.powered())
        return self.psql(nodes, sql, "target_session_attrs=primary", seconds) if nodes else None

    def powered(self) -> list[str]:
        return [node for node in NODES if live_pid(self.lab.node_path(node, "init"))]

    def primary(self) -> Optional[str]:
        address = self.on_primary("select host(inet_server_addr())")
        return next((node for node in NODES if self.lab.address(node) == address), None)

    def commits_since(self, moment: float) -> bool:
        return bool(self.commits) and self.commits[-1][0] > moment

    def is_working(self) -> bool:
        """A primary commits, and both standbys stream."""
        return self.commits_since(time.monotonic() - 6) and self.on_primary(
            "select count(*) from pg_stat_replication where state = 'streaming'") == str(len(NODES) - 1)

    def is_healthy(self) -> bool:
        return self.is_working() and all(prediction(self.status(node)[0]) == FAILOVER for node in NODES)

    def vouch(self, node: str, *words: str) -> tuple[Any, str]:
        """Returns the JSON document or None, and the error messages."""
        try:
            done = self.it.on(node, "vouch", "--output-as=json", *words, check=False, timeout=90)
        except subprocess.TimeoutExpired:
            return None, "vouch %s did not return" % words[0]
        try:
            return json.loads(done.stdout), done.stderr
        except ValueError:
            return None, done.stdout + done.stderr

    def status(self, node: str) -> tuple[str, dict[str, Any]]:
        """Returns the first lines, and the whole summary."""
        document, error = self.vouch(node, "status")
        summary = (document or {}).get("summary", {})
        return " ".join(one["text"] for one in summary.get("sentences", [])) or error, summary

    def findings(self, node: str) -> list[dict[str, Any]]:
        """The findings of vouch doctor that the healthy lab does not have."""
        document = self.vouch(node, "doctor")[0]
        return [one for one in (document if isinstance(document, list) else [])
                if one["outcome"] != "ok" and one["check"] not in self.usual_checks]

    def output(self, node: str) -> list[str]:
        """The lines that an operator reads on this node."""
        lines: list[str] = []
        for command in ("status", "doctor"):
            with contextlib.suppress(subprocess.TimeoutExpired):
                done = self.it.on(node, "vouch", command, check=False, timeout=90)
                lines += filter(None, map(str.strip, (done.stdout + done.stderr).splitlines()))
        return lines

    def helper(self, node: str, *words: str) -> list[str]:
        """The command line of dependency_node.py. A mount is the node's own if the machine has another directory at that path."""
        root = "/proc/%d/root" % vouchlab.nodes.init_pid(self.lab, node)
        own = [path for path in OWN_MOUNTS if not os.path.exists(path) or not os.path.samefile(root + path, path)]
        return ["/usr/bin/python3", "-IB", os.path.join(HERE, "dependency_node.py"), os.readlink("/proc/self/ns/mnt"), ":".join(own), *words]

    def confinement_check(self) -> None:
        """A file of the lab stands for the machine's files. A node can write it, and a trial cannot, even through a link."""
        canary, link = self.lab.path("canary"), "/etc/canary"
        self.it.on("n1", "sh", "-ec", f"echo intact >{canary}; ln -s {canary} {link}")
        for words in (*(("break", "file", canary, way) for way in ("deleted", "renamed", "read-only", "other-owner")),
                      ("break", "file", link, "emptied"), ("run", "truncate", "--size=0", link)):
            done = self.it.on("n1", *self.helper("n1", *words), check=False)
            if "Read-only file system" not in done.stderr or os.path.getsize(canary) == 0:
                raise Failed("a trial could change a file of this machine: %s" % done)
        self.it.on("n1", "rm", link)

    def set_up(self) -> None:
        clients = self.lab.clients_address
        vouchlab.database.in_parallel(lambda node: self.it.on(
            node, "sh", "-ec", f"rm -f /etc/resolv.conf; echo nameserver {clients} >/etc/resolv.conf; "
            f"pg_createcluster --locale=C.UTF-8 -d {PGDATA} {MAJOR} main -- --no-sync --wal-segsize=1; "
            f"echo host postgres campaign {clients}/32 trust >>{ETC}/pg_hba.conf; pg_ctlcluster {MAJOR} main start", timeout=300), NODES)
        self.it.sql("n1", "create role campaign superuser login; create table acknowledged (id uuid default gen_random_uuid())")
        fresh.set_up(self.it)

    def write(self, is_over: threading.Event) -> None:
        while not is_over.wait(1):
            began = time.monotonic()
            if row := self.on_primary("insert into acknowledged default values returning id", 30):
                self.commits.append((began, row))


@contextlib.contextmanager
def cluster() -> Iterator[Cluster]:
    """A healthy cluster as vouch setup and vouch join make it, with a client that commits once a second."""
    with fresh.fresh_lab("dep", "--frugal", "--data-disk", "600M", "--every-disk", servers=False) as it:
        c, is_over = Cluster(it), threading.Event()
        c.confinement_check()
        c.set_up()
        client = threading.Thread(target=c.write, args=(is_over,))
        client.start()
        try:
            if not until(c.is_healthy, 240):
                raise Failed("the new cluster is not healthy")
            c.usual_checks = {one["check"] for node in NODES for one in c.findings(node)}
            yield c
        finally:
            is_over.set()
            client.join()
