# SPDX-License-Identifier: GPL-2.0-or-later
"""A commit that has locked a system catalog locks nobody out for good. A query could block here, so the cases read process titles."""
import contextlib
import pathlib
import threading
import time

import psycopg2
import psycopg2.extras

from plain_servers import Installation, Server, Session, Standby, insert, primary, until

CATALOGS = "SELECT array(SELECT relname::text FROM pg_class WHERE relkind = 'r' AND relnamespace = 11 ORDER BY 1)"


def titles(server: Server) -> list[str]:
    found = []
    for pid in pathlib.Path(f"/proc/{server.process.pid}/task/{server.process.pid}/children").read_text("utf-8").split():
        with contextlib.suppress(OSError):
            found.append(pathlib.Path(f"/proc/{pid}/cmdline").read_text("utf-8").strip("\0 "))
    return found


def blocked_logins(server: Server) -> int:
    return sum(title.endswith(" waiting") for title in titles(server))


def blocked_maintenance(it: Installation) -> None:
    server = primary(it, "a", "update_process_title=off")
    job = Session(server, "postgres")
    job.thread = threading.Thread(target=job.run, args=("VACUUM FULL pg_description",), daemon=True)
    job.thread.start()
    until(lambda: job.outcome or server.event(job.pid) == "SyncRep")
    it.differs("without a standby, VACUUM FULL of a catalog fails", (job.outcome, "pg_description" in job.message), ("55P03", True), (None, False))
    if it.has_module:
        it.check_equal("that failure leaves no lock", Session(server).send("SELECT count(*) > 0 FROM pg_description").outcome, True)
        it.check_equal("a lock on a table does not fail a commit", Session(server).send("TRUNCATE t").outcome, "waits")
        it.server("standby").start("", f"primary_conninfo=host={server.data} port=5432 user=member application_name=a", standby=True)
        until(lambda: server.state()["waiting_commits"] == 0)
        it.check_equal("with a standby, it succeeds", job.run("VACUUM FULL pg_description", "VACUUM FULL pg_class", "SHOW update_process_title"), "off")
        it.check_equal("the process title is restored", [title for title in titles(server) if "locking" in title], [])
        it.check_equal("a login keeps its own client_connection_check_interval",
                       [Session(server, options=options).run("SHOW client_connection_check_interval")
                        for options in ("", "-c client_connection_check_interval=7s")], ["0", "7s"])


def commit_with_lock(server: Server, catalog: str, key: int) -> Session:
    """The standby fails just before the commit."""
    standby, job = Standby(server, "a"), Session(server, "postgres")
    lsn = int(job.execute(["BEGIN", insert(key), "LOCK " + catalog, "SELECT pg_current_wal_insert_lsn() - '0/0'"]))
    standby.cursor.send_feedback(write_lsn=lsn, flush_lsn=lsn, apply_lsn=lsn, force=True)
    job.thread = threading.Thread(target=job.run, args=("COMMIT",), daemon=True)
    job.thread.start()
    until(lambda: any(f"COMMIT locking {catalog} waiting for" in title for title in titles(server)))
    standby.connection.close()
    return job


def probes_abandon(server: Server) -> None:
    for path in pathlib.Path(server.data).glob("**/pg_internal.init"):
        path.unlink()
    probes = [psycopg2.connect(host=server.data, port=5432, user="member", dbname="postgres", replication="database", async_=True)
              for _ in range(3)]
    for _ in range(20):
        time.sleep(0.01)
        for probe in probes:
            probe.poll()
    for probe in probes:
        probe.close()


def standby_returns(server: Server) -> bool:
    """Returns false if the login is blocked."""
    try:
        connection = psycopg2.connect(host=server.data, port=5432, user="member", application_name="a", connect_timeout=4,
                                      connection_factory=psycopg2.extras.PhysicalReplicationConnection)
    except psycopg2.OperationalError:
        return False
    cursor = connection.cursor()
    cursor.execute("IDENTIFY_SYSTEM")
    high, low = cursor.fetchone()[2].split("/")
    end = int(high, 16) << 32 | int(low, 16)
    cursor.start_replication(start_lsn=end)
    until(lambda: cursor.send_feedback(write_lsn=end, flush_lsn=end, apply_lsn=end, force=True)
          or not any(" waiting for " in title for title in titles(server)))
    connection.close()
    return True


def catalogs_lock(it: Installation, chosen: list[str]) -> None:
    server = primary(it, "a")
    for key, catalog in enumerate(chosen or server.sql(CATALOGS)):
        job = commit_with_lock(server, catalog, key)
        probes_abandon(server)
        # Authentication reads this catalog, so only authentication_timeout ends that wait.
        if catalog != "pg_authid":
            until(lambda: not blocked_logins(server))
        if standby_returns(server):
            it.check_equal(f"{catalog}: no abandoned login stays, and the standby's return completes the commit", job.result(), "success")
            job.connection.close()
            continue
        server.stop()
        it.check_equal(f"{catalog} blocks replication logins, and a restart reveals no commit",
                       (catalog, job.result(), Session(server.start("a")).send("TABLE t").outcome), ("pg_authid", "disconnected", "waits"))
        Standby(server, "a").acknowledge().connection.close()
        it.check_equal(f"{catalog}: that commit is kept", key in server.rows(), True)


def some_catalogs(it: Installation) -> None:
    catalogs_lock(it, ["pg_class", "pg_database"])


def all_catalogs(it: Installation) -> None:
    catalogs_lock(it, [])
