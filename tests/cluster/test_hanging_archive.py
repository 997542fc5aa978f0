#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: neither a crash nor a failover waits for a restore_command that hangs. P6-S1: a standby that cannot replay its WAL is vetoed.
P6-S2: without the archive, a promotion does not repeat the number of a lost node's timeline."""
import os
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from standbys import everybody_counts  # noqa: E402

STARTED = "select pg_postmaster_start_time()"
TIMELINE = "select left(pg_walfile_name(pg_current_wal_lsn()), 8)"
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
        report.check("failover: the standby has every row, without a restart",
                     it.sql("n2", STARTED) == started and it.sql("n2", ROWS) == "1001", it.sql("n2", ROWS))


def damaged(report: Report) -> None:
    with lab("hd") as it:
        segment = fall_behind(it)
        it.on("n2", "dd", "if=/dev/zero", f"of={PGDATA}/pg_wal/{segment}", "bs=512", "seek=40", "count=1", "conv=notrunc")
        is_left_running(it, report, "damaged WAL")


def deleted(report: Report) -> None:
    with lab("hr") as it:
        it.on("n2", "rm", f"{PGDATA}/pg_wal/{fall_behind(it)}")
        is_left_running(it, report, "deleted segment")


def hang_everywhere(it: Lab) -> None:
    everybody_counts(it)
    it.sql("n1", "create table kept as select 0 as i")
    for node in ("n1", "n2", "n3"):
        it.sql(node, "alter system set restore_command = 'sleep 600'")
        it.sql(node, "select pg_reload_conf()")


def backend_kill(it: Lab) -> None:
    started = it.sql("n1", STARTED)
    it.on("n1", "pkill", "-KILL", "-f", "^postgres: .*walwriter")
    it.wait_for("n1 is the primary again", lambda: it.sql("n1", STARTED) != started and it.sql("n1", "select pg_is_in_recovery()") == "f")


def crash(report: Report) -> None:
    with lab("hc") as it:
        hang_everywhere(it)
        backend_kill(it)
        report.check("crash: the primary commits again", it.sql("n1", "insert into kept values (1); " + ROWS) == "2")
        doctor = it.on("n2", "vouch", "doctor", check=False).stdout
        report.check("crash: doctor names restore_command", "restore_command" in doctor and "pg_hba.conf" not in doctor, doctor)


def lost_timeline(report: Report) -> None:
    """No standby receives the last timeline of n1."""
    with lab("hl") as it:
        hang_everywhere(it)
        for node in ("n2", "n3"):
            it.replay_halt(node)  # The startup process would start the next WAL receiver.
        backend_kill(it)
        it.on("n1", "crm_resource", "--wait", timeout=300)
        lost = it.sql("n1", TIMELINE)
        it.run("power", "off", "n1")
        for node in ("n2", "n3"):
            it.replay_go_on(node)
        it.wait_for("a standby is promoted", lambda: it.promoted())
        primary = it.promoted()
        report.check("lost timeline: the next timeline has a higher number", it.sql(primary, TIMELINE) > lost, lost)
        report.check("lost timeline: the other standby follows", it.sql(primary, "insert into kept values (1); " + ROWS) == "2")
        it.run("power", "on", "n1")
        it.wait_for("n1 has diverged", lambda: "vouch rejoin" in it.on("n1", "vouch", "status", check=False).stdout)
        it.on("n1", "vouch", "--yes", "rejoin", timeout=300)
        report.check("lost timeline: the lost node rejoins", it.becomes(lambda: it.sql("n1", ROWS) == "2"))


def ahead(report: Report) -> None:
    """The archive has 30 segments that no standby has received, and is slow."""
    with lab("hb") as it, tempfile.TemporaryDirectory(dir="/var/tmp") as archive:
        os.chmod(archive, 0o777)
        everybody_counts(it)
        it.sql("n1", "create table kept as select 0 as i")
        for node in ("n2", "n3"):
            it.block(node, "n1")
        for _ in range(30):
            segment = it.sql("n1", "begin; insert into kept values (1); select pg_walfile_name(pg_switch_wal()); rollback")
            it.on("n1", "cp", "-p", "--sparse=always", f"{PGDATA}/pg_wal/{segment}", archive)
        for node in ("n2", "n3"):
            it.sql(node, f"alter system set restore_command = 'sleep 1.2; cp {archive}/%f %p'")
        it.wait_for("n2 restores", lambda: "restored log file" in it.log_since_start("n2"))
        it.run("power", "off", "n1")
        it.wait_for("a standby is promoted", lambda: it.promoted())
        report.check("ahead: the other standby stops at the switch point, and acknowledges commits",
                     it.sql(it.promoted(), "insert into kept values (1); " + ROWS) == "2")


def asynchronous(report: Report) -> None:
    """The archive may have commits that the standby never received."""
    with lab("hs", "--nodes", "2", "--sync-k", "0") as it:
        fall_behind(it, ())
        is_left_running(it, report, "asynchronous")
        plan = it.on("n2", "vouch", "accept-loss", "--dry-run", check=False, timeout=120)
        report.check("asynchronous: accept-loss warns of the archive", "WAL archive may have MORE WAL" in " ".join(plan.stdout.split()), plan)
        report.check("asynchronous: accept-loss names the statistics", "statistics stay behind" in " ".join(plan.stdout.split()), plan)
        for state, command, warns in (("is unreadable", "false", True), ("has only the history", "case %f in *.history) : >%p ;; esac", False)):
            it.sql("n2", f"alter system set restore_command = '{command}'")
            plan = it.on("n2", "vouch", "accept-loss", "--dry-run", check=False, timeout=120)
            report.check(f"asynchronous: accept-loss {'warns' if warns else 'does not warn'} of an archive that {state}",
                         plan.returncode == 0 and ("MORE WAL" in plan.stdout) == warns, plan)


if __name__ == "__main__":
    sys.exit(main({"failover": failover, "damaged": damaged, "deleted": deleted, "crash": crash, "lost-timeline": lost_timeline,
                   "ahead": ahead, "asynchronous": asynchronous}))
