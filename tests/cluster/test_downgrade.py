#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-A1: a cluster of this release goes back to the former one as the manual describes, node by node and under
load. The former release then proves a failover from what this one stored."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
import releases  # noqa: E402
from labtest import lab, main  # noqa: E402
from leaving import SHELL  # noqa: E402
from manual import commands  # noqa: E402
from rolling import admitted, power_cut, switch_over, verified  # noqa: E402
from standbys import everybody_counts  # noqa: E402

EPOCHS = "select string_agg(e::text, ' ' order by epoch) from pg_vouch.epoch e"
SCHEMAS = "select string_agg(nspname, ' ') from pg_namespace where nspname ~ 'vouch'"


def is_here(release):
    if not releases.is_here(release):
        print("skip downgrade: this clone lacks commit %s: git fetch --unshallow" % release, flush=True)
    return releases.is_here(release)


def downgrade(report, it, node, release):
    # A node has no packages: the lab swaps the files in the place of the second line.
    away, _, back = commands("rolling-upgrade.md", "Downgrade vouch")[0].splitlines()
    it.on(node, "bash", "-c", SHELL + away.replace("n3", node), timeout=300)
    it.run("stage", node, releases.stage(release))
    it.on(node, "bash", "-c", SHELL + back.replace("n3", node), timeout=300)
    it.wait_for("all stream", it.all_stream)
    everybody_counts(it)
    done = it.on(node, "vouch", "history", check=False)
    report.check("downgrade: %s counts again, and reads its history" % node, done.returncode == 0, done.stderr)


def previous(report, release=releases.PREVIOUS):
    """Release 0.4.0 reads the records in the schema vouch. After one standby, the other nodes are downgraded at once."""
    if not is_here(release):
        return
    former = releases.stage(release)
    with lab("dp", "--frugal", "--unlink-agents", "--server-module", "on") as it:
        it.run("workload", "start", "--rate", "5")
        switch_over(it, "n2")
        rows = it.sql("n2", EPOCHS)
        downgrade(report, it, "n3", release)
        admitted(it)
        report.check("previous: the records are in the schema vouch when n3 can take over",
                     it.sql("n2", EPOCHS.replace("pg_vouch", "vouch")) == rows, it.sql("n2", SCHEMAS))
        anew.disable(it)
        for node in ("n1", "n2"):
            it.run("stage", node, former)
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
        it.wait_for("all stream", it.all_stream)
        admitted(it)
        report.check("previous: only the schema vouch is left", it.sql(it.promoted(), SCHEMAS) == "vouch", it.sql(it.promoted(), SCHEMAS))
        request = it.decisions("n2")[-1]["request"]
        for words in (["explain", request], ["explain", "--proof", request], ["--output-as=json", "explain", request], ["files"]):
            done = it.on("n2", "vouch", *words, check=False)
            report.check("previous: 0.4.0 runs vouch %s on what this release stored" % words[0], done.returncode == 0, done)
        power_cut(report, it, "back on 0.4.0")
        verified(report, it, "previous")


if __name__ == "__main__":
    sys.exit(main({"previous": previous}))
