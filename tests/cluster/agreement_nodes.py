# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Runs a script of the simulator on real nodes. The script's n1 is the node that is the primary at the beginning."""
import json
import pathlib
import threading
import time

from agreement_script import Result, Script, Step, renamed
from labtest import Failed
from partial_cluster import PATIENCE_S, Cluster, happens, until
from vouchlab import machine, nodeinit, pacemaker

# The simulator takes a cluster for settled after this time without an action.
SETTLED_S = 70
# A power controller that only refuses to switch would still confirm that a node is off.
LAB_COMMANDS = {("isolate", 0): "isolate %s", ("isolate", 2): "drop %s --port 5432", ("reconnect", 2): "heal %s",
                ("fencing-fails", 0): "fencing deaf %s"}


class Run:
    def __init__(self, cluster: Cluster, script: Script) -> None:
        self.cluster, self.it, self.lab, self.script = cluster, cluster.it, cluster.lab, script
        primary = cluster.primary()
        self.real = dict(zip(self.lab.nodes, sorted(self.lab.nodes, key=lambda node: bool(node != primary))))
        self.scripted = {real: name for name, real in self.real.items()}
        self.reported = {node: len(self.verdicts(node)) for node in self.lab.nodes}
        self.exits: list[str] = []
        self.is_unmanaged = False

    def verdicts(self, node: str) -> list[str]:
        """Reads the event log from the disk, because the node may have no power."""
        path = pathlib.Path(nodeinit.disk_path(self.lab, node, "/var/lib/vouch"), "pgsql", "events.jsonl")
        events = map(json.loads, path.read_bytes().split(b"\n")[:-1] if path.exists() else [])
        return ["verdict %s %s" % (node, "veto %d" % event["rule"] if event["event"].endswith("failed") else "permit")
                for event in events if event["event"].endswith(("validation_succeeded", "validation_failed"))]

    def stream_hold(self, node: str, seconds: float) -> None:
        """Stops the sender, because a stopped receiver would still find the WAL in its socket."""
        primary = self.cluster.primary()
        sender = self.it.sql(primary, "select pid from pg_stat_replication where application_name ~ '^%s'" % node)
        self.it.on(primary, "kill", "-STOP", sender)
        threading.Timer(seconds, lambda: self.it.on(primary, "kill", "-CONT", sender, check=False)).start()

    def server_crash(self, node: str) -> None:
        """Pacemaker looks idle until a monitor finds the crash, so this waits for the restart."""
        query = "select pg_postmaster_start_time()"
        before = self.it.sql(node, query)
        self.it.on(node, "pkill", "-KILL", "--oldest", "--exact", "postgres")
        happens(lambda: self.it.sql(node, query) != before, SETTLED_S, 1)

    def take(self, step: Step) -> None:
        node = self.real[step.node]
        if bool(step.lasts_s) != (step.event == "stream-lag"):
            raise Failed("on real nodes, stream-lag needs for=, and no other event takes it")
        match step.event, step.value:
            case known if known in LAB_COMMANDS:
                self.it.run(*(LAB_COMMANDS[step.event, step.value] % node).split())
            case "power-off" | "blackout", 0:
                for target in self.lab.nodes if step.event == "blackout" else [node]:
                    machine.power_off(self.lab, target)
            case "power-on", 0:
                machine.power_on(self.lab, node)
            case "server-crash", 0:
                self.server_crash(node)
            case "stream-lag", 0:
                self.stream_hold(node, step.lasts_s)
            case "node-standby", 0:
                self.cluster.begin_standby_mode(node)
            case "maintenance", 0:
                self.it.on(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
                self.is_unmanaged = True
            case "request-promote", 0 if self.is_unmanaged:  # Otherwise only the simulated Pacemaker would react to the result.
                self.it.on(node, "crm_resource", "--resource", "pgsql", "--force-promote", "--force", check=False)
            case "fencing-confirm", 0:
                self.it.on(node, "stonith_admin", "--confirm", min(set(self.lab.nodes) - set(self.cluster.powered())))
            case "fencing-leaves-off", 2:
                pass  # The lab's fencing always does.
            case "vouch", 0:
                done = self.it.on(node, "vouch", *renamed(step.arguments, self.real).split(), check=False, timeout=2 * PATIENCE_S)
                self.exits.append("command %s %d" % (node, done.returncode))
            case _:
                raise Failed("real nodes have no event %s with value=%d" % (step.event, step.value))

    def observe(self) -> list[str]:
        is_served = self.cluster.commits(2, 2)
        lines = [line for node, count in self.reported.items() for line in self.verdicts(node)[count:]]
        lines += [*self.exits, "primary " + (" ".join(self.cluster.oracle.primaries()) or "none"),
                  "commits " + ("acknowledged" if is_served else "none")]
        return [renamed(line, self.scripted) for line in lines]

    def is_idle(self) -> bool:
        """Pacemaker also looks idle until it has noticed that a node was lost, or has returned."""
        view = pacemaker.best_view(self.lab)[1]
        return bool(view and [node for node in self.lab.nodes if view.online.get(node)] == self.cluster.powered()
                    and self.cluster.is_idle())

    def settle(self, simulated: Result, earlier: Result, quiet_s: float) -> list[str]:
        """Waits until nothing has changed for SETTLED_S, or for quiet_s if the result is already the simulator's."""
        since, seen = time.monotonic(), self.observe()

        def is_settled() -> bool:
            nonlocal since, seen
            before, seen = seen, self.observe()
            if seen != before or not self.is_idle():
                since = time.monotonic()
            return time.monotonic() - since >= (quiet_s if self.script.agrees(simulated, [*earlier, seen]) else SETTLED_S)
        return seen if happens(is_settled, 4 * SETTLED_S, 1) else [*seen, "not settled"]

    def run(self, simulated: Result, quiet_s: float) -> Result:
        result: Result = []
        until("the clients commit", lambda: self.cluster.commits(2, 2))
        for number, steps in enumerate(self.script.phases, 1):
            for step in steps:
                time.sleep(step.after_s)
                self.take(step)
            result.append(self.settle(simulated[:number], result, quiet_s))
            self.exits.clear()
            for name, node in self.real.items():
                self.reported[node] += sum(line.startswith("verdict " + name) for line in result[-1])
        if self.is_unmanaged:
            self.it.on(self.cluster.dc(), "crm_attribute", "--name", "maintenance-mode", "--delete")
        return result
