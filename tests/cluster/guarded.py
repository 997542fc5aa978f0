# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Puts a cluster of PAF under the guard."""
import os
import subprocess
from typing import Any

from anew import NODES
from labtest import TOP, Lab, Report

# The same resource, with the guard before its agent: the other agent's parameters stay as they are.
GUARD = ('<primitive id="pgsql" class="ocf" provider="vouch" type="guard">'
         '<instance_attributes id="pgsql-attributes">'
         '<nvpair id="pgsql-attributes-agent" name="agent" value="heartbeat:pgsqlms"/>'
         '</instance_attributes></primitive>')


def holds(verdict: Any, rule: int) -> bool:
    return any(f["rule"] == rule and f["outcome"] == "holds" for f in verdict["findings"])


def counting(it: Lab, node: str) -> int:
    return int(it.sql(node, "select count(*) from acked"))


def under_guard(it: Lab) -> bool:
    """Every server was started through the guard, one of them is the primary."""
    return it.promoted() is not None and all(
        it.sql(n, "show cluster_name").startswith("vouch:pgsql:%s:" % n) for n in NODES)


def migration(it: Lab, report: Report) -> None:
    done = it.on("n1", "vouch", "adopt")
    report.check("guard: PAF's running primary is adopted", "n1 is the primary" in done.stdout,
                 done.stdout + done.stderr)
    it.on("n1", "cibadmin", "--modify", "--allow-create", "--xml-text", GUARD, "--scope", "resources")
    it.wait_for("all servers were started through the guard", lambda: under_guard(it))
    report.check("guard: PAF's cluster runs under the guard", it.promoted() == "n1", it.promoted())
    shown = it.on("n1", "crm_resource", "--resource", "pgsql", "--query-xml").stdout
    report.check("guard: PAF's own parameters are untouched", 'name="pgdata"' in shown and 'name="bindir"' in shown, shown)
    verdict = it.verdict("n1")
    report.check("guard: its promotion was permitted, as the same holder's",
                 verdict["decision"] == "permit" and holds(verdict, 530), verdict["why"])
    rows = counting(it, "n1")
    it.wait_for("writes go on", lambda: counting(it, it.promoted()) > rows + 50)


def packages() -> None:
    subprocess.run([os.path.join(TOP, "contrib", "packages-install"), os.path.join(TOP, "contrib", "lab", "packages"),
                    os.path.join(TOP, "contrib", "lab", "packages-paf")], check=True)
