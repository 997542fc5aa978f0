#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes TRIALS.md: the tables of what was reported, posted and typed, from the trials themselves and from trials-results.txt.

usage: trials_tables.py            writes it
       trials_tables.py FILE...    takes what runs with --results=FILE found into trials-results.txt first"""
import collections
import os
import sys
import typing

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
import existing  # noqa: E402
import trial  # noqa: E402
import weeks_table  # noqa: E402

PAGE = os.path.join(HERE, "TRIALS.md")
RESULTS = os.path.join(HERE, "trials-results.txt")
OUTCOMES = ("passes", "refused on purpose")
TITLES = {"reported": "What others have reported", "posted": "Configurations as people post them", "ordinary": "Ordinary commands"}
HEAD = """# Trials

What happens to the users of other systems, what people configure and what they type, each tried on real nodes under load. `trial.py` says
what a trial is. `trials_tables.py` writes this page from the trials and from `trials-results.txt`, which has the last run of each.

The summaries are model-labelled. They rest on excerpts of each thread, not on all of it. Where an excerpt gave only the symptom, the trial has a
cause that leads to it. Some sources are pull requests that describe the fault. A posted configuration has the habits of its source, and the
usual rest.

The trials that begin with an existing database (`existing.py`) run on two nodes without load, and add nothing to the counts of writes and
seconds. Several of them share one database.

    tests/campaign reported           # or posted, or ordinary
    tests/campaign ordinary NAME      # one trial; the column "test" has the names
    tests/campaign reported installing cloning rewinding upgrading removing   # those with an existing database

What is refused on purpose has its reason in [Limits](../../contrib/doc/limits.md).
"""


class Result(typing.NamedTuple):
    """Of the last run of one trial; a line of trials-results.txt."""
    passed: bool
    acknowledged: int
    lost: int
    two_writable: int
    without_primary_s: float  # the longest stretch while one was provable
    together: int  # so many trials stood during its switchover and failover


Results = typing.Dict[typing.Tuple[str, str], Result]


def results_read() -> Results:
    with open(RESULTS, encoding="utf-8") as file:
        rows = [line.split() for line in file if not line.startswith("#")]
    return {(row[0], row[1]): Result(row[2] == "passed", int(row[3]), int(row[4]), int(row[5]), float(row[6]), int(row[7]))
            for row in rows}


def results_take(paths: typing.Sequence[str]) -> None:
    results = results_read()
    for row in weeks_table.printed(paths):
        results[row["collection"], row["name"]] = Result(not row["found"], row["acknowledged"], row["lost"] or 0, row["two"],
                                                         row["without_primary"], row.get("together", 1))
    with open(RESULTS, "w", encoding="utf-8") as file:
        print("# collection, trial, its last run, acknowledged writes, lost ones, times two writable nodes, seconds without a primary,\n"
              "# trials together; the first of those has the writes of all", file=file)
        for key in ((collection, one.name) for collection in trial.COLLECTIONS for one in trial.of(collection)):
            if key in results:
                print(*key, "passed" if results[key].passed else "FAILED", *results[key][1:], file=file)


def outcome(collection: str, one: trial.Trial, results: Results) -> str:
    result = results.get((collection, one.name))
    if result is None:
        return "not run"
    return one.outcome if result.passed else "fails" if result.together == 1 or isinstance(one, existing.Existing) else "its group failed"


def counts(results: Results) -> typing.List[str]:
    lines = ["| | trials | pass | refused on purpose | fail, or not run | acknowledged writes | lost | times two writable nodes | "
             "longest time without a primary, while one was provable |", "|---" * 9 + "|"]
    for collection, title in TITLES.items():
        trials = trial.of(collection)
        outcomes = collections.Counter(outcome(collection, one, results) for one in trials)
        ran = [result for (of, _), result in results.items() if of == collection]
        numbers = [len(trials), *(outcomes[name] for name in OUTCOMES),
                   len(trials) - sum(outcomes[name] for name in OUTCOMES),
                   sum(one.acknowledged for one in ran), sum(one.lost for one in ran), sum(one.two_writable for one in ran)]
        lines.append("| %s | %s | %.0f s |" % (title.lower(), " | ".join(map(str, numbers)),
                                               max((one.without_primary_s for one in ran), default=0)))
    return lines


def table(collection: str, results: Results) -> typing.List[str]:
    """Of the ordinary commands only those of which there is something to tell; --list has all."""
    sourced = collection != "ordinary"
    lines = ["| what happens | %swhat vouch does | outcome | test |" % ("where it was %s | " % collection if sourced else ""),
             "|---" * (4 + sourced) + "|"]
    for one in trial.of(collection):
        became = outcome(collection, one, results)
        if one.now or became != OUTCOMES[0]:
            # What a trial expects is not what was seen until it has passed.
            cells = [one.tells, *[one.source] * sourced, one.now if became in OUTCOMES else "", became, "`%s`" % one.name]
            lines.append("| %s |" % " | ".join(cell.replace("|", "\\|") for cell in cells))
    return lines


def page() -> str:
    results = results_read()
    lines = [HEAD, *counts(results)]
    for collection, title in TITLES.items():
        lines += ["", "## " + title, ""]
        if collection == "ordinary":
            together = [result.together for (of, _), result in results.items() if of == collection and result.together > 1]
            lines += ["`tests/campaign ordinary --list` names all of them. Those that are not here pass, and need no remark.", ""]
            if together:
                lines += ["Each had its own look. %d of them shared their switchover and failover with others, up to %d at once "
                          "(`--together`)." % (len(together), max(together)), ""]
        lines += table(collection, results)
    return "\n".join(lines) + "\n"


def main(paths: typing.Sequence[str]) -> int:
    if any(not os.path.isfile(path) for path in paths):
        print((__doc__ or "").strip(), file=sys.stderr)
        return 2
    if paths:
        results_take(paths)
    text = page()
    with open(PAGE, "w", encoding="utf-8") as file:
        file.write(text)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
