# SPDX-License-Identifier: GPL-2.0-or-later
"""A subscription shows and confirms only what the contract has acknowledged. No case sets a parameter of the module for that."""
import os
import signal

from commit_cases import prepare
from consumer_cases import SETTINGS, flushed
from plain_servers import Installation, Server, Session, Standby, has_exited, insert, primary, suspended, until

PROMPT = ("wal_retrieve_retry_interval=100", "wal_receiver_status_interval=1", "wal_writer_delay=10")
WORKER = "logical replication%worker"
WAITING = f"SELECT max(backend_type) FROM pg_stat_activity WHERE backend_type LIKE '{WORKER}' AND wait_event = 'SyncRep'"


def subscribe(server: Server, source: Server, options: str) -> None:
    server.sql(f"CREATE SUBSCRIPTION s CONNECTION 'host={source.data} port=5432 user=postgres' PUBLICATION p WITH ({options})")


def pair(it: Installation, options: str, *settings: str) -> tuple[Server, Server]:
    """The subscriber begins with k=0, so its worker is older than the contract of each case."""
    source = it.server("source").start("", "wal_level=logical", "logical_decoding_work_mem=64kB", *settings)
    source.sql("CREATE PUBLICATION p FOR TABLE t", insert(0))
    server = primary(it, "", *PROMPT, *settings)
    subscribe(server, source, options)
    return source, server


def contract_raise(server: Server) -> None:
    """Without the module, commits wait only after the checkpointer has reloaded."""
    server.contract("a")
    server.sql("CHECKPOINT", "CHECKPOINT")


def has_confirmed(source: Server, lsn: int) -> bool:
    return bool(source.sql(f"SELECT confirmed_flush_lsn - '0/0' >= {lsn} FROM pg_replication_slots WHERE slot_name = 's'"))


def outcome(source: Server, server: Server) -> tuple[int, bool]:
    """Returns the number of visible rows, and whether the publisher's last commit is confirmed."""
    lsn = flushed(source)
    until(lambda: server.sql(WAITING) or has_confirmed(source, lsn))
    return len(server.rows()), has_confirmed(source, lsn)


def plain_subscription(it: Installation) -> None:
    source, server = pair(it, "copy_data = off")
    source.sql(insert(1))
    until(server.rows)
    contract_raise(server)
    source.sql(insert(2))
    it.differs("a subscription shows and confirms no unreplicated row", outcome(source, server), (1, False), (2, True))
    if not it.has_module:
        return
    it.check_equal("a session beside it keeps synchronous_commit = off",
                   Session(server).send("SET synchronous_commit = off", insert(9)).outcome, "success")
    standby = Standby(server, "a").acknowledge()
    until(lambda: 2 in server.rows())
    it.check_equal("an acknowledgement releases the row and its confirmation", outcome(source, server), (3, True))
    it.check_equal("only the session counts as asynchronous",
                   [server.state()[name] for name in ("holds_subscriptions", "asynchronous_commits")], [True, 1])
    server.sql("ALTER SUBSCRIPTION s SET (synchronous_commit = remote_apply)")
    source.sql(insert(3))
    until(lambda: server.sql(WAITING))
    lsn = standby.flushed()
    standby.cursor.send_feedback(write_lsn=lsn, flush_lsn=lsn, force=True)
    standby.report_await(f"flush_lsn - '0/0' = {lsn}")
    it.check_equal("a subscription keeps remote_apply", server.state()["waiting_commits"], 1)
    server.contract("")
    until(lambda: 3 in server.rows())


def prepared_subscription(it: Installation) -> None:
    if it.major < 15:
        return
    source, server = pair(it, "copy_data = off, two_phase")
    prepare(source, 1)
    until(lambda: server.sql("SELECT count(*) FROM pg_prepared_xacts"))
    worker = server.pid(WORKER)
    until(lambda: server.event(worker) == "LogicalApplyMain")
    contract_raise(server)
    # The worker finds both at once, so it assigns its option directly before the commit.
    with suspended(worker):
        server.sql("ALTER SUBSCRIPTION s SET (synchronous_commit = local)")
        source.sql("COMMIT PREPARED '1'")
        until(lambda: source.sql(f"SELECT sent_lsn - '0/0' >= {flushed(source)} FROM pg_stat_replication"))
    it.differs("COMMIT PREPARED waits, even after a change of the subscription", outcome(source, server), (0, False), (1, True))
    os.kill(worker, signal.SIGTERM)
    until(lambda: has_exited(worker) or "vouch keeps" in server.log())
    it.differs("that commit stays invisible through a termination", server.rows(), [], [1])
    server.contract("")
    until(server.rows)
    contract_raise(server)
    prepare(source, 2)
    it.differs("an unreplicated PREPARE is not confirmed", outcome(source, server), (1, False), (1, True))
    server.stop()
    it.check_equal("a waiting worker lets the server shut down", server.process.returncode, 0)


def parallel_subscription(it: Installation) -> None:
    if it.major < 16:
        return
    source, server = pair(it, "copy_data = off, streaming = parallel")
    contract_raise(server)
    source.sql("INSERT INTO t SELECT generate_series(1, 5000)")
    it.differs("a streamed transaction waits", outcome(source, server), (0, False), (5000, True))
    it.differs("a parallel worker has applied it", server.sql(WAITING), "logical replication parallel worker", None)


