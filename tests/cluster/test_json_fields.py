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
from labtest import STAGE, lab, main  # noqa: E402

COMMANDS = ("status", "doctor", "health", "check", "explain", "history", "contract show", "rules", "promote --dry-run", "rejoin --dry-run")


def fields(value, path=""):
    """Each value with its path; all elements of a list have the same one."""
    if isinstance(value, dict):
        return {one for key, inner in value.items() for one in fields(inner, path + "." + key)}
    if isinstance(value, list):
        return {(path, "list", None)} | {one for inner in value for one in fields(inner, path + "[]")}
    is_sentence = isinstance(value, str) and " " in value
    moves = re.search(r"(lsn|_bytes|_at|_ms|_s|\.request(_id)?|replayed|durable)$", path)
    return {(path, type(value).__name__, None if is_sentence or moves else value)}


def printed(it, node, command):
    done = it.on(node, "vouch", "--output-as=json", *command.split(), check=False)
    text, found = done.stdout.strip(), {("exit code", "int", done.returncode)}
    while text[:1] in ("{", "["):
        value, end = json.JSONDecoder().raw_decode(text)
        found, text = found | fields(value), text[end:].strip()
    return found


def compare(report, it, node, when, release):
    """What the earlier release says before this one is asked, and after it, has not moved meanwhile."""
    asked = []
    for stage in (releases.stage(release), STAGE, releases.stage(release)):
        it.run("stage", node, stage)
        asked.append({command: printed(it, node, command) for command in COMMANDS})
    for command in COMMANDS:
        before = asked[0][command] & asked[2][command]
        report.check("json fields: vouch %s on %s %s has the %d fields of %s" % (command, node, when, len(before), release),
                     before <= asked[1][command], sorted(before - asked[1][command], key=str))


def json_fields(report):
    if not releases.is_here(releases.LAST):
        print("skip json fields: THIS CLONE LACKS COMMIT %s: git fetch --unshallow" % releases.LAST, flush=True)
        return
    with lab("jf", stage=releases.stage(releases.LAST)) as it:
        it.on("n1", "vouch", "--yes", "switchover", "n2", timeout=150)
        it.wait_for("both standbys stream", it.all_stream)
        for node in ("n2", "n3"):
            compare(report, it, node, "after a switchover", releases.LAST)
        it.contract_set("n2", "--k=0", "--reason=a test")
        it.wait_for("both standbys stream", it.all_stream)
        before = {node: len(it.decisions(node)) for node in ("n1", "n3")}
        it.run("power", "off", "n2")
        it.wait_for("a standby is refused", lambda: it.attempts(before) > sum(before.values()))
        it.on("n1", "crm_resource", "--wait", "--timeout=20s", check=False)
        compare(report, it, next(node for node in before if len(it.decisions(node)) > before[node]), "after a refusal", releases.LAST)


if __name__ == "__main__":
    sys.exit(main({"json-fields": json_fields}))
