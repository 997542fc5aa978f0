#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: `vouch upgrade-postgresql back` after the upgraded primary is lost. The old data directory that is revived has every
commit from before the upgrade. Otherwise the veto names a better node, or the operator is told that such commits are lost."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from anew import NODES, await_counted, refused, replays, succeeded  # noqa: E402
from labtest import lab, main  # noqa: E402
from major import BACK, NEW, UPGRADE, home_give, stage, typed  # noqa: E402
from signing import sign  # noqa: E402

COMMAND = BACK + " --yes --reason=test"
BEFORE_GATE = "41c62962"
BEFORE = "from BEFORE the upgrade"


def fall_behind(it, node):
    """The standby answers, and receives no more WAL."""
    it.on(node, "kill", "-STOP", it.sql(node, "select pid from pg_stat_wal_receiver"))
    it.sql("n1", "select pg_terminate_backend(pid) from pg_stat_replication where application_name like '%s%%'" % node)


def commit(it, count):
    it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-c", "yes 'insert into dear values (1);' | head -n %d | psql -Xq" % count)


def rows(it, node):
    return int(it.sql(node, "select count(*) from dear"))


def prepare(it):
    it.wait_for("both standbys stream", it.all_stream)
    home_give(it)
    it.sql("n1", "create table dear (it int)")
    it.wait_for("all have the table", lambda: rows(it, "n2") == rows(it, "n3") == 0)


def upgrade(report, it):
    succeeded(report, "the upgrade succeeds", typed(it, "n1", UPGRADE))
    it.wait_for("the standbys have the new version", lambda: it.streaming("n1") == 2 and all(
        it.sql(node, "show server_version").startswith(NEW) for node in ("n2", "n3")))


def fail_over(it):
    await_counted(it, "n1", ["n2", "n3"])
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1", "--timeout", "90")
    return it.promoted()


def behind(report):
    with lab("backb", "--frugal", stage=stage("stage-back")) as it:
        await_counted(it, "n1", ["n2", "n3"])
        prepare(it)
        fall_behind(it, "n3")
        commit(it, 400)
        upgrade(report, it)
        replays(report, it, "n1", "upgrade", 751)
        primary = fail_over(it)
        since = it.sql(primary, "select pg_postmaster_start_time()")
        done = sign(it, "n3", COMMAND, primary)
        refused(report, "behind: n3 is refused, and n2 is named", done, "On n2, run: " + BACK)
        if done.returncode == 0:
            report.check("behind: no commit from before the upgrade is lost", rows(it, "n3") == 400, rows(it, "n3"))
            return
        report.check("behind: the veto stops no primary", it.sql(primary, "select pg_postmaster_start_time()") == since)
        done = sign(it, "n2", COMMAND, primary)
        succeeded(report, "behind: n2 goes back", done)
        report.check("behind: no loss from before the upgrade is announced", BEFORE not in done.stdout, done.stdout)
        report.check("behind: both nodes have every commit", it.becomes(lambda: rows(it, "n2") == rows(it, "n3") == 400))
        replays(report, it, "n2", "upgrade-back", 758)


def all_behind(report):
    """Replication is asynchronous. n3 has none of 30 commits, and n2 has 10."""
    with lab("backa", "--frugal", "--sync-k", "0", stage=stage("stage-back")) as it:
        prepare(it)
        fall_behind(it, "n3")
        commit(it, 10)
        it.wait_for("n2 has 10 rows", lambda: rows(it, "n2") == 10)
        fall_behind(it, "n2")
        commit(it, 20)
        upgrade(report, it)
        refused(report, "all behind: the upgraded node is named", sign(it, "n2", COMMAND, "n1"), "n1, run: " + BACK)
        it.run("power", "off", "n1")
        it.wait_for("the promotion is refused", lambda: "not promoted" in it.on("n2", "crm_mon", "-1").stdout)
        done = sign(it, "n2", COMMAND, "n1")
        succeeded(report, "all behind: n2 goes back", done)
        said = " ".join(done.stdout.split())
        report.check("all behind: the older loss is announced before the confirmation",
                     BEFORE in said.partition("the name of the lost")[0], said)
        report.check("all behind: n2 has what it had", rows(it, "n2") == 10)


def former_release(report):
    """The release before the gate makes the upgrade, and records neither the seal nor the standbys' positions."""
    present = stage("stage-back")
    with lab("backf", "--frugal", stage=stage("stage-back-former", releases.stage(BEFORE_GATE))) as it:
        await_counted(it, "n1", ["n2", "n3"])
        prepare(it)
        fall_behind(it, "n3")
        commit(it, 400)
        upgrade(report, it)
        for node in NODES:
            it.run("stage", node, present)
        primary = fail_over(it)
        refused(report, "former: n3 is refused while the directory on n2 is unknown", sign(it, "n3", COMMAND, primary),
                "On n2, run: " + BACK)
        succeeded(report, "former: n2 goes back", sign(it, "n2", COMMAND, primary))
        report.check("former: n2 has every commit", rows(it, "n2") == 400)


if __name__ == "__main__":
    sys.exit(main({"behind": behind, "all_behind": all_behind, "former_release": former_release}))
