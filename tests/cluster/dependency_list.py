# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Lists what a healthy node depends on, from a trace of its system calls and from the catalogs, with the ways to break each thing."""
import hashlib
import json
import os
import re
import subprocess
from typing import Any, Iterator, NamedTuple

from dependency_cluster import OWN_MOUNTS, PGDATA, Cluster, until
from fresh import NODES, inside
from labtest import PATIENCE_S, Failed
import vouchlab.nodes
from vouchlab.system import CLEAN_ENV

KINDS = ("file", "directory", "socket", "program", "mount", "setting", "role", "privilege")
PLACES = ("primary", "standby", "all")
TRACE = "/tmp/campaign-trace"
# Corosync would lose its token while it is traced.
TRACED = "pgrep -d, '^(pacemaker|postgres|vouch)'"
STRACE = "strace -f -z -y -qq -e signal=none -e trace=%file,connect,bind -A -o " + TRACE
# The first path of a call, with the directory that it is relative to.
PATH = re.compile(r'^[^"\n]*?(?:<(/[^>\n]*)>, )?"([^"\\\n]+)"', re.M)
# The other programs and libraries are also those that put a fault right.
PROGRAM = re.compile(r"/usr/lib(exec)?/(vouch|postgresql|ocf)/")
SETTINGS = """select json_agg(s) from pg_settings s where context <> 'internal' and category !~ '^(Developer|Query Tuning)'
    and (source not in ('default', 'client') or category ~ '^(Connections|Replication|Write-Ahead Log|File Locations|Customized)')"""
ROLES = "select json_agg(r) from pg_roles r where rolname ~ '^vouch'"
PRIVILEGES = """select json_agg(distinct format('%s ON %s FROM %s', privilege_type, object, coalesce(quote_ident(rolname), 'PUBLIC'))) from (
        select 'FUNCTION ' || oid::regprocedure, proacl, false from pg_proc union all
        select 'TABLE ' || oid::regclass, relacl, relnamespace::regnamespace::text ~ 'vouch' from pg_class union all
        select 'SCHEMA ' || nspname, nspacl, nspname ~ 'vouch' from pg_namespace union all
        select 'DATABASE ' || datname, coalesce(datacl, acldefault('d', datdba)), true from pg_database where datname = current_database()
    ) o(object, acl, is_used), aclexplode(acl) a left join pg_roles r on r.oid = a.grantee
    where rolname ~ '^vouch' or (a.grantee = 0 and is_used)"""
MEMBERSHIPS = "select json_agg(format('%s FROM %s', roleid::regrole, member::regrole)) from pg_auth_members where member::regrole::text ~ '^vouch'"
ATTRIBUTES = {"rolsuper": "SUPERUSER", "rolinherit": "INHERIT", "rolcanlogin": "LOGIN", "rolreplication": "REPLICATION"}


class Fault(NamedTuple):
    kind: str
    thing: str
    way: str
    place: str

    @property
    def name(self) -> str:
        return "|".join(self)


def paths_parse(trace: str) -> set[str]:
    """Only PostgreSQL names files relative to its working directory."""
    return {os.path.normpath(os.path.join(directory or PGDATA, name)) for directory, name in PATH.findall(trace)}


def traced_paths(c: Cluster) -> set[str]:
    """Each node is traced while every server restarts, the primary moves, and an operator runs vouch status and vouch doctor."""
    tracers = [subprocess.Popen(inside(c.it, node, "sh", "-c", f"cd /; echo $$ >{TRACE}.pid; exec {STRACE} -p $({TRACED})"),
                                env=CLEAN_ENV, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL) for node in NODES]
    try:
        c.it.on("n1", "vouch", "--yes", "restart", timeout=PATIENCE_S)
        for node in NODES:
            c.it.on(node, "sh", "-c", f"cd /; {STRACE}.own sh -c 'vouch status; vouch doctor'", check=False, timeout=PATIENCE_S)
    finally:
        for node, tracer in zip(NODES, tracers):
            c.it.on(node, "sh", "-c", f"kill $(cat {TRACE}.pid)", check=False)
            tracer.wait(PATIENCE_S)
    if not until(c.is_healthy, PATIENCE_S):
        raise Failed("the cluster is not healthy after the trace")
    return {path for node in NODES for path in paths_parse(c.it.on(node, "sh", "-c", f"cat {TRACE} {TRACE}.own; rm {TRACE}*").stdout)}


