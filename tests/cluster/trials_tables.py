#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes TRIALS.md, the list of what was reported, posted and run, from the trials themselves.

usage: trials_tables.py            writes that page
       trials_tables.py FILE...    prints the totals of the runs with --results=FILE instead"""
import os
import sys
import typing

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
import trial  # noqa: E402
import weeks_table  # noqa: E402

PAGE = os.path.join(HERE, "TRIALS.md")
TITLES = {"reported": "What others have reported", "posted": "Configurations as people post them", "ordinary": "Ordinary commands"}
HEAD = """# Trials

What happens to the users of other systems, what people configure and what they run, each tried on real nodes under load. `trial.py` defines
a trial. `trials_tables.py` writes this page from the trials. [Test results](../../contrib/doc/developers/test-results.md) has the totals.

The summaries are model-labelled. They rest on excerpts of each thread, not on all of it. Where an excerpt gave only the symptom, the trial has a
cause that leads to it. Some sources are pull requests that describe the fault. A posted configuration has the habits of its source, and the
usual rest.

The trials that begin with an existing database (`existing.py`) run on two nodes without load, and add nothing to the counts of writes and
seconds. Several of them share one database.

    tests/campaign reported           # or posted, or ordinary
    tests/campaign ordinary NAME      # one trial; the column "test" has the names
    tests/campaign reported installing cloning rewinding upgrading removing   # those with an existing database

What is refused on purpose has its reason in [the manual](../../contrib/doc/index.md).
"""


def totals(paths: typing.Sequence[str]) -> str:
    """The last run of each trial counts."""
    rows = {(row["collection"], row["name"]): row for row in weeks_table.printed(paths)}
    lines = ["| | trials | pass | fail | acknowledged writes | lost | times two writable nodes | "
             "longest time without a primary, while one was provable |", "|---" * 8 + "|"]
    for collection, title in TITLES.items():
        ran = [row for row in rows.values() if row["collection"] == collection]
        failed = sum(bool(row["found"]) for row in ran)
        numbers = [len(trial.of(collection)), len(ran) - failed, failed,
                   *(sum(row[key] or 0 for row in ran) for key in ("acknowledged", "lost", "two"))]
        lines.append("| %s | %s | %.0f s |" % (title.lower(), " | ".join(map(str, numbers)),
                                               max((row["without_primary"] for row in ran), default=0)))
    return "\n".join(lines)


def table(collection: str) -> typing.List[str]:
    """Leaves out the ordinary commands that need no remark."""
    sourced = collection != "ordinary"
    lines = ["| what happens | %swhat the trial expects | test |" % ("where it was %s | " % collection if sourced else ""),
             "|---" * (3 + sourced) + "|"]
    for one in trial.of(collection):
        if one.now:
            cells = [one.tells, *[one.source] * sourced, one.now, "`%s`" % one.name]
            lines.append("| %s |" % " | ".join(cell.replace("|", "\\|") for cell in cells))
    return lines


def page() -> str:
    lines = [HEAD.rstrip()]
    for collection, title in TITLES.items():
        lines += ["", "## " + title, ""]
        if collection == "ordinary":
            lines += ["`tests/campaign ordinary --list` also names those that need no remark.", ""]
        lines += table(collection)
    return "\n".join(lines) + "\n"


def main(paths: typing.Sequence[str]) -> int:
    if any(not os.path.isfile(path) for path in paths):
        print((__doc__ or "").strip(), file=sys.stderr)
        return 2
    if paths:
        print(totals(paths))
        return 0
    text = page()
    with open(PAGE, "w", encoding="utf-8") as file:
        file.write(text)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
