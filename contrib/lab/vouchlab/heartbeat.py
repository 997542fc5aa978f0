# SPDX-License-Identifier: GPL-2.0-or-later
"""Heartbeat's agent (ocf:heartbeat:pgsql) for pgsql-clone, in its synchronous mode: vouch is measured against it."""

import importlib
import typing

from .lab import PGDATA

database: typing.Any = importlib.import_module(".database", __package__)
nodes: typing.Any = importlib.import_module(".nodes", __package__)
paf: typing.Any = importlib.import_module(".paf", __package__)

NAME = "pgsql"
AGENT = "ocf:heartbeat:pgsql"
PROGRAM = "/usr/lib/ocf/resource.d/heartbeat/pgsql"
PACKAGE = "resource-agents"

# The agent learns in its monitors which standby may be promoted. Its examples have these intervals.
MONITORS = ("3s", "4s")
# Each starts many programs, which takes long on a busy machine.
MONITOR_TIMEOUT = "120s"
# It notes here that a server was the primary, so it has to outlive the node's power.
NOTES = "/var/lib/postgresql/notes"

FUNCTIONS = "/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs"
PATCHED = "/etc/ocf-shellfuncs"


def parameters(lab: typing.Any) -> typing.Dict[str, str]:
    return {
        "pgctl": database.programs(lab) + "/pg_ctl", "psql": "/usr/bin/psql", "pgdata": PGDATA,
        "config": PGDATA + "/postgresql.conf", "socketdir": "/run/postgresql", "logfile": "/var/log/postgresql/start.log",
        "tmpdir": NOTES, "rep_mode": "sync" if lab.options["sync_k"] else "async", "node_list": " ".join(lab.nodes),
        "repuser": "vouch", "master_ip": paf.address(lab), "primary_conninfo_opt": paf.PATIENCE,
    }


load = paf.load


def configure(lab: typing.Any) -> None:
    """Debian 12's agent gives `crm_attribute -p` a score of -INFINITY, which that takes for options, so that no server starts.
    Naming the resource between the two fixes it, until the node loses its power. The agent writes all other settings itself."""
    with open(FUNCTIONS, encoding="utf-8") as file:
        text = file.read().replace("crm_attribute -p $@", "crm_attribute -p $OCF_RESOURCE_INSTANCE $@")
    for node in lab.nodes:
        with open(lab.node_path(node, "overlay") + PATCHED, "w", encoding="utf-8") as out:
            out.write(text)
        nodes.execute(lab, node, ["mount", "--bind", PATCHED, FUNCTIONS])
