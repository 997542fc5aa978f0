# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The clients of `workload start --query-timeout`: writers that cancel a slow commit, and a reader for each writer."""

import time
from typing import Any, Union

import psycopg2

from . import sessions
from .workload import CONNECTION, SERVER_QUERY, Client, first_line, now

# Each read covers some rows that were read before, so that the history shows when a row disappears.
REREAD_ROWS = 5


class ImpatientClient(Client):
    # How long the client waits for a reply after it has sent the cancel request.
    GRACE_S = 6.0
    connection: Union[sessions.Jdbc, sessions.Psycopg2]

    def __init__(self, timeout_s: int, driver: str, *arguments: Any) -> None:
        super().__init__(driver, *arguments)
        self.timeouts = sessions.Timeouts(timeout_s, timeout_s + self.GRACE_S)

    def open_session(self, host: str) -> list[str]:
        if self.history.driver == "jdbc":
            self.connection = sessions.Jdbc(self.lab, host, CONNECTION, self.timeouts)
        else:
            self.connection = sessions.Psycopg2(host, CONNECTION, self.timeouts)
        return list(self.connection.execute(SERVER_QUERY).values)

    def has_timed_out(self, begin: str) -> bool:
        return time.monotonic() - float(begin) >= self.timeouts.cancel_s


class Writer(ImpatientClient):
    """Believes every call that returns without an error."""

    def send_insert(self, retry: bool) -> str:
        sql = f"INSERT INTO acked (client, seq) VALUES ({self.number}, {self.seq})" + (" ON CONFLICT DO NOTHING" if retry else "")
        return str(self.connection.execute(sql).warning)


class RetryingWriter(Writer):
    """Repeats the insert in a new session after an error or a warning."""

    GRACE_S = 0.5

    def step(self) -> None:
        self.seq += 1
        try:
            if self.insert():
                return
        except psycopg2.Error:
            pass  # The history has the error.
        self.connection.close()
        # A retry on the next primary would insert a lost row again, and hide the loss.
        self.connect(self.address)
        self.insert(retry=True)


class Reader(ImpatientClient):
    """Reads the newest rows of one writer on the primary."""

    GRACE_S = 0.5

    def __init__(self, writer: int, *arguments: Any) -> None:
        super().__init__(*arguments)
        self.writer, self.least = writer, 0

    def step(self) -> None:
        begin = now()
        self.history.invoke("read", [self.writer, None], least=self.least, server=self.address)
        try:
            reply = self.connection.execute(f"SELECT seq FROM acked WHERE client = {self.writer} AND seq >= {self.least}")
        except psycopg2.Error as error:
            self.history.record("fail", error=first_line(error), timeout=self.has_timed_out(begin))
            raise
        found = sorted(map(int, reply.values))
        self.history.record("ok", value=[self.writer, found], timeout=self.has_timed_out(begin))
        self.least = min(found[-REREAD_ROWS:], default=self.least)


def create(index: int, writers: range, timeout_s: int, jdbc: bool, *arguments: Any) -> Client:
    """The writers come first, then their readers. Any four consecutive writers cover both kinds with both drivers."""
    position = index % len(writers)
    driver = "jdbc" if jdbc and position % 4 >= 2 else "psycopg2"
    if index >= len(writers):
        return Reader(writers[position], timeout_s, driver, *arguments)
    return (Writer if position % 2 else RetryingWriter)(timeout_s, driver, *arguments)
