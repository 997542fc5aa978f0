#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: a failover does not wait for a restore_command that blocks the candidate's replay.
P6-S1: the agent restarts the candidate for that only if a permit follows."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402

STARTED = "select pg_postmaster_start_time()"
ROWS = "select count(*) from kept"


def fall_behind(it: Lab, others: tuple[str, ...] = ("n3",)) -> str:
    """Leaves n2 as the only standby with 1001 rows, unreplayed in a new segment. Returns the name of that segment."""
    it.wait_for("all standbys follow", lambda: it.promoted() == "n1" and it.streaming("n1") == 1 + len(others))
    it.sql("n1", "create table kept as select 0 as i")
    it.wait_for("n2 has the table", lambda: it.sql("n2", ROWS) == "1")
    it.sql("n2", "alter system set restore_command = 'sleep 600'")
    it.sql("n2", "select pg_reload_conf(), pg_wal_replay_pause()")
    for node in others:
        it.block(node, "n1")
    it.sql("n1", "update kept set i = 0")
    it.sql("n1", "select pg_switch_wal()")
    it.sql("n1", "insert into kept select generate_series(1, 1000)")
    end, segment = it.sql("n1", "select l, pg_walfile_name(l) from pg_current_wal_flush_lsn() l").split("|")
    it.wait_for("n2 has received the rows", lambda: it.sql("n2", f"select pg_last_wal_receive_lsn() >= '{end}'") == "t")
    return segment


def is_left_running(it: Lab, report: Report, case: str) -> None:
    started = it.sql("n2", STARTED)
    it.run("power", "off", "n1")
    it.wait_for("n2 was asked", lambda: it.attempts(["n2"]) >= 1)
    report.check(f"{case}: the promotion is vetoed", it.decisions("n2")[0]["outcome"] == "denied", it.decisions("n2"))
    report.check(f"{case}: the standby is not restarted", it.sql("n2", STARTED) == started)


def failover(report: Report) -> None:
    with lab("ha") as it:
        fall_behind(it)
        started = it.sql("n2", STARTED)
        it.run("power", "off", "n1")
        it.wait_for("n2 is promoted", lambda: it.promoted() == "n2")
        report.check("failover: the restarted standby has every row",
                     it.sql("n2", STARTED) != started and it.sql("n2", ROWS) == "1001", it.sql("n2", ROWS))


def damaged(report: Report) -> None:
    with lab("hd") as it:
        segment = fall_behind(it)
        it.on("n2", "dd", "if=/dev/zero", f"of={PGDATA}/pg_wal/{segment}", "bs=512", "seek=40", "count=1", "conv=notrunc")
        is_left_running(it, report, "damaged WAL")


def deleted(report: Report) -> None:
    with lab("hr") as it:
        it.on("n2", "rm", f"{PGDATA}/pg_wal/{fall_behind(it)}")
        is_left_running(it, report, "deleted segment")


def asynchronous(report: Report) -> None:
    """The archive may have commits that the standby never received."""
    with lab("hs", "--nodes", "2", "--sync-k", "0") as it:
        fall_behind(it, ())
        is_left_running(it, report, "asynchronous")


if __name__ == "__main__":
    sys.exit(main({"failover": failover, "damaged": damaged, "deleted": deleted, "asynchronous": asynchronous}))
