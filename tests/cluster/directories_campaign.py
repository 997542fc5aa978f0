#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S3: the stopped standby n2 loses each top-level directory and each tablespace in turn.

If vouch status then promises that n2 can take over, n2 is promoted, and must have all data. Otherwise status must name the
loss, n2 must not be promoted, and vouch rejoin must repair it. With a running n2, the primary then also loses power.

usage: directories_campaign.py [--emptied] [NAME...]     --emptied leaves each directory without its contents"""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Failed, Lab, Report, lab  # noqa: E402
from incomplete import DATABASE, NODES, SCRATCH, TABLES, fail_over, fill, has_all_data, lose, return_to_n1, status  # noqa: E402
from shared_cluster import await_standbys, vouch  # noqa: E402
from vouchlab.lab import PGDATA  # noqa: E402

PROMISE = "either can take over"
TRANSACTIONS = "select count(*) from pg_prepared_xacts, acked_once where pg_xact_commit_timestamp(acked_once.xmin) is not null"


def transactions_fill(it: Lab) -> None:
    """Gives pg_twophase and pg_commit_ts something to lose."""
    for node in NODES:
        it.sql(node, "alter system set max_prepared_transactions = 2")
        it.sql(node, "alter system set track_commit_timestamp = on")
    it.on("n1", "vouch", "--yes", "restart", timeout=300)
    return_to_n1(it)
    it.sql("n1", "create table acked_once as select 1")
    it.sql("n1", "begin; create table in_doubt (); prepare transaction 'in doubt'")


def is_whole(it: Lab, node: str) -> bool:
    return has_all_data(it, node) and it.sql(node, TRANSACTIONS) == "1"


def lose_one(it: Lab, report: Report, path: str, is_emptied: bool) -> None:
    name = os.path.basename(path)
    lose(it, "n2", path, is_emptied)
    creation = "install -d -o postgres -m 700 " + path
    if path == SCRATCH and not is_emptied:  # only root may write in its parent directory
        it.wait_for("status advises to create the location", lambda: creation in status(it, "n1"))
        it.on("n2", *creation.split())
        await_standbys(it)
    it.wait_for("status promises n2, or names the loss", lambda: any(words in status(it, "n1") for words in (PROMISE, "missing in " + path)))
    if PROMISE in status(it, "n1"):
        report.command(name + ": n2 takes over, as status has predicted", vouch(it, "n1", "--yes", "switchover", "n2"))
        report.check(name + ": n2 has all data", is_whole(it, "n2"))
        return_to_n1(it)
        return
    started = it.sql("n1", "select pg_postmaster_start_time()")
    done = vouch(it, "n1", "--yes", "switchover", "n2")
    report.check(name + ": a switchover is refused, and the primary runs on",
                 done.returncode != 0 and it.sql("n1", "select pg_postmaster_start_time()") == started, done)
    if "n2" in it.sql("n1", "select string_agg(application_name, ' ') from pg_stat_replication where state = 'streaming'"):
        successor = fail_over(it)
        report.check(name + ": n3 takes over from a lost primary, with all data", successor == "n3" and is_whole(it, "n3"), successor)
    if not path.startswith(PGDATA + "/"):
        it.on("n2", *creation.split())
    if name == "pg_tblspc":  # without the links, the old files could be another server's
        done = vouch(it, "n2", "--yes", "rejoin")
        report.check(name + ": vouch rejoin asks to move the old files", done.returncode != 0 and "Move that entry" in done.stdout + done.stderr, done)
        it.on("n2", "find", TABLES, DATABASE, SCRATCH, "-mindepth", "1", "-delete")
    report.command(name + ": vouch rejoin repairs n2", vouch(it, "n2", "--yes", "rejoin"))
    return_to_n1(it)
    report.check(name + ": n2 is eligible again", it.becomes(lambda: PROMISE in status(it, "n1")))


def main() -> int:
    report, names = Report(), [word for word in sys.argv[1:] if word != "--emptied"]
    with lab("dirs", "--frugal", "--server-module", "on") as it:
        await_standbys(it)
        transactions_fill(it)
        fill(it)
        paths = [TABLES, DATABASE, SCRATCH, *sorted(it.on("n2", "find", PGDATA, "-mindepth", "1", "-maxdepth", "1", "-type", "d").stdout.split())]
        if unknown := set(names) - {os.path.basename(path) for path in paths}:
            raise Failed("there is no such directory: " + " ".join(unknown))
        for name in names or [os.path.basename(path) for path in paths]:
            lose_one(it, report, next(path for path in paths if os.path.basename(path) == name), "--emptied" in sys.argv)
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
