# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A failover by network partition under impatient clients: the primary loses the other nodes, and the clients still reach it."""
import json
import pathlib
import shutil
import subprocess
import time
from typing import Any

from labtest import PG_BIN, Failed, Lab
from vouchlab import database, drops, history, machine, nodeinit, nodes, pacemaker, paf, patroni, system, verify, workload
from vouchlab.lab import PGDATA, Lab as Layout

QUERY_TIMEOUT_S = 2
RATE = 4
DRIVERS = ("psycopg2", "jdbc")
# Four writers, and a reader for each.
CLIENTS = 8
# The time that a cancel request is given to reach the server.
CANCEL_S = 0.25


class Cluster:
    """Three nodes. A subclass configures one failover tool, and rejoins the former primary in that tool's way."""

    TITLE = ""
    OPTIONS: tuple[str, ...] = ()

    def __init__(self, it: Lab) -> None:
        self.it, self.lab = it, Layout(it.name)
        self.configure()
        it.run("workload", "start", "--query-timeout", str(QUERY_TIMEOUT_S), "--jdbc", "--rate", str(RATE))

    def configure(self) -> None:
        pass

    def standbys(self, primary: str) -> int:
        """A logical consumer streams as the role lab."""
        return int(self.it.sql(primary, "select count(*) from pg_stat_replication where state = 'streaming' and usename <> 'lab'"))

    def can_fail_over(self, primary: str) -> bool:
        return len(pacemaker.successors(self.lab, primary)) == 2

    def partition(self, old: str) -> None:
        drops.store(self.lab, old, [drops.Drop(peer=node) for node in self.lab.nodes if node != old])

    def rejoin(self, old: str, new: str) -> None:
        drops.heal(self.lab, old)
        machine.power_on(self.lab, old)

    def all_succeed(self, node: str, since: int) -> bool:
        """Whether the latest call of every client has succeeded on this node."""
        results = []
        for path in workload.latest_files(self.lab):
            lines = pathlib.Path(workload.history_file(self.lab, workload.client_number(path))).read_bytes().rsplit(b"\n", 3)
            results += [event for event in map(json.loads, lines[-3:-1]) if event["type"] == "ok"]
        return len([event for event in results if event["time"] > since and event["server"] == self.lab.address(node)]) == CLIENTS

    def wait_until_ready(self) -> str:
        """Returns the primary."""
        def is_ready() -> bool:
            time.sleep(1)
            since, primary = time.monotonic_ns() - 10**9, self.it.promoted()
            return bool(primary and self.standbys(primary) == 2 and self.can_fail_over(primary) and self.all_succeed(primary, since))

        self.it.wait_for("both standbys stream, a failover is possible, and all clients succeed", is_ready)
        return str(self.it.promoted())

    def fail_over(self, old: str) -> str:
        """Returns the new primary, once all clients use it."""
        others = [node for node in self.lab.nodes if node != old]
        since = time.monotonic_ns()
        self.partition(old)
        self.it.wait_for("all clients succeed on a new primary", lambda: any(self.all_succeed(node, since) for node in others))
        for node in others:
            if database.writable(self.lab, node):
                return str(node)
        raise Failed("the new primary has stopped accepting writes")

    def count(self, primary: str) -> dict[str, int]:
        """The totals since the lab came up. A driver's counts are named DRIVER.COUNT."""
        calls = list(workload.calls(self.lab))
        present = verify.present(self.lab, primary)
        judged = history.Observations(calls).judge(present)
        totals = {"lost": judged["lost"], "two_writable": len(verify.overlaps(self.lab))}
        for driver, counts in judged["drivers"].items():
            own = [call for call in calls if call.invocation["driver"] == driver]
            totals.update({f"{driver}.{name}": number for name, number in {**counts, "at_risk": len(at_risk(own, present))}.items()})
        return totals


def at_risk(calls: list[history.Call], present: set[history.Row]) -> set[history.Row]:
    """The rows that the failover discarded, although their server still answered their reader after the insert was cancelled.

    Without such rows, a failover that loses nothing shows only that the primary was stopped before the timeout.
    """
    reads = [call.invocation for call in calls if call.result and call.result["type"] == "ok" and call.result["f"] == "read"]
    found = set()
    for insert, result in calls:
        if insert["f"] != "add" or not result or not result.get("timeout") or tuple(insert["value"]) in present:
            continue
        writer, seq = insert["value"]
        cancelled = insert["time"] + (QUERY_TIMEOUT_S + CANCEL_S) * 1e9
        following = next((read for read in reads if read["value"][0] == writer and read["time"] > cancelled), None)
        if following and following["server"] == insert["server"]:
            found.add((writer, seq))
    return found


