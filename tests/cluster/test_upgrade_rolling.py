#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a rolling upgrade from 0.4.0 loses nothing under load, with a failover in each direction. An older member is refused."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from labtest import STAGE, lab, main  # noqa: E402
from rolling import NODES, admitted, failover, upgrade, verified  # noqa: E402


def unsupported(report):
    """n3 gets 0.3.0. The primary keeps running, but nothing that needs a promotion is begun until n3 has 0.4.0."""
    refusal = "n3 runs a release of vouch before 0.4.0"

    def printed(node, *words):
        done = it.on(node, "vouch", *words, check=False, timeout=200)
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    older, previous = releases.stage(releases.UNSUPPORTED), releases.stage(releases.PREVIOUS)
    with lab("uo", "--frugal", "--unlink-agents", "--server-module", "off") as it:
        it.run("workload", "start", "--rate", "5")
        admitted(it)
        started = it.sql("n1", "select pg_postmaster_start_time()")
        upgrade(it, "n3", older)
        for node in ("n1", "n2"):
            report.check("unsupported: vouch status on %s names n3" % node,
                         it.becomes(lambda node=node: refusal in printed(node, "status")[1]), printed(node, "status"))
        for node, command in (("n2", "check"), ("n1", "--yes switchover n2"), ("n1", "--yes restart n1"), ("n1", "--yes contract set --k=2")):
            code, text = printed(node, *command.split())
            report.check("unsupported: vouch %s refuses" % command, code != 0 and refusal in text, (code, text))
        text = printed("n1", "status")[1]
        report.check("unsupported: vouch status blames nothing else, and promises no failover",
                     "does not respond" not in text and "can take over" not in text, text)
        report.check("unsupported: the primary keeps running, and is healthy", printed("n1", "health", "primary")[0] == 0 and
                     it.sql("n1", "select pg_postmaster_start_time()") == started)
        upgrade(it, "n3", previous)
        failover(report, it, "n1", "n2", "once n3 has 0.4.0")
        verified(report, it, "unsupported")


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
        report.check("without module: beside 0.4.0, a contract change needs a restart",
                     "0.4.0 without the server module" in " ".join((plan.stdout + plan.stderr).split()), plan)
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


if __name__ == "__main__":
    if releases.is_here(releases.UNSUPPORTED):
        sys.exit(main({"unsupported": unsupported, "without-module": without_module}))
    print("skip rolling: this clone lacks commit %s: git fetch --unshallow" % releases.UNSUPPORTED)
