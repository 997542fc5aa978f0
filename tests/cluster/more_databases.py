# SPDX-License-Identifier: GPL-2.0-or-later
"""More databases beside a lab's own, each with a port, a resource and its primary on n1; under vouch or under PAF."""
import importlib
import re
import threading
import time
import typing

import manual

labtest: typing.Any = importlib.import_module("labtest")
Lab = typing.Any

NODES = ("n1", "n2", "n3")
FIRST_PORT = 5432
SETTINGS = """listen_addresses = '*'
port = %d
unix_socket_directories = '/run/postgresql'
shared_buffers = '16MB'
max_connections = 30
wal_keep_size = '256MB'
wal_retrieve_retry_interval = '500ms'
"""
# PAF does not promote a server from which others have received more than it has received itself.
PAF_SETTINGS = """primary_conninfo = 'host=%s port=%d user=vouch application_name=%s target_session_attrs=read-write'
synchronous_standby_names = 'ANY 1 (*)'
"""
ACCESS = "host all all samenet trust\nhost replication all samenet trust\n"
SCHEMA = "create role vouch login replication; create table acked (client int, seq bigint)"
# Adds WAL: a base backup leaves the position at the very beginning of a file, where more of it is compared.
FILL = "select pg_logical_emit_message(true, 'fill', repeat('x', 2000000))"


class Database(typing.NamedTuple):
    number: int

    @property
    def name(self) -> str:
        """The lab's own is the first. The others' names begin with its name, as people choose them."""
        return "pgsql-%d" % self.number if self.number else "pgsql"

    @property
    def port(self) -> int:
        return FIRST_PORT + self.number

    @property
    def directory(self) -> str:
        return "/var/lib/postgresql/" + self.name

    @property
    def config(self) -> str:
        return "--config=/etc/vouch/%s.conf" % self.name


def as_postgres(it: Lab, node: str, *words: str) -> str:
    return str(it.on(node, "runuser", "-u", "postgres", "--", *words, timeout=300).stdout.strip())


def ask(it: Lab, node: str, database: Database, query: str) -> str:
    return as_postgres(it, node, labtest.PG_BIN + "psql", "-p", str(database.port), "-XAtqc", query)


def append(it: Lab, node: str, path: str, text: str) -> None:
    it.on(node, "sh", "-c", 'printf %s "$1" >> "$2"', "add", text, path)


def members(it: Lab, database: Database) -> str:
    inside = labtest.vouchlab.lab.Lab(it.name)
    return " ".join("%s=%s:%d" % (node, inside.address(node), database.port) for node in NODES)


def servers_make(it: Lab, database: Database, system: str) -> None:
    first, place = labtest.vouchlab.lab.Lab(it.name).address("n1"), database.directory
    for node in NODES:
        it.on(node, "install", "-d", "-o", "postgres", "-m", "700", place)
        it.put(node, "/etc/vouch/%s.conf" % database.name,
               ("name=%s\npgdata=%s\nmembers=%s\nrepl_user=vouch\nk=1\n" % (database.name, place, members(it, database))).encode())
    as_postgres(it, "n1", labtest.PG_BIN + "initdb", "-D", place, "-A", "trust", "-U", "postgres", "--no-sync", "--data-checksums")
    append(it, "n1", place + "/postgresql.conf", SETTINGS % database.port)
    append(it, "n1", place + "/pg_hba.conf", ACCESS)
    as_postgres(it, "n1", labtest.PG_BIN + "pg_ctl", "-D", place, "-w", "-s", "-l", "/var/log/postgresql/%s.log" % database.name, "start")
    ask(it, "n1", database, SCHEMA)
    if system == "vouch":
        it.on("n1", "vouch", database.config, "--quiet", "adopt")
    for node in NODES[1:]:
        as_postgres(it, node, labtest.PG_BIN + "pg_basebackup", "-D", place, "-d", "host=%s port=%d user=vouch" % (first, database.port),
                    "-X", "stream", "-c", "fast", "--no-sync")
    as_postgres(it, "n1", labtest.PG_BIN + "pg_ctl", "-D", place, "-w", "-s", "stop")
    for node in NODES if system == "paf" else ():
        append(it, node, place + "/postgresql.conf", PAF_SETTINGS % (first, database.port, node))
        if node != "n1":
            as_postgres(it, node, "touch", place + "/standby.signal")


