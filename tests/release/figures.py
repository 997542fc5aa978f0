# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes the results of a release run into the page Figures.

A table row that ends with a commit and a step gets that step's result. So does the text between <!-- STEP --> and <!-- end -->.
Until the step has a result, the earlier measurement stays, and has no commit."""
import fnmatch
import re

from record import Result

PAGE = "contrib/doc/figures.md"
ROW = re.compile(r"^\| ([^|\n]+) \| ([^|\n]+) \| (?:none|[0-9a-f, ]{12,}) \| `([^` ]+)` \|$", re.M)
BLOCK = re.compile(r"^<!-- (\S+) -->\n.*?^<!-- end -->$", re.M | re.S)
COUNT = re.compile(r"(?<![\w.])\d+(?![\w.])")


def outcome(results: list[Result], expected: int) -> str:
    failed = [one.step for one in results if one.failure]
    if failed:
        return "FAILED: " + ", ".join(failed)
    if len(results) < expected:
        return "incomplete: only %d steps have run" % len(results)
    counts = {"checks": sum(one.passed for one in results), "skipped": sum(one.skipped for one in results),
              "earlier failures": sum(one.earlier_failures for one in results)}
    return ", ".join(["passed", *("%s: %d" % count for count in counts.items() if count[1])])


def added(lines: list[str]) -> list[str]:
    """Each part of a campaign prints the same sentence with its own counts."""
    counts: dict[str, list[list[int]]] = {}
    for line in lines:
        counts.setdefault(COUNT.sub("%d", line.replace("%", "%%")), []).append([int(text) for text in COUNT.findall(line)])
    return [sentence % tuple(map(sum, zip(*parts))) for sentence, parts in counts.items()]


def generated(page: str, results: dict[str, Result], steps: list[str]) -> str:
    def results_of(pattern: str) -> tuple[list[Result], int]:
        names = fnmatch.filter(steps, pattern)
        if not names:
            raise ValueError("%s names '%s', which is not a step" % (PAGE, pattern))
        return [results[name] for name in names if name in results], len(names)

    def row(old: re.Match[str]) -> str:
        found, expected = results_of(old[3])
        figures = [line.replace(" | ", ", ") for one in found if not one.failure for line in one.figures.splitlines()]
        figures = added(figures) if expected > 1 else figures
        return "| %s | %s | %s | `%s` |" % (old[1], "; ".join([outcome(found, expected), *figures]) if found else old[2],
                                            ", ".join(sorted({one.commit for one in found})) or "none", old[3])

    def block(old: re.Match[str]) -> str:
        found, expected = results_of(old[1])
        if not found:
            return old[0]
        return "<!-- %s -->\nThe release run at commit %s: %s.\n\n%s\n\n<!-- end -->" % (
            old[1], found[0].commit, outcome(found, expected), found[0].figures)

    return BLOCK.sub(block, ROW.sub(row, page))
