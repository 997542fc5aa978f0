#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The soak test of real clusters under load: operations, faults and trials (trial.py), drawn from a seed. After each the cluster
has to become whole by itself. Nothing acknowledged is lost, no two nodes write at once, no minute passes without a primary while an
administrator could prove one (P6-A1, P6-S1, P6-F3), and what `vouch status` prints first is true on every node (P6-O2).
What befalls a standby does not end the primary's server. Whenever no primary returns, an operator follows `vouch status`.

Each week has a cluster of its own, and fencing switches off in the odd weeks and reboots in the even ones. Two weeks of four run on
a posted configuration. What is found is reported with the line that does the same steps again.

usage: weeks_campaign.py [--seed=N] [--from=WEEK] [--weeks=N] [--steps=N] [--minutes=M] [--list]
       weeks_campaign.py --do='STEP; STEP' [--stonith-action=reboot]
       weeks_campaign.py --outages
       weeks_campaign.py --table FILE..."""
import argparse
import importlib
import json
import os
import subprocess
import sys
import time
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
labtest: typing.Any = importlib.import_module("labtest")
import trial  # noqa: E402
import weeks_schedule  # noqa: E402
import weeks_steps  # noqa: E402
import weeks_table  # noqa: E402
import weeks_words  # noqa: E402
from weeks_cluster import Cluster  # noqa: E402
from weeks_judge import GRACE_S  # noqa: E402
from weeks_operator import Operator  # noqa: E402

SETTLE_S = 180.0
# Small enough to be filled, large enough for the WAL of a week.
DISK = "1G"
SETTINGS = ("wal_keep_size = '128MB'", "max_wal_size = '256MB'")


def options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--from", type=int, default=1, dest="first", metavar="WEEK")
    parser.add_argument("--weeks", type=int, default=10)
    parser.add_argument("--steps", type=int, default=50, help="of each week")
    parser.add_argument("--minutes", type=float, default=1e6, help="begins no step after so many")
    parser.add_argument("--stonith-action", choices=("off", "reboot"), help="in all weeks")
    parser.add_argument("--do", metavar="STEPS", help="these, as --list shows them")
    parser.add_argument("--outages", action="store_const", dest="do", const="; ".join(weeks_schedule.OUTAGES),
                        help="only events that need an operator")
    parser.add_argument("--list", action="store_true", help="shows the weeks, and does nothing")
    parser.add_argument("--table", nargs="+", metavar="FILE", help="sums up what earlier runs printed")
    return parser.parse_args()


def server(c: Cluster) -> str:
    """Which run of which server is the primary."""
    node = c.it.promoted()
    process = c.it.on(node, "head", "-n", "3", weeks_steps.DATA + "/postmaster.pid", check=False).stdout.split() if node else []
    return "process %s of %s, started at %s" % (process[0], node, process[-1]) if process else ""


class Week:
    def __init__(self, action: str, steps: typing.Sequence[str], name: str, end: float) -> None:
        self.action, self.steps, self.name, self.end = action, steps, name, end
        self.posted = [words for words in steps[:1] if words.startswith("posted ")]
        self.found = 0

    def prepare(self, it: typing.Any) -> Cluster:
        c = Cluster(it)
        for node in c.members:
            # Not by ALTER SYSTEM, all of which an administrator may take back.
            it.on(node, "sh", "-c", 'printf "%%s\\n" "$@" >>%s/postgresql.conf' % weeks_steps.DATA, "append", *SETTINGS)
            it.sql(node, "select pg_reload_conf()")
        it.run("workload", "start", "--rate", "10", "--clients", "2")
        return c

    def step(self, c: Cluster, number: int) -> bool:
        """One step, and what became of it; false when the cluster is good for nothing more."""
        words, c.wrong, c.rejoined, c.advised = self.steps[number], [], 0, 0
        spared = server(c) if weeks_schedule.spares_primary(self.steps[:number + 1]) else ""
        typed = time.monotonic()
        try:
            weeks_steps.do(c, words)
        except (labtest.Failed, subprocess.TimeoutExpired, StopIteration, KeyError, ValueError) as error:
            c.wrong.append(str(error) or "no node is left to ask")
        took = time.monotonic() - typed
        told, untrue = weeks_words.status_check(c)
        missing = c.settle(GRACE_S)
        if missing:
            Operator(c).follow()
            missing = c.settle(SETTLE_S - GRACE_S)
        settled, later = weeks_words.status_check(c)
        c.wrong += untrue + later
        if spared and server(c) != spared:
            c.wrong.append("a failover that was not needed: the primary was %s, and is %s" % (spared, server(c) or "missing"))
        row: typing.Dict[str, typing.Any] = {
            "week": self.name, "action": self.action, "number": number, "step": words, "told": told, "told_in_the_end": settled,
            "advised": c.advised, "took": round(took, 1), "settled": round(time.monotonic() - typed, 1), **c.account()}
        row["found"] = c.faults(row, not missing) + ["not whole after %.0f s: %s" % (SETTLE_S, missing)] * bool(missing)
        print("# " + json.dumps(row), flush=True)
        if row["found"]:
            self.tell(c, number, row["found"])
        return not missing or not self.repair(c)

    def tell(self, c: Cluster, number: int, found: typing.List[str]) -> None:
        self.found += len(found)
        begun = weeks_schedule.stands(self.steps[:number])
        again = "; ".join([*self.posted[:number], *self.steps[number if begun is None else begun:number + 1]])
        for text in found:
            print("not ok %s, step %d, %s: %s" % (self.name, number, self.steps[number], text.replace("\n", " | ")))
        print("# again: tests/cluster/weeks_campaign.py --stonith-action=%s --do='%s'" % (self.action, again))
        c.tell("week-%s-%d" % (self.name, number))

    def repair(self, c: Cluster) -> str:
        """An operator's last resort before a new cluster."""
        c.it.run("heal", check=False)
        weeks_steps.cleanup(c, "cleanup")
        missing = c.settle(90)
        print("# after a cleanup: " + (missing or "whole again"), flush=True)
        c.begun = time.monotonic()
        c.seen()
        return missing

    def run(self) -> None:
        """All steps; with a new cluster after one that could not be fixed."""
        at, posted = 0, [trial.named(*words.split()) for words in self.posted]
        lab = next((one.lab for one in posted if one.lab), trial.own_lab())
        while at < len(self.steps) and time.monotonic() < self.end:
            with lab("--frugal", "--stonith-action", self.action, "--data-disk", DISK) as it:
                c, good = self.prepare(it), True
                if posted and at:  # the first step did that in the cluster before
                    posted[0].do(c)
                while good and at < len(self.steps) and time.monotonic() < self.end:
                    good = self.step(c, at)
                    at += 1
            # What stood in the lost cluster does not stand in a new one.
            while at < len(self.steps) and weeks_schedule.stands(self.steps[:at]) is not None:
                at += 1


def main() -> int:
    wish = options()
    if wish.table:
        print(weeks_table.table(weeks_table.printed(wish.table)))
        return 0
    end, found = time.monotonic() + wish.minutes * 60, 0
    typed = [words.strip() for words in wish.do.split(";")] if wish.do else []
    unknown = set(typed) - weeks_schedule.possible() - set(weeks_schedule.OUTAGES)
    if unknown:
        print("there is no step '%s'; see --list" % sorted(unknown)[0], file=sys.stderr)
        return 2
    for number in range(wish.first, wish.first + (1 if typed else wish.weeks)):
        steps = typed or weeks_schedule.draw(wish.seed, number, wish.steps)
        action = wish.stonith_action or ("off" if number % 2 else "reboot")
        week = Week(action, steps, "typed" if typed else "%d.%d" % (wish.seed, number), end)
        print("# week %s, stonith-action=%s: %s" % (week.name, action, "; ".join(steps)), flush=True)
        if not wish.list and time.monotonic() < end:
            week.run()
            found += week.found
            print("%s week %s" % ("not ok" if week.found else "ok", week.name), flush=True)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
