# SPDX-License-Identifier: GPL-2.0-or-later
"""decisions.txt: what the kernel finds of each golden case, in its codes, a line for each case. A line changes when the
kernel judges otherwise, and not when only the wording changes."""
import itertools
import os
from typing import Any

PATH = os.path.join(os.path.dirname(os.path.abspath(__file__)), "decisions.txt")
USUAL = "fenced-in-sync"  # the case that all others are compared with
MARKS = {"holds": "+", "unproven": "!", "not-open": "-"}
HEAD = f"""\
# The decision of each golden case. `tests/cases/run_cases VOUCH --rewrite` writes this table, and `tests/run cases` compares it.
#
# {USUAL} has what was found of every rule; the other lines have only what differs from it:
#   600!READY_PAUSED     the rule is not proven, which is a veto, and why
#   330+FENCED:n1        the rule holds, or the route is open; of n1. Where no node is named it is the candidate, or all.
#   320-SEAL_ABSENT:n1   the route is not open, or the rule is not needed
#   320,350~             nothing was found of these rules
"""

Verdict = dict[str, Any]


def decision(verdict: Verdict) -> str:
    """As a case expects it: "permit", or "veto RULE"."""
    return "permit" if verdict["decision"] == "permit" else f"veto {verdict['rule']}"


def found(verdict: Verdict) -> dict[int, list[str]]:
    """Of each rule the codes of its findings: a rule about nodes has one for each."""
    codes: dict[int, list[str]] = {}
    for finding in verdict["findings"]:
        node = finding.get("node", verdict.get("candidate"))
        of_node = "" if node == verdict.get("candidate") else ":" + node
        codes.setdefault(finding["rule"], []).append(MARKS[finding["outcome"]] + finding["reason"] + of_node)
    return codes


def line(name: str, verdict: Verdict, usual: Verdict) -> str:
    """What differs from the usual verdict; neighbours that are equal stand together."""
    here, there = found(verdict), {} if name == USUAL else found(usual)
    differs = [(rule, code) for rule in sorted(here) if here[rule] != there.get(rule) for code in here[rule]]
    differs += [(rule, "~") for rule in sorted(there.keys() - here.keys())]
    codes = [",".join(str(rule) for rule, _ in some) + code for code, some in itertools.groupby(differs, lambda one: one[1])]
    return f"{name:<55} {decision(verdict):<8} {' '.join(codes)}".rstrip()


def read() -> dict[str, str]:
    """The table as it is: the line of each case."""
    if not os.path.exists(PATH):
        return {}
    with open(PATH, encoding="utf-8") as file:
        return {text.split()[0]: text.rstrip("\n") for text in file if text.strip() and not text.startswith("#")}


def write(lines: dict[str, str]) -> None:
    with open(PATH, "w", encoding="utf-8") as file:
        file.write(HEAD + "\n" + "".join(lines[name] + "\n" for name in sorted(lines)))