def copying_subscription(it: Installation) -> None:
    source, server = pair(it, "enabled = off")
    contract_raise(server)
    standby, waits = Standby(server, "a"), []
    state = "SELECT srsubstate FROM pg_subscription_rel"
    server.sql("ALTER SUBSCRIPTION s ENABLE")
    while not server.rows():
        until(lambda: server.sql(WAITING) or server.rows())
        if server.sql(WAITING):
            waits.append((server.sql(state), server.rows()))
            standby.acknowledge()
            until(lambda: server.sql(state) != waits[-1][0])
    it.differs("the initial copy is invisible until it is replicated", ("d", []) in waits, True, False)


def own_subscription(it: Installation) -> None:
    """The WAL sender and the worker both wait for the same standby."""
    server = primary(it, "a", *SETTINGS, *PROMPT)
    standby = it.server("standby")
    conninfo = f"primary_conninfo=host={server.data} port=5432 user=member application_name=a"
    standby.start("", "wal_level=logical", conninfo, standby=True)
    server.sql("CREATE DATABASE copy", "CREATE PUBLICATION p FOR TABLE t", insert(0),
               "SELECT pg_create_logical_replication_slot('s', 'pgoutput')")

    def copy(sql: str) -> str:
        return it.run(it.bindir + "/psql", "-XAtq", "-h", server.data, "-p", "5432", "-U", "postgres", "-d", "copy", "-c", sql).strip()

    copy("CREATE TABLE t (id int PRIMARY KEY)")
    copy(f"CREATE SUBSCRIPTION s CONNECTION 'host={server.data} port=5432 user=postgres dbname=postgres' PUBLICATION p"
         " WITH (create_slot = off)")
    until(lambda: copy("SELECT srsubstate FROM pg_subscription_rel") == "r")
    Session(server).execute([insert(key) for key in range(1, 50)])
    standby.stop()
    server.sql(insert(50))
    standby.start("", "wal_level=logical", conninfo, standby=True)
    until(lambda: copy("SELECT max(id) FROM t") == "50")
    it.check_equal("a server that subscribes to itself gets every row", copy("SELECT count(*) FROM t"), "51")
    standby.stop()
    server.sql(insert(51))
    server.stop()
    it.check_equal("it shuts down without a standby", server.process.returncode, 0)


def retained_dead_tuples(it: Installation) -> None:
    """The subscriber asks for the publisher's status whenever its own transaction IDs have advanced."""
    if it.major < 19:
        return
    source, server = pair(it, "copy_data = off, retain_dead_tuples", *SETTINGS, "track_commit_timestamp=on")
    source.sql(insert(1))
    until(server.rows)
    horizon = "SELECT xmin::text::bigint FROM pg_replication_slots WHERE slot_name = 'pg_conflict_detection'"
    # A worker that still awaits an earlier position would not ask again.
    until(lambda: server.sql(f"SELECT ({horizon}) >= pg_snapshot_xmax(pg_current_snapshot())::text::bigint"))
    sender, standby = source.pid("walsender"), Standby(source, "a")
    source.contract("a")
    source.sql(insert(2))
    until(lambda: source.event(sender) == "Extension")
    source.sql("ALTER SYSTEM SET log_min_messages = debug2")
    source.reload()
    xid = server.sql("SELECT pg_current_xact_id()::text::bigint")
    until(lambda: "sending primary status" in source.log())
    source.sql(insert(3))
    it.check_equal("a status request releases no held row", server.rows(), [1])
    it.check_equal("the subscriber retains dead rows meanwhile", server.sql(horizon) <= xid, True)
    until(lambda: has_exited(sender) or standby.acknowledge() and server.sql(horizon) > xid)
    it.check_equal("the sender survives a status request while it holds a row", (has_exited(sender), "FATAL" in source.log()), (False, False))
    until(lambda: standby.acknowledge() and len(server.rows()) == 3)
    server.contract("a")
    source.sql(insert(4))
    standby.acknowledge()
    it.check_equal("such a subscription waits for its own standbys too", outcome(source, server), (3, False))


def unflushed_subscription(it: Installation) -> None:
    source, server = pair(it, "copy_data = off")
    source.sql(insert(1))
    until(server.rows)
    writer = server.pid("walwriter")
    until(lambda: server.event(writer) == "WalWriterMain")
    with suspended(writer):
        before = flushed(server)
        source.sql(insert(2))
        until(lambda: 2 in server.rows())
        it.check_equal("with k=0, a subscription flushes no commit itself", flushed(server), before)
    server.sql("CREATE FUNCTION notice() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NOTIFY n; RETURN NULL; END'",
               "CREATE TRIGGER n AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION notice()", "ALTER TABLE t ENABLE ALWAYS TRIGGER n")
    worker, notifier = server.pid(WORKER), Session(server)
    # The worker takes the lock for its notification after the module's callback. A suspended commit holds that lock.
    server.contract("a")
    notifier.send("SELECT lo_create(0); NOTIFY n")
    with suspended(notifier.pid):
        server.contract("")
        source.sql(insert(3))
        until(lambda: server.event(worker) == "object")
        server.contract("a", settles=False)
        it.check_equal("a higher k is not in force during such a commit", server.state()["stale_processes"], 1)
    until(lambda: server.state()["stale_processes"] == 0)


COMPARED = [plain_subscription, prepared_subscription, parallel_subscription, copying_subscription]
INTERFACE = [unflushed_subscription, own_subscription, retained_dead_tuples]
