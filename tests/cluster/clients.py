# SPDX-License-Identifier: GPL-2.0-or-later
"""Applications outside the nodes. Each has only a connection string, repeats one statement, and reconnects after an error."""
import contextlib
import os
import subprocess
import threading
import time

from labtest import HERE, TOP, Lab

PYTHON = """
import sys, time
driver = __import__(sys.argv[1])
while True:
    try:
        connection = driver.connect(sys.argv[2])
        connection.autocommit = True
        cursor = connection.cursor()
        while True:
            cursor.execute(sys.argv[3])
            print("ok", cursor.fetchone()[0], flush=True)
            time.sleep(0.01)
    except driver.Error as error:
        print("error", repr(error), flush=True)
        time.sleep(0.05)
"""
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "/usr/share/java/postgresql.jar", HERE + "/Client.java"]


def install(*lists: str) -> None:
    subprocess.run([TOP + "/contrib/packages-install", *(os.path.join(TOP, "contrib/lab", name) for name in ("packages-clients", *lists))],
                   check=True)


def outside(it: Lab, *command: str) -> list[str]:
    return ["ip", "netns", "exec", "vlab-%s-sw" % it.name, *command]


class Program:
    """Runs on the lab's switch until the stack ends, and keeps each line of output with its time."""

    def __init__(self, stack: contextlib.ExitStack, it: Lab, *command: str) -> None:
        self.lines: list[tuple[float, str]] = []
        self.process = subprocess.Popen(outside(it, *command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
        stack.callback(self.process.wait)
        stack.callback(self.process.kill)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        for line in self.process.stdout or ():
            self.lines.append((time.monotonic(), line.strip()))

    def first(self, beginning: str, since: float = 0) -> float:
        """When it first printed such a line, or 0."""
        return next((at for at, line in self.lines if at > since and line.startswith(beginning)), 0)


def client(stack: contextlib.ExitStack, it: Lab, string: str, statement: str, driver: str = "psycopg2") -> Program:
    return Program(stack, it, *(JAVA if string.startswith("jdbc:") else ["/usr/bin/python3", "-c", PYTHON, driver]), string, statement)
