#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The real drivers, HAProxy and Prometheus use what vouch prints, through slow statements, reloads, a switchover and a power
failure. Writers reach only the primary (P6-A1). The cluster has verify-full, virtual IPs and odd names."""
import concurrent.futures
import contextlib
import functools
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from certificates import TLS, authority, certificate, certificate_put, put  # noqa: E402
from clients import Client, HAProxy, Program, health_start, install_drivers, outside  # noqa: E402
from fresh import ETC, MAJOR, NODES, fed, fresh_lab, scripted, set_up  # noqa: E402
from labtest import PATIENCE_S, PG_BIN, TOP, Lab, Report, main  # noqa: E402
import vouchlab.lab  # noqa: E402

DATABASE, USER = "o'd d\\/;&=%+@ä", "u's r\\?#&=%+:@"
FORMS = {"psycopg2": "libpq", "psycopg": "uri", "jdbc": "jdbc", "pgx": "pgx", "asyncpg": "asyncpg", "old asyncpg": "asyncpg",
         "node-postgres": "node-postgres"}
# The manual states that these drivers, in Debian's versions, cannot use these lists of hosts.
UNSUPPORTED = {(driver, way) for driver in ("psycopg", "old asyncpg", "node-postgres") for way in ("writers", "readers")} | {("pgx", "readers")}
LIMIT_S = 5
TCP_UT_S = 30
ROLE = "select pg_is_in_recovery()::text"
WRITE = "insert into orders values (%s) returning 'written'::text"
PID = "select pg_backend_pid()::text"
WAIT = "insert into orders select 3 from pg_advisory_xact_lock_shared(1) returning 'read'::text, repeat('x', 16000000)"
Clients = dict[str, Client]


class Applications:
    """The `default` clients write with the default strings. The `limited` ones have --socket-timeout."""

    def __init__(self, report: Report, stack: contextlib.ExitStack, it: Lab) -> None:
        self.report, self.stack, self.it = report, stack, it
        self.base = stack.enter_context(tempfile.TemporaryDirectory())
        self.lab = vouchlab.lab.Lab(it.name)
        self.balancer, self.address, self.reader_address = (self.lab.numbered(number) for number in (1, 200, 201))
        self.cluster_create()
        health_start(it, NODES)
        self.proxy = HAProxy(stack, it, it.on("n1", "vouch", "setup", "--print=haproxy").stdout)
        self.default = self.start(("writers", "address", "HAProxy"))
        self.limited = self.start(("writers", "readers", "address", "reader_address"), "--socket-timeout=%d" % LIMIT_S)

    def cluster_create(self) -> None:
        it = self.it
        authority(self.base, "ca")
        for node in NODES:
            certificate(self.base, "ca", node, ",IP:".join((self.lab.address(node), self.balancer, self.address, self.reader_address)))
            it.on(node, "mkdir", "-p", TLS)
            put(it, node, self.base + "/ca.crt", TLS + "/ca.crt")
            certificate_put(it, self.base, "ca", node)
        it.sql("n1", 'create role "%s" login' % USER)
        it.sql("n1", 'create database "%s" owner "%s"' % (DATABASE, USER))
        it.on("n1", "sh", "-ec", 'cd %s; echo "$1" >>pg_hba.conf; echo "$2" >>postgresql.conf; pg_ctlcluster %s main reload' % (ETC, MAJOR), "sh",
              'hostssl all "%s" samenet trust' % USER,
              "ssl=on\nssl_cert_file='%s/node.crt'\nssl_key_file='%s/node.key'" % (TLS, TLS))
        set_up(it, "--address=" + self.address, "--reader-address=" + self.reader_address, "sslmode=verify-full", "sslrootcert=%s/ca.crt" % TLS)

    @functools.cache
    def printed(self, *options: str) -> Any:
        return json.loads(self.it.on("n1", "vouch", "--output-as=json", "connection-string", DATABASE, USER, *options).stdout)

    def string(self, way: str, form: str, *options: str) -> str:
        string = self.printed(*options)["address" if way == "HAProxy" else way][form]
        if way == "HAProxy":
            string = re.sub(r"([.:]|%3A)200\b", r"\g<1>1", string).replace("5432", "5000")
        if not re.search("verify-?(ca|full)", string, re.IGNORECASE):
            return str(string)
        return "%s%ssslrootcert=%s/ca.crt" % (string, "&" if "://" in string else " ", self.base)

    def client(self, driver: str, way: str, *options: str) -> Client:
        return Client(self.stack, self.it, driver, self.string(way, FORMS[driver], *options), "\n".join(self.printed(*options)["notes"]))

    def start(self, ways: tuple[str, ...], *options: str) -> Clients:
        return {", ".join((driver, way, *options)): self.client(driver, way, *options)
                for driver in FORMS for way in ways if (driver, way) not in UNSUPPORTED}

    def check_replies(self, what: str, clients: Clients, wanted: str) -> None:
        self.it.becomes(lambda: all(one.reply for one in clients.values()))
        wrong = {name: one.reply for name, one in clients.items() if not one.reply.startswith(wanted)}
        self.report.check("drivers: %s (%d clients)" % (what, len(clients)), clients and not wrong, wrong)

    def reach(self, when: str, clients: Clients) -> None:
        """A reader keeps its session when its standby is promoted, so each try ends the session."""
        deadline = time.monotonic() + PATIENCE_S

        def retry(name: str) -> None:
            one = clients[name]
            while True:
                if "reader" in name:
                    one.ask("select pg_terminate_backend(pg_backend_pid())")
                if one.ask("select 1 / pg_is_in_recovery()::int" if "reader" in name else WRITE % 1).startswith("ok") or time.monotonic() > deadline:
                    return
                time.sleep(1)

        # If all clients connected at once, their TLS handshakes could exceed the connect timeouts.
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(retry, clients))
        self.check_replies(when + ", writers commit and readers reach a standby", clients, "ok")

    def await_events(self, node: str, event: str, count: int) -> None:
        self.it.wait_for("%d sessions wait for %s" % (count, event),
                         lambda: int(self.it.sql(node, "select count(*) from pg_stat_activity where wait_event = '%s'" % event)) >= count)

    def block(self, node: str, clients: Clients) -> Client:
        """Makes the clients wait for a result, and returns the holder of their lock."""
        holder = self.client("psycopg2", "writers")
        self.it.wait_for("the lock is taken", lambda: holder.ask("select pg_advisory_lock(1)").startswith("ok"))
        send(clients, WAIT)
        self.await_events(node, "advisory", len(clients))
        return holder


def send(clients: Clients, statement: str) -> None:
    for one in clients.values():
        one.send(statement)


def split(clients: Clients, pattern: str) -> tuple[Clients, Clients]:
    matching = {name: one for name, one in clients.items() if re.search(pattern, name)}
    return matching, {name: one for name, one in clients.items() if name not in matching}


def other_sslmodes(apps: Applications) -> None:
    for mode in ("require", "verify-ca"):
        apps.it.on("n1", "sh", "-c", "sed s/verify-full/$0/ /etc/vouch/pgsql.conf >/etc/$0.conf", mode)
        option = "--config=/etc/%s.conf" % mode
        apps.report.check("drivers: the strings follow sslmode=" + mode, "sslmode=" + mode in apps.string("address", "libpq", option))
        apps.reach("with sslmode=" + mode, apps.start(("address",), option))


def slow_query_and_reader(apps: Applications) -> None:
    holder = apps.block("n1", apps.default)
    send(apps.limited, "select 1 from pg_sleep(%d)" % (3 * LIMIT_S))
    apps.proxy.reload()
    apps.it.on("n1", "vouch", "reload")
    time.sleep(TCP_UT_S + 2)
    libpq, others = split(apps.limited, "psycopg")
    apps.check_replies("--socket-timeout fails a slow query", others, "error")
    apps.check_replies("--socket-timeout does not limit libpq", libpq, "ok")
    for one in apps.default.values():
        one.process.send_signal(signal.SIGSTOP)
    holder.ask("select pg_advisory_unlock(1)")
    apps.await_events("n1", "ClientWrite", len(apps.default))
    time.sleep(10)
    for one in apps.default.values():
        one.process.send_signal(signal.SIGCONT)
    apps.check_replies("a slow insert survives the reloads, and a reader that pauses gets its result", apps.default, "ok read")


def slow_write(apps: Applications) -> None:
    clients = {**apps.default, **{"libpq, " + way: apps.client("psycopg2", way, "--socket-timeout=0") for way in ("writers", "HAProxy")}}
    apps.reach("before the slow write", clients)
    backends = [one.ask(PID).split()[1] for one in clients.values()]
    libpq, others = split(clients, "psycopg")
    apps.it.on("n1", "kill", "-STOP", *backends)
    send(clients, WRITE % ("length('%s')" % ("x" * 2000000)))
    time.sleep(10)
    apps.check_replies("as its note states, libpq's default fails a write that the server does not read", split(libpq, "HAProxy")[1], "error")
    apps.it.on("n1", "kill", "-CONT", *backends)
    apps.check_replies("the other strings complete that write", others, "ok written")
    done = subprocess.run(outside(apps.it, PG_BIN + "psql", "-X", apps.string("writers", "libpq"), "-c",
                                  "create temp table slow (t text check (pg_sleep(0.01)::text = ''))", "-c", "copy slow from stdin"),
                          input=("x" * 10000 + "\n") * 1000, capture_output=True, text=True, check=False)
    apps.report.check("drivers: libpq's default completes a COPY that the server reads slowly", "COPY 1000" in done.stdout, done.stderr)


def roles_after_reloads(apps: Applications, proxy: HAProxy, port: int) -> set[str]:
    """These clients do not check the role. Each ends its session, and connects again as soon as HAProxy has reloaded."""
    string = apps.string("HAProxy", "libpq").replace("read-write", "any").replace("5000", str(port)) + " connect_timeout=20"
    roles = set()
    with contextlib.ExitStack() as stack:
        clients = {str(number): Client(stack, apps.it, "psycopg2", string) for number in range(3)}
        for _ in range(4):
            for one in clients.values():
                one.ask("select 1 / 0")
            proxy.reload()
            send(clients, ROLE)
            roles |= {one.wait() for one in clients.values()}
    return {role for role in roles if role.startswith("ok")}


def reloads(apps: Applications) -> None:
    for port, role in ((5000, "ok false"), (5001, "ok true")):
        seen = roles_after_reloads(apps, apps.proxy, port)
        apps.report.check("drivers: just after HAProxy's reload, port %d leads only to its role" % port, seen == {role}, seen)
    with contextlib.ExitStack() as stack:
        # Rare checks keep the gap open, however slow the clients are.
        text = re.sub(r"inter \w+", "inter 60s", re.sub(".*tcp-request.*", "", apps.proxy.text)).replace(":500", ":600")
        seen = roles_after_reloads(apps, HAProxy(stack, apps.it, text), 6000)
        apps.report.check("drivers: control: without the rules, writers reach a standby", "ok true" in seen, seen)


def power_failure(apps: Applications, node: str) -> None:
    """The default clients wait for a result, and the others send after the failure. HAProxy's sessions are in an old process."""
    sending = {**split(apps.limited, "reader")[1], "HAProxy": apps.client("psycopg2", "HAProxy")}
    apps.reach("before the power failure", {**apps.default, **sending})
    apps.block(node, apps.default)
    apps.proxy.reload()
    apps.it.run("power", "off", node)
    send(sending, WRITE % 2)
    unaware, aware = split(apps.default, "(jdbc|asyncpg|pgx), (writers|address)")
    apps.check_replies("a statement that is sent to a dead primary fails", sending, "error")
    apps.check_replies("libpq, node-postgres and HAProxy end a wait for a dead primary", aware, "error")
    apps.reach("after the failover", {**aware, **sending, **apps.limited})
    replies = {name: one.reply for name, one in split(unaware, "pgx")[1].items() if one.reply}
    apps.report.check("drivers: as the notes state, JDBC and asyncpg still hang without a limit", not replies, replies)


