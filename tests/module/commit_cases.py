# SPDX-License-Identifier: GPL-2.0-or-later
"""A commit stays invisible until it is replicated."""
import contextlib
import itertools
import json
import os
import re
import signal
import threading
import time

import psycopg2

from plain_servers import Installation, Server, Session, Standby, has_exited, insert, primary, suspended, until


def prepare(server: Server, key: int) -> None:
    server.sql("BEGIN", "SET LOCAL ROLE app", insert(key), f"PREPARE TRANSACTION '{key}'")


def interruptions(it: Installation) -> None:
    server = primary(it, "a", "client_connection_check_interval=10")
    prepare(server, 5)
    prepare(server, 99)
    cases = {"autocommit": [insert(1)], "COMMIT": ["BEGIN", insert(2), "COMMIT"], "a procedure": ["CALL put(3)"],
             "log_min_messages=log": ["SET log_min_messages = log", insert(4)], "COMMIT PREPARED": ["COMMIT PREPARED '5'"],
             "remote_apply": ["SET synchronous_commit = remote_apply", insert(6)],
             "PREPARE": ["BEGIN", insert(98), "PREPARE TRANSACTION 'p'"], "ROLLBACK PREPARED": ["ROLLBACK PREPARED '99'"]}
    clients = {name: Session(server, "postgres").send(*statements) for name, statements in cases.items()}
    for name, client in clients.items():
        client.cancel()
        it.differs(f"a cancel does not end the wait: {name}", client.after_interruption(), "waits", "warning")
        client.cancel()
    terminated = Session(server).send(insert(7))
    server.sql(f"SELECT pg_terminate_backend({terminated.pid})")
    it.check_equal("a termination disconnects the client", terminated.result(), "disconnected")
    retry = Session(server).send(insert(7))
    it.differs("a retry waits for the first attempt", retry.outcome, "waits", "success")
    it.differs("interrupted commits are invisible", server.rows(), [], [*range(1, 8)])
    agent = server.agent_session().send("SET synchronous_commit = on", "CREATE TABLE records ()")
    agent.cancel()
    it.differs("the agent's cancelled commit ends, but not with success", agent.result(), "disconnected", "warning")
    if it.has_module:
        until(lambda: has_exited(agent.pid))
        it.check_equal("waiting commits are counted", server.state()["waiting_commits"], len(cases) + 1)
        Standby(server, "a").acknowledge()
        it.check_equal("an acknowledgement completes them", {client.result() for client in (*clients.values(), retry)}, {"success"})
        it.check_equal("they are then visible", (server.rows(), server.state()["waiting_commits"]), ([*range(1, 8)], 0))
        it.check_equal("the log level is restored", clients["log_min_messages=log"].run("SHOW log_min_messages"), "log")


def timeouts(it: Installation) -> None:
    server = primary(it, "a")
    other = Session(server).send(*["SET transaction_timeout = '2s'"] * (it.major >= 17), "CALL put(2)")
    client = Session(server).send("SET statement_timeout = '3s'", "CALL put(1)")
    it.differs("statement_timeout does not end the wait", client.after_interruption(), "waits", "warning")
    it.differs("no timeout reveals a row", (other.outcome, server.rows()), ("waits", []), ("waits", [1]))


def postmaster_death(it: Installation) -> None:
    server = primary(it, "a")
    writers = [Session(server).send(insert(key)) for key in range(4)]
    # This statement takes a snapshot after the death. It logs the result, because its connection may not survive.
    thread = threading.Thread(target=Session(server, "postgres").run, args=[
        "DO $$BEGIN PERFORM FROM t; RAISE LOG 'reader runs'; WHILE pg_stat_file('dead', true) IS NULL LOOP END LOOP;"
        " RAISE LOG 'reader sees %', (SELECT count(*) FROM t); END$$"])
    thread.start()
    try:
        until(lambda: "LOG:  reader runs" in server.log())
        with open(f"/proc/{server.process.pid}/task/{server.process.pid}/children", encoding="utf-8") as file:
            children = [int(pid) for pid in file.read().split()]
        server.stop(signal.SIGKILL)
        until(lambda: all(has_exited(writer.pid) for writer in writers))
    finally:
        server.append("dead", "")
    thread.join()
    it.differs("the postmaster's death reveals no row to a running statement", re.findall(r"reader sees (\d)", server.log()), ["0"], ["4"])
    until(lambda: all(map(has_exited, children)))
    server.start()  # removes the orphaned shared memory


