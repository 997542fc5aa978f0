# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What the tests of `vouch accept-loss`, `vouch bootstrap` and `vouch upgrade-postgresql` share."""
import json
import os
import subprocess
from typing import Iterable

import stops
from labtest import Failed, Lab, Report
from signing import sign

NODES = ("n1", "n2", "n3")
PGDATA = "/var/lib/postgresql/vouch"
COMMAND = "vouch accept-loss --reason=test"

# Where the switch to a new history is killed, in the order of its steps, as stop_at.c reads them.
STEPS = {
    "before its first note": "rename anew",
    "before the stop": "rename anew\nfork",
    "before the note of its claim": '"step":2',
    "before its claim": '"step":2\nsend',
    "after its claim": '"outcome":"open"',
    "in its row's transaction": "INSERT INTO pg_vouch.contract",
    "after its row": "sql COMMIT\nrename mark",
    "before the cluster is told": "rename mark\nfork",
    "after its grant's end": 'sql COMMIT\n"outcome":"disowned"',
    "before the note of its end": '"step":3',
    "before the start": '"step":3\nfork',
}


def killed(it: Lab, node: str, command: str, name: str, where: str) -> None:
    """Runs the command on a terminal, accepts the data loss, and kills it at that place."""
    library = os.path.join(stops.TREE, "tests/cluster/.libs/stop_at.so")
    if not os.path.exists(library):
        subprocess.run(["make", "-s", "-C", stops.TREE, "tests/cluster/stop_at.la"], check=True, stdout=subprocess.DEVNULL)
    with open(library, "rb") as file:
        it.put(node, "/var/lib/stop_at.so", file.read())
    stops.arm(it, node, where)
    done = sign(it, node, "(while kill -0 $$ && [ ! -e {0}/here ]; do sleep 0.1; done; kill -9 $(cat {0}/here)) 2>/dev/null & "
                "LD_PRELOAD=/var/lib/stop_at.so {1}; exit $?".format(stops.PLACE, command), name)
    if done.returncode != 137:
        raise Failed("%s did not come to %r: %s" % (command, where, done.stdout))


def await_counted(it: Lab, primary: str, standbys: Iterable[str]) -> None:
    def counted() -> list[str]:
        seen = json.loads(it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)
        return sorted(member["name"] for member in seen["members"] if member["counts"])

    wanted = sorted(standbys)
    it.wait_for("%s count" % wanted, lambda: it.promoted() == primary and counted() == wanted)


def has_server(it: Lab, node: str) -> bool:
    return bool(it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 0)


def disable(it: Lab, nodes: Iterable[str] = NODES) -> None:
    there = list(nodes)
    it.on(there[0], "crm_resource", "-r", "pgsql-clone", "--meta", "-p", "target-role", "-v", "Stopped")
    it.on(there[0], "crm_resource", "--wait", timeout=300)
    it.wait_for("no server runs", lambda: not any(has_server(it, node) for node in there))


def replays(report: Report, it: Lab, node: str, kind: str, rule: int) -> None:
    """The node's newest claim is journalled, explained and decided alike once more."""
    request = it.sql(node, "select request_id from pg_vouch.epoch where request_id like 'anew-%' order by epoch desc limit 1")
    verdict = json.loads(it.on(node, "vouch", "--output-as=json", "explain", request).stdout)
    again = it.on(node, "vouch", "replay", request, check=False)
    report.check("the claim of kind %s is explained and replayed" % kind, verdict["claim"] == kind and again.returncode == 0 and any(
        one["rule"] == rule and one["outcome"] == "holds" for one in verdict["findings"]), (verdict, again))


def refused(report: Report, what: str, done: "subprocess.CompletedProcess[str]", words: str, code: int = 1) -> None:
    said = done.stdout + done.stderr
    report.check(what, done.returncode == code and "Nothing was changed" in said and words in " ".join(said.split()), said)


def succeeded(report: Report, what: str, done: "subprocess.CompletedProcess[str]") -> None:
    for line in (done.stderr + done.stdout).splitlines()[-24:]:
        print("# " + line, flush=True)
    if not report.check(what, done.returncode == 0, done.returncode):
        raise Failed(what)
