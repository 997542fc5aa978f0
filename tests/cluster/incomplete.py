# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A cluster with tablespaces, and a standby that loses a directory while it is stopped."""
import contextlib
from typing import Iterator

from labtest import Lab
from shared_cluster import await_standbys, vouch
from vouchlab.lab import PGDATA

NODES = ("n1", "n2", "n3")
TABLES, DATABASE, SCRATCH = (PGDATA.rsplit("/", 1)[0] + "/" + name for name in ("tables", "database", "scratch"))


def sql(it: Lab, node: str, database: str, statement: str) -> str:
    done = it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtqd", database, "-c", statement, check=False)
    return str(done.stdout + done.stderr).strip()


def fill(it: Lab) -> None:
    """One tablespace has a table, one has a database, and one has only temporary files."""
    for place in (TABLES, DATABASE, SCRATCH):
        for node in NODES:
            it.on(node, "install", "-d", "-o", "postgres", "-m", "700", place)
        it.sql("n1", "create tablespace s_%s location '%s'" % (place.rsplit("/", 1)[1], place))
    it.sql("n1", "create table ledger tablespace s_tables as select generate_series(1, 1000) i")
    it.sql("n1", "create database other tablespace s_database")
    sql(it, "n1", "other", "create table ledger as select generate_series(1, 1000) i")
    it.sql("n1", "begin; select from ledger for key share; savepoint s; update ledger set i = -i; commit")  # a multixact


def has_all_data(it: Lab, node: str) -> bool:
    return [sql(it, node, "postgres", "create temporary table t tablespace s_scratch as table ledger; select sum(i) from t"),
            sql(it, node, "other", "select sum(i) from ledger")] == ["-500500", "500500"]


@contextlib.contextmanager
def stopped(it: Lab, node: str) -> Iterator[None]:
    """Stops a standby for the block, after a restartpoint, so that no replay brings its files back."""
    primary = it.promoted()
    it.sql(primary, "checkpoint")
    position = it.sql(primary, "select pg_current_wal_flush_lsn()")
    it.wait_for("the standby replays the checkpoint", lambda: it.sql(node, "select pg_last_wal_replay_lsn() >= '%s'" % position) == "t")
    it.sql(node, "checkpoint")
    it.on(primary, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node)
    it.wait_for("the standby is stopped", lambda: it.on(node, "test", "-e", PGDATA + "/postmaster.pid", check=False).returncode)
    it.run("wait", "idle")
    yield
    it.on(primary, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", node)
    it.run("wait", "idle")


def lose(it: Lab, node: str, path: str, is_emptied: bool) -> None:
    with stopped(it, node):
        it.on(node, "find", path, "-mindepth", str(int(is_emptied)), "-delete")


def status(it: Lab, node: str) -> str:
    return " ".join(vouch(it, node, "status").stdout.split())


def fail_over(it: Lab) -> str:
    """Returns the node that replaces n1."""
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    it.run("power", "on", "n1")
    it.run("wait", "online", "--node", "n1")
    return str(it.promoted())


def return_to_n1(it: Lab) -> None:
    it.wait_for("both standbys stream", it.all_stream)
    if await_standbys(it) != "n1":
        it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=200)
        await_standbys(it)
