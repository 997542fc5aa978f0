# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Compares what `vouch status` prints first with situations.txt, and runs the command that it prints."""
import json
import os
import re
import sys
import time
from typing import Any, Iterable

from commands_campaign import START
from labtest import PATIENCE_S, Failed, Lab, Report, lab, main

HERE = os.path.dirname(os.path.abspath(__file__))
FILE = os.path.join(HERE, "situations.txt")
NODES = ("n1", "n2", "n3")
SETTLED_S = 10  # what is written down has to stay so
HEAD = """What `vouch status` says first, as test_situations.py sees it on real nodes. n1 was the primary before. Where another
one took over, it is called n2 here. TIME and N stand for what differs from run to run.
"""


def sections(text: str) -> dict[tuple[str, str], str]:
    """{(situation, nodes): sentences}"""
    found = {}
    for part in re.split(r"^== ", text, flags=re.M)[1:]:
        title, _, said = part.partition("\n")
        situation, _, nodes = title.rpartition(", on ")
        found[situation, nodes] = said.strip("\n")
    return found


class Situations:
    def __init__(self, it: Lab, report: Report, rewrite: bool) -> None:
        self.it, self.report, self.rewrite = it, report, rewrite
        self.seen: dict[tuple[str, str], str] = {}
        with open(FILE, encoding="utf-8") as source:
            self.wanted = sections(source.read())

    def summary(self, node: str) -> Any:
        done = self.it.on(node, "vouch", "--output-as=json", "status", check=False)
        return json.loads(done.stdout)["summary"] if done.returncode == 0 else {"situation": done.stderr, "sentences": []}

    def said(self, summary: Any, names: Any) -> str:
        """The text of a summary, with what differs from run to run replaced."""
        lines = [one["text"] for one in summary["sentences"]]
        if "type" in summary:
            lines.append("    %s%s" % (summary["type"], "    (on %s)" % summary["on"] if "on" in summary else ""))
        lines += ["Also: " + one["text"] for one in summary.get("also", [])]
        text = re.sub(r"\b([0-9]{2} [A-Z][a-z]{2} )?[0-9]{2}:[0-9]{2}\b", "TIME", "\n".join(lines))
        text = re.sub(r" for (at least )?[0-9]+ s\b", " since TIME", text)  # a standby that was just started prints a duration
        text = re.sub(r"This node has [0-9]+ MB of WAL left to replay.*\n", "", text)  # differs from node to node
        text = re.sub(r" failed( [0-9]+ times)?\.", " failed N times.", text)
        return re.sub(r"\bn[123]\b", lambda name: names.get(name[0], name[0]), text)

    def is_told(self, situation: str, nodes: tuple[str, ...], code: str, names: Any = None) -> None:
        """Every one of these nodes prints the same, and what is on record for it."""
        names, key = names or {}, (situation, " ".join(sorted((names or {}).get(n, n) for n in nodes)))
        said: dict[str, str]
        wanted, said, changed, end = self.wanted.get(key), {}, time.monotonic(), time.monotonic() + PATIENCE_S
        while time.monotonic() < end:
            found = {node: self.summary(node) for node in nodes}
            before, said = said, {node: self.said(found[node], names) for node in nodes}
            if before != said:
                changed = time.monotonic()
            told = set(said.values())
            if all(one["situation"] == code for one in found.values()) and len(told) == 1 and (
                    told == {wanted} or self.rewrite and time.monotonic() > changed + SETTLED_S):
                break
            time.sleep(0.5)
        self.seen[key] = said[nodes[0]]
        self.report.check("situations: %s, on %s" % key, self.rewrite or set(said.values()) == {wanted}, said)

    def typed(self, node: str) -> None:
        """Runs the command that this node advises, on the node that it names."""
        summary = self.summary(node)
        command, place = summary["type"].replace("TEXT", "'seen by a person'"), summary.get("on", node)
        print("# on %s: %s" % (place, command), flush=True)
        if command == "systemctl start pacemaker":  # the lab's nodes have no systemd
            command = START
        for asks in ("vouch rejoin", "vouch contract", "vouch setup"):  # nobody answers here
            command = command.replace(asks, asks.replace("vouch", "vouch --yes"))
        done = self.it.on(place, "sh", "-c", command, check=False, timeout=150)
        self.report.check("situations: on %s '%s' is accepted" % (place, summary["type"]), done.returncode == 0,
                          done.stderr + done.stdout)

    def is_well(self, what: str, nodes: Iterable[str] = NODES) -> None:
        """The commands and waiting have restored the initial state."""
        end, last = time.monotonic() + PATIENCE_S, {}
        while time.monotonic() < end:
            last = {node: self.summary(node) for node in nodes}
            if all(one["situation"] == "well" and not one["also"] and len(one["sentences"]) == 2 for one in last.values()):
                break
            time.sleep(0.5)
        else:
            raise Failed("%s: it does not become well: %s" % (what, last))
        self.report.check("situations: %s: it ends as promised" % what, True)

    def at_home(self) -> None:
        """n1 is the primary again."""
        if self.it.promoted() != "n1":
            self.it.on("n2", "vouch", "--quiet", "--yes", "switchover", "n1", timeout=150)
        self.is_well("n1 is the primary again")


def write(seen: dict[tuple[str, str], str]) -> None:
    """The file again, with what was seen now in the place of what stood there."""
    with open(FILE, encoding="utf-8") as source:
        known = sections(source.read())
    known.update(seen)
    with open(FILE, "w", encoding="utf-8") as out:
        out.write(HEAD + "".join("\n== %s, on %s\n%s\n" % (*key, said) for key, said in known.items()))


def situations(report: Report, rewrite: bool, wanted: list[str], known: dict[str, Any]) -> None:
    with lab("si", "--server-module", "on") as it:
        s = Situations(it, report, rewrite)
        s.is_well("a new cluster")
        try:
            for name in wanted or known:
                known[name](s)
        finally:
            if s.rewrite:
                write(s.seen)


def run(known: dict[str, Any], more: Any = None) -> Any:
    chosen = sys.argv[1:]
    del sys.argv[1:]  # main() takes names of tests
    rewrite, names = "--rewrite" in chosen, [word for word in chosen if word != "--rewrite"]
    tests: dict[str, Any] = {
        name: lambda report, one=one: one(report, rewrite) for name, one in (more or {}).items() if name in names or not names}
    if not names or set(names) - set(more or {}):
        tests["situations"] = lambda report: situations(report, rewrite, [name for name in names if name in known], known)
    return main(tests)
