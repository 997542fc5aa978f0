#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A1, P6-F1: one value of a running resource is changed to one that cannot be used. The database goes on with the value
before it, crm_mon shows what is wrong, and no node is fenced. Also after a cleanup, when Pacemaker knows no longer what a
server was started with, and has it stopped with the parameters of now."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

DATA = "/var/lib/postgresql/vouch"
NODES = ("n1", "n2", "n3")
BEGAN = "select pg_postmaster_start_time()"
RESOURCE = ("crm_resource", "--resource", "pgsql")
# A value, what crm_mon must show for it, and whether the servers go on without another start.
WRONG = (
    ("membrs", "x", "unknown parameter 'membrs'", True),
    ("sslmode", "verify_full", "'sslmode'", True),
    ("repl_user", "nobody", "nobody", True),
    ("pgdata", DATA + "-new", DATA + "-new", False),
    ("system_user", "games", "'system_user'", False),
)
BEFORE = {"pgdata": DATA, "repl_user": "vouch"}


def shown(it: Lab) -> str:
    return str(it.on("n1", "crm_mon", "-1").stdout)


def fencings(it: Lab) -> int:
    return int(it.on("n1", "stonith_admin", "--history", "*").stdout.count("successful"))


def began(it: Lab) -> str:
    return str(it.sql("n1", BEGAN))


def writes(it: Lab) -> bool:
    """So many acknowledged rows more than a moment ago."""
    node = it.promoted()
    if node != "n1":
        return False
    rows = int(it.sql(node, "select count(*) from acked"))
    return it.becomes(lambda: int(it.sql(node, "select count(*) from acked")) > rows + 20)


def mistyped(it: Lab, report: Report, name: str, value: str, words: str, goes_on: bool) -> None:
    what = "%s=%s" % (name, value)
    fenced, server = fencings(it), began(it)
    it.on("n1", *RESOURCE, "--set-parameter", name, "--parameter-value", value)
    report.check(what + ": crm_mon says what is wrong", it.becomes(lambda: words in shown(it)), shown(it))
    it.run("wait", "idle")
    report.check(what + ": the same primary takes writes, acknowledged by a standby", writes(it) and it.becomes(it.all_stream),
                 shown(it))
    report.check(what + ": no node is fenced for it", fenced == fencings(it), shown(it))
    if goes_on:
        report.check(what + ": no server is started again for it", server == began(it), (server, began(it)))
    it.on("n1", *RESOURCE, *(("--set-parameter", name, "--parameter-value", BEFORE[name]) if name in BEFORE else
                             ("--delete-parameter", name)))
    it.run("wait", "idle")
    report.check(what + ": corrected, nothing is shown any more", it.becomes(lambda: words not in shown(it)) and
                 writes(it) and it.becomes(it.all_stream), shown(it))


def another_role(it: Lab, report: Report) -> None:
    """Whoever the standbys are from now on, their own connections are it, too, and no server is restarted for that."""
    it.sql("n1", "create role other login replication")
    before = [it.sql(node, BEGAN) for node in NODES]
    it.on("n1", *RESOURCE, "--set-parameter", "repl_user", "--parameter-value", "other")

    def is_other() -> bool:
        it.sql("n1", "select count(pg_terminate_backend(pid)) from pg_stat_replication where usename <> 'other'")
        return it.sql("n1", "select count(*) from pg_stat_replication where usename = 'other' and state = 'streaming'") == "2"

    report.check("repl_user=other: the standbys' own connections are that role's", it.becomes(is_other), shown(it))
    report.check("repl_user=other: no server is started again for it", before == [it.sql(node, BEGAN) for node in NODES], before)


def parameters(report: Report) -> None:
    with lab("cp") as it:
        it.run("workload", "start")
        it.wait_for("both standbys stream", it.all_stream)
        for number, (name, value, words, goes_on) in enumerate(WRONG):
            if number % 2:
                it.on("n1", *RESOURCE, "--refresh")
                it.run("wait", "idle")
            mistyped(it, report, name, value, words, goes_on)
        another_role(it, report)
        it.on("n1", *RESOURCE, "--set-parameter", "slot_keep", "--parameter-value", "2GB")
        report.check("slot_keep=2GB: the servers take it", it.becomes(lambda: all(
            'slot_keep="2GB"' in it.on(node, "cat", "/var/lib/vouch/pgsql.started").stdout for node in NODES) and it.promoted() == "n1") and
                     writes(it), shown(it))
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("changed parameters: nothing is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"parameters": parameters}))
