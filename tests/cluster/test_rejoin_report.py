#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: `vouch rejoin` reports what only its node has, and keeps that before it discards it. Where it cannot be kept,
nothing is discarded. tests/unit/test_pg_branch has the kinds of changes."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from labtest import PG_BIN, lab, main  # noqa: E402
from standbys import FUNCTIONS, everybody_counts, rejoin  # noqa: E402

STATE = "/var/lib/vouch/pgsql"
KILLED = """
vouch --quiet --yes rejoin & rejoin=$!
until [ -s %s/.discarded-*/server.log ]; do kill -0 $rejoin || exit 1; sleep 0.01; done
kill -9 $rejoin""" % STATE


def diverge(it):
    for function in FUNCTIONS:
        it.sql("n1", "grant execute on function %s to vouch" % function)
    it.sql("n1", "create table orders as select generate_series(1, 10) id, 'old' note")
    everybody_counts(it)
    it.run("stall")
    for change in ("insert into orders values (11, 'only here')", "update orders set note = 'new' where id <= 2",
                   "delete from orders where id between 3 and 5"):
        it.sql("n1", "set synchronous_commit = local; " + change)
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    it.run("heal")
    it.sql(it.promoted(), "checkpoint")
    it.run("power", "on", "n1")


def closed(it):
    it.wait_for("n1 refuses reads", lambda: "accepts no connections" in it.on("n1", "vouch", "health", check=False).stdout)


def told(it):
    plan = json.loads(rejoin(it, "--dry-run", "--output-as=json").stdout)
    return [(t["table"], t["inserted"], t["updated"], t["deleted"]) for t in plan["tables"] if t["schema"] == "public"]


def unwritable(report, it):
    it.on("n1", "sh", "-c", "mkdir /run/full && mount -t tmpfs -o size=16k,mode=777 none /run/full")
    for place, why in (("/run/full", "No space left"), ("/etc", "Permission denied"), (PGDATA, "which will be replaced")):
        done = rejoin(it, "--quiet", "--yes", "--method=copy", "--report=" + place)
        closed(it)
        report.check("report: nothing is discarded where %s cannot take it" % place, done.returncode == 1 and why in done.stderr and
                     "Nothing was changed" in done.stderr and told(it) == [("orders", 1, 2, 3)] and
                     "discarded" not in it.on("n1", "ls", "-A", place).stdout, done.stderr)


def reported(report):
    with lab("rr") as it:
        diverge(it)
        closed(it)
        text = rejoin(it, "--dry-run").stdout
        report.check("report: --dry-run names the table, its rows and times, while the server refuses reads",
                     re.search(r" 1 +2 +3  [\d:.]{12}  [\d:.]{12}  public.orders in postgres\n", text), text)
        unwritable(report, it)
        it.on("n1", "sh", "-c", KILLED, timeout=300)
        it.wait_for("the private server ends with the command", lambda: it.on("n1", "pgrep", "-x", "postgres", check=False).returncode)
        done = rejoin(it, "--quiet", "--yes", "--method=rewind")
        report.check("report: killed while it keeps the rows, and typed again, it rewinds", done.returncode == 0, done.stderr)
        folder = os.path.dirname(done.stdout.split()[-1])
        text = it.on("n1", "sh", "-c", "cd %s && cat report.txt changes.csv rows-*.csv" % folder).stdout
        print("".join("# " + line for line in (done.stderr + done.stdout + text).splitlines(True)), flush=True)
        report.check("report: the folder has the rows", "public.orders in postgres: 3 in rows-" in text and ",11,only here" in text, text)
        dump = it.on("n1", "sh", "-c", "cd %s && for f in 0000*; do %spg_waldump $f; done" % (folder, PG_BIN), check=False).stdout
        report.check("report: pg_waldump reads the log beside it", "DELETE" in dump, dump[-500:])
        report.check("report: nobody else can read it", it.on("n1", "stat", "-c%U %a", folder).stdout == "postgres 700\n")
        it.wait_for("both standbys stream", lambda: it.streaming(it.promoted()) == 2)
        everybody_counts(it)
        report.check("report: n1 follows again, without those changes",
                     it.sql("n1", "select count(*), max(note), min(note) from orders") == "10|old|old")


if __name__ == "__main__":
    sys.exit(main({"reported": reported}))
