#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""By default, pg_recvlogical and a subscription have exactly the new primary's rows after a failover by partition,
while the former primary is still off (P6-S1). The control runs last, with logical_consumers=allow. It needs PostgreSQL 17.

usage: test_logical_consumers.py [--failovers=N]"""
import contextlib
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import TOP, Lab, Report, lab, main  # noqa: E402
from manual import commands, typed  # noqa: E402
from vouchlab import drops, machine, pacemaker, system, verify  # noqa: E402
from vouchlab.lab import PGDATA, Lab as Layout  # noqa: E402

PROGRAMS = TOP + "/build/postgresql/17/usr/lib/postgresql/17/bin/"
AS_POSTGRES = ("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
OPTIONS = "dbname=postgres user=lab target_session_attrs=read-write connect_timeout=2 tcp_user_timeout=3000 keepalives_idle=1 keepalives_interval=1"
SYNCHRONIZED = "SELECT count(*) FROM pg_replication_slots WHERE synced AND NOT temporary AND invalidation_reason IS NULL"
# The workload's clients have numbers from 0.
MARKER = -1


class Consumers:
    """Both run beside the workload's clients, so they still reach a primary that is cut off from the other nodes."""

    def __init__(self, it: Lab, stack: contextlib.ExitStack) -> None:
        self.it, self.lab, self.stack, self.markers = it, Layout(it.name), stack, 0
        self.directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="vouch-consumers-"))
        shutil.chown(self.directory, "postgres")
        source, primary = f"host={','.join(map(self.lab.address, self.lab.nodes))} {OPTIONS}", str(it.promoted())
        it.sql(primary, "ALTER ROLE lab REPLICATION; CREATE PUBLICATION feed FOR TABLE acked")
        it.sql(primary, "SELECT pg_create_logical_replication_slot('stream', 'test_decoding', failover => true)")
        self.start("pg_recvlogical", "-d", source, "-S", "stream", "--start", "-F1", "-s1", "-f", "stream")
        system.run([*AS_POSTGRES, PROGRAMS + "initdb", "-D", self.directory + "/data", "-A", "trust", "--no-sync"])
        self.start("postgres", "-D", "data", "-k", self.directory, "--listen_addresses=", "--fsync=off", "--wal_retrieve_retry_interval=1s")
        it.wait_for("the subscriber runs", lambda: system.run([PROGRAMS + "pg_isready", "-h", self.directory], check=False).returncode == 0)
        self.sql("CREATE TABLE acked (client int, seq bigint, at timestamptz, PRIMARY KEY (client, seq))")
        self.sql(f"CREATE SUBSCRIPTION feed CONNECTION '{source}' PUBLICATION feed WITH (failover = true)")
        it.wait_for("the initial copy is complete", lambda: self.sql("SELECT srsubstate FROM pg_subscription_rel") == "r\n")

    def start(self, program: str, *words: str) -> None:
        with open(f"{self.directory}/{program}.log", "ab") as log:
            process = subprocess.Popen(system.in_netns(self.lab.switch, [*AS_POSTGRES, PROGRAMS + program, *words]), cwd=self.directory,
                                       env=system.CLEAN_ENV, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.stack.callback(process.wait)
        self.stack.callback(process.send_signal, signal.SIGQUIT)

    def sql(self, query: str) -> str:
        return system.run([*AS_POSTGRES, PROGRAMS + "psql", "-XAtq", "-h", self.directory, "-c", query]).stdout

    def rows(self) -> dict[str, set[tuple[int, int]]]:
        stream = pathlib.Path(self.directory, "stream").read_text("utf-8")
        found = {"pg_recvlogical": re.findall(r"acked: INSERT: client\[integer\]:(\S+) seq\[bigint\]:(\d+) ", stream),
                 "the subscription": re.findall(r"(\S+)\|(\d+)", self.sql("SELECT client, seq FROM acked"))}
        return {name: {(int(client), int(seq)) for client, seq in rows} for name, rows in found.items()}

    def mark(self, primary: str) -> tuple[int, int]:
        self.markers += 1
        self.it.sql(primary, f"INSERT INTO acked (client, seq) VALUES ({MARKER}, {self.markers})")
        return MARKER, self.markers

    def compare(self, primary: str) -> dict[str, tuple[int, int]]:
        """Returns how many rows each consumer has in excess, and how many it lacks. A later commit must reach it first."""
        before = verify.present(self.lab, primary)
        self.it.wait_for("both consumers continue", lambda: self.mark(primary) and not time.sleep(1) and
                         all(any(row[0] == MARKER for row in rows - before) for rows in self.rows().values()))
        received, after = self.rows(), verify.present(self.lab, primary)
        return {name: (len(rows - after), len(before - rows)) for name, rows in received.items()}


def is_ready(it: Lab) -> bool:
    """A standby keeps a slot only after the slot has passed a later snapshot record."""
    time.sleep(1)
    primary, layout = it.promoted(), Layout(it.name)
    if not primary or len(pacemaker.successors(layout, primary)) != 2:
        return False
    it.sql(primary, "SELECT pg_log_standby_snapshot()")
    return (it.sql(primary, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum' AND state = 'streaming'") == "2" and
            all(it.sql(node, SYNCHRONIZED) == "2" for node in layout.nodes if node != primary))


def fail_over(it: Lab) -> tuple[str, str]:
    it.wait_for("both standbys can take over, and have both slots", lambda: is_ready(it))
    layout, old = Layout(it.name), str(it.promoted())
    drops.store(layout, old, [drops.Drop(peer=node) for node in layout.nodes if node != old])
    it.wait_for("another node is the primary", lambda: it.promoted() not in (None, old))
    return old, str(it.promoted())


def bring_back(it: Lab, old: str) -> None:
    drops.heal(Layout(it.name), old)
    machine.power_on(Layout(it.name), old)


def restart_with(it: Lab, parameter: str, value: str) -> None:
    typed(it, "n1", f"crm_resource --resource pgsql --set-parameter {parameter} --parameter-value {value}\nvouch restart\n").check_returncode()


def doctor(it: Lab, node: str) -> str:
    return " ".join(it.on(node, "vouch", "doctor", check=False, timeout=120).stdout.split())


def stall(report: Report, consumers: Consumers, old: str, new: str) -> None:
    it = consumers.it
    report.check("consumers: the doctor reports no protected consumer", "logical consumers" not in doctor(it, new))
    it.sql(new, "ALTER SYSTEM SET synchronized_standby_slots = " + ", ".join("vouch_" + node for node in consumers.lab.nodes if node != new))
    it.sql(new, "SELECT pg_reload_conf()")
    text = doctor(it, new)
    advice = re.search(rf'are stalled.*?vouch_{old}.*?(psql -c .*?pg_reload_conf\(\)")', text)
    report.check("consumers: the doctor reports a stall by synchronized_standby_slots", advice, text)
    it.on(new, "runuser", "-u", "postgres", "--", "sh", "-c", advice[1] if advice else "false")
    report.check("consumers: its advice ends the stall", set(consumers.compare(new).values()) == {(0, 0)})


def failovers(report: Report, count: int) -> None:
    with lab("lc", "--frugal", "--postgresql=17", "--server-module", "on") as it, contextlib.ExitStack() as stack:
        for node in Layout(it.name).nodes:
            it.on(node, "sh", "-c", 'printf "%s" "$1" >>"$2"', "sh", commands("wal-retention.md", "Logical subscribers")[0],
                  PGDATA + "/postgresql.conf")
        restart_with(it, "rejoin", "automatic")
        consumers = Consumers(it, stack)
        it.run("workload", "start", "--rate", "4")
        for number in range(1, count + 1):
            old, new = fail_over(it)
            found = consumers.compare(new)
            report.check(f"consumers: after failover {number}, from {old} to {new}, both have exactly the new primary's rows",
                         set(found.values()) == {(0, 0)}, f"rows in excess, and missing rows: {found}")
            if number == 1:
                stall(report, consumers, old, new)
            bring_back(it, old)
        it.wait_for("the former primary has rejoined", lambda: is_ready(it))
        restart_with(it, "logical_consumers", "allow")
        text = doctor(it, str(it.promoted()))
        report.check("consumers: the doctor reports unprotected consumers", "are unprotected" in text, text)
        consumers.compare(str(it.promoted()))
        found = consumers.compare(fail_over(it)[1])
        print(f"# with allow, rows in excess, and missing rows: {found}")
        report.check("consumers: with allow, both have rows that the failover lost", all(excess for excess, _ in found.values()))


if __name__ == "__main__":
    given = re.fullmatch(r"--failovers=([1-9]\d*)", sys.argv[-1])
    if given:
        sys.argv[1:] = [word for word in sys.argv[1:] if not word.startswith("--failovers=")]
    sys.exit(main({"failovers": lambda report: failovers(report, int(given[1]) if given else 1)}))
