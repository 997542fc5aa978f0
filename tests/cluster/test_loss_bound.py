#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1: the bound of a data loss stops growing once the former primary is fenced or declared down, and stays true."""
import os
import sys
import time
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from declaring import fencing_limit  # noqa: E402
from labtest import PATIENCE_S, Lab, Report, lab, main  # noqa: E402
from shared_cluster import await_standbys  # noqa: E402
from signing import await_clocks, missing_on, offer_of, outside, sign  # noqa: E402
from data_loss import losses  # noqa: E402

STANDBYS = ["n2", "n3"]
DECIDING_S = 8
# A node compares the clocks once a minute, and each comparison has its own error.
CLOCKS_MS = 2000


def commits_lose(it: Lab) -> None:
    """n1 acknowledges commits that no standby receives."""
    await_standbys(it)
    await_clocks(it, STANDBYS, "n1")
    for node, other in (STANDBYS, STANDBYS[::-1]):
        await_clocks(it, [node], other)
    it.run("workload", "start")
    it.wait_for("the clients commit", lambda: int(it.sql("n2", "select count(*) from acked")) > 20)
    for node in STANDBYS:
        it.block(node, "n1")
    it.wait_for("n2 lacks commits", lambda: len(missing_on(it, "n2")) > 20)


def stays(report: Report, it: Lab) -> dict[str, Any]:
    first = {node: offer_of(it, node) for node in STANDBYS}
    time.sleep(DECIDING_S)
    for node in STANDBYS:
        loss = offer_of(it, node)
        report.check("on %s, the bound does not grow" % node, loss["at_most_ms"] < first[node]["at_most_ms"] + CLOCKS_MS, (first[node], loss))
        missing = missing_on(it, loss["node"])
        report.check("on %s, it covers every lost commit" % node, missing and not outside(loss, missing), (loss, missing[-1:]))
    return loss


def accept(report: Report, it: Lab, loss: dict[str, Any]) -> None:
    report.command("the operator accepts the loss", sign(it, loss["node"], "vouch accept-loss", "n1"))
    recorded = losses(it, loss["node"])[0]
    report.check("the record has the same bound", recorded["at_most_ms"] < loss["at_most_ms"] + CLOCKS_MS, (loss, recorded))


def fenced(report: Report) -> None:
    with lab("bf", "--frugal", "--sync-k", "0") as it:
        commits_lose(it)
        it.run("power", "off", "n1")
        it.run("workload", "stop")
        accept(report.about("fenced"), it, stays(report.about("fenced"), it))


def declared(report: Report) -> None:
    with lab("bd", "--frugal", "--sync-k", "0") as it:
        fencing_limit(it)
        commits_lose(it)
        it.run("power", "cut", "n1")
        it.run("workload", "stop")
        it.wait_for("Pacemaker has lost n1", lambda: "UNCLEAN" in it.on("n2", "crm_mon", "-1").stdout)
        it.on("n2", "vouch", "--yes", "assert-down", "n1", "--fenced", "--reason=unplugged", timeout=PATIENCE_S)
        stays(report.about("declared down"), it)
        it.on("n2", "vouch", "assert-down", "n1", "--revoke")
        accept(report.about("confirmed"), it, stays(report.about("only confirmed to Pacemaker"), it))


if __name__ == "__main__":
    sys.exit(main({"fenced": fenced, "declared": declared}))
