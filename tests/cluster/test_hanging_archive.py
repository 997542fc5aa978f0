#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: a failover does not wait for a restore_command that blocks the candidate's replay.
P6-S1: the agent restarts the candidate for that only if the kernel finds nothing else missing, and the server can start again."""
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
        it.sql("n2", "alter system set max_connections = 20")  # The WAL requires more, so the restart must raise it.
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


def is_passed_over(it: Lab, report: Report, case: str) -> None:
    """A standby that did not start again could not give its WAL to the other standby."""
    started = it.sql("n2", STARTED)
    it.run("power", "off", "n1")
    it.wait_for("n2 was asked", lambda: it.attempts(["n2"]) >= 1)
    first = it.decisions("n2")[-1]
    report.check(f"{case}: the standby is vetoed, and not restarted", first["outcome"] == "denied" and it.sql("n2", STARTED) == started, first)
    it.wait_for("n3 is promoted", lambda: it.promoted() == "n3")
    report.check(f"{case}: the other standby takes over with every row", it.sql("n3", ROWS) == "1001", it.sql("n3", ROWS))


def long_redo(report: Report) -> None:
    """The promote timeout of 30 s allows for 240 MB."""
    with lab("hl") as it:
        it.sql("n1", "alter system set max_wal_size = '4GB'")
        it.sql("n1", "select pg_reload_conf()")
        it.sql("n1", "select pg_logical_emit_message(true, 'fill', repeat('x', 1000000)) from generate_series(1, 300)")
        fall_behind(it)
        is_passed_over(it, report, "long redo")


def archived(report: Report) -> None:
    """The standby has replayed a segment that a restart would need again, and that is no longer in pg_wal."""
    with lab("hv") as it:
        it.sql("n1", "select pg_switch_wal()")
        segment = it.sql("n1", "select pg_walfile_name(pg_logical_emit_message(true, 'fill', 'x'))")
        it.sql("n1", "select pg_switch_wal()")
        fall_behind(it)
        it.on("n2", "rm", f"{PGDATA}/pg_wal/{segment}")
        is_passed_over(it, report, "archived segment")


def mistyped(report: Report) -> None:
    with lab("hm") as it:
        fall_behind(it)
        it.on("n2", "sh", "-c", f"echo 'work_mem = plenty' >>{PGDATA}/postgresql.conf")
        is_passed_over(it, report, "mistyped setting")


def asynchronous(report: Report) -> None:
    """The archive may have commits that the standby never received."""
    with lab("hs", "--nodes", "2", "--sync-k", "0") as it:
        fall_behind(it, ())
        is_left_running(it, report, "asynchronous")


if __name__ == "__main__":
    sys.exit(main({"failover": failover, "damaged": damaged, "deleted": deleted, "long-redo": long_redo, "archived": archived,
                   "mistyped": mistyped, "asynchronous": asynchronous}))
