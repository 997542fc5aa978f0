# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A cluster that the tests of one module use in turn. A test leaves every node powered on, and the contract and the parameters as it
found them. Only the last test of a module may leave another state."""
import contextlib
import subprocess
from typing import Iterator

from labtest import PATIENCE_S, Failed, Lab, Report, lab
from standbys import members
import vouchlab.lab
from vouchlab import pacemaker
from vouchlab.system import LabError


class SharedCluster:
    def __init__(self, *options: str, stage: str | None = None) -> None:
        self.options, self.stage = options, stage
        self.stack = contextlib.ExitStack()
        self.it: Lab | None = None

    def ready(self) -> Lab:
        """Starts the cluster if necessary, and returns when n1 is the primary and a failover is possible."""
        it: Lab = self.it or self.stack.enter_context(lab("sh", "--frugal", *self.options, stage=self.stage))
        self.it = it
        if await_standbys(it) != "n1":
            it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=PATIENCE_S)
            await_standbys(it)
        return it

    def abandon(self) -> None:
        """Prints the state of the cluster after a failure, and takes the cluster down."""
        if self.it:
            with contextlib.suppress(Failed, LabError, subprocess.TimeoutExpired):
                self.it.tell()
        self.take_down()

    def take_down(self) -> None:
        self.it = None
        self.stack.close()


def await_standbys(it: Lab) -> str:
    """Waits until every other node is a synchronous standby, and Pacemaker is idle. Returns the primary."""
    nodes = vouchlab.lab.Lab(it.name).nodes

    def is_complete() -> bool:
        primary = it.promoted()
        return bool(primary and it.streaming(primary) == sum(members(it, primary).values()) == len(nodes) - 1
                    and len(pacemaker.successors(vouchlab.lab.Lab(it.name), primary)) == len(nodes) - 1)

    it.wait_for("every other node is a synchronous standby", is_complete)
    it.run("wait", "idle")
    return str(it.promoted())


def await_commits(it: Lab) -> None:
    counts: list[int] = []

    def have_committed() -> bool:
        counts.append(int(it.sql(it.promoted() or "n1", "select count(*) from acked")))
        return counts[-1] > counts[0] + 4

    it.wait_for("the clients commit", have_committed)


@contextlib.contextmanager
def under_load(it: Lab, report: Report) -> Iterator[None]:
    """Clients commit before and after the block. Checks that none of their commits is lost (P6-S1, P6-A1)."""
    it.run("workload", "start", "--clients", "2", "--rate", "10")
    await_commits(it)
    yield
    await_commits(it)
    it.run("workload", "stop")
    report.command("no acknowledged commit is lost, and only one node accepted writes", it.run("verify", check=False))


def vouch(it: Lab, node: str, *words: str) -> "subprocess.CompletedProcess[str]":
    done: "subprocess.CompletedProcess[str]" = it.on(node, "vouch", *words, check=False, timeout=PATIENCE_S)
    return done


def await_status(it: Lab, report: Report, node: str, text: str) -> None:
    if not report.check("vouch status prints: " + text, it.becomes(lambda: text in " ".join(vouch(it, node, "status").stdout.split()))):
        raise Failed("vouch status on %s has not printed that" % node)


@contextlib.contextmanager
def parameter(it: Lab, name: str, value: str) -> Iterator[None]:
    """Sets a parameter of the resource for the block."""
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", name, "--parameter-value", value)
    it.run("wait", "idle")
    yield
    it.on(it.promoted(), "crm_resource", "--resource", "pgsql", "--delete-parameter", name)
    it.run("wait", "idle")
