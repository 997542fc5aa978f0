# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The database of test_full_database: it has an item of every kind, and clients that use them. n1 has the database. n2 has an
empty server on the same disks. n3 has no server of the cluster, and runs the publisher and the WAL receiver."""
import json
import os
import subprocess
import time
from typing import Callable, Iterator, Optional

import fresh
import full_inventory
from fresh import ETC, MAJOR, NODES, PGDATA
from full_compare import Inventory, inventory_of
from labtest import PG_BIN, Failed, Lab
import vouchlab.database
from vouchlab.system import CLEAN_ENV

NEW_MAJOR = "17"
# The clients of the newer version work with both servers, and so both dumps have the same format.
CLIENTS = "/usr/lib/postgresql/%s/bin" % NEW_MAJOR
WAL_DISK, SPACE = "/var/lib/wal disk", "/var/lib/spaces/cold é"
PUBLISHER, RECEIVER = "/var/lib/publisher", "/var/lib/receiver"
SHOP = 'shop "été" db'
SUBSCRIPTION, TABLESPACE, MOUNT = "price feed é", "cold space", "pg_stat_tmp"
PREPARED = "order 'ß' 7"
LOGICAL_SLOT, PHYSICAL_SLOT, RECEIVER_NAME = "cdc_reader", "barman_slot", "barman_receive_wal"
ASYNCHRONOUS_FUNCTION = "log_fast"
PATIENCE_S = 90

FILES = {
    "conf.d/10 own.conf": """listen_addresses = '*'
wal_level = logical
max_prepared_transactions = 5
max_slot_wal_keep_size = 200GB
shared_buffers = 32MB
shared_preload_libraries = 'pg_stat_statements'
archive_mode = on
archive_command = '{etc}/archive-wal %p %f'
restore_command = 'cp {shared}/archive/%f %p'
wal_retrieve_retry_interval = 1s
synchronous_standby_names = '{receiver}'
shop.greeting = 'grüß dich, it''s # no comment'
""",
    "conf.d/tls.conf": "ssl = on\r\nssl_cert_file = '{etc}/tls/db.crt'\r\nssl_key_file = '{etc}/tls/db.key'",
    "tuning.conf": "# Local tuning goes here.\n",
    "admins": '"ann o\'hara"\n',
    "archive-wal": '#!/bin/sh\nto={shared}/archive/$2\ncmp -s "$1" "$to" || {{ [ ! -e "$to" ] && cp "$1" "$to.$$" && mv "$to.$$" "$to"; }}\n',
}
NAMED_FILES = ("tls/db.crt", "tls/db.key", "archive-wal", "admins", "tuning.conf")
CONFIGURE = """cd {etc}; mkdir tls
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=db -addext subjectAltName=DNS:n1,DNS:n2,DNS:n3 \
    -keyout tls/db.key -out tls/db.crt
cp tls/db.crt {shared}/root.crt
echo "include 'tuning.conf'" >>postgresql.conf
echo 'hostssl all @admins 10.86.0.0/24 scram-sha-256' >>pg_hba.conf
echo 'host postgres postgres 10.86.0.0/24 trust # for the lab' >>pg_hba.conf
echo 'host replication barman 10.86.0.0/24 scram-sha-256' >>pg_hba.conf
echo 'staff root "ann o'"'"'hara"' >>pg_ident.conf
chown -R postgres: .; chmod 600 tls/db.key; chmod 640 admins; chmod 750 archive-wal
pg_ctlcluster {major} main start
"""
OBJECTS = r'''
set synchronous_commit = local;
alter system set work_mem = '7MB';
create role "ann o'hara" login password 'ann';
create role "not listed" login password 'ann';
create role barman login replication password 'barman';
create role "Zoë";
alter role "Zoë" set statement_timeout = '5min';
create tablespace "cold space" location :'space';
create extension amcheck;
select pg_replication_origin_create('etl origin'), pg_replication_origin_advance('etl origin', '1/234');
\connect template1
set synchronous_commit = local;
create extension amcheck;
create database :"shop" owner "Zoë";
alter database :"shop" set timezone = 'Europe/Zurich';
create database legacy template template0 encoding 'LATIN1' locale 'C';
\connect legacy
set synchronous_commit = local;
create extension amcheck;
create unlogged table "größe" (id int, label text);
\connect :"shop"
set synchronous_commit = local;
create extension hstore;
create extension pg_stat_statements;
create schema "Sales é" authorization "Zoë";
create table "Sales é"."order ""lines""" (id serial primary key, note text, tags hstore);
alter table "Sales é"."order ""lines""" owner to "Zoë";
insert into "Sales é"."order ""lines""" select g, 'ñ ' || g, hstore('n', g::text) from generate_series(1, 500) g;
select setval(pg_get_serial_sequence('"Sales é"."order ""lines"""', 'id'), 500);
create function folded(text) returns text language plpgsql immutable as 'begin return lower($1); end';
create index on "Sales é"."order ""lines""" (folded(note));
create table cold (id int primary key) tablespace "cold space";
insert into cold select generate_series(1, 500);
create unlogged table "Sales é"."session ""cache"" ü" (id int primary key, label text);
create unlogged sequence ticket_numbers;
create materialized view totals as select count(*) from cold;
select lo_from_bytea(4711, 'a large object');
create table events (label text primary key);
create table fast_log (id int);
create function log_fast(int) returns void language sql set synchronous_commit = off
    as 'insert into fast_log select generate_series(1, $1); select set_config(''synchronous_commit'', ''off'', false)';
