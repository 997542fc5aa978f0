#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-O2: faults that nobody chose. Each trial breaks one thing that a healthy node depends on, and checks three things:

1. What vouch status predicts for the loss of the primary is what happens.
2. If the fault matters, the output names the broken thing, and no false cause.
3. After the thing is put right, the printed commands restore the cluster, without accept-loss and without a new outage."""
import argparse
import collections
import contextlib
import json
import os
import subprocess
import sys
import time
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from dependency_cluster import Cluster, cluster  # noqa: E402
from dependency_list import Fault, draw, faults  # noqa: E402
from dependency_trial import Trial  # noqa: E402
from fresh import NODES  # noqa: E402
from labtest import Failed, Report  # noqa: E402
from vouchlab.system import LabError  # noqa: E402

MAY_FAIL = 0.05


def options_read() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="TRIAL", help="'KIND|THING|WAY|PLACE'; these trials replace the draw")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--trials", type=int, default=60)
    parser.add_argument("--minutes", type=float, default=float("inf"), help="begins no trial after this time")
    parser.add_argument("--results", help="gets a line of JSON for each trial. The same seed resumes, and another seed draws other trials.")
    parser.add_argument("--list", action="store_true", help="prints every possible trial, and runs none")
    return parser.parse_args()


def results_read(path: str | None) -> list[dict[str, Any]]:
    if not path or not os.path.exists(path):
        return []
    with open(path, encoding="utf-8") as file:
        return [json.loads(line) for line in file]


def trial_run(c: Cluster, fault: Fault) -> dict[str, Any]:
    """A trial that the lab could not carry out is reported, and is no part of the rate."""
    began = time.monotonic()
    trial = Trial(c, fault, {line for node in NODES for line in c.output(node)})
    try:
        trial.run()
    except (Failed, LabError, subprocess.TimeoutExpired) as error:
        trial.result["untried"] = str(error)
    result: dict[str, Any] = {**trial.result, "took": round(time.monotonic() - began)}
    problems = {**result["failed"], **({"untried": result["untried"]} if "untried" in result else {})}
    Report().no_problem(fault.name, "; ".join("%s: %s" % one for one in problems.items()))
    return result


def summarize(results: list[dict[str, Any]]) -> bool:
    tried = [one for one in results if one["failed"] or "untried" not in one]
    failed = [one for one in tried if one["failed"]]
    print("# %d of %d trials failed. The fault mattered in %d. The lab could not carry out %d more."
          % (len(failed), len(tried), sum(one.get("matters", 0) for one in tried), len(results) - len(tried)))
    for check, count in collections.Counter(check for one in failed for check in one["failed"]).most_common():
        print("# %s: %d" % (check, count))
    return len(tried) == len(results) > 0 and len(failed) <= MAY_FAIL * len(tried)


def main() -> int:
    options = options_read()
    end, earlier = time.monotonic() + 60 * options.minutes, results_read(options.results)
    seed = None if options.names else options.seed
    results = [one for one in earlier if seed is not None and one["seed"] == seed]
    with contextlib.ExitStack() as stack:
        c = stack.enter_context(cluster())
        drawn = [Fault(*name.split("|")) for name in options.names]
        if not drawn:
            possible = faults(c)
            print("# %d possible trials: %s" % (len(possible), dict(collections.Counter(one.kind for one in possible))), flush=True)
            if options.list:
                print("\n".join(one.name for one in possible))
                return 0
            others = {one["trial"] for one in earlier if one not in results}
            drawn = draw([one for one in possible if one.name not in others], options.seed, options.trials)
            drawn = [one for one in drawn if one.name not in {done["trial"] for done in results}][:max(0, options.trials - len(results))]
        is_spoiled = False
        for fault in drawn:
            if time.monotonic() > end:
                break
            if is_spoiled:
                stack.close()
                c = stack.enter_context(cluster())
            results.append({"seed": seed, **trial_run(c, fault)})
            is_spoiled = "untried" in results[-1] or not results[-1]["restored"]
            if options.results:
                with open(options.results, "a", encoding="utf-8") as file:
                    print(json.dumps(results[-1]), file=file)
    return 0 if summarize(results) else 1


if __name__ == "__main__":
    sys.exit(main())
