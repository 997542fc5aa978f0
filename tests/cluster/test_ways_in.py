#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""However a cluster was made, its default settings lose nothing in a failover by partition: no row that an impatient client
or a logical consumer has seen, and no row of a subscription (P6-S1). The playbook and vouch setup run Debian's PostgreSQL, and
the other ways PostgreSQL 17, where the consumer's slot survives.

usage: test_ways_in.py [playbook] [setup] [crm] [pcs] [promote] [--failovers=N]"""
import contextlib
import functools
import json
import os
import pathlib
import re
import sys
import time
from typing import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import clients  # noqa: E402
import fresh  # noqa: E402
from feeds import Consumer, Publisher  # noqa: E402
from labtest import PG_BIN, TOP, Failed, Lab, Report, lab, main  # noqa: E402
from machines import contrib  # noqa: E402
from manual import commands  # noqa: E402
from partitions import DRIVERS, QUERY_TIMEOUT_S, Cluster  # noqa: E402
from playbooks import Playbook, on_bare_machines  # noqa: E402
from standbys import members  # noqa: E402
from vouchlab import background, database, drops, machine, network, nodeinit, nodes, power, system  # noqa: E402
from vouchlab.lab import PGDATA, Lab as Layout  # noqa: E402

NODES = fresh.NODES
SAFETY = "server_module|logical_consumers|asynchronous_writers"
LOSSES = ("lost", "two_writable", "published_lost", "consumed_lost", "not_consumed")
PLAIN_SERVERS = ("--frugal", "--manual-replication", "--postgresql=17")


class WithPacemaker(Cluster):
    def can_fail_over(self, primary: str) -> bool:
        return sum(members(self.it, primary).values()) == 2 and super().can_fail_over(primary)

    def partition(self, old: str) -> None:
        """Replication is cut first, so that the timeouts expire before the fencing."""
        network.change_cuts(self.lab, old, add=["stall"])
        time.sleep(QUERY_TIMEOUT_S + 1)
        super().partition(old)

    def power_on(self, old: str) -> None:
        network.change_cuts(self.lab, old, remove=["stall"])
        drops.heal(self.lab, old)
        machine.power_on(self.lab, old)

    def rejoin(self, old: str, new: str) -> None:
        def streams() -> bool:
            time.sleep(1)
            if self.streams(new):
                return True
            if old in self.it.parted(old):
                self.rewind(old)
            return False

        self.it.wait_for(old + " streams again", streams)

    def streams(self, primary: str) -> bool:
        return self.standbys(primary) == 2

    def rewind(self, node: str) -> None:
        """The former primary's slot is of no use to the consumer, which has moved on."""
        done = fresh.fed(self.it, node, "rejoin", "--yes", "--quiet")
        if "--discard=replication-slots" in done.stdout + done.stderr:
            done = fresh.fed(self.it, node, "rejoin", "--yes", "--quiet", "--discard=replication-slots")
        if done.returncode != 0:
            print(f"# vouch rejoin on {node}: {' '.join(done.stderr.split())}", flush=True)


class WithoutPacemaker(WithPacemaker):
    """The test is the operator, and the monitor's timer."""

    def monitor(self) -> None:
        database.in_parallel(lambda node: self.it.on(node, "vouch", "monitor", check=False), NODES)

    def streams(self, primary: str) -> bool:
        self.monitor()
        return super().streams(primary)

    def wait_until_ready(self) -> str:
        self.it.wait_for("both standbys stream", lambda: self.streams(str(self.it.promoted())))
        return super().wait_until_ready()

    def can_fail_over(self, primary: str) -> bool:
        self.monitor()
        return sum(members(self.it, primary).values()) == 2

    def partition(self, old: str) -> None:
        super().partition(old)
        system.kill_and_wait(nodes.processes(self.lab, old, "postgres"))
        others = [node for node in NODES if node != old]
        promote = ("vouch-promote", "--cluster=none", "--assert-down=" + old, f"--reason={old} was stopped")
        self.it.wait_for("vouch-promote permits a standby",
                         lambda: any(self.it.on(node, *promote, check=False, timeout=150).returncode == 0 for node in others))
        self.it.wait_for("the other standby follows", lambda: [self.it.on(node, "vouch", "monitor", check=False) for node in others] and
                         self.standbys(str(self.it.promoted())) == 1)

    def power_on(self, old: str) -> None:
        super().power_on(old)
        self.start(old)

    def rewind(self, node: str) -> None:
        self.it.on(node, "vouch", "stop", timeout=150)
        super().rewind(node)
        self.start(node)

    def start(self, node: str) -> None:
        self.it.on(node, "vouch", "start", check=False, timeout=150)