def full_server(it: Installation) -> None:
    server = primary(it, "a", "max_connections=5")
    clients = [Session(server, "postgres").send(insert(key)) for key in range(4)]
    refusal = ""
    try:
        server.agent_session()
    except psycopg2.OperationalError as error:
        refusal = str(error)
    it.check_equal("waiting commits fill all slots", "too many clients" in refusal, True)
    probe = Session(server, "member", replication="database")
    it.check_equal("a member still reads the state", json.loads(probe.run("SHOW vouch.state"))["waiting_commits"], 4)
    ordinary, server.agent = server.agent, server.agent_session(replication="database")
    server.contract("")
    it.check_equal("the agent still lowers the contract", {client.result() for client in clients}, {"success"})
    ordinary.connection.close()


def shutdown(it: Installation) -> None:
    server = primary(it, "a")
    writer, reader = Session(server).send(insert(1)), Session(server)
    sender = Session(server, "postgres", replication="database")
    server.process.send_signal(signal.SIGTERM)
    until(lambda: "smart shutdown" in server.log())
    os.kill(writer.pid, signal.SIGTERM)
    writer.result()
    it.differs("a smart shutdown reveals no row", reader.run("SELECT count(*) FROM t"), 0, 1)
    if it.has_module:
        # This session commits again when it exits, which blocks the shutdown of a stock server.
        reader.run("CREATE TEMPORARY TABLE scratch (); SET LOCAL synchronous_commit = local")
    checkpointer = server.pid("checkpointer")
    until(lambda: server.event(checkpointer) == "CheckpointerMain")
    with suspended(checkpointer):
        server.process.send_signal(signal.SIGINT)
        until(lambda: has_exited(writer.pid))
        it.differs("a fast shutdown reveals no row", sender.run("SELECT count(*) FROM t"), "disconnected", 1)
    server.stop()
    it.check_equal("the shutdown is clean", " shut down\n" in it.run(it.bindir + "/pg_controldata", server.data), True)


def asynchronous_writers(it: Installation) -> None:
    server = primary(it, "a", "vouch.force_synchronous_commit=on")
    prepare(server, 4)
    off = "SET synchronous_commit = off"
    cases = {"SET": [off, insert(1)], "set_config": [insert(2) + "; DO $$BEGIN PERFORM set_config('synchronous_commit', 'local', true); END$$"],
             "a procedure": [off, "CALL put(3)"], "COMMIT PREPARED": [off, "COMMIT PREPARED '4'"]}
    clients = {name: Session(server).send(*statements) for name, statements in cases.items()}
    for name, client in clients.items():
        it.differs(f"an asynchronous writer can be made to wait: {name}", client.outcome, "waits", "success")
    Standby(server, "a").acknowledge()
    it.check_equal("the writers keep their settings", [client.result() and client.run("SHOW synchronous_commit") for client in clients.values()],
                   ["off", "on", "off", "off"])


def asynchronous_count(it: Installation) -> None:
    server = primary(it, "")
    client = Session(server)
    client.execute(["SET synchronous_commit = off", "CREATE TEMPORARY TABLE scratch (id int)", "TABLE scratch", "TABLE u", insert(1)])
    server.contract("a")
    server.sql(insert(2))
    client.execute(["INSERT INTO scratch VALUES (1)", "INSERT INTO u VALUES (1)", "SELECT txid_current()", "BEGIN", insert(3), "ROLLBACK"])
    client.connection.close()
    until(lambda: has_exited(client.pid))
    it.check_equal("k=0, the agent, rollbacks, and temporary or unlogged rows are not counted", server.state()["asynchronous_commits"], 0)
    Session(server).execute(["SET synchronous_commit = local", insert(4), "CALL put(5)", "BEGIN", insert(6), "PREPARE TRANSACTION 'p'",
                             "COMMIT PREPARED 'p'"])
    it.check_equal("asynchronous commits are counted", server.state()["asynchronous_commits"], 3)


def announcing(it: Installation, *settings: str) -> Server:
    server = primary(it, "a", *settings)
    server.sql("CREATE SCHEMA vouch", "CREATE TABLE vouch.epoch AS SELECT epoch, false AS asynchronous_commits FROM generate_series(6, 7) epoch",
               "SET vouch.epoch = '7'")
    return server


def announced(server: Server) -> object:
    return server.sql("SELECT array(SELECT epoch FROM vouch.epoch WHERE asynchronous_commits)")


