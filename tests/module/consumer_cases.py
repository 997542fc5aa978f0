# SPDX-License-Identifier: GPL-2.0-or-later
"""A logical consumer receives only what the contract has acknowledged."""
import contextlib
import select
import signal
import socket
import struct
import time

import psycopg2.extras
from plain_servers import Installation, Server, Session, Standby, has_exited, insert, primary, until

SETTINGS = ("wal_level=logical", "vouch.hold_consumers=on")
START = "START_REPLICATION SLOT feed LOGICAL 0/0"


class Consumer:
    """This client speaks the protocol itself, because a driver hides the keepalives. It confirms all that it receives."""

    def __init__(self, server: Server) -> None:
        self.server, self.session = server, Session(server, "postgres", replication="database")
        self.socket = socket.fromfd(self.session.connection.fileno(), socket.AF_UNIX, socket.SOCK_STREAM)
        self.socket.setblocking(True)
        self.rows: list[int] = []
        self.position = self.keepalives = 0
        self.kinds = b""
        self.put(b"Q", START.encode() + b"\0")

    def put(self, kind: bytes, data: bytes = b"") -> None:
        with contextlib.suppress(ConnectionError):  # poll() reports the disconnection.
            self.socket.sendall(kind + struct.pack("!i", len(data) + 4) + data)

    def confirm(self, requests_reply: bool = False) -> None:
        self.put(b"d", struct.pack("!cQQQQ?", b"r", self.position, self.position, self.position, 0, requests_reply))

    def poll(self) -> "Consumer":
        """The kind X stands for a disconnection."""
        while b"X" not in self.kinds and select.select([self.socket], [], [], 0)[0]:
            header = b""
            with contextlib.suppress(ConnectionError):
                header = self.socket.recv(5, socket.MSG_WAITALL)
            length = int.from_bytes(header[1:], "big") - 4
            data = self.socket.recv(length, socket.MSG_WAITALL) if length > 0 else b""
            if header[:1] != b"d":
                self.kinds += header[:1] or b"X"
                continue
            self.position = max(self.position, int.from_bytes(data[1:9], "big"))
            self.keepalives += data[:1] == b"k"
            if data[:1] == b"k" and data[-1]:
                self.confirm()
            if data[25:].startswith(b"table public.t: INSERT"):
                self.rows.append(int(data.rpartition(b":")[2]))
        return self

    def settle(self) -> list[int]:
        """Returns the rows, once the sender is held or has decoded all flushed WAL."""
        query = f"SELECT sent_lsn >= '0/0'::pg_lsn + {flushed(self.server)} FROM pg_stat_replication WHERE pid = {self.session.pid}"
        until(lambda: self.poll() and (self.server.sql(query) or self.server.event(self.session.pid) == "Extension"))
        for _ in range(2):
            count = self.poll().keepalives
            self.confirm(requests_reply=True)
            until(lambda: self.poll().keepalives > count)
        return self.rows

    def receives(self, key: int) -> list[int]:
        until(lambda: key in self.poll().rows)
        return self.rows

    def close(self) -> None:
        self.socket.shutdown(socket.SHUT_RDWR)
        until(lambda: has_exited(self.session.pid))


def flushed(server: Server) -> int:
    return int(server.sql("SELECT pg_current_wal_flush_lsn() - '0/0'"))


def publisher(it: Installation, names: str, *settings: str) -> Server:
    server = primary(it, names, *SETTINGS, *settings)
    server.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding')")
    return server


