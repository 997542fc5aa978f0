# SPDX-License-Identifier: GPL-2.0-or-later
"""Live contracts, and the module's state. The controls change the contract by a reload."""
import os
import signal

from plain_servers import TOP, Installation, Session, Standby, insert, primary, suspended, until

SHOW = "SHOW synchronous_standby_names"


def raising(it: Installation) -> None:
    server = primary(it, "")
    client, checkpointer = Session(server), server.pid("checkpointer")
    server.append("postgresql.conf", "work_mem = 77MB\n")
    until(lambda: server.event(checkpointer) == "CheckpointerMain")
    it.check_equal("no commit waits with k=0", (client.run(SHOW), client.send(insert(1)).outcome), ("", "success"))
    with suspended(checkpointer):
        server.contract("a")
        it.check_equal("old and new sessions show the contract", (client.run(SHOW), Session(server).run(SHOW)), ("a", "a"))
        it.differs("raising needs no checkpointer", client.send(insert(2)).outcome, "waits", "success")
    it.differs("pending edits stay pending", Session(server).run("SHOW work_mem"), "4MB", "77MB")
    server.sql("ALTER SYSTEM SET synchronous_standby_names = ''")
    server.reload()
    server.sql("CHECKPOINT", "CHECKPOINT")
    it.differs("a reload does not change the contract", Session(server).send(insert(3)).outcome, "waits", "success")
    if it.has_module:
        server.contract("")
        it.check_equal("lowering to k=0 completes the commit", client.result(), "success")
        server.reload()
        server.sql("CHECKPOINT", "CHECKPOINT")
        it.check_equal("a reload keeps k=0", client.send(insert(4)).outcome, "success")
    os.kill(checkpointer, signal.SIGKILL)
    until(lambda: server.process.poll() is not None or server.log().count("ready to accept") == 2)
    it.differs("a crash does not bring back the first contract", server.process.poll() is None, False, True)


def lowering(it: Installation) -> None:
    server = primary(it, "ANY 2 (a, b)")
    client = Session(server).send(insert(1))
    standby = Standby(server, "a").acknowledge()
    it.check_equal("one standby does not satisfy k=2", server.rows(), [])
    server.append("postgresql.conf", "a syntax error\n")
    server.contract("ANY 1 (a, b)")
    it.differs("lowering completes commits, with an idle standby and a broken file",
               client.result() if it.has_module else client.settle().outcome, "success", "waits")
    standby.connection.close()


def stale_senders(it: Installation) -> None:
    server = primary(it, "ANY 1 (a, b)")
    a, b, c, other = (Standby(server, name).acknowledge() for name in ("a", "b", "c", "other"))
    probe = Session(server, "member", replication="database", application_name="a")
    with suspended(other.pid), suspended(a.pid):
        with suspended(b.pid):
            server.contract("ANY 1 (b)", settles=False)
            server.contract("ANY 1 (c)", settles=False)
            c.report_await("sync_state = 'quorum'")
            it.check_equal("exactly the late senders that acknowledge are stale", server.state()["stale_processes"], 2)
            os.kill(b.pid, signal.SIGTERM)
        until(lambda: server.state()["stale_processes"] == 1)
    until(lambda: server.state()["stale_processes"] == 0)
    client = Session(server).send(insert(1))
    a.acknowledge()
    Standby(server, "b").acknowledge()
    it.check_equal("a removed member acknowledges nothing, even after reconnecting", server.state()["waiting_commits"], 1)
    c.acknowledge()
    it.check_equal("an added member acknowledges without reconnecting", client.result(), "success")
    it.check_equal("an open probe sees the contract", probe.run("SELECT current_setting('synchronous_standby_names')"), "ANY 1 (c)")


def requests(it: Installation) -> None:
    server = it.server().start("", standby=True)
    run = server.sql("SELECT (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint")
    for name, text, outcome in (("valid", f"{run} 5 a", "success"), ("repeated", f"{run} 5 a", "success"),
                                ("late", f"{run} 4", "55000"), ("conflicting", f"{run} 5 b", "55000"),
                                ("for another run", f"{run - 1} 6", "55000"), ("malformed", f"{run} 6 ANY (", "42601"),
                                ("negative", f"{run} -2", "22023"), ("overflowing", f"{run} {2 ** 64}", "22023"),
                                ("empty", "", "22023"), ("too long", f"{run} 6 {'a' * 9000}", "22023")):
        it.check_equal(f"a request that is {name}", (server.agent.run(f"SET vouch.contract = '{text}'"), server.sql(SHOW)), (outcome, "a"))
    others = (Session(server, application_name="vouch"), Session(server, "postgres"), Session(server, "member"))
    it.check_equal("only the agent sends requests", {session.run(request) for session in others for request in
                                                     (f"SET vouch.contract = '{run} 9'", "SET vouch.reads = 'release'")}, {"55P02"})
    server.promote()
    server.sql("SET vouch.reads = 'release'")
    it.check_equal("a standby keeps its contract when it is promoted", Session(server).send(insert(1)).outcome, "waits")
    parallel = "debug_parallel_query" if it.major >= 16 else "force_parallel_mode"
    it.check_equal("a parallel worker has the contract",
                   Session(server).run(f"SET {parallel} = on", "SELECT current_setting('synchronous_standby_names')"), "a")


def state(it: Installation) -> None:
    server = primary(it, "")
    server.sql("ALTER DATABASE postgres SET vouch.state = 'forged'")
    it.differs("the module ignores an assigned state", Session(server).run("SHOW vouch.state")[:15], '{"active": true', "forged")
    it.differs("the agent never reads an assigned state", server.agent_session().run("SHOW vouch.state")[:15], '{"active": true', "")


def self_test(it: Installation) -> None:
    """Another library imitates a release whose commits behave differently."""
    library, server = it.compile(TOP + "/tests/module/changed_release.c"), it.server()
    for settings, problem in ((["max_wal_senders=0"], "max_wal_senders is 0"), (["cluster_name=skips"], "a cancelled commit"),
                              (["cluster_name=dies"], "exit code 3")):
        found = server.start("a", *settings, libraries=[library]).state()
        it.check_equal(f"a failed self-test leaves a working server: {problem}",
                       (found["active"], problem in found["problem"], Session(server).send("SELECT 1").outcome,
                        server.agent.run("SET vouch.contract = '1 1'")), (False, True, 1, "55P02"))
        server.stop()
    try:
        outcome = server.start("a", "cluster_name=killed", libraries=[library]).state()
    except RuntimeError as error:
        outcome = str(error)
    it.check_equal("a self-test that is killed does not leave a server without the module", outcome, "the server did not start")
    it.run("cp", it.library, "copy.so")
    it.check_equal("a second copy of the library is harmless", server.start(libraries=[library, it.directory + "/copy.so"]).state()["active"], True)
