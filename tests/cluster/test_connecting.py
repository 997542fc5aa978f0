#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Real clients use what vouch prints: connection strings, virtual IPs and HAProxy. Writers reach only the primary (P6-A1), and
readers go on while there is none."""
import contextlib
import json
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from clients import HAProxy, Program, client, health_start, install  # noqa: E402
from fresh import ETC, MAJOR, NODES, fed, fresh_lab, join, scripted, written  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from manual import command, typed  # noqa: E402

ODD = "o'd d\\/?&=%+ä"
AGENT = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"
KEY = "/var/lib/postgresql/node.pem"
ROLE = "select pg_is_in_recovery()::text from pg_sleep(0.3)"


def holders(it: Lab, address: str) -> list[str]:
    return [node for node in NODES if " %s/" % address in it.on(node, "ip", "-o", "address", check=False).stdout]


def printed(it: Lab, database: str) -> dict[str, dict[str, str]]:
    return dict(json.loads(it.on("n2", "vouch", "--output-as=json", "connection-string", database, "lab").stdout))


def haproxy(stack: contextlib.ExitStack, it: Lab) -> Program:
    health_start(it, NODES)
    return HAProxy(stack, it, typed(it, "n3", command("connect-applications.md", "Use a load balancer", "vouch setup")).stdout)


def reach(report: Report, it: Lab, when: str, clients: dict[str, Program]) -> None:
    since = time.monotonic()
    for name, one in clients.items():
        wanted = "ok true" if "reader" in name else "ok false"
        report.check("connecting: %s: %s" % (when, name), it.becomes(lambda o=one, w=wanted: o.first(w, since)), one.lines[-3:])


def refusals(report: Report, it: Lab) -> None:
    before = written(it)
    for words, code, text in (("--address=db", 2, "IP address"), ("--address=10.86.0.100/24", 2, "prefix"),
                              ("--address=10.86.9.1", 2, "subnet"), ("--address=10.86.0.255", 2, "subnet"),
                              ("--address=10.86.0.12", 1, "in use"), ("--address=10.86.0.1", 1, "in use"),
                              ("--address=10.86.0.100 --reader-address=10.86.0.100", 1, "in use"),
                              ("--address=10.86.0.100 --dry-run", 0, "pgsql-address")):
        done = fed(it, "n1", "setup", "--yes", *words.split())
        report.check("connecting: setup %s exits with %d" % (words, code), done.returncode == code and text in done.stdout + done.stderr, done)
    report.check("connecting: none of them has changed anything", written(it) == before)


def running(report: Report) -> None:
    install()
    with lab("conn", "--frugal") as it, contextlib.ExitStack() as stack:
        refusals(report, it)
        started = it.sql("n1", "select pg_postmaster_start_time()")
        options = ("setup", "--address=10.86.0.100", "--reader-address=10.86.0.99")
        steps = [scripted(it, "n2", *options)["steps"] for _ in range(2)]
        report.check("connecting: a running cluster gets its addresses once, without a restart",
                     steps == [["addresses"], []] and it.sql("n1", "select pg_postmaster_start_time()") == started, steps)
        report.check("connecting: an address is not replaced", fed(it, "n1", "setup", "--yes", "--address=10.86.0.98").returncode == 1)
        strings, proxy = printed(it, "postgres"), haproxy(stack, it)
        ways = {way: strings[way]["libpq"] for way in ("writers", "readers", "address", "reader_address")}
        ways.update({"HAProxy " + way: "host=10.86.0.1 port=%d user=lab dbname=postgres" % port
                     for way, port in (("writers", 5000), ("readers", 5001))})
        it.wait_for("HAProxy knows the roles", lambda: sum("is DOWN" in line for _, line in proxy.lines) >= 3)
        clients = {way: client(stack, it, string, ROLE) for way, string in ways.items()}
        reach(report, it, "at first", clients)
        for node in NODES[1:]:
            it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", node)
        it.run("power", "off", "n1")
        it.wait_for("no standby streams", lambda: all(fed(it, node, "health").returncode == 1 for node in NODES[1:]))
        time.sleep(5)  # HAProxy makes more checks than it needs to give up a server
        readers = {way: clients.pop(way) for way in ways if "reader" in way}
        reach(report, it, "without a primary", readers)
        report.check("connecting: no reader was disconnected", not any(one.first("error") for one in readers.values()), proxy.lines)
        (new,) = holders(it, "10.86.0.99")
        (other,) = set(NODES[1:]) - {new}
        it.on(new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", new)
        reach(report, it, "after the failover", {**clients, **{way: readers[way] for way in ("reader_address", "HAProxy readers")}})
        report.check("connecting: the other standby has passed HAProxy's checks throughout",
                     not any("readers/%s is DOWN" % other in line for _, line in proxy.lines), proxy.lines)
        report.check("connecting: no writer has reached a standby", not any(one.first("ok true") for one in clients.values()))
        it.on(new, "crm_standby", "--node", other, "--update", "on")
        since = time.monotonic()
        report.check("connecting: without a standby, readers get the primary",
                     it.becomes(lambda: all(one.first("ok false", since) for one in readers.values())))


def broken(report: Report) -> None:
    """An address that cannot start on the primary's node is no reason to stop the primary."""
    with lab("connb", "--frugal") as it:
        scripted(it, "n1", "setup", "--address=10.86.0.100")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        it.put("n1", "/etc/broken", b"#!/bin/sh\ncase $1 in stop) exit 0 ;; *) exit 1 ;; esac\n", "755")
        it.on("n1", "mount", "--bind", "/etc/broken", AGENT)
        it.on("n1", "ip", "address", "delete", "10.86.0.100/24", "dev", "eth0")
        it.wait_for("its start has failed", lambda: "INFINITY" in it.on("n1", "crm_failcount", "--query", "-r", "pgsql-address").stdout)
        it.on("n1", "crm_resource", "--wait", timeout=120)
        it.on("n1", "umount", "--lazy", AGENT)
        it.wait_for("the address is retried", lambda: holders(it, "10.86.0.100"))
        report.check("connecting: a failing address returns, and has not stopped the primary",
                     holders(it, "10.86.0.100") == ["n1"] and it.sql("n1", "select pg_postmaster_start_time()") == started)


