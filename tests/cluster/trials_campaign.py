#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Does the trials of a collection on real nodes under load; trial.py describes what they are. After each: a check, a switchover, a
failover. Nothing acknowledged is lost, no two nodes write at once, no minute passes without a primary while one is provable (P6-S1,
P6-A1, P6-F3), and `vouch doctor` has reported beforehand what would go wrong (P6-O2). What `vouch status` predicts before the loss of
a primary must happen. Trials that begin with an existing database take the steps of existing.py instead.

usage: trials_campaign.py COLLECTION [NAME|SUBJECT...] [--part=I/N] [--seed=N] [--results=FILE] [--together=N] [--quick]
                          [--list]"""
import argparse
import importlib
import json
import os
import random
import subprocess
import sys
import time
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
labtest: typing.Any = importlib.import_module("labtest")
import existing  # noqa: E402
import trial  # noqa: E402
import trial_steps  # noqa: E402
import weeks_table  # noqa: E402
from weeks_cluster import Cluster  # noqa: E402

Row = typing.Dict[str, typing.Any]
# The records of clients and witness are read whole after each trial, so a cluster serves only so many.
OF_ONE_CLUSTER = 30


def options(words: typing.Sequence[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("collection", choices=trial.COLLECTIONS)
    parser.add_argument("names", nargs="*", metavar="NAME", help="of a trial, or of a module with trials; without one: all")
    parser.add_argument("--part", default="1/1", metavar="I/N", help="each Nth trial from the Ith on, for runs beside each other")
    parser.add_argument("--seed", type=int, metavar="N", help="draws the trials of --part at random; a seed's parts have each trial once")
    parser.add_argument("--results", metavar="FILE", help="adds a line for each trial, and passes over those that passed there")
    parser.add_argument("--together", type=int, default=1, metavar="N",
                        help="up to so many trials stand during one switchover and one failover; each has its own check")
    parser.add_argument("--quick", action="store_true", help="without switchover and failover; that counts as no result")
    parser.add_argument("--list", action="store_true", help="shows the trials, and does nothing")
    return parser.parse_intermixed_args(words)


def chosen(wish: argparse.Namespace) -> typing.List[trial.Trial]:
    subjects = trial.subjects(wish.collection)
    unknown = set(wish.names) - set(subjects) - {one.name for one in trial.of(wish.collection)}
    if unknown:
        raise labtest.Failed("there is no trial '%s'; see --list" % sorted(unknown)[0])
    part, _, parts = wish.part.partition("/")
    if not (part.isdigit() and parts.isdigit() and 1 <= int(part) <= int(parts)):
        raise labtest.Failed("--part=%s: write it as 1/3" % wish.part)
    trials = [one for subject, of_it in subjects.items() for one in of_it
              if not wish.names or subject in wish.names or one.name in wish.names]
    places = list(range(len(trials)))
    if wish.seed is not None:
        random.Random(wish.seed).shuffle(places)
    trials = [trials[place] for place in sorted(places[int(part) - 1::int(parts)])]
    rows = weeks_table.printed([wish.results]) if wish.results and os.path.exists(wish.results) else []
    found = {row["name"]: row["found"] for row in rows if row["collection"] == wish.collection}
    return [one for one in trials if found.get(one.name, True)]


def steps(c: Cluster, trials: typing.Sequence[trial.Trial], rows: typing.Sequence[Row], quick: bool) -> typing.Iterator[str]:
    """Prints each step before it takes it. Trials that go together all stand during one switchover and one failover."""
    kept: typing.Dict[str, typing.Dict[str, typing.Any]] = {one.name: {} for one in trials}
    for one, row in zip(trials, rows):
        c.kept = kept[one.name]
        yield "do " + one.name
        one.do(c)
        yield "check after " + one.name
        row["told"], warned = trial_steps.reports_check(c, one)
        row["warned"] = sorted(warned)
        if one.fix:
            yield "fix " + one.name
            one.fix(c)
        if one is not trials[-1]:
            trial_steps.whole(c, "after " + one.name)
    for name in () if quick else trials[0].then:
        yield name
        trial_steps.THEN[name](c)
    yield "the return"
    trial_steps.whole(c, "before it is undone")
    for one in reversed(trials):
        if one.undo:
            c.kept = kept[one.name]
            yield "undo " + one.name
            one.undo(c)
            trial_steps.whole(c, "after it was undone")
    trial_steps.writes_go_on(c, "in the end")
    yield "end"


def attempt(c: Cluster, wish: argparse.Namespace, trials: typing.Sequence[trial.Trial]) -> typing.List[Row]:
    """A row for each; the writes of all are counted in the first."""
    rows: typing.List[Row] = [{"collection": wish.collection, "name": one.name, "together": len(trials)} for one in trials]
    c.wrong, c.predicted, c.rejoined, begun, reached = [], [], 0, time.monotonic(), ""
    try:
        for reached in steps(c, trials, rows, wish.quick):
            pass
    except (labtest.Failed, subprocess.TimeoutExpired, RuntimeError, KeyError, ValueError) as error:
        c.wrong.append("%s: %s" % (reached, error))
    account = c.account()
    for row in rows:
        row.update(account, reached=reached, took=round(time.monotonic() - begun, 1), found=c.faults(account, reached == "end"))
        row["acknowledged"] *= row is rows[0]
        row["predicted"] = c.predicted
    return rows


def tell(row: Row, results: typing.Optional[str]) -> None:
    line, name = "# " + json.dumps(row), "%(collection)s %(name)s" % row
    print(line)
    if results:
        with open(results, "a", encoding="utf-8") as file:
            print(line, file=file)
    if not row["found"]:
        print("ok " + name, flush=True)
        return
    print("not ok %s: %s" % (name, "; ".join(row["found"]).replace("\n", " | ")), flush=True)


def group(waiting: typing.List[trial.Trial], most: int) -> typing.List[trial.Trial]:
    """Takes the next trials from the list. Only those go together that the soak test may draw."""
    trials = [waiting.pop(0)]
    while waiting and len(trials) < most and all(one.shares_cluster and one.drawn and one.then == trials[0].then
                                                 for one in (trials[0], waiting[0])):
        trials.append(waiting.pop(0))
    return trials


def in_one_cluster(wish: argparse.Namespace, waiting: typing.List[trial.Trial]) -> int:
    """Takes trials from the list for as long as this cluster serves; returns how many of them failed."""
    trials = group(waiting, wish.together)
    with (trials[0].lab or trial.own_lab())("--frugal") as it:
        it.run("workload", "start", "--rate", "5", "--clients", "2")
        c, done = Cluster(it), 0
        while True:
            rows = attempt(c, wish, trials)
            for row in rows:
                tell(row, None if wish.quick else wish.results)
            if rows[0]["found"]:
                c.tell("%(collection)s-%(name)s" % rows[0])
                return len(rows)
            done += 1
            if not trials[0].shares_cluster or not waiting or done == OF_ONE_CLUSTER:
                return 0
            if waiting[0].lab or isinstance(waiting[0], existing.Existing):
                return 0
            trials = group(waiting, wish.together)


def on_existing(wish: argparse.Namespace, waiting: typing.List[trial.Trial], server: existing.Server) -> int:
    """Takes all trials of that server from the list, and returns how many of them failed. They run without the workload."""
    trials = [one for one in waiting if isinstance(one, existing.Existing) and one.server == server]
    waiting[:] = [one for one in waiting if one not in trials]
    begun = time.monotonic()
    found = existing.attempt(trials)
    for name, wrong in found.items():
        tell({"collection": wish.collection, "name": name, "together": len(trials), "found": wrong, "acknowledged": 0, "lost": 0,
              "two": 0, "without_primary": 0.0, "took": round(time.monotonic() - begun, 1)}, wish.results)
    return sum(map(bool, found.values()))


def main(words: typing.Sequence[str]) -> int:
    wish, failed = options(words), 0
    try:
        waiting = chosen(wish)
    except labtest.Failed as error:
        print("trials_campaign.py: %s" % error, file=sys.stderr)
        return 2
    if wish.list:
        print("\n".join("%-34s %s" % (one.name, one.tells) for one in waiting))
        return 0
    while waiting:
        one = waiting[0]
        try:
            failed += on_existing(wish, waiting, one.server) if isinstance(one, existing.Existing) else in_one_cluster(wish, waiting)
        except (labtest.Failed, subprocess.TimeoutExpired) as error:
            failed += 1
            print("not ok %s %s: its cluster: %s" % (wish.collection, one.name, str(error).replace("\n", " | ")), flush=True)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
