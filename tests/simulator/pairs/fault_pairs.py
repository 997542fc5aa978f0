#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs every pair of faults on three nodes with k=1, and repairs nothing.

It lists each pair after which a majority is running, one of its servers has every commit, and no primary returns. It fails if
the veto of such a pair has no two histories."""
import argparse
import collections
import itertools
import sys
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import histories  # noqa: E402
from simulation import Run, simulate, vetoes  # noqa: E402

# Each fault lasts, unless it has `for`. Variants with the same effect, and an administrator's mistakes, are left out.
FAULTS = ("power-off %s", "power-off %s for=20000", "blackout %s value=1 for=5000", "pause %s", "isolate %s", "isolate %s value=1",
          "isolate %s value=2", "disk-full %s", "disk-error %s", "reinstall %s", "rollback %s", "server-crash %s", "server-hang %s",
          "server-rejects-members %s", "wal-blocked %s", "wal-flush-error %s", "stream-lag %s", "data-unmounted %s",
          "promotion-crash %s", "notifications-lost %s", "fencing-fails %s", "fencing-history-clean %s", "corosync-kill %s",
          "pacemaker-stop %s", "node-standby %s")
BATCH = 100


def schedules() -> list[list[str]]:
    """The second fault follows at once, after the recovery from the first fault, or within the resulting promotion."""
    timings = [*itertools.product(("n1", "n2"), ("after 100", "after 90000"), ("n1", "n2", "n3")),
               ("n1", "at promote epoch_write 1", "here")]
    return [["after 0 " + first % one, "%s %s" % (moment, second % other)]
            for one, moment, other in timings for first, second in itertools.product(FAULTS, repeat=2)]


def result_of(run: Run) -> str:
    """Two histories explain an outage only if they explain the veto of each server that has every commit."""
    if run.failure or run.end["result"] != "no primary":
        return "FAILED: " + run.failure if run.failure else str(run.end["result"])
    if run.checks and all(map(histories.find, run.checks)):
        return "no primary, with the two histories " + histories.find(run.checks[0])
    unexplained = min((vetoes(check) for check in run.checks if not histories.find(check)), key=len, default=["no evidence"])
    return "FAILED: no two histories for " + (", ".join(unexplained) or "a permit after " + run.last_verdict)


def main() -> int:
    """Prints each outage, and then the number of schedules with each result."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--every", type=int, default=1, choices=range(1, 1000), metavar="N", help="run only every Nth pair")
    parser.add_argument("--jobs", type=int, default=2, choices=range(1, 257), metavar="N")
    parser.add_argument("--set", action="append", default=[], metavar="NAME=VALUE", help="a parameter of the resource")
    options = parser.parse_args()
    pairs = schedules()[::options.every]
    scripts = [[*("set " + text for text in ("k=1", *options.set)), *pair, "after 0 print-outage n1"] for pair in pairs]
    counts: collections.Counter[str] = collections.Counter()
    with ThreadPoolExecutor(options.jobs) as pool:
        batches = pool.map(lambda batch: list(map(result_of, simulate(batch))),
                           (scripts[at:at + BATCH] for at in range(0, len(scripts), BATCH)))
        for pair, result in zip(pairs, itertools.chain.from_iterable(batches)):
            if result.startswith(("no primary", "FAILED")):
                print("%s: %s" % ("; ".join(pair), result), flush=True)
            counts[result] += 1
    for result, count in sorted(counts.items()):
        print("%6d  %s" % (count, result))
    return int(any(result.startswith("FAILED") for result in counts))


if __name__ == "__main__":
    sys.exit(main())
