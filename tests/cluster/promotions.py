# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Waits for promotions and vetoes, and reads their records."""
import json
import xml.etree.ElementTree
from typing import Any, Iterable

from anew import NODES
from labtest import PG_BIN, Lab

# As somebody would who finds the database down: without the agent's command line, ...
PLAINLY = """
cd /var/lib/postgresql/vouch && rm -f standby.signal
%spg_ctl -D . -l /var/log/postgresql/by-hand.log -w start
""" % PG_BIN
AS_POSTGRES = ("runuser", "-u", "postgres", "--")
REQUEST_S = 15  # how long one request may take before it is repeated


def show(it: Lab, node: str) -> Any:
    return json.loads(it.on(node, "vouch", "--output-as=json", "contract", "show").stdout)


def primary(it: Lab) -> str:
    """The node that is promoted, once it takes writes and both others count."""
    def ready() -> bool:
        node = it.promoted()
        if node is None:
            return False
        seen = show(it, node)
        return it.all_stream() and seen["holder"] == node and sum(m["counts"] for m in seen["members"]) == 2

    it.wait_for("a primary with two standbys that count", ready)
    return it.promoted()


def ask_again(it: Lab) -> None:
    """As an operator does after a veto, until the last primary is back far enough to be the one that is asked; wherever
    somebody was refused, and with the reason on record here."""
    def asked() -> bool:
        refused = [n for n in NODES if it.decisions(n)[:1] and it.decisions(n)[0]["outcome"] == "denied"]
        if it.promoted() is None and refused:
            for n in refused:
                print("# asked again: %s: %s" % (n, it.verdict(n)["why"]), flush=True)
                it.on(n, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", n, check=False)
            it.run("wait", "promoted", check=False, wait_s=REQUEST_S)
        return it.promoted() is not None

    it.wait_for("somebody is promoted after a new request", asked)


def ended(it: Lab, node: str, epoch: int) -> Any:
    """Returns the outcome of this epoch's grant in the CIB."""
    cib = xml.etree.ElementTree.fromstring(it.on(node, "cibadmin", "--query", "--scope", "crm_config").stdout)
    grants = [json.loads(pair.attrib["value"]) for pair in cib.iter("nvpair") if pair.get("id", "").find("-grant-") > 0]
    return next((grant["outcome"] for grant in grants if grant["epoch"] == epoch), None)


def asked(it: Lab, nodes: Iterable[str], before: int) -> bool:
    """One of them was asked since, and none is being asked now."""
    return it.attempts(nodes) > before and all(
        d["outcome"] in ("succeeded", "denied", "failed", "aborted_on_crash", "rejected") for n in nodes for d in it.decisions(n))


def open_rules(it: Lab, nodes: Iterable[str]) -> list[list[int]]:
    """For each of those who were refused when they were asked last: the rules that were not proven."""
    return [[f["rule"] for f in it.verdict(n)["findings"] if f["outcome"] == "unproven"]
            for n in nodes if it.decisions(n)[:1] and it.decisions(n)[0]["outcome"] == "denied"]