def held_consumer(it: Installation) -> None:
    server = publisher(it, "ANY 2 (a, b, c)")
    a, b, consumer = Standby(server, "a"), Standby(server, "b"), Consumer(server)
    server.sql(insert(1))
    acknowledged = flushed(server)
    server.sql(insert(2))
    a.acknowledge()
    it.differs("a consumer gets no row that fewer than k standbys have", consumer.settle(), [], [1, 2])
    b.acknowledge(acknowledged)
    consumer.receives(1)
    it.differs("it gets the rows that any k standbys have", consumer.settle(), [1], [1, 2])
    it.differs("no message has an unacknowledged position", consumer.position <= acknowledged, True, False)
    consumer.confirm()
    until(lambda: server.sql(f"SELECT confirmed_flush_lsn - '0/0' >= {acknowledged} FROM pg_replication_slots"))
    consumer.put(b"c")
    until(lambda: b"Z" in consumer.poll().kinds)
    it.differs("a held consumer can end the stream", (consumer.rows, b"E" in consumer.kinds), ([1], False), ([1, 2], False))
    consumer.close()
    consumer = Consumer(server)
    it.check_equal("it is held again after a reconnection", consumer.settle(), [])
    consumer.close()
    consumer = Consumer(server)
    b.acknowledge()
    server.sql(insert(3))
    a.acknowledge()
    b.acknowledge()
    it.differs("it misses no row", consumer.receives(3), [2, 3], [3])


