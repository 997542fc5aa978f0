#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: at the limit of transaction or multixact IDs, there is a primary on which the repair works."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, MAJOR, PGDATA, fresh_lab, scripted, set_up  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402
from signing import offer_of, sign  # noqa: E402

NEXT_XID = (2**31 - 3_000_000 - 8192) // 32768 * 32768
NEXT_MULTIXACT = (2**31 - 2_000_000) // 65536 * 65536 + 1
BURN = """set client_min_messages = error; create temp table burn (); do $$ begin loop
  begin insert into burn default values; exception when unique_violation then null; end; end loop; end $$"""
# This transaction needs a transaction ID and a multixact ID.
WRITE = "begin; select from orders for share; savepoint s; update orders set id = id + 1; commit"
RECORDED = "select timeline = ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int from pg_vouch.epoch order by epoch desc limit 1"


def as_postgres(it, node, *words, check=True):
    return it.on(node, "runuser", "-u", "postgres", "--", *words, check=check, timeout=300)


def shop(it, node, statement):
    return as_postgres(it, node, "psql", "-XAtqd", "shop", "-c", statement, check=False)


def age(it, reset, segment):
    """A forgotten prepared transaction has kept VACUUM from one table."""
    it.sql("n1", "alter system set max_prepared_transactions = 5")
    it.sql("n1", "create database shop")
    shop(it, "n1", "create table orders as select 1 as id").check_returncode()
    it.on("n1", "pg_ctlcluster", MAJOR, "main", "stop")
    as_postgres(it, "n1", "sh", "-ec", f"""cd {PGDATA}; {PG_BIN}pg_resetwal {reset} .; truncate -s 256K {segment}
        echo "begin; lock orders in share update exclusive mode; prepare transaction 'forgotten'" |
        {PG_BIN}postgres --single -D . -c config_file={ETC}/postgresql.conf shop""")
    it.on("n1", "pg_ctlcluster", MAJOR, "main", "start")
    it.sql("n1", "alter database template0 allow_connections true")
    as_postgres(it, "n1", "vacuumdb", "-aqF", "--skip-locked")
    it.sql("n1", "alter database template0 allow_connections false")
    as_postgres(it, "n1", "vacuumdb", "-qF")
    set_up(it)


def is_primary(it, node):
    return shop(it, node, "select pg_is_in_recovery()").stdout == "f\n"


def is_at_limit(report, it, name, primary):
    it.wait_for(name + ": there is a primary", lambda: is_primary(it, primary) and it.streaming(primary) > 0)
    it.on(primary, "crm_resource", "--wait", timeout=300)
    report.check(name + ": the primary has recorded its epoch, and still refuses the write",
                 it.sql(primary, RECORDED) == "t" and "wraparound" in shop(it, primary, WRITE).stderr)


def crash(report, it):
    started = it.sql("n1", "select pg_postmaster_start_time()")
    it.on("n1", "pkill", "-KILL", "-f", "^postgres: .*walwriter")
    it.wait_for("n1 has restarted", lambda: it.sql("n1", "select pg_postmaster_start_time()") != started)
    is_at_limit(report, it, "crash", "n1")


def repair(report, it, primary):
    doctor = it.on(primary, "vouch", "doctor", check=False)
    report.check("doctor fails, and names the prepared transaction", doctor.returncode == 1 and "forgotten" in doctor.stdout, doctor.stdout)
    shop(it, primary, "rollback prepared 'forgotten'").check_returncode()
    as_postgres(it, primary, "vacuumdb", "-aq")
    report.check("the repair works", it.becomes(lambda: shop(it, primary, WRITE).returncode == 0) and shop(it, primary, "table orders").stdout == "2\n")


def exhaust_xids(it, *options):
    age(it, f"-x {NEXT_XID}", f"pg_xact/{NEXT_XID // 2**20:04X}")
    if options:
        scripted(it, "n1", "contract", "set", *options)
    shop(it, "n1", BURN)
    it.sql("n1", "checkpoint")


def xid(report):
    with fresh_lab("ix") as it:
        exhaust_xids(it)
        crash(report, it)
        scripted(it, "n1", "switchover", "n2")
        is_at_limit(report, it, "switchover", "n2")
        it.wait_for("both standbys stream", lambda: it.streaming("n2") == 2)
        it.run("power", "off", "n2")
        it.wait_for("a standby is promoted", lambda: is_primary(it, "n1") or is_primary(it, "n3"))
        it.on("n1", "crm_resource", "--wait", timeout=300)
        primary = "n1" if is_primary(it, "n1") else "n3"
        is_at_limit(report, it, "failover", primary)
        repair(report, it, primary)


def multixact(report):
    with fresh_lab("im", "--nodes", "2") as it:
        age(it, f"-m {NEXT_MULTIXACT},1", f"pg_multixact/offsets/{NEXT_MULTIXACT // 65536:04X}")
        crash(report, it)
        repair(report, it, "n1")


def loss(report):
    with fresh_lab("il") as it:
        exhaust_xids(it, "--k=0")
        it.wait_for("the standbys have all WAL", lambda: it.sql("n1", "select count(*) from pg_stat_replication where replay_lsn = pg_current_wal_lsn()") == "2")
        it.run("power", "off", "n1")
        offer_of(it, "n2")
        done = sign(it, "n2", "vouch accept-loss", "n1")
        report.check("accept-loss succeeds", done.returncode == 0, done.stdout)
        is_at_limit(report, it, "accept-loss", "n2")
        repair(report, it, "n2")


if __name__ == "__main__":
    sys.exit(main({"xid": xid, "multixact": multixact, "loss": loss}))
