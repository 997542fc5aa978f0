# SPDX-License-Identifier: GPL-2.0-or-later
"""The results of `tests/run release`, in the file RESULTS. By default, a pass counts only for the sources that it tested."""
import fcntl
import hashlib
import json
import os
import subprocess
from typing import NamedTuple

SOURCES = ("lib", "agents", "module", "ocf")


class Result(NamedTuple):
    step: str
    commit: str
    sources: str  # a digest, which stays the same if a commit changes only tests or documentation
    date: str
    seconds: int
    failure: str  # empty after a pass
    passed: int
    skipped: int
    earlier_failures: int = 0  # with the same sources, or since the run began if it continued after a fix
    figures: str = ""  # the lines of the output that the page Figures shows


def git(top: str, *arguments: str) -> str:
    """Returns an empty text after an error."""
    done = subprocess.run(["git", *arguments], cwd=top, capture_output=True, text=True, check=False)
    return done.stdout.strip() if done.returncode == 0 else ""


class Record:
    def __init__(self, top: str, after_fix: bool = False) -> None:
        self.top = top
        self.after_fix = after_fix  # the results of earlier sources count too
        self.path = os.path.join(top, "tests", "release", "RESULTS")
        self.commit = git(top, "rev-parse", "--short=12", "HEAD")
        self.sources = self.digest()
        self.results = self.read()

    def read(self) -> dict[str, Result]:
        if not os.path.exists(self.path):
            return {}
        with open(self.path, encoding="utf-8") as file:
            return {one.step: one for one in (Result(**json.loads(line)) for line in file)}

    def digest(self) -> str:
        """Returns an empty text unless the sources are those of a commit."""
        trees = git(self.top, "ls-tree", "HEAD", *SOURCES)
        if not trees or git(self.top, "status", "--porcelain", "--", *SOURCES):
            return ""
        return hashlib.sha256(trees.encode()).hexdigest()[:12]

    def current(self, step: str) -> Result | None:
        result = self.results.get(step)
        return result if result and self.sources and result.sources == self.sources else None

    def counted(self, step: str) -> Result | None:
        return self.results.get(step) if self.after_fix else self.current(step)

    def has_passed(self, step: str) -> bool:
        result = self.counted(step)
        return result is not None and not result.failure

    def add(self, result: Result) -> None:
        """A repetition must not hide a failure. Neither must a second run at the same time, so the file is read again."""
        directory = os.open(os.path.dirname(self.path), os.O_RDONLY)
        try:
            fcntl.flock(directory, fcntl.LOCK_EX)
            self.results = self.read()
            before = self.counted(result.step)
            self.results[result.step] = result._replace(
                earlier_failures=before.earlier_failures + bool(before.failure) if before else 0)
            with open(self.path + ".new", "w", encoding="utf-8") as file:
                file.writelines(json.dumps(one._asdict()) + "\n" for one in sorted(self.results.values()))
            os.replace(self.path + ".new", self.path)
        finally:
            os.close(directory)

    def row(self, step: str) -> str:
        result = self.results.get(step)
        if result is None:
            return "| %s | NOT RUN | | | |" % step
        words = ["FAILED: " + result.failure.replace("|", "/") if result.failure else "passed"]
        if result.skipped:
            words.append("%d SKIPPED" % result.skipped)
        if result.earlier_failures:
            words.append("earlier failures: %d" % result.earlier_failures)
        if self.current(step) is None:
            words.append("OUTDATED")
        return "| %s | %s | %d | %d | %s |" % (step, ", ".join(words), result.passed, result.seconds, result.commit)

    def table(self, steps: list[str]) -> str:
        return "\n".join(["| step | result | checks | seconds | commit |", "|---|---|---|---|---|", *map(self.row, steps)])
