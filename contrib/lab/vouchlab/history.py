# SPDX-License-Identifier: GPL-2.0-or-later
"""The history of the clients' calls: recording it, parsing it, and finding the rows that a client saw and that were lost.

contrib/lab/README.md describes the format.
"""

import bisect
import collections
import json
import time
from typing import Any, Iterable, Iterator, NamedTuple, Optional

from .system import CannotCheck

Event = dict[str, Any]
Row = tuple[int, int]

# A checker treats a call of unknown outcome as running forever, so the client continues as a new process.
PROCESSES_PER_CLIENT = 1000000
COUNTS = ("successes", "successes_lost", "lost_without_warning", "rows_read", "rows_read_lost", "timeouts", "retries")


class Recorder:
    """Records the calls of one client. The file is unbuffered, because the client is stopped by a signal."""

    def __init__(self, path: str, client: int, driver: str) -> None:
        self.file = open(path, "ab", buffering=0)
        self.process = client * PROCESSES_PER_CLIENT
        self.driver = driver
        self.call: Event = {}

    def invoke(self, f: str, value: list[Any], **fields: Any) -> None:
        self.call = {"process": self.process, "f": f, "value": value, "driver": self.driver, **fields}
        self.record("invoke")

    def record(self, kind: str, **fields: Any) -> None:
        event = {"type": kind, "time": time.monotonic_ns(), **self.call, **{name: one for name, one in fields.items() if one}}
        self.file.write(json.dumps(event).encode() + b"\n")
        if kind == "info":
            self.process += 1


def remove_partial_line(path: str) -> None:
    """The signal that stops a client can interrupt a write between two pages of the file."""
    with open(path, "r+b") as file:
        file.truncate(file.read().rfind(b"\n") + 1)


class Call(NamedTuple):
    invocation: Event
    result: Optional[Event]  # None if the history ends first


def is_valid(event: Any) -> bool:
    if not isinstance(event, dict) or event.get("type") not in ("invoke", "ok", "fail", "info"):
        return False
    if not isinstance(event.get("value"), list) or len(event["value"]) != 2 or not isinstance(event.get("driver"), str):
        return False
    key, content = event["value"]
    if event.get("f") == "add":
        numbers = [content]
    elif event.get("f") == "read" and (isinstance(content, list) if event["type"] == "ok" else content is None):
        numbers = [event.get("least"), *(content or [])]
    else:
        return False
    return all(type(number) is int for number in (event.get("process"), event.get("time"), key, *numbers))


def arguments(event: Event) -> tuple[Any, ...]:
    return event["f"], event["value"][0], event["value"][1] if event["f"] == "add" else event["least"]


def parse(lines: Iterable[str], source: str) -> Iterator[Call]:
    """Pairs each result with its invocation."""
    pending: dict[int, Event] = {}
    for number, line in enumerate(lines, 1):
        try:
            event = json.loads(line)
        except ValueError:
            event = None
        if not is_valid(event):
            raise CannotCheck(f"{source}, line {number}: this is not an event of a history")
        invocation = pending.pop(event["process"], None)
        if event["type"] == "invoke":
            if invocation:
                raise CannotCheck(f"{source}, line {number}: the previous call of this process has no result")
            pending[event["process"]] = event
        elif invocation and arguments(invocation) == arguments(event) and invocation["time"] <= event["time"]:
            yield Call(invocation, event)
        else:
            raise CannotCheck(f"{source}, line {number}: this result matches no invocation")
    yield from (Call(invocation, None) for invocation in pending.values())


def load(paths: Iterable[str], is_growing: bool) -> Iterator[Call]:
    """While the clients run, a file may end in a line that is still being written."""
    for path in paths:
        try:
            with open(path, encoding="utf-8", errors="replace") as file:
                lines = file.read().split("\n")
        except OSError as error:
            raise CannotCheck(f"cannot read {path}: {error.strerror}") from error
        yield from parse(lines[:-1] if is_growing or not lines[-1] else lines, path)


class Observations:
    """What the clients saw. A row is seen when its insert succeeds, with or without a warning, or when a read returns it."""

    def __init__(self, calls: Iterable[Call]) -> None:
        self.first_seen: dict[Row, int] = {}
        self.reads: list[tuple[int, int, int, set[int]]] = []
        # Both are indexed by the driver and the kind of observation.
        self.rows: dict[tuple[str, str], set[Row]] = collections.defaultdict(set)
        self.calls: collections.Counter[tuple[str, str]] = collections.Counter()
        for call in calls:
            self.add(*call)
        if not self.first_seen:
            raise CannotCheck("the history has no successful insert and no row that was read")

    def add(self, invocation: Event, result: Optional[Event]) -> None:
        driver = invocation["driver"]
        self.calls[driver, "retries"] += bool(invocation.get("retry"))
        self.calls[driver, "timeouts"] += bool(result and result.get("timeout"))
        if not result or result["type"] != "ok":
            return
        key, content = result["value"]
        if result["f"] == "read":
            self.reads.append((invocation["time"], key, result["least"], set(content)))
            kind, rows = "read", [(key, seq) for seq in content]
        else:
            kind, rows = "warned" if result.get("warning") else "clean", [(key, content)]
        self.rows[driver, kind].update(rows)
        for row in rows:
            self.first_seen[row] = min(result["time"], self.first_seen.get(row, result["time"]))

    def lost(self, present: set[Row]) -> set[Row]:
        """The rows that are not present now, or were missing from a read that began after they were seen."""
        missing = self.first_seen.keys() - present
        # Going through the reads in order, each is compared only with the rows that were seen before it.
        later = sorted(self.first_seen, key=self.first_seen.__getitem__, reverse=True)
        earlier: dict[int, list[int]] = collections.defaultdict(list)
        for began, key, least, returned in sorted(self.reads, key=lambda read: read[0]):
            while later and self.first_seen[later[-1]] < began:
                writer, seq = later.pop()
                bisect.insort(earlier[writer], seq)
            expected = earlier[key][bisect.bisect_left(earlier[key], least):]
            missing.update((key, seq) for seq in expected if seq not in returned)
        return missing

    def judge(self, present: set[Row]) -> dict[str, Any]:
        """`present` must have been read after the history."""
        lost = self.lost(present)
        drivers = {}
        for driver in sorted({driver for driver, _ in self.calls}):
            clean, read = self.rows[driver, "clean"], self.rows[driver, "read"]
            added = clean | self.rows[driver, "warned"]
            sizes = map(len, (added, added & lost, clean & lost, read, read & lost))
            drivers[driver] = dict(zip(COUNTS, (*sizes, self.calls[driver, "timeouts"], self.calls[driver, "retries"])))
        return {"seen": len(self.first_seen), "lost": len(lost), "drivers": drivers,
                "first_lost": [{"client": client, "seq": seq} for client, seq in sorted(lost)[:10]]}


def merge(calls: Iterable[Call], present: set[Row], began: int, ended: int) -> list[Event]:
    """All events in order of time, with a final read of each set that returns `present`."""
    events = [event for call in calls for event in call if event]
    for key in sorted({event["value"][0] for event in events}):
        read = {"process": key, "f": "read", "least": 0, "driver": "verify"}
        events += [{"type": "invoke", "time": began, **read, "value": [key, None]},
                   {"type": "ok", "time": ended, **read, "value": [key, sorted(seq for writer, seq in present if writer == key)]}]
    return sorted(events, key=lambda event: int(event["time"]))
