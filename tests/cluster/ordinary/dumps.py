# SPDX-License-Identifier: GPL-2.0-or-later
"""Dumps, restores and copies. No dump has vouch's records."""
import contextlib
import typing

import trial_steps
from ordinary.dba import calmly, in_turn, scratch_remove, session, sessions_end, tool, typed, undisturbed
from trial import Action, Trial
from weeks_cluster import Cluster


@contextlib.contextmanager
def without_clients(c: Cluster) -> typing.Iterator[None]:
    """What they wrote between a dump and its restore would be lost by the administrator's own will."""
    with c.on_purpose():
        c.it.run("workload", "stop")
        try:
            yield
        finally:
            c.it.run("workload", "start", "--rate", "5", "--clients", "2")


def on(role: str, script: str) -> Action:
    return calmly(lambda c: tool(c, c.named(role), script))


def all_restored(c: Cluster) -> None:
    """The script stumbles over the role postgres, which it cannot drop; that is usual."""
    with without_clients(c), undisturbed(c):
        tool(c, c.named("primary"), "pg_dumpall --clean --if-exists -f all.sql; "
             "sed -i -E 's/^(DROP DATABASE .*);/\\1 WITH (FORCE);/' all.sql; psql -Xq -f all.sql postgres > all.log 2>&1")


def old_dump_restored(c: Cluster) -> None:
    node = c.named("primary")
    tool(c, node, "pg_dump -Fc -T acked -f old.dump postgres")
    trial_steps.switchover(c)
    trial_steps.whole(c, "before the restore")
    with undisturbed(c):
        tool(c, node, "pg_restore --clean --if-exists --no-owner --no-acl -h %s -d postgres old.dump"
             % c.inside.address(c.named("primary")))


def backup_forgotten(c: Cluster) -> None:
    session(c, c.named("primary"), "select pg_backup_start('nightly', true)")


ON_ANY_CLUSTER = True
TRIALS = [
    Trial("dumpall-clean-restored", "`pg_dumpall --clean` is restored, which drops and makes each database and role.",
          all_restored, scratch_remove, drawn=False),
    Trial("old-dump-restored", "`pg_restore --clean` brings back a dump from before a switchover, without owners and grants.",
          old_dump_restored, scratch_remove, drawn=False),
    Trial("data-restored-twice", "A dump of the data alone is restored into the tables that still have it.",
          on("primary", "pg_dump --data-only --inserts -T acked -f data.sql postgres; psql -Xqf data.sql > data.log 2>&1"),
          scratch_remove),
    Trial("globals-restored", "`pg_dumpall --globals-only` is restored over the roles that are there.",
          on("primary", "pg_dumpall --globals-only | psql -Xq postgres > globals.log 2>&1"), scratch_remove),
    Trial("parallel-dump-into-a-copy", "A standby is dumped by two jobs, and the dump is restored as another database.",
          in_turn(lambda c: c.sql("create database staging"),
                  calmly(lambda c: tool(c, c.named("standby"), "pg_dump -Fd -j2 -f copy; pg_restore -j2 -h %s -d staging copy"
                                        % c.inside.address(c.named("primary"))))),
          in_turn(typed("drop database staging with (force)"), scratch_remove)),
    Trial("base-backups", "`pg_basebackup` copies the primary and a standby, and `pg_verifybackup` reads the copies.",
          calmly(lambda c: [tool(c, c.named(role), "pg_basebackup -D base -c fast -N -R; pg_verifybackup -q base; rm -r base")
                            for role in ("primary", "standby")]), scratch_remove),
    Trial("backup-never-stopped", "A script calls `pg_backup_start`, and hangs before `pg_backup_stop`.",
          calmly(backup_forgotten), sessions_end),
]
