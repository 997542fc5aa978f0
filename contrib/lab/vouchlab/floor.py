# SPDX-License-Identifier: GPL-2.0-or-later
"""A minimal agent for pgsql-clone, which shows the time that Pacemaker and PostgreSQL need by themselves.

The nodes form a ring: each one streams from its predecessor, and only the primary's successor may be promoted next.
So no standby has to find a new primary, and the agent needs no notifications."""

import importlib
import os
import typing

from .lab import PGDATA

database: typing.Any = importlib.import_module(".database", __package__)
nodes: typing.Any = importlib.import_module(".nodes", __package__)

NAME = "floor"
AGENT = "ocf:lab:floor"
STAGE = os.path.join(os.path.dirname(os.path.dirname(os.path.realpath(__file__))), "floor")
PROGRAM = STAGE + "/usr/lib/ocf/resource.d/lab/floor"
PACKAGE = "contrib/lab/floor"
META = {"notify": "false", "resource-stickiness": 5000}


def parameters(lab: typing.Any) -> dict[str, str]:
    return {"bindir": database.programs(lab), "pgdata": PGDATA}


def prefer(lab: typing.Any, primary: str) -> None:
    """Sets all promotion scores in one change. They are permanent, so that no action aborts a transition."""
    first = lab.nodes.index(primary)
    scores = "".join(f'<node id="{i + 1}"><instance_attributes id="scores-{i}"><nvpair id="score-{i}" name="master-pgsql" '
                     f'value="{1000 - 100 * ((i - first) % len(lab.nodes))}"/></instance_attributes></node>'
                     for i in range(len(lab.nodes)))
    nodes.execute(lab, primary, ["cibadmin", "--modify", "--scope", "nodes", "--xml-text", f"<nodes>{scores}</nodes>"])


def load(lab: typing.Any, _node: str) -> None:
    prefer(lab, lab.nodes[0])


def configure(lab: typing.Any) -> None:
    for i, node in enumerate(lab.nodes):
        with open(nodes.nodeinit.disk_path(lab, node, PGDATA) + "/postgresql.conf", "a", encoding="utf-8") as out:
            out.write(f"primary_conninfo = 'host={lab.address(lab.nodes[i - 1])} user=vouch application_name={node}'\n"
                      "wal_retrieve_retry_interval = '50ms'\nrecovery_init_sync_method = syncfs\n"
                      f"synchronous_standby_names = '{'*' if lab.options['sync_k'] else ''}'\n")
