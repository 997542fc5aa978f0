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


def without_module(report):
    """0.4.0 runs without the server module. n1 is upgraded in place, and cannot load the module at first."""
    def has_module(node):
        return '"active": true' in (it.sql(node, "select current_setting('vouch.state', true)") or "")

    def printed(node, command):
        return " ".join(it.on(node, "vouch", command, check=False).stdout.split())

    def is_required(node):
        return it.on(node, "test", "-e", "/var/lib/vouch/pgsql/module-required", check=False).returncode == 0

    with lab("uw", "--frugal", "--unlink-agents", "--server-module", "off", stage=releases.stage(releases.PREVIOUS)) as it:
        it.on("n1", "crm_resource", "--resource", "pgsql", "--delete-parameter", "server_module")
        for node in NODES:
            it.on(node, "sed", "-i", "/^server_module/d", "/etc/vouch/pgsql.conf")
        it.run("workload", "start", "--rate", "10")
        upgrade(it, "n3")
        report.check("without module: only the upgraded node loads the module", [has_module(n) for n in NODES] == [False, False, True])
        failover(report, it, "n1", "n3", "from 0.4.0 to the only node with the module")
        admitted(it)
        plan = it.on("n3", "vouch", "contract", "set", "--k=2", "--dry-run", check=False)
        report.check("without module: beside 0.4.0, a contract change needs a restart", "earlier release" in plan.stdout + plan.stderr, plan)
        failover(report, it, "n3", "n2", "from the only node with the module to 0.4.0")
        it.run("stage", "n1", STAGE)
        failover(report, it, "n2", "n1", "to an upgraded node whose server has no module")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        upgrade(it, "n2")
        status = printed("n2", "status")
        report.check("without module: status reports the missing guarantee, and the fix",
                     "a query timeout can confirm a commit" in status and "run: vouch restart n1" in status, status)
        report.check("without module: so do the metrics", 'servers_without_module{cluster="pgsql"} 1' in printed("n2", "metrics"))
        report.check("without module: the primary keeps running", it.sql("n1", "select pg_postmaster_start_time()") == started)
        it.run("module", "hide", "n1")
        failover(report, it, "n1", "n2", "from the last server without the module")
        report.check("without module: the veto has not begun", not has_module("n1") and not any(map(is_required, NODES)))
        it.run("module", "restore", "n1")
        it.on("n2", "vouch", "--yes", "restart", "n1", timeout=200)
        report.check("without module: every server has the module, and every node requires it",
                     it.becomes(lambda: all(has_module(node) and is_required(node) for node in NODES)))
        report.check("without module: the records move to pg_vouch with every epoch", it.becomes(lambda: it.sql(
            "n2", "select to_regnamespace('vouch') is null and count(*) = max(epoch) from pg_vouch.epoch") == "t"))
        failover(report, it, "n2", "n1", "when all have the module")
        it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "server_module", "--parameter-value", "on")
        upgrade(it, "n3", releases.stage(releases.PREVIOUS))
        failover(report, it, "n1", "n3", "to a node that was downgraded to 0.4.0")
        report.check("without module: 0.4.0 keeps the module, and reads the history", has_module("n3") and "n3" in printed("n3", "history"))
        verified(report, it, "without module")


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
        sys.exit(main({"rolling": rolling, "before-majority": before_majority, "without-module": without_module, "join": join,
                       "cascade": cascade}))
    print("skip rolling: this clone lacks commit %s: git fetch --unshallow" % releases.WITHOUT_WITNESSES)
