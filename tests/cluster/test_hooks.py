#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""With the hook for PgBouncer no transaction fails, however the primary is moved, and PgBouncer never stays paused. No hook keeps
a cluster from having a primary (P6-F3)."""
import json
import os
import sys
import tempfile
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import certificates  # noqa: E402
import fresh  # noqa: E402
import pooler  # noqa: E402
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402
from pooler import HOOKS, HOSTS, NODES  # noqa: E402

VOUCH = ("vouch", "--quiet", "--yes")
ADDRESS = "10.86.0.100"
CLONE = ("crm_resource", "--resource", "pgsql-clone")
HANGS = b'#!/bin/sh\necho "$1" >>/run/postgresql/events\n[ "$1" = before-stop ] && sleep 777 || sleep 888\n'
SLOW_CLIENTS = """cd /run/postgresql
"$@" -c 'select ssl from pg_stat_ssl, pg_sleep(15) where pid = pg_backend_pid()' &
"$@" -c "copy (select repeat('x', 1000) from generate_series(0, 30000)) to stdout" |
    { read -r row; kill -HUP $(cat pooler1.pid) $(cat pooler2.pid) && echo reloaded; sleep 15; wc -l; }
wait"""


def settle(it: Lab) -> None:
    it.wait_for("both standbys follow", it.all_stream)
    it.run("wait", "idle")


def serves(it: Lab, primary: str, hosts: typing.Sequence[str] = HOSTS) -> bool:
    return bool(it.becomes(lambda: it.promoted() == primary and all(pooler.state(it, host) == (primary, False) for host in hosts)))


def pause_await(it: Lab) -> None:
    it.wait_for("PgBouncer is paused", lambda: pooler.state(it, "n3")[1])


def killed(it: Lab) -> None:
    it.put("n2", HOOKS + "hangs", HANGS, "755")
    process = it.on("n1", "sh", "-c", "setsid vouch --yes switchover n3 >/dev/null 2>&1 & echo $!").stdout.strip()
    pause_await(it)
    it.on("n1", "kill", "-KILL", "--", "-" + process)
    it.on("n2", "rm", HOOKS + "hangs")


def vetoed(it: Lab) -> None:
    it.on("n1", *CLONE, "--clear")
    it.replay_halt("n2")
    it.on("n1", *VOUCH, "switchover", "n2", check=False, timeout=200)
    it.replay_go_on("n2")


def without_hook(it: Lab) -> None:
    it.on("n3", "mv", HOOKS + "pgbouncer", HOOKS + "pgbouncer~")
    it.on("n1", *CLONE, "--move", "--promoted", "--node", "n3")


def planned(report: Report) -> None:
    cases: tuple[tuple[str, typing.Callable[[Lab], object], str], ...] = (
        ("vouch switchover", lambda it: it.on("n3", *VOUCH, "switchover", "n2", timeout=200), "n2"),
        ("a killed switchover, beside a hook that hangs", killed, "n3"),
        ("vouch restart", lambda it: (it.on("n1", *CLONE, "--clear"), it.on("n1", *VOUCH, "restart", "n3", timeout=200)), ""),
        ("Pacemaker's move to a node without the hook", without_hook, "n3"),
        ("Pacemaker's move", lambda it: (it.on("n3", "mv", HOOKS + "pgbouncer~", HOOKS + "pgbouncer"),
                                         it.on("n1", *CLONE, "--move", "--promoted", "--node", "n1")), "n1"),
        ("a vetoed switchover", vetoed, "n1"),
        ("a restart in place", lambda it: (it.sql("n1", "create unlogged table stays as select 1"),
                                           it.on("n1", *VOUCH, "restart", "n1", timeout=200)), "n1"),
    )
    with lab("hk", "--frugal") as it:
        pooler.install(it)
        for name, action, primary in cases:
            settle(it)
            attempts = it.attempts(NODES)
            load = pooler.Load(it, 5)
            action(it)
            report.check(name + ": PgBouncer serves the primary", serves(it, primary or it.promoted()))
            errors = load.end()[0]
            report.check(name + ": no transaction fails", not errors and it.attempts(NODES) > attempts, errors)
        report.check("a hook that hangs is killed with its children", it.on("n2", "pgrep", "-f", "^sleep 777", check=False).returncode == 1)


def faults(report: Report) -> None:
    with lab("hf", "--frugal") as it:
        pooler.install(it)
        for node in NODES:
            it.put(node, HOOKS + "hangs", HANGS, "755")
            it.put(node, HOOKS + "fails", b"#!/bin/sh\nexit 1\n", "755")
        settle(it)
        it.on("n1", "pkill", "-KILL", "--oldest", "--exact", "postgres")
        it.wait_for("a hook runs", lambda: it.on("n1", "cat", "/run/postgresql/events").stdout)
        events = set(it.on("n1", "cat", "/run/postgresql/events").stdout.split())
        report.check("a crashed primary runs no hook before its promotion", events == {"after-promote"} and serves(it, "n1"), events)
        settle(it)
        it.on("n2", *CLONE, "--move", "--promoted", "--node", "n2")
        pause_await(it)
        it.run("power", "off", "n1")
        report.check("the primary is lost during the pause: the failover repoints and resumes", serves(it, "n2", ["n3"]))
        errors = pooler.Load(it, 5).end()[0]
        report.check("clients commit through PgBouncer after the failover", not errors, errors)
        it.run("power", "on", "n1")
        settle(it)
        pooler.start(it, "n1")
        report.check("the lost node's PgBouncer is repointed when it returns", serves(it, "n2"))
        it.on("n2", *CLONE, "--move", "--promoted", "--node", "n3")
        pause_await(it)
        it.on("n2", *CLONE, "--meta", "--set-parameter", "target-role", "--parameter-value", "Stopped")
        report.check("PgBouncer is resumed if no node is promoted",
                     it.becomes(lambda: not pooler.state(it, "n3")[1]) and it.promoted() is None)


def failures(output: str) -> set[str]:
    return {"%(hook)s %(event)s %(node)s" % one for one in json.loads(output).get("failed_hooks", [])}


def reports(report: Report) -> None:
    with lab("hr", "--frugal") as it:
        def install(script: str) -> None:
            for node in NODES:
                it.on(node, "install", "-d", "-m", "755", HOOKS)
                it.put(node, HOOKS + "own", b"#!/bin/sh\necho sesame\n" + script.encode(), "755")
            settle(it)

        def all_report(*expected: str) -> bool:
            return all(failures(it.on(node, "vouch", "--output-as=json", "status", check=False).stdout) == set(expected) for node in NODES)

        install("exit 7")
        done = it.on("n3", *VOUCH, "--output-as=json", "switchover", "n2", timeout=200)
        events = ("own before-stop n1", "own after-stop n1", "own after-promote n2")
        report.check("a switchover and each node's status report every failure", failures(done.stdout) == set(events) and
                     all_report(*events), done)
        texts = [done.stderr, *(it.on("n3", "vouch", command, check=False).stdout for command in ("status", "doctor"))]
        report.check("the texts name the hook, and omit its output",
                     all('n2, the hook "own after-promote" failed with exit code 7' in text for text in texts) and
                     "sesame" not in "".join(texts) + it.on("n3", "cibadmin", "--query").stdout, texts)
        install('[ "$1" != before-stop ] && [ "$(id -run)" = postgres ]')
        report.check("the report ends when the hook succeeds", it.becomes(all_report))
        done = it.on("n1", *VOUCH, "restart", "n2", timeout=200)
        report.check("a restart reports a failed before-stop once, and status keeps it", done.stderr.count("own ") == 1 and
                     all_report("own before-stop n2"), done)
        install("")
        done = it.on("n1", *VOUCH, "switchover", "n2", timeout=200)
        report.check("the next switchover ends that report", "hook" not in done.stderr and all_report(), done)


def tls_install(it: Lab) -> None:
    """The certificates match the virtual IP, and no node's address. Two processes on n3 serve a * entry."""
    tls = certificates.TLS
    with tempfile.TemporaryDirectory() as base:
        certificates.authority(base, "ca")
        for node in NODES:
            it.on(node, "mkdir", "-p", tls)
            certificates.certificate(base, "ca", node, ADDRESS)
            certificates.certificate_put(it, base, "ca", node)
            certificates.put(it, node, base + "/ca.crt", tls + "/ca.crt")
            it.on(node, "sed", "-i", "1i hostssl postgres postgres all trust", fresh.ETC + "/pg_hba.conf")
            for setting in ("ssl = on", f"ssl_cert_file = '{tls}/node.crt'", f"ssl_key_file = '{tls}/node.key'"):
                it.sql(node, "alter system set " + setting)
            certificates.reload_server(it, node)
            it.put(node, HOOKS + "pgbouncer.conf", f"poolers = n3:6433\ndatabases = *\nserver_host = {ADDRESS}\n".encode(), "644")
            it.on(node, "sed", "-i", "s/6432/6433/", pooler.HOME + ".pgpass")
    it.put("n3", "/etc/pgbouncer/vouch/databases.ini", f"* = host={ADDRESS}\n".encode(), "644")
    for number in "12":
        it.put("n3", f"/etc/pgbouncer/{number}.ini", f"""%include /etc/pgbouncer/pgbouncer.ini
listen_port = 6433
so_reuseport = 1
unix_socket_dir =
pidfile = /run/postgresql/pooler{number}.pid
client_tls_sslmode = require
client_tls_cert_file = {tls}/node.crt
client_tls_key_file = {tls}/node.key
server_tls_sslmode = verify-full
server_tls_ca_file = {tls}/ca.crt
""".encode(), "644")
        it.on("n3", *pooler.POSTGRES, "/usr/sbin/pgbouncer", "-dq", f"/etc/pgbouncer/{number}.ini")


