# SPDX-License-Identifier: GPL-2.0-or-later
"""The table of a soak test, from what runs of weeks_campaign.py printed."""
import json
import typing

import weeks_schedule

Row = typing.Dict[str, typing.Any]
HEAD = """| operation or fault | times | longest gap in writes | longest time without a primary, while one was provable | `vouch rejoin` needed |
|---|---|---|---|---|"""


def printed(paths: typing.Iterable[str]) -> typing.List[Row]:
    rows = []
    for path in paths:
        with open(path, encoding="utf-8") as file:
            rows += [json.loads(line[2:]) for line in file if line.startswith("# {")]
    return rows


def summary(rows: typing.Sequence[Row]) -> str:
    return ("%d operations and faults, %d of them with `stonith-action=reboot`; %d acknowledged writes, %d lost; %d times two "
            "writable nodes; %.1f minutes without a primary while one was provable" % (
                len(rows), sum(row["action"] == "reboot" for row in rows), sum(row["acknowledged"] for row in rows if row["lost"] is not None),
                sum(row["lost"] or 0 for row in rows), sum(row["two"] for row in rows),
                sum(row["outage"] for row in rows) / 60))


def longest(rows: typing.Sequence[Row], what: str) -> float:
    return max(float(row[what]) for row in rows)


def table(rows: typing.Sequence[Row]) -> str:
    kinds: typing.Dict[str, typing.List[Row]] = {}
    for row in rows:
        kinds.setdefault(weeks_schedule.title(row["step"]), []).append(row)
    lines = ["| %s | %d | %.0f s | %.0f s | %d |" % (
        kind, len(of_kind), longest(of_kind, "without_writes"), longest(of_kind, "without_primary"),
        sum(row["rejoined"] for row in of_kind))
        for kind, of_kind in sorted(kinds.items(), key=lambda item: -longest(item[1], "without_writes"))]
    return "\n".join([summary(rows), "", HEAD, *lines])
