#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a rolling upgrade from the last release without witnesses loses nothing under load, with a failover in each direction.
vouch status warns for as long as a node has that release, also while the node is off."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
import releases  # noqa: E402
from labtest import STAGE, lab, main  # noqa: E402
from rolling import NODES, back, power_cut, upgrade  # noqa: E402


def warns(it, node, of):
    return of + " an earlier release" in " ".join(it.on(node, "vouch", "status").stdout.split())


def admitted(it):
    """A node that was rewound is eligible again only then."""
    it.wait_for("both standbys could take over", lambda: '"situation":"well"' in "".join(
        it.on(it.promoted(), "vouch", "--output-as=json", "status").stdout.split()))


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
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("rolling: nothing acknowledged is lost, and there were never two primaries", done.returncode == 0,
                     done.stdout + done.stderr)
        print("# " + " ".join(done.stdout.split()), flush=True)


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
        sys.exit(main({"rolling": rolling, "join": join, "cascade": cascade}))
    print("skip rolling: this clone lacks commit %s: git fetch --unshallow" % releases.WITHOUT_WITNESSES)
