# SPDX-License-Identifier: GPL-2.0-or-later
"""Standbys whose replay is far behind, and former primaries that have to be rewound."""
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster


def replay_behind(c: Cluster) -> None:
    """A process that is stopped stands for one that needs an hour: it has the WAL, and confirms it."""
    primary, node = c.named("primary"), c.named("standby")
    since = pg.started(c, primary)
    c.it.replay_halt(node)
    try:
        for _ in range(6):
            pg.next_segment(c)
        done = c.it.on(node, "vouch", "--yes", "switchover", node, check=False, timeout=400)
    finally:
        c.it.on(node, "pkill", "-CONT", "-f", "^postgres: .*startup", check=False)
    said = (done.stdout + done.stderr).strip()
    c.expect(done.returncode != 0 and "replay" in said, "vouch switchover does not name the replay: " + said[-600:])
    c.expect(pg.started(c, primary) == since, "the primary was stopped for a node that could not take over: " + said[-600:])


def readers_hold_replay(c: Cluster) -> None:
    primary = c.named("primary")
    pg.alter(c, max_standby_streaming_delay="-1")
    pg.psql(c, primary, "create table reported_on ()")
    for node in set(c.members) - {primary}:
        c.until(lambda: pg.answer(c, node, "select count(*) from reported_on"), pg.PATIENCE_S)
        pg.background(c, node, "report", pg.labtest.PG_BIN + "psql -X -c 'begin; table reported_on; select pg_sleep(3600)'")
        c.until(lambda: pg.psql(c, node, "select pid from pg_stat_activity where wait_event = 'PgSleep'"), pg.PATIENCE_S)
    pg.psql(c, primary, "drop table reported_on")
    pg.next_segment(c)
    c.types(primary, "vouch", "--yes", "restart", primary, seconds=400)


def readers_gone(c: Cluster) -> None:
    pg.background_end(c, "report")
    pg.reset(c, "max_standby_streaming_delay")


def parted(c: Cluster) -> str:
    """The primary loses its power with a commit that it has sent to nobody. It comes back, and cannot follow."""
    node = c.named("primary")
    c.shell(node, "pkill -STOP -u postgres -f '^postgres: .*walsender.*streaming'")
    pg.psql(c, node, "set synchronous_commit = local", "create table unsent as select 1 as one")
    with primary_lost(c, node):
        if not c.until(lambda: c.primary() not in (None, node), pg.PATIENCE_S):
            raise pg.labtest.Failed("no node took over from " + node)
    c.it.run("power", "on", node)
    c.expect(c.until(lambda: node in c.it.parted(c.named("primary")), pg.PATIENCE_S), "vouch status does not name " + node)
    return node


def rewind_lacks_log(c: Cluster) -> None:
    """The checkpoint that a rewind begins at is in a WAL segment that is gone."""
    first = pg.psql(c, c.named("primary"), "checkpoint", "select redo_wal_file from pg_control_checkpoint()")
    pg.next_segment(c)
    node = parted(c)
    c.shell(node, "rm %s/pg_wal/%s" % (pg.DATA, first))
    pg.rejoins(c, node)


def rewind_from_idle(c: Cluster) -> None:
    node = parted(c)
    primary = c.named("primary")
    with c.on_purpose():
        pg.psql(c, primary, "alter role lab nologin",
                "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'lab'")
        pg.psql(c, primary, "checkpoint", "select pg_switch_wal()")
        try:
            c.types(node, "vouch", "--yes", "rejoin", seconds=400)
        finally:
            pg.psql(c, primary, "alter role lab login")
        trial_steps.writes_go_on(c, "after the rewind")


TRIALS = [
    Trial("switchover-to-slow-replay",
          "A switchover is asked for to a standby that has the WAL, and is far from having replayed it.",
          replay_behind, then=(), source="cloudnative-pg/cloudnative-pg#5092",
          now="The command reports that the node has to replay first, and the primary goes on."),
    Trial("restart-while-replay-lags", "The primary is to be restarted while the replay of all standbys is held up.",
          readers_hold_replay, readers_gone, then=(), source="cloudnative-pg/cloudnative-pg#11110",
          now="The readers that hold the replay up are ended, and a standby takes over."),
    Trial("rewind-lacks-log", "A former primary has to be rewound, and no longer has the WAL that `pg_rewind` reads.",
          rewind_lacks_log, then=(), source="cloudnative-pg/cloudnative-pg#4821",
          now="`vouch rejoin` brings the node back all the same."),
    Trial("rewind-from-idle-primary",
          "A former primary is brought back from a primary that is idle at the start of a WAL segment.",
          rewind_from_idle, then=(), source="pgsql-hackers 2026-04-10, on consistency after pg_rewind",
          now="`vouch rejoin` ends with a standby that follows."),
]
