#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""After a failed fdatasync, the page cache has WAL that the disk lacks. That WAL must neither raise a high-water mark, nor be
reported by a restarted server (P6-S1, P6-F3)."""
import contextlib
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from failing_disk import disk  # noqa: E402
from labtest import Failed, lab, main  # noqa: E402
from rolling import NODES  # noqa: E402

INSERT = "set synchronous_commit = local; insert into kept values (0)"
KEPT = "select count(*) from kept where it > 0"


def incarnations(it):
    it.wait_for("all servers run", lambda: all(it.sql(node, "select 1") for node in NODES))
    return [it.sql(node, "show cluster_name") for node in NODES]


def await_failed_start(it, node):
    it.wait_for("fdatasync has failed on " + node, lambda: it.on(
        node, "grep", "PANIC: *could not fdatasync", "/var/log/postgresql/vouch.log"))
    it.wait_for("the agent cannot start the server on " + node, lambda: it.on(node, "test", "-e", "/var/lib/vouch/pgsql/down"))


def boot(it, disks):
    """Pacemaker may fence a node while that node boots. The node is then powered on again."""
    for one in disks:
        if one.is_unmounted():
            one.power_on()
    return all(it.sql(node, "select 1") for node in NODES)


@contextlib.contextmanager
def after_outage(name):
    """All disks fail, each with WAL in flight. The nodes then boot with repaired disks."""
    with lab(name, "--frugal") as it, contextlib.ExitStack() as stack:
        disks = {node: stack.enter_context(disk(it, node)) for node in reversed(NODES)}
        primary, before = it.promoted(), incarnations(it)
        it.sql(primary, "create table kept as select generate_series(1, 100) as it")
        for node in sorted(NODES, key=lambda one: one == primary):
            disks[node].fail()
            with contextlib.suppress(Failed):  # the primary's own disk fails last
                it.sql(primary, INSERT)
        for node in NODES:
            await_failed_start(it, node)
        for node in NODES:
            it.run("power", "off", node)
        it.wait_for("all nodes have booted", lambda: boot(it, disks.values()))
        yield it, primary, [node for node, old, new in zip(NODES, before, incarnations(it)) if old != new]


def outage(report):
    with after_outage("so") as (it, _, renewed):
        if report.check("outage: no node is taken to have lost WAL", not renewed, renewed):
            it.wait_for("there is a primary, and both standbys stream", lambda: it.promoted() and it.streaming(it.promoted()) == 2)
            report.check("outage: there is a primary with every commit, without an operator", it.sql(it.promoted(), KEPT) == "100")


def restart(report):
    """The disk recovers without a reboot. Nothing reports the error again, and the primary does not send that WAL again."""
    def replayed():
        it.wait_for("n2 has read its WAL", lambda: it.sql("n2", "select pg_last_wal_receive_lsn()"))
        return it.sql("n2", "select pg_last_wal_replay_lsn(), current_setting('cluster_name')")

    with lab("sr", "--frugal") as it, disk(it, "n2", has_journal=False) as failing:
        it.sql("n1", "create table kept (it int)")
        it.wait_for("n2 has the table", lambda: it.sql("n2", KEPT))
        failing.fail()
        it.sql("n1", INSERT)
        await_failed_start(it, "n2")
        it.on("n1", "nft", "add table ip cut; add chain ip cut in { type filter hook input priority 0; }; "
              "add rule ip cut in ip saddr %s tcp dport 5432 reject with tcp reset" % it.state()["nodes"][1]["address"])
        failing.repair()
        before = replayed()
        it.run("power", "off", "n2")
        it.wait_for("n2 has booted", lambda: boot(it, [failing]))
        after = replayed()
        report.check("restart: all that a restarted standby has reported survives the loss of the page cache", before == after,
                     (before, after))


if __name__ == "__main__":
    sys.exit(main({"outage": outage, "restart": restart}))
