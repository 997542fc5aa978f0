# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A stopped or slow daemon of Corosync or Pacemaker. The fault belongs to one process, and ends with that process."""

import contextlib
import os
import signal
import time
from typing import Any

from . import background, nodes
from .system import LabError, live_pid, write_identity

# The kernel truncates the name of a process to 15 characters.
PROCESSES = {"corosync": "corosync", "cib": "pacemaker-based", "attrd": "pacemaker-attrd", "fencer": "pacemaker-fence"}
# A slow daemon alternates between these two periods. The first is shorter than Corosync's token timeout.
STOPPED_S, RUNNING_S = 0.45, 0.05


def identity(lab: Any, node: str, daemon: str) -> str:
    return str(lab.node_path(node, f"faulty-{daemon}"))


def throttle_name(node: str, daemon: str) -> str:
    return f"throttle-{node}-{daemon}"


def find(lab: Any, node: str, daemon: str) -> int:
    """The CIB manager and the fencer fork children of the same name."""
    pids = nodes.processes(lab, node, PROCESSES[daemon])
    for pid in pids:
        with contextlib.suppress(OSError), open(f"/proc/{pid}/stat", encoding="utf-8") as stat:
            state, parent = stat.read().rpartition(")")[2].split()[:2]
            if state != "Z" and int(parent) not in pids:
                return int(pid)
    raise LabError(f"the daemon {daemon} is not running on {node}")


def send(lab: Any, node: str, daemon: str, number: int) -> bool:
    """Returns false if the faulty process no longer exists."""
    if pid := live_pid(identity(lab, node, daemon)):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)
            return True
    return False


def throttle(lab: Any, node: str, daemon: str) -> None:
    """The body of the background process that makes a daemon slow."""
    while send(lab, node, daemon, signal.SIGSTOP):
        time.sleep(STOPPED_S)
        send(lab, node, daemon, signal.SIGCONT)
        time.sleep(RUNNING_S)


def impair(lab: Any, node: str, daemon: str, mode: str) -> None:
    pid = find(lab, node, daemon)
    background.stop(lab, throttle_name(node, daemon))
    write_identity(identity(lab, node, daemon), pid)
    send(lab, node, daemon, signal.SIGSTOP)
    if mode == "slow":
        background.start(lab, throttle_name(node, daemon), ["_throttle", node, daemon])


def in_force(lab: Any, node: str) -> list[str]:
    return [f"{daemon} {'slow' if background.running(lab, throttle_name(node, daemon)) else 'stopped'}"
            for daemon in PROCESSES if live_pid(identity(lab, node, daemon))]


def heal(lab: Any, node: str) -> list[str]:
    """Returns the faults that it has ended."""
    faults = in_force(lab, node)
    for daemon in PROCESSES:
        background.stop(lab, throttle_name(node, daemon))
        if send(lab, node, daemon, signal.SIGCONT):
            os.unlink(identity(lab, node, daemon))
    return faults