class Vouch(Cluster):
    TITLE = "vouch without the module"
    OPTIONS = ("--server-module", "off")
    HAS_MODULE = False

    def configure(self) -> None:
        self.it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "rejoin", "--parameter-value", "automatic")
        self.it.run("wait", "idle")

    def can_fail_over(self, primary: str) -> bool:
        members = json.loads(self.it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)["members"]
        return (all(member["counts"] for member in members if member["name"] != primary) and super().can_fail_over(primary)
                and ("vouch" in self.it.sql(primary, "show shared_preload_libraries")) == self.HAS_MODULE)


class VouchWithModule(Vouch):
    TITLE = "vouch with the module"
    OPTIONS = ("--server-module", "on")
    HAS_MODULE = True


class Paf(Cluster):
    TITLE = "PAF, synchronous replication"
    OPTIONS = ("--agent=paf",)

    def partition(self, old: str) -> None:
        """The standbys stream from a floating address, which the lab's filter does not cover. The clients do not use it."""
        super().partition(old)
        self.filter(old, "add table inet floating; add chain inet floating out { type filter hook output priority 0; }; "
                    f"add rule inet floating out ip saddr {paf.address(self.lab)} drop")

    def filter(self, node: str, commands: str) -> None:
        system.run(system.in_netns(self.lab.netns(node), ["nft", commands]))

    def rejoin(self, old: str, new: str) -> None:
        """PAF leaves this to the operator. The fenced node's disk gets a base backup, and keeps its own configuration."""
        directory = pathlib.Path(nodeinit.disk_path(self.lab, old, PGDATA))
        for entry in directory.iterdir():
            if entry.is_dir():
                shutil.rmtree(entry)
            elif entry.name != "postgresql.conf":
                entry.unlink()
        command = ["runuser", "-u", "postgres", "--", PG_BIN + "pg_basebackup", "-D-", "-Ft", "-Xfetch", "-cfast", "--no-manifest"]
        backup = subprocess.run(nodes.enter(self.lab, new, command), stdout=subprocess.PIPE, check=True, timeout=300).stdout
        subprocess.run(["tar", "-x", "--exclude=postgresql.conf", "-C", directory], input=backup, check=True)
        (directory / "standby.signal").touch()
        shutil.chown(directory / "standby.signal", "postgres", "postgres")
        self.filter(old, "delete table inet floating")
        super().rejoin(old, new)


class Patroni(Cluster):
    TITLE = "Patroni, strict synchronous mode"
    OPTIONS = ("--agent=patroni",)
    # Short intervals favour Patroni: the sooner an isolated primary demotes itself, the fewer commits time out there.
    SETTINGS = ("synchronous_mode_strict=true", "loop_wait=2", "retry_timeout=3", "postgresql.use_pg_rewind=true",
                "postgresql.remove_data_directory_on_rewind_failure=true")

    def control(self, node: str, *words: str) -> Any:
        return self.it.on(node, "patronictl", "-c", patroni.CONFIGURATION, *words).stdout

    def configure(self) -> None:
        self.control("n1", "edit-config", "--force", *("--set=" + setting for setting in self.SETTINGS))
        # Patroni is deployed without Pacemaker, which would fence the isolated node.
        self.it.on("n1", "crm_attribute", "--name", "stonith-enabled", "--update", "false")
        for node in self.lab.nodes:
            self.it.on(node, "pacemakerd", "--shutdown", timeout=300)

    def can_fail_over(self, primary: str) -> bool:
        members = json.loads(self.control(primary, "list", "--format=json"))
        return sorted(member["Role"] for member in members) == ["Leader", "Replica", "Sync Standby"]

    def rejoin(self, old: str, new: str) -> None:
        """The former primary starts afresh, like a fenced node. Patroni 3.0.2 was seen to take the leader key back when the
        partition ended during its demotion. That loses commits for another reason than the one that is measured here."""
        for program in ("patroni", "postgres"):
            system.kill_and_wait(nodes.processes(self.lab, old, program))
        drops.heal(self.lab, old)
        patroni.start_server(self.lab, old)
