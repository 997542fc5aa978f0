#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-O2: many people run vouch status and vouch doctor at once. The standbys and a failover keep their connections."""
import contextlib
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import NODES  # noqa: E402
from labtest import PATIENCE_S, Lab, Report, lab, main  # noqa: E402
from shared_cluster import await_standbys  # noqa: E402

COMMANDS = ("doctor", "status", "status", "status")


def inspect(it: Lab, node: str, command: str) -> str:
    done = it.on(node, "vouch", command, check=False, timeout=PATIENCE_S)
    return str(done.stdout + done.stderr)


@contextlib.contextmanager
def inspected(it: Lab, nodes: list[str]) -> Iterator[None]:
    """Repeats every command on each of the nodes while the body runs."""
    is_over = threading.Event()

    def repeat(node: str, command: str) -> None:
        while not is_over.is_set():
            inspect(it, node, command)

    with ThreadPoolExecutor(len(nodes) * len(COMMANDS)) as pool:
        loops = [pool.submit(repeat, node, command) for node in nodes for command in COMMANDS]
        try:
            yield
        finally:
            is_over.set()
    for loop in loops:
        loop.result()


def refusals(it: Lab) -> int:
    return sum(it.log_since_start(node, 100000).count("exceeds max_wal_senders") for node in NODES)


def senders_set(it: Lab, count: int) -> str:
    """Returns the primary."""
    for node in NODES:
        it.sql(node, "alter system set max_wal_senders = %d" % count)
    for _ in range(2):  # a standby keeps the higher value until the primary has the lower one
        if {it.sql(node, "show max_wal_senders") for node in NODES} != {str(count)}:
            it.on(await_standbys(it), "vouch", "--yes", "restart", timeout=PATIENCE_S)
    return await_standbys(it)


def all_at_once(it: Lab, report: Report, primary: str) -> None:
    calls = [(node, command) for node in NODES for command in COMMANDS * 2]
    with ThreadPoolExecutor(len(calls)) as pool:
        wrong = [text for text in pool.map(lambda call: inspect(it, *call), calls) if not text.startswith(primary + " is the primary")]
    report.check("each of %d simultaneous commands names the primary" % len(calls), not wrong, wrong[:1])


def failover(it: Lab, report: Report, primary: str) -> None:
    standbys = [node for node in NODES if node != primary]
    with inspected(it, standbys):
        it.run("power", "off", primary)
        report.check("a standby takes over, and the other one follows it",
                     it.becomes(lambda: it.promoted() in standbys and it.streaming(it.promoted()) == 1))
    vetoes = [one for node in standbys for one in it.decisions(node) if one["outcome"] == "denied"]
    report.check("no promotion was vetoed", not vetoes, vetoes)


def crowd(report: Report) -> None:
    with lab("crowd", "--frugal", "--server-module", "on") as it:
        part, primary = report.about("PostgreSQL's default of 10 WAL senders"), senders_set(it, 10)
        all_at_once(it, part, primary)
        part.check("no server has refused a connection", refusals(it) == 0, refusals(it))
        part, primary = report.about("the minimum of 4 WAL senders"), senders_set(it, 4)
        part.check("the servers have that limit", {it.sql(node, "show max_wal_senders") for node in NODES} == {"4"})
        all_at_once(it, part, primary)
        failover(it, part, primary)


if __name__ == "__main__":
    sys.exit(main({"crowd": crowd}))
