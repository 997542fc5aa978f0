# SPDX-License-Identifier: GPL-2.0-or-later
"""Servers that ignore a shutdown request, and servers that terminate without one."""
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

PSQL = pg.labtest.PG_BIN + "psql -X "


def reader_never_confirms(c: Cluster) -> None:
    pg.equip(c)
    node = c.named("primary")
    pg.psql(c, node, "select pg_create_logical_replication_slot('reader', 'test_decoding')")
    # Without a limit the sender would give its reader up after a minute.
    pg.background(c, node, "reader", pg.labtest.PG_BIN + "pg_recvlogical -d \"dbname=postgres options='-c wal_sender_timeout=0'\" "
                  "--slot reader --start --no-loop -f /dev/null")
    c.expect(c.until(lambda: pg.psql(c, node, "select active from pg_replication_slots where slot_name = 'reader'") == "t",
                     pg.PATIENCE_S), "the reader does not connect")
    c.shell(node, "kill -STOP $(cat /run/postgresql/reader.trial)")


def reader_gone(c: Cluster) -> None:
    pg.background_end(c, "reader")
    for node in c.members:
        c.until(lambda: pg.answer(c, node, "select count(pg_drop_replication_slot(slot_name)) from pg_replication_slots "
                                           "where slot_name = 'reader'"), pg.PATIENCE_S)


def subscriber_waits(c: Cluster) -> None:
    """The subscriber is a server of its own, which the end of the primary's sessions does not free."""
    pg.equip(c)
    node, binaries = c.named("primary"), pg.labtest.PG_BIN
    pg.psql(c, node, "create table fed (t text)", "create publication feed for table fed")
    c.types(node, "runuser", "-u", "postgres", "--", binaries + "initdb", "--no-sync", "-A", "trust", "/tmp/subscriber")
    pg.background(c, node, "reader", binaries + "postgres -D /tmp/subscriber -p 5544 -c listen_addresses= -c shared_buffers=8MB")
    there = "runuser -u postgres -- " + PSQL + "-p 5544 -v ON_ERROR_STOP=1 "
    c.until(lambda: c.it.on(node, "sh", "-c", there + "-c select", check=False).returncode == 0, pg.PATIENCE_S)
    c.shell(node, there + "-c 'create table fed (t text)' -c \"create subscription reader connection 'dbname=postgres port=5432' "
            "publication feed with (copy_data = false)\"")
    pg.background(c, node, "locker", PSQL + "-p 5544 -c 'begin; lock fed; select pg_sleep(3600)'")
    locks = there + "-c 'select relation::regclass, mode from pg_locks'"
    c.until(lambda: "AccessExclusive" in c.it.on(node, "sh", "-c", locks).stdout, pg.PATIENCE_S)
    pg.psql(c, node, "insert into fed select repeat('x', 1000) from generate_series(1, 8000)")
    stuck = "select pid from pg_stat_activity where wait_event = 'WalSenderWriteData'"
    c.expect(c.until(lambda: pg.psql(c, node, stuck), pg.PATIENCE_S), "the sender does not wait for its subscriber")


def subscriber_gone(c: Cluster) -> None:
    pg.background_end(c, "locker")
    pg.everywhere(c, "f=/run/postgresql/reader.trial; if [ -f $f ]; then kill -QUIT $(cat $f) || true; sleep 2; rm $f; fi; "
                     "rm -rf /tmp/subscriber")
    reader_gone(c)
    pg.psql(c, c.named("primary"), "drop publication feed", "drop table fed")


def backend_killed(c: Cluster) -> None:
    node = c.named("primary")
    since = pg.started(c, node)
    pg.background(c, node, "greedy", PSQL + "-d 'dbname=postgres application_name=greedy' -c 'select pg_sleep(600)'")
    asked = "select pid from pg_stat_activity where application_name = 'greedy'"
    c.until(lambda: pg.psql(c, node, asked), pg.PATIENCE_S)
    c.shell(node, "kill -9 %s; rm /run/postgresql/greedy.trial" % pg.psql(c, node, asked))
    pg.recovers(c, node, since)


def killed_twice(c: Cluster) -> None:
    node = c.named("primary")
    since = pg.started(c, node)
    c.shell(node, "kill -9 %s; until pkill -9 -u postgres -f '^postgres: .*startup'; do sleep 0.1; done" % pg.POSTMASTER)
    pg.recovers(c, node, since)


def killed_within_record(c: Cluster) -> None:
    """A record that is larger than the buffers is written in pieces. Its server is killed when the first ones are out."""
    node = c.named("primary")
    since = pg.started(c, node)
    last = pg.next_segment(c)
    second = "%s%08X" % (last[:16], int(last[16:], 16) + 2)
    pg.background(c, node, "long", PSQL + "-c \"select pg_logical_emit_message(true, 'trial', repeat('x', 40000000))\"")
    c.shell(node, "p=%s; for i in $(seq 3000); do [ \"$(od -An -N2 -tx2 %s/pg_wal/%s 2>/dev/null)\" \\> ' 0000' ] && break; "
            "sleep 0.01; done; kill -9 $(pgrep -P $p) $p || true; rm -f /run/postgresql/long.trial"
            % (pg.POSTMASTER, pg.DATA, second))
    pg.recovers(c, node, since)


def both_primaries_lost(c: Cluster) -> None:
    first = c.named("primary")
    trial_steps.failover(c)
    second = c.named("primary")
    c.it.run("power", "off", second)
    c.it.run("power", "on", first)
    c.until(lambda: pg.runs(c, first), pg.PATIENCE_S)
    c.expect(not c.until(lambda: c.primary() == first, 15), "%s is promoted without what %s acknowledged" % (first, second))


TRIALS = [
    Trial("reader-never-confirms",
          "A client of logical decoding confirms nothing any more, so that the primary's shutdown waits for it.",
          reader_never_confirms, reader_gone, warns="slots", then=("switchover",), source="patroni/patroni#3522",
          now="The agent ends that sender after three seconds, and the switchover goes on."),
    Trial("subscriber-waits-for-lock",
          "A subscriber waits for a lock, and its sender is stuck in a full socket when the primary stops.",
          subscriber_waits, subscriber_gone, warns="slots", then=("switchover",),
          source="pgsql-hackers TYAPR01MB586668E50FC2447AD7F92491F5E89",
          now="The switchover does not wait for the subscriber."),
    Trial("session-killed-for-memory", "The kernel kills one session of the primary for lack of memory.",
          backend_killed, then=(), source="patroni/patroni#3027",
          now="The server ends, is started as a standby, and a primary is back by proof."),
    Trial("crash-in-crash-recovery", "The primary crashes, and crashes again as it begins to replay its WAL.",
          killed_twice, then=(), source="patroni/patroni#2763",
          now="A primary is back by itself, and all nodes follow it."),
    Trial("crash-within-long-record",
          "The primary crashes as it writes one record over several WAL segments, and its machine stays up.",
          killed_within_record, then=(), source="patroni/patroni#2841",
          now="A primary is back by itself, and all nodes follow it."),
    Trial("first-primary-returns-first", "The primary is lost, then its successor, and the first one is back before the second.",
          both_primaries_lost, then=(), source="patroni/patroni#2717",
          now="The first one is not promoted on its old log, and nothing acknowledged is lost."),
]