def path_ways(path: str, kind: str) -> tuple[str, ...]:
    """No copy could put the database's own contents right, so they only get other permissions, or their directory another name."""
    permissions = ("read-only", "other-owner")
    if any(point.startswith(path + "/") for point in OWN_MOUNTS):
        return permissions
    if (PGDATA + "/").startswith(path + "/") or (path.startswith(PGDATA + "/") and (kind == "directory" or "/" in path[len(PGDATA) + 1:])):
        return permissions + (("renamed",) if kind == "directory" and path not in OWN_MOUNTS else ())
    return permissions + (() if path in OWN_MOUNTS else ("deleted", "renamed")) + (() if kind == "socket" else ("emptied",))


def path_things(c: Cluster) -> Iterator[tuple[str, str, tuple[str, ...]]]:
    """A thing counts if every node has it. Symbolic links are left out, because the trace has their targets."""
    roots = ["/proc/%d/root" % vouchlab.nodes.init_pid(c.lab, node) for node in NODES]
    paths = {path for path in traced_paths(c) if path.startswith(OWN_MOUNTS) or PROGRAM.match(path)}
    paths |= {os.path.dirname(path) for path in paths}
    found = c.it.on("n1", "sh", "-c", 'for path; do [ "$(realpath -qe "$path")" != "$path" ] || stat -c "%F|%n" "$path"; done', "sh",
                    *(path for path in sorted(paths) if all(os.path.lexists(root + path) for root in roots)), check=False, timeout=PATIENCE_S)
    used = set()
    for description, path in (line.split("|", 1) for line in found.stdout.splitlines()):
        kind = description.split()[-1]
        point = max((point for point in OWN_MOUNTS if (path + "/").startswith(point + "/")), key=len, default=None)
        if point and kind in ("file", "directory", "socket"):
            used.add(point)
            yield kind, path, path_ways(path, kind)
        elif kind == "file" and PROGRAM.match(path):
            yield "program", path, ("emptied",)
    for point in sorted(used):
        is_disk = c.it.on("n1", "stat", "-fc", "%T", point).stdout.strip() == "tmpfs"
        yield "mount", point, ("read-only", *(["full"] * is_disk), *(["unmounted"] * (is_disk and point.startswith("/var/"))))


def other_values(setting: dict[str, Any]) -> list[str]:
    """No value is large, because the nodes share the machine's memory."""
    values = {"bool": ["on", "off"], "enum": setting["enumvals"], "string": ["", "/nonexistent"]}.get(
        setting["vartype"], [setting["min_val"], *(["1"] if setting["min_val"] in ("0", "-1") else [])])
    return [value for value in values if value != setting["setting"]]


def catalog_things(c: Cluster) -> Iterator[tuple[str, str, tuple[str, ...]]]:
    def rows(sql: str) -> Any:
        if (text := c.on_primary(sql)) is None:
            raise Failed("this query has failed: " + sql)
        return json.loads(text or "[]")

    for setting in rows(SETTINGS):
        yield "setting", setting["name"], tuple("=" + value for value in other_values(setting))
    for role in rows(ROLES):
        yield "role", role["rolname"], (*("NO" + word for column, word in ATTRIBUTES.items() if role[column]), "CONNECTION LIMIT 0",
                                        "VALID UNTIL '2001-01-01'", "PASSWORD 'another'", "RENAME TO renamed")
    for privilege in rows(PRIVILEGES) + rows(MEMBERSHIPS):
        yield "privilege", privilege, ("revoked",)


def faults(c: Cluster) -> list[Fault]:
    """The catalogs are replicated, so a change of a role is on all nodes."""
    things = [*path_things(c), *catalog_things(c)]
    if missing := set(KINDS) - {kind for kind, _, _ in things}:
        raise Failed("the list has no thing of these kinds: %s" % sorted(missing))
    return [Fault(kind, thing, way, place) for kind, thing, ways in things for way in ways
            for place in (("all",) if kind in ("role", "privilege") else PLACES)]


def draw(candidates: list[Fault], seed: int, count: int) -> list[Fault]:
    """Each trial draws a kind, then a directory, a thing and a fault, so that a thousand relation files count as one directory.
    A hash decides, so a thing that one trace lacks changes no other choice."""
    left, drawn = set(candidates), list[Fault]()
    levels = (lambda one: one.kind, lambda one: os.path.dirname(one.thing), lambda one: one.thing, lambda one: one.name)
    while left and len(drawn) < count:
        pool = list(left)
        for level in levels:
            chosen = min(map(level, pool), key=lambda key: hashlib.sha256(f"{seed} {len(drawn)} {key}".encode()).digest())
            pool = [one for one in pool if level(one) == chosen]
        drawn.append(pool[0])
        left.remove(pool[0])
    return drawn
