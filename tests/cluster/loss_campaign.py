#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The primary of a k=0 cluster is lost in a random way, again and again in one lab. Each time, what every node states of the loss
is held against the acknowledged commits that are really missing (P6-S1). Then the data loss is accepted, and the lost node
rejoins.

Each run adds a line to --results. Restarted with that file, the campaign goes on after its last line."""
import argparse
import json
import os
import random
import statistics
import sys
import time
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import labtest  # noqa: E402
from signing import await_clocks, missing_on, offer_of, outside, sign  # noqa: E402

NODES = ["n1", "n2", "n3"]
# What is so before the primary goes.
KINDS = ["streaming", "stalled", "stalled", "idle", "stalled-then-idle", "one-behind", "delayed", "restarted"]


def delay_set(it: Any, nodes: list[str], delay: str) -> None:
    for node in nodes:
        it.sql(node, "alter system set recovery_min_apply_delay = '%s'" % delay)
        it.sql(node, "select pg_reload_conf()")


def primary_lose(it: Any, dice: random.Random, primary: str, standbys: list[str]) -> str:
    """Returns how. A primary that is cut off from Corosync goes on acknowledging until it is fenced."""
    kind, end = dice.choice(KINDS), dice.choice(["power", "power", "cut-off"])
    if kind == "delayed":
        delay_set(it, standbys, "2s")
    it.run("workload", "start", "--clients", "2", "--rate", str(dice.choice([2, 10, 25])))
    it.wait_for("clients commit", lambda: json.loads(it.run("workload", "status", "--json").stdout)["acknowledged"])
    if kind == "one-behind":
        it.run("isolate", dice.choice(standbys), "--only", "sql")
    time.sleep(dice.uniform(0, 1.5))
    if kind not in ("streaming", "idle"):
        it.run("stall")
        time.sleep(dice.uniform(0, 4))
    if kind == "one-behind":
        for node in standbys:
            it.run("heal", node)
    if kind == "restarted":
        started = it.sql(standbys[0], "select pg_postmaster_start_time()")
        it.sql(standbys[0], "checkpoint")
        it.on(standbys[0], "crm_resource", "--restart", "--resource", "pgsql-clone", "--node", standbys[0], check=False, timeout=300)
        it.wait_for("it runs again", lambda: it.sql(standbys[0], "select pg_postmaster_start_time()") != started)
    if kind.endswith("idle"):
        it.run("workload", "stop")
        time.sleep(dice.uniform(0, 3))
    it.run(*(["power", "off", primary] if end == "power" else ["isolate", primary, "--only", "corosync"]))
    if end != "power":
        it.run("wait", "off", "--node", primary)
    it.run("workload", "stop")
    it.run("heal")
    if kind == "delayed":
        delay_set(it, standbys, "0")
    return kind + ", " + end


def one_run(it: Any, seed: int, number: int, signs: bool) -> dict[str, Any]:
    it.wait_for("two standbys stream", lambda: it.promoted() and it.streaming(it.promoted()) == 2)
    it.run("wait", "idle")
    primary = it.promoted()
    standbys = [node for node in NODES if node != primary]
    await_clocks(it, standbys, primary)
    how = primary_lose(it, random.Random("%d %d" % (seed, number)), primary, standbys)
    stated = [offer_of(it, node) for node in standbys]
    best = stated[-1]["node"]
    if signs:
        it.run("wait", "idle")
        done = sign(it, best, "vouch accept-loss", primary, "run %d" % number)
        if done.returncode != 0:
            raise labtest.Failed(done.stdout)
        stated.append(json.loads(it.on(best, "vouch", "--output-as=json", "explain", "loss").stdout))
    missing = missing_on(it, best)
    result = {"seed": seed, "run": number, "how": how, "signed": signs, "missing": len(missing),
              "real_ms": round(missing[-1][1] - missing[0][0]) if missing else 0,
              "stated_ms": [loss.get("at_most_ms") for loss in stated],
              "holds": all(loss["lost"] == primary and not outside(loss, missing) for loss in stated)}
    it.run("power", "on", primary)
    if signs:
        it.wait_for("%s is back" % primary, lambda: it.streaming(best) == 2 or rejoins(it, primary))
    else:
        it.wait_for("%s is back" % primary, lambda: it.sql(primary, "select 1") == "1")
        it.on(best, "crm_resource", "--cleanup", "--resource", "pgsql")
    return result


def rejoins(it: Any, node: str) -> bool:
    """Once its agent has closed its data."""
    return bool(it.on(node, "test", "-e", "/var/lib/vouch/pgsql/down") and it.on(node, "vouch", "--yes", "rejoin", timeout=300))


def conclude(results: list[dict[str, Any]]) -> int:
    """To state no bound is never wrong, so that must be the exception."""
    bounded = [one for one in results if None not in one["stated_ms"]]
    held = sum(one["holds"] for one in results)
    good = held == len(results) and len(bounded) * 10 >= len(results) * 9
    over = [(one["stated_ms"][-1] - one["real_ms"]) / 1000 for one in bounded if one["missing"]] or [0]
    print("%s loss: The bound held in %d of %d runs. Every node reported one in %d runs, commits were missing in %d, and %d "
          "accepted the data loss. The bound exceeded the real loss by a median of %.1f s, with a range of %.1f to %.1f s." %
          ("ok" if good else "not ok", held, len(results), len(bounded), sum(one["missing"] > 0 for one in results),
           sum(one["signed"] for one in results), statistics.median(over), min(over), max(over)))
    return 0 if good else 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--runs", type=int, default=50)
    parser.add_argument("--results", default=os.devnull, metavar="FILE")
    parser.add_argument("--unsigned", action="store_true", help="faster: count on the standby, and let the primary come back")
    options = parser.parse_args()
    lab: Any = labtest.lab
    with open(options.results, "a+", encoding="utf-8") as file:
        file.seek(0)
        results = [one for one in map(json.loads, file) if one["seed"] == options.seed]
        if len(results) < options.runs:
            with lab("loss", "--sync-k", "0") as it:
                for number in range(len(results) + 1, options.runs + 1):
                    results.append(one_run(it, options.seed, number, not options.unsigned))
                    print(json.dumps(results[-1]), file=file, flush=True)
                    print("# %s %s" % (time.strftime("%T"), results[-1]), flush=True)
                if json.loads(it.run("verify", "--json", check=False).stdout)["two_writable"]:
                    raise labtest.Failed("two nodes took writes at once (P6-A1)")
    return conclude(results)


if __name__ == "__main__":
    sys.exit(main())
