#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What vouch adds to a database does not affect subscribers, backup tools or VACUUM (P6-S3)."""
import json
import os
import re
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import existing  # noqa: E402
from existing import Database  # noqa: E402
import fresh  # noqa: E402
from labtest import PG_BIN, TOP, Lab, Report, lab, main  # noqa: E402
from sites import said  # noqa: E402

CONF = "/etc/vouch/pgsql.conf"
STATISTICS = "statistics stay behind"
SLOTS = "select string_agg(slot_name, ' ') from pg_replication_slots where slot_type = 'physical' and slot_name !~ '^vouch'"
AS_POSTGRES = "runuser -u postgres -- "


def fixes(it: Lab, name: str) -> list[str]:
    checks = json.loads(it.on("n1", "vouch", "--output-as=json", "doctor", check=False).stdout)
    return [one["mend"] for one in checks if one["check"] == name and one.get("mend")]


def subscriber(db: Database, statement: str) -> str:
    return db.shell("n1", AS_POSTGRES + 'psql -XAtqp 5555 -c "%s"' % statement)


def subscribe(db: Database, database: str, table: str) -> None:
    """The publication includes all tables only after the subscription has begun."""
    create = "create table %s (id serial primary key)" % table
    db.sql(create, "create publication everything for table " + table, database=database)
    subscriber(db, create)
    subscriber(db, "create subscription %s connection 'port=5432 dbname=%s' publication everything" % (table, database))
    db.sql("drop publication everything; create publication everything for all tables", database=database)


def receives(db: Database, database: str, table: str) -> bool:
    last = db.sql("insert into %s default values returning id" % table, database=database)
    return bool(db.it.becomes(lambda: subscriber(db, "select max(id) from " + table) == last))


def published_before(db: Database, report: Report) -> None:
    pgdata = "--pgdata=" + db.data
    db.shell("n1", "{0}initdb -ND /tmp/subscriber; {0}pg_ctl -D /tmp/subscriber -l /tmp/subscriber/log -o '-p 5555' start"
             .format(AS_POSTGRES + PG_BIN))
    report.check("setup warns of a database that has other tables", "wal2json" in db.vouch("n1", "setup", pgdata, "--dry-run"))
    subscriber(db, "create table steps (done timestamptz)")
    subscribe(db, "postgres", "orders")
    db.shell("n1", "printf '%%s\\n' name=trial manager=none 'members=n1=10.86.0.11 n2=10.86.0.12' pgdata=%s config_file=%s/postgresql.conf"
             " repl_user=postgres >/tmp/trial.conf" % (db.data, db.etc))
    done = db.it.on("n1", "vouch", "adopt", "--config=/tmp/trial.conf", check=False)
    db.expect(done.returncode == 3 and "everything" in done.stderr and not db.sql("select to_regnamespace('pg_vouch')"), done.stderr)
    parameter = re.findall(r"database=\w+", db.refuses("n1", "setup " + pgdata, "everything"))
    report.check("setup and adopt refuse, and name the publication", not db.wrong, db.wrong)
    db.token = fresh.scripted(db.it, "n1", "setup", pgdata, *parameter)["word"]
    existing.join(db)
    report.check("with the advised parameter, the subscriber receives rows", receives(db, "postgres", "orders"))
    report.check("doctor accepts a publication in another database", not fixes(db.it, "publications"))


def published_later(db: Database, report: Report) -> None:
    subscribe(db, "vouch_records", "prices")
    db.vouch("n1", "restart", "n1")
    db.replicates()
    db.until("the subscriber stops", lambda: db.shell("n1", "grep 'ERROR.*vouch' /tmp/subscriber/log"))
    db.sql(fixes(db.it, "publications")[0].split("on the primary: ")[1], database="vouch_records")
    subscriber(db, "set allow_system_table_mods = on; create schema pg_vouch")
    db.shell("n1", "{0}pg_dump -sOx -t 'pg_vouch.*' -t 'information_schema.vouch_*' vouch_records | {0}psql -Xqp 5555"
             .format(AS_POSTGRES))
    report.check("doctor's fix and the manual's steps resume a stopped subscriber", receives(db, "vouch_records", "prices"))
    subscriber(db, "drop schema pg_vouch cascade")
    db.vouch("n1", "restart", "n1")
    db.replicates()
    report.check("the next promotion does not stop it", receives(db, "vouch_records", "prices"))
    for name in ("orders", "prices"):
        subscriber(db, "drop subscription " + name)
    subscriber(db, "drop table orders, steps")
    errors = db.shell("n1", "{0}pg_dumpall | {0}psql -Xqp 5555 2>&1 | grep ERROR".format(AS_POSTGRES))
    report.check("pg_dumpall restores into a server without vouch", errors == 'ERROR:  role "postgres" already exists', errors)


def moved(db: Database, report: Report) -> None:
    dead = "select n_dead_tup from pg_stat_user_tables where relname = 'bloated'"
    for node in existing.NODES:
        db.sql("select pg_create_physical_replication_slot('barman', true)", node=node)
    db.sql("create table bloated (i int primary key) with (autovacuum_enabled = off)",
           "insert into bloated select generate_series(1, 500)", "delete from bloated")
    report.check("a restart with a switchover names the statistics", STATISTICS in db.vouch("n1", "restart", "--dry-run"))
    existing.switchover(db)
    before = db.sql(dead)
    db.shell("n2", re.findall(STATISTICS + ".*? run on n2: (.*? -h [^ \n]+)", db.printed["switchover"])[0])
    report.check("the switchover's command shows autovacuum the dead rows", before == "0" and db.it.becomes(lambda: db.sql(dead) == "500"))
    db.sql("grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),"
           " pg_read_binary_file(text, bigint, bigint, boolean) to vouch", "checkpoint", database="vouch_records")
    existing.failover(db)
    db.vouch("n2", "rejoin", "--method=rewind")
    db.replicates()
    report.check("a rewind keeps the backup tool's slot", db.sql(SLOTS, node="n2") == "barman")


