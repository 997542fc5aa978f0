#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: writers that do not wait for a standby are named before a failover and in its explanation, each with a statement that
fixes it. After that statement a subscription loses no row. The rejoin in between calls no user's function as superuser."""
import json
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402
from standbys import everybody_counts, rejoin  # noqa: E402

CONFIRMATION_S = 15  # the test goes on if the subscriber has not confirmed its rows by then
NODES = ("n1", "n2", "n3")
SUBSCRIPTION = "subscription orders in database postgres"
PROMISE = re.compile("take over without data loss|and no acknowledged commit is lost|No acknowledged commit is missing|no data loss")
# Each writer's name, its database, and the statement that creates it.
OTHERS = {
    'role "A b"': ("postgres", 'alter role "A b" set synchronous_commit = \'OFF\''),
    'role "A b" in database "my shop"': ("postgres", 'alter role "A b" in database "my shop" set synchronous_commit = 0'),
    'database "my shop"': ("postgres", 'alter database "my shop" set synchronous_commit = local'),
    "every role": ("postgres", "alter role all set synchronous_commit = remote_write"),
    'subscription "Off" in database "my shop"':
        ("my shop", "create subscription \"Off\" connection '' publication p with (connect = false, slot_name = none)"),
    'function public."F"(integer) in database "my shop"':
        ("my shop", 'create function "F"(int) returns int set synchronous_commit = false return 1'),
    'procedure public.p() in database template1':
        ("template1", "create procedure p() set synchronous_commit = no language sql as ''"),
}
BODY = "function public.body() in database postgres"
MARKED = """create role app login; grant create on schema public to app; set role app;
create function mark() returns int immutable language plpgsql
    as $$begin raise log 'MARK % %', current_user, session_user; return 1; end$$;
create table marked as select 1 i; create index on marked ((i + mark()))"""


def psql(it, node, database, statement, port="5432"):
    return it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-XAtq", "-p", port, "-d", database, "-c",
                 statement).stdout.strip()


def publisher(it, statement):
    return psql(it, "n3", "postgres", statement, "5440")


def vouch(it, node, *words):
    return it.on(node, "vouch", *words, check=False).stdout


def fixes(it, node):
    found = json.loads(vouch(it, node, "--output-as=json", "status")).get("asynchronous_writers", {})
    return {writer["name"]: writer["fix"] for writer in found.get("writers", ())}


def fix_run(it, fix):
    database = re.search(r'-- in database "?([^"]*)"?$', fix)
    psql(it, it.promoted(), database[1] if database else "postgres", fix)


def subscribe(it):
    it.on("n3", "sh", "-ec", """cd /; install -d -o postgres /var/lib/source
        runuser -u postgres -- {0}initdb -N -A trust /var/lib/source
        echo 'host all all samenet trust' >>/var/lib/source/pg_hba.conf
        runuser -u postgres -- {0}pg_ctl -sD /var/lib/source -l /var/lib/source/log \
            -o '-p 5440 -h 0.0.0.0 -c wal_level=logical' start""".format(PG_BIN))
    publisher(it, "create table orders(id int primary key); create publication orders for table orders; insert into orders values (0)")
    it.sql("n1", "create table orders(id int primary key)")
    it.sql("n1", "create subscription orders connection 'host=n3 port=5440 user=postgres' publication orders")
    it.wait_for("the subscription runs", lambda: it.sql("n1", "select srsubstate from pg_subscription_rel") == "r")


def warned(report, it):
    it.sql("n1", 'create database "my shop"')
    it.sql("n1", 'create role "A b"; create role strict; alter role strict set synchronous_commit = remote_apply;'
           "create function body() returns void language sql as 'SET LOCAL synchronous_commit TO off'")
    for database, statement in OTHERS.values():
        psql(it, "n1", database, statement)
    wanted = {*OTHERS, SUBSCRIPTION, BODY}
    for node in NODES:
        it.becomes(lambda: set(fixes(it, node)) == wanted)
        found, status, doctor = fixes(it, node), vouch(it, node, "status"), vouch(it, node, "doctor")
        report.check("writers: status and doctor on %s name each with its fix, and promise nothing more" % node,
                     set(found) == wanted and not PROMISE.search(status + doctor + vouch(it, node, "contract", "show")) and
                     all(name in text and "    %s\n" % fix in text for name, fix in found.items() for text in (status, doctor)),
                     status + doctor)
        if not found:
            break
    print("".join("# " + line for line in status.splitlines(True)), flush=True)
    for name in OTHERS.keys() & found.keys():
        fix_run(it, found[name])
    it.sql("n1", "drop function body(); alter role all reset all")
    report.check("writers: each printed statement fixes its writer", set(fixes(it, "n1")) == {SUBSCRIPTION}, fixes(it, "n1"))


