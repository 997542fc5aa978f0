#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The database moves between two sites, there and back, under load. Nothing acknowledged is lost (P6-S1), there are never two
writable nodes (P6-A1), and no copy is made.

usage: sites_campaign.py [--trips=N] [STEP:CUT...]

Some moves are cut as soon as a step shows in the nodes' files. Without arguments each step meets each cut."""
import argparse
import concurrent.futures
import contextlib
import json
import os
import statistics
import sys
import time
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Failed, Lab, Report, main  # noqa: E402
import sites  # noqa: E402
from sites import NODES, SITES  # noqa: E402
import vouchlab.faults  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.nodeinit  # noqa: E402
import vouchlab.workload  # noqa: E402

STEPS = ("wished", "ready", "stopping", "ceded", "sealed", "taken")
CUTS = ("line", "giver", "taker")
CUT_S = 15


class Move:
    def __init__(self, it: Lab) -> None:
        self.it, self.inside = it, vouchlab.lab.Lab(it.name)
        self.giver = str(it.promoted())
        self.to = sites.other(sites.site_of(self.giver))
        self.was_stopping = False

    def path(self, node: str, name: str) -> str:
        return os.path.join(vouchlab.nodeinit.disk_path(self.inside, node, "/var/lib/vouch"), "pgsql", name)

    def notice(self, node: str) -> dict[str, typing.Any]:
        with open(self.path(node, "site-notice"), encoding="utf-8") as file:
            return dict(json.loads(file.readline()))

    def shows(self, step: str) -> bool:
        takers = [self.notice(node) for node in SITES[self.to]]
        is_stopping = os.path.exists(self.path(self.giver, "site-leaving"))
        self.was_stopping |= is_stopping
        return {"wished": any(self.notice(node).get("wishes_move") for node in NODES),
                "ready": any(one.get("ready_for") for one in takers),
                "stopping": is_stopping,
                "ceded": self.was_stopping and not is_stopping,
                "sealed": bool(self.notice(self.giver).get("seal_epoch")),
                "taken": any(one["role"] == "holds" for one in takers)}[step]

    def cut(self, how: str) -> None:
        """The taker is the node that streams from the other site."""
        if how == "line":
            with contextlib.redirect_stdout(None):
                vouchlab.faults.cut_line(self.inside)
        else:
            sites.power(self.it, "off", self.giver if how == "giver" else SITES[self.to][0])

    def command(self, node: str) -> tuple[int, str]:
        return sites.said(self.it, node, "site", "move", self.to, "--yes", "--quiet", "--timeout=90")

    def run_cut(self, typist: str, step: str, how: str) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            typed = pool.submit(self.command, typist)
            while not self.shows(step):
                if typed.done():
                    raise Failed("the step '%s' never showed: %s" % (step, typed.result()))
                time.sleep(0.003)
            self.cut(how)
            time.sleep(CUT_S)
            self.it.run("heal")
            while concurrent.futures.wait([typed], 1).not_done:
                sites.power(self.it, "on", *NODES)


def repair(it: Lab) -> int:
    """Switches on what is off, and runs what the status asks for; so many rewinds."""
    rewinds = 0

    def all_follow() -> bool:
        nonlocal rewinds
        sites.power(it, "on", *NODES)
        for node in NODES:
            if it.promoted() and sites.parted(it, node):
                rewinds += sites.said(it, node, "rejoin", "--yes", "--quiet", "--method=rewind")[0] == 0
        return all(node["writable"] or node["streams"] for node in sites.status(it, str(it.promoted()))["site"]["nodes"])

    it.wait_for("all nodes follow", all_follow)
    sites.whole(it)
    return rewinds


def longest_wait(it: Lab, since: float) -> float:
    ends = []
    for path in vouchlab.workload.latest_files(vouchlab.lab.Lab(it.name)):
        with open(path, encoding="utf-8") as file:
            ends += [float(words[4]) for words in map(str.split, file) if len(words) > 5 and words[0] == "A"]
    ends = sorted(end for end in ends if end > since - 1)
    return max(after - before for before, after in zip(ends, ends[1:]))


def switchover(it: Lab) -> float:
    primary, began = str(it.promoted()), time.monotonic()
    standby = next(node for node in SITES[sites.site_of(primary)] if node != primary)
    it.on(primary, "vouch", "switchover", standby, "--yes", timeout=200)
    sites.whole(it)
    return longest_wait(it, began)


def round_cost(it: Lab, node: str) -> float:
    """Milliseconds of the processor that the program takes, without the servers that it asks."""
    told = it.on(node, "bash", "-c", "TIMEFORMAT='%U %S'; time for _ in {1..50}; do vouch site tend; done >/dev/null 2>&1").stderr
    return sum(map(float, told.split())) * 1000 / 50


def moves(report: Report, trips: int, cuts: list[list[str]]) -> None:
    waits, rewinds = [], 0
    with sites.two_sites("moves") as it:
        copies = sites.copies(it)
        it.run("workload", "start", "--clients", "2", "--rate", "20")
        for number in range(2 * trips):
            move, began = Move(it), time.monotonic()
            typist = NODES[number * 5 // 2 % len(NODES)]
            cut = cuts[number] if number < len(cuts) else None
            if cut:
                move.run_cut(typist, *cut)
                rewinds += repair(it)
            went_on = cut and it.promoted() in SITES[move.to]
            code, text = move.command(typist)
            if code != 0 or it.promoted() not in SITES[move.to]:
                raise Failed("move %d, typed on %s: %s" % (number + 1, typist, text))
            primary = sites.whole(it)
            wait = longest_wait(it, began)
            waits += [] if cut else [wait]
            report.check("move %d to %s, typed on %s%s; clients waited %.1f s" % (
                number + 1, move.to, typist,
                ", cut: %s at '%s', %s" % (cut[1], cut[0], "went on" if went_on else "typed again") if cut else "", wait),
                primary in SITES[move.to], primary)
        switchovers = [switchover(it) for _ in range(min(trips, 5))]
        report.check("moves: no copy was made", sites.copies(it) == copies)
        found = sites.verified(report, it, "moves")
        print("# the round after a monitor takes %.0f ms of the processor" % statistics.median(round_cost(it, node) for node in NODES))
    print("# %d moves, %d of them cut; %d commits acknowledged; %d rewinds" % (
        2 * trips, min(len(cuts), 2 * trips), found["acknowledged"], rewinds))
    if waits:
        print("# without a cut clients waited %.1f s (median), %.1f s at most" % (statistics.median(waits), max(waits)))
    print("# at a switchover within a site they waited %.1f s (median)" % statistics.median(switchovers))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trips", type=int, default=20)
    parser.add_argument("cuts", nargs="*", metavar="STEP:CUT", default=["%s:%s" % (step, how) for step in STEPS for how in CUTS])
    given = parser.parse_args()
    chosen = [one.split(":") for one in given.cuts]
    if any(len(one) != 2 or one[0] not in STEPS or one[1] not in CUTS for one in chosen):
        parser.error("a step is one of %s, and a cut one of %s" % (", ".join(STEPS), ", ".join(CUTS)))
    del sys.argv[1:]
    sys.exit(main({"moves": lambda report: moves(report, given.trips, chosen)}))
