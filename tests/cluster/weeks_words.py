# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares the first lines of `vouch status` with what the servers and the network are."""
import importlib
import json
import re
import typing

from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")

# What a machine may report that is cut off from the others.
ALONE = ("cut-off", "cut-off-primary", "outside", "too-few-nodes", "two-primaries", "unpromoted-primary")


def wrong(node: str, state: str, situation: str, first: str, primary: typing.Optional[str]) -> str:
    """Why this first line is none for what is so; nothing if it is right."""
    named = re.match(r"(n[0-9])\S* (is the primary|accepts writes)", first)
    if state == "cut":
        return "" if situation in ALONE else "%s is cut off, and says: %s" % (node, first)
    if named and named[1] != primary:
        return "%s says '%s', and the primary is %s" % (node, first, primary)
    if first.startswith("No primary") and primary:
        return "%s says '%s', and %s is the primary" % (node, first, primary)
    return ""


def status_check(c: Cluster) -> typing.Tuple[typing.Dict[str, str], typing.List[str]]:
    """The situation that each node reports, and what is wrong in that. Whatever changed meanwhile is ignored."""
    told: typing.Dict[str, str] = {}
    found: typing.List[str] = []
    for node in c.inside.database_nodes:
        before = c.state(node), c.it.promoted(), "cut" in map(c.state, c.nodes)
        if before[0] not in ("up", "cut"):
            continue
        try:
            done = c.it.on(node, "vouch", "--output-as=json", "status", check=False, timeout=60)
            summary = json.loads(done.stdout)["summary"]
        except (labtest.Failed, ValueError, KeyError) as error:
            found.append("%s says nothing: %s" % (node, error))
            continue
        if before != (c.state(node), c.it.promoted(), "cut" in map(c.state, c.nodes)):
            continue
        told[node] = summary["situation"]
        # A primary that is cut off is still one to the witness, and to nobody else.
        if not before[2] or before[0] == "cut":
            name, _, rest = summary["sentences"][0]["text"].partition(" ")
            found.append(wrong(node, before[0], told[node], c.inside.node_called(name) + " " + rest, before[1]))
    return told, [text for text in found if text]
