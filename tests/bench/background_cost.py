# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures the processes that vouch's agent leaves behind, whatever their action is. The node's init adopts and reaps them."""
import contextlib
import importlib
import os
import pathlib
import typing

labtest: typing.Any = importlib.import_module("labtest")
Lab = typing.Any

AGENT = "/resource.d/vouch/postgresql"
# These are the columns of /proc/PID/stat after the program's name.
PARENT, ALL_TIMES, REAPED_TIMES = 1, slice(11, 15), slice(13, 15)


def columns(process: int) -> list[str]:
    return pathlib.Path("/proc/%d/stat" % process).read_text(encoding="utf-8").rpartition(")")[2].split()


def init_of(it: Lab, node: str) -> int:
    return int(labtest.vouchlab.nodes.init_pid(labtest.vouchlab.lab.Lab(it.name), node))


def running(it: Lab, node: str) -> dict[int, list[str]]:
    """Returns the background processes and their descendants."""
    init, every, found = init_of(it, node), {}, []
    for process in labtest.vouchlab.nodes.processes(labtest.vouchlab.lab.Lab(it.name), node):
        with contextlib.suppress(OSError):  # The process has terminated.
            every[process] = columns(process)
            if int(every[process][PARENT]) == init and os.readlink("/proc/%d/exe" % process).endswith(AGENT):
                found.append(process)
    for parent in found:
        found.extend(process for process, its in every.items() if int(its[PARENT]) == parent)
    return {process: every[process] for process in found}


def processor_s(it: Lab, nodes: tuple[str, ...]) -> float:
    """Includes the processes that have ended. No PostgreSQL server may stop between two readings, because init reaps those too."""
    ticks = []
    for node in nodes:
        ticks += columns(init_of(it, node))[REAPED_TIMES]
        ticks += [time for its in running(it, node).values() for time in its[ALL_TIMES]]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def memories_mb(it: Lab, nodes: tuple[str, ...]) -> list[float]:
    """Returns the proportional set size of each process, so that a shared page is counted once."""
    sizes = []
    for node in nodes:
        for process in running(it, node):
            with contextlib.suppress(OSError, ValueError):  # The process has terminated.
                words = pathlib.Path("/proc/%d/smaps_rollup" % process).read_text(encoding="utf-8").split()
                sizes.append(int(words[words.index("Pss:") + 1]) / 1024)
    return sizes
