#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A logical subscriber that is set up as the manual describes gets every row, whoever is the primary: after a switchover, and
after one back right away (P6-S3). PostgreSQL 17, the first that copies slots to standbys."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from manual import commands  # noqa: E402

NODES = ("n1", "n2", "n3")
DATA = "/var/lib/postgresql/vouch"
PROGRAMS = "/usr/lib/postgresql/17/bin/"
# A server of its own, on a node that has room for it.
SUBSCRIBER = ("n3", "/var/lib/postgresql/subscriber")


def ask(it: Lab, node: str, query: str, *where: str) -> str:
    return it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtq", *where, "-c", query).stdout.strip()


def subscriber(it: Lab, query: str) -> str:
    return ask(it, SUBSCRIBER[0], query, "-h", "/tmp", "-p", "5499", "-d", "postgres")


def subscriber_start(it: Lab) -> None:
    node, data = SUBSCRIBER
    it.on(node, "install", "-d", "-o", "postgres", "-m", "700", data)
    it.on(node, "runuser", "-u", "postgres", "--", PROGRAMS + "initdb", "-D", data, "-A", "trust", "--no-sync")
    it.on(node, "runuser", "-u", "postgres", "--", PROGRAMS + "pg_ctl", "-w", "-s", "-D", data, "-l", "/tmp/subscriber.log", "-o",
          "-p 5499 -k /tmp -c listen_addresses=''", "start")


def arrives(it: Lab, number: int) -> bool:
    node = it.promoted()
    ask(it, str(node), "INSERT INTO t VALUES (%d)" % number, "-d", "app")
    wanted = "".join(map(str, range(1, number + 1)))
    return it.becomes(lambda: subscriber(it, "SELECT string_agg(a::text, '' ORDER BY a) FROM t") == wanted)


def standbys_stream(it: Lab) -> bool:
    """The subscriber's connection is another one."""
    return it.sql(str(it.promoted()), "SELECT count(*) FROM pg_stat_replication WHERE usename = 'vouch' AND state = 'streaming'") == "2"


def sync_worker_suspend(it: Lab, node: str) -> str:
    """PostgreSQL's worker sleeps for up to 30 seconds, so a switchover must wait that long for a slot. Returns the process ID."""
    query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'slotsync worker'"
    it.wait_for("the slot sync worker runs", lambda: it.sql(node, query))
    worker = str(it.sql(node, query))
    it.on(node, "sh", "-c", "kill -STOP " + worker)
    return worker


def switched(it: Lab, report: Report, node: str, number: int) -> None:
    done = it.on(node, "vouch", "--quiet", "--yes", "switchover", node, check=False, timeout=180)
    report.check("subscribers: %s becomes the primary, and has their slot" % node, done.returncode == 0 and
                 "lacks these logical replication slots" not in done.stderr, done.stdout + done.stderr)
    report.check("subscribers: they get what is written there", arrives(it, number), ask(
        it, node, "SELECT string_agg(s::text, ' ') FROM pg_replication_slots s", "-d", "postgres"))


def subscribers(report: Report) -> None:
    settings, subscription = commands("wal-retention.md", "Logical subscribers")
    with lab("su", "--postgresql=17") as it:
        for node in NODES:
            it.on(node, "sh", "-c", 'printf "%s" "$1" >>"$2"', "sh", settings, DATA + "/postgresql.conf")
        it.on("n1", "vouch", "--quiet", "--yes", "restart", timeout=300)
        it.wait_for("both standbys stream", lambda: standbys_stream(it))
        first = str(it.promoted())
        for query in ("CREATE DATABASE app", "CREATE ROLE cdc LOGIN REPLICATION"):
            it.sql(first, query)
        ask(it, first, "CREATE TABLE t (a int PRIMARY KEY); GRANT SELECT ON t TO cdc; CREATE PUBLICATION cdc FOR ALL TABLES",
            "-d", "app")
        subscriber_start(it)
        subscriber(it, "CREATE TABLE t (a int PRIMARY KEY)")
        second = next(node for node in NODES if node != first)
        worker = sync_worker_suspend(it, second)
        subscriber(it, re.sub(r"\b10\.0\.0\.([1-9])\b", r"10.86.0.1\1", subscription))
        report.check("subscribers: they get what the primary writes", arrives(it, 1))
        it.on(second, "setsid", "--fork", "sh", "-c", "exec >/dev/null 2>&1; sleep 20; kill -CONT " + worker)
        switched(it, report, second, 2)
        it.wait_for("both standbys stream", lambda: standbys_stream(it))
        switched(it, report, first, 3)


if __name__ == "__main__":
    sys.exit(main({"subscribers": subscribers}))
