#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a rolling upgrade from an earlier release loses nothing under load, with a failover in each direction.
vouch status warns for as long as a node has a release without witnesses, also while the node is off."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
import releases  # noqa: E402
from labtest import STAGE, lab, main  # noqa: E402
from rolling import NODES, admitted, back, failover, power_cut, upgrade, verified  # noqa: E402
from witnessing import grants, stores_grants  # noqa: E402


def warns(it, node, of):
    return of + " an earlier release" in " ".join(it.on(node, "vouch", "status").stdout.split())


def rolling(report):
    with lab("ur", "--frugal", stage=releases.stage(releases.WITHOUT_WITNESSES)) as it:
        it.run("workload", "start", "--rate", "10")
        upgrade(it, "n3")
        report.check("rolling: status names the nodes of the earlier release", warns(it, "n3", "n1 and n2 have"))
        admitted(it)
        it.on("n1", "vouch", "--yes", "switchover", "n3", timeout=200)
        it.wait_for("all follow n3", it.all_stream)
        admitted(it)
        back(it, power_cut(report, it, "from this release to the earlier one"))
        admitted(it)
        old = it.promoted()
        # Only the package is replaced: neither Pacemaker nor PostgreSQL is restarted.
        it.run("stage", next(n for n in NODES if n not in (old, "n3")), STAGE)
        power_cut(report, it, "from the earlier release to this one")
        report.check("rolling: status names the node that is off", it.becomes(lambda: warns(it, "n3", old + " has")))
        it.run("stage", old, STAGE)
        back(it, old)
        report.check("rolling: the warning ends", it.becomes(lambda: not any(warns(it, n, "") for n in NODES)))
        verified(report, it, "rolling")


def before_majority(report):
    """The members of the earlier release store no grants. Each release takes over from the other, beside a member of either."""
    if not releases.is_here(releases.WITHOUT_MAJORITY):
        print("skip before majority: this clone lacks commit %s: git fetch --unshallow" % releases.WITHOUT_MAJORITY)
        return
    with lab("um", "--frugal", "--unlink-agents", stage=releases.stage(releases.WITHOUT_MAJORITY)) as it:
        it.run("workload", "start", "--rate", "10")
        upgrade(it, "n3")
        report.check("before majority: the job grants starts on the upgraded node", it.becomes(lambda: stores_grants(it, "n3")))
        failover(report, it, "n1", "n3", "from 0.3.0 to the only upgraded node")
        failover(report, it, "n3", "n2", "from the only upgraded node to 0.3.0")
        report.check("before majority: the upgraded node stores a grant of 0.3.0", it.becomes(
            lambda: max(grants(it, "n3").items()) == max(grants(it, "n2").items())))
        # Only the package is replaced. The primary's worker is still that of 0.3.0, which does not know the job.
        started = it.sql("n2", "select pg_postmaster_start_time()")
        it.run("stage", "n2", STAGE)
        report.check("before majority: the job starts on a primary that keeps running", it.becomes(lambda: stores_grants(it, "n2")) and
                     it.sql("n2", "select pg_postmaster_start_time()") == started)
        failover(report, it, "n2", "n1", "from this release to the last node of 0.3.0")
        failover(report, it, "n1", "n3", "from the last node of 0.3.0 to this release")
        upgrade(it, "n1")
        failover(report, it, "n3", "n1", "when all are upgraded")
        report.check("before majority: every member stores the last grant", it.becomes(
            lambda: all(stores_grants(it, node) and max(grants(it, node).items()) == max(grants(it, "n1").items()) for node in NODES)))
        verified(report, it, "before majority")


def join(report):
    """The earlier release sends the configuration files in its invitation. The joining nodes have none."""
    with lab("uj", "--frugal", "--no-database", stage=releases.stage(releases.WITHOUT_WITNESSES)) as it:
        fresh.server_make(it, "n1")
        it.on("n1", "sh", "-c", "echo work_mem=7MB >>%s/postgresql.conf" % fresh.ETC)
        it.sql("n1", "create table kept as select 1")
        for node in NODES[1:]:
            fresh.databases_remove(it, node)
            it.run("stage", node, STAGE)
        fresh.set_up(it)
        it.run("power", "off", "n1")
        query = "select pg_is_in_recovery(), *, current_setting('work_mem') from kept"
        report.check("join: a node that joined a primary of the earlier release takes over with its data and settings",
                     it.becomes(lambda: "f|1|7MB" in [it.sql(node, query) for node in NODES[1:]]))


def cascade(report):
    """Only the package is replaced. The earlier release has started n3 so that it can stream only from a primary."""
    with lab("uc", "--frugal", stage=releases.stage(releases.WITHOUT_WITNESSES)) as it:
        def is_restricted():
            return " target_session_attrs='read-write'" in it.sql("n3", "select pg_read_file('postmaster.opts')")

        for node in NODES:
            it.run("stage", node, STAGE)
        started = [it.sql(node, "select pg_postmaster_start_time()") for node in NODES[:2]]
        report.check("cascade: n3 is restricted to a primary", is_restricted())
        it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "cascade", "--parameter-value", "n3:n2")
        report.check("cascade: the agent restarts n3 without that restriction", it.becomes(lambda: not is_restricted()))
        report.check("cascade: the other servers keep running",
                     started == [it.sql(node, "select pg_postmaster_start_time()") for node in NODES[:2]])


if __name__ == "__main__":
    if releases.is_here(releases.WITHOUT_WITNESSES):
        sys.exit(main({"rolling": rolling, "before-majority": before_majority, "join": join, "cascade": cascade}))
    print("skip rolling: this clone lacks commit %s: git fetch --unshallow" % releases.WITHOUT_WITNESSES)
