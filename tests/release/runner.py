# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the steps of a release side by side, and records each result at once."""
import contextlib
import os
import signal
import subprocess
import time
from typing import NamedTuple

from record import Record, Result, commit_of

GRACE_S = 150  # for a test to take its lab down


class Step(NamedTuple):
    name: str
    command: str
    is_alone: bool = False  # it measures time, uses every processor, or builds in build/tree
    limit_s: int = 3600
    prints_checks: bool = True  # otherwise only its exit code counts
    may_skip: tuple[str, ...] = ()  # the beginnings of the checks that the step may skip


class Running:
    def __init__(self, top: str, step: Step) -> None:
        self.step = step
        self.log = os.path.join(top, "build", "release", step.name + ".log")
        self.began = time.monotonic()
        os.makedirs(os.path.dirname(self.log), exist_ok=True)
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen(["timeout", "--kill-after=%d" % GRACE_S, str(step.limit_s), "bash", "-c", step.command],
                                            cwd=top, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def end_await(self) -> None:
        """A campaign's program outlives the step's shell while it takes its lab down. A resumed run must not meet it."""
        self.process.wait()
        end = time.monotonic() + GRACE_S
        with contextlib.suppress(ProcessLookupError):
            while time.monotonic() < end:
                os.killpg(self.process.pid, 0)
                time.sleep(0.1)

    def result(self, record: Record) -> Result:
        with open(self.log, encoding="utf-8", errors="replace") as log:
            lines = log.read().splitlines()
        passed, failures, skips = ([line[len(word):] for line in lines if line.startswith(word)]
                                   for word in ("ok ", "not ok ", "skip "))
        code = self.process.returncode
        if code != 0:
            failures.append("timed out" if code == 124 else "exit code %d" % code)
        failures += ["skipped: " + skip for skip in skips if not skip.startswith(self.step.may_skip)]
        if self.step.prints_checks and not passed:
            failures.append("no check ran")
        if commit_of(record.top) != record.commit:
            failures.append("the sources changed during the run")
        return Result(self.step.name, round(time.monotonic() - self.began), failures[0].replace(record.top, ".")[:100] if failures else "",
                      len(passed), len(skips))


def run(record: Record, steps: list[Step], lanes: int) -> None:
    """Leaves out the steps that have passed. After an interruption, the steps that were running have no result."""
    waiting = [step for step in steps if not record.has_passed(step.name)]
    running: list[Running] = []
    try:
        while waiting or running:
            is_exclusive = any(step.is_alone for step in waiting[:1] + [one.step for one in running])
            if waiting and len(running) < (1 if is_exclusive else lanes):
                running.append(Running(record.top, waiting.pop(0)))
                continue
            time.sleep(0.1)
            for one in [one for one in running if one.process.poll() is not None]:
                running.remove(one)
                record.add(one.result(record))
                print(record.row(one.step.name), flush=True)
    finally:
        for one in running:
            with contextlib.suppress(ProcessLookupError):
                one.process.send_signal(signal.SIGTERM)
        for one in running:
            one.end_await()
