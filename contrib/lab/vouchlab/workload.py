# SPDX-License-Identifier: GPL-2.0-or-later
"""Clients that insert one row per commit and write down each commit the server acknowledged.

What a client writes, one line each, in records/acks-CLIENT (times are CLOCK_MONOTONIC seconds, the same
clock for every process of the machine):

  C time address timeline server-start          connected to the server that began at server-start
  A client seq begin end address timeline       acknowledged: COMMIT returned, and only then was this written
  D client seq begin end reason                 in doubt: may or may not be there; proves nothing

A sequence number is used once, whatever became of it. records/history-CLIENT.jsonl has every call (history.py).
"""

import json
import mmap
import os
import re
import signal
import struct
import time
import typing

from . import background, history
from .scouts import Scouts
from .system import LabError, UsageError, die_with_parent, enter_netns

# Without a timeout of its own a client would wait for a dead machine as long as TCP does.
CONNECTION = {
    "dbname": "postgres", "user": "lab", "application_name": "vouch-lab-workload",
    "target_session_attrs": "read-write", "connect_timeout": 2, "tcp_user_timeout": 2000,
    "keepalives_idle": 1, "keepalives_interval": 1, "keepalives_count": 2,
}
SCOUT = {**CONNECTION, "target_session_attrs": "any"}
SERVER_QUERY = ("SELECT host(inet_server_addr()), substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8),"
                " extract(epoch FROM pg_postmaster_start_time())")

# One client has the servers asked which of them takes writes (scouts.py), and the others follow when it has found one.
# Of clients that are pinned to a node there is one such for each node.
# A client that tries for itself costs a server a process, and so does it only when that question has been asked for long.
LONGEST_S = 5.0
# How often a waiting client looks whether another one has found a primary.
LOOK_S = 0.02


def records(lab):
    return lab.path("records")


def files(lab):
    """The clients' records of all runs since the lab is up."""
    try:
        names = os.listdir(records(lab))
    except FileNotFoundError:
        return []
    return [os.path.join(records(lab), name) for name in sorted(names) if re.fullmatch(r"acks-\d+", name)]


def client_number(path):
    return int(os.path.basename(path)[5:])


def history_file(lab: typing.Any, client: int) -> str:
    return os.path.join(records(lab), f"history-{client}.jsonl")


def calls(lab: typing.Any) -> typing.Iterator[history.Call]:
    """The history of all runs. A client whose history is missing is an error."""
    return history.load([history_file(lab, client_number(path)) for path in files(lab)],
                        is_growing=background.running(lab, "workload") is not None)


def latest_files(lab):
    """Those of the latest run: a pause between two runs is not a gap in service."""
    try:
        with open(os.path.join(records(lab), "latest-run")) as f:
            first = int(f.read())
    except FileNotFoundError:
        return []
    return [f for f in files(lab) if client_number(f) >= first]


# --- one client, a process of its own ---


class Found:
    """When a client found a primary last, and which host; all clients that may go there share it."""

    def __init__(self) -> None:
        self.memory = mmap.mmap(-1, 16)

    def tell(self, host: int) -> None:
        self.memory[:] = struct.pack("dq", time.monotonic(), host)

    def host(self) -> int:
        return typing.cast(int, struct.unpack("dq", self.memory[:])[1])

    def await_since(self, begin: float, seconds: float) -> None:
        """Until another client found one after that time, for so long at most."""
        end = time.monotonic() + seconds
        time.sleep(LOOK_S)
        while time.monotonic() < end and struct.unpack("dq", self.memory[:])[0] < begin:
            time.sleep(LOOK_S)


