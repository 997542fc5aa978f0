#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-A1: a cluster of this release goes back to the former one as the manual describes, node by node and under
load. The former release then proves a failover from what this one stored."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from labtest import lab, main  # noqa: E402
from leaving import SHELL  # noqa: E402
from manual import commands  # noqa: E402
from rolling import power_cut  # noqa: E402
from standbys import everybody_counts  # noqa: E402


def downgraded(report, release=releases.LAST):
    if not releases.is_here(release):
        print("skip downgrade: this clone lacks commit %s: git fetch --unshallow" % release, flush=True)
        return
    former = releases.stage(release)
    # A node has no packages: the lab swaps the files in the place of the second line.
    away, _, back = commands("rolling-upgrade.md", "Downgrade vouch")[0].splitlines()
    with lab("dg") as it:
        it.run("workload", "start", "--rate", "5")
        for node in ("n3", "n2", "n1"):
            it.on(node, "bash", "-c", SHELL + away.replace("n3", node), timeout=300)
            it.run("stage", node, former)
            it.on(node, "bash", "-c", SHELL + back.replace("n3", node), timeout=300)
            it.wait_for("all stream", it.all_stream)
            everybody_counts(it)
            done = it.on(node, "vouch", "history", check=False)
            report.check("downgrade: %s counts again, and reads its history" % node, done.returncode == 0, done.stderr)
        power_cut(report, it, "back on the former release")
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("downgrade: nothing acknowledged is lost, and there were never two primaries", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"downgraded": downgraded, "before-receipts": lambda report: downgraded(report, releases.WITHOUT_RECEIPTS)}))
