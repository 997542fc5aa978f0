#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: users restore dumps, drop the database of vouch's records, lock the tables, and set things for all roles. Each restore
succeeds, the primary goes on, and its loss is followed by a promotion that is proven, also in between."""
import contextlib
import json
import os
import subprocess
import sys
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import LAB, Lab, Report, lab, main  # noqa: E402
import vouchlab.background  # noqa: E402
import vouchlab.lab  # noqa: E402

NODES = ("n1", "n2", "n3")
NEWEST = "SET lock_timeout = '1s'; SELECT epoch || ' ' || holder FROM pg_vouch.epoch ORDER BY epoch DESC LIMIT 1"
STARTED = "SELECT pg_postmaster_start_time()"
SLOW = """CREATE FUNCTION slow() RETURNS boolean RETURN true; CREATE TABLE events (i int PRIMARY KEY CHECK (slow()));
INSERT INTO events VALUES (1); CREATE OR REPLACE FUNCTION slow() RETURNS boolean RETURN pg_sleep(12) IS NOT NULL"""
KEYS = "SELECT count(*) FROM pg_constraint WHERE conname = 'events_pkey'"


def have(it: Lab, newest: str) -> bool:
    """Every node can read that epoch in its WAL, and the standbys are eligible for promotion."""
    primary = newest.split()[1]
    shown = json.loads(it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)
    return all(it.sql(node, NEWEST) == newest for node in NODES) and sum(one["counts"] for one in shown["members"]) == 2


def witness_stop(it: Lab) -> None:
    """The lab's witness keeps a session, which would prevent DROP DATABASE as any client's does."""
    vouchlab.background.stop(vouchlab.lab.Lab(it.name), "witness")


@contextlib.contextmanager
def locks(it: Lab, node: str) -> typing.Iterator[None]:
    """A session that has the tables, and keeps them as long as this runs."""
    session = subprocess.Popen([LAB, "--name", it.name, "exec", node, "--", "runuser", "-u", "postgres", "--", "psql", "-XAtqd",
                                "postgres"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert session.stdin and session.stdout
    session.stdin.write("BEGIN; LOCK TABLE pg_vouch.epoch, pg_vouch.contract, pg_vouch.admission; SELECT 'locked';\n")
    session.stdin.flush()
    assert session.stdout.readline() == "locked\n"
    try:
        yield
    finally:
        session.kill()
        session.wait()


def damaged_records(report: Report) -> None:
    with lab("damage") as it:
        first = it.promoted()
        assert first
        witness_stop(it)
        it.wait_for("all stream", it.all_stream)
        as_postgres = "runuser", "-u", "postgres", "--"
        it.sql(first, SLOW)
        it.on(first, *as_postgres, "pg_dump", "-Fc", "-f", "/tmp/yesterday", "postgres")
        dump = it.on(first, "base64", "-w0", "/tmp/yesterday").stdout
        second = next(node for node in NODES if node != first)
        it.on(first, "vouch", "--quiet", "--yes", "switchover", second, timeout=120)
        it.wait_for("all stream", it.all_stream)
        newest, started = it.sql(second, NEWEST), it.sql(second, STARTED)

        it.sql(second, "ALTER ROLE ALL SET synchronous_commit = on")
        it.sql(second, "ALTER DATABASE postgres SET synchronous_commit = local")
        it.on(second, "sh", "-c", "echo %s | base64 -d >/tmp/yesterday; chown postgres /tmp/yesterday" % dump)
        for options in (("-d", "postgres", "-j2"), ("-d", "template1", "--create")):
            done = it.on(second, *as_postgres, "pg_restore", "--clean", "--if-exists", "--exit-on-error", *options, "/tmp/yesterday",
                         check=False, timeout=120)
            report.check("a slow pg_restore %s succeeds" % options[-1], done.returncode == 0 and it.sql(second, KEYS) == "1", done.stderr)
            report.check("all nodes have the epoch afterwards", it.becomes(lambda: have(it, newest)), it.sql(second, NEWEST))
        with locks(it, second):
            report.check("locked for an hour, it is written again", it.becomes(lambda: have(it, newest)))
            report.check("the primary has run all the time", it.promoted() == second and it.sql(second, STARTED) == started)
            it.sql(second, "DROP SCHEMA pg_vouch CASCADE")
            it.run("power", "off", second)
            report.check("lost before it could write them once more, it is followed by another primary", it.becomes(lambda: it.promoted() not in (None, second)))


def successor(it: Lab, first: str) -> str:
    """Lab.promoted() needs the database postgres."""
    return next((one["node"] for one in it.state()["nodes"] if one["pgsql-clone"] == "Promoted" and one["node"] != first), "")


def all_databases(report: Report) -> None:
    """The primary is lost while pg_dumpall's script has dropped the database, and the script is repeated."""
    with lab("dumpall") as it:
        first = it.promoted()
        assert first
        witness_stop(it)
        it.wait_for("all stream", it.all_stream)
        it.wait_for("all are eligible", lambda: have(it, it.sql(first, NEWEST)))
        as_postgres = "runuser", "-u", "postgres", "--"
        it.sql(first, "CREATE TABLE events (i int PRIMARY KEY)")
        script = it.on(first, *as_postgres, "pg_dumpall", "--clean", "--if-exists").stdout
        it.on(first, *as_postgres, "dropdb", "--maintenance-db=template1", "postgres")
        it.run("power", "off", first)
        report.check("without the database, another node takes over", it.becomes(lambda: successor(it, first)))
        second = successor(it, first)
        it.on(second, *as_postgres, "createdb", "--maintenance-db=template1", "postgres", timeout=60)
        done = it.on(second, *as_postgres, "sh", "-c", 'printf %s "$0" | psql -Xq postgres', script, timeout=120)
        errors = [line for line in done.stderr.splitlines() if "ERROR" in line and "role" not in line and "current user" not in line]
        report.check("only the roles that exist cause errors", not errors and it.sql(second, KEYS) == "1", done.stderr)
        it.run("power", "on", first)
        it.wait_for("all stream", it.all_stream)
        report.check("all nodes have the new epoch", it.becomes(lambda: it.sql(second, NEWEST) != "" and have(it, it.sql(second, NEWEST))))


if __name__ == "__main__":
    sys.exit(main({"damaged_records": damaged_records, "all_databases": all_databases}))
