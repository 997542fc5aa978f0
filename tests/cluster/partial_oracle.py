# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Compares the clients' acknowledged commits with each primary as soon as it appears, because a primary may not last."""
import contextlib
import os
import subprocess
import threading
import time
from typing import Any, Iterator

from labtest import Failed
from vouchlab import machine, verify
from vouchlab.lab import Lab

ROWS = "select extract(epoch from pg_postmaster_start_time()), (select string_agg(client || ' ' || seq, '|') from acked)"


class Oracle:
    def __init__(self, it: Any) -> None:
        self.it, self.lab = it, Lab(it.name)
        self.compared: set[tuple[str, str]] = set()  # each primary's node and start time
        self.lost: dict[tuple[int, ...], str] = {}   # each missing commit, and the primary that lacked it

    def primaries(self) -> dict[str, str]:
        """Returns the start time of each writable server. Reading the witness's latest record costs the nodes nothing."""
        found = {}
        for node in self.lab.nodes:
            with open(self.lab.path("records", "witness-" + node), "rb") as file:
                file.seek(max(0, file.seek(0, os.SEEK_END) - 200))
                answer, start = file.read().decode().split("\n")[-2].split()[3:]
            if answer == "yes" and machine.has_power(self.lab, node):
                found[node] = start
        return found

    def acknowledged(self) -> int:
        return len(verify.acknowledged(self.lab))

    def missing(self, node: str, condition: str) -> tuple[str, set[tuple[int, ...]]]:
        """Returns the server's start time, or an empty text without an answer, and the acknowledged commits that it did not show."""
        acknowledged = verify.acknowledged(self.lab)
        try:
            start, *rows = self.it.sql(node, ROWS + " where " + condition).split("|")
        except (Failed, subprocess.TimeoutExpired):
            return "", acknowledged
        return start, acknowledged - {tuple(map(int, row.split())) for row in rows}

    def compare(self, node: str) -> bool:
        """Returns false if the node did not answer as a primary."""
        start, missing = self.missing(node, "not pg_is_in_recovery()")
        if start:
            self.lost.update(dict.fromkeys(missing, node))
            self.compared.add((node, start))
        return bool(start)

    @contextlib.contextmanager
    def watching(self) -> Iterator[None]:
        def watch() -> None:
            while not ended.wait(0.1):
                for node, _ in self.primaries().items() - self.compared:
                    self.compare(node)

        ended, thread = threading.Event(), threading.Thread(target=watch)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()

    def violations(self) -> list[str]:
        found = ["two writable nodes: %s and %s" % (a.describe(), b.describe()) for a, b in verify.overlaps(self.lab)]
        if self.lost:
            found.append("%d acknowledged commits are missing on %s" % (len(self.lost), " ".join(set(self.lost.values()))))
        return found

    def gaps(self, since: float) -> list[str]:
        """Makes the final comparison, and returns what could not be verified. A restarted primary answers for its former server."""
        now = time.monotonic()
        has_primary = any([self.compare(node) for node in self.lab.nodes])
        servers = sorted((one for one in verify.lives(self.lab) if one.since < now), key=lambda one: float(one.since))
        if not has_primary and self.missing(servers[-1].node, "true")[1]:
            return ["there is no primary, and the last primary's node does not show every commit"]
        return ["the primary %s was not compared" % one.describe() for one, successor in zip(servers, servers[1:])
                if one.since > since and (one.node, one.start) not in self.compared and successor.node != one.node]