def fail_over(report: Report, it: Lab, count: int, kind: type[WithPacemaker] = WithPacemaker) -> None:
    settings = "".join(it.on(node, "cat", "/etc/vouch/pgsql.conf").stdout for node in NODES)
    settings += it.on("n1", "cibadmin", "--query", "--scope=resources", check=False).stdout
    report.check("no safety parameter is set", "members" in settings and not re.search(SAFETY, settings), re.findall(SAFETY, settings))
    clients.install()
    cluster = kind(it)
    primary = cluster.wait_until_ready()
    with contextlib.ExitStack() as stack:
        publisher, consumer = Publisher(it, stack, primary), Consumer(it, stack, primary)
        for number in range(1, count + 1):
            began = time.monotonic()
            old = cluster.wait_until_ready()
            it.wait_for("the standbys have the consumer's slot", functools.partial(consumer.is_ready, old))
            ready = time.monotonic()
            new = cluster.fail_over(old)
            moved = time.monotonic()
            publisher.forget(old)
            consumer.follow(new)
            cluster.power_on(old)
            found = {**publisher.count(new), **consumer.count(new), **cluster.count(new)}
            report.check(f"failover {number}, from {old} to {new}, loses nothing", not any(found[name] for name in LOSSES), found)
            if number < count:
                cluster.rejoin(old, new)
            print(f"# {ready - began:.0f} s until ready, {moved - ready:.0f} s to fail over, {time.monotonic() - moved:.0f} s afterwards", flush=True)
        print(f"# {report.prefix}{json.dumps(found)}", flush=True)
        report.check("each driver has cancelled commits that a failover discarded", all(found[driver + ".at_risk"] for driver in DRIVERS), found)
        if consumer.synchronizes:
            report.check("the consumer's slot has survived", consumer.slots == 1, found)


def workload_prepare(it: Lab) -> None:
    """For a lab that came up without a database."""
    layout = Layout(it.name)
    layout.options.update(database=True, postgresql=int(it.on("n1", "ls", "/etc/postgresql").stdout))
    layout.save()
    it.sql(it.promoted(), database.WORKLOAD_SCHEMA)
    background.start_witness(layout)


def playbook(report: Report, count: int) -> None:
    def run(_: Report, it: Lab, book: Playbook) -> None:
        book.variables.update(vouch_parameters={}, vouch_hooks={}, vouch_postgresql_settings={"wal_level": "logical"})
        book.run()
        workload_prepare(it)
        fail_over(report, it, count)

    on_bare_machines(report, run)


def setup(report: Report, count: int) -> None:
    with fresh.fresh_lab("ws", "--frugal") as it:
        it.on("n1", "sh", "-ec", f"""cd {fresh.ETC}; echo wal_level = logical >>postgresql.conf
            echo host postgres lab,postgres {network.subnet(Layout(it.name))} trust >>pg_hba.conf; pg_ctlcluster {fresh.MAJOR} main restart""")
        fresh.set_up(it)
        workload_prepare(it)
        fail_over(report, it, count)


def adopt(it: Lab, *lines: str) -> None:
    """Adds the manual's settings for logical subscribers, and these lines of vouch's configuration."""
    for node in NODES:
        it.on(node, "sh", "-c", 'printf "%s\\n" "$1" >>"$2"', "sh", commands("wal-retention.md", "Logical subscribers")[0], PGDATA + "/postgresql.conf")
        it.on(node, "sh", "-c", 'printf "%s\\n" "$@" >>/etc/vouch/pgsql.conf', "sh", *lines)
    it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
    it.on("n1", "vouch", "adopt")