create publication "all events" for table events;
-- Without a key, so that a row that arrives twice is seen twice.
create table prices (id int);
'''
START_PUBLISHER = """install -d -o postgres {publisher}; cd {publisher}
as() {{ runuser -u postgres -- "$@"; }}
as {bin}initdb --no-sync --auth=trust --locale=C.UTF-8 data
echo 'host all all 10.86.0.0/24 trust' >>data/pg_hba.conf
as {bin}pg_ctl -D data -l log -o '-p 5440 -h 0.0.0.0 -k {publisher} -c wal_level=logical -c wal_sender_timeout=10s -c fsync=off' start
as {bin}psql -h {publisher} -p 5440 -c 'create table prices (id int primary key); create publication prices for table prices'
printf '%s\\n' 'insert into prices select coalesce(max(id), 0) + 1 from prices \\watch 0.2' >writer.sql
setsid -f runuser -u postgres -- {bin}psql -h {publisher} -p 5440 -f writer.sql >/dev/null 2>&1
"""
# Each attempt begins at the position of the slot on the current primary.
START_RECEIVER = """install -d -o postgres {directory}; cd {directory}
PGPASSWORD=barman setsid -f runuser -u postgres -- sh -c 'while sleep 1; do rm -f 0*
    {clients}/pg_receivewal --no-loop --synchronous --directory=. --slot={slot} \
        --dbname="host=n1,n2,n3 connect_timeout=2 tcp_user_timeout=5000 user=barman target_session_attrs=primary application_name={name}"
    done' >{directory}.log 2>&1
"""


def eventually(condition: Callable[[], object]) -> bool:
    end = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.5)
    return True


def literal(text: str) -> str:
    return "'%s'" % text.replace("'", "''")


class Database:
    def __init__(self, it: Lab, shared: str) -> None:
        """`shared` is a directory that all nodes see."""
        self.it, self.shared = it, shared
        self.primary, self.major = "n1", MAJOR
        self.markers = self.subscriptions = 0

    def run(self, node: str, *command: str, stdin: str = "") -> "subprocess.CompletedProcess[str]":
        return subprocess.run(fresh.inside(self.it, node, *command), input=stdin, capture_output=True, encoding="utf-8",
                              timeout=fresh.PATIENCE_S, check=False, env=CLEAN_ENV)

    def output(self, node: str, *command: str, stdin: str = "") -> str:
        done = self.run(node, *command, stdin=stdin)
        if done.returncode != 0:
            raise Failed("on %s: %s: %s" % (node, (stdin or " ".join(command))[:200], done.stderr[-1500:]))
        return done.stdout.strip()

    def shell(self, node: str, script: str, *arguments: str) -> str:
        return self.output(node, "sh", "-ec", "cd /; " + script, "sh", *arguments)

    def sql(self, script: str, database: str = SHOP, node: Optional[str] = None) -> str:
        return self.output(node or self.primary, "env", "PGCLIENTENCODING=UTF8", "timeout", str(2 * PATIENCE_S), "runuser", "-u",
                           "postgres", "--", PG_BIN + "psql", "-XAtq", "--set=ON_ERROR_STOP=1", "--set=shop=" + SHOP,
                           "--set=space=" + SPACE, "--dbname=" + database, stdin=script)

    def inventory(self, node: str, with_dump: bool = False) -> Inventory:
        with open(full_inventory.__file__, encoding="utf-8") as file:
            items = json.loads(self.output(node, "python3", "-", self.major, CLIENTS, *["dump"] * with_dump, stdin=file.read()))
        # The publisher changes this table all the time. subscription_problem() checks its rows.
        return inventory_of(item for item in items if not item[1].endswith("/TABLE DATA prices"))

    def corruption(self, node: str) -> str:
        done = self.run(node, "runuser", "-u", "postgres", "--", CLIENTS + "/pg_amcheck", "--all", "--heapallindexed")
        return "" if done.returncode == 0 and not done.stdout + done.stderr else "exit %d: %s" % (done.returncode, done.stdout + done.stderr)

    def mount(self, node: str) -> None:
        self.shell(node, 'mount -t tmpfs -o size=8m,mode=750,uid=$(id -u postgres),gid=$(id -g postgres) stats "$1"',
                   "%s/%s" % (PGDATA, MOUNT))

    def node_prepare(self, node: str) -> None:
        fresh.databases_remove(self.it, node)
        self.shell(node, 'install -d -o postgres -g postgres -m 750 "$@"', WAL_DISK, os.path.dirname(SPACE), SPACE)
        if node == "n3":
            self.shell(node, START_PUBLISHER.format(publisher=PUBLISHER, bin=PG_BIN))
            return
        self.output(node, "pg_createcluster", "--locale=C.UTF-8", MAJOR, "main", "--", "--no-sync", "--allow-group-access",
                    "--data-checksums", "--wal-segsize=1", "--waldir=%s/main" % WAL_DISK)
        self.mount(node)
        if node == "n2":
            self.output(node, "pg_ctlcluster", MAJOR, "main", "start")
            return
        for name, text in FILES.items():
            self.output(node, "tee", "%s/%s" % (ETC, name), stdin=text.format(etc=ETC, shared=self.shared, receiver=RECEIVER_NAME))
        self.shell(node, CONFIGURE.format(etc=ETC, shared=self.shared, major=MAJOR))
        self.sql(OBJECTS + "select pg_reload_conf();", "postgres")

    def create(self) -> None:
        self.shell("n1", 'chmod 755 "$1"; install -d -o postgres "$1/archive"', self.shared)
        vouchlab.database.in_parallel(self.node_prepare, NODES)
        self.shell("n3", START_RECEIVER.format(directory=RECEIVER, clients=CLIENTS, slot=PHYSICAL_SLOT, name=RECEIVER_NAME))
        self.restock()
        self.subscribe()

    def files_copy(self, node: str, *names: str) -> None:
        """Copies files of the configuration directory from n1."""
        self.shell("n1", 'cd "$1"; to=$2; shift 2; tar -cf "$to/etc.tar" "$@"', ETC, self.shared, *names)
        self.shell(node, 'install -d -o postgres -g postgres "$1" "$1/tls"; tar -C "$1" -xpf "$2/etc.tar"', ETC, self.shared)

    def mount_move(self, node: str) -> None:
        """Replaces the mount in the data directory by a link to another directory, as the manual advises."""
        self.shell(node, 'mountpoint -q "$1" || exit 0; umount "$1"; rmdir "$1"; install -d -o postgres -g postgres -m 750 "$2"; '
                         'runuser -u postgres -- ln -s "$2" "$1"', "%s/%s" % (PGDATA, MOUNT), "/var/lib/statistics")

    def subscribe(self) -> None:
        """Creates the subscription, or replaces one that has lost rows."""
        if self.sql("select count(*) from pg_subscription") != "0":
            self.sql('alter subscription "{0}" disable; alter subscription "{0}" set (slot_name = none); drop subscription "{0}"; '
                     "truncate prices".format(SUBSCRIPTION))
        self.subscriptions += 1
        self.sql("create subscription \"%s\" connection 'host=n3 port=5440 user=postgres dbname=postgres' publication prices "
                 "with (slot_name = prices_%d)" % (SUBSCRIPTION, self.subscriptions))
        if not eventually(lambda: self.sql("select srsubstate from pg_subscription_rel") == "r"):
            raise Failed("the new subscription does not start")

    def restock(self) -> None:
        """Replaces the slots and the unlogged rows that a step has lost, so that the next step has them to lose."""
        self.sql("""
            select pg_create_physical_replication_slot({physical}, true) where {physical} not in (select slot_name from pg_replication_slots);
            select pg_create_logical_replication_slot({logical}, 'test_decoding') where {logical} not in (select slot_name from pg_replication_slots);
            """.format(physical=literal(PHYSICAL_SLOT), logical=literal(LOGICAL_SLOT)))
        if not eventually(self.receiver_streams):
            raise Failed("pg_receivewal does not connect: " + self.shell("n3", "tail -n 5 %s.log" % RECEIVER))
        self.sql('''
            insert into "Sales é"."session ""cache"" ü" select g, 'session ' || g from generate_series(1, 300) g on conflict do nothing;
            select setval('ticket_numbers', 77);
            \\connect legacy
            insert into "größe" select 1, 'groß' where not exists (select from "größe");''')

    def marker_write(self) -> str:
        """Commits a row that the reader of the logical slot has not fetched yet."""
        self.markers += 1
        marker = "marker %d." % self.markers
        self.sql("insert into events values (%s)" % literal(marker))
        return marker

    def prepare(self, marker: str) -> None:
        self.sql("begin; insert into events values (%s); prepare transaction %s" % (literal("prepared " + marker), literal(PREPARED)))

    def prepared_problem(self, marker: str) -> str:
        rows = self.sql("commit prepared %s; select count(*) from events where label = %s" % (literal(PREPARED), literal("prepared " + marker)))
        return "" if rows == "1" else "the committed row is missing"

    def slot_problem(self, marker: str) -> str:
        rows = self.sql("select count(*) from pg_logical_slot_get_changes(%s, null, null) where strpos(data, %s) > 0"
                        % (literal(LOGICAL_SLOT), literal(literal(marker))))
        return "" if rows == "1" else "the change was decoded %s times" % rows

    def subscription_problem(self) -> str:
        last = int(self.output("n3", PG_BIN + "psql", "-XAt", "-h", PUBLISHER, "-p", "5440", "-U", "postgres", "-c",
                               "select max(id) from prices"))
        if not eventually(lambda: int(self.sql("select coalesce(max(id), 0) from prices")) > last):
            return "no new row arrives"
        counts = self.sql("select max(id) - count(distinct id), count(*) - count(distinct id) from prices")
        return "" if counts == "0|0" else "%s rows are lost, and %s are doubled" % tuple(counts.split("|"))

    def receiver_streams(self) -> bool:
        return self.sql("select count(*) from pg_stat_replication where flush_lsn is not null and application_name = "
                        + literal(RECEIVER_NAME)) != "0"

    def receiver_problem(self) -> str:
        position = literal(self.sql("select pg_current_wal_lsn()"))
        query = "select bool_or(flush_lsn >= %s) from pg_stat_replication where application_name = %s" % (position, literal(RECEIVER_NAME))
        return "" if eventually(lambda: self.sql(query) == "t") else self.shell("n3", "tail -n 5 %s.log" % RECEIVER) or "it flushes nothing"

    def archive_problem(self) -> str:
        segment = self.sql("select from pg_logical_emit_message(false, 'test', 'archive'); select pg_walfile_name(pg_switch_wal() - 1)")
        if eventually(lambda: os.path.exists("%s/archive/%s" % (self.shared, segment))):
            return ""
        return "%s is not archived: %s" % (segment, self.sql("select a from pg_stat_archiver a"))

    def login_problem(self, node: str) -> str:
        """The server presents the named certificate, and the rule with the @file admits its user and nobody else."""
        def login(user: str) -> "subprocess.CompletedProcess[str]":
            return self.run("n3", "env", "PGPASSWORD=ann", PG_BIN + "psql", "-XAt", "--username=" + user, "--command=select current_user",
                            "host=%s dbname=postgres sslmode=verify-full sslrootcert=%s/root.crt" % (node, self.shared))

        listed, other = login("ann o'hara"), login("not listed")
        if listed.stdout != "ann o'hara\n":
            return listed.stderr or "no answer"
        return "" if "no pg_hba.conf entry" in other.stderr else "a user who is not listed gets: " + other.stdout + other.stderr

    def group_problem(self, node: str) -> str:
        """A backup program in the group postgres can read every file."""
        done = self.run(node, "env", "--chdir=/", "setpriv", "--reuid=nobody", "--regid=postgres", "--clear-groups", "find", "-L",
                        "/var/lib/postgresql/%s/main" % self.major, "-ignore_readdir_race", "!", "-readable", "-printf", "%M %p\\n")
        lines = (done.stdout + done.stderr).splitlines()
        return "cannot read: " + ", ".join(lines[:8]) if lines else ""

    def extension_problem(self) -> str:
        seen = self.sql('''select tags -> 'n', (select count(*) > 0 from pg_stat_statements), (select sum(id) from cold)
                           from "Sales é"."order ""lines""" where folded(note) = 'ñ 7' ''')
        return "" if seen == "7|t|125250" else "the query returns " + seen

    def probes(self, nodes: list[str]) -> Iterator[tuple[str, Callable[[], str]]]:
        """The functions that no plan excuses. Each probe returns what is wrong, or an empty string."""
        yield "the archive gets WAL", self.archive_problem
        yield "extensions and the tablespace work", self.extension_problem
        for what, probe in (("TLS and the @file rule work", self.login_problem), ("the group reads the data directory", self.group_problem)):
            yield what, on_each(nodes, probe)


def on_each(nodes: list[str], probe: Callable[[str], str]) -> Callable[[], str]:
    return lambda: "; ".join("%s: %s" % (node, problem) for node in nodes if (problem := probe(node)))
