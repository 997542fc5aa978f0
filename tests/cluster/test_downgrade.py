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
from rolling import NODES, admitted, failover, is_stopped, power_cut, standby, switch_over, verified  # noqa: E402
from standbys import everybody_counts  # noqa: E402
from witnessing import roles, stores_grants  # noqa: E402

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


def downgraded(report, release=releases.LAST):
    if not is_here(release):
        return
    releases.stage(release)
    with lab("dg") as it:
        it.run("workload", "start", "--rate", "5")
        for node in ("n3", "n2", "n1"):
            downgrade(report, it, node, release)
        power_cut(report, it, "back on the former release")
        verified(report, it, "downgrade")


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
        power_cut(report, it, "back on 0.4.0")
        verified(report, it, "previous")


def before_majority(report, release=releases.WITHOUT_MAJORITY):
    """The job "grants" outlasts the stop of the server, and its last report stays in Pacemaker until the node restarts."""
    if not is_here(release):
        return
    releases.stage(release)
    with lab("dm", "--frugal", "--unlink-agents") as it:
        it.run("workload", "start", "--rate", "10")
        switch_over(it, "n3")
        downgrade(report, it, "n2", release)
        report.check("downgrade: the job grants ends on n2", it.becomes(lambda: not stores_grants(it, "n2")))
        failover(report, it, "n3", "n1", "beside a downgraded node")
        for node in ("n3", "n1"):
            downgrade(report, it, node, release)
        report.check("downgrade: the job ends on every node", it.becomes(lambda: not any(stores_grants(it, node) for node in NODES)))
        for node in ("n1", "n3"):
            replays = [it.on(node, "vouch", "replay", one["request"], check=False) for one in it.decisions(node)]
            report.check("downgrade: %s replays the decisions of this release" % node,
                         replays and all(done.returncode == 0 for done in replays), replays)
            done = it.on(node, "vouch", "files", check=False)
            report.check("downgrade: %s lists its state files" % node, done.returncode == 0, done.stdout + done.stderr)
        admitted(it)
        power_cut(report, it, "back on the former release")
        verified(report, it, "downgrade")


def interrupted(report, release=releases.WITHOUT_MAJORITY):
    """The primary is lost between the installation and the end of the standby mode. No agent of the former release has run on
    that node, whose records in Pacemaker still promise that it stores each grant."""
    if not is_here(release):
        return
    former = releases.stage(release)
    with lab("di", "--frugal", "--unlink-agents", "--stonith-action", "off") as it:
        primary, successor, stopped = roles(it)
        it.run("workload", "start", "--rate", "10")
        standby(it, stopped, True)
        it.wait_for("the standby is stopped", lambda: is_stopped(it, stopped))
        it.run("wait", "idle")
        it.run("stage", stopped, former)
        report.check("interrupted: the job grants ends in standby mode", it.becomes(lambda: not stores_grants(it, stopped)))
        it.run("power", "off", primary)
        report.check("interrupted: the other standby takes over without an operator", it.becomes(lambda: it.promoted() == successor))
        print("# the attempts, newest first: %s" % [(one["outcome"], one.get("why")) for one in it.decisions(successor)], flush=True)
        standby(it, stopped, False)
        it.wait_for("the downgraded node streams", lambda: it.all_stream(1))
        verified(report, it, "interrupted")


if __name__ == "__main__":
    sys.exit(main({"downgraded": downgraded, "before-receipts": lambda report: downgraded(report, releases.WITHOUT_RECEIPTS),
                   "previous": previous, "before-majority": before_majority, "interrupted": interrupted}))
