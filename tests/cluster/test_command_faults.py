#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A command or a start that meets a fault names the cause, and works after the fault is fixed (P6-F1, P6-F2)."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
from anew import PGDATA  # noqa: E402
from data_loss import back_up, put_back  # noqa: E402
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402
from signing import sign  # noqa: E402
from sites import STATE, said, says, verified  # noqa: E402
from standbys import pacemaker_stop  # noqa: E402

CLONE = ("crm_resource", "--resource", "pgsql-clone", "--meta")


def fails(report: Report, it: Lab, node: str, words: str, text: str) -> None:
    code, output = said(it, node, *words.split(), *([] if "promote" in words else ["--yes"]))
    report.check("faults: vouch %s: %s" % (words, text), code != 0 and text in output, (code, output))


def healthy(it: Lab, primary: str = "n1") -> None:
    it.wait_for("both standbys can take over", lambda: it.promoted() == primary and says(it, primary, "either can take over"))
    it.run("wait", "idle")


def stopped_pacemaker(report: Report, it: Lab) -> None:
    fails(report, it, "n2", "--cluster=none promote", "Nothing was changed: Pacemaker manages pgsql")
    done = it.on("n2", "runuser", "-u", "postgres", "--", "vouch", "--yes", "switchover", "n2", check=False)
    report.check("faults: a switchover needs root", done.returncode != 0 and "Run this command as root" in done.stderr, done)
    pacemaker_stop(it, "n3")
    fails(report, it, "n3", "switchover n2", "Is Pacemaker running on this node?")
    it.on("n3", "runuser", "-u", "postgres", "--", "sh", "-c", "umask 077; echo damaged >%sanew" % STATE)
    it.run("power", "off", "n3")
    fails(report, it, "n1", "--timeout=8 restart", "run: vouch restart n1 n2")
    report.check("faults: the long history has the alert",
                 it.becomes(lambda: "n3: lost" in said(it, "n1", "history", "--long", "--alerts")[1]))
    it.run("power", "on", "n3")
    report.check("faults: a damaged record of a restore keeps the server down, and status names the file",
                 it.becomes(lambda: says(it, "n1", STATE + "anew")) and not anew.has_server(it, "n3"))
    it.on("n3", "rm", STATE + "anew")


def long_tablespace(report: Report, it: Lab) -> None:
    """A path of more than 255 bytes gives the WAL record another header."""
    path = "/var/lib/" + "t" * 250
    for node in ("n1", "n2"):
        it.on(node, "install", "-d", "-o", "postgres", "-m", "700", path)
    it.sql("n1", "create tablespace far location '%s'" % path)
    report.check("faults: status reports a missing tablespace with a long path", it.becomes(lambda: says(it, "n3", path[:60])))
    it.on("n3", "install", "-d", "-o", "postgres", "-m", "700", path)
    healthy(it)
    it.sql("n1", "drop tablespace far")


def slow_restart(report: Report, it: Lab) -> None:
    it.on("n1", "crm_attribute", "--name", "transition-delay", "--update", "15s")
    fails(report, it, "n1", "--timeout=8 restart n3", "The server on n3 did not restart in time")
    it.on("n1", "crm_attribute", "--name", "transition-delay", "--delete")


def no_primary(report: Report, it: Lab) -> None:
    it.on("n1", *CLONE, "--set-parameter", "promoted-max", "--parameter-value", "0")
    it.wait_for("n1 is a standby", lambda: it.sql("n1", "select pg_is_in_recovery()") == "t")
    fails(report, it, "n2", "switchover n2", "A switchover requires a running primary")
    it.on("n1", *CLONE, "--set-parameter", "promoted-max", "--parameter-value", "1")
    it.wait_for("n1 is the primary", lambda: it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=300))


def lasting_veto(report: Report, it: Lab) -> None:
    it.replay_halt("n2")
    fails(report, it, "n1", "switchover n2", "n2 was not promoted")
    before = it.promoted(), it.sql(it.promoted(), "select pg_postmaster_start_time()")
    fails(report, it, "n1", "switchover n2", "An earlier promotion of n2 was vetoed")
    report.check("faults: the second switchover has not stopped the primary",
                 before == (it.promoted(), it.sql(it.promoted(), "select pg_postmaster_start_time()")))
    it.replay_go_on("n2")