def example(report: Report, count: int, path: str) -> None:
    """Follows the steps at the top of the example."""
    contrib("packages-install", TOP + "/contrib/packages-shells")
    text = pathlib.Path(TOP, "contrib/examples", path).read_text("utf-8")
    with lab("we", *PLAIN_SERVERS) as it:
        layout = Layout(it.name)
        for given, own in ((r"10\.0\.0\.100", layout.numbered(50)), (r"10\.0\.0\.(\d)", lambda found: layout.address("n" + found[1])),
                           (r"10\.0\.1\.(\d)", lambda found: layout.controller_address("n" + found[1])), ("/var/lib/postgresql/15/main", PGDATA),
                           ("username=fence", f"username={power.USER} cipher=3 power_wait=0")):
            text = re.sub(given, own, text)
        for node in NODES:
            it.put(node, "/etc/vouch/ipmi-password", f"#!/bin/sh\necho {layout.password}\n".encode(), "700")
            it.put(node, nodeinit.PASSFILE, f"*:*:*:vouch:{layout.password}\n".encode(), "600")
            it.on(node, "chown", "postgres", nodeinit.PASSFILE)
            it.on("n1", "crm_resource", "--delete", "--resource", "fence-" + node, "--resource-type", "primitive")
        it.sql("n1", f"alter role vouch password '{layout.password}'")
        for node in NODES:
            it.on(node, "sed", "-i", "1i hostssl all,replication vouch all scram-sha-256", PGDATA + "/pg_hba.conf")
            it.on(node, "sh", "-ec", "".join(commands("security.md", "Turn on TLS")[:2]).replace(fresh.ETC, PGDATA))
        adopt(it, "passfile=" + nodeinit.PASSFILE, "sslmode=require")
        it.put("n1", "/tmp/" + os.path.basename(path), text.encode())
        load = re.search("On one node, run: (.*)", text)
        it.on("n1", "sh", "-c", "cd /tmp; " + (load[1] if load else "false"), timeout=fresh.PATIENCE_S)
        it.wait_for("a failover is possible", lambda: fresh.survives(it))
        fail_over(report, it, count)


def promote(report: Report, count: int) -> None:
    """Follows "Set up two servers and switch over" in the manual, with three servers."""
    with lab("wn", *PLAIN_SERVERS) as it:
        it.on("n1", "crm_attribute", "--name", "stonith-enabled", "--update", "false")
        database.in_parallel(lambda node: it.on(node, "pacemakerd", "--shutdown", timeout=300), NODES)
        adopt(it, "manager=none")
        it.wait_for("the standbys have the adoption", lambda: all(it.sql(node, "select count(*) from pg_vouch.epoch") == "1" for node in NODES))
        for node in NODES:
            it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "stop")
        for node in NODES:
            it.on(node, "vouch", "start")
        it.on("n1", "vouch-promote", "--cluster=none")
        fail_over(report, it, count, WithoutPacemaker)


WAYS: dict[str, Callable[[Report, int], None]] = {
    "playbook": playbook, "setup": setup, "crm": functools.partial(example, path="crm/three-nodes-address.crm"),
    "pcs": functools.partial(example, path="pcs/three-nodes-address.sh"), "promote": promote}


def case(name: str, count: int, report: Report) -> None:
    try:
        WAYS[name](report.about(name), count)
    except system.LabError as error:
        raise Failed(str(error)) from error


if __name__ == "__main__":
    counts = [int(word.partition("=")[2]) for word in sys.argv if re.fullmatch(r"--failovers=[1-9]\d*", word)]
    sys.argv[1:] = [word for word in sys.argv[1:] if not re.fullmatch(r"--failovers=[1-9]\d*", word)]
    sys.exit(main({name: functools.partial(case, name, counts[-1] if counts else 1) for name in WAYS}))
