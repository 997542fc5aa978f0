# SPDX-License-Identifier: GPL-2.0-or-later
"""Clients do not see what recovery has made visible, and cannot promote."""
import io
import os
import signal
import socket
import subprocess
from typing import Any

from plain_servers import TOP, Installation, Server, Session, Standby, Statement, has_exited, insert, primary, until

COUNT = "SELECT count(*) FROM t"
HEALTH_CHECKS = {
    "HAProxy": ["SELECT pg_is_in_recovery()::text", "SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'primary' ELSE 'standby' END || '!'",
                "SELECT extract(epoch FROM now() - pg_last_xact_replay_timestamp())::int < 10"],
    "PgBouncer": ["select 1", "SET application_name = 'x'", "DISCARD ALL", "DEALLOCATE ALL"],
    "pgpool-II": ["SELECT pg_catalog.current_setting('server_version_num')", "SELECT pg_catalog.version()",
                  "SELECT pg_catalog.pg_current_wal_lsn()", "SELECT pg_catalog.pg_last_wal_replay_lsn()",
                  "SELECT count(*) FROM (SELECT status, conninfo FROM pg_catalog.pg_stat_wal_receiver) r",
                  "SELECT application_name, state, sync_state, (EXTRACT(EPOCH FROM replay_lag) * 1000000)::BIGINT"
                  " FROM pg_catalog.pg_stat_replication"],
    "libpq, pgx and JDBC": ["SELECT pg_catalog.pg_is_in_recovery()", "show transaction_read_only", "select current_schema()",
                            "select current_catalog"],
    "Npgsql": ["select pg_is_in_recovery(); SHOW default_transaction_read_only", "SET SESSION AUTHORIZATION DEFAULT; RESET ALL; CLOSE ALL;"
               " UNLISTEN *; SELECT pg_advisory_unlock_all(); DISCARD SEQUENCES; DISCARD TEMP"],
    "asyncpg": ["SELECT pg_advisory_unlock_all(); CLOSE ALL; UNLISTEN *; RESET ALL", "SELECT set_config('jit', 'off', false)"]}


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
    it.check_equal("the agent releases a standby's reads", early.result(), 1)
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
    it.check_equal("the agent, members and an operator's monitoring get through",
                   (server.rows(), Session(server, "member").send(COUNT).outcome,
                    operator.send("SELECT count(*) FROM pg_stat_replication").outcome), ([1], 1, 1))
    it.check_equal("a driver can query the role", Session(server).send("SELECT 1", "SELECT pg_is_in_recovery()").outcome, False)
    it.differs("a new primary hides the status of transactions",
               Session(server, "postgres").send("SELECT txid_status(2)").outcome, "waits", "committed")
    it.differs("a new primary hides its rows from a superuser", operator.send(COUNT).outcome, "waits", 1)
    it.check_equal("a driver can prepare its connection", Session(server, target_session_attrs="read-write").send(
        "DISCARD ALL", "BEGIN", "SET work_mem = 1024", "COMMIT", "SHOW transaction_read_only").outcome, "off")
    standby.acknowledge()
    it.check_equal("replication releases the reads", [client.result() for client in clients.values()], [case[2] for case in cases.values()])


def held_clients(it: Installation) -> None:
    server = it.server().start("a", standby=True)
    it.check_equal("an ordinary standby serves reads", Session(server).send(COUNT).outcome, 0)
    server.sql("SET vouch.reads = 'hold'")
    cancelled, departed, patient = (Session(server).send(COUNT) for _ in range(3))
    cancelled.cancel()
    it.check_equal("a held query can be cancelled, and names the cause", (cancelled.result(), "vouch status" in cancelled.message), ("57014", True))
    with socket.fromfd(departed.connection.fileno(), socket.AF_UNIX, socket.SOCK_STREAM) as connection:
        connection.shutdown(socket.SHUT_RDWR)
    until(lambda: has_exited(departed.pid))
    server.promote()
    it.check_equal("the hold lasts through the promotion", (server.state()["holds_reads"], patient.settle().outcome), (True, "waits"))
    server.contract("")
    it.check_equal("k=0 releases the reads", patient.result(), 0)
    server.contract("a")
    it.check_equal("raising k does not hold them again", server.state()["holds_reads"], False)


def promotion(it: Installation) -> None:
    server = it.server().start("", standby=True)
    operator = Session(server, "postgres")
    it.differs("pg_promote() is refused", (operator.run("SET application_name = vouch", "SELECT pg_promote()"),
                                           "vouch switchover" in operator.message), ("42501", True), (True, False))
    if it.has_module:
        it.run(it.bindir + "/pg_ctl", "-D", server.data, "promote")
        until(lambda: not server.sql("SELECT pg_is_in_recovery()"))
        it.check_equal("a promotion by signal works", Session(server).send(insert(1)).outcome, "success")


def cascaded_promotion(it: Installation) -> None:
    """The sender of a replica must switch to the new timeline when its server is promoted."""
    server = it.server().start("absent", standby=True)  # Its reads stay held after the promotion.
    replica = it.server("replica").start("", f"primary_conninfo=host={server.data} port=5432 user=member", standby=True)
    until(lambda: server.sql("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"))
    server.promote()
    server.sql(insert(1))
    until(lambda: replica.rows() == [1] or replica.log().count("restarted WAL streaming") > 2)
    it.check_equal("a replica follows the promotion of its upstream server", replica.rows(), [1])


