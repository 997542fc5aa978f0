# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Database sessions with a query timeout, through psycopg2 or JDBC. The errors of both drivers are raised as psycopg2.Error."""

import contextlib
import os
import shutil
import socket
import subprocess
import threading
from typing import Any, NamedTuple

import psycopg2

from .system import LabError, die_with_parent, in_netns

JAR = "/usr/share/java/postgresql.jar"


class Timeouts(NamedTuple):
    cancel_s: int
    disconnect_s: float


class Reply(NamedTuple):
    warning: str
    values: list[str]


class Psycopg2:
    """psycopg2 has no query timeout of its own, so applications call cancel() from a timer."""

    def __init__(self, host: str, settings: dict[str, Any], timeouts: Timeouts) -> None:
        self.connection = psycopg2.connect(host=host, **settings)
        self.connection.autocommit = True
        self.socket = socket.socket(fileno=os.dup(self.connection.fileno()))
        self.timeouts = timeouts

    def interrupt(self, returned: threading.Event) -> None:
        if returned.wait(self.timeouts.cancel_s):
            return
        # If the server is gone, the statement reports that itself.
        with contextlib.suppress(psycopg2.Error):
            self.connection.cancel()
        if not returned.wait(self.timeouts.disconnect_s - self.timeouts.cancel_s):
            with contextlib.suppress(OSError):
                self.socket.shutdown(socket.SHUT_RDWR)

    def execute(self, sql: str) -> Reply:
        del self.connection.notices[:]
        returned = threading.Event()
        timer = threading.Thread(target=self.interrupt, args=(returned,))
        timer.start()
        try:
            cursor = self.connection.cursor()
            cursor.execute(sql)
        finally:
            returned.set()
            timer.join()
        rows = cursor.fetchall() if cursor.description else []
        return Reply("".join(self.connection.notices).partition("\n")[0], [str(value) for row in rows for value in row])

    def close(self) -> None:
        self.connection.close()
        self.socket.close()


class Jdbc:
    """A session inside the lab's JVM. JdbcSessions.java describes the protocol."""

    def __init__(self, lab: Any, host: str, settings: dict[str, Any], timeouts: Timeouts) -> None:
        with socket.socket(socket.AF_UNIX) as channel:
            channel.connect(socket_path(lab))
            self.stream = channel.makefile("rw", encoding="utf-8")
        url = ("jdbc:postgresql://{host}/{dbname}?user={user}&ApplicationName={application_name}&targetServerType=primary"
               "&hostRecheckSeconds=0&connectTimeout={connect_timeout}&socketTimeout={connect_timeout}&cancelSignalTimeout=1"
               ).format(host=f"[{host}]" if ":" in host else host, **settings)
        self.execute(f"{url} {timeouts.cancel_s} {round(timeouts.disconnect_s * 1000)}")

    def execute(self, sql: str) -> Reply:
        print(sql, file=self.stream, flush=True)
        line = self.stream.readline()
        if not line.endswith("\n"):
            raise LabError("the JVM of the JDBC clients has ended the session without a reply")
        outcome, message, *values = line[:-1].split("\t")
        if outcome != "ok":
            raise psycopg2.OperationalError(message)
        return Reply(message, values)

    def close(self) -> None:
        self.stream.close()


def socket_path(lab: Any) -> str:
    return str(lab.path("jdbc.socket"))


def check_jdbc() -> None:
    if not os.path.exists(JAR) or not shutil.which("javac"):
        raise LabError("--jdbc needs more packages; run: contrib/packages-install contrib/lab/packages-clients")


def start_jvm(lab: Any) -> None:
    """The JVM ends with the calling process."""
    path = socket_path(lab)
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
    command = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", JAR,
               os.path.join(os.path.dirname(__file__), "JdbcSessions.java"), path]
    jvm = subprocess.Popen(in_netns(lab.switch, command), stdout=subprocess.PIPE, preexec_fn=die_with_parent)
    # The socket's file exists before the socket accepts connections, so only the JVM can report that it is ready.
    if not jvm.stdout or b"listening\n" not in jvm.stdout:
        raise LabError("the JVM of the JDBC clients did not start")
