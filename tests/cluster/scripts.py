# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, allow-subclassing-any
"""Collects an executable test_*.py for pytest without importing it. The script runs as a program, and prints its own checks."""
import subprocess
import tempfile
import time
from typing import Any, Iterator

import pytest

from labtest import Report


class ScriptRun(pytest.Item):
    def __init__(self, **arguments: Any) -> None:
        super().__init__(**arguments)
        self.report, self.skips = Report(), 0

    def line_count(self, line: str) -> None:
        print(line, flush=True)
        if line.startswith(("ok ", "not ok ")):
            self.report.results.append(line.startswith("ok "))
        self.skips += line.startswith("skip ")

    def runtest(self) -> None:
        # A pipe would stay open for as long as a daemon that the script has started.
        with tempfile.NamedTemporaryFile() as file, open(file.name, "rb") as output:
            script = subprocess.Popen([self.path, *self.config.getoption("case")], stdin=subprocess.DEVNULL, stdout=file, stderr=file)
            rest, has_ended = b"", False
            try:
                while not has_ended:
                    time.sleep(0.1)
                    has_ended = script.poll() is not None
                    *lines, rest = (rest + output.read() + b"\n" * has_ended).split(b"\n")
                    for line in filter(None, lines):
                        self.line_count(line.decode(errors="replace"))
            finally:
                script.wait()  # an interruption reaches the whole process group, and the script then takes its lab down
        if script.returncode != 0 and not self.report.failed:
            pytest.fail("ended with code %d" % script.returncode, pytrace=False)
        if self.skips:
            pytest.skip("skipped checks: %d" % self.skips)

    def reportinfo(self) -> tuple[Any, int, str]:
        return self.path, 0, self.name


class Script(pytest.File):
    def collect(self) -> Iterator[ScriptRun]:
        yield ScriptRun.from_parent(self, name=" ".join(self.config.getoption("case")) or "all")
