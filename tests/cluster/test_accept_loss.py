#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A1, P6-A3, P6-S1: replication is asynchronous, and the primary is lost. An operator begins a new history with a
standby's data. That works on the right node only, and the lost node returns with its data closed and whole."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import manual  # noqa: E402
from anew import STEPS, has_server, killed, refused, replays, succeeded  # noqa: E402
from data_loss import lose_primary  # noqa: E402
from labtest import lab, main  # noqa: E402
from signing import sign  # noqa: E402

COMMAND, OTHER = ("vouch %s --reason=test" % name for name in ("accept-loss", "bootstrap"))
BEGIN = manual.command("data-loss.md", "Promote a standby with data loss", "vouch accept-loss --reason")
CONTENT = "cd /var/lib/postgresql/vouch && find base global pg_wal -type f | sort | xargs cksum | cksum"
# Holds the PostgreSQL that vouch rejoin runs, for longer than lies between two monitors.
HOLD = "until held=$(pgrep -u postgres -x postgres); do sleep 0.01; done; kill -STOP $held; sleep 13; kill -CONT $held"


def lost_node_returns(report, it):
    it.run("power", "on", "n1")
    it.wait_for("n1 says what to type", lambda: "predates the new history that n2 began" in it.on("n2", "crm_mon", "-1").stdout)
    before = it.on("n1", "sh", "-c", CONTENT).stdout
    said = it.on("n3", "vouch", "status").stdout
    report.check("anew: the lost node runs no server, and the status says what to type",
                 not has_server(it, "n1") and "vouch rejoin" in said, said)
    succeeded(report, "anew: it blocks no promotion", it.on("n2", "vouch", "-q", "--yes", "switchover", "n3", check=False, timeout=300))
    report.check("anew: its data is as it was", it.on("n1", "sh", "-c", CONTENT).stdout == before)
    it.on("n1", "sh", "-c", "nohup sh -c '%s' >/dev/null 2>&1 &" % HOLD)
    succeeded(report, "anew: a person rejoins it", it.on("n1", "vouch", "-q", "--yes", "rejoin", check=False, timeout=300))
    report.check("anew: it has the new history", it.becomes(lambda: it.sql("n1", "select sum(it) from dear") == "5"))


def bootstrap_is_refused(report, it):
    def state():
        return (it.sql("n2", "select pg_postmaster_start_time(), pg_is_in_recovery()"),
                it.on("n2", "cibadmin", "--query", "--scope", "configuration").stdout,
                it.on("n2", "test", "-e", "/var/lib/vouch/pgsql/anew", check=False).returncode)

    before = state()
    refused(report, "anew: bootstrap refuses a standby, and names accept-loss", sign(it, "n2", OTHER, "n1"),
            "run on n2: vouch accept-loss")
    report.check("anew: that refusal changed nothing", state() == before, (before, state()))


def command_is_interrupted(report, it):
    killed(it, "n2", COMMAND, "n1", STEPS["after its claim"])
    said = it.on("n2", "vouch", "status").stdout
    report.check("anew: after an interruption, the status names accept-loss",
                 "vouch accept-loss" in said and "begin-anew" not in said, said)
    refused(report, "anew: bootstrap does not resume it", sign(it, "n2", OTHER, "n1"), "To resume, run on n2: vouch accept-loss")


def last_copy(report):
    with lab("anew", "--sync-k", "0") as it:
        refused(report, "anew: not beside a primary", sign(it, "n2", COMMAND, "n1"), "n1 is the primary")
        refused(report, "anew: not on the primary", sign(it, "n1", COMMAND, "n1"), "n1 is the primary")
        lose_primary(it)
        refused(report, "anew: not on the standby that has less", sign(it, "n3", COMMAND, "n1"), "n2 has more")
        refused(report, "anew: --yes is no signature", it.on("n2", *COMMAND.split(), "--yes", check=False), "terminal", 2)
        refused(report, "anew: nor is another name", sign(it, "n2", COMMAND + " --yes", "n3"), "not accepted")
        bootstrap_is_refused(report, it)
        command_is_interrupted(report, it)
        succeeded(report, "anew: accept-loss resumes it", sign(it, "n2", BEGIN, "n1"))
        replays(report, it, "n2", "accepted-loss", 756)
        it.sql("n2", "insert into dear values (4)")
        report.check("anew: n3 follows by itself", it.becomes(lambda: it.sql("n3", "select sum(it) from dear") == "5"))
        said = it.on("n3", "vouch", "history").stdout
        report.check("anew: the history keeps what was before", "n1 " in said and "n2 not promoted" in said and "loss" in said, said)
        lost_node_returns(report, it)


if __name__ == "__main__":
    sys.exit(main({"last_copy": last_copy}))
