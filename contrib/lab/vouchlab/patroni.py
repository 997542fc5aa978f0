# SPDX-License-Identifier: GPL-2.0-or-later
"""Patroni with etcd on the same nodes, instead of Pacemaker's resource: vouch is measured against it."""

import importlib
import json
import os
import subprocess
import typing

from .lab import PGDATA
from .system import LabError

database: typing.Any = importlib.import_module(".database", __package__)
nodes: typing.Any = importlib.import_module(".nodes", __package__)
system: typing.Any = importlib.import_module(".system", __package__)

NAME = "patroni"
AGENT = "patroni"
PROGRAM = "/usr/bin/patroni"
PACKAGE = "patroni, etcd-server"
GET = os.path.join(os.path.dirname(os.path.dirname(os.path.realpath(__file__))), "patroni-get")

CONFIGURATION = "/etc/patroni-lab.yml"
# The shortest lease that Patroni allows, and the pauses that fit into it.
TIMES = {"ttl": 20, "loop_wait": 5, "retry_timeout": 5}
PATIENCE_S = 120


def root_find() -> str:
    """Returns the directory with the usr and etc of Debian 13's Patroni. Downloads the package at the first use."""
    done = subprocess.run([GET], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise LabError(f"could not download Debian 13's Patroni: {done.stdout.strip() or 'see above'}")
    return done.stdout.strip()


def version(it: typing.Any) -> str:
    """Returns the version that the first node of a test's lab runs, as in "Patroni 4.0.7"."""
    return "Patroni " + str(it.on("n1", "patroni", "--version").stdout).split()[-1]


def configuration(lab: typing.Any, node: str) -> typing.Dict[str, typing.Any]:
    address, k = lab.address(node), lab.options["sync_k"]
    shared = {**TIMES, "synchronous_mode": bool(k), "synchronous_node_count": k or 1}
    return {
        "scope": "vouch-lab", "name": node, "restapi": {"listen": address + ":8008", "connect_address": address + ":8008"},
        "etcd3": {"hosts": [lab.address(other) + ":2379" for other in lab.nodes]},
        "bootstrap": {"dcs": shared},
        "postgresql": {
            "listen": "*:5432", "connect_address": address + ":5432", "data_dir": PGDATA, "bin_dir": database.programs(lab),
            "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "vouch"}},
            "parameters": {"unix_socket_directories": "/run/postgresql"}, "pgpass": "/run/postgresql/patroni.pgpass",
        },
    }


def etcd(lab: typing.Any, node: str) -> typing.List[str]:
    address = lab.address(node)
    everyone = ",".join(f"{other}=http://{lab.address(other)}:2380" for other in lab.nodes)
    return ["etcd", "--name", node, "--data-dir", "/var/lib/etcd-lab", "--listen-peer-urls", f"http://{address}:2380",
            "--initial-advertise-peer-urls", f"http://{address}:2380", "--listen-client-urls", f"http://{address}:2379",
            "--advertise-client-urls", f"http://{address}:2379", "--initial-cluster", everyone,
            # Without this, a member that returns from a partition forces an election.
            "--pre-vote"]


def leave_running(lab: typing.Any, node: str, log: str, argv: typing.Sequence[str]) -> None:
    nodes.execute(lab, node, ["sh", "-c", 'log=$1; shift; setsid "$@" >>"$log" 2>&1 </dev/null &', "sh", log, *argv])


def start_server(lab: typing.Any, node: str) -> None:
    path = lab.node_path(node, "overlay") + CONFIGURATION
    with open(path, "w", encoding="utf-8") as out:
        json.dump(configuration(lab, node), out)  # which is YAML, too
    os.chmod(path, 0o644)
    leave_running(lab, node, "/var/log/postgresql/patroni.log", ["runuser", "-u", "postgres", "--", "patroni", CONFIGURATION])


def start(lab: typing.Any) -> None:
    """The first server begins the cluster, so that it is the primary, and its copies join it."""
    first, k = lab.nodes[0], lab.options["sync_k"]
    for node in lab.nodes:
        leave_running(lab, node, "/var/log/postgresql/etcd.log", etcd(lab, node))
    start_server(lab, first)
    if not system.wait_for(lambda: database.writable(lab, first), PATIENCE_S, every=0.3):
        raise LabError(f"Patroni has no primary after {PATIENCE_S} s; look at: {lab.command('exec ' + first)} -- "
                       "tail /var/log/postgresql/patroni.log")
    for node in lab.nodes[1:]:
        start_server(lab, node)
    if not system.wait_for(lambda: database.synchronous(lab, first) >= k, PATIENCE_S, every=0.3):
        raise LabError(f"Patroni has no synchronous standby after {PATIENCE_S} s")
