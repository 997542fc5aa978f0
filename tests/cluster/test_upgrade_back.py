#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: `vouch upgrade-postgresql back` after the upgraded primary is lost. The old data directory that is revived has every
commit from before the upgrade. Otherwise the veto names a better node, or the operator is warned that such commits are
lost."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import NODES, await_counted, refused, replays, succeeded  # noqa: E402
from labtest import lab, main  # noqa: E402
from major import ACCEPT, BACK, NEW, UPGRADE, having, home_give, stage, typed  # noqa: E402
from signing import sign  # noqa: E402

COMMAND = BACK + " --yes --reason=test"
BEFORE = "from BEFORE the upgrade"
SITES = "/var/lib/vouch/pgsql/sites"
NO_PRIMARY = ('<rsc_location id="no-primary" rsc="pgsql-clone"><rule id="no-primary-rule" role="Promoted" score="-INFINITY">'
              '<expression id="no-primary-nodes" attribute="#uname" operation="defined"/></rule></rsc_location>')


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
    it.run("wait", "promoted", "--not", "n1")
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


def state_line(label, content):
    """A state file has one line, with a CRC-32C."""
    crc = 0xffffffff
    for byte in label + b" " + content:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return b"vouch1 %s %08x %d %s\n" % (label, crc ^ 0xffffffff, len(content), content)


def unproven(report):
    """Neither way to end an upgrade may give up commits that nobody has named."""
    with lab("backu", "--frugal", stage=stage("stage-back")) as it:
        await_counted(it, "n1", ["n2", "n3"])
        prepare(it)
        old = it.sql("n1", "show data_directory")
        upgrade(report, it)
        since = it.sql("n1", "select pg_postmaster_start_time()")
        it.on("n1", "cibadmin", "--create", "--scope", "constraints", "--xml-text", NO_PRIMARY)
        it.wait_for("n1 is a standby", lambda: it.sql("n1", "select pg_is_in_recovery()") == "t" and
                    it.sql("n1", "select pg_postmaster_start_time()") != since)
        it.on("n1", "crm_resource", "--wait", timeout=120)
        refused(report, "unproven: accept is refused without a primary",
                it.on("n2", *ACCEPT.split(), "--yes", check=False, timeout=300), "No node is the primary")
        report.check("unproven: every node keeps the old data directory", having(it, old) == list(NODES), having(it, old))
        it.put("n1", SITES, state_line(b"sites", b'{"site":"a","other":"b","members":"127.0.0.1"}'), "600")
        it.on("n1", "chown", "postgres:", SITES)
        refused(report, "unproven: back is refused beside a second site", sign(it, "n1", COMMAND, "n1"), "vouch site remove b")


if __name__ == "__main__":
    sys.exit(main({"behind": behind, "all_behind": all_behind, "unproven": unproven}))