class Client:
    def __init__(self, driver, lab, number, rate, pinned, leads, found):
        import psycopg2
        self.pg = psycopg2
        self.found = found
        self.leads = leads
        self.scouts = None
        addresses = [lab.address(n) for n in lab.nodes]
        self.hosts = [addresses[number % len(addresses)]] if pinned else addresses
        self.lab, self.number = lab, number
        self.pause = 1 / rate if rate else 0
        self.seq = 0
        self.connection = None
        self.history = history.Recorder(history_file(lab, number), number, driver)
        # Unbuffered: what was acknowledged is on record even if this process is killed the next moment.
        self.log = open(os.path.join(records(lab), f"acks-{number}"), "ab", buffering=0)

    def write(self, *words):
        self.log.write((" ".join(str(w) for w in words) + "\n").encode())

    def open_session(self, host: str) -> typing.Sequence[typing.Any]:
        """Returns the row of SERVER_QUERY."""
        self.connection = self.pg.connect(host=host, **CONNECTION)
        self.connection.autocommit = True
        with self.connection.cursor() as cursor:
            cursor.execute(SERVER_QUERY)
            return cursor.fetchone()

    def connect(self, host):
        self.address, timeline, start = self.open_session(host)
        self.timeline = int(timeline, 16)
        self.write("C", now(), self.address, self.timeline, start)

    def has_timed_out(self, begin: str) -> bool:
        """Only the clients of impatient.py have a query timeout."""
        return False

    def send_insert(self, retry: bool) -> str:
        """Returns the server's warning, if there is one."""
        with self.connection.cursor() as cursor:
            # In autocommit mode this is one transaction; it returns when its COMMIT does.
            cursor.execute("INSERT INTO acked (client, seq) VALUES (%s, %s)", (self.number, self.seq))
        notices = "".join(self.connection.notices)
        del self.connection.notices[:]
        return notices and first_line(notices)

    def insert(self, retry=False):
        """Returns whether the commit was acknowledged."""
        self.history.invoke("add", [self.number, self.seq], server=self.address, **({"retry": True} if retry else {}))
        begin = now()
        try:
            warning = self.send_insert(retry)
        except self.pg.Error as error:
            self.write("D", self.number, self.seq, begin, now(), first_line(error))
            self.history.record("info", error=first_line(error), timeout=self.has_timed_out(begin))
            raise
        self.history.record("ok", warning=warning, timeout=self.has_timed_out(begin))
        # A cancelled synchronous wait succeeds with a warning, and a retry that finds the row waits for no standby.
        # The client sees a success in both cases, although the row may be on this server alone.
        if warning or retry:
            self.write("D", self.number, self.seq, begin, now(), warning or "retry")
            return False
        self.write("A", self.number, self.seq, begin, now(), self.address, self.timeline)
        return True

    def step(self) -> None:
        self.seq += 1
        self.insert()

    def find(self, begin):
        """Returns when there may be a primary. What another client found since `begin` does."""
        if not self.leads:
            self.found.await_since(begin, LONGEST_S)
            return
        host = self.scouts.find(LONGEST_S)
        if host is not None:
            self.found.tell(self.hosts.index(host))

    def run(self):
        enter_netns(self.lab.switch)
        if self.leads:
            self.scouts = Scouts(lambda host: self.pg.connect(host=host, **SCOUT), self.hosts,
                                 10 if self.lab.options["frugal"] else 1)
        self.find(0)
        while True:
            begin = time.monotonic()
            try:
                if self.connection is None:
                    self.connect(self.hosts[self.found.host() % len(self.hosts)])
                self.step()
                if self.pause:
                    time.sleep(self.pause)
            except self.pg.Error:
                if self.connection is not None:
                    try:
                        self.connection.close()
                    except self.pg.Error:
                        pass
                self.connection = None
                self.find(begin)


def now():
    return f"{time.monotonic():.6f}"


def first_line(text):
    return (str(text).strip().splitlines() or ["?"])[0].strip()


