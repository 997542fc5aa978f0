#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for the PostgreSQL servers and their machines. See advising.py for the usage. The case
`subscription` needs PostgreSQL 17: see machines.py."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import DOCTOR, NODES, STATE, STATUS  # noqa: E402
from machines import machines  # noqa: E402

PSQL = "runuser -u postgres -- psql -X "
REASONS = "crm_resource --resource pgsql --force-check -V 2>&1 | grep ^ocf-exit-reason"
END_LOCK = PSQL + "template1 -c \"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query LIKE 'LOCK %'\""


def lock(database, table, seconds):
    return PSQL + "%s -c 'LOCK %s; SELECT pg_sleep(%d)' >/dev/null 2>&1 & sleep 1" % (database, table, seconds)


def configure(c, node, setting):
    c.sh(node, 'echo "%s" >>%s && ' % (setting, c.parameter(node, "config_file")) + PSQL + "-c 'SELECT pg_reload_conf()'")


def pointers(c):
    c.shows("has no second site", "vouch site --help", "vouch site add", "vouch site move b --dry-run")
    with c.spoiled("n1", advising.MAINTENANCE, "crm_attribute --name maintenance-mode --delete"):
        c.shows("To see how to fix that", "vouch doctor", "crm_attribute .*maintenance-mode", "vouch contract set --k=2 --dry-run", "n1", codes=(1,))


def missing_files(c):
    c.it.sql("n1", "CREATE EXTENSION hstore")
    control, library = c.sh("n2", "ls /usr/share/postgresql/*/extension/hstore.control /usr/lib/postgresql/*/lib/hstore.so -r").stdout.split()
    with c.spoiled("n2", "mv %s %s /var/tmp" % (control, library), "mv /var/tmp/hstore.control %s; mv /var/tmp/hstore.so %s" % (control, library)):
        c.shows("lacks the files of extensions", "pg_available_extensions", r"(?s)\A(?!.*\bhstore ).*plpgsql")
        c.shows("lacks shared libraries", "pg_config", library.rpartition("/")[0])


def missing_locale(c):
    c.sh("n1", "localedef --no-archive -i de_DE -f UTF-8 de_DE.utf8")
    with c.spoiled("n1", PSQL + "-c \"CREATE DATABASE german TEMPLATE template0 ENCODING utf8 LOCALE 'de_DE.utf8'\"", PSQL + "-c 'DROP DATABASE german'"):
        c.shows("lacks the locale de_DE", "locale -a", r"(?s)\A(?!.*de_DE).*POSIX")


def outdated_indexes(c):
    """The catalog gets the collation version that an earlier ICU would have recorded."""
    file = "SELECT pg_relation_filenode('words_pkey')"
    c.it.sql("n1", "CREATE TABLE words (word text COLLATE \"en-x-icu\" PRIMARY KEY); UPDATE pg_collation SET collversion = '1' WHERE collname = 'en-x-icu'")
    before = c.it.sql("n1", file)
    c.fixes("built with other collation versions", "reindexdb", node="n1", then=PSQL + "-c 'ALTER COLLATION \"en-x-icu\" REFRESH VERSION'",
            proof=lambda: c.it.sql("n1", file) != before and not c.findings("n1", DOCTOR, "built with other collation versions"))


def former_slot(c):
    c.it.sql("n2", "SELECT pg_create_physical_replication_slot('n3', true)")
    c.fixes("named like those of Patroni", "pg_drop_replication_slot")


def archiver(c):
    for node in NODES:
        configure(c, node, "archive_mode = on\narchive_command = 'false'\nwal_level = logical")
    c.fixes("archive_mode", "vouch restart", node="n1")
    c.settle()
    c.it.sql("n1", "CREATE TABLE archived (); SELECT pg_switch_wal()")
    c.shows("WAL archiving fails", "SHOW archive_command", r"(?s)false.*failed_count", node="n1")
    for node in NODES:
        configure(c, node, "archive_command = 'true'")


def subscription(c):
    """The subscriber is another server on n3."""
    if int(c.it.sql("n1", "SHOW server_version_num")) < 170000:
        print("# subscription: PostgreSQL before 17 has no failover slots")
        return
    subscriber, words = PSQL + "-p 5433 -v ON_ERROR_STOP=1 ", "some logical slots exist only on n1"
    c.it.sql("n1", "CREATE PUBLICATION news; ALTER ROLE lab REPLICATION")
    with c.spoiled("n3", "pg_createcluster --start -p 5433 $(ls /etc/postgresql) subscriber -- --no-sync",
                   subscriber + "-c 'DROP SUBSCRIPTION news'; pg_dropcluster --stop $(ls /etc/postgresql) subscriber"):
        c.sh("n3", subscriber + "-c \"CREATE SUBSCRIPTION news CONNECTION 'host=10.86.0.11 user=lab dbname=postgres' PUBLICATION news\"")
        line = c.advice("n1", DOCTOR, words, "ALTER SUBSCRIPTION")
        c.type("n3", "echo '%s' | %s" % (line, subscriber), {" name ": " news "})
        c.gone("n1", DOCTOR, words)
        c.note(line, "fixed")


