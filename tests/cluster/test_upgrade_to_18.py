#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Upgrades from 15 and from 17 to PostgreSQL 18 keep subscriptions and a slot, and an old backup still has every commit."""
import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from typing import Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
from anew import PGDATA, await_counted, refused, succeeded  # noqa: E402
from labtest import PG_BIN, STAGE, TOP, Lab, Report, lab, main  # noqa: E402
from signing import sign  # noqa: E402

NODES = ("n1", "n2")
HOME = "/var/lib/postgresql"
# The archive is unavailable during a shutdown, so the last segment stays behind.
SETTINGS = f"""wal_level = logical
max_replication_slots = 30
archive_mode = on
archive_command = '! grep -q stopping postmaster.pid && test ! -f {HOME}/archive/%f && cp %p {HOME}/archive/%f'
restore_command = 'cp {HOME}/archive/%f %p'
"""
ROWS = "select string_agg(id::text, ' ' order by id) from prices"


def download(major: str) -> str:
    """Returns the directory that contains the version's /usr."""
    return subprocess.check_output([TOP + "/contrib/postgresql-get", major], text=True).rpartition("/usr/")[0]


@contextlib.contextmanager
def stage(old: str) -> Iterator[str]:
    """Yields vouch's stage with both versions. The system's old version may be too recent for the downloaded 18 to upgrade."""
    bindir = download("18") + "/usr/lib/postgresql/18/bin"
    module = subprocess.check_output([TOP + "/contrib/module-build", TOP + "/build/tree/server-modules", bindir + "/pg_config"], text=True)
    with tempfile.TemporaryDirectory(dir=TOP + "/build") as made:
        for source in (download(old), download("18"), STAGE):
            subprocess.run(["cp", "--archive", "--link", source + "/.", made], check=True)
        shutil.copy(module.strip(), made + "/usr/lib/postgresql/18/lib")
        os.unlink(f"{made}/usr/lib/postgresql/{old}/bin/psql")  # The system's psql knows the socket directory.
        yield made


def shell(it: Lab, node: str, script: str) -> str:
    return str(it.on(node, "runuser", "-u", "postgres", "--", "sh", "-ec", f"cd {HOME}; {script}", timeout=300).stdout.strip())


def other_sql(it: Lab, node: str, query: str) -> str:
    """Queries the server that vouch does not manage: the publisher on n2, or the restored backup on n1."""
    return shell(it, node, f'{PG_BIN}psql -XAtq -h {HOME} -p 5440 -c "{query}"')


def upgrade(it: Lab, argument: str) -> "subprocess.CompletedProcess[str]":
    it.on("n2", "sh", "-c", f"(for n in 1 2 3 4; do sleep 4; {advisory.MINUTE_END}; done) >/dev/null 2>&1 &")
    done: subprocess.CompletedProcess[str] = it.on("n1", "vouch", "upgrade-postgresql", argument, "--yes", check=False, timeout=900)
    return done


def prepare(it: Lab, bindir: str) -> None:
    await_counted(it, "n1", ["n2"])
    for node in NODES:
        it.on(node, "chown", "postgres:", HOME)
        shell(it, node, f'mkdir archive; echo "{SETTINGS}" >>{PGDATA}/postgresql.auto.conf')
    it.sql("n1", "create unlogged table cache as select 1")  # With such a table, the primary is restarted in place.
    it.on("n1", "vouch", "--yes", "restart", timeout=600)
    await_counted(it, "n1", ["n2"])
    shell(it, "n2", f"{PG_BIN}initdb -N -A trust -E UTF8 source; echo 'host all all samenet trust' >>source/pg_hba.conf; "
          f"{PG_BIN}pg_ctl -D source -l source.log -o '-p 5440 -k {HOME} -i --wal_level=logical' start")
    other_sql(it, "n2", "create table prices as select 1 id; create publication prices for table prices")
    shell(it, "n1", f"{bindir}/pg_basebackup -h /var/run/postgresql -c fast -N -D backup")
    it.sql("n1", "create table prices (id int)")
    for number in range(11):
        it.sql("n1", f"create subscription s{number} connection 'host=n2 port=5440 user=postgres' publication prices "
               f"with (connect = {number == 0})")
    it.sql("n1", "select pg_replication_origin_advance('pg_' || oid, '1/1234') from pg_subscription where not subenabled")
    other_sql(it, "n2", "insert into prices values (2)")
    it.wait_for("the subscription streams",
                lambda: it.sql("n1", ROWS + "; select srsubstate from pg_subscription_rel").split() == ["1", "2", "r"])
    it.sql("n1", "select pg_create_logical_replication_slot('cdc', 'test_decoding')")
    it.sql("n1", "analyze prices")


