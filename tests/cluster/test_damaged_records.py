#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: vouch keeps its records in a database of the users', who restore an old dump over them and lock them, and set things
for all roles. The primary goes on, writes the records again, and its loss is followed by a promotion that is proven, also in between."""
import contextlib
import json
import os
import subprocess
import sys
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import LAB, Lab, Report, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
NEWEST = "SET lock_timeout = '1s'; SELECT epoch || ' ' || holder FROM vouch.epoch ORDER BY epoch DESC LIMIT 1"
STARTED = "SELECT pg_postmaster_start_time()"


def have(it: Lab, newest: str) -> bool:
    """Every node can read that epoch in its WAL, and the standbys are eligible for promotion."""
    primary = newest.split()[1]
    shown = json.loads(it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)
    return all(it.sql(node, NEWEST) == newest for node in NODES) and sum(one["counts"] for one in shown["members"]) == 2


@contextlib.contextmanager
def locks(it: Lab, node: str) -> typing.Iterator[None]:
    """A session that has the tables, and keeps them as long as this runs."""
    session = subprocess.Popen([LAB, "--name", it.name, "exec", node, "--", "runuser", "-u", "postgres", "--", "psql", "-XAtqd",
                                "postgres"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    assert session.stdin and session.stdout
    session.stdin.write("BEGIN; LOCK TABLE vouch.epoch, vouch.contract, vouch.admission; SELECT 'locked';\n")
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
        it.wait_for("all stream", it.all_stream)
        as_postgres = "runuser", "-u", "postgres", "--"
        it.on(first, *as_postgres, "pg_dump", "-Fc", "-f", "/tmp/yesterday", "postgres")
        dump = it.on(first, "base64", "-w0", "/tmp/yesterday").stdout
        second = next(node for node in NODES if node != first)
        it.on(first, "vouch", "--quiet", "--yes", "switchover", second, timeout=120)
        it.wait_for("all stream", it.all_stream)
        newest, started = it.sql(second, NEWEST), it.sql(second, STARTED)

        it.sql(second, "ALTER ROLE ALL SET synchronous_commit = on")
        it.sql(second, "ALTER DATABASE postgres SET synchronous_commit = local")
        it.on(second, "sh", "-c", "echo %s | base64 -d >/tmp/yesterday; chown postgres /tmp/yesterday" % dump)
        done = it.on(second, *as_postgres, "pg_restore", "--clean", "--if-exists", "-d", "postgres", "/tmp/yesterday", check=False)
        # The agent may write its records again between two of the dump's commands.
        foreign = [line for line in done.stderr.splitlines() if line.startswith("Command was: ") and "vouch" not in line]
        report.check("whatever of the dump is the users' own is restored", not foreign, done.stderr)
        report.check("an old dump is restored, and the epoch is written again on all nodes", it.becomes(lambda: have(it, newest)),
                     it.sql(second, NEWEST))
        with locks(it, second):
            report.check("locked for an hour, it is written again", it.becomes(lambda: have(it, newest)))
            report.check("the primary has run all the time", it.promoted() == second and it.sql(second, STARTED) == started)
            it.sql(second, "DROP SCHEMA vouch CASCADE")
            it.run("power", "off", second)
            report.check("lost before it could write them once more, it is followed by another primary", it.becomes(lambda: it.promoted() not in (None, second)))


if __name__ == "__main__":
    sys.exit(main({"damaged_records": damaged_records}))