def unreachable_server(c):
    """The test of the connection must fail while the port is blocked, and succeed afterwards."""
    c.it.run("drop", "n3", "--port", "5432", "--peer", "n2")
    try:
        line = c.advice("n2", DOCTOR, "To test the connection", "psql")
    finally:
        c.it.run("heal")
    c.shows("", "", r"\(1 row\)", "cat <<'END'\nrun: %s\nEND" % line)


def slow_databases(c):
    """Each connection takes a second, and vouch doctor connects to each database."""
    words, names = "could not check for writers", ["slow%d" % number for number in range(8)]
    create, drop = (PSQL + " ".join("-c '%s DATABASE %s'" % (verb, name) for name in names) for verb in ("CREATE", "DROP"))
    with c.spoiled("n1", create, drop):
        configure(c, "n1", "pre_auth_delay = 1")
        try:
            line = c.advice("n1", DOCTOR + " --timeout=15", words, "vouch doctor --timeout")
            printed = c.type("n1", line, codes=(0, 1))
        finally:
            configure(c, "n1", "pre_auth_delay = 0")
    if words in printed:
        raise advising.Failed(printed)
    c.note(line, "fixed")


def locked_catalog(c):
    """A longer timeout does not help against a lock."""
    c.it.sql("n1", "CREATE DATABASE locked")
    with c.spoiled("n1", lock("locked", "pg_proc", 200), END_LOCK + " -c 'DROP DATABASE locked (FORCE)'"):
        c.advice("n1", DOCTOR, "lock timeout", "vouch doctor")
        c.report.check("advised: no longer timeout is advised for a lock", not c.findings("n1", DOCTOR, "--timeout"), c.last)


def locked_database(c):
    """Without its cache file, a new session waits for the catalog before lock_timeout applies."""
    with c.spoiled("n1", lock("postgres", "pg_class", 200) + "; rm -f %s/base/5/pg_internal.init" % c.parameter("n1", "pgdata"), END_LOCK):
        line = c.advice("n1", REASONS, "catalog lock", "TABLE pg_locks")
        printed = c.type("n1", line)
    if "AccessExclusiveLock" not in printed:
        raise advising.Failed(printed)
    c.note(line, "shown")


def full_disk(c):
    for node in NODES:
        c.sh(node, "mkdir /srv/small; mount -t tmpfs -o size=8m,mode=700 none /srv/small; chown postgres /srv/small")
    c.it.sql("n1", "CREATE TABLESPACE small LOCATION '/srv/small'")
    c.until("n2 has no tablespace", lambda: c.it.sql("n2", "SELECT 1 FROM pg_tablespace WHERE spcname = 'small'"))
    with c.spoiled("n2", "mkdir /srv/small/dumps; cat /dev/zero >/srv/small/dumps/large; true", "rm -r /srv/small/dumps"):
        c.shows("is full", "du ", r"8.0M\s+/srv/small/dumps")
    c.it.sql("n1", "DROP TABLESPACE small")


def unreadable_records(c):
    c.sh("n2", "cp -a %s /run/unreadable; printf XXXX | dd of=/run/unreadable/journal bs=1 seek=30 conv=notrunc" % STATE)
    c.shows("could not read this node's state directory", "ls -la", "postgres .*journal", c.other_file("state_dir=/run/unreadable"))


def competing_service(c):
    c.sh("n2", "systemctl enable postgresql@$(ls /etc/postgresql)-main")
    c.fixes("also starts PostgreSQL", "systemctl disable")


def no_machine_id(c):
    c.sh("n3", ": >/etc/machine-id; rm -f /var/lib/dbus/machine-id")
    c.fixes("contains no machine id", "systemd-machine-id-setup", node="n3")


def stopped_pacemaker(c):
    c.sh("n3", "systemctl stop pacemaker corosync")
    c.fixes("n3 is offline", "systemctl start", STATUS, on="n3", proof=c.is_healthy)


def switchover(c):
    analyzed = "SELECT last_analyze IS NOT NULL FROM pg_stat_user_tables WHERE relname = 'counted'"
    c.it.sql("n1", "CREATE TABLE counted AS SELECT generate_series(1, 100000); ANALYZE")
    line = c.advice("n2", "vouch switchover n2 --dry-run", "cumulative statistics", "vacuumdb")
    c.fixes("only Pacemaker may promote", "vouch switchover", "vouch promote", proof=lambda: c.it.promoted() == "n2")
    before = c.it.sql("n2", analyzed)
    c.type("n2", line)
    c.until("n2 has no statistics", lambda: (before, c.it.sql("n2", analyzed)) == ("f", "t"))
    c.note(line, "fixed")


CASES = (pointers, missing_files, missing_locale, outdated_indexes, former_slot, unreachable_server, slow_databases, locked_catalog,
         full_disk, unreadable_records, competing_service, no_machine_id, stopped_pacemaker, switchover, archiver, subscription,
         locked_database)

if __name__ == "__main__":
    sys.exit(advising.main("servers", lambda: machines("av", "--frugal"), CASES, advising.Cluster.settle))