def resource(it: Lab, database: Database, model: str) -> str:
    xml = re.sub(r'id="pgsql', 'id="' + database.name, model)
    for name, value in (("pgdata", database.directory), ("members", members(it, database))):
        xml = re.sub('(name="%s" value=")[^"]*' % name, r"\g<1>" + value, xml)
    port = '<nvpair id="%s-port" name="pgport" value="%d"/>' % (database.name, database.port)
    return xml.replace("</instance_attributes>", port + "</instance_attributes>") if "pgsqlms" in xml else xml


def is_whole(it: Lab, database: Database, system: str) -> bool:
    counted = "select count(distinct node) - 1 from pg_vouch.admission" if system == "vouch" else "select 2"
    return ask(it, "n1", database, "select count(*), (%s), pg_is_in_recovery() from pg_stat_replication "
                                   "where state = 'streaming'" % counted) == "2|2|f"


def add(it: Lab, count: int, system: str = "vouch") -> list[Database]:
    """So many in all, once each has its two standbys."""
    databases = [Database(number) for number in range(count)]
    model = it.on("n1", "cibadmin", "--query", "--xpath", "//clone[@id='pgsql-clone']").stdout
    for database in databases[1:]:
        servers_make(it, database, system)
    if count > 1:
        it.on("n1", "cibadmin", "--modify", "--scope", "resources", "--xml-text",
              "<resources>%s</resources>" % "".join(resource(it, database, model) for database in databases[1:]))
    for database in databases:
        it.wait_for("%s has its standbys" % database.name, lambda one=database: is_whole(it, one, system))
        ask(it, "n1", database, FILL)
    it.run("wait", "idle")
    return databases


def limit_raise(it: Lab) -> None:
    """Sets the value of vouch setup for six databases, before the new cluster's nodes first report their limits."""
    it.on("n1", *manual.command("many-databases.md", "Many databases", "crm_attribute").split())


class Writers:
    """A client at each standby of each database, which commits as soon as its server is a primary."""
    AWAIT = "do $$ begin while pg_is_in_recovery() loop perform pg_sleep(0.05); end loop; end $$"

    def __init__(self, it: Lab, databases: list[Database]) -> None:
        self.inside = labtest.vouchlab.lab.Lab(it.name)
        self.databases = databases
        self.commits: dict[Database, tuple[str, float]] = {}
        for database in databases:
            for node in NODES[1:]:
                threading.Thread(target=self.write, args=(database, node), daemon=True).start()

    def write(self, database: Database, node: str) -> None:
        import psycopg2
        labtest.vouchlab.system.enter_netns(self.inside.switch)
        end = time.monotonic() + 2 * labtest.PATIENCE_S
        while database not in self.commits and time.monotonic() < end:
            try:
                session = psycopg2.connect(host=self.inside.address(node), port=database.port, user="postgres", connect_timeout=5)
                session.autocommit = True
                session.cursor().execute(self.AWAIT)
                session.cursor().execute("insert into acked (client, seq) values (-1, 0)")
                self.commits[database] = (node, time.monotonic())
            except psycopg2.Error:
                time.sleep(0.1)

    def all_await(self) -> None:
        end = time.monotonic() + labtest.PATIENCE_S
        while len(self.commits) < len(self.databases):
            if time.monotonic() > end:
                raise labtest.Failed("no primary takes a commit: %s" % [one.name for one in self.databases if one not in self.commits])
            time.sleep(0.05)
