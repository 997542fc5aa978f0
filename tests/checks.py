# SPDX-License-Identifier: GPL-2.0-or-later
"""The checks of the Python tests. Each check prints "ok TITLE: NAME" or "not ok TITLE: NAME: why", which tests/run counts.

A script imports the functions at the end of this file, and exits with exit_code(). A test that has several titles, such as one
for each major version, creates one Checks for each title. A failed check does not end the test."""
import os
import sys
from typing import Sequence

HEAD_MAX, TAIL_MAX = 6000, 600


class Checks:
    """Each method returns true if its check has passed."""

    def __init__(self, title: str) -> None:
        self.title, self.failed = title, 0

    def full_name(self, name: str) -> str:
        return f"{self.title}: {name}"

    def record(self, name: str, passed: bool, explanation: str) -> bool:
        """A single write keeps the lines of several threads apart."""
        self.failed += not passed
        if len(explanation) > HEAD_MAX + TAIL_MAX:
            explanation = f"{explanation[:HEAD_MAX]} [...] {explanation[-TAIL_MAX:]}"
        sys.stdout.write(f"ok {self.full_name(name)}\n" if passed else f"not ok {self.full_name(name)}{explanation}\n")
        sys.stdout.flush()
        return passed

    def check(self, name: str, good: object, why: object = "") -> bool:
        return self.record(name, bool(good), "" if good or why == "" else f": {why}")

    def check_equal(self, name: str, observed: object, expected: object) -> bool:
        return self.check(name, observed == expected, f"{observed!r}, not {expected!r}")

    def check_empty(self, name: str, faults: object) -> bool:
        """Passes if `faults` is empty or false."""
        return self.check(name, not faults, faults)

    def check_no_lines(self, name: str, faults: Sequence[str]) -> bool:
        """Works like check_empty(), but prints each fault on its own line."""
        return self.record(name, not faults, "".join(f"\n    {fault}" for fault in faults))

    def exit_code(self) -> int:
        return int(self.failed > 0)


script = Checks(os.path.basename(sys.argv[0]).removeprefix("test_"))
check, check_equal, check_empty, check_no_lines = script.check, script.check_equal, script.check_empty, script.check_no_lines
exit_code = script.exit_code
