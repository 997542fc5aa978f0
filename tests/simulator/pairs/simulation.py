# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs scripts in the simulator, and reads what the events of pair_events.c print."""
import json
import os
import re
import subprocess
import tempfile
from pathlib import Path
from typing import Any, NamedTuple

TOP = Path(__file__).resolve().parents[3]
PROGRAM = Path(os.environ.get("TOP_BUILDDIR", TOP / "build/tree")) / "tests/simulator/simulate"


class Run(NamedTuple):
    """The results of one script."""
    checks: list[dict[str, Any]]  # each has a node, its evidence and its verdict
    end: dict[str, Any]           # what the last event has printed
    failure: str                  # of the oracle or the judge
    last_verdict: str             # of a promotion, such as "veto 850"


def run_read(output: str) -> Run:
    """Parses the output of one script."""
    observed = [json.JSONDecoder().raw_decode(text)[0] for text in re.split(r"(?m)^observed ", output)[1:]]
    end: dict[str, Any] = next((item for item in observed if "evidence" not in item), {})
    failures = re.findall(r"(?m)^FAILED seed \d+: (.*)", output)
    verdicts = ["no request", *re.findall(r"(?m)^verdict \S+ (.*)", output)]
    checks = [item for item in observed if "evidence" in item]
    return Run(checks, end, failures[0] if failures else "" if end else "no result", verdicts[-1])


def simulate(scripts: list[list[str]]) -> list[Run]:
    """Runs each script on the cluster of the first script."""
    with tempfile.TemporaryDirectory() as directory:
        paths = [Path(directory, str(number)) for number in range(len(scripts))]
        for path, lines in zip(paths, scripts):
            path.write_text("\n".join(lines) + "\n")
        done = subprocess.run([PROGRAM, "--batch", *paths], capture_output=True, text=True, check=False)
    outputs = re.split(r"(?m)^script .*$", done.stdout)[1:]
    if len(outputs) != len(scripts):
        raise ValueError("the simulator has failed: " + done.stderr + done.stdout[-500:])
    return [run_read(output) for output in outputs]


def vetoes(check: dict[str, Any]) -> list[str]:
    """Returns the kind of each unproven finding: its rule, its reason, and the newest grant unless that is an ordinary one.

    "k=0" marks an asynchronous grant, and "unrecorded" a grant whose epoch row the candidate lacks."""
    evidence = check["evidence"]
    own = next(node.get("probe", {}) for node in evidence["nodes"] if node["name"] == check["node"])
    void = {grant["epoch"] for grant in evidence.get("grants", []) if grant.get("outcome") == "void"}
    marks = ""
    for grant in sorted(evidence.get("grants", []), key=lambda grant: int(grant["epoch"])):
        if grant["epoch"] not in void:
            marks = " k=0" * (not grant["contract"].get("k")) + " unrecorded" * (grant["epoch"] > own.get("epoch", grant["epoch"]))
    return list(dict.fromkeys("%d %s%s" % (finding["rule"], finding["reason"], marks)
                              for finding in check["verdict"]["findings"] if finding["outcome"] == "unproven"))