def standby_away(db: Database, report: Report) -> None:
    def vacuumed_size() -> str:
        return db.sql("set synchronous_commit = local", "vacuum bloated", "select pg_relation_size('bloated')")

    waiting = "select pid from pg_stat_activity where query ~ '^create table unconfirmed' and state = 'active'"
    db.until("n2 sends feedback", lambda: db.sql("select xmin from pg_replication_slots where slot_name = 'vouch_n2'"))
    db.shell("n1", "crm_standby --node n2 --update on; crm_resource --wait")
    db.sql("set synchronous_commit = local", "insert into bloated values (1)", "delete from bloated")
    report.check("the slot of a standby that has just left holds VACUUM back", vacuumed_size() != "0")
    db.shell("n1", "setsid -f " + AS_POSTGRES + "psql -c 'create table unconfirmed ()' </dev/null >/dev/null 2>&1")
    db.until("a commit waits", lambda: db.sql(waiting))
    db.until("VACUUM removes the rows", lambda: vacuumed_size() == "0")
    report.check("the agent's use of the slot acknowledges no commit", db.sql(waiting))
    db.shell("n1", "crm_standby --node n2 --delete")
    db.replicates()
    report.check("the standby catches up", db.sql("table bloated", node="n2") == "")


def one_site(report: Report) -> None:
    with lab("effects", "--no-database", "--frugal", "--nodes", "2") as it:
        db = Database(it, existing.Server("default"))
        existing.create(db)
        db.configure("wal_level = logical", "hot_standby_feedback = on")
        existing.restart(db)
        for part in (published_before, published_later, moved, standby_away):
            part(db, report)


def two_sites(report: Report) -> None:
    with fresh.fresh_lab("effects2", "--frugal", "--nodes", "4", "--second-site", "2") as it:
        fresh.join(it, "n2", fresh.scripted(it, "n1", "setup", "probe_timeout=5s")["word"])
        token = fresh.scripted(it, "n1", "site", "add", "b", "n3=10.86.0.13", "n4=10.86.0.14")["word"]
        fresh.join(it, "n3", token, "n1=10.86.0.11")
        for node, words in (("n1", ["setup"]), ("n2", fresh.JOIN), ("n3", ["join", "n1=10.86.0.11", "--token-file=-"])):
            it.on(node, "crm_resource", "--resource", "pgsql", "--set-parameter", "probe_timeout", "--parameter-value", "6s")
            it.on(node, "sed", "-i", "-e", "s/^probe_timeout=.*/probe_timeout=6s/", "-e", "$a watchdog=accept", CONF)
            fresh.scripted(it, node, *words, secret=token)
            lines = it.on(node, "cat", CONF).stdout.split()
            report.check("%s: a repeated %s keeps added and changed parameters" % (node, words[0]),
                         {"watchdog=accept", "probe_timeout=6s"} <= set(lines), lines)
        leftover = it.on("n3", "cat", CONF).stdout + "k=0\n"
        it.on("n4", "sh", "-c", 'mkdir -p /etc/vouch; printf %s "$0" >' + CONF, leftover)
        fresh.join(it, "n4", token, "n1=10.86.0.11")
        report.check("a first join takes nothing from the file of an earlier setup", "k=0" not in it.on("n4", "cat", CONF).stdout.split())
        report.check("the primary has a slot of the other site", re.search("vouch_n[34]", it.on("n1", "ls", fresh.PGDATA + "/pg_replslot").stdout))
        for command in ("switchover n2", "restart", "site move b", "site seal /tmp/seal"):
            plan = plan_of(it, "n1", command)
            report.check(command + " names the statistics, and no slot of vouch", STATISTICS in plan and "vouch_" not in plan, plan)
        for node in existing.NODES:
            it.run("power", "off", node)
        report.check("site lost names the statistics", STATISTICS in plan_of(it, "n3", "site lost a"))


def plan_of(it: Lab, node: str, command: str) -> str:
    words = [*command.split(), "--dry-run"]
    it.wait_for("vouch %s is possible" % command, lambda: it.on(node, "vouch", *words))
    return said(it, node, *words)[1]


def after_patroni(report: Report) -> None:
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-patroni"], check=True)
    with lab("effects3", "--frugal", "--agent=patroni") as it:
        it.wait_for("Patroni's standbys stream", lambda: it.sql("n1", "select count(*) from pg_stat_replication") == "2")
        it.on("n1", "patronictl", "-c", "/etc/patroni-lab.yml", "pause", "--wait")
        for node in fresh.NODES:
            fresh.databases_remove(it, node)
            pid = re.findall(r"pid=(\d+)", it.on(node, "ss", "-Hltnp", "sport = 8008").stdout)[0]
            it.on(node, "sh", "-c", "kill $0; while grep -qs patroni /proc/$0/cmdline; do sleep 0.2; done", pid)
        fresh.set_up(it)
        advice, plan = fixes(it, "slots"), plan_of(it, "n1", "switchover n2")
        report.check("nothing advises creating Patroni's slots",
                     it.sql("n1", SLOTS) and "create" not in str(advice) and "slot" not in plan, (advice, plan))
        for fix in advice:
            it.on(fix[len("On "):][:2], "sh", "-c", fix.split("run: ")[1])
        report.check("doctor's commands drop them", not any(it.sql(node, SLOTS) for node in fresh.NODES) and not fixes(it, "slots"))


if __name__ == "__main__":
    sys.exit(main({"one_site": one_site, "two_sites": two_sites, "after_patroni": after_patroni}))
