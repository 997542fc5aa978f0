# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A cluster that serves many schedules of partial faults, and the operator who repairs it between them."""
import contextlib
import json
import subprocess
import time
from typing import Any, Callable

from labtest import Failed
from partial_oracle import Oracle
from vouchlab import machine, nodeinit, nodes, pacemaker
from vouchlab.lab import Lab
from vouchlab.system import LabError, wait_for

ERRORS = (Failed, LabError, subprocess.TimeoutExpired)
PATIENCE_S = 120
# The cluster gets this time to recover by itself before each repair.
REPAIR_EVERY_S = 5
MOST_REPAIRS = 6
# The operator follows only this advice of `vouch status`, and so never overrides a veto.
HARMLESS = ("crm_resource --cleanup", "crm_resource --clear", "vouch rejoin")
COMMAND_OUTPUT = "/tmp/claim"


def happens(test: Callable[[], object], seconds: float, every: float = 0.2) -> bool:
    def attempt() -> object:
        with contextlib.suppress(*ERRORS):
            return test()
        return False
    return bool(wait_for(attempt, seconds, every))


def until(what: str, test: Callable[[], object], every: float = 0.3) -> None:
    if not happens(test, PATIENCE_S, every):
        raise Failed("still not so after %d s: %s" % (PATIENCE_S, what))