def recovered(it: Lab, bindir: str) -> str:
    """Recovers the old backup with PostgreSQL's default targets, once the archiver has caught up."""
    it.sql("n1", "select pg_switch_wal()")
    it.wait_for("the WAL is archived", lambda: not it.sql("n1", "select name from pg_ls_archive_statusdir() where name ~ 'ready'"))
    shell(it, "n1", "cp -a backup restored; rm restored/standby.signal; : >restored/vouch.conf; : >restored/recovery.signal; "
          f"{bindir}/pg_ctl -D restored -l restored.log -o '-p 5440 -k {HOME} --archive_mode=off --max_logical_replication_workers=0' "
          "start || { tail restored.log >&2; false; }")
    it.wait_for("the recovery ends", lambda: other_sql(it, "n1", "select pg_is_in_recovery()") == "f")
    rows = other_sql(it, "n1", ROWS)
    shell(it, "n1", f"{bindir}/pg_ctl -D restored -m immediate stop; rm -r restored")
    return rows


def standby_refusal(report: Report, it: Lab) -> None:
    since = it.sql("n1", "select pg_postmaster_start_time()")
    it.sql("n2", "alter system set log_connections = t")
    refused(report, "from 15: a standby's invalid value is refused", upgrade(it, "18"), 'on n2: invalid value for parameter "log_connections"')
    report.check("from 15: the primary has not stopped", it.sql("n1", "select pg_postmaster_start_time()") == since)
    it.sql("n2", "alter system reset log_connections")
    it.sql("n2", "alter system set vacuum_defer_cleanup_age = 1")


def revert(report: Report, it: Lab, bindir: str) -> None:
    succeeded(report, "from 17: the upgrade is reverted", sign(it, "n1", "vouch upgrade-postgresql back --yes --reason=test", "n1"))
    await_counted(it, "n1", ["n2"])
    it.sql("n1", "alter subscription s0 disable; insert into prices values (4)")

    def is_bridged() -> bool:
        numbers = [int(name[:8], 16) for name in shell(it, "n1", "cd archive; ls *.history").split()]
        return numbers[-1] - numbers[0] + 1 == len(numbers)

    it.wait_for("the archive has every timeline number", is_bridged)
    rows = recovered(it, bindir)
    report.check("from 17: the old backup recovers past the revert", rows == it.sql("n1", ROWS) and rows.endswith("4"), rows)


def scenario(report: Report, old: str, module: str) -> None:
    bindir, name = f"/usr/lib/postgresql/{old}/bin", f"from {old}: "
    with stage(old) as root, lab("up" + old, "--frugal", "--nodes", "2", "--postgresql", old, "--server-module", module, stage=root) as it:
        prepare(it, bindir)
        if old == "15":
            standby_refusal(report, it)
        done = upgrade(it, "18")
        succeeded(report, name + "the upgrade succeeds", done)
        await_counted(it, "n1", ["n2"])
        seen = [it.sql(node, "show max_active_replication_origins; show data_checksums").split() for node in NODES]
        report.check(name + "both nodes have the new limit, and checksums", seen == [["30", "on"]] * 2, seen)
        advice = re.findall(r"'(\S*vacuumdb [^']*)'", " ".join(done.stdout.split()))
        report.check(name + "the advice keeps the statistics", len(advice) == 2 and "--missing-stats-only" in advice[0], done.stdout)
        shell(it, "n1", "export PGHOST=/var/run/postgresql; " + "; ".join(advice))
        other_sql(it, "n2", "insert into prices values (3)")
        report.check(name + "the subscription continues", it.becomes(lambda: it.sql("n2", ROWS) == "1 2 3"))
        count = it.sql("n1", "select count(*) from pg_replication_origin_status where remote_lsn = '1/1234'")
        report.check(name + "the ten other subscriptions keep their position", count == "10", count)
        changes = it.sql("n1", "select data from pg_logical_slot_get_changes('cdc', null, null) where data ~ 'prices'")
        report.check(name + "the slot continues", changes == "table public.prices: INSERT: id[integer]:3", changes)
        rows = recovered(it, bindir)
        report.check(name + "the old backup recovers up to the upgrade", rows == "1 2", rows)
        if old == "15":
            succeeded(report, name + "the upgrade is accepted without --discard", upgrade(it, "accept"))
        else:
            revert(report, it, bindir)


if __name__ == "__main__":
    sys.exit(main({"15": lambda report: scenario(report, "15", "off"), "17": lambda report: scenario(report, "17", "on")}))