def failover(it, first):
    """The primary applies 100 rows that no standby receives, and loses its power. Returns how many are there in the end."""
    old = it.promoted()
    count = "select count(*) from orders where id between %d and %d" % (first, first + 99)
    it.run("stall")
    it.sql(old, "set synchronous_commit = local; insert into marked values (2)")
    publisher(it, "insert into orders select generate_series(%d, %d)" % (first, first + 99))
    confirmed = "select confirmed_flush_lsn >= '%s' from pg_replication_slots" % publisher(it, "select pg_current_wal_lsn()")
    end = time.monotonic() + CONFIRMATION_S
    while time.monotonic() < end and publisher(it, confirmed) != "t":
        time.sleep(0.3)
    it.run("power", "off", old)
    it.run("heal")
    it.run("wait", "promoted", "--not", old)
    publisher(it, "insert into orders values (%d)" % -first)
    it.wait_for("the subscription goes on", lambda: it.sql(it.promoted(), "select id from orders where id = %d" % -first))
    return int(it.sql(it.promoted(), count))


def explained(report, it, when):
    new = it.promoted()
    for node, *words in ((new, "explain"), (new, "--output-as=json", "explain"), (new, "--output-as=html", "explain"),
                         ("n2", "history", "1"), ("n3", "history", "1"), ("n3", "--output-as=json", "history", "1")):
        text = vouch(it, node, *words)
        report.check("writers: %s, '%s' on %s names the subscription" % (when, " ".join(words), node),
                     SUBSCRIPTION in text and not PROMISE.search(text), text[:1500])
    print("".join("# " + line for line in (vouch(it, new, "explain") + vouch(it, new, "history")).splitlines(True)), flush=True)


def rejoined(report, it):
    it.sql(it.promoted(), "checkpoint")
    it.run("power", "on", "n1")
    it.wait_for("n1 refuses reads", lambda: "accepts no connections" in vouch(it, "n1", "health"))
    status = vouch(it, "n1", "status")
    report.check("writers: a node whose server does not answer says that it could not check", "Could not check" in status, status)
    done = rejoin(it, "--quiet", "--yes")
    kept = it.on("n1", "sh", "-c", "cd /var/lib/vouch/pgsql/discarded-* && cat server.log rows-*.csv", check=False).stdout
    report.check("privileges: rejoin keeps the row, and calls the index's function only as the table's owner", done.returncode == 0 and
                 set(re.findall(r"LOG:  MARK (\S+ \S+)", kept)) == {"app app"} and '"(0,2)",2' in kept,
                 done.stderr + str(re.findall("MARK .*", kept)))
    everybody_counts(it)


def writers(report):
    with lab("aw", "--frugal", "--server-module", "off") as it:
        everybody_counts(it)
        it.sql("n1", MARKED)
        subscribe(it)
        warned(report, it)
        report.check("writers: as warned, the plain subscription loses rows", failover(it, 1) < 100)
        explained(report, it, "after the failover")
        fix_run(it, fixes(it, it.promoted()).get(SUBSCRIPTION, "select"))
        explained(report, it, "after the fix")
        rejoined(report, it)
        if it.promoted() == "n3":  # the publisher has to outlive the primary
            it.on("n3", "vouch", "--yes", "switchover", "n2", timeout=180)
            everybody_counts(it)
        status = [vouch(it, node, "status") for node in NODES]
        report.check("writers: status names only the module that is off", all("the server module is off" in text for text in status) and
                     "subscription" not in "".join(status), status)
        report.check("writers: after the printed statement no row is lost", failover(it, 101) == 100)
        text = vouch(it, it.promoted(), "explain")
        report.check("writers: ... and the explanation says so", "the server module was off" in text and "subscription" not in text, text)


if __name__ == "__main__":
    sys.exit(main({"writers": writers}))
