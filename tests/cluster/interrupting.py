# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Interrupts a command on a node of a lab, with a signal or a power cut."""
import contextlib
import os
import pathlib
import signal
import subprocess
import threading
import time
from typing import Callable, NamedTuple, TextIO

from fresh import inside
from labtest import PATIENCE_S, Lab
from vouchlab.system import CLEAN_ENV

SIGNALS = {"sigint": signal.SIGINT, "sigkill": signal.SIGKILL}
MEANS = (*SIGNALS, "power")


class Interruption(NamedTuple):
    has_hit: bool  # false if the command ended first
    output: str
    processes: dict[int, str]  # the command and its descendants at that moment, as process_name() names them


def children(pid: int) -> list[int]:
    with contextlib.suppress(OSError):
        return [int(word) for path in pathlib.Path("/proc/%d/task" % pid).glob("*/children") for word in path.read_text().split()]
    return []


def descendants(pid: int) -> list[int]:
    return [one for child in children(pid) for one in (child, *descendants(child))]


def process_name(pid: int) -> str:
    """The name includes the start time, so a reused process id has another name. A process that has ended has none."""
    with contextlib.suppress(OSError):
        head, _, rest = pathlib.Path("/proc/%d/stat" % pid).read_text().rpartition(") ")
        return "" if rest[0] == "Z" else "%s) %s" % (head, rest.split()[19])
    return ""


def lines_read(pipe: TextIO, lines: list[str]) -> None:
    with pipe:
        for line in pipe:
            lines.append(line)


def interrupt(it: Lab, node: str, words: list[str], is_due: Callable[[str], object], means: str = "sigkill", secret: str = "") -> Interruption:
    """Runs vouch until is_due() holds for its output so far. Only the command itself gets the signal, as from kill(1)."""
    lines: list[str] = []
    processes: dict[int, str] = {}
    with subprocess.Popen(inside(it, node, "env", "--default-signal=INT", "vouch", "--yes", *words), stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", env=CLEAN_ENV) as program:
        assert program.stdin and program.stdout
        program.stdin.write(secret)
        program.stdin.close()
        # A process that outlives the command may keep the pipe open.
        reader = threading.Thread(target=lines_read, daemon=True,
                                  args=[os.fdopen(os.dup(program.stdout.fileno()), encoding="utf-8", errors="replace"), lines])
        reader.start()
        end = time.monotonic() + PATIENCE_S
        while program.poll() is None and not is_due("".join(lines)) and time.monotonic() < end:
            time.sleep(0.002)
        processes = {pid: process_name(pid) for pid in descendants(program.pid)}
        # A power cut takes the lab some time, in which the command must not go on.
        for pid in processes if means == "power" else children(program.pid):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, SIGNALS.get(means, signal.SIGSTOP))
        if means == "power" and processes:
            program.kill()  # nsenter stops with its child, and would keep the node from ending
            it.run("power", "off", node)
        code = program.wait(PATIENCE_S)
    reader.join(0.2)
    return Interruption(bool(processes) and code != 0 and time.monotonic() < end, "".join(lines), processes)


def killed_at(it: Lab, node: str, text: str, *words: str, secret: str = "") -> bool:
    """Kills vouch when it has printed that text."""
    return interrupt(it, node, list(words), lambda output: text in output, secret=secret).has_hit