def consumer_positions(it: Installation) -> None:
    server = publisher(it, "a")
    standby, consumer = Standby(server, "a").acknowledge(), Consumer(server)
    acknowledged = flushed(server)
    server.sql("SELECT pg_switch_wal()")
    consumer.settle()
    it.differs("a keepalive passes no unacknowledged position", consumer.position <= acknowledged, True, False)
    acknowledged = flushed(server)
    standby.acknowledge()
    until(lambda: consumer.poll().position >= acknowledged)
    # The commit record lists each subtransaction, so it spans several pages.
    server.sql(f"DO 'BEGIN {insert(1)}; FOR i IN 1..5000 LOOP BEGIN INSERT INTO u VALUES (i);"
               " EXCEPTION WHEN unique_violation THEN END; END LOOP; END'")
    standby.acknowledge((flushed(server) // 8192 - 1) * 8192)
    it.differs("a part of a commit record releases no row", consumer.settle(), [], [1])
    standby.acknowledge()
    it.check_equal("the whole record does", consumer.receives(1), [1])


def consumer_contracts(it: Installation) -> None:
    server = publisher(it, "", "wal_sender_timeout=3s")
    consumer = Consumer(server)
    server.sql(insert(1))
    it.check_equal("k=0 holds no consumer", consumer.receives(1), [1])
    server.contract("a")
    server.sql(insert(2))
    end = time.monotonic() + 4
    until(lambda: consumer.poll() and time.monotonic() > end)
    it.check_equal("a higher k holds a connected consumer, which does not time out", (consumer.settle(), consumer.kinds), ([1], b"W"))
    server.contract("")
    it.check_equal("k=0 releases it", consumer.receives(2), [1, 2])
    server.stop()
    server.start("a", "wal_level=logical").sql(insert(3))
    it.check_equal("without the setting, no consumer is held", (3 in Consumer(server).settle(), server.state()["holds_consumers"]), (True, False))


def consumer_restart(it: Installation) -> None:
    server = publisher(it, "a")
    server.sql(insert(1))
    server.stop(signal.SIGQUIT)
    server.start("a", *SETTINGS, "vouch.hold_reads=on", standby=True)
    if it.major >= 16:
        consumer = Consumer(server)
        until(lambda: consumer.poll().rows or server.event(consumer.session.pid) == "Extension")
        it.differs("a former primary hides its rows from a consumer", consumer.rows, [], [1])
        consumer.close()
    server.promote()
    server.sql("SET vouch.reads = 'release'")
    consumer = Consumer(server)
    it.differs("a new primary hides its recovered rows from a consumer", consumer.settle(), [], [1])
    Standby(server, "a").acknowledge()
    it.check_equal("their replication releases them", consumer.receives(1), [1])


def consumer_shutdown(it: Installation) -> None:
    for cause, statement in (("a row", insert(1)), ("a position", "SELECT pg_switch_wal()")):
        server = publisher(it, "a")
        consumer = Consumer(server)
        server.sql(statement)
        consumer.settle()
        server.process.send_signal(signal.SIGINT)
        until(lambda: consumer.poll() and server.process.poll() is not None)
        it.check_equal(f"a sender that holds {cause} lets the server shut down", (consumer.rows, server.process.returncode), ([], 0))
        it.clear()
    server = publisher(it, "a")
    it.server("standby").start("", "wal_level=logical", f"primary_conninfo=host={server.data} port=5432 user=member application_name=a",
                               standby=True)
    consumer = Consumer(server)
    Session(server).run(insert(1))
    server.sql("SET synchronous_commit = off", insert(2))
    server.process.send_signal(signal.SIGINT)
    until(lambda: consumer.poll() and server.process.poll() is not None)
    it.check_equal("with a standby, a shutdown delivers every row", (consumer.poll().rows, b"E" in consumer.kinds), ([1, 2], False))


def initial_copy(it: Installation) -> None:
    server = publisher(it, "a")
    standby = Standby(server, "a").acknowledge()
    creator, departed = (Session(server, "postgres", connection_factory=psycopg2.extras.LogicalReplicationConnection) for _ in range(2))
    create = "CREATE_REPLICATION_SLOT %s LOGICAL test_decoding EXPORT_SNAPSHOT"
    it.differs("a new slot exports no unacknowledged snapshot", creator.send(create % "one").outcome, "waits", "one")
    departed.send(create % "two")
    with socket.fromfd(departed.connection.fileno(), socket.AF_UNIX, socket.SOCK_STREAM) as connection:
        connection.shutdown(socket.SHUT_RDWR)
    until(lambda: has_exited(departed.pid))
    server.sql("CHECKPOINT")
    standby.acknowledge()
    it.check_equal("the acknowledgement completes the slot", creator.result(), "one")
    slots = "SELECT array(SELECT slot_name::text FROM pg_replication_slots ORDER BY 1)"
    it.differs("a client that leaves during that wait leaves no slot", server.sql(slots), ["feed", "one"], ["feed", "one", "two"])
    server.stop(signal.SIGQUIT)
    it.check_equal("the completed slot survives a crash", "one" in server.start("a", *SETTINGS).sql(slots), True)


def decoding_functions(it: Installation) -> None:
    server = publisher(it, "a")
    standby, client = Standby(server, "a"), Session(server, "postgres")
    count = "SELECT count(*) FROM pg_logical_slot_%s_changes('feed', NULL, NULL, 'skip-empty-xacts', 'on')"
    server.sql(insert(1))
    for function in ("peek", "peek_binary", "get_binary", "get"):
        is_held = client.send(count % function).outcome == "waits"
        it.differs(f"pg_logical_slot_{function}_changes() returns no unreplicated row", is_held, True, False)
        if is_held:
            client.cancel()
            it.check_equal("a cancel ends that wait", client.result(), "57014")
    client.send(count % "get")
    standby.acknowledge()
    it.differs("the cancelled calls have consumed nothing", client.result(), 3, 0)
    # This statement prepares the function once, and calls it before and after the commit that it waits for.
    writer = server.agent_session()
    writer.execute(["BEGIN", insert(2)])
    client.send("WITH i AS (INSERT INTO t VALUES (3), (2) ON CONFLICT (id) DO UPDATE SET id = t.id RETURNING id)"
                " SELECT count(*) FROM i, pg_logical_slot_peek_changes('feed', NULL, id)")
    until(lambda: standby.acknowledge() and server.event(client.pid) == "transactionid")
    writer.execute(["COMMIT"])
    until(lambda: server.event(client.pid) in ("Extension", "SyncRep"))
    it.differs("each call within a statement waits", server.event(client.pid), "Extension", "SyncRep")


COMPARED = [decoding_functions, held_consumer, consumer_positions, consumer_restart, initial_copy]
INTERFACE = [consumer_contracts, consumer_shutdown]
