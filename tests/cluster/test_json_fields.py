#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Programs go on working (P6-O2): each field that a command of an earlier release prints as JSON is still there, with the same value.
Both releases are asked about the same cluster: after a switchover, and after a refusal. Sentences for people may differ, and so may
what moves between two questions."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from labtest import STAGE, TOP, lab, main  # noqa: E402

EVIDENCE = os.path.join(TOP, "contrib/examples/fenced-but-unclean.json")
# A command that fails prints its error as JSON.
COMMANDS = ("status", "doctor", "health", "check", "explain", "history", "contract show", "rules", "promote --dry-run", "rejoin --dry-run",
            "health primary", "health replica --lag=1GB", "history --alerts", "explain reads", "what-if n1=down", "replay /tmp/evidence.json",
            "decide /tmp/evidence.json", "files", "setup --dry-run", "join n1 --dry-run", "leave --dry-run", "switchover n9", "site lost --dry-run")
# Another rule set has other findings, and a decision of 0.4.0 is shown without its summary.
DECISIONS = ("check", "explain", "promote --dry-run", "rules", "what-if n1=down", "decide /tmp/evidence.json")
OF_RULE_SET = (".findings[]", ".verdict.findings[]", ".summary.", "[].")


def fields(value, path=""):
    """Each value with its path; all elements of a list have the same one."""
    if isinstance(value, dict):
        return {one for key, inner in value.items() for one in fields(inner, path + "." + key)}
    if isinstance(value, list):
        return {(path, "list", None)} | {one for inner in value for one in fields(inner, path + "[]")}
    is_sentence = isinstance(value, str) and " " in value
    moves = re.search(r"(lsn|_bytes|_at|_ms|_s|\.request(_id)?|replayed|durable)$", path)
    return {(path, type(value).__name__, None if is_sentence or moves else value)}


def documents(text):
    text = text.strip()
    while text[:1] in ("{", "["):
        value, end = json.JSONDecoder().raw_decode(text)
        yield value
        text = text[end:].strip()


def printed(it, node, command):
    done = it.on(node, "vouch", "--output-as=json", *command.split(), check=False, timeout=150)
    errors = "\n".join(line for line in done.stderr.splitlines() if line.startswith('{"error"'))
    return {("exit code", "int", done.returncode)}.union(*map(fields, documents(done.stdout)), *map(fields, documents(errors)))


def checks(it, node):
    return [(one["check"], one["invariant"]) for one in json.loads(it.on(node, "vouch", "--output-as=json", "doctor", check=False).stdout)]


def metrics(it, node):
    """Returns each metric with its labels, and with its value unless that moves."""
    lines = [line for line in it.on(node, "vouch", "metrics").stdout.splitlines() if not line.startswith("# HELP")]
    return {re.sub(r"(_bytes\{.*\}) \d+$", r"\1", line) for line in lines}


def is_in_order(before, now):
    rest = iter(now)
    return all(one in rest for one in before)


def compare(report, it, node, when, release, commands):
    """What the earlier release prints before this one is asked, and after it, has not moved meanwhile."""
    with open(EVIDENCE, "rb") as file:
        it.put(node, "/tmp/evidence.json", file.read())
    asked, orders = [], []
    for stage in (releases.stage(release), STAGE, releases.stage(release)):
        it.run("stage", node, stage)
        asked.append({**{command: printed(it, node, command) for command in commands}, "metrics": metrics(it, node)})
        orders.append(checks(it, node))
    for command in asked[1]:
        before = asked[0][command] & asked[2][command]
        if command in DECISIONS:
            before = {one for one in before if not one[0].startswith(OF_RULE_SET)}
        report.check("json fields: vouch %s on %s %s has the %d fields of %s" % (command, node, when, len(before), release),
                     before <= asked[1][command], sorted(before - asked[1][command], key=str))
    report.check("json fields: vouch doctor on %s %s has the checks of %s in their order" % (node, when, release),
                 is_in_order(orders[0], orders[1]) or is_in_order(orders[2], orders[1]), orders[:2])


def switched(it, node, to):
    """Returns the fields of a switchover with their types. Their values differ between two clusters."""
    found = printed(it, node, "--yes switchover " + to)
    it.wait_for("both standbys stream from " + to, lambda: it.promoted() == to and it.all_stream())
    return {(path, kind, value if path == "exit code" else None) for path, kind, value in found}


def json_fields(report, release, commands):
    if not releases.is_here(release):
        print("skip json fields: THIS CLONE LACKS COMMIT %s: git fetch --unshallow" % release, flush=True)
        return
    with lab("jf", stage=releases.stage(release)) as it:
        before = switched(it, "n1", "n2")
        for node in ("n2", "n3"):
            compare(report, it, node, "after a switchover", release, commands)
        it.contract_set("n2", "--k=0", "--reason=a test")
        it.wait_for("both standbys stream", it.all_stream)
        decided = {node: len(it.decisions(node)) for node in ("n1", "n3")}
        it.run("power", "off", "n2")
        it.wait_for("a standby is refused", lambda: it.attempts(decided) > sum(decided.values()))
        it.on("n1", "crm_resource", "--wait", "--timeout=20s", check=False)
        compare(report, it, next(node for node in decided if len(it.decisions(node)) > decided[node]), "after a refusal", release, commands)
    with lab("jf") as it:
        now = switched(it, "n1", "n2")
        report.check("json fields: vouch switchover has the %d fields of %s" % (len(before), release), before <= now, sorted(before - now, key=str))


if __name__ == "__main__":
    sys.exit(main({"json-fields": lambda report: json_fields(report, releases.PREVIOUS, COMMANDS)}))