class Cluster:
    def __init__(self, it: Any) -> None:
        self.it, self.lab, self.oracle = it, Lab(it.name), Oracle(it)
        self.has_policies = False
        self.in_standby_mode: set[str] = set()
        self.command: subprocess.Popen[bytes] | None = None
        self.repairs: list[str] = []
        self.repair_at = 0.0

    def powered(self) -> list[str]:
        return [node for node in self.lab.nodes if machine.has_power(self.lab, node)]

    def primary(self) -> str:
        found = wait_for(self.oracle.primaries, PATIENCE_S)
        if not found:
            raise Failed("there is no primary")
        return str(min(found))

    def dc(self) -> str:
        return str(self.it.on(self.powered()[0], "sh", "-c", "crmadmin -t 3 -Dq 2>&1").stdout.strip())

    def is_idle(self) -> bool:
        return "S_IDLE" in self.it.on(self.powered()[0], "sh", "-c", "crmadmin -t 3 -S %s 2>&1" % self.dc()).stdout

    def k(self, node: str) -> int:
        return int((self.it.sql(node, "show synchronous_standby_names") or "ANY 0").split()[1])

    def outcomes(self) -> dict[str, str]:
        """Returns the outcome of each promotion request, also of a node that has no power."""
        found = {}
        for node in self.lab.nodes:
            with open(nodeinit.disk_path(self.lab, node, "/var/lib/vouch") + "/pgsql/journal", "rb") as file:
                records = [json.loads(line[line.index(b"{"):]) for line in file
                           if b' {"type":"outcome"' in line[:80] and line.endswith(b"}\n")]
            found.update({one["request"]: one["outcome"] for one in records})
        return found

    def summary(self, node: str) -> Any:
        return json.loads(self.it.on(node, "vouch", "--output-as=json", "status").stdout)["summary"]

    def start_command(self, node: str, command: str) -> None:
        self.command = subprocess.Popen(nodes.enter(self.lab, node, ["sh", "-c", "exec %s >%s 2>&1" % (command, COMMAND_OUTPUT)]),
                                        stdin=subprocess.DEVNULL)

    def has_command_ended(self) -> bool:
        return self.command is not None and self.command.poll() is not None

    def set_policies(self, wanted: bool) -> None:
        if wanted == self.has_policies:
            return
        for name, value in (("without_standby", "continue"), ("rejoin", "automatic")):
            change = ["--set-parameter", name, "--parameter-value", value] if wanted else ["--delete-parameter", name]
            self.it.on(self.primary(), "crm_resource", "--resource", "pgsql", *change)
            until("Pacemaker is idle", self.is_idle)
        self.has_policies = wanted
        self.settle(1)

    def set_k(self, k: int) -> None:
        if self.k(self.primary()) != k:
            self.it.contract_set(self.primary(), "--k=%d" % k, "--reason=test")
            self.settle(k)

    def place_primary(self, on_dc: bool) -> None:
        primary, dc = self.primary(), self.dc()
        if (primary == dc) != on_dc:
            target = dc if on_dc else next(node for node in self.lab.nodes if node != dc)
            self.it.on(primary, "vouch", "--yes", "switchover", target, timeout=PATIENCE_S)
            self.settle(1)

    def begin_standby_mode(self, node: str) -> None:
        self.in_standby_mode.add(node)
        self.it.on(node, "crm_attribute", "--node", node, "--name", "standby", "--update", "on")

    def end_standby_mode(self, on: str) -> None:
        for node in self.in_standby_mode:
            self.it.on(on, "timeout", "10", "crm_attribute", "--node", node, "--name", "standby", "--update", "off")

    def is_whole(self, k: int) -> bool:
        primary = min(self.oracle.primaries(), default="")
        return bool(primary and self.it.streaming(primary) == len(self.lab.nodes) - 1 and self.is_idle()
                    and all(self.k(node) == k for node in self.lab.nodes)
                    and (k == 0 or "can take over" in str(self.summary(primary)["sentences"])))

    def settle(self, k: int) -> None:
        until("every standby streams with k=%d" % k, lambda: self.is_whole(k))

    def operate(self, node: str, command: str) -> None:
        done = self.it.on(node, "sh", "-c", command.replace("vouch ", "vouch --yes ", 1), check=False, timeout=PATIENCE_S)
        self.repairs.append(command + (" (failed: %s)" % " ".join(done.stderr.split())[-300:] if done.returncode else ""))
        self.repair_at = time.monotonic() + REPAIR_EVERY_S

    def repair(self) -> None:
        """Takes one step of an operator."""
        primary = min(self.oracle.primaries(), default="")
        summary = self.summary(primary or self.dc())
        for advice in (summary, *summary["also"]):
            if (advice.get("type") or "").startswith(HARMLESS):
                self.operate(advice.get("on") or self.dc(), advice["type"])
                return
        if not primary:
            self.operate(self.dc(), "crm_resource --cleanup --resource pgsql")
        elif self.it.streaming(primary) == len(self.lab.nodes) - 1 and not (self.has_policies and len(self.lab.nodes) == 2):
            self.it.on(primary, "vouch", "--yes", "contract", "set", "--abort", check=False)
            self.operate(primary, "vouch contract set --k=1 --reason=test")

    def recovery_step(self) -> bool:
        for node in self.lab.nodes:
            machine.power_on(self.lab, node)
        view = pacemaker.best_view(self.lab)[1]
        if not view or not all(view.online.get(node) for node in self.lab.nodes):
            return False
        # A returning node may bring back a CIB that still has the standby mode.
        self.end_standby_mode(view.dc)
        self.in_standby_mode.clear()
        if self.command and not self.has_command_ended():
            return False
        if self.is_whole(1):
            return True
        if time.monotonic() > self.repair_at and self.is_idle():
            self.repair_at = time.monotonic() + REPAIR_EVERY_S
            self.repair()
        return False

    def recover(self) -> bool:
        """Returns true if every node is back, and the clients commit with k=1."""
        self.repair_at = time.monotonic() + REPAIR_EVERY_S
        has_ended = happens(lambda: self.recovery_step() or len(self.repairs) > MOST_REPAIRS, PATIENCE_S, 0.7)
        self.command = None
        return has_ended and len(self.repairs) <= MOST_REPAIRS and self.commits(1, PATIENCE_S)

    def commits(self, count: int, seconds: float) -> bool:
        wanted = self.oracle.acknowledged() + count
        return happens(lambda: self.oracle.acknowledged() >= wanted, seconds)