def announcement(it: Installation) -> None:
    server = announcing(it)
    server.sql(insert(1), "ALTER DATABASE postgres SET role = app", "ALTER DATABASE postgres SET default_transaction_read_only = on")
    client = Session(server, options="-c synchronous_commit=off -c default_transaction_read_only=off")
    client.execute(["TABLE t", "INSERT INTO u VALUES (1)", "BEGIN", insert(2), "ROLLBACK"])
    it.check_equal("the agent, reads and rollbacks announce nothing", (announced(server), server.state()["has_asynchronous_commits"]), ([], False))
    began = time.monotonic()
    it.check_equal("the first asynchronous commit succeeds without a standby", client.run(insert(3)), "success")
    it.check_equal("it has waited for the announcement", time.monotonic() - began >= 0.5, True)
    until(lambda: announced(server))
    it.check_equal("the epoch's row has the announcement, whatever the database's owner has set", announced(server), [7])
    version = server.sql("SELECT xmin::text FROM vouch.epoch WHERE epoch = 7")
    began = time.monotonic()
    client.execute([insert(key) for key in range(10, 50)])
    it.check_equal("later commits neither wait nor announce",
                   (time.monotonic() - began < 10, server.sql("SELECT xmin::text FROM vouch.epoch WHERE epoch = 7")), (True, version))


def announcement_without_worker(it: Installation) -> None:
    server = announcing(it, "max_worker_processes=0")
    it.check_equal("an asynchronous commit succeeds without a free worker, and the state has it",
                   (Session(server).run("SET synchronous_commit = off", insert(1)), server.state()["has_asynchronous_commits"]), ("success", True))


def subscriber_restart(it: Installation) -> None:
    source = primary(it, "s", "wal_level=logical")
    source.sql("CREATE PUBLICATION p FOR TABLE t")
    server = it.server("subscriber").start("a", "wal_retrieve_retry_interval=100")
    server.sql("SET vouch.reads = 'release'", f"CREATE SUBSCRIPTION s CONNECTION 'host={source.data} port=5432 user=postgres'"
               " PUBLICATION p WITH (copy_data = off, synchronous_commit = on)")
    writer = Session(source).send(insert(1))
    until(lambda: server.event(server.pid("logical replication%worker")) == "SyncRep")
    server.stop(signal.SIGQUIT)
    server.start("a", "wal_retrieve_retry_interval=100")
    until(lambda: writer.outcome != "waits" or server.event(server.pid("logical replication%worker")) == "Extension")
    it.differs("a restarted subscriber confirms no unreplicated commit", writer.outcome, "waits", "success")
    Standby(server, "a").acknowledge()
    it.check_equal("the subscriber confirms that commit after its replication", writer.result(), "success")


def blocked_cleanup(it: Installation) -> None:
    server = primary(it, "a")
    owner = Session(server)
    owner.execute(["SET synchronous_commit = local", "CREATE TEMPORARY VIEW v AS TABLE t"])
    writer = Session(server).send("DROP TABLE t CASCADE")
    server.stop()
    it.check_equal("a shutdown ends a commit that locks a temporary view", (writer.result(), server.process.returncode), ("disconnected", 0))


def failover(it: Installation) -> None:
    """Clients retry under cancels and terminations, while a real standby is cut off and then promoted."""
    server = it.server().start("a")
    standby = it.server("standby").start("", f"primary_conninfo=host={server.data} port=5432 user=member application_name=a", standby=True)
    keys, seen, stopped = itertools.count(), set(), threading.Event()

    def write() -> None:
        key = next(keys)
        while not stopped.wait(0.01):
            with contextlib.suppress(psycopg2.OperationalError):
                if Session(server).run(insert(key)) in ("success", "warning"):
                    seen.add(key)
                    key = next(keys)

    def interrupt() -> None:
        for function in ("cancel", "cancel", "terminate") * 10:
            server.sql(f"SELECT count(pg_{function}_backend(pid)), pg_sleep(0.03) FROM pg_stat_activity WHERE usename = 'app'"
                       " AND wait_event IN ('SyncRep', 'transactionid')")

    writers = [threading.Thread(target=write, daemon=True) for _ in range(3)]
    for writer in writers:
        writer.start()
    until(lambda: seen)
    interrupt()
    standby.promote()
    until(lambda: server.sql("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"))
    interrupt()
    seen.update(Session(server).run("SELECT array(TABLE t)"))
    stopped.set()
    server.stop(signal.SIGQUIT)
    for writer in writers:
        writer.join()
    it.differs("a failover loses nothing that a client saw", seen <= set(standby.rows()), True, False)
