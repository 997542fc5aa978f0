#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a major upgrade is interrupted, and an operator starts one of the two versions manually. No later command discards the
commits of that server without a warning."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
from anew import PGDATA, await_counted, succeeded  # noqa: E402
from labtest import lab, main  # noqa: E402
from major import ACCEPT, BACK, NEW, OLD, UPGRADE, all_run, having, home_give, stage, typed  # noqa: E402
from signing import sign  # noqa: E402

NEW_PGDATA = PGDATA + "-" + NEW
REVERT = BACK + " --yes --reason=test"


def prepare(it):
    await_counted(it, "n1", ["n2", "n3"])
    home_give(it)
    it.sql("n1", "create table dear (version int)")


def commit_manually(it, version):
    programs = "/usr/lib/postgresql/%s/bin" % version
    it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-ec",
          'cd /; $0/pg_ctl -D $1 -l /tmp/manual.log start; [ ! -e $1/standby.signal ] || $0/pg_ctl -D $1 promote; '
          '$0/psql -Xc "set synchronous_commit = local; insert into dear values ($2)"; $0/pg_ctl -D $1 stop',
          programs, PGDATA if version == OLD else NEW_PGDATA, version, timeout=300)


def has_commit(it, node):
    return it.sql(node, "select version from dear") == OLD


def said(done):
    return " ".join((done.stdout + done.stderr).split())


def cancelled(report):
    with lab("mc", "--frugal", stage=stage()) as it:
        prepare(it)
        anew.killed(it, "n1", UPGRADE + " --yes", "", "rename anew")
        commit_manually(it, NEW)
        succeeded(report, "cancelled: the upgrade is cancelled", typed(it, "n1", BACK))
        report.check("cancelled: the new data directory is kept", having(it, NEW_PGDATA) == ["n1"] and all_run(it, OLD))
        it.on("n1", "rm", "-r", NEW_PGDATA)

        anew.killed(it, "n1", UPGRADE + " --yes", "", anew.STEPS["after its claim"])
        commit_manually(it, OLD)
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
        it.wait_for("a standby is asked", lambda: it.promoted() or "not promoted" in it.on("n2", "crm_mon", "-1").stdout)
        if not report.check("enabled: no standby is promoted without the commit", it.promoted() is None, it.promoted()):
            return
        succeeded(report, "enabled: n1 goes back", sign(it, "n1", REVERT, "n1"))
        report.check("enabled: every node has the commit", all_run(it, OLD) and has_commit(it, "n3"))


def resumed(report):
    with lab("mr", "--frugal", stage=stage()) as it:
        prepare(it)
        anew.killed(it, "n1", UPGRADE + " --yes", "", '"outcome":"open"\nrename mark')
        commit_manually(it, OLD)
        it.on("n1", "chmod", "0", PGDATA + "/pg_wal")
        done = typed(it, "n1", UPGRADE)
        if not report.check("resumed: an unreadable old directory is not taken for a removed one", done.returncode != 0 and
                            "not read the old data directory" in said(done), said(done)):
            return
        it.on("n1", "chmod", "700", PGDATA + "/pg_wal")
        done = typed(it, "n1", UPGRADE)
        if not report.check("resumed: the outdated conversion is not used", done.returncode != 0 and
                            "has run since pg_upgrade read it" in said(done), said(done)):
            return
        done = typed(it, "n1", UPGRADE)
        report.check("resumed: the changed directory is not removed", done.returncode != 0 and
                     "Check that directory, and remove it" in said(done) and having(it, NEW_PGDATA) == ["n1"], said(done))
        it.on("n1", "rm", "-r", NEW_PGDATA)
        succeeded(report, "resumed: the conversion is repeated", typed(it, "n1", UPGRADE))
        report.check("resumed: the new version has the commit", all_run(it, NEW) and has_commit(it, "n3"))
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        done = it.on(it.promoted(), *BACK.split(), "--dry-run", check=False, timeout=300)
        report.check("resumed: a revert on a standby warns of the earlier commit", "from BEFORE the upgrade" in said(done), said(done))


def recorded(report):
    with lab("mo", "--frugal", stage=stage()) as it:
        prepare(it)
        anew.killed(it, "n1", UPGRADE + " --yes", "", anew.STEPS["before the start"])
        commit_manually(it, OLD)
        done = typed(it, "n1", UPGRADE)
        if not report.check("recorded: the outdated conversion is not started", done.returncode != 0 and
                            "has run since pg_upgrade read it" in said(done), said(done)):
            return
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
        all_run(it, NEW)
        done = it.on("n1", *ACCEPT.split(), "--dry-run")
        report.check("recorded: the plan of accept warns", "old version has run on n1" in said(done), said(done))
        succeeded(report, "recorded: n1 goes back", sign(it, "n1", REVERT, "n1"))
        report.check("recorded: every node has the commit", all_run(it, OLD) and has_commit(it, "n3"))


if __name__ == "__main__":
    sys.exit(main({"cancelled": cancelled, "resumed": resumed, "recorded": recorded}))
