#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""With the hook for PgBouncer no transaction fails, however the primary is moved, and PgBouncer never stays paused. No hook keeps
a cluster from having a primary (P6-F3)."""
import os
import sys
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import pooler  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from pooler import HOOKS, HOSTS, NODES  # noqa: E402

VOUCH = ("vouch", "--quiet", "--yes")
CLONE = ("crm_resource", "--resource", "pgsql-clone")
HANGS = b'#!/bin/sh\necho "$1" >>/run/postgresql/events\n[ "$1" = before-stop ] && sleep 777 || sleep 888\n'


def settle(it: Lab) -> None:
    it.wait_for("both standbys follow", it.all_stream)
    it.run("wait", "idle", "--timeout", "60")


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
    sys.exit(main({"planned": planned, "faults": faults, "old-schema": old_schema}))
