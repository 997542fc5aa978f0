#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""With --dry-run, a command shows its plan and changes nothing, even with --yes. Its JSON names the steps that the real run takes."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402

COMMANDS = ("switchover n2", "restart", "restart n3", "contract set --k=2 --reason=test", "member remove n3")


def state(it):
    return (it.on("n1", "cibadmin", "--query", "--scope=resources").stdout, it.on("n1", "cibadmin", "--query", "--scope=constraints").stdout,
            it.on("n1", "vouch", "contract", "show").stdout, it.promoted(),
            [it.runs(node) and it.sql(node, "select pg_postmaster_start_time()") for node in ("n1", "n2", "n3")])


def printed(it, command, *options):
    return it.on("n1", "vouch", "--yes", *options, *command.split(), timeout=300).stdout


def dry_run(report):
    with lab("dr") as it:
        it.wait_for("both standbys stream", it.all_stream)
        before, planned = state(it), {}
        for command in COMMANDS:
            text = printed(it, command, "--dry-run")
            planned[command] = json.loads(printed(it, command, "--dry-run", "--output-as=json"))["steps"]
            report.check("dry run: vouch %s shows its plan" % command, "  1. " in text and "dry run" in text and planned[command], text)
        it.on("n3", "sh", "-ec", "ip addr add 10.86.0.23/24 dev $(ip -o addr show to 10.86.0.13 | cut -d' ' -f2)")
        printed(it, "member move n3=10.86.0.23", "--dry-run")
        report.check("dry run: nothing was changed", state(it) == before, (before, state(it)))
        for command in ("restart n3", "member remove n3"):
            before, done = state(it), json.loads(printed(it, command, "--output-as=json"))
            report.check("dry run: vouch %s takes the planned steps" % command, done["steps"] == planned[command] and state(it) != before, done)


if __name__ == "__main__":
    sys.exit(main({"dry-run": dry_run}))
