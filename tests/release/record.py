# SPDX-License-Identifier: GPL-2.0-or-later
"""The results of `tests/run release` for one commit, in build/release."""
import json
import subprocess
from pathlib import Path
from typing import NamedTuple


class Result(NamedTuple):
    step: str
    seconds: int
    failure: str  # empty after a pass
    passed: int
    skipped: int


def commit_of(top: str) -> str:
    """Returns an empty text unless the files are exactly those of a commit."""
    head, status = (subprocess.run(["git", *words], cwd=top, capture_output=True, text=True, check=False)
                    for words in (["rev-parse", "--short=12", "HEAD"], ["--no-optional-locks", "status", "--porcelain"]))
    return "" if head.returncode or status.returncode or status.stdout else head.stdout.strip()


class Record:
    def __init__(self, top: str) -> None:
        self.top = top
        self.commit = commit_of(top)
        self.path = Path(top, "build", "release", self.commit + ".jsonl")
        lines = self.path.read_text("utf-8").splitlines() if self.commit and self.path.exists() else []
        self.results = [Result(**json.loads(line)) for line in lines]

    def runs(self, step: str) -> list[Result]:
        return [result for result in self.results if result.step == step]

    def has_passed(self, step: str) -> bool:
        return any(not result.failure for result in self.runs(step)[-1:])

    def add(self, result: Result) -> None:
        self.results.append(result)
        with self.path.open("a", encoding="utf-8") as file:
            print(json.dumps(result._asdict()), file=file)

    def row(self, step: str) -> str:
        """A repetition does not hide a failure."""
        if not self.runs(step):
            return "| %s | NOT RUN | | |" % step
        *earlier, result = self.runs(step)
        words = ["FAILED: " + result.failure.replace("|", "/") if result.failure else "passed"]
        if result.skipped:
            words.append("%d SKIPPED" % result.skipped)
        if earlier:
            words.append("earlier failures: %d" % len(earlier))
        return "| %s | %s | %d | %d |" % (step, ", ".join(words), result.passed, result.seconds)

    def table(self, steps: list[str]) -> str:
        return "\n".join(["| step | result | checks | seconds |", "|---|---|---|---|", *map(self.row, steps)])
