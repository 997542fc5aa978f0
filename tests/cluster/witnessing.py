# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The steps that the tests of witnesses, receipts and announcements share."""
import concurrent.futures
import functools
import json
import time

from labtest import PG_BIN, Failed, Lab, Report
import vouchlab.lab

NODES = ("n1", "n2", "n3")
CIB_DIRECTORY = "/var/lib/pacemaker/cib"
PACEMAKER_LOG = "/var/log/pacemaker/pacemaker.log"
JOURNAL = "/var/lib/vouch/pgsql/journal"
GRANT_LOCK = "/var/lib/vouch/pgsql/grant-lock"


def power(it: Lab, verb: str, *nodes: str) -> None:
    """All at once, so that none fences another."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(functools.partial(it.run, "power", verb), nodes))


def cib_writes_fail(it: Lab, *nodes: str) -> None:
    """Makes one write of the CIB fail on each of those nodes. Pacemaker there then writes nothing until it is restarted, although
    the directory is writable again. The failed write is that of an unused cluster property."""
    def failures(node: str) -> int:
        return int(it.on(node, "grep", "-c", "Disabling CIB disk writes after failure", PACEMAKER_LOG, check=False).stdout)

    before = {node: failures(node) for node in nodes}
    for node in nodes:
        it.on(node, "chmod", "u-w", CIB_DIRECTORY)
    it.on(nodes[0], "crm_attribute", "--name", "write-failure", "--update", str(time.time_ns()))
    it.wait_for("Pacemaker has stopped writing the CIB", lambda: all(failures(node) > before[node] for node in nodes))
    for node in nodes:
        it.on(node, "chmod", "u+w", CIB_DIRECTORY)


def grants(it: Lab, node: str) -> dict[int, tuple[str, str]]:
    """Returns the holder and the outcome of each epoch in that node's journal."""
    lines = it.on(node, "grep", '{"type":"grant"', JOURNAL).stdout.splitlines()
    records = [json.loads(line.split(" ", 4)[4]) for line in lines]
    return {one["epoch"]: (one["holder"], one["outcome"]) for one in records if one["type"] == "grant"}


def stores_grants(it: Lab, node: str) -> bool:
    """Returns true if the job "grants" runs on that node."""
    return bool(it.on(node, "pgrep", "-x", "vouch:grants", check=False).returncode == 0)


def commit(it: Lab, node: str, table: str, count: int) -> None:
    """Each row is a transaction of its own, acknowledged under the contract."""
    it.sql(node, "create table %s (i int)" % table)
    done = it.on(node, "sh", "-c", "seq %d | sed 's/.*/insert into %s values (&);/' | runuser -u postgres -- %spsql -XAtd postgres" % (
        count, table, PG_BIN), timeout=200)
    if done.stdout.count("INSERT 0 1") != count:
        raise Failed("%s acknowledged too few commits: %s" % (node, done.stderr))


def rows(it: Lab, node: str, table: str) -> int:
    return int(it.sql(node, "select count(*) from %s" % table) if it.sql(node, "select to_regclass('%s')" % table) else 0)


def standby(it: Lab, at: str, node: str, on: bool) -> None:
    it.on(at, "crm_attribute", "--type", "nodes", "--node", node, "--name", "standby", *(("--update", "on") if on else ("--delete",)))


def is_stopped(it: Lab, node: str) -> bool:
    return bool(it.on(node, "pidof", "postgres", check=False).returncode == 1)


def roles(it: Lab) -> tuple[str, ...]:
    """The primary and the other nodes, when all stream and have finished their notifications."""
    count = len(vouchlab.lab.Lab(it.name).nodes)
    it.wait_for("all stream", lambda: it.all_stream(count - 1))
    primary = it.promoted()
    it.wait_for("all are admitted", lambda: it.sql(primary, "select count(distinct node) from pg_vouch.admission") == str(count))
    it.run("wait", "idle")
    return (primary, *(n for n in NODES[:count] if n != primary))


def returns(report: Report, it: Lab, name: str, new: str, table: str, count: int) -> None:
    power(it, "on", new)
    it.wait_for("there is a primary", it.promoted)
    report.check("%s: when %s is back, the primary has all %d commits" % (name, new, count),
                 rows(it, it.promoted(), table) == count)
