# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Applications outside the nodes. Each program in drivers/ gets a connection string and vouch's notes as its arguments. It reads a
statement from each line, connects if necessary, and prints "ok" with the first column, or "error"."""
import contextlib
import os
import signal
import subprocess
import tempfile
import threading
import time

from labtest import HERE, PATIENCE_S, TOP, Failed, Lab

SOURCES, BUILT = HERE + "/drivers/", TOP + "/build/drivers/"
# Debian's asyncpg cannot choose among hosts, and its node-postgres cannot verify the certificate of an IP address.
ASYNCPG, NODE_POSTGRES = "asyncpg=0.31.0", "pg@8.23.1"
PYTHON = ["/usr/bin/python3", SOURCES + "client.py"]
COMMANDS = {
    "psycopg2": [*PYTHON, "psycopg2"],
    "psycopg": [*PYTHON, "psycopg"],
    "old asyncpg": [*PYTHON, "asyncpg"],
    "asyncpg": [BUILT + "asyncpg/bin/python", SOURCES + "client.py", "asyncpg"],
    "jdbc": ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", "/usr/share/java/postgresql.jar:" + BUILT, "Client"],
    "pgx": [BUILT + "pgx"],
    "node-postgres": ["env", "NODE_PATH=%snode_modules" % BUILT, "node", SOURCES + "client.js"],
}


def install(*lists: str) -> None:
    subprocess.run([TOP + "/contrib/packages-install", *(os.path.join(TOP, "contrib/lab", name) for name in ("packages-clients", *lists))],
                   check=True)
    subprocess.run(["javac", "-d", BUILT, SOURCES + "Client.java"], check=True)


def install_drivers() -> None:
    install("packages-drivers")
    subprocess.run(["env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "GOCACHE=%sgo" % BUILT, "go", "build", "-o", BUILT + "pgx",
                    SOURCES + "client.go"], check=True)
    if not os.path.exists(BUILT + "node_modules/pg"):
        subprocess.run(["npm", "install", "--prefix", BUILT, "--silent", "--no-audit", "--ignore-scripts", NODE_POSTGRES], check=True)
    if not os.path.exists(COMMANDS["asyncpg"][0]):
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", BUILT + "asyncpg", "--override-channels",
                        "--channel", "conda-forge", "python=3.11", ASYNCPG], check=True)


def outside(it: Lab, *command: str) -> list[str]:
    return ["ip", "netns", "exec", "vlab-%s-sw" % it.name, *command]


class Program:
    """Runs on the lab's switch until the stack ends, and keeps each line of output with its time."""

    def __init__(self, stack: contextlib.ExitStack, it: Lab, *command: str) -> None:
        self.lines: list[tuple[float, str]] = []
        self.process = subprocess.Popen(outside(it, *command), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                        encoding="utf-8", errors="replace")
        stack.callback(self.process.wait)
        stack.callback(self.process.kill)
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        for line in self.process.stdout or ():
            self.record(line.strip())

    def record(self, line: str) -> None:
        self.lines.append((time.monotonic(), line))

    def first(self, beginning: str, since: float = 0) -> float:
        """When it first printed such a line, or 0."""
        return next((at for at, line in self.lines if at > since and line.startswith(beginning)), 0)


class Client(Program):
    """`reply` is empty while a statement runs."""

    def __init__(self, stack: contextlib.ExitStack, it: Lab, driver: str, string: str, notes: str = "") -> None:
        self.reply = ""
        self.is_idle = threading.Event()
        self.is_idle.set()
        super().__init__(stack, it, *COMMANDS[driver], string, notes)

    def record(self, line: str) -> None:
        super().record(line)
        if line.startswith(("ok", "error")):
            self.reply = line
            self.is_idle.set()

    def wait(self) -> str:
        if not self.is_idle.wait(PATIENCE_S):
            raise Failed("no reply from %r: %s" % (self.process.args, self.lines[-3:]))
        return self.reply

    def send(self, statement: str) -> None:
        self.wait()
        self.reply = ""
        self.is_idle.clear()
        print(statement, file=self.process.stdin, flush=True)

    def ask(self, statement: str) -> str:
        self.send(statement)
        return self.wait()

    def repeat(self, statement: str) -> None:
        with contextlib.suppress(BrokenPipeError, Failed):  # the stack has ended the program
            while True:
                time.sleep(0.01 if self.ask(statement).startswith("ok") else 0.05)


def client(stack: contextlib.ExitStack, it: Lab, string: str, statement: str, driver: str = "psycopg2") -> Program:
    """Repeats one statement."""
    one = Client(stack, it, "jdbc" if string.startswith("jdbc:") else driver, string)
    threading.Thread(target=one.repeat, args=(statement,), daemon=True).start()
    return one


def health_start(it: Lab, nodes: tuple[str, ...]) -> None:
    for node in nodes:
        it.on(node, "sh", "-c", "cd /; setsid runuser -u postgres -- systemd-socket-activate --listen=8008 "
              "vouch --timeout=4 health --http >/dev/null 2>&1 &")


class HAProxy(Program):
    """Runs and reloads as Debian's service does. The workers exit with their master."""

    def __init__(self, stack: contextlib.ExitStack, it: Lab, text: str) -> None:
        self.text, self.loaded = text, threading.Semaphore(0)
        file = stack.enter_context(tempfile.NamedTemporaryFile("w"))
        print(text, file=file, flush=True)
        super().__init__(stack, it, "haproxy", "-W", "-db", "-n", "100", "-f", file.name)
        self.wait()

    def record(self, line: str) -> None:
        super().record(line)
        if "Loading success" in line:
            self.loaded.release()

    def wait(self) -> None:
        if not self.loaded.acquire(timeout=PATIENCE_S):
            raise Failed("HAProxy has not loaded its configuration: %s" % self.lines[-5:])

    def reload(self) -> None:
        self.process.send_signal(signal.SIGUSR2)
        self.wait()