class Prometheus(Program):
    """Has the shipped alert rules, and scrapes a node exporter on each node."""

    def __init__(self, apps: Applications) -> None:
        self.apps = apps
        for node in NODES:
            apps.it.on(node, "sh", "-c", "install -d -o postgres /run/textfile; setsid prometheus-node-exporter --collector.disable-defaults "
                       "--collector.textfile --collector.textfile.directory=/run/textfile >/dev/null 2>&1 &")
        targets = [("[%s]:9100" if ":" in apps.address else "%s:9100") % apps.lab.address(node) for node in NODES]
        pathlib.Path(apps.base, "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "3s", "evaluation_interval": "3s"}, "rule_files": [TOP + "/contrib/monitoring/vouch-alerts.yml"],
            "scrape_configs": [{"job_name": "node", "static_configs": [{"targets": targets}]}]}), encoding="utf-8")
        super().__init__(apps.stack, apps.it, "prometheus", "--config.file=%s/prometheus.yml" % apps.base,
                         "--storage.tsdb.path=%s/tsdb" % apps.base, "--web.listen-address=127.0.0.1:9090")

    def query(self, expression: str) -> Any:
        """Returns None if Prometheus rejects the expression."""
        command = outside(self.apps.it, "promtool", "query", "instant", "--format=json", "http://127.0.0.1:9090", expression)
        return json.loads(subprocess.run(command, capture_output=True, check=False, env={"PATH": os.environ["PATH"]}).stdout or "null")

    def check_primary(self, when: str, primary: str, nodes: tuple[str, ...]) -> None:
        for node in nodes:
            self.apps.it.on(node, "vouch", "metrics", "--textfile=/run/textfile/vouch.prom")
        self.apps.report.check("drivers: %s, Prometheus has the primary from every node" % when, self.apps.it.becomes(
            lambda: [one["metric"]["node"] for one in self.query("replication_current_primary == 1") or ()] == [primary] * len(nodes)), self.lines[-3:])

    def check_expressions(self) -> None:
        panels = json.loads(pathlib.Path(TOP, "contrib/monitoring/vouch-dashboard.json").read_text(encoding="utf-8"))["panels"]
        wrong = [one["expr"] for panel in panels for one in panel["targets"] if self.query(one["expr"].replace("$cluster", ".*")) is None]
        wrong += [line for _, line in self.lines if "level=error" in line or "Evaluating rule failed" in line]
        loads = sum("Completed loading of configuration" in line for _, line in self.lines)
        self.apps.report.check("drivers: Prometheus has reloaded, and evaluates the alert rules and the dashboard", loads == 2 and not wrong, wrong)