def unusual(report: Report) -> None:
    """A new cluster with IPv6, another port, TLS and an odd name."""
    install()
    with fresh_lab("conn6", "--frugal", "--ipv6") as it:
        it.sql("n1", "create role lab login")
        it.sql("n1", 'create database "%s"' % ODD)
        for node in NODES:
            it.on(node, "runuser", "-u", "postgres", "--", "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=" + node,
                  "-keyout", KEY, "-out", KEY)
            it.on(node, "pg_ctlcluster", MAJOR, "main", "stop")
        it.on("n1", "sh", "-ec", 'cd %s; echo "$1" >>pg_hba.conf; echo "$2" >>postgresql.conf; pg_ctlcluster %s main start' % (ETC, MAJOR),
              "sh", "hostssl all lab fd86::/64 trust", "port=5544\nssl=on\nssl_cert_file='%s'\nssl_key_file='%s'" % (KEY, KEY))
        word = scripted(it, "n1", "setup", "--address=fd86::200", "--reader-address=fd86::201", "sslmode=require")["word"]
        answers = [join(it, node, word) for node in NODES[1:]]
        report.check("connecting: join ends with the virtual IP", "[fd86::200]:5544" in answers[1]["connection_strings"]["address"]["uri"])
        strings = printed(it, ODD)
        with contextlib.ExitStack() as stack:
            haproxy(stack, it)
            ways = {"%s %s" % (way, form): strings[way][form] for way in strings if way != "notes" for form in ("libpq", "uri", "jdbc")}
            ways["HAProxy"] = "host=fd86::1 port=5000 user=lab dbname=postgres"
            reach(report, it, "IPv6", {way: client(stack, it, string, ROLE) for way, string in ways.items()})
        done = fed(it, "n1", "switchover", "n2", "--yes")
        report.check("connecting: the address follows a switchover", done.returncode == 0 and
                     it.becomes(lambda: holders(it, "fd86::200") == ["n2"] and holders(it, "fd86::201") in (["n1"], ["n3"])), done)
        report.check("connecting: doctor finds nothing", it.becomes(lambda: fed(it, "n2", "doctor").returncode == 0), fed(it, "n2", "doctor"))
        done = fed(it, "n2", "leave", "--yes")
        report.check("connecting: after vouch leave, both addresses lead to the database", done.returncode == 0 and
                     it.becomes(lambda: holders(it, "fd86::200") == holders(it, "fd86::201") == ["n2"]), done)
        left = it.on("n2", "cibadmin", "--query", "--scope", "constraints").stdout
        report.check("connecting: vouch's constraints are gone", "vouch" not in left, left)


if __name__ == "__main__":
    sys.exit(main({"running": running, "broken": broken, "unusual": unusual}))
