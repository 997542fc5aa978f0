# SPDX-License-Identifier: GPL-2.0-or-later
"""Which of several servers takes writes? One open session each is asked, which costs a server next to nothing. A client
that reconnected each time would have every node start a process for each try, and take the time of its machine from the
failover that it waits for."""

import threading
import time
import typing

ASK_S = 0.02
# A server that is gone, or takes no connection yet, is tried again after that.
AGAIN_S = 0.1


class Scouts:
    """Asks only while somebody waits in find()."""

    def __init__(self, connect: typing.Callable[[str], typing.Any], hosts: typing.Sequence[str], slower: int) -> None:
        self.connect, self.slower = connect, slower
        self.wanted = threading.Event()
        self.changed = threading.Condition()
        self.writable: typing.List[str] = []
        for host in hosts:
            threading.Thread(target=self.watch, args=(host,), daemon=True).start()

    def find(self, seconds: float) -> typing.Optional[str]:
        """Returns the first server that accepts writes, or None after that time."""
        with self.changed:
            del self.writable[:]
            self.wanted.set()
            self.changed.wait_for(lambda: self.writable, seconds)
            self.wanted.clear()
            return self.writable[0] if self.writable else None

    def watch(self, host: str) -> None:
        session = None
        while True:
            try:
                if session is None:
                    session = self.connect(host)
                    session.autocommit = True
                self.wanted.wait()
                if self.takes_writes(session):
                    self.tell(host)
                time.sleep(ASK_S * self.slower)
            except Exception:  # after any error of the driver, the server is queried again
                session = None
                time.sleep(AGAIN_S * self.slower)

    @staticmethod
    def takes_writes(session: typing.Any) -> bool:
        with session.cursor() as cursor:
            cursor.execute("SELECT NOT pg_is_in_recovery()")
            return bool(cursor.fetchone()[0])

    def tell(self, host: str) -> None:
        with self.changed:
            if self.wanted.is_set():
                self.writable.append(host)
                self.changed.notify_all()