def replay_backlog(report: Report, it: Lab) -> None:
    it.sql("n2", "select pg_wal_replay_pause()")
    end = it.sql("n1", "select pg_logical_emit_message(true, 'test', repeat('x', 70 << 20))")
    it.wait_for("n2 has the WAL", lambda: it.sql("n2", "select pg_last_wal_receive_lsn() >= '%s'" % end) == "t")
    fails(report, it, "n1", "--timeout=8 switchover n2", "MB of WAL to replay")
    it.sql("n2", "select pg_wal_replay_resume()")


def promotion_after_crash(report: Report, it: Lab) -> None:
    """The crashed backend's statement shows that a client may have caused the crash."""
    sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'"
    psql = ("runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xc")
    attempts = it.attempts(["n1"])
    it.on("n1", *psql, "copy (select) to program 'kill -KILL $PPID'", check=False)
    it.wait_for("n1 is promoted again", lambda: it.attempts(["n1"]) > attempts)
    for old, new, left in (("n1", "n2", "1"), ("n2", "n1", "0")):
        healthy(it, old)
        it.on(new, "sh", "-c", '"$@" >/dev/null 2>&1 &', "sh", *psql, "select pg_sleep(900)")
        it.wait_for("a client is connected", lambda: it.sql(new, sleepers) == "1")
        it.on(new, "vouch", "--yes", "switchover", new, timeout=300)
        report.check("faults: after the crash of n1, the promotion of %s leaves %s sessions" % (new, left),
                     it.becomes(lambda: it.sql(new, sleepers) == left))


def failed_restore(report: Report, it: Lab) -> None:
    """The backup is several timelines behind, so the command reserves their numbers before it starts the server."""
    def histories() -> object:
        return it.on("n1", "sh", "-c", "ls %s/pg_wal/*.history" % PGDATA).stdout

    anew.disable(it)
    it.on("n1", "sh", "-c", "cibadmin --query --scope configuration >/run/before.xml")
    put_back(it)
    before = histories()
    it.on("n1", "sed", "-i", "1i damaged", PGDATA + "/pg_hba.conf")
    done = sign(it, "n1", "vouch bootstrap --reason=test", "n1")
    report.check("faults: a restore that cannot start the server leaves no history file",
                 done.returncode != 0 and "pg_hba.conf" in done.stdout and histories() == before, done)
    it.on("n1", "sed", "-i", "1d", PGDATA + "/pg_hba.conf")
    anew.succeeded(report, "faults: the repeated restore succeeds", sign(it, "n1", "vouch bootstrap --reason=test", "n1"))


def older_cib(report: Report, it: Lab) -> None:
    """No primary runs when the CIB from before the restore returns."""
    it.sql("n1", "insert into dear values (2)")
    anew.disable(it)
    it.on("n1", "cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/run/before.xml")
    it.on("n1", *CLONE, "--delete-parameter", "target-role")
    report.check("faults: with the CIB from before the restore, the primary has the newer commit",
                 it.becomes(lambda: it.promoted() and it.sql(it.promoted(), "select sum(it) from dear") == "3"))
    it.wait_for("n1 is the primary", lambda: it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=300))


def site_without_node(report: Report, it: Lab) -> None:
    it.on("n1", "crm_standby", "--node", "n2", "--update", "on")
    it.wait_for("n2 is stopped", lambda: not anew.has_server(it, "n2"))
    fails(report, it, "n1", "--timeout=10 site add b n4=10.86.0.14 n5=10.86.0.15", "has not applied the change")


def faults(report: Report) -> None:
    with lab("cf", "--frugal", "--passwords") as it:
        back_up(it)
        it.run("workload", "start", "--clients", "1", "--rate", "2")
        for case in (stopped_pacemaker, long_tablespace, slow_restart, no_primary, lasting_veto, replay_backlog, promotion_after_crash):
            healthy(it)
            case(report, it)
        verified(report, it, "faults")
        for case in (failed_restore, older_cib, site_without_node):
            healthy(it)
            case(report, it)


if __name__ == "__main__":
    sys.exit(main({"faults": faults}))
