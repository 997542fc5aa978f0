# SPDX-License-Identifier: GPL-2.0-or-later
"""Clients do not see what recovery has made visible, and cannot promote."""
import io
import signal
import socket
from typing import Any

from plain_servers import Installation, Session, Standby, Statement, has_exited, insert, primary, until

COUNT = "SELECT count(*) FROM t"


def large_object_read(cursor: Any) -> None:
    cursor.connection.autocommit = False
    cursor.connection.lobject(4711).read()
    cursor.connection.commit()


def recovered_commits(it: Installation) -> None:
    server = primary(it, "a")
    Session(server).send(insert(1))
    server.stop(signal.SIGQUIT)
    server.start("a", "vouch.hold_reads=on", standby=True)
    early = Session(server).send(COUNT)
    it.differs("a former primary hides its rows", early.outcome, "waits", 1)
    server.sql("SET vouch.reads = 'release'")
    it.check("the agent releases a standby's reads", early.result(), 1)
    # Each row has the statements before the promotion, the statement after it, and its outcome.
    cases: dict[str, tuple[list[Statement], Statement, object]] = {
        "SELECT": ([], COUNT, 1), "COPY": ([], lambda cursor: cursor.copy_expert("COPY t TO STDOUT", io.StringIO()), "success"),
        "a fast-path call": ([large_object_read], large_object_read, "success"),
        "a function": ([], "SELECT length(lo_get(4711))", 5),
        "a cursor": (["BEGIN", "DECLARE c CURSOR FOR TABLE t"], "FETCH c", 1),
        "a prepared plan": (["PREPARE p AS TABLE t", "EXECUTE p"], "EXECUTE p", 1),
        "a constraint": ([], "INSERT INTO t VALUES (1)", "23505"), "a retry": ([], insert(1), "success")}
    clients = {name: Session(server) for name in cases}
    for name, (before, _, _) in cases.items():
        clients[name].execute(before)
    recovered = int(server.sql("SELECT pg_last_wal_replay_lsn() - '0/0'"))
    server.promote()
    standby = Standby(server, "a").acknowledge(recovered - 1)
    for name, (_, statement, outcome) in cases.items():
        it.differs(f"a new primary hides its rows from {name}", clients[name].send(statement).outcome, "waits", outcome)
    operator = Session(server, "postgres")
    it.check("the agent, members and an operator's monitoring get through",
             (server.rows(), Session(server, "member").send(COUNT).outcome,
              operator.send("SELECT count(*) FROM pg_stat_replication").outcome), ([1], 1, 1))
    it.check("a driver can query the role", Session(server).send("SELECT 1", "SELECT pg_is_in_recovery()").outcome, False)
    it.differs("a new primary hides the status of transactions",
               Session(server, "postgres").send("SELECT txid_status(2)").outcome, "waits", "committed")
    it.differs("a new primary hides its rows from a superuser", operator.send(COUNT).outcome, "waits", 1)
    it.check("a driver can prepare its connection", Session(server, target_session_attrs="read-write").send(
        "DISCARD ALL", "BEGIN", "SET work_mem = 1024", "COMMIT", "SHOW transaction_read_only").outcome, "off")
    standby.acknowledge()
    it.check("replication releases the reads", [client.result() for client in clients.values()], [case[2] for case in cases.values()])


def held_clients(it: Installation) -> None:
    server = it.server().start("a", standby=True)
    it.check("an ordinary standby serves reads", Session(server).send(COUNT).outcome, 0)
    server.sql("SET vouch.reads = 'hold'")
    cancelled, departed, patient = (Session(server).send(COUNT) for _ in range(3))
    cancelled.cancel()
    it.check("a held query can be cancelled, and names the cause", (cancelled.result(), "vouch status" in cancelled.message), ("57014", True))
    with socket.fromfd(departed.connection.fileno(), socket.AF_UNIX, socket.SOCK_STREAM) as connection:
        connection.shutdown(socket.SHUT_RDWR)
    until(lambda: has_exited(departed.pid))
    server.promote()
    it.check("the hold lasts through the promotion", (server.state()["holds_reads"], patient.settle().outcome), (True, "waits"))
    server.contract("")
    it.check("k=0 releases the reads", patient.result(), 0)
    server.contract("a")
    it.check("raising k does not hold them again", server.state()["holds_reads"], False)


def promotion(it: Installation) -> None:
    server = it.server().start("", standby=True)
    operator = Session(server, "postgres")
    it.differs("pg_promote() is refused", (operator.run("SET application_name = vouch", "SELECT pg_promote()"),
                                           "vouch switchover" in operator.message), ("42501", True), (True, False))
    if it.has_module:
        it.run(it.bindir + "/pg_ctl", "-D", server.data, "promote")
        until(lambda: not server.sql("SELECT pg_is_in_recovery()"))
        it.check("a promotion by signal works", Session(server).send(insert(1)).outcome, "success")


def cascaded_promotion(it: Installation) -> None:
    """The sender of a replica must switch to the new timeline when its server is promoted."""
    server = it.server().start("absent", standby=True)  # Its reads stay held after the promotion.
    replica = it.server("replica").start("", f"primary_conninfo=host={server.data} port=5432 user=member", standby=True)
    until(lambda: server.sql("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"))
    server.promote()
    server.sql(insert(1))
    until(lambda: replica.rows() == [1] or replica.log().count("restarted WAL streaming") > 2)
    it.check("a replica follows the promotion of its upstream server", replica.rows(), [1])


def manual_starts(it: Installation) -> None:
    server = it.server().start("", standby=True)
    environment = [f"{name}={value}" for name, value in it.environment.items() if name != "PGSERVICEFILE"]
    control = ("env", *environment, it.bindir + "/pg_ctl", "-D", server.data, "-l", server.data + "/server.log")
    server.stop()
    try:
        it.run(*control, "restart")
        server.agent = server.agent_session()
        it.check("a repeated command line holds reads", Session(server).send(COUNT).outcome, "waits")
        it.run(*control, "restart", "-o", f"-k {server.data} -p 5432 --shared_preload_libraries={it.library}")
        it.check("the library alone does nothing", server.agent_session().run("SHOW vouch.state"), "")
    finally:
        it.run(*control, "stop", "-m", "immediate", check=False)