def address(report: Report) -> None:
    target = "-h n3 -p 6433 postgres"
    with fresh.fresh_lab("ha", "--frugal") as it:
        def writes() -> bool:
            return all(it.on("n3", *pooler.POSTGRES, "timeout", "10", PG_BIN + "psql", *target.split(), "-c",
                             "delete from pgbench_history", check=False).returncode == 0 for _ in range(8))

        fresh.set_up(it, "--address=" + ADDRESS)
        pooler.install(it)
        tls_install(it)
        it.wait_for("clients write", writes)
        done = it.on("n3", *pooler.POSTGRES, "sh", "-c", SLOW_CLIENTS, "sh", PG_BIN + "psql", "-XAt", *target.split(), timeout=200)
        report.check("TLS and the virtual IP: a slow query and a slow reader outlast PgBouncer's reload",
                     sorted(done.stdout.split()) == ["30000", "reloaded", "t"], done)
        load = pooler.Load(it, 5, target=target)
        it.on("n2", *pooler.POSTGRES, HOOKS + "pgbouncer", "check")
        done = it.on("n1", *VOUCH, "switchover", "n2", timeout=200)
        errors = load.end()[0]
        report.check("TLS and the virtual IP: no transaction fails in a check with its reloads, or in a switchover",
                     not errors and writes(), (errors, done))
        # The first run fails if Pacemaker is slow to move the address.
        report.check("TLS and the virtual IP: the hook succeeds", it.becomes(lambda: "pgbouncer after-promote n2" not in failures(
            it.on("n1", "vouch", "--output-as=json", "status", check=False).stdout)))
        settle(it)
        load = pooler.Load(it, 50, target=target)
        it.run("power", "off", "n2")
        report.check("TLS and the virtual IP: no client hangs after a failover, and clients write again",
                     it.becomes(writes) and it.becomes(lambda: it.on("n3", "kill", "-ALRM", load.process, check=False).returncode),
                     load.output())


def old_schema(report: Report) -> None:
    with lab("ho", "--frugal") as it:
        it.on("n1", "sh", "-c", "cibadmin --query | sed 's/pacemaker-3\\.[0-9]*/pacemaker-3.5/; s/role=\"Promoted/role=\"Master/;"
              "s/role=\"Unpromoted/role=\"Slave/; s/admin_epoch=\"/&1/' | cibadmin --replace --xml-pipe")
        settle(it)
        done = it.on("n1", "vouch", "--yes", "switchover", "n2", timeout=200, check=False)
        cib = it.on("n1", "cibadmin", "--query").stdout
        report.check("a switchover needs no new schema, and leaves no constraint", done.returncode == 0 and it.promoted() == "n2" and
                     "did not report" not in done.stderr and "pacemaker-3.5" in cib and "cli-" not in cib, done)


if __name__ == "__main__":
    pooler.packages_install()
    sys.exit(main({"planned": planned, "faults": faults, "reports": reports, "address": address, "old-schema": old_schema}))
