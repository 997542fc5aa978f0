# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Live changes of the contract: what their tests and their benchmark share."""
import contextlib
from typing import Iterator

import pooler
from labtest import PG_BIN, Lab, Report
from leaving import SHELL
from policies import Pair, other
from standbys import pacemaker_stop, started

MODULE = ("--server-module", "on")
# With n1 as the primary, these end with the contract that they began with. Each has the k and the standbys that follow it.
CHANGES = (("contract set --k=2", 2, 2), ("contract set --k=1", 1, 2),
           ("member remove n3", 1, 1), ("member add n3=10.86.0.13", 1, 2))


def vouch(it: Lab, node: str, command: str) -> str:
    done = it.on(node, "vouch", "--yes", *command.split(), timeout=300)
    return " ".join((done.stderr + done.stdout).split())


def enforced(it: Lab, node: str) -> tuple[int, int]:
    """Returns the server's k, and the number of standbys that may acknowledge."""
    names = it.sql(node, "show synchronous_standby_names")
    return (int(names.split()[1]), names.count(",") + 1) if names else (0, 0)


def load(it: Lab, node: str, rate: int) -> pooler.Load:
    it.on(node, "chown", "postgres", pooler.HOME)
    it.on(node, *pooler.POSTGRES, PG_BIN + "pgbench", "-iq", "postgres")
    return pooler.Load(it, rate, node, "postgres")


def shut_down(it: Lab, node: str) -> None:
    pacemaker_stop(it, node)
    it.on(node, "sh", "-c", "kill $(pidof corosync)")
    it.wait_for("Corosync has ended on " + node, lambda: it.on(node, "pidof", "corosync", check=False).returncode == 1)
    it.run("power", "off", node)


def raised(two: Pair, primary: str) -> None:
    """A standby applies the contract up to a minute later, which no failover depends on."""
    two.until("the contract is raised", lambda: enforced(two.it, primary) == (1, 1) and "can take over" in two.status(primary))
    two.idle(primary)


def standby_reboot(two: Pair, primary: str) -> None:
    shut_down(two.it, other(primary))
    two.lowered(primary)
    two.it.run("power", "on", other(primary))
    raised(two, primary)


def pcs(it: Lab, node: str, command: str) -> None:
    it.on(node, "bash", "-c", SHELL + "pcs " + command, timeout=300)


def install(it: Lab, node: str, stage: str) -> None:
    pcs(it, node, "node standby " + node)
    it.run("stage", node, stage)
    pcs(it, node, "node unstandby " + node)


@contextlib.contextmanager
def undisturbed(report: Report, it: Lab, case: str, *nodes: str) -> Iterator[None]:
    """Runs pgbench on the first node, and checks that none of the nodes is restarted."""
    before, clients = [started(it, node) for node in nodes], load(it, nodes[0], 10)
    yield
    errors, _ = clients.end()
    report.check(case + ": no connection breaks, and no transaction fails", not errors, errors)
    report.check("%s: no restart on %s" % (case, ", ".join(nodes)), [started(it, node) for node in nodes] == before)
