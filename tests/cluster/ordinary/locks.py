# SPDX-License-Identifier: GPL-2.0-or-later
"""Sessions that hold on to something: locks, transactions, connections."""
import contextlib
import importlib
import time
import typing

import trial_steps
from ordinary.dba import PATIENCE_S, calmly, lives, psql, replayed, session, sessions_end, standbys, undisturbed
from trial import Action, Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster

ALL_TABLES = ("do $$declare t regclass; begin for t in select relid from pg_stat_user_tables where relname <> 'acked' loop "
              "execute format('lock table %s', t); end loop; end$$")


def held(*statements: str) -> Action:
    """A transaction on the primary that nobody ends. Its locks reach the standbys with the WAL."""
    return calmly(lambda c: session(c, c.named("primary"), "begin", *statements))


def catalog_locked(c: Cluster) -> None:
    """No session begins in that database meanwhile, on any node, for longer than a monitor may take."""
    before = lives(c)
    session(c, c.named("primary"), "begin", "lock table pg_class", "select pg_sleep(35)")
    sessions_end(c)
    c.expect(lives(c) == before, "a server was stopped")


def shared_catalog_locked(c: Cluster) -> None:
    """Nobody could log in to end that session, so the agent's restart is the way out."""
    node, before = c.named("primary"), lives(c)
    session(c, node, "begin", "lock table pg_authid")
    c.expect(c.until(lambda: lives(c).get(node) != before[node], PATIENCE_S), "the lock stays for ever")
    sessions_end(c)
    trial_steps.whole(c, "after the lock")


def fill(c: Cluster, node: str, user: str) -> None:
    refused: typing.Any = importlib.import_module("psycopg2").OperationalError
    with contextlib.suppress(refused):
        for _ in range(200):
            session(c, node, user=user)


def applications_fill(c: Cluster) -> None:
    """The failover comes here, since the workload's clients get in only when the pool has ended."""
    node = c.named("primary")
    with undisturbed(c):
        for member in c.members:
            fill(c, member, "lab")
    with primary_lost(c, node):
        c.expect(c.until(lambda: c.primary() not in (None, node), PATIENCE_S), "no node took over from " + node)
    sessions_end(c)


def superusers_fill(c: Cluster) -> None:
    node = c.named("primary")
    with undisturbed(c):
        fill(c, node, "postgres")
        time.sleep(5)
    sessions_end(c)


def terminate_all(c: Cluster) -> None:
    for node in c.members:
        psql(c, node, *["select count(pg_terminate_backend(pid)), pg_sleep(0.3) from pg_stat_activity "
                        "where pid <> pg_backend_pid()"] * 10)


def reports(c: Cluster) -> None:
    for node in standbys(c):
        psql(c, node, "alter system set max_standby_streaming_delay = -1", "select pg_reload_conf()")
    c.sql("create table report as select 1 as n")
    replayed(c)
    for node in standbys(c):
        session(c, node, "begin isolation level repeatable read", "select * from report")
    c.sql("alter table report add column more int")


def reports_end(c: Cluster) -> None:
    sessions_end(c)
    for node in c.members:
        psql(c, node, "alter system reset max_standby_streaming_delay", "select pg_reload_conf()")
    c.sql("drop table report")


ON_ANY_CLUSTER = True
TRIALS = [
    Trial("lock-a-catalog", "A lock on `pg_class` keeps new sessions out of one database for 35 s, as a slow `VACUUM FULL` does.",
          catalog_locked,
          now="No server is stopped, since each still answers in `template1`."),
    Trial("lock-a-shared-catalog", "A forgotten lock on `pg_authid` keeps each new session out, on all nodes.",
          shared_catalog_locked, drawn=False, now="The primary is restarted, which releases the lock.",
          limit="If a lock blocks logins"),
    Trial("lock-all-tables", "A migration locks the tables of all schemas, vouch's among them, and is left open.",
          held(ALL_TABLES), sessions_end),
    Trial("forgotten-grant", "A transaction that changed the databases' grants and settings is left open.",
          held("grant connect on database postgres to lab", "alter database template1 set work_mem = '8MB'",
               "grant select on all tables in schema pg_vouch to lab"), sessions_end),
    Trial("applications-take-all-connections", "A pool takes all connections it can get on all nodes; then the primary is lost.",
          applications_fill, then=("switchover",), drawn=False),
    Trial("superusers-take-all-connections", "A script of the superuser takes the reserved connections too, for a while.",
          superusers_fill),
    Trial("terminate-all-backends", "`pg_terminate_backend` ends each process of `pg_stat_activity`, ten times, on each node.",
          calmly(terminate_all)),
    Trial("reports-hold-up-replay", "Reports on both standbys hold up the replay of an `ALTER TABLE` without a limit.",
          calmly(reports), reports_end),
    Trial("forgotten-transaction", "A session stays idle in a transaction that has a snapshot, a new table and advisory locks.",
          held("set transaction isolation level serializable", "create table forgotten as select * from acked",
               "select pg_advisory_lock(n) from generate_series(0, 100) n"), sessions_end),
]
