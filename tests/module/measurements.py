# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL's own suites, and the module's cost."""
import os
import re
import statistics
import sys
import time

from plain_servers import TOP, Installation, Server, Session, Standby, has_exited, until
from subscription_cases import subscribe


def standby_start(it: Installation, server: Server, *settings: str) -> Server:
    standby = it.server("standby").start("", f"primary_conninfo=host={server.data} port=5432 user=member application_name=a", *settings,
                                         standby=True)
    until(lambda: server.sql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'"))
    return standby


def suites(it: Installation) -> None:
    sys.path.append(TOP + "/tests/cluster")
    import regression_campaign as sources
    os.makedirs(sources.WORK, exist_ok=True)
    tree, libraries = sources.source(), it.run(it.bindir + "/pg_config", "--pkglibdir").strip()
    it.compile(tree + "/src/test/regress/regress.c")
    sources.step("cp", "-r", tree + "/src/test/regress", tree + "/src/test/isolation", libraries + "/autoinc.so",
                 libraries + "/refint.so", it.directory)
    server = it.server().start("", "compute_query_id=regress", "auto_explain.log_min_duration=1s", "shared_buffers=128MB",
                               "wal_keep_size=2GB", "max_wal_size=1GB", "autovacuum=on", libraries=["pg_stat_statements", "auto_explain"])
    server.contract("a")
    standby_start(it, server)
    for suite, (runner, folder, schedule, database) in sources.SUITES.items():
        output = it.run(f"{sources.RUNNERS}/{runner}", f"--inputdir={folder}", f"--outputdir={suite}.out", "--bindir=" + it.bindir,
                        "--dlpath=" + it.directory, "--max-connections=4", f"--schedule={folder}/{schedule}", "--host=" + server.data,
                        "--port=5432", "--user=postgres", "--dbname=" + database, check=False)
        results = dict(sources.ONE_TEST.findall(output))
        failed = [name for name, result in results.items() if result != "ok"]
        print(f"# {suite}: {len(results) - len(failed)} of {len(results)} tests pass")
        it.check_equal(f"PostgreSQL's {suite} tests pass", (failed, f"All {len(results)} tests passed" in output), ([], True))
        if failed:
            print(it.run("head", "-n", "100", f"{suite}.out/regression.diffs"))


def session_instructions(it: Installation, server: Server, statement: str, count: int) -> int:
    server.append(f"{count}.sql", statement)
    it.run(it.bindir + "/pgbench", "-n", "-M", "prepared", "-t", str(count), "-D", f"key={count * 10}", "-f", f"{server.data}/{count}.sql",
           "-h", server.data, "-p", "5432", "-U", "app", "postgres")
    os.unlink(f"{server.data}/{count}.sql")
    pid = int(re.findall(r"\[(\d+)\] LOG:  connection authorized: user=app", server.log())[-1])
    until(lambda: has_exited(pid))
    with open(f"{server.data}/instructions.{pid}", encoding="utf-8") as file:
        return int(re.findall(r"summary: (\d+)", file.read())[0])


def instructions(it: Installation) -> None:
    """Prepared statements are the cheapest, so they show the largest share. The difference of two sessions omits the login."""
    statements = {"insert": "\\set key :key + 1\nINSERT INTO t VALUES (:key)", "select": "SELECT id FROM t WHERE id = :key + 1"}
    counts: dict[str, list[int]] = {name: [] for name in statements}
    for it.has_module in (False, True):
        server = it.server()
        server.start("a", "log_connections=on", "vouch.hold_consumers=on",
                     wrapper=["valgrind", "-q", "--vgdb=no", "--tool=cachegrind", "--cache-sim=no",
                              f"--cachegrind-out-file={server.data}/instructions.%p"])
        it.differs("the measured module is active", '"active": true' in server.sql("SHOW vouch.state"), True, False)
        standby_start(it, server)
        for name, statement in statements.items():
            few, many = (session_instructions(it, server, statement, count) for count in (100, 2100))
            counts[name].append((many - few) // 2000)
        it.clear()
    for name, (stock, module) in counts.items():
        print(f"# {name}: {stock} instructions without the module, {module} with it: {module / stock - 1:+.2%}")
        it.check_equal(f"a one-row {name} takes at most 1 % more instructions", module <= stock * 1.01, True)


def release_time(it: Installation) -> None:
    server, delays = it.server(), []
    for _ in range(11):
        client = Session(server.start("a"))
        client.send("SELECT clock_timestamp(), count(*) FROM t")
        standby = Standby(server, "a")
        lsn, began = standby.flushed(), time.time()
        standby.cursor.send_feedback(write_lsn=lsn, flush_lsn=lsn, force=True)
        delays.append(client.result().timestamp() - began)
        standby.connection.close()
        server.stop()
    it.check_equal("each measured query was held", min(delays) > 0, True)
    print(f"# release: a held query runs {statistics.median(delays) * 1000:.1f} ms after the acknowledgement (median)")


def apply_seconds(it: Installation, source: Server, rows: int) -> float:
    """Returns the time from the first to the last row of the publisher's backlog."""
    source.sql("SELECT pg_copy_logical_replication_slot('backlog', 's')")
    server = it.server().start("a", "fsync=on", "shared_buffers=128MB")
    standby = standby_start(it, server, "fsync=on")
    server.sql("ALTER TABLE t ADD applied timestamptz DEFAULT clock_timestamp()")
    subscribe(server, source, "create_slot = off, copy_data = off")
    until(lambda: server.sql(f"SELECT count(*) FROM t WHERE id = {rows}"))
    seconds = float(server.sql("SELECT extract(epoch FROM max(applied) - min(applied)) FROM t"))
    server.sql("DROP SUBSCRIPTION s")
    it.discard(server)
    it.discard(standby)
    return seconds


def apply_time(it: Installation) -> None:
    """A plain subscription catches up beside one synchronous standby. Runs without and with the module alternate."""
    for size, count in ((1, 5000), (100, 500), (10000, 5)):
        source = it.server("source").start("", "wal_level=logical")
        source.sql("CREATE PUBLICATION p FOR TABLE t", "SELECT pg_create_logical_replication_slot('backlog', 'pgoutput')",
                   *(f"INSERT INTO t SELECT generate_series({number * size + 1}, {(number + 1) * size})" for number in range(count)))
        rounds = [[apply_seconds(it, source, size * count) for it.has_module in (False, True)] for _ in range(5)]
        ratios = sorted(module / stock for stock, module in rounds)
        added = statistics.median(module - stock for stock, module in rounds) / count
        print(f"# {size}-row transactions take {statistics.median(ratios):.2f} times as long with the module (median; from {ratios[0]:.2f}"
              f" to {ratios[-1]:.2f}), or {added * 1000:.2f} ms more each")
        it.clear()