def main(lab, words):
    """Body of the background process: one child per client."""
    count, rate, first, pinned = int(words[0]), float(words[1]), int(words[2]), words[3] == "pinned"
    timeout_s, jdbc = int(words[4]), words[5] == "jdbc"
    from . import impatient, sessions
    if jdbc:
        sessions.start_jvm(lab)
    children = []
    found = [Found() for _ in lab.nodes] if pinned else [Found()]
    for number in range(first, first + count * (2 if timeout_s else 1)):
        pid = os.fork()
        if pid == 0:
            die_with_parent()
            # Ends at once and between two writes at most: a record is a single write.
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            arguments = (lab, number, rate, pinned, number < first + len(found), found[number % len(found)])
            client = (impatient.create(number - first, range(first, first + count), timeout_s, jdbc, *arguments) if timeout_s
                      else Client("psycopg2", *arguments))
            client.run()
        children.append(pid)

    def stop(*_):
        for pid in children:
            os.kill(pid, signal.SIGTERM)
        for pid in children:
            os.waitpid(pid, 0)
        for path in latest_files(lab):
            history.remove_partial_line(history_file(lab, client_number(path)))
        os._exit(0)

    signal.signal(signal.SIGTERM, stop)
    while True:
        signal.pause()


# --- commands ---


def start(lab, args):
    if background.running(lab, "workload"):
        raise LabError(f"the workload runs already; type: {lab.command('workload status')}")
    if args.clients < 1 or args.rate < 0:
        raise LabError("--clients wants at least 1, --rate at least 0")
    if args.pinned and args.clients < len(lab.nodes):
        raise LabError(f"--pinned wants a client for each of the {len(lab.nodes)} nodes")
    if args.query_timeout is not None and (args.query_timeout < 1 or args.pinned):
        raise UsageError("--query-timeout must be at least 1, and cannot be used with --pinned")
    if args.jdbc:
        if not args.query_timeout or args.clients < 4:
            raise UsageError("--jdbc needs --query-timeout and at least 4 clients")
        from . import sessions
        sessions.check_jdbc()
    os.makedirs(records(lab), exist_ok=True)
    # Every run has its own client numbers, so no row of an earlier run is ever taken for one of this.
    first = 1 + max([client_number(f) for f in files(lab)] or [0])
    with open(os.path.join(records(lab), "latest-run"), "w") as out:
        out.write(f"{first}\n")
    background.start_witness(lab)
    background.start(lab, "workload", ["_workload", str(args.clients), str(args.rate), str(first),
                                      "pinned" if args.pinned else "free", str(args.query_timeout or 0),
                                      "jdbc" if args.jdbc else "psycopg2"])
    print(f"{args.clients} clients insert and record what is acknowledged")
    return 0


def stop(lab, args):
    if not background.stop(lab, "workload"):
        print("no workload is running")
        return 0
    print("stopped: " + summary(figures(lab)))
    return 0


def figures(lab):
    acks = doubts = 0
    times = []
    for path in latest_files(lab):
        with open(path) as f:
            for line in f:
                if line[0] == "A" and line.endswith("\n"):
                    acks += 1
                    times.append(float(line.split(" ", 5)[4]))
                elif line[0] == "D":
                    doubts += 1
    times.sort()
    gap, gap_at = max(((b - a, a) for a, b in zip(times, times[1:])), default=(0.0, None))
    span = times[-1] - times[0] if times else 0
    last = time.monotonic() - times[-1] if times else None
    recent = sum(1 for t in reversed(times[-100000:]) if t > time.monotonic() - 2) / 2
    return {"acknowledged": acks, "in_doubt": doubts, "acks_per_s": round(acks / span, 1) if span else 0,
            "acks_per_s_last_2s": recent, "longest_gap_s": round(gap, 3),
            "last_ack_s_ago": None if last is None else round(last, 3)}


def summary(f):
    if not f["acknowledged"]:
        return f"no commit was acknowledged yet, {f['in_doubt']} in doubt"
    return (f"{f['acknowledged']} acknowledged, {f['in_doubt']} in doubt, {f['acks_per_s']:.0f}/s, "
            f"longest gap between two {f['longest_gap_s']:.2f} s")


def status(lab, args):
    f = figures(lab)
    f["running"] = background.running(lab, "workload") is not None
    if args.json:
        print(json.dumps(f))
        return 0
    print(("running: " if f["running"] else "not running: ") + summary(f))
    if f["running"] and f["last_ack_s_ago"] is not None:
        print(f"now {f['acks_per_s_last_2s']:.0f}/s, last one {f['last_ack_s_ago']:.1f} s ago")
    return 0