def manual_starts(it: Installation) -> None:
    server = it.server().start("", standby=True)
    environment = [f"{name}={value}" for name, value in it.environment.items() if name != "PGSERVICEFILE"]
    control = ("env", *environment, it.bindir + "/pg_ctl", "-D", server.data, "-l", server.data + "/server.log")
    server.stop()
    try:
        it.run(*control, "restart")
        server.agent = server.agent_session()
        it.check_equal("a repeated command line holds reads", Session(server).send(COUNT).outcome, "waits")
        it.run(*control, "restart", "-o", f"-k {server.data} -p 5432 --shared_preload_libraries={it.library}")
        it.check_equal("the library alone does nothing", server.agent_session().run("SHOW vouch.state"), "")
    finally:
        it.run(*control, "stop", "-m", "immediate", check=False)


def held_again(server: Server, *settings: str, libraries: tuple[str, ...] = ()) -> None:
    server.stop(signal.SIGQUIT)
    server.start("a", *settings, libraries=libraries)


def health_checks(it: Installation) -> None:
    server = primary(it, "a")
    server.sql(insert(1), "CREATE FUNCTION peek() RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN (TABLE t); END'",
               "CREATE VIEW public.pg_stat_replication AS TABLE t", "GRANT SELECT ON public.pg_stat_replication TO app",
               "CREATE FUNCTION public.now(oid) RETURNS bytea IMMUTABLE LANGUAGE internal AS 'be_lo_get'")
    held_again(server)
    listed = Standby(server, "unlisted")
    for program, statements in HEALTH_CHECKS.items():
        clients = {statement: Session(server).send(statement) for statement in statements}
        it.check_equal(f"while reads are held, these get an answer: {program}",
                       [statement for statement, one in clients.items() if one.outcome == "waits" or one.message], [])
    listed.connection.close()
    for statement in ("SELECT (TABLE t)::text", "SELECT peek()", "SELECT table_to_xml('t', true, true, '')", "SELECT public.now(4711)",
                      "SELECT query_to_xml('TABLE t', true, true, '')", "TABLE public.pg_stat_replication", "TABLE pg_roles",
                      "SELECT id FROM pg_stat_replication, t", "SELECT ts_stat('SELECT id::text::tsvector FROM t')"):
        it.check_equal("reads stay held for " + statement, Session(server).send(statement).outcome, "waits")


def login_trigger(it: Installation) -> None:
    if it.major < 17:
        return
    server = primary(it, "a")
    server.sql("CREATE FUNCTION greet() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '%', count(*) FROM t; END$$",
               "CREATE EVENT TRIGGER greet ON login EXECUTE FUNCTION greet()")

    def login(user: str) -> object:
        done = subprocess.run([it.bindir + "/psql", "-XAtc", "SHOW event_triggers", f"host={server.data} port=5432 dbname=postgres "
                               f"user={user} connect_timeout={3 if user == 'app' and it.has_module else 60}"],
                              capture_output=True, text=True, check=False)
        return done.stdout.strip(), "NOTICE" in done.stderr

    held_again(server)
    it.differs("an operator logs in without the trigger while reads are held", login("postgres"), ("on", False), ("on", True))
    it.differs("a client does not bypass the trigger", login("app"), ("", False), ("on", True))
    Standby(server, "a").acknowledge()
    it.check_equal("the trigger runs for operators again", login("postgres"), ("on", True))


def pglogical(it: Installation) -> None:
    """Its worker sets synchronous_commit = off. Debian 12 has pglogical only for its own PostgreSQL."""
    if it.bindir != "/usr/lib/postgresql/15/bin":
        return
    if not os.path.exists("/usr/lib/postgresql/15/lib/pglogical.so"):
        subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-module"], check=True)
    settings, libraries = ["wal_level=logical"], ("pglogical",)
    if "output_plugin_libraries" in it.run(it.bindir + "/postgres", "--describe-config"):
        settings.append("output_plugin_libraries=pglogical_output")
    source, server = (it.server(name).start("", *settings, libraries=libraries) for name in ("provider", "subscriber"))
    for node, name in ((source, "provider"), (server, "subscriber")):
        node.sql("CREATE EXTENSION pglogical", f"SELECT pglogical.create_node('{name}', 'host={node.data} port=5432 user=postgres')")
    source.sql("SELECT pglogical.replication_set_add_table('default', 't')")
    server.sql(f"SELECT pglogical.create_subscription('s', 'host={source.data} port=5432 user=postgres', synchronize_data := false)")
    until(lambda: source.sql("SELECT count(*) FROM pg_stat_replication WHERE application_name = 's' AND state = 'streaming'"))
    source.stop()
    source.start("s", *settings, libraries=libraries).sql("SET vouch.reads = 'release'")
    server.stop()
    server.start("a", *settings, libraries=libraries).sql("SET vouch.reads = 'release'")
    writer = Session(source).send(insert(1))
    waiting = "SELECT count(*) FROM pg_stat_activity WHERE backend_type LIKE 'pglogical%%' AND wait_event = '%s'"
    until(lambda: server.sql(waiting % "SyncRep"))
    held_again(server, *settings, libraries=libraries)
    writer.thread.join(15)
    it.check_equal("pglogical confirms no unreplicated commit after a restart", writer.outcome, "waits")
    Standby(server, "a").acknowledge()
    it.check_equal("pglogical confirms that commit after its replication", writer.result(), "success")