def run(options: tuple[str, ...], report: Report) -> None:
    install_drivers()
    with fresh_lab("drv", "--frugal", *options) as it, contextlib.ExitStack() as stack:
        apps = Applications(report, stack, it)
        prometheus, everyone = Prometheus(apps), {**apps.default, **apps.limited}
        done = fed(it, "n2", "connection-string", "--driver=node-postgres", "--readers", DATABASE, USER)
        report.check("drivers: --driver chooses the virtual IP, and names it for the certificates",
                     done.stdout == apps.printed()["reader_address"]["node-postgres"] + "\n" and "IP:" + apps.reader_address in done.stderr, done)
        it.wait_for("there is a table", lambda: apps.default["psycopg2, writers"].ask("create table if not exists orders (id int); select 1") == "ok 1")
        apps.reach("at first", everyone)
        prometheus.check_primary("at first", "n1", NODES)
        prometheus.process.send_signal(signal.SIGHUP)
        if not options:
            other_sslmodes(apps)
            slow_query_and_reader(apps)
            slow_write(apps)
            reloads(apps)
        # The way back makes the dead host the first one of each list.
        for node in ("n2", "n1"):
            scripted(it, node, "switchover", node)
            apps.reach("after the switchover to " + node, everyone)
            prometheus.check_primary("after the switchover to " + node, node, NODES)
            it.all_stream()
        power_failure(apps, "n1")
        prometheus.check_primary("after the failover", next(node for node in NODES[1:] if it.sql(node, ROLE) == "false"), NODES[1:])
        prometheus.check_expressions()
        # Without a role in its string, a client of the virtual IP could meet the former primary.
        wrong = [name for name, one in everyone.items() if "address" not in name and any("read-only transaction" in line for _, line in one.lines)]
        report.check("drivers: no list of hosts and no HAProxy has led a writer to a standby", not wrong, wrong)


if __name__ == "__main__":
    sys.exit(main({"ipv4": functools.partial(run, ()), "ipv6": functools.partial(run, ("--ipv6",))}))
