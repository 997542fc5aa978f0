# SPDX-License-Identifier: GPL-2.0-or-later
"""Two histories justify a veto: they give a node the same evidence, and in one of them its promotion would lose a commit."""
import itertools
from pathlib import Path
from typing import Any, Iterator

from simulation import Run, simulate, vetoes

DIRECTORY = Path(__file__).resolve().parent / "histories"
RANDOM_IDS = ("incarnation", "before", "record_crc", "history", "id")
# Within 70 seconds, the nodes record each other's final positions.
OPENING = ["after 0 clients-stop n1", "after 70000 report n1"]
# The timing of a seed decides details such as the DC, so a search for two matching runs is needed.
CLUSTERS, SEEDS, SEEDS_PER_CLUSTER = 30, 3, 25


def read_all() -> dict[str, list[str]]:
    """Returns the lines of each file."""
    return {path.name: path.read_text().splitlines() for path in sorted(DIRECTORY.iterdir())}


def stated(lines: list[str], keyword: str) -> list[str]:
    """Returns the rest of each line that begins with the keyword."""
    return [line.split(None, 1)[1] for line in lines if line.startswith(keyword + " ")]


def find(check: dict[str, Any]) -> str:
    """Returns a file whose vetoes are all among those of this verdict, or an empty text."""
    found = set(vetoes(check))
    return next((name for name, lines in read_all().items() if set(stated(lines, "veto")) <= found), "")


def script(lines: list[str], history: str, seed: int) -> list[str]:
    """Returns the script of "safe" or "lossy"."""
    own = [line.removeprefix(history + ":").strip() for line in lines]
    own = [line for line in own if not line.startswith(("safe:", "lossy:", "veto ", "row ", "#"))]
    cluster = [line for line in own if line.startswith(("nodes ", "set "))]
    ends = ["after 0 print-loss " + line.split(" evidence ")[1] for line in own if " evidence " in line]
    return ["seed %d" % seed, *cluster, *OPENING, *(line for line in own if line not in cluster), *ends]


def leaves(value: Any, path: str) -> Iterator[tuple[str, Any]]:
    """Returns each scalar of a document with its path."""
    if isinstance(value, (dict, list)):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(item, "%s.%s" % (path, key))
    else:
        yield path, value


def facts(run: Run) -> dict[str, Any]:
    """Returns the evidence. Of random ids only their equality remains, and of clock readings only their order."""
    found = dict(leaves(run.checks[0]["evidence"], ""))
    times = {path: (found[path], found.pop(path[:-1] + "ns", 0)) for path in list(found) if path.endswith(".completed_s")}
    found.update({path: sorted(times.values()).index(time) for path, time in times.items()})
    first: dict[Any, str] = {}
    return {path: first.setdefault(value, path) if path.split(".")[-1] in RANDOM_IDS else value for path, value in found.items()}


def objections(lines: list[str], safe: Run, lossy: Run) -> list[str]:
    """Returns why these two runs do not justify the veto."""
    one, other = facts(safe), facts(lossy)
    found = ["%s is %s, but %s in the lossy history" % (path, one.get(path), other.get(path))
             for path in {**one, **other} if one.get(path) != other.get(path)]
    if not vetoes(safe.checks[0]) or vetoes(safe.checks[0]) != stated(lines, "veto"):
        found.append("the vetoes are %s" % vetoes(safe.checks[0]))
    found += ["a breakpoint was not reached"] * bool(safe.end["missed"] or lossy.end["missed"])
    found += ["the safe history loses a commit"] * bool(safe.end["lost"])
    return found + ["the lossy history loses no commit"] * (not lossy.end["lost"])


def verify(lines: list[str], clusters: int = CLUSTERS) -> list[str]:
    """Returns nothing if two runs justify the veto, and otherwise the objections to the closest two."""
    tried = []
    for first in range(0, clusters * SEEDS_PER_CLUSTER, SEEDS_PER_CLUSTER):
        runs = simulate([script(lines, history, first + n) for history in ("safe", "lossy") for n in range(SEEDS)])
        if any(run.failure for run in runs):
            return [run.failure for run in runs if run.failure]
        tried += [objections(lines, safe, lossy) for safe, lossy in itertools.product(runs[:SEEDS], runs[SEEDS:])
                  if len(safe.checks) == len(lossy.checks) == 1]
        if [] in tried:
            break
    return min(tried, key=len) if tried else ["each history must collect evidence once"]
