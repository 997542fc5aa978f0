#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Unlogged tables keep their rows while the same node stays the primary. A switchover names what stays behind, and asks before
it loses rows. vouch leave keeps or names what is tied to its schema, roles, slots and settings."""
import json
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from commands_campaign import START, STOP  # noqa: E402
from fresh import ETC, MAJOR, PGDATA, fed, fresh_lab, inside, join  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402

SETTINGS = "wal_level = logical\nmax_prepared_transactions = 5\nrestart_after_crash = on\nsynchronous_standby_names = 'gone'\n"
FILL = "insert into sessions (p) select point(g % 97, g % 89) from generate_series(1, 3000) g"
COUNTS = """set enable_seqscan = off; select count(*) from sessions where id > 0;
select count(*) from sessions where p <@ box '(0,0),(99,99)';
select bt_index_parent_check('sessions_pkey', true); reset all; select count(*) from sessions"""


def shell(it, node, text):
    return it.on(node, "sh", "-ec", "cd /; " + text, timeout=300).stdout.strip()


def psql(it, node, database, *statements):
    """The commits are asynchronous."""
    return it.on(node, "runuser", "-u", "postgres", "--", "env", "PGOPTIONS=-csynchronous_commit=local", PG_BIN + "psql", "-XAtqd",
                 database, "-vON_ERROR_STOP=1", *("-c" + statement for statement in statements)).stdout.strip()


def has_rows(it, node, count=3000):
    return psql(it, node, "app", *COUNTS.split(";")).split() == [str(count)] * 3


def held(it, node):
    return shell(it, node, "find %s/ -name pgsql_tmp.vouch" % PGDATA)


def vouch(it, node, *words):
    done = fed(it, node, *words)
    return done.returncode, done.stdout + done.stderr


def is_primary(it, node):
    return it.sql(node, "select pg_is_in_recovery()") == "f"


def settled(it, primary):
    it.wait_for(primary + " is the primary, with a standby", lambda: is_primary(it, primary) and it.streaming(primary) == 1 and
                "Promoted" in it.on(primary, "crm_mon", "-1").stdout)
    it.on(primary, "crm_resource", "--wait", timeout=300)


def set_up(report, it):
    for node in ("n1", "n2"):
        shell(it, node, "printf \"%s\" >>%s/postgresql.conf" % (SETTINGS, ETC))
    shell(it, "n1", "pg_ctlcluster %s main restart" % MAJOR)
    psql(it, "n1", "postgres", "create database app", "create unlogged table idle (id serial)")
    psql(it, "n1", "app", "create extension amcheck", "create unlogged table sessions (id serial primary key, p point)",
         "create index on sessions using gist (p)", FILL)
    done = fed(it, "n1", "setup", "--yes", "--output-as=json")
    warnings = [one["text"] for one in json.loads(done.stdout)["impact"] if "SET LOGGED" in one["text"]]
    report.check("setup warns of the unlogged tables", any("app/public.sessions" in text for text in warnings), warnings)
    join(it, "n2", json.loads(done.stdout)["word"])
    settled(it, "n1")
    report.check("setup and join keep the rows", has_rows(it, "n1"))


def in_place(report, it):
    code, said = vouch(it, "n2", "restart", "--yes")
    report.check("restart keeps the primary and its rows", code == 0 and is_primary(it, "n1") and has_rows(it, "n1"), said)
    settled(it, "n1")
    for role in ("Stopped", "Started"):
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-p", "target-role", "-v", role)
        it.on("n1", "crm_resource", "--wait", timeout=300)
    settled(it, "n1")
    report.check("disabling and enabling the resource keeps the rows", has_rows(it, "n1"))
    for node in ("n2", "n1"):
        it.on(node, "sh", "-c", STOP, timeout=300)
    for node in ("n1", "n2"):
        it.on(node, "sh", "-c", START)
    settled(it, "n1")
    report.check("stopping and starting the whole cluster keeps the rows", has_rows(it, "n1"))
    code, said = vouch(it, "n1", "contract", "set", "--k=0", "--yes")
    psql(it, "n1", "app", FILL)
    report.check("contract set keeps the rows, and the indexes take more", code == 0 and has_rows(it, "n1", 6000), said)
    settled(it, "n1")
    report.check("no files stay held", held(it, "n1") == "", held(it, "n1"))


DISCARD = "--discard=replication-slots,unlogged-tables"


def switchover(report, it):
    psql(it, "n1", "app", "select pg_create_logical_replication_slot('cdc', 'pgoutput')",
         "select pg_create_physical_replication_slot('barman', true)")
    for node in ("n1", "n2"):
        code, said = vouch(it, node, "switchover", "n2", "--yes")
        report.check("on %s, switchover names the table and the slots, and needs --discard" % node, code == 1 and
                     all(text in said for text in ("app/public.sessions has data", "slot cdc", "slot barman", DISCARD))
                     and "idle" not in said and "vouch_n2" not in said and is_primary(it, "n1"), said)
    with subprocess.Popen(inside(it, "n1", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xqd", "app", "-c",
                                 "begin; lock pg_extension; select pg_sleep(600)"), stderr=subprocess.DEVNULL):
        sleeper = "from pg_stat_activity where wait_event = 'PgSleep'"
        it.wait_for("app is locked", lambda: it.sql("n1", "select count(*) " + sleeper) == "1")
        try:
            code, said = vouch(it, "n1", "switchover", "n2", "--yes")
            report.check("a locked database is a warning, and its rows still need --discard",
                         code == 1 and "could not read database app" in said and "tables in database app have data" in said, said)
            done = fed(it, "n1", "switchover", "n2", "--yes", DISCARD, "--output-as=json")
        finally:
            it.sql("n1", "select pg_terminate_backend(pid) " + sleeper)
    report.check("with --discard it switches over, and its JSON has the impact", done.returncode == 0 and is_primary(it, "n2") and
                 any(entry["effect"] == "destroys" for entry in json.loads(done.stdout)["impact"]), done.stderr)
    settled(it, "n2")
    report.check("the former primary frees the held files", it.becomes(lambda: held(it, "n1") == ""), held(it, "n1"))
    code, said = vouch(it, "n2", "switchover", "n1", "--yes")
    report.check("empty tables need no confirmation, and old rows do not come back", code == 0 and has_rows(it, "n1", 0), said)
    settled(it, "n1")


def leave(report, it):
    role = it.sql("n1", "select rolname from pg_roles where rolreplication and not rolsuper and rolname !~ 'join'")
    psql(it, "n1", "app", FILL, "create table orders (id int)", "begin", "insert into orders values (1)", "prepare transaction 'open'")
    psql(it, "n1", "postgres", "create view epochs as select * from pg_vouch.epoch", "create publication p for table pg_vouch.epoch",
         "set allow_system_table_mods = on", "create table pg_vouch.notes (id serial primary key)", "create table given as select 1", "alter table given owner to " + role,
         "create role reader in role " + role, "select pg_create_physical_replication_slot('vouch_backup')")
    shell(it, "n1", "mv {0}/pg_hba.conf {0}/hba.real; ln -s hba.real {0}/pg_hba.conf; chown root:postgres {0}/hba.real; "
                    "chmod 660 {0}/hba.real".format(ETC))
    code, said = vouch(it, "n1", "leave", "--yes")
    wanted = ("view public.epochs", "table pg_vouch.notes", "in publication p", "owner of table public.given", "reader loses", "vouch_backup",
              "restart_after_crash changes", "synchronous_standby_names = 'gone'", "--discard=dependent-objects")
    report.check("leave names all that is tied to vouch, and needs --discard", code == 1 and all(text in said for text in wanted) and
                 said.count("is dropped with them") == 3, ([text for text in wanted if text not in said], said))
    code, said = vouch(it, "n1", "leave", "--yes", "--discard=dependent-objects")
    report.check("leave ends, and commits do not block", code == 0 and it.sql("n1", "insert into given values (2) returning 1") == "1",
                 said[-900:])
    report.check("leave keeps the rows", has_rows(it, "n1") and held(it, "n1") == "")
    left = it.sql("n1", "select string_agg(slot_name, ' ' order by slot_name), (select string_agg(gid, ' ') from pg_prepared_xacts), "
                        "to_regnamespace('pg_vouch'), to_regrole('%s') from pg_replication_slots where slot_name ~ 'vouch'" % role)
    report.check("only vouch's slots, schema and role are gone", left == "vouch_backup|open||", left)
    seen = shell(it, "n1", "readlink {0}/pg_hba.conf; stat -c '%U:%G %a' {0}/hba.real; grep -c vouch {0}/hba.real || true".format(ETC))
    report.check("pg_hba.conf keeps its link, owner and mode", seen.split() == ["hba.real", "root:postgres", "660", "0"], seen)
    code, said = vouch(it, "n2", "leave", "--yes")
    report.check("leave ends on the standby", code == 0, said)


def whole(report):
    with fresh_lab("unl", "--frugal", "--nodes", "2") as it:
        for part in (set_up, in_place, switchover, leave):
            part(report, it)


if __name__ == "__main__":
    sys.exit(main({"whole": whole}))
